#include "vm/guest/disk_load.h"

#include "sim/basics.h"
#include "vm/guest/stagger.h"

#define PPB              UINT64_C(1000000000)
#define LOAD_SHIFT       41U
#define BOOT_SHIFT       33U
#define REST_NS          (100 * SIM_MS) /* After a failure, so as not to spin on a lost disk. */
#define HANGS_NS         (250 * SIM_MS)
#define QUIET_PER_HOUR   (UINT64_C(4) * 3600) /* A quiet load's top rate (disk_probe.h B4). */
#define SEARCHED_SAMPLES 32U
#define WRITE_LOOKS      256U /* How many requests next_write examines. */

/* ---- requests --------------------------------------------------------------------------------------------------------- */

static void say_done(const struct slot *slot, sim_time latency)
{
    const struct guest_disk_place *place = &slot->load->disks->place;
    const struct io_done_fields fields = {
        .load = slot->load->index,
        .bytes = (int64_t)(slot->request.sectors * DISK_SECTOR_BYTES),
        .latency = latency,
        .writes = slot->request.op == DISK_WRITE,
    };
    recorder_record(place->recorder, place->record_base + IO_DONE, machine_origin(place->machine),
                    0, record_values(&fields), "");
}

/* Writes an IO_FAILED record with the sector, latency and error of the slot's request. */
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
    const struct io_failed_fields fields = {
        .load = slot->load->index,
        .sector = (int64_t)slot->request.sector,
        .latency = latency,
    };
    recorder_record(place->recorder, place->record_base + IO_FAILED, machine_origin(place->machine),
                    0, record_values(&fields), why[slot->request.error]);
}

/* Returns the interval between two requests at full size, or 0 if the load is not paced. */
static sim_time real_step(const struct load *load)
{
    return load->spec->paced ? load->touch.step / weights_scale(load->disks->weights) : 0;
}

/* Frees the slot of a completed request, records the result or adds it to the samples, and
 * continues the load. After an error the load pauses for REST_NS. */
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
        /* The request also counts as saturated if queueing keeps the load's whole depth waiting. */
        bill.saturated |= load->spec->depth > 1 &&
                          load->busy + load->samples->count + 1 >= load->spec->depth &&
                          4 * bill.queued_ns > now - slot->began;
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
        if (load->probe != NULL && now - slot->began > real_step(load)) {
            disk_probe_retry(load->probe);
        }
    }

    disk_load_go_on(load);
}

static uint64_t owner_of(const struct load *load)
{
    return (uint64_t)load->disks->spec->vm << 48 | GUEST_DISK_BIT |
           (uint64_t)load->index << LOAD_SHIFT | (uint64_t)load->disks->boot << BOOT_SHIFT;
}

/* Generates the data of a write (D3). Each sector has the same offset in its pattern page as in
 * its page of the disk. */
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

void disk_load_submit(struct slot *slot)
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

/* Submits the load's next read or write, or a flush if one is due. A slot must be free. */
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
    disk_load_submit(slot);
}

sim_time disk_load_due_at(const struct load *load)
{
    uint64_t in_burst = load->spec->burst > 1 ? load->touch.done % load->spec->burst : 0;
    sim_time step = load->touch.step + load->slack_ns + 1; /* `touch.step` is rounded down */
    return load->start_ns + load->touch.due - load->lead_ns - ((sim_time)in_burst * step);
}

/* Adjusts the load's rate to the current phase (D8). Returns when the rate changes next, on the
 * guest's clock. */
static sim_time follow_phases(struct load *load, sim_time now)
{
    const struct guest_load *places = &load->spec->places;
    if (places->phases.count == 0) {
        return SIM_NEVER;
    }
    sim_time run_time = sim_now(machine_sim(load->disks->place.machine)), until = SIM_NEVER;
    sim_time step = SIM_HOUR / phases_value(&places->phases, (int64_t)places->touches_per_hour,
                                            run_time, &until);
    sim_time burst = load->spec->burst > 1 ? load->spec->burst : 1;
    sim_time rest = (sim_time)(load->touch.done % (uint64_t)burst);
    /* The rest of a burst stays due, and the next one follows at the new rate. */
    load->start_ns += rest * (step - load->touch.step - load->slack_ns);
    load->slack_ns = step - load->touch.step;
    sim_time excess = disk_load_due_at(load) - (now + (burst * (step + 1)));
    load->start_ns -= excess > 0 ? excess : 0;
    load->start_ns = load->start_ns > 0 ? load->start_ns : 0;
    return until != SIM_NEVER ? now + (until - run_time) : SIM_NEVER;
}

