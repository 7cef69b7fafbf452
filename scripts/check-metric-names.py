#!/usr/bin/env python3
"""Finds names and globs in the C code that should match a metric, and match none.

usage: scripts/check-metric-names.py [ROOT]

A string names metrics if the code gives it to something that is called `property` or `properties`:
a parameter, a member in a table, an array, a macro PROPERTIES_*, or a function's result. Each
alternative of an extended glob must match a metric of tests/language/metrics.tsv.
Prints FILE:LINE: what is wrong, and exits with 1 if there is anything.
"""
import fnmatch
import itertools
import re
import sys
from pathlib import Path
from typing import Iterator, NamedTuple

SCRIPTS = Path(__file__).resolve().parent
ROLES: dict[str, str] = dict(re.findall(r"^(\w+) +(\w+)$", (SCRIPTS / "folders.txt").read_text(), re.M))
METRICS = {line.split("\t")[1] for line in (SCRIPTS.parent / "tests/language/metrics.tsv").read_text().splitlines()[1:]}

HOLDER = r"propert(?:y|ies)"
# These files have holders of names that are called otherwise.
OTHER_HOLDERS = {
    "compare.c": "outcome_counts",
    "judge_error_bounds.c": "name",
    "observer.c": "metrics",
    "property_table.h": "name",
    "report_empty_reads.c": "figures",
    "uncovered.c": "substitute",
    "untested_limits.c": "counter",
    "values.h": "name",
}
# In these files a property is a setting of Windows.
NOT_CHECKED = ("language/hosts/versions.h", "report/caveats/report_versions.c")
UNIT_SUFFIX = re.compile(r"_(ns|bytes|bps|ppb)$")

STRING = r'"(?:[^"\\\n]|\\.)*"'
LITERAL = STRING + r"|'(?:[^'\\]|\\.)+'"
LITERAL_OR_COMMENT = re.compile(LITERAL + r"|/\*.*?\*/", re.S)
TOKEN = re.compile(LITERAL + r"|[(){}\[\],]")
GROUP = re.compile(r"([@?!])\(([^()]*)\)")


class Source(NamedTuple):
    name: str
    code: str  # The text without comments. It has the lines of the file.
    holder: str  # A regular expression for the holders of names in this file.


class Span(NamedTuple):
    start: int
    end: int


def read_source(root: Path, path: Path) -> Source:
    def blank(found: re.Match[str]) -> str:
        return "\n" * found[0].count("\n") if found[0].startswith("/*") else found[0]

    code = LITERAL_OR_COMMENT.sub(blank, path.read_text(encoding="utf-8"))
    other = OTHER_HOLDERS.get(path.name)
    return Source(str(path.relative_to(root)), code, f"(?:{HOLDER}|{other})" if other else HOLDER)


def elements(code: str, opening: int) -> list[Span]:
    """Returns the parts between the commas of the list whose bracket opens at this position."""
    spans: list[Span] = []
    depth, start = 0, opening + 1
    for token in TOKEN.finditer(code, opening):
        depth += (token[0] in "({[") - (token[0] in ")}]")
        if depth == 0 or (depth == 1 and token[0] == ","):
            spans.append(Span(start, token.start()))
            start = token.end()
        if depth == 0:
            break
    return spans


# ---- where names stand ----

def holding_parameters(source: Source) -> dict[str, int]:
    """Maps each function of the file that takes names to the position of that parameter."""
    positions: dict[str, int] = {}
    for found in re.finditer(rf"const char \*{source.holder}\s*[,)]", source.code):
        opening = source.code.rfind("(", 0, found.start())
        earlier = source.code[opening + 1:found.start()]
        function = re.search(r"\b\w+$", source.code[source.code.rfind("\n", 0, opening) + 1:max(opening, 0)])
        if function and not re.search(r"[);{]", earlier):
            positions[function[0]] = earlier.count(",")
    return positions


def holding_members(source: Source, body: str) -> list[int]:
    """Returns the positions of the members that hold names, in the body of a struct."""
    if not re.search(source.holder, body):
        return []
    members = re.split(r"[,;]", re.sub(r"\)\([^()]*\)", ")", body))
    return [i for i, member in enumerate(members) if re.search(rf"(char |^\s*)\*{source.holder}$", member)]


def holding_structs(source: Source) -> dict[str, list[int]]:
    return {name: positions for name, body in re.findall(r"struct (\w+) \{([^{}]*)\}", source.code)
            if (positions := holding_members(source, body))}


