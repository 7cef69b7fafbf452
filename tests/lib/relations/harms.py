"""Writes expectations that deny harm, from the metrics of a run.

The lists follow the meanings in the table of properties. They do not read its column `Open`, which they test.
"""
from subject import Map

# How long something was down, and how much data is gone.
EXTENTS = ("away_ns", "away-total_ns", "longest-pause_ns", "paused-for_ns", "io.longest-stall_ns", "io.latency.max_ns",
           "without-quorum_ns", "longest-takeover_ns", "longest-gap_ns", "lost-in-a-row", "replica.age.max_ns",
           "ledger.missing", "ledger.damaged", "replica.lost-records")
EVENTS = ("restarts", "failovers", "moves", "removals", "io.failed", "io.pauses", "takeovers", "lost", "replica.resyncs",
          "replica.missed")
HEALTHY = {"state": ("running", "direct"), "group": ("online",), "membership": ("up",), "quorum": (True,),
           "io.way": ("direct",), "replica.health": ("normal",), "health": ("healthy",)}


def limit(metric: str, value: int, slack_s: int) -> str:
    """Returns an upper limit that the value meets."""
    if metric.endswith("_ns"):
        return f"{metric.removesuffix('_ns')} < {value // 10**9 + slack_s}s"
    return f"{metric} <= {value}"


def denials(metrics: Map, slack_s: int) -> list[str]:
    """Returns the conditions that deny a harm, and are true of these metrics."""
    found = []
    for metric, value in sorted(metrics.items()):
        name = metric.partition(".")[2]
        if value is not None and name in EXTENTS + EVENTS:
            found.append(limit(metric, value, slack_s))
        elif value in HEALTHY.get(name, ()):
            found.append(metric if name == "quorum" else f"{metric} == {value}")
    return found
