#!/usr/bin/env python3
"""Runs scenarios, and holds each report against the record of service, which the JSON has under `lacks`.

usage: harm_reports.py ORRERY SCRATCH SCENARIO...      Prints what is wrong, and then fails.

Each check is also tried on a report that was falsified for it. A check that never notices fails too.
"""
import copy
import json
import re
import subprocess
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from same_figures import TIME, fits, nanoseconds

Map = dict[str, Any]
SECOND = 10**9
STALL = "requests without an answer"
LOSSES = ("a failover to an older copy", "missing records", "damaged records", "a second instance in its cluster",
          "a second instance at another site")
KINDS = ("lost-data", "still-down", "outage", "failed-order", "wait", "lost-protection")  # The worst comes first.
UNITS = ("ns", "parts", "orders", "records", "requests", "pages", "none")
STEPS = ("live-migrate", "quick-migrate", "power")  # These can be steps of a drain, or faults.
TABLES_EVERY = 3  # Only some scenarios are also run as a table, which takes two more runs.
OUTAGE_WORDS = re.compile(rf"\b(?:was|were) (?:down|paused) for (?:up to )?({TIME})")
MOVE_PAUSE_WORDS = re.compile(rf"(?:\bhad|the longest downtime,|\(downtime) ({TIME})")  # The sentence of an order tells its own pauses.
STALL_WORDS = re.compile(rf"\bhad no disk for (?:up to )?({TIME})")
AGE_WORDS = re.compile(rf"\(the VM was down for ({TIME}) of that\)")


@dataclass
class Run:
    document: Map
    paragraph: list[str]  # The sentences of the first paragraph.
    advice: list[str]  # The conditions that the report suggests.
    accepts: str  # The line `accept` that it suggests with them, or "".


@dataclass
class Case:
    plain: Run
    broken: Run | None  # The run with limits that the record breaks.
    advised: Run | None  # The run with the report's advice.
    records: list[Map]  # What the window reads: the headline and the harms in the recording of the plain run.
    table: Map | None  # The JSON of a table whose cells are the plain run.


# ---- running ----

def run(orrery: str, scratch: Path, scenario: Path, additions: str = "", *options: str | Path) -> Run:
    path, output = scratch / "case.yaml", scratch / "case.json"
    path.write_text(scenario.read_text(encoding="utf-8") + additions, encoding="utf-8")
    output.unlink(missing_ok=True)
    done = subprocess.run([orrery, "run", path, "--json", output, *options], capture_output=True, text=True, check=False)
    if not output.exists():
        sys.exit(f"{scenario}: {done.stderr}")

    head = done.stdout.split("\n\n")[0]
    indent = len(head.split()[0]) + 2
    paragraph = [line[indent:] for line in head.replace("\n" + " " * (indent + 2), " ").splitlines()]
    suggestion = "".join(re.findall(r"^suggest .*\n(?: .*\n)*", done.stdout, re.M))
    accepts = "".join(re.findall(r"`(accept: [^`]*)`", " ".join(suggestion.split())))
    return Run(json.loads(output.read_text(encoding="utf-8")), paragraph, re.findall(r"^  - (.*)", suggestion, re.M), accepts)


def broken_limits(document: Map) -> list[str]:
    """Returns a limit for each outage and stall of the record, which that interval just breaks."""
    limits = []
    for lack in filter(lambda each: each["harm"] and each["amount"] >= SECOND, document["lacks"]):
        owners = []
        if is_downtime(lack):
            owners = [f"{lack['subject']}.away"]
            if is_whole_pause(lack):
                owners.append(f"{lack['subject']}.longest-pause")
            if lack["cause"]["reason"] == "a pause" and f"{lack['cause']['item']}.longest-pause_ns" in document["metrics"]:
                owners.append(f"{lack['cause']['item']}.longest-pause")
        elif is_stall(lack):
            owners = [f"{lack['subject']}.io.longest-stall"]
        limits += [f"{owner} < {lack['amount'] * 99 // 100}ns" for owner in owners]
    return sorted(set(limits))


def run_case(orrery: str, scratch: Path, scenario: Path, has_table: bool) -> Case:
    def output_of(*words: str | Path) -> str:
        return subprocess.run([orrery, *words], capture_output=True, text=True, check=False).stdout

    plain = run(orrery, scratch, scenario, "", "--record", scratch / "case.orr")
    records = output_of("export", scratch / "case.orr", "--what", "judged.harm,judged.run", "--jsonl", "-").splitlines()
    table = json.loads(output_of("run", scenario, "--vary", "name=a,b", "--jobs", "1", "--json", "-")) if has_table else None
    limits = broken_limits(plain.document)
    broken = run(orrery, scratch, scenario, f"expect: {json.dumps(limits)}\n") if limits else None
    advised = run(orrery, scratch, scenario, f"expect: {json.dumps(plain.advice)}\n{plain.accepts}\n") if plain.advice else None
    return Case(plain, broken, advised, list(map(json.loads, records)), table)


