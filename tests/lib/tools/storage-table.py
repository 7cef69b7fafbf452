"""Tries each feature on each kind of storage. It has to work, or be refused by name before the run.

usage: storage-table.py ORRERY DIRECTORY

Prints the table, and a line for each cell that is neither.
"""

import json
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

Map = dict[str, Any]

PLACES = {
    "local": "local",
    "lun": "array/plain",
    "iscsi": "office/iscsi",
    "fibre": "office/fibre",
    "sas": "office/sas",
    "mirror-2": "office/two",
    "mirror-3": "office/three",
    "smb": "filer/smb",
    "nfs": "filer/nfs",
}
FABRICS = {"fibre": "fibre-channel", "sas": "sas"}
NO_VOLUMES, MIRRORS = ("local", "lun", "smb", "nfs"), ("mirror-2", "mirror-3")
SHARED = tuple(kind for kind in PLACES if kind != "local")
# Maps a feature and the kinds of storage that lack it to the expected error message.
REFUSED = {
    ("backup", ("local", "lun")): "expected the name of a shared volume",
    ("hardware snapshot", ("local", "lun")): "expected the name of a shared volume",
    ("hardware snapshot", MIRRORS): "there is no array to take a hardware snapshot",
    ("extend-volume", NO_VOLUMES): "expected the name of a shared volume",
    ("--real", tuple(FABRICS)): "--real cannot run the fabric",
    ("--real", MIRRORS): "--real cannot run the pool",
    ("move to local", SHARED): "in a cluster a disk moves to a shared volume",
} | {(f"move to {kind}", ("local",)): "in a cluster a disk can leave only" for kind in SHARED}


def world(*kinds: str) -> Map:
    """Returns a world that has only these kinds of storage."""
    node: Map = {"memory": "256MiB", "nics": ["lan"], "disks": ["1GiB"]}
    networks: Map = {"lan": "10Gbit/s"}
    office: Map = {"nodes": "node*", "volumes": {}}
    sans: Map = {}
    filers: Map = {}
    for kind in kinds:
        name = PLACES[kind].split("/")[-1]
        if kind.startswith("mirror"):
            node["disks"] = ["1GiB", {"size": "2GiB", "model": "nvme"}]
            office["pool"] = {"disks": "node*/disk2", "slab": "1MiB"}
            office["volumes"][name] = {"size": "256MiB", "mirror": int(kind[-1])}
        elif kind in ("smb", "nfs"):
            filers.setdefault("filer", {"portals": ["lan"], "disks": ["2GiB"], "shares": {}})
            filers["filer"]["shares"][kind] = {"size": "256MiB", "protocol": kind}
        elif kind == "lun":
            luns = {"plain": {"size": "1GiB", "shared": True}}
            sans["array"] = {"portals": ["lan"], "disks": ["2GiB"], "luns": luns}
        elif kind != "local":
            portal = "lan" if kind == "iscsi" else f"{kind}-fabric"
            if kind != "iscsi":
                networks[portal] = {"rate": "8Gbit/s", "kind": FABRICS[kind]}
                node["nics"].append(portal)
            sans[f"{kind}-array"] = {"portals": [portal], "disks": ["2GiB"], "luns": {"v": "1GiB"}}
            office["volumes"][name] = {"lun": f"{kind}-array/v", "size": "256MiB"}
    branch = {"memory": "256MiB", "nics": ["lan"], "disks": ["1GiB"]}
    result = {"networks": networks, "nodes": {"node1..node3": node, "branch": branch}}
    return result | {"sans": sans, "file-servers": filers, "clusters": {"office": office}}


def tour(kind: str, orders: list[Map], *others: str, **keys: object) -> Map:
    """Returns a scenario that gives the orders in turn, and expects each to succeed."""
    db: Map = {
        "node": "node1",
        "memory": "4MiB",
        "disks": [{"size": "4MiB", "place": PLACES[kind], "as": "vhdx", "bus": "scsi"}],
        "guest": {"ledgers": [{"records": 64, "batch": 1, "every": "400ms"}]},
    }
    if {kind, *others} != {"local"}:
        db["cluster"] = "office"
    expect = ["db.state == running"]
    if "guest" not in keys:
        expect.append("db.io.failed == 0 and db.ledger.missing == 0 and db.ledger.damaged == 0")
    trigger: Map = {"at": "2s"}
    timeline = []
    for number, order in enumerate(orders):
        timeline.append(trigger | {"as": f"step{number}"} | order)
        trigger = {"when": f"step{number}.end", "delay": "500ms"}
        if not {"fault", "power"} & order.keys():
            expect.append(f"step{number}.outcome == succeeded")
    end = {"after-last": "1s", "at-most": "10min"}
    return world(kind, *others) | {
        "vms": {"db": db | keys},
        "timeline": timeline,
        "end": end,
        "expect": expect,
    }


def migration(kind: str) -> Map:
    storage = {"storage": "local"} if kind == "local" else {}
    return tour(kind, [{"live-migrate": {"vm": "db", "to": "node2"} | storage}])


