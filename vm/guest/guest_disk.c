#include "vm/guest/guest_disk.h"

#include "sim/assert.h"
#include "sim/kernel/tally.h"
#include "vm/guest/disk_probe.h"
#include "vm/guest/disk_samples.h"
#include "vm/guest/guest_ledger.h"
#include "vm/guest/io_records.h"
#include "vm/guest/stagger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PPB        UINT64_C(1000000000)
#define HOUR_NS    (3600 * SIM_S)
#define LOAD_SHIFT 41u
#define BOOT_SHIFT 33u
#define REST_NS                                                                                    \
    (100 * SIM_MS) /* after a failure, so that a disk that is gone is not asked without end */
#define HANGS_NS      (250 * SIM_MS)
#define WRITE_LOOKS   256u                 /* for the next write of a load */
#define STATE_TAG     UINT32_C(0x4744534b) /* "GDSK" */
#define STATE_VERSION 1u

struct slot {
    struct load *load;
    struct disk_request request;
    bool busy;
    uint64_t number, place;
    sim_time began;
};

struct load {
    struct guest_disks *disks;
    const struct guest_disk_load *spec;
    uint32_t index;
    struct guest_load places; /* those of the spec, on the disk as large as it is now */
    bool lacks_room;          /* D7 */
    struct guest_touch touch;
    struct chance chance, fua_chance;
    struct slot *slots;
    uint32_t busy;
    uint32_t writes; /* since the last flush */
    sim_time start_ns, lead_ns, rest_until;
    sim_time slack_ns; /* D8: the touch has the highest rate, and a request takes so much longer */
    struct machine_timer timer;
    struct disk_samples *samples; /* D9; both are NULL at full size */
    struct disk_probe *probe;
    struct disk_probe *second; /* with a depth over 1: it probes while another request waits */
};

struct guest_disks {
    const struct guest_disk_spec *spec;
    struct guest_disk_place place;
    struct disk_port *ports;
    uint32_t port_count;
    struct load *loads;
    struct guest_ledger **ledgers;
    struct weights *weights;
    uint8_t boot;
    bool loaded, started;
    sim_time stopped_at; /* on its clock; SIM_NEVER while it runs */
};

/* ---- requests --------------------------------------------------------------------------------------------------------- */

static void say_done(const struct slot *slot, sim_time latency)
{
    const struct guest_disk_place *place = &slot->load->disks->place;
    const int64_t values[] = {slot->load->index,
                              (int64_t)(slot->request.sectors * DISK_SECTOR_BYTES), latency,
                              slot->request.op == DISK_WRITE};
    recorder_record(place->recorder, place->record_base + IO_DONE, machine_origin(place->machine),
                    0, values, "");
}

static void say_failed(const struct slot *slot, sim_time latency)
{
    static const char *const why[] = {
        [DISK_OK] = "",
        [DISK_MEDIUM_ERROR] = "the medium failed",
        [DISK_NO_SPACE] = "no space is left",
        [DISK_MISCOMPARE] = "other data",
        [DISK_INVALID] = "refused",
    };
    const struct guest_disk_place *place = &slot->load->disks->place;
    const int64_t values[] = {slot->load->index, (int64_t)slot->request.sector, latency};
    recorder_record(place->recorder, place->record_base + IO_FAILED, machine_origin(place->machine),
                    0, values, why[slot->request.error]);
}

static void go_on(struct load *load);

static void on_done(void *context, struct disk_request *request)
{
    struct slot *slot = context;
    struct load *load = slot->load;
    sim_time now = machine_now(load->disks->place.machine);
    slot->busy = false;
    load->busy--;
    rope_drop(&request->data, load->disks->place.pages, request->data.bytes);
    struct ticket_bill bill = {0};
    if (load->samples != NULL) {
        bill = ticket_close(load->disks->weights, request->ticket);
    }
    if (request->error == DISK_OK && load->samples != NULL) {
        const struct io_done_fields done = {.load = load->index,
                                            .bytes =
                                                (int64_t)(request->sectors * DISK_SECTOR_BYTES),
                                            .latency = now - slot->began,
                                            .writes = request->op == DISK_WRITE};
        disk_samples_add(load->samples, done, bill);
    } else if (request->error == DISK_OK) {
        say_done(slot, now - slot->began);
    } else {
        say_failed(slot, now - slot->began);
        load->rest_until = now + REST_NS;
    }
    go_on(load);
}

