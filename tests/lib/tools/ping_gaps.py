"""Draws small worlds with faults, lets each client ping each VM, and compares the longest gap in
the answers with what the report says.

usage: ping_gaps.py ORRERY FOLDER FIRST-SEED COUNT

The plans are written to FOLDER. It prints a line that begins with FAIL for each disagreement, and
then the counts.
"""
import collections
import json
import random
import subprocess
import sys
from pathlib import Path

SECOND = 10**9
INTERVAL = SECOND
VERSIONS = ["2008-r2", "2012", "2012-r2", "2016", "2019", "2022", "2025"]


class World:
    def __init__(self, seed):
        self.draw = draw = random.Random(seed)
        self.nodes = [f"n{i}" for i in range(1, draw.choice([2, 3, 3, 3, 4, 5]) + 1)]
        self.lone = draw.random() < 0.2
        self.team = draw.random() < 0.35
        self.switches = draw.random() < 0.25
        self.networks = ["lan"] + (["back"] if draw.random() < 0.5 else [])
        lan = {"rate": "1Gbit/s"}
        if self.team:
            lan["team"] = {"nics": 2, "balance": draw.choice(["ports", "connections", "addresses", "failover"])}
        if self.switches:
            lan["switches"] = 2
        self.file = {"seed": seed, "networks": {"lan": lan, "back": "1Gbit/s", "san": "10Gbit/s"}}
        self.file["nodes"] = {name: {"memory": "1GiB", "nics": self.networks + ["san"]} for name in self.nodes}
        self.lease = 5
        self.add_clients()
        place = self.add_storage()
        self.add_cluster(place)
        self.add_vms(place)
        self.file["sites"] = {"east": self.nodes[:1], "west": self.nodes[1:]} if draw.random() < 0.15 else {}
        if self.file["sites"]:
            self.file["sites"][draw.choice(["east", "west"])].append("user")

    def add_clients(self):
        draw = self.draw
        self.lines = []
        self.clients = {"user": {"nics": ["lan"]}}
        if draw.random() < 0.3:
            self.lines = ["wan"] + (["spare"] if draw.random() < 0.5 else [])
            self.file["networks"]["branch"] = "1Gbit/s"
            self.file["lines"] = {
                name: {"between": ["lan", "branch"], "rate": rate, "delay": "2ms"}
                for name, rate in zip(self.lines, ["100Mbit/s", "10Mbit/s"], strict=False)}
            self.clients[draw.choice(["user", "remote"])] = {"nics": ["branch"]}
        elif draw.random() < 0.25:
            self.clients["admin"] = {"nics": ["lan"]}
        self.vlan = draw.random() < 0.15 and not self.lines
        self.file["clients"] = dict(self.clients)
        if self.vlan:  # The stranger never reaches a VM, and so must not count.
            self.file["clients"]["stranger"] = {"nics": ["lan"], "vlan": 20}
            for client in self.clients.values():
                client["vlan"] = 10

    def add_storage(self):
        kind = "none" if self.lone else self.draw.choice(["none", "none", "lun", "volume", "volume", "smb", "nfs"])
        if kind in ("lun", "volume"):
            self.file["sans"] = {"array": {"portals": ["san"], "disks": ["1GiB"], "luns": {"a": "256MiB", "b": "64MiB"}}}
        elif kind != "none":
            share = {"size": "64MiB", "protocol": kind}
            self.file["file-servers"] = {"nas": {"portals": ["san"], "disks": ["1GiB"], "shares": {"vms": share}}}
        return kind

    def add_cluster(self, place):
        draw = self.draw
        if self.lone:
            for node in self.file["nodes"].values():
                node["version"] = "2019"
            return
        cluster = {"nodes": self.nodes, "networks": {"san": "none"}}
        if draw.random() < 0.5:
            cluster["version"] = draw.choice(VERSIONS)
            self.lease = 20
        if draw.random() < (0.85 if cluster.get("version", "0") >= "2016" else 0.4):
            isolation = draw.choice([0, 15, 30])
            cluster["isolation"] = f"{isolation}s"
            self.lease += isolation
        elif cluster.get("version", "0") >= "2016":
            self.lease += 240
        if draw.random() < 0.6:
            cluster["without-quorum"] = draw.choice(["pause", "turn-off", "reset"])
        if place == "volume":
            cluster["volumes"] = {"V": "array/a"}
            if draw.random() < 0.5:
                cluster["when-isolated"] = draw.choice(["run", "pause"])
        if len(self.nodes) % 2 == 0 and draw.random() < 0.7:
            self.file["clients"]["files"] = {"nics": ["lan"]}
            cluster["witness"] = "files"
        self.file["clusters"] = {"c": cluster}

    def add_vms(self, place):
        draw = self.draw
        self.file["vms"] = self.vms = {}
        for name, lun in list(zip(["db", "web"], "ab", strict=True))[:draw.choice([1, 2, 2])]:
            vm = {"node": draw.choice(self.nodes), "memory": "1MiB", "nics": ["lan"]}
            if self.lone:
                vm["starts-with-node"] = draw.random() < 0.7
            else:
                vm["cluster"] = "c"
                vm["failover"] = {"boot-time": draw.choice(["0s", "4s", "10s"])}
            if "back" in self.networks and draw.random() < 0.2:
                vm["nics"] = ["lan", "back"]
            if self.vlan:
                vm["qos"] = {"vlan": 10}
            if place == "lun":
                vm["disks"] = [{"size": "4MiB", "place": f"array/{lun}"}]
            elif place != "none":
                vm["disks"] = [{"size": "4MiB", "place": "c/V" if place == "volume" else "nas/vms", "as": "vhd"}]
            self.vms[name] = vm

    def some_node(self):
        """Returns a node, mostly one that has a VM."""
        return self.draw.choice([vm["node"] for vm in self.vms.values()] * 3 + self.nodes)

    def cut_of_link(self):
        draw = self.draw
        one_way = {"direction": draw.choice(["to", "from"])}
        picked = draw.choice(["icmp", "arp", "udp", "tcp", "not tcp", "host db", "icmp or udp"])
        return draw.choice([
            {"down": True}, {"down": True, **one_way}, {"loss": "100%"}, {"loss": "100%", **one_way},
            {"corrupt": "100%"}, {"loss": "100%", "frames": picked}, {"corrupt": "100%", "frames": picked, **one_way},
            {"loss": "100%", "every-kth": 1}, {"black-hole": "68B"}, {"flap": {"down": "7s", "up": "4s"}},
            {"bursts": {"begin": draw.choice(["10%", "100%"]), "end": "0%"}}])

    def link_fault(self):
        draw = self.draw
        node = self.some_node()
        networks = draw.choice([["lan"], self.networks, self.networks + ["san"]])
        members = draw.choice([[""], ["/2"], ["", "/2"], ["", "/2"]]) if self.team else [""]
        links = [f"{node}/lan{member}" for member in members] + [f"{node}/{name}" for name in networks[1:]]
        of_nic = draw.choice([{"hang": True}, {"stall": True}, {"ring": 0}])
        return {"link": links, **(of_nic if draw.random() < 0.25 else self.cut_of_link())}

    def harmless_fault(self):
        """Returns a fault that loses no ping on its link. On other networks it may cost a lease."""
        draw = self.draw
        if "back" in self.networks and draw.random() < 0.3:
            return {"link": f"{self.some_node()}/back", **draw.choice([{"loss": "60%"}, {"delay": "3s"}])}
        return {"link": f"{self.some_node()}/lan", **draw.choice([
            {"delay": "50ms"}, {"jitter": "50ms"}, {"duplicate": "100%"}, {"reorder": "30%"}, {"ring": 8},
            {"rate": "10Mbit/s"}, {"queue": "16KiB"}, {"black-hole": "576B"}, {"loss": "100%", "nth": 3}])}

    def pair_fault(self):
        draw = self.draw
        if self.file["sites"] and draw.random() < 0.7:
            return {"site": draw.choice(["east", "west"]), "partition": True}
        node = self.some_node()
        group = [node] + [each for each in self.nodes if each != node and draw.random() < 0.15][:len(self.nodes) - 2]
        nodes = [each for each in self.nodes if each not in group]
        clients = list(self.file["clients"])
        others = draw.choice([nodes, clients, nodes + clients, nodes + clients, nodes + list(self.clients), nodes + ["user"]])
        fault = {"between": group, "and": others}
        if draw.random() < 0.3:
            fault = {"between": others, "and": group} if draw.random() < 0.5 else fault
            fault["one-way"] = True
        return {**fault, **draw.choice([{"partition": True}, {"partition": True}, {"loss": "100%"}])}

    def switch_fault(self):
        draw = self.draw
        if self.switches and draw.random() < 0.7:
            # A client's own link is no matter of the VM, so the switch is one without a client that pings.
            on_lan = sorted(name for name, client in self.file["clients"].items() if client["nics"] == ["lan"])
            first = 0 if self.team else len(self.nodes)
            free = {1, 2} - {(first + i) % 2 + 1 for i, name in enumerate(on_lan) if name in self.clients}
            if free:
                return {"switch": f"lan/{min(free)}", "crash": True}
        return {"switch": "lan", **draw.choice([
            {"crash": True}, {"crash": True}, {"reboot": True}, {"stale": True}, {"lose-announcements": "100%"},
            {"table": draw.choice([0, 2])}])}

    def machine_fault(self):
        draw = self.draw
        vm = draw.choice(list(self.vms))
        of_node = [{"crash": True}, {"freeze": True}, {"reboot": True}] + ([] if self.lone else [{"service-crash": True}])
        return draw.choice([{"machine": self.some_node(), **kind} for kind in of_node] + [
            {"machine": vm, "crash": True}, {"machine": vm, "freeze": True},
            {"machine": draw.choice(self.nodes), "claims": vm}])

    def storage_fault(self):
        return {"link": f"{self.some_node()}/san", "down": True}

    def line_fault(self):
        return {"line": self.draw.choice([["wan"], self.lines]), **self.cut_of_link()}

    def items(self, at, lasts):
        """Returns the items of one fault or order."""
        draw = self.draw
        when = {"at": f"{at}ms"}
        if draw.random() < 0.05:
            binding = {"link": f"{self.some_node()}/lan", "use": "vms"}
            return [{**when, "unbind": binding}] + ([{"at": f"{at + lasts}ms", "bind": binding}] if lasts else [])
        if draw.random() < 0.08:
            vm = draw.choice(list(self.vms))
            to = draw.choice([node for node in self.nodes if node != self.vms[vm]["node"]])
            return [{**when, "live-migrate": {"vm": vm, "to": to}}]
        if draw.random() < 0.04:
            vm = draw.choice(list(self.vms))
            stops, starts = draw.choice([("pause", "resume"), ("power-off", "power-on")])
            return [{**when, "power": {"machine": vm, "do": stops}},
                    {"at": f"{at + lasts + 3000}ms", "power": {"machine": vm, "do": starts}}]
        if draw.random() < 0.04:
            return [{**when, "shut-down": {"machine": self.some_node(), "for": f"{lasts + 3000}ms"}}]
        fault = draw.choice(
            [self.link_fault] * 6 + [self.pair_fault] * 3 + [self.switch_fault] * 2 + [self.machine_fault] * 3 +
            [self.harmless_fault, self.storage_fault] + [self.line_fault] * (3 if self.lines else 0))()
        return [{**when, "fault": {**fault, **({"for": f"{lasts}ms"} if lasts else {})}}]

    def plan(self):
        draw = self.draw
        timeline = []
        at = 5000
        for _ in range(draw.choice([1, 1, 2, 2, 3])):
            at += draw.randrange(15000)
            lasts = draw.choice([0, draw.randrange(3000, 1000 * self.lease), 1000 * self.lease + draw.randrange(80000)])
            timeline += self.items(at, lasts)
        end = at // 1000 + self.lease + draw.choice([30, 100])
        return {**self.file, "timeline": timeline, "end": {"at": f"{end}s"}}


