#!/usr/bin/env python3
"""Compares the outages of one run in its JSON, in its text report and on its HTML page.

usage: same_outages.py JSON TEXT HTML      Prints what differs, and then the number of outages.

tests/viz/history/test_outages.c compares the window with the same source.
"""
import json
import re
import sys
from pathlib import Path

UNITS = {"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9, "min": 60e9, "h": 3600e9}
TIME = r"(?:[\d.]+ (?:[num]?s|min|h) ?)+"
Row = tuple[str, float, float]  # the VM, when it stopped, and for how long


def nanoseconds(text: str) -> float:
    return sum(float(number) * UNITS[unit] for number, unit in re.findall(r"([\d.]+) (\w+)", text))


def rows_of(lines: list[str]) -> list[Row]:
    """Of the table of those who were down; cells are at least two blanks apart."""
    found = (re.match(rf"(\S+)  +({TIME})  +({TIME})  +\S+  +\S+  +(?:its memory|nothing)", line) for line in lines)
    return [(row[1], nanoseconds(row[2]), nanoseconds(row[3])) for row in found if row]


def lines_of_page(page: str) -> list[str]:
    rows = re.findall(r"<tr.*?</tr>", page, re.S)
    return [re.sub(r"(\s*<[^>]*>\s*)+", "   ", row).replace("&#160;", " ").strip() for row in rows]


def fits(outage: Row, row: Row) -> bool:
    """Reports round instants to the millisecond, and lengths to three digits."""
    return outage[0] == row[0] and abs(outage[1] - row[1]) <= 1e6 and abs(outage[2] - row[2]) <= outage[2] / 100


def main() -> None:
    document, text, page = (Path(name).read_text(encoding="utf-8") for name in sys.argv[1:4])
    outages = [
        (outage["vm"], outage["began_ns"], outage["downtime_ns"])
        for outage in json.loads(document).get("outages", [])
        if outage["to"] is not None
    ]
    for where, rows in (("the report", rows_of(text.splitlines())), ("the page", rows_of(lines_of_page(page)))):
        for outage in outages:
            if not any(fits(outage, row) for row in rows):
                print(f"{where} lacks {outage}")
        for row in rows:
            if not any(fits(outage, row) for outage in outages):
                print(f"only {where} has {row}")
    print(len(outages))


main()
