#include "vm/guest/guest.h"

#include "sim/assert.h"
#include "sim/kernel/tally.h"
#include "sim/planted.h"
#include "vm/guest/cpu_waits.h"
#include "vm/guest/guest_debt.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/guest_paging.h"
#include "vm/guest/guest_replay.h"
#include "vm/guest/guest_service.h"
#include "vm/guest/guest_touch.h"
#include "vm/guest/stagger.h"

#include <stdio.h>
#include <stdlib.h>

#define STATE_TAG     UINT32_C(0x47455354) /* "GEST" */
#define STATE_VERSION 1u
#define NUMBER_SHIFT  48u
#define STORES_MAX                                                                                 \
    GUEST_DISK_BIT /* numbers of stores stay below those of disk blocks and answers */

/* The timer of a coasting or steady guest, which keeps the run from being idle. */
#define COAST_DEADLINE (SIM_NEVER / 4)

/* Smaller guests have their content exactly as written; larger ones in whole regions. */
#define EXACT_CONTENT_PAGES 4096u

/* All memory traffic of a guest has one timer. Work time is the machine's monotonic time without what the guest lost:
 *
 *      machine time = start_ns + late_ns + lost_ns + stolen + work time
 *
 * The timer stands at the first touch that is due; in its event everything happens that is due before the next multiple of
 * GUEST_TICK_NS of work time, in the order of (due, writers, readers, replay). */
struct guest {
    const struct guest_spec *spec;
    struct machine *machine;
    struct vm_memory *memory;
    struct usable_pages usable;
    struct tcp_layer *tcp;
    bool started, loaded;
    bool posts;  /* its stores, in the running event */
    bool simple; /* it has no memory traffic but that of one writer */
    bool coasts;
    sim_time coast_offset; /* global time less work time, while it coasts */
    struct guest_debt debt;
    struct vm_memory_debtor debtor;
    struct machine_timer timer;
    struct machine_timer phase_timer; /* at the next change of a rate */
    bool phased;                      /* some load has phases */
    sim_time planned;                 /* machine time that the timer is armed for */
    sim_time start_ns;                /* machine time at which it began */
    sim_time lost_ns;                 /* to exits of dirty logging */
    sim_time late_ns;                 /* stood still while its clock went on: its host was frozen */
    uint64_t counter;                 /* of the next store: makes its content */
    uint32_t writer;                  /* who makes it */
    uint64_t stores, loads;
    struct guest_touch *touches; /* writers, then readers */
    uint32_t touch_count;
    struct guest_replays replay;
    struct guest_services services;
    struct guest_cpu cpu;
    struct cpu_waits cpu_waits;
    struct cpu_run cpu_run;
    struct guest_disks *disks; /* NULL: it has none */
    vm_memory_pager *stall;    /* NULL unless pages are missing */
    void *stall_context;
};

/* ---- initial content --------------------------------------------------------------------------- */

struct content_layout guest_content(const struct guest_spec *spec)
{
    uint64_t count = spec->page_count;
    uint64_t zero = spec->zero_pages;
    SIM_ASSERT(zero <= count);
    SIM_ASSERT(spec->compressible_pages <= count - zero);
    uint64_t compressible_end = zero + spec->compressible_pages;
    if (count > EXACT_CONTENT_PAGES && !spec->exact_content) {
        zero -= zero % MMU_LARGE_PAGES;
        compressible_end -= compressible_end == count ? 0 : compressible_end % MMU_LARGE_PAGES;
    }
    return (struct content_layout){count, zero, compressible_end - zero, spec->zero_at};
}

/* A scaled guest has too few regions to get the shares of a scattered layout right. So each of its
 * pages stands for a region. */
static struct content_run run_at(const struct guest_spec *spec, const struct content_layout *layout,
                                 uint64_t page)
{
    if (spec->exact_content && layout->zero_at == CONTENT_ZERO_SCATTERED &&
        layout->zero_pages + layout->compressible_pages > 0) {
        return (struct content_run){content_at(layout, page * CONTENT_REGION_PAGES).kind, page + 1};
    }
    return content_at(layout, page);
}

