"""Checks the JSON reports in the given folders against their schema. Each file is one case."""
import subprocess
import sys
from pathlib import Path


def main() -> int:
    files = [file for folder in sys.argv[1:] for file in sorted(Path(folder).glob("*.json"))]
    breaches: list[str] = []
    if files:
        done = subprocess.run([sys.executable, "tests/lib/tools/check-schema.py", "docs/report.schema.json", *files],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        breaches = done.stdout.splitlines() or ([f"exit status {done.returncode}"] if done.returncode else [])
    for breach in breaches:
        print(f"FAIL {breach}")
    print(f"{0 if breaches else len(files)} passed, {len(breaches)} failed")
    return 1 if breaches else 0


if __name__ == "__main__":
    sys.exit(main())
