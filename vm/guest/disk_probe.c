#include "vm/guest/disk_probe.h"

#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/kernel/tally.h"
#include "vm/guest/stagger.h"

#include <stdlib.h>

/* The gap between two test requests grows from GAP_NS_FIRST to GAP_NS_LAST. An alarm lasts
 * ALARM_NS, or QUIET_ALARM_NS for a quiet load after a fault. */
#define GAP_NS_FIRST   (40 * SIM_MS)
#define GAP_NS_LAST    (2 * SIM_S)
#define GAP_GROWTH     4
#define ALARM_NS       (6 * SIM_S)
#define QUIET_ALARM_NS (30 * SIM_S)
#define RETRY_NS       (100 * SIM_MS)
/* After a partial fault, enough to reach nearly every drive of a pool. */
#define SEARCH_READS 64U
#define PROBE_BIT    (UINT64_C(1) << 32) /* Keeps its pattern numbers above those of samples. */

struct disk_alarm {
    struct sim *sim;
    uint32_t event, departure_event;
    enum disk_omen omen;
    uint32_t probes_made;
    struct disk_probe *first;
};

struct probe_slot {
    struct disk_probe *probe;
    struct disk_request request;
    sim_time began; /* SIM_NEVER if the slot is free. */
};

struct disk_probe {
    struct disk_probe_options with;
    struct disk_probe *next, **link;
    struct machine_timer timer;
    bool owes_write;
    bool departs; /* The write of B5 is still to be made. */
    uint32_t busy, count, reads_left;
    sim_time began, gap_ns, until;
    struct probe_slot slots[];
};

static bool is_full(const struct disk_probe *probe)
{
    return probe->busy == probe->with.depth;
}

/* Arms the timer for the next test request, if one is needed. */
static void plan(struct disk_probe *probe)
{
    const sim_time now = machine_now(probe->with.guest);
    const sim_time gap_ns = probe->gap_ns > probe->with.gap_ns ? probe->gap_ns : probe->with.gap_ns;
    if (is_full(probe) || probe->with.is_on_call) {
        return;
    }
    const bool is_alarmed = now < probe->until || probe->busy > 0;
    machine_timer_cancel(&probe->timer);
    if (probe->with.next != NULL && (is_alarmed || probe->owes_write)) {
        const sim_time at = probe->with.next(probe->with.context, !is_alarmed);
        if (at != SIM_NEVER) {
            machine_timer_arm(&probe->timer, at);
        }
    } else if (probe->departs && probe->with.next == NULL) {
        machine_timer_arm(&probe->timer, now + probe->with.gap_ns);
    } else if (is_alarmed) {
        /* Guests keep their phases, so that they do not all issue requests at the instant of an
         * alarm. */
        machine_timer_arm(&probe->timer, now + gap_ns - ((now - probe->began) % gap_ns));
    }
}

/* Completes a test request and schedules the next. A failed or slow request resets the interval to
 * RETRY_NS and prolongs the testing; otherwise the interval grows once `reads_left` is 0. */
static void on_done(void *context, struct disk_request *request)
{
    struct probe_slot *slot = context;
    struct disk_probe *probe = slot->probe;
    const sim_time now = machine_now(probe->with.guest);
    const sim_time took_ns = now - slot->began;
    const bool is_next_overdue = is_full(probe) && now - probe->began > probe->with.gap_ns;
    rope_drop(&request->data, probe->with.pages, request->data.bytes);
    slot->began = SIM_NEVER;
    probe->busy--;
    probe->owes_write &= request->op != DISK_WRITE;
    if (request->error != DISK_OK || took_ns > GAP_NS_LAST) { /* B3 */
        probe->gap_ns = RETRY_NS;
        probe->until = now + ALARM_NS > probe->until ? now + ALARM_NS : probe->until;
    } else if (probe->reads_left > 0) {
        probe->reads_left--;
    } else {
        probe->gap_ns *= GAP_GROWTH;
        probe->gap_ns = probe->gap_ns < GAP_NS_LAST ? probe->gap_ns : GAP_NS_LAST;
    }
    plan(probe);
    if (probe->with.next != NULL && is_next_overdue) {
        disk_probe_retry(probe);
    }
    if (probe->with.answered != NULL) {
        probe->with.answered(probe->with.context, took_ns);
    }
}