static void fill(const struct guest_spec *spec, const struct content_layout *layout,
                 struct vm_memory *memory, uint64_t first, uint64_t end)
{
    while (first < end) {
        struct content_run run = run_at(spec, layout, first);
        if (run.kind != CONTENT_ZERO) {
            vm_memory_fill(memory, first, (run.end < end ? run.end : end) - first,
                           run.kind == CONTENT_COMPRESSIBLE ? PAGE_COMPRESSIBLE : PAGE_RANDOM,
                           ((uint64_t)spec->number << NUMBER_SHIFT) + first);
        }
        first = run.end;
    }
}

void guest_fill_memory(const struct guest_spec *spec, struct vm_memory *memory)
{
    struct content_layout layout = guest_content(spec);
    fill(spec, &layout, memory, 0, spec->page_count);
}

void guest_fill_mixed(const struct guest_spec *spec, struct vm_memory *memory, uint64_t first,
                      uint64_t end)
{
    struct content_layout layout = {spec->page_count, spec->zero_pages, spec->compressible_pages,
                                    CONTENT_ZERO_SCATTERED};
    fill(spec, &layout, memory, first, end);
}

void guest_set_usable(struct guest *guest, uint64_t pages)
{
    SIM_ASSERT(pages > 0);
    if (pages != guest->usable.count) {
        vm_memory_settle(guest->memory);
    }
    guest->usable = usable_pages_of(guest->spec, pages);
}

/* ---- memory traffic ------------------------------------------------------------------------------ */

static inline void store(struct guest *guest, uint64_t index, enum page_class page_class)
{
    SIM_ASSERT(guest->counter < STORES_MAX);
    uint64_t number = (uint64_t)guest->spec->number << NUMBER_SHIFT | guest->counter;
    guest->counter++;
    guest->stores++;
    index = usable_pages_wrap(&guest->usable, index);
    if (guest->posts) {
        vm_memory_post(guest->memory, index, page_pattern(page_class, number));
    } else {
        guest->lost_ns += vm_memory_store(guest->memory, index, page_pattern(page_class, number));
    }
}

/* The only writer has skipped so many touches. */
static void owe(struct guest *guest, uint64_t stores)
{
    SIM_ASSERT(stores < STORES_MAX - guest->counter);
    guest_debt_add(&guest->debt, (struct guest_debt){.count = stores,
                                                     .first_touch = guest->touches[0].done - stores,
                                                     .first_pattern = (uint64_t)guest->spec->number
                                                                          << NUMBER_SHIFT |
                                                                      guest->counter});
    guest_touch_count_draws(&guest->touches[0], stores);
    guest->counter += stores;
    guest->stores += stores;
    vm_memory_owe(guest->memory, &guest->debtor, stores);
}

/* Touches of one load that are due before `until`. */
static inline __attribute__((always_inline)) void run_touches(struct guest *guest, uint32_t index,
                                                              sim_time until)
{
    struct guest_touch *touch = &guest->touches[index];
    bool writes = index < guest->spec->writer_count;
    guest->writer = writes ? index + 1 : guest->writer;
    uint64_t before = touch->done;
    while (touch->due < until) {
        uint64_t page = guest_touch_next(touch);
        if (writes) {
            store(guest, page, touch->load->page_class);
        } else {
            (void)vm_memory_load(guest->memory, page);
            guest->loads++;
        }
        if (touch->ahead == 0 && touch->load->order == GUEST_UNIFORM) {
            guest_touch_draw_ahead(touch, guest->posts ? NULL : guest->memory);
        }
    }
    guest_touch_count_draws(touch, touch->done - before);
}

static void run_replay(struct guest *guest, sim_time until)
{
    enum page_class page_class = guest->spec->replay.page_class;
    struct guest_replays *replays = &guest->replay;
    guest->writer = guest->spec->writer_count + 1;
    if (SIM_UNLIKELY(replays->count > 1)) {
        while (replays->due < until) {
            store(guest, guest_replays_next(replays), page_class);
        }
        return;
    }
    struct guest_replay_cursor *cursor = replays->first; /* there is one: something is due */
    while (cursor->due < until) {
        store(guest, guest_replay_next(cursor), page_class);
    }
    replays->due = cursor->due;
}

