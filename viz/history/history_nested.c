/* viz/history/history_nested.c - nested guests: resources whose migrations a program in a VM
 * reports (records/reported_migration.h).
 *
 * With its first migration, such a resource joins the list of VMs. A resource with a domain or a replica
 * is there from the start. Each VM that holds it stands for one instance, which is shown on that VM's
 * node. So the views draw it like any other VM. */
#include "viz/history/history_book.h"

#include "base/text_ends.h"
#include "records/guest_records.h"
#include "records/reported_migration.h"
#include "sim/basics.h"
#include "viz/history/history_replicas.h"

#include <string.h>

#define HOLDS_MAX      256U /* Further pairs of a resource and a VM are not shown (B2). */
#define FIRST_INSTANCE (INT64_C(1) << 62) /* It is above the instances of all real VMs. */
#define PAGE_BYTES     4096U

struct history_hold {
    uint32_t resource, host; /* Origins. */
    int64_t service;
    sim_time since; /* SIM_NEVER while the host does not hold the resource. */
};

static struct history_vm *vm_of(struct history_book *book, int64_t origin)
{
    const struct history_place *place = history_place(book, origin);
    return place != NULL && place->sort == HISTORY_IS_VM ? &book->history.vms[place->index] : NULL;
}

/* Returns the machine on which a VM runs or ran last, or SIM_NONE. */
static uint32_t machine_of(struct history_book *book, uint32_t host)
{
    uint32_t stay = book->places[host].stay;
    return stay != SIM_NONE ? vm_of(book, host)->stays[stay].machine : vm_of(book, host)->home;
}

/* Returns the index of a pair, which is added if it is new, or SIM_NONE if it cannot be shown. */
static uint32_t hold_of(struct history_book *book, int64_t resource, int64_t host)
{
    const struct history_vm *guest = vm_of(book, resource), *outer = vm_of(book, host);
    if (history_place(book, resource) == NULL || (guest != NULL && !guest->is_nested) ||
        outer == NULL || outer->is_nested) {
        return SIM_NONE;
    }
    for (uint32_t i = 0; i < book->hold_count; i++) {
        if (book->holds[i].resource == resource && book->holds[i].host == host) {
            return i;
        }
    }
    if (book->hold_count == HOLDS_MAX) {
        return SIM_NONE;
    }
    HISTORY_ADD(book, book->holds, book->hold_count) =
        (struct history_hold){(uint32_t)resource, (uint32_t)host, -1, SIM_NEVER};
    return book->hold_count - 1;
}

/* Passes a record of `kind` about the pair's instance to history_vms.c. All kinds used here begin
 * with the instance and its node. */
static void show(struct history_book *book, uint32_t index, const char *kind, sim_time at)
{
    const struct history_hold *hold = &book->holds[index];
    const struct history_vm *guest = vm_of(book, hold->resource);
    const struct history_reading *reading = history_vm_readings;
    uint32_t machine = machine_of(book, hold->host);
    if (guest == NULL || !guest->is_nested || machine == SIM_NONE) {
        return;
    }
    while (strcmp(reading->kind, kind) != 0) {
        reading++;
    }
    reading->take(book, &(struct record){.time = at,
                                         .origin = hold->resource,
                                         .values = {FIRST_INSTANCE + index,
                                                    book->history.machines[machine].origin,
                                                    (int64_t)guest->pages},
                                         .text = ""});
}

/* Returns the last migration of the pair's resource, or NULL. */
static struct history_move *last_move(struct history_book *book, const struct history_hold *hold)
{
    uint32_t move = book->places[hold->resource].move;
    return vm_of(book, hold->resource) != NULL && move != SIM_NONE ? &book->history.moves[move]
                                                                   : NULL;
}

static bool is_source(const struct history_move *move, const struct history_hold *hold)
{
    return move != NULL && move->until == SIM_NEVER && move->source_host == hold->host;
}

static void take_resource(struct history_book *book, const struct record *record)
{
    const struct part_resource_fields *said = record_fields(record);
    const uint32_t vm =
        vm_of(book, record->origin) == NULL ? history_vm(book, record->origin) : SIM_NONE;
    if (vm == SIM_NONE) {
        return;
    }
    book->history.vms[vm].is_nested = true;
    if (said->every > 0) {
        history_add_nested_replica(book, vm, history_lasted(said->every, HISTORY_TIME_MAX));
    }
}

/* Returns the number of a nested guest that the record's VM may hold, or SIM_NONE. */
static uint32_t guest_of(struct history_book *book, const struct record *record, int64_t resource)
{
    const bool is_known =
        vm_of(book, resource) != NULL && hold_of(book, resource, record->origin) != SIM_NONE;
    return is_known ? history_vm(book, resource) : SIM_NONE;
}

static void take_copy(struct history_book *book, const struct record *record)
{
    const struct guest_replica_fields *said = record_fields(record);
    const uint32_t guest = guest_of(book, record, said->resource);
    if (guest != SIM_NONE) {
        history_note_nested_copy(book, guest, record, machine_of(book, record->origin));
    }
}

static void take_loss(struct history_book *book, const struct record *record)
{
    const struct guest_replica_loss_fields *said = record_fields(record);
    const uint32_t guest = guest_of(book, record, said->resource);
    if (guest != SIM_NONE) {
        history_note_nested_loss(book, guest, record);
    }
}

