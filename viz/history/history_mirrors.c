/* viz/history/history_mirrors.c - reads the records of mirrored volumes. */
#include "viz/history/history_mirrors.h"

#include "records/fault_kinds.h"
#include "records/run_records.h"
#include "viz/history/history_book.h"
#include "viz/history/history_clusters.h"
#include "viz/history/history_volumes.h"
#include "viz/history/view_facts.h"

#include <string.h>

bool history_mirror_is_of(const struct history_mirror *mirror,
                          const struct history_cluster *cluster)
{
    bool found = false;
    for (member_set set = cluster->present; set != 0; set &= set - 1) {
        found |= cluster->members[member_set_first(set)].machine == mirror->coordinator;
    }
    return found;
}

const struct history_health *history_health_at(const struct history_mirror *mirror, sim_time at)
{
    uint32_t last = facts_last(mirror->changes, mirror->change_count, sizeof *mirror->changes, at);
    return &mirror->changes[last != SIM_NONE ? last : 0];
}

const struct history_drive_change *history_drive_at(const struct history_drive *drive, sim_time at)
{
    uint32_t last = facts_last(drive->changes, drive->change_count, sizeof *drive->changes, at);
    return &drive->changes[last != SIM_NONE ? last : 0];
}

void history_add_health(struct report_text *text, const struct history_health *health, bool brief)
{
    static const char *const words[POOL_HEALTHS][2] = {
        [POOL_HEALTHY] = {"healthy", "healthy"},
        [POOL_REPAIRING] = {"being repaired", "repairing"},
        [POOL_DEGRADED] = {"degraded", "degraded"},
        [POOL_NO_COPY] = {"offline (no current copy is in reach)", "offline"},
        [POOL_NO_QUORUM] = {"offline (the pool is without quorum)", "offline"},
        [POOL_NO_CLUSTER] = {"offline (the cluster is without quorum)", "offline"},
        [POOL_BELOW_MIN_SIZE] = {"offline (Ceph has too few copies)", "offline"},
        [POOL_NO_MONITORS] = {"offline (the monitors are without quorum)", "offline"}};
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "%s", words[health->health][brief]);
    if (!brief && health->health == POOL_DEGRADED && health->copies < health->of) {
        report_add(text, ", %u of %u copies", health->copies, health->of);
    }
    if (!brief && health->left_bytes > 0) {
        report_add(text, ", %s left",
                   report_size(health->left_bytes + health->waiting_bytes, figure));
    } else if (!brief && health->waiting_bytes > 0) {
        report_add(text, ", %s to repair", report_size(health->waiting_bytes, figure));
    }
}

static uint64_t key_of(const struct record *record)
{
    return history_hash(record->text, strlen(record->text));
}

/* Finds or adds the mirror that a record names. A new mirror begins healthy. */
static struct history_mirror *mirror_of(struct history_book *book, const struct record *record)
{
    struct history *history = &book->history;
    uint32_t index = history_map_find(&book->mirrors, key_of(record));
    if (index == SIM_NONE) {
        struct history_mirror mirror = {.volume = history_volume_name(book, record),
                                        .coordinator = SIM_NONE};
        HISTORY_ADD(book, mirror.changes, mirror.change_count) = (struct history_health){0};
        index = history->mirror_count;
        history_map_set(book, &book->mirrors, key_of(record), index);
        HISTORY_ADD(book, history->mirrors, history->mirror_count) = mirror;
    }
    return &history->mirrors[index];
}

/* Appends a copy of the mirror's present state, for the caller to change. */
static struct history_health *change(struct history_book *book, const struct record *record)
{
    struct history_mirror *mirror = mirror_of(book, record);
    struct history_health next = mirror->changes[mirror->change_count - 1];
    next.at = record->time;
    HISTORY_ADD(book, mirror->changes, mirror->change_count) = next;
    return &mirror->changes[mirror->change_count - 1];
}

/* Notes that nobody copies what is left, until a coordinator says otherwise. */
static void suspend_repair(struct history_health *next)
{
    if (next->health != POOL_HEALTHY) {
        next->waiting_bytes += next->left_bytes;
    }
    next->left_bytes = 0;
}

/* Works like `change` for a coordinator's record. Returns NULL if the record's epoch is
 * outdated, because that coordinator hung or was cut off. */
static struct history_health *change_in_epoch(struct history_book *book,
                                              const struct record *record, int64_t epoch)
{
    struct history_mirror *mirror = mirror_of(book, record);
    if (epoch < mirror->epoch) {
        return NULL;
    }
    struct history_health *next = change(book, record);
    if (epoch > mirror->epoch) {
        suspend_repair(next);
    }
    mirror->epoch = epoch;
    mirror->coordinator = history_machine(book, record->origin, true);
    return next;
}

