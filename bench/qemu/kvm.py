"""Measures a case with Debian's QEMU under KVM, in two hosts that Orrery simulates."""

import json
import re
import tempfile
from pathlib import Path
from typing import Any

import yaml
from case import MIB, TEMPLATES, Case, Failed, ask, number

HOST_CLOCK = "3GHz"
UNDISTURBED = "500ms"  # The guest runs for so long before and after its migration.


def scenario_of(case: Case, image: Path) -> dict[str, Any]:
    """Returns the template `qemu` with KVM, and with the case's guest, link and policy."""
    (guest,), policy = case.guests, case.scenario["policy"]
    has_post_copy = policy["when-not-converging"] == "post-copy"
    qemu = {
        # A halted processor that polls would only make the run dearer.
        "run": "echo 0 >/sys/module/kvm/parameters/halt_poll_ns && exec python3 -S /qemu-manager.py qemu-system-x86_64 "
               "-accel kvm -global kvm-pit.lost_tick_policy=discard -nodefaults -display none -no-reboot "
               f"-m {guest.memory_mib} -kernel /guest -append '{guest.arguments} rests=1' -serial stdio",
        "env": {
            "CAPABILITIES": "return-path" + (" postcopy-ram postcopy-preempt" if has_post_copy else ""),
            "PARAMETERS": json.dumps({"max-bandwidth": int(case.limit_bps / 8),
                                      "downtime-limit": round(number(policy["threshold"]) * 1000)}),
            "POSTCOPY_AFTER": str(policy["rounds"]),
            "AUTOSTART": "true",
            "ALIVE": "ticks",
        },
    }

    scenario: dict[str, Any] = yaml.safe_load((TEMPLATES / "qemu.yaml").read_text())
    del scenario["vary"]
    scenario["networks"] = case.scenario["networks"]
    scenario["images"]["host"]["files"] = [{"from": str(TEMPLATES / "qemu-manager.py"), "to": "/qemu-manager.py"},
                                           {"from": str(image), "to": "/guest"}]
    (hosts,) = scenario["vms"].values()
    hosts["memory"] = f"{guest.memory_mib + 256}MiB"
    hosts["guest"].update(kvm=True, clock=HOST_CLOCK)
    hosts["guest"]["services"]["qemu"].update(qemu)
    scenario["timeline"][0]["delay"] = scenario["end"]["then"] = UNDISTURBED
    scenario["expect"] = ["guest.migration.outcome == succeeded"]
    return scenario
