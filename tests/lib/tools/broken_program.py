"""Runs test scripts with /bin/false as the program, and prints a FAIL line for each that the runner would count as passed.

usage: broken_program.py FOLDER SCRIPT...      FOLDER is new, and takes the made-up build and all temporary files
"""
import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

sys.path.insert(0, "scripts/runner")
from counts import count_script


def passes(script: str, environment: dict[str, str]) -> bool:
    """The script is ended at its first failure."""
    with subprocess.Popen([script], env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, errors="replace", start_new_session=True) as child:
        lines = []
        try:
            for line in child.stdout or ():
                lines.append(line)
                if count_script(lines, 0).failed:
                    return False
            return count_script(lines, child.wait()).passed > 0
        finally:
            with suppress(ProcessLookupError):
                os.killpg(child.pid, signal.SIGKILL)


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    folder = Path(sys.argv[1])
    (folder / "planted").mkdir(parents=True)
    # With make among them, no script replaces the program.
    for program in ("orrery", "orrery-viz", "planted/orrery", "make"):
        (folder / program).write_text("#!/bin/false\n")
        (folder / program).chmod(0o755)
    environment = {**os.environ, "B": str(folder), "TMPDIR": str(folder), "PATH": f"{folder}:{os.environ['PATH']}",
                   "ORRERY_IMAGES": str(folder / "images"), "ORRERY_OFFLINE": "1", "AWAIT_SECONDS": "0", "FAIL_FAST": "1"}
    environment.pop("ORRERY_TEST_LONG", None)

    passed = [script for script in sys.argv[2:] if passes(script, environment)]
    for script in passed:
        print(f"FAIL {script} passes with /bin/false as the program")
    return 1 if passed else 0


if __name__ == "__main__":
    sys.exit(main())
