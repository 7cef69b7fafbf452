"""Keeps the result of each step as soon as it ends, for resuming and for the figures of the table."""
import json
from dataclasses import asdict, dataclass

from step import LOGS

RESULTS = LOGS / "results.jsonl"


@dataclass(frozen=True)
class Result:
    step: str
    key: str
    is_long: bool
    passed: int
    failed: int
    cpu_seconds: float
    wall_seconds: float
    is_whole: bool  # The step did all the work that its row stands for, so its times may be stored.


def read_results() -> list[Result]:
    """Returns the results of all runs in this build folder, oldest first."""
    results = []
    for line in RESULTS.read_text().splitlines() if RESULTS.exists() else []:
        try:
            results.append(Result(**json.loads(line)))
        except (ValueError, TypeError):
            continue  # A run was killed while it wrote this line.
    return results


def last_results(is_long: bool) -> dict[str, Result]:
    return {result.step: result for result in read_results() if result.is_long == is_long}


def add_result(result: Result) -> None:
    with RESULTS.open("a") as file:
        file.write(json.dumps(asdict(result)) + "\n")
