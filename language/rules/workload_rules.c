/* language/rules/workload_rules.c - phases, and the writer behind a measured dirty rate. */
#include "language/rules/workload_rules.h"

#include "language/loader.h"
#include "language/vms/working_set.h"
#include "sim/basics.h"
#include "sim/pages/page.h"

#define PAGE                 ((int64_t)PAGE_BYTES)
#define PHASES_MAX           1000u
#define TOUCHES_PER_HOUR_MAX ((uint64_t)QUANTITY_HOUR_NS)
/* An unspecified working set is assumed to be this many times the measured amount. Three of the
 * four shipped traces of a busy guest dirty 3.4 to 3.9 times as much in 10 s as in 1 s. */
#define ASSUMED_SET_FACTOR 4

static bool given(int64_t quantity)
{
    return quantity != QUANTITY_ABSENT;
}

/* ---- phases ---------------------------------------------------------------------------------- */

/* Converts a phase as written into a start, length and period, and reports keys that conflict. The
 * start of a daily phase may be negative. */
static struct timed_phase decide_phase(const struct scenario *scenario,
                                       const struct scenario_guest *guest,
                                       const struct scenario_phase *written,
                                       struct diagnostics *diagnostics)
{
    struct timed_phase phase = {
        .start_ns = given(written->at_ns) ? written->at_ns : 0,
        .length_ns = given(written->for_ns) ? written->for_ns : SIM_NEVER,
        .period_ns = given(written->every_ns) ? written->every_ns : 0,
        .value = written->value,
    };
    if (given(written->daily_ns)) {
        if (given(written->at_ns) || given(written->every_ns)) {
            diagnostics_error(diagnostics, loader_place(written->source, "daily"),
                              "'daily' cannot be combined with 'at' or 'every'");
        }
        /* Yesterday's phase may last into the run. */
        phase.start_ns =
            written->daily_ns - SIM_DAY -
            (given(guest->time_of_day_ns) ? guest->time_of_day_ns : scenario->start_time_ns);
        phase.period_ns = SIM_DAY;
    }
    if (phase.period_ns > 0 && phase.length_ns > phase.period_ns) {
        char period[QUANTITY_TEXT_BYTES];
        diagnostics_error(diagnostics, loader_place(written->source, "for"),
                          "a phase that repeats needs a 'for' of at most its period (%s)",
                          quantity_print(QUANTITY_TIME, phase.period_ns, period));
    }
    return phase;
}

void phase_rules_apply(struct scenario *scenario, const struct scenario_guest *guest,
                       struct scenario_phases *phases, struct diagnostics *diagnostics)
{
    if (phases->count == 0) {
        return;
    }
    if (phases->count > PHASES_MAX) {
        diagnostics_error(diagnostics, phases->items[PHASES_MAX].source->place,
                          "%u phases; a list has at most %u", phases->count, PHASES_MAX);
    }
    struct timed_phase *items = arena_alloc(&scenario->arena, phases->count * sizeof *items);
    for (uint32_t i = 0; i < phases->count; i++) {
        items[i] = decide_phase(scenario, guest, &phases->items[i], diagnostics);
    }
    phases->decided = (struct phases){items, phases->count};
}

/* ---- a measured dirty rate ------------------------------------------------------------------- */

static struct working_set_sample sample_of(int64_t rate_bps, sim_time interval_ns)
{
    return (struct working_set_sample){
        interval_ns, working_set_scale((uint64_t)rate_bps, (uint64_t)interval_ns, 8 * SIM_S)};
}

static int64_t whole_pages(int64_t bytes)
{
    return bytes < PAGE ? PAGE : (bytes + PAGE - 1) / PAGE * PAGE;
}

int64_t workload_least_set(const struct scenario_dirty *dirty)
{
    int64_t peak_bps = dirty->rate_bps;
    for (uint32_t i = 0; i < dirty->phases.count; i++) {
        int64_t bps = dirty->phases.items[i].value;
        peak_bps = max_i64(peak_bps, bps);
    }
    return whole_pages((int64_t)sample_of(peak_bps, dirty->interval_ns).distinct);
}

