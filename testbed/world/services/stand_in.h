/* testbed/world/services/stand_in.h - how the testbed reaches node software, which may be another process.
 *
 * In a real run (testbed/real) each process has the whole world, but runs the software of at
 * most one machine. The supervisor runs no node software; it has the timeline and the witnesses.
 * Code that crosses this process boundary is written once, as a function and a struct:
 *
 *     administrator ── world_ask, world_tell ──► node ── world_show ──► witness
 *
 * In a simulated run, each of these is a plain function call.
 *
 *  I1. The struct is copied. It may point to anything that existed before time 0, such as
 *      settings and functions, because those have the same address in every process.
 *  I2. None of the functions blocks. */
#ifndef ORRERY_TESTBED_WORLD_STAND_IN_H
#define ORRERY_TESTBED_WORLD_STAND_IN_H

#include "testbed/world/world.h"

struct action;
struct scenario_item;

typedef void world_node_call(struct world_machine *node, void *data);
typedef void world_witness_call(struct world *world, const void *data);
typedef bool world_question(struct world *world, const void *data);

/* Calls `look` on the node, which must change nothing but `data`. Returns false without a call
 * if the node cannot answer: its process is off or frozen, or the caller is the process of
 * another node. A simulated node that hangs does not answer either. */
bool world_ask(const struct world *world, uint32_t node, world_node_call *look, void *data,
               size_t bytes);
/* Works like world_ask, but also reads a simulated node that hangs. It is for hardware and
 * witnesses. */
bool world_inspect(const struct world *world, uint32_t node, world_node_call *look, void *data,
                   size_t bytes);
/* Makes the node run `call`. A frozen process makes the call when it thaws, and a process that
 * is off never does. */
void world_tell(const struct world *world, uint32_t node, world_node_call *call, void *data,
                size_t bytes);

enum world_showing {
    WORLD_IN_PASSING, /* The node continues without waiting. */
    WORLD_AT_REST,    /* The node waits until the call has returned. */
    WORLD_WITH_DISKS, /* The node waits, and the call may read the media. */
};
/* Makes `call` from a node, in the process that has the witnesses. */
void world_show(struct world *world, enum world_showing how, world_witness_call *call,
                const void *data, size_t bytes);

/* Asks the administrator a yes-or-no question from a node. The node waits for the answer. */
bool world_consult(struct world *world, world_question *question, const void *data, size_t bytes);
/* Returns `cause` for use in a node's records, or 0 in a real run, because causes do not cross
 * processes. */
uint64_t world_cause_at_node(const struct world *world, uint64_t cause);

/* Returns the node that has the current instance of a VM or standby, or SIM_NONE. `*is_filled`
 * is set to whether the instance has booted or has been given a state. */
uint32_t world_find_instance(const struct world *world, uint32_t site_vm, bool *is_filled);

/* A callback that moves an object to shared memory. `place` is the address of the pointer to the
 * object; that pointer may be NULL. */
struct world_sharing {
    void (*share)(void *context, void *place, size_t bytes);
    void *context;
};
/* Calls `share` for each object that belongs to guest loads or to witnesses, and so must outlive
 * the process of a node. */
void world_share(struct world *world, const struct world_sharing *sharing);

/* The callbacks that a real run installs as world.stand_in. Each receives `context` as its first
 * argument. */
struct world_stand_in {
    void *context;
    /* Returns the action that carries out an item in this process. */
    const struct action *(*action_of)(void *context, const struct scenario_item *item);

    /* ---- set in the supervisor; NULL elsewhere ---- */
    /* Called just before a machine changes its state, and before the change is recorded. */
    void (*machine_changes)(void *context, struct world_machine *machine, enum machine_news news);
    bool (*ask)(void *context, uint32_t node, world_node_call *look, void *data, size_t bytes);
    void (*tell)(void *context, uint32_t machine, world_node_call *call, const void *data,
                 size_t bytes);
    uint32_t (*find_instance)(void *context, uint32_t origin, bool *is_filled);

    /* ---- set in the process of a machine; NULL elsewhere ---- */
    void (*show)(void *context, enum world_showing how, world_witness_call *call, const void *data,
                 size_t bytes);
    bool (*consult)(void *context, world_question *question, const void *data, size_t bytes);
};

#endif
