#!/usr/bin/env python3
"""Writes a scenario for each row of two tables: partitions of three sites, and failbacks.

Usage: tables.py FOLDER [all]

Without `all` it writes the rows that are named here, and a sample of the others.
"""

import itertools
import sys
from collections.abc import Iterator
from pathlib import Path

SITES = ["head", "mid", "far"]
Row = tuple[str, str]  # a name, and the text of a scenario


def scenario(name: str, world: str, items: list[tuple[int, str]], end: int, expect: list[str]) -> Row:
    """Returns the name and the text of a scenario. Times are in seconds."""
    lines = [f"name: {name}", world, "timeline:"]
    lines += [f"  - {{at: {at}s, {item}}}" for at, item in sorted(items, key=lambda item: item[0])]
    lines += [f"end: {{at: {end}s}}", "expect:", *(f"  - {line}" for line in expect)]
    lines.append("accept: [failed-order]")  # The rows also try orders that do not apply. Expectations name those that must succeed.
    return name, "\n".join(lines) + "\n"


def fail_over(how: str, to: str = "replica") -> str:
    """Returns a timeline item that fails the VM over."""
    return f"fail-over: {{vm: db, to: {to}, how: {how}}}"


def replicate(verb: str, side: str = "primary") -> str:
    """Returns a timeline item that controls the VM's replication."""
    return f"replicate: {{vm: db, do: {verb}, side: {side}}}"


# ---- splits ----

GUEST = "memory: 128KiB, guest: {ledgers: [{records: 64, batch: 1, every: 5s}]}"
CHAIN = "replica: {to: mid, every: 15min, first-copy: done, extend: {to: far, every: 15min}}"
LONE = f"""networks: {{wan: 100Mbit/s}}
nodes:
  head: &host {{memory: 32MiB, nics: [wan], disks: [1GiB]}}
  mid: *host
  far: *host
vms: {{db: {{node: head, disks: [2MiB], {GUEST}, {CHAIN}}}}}"""
CLUSTERS = "\n".join([
    "networks: {wan: 100Mbit/s, " + ", ".join(f"{s}-lan: 1Gbit/s" for s in SITES) + "}",
    "sans:",
    *(f"  {s}-array: {{portals: [{s}-lan], disks: [4GiB], luns: {{vms: 1GiB}}}}" for s in SITES),
    "nodes:",
    *(f"  {s}1..{s}2: {{memory: 64MiB, nics: [{s}-lan, wan]}}" for s in SITES),
    "clusters:",
    *(
        f"  {s}: {{nodes: [{s}1, {s}2], volumes: {{V: {s}-array/vms}}, networks: {{wan: none}}}}"
        for s in SITES
    ),
    f"vms: {{db: {{cluster: head, node: head1, disks: [{{size: 2MiB, place: head/V}}], {GUEST},",
    f"  {CHAIN}}}}}",
])

# The sites are cut off from the first second that is given until HEALS. The failover `last` is
# the one whose loss ends with the split.
HEALS = 120
STORIES: dict[str, tuple[str, str, dict[str, int], list[tuple[int, str]]]] = {
    # Each value has the winning site, the losing site, when sites are cut off, and the orders.
    "third takes over": ("far", "head", {"head": 10}, [(40, fail_over("unplanned", "far"))]),
    "second takes over": ("mid", "head", {"head": 10}, [(40, fail_over("unplanned", "mid"))]),
    "third is alone": ("far", "head", {"far": 10}, [(40, fail_over("unplanned", "far"))]),
    "second, then third": (
        "far", "mid", {"mid": 10, "far": 10},
        [(20, fail_over("unplanned", "mid")), (40, fail_over("unplanned", "far"))],
    ),
    "third, then second": (
        "far", "mid", {"mid": 10, "far": 10},
        [(20, fail_over("unplanned", "far")), (40, fail_over("unplanned", "mid"))],
    ),
    "second has heard of third": (
        "mid", "far", {"head": 10, "far": 38},
        [(15, fail_over("unplanned", "far")), (40, fail_over("unplanned", "mid"))],
    ),
    "third has missed one": (
        "far", "mid", {"far": 5},
        [(10, fail_over("planned")), (40, fail_over("unplanned", "far"))],
    ),
    "third has missed two": (
        "far", "head", {"far": 5},
        [(10, fail_over("planned")), (25, fail_over("planned")), (40, fail_over("unplanned", "far"))],
    ),
}
# These additional faults hit the winner, or "the other" site, which neither wins nor loses.
MISHAPS = {
    "nothing else": "",
    "the other is lost": "crash: true",
    "the other hangs": "freeze: true",
    "the other reboots": "crash: true, for: 40s",
    "the winner reboots": "crash: true, for: 10s",
}


