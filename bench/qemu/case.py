"""Turns each cell of a scenario into a case: Orrery's results and the setup for a real QEMU."""

import json
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = ROOT / "scenarios/templates"
MIB = 1 << 20
QEMU_LIMIT = "128MiB/s"
UNITS = {
    "MiB": MIB, "GiB": 1024 * MIB, "MiB/s": 8 * MIB, "bit/s": 1, "Mbit/s": 1e6, "Gbit/s": 1e9, "/s": 1, "s": 1, "ms": 1e-3,
    "%": 0.01,
}


class Failed(Exception):
    """A case could not be run or measured."""


@dataclass(frozen=True)
class Guest:
    memory_mib: int
    arguments: str  # the command line of guest.c


@dataclass(frozen=True)
class Loss:
    share: float
    after_s: float  # counted from the start of the migration
    for_s: float | None


@dataclass(frozen=True)
class Case:
    name: str
    simulated: dict[str, float]  # the simulated figures of the migration `move`
    guests: list[Guest]  # all move at once; the first is measured
    link_bps: float
    limit_bps: float  # 0: none
    streams: int  # the number of competing TCP streams
    channels: int  # the number of multifd channels; 0 turns multifd off
    loss: Loss | None
    scenario: dict[str, Any]  # the cell, with its variables resolved


def number(text: str) -> float:
    found = re.fullmatch(r"([0-9.]+)(.+)", text)
    if found is None or found[2] not in UNITS:
        raise Failed(f"{text}: the units of these scenarios are {', '.join(UNITS)}")
    return float(found[1]) * UNITS[found[2]]


def guest_of(vm: dict[str, Any]) -> Guest:
    content, (writer,) = vm["guest"]["content"], vm["guest"]["writers"]
    memory = number(vm["memory"]) / MIB
    zero = memory * number(content["zero"])
    words = {
        "from": zero if content["zero-at"] == "start" else 0,
        "data": memory - zero,
        "start": number(writer["start"]) / MIB,
        "hot": number(writer["pages"]) / MIB,
        "touch": number(writer["touch"]),
        "sequential": writer.get("order") == "sequential",
    }
    return Guest(int(memory), " ".join(f"{word}={int(value)}" for word, value in words.items()))


def loss_of(timeline: list[dict[str, Any]]) -> Loss | None:
    start_s = next(number(item["at"]) for item in timeline if "live-migrate" in item)
    for item in timeline:
        if fault := item.get("fault"):
            lasts = number(fault["for"]) if "for" in fault else None
            return Loss(number(fault["loss"]), number(item["at"]) - start_s, lasts)
    return None


def ask(orrery: Path, *words: str | Path) -> str:
    done = subprocess.run([orrery, *words], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failed(f"orrery {' '.join(map(str, words))}: exit {done.returncode}\n{done.stderr}")
    return done.stdout


def cases_of(orrery: Path, file: Path, wanted: list[str]) -> list[Case]:
    """Simulates the cells of a file: those that are wanted, or all if none is named."""
    cases = []
    for row in yaml.safe_load(file.read_text())["vary"]:
        name = row["case"]
        if wanted and name not in wanted:
            continue
        cell = f"--cell=case={name}"
        scenario = yaml.safe_load(ask(orrery, "check", file, cell, "--resolved"))
        metrics = json.loads(ask(orrery, "run", file, cell, "--json=-"))["metrics"]
        moves = [item["live-migrate"] for item in scenario["timeline"] if "live-migrate" in item]
        cases.append(Case(
            name=name,
            simulated={
                "time": metrics["move.total-time_ns"] / 1e9,
                "rounds": metrics["move.rounds"],
                "sent": metrics["move.bytes-sent"] / MIB,
                "downtime": metrics["move.downtime_ns"] / 1e6,
                "lost": sum(metrics[f"{moves[0]['vm']}.{name}_ns"] for name in ("downtime", "stolen-time")) / 1e6,
            },
            guests=[guest_of(scenario["vms"][move["vm"]]) for move in moves],
            link_bps=number(scenario["networks"]["lan"]["rate"]),
            limit_bps=number(scenario["policy"].get("rate-max", QEMU_LIMIT)),
            streams=row.get("streams", 0),
            channels=row.get("channels", 0),
            loss=loss_of(scenario["timeline"]),
            scenario=scenario,
        ))
    return cases
