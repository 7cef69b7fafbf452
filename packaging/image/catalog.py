"""Lists the assertions of the Python and Java programs in an image's /opt/antithesis/catalog.

usage: catalog.py ROOT OUT

The SDKs of Antithesis for these languages report an assertion only when it is reached, so a run
learns of the others from this list. It has the calls whose message is a literal. Nothing of the
image is executed, and its links are resolved within ROOT. If there are assertions, OUT gets:

    declarations.jsonl              all of them, as messages for the channel
    python/assertion_catalog.json   those of Python, as its SDK reads $ANTITHESIS_ASSERTION_CATALOG
"""

from __future__ import annotations

import ast
import io
import json
import os
import re
import struct
import sys
import warnings
import zipfile
from typing import Any, Iterator, NamedTuple

FOLDER = "/opt/antithesis/catalog"
LINKS_MAX = 40
MEMBER_BYTES_MAX = 1 << 29
NESTING_MAX = 2
JAVA_CLASS = "com/antithesis/sdk/Assert"
COMPARISON = re.compile(r"(always|sometimes)_(greater|less)_than(_or_equal_to)?")
# For each function: its display type, and the position of its message.
FUNCTIONS = {
    "always": ("Always", 1),
    "always_some": ("Always", 1),
    "always_or_unreachable": ("AlwaysOrUnreachable", 1),
    "sometimes": ("Sometimes", 1),
    "sometimes_all": ("Sometimes", 1),
    "reachable": ("Reachable", 0),
    "unreachable": ("Unreachable", 0),
}


class Assertion(NamedTuple):
    display_type: str
    message: str
    file: str
    line: int


def function_named(name: str) -> tuple[str, int] | None:
    """Returns the display type and the position of the message, if `name` makes an assertion."""
    match = COMPARISON.fullmatch(name)
    return (match[1].capitalize(), 2) if match else FUNCTIONS.get(name)


# ---- Python ----


def python_assertions(source: bytes, file: str) -> Iterator[Assertion]:
    if b"assertions" not in source or b"antithesis" not in source:
        return
    nodes = list(ast.walk(ast.parse(source)))
    modules, functions, has_star = {"assertions"}, {}, False
    for node in nodes:
        if not isinstance(node, (ast.Import, ast.ImportFrom)):
            continue
        for alias in node.names:
            if alias.name.split(".")[-1] == "assertions":
                modules.add(alias.asname or "assertions")
            elif (getattr(node, "module", "") or "").split(".")[-1] == "assertions":
                functions[alias.asname or alias.name] = alias.name
                has_star |= alias.name == "*"
    for call in sorted((n for n in nodes if isinstance(n, ast.Call)), key=lambda n: n.lineno):
        name = ""
        if isinstance(call.func, ast.Name):
            name = functions.get(call.func.id, call.func.id if has_star else "")
        elif isinstance(call.func, ast.Attribute):
            owner = call.func.value
            if getattr(owner, "id", getattr(owner, "attr", "")) in modules:
                name = call.func.attr
        function = function_named(name)
        if function is None:
            continue
        by_keyword = [each.value for each in call.keywords if each.arg == "message"]
        for message in by_keyword or call.args[function[1] : function[1] + 1]:
            if isinstance(message, ast.Constant) and isinstance(message.value, str):
                yield Assertion(function[0], message.value, file, call.lineno)


# ---- Java: The Java Virtual Machine Specification, chapters 4 and 6 ----

# The size of each kind of constant but Utf8, by its tag.
CONSTANT_BYTES = {5: 8, 6: 8, 15: 3}
CONSTANT_BYTES.update(dict.fromkeys((7, 8, 16, 19, 20), 2))
CONSTANT_BYTES.update(dict.fromkeys((3, 4, 9, 10, 11, 12, 17, 18), 4))
UTF8, STRING = 1, 8
LDC, LDC_W, IINC, GOTO, TABLESWITCH, LOOKUPSWITCH = 18, 19, 132, 167, 170, 171
GETSTATIC, PUTSTATIC, GETFIELD, PUTFIELD, INVOKESTATIC, INVOKEDYNAMIC = 178, 179, 180, 181, 184, 186
WIDE, MULTIANEWARRAY = 196, 197
CONDITIONAL_JUMPS = {*range(153, 167), 198, 199}
# By how many slots each opcode changes the stack, unless its operands decide that.
STACK_CHANGES = (
    [0, *[1] * 8, 2, 2, 1, 1, 1, 2, 2, 1, 1, 1, 1, 2]  # constants
    + [1, 2, 1, 2, 1, *([1] * 4 + [2] * 4) * 2, 1, 1, 1, 1]  # loads
    + [-1, 0, -1, 0, -1, -1, -1, -1]  # loads from arrays
    + [-1, -2, -1, -2, -1, *([-1] * 4 + [-2] * 4) * 2, -1, -1, -1, -1]  # stores
    + [-3, -4, -3, -4, -3, -3, -3, -3]  # stores to arrays
    + [-1, -2, 1, 1, 1, 2, 2, 2, 0]  # pop, dup and swap
    + [*[-1, -2] * 10, *[0] * 4, *[-1] * 6, *[-1, -2] * 3, 0]  # arithmetic
    + [1, 0, 1, -1, -1, 0, 0, 1, 1, -1, 0, -1, 0, 0, 0]  # conversions
    + [-3, -1, -1, -3, -3, *[-1] * 6, *[-2] * 8]  # comparisons
    + [0, 1, 0, -1, -1, -1, -2, -1, -2, -1, 0]  # jumps and returns
    + [*[0] * 9, 1, 0, 0, 0, -1, 0, 0, -1, -1, 0, 0, -1, -1, 0, 1]  # objects, and wide forms
)
OPERAND_BYTES = {
    **dict.fromkeys((16, LDC, *range(21, 26), *range(54, 59), 169, 188), 1),
    **dict.fromkeys((17, LDC_W, 20, IINC, *range(153, 169), *range(178, 185)), 2),
    **dict.fromkeys((187, 189, 192, 193, 198, 199), 2),
    **dict.fromkeys((185, INVOKEDYNAMIC, 200, 201), 4),
    MULTIANEWARRAY: 3,
}


