/* testbed/export/export_history.c - the history of a workload, for Elle and for Porcupine. */
#include "testbed/export/export_history.h"

#include "sim/assert.h"
#include "testbed/judge/judge_workloads.h"
#include "testbed/language/guest_records.h"

#include <inttypes.h>
#include <stdlib.h>

#define LISTED_MAX (UINT32_C(1) << 25) /* more than any run records */

/* Goes to the next record of an operation or of listed values. */
static bool next_of_history(struct recording *recording, struct record *record, bool *is_listed)
{
    uint32_t operation = recording_kind_find(recording, guest_record_kinds[GUEST_OPERATION].name);
    uint32_t listed = recording_kind_find(recording, guest_record_kinds[GUEST_LISTED].name);
    while (recording_next(recording, record)) {
        *is_listed = record->kind == listed;
        if (*is_listed || record->kind == operation) {
            return true;
        }
    }
    return false;
}

const char *export_history_find(struct recording *recording, const char *wanted, const char **other)
{
    struct record record;
    const char *found = NULL;
    bool is_listed = false;
    *other = NULL;
    recording_seek(recording, 0);
    while (*other == NULL && next_of_history(recording, &record, &is_listed)) {
        const char *name = recording_origin(recording, record.origin);
        if (found == NULL && (wanted == NULL || strcmp(name, wanted) == 0)) {
            found = name;
        } else if (wanted == NULL && strcmp(name, found) != 0) {
            *other = name;
        }
    }
    return found;
}

/* A recording may hold anything. */
static void read_history(struct recording *recording, const char *workload,
                         struct op_history *history)
{
    struct record record;
    bool is_listed = false;
    recording_seek(recording, 0);
    while (next_of_history(recording, &record, &is_listed)) {
        const struct guest_listed_fields *listed = record_fields(&record);
        const struct guest_operation_fields *said = record_fields(&record);
        if (strcmp(recording_origin(recording, record.origin), workload) != 0) {
            continue;
        }
        if (is_listed &&
            (uint64_t)listed->last - (uint64_t)listed->first < LISTED_MAX - history->listed_count) {
            op_history_add_listed(history, listed->first, listed->last);
        } else if (!is_listed && (uint64_t)said->type < OPERATION_TYPES &&
                   (uint64_t)said->f < OPERATION_FS) {
            const struct operation_event event = judge_operation_event(&record);
            (void)op_history_add(history, &event);
        }
    }
}

static void print_value(FILE *out, bool has_value, int64_t value, const char *nothing)
{
    if (has_value) {
        fprintf(out, "%" PRId64, value);
    } else {
        fputs(nothing, out);
    }
}

static void print_listed(FILE *out, const struct op_history *history, const struct operation *list)
{
    fputc('[', out);
    for (uint32_t i = 0; i < list->listed_count; i++) {
        fprintf(out, "%s%" PRId64, i > 0 ? ", " : "", history->listed[list->first_listed + i]);
    }
    fputc(']', out);
}

/* ---- Elle ---- */

/* A read or write is a transaction of one step; a set has the operations of Jepsen's own checker. */
static void print_event(FILE *out, const struct op_history *history,
                        const struct operation *operation, uint32_t index)
{
    const struct operation_event *is = &operation->is;
    bool completes = index == operation->completed;
    bool has_result = completes && is->type == OPERATION_OK;
    fprintf(out, "{:index %u, :time %" PRId64 ", :process %" PRId64 ", :type :%s, :f ", index,
            completes ? operation->completed_at : is->at, is->process,
            operation_type_words[completes ? is->type : OPERATION_INVOKE]);
    if (is->f == OPERATION_WRITE || is->f == OPERATION_READ) {
        fprintf(out, ":txn, :value [[:%c %" PRId64 " ", is->f == OPERATION_WRITE ? 'w' : 'r',
                is->key);
        print_value(out, is->has_value && (is->f == OPERATION_WRITE || has_result), is->value,
                    "nil");
        fputs("]]", out);
    } else if (is->f == OPERATION_LIST && has_result) {
        fputs(":read, :value ", out);
        print_listed(out, history, operation);
    } else {
        fputs(is->f == OPERATION_ADD ? ":add, :value " : ":read, :value ", out);
        print_value(out, is->has_value, is->value, "nil");
    }
    fputs("}\n", out);
}

void export_for_elle(FILE *out, struct recording *recording, const struct export_options *options,
                     struct export_count *count)
{
    struct op_history *history = &(struct op_history){0};
    read_history(recording, options->workload, history);
    count->records = history->events;
    uint32_t *owners = calloc(history->events + 1, sizeof *owners);
    SIM_ASSERT(owners != NULL);
    for (uint32_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        owners[operation->invoked] = i;
        owners[operation->completed != HISTORY_NEVER ? operation->completed : history->events] = i;
    }
    for (uint32_t index = 0; index < history->events; index++) {
        print_event(out, history, &history->operations[owners[index]], index);
    }
    free(owners);
    op_history_close(history);
}

/* ---- Porcupine ---- */

/* It has no operations that failed. One that may take effect at any time returns after all others. */
void export_for_porcupine(FILE *out, struct recording *recording,
                          const struct export_options *options, struct export_count *count)
{
    struct op_history *history = &(struct op_history){0};
    read_history(recording, options->workload, history);
    count->records = history->events;
    const char *before = "\n";
    fputc('[', out);
    for (uint32_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        const struct operation_event *is = &operation->is;
        bool changes = is->f == OPERATION_ADD || is->f == OPERATION_WRITE;
        if (is->type != OPERATION_OK && (is->type == OPERATION_FAIL || !changes)) {
            continue;
        }
        fprintf(out, "%s{\"ClientId\": %" PRId64 ", \"Call\": %u, \"Return\": %u, ", before,
                is->process, operation->invoked,
                is->type == OPERATION_OK ? operation->completed : history->events);
        fprintf(out, "\"Input\": {\"f\": \"%s\", \"key\": %" PRId64 ", \"value\": ",
                operation_f_words[is->f], is->key);
        print_value(out, changes, is->value, "null");
        fputs("}, \"Output\": ", out);
        if (is->f == OPERATION_LIST) {
            print_listed(out, history, operation);
        } else {
            print_value(out, !changes && is->has_value, is->value, "null");
        }
        fputc('}', out);
        before = ",\n";
    }
    fputs("\n]\n", out);
    op_history_close(history);
}
