/* report/storage/report_recovery.c - a recovery plan in the report: its groups, and what it left out. */
#include "report/storage/report_recovery.h"

#include "base/json_output.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_recovery.h"
#include "checks/judge/storage/judge_replica.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/item.h"
#include "language/timeline/recovery_plan.h"
#include "language/vms/scenario_vms.h"
#include "report/sections.h"
#include "report/summary/name_list.h"
#include "sim/basics.h"

#include <jansson.h>

#define NAMES_TOLD 8U /* A longer list of VMs ends with the number of the others. */

/* A plan that has begun. */
struct told_plan {
    const struct run_result *result;
    const struct scenario *scenario;
    uint32_t item;
    const struct recovery_plan *plan;
    const struct recovery *facts;
};

static struct told_plan plan_at(const struct run_result *result, uint32_t item)
{
    return (struct told_plan){result, result->scenario, item,
                              recovery_plan_of(result->scenario, item),
                              judge_recovery(result->judge, item)};
}

static const char *name_of(const struct told_plan *t, uint32_t vm)
{
    return t->scenario->vms[vm].label.shown;
}

static bool is_missing(const struct recovered_vm *vm)
{
    return vm->outcome != RECOVERY_BACK && vm->outcome != RECOVERY_NOT_NEEDED;
}

static const struct recovered_vm *find_vm(const struct told_plan *t, uint32_t vm)
{
    for (uint32_t i = 0; i < t->facts->vm_count; i++) {
        if (t->facts->vms[i].vm == vm) {
            return &t->facts->vms[i];
        }
    }
    return NULL;
}

/* ---- what the plan leaves out ---- */

typedef bool vm_filter(const struct told_plan *t, uint32_t vm);

static bool is_omitted(const struct told_plan *t, uint32_t vm)
{
    return recovery_has_replica(t->scenario, vm) && t->scenario->vms[vm].running &&
           find_vm(t, vm) == NULL;
}

static bool lacks_replica(const struct told_plan *t, uint32_t vm)
{
    return !recovery_has_replica(t->scenario, vm) && t->scenario->vms[vm].running;
}

static bool is_left_alone(const struct told_plan *t, uint32_t vm)
{
    return find_vm(t, vm) != NULL && find_vm(t, vm)->outcome == RECOVERY_NOT_NEEDED;
}

static bool had_no_turn(const struct told_plan *t, uint32_t vm)
{
    return find_vm(t, vm) != NULL && find_vm(t, vm)->outcome == RECOVERY_NOT_BEGUN;
}

static bool was_turned_off(const struct told_plan *t, uint32_t vm)
{
    const struct recovered_vm *own = find_vm(t, vm);
    if (own == NULL || t->plan->how != RECOVERY_UNPLANNED) {
        return false;
    }
    const struct judge_item *stop =
        judge_item(t->result->judge, own->step - RECOVERY_STEP_FAIL_OVER + RECOVERY_STEP_STOP);
    return stop->ended_at != SIM_NEVER && stop->outcome == OUTCOME_SUCCEEDED;
}

static uint32_t count_vms(const struct told_plan *t, vm_filter *filter)
{
    uint32_t count = 0;
    for (uint32_t vm = 0; vm < t->scenario->vm_count; vm++) {
        count += filter(t, vm);
    }
    return count;
}

/* Returns a VM of the plan that `own` needs, and that was not back when `own` was. Returns NULL if
 * there is none. */
static const struct recovered_vm *overtaken_need(const struct told_plan *t,
                                                 const struct recovered_vm *own)
{
    const struct scenario_parts *needs = &t->scenario->vms[own->vm].failover.start_after;
    for (uint32_t i = 0; i < needs->count && own->outcome == RECOVERY_BACK; i++) {
        const struct recovered_vm *needed = find_vm(t, needs->items[i].index);
        if (needed != NULL && (is_missing(needed) ||
                               (needed->outcome == RECOVERY_BACK && needed->ended > own->ended))) {
            return needed;
        }
    }
    return NULL;
}

/* ---- the sentence ---- */

/* Appends the first VM that did not start, and why. */
static void add_first_failure(struct report_text *text, const struct told_plan *t)
{
    for (const struct recovered_vm *vm = t->facts->vms; vm < t->facts->vms + t->facts->vm_count;
         vm++) {
        if (vm->outcome == RECOVERY_FAILED || vm->outcome == RECOVERY_TIMED_OUT) {
            report_add(text, "; %s did not start: ", name_of(t, vm->vm));
            report_add_reason(text, vm->why);
            return;
        }
    }
}

