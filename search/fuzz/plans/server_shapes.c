#include "search/fuzz/plans/server_shapes.h"

#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/chance.h"

#include <sys/param.h>

/* The lengths of the partitions of H2. They outlast a lease of half a minute and one of a minute, with
 * time to notice its end. */
#define FIRST_PARTITION_NS (40 * SIM_S)
#define LONG_PARTITION_NS  (90 * SIM_S)

/* The drafts of one stage. */
struct stage {
    const struct server_shapes *shapes;
    const struct draft *world;
    sim_time from; /* They fork together, so that the window is simulated only once. */
    struct draft *drafts;
    uint32_t count;
    uint32_t rival; /* The `rival` that the next draft gets. */
};

sim_time server_shapes_outage(const struct server_shapes *shapes)
{
    /* How much of a lease is left depends on when it was last renewed. */
    const sim_time outage = roundup(shapes->lease_ns * 3 / 2, SIM_S) + SIM_S;
    return shapes->lease_ns > 0 ? min_i64(outage, LONG_PARTITION_NS) : 0;
}

void server_shapes_learn(struct server_shapes *shapes, const struct draft *draft,
                         struct server_takeover takeover, bool has_passed)
{
    shapes->has_watched |= takeover.was_watched;
    if (shapes->lease_ns == 0 && takeover.lease_ns > 0) {
        shapes->rival = draft->rival;
    }
    shapes->lease_ns = max_i64(shapes->lease_ns, takeover.lease_ns);
    if (has_passed && takeover.was_watched && takeover.lease_ns > 0 &&
        takeover.successor != SIM_NONE) {
        shapes->parent = draft;
        shapes->successor = takeover.successor;
    }
}

bool server_shapes_follow(const struct server_shapes *shapes, struct draft *out)
{
    if (shapes->parent == NULL || shapes->rules->faults_max < 2) {
        return false;
    }
    /* The plan forks from the run without faults, so it must fork before its parent's fault. */
    *out = (struct draft){.parent = shapes->parent,
                          .step = DRAFT_FAULTS,
                          .from = shapes->parent->from,
                          .shape = SHAPE_SUCCESSOR_FAILS,
                          .successor = shapes->successor,
                          .outage_ns = server_shapes_outage(shapes)};
    return true;
}

/* Adds the draft to the stage, if the rules allow faults of the family. */
static void add_draft(struct stage *stage, enum catalog_family family, struct draft draft)
{
    if (plan_rules_allow(stage->shapes->rules, family)) {
        SIM_ASSERT(stage->count < SHAPES_STAGE_MAX);
        draft.parent = stage->world;
        draft.studies_event =
            (draft.shape == SHAPE_LEADER_KILLED || draft.shape == SHAPE_COMMAND) &&
            stage->shapes->rules->faults_max > 1;
        draft.traces_calls =
            draft.studies_event && plan_rules_allow(stage->shapes->rules, FAMILY_CALLS);
        stage->drafts[stage->count++] = draft;
    }
}

static void add_shape(struct stage *stage, enum catalog_family family, enum server_shape shape,
                      sim_time outage_ns)
{
    const bool takes_leader = shape == SHAPE_LEADER_CUT_OFF || shape == SHAPE_LEADER_KILLED;
    add_draft(stage, family,
              (struct draft){.step = DRAFT_FAULTS,
                             .from = stage->from,
                             .shape = shape,
                             .rival = stage->rival,
                             .outage_ns = outage_ns,
                             .watches_takeover =
                                 takes_leader && stage->shapes->rules->servers.is_replicated});
}

