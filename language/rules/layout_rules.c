/* language/rules/layout_rules.c - checks buses and moves, and reserves destinations. */
#include "language/rules/layout_rules.h"

#include "cluster/storage/layout.h"
#include "language/hosts/scenario_clusters.h"
#include "language/loader.h"
#include "language/rules/storage_rules.h"
#include "language/storage/disk_files.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "sim/basics.h"
#include "vm/guest/virtual_disk.h"

#include <string.h>

/* The most locations of a VM's disks. With those for saved state, an index still fits 16 bits. */
#define LOCATIONS_MAX 16384u

static void add_location(struct scenario *scenario, struct scenario_layout *layout, uint32_t part,
                         const struct scenario_vm_disk *disk)
{
    if (layout->location_count == layout->capacity) {
        const struct scenario_location *old = layout->locations;
        layout->capacity = 2 * layout->capacity + 4;
        layout->locations = arena_alloc(&scenario->arena, layout->capacity * sizeof *old);
        for (uint32_t i = 0; i < layout->location_count; i++) {
            layout->locations[i] = old[i];
        }
    }
    layout->locations[layout->location_count++] = (struct scenario_location){part, disk};
}

/* Gives the VM a layout unless it has one, and checks the number `disk`. Returns false after an
 * error, including an earlier error in the VM's disks. */
static bool need_layout(struct scenario *scenario, struct scenario_vm *vm, int64_t disk,
                        const struct yaml_node *source, struct diagnostics *diagnostics)
{
    if (vm->disk_count == 0) {
        diagnostics_error(diagnostics, loader_place(source, "vm"), "'%s' has no `disks`", vm->name);
        return false;
    }
    if (disk != QUANTITY_ABSENT && disk > vm->disk_count) {
        diagnostics_error(diagnostics, loader_place(source, "disk"),
                          "'%s' has no disk %d; `add-disk` with a `size` creates one", vm->name,
                          (int)disk);
        return false;
    }

    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (vm->disks[i].name == NULL || !scenario_disk_is_placed(&vm->disks[i])) {
            return false;
        }
    }
    if (vm->replica.site_count > 0 &&
        (vm->journal.name == NULL || !scenario_disk_is_placed(&vm->journal))) {
        return false;
    }

    if (vm->layout == NULL) {
        struct scenario_layout *layout = arena_alloc(&scenario->arena, sizeof *layout);
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            add_location(scenario, layout, layout->part_count++, &vm->disks[i]);
        }
        if (vm->replica.site_count > 0) {
            add_location(scenario, layout, layout->part_count++, &vm->journal);
        }
        add_location(scenario, layout, layout->part_count++,
                     scenario_place_of(scenario, &vm->saved).is_remote ? &vm->saved : NULL);
        vm->layout = layout;
    }
    return true;
}

/* ---- SCSI ---- */

/* Applies the default of `attached`, and puts a detached disk on the SCSI bus. Reports a detached
 * IDE disk. */
static void decide_bus(struct scenario_vm_disk *disk, struct diagnostics *diagnostics)
{
    if (disk->is_created) {
        return;
    }
    /* The schema's default is not applied to a disk that is written without a map. */
    disk->attached =
        disk->attached || disk->source == NULL || yaml_tree_get(disk->source, "attached") == NULL;
    if (!disk->attached && disk->bus == SCENARIO_IDE) {
        diagnostics_error(diagnostics, loader_place(disk->source, "attached"),
                          "an IDE disk is always attached; write `bus: scsi`");
    }
    if (!disk->attached) {
        disk->bus = SCENARIO_SCSI;
    }
}

void layout_rules_create(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct scenario_item *item = &scenario->timeline[i];
        if (item->repetition == 1 && action_of(item)->create != NULL) {
            action_of(item)->create(scenario, item, diagnostics);
        }
    }
    for (uint32_t index = 0; index < scenario->vm_count; index++) {
        struct scenario_vm *vm = &scenario->vms[index];
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            decide_bus(&vm->disks[i], diagnostics);
        }
    }
}