void report_tell_recovery(const struct teller *teller, uint32_t item)
{
    const struct told_plan t = plan_at(teller->result, item);
    const struct scenario_item *own = &t.scenario->timeline[item];
    const uint32_t back = t.facts->counts[RECOVERY_BACK];
    const uint32_t needed = t.facts->vm_count - t.facts->counts[RECOVERY_NOT_NEEDED];
    const struct recovered_vm *worst = judge_recovery_worst_loss(teller->judge, t.facts);
    const bool is_test = t.plan->how == RECOVERY_TEST;
    struct sentence_traits traits = {is_test ? HARM_NONE : HARM_INTERRUPTION, INT64_MAX, NULL,
                                     NULL};
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];

    item_add_subject(&text, t.scenario, own);
    if (needed == 0) {
        report_add(&text, " was refused: no VM needed it");
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_MISSED_MOVE});
        return;
    }
    if (back < needed) {
        const bool has_ended = judge_item(teller->judge, item)->ended_at != SIM_NEVER;
        report_add(&text, " %s %u of its %s%s", has_ended ? "started" : "had started", back,
                   report_plural(needed, "VM", "VMs", figure),
                   has_ended ? "" : " when the run ended");
        traits.harm = is_test ? HARM_MISSED_MOVE : HARM_STILL_DOWN;
    } else {
        report_add(&text, is_test ? " had copies of %s running" : " had %s back",
                   report_plural(back, "VM", "VMs", figure));
        report_add(&text, " after %s", report_time(t.facts->back_at - t.facts->down_since, figure));
    }

    if (worst != NULL && judge_failover_lost_writes(judge_recovered_by(teller->judge, worst))) {
        report_add(&text, ", and %s up to %s of writes (%s)", is_test ? "would have lost" : "lost",
                   report_time(judge_recovered_loss(teller->judge, worst), figure),
                   name_of(&t, worst->vm));
        if (!is_test) {
            traits.harm = HARM_LOST_DATA;
        }
    } else if (back == needed && !is_test) {
        report_add(&text, ", and lost no writes");
    }
    report_end_gist(&text);
    add_first_failure(&text, &t);
    teller_say_as(teller, &text, traits);
    struct sentence *said = sentences_last(teller->sentences);
    said->is_recorded = said->is_sum = !is_test;
    teller_explain_by_gist(teller, own->name, "@(downtime|lost|recovered)");
}

/* ---- the section ---- */

static void add_group_row(struct report_table *table, const struct told_plan *t, uint32_t index)
{
    const struct recovered_group *group = &t->facts->groups[index];
    const char *title = t->plan->groups[index].title;
    const uint32_t needed = t->plan->groups[index].vms.count - group->counts[RECOVERY_NOT_NEEDED];
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%u%s%s", index + 1, title != NULL ? " " : "", title != NULL ? title : "");
    report_cell(table, "%u of %u", group->counts[RECOVERY_BACK], needed);
    report_cell(table, "%s",
                group->began != SIM_NEVER ? report_when(t->result, group->began, figure) : "-");
    report_cell(table, "%s",
                group->ended != SIM_NEVER ? report_when(t->result, group->ended, figure) : "-");
    report_cell(table, "%s", group->ended != SIM_NEVER ? name_of(t, group->slowest) : "-");
    report_row(table, NULL);
}

static void show_groups(struct report_page *page, const struct told_plan *t)
{
    static const char *const headings[] = {"group", "started", "began", "ended", "slowest"};
    struct report_table *table = report_table_new("lrrrl");
    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);

    for (uint32_t i = 0; i < t->facts->group_count && i < page->rows_max; i++) {
        add_group_row(table, t, i);
    }
    if (t->facts->group_count > page->rows_max) {
        report_cell(table, "... %u more", t->facts->group_count - page->rows_max);
        report_row(table, NULL);
    }
    page->table(page, table);
}

/* Shows a sentence that names the VMs which pass the filter, if any do. */
static void show_vms(struct report_page *page, const struct told_plan *t, vm_filter *filter,
                     const char *before, const char *after)
{
    const uint32_t count = count_vms(t, filter);
    const uint32_t named = count > NAMES_TOLD ? NAMES_TOLD - 1 : count;
    struct report_text text = {0};
    if (count == 0) {
        return;
    }

    report_add(&text, "%s", before);
    for (uint32_t vm = 0, told = 0; told < named; vm++) {
        if (filter(t, vm)) {
            report_add(&text, "%s%s", name_list_separator(told++, min_u32(count, NAMES_TOLD)),
                       name_of(t, vm));
        }
    }
    if (named < count) {
        report_add(&text, " and %u more", count - named);
    }
    report_add(&text, "%s", after);
    page->paragraph(page, &text);
}

