/* report/migration/report_range.c - how much a migration's outcome depends on what the scenario
 * does not specify.
 *
 * The same dirty rate fits a small working set that is rewritten constantly and a large set that
 * is written once. The run assumes one size; this section estimates the outcomes for the other
 * sizes. */
#include "language/rules/policy_rules.h"
#include "language/rules/workload_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/working_set.h"
#include "language/yaml/yaml_tree.h"
#include "report/migration/precopy_estimate.h"
#include "report/report_private.h"
#include "report/sections.h"

#include "base/json_output.h"
#include "checks/judge/cluster/judge_postcopy.h"
#include "sim/basics.h"
#include <string.h>

#include <string.h>

struct span {
    sim_time least, most; /* SIM_NEVER and 0 while no case completes */
};

struct range {
    struct span time, downtime;
    bool may_never_end;
};

static const struct scenario_vm *vm_of(const struct run_result *result, uint32_t item)
{
    return &result->scenario->vms[result->scenario->timeline[item].action.migrate.vm];
}

static bool set_is_open(const struct scenario_vm *vm)
{
    return vm->guest.dirty.working_set_bytes == QUANTITY_ABSENT &&
           vm->guest.dirty.long_rate_bps == QUANTITY_ABSENT;
}

static bool spread_is_open(const struct scenario_vm *vm)
{
    return vm->dirty_page_bytes > RT_PAGE_BYTES && vm->guest.dirty.spread_bytes == QUANTITY_ABSENT;
}

static int64_t assumed_set(const struct scenario_vm *vm)
{
    return vm->guest.all_writers[vm->guest.writer_count].pages_bytes;
}

bool report_has_range(const struct run_result *result, uint32_t item)
{
    if (result->scenario->timeline[item].kind != SCENARIO_MIGRATE) {
        return false;
    }
    const struct scenario_vm *vm = vm_of(result, item);
    const struct judge_migration *m = judge_migration(result->judge, item);
    return vm->guest.dirty.source != NULL && (set_is_open(vm) || spread_is_open(vm)) &&
           m->round_count > 0 && m->pages_sent > m->zero_pages && m->network != SIM_NONE &&
           judge_postcopy(result->judge, item) == NULL;
}

/* ---- calculating ----------------------------------------------------------------------------- */

static void widen(struct span *span, sim_time value)
{
    span->least = min_i64(span->least, value);
    span->most = max_i64(span->most, value);
}

/* Returns the rate at which the migration sent pages, or the link's capacity if the policy
 * limited the rate. */
static uint64_t page_bps(const struct run_result *result, uint32_t item)
{
    const struct judge_migration *m = judge_migration(result->judge, item);
    sim_time took = 0;
    for (uint32_t i = 0; i < m->round_count; i++) {
        took += m->rounds[i].took;
    }
    uint64_t bps = report_bps((m->pages_sent - m->zero_pages) * RT_PAGE_BYTES, took);
    bool paced = report_percent(bps, m->rate_least_bps) >= 90;
    return paced || bps == 0 ? report_move_capacity_bps(result, item) : bps;
}

/* Estimates the migration for this working set and spread, and widens `range` to include the
 * result. */
