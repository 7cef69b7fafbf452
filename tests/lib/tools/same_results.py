"""Runs scenarios as they are, with other sentences, and with misleading names.

usage: same_results.py PLANTED_ORRERY SCRATCH EVERY_NTH SCENARIO...
"""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import yaml

PREFIX = "damaged-no-room-"
SECTIONS = ("networks", "nodes", "clients", "sans", "clusters", "vms")
OTHER_FILE = re.compile(r"[\w./-]+\.yaml")
# A part that is called like a word of the language cannot be told from it here.
SCHEMA = Path("docs/orrery.schema.json").read_text()
RESERVED = set(re.findall(r'"([a-z-]+)"', SCHEMA))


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


def texts_of(file):
    """The file and those that it extends, without comments."""
    text = re.sub(r"(?m)^\s*#.*", "", file.read_text())
    texts = {file.resolve(): text}
    for other in OTHER_FILE.findall(text):
        texts.update(texts_of(file.parent / other))
    return texts


def rename(file, scratch):
    """Copies them with another name for each network, machine, cluster and VM."""
    texts, patterns = texts_of(file), {"(?!)"}
    for text in texts.values():
        document = yaml.load(text, yaml.BaseLoader)
        for section in SECTIONS:
            parts = document.get(section)
            for name in parts if isinstance(parts, dict) else ():
                stem = re.match(r"[A-Za-z-]*", name)[0]
                if stem and name not in RESERVED:
                    patterns.add(stem + (r"(?![\w-])" if stem == name else r"(?=[\d*?\[$])"))
    names = re.compile(rf"({OTHER_FILE.pattern})|(?<![\w$-])(?<!\w\.)(?:{'|'.join(patterns)})")
    for path, text in texts.items():
        copy = scratch / path.relative_to(path.anchor)
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_text(names.sub(lambda found: found[1] or PREFIX + found[0], text))
    return scratch / file.resolve().relative_to(file.resolve().anchor)


def main():
    orrery, scratch, every = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3])
    count = reworded = renamed = 0
    for file in sys.argv[4::every]:
        status, runs = run(orrery, scratch, file)
        orders = [order for each in runs for order in each["orders"]]
        if not orders:
            continue
        count += 1
        for sentence in {order["sentence"] for order in orders if order["cause"] == "unspecified"}:
            print(f"FAIL {file}: no cause for '{sentence}'")
        if re.search("[\xff\ufffd]", json.dumps(runs, ensure_ascii=False)):
            print(f"FAIL {file}: the mark of a cause is in the report")
        other_status, others = run(orrery, scratch, file, "other_sentences")
        reworded += [each["orders"] for each in others] != [each["orders"] for each in runs]
        if other_status != status or judged(others) != judged(runs):
            print(f"FAIL {file}: other sentences change its results")
        # Chance is keyed by names, so an expectation may miss its moment. No oracle may fail.
        _, others = run(orrery, scratch, rename(Path(file), scratch))
        renamed += bool(others)
        if any(each["failed_by"] == "oracle" for each in others) and status == 0:
            print(f"FAIL {file}: an oracle fails with other names")
    if not count or reworded < count * 0.8 or renamed < count * 0.8:
        print(f"FAIL of {count} scenarios, only {reworded} were reworded and {renamed} renamed")


main()
