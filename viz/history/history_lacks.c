#include "viz/history/history_lacks.h"

#include "base/text_ends.h"
#include "cluster/replica/replica_records.h"
#include "records/picture_records.h"
#include "records/service.h"
#include "sim/basics.h"
#include "viz/history/failovers.h"
#include "viz/history/history_book.h"
#include "viz/history/history_paths.h"
#include "viz/history/history_replicas.h"
#include "viz/history/view_facts.h"

/* A short slowdown or gap is shown only if it costs this much time, and this share of its interval. */
#define SHOWN_NS_MIN      SIM_MS
#define SHOWN_PERCENT_MIN 10

/* Returns whether the lack is worth a lane. Nearly every guest loses a little time to others, and
 * is out of reach for some microseconds after it has moved. */
static bool is_notable(const struct history_lack *lack)
{
    if (lack->lack != LACK_WORK && lack->lack != LACK_REACHABILITY) {
        return true;
    }
    const sim_time share_ns = (lack->until - lack->from) / 100 * SHOWN_PERCENT_MIN;
    return lack->lost_ns >= min_i64(LACK_NOTABLE_NS, max_i64(share_ns, SHOWN_NS_MIN));
}

/* Adds a stall to the VM's list, unless the records of its requests have told of that time. */
static void add_stall(struct history_book *book, struct history_vm *vm, struct history_stall stall)
{
    const uint32_t next = facts_first(vm->stalls, vm->stall_count, sizeof stall, stall.until);
    if (next > 0 && vm->stalls[next - 1].until > stall.from) {
        return;
    }
    HISTORY_ADD(book, vm->stalls, vm->stall_count) = stall;
    memmove(&vm->stalls[next + 1], &vm->stalls[next], (vm->stall_count - 1 - next) * sizeof stall);
    vm->stalls[next] = stall;
}

/* Returns why no host runs a nested guest. The judge knows the guest only as a resource without a
 * holder, while the history knows whether a migration has paused the guest. */
static const char *reason_without_holder(const struct history_book *book, uint32_t vm,
                                         const struct judged_lack_fields *said)
{
    for (uint32_t i = 0; i < book->history.move_count; i++) {
        const struct history_move *move = &book->history.moves[i];
        if (move->vm == vm && move->completed && move->paused == said->from &&
            move->resumed == said->until) {
            return lack_reasons[BY_PAUSE].name;
        }
    }
    return "no host runs it";
}

/* Returns the reason for a replica that ends in this health. The judge names only that last health,
 * which can differ from the health at the start of the lack. */
static const char *reason_of_replica(struct history_book *book, uint32_t vm, uint32_t health)
{
    const struct history_replica *replica = history_replica_of(&book->history, vm);
    struct report_text text = {0};
    report_add(&text, "an unhealthy replica");
    for (uint32_t i = 0; replica != NULL && i < replica->site_count; i++) {
        const struct history_replica_site *site =
            &history_replica_at(replica, book->history.end)->sites[i];
        if (site->health == health && site->why[0] != '\0') {
            report_add(&text, " (at the end: %s)", site->why);
            break;
        }
    }
    return history_text(book, text.bytes);
}

/* Returns the reason of a lack, in words that are true of its whole time. */
static const char *reason_of(struct history_book *book, const struct record *record,
                             const struct history_place *subject)
{
    const struct judged_lack_fields *said = record_fields(record);
    if (subject->sort != HISTORY_IS_VM) {
        return history_text(book, record->text);
    }
    if (record_says(record, lack_reasons[BY_NO_HOLDER].name)) {
        return reason_without_holder(book, subject->index, said);
    }
    if (record_says(record, lack_reasons[BY_LOST_LEASE].name)) {
        return outage_runs_unreachable(&book->history, subject->index, said->from)
                   ? "its host was cut off, and then lost quorum"
                   : "its host lost quorum";
    }
    if (record_says(record, lack_reasons[BY_WARNED_REPLICA].name)) {
        return reason_of_replica(book, subject->index, REPLICA_WARNING);
    }
    if (record_says(record, lack_reasons[BY_CRITICAL_REPLICA].name)) {
        return reason_of_replica(book, subject->index, REPLICA_CRITICAL);
    }
    return history_text(book, record->text);
}

