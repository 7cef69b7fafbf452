"""Writes scenarios in which long transfers meet each other, other traffic and faults.

usage: random_transfers.py FOLDER FIRST_SEED COUNT

Every fifth seed also gives a crowd: more migrations at once than most hosts have cores.
Every third gives a fan-in: several hosts send to one, so that their segments alternate.
"""

import random
import sys
from pathlib import Path

NETWORK_EXTRAS = ["", "", "", ", mtu: 9000B", ", mtu: 576B", ", queue: 64KiB", ", queue: 16MiB"]
POLICIES = [
    "hyper-v",
    "vsphere",
    "linux",
    "{{like: hyper-v, migration: {{vlan: 12}}, vms: {{vlan: 20}}}}",
    "{{migration: {{maximum: {tenth}}}, management: {{minimum: {tenth}}}}}",
    "{{migration: {{minimum: {tenth}, vlan: 7}}, vms: {{maximum: {tenth}}}}}",
    "{{migration: {{priority: 3}}, switch: fifo}}",
    "{{like: hyper-v, cluster: {{priority: 7}}}}",
]
TEAMS = [
    "2",
    "{nics: 2, balance: connections}",
    "{nics: 3, balance: connections, switch-balance: addresses}",
    "{nics: 2, balance: failover, detect: 1ms}",
]
MACHINE_EXTRAS = [""] * 8 + [
    ", tcp: {profile: windows}",
    ", tcp: {profile: rfc6298}",
    ", tcp: {congestion: reno, send-buffer: 256KiB}",
    ", tcp: {receive-buffer: 64KiB}",
    ", tcp: {receive-buffer: 300KiB}",
    ", clock: {drift: 700ppm}",
    ", cores: 1",
    ", cores: 2",
    ", cores: 2",
]
MOVE_EXTRAS = ["", "", "", ", compress: {workers: 4}", ", policy: {bandwidth: 400Mbit/s}"]
MOVE_EXTRAS += [", policy: qemu", ", policy: {silence-timeout: 1s}"]
LINK_FAULTS = [
    "loss: 1%",
    "down: true",
    "rate: 333Mbit/s",
    "delay: 700us",
    "queue: 40KiB",
    "duplicate: 5%",
    "corrupt: 1%",
    "jitter: 100us",
    "stall: true",
    "hang: true",
]
MACHINE_FAULTS = ["freeze: true", "crash: true", "slow: 95%", "clock-drift: 5000ppm"]


def traffic(draw: random.Random, ends: list[str], span_us: int) -> str:
    between = "from: {}, to: {}".format(*draw.sample(ends, 2))
    every = f"every: {span_us // draw.choice([5, 20, 100])}us"
    content = draw.choice(["pattern", "pattern", "zero", "literal"])
    bulk = f"tcp-bulk: {{{between}, bytes: {draw.randrange(4 << 20, 30 << 20)}B, content: {content}}}"
    return draw.choice([bulk, bulk, bulk, f"ping: {{{between}, {every}, count: 100}}"])


def fault(draw: random.Random, nodes: list[str], span_us: int) -> str:
    node = draw.choice(nodes)
    lasts = f"for: {draw.randrange(1, span_us // draw.choice([1, 20]))}us"
    faults = [f"link: {node}/lan, {what}, {lasts}" for what in LINK_FAULTS]
    faults += [f"machine: {node}, {what}, {lasts}" for what in MACHINE_FAULTS]
    faults += ["connection: {from: node1, to: node2, port: 6600}, tcp-reset: true"]
    if len(nodes) > 2:
        faults += ["switch: lan, forget: true", f"switch: lan, table: 3, {lasts}"]
    faults += [f"link: {node}/lan, down: true, for: 3s"]
    return f"fault: {{{draw.choice(faults)}}}"


def sharing(draw: random.Random, mbits: int, switched: bool) -> str:
    policy = ", qos: " + draw.choice(POLICIES).format(tenth=f"{mbits // 10}Mbit/s")
    team = ", team: " + draw.choice(TEAMS)
    return draw.choice(["", "", "", policy, policy] + switched * [team, policy + team])