/* Submits a test request and schedules the next. Does neither if the disk is detached or `aim`
 * returns false. */
static void on_due(void *context)
{
    sim_event_is("probes of the disks of model guests");
    struct disk_probe *probe = context;
    struct probe_slot *slot = probe->slots;
    SIM_ASSERT(!is_full(probe));
    while (slot->began != SIM_NEVER) {
        slot++;
    }
    struct disk_request *request = &slot->request;
    const uint32_t ordinal = probe->with.alarm->probes_made++;
    const bool is_third = probe->count++ % 3 == 0 && probe->gap_ns < GAP_NS_LAST;
    request->op = probe->departs || is_third == (probe->reads_left > 0) ? DISK_WRITE : DISK_READ;
    probe->departs = false;
    if (*probe->with.port->detached || !probe->with.aim(probe->with.context, request, ordinal)) {
        return;
    }
    if (request->op == DISK_WRITE && request->data.bytes == 0) {
        const struct page page =
            page_pattern(PAGE_RANDOM, probe->with.content | PROBE_BIT | ordinal);
        rope_push(&request->data, probe->with.pages,
                  (struct slice){
                      page, (uint32_t)(request->sector % DISK_PAGE_SECTORS) * DISK_SECTOR_BYTES,
                      (uint32_t)request->sectors * DISK_SECTOR_BYTES});
    }
    probe->busy++;
    probe->began = slot->began = machine_now(probe->with.guest);
    plan(probe);
    probe->with.port->submit(probe->with.port->context, request);
}

struct disk_probe *disk_probe_new(const struct disk_probe_options *options)
{
    struct disk_probe *probe =
        checked_malloc(sizeof *probe + (options->depth * sizeof *probe->slots));
    const sim_time now = machine_now(options->guest);
    *probe = (struct disk_probe){
        .with = *options,
        .next = options->alarm->first,
        .link = &options->alarm->first,
        .began = now - stagger_lead(options->guest, "guest.disk-probe", 0, GAP_NS_LAST),
        .gap_ns = GAP_NS_FIRST,
        .until = now + GAP_NS_FIRST,
        .owes_write = true,
    };
    if (probe->next != NULL) {
        probe->next->link = &probe->next;
    }
    *probe->link = probe;
    for (struct probe_slot *slot = probe->slots; slot < probe->slots + options->depth; slot++) {
        *slot = (struct probe_slot){probe, {.done = on_done, .context = slot}, SIM_NEVER};
        rope_init(&slot->request.data);
    }
    machine_timer_init(&probe->timer, options->guest, on_due, probe);
    plan(probe);
    return probe;
}

void disk_probe_free(struct disk_probe *probe)
{
    if (probe == NULL) {
        return;
    }
    *probe->link = probe->next;
    if (probe->next != NULL) {
        probe->next->link = probe->link;
    }
    machine_timer_close(&probe->timer);
    for (uint32_t i = 0; i < probe->with.depth; i++) {
        rope_close(&probe->slots[i].request.data, probe->with.pages);
    }
    free(probe);
}

void disk_probe_call(struct disk_probe *probe)
{
    if (!is_full(probe) && !machine_timer_armed(&probe->timer)) {
        probe->gap_ns = probe->with.gap_ns > RETRY_NS ? probe->with.gap_ns : RETRY_NS;
        machine_timer_arm(&probe->timer, machine_now(probe->with.guest) + probe->gap_ns);
    }
}

void disk_probe_retry(struct disk_probe *probe)
{
    if (!is_full(probe)) {
        machine_timer_arm(&probe->timer, machine_now(probe->with.guest) + RETRY_NS);
    }
}

