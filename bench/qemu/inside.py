#!/usr/bin/python3 -B
"""Runs the small cases of scenarios/validation/qemu with a real QEMU inside Orrery, beside the model.

It compares rounds and bytes. Times would say little, because the guest's processor is emulated twice.
"""

import argparse
import json
import sys
import tempfile
from pathlib import Path
from typing import Any

from case import MIB, TEMPLATES, Case, Failed, ask, cases_of
from validate import ON_THIS_MACHINE

SMALL = ["100Mbit", "300Mbit", "loss-0.1", "loss-1", "multifd-2", "multifd-8"]


def scenario_of(case: Case, image: Path) -> dict[str, Any]:
    """Returns the template `qemu` with TCG, and the case's guest, link and settings."""
    (guest,) = case.guests
    qemu = {
        # With TCG, QEMU 7.2 loses writes if the guest's memory is a multiple of 256 KiB.
        "run": "exec python3 -S /qemu-manager.py qemu-system-x86_64 -accel tcg,tb-size=8 -nodefaults -display none "
               f"-no-reboot -m {guest.memory_mib * 1024 + 8}k -kernel /guest -append '{guest.arguments}' -serial stdio",
        "env": {
            "CAPABILITIES": "auto-converge" + (" multifd" if case.channels else ""),
            "PARAMETERS": json.dumps({"max-bandwidth": int(case.limit_bps / 8), "multifd-channels": case.channels or 2}),
            "ALIVE": "ticks",
        },
    }
    loss = [{"at": "0s", "fault": {"link": "node2/lan", "loss": f"{case.loss.share * 100:g}%"}}] if case.loss else []
    return {
        "extends": str(TEMPLATES / "qemu.yaml"),
        "vary": None,
        "networks": {"lan": {"rate": f"{case.link_bps:.0f}bit/s", "delay": "20us"}},
        "images": {"host": {"files": [{"from": str(TEMPLATES / "qemu-manager.py"), "to": "/qemu-manager.py"},
                                      {"from": str(image), "to": "/guest"}]}},
        "vms": {"host1..host2": {"memory": f"{guest.memory_mib + 256}MiB",
                                 "guest": {"kvm": False, "services": {"qemu": qemu}}}},
        "timeline": loss,
        "expect": ["guest.migration.outcome == succeeded"],
    }


def measure(orrery: Path, case: Case, image: Path) -> tuple[int, float]:
    """Returns QEMU's rounds of pre-copy, and the MiB that it sent."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "case.yaml"
        file.write_text(json.dumps(scenario_of(case, image)))
        ask(orrery, "image", file)
        metrics = json.loads(ask(orrery, "run", file, "--json=-"))["metrics"]
    return metrics["guest.migration.rounds"], metrics["guest.migration.bytes-sent_bytes"] / MIB


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", metavar="CASE", default=SMALL, help=f"default: {' '.join(SMALL)}")
    parser.add_argument("--orrery", type=Path, default="orrery", metavar="PATH")
    parser.add_argument("--guest", type=Path, required=True, metavar="IMAGE", help="a build of guest.c")
    options = parser.parse_args()
    if unknown := set(options.cases) - set(SMALL):
        parser.error(f"no such small case: {', '.join(sorted(unknown))}")
    print(f"{'':14}{'rounds':>16}{'sent, MiB':>18}\n{'case':14}{'QEMU':>8}{'model':>8}{'QEMU':>10}{'model':>8}")
    for file in sorted(ON_THIS_MACHINE.folder.glob("*.yaml")):
        for case in cases_of(options.orrery, file, options.cases):
            rounds, sent = measure(options.orrery, case, options.guest.resolve())
            model = case.simulated
            print(f"{case.name:14}{rounds:8}{model['rounds']:8}{sent:10.0f}{model['sent']:8.0f}"
                  f"{'' if ON_THIS_MACHINE.is_inside('sent', model['sent'], sent) else ' miss'}", flush=True)


if __name__ == "__main__":
    try:
        main()
    except (Failed, OSError) as error:
        sys.exit(f"{sys.argv[0]}: {error}")
