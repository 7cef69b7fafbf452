/* testbed/fuzz/plans/draft.h - what a plan is made from: a stem, and one more step.
 *
 *     world ──┬── random faults ──┬── a strike
 *             ├── a strike        └── a strike ── a strike
 *             └── an encore ──┬── random faults
 *                             └── a strike
 *
 * Plans with one stem are the same run until their own step, and so fork from one checkpoint. */
#ifndef ORRERY_TESTBED_FUZZ_DRAFT_H
#define ORRERY_TESTBED_FUZZ_DRAFT_H

#include "sim/types.h"
#include "testbed/language/guest_call_table.h"

#define POINT_KIND_BYTES    200U
#define POINT_ROUTINE_CALLS 16U

/* One call in one run. Plain bytes, so that it goes through pipes. */
struct point {
    enum call_name name;
    char kind[POINT_KIND_BYTES]; /* the other keys of a `call` but its machine */
    uint32_t during;             /* enum scenario_action_kind of the latest order under way, or 0 */
    uint32_t order;              /* that item of the timeline, or SIM_NONE */
    uint32_t machine, peer;      /* as targets of CATALOG_MACHINE; SIM_NONE: it has no peer */
    uint64_t nth;
    sim_time at;
    uint32_t calls; /* of this kind that its machine made, up to POINT_ROUTINE_CALLS */
    /* Within a guest, instead of `name`. Then `machine` is a VM, `during` is a hash of what came before, and
     * `nth` counts from `at`. */
    int guest_call;
    enum guest_effect effect;
};

/* What a strike does at its point. */
enum blow {
    BLOW_FAILS,
    BLOW_HANGS,
    BLOW_CRASH,
    BLOW_PEER_CRASH,
    BLOW_FREEZE,
    BLOW_OTHER, /* its machine is cut off, its order gets a rival, or any row of the catalog */
    BLOWS
};

enum guest_blow { GUEST_KILL, GUEST_PAUSE, GUEST_POWER_CUT, GUEST_ERROR, GUEST_BLOWS };

enum draft_step {
    DRAFT_AS_WRITTEN, /* the first world, with the scenario's seed */
    DRAFT_WORLD,      /* draws the world, and has the hard settings and the episode of its seed */
    DRAFT_ENCORE,
    DRAFT_FAULTS,
    DRAFT_STRIKE,
};

struct draft {
    const struct draft *stem; /* NULL for the first two steps */
    enum draft_step step;
    uint64_t number; /* of the plan, on which its draws depend */
    uint32_t seed;   /* of DRAFT_WORLD; 0: it is drawn */
    sim_time from;   /* its step changes nothing before this time */
    bool scouts;     /* its run lists the points that come after its step */
    bool is_dense;   /* it has as many random faults as it may, from two swarms */
    bool is_bare;    /* a strike without a sequel, which might change the run before its call */
    struct point point;
    enum blow blow;
    enum guest_blow guest_blow; /* instead, among servers */
    bool only_preempts;         /* instead of random faults */
    const char
        *text; /* instead of random faults: a map with their `timeline`, and an `end`; or NULL */
};

#endif
