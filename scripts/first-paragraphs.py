#!/usr/bin/env python3
"""Measures the first paragraphs of the reports of scenarios with faults.

    scripts/first-paragraphs.py scenarios/cluster scenarios/proxmox

It runs each scenario that has a `fault`, and prints the median number of lines. It leaves out
scenarios with cells or a sweep, which print a table, and those that need a guest image.
The exit status is 1 if the median is more than five lines.
"""

import argparse
import re
import resource
import statistics
import subprocess
import sys
from pathlib import Path

MEDIAN_LINES_MAX = 5
LONG_LINES = 10


def text_with_bases(path: Path) -> str:
    """Returns the text of a scenario and of the files that it extends."""
    text = path.read_text()
    extends = re.search(r"^extends:(.*)", text, re.MULTILINE)
    names = re.findall(r"[\w./-]+\.yaml", extends[1]) if extends else []
    bases = [path.parent / name for name in names]
    return text + "".join(text_with_bases(base) for base in bases if base.exists())


def is_measured(path: Path) -> bool:
    text = text_with_bases(path)
    return "fault:" in text and not re.search(r"^(vary|sweep|images):", text, re.MULTILINE)


def first_paragraph(orrery: str, path: Path, cpu_seconds: int) -> str | None:
    """Returns the paragraph, or None if the run gives no report in that CPU time."""
    output = subprocess.run(
        [orrery, "run", str(path)],
        capture_output=True,
        text=True,
        check=False,
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (cpu_seconds, cpu_seconds)),
    ).stdout
    return output.split("\n\n")[0] if re.match("PASS|FAIL|UNKNOWN", output) else None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("paths", nargs="*", type=Path, default=[Path("scenarios")], help="files and folders")
    parser.add_argument("--orrery", default="build/orrery", help="the program")
    parser.add_argument("--cpu-seconds", type=int, default=60, help="leave out a run that needs more")
    parser.add_argument("--show", action="store_true", help="print each paragraph")
    options = parser.parse_args()

    files: list[Path] = []
    for path in options.paths:
        files += sorted(path.rglob("*.yaml")) if path.is_dir() else [path]

    lengths = []
    for path in filter(is_measured, files):
        paragraph = first_paragraph(options.orrery, path, options.cpu_seconds)
        if paragraph is None:
            print(f"# {path}: no report")
            continue
        lengths.append(len(paragraph.splitlines()))
        if options.show:
            print(f"# {path}\n{paragraph}")
    if not lengths:
        parser.error("no scenario with a fault gave a report")

    median = statistics.median(lengths)
    long_count = sum(length >= LONG_LINES for length in lengths)
    print(f"{len(lengths)} reports: the median is {median:g} lines, and {long_count} have {LONG_LINES} or more")
    return int(median > MEDIAN_LINES_MAX)


if __name__ == "__main__":
    sys.exit(main())
