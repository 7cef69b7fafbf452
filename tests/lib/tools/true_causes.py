"""Checks the three properties of docs/internals/causes.md in worlds that a seed draws.

usage: true_causes.py ORRERY FOLDER FIRST_SEED COUNT
Prints a line for each violation, and keeps the scenarios of its seed in FOLDER.
"""
import importlib
import json
import random
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts"))
events = importlib.import_module("draw-events")

Map = dict[str, Any]
TOLERANCE_NS = 250e6  # An interval is unchanged if neither end moves by more.
FAULT_AT_S = 20
END_S = 150


def mirrored(draw: random.Random, settings: Map) -> Any:
    parts = events.make_cluster(draw, "prod/One", settings)
    for node in parts["nodes"].values():
        node["disks"] = [{"size": "100GiB", "model": "nvme", "count": 2}]
    return events.World(parts)


def pool(draw: random.Random) -> Any:
    return mirrored(draw, {"version": "2022", "pool": {"disks": "h*/disk*"}, "volumes": {"One": {"size": "1GiB", "mirror": 3}}})


def ceph(draw: random.Random) -> Any:
    return mirrored(draw, {"version": "proxmox", "pool": {"disks": "h*/disk*", "ceph": {"network": "st"}},
                           "volumes": {"One": {"size": "1GiB", "mirror": 3, "min-size": 2}}})


WORLDS = [*events.WORLDS, pool, ceph]


def draw_fault(draw: random.Random, world: Any) -> Map:
    host = draw.choice([world.parts["vms"]["db"]["node"], draw.choice(events.HOSTS)])
    faults: list[Map] = [{"machine": host, "crash": True}, {"machine": host, "freeze": True}, {"link": f"{host}/lan", "down": True},
                         {"link": f"{host}/st", "down": True}, {"switch": draw.choice(["lan", "st"]), "crash": True},
                         {"disk": f"{world.server or host}/disk1", "stuck": True}]
    if world.server:
        faults += [{"machine": world.server, "crash": True}, {"machine": f"{world.server}/controller1", "crash": True}]
    return {**draw.choice(faults), "for": draw.choice(["15s", "45s", "90s"])}


def draw_slight_fault(draw: random.Random, world: Any) -> Map:
    host = draw.choice(events.HOSTS)
    return draw.choice([{"link": f"{host}/{draw.choice(['lan', 'st'])}", "delay": "10us"}, {"machine": host, "slow": "1%"},
                        {"disk": f"{world.server or host}/disk1", "latency": "100us", "for": "60s"}])


def is_same(one: Map, other: Map) -> bool:
    return (all(one[key] == other[key] for key in ("subject", "lack", "ended"))
            and all(abs(one[key] - other[key]) <= TOLERANCE_NS for key in ("from_ns", "until_ns")))


def are_same(ones: list[Map], others: list[Map]) -> bool:
    return len(ones) == len(others) and all(map(is_same, ones, others))


def causes_of(lack: Map) -> list[str | None]:
    return [lack.get(key, {}).get("item") for key in ("cause", "prolonged_by")]


def begins_in(lack: Map, others: list[Map]) -> bool:
    return any((each["subject"], each["lack"]) == (lack["subject"], lack["lack"])
               and abs(each["from_ns"] - lack["from_ns"]) <= TOLERANCE_NS for each in others)


class Trial:
    """A world with two harmful faults of one instant, and a slight one."""

    def __init__(self, orrery: str, folder: Path, seed: int) -> None:
        self.orrery, self.folder, self.seed = orrery, folder, seed
        draw = random.Random(seed)
        self.world = WORLDS[seed % len(WORLDS)](draw)
        faults = {"a": draw_fault(draw, self.world), "b": draw_fault(draw, self.world), "slight": draw_slight_fault(draw, self.world)}
        self.items = {name: {"at": f"{FAULT_AT_S}s", "fault": fault, "as": name} for name, fault in faults.items()}
        self.items["slight"]["at"] = f"{FAULT_AT_S + draw.choice([-5, 0, 5])}s"
        self.problems: list[str] = []

    def run(self, *names: str) -> list[Map]:
        """Returns the intervals of harm with these faults."""
        path = self.folder / f"{self.seed}-{'-'.join(names)}.yaml"
        scenario = {**self.world.parts, "timeline": [self.items[name] for name in names], "end": {"at": f"{END_S}s"}}
        path.write_text("".join(f"{key}: {json.dumps(value)}\n" for key, value in scenario.items()), encoding="utf-8")
        report = path.with_suffix(".json")
        done = subprocess.run([self.orrery, "run", path, "--jobs", "1", "--quiet", "--json", report], capture_output=True, text=True,
                              check=False)
        if done.returncode not in (0, 1, 4):
            sys.exit(f"{path.name} did not run: {done.stderr}")
        return [lack for lack in json.loads(report.read_text(encoding="utf-8"))["lacks"] if lack["harm"]]

    def require(self, holds: bool, file: str, lack: Map, problem: str) -> None:
        if not holds:
            self.problems.append(f"{self.seed}-{file}.yaml: {lack['subject']} lacks {lack['lack']} from {lack['from_ns'] / 1e9:.3f} s "
                                 f"({lack['cause']['reason']}; {causes_of(lack)}): {problem}")

    def check_slight_fault(self, alone: list[Map]) -> None:
        beside = self.run("a", "slight")
        for one, other in zip(alone, beside, strict=True) if are_same(alone, beside) else ():
            self.require(causes_of(one) == causes_of(other), "a-slight", other, "a slight fault changes the cause")

    def check_swap(self, both: list[Map], alone: dict[str, list[Map]]) -> None:
        swapped = self.run("b", "a")
        for one, other in zip(both, swapped, strict=True) if are_same(both, swapped) else ():
            is_twofold = all(begins_in(one, each) for each in alone.values())
            needs_both = not any(begins_in(one, each) for each in alone.values())
            self.require(is_twofold or needs_both or causes_of(one)[0] == causes_of(other)[0], "b-a", other, "the swap changes the cause")

    def check_removal(self, both: list[Map], alone: dict[str, list[Map]]) -> None:
        for name, lacks in alone.items():
            for lack in lacks:
                self.require(causes_of(lack)[0] == name, name, lack, "the only fault is not the cause")
        for lack in both:
            cause = causes_of(lack)[0]
            self.require(cause is not None, "a-b", lack, "it has no cause")
            if cause is not None:
                stays = any(is_same(lack, each) for each in alone["b" if cause == "a" else "a"])
                self.require(not stays or begins_in(lack, alone[cause]), "a-b", lack, "it is the same without its cause")

    def check(self) -> list[str]:
        alone = {name: self.run(name) for name in ("a", "b")}
        both = self.run("a", "b")
        self.check_slight_fault(alone["a"])
        self.check_swap(both, alone)
        self.check_removal(both, alone)
        for path in () if self.problems else self.folder.glob(f"{self.seed}-*"):
            path.unlink()
        return self.problems


def main() -> int:
    orrery, folder, first, count = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])
    problems = [problem for seed in range(first, first + count) for problem in Trial(orrery, folder, seed).check()]
    print(*problems, sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
