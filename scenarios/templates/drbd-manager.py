"""Writes to the primary of two DRBD servers, and fails over when it stops answering.

usage: drbd-manager.py SERVER SERVER

It also answers DRBD's handler `fence-peer`: only one side may go on alone, until both are in sync again.
"""
import json
import os
import socket
import sys
import threading
import time

PORT = 7000
PAUSE_SECONDS = 0.5
ANSWER_SECONDS = 5  # Longer than DRBD takes to notice a lost peer.


class Arbiter:
    """Remembers which side has gone on alone."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.survivor = ""
        self.requests = 0

    def serve(self) -> None:
        listener = socket.create_server(("", PORT))
        while True:
            threading.Thread(target=self.answer, args=[listener.accept()[0]]).start()

    def answer(self, connection: socket.socket) -> None:
        name = connection.makefile().readline().strip()
        with connection, self.lock:
            self.requests += 1
            self.survivor = self.survivor or name
            connection.sendall(b"granted" if name == self.survivor else b"refused")

    def forget_if_in_sync(self, primary: socket.socket) -> None:
        before = self.requests
        if self.survivor and "ds:UpToDate/UpToDate" in ask(primary, "state"):
            with self.lock:
                if self.requests == before:  # Otherwise that state is out of date.
                    self.survivor = ""


class Refusal(OSError):
    """The server has answered that a request failed."""


def ask(server: socket.socket, request: str) -> str:
    server.sendall(request.encode() + b"\n")
    line = server.makefile().readline()
    if line.startswith("failed "):
        raise Refusal(line.strip())
    if not line.endswith("\n"):
        raise OSError("the connection was closed")
    return line.removeprefix("ok ")


def fence(name: str, reason: OSError) -> None:
    print(f"fencing {name}: {reason}", flush=True)
    while os.system(f"fence_orrery --action reboot --plug {name}") != 0:
        time.sleep(1)


class Client:
    """Adds numbers to the set and lists it, and reports these operations to Orrery."""

    def __init__(self) -> None:
        self.reports = open(os.environ["ANTITHESIS_OUTPUT_DIR"] + "/sdk.jsonl", "w", buffering=1)
        self.last = 0
        self.process = 0

    def perform(self, name: str, server: socket.socket, kind: str) -> None:
        self.last += kind == "add"
        operation = {"process": self.process, "server": name, "f": kind, "value": self.last if kind == "add" else None}
        print(json.dumps({**operation, "type": "invoke"}), file=self.reports)
        try:
            answer = ask(server, f"{kind} {self.last}")
        except OSError:
            print(json.dumps({**operation, "type": "info"}), file=self.reports)
            self.process += 1  # The operation may still happen.
            raise
        if kind == "list":
            operation["value"] = [int(word) for word in answer.split()]
        print(json.dumps({**operation, "type": "ok"}), file=self.reports)


def use_as_primary(name: str, client: Client, arbiter: Arbiter) -> None:
    """Promotes a server, and works with it until it fails. It is no primary when this returns."""
    try:
        server = socket.create_connection((name, PORT), ANSWER_SECONDS)
    except OSError:
        return
    with server:
        try:
            try:
                ask(server, f"promote {int(client.last == 0)}")
            except Refusal:
                return
            while True:
                client.perform(name, server, "add")
                client.perform(name, server, "list")
                arbiter.forget_if_in_sync(server)
                time.sleep(PAUSE_SECONDS)
        except OSError as error:
            fence(name, error)


def main() -> None:
    client, arbiter = Client(), Arbiter()
    threading.Thread(target=arbiter.serve).start()
    while True:
        for name in sys.argv[1:]:
            use_as_primary(name, client, arbiter)
        time.sleep(1)


main()
