"""Compares estimates with exact runs in drawn worlds, to find out which figures can be trusted.

  draw      runs the worlds, and writes tests/data/scale/evidence.json and the program's table,
            language/scale/scale_evidence.c. Build the program again afterwards.
  try       runs the worlds and prints the counts and every miss, without writing anything. Use it
            on seeds below 1000 while you choose an error bound, so that the evidence stays unseen.
  check     fails if the program's table differs from the stored evidence.
  page      prints the stored evidence as the table of the manual.
  verdicts  gives `auto` limits a third above and a third below exact figures, and fails if a
            verdict is the opposite of the exact one.
"""

import argparse
import gzip
import hashlib
import json
import re
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from scale_worlds import Tree, World

ROOT = Path(__file__).resolve().parents[3]
EVIDENCE = ROOT / "tests/data/scale/evidence.json"
TABLE = ROOT / "language/scale/scale_evidence.c"
SEEDS = {"draw": (1000, 2000), "try": (0, 240), "verdicts": (100000, 300)}  # the first, and how many
SIDES = ("without_faults", "with_faults")
# These kinds say only that nothing happened, so each world is one figure.
ONCE_A_WORLD = ("no-downtime", "no-restart", "short-stall", "no-failed-requests")
# For these kinds a figure is a word or a count that must be equal.
EQUAL = ("outcome", "vm-state", "restarts", "placement", "health")
UNITS = {"_ns": "ns", "_bytes": "B"}
FAULT_TARGETS = {"machine", "link", "line", "switch", "disk", "site", "for"}


class Runner:
    def __init__(self, orrery: str, keep: Path | None) -> None:
        self.orrery, self.keep = orrery, keep
        self.program = hashlib.sha256(Path(orrery).read_bytes()).digest()

    def report(self, scenario: Tree) -> Tree | None:
        """Returns the JSON report of a run, or None if the program refuses the scenario."""
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            json.dump(scenario, file)
            file.flush()
            done = subprocess.run([self.orrery, "run", file.name, "--quiet", "--json", "-"],
                                  capture_output=True, text=True, check=False)
        if done.returncode == 2:
            return None
        if done.returncode not in (0, 1, 4, 5):
            sys.exit(f"world {scenario['seed']}: exit status {done.returncode}\n{done.stderr}")
        report: Tree = json.loads(done.stdout)
        return report

    def figures(self, scenario: Tree, salt: bytes) -> Tree | None:
        """Returns a part of the report, from the folder `keep` if the run has been made before."""
        digest = hashlib.sha256(json.dumps(scenario).encode() + salt).hexdigest()[:20]
        kept = self.keep / f"{digest}.json.gz" if self.keep else None
        if kept and kept.exists():
            found: Tree = json.loads(gzip.decompress(kept.read_bytes()))
            return found
        report = self.report(scenario)
        if report is None:
            return None
        found = {key: report[key] for key in ("metrics", "estimates")} if "scaled" in report else report["metrics"]
        if kept:
            kept.write_bytes(gzip.compress(json.dumps(found).encode(), compresslevel=1))
        return found

    def exact_metrics(self, world: World) -> Tree | None:
        return self.figures(world.tree, b"")

    def estimate(self, world: World) -> Tree | None:
        """A kept estimate serves only the program that made it, whose error bounds it has."""
        return self.figures({**world.tree, "scale": world.scale}, self.program)


# ---- the evidence ----


@dataclass
class Figure:
    metric: str
    kind: str
    exact: Any  # None if the exact run has no such figure
    estimate: Any
    margin: int
    home: str | None  # the node on which its VM began

    @property
    def is_outside(self) -> bool:
        if isinstance(self.exact, int) and isinstance(self.estimate, int):
            return abs(self.exact - self.estimate) > self.margin
        return bool(self.exact != self.estimate)

    @property
    def is_evidence(self) -> bool:
        """A hit proves nothing if the figure is 0, its margin is over half of it, or its VM has stayed at home."""
        if self.is_outside or self.kind in ONCE_A_WORLD + EQUAL:
            return self.is_outside or self.exact != self.home
        return bool(0 < 2 * self.margin <= self.estimate)

    @property
    def identity(self) -> str:
        """Figures of one world and kind are copies of each other if they have the same identity."""
        if self.kind in ONCE_A_WORLD and not self.is_outside:
            return ""
        values = (self.exact, self.estimate) if self.is_outside else (self.exact,)
        return " ".join(f"{value:.2g}" if isinstance(value, int) else str(value) for value in values)


