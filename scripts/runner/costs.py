"""Stores the costs of steps in the table, and checks its rows and budgets. No check reads a clock.

The check fails if a test has no row, if a long step has no cost, if a step samples its cases and no step tries
them all, if no step of CI tests a source folder, or if a sum of costs exceeds its budget. It converts CPU time to wall time
by assuming two cores that are 95 % busy. A budget counts as skipped while one of its steps is not measured.

Costs can be stored after an interrupted run too, and words or --step restrict the update to some steps. The time
of a step that failed is not stored. The time of a build is stored only if the run began without built files and
covered a whole tier, because a partial build would look too cheap.
"""
import re
from dataclasses import replace
from pathlib import Path
from typing import Callable, Iterator

from catalog import BUILT_NEEDS, FULL_SIZE, PROGRAMS, SAMPLE_OPTION, TOOLS, completed, of_tiers, suite_folders
from results import read_results
from slices import PASSES, read_passes
from step import Kind, Step, listed
from subjects import wrong_subjects
from table import CI_TIERS, TABLE, WHOLE_TREE, Row, seconds, write_figures

TEST_CPU_SECONDS = 500
CI_WARM_SECONDS = 2400
CI_COLD_SECONDS = 3200
CI_CORES = 2
# The queue is assumed to keep the cores this busy. The last row of a run shows what it reached.
BUSY_SHARE = 0.95
# These are the ways in which a test asks whether to try all its cases.
ASKS_FOR_SIZE = re.compile(r'[{"]ORRERY_TEST_LONG|is_full_size|is_long_run|dice_seeds|RIG_SAMPLE')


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


def takes_sample(step: Step) -> bool:
    if step.left_out or SAMPLE_OPTION in step.command:
        return True
    files = [Path(word) for word in step.command if word.endswith(".sh")]
    if folder := suite_folders().get(step.name.removeprefix("suite ")):
        files += folder.glob("*.[ch]")
    return any(ASKS_FOR_SIZE.search(file.read_text()) for file in files if file.exists())


def wrong_rows(rows: dict[str, Row], steps: dict[str, Step]) -> Iterator[str]:
    for name in sorted(steps.keys() - rows.keys()):
        yield f"'{name}' has no row; add: {name}\t{steps[name].row.tier}\t?\t?\t-\t-\t*\t-"
    for step in of_tiers(steps, CI_TIERS):
        if step.name + FULL_SIZE not in rows and takes_sample(step):
            yield f"'{step.name}' tries only a sample of its cases; add a row '{step.name}{FULL_SIZE}' of the tier long"
    for name in sorted(read_passes().keys() - {step.name for step in of_tiers(steps, ("long",))}):
        yield f"there is no long step '{name}', which {PASSES} lists"
    yield from wrong_subjects(rows)

    needs = {*BUILT_NEEDS, *TOOLS, *(f"suite:{suite}" for suite in suite_folders())}
    for name, row in rows.items():
        if name not in steps:
            yield f"there is no step '{name}'"
        elif (row.tier == "build") != (steps[name].kind == Kind.BUILD) or (name.endswith(FULL_SIZE) and row.tier != "long"):
            yield f"'{name}' cannot have the tier {row.tier}"
        if row.tier == "long" and row.cpu == "?":
            yield f"'{name}' is long, so it needs a cost; write ~seconds until it has run"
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

    long_steps, passes = of_tiers(steps, ("long",)), read_passes()
    print(f"the long tier, CPU: {sum(step.row.cpu_seconds(False) for step in long_steps) / 60:.0f} min in {len(long_steps)} steps; "
          f"estimated steps: {sum(step.row.cpu.startswith('~') for step in long_steps)}")
    if waiting := [step.name for step in long_steps if step.name not in passes or not passes[step.name].commit]:
        print(listed(f"{len(waiting)} long steps have never passed", waiting))

    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    return failed == 0