static void try_guest(const struct run_result *result, uint32_t item, int64_t set_bytes,
                      int64_t spread_bytes, struct range *range)
{
    const struct scenario_migrate *migrate = &result->scenario->timeline[item].action.migrate;
    const struct scenario_vm *vm = vm_of(result, item);
    const struct judge_migration *m = judge_migration(result->judge, item);
    const struct scenario_migration_rules *node = &result->scenario->nodes[m->from_node].migration;

    struct arena arena;
    arena_init(&arena);
    size_t bytes = vm->guest.all_writer_count * sizeof(struct scenario_load);
    struct scenario_load *writers =
        memcpy(arena_alloc(&arena, bytes), vm->guest.all_writers, bytes);
    writers[vm->guest.writer_count] = workload_writer(&arena, vm, set_bytes, spread_bytes);

    struct precopy_estimate estimate =
        precopy_estimate(&(struct precopy_case){.vm = vm,
                                                .writers = writers,
                                                .policy = policy_rules_policy(&migrate->policy),
                                                .bps = page_bps(result, item),
                                                .starts = m->step_at[JUDGE_PRE_COPY]});
    arena_close(&arena);

    sim_time took = m->step_at[JUDGE_PRE_COPY] - m->started + estimate.took_ns;
    if (!estimate.completes ||
        (migrate->time_limit_ns > 0 && took - estimate.downtime_ns > migrate->time_limit_ns)) {
        range->may_never_end = true;
        return;
    }

    sim_time fixed =
        report_after_last_page(m) > 0 ? report_after_last_page(m) : node->switch_over_ns;
    widen(&range->time, took + fixed + node->clean_up_ns);
    widen(&range->downtime, estimate.downtime_ns + fixed);
}

/* Estimates the least and greatest duration and downtime of a migration, over the working sets and
 * spreads that the scenario leaves open. `time.least` is SIM_NEVER if neither an estimate nor the
 * run itself completes. */
static struct range range_of(const struct run_result *result, uint32_t item)
{
    const struct scenario_vm *vm = vm_of(result, item);
    const struct judge_migration *m = judge_migration(result->judge, item);
    struct range range = {.time.least = SIM_NEVER, .downtime.least = SIM_NEVER};
    int64_t least = set_is_open(vm) ? workload_least_set(&vm->guest.dirty) : assumed_set(vm);
    int64_t largest = set_is_open(vm) ? workload_largest_set(vm) : least;
    /* The outcome changes fastest just above the least set. */
    for (int64_t more = 0, set = 0; set < largest; more = 2 * more + least / 8) {
        set = least + more < largest ? least + more : largest;
        try_guest(result, item, set, vm->guest.dirty.spread_bytes, &range);
        if (spread_is_open(vm)) {
            try_guest(result, item, set, vm->memory_bytes, &range);
        }
    }
    if (m->completed && m->running_known) {
        widen(&range.time, m->ended_at - m->started);
        widen(&range.downtime, m->resumed_at - m->paused_at);
    }
    return range;
}

/* ---- showing --------------------------------------------------------------------------------- */

/* Returns whether a span is narrower than the error of the estimate. */
static bool is_narrow(struct span span)
{
    return span.most - span.least <= span.most / 20 + 10 * SIM_MS;
}

static void add_range(const struct run_result *result, uint32_t item, struct report_text *text)
{
    const struct scenario_vm *vm = vm_of(result, item);
    struct range range = range_of(result, item);
    char least[REPORT_FIGURE_BYTES], most[REPORT_FIGURE_BYTES];

    report_add(text, "Estimated range: the migration of %s ", vm->label.shown);
    if (range.time.least == SIM_NEVER) {
        report_add(text, "never completes, whichever pages are rewritten.");
        return;
    }
    if (!range.may_never_end && is_narrow(range.time) && is_narrow(range.downtime)) {
        report_add(text, "goes about the same, whichever pages are rewritten.");
        return;
    }

    const char *longest = range.may_never_end ? "never" : report_time(range.time.most, most);
    if (strcmp(report_time(range.time.least, least), longest) == 0) {
        report_add(text, "takes %s, whichever pages are rewritten. ", least);
    } else {
        report_add(text, "takes between %s and %s, depending on which pages are rewritten. ", least,
                   longest);
    }
    report_add(text, "%s downtime is between %s and %s.",
               range.may_never_end ? "If it completes, its" : "Its",
               report_time(range.downtime.least, least), report_time(range.downtime.most, most));

    if (set_is_open(vm)) {
        report_add(text,
                   " This run assumed a working set of %s; to settle it, give dirty.working-set or "
                   "dirty.long-rate.",
                   report_size((uint64_t)assumed_set(vm), least));
    }
    if (spread_is_open(vm)) {
        report_add(text, " This run assumed that the rewritten pages are adjacent; to settle it, "
                         "give dirty.spread.");
    }
}

