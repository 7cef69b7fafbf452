#!/usr/bin/python3
"""Paints the first screen of `orrery assess --html` with Chromium, for scripts/screenshots.sh.

usage: scripts/assessment-picture.py write|check OUT PROGRAM EXPORT... --html FILE      in the root of the tree

The picture's "Source" is a digest of the page's style and of the words that the screen has, so fonts and browsers do not
matter. `check` writes only that text, and needs no browser. FILE is not written.
"""
import hashlib
import json
import os
import subprocess
import sys
import tempfile
import zlib
from pathlib import Path
from typing import Any

SIZE = "1366,752"
HEADER_BYTES = 33  # The signature of a PNG and its first chunk.


def source_of(report: dict[str, Any]) -> bytes:
    findings = [[each["title"], each["before"], each["remedy"] and [each["remedy"]["sentence"], each["remedy"]["result_words"]]]
                for each in report["findings"]]
    questions = [[each["statement"], each["consequence"]] for each in report["questions"]]
    shown = json.dumps([report["headline"], report["basis"], report["answers"], report["layout"], findings, questions])
    digest = hashlib.sha256(shown.encode() + Path("web/assessment/assessment.css").read_bytes())
    return f"display {digest.hexdigest()[:16]} light.".encode()  # The stop keeps the chunk's checksum out of the last word.


def screenshot(page: Path) -> bytes:
    picture = page.with_suffix(".png")
    subprocess.run(["chromium", "--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--hide-scrollbars",
                    *(["--no-sandbox"] if os.geteuid() == 0 else []), f"--user-data-dir={page.parent}/profile", f"--window-size={SIZE}",
                    f"--screenshot={picture}", page.as_uri()], capture_output=True, check=True)
    return picture.read_bytes()


def with_source(picture: bytes, source: bytes) -> bytes:
    chunk = b"tEXtSource\0" + source
    return picture[:HEADER_BYTES] + (len(chunk) - 4).to_bytes(4) + chunk + zlib.crc32(chunk).to_bytes(4) + picture[HEADER_BYTES:]


def main() -> None:
    mode, out, program, *arguments = sys.argv[1:]
    with tempfile.TemporaryDirectory() as folder:
        page = Path(folder, "assessment.html")
        arguments[arguments.index("--html") + 1] = str(page)
        done = subprocess.run([program, "assess", *arguments, "--json=-"], capture_output=True, text=True, check=False)
        if done.returncode > 1:
            sys.exit(done.stderr)
        source = source_of(json.loads(done.stdout))
        Path(out).write_bytes(with_source(screenshot(page), source) if mode == "write" else source)


if __name__ == "__main__":
    main()