static uint64_t owner_of(const struct load *load)
{
    return (uint64_t)load->disks->spec->vm << 48 | GUEST_DISK_BIT |
           (uint64_t)load->index << LOAD_SHIFT | (uint64_t)load->disks->boot << BOOT_SHIFT;
}

/* D3. Each sector comes from the same place in its pattern as it has in its page of the disk. */
static void fill_data(struct slot *slot)
{
    const struct load *load = slot->load;
    const struct guest_disk_load *spec = load->spec;
    struct disk_request *request = &slot->request;
    bool is_in_pages = (spec->request_sectors | spec->step_sectors) % DISK_PAGE_SECTORS == 0;
    uint64_t pages_max = spec->request_sectors / DISK_PAGE_SECTORS + (is_in_pages ? 0 : 2);
    uint64_t owner = owner_of(load);
    uint32_t offset = (uint32_t)(request->sector % DISK_PAGE_SECTORS) * DISK_SECTOR_BYTES;
    uint32_t left = spec->request_sectors * DISK_SECTOR_BYTES;
    for (uint64_t number = slot->number * pages_max; left > 0; number++, offset = 0) {
        uint32_t length = left < PAGE_BYTES - offset ? left : PAGE_BYTES - offset;
        struct page page = page_pattern(spec->places.page_class, owner | number);
        rope_push(&request->data, load->disks->place.pages, (struct slice){page, offset, length});
        left -= length;
    }
}

static void call_second(const struct load *load)
{
    if (load->second != NULL) {
        disk_probe_call(load->second);
    }
}

/* Submits what the slot says: anew, or again after the guest moved. */
static void submit(struct slot *slot)
{
    const struct load *load = slot->load;
    const struct guest_disk_load *spec = load->spec;
    const struct disk_port *port = &load->disks->ports[spec->disk];
    struct disk_request *request = &slot->request;
    request->done = on_done;
    request->context = slot;
    request->sector = request->op != DISK_FLUSH ? slot->place * spec->step_sectors : 0;
    request->sectors = request->op != DISK_FLUSH ? spec->request_sectors : 0;
    request->fua = request->op == DISK_WRITE && spec->fua_ppb > 0 &&
                   chance_hit(load->fua_chance, slot->number, spec->fua_ppb, PPB);
    if (request->op == DISK_WRITE) {
        fill_data(slot);
    }
    if (load->samples != NULL) {
        request->ticket = ticket_open(load->disks->weights);
        call_second(load);
        request->siblings = (uint16_t)(load->busy + load->samples->count - 1);
    }
    port->submit(port->context, request);
}

static void begin(struct load *load)
{
    const struct guest_disk_load *spec = load->spec;
    struct slot *slot = load->slots;
    while (slot->busy) {
        slot++;
    }
    slot->busy = true;
    slot->began = machine_now(load->disks->place.machine);
    load->busy++;
    if (spec->flush_every > 0 && load->writes == spec->flush_every) {
        slot->request.op = DISK_FLUSH;
        load->writes = 0;
    } else {
        slot->number = load->touch.done;
        slot->place = guest_touch_next(&load->touch);
        load->start_ns += load->slack_ns;
        bool writes = chance_hit(load->chance, slot->number, spec->write_ppb, PPB);
        slot->request.op = writes ? DISK_WRITE : DISK_READ;
        load->writes += writes;
    }
    submit(slot);
}

