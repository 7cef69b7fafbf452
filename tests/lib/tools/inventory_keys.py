#!/usr/bin/env python3
"""Tests that no key or column of an inventory is dropped in silence.

usage: inventory_keys.py ORRERY [--seed N] [--sample N]

Each key must change the imported scenario, add to its assumptions something that affects runs, or be
listed by `orrery docs inventory-columns` as without bearing, with a reason. The keys come from sample
files and the export script, and not from the importer's tables. The seed draws the
sample and the order of the values. Prints each key that fails, and exits with 1 if there is one.
"""
import argparse
import collections
import copy
import csv
import fnmatch
import functools
import io
import json
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Callable, Iterator, NamedTuple

ROOT = Path(__file__).resolve().parents[3]
DATA = ROOT / "tests/data/import"
GIB = 1 << 30
Files = dict[str, str]
Row = dict[str, str]

CELLS = ["True", "False", "1", "7", "3000", "3 GB", "other", "stopped", "high", "NFS", "Proxmox", "Primary",
         "[other] a.vmdk", "amd-zen2"]
VALUES = [True, False, 7, 900, 3 * GIB, "h2", "other", "none", "static", "high", ["h2"], [], [{"name": "other"}]]

# These keys have no effect by themselves. Each pattern is for "TABLE: KEY".
EXCEPTIONS = {
    r".*: (VM UUID|VM ID|VMId|VI SDK Server|Datacenter)": "it only tells apart things of one name",
    r"(?!vInfo|vHost)v\w+: Host|vHost: # VMs": "it only matches the row with one of another table",
    r"(?!vInfo)v\w+: (Template|SRM Placeholder)": "it only skips the row of a template, which vInfo has left out",
    r"Get-VM: VMName|vDisk: Disk Path": "the export repeats another column there, which is read",
    r"Get-VM: HardDrives": "Export-Csv writes only the name of a type there, so the disks are a guess",
    r"hosts: migrations_max": "from Windows Server 2022 on, the limit of the cluster overrides it",
    r"a guest in pvesh: diskwrite": "it is a rate only together with `uptime`",
}


class Key(NamedTuple):
    headings: list[str]  # The sections of the page that may list it, its own first.
    name: str
    base: Files
    values: list[Any]
    with_value: Callable[[Any], Files]


def csv_files(tables: dict[str, list[Row]]) -> Files:
    files = {}
    for name, rows in tables.items():
        text = io.StringIO()
        writer = csv.DictWriter(text, list({title: 0 for row in rows for title in row}))
        writer.writeheader()
        writer.writerows(rows)
        files[f"{name}.csv"] = text.getvalue()
    return files


def column(headings: list[str], tables: dict[str, list[Row]], title: str) -> Key:
    """Returns the key for a cell in the first row of the table that the first heading names."""
    def with_value(value: str) -> Files:
        changed = copy.deepcopy(tables)
        changed[headings[0]][0][title] = value
        return csv_files(changed)

    return Key(headings, title, with_value(tables[headings[0]][0].get(title, "")), CELLS, with_value)


def rvtools_keys() -> Iterator[Key]:
    first_rows = {
        "vDisk": {"Capacity MiB": "9000"}, "vCPU": {"Max": "9000", "Overall": "900"}, "vCluster": {"Name": "c"},
        "vDatastore": {"Name": "ds", "Capacity MiB": "900000"}, "vNIC": {"Speed": "1000"},
    }
    for line in (DATA / "rvtools-headers.txt").read_text().splitlines():
        table, header = line.split(" ", 1)
        titles = header.split(",")
        tables = {
            "vInfo": [{"VM": f"v{i}", "Memory": "1024", "Host": f"h{i}", "Cluster": "c", "Path": "[ds] a"} for i in (1, 2)],
            "vHost": [{"Host": f"h{i}", "Cluster": "c", "# Memory": "65536", "Max EVC": mode, "Current EVC": ""}
                      for i, mode in ((1, "intel-icelake"), (2, "intel-skylake"))],
        }
        known = {"VM": "v1", "Host": "h1", "VI SDK Server": "vc", **first_rows.get(table, {})}
        tables.setdefault(table, [{title: known.get(title, "") for title in titles}])
        for title in titles + ["Future"]:
            yield column([table, "All tables about VMs" if "VM" in titles else "All other tables"], tables, title)


