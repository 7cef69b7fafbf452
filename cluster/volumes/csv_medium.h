/* cluster/volumes/csv_medium.h - what a coordinator keeps its volume on, as a table of functions.
 *
 * It is a LUN (csv_lun.c) unless another service sets a medium of its own. A LUN has direct I/O, and so has
 * a medium with a csv_direct_kind. */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_MEDIUM_H
#define ORRERY_CLUSTER_VOLUMES_CSV_MEDIUM_H

#include "cluster/volumes/csv.h"
#include "cluster/volumes/csv_records.h"

/* The direct I/O of any member to a medium that is not a LUN. */
struct csv_direct_kind {
    /* 0 while no request can be sent. A higher key proves that no request of a lower one can land
     * after a later request (C3). */
    uint64_t (*key)(void *medium);
    /* Runs a request under `key`. RESET means that its outcome is unknown and the key is gone. DENIED
     * means that this node's `incarnation` is fenced. One of 0 is never fenced. */
    RT_BLOCKS enum rt_error (*run)(void *medium, uint64_t key, uint64_t incarnation,
                                   struct rt_disk_request *request);
    /* Makes sure that later requests of this node see all answered writes, and that no write of a
     * fenced member lands after them (C5). Fails like db_commit. */
    RT_BLOCKS enum rt_error (*open)(void *medium, rt_time deadline);
};

/* The operations of a medium. Keys are those of cluster/storage/lun_keys.h. */
struct csv_medium_kind {
    /* The key under which this node may coordinate now; 0 if it has none. */
    uint64_t (*key)(void *medium);
    RT_BLOCKS enum rt_error (*get_key)(void *medium, rt_time deadline);
    /* Runs a request under `key`. RESET means that its outcome is unknown and the key is gone. */
    RT_BLOCKS enum rt_error (*run)(void *medium, uint64_t key, struct rt_disk_request *request);
    void (*info)(void *medium, struct rt_disk_info *out);

    /* A medium ensures C1 in one of two ways. With these two functions, an earlier key is
     * preempted before the epoch is committed. */
    RT_BLOCKS enum rt_error (*preempt)(void *medium, uint64_t key, rt_time deadline);
    RT_BLOCKS void (*check_key)(void *medium, rt_time deadline);
    /* With these instead, the epoch is committed first, and the medium is ready when no earlier
     * epoch can change what it reads. The optional `end` follows each `begin`, when no request is in
     * progress. */
    void (*begin)(void *medium, uint64_t epoch);
    bool (*is_ready)(void *medium);
    RT_BLOCKS void (*end)(void *medium);
    /* Optional: confirms the epoch before a file is opened. RESET means that there may be a later epoch,
     * and the key is gone. */
    RT_BLOCKS enum rt_error (*confirm)(void *medium);
    /* On any member: why the medium is not ready, or CSV_NO_REASON. */
    enum csv_reason (*trouble)(void *medium);
    /* Optional: replaces members_paths for the link to the coordinator. */
    void (*find_paths)(void *medium, uint32_t member, struct paths *paths);
    const struct csv_direct_kind *direct; /* optional */
};

/* Sets a volume's medium. Call it after csv_start, before the node first blocks. */
void csv_set_medium(struct csv_service *service, uint32_t number,
                    const struct csv_medium_kind *kind, void *medium);
/* Notifies the volume that its medium's keys, `is_ready` or `trouble` has changed. */
void csv_medium_changed(struct csv_service *service, uint32_t number);
/* Notifies the volume that `find_paths` has other results. A node that `is_cut_off` from the
 * medium does not coordinate it. */
void csv_medium_paths_changed(struct csv_service *service, uint32_t number, bool is_cut_off);

#endif