/* Of the next request of a paced load. */
static sim_time due_at(const struct load *load)
{
    uint64_t in_burst = load->spec->burst > 1 ? load->touch.done % load->spec->burst : 0;
    sim_time step = load->touch.step + load->slack_ns + 1; /* it was rounded down */
    return load->start_ns + load->touch.due - load->lead_ns - ((sim_time)in_burst * step);
}

/* D8. Returns when the rate changes next, on the guest's clock. */
static sim_time follow_phases(struct load *load, sim_time now)
{
    const struct guest_load *places = &load->spec->places;
    if (places->phases.count == 0) {
        return SIM_NEVER;
    }
    sim_time run_time = sim_now(machine_sim(load->disks->place.machine)), until = SIM_NEVER;
    sim_time step = HOUR_NS / phases_value(&places->phases, (int64_t)places->touches_per_hour,
                                           run_time, &until);
    sim_time burst = load->spec->burst > 1 ? load->spec->burst : 1;
    sim_time rest = (sim_time)(load->touch.done % (uint64_t)burst);
    /* The rest of a burst stays due, and the next one follows at the new rate. */
    load->start_ns += rest * (step - load->touch.step - load->slack_ns);
    load->slack_ns = step - load->touch.step;
    sim_time excess = due_at(load) - (now + (burst * (step + 1)));
    load->start_ns -= excess > 0 ? excess : 0;
    load->start_ns = load->start_ns > 0 ? load->start_ns : 0;
    return until != SIM_NEVER ? now + (until - run_time) : SIM_NEVER;
}

/* Between two requests at full size. */
static sim_time real_step(const struct load *load)
{
    return load->spec->paced ? load->touch.step / weights_scale(load->disks->weights) : 0;
}

/* Of its oldest sample or first probe; SIM_NEVER if none is under way. */
static sim_time waits_since(const struct load *load)
{
    sim_time since = disk_probe_waits_since(load->probe);
    for (uint32_t i = 0; load->busy > 0 && i < load->spec->depth; i++) {
        since = load->slots[i].busy && load->slots[i].began < since ? load->slots[i].began : since;
    }
    return since;
}

/* One request may hang alone, on a path that the others avoid. Where a second one hangs, so many
 * would that they have filled the depth by now. */
static bool hangs(const struct load *load, sim_time now)
{
    sim_time since =
        load->second != NULL ? disk_probe_waits_since(load->second) : waits_since(load);
    return now - since > HANGS_NS + ((load->spec->depth - 1) * real_step(load));
}

/* Begins what can begin now, and comes back when more can. */
static void go_on(struct load *load)
{
    sim_time now = machine_now(load->disks->place.machine);
    sim_time due = load->rest_until;
    sim_time change = follow_phases(load, now);
    uint32_t depth = load->spec->depth;
    if (load->probe != NULL) {
        sim_time next = disk_samples_settle(load->samples, now);
        depth = hangs(load, now) ? 0 : depth - load->samples->count;
        change = next < change ? next : change;
        if (next != SIM_NEVER) {
            machine_timer_arm(&load->timer, next);
        }
    }
    while (load->busy < depth && !load->lacks_room &&
           !*load->disks->ports[load->spec->disk].detached) {
        if (load->spec->paced && due_at(load) > due) {
            due = due_at(load);
        }
        if (due > now) {
            machine_timer_arm(&load->timer, due < change ? due : change);
            return;
        }
        begin(load);
    }
}

static void on_due(void *context)
{
    sim_event_is("disk requests of model guests");
    go_on(context);
}

static uint64_t next_write(const struct load *load, uint64_t from)
{
    uint64_t number = from;
    while (number < from + WRITE_LOOKS &&
           !chance_hit(load->chance, number, load->spec->write_ppb, PPB)) {
        number++;
    }
    return number;
}