/* When source `index` is due: the replay comes behind all loads. */
static sim_time due_of(const struct guest *guest, uint32_t index)
{
    return index < guest->touch_count ? guest->touches[index].due : guest->replay.due;
}

/* The source that is due first, the lowest among equals, and through `before` up to when it may go on before another's turn. */
static uint32_t first_source(const struct guest *guest, sim_time *before)
{
    uint32_t first = 0;
    sim_time due = due_of(guest, 0), next = SIM_NEVER;
    for (uint32_t i = 1; i <= guest->touch_count; i++) {
        sim_time other = due_of(guest, i);
        if (other < due) {
            next = due; /* what comes before it in the order also goes first at equal times */
            due = other;
            first = i;
        } else if (other < next) {
            next = other == SIM_NEVER ? other : other + 1;
        }
    }
    *before = next;
    return first;
}

/* Everything that is due before `until`, in order. */
static void run(struct guest *guest, sim_time until)
{
    if (guest->posts && guest->simple) {
        uint64_t stores = 0;
        for (; guest->touches[0].due < until; stores++) {
            guest_touch_skip(&guest->touches[0]);
        }
        owe(guest, stores);
        return;
    }
    if (guest->touch_count == 1 && guest->replay.due >= until) {
        run_touches(guest, 0, until);
        return;
    }
    for (;;) {
        sim_time before;
        uint32_t source = first_source(guest, &before);
        if (due_of(guest, source) >= until) {
            return;
        }
        before = before < until ? before : until;
        if (source < guest->touch_count) {
            run_touches(guest, source, before);
        } else {
            run_replay(guest, before);
        }
    }
}

/* What machine time is ahead of work time, while the guest works. */
static sim_time ahead(const struct guest *guest)
{
    return guest->start_ns + guest->late_ns + guest->lost_ns + guest->cpu.stolen_ns;
}

/* When something is to be done next: a touch, or the end of a period. */
static sim_time next_due(const struct guest *guest)
{
    sim_time due = guest->replay.due;
    for (uint32_t i = 0; i < guest->touch_count; i++) {
        due = guest->touches[i].due < due ? guest->touches[i].due : due;
    }
    return due < guest->cpu.end ? due : guest->cpu.end;
}

static void arm(struct guest *guest)
{
    sim_time due = next_due(guest);
    if (due == SIM_NEVER) {
        machine_timer_arm(&guest->timer, guest->cpu.steady.on ? COAST_DEADLINE : SIM_NEVER);
        return;
    }
    guest->planned = ahead(guest) + due;
    machine_timer_arm(&guest->timer, guest->planned);
}

/* ---- coasting (U8) ---------------------------------------------------------------------------- */

static struct sim_position position_of_tick(const struct guest *guest, sim_time due)
{
    uint32_t rank = sim_origin_rank(machine_sim(guest->machine), machine_origin(guest->machine));
    return (struct sim_position){.time = due + guest->coast_offset, .order = rank};
}

void guest_catch_up(struct guest *guest)
{
    guest_cpu_catch_up(&guest->cpu);
    if (!guest->coasts || guest->touch_count == 0) {
        return;
    }
    struct sim *sim = machine_sim(guest->machine);
    struct guest_touch *writer = &guest->touches[0];
    struct sim_position now;
    sim_position(sim, &now);
    sim_time until = now.time - guest->coast_offset, last = 0;
    until += position_of_tick(guest, until).order < now.order;
    if (writer->due < until) {
        uint64_t before = writer->done, ticks = guest_touch_skip_ticks(writer, until, &last);
        struct sim_position position = position_of_tick(guest, last);
        sim_count_events(sim, ticks, &position);
        owe(guest, writer->done - before);
    }
}

/* As arm, but a tick that is due now keeps its place in the first wave. */
static void arm_in_place(struct guest *guest)
{
    sim_time due = next_due(guest);
    if (due == SIM_NEVER && machine_is_on(guest->machine)) {
        arm(guest);
    } else if (machine_is_on(guest->machine)) {
        guest->planned = ahead(guest) + due;
        machine_timer_arm_in_wave(&guest->timer, guest->planned, 0);
    }
}

static void wake(struct guest *guest)
{
    if (guest->coasts) {
        guest_catch_up(guest);
        guest->coasts = false;
        arm_in_place(guest);
    }
}

