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

static void find_lost(const struct op_history *history, const struct operation *list,
                      struct set_check *out)
{
    for (uint32_t i = 0; i < history->count; i++) {
        const struct operation *add = &history->operations[i];
        if (add->is.f != OPERATION_ADD || add->is.type != OPERATION_OK) {
            continue;
        }
        if (add->completed > list->invoked) {
            out->later++;
            continue;
        }
        out->owed++;
        if (list->listed_count == 0 ||
            bsearch(&add->is.value, history->listed + list->first_listed, list->listed_count,
                    sizeof *history->listed, op_history_compare_values) == NULL) {
            out->first_lost = out->lost.count == 0 ? i : out->first_lost;
            out->last_lost = i;
            note(&out->lost, add->is.value);
        }
    }
}

/* Sorted; the caller frees them. */
static int64_t *possible_values(const struct op_history *const *all, uint32_t count, size_t *found)
{
    size_t room = 1;
    for (uint32_t i = 0; i < count; i++) {
        room += all[i] != NULL ? all[i]->count : 0;
    }
    int64_t *values = malloc(room * sizeof *values);
    SIM_ASSERT(values != NULL);
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = 0; all[i] != NULL && k < all[i]->count; k++) {
            const struct operation_event *is = &all[i]->operations[k].is;
            if (is->f == OPERATION_ADD && is->type != OPERATION_FAIL) {
                values[(*found)++] = is->value;
            }
        }
    }
    qsort(values, *found, sizeof *values, op_history_compare_values);
    return values;
}

void set_check(const struct op_history *history, const struct op_history *const *all,
               uint32_t count, struct set_check *out)
{
    *out = (struct set_check){.list = HISTORY_NEVER};
    for (uint32_t i = 0; i < history->count; i++) {
        const struct operation_event *is = &history->operations[i].is;
        out->list = is->f == OPERATION_LIST && is->type == OPERATION_OK ? i : out->list;
    }
    if (out->list == HISTORY_NEVER) {
        return;
    }
    const struct operation *list = &history->operations[out->list];
    size_t possible_count = 0, next = 0;
    int64_t *possible = possible_values(all, count, &possible_count);
    find_lost(history, list, out);
    for (uint32_t i = 0; i < list->listed_count; i++) {
        int64_t value = history->listed[list->first_listed + i];
        while (next < possible_count && possible[next] < value) {
            next++;
        }
        if (next < possible_count && possible[next] == value) {
            next++;
        } else {
            note(next > 0 && possible[next - 1] == value ? &out->duplicated : &out->invented,
                 value);
        }
    }
    free(possible);
}