static bool aim_probe(const struct load *load, uint64_t number, struct disk_request *request,
                      uint64_t ordinal)
{
    const struct guest_disk_load *spec = load->spec;
    if (request->op == DISK_WRITE && spec->write_ppb > 0) {
        number = next_write(load, number);
    } else {
        request->op = DISK_READ;
        number += ordinal;
    }
    request->sector = spec->step_sectors *
                      guest_touch_index(&load->touch, guest_touch_choice(&load->touch, number));
    uint64_t in_page = DISK_PAGE_SECTORS - (request->sector % DISK_PAGE_SECTORS);
    request->sectors = spec->request_sectors < in_page ? spec->request_sectors : in_page;
    return !load->lacks_room && !hangs(load, machine_now(load->disks->place.machine));
}

static bool aim_first(void *context, struct disk_request *request, uint64_t ordinal)
{
    const struct load *load = context;
    call_second(load);
    return aim_probe(load, load->touch.done, request, ordinal);
}

static bool aim_second(void *context, struct disk_request *request, uint64_t ordinal)
{
    const struct load *load = context;
    /* A write to the place of the first probe would wait for that one. */
    return waits_since(load) != SIM_NEVER &&
           aim_probe(load, next_write(load, load->touch.done) + 1, request, ordinal);
}

static void on_probed(void *context, sim_time took_ns)
{
    struct load *load = context;
    disk_samples_note_wait(load->samples, took_ns);
    call_second(load);
    go_on(load);
}

static void begin_sampling(struct load *load)
{
    const struct guest_disks *disks = load->disks;
    load->samples = disk_samples_new(&disks->place, load->spec->depth);
    struct disk_probe_options options = {
        .alarm = disks->spec->alarm,
        .guest = disks->place.machine,
        .pages = disks->place.pages,
        .port = &disks->ports[load->spec->disk],
        .content = owner_of(load),
        .gap_ns = real_step(load),
        .aim = aim_first,
        .answered = on_probed,
        .context = load,
    };
    load->probe = disk_probe_new(&options);
    options.is_on_call = true;
    options.aim = aim_second;
    load->second = load->spec->depth > 1 ? disk_probe_new(&options) : NULL;
}

/* D6. The clock of a paused guest stands, too, so only a freeze counts. */
static sim_time stood_ns(const struct guest_disks *disks)
{
    return disks->stopped_at != SIM_NEVER ? machine_now(disks->place.machine) - disks->stopped_at
                                          : 0;
}

static void on_machine(void *context, enum machine_news news)
{
    struct guest_disks *disks = context;
    for (uint32_t i = 0; news == MACHINE_STARTED && i < disks->spec->load_count; i++) {
        disks->loads[i].start_ns += stood_ns(disks);
    }
    for (uint32_t i = 0; news == MACHINE_STOPPED && i < disks->spec->load_count; i++) {
        if (disks->loads[i].samples != NULL) {
            (void)disk_samples_settle(disks->loads[i].samples, SIM_NEVER);
        }
    }
    disks->stopped_at =
        news == MACHINE_STOPPED && disks->started ? machine_now(disks->place.machine) : SIM_NEVER;
}

/* ---- life --------------------------------------------------------------------------------------------------------------- */

/* Lays the load out on its disk. The touch is closed, or new. */
static void find_places(struct load *load, struct chance chance)
{
    const struct guest_disk_load *spec = load->spec;
    struct guest_load *places = &load->places;
    uint64_t sectors = load->disks->ports[spec->disk].sectors;
    uint64_t room = sectors >= spec->request_sectors
                        ? (sectors - spec->request_sectors) / spec->step_sectors + 1
                        : 0;
    *places = spec->places;
    places->touches_per_hour =
        (uint64_t)phases_peak(&places->phases, (int64_t)places->touches_per_hour);
    places->phases.count = 0;
    if (spec->to_the_end) {
        places->page_count = room > places->first_page ? room - places->first_page : 1;
    }
    load->lacks_room = places->first_page + places->page_count > room;
    guest_touch_init(&load->touch, places, chance, places->first_page + places->page_count);
}