def split(story: str, mishap: str, clustered: bool) -> Row:
    """Returns a scenario in which the VM runs at two sites during a partition.

    Once the partition has healed, only the winner may run it.
    """
    winner, loser, cut_off, orders = STORIES[story]
    nodes = {site: [f"{site}1", f"{site}2"] if clustered else [site] for site in SITES}
    items = [*orders[:-1], (orders[-1][0], orders[-1][1] + ", as: last")]
    for site, at in cut_off.items():
        lasts = f"down: true, for: {HEALS - at}s"
        items += [(at, f"fault: {{link: {node}/wan, {lasts}}}") for node in nodes[site]]
    (other,) = set(SITES) - {winner, loser}
    if MISHAPS[mishap]:
        machines = ", ".join(nodes[winner if "winner" in mishap else other])
        items.append((70, f"fault: {{machine: [{machines}], {MISHAPS[mishap]}}}"))
    items.append((HEALS + 50, "power: {machine: db, do: power-on}"))
    expect = [
        "last.outcome == succeeded and db.state == running",
        " or ".join(f"db.node == {node}" for node in nodes[winner]),
        f"last.lost > 1min and last.lost < {HEALS + 45}s",
        f"db.replica.split-for < {HEALS + 45}s",
    ]
    name = f"{story}; {mishap}; {'clusters' if clustered else 'lone hosts'}"
    return scenario(name, CLUSTERS if clustered else LONE, items, HEALS + 120, expect)


def splits(is_all: bool) -> Iterator[Row]:
    """Yields all partition scenarios, or a sample that has each entry of STORIES and MISHAPS, and splits that overlap."""
    for (i, story), (k, mishap) in itertools.product(enumerate(STORIES), enumerate(MISHAPS)):
        has_three_instances = "then" in story and mishap in ("nothing else", "the other hangs")
        if is_all or has_three_instances or (i + 1) % len(MISHAPS) == k:
            yield split(story, mishap, False)
        if is_all or (i, k) == (0, 1):
            yield split(story, mishap, True)


# ---- failbacks ----


def resize(size: int, side: str, disk: int) -> str:
    """Returns a timeline item that resizes a disk to `size` MiB."""
    return f"resize-disk: {{vm: db, disk: {disk}, size: {size}MiB, side: {side}}}"


ORDERS = {
    "snapshot": "snapshot: db",
    "apply": "apply-snapshot: db",
    "grow": resize(3, "primary", 2),
    "grow-replica": resize(4, "replica", 2),
    "add": "add-disk: {vm: db, size: 2MiB}",
    "remove": "remove-disk: {vm: db, disk: 2}",
    "move": "live-migrate: {vm: db, to: annex, storage: local}",
    "planned": fail_over("planned"),
    "one-way": fail_over("planned, reverse: false"),
    "unplanned": fail_over("unplanned"),
    "third": fail_over("unplanned", "far"),
    "test": fail_over("test, for: 20s"),
    "cancel": fail_over("cancel"),
    "complete": fail_over("complete"),
    "reverse": replicate("reverse"),
    "pause": replicate("pause"),
    "pause-replica": replicate("pause", "replica"),
    "resync": replicate("resync"),
}
NAMED = [
    "snapshot planned grow",
    "snapshot planned snapshot grow planned",
    "unplanned snapshot cancel grow",
    "snapshot third grow complete",
    "remove planned grow",
    "remove grow-replica resync",
    "remove move grow-replica resync",
    "remove move planned grow",
    "third reverse planned",
    "unplanned complete planned",
    "unplanned third cancel cancel",
    "one-way pause-replica planned",
]
OFF, ON = "power: {machine: db, do: power-off}", "power: {machine: db, do: power-on}"
# An administrator gives these orders to repair replication in any state. Each may be refused.
REPAIR = [
    *["delete-snapshot: {vm: db, all: true}"] * len(SITES),
    *(resize(4, side, 2) for side in ["primary", "replica", "extended"]),
    replicate("resume", "replica"),
    replicate("resume"),
]


