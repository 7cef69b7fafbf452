#include "vm/guest/guest_disk.h"

#include "sim/assert.h"
#include "sim/kernel/tally.h"
#include "vm/guest/disk_load.h"
#include "vm/guest/guest_ledger.h"
#include "vm/guest/io_records.h"
#include "vm/guest/stagger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STATE_TAG     UINT32_C(0x4744534b) /* "GDSK" */
#define STATE_VERSION 1u

static void on_due(void *context)
{
    sim_event_is("disk requests of model guests");
    disk_load_go_on(context);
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
        if (!disks->loaded) {
            load->start_ns = machine_now(disks->place.machine);
        }
        if (disks->weights != NULL && load->probe == NULL) {
            disk_load_begin_sampling(load);
        }
        for (uint32_t slot = 0; slot < load->spec->depth; slot++) {
            if (load->slots[slot].busy) {
                disk_load_submit(&load->slots[slot]); /* D4 */
            }
        }
        disk_load_go_on(load);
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
        if (load->samples != NULL) {
            load->samples->answered_at = now; /* nor has a probe waited so far */
        }
        if (load->spec->paced && disk_load_due_at(load) < now) {
            load->start_ns = now;
        }
    }
}

static void end_wait(struct load *load)
{
    sim_time now = machine_now(load->disks->place.machine);
    if (load->spec->paced && disk_load_due_at(load) < now) { /* D5 */
        load->start_ns += now - disk_load_due_at(load);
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

sim_time guest_disks_longest_wait(const struct guest_disks *disks)
{
    const sim_time now = machine_now(disks->place.machine);
    sim_time oldest = now;
    for (uint32_t i = 0; i < disks->spec->load_count; i++) {
        const struct load *load = &disks->loads[i];
        const struct disk_probe *probes[] = {load->probe, load->second};
        for (uint32_t slot = 0; load->busy > 0 && slot < load->spec->depth; slot++) {
            if (load->slots[slot].busy && load->slots[slot].began < oldest) {
                oldest = load->slots[slot].began;
            }
        }
        for (size_t k = 0; k < 2; k++) {
            if (probes[k] != NULL && disk_probe_waits_since(probes[k]) < oldest) {
                oldest = disk_probe_waits_since(probes[k]);
            }
        }
    }
    return now - oldest;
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
