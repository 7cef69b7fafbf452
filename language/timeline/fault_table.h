/* language/timeline/fault_table.h - the kinds of faults: one row each.
 *
 * A fault of the timeline names its target (`link:` or `machine:`) and one or more kinds with a value each. To add a kind:
 * one row in records/fault_kinds.h (the language, its schema and its reference follow from the row), and
 * one case where the target applies it (testbed's fault driver).
 *
 *  F1. The value of a kind is an int64_t in the unit of its row; of a kind without a unit, and of one whose row is a map, it is 1.
 *  F2. A kind acts on some sorts of targets. A lasting kind ends after `for:`; an instant one has no end of its own, and `for:`
 *      with it means what its row says. */
#ifndef ORRERY_TESTBED_FAULT_TABLE_H
#define ORRERY_TESTBED_FAULT_TABLE_H

#include "records/fault_kinds.h"
#include "sim/types.h"

struct scenario_fault;
struct schema_key;

enum fault_target {
    FAULT_ON_LINK = 1,
    FAULT_ON_MACHINE = 2,
    FAULT_ON_SWITCH = 4,
    FAULT_ON_PAIR = 8,
    FAULT_ON_CONNECTION = 16,
    FAULT_ON_DISK = 32,
    FAULT_ON_LUN = 64,
};

enum fault_way {
    FAULT_LASTS = 1,
    FAULT_STRIKES = 2, /* hits are how often it struck; else frames that it touched */
    FAULT_PASSIVE = 4, /* hits are counted when it ends: no record says them one by one */
    FAULT_PICKS = 8,   /* acts on single frames: can have `nth` */
    /* Traits, which rules, oracles and reports ask for instead of listing kinds. */
    FAULT_OF_POWER = 1 << 4,    /* stops a whole machine; a fault has at most one such kind */
    FAULT_OF_TIME = 1 << 5,     /* changes a machine's clock, or the speed of its processors */
    FAULT_OF_MEMORY = 1 << 6,   /* of a node's RAM */
    FAULT_OF_ARRAY = 1 << 7,    /* only an array can have it */
    FAULT_SLOWS = 1 << 8,       /* transfers over its link take longer */
    FAULT_ALTERS = 1 << 9,      /* does something else to a frame than to lose it */
    FAULT_REFUSES = 1 << 10,    /* new connections fail, and established ones continue */
    FAULT_LIES = 1 << 11,       /* a disk has or returns wrong data, and reports no error */
    FAULT_OF_SERVICE = 1 << 12, /* of node software, while its machine runs on */
    FAULT_OF_CALL = 1 << 13,    /* acts on the calls that its item's `call` names */
    FAULT_OF_STORE = 1 << 14,   /* of the durable state of a machine's software */
    FAULT_OF_GUEST = 1 << 20,   /* of what runs within a PC */
    FAULT_OF_IMAGE = 1 << 21,   /* beside `machine`: of the disk of a guest with an image */
    FAULT_OF_FENCING = 1 << 24, /* of the device by which fence agents switch a VM */
};

/* What a fault may do to a VM (checks/oracles/trackers/tolerable.h). Each effect includes those
 * before it, and excuses more harm. A kind that acts only within a guest has EFFECT_DELAYS. */
enum fault_effect { EFFECT_DELAYS, EFFECT_FAILS_REQUESTS, EFFECT_LOSES_MEMORY };

/* What a fault can do to an order (checks/oracles/promises/stated_outcomes.c). Each value includes
 * those before it. */
enum fault_hindrance { HINDRANCE_NONE, HINDRANCE_DELAYS, HINDRANCE_INTERRUPTS };

struct fault_row {
    const struct schema_key
        *key;         /* word, unit, range and meaning: its row in the scenario's schema */
    uint32_t targets; /* a set of enum fault_target */
    uint32_t ways;    /* a set of enum fault_way */
    enum fault_effect effect;
    enum fault_hindrance hindrance;
};

extern const struct fault_row fault_table[FAULT_KINDS];

/* The schema rows of all kinds, in the order of enum fault_kind: part of the map `fault`. */
const struct schema_key *fault_table_key(uint32_t index);

/* Whether a kind, or any kind of a fault, has one of `ways`, a set of enum fault_way. */
bool fault_kind_is(uint32_t kind, uint32_t ways);
bool fault_is(const struct scenario_fault *fault, uint32_t ways);

#endif
