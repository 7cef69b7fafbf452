/* testbed/judge/judge_mirrors.c - facts and properties of mirrored volumes, and of the drives of pools. */
#include "testbed/judge/judge_mirrors.h"

#include "cluster/pool/pool_layout.h"
#include "testbed/judge/facts.h"
#include "testbed/judge/judge_volumes.h"
#include "testbed/judge/values.h"
#include "testbed/language/run_records.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_storage.h"
#include "words/power_state.h"

extern const struct facts facts_mirrors;

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct judge_mirror *mirrors; /* by volume */
};

/* ---- readings ---- */

/* NULL for old news of a coordinator that hung or was cut off. */
static struct judge_mirror *mirror_of(const struct state *state, const struct record *record,
                                      int64_t number, int64_t epoch)
{
    const struct scenario *scenario = state->scenario;
    uint32_t node = judge_touch(state->judge, record, SCENARIO_NODE);
    uint32_t volume =
        scenario->clusters[scenario->nodes[node].cluster].first_volume + (uint32_t)number;
    struct judge_mirror *mirror = &state->mirrors[volume];
    if (epoch < mirror->epoch) {
        return NULL;
    }
    mirror->since = mirror->epoch == 0 ? record->time : mirror->since;
    mirror->left_bytes = epoch > mirror->epoch ? 0 : mirror->left_bytes;
    mirror->epoch = epoch;
    judge_changed(state->judge, (struct scenario_part){SCENARIO_VOLUME, volume});
    return mirror;
}

static void set_health(struct judge_mirror *mirror, enum pool_health health, sim_time now)
{
    mirror->spent_ns[mirror->health] += mirror->epoch > 0 ? now - mirror->since : 0;
    mirror->since = now;
    mirror->health = health;
    mirror->left_bytes = health >= POOL_NO_COPY ? 0 : mirror->left_bytes;
}

static void take_health(void *context, const struct record *record)
{
    const struct mirror_health_fields *said = record_fields(record);
    struct judge_mirror *mirror = mirror_of(context, record, said->number, said->epoch);
    if (mirror != NULL) {
        set_health(mirror, (enum pool_health)said->health, record->time);
    }
}

static void take_drive(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct mirror_drive_fields *said = record_fields(record);
    const struct scenario_part disk = scenario_find(state->scenario, record->text);
    struct judge_mirror *mirror = mirror_of(state, record, said->number, said->epoch);
    if (mirror != NULL) {
        mirror->drives[disk.index] = (uint8_t)said->state;
        judge_changed(state->judge, disk);
    }
}

static void take_repair(void *context, const struct record *record)
{
    const struct mirror_repair_fields *said = record_fields(record);
    struct judge_mirror *mirror = mirror_of(context, record, said->number, said->epoch);
    if (mirror == NULL) {
        return;
    }
    if (mirror->left_bytes == 0) {
        mirror->job_bytes = 0;
    }
    mirror->job_bytes += (uint64_t)said->copied;
    mirror->repaired_bytes += (uint64_t)said->copied;
    mirror->left_bytes = (uint64_t)said->left;
}

/* A node that is off has no drives, whether its coordinators have noticed or not. */
static void lose_drives(const struct state *state, const struct scenario_cluster *cluster,
                        const struct pool_mirror *shape, uint32_t node, sim_time now)
{
    const struct pool_layout *layout = cluster->pool.layout;
    const struct scenario_part volume = {SCENARIO_VOLUME, cluster->first_volume + shape->volume};
    struct judge_mirror *mirror = &state->mirrors[volume.index];
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        if (cluster->nodes.items[layout->drives[i].member].index != node) {
            continue;
        }
        const struct scenario_part disk = scenario_find(state->scenario, layout->drives[i].name);
        mirror->drives[disk.index] = POOL_DRIVE_MISSING;
        if (drive_set_has(&shape->drives, i) && mirror->health < POOL_DEGRADED) {
            set_health(mirror, POOL_DEGRADED, now);
        }
        judge_changed(state->judge, disk);
        judge_changed(state->judge, volume);
    }
}

static void take_machine(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct scenario_part machine = judge_part_of(state->judge, record->origin);
    const uint32_t index =
        machine.kind == SCENARIO_NODE ? state->scenario->nodes[machine.index].cluster : SIM_NONE;
    const struct scenario_cluster *cluster =
        index != SIM_NONE ? &state->scenario->clusters[index] : NULL;
    if (cluster == NULL || cluster->pool.layout == NULL ||
        power_state_of(record) != POWER_STATE_OFF) {
        return;
    }
    for (uint32_t i = 0; i < cluster->pool.layout->mirror_count; i++) {
        lose_drives(state, cluster, &cluster->pool.layout->mirrors[i], machine.index, record->time);
    }
}