/* Returns when the oldest outstanding sample or request of `load->probe` began, or SIM_NEVER. */
static sim_time waits_since(const struct load *load)
{
    sim_time since = disk_probe_waits_since(load->probe);
    for (uint32_t i = 0; load->busy > 0 && i < load->spec->depth; i++) {
        since = load->slots[i].busy && load->slots[i].began < since ? load->slots[i].began : since;
    }
    return since;
}

/* Returns whether the load would be stalled at full size. One request may hang alone, on a path
 * that the others avoid. If a second one hangs too, enough requests would hang to have filled
 * the depth by now. */
static bool hangs(const struct load *load, sim_time now)
{
    if (load->second == NULL) {
        return load->busy + disk_probe_under_way(load->probe) >= load->spec->depth &&
               now - waits_since(load) > HANGS_NS;
    }
    return now - disk_probe_waits_since(load->second) >
           HANGS_NS + ((load->spec->depth - 1) * real_step(load));
}

void disk_load_go_on(struct load *load)
{
    sim_time now = machine_now(load->disks->place.machine);
    sim_time due = load->rest_until;
    sim_time change = follow_phases(load, now);
    uint32_t depth = load->spec->depth;
    if (load->samples != NULL) {
        sim_time next = disk_samples_settle(load->samples, now);
        depth = hangs(load, now) ? 0 : depth - load->samples->count;
        change = next < change ? next : change;
        if (next != SIM_NEVER) {
            machine_timer_arm(&load->timer, next);
        }
    }
    while (load->busy < depth && !load->lacks_room &&
           !*load->disks->ports[load->spec->disk].detached) {
        if (load->spec->paced && disk_load_due_at(load) > due) {
            due = disk_load_due_at(load);
        }
        if (due > now) {
            machine_timer_arm(&load->timer, due < change ? due : change);
            return;
        }
        begin(load);
    }
}

/* ---- test requests ---- */

__extension__ typedef unsigned __int128 load_wide;

/* Returns the number of the load's first write from request `from` on, searching at most
 * WRITE_LOOKS requests. */
static uint64_t next_write(const struct load *load, uint64_t from)
{
    uint64_t number = from;
    while (number < from + WRITE_LOOKS &&
           !chance_hit(load->chance, number, load->spec->write_ppb, PPB)) {
        number++;
    }
    return number;
}

static bool is_quiet(const struct load *load)
{
    return load->spec->full_per_hour > 0 && load->spec->full_per_hour <= QUIET_PER_HOUR;
}

/* How many requests of a quiet load have been due by now at full size (vm/guest/guest_touch.h, H1). */
static uint64_t count_at_full_size(const struct load *load)
{
    const sim_time ns =
        machine_now(load->disks->place.machine) - load->start_ns + load->full_lead_ns;
    return ns > 0 ? (uint64_t)((((load_wide)(ns + 1) * load->spec->full_per_hour) - 1) / SIM_HOUR)
                  : 0;
}

static sim_time next_at_full_size(void *context, bool writes)
{
    const struct load *load = context;
    if (writes && load->spec->write_ppb == 0) {
        return SIM_NEVER;
    }
    const uint64_t count = count_at_full_size(load);
    const load_wide number = writes ? next_write(load, count) : count;
    return load->start_ns - load->full_lead_ns +
           (sim_time)((number + 1) * SIM_HOUR / load->spec->full_per_hour);
}

/* The numbers of the load's requests whose locations a test request uses. A write uses the
 * location of the first write from `write` on. */
struct models {
    uint64_t read, write;
};

/* Sets the location and size of a test request. Returns false if the load issues no requests
 * now. */
