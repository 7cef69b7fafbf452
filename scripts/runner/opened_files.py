"""Tells which files of the tree were opened, so that the declared inputs of a step can be checked.

It uses inotify(7), because tests that use strace, gdb or LeakSanitizer cannot be traced.
inotify does not say who opened a file, so only one step may run at a time.
"""
import ctypes
import os
import struct

from table import UsageError

IN_OPEN = 0x20
IN_Q_OVERFLOW = 0x4000
EVENT = struct.Struct("iIII")


class OpenedFiles:
    def __init__(self, files: list[str]) -> None:
        libc = ctypes.CDLL(None, use_errno=True)
        self.files = set(files)
        self.opened: set[str] = set()
        self.descriptor = libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC)
        self.folders: dict[int, str] = {}
        for folder in {os.path.dirname(file) for file in files if os.path.exists(file)}:
            watch = libc.inotify_add_watch(self.descriptor, os.fsencode(folder or "."), IN_OPEN)
            if watch < 0:
                raise UsageError(f"cannot watch the folder '{folder}': {os.strerror(ctypes.get_errno())}")
            self.folders[watch] = folder

    def collect(self) -> None:
        """Empties the kernel's queue. If that has overflowed, every file counts as opened."""
        while True:
            try:
                events, at = os.read(self.descriptor, 1 << 16), 0
            except BlockingIOError:
                return
            while at < len(events):
                watch, mask, _, length = EVENT.unpack_from(events, at)
                at += EVENT.size + length
                if mask & IN_Q_OVERFLOW:
                    self.opened |= self.files
                else:
                    self.opened.add(os.path.join(self.folders[watch], os.fsdecode(events[at - length:at].rstrip(b"\0"))))

    def take(self) -> list[str]:
        """Returns the files that were opened since the last call."""
        self.collect()
        opened, self.opened = self.opened, set()
        return sorted(opened & self.files)
