#include "vm/guest/virtual_disk.h"

#include "sim/assert.h"
#include "sim/kernel/tally.h"
#include "vm/guest/disk_holds.h"
#include "vm/guest/disk_stall.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"

#include <stdlib.h>

struct virtual_disks {
    struct virtual_disks_options with;
    struct virtual_disk_queue *queue;
    struct machine *machine;
    uint32_t taken;
    bool held;
    bool is_replaced; /* another instance of the VM has run since this one did */
    bool queued;      /* in the host's queue */
    struct virtual_disks *next;
    struct virtual_request *first, *last;    /* that wait */
    struct disk_request *ended, *ended_last; /* that the guest has not heard of */
    struct machine_timer interrupt;
    /* A clock for stalls. The guest's own is reset by a crash, before its last stall is counted. */
    sim_time ran_ns, runs_since;
    uint32_t writing; /* requests other than reads that the guest has not heard of */
    struct {
        enum quiesce_state state;
        uint32_t holds;
        struct disk_request *first, *last; /* held back */
        struct disk_request flush;         /* of one disk after the other */
    } quiesce;
    struct {
        bool holds; /* all requests, in the list of `quiesce` */
        struct disk_request flush;
        void (*opened)(void *context);
        void *context;
    } opening;
    struct port {
        struct virtual_disks *disks;
        uint64_t sectors;
        uint32_t number, pending;
        uint16_t slot;
        bool detached;
        struct disk_stall stall;
    } ports[];
};

static sim_time running_time(const struct virtual_disks *disks)
{
    sim_time now = sim_now(machine_sim(disks->machine));
    return disks->ran_ns + (disks->runs_since != SIM_NEVER ? now - disks->runs_since : 0);
}

/* vm/guest/disk_stall.h S3 */
static void update_clock(struct virtual_disks *disks)
{
    disks->is_replaced &= !machine_runs(disks->machine);
    bool runs = machine_runs(disks->machine) || (disks->taken > 0 && !disks->is_replaced);
    disks->ran_ns = running_time(disks);
    disks->runs_since = runs ? sim_now(machine_sim(disks->machine)) : SIM_NEVER;
}

/* ---- the host's queue --------------------------------------------------------------------------------------------------- */

static void tell(const struct virtual_disk_queue *queue)
{
    if (queue->changed != NULL) {
        queue->changed(queue->context);
    }
}

static void append(struct virtual_disk_queue *queue, struct virtual_disks *disks)
{
    if (disks->queued || disks->first == NULL) {
        return;
    }
    disks->queued = true;
    disks->next = NULL;
    if (queue->first == NULL) {
        queue->first = disks;
    } else {
        queue->last->next = disks;
    }
    queue->last = disks;
}

static void unqueue(struct virtual_disk_queue *queue, struct virtual_disks *disks)
{
    struct virtual_disks *before = NULL;
    if (!disks->queued) {
        return;
    }
    for (struct virtual_disks *d = queue->first; d != disks; d = d->next) {
        before = d;
    }
    if (before == NULL) {
        queue->first = disks->next;
    } else {
        before->next = disks->next;
    }
    queue->last = queue->last == disks ? before : queue->last;
    disks->queued = false;
}

/* G5 */
static uint32_t count_orphans(const struct virtual_disk_queue *queue,
                              const struct virtual_disks *disks)
{
    uint32_t count = 0;
    for (const struct virtual_request *r = queue->taken; r != NULL; r = r->next) {
        count += r->disks == NULL && r->specs == disks->with.specs;
    }
    return count;
}

struct virtual_request *virtual_disk_queue_take(struct virtual_disk_queue *queue)
{
    struct virtual_disks *disks = queue->first;
    while (disks != NULL && (disks->held || !machine_runs(disks->machine) ||
                             (queue->orphans > 0 && count_orphans(queue, disks) > 0))) {
        disks = disks->next;
    }
    if (disks == NULL) {
        return NULL;
    }
    struct virtual_request *request = disks->first;
    disks->first = request->next;
    disks->taken++;
    unqueue(queue, disks);
    append(queue, disks); /* behind the others: G4 */
    request->next = queue->taken;
    request->link = &queue->taken;
    if (request->next != NULL) {
        request->next->link = &request->next;
    }
    queue->taken = request;
    return request;
}

