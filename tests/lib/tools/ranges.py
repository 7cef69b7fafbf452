"""Runs each numeric key at both ends of its range, and each word of each choice.

usage: ranges.py ORRERY SCHEMA COUNT EVERY PATTERN WORLD...      from ranges.sh, in its directory

SCHEMA is what schema-ranges.c prints. A value is put into the schema's examples and the given worlds, first into those
that have its key already, until COUNT of them have run. PATTERN picks keys by name, and a checksum of the name picks one
in EVERY of those. Each case has to run, or to be refused with its place.
A run that has used its CPU time is asked to stop, and has to end in order.
"""

import json
import os
import re
import signal
import subprocess
import sys
import zlib
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

ORRERY = sys.argv[1]
MAPS = json.loads(Path(sys.argv[2]).read_text())
STOP_CPU_S, KILL_CPU_S, MEMORY_BYTES = 0.3, 30, 4 << 30
REFUSALS_MAX = 12
PLACE = r"(?m)^(\S+:\d+:\d+|orrery: \S+): (?!warning)"  # a line, or else the file or part that is at fault
Tree = dict[str, Any]


@dataclass
class Site:
    """Refers to one YAML map within a world, into which a value can be put."""

    name: str
    world: Tree
    tree: Tree


def walk(holder: Any, at: str | int, kind: str, folder: Path) -> Iterator[tuple[str, Tree]]:
    """Yields holder[at] and all maps below it, each with its kind.

    Short forms are expanded and paths are made absolute, in place.
    """
    if isinstance(holder[at], str) and MAPS[kind]["shorthand"] and kind != "expect":
        holder[at] = {MAPS[kind]["shorthand"]: holder[at]}
    tree = holder[at]
    if not isinstance(tree, dict):
        return
    yield kind, tree
    for key in MAPS[kind]["keys"]:
        name, shape = key["name"], key["shape"]
        value = tree.get(name)
        if shape == "path" and value and (folder / value).exists():
            tree[name] = str(folder / value)
        elif shape == "map" and value is not None:
            yield from walk(tree, name, key["map"], folder)
        elif (shape, type(value)) in (("list", list), ("parts", dict)):
            for each in range(len(value)) if shape == "list" else value:
                yield from walk(value, each, key["map"], folder)


def first_cell(tree: Any, vary: Tree) -> Any:
    if isinstance(tree, dict):
        return {first_cell(key, vary): first_cell(value, vary) for key, value in tree.items()}
    if isinstance(tree, list):
        return [first_cell(each, vary) for each in tree]
    values = vary.get(tree[1:], [tree]) if tree.startswith("$") else [tree]
    if isinstance(values, dict):
        return next(iter(values.values()))
    return values.split("..")[0] if isinstance(values, str) else values[0]


def find_sites(files: list[Path]) -> dict[str, list[Site]]:
    sites = defaultdict(list)
    texts = [(file.name, file.read_text(), file.parent) for file in files]
    texts += [(f"the example of {name}", each["example"] or "", Path.cwd()) for name, each in MAPS.items()]
    for name, text, folder in texts:
        world = yaml.load(text, yaml.CBaseLoader)
        if world and "extends" not in world and isinstance(world.get("vary", {}), dict):
            world = first_cell(world, world.pop("vary", {}) | world.pop("ranges", {}))
            if re.search(r"(?<!\$)\$[a-z{]", json.dumps(world)):
                continue
            for kind, tree in walk([world], 0, next(iter(MAPS)), folder):
                if kind == "timeline":  # A stated outcome holds only for the world's own values.
                    tree.pop("outcome", None)
                if "sweep" not in world or kind == "sweep":
                    sites[kind].append(Site(name, world, tree))
    return sites


def usage(pid: int) -> tuple[float, int]:
    """Returns the CPU seconds of a process and its ended children, and its resident bytes."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK"), int(fields[21]) * os.sysconf("SC_PAGESIZE")


def catches_sigterm(pid: int) -> bool:
    """Returns whether the process handles SIGTERM, which it does once the scenario is loaded."""
    mask = Path(f"/proc/{pid}/status").read_text().partition("SigCgt:")[2].split()[0]
    return int(mask, 16) & (1 << (signal.SIGTERM - 1)) != 0


def run(world: Tree) -> tuple[int, str]:
    Path("case.yaml").write_text(json.dumps(world, indent=1, ensure_ascii=False))
    limits = ["prlimit", f"--cpu={KILL_CPU_S}", "--core=0"]
    command = [*limits, ORRERY, "run", "case.yaml", "--verbose", "--json", "case.json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace") as process:
        is_stopped = False
        while True:
            try:
                said = process.communicate(timeout=0.05)[0]
                return process.returncode, said
            except subprocess.TimeoutExpired:
                cpu_seconds, resident_bytes = usage(process.pid)
                if resident_bytes > MEMORY_BYTES:  # a limit on addresses would also count the sparse tables
                    process.kill()
                elif cpu_seconds > STOP_CPU_S and not is_stopped and catches_sigterm(process.pid):
                    process.terminate()
                    is_stopped = True


def try_value(site: Site, kind: str, key: str, value: str) -> str:
    before = dict(site.tree)
    site.tree[key] = value
    status, said = run(site.world)
    site.tree.clear()
    site.tree.update(before)
    if status in (0, 1, 4, 143) or (status == 5 and key == "outcome" and "misses its outcome" in " ".join(said.split())):
        return "ran"
    if status == 2 and re.search(PLACE, said):
        return "refused"
    print(f"FAIL {kind}.{key}: {value} in {site.name}: status {status}:", " ".join(said.split())[:240], flush=True)
    return "failed"


def candidates(sites: list[Site], key: Tree, value: str) -> list[Site]:
    """Returns the best map of each world in which to try a value.

    Maps that already have the value come first, and then those that have the key.
    """
    worlds: dict[str, Site] = {}
    name, after = key["name"], key["after"]
    for site in sorted(sites, key=lambda site: (site.tree.get(name) != value, name not in site.tree, after not in site.tree)):
        worlds.setdefault(site.name, site)
    return list(worlds.values())


def main() -> None:
    sites = find_sites([Path(file).absolute() for file in sys.argv[6:]])
    count, every, pattern = int(sys.argv[3]), int(sys.argv[4]), sys.argv[5]
    for kind, each in MAPS.items():
        for key in each["keys"]:
            name = f"{kind}.{key['name']}"
            if not key["values"] or not re.search(pattern, name):
                continue
            # A key whose map no world has fails below, in any sample.
            if sites[kind] and zlib.crc32(name.encode()) % every != 0:
                continue
            of_key = Counter[str]()
            for value in key["values"]:
                chosen, ends = candidates(sites[kind], key, value), Counter[str]()
                for site in chosen:
                    if ends.total() - ends["refused"] < count and ends["refused"] < REFUSALS_MAX:
                        ends[try_value(site, kind, key["name"], value)] += 1
                of_key += ends
            # Refusals prove nothing unless the world runs with some value of the key.
            if of_key.total() == of_key["refused"] and not any(
                key["name"] in site.tree and run(site.world)[0] != 2 for site in chosen[:REFUSALS_MAX]
            ):
                print(f"FAIL no world uses {kind}.{key['name']}; add it to tests/data/ranges", flush=True)


if __name__ == "__main__":
    main()
