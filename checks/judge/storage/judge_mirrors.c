/* checks/judge/storage/judge_mirrors.c - facts and properties of mirrored volumes, and of the drives of pools. */
#include "checks/judge/storage/judge_mirrors.h"

#include "checks/judge/facts.h"
#include "checks/judge/values.h"
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_storage.h"
#include "records/run_records.h"
#include "sim/basics.h"

extern const struct facts facts_mirrors;

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct arena *arena;
    struct judge_mirror *mirrors;     /* by volume */
    struct pool_drive_fields *drives; /* by disk */
    bool *was_retired;                /* by disk */
};

/* ---- readings ---- */

/* Notes that nobody copies what is left, until a coordinator says otherwise. */
static void suspend_repair(struct judge_mirror *mirror)
{
    if (mirror->health != POOL_HEALTHY) {
        mirror->waiting_bytes += mirror->left_bytes;
    }
    mirror->left_bytes = 0;
}

/* Returns the mirror that a coordinator's record is about, and updates its epoch. Returns NULL
 * for a stale record from a coordinator that hung or was cut off. */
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
    if (epoch > mirror->epoch) {
        suspend_repair(mirror);
    }
    mirror->epoch = epoch;
    judge_changed(state->judge, (struct scenario_part){SCENARIO_VOLUME, volume});
    return mirror;
}

static void set_health(struct judge_mirror *mirror, enum pool_health health, sim_time now)
{
    mirror->spent_ns[mirror->health] += now - mirror->since;
    mirror->since = now;
    mirror->health = health;
    if (health >= POOL_NO_COPY) {
        suspend_repair(mirror);
    } else if (health == POOL_HEALTHY) {
        mirror->waiting_bytes = 0;
        mirror->is_job_open = mirror->left_bytes > 0;
    }
}

static void note_ailment(struct arena *arena, struct judge_mirror *mirror, sim_time now)
{
    const bool is_open = mirror->last_ailment != NULL && mirror->last_ailment->until == SIM_NEVER;
    if (is_open && mirror->health == POOL_HEALTHY) {
        mirror->last_ailment->until = now;
    } else if (!is_open && mirror->health != POOL_HEALTHY) {
        struct judge_ailment *ailment = arena_alloc(arena, sizeof *ailment);
        *ailment = (struct judge_ailment){mirror->last_ailment, now, SIM_NEVER};
        mirror->last_ailment = ailment;
    }
}

static void take_epoch(void *context, const struct record *record)
{
    const struct mirror_health_fields *said = record_fields(record);
    (void)mirror_of(context, record, said->number, said->epoch);
}

/* Updates a mirror's health, and its current and lowest number of copies. */
static void take_state(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct mirror_state_fields *said = record_fields(record);
    struct judge_mirror *mirror =
        &state->mirrors[judge_touch(state->judge, record, SCENARIO_VOLUME)];
    set_health(mirror, (enum pool_health)said->health, record->time);
    note_ailment(state->arena, mirror, record->time);
    mirror->copies = (uint32_t)said->copies;
    mirror->fewest_copies = min_u32(mirror->fewest_copies, mirror->copies);
}

static void take_drive(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct pool_drive_fields *said = record_fields(record);
    const struct scenario_part disk = scenario_find(state->scenario, record->text);
    const uint32_t node = state->scenario->disks[disk.index]->machine.index;
    state->drives[disk.index] = *said;
    state->was_retired[disk.index] |= said->state == POOL_DRIVE_RETIRED;
    judge_changed(state->judge, disk);
    judge_changed(state->judge,
                  (struct scenario_part){SCENARIO_CLUSTER, state->scenario->nodes[node].cluster});
}

/* Adds to the progress of a mirror's repair job. Begins a new job if the last one had nothing left
 * to copy. */
static void take_repair(void *context, const struct record *record)
{
    const struct mirror_repair_fields *said = record_fields(record);
    struct judge_mirror *mirror = mirror_of(context, record, said->number, said->epoch);
    if (mirror == NULL) {
        return;
    }
    if (!mirror->is_job_open) {
        mirror->job_bytes = 0;
        mirror->job_began = record->time;
    }
    mirror->job_seen = record->time;
    mirror->job_bytes += (uint64_t)said->copied;
    mirror->repaired_bytes += (uint64_t)said->copied;
    mirror->left_bytes = (uint64_t)said->left;
    mirror->is_job_open = said->left > 0;
    mirror->waiting_bytes = 0; /* A record of the backlog follows if there is one. */
}