def independent(figures: list[Figure]) -> list[Figure]:
    """Keeps one figure of each kind for each VM or order, a miss if it has one, and drops copies."""
    of_parts: dict[tuple[str, str], Figure] = {}
    for figure in sorted(figures, key=lambda each: (not each.is_outside, not isinstance(each.exact, str))):
        if figure.is_evidence:
            of_parts.setdefault((figure.kind, figure.metric.split(".")[0]), figure)
    return list({(figure.kind, figure.identity): figure for figure in of_parts.values()}.values())


def collect(runner: Runner, seeds: range) -> Tree:
    kinds: Tree = defaultdict(lambda: {side: {"compared": 0, "outside": 0, "misses": []} for side in SIDES})
    worlds, actions, faults = dict.fromkeys([*SIDES, "refused"], 0), set(), set()
    for seed in seeds:
        world = World(seed)
        exact = runner.exact_metrics(world)
        scaled = runner.estimate(world) if exact else None
        if exact is None or scaled is None:
            worlds["refused"] += 1
            continue
        side = SIDES[scaled["estimates"]["with_faults"]]
        worlds[side] += 1
        for item in world.timeline:
            actions |= set(item) - {"at", "when", "delay", "as"}
            faults |= set(item.get("fault", ())) - FAULT_TARGETS
        homes = {f"{name}.node": vm["node"] for name, vm in world.tree["vms"].items()}
        figures = [Figure(name, each["kind"], exact.get(name), scaled["metrics"][name], each["margin"], homes.get(name))
                   for each in scaled["estimates"]["figures"]
                   if each["kind"] != "lost-data" and not (name := each["metric"]).startswith("last.")]
        for figure in independent(figures):
            tally = kinds[figure.kind][side]
            tally["compared"] += 1
            if figure.is_outside:
                tally["outside"] += 1
                tally["misses"].append(f"seed {seed}: {figure.metric} is {figure.exact}, not {figure.estimate} +- {figure.margin}")
    return {"first_seed": seeds.start, "seeds": len(seeds), "worlds": worlds, "actions": sorted(actions),
            "faults": sorted(faults), "kinds": dict(sorted(kinds.items()))}


def table_source(evidence: Tree) -> str:
    lines = ["/* Generated by tests/lib/tools/scale_evidence.py from tests/data/scale/evidence.json. */",
             '#include "language/scale/scale_trust.h"', "", "#include <stddef.h>", "", "/* clang-format off */",
             "const struct scale_evidence scale_evidence[SCALE_KIND_COUNT] = {"]
    for kind, sides in evidence["kinds"].items():
        tallies = ", ".join(f".{side} = {{{sides[side]['compared']}, {sides[side]['outside']}}}" for side in SIDES)
        lines.append(f"    [ESTIMATE_{kind.upper().replace('-', '_')}] = {{{tallies}}},")
    lines.append("};")
    for name in ("actions", "faults"):
        lines += [f"const char *const scale_evidence_{name}[] = {{", *(f'    "{word}",' for word in evidence[name]), "    NULL,", "};"]
    return "\n".join([*lines, "/* clang-format on */", ""])


def is_trusted(tally: Tree) -> bool:
    return bool(tally["compared"] >= 500 and 500 * tally["outside"] <= tally["compared"])


def print_page(evidence: Tree) -> None:
    print(f"{'outside / compared':20}" + "".join(f"{side.replace('_', ' '):>16}{'':9}" for side in SIDES).rstrip())
    for kind, sides in evidence["kinds"].items():
        cells = [f"{sides[side]['outside']:>9} /{sides[side]['compared']:>5}{'  trusted' if is_trusted(sides[side]) else '':9}"
                 for side in SIDES]
        print(f"{kind:20}{''.join(cells)}".rstrip())
    print(f"{'worlds':20}" + "".join(f"{evidence['worlds'][side]:>16}{'':9}" for side in SIDES).rstrip())


