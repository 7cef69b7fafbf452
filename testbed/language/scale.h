/* testbed/language/scale.h - a scenario with all memory, data and rates divided by its `scale`.
 *
 *     scenario ──scenario_divided──► small scenario ──► world, oracles, actions
 *        │                                                 │ records
 *        └──► judge, report, recording ◄──── times N ──────┘ (testbed/run/run_scale.h)
 *
 * Time is not scaled: a thirty-second of the bytes at a thirty-second of the rate takes as long.
 *
 *  X1. Sizes, rates and frequencies are divided, and all other quantities are kept. So a new key of
 *      the schema scales by its unit; scale.c lists the exceptions.
 *  X2. Sizes are rounded down, so that parts which fitted into a whole still do.
 *  X3. A cost for each byte or page is multiplied, here or by the world. Storage keeps its real
 *      speed, and its requests have weights (sim/kernel/weights.h).
 *  X4. Both scenarios have the same parts and items under the same indices. */
#ifndef ORRERY_TESTBED_SCALE_H
#define ORRERY_TESTBED_SCALE_H

#include "testbed/language/schema.h"

#include <stdio.h>

#define SCALE_MAX  4096
#define SCALE_AUTO (SCALE_MAX + 1) /* as the value of the key */

struct report_text;
struct scenario_item;

/* The N of `scale: N`, or what `auto` has chosen; 1 for a scenario that is run at full size. */
static inline int64_t scale_of(const struct scenario *scenario)
{
    const int64_t scale = scenario->scale == SCALE_AUTO ? scenario->chosen_scale : scenario->scale;
    return scale > 1 ? scale : 1;
}

/* For the loader: what a value becomes. It keeps those that scale_decided changes. */
int64_t scale_value(const struct schema_map *map, const struct schema_key *key, int64_t value,
                    int64_t divisor);
/* What a place holds that is not divided, and whether its disks can outgrow it at full size. */
struct scale_room {
    int64_t fixed_bytes;
    int64_t spare_bytes;  /* by which its files grow ahead of need, besides */
    int64_t unused_bytes; /* of both, about so much stays free */
    bool can_fill;
};
struct scale_room scale_room(const struct scenario *full, struct scenario_part part);
/* Before the rules: enlarges each place by that, and fits the ranges of loads to their requests. */
void scale_make_room(struct scenario *small, const struct scenario *full);
/* After the rules: divides what they decided, and what depends on several keys. */
void scale_decided(struct scenario *small, const struct scenario *full);

/* Processor time of a run at full size: what a scale divides, and what it leaves. */
struct scale_work {
    int64_t divided_ms, fixed_ms;
    int64_t seconds;              /* that it simulates */
    bool copies;                  /* its timeline copies data on storage */
    bool copies_vms, moves_disks; /* an order that is no repair; a `move-storage` */
    bool moves_memory;
};
struct scale_work scale_work(const struct scenario *scenario);
bool scale_item_copies(const struct scenario *scenario, const struct scenario_item *item);
/* The value of one of its keys; NULL if its action has none of that name and type. */
const void *scale_item_argument(const struct scenario_item *item, const char *name,
                                enum schema_type type);
/* The one VM that it names, or SIM_NONE. */
uint32_t scale_item_vm(const struct scenario *scenario, const struct scenario_item *item);
/* Whether the run is scaled, and the guest writes to its disks. */
bool scale_thins_writes(const struct scenario *scenario, uint32_t vm);
/* The slowest of the fastest networks of the hosts that have VMs. */
int64_t scale_host_bps(const struct scenario *scenario);
/* How long a MiB takes on the slowest disk and on that network. */
sim_time scale_piece_ns(const struct scenario *scenario);

/* True, with the reason, if the scenario has something that cannot be divided. */
bool scale_is_refused(const struct scenario *scenario, struct report_text *why);

/* Asserts that each exception names a key of the schema. */
void scale_check(void);

#endif