# ---- the checks, each of which yields its complaints ----

def is_downtime(lack: Map) -> bool:
    return lack["lack"] == "running"


def is_whole_pause(lack: Map) -> bool:
    """Returns whether `longest-pause` reads all of a downtime. It leaves out a time in which only the host hangs."""
    return lack["cause"]["reason"] in ("a pause", "a host without power")


def is_stall(lack: Map) -> bool:
    return lack["cause"]["reason"] == STALL


def lacks_of(document: Map, sentence: str, test: Callable[[Map], bool]) -> list[Map]:
    """Returns the intervals of the VMs that a sentence names, or of all if it only counts VMs."""
    lacks = [each for each in document["lacks"] if test(each)]
    named = [each for each in lacks if each["subject"] in re.findall(r"\w+", sentence)]
    return lacks if re.search(r"\d VMs", sentence) else named


def longest(lacks: list[Map]) -> int:
    return max((each["amount"] for each in lacks), default=0)


def check_figures(case: Case) -> Iterator[str]:
    """Each figure of harm is one of the record's."""
    document = case.plain.document
    for sentence in {*case.plain.paragraph, *document["happened"]}:
        for words, test in ((OUTAGE_WORDS, is_downtime), (MOVE_PAUSE_WORDS, is_downtime), (STALL_WORDS, is_stall)):
            for figure in words.findall(AGE_WORDS.sub("", sentence)):
                if not any(fits(figure, each["amount"]) for each in lacks_of(document, sentence, test)):
                    yield f"the record has no {figure}: {sentence}"
        for figure in AGE_WORDS.findall(sentence):
            total = sum(each["amount"] for each in lacks_of(document, sentence, is_downtime))
            if nanoseconds(figure) > total and not fits(figure, total):
                yield f"the record has less downtime than {figure}: {sentence}"

    for vm in (name.split(".")[0] for name in document["metrics"] if name.endswith(".paused-for_ns")):
        downtimes = lacks_of(document, vm, is_downtime)
        stalls = lacks_of(document, vm, is_stall)
        bounds = {"away_ns": (downtimes, downtimes), "io.longest-stall_ns": (stalls, stalls),
                  "longest-pause_ns": (list(filter(is_whole_pause, downtimes)), downtimes)}
        for metric, (wholly_read, read) in bounds.items():
            value = document["metrics"].get(f"{vm}.{metric}", 0)
            most = longest(read) if read or metric != "io.longest-stall_ns" else SECOND - 1  # The record has no brief stalls.
            if not longest(wholly_read) <= value <= most:
                yield f"the record has no {vm}.{metric} of {value}"


def check_causes(case: Case) -> Iterator[str]:
    """No cause begins after its effect. A request under way can let a stall begin a second earlier."""
    document = case.plain.document
    for lack in document["lacks"]:
        if lack["cause"].get("at_ns", 0) > lack["from_ns"] + (SECOND if is_stall(lack) else 0):
            yield f"{lack['cause']['item']} began after the lack that it caused: {lack}"
        if lack.get("prolonged_by", {}).get("at_ns", 0) > lack["until_ns"]:
            yield f"{lack['prolonged_by']['item']} began after the lack that it prolonged: {lack}"

    for sentence in document["happened"]:
        for figure, node in re.findall(rf"{OUTAGE_WORDS.pattern} from {TIME} because (\w+) lost power", sentence):
            meant = [each for each in lacks_of(document, sentence, is_downtime) if fits(figure, each["amount"])]
            if not any(each["cause"]["reason"] == "a host without power" and each["node"] == node for each in meant):
                yield f"{node} still had power when the outage began: {sentence}"


def kinds_of(lack: Map) -> tuple[str, ...]:
    """Returns the kinds that the entry of a harmful interval may have."""
    if lack["cause"]["reason"] in LOSSES:
        return ("lost-data",)
    if is_downtime(lack):
        return ("outage",) if lack["ended"] else ("still-down",)
    return ("lost-protection",) if lack["lack"] == "data" else ("lost-data", "still-down", "outage", "wait")


def check_list(case: Case) -> Iterator[str]:
    """The list is in order, and has each harmful interval once, with its figure, and each order that failed."""
    document = case.plain.document
    harms, lacks = document["harms"], document["lacks"]
    ranks = [(KINDS.index(each["kind"]), UNITS.index(each["unit"]), -each.get("amount", 0)) for each in harms]
    if ranks != sorted(ranks):
        yield f"the list is out of order: {ranks}"
    if sorted(index for each in harms for index in each["intervals"]) != [index for index, each in enumerate(lacks) if each["harm"]]:
        yield f"the list does not have just the harmful intervals: {harms}"

    for entry in harms:
        own = [lacks[index] for index in entry["intervals"]]
        lengths = [each["until_ns"] - each["from_ns"] if each["lack"] == "reachability" else each["amount"] for each in own]
        if any(entry["kind"] not in kinds_of(each) for each in own) or (own and entry["unit"] == "ns" and entry["amount"] != max(lengths)):
            yield f"the record has another kind or amount: {entry}"
    for order in document["orders"]:
        is_own = order["action"] not in STEPS
        if is_own and order["outcome"] in ("failed", "refused") and order["order"] not in [each.get("order") for each in harms]:
            yield f"the list lacks the order {order}"


