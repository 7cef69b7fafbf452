"""Waits until all monitors are in the quorum, all OSDs are up, and all placement groups are active and clean.

It asks the OSDs themselves, so it needs no manager. It prints what it waits for.
"""
import json
import os
import signal
import sys
import time
from collections.abc import Iterator

import rados

WAIT_SECONDS, ANSWER_SECONDS = 40, 8


def parse(reply: tuple[int, bytes, str]) -> dict:
    status, output, message = reply
    if status != 0:
        raise rados.Error(f"a command failed with {status} {message}")
    return json.loads(output)


def problems(cluster: rados.Rados) -> Iterator[str]:
    quorum = parse(cluster.mon_command('{"prefix": "quorum_status", "format": "json"}', b""))
    for monitor in quorum["monmap"]["mons"]:
        if monitor["name"] not in quorum["quorum_names"]:
            yield f"mon.{monitor['name']} is out of the quorum"
    osd_map = parse(cluster.mon_command('{"prefix": "osd dump", "format": "json"}', b""))
    for osd in osd_map["osds"]:
        if not (osd["up"] and osd["in"]):
            yield f"osd.{osd['osd']} is down or out"
    for pool in osd_map["pools"]:
        for number in range(pool["pg_num"]):
            group = f"{pool['pool']}.{number:x}"
            query = json.dumps({"prefix": "query", "pgid": group, "format": "json"})
            state = parse(cluster.pg_command(group, query, b""))["state"]
            if state != "active+clean":
                yield f"pg {group} is {state}"


def first_problem(cluster: rados.Rados) -> str | None:
    try:
        return next(problems(cluster), None)
    except rados.Error as error:
        return str(error)


def watch(deadline: float) -> bool:
    """Returns whether the cluster becomes healthy in time. SIGALRM ends the process if an answer does not come."""
    signal.alarm(ANSWER_SECONDS)
    with rados.Rados(conffile="/etc/ceph/ceph.conf") as cluster:
        printed = None
        while (problem := first_problem(cluster)) and time.monotonic() < deadline:
            if problem != printed:
                print(printed := problem, flush=True)
            signal.alarm(ANSWER_SECONDS)
            time.sleep(1)
    return problem is None


# librados 16.2.15 may never answer a query of an OSD that restarts, and then crashes at `rados_osd_op_timeout`.
# So each connection has a process of its own.
end = time.monotonic() + WAIT_SECONDS
while time.monotonic() < end:
    if os.fork() == 0:
        os._exit(0 if watch(end) else 1)
    ending = os.waitstatus_to_exitcode(os.wait()[1])
    if ending >= 0:
        sys.exit(ending)
    print("no answer" if ending == -signal.SIGALRM else f"signal {-ending}", flush=True)
sys.exit(1)
