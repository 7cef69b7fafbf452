/* cluster/storage/storage_starts.h - tests whether this node has the storage that a VM starts from.
 *
 * Each call makes one attempt, and cluster/vms decides how long to go on:
 *
 *     while (storage_check_disk(storage, "db/disk1", true) != STORAGE_ANSWERS && !is_late) ...
 *
 *     kind of place     what counts as an answer
 *     share             Its server has answered within the last second, or answers a ping.
 *     LUN               The node has a session with the array.
 *     shared volume     The node can send requests, directly or through the coordinator.
 *     local disk        The disk carries out a request.
 *
 * The nodes open the disk files of the VMs that run at the start without any load on the array. */
#ifndef ORRERY_CLUSTER_STORAGE_STORAGE_STARTS_H
#define ORRERY_CLUSTER_STORAGE_STORAGE_STARTS_H

#include "cluster/storage/storage_kinds.h"
#include "rt/basics.h"
#include "rt/rt.h"

/* How long a server or a disk may take to answer. Source: check_connection in NFSPlugin.pm of
 * pve-storage. */
#define STORAGE_ANSWER_NS (10 * RT_S)

struct storage_service;

enum storage_answer {
    STORAGE_ANSWERS,
    STORAGE_BLOCKS,    /* Requests to the storage would wait. */
    STORAGE_NO_SERVER, /* A file server or an array does not answer. */
    STORAGE_MISSING,   /* A local disk is dead, or the node has no path to the place at all. */
};

/* Tests the place of a VM's disk. A disk that is detached passes. `service` may be NULL. */
RT_BLOCKS enum storage_answer storage_check_disk(struct storage_service *service, const char *disk,
                                                 bool checks_local_disks);
/* Tests a share or a shared volume until `deadline` at most. `medium` is the name of its LUN or
 * holder. `service` may be NULL. */
RT_BLOCKS enum storage_answer storage_check_medium(struct storage_service *service,
                                                   enum storage_kind kind, const char *medium,
                                                   rt_time deadline);

#endif
