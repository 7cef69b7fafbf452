/* testbed/world/witnesses/mirror_health.c - the one definition of a mirror's health, and of the states of drives.
 *
 * The health is what the latest coordinator has found, minus the drives of nodes that have lost
 * power since. It therefore changes before the cluster notices a crash, and is also defined
 * while there is no coordinator. */
#include "cluster/pool/ceph.h"
#include "language/hosts/scenario_clusters.h"
#include "sim/basics.h"
#include "sim/machine/task_holds.h"
#include "testbed/world/storage/world_mirrors.h"

static struct world_machine *node_with(const struct world_pool *pool, uint32_t drive)
{
    return world_machine(pool->world,
                         pool->cluster->nodes.items[pool->layout.drives[drive].member]);
}

/* Returns whether the pool's cluster, or Ceph's monitors, have had quorum, and no running node has
 * it now. */
static bool has_lost_quorum(struct world_pool *pool)
{
    const struct scenario_parts *nodes = &pool->cluster->nodes;
    bool has_quorum = false;
    for (uint32_t i = 0; i < nodes->count; i++) {
        const struct world_machine *node = world_machine(pool->world, nodes->items[i]);
        pool->with_quorum &= ~((member_set)!machine_is_on(node->machine) << i);
        has_quorum |= (pool->with_quorum >> i & 1) != 0 && !node->frozen;
    }
    pool->has_formed |= has_quorum;
    return pool->has_formed && !has_quorum;
}

/* Notes whether enough of Ceph's monitors have power. */
static void count_monitors(struct world_pool *pool)
{
    const struct scenario_parts *nodes = &pool->cluster->nodes;
    member_set powered = 0;
    for (uint32_t i = 0; i < nodes->count; i++) {
        powered |= (member_set)machine_is_on(world_machine(pool->world, nodes->items[i])->machine)
                   << i;
    }
    if (!pool->are_monitors_off) {
        pool->monitors_off_since = sim_now(pool->world->sim);
    }
    pool->are_monitors_off = !ceph_is_quorum(pool->cluster->pool.ceph.monitor_set, powered);
}

/* Returns the health of a mirror on Ceph, which is `health` unless that blocks its requests. */
static enum pool_health health_on_ceph(const struct world_mirror *mirror, enum pool_health health,
                                       bool lacks_quorum)
{
    struct drive_set acting = {{0}};
    if (lacks_quorum || mirror->pool->are_monitors_off) {
        return POOL_NO_MONITORS;
    }
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        drive_set_put(
            &acting, i,
            mirror->states[i] == POOL_DRIVE_CURRENT ||
                (mirror->states[i] == POOL_DRIVE_STALE && !drive_set_has(&mirror->blank, i)));
    }
    return health < POOL_NO_COPY && pool_fewest_copies(mirror->layout, mirror->shape, &acting) <
                                        mirror->shape->min_size
               ? POOL_BELOW_MIN_SIZE
               : health;
}

struct mirror_health {
    enum pool_health health;
    uint32_t copies; /* the fewest that a slab has in use */
};

/* Marks the drives of nodes without power as missing, and returns the mirror's health. */
static struct mirror_health health_of(struct world_mirror *mirror, bool lacks_cluster)
{
    struct drive_set in_use = {{0}}, in_reach = {{0}};
    uint32_t present = 0, expected = 0;
    enum pool_health health = mirror->found;

    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        const bool is_on = machine_is_on(node_with(mirror->pool, i)->machine),
                   holds = mirror->shape->held[i] > 0;
        enum pool_drive_state *state = &mirror->states[i];
        if (!is_on && *state < POOL_DRIVE_RETIRED) {
            *state = POOL_DRIVE_MISSING;
        }
        const bool answers =
            is_on && (*state <= POOL_DRIVE_STALE || *state == POOL_DRIVE_IN_MAINTENANCE);
        drive_set_put(&in_use, i, *state == POOL_DRIVE_CURRENT);
        drive_set_put(&in_reach, i,
                      *state == POOL_DRIVE_CURRENT ||
                          (answers && drive_set_has(&mirror->current, i)));
        present += answers;
        expected += holds || (*state != POOL_DRIVE_RETIRED && *state != POOL_DRIVE_NOT_ADDED);
        if (holds && *state == POOL_DRIVE_MISSING && health < POOL_DEGRADED) {
            health = POOL_DEGRADED;
        }
    }

    const uint32_t copies = pool_fewest_copies(mirror->layout, mirror->shape, &in_use);
    if (scenario_pool_is_ceph(&mirror->pool->cluster->pool)) {
        health = health_on_ceph(mirror, health, lacks_cluster);
    } else if (2 * present < expected) {
        health = POOL_NO_QUORUM;
    } else if (copies == 0 && !pool_covers(mirror->layout, mirror->shape, &in_reach)) {
        health = POOL_NO_COPY;
    } else if (health < POOL_NO_COPY && lacks_cluster) {
        health = POOL_NO_CLUSTER;
    }
    return (struct mirror_health){health, copies};
}