/* Appends what went wrong with a VM of the plan, or nothing. */
static void add_troubles(struct report_text *text, const struct told_plan *t,
                         const struct recovered_vm *vm)
{
    const struct scenario_vm *own = &t->scenario->vms[vm->vm];
    const struct recovered_vm *needed = overtaken_need(t, vm);
    if (vm->outcome == RECOVERY_FAILED || vm->outcome == RECOVERY_TIMED_OUT) {
        report_add(text, "%s did not start: ", own->label.shown);
        report_add_reason(text, vm->why);
        report_add(text, ".");
    } else if (needed != NULL) {
        report_add(text, "%s ran %s %s, which it needs.", own->label.shown,
                   is_missing(needed) ? "without" : "before", name_of(t, needed->vm));
    }
    for (uint32_t i = 0; i < own->disk_count && vm->outcome == RECOVERY_BACK; i++) {
        if (!own->disks[i].replicate) {
            report_add(text, "%sDisk %u of %s has no replica, and did not come along.",
                       text->length > 0 ? " " : "", i + 1, own->label.shown);
        }
    }
}

static void show_troubles(struct report_page *page, const struct told_plan *t)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < t->facts->vm_count; i++) {
        struct report_text text = {0};
        add_troubles(&text, t, &t->facts->vms[i]);
        if (text.length > 0 && count++ < page->rows_max) {
            page->paragraph(page, &text);
        }
    }
    if (count > page->rows_max) {
        struct report_text text = {0};
        report_add(&text, "Of %u more VMs, --verbose tells the like.", count - page->rows_max);
        page->paragraph(page, &text);
    }
}

/* Names each group that began while the one before was still booting, as `wait: fixed` allows. */
static void show_overlaps(struct report_page *page, const struct told_plan *t)
{
    for (uint32_t i = 1; i < t->facts->group_count && i < page->rows_max; i++) {
        const struct recovered_group *earlier = &t->facts->groups[i - 1];
        const sim_time began = t->facts->groups[i].began;
        struct report_text text = {0};
        char figure[REPORT_FIGURE_BYTES];
        if (earlier->ended != SIM_NEVER && began < earlier->ended) {
            report_add(&text, "Group %u began %s too early: %s of group %u was still booting.",
                       i + 1, report_time(earlier->ended - began, figure),
                       name_of(t, earlier->slowest), i);
            page->paragraph(page, &text);
        }
    }
}

static void show_plan(struct report_page *page, const struct told_plan *t)
{
    const uint32_t unprotected = count_vms(t, lacks_replica);
    show_groups(page, t);
    show_troubles(page, t);
    show_overlaps(page, t);
    show_vms(page, t, had_no_turn, "The plan did not get to ", ".");
    show_vms(page, t, was_turned_off, "It first turned off ", " at the first site.");
    show_vms(page, t, is_left_alone, "It did not have to recover ", ".");
    show_vms(page, t, is_omitted, "The plan omits the replicas of ", ".");
    if (unprotected > 0) {
        struct report_text text = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add(&text, "%s no replica.",
                   report_plural(unprotected, "VM has", "VMs have", figure));
        page->paragraph(page, &text);
    }
}

static void show(struct report_page *page)
{
    const struct judge_items items = judge_items_of(page->result->judge, SCENARIO_RECOVER);
    for (uint32_t i = 0; i < items.count; i++) {
        const struct told_plan t = plan_at(page->result, items.items[i]);
        if (t.facts == NULL) {
            continue;
        }
        if (items.count > 1) {
            struct report_text text = {0};
            report_add(&text, "The plan '%s':", t.scenario->timeline[t.item].name);
            page->paragraph(page, &text);
        }
        show_plan(page, &t);
    }
}

/* ---- JSON ---- */

static const struct report_field vm_fields[] = {
    {"vm", FIELD_TEXT, .meaning = "Its name."},
    {"outcome", FIELD_TEXT,
     .meaning = "`back`, `failed`, `timed-out`, `starting`, `not-begun` or `not-needed`."},
    {"host", FIELD_TEXT, "Where it is back.", NULL, true},
    {"back_ns", FIELD_INTEGER, "When it was back.", NULL, true},
    {"lost_ns", FIELD_INTEGER, "The span of time whose writes it lost.", NULL, true},
    {"why", FIELD_TEXT, "Why it did not start.", NULL, true},
    {"disks_left", FIELD_INTEGER, .meaning = "The number of its disks that have no replica."},
    {0},
};

