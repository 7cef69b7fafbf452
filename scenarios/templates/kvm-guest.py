"""The only process of the guest of kvm.yaml. It stores numbers on its disk, and checks its own memory.

It answers lines on TCP port 7000:

    add VALUE PAGES    Checks and rewrites so many pages, appends VALUE to the disk, and says OK once that is flushed.
    list               Checks all pages, and prints the values that the disk has.
    echo TEXT          Prints the text.

A stale page ends the program, and Linux then panics. It imports only modules that are built into Python.
"""
import _socket
import os
import select
import sys

PAGES = 4096
WORDS_PER_PAGE = 512
BLOCK_BYTES = 4096  # Linux writes whole pages of its cache.
SEARCH_BYTES = 64 * BLOCK_BYTES


class Memory:
    """Visits its pages in a circle. Each holds the number of visits that it has had."""

    def __init__(self) -> None:
        self.counters = memoryview(bytearray(PAGES * WORDS_PER_PAGE * 8)).cast("Q")[::WORDS_PER_PAGE]
        self.visits = 0

    def visit(self, count: int) -> None:
        for visit in range(self.visits, self.visits + count):
            lap, page = divmod(visit, PAGES)
            if self.counters[page] != lap:
                sys.exit(f"page {page} is stale: it holds {self.counters[page]} instead of {lap}")
            self.counters[page] = lap + 1
        self.visits += count


class Log:
    """Keeps each line in a block of its own on the raw disk, so that no later write repairs a lost one."""

    def __init__(self) -> None:
        self.disk = os.open("/dev/vda", os.O_RDWR | os.O_DSYNC)
        self.size = os.lseek(self.disk, 0, os.SEEK_END)
        self.end = 0
        self.read()

    def read(self) -> bytes:
        """Returns all lines, and moves the end behind the last. It skips holes, and stops SEARCH_BYTES after the end."""
        os.posix_fadvise(self.disk, 0, 0, os.POSIX_FADV_DONTNEED)
        lines, offset = b"", 0
        while offset < min(self.end + SEARCH_BYTES, self.size):
            line = os.pread(self.disk, BLOCK_BYTES, offset).partition(b"\0")[0]
            offset += BLOCK_BYTES
            if line:
                lines += line
                self.end = max(self.end, offset)
        return lines

    def append(self, value: bytes) -> bool:
        """Returns whether the value is stored."""
        if self.end == self.size:
            return False
        self.end += os.pwrite(self.disk, (value + b"\n").ljust(BLOCK_BYTES, b"\0"), self.end)
        return True


def answer(line: bytes, memory: Memory, log: Log) -> bytes:
    match line.split():
        case [b"add", value, pages]:
            memory.visit(int(pages))
            return b"OK\n" if log.append(value) else b"the log is full\n"
        case [b"list"]:
            memory.visit(PAGES)
            return log.read()
        case [b"echo", text]:
            return text + b"\n"
    return b"unknown request\n"


def main() -> None:
    memory, log = Memory(), Log()
    listener = _socket.socket()
    listener.setsockopt(_socket.IPPROTO_TCP, _socket.TCP_NODELAY, 1)
    listener.bind(("", 7000))
    listener.listen()

    unfinished: dict[int, bytes] = {}  # The beginning of each client's next line.
    while True:
        client = select.select([listener, *unfinished], [], [])[0][0]
        if client is listener:
            unfinished[listener._accept()[0]] = b""
            continue
        try:
            data = os.read(client, 4096)
            *lines, unfinished[client] = (unfinished[client] + data).split(b"\n")
            os.write(client, b"".join(answer(line, memory, log) for line in lines))
        except OSError:  # The client has gone, or the disk has failed.
            data = b""
        if not data:
            os.close(client)
            del unfinished[client]


main()