void layout_rules_add_disks(struct scenario *scenario, struct scenario_vm *vm,
                            struct scenario_vm_disk disk, uint32_t count)
{
    const struct scenario_vm_disk *listed = vm->disks;
    disk.bus = SCENARIO_SCSI;
    disk.replicate = disk.is_created = true;
    disk.page_class = SCENARIO_PAGES_RANDOM;
    vm->disks = arena_alloc(&scenario->arena, (vm->disk_count + count) * sizeof disk);
    for (uint32_t i = 0; i < vm->disk_count + count; i++) {
        vm->disks[i] = i < vm->disk_count ? listed[i] : disk;
    }
    vm->disk_count += count;
}

void layout_rules_plug(struct scenario *scenario, uint32_t vm, int64_t disk,
                       const struct yaml_node *source, struct diagnostics *diagnostics)
{
    struct scenario_vm *of = vm != SIM_NONE ? &scenario->vms[vm] : NULL;
    if (of == NULL || !need_layout(scenario, of, disk, source, diagnostics)) {
        return;
    }
    of->layout->plugs = true;
    if (disk != QUANTITY_ABSENT && of->disks[disk - 1].bus != SCENARIO_SCSI) {
        diagnostics_error(diagnostics, loader_place(source, "disk"),
                          "disk %d of '%s' is an IDE disk, which cannot be added or removed; give "
                          "it `bus: scsi`",
                          (int)disk, of->name);
    }
}

void layout_rules_plug_elsewhere(struct scenario *scenario, uint32_t vm,
                                 const struct yaml_node *source, struct diagnostics *diagnostics)
{
    for (uint32_t site = 1; vm != SIM_NONE && site < scenario->vms[vm].replica.site_count; site++) {
        struct scenario_vm *there =
            scenario_site_vm(scenario, scenario->vms[vm].replica.site_vms[site]);
        if (need_layout(scenario, there, QUANTITY_ABSENT, source, diagnostics)) {
            there->layout->plugs = true;
        }
    }
}

static void check_buses(struct scenario *scenario, uint32_t index, struct diagnostics *diagnostics)
{
    struct scenario_vm *vm = &scenario->vms[index];
    uint32_t ide = 0, scsi = 0;
    uint32_t controllers = scenario_scsi_controllers(vm);
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_vm_disk *disk = &vm->disks[i];
        if (!disk->attached) {
            layout_rules_plug(scenario, index, QUANTITY_ABSENT, disk->source, diagnostics);
        } else if (disk->bus != SCENARIO_SCSI && ide++ == VM_IDE_DISKS_MAX) {
            diagnostics_error(diagnostics, loader_place(vm->source, "disks"),
                              "disks: a VM has at most %u IDE disks; give the others `bus: scsi`",
                              VM_IDE_DISKS_MAX);
        } else if (disk->bus == SCENARIO_SCSI && scsi++ == controllers * RT_SCSI_SLOTS) {
            diagnostics_error(
                diagnostics, loader_place(disk->source, "bus"),
                "disk %u of '%s' finds no slot: a SCSI controller takes %u disks, and "
                "the VM has %u of at most %u `scsi-controllers`",
                i + 1, vm->name, RT_SCSI_SLOTS, controllers, RT_SCSI_CONTROLLERS);
        }
        if (i == 0 && disk->bus == SCENARIO_SCSI && vm->guest.boot.kind == SCENARIO_BOOT_DISK) {
            diagnostics_error(diagnostics, loader_place(disk->source, "bus"),
                              "a PC cannot boot from a SCSI disk");
        }
    }
}

/* ---- disks that grow ---- */

static uint32_t count_growing(const struct scenario_vm *vm)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        count += vm->disks[i].grown_bytes > 0;
    }
    return count;
}

