/* Translations, step by step, as `orrery walk --record` writes them. */
#include "viz/history/history_book.h"

static void take_begins(struct history_book *book, const struct record *record,
                        const int64_t *values)
{
    uint32_t vm = history_vm(book, record->origin);
    if (vm == SIM_NONE) {
        return;
    }
    HISTORY_ADD(book, book->history.walks, book->history.walk_count) =
        (struct history_walk){.at = record->time,
                              .vm = vm,
                              .facts = {.linear = (uint64_t)values[0],
                                        .access = history_u32(values[1]),
                                        .user = values[2] != 0,
                                        .paging = history_u32(values[3]),
                                        .guest = history_u32(values[4]),
                                        .cr3 = (uint64_t)values[5],
                                        .in_tlb = values[6] != 0,
                                        .references = history_u32(values[7]),
                                        .exit_reason = -1}};
}

/* The walk that steps belong to: the last one that began, if it is of the same VM. */
static struct walk_facts *walk_of(struct history_book *book, const struct record *record)
{
    struct history *history = &book->history;
    uint32_t vm = history_vm(book, record->origin);
    bool goes_on = history->walk_count > 0 && history->walks[history->walk_count - 1].vm == vm;
    return goes_on ? &history->walks[history->walk_count - 1].facts : NULL;
}

static void take_step(struct history_book *book, const struct record *record, const int64_t *values)
{
    struct walk_facts *facts = walk_of(book, record);
    if (facts != NULL && facts->count < WALK_STEPS_MAX) {
        facts->steps[facts->count++] = (struct walk_step){.table = history_u32(values[0]),
                                                          .level = history_u32(values[1]),
                                                          .gpa = (uint64_t)values[2],
                                                          .spa = (uint64_t)values[3],
                                                          .index = history_u32(values[4]),
                                                          .before = (uint64_t)values[5],
                                                          .after = (uint64_t)values[6],
                                                          .reader = history_u32(values[7])};
    }
}

static void take_ends(struct history_book *book, const struct record *record, const int64_t *values)
{
    struct walk_facts *facts = walk_of(book, record);
    if (facts != NULL) {
        facts->outcome = history_u32(values[0]);
        facts->error_code = history_u32(values[1]);
        facts->exit_reason = values[2];
        facts->gpa = (uint64_t)values[3];
        facts->spa = (uint64_t)values[4];
        facts->page_bytes = history_count(values[5]);
        facts->cycles = history_count(values[6]);
        facts->exit_ns = values[7];
    }
}

const struct history_reading history_walk_readings[] = {
    {"walk.begins",
     take_begins,
     {"linear", "access", "user", "paging", "guest", "cr3", "in_tlb", "references"}},
    {"walk.step",
     take_step,
     {"table", "level", "gpa", "spa", "index", "before", "after", "reader"}},
    {"walk.ends",
     take_ends,
     {"outcome", "error_code", "exit_reason", "gpa", "spa", "page_bytes", "cycles", "exit"}},
    {0}};