static void leave_taken(struct virtual_request *request)
{
    SIM_ASSERT(request->link != NULL && *request->link == request);
    *request->link = request->next;
    if (request->next != NULL) {
        request->next->link = request->link;
    }
    request->link = NULL;
}

static void free_request(struct virtual_disk_queue *queue, struct virtual_request *request)
{
    request->next = queue->free;
    queue->free = request;
}

static void answer(struct virtual_disks *disks, struct disk_request *asked, enum disk_error error)
{
    asked->error = error;
    asked->cause = error != DISK_OK ? sim_cause(machine_sim(disks->machine)) : 0;
    asked->next = NULL;
    if (disks->ended == NULL) {
        disks->ended = asked;
    } else {
        disks->ended_last->next = asked;
    }
    disks->ended_last = asked;
    machine_timer_arm(&disks->interrupt, machine_now(disks->machine));
}

void virtual_disk_queue_done(struct virtual_disk_queue *queue, struct virtual_request *request,
                             enum disk_error error)
{
    struct virtual_disks *disks = request->disks;
    struct disk_request *asked = request->asked;
    leave_taken(request);
    free_request(queue, request);
    if (disks == NULL) {
        queue->orphans--;
        tell(queue);
        return;
    }
    answer(disks, asked, error);
    struct port *port = &disks->ports[asked->disk];
    port->pending--;
    if (SIM_UNLIKELY(port->detached)) {
        recorder_record(disks->with.recorder, disks->with.record_base + IO_DRAINED,
                        machine_origin(disks->machine), 0, (const int64_t[]){port->number}, "");
        tell(queue);
    }
    if (--disks->taken == 0) {
        update_clock(disks);
        tell(queue);
    }
}

void virtual_disk_queue_reset(struct virtual_disk_queue *queue)
{
    while (queue->taken != NULL) {
        struct virtual_request *request = queue->taken;
        leave_taken(request);
        if (request->disks != NULL) {
            request->disks->taken--;
        }
        request->disks = NULL;
        free_request(queue, request);
    }
    queue->orphans = 0;
}

void virtual_disk_queue_close(struct virtual_disk_queue *queue)
{
    virtual_disk_queue_reset(queue);
    SIM_ASSERT(queue->first == NULL);
    while (queue->free != NULL) {
        struct virtual_request *request = queue->free;
        queue->free = request->next;
        free(request);
    }
}

/* ---- the guest's side ------------------------------------------------------------------------------------------------------ */

static void say_stalled(const struct port *port, const struct disk_stall_report *stall,
                        bool cut_off)
{
    const struct virtual_disks *disks = port->disks;
    const int64_t values[] = {port->number, stall->lasted_ns, stall->ended_ago_ns,
                              (int64_t)stall->failed, cut_off};
    struct sim *sim = machine_sim(disks->machine);
    uint64_t before =
        sim_because(sim, disk_holds_report(disks->with.recorder, disks->machine, stall));
    recorder_record(disks->with.recorder, disks->with.record_base + IO_STALLED,
                    machine_origin(disks->machine), 0, values, "");
    (void)sim_because(sim, before);
}

static void pass_to_host(struct port *port, struct disk_request *asked)
{
    struct virtual_disks *disks = port->disks;
    struct virtual_disk_queue *queue = disks->queue;
    port->pending++;
    struct virtual_request *request = queue->free;
    if (request != NULL) {
        queue->free = request->next;
    } else {
        request = calloc(1, sizeof *request);
        SIM_ASSERT(request != NULL);
    }
    request->asked = asked;
    request->disks = disks;
    request->specs = disks->with.specs;
    request->shown.disk = port->number;
    request->instance = disks->with.instance;
    request->next = NULL;
    if (disks->first == NULL) {
        disks->first = request;
    } else {
        disks->last->next = request;
    }
    disks->last = request;
    append(queue, disks);
    tell(queue);
}

