"""Puts the same questions to the QEMU that runs a guest before its migration, and to the one that runs it afterwards.

usage: kvm-monitor.py note HOST       Finds the questions, and keeps the answers. Run it when the guest has booted.
       kvm-monitor.py compare HOST    Asks again. The exit status is 1 if an answer differs.

That shows the loss of state which the guest cannot read, such as a NIC's table of multicast addresses. The questions come from
QEMU's own schema: they are all queries that need no argument, or only a virtio device and one of its queues.
An answer has to stay the same unless EXCEPTIONS has a row for it. If you give the guest a device, you may need a further row.
"""
import fnmatch
import json
import socket
import sys
from collections import Counter
from collections.abc import Iterator

MONITOR_PORT = 4444
TIMEOUT_SECONDS = 5
NOTES = "/run/kvm-monitor.json"
NAMED_DIFFERENCES = 3

# The human monitor shows the properties of all devices, and the map of the guest's addresses, in one answer each.
# A `qom-get` for each property would need thousands of questions.
HUMAN_QUESTIONS = ("info qtree", "info mtree -f")

# These patterns match a question, which is then not asked, or a question and a place in its answer.
EXCEPTIONS = (
    # These describe the program, and not its guest.
    "query-qmp-schema", "query-commands", "query-command-line-options", "query-version", "query-machines", "query-cpu-definitions",
    "query-chardev-backends", "query-stats-schemas",
    # These describe the process: its migration, connections, descriptors, threads and addresses.
    "query-migrat*", "query-yank", "query-fdsets", "query-vnc*", "query-spice", "x-query-ramblock", "query-chardev /*/filename", "* /*/thread-id",
    "x-query-virtio-vhost-queue-status * /kick", "x-query-virtio-vhost-queue-status * /call", "x-query-virtio-vhost-queue-status * /desc",
    "x-query-virtio-vhost-queue-status * /avail", "x-query-virtio-vhost-queue-status * /used",
    # These count the guest's work.
    "query-blockstats", "* /*/actual-size", "x-query-irq", "x-query-jit", "x-query-opcount",
    # These change with each request or interrupt.
    "x-query-virtio-queue-element", "x-query-interrupt-controllers", "x-query-virtio-status * /isr", "x-query-virtio-queue-status * /*-idx",
    "x-query-virtio-queue-status * /inuse", "x-query-virtio-queue-status * /signalled-used*",
)

Request = dict[str, object]


class Monitor:
    def __init__(self, host: str) -> None:
        self.connection = socket.create_connection((host, MONITOR_PORT), TIMEOUT_SECONDS)
        self.lines = self.connection.makefile("rb")
        self.ask_all([{"execute": "qmp_capabilities"}])

    def ask_all(self, requests: list[Request]) -> list[bytes]:
        """Returns the line that answers each request, and skips the greeting and all events."""
        self.connection.sendall("".join(json.dumps(request, separators=(",", ":")) for request in requests).encode())
        answers = (line for line in self.lines if line.startswith((b'{"return"', b'{"error"')))
        return [next(answers, b'{"error": "QEMU has ended"}') for _ in requests]

    def ask_for_list(self, command: str) -> list[dict]:
        """Returns an empty list if QEMU lacks the command."""
        return list(json.loads(self.ask_all([{"execute": command}])[0]).get("return", []))


def may_differ(place: str) -> bool:
    return any(fnmatch.fnmatchcase(place, pattern) for pattern in EXCEPTIONS)


def list_questions(monitor: Monitor) -> Iterator[tuple[str, Request]]:
    """Yields the name and the request of each question."""
    choices: dict[frozenset[str], list[dict[str, object]]] = {frozenset(): [{}]}
    for device in monitor.ask_for_list("x-query-virtio"):
        path = device["path"]
        status = json.loads(monitor.ask_all([{"execute": "x-query-virtio-status", "arguments": {"path": path}}])[0])["return"]
        choices.setdefault(frozenset({"path"}), []).append({"path": path})
        for queue in range(status["num-vqs"]):
            choices.setdefault(frozenset({"path", "queue"}), []).append({"path": path, "queue": queue})

    schema = {entity["name"]: entity for entity in monitor.ask_for_list("query-qmp-schema")}
    for command, entity in schema.items():
        if entity["meta-type"] == "command" and command.startswith(("query-", "x-query-")) and not may_differ(command):
            needed = frozenset(member["name"] for member in schema[entity["arg-type"]]["members"] if "default" not in member)
            for arguments in choices.get(needed, []):
                request: Request = {"execute": command, "arguments": arguments} if arguments else {"execute": command}
                yield " ".join((command, *map(str, arguments.values()))), request
    for line in HUMAN_QUESTIONS:
        yield line, {"execute": "human-monitor-command", "arguments": {"command-line": line}}


def flatten(place: str, value: object) -> Iterator[tuple[str, object]]:
    """Yields each single value of an answer with its place. The parts of a text may come in any order, so its lines are counted."""
    if isinstance(value, str) and "\n" in value:
        value = Counter(f"the number of lines '{line.strip()}'" for line in value.splitlines())
    if isinstance(value, dict | list):
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield from flatten(f"{place}/{key}", inner)
    else:
        yield place, value


def list_differences(question: str, before: str, after: str) -> Iterator[str]:
    old, new = (dict(flatten(question + " ", json.loads(line).get("return", "an error"))) for line in (before, after))
    for place in old | new:
        if old.get(place) != new.get(place) and not may_differ(place):
            yield f"{place} changed from {old.get(place, 'nothing')} to {new.get(place, 'nothing')}"


def note(host: str) -> None:
    monitor = Monitor(host)
    questions = dict(list_questions(monitor))
    answers = [line.decode() for line in monitor.ask_all(list(questions.values()))]
    with open(NOTES, "w", encoding="utf-8") as file:
        json.dump([questions, answers], file)


def compare(host: str) -> None:
    with open(NOTES, encoding="utf-8") as file:
        questions, noted = json.load(file)
    answers = [line.decode() for line in Monitor(host).ask_all(list(questions.values()))]
    differences = [each for question, before, after in zip(questions, noted, answers, strict=True) if before != after
                   for each in list_differences(question, before, after)]
    if differences:
        others = f"; {len(differences) - NAMED_DIFFERENCES} more changed" if len(differences) > NAMED_DIFFERENCES else ""
        sys.exit(f"in QEMU's answers, {'; '.join(differences[:NAMED_DIFFERENCES])}{others}")
    print(f"OK, both QEMUs gave the same answers to {len(questions)} questions")


if __name__ == "__main__":
    {"note": note, "compare": compare}[sys.argv[1]](sys.argv[2])
