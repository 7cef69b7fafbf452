#!/usr/bin/env python3
"""Measures how many bugs of a sample `orrery fuzz` finds by itself, in 60 CPU seconds each.

A bug is a folder with a `patch`. The lines that it changes choose its worlds and their shares of the time, as
in scripts/fuzz-change.py. A finding counts only if its plan passes on the unchanged build. Run `make` first.
See docs/internals/known-bugs.md.
"""
import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
from world_coverage import ROOT, Build, Coverage, cpu_seconds, differing_lines, text_lines  # noqa: E402

HELD, UNKNOWN = 0, 4


def changed_files(patch: Path) -> list[str]:
    return re.findall(r"^\+\+\+ b/(\S+)", patch.read_text(), re.MULTILINE)


def sources_of(build: Build, file: str) -> list[str]:
    if file.endswith(".c"):
        return [file]
    lists = [each for top in ("cluster", "san") for each in (build.folder / top).rglob("*.d")]
    return [str(each.relative_to(build.folder).with_suffix(".c")) for each in lists if file in each.read_text()]


def with_patch(build: Build, patch: Path, scratch: Path) -> Path | None:
    """Builds a patched program in `scratch`. Returns its path, or None if the patch fails.

    The tree is not changed: the patched objects are linked before the original ones.
    """
    files = changed_files(patch)
    sources = sorted({source for file in files for source in sources_of(build, file)})
    for file in {*files, *sources}:
        (scratch / file).parent.mkdir(parents=True, exist_ok=True)
        if not (ROOT / file).exists():
            return None
        shutil.copy(ROOT / file, scratch / file)
    if subprocess.run(["patch", "-p1", "-fs", "-i", patch], cwd=scratch, capture_output=True, check=False).returncode != 0:
        return None
    for source in sources:
        subprocess.run([*build.compile, f"-I{ROOT}", "-c", source, "-o", f"{source}.o"], cwd=scratch, check=True)
    subprocess.run([*build.compiler, "-o", "orrery", *(f"{source}.o" for source in sources), *build.link],
                   cwd=scratch, check=True)
    return scratch / "orrery"


def choose_worlds(build: Build, files: list[str], patched: Path) -> dict[str, float]:
    """Returns the worlds that run the lines which differ in the folder `patched`, with their shares of the time."""
    coverage = Coverage(build.folder / "world-coverage")
    coverage.renew(build)
    return coverage.choose({file: differing_lines(text_lines(ROOT / file), text_lines(patched / file)) for file in files})[0]


def search(changed: Path, unchanged: Path, world: str, seconds: float, seed: int, keep: Path) -> str | None:
    """Fuzzes a world, and describes the first failure that only the changed build has, if any."""
    result, end = changed.parent / f"{world}.json", cpu_seconds() + seconds
    resume: list[str] = []
    while (left := end - cpu_seconds()) > 0.5:
        subprocess.run([changed, "fuzz", ROOT / f"scenarios/fuzz/{world}.yaml", "--cpu-time", f"{int(left * 1000)}ms", "--seed", str(seed),
                        "--jobs", "1", "--fail-fast", "--no-shrink", "--artifacts", keep, "--json", result, *resume],
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)
        findings = json.loads(result.read_text())["scenarios"][0]["findings"]
        if not findings:
            break
        finding = findings[0]
        if subprocess.run([unchanged, "run", finding["file"], "--quiet"], capture_output=True, check=False).returncode in (HELD, UNKNOWN):
            return f"{world}, plan {finding['plan']}: {finding['message']}"
        print(f"{finding['file']} fails without the bug too: {finding['message']}", file=sys.stderr)
        if finding["plan"] == 0:
            break
        resume = ["--resume", str(result.rename(result.with_suffix(".before")))]
    return None


def measure(bug: Path, build: Build, options: argparse.Namespace) -> bool | None:
    """Searches for one bug, prints its row, and returns whether it was found.

    Returns None if its patch no longer applies.
    """
    patch = (bug / "patch").resolve()
    files = changed_files(patch)
    with tempfile.TemporaryDirectory() as scratch:
        changed = with_patch(build, patch, Path(scratch))
        shares = dict.fromkeys(options.world or [], 1.0) or (choose_worlds(build, files, Path(scratch)) if changed else {})
        began, found = cpu_seconds(), None
        while changed and shares and not found:
            world = next(iter(shares))
            seconds = (began + options.seconds - cpu_seconds()) * shares[world] / sum(shares.values())
            found = search(changed, build.folder / "orrery", world, seconds, options.seed, build.folder / "blind" / bug.name)
            del shares[world]
    if cpu_seconds() - began > options.seconds:  # a plan that hangs runs beyond its share
        found = None
    outcome = found or ("not found" if changed else "the patch no longer applies")
    print(f"| `{bug.name}` | {Path(files[0]).parent} | {cpu_seconds() - began:.0f} s | {outcome} |", flush=True)
    return found is not None if changed else None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bugs", nargs="+", type=Path, help="samples, or single bugs")
    parser.add_argument("--seconds", type=float, default=60, help="of CPU time for each bug")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--world", action="append", help="instead of those that run its lines")
    options = parser.parse_args()
    build = Build((ROOT / os.environ.get("B", "build")).resolve())
    bugs = [patch.parent for path in options.bugs for patch in sorted(path.rglob("patch"))]
    results = {bug: result for bug in bugs if (result := measure(bug, build, options)) is not None}
    for folder in sorted({bug.parent for bug in results}):
        own = [result for bug, result in results.items() if bug.parent == folder]
        print(f"{folder.name}: found {sum(own)} of {len(own)}")
    return 0 if results else 2


if __name__ == "__main__":
    sys.exit(main())