bool history_lists_harms(const struct history *history)
{
    return recording_kind_find(history->recording, "judged.harm") != SIM_NONE;
}

static void take_harm(struct history_book *book, const struct record *record)
{
    const struct judged_harm_fields *said = record_fields(record);
    const uint64_t kind = history_count(said->kind), unit = history_count(said->unit);
    HISTORY_ADD(book, book->history.harms, book->history.harm_count) =
        (struct harm_entry){.size = {kind < HARM_KINDS ? (enum harm_kind)kind : HARM_KIND_NONE,
                                     unit < HARM_UNITS ? (enum harm_unit)unit : HARM_UNIT_NONE,
                                     said->amount, said->open != 0},
                            .times = history_u32(said->times),
                            .summary = history_text(book, record->text)};
}

/* `vm` is SIM_NONE for a volume or a resource, which has no entry of its own once it is back. Its time
 * then decides, as it does for all lacks in a recording that lists no harms. */
static bool is_grave(const struct history *history, const struct history_lack *lack, uint32_t vm)
{
    if (lack->lack == LACK_WORK || lack->is_of_storage_link ||
        (lack->lack == LACK_RUNNING && vm != SIM_NONE &&
         failover_is_planned_at(history, vm, lack->from))) {
        return false;
    }
    if (lack->harm != SIM_NONE) {
        return history->harms[lack->harm].size.kind > HARM_KIND_LOST_PROTECTION;
    }
    if (vm != SIM_NONE && history_lists_harms(history)) {
        return false;
    }
    return lack->lack == LACK_DATA ? lack->from == lack->until && lack->has_ended
                                   : lack->lost_ns >= LACK_NOTABLE_NS || !lack->has_ended;
}

static void take_lack(struct history_book *book, const struct record *record)
{
    const struct judged_lack_fields *said = record_fields(record);
    const struct history_place *subject = history_place(book, record->origin);
    struct history *history = &book->history;
    if (subject == NULL || said->from < 0 || said->from > said->until ||
        said->until > record->time) {
        return;
    }

    struct history_lack lack = {
        .from = said->from,
        .until = said->until,
        .lost_ns = history_lasted(said->lost, record->time),
        .has_ended = said->ended != 0,
        .harm = said->harm > 0 && said->harm <= history->harm_count ? (uint32_t)said->harm - 1
                                                                    : SIM_NONE,
        .lack = (uint64_t)said->lack <= LACK_DATA ? (enum lack)said->lack : LACK_NONE,
        .subject = record->origin,
        .action = history_action_of(book, said->item),
        .reason = reason_of(book, record, subject)};
    if (subject->sort == HISTORY_IS_VM) {
        struct report_text words = {0};
        lack.is_of_system = history->vms[subject->index].is_system;
        lack.is_of_storage_link =
            lack.lack == LACK_REACHABILITY &&
            history_lacks_only_storage(history, subject->index, lack.from, lack.until, &words);
        if (lack.is_of_storage_link) {
            lack.reason = history_text(book, words.bytes);
        }
    }
    const bool is_own_vm =
        subject->sort == HISTORY_IS_VM && !history->vms[subject->index].is_nested;
    lack.is_grave = is_grave(history, &lack, is_own_vm ? subject->index : SIM_NONE);
    if (is_notable(&lack)) {
        HISTORY_ADD(book, history->lacks, history->lack_count) = lack;
    }
    if (subject->sort == HISTORY_IS_VM &&
        text_begins_with(lack.reason, lack_reasons[BY_STALL].name)) {
        add_stall(book, &history->vms[subject->index],
                  (struct history_stall){lack.from, lack.until});
    }
}

const struct history_reading history_lack_readings[] = {
    {"judged.harm", take_harm}, {"judged.lack", take_lack}, {0}};
