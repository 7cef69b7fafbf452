#!/usr/bin/env python3
"""Writes small random worlds for `orrery fuzz`. A seed decides the equipment, VMs and orders.

See docs/internals/fuzzer.md.
"""
import argparse
import random
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Map = dict[str, Any]
FORMATS = ["part", "vhd", "vhd", "fixed-vhd", "vhdx", "vhdx", "fixed-vhdx"]
VERSIONS = ["2008-r2", "2012", "2012-r2", "2016", "2019", "2022", "2025"]
TRIES_MAX = 40


def flow(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key}: {flow(each)}" for key, each in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(flow, value)) + "]"
    return str(value).lower() if isinstance(value, bool) else str(value)


@dataclass
class Site:
    name: str
    nodes: list[str]
    is_cluster: bool
    places: list[str] = field(default_factory=list)  # where disks can be, besides `local`
    volumes: list[str] = field(default_factory=list)
    shares: list[str] = field(default_factory=list)
    has_pool: bool = False  # the pool consists of each node's second disk

    @property
    def replica_target(self) -> str:
        return self.name if self.is_cluster else self.nodes[0]


class World:
    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.random = random.Random(seed)
        self.parts: dict[str, Map] = {key: {} for key in ("networks", "sans", "file-servers", "nodes", "clients", "clusters", "vms")}
        self.timeline: list[Map] = []
        self.stopped: set[str] = set()  # VMs that an order may leave off or paused
        self.parted: set[str] = set()  # VMs that fail over to a replica which lacks one of their disks
        self.version = self.one(*VERSIONS) if self.chance(40) else None
        for name in ("lan", "san1", "san2"):
            self.parts["networks"][name] = {"rate": self.one("1Gbit/s", "100Mbit/s"), "delay": self.one("5us", "500us", "5ms")}
        if self.chance(25):
            kind = self.one("fibre-channel", "sas")
            for name in ("san1", "san2"):
                self.parts["networks"][name] = {"rate": "1Gbit/s", "kind": kind}
        self.is_tight = self.chance(15)  # a node has no room for all VMs
        self.sites = [self.add_site("a", self.chance(65), self.one(2, 3, 3, 4))]
        if self.chance(50):
            self.sites.append(self.add_site("b", self.chance(30), 2))
            if self.chance(15):
                self.sites.append(self.add_site("c", False, 1))
        for number in range(4 if self.is_tight else self.one(1, 2, 2, 3)):
            self.add_vm(f"vm{number + 1}")
        self.end_ms = self.add_orders()

    # ---- random choices ----

    def one(self, *choices: Any) -> Any:
        return self.random.choice(choices)

    def chance(self, percent: int) -> bool:
        return self.random.randrange(100) < percent

    def some(self, **keys: list[Any]) -> Map:
        """Returns about a third of the keys, each with a random one of its values."""
        return {key.replace("_", "-"): self.one(*values) for key, values in keys.items() if self.chance(33)}

    # ---- equipment ----

    def disk(self) -> Map:
        return {"size": "8GiB", "model": self.one("flash", "sas-7200", "sas-15k", "nvme"),
                **self.some(lazy_cache=[True], atomic=["512B"], keeps=["none", "prefix"])}

    def add_array(self, site: Site) -> list[str]:
        array = f"{site.name}-array"
        portals: list[str] = self.one(["san1"], ["san1", "san2"])
        times = {"mount-time": self.one("100ms", "1s"), "unmount-time": self.one("100ms", "1s")}
        luns = {"own": {"size": "256MiB", **times}, "other": {"size": "256MiB", **times},
                "plain": {"size": "256MiB", "shared": True}}
        site.places += [f"{array}/{lun}" for lun in luns]
        timer = "link-down-timeout" if "kind" in self.parts["networks"]["san1"] else "path-timeout"
        self.parts["sans"][array] = {
            "portals": portals, timer: self.one("2s", "4s", "10s"), "disks": [self.disk()],
            "luns": {**luns, "one": "1GiB", "two": "1GiB", "vote": "512MiB"},
            **self.some(controllers=[2], paths=["round-robin", "failover-only"], keeps_reservations=[False])}
        return portals

    def add_file_server(self, site: Site) -> None:
        shares = {"smb": {"size": "1GiB", "continuous": self.chance(50), **self.some(timeout=["10s"])},
                  "nfs": {"size": "1GiB", "protocol": "nfs"}}
        site.shares = [f"{site.name}-filer/{share}" for share in shares]
        site.places += site.shares * 3
        self.parts["networks"]["nas"] = {"rate": "1Gbit/s", "delay": self.one("5us", "500us")}
        self.parts["file-servers"][f"{site.name}-filer"] = {
            "portals": self.one(["nas"], ["nas"], ["nas", "lan"]), "controllers": self.one(1, 2), "disks": [self.disk()], "shares": shares}

    def add_cluster(self, site: Site) -> None:
        volumes = {name: {"lun": f"{site.name}-array/{name.lower()}", "after-limit": "restart", "after-full": "resume",
                          "maintenance": "pause",
                          **self.some(blank=[True, False, False], needs_coordinator=[True], write_through=[False], pause_after=["3s"],
                                      pause_limit=["4s"], backup_redirects=[False], backup_saves=[True])}
                   for name in self.one(["One"], ["One", "Two"])}
        pool = {"disks": f"{site.name}*/disk2", "slab": "16MiB", **self.some(region=["64KiB"], repair_depth=[1], repair_rate=["2MB/s"])}
        if site.has_pool:
            del volumes["One"]["lun"]
            volumes["One"] |= {"size": "1GiB", "mirror": self.one(2, min(3, len(site.nodes)))}
        site.volumes = [f"{site.name}/{name}" for name in volumes]
        site.places += site.volumes * 3
        witness = self.one("share" if site.has_pool else f"{site.name}-array/vote", "share", *site.shares[:1],
                           *(["none"] if len(site.nodes) > 2 else []))
        if witness == "share":
            self.parts["clients"]["share"] = {"nics": ["lan"]}
        self.parts["clusters"][site.name] = {
            "nodes": site.nodes, "witness": witness, "volumes": volumes, **({"pool": pool} if site.has_pool else {}),
            "heartbeat": {"interval": self.one("500ms", "1s"), "threshold": self.one(3, 5)},
            "isolation": self.one("0s", "0s", "5s"), "quarantine": {"threshold": self.one(0, 2), "duration": "15s"},
            **({"version": self.version} if self.version else {}),
            **self.some(quorum=["static", "dynamic", "dynamic-nodes"], when_isolated=["run", "pause"],
                        without_quorum=["pause", "turn-off", "reset"], on_shutdown=["migrate", "save", "fail-over", "wait"],
                        balance=[{"above": "5%", "every": "5s", "cool-down": "20s"}],
                        failover=[{"starts-at-once": 1}, {"live-from": "high"}, {"reboot-wait": "10s"}])}

    def add_site(self, name: str, is_cluster: bool, count: int) -> Site:
        site = Site(name, [f"{name}{number + 1}" for number in range(count)], is_cluster, has_pool=is_cluster and self.chance(30))
        portals = self.add_array(site) if is_cluster or (name == "a" and self.chance(50)) else []
        if self.chance(35):
            self.add_file_server(site)
        nics = ["lan", *portals, *(["nas"] if site.shares else [])]
        for node in site.nodes:
            self.parts["nodes"][node] = {
                "memory": "8MiB" if self.is_tight else "16MiB", "nics": nics, "disks": [self.disk() for _ in range(1 + site.has_pool)],
                "migration": {"setup": self.one("0s", "1s"), "clean-up": self.one("0s", "1s"), **self.some(max_per_pair=[2])},
                **({"version": self.version} if self.version and not is_cluster else {})}
        if is_cluster:
            self.add_cluster(site)
        return site

    def add_vm(self, name: str) -> None:
        home = self.sites[0]
        places = home.places if home.is_cluster else [*home.places, "local", "local", "local"]
        place = self.one(*places)
        disks = [{"size": self.one("2MiB", "4MiB"), "as": self.one(*FORMATS), "bus": "scsi" if number else self.one("ide", "scsi"),
                  "place": place if self.chance(70) else self.one(*places), "used": "0B", **self.some(used=["256KiB"])}
                 for number in range(self.one(1, 2, 2, 3))]
        if disks[0]["place"] in home.volumes + home.shares and self.chance(20):
            disks[0] = {"size": "4MiB", "place": disks[0]["place"], "parent": "gold/base.vhd"}
        if len(disks) == 3 and self.chance(50):
            disks[1] |= self.one({"attached": False}, {"replicate": False} if len(self.sites) > 1 else {})
        guest: Map = {"ledgers": [{"disk": len(disks), "records": 64, "batch": self.one(1, 2), "every": self.one("1s", "3s")}]}
        if self.chance(50):
            guest["io"] = [{"writes": "70%", "rate": "1/s", "depth": self.one(1, 4), "size": self.one("4KiB", "24KiB"),
                            "start": "960KiB", "span": "240KiB", **self.some(flush_every=[3])}]
        vm: Map = {"node": self.one(*home.nodes), "memory": "2MiB" if self.is_tight else self.one("128KiB", "1MiB"), "disks": disks, "guest": guest,
                   **self.some(backup_service=[False])}
        if self.chance(20):
            vm["dynamic-memory"] = {"minimum": "128KiB", "maximum": "2MiB"}
            guest |= {"demand": {"size": "128KiB", "phases": [{"every": "9s", "for": "4s", "size": "1MiB"}]}, "balloon": {"after": "1s"}}
        if home.is_cluster:
            vm |= {"cluster": home.name,
                   "failover": {"priority": self.one("high", "medium", "low"),
                                **self.some(offline_action=["save", "turn-off"], boot_time=["2s"], heartbeat_timeout=["5s"],
                                            anti_affinity=["apart"]),
                                **self.one({}, {}, {"preferred-owners": home.nodes[-1:], "failback": "3s"})}}
        else:
            vm |= self.some(starts_with_node=[True], stop_action=["shut-down", "save"])
        if len(self.sites) > 1 and self.chance(80):
            vm["replica"] = {"to": self.sites[1].replica_target, "every": "30s", "points": self.one(0, 1, 2), "as": self.one(*FORMATS),
                             "resync": {"from": "0s", "for": "24h"}, "journal": {"size": "16MiB"},
                             **self.some(first_copy=["done", "done", {"by": "media", "takes": "5s"}, {"by": "backup", "differs": "50%"}],
                                         rate=["1Mbit/s"], compress=[False])}
            if len(self.sites) > 2:
                vm["replica"]["extend"] = {"to": self.sites[2].replica_target, "every": "5min"}
        self.parts["vms"][name] = vm

    # ---- orders ----

    def stories(self, vm: str, name: str) -> list[Callable[[], list[Map]]]:
        """Returns functions that each make a sequence of related orders for a VM.

        Later orders of a sequence refer to its first order as `name`.
        """
        home, one = self.sites[0], self.one
        node, disks = one(*home.nodes), len(self.parts["vms"][vm]["disks"])
        place = one(*home.places, *([] if home.is_cluster else [f"{node}/disk1"]))
        reverse = {"replicate": {"vm": vm, "do": "reverse"}}
        along = {} if home.is_cluster else {"storage": "local"}

        def power(machine: str, *steps: str) -> list[Map]:
            return [{"power": {"machine": machine, "do": step}} for step in steps]

        def grow(*sides: str) -> list[Map]:
            return [{"resize-disk": {"vm": vm, "disk": disks, "size": "6MiB", "side": side}} for side in sides]

        def cancelled(order: Map) -> list[Map]:
            return [order, {"cancel": name}]

        def fail_over(*steps: str) -> list[Map]:
            return [{"fail-over": {"vm": vm, "how": step}} for step in steps]

        stories: list[Callable[[], list[Map]]] = [
            lambda: [{"live-migrate": {"vm": vm, "to": node, **along}}],
            lambda: [{"live-migrate": {"vm": vm, "to": node, **one({}, {"storage": place})}}],
            lambda: [{"live-migrate": {"vm": vm, "to": node, "storage": place}},  # the second matters if the first fails
                     one({"move-storage": {"vm": vm, "to": place}}, {"live-migrate": {"vm": vm, "to": one(*home.nodes), "storage": place}})],
            lambda: [{"quick-migrate": {"vm": vm, "to": node}}],
            lambda: [{"drain": {"node": node, **one(along, {"method": "quick"})}}, {"return": {"drain": name}}],
            lambda: [{"move-storage": {"vm": vm, "to": place, "as": one(*FORMATS), "rate": one("8Mbit/s", "1Gbit/s"), **self.some(disk=[disks])}}],
            lambda: [{"snapshot": {"vm": vm, "memory": self.chance(50)}}, {"delete-snapshot": vm}],
            lambda: [{"snapshot": {"vm": vm, "memory": self.chance(50)}}, {"apply-snapshot": vm}, {"delete-snapshot": vm}],
            lambda: [{"export": vm}, *power(vm, "power-off"), {"import": {"vm": vm, "from": name}}],
            lambda: [{"add-disk": {"vm": vm, "size": "1MiB"}}, {"remove-disk": {"vm": vm}}],
            lambda: [{"remove-disk": {"vm": vm, "disk": disks}}, {"add-disk": {"vm": vm, "disk": disks}}],
            lambda: [{"restart": vm}],
            lambda: power(vm, "power-off", "power-on"),
            lambda: power(vm, "pause", "resume"),
            lambda: [{"shut-down": {"machine": node, "for": one("1s", "6s")}}],
            lambda: grow("primary"),
            lambda: cancelled({"move-storage": {"vm": vm, "to": place, "rate": "1Mbit/s"}}),
            lambda: cancelled({one("live-migrate", "quick-migrate"): {"vm": vm, "to": node}}),
            lambda: [*power(vm, "power-off"), *grow("primary"), *power(vm, "power-on")],
            lambda: [{"snapshot": vm}, {"snapshot": vm}, {"delete-snapshot": {"vm": vm, "all": True}}],
        ]
        if home.is_cluster:
            volume = one(*home.volumes)
            stories += [
                lambda: [{"fail-over": {"vm": vm, "to": node}}],
                lambda: [{"shut-down": {"machine": home.name, "for": "1s"}}],
                lambda: [{"evict": node}, {"join": node}],
                lambda: [{"move-vm": vm}],
                lambda: [{"move-volume": {"volume": volume}}],
                lambda: [{one("redirect", "maintenance"): {"volume": volume, "for": "4s"}}],
                lambda: [{"backup": {"volume": volume, **self.some(rate=["20Mbit/s"])}}],
                lambda: [{"backup": {"volume": volume}}, {"restore": {"vm": vm, "from": name}}],
            ]
        if home.has_pool:
            stories.append(lambda: [{"replace-disk": f"{home.nodes[0]}/disk2"}])
        if "replica" in self.parts["vms"][vm]:
            stories += 2 * [
                lambda: fail_over("planned"),
                lambda: fail_over("planned", "planned"),
                lambda: [*fail_over("planned"), {"shut-down": {"machine": self.sites[1].nodes[0], "for": "1s"}}],
                lambda: [*power(vm, "power-off"), *fail_over("unplanned"), *one(fail_over("cancel"), [reverse])],
                lambda: [{"fail-over": {"vm": vm, "how": "test", "for": "5s"}}],
                lambda: [{"replicate": {"vm": vm, "do": one("now", "resync")}}],
                lambda: [{"replicate": {"vm": vm, "do": step}} for step in ("pause", "resume")],
                lambda: [*grow(*one(("primary", "replica"), ("replica", "primary"))), {"replicate": {"vm": vm, "do": "resume"}}],
            ]
        return stories

    def add_orders(self) -> int:
        """Adds random sequences of orders, and returns the time of the last order in milliseconds.

        The sequences overlap, and some begin in the same instant.
        """
        start_ms: int = self.one(500, 3000)
        last_ms = start_ms
        for number in range(self.random.randint(3, 9)):
            name, at_ms, vm = f"story{number + 1}", start_ms, self.one(*self.parts["vms"])
            story = self.one(*self.stories(vm, name))()
            if re.search(r"power|restore|planned|resize|pause", flow(story)):
                self.stopped.add(vm)
            if "planned" in flow(story) and any(disk.get("replicate") is False for disk in self.parts["vms"][vm]["disks"]):
                self.parted.add(vm)
            if "evict" in story[0] and self.sites[0].has_pool:  # if the join fails, the only current copy may stay away
                self.stopped.update(self.parts["vms"])
            for step, order in enumerate(story):
                self.timeline.append({"at": f"{at_ms}ms", **order, **({} if step else {"as": name})})
                last_ms = max(last_ms, at_ms)
                at_ms += self.one(50, 1000, 4000, 8000)
            start_ms += self.one(0, 20, 300, 1500, 4000, 7000)
        return last_ms

    def expectations(self) -> Iterator[str]:
        """Yields expectations for the properties that no oracle checks."""
        for name, vm in self.parts["vms"].items():
            # A guest that an order has left off cannot read its records.
            yield f"{name}.ledger.damaged == 0" + (f" or {name}.state != running" if name in self.stopped else "")
            if name not in self.stopped:
                is_kept = "cluster" in vm and not self.is_tight and ("replica" not in vm or self.sites[1].is_cluster)
                yield f"{name}.state == running" if is_kept else f"{name}.state != paused"
            if "replica" in vm:
                excuse = f" or {name}.replica.health != normal" if name in self.stopped else ""
                yield f"{name}.state != running or {name}.replica.cycles == 0 or {name}.replica.age < 3min{excuse}"

    def lines(self) -> list[str]:
        lines = [f"name: drawn world {self.seed}"]
        for key, part in self.parts.items():
            lines += [f"{key}:", *(f"  {name}: {flow(each)}" for name, each in part.items())] if part else []
        lines += ["timeline:", *(f"  - {flow(item)}" for item in self.timeline)]
        # Random orders collide, and some of them leave a VM off, as does a node without room.
        off = self.parts["vms"] if self.is_tight else self.stopped
        accepted = ["failed-order", *(f"still-down/{vm}" for vm in sorted(off)), *(f"lost-storage/{vm}" for vm in sorted(self.parted))]
        lines += [f"accept: [{', '.join(accepted)}]", f"end: {{at: {self.end_ms + 15000}ms}}", "expect:"]
        return lines + [f"  - {condition}" for condition in self.expectations()]