void layout_rules_grow(struct scenario_vm *vm, int64_t number, int64_t bytes,
                       const struct yaml_node *source, struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES];
    struct scenario_vm_disk *disk = number <= vm->disk_count ? &vm->disks[number - 1] : NULL;
    if (disk == NULL) {
        diagnostics_error(diagnostics, loader_place(source, "disk"), "'%s' has no disk %d",
                          vm->name, (int)number);
    } else if (disk->as == SCENARIO_AS_WHOLE) {
        diagnostics_error(diagnostics, loader_place(source, "disk"),
                          "a pass-through disk is as large as its place, and cannot be resized");
    } else if (bytes < disk->size_bytes) {
        diagnostics_error(diagnostics, loader_place(source, "size"),
                          "disk %d of '%s' has %s, and cannot shrink; 'size' is its whole new size",
                          (int)number, vm->name,
                          quantity_print(QUANTITY_SIZE, disk->size_bytes, size));
    } else if (disk->grown_bytes == 0 && count_growing(vm) == LAYOUT_SIZES_MAX) {
        diagnostics_error(diagnostics, loader_place(source, "disk"),
                          "at most %u disks of a VM can be resized", LAYOUT_SIZES_MAX);
    } else {
        disk->grown_bytes = max_i64(disk->grown_bytes, bytes);
    }
}

void layout_rules_resize(struct scenario *scenario, uint32_t vm, int64_t number, int64_t bytes,
                         const struct yaml_node *source, struct diagnostics *diagnostics)
{
    const struct scenario_replica *replica = &scenario->vms[vm].replica;
    for (uint32_t site = 0; site == 0 || site < replica->site_count; site++) {
        struct scenario_vm *there =
            scenario_site_vm(scenario, site == 0 ? vm : replica->site_vms[site]);
        if (number > there->disk_count ||
            !need_layout(scenario, there, number, source, diagnostics)) {
            return;
        }
        const char *obstacle = disk_file_obstacle(there->disks[number - 1].as, bytes);
        if (obstacle != NULL) {
            diagnostics_error(diagnostics, loader_place(source, "size"), "%s", obstacle);
            return;
        }
    }
}

/* ---- whether a move is possible ---- */