static void set_health(struct history_health *next, int64_t health)
{
    if ((uint64_t)health < POOL_HEALTHS) {
        next->health = (enum pool_health)health;
    }
    if (next->health >= POOL_NO_COPY) {
        suspend_repair(next);
    } else if (next->health == POOL_HEALTHY) {
        next->waiting_bytes = 0;
    }
}

static void take_state(struct history_book *book, const struct record *record)
{
    const struct mirror_state_fields *said = record_fields(record);
    struct history_health *next = change(book, record);
    set_health(next, said->health);
    next->copies = (uint32_t)said->copies;
    next->of = (uint32_t)said->of;
}

/* Reads the health that a coordinator has found. It is used only in recordings that have no
 * mirror.state records. */
static void take_health(struct history_book *book, const struct record *record)
{
    const struct mirror_health_fields *said = record_fields(record);
    struct history_health *next = change_in_epoch(book, record, said->epoch);
    if (next != NULL && next->of == 0) {
        set_health(next, said->health);
    }
}

static void take_repair(struct history_book *book, const struct record *record)
{
    const struct mirror_repair_fields *said = record_fields(record);
    struct history_health *next = change_in_epoch(book, record, said->epoch);
    if (next != NULL) {
        next->left_bytes = (uint64_t)said->left;
        next->waiting_bytes = 0; /* A record of the backlog follows if there is one. */
    }
}

static void take_backlog(struct history_book *book, const struct record *record)
{
    const struct mirror_backlog_fields *said = record_fields(record);
    struct history_health *next = change_in_epoch(book, record, said->epoch);
    if (next != NULL) {
        next->waiting_bytes = (uint64_t)said->waiting;
    }
}

/* Ends the fault of a dead drive that is in use again, at the time of the last replacement. A
 * dead drive returns only by being replaced, which the pool notices a little later. */
static void end_death(struct history *history, const struct record *record)
{
    sim_time replaced = -1;
    for (uint32_t i = 0; i < history->action_count; i++) {
        const struct history_action *action = &history->actions[i];
        if (strcmp(action->what, "replace-disk") == 0 && action->until <= record->time) {
            replaced = action->until;
        }
    }
    for (uint32_t i = 0; i < history->fault_count; i++) {
        struct history_fault *fault = &history->faults[i];
        if (fault->kind == FAULT_DISK_DEAD && fault->until == SIM_NEVER &&
            fault->from <= replaced && strcmp(fault->where, record->text) == 0) {
            fault->until = replaced;
        }
    }
}

/* Handles `pool.drive`: appends the drive's state and its allocated share in thousandths. If a dead
 * drive is in use again, it also ends that drive's fault. */
static void take_drive(struct history_book *book, const struct record *record)
{
    const struct pool_drive_fields *said = record_fields(record);
    struct history *history = &book->history;
    const uint32_t machine = history_machine(book, record->origin, true);
    uint32_t index = history_map_find(&book->drives, key_of(record));
    if (machine == SIM_NONE || (uint64_t)said->state >= POOL_DRIVE_STATES ||
        (uint64_t)said->allocated > (uint64_t)said->bytes) {
        return;
    }
    if (index == SIM_NONE) {
        index = history->drive_count;
        history_map_set(book, &book->drives, key_of(record), index);
        HISTORY_ADD(book, history->drives, history->drive_count) =
            (struct history_drive){.machine = machine};
    }
    struct history_drive *drive = &history->drives[index];
    const enum pool_drive_state was = drive->change_count > 0
                                          ? drive->changes[drive->change_count - 1].state
                                          : POOL_DRIVE_CURRENT;
    if ((was == POOL_DRIVE_FAILED || was == POOL_DRIVE_RETIRED) &&
        said->state <= POOL_DRIVE_STALE) {
        end_death(history, record);
    }
    HISTORY_ADD(book, drive->changes, drive->change_count) = (struct history_drive_change){
        record->time, (enum pool_drive_state)said->state,
        (uint32_t)((uint64_t)said->allocated / (((uint64_t)said->bytes / 1000) + 1))};
}

const struct history_reading history_mirror_readings[] = {
    {"mirror.state", take_state},   {"mirror.health", take_health},
    {"mirror.repair", take_repair}, {"mirror.backlog", take_backlog},
    {"pool.drive", take_drive},     {0}};
