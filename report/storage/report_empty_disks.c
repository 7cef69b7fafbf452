/* report/storage/report_empty_disks.c - warns of copies that were quick only because the disks held
 * nothing. */
#include "base/json_output.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_snapshots.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "report/caveats/empty_work.h"
#include "report/sections.h"

#include <string.h>

#define NAMED_MAX 3u

/* A callback for each piece of work on empty disks. It gets the kind of work, such as "first
 * copy", and the VM or volume. */
struct visitor {
    void (*visit)(void *context, const char *work, const char *name, const char *shown);
    void *context;
};

static bool brings_data(const struct scenario *scenario, const struct scenario_vm *vm,
                        const struct scenario_vm_disk *disk)
{
    return disk->used_bytes > 0 || vm->from.source != NULL ||
           (disk == vm->disks && vm->guest.boot.kind == SCENARIO_BOOT_DISK) ||
           scenario_place_of(scenario, disk).has_image;
}

static bool has_only_empty_disks(const struct scenario *scenario, const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (brings_data(scenario, vm, &vm->disks[i])) {
            return false;
        }
    }
    return vm->disk_count > 0;
}

/* Calls the visitor if the VM has disks and all of them began empty. `work` names the operation
 * that copied them. */
static void visit_vm(const struct scenario *scenario, const struct visitor *visitor,
                     const char *work, uint32_t index)
{
    const struct scenario_vm *vm = &scenario->vms[index];
    if (has_only_empty_disks(scenario, vm)) {
        visitor->visit(visitor->context, work, vm->name, vm->label.shown);
    }
}

/* Returns whether the VM's disks were moved before this instant, and not after it. */
static bool was_moved_before(const struct run_result *result, uint32_t vm, sim_time at)
{
    bool was_moved = false;
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        if (judge_storage_move(result->judge, i)->known &&
            item_target_vm(&result->scenario->timeline[i]) == vm) {
            if (judge_item(result->judge, i)->ended_at > at) {
                return false;
            }
            was_moved = true;
        }
    }
    return was_moved;
}

/* Returns whether no disk with data lay on the volume at this instant. */
static bool is_empty_volume(const struct run_result *result, const struct scenario_volume *volume,
                            sim_time at)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t index = 0; index < scenario_site_vm_count(scenario); index++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, index);
        const bool was_moved = index < scenario->vm_count && was_moved_before(result, index, at);
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            const struct scenario_vm_disk *disk =
                was_moved ? judge_disk_location(result->judge, index, i) : &vm->disks[i];
            if (scenario_place_of(scenario, disk).name == volume->name &&
                brings_data(scenario, vm, &vm->disks[i])) {
                return false;
            }
        }
    }
    return volume->image == NULL;
}

bool empty_work_has_no_data(const struct run_result *result, struct scenario_part part)
{
    const struct scenario *scenario = result->scenario;
    if (scenario_is_place(part)) {
        const struct scenario_volume volume = scenario_file_system(scenario, part);
        return is_empty_volume(result, &volume, 0);
    }
    if (part.kind != SCENARIO_ACTION) {
        return part.kind == SCENARIO_VM &&
               has_only_empty_disks(scenario, &scenario->vms[part.index]);
    }

    const struct scenario_item *item = &scenario->timeline[part.index];
    if (item->kind == SCENARIO_BACKUP) {
        const struct scenario_volume volume =
            scenario_file_system(scenario, item_part(item, "volume"));
        return is_empty_volume(result, &volume, judge_action_start(result->judge, part.index));
    }
    const uint32_t vm = item_target_vm(item);
    return vm != SIM_NONE && has_only_empty_disks(scenario, &scenario->vms[vm]);
}