static void load_init(struct guest_disks *disks, uint32_t index)
{
    struct load *load = &disks->loads[index];
    const struct guest_disk_load *spec = &disks->spec->loads[index];
    struct sim *sim = machine_sim(disks->place.machine);
    char entity[512];
    snprintf(entity, sizeof entity, "%s/%u",
             sim_origin_path(sim, machine_origin(disks->place.machine)), index);
    SIM_ASSERT(spec->depth > 0 && spec->depth <= GUEST_DISK_DEPTH_MAX);
    *load = (struct load){.disks = disks, .spec = spec, .index = index};
    load->chance = chance_key(sim_seed(sim), "guest.disk-writes", entity);
    load->fua_chance = chance_key(sim_seed(sim), "guest.disk-fua", entity);
    find_places(load, chance_key(sim_seed(sim), "guest.disk-places", entity));
    if (spec->paced && disks->spec->staggered) {
        load->lead_ns =
            stagger_lead(disks->place.machine, "guest.disk-phase", index, load->touch.step);
    }
    load->slots = calloc(spec->depth, sizeof *load->slots);
    SIM_ASSERT(load->slots != NULL);
    for (uint32_t i = 0; i < spec->depth; i++) {
        load->slots[i].load = load;
        rope_init(&load->slots[i].request.data);
    }
    machine_timer_init(&load->timer, disks->place.machine, on_due, load);
}

/* Those that loads and ledgers name. */
static void copy_ports(struct guest_disks *disks)
{
    const struct guest_disk_spec *spec = disks->spec;
    uint32_t count = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        count = spec->loads[i].disk >= count ? spec->loads[i].disk + 1 : count;
    }
    for (uint32_t i = 0; i < spec->ledger_count; i++) {
        count = spec->ledgers[i].disk >= count ? spec->ledgers[i].disk + 1 : count;
    }
    disks->port_count = count;
    disks->ports = calloc(count + 1, sizeof *disks->ports);
    SIM_ASSERT(disks->ports != NULL);
    memcpy(disks->ports, disks->place.ports, count * sizeof *disks->ports);
    disks->place.ports = disks->ports;
}

struct guest_disks *guest_disks_new(const struct guest_disk_spec *spec,
                                    const struct guest_disk_place *place)
{
    struct guest_disks *disks = calloc(1, sizeof *disks);
    SIM_ASSERT(disks != NULL);
    SIM_ASSERT(spec->load_count <= GUEST_DISK_LOADS_MAX);
    disks->spec = spec;
    disks->place = *place;
    disks->weights = weights_of(machine_sim(place->machine));
    disks->boot = (uint8_t)place->boot;
    disks->stopped_at = SIM_NEVER;
    machine_watch(place->machine, on_machine, disks);
    copy_ports(disks);
    disks->loads = calloc(spec->load_count + 1, sizeof *disks->loads);
    disks->ledgers = calloc(spec->ledger_count + 1, sizeof(struct guest_ledger *));
    SIM_ASSERT(disks->loads != NULL && disks->ledgers != NULL);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        load_init(disks, i);
    }
    for (uint32_t i = 0; i < spec->ledger_count; i++) {
        disks->ledgers[i] = guest_ledger_new(spec, i, &disks->place);
    }
    return disks;
}

void guest_disks_free(struct guest_disks *disks)
{
    if (disks == NULL) {
        return;
    }
    machine_unwatch(disks->place.machine, on_machine, disks);
    for (uint32_t i = 0; i < disks->spec->load_count; i++) {
        struct load *load = &disks->loads[i];
        for (uint32_t slot = 0; slot < load->spec->depth; slot++) {
            rope_close(&load->slots[slot].request.data, disks->place.pages);
            if (load->samples != NULL && load->slots[slot].busy) {
                (void)ticket_close(disks->weights, load->slots[slot].request.ticket);
            }
        }
        disk_probe_free(load->probe);
        disk_probe_free(load->second);
        free(load->samples);
        machine_timer_close(&load->timer);
        guest_touch_close(&load->touch);
        free(load->slots);
    }
    for (uint32_t i = 0; i < disks->spec->ledger_count; i++) {
        guest_ledger_free(disks->ledgers[i]);
    }
    free(disks->ports);
    free(disks->loads);
    free(disks->ledgers);
    free(disks);
}