/* Returns what the reporting task has missed, or else the change of the world that is being made. */
static uint64_t present_cause(const struct world *world)
{
    const struct hold_wait *wait = task_next_wait();
    return wait != NULL ? wait->missed.cause : sim_cause(world->sim);
}

/* A pool is without quorum once its last member is. That one may have missed an earlier fault than
 * the others, and the later fault counts. */
static uint64_t cause_of_change(const struct world_mirror *mirror, bool lacks_cluster)
{
    uint64_t cause = present_cause(mirror->world);
    for (uint32_t i = 0; lacks_cluster && mirror->said_health < POOL_NO_COPY && i < MEMBERS_MAX;
         i++) {
        cause = max_u64(cause, mirror->pool->quorum_lost_by[i]);
    }
    return cause;
}

/* Marks a volume that goes offline now, until it is online again. */
static void hold_copies(const struct world_mirror *mirror, enum pool_health health, uint64_t cause)
{
    const struct sim *sim = mirror->world->sim;
    const uint64_t key = hold_key_of_thing(NULL, mirror->shape->name, RT_ASPECT_COPIES);
    if (health < POOL_NO_COPY) {
        holds_end(holds_of(sim), key, 0);
    } else if (mirror->said_health < POOL_NO_COPY) {
        holds_begin(holds_of(sim), key, cause, HOLD_FULLY);
    }
}

/* Records a volume's health, which is the worst of its stripes, if that has changed. */
static void say_health(struct world_mirror *mirror, bool lacks_cluster)
{
    enum pool_health health = POOL_HEALTHY;
    uint32_t copies = mirror->shape->copies;
    for (uint32_t i = 0; i <= mirror->shape->last_stripe; i++) {
        const struct mirror_health own = health_of(world_stripe(mirror, i), lacks_cluster);
        if (own.health > health) {
            health = own.health;
        }
        copies = min_u32(copies, own.copies);
    }

    if (health != mirror->said_health || copies != mirror->said_copies) {
        const struct mirror_state_fields fields = {
            .health = health,
            .copies = copies,
            .of = mirror->shape->copies,
        };
        const uint64_t cause = cause_of_change(mirror, lacks_cluster);
        world_say(mirror->world, RUN_MIRROR_STATE,
                  world_origin_of(mirror->world, mirror->shape->name), cause,
                  record_values(&fields), mirror->shape->name);
        hold_copies(mirror, health, cause);
        mirror->said_health = health;
        mirror->said_copies = copies;
    }
}

/* Records a drive's state and usage if they have changed. The state is the highest enum
 * pool_drive_state that any mirror gives the drive. */
static void say_drive(struct world_pool *pool, uint32_t drive)
{
    const struct pool_layout *layout = &pool->layout;
    const uint64_t slab_bytes = layout->slab_sectors * POOL_SECTOR_BYTES;
    struct said_drive now = {.is_said = true, .slots = pool_held_slots(layout, drive)},
                      *said = &pool->said[drive];
    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        const enum pool_drive_state state = world_pool_mirror(pool, i)->states[drive];
        if (state > now.state) {
            now.state = state;
        }
    }
    if (!said->is_said || now.state != said->state || now.slots != said->slots) {
        const struct pool_drive_fields fields = {
            .state = now.state,
            .bytes = (int64_t)(layout->drives[drive].slots * slab_bytes),
            .allocated = (int64_t)(now.slots * slab_bytes),
        };
        world_say(pool->world, RUN_POOL_DRIVE, node_with(pool, drive)->origin, 0,
                  record_values(&fields), layout->drives[drive].name);
        *said = now;
    }
}