static bool may_coast(const struct guest *guest)
{
    return guest->cpu.cores->allow_coasting && guest->simple && !guest->phased &&
           vm_memory_can_post(guest->memory) && machine_drift(guest->machine) == 0;
}

static void coast(struct guest *guest)
{
    guest->coasts = true;
    guest->coast_offset =
        ahead(guest) + sim_now(machine_sim(guest->machine)) - machine_now(guest->machine);
    vm_memory_owe(guest->memory, &guest->debtor, 0);
    machine_timer_arm(&guest->timer, COAST_DEADLINE);
}

static void count_debt(void *context)
{
    guest_catch_up(context);
}

static void pay_debt(void *context)
{
    struct guest *guest = context;
    wake(guest);
    if (guest->debt.count > 0) {
        guest_debt_pay(&guest->debt, &guest->touches[0], guest->memory, &guest->usable);
    }
}

/* ---- missing pages ---- */

void guest_on_missing_page(struct guest *guest, vm_memory_pager *stall, void *context)
{
    guest->stall = stall;
    guest->stall_context = context;
}

void guest_report_cpu_waits(struct guest *guest, struct recorder *recorder, uint32_t origin)
{
    const uint32_t kind = recorder_kind_find(recorder, cpu_wait_record_kinds[CPU_WAITED].name);
    SIM_ASSERT(kind != SIM_NONE);
    guest->cpu_waits = (struct cpu_waits){.recorder = recorder, .kind = kind, .origin = origin};
}

void guest_note_stall(struct guest *guest, sim_time stalled_ns)
{
    guest->cpu.stolen_ns += stalled_ns;
    arm(guest);
}

/* Returns the page that a source touches next. */
static uint64_t next_page(const struct guest *guest, uint32_t source)
{
    if (source == guest->touch_count) {
        struct guest_replay_cursor cursor = *guest->replay.first;
        return usable_pages_wrap(&guest->usable, guest_replay_next(&cursor));
    }
    const uint64_t page = guest_touch_peek(&guest->touches[source]);
    return source < guest->spec->writer_count ? usable_pages_wrap(&guest->usable, page) : page;
}

/* Makes the next touch of a source. */
static void touch_once(struct guest *guest, uint32_t source)
{
    if (source == guest->touch_count) {
        guest->writer = guest->spec->writer_count + 1;
        store(guest, guest_replays_next(&guest->replay), guest->spec->replay.page_class);
        return;
    }

    struct guest_touch *touch = &guest->touches[source];
    const uint64_t page = guest_touch_next(touch);
    guest_touch_count_draws(touch, 1);
    if (source < guest->spec->writer_count) {
        guest->writer = source + 1;
        store(guest, page, touch->load->page_class);
    } else {
        (void)vm_memory_load(guest->memory, page);
        guest->loads++;
    }
    if (touch->ahead == 0 && touch->load->order == GUEST_UNIFORM) {
        guest_touch_draw_ahead(touch, guest->memory);
    }
}

/* As run, but stalls the guest and returns false at the first touch of a missing page. */
static bool run_until_fault(struct guest *guest, sim_time until)
{
    sim_time before;
    for (uint32_t source = first_source(guest, &before); due_of(guest, source) < until;
         source = first_source(guest, &before)) {
        const uint64_t page = next_page(guest, source);
        if (missing_pages_faults(guest->memory, page)) {
            guest->stall(guest->stall_context, page);
            return false;
        }
        touch_once(guest, source);
    }
    return true;
}

/* ---- events ----------------------------------------------------------------------------------- */

/* Runs the tick in which `due` lies, and unless `only`, the following ones while no other event comes between. */
static void run_ticks(struct guest *guest, sim_time due, bool only)
{
    struct sim *sim = machine_sim(guest->machine);
    sim_time clock_offset = machine_now(guest->machine) - sim_now(sim);
    bool goes_on = !only && machine_drift(guest->machine) == 0;
    guest->posts =
        guest->stall == NULL && guest->spec->reader_count == 0 && vm_memory_can_post(guest->memory);
    do {
        /* Periods end at multiples of a tick: none does among these touches. */
        const sim_time until = due - (due % GUEST_TICK_NS) + GUEST_TICK_NS;
        if (guest->stall == NULL) {
            run(guest, until);
        } else if (!run_until_fault(guest, until)) {
            return;
        }
        due = next_due(guest);
    } while (due < guest->cpu.end && goes_on && sim_run_on(sim, ahead(guest) + due - clock_offset));
}

