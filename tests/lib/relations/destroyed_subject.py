"""If the subject of an upper limit on harm is destroyed for good, the limit does not hold.

All hosts lose power just before the end. Counts of events, such as `restarts`, are final and are not asked here.
"""
from harms import EXTENTS
from subject import LeftOut, Map, Subject

# A replica's age says nothing before a cycle is overdue.
ASKED = set(EXTENTS) - {"replica.age.max_ns"}


def is_alive(metrics: Map, part: str) -> bool:
    """Returns whether the part is a running VM, a cluster with quorum or a mounted volume."""
    return bool(metrics.get(f"{part}.state") == "running" or metrics.get(f"{part}.quorum") or
                metrics.get(f"{part}.coordinator"))


def check(subject: Subject) -> list[str]:
    metrics = subject.report["metrics"]
    parts = {metric.partition(".")[0] for metric in metrics}
    hosts = sorted(part for part in parts if f"{part}.memory_bytes" in metrics and f"{part}.paused-for_ns" not in metrics)
    conditions = []
    for metric, value in sorted(metrics.items()):
        part, _, name = metric.partition(".")
        has_records = name != "replica.lost-records" or metrics.get(f"{part}.ledger.records")
        if name in ASKED and value is not None and has_records and (is_alive(metrics, part) or subject.is_drawn and part == "probe"):
            conditions.append(f"{metric.removesuffix('_ns')} < {'1000h' if metric.endswith('_ns') else 10**9}")
    if not hosts or not conditions:
        raise LeftOut("nothing is left to destroy")

    end_ns = subject.report["simulated_ns"]
    wait_ns = subject.dice("destroyed").choice([1, 5, 30]) * (10**9 if subject.is_drawn else 10**6)
    crash = {"at": f"{end_ns}ns", "fault": {"machine": hosts, "crash": True}, "as": "destruction"}
    report = subject.run(timeline=[*subject.written.get("timeline", []), crash], expect=conditions[:200],
                         end={"at": f"{end_ns + wait_ns}ns"})
    return [f"`{each['text']}` holds with {each['actual']}" for each in report["expectations"] if each["verdict"] == "pass"]