void guest_disks_start(struct guest_disks *disks)
{
    disks->started = true;
    for (uint32_t i = 0; i < disks->spec->load_count; i++) {
        struct load *load = &disks->loads[i];
        if (disks->weights != NULL && load->probe == NULL) {
            begin_sampling(load);
        }
        if (!disks->loaded) {
            load->start_ns = machine_now(disks->place.machine);
        }
        for (uint32_t slot = 0; slot < load->spec->depth; slot++) {
            if (load->slots[slot].busy) {
                submit(&load->slots[slot]); /* D4 */
            }
        }
        go_on(load);
    }
    for (uint32_t i = 0; i < disks->spec->ledger_count; i++) {
        guest_ledger_start(disks->ledgers[i]);
    }
}

void guest_disks_begin_now(struct guest_disks *disks)
{
    sim_time now = machine_now(disks->place.machine);
    for (uint32_t i = 0; i < disks->spec->load_count; i++) {
        struct load *load = &disks->loads[i];
        for (uint32_t slot = 0; slot < load->spec->depth; slot++) {
            load->slots[slot].began = now;
            if (load->samples != NULL && load->slots[slot].busy) {
                (void)ticket_close(disks->weights, load->slots[slot].request.ticket);
                load->slots[slot].request.ticket = ticket_open(disks->weights);
            }
        }
        if (load->spec->paced && due_at(load) < now) {
            load->start_ns = now;
        }
    }
}

static void end_wait(struct load *load)
{
    sim_time now = machine_now(load->disks->place.machine);
    if (load->spec->paced && due_at(load) < now) { /* D5 */
        load->start_ns += now - due_at(load);
    }
    machine_timer_arm(&load->timer, now);
}

static void spread(struct load *load)
{
    uint64_t done = load->touch.done;
    bool has_waited = load->lacks_room && load->disks->started;
    guest_touch_close(&load->touch);
    find_places(load, load->touch.chance);
    bool counted = guest_touch_seek(&load->touch, done);
    SIM_ASSERT(counted);
    if (has_waited) {
        end_wait(load);
    }
}

void guest_disks_grew(struct guest_disks *disks, uint32_t disk, uint64_t sectors)
{
    if (disk >= disks->port_count) {
        return;
    }
    uint64_t pages_before = disks->ports[disk].sectors / DISK_PAGE_SECTORS;
    disks->ports[disk].sectors = sectors;
    for (uint32_t i = 0; i < disks->spec->load_count; i++) {
        if (disks->loads[i].spec->disk == disk) {
            spread(&disks->loads[i]);
        }
    }
    for (uint32_t i = 0; disks->started && i < disks->spec->ledger_count; i++) {
        const struct guest_ledger_spec *ledger = &disks->spec->ledgers[i];
        if (ledger->disk == disk && ledger->first_page + ledger->page_count > pages_before) {
            guest_ledger_disk_added(disks->ledgers[i]);
        }
    }
}

void guest_disks_added(struct guest_disks *disks, uint32_t disk)
{
    for (uint32_t i = 0; i < disks->spec->load_count; i++) {
        if (disks->loads[i].spec->disk == disk) {
            end_wait(&disks->loads[i]);
        }
    }
    for (uint32_t i = 0; i < disks->spec->ledger_count; i++) {
        if (disks->spec->ledgers[i].disk == disk) {
            guest_ledger_disk_added(disks->ledgers[i]);
        }
    }
}

void guest_disks_record(const struct guest_disks *disks)
{
    const struct guest_disk_place *place = &disks->place;
    sim_time now = machine_now(place->machine), longest = 0;
    int64_t requests = 0;
    for (uint32_t i = 0; i < disks->spec->load_count; i++) {
        const struct load *load = &disks->loads[i];
        for (uint32_t slot = 0; slot < load->spec->depth; slot++) {
            sim_time waited = load->slots[slot].busy ? now - load->slots[slot].began : 0;
            requests += load->slots[slot].busy;
            longest = waited > longest ? waited : longest;
        }
    }
    if (requests > 0) {
        recorder_record(place->recorder, place->record_base + IO_WAITS,
                        machine_origin(place->machine), 0, (const int64_t[]){requests, longest},
                        "");
    }
}