static void take_backlog(void *context, const struct record *record)
{
    const struct mirror_backlog_fields *said = record_fields(record);
    struct judge_mirror *mirror = mirror_of(context, record, said->number, said->epoch);
    if (mirror != NULL) {
        mirror->waiting_bytes = (uint64_t)said->waiting;
    }
}

static const struct reading readings[] = {
    READS(pool_record_kinds[POOL_RECORD_HEALTH], take_epoch),
    READS(pool_record_kinds[POOL_RECORD_REPAIR], take_repair),
    READS(pool_record_kinds[POOL_RECORD_BACKLOG], take_backlog),
    READS(run_record_kinds[RUN_MIRROR_STATE], take_state),
    READS(run_record_kinds[RUN_POOL_DRIVE], take_drive),
    {0},
};

/* ---- properties ---- */

static const char *const healths[] = {"healthy", "repairing", "degraded", "offline", NULL};
/* The names of the values of enum pool_drive_state. */
static const char *const drive_states[] = {"current", "stale",       "missing",   "failed",
                                           "retired", "maintenance", "not-added", NULL};

enum property {
    HEALTH,
    COPIES,
    REPAIRED,
    JOB_DONE,
    JOB_LEFT,
    JOB_WAITING,
    JOB_TIME,
    CURRENT_COPIES,
    DRIVE,
    ALLOCATED,
    POOL_FREE
};

#define VOLUME PROPERTY_CLASS(SCENARIO_VOLUME)

static const struct property_row rows[] = {
    {VOLUME, "health", IN_WORDS(healths), MEASURES(LACK_DATA, GAUGE_STATE),
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_HEALTH), HEALTHY_WORD("healthy"), .id = HEALTH,
     .meaning = "Of a mirror. `degraded`: a copy is lacking, and no repair can bring it back. "
                "`repairing`: one does. `offline`: a slab has no current copy in reach, or the "
                "pool or its cluster has lost quorum; on Ceph, a slab is below `min-size`, or the "
                "monitors have lost quorum."},
    {VOLUME, "current-copies", IN_UNIT(QUANTITY_COUNT, FINAL_STATE),
     MEASURES(LACK_DATA, GAUGE_STATE), UNTRUSTED(FIGURE_EXACT), .id = CURRENT_COPIES,
     .meaning = "The fewest that any slab of a mirror has in use."},
    {VOLUME, "copies", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = COPIES, .meaning = "How many a mirror has when it is healthy."},
    {VOLUME, "repaired", IN_UNIT(QUANTITY_SIZE, FINAL_EVENTS), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = REPAIRED,
     .meaning = "What all repairs of a mirror have copied, counted once a second."},
    {VOLUME, "repair.done", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = JOB_DONE, .meaning = "The same for its latest repair."},
    {VOLUME, "repair.left", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), MEASURES(LACK_DATA, GAUGE_STATE),
     UNTRUSTED(FIGURE_DISK_BYTES), .id = JOB_LEFT,
     .meaning = "What remains to be copied to the drives that are in reach."},
    {VOLUME, "repair.waiting", IN_UNIT(QUANTITY_SIZE, FINAL_STATE),
     MEASURES(LACK_DATA, GAUGE_STATE), UNTRUSTED(FIGURE_DISK_BYTES), .id = JOB_WAITING,
     .meaning = "What has to be copied once the other drives are back or replaced."},
    {VOLUME, "repair.time", IN_UNIT(QUANTITY_TIME, OPEN_UNREPAIRED),
     MEASURES(LACK_DATA, GAUGE_TIME), UNTRUSTED(FIGURE_COPY), .id = JOB_TIME,
     .meaning = "How long its latest repair has run."},
    {PROPERTY_CLASS(SCENARIO_CLUSTER), "pool-free", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = POOL_FREE,
     .meaning = "What no mirror takes of its pool's drives, without those that have failed."},
    {PROPERTY_CLASS(SCENARIO_DISK), "pool-allocated", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_NO_ESTIMATE), .id = ALLOCATED,
     .meaning = "What mirrors take of a drive of a pool."},
    {PROPERTY_CLASS(SCENARIO_DISK), "pool-state", IN_WORDS(drive_states),
     MEASURES(LACK_DATA, GAUGE_STATE), UNTRUSTED(FIGURE_EXACT), HEALTHY_WORD("current"),
     .id = DRIVE, .meaning = "Of a drive of a pool: the worst that any mirror has found."},
    {0},
};

const struct judge_mirror *judge_mirror(const struct judge *judge, uint32_t volume)
{
    const struct state *state = judge_facts(judge, &facts_mirrors);
    return &state->mirrors[volume];
}