static void enqueue(struct port *port, struct disk_request *asked)
{
    struct virtual_disks *disks = port->disks;
    struct disk_stall_report stall;
    if (disk_stall_submitted(&port->stall, running_time(disks), &stall)) {
        say_stalled(port, &stall, false);
    }
    asked->disk = port->number;
    disks->writing += asked->op != DISK_READ;
    asked->number = block_witness_begin(disks->with.witnesses[port->number], asked);
    if (SIM_UNLIKELY(port->detached)) { /* G7 */
        answer(disks, asked, DISK_INVALID);
        return;
    }
    pass_to_host(port, asked);
}

static void submit(void *context, struct disk_request *asked)
{
    struct port *port = context;
    struct virtual_disks *disks = port->disks;
    if (SIM_LIKELY(!disks->opening.holds &&
                   (disks->quiesce.holds == 0 || asked->op == DISK_READ))) {
        enqueue(port, asked);
        return;
    }
    asked->disk = port->number;
    asked->next = NULL;
    if (disks->quiesce.first == NULL) {
        disks->quiesce.first = asked;
    } else {
        disks->quiesce.last->next = asked;
    }
    disks->quiesce.last = asked;
}

static void submit_again(struct virtual_disks *disks)
{
    struct disk_request *asked = disks->quiesce.first;
    disks->quiesce.first = NULL;
    while (asked != NULL) {
        struct disk_request *next = asked->next;
        submit(&disks->ports[asked->disk], asked);
        asked = next;
    }
}

/* The count of disks if there is none. */
static uint32_t attached_from(const struct virtual_disks *disks, uint32_t disk)
{
    while (disk < disks->with.count && disks->ports[disk].detached) {
        disk++;
    }
    return disk;
}

static void open_from(struct virtual_disks *disks, uint32_t disk)
{
    disk = attached_from(disks, disk);
    if (disk < disks->with.count && disks->opening.holds) {
        disks->opening.flush = (struct disk_request){.op = DISK_FLUSH, .fua = true, .disk = disk};
        pass_to_host(&disks->ports[disk], &disks->opening.flush);
    } else {
        disks->opening.opened(disks->opening.context);
    }
}

void virtual_disks_open(struct virtual_disks *disks, void (*opened)(void *context), void *context)
{
    disks->opening.holds = true;
    disks->opening.opened = opened;
    disks->opening.context = context;
    open_from(disks, 0);
}

bool virtual_disks_admit(struct virtual_disks *disks)
{
    bool was_holding = disks != NULL && disks->opening.holds;
    if (was_holding) {
        disks->opening.holds = false;
        submit_again(disks);
    }
    return was_holding;
}

/* Flushes the first attached disk from `disk` on. */
static void flush_from(struct virtual_disks *disks, uint32_t disk)
{
    disk = attached_from(disks, disk);
    if (disk < disks->with.count) {
        enqueue(&disks->ports[disk], &disks->quiesce.flush);
        return;
    }
    disks->quiesce.state = QUIESCE_DONE;
    tell(disks->queue);
}

static void on_flushed(void *context, struct disk_request *flush)
{
    struct virtual_disks *disks = context;
    if (disks->quiesce.state != QUIESCE_FLUSHES) {
        return; /* it was given up meanwhile */
    }
    if (flush->error == DISK_OK) {
        flush_from(disks, flush->disk + 1);
        return;
    }
    disks->quiesce.state = QUIESCE_FAILED;
    tell(disks->queue);
}

static void flush_when_drained(struct virtual_disks *disks)
{
    if (SIM_UNLIKELY(disks->quiesce.state == QUIESCE_DRAINS) && disks->writing == 0) {
        disks->quiesce.state = QUIESCE_FLUSHES;
        disks->quiesce.flush =
            (struct disk_request){.op = DISK_FLUSH, .done = on_flushed, .context = disks};
        flush_from(disks, 0);
    }
}

void virtual_disks_quiesce(struct virtual_disks *disks, bool held)
{
    RECORD(disks->with.recorder, disks->with.record_base + IO_QUIESCED,
           machine_origin(disks->machine), 0, "", disks->with.instance,
           held || disks->quiesce.holds > 1);
    if (held) {
        if (disks->quiesce.holds++ == 0) {
            disks->quiesce.state = QUIESCE_DRAINS;
            flush_when_drained(disks);
        }
    } else if (disks->quiesce.holds > 0 && --disks->quiesce.holds == 0) {
        disks->quiesce.state = QUIESCE_NONE;
        submit_again(disks);
    }
}

