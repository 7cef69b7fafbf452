"""Compares estimates with exact runs in drawn worlds, to find out how far they can be trusted.

  draw      runs the worlds, and writes tests/data/scale/evidence.tsv and the program's table,
            language/scale/scale_evidence.c. Build the program again afterwards. Given some
            worlds, it adds or replaces their rows, and keeps the others.
  try       runs other worlds and prints their misses and largest errors, without writing anything.
            Use it while you change the model or an error bound, so that the evidence stays unseen.
  check     fails if the program's table or the manual differs from the stored evidence.
  page      prints the stored evidence as the table of the manual.
  misses    prints the worlds that keep a kind from being trusted.
  world     prints the scenarios of the given worlds, each with its scale.
  verdicts  gives `auto` limits around the exact figures of fresh worlds, and fails if a verdict is
            the opposite of the exact one.

A world is named by its family and its seed, as in night-1000; night-1000..1009 are ten worlds.
"""

import argparse
import csv
import json
import re
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from scale_runner import Runner, draw
from scale_verdicts import judge_verdicts
from scale_worlds import Tree, World

ROOT = Path(__file__).resolve().parents[3]
EVIDENCE = ROOT / "tests/data/scale/evidence.tsv"
TABLE = ROOT / "language/scale/scale_evidence.c"
PAGE = ROOT / "docs/internals/scale.md"
WORLDS = {
    "draw": ["night-1000..1649", "busy-1000..1099", "pinned-1000..1059", "pool-1000..1459", "fine-2000..2239",
             "manual-3000..3099", "mixed-1000..2199", "copy-1000..1599"],
    "try": ["night-0..129", "busy-0..39", "pinned-0..11", "pool-0..49"],
    "verdicts": ["night-100000..100349", "fine-100000..100099", "mixed-100000..100599"],
}
CLASSES = ("plain", "first-copy", "repair", "irregular", "faulty")
# The keys of a timeline item and of a fault that name no action and no kind of fault.
OTHER_KEYS = {"at", "when", "delay", "as"}
FAULT_TARGETS = {"machine", "link", "line", "switch", "disk", "site", "for"}

# A row of the evidence has these columns, and one for each kind of figure that the world has.
# Such a cell is MISS, or the largest errors below and above in percent of the bound, as in "12/40".
Row = dict[str, str]
HEADINGS = ("world", "class", "words")
MISS = "miss"

# ---- the errors of one world ----


@dataclass
class Error:
    kind: str
    percent: int | None  # Negative if the exact figure is the lower one; None for a miss.
    text: str


def errors(world: World, exact: Tree, scaled: Tree) -> Iterator[Error]:
    for figure in scaled["estimates"]["figures"]:
        metric, bound = figure["metric"], figure.get("bound")
        if figure["kind"] == "lost-data" or metric.startswith("last."):
            continue
        true, estimate = exact["metrics"].get(metric), scaled["metrics"][metric]
        percent = 0 if true == estimate else None
        if bound and true is not None:
            size = (100 * abs(true - estimate) + bound - 1) // bound
            percent = size if true > estimate else -size
        yield Error(figure["kind"], percent, f"{metric} is {true}, not {estimate} +- {bound}")
    # The only expectation of a night is that vm1 and vm2 never share a node.
    if "anti-affinity" in world.tree["vms"]["vm1"]["failover"] and scaled["expectations"][0]["verdict"] == "pass":
        yield Error("kept-apart", 0 if exact["expectations"][0]["verdict"] == "pass" else None, "vm1 and vm2 met")
    if exact["failed_by"] == "oracle" != scaled["failed_by"]:
        yield Error("outcome", None, "an oracle fails only in the exact run")


def words(world: World) -> str:
    actions = {key for item in world.timeline for key in item} - OTHER_KEYS
    faults = {key for item in world.timeline for key in item.get("fault", ())} - FAULT_TARGETS
    return " ".join(sorted(actions | faults))


def compare(runner: Runner, name: str, prints_errors: bool) -> Row:
    world = draw(name)
    exact, scaled = runner.exact(world), runner.estimate(world)
    if exact is None or scaled is None:
        return {"world": name, "class": "refused"}
    row = {"world": name, "class": scaled["estimates"]["class"], "words": words(world)}
    by_kind: dict[str, list[Error]] = defaultdict(list)
    for error in errors(world, exact, scaled):
        by_kind[error.kind].append(error)
    for kind, found in by_kind.items():
        worst = max(found, key=lambda error: (error.percent is None, abs(error.percent or 0)))
        percents = [0, *(error.percent or 0 for error in found)]
        row[kind] = MISS if worst.percent is None else f"{-min(percents)}/{max(percents)}"
        if prints_errors and (worst.percent is None or abs(worst.percent) > 100):
            print(f"{row['class']} {kind} {row[kind]} {name}: {worst.text}")
    return row


# ---- the evidence of a class ----


@dataclass
class Tally:
    worlds: int = 0
    misses: list[str] = field(default_factory=list)
    below: int = 0
    above: int = 0


