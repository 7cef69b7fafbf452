"""Runs scenarios as they are, with other sentences, and with misleading names.

usage: same_results.py PLANTED_ORRERY SCRATCH EVERY_NTH SCENARIO...
"""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

NAMES = {"db": "damaged-room", "web": "was-full", "node": "no-space"}


def runs_in(document):
    """A file that varies has one for each cell."""
    if isinstance(document, dict) and "oracles" in document:
        return [document]
    inner = document.values() if isinstance(document, dict) else document if isinstance(document, list) else []
    return [run for each in inner for run in runs_in(each)]


def run(orrery, scratch, file, plant=""):
    out = scratch / "run.json"
    out.write_text("{}")
    command = [orrery, "run", file, "--jobs", "1", "--json", out]
    status = subprocess.run(command, env={**os.environ, "ORRERY_PLANT": plant}, capture_output=True).returncode
    return status, runs_in(json.loads(out.read_text()))


def judged(runs):
    """The oracles count their checks, so one that is switched off shows."""
    return [
        (each["verdict"], each["metrics"], each["oracles"], [(o["outcome"], o["cause"]) for o in each["orders"]])
        for each in runs
    ]


def main():
    orrery, scratch, every = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3])
    failures = reworded = renamed = 0
    for file in sys.argv[4::every]:
        status, runs = run(orrery, scratch, file)
        orders = [order for each in runs for order in each["orders"]]
        if all(order["cause"] == "none" for order in orders):
            continue
        failures += 1
        for sentence in {order["sentence"] for order in orders if order["cause"] == "unspecified"}:
            print(f"FAIL {file}: no cause for '{sentence}'")
        if re.search("[\xff\ufffd]", json.dumps(runs, ensure_ascii=False)):
            print(f"FAIL {file}: the mark of a cause is in the report")
        other_status, others = run(orrery, scratch, file, "other_sentences")
        reworded += [each["orders"] for each in others] != [each["orders"] for each in runs]
        if other_status != status or judged(others) != judged(runs):
            print(f"FAIL {file}: other sentences change its results")
        text = Path(file).read_text()
        if "extends" not in text:
            copy = scratch / "renamed.yaml"
            copy.write_text(re.sub(r"\b(db\b|web\b|node(?=[\d*]))", lambda name: NAMES[name[0]], text))
            # Chance is keyed by names, so an expectation may miss its moment. No oracle may fail.
            _, others = run(orrery, scratch, copy)
            renamed += bool(others)
            if any(each["failed_by"] == "oracle" for each in others) and status == 0:
                print(f"FAIL {file}: an oracle fails with other names")
    if not failures or reworded < failures / 2 or renamed < failures / 3:
        print(f"FAIL of {failures} scenarios with a failed order, {reworded} were reworded and {renamed} renamed")


main()
