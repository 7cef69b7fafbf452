/* records/reachability.h - decides whether a VM could be reached. The judge uses it during a run,
 * and the window when it reads a recording.
 *
 * A *way* leads from a client to a VM, over one of the VM's networks. The hardware says in
 * `net.way_cut` when a way is cut or restored, whatever the cause (testbed/run/observers/way_witness.h).
 *
 *  R1. A way is cut while no ping can get to the VM and back, even if both ends run. A way that
 *      is slow, or loses only a share of the frames, is open.
 *  R2. A VM is *cut off* while it has ways and all of them are cut.
 *  R3. A *gap* is a longest period in which one way was cut or the VM was down, and which is longer
 *      than each downtime in it. So it is what that client sees, where that is more than the
 *      downtime (records/downtime.h). */
#ifndef ORRERY_RECORDS_REACHABILITY_H
#define ORRERY_RECORDS_REACHABILITY_H

#include "records/fault_kinds.h"
#include "sim/types.h"

/* Returns whether a fault of this kind can cut a way. */
bool reachability_depends_on(enum fault_kind kind);

struct reachability_period {
    sim_time from, until; /* `until` is SIM_NEVER while the period lasts. */
};

/* A list of periods in the order of time, which do not overlap. */
struct reachability_periods {
    struct reachability_period *items;
    uint32_t count;
};

struct reachability_way {
    /* Both are in the caller's numbering. Without clients, `client` is SIM_NONE, and stands for
     * all other nodes. */
    uint32_t client, network;
    struct reachability_periods cuts;
};

/* The reachability of one VM. Initialize it with {0}. */
struct reachability {
    struct reachability_way *ways; /* Those that were ever cut. */
    uint32_t way_count;
    struct reachability_periods cut_off; /* R2 */
};

/* What `net.way_cut` says. */
struct reachability_change {
    sim_time at;
    uint32_t client, network;
    bool is_cut;
    bool has_open_way; /* Some way to the VM is open after the change. */
};

void reachability_take(struct reachability *vm, struct reachability_change change);
/* Takes only whether the VM is cut off from `at` on, for a caller that does not ask for gaps. */
void reachability_take_whole(struct reachability *vm, bool is_cut_off, sim_time at);
/* If the VM was cut off just before `at`, returns since when. Otherwise returns SIM_NEVER. */
sim_time reachability_lost_at(const struct reachability *vm, sim_time at);
void reachability_close(struct reachability *vm);

struct reachability_gap {
    sim_time from, until;
    sim_time down_ns;               /* For so long within the gap the VM was down. */
    sim_time longest_down_ns;       /* The longest single downtime in the gap. */
    bool is_total;                  /* Whenever the VM ran in the gap, it was cut off (R2). */
    uint32_t next_cut, next_outage; /* The iterator's position. */
};

/* Advances to the next gap of one of the VM's ways (R3). Zero `gap` before the first call.
 * `outages` has the VM's downtimes, and `end` is the end of the run. Returns false after the last
 * gap. */
bool reachability_next_gap(const struct reachability *vm, const struct reachability_way *way,
                           struct reachability_periods outages, sim_time end,
                           struct reachability_gap *gap);

#endif
