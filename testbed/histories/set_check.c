#include "testbed/histories/set_check.h"

#include "sim/assert.h"

#include <stdlib.h>

static void note(struct set_values *values, int64_t value)
{
    if (values->count < SET_CHECK_SHOWN) {
        values->values[values->count] = value;
    }
    values->count++;
}

static bool is_ok(const struct operation *operation, enum operation_f f)
{
    return operation->is.f == f && operation->is.type == OPERATION_OK;
}

static bool has(const struct op_history *history, const struct operation *list, int64_t value)
{
    return list->listed_count > 0 &&
           bsearch(&value, history->listed + list->first_listed, list->listed_count,
                   sizeof *history->listed, op_history_compare_values) != NULL;
}

static void find_lost(const struct op_history *history, const struct operation *list,
                      struct set_check *out)
{
    for (uint32_t i = 0; i < history->count; i++) {
        const struct operation *add = &history->operations[i];
        if (!is_ok(add, OPERATION_ADD)) {
            continue;
        }
        if (add->completed > list->invoked) {
            out->later++;
            continue;
        }
        out->owed++;
        if (!has(history, list, add->is.value)) {
            out->first_lost = out->lost.count == 0 ? i : out->first_lost;
            out->last_lost = i;
            note(&out->lost, add->is.value);
        }
    }
}

/* ---- all lists ---- */

/* What is known of one value. A client may list as often as it adds, so no step takes all pairs. */
struct tally {
    int64_t value;   /* first, for op_history_compare_values */
    uint32_t added;  /* how often that may have happened */
    uint32_t listed; /* how often one list has it, at most */
    /* The latest list that has it, and the latest before that which lacks it. Lists count from 1. */
    uint32_t seen_in, missed_in;
};

struct tallies {
    struct tally *items; /* sorted */
    size_t count;
};

static bool may_have_added(const struct operation *operation)
{
    return operation->is.f == OPERATION_ADD && operation->is.type != OPERATION_FAIL;
}

/* NULL if no list has the value. */
static struct tally *tally_of(const struct tallies *tallies, int64_t value)
{
    return bsearch(&value, tallies->items, tallies->count, sizeof *tallies->items,
                   op_history_compare_values);
}

/* An empty one for each value that was listed. The caller frees the items. */
static struct tallies new_tallies(const struct op_history *history)
{
    struct tallies tallies = {calloc(history->listed_count + 1, sizeof *tallies.items), 0};
    int64_t *values = calloc(history->listed_count + 1, sizeof *values);
    SIM_ASSERT(tallies.items != NULL && values != NULL);
    for (uint32_t i = 0; i < history->listed_count; i++) {
        values[i] = history->listed[i];
    }
    qsort(values, history->listed_count, sizeof *values, op_history_compare_values);
    for (uint32_t i = 0; i < history->listed_count; i++) {
        if (i == 0 || values[i] != values[i - 1]) {
            tallies.items[tallies.count++].value = values[i];
        }
    }
    free(values);
    return tallies;
}

static void count_adds(const struct tallies *tallies, const struct op_history *history)
{
    for (uint32_t i = 0; history != NULL && i < history->count; i++) {
        struct tally *tally = tally_of(tallies, history->operations[i].is.value);
        if (tally != NULL && may_have_added(&history->operations[i])) {
            tally->added++;
        }
    }
}

static void count_list(const struct tallies *tallies, const struct op_history *history,
                       const struct operation *list, uint32_t number)
{
    for (uint32_t i = 0, times = 0; i < list->listed_count; i++) {
        struct tally *tally = tally_of(tallies, history->listed[list->first_listed + i]);
        times = tally->seen_in == number ? times + 1 : 1;
        tally->listed = times > tally->listed ? times : tally->listed;
        tally->missed_in = tally->seen_in + 1 < number ? number - 1 : tally->missed_in;
        tally->seen_in = number;
    }
}

/* `lists` has the operation of each list, by its number. */
static void find_stale(const struct op_history *history, const struct tallies *tallies,
                       const uint32_t *lists, struct set_check *out)
{
    for (uint32_t i = 0; i < history->count; i++) {
        const struct operation *add = &history->operations[i];
        const struct tally *tally = tally_of(tallies, add->is.value);
        if (!is_ok(add, OPERATION_ADD) || tally == NULL || tally->missed_in == 0 ||
            lists[tally->seen_in] != out->list ||
            add->completed > history->operations[lists[tally->missed_in]].invoked) {
            continue;
        }
        if (out->stale.count == 0) {
            out->first_stale = i;
            out->stale_list = lists[tally->missed_in];
        }
        note(&out->stale, add->is.value);
    }
}

void set_check(const struct op_history *history, const struct op_history *const *all,
               uint32_t count, struct set_check *out)
{
    const struct tallies tallies = new_tallies(history);
    uint32_t *lists = calloc(history->count + 1, sizeof *lists);
    SIM_ASSERT(lists != NULL);
    *out = (struct set_check){.list = HISTORY_NEVER};
    for (uint32_t i = 0; i < count; i++) {
        count_adds(&tallies, all[i]);
    }
    for (uint32_t i = 0; i < history->count; i++) {
        if (is_ok(&history->operations[i], OPERATION_LIST)) {
            out->list = lists[++out->list_count] = i;
            count_list(&tallies, history, &history->operations[i], out->list_count);
        }
    }
    if (out->list != HISTORY_NEVER) {
        find_lost(history, &history->operations[out->list], out);
        find_stale(history, &tallies, lists, out);
    }
    for (const struct tally *each = tallies.items; each < tallies.items + tallies.count; each++) {
        for (uint32_t times = each->added; times < each->listed; times++) {
            note(each->added > 0 ? &out->duplicated : &out->invented, each->value);
        }
    }
    free(lists);
    free(tallies.items);
}
