"""Imitates as much of a job of GitHub Actions as Orrery's action.yml needs.

usage: hosted_job.py workflow            prints the action's steps as a workflow, which actionlint can check
       hosted_job.py run CACHE FILE JOB  runs the action as this job of a workflow uses it, in the present folder

CACHE is a folder that stands for GitHub's cache. Each step's name is printed before the step runs.
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

TREE = Path(__file__).resolve().parents[3]
ACTION = yaml.safe_load((TREE / "action.yml").read_text())
Values = dict[str, str]


def as_workflow() -> str:
    inputs = {name: {"type": "string", "default": each["default"]} for name, each in ACTION["inputs"].items()}
    job = {"runs-on": "ubuntu-latest", "steps": ACTION["runs"]["steps"]}
    return yaml.safe_dump({"on": {"workflow_call": {"inputs": inputs}}, "jobs": {"action": job}})


def filled(text: str, values: Values) -> str:
    return re.sub(r"\$\{\{ (\S+) \}\}", lambda match: values.get(match[1], ""), text)


def holds(condition: str, values: Values) -> bool:
    """Evaluates a condition of the form `A != B`, where each side is a name or a quoted text."""
    left, right = (side.strip("'") if side.startswith("'") else values.get(side, "") for side in condition.split(" != "))
    return left != right


def restore(cache: Path, given: Values) -> Values:
    exact = cache / given["key"]
    found = [exact] if exact.exists() else []
    if not found and "restore-keys" in given:
        found = sorted(cache.glob(given["restore-keys"] + "*"), key=lambda entry: entry.stat().st_ctime)
    if not found:
        return {}
    shutil.copytree(found[-1], given["path"], symlinks=True)
    return {"cache-hit": str(found[-1] == exact).lower(), "cache-matched-key": found[-1].name}


def run_shell(command: str, variables: Values, temporary: Path) -> Values:
    """Runs a step, applies its changes of the environment, and returns its outputs. Exits if the step fails."""
    files = {name: temporary / name for name in ("GITHUB_OUTPUT", "GITHUB_ENV", "GITHUB_PATH")}
    for file in files.values():
        file.write_text("")
    environment = os.environ | variables | {name: str(file) for name, file in files.items()}
    if status := subprocess.run(["bash", "-eo", "pipefail", "-c", command], env=environment, check=False).returncode:
        sys.exit(status)

    lines = {name: file.read_text().splitlines() for name, file in files.items()}
    os.environ.update(line.split("=", 1) for line in lines["GITHUB_ENV"])
    os.environ["PATH"] = os.pathsep.join([*lines["GITHUB_PATH"], os.environ["PATH"]])
    return dict(line.split("=", 1) for line in lines["GITHUB_OUTPUT"])


def run_job(cache: Path, job: dict, temporary: Path) -> None:
    """A job with a matrix runs with the first value of each variable."""
    os.environ.update(RUNNER_TEMP=str(temporary), GITHUB_ACTION_PATH=str(TREE))
    matrix = {f"matrix.{name}": str(each[0]) for name, each in job.get("strategy", {}).get("matrix", {}).items()}
    use = next(step for step in job["steps"] if step.get("uses", "").startswith("OWNER/orrery@"))
    assert use.get("with", {}).keys() <= ACTION["inputs"].keys(), use
    values = {f"inputs.{name}": filled(use.get("with", {}).get(name, each["default"]), matrix)
              for name, each in ACTION["inputs"].items()}

    for step in ACTION["runs"]["steps"]:
        if "if" in step and not holds(step["if"], values):
            continue
        print(f"step: {step['name']}", flush=True)
        given = {name: filled(text, values) for name, text in step.get("with", step.get("env", {})).items()}
        outputs: Values = {}
        if "run" in step:
            outputs = run_shell(step["run"], given, temporary)
        elif step["uses"].startswith("actions/cache/restore@"):
            outputs = restore(cache, given)
        else:
            assert step["uses"].startswith("actions/cache/save@"), step
            shutil.copytree(given["path"], cache / given["key"], symlinks=True)
        values.update({f"steps.{step.get('id')}.outputs.{name}": value for name, value in outputs.items()})


if __name__ == "__main__":
    if sys.argv[1] == "workflow":
        print(as_workflow())
    else:
        with tempfile.TemporaryDirectory() as folder:
            run_job(Path(sys.argv[2]), yaml.safe_load(Path(sys.argv[3]).read_text())["jobs"][sys.argv[4]], Path(folder))
