"""Counts the cases of a step from its output. A step that crashed, hung or printed no counts has failed."""
import re
from fnmatch import fnmatchcase

from step import Kind, Outcome, Step

FAILURE = re.compile(r"^FAIL|^\[(----|FAIL)\]|(error|Error|ERROR)[: ]|runtime error")
COUNTS = re.compile(r"(\d+) passed, (\d+) failed(?:, (\d+) (?:skipped|without a scenario))?(?:, \d+ with caveats)?(?:  \(.*)?")


def count_suite(step: Step, lines: list[str]) -> Outcome:
    text = "\n".join(lines)
    summaries = re.findall(r"Synthesis: Tested: (\d+) .*Passing: (\d+)", text)
    if not summaries:
        return Outcome(failures=["FAIL printed no summary"])
    tested, passed = map(int, summaries[-1])

    # The summary leaves skipped tests out.
    tap = step.file("tap").read_text(errors="replace") if step.file("tap").exists() else ""
    skips = [f"SKIP {group}/{test}: {why}" for group, test, why in re.findall(r"^ok - (\S+)::(\S+) .*?# SKIP ?(.*)", tap, re.M)
             if not any(fnmatchcase(f"{group}/{test}", pattern) for pattern in step.left_out)]

    # Criterion does not look at how its children end.
    leaks = ["FAIL memory leaked"] if "ERROR: LeakSanitizer" in text else []
    return Outcome(passed, tested - passed, len(skips), notes=skips, failures=leaks)


def count_script(lines: list[str], status: int) -> Outcome:
    complaints = [line for line in lines if not line.startswith("SKIP")]
    if complaints or status != 0:
        return Outcome(failed=1, failures=[line for line in complaints if line.startswith("FAIL")] or complaints)
    if all(line.startswith("SKIP part") for line in lines):
        return Outcome(passed=1, skipped=len(set(lines)))
    return Outcome(skipped=1)


def read_counts(lines: list[str]) -> Outcome:
    for line in reversed(lines):
        if found := COUNTS.fullmatch(line):
            return Outcome(int(found[1]), int(found[2]), int(found[3] or 0))
    return Outcome(failures=["FAIL printed no counts"])


def count(step: Step, lines: list[str], status: int) -> Outcome:
    if step.kind == Kind.SUITE:
        outcome = count_suite(step, lines)
    elif step.kind == Kind.SCRIPT:
        outcome = count_script(lines, status)
    elif step.kind == Kind.COUNTING:
        outcome = read_counts(lines[-1:])
    elif step.kind == Kind.SCENARIOS:
        outcome = read_counts(lines)  # Notices may follow the counts.
    else:
        outcome = Outcome(passed=int(step.kind == Kind.COMMAND and status == 0))

    outcome.notes = list(dict.fromkeys([line for line in lines if line.startswith(("SKIP", "DIFFERS"))] + outcome.notes))
    if status != 0 or outcome.failed or outcome.failures:
        outcome.failed = max(outcome.failed, 1)
        found = list(dict.fromkeys([*outcome.failures, *filter(FAILURE.search, lines)]))
        outcome.failures = found or [f"FAIL exit status {status}", *lines[-10:]]
    return outcome
