/* records/harm.c - ranks harms, words their amounts, and compares two lists of them. */
#include "records/harm.h"

#include "sim/basics.h"

#include <string.h>

const struct harm_kind_row harm_kinds[HARM_KINDS] = {
    [HARM_KIND_NONE] = {"none", "harm", "harm"},
    [HARM_KIND_LOST_PROTECTION] = {"lost-protection", "lost protection", "loss of protection"},
    [HARM_KIND_WAIT] = {"wait", "longest wait", "wait"},
    [HARM_KIND_FAILED_ORDER] = {"failed-order", "failed orders", "failed order"},
    [HARM_KIND_OUTAGE] = {"outage", "longest outage", "outage"},
    [HARM_KIND_STILL_DOWN] = {"still-down", "down at the end", "part down at the end"},
    [HARM_KIND_LOST_DATA] = {"lost-data", "lost data", "loss of data"},
};

const struct harm_unit_row harm_units[HARM_UNITS] = {
    [HARM_UNIT_NONE] = {"none", NULL},
    [HARM_UNIT_PAGES] = {"pages", "missing pages"},
    [HARM_UNIT_REQUESTS] = {"requests", "failed requests"},
    [HARM_UNIT_RECORDS] = {"records", "lost records"},
    [HARM_UNIT_ORDERS] = {"orders", NULL},
    [HARM_UNIT_PARTS] = {"parts", NULL},
    [HARM_UNIT_NS] = {"ns", NULL},
};

int harm_compare(struct harm_size a, struct harm_size b)
{
    if (a.kind != b.kind) {
        return a.kind > b.kind ? -1 : 1;
    }
    if (a.unit != b.unit) {
        return a.unit > b.unit ? -1 : 1;
    }
    return (a.amount < b.amount) - (a.amount > b.amount);
}

enum harm_unit harm_unit_of(enum lack_reason reason)
{
    switch (reason) {
    case BY_FAILED_REQUESTS:
        return HARM_UNIT_REQUESTS;
    case BY_MISSING_RECORDS:
    case BY_DAMAGED_RECORDS:
        return HARM_UNIT_RECORDS;
    case BY_PAGES_AT_SOURCE:
        return HARM_UNIT_PAGES;
    default:
        return HARM_UNIT_NS;
    }
}

struct report_text harm_figure(struct harm_size size)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    if (size.unit == HARM_UNIT_NS) {
        report_add(&text, "%s%s", report_time(size.amount, figure), size.is_open ? " (open)" : "");
    } else if (size.unit == HARM_UNIT_NONE) {
        report_add(&text, "yes");
    } else {
        report_add(&text, "%s", report_count((uint64_t)size.amount, figure));
    }
    return text;
}

struct harm_size harm_total(const struct harm_list *list, enum harm_kind kind, enum harm_unit unit)
{
    struct harm_size total = {0};
    for (uint32_t i = 0; i < list->count; i++) {
        const struct harm_size each = list->items[i].size;
        if (each.kind != kind || each.unit != unit) {
            continue;
        }
        if (total.kind == HARM_KIND_NONE) {
            total = each;
        } else if (unit != HARM_UNIT_NS) {
            total.amount += each.amount;
        }
        total.is_open |= each.is_open;
    }
    return total;
}

/* ---- two lists ---- */

static bool read_the_same(const struct harm_entry *a, const struct harm_entry *b)
{
    return a->size.kind == b->size.kind && a->size.is_open == b->size.is_open &&
           a->times == b->times && strcmp(a->summary, b->summary) == 0;
}

struct harm_difference harm_first_difference(const struct harm_list *a, const struct harm_list *b)
{
    const struct harm_list *const lists[] = {a, b};
    uint32_t at = 0;
    while (at < min_u32(a->count, b->count) && read_the_same(&a->items[at], &b->items[at])) {
        at++;
    }

    struct harm_difference difference = {0};
    for (uint32_t side = 0; side < 2; side++) {
        if (at < lists[side]->count && lists[side]->items[at].size.kind > difference.kind) {
            difference.kind = lists[side]->items[at].size.kind;
        }
    }
    for (uint32_t side = 0; side < 2; side++) {
        if (at < lists[side]->count && lists[side]->items[at].size.kind == difference.kind) {
            difference.entries[side] = &lists[side]->items[at];
        }
    }
    difference.is_further = at > 0 && a->items[at - 1].size.kind == difference.kind;
    return difference;
}

void harm_difference_add(struct report_text *text, const struct harm_difference *difference,
                         uint32_t side)
{
    const struct harm_entry *entry = difference->entries[side];
    if (entry == NULL) {
        report_add(text, "there was no %s%s", difference->is_further ? "further " : "",
                   harm_kinds[difference->kind].noun);
        return;
    }

    report_add(text, "%s", entry->summary);
    if (entry->times > 1) {
        report_add(text, " (the worst of %u times)", entry->times);
    }
    if (entry->size.is_open && entry->size.kind == HARM_KIND_WAIT) {
        report_add(text, " (open)");
    }
}
