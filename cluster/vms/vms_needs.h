/* cluster/vms/vms_needs.h - a VM starts only on a node that has its disks, CDs and devices.
 *
 * Before a boot or a restore, the VM's authority repeats this until it succeeds or has failed:
 *
 *     struct vms_lack lack = vms_check_needs(vm, began);
 *
 *  N1. The test is the same for all authorities and all kinds of storage (storage_starts.h).
 *  N2. A missing device or a dead local disk fails the start at once. Storage that does not answer
 *      fails it after a time-out.
 *  N3. A node leaves its own VM off after a failed start. For a cluster, see group_start.c.
 *  N4. The target of a migration refuses a VM whose disks, CDs or devices it lacks.
 *  N5. The HA manager of Proxmox VE places a VM without regard to processors, to the copies of a
 *      replication job, or to the fences on its LUNs. So the start of an HA resource tests those too.
 *
 * Under Proxmox VE the time-out is 10 s for a file server or an array that does not answer. For other
 * storage it is 30 s, or a second for each GiB of memory if that is longer, plus 5 s for each NIC. It
 * is the same for containers. Proxmox VE allows more with PCI devices or huge pages, and Orrery does
 * not.
 *
 * A dead local disk fails the start (N2) only under Proxmox VE, or with `starts-without-disk:
 * false`.
 *
 * A guest reads its first disk at the beginning and at the end of its `boot-time`, if that disk
 * is on shared storage, so a dead disk makes the boot hang. Proxmox VE does not count that as a
 * failed start.
 *
 * If the storage of a CD does not answer, each node of a failover cluster in turn tries to start
 * the VM for a minute.
 *
 * Source: vm_start in QemuServer.pm of qemu-server, which also runs on the target of a migration. */
#ifndef ORRERY_CLUSTER_VMS_VMS_NEEDS_H
#define ORRERY_CLUSTER_VMS_VMS_NEEDS_H

#include "cluster/storage/storage_kinds.h"
#include "cluster/vms/vms.h"

/* Where the image of a CD lies: on a share or a shared volume, or on a machine that only has to
 * answer at one of its addresses. */
struct vms_cd {
    const char *medium; /* NULL for a machine. */
    enum storage_kind kind;
    const uint32_t *addresses;
    uint32_t address_count;
};

struct vms_needs {
    const char *const *disks; /* The names of their volumes. */
    uint32_t disk_count;
    const struct vms_cd *cds;
    uint32_t cd_count;
    const bool *has_devices;   /* By the number of the host. NULL if the VM needs no device. */
    const bool *has_processor; /* Likewise. NULL if no start has to test the processor. */
    const bool *has_copy;      /* Likewise. NULL unless a job replicates the VM's disks. */
    uint32_t member_count;     /* A start waits for the fences of so many members (N5). */
    bool checks_local_disks;
    rt_time timeout_ns;        /* How long a start waits for storage that blocks. */
    rt_time server_timeout_ns; /* How long a start waits for a file server or an array. */
};

struct vms_lack {
    const char *why; /* A constant reason, or NULL if the node has all that the VM needs. */
    bool fails_start;
    bool is_cd; /* The node has all but a CD. */
};

/* Makes one attempt for a start that began at the time `began`. */
RT_BLOCKS struct vms_lack vms_check_needs(struct vms_vm *vm, rt_time began);
/* Repeats the attempts for a VM whose authority is the node. Returns NULL, or why the start has
 * failed or was aborted. */
RT_CHECKED RT_BLOCKS const char *vms_await_needs(struct vms_vm *vm);
/* Returns why the target of a migration lacks a CD or a device of the VM, or NULL. For the disks,
 * which may move with the VM, the target calls storage_reach. */
RT_CHECKED RT_BLOCKS const char *vms_check_arrival(struct vms_vm *vm, rt_time deadline);

#endif
