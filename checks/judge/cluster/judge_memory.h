/* checks/judge/cluster/judge_memory.h - what the judge knows of assigned, demanded and free memory. */
#ifndef ORRERY_CHECKS_JUDGE_MEMORY_H
#define ORRERY_CHECKS_JUDGE_MEMORY_H

#include "checks/judge/judge.h"
#include "rt/rt.h"

/* A current number of bytes, with its minimum and maximum during the run. */
struct judge_gauge {
    bool known;
    int64_t now, least, most;
};

/* Accumulates the total time for which a condition has held. */
struct judge_spell {
    bool holds;
    sim_time since, before_ns;
};

/* The memory of a VM, or the totals of a node. */
struct judge_memory {
    struct judge_gauge assigned, demand;
    /* Only for a node. */
    struct judge_gauge free;
    bool is_off;
    /* Only for a VM. */
    int64_t instance; /* The instance that ran last. */
    enum rt_balloon driver;
    struct judge_spell lacking, paged;
    int64_t lacked_most;
    bool at_maximum; /* The VM lacked memory although it had its maximum. */
    /* The node that had no memory for the VM since it last ran, or SIM_NONE. */
    uint32_t refused_by;
    /* The last node that ever refused the VM; also known without dynamic memory. */
    uint32_t last_refused_by;
};

const struct judge_memory *judge_memory(const struct judge *judge, struct scenario_part part);
/* Returns whether the VM is off because a node had no memory for it. */
bool judge_memory_refused(const struct judge *judge, uint32_t vm);
/* Returns whether a shortage of memory can account for all the work that the VM's guest has
 * lost. */
bool judge_memory_slowed(const struct judge *judge, uint32_t vm);
sim_time judge_spell_ns(const struct judge *judge, const struct judge_spell *spell);

#endif
