"""Two programs that rely on etcd.

usage: etcd-users.py fenced|unfenced SERVER    serves a set over HTTP, which it changes under a lock
       etcd-users.py compact SERVER            writes, deletes and compacts, and watches the revision
"""
import base64
import contextlib
import http.client
import http.server
import itertools
import json
import sys
import time

from orrery import report

KEY, LOCK = (base64.b64encode(name).decode() for name in (b"key", b"lock"))
LEASE_SECONDS = 2
FAILURES = (OSError, ValueError, http.client.HTTPException)

mode, server = sys.argv[1:]


def ask(call: str, **fields: object) -> dict:
    with contextlib.closing(http.client.HTTPConnection(server, 2379, timeout=10)) as connection:
        connection.request("POST", f"/v3/{call}", json.dumps(fields))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(response.read())
        return json.load(response)


def read() -> bytes:
    return b"".join(base64.b64decode(found["value"]) for found in ask("kv/range", key=KEY).get("kvs", []))


def add(value: int) -> None:
    lease = ask("lease/grant", TTL=LEASE_SECONDS)["ID"]
    held = ask("lock/lock", name=LOCK, lease=lease)["key"]
    print(f"{value} has the lock", flush=True)
    put = {"key": KEY, "value": base64.b64encode(read() + b"%d\n" % value).decode()}
    fence = [{"key": held, "target": "VERSION", "result": "GREATER", "version": 0}] if mode == "fenced" else []
    if not ask("kv/txn", compare=fence, success=[{"request_put": put}]).get("succeeded"):
        raise OSError("the lock is lost")
    print(f"{value} is written", flush=True)
    ask("lock/unlock", key=held)


class Worker(http.server.BaseHTTPRequestHandler):
    """/NUMBER adds, and / lists."""

    def do_GET(self) -> None:
        with contextlib.suppress(*FAILURES):
            if self.path != "/":
                add(int(self.path[1:]))
            body = read() if self.path == "/" else b""
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


def compact() -> None:
    compacted = 0
    for value in itertools.count(1):
        report(process=0, type="invoke", f="write", value=value)
        outcome = "info"
        with contextlib.suppress(*FAILURES):
            revision = int(ask("kv/put", key=KEY, value=base64.b64encode(b"%d" % value).decode())["header"]["revision"])
            outcome = "ok"
            report(antithesis_assert={"assert_type": "always", "message": "a new revision is above all compacted ones",
                                      "condition": revision > compacted, "details": {"new": revision, "compacted": compacted}})
            revision = int(ask("kv/deleterange", key=KEY)["header"]["revision"])
            ask("kv/compaction", revision=revision)
            compacted = revision
        report(process=0, type=outcome, f="write", value=value)
        time.sleep(0.5)


if mode == "compact":
    compact()
else:
    http.server.ThreadingHTTPServer(("", 8000), Worker).serve_forever()
