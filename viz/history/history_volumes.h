/* viz/history/history_volumes.h - how each node reached each shared volume, and the words for it. */
#ifndef ORRERY_VIZ_HISTORY_VOLUMES_H
#define ORRERY_VIZ_HISTORY_VOLUMES_H

#include "base/report_text.h"
#include "viz/history/history.h"

/* The states of the record volume.access. */
enum history_way {
    HISTORY_NO_ACCESS,
    HISTORY_DIRECT,
    HISTORY_REDIRECTED,
    HISTORY_HELD_UP,
    HISTORY_OFFLINE,
    HISTORY_MAINTENANCE,
    HISTORY_WAYS
};

/* What the hardware puts in the way of an access that its node still takes for working. */
enum history_obstacle {
    HISTORY_NO_OBSTACLE,
    HISTORY_NO_PATH,
    HISTORY_COORDINATOR_DOWN,
    HISTORY_COORDINATOR_CUT_OFF,
    HISTORY_COORDINATOR_WITHOUT_PATH
};

struct history_access {
    sim_time at;
    enum history_way way;
    /* A node needs seconds to notice that its I/O cannot get through. Meanwhile `way` is
     * HISTORY_HELD_UP, and the obstacle tells why. */
    enum history_way believed;
    enum history_obstacle obstacle;
    const char *reason; /* "" for none */
    uint32_t through;   /* the machine that carries redirected I/O, or SIM_NONE */
    uint32_t network;   /* on which it goes there, or SIM_NONE if that is not known */
    bool coordinates;
    /* The access is a mirror's normal path through the coordinator, which counts as
     * HISTORY_DIRECT. */
    bool is_mirror;
    bool is_ceph; /* Ceph never redirects I/O, so its normal access is not called direct. */
};

/* One volume or share on one node. */
struct history_mount {
    const char *volume; /* A name such as "Volume1". */
    const char *path;   /* The name with that of its cluster, as the places of VMs have it. */
    uint32_t array;     /* The origin of the array that it lies on, or SIM_NONE. */
    uint32_t machine;
    struct history_access *changes;
    uint32_t change_count;
    bool is_share;
    /* The access was redirected at some time, or changed after it had been direct. */
    bool was_disturbed;
};

/* Returns whether the machine lost power at any time from `from` to `until`. */
bool history_went_off(const struct history_machine *machine, sim_time from, sim_time until);
/* Returns the mount's access at an instant, or NULL while the node has no access, as after a
 * loss of power. */
const struct history_access *history_access_at(const struct history *history,
                                               const struct history_mount *mount, sim_time at);
/* Returns the node's mount with the worst access, or NULL if it has none. With a `vm` other than
 * SIM_NONE, only the volumes of that VM's disks count. Otherwise the trouble of a volume that a VM of
 * the node uses comes first. Among equals, a mount that the node coordinates wins. Shares do not count,
 * because a node also connects to shares that it does not use. */
const struct history_mount *history_worst_mount(const struct history *history, uint32_t machine,
                                                uint32_t vm, sim_time at);
/* Returns whether the VM has had a disk on the mount's volume. */
bool history_mount_holds(const struct history_mount *mount, const struct history_vm *vm);
/* Returns false for a share on which no VM that the node ever has keeps a disk. */
bool history_mount_is_used(const struct history *history, const struct history_mount *mount);
/* Appends an access, as in "redirected through node1 (no path to the LUN)" or, with `brief`,
 * "via node1". */
void history_add_access(struct report_text *text, const struct history *history,
                        const struct history_access *access, bool brief);

#endif
