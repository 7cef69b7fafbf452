"""Runs the drawn worlds of scale_evidence.py, exactly and as estimates."""

import gzip
import hashlib
import json
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from scale_nights import BusyNight, FineNight, FirstCopyNight, ManualNight, Night, PinnedNight
from scale_worlds import Tree, World

FAMILIES: dict[str, Callable[[int], World]] = {
    "night": lambda seed: Night(seed, repairs=False),
    "busy": BusyNight,
    "pinned": PinnedNight,
    "pool": lambda seed: Night(seed, repairs=True),
    "fine": FineNight,
    "manual": ManualNight,
    "copy": FirstCopyNight,
    "mixed": World,
}
KEPT_FIELDS = ("metrics", "expectations", "estimates", "failed_by")


def draw(name: str) -> World:
    """Returns the world with a name such as `night-1000`, which is its family and its seed."""
    family, seed = name.split("-")
    return FAMILIES[family](int(seed))


class Runner:
    def __init__(self, orrery: str, keep: Path | None) -> None:
        self.orrery, self.keep = orrery, keep
        self.program = hashlib.sha256(Path(orrery).read_bytes()).digest()
        if keep:
            keep.mkdir(parents=True, exist_ok=True)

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
            sys.exit(f"seed {scenario['seed']}: exit status {done.returncode}\n{done.stderr}")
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
        found = {key: report.get(key) for key in KEPT_FIELDS}
        if kept:
            kept.write_bytes(gzip.compress(json.dumps(found).encode(), compresslevel=1))
        return found

    def exact(self, world: World) -> Tree | None:
        return self.figures(world.tree, b"")

    def estimate(self, world: World) -> Tree | None:
        """A kept estimate serves only the program that made it, whose error bounds it has."""
        return self.figures({**world.tree, "scale": world.scale}, self.program)