static void on_due(void *context)
{
    sim_event_is("periods and stores of model guests");
    struct guest *guest = context;
    if (guest_cpu_stands(&guest->cpu)) {
        cpu_waits_report(&guest->cpu_waits, &guest->cpu);
        guest_cpu_open(&guest->cpu);
        arm(guest);
        return;
    }
    sim_time due = next_due(guest);
    sim_time late = machine_now(guest->machine) - guest->planned;
    SIM_ASSERT(late >= 0);
    if (late >= GUEST_TICK_NS) {
        guest->late_ns += late; /* U1: what it could not do while it stood still comes later */
    }
    if (due < guest->cpu.end) {
        bool coasts =
            guest->stall == NULL && guest->cpu.end == SIM_NEVER && late == 0 && may_coast(guest);
        run_ticks(guest, due, coasts);
        if (coasts) {
            coast(guest);
        } else {
            arm(guest);
        }
    } else if (guest_cpu_end_period(&guest->cpu)) {
        arm(guest);
    }
}

/* Work time now. */
static sim_time work_now(const struct guest *guest)
{
    sim_time stands = guest_cpu_stolen(&guest->cpu) - guest->cpu.stolen_ns;
    sim_time work = machine_now(guest->machine) - stands - ahead(guest);
    return work > 0 ? work : 0; /* exits may have cost more than the time that has passed since */
}

/* Its vCPUs have periods again. */
static void replan(void *context)
{
    struct guest *guest = context;
    wake(guest);
    guest_cpu_begin(&guest->cpu, work_now(guest));
    arm_in_place(guest);
}

/* Gives each load the rate of its present phase (U7). */
static void follow_phases(void *context)
{
    struct guest *guest = context;
    sim_time now = sim_now(machine_sim(guest->machine)), next = SIM_NEVER;
    sim_time work = work_now(guest), due = next_due(guest);
    for (uint32_t i = 0; i < guest->touch_count; i++) {
        const struct guest_load *load = guest->touches[i].load;
        sim_time until = SIM_NEVER;
        int64_t rate = phases_value(&load->phases, (int64_t)load->touches_per_hour, now, &until);
        guest_touch_set_rate(&guest->touches[i], (uint64_t)rate, work < due ? work : due);
        next = until < next ? until : next;
    }
    machine_timer_arm(&guest->phase_timer,
                      next == SIM_NEVER ? next : machine_now(guest->machine) + (next - now));
    if (!guest_cpu_stands(&guest->cpu)) {
        arm(guest);
    }
}

/* The guest's clock may have stood still while run time went on. */
static void resume_phases(struct guest *guest)
{
    if (guest->phased && guest->started) {
        machine_timer_arm(&guest->phase_timer, machine_now(guest->machine));
    }
}

void guest_set_share(struct guest *guest, enum guest_cpu_taker taker, int64_t share_ppb)
{
    wake(guest);
    guest_cpu_set_share(&guest->cpu, taker, share_ppb);
    if (guest->started && !guest_cpu_stands(&guest->cpu) && guest->cpu.end == SIM_NEVER) {
        guest_cpu_begin(&guest->cpu, work_now(guest));
        arm(guest);
    }
}

/* ---- life ---------------------------------------------------------------------------------------------- */

static void rewind_sources(struct guest *guest)
{
    for (uint32_t i = 0; i < guest->touch_count; i++) {
        bool counted = guest_touch_seek(&guest->touches[i], 0);
        SIM_ASSERT(counted);
    }
    guest_replays_rewind(&guest->replay);
}

/* As guest_new left it. */
static void reset(struct guest *guest)
{
    machine_timer_cancel(&guest->timer);
    machine_timer_cancel(&guest->phase_timer);
    guest->started = false;
    guest->loaded = false;
    guest->start_ns = 0;
    guest->lost_ns = 0;
    guest->late_ns = 0;
    guest->counter = guest->spec->page_count;
    guest->stores = 0;
    guest->loads = 0;
    guest_cpu_reset(&guest->cpu);
    rewind_sources(guest);
    guest_services_reset(&guest->services);
}