def run(orrery, path, plan):
    """Returns the JSON report and the text, on one line."""
    path.write_text(json.dumps(plan))
    result = path.with_suffix(".json")
    done = subprocess.run([orrery, "run", path, "--json", result, "--verbose"], capture_output=True, text=True, check=False)
    # Status 5 says that an oracle has failed, which leaves the figures as they are.
    if done.returncode not in (0, 1, 4, 5) or not result.exists():
        raise ValueError(f"exit status {done.returncode}: {done.stderr[:300]}")
    report = json.loads(result.read_text())
    result.unlink()
    return report, " ".join(done.stdout.split())


def gaps_of(report, vm, client):
    return [gap for gap in report.get("gaps", []) if (gap["vm"], gap["client"], gap["network"]) == (vm, client, "lan")]


def longest_chain(periods):
    """Returns the longest run of periods between which the VM was back too briefly for a ping to be sure to see it."""
    longest = first = until = 0
    for began, length in sorted(periods):
        first = began if began > until + INTERVAL else first
        until = max(until, began + length)
        longest = max(longest, until - first)
    return longest


def named_figure(report, vm, client):
    return max([report["metrics"][f"{vm}.away_ns"]] + [gap["length_ns"] for gap in gaps_of(report, vm, client)])


def records_of(orrery, path):
    """Repeats a run, and returns its records of pauses, power and lost frames."""
    recording = path.with_suffix(".orr")
    subprocess.run([orrery, "run", path, "--record", recording], capture_output=True, check=False)
    lines = subprocess.run(
        [orrery, "export", recording, "--jsonl", "-", "--what", "vm.runs,vm.paused,vm.gone,machine.state,net.frame_lost"],
        capture_output=True, text=True, check=True).stdout.splitlines()
    recording.unlink()
    return [json.loads(line) for line in lines]