/* Returns whether the VM's zero pages are at the start of memory only because the scenario does
 * not say where they are. */
static bool zero_place_is_open(const struct scenario_vm *vm)
{
    const struct scenario_content *content = &vm->guest.content;
    return vm->guest.machine == SCENARIO_MODEL && vm->dynamic.source == NULL &&
           content->zero_ppb > 0 && yaml_tree_get(content->source, "zero-at") == NULL;
}

/* Appends the range of the downtime if the policy paused the VM during the first pass. The
 * unsent memory then holds only data, while a real guest may have as many zero pages there as
 * elsewhere. */
static void add_zero_range(const struct run_result *result, uint32_t item, struct report_text *text)
{
    const struct judge_migration *m = judge_migration(result->judge, item);
    if (!m->completed || !m->running_known || m->round_count != 2 ||
        !zero_place_is_open(vm_of(result, item))) {
        return;
    }
    const struct judge_round *last = &m->rounds[1];
    uint64_t ram = (uint64_t)vm_of(result, item)->memory_bytes / RT_PAGE_BYTES;
    if (m->rounds[0].pages >= ram || last->pages == 0 || last->zero_pages > 0 ||
        m->skipped_pages > 0) {
        return;
    }
    uint64_t may_be_zero = working_set_scale(ram - m->rounds[0].pages, m->zero_pages, ram);
    sim_time saved = (sim_time)working_set_scale((uint64_t)last->took, may_be_zero, last->pages);
    sim_time downtime = m->resumed_at - m->paused_at;
    char least[REPORT_FIGURE_BYTES], most[REPORT_FIGURE_BYTES];
    if (saved > downtime / 4 && saved < downtime) {
        report_add(
            text,
            "Estimated range: the downtime of %s is between %s and %s, depending on where its zero "
            "pages lie. This run assumed the worst case, that none is at the end of memory; to "
            "settle it, give content.zero-at.",
            vm_of(result, item)->label.shown, report_time(downtime - saved, least),
            report_time(downtime, most));
    }
}

/* Returns how many of the bytes that a writer rewrites were zero at the start. */
static uint64_t zero_bytes_of(const struct scenario_vm *vm, const struct scenario_load *writer)
{
    uint64_t pages = (uint64_t)vm->memory_bytes / RT_PAGE_BYTES;
    uint64_t zero = RT_PAGE_BYTES * working_set_scale(pages, (uint64_t)vm->guest.content.zero_ppb,
                                                      QUANTITY_WHOLE_PPB);
    uint64_t first =
        vm->guest.content.zero_at == CONTENT_ZERO_AT_END ? (uint64_t)vm->memory_bytes - zero : 0;
    uint64_t start = (uint64_t)writer->start_bytes, bytes = (uint64_t)writer->pages_bytes;
    if (start < first || start >= first + zero ||
        (writer->touch_per_hour == 0 && writer->phases.count == 0)) {
        return 0;
    }
    uint64_t span = writer->spread_bytes > 0 ? (uint64_t)writer->spread_bytes : bytes;
    return start + span <= first + zero ? bytes
                                        : working_set_scale(bytes, first + zero - start, span);
}

/* Appends a warning if a writer of the migrated VM turns zero pages into data, which the migration
 * then has to send. */
static void add_writer_among_zeroes(const struct run_result *result, uint32_t item,
                                    struct report_text *text)
{
    const struct scenario_vm *vm = vm_of(result, item);
    if (vm->guest.machine != SCENARIO_MODEL || vm->dynamic.source != NULL ||
        vm->guest.content.zero_at == CONTENT_ZERO_SCATTERED) {
        return;
    }
    uint64_t most = 0;
    for (uint32_t i = 0; i < vm->guest.writer_count; i++) {
        uint64_t bytes = zero_bytes_of(vm, &vm->guest.writers[i]);
        most = max_u64(most, bytes);
    }
    char size[REPORT_FIGURE_BYTES];
    if (most > 0) {
        report_add(text,
                   "A writer of %s starts among its zero pages and turns up to %s of them into "
                   "data, which the migration then sends. If it rewrites memory that is in use, "
                   "move it with its start, or the zero pages with content.zero-at.",
                   vm->label.shown, report_size(most, size));
    }
}