static void take_migration(struct history_book *book, const struct record *record)
{
    const struct guest_migration_fields *said = record_fields(record);
    uint32_t from = hold_of(book, said->resource, record->origin);
    uint32_t to = hold_of(book, said->resource, said->to);
    if (from == SIM_NONE || to == SIM_NONE || history_vm(book, said->resource) == SIM_NONE) {
        return;
    }
    struct history_vm *guest = vm_of(book, said->resource);
    guest->is_nested = true;
    guest->pages = history_count(said->memory) / PAGE_BYTES;
    if (guest->stay_count == 0 && book->holds[from].since != SIM_NEVER) {
        show(book, from, "vm.runs", book->holds[from].since);
    }
    if (book->holds[to].since == SIM_NEVER) {
        show(book, to, "vm.created", record->time);
    }
    struct history_move *move = history_move_add(book, record, history_vm(book, said->resource),
                                                 machine_of(book, record->origin));
    move->target = machine_of(book, (uint32_t)said->to);
    move->source_host = record->origin;
}

static void take_hold(struct history_book *book, const struct record *record)
{
    const struct guest_resource_fields *said = record_fields(record);
    uint32_t resource = history_origin(book, record->text, strlen(record->text));
    uint32_t index = hold_of(book, resource, record->origin);
    if (index == SIM_NONE || (book->holds[index].since != SIM_NEVER) == (said->holds != 0)) {
        return;
    }
    struct history_hold *hold = &book->holds[index];
    struct history_move *move = last_move(book, hold);
    hold->since = said->holds ? record->time : SIM_NEVER;
    if (said->holds) {
        hold->service = said->service;
    }
    if (said->holds && vm_of(book, resource) != NULL) {
        history_note_nested_holder(book, history_vm(book, resource), record,
                                   machine_of(book, record->origin));
    }
    if (!said->holds && is_source(move, hold) && move->paused == SIM_NEVER) {
        downtime_move_stops(&move->downtime, record->time); /* M4 */
    }
    show(book, index,
         said->holds             ? "vm.runs"
         : is_source(move, hold) ? "vm.paused"
                                 : "vm.gone",
         record->time);
}

/* Ends the instances in the record's VM: those of one service, or all for -1. */
static void lose(struct history_book *book, const struct record *record, int64_t service)
{
    for (uint32_t i = 0; i < book->hold_count && !book->over; i++) {
        struct history_hold *hold = &book->holds[i];
        if (hold->host != record->origin || (service >= 0 && hold->service != service)) {
            continue;
        }
        hold->since = SIM_NEVER;
        show(book, i, "vm.gone", record->time);
        if (service < 0 && is_source(last_move(book, hold), hold)) {
            history_move_end(book, last_move(book, hold), record->time, "the source went off");
        }
    }
}

static void take_service(struct history_book *book, const struct record *record)
{
    const struct guest_service_fields *said = record_fields(record);
    if (guest_state_is_end(said->state)) {
        lose(book, record, said->service);
    }
}

/* Takes the events of QEMU that are no steps of a migration as the stages of its hand-over. */
static void take_output(struct history_book *book, const struct record *record)
{
    static const struct {
        const char *event;
        bool is_at_source;
        const char *stage;
    } rows[] = {{": MIGRATION completed", true, "reports completion"},
                {": MIGRATION completed", false, "has received all"},
                {": MIGRATION postcopy-active", false, "begins post-copy"}};
    if (!text_begins_with(record->text, REPORTED_QEMU_PREFIX)) {
        return;
    }
    const char *name = record->text + strlen(REPORTED_QEMU_PREFIX);
    const size_t length = strcspn(name, ":");
    const struct history_hold hold = {.resource = history_origin(book, name, length),
                                      .host = record->origin};
    struct history_move *move = vm_of(book, hold.resource) != NULL ? last_move(book, &hold) : NULL;
    if (move == NULL || move->until != SIM_NEVER) {
        return;
    }

    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        if (rows[i].is_at_source == is_source(move, &hold) &&
            strcmp(name + length, rows[i].event) == 0) {
            HISTORY_ADD(book, move->stages, move->stage_count) = (struct history_stage){
                .at = record->time,
                .machine = rows[i].is_at_source ? move->source : move->target,
                .name = rows[i].stage};
        }
    }
}

void history_nested_host_stops(struct history_book *book, const struct record *record)
{
    const struct history_vm *host = vm_of(book, record->origin);
    if (host != NULL && !host->is_nested) {
        lose(book, record, -1);
    }
}

void history_nested_move_ends(struct history_book *book, const struct history_move *move)
{
    for (uint32_t i = 0; i < book->hold_count; i++) {
        const struct history_hold *hold = &book->holds[i];
        if (hold->resource == book->history.vms[move->vm].origin && hold->since == SIM_NEVER &&
            (hold->host == move->source_host) == move->completed) {
            show(book, i, "vm.gone", move->until);
        }
    }
}

const struct history_reading history_nested_readings[] = {
    {"part.resource", take_resource},
    {"guest.migration", take_migration},
    {"guest.replica", take_copy},
    {"guest.replica-loss", take_loss},
    {"guest.resource", take_hold},
    {"guest.service", take_service},
    {"guest.output", take_output},
    {"guest.boots", history_nested_host_stops},
    {0}};
