"""Makes packages of `prepare.packages` known to this host's apt, just before a step installs them.

usage: offer_packages.py WORD...     Words that name no such package are ignored.

Debian's own lists would take a guest too long to read. So apt gets a small repository, which stand_in.py serves.
"""

from __future__ import annotations

import os
import sys

from orrery_questions import ask

INDEX = "/var/lib/orrery-prepare/Packages"
FETCHED_INDEX = "/var/lib/apt/lists/packages.orrery.invalid_._Packages"
SOURCE = "/etc/apt/sources.list.d/orrery-prepare.list"


def write(path: str, content: bytes) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "wb") as file:
        file.write(content)


def main(words: list[str]) -> None:
    index = b"".join(ask(f"index {word}") or b"" for word in words)
    if not index:
        return

    if os.path.exists(INDEX):
        with open(INDEX, "rb") as file:
            index += file.read()
    index = b"".join(sorted({each + b"\n\n" for each in index.split(b"\n\n") if each}))
    write(INDEX, index)
    write(FETCHED_INDEX, index)
    write(SOURCE, b"deb [trusted=yes] http://packages.orrery.invalid/ ./\n")


if __name__ == "__main__":
    main(sys.argv[1:])