static void on_machine(void *context, enum machine_news news)
{
    struct guest *guest = context;
    wake(guest);
    cpu_run_follow(&guest->cpu_run, &guest->cpu, news, guest->cpu_waits.recorder);
    if (news == MACHINE_CRASHED) {
        reset(guest);
    } else if (news == MACHINE_STOPPED) {
        guest_cpu_hold(&guest->cpu);
        guest->cpu_waits.was_stopped = true;
    } else if (news == MACHINE_STARTED) {
        guest_cpu_resume(&guest->cpu);
        resume_phases(guest);
    }
}

static void init_touches(struct guest *guest)
{
    const struct guest_spec *spec = guest->spec;
    struct sim *sim = machine_sim(guest->machine);
    const char *path = sim_origin_path(sim, machine_origin(guest->machine));
    guest->touch_count = spec->writer_count + spec->reader_count;
    guest->touches = calloc(guest->touch_count + 1, sizeof *guest->touches);
    SIM_ASSERT(guest->touches != NULL);
    for (uint32_t i = 0; i < guest->touch_count; i++) {
        bool writes = i < spec->writer_count;
        uint32_t index = writes ? i : i - spec->writer_count;
        char entity[512];
        int length = snprintf(entity, sizeof entity, "%s/%u", path, index);
        SIM_ASSERT(length > 0);
        guest_touch_init(&guest->touches[i], writes ? &spec->writers[index] : &spec->readers[index],
                         chance_key(sim_seed(sim), writes ? "guest.write" : "guest.read", entity),
                         spec->page_count);
        guest->phased |= guest->touches[i].load->phases.count > 0;
    }
}

struct guest *guest_new(const struct guest_spec *spec, struct machine *machine,
                        struct vm_memory *memory, struct ip_stack *stack, struct tcp_layer *tcp,
                        struct guest_cores *cores)
{
    SIM_ASSERT(spec->number <= PAGE_PATTERN_NUMBER_MAX >> NUMBER_SHIFT);
    SIM_ASSERT(spec->page_count < STORES_MAX);
    struct guest *guest = calloc(1, sizeof *guest);
    SIM_ASSERT(guest != NULL);
    guest->spec = spec;
    guest->machine = machine;
    guest->memory = memory;
    guest->usable = usable_pages_of(spec, spec->page_count);
    guest->tcp = tcp;
    guest->simple =
        spec->writer_count <= 1 && spec->reader_count == 0 && spec->replay.trace == NULL;
    guest->debtor = (struct vm_memory_debtor){count_debt, pay_debt, guest};
    init_touches(guest);
    guest_replays_init(&guest->replay, &spec->replay, spec->page_count);
    machine_timer_init(&guest->timer, machine, on_due, guest);
    machine_timer_init(&guest->phase_timer, machine, follow_phases, guest);
    guest_cpu_init(&guest->cpu, machine, &guest->timer, cores, spec->vcpus, spec->load_ppb);
    guest->cpu.steady = (struct guest_steady){.replan = replan, .context = guest};
    if (spec->staggered && spec->load_ppb > 0) {
        guest->cpu.lead_ns = stagger_lead(machine, "guest.cpu-phase", 0, GUEST_CPU_PERIOD_NS);
    }
    guest_services_init(&guest->services, spec, machine, stack, tcp, &guest->cpu);
    reset(guest);
    machine_watch(machine, on_machine, guest);
    return guest;
}

void guest_connect_disks(struct guest *guest, const struct guest_disk_place *place)
{
    SIM_ASSERT(guest->disks == NULL && !guest->started);
    guest->disks = guest_disks_new(guest->spec->disks, place);
}

void guest_disk_added(struct guest *guest, uint32_t disk)
{
    if (guest->disks != NULL) {
        guest_disks_added(guest->disks, disk);
    }
}

void guest_disk_grew(struct guest *guest, uint32_t disk, uint64_t sectors)
{
    if (guest->disks != NULL) {
        guest_disks_grew(guest->disks, disk, sectors);
    }
}