static bool shares_owned_lun(const struct scenario *scenario, const struct scenario_vm *vm,
                             struct scenario_part place)
{
    if (!scenario_place(scenario, place).has_one_owner) {
        return false;
    }
    for (uint32_t n = 0; n < scenario_site_vm_count(scenario); n++) {
        const struct scenario_vm *other = scenario_site_vm(scenario, n);
        for (uint32_t i = 0; other != vm && i < other->disk_count; i++) {
            if (scenario_same_part(other->disks[i].on, place)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns why a clustered VM's disk cannot move from `from` to `to`, or NULL if it can. A
 * cluster fixes at the start which VMs move together and which nodes can run them, so a move
 * must not change either. */
static const char *cluster_obstacle(const struct scenario *scenario, const struct scenario_vm *vm,
                                    const struct scenario_vm_disk *from,
                                    const struct scenario_vm_disk *to)
{
    const struct scenario_parts *nodes = &scenario->clusters[vm->cluster].nodes;
    if (!scenario_place_of(scenario, from).is_remote || shares_owned_lun(scenario, vm, from->on)) {
        return "in a cluster a disk can leave only a shared volume, a shared LUN, or a LUN that "
               "its VM has to itself";
    }
    if (!scenario_place_of(scenario, to).is_remote ||
        scenario_place_of(scenario, to).has_one_owner) {
        return "in a cluster a disk moves to a shared volume, or to a LUN with `shared: true`";
    }
    for (uint32_t i = 0; i < nodes->count; i++) {
        if (scenario_reaches(scenario, nodes->items[i].index, from->on) &&
            !scenario_reaches(scenario, nodes->items[i].index, to->on)) {
            return "not all nodes that can run the VM reach the new place";
        }
    }
    return NULL;
}

/* Returns why the disks cannot move to the destination, or NULL if they can. */
static const char *obstacle(const struct scenario *scenario, const struct scenario_destination *to)
{
    const struct scenario_vm *vm = &scenario->vms[to->vm];
    uint32_t movable = 0;
    if (scenario_site_of(scenario, to->vm, to->node) != 0) {
        return "the target belongs to the site of its replica";
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        bool takes = scenario_destination_takes(scenario, to, i);
        movable += takes;
        const char *too_large = takes ? disk_file_obstacle(scenario_destination_as(scenario, to, i),
                                                           scenario_disk_largest(&vm->disks[i]))
                                      : NULL;
        if (too_large != NULL) {
            return too_large;
        }
    }
    if (vm->layout->location_count > LOCATIONS_MAX) {
        return "the timeline has too many different destinations for them";
    }
    return movable == 0 ? "a pass-through disk stays where it is" : NULL;
}

/* Returns true if `why_not` is NULL. Otherwise reports it as the reason why the disks cannot
 * move. */
static bool allows(const struct scenario *scenario, const struct scenario_destination *to,
                   const char *why_not, struct diagnostics *diagnostics)
{
    if (why_not != NULL) {
        diagnostics_error(diagnostics, loader_place(to->source, to->key),
                          "the disks of '%s' cannot move to '%s': %s", scenario->vms[to->vm].name,
                          to->place, why_not);
    }
    return why_not == NULL;
}

/* Returns a node that reaches the destination's place: the migration's target if there is one,
 * or else any node. Returns SIM_NONE if there is no such node. */
static uint32_t node_at(const struct scenario *scenario, const struct scenario_destination *to)
{
    struct scenario_part place = scenario_find(scenario, to->place);
    if (scenario_is_local(to->place)) {
        return to->node;
    }
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        if ((to->node == SIM_NONE || to->node == node) && scenario_reaches(scenario, node, place)) {
            return node;
        }
    }
    return SIM_NONE;
}

/* ---- reserving ---- */

static bool is_path_taken(const struct scenario *scenario, const struct scenario_vm_disk *wanted)
{
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm_disk *disk;
        for (uint32_t at = 0;
             (disk = scenario_next_location(scenario_site_vm(scenario, i), &at, NULL));) {
            if (scenario_same_part(disk->on, wanted->on) &&
                (strcmp(disk->path, wanted->path) == 0 ||
                 (disk->parent != NULL && strcmp(disk->parent, wanted->path) == 0))) {
                return true;
            }
        }
    }
    return false;
}

/* Allocates space at a move's destination for one part of a VM's storage, and adds that location to
 * the VM's layout. Returns false if it cannot be placed, or if the VM's cluster does not allow it
 * there. */
static bool reserve(struct scenario *scenario, const struct scenario_destination *to, uint32_t part,
                    struct diagnostics *diagnostics)
{
    struct scenario_vm there = scenario->vms[to->vm];
    const struct scenario_vm_disk *first = there.layout->locations[part].disk;
    struct scenario_vm_disk *disk = arena_alloc(&scenario->arena, sizeof *disk);
    *disk = (struct scenario_vm_disk){.source = to->source,
                                      .size_bytes = first->size_bytes,
                                      .grown_bytes = first->grown_bytes,
                                      .place = to->place,
                                      .as = scenario_destination_as(scenario, to, part),
                                      .name = first->name};
    there.node = node_at(scenario, to);
    storage_place_disk(scenario, &there, disk, diagnostics);
    if (!scenario_disk_is_placed(disk)) {
        return false;
    }
    for (uint32_t n = 2;
         scenario_place_of(scenario, disk).holds_files && is_path_taken(scenario, disk); n++) {
        disk->path =
            arena_print(&scenario->arena, "%s-%u.%s", disk->name, n, disk_file_suffix(disk));
    }
    add_location(scenario, there.layout, part, disk);
    return there.cluster == SIM_NONE ||
           allows(scenario, to, cluster_obstacle(scenario, &scenario->vms[to->vm], first, disk),
                  diagnostics);
}

void layout_rules_move(struct scenario *scenario, const struct scenario_destination *to,
                       struct diagnostics *diagnostics)
{
    struct scenario_vm *vm = &scenario->vms[to->vm];
    int64_t disk = to->disk != SIM_NONE ? (int64_t)to->disk + 1 : QUANTITY_ABSENT;
    const char *far = to->node != SIM_NONE ? "the target does not reach it" : "no node reaches it";
    bool ok = storage_check_place(scenario, to->source, to->key, to->place, diagnostics) &&
              need_layout(scenario, vm, disk, to->source, diagnostics) &&
              allows(scenario, to, node_at(scenario, to) == SIM_NONE ? far : obstacle(scenario, to),
                     diagnostics);
    for (uint32_t part = 0; ok && part < vm->layout->part_count; part++) {
        if (scenario_destination_takes(scenario, to, part) &&
            scenario_destination_find(scenario, to, part) == SIM_NONE) {
            ok = reserve(scenario, to, part, diagnostics);
        }
    }
}

/* Returns whether the VM starts on the node, or the timeline may move it there with its disks. */
static bool may_come_to(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    bool comes = scenario->vms[vm].node == node;
    for (uint32_t i = 0; i < scenario->item_count && !comes;
         i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_MIGRATE) {
            comes = item->action.migrate.vm == vm && item->action.migrate.to == node;
        } else if (item->kind == SCENARIO_DRAIN && item->action.drain.takes_storage) {
            for (uint32_t j = 0; j < item->action.drain.to.count; j++) {
                comes = comes || item->action.drain.to.items[j] == node;
            }
        }
    }
    return comes;
}

static bool takes_disks_along(const struct scenario *scenario, const struct scenario_vm *vm)
{
    bool has_local = false;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        has_local |= !scenario_place_of(scenario, &vm->disks[i]).is_remote &&
                     vm->disks[i].as != SCENARIO_AS_WHOLE;
    }
    return has_local && vm->cluster == SIM_NONE;
}