class Evidence:
    def __init__(self, rows: Iterable[Row]) -> None:
        self.worlds = 0
        self.words: set[str] = set()
        self.kinds: dict[str, Tally] = defaultdict(Tally)
        for row in rows:
            self.worlds += 1
            self.words.update(row["words"].split())
            for kind, cell in row.items():
                if cell and kind not in HEADINGS:
                    self.add(self.kinds[kind], row["world"], cell)

    @staticmethod
    def add(tally: Tally, world: str, cell: str) -> None:
        tally.worlds += 1
        if cell == MISS:
            tally.misses.append(world)
        else:
            below, above = map(int, cell.split("/"))
            tally.below, tally.above = max(tally.below, below), max(tally.above, above)

    def is_trusted(self, kind: str) -> bool:
        """Applies the rules V1, V3 and V5 of language/scale/scale_trust.h."""
        tally = self.kinds.get(kind, Tally())
        if kind == "median-latency":
            return False
        stands_alone = kind in ("outcome", "no-restart", "no-failed-requests")
        return self.worlds >= 500 and tally.worlds >= 200 and not tally.misses and (stands_alone or self.is_trusted("outcome"))

    def cell(self, kind: str) -> str:
        tally = self.kinds.get(kind, Tally())
        if tally.misses:
            return f"{len(tally.misses)} of {tally.worlds} miss"
        if not self.is_trusted(kind):
            return "-"
        return f"-{tally.below / 100:.2f} +{tally.above / 100:.2f}" if tally.below or tally.above else "equal"


def by_class(rows: list[Row]) -> dict[str, Evidence]:
    return {name: Evidence(row for row in rows if row["class"] == name) for name in CLASSES}


def kinds_of(rows: list[Row]) -> list[str]:
    return sorted({key for row in rows for key in row} - set(HEADINGS))


def table_source(rows: list[Row]) -> str:
    lines = ["/* Generated by tests/lib/tools/scale_evidence.py from tests/data/scale/evidence.tsv. */",
             '#include "language/scale/scale_trust.h"', "", "/* clang-format off */",
             "const struct scale_evidence scale_evidence[SCALE_CLASS_COUNT] = {"]
    for name, evidence in by_class(rows).items():
        lines += [f"    [CLASS_{name.upper().replace('-', '_')}] = {{", f"        .worlds = {evidence.worlds},",
                  f'        .words = " {" ".join(sorted(evidence.words))} ",', "        .kinds = {"]
        lines += [f"            [ESTIMATE_{kind.upper().replace('-', '_')}] = {{.worlds = {tally.worlds}, "
                  f".misses = {len(tally.misses)}, .largest = {{{tally.below}, {tally.above}}}}},"
                  for kind, tally in sorted(evidence.kinds.items())]
        lines += ["        },", "    },"]
    return "\n".join([*lines, "};", "/* clang-format on */", ""])


def print_page(rows: list[Row]) -> None:
    classes = by_class(rows).values()
    print(f"{'':18}" + "".join(f"{name:>18}" for name in CLASSES))
    print(f"{'worlds':18}" + "".join(f"{evidence.worlds:>18}" for evidence in classes))
    for kind in kinds_of(rows):
        print(f"{kind:18}" + "".join(f"{evidence.cell(kind):>18}" for evidence in classes))


def check_page(rows: list[Row]) -> None:
    """Exits if the manual names other trusted classes for a kind, or other actions for a class."""
    classes = by_class(rows)
    cells = {kind: ", ".join(name for name, evidence in classes.items() if not evidence.cell(kind).endswith(("-", "miss"))) or "-"
             for kind in kinds_of(rows)}
    for name, evidence in classes.items():
        cells[name] = ", ".join(f"`{word}`" for word in sorted(evidence.words))
    for first, last in cells.items():
        if not re.search(rf"^\| `{first}` .*\| {re.escape(last)} \|$", PAGE.read_text(), re.MULTILINE):
            sys.exit(f"{PAGE}: the row of {first} has to end with: {last}")


def print_misses(rows: list[Row]) -> None:
    for name, evidence in by_class(rows).items():
        for kind, tally in sorted(evidence.kinds.items()):
            if tally.misses:
                print(f"{name} {kind}:", *tally.misses)


def store(rows: list[Row]) -> None:
    with EVIDENCE.open("w") as file:
        writer = csv.DictWriter(file, [*HEADINGS[:2], *kinds_of(rows), HEADINGS[2]], delimiter="\t", lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)
    TABLE.write_text(table_source(rows))


def stored() -> list[Row]:
    return list(csv.DictReader(EVIDENCE.read_text().splitlines(), delimiter="\t"))


# ---- the command line ----


def expand(ranges: list[str]) -> Iterator[str]:
    for text in ranges:
        family, seeds = text.split("-")
        first, _, last = seeds.partition("..")
        yield from (f"{family}-{seed}" for seed in range(int(first), int(last or first) + 1))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["draw", "try", "check", "page", "misses", "world", "verdicts"])
    parser.add_argument("worlds", nargs="*", help="instead of the command's own")
    parser.add_argument("--orrery", default="build/orrery")
    parser.add_argument("--keep", type=Path, help="a folder that keeps exact figures; empty it when the model changes")
    options = parser.parse_args()
    names = expand(options.worlds or WORLDS.get(options.command, []))
    if options.command == "check":
        check_page(stored())
        sys.exit(TABLE.read_text() != table_source(stored()) and f"{TABLE} differs from {EVIDENCE}")
    elif options.command == "page":
        print_page(stored())
    elif options.command == "misses":
        print_misses(stored())
    elif options.command == "world":
        for world in map(draw, names):
            print(json.dumps({**world.tree, "scale": world.scale}))
    elif options.command == "verdicts":
        sys.exit(not judge_verdicts(Runner(options.orrery, options.keep), names))
    else:
        runner = Runner(options.orrery, options.keep)
        rows = [compare(runner, name, prints_errors=options.command == "try") for name in names]
        if options.command == "draw":
            kept = stored() if options.worlds else []
            store(list({row["world"]: row for row in [*kept, *rows]}.values()))
        else:
            print(table_source(rows))


if __name__ == "__main__":
    main()
