"""A whole hypervisor on /dev/kvm, which migrates its guest and reports to Orrery. own-hypervisor.yaml runs it.

usage: own-hypervisor.py send HOST | receive

The guest runs in real mode. In each step it adds 1 to its register BX and to a counter in its memory, so the two must stay equal.
With FINAL_ROUND=false the source omits the pages that the guest wrote during the first round.
"""
import ctypes
import fcntl
import json
import mmap
import os
import socket
import struct
import subprocess
import sys

# The requests of ioctl, from <linux/kvm.h>.
CREATE_VM, CREATE_VCPU, RUN = 0xAE01, 0xAE41, 0xAE80
SET_MEMORY, GET_DIRTY_LOG, GET_REGISTERS, SET_REGISTERS = 0x4020AE46, 0x4010AE42, 0x8090AE81, 0x4090AE82
LOG_DIRTY_PAGES = 1
REGISTERS_BYTES, RBX_AT = 144, 8

PAGE_BYTES, PAGES, PORT = 4096, 16, 4444
LAST_PAGE = 0xFFFFF000  # A processor starts in this page, 16 bytes before its end.
COUNTER_AT = 0x1000
CODE = bytes.fromhex("43 ff060010 e610 ebf7")  # again: inc bx; inc word [0x1000]; out 0x10, al; jmp again
END_OF_PAGES = 255


def report(message: dict) -> None:
    subprocess.run(["orrery-report", json.dumps(message)], check=True)


class Guest:
    """A VM with one processor. KVM logs the writes to its memory."""

    def __init__(self) -> None:
        self.vm = fcntl.ioctl(os.open("/dev/kvm", os.O_RDWR), CREATE_VM, 0)
        self.memory = self.add_memory(0, 0, PAGES)
        self.rom = self.add_memory(1, LAST_PAGE, 1)
        self.rom[-16:] = CODE.ljust(16, b"\0")
        self.cpu = fcntl.ioctl(self.vm, CREATE_VCPU, 0)

    def add_memory(self, slot: int, address: int, pages: int) -> mmap.mmap:
        memory = mmap.mmap(-1, pages * PAGE_BYTES)
        start = ctypes.addressof(ctypes.c_char.from_buffer(memory))
        fcntl.ioctl(self.vm, SET_MEMORY, struct.pack("IIQQQ", slot, LOG_DIRTY_PAGES, address, len(memory), start))
        return memory

    def step(self) -> None:
        """Runs the guest up to its next OUT."""
        fcntl.ioctl(self.cpu, RUN, 0)

    def registers(self) -> bytes:
        return fcntl.ioctl(self.cpu, GET_REGISTERS, bytes(REGISTERS_BYTES))

    def take_dirty_pages(self) -> list[int]:
        bitmap = ctypes.c_uint64()
        fcntl.ioctl(self.vm, GET_DIRTY_LOG, struct.pack("IIQ", 0, 0, ctypes.addressof(bitmap)))
        return [page for page in range(PAGES) if bitmap.value >> page & 1]

    def is_intact(self) -> bool:
        return self.registers()[RBX_AT:RBX_AT + 2] == self.memory[COUNTER_AT:COUNTER_AT + 2]


def send_round(guest: Guest, peer: socket.socket, pages: list[int], is_running: bool) -> list[int]:
    """Sends pages, and returns those that are dirty afterwards."""
    for page in pages:
        peer.sendall(bytes([page]) + guest.memory[page * PAGE_BYTES:(page + 1) * PAGE_BYTES])
        if is_running:
            guest.step()

    dirty = guest.take_dirty_pages()
    report({"migration": "guest", "round": {"pages": len(pages), "bytes": len(pages) * PAGE_BYTES, "dirty-pages": len(dirty)}})
    return dirty


def send(destination: str) -> None:
    guest = Guest()
    report({"holds": "guest"})
    report({"migration": "guest", "to": destination, "memory": PAGES * PAGE_BYTES, "port": PORT})
    with socket.create_connection((destination, PORT)) as peer:
        report({"migration": "guest", "step": "pre-copy"})
        dirty = send_round(guest, peer, list(range(PAGES)), is_running=True)

        report({"releases": "guest"})
        report({"migration": "guest", "step": "stop-copy"})
        if json.loads(os.getenv("FINAL_ROUND", "true")):
            send_round(guest, peer, dirty, is_running=False)
        peer.sendall(bytes([END_OF_PAGES]) + guest.registers())
        report({"migration": "guest", "outcome": "succeeded" if peer.recv(1) else "in-doubt"})


def receive() -> None:
    guest = Guest()
    with socket.create_server(("", PORT)) as listener, listener.accept()[0] as peer, peer.makefile("rb") as stream:
        while (page := stream.read(1)[0]) != END_OF_PAGES:
            guest.memory[page * PAGE_BYTES:(page + 1) * PAGE_BYTES] = stream.read(PAGE_BYTES)
        fcntl.ioctl(guest.cpu, SET_REGISTERS, stream.read(REGISTERS_BYTES))

        report({"holds": "guest"})
        guest.step()
        report({"antithesis_assert": {"assert_type": "always", "message": "the guest's memory is intact", "condition": guest.is_intact()}})
        peer.sendall(b"!")


if sys.argv[1] == "send":
    send(sys.argv[2])
else:
    receive()