bool disk_probe_searches(const struct disk_probe *probe)
{
    return probe->reads_left > 0;
}

sim_time disk_probe_waits_since(const struct disk_probe *probe)
{
    sim_time since = SIM_NEVER;
    for (uint32_t i = 0; probe->busy > 0 && i < probe->with.depth; i++) {
        since = probe->slots[i].began < since ? probe->slots[i].began : since;
    }
    return since;
}

uint32_t disk_probe_under_way(const struct disk_probe *probe)
{
    return probe->busy;
}

/* ---- the alarm ---- */

/* Handles a raised alarm: restarts the test requests of every guest that is on. */
static void sound(void *context)
{
    struct disk_alarm *alarm = context;
    weights_disturb(weights_of(alarm->sim));
    /* An order soon after a fault is rarely the cause of the outage. */
    if (alarm->omen >= OMEN_FAULT ||
        (alarm->omen == OMEN_ORDER &&
         weights_since_struck(weights_of(alarm->sim)) > QUIET_ALARM_NS)) {
        weights_strike(weights_of(alarm->sim));
    }
    for (struct disk_probe *probe = alarm->first; probe != NULL; probe = probe->next) {
        if (machine_is_on(probe->with.guest)) {
            const sim_time now = machine_now(probe->with.guest);
            const sim_time alarm_ns =
                probe->with.next != NULL && alarm->omen >= OMEN_FAULT ? QUIET_ALARM_NS : ALARM_NS;
            const sim_time until = now + (alarm->omen == OMEN_CHANGE ? GAP_NS_LAST : alarm_ns);
            probe->owes_write |= alarm->omen != OMEN_CHANGE;
            probe->gap_ns = now < probe->until ? probe->gap_ns : GAP_NS_LAST;
            probe->gap_ns = alarm->omen == OMEN_CHANGE ? probe->gap_ns : GAP_NS_FIRST;
            probe->until = until > probe->until ? until : probe->until;
            probe->reads_left =
                alarm->omen == OMEN_PARTIAL_FAULT ? SEARCH_READS : probe->reads_left;
            plan(probe);
        }
    }
    alarm->omen = OMEN_CHANGE;
}

void disk_alarm_raise(struct disk_alarm *alarm, enum disk_omen omen)
{
    alarm->omen = omen > alarm->omen ? omen : alarm->omen;
    if (!sim_event_queued(alarm->sim, alarm->event)) {
        sim_event_arm(alarm->sim, alarm->event, sim_now(alarm->sim));
    }
}

static void plan_departures(void *context)
{
    const struct disk_alarm *alarm = context;
    for (struct disk_probe *probe = alarm->first; probe != NULL; probe = probe->next) {
        if (probe->departs && machine_is_on(probe->with.guest)) {
            probe->owes_write = true;
            plan(probe);
        }
    }
}

void disk_alarm_departure(struct disk_alarm *alarm, uint32_t origin)
{
    for (struct disk_probe *probe = alarm->first; probe != NULL; probe = probe->next) {
        if (!probe->with.is_on_call && machine_origin(probe->with.guest) == origin) {
            probe->departs = true;
            sim_event_arm(alarm->sim, alarm->departure_event, sim_now(alarm->sim));
        }
    }
}

struct disk_alarm *disk_alarm_new(struct sim *sim, uint32_t origin)
{
    struct disk_alarm *alarm = checked_malloc(sizeof *alarm);
    *alarm = (struct disk_alarm){.sim = sim, .event = sim_event_new(sim, origin, sound, alarm)};
    alarm->departure_event = sim_event_new(sim, origin, plan_departures, alarm);
    return alarm;
}

void disk_alarm_free(struct disk_alarm *alarm)
{
    if (alarm != NULL) {
        SIM_ASSERT(alarm->first == NULL);
        sim_event_free(alarm->sim, alarm->event);
        sim_event_free(alarm->sim, alarm->departure_event);
        free(alarm);
    }
}
