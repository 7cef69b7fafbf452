#!/usr/bin/env python3
"""Runs scenarios, and compares the figures of each text report and HTML page with the JSON.
Also checks that the text has every harm of the JSON, and few notes.

usage: same_figures.py ORRERY SCRATCH SCENARIO...      Prints what differs, and then fails.

tests/lib/outage_comparison.c compares the window with the same source.
"""
import html
import json
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

UNITS = {"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9, "min": 60e9, "h": 3600e9}
TIME = r"[\d.]+ (?:[num]?s|min|h)\b(?: [\d.]+ (?:s|min)\b)*"
compared = Counter()
problems = []


def nanoseconds(text):
    return sum(float(number) * UNITS[unit] for number, unit in re.findall(r"([\d.]+) (\w+)", text))


def fits(text, ns):
    """Returns whether a printed duration is within 1% of `ns`. Reports round to three digits."""
    return abs(nanoseconds(text) - ns) <= ns / 100


def precision(run, at):
    """Returns by how much a report may round an instant down."""
    return 1e6 if run.document["simulated_ns"] <= 60e9 else 1e8 if at < 120e9 else 1e9


def plain(markup):
    return html.unescape(re.sub(r"(\s*<[^>]*>\s*)+", "   ", markup)).replace("\xa0", " ").replace("→", "->").strip()


class Run:
    def __init__(self, orrery, scratch, scenario):
        self.orrery, self.scratch, self.scenario = orrery, scratch, scenario
        self.text, document = self.run(scenario, "--html", scratch / "page.html")
        self.document, self.metrics = document, document["metrics"]
        self.page = (scratch / "page.html").read_text(encoding="utf-8")
        self.tiles = {plain(label): value for label, value in re.findall(r"<dt>(.*?)</dt><dd>(.*?)</dd>", self.page)}
        self.vms = list(self.each("paused-for_ns"))
        head = self.text.split("\n\n")[0]
        self.offered = re.findall(r"^  - (.*)", "".join(re.findall(r"^suggest .*\n(?: .*\n)*", self.text, re.M)), re.M)
        indent = len(head.split()[0]) + 2
        lines = head.replace("\n" + " " * (indent + 2), " ").splitlines()
        self.sentences = [line[indent:] for line in lines]

    def run(self, scenario, *options):
        output = self.scratch / "run.json"
        output.unlink(missing_ok=True)
        done = subprocess.run([self.orrery, "run", scenario, "--json", output, *options], capture_output=True, text=True, check=False)
        if not output.exists():
            sys.exit(f"{self.scenario}: {done.stderr}")
        return done.stdout, json.loads(output.read_text(encoding="utf-8"))

    def each(self, metric):
        found = ((*name.split(".", 1), value) for name, value in self.metrics.items())
        return {part: value for part, name, value in found if name == metric and value is not None}

    def check(self, kind, holds, what):
        compared[kind] += 1
        if not holds:
            problems.append(f"{self.scenario.name}: {kind}: {what}")


def check_first_screen(run):
    lead = plain(re.search(r'<p class="lead">(.*?)</p>', run.page)[1])
    run.check("lead", len(lead) <= 100 and lead.endswith(".") and "; " not in lead, lead)
    if run.document["failed_by"] == "expectation":
        run.check("order", run.sentences[0].startswith("expected `"), run.sentences[0])
    notes = re.findall(r"^(?:version|windows|model  |scaled ) .*\n(?: .*\n)*", run.text, re.M)
    # A caveat among the notes does not count as a note.
    note_lines = re.sub(r"^ +caveat: .*\n(?: .*\n)*", "", "".join(notes), flags=re.M)
    run.check("notes", 1 <= note_lines.count("\n") <= 3, notes)
    run.check("colour", not run.offered or 'class="verdict qualified"' in run.page, "a green PASS")
    if run.offered:
        harms = "^although|down|paused|lost|no disk|failed|refused|hung|nowhere|missing|ran twice"
        run.check("first line", re.search(harms, run.sentences[0]), run.sentences[0])
    for count in re.findall(r"^(\d+) VMs were still down", lead):
        run.check("lead", run.tiles.get("down at the end") == f"{count} VMs", lead)
    if run.offered:
        # A suggested limit holds. It also measures the harm, so it fails if it allows none.
        tightened = [re.sub(r"<= \d+", "== 0", re.sub(r"< \w+", "== 0s", line)) for line in run.offered]
        wanted = dict.fromkeys(run.offered, "pass") | dict.fromkeys(tightened, "fail")
        pasted = run.scratch / "pasted.yaml"
        pasted.write_text(f"extends: {run.scenario.resolve()}\nexpect:\n" + "".join(f"  - {line}\n" for line in wanted))
        verdicts = {each["text"]: each["verdict"] for each in run.run(pasted)[1]["expectations"]}
        run.check("offer", wanted.items() <= verdicts.items(), f"{run.offered} gives {verdicts}")


def names_in(text):
    """Returns the words of a text, with each range such as web1..web3 written out."""
    names = set(re.findall(r"[\w/-]+", text))
    for stem, first, last in re.findall(r"([\w/-]*?)(\d+)\.\.\1(\d+)", text):
        names.update(f"{stem}{number:0{len(first)}}" for number in range(int(first), int(last) + 1))
    return names


def check_harms(run):
    """Checks that the text names each part that the JSON shows as harmed, in a statement of that harm."""
    blocks = run.text.split("\n\n")[1:]
    details = "".join(re.findall(r"^details .*\n(?: .*\n)*", run.text, re.M)).replace("\n" + " " * 10, " ").splitlines()
    statements = run.sentences + details + [" ".join(block.split()) for block in blocks if re.match(r"VM +down at|Also down|Down to", block)]

    def expect(kind, parts, words):
        named = set().union(*(names_in(each) for each in statements if re.search(words, each)))
        for part in parts:
            run.check(kind, part in named, f"the text does not say it of {part}")

    def at_least(metric, least):
        return [part for part, value in run.each(metric).items() if value >= least]

    expect("lost data", at_least("replica.lost_ns", 1) + at_least("replica.lost-records", 1), r"lost the (last|writes)")
    # `ledger.missing` includes the records that a failover has lost.
    lost_by_failover = run.each("replica.lost-records")
    missing = [vm for vm, count in run.each("ledger.missing").items() if count > lost_by_failover.get(vm, 0)]
    expect("lost data", missing + at_least("ledger.damaged", 1), "missing or damaged")
    for health, words in (("critical", "ends critical"), ("warning", "ends with a warning")):
        expect("lost protection", [vm for vm, value in run.each("replica.health").items() if value == health], words)
    expect("lost protection", [part for part, value in run.each("health").items() if value != "healthy"], "lacked a copy|was offline")
    expect("downtime", [each["vm"] for each in run.document.get("outages", [])] + at_least("away_ns", 1e9), "[Dd]own|paused|runs nowhere|lost with|hung|switched off")
    expect("wait", at_least("io.longest-stall_ns", 1e9) + at_least("io.latency.max_ns", 1e9), "had no disk|request of .* waited|to be resumed")
    expect("wait", at_least("io.failed", 1), r"had [\d,]+ failed disk request")


def check_outages(run):
    row = rf"^(\S+)  +({TIME})  +({TIME})  +\S+  +\S+  +(?:its memory|nothing|{TIME} of writes)"
    on_page = re.findall(row, "\n".join(map(plain, re.findall(r"<tr.*?</tr>", run.page, re.S))), re.M)
    for cells in re.findall(row, run.text, re.M):
        run.check("row", cells in on_page, f"only the text has {cells}")
    outages = [each for each in run.document.get("outages", []) if each["to"] is not None]
    for each in outages:
        same = (vm == each["vm"] and 0 <= each["began_ns"] - nanoseconds(at) + 1 <= precision(run, each["began_ns"]) and fits(length, each["downtime_ns"]) for vm, at, length in on_page)
        run.check("outage", any(same), f"the page lacks {each}")
    for each in outages:
        run.check("parts", sum(each.get("parts", {"": each["downtime_ns"]}).values()) == each["downtime_ns"], each)
    if not run.each("replica.state") and len(run.each("owner")) == len(run.vms):
        run.check("outage", len(on_page) == len(outages), f"the page has {len(on_page)} of {len(outages)}")


def check_sentences(run):
    away = run.each("away_ns")
    stalls = [each for each in run.document["lacks"] if each["cause"]["reason"] == "requests without an answer"]
    said = "\n".join(run.sentences + run.document["happened"])
    for vm, length in re.findall(rf"^(\S+) had no disk for ({TIME})", said, re.M):
        run.check("stall", any(each["subject"] == vm and fits(length, each["amount"]) for each in stalls), f"{vm} {length}")
    for vm, longest in run.each("io.longest-stall_ns").items():
        run.check("stall", longest < 1e9 or any(each["subject"] == vm and abs(each["amount"] - longest) <= longest / 100 for each in stalls), f"{vm} {longest}")
    for vm, length in re.findall(rf"^(\S+) (?:failed over .*, )?was (?:down|paused) for ({TIME})", said, re.M):
        run.check("downtime", vm not in away or nanoseconds(length) <= away[vm] * 1.01, f"{vm} {length}")
    for length in re.findall(rf", ordered at {TIME}, (?:took|failed after) ({TIME})(?:$|[:;])", said, re.M):
        run.check("duration", any(fits(length, ns) for ns in run.each("duration_ns").values()), length)
    for order in run.each("outcome"):
        run.check("duration", order in run.each("duration_ns") or order in run.each("bytes-received_bytes"), f"{order} has none")
    world = {"VMs": len(run.vms), "other VMs": len(run.vms) - 1, "nodes": len(run.each("memory_bytes")) - len(run.vms)}
    for count, what in re.findall(r"\b(\d+) (VMs|other VMs|nodes)\b", said + " " + run.tiles.get("down at the end", "")):
        run.check("count", int(count) <= world[what], f"{count} {what}")


def check_tiles(run):
    away, stalls = run.each("away_ns"), run.each("io.longest-stall_ns")
    for label, value in run.tiles.items():
        what, _, vm = label.rpartition(", ")
        if what == "longest disk stall":
            run.check("tile", fits(value, stalls[vm]) and stalls[vm] == max(stalls.values()), f"{label} {value}")
        elif label.endswith(", from first to last"):
            spans = [end - start for start in run.each("start_ns").values() for end in run.each("end_ns").values()]
            run.check("tile", any(fits(value, ns) for ns in spans), f"{label} {value}")
        elif label.startswith("for "):
            run.check("tile", any(fits(value, ns) for ns in run.each("duration_ns").values()), f"{label} {value}")
        elif what == "longest downtime of those that came back":
            ended = [each["downtime_ns"] for each in run.document.get("outages", []) if each["to"] is not None]
            run.check("tile", nanoseconds(value) * 1.01 >= max(ended, default=0), f"{label} {value}")
        elif label == "down at the end":
            down = sum(run.each("state").get(vm) != "running" for vm in run.vms)
            run.check("tile", int(value.split()[0]) <= down, f"{label} {value}")
    downtimes = [value for label, value in run.tiles.items() if re.match("down,|(longest )?downtime", label)]
    if len(away) == len(run.vms) and max(away.values(), default=0) >= 1e9 and "down at the end" not in run.tiles:
        run.check("tile", fits(max(downtimes, key=nanoseconds, default=""), max(away.values())), f"{downtimes}, not {away}")
    if max(stalls.values(), default=0) >= 1e9:
        run.check("tile", any("disk stall" in label for label in run.tiles), "none has the stall")


def check_charts(run):
    """Checks that the steps of a failover add up to the downtime of one of the VM's outages."""
    hints = "\n".join(map(plain, re.findall(r"<li>(.*?)</li>", run.page)))
    for vm, steps in re.findall(r"^(\S+) -> \S+; (.*)", hints, re.M):
        total = sum(map(nanoseconds, re.findall(rf": ({TIME})", steps)))
        lengths = [each["downtime_ns"] for each in run.document.get("outages", []) if each["vm"] == vm]
        if lengths and vm not in run.each("replica.state"):
            run.check("chart", any(abs(total - ns) <= ns / 50 + 5e6 for ns in lengths), f"{vm}: {steps}, not {lengths}")


def main():
    for scenario in sys.argv[3:]:
        run = Run(sys.argv[1], Path(sys.argv[2]), Path(scenario))
        for check in (check_first_screen, check_harms, check_outages, check_sentences, check_tiles, check_charts):
            check(run)
    problems.extend(f"no {kind} was compared" for kind in ("lost data", "lost protection", "downtime", "wait", "offer", "row", "outage", "duration", "tile", "chart") if not compared[kind])
    sys.exit("\n".join(problems) or None)


if __name__ == "__main__":
    main()
