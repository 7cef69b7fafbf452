/* viz/history/history_faults.c - the faults of a run, and their words. */
#include "viz/history/history_book.h"

#include "records/fault_target_text.h"
#include "records/fault_words.h"
#include "records/run_records.h"

#include <stdlib.h>
#include <string.h>

/* ---- recordings without fault.words ---- */

/* Returns the position of an action's item in the recorded scenario, or SIM_NONE. */
static uint32_t item_of(const struct run_inputs *inputs, const struct history_action *action)
{
    const char *name = run_inputs_find(inputs, "timeline.%u.as", (uint32_t)action->number - 1);
    if (name != NULL && strcmp(name, action->name) == 0) {
        return (uint32_t)action->number - 1;
    }
    return SIM_NONE;
}

/* Returns the value of a key of the item's fault, or "". */
static const char *key_of(const struct run_inputs *inputs, uint32_t item, const char *key)
{
    const char *text = run_inputs_find(inputs, "timeline.%u.fault.%s", item, key);
    return text != NULL ? text : "";
}

/* Lists the peers of the item's `cut-off` in `text`. Returns the list, or NULL if it is empty. */
static const char *list_peers(const struct run_inputs *inputs, uint32_t item,
                              struct report_text *text)
{
    const char *peer = run_inputs_find(inputs, "timeline.%u.fault.peers.0", item);
    for (uint32_t i = 0; peer != NULL; i++) {
        const char *next = run_inputs_find(inputs, "timeline.%u.fault.peers.%u", item, i + 1);
        const char *separator = next != NULL ? ", " : " and ";
        report_add(text, "%s%s", i > 0 ? separator : "", peer);
        peer = next;
    }
    return text->length > 0 ? text->bytes : NULL;
}

/* Fills in the direction and the filter, which only the recorded scenario has. `peers` keeps the
 * text of that fact. */
static void find_limits(struct history_book *book, uint32_t action, struct report_text *peers,
                        struct fault_facts *facts)
{
    const struct run_inputs *inputs = &book->inputs;
    run_inputs_read(&book->inputs, book->history.recording);
    const uint32_t item =
        action != SIM_NONE ? item_of(inputs, &book->history.actions[action]) : SIM_NONE;
    facts->is_one_way = strcmp(key_of(inputs, item, "one-way"), "true") == 0;
    facts->is_inbound_only = strcmp(key_of(inputs, item, "direction"), "to") == 0;
    facts->is_outbound_only = strcmp(key_of(inputs, item, "direction"), "from") == 0;
    facts->frames = run_inputs_find(inputs, "timeline.%u.fault.frames", item);
    facts->over = run_inputs_find(inputs, "timeline.%u.fault.over", item);
    facts->service = run_inputs_find(inputs, "timeline.%u.fault.service", item);
    facts->peers = list_peers(inputs, item, peers);
    facts->nth = history_u32(strtoll(key_of(inputs, item, "nth"), NULL, 10));
    facts->every_kth = history_u32(strtoll(key_of(inputs, item, "every-kth"), NULL, 10));
}

/* Returns the words for the one kind of a record fault.starts. */
static const char *words_of_record(struct history_book *book, const struct record *record)
{
    const struct fault_starts_fields *said = record_fields(record);
    struct fault_facts facts = fault_facts_empty();
    struct report_text target = {0}, peers = {0}, words = {0};
    const uint32_t origin = history_origin(book, record->text, strlen(record->text));
    if (fault_target_text_has_groups(record->text)) {
        report_add(&target, "%.*s", (int)fault_target_text_first_group(record->text), record->text);
        facts.others = fault_target_text_other_group(record->text);
        facts.others_are_plural = fault_target_text_has_list(facts.others);
    } else if (history_sort_of(&book->history, origin) == HISTORY_IS_SITE) {
        report_add(&target, "the site %s", history_label(&book->history, origin));
        facts.others =
            said->kind == FAULT_PARTITION || said->kind == FAULT_LOSS || said->kind == FAULT_DELAY
                ? "all others"
                : NULL;
    } else {
        facts.is_plural = fault_target_text_has_connections(record->text);
        report_add(&target, "%s%s", facts.is_plural ? "connections " : "", record->text);
    }
    facts.target = target.bytes;
    facts.is_plural |= fault_target_text_has_list(target.bytes);
    if (said->kind >= 0 && said->kind < FAULT_KINDS) {
        facts.value[said->kind] = said->value;
    }
    find_limits(book, history_action_of(book, record->origin), &peers, &facts);
    fault_words_add(&words, &facts, FAULT_PRESENT);
    return history_text(book, words.bytes);
}

/* ---- records ---- */

static void take_words(struct history_book *book, const struct record *record)
{
    const struct fault_in_words_fields *said = record_fields(record);
    struct report_text words = {0};
    report_add(&words, "%s%s", book->fault_words != NULL ? book->fault_words : "", record->text);
    book->fault_words = history_text(book, words.bytes);
    book->fault_lasts = said->lasts != 0;
}

static uint64_t fault_key(const struct record *record, int64_t kind)
{
    return (uint64_t)record->origin << 32 | history_u32(kind);
}

/* Gives the record's event its words. That of a further kind would only repeat them. */
static void word_event(struct history_book *book, const struct record *record,
                       const struct history_fault *fault, const char *lead)
{
    struct history *history = &book->history;
    struct report_text words = {0};
    report_add(&words, "%s%s", lead, fault->words);
    history_event_says(book, record, words.bytes);
    if (history->event_count > 0 && history->events[history->event_count - 1].id == record->id) {
        history->events[history->event_count - 1].is_routine |= fault->is_further;
    }
}

static void take_fault(struct history_book *book, const struct record *record)
{
    const struct fault_starts_fields *said = record_fields(record);
    struct history *history = &book->history;
    const struct history_fault *last =
        history->fault_count > 0 ? &history->faults[history->fault_count - 1] : NULL;
    struct history_fault fault = {.words = book->fault_words,
                                  .where = history_text(book, record->text),
                                  .lasts = book->fault_lasts,
                                  .action = history_action_of(book, record->origin),
                                  .kind = history_u32(said->kind),
                                  .from = record->time,
                                  .until =
                                      fault_strikes_once(said->kind) ? record->time : SIM_NEVER,
                                  .id = record->id};
    if (fault.words == NULL) {
        fault.is_further = book->has_fault_words && last != NULL && last->action == fault.action;
        fault.words = fault.is_further ? last->words : words_of_record(book, record);
    }
    book->has_fault_words |= book->fault_words != NULL;
    book->fault_words = NULL;
    word_event(book, record, &fault, "");
    history_map_set(book, &book->faults, fault_key(record, said->kind), history->fault_count);
    HISTORY_ADD(book, history->faults, history->fault_count) = fault;
}

static void take_fault_end(struct history_book *book, const struct record *record)
{
    const struct fault_stops_fields *said = record_fields(record);
    uint32_t number = history_map_find(&book->faults, fault_key(record, said->kind));
    if (number != SIM_NONE) {
        struct history_fault *fault = &book->history.faults[number];
        if (fault->until == SIM_NEVER || fault->kind != FAULT_DISK_DEAD) {
            fault->until = record->time;
        }
        word_event(book, record, fault, "ended: ");
    }
}

const struct history_reading history_fault_readings[] = {{"fault.words", take_words},
                                                         {"fault.starts", take_fault},
                                                         {"fault.stops", take_fault_end},
                                                         {0}};
