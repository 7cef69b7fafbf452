"""`run`, `test`, `fuzz --plan`, `validate` and the page agree about the same fault in the same file."""
import html
import json
import re
from pathlib import Path

from subject import LeftOut, Map, Subject

PLANS = 2
PARTS_TRIED = 2
FAILED = (1, 5)
MINUTE_NS = 60 * 10**9


def document(subject: Subject, *arguments: str | Path) -> Map:
    done = subject.call(*arguments, "--jobs", "1", "--json", "-")
    if not done.stdout:
        raise RuntimeError(f"{done.args} ended with {done.returncode}: {done.stderr}")
    return json.loads(done.stdout)


def compare_outputs(subject: Subject) -> list[str]:
    """The page and `test` have the verdict of `run`, and its gravest caveat."""
    report = subject.run("--html", "run.html")
    page = html.unescape((subject.scratch / "run.html").read_text(encoding="utf-8"))
    tested = subject.call("test", subject.file, "--jobs", "1")
    word = re.search(r'class="word">[^A-Z]*([A-Z]+)', page)
    opinions = {"the page": (word[1].lower() if word else "nothing", page),
                "test": ({0: "pass", 1: "fail", 4: "unknown", 5: "fail"}.get(tested.returncode, "error"), tested.stdout)}

    problems = []
    gravest = [each["text"] for each in report.get("caveats", []) if not each["accepted"]][:1]
    for name, (verdict, text) in opinions.items():
        if verdict != report["verdict"]:
            problems.append(f"run says {report['verdict']}, and {name} says {verdict}")
        elif verdict == "pass" and gravest and gravest[0] not in " ".join(text.split()):
            problems.append(f"{name} does not say that {gravest[0]}")
    return problems


def compare_plans(subject: Subject) -> list[str]:
    """A search has as many failing plans as `run` finds among their texts."""
    limit = subject.dice("plans").choice(["1s", "20s", "1min"])
    search = ["fuzz", str(subject.file), "--set=timeline=[]", f"--set=expect=[{{never: db.paused-for > {limit}}}]",
              "--seed", subject.written["seed"], "--faults", "network,machine"]
    searched = document(subject, *search, "--runs", str(PLANS), "--no-shrink")["scenarios"][0]

    failed = 0
    for number in range(1, searched["plans"] + 1):
        (subject.scratch / "plan.yaml").write_text(subject.call(*search, "--plan", str(number)).stdout, encoding="utf-8")
        failed += subject.call("run", "plan.yaml", "--quiet").returncode in FAILED
    if (searched["plans"], searched["failed"]) == (PLANS, failed):
        return []
    return [f"{searched['failed']} of {searched['plans']} plans fail in the search, and {failed} in run"]


def leaves_down(subject: Subject, fault: Map) -> bool:
    """Returns whether a VM is off, unreachable or without its disk long after the fault."""
    timeline = [{"at": "30s", "fault": fault}]
    timeline += [{"at": "14min", "ping": {"from": "alice", "to": vm}, "as": f"to-{vm}"} for vm in subject.written["vms"]]
    metrics = subject.run(timeline=timeline, end={"at": "15min"})["metrics"]
    return any(metrics[f"{vm}.state"] != "running" or metrics[f"to-{vm}.received"] == 0 or
               (metrics.get(f"{vm}.io.longest-stall_ns") or 0) > 13 * MINUTE_NS for vm in subject.written["vms"])


def compare_validation(subject: Subject) -> list[str]:
    """A part is a single point of failure exactly if a run without it leaves a VM down."""
    world = subject.written
    critical = document(subject, "validate", subject.file, "--only", "failures")["single_points_of_failure"]
    if critical is None:
        return ["validate has tried no failure"]

    faults = {network: [{"switch": network, "crash": True}] for network in world["networks"]}
    for node in ("hv1", "hv2"):
        faults[node] = [{"machine": node, effect: True} for effect in ("crash", "freeze")]
        faults |= {f"{node}/{network}": [{"link": f"{node}/{network}", "down": True}] for network in world["networks"]}

    return [f"without {part} a VM stays down only in {'validate' if part in critical else 'run'}"
            for part in subject.dice("parts").sample(sorted(faults), PARTS_TRIED)
            if any(leaves_down(subject, fault) for fault in faults[part]) != (part in critical)]


def check(subject: Subject) -> list[str]:
    if "vary" in subject.written or "sweep" in subject.written:
        raise LeftOut("`test` would run all its cells or points")
    problems = compare_outputs(subject)
    return problems + compare_plans(subject) + compare_validation(subject) if subject.is_drawn else problems