void world_tell_health(struct world_pool *pool)
{
    const bool lacks_cluster = has_lost_quorum(pool);
    if (scenario_pool_is_ceph(&pool->cluster->pool)) {
        count_monitors(pool);
    }
    for (uint32_t i = 0; i < pool->layout.mirror_count;
         i += pool->layout.mirrors[i].last_stripe + 1) {
        say_health(world_pool_mirror(pool, i), lacks_cluster);
    }
    for (uint32_t i = 0; i < pool->layout.drive_count; i++) {
        say_drive(pool, i);
    }
}

void world_flip_quorum(struct world_pool *pool, uint32_t member)
{
    pool->with_quorum ^= member_set_of(member);
    pool->quorum_lost_by[member] =
        member_set_has(pool->with_quorum, member) ? 0 : present_cause(pool->world);
    world_tell_health(pool);
}

/* ---- the stripes of Ceph ---- */

/* A volume on Ceph, as its primaries have reported it. */
struct stripe_sums {
    int64_t epoch; /* It grows with the epoch of any stripe. */
    enum pool_health health;
    struct pool_totals totals;
};

static struct stripe_sums sum_stripes(const struct world_mirror *first)
{
    struct stripe_sums sums = {.health = POOL_HEALTHY};
    for (uint32_t i = 0; i <= first->shape->last_stripe; i++) {
        const struct world_mirror *stripe = world_stripe(first, i);
        sums.epoch += (int64_t)stripe->reporting_epoch;
        if (stripe->found > sums.health) {
            sums.health = stripe->found;
        }
        sums.totals.left += stripe->totals.left;
        if (stripe->found != POOL_HEALTHY) {
            sums.totals.waiting += stripe->totals.waiting;
        }
    }
    return sums;
}

void world_tell_stripe(struct world_mirror *stripe, const struct pool_sight *sight)
{
    const struct pool_mirror *shape = stripe->shape;
    struct world_mirror *first = world_pool_mirror(stripe->pool, sight->mirror - shape->stripe);
    struct rt *rt =
        world_machine(stripe->world, stripe->pool->cluster->nodes.items[sight->member])->rt;
    const bool is_new = sight->epoch > stripe->reporting_epoch;
    if (sight->epoch < stripe->reporting_epoch) {
        return;
    }

    stripe->reporting_epoch = sight->epoch;
    if (sight->what == POOL_COUNTS) {
        stripe->totals = sight->totals;
    } else if (sight->health == POOL_HEALTHY) {
        stripe->totals = (struct pool_totals){.left = is_new ? 0 : stripe->totals.left};
    } else if (is_new || sight->health >= POOL_NO_COPY) {
        /* Nobody copies what is left, until the primary says otherwise. */
        stripe->totals =
            (struct pool_totals){.waiting = stripe->totals.waiting + stripe->totals.left};
    }

    const struct stripe_sums sums = sum_stripes(first);
    if (sight->what == POOL_FINDS) {
        const struct mirror_health_fields fields = {
            .number = shape->volume,
            .epoch = sums.epoch,
            .health = sums.health,
            .drives = sight->present,
            .of = sight->expected,
        };
        rt_record(rt, &pool_record_kinds[POOL_RECORD_HEALTH], record_values(&fields), shape->name);
    }
    if (sight->totals.copied > 0 || sums.totals.left > 0 || first->said_totals.left > 0) {
        const struct mirror_repair_fields fields = {
            .number = shape->volume,
            .epoch = sums.epoch,
            .copied = (int64_t)sight->totals.copied,
            .left = (int64_t)sums.totals.left,
        };
        rt_record(rt, &pool_record_kinds[POOL_RECORD_REPAIR], record_values(&fields), shape->name);
        first->said_totals.waiting = 0; /* That record ends the backlog, unless another follows. */
    }
    if (sums.totals.waiting != first->said_totals.waiting) {
        const struct mirror_backlog_fields fields = {
            .number = shape->volume,
            .epoch = sums.epoch,
            .waiting = (int64_t)sums.totals.waiting,
        };
        rt_record(rt, &pool_record_kinds[POOL_RECORD_BACKLOG], record_values(&fields), shape->name);
    }
    first->said_totals = sums.totals;
}

void world_tell_pool_of(struct world *world, struct scenario_part machine)
{
    const uint32_t cluster =
        machine.kind == SCENARIO_NODE ? world->scenario->nodes[machine.index].cluster : SIM_NONE;
    struct world_pool *pool = cluster != SIM_NONE ? world_pool_of(world, cluster) : NULL;
    if (pool != NULL) {
        world_tell_health(pool);
    }
}
