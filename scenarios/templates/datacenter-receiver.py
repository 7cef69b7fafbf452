"""Keeps the replica of the guest db, which datacenter-sender.py sends in cycles.

    serve        Receives the cycles. After each, it reads the replica and tells Orrery which values the replica has.
    fail-over    Starts the guest from the replica. No cycle is accepted afterwards.

A cycle is stored whole before it changes the replica. So a cycle that the line has cut off does no harm, and a cycle that
a power cut has interrupted is applied again.
"""
import contextlib
import fcntl
import glob
import json
import os
import socket
import subprocess
import sys
from collections.abc import Iterator

FOLDER = "/srv/replica"
DISK, CHECKPOINT, FAILED_OVER = "db.raw", "checkpoint", "failed-over"
PORT = 7100
TIMEOUT_SECONDS = 10
BLOCK_BYTES = 4096


def sync(path: str) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def rename_durably(old: str, new: str) -> None:
    sync(old)
    os.rename(old, new)
    sync(".")


@contextlib.contextmanager
def locked() -> Iterator[None]:
    with open("lock", "w", encoding="utf-8") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def read_values() -> Iterator[int]:
    """Yields the number with which kvm-guest.py has begun each block of its disk, or -1 if the block is damaged."""
    with open(DISK, "rb", buffering=0) as disk:
        offset = 0
        while True:
            try:
                offset = disk.seek(offset, os.SEEK_DATA)
            except OSError:  # Only a hole follows.
                return
            if line := disk.read(BLOCK_BYTES).partition(b"\0")[0]:
                yield int(line) if line.strip().isdigit() else -1
            offset += BLOCK_BYTES


def report_replica(sent_bytes: int) -> None:
    ranges: list[list[int]] = []
    for value in read_values():
        if ranges and ranges[-1][1] == value - 1:
            ranges[-1][1] = value
        else:
            ranges.append([value, value])
    subprocess.run(["orrery-report", json.dumps({"replica": "db", "values": ranges, "bytes": sent_bytes})], check=True)


def apply_stored_cycle() -> None:
    """Applies the file cycle.CHECKPOINT.KIND, if there is one, and reports the replica."""
    for cycle in glob.glob("cycle.*"):
        _, checkpoint, kind = cycle.split(".")
        if kind == "all":
            subprocess.run(["qemu-img", "convert", "-f", "qcow2", "-O", "raw", cycle, "new.raw"], check=True)
            rename_durably("new.raw", DISK)
        else:
            options = f"driver=qcow2,file.filename={cycle},backing.driver=raw,backing.file.filename={DISK}"
            subprocess.run(["qemu-img", "commit", "-q", "-d", "--image-opts", options], check=True)
            sync(DISK)
        with open("new-checkpoint", "w", encoding="utf-8") as file:
            print(checkpoint, file=file)
        rename_durably("new-checkpoint", CHECKPOINT)
        report_replica(os.path.getsize(cycle))
        print(f"applied {kind}")
        os.remove(cycle)
        sync(".")


def receive_cycle(connection: socket.socket) -> None:
    with locked():
        if os.path.exists(FAILED_OVER):
            return
        apply_stored_cycle()
    if os.path.exists(CHECKPOINT):
        with open(CHECKPOINT, "rb") as file:
            connection.sendall(file.read())
    else:
        connection.sendall(b"none\n")

    stream = connection.makefile("rb")
    header = stream.readline().decode().split()
    if len(header) != 3:
        raise OSError("the sender has given up")
    checkpoint, kind, size = header
    with open("incoming", "wb") as file:
        while data := stream.read(2**16):
            file.write(data)
        if file.tell() != int(size):
            raise OSError(f"only {file.tell()} of {size} bytes have arrived")

    with locked():
        if not os.path.exists(FAILED_OVER):
            rename_durably("incoming", f"cycle.{checkpoint}.{kind}")
            apply_stored_cycle()


def serve() -> None:
    listener = socket.create_server(("", PORT))
    while True:
        with listener.accept()[0] as connection:
            connection.settimeout(TIMEOUT_SECONDS)
            try:
                receive_cycle(connection)
            except (OSError, subprocess.CalledProcessError) as error:
                print(f"the cycle has failed: {error}")


def fail_over() -> None:
    with locked():
        apply_stored_cycle()
        with open("flag", "w", encoding="utf-8"):
            rename_durably("flag", FAILED_OVER)
    subprocess.run(["virsh", "-q", "create", "/srv/guest/replica.xml"], check=True)


if __name__ == "__main__":
    os.chdir(FOLDER)
    {"serve": serve, "fail-over": fail_over}[sys.argv[1]]()