static int64_t zero_bytes(const struct scenario_vm *vm)
{
    return PAGE * (int64_t)working_set_scale((uint64_t)(vm->startup_bytes / PAGE),
                                             (uint64_t)vm->guest.content.zero_ppb,
                                             QUANTITY_WHOLE_PPB);
}

int64_t workload_largest_set(const struct scenario_vm *vm)
{
    const struct scenario_dirty *dirty = &vm->guest.dirty;
    int64_t least = workload_least_set(dirty);
    int64_t used = given(dirty->spread_bytes) ? dirty->spread_bytes / PAGE * PAGE
                                              : vm->startup_bytes - zero_bytes(vm);
    return used > least ? used : least;
}

static int64_t touches_per_hour(const struct scenario_dirty *dirty, int64_t rate_bps,
                                int64_t set_bytes)
{
    uint64_t written =
        working_set_writes((uint64_t)set_bytes, sample_of(rate_bps, dirty->interval_ns).distinct);
    uint64_t touches =
        working_set_scale(written, QUANTITY_HOUR_NS / PAGE, (uint64_t)dirty->interval_ns);
    return (int64_t)(touches < TOUCHES_PER_HOUR_MAX ? touches : TOUCHES_PER_HOUR_MAX);
}

struct scenario_load workload_writer(struct arena *arena, const struct scenario_vm *vm,
                                     int64_t set_bytes, int64_t spread_bytes)
{
    const struct scenario_dirty *dirty = &vm->guest.dirty;
    struct timed_phase *phases = arena_alloc(arena, (dirty->phases.count + 1) * sizeof *phases);
    for (uint32_t i = 0; i < dirty->phases.count; i++) {
        phases[i] = dirty->phases.decided.items[i];
        phases[i].value = touches_per_hour(dirty, phases[i].value, set_bytes);
    }
    /* The guest has written its working set before, so the set avoids the zero pages if there is
     * room. */
    int64_t start = vm->guest.content.zero_at == CONTENT_ZERO_AT_START ? zero_bytes(vm) : 0;
    int64_t last_start =
        vm->memory_bytes - whole_pages(given(spread_bytes) ? spread_bytes : set_bytes);
    return (struct scenario_load){
        .source = dirty->source,
        .pages_bytes = set_bytes,
        .start_bytes = start < last_start ? start : last_start,
        .spread_bytes = spread_bytes,
        .touch_per_hour = touches_per_hour(dirty, dirty->rate_bps, set_bytes),
        .page_class = dirty->page_class,
        .phases.decided = {phases, dirty->phases.count},
    };
}

/* Returns the working set that explains both `rate` and `long-rate`, and reports rates that
 * contradict each other. */
static int64_t fit_set(const struct scenario_vm *vm, struct diagnostics *diagnostics)
{
    const struct scenario_dirty *dirty = &vm->guest.dirty;
    struct working_set_sample shorter = sample_of(dirty->rate_bps, dirty->interval_ns);
    struct working_set_sample longer = sample_of(dirty->long_rate_bps, dirty->long_interval_ns);
    if (longer.interval_ns <= shorter.interval_ns) {
        diagnostics_error(diagnostics, loader_place(dirty->source, "long-interval"),
                          "long-interval must be longer than interval");
    } else if (dirty->long_rate_bps > dirty->rate_bps || longer.distinct < shorter.distinct) {
        diagnostics_error(diagnostics, loader_place(dirty->source, "long-rate"),
                          "no steady workload shows both rates: in a longer interval the rate "
                          "cannot be higher, and rate x interval cannot be lower");
    }
    return whole_pages(
        (int64_t)working_set_fit(shorter, longer, (uint64_t)workload_largest_set(vm)));
}

/* Returns the size of the VM's working set in bytes: as given, fitted to `long-rate`, or else
 * assumed. Reports a size that contradicts the dirty rate or the VM's memory. */