def ways_world(sites: int) -> str:
    """Returns the world for failbacks. One ledger lies beyond the initial size of disk 2."""
    extend = ", extend: {to: far, every: 5min}" if sites > 2 else ""
    return f"""networks: {{wan: 1Gbit/s}}
nodes:
  head: &host {{memory: 32MiB, nics: [wan], disks: [1GiB]}}
  annex: *host
  mid: *host
  far: *host
vms:
  db:
    node: head
    memory: 64KiB
    disks: [1MiB, {{size: 2MiB, bus: scsi}}]
    guest:
      ledgers:
        - {{records: 64, batch: 1, every: 20s}}
        - {{disk: 2, start: 2MiB, records: 64, batch: 1, every: 20s}}
    replica: {{to: mid, every: 30s, first-copy: done{extend}}}"""


def way_back(sequence: str, sites: int) -> Row:
    """Returns a scenario that gives the orders of `sequence`, and then tries to fail back.

    There is a round for each site, which repairs replication and tries planned failovers. One of
    the rounds has to bring the VM back to its first site.
    """
    orders = [ON]
    for word in sequence.split():
        orders += [OFF, ORDERS[word]] if word in ("unplanned", "third") else [ORDERS[word]]
    repair = [order for order in REPAIR if sites > 2 or "extended" not in order]
    for round_ in range(sites):
        orders += [ON, replicate("reverse"), replicate("reverse"), *repair]
        if "remove" in sequence:  # the first site may have left the disk behind
            orders += [ORDERS["remove"], replicate("now")]
        orders += [fail_over("planned", "head") + f", as: home{round_}"]
        orders += [*repair[-1:], fail_over("planned", "mid") + f", as: away{round_}"]
    orders += [replicate("now") + ", as: sent"]
    expect = [
        " or ".join(f"home{round_}.outcome == succeeded" for round_ in range(sites)),
        "sent.outcome == succeeded and db.node == mid and db.state == running",
        "db.replica.state == replicating and db.ledger.missing == db.replica.lost-records",
    ]
    items = [(3 * i + 1, order) for i, order in enumerate(orders)]
    return scenario(f"{sequence}; {sites} sites", ways_world(sites), items, 3 * len(items), expect)


def ways_back(is_all: bool) -> Iterator[Row]:
    """Yields the named failbacks, and all sequences of up to three orders or a sample of them."""
    for sequence in NAMED:
        yield way_back(sequence, 3)
    every = (words for count in (1, 2, 3) for words in itertools.product(ORDERS, repeat=count))
    for number, words in enumerate(every):
        sequence = " ".join(words)
        if (is_all or number % 601 == 0) and sequence not in NAMED:
            yield way_back(sequence, 3 if "third" in words or number % 2 else 2)


if __name__ == "__main__":
    IS_ALL = sys.argv[2:] == ["all"]
    for title, text in itertools.chain(splits(IS_ALL), ways_back(IS_ALL)):
        FILE = title.replace("; ", "--").replace(",", "").replace(" ", "_")
        Path(sys.argv[1], f"{FILE}.yaml").write_text(text, encoding="utf-8")
