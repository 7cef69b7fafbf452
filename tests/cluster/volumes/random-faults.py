#!/usr/bin/env python3
"""Writes scenarios with random faults and orders on busy shared volumes.

usage: random-faults.py DIRECTORY FIRST-SEED COUNT

Every fault ends. So at the end each VM must run with direct I/O, and no request may have failed;
the oracles judge the data.
"""

import random
import sys
from pathlib import Path

WORLD = """\
name: random faults on shared volumes, {seed}
seed: {seed}
networks: {{lan: 1Gbit/s, cluster: 1Gbit/s, storage1: 1Gbit/s, storage2: 1Gbit/s}}
sans:
  array:
    portals: [{portals}]
    controllers: {controllers}
    path-timeout: 2s
    disks: [{{size: 100GiB, model: {model}}}]
    luns: {{lun1..lun2: 20GiB, witness: 1GiB}}
nodes:
  node1..node{nodes}: {{memory: 1GiB, nics: [lan, cluster, storage1, storage2]}}
clusters:
  office:
    nodes: node*
    witness: array/witness
    volumes: {{Volume1: array/lun1, Volume2: {{lun: array/lun2, blank: true}}}}
vms:
  db1..db4:
    cluster: office
    memory: 4MiB
    disks: [{{size: 2GiB, place: office/Volume1..Volume2, as: vhd}}]
    guest:
      io:
        - {{depth: 4, writes: 50%, rate: 10/s, span: 32KiB, flush-every: 10}}
        - {{writes: 100%, rate: 2/s, start: 1GiB}}
      ledgers: [{{start: 512MiB, batch: 2, every: 1s}}]
end: {{at: 150s}}
expect:
  - each(db*.state == running) and each(node*.io.way == direct)
  - each(db*.io.failed == 0) and each(db*.ledger.missing == 0)
  - each(db*.io.longest-stall < 80s)
  - each(office/*.state == direct) and each(office/*.problems == 0)
timeline:
"""


def action(draw: random.Random, nodes: int, controllers: int) -> str:
    """Returns a random fault or order."""
    node, other = (f"node{n}" for n in draw.sample(range(1, nodes + 1), 2))
    volume = f"volume: office/Volume{draw.randint(1, 2)}"
    lasts = f"for: {draw.choice([300, 2100, 4000, 7000, 12000, 25000])}ms"
    vm = draw.randrange(4)
    move = f"{{vm: db{vm + 1}, to: node{(vm + draw.randrange(1, nodes)) % nodes + 1}}}"
    upset = draw.choice(["target-reset", "fail-over"][:controllers])
    return draw.choice(
        [
            f"fault: {{link: {node}/storage1, down: true, {lasts}}}",
            f"fault: {{link: '{node}/storage*', down: true, {lasts}}}",
            f"fault: {{link: '{node}/storage*', delay: 3s, {lasts}}}",
            f"fault: {{link: {node}/cluster, down: true, {lasts}}}",
            f"fault: {{link: {node}/cluster, delay: 7s, {lasts}}}",
            f"fault: {{link: '{node}/*', loss: 10%, {lasts}}}",
            f"fault: {{between: {node}, and: {other}, partition: true, {lasts}}}",
            f"fault: {{machine: {node}, crash: true, {lasts}}}",
            f"fault: {{machine: {node}, freeze: true, {lasts}}}",
            f"fault: {{machine: array, crash: true, {lasts}}}",
            f"fault: {{disk: array/disk1, stuck: true, {lasts}}}",
            f"fault: {{machine: array, {upset}: true}}",
            f"redirect: {{{volume}, {lasts}}}",
            f"move-volume: {{{volume}}}",
            f"backup: {{{volume}, snapshot-time: 100ms}}",
            f"put-file: {{{volume}, path: a.iso, size: {draw.randint(1, 900)}MiB}}",
            f"delete-file: {{{volume}, path: a.iso}}",
            f"live-migrate: {move}",
            f"quick-migrate: {move}",
        ]
    )


def scenario(seed: int) -> str:
    """Returns the text of one scenario. Its actions come in bursts, so that they overlap."""
    draw = random.Random(seed)
    nodes = draw.randint(2, 4)
    controllers = draw.randint(1, 2)
    text = WORLD.format(
        seed=seed,
        nodes=nodes,
        portals=draw.choice(["storage1", "storage1, storage2"]),
        controllers=controllers,
        model=draw.choice(["flash-protected", "sas-7200"]),
    )
    at_us = draw.randint(0, 2_000_000)
    for _ in range(draw.randint(3, 10)):
        item = action(draw, nodes, controllers)
        # Drawn orders collide, or ask for what is true already.
        outcome = "" if item.startswith("fault:") else ", outcome: any"
        text += f"  - {{at: {at_us}us, {item}{outcome}}}\n"
        at_us += draw.randint(0, draw.choice([5_000, 2_500_000, 6_000_000]))
    return text


def main() -> None:
    """Writes SEED.yaml for each seed."""
    first, count = int(sys.argv[2]), int(sys.argv[3])
    for seed in range(first, first + count):
        Path(sys.argv[1], f"{seed}.yaml").write_text(scenario(seed), encoding="utf-8")


if __name__ == "__main__":
    main()
