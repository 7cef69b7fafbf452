/* viz/history/history_mirrors.c - reads the records of mirrored volumes. */
#include "viz/history/history_mirrors.h"

#include "viz/history/history_book.h"
#include "viz/history/history_clusters.h"
#include "viz/history/history_volumes.h"
#include "viz/history/view_facts.h"

#include <string.h>

bool history_mirror_is_of(const struct history_mirror *mirror,
                          const struct history_cluster *cluster)
{
    bool found = false;
    for (uint32_t set = cluster->present; set != 0; set &= set - 1) {
        found |= cluster->members[__builtin_ctz(set)].machine == mirror->changes[0].coordinator;
    }
    return found;
}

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

static uint64_t key_of(const struct record *record)
{
    return history_hash(record->text, strlen(record->text));
}

/* Appends a copy of the mirror's present state, for the caller to change. NULL for old news of a
 * coordinator that hung or was cut off. */
static struct history_health *change(struct history_book *book, const struct record *record,
                                     int64_t epoch)
{
    struct history *history = &book->history;
    const uint64_t key = key_of(record);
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

/* When a node of the coordinator's cluster lost its power after `since`; SIM_NEVER if none is off. */
static sim_time node_lost_at(const struct history *history, uint32_t coordinator, sim_time since)
{
    const struct history_member *own = history->machines[coordinator].member;
    sim_time first = SIM_NEVER;
    for (uint32_t i = 0; own != NULL && i < history->machine_count; i++) {
        const struct history_machine *node = &history->machines[i];
        if (node->member != NULL && node->member->cluster == own->cluster &&
            node->power_count > 0) {
            const struct history_power_change *last = &node->power[node->power_count - 1];
            first = last->power == HISTORY_OFF && last->at >= since && last->at < first ? last->at
                                                                                        : first;
        }
    }
    return first;
}

/* As in the report, a copy is missing from when its node lost power, however late that is noticed. */
static void date_back(struct history_book *book, const struct record *record)
{
    struct history_mirror *mirror =
        &book->history.mirrors[history_map_find(&book->mirrors, key_of(record))];
    struct history_health *last = &mirror->changes[mirror->change_count - 1];
    if (mirror->change_count > 1 && last->health == POOL_DEGRADED &&
        last[-1].health < POOL_DEGRADED) {
        sim_time lost = node_lost_at(&book->history, last->coordinator, last[-1].at);
        last->at = lost < last->at ? lost : last->at;
    }
}

static void take_health(struct history_book *book, const struct record *record)
{
    const struct mirror_health_fields *said = record_fields(record);
    struct history_health *next =
        (uint64_t)said->health < POOL_HEALTHS ? change(book, record, said->epoch) : NULL;
    if (next != NULL && next->health != (enum pool_health)said->health) {
        next->health = (enum pool_health)said->health;
        next->left_bytes = 0;
        date_back(book, record);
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
