"""Sends the changed blocks of the guest db to datacenter-receiver.py, in cycles. Each host runs it, and the one with the guest sends.

A checkpoint of libvirt is a dirty bitmap of QEMU, which marks the blocks that were written since the checkpoint was made.
In a cycle, the receiver names the checkpoint that the replica has. An incremental backup copies the marked blocks into a local file, and
makes the next checkpoint at the same instant. The file is sent afterwards, because libvirt does not migrate a guest during a backup.
"""
import json
import os
import socket
import time
import uuid

import libvirt
import libvirt_qemu

GUEST, DISK = "db", "vda"
RECEIVER = ("standby", 7100)
EVERY_SECONDS = int(os.environ.get("EVERY_SECONDS", "5"))
TIMEOUT_SECONDS = 10
BACKUP_FILE = "/tmp/changes.qcow2"

# QEMU stores its bitmaps in the disk's file only when the guest stops or migrates, so a crash loses them. Then only a full copy is right.
AFTER_LOST_BITMAP = os.environ.get("AFTER_LOST_BITMAP", "copy-all")


def checkpoint_xml(name: str) -> str:
    return f"""<domaincheckpoint><name>{name}</name><creationTime>{int(time.time())}</creationTime>
        <disks><disk name="{DISK}" checkpoint="bitmap" bitmap="{name}"/></disks></domaincheckpoint>"""


def keep_only(guest: libvirt.virDomain, wanted: str) -> bool:
    """Deletes all checkpoints but the wanted one, and returns whether that one is usable."""
    disks = json.loads(libvirt_qemu.qemuMonitorCommand(guest, '{"execute": "query-block"}', 0))["return"]
    known = {checkpoint.getName(): checkpoint for checkpoint in guest.listAllCheckpoints()}
    is_usable = False
    for bitmap in disks[0]["inserted"].get("dirty-bitmaps", []):
        name = bitmap["name"]
        if name not in known:  # A bitmap moves with its guest, but libvirt's checkpoint does not.
            known[name] = guest.checkpointCreateXML(checkpoint_xml(name), libvirt.VIR_DOMAIN_CHECKPOINT_CREATE_REDEFINE)
        if name == wanted and not bitmap.get("inconsistent"):
            is_usable = True
        else:
            known[name].delete()
    return is_usable


def back_up(guest: libvirt.virDomain, since: str | None, name: str) -> None:
    """Writes the blocks that have changed since a checkpoint, or all blocks, to BACKUP_FILE. Makes the checkpoint `name`."""
    if os.path.exists(BACKUP_FILE):
        os.remove(BACKUP_FILE)
    incremental = f"<incremental>{since}</incremental>" if since else ""
    guest.backupBegin(f"""<domainbackup>{incremental}<disks><disk name="{DISK}" type="file">
        <driver type="qcow2"/><target file="{BACKUP_FILE}"/></disk></disks></domainbackup>""", checkpoint_xml(name))
    while guest.jobStats().get("operation") == libvirt.VIR_DOMAIN_JOB_OPERATION_BACKUP:
        time.sleep(0.05)
    job = guest.jobStats(libvirt.VIR_DOMAIN_JOB_STATS_COMPLETED)
    if job["type"] != libvirt.VIR_DOMAIN_JOB_COMPLETED or job.get("operation") != libvirt.VIR_DOMAIN_JOB_OPERATION_BACKUP:
        raise OSError(f"the backup did not complete: {job}")


def run_cycle(guest: libvirt.virDomain) -> None:
    with socket.create_connection(RECEIVER, TIMEOUT_SECONDS) as connection:
        since = connection.makefile().readline().strip()
        if not since:
            raise OSError("the receiver has refused the cycle")
        is_incremental = keep_only(guest, since)
        if not is_incremental and since != "none" and AFTER_LOST_BITMAP == "go-on":
            guest.checkpointCreateXML(checkpoint_xml(since))
            is_incremental = True

        name = str(uuid.uuid4())
        back_up(guest, since if is_incremental else None, name)
        with open(BACKUP_FILE, "rb") as backup:
            connection.sendall(f"{name} {'changes' if is_incremental else 'all'} {os.path.getsize(BACKUP_FILE)}\n".encode())
            connection.sendfile(backup)


def main() -> None:
    libvirt.registerErrorHandler(lambda *_: None, None)  # Otherwise, libvirt prints each error too.
    host = None
    while True:
        began = time.monotonic()
        try:
            host = host or libvirt.open("qemu:///system")
            for guest in host.listAllDomains(libvirt.VIR_CONNECT_LIST_DOMAINS_RUNNING):
                if guest.name() == GUEST and guest.jobInfo()[0] == libvirt.VIR_DOMAIN_JOB_NONE:
                    run_cycle(guest)
        except (OSError, libvirt.libvirtError) as error:
            print(f"the cycle has failed: {error}")
            host = None
        time.sleep(max(0, began + EVERY_SECONDS - time.monotonic()))


if __name__ == "__main__":
    main()