void layout_rules_drain(struct scenario *scenario, const struct scenario_item *item,
                        struct diagnostics *diagnostics)
{
    const struct scenario_drain *own = &item->action.drain;
    if (own->first_move == 0 || own->node == SIM_NONE) {
        return; /* after an error */
    }

    const struct scenario_drain *drain =
        own->undoes != SIM_NONE ? &scenario->timeline[own->undoes].action.drain : own;
    if (drain->takes_storage && own->method == SCENARIO_QUICK) {
        diagnostics_error(diagnostics, loader_place(own->source, "method"),
                          "only a live migration takes disks along");
        return;
    }

    for (uint32_t vm = 0; drain->takes_storage && vm < scenario->vm_count; vm++) {
        if (!takes_disks_along(scenario, &scenario->vms[vm]) ||
            !may_come_to(scenario, vm, own->node)) {
            continue;
        }

        struct scenario_destination to = {.source = own->source,
                                          .key = "storage",
                                          .vm = vm,
                                          .disk = SIM_NONE,
                                          .place = SCENARIO_LOCAL};
        for (uint32_t i = 0; i < own->to.count; i++) {
            to.node = own->to.items[i];
            if (to.node != SIM_NONE && scenario->nodes[to.node].disk_count > 0 &&
                scenario_site_of(scenario, vm, to.node) == 0) {
                layout_rules_move(scenario, &to, diagnostics);
            }
        }

        for (uint32_t i = 0; i < item->repetitions; i++) {
            scenario->timeline[item[i].action.drain.first_move + vm].action.migrate.storage =
                to.place;
        }
    }
}

/* Reserves an area for saved state on each place that the VM's disks move to, if room is left
 * after all disks. */
static void reserve_saved(struct scenario *scenario, const struct scenario_vm *vm)
{
    const struct scenario_vm_disk *disk;
    for (uint32_t at = vm->disk_count; (disk = scenario_next_location(vm, &at, NULL));) {
        struct scenario_vm_disk *saved = arena_alloc(&scenario->arena, sizeof *saved);
        *saved = vm->saved;
        if (scenario_saved_on(vm->layout, disk->on) == SIM_NONE &&
            storage_place_saved(scenario, saved, disk)) {
            add_location(scenario, vm->layout, vm->layout->part_count - 1, saved);
        }
    }
}

void layout_rules_add_folder(struct scenario *scenario, struct scenario_vm *vm)
{
    struct scenario_layout *layout = vm->layout;
    add_location(scenario, layout, 0, NULL);
    for (uint32_t i = layout->location_count - 1; i > vm->disk_count; i--) {
        layout->locations[i] = layout->locations[i - 1];
        layout->locations[i].part += layout->locations[i].part >= vm->disk_count;
    }
    layout->locations[vm->disk_count] = (struct scenario_location){vm->disk_count, &vm->folder};
    layout->part_count++;
}

void layout_rules_reserve(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->repetition == 1 && action_of(item)->declare != NULL) {
            action_of(item)->declare(scenario, item, diagnostics);
        }
    }
}

void layout_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        check_buses(scenario, i, diagnostics);
    }
    layout_rules_reserve(scenario, diagnostics);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        reserve_saved(scenario, &scenario->vms[i]);
    }
}
