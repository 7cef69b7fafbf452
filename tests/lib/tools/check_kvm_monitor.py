"""Tests kvm-monitor.py against a stand-in for QEMU on the loopback interface.

usage: check_kvm_monitor.py PROGRAM
"""
import contextlib
import copy
import io
import json
import runpy
import socket
import sys
import tempfile
import threading
import unittest

PROGRAM = runpy.run_path(sys.argv.pop(1))["note"].__globals__

ARGUMENTS = {"query-rx-filter": [{"name": "name", "default": None}], "query-blockstats": [], "query-stats": [{"name": "target"}],
             "query-of-a-later-release": [], "stop": [], "x-query-virtio": [], "x-query-virtio-status": [{"name": "path"}],
             "x-query-virtio-queue-status": [{"name": "path"}, {"name": "queue"}]}
ANSWERS = {
    "qmp_capabilities": {},
    "query-qmp-schema": [entity for command, members in ARGUMENTS.items() for entity in (
        {"name": command, "meta-type": "command", "arg-type": f"of {command}"},
        {"name": f"of {command}", "meta-type": "object", "members": members})],
    "query-rx-filter": [{"multicast-table": ["01:00:5e:00:00:01"]}],
    "query-of-a-later-release": {"is-on": True},
    "x-query-virtio": [{"path": "/net"}],
    "x-query-virtio-status /net": {"num-vqs": 2, "isr": 0},
    "x-query-virtio-queue-status /net 0": {"vring-num": 256, "used-idx": 1},
    "x-query-virtio-queue-status /net 1": {"vring-num": 256, "used-idx": 2},
    "human-monitor-command info qtree": "dev: hpet\n",
    "human-monitor-command info mtree -f": "0-f: ram\nf0-ff: rom\n",
}


def serve(listener: socket.socket, answers: dict, asked: list[str]) -> None:
    with listener, listener.accept()[0] as connection:
        connection.sendall(b'{"QMP": {}}\n')
        text = ""
        while data := connection.recv(65536):
            text += data.decode()
            with contextlib.suppress(json.JSONDecodeError):
                while text:
                    request, end = json.JSONDecoder().raw_decode(text)
                    text = text[end:]
                    asked.append(" ".join((request["execute"], *map(str, request.get("arguments", {}).values()))))
                    answer = {"return": answers[asked[-1]]} if asked[-1] in answers else {"error": {}}
                    connection.sendall(b'{"timestamp": {}, "event": "RESUME"}\n%s\n' % json.dumps(answer).encode())


class Tests(unittest.TestCase):
    def setUp(self) -> None:
        PROGRAM["NOTES"] = self.enterContext(tempfile.TemporaryDirectory()) + "/notes"
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        self.answers = copy.deepcopy(ANSWERS)
        self.ask("note")

    def ask(self, command: str) -> list[str]:
        """Runs a command of the program, and returns what it has asked."""
        asked: list[str] = []
        listener = socket.create_server(("127.0.0.1", 0))
        PROGRAM["MONITOR_PORT"] = listener.getsockname()[1]
        threading.Thread(target=serve, args=(listener, self.answers, asked), daemon=True).start()
        PROGRAM[command]("127.0.0.1")
        return asked

    def expect_difference(self, text: str) -> None:
        with self.assertRaises(SystemExit) as ended:
            self.ask("compare")
        self.assertIn(text, str(ended.exception))

    def test_the_schema_gives_the_questions(self) -> None:
        self.assertEqual(set(self.ask("compare")), set(ANSWERS) - {"query-qmp-schema"})

    def test_exceptions_and_the_order_of_lines_may_differ(self) -> None:
        self.answers["x-query-virtio-status /net"]["isr"] = 1
        self.answers["x-query-virtio-queue-status /net 1"]["used-idx"] = 99
        self.answers["human-monitor-command info mtree -f"] = "f0-ff: rom\n0-f: ram\n"
        self.ask("compare")

    def test_a_lost_entry(self) -> None:
        self.answers["query-rx-filter"][0]["multicast-table"] = []
        self.expect_difference("query-rx-filter /0/multicast-table/0 changed from 01:00:5e:00:00:01 to nothing")

    def test_a_changed_queue(self) -> None:
        self.answers["x-query-virtio-queue-status /net 1"]["vring-num"] = 128
        self.expect_difference("/net 1 /vring-num changed from 256 to 128")

    def test_a_lost_line(self) -> None:
        self.answers["human-monitor-command info mtree -f"] = "0-f: ram\n"
        self.expect_difference("'f0-ff: rom' changed from 1 to nothing")

    def test_an_error_in_place_of_an_answer(self) -> None:
        del self.answers["query-of-a-later-release"]
        self.expect_difference("/is-on changed from True to nothing")


unittest.main(warnings="ignore")
