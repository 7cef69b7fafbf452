/* checks/judge/cluster/judge_patch.h - what each `patch` has done with the nodes of its cluster. */
#ifndef ORRERY_CHECKS_JUDGE_PATCH_H
#define ORRERY_CHECKS_JUDGE_PATCH_H

#include "checks/judge/cluster/judge_groups.h"
#include "cluster/orders/orders_records.h"

/* A running VM for which a patch found no other node. */
struct patch_stay {
    struct patch_stay *next;
    uint32_t vm;
    uint32_t obstacles; /* As in judge_refusals.h. */
    const char *why;
};

struct patched_node {
    struct patched_node *next; /* The list is in the order in which the nodes were patched. */
    uint32_t item, node;
    int64_t order;  /* The id of the order in records. */
    sim_time began; /* When its first step began. */
    struct patch_stay *stays;
    uint32_t drains;      /* How often its drain has begun. */
    enum patch_step step; /* The latest step. */
    sim_time since;       /* When `step` began. */
    /* The time spent in earlier steps waiting until the cluster could spare the node. */
    sim_time waited;
    const char *why; /* Why the node waits, waited longest, failed or was skipped; or NULL. */
    sim_time spent[PATCH_DONE]; /* The time spent in each step, up to `since`. */
};
/* Returns the list of the nodes of all `patch` items. */
const struct patched_node *judge_patched_nodes(const struct judge *judge);

struct judge_patch {
    uint32_t patched, failed, skipped, moved;
    sim_time longest_pause; /* It is SIM_NEVER if no VM has moved or was paused. */
    uint32_t longest_vm;
    bool has_completed_longest; /* The move with that pause is one of `moved`. */
};
/* Fills in the totals of one `patch` item. */
void judge_patch(const struct judge *judge, uint32_t item, struct judge_patch *out);
/* Returns the `patch` item that started the move, or SIM_NONE. Such a move leaves a node that is
 * being drained, or returns a VM to a patched node. */
uint32_t judge_patch_of_move(const struct judge *judge, const struct own_move *move);
/* Returns whether a patch started the move. */
bool judge_patch_has_move(const struct judge *judge, const struct own_move *move);
/* Returns whether the node's patch moved the VM off the node and has not moved it back. */
bool judge_patch_left_away(const struct judge *judge, const struct patched_node *node, uint32_t vm);
/* Returns whether the outage began because the patch rebooted this node. */
bool judge_patch_has_stopped(const struct patched_node *node, const struct outage *outage);

#endif