/* Returns whether the item is the first live migration of its VM that sent anything. */
static bool is_first_move(const struct run_result *result, uint32_t item)
{
    const struct scenario_item *items = result->scenario->timeline;
    if (items[item].kind != SCENARIO_MIGRATE ||
        judge_migration(result->judge, item)->round_count == 0) {
        return false;
    }
    for (uint32_t i = 0; i <= item; i++) {
        if (items[i].kind == SCENARIO_MIGRATE && vm_of(result, i) == vm_of(result, item) &&
            judge_migration(result->judge, i)->round_count > 0) {
            return i == item;
        }
    }
    return false;
}

static void show(struct report_page *page)
{
    bool few = report_migration_count(page->result) <= REPORT_TOLD_MIGRATIONS;
    uint32_t count = 0;
    for (uint32_t i = 0; i < page->result->scenario->item_count; i++) {
        struct report_text text = {0};
        if (report_has_range(page->result, i) && count++ < REPORT_TOLD_MIGRATIONS) {
            add_range(page->result, i, &text);
        } else if (few) {
            add_zero_range(page->result, i, &text);
        }
        page->paragraph(page, &text);
        if (few && is_first_move(page->result, i)) {
            text = (struct report_text){0};
            add_writer_among_zeroes(page->result, i, &text);
            page->paragraph(page, &text);
        }
    }
    if (count > REPORT_TOLD_MIGRATIONS) {
        struct report_text text = {0};
        report_add(&text, "The JSON report has the ranges of all %u such migrations.", count);
        page->paragraph(page, &text);
    }
}

static void add_json(json_t *document, const struct run_result *result)
{
    json_t *ranges = json_array();
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        if (!report_has_range(result, i)) {
            continue;
        }
        struct range range = range_of(result, i);
        json_t *object = json_pack("{s:o, s:b}", "migration",
                                   json_output_text(result->scenario->timeline[i].name),
                                   "may_never_end", range.may_never_end);
        if (range.time.least != SIM_NEVER) {
            json_object_set_new(object, "least_time_ns", json_integer(range.time.least));
            json_object_set_new(object, "most_time_ns", json_integer(range.time.most));
            json_object_set_new(object, "least_downtime_ns", json_integer(range.downtime.least));
            json_object_set_new(object, "most_downtime_ns", json_integer(range.downtime.most));
        }
        json_array_append_new(ranges, object);
    }
    if (json_array_size(ranges) > 0) {
        json_object_set(document, "ranges", ranges);
    }
    json_decref(ranges);
}

static const struct report_field range_fields[] = {
    {"migration", FIELD_TEXT, "its name", NULL, false},
    {"may_never_end", FIELD_FLAG, "it does not complete with some working sets", NULL, false},
    {"least_time_ns", FIELD_INTEGER, "the shortest total time of the cases that complete", NULL,
     true},
    {"most_time_ns", FIELD_INTEGER, "the longest", NULL, true},
    {"least_downtime_ns", FIELD_INTEGER, "their shortest downtime", NULL, true},
    {"most_downtime_ns", FIELD_INTEGER, "the longest", NULL, true},
    {0},
};

static const struct report_field fields[] = {
    {"ranges", FIELD_OBJECTS, "estimates for migrations whose working set the scenario leaves open",
     range_fields, true},
    {0},
};

static bool concerns(const struct run_result *result)
{
    return report_migration_count(result) <= REPORT_TOLD_MIGRATIONS;
}

const struct report_section report_section_range = {.title = "Range of outcomes",
                                                    .show = show,
                                                    .concerns = concerns,
                                                    .json = add_json,
                                                    .fields = fields};
