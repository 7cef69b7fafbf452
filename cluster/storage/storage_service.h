/* cluster/storage/storage_service.h - carries out what the guests of a node ask of their disks.
 *
 *     rt_vm_disk_next ──► a worker ──► volume ─┬─ a disk of the node                     ──► rt_vm_disk_done
 *                                              └─ an extent of a LUN, behind iSCSI paths, that this node owns
 *
 * A VM's configuration names the volumes that its disks lie on; the service's settings say what they are. A disk or LUN is opened when something is
 * first asked of it, and stays open; all volumes on a LUN share its sessions.
 *
 *  P1. Each disk and LUN has at most `workers_max` requests under way. Further ones queue there without a worker, so one that hangs holds up no other.
 *      Requests that wait for room (place.h, `await_room`) do not count.
 *  P2. A disk or LUN that does not open fails the requests that wait for it; the next one tries again.
 *  P3. A request has ended when it has been carried out or never will be, or when this node owns its LUN: then the next owner ends it
 *      (cluster/storage/lun_ownership.h L2). So once a VM's disks are released (rt_vm_disks_release), another node may write there. */
#ifndef ORRERY_CLUSTER_STORAGE_SERVICE_H
#define ORRERY_CLUSTER_STORAGE_SERVICE_H

#include "cluster/storage/lun_ownership.h"
#include "cluster/storage/storage_kinds.h"
#include "san/vhd/vhd.h"

/* What a disk of a VM lies on. */
struct storage_volume {
    const char *name;
    const char *vm; /* whose it is */
    enum storage_kind kind;
    const char
        *disk; /* of the node, all of it, unless it is remote; if it is unbacked, only a name */
    uint32_t source;                /* if it is remote: see storage_source_name */
    uint64_t first_sector, sectors; /* its part of a LUN; of a disk: 0, all */
    const char *path;               /* of its file, if its place holds files */
    enum vhd_kind vhd;  /* it holds a VHD (cluster/storage/storage_vhd.h), ...; 0: it is the disk */
    uint64_t vhd_bytes; /* ... that the guest sees so large */
    enum vhd_format vhd_format; /* if it has to be made */
    uint64_t grown_bytes;       /* not 0: a smaller VHD is enlarged to this when it is opened */
};

/* A remote place that holds files, and has no LUN under it. */
struct storage_holder {
    const char *name;
    bool clustered; /* what is open there ends when the node is fenced */
};

struct storage_vm_settings {
    const char *name;
    bool is_replicated; /* then its disks are in use while it is off, too */
};

/* Borrowed, with all that it points to, as long as the node runs. */
struct storage_settings {
    /* The same on all nodes. A VM's number is its place here. */
    const struct storage_vm_settings *vms; /* in the order of their names, as by strcmp */
    uint32_t vm_count;
    const char *const *node_names; /* by lun_settings.key, less one */
    uint32_t node_count;
    const struct lun_settings *luns;
    uint32_t lun_count;
    const struct storage_holder *holders;
    uint32_t holder_count;
    const struct storage_volume *volumes; /* in the order of their names, as by strcmp */
    uint32_t volume_count;
    const struct layout_settings *layouts; /* cluster/storage/layout.h */
    uint32_t layout_count;
    bool has_rebooted;    /* writes of its last boot may still be on their way */
    uint32_t workers_max; /* requests at a time to one disk or LUN; 0: 64 */
    rt_time
        timeout_ns; /* of a request; 0: 60 s, as Windows gives a disk and Linux an iSCSI one twice */
};

/* What remote volumes lie on is numbered together: the LUNs, then the holders. */
static inline const char *storage_source_name(const struct storage_settings *settings,
                                              uint32_t source)
{
    return source < settings->lun_count ? settings->luns[source].name
                                        : settings->holders[source - settings->lun_count].name;
}

struct storage_service;

/* NULL where the node has no memory for it. */
struct storage_service *storage_service_start(struct rt *rt,
                                              const struct storage_settings *settings);
/* Asserts the invariants of its sessions with arrays. */
void storage_service_check(struct rt *rt, const struct storage_service *service);

#endif