def u2(data: bytes, at: int) -> int:
    return int(struct.unpack_from(">H", data, at)[0])


def slots_of(descriptors: str) -> int:
    types = re.findall(r"\[*(?:L[^;]*;|[^V])", descriptors)
    return sum(2 if each in ("J", "D") else 1 for each in types)


class ClassFile:
    def __init__(self, data: bytes) -> None:
        self.data, self.at = data, 10
        self.pool: list[tuple[int, bytes]] = [(0, b"")]
        while len(self.pool) < u2(data, 8):
            tag = self.take(1)[0]
            value = self.take(u2(self.take(2), 0) if tag == UTF8 else CONSTANT_BYTES[tag])
            self.pool += [(tag, value)] * (2 if CONSTANT_BYTES.get(tag) == 8 else 1)

    def take(self, count: int) -> bytes:
        self.at += count
        return self.data[self.at - count : self.at]

    def text(self, index: int) -> str:
        """Returns a Utf8 constant, or the one that this constant refers to."""
        tag, value = self.pool[index]
        value = value if tag == UTF8 else self.pool[u2(value, 0)][1]
        halves = value.replace(b"\xc0\x80", b"\0").decode("utf-8", "surrogatepass")
        return halves.encode("utf-16", "surrogatepass").decode("utf-16", "replace")

    def name_and_type(self, index: int) -> tuple[str, str]:
        pair = self.pool[u2(self.pool[index][1], 2)][1]
        return self.text(u2(pair, 0)), self.text(u2(pair, 2))

    def codes(self) -> Iterator[bytes]:
        """Yields the instructions of each method."""
        self.take(6)
        self.take(2 * u2(self.take(2), 0))
        for _fields_and_methods in range(2):
            for _member in range(u2(self.take(2), 0)):
                for _attribute in range(u2(self.take(8), 6)):
                    name, length = struct.unpack(">HI", self.take(6))
                    body = self.take(length)
                    if self.text(name) == "Code":
                        yield body[8 : 8 + struct.unpack_from(">I", body, 4)[0]]

    def stack_change(self, code: bytes, at: int) -> int:
        opcode = code[at]
        if GETSTATIC <= opcode <= PUTFIELD:
            slots = slots_of(self.name_and_type(u2(code, at + 1))[1])
            return (-slots if opcode in (PUTSTATIC, PUTFIELD) else slots) - (opcode >= GETFIELD)
        if PUTFIELD < opcode <= INVOKEDYNAMIC:
            arguments, result = self.name_and_type(u2(code, at + 1))[1][1:].split(")")
            has_receiver = opcode not in (INVOKESTATIC, INVOKEDYNAMIC)
            return slots_of(result) - slots_of(arguments) - has_receiver
        if opcode == MULTIANEWARRAY:
            return 1 - code[at + 3]
        return STACK_CHANGES[code[at + 1] if opcode == WIDE else opcode]

    def literal(self, code: bytes, at: int) -> str | None:
        """Returns the string that an instruction loads, if it does."""
        if code[at] not in (LDC, LDC_W):
            return None
        index = code[at + 1] if code[at] == LDC else u2(code, at + 1)
        return self.text(index) if self.pool[index][0] == STRING else None


def next_instruction(code: bytes, at: int) -> int:
    if code[at] == WIDE:
        return at + (6 if code[at + 1] == IINC else 4)
    if code[at] not in (TABLESWITCH, LOOKUPSWITCH):
        return at + 1 + OPERAND_BYTES.get(code[at], 0)
    table = (at + 4) & ~3
    first, second = struct.unpack_from(">ii", code + bytes(4), table + 4)
    size = 12 + 4 * (second - first + 1) if code[at] == TABLESWITCH else 8 + 8 * first
    return table + max(int(size), 8)