enum quiesce_state virtual_disks_quiesced(const struct virtual_disks *disks)
{
    return disks->quiesce.state;
}

/* G6 */
static void witness(struct virtual_disks *disks, uint32_t disk, const struct disk_request *asked)
{
    uint64_t page = 0;
    enum block_verdict verdict =
        block_witness_end(disks->with.witnesses[disk], asked->number, asked, &page);
    if (SIM_UNLIKELY(verdict > BLOCK_UNKNOWN)) {
        const int64_t values[] = {disk, (int64_t)page, verdict == BLOCK_LOST};
        recorder_record(disks->with.recorder, disks->with.record_base + IO_WRONG,
                        machine_origin(disks->machine), 0, values, block_verdict_text(verdict));
    }
    if (asked->op != DISK_READ && disks->with.look != NULL &&
        block_witness_wants_look(disks->with.witnesses[disk], asked)) {
        disks->with.look(disks->with.context, disk, asked->op == DISK_FLUSH || asked->fua);
    }
}

static void count_answer(struct virtual_disks *disks, const struct disk_request *asked)
{
    struct port *port = &disks->ports[asked->disk];
    struct disk_stall_report stall;
    if (SIM_UNLIKELY(asked->error != DISK_OK && asked->error != DISK_MEDIUM_ERROR)) {
        RECORD(disks->with.recorder, disks->with.record_base + IO_REFUSED,
               machine_origin(disks->machine), 0, "", port->number, asked->error == DISK_NO_SPACE);
    }
    if (SIM_UNLIKELY(asked->siblings > 0)) {
        /* While a sample queued, the requests that its siblings stand for were answered. */
        sim_time queued_ns =
            ticket_bill(weights_of(machine_sim(disks->machine)), asked->ticket).queued_ns;
        sim_time since = port->stall.since + queued_ns - (queued_ns / (asked->siblings + 1));
        port->stall.since = since < running_time(disks) ? since : running_time(disks);
    }
    if (disk_stall_answered(&port->stall, running_time(disks), asked->error == DISK_OK, &stall)) {
        say_stalled(port, &stall, false);
    }
}

static void on_interrupt(void *context)
{
    sim_event_is("answers to the disk requests of guests");
    struct virtual_disks *disks = context;
    struct disk_request *asked = disks->ended;
    disks->ended = NULL;
    while (asked != NULL) {
        struct disk_request *next = asked->next;
        (void)sim_because(machine_sim(disks->machine), asked->cause); /* why it failed */
        if (SIM_UNLIKELY(asked == &disks->opening.flush)) {           /* G8 */
            open_from(disks, asked->disk + 1);
        } else {
            witness(disks, asked->disk, asked);
            disks->writing -= asked->op != DISK_READ;
            count_answer(disks, asked);
            asked->done(asked->context, asked);
        }
        asked = next;
    }
    flush_when_drained(disks);
}

static void on_machine(void *context, enum machine_news news)
{
    struct virtual_disks *disks = context;
    update_clock(disks);
    if (news == MACHINE_STARTED && disks->first != NULL) {
        tell(disks->queue);
    }
}

/* ---- life ------------------------------------------------------------------------------------------------------------------- */

struct virtual_disks *virtual_disks_new(const struct virtual_disks_options *options)
{
    if (options->count == 0) {
        return NULL;
    }
    struct virtual_disks *disks = calloc(1, sizeof *disks + options->count * sizeof(struct port));
    SIM_ASSERT(disks != NULL && options->count <= VM_DISKS_MAX);
    disks->with = *options;
    disks->queue = options->queue;
    disks->machine = options->machine;
    for (uint32_t i = 0; i < options->count; i++) {
        disks->ports[i] =
            (struct port){.disks = disks, .sectors = options->specs[i].sectors, .number = i};
        virtual_disks_set_slot(disks, i, options->specs[i].slot);
    }
    disks->runs_since = SIM_NEVER;
    update_clock(disks);
    machine_timer_init(&disks->interrupt, disks->machine, on_interrupt, disks);
    machine_watch(disks->machine, on_machine, disks);
    return disks;
}

