#!/usr/bin/env python3
"""Writes scenarios with random faults and orders, for the oracles to judge.

Usage: random-orders.py FOLDER FIRST_SEED LAST_SEED
"""

import random
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
HOWS = ["planned", "planned", "unplanned", "test, for: 50s", "cancel", "complete"]
POINTS = ["unplanned, point: 1", "test, point: 1, for: 6min"]
STEERING = ["now", "resync", "reverse", "revert", "pause", "resume", "resume"]


def event(draw: random.Random, nodes: list[str], sites: list[str]) -> str:
    """Returns a random item of the timeline, without its time."""
    node, lasts = draw.choice(nodes), f"for: {draw.choice([1, 15, 100])}s"
    disk_fault = draw.choice(["write-errors: 20%", "read-errors: 20%", "flush-errors: 50%"])
    return draw.choice([
        f"fault: {{machine: {node}, {draw.choice(['crash', 'freeze'])}: true, {lasts}}}",
        f"fault: {{link: {node}/line, {draw.choice(['down: true', 'loss: 10%'])}, {lasts}}}",
        f"fault: {{disk: {node}/disk1, {disk_fault}, {lasts}}}"
        if node in sites
        else f"live-migrate: {{vm: db, to: {draw.choice(nodes[1:])}}}",
        f"fail-over: {{vm: db, how: {draw.choice(HOWS)}}}",
        f"fail-over: {{vm: db, to: {draw.choice(sites)}, how: {draw.choice(HOWS + POINTS)}}}",
        f"replicate: {{vm: db, do: {draw.choice(STEERING)}}}",
        f"power: {{machine: db, do: power-{draw.choice(['on', 'on', 'off'])}}}",
    ])


def scenario(seed: int) -> str:
    """Returns the text of a scenario. Every fourth has two clusters, every second a third site."""
    draw = random.Random(seed)
    lines = [f"name: random orders {seed}", f"seed: {seed}"]
    nodes = sites = ["office", "branch"]
    at_ms = draw.choice([0, 3_650_000])
    if seed % 4 == 0:
        lines.append(f"extends: {HERE}/clusters.yaml")
        nodes, sites, at_ms = ["a1", "a2", "a3", "b1", "b2", "b3"], ["east", "west"], 0
    elif seed % 2 == 0:
        lines += [f"extends: {HERE}/base.yaml", "vms: {db: {replica: {points: 2}}}"]
    else:
        nodes = sites = ["office", "branch", "far"]
        lines += [
            f"extends: {HERE}/base.yaml",
            "nodes: {far: {memory: 4GiB, nics: [line], disks: [20GiB]}}",
            "vms: {db: {replica: {points: 2, extend: {to: far, points: 1}}}}",
        ]
    lines.append("timeline:")
    for _ in range(40):
        at_ms += draw.randrange(1, draw.choice([50, 1000, 60_000]))
        lines.append(f"  - {{at: {at_ms}ms, {event(draw, nodes, sites)}}}")
    lines += [f"end: {{at: {at_ms + 320_000}ms}}", "expect: [{never: db.ledger.damaged > 0}]"]
    # Random orders are often refused, and may fail over to an old copy, across a cut, or not at all.
    lines.append("accept: [failed-order, data-loss/db, split-brain/db, still-down/db]")
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    for number in range(int(sys.argv[2]), int(sys.argv[3]) + 1):
        Path(sys.argv[1], f"{number}.yaml").write_text(scenario(number), encoding="utf-8")