def failover(kind: str) -> Map:
    """Returns a scenario that crashes the VM's node, which comes back if the disk is local."""
    crash = {"machine": "node1", "crash": True} | ({"for": "10s"} if kind == "local" else {})
    result = tour(kind, [{"fault": crash}], cluster="office")
    result["clusters"]["office"]["isolation"] = "0s"
    return result | {"end": {"at": "50s"}}


def snapshots(kind: str) -> Map:
    words = ["snapshot", "apply-snapshot", "export", "delete-snapshot"]
    return tour(kind, [{word: "db"} for word in words])


def backup(snapshot: str) -> Callable[[str], Map]:
    def make(kind: str) -> Map:
        copy = {"backup": {"volume": PLACES[kind], "snapshot": snapshot}}
        return tour(kind, [copy, {"restore": {"vm": "db", "from": "step0"}}])

    return make


def replica(kind: str) -> Map:
    settings = {"to": "branch", "every": "30s"}
    return tour(kind, [{"fail-over": {"vm": "db", "how": "planned"}}], replica=settings)


def pc(kind: str) -> Map:
    boot = {"program": "responder", "cmdline": "address={address}"}
    result = migration(kind)
    guest = {"machine": "pc", "clock": "10MHz", "boot": boot}
    return tour(kind, result["timeline"], guest=guest, nics=["lan"])


def move_to(target: str) -> Callable[[str], Map]:
    def make(kind: str) -> Map:
        place = "node1/disk1" if target == "local" else PLACES[target]
        order = {"move-storage": {"vm": "db", "to": place}}
        return tour(kind, [order], target)

    return make


def scaled_migration(kind: str) -> Map:
    """Returns the migration without the question about lost records, which no estimate decides."""
    world = migration(kind)
    world["expect"] = [each.partition(" and db.ledger")[0] for each in world["expect"]]
    world["accept"] = [*world.get("accept", []), "doubtful-estimate"]
    return world


# Maps each feature to the function that makes its scenario, and the command that runs it.
FEATURES: dict[str, tuple[Callable[[str], Map], str]] = {
    "migration": (migration, "run"),
    "failover": (failover, "run"),
    "snapshots": (snapshots, "run"),
    "backup": (backup("software"), "run"),
    "hardware snapshot": (backup("hardware"), "run"),
    "replica": (replica, "run"),
    "resize-disk": (lambda k: tour(k, [{"resize-disk": {"vm": "db", "size": "8MiB"}}]), "run"),
    "extend-volume": (
        lambda k: tour(k, [{"extend-volume": {"volume": PLACES[k], "size": "512MiB"}}]),
        "run",
    ),
    "PC guest": (pc, "run"),
    "--scale": (scaled_migration, "run --scale 2"),
    "--real": (migration, "run --real"),
    "--html": (migration, "run --html page.html"),
    "window": (migration, "run --record run.orr"),
    "validate": (migration, "validate"),
} | {f"move to {target}": (move_to(target), "run") for target in PLACES}


def cell(orrery: str, directory: Path, feature: str, kind: str) -> str:
    if feature == f"move to {kind}":
        return "-"
    make, command = FEATURES[feature]
    path = directory / f"{feature.strip('-').replace(' ', '-')}_{kind}.yaml"
    path.write_text(json.dumps(make(kind), indent=1))
    words = [orrery, *command.split(), path.name]
    run = subprocess.run(words, capture_output=True, text=True, check=False, cwd=directory)
    if feature == "window" and run.returncode == 0:
        words = [f"{orrery}-viz", "run.orr", "--view", "storage", "--png", "view.png"]
        run = subprocess.run(words, capture_output=True, text=True, check=False, cwd=directory)
    refusal = next((why for (f, k), why in REFUSED.items() if f == feature and kind in k), None)
    if refusal is None and run.returncode == 0:
        return "works"
    if refusal is not None and run.returncode == 2 and refusal in run.stderr:
        return "refused"
    headline = (run.stderr + run.stdout).split("\n\n")[0]
    print(f"FAIL {path.name}: exit {run.returncode}:", *headline.split()[:60], flush=True)
    return "FAILS"


def main() -> int:
    orrery, directory = str(Path(sys.argv[1]).resolve()), Path(sys.argv[2])
    namespaces = ["unshare", "--user", "--map-root-user", "--net", "--pid", "--fork", "true"]
    if subprocess.run(namespaces, capture_output=True, check=False).returncode != 0:
        print("SKIP storage-table.py: --real, for namespaces are forbidden")
        del FEATURES["--real"]
    if not Path(f"{orrery}-viz").exists():
        print("SKIP storage-table.py: the window, for there is no orrery-viz")
        del FEATURES["window"]
    table = {f: [cell(orrery, directory, f, kind) for kind in PLACES] for f in FEATURES}
    for feature, cells in ({"": list(PLACES)} | table).items():
        print(f"{feature:20}", *(f"{text:9}" for text in cells))
    return any("FAILS" in cells for cells in table.values())


if __name__ == "__main__":
    sys.exit(main())