static int64_t decide_set(const struct scenario_vm *vm, struct diagnostics *diagnostics)
{
    const struct scenario_dirty *dirty = &vm->guest.dirty;
    int64_t least = workload_least_set(dirty), largest = workload_largest_set(vm);
    int64_t set = least < largest / ASSUMED_SET_FACTOR ? least * ASSUMED_SET_FACTOR : largest;
    char amount[QUANTITY_TEXT_BYTES], interval[QUANTITY_TEXT_BYTES];
    if (given(dirty->working_set_bytes)) {
        set = whole_pages(dirty->working_set_bytes);
    } else if (given(dirty->long_rate_bps)) {
        set = fit_set(vm, diagnostics);
    }
    if (least > set || least > vm->memory_bytes) {
        diagnostics_error(diagnostics, loader_place(dirty->source, "rate"),
                          "the highest rate dirties %s of distinct pages in the interval of %s, "
                          "which is more than the %s of '%s'; was the interval shorter?",
                          quantity_print_rounded(QUANTITY_SIZE, least, amount),
                          quantity_print(QUANTITY_TIME, dirty->interval_ns, interval),
                          least > set ? "working set" : "memory", vm->name);
    } else if (given(dirty->working_set_bytes) && set > vm->memory_bytes) {
        diagnostics_error(diagnostics, loader_place(dirty->source, "working-set"),
                          "the working set is larger than the memory of '%s'", vm->name);
    }
    return set;
}

static void add_dirty_writer(struct scenario *scenario, struct scenario_vm *vm,
                             struct diagnostics *diagnostics)
{
    struct scenario_guest *guest = &vm->guest;
    struct scenario_dirty *dirty = &guest->dirty;
    phase_rules_apply(scenario, guest, &dirty->phases, diagnostics);
    if (!given(dirty->rate_bps) || !given(dirty->interval_ns) || !given(guest->content.zero_ppb) ||
        (given(dirty->long_rate_bps) && !given(dirty->long_interval_ns))) {
        return; /* The loader has reported the missing value. */
    }
    struct scenario_load *all =
        arena_alloc(&scenario->arena, (guest->writer_count + 1) * sizeof *all);
    for (uint32_t i = 0; i < guest->writer_count; i++) {
        all[i] = guest->writers[i];
    }
    all[guest->all_writer_count++] =
        workload_writer(&scenario->arena, vm, decide_set(vm, diagnostics), dirty->spread_bytes);
    guest->all_writers = all;
}

/* ---- a VM ------------------------------------------------------------------------------------ */

static void check_spread(const struct scenario_vm *vm, const struct scenario_load *load,
                         struct diagnostics *diagnostics)
{
    if (!given(load->spread_bytes) || !given(load->start_bytes)) {
        return;
    }
    if (load->spread_bytes < load->pages_bytes) {
        diagnostics_error(diagnostics, loader_place(load->source, "spread"),
                          "spread is smaller than the working set");
    } else if (load->start_bytes < 0 || load->start_bytes + load->spread_bytes > vm->memory_bytes) {
        diagnostics_error(diagnostics, loader_place(load->source, "spread"),
                          "this range ends beyond the memory of '%s'", vm->name);
    }
}

void workload_rules_apply(struct scenario *scenario, struct scenario_vm *vm,
                          struct diagnostics *diagnostics)
{
    struct scenario_guest *guest = &vm->guest;
    if (given(vm->dirty_page_bytes) && (vm->dirty_page_bytes & (vm->dirty_page_bytes - 1)) != 0) {
        diagnostics_error(diagnostics, loader_place(vm->source, "dirty-page-size"),
                          "dirty-page-size must be a power of two, such as 64KiB, 2MiB or 16MiB");
    }
    for (uint32_t i = 0; i < guest->writer_count; i++) {
        phase_rules_apply(scenario, guest, &guest->writers[i].phases, diagnostics);
    }
    for (uint32_t i = 0; i < guest->io_count; i++) {
        phase_rules_apply(scenario, guest, &guest->io[i].phases, diagnostics);
    }
    guest->all_writers = guest->writers;
    guest->all_writer_count = guest->writer_count;
    if (!given(vm->memory_bytes)) {
        return;
    }
    if (guest->dirty.source != NULL) {
        add_dirty_writer(scenario, vm, diagnostics);
    }
    for (uint32_t i = 0; i < guest->all_writer_count; i++) {
        check_spread(vm, &guest->all_writers[i], diagnostics);
    }
}
