/* checks/judge/cluster/judge_postcopy.h - what happened while a VM ran with missing pages. */
#ifndef ORRERY_CHECKS_JUDGE_POSTCOPY_H
#define ORRERY_CHECKS_JUDGE_POSTCOPY_H

#include "checks/judge/judge.h"

/* One post-copy, from the instant in which the VM runs at the target. */
struct judge_postcopy {
    struct judge_postcopy *next; /* The list is in the order of their beginnings. */
    uint32_t vm, from, to;
    uint32_t item; /* Its migration, or SIM_NONE if a cluster began that by itself. */
    int64_t instance;
    sim_time began, ended;         /* `ended` is SIM_NEVER while the VM depends on both hosts. */
    sim_time pause_ns;             /* The pause of the hand-over before it. */
    uint64_t pages, missing_pages; /* Those missing at first, and at the last record. */
    uint64_t waits;
    sim_time waited_ns, longest_ns; /* These leave out a stall that goes on. */
    sim_time stalled_since;         /* The start of that stall, or SIM_NEVER. */
    uint32_t interruptions;
    bool is_lost;         /* The instance was destroyed while it lacked pages. */
    const char *given_up; /* Why the target did that, or NULL. */
};

const struct judge_postcopy *judge_postcopies(const struct judge *judge);
/* Returns the post-copy of a migration, or NULL if it has had none. */
const struct judge_postcopy *judge_postcopy(const struct judge *judge, uint32_t item);

/* The times of a post-copy up to now, with a stall that goes on. */
struct postcopy_times {
    sim_time duration_ns, waited_ns, longest_ns;
};
struct postcopy_times judge_postcopy_times(const struct judge *judge,
                                           const struct judge_postcopy *postcopy);

/* In judge_migration.c: count a wait for a page as a time in which the VM stands still, and as
 * downtime of its migration (records/downtime.h D12). A stall that never ends lasts until the VM
 * runs again. */
void judge_stall_begins(struct judge *judge, const struct judge_postcopy *postcopy, sim_time since);
void judge_stall_ends(struct judge *judge, const struct judge_postcopy *postcopy, sim_time now);

#endif