def sheet_keys(orrery: str) -> Iterator[Key]:
    template = subprocess.check_output([orrery, "import", "--template", "-o", "-"], text=True)
    rows = list(csv.DictReader(template.splitlines()))
    for title in list(rows[0]) + ["Future"]:
        yield column(["Its columns"], {"Its columns": rows[:1]}, title)

    vm = {"Name": "v1", "MemoryStartup": str(4 * GIB), "DynamicMemoryEnabled": "True", "IsClustered": "True"}
    for title in next(csv.reader((DATA / "get-vm.csv").read_text().splitlines()[1:])):
        yield column(["Get-VM", "All objects"], {"Get-VM": [vm]}, title)


def exported(path: list[Any], value: Any) -> Files:
    """Returns a file of Export-OrreryInventory.ps1 that has `value` at `path`."""
    document = {
        "format": "orrery-inventory", "version": 2,
        "networks": [{"name": "lan"}], "clusters": [{"name": "c"}],
        "hosts": [{"name": f"h{i}", "cluster": "c"} for i in (1, 2, 3)],
        "volumes": [{"name": "Volume1", "cluster": "c"}],
        "vms": [{"name": "v1", "host": "h1", "clustered": True, "memory_bytes": GIB, "maximum_bytes": 8 * GIB,
                 "preferred_owners": ["h1"], "replica_server": "far", "disks": [{"size_bytes": 9 * GIB}]},
                {"name": "v2", "host": "h1"}],
    }
    node: Any = document
    for step in path[:-1]:
        node = node[step] if isinstance(node, list) else node.setdefault(step, {})
    node[path[-1]] = value
    return {"export.json": json.dumps(document)}


def leaves(node: Any, path: tuple[Any, ...]) -> Iterator[tuple[Any, ...]]:
    """Yields the path of each key of a sample's parts and disks, with 0 for any place in a list."""
    for name, value in node.items():
        if name == "disks" or (not path and name in ("networks", "clusters", "hosts", "volumes", "vms")):
            value = value.get("value", [value]) if isinstance(value, dict) else value
            for item in value or []:
                yield from leaves(item, (*path, name, 0))
        elif path and name not in ("settings", "adapters"):
            yield (*path, name)


def export_keys() -> Iterator[Key]:
    base = exported(["version"], 2)
    samples = [json.loads(file.read_text(encoding="utf-8-sig")) for file in DATA.glob("inventory-*.json")]
    for path in sorted({path for sample in samples for path in leaves(sample, ())}):
        yield Key([path[-3]], path[-1], base, VALUES + ["C:\\ClusterStorage\\Other"], functools.partial(exported, list(path)))

    owners = {"Get-VMHost": "hosts", "Get-ClusterNode": "hosts", "Get-VMSwitch": "networks", "Get-Disk": "clusters",
              "Get-Cluster": "clusters", "Get-ClusterSharedVolume": "volumes", "Get-ClusterSharedVolumeState": "volumes",
              "Get-ClusterResourceType": "clusters"}
    script = (ROOT / "tools/powershell/Export-OrreryInventory.ps1").read_text()
    for cmdlet, names in re.findall(r"'(Get-\w+)'\s*=\s*'([^']*)'", script):
        for name in names.split():
            place = [owners.get(cmdlet, "vms"), int(cmdlet == "Get-VM"), "settings", cmdlet, name]
            yield Key([cmdlet, "All objects"], name, base, CELLS, functools.partial(exported, place))


def proxmox(heading: str, name: str, value: str) -> Files:
    """Returns a Proxmox VE cluster that has the key in the section of this heading."""
    def keys(section: str, **usual: Any) -> dict[str, Any]:
        return {**usual, name: value} if section == heading else usual

    def text(form: str, section: str, **usual: str) -> str:
        return "".join(form.format(*pair) for pair in keys(section, **usual).items())

    node = {"type": "node", "status": "online", "maxmem": 16 * GIB, "maxcpu": 8}
    resources = [
        keys("a node in pvesh", id="node/p1", node="p1", **node), {"id": "node/p2", "node": "p2", **node},
        keys("a storage in pvesh", type="storage", storage="big", plugintype="nfs", maxdisk=900 * GIB),
        keys("a guest in pvesh", type="qemu", vmid=2, name="v2", node="p2", status="running", maxmem=GIB),
    ]
    return {
        "resources.json": json.dumps(resources),
        "pve/nodes/p1/qemu-server/1.conf": text(
            "{}: {}\n", "a guest's file", scsi0="nas:1/a.raw" + text(",{}={}", "a disk", size="1G"),
            net0="virtio" + text(",{}={}", "a NIC", bridge="vmbr0")),
        "pve/storage.cfg": "dir: local\nnfs: nas\n" + text("\t{} {}\n", "storage.cfg"),
        "pve/datacenter.cfg": text("{}: {}\n", "datacenter.cfg"),
        "pve/corosync.conf": "totem {\n" + text("{}: {}\n", "corosync.conf") + "}\n",
        "pve/ha/resources.cfg": "vm: 1\n" + text("\t{} {}\n", "the HA files"),
    }


