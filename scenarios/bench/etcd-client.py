"""A client that stays running. It reads and writes one key of etcd, and reports each operation.

usage: etcd-client.py linearizable|serializable SERVER...
"""
import base64
import ctypes
import http.client
import itertools
import json
import random
import sys
import threading
import time

PAUSE_SECONDS = 0.5
KEY = base64.b64encode(b"r").decode()

channel = ctypes.CDLL("/usr/lib/libvoidstar.so")
values = itertools.count(1)
processes = itertools.count()


def report(**fields: object) -> None:
    message = json.dumps(fields).encode()
    channel.fuzz_json_data(message, ctypes.c_size_t(len(message)))


def ask(connection: http.client.HTTPConnection, call: str, **fields: object) -> dict:
    connection.request("POST", f"/v3/kv/{call}", json.dumps({"key": KEY, **fields}))
    response = connection.getresponse()
    answer = json.load(response)
    if response.status != 200:
        raise OSError(answer)
    return answer


def perform(connection: http.client.HTTPConnection, value: int | None) -> int | None:
    """Writes a value, or reads if there is none."""
    if value is not None:
        ask(connection, "put", value=base64.b64encode(b"%d" % value).decode())
        return value
    found = ask(connection, "range", serializable=sys.argv[1] == "serializable").get("kvs")
    return int(base64.b64decode(found[0]["value"])) if found else None


def work(server: str) -> None:
    connection = http.client.HTTPConnection(server, 2379, timeout=1)
    process = next(processes)
    while True:
        time.sleep(random.uniform(0, 2 * PAUSE_SECONDS))
        value = next(values) if random.random() < 0.5 else None
        operation = {"process": process, "server": server, "f": "read" if value is None else "write"}
        report(type="invoke", value=value, **operation)
        try:
            report(type="ok", value=perform(connection, value), **operation)
        except (OSError, ValueError, http.client.HTTPException):
            report(type="info", value=value, **operation)  # it may still happen
            connection.close()
            process = next(processes)


for name in sys.argv[2:]:
    threading.Thread(target=work, args=[name]).start()