/* Adds the shapes that need no lease. The partition comes before the power cut if the leader is sure. */
static void add_first_shapes(struct stage *stage)
{
    const struct servers_window *window = &stage->shapes->rules->servers;
    const bool is_sure = window->leaders.evidence >= LEADER_ACKNOWLEDGES;
    if (window->is_replicated && is_sure) {
        add_shape(stage, FAMILY_NETWORK, SHAPE_LEADER_CUT_OFF, FIRST_PARTITION_NS);
    }
    if (window->may_settle) {
        add_shape(stage, FAMILY_MACHINE, SHAPE_ALL_LOSE_POWER, 0);
    }
    if (window->is_replicated && !is_sure) {
        add_shape(stage, FAMILY_NETWORK, SHAPE_LEADER_CUT_OFF, FIRST_PARTITION_NS);
    }
}

/* Cuts off each other candidate for the leader, if nobody took over from the guessed leader (H2). */
static void add_rival_partitions(struct stage *stage)
{
    const struct server_shapes *shapes = stage->shapes;
    while (shapes->has_watched && shapes->lease_ns == 0 &&
           plan_rules_allow(shapes->rules, FAMILY_NETWORK) &&
           stage->rival < shapes->rules->servers.leaders.rival_count) {
        stage->rival++;
        add_shape(stage, FAMILY_NETWORK, SHAPE_LEADER_CUT_OFF, FIRST_PARTITION_NS);
    }
}

/* Returns whether the partitions so far have missed the lease. A leader that the timeline changes may
 * have no lease at all. */
static bool has_missed_lease(const struct server_shapes *shapes)
{
    return shapes->has_watched && shapes->lease_ns == 0 &&
           shapes->rules->servers.leaders.term_count == 1;
}

sim_time server_shapes_pause(const struct server_shapes *shapes)
{
    return has_missed_lease(shapes) ? LONG_PARTITION_NS : server_shapes_outage(shapes);
}

/* Adds the longer partition of H2. */
static void add_long_partition(struct stage *stage)
{
    if (has_missed_lease(stage->shapes)) {
        add_shape(stage, FAMILY_NETWORK, SHAPE_LEADER_CUT_OFF, LONG_PARTITION_NS);
    }
}

static void add_outages(struct stage *stage)
{
    const struct servers_window *window = &stage->shapes->rules->servers;
    const sim_time outage = server_shapes_outage(stage->shapes);
    add_shape(stage, FAMILY_MACHINE, SHAPE_LEADER_KILLED, outage);
    if (window->is_replicated) {
        add_shape(stage, FAMILY_NETWORK, SHAPE_STALE_FOLLOWER, outage);
    }
}

static void add_successor_fault(struct stage *stage)
{
    stage->count = server_shapes_follow(stage->shapes, stage->drafts);
}

static void add_commands(struct stage *stage)
{
    for (uint32_t i = 0; i < stage->shapes->rules->servers.command_count; i++) {
        add_draft(stage, FAMILY_ADMIN,
                  (struct draft){.step = DRAFT_FAULTS,
                                 .from = stage->from,
                                 .shape = SHAPE_COMMAND,
                                 .rival = stage->rival,
                                 .command = i});
    }
}

sim_time server_shapes_draw_start(const struct server_shapes *shapes, const struct draft *world)
{
    const struct servers_window *window = &shapes->rules->servers;
    const struct chance chance = chance_key(shapes->rules->seed, "fuzz.shape", "");
    const uint64_t slots = servers_fork_slots(window);
    const uint64_t slot = (slots / 8) + chance_below(chance, world->number, max_u64(slots / 4, 1));
    return servers_fork_time(window, slot);
}

uint32_t server_shapes_next(struct server_shapes *shapes, const struct draft *world,
                            struct draft out[SHAPES_STAGE_MAX])
{
    static void (*const stages[])(struct stage *) = {add_first_shapes,    add_rival_partitions,
                                                     add_long_partition,  add_outages,
                                                     add_successor_fault, add_commands};
    struct stage stage = {.shapes = shapes,
                          .world = world,
                          .from = server_shapes_draw_start(shapes, world),
                          .drafts = out,
                          .rival = shapes->rival};
    while (stage.count == 0 && shapes->stage < ARRAY_LENGTH(stages)) {
        stages[shapes->stage++](&stage);
    }
    return stage.count;
}
