/* viz/history/history_patches.h - the patching of hosts, and the cluster's headroom over time. */
#ifndef ORRERY_VIZ_HISTORY_PATCHES_H
#define ORRERY_VIZ_HISTORY_PATCHES_H

#include "viz/history/history_clusters.h"

/* A step in patching a machine. It lasts until that machine's next step. */
struct history_patch_step {
    sim_time at;
    uint32_t step;   /* enum patch_step */
    const char *why; /* Why the patch waits, has failed or is skipped; otherwise "". */
};

/* The period from the first step of a patch to its last. Without a patch, it is the period in
 * which at least two hosts were paused in turn, as for manual patching. `until` is 0 if there is
 * neither. */
struct patch_night {
    sim_time from, until;
    bool is_ordered; /* The period comes from the action `patch`, not from manual pauses. */
};
struct patch_night patch_night_of(const struct history *history);
/* Returns whether any host of the cluster is ever patched or paused. */
bool patch_touches(const struct history *history, const struct history_cluster *cluster);

/* What one more crash would have cost; the worst comes last. */
enum spare_lack {
    SPARE_ENOUGH,
    SPARE_NO_COPY, /* a mirror is not healthy */
    /* The VMs need more memory than the hosts in service have without the largest host. */
    SPARE_NO_MEMORY,
    SPARE_NO_VOTE,
    SPARE_NO_QUORUM, /* The cluster has already stopped. */
    SPARE_LACKS
};
/* Words that follow "One more crash could have", or NULL for SPARE_NO_QUORUM. */
extern const char *const spare_costs[SPARE_LACKS];

uint64_t spare_memory_of_vm(const struct history_vm *vm, sim_time at);
/* Returns the memory that a host has for its cluster, without that of its unclustered VMs. It is 0
 * while the host is out of service. */
uint64_t spare_memory_of_member(const struct history *history, const struct history_member *member,
                                sim_time at);
/* Returns the time of the next change of the votes, a host or a mirror. A span checks the memory of
 * the VMs only at these times. */
sim_time spare_next_change(const struct history *history, const struct history_cluster *cluster,
                           sim_time at);

struct spare_span {
    sim_time from, until;
    enum spare_lack lack; /* The worst lack during the span. */
};
/* Advances to the next span in which the cluster lacks headroom. Zero `span` before the first
 * call. Returns false after the last span. A lost quorum counts as SPARE_NO_VOTE here. */
bool spare_next_lack(const struct history *history, const struct history_cluster *cluster,
                     struct spare_span *span);
/* Works like spare_next_lack for one kind of lack, including times when something worse is
 * lacking too. Only SPARE_NO_VOTE and SPARE_NO_QUORUM exclude each other. */
bool spare_next_of(const struct history *history, const struct history_cluster *cluster,
                   enum spare_lack lack, struct spare_span *span);
/* Returns the total length of the spans that spare_next_of finds. */
sim_time spare_time_lacking(const struct history *history, const struct history_cluster *cluster,
                            enum spare_lack lack);

#endif
