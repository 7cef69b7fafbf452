"""Draws the worlds of planned maintenance in which scale_evidence.py compares estimates with exact runs.

A night has no fault and one chain of orders. Most nights are as small as the worlds of
scale_worlds.py. One in 16 has four times their memory and requests, and one in 200 is so large
that its exact run takes up to a few minutes.
"""

import random

from scale_worlds import Tree, World

MEDIUM, LARGE = 4, 16
VERSIONS = ["none", "2012-r2", 2016, 2019, 2022, 2025, 2025, "proxmox"]


class Night(World):
    """With `repairs`, the VMs are stored in a pool, and nodes reboot."""

    def __init__(self, seed: int, repairs: bool) -> None:
        self.random = random.Random(f"{seed} {repairs}")
        self.has_faults = False
        self.repairs = repairs
        self.size = LARGE if seed % 200 == 199 else MEDIUM if seed % 16 == 15 else 1
        self.scale = self.one(8, 16, 32, 64) * self.size
        self.storage = "pool" if repairs else self.one(*5 * ["volume"], "smb", "smb", "nfs", "pool")
        hosts, vms = (self.one(4, 6, 8), self.one(16, 24)) if self.size == LARGE else (self.one(2, 3, 3, 4), self.one(3, 4, 5, 7))
        self.hosts = [f"hv{number + 1}" for number in range(hosts)]
        self.vms = [f"vm{number + 1}" for number in range(vms)]
        self.replicated = self.vms[: self.one(0, 0, 1, 2, 3)]
        self.places, self.timeline, self.orders = [], [], []
        self.seconds = 20
        self.tree = {"seed": seed, "timeline": self.timeline}
        self.add_hosts()
        self.add_storage()
        self.configure_cluster()
        if self.replicated:
            self.add_replica_site()
        self.tree["vms"] = {name: self.vm(name) for name in self.vms}
        self.size_hosts()
        self.add_timeline()
        if self.size == LARGE:  # Its migrations take longer than its reboots.
            self.seconds += 2 * sum(int(vm["memory"][:-3]) for vm in self.tree["vms"].values()) // self.link_mb_per_s()
        self.add_loads((3000 if repairs else 5000) * self.size * (3 if self.size == LARGE else 1))
        self.add_rarer_settings()

    def configure_cluster(self) -> None:
        cluster = self.tree["clusters"]["c"]
        cluster["version"] = self.one(*VERSIONS)
        cluster.pop("isolation", None)
        self.is_proxmox = cluster["version"] == "proxmox"
        if self.is_proxmox:
            self.replicated = []
        if self.chance(20):
            self.tree["policy"] = self.one("hyper-v", "qemu", "xen", {"like": "hyper-v", "bandwidth": "2Gbit/s"})
        if self.storage == "pool":
            cluster["volumes"]["A"]["size"] = "800GiB"  # both volumes share this map
        if self.size == LARGE:
            self.enlarge_places()

    def enlarge_places(self) -> None:
        self.drive["size"] = "8TiB"
        if self.storage == "pool":
            self.tree["clusters"]["c"]["volumes"]["A"]["size"] = "3TiB"
        elif self.storage == "volume":
            self.tree["sans"]["s"]["luns"] = dict.fromkeys("ab", "3TiB")
        else:
            self.tree["file-servers"]["s"]["shares"]["a"]["size"] = "3TiB"  # both shares share this map

    def link_mb_per_s(self) -> int:
        return 125 * int(self.tree["networks"]["lan"]["rate"].removesuffix("Gbit/s"))

    def vm(self, name: str) -> Tree:
        vm = super().vm(name)
        mib = 64 * self.random.randint(2, 8) * self.size
        rate = max(1, min(self.link_mb_per_s() * self.one(1, 1, 2, 5, 10, 25) // 100, mib // 4, 300))
        guest: Tree = {"dirty": {"rate": f"{rate}MB/s", "working-set": f"{self.random.randint(mib // 4, mib // 2)}MiB"}}
        if "dynamic-memory" in vm:
            vm["dynamic-memory"] = {"minimum": f"{mib * 3 // 4}MiB", "maximum": f"{2 * mib}MiB"}
            guest["demand"] = f"{mib * self.one(3, 4, 5) // 4}MiB"
        elif self.chance(10):
            guest = {}
        if self.chance(30):
            guest["content"] = {"zero": self.one("5%", "30%"), "compressible": "40%"}
        if self.chance(30):
            guest["load"] = self.one("5%", "30%")
        vm |= {"memory": f"{mib}MiB", "guest": guest}
        vm["failover"]["priority"] = self.one("high", "medium", "medium", "low")
        if name in ("vm1", "vm2"):
            vm["node"] = f"hv{name[-1]}"
            vm["failover"]["anti-affinity"] = "pair"
        if self.is_proxmox:
            vm["failover"] = {"boot-time": vm["failover"]["boot-time"]}
        return vm

    def size_hosts(self) -> None:
        """Gives each host room for all VMs, or only for its share when one host is away."""
        mib = {host: sum(int(vm["memory"][:-3]) for vm in self.tree["vms"].values() if vm["node"] == host) for host in self.hosts}
        total = sum(mib.values())
        tight = max(*mib.values(), total // (len(self.hosts) - 1)) * self.one(5, 6, 7) // 256 * 64 + 64
        self.tree["nodes"]["hv1"]["memory"] = f"{tight if self.chance(15) else 3 * total + 4096}MiB"  # all hosts share this map

    def add_rarer_settings(self) -> None:
        host = self.tree["nodes"]["hv1"]  # all hosts share this map
        if self.fabrics and "unbind" not in self.timeline[0] and self.chance(15):
            self.tree["clusters"]["c"]["migration-networks"] = self.fabrics
        if "migration" in host and self.chance(30):
            for network in ("lan", *self.fabrics):
                self.tree["networks"][network]["rdma"] = True

    # ---- orders ----

    def reboot(self, count: int) -> str:
        seconds = self.random.randint(5, 20) * min(self.size, 8)
        self.seconds += count * (seconds + 20)
        return f"{seconds}s"

    def by_hand(self, hosts: list[str]) -> list[Tree]:
        orders: list[Tree] = []
        for host in hosts:
            drain = f"order{len(orders) + 1}"
            orders += [{"drain": host}, {"shut-down": {"machine": host, "for": self.reboot(1)}}, {"return": {"drain": drain}}]
        return orders

    def chain(self) -> list[Tree]:
        vm = self.one(*self.vms)
        home = self.tree["vms"][vm]["node"]
        other = self.one(*(host for host in self.hosts if host != home))
        may_reboot = self.repairs or self.storage != "pool"
        kind = self.one(*["patch"] * (5 if self.repairs else 3) * may_reboot, *["by hand"] * 2 * may_reboot, *["moves"] * 3 * (not self.repairs))
        if kind == "patch":
            return [{"patch": {"cluster": "c", "reboot": self.reboot(len(self.hosts)), "refill": self.chance(85)}}]
        if kind == "by hand":
            return self.by_hand([home] if self.repairs else self.one([home], self.hosts))
        self.seconds += 20
        chosen: list[Tree] = self.one(
            [{"live-migrate": {"vm": vm, "to": other}}],
            [{"live-migrate": {"vm": vm, "to": other}}, {"live-migrate": {"vm": vm, "to": home}}],
            [{"drain": home}],
            [{"drain": {"node": home, "parallel": self.one(1, 4)}}, {"return": {"drain": "order1"}}],
            [{"drain": home}, {"resume-node": home}],
            [{"pause-node": home}, {"move-vm": vm}, {"resume-node": home}])
        return chosen

    def add_timeline(self) -> None:
        if self.fabrics and self.chance(25):
            self.timeline.append({"at": "0s", "unbind": {"link": "hv*/a", "use": "migration"}})
        if self.chance(10):
            self.timeline.append({"at": "0s", "set-migration": {"node": "hv1", "transport": "tcp", "compress": 2}})
        self.add_orders({"at": self.between(3, 20, "s")}, self.chain())
        if self.chance(70):
            ping = {"from": self.one("desk", "desk", "vm3"), "to": self.one("vm1", "vm2"), "every": self.one("200ms", "1s")}
            self.timeline.append({"at": "1s", "ping": ping, "as": "user"})
        if self.chance(15):
            self.timeline.append({"at": "1s", "request": {"from": "desk", "to": self.one(*self.vms), "every": "500ms"}})
        self.tree["end"] = {"when": f"{self.orders[-1]}.end", "then": self.one("0s", "10s", "30s"), "at-most": "8h"}
        self.tree["expect"] = [{"never": "vm1.node == vm2.node"}]


class BusyNight(Night):
    """The guests write all over large disks, and keep slow storage busy for up to 70 % of its time."""

    def __init__(self, seed: int) -> None:
        super().__init__(16 * seed, repairs=False)  # Such a seed gives a small night.
        iops = self.one(150, 300)
        self.drive.clear()
        self.drive |= {"size": "8TiB", "iops": iops, "latency": self.one("1ms", "5ms"), "throughput": "300MB/s"}
        self.enlarge_places()
        per_minute = 60 * iops * self.one(20, 40, 55, 70) // 100 // len(self.vms)
        for vm in self.tree["vms"].values():
            vm["disks"][0]["size"] = self.one("64GiB", "128GiB", "384GiB")
            vm["guest"]["io"] = [{"size": "8KiB", "depth": self.one(1, 8), "writes": "30%", "rate": f"{per_minute}/min", "start": "32MiB"}]


class PinnedNight(Night):
    """The cluster is patched, and vm3 cannot migrate, so that it is shut down with its node."""

    def __init__(self, seed: int) -> None:
        super().__init__(16 * seed + 1, repairs=seed % 3 == 0)  # Such a seed gives a small night.
        self.tree["vms"]["vm3"]["migration"] = "none"
        self.tree["end"]["then"] = "30s"

    def chain(self) -> list[Tree]:
        return [{"patch": {"cluster": "c", "reboot": self.reboot(len(self.hosts)), "unmovable": "shut-down"}}]


class FineNight(Night):
    """The pool repairs regions of 1 MiB, whatever the version of its cluster."""

    def __init__(self, seed: int) -> None:
        super().__init__(seed, repairs=True)
        self.tree["clusters"]["c"]["pool"] = {"disks": "hv*/disk*", "region": "1MiB"}


class ManualNight(FineNight):
    """One node of a pool is drained, rebooted and refilled by single orders."""

    def chain(self) -> list[Tree]:
        return self.by_hand([self.one("hv1", "hv2")])


class FirstCopyNight(Night):
    """The replicas make their first copies over the network, before or during the orders.

    No replicated disk is a fixed VHDX, whose first copy a scaled run is known to misjudge.
    """

    def __init__(self, seed: int) -> None:
        super().__init__(1_000_000 + seed + seed // 199, repairs=False)  # This skips the seeds of large nights.
        for name in self.replicated:
            vm = self.tree["vms"][name]
            vm["replica"]["first-copy"] = "network"
            vm["disks"][0]["as"] = self.one("vhdx", "vhd", "fixed-vhd", "fixed-vhd")
            if self.chance(30):
                del vm["disks"][0]["used"]

    def configure_cluster(self) -> None:
        super().configure_cluster()
        while self.is_proxmox:  # Its nights have no replicas.
            super().configure_cluster()
        self.replicated = self.vms[: self.one(1, 1, 2, 3)]
