/* viz/history/history_replicas.h - the sites of a replicated VM, moment by moment. */
#ifndef ORRERY_VIZ_HISTORY_REPLICAS_H
#define ORRERY_VIZ_HISTORY_REPLICAS_H

#include "viz/history/history.h"

#define HISTORY_SITES 3u

struct history_replica_site {
    uint32_t machine;       /* that acts for it, or SIM_NONE */
    uint32_t to;            /* the site that it sends to; HISTORY_SITES: none */
    uint32_t state, health; /* as words/records/value_words.h numbers them */
    const char *why;
    bool sending;
    sim_time latest; /* when the cut was made that it has; SIM_NEVER: it has none */
    int64_t test;    /* the request of its test copy, or 0 */
};

struct history_replica_moment {
    sim_time at;
    uint32_t primary, former;
    struct history_replica_site sites[HISTORY_SITES];
};

struct history_cut {
    sim_time at;
    bool consistent;
    /* While each site kept it as a recovery point; `until` 0: it never did. */
    sim_time from[HISTORY_SITES], until[HISTORY_SITES];
};

struct history_replica {
    uint32_t vm;
    uint32_t site_count;
    const char *names[HISTORY_SITES];
    sim_time every_ns[HISTORY_SITES];
    uint32_t points_max[HISTORY_SITES];
    struct history_replica_moment *moments;            /* at least one */
    struct history_snapshots snapshots[HISTORY_SITES]; /* as last recorded */
    struct history_cut *cuts;
    uint32_t moment_count, cut_count;
};

const struct history_replica_moment *history_replica_at(const struct history_replica *replica,
                                                        sim_time at);
/* NULL for a VM that has none. */
const struct history_replica *history_replica_of(const struct history *history, uint32_t vm);
/* A machine of the site that is the VM's primary then; SIM_NONE for a VM without a replica. */
uint32_t history_primary_at(const struct history *history, uint32_t vm, sim_time at);
struct history_book;
/* Notes what a node says of a VM's snapshots. False if it keeps the VM's replica. */
bool history_note_site_snapshots(struct history_book *book, uint32_t vm, uint32_t node,
                                 struct history_snapshots snapshots);
void history_free_replicas(struct history *history);

#endif
