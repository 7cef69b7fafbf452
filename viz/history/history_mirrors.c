/* viz/history/history_mirrors.c - reads the records of mirrored volumes. */
#include "viz/history/history_mirrors.h"

#include "viz/history/history_book.h"
#include "viz/history/history_volumes.h"
#include "viz/history/view_facts.h"

#include <string.h>

const struct history_health *history_health_at(const struct history *history,
                                               const struct history_mirror *mirror, sim_time at)
{
    uint32_t last = facts_last(mirror->changes, mirror->change_count, sizeof *mirror->changes, at);
    const struct history_health *health = last != SIM_NONE ? &mirror->changes[last] : NULL;
    return health != NULL &&
                   !history_went_off(&history->machines[health->coordinator], health->at, at)
               ? health
               : NULL;
}

void history_add_health(struct report_text *text, const struct history_health *health, bool brief)
{
    static const char *const words[POOL_HEALTHS][2] = {
        [POOL_HEALTHY] = {"healthy", "healthy"},
        [POOL_REPAIRING] = {"being repaired", "repairing"},
        [POOL_DEGRADED] = {"degraded (a copy is missing)", "degraded"},
        [POOL_NO_COPY] = {"offline (no current copy is in reach)", "offline"},
        [POOL_NO_QUORUM] = {"offline (the pool is without quorum)", "offline"}};
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "%s", words[health->health][brief]);
    if (!brief && health->left_bytes > 0) {
        report_add(text, ", %s left", report_size(health->left_bytes, figure));
    }
}

/* Appends a copy of the mirror's present state, for the caller to change. NULL for old news of a
 * coordinator that hung or was cut off. */
static struct history_health *change(struct history_book *book, const struct record *record,
                                     int64_t epoch)
{
    struct history *history = &book->history;
    const uint64_t key = history_hash(record->text, strlen(record->text));
    const uint32_t machine = history_machine(book, record->origin, true);
    uint32_t index = history_map_find(&book->mirrors, key);
    if (machine == SIM_NONE || (index != SIM_NONE && epoch < history->mirrors[index].epoch)) {
        return NULL;
    }
    if (index == SIM_NONE) {
        const struct history_mirror mirror = {.volume = history_volume_name(book, record)};
        index = history->mirror_count;
        history_map_set(book, &book->mirrors, key, index);
        HISTORY_ADD(book, history->mirrors, history->mirror_count) = mirror;
    }
    struct history_mirror *mirror = &history->mirrors[index];
    struct history_health next = {0};
    if (mirror->change_count > 0 && epoch == mirror->epoch) {
        next = mirror->changes[mirror->change_count - 1];
    }
    next.at = record->time;
    next.coordinator = machine;
    mirror->epoch = epoch;
    HISTORY_ADD(book, mirror->changes, mirror->change_count) = next;
    return &mirror->changes[mirror->change_count - 1];
}

static void take_health(struct history_book *book, const struct record *record)
{
    const struct mirror_health_fields *said = record_fields(record);
    struct history_health *next =
        (uint64_t)said->health < POOL_HEALTHS ? change(book, record, said->epoch) : NULL;
    if (next != NULL && next->health != (enum pool_health)said->health) {
        next->health = (enum pool_health)said->health;
        next->left_bytes = 0;
    }
}

static void take_repair(struct history_book *book, const struct record *record)
{
    const struct mirror_repair_fields *said = record_fields(record);
    struct history_health *next = change(book, record, said->epoch);
    if (next != NULL) {
        next->left_bytes = (uint64_t)said->left;
    }
}

const struct history_reading history_mirror_readings[] = {
    {"mirror.health", take_health}, {"mirror.repair", take_repair}, {0}};