def stops_of(records, vm):
    """Returns the periods in which a VM did not run, which the JSON lists only for failures in clusters."""
    periods, since, host, instance = [], None, None, None
    for each in records:
        is_its_host = each["part"] == host and each["record"] == "machine.state"
        if each["part"] != vm and not is_its_host:
            continue
        if each["record"] == "vm.runs" or each.get("state") == "thawed":
            host, instance = each.get("host", host), each.get("instance", instance)
            periods += [(since, each["time_ns"] - since)] if since is not None else []
            since = None
        elif since is None and (each.get("state") in ("off", "frozen") or each.get("instance") == instance):
            since = each["time_ns"]
    return periods + ([(since, records[-1]["time_ns"] - since)] if since is not None else [])


def compare(orrery, path, report, pair, seen):
    """Returns how the report agrees with the longest gap that a client has seen."""
    vm, client = pair
    away, named = report["metrics"][f"{vm}.away_ns"], named_figure(report, vm, client)
    if abs(seen - named) <= 2 * INTERVAL:
        return "the downtime" if abs(seen - away) <= 2 * INTERVAL else "a gap that the report names"
    records = records_of(orrery, path)
    gaps = [(gap["began_ns"], gap["length_ns"]) for gap in gaps_of(report, vm, client)]
    outages = [(each["began_ns"], each["downtime_ns"]) for each in report.get("outages", []) if each["vm"] == vm]
    if named < seen <= longest_chain(gaps + outages + stops_of(records, vm)) + 2 * INTERVAL:
        return "several periods, less than an interval apart"
    # After three requests without an answer, ARP drops all that waits, even if the way is open by then.
    dropped = [each["time_ns"] for each in records if each["part"] == client and each.get("reason") == "arp"]
    if any(length < seen <= length + 3 * INTERVAL and 0 <= at - began - length <= INTERVAL
           for began, length in gaps for at in dropped):
        return "a named gap, and one more ping that the client's ARP dropped"
    raise ValueError(f"{client} had no answer from {vm} for {seen / SECOND:.1f} s, but the report has "
                     f"{away / SECOND:.1f} s of downtime, and {named / SECOND:.1f} s as the longest gap")


