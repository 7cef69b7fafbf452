/* What the timeline did: actions, and what clients felt. */
#include "viz/history/history_book.h"

#include "records/guest_records.h"
#include "records/picture_records.h"
#include "records/results.h"
#include "records/run_records.h"
#include "vm/vm_records.h"

#include <string.h>

/* ---- actions ---------------------------------------------------------------------------------------------------------------------- */

/* NULL where the origin is another sort of part. */
static struct history_place *action_place(struct history_book *book, int64_t origin)
{
    struct history_place *place = history_place(book, origin);
    return place != NULL && (place->sort == HISTORY_NOTHING || place->sort == HISTORY_IS_ACTION)
               ? place
               : NULL;
}

uint32_t history_action_of(struct history_book *book, int64_t origin)
{
    const struct history_place *place = history_place(book, origin);
    return place != NULL && place->sort == HISTORY_IS_ACTION ? place->index : SIM_NONE;
}

static void take_action(struct history_book *book, const struct record *record)
{
    const struct action_starts_fields *said = record_fields(record);
    struct history *history = &book->history;
    struct history_place *place = action_place(book, record->origin);
    if (place == NULL) {
        return;
    }
    place->sort = HISTORY_IS_ACTION;
    book->shutdowns += record_says(record, ACTION_SHUT_DOWN);
    place->index = history->action_count;
    history_map_set(book, &book->actions, (uint64_t)said->number, history->action_count);
    HISTORY_ADD(book, history->actions, history->action_count) =
        (struct history_action){.name = recording_origin(history->recording, record->origin),
                                .what = history_text(book, record->text),
                                .origin = record->origin,
                                .drain = place->drain,
                                .from = record->time,
                                .until = SIM_NEVER,
                                .id = record->id,
                                .number = (uint64_t)said->number,
                                .how = ""};
}

static void take_action_end(struct history_book *book, const struct record *record)
{
    const struct action_ends_fields *said = record_fields(record);
    uint32_t action = history_action_of(book, record->origin);
    if (action != SIM_NONE) {
        book->shutdowns -= book->history.actions[action].until == SIM_NEVER &&
                           strcmp(book->history.actions[action].what, ACTION_SHUT_DOWN) == 0;
        book->history.actions[action].until = record->time;
        book->history.actions[action].has_failed =
            said->outcome != OUTCOME_SUCCEEDED && said->outcome != OUTCOME_CANCELLED;
        book->history.actions[action].how = history_text(book, record->text);
    }
}

static void take_drain_move(struct history_book *book, const struct record *record)
{
    const struct drain_moves_fields *said = record_fields(record);
    struct history_place *place = action_place(book, record->origin);
    if (place != NULL && history_place(book, said->node) != NULL) {
        place->target = (uint32_t)said->node;
        place->drain = history_map_find(&book->actions, (uint64_t)said->drain);
    }
}

static void take_drain_stay(struct history_book *book, const struct record *record)
{
    (void)record;
    book->history.stranded_count++;
}

/* ---- probes ------------------------------------------------------------------------------------------------------------------------- */

static struct history_probe *probe_of(struct history_book *book, int64_t origin)
{
    const struct history_place *place = history_place(book, origin);
    return place != NULL && place->probe < book->history.probe_count
               ? &book->history.probes[place->probe]
               : NULL;
}

static void add_try(struct history_book *book, const struct record *record, int64_t sent,
                    bool is_ping)
{
    struct history *history = &book->history;
    struct history_place *place = action_place(book, record->origin);
    if (place == NULL) {
        return;
    }
    if (place->probe >= history->probe_count || history->probes[place->probe].is_ping != is_ping) {
        place->probe = history->probe_count;
        HISTORY_ADD(book, history->probes, history->probe_count) =
            (struct history_probe){.action = history_action_of(book, record->origin),
                                   .from = place->from,
                                   .vm = place->vm,
                                   .is_ping = is_ping};
        HISTORY_ADD(book, book->settled, book->settled_count) = 0;
    }
    struct history_probe *probe = &history->probes[place->probe];
    uint32_t number = history_u32(sent);
    if (probe->try_count == 0 || probe->tries[probe->try_count - 1].number < number) {
        HISTORY_ADD(book, probe->tries, probe->try_count) =
            (struct history_try){.at = record->time, .took_ns = SIM_NEVER, .number = number};
    }
}

