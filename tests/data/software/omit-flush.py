"""Copies kvm.ko, and plants a bug in the copy: it does not flush the TLB after it has write-protected dirty pages.

usage: omit-flush.py MODULE COPY
"""

import struct
import sys
from pathlib import Path

FUNCTION = b"kvm_arch_flush_remote_tlbs_memslot\0"
SIGNATURE_MARK = b"~Module signature appended~\n"
SYMBOL_TABLE = 2
TRACE_CALL_BYTES = 5  # Each function begins with a call that the kernel patches.
RETURN = 0xC3


def find_function(module: bytes) -> int:
    """Returns the offset of FUNCTION in the ELF file."""
    (table,) = struct.unpack_from("<Q", module, 0x28)
    (count,) = struct.unpack_from("<H", module, 0x3C)
    sections = [struct.unpack_from("<4xI16xQQI", module, table + 64 * i) for i in range(count)]
    _, start, size, link = next(section for section in sections if section[0] == SYMBOL_TABLE)
    for name, section, value in struct.iter_unpack("<I2xHQ8x", module[start : start + size]):
        if module.startswith(FUNCTION, sections[link][1] + name):
            return int(sections[section][1] + value)
    sys.exit("the module does not have the function")


def main() -> None:
    module = Path(sys.argv[1]).read_bytes()
    copy = bytearray(module.removesuffix(SIGNATURE_MARK))
    copy[find_function(module) + TRACE_CALL_BYTES] = RETURN
    Path(sys.argv[2]).write_bytes(copy)


main()