static const struct report_field group_fields[] = {
    {"title", FIELD_TEXT_OR_NULL, .meaning = "Its `title`."},
    {"began_ns", FIELD_INTEGER, "When it began.", NULL, true},
    {"ended_ns", FIELD_INTEGER, "When each of its VMs was back, or had failed.", NULL, true},
    {"slowest", FIELD_TEXT, "The VM that ended last.", NULL, true},
    {"vms", FIELD_OBJECTS, "Its VMs.", vm_fields, false},
    {0},
};

static const struct report_field plan_fields[] = {
    {"name", FIELD_TEXT, .meaning = "The name of its item. The metrics have its totals."},
    {"groups", FIELD_OBJECTS, "Its groups, in their order.", group_fields, false},
    {"omitted", FIELD_TEXTS,
     .meaning = "The running VMs that have a replica, but are in no group."},
    {"without_replica", FIELD_TEXTS, .meaning = "The running VMs that have no replica."},
    {0},
};

static const struct report_field fields[] = {
    {"recoveries", FIELD_OBJECTS, "Each `recover` that has begun.", plan_fields, true},
    {0},
};

static void set_time(json_t *object, const char *key, sim_time ns)
{
    if (ns != SIM_NEVER) {
        json_object_set_new(object, key, json_integer(ns));
    }
}

static json_t *json_of_vm(const struct told_plan *t, const struct recovered_vm *vm)
{
    const struct scenario_vm *own = &t->scenario->vms[vm->vm];
    json_t *object =
        json_pack("{s:s, s:s}", "vm", own->name, "outcome", recovery_outcome_words[vm->outcome]);
    if (vm->outcome == RECOVERY_BACK) {
        json_object_set_new(object, "host", json_string(t->scenario->nodes[vm->node].name));
        set_time(object, "back_ns", vm->ended);
        set_time(object, "lost_ns", judge_recovered_loss(t->result->judge, vm));
    } else if (vm->why[0] != '\0') {
        json_object_set_new(object, "why", json_output_text(vm->why));
    }

    json_int_t left = 0;
    for (uint32_t i = 0; i < own->disk_count; i++) {
        left += !own->disks[i].replicate;
    }
    json_object_set_new(object, "disks_left", json_integer(left));
    return object;
}

static json_t *json_of_group(const struct told_plan *t, uint32_t index)
{
    const struct recovered_group *group = &t->facts->groups[index];
    const char *title = t->plan->groups[index].title;
    json_t *object = json_object(), *vms = json_array();
    json_object_set_new(object, "title", title != NULL ? json_output_text(title) : json_null());
    set_time(object, "began_ns", group->began);
    set_time(object, "ended_ns", group->ended);
    if (group->ended != SIM_NEVER) {
        json_object_set_new(object, "slowest", json_string(t->scenario->vms[group->slowest].name));
    }

    for (uint32_t i = 0; i < t->facts->vm_count; i++) {
        if (t->facts->vms[i].group == index) {
            json_array_append_new(vms, json_of_vm(t, &t->facts->vms[i]));
        }
    }
    json_object_set_new(object, "vms", vms);
    return object;
}

static json_t *json_of_names(const struct told_plan *t, vm_filter *filter)
{
    json_t *names = json_array();
    for (uint32_t vm = 0; vm < t->scenario->vm_count; vm++) {
        if (filter(t, vm)) {
            json_array_append_new(names, json_string(t->scenario->vms[vm].name));
        }
    }
    return names;
}

/* Adds "recoveries", if there are any. */
static void json(json_t *document, const struct run_result *result)
{
    const struct judge_items items = judge_items_of(result->judge, SCENARIO_RECOVER);
    json_t *plans = json_array();
    for (uint32_t i = 0; i < items.count; i++) {
        const struct told_plan t = plan_at(result, items.items[i]);
        if (t.facts == NULL) {
            continue;
        }
        json_t *groups = json_array();
        for (uint32_t group = 0; group < t.facts->group_count; group++) {
            json_array_append_new(groups, json_of_group(&t, group));
        }
        json_array_append_new(
            plans, json_pack("{s:s, s:o, s:o, s:o}", "name", t.scenario->timeline[t.item].name,
                             "groups", groups, "omitted", json_of_names(&t, is_omitted),
                             "without_replica", json_of_names(&t, lacks_replica)));
    }
    if (json_array_size(plans) > 0) {
        json_object_set(document, "recoveries", plans);
    }
    json_decref(plans);
}

const struct report_section report_section_recovery = {
    .title = "The recovery plan", .leads = true, .show = show, .json = json, .fields = fields};
