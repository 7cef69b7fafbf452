/* testbed/judge/judge_patch.h - what each `patch` has done with the nodes of its cluster. */
#ifndef ORRERY_TESTBED_JUDGE_PATCH_H
#define ORRERY_TESTBED_JUDGE_PATCH_H

#include "cluster/orders/orders_records.h"
#include "testbed/judge/judge_groups.h"

struct patched_node {
    struct patched_node *next; /* in their turn */
    uint32_t item, node;
    enum patch_step step;       /* the last */
    sim_time since;             /* when that began */
    sim_time waited;            /* in earlier steps, for the cluster to be able to let it go */
    const char *why;            /* it last waited, has failed or was skipped; else NULL */
    sim_time spent[PATCH_DONE]; /* in each step, until `since` */
};
/* Of all items. */
const struct patched_node *judge_patched_nodes(const struct judge *judge);

struct judge_patch {
    uint32_t patched, failed, skipped, moved;
    sim_time longest_pause; /* SIM_NEVER: no VM has moved */
    uint32_t longest_vm;
};
void judge_patch(const struct judge *judge, uint32_t item, struct judge_patch *out);
/* Whether a patch began it. */
bool judge_patch_has_move(const struct judge *judge, const struct own_move *move);
/* Whether its patch moved the VM off this node, and has not brought it back. */
bool judge_patch_left_away(const struct judge *judge, const struct patched_node *node, uint32_t vm);

#endif
