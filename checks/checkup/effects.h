/* checks/checkup/effects.h - lets each kind of order declare what it changes, so that a checkup can
 * verify that the world is in the state that was ordered.
 *
 * The state of a world is a set of *subjects*, such as the power of one VM, each with a number as its
 * value. An *effect* says what one order does to one subject. For example, `success =
 * BECOMES(POWER_IS_ON)` with `failure = STAYS` says that the VM is on if the order succeeds, and
 * unchanged if it fails. ordered.h combines the effects of all orders into the values that a checkup
 * accepts.
 *
 *  E1. A refused order has no effect.
 *  E2. An order that has not ended, or whose failure is in doubt, may have either effect at any time.
 *  E3. An order changes no subject for which it states no effect. */
#ifndef ORRERY_CHECKS_EFFECTS_H
#define ORRERY_CHECKS_EFFECTS_H

#include "language/timeline/scenario_timeline.h"

/* The kinds of subjects. Each has a row in aspects.c. A comment says what the subject's value is, which
 * otherwise is 0 or 1. "By disk" means that the subject's `index` is the number of a disk. */
enum aspect {
    /* The part is a VM. */
    ASPECT_POWER,
    ASPECT_VM_PAUSED,        /* by an administrator, or until one resumes it */
    ASPECT_HOST,             /* the node on which it runs */
    ASPECT_PREFERRED_OWNERS, /* a value of effects_list_value */
    ASPECT_MEMORY_LIMIT,     /* by enum memory_limit, in the units of struct rt_memory_limits */
    ASPECT_CONTROLLERS,      /* the number of its SCSI controllers */
    ASPECT_DISK_ATTACHED,    /* by disk */
    ASPECT_DISK_PLACE,       /* by disk: a value of effects_part_value */
    ASPECT_DISK_SIZE,        /* by disk, in bytes */
    ASPECT_SNAPSHOT,         /* by effects_name_index: whether it exists */
    ASPECT_REPLICA_PAUSED,   /* by enum replica_end */
    /* The part is a node. */
    ASPECT_NODE_ON,
    ASPECT_NODE_PAUSED,
    ASPECT_NODE_EVICTED, /* also 1 for a node that has yet to join */
    /* The part is a shared volume. */
    ASPECT_COORDINATOR, /* a node */
    ASPECT_REDIRECTED,
    ASPECT_MAINTENANCE,
    ASPECT_VOLUME_SIZE, /* by order: its size in bytes, but no more than that order asked for */
    /* The part is a drive of a pool. */
    ASPECT_DRIVE_ADDED,
    ASPECT_DRIVE_MAINTENANCE,
    /* The part is a link. */
    ASPECT_UNBOUND, /* by effects_name_index of the use */
    ASPECTS
};

enum power_value { POWER_IS_OFF, POWER_IS_ON };
enum memory_limit { LIMIT_MINIMUM, LIMIT_MAXIMUM, LIMIT_BUFFER, LIMIT_PRIORITY, MEMORY_LIMITS };
enum replica_end { AT_SENDER, AT_RECEIVER };

/* As an index, stands for all subjects of that aspect and part. */
#define EACH_INDEX UINT32_MAX

struct subject {
    enum aspect aspect;
    uint32_t part, index;
};

/* What becomes of a subject's value. */
struct transition {
    enum { VALUE_STAYS, VALUE_BECOMES, VALUE_MAY_BECOME, VALUE_IS_OPEN } kind;
    int64_t value;
};
#define STAYS             ((struct transition){VALUE_STAYS, 0})
#define BECOMES(value)    ((struct transition){VALUE_BECOMES, (value)})
#define MAY_BECOME(value) ((struct transition){VALUE_MAY_BECOME, (value)})
#define IS_OPEN           ((struct transition){VALUE_IS_OPEN, 0})

/* When an effect takes place. */
enum effect_timing {
    WHILE_IT_RUNS, /* At some time between the order's start and its end. */
    IN_TURN,       /* Likewise, but never after that of a later order that is IN_TURN. */
    AT_ANY_TIME,   /* Also after the order has ended. */
    /* Only if another order for the subject overlaps it, as when it restores an earlier value. */
    IF_OVERLAPPED,
};

struct stated_effect {
    struct subject subject;
    struct transition success, failure;
    enum effect_timing timing;
};

struct judge;
struct ordered;

/* An order that has started. */
struct effects {
    const struct scenario *scenario;
    const struct judge *judge;
    const struct scenario_item *item;
    uint32_t number; /* The item's index in the timeline. */
    struct ordered *ordered;
};

/* The `effects` of an action's row. It has exactly one of the two members. */
struct order_effects {
    /* Calls effects_add for each subject that the order may change. */
    void (*state)(const struct effects *order);
    /* Why the order leaves nothing that a checkup could compare. */
    const char *reason;
};

void effects_add(const struct effects *order, struct stated_effect effect);

static inline int64_t effects_part_value(struct scenario_part part)
{
    return ((int64_t)part.kind << 32) | part.index;
}

/* Returns a digest of a list of nodes, in which their order counts. */
int64_t effects_list_value(const struct scenario_indices *nodes);
/* Returns a digest of a name, which is never EACH_INDEX. */
uint32_t effects_name_index(const char *name);

struct scenario_dynamic_memory;
/* Returns one of the limits as a value of ASPECT_MEMORY_LIMIT, or QUANTITY_ABSENT. */
int64_t effects_limit_value(const struct scenario_dynamic_memory *limits, enum memory_limit which);

#endif