def scenario(seed: int, crowd: bool) -> str:
    draw = random.Random(seed)
    nodes = [f"node{i}" for i in range(1, draw.choice([2, 3, 4, 6]) + 1)]
    sources = nodes[: draw.choice([1, 1, 2])] if crowd else nodes[:2]
    homes = {f"vm{i}": draw.choice(sources) for i in range(1, draw.randint(1, 3) * (6 if crowd else 1) + 1)}
    mbits = draw.choice([10, 100, 1000, 1000, 1000, 2500, 10000, 25000, 100000])
    delay = draw.choice(["0us", "5us", "5us", "50us", "50us", "12304ns", "400us", "8ms"])
    kind = "cable" if len(nodes) == 2 else "switch"
    span_us = 200_000_000 // mbits  # the time of 25 MB
    extras = draw.choice(NETWORK_EXTRAS) + sharing(draw, mbits, kind == "switch")
    lines = [
        f"seed: {seed}",
        "networks:",
        f"  lan: {{rate: {mbits}Mbit/s, delay: {delay}, kind: {kind}{extras}}}",
        "nodes:",
    ]
    for node in nodes:
        extra = draw.choice(MACHINE_EXTRAS)
        lines.append(f"  {node}: {{memory: 1GiB, nics: [lan], migration: {{max-per-pair: 18}}{extra}}}")
    lines.append("vms:")
    items = [traffic(draw, nodes + list(homes), span_us) for _ in range(draw.randint(1, 3))]
    items += [fault(draw, nodes, span_us) for _ in range(draw.choice([0, 0, 1, 3]))]
    for vm, home in homes.items():
        content = draw.choice(["zero: 0%", "zero: 25%, compressible: 50%"])
        writer = f"{{pages: 8MiB, touch: {min(mbits, 2000)}/s, order: uniform}}"
        guest = f"{{content: {{{content}}}, writers: [{writer}], load: {draw.choice([0, 0, 40])}%}}"
        lines.append(f"  {vm}: {{node: {home}, memory: {12 if crowd else 24}MiB, nics: [lan], guest: {guest}}}")
        target = draw.choice([node for node in nodes if node != home])
        if draw.random() < 0.7:
            items.append(f"live-migrate: {{vm: {vm}, to: {target}{draw.choice(MOVE_EXTRAS)}}}")
    lines.append("timeline:")
    for item in items:
        # Many items start together, so that events share a nanosecond. The start at 990 ms makes
        # most runs cross a whole second.
        late = item.startswith("fault") or draw.random() < 0.5
        lines.append(f"  - {{at: {990_000 + late * draw.randrange(2 * span_us)}us, {item}}}")
    lines.append(f"end: {{after-last: 100ms, at-most: {4_000_000 + 8 * span_us}us}}")
    return "\n".join(lines) + "\n"


def fan_in(seed: int) -> str:
    draw = random.Random(seed)
    sources = range(2, draw.choice([2, 2, 3, 4]) + 2)
    mbits = draw.choice([1000, 10000, 25000])
    span_us = 200_000_000 // mbits
    extras = draw.choice(["", "", ", mtu: 9000B"]) + sharing(draw, mbits, True)
    limits = "migration: {max-at-once: 4}"
    lines = [
        f"seed: {seed}",
        f"networks: {{lan: {{rate: {mbits}Mbit/s, delay: {draw.choice([5, 50, 400])}us, queue: 64MiB{extras}}}}}",
        f"nodes: {{node1..node5: {{memory: 1GiB, nics: [lan], {limits}{draw.choice(MACHINE_EXTRAS)}}}}}",
        "vms:",
        *(f"  vm{i}: {{node: node{i}, memory: 32MiB}}" for i in sources),
        "timeline:",
        *(f"  - {{at: 990ms, live-migrate: {{vm: vm{i}, to: node1}}}}" for i in sources),
    ]
    # Each fault turns the segments in flight into frames.
    for at_us in sorted(draw.sample(range(990_000, 990_000 + 3 * span_us), 3)):
        lines.append(f"  - {{at: {at_us}us, fault: {{link: node1/lan, duplicate: 1%, for: 20us}}}}")
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    first = int(sys.argv[2])
    for number in range(first, first + int(sys.argv[3])):
        (Path(sys.argv[1]) / f"transfers-{number}.yaml").write_text(scenario(number, False))
        if number % 3 == 0:
            (Path(sys.argv[1]) / f"transfers-{number}-fan-in.yaml").write_text(fan_in(number))
        if number % 5 == 0:
            (Path(sys.argv[1]) / f"transfers-{number}-crowd.yaml").write_text(scenario(number, True))