def depends_on_caches(world, plan, report):
    """Returns whether pings change who can reach a VM, by what they teach to ARP and the switch."""
    written = json.dumps(plan["timeline"])
    # In a team, ARP can take another member than a ping. After a move, the switch may have the old port.
    has_moved = any(report["metrics"][f"{vm}.{how}"] for vm in world.vms for how in ("failovers", "moves"))
    return (any(f'"{word}"' in written for word in ("claims", "stale", "lose-announcements", "arp")) or
            (world.team and '"link"' in written) or (has_moved and "gaps" in report))


def check_lost_leases(orrery, path, report, world):
    """A cut from all clients is downtime if it lasts until the node loses its lease."""
    for outage in report.get("outages", []):
        is_given_up = outage["to"] not in (None, outage["from"]) and outage["cause"] in ("the node lost power", "the node hung")
        if "lost quorum" not in outage["cause"] and not is_given_up:
            continue
        leads_up = [any(gap["began_ns"] + INTERVAL < outage["began_ns"] < gap["began_ns"] + gap["length_ns"] and
                        gap["downtime_ns"] == outage["downtime_ns"] for gap in gaps_of(report, outage["vm"], client))
                    for client in world.clients]
        # The downtime cannot begin before an earlier one has ended.
        if all(leads_up) and outage["began_ns"] not in map(sum, stops_of(records_of(orrery, path), outage["vm"])):
            raise ValueError(f"the downtime of {outage['vm']} leaves out the cut before the lease was lost")