def arguments(source: Source, functions: dict[str, int]) -> Iterator[Span]:
    for function, position in functions.items():
        for call in re.finditer(rf"{function}(?<!\w{function})\)?\(", source.code):
            yield from elements(source.code, call.end() - 1)[position:position + 1]


def cells(source: Source, structs: dict[str, list[int]]) -> Iterator[Span]:
    for table in re.finditer(r"struct (\w+)? ?(?:\{([^{}]*)\})? \w+\[\w*\] = \{", source.code):
        positions = holding_members(source, table[2]) if table[2] else structs.get(table[1], [])
        for row in elements(source.code, table.end() - 1) if positions else []:
            opening = source.code.find("{", *row)
            members = elements(source.code, opening) if opening >= 0 else []
            if members and not source.code[slice(*members[0])].lstrip().startswith("."):
                yield from (members[i] for i in positions if i < len(members))


def other_places(source: Source) -> Iterator[Span]:
    for array in re.finditer(rf"\*const (?:\w+_)?{source.holder}\[\w*\] = \{{", source.code):
        yield from elements(source.code, array.end() - 1)
    for pattern in (rf"\.{HOLDER} = ((?:{STRING}\s*)+)",
                    rf"strcmp\((?:property|property->name), ({STRING})",
                    r"#define PROPERTIES_\w+((?:.*\\\n)*.*)",
                    r"(?s)const char \*properties_of\w*\([^()]*\)\n(\{.*?\n\})"):
        for found in re.finditer(pattern, source.code):
            yield Span(*found.span(1))


def globs_in(source: Source, span: Span) -> Iterator[str]:
    """Yields the strings of an expression, with the file's macros expanded and neighbours joined."""
    def expand(found: re.Match[str]) -> str:
        macro = re.search(rf"#define {found[1]} ((?:.*\\\n)*.*)", source.code) if found[1] else None
        return macro[1] if macro else found[0]

    text = re.sub(STRING + r"|\b([A-Z][A-Z_]+)\b", expand, source.code[slice(*span)])
    for run in re.findall(rf"(?:{STRING}[\s\\]*)+", text):
        yield "".join(piece[1:-1] for piece in re.findall(STRING, run))


# ---- whether they match ----

def expansions(glob: str) -> Iterator[tuple[str, frozenset[str]]]:
    """Yields each plain glob that an extended one stands for, with the alternatives that it took.

    A negation counts like a choice, because what it excludes should exist too.
    """
    group = GROUP.search(glob)
    if group is None:
        yield glob, frozenset()
        return
    for choice in group[2].split("|") + ([""] if group[1] == "?" else []):
        for plain, taken in expansions(glob[:group.start()] + choice + glob[group.end():]):
            yield plain, taken | {choice}


def dead_parts(glob: str) -> list[str]:
    """Returns the alternatives that take part in no match, or the glob itself if it has none."""
    every: set[str] = set()
    live: set[str] = set()
    for plain, taken in expansions(UNIT_SUFFIX.sub("", glob)):
        every |= taken or {glob}
        if fnmatch.filter(METRICS, plain):
            live |= taken or {glob}
    return sorted(part for part in every - live if part and "(" not in part)


def main() -> int:
    root = Path(sys.argv[1]) if len(sys.argv) > 1 else SCRIPTS.parent
    paths = sorted(path for folder, role in ROLES.items() if role in ("program", "layer")
                   for path in (root / folder).rglob("*.[ch]"))
    sources = [source for path in paths if (source := read_source(root, path)).name not in NOT_CHECKED]
    headers = [source for source in sources if source.name.endswith(".h")]
    functions = {name: at for header in headers for name, at in holding_parameters(header).items()}
    structs = {name: at for header in headers for name, at in holding_structs(header).items()}

    breaches: set[tuple[str, int, str]] = set()
    for source in sources:
        for span in itertools.chain(arguments(source, functions | holding_parameters(source)),
                                    cells(source, structs | holding_structs(source)), other_places(source)):
            for glob in globs_in(source, span):
                line = source.code.count("\n", 0, span.end) + 1
                breaches |= {(source.name, line, part) for part in dead_parts(glob)}
    for name, line, part in sorted(breaches):
        print(f"{name}:{line}: `{part}` matches no metric")
    return 1 if breaches else 0


if __name__ == "__main__":
    sys.exit(main())
