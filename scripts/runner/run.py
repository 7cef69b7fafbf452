"""Runs a queue of steps, and prints a row for each as it ends."""
import os
import signal
import time
from dataclasses import dataclass
from pathlib import Path

from catalog import JSON_STEP
from inputs import Keys, declared_among, files_of
from opened_files import OpenedFiles
from process import Process
from results import Result, add_result, last_results
from schedule import Cores, in_order, next_step
from slices import Passes
from step import LOGS, Kind, Outcome, Product, Step
from table import TABLE

POLL_SECONDS = 0.05
SILENCE_SECONDS = 15
FAILURE_LINES_MAX = 15
LIMIT_SECONDS = 3000
LONG_LIMIT_SECONDS = 18000


@dataclass(frozen=True)
class Settings:
    is_long: bool
    has_whole_tiers: bool
    keeps_order: bool
    resumes: bool
    checks_inputs: bool
    jobs: int | None
    limit_seconds: int | None  # Without it, the limit of a step depends on its tier.
    cpu_seconds: float | None  # No further test starts once the steps have used this time.


def print_row(name: str, *cells: object) -> None:
    print(f"{name:<44}" + "".join(f" {cell:>8}" for cell in cells))


def print_outcome(step: Step, outcome: Outcome) -> None:
    counts = "---" if step.kind == Kind.BUILD and not outcome.failed else (outcome.passed, outcome.failed, outcome.skipped)
    print_row(step.name, *counts, f"{outcome.cpu_seconds:.2f}", f"{outcome.wall_seconds:.1f}")
    for line in outcome.notes + [line[:300] for line in outcome.failures[:FAILURE_LINES_MAX]]:
        print(f"    {line}")
    if outcome.failed:
        print(f"    (all of it: {step.file('log')})")


class Run:
    def __init__(self, queue: list[Step], settings: Settings) -> None:
        self.settings = settings
        self.started = self.printed = time.monotonic()
        self.before = last_results(settings.is_long)
        self.keys = Keys()
        self.passes = Passes()
        self.opened = OpenedFiles(list(self.keys.tree)) if settings.checks_inputs else None
        # The time of a build is worth storing only if it began with nothing.
        self.builds_all = settings.has_whole_tiers and not Path("build/tests").exists()
        self.begun = {step.name for step in queue for target in step.targets
                      if any(file.exists() for file in files_of(Product(step.name, target)))}

        self.waiting = in_order(queue, {name for name, result in self.before.items() if result.failed}, settings.keeps_order)
        self.running: dict[Process, str] = {}  # Each has the key with which it started.
        self.outcomes: dict[str, Outcome] = {}
        self.reused: list[Result] = []
        self.not_run: list[str] = []
        self.out_of_time: list[str] = []
        self.signal_number = 0

    def used_seconds(self) -> float:
        return sum(outcome.cpu_seconds for outcome in self.outcomes.values())

    def start(self, step: Step) -> None:
        self.waiting.remove(step)
        if any(build in self.not_run or self.outcomes[build].failed for build in step.builds):
            self.not_run.append(step.name)
            return
        if step.is_long and self.settings.cpu_seconds is not None and self.used_seconds() >= self.settings.cpu_seconds:
            self.out_of_time.append(step.name)
            return

        # The check of the JSON reads what other steps wrote, so it has no key.
        key = "" if step.kind == Kind.BUILD or step.name == JSON_STEP else self.keys.of(step)
        last = self.before.get(step.name)
        if self.settings.resumes and key and last and last.key == key and last.passed and not last.failed:
            self.reused.append(last)
            return

        if self.opened:
            self.opened.take()
        limit = self.settings.limit_seconds or (LONG_LIMIT_SECONDS if step.is_long else LIMIT_SECONDS)
        self.running[Process(step, limit)] = key

    def finish(self, process: Process, outcome: Outcome) -> None:
        step, key = process.step, self.running.pop(process)
        opened = self.opened.take() if self.opened else []
        if undeclared := sorted(set(opened) - set(declared_among(opened, step))):
            outcome.failed += 1
            outcome.failures += [f"FAIL it read {file}, which is not among its inputs in {TABLE}" for file in undeclared]

        is_whole = step.kind != Kind.BUILD or (self.builds_all and step.name not in self.begun)
        if os.environ.get("REACH") == "1":
            is_whole = False
        add_result(Result(step.name, key, self.settings.is_long, outcome.passed, outcome.failed,
                          outcome.cpu_seconds, outcome.wall_seconds, is_whole))
        self.outcomes[step.name] = outcome
        if step.is_long:
            self.passes.note(step, outcome)
        print_outcome(step, outcome)
        self.printed = time.monotonic()

    def watch(self) -> None:
        """Waits a moment, and reports what the running steps have come to."""
        signal.sigtimedwait([signal.SIGCHLD], POLL_SECONDS)
        if self.opened:
            self.opened.collect()
        for process in list(self.running):
            if outcome := process.outcome():
                self.finish(process, outcome)
            elif line := process.first_failure():
                print(f"  ... {process.step.name} goes on after: {line[:300]}")

        if self.running and time.monotonic() - self.printed >= SILENCE_SECONDS:
            self.printed = time.monotonic()
            names = "; ".join(process.step.name for process in self.running)
            print(f"  ... {names} ({self.printed - self.started:.0f} s since the start, {len(self.waiting)} steps wait)")

    def note_signal(self, number: int, _frame: object) -> None:
        self.signal_number = number

    def run(self) -> None:
        """Returns when all steps have ended, or after a signal has stopped them."""
        for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
            if signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, self.note_signal)
        # An ignored signal would not end the wait in watch().
        signal.signal(signal.SIGCHLD, lambda _number, _frame: None)
        cores = Cores(1 if self.opened else self.settings.jobs)
        LOGS.mkdir(parents=True, exist_ok=True)

        print_row("step", "passed", "failed", "skipped", "CPU s", "wall s")
        try:
            while (self.waiting or self.running) and not self.signal_number:
                running = [process.step for process in self.running]
                if cores.has_room(len(running)) and (step := next_step(self.waiting, running)):
                    self.start(step)
                else:
                    self.watch()
        finally:
            for process in self.running:
                process.stop()

    def conclude(self, left_out: list[str]) -> int:
        """Prints the sums and these lines about what the tiers left out, and returns the exit status."""
        if self.signal_number:
            print("interrupted")
            return 128 + self.signal_number

        outcomes = self.outcomes.values()
        print_row("in all", "", "", "", f"{self.used_seconds():.2f}", f"{time.monotonic() - self.started:.1f}")
        for line in left_out:
            print(line)
        if self.out_of_time:
            print(f"not run, because the time of the slice is over: {'; '.join(self.out_of_time)}")
        if self.reused:
            print(f"reused, and not counted below: {len(self.reused)} steps with "
                  f"{sum(result.passed for result in self.reused)} cases that have passed with the same inputs")
        if self.passes.remark:
            print(self.passes.remark)
        if self.not_run:
            print(f"not run, because a build failed: {len(self.not_run)} steps")
        if failures := [name for name, outcome in self.outcomes.items() if outcome.failed]:
            # A service for CI may show only the end of the output.
            for name in failures:
                for line in self.outcomes[name].failures[:1]:
                    print(f"{name}: {line[:300]}")
            print(f"failed: {'; '.join(failures)}")

        skipped = sum(one.skipped for one in outcomes)
        print(f"{sum(one.passed for one in outcomes)} passed, {sum(one.failed for one in outcomes)} failed"
              + (f", {skipped} skipped" if skipped else ""))
        return 1 if failures else 0