void guest_begin_disks_now(struct guest *guest)
{
    if (guest->disks != NULL) {
        guest_disks_begin_now(guest->disks);
    }
}

sim_time guest_longest_disk_wait(const struct guest *guest)
{
    return guest->disks != NULL ? guest_disks_longest_wait(guest->disks) : 0;
}

void guest_record_disks(const struct guest *guest)
{
    if (guest->disks != NULL) {
        guest_disks_record(guest->disks);
    }
}

void guest_free(struct guest *guest)
{
    SIM_ASSERT(!guest->coasts);
    vm_memory_owe(guest->memory, NULL, 0);
    guest_disks_free(guest->disks);
    machine_unwatch(guest->machine, on_machine, guest);
    guest_services_close(&guest->services);
    guest_cpu_close(&guest->cpu);
    machine_timer_close(&guest->timer);
    machine_timer_close(&guest->phase_timer);
    for (uint32_t i = 0; i < guest->touch_count; i++) {
        guest_touch_close(&guest->touches[i]);
    }
    guest_replays_close(&guest->replay);
    free(guest->touches);
    free(guest);
}

void guest_start(struct guest *guest)
{
    SIM_ASSERT(!guest->started);
    SIM_ASSERT(machine_is_on(guest->machine));
    vm_memory_settle(guest->memory); /* of an earlier life */
    if (!guest->loaded) {
        guest->start_ns = machine_now(guest->machine);
        guest_services_listen(&guest->services);
    }
    guest->started = true;
    guest_services_start(&guest->services);
    if (guest->disks != NULL) {
        guest_disks_start(guest->disks);
    }
    guest_cpu_begin(&guest->cpu, work_now(guest));
    arm(guest);
    resume_phases(guest);
}

/* ---- saved state ----------------------------------------------------------------------------------------- */

static void save_sources(const struct guest *guest, struct state_writer *writer)
{
    state_put_u32(writer, guest->spec->writer_count);
    state_put_u32(writer, guest->spec->reader_count);
    for (uint32_t i = 0; i < guest->touch_count; i++) {
        guest_touch_save(&guest->touches[i], writer);
    }
    guest_replays_save(&guest->replay, writer);
}

/* Nothing for a guest that was never short of processor time. */
static void save_cpu(const struct guest *guest, struct state_writer *writer)
{
    sim_time stolen = guest_cpu_stolen(&guest->cpu), served = guest_cpu_served(&guest->cpu);
    if (stolen > 0 || served > 0) {
        state_put_u64(writer, (uint64_t)stolen);
        state_put_u64(writer, (uint64_t)served);
    }
}

void guest_save(struct guest *guest, struct state_writer *writer)
{
    SIM_ASSERT(guest->started || guest->loaded);
    guest_catch_up(guest);
    size_t section = state_begin_section(writer, STATE_TAG, STATE_VERSION);
    state_put_u64(writer, (uint64_t)guest->start_ns);
    state_put_u64(writer, (uint64_t)guest->lost_ns);
    state_put_u64(writer, (uint64_t)guest->late_ns);
    state_put_u64(writer, guest->counter);
    state_put_u64(writer, guest->stores);
    state_put_u64(writer, guest->loads);
    save_sources(guest, writer);
    tcp_layer_save(guest->tcp, writer);
    guest_services_save(&guest->services, writer);
    if (guest->disks != NULL) {
        guest_disks_save(guest->disks, writer);
    }
    save_cpu(guest, writer);
    state_end_section(writer, section);
}

static bool load_sources(struct guest *guest, struct state_reader *reader)
{
    if (state_get_u32(reader) != guest->spec->writer_count ||
        state_get_u32(reader) != guest->spec->reader_count) {
        return false;
    }
    for (uint32_t i = 0; i < guest->touch_count; i++) {
        if (!guest_touch_load(&guest->touches[i], reader)) {
            return false;
        }
    }
    return guest_replays_load(&guest->replay, reader);
}

/* A time that can be added to a few others of its kind. */
static bool get_time(struct state_reader *reader, sim_time *out)
{
    uint64_t value = state_get_u64(reader);
    *out = (sim_time)value;
    return value <= (uint64_t)SIM_NEVER / 8;
}

