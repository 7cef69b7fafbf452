"""Reads and writes one key of etcd through its JSON gateway.

usage: etcd-client.py linearizable|serializable
"""
import base64
import http.client
import json
import sys

import orrery

Connection = http.client.HTTPConnection


def ask(connection: Connection, call: str, **fields: object) -> dict:
    connection.request("POST", f"/v3/kv/{call}", json.dumps({"key": base64.b64encode(b"r").decode(), **fields}))
    response = connection.getresponse()
    if response.status != 200:
        raise OSError(response.read())
    return json.load(response)


def write(connection: Connection, value: int) -> None:
    ask(connection, "put", value=base64.b64encode(b"%d" % value).decode())


def read(connection: Connection) -> bytes | None:
    found = ask(connection, "range", serializable=sys.argv[1] == "serializable").get("kvs")
    return base64.b64decode(found[0]["value"]) if found else None


orrery.run(lambda server: Connection(server, 2379), write=write, read=read)
