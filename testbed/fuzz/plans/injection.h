/* testbed/fuzz/plans/injection.h - one fault of a plan, and the timeline item that it becomes.
 *
 * It holds numbers instead of names, so that it can be bred, stored, and moved to another world. */
#ifndef ORRERY_TESTBED_INJECTION_H
#define ORRERY_TESTBED_INJECTION_H

#include "testbed/fuzz/plans/catalog.h"
#include "testbed/fuzz/plans/sketch.h"

#define INJECTION_STEPS 4U
#define INJECTION_STAYS 1 /* a duration that no draw gives: the item is written without `for` */

struct injection_start {
    sim_time at;
    /* If it waits for a step of a migration, and so starts some time after `at`: the migration's
     * place in the timeline, from 1. Otherwise 0. */
    uint32_t move;
    uint32_t step; /* below INJECTION_STEPS */
    sim_time delay;
    /* If it waits for a call, which comes at `at`: the keys that say so. Otherwise NULL. Borrowed. */
    const char *call;
};

struct injection {
    uint32_t row;     /* of the catalog */
    uint32_t target;  /* an index, modulo the number of such parts */
    uint32_t details; /* the index of $N, and the seed for the rest of its pattern */
    struct injection_start start;
    sim_time duration;
};

/* The parts of a kind, or of CATALOG_MACHINE, by the numbers that `target` has; and back. */
uint32_t injection_target_count(const struct scenario *scenario, enum scenario_part_kind kind);
struct scenario_part injection_part(const struct scenario *scenario, enum scenario_part_kind kind,
                                    uint32_t index);
uint32_t injection_machine(const struct scenario *scenario, struct scenario_part machine);

/* Whether the scenario has all kinds of parts that the row names. The calls below require that. */
bool injection_fits(const struct scenario *scenario, const struct catalog_row *row);
struct scenario_part injection_target(const struct injection *injection,
                                      const struct scenario *scenario);
/* Its duration, or 0 if its pattern has none. */
sim_time injection_lasts(const struct injection *injection);
/* Appends the parts that it takes down: at most two. */
void injection_add_down(const struct injection *injection, const struct scenario *scenario,
                        struct scenario_parts *down);
/* For sketch_inject, in the sketch's arena. NULL if the item that it needs is not in the scenario. */
const char *injection_text(const struct injection *injection, const struct scenario *scenario,
                           struct sketch *sketch);

#endif
