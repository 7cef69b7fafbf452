"""Stores the costs of steps in the table, and checks its rows and budgets. No check reads a clock.

The check fails if a test has no row, or if a sum of costs exceeds its budget. It converts CPU time to wall time
by assuming two cores that are 95 % busy. A budget counts as skipped while one of its steps is not measured.

Costs can be stored after an interrupted run too, and words or --step restrict the update to some steps. The time
of a step that failed is not stored. The time of a build is stored only if the run began without built files and
covered a whole tier, because a partial build would look too cheap.
"""
from dataclasses import replace
from pathlib import Path
from typing import Callable, Iterator

from catalog import BUILT_NEEDS, PROGRAMS, TOOLS, completed, of_tiers, suite_folders
from results import read_results
from step import Kind, Step
from table import CI_TIERS, TABLE, WHOLE_TREE, Row, seconds, write_figures

TEST_CPU_SECONDS = 500
CI_WARM_SECONDS = 2400
CI_COLD_SECONDS = 3600
CI_CORES = 2
# The queue is assumed to keep the cores this busy. The last row of a run shows what it reached.
BUSY_SHARE = 0.95


def store_costs(rows: dict[str, Row], is_cold: bool, is_wanted: Callable[[str], bool]) -> None:
    """Takes the figures of each wanted step from its last whole run that did not fail."""
    measured = {}
    for result in read_results():
        row = rows.get(result.step)
        if row is None or not is_wanted(result.step) or result.failed or not result.is_whole:
            continue
        if result.is_long and row.tier != "long":
            continue
        cpu, wall = f"{result.cpu_seconds:.1f}", f"{result.wall_seconds:.1f}"
        measured[result.step] = replace(row, cold=cpu) if is_cold and row.uses_cache else replace(row, cpu=cpu, wall=wall)
    write_figures(measured)
    print(f"stored the figures of {len(measured)} of {len(rows)} steps in {TABLE}")


def wrong_rows(rows: dict[str, Row], steps: dict[str, Step]) -> Iterator[str]:
    for name in sorted(steps.keys() - rows.keys()):
        yield f"'{name}' has no row; add: {name}\t{steps[name].row.tier}\t?\t?\t-\t-\t*"

    needs = {*BUILT_NEEDS, *TOOLS, *(f"suite:{suite}" for suite in suite_folders())}
    for name, row in rows.items():
        if name not in steps:
            yield f"there is no step '{name}'"
        elif (row.tier == "build") != (steps[name].kind == Kind.BUILD):
            yield f"'{name}' cannot have the tier {row.tier}"
        for need in row.needs:
            if need not in needs:
                yield f"'{name}' needs '{need}', which scripts/runner/catalog.py does not know"
            elif need in TOOLS and row.tier == "test":
                yield f"'{name}' needs {TOOLS[need]}, so it cannot be in make test"
        for path in row.inputs:
            if path != WHOLE_TREE and (path != str(Path(path)) or not Path(path).exists()):
                yield f"'{name}' has the input '{path}', which is not the plain path of a file or folder"


def wall_seconds(queue: list[Step], is_cold: bool) -> float:
    """Estimates the length of a queue from its CPU time, its longest step, and the steps that run one at a time."""
    shared = sum(step.row.cpu_seconds(is_cold) for step in queue) / CI_CORES / BUSY_SHARE
    serial = sum(seconds(step.row.wall) for step in queue if step.is_real_time)
    return max(shared, serial, *(seconds(step.row.wall) for step in queue))


def check_table(rows: dict[str, Row], steps: dict[str, Step]) -> bool:
    """Checks the rows and the three budgets, prints the results, and returns whether nothing failed.

    A budget counts as skipped if it holds, but some of its steps have not been measured.
    """
    wrong = list(wrong_rows(rows, steps))
    for message in wrong:
        print(f"FAIL {TABLE}: {message}")
    passed, failed, skipped = int(not wrong), len(wrong), 0

    usual = [step for step in completed(of_tiers(steps, ("test",)), steps) if step.name != PROGRAMS.build]
    ci = completed(of_tiers(steps, CI_TIERS), steps)
    for what, queue, is_cold, cost, budget in (
            ("make test after make run, CPU", usual, True, sum(step.row.cpu_seconds(True) for step in usual), TEST_CPU_SECONDS),
            (".ci/run with warm caches, wall", ci, False, wall_seconds(ci, False), CI_WARM_SECONDS),
            (".ci/run without caches, wall", ci, True, wall_seconds(ci, True), CI_COLD_SECONDS)):
        figures = [step.row.cold if is_cold and step.row.uses_cache else step.row.cpu for step in queue]
        line = f"{what}: {cost:.0f} s of {budget} s"
        if estimated := sum(figure.startswith("~") for figure in figures):
            line += f"; estimated steps: {estimated}"
        if "?" in figures:
            line += f"; steps without a figure: {figures.count('?')}"

        if cost > budget:
            line, failed = f"FAIL {line}", failed + 1
        elif "?" in figures:
            line, skipped = f"SKIP {line}", skipped + 1
        else:
            passed += 1
        print(line)

    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    return failed == 0
