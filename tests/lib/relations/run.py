#!/usr/bin/env python3
"""Tests relations between verdicts, over scenario files and drawn worlds. See docs/internals/testing.md.

A relation is a module of this folder. Its function check(subject) returns what is wrong, or raises LeftOut.
"""
import argparse
import importlib
import json
import os
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path

from subject import ROOT, LeftOut, Subject
from worlds import draw_world

RELATIONS = ["longer-run", "destroyed-subject", "empty-within", "removed-fault", "second-opinion"]
EXCEPTIONS = ROOT / "tests/data/relation-exceptions.txt"


def read_exceptions() -> list[list[str]]:
    """Returns the relation, the glob of subjects, the glob of problems and the reason of each exception."""
    lines = [line for line in EXCEPTIONS.read_text(encoding="utf-8").splitlines() if line and not line.startswith("#")]
    rows = [[field.strip() for field in line.split("|")] for line in lines]
    if any(len(row) != 4 or not all(row) for row in rows):
        sys.exit(f"{EXCEPTIONS}: each line needs four fields")
    return rows


def subjects(options: argparse.Namespace, scratch: Path) -> Iterator[Subject]:
    common = (os.path.abspath(options.orrery), scratch, options.cpu_limit)
    for path in options.paths:
        for file in sorted(path.rglob("*.yaml")) if path.is_dir() else [path]:
            subject = Subject(os.path.relpath(file, ROOT), file.resolve(), False, *common)
            if "timeline" in subject.written and "images" not in subject.written:
                yield subject

    for seed in range(options.first, options.first + options.worlds):
        file = (options.keep or scratch).resolve() / f"world-{seed}.yaml"
        file.write_text(json.dumps(draw_world(seed)) + "\n", encoding="utf-8")
        yield Subject(file.stem, file, True, *common)


def judge(relation: str, subject: Subject, exceptions: list[list[str]]) -> str:
    """Prints the problems of one subject, and returns the words under which it is counted."""
    try:
        problems = importlib.import_module(relation.replace("-", "_")).check(subject)
    except LeftOut as reason:
        return f"left out: {reason}"
    except RuntimeError as error:
        problems = [str(error)]

    outcome = "excepted" if problems else "held"
    for problem in problems:
        if not any(of == relation and fnmatchcase(subject.name, name) and fnmatchcase(problem, text) for of, name, text, _ in exceptions):
            print(f"FAIL {relation} {subject.name}: {problem}", flush=True)
            outcome = "failed"
    return outcome


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("orrery")
    parser.add_argument("paths", nargs="*", type=Path, help="scenario files, or folders of them")
    parser.add_argument("--relation", action="append", choices=RELATIONS, help="default: all")
    parser.add_argument("--worlds", type=int, default=0, help="how many worlds to draw")
    parser.add_argument("--first", type=int, default=1, help="the seed of the first")
    parser.add_argument("--keep", type=Path, help="a folder for the drawn worlds")
    parser.add_argument("--cpu-limit", type=int, default=60, help="the CPU seconds of one run")
    options = parser.parse_intermixed_args()

    exceptions = read_exceptions()
    counts: dict[str, Counter[str]] = {relation: Counter() for relation in options.relation or RELATIONS}
    with tempfile.TemporaryDirectory() as scratch:
        for subject in subjects(options, Path(scratch)):
            for relation, count in counts.items():
                count[judge(relation, subject, exceptions)] += 1

    # A relation that has judged nothing has not held.
    for relation, count in counts.items():
        print(f"{relation}: " + "; ".join(f"{number} {words}" for words, number in sorted(count.items())))
    return int(any(count["failed"] or not count["held"] for count in counts.values()))


if __name__ == "__main__":
    sys.exit(main())
