/* checks/checkup/checkup.h - the recovery check, which requires a world to work with the parts
 * that are still up.
 *
 * A checkup polls the judge's facts until all requirements hold at one instant, or until a
 * requirement is overdue. It never changes a model directly: it selects ordinary orders, which
 * its action then fires.
 *
 *  K1. A checkup requires that every order has ended; that each cluster member has quorum,
 *      accesses its volumes directly, and leaves quarantine in time; that each VM that should be
 *      on runs exactly once and gets answers from the disks that it uses; that each replica has
 *      completed a cycle; and that each mirror is healthy. No member may keep using a lost link.
 *  K2. Then one VM of each cluster, and one VM outside of clusters, has to migrate. Where no VM
 *      can migrate, a VM is paused and resumed instead. Afterwards K1 has to hold again.
 *  K3. The checkup switches on or resumes a VM that should run, as an administrator would, but
 *      only if its orders and the faults allow that it is off or paused (ordered.h).
 *      Likewise it resumes a node if a replica stands still at a site with only paused nodes.
 *  K4. The time limit is derived from the scenario's timers. It restarts with each fault, with
 *      each order that does not come from a checkup, and whenever the number of unmet
 *      requirements reaches a new low. It does not run while a failed volume awaits its retry.
 *  K5. A requirement is skipped only if it does not hold and a skip reason (skip_reasons.h) applies
 *      to that very requirement.
 *  K6. With `unharmed`, a bystander (a VM that needs no part that is down) must not have stopped
 *      or seen an error since the last fault began or ended, and must not have waited longer
 *      than failure detection takes.
 *  K7. Each subject (effects.h) has a value that the orders and faults allow. The checkup gives no
 *      order while that is still open.
 *  K8. Last, redundancy has to be back: a mirror is rebuilt while its pool has room, and each path
 *      that works is in use. If the run ends too soon for that, this alone is skipped.
 *
 * In detail, these rules mean:
 *  - K1: After a link has failed, each node has four leases to stop using the link for requests
 *    to other nodes. The cluster may keep a VM stopped only because its storage is full, or
 *    because a quarantine is in force. Only a mirror whose drives are all present has to become
 *    healthy.
 *  - K6: A mirror whose drives are all present must not have gone offline either.
 *  - K8: A mirror has to be rebuilt only if its pool retires failed drives. If the rebuild may
 *    take longer than the time limit, it is enough that the rebuild has begun. If `retire-after`
 *    delays even its start beyond that limit, the checkup does not wait for it. The paths are
 *    each iSCSI path to a LUN that is in use, each network to an SMB share with open files, and
 *    each cluster network between two nodes. */
#ifndef ORRERY_CHECKS_CHECKUP_H
#define ORRERY_CHECKS_CHECKUP_H

#include "base/report_text.h"
#include "checks/checkup/effects.h"
#include "checks/judge/judge.h"

#define CHECKUP_POLL_MAX_NS (INT64_C(4999) * SIM_MS) /* The longest time between two polls. */

/* The arguments of the `checkup` action. */
struct checkup_arguments {
    const struct yaml_node *source;
    bool gives_test_orders, checks_bystanders;
};

struct checkup_result {
    /* The number of requirements that held, and a bit set of skip reasons. */
    uint32_t met_count, skip_reasons;
    struct report_text failure; /* The failure message; empty unless the checkup has failed. */
};

/* A way from a node to a LUN, a share or another member of its cluster. */
struct checkup_path {
    uint32_t node;
    struct scenario_part to;
    uint32_t network; /* The network of the far end. */
    /* The path's place among the node's paths to a LUN (by controller, then by portal) or to a
     * share (by portal). */
    uint32_t number;
};

/* Reads what nodes know and do not record. */
struct checkup_survey {
    /* Returns the subject's value as the node has it, or QUANTITY_ABSENT if it cannot tell. */
    int64_t (*setting)(void *context, uint32_t node, struct subject subject);
    /* Returns whether the node would use the path if it did not take it for broken. */
    bool (*is_path_unused)(void *context, struct checkup_path path);
    /* Returns whether the node may send requests to another member on the path. */
    bool (*is_member_path_used)(void *context, struct checkup_path path);
    void *context;
};

struct checkup;

/* Fills in the orders that the checkup `item` may give (timeline_expand.h). */
void checkup_add_steps(struct scenario *scenario, uint32_t item, struct diagnostics *diagnostics);
/* Returns the timeline index of the order with which the checkup `item` may resume the node, or
 * SIM_NONE. The caller of checkup_add_steps turns that step into a `resume-node`. */
uint32_t checkup_step_of_node(const struct scenario *scenario, uint32_t item, uint32_t node);

/* Creates the state of the checkup at timeline index `item`. `scenario` must be the scenario
 * that the world was built from. All arguments are borrowed. */
struct checkup *checkup_new(struct arena *arena, const struct scenario *scenario,
                            const struct judge *judge, struct checkup_survey survey, uint32_t item);
/* Records that a request of the VM has failed because its storage is full. */
void checkup_note_storage_full(struct checkup *checkup, uint32_t vm);
/* Polls the requirements once. Returns true if the checkup is over, with its outcome in
 * `result`. To give an order, it calls `fire` with the order's timeline index. */
bool checkup_poll(struct checkup *checkup, sim_time now, void (*fire)(void *context, uint32_t item),
                  void *context, struct checkup_result *result);

/* Parts that are assumed to fail. */
struct checkup_losses {
    const struct scenario_part *items;
    uint32_t count;
    /* The part is a node that fails just before another node is back. */
    bool overlaps_another_loss;
};
/* Returns whether every cluster and VM could keep working if, after a full recovery, these parts
 * failed one by one. */
bool checkup_tolerates_losses(const struct scenario *scenario, const struct judge *judge,
                              sim_time now, const struct checkup_losses *parts);
/* Sets `works[vm]` for each VM to whether the VM runs, has had answers from its disks since the
 * last fault, and has a link to each of its networks. */
void checkup_list_working(const struct scenario *scenario, const struct judge *judge, sim_time now,
                          bool *works);

#endif
