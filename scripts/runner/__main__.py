"""Runs the tests of tests/data/steps.tsv as one queue. Without a tier it runs those of make test.

It prints a row for each step, and below it what failed. The whole output of a step is in build/test-logs.
The last line is "N passed, N failed", with ", N skipped" if something was. The exit status is 0 if nothing failed.

TEST_JOBS fixes how many steps run at a time, TEST_LIMIT the seconds after which one counts as hung,
and TEST_CACHE=0 turns off the caches outside the clone.
"""
import argparse
import os
import sys
import textwrap
import traceback

from caches import caches_in_use
from catalog import SLOW_TESTS, all_steps, completed, of_tiers
from costs import check_table, store_costs
from quick import quick_steps, turn_off_lto
from results import last_results
from run import Run, Settings
from step import Kind, Step
from table import CI_TIERS, TIERS, UsageError, read_rows


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser("scripts/run-tests.sh", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)

    def flag(name: str, text: str) -> None:
        parser.add_argument(name, action="store_true", help=text)

    parser.add_argument("words", nargs="*", metavar="WORD", help="only the steps whose name has one of the words")
    flag("--quick", "make check: small goldens, regressions, and what is nearest to the changes")
    flag("--test", "make test: the main behaviour of every folder")
    flag("--more", "make test-more: the steps that need large tools or take long")
    flag("--strict", "make test-strict: the linter, and a build with sanitizers")
    flag("--ci", "those three, as .ci/run runs them")
    flag("--long", "make test-long: all steps, with ORRERY_TEST_LONG=1")
    parser.add_argument("--step", action="append", default=[], metavar="NAME",
                        help="only the step of exactly this name, of any tier; may be repeated, or list names with ';'")
    flag("--failed", "only the steps that failed last time, of any tier")
    flag("--resume", "reuse the results of steps that have passed with the same inputs; RESUME=1 does the same")
    flag("--check-inputs", "run one step at a time, and fail it if it reads a file that its row does not declare")
    flag("--list", "print the names of the chosen steps, and run nothing")
    flag("--check-table", "check the rows, and the stored costs against the budgets, and run nothing")
    parser.add_argument("--store-costs", choices=("warm", "cold"),
                        help="write the times of the runs so far into the table, and run nothing; say how the caches were")

    options = parser.parse_intermixed_args()
    options.names = {name.strip() for names in options.step for name in names.split(";")}
    options.is_narrowed = bool(options.words or options.names or options.failed)
    asked = tuple(tier for tier in CI_TIERS if options.ci or getattr(options, tier))
    options.tiers = TIERS if options.long else asked or ("test",)
    return options


def number_from_environment(name: str) -> int | None:
    text = os.environ.get(name)
    if text and not (text.isdecimal() and int(text) > 0):
        raise UsageError(f"{name} is '{text}', but must be a whole number above 0")
    return int(text) if text else None


def choose(options: argparse.Namespace, steps: dict[str, Step]) -> list[Step]:
    tiers = options.tiers
    if options.words and tiers != ("strict",):
        tiers += ("test", "more")  # A step that is asked for by a word runs in either.
    offered = quick_steps(steps) if options.quick else of_tiers(steps, tiers)
    if not options.is_narrowed:
        return offered

    tests = {step.name: step for step in [*steps.values(), *offered] if step.kind != Kind.BUILD}
    if unknown := options.names - tests.keys():
        raise UsageError(f"there is no test '{min(unknown)}'; --long --list prints all names")
    names = options.names | {step.name for step in offered if any(word in step.name for word in options.words)}
    if options.failed:
        failed = {name for name, result in last_results(options.long).items() if result.failed}
        names |= {name for name, step in tests.items() if name in failed or step.builds & failed}
    elif not names:
        raise UsageError(f"no step of this tier has '{options.words[0]}' in its name")
    return [step for name, step in tests.items() if name in names]


def left_out_by(tiers: tuple[str, ...], steps: dict[str, Step]) -> list[str]:
    lines = []
    if "test" in tiers and "more" not in tiers:
        lines.append(f"SKIP {len(of_tiers(steps, ('more',)))} steps of make test-more; scripts/run-tests.sh --more --list names them")
    if "long" not in tiers and tiers != ("test",):
        names = "; ".join(step.name for step in of_tiers(steps, ("long",)))
        lines.append(f"SKIP but for make test-long: sweeps at full size; the tests of {SLOW_TESTS} with sanitizers; {names}")
    return [textwrap.fill(line, 100, subsequent_indent="    ", break_on_hyphens=False) for line in lines]


def run_queue(options: argparse.Namespace, queue: list[Step], steps: dict[str, Step]) -> int:
    settings = Settings(
        is_long=options.long or bool(os.environ.get("ORRERY_TEST_LONG")),
        has_whole_tiers=not (options.is_narrowed or options.quick),
        resumes=(options.resume or os.environ.get("RESUME") == "1") and not options.check_inputs,
        checks_inputs=options.check_inputs,
        jobs=number_from_environment("TEST_JOBS"),
        limit_seconds=number_from_environment("TEST_LIMIT") or (18000 if options.long else 3000))

    # A make or a runner inside a step must not inherit options that were meant for the outer one.
    for name in ("MAKEFLAGS", "MAKELEVEL", "MFLAGS", "RESUME"):
        os.environ.pop(name, None)
    os.environ.setdefault("FUZZ_SECONDS", "10")
    if options.long:
        os.environ["ORRERY_TEST_LONG"] = "1"
    if options.quick:
        turn_off_lto()

    with caches_in_use(has_linux=any("linux" in step.row.needs for step in queue)):
        run = Run(queue, settings)
        run.run()
    return run.conclude(left_out_by(options.tiers, steps) if settings.has_whole_tiers else [])


def main() -> int:
    options, rows = parse_options(), read_rows()
    steps = all_steps(rows, options.long)
    if options.check_table:
        return 0 if check_table(rows, steps) else 1
    if options.store_costs:
        store_costs(rows, options.store_costs == "cold",
                    lambda name: not options.is_narrowed or name in options.names or any(word in name for word in options.words))
        return 0

    chosen = choose(options, steps)
    if options.list:
        print("\n".join(step.name for step in chosen))
        return 0
    return run_queue(options, completed(chosen, steps), steps)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except UsageError as error:
        print(f"run-tests: {error}", file=sys.stderr)
        sys.exit(2)
    except Exception:  # The status 1 promises a closing line.
        traceback.print_exc()
        sys.exit(2)
