/* Where the instances of a VM are, and what their guest gets done. */
#include "viz/history/history_book.h"

#include "nic/net_records.h"
#include "records/run_records.h"
#include "viz/history/event_words.h"
#include "vm/vm_records.h"

#include <stdio.h>
#include <string.h>

#define PAGE_BYTES 4096u

static struct history_stay *stay_at(struct history_book *book, const struct history_place *place,
                                    uint32_t stay)
{
    return &book->history.vms[place->index].stays[stay];
}

/* From now on the instance is there as `kind` says. Returns the number of its stay. */
static uint32_t begin_stay(struct history_book *book, const struct history_place *place,
                           struct history_stay stay)
{
    struct history_vm *vm = &book->history.vms[place->index];
    uint32_t last = history_map_find(&book->stays, stay.instance);
    if (last < vm->stay_count && vm->stays[last].instance == stay.instance &&
        vm->stays[last].until == SIM_NEVER) {
        if (vm->stays[last].from == stay.from) {
            vm->stays[last].kind = stay.kind;
            return last;
        }
        vm->stays[last].until = stay.from;
    }
    stay.first_open = vm->stay_count > 0 ? vm->stays[vm->stay_count - 1].first_open : 0;
    while (stay.first_open < vm->stay_count && vm->stays[stay.first_open].until <= stay.from) {
        stay.first_open++;
    }
    history_map_set(book, &book->stays, stay.instance, vm->stay_count);
    HISTORY_ADD(book, vm->stays, vm->stay_count) = stay;
    return vm->stay_count - 1;
}

/* The VM's place, and a stay that begins now as instance and host say; NULL where the record names no VM. */
static struct history_place *read_stay(struct history_book *book, const struct record *record,
                                       enum history_stay_kind kind, struct history_stay *stay)
{
    const struct vm_created_fields *said = record_fields(record);
    if (history_vm(book, record->origin) == SIM_NONE) {
        return NULL;
    }
    *stay = (struct history_stay){.from = record->time,
                                  .until = SIM_NEVER,
                                  .machine = history_machine(book, said->host, true),
                                  .instance = (uint64_t)said->instance,
                                  .kind = kind};
    return history_place(book, record->origin);
}

static void take_vm(struct history_book *book, const struct record *record)
{
    const struct part_vm_fields *said = record_fields(record);
    uint32_t vm = history_vm(book, record->origin);
    if (vm != SIM_NONE) {
        book->history.vms[vm].networks = history_text(book, record->text);
        book->history.vms[vm].pages = history_count(said->memory) / PAGE_BYTES;
        book->history.vms[vm].content = (struct content_layout){
            book->history.vms[vm].pages, history_count(said->zero),
            history_count(said->compressible),
            (enum content_zero_at)(history_count(said->zero_at) % (CONTENT_ZERO_SCATTERED + 1))};
        const struct history_place *node = history_place(book, said->node);
        if (node != NULL && node->sort == HISTORY_IS_MACHINE) {
            book->history.vms[vm].home = node->index;
        }
    }
}

static void take_writer(struct history_book *book, const struct record *record)
{
    const struct part_writer_fields *said = record_fields(record);
    uint32_t index = history_vm(book, record->origin);
    if (index != SIM_NONE && said->number == (int64_t)book->history.vms[index].writer_count + 1) {
        struct history_vm *vm = &book->history.vms[index];
        HISTORY_ADD(book, vm->writers, vm->writer_count) =
            (struct history_writer){.name = history_text(book, record->text),
                                    .compressible = said->compressible != 0,
                                    .computes = said->computes != 0};
    }
}

static void take_created(struct history_book *book, const struct record *record)
{
    const struct vm_created_fields *said = record_fields(record);
    struct history_stay stay;
    struct history_place *place = read_stay(book, record, HISTORY_ARRIVES, &stay);
    if (place != NULL) {
        book->history.vms[place->index].pages = history_count(said->pages);
        (void)begin_stay(book, place, stay);
        history_move_reaches(book, place->move, stay.machine);
    }
}

