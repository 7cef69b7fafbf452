/* testbed/judge/judge_memory.h - what the judge knows of assigned, demanded and free memory. */
#ifndef ORRERY_TESTBED_JUDGE_MEMORY_H
#define ORRERY_TESTBED_JUDGE_MEMORY_H

#include "rt/rt.h"
#include "testbed/judge/judge.h"

/* Bytes now, and their extremes in the run. */
struct judge_gauge {
    bool known;
    int64_t now, least, most;
};

/* How long a condition has held. */
struct judge_spell {
    bool holds;
    sim_time since, before_ns;
};

/* Of a VM, or the sums of a node. */
struct judge_memory {
    struct judge_gauge assigned, demand;
    /* Of a node. */
    struct judge_gauge free;
    bool is_off;
    /* Of a VM. */
    int64_t instance; /* that ran last */
    enum rt_balloon driver;
    struct judge_spell lacking, paged;
    int64_t lacked_most;
    bool at_maximum;     /* it lacked memory although it had its maximum */
    uint32_t refused_by; /* the node that had no memory for it since it last ran, or SIM_NONE */
    uint32_t last_refused_by; /* the same at any time; also known without dynamic memory */
};

const struct judge_memory *judge_memory(const struct judge *judge, struct scenario_part part);
/* Whether the VM is off because a node had no memory for it. */
bool judge_memory_refused(const struct judge *judge, uint32_t vm);
/* Whether a shortage of memory can account for all the work that its guest has lost. */
bool judge_memory_slowed(const struct judge *judge, uint32_t vm);
sim_time judge_spell_ns(const struct judge *judge, const struct judge_spell *spell);

#endif
