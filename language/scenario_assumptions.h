/* language/scenario_assumptions.h - keeps track of what a scenario only guesses about a real system, or
 * leaves out, until the user corrects it.
 *
 * For example, an import does not know how fast the VMs write to their memory. It writes a guess into
 * each VM, and an *assumption* with a *case* that lists these VMs, the key `guest.dirty` and the
 * guessed value. When the user sets that key for one VM, the case *ends* for that VM, and gives no more
 * caveats about it. The rules S1 to S6 of scenario.h hold for these structs.
 *
 *  A1. A case ends for a part that the scenario does not have, and for a part whose `key` differs from
 *      the case's `value`. It also ends if a later file or an option gives the key any value.
 *  A2. A loaded scenario has only the assumptions, cases and parts that have not ended. Its cases have
 *      no `key` and no `value`, because a resolved scenario may spell the same value differently (S6). */
#ifndef ORRERY_LANGUAGE_SCENARIO_ASSUMPTIONS_H
#define ORRERY_LANGUAGE_SCENARIO_ASSUMPTIONS_H

#include "language/scenario.h"

/* What may be different in the real system. The gravest comes first. */
enum assumption_effect {
    AFFECTS_RESTARTS,
    AFFECTS_EVERYTHING,
    AFFECTS_PLACEMENT,
    AFFECTS_REDUNDANCY,
    AFFECTS_MOVES,
    AFFECTS_FAILOVER,
    AFFECTS_PATHS,
    AFFECTS_STORAGE,
    AFFECTS_PATCHES,
    AFFECTS_SPEED,
    AFFECTS_BOOTS,
    AFFECTS_LOAD,
    AFFECTS_NOTHING,
    ASSUMPTION_EFFECTS
};

/* Each text may be NULL. */
struct assumption_case {
    const struct yaml_node *source;
    const char *names; /* The names of `parts`, with blanks between them. */
    const char *key, *value, *note;
    struct scenario_parts parts; /* Derived. It is empty if the case concerns the whole. */
};

struct scenario_assumption {
    const struct yaml_node *source;
    const char *name;
    const char *guess, *left_out; /* Exactly one of the two is set. */
    enum assumption_effect effect;
    struct assumption_case *cases;
    uint32_t case_count;
};

struct schema_map;
extern const struct schema_map schema_assumption;

/* Returns what the files give for a key of a part, such as "guest.dirty" or "disks.0.size", or NULL
 * if they give nothing. */
const struct yaml_node *assumption_value(const struct scenario *scenario, struct scenario_part part,
                                         const char *key);
/* Checks the assumptions of a scenario whose names are known, and removes what has ended (A1, A2). */
void assumptions_settle(struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns whether the assumption of this name still holds for the part. */
bool assumption_holds_for(const struct scenario *scenario, const char *name,
                          struct scenario_part part);
/* Returns whether an assumption with this effect names the part. */
bool assumptions_name(const struct scenario *scenario, enum assumption_effect effect,
                      struct scenario_part part);

#endif