sim_time judge_mirror_healthy_after(const struct judge_mirror *mirror, sim_time at)
{
    for (const struct judge_ailment *each = mirror->last_ailment; each != NULL && each->until > at;
         each = each->earlier) {
        if (each->from - SIM_S <= at) {
            return each->until;
        }
    }
    return 0;
}

const char *judge_mirror_health(const struct judge *judge, uint32_t volume)
{
    const struct judge_mirror *mirror = judge_mirror(judge, volume);
    return healths[mirror->health > POOL_NO_COPY ? POOL_NO_COPY : mirror->health];
}

sim_time judge_mirror_offline(const struct judge_mirror *mirror)
{
    sim_time offline_ns = 0;
    for (uint32_t health = POOL_NO_COPY; health < POOL_HEALTHS; health++) {
        offline_ns += mirror->spent_ns[health];
    }
    return offline_ns;
}

enum pool_drive_state judge_drive_state(const struct judge *judge, uint32_t disk)
{
    const struct state *state = judge_facts(judge, &facts_mirrors);
    return (enum pool_drive_state)state->drives[disk].state;
}

uint64_t judge_drive_allocated(const struct judge *judge, uint32_t disk)
{
    const struct state *state = judge_facts(judge, &facts_mirrors);
    return (uint64_t)state->drives[disk].allocated;
}

bool judge_drive_was_retired(const struct judge *judge, uint32_t disk)
{
    const struct state *state = judge_facts(judge, &facts_mirrors);
    return state->was_retired[disk];
}

/* Returns whether the part is a cluster with a pool, a drive of a pool or a mirrored volume. */
static bool applies(const struct scenario *scenario, struct scenario_part part,
                    const struct property_row *property)
{
    (void)property;
    if (part.kind == SCENARIO_CLUSTER) {
        return scenario->clusters[part.index].pool.layout != NULL;
    }
    return part.kind == SCENARIO_DISK ? scenario->disks[part.index]->is_pooled
                                      : scenario->volumes[part.index]->copies != QUANTITY_ABSENT;
}

static int64_t free_bytes(const struct state *state, const struct scenario_parts *disks)
{
    int64_t bytes = 0;
    for (uint32_t i = 0; i < disks->count; i++) {
        const struct pool_drive_fields *drive = &state->drives[disks->items[i].index];
        if (drive->state < POOL_DRIVE_FAILED || drive->state == POOL_DRIVE_IN_MAINTENANCE) {
            bytes += drive->bytes - drive->allocated;
        }
    }
    return bytes;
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
    case JOB_WAITING:
        return value_count(state->mirrors[part.index].waiting_bytes);
    case JOB_TIME:
        return value_number(state->mirrors[part.index].job_seen -
                            state->mirrors[part.index].job_began);
    case CURRENT_COPIES:
        return value_count(state->mirrors[part.index].copies);
    case ALLOCATED:
        return value_number(state->drives[part.index].allocated);
    case POOL_FREE:
        return value_number(free_bytes(state, &state->scenario->clusters[part.index].pool.disks));
    default:
        return value_word(drive_states[state->drives[part.index].state]);
    }
}

/* ---- setup and end of the run ---- */

/* Initializes a pool's mirrors and drives from its layout, so that their properties are valid
 * before the first record. */
static void add_pool(const struct state *state, const struct scenario_cluster *cluster)
{
    const struct pool_layout *layout = cluster->pool.layout;
    const int64_t slab_bytes =
        (int64_t)layout->slab_sectors * POOL_SECTOR_BYTES * state->scenario->divisor;
    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        struct judge_mirror *mirror =
            &state->mirrors[cluster->first_volume + layout->mirrors[i].volume];
        mirror->copies = mirror->fewest_copies = layout->mirrors[i].copies;
    }
    for (const struct pool_drive *drive = layout->drives;
         drive < layout->drives + layout->drive_count; drive++) {
        state->drives[scenario_find(state->scenario, drive->name).index] =
            (struct pool_drive_fields){.state = drive->joins == POOL_FROM_START
                                                    ? POOL_DRIVE_CURRENT
                                                    : POOL_DRIVE_NOT_ADDED,
                                       .bytes = drive->slots * slab_bytes,
                                       .allocated = drive->used_slots * slab_bytes};
    }
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){judge,
                            scenario,
                            arena,
                            arena_alloc(arena, scenario->volume_count * sizeof *state->mirrors),
                            arena_alloc(arena, scenario->disk_count * sizeof *state->drives),
                            arena_alloc(arena, scenario->disk_count * sizeof *state->was_retired)};
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (scenario->clusters[i].pool.layout != NULL) {
            add_pool(state, &scenario->clusters[i]);
        }
    }
    return state;
}

/* Adds each mirror's last period to the time that it has spent in its current state of health. */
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
