/* checks/oracles/trackers/impact_private.h - the state that the files of the impact tracker share.
 *
 * impact_records.c receives the records, and passes faults to impact_faults.c and orders to
 * impact_orders.c. All three count disruptions through impact_parts.c. The rules T1 to T10 are in
 * impact.h. */
#ifndef ORRERY_CHECKS_IMPACT_PRIVATE_H
#define ORRERY_CHECKS_IMPACT_PRIVATE_H

#include "checks/oracles/trackers/impact.h"

#define TOLERANT_VOTES_MIN 3 /* The fewest votes of which a majority survives the loss of one. */

/* The disruptions of one part, or of a class of parts. */
struct disruptions {
    uint32_t count;      /* The number of disruptions that are active now. */
    sim_time changed_at; /* When a disruption last began or ended. */
};

struct node_impact {
    struct disruptions direct; /* Of the node itself, or of its drives. */
    struct disruptions links;
    bool is_evicted;
    bool had_decisive_vote; /* Quorum may have depended on it when its disruption began (T2). */
    bool is_partitioned;    /* It is cut off from the other node of a two-node cluster (T2). */
    sim_time stopped_at;    /* When the node last stopped, or 0 if it never has. */
    sim_time timed_out_at;  /* When a long round trip last caused a timeout (T9), or 0. */
};

struct vm_impact {
    struct disruptions direct; /* Of the VM itself. */
    struct disruptions orders; /* All orders about the VM, even those that affect nothing. */
    /* The last disruption at the VM's previous node, or during an earlier exposure. */
    sim_time carried_over_at;
    bool is_half_replaced; /* An import or a restore has failed (T5). */
    bool is_storage_full;  /* The VM has found its storage full (T5). */
    bool is_unmovable;     /* A patch that may shut the VM down has found no target for it (T6). */
    uint32_t node;         /* The node on which the VM ran last. */
    uint64_t series;       /* The disruption series to which the VM is exposed (T4). */
    sim_time exposed_at;
    /* The node before `node`, and when the VM left it (T10). */
    uint32_t left_node;
    sim_time left_at;
    bool is_paused_by_latency; /* The VM is paused because of long round trips (T9). */
    /* The instance that a user's own service has changed (T8), or 0. */
    int64_t user_changed_instance;
};

struct impact_state {
    struct disruptions world;          /* Of all parts other than VMs. */
    struct disruptions networks;       /* Of any network, switch or site. */
    struct disruptions dropped_frames; /* Frames that links drop without any fault. */
    /* The number of the current disruption series. A new series begins after a settled period. */
    uint64_t series;
    struct severity severity;    /* The combined effect of the current series. */
    sim_time previous_series_at; /* The time of the last disruption of the previous series. */
    struct node_impact *nodes;
    struct vm_impact *vms;
    struct disruptions *arrays, *clients, *lines;
    const struct node_impact **coordinators; /* For each volume: the node that mounted it last. */
    bool *is_active;                         /* For each timeline item. */
};

/* What an event adds to the number of active disruptions. */
enum disruption_delta { DISRUPTION_ENDS = -1, DISRUPTION_INSTANT = 0, DISRUPTION_BEGINS = 1 };

/* The beginning or the end of a disruption, or one that takes no time. */
struct impact_change {
    const struct oracle_run *oracle;
    sim_time now;
    enum disruption_delta delta;
    /* The severity of the series already accounts for the disruption (T6). If not, it may do any
     * harm. */
    bool is_in_severity;
};

/* Returns the state for writing. `tracker` is the context of one of this tracker's readings. */
static inline struct impact_state *tracker_state(const struct oracle_run *tracker)
{
    return tracker->state;
}

/* Returns whether a disruption begins or ends, or DISRUPTION_INSTANT if it does neither. */
static inline enum disruption_delta delta_between(bool was_active, bool is_active)
{
    if (was_active == is_active) {
        return DISRUPTION_INSTANT;
    }
    return is_active ? DISRUPTION_BEGINS : DISRUPTION_ENDS;
}

/* Returns when the last disruption ended, or SIM_NEVER while one is active. */
static inline sim_time last_disrupted(struct disruptions disruptions)
{
    return disruptions.count > 0 ? SIM_NEVER : disruptions.changed_at;
}

/* Returns whether a disruption is active or ended within the last IMPACT_GRACE_NS. */
static inline bool is_recently_disrupted(struct disruptions disruptions, sim_time now)
{
    return last_disrupted(disruptions) >= now - IMPACT_GRACE_NS;
}

/* Returns whether the node or its links were recently disrupted. */
static inline bool is_node_recently_disrupted(const struct node_impact *node, sim_time now)
{
    return is_recently_disrupted(node->direct, now) || is_recently_disrupted(node->links, now);
}

/* ---- impact_parts.c ---- */

/* Applies the change to these disruptions only. */
void impact_apply(struct disruptions *disruptions, struct impact_change change);
/* Starts a new series of disruptions if the world has been settled, and returns the severity of the
 * current series. Call it before a disruption of the world is applied. */
struct severity *impact_join_series(const struct oracle_run *oracle, sim_time now);
/* Applies the change to one part's disruptions, and to the totals and the severity of the whole
 * world. */
void impact_apply_to_world(struct disruptions *disruptions, struct impact_change change);
/* Applies the change to a machine or an array, and ignores other parts. For a node, `only_links`
 * says that its links are disrupted rather than the node itself. */
void impact_affect_machine(struct impact_change change, struct scenario_part part, bool only_links);
/* Applies the struct impact_change in `context` to the entry that tracks `part`. */
void impact_affect_part(void *context, struct scenario_part part);
/* Records that the item has started or ended. Returns false if that was already known, or if
 * `item` is SIM_NONE. */
bool impact_update_active(const struct oracle_run *oracle, uint32_t item, bool starts);
/* Exposes the VM to the current series of disruptions, if one is in progress (T4). */
void impact_expose(struct impact_state *state, uint32_t vm, sim_time now);

/* ---- impact_faults.c ---- */

/* Applies the start or the stop of a fault to all that the fault affects. */
void impact_track_fault(const struct oracle_run *oracle, const struct record *record, bool starts);

/* ---- impact_orders.c ---- */

/* Applies the start or the end of an order to all that it names. Ignores other actions. */
void impact_track_order(const struct oracle_run *oracle, const struct record *record, bool starts);

#endif