def proxmox_keys() -> Iterator[Key]:
    for heading, pairs in re.findall(r"\[(.*)\]\n([^[]*)", (DATA / "proxmox-keys.txt").read_text()):
        headings = [heading] + ["All entries of pvesh"] * ("pvesh" in heading)
        for name, value in (pair.split("=", 1) for pair in pairs.split()):
            yield Key(headings, name, proxmox("", "", ""), [value], functools.partial(proxmox, heading, name))


def is_listed(page: str, key: Key) -> bool:
    """Returns whether the first row that names the key calls it without bearing, and says why."""
    def plain(name: str) -> str:
        return re.sub(r"[^a-z0-9#*?]", "", name.lower()).replace("?", "[0-9]")

    titles = {plain(key.name), re.sub(r"[kmg]i?b$", "", plain(key.name))}
    for heading in key.headings:
        section = page.partition(f"\n### {heading}\n")[2].partition("\n##")[0]
        for names, decision, reason in re.findall(r"^\| (`.*?) \| (.*?) \| (.*?) \|", section, re.M):
            if any(fnmatch.filter(titles, plain(name)) for name in re.findall(r"`(.*?)`", names)):
                return decision == "without bearing" and reason != ""
    return False


@functools.cache
def imported(orrery: str, files: tuple[tuple[str, str], ...]) -> tuple[str, set[str]] | None:
    """Returns the scenario without comments and assumptions, and the cases that affect runs.

    Returns None if a value could not be read, since that shows nothing about its key.
    """
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files:
            Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
            Path(folder, name).write_text(text)
        inputs = sorted({name.split("/")[0] for name, _ in files})
        done = subprocess.run([orrery, "import", *inputs, "-o", "-"], cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode in (0, 2), done.stderr
    if done.returncode != 0 or re.search(r"left out: (the row|a row;|a cell)", done.stderr):
        return None

    world, _, assumptions = re.sub(r"(?m)^ *#.*\n", "", done.stdout).partition("\nassumptions:")
    entries = [entry for entry in re.split(r"\n  (?=\S)", assumptions) if "affects: nothing" not in entry]
    return world, {case.strip() for entry in entries for case in entry.split("- note:")[1:]}


def outcome_of(orrery: str, key: Key, chance: random.Random) -> str:
    before = imported(orrery, tuple(key.base.items()))
    assert before is not None, f"the inventory for {key.name} of {key.headings[0]} cannot be read"
    for value in chance.sample(key.values, len(key.values)):
        after = imported(orrery, tuple(key.with_value(value).items()))
        if after is not None and after[0] != before[0]:
            return "change the scenario"
        if after is not None and after[1] - before[1]:
            return "give a caveat"
    is_excepted = any(re.fullmatch(pattern, f"{key.headings[0]}: {key.name}") for pattern in EXCEPTIONS)
    return "are exceptions" if is_excepted else "fail"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("orrery", type=lambda path: str(Path(path).resolve()))
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--sample", type=int, help="import with only so many of the keys that are not listed")
    options = parser.parse_args()

    chance = random.Random(options.seed)
    page = subprocess.check_output([options.orrery, "docs", "inventory-columns"], text=True)
    keys = [*rvtools_keys(), *sheet_keys(options.orrery), *export_keys(), *proxmox_keys()]
    unlisted = [key for key in keys if not is_listed(page, key)]
    chance.shuffle(unlisted)

    counts = collections.Counter({"are listed": len(keys) - len(unlisted), "fail": 0})
    for key in unlisted[:options.sample]:
        outcome = outcome_of(options.orrery, key, chance)
        counts[outcome] += 1
        if outcome == "fail":
            print(f"{key.headings[0]}: {key.name} changes nothing, gives no caveat, and has no reason")
    print(f"of {len(keys)} keys,", ", ".join(f"{count} {outcome}" for outcome, count in sorted(counts.items())))
    return 1 if counts["fail"] else 0


if __name__ == "__main__":
    sys.exit(main())
