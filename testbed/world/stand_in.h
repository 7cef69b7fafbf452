/* testbed/world/stand_in.h - how the testbed reaches node software, which may be another process.
 *
 * In a real run (testbed/real) each process has the whole world, but the software of at most one
 * machine. The supervisor has none; it has the timeline and the witnesses. Code that crosses this
 * border is written once, as a function and a struct:
 *
 *     administrator ── world_ask, world_tell ──► node ── world_show ──► witness
 *
 * In a simulated run each is a plain call.
 *
 *  I1. The struct is copied. It may point to what was there before time 0, such as settings and
 *      functions, for that has the same address everywhere.
 *  I2. None of the functions blocks. */
#ifndef ORRERY_TESTBED_WORLD_STAND_IN_H
#define ORRERY_TESTBED_WORLD_STAND_IN_H

#include "testbed/world/world.h"

struct action;
struct scenario_item;

typedef void world_node_call(struct world_machine *node, void *data);
typedef void world_witness_call(struct world *world, const void *data);
typedef bool world_question(struct world *world, const void *data);

/* `look` changes nothing but `data`. False, without a call, where a process cannot answer: it is off
 * or frozen, or this is that of another node. A simulated node that hangs does not answer either. */
bool world_ask(const struct world *world, uint32_t node, world_node_call *look, void *data,
               size_t bytes);
/* The same for hardware and witnesses, which see into a simulated node that hangs. */
bool world_inspect(const struct world *world, uint32_t node, world_node_call *look, void *data,
                   size_t bytes);
/* A process that is frozen makes the call when it thaws, and one that is off never does. */
void world_tell(const struct world *world, uint32_t node, world_node_call *call, void *data,
                size_t bytes);

enum world_showing {
    WORLD_IN_PASSING, /* the node goes on */
    WORLD_AT_REST,    /* it stands still until the call has returned */
    WORLD_WITH_DISKS, /* the same, and the call may read the media */
};
void world_show(struct world *world, enum world_showing how, world_witness_call *call,
                const void *data, size_t bytes);

/* The node stands still until its administrator has said yes or no. */
bool world_consult(struct world *world, world_question *question, const void *data, size_t bytes);
/* The record as a cause for those of a node. Causes do not cross processes. */
uint64_t world_cause_at_node(const struct world *world, uint64_t cause);

/* The node that has the current instance of a VM or standby; SIM_NONE if none has. `is_filled`: the
 * instance has booted, or has been given a state. */
uint32_t world_find_instance(const struct world *world, uint32_t site_vm, bool *is_filled);

/* Calls `share` for what belongs to the loads of guests or to witnesses, and so outlives the
 * process of a node. `place` is the address of a pointer to it, which may be NULL. */
struct world_sharing {
    void (*share)(void *context, void *place, size_t bytes);
    void *context;
};
void world_share(struct world *world, const struct world_sharing *sharing);

/* What a real run puts into world.stand_in. The context of a call is `context`. */
struct world_stand_in {
    void *context;
    /* What carries out an item here. */
    const struct action *(*action_of)(void *context, const struct scenario_item *item);

    /* ---- of the supervisor; NULL elsewhere ---- */
    /* The machine is about to change so, and nothing has been recorded of it yet. */
    void (*machine_changes)(void *context, struct world_machine *machine, enum machine_news news);
    bool (*ask)(void *context, uint32_t node, world_node_call *look, void *data, size_t bytes);
    void (*tell)(void *context, uint32_t machine, world_node_call *call, const void *data,
                 size_t bytes);
    uint32_t (*find_instance)(void *context, uint32_t origin, bool *is_filled);

    /* ---- of a machine; NULL elsewhere ---- */
    void (*show)(void *context, enum world_showing how, world_witness_call *call, const void *data,
                 size_t bytes);
    bool (*consult)(void *context, world_question *question, const void *data, size_t bytes);
};

#endif
