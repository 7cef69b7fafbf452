/* records/service.c - keeps the intervals of a record of service in order, and compares them. */
#include "records/service.h"

#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

#define ROW(constant, lack, name) [constant] = {lack, name},
const struct lack_reason_row lack_reasons[LACK_REASONS] = {LACK_REASON_LIST(ROW)};

void lack_record_add(struct lack_record *record, struct lack_interval interval)
{
    SIM_ASSERT(interval.cause.reason != BY_NOTHING);
    if (record->count == record->capacity) {
        record->capacity = (2 * record->capacity) + 8;
        struct lack_interval *larger =
            checked_realloc(record->items, record->capacity * sizeof *larger);
        record->items = larger;
    }

    interval.lack = lack_reasons[interval.cause.reason].lack;
    record->items[record->count++] = interval;
}

static int compare_subjects(struct lack_subject a, struct lack_subject b)
{
    if (a.kind != b.kind) {
        return a.kind < b.kind ? -1 : 1;
    }
    return (a.index > b.index) - (a.index < b.index);
}

/* Compares pointers into one array, whose order breaks ties. */
static int by_subject_and_start(const void *first, const void *second)
{
    const struct lack_interval *a = *(const struct lack_interval *const *)first;
    const struct lack_interval *b = *(const struct lack_interval *const *)second;
    const int order = compare_subjects(a->subject, b->subject);
    if (order != 0) {
        return order;
    }
    if (a->from != b->from) {
        return a->from < b->from ? -1 : 1;
    }
    return (a > b) - (a < b);
}

void lack_record_sort(struct lack_record *record)
{
    const struct lack_interval **order = (const struct lack_interval **)checked_calloc(
        (size_t)record->count + 1, sizeof(const struct lack_interval *));
    for (uint32_t i = 0; i < record->count; i++) {
        order[i] = &record->items[i];
    }
    qsort((void *)order, record->count, sizeof(const struct lack_interval *), by_subject_and_start);

    struct lack_record sorted = {0};
    for (uint32_t i = 0; i < record->count; i++) {
        lack_record_add(&sorted, *order[i]);
    }
    free((void *)order);
    lack_record_close(record);
    *record = sorted;
}

void lack_record_close(struct lack_record *record)
{
    free(record->items);
    *record = (struct lack_record){0};
}

struct lack_record lack_record_of(const struct lack_record *record, struct lack_subject subject)
{
    uint32_t first = 0;
    for (uint32_t end = record->count; first < end;) {
        const uint32_t middle = first + ((end - first) / 2);
        if (compare_subjects(record->items[middle].subject, subject) < 0) {
            first = middle + 1;
        } else {
            end = middle;
        }
    }

    uint32_t after = first;
    for (uint32_t end = record->count; after < end;) {
        const uint32_t middle = after + ((end - after) / 2);
        if (compare_subjects(record->items[middle].subject, subject) == 0) {
            after = middle + 1;
        } else {
            end = middle;
        }
    }
    const uint32_t count = after - first;
    return (struct lack_record){.items = count > 0 ? &record->items[first] : NULL, .count = count};
}

sim_time lack_overlap(const struct lack_interval *first, const struct lack_interval *second)
{
    return max_i64(0, min_i64(first->until, second->until) - max_i64(first->from, second->from));
}

bool lack_is_pause(const struct lack_interval *interval)
{
    return interval->cause.reason == BY_PAUSE && !interval->has_restarted;
}

bool lack_is_starvation(const struct lack_interval *interval)
{
    return interval->lack == LACK_WORK && interval->amount >= LACK_NOTABLE_NS &&
           interval->amount > (interval->until - interval->from) / 2;
}

bool lack_is_lost_storage(const struct lack_interval *interval)
{
    const enum lack_reason reason = interval->cause.reason;
    return interval->subject.kind == SUBJECT_VM &&
           (reason == BY_OFFLINE_VOLUME || reason == BY_BROKEN_STORAGE ||
            reason == BY_NO_STORAGE_PATH);
}

sim_time lack_time_while_up(const struct lack_record *own, const struct lack_interval *interval)
{
    sim_time up_ns = interval->until - interval->from;
    for (uint32_t i = 0; i < own->count; i++) {
        const struct lack_interval *each = &own->items[i];
        if (each->lack == LACK_RUNNING && (each->amount >= LACK_NOTABLE_NS || !each->has_ended)) {
            up_ns -= lack_overlap(each, interval);
        }
    }
    return up_ns;
}

bool lack_was_met_by_request(const struct lack_record *own, const struct lack_interval *interval)
{
    for (uint32_t i = 0; i < own->count; i++) {
        const struct lack_interval *each = &own->items[i];
        if (each->cause.reason == BY_STALL && lack_overlap(each, interval) > 0) {
            return true;
        }
    }
    return false;
}
