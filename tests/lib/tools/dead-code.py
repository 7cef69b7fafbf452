#!/usr/bin/env python3
"""Names the functions that nothing calls, and the invariant checks that only tests call.

usage: dead-code.py      in the root of the tree

The compiler finds unused static functions; this finds the others, by their names. Exits with 1 if
it has found one.
"""

import re
import sys
from collections import Counter
from pathlib import Path

NOT_CODE = re.compile(r"""/\*.*?\*/|//[^\n]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'""", re.DOTALL)
# A declaration or definition begins in the first column, and its name is the first before a "(".
HEAD = re.compile(r"^(?:[A-Za-z_][\w *]*[ *])?([a-z_][a-z_0-9]*)\((?!\*|\()", re.MULTILINE)
PASTED = re.compile(r"\b(\w+_)##")  # how the names begin that a macro puts together
WORD = re.compile(r"\w+")
# Users, the C library, assembler code or a page call these.
CALLED_FROM_OUTSIDE = re.compile(r"rt/(rt|rt_types|service|wire_bytes)\.h|guests/.*|scenarios/.*|bench/.*|docs/.*|web/.*\.c")


def findings(files: list[str]) -> list[str]:
    declared: dict[str, str] = {}
    uses: Counter[str] = Counter()
    product_uses: Counter[str] = Counter()
    pasted: set[str] = set()
    for file in files:
        code = NOT_CODE.sub(" ", Path(file).read_text(encoding="utf-8"))
        heads = HEAD.findall(code)
        words = Counter(WORD.findall(code)) - Counter(heads)
        uses.update(words)
        if not file.startswith("tests/"):
            product_uses.update(words)
            pasted.update(PASTED.findall(code))
            if not CALLED_FROM_OUTSIDE.fullmatch(file):
                declared.update(dict.fromkeys(heads, file))
    found = []
    for name, file in declared.items():
        if name in ("main", "static_assert") or name.startswith(tuple(pasted)):
            continue
        if uses[name] == 0:
            found.append(f"{file}: nothing calls {name}")
        elif name.endswith("_check") and product_uses[name] == 0:
            found.append(f"{file}: only tests call {name}")
    return found


if __name__ == "__main__":
    lines = findings(sorted(str(path) for path in Path().glob("*/**/*.[ch]") if path.parts[0] != "build"))
    print(*lines, sep="\n", end="\n" if lines else "")
    sys.exit(1 if lines else 0)