def write(world: World, path: Path, orrery: str) -> bool:
    """Writes a world without the orders that the loader refuses.

    Returns False, and leaves no file, if the loader refuses the world itself.
    """
    lines = world.lines()
    for _ in range(TRIES_MAX):
        path.write_text("\n".join(lines) + "\n")
        loaded = subprocess.run([orrery, "check", str(path)], capture_output=True, text=True, check=False)
        if loaded.returncode == 0:
            return True
        refused = {int(line) - 1 for line in re.findall(rf"{re.escape(path.name)}:(\d+):\d+: (?!warning)", loaded.stderr)}
        if loaded.returncode != 2:
            sys.exit(f"draw-worlds: 'orrery check {path}' ended with status {loaded.returncode}\n{loaded.stderr}")
        if not refused or not all(lines[line].startswith("  - {at:") for line in refused):
            break
        lines = [text for line, text in enumerate(lines) if line not in refused]
    path.unlink()
    return False


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="gets a file world-SEED.yaml for each")
    parser.add_argument("--seed", type=int, default=1, help="of the first world; default: 1")
    parser.add_argument("--count", type=int, default=20, help="seeds to try; default: 20")
    parser.add_argument("--orrery", default="build/orrery", help="the program whose loader has to accept them")
    options = parser.parse_args()
    options.folder.mkdir(parents=True, exist_ok=True)
    seeds = range(options.seed, options.seed + options.count)
    written = sum(write(World(seed), options.folder / f"world-{seed}.yaml", options.orrery) for seed in seeds)
    print(f"{written} worlds in {options.folder}; the loader refused {options.count - written} more")


if __name__ == "__main__":
    main()
