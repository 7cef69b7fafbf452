#include "checks/verdict/caveats/empty_work.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_layouts.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_tree.h"

static bool brings_data(const struct scenario *scenario, const struct scenario_vm *vm,
                        const struct scenario_vm_disk *disk)
{
    return disk->used_bytes > 0 || vm->from.source != NULL ||
           (disk == vm->disks && vm->guest.boot.kind == SCENARIO_BOOT_DISK) ||
           scenario_place_of(scenario, disk).has_image;
}

bool empty_work_lacks_used(const struct scenario *scenario, const struct scenario_vm *vm,
                           const struct scenario_vm_disk *disk)
{
    return vm->guest.machine == SCENARIO_MODEL && !disk->is_created && disk->parent == NULL &&
           !brings_data(scenario, vm, disk) && yaml_tree_get(disk->source, "used") == NULL;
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

/* Returns whether the VM's disks were moved before this instant, and not after it. */
static bool was_moved_before(const struct judge *judge, uint32_t vm, sim_time at)
{
    bool was_moved = false;
    for (uint32_t i = 0; i < judge_scenario(judge)->item_count; i++) {
        if (judge_storage_move(judge, i)->known &&
            item_target_vm(&judge_scenario(judge)->timeline[i]) == vm) {
            if (judge_item(judge, i)->ended_at > at) {
                return false;
            }
            was_moved = true;
        }
    }
    return was_moved;
}

/* Returns whether no disk with data lay on the volume at this instant. */
static bool is_empty_volume(const struct judge *judge, const struct scenario_volume *volume,
                            sim_time at)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t index = 0; index < scenario_site_vm_count(scenario); index++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, index);
        const bool was_moved = index < scenario->vm_count && was_moved_before(judge, index, at);
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            const struct scenario_vm_disk *disk =
                was_moved ? judge_disk_location(judge, index, i) : &vm->disks[i];
            if (scenario_place_of(scenario, disk).name == volume->name &&
                brings_data(scenario, vm, &vm->disks[i])) {
                return false;
            }
        }
    }
    return volume->image == NULL;
}

static bool have_only_empty_disks(const struct scenario *scenario, struct scenario_parts vms)
{
    for (uint32_t i = 0; i < vms.count; i++) {
        if (!has_only_empty_disks(scenario, &scenario->vms[vms.items[i].index])) {
            return false;
        }
    }
    return true;
}

bool empty_work_has_no_data(const struct judge *judge, struct scenario_part part)
{
    const struct scenario *scenario = judge_scenario(judge);
    if (scenario_is_place(part)) {
        const struct scenario_volume volume = scenario_file_system(scenario, part);
        return is_empty_volume(judge, &volume, 0);
    }
    if (part.kind != SCENARIO_ACTION) {
        return part.kind == SCENARIO_VM &&
               has_only_empty_disks(scenario, &scenario->vms[part.index]);
    }

    const struct scenario_item *item = &scenario->timeline[part.index];
    if (item->kind == SCENARIO_BACKUP && item_parts(item, "vms").count > 0) {
        return have_only_empty_disks(scenario, item_parts(item, "vms"));
    }
    if (item->kind == SCENARIO_BACKUP) {
        const struct scenario_volume volume =
            scenario_file_system(scenario, item_part(item, "volume"));
        return is_empty_volume(judge, &volume, judge_action_start(judge, part.index));
    }
    const uint32_t vm = item_target_vm(item);
    return vm != SIM_NONE && has_only_empty_disks(scenario, &scenario->vms[vm]);
}

static bool has_dynamic_disk(const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (scenario_as_grows(vm->disks[i].as)) {
            return true;
        }
    }
    return false;
}

uint64_t empty_work_reads(const struct judge *judge, uint32_t vm)
{
    return has_dynamic_disk(&judge_scenario(judge)->vms[vm]) ? judge_disks(judge, vm)->instant_reads
                                                             : 0;
}

bool empty_work_reads_nothing(const struct judge *judge, struct scenario_part vm)
{
    const struct judge_disks *disks = judge_disks(judge, vm.index);
    return 2 * empty_work_reads(judge, vm.index) > disks->done;
}
