/* testbed/checkup/situation.h - what is down at one instant, what is wanted, and what that leaves
 * possible for each VM. Private to this folder. */
#ifndef ORRERY_TESTBED_SITUATION_H
#define ORRERY_TESTBED_SITUATION_H

#include "testbed/checkup/checkup.h"
#include "testbed/judge/excuses.h"
#include "testbed/judge/judge_health.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/spare/spare.h"

struct situation_vm {
    const struct scenario_vm *at_site; /* that is its primary now */
    uint32_t node;                     /* that has it, or had it last */
    bool runs, is_wanted, was_paused_as_replica;
    bool was_ordered;   /* to do anything but migrate */
    bool may_lack_disk; /* an order may have removed one */
    sim_time started_at,
        stopped_at;      /* the latest order that switched it on, and that may have left it off */
    sim_time decided_at; /* when the latest order about its power began */
    enum excuse doubt;   /* what has happened to it or its disks; none that is certain */
};

struct situation_cluster {
    uint32_t members;
    bool was_changed;  /* a node was evicted or has joined */
    bool keeps_quorum; /* as promised */
    bool works;        /* so, or in fact */
    enum excuse doubt;
};

struct situation {
    const struct scenario *scenario;
    const struct judge *judge;
    const struct judge_health *health;
    struct arena arena;
    struct spare spare;
    struct spare_loss *losses;
    struct spare_tenant *tenants;
    struct situation_vm *vms;
    struct situation_cluster *clusters;
    uint32_t *companies; /* as storage_companies, by where the disks are now */
    sim_time now;
    sim_time disturbed_at; /* by a fault, or by an order that is no checkup's */
    enum excuse doubt; /* of any node or array, and so of orders and replicas, which may need any */
};

/* `further` is NULL, or parts that are taken to fail one by one after all has recovered. */
void situation_open(struct situation *s, const struct scenario *scenario, const struct judge *judge,
                    sim_time now, const struct checkup_losses *further);
void situation_close(struct situation *s);

/* Until then all may look well, because leases last and answers are on their way. */
sim_time situation_noticed_at(const struct situation *s);
/* Whether a disk under the place has lost or changed data without saying so. */
bool situation_has_lied(const struct situation *s, struct scenario_part part);
bool situation_is_member(const struct situation *s, uint32_t node);
/* Why the VM could not go on running on this node. */
enum excuse situation_obstacle_on(const struct situation *s, uint32_t vm, uint32_t node);
/* Whether the VM, and all that move with it, could start there. */
bool situation_admits(const struct situation *s, uint32_t vm, uint32_t node);
/* Why it could run nowhere. */
enum excuse situation_obstacle(const struct situation *s, uint32_t vm);
/* Why its replica could get no changes. */
enum excuse situation_replica_obstacle(const struct situation *s, uint32_t vm);
/* Walks the disks that it has now, its folder and its journal. The cursor starts at 0. */
const struct scenario_vm_disk *situation_next_disk(const struct situation *s, uint32_t vm,
                                                   uint32_t *cursor);

static inline struct scenario_part node_part(uint32_t node)
{
    return (struct scenario_part){SCENARIO_NODE, node};
}

static inline enum excuse either(enum excuse first, enum excuse second)
{
    return first != EXCUSE_NONE ? first : second;
}

static inline sim_time later(sim_time a, sim_time b)
{
    return a > b ? a : b;
}

#endif