/* Calls the visitor if the timeline item moved disks, or backed up a volume, that began empty. */
static void visit_item(const struct run_result *result, const struct visitor *visitor,
                       uint32_t index)
{
    const struct scenario *scenario = result->scenario;
    const struct scenario_item *item = &scenario->timeline[index];
    if (judge_storage_move(result->judge, index)->held_ns > 0) {
        visit_vm(scenario, visitor, "storage move", item_index(item, "vm"));
    } else if (item->kind == SCENARIO_BACKUP &&
               judge_action_start(result->judge, index) != SIM_NEVER) {
        const struct scenario_volume volume =
            scenario_file_system(scenario, item_part(item, "volume"));
        if (is_empty_volume(result, &volume, judge_action_start(result->judge, index))) {
            visitor->visit(visitor->context, "backup", volume.name, volume.label.shown);
        }
    }
}

/* Calls the visitor for each first copy, resynchronisation, merge, export, storage move and backup
 * that ran on disks that began empty. */
static void visit_all(const struct run_result *result, const struct visitor *visitor)
{
    for (uint32_t vm = 0; vm < result->scenario->vm_count; vm++) {
        const struct judge_replica *replica = judge_replica(result->judge, vm);
        const struct judge_snapshots *snapshots = judge_snapshots(result->judge, vm);
        const struct {
            const char *work;
            bool ran;
        } rows[] = {
            {"first copy", replica != NULL && replica->legs[0].first_copy > 0},
            {"resynchronisation", replica != NULL && replica->legs[0].resync > 0},
            {"merge", snapshots != NULL && snapshots->merge_ns > 0},
            {"export", snapshots != NULL && snapshots->exported_bytes > 0},
        };
        for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
            if (rows[i].ran) {
                visit_vm(result->scenario, visitor, rows[i].work, vm);
            }
        }
    }
    for (uint32_t item = 0; item < result->scenario->item_count; item++) {
        visit_item(result, visitor, item);
    }
}

/* ---- text ---- */

struct list {
    struct {
        const char *work, *shown;
    } named[NAMED_MAX];
    uint32_t count;
};

static void add_to_list(void *context, const char *work, const char *name, const char *shown)
{
    struct list *list = context;
    (void)name;
    for (uint32_t i = 0; i < list->count && i < NAMED_MAX; i++) {
        if (list->named[i].shown == shown && strcmp(list->named[i].work, work) == 0) {
            return;
        }
    }
    if (list->count < NAMED_MAX) {
        list->named[list->count].work = work;
        list->named[list->count].shown = shown;
    }
    list->count++;
}

static void show(struct report_page *page)
{
    struct list list = {0};
    struct report_text text = {0};
    visit_all(page->result, &(struct visitor){add_to_list, &list});
    for (uint32_t i = 0; i < list.count && i < NAMED_MAX; i++) {
        const char *before = i == 0 ? "The" : i + 1 < list.count ? ", the" : " and the";
        report_add(&text, "%s %s of %s", before, list.named[i].work, list.named[i].shown);
    }
    if (list.count > NAMED_MAX) {
        report_add(&text, " and %u more", list.count - NAMED_MAX);
    }
    if (list.count > 0) {
        report_add(&text, " ran on disks that began empty. For true times, give them `used` data.");
    }
    page->paragraph(page, &text);
}

/* ---- JSON ---- */

static const struct report_field work_fields[] = {
    {"work", FIELD_TEXT, "first copy, resynchronisation, merge, export, storage move or backup.",
     NULL, false},
    {"of", FIELD_TEXT, "The VM or shared volume.", NULL, false},
    {0},
};

static const struct report_field fields[] = {
    {"on_empty_disks", FIELD_OBJECTS,
     "Work on disks without `used` data, whose time is too short for real ones.", work_fields,
     true},
    {0},
};

static void add_to_array(void *context, const char *work, const char *name, const char *shown)
{
    (void)shown;
    json_array_append_new(context, json_pack("{s:s, s:s}", "work", work, "of", name));
}

/* Adds "on_empty_disks", the list of copy operations on disks that began empty, if there were
 * any. */
static void json(json_t *document, const struct run_result *result)
{
    json_t *array = json_array();
    visit_all(result, &(struct visitor){add_to_array, array});
    if (json_array_size(array) > 0) {
        json_object_set(document, "on_empty_disks", array);
    }
    json_decref(array);
}

const struct report_section report_section_empty_disks = {
    .title = "Empty disks",
    .show = show,
    .json = json,
    .fields = fields,
};