static bool aim_probe(const struct load *load, struct models models, struct disk_request *request)
{
    const struct guest_disk_load *spec = load->spec;
    request->op = spec->write_ppb > 0 ? request->op : DISK_READ;
    const uint64_t number =
        request->op == DISK_WRITE ? next_write(load, models.write) : models.read;
    request->sector = spec->step_sectors *
                      guest_touch_index(&load->touch, guest_touch_choice(&load->touch, number));
    uint64_t in_page = DISK_PAGE_SECTORS - (request->sector % DISK_PAGE_SECTORS);
    request->sectors = spec->request_sectors < in_page ? spec->request_sectors : in_page;
    return !load->lacks_room && !hangs(load, machine_now(load->disks->place.machine));
}

/* Returns a random request number: one of the recent samples, or the next. */
static uint64_t recent_sample(const struct load *load, uint64_t ordinal)
{
    const uint64_t done = load->touch.done;
    return done - chance_below_uncounted(load->fua_chance, ordinal,
                                         1 + (done < SEARCHED_SAMPLES ? done : SEARCHED_SAMPLES));
}

/* Sets the location and size of a test request of `load->probe`, possibly changing its operation,
 * and schedules one of `load->second`. Returns false if the load issues no requests now. */
static bool aim_first(void *context, struct disk_request *request, uint64_t ordinal)
{
    const struct load *load = context;
    const uint64_t done = load->touch.done;
    struct models models = {done + ordinal, done};
    if (is_quiet(load)) {
        models.read = count_at_full_size(load) - 1;
        request->op = chance_hit(load->chance, models.read, load->spec->write_ppb, PPB) ? DISK_WRITE
                                                                                        : DISK_READ;
    }
    if (disk_probe_searches(load->probe)) {
        models.write = recent_sample(load, ordinal);
    }
    /* Skips the locations of hanging writes, because a write there would wait for them. */
    for (uint32_t i = 0; i < disk_probe_under_way(load->probe); i++) {
        models.write = next_write(load, i == 0 ? done : models.write) + 1;
    }
    call_second(load);
    return aim_probe(load, models, request);
}

/* Sets the location and size of a test request of `load->second`. Returns false if no sample or
 * first test request is outstanding, or if the load issues no requests now. */
static bool aim_second(void *context, struct disk_request *request, uint64_t ordinal)
{
    const struct load *load = context;
    /* Skips the location of the first test request, because a write there would wait for it. */
    uint64_t write = next_write(load, load->touch.done) + 1;
    if (disk_probe_searches(load->probe) && ordinal % 4 != 0) {
        write = recent_sample(load, ordinal);
    }
    return waits_since(load) != SIM_NEVER &&
           aim_probe(load, (struct models){write + ordinal, write}, request);
}

static void on_probed(void *context, sim_time took_ns)
{
    struct load *load = context;
    disk_samples_note_wait(load->samples, took_ns);
    call_second(load);
    disk_load_go_on(load);
}

void disk_load_begin_sampling(struct load *load)
{
    const struct guest_disks *disks = load->disks;
    load->samples = disk_samples_new(&disks->place, load->spec->depth);
    if (is_quiet(load) && disks->spec->staggered) {
        load->full_lead_ns = stagger_lead(disks->place.machine, "guest.disk-phase", load->index,
                                          SIM_HOUR / (sim_time)load->spec->full_per_hour);
    }
    struct disk_probe_options options = {
        .alarm = disks->spec->alarm,
        .guest = disks->place.machine,
        .pages = disks->place.pages,
        .port = &disks->ports[load->spec->disk],
        .content = owner_of(load),
        .gap_ns = real_step(load),
        .depth = is_quiet(load) ? load->spec->depth : 1,
        .aim = aim_first,
        .next = is_quiet(load) ? next_at_full_size : NULL,
        .answered = on_probed,
        .context = load,
    };
    load->probe = disk_probe_new(&options);
    options.is_on_call = true;
    options.aim = aim_second;
    load->second = load->spec->depth > options.depth ? disk_probe_new(&options) : NULL;
}