/* ---- saved state ---------------------------------------------------------------------------------------------------------- */

static void save_load(const struct load *load, struct state_writer *writer)
{
    state_put_u64(writer, (uint64_t)(load->start_ns + stood_ns(load->disks)));
    state_put_u64(writer, (uint64_t)load->rest_until);
    state_put_u64(writer, load->touch.done);
    state_put_u32(writer, load->writes);
    state_put_u32(writer, load->busy);
    for (uint32_t i = 0; i < load->spec->depth; i++) {
        const struct slot *slot = &load->slots[i];
        if (slot->busy) {
            state_put_u32(writer, i);
            state_put_u8(writer, (uint8_t)slot->request.op);
            state_put_u64(writer, slot->number);
            state_put_u64(writer, slot->place);
            state_put_u64(writer, (uint64_t)slot->began);
        }
    }
}

void guest_disks_save(const struct guest_disks *disks, struct state_writer *writer)
{
    size_t section = state_begin_section(writer, STATE_TAG, STATE_VERSION);
    state_put_u8(writer, disks->boot);
    for (uint32_t i = 0; i < disks->spec->load_count; i++) {
        save_load(&disks->loads[i], writer);
    }
    for (uint32_t i = 0; i < disks->spec->ledger_count; i++) {
        guest_ledger_save(disks->ledgers[i], writer);
    }
    state_end_section(writer, section);
}

static bool load_slot(struct load *load, struct state_reader *reader)
{
    const struct guest_load *places = &load->places;
    uint32_t index = state_get_u32(reader);
    uint8_t op = state_get_u8(reader);
    if (index >= load->spec->depth || load->slots[index].busy || op > DISK_FLUSH) {
        return false;
    }
    struct slot *slot = &load->slots[index];
    slot->request.op = (enum disk_op)op;
    slot->number = state_get_u64(reader);
    slot->place = state_get_u64(reader);
    slot->began = (sim_time)state_get_u64(reader);
    slot->busy = true;
    load->busy++;
    return slot->number < load->touch.done + (op == DISK_FLUSH) &&
           (op == DISK_FLUSH || slot->place - places->first_page < places->page_count) &&
           slot->began >= 0 && slot->began <= machine_now(load->disks->place.machine);
}

static bool load_load(struct load *load, struct state_reader *reader)
{
    uint64_t start = state_get_u64(reader), rest = state_get_u64(reader);
    uint64_t done = state_get_u64(reader);
    load->writes = state_get_u32(reader);
    uint32_t busy = state_get_u32(reader);
    if (!state_reader_ok(reader) || start > (uint64_t)SIM_NEVER / 8 ||
        rest > (uint64_t)SIM_NEVER / 8 || busy > load->spec->depth ||
        !guest_touch_seek(&load->touch, done)) {
        return false;
    }
    load->start_ns = (sim_time)start;
    load->rest_until = (sim_time)rest;
    for (uint32_t i = 0; i < busy; i++) {
        if (!load_slot(load, reader)) {
            return false;
        }
    }
    return true;
}

bool guest_disks_load(struct guest_disks *disks, struct state_reader *outer)
{
    struct state_reader section = state_get_section(outer, STATE_TAG, STATE_VERSION);
    disks->boot = state_get_u8(&section);
    bool ok = state_reader_ok(&section);
    for (uint32_t i = 0; i < disks->spec->load_count && ok; i++) {
        ok = load_load(&disks->loads[i], &section);
    }
    for (uint32_t i = 0; i < disks->spec->ledger_count && ok; i++) {
        ok = guest_ledger_load(disks->ledgers[i], &section);
    }
    disks->loaded = ok && state_reader_done(&section);
    return disks->loaded;
}
