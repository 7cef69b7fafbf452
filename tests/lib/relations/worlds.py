"""Draws small worlds with faults and without `end`, whose hour costs a fraction of a CPU second."""
import random

from subject import Map

VERSIONS = ["2008-r2", "2012", "2012-r2", "2016", "2019", "2022", "2025", "proxmox", None]


def add_storage(world: Map, dice: random.Random) -> None:
    """Gives the VM `db` a ledger on a local disk, on a LUN or on a shared volume."""
    cluster = world.get("clusters", {}).get("prod")
    disk: Map = {"size": "64MiB"}
    if cluster is None:
        world["nodes"]["hv1"]["disks"] = ["4GiB"]
    else:
        world["networks"]["storage"] = "1Gbit/s"
        world["sans"] = {"array": {"portals": ["storage"], "disks": ["16GiB"], "luns": {"vms": "4GiB"}}}
        for node in world["nodes"].values():
            node["nics"].append("storage")
        disk["place"] = "array/vms"
        if cluster.get("version") != "proxmox" and dice.random() < 0.6:
            cluster["volumes"] = {"Volume1": "array/vms"}
            disk["place"] = "prod/Volume1"
    world["vms"]["db"] |= {"disks": [disk], "guest": {"ledgers": [{"every": "3s", "batch": 1}]}}

    if cluster is None and dice.random() < 0.5:
        world["nodes"]["hv2"]["disks"] = ["4GiB"]
        world["vms"]["db"]["replica"] = {"to": "hv2", "every": "30s"}


def draw_fault(world: Map, dice: random.Random) -> Map:
    node = dice.choice(["hv1", *world["nodes"]])
    faults: list[Map] = [
        {"machine": node, "crash": True},
        {"machine": node, "freeze": True},
        {"machine": ["hv1", "hv2"], "crash": True},
        {"machine": "db", "freeze": True},
        {"link": f"{node}/lan", "down": True},
        {"between": "hv1", "and": "hv2", "partition": True},
    ]
    if "sans" in world:
        faults += [{"link": f"{node}/storage", "down": True}, {"machine": "array", "crash": True}]
    if "disks" in world["nodes"]["hv1"] and dice.random() < 0.3:
        return {"disk": "hv1/disk1", "dead": True}

    fault = dice.choice(faults)
    return fault | {"for": f"{dice.choice([2, 8, 25, 70, 300])}s"} if dice.random() < 0.4 else fault


def draw_world(seed: int) -> Map:
    dice = random.Random(seed)
    networks = ["lan", "heartbeat"] if dice.random() < 0.3 else ["lan"]
    world: Map = {
        "seed": seed,
        "networks": dict.fromkeys(networks, "1Gbit/s"),
        "nodes": {f"hv{n + 1}": {"memory": "1GiB", "nics": list(networks)} for n in range(dice.choice([2, 3, 3, 3, 4]))},
        "clients": {"alice": {"nics": ["lan"]}},
        "vms": {name: {"node": node, "memory": "8MiB", "nics": ["lan"]} for name, node in (("db", "hv1"), ("web", "hv2"))},
        "timeline": [],
    }

    if dice.random() < 0.8:
        version = dice.choice(VERSIONS)
        world["clusters"] = {"prod": {"nodes": "hv*"} | ({"version": version} if version else {})}
        for vm in world["vms"].values():
            vm["cluster"] = "prod"
    if dice.random() < 0.5:
        add_storage(world, dice)

    timeline = world["timeline"]
    if dice.random() < 0.5:
        timeline.append({"at": "2s", "ping": {"from": "alice", "to": "db", "every": "2s"}, "as": "probe"})
    if dice.random() < 0.3:
        timeline.append({"at": f"{dice.randint(5, 30)}s", "live-migrate": {"vm": "web", "to": "hv1"}, "as": "move"})
    for number in range(dice.choice([1, 1, 2])):
        timeline.append({"at": f"{dice.randint(8, 30)}s", "fault": draw_fault(world, dice), "as": f"trouble{number + 1}"})
    return world