static void take_runs(struct history_book *book, const struct record *record)
{
    const struct vm_runs_fields *said = record_fields(record);
    struct history_stay stay;
    struct history_place *place = read_stay(book, record, HISTORY_RUNS, &stay);
    if (place == NULL) {
        return;
    }
    if (place->stay != SIM_NONE) {
        struct history_stay before = *stay_at(book, place, place->stay);
        if (before.instance != stay.instance && before.until == SIM_NEVER &&
            before.kind == HISTORY_PAUSED) {
            before.from = record->time;
            before.kind = HISTORY_LEFT;
            (void)begin_stay(book, place, before);
        }
    }
    place->stay = begin_stay(book, place, stay);
    history_move_resumed(book, place->move, record->time);
    history_outages_runs(book, record, (struct downtime_instance){said->instance, stay.machine});
}

static void take_paused(struct history_book *book, const struct record *record)
{
    struct history_stay stay;
    struct history_place *place = read_stay(book, record, HISTORY_PAUSED, &stay);
    if (place != NULL) {
        place->stay = begin_stay(book, place, stay);
        history_move_paused(book, place->move, record->time);
        history_outages_paused(book, record, (int64_t)stay.instance);
    }
}

static void take_gone(struct history_book *book, const struct record *record)
{
    const struct vm_gone_fields *said = record_fields(record);
    uint32_t index = history_vm(book, record->origin);
    uint32_t stay = history_map_find(&book->stays, (uint64_t)said->instance);
    history_outages_stops(book, record, said->instance);
    if (said->was_running) {
        history_nested_host_stops(book, record);
    }
    if (book->over || index == SIM_NONE || stay >= book->history.vms[index].stay_count) {
        return;
    }
    struct history_stay *last = &book->history.vms[index].stays[stay];
    if (last->instance == (uint64_t)said->instance && last->until == SIM_NEVER) {
        last->until = record->time;
    }
}

static void take_announced(struct history_book *book, const struct record *record)
{
    struct history_place *place = history_place(book, record->origin);
    if (place != NULL && place->sort == HISTORY_IS_VM) {
        struct history_vm *vm = &book->history.vms[place->index];
        HISTORY_ADD(book, vm->announced, vm->announced_count) = record->time;
    }
}

static void take_work(struct history_book *book, const struct record *record)
{
    const struct sample_vm_fields *said = record_fields(record);
    uint32_t index = history_vm(book, record->origin);
    if (index != SIM_NONE) {
        struct history_vm *vm = &book->history.vms[index];
        HISTORY_ADD(book, vm->work, vm->work_count) =
            (struct history_work){.at = record->time,
                                  .interval_ns = history_lasted(said->interval, record->time),
                                  .done_ns = history_lasted(said->done, HISTORY_TIME_MAX),
                                  .stores = history_count(said->stores)};
    }
}

/* The instance that a migration leaves behind is switched off, and frames that still reach it are
 * recorded as lost to a crash. The VM itself is well, and its event must not suggest otherwise. */
static void take_lost_frame(struct history_book *book, const struct record *record)
{
    char words[EVENT_WORDS_BYTES];
    const char *path = recording_origin(book->history.recording, record->origin);
    int length = (int)strcspn(path, "/");
    const struct history_place *place =
        history_place(book, history_origin(book, path, (size_t)length));
    bool lives = false;
    if (place != NULL && place->sort == HISTORY_IS_VM && place->stay != SIM_NONE &&
        place->move != SIM_NONE) {
        const struct history_stay *stay = stay_at(book, place, place->stay);
        lives =
            stay->until == SIM_NEVER && stay->machine != SIM_NONE &&
            history_power_at(&book->history.machines[stay->machine], record->time) == HISTORY_ON;
    }
    if (lives &&
        (record_says(record, NET_LOST_IN_CRASH) || record_says(record, NET_LOST_WHILE_OFF))) {
        snprintf(words, sizeof words, "frame to %.*s's old port dropped", length, path);
    } else {
        snprintf(words, sizeof words, "frame dropped: %s", event_drop_reason(record->text));
    }
    history_event_says(book, record, words);
}

const struct history_reading history_vm_readings[] = {{"part.vm", take_vm},
                                                      {"part.writer", take_writer},
                                                      {"vm.created", take_created},
                                                      {"vm.runs", take_runs},
                                                      {"vm.paused", take_paused},
                                                      {"vm.gone", take_gone},
                                                      {"net.arp_announce", take_announced},
                                                      {"net.frame_lost", take_lost_frame},
                                                      {"sample.vm", take_work},
                                                      {0}};