def store(evidence: Tree) -> None:
    for sides in evidence["kinds"].values():
        for tally in sides.values():
            del tally["misses"][5:]  # enough to look into a kind
    EVIDENCE.write_text(json.dumps(evidence, indent=1) + "\n")
    TABLE.write_text(table_source(evidence))


# ---- verdicts ----

ASKED = re.compile(r"(order\d+|vm\d+|user)\.(duration|downtime|longest-pause|away|lost|lost-records|lost-bytes|longest-gap|"
                   r"bytes-sent|io\.done|io\.longest-stall|io\.latency\.p50|replica\.age\.max|replica\.resync\.duration)(_ns|_bytes|)")


def limits(metrics: Tree) -> Iterator[tuple[str, str]]:
    """Yields expectations about the figures that users ask for, each with its exact verdict."""
    for metric, value in metrics.items():
        if (asked := ASKED.fullmatch(metric)) and value >= 3:
            unit = "B" if "bytes" in metric else UNITS.get(asked[3], "")
            yield f"{asked[1]}.{asked[2]} < {value * 4 // 3}{unit}", "pass"
            yield f"{asked[1]}.{asked[2]} < {value * 2 // 3}{unit}", "fail"


def judge_verdicts(runner: Runner, seeds: range) -> bool:
    """An estimate that may not go on shows what each expectation would need if it stood alone.

    Each world then runs as users run it, with all its expectations together.
    """
    counts: dict[str, int] = defaultdict(int)
    for seed in seeds:
        world = World(seed)
        exact = runner.exact_metrics(world)
        expected = dict(limits(exact or {}))
        scenario = {**world.tree, "scale": "auto", "estimate-scale": world.scale, "expect": list(expected)}
        estimate = runner.report({**scenario, "exact-limit": "0s"}) if expected else None
        if estimate is None:
            counts["worlds that were refused"] += 1
            continue
        side = "with faults" if estimate["estimates"]["with_faults"] else "without faults"
        counts["worlds"] += 1
        counts["worlds that needed no exact run"] += all(each["verdict"] != "unknown" for each in estimate["expectations"])
        counts[f"limits {side}"] += len(expected)
        counts[f"limits {side} that needed no exact run"] += sum(each["verdict"] != "unknown" for each in estimate["expectations"])
        judged = [each for each in estimate["expectations"] if each["verdict"] != "unknown"]
        judged += (runner.report(scenario) or {})["expectations"]
        for each in judged:
            if each["verdict"] != expected[each["text"]]:
                print(f"seed {seed}: {each['text']}: {each['verdict']} with {each['actual']}")
                counts["opposite verdicts"] += 1
    for name in sorted({*counts, "opposite verdicts"}):
        print(f"{counts[name]:6}  {name}")
    return counts["worlds"] > 0 and counts["opposite verdicts"] == 0


def main() -> bool:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["draw", "try", "check", "page", "verdicts"])
    parser.add_argument("--orrery", default="build/orrery")
    parser.add_argument("--seed", type=int, help="of the first world")
    parser.add_argument("--count", type=int, help="of worlds")
    parser.add_argument("--keep", type=Path, help="a folder that keeps exact figures; empty it when the model changes")
    options = parser.parse_args()
    if options.command in ("check", "page"):
        evidence = json.loads(EVIDENCE.read_text())
        if options.command == "page":
            print_page(evidence)
        elif TABLE.read_text() != table_source(evidence):
            sys.exit(f"{TABLE} differs from {EVIDENCE}")
        return True
    first, count = SEEDS[options.command]
    first = first if options.seed is None else options.seed
    seeds = range(first, first + (options.count or count))
    if options.keep:
        options.keep.mkdir(parents=True, exist_ok=True)
    runner = Runner(options.orrery, options.keep)
    if options.command == "verdicts":
        return judge_verdicts(runner, seeds)
    evidence = collect(runner, seeds)
    if options.command == "draw":
        store(evidence)
    else:
        for kind, sides in evidence["kinds"].items():
            for side in SIDES:
                print(*(f"{kind} {side}, {miss}\n" for miss in sides[side]["misses"]), sep="", end="")
    print_page(evidence)
    return True


if __name__ == "__main__":
    sys.exit(not main())
