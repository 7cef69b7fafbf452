/* testbed/run/observers/move_samples.c - samples both ends of each migration that is in pre-copy. */
#include "testbed/run/observers/move_samples.h"

#include "cluster/migration/live_migration.h"
#include "cluster/migration/migration_records.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_qos.h"
#include "language/timeline/scenario_timeline.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

#define INTERVAL_NS (100 * SIM_MS)
/* While nothing migrates, the interval grows with the age of the run. */
#define IDLE_DIVISOR 16384

/* The byte counters of a link in the direction of the migration, and the CPU time of its node's
 * guests. */
struct counters {
    uint64_t bytes_of[FRAME_TRAFFICS];
    sim_time guests_ns;
};

struct watch {
    struct watch *next;
    uint32_t item;
    sim_time read_at; /* When the counters were last read, or SIM_NEVER. */
    /* One entry per member of the NIC team: first the source's, then the target's. */
    struct counters seen[];
};

struct move_samples {
    struct world *world;
    const struct judge *judge;
    struct watch *watches;
    sim_time next;
    struct {
        sim_time read_at, guests_ns;
        /* A cache per node: many migrations share a node, and reading its CPU time visits all its
     * VMs. */
    } nodes[];
};

static uint32_t links_per_node(const struct move_samples *samples, uint32_t item)
{
    uint32_t network = judge_migration(samples->judge, item)->network;
    return scenario_team_size(&samples->world->scenario->networks[network].team);
}

/* Starts to sample a live migration of the timeline when the record says that it has entered
 * pre-copy. */
static void on_step(void *context, const struct record *record)
{
    struct move_samples *samples = context;
    const struct scenario *scenario = samples->world->scenario;
    const struct migration_step_fields *step = record_fields(record);
    uint64_t item = (uint64_t)step->request - 1;
    if (step->number != LIVE_MIGRATION_PRE_COPY || item >= scenario->item_count ||
        scenario->timeline[item].kind != SCENARIO_MIGRATE ||
        judge_migration(samples->judge, (uint32_t)item)->network == SIM_NONE) {
        return;
    }
    size_t links = 2 * (size_t)links_per_node(samples, (uint32_t)item);
    struct watch *watch = checked_calloc(1, sizeof *watch + links * sizeof watch->seen[0]);
    *watch = (struct watch){samples->watches, (uint32_t)item, SIM_NEVER};
    samples->watches = watch;
}

struct move_samples *move_samples_new(struct world *world, const struct judge *judge)
{
    struct move_samples *samples =
        checked_calloc(1, sizeof *samples + world->scenario->node_count * sizeof samples->nodes[0]);
    *samples = (struct move_samples){.world = world, .judge = judge, .next = SIM_NEVER};
    if (world->scenario->item_room > 0) {
        samples->next = INTERVAL_NS; /* a migration may yet be added */
    }
    for (uint32_t i = 0; i < world->scenario->item_count; i++) {
        if (world->scenario->timeline[i].kind == SCENARIO_MIGRATE) {
            samples->next = INTERVAL_NS;
        }
    }
    const char *step = migration_record_kinds[MIGRATION_STEP].name;
    recorder_listen(world->recorder, recorder_kind_find(world->recorder, step), on_step, samples);
    return samples;
}

static void drop(struct watch **link)
{
    struct watch *watch = *link;
    *link = watch->next;
    free(watch);
}

void move_samples_free(struct move_samples *samples)
{
    while (samples != NULL && samples->watches != NULL) {
        drop(&samples->watches);
    }
    free(samples);
}

sim_time move_samples_next(const struct move_samples *samples)
{
    return samples->next;
}

/* Returns how much the counters have grown since `seen`, and updates `seen`. */
static struct counters read_gain(const struct link *link, sim_time guests_ns, struct counters *seen)
{
    struct link_statistics now = link_statistics(link);
    struct counters gain = {.guests_ns =
                                guests_ns > seen->guests_ns ? guests_ns - seen->guests_ns : 0};
    seen->guests_ns = guests_ns;
    for (uint32_t i = 0; i < FRAME_TRAFFICS; i++) {
        gain.bytes_of[i] = now.bytes_of[i] - seen->bytes_of[i];
        seen->bytes_of[i] = now.bytes_of[i];
    }
    return gain;
}

/* Records a sample of the migration's source or target. In a NIC team, the member with the most
 * migration traffic is sampled. */
static void take_end(struct move_samples *samples, struct watch *watch, bool target)
{
    struct world *world = samples->world;
    const struct judge_migration *m = judge_migration(samples->judge, watch->item);
    const struct scenario_part node = {SCENARIO_NODE, target ? m->to_node : m->from_node};
    uint32_t first = scenario_link_find(world->scenario, node, m->network);
    if (first == SIM_NONE) {
        return;
    }

    uint32_t count = links_per_node(samples, watch->item);
    if (samples->nodes[node.index].read_at != sim_now(world->sim)) {
        samples->nodes[node.index].read_at = sim_now(world->sim);
        samples->nodes[node.index].guests_ns = vm_host_served(&world->nodes[node.index].vm_host);
    }
    sim_time guests_ns = samples->nodes[node.index].guests_ns;

    struct counters most = {0};
    for (uint32_t i = 0; i < count; i++) {
        const struct world_link *link = &world->links[first + i];
        struct counters gain = read_gain(target ? link->to : link->from, guests_ns,
                                         &watch->seen[target ? count + i : i]);
        if (i == 0 || gain.bytes_of[FRAME_OF_MIGRATION] > most.bytes_of[FRAME_OF_MIGRATION]) {
            most = gain;
        }
    }

    if (watch->read_at != SIM_NEVER) {
        const struct sample_migration_fields fields = {
            .request = watch->item + 1,
            .interval = sim_now(world->sim) - watch->read_at,
            .migration = (int64_t)most.bytes_of[FRAME_OF_MIGRATION],
            .storage = (int64_t)most.bytes_of[FRAME_OF_STORAGE],
            .other = (int64_t)(most.bytes_of[FRAME_OF_CLIENTS] + most.bytes_of[FRAME_OF_HTTP] +
                               most.bytes_of[FRAME_OF_CLUSTER]),
            .guests = most.guests_ns,
        };
        world_say(world, RUN_SAMPLE_MOVE, world->nodes[node.index].origin, 0,
                  record_values(&fields), "");
    }
}

void move_samples_take(struct move_samples *samples)
{
    sim_time now = sim_now(samples->world->sim);
    SIM_ASSERT(now == samples->next);
    for (struct watch **link = &samples->watches; *link != NULL;) {
        if (judge_migration(samples->judge, (*link)->item)->step != JUDGE_PRE_COPY) {
            drop(link);
            continue;
        }
        take_end(samples, *link, false);
        take_end(samples, *link, true);
        (*link)->read_at = now;
        link = &(*link)->next;
    }
    samples->next = now + INTERVAL_NS + (samples->watches == NULL ? now / IDLE_DIVISOR : 0);
}