static const struct reading readings[] = {
    READS(pool_record_kinds[POOL_RECORD_HEALTH], take_health),
    READS(pool_record_kinds[POOL_RECORD_DRIVE], take_drive),
    READS(pool_record_kinds[POOL_RECORD_REPAIR], take_repair),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    {0},
};

/* ---- properties ---- */

static const char *const healths[] = {"healthy", "repairing", "degraded", "offline", NULL};
/* By enum pool_drive_state. */
static const char *const drive_states[] = {"current", "stale", "missing", "failed", NULL};

enum property { HEALTH, COPIES, REPAIRED, JOB_DONE, JOB_LEFT, DRIVE };

#define VOLUME PROPERTY_CLASS(SCENARIO_VOLUME)

static const struct property_row rows[] = {
    {VOLUME, "health", IN_WORDS(healths), .id = HEALTH,
     .meaning = "Of a mirror. `degraded`: a drive is out of reach, or its repair cannot read what "
                "it lacks. `repairing`: all are back, and "
                "some are stale. `offline`: it has no current copy of a slab, its pool has no "
                "quorum, or it lacks both a drive and a coordinator."},
    {VOLUME, "copies", IN_UNIT(QUANTITY_COUNT), .id = COPIES,
     .meaning = "How many a mirror has when it is healthy."},
    {VOLUME, "repaired", IN_UNIT(QUANTITY_SIZE), .id = REPAIRED,
     .meaning = "What all repairs of a mirror have copied, counted once a second."},
    {VOLUME, "repair.done", IN_UNIT(QUANTITY_SIZE), .id = JOB_DONE,
     .meaning = "The same for its latest repair."},
    {VOLUME, "repair.left", IN_UNIT(QUANTITY_SIZE), .id = JOB_LEFT,
     .meaning = "At most so much remains to be copied to the drives that are in reach."},
    {PROPERTY_CLASS(SCENARIO_DISK), "pool-state", IN_WORDS(drive_states), .id = DRIVE,
     .meaning = "Of a drive of a pool: the worst that any mirror has found."},
    {0},
};

const struct judge_mirror *judge_mirror(const struct judge *judge, uint32_t volume)
{
    const struct state *state = judge_facts(judge, &facts_mirrors);
    return &state->mirrors[volume];
}

const char *judge_mirror_health(const struct judge *judge, uint32_t volume)
{
    const struct judge_mirror *mirror = judge_mirror(judge, volume);
    bool is_vacant =
        mirror->health != POOL_HEALTHY && judge_volume(judge, volume)->coordinator == SIM_NONE;
    return healths[mirror->epoch == 0 || is_vacant || mirror->health > POOL_NO_COPY
                       ? POOL_NO_COPY
                       : mirror->health];
}

static bool applies(const struct scenario *scenario, struct scenario_part part,
                    const struct property_row *property)
{
    (void)property;
    return part.kind == SCENARIO_DISK ? scenario->disks[part.index]->is_pooled
                                      : scenario->volumes[part.index]->copies != QUANTITY_ABSENT;
}

static uint8_t worst_state(const struct state *state, uint32_t disk)
{
    uint8_t worst = POOL_DRIVE_CURRENT;
    for (uint32_t i = 0; i < state->scenario->volume_count; i++) {
        const uint8_t *drives = state->mirrors[i].drives;
        worst = drives != NULL && drives[disk] > worst ? drives[disk] : worst;
    }
    return worst;
}

static struct expression_value value(const struct judge *judge, struct scenario_part part,
                                     const struct property_row *property)
{
    const struct state *state = judge_facts(judge, &facts_mirrors);
    if (!applies(state->scenario, part, property)) {
        return value_unknown();
    }
    switch (property->id) {
    case HEALTH:
        return value_word(judge_mirror_health(judge, part.index));
    case COPIES:
        return value_number(state->scenario->volumes[part.index]->copies);
    case REPAIRED:
        return value_count(state->mirrors[part.index].repaired_bytes);
    case JOB_DONE:
        return value_count(state->mirrors[part.index].job_bytes);
    case JOB_LEFT:
        return value_count(state->mirrors[part.index].left_bytes);
    default:
        return value_word(drive_states[worst_state(state, part.index)]);
    }
}

/* ---- the facts ---- */

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){judge, scenario,
                            arena_alloc(arena, scenario->volume_count * sizeof *state->mirrors)};
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (scenario->volumes[i]->copies != QUANTITY_ABSENT) {
            state->mirrors[i].drives = arena_alloc(arena, scenario->disk_count);
        }
    }
    return state;
}

static void finish(void *context, sim_time now)
{
    const struct state *state = context;
    for (uint32_t i = 0; i < state->scenario->volume_count; i++) {
        set_health(&state->mirrors[i], state->mirrors[i].health, now);
    }
}

const struct facts facts_mirrors = {
    .open = open_state,
    .readings = readings,
    .finish = finish,
    .properties = {.rows = rows, .value = value, .applies = applies},
};
