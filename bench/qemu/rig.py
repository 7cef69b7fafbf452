"""Measures migrations between real QEMUs in two network namespaces, on a link that tc shapes.

The setup is this:
 - The hosts are two network namespaces, joined by a veth pair, and use TCP with CUBIC.
 - `tbf` limits the source to 1514/1538 of the link's rate, which accounts for Ethernet's
   preamble and the gap between frames. No delay is added.
 - QEMU is version 7.2.22, with software emulation (TCG), auto-converge and otherwise default
   settings. It runs at real-time priority on two cores of an AMD EPYC, which also does other
   work.
 - The program guest.c fills its data pages, and then rewrites some of them every millisecond.
   A run is discarded if the guest misses 5% of these intervals.
 - Other traffic is `iperf3` from source to target. For loss and outages, nftables drops
   single frames as they arrive, in both directions.

The total time begins when the source enters the state `setup`, and the downtime begins with
the source's event `STOP`. Both end with the target's event `RESUME`. The bytes sent are
QEMU's counter `ram.transferred`.
"""

import json
import os
import socket
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from case import MIB, Case, Failed, Guest, Loss

SOURCE, TARGET = "10.0.0.1", "10.0.0.2"
FIRST_PORT, STREAM_PORT = 4444, 5201
PATIENCE_S = 300
# tc counts 1514 bytes of a full frame. On a cable it takes 1538, with preamble, FCS and gap.
FRAME_SHARE = 1514 / 1538
# A guest must get this share of its timer ticks, or it does not write at the intended rate.
TICKS_LEAST = 0.95
TRIES = 5


def enter_namespaces() -> None:
    """Starts this program again as the first process of new namespaces, so that nothing outlives it."""
    if os.getpid() == 1:
        return
    unshare = ["unshare", "--user", "--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc"]
    if subprocess.run([*unshare, "true"], check=False).returncode != 0:
        raise Failed("user namespaces are forbidden here; `orrery run --real` says how to allow them")
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    os.execvp(unshare[0], [*unshare, sys.executable, *sys.argv])


class Host:
    """Represents a host as a network namespace. Closing the ExitStack ends it and its processes."""

    def __init__(self, stack: ExitStack) -> None:
        self.stack = stack
        holder = self.keep(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], subprocess.PIPE)
        assert holder.stdout is not None
        if not holder.stdout.readline():
            raise Failed("unshare made no network namespace")
        self.pid = holder.pid
        self.enter = ["nsenter", "--net", f"--target={self.pid}"]

    def keep(self, command: list[str], output: int) -> "subprocess.Popen[bytes]":
        process = self.stack.enter_context(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output))
        self.stack.callback(process.kill)
        return process

    def start(self, *command: str) -> "subprocess.Popen[bytes]":
        return self.keep([*self.enter, *command], subprocess.DEVNULL)

    def run(self, command: str) -> None:
        if subprocess.run([*self.enter, *command.split()], check=False).returncode != 0:
            raise Failed(f"{command} failed")


class Qemu:
    """Runs one QEMU process, and gives access to its QMP monitor and its serial output."""

    def __init__(self, host: Host, guest: Guest, image: Path, base: Path, *more: str) -> None:
        self.console = base.with_suffix(".log")
        self.events: dict[str, float] = {}
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(base))
            listener.listen()
            listener.settimeout(PATIENCE_S)
            host.start(
                "qemu-system-x86_64", "-accel", "tcg", "-nodefaults", "-display", "none", "-no-reboot",
                "-m", f"{guest.memory_mib}M", "-kernel", str(image), "-append", guest.arguments,
                "-serial", f"file:{self.console}", "-qmp", f"unix:{base}", *more,
            )
            connection = host.stack.enter_context(listener.accept()[0])
        connection.settimeout(PATIENCE_S)
        self.monitor = host.stack.enter_context(connection.makefile("rw"))
        self.ask("qmp_capabilities")

    def read(self) -> dict[str, Any]:
        line = self.monitor.readline()
        message: dict[str, Any] = json.loads(line or '{"error": "it has ended"}')
        if "error" in message:
            raise Failed(f"QEMU: {message['error']}")
        if "event" in message:
            name = message.get("data", {}).get("status", message["event"])
            self.events[name] = message["timestamp"]["seconds"] + message["timestamp"]["microseconds"] / 1e6
        return message

    def ask(self, command: str, arguments: dict[str, Any] | None = None) -> Any:
        print(json.dumps({"execute": command, "arguments": arguments or {}}), file=self.monitor, flush=True)
        while "return" not in (message := self.read()):
            pass
        return message["return"]

    def time_of(self, event: str) -> float:
        """Waits for an event or a state of the migration, and returns its time in seconds."""
        while event not in self.events:
            if "failed" in self.events:
                raise Failed(f"the migration failed: {self.ask('query-migrate').get('error-desc')}")
            self.read()
        return self.events[event]

    def await_lines(self, more: int) -> None:
        """Waits until the guest has printed `more` further lines. It prints ten a second."""
        def count() -> int:
            return self.console.read_text().count("ticks")

        goal, limit = count() + more, time.monotonic() + PATIENCE_S
        while count() < goal:
            if time.monotonic() > limit:
                raise Failed(f"the guest does not run: {self.console.read_text()[-200:]}")
            time.sleep(0.01)


