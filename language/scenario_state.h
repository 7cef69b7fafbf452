/* language/scenario_state.h - the keys that say in which state the parts of a scenario begin.
 *
 * The rules S1 to S6 of scenario.h hold here. schema_state.c has the keys, state_rules.c checks them,
 * and state.h tells what is wrong with a state. */
#ifndef ORRERY_LANGUAGE_SCENARIO_STATE_H
#define ORRERY_LANGUAGE_SCENARIO_STATE_H

#include <stdbool.h>
#include <stdint.h>

struct yaml_node;

enum scenario_node_state {
    SCENARIO_NODE_UP,
    SCENARIO_NODE_PAUSED,
    SCENARIO_NODE_DOWN,
    SCENARIO_NODE_QUARANTINED
};

static inline bool scenario_state_is_down(enum scenario_node_state state)
{
    return state == SCENARIO_NODE_DOWN || state == SCENARIO_NODE_QUARANTINED;
}

/* The state of a witness, or of a VM's role. */
enum scenario_health { SCENARIO_OK, SCENARIO_FAILED };

struct scenario_down_link {
    const struct yaml_node *source;
    const char *link;    /* The link's name without its node, such as "lan" or "lan/2". */
    const char *adapter; /* May be NULL. */
    enum { SCENARIO_LACKS_CABLE, SCENARIO_LACKS_CONTACT, SCENARIO_LACKS_SESSION } lacks;
    bool is_partial;
    int64_t paths_left, paths_wanted; /* Each may be QUANTITY_ABSENT. */
};

/* The free space of a volume, a share or a host's store. */
struct scenario_space {
    const struct yaml_node *source; /* NULL if it is not given. */
    int64_t bytes;
    int64_t of_bytes; /* QUANTITY_ABSENT stands for the size of the volume or share. */
};

/* A drive of Windows, or a local storage of Proxmox VE. */
struct scenario_store {
    const struct yaml_node *source;
    const char *name;
    int64_t size_bytes, free_bytes;
};

enum scenario_redirection {
    SCENARIO_BY_UNKNOWN,
    SCENARIO_BY_REFS,
    SCENARIO_BY_FILTER,
    SCENARIO_BY_TIERING,
    SCENARIO_BY_REQUEST
};

struct scenario_old_snapshot {
    const struct yaml_node *source;
    const char *name;           /* NULL for files that belong to no listed checkpoint. */
    int64_t age_ns, size_bytes; /* Each may be QUANTITY_ABSENT. */
};

/* From SCENARIO_REPLICA_PAUSED to SCENARIO_REPLICA_NEEDS_RESYNC, nothing is sent until an order. */
enum scenario_replica_state {
    SCENARIO_REPLICA_AUTO, /* only while loading */
    SCENARIO_REPLICATING,
    SCENARIO_REPLICA_BEHIND,
    SCENARIO_REPLICA_PAUSED,
    SCENARIO_REPLICA_ERROR,
    SCENARIO_REPLICA_NEEDS_RESYNC,
    SCENARIO_REPLICA_NO_COPY
};

static inline bool scenario_state_is_stopped(enum scenario_replica_state state)
{
    return state >= SCENARIO_REPLICA_PAUSED && state <= SCENARIO_REPLICA_NEEDS_RESYNC;
}

#endif
