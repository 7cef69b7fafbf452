/* testbed/fuzz/plans/coverage.h - the features that plans have reached, and the choice of parents.
 *
 *  C1. Features are sorted by kind and name, so nothing depends on the compiler or the linker.
 *  C2. Each feature keeps one plan to breed from: the latest of those that reached it with the
 *      fewest faults. Plans that fail are not kept, because their children would fail alike.
 *  C3. The fewer plans have reached a feature or were bred from it, the more often it is chosen.
 *  C4. Strikes go round the probes, however common they are: a commit is worth interrupting too. */
#ifndef ORRERY_TESTBED_COVERAGE_H
#define ORRERY_TESTBED_COVERAGE_H

#include "testbed/fuzz/plans/plan.h"

#define FEATURE_NAME_BYTES 256U
#define FEATURE_OF_GUESTS  "guests: " /* begins the name of a probe that is an assertion */

enum feature_kind {
    FEATURE_PROBE,
    FEATURE_RECORD,
    FEATURE_STATE,
    FEATURE_TRANSITION,
    FEATURE_DEPTH,
    FEATURE_WORLD, /* a value of a range */
    FEATURE_POINT, /* a kind of point that a scout has seen; its plans are those that struck it */
    /* No plan is bred from the following. */
    FEATURE_UNREACHED, /* an expectation that spoke of something that never happened */
    FEATURE_REMARK, /* of a workload: a wrong answer that no expectation asks about, or what was not judged */
    FEATURE_ORDER,    /* an order of the scenario; its plans are those in which it succeeded */
    FEATURE_FAILURE,  /* a single failure that a checkup has tried */
    FEATURE_EXCUSE,   /* that a checkup or an oracle has needed */
    FEATURE_UNJUDGED, /* why a plan had no full checkup, or no verdict */
    FEATURE_KINDS
};

/* A feature as one run reached it. */
struct sighting {
    enum feature_kind kind;
    sim_time at; /* SIM_NEVER: the run has only learned of it */
    char name[FEATURE_NAME_BYTES];
    char machine[NAME_BYTES_MAX + 1];
};

struct feature {
    enum feature_kind kind;
    char *name;     /* "GROUP: DETAIL", except for a kind of record */
    uint64_t plans; /* that reached it */
    uint64_t last_plan;
    uint64_t spent;   /* C3: plans bred from it, and those that reached it on earlier nights */
    uint64_t strikes; /* C4 */
    struct plan_parent *parent; /* or NULL */
};

/* Zeroed, it is empty. */
struct coverage {
    struct feature *features;
    uint32_t count, capacity;
};

/* Finds or adds it. The pointer is valid until the next one is added. */
struct feature *coverage_feature(struct coverage *coverage, enum feature_kind kind,
                                 const char *name);
/* Counts a sighting of plan `number`. `plan` is NULL if it is not to be bred from. */
void coverage_note(struct coverage *coverage, const struct sighting *sighting, uint64_t number,
                   const struct plan *plan);
/* C2. */
void coverage_offer(struct feature *feature, const struct plan_parent *parent);
/* NULL if there is none. Valid until the next change. */
const struct plan_parent *coverage_choose(struct coverage *coverage, struct chance chance);
const struct plan_parent *coverage_choose_strike(struct coverage *coverage, struct chance chance);

struct coverage_tally {
    uint32_t reached, known;
};
struct coverage_tally coverage_tally(const struct coverage *coverage, enum feature_kind kind);
void coverage_close(struct coverage *coverage);

#endif