def check_first_harm(case: Case) -> Iterator[str]:
    """The first entry of the list is the first harm of the terminal, of the page, of the window and of a table's row."""
    document = case.plain.document
    if not document["harms"]:
        return
    first = document["harms"][0]
    # The sentence about a harm or a gap that has decided the verdict stands before the list.
    told = case.plain.paragraph[1:] if "settle" in document else case.plain.paragraph
    terminal = next((each for each in told if any(entry["text"] in each for entry in document["harms"])), "")
    if first["text"] not in terminal or (document["verdict"] == "pass" and terminal != case.plain.paragraph[0]):
        yield f"the terminal does not begin with '{first['text']}': {case.plain.paragraph}"
    if document["headline"] != f"{document['verdict'].upper()} {case.plain.paragraph[0]}":
        yield f"the page gets another headline than the terminal has: {document['headline']}"

    headline, = (each["headline"] for each in case.records if each["record"] == "judged.run")
    summaries = [each["summary"] for each in case.records if each["record"] == "judged.harm"]
    if summaries != [each["summary"] for each in document["harms"]] or first["text"][:20 if "settle" in document else 80] not in headline:
        yield f"the window does not begin with '{first['summary']}': {headline}, {summaries}"

    if case.table is not None:
        row = zip(case.table["columns"], case.table["cells"][0]["figures"], strict=True)
        column, figure = next((each for each in row if each[0].startswith("harms.")), ("", {}))
        if not column.startswith(f"harms.{first['kind']}") or (first["unit"] == "ns" and not figure["text"].startswith(first["figure"])):
            yield f"the table does not begin with '{first['summary']}': {column} is {figure}"


def check_limits(case: Case) -> Iterator[str]:
    """A limit that the record breaks does not pass."""
    for each in case.broken.document["expectations"] if case.broken is not None else []:
        if each["verdict"] != "fail":
            yield f"`{each['text']}` is `{each['verdict']}` with {each['actual']}"


def open_caveats(document: Map) -> set[str]:
    return {each["name"] for each in document["caveats"] if not each["accepted"]}


def check_advice(case: Case) -> Iterator[str]:
    """The file with the report's own advice passes without a new caveat."""
    if case.advised is None:
        return
    if case.advised.document["verdict"] != "pass":
        yield f"{case.plain.advice} gives: {case.advised.paragraph[0]}"

    # A caveat about several VMs has no subject, and gets one if advice covers all but one of them.
    known = open_caveats(case.plain.document)
    hurt = {each["subject"] for each in case.plain.document["lacks"] if each["harm"]}
    for name in sorted(open_caveats(case.advised.document) - known):
        kind, _, subject = name.partition("/")
        if kind not in known or subject not in hurt:
            yield f"{case.plain.advice} brings the caveat {name}"


# ---- a falsification for each check ----

def falsify_figures(case: Case) -> None:
    for lack in case.plain.document["lacks"]:
        lack["amount"] += lack["amount"] // 20


def falsify_causes(case: Case) -> None:
    for lack in case.plain.document["lacks"]:
        lack["cause"]["at_ns"] = lack["from_ns"] + 2 * SECOND


def falsify_list(case: Case) -> None:
    case.plain.document["harms"].reverse()


def falsify_first_harm(case: Case) -> None:
    case.plain.paragraph.insert(0, "web had no disk for 1.00 s, from 1 s")


def falsify_limits(case: Case) -> None:
    if case.broken is not None:
        case.broken.document["expectations"][-1]["verdict"] = "pass"


def falsify_advice(case: Case) -> None:
    if case.advised is not None:
        case.advised.document["caveats"].append({"name": "difference/new", "accepted": False})


CHECKS = {check_figures: falsify_figures, check_causes: falsify_causes, check_list: falsify_list,
          check_first_harm: falsify_first_harm, check_limits: falsify_limits, check_advice: falsify_advice}


def main() -> int:
    orrery, scratch, *scenarios = sys.argv[1:]
    noticed: Counter[str] = Counter()
    complaints = []
    for number, scenario in enumerate(map(Path, scenarios)):
        case = run_case(orrery, Path(scratch), scenario, number % TABLES_EVERY == 0)
        for check, falsify in CHECKS.items():
            own = [f"{scenario.name}: {check.__name__}: {each}" for each in check(case)]
            falsified = copy.deepcopy(case)
            falsify(falsified)
            noticed[check.__name__] += not own and any(check(falsified))
            complaints += own

    complaints += [f"{name} noticed no falsified report" for name, count in noticed.items() if count == 0]
    print(*complaints, f"falsified reports that were noticed: {dict(noticed)}", sep="\n")
    return 1 if complaints else 0


if __name__ == "__main__":
    sys.exit(main())