static void take_ping(struct history_book *book, const struct record *record)
{
    const struct ping_sent_fields *said = record_fields(record);
    add_try(book, record, said->sequence, true);
}

static void take_request(struct history_book *book, const struct record *record)
{
    const struct request_sent_fields *said = record_fields(record);
    add_try(book, record, said->number, false);
}

/* The try with a number; NULL where its record is missing. */
static struct history_try *find_try(struct history_book *book, const struct record *record,
                                    int64_t value)
{
    struct history_probe *probe = probe_of(book, record->origin);
    uint32_t low = 0, high = probe != NULL ? probe->try_count : 0, number = history_u32(value);
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (probe->tries[middle].number < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return probe != NULL && low < probe->try_count && probe->tries[low].number == number
               ? &probe->tries[low]
               : NULL;
}

static void answer(struct history_try *try, sim_time took_ns, sim_time now)
{
    if (try != NULL) {
        try->took_ns = history_lasted(took_ns, now);
    }
}

static void take_ping_reply(struct history_book *book, const struct record *record)
{
    const struct ping_reply_fields *said = record_fields(record);
    answer(find_try(book, record, said->sequence), said->rtt, record->time);
}

static void take_request_done(struct history_book *book, const struct record *record)
{
    const struct request_done_fields *said = record_fields(record);
    answer(find_try(book, record, said->number), said->latency, record->time);
}

static void give_up(struct history_try *try)
{
    if (try != NULL) {
        try->given_up = true;
    }
}

static void take_ping_lost(struct history_book *book, const struct record *record)
{
    const struct ping_lost_fields *said = record_fields(record);
    give_up(find_try(book, record, said->sequence));
}

static void take_request_lost(struct history_book *book, const struct record *record)
{
    const struct request_lost_fields *said = record_fields(record);
    give_up(find_try(book, record, said->number));
}

/* Shows the operations of a workload as requests, once a resource is held. Each process has one open at a time. */
static void take_operation(struct history_book *book, const struct record *record)
{
    enum { INVOKE, OK };
    const struct guest_operation_fields *said = record_fields(record);
    const uint64_t process = (uint64_t)record->origin << 32 | history_u32(said->process);
    const struct history_probe *probe = probe_of(book, record->origin);
    if (said->type == INVOKE && book->hold_count > 0) {
        const uint32_t number = probe != NULL ? probe->try_count : 0;
        history_map_set(book, &book->operations, process, number);
        add_try(book, record, number, false);
        return;
    }

    struct history_try *try = find_try(book, record, history_map_find(&book->operations, process));
    if (try != NULL && said->type == OK) {
        answer(try, record->time - try->at, record->time);
    } else {
        give_up(try);
    }
}

void history_count_lost(struct history_book *book)
{
    for (uint32_t i = 0; i < book->history.probe_count; i++) {
        struct history_probe *probe = &book->history.probes[i];
        uint32_t lost = book->settled[i] > 0 ? probe->tries[book->settled[i] - 1].lost : 0;
        bool settled = true;
        for (uint32_t j = book->settled[i]; j < probe->try_count; j++) {
            struct history_try *try = &probe->tries[j];
            lost += try->given_up;
            try->lost = lost;
            settled = settled && (try->given_up || try->took_ns != SIM_NEVER);
            book->settled[i] += settled;
        }
    }
}

/* ---- videos ------------------------------------------------------------------------------------------------------------------------- */

static void add_buffer(struct history_book *book, const struct record *record, int64_t left,
                       bool stalled)
{
    struct history *history = &book->history;
    struct history_place *place = action_place(book, record->origin);
    if (place == NULL) {
        return;
    }
    if (place->video >= history->video_count) {
        place->video = history->video_count;
        HISTORY_ADD(book, history->videos, history->video_count) =
            (struct history_video){.action = history_action_of(book, record->origin),
                                   .from = place->from,
                                   .vm = place->vm};
    }
    struct history_video *video = &history->videos[place->video];
    HISTORY_ADD(book, video->buffer, video->buffer_count) = (struct history_buffer){
        .at = record->time, .left_ns = history_lasted(left, HISTORY_TIME_MAX), .stalled = stalled};
}

static void add_left(struct history_book *book, const struct record *record, sim_time left_ns)
{
    add_buffer(book, record, left_ns, false);
}

static void take_video_low(struct history_book *book, const struct record *record)
{
    const struct video_low_fields *said = record_fields(record);
    add_left(book, record, said->left);
}

static void take_video_shown(struct history_book *book, const struct record *record)
{
    const struct video_shown_fields *said = record_fields(record);
    add_left(book, record, said->left);
}

static void take_stalled(struct history_book *book, const struct record *record)
{
    add_buffer(book, record, 0, true);
}

static void take_resumed(struct history_book *book, const struct record *record)
{
    add_buffer(book, record, 0, false);
}

/* Before the action starts. */
static void take_traffic(struct history_book *book, const struct record *record)
{
    const struct part_traffic_fields *said = record_fields(record);
    struct history_place *place = action_place(book, record->origin);
    const struct history_place *from = history_place(book, said->from);
    const struct history_place *to = history_place(book, said->to);
    if (place != NULL && from != NULL && to != NULL) {
        place->from = from->sort == HISTORY_IS_MACHINE ? from->index : SIM_NONE;
        place->vm = to->sort == HISTORY_IS_VM ? to->index : SIM_NONE;
    }
}

/* ---- judgements ----------------------------------------------------------------------------------------------------------------------- */

static void add_mark(struct history_book *book, const struct record *record,
                     const struct judged_expectation_fields *said, bool is_oracle)
{
    struct history *history = &book->history;
    HISTORY_ADD(book, history->marks, history->mark_count) = (struct history_mark){
        .at = said->at >= 0 && said->at < record->time ? said->at : record->time,
        .verdict = said->verdict == 0   ? HISTORY_HELD
                   : said->verdict == 1 ? HISTORY_FAILED
                                        : HISTORY_UNKNOWN,
        .is_oracle = is_oracle,
        .text = history_text(book, record->text),
        .actual = "",
        .since = said->since};
}

static void take_expectation(struct history_book *book, const struct record *record)
{
    add_mark(book, record, record_fields(record), false);
}

static void take_oracle(struct history_book *book, const struct record *record)
{
    const struct judged_oracle_fields *said = record_fields(record);
    add_mark(book, record, &(struct judged_expectation_fields){said->verdict, said->at, 0}, true);
}

static void take_actual(struct history_book *book, const struct record *record)
{
    if (book->history.mark_count > 0) {
        book->history.marks[book->history.mark_count - 1].actual = history_text(book, record->text);
    }
}

static void take_headline(struct history_book *book, const struct record *record)
{
    /* Only an older recording needs this search, because it has no `judged.headline`. */
    const char *caveat = strstr(record->text, "; caveat: ");
    book->history.headline = history_text(book, record->text);
    book->history.caveat_at = caveat != NULL ? (uint32_t)(caveat - record->text) : 0;
    book->history.is_caveat_told = false;
}

static void take_headline_caveat(struct history_book *book, const struct record *record)
{
    const struct judged_headline_fields *said = record_fields(record);
    struct history *history = &book->history;
    if (history->headline != NULL && (uint64_t)said->caveat_at < strlen(history->headline)) {
        history->caveat_at = (uint32_t)said->caveat_at;
        history->is_caveat_told = said->told != 0;
    }
}

static void take_real(struct history_book *book, const struct record *record)
{
    (void)record;
    book->history.is_real = true;
}

const struct history_reading history_action_readings[] = {{"part.real", take_real},
                                                          {"part.traffic", take_traffic},
                                                          {"action.starts", take_action},
                                                          {"action.ends", take_action_end},
                                                          {"drain.moves", take_drain_move},
                                                          {"drain.stays", take_drain_stay},
                                                          {"ping.sent", take_ping},
                                                          {"ping.reply", take_ping_reply},
                                                          {"ping.lost", take_ping_lost},
                                                          {"request.sent", take_request},
                                                          {"request.done", take_request_done},
                                                          {"request.lost", take_request_lost},
                                                          {"guest.operation", take_operation},
                                                          {"video.low", take_video_low},
                                                          {"video.shown", take_video_shown},
                                                          {"video.stalled", take_stalled},
                                                          {"video.resumed", take_resumed},
                                                          {"judged.expectation", take_expectation},
                                                          {"judged.actual", take_actual},
                                                          {"judged.run", take_headline},
                                                          {"judged.headline", take_headline_caveat},
                                                          {"judged.oracle", take_oracle},
                                                          {0}};