static void abandon(const struct virtual_disks *disks, struct disk_request *asked)
{
    if (asked != &disks->opening.flush) { /* G8 */
        block_witness_abandon(disks->with.witnesses[asked->disk], asked->number, asked);
    }
    if (asked->gone != NULL) {
        asked->gone(asked->context, asked);
    }
}

void virtual_disks_record_stalls(struct virtual_disks *disks)
{
    for (uint32_t i = 0; i < virtual_disks_count(disks); i++) {
        struct disk_stall_report stall;
        if (disk_stall_cut_off(&disks->ports[i].stall, running_time(disks), &stall)) {
            say_stalled(&disks->ports[i], &stall, true);
        }
    }
}

void virtual_disks_note_replaced(struct virtual_disks *disks)
{
    if (disks != NULL && !machine_runs(disks->machine) && disks->runs_since != SIM_NEVER) {
        virtual_disks_record_stalls(disks);
        disks->is_replaced = true;
        update_clock(disks);
    }
}

void virtual_disks_free(struct virtual_disks *disks)
{
    if (disks == NULL) {
        return;
    }
    struct virtual_disk_queue *queue = disks->queue;
    (void)virtual_disks_admit(disks); /* so that the guest gets those requests back, too */
    virtual_disks_record_stalls(disks);
    unqueue(queue, disks);
    while (disks->first != NULL) {
        struct virtual_request *request = disks->first;
        disks->first = request->next;
        abandon(disks, request->asked);
        free_request(queue, request);
    }
    for (struct virtual_request *r = queue->taken; r != NULL; r = r->next) {
        if (r->disks == disks) {
            abandon(disks, r->asked);
            r->disks = NULL;
            r->asked = NULL;
            queue->orphans++;
        }
    }
    for (struct disk_request *asked = disks->ended; asked != NULL; asked = asked->next) {
        abandon(disks, asked);
    }
    machine_unwatch(disks->machine, on_machine, disks);
    machine_timer_close(&disks->interrupt);
    free(disks);
}

uint32_t virtual_disks_count(const struct virtual_disks *disks)
{
    return disks == NULL ? 0 : disks->with.count;
}

struct disk_port virtual_disks_port(struct virtual_disks *disks, uint32_t disk)
{
    SIM_ASSERT(disk < disks->with.count);
    return (struct disk_port){submit, &disks->ports[disk], disks->ports[disk].sectors,
                              &disks->ports[disk].detached};
}

void virtual_disks_hold(struct virtual_disks *disks, bool held)
{
    disks->held = held;
    tell(disks->queue);
}

/* Those of a crashed instance count too: they must not land after the VM has moved on (G5). */
uint32_t virtual_disks_taken(const struct virtual_disks *disks)
{
    return disks->taken + count_orphans(disks->queue, disks);
}

const struct vm_disk_spec *virtual_disks_spec(const struct virtual_disks *disks, uint32_t disk)
{
    SIM_ASSERT(disk < disks->with.count);
    return &disks->with.specs[disk];
}

/* ---- sizes and slots ---- */

uint64_t virtual_disks_sectors(const struct virtual_disks *disks, uint32_t disk)
{
    return disks->ports[disk].sectors;
}

void virtual_disks_set_sectors(struct virtual_disks *disks, uint32_t disk, uint64_t sectors)
{
    SIM_ASSERT(disk < disks->with.count);
    disks->ports[disk].sectors = sectors;
}

uint32_t virtual_disks_controllers(const struct virtual_disks *disks)
{
    return disks->with.controllers;
}

void virtual_disks_set_controllers(struct virtual_disks *disks, uint32_t count)
{
    disks->with.controllers = count;
}

uint16_t virtual_disks_slot(const struct virtual_disks *disks, uint32_t disk)
{
    return disks->ports[disk].slot;
}

void virtual_disks_set_slot(struct virtual_disks *disks, uint32_t disk, uint16_t slot)
{
    SIM_ASSERT(disk < disks->with.count);
    disks->ports[disk].slot = slot;
    disks->ports[disk].detached = slot == RT_SCSI_DETACHED;
}

uint32_t virtual_disks_pending(const struct virtual_disks *disks, uint32_t disk)
{
    return disks->ports[disk].pending;
}
