/* language/storage/scenario_layout.c - looks up the locations of disks. */
#include "language/storage/scenario_layout.h"

#include "base/quantity.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/disk_files.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "rt/rt.h"

const struct scenario_vm_disk *scenario_next_location(const struct scenario_vm *vm,
                                                      uint32_t *cursor, uint32_t *number)
{
    const struct scenario_layout *layout = vm->layout;
    while (*cursor < (layout != NULL ? layout->location_count : vm->disk_count)) {
        uint32_t at = (*cursor)++;
        uint32_t part = layout != NULL ? layout->locations[at].part : at;
        if (number != NULL) {
            *number = part;
        }
        if (part < vm->disk_count) {
            return layout != NULL ? layout->locations[at].disk : &vm->disks[at];
        }
    }
    return NULL;
}

bool scenario_disk_moves(const struct scenario_vm *vm, uint32_t number)
{
    for (uint32_t cursor = vm->disk_count, of; scenario_next_location(vm, &cursor, &of) != NULL;) {
        if (of == number) {
            return true;
        }
    }
    return false;
}

bool scenario_folder_moves(const struct scenario_vm *vm)
{
    return vm->layout != NULL && vm->layout->locations[vm->disk_count].disk == &vm->folder;
}

/* The result is false for a clustered VM. A cluster chooses nodes by the VM's settings, so each
 * node has to reach every disk that the VM may have. */
bool scenario_disk_changes(const struct scenario_vm *vm, uint32_t number)
{
    return vm->layout != NULL && vm->cluster == SIM_NONE &&
           ((vm->layout->plugs && vm->disks[number].bus == SCENARIO_SCSI) ||
            scenario_disk_moves(vm, number));
}

uint32_t scenario_scsi_controllers(const struct scenario_vm *vm)
{
    uint32_t disks = 0;
    if (vm->scsi_controllers != QUANTITY_ABSENT) {
        return (uint32_t)vm->scsi_controllers;
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        disks += vm->disks[i].bus == SCENARIO_SCSI;
    }
    uint32_t needed = (disks + RT_SCSI_SLOTS - 1) / RT_SCSI_SLOTS;
    return needed < RT_SCSI_CONTROLLERS ? needed : RT_SCSI_CONTROLLERS;
}

/* ---- destinations ---- */

bool scenario_destination_takes(const struct scenario *scenario,
                                const struct scenario_destination *to, uint32_t part)
{
    const struct scenario_layout *layout = scenario->vms[to->vm].layout;
    return part + 1 < layout->part_count && (to->disk == SIM_NONE || to->disk == part) &&
           layout->locations[part].disk->as != SCENARIO_AS_WHOLE;
}

enum scenario_disk_as scenario_destination_as(const struct scenario *scenario,
                                              const struct scenario_destination *to, uint32_t part)
{
    const struct scenario_vm *vm = &scenario->vms[to->vm];
    enum scenario_disk_as as = to->converts ? to->as : vm->layout->locations[part].disk->as;
    bool is_file = scenario_place(scenario, scenario_find(scenario, to->place)).holds_files;
    if (part >= vm->disk_count) { /* a folder or journal takes only the space that it uses */
        return is_file ? SCENARIO_AS_VHD : SCENARIO_AS_PART;
    }
    if (is_file && as == SCENARIO_AS_PART) {
        return disk_file_shape(&vm->disks[part]).format == VHD_FORMAT_VHDX ? SCENARIO_AS_FIXED_VHDX
                                                                           : SCENARIO_AS_FIXED_VHD;
    }
    return as;
}

/* Returns whether `disk` is stored on the destination's place. */
static bool is_at(const struct scenario *scenario, const struct scenario_destination *to,
                  const struct scenario_vm_disk *disk)
{
    struct scenario_part wanted = scenario_find(scenario, to->place);
    if (scenario_is_place(wanted)) {
        return scenario_same_part(disk->on, wanted);
    }
    return !scenario_place_of(scenario, disk).is_remote &&
           scenario_reaches(scenario, to->node, disk->on);
}

uint32_t scenario_destination_find(const struct scenario *scenario,
                                   const struct scenario_destination *to, uint32_t part)
{
    const struct scenario_layout *layout = scenario->vms[to->vm].layout;
    for (uint32_t i = 0; i < layout->location_count; i++) {
        const struct scenario_location *location = &layout->locations[i];
        if (location->part == part && is_at(scenario, to, location->disk) &&
            location->disk->as == scenario_destination_as(scenario, to, part)) {
            return i;
        }
    }
    return SIM_NONE;
}

uint32_t scenario_saved_on(const struct scenario_layout *layout, struct scenario_part place)
{
    for (uint32_t i = layout->part_count - 1; i < layout->location_count; i++) {
        const struct scenario_location *location = &layout->locations[i];
        if (location->part + 1 == layout->part_count && location->disk != NULL &&
            scenario_same_part(location->disk->on, place)) {
            return i;
        }
    }
    return SIM_NONE;
}
