"""Without a fault, the records differ in more than that fault's own, unless it has a caveat. With one, they do not.

The relation tries two faults of each scenario, and gives a random world an extra fault that may well miss. If
a cut lasts less than a second and meets no frame, the records of the cut count as the fault's own. The
relation draws no faults of clocks, speeds or queues, because such a fault loses its caveat as soon as it
meets a running machine or a frame.
"""
import json
import re
from collections import Counter

import yaml
from subject import LeftOut, Map, Subject, caveats_of

FAULTS_TRIED = 2
# A fault writes these whether or not it affects anything, or they describe the run as a whole.
OWN_RECORDS = re.compile(r'"record": ?"(fault\.|judged\.|part\.|run\.|page\.|net\.link_state|clock\.changed|processor\.changed)')
ALL_BUT_SAMPLES = "[!s]*,s[!a]*"  # Most records are samples, and exporting them would take most of the time.
NUMBERING = re.compile(r'"(id|cause)": ?\w+,')
NO_EFFECTS = {"link", "line", "switch", "machine", "site", "disk", "lun", "connection", "between", "and", "direction", "for"}


def draw_item(subject: Subject) -> Map:
    """Returns a fault that may well miss, by its target, its filter or its time."""
    dice = subject.dice("removed fault")
    world = subject.written
    node = dice.choice(list(world["nodes"]))
    network = dice.choice(list(world["networks"]))
    effects: list[tuple[Map, Map]] = [
        ({"link": f"{node}/{network}"}, {"down": True, "loss": "10%", "delay": "5ms", "rate": "1Mbit/s", "jitter": "5ms", "corrupt": "10%",
                                         "duplicate": "10%", "black-hole": "1400B", "hang": True, "reset": True}),
        ({"link": f"{node}/{network}", "frames": dice.choice(["icmp", "udp", "tcp port 6600", "tcp port 6060"])}, {"loss": "100%"}),
        ({"switch": network}, {"crash": True, "stale": True, "lose-announcements": "100%"}),
        ({"between": node, "and": "alice"}, {"partition": True, "loss": "50%", "delay": "5ms"}),
        ({"connection": {"from": "hv2", "to": "hv1", "port": 6600}}, {"tcp-reset": True, "tcp-refuse": True}),
        ({"machine": node}, {"crash": True, "freeze": True, "reboot": True, "memory-error": True, "store-full": True,
                             "store-latency": "1s", "failed-allocations": "100%"}),
        ({"machine": "db"}, {"crash": True, "freeze": True}),
    ]
    if "sans" in world:
        effects += [({"disk": "array/disk1"}, {"latency": "200ms", "stuck": True, "dead": True, "read-errors": "100%", "torn-writes": "50%"}),
                    ({"lun": "array/vms"}, {"busy": "50%"})]

    fault = dice.choice([target | {key: value} for target, values in effects for key, value in values.items()])
    return {"at": f"{dice.randint(3000, 40000)}ms", "fault": fault | {"for": dice.choice(["10ms", "2s", "20s"])}, "as": "extra"}


def records_of(subject: Subject, timeline: list[Map], *options: str) -> tuple[Map, Counter[str]]:
    """Returns the report of a run with this timeline, and its records without their numbers and causes."""
    end = {"at": "1min" if subject.is_drawn else f"{subject.report['simulated_ns']}ns"}
    report = subject.run("--record", "run.orr", *options, timeline=timeline, end=end, expect=[])
    lines = subject.call("export", "run.orr", "--jsonl", "-", "--what", ALL_BUT_SAMPLES).stdout.splitlines()
    if not lines:
        raise RuntimeError("the recording is empty")

    # The power of a switch is part of the fault, as the state of a link is.
    switches = {json.loads(line)["part"] for line in lines if '"part.network"' in line}
    return report, Counter(NUMBERING.sub("", line) for line in lines if not OWN_RECORDS.search(line) and
                           not ('"machine.state"' in line and json.loads(line)["part"].partition("/")[0] in switches))


def is_brief_cut(difference: Counter[str]) -> bool:
    """Returns whether these records only cut and restore ways within a second, which by itself counts as meeting nothing."""
    records = [json.loads(line) for line in difference]
    times = [record["time_ns"] for record in records]
    return all(record["record"] == "net.way_cut" for record in records) and 0 < max(times) - min(times) < 10**9


def has_twin(item: Map, timeline: list[Map]) -> bool:
    """Returns whether another fault has the same effect at the same instant, and so can take this one's place."""
    effects = set(item["fault"]) - NO_EFFECTS
    return any(each is not item and each.get("at", "") == item.get("at") and effects & set(each.get("fault", ())) for each in timeline)


def describe(item: Map) -> str:
    """Returns the kind of a fault's target and its length, as in "switch for 10ms"."""
    return f"{next(key for key in item['fault'] if key in NO_EFFECTS)} for {item['fault'].get('for', 'ever')}"


def check(subject: Subject) -> list[str]:
    if "sweep" in subject.written or not any("fault" in item for item in subject.written["timeline"]):
        raise LeftOut("it has a sweep, or no fault")
    world = yaml.load(subject.call("check", "--resolved", subject.file, *subject.cell).stdout, yaml.CBaseLoader)
    if not world or not world.get("nodes") or "scaled" in subject.report:
        raise LeftOut("it has no exact run on nodes")

    timeline = world["timeline"]
    faults = [item for item in timeline if "fault" in item]
    tried = subject.dice("removed fault").sample(faults, min(FAULTS_TRIED, len(faults)))
    if subject.is_drawn:
        timeline.append(draw_item(subject))
        tried[1:] = timeline[-1:]

    report, records = records_of(subject, timeline)
    problems = []
    for item in tried:
        # The item stays, since others may wait for it, but it does nothing.
        nothing = {"machine": next(iter(world["nodes"])), "clock-offset": "0s"} | {key: value for key, value in item["fault"].items() if key == "for"}
        without = [each | {"fault": nothing} if each is item else each for each in timeline]
        # A repeated fault also has `unstarted-fault` if only its last repetitions are missing.
        has_started = any(report["metrics"].get(f"{item['as']}{first}.start_ns") is not None for first in ("", "-1"))
        has_caveat = f"{'idle' if has_started else 'unstarted'}-fault/{item['as']}" in caveats_of(report)
        others = records_of(subject, without)[1]
        differs = records != others and not is_brief_cut((records - others) + (others - records))
        if not differs and not has_caveat:
            differs = records_of(subject, timeline, "--record-frames")[1] != records_of(subject, without, "--record-frames")[1]

        name = f"{item['as']} ({', '.join(key for key in item['fault'] if key not in NO_EFFECTS)})"
        if differs and has_caveat:
            kinds = sorted({json.loads(line)["record"] for line in (records - others) + (others - records)})
            problems.append(f"{name} has a caveat, but changes the run: {describe(item)}, in {' '.join(kinds)}")
        elif not differs and not has_caveat and report["verdict"] == "pass" and not has_twin(item, timeline):
            problems.append(f"{name} changes nothing, and has no caveat: {describe(item)}")
    return problems