def check_text(report, text):
    has_gap = any(gap["length_ns"] - gap["downtime_ns"] >= SECOND for gap in report.get("gaps", []))
    if has_gap != ("could not be reached" in text):
        raise ValueError("the text and the JSON disagree on whether there was a gap")


def check(orrery, folder, seed, counts):
    world = World(seed)
    plan = world.plan()
    pairs = [(vm, client) for vm in world.vms for client in world.clients]
    pings = [{"at": "1s", "ping": {"from": client, "to": vm}, "as": f"{client}-{vm}"} for vm, client in pairs]
    path = folder / f"plan-{seed}.yaml"
    report, text = run(orrery, path, {**plan, "timeline": pings + plan["timeline"]})
    check_text(report, text)
    check_lost_leases(orrery, path, report, world)
    for vm, client in pairs:
        seen = report["metrics"][f"{client}-{vm}.longest-gap_ns"]
        agrees = compare(orrery, path, report, (vm, client), seen)
        counts["pings without a gap" if seen <= 2 * INTERVAL else f"gaps that agree with {agrees}"] += 1
    # Bursts, shares and `nth` hit other frames if there are fewer.
    is_drawn = any(f'"{word}"' in json.dumps(plan["timeline"]) for word in ("bursts", "60%", "nth"))
    if seed % 3 == 0 and not is_drawn and not depends_on_caches(world, plan, report):
        quiet, text = run(orrery, folder / f"quiet-{seed}.yaml", plan)
        check_text(quiet, text)
        if any(abs(named_figure(quiet, *pair) - named_figure(report, *pair)) > INTERVAL for pair in pairs):
            raise ValueError("the report has another figure if nobody pings")
        counts["plans with the same figures without pings"] += 1


def main():
    orrery, folder, first, count = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])
    counts = collections.Counter()
    for seed in range(first, first + count):
        try:
            check(orrery, folder, seed, counts)
            counts["plans that agree"] += 1
        except ValueError as error:
            print(f"FAIL seed {seed}: {error}", flush=True)
            counts["plans that disagree"] += 1
    for what, number in sorted(counts.items()):
        print(f"{number:6} {what}")
    return 1 if counts["plans that disagree"] else 0


if __name__ == "__main__":
    sys.exit(main())