def method_assertions(owner: ClassFile, code: bytes, file: str) -> Iterator[Assertion]:
    """Follows the depth of the stack. A message is the argument below the details."""
    at = depth = 0
    depths_at_targets: dict[int, int] = {}
    literals: dict[int, str | None] = {}
    while at < len(code):
        depth = depths_at_targets.get(at, depth)
        index = u2(code, at + 1) if code[at] == INVOKESTATIC else 0
        if index and owner.text(u2(owner.pool[index][1], 0)) == JAVA_CLASS:
            name = re.sub("([A-Z])", r"_\1", owner.name_and_type(index)[0]).lower()
            function, message = function_named(name), literals.get(depth - 1)
            if function is not None and message is not None:
                yield Assertion(function[0], message, file, 0)
        depth += owner.stack_change(code, at)
        if code[at] in CONDITIONAL_JUMPS or code[at] == GOTO:
            depths_at_targets[at + struct.unpack_from(">h", code, at + 1)[0]] = depth
        else:
            literals[depth] = owner.literal(code, at)
        at = next_instruction(code, at)


def class_assertions(data: bytes, file: str) -> Iterator[Assertion]:
    if JAVA_CLASS.encode() in data:
        owner = ClassFile(data)
        for code in owner.codes():
            yield from method_assertions(owner, code, file)


# ---- files ----


def is_java(name: str) -> bool:
    return name.endswith((".class", ".jar", ".war", ".ear"))


def file_assertions(data: bytes, file: str, nesting: int) -> Iterator[Assertion]:
    try:
        if file.endswith(".py"):
            yield from python_assertions(data, file)
        elif file.endswith(".class"):
            yield from class_assertions(data, file)
        elif nesting <= NESTING_MAX:
            archive = zipfile.ZipFile(io.BytesIO(data))
            for each in archive.infolist():
                if is_java(each.filename) and each.file_size <= MEMBER_BYTES_MAX:
                    name = f"{file}/{each.filename}"
                    yield from file_assertions(archive.read(each), name, nesting + 1)
    except Exception as error:  # Damaged files raise errors of many kinds.
        place = ascii(f"{FOLDER}/{file}")
        kind = type(error).__name__
        print(f"  warning: cannot read the assertions of {place}: {kind}", file=sys.stderr)


def resolve(root: str, path: str) -> str:
    """Returns a path of the image without links, as the guest would resolve it, or ""."""
    done: list[str] = []
    left, links = path.split("/"), 0
    while left and links <= LINKS_MAX:
        name = left.pop(0)
        if name == "..":
            done = done[:-1]
        elif name not in ("", ".") and os.path.islink(os.path.join(root, *done, name)):
            target = os.readlink(os.path.join(root, *done, name))
            done = [] if target.startswith("/") else done
            left, links = target.split("/") + left, links + 1
        elif name not in ("", "."):
            done.append(name)
    return "" if links > LINKS_MAX else "/" + "/".join(done)


def scan(root: str, path: str, shown: str) -> Iterator[Assertion]:
    """Yields the assertions below a path. Only links directly in the catalog are followed."""
    real = root + path
    if not path or os.path.islink(real):
        return
    if os.path.isdir(real):
        for name in sorted(os.listdir(real)):
            if not name.startswith((".", "__pycache__")):
                below = f"{path}/{name}" if shown else resolve(root, f"{path}/{name}")
                yield from scan(root, below, os.path.join(shown, name))
    elif os.path.isfile(real) and (path.endswith(".py") or is_java(path)):
        with open(real, "rb") as file:
            name = os.path.join(os.path.dirname(shown), os.path.basename(path))
            yield from file_assertions(file.read(), name, 0)


def entry_of(assertion: Assertion, location_key: str) -> dict[str, Any]:
    kind = assertion.display_type
    is_reachability = kind in ("Reachable", "Unreachable")
    place = {"file": assertion.file, "begin_line": assertion.line, "begin_column": 0}
    return {
        "assert_type": "reachability" if is_reachability else kind.split("Or")[0].lower(),
        "display_type": kind,
        "id": assertion.message,
        "message": assertion.message,
        "hit": False,
        "must_hit": not kind.endswith("Unreachable"),
        "condition": False,
        "details": {},
        location_key: {**place, "class": "", "function": ""},
    }


def write_lines(path: str, entries: list[dict[str, Any]]) -> None:
    if entries:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="ascii") as file:
            file.writelines(json.dumps(each) + "\n" for each in entries)


def main(root: str, out: str) -> None:
    warnings.simplefilter("ignore")  # The parser warns about the style of the sources.
    found = [each for each in scan(root, resolve(root, FOLDER), "") if each.message]
    messages = [{"antithesis_assert": entry_of(each, "location")} for each in found]
    write_lines(f"{out}/declarations.jsonl", messages)
    of_python = [entry_of(each, "location_info") for each in found if each.file.endswith(".py")]
    write_lines(f"{out}/python/assertion_catalog.json", of_python)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2])
