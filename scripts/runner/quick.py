"""Chooses the steps of `make check`: those that are nearest to the changed files."""
import os
import subprocess
from fnmatch import fnmatch
from pathlib import Path

from catalog import ARCHIVE, PROGRAMS, TOOLS, suite_folders
from step import Kind, Step
from table import UsageError

# Source folders whose tests are not in the folder of the same name, and patterns below tests/ for those tests.
TESTED_ELSEWHERE = {
    ("search/fuzz/",): ("search/plans",),
    ("cluster/storage/", "cluster/disks/"): ("cluster", "cluster/storage", "cluster/vms", "cluster/promises"),
    ("san/iscsi/",): ("san/iscsi", "san/initiator"),
    ("san/share/", "san/smb/", "san/nfs/"): ("san/shares",),
    ("san/disk/",): ("san/disks", "cluster/promises"),
    ("cpu/x86/",): ("cpu/x86*",),
    ("cli/", "checks/judge/", "checks/oracles/"): ("testbed", "report"),
    ("base/", "records/"): ("base/*", "records", "language", "report"),
}


def git(*arguments: str) -> list[str]:
    done = subprocess.run(["git", *arguments], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise UsageError("git cannot tell what has changed")
    return done.stdout.splitlines()


def test_folders_of(file: str) -> list[Path]:
    """tests/ mirrors the source: a file's tests are in the folder of the same name, or else in all those of its top folder."""
    tests, folders = Path("tests"), Path(file).parent.parts
    if fnmatch(file, "tests/lib/*.[ch]"):
        return [user.parent for user in tests.rglob("*.[ch]") if f"{file[:-1]}h".encode() in user.read_bytes()]
    if file.startswith("tests/"):
        return [Path(*folders[:2 if file.startswith(("tests/language/", "tests/report/")) else 3])]
    if not fnmatch(file, "*/*.[ch]"):
        return []

    for sources, patterns in TESTED_ELSEWHERE.items():
        if file.startswith(sources):
            return [folder for pattern in patterns for folder in tests.glob(pattern)]
    mirror = tests.joinpath(*folders[:2])
    return [mirror] if mirror.is_dir() else [tests / folders[0], *tests.glob(f"{folders[0]}/*/")]


def turn_off_lto() -> None:
    """Link-time optimisation would take longer than these tests, so it stays on only on request."""
    stamp, asked = Path("build/hot.stamp"), os.environ.get("LTO")
    if asked == "1" or (not asked and stamp.exists() and stamp.read_text().strip()):
        print("note: 'make' optimises at link time, which slows each rebuild; 'export LTO=0' turns that off")
    os.environ["LTO"] = asked or "0"


def quick_steps(steps: dict[str, Step]) -> list[Step]:
    """The changes are those since the commit SINCE, or those that are not committed, or else those of the last commit."""
    since = os.environ.get("SINCE") or ("HEAD" if git("status", "--porcelain") else "HEAD~1")
    changed = git("diff", "--name-only", "--diff-filter=d", since) + git("ls-files", "--others", "--exclude-standard")
    folders = {folder for file in changed for folder in test_folders_of(file)}

    suites = [steps[f"suite {name}"] for name, folder in suite_folders().items() if folder in folders]
    cases = sorted(str(folder) for folder in Path("tests/cluster").glob("*/cases") if folder.parent in folders)
    scripts = {Path(file).stem for file in changed if Path(file).match("tests/scripts/*.sh")}
    if any(file.startswith("nic/") for file in changed):
        scripts.add("trains")

    chosen = [
        *(suite for suite in suites if TOOLS.keys().isdisjoint(suite.row.needs)),
        *(steps[f"script {name}"] for name in sorted(scripts)),
        steps["small goldens"],
        steps["steps have rows and fit their budgets"],
        Step("regressions and cases", Kind.SCENARIOS, ["build/orrery", "test", "scenarios/regress", *cases], [PROGRAMS]),
        Step("includes", Kind.COMMAND, ["scripts/check-includes.sh"]),
        Step("stray files and banned forms", Kind.COMMAND, ["scripts/check-tidy.py"]),
    ]
    if changed:
        chosen.append(Step("lint of what changed", Kind.COUNTING, ["scripts/lint.sh", *changed]))
    if any(fnmatch(file, "cluster/*.c") for file in changed):
        chosen.append(Step("search of changed node software", Kind.COMMAND,
                           ["scripts/fuzz-change.py", "--since", since], [PROGRAMS, ARCHIVE]))
    return chosen