def connect(source: Host, target: Host, case: Case) -> None:
    source.run(f"ip link add name lan type veth peer name lan netns {target.pid}")
    for host, address in (source, SOURCE), (target, TARGET):
        host.run(f"ip address add {address}/24 dev lan noprefixroute")
        # Turn segmentation offload off for random loss, which would otherwise drop packets of up to
        # 64 KiB instead of single frames.
        host.run("ip link set lan up" + (" gso_max_segs 1" if case.loss and case.loss.share < 1 else ""))
        host.run("ip route add 10.0.0.0/24 dev lan congctl cubic")
    burst = max(int(case.link_bps / 8 / 500), 80 << 10)
    source.run(f"tc qdisc add dev lan root tbf rate {int(case.link_bps * FRAME_SHARE)} burst {burst} limit {MIB}")


def lose_frames(hosts: list[Host], loss: Loss) -> None:
    for host in hosts:
        host.run("nft add table inet faults ; "
                 "add chain inet faults arrivals { type filter hook prerouting priority 0 ; } ; "
                 f"add rule inet faults arrivals numgen random mod 100001 <= {round(loss.share * 100000)} drop")
    if loss.for_s is not None:
        time.sleep(loss.for_s)
        for host in hosts:
            host.run("nft delete table inet faults")


def start_streams(source: Host, target: Host, count: int) -> "subprocess.Popen[bytes]":
    target.start("iperf3", "--server", f"--bind={TARGET}", f"--port={STREAM_PORT}")
    time.sleep(0.5)
    client = source.start("iperf3", f"--client={TARGET}", f"--port={STREAM_PORT}", f"--parallel={count}",
                          f"--time={PATIENCE_S}", "--zerocopy")
    time.sleep(1)
    return client


def use_multifd(qemu: Qemu, channels: int) -> None:
    qemu.ask("migrate-set-capabilities", {"capabilities": [{"capability": "multifd", "state": True}]})
    qemu.ask("migrate-set-parameters", {"multifd-channels": channels})


def prepare(qemu: Qemu, case: Case) -> None:
    capabilities = [{"capability": name, "state": True} for name in ("events", "auto-converge")]
    qemu.ask("migrate-set-capabilities", {"capabilities": capabilities})
    qemu.ask("migrate-set-parameters", {"max-bandwidth": int(case.limit_bps / 8) or 1 << 40})
    for _ in range(TRIES):
        qemu.await_lines(1)
        began = time.monotonic()
        qemu.await_lines(10)
        if time.monotonic() - began < 1 / TICKS_LEAST:
            return
    raise Failed("the guest misses its ticks: this machine is too busy")


def measure(case: Case, image: Path) -> dict[str, float]:
    """Runs a case once. The downtime lasts from the source's STOP to the target's RESUME."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        source, target = Host(stack), Host(stack)
        connect(source, target, case)
        moves = []
        for i, guest in enumerate(case.guests):
            uri = f"tcp:{TARGET}:{FIRST_PORT + i}"
            moves.append((Qemu(source, guest, image, folder / f"source{i}"),
                          Qemu(target, guest, image, folder / f"target{i}", "-incoming", "defer"), uri))
        for leaves, arrives, uri in moves:
            if case.channels:
                use_multifd(leaves, case.channels)
                use_multifd(arrives, case.channels)
            arrives.ask("migrate-incoming", {"uri": uri})
            prepare(leaves, case)
        streams = start_streams(source, target, case.streams) if case.streams else None
        if case.loss and case.loss.after_s <= 0:
            lose_frames([source, target], case.loss)
        for leaves, _, uri in moves:
            leaves.ask("migrate", {"uri": uri})
        if case.loss and case.loss.after_s > 0:
            time.sleep(case.loss.after_s)
            lose_frames([source, target], case.loss)
        for leaves, arrives, _ in moves:
            leaves.time_of("completed")
            arrives.await_lines(2)
        if streams is not None and streams.poll() is not None:
            raise Failed("the other transfers ended before the migration")
        leaves, arrives, _ = moves[0]
        resumed = arrives.time_of("RESUME")
        return {
            "time": resumed - leaves.time_of("setup"),
            "sent": leaves.ask("query-migrate")["ram"]["transferred"] / MIB,
            "downtime": (resumed - leaves.time_of("STOP")) * 1000,
        }