static bool load_cpu(struct guest *guest, struct state_reader *reader)
{
    if (state_reader_done(reader)) {
        return true;
    }
    return get_time(reader, &guest->cpu.stolen_ns) && get_time(reader, &guest->cpu.served_ns) &&
           (guest->cpu.stolen_ns > 0 || guest->cpu.served_ns > 0);
}

static bool load(struct guest *guest, struct state_reader *outer)
{
    struct state_reader section = state_get_section(outer, STATE_TAG, STATE_VERSION);
    struct state_reader *reader = &section;
    if (!get_time(reader, &guest->start_ns) || !get_time(reader, &guest->lost_ns) ||
        !get_time(reader, &guest->late_ns)) {
        return false;
    }
    guest->counter = state_get_u64(reader);
    guest->stores = state_get_u64(reader);
    guest->loads = state_get_u64(reader);
    if (SIM_PLANTED(stores_not_loaded)) {
        guest->stores = 0;
    }
    return guest->counter >= guest->spec->page_count && guest->counter < STORES_MAX &&
           load_sources(guest, reader) && tcp_layer_load(guest->tcp, reader) &&
           guest_services_load(&guest->services, reader) &&
           (guest->disks == NULL || guest_disks_load(guest->disks, reader)) &&
           load_cpu(guest, reader) && state_reader_done(reader);
}

bool guest_load(struct guest *guest, struct state_reader *reader)
{
    SIM_ASSERT(!guest->started);
    SIM_ASSERT(!guest->loaded);
    guest_services_listen(&guest->services); /* before TCP looks for the ports of half-open ones */
    if (!load(guest, reader)) {
        guest_services_unlisten(&guest->services);
        reset(guest);
        return false;
    }
    guest->loaded = true;
    return true;
}

/* ---- looking ------------------------------------------------------------------------------------------------ */

void guest_statistics(struct guest *guest, struct guest_statistics *out)
{
    guest_catch_up(guest);
    *out = (struct guest_statistics){
        .stores = guest->stores,
        .loads = guest->loads,
        .requests_served = guest->services.served,
        .lost_ns = guest->lost_ns,
        .work_ns = guest->started ? work_now(guest) : 0,
        .stolen_ns = guest_cpu_stolen(&guest->cpu),
        .served_ns = guest_cpu_served(&guest->cpu),
        .being_served_ns = guest_cpu_being_served(&guest->cpu),
    };
}

sim_time guest_served(struct guest *guest)
{
    guest_cpu_catch_up(&guest->cpu);
    return guest_cpu_served(&guest->cpu);
}

sim_time guest_being_served(const struct guest *guest)
{
    return guest_cpu_being_served(&guest->cpu);
}

uint32_t guest_writer(const struct guest *guest)
{
    return guest->writer;
}

void guest_check(const struct guest *guest)
{
    uint64_t written = 0, read = 0;
    for (uint32_t i = 0; i < guest->touch_count; i++) {
        bool writes = i < guest->spec->writer_count;
        written += writes ? guest->touches[i].done : 0;
        read += writes ? 0 : guest->touches[i].done;
        SIM_ASSERT((guest->touches[i].due < SIM_NEVER) == (guest->touches[i].rate > 0));
        if (guest->touches[i].zipf.sums != NULL) {
            zipf_check(&guest->touches[i].zipf);
        }
    }
    SIM_ASSERT(guest->counter == guest->spec->page_count + guest->stores);
    SIM_ASSERT(written <= guest->stores);
    SIM_ASSERT(guest->spec->replay.trace != NULL || written == guest->stores);
    SIM_ASSERT(read == guest->loads);
    SIM_ASSERT(guest->lost_ns >= 0);
    SIM_ASSERT(guest->late_ns >= 0);
    bool busy = next_due(guest) != SIM_NEVER || guest->cpu.steady.on;
    bool waits = guest_cpu_stands(&guest->cpu) && guest->cpu.outstanding > 0;
    SIM_ASSERT(machine_timer_armed(&guest->timer) == (guest->started && busy && !waits));
    guest_cpu_check(&guest->cpu);
    guest_replays_check(&guest->replay);
    guest_services_check(&guest->services);
}
