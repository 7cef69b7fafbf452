/* testbed/world/storage/world_lun_owners.c - the settings behind cluster/storage/lun_owner.h. */
#include "testbed/world/storage/world_lun_owners.h"

#include "language/rules/storage_rules.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

static int by_name(const void *a, const void *b)
{
    const struct storage_vm_settings *x = a, *y = b;
    return strcmp(x->name, y->name);
}

/* Returns the storage service's settings for all VMs, sorted by name, in the world's arena. */
static struct storage_vm_settings *list_vms(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    struct storage_vm_settings *vms =
        arena_alloc(&world->arena, (scenario->vm_count + 1) * sizeof *vms);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        vms[i] = (struct storage_vm_settings){scenario->vms[i].name,
                                              scenario->vms[i].replica.site_count > 0};
    }
    qsort(vms, scenario->vm_count, sizeof *vms, by_name);
    return vms;
}

static bool is_on(const struct scenario_vm_disk *part, uint32_t lun)
{
    return part != NULL && part->name != NULL &&
           scenario_same_part(part->on, (struct scenario_part){SCENARIO_LUN, lun});
}

/* Returns whether the VM uses the LUN at the start. A detached disk does not count. */
static bool lives_on_at_first(const struct scenario_vm *vm, uint32_t lun)
{
    bool lives = is_on(&vm->saved, lun) || is_on(&vm->folder, lun) || is_on(&vm->journal, lun);
    for (uint32_t i = 0; i < vm->disk_count && !lives; i++) {
        const struct scenario_vm_disk *disk = &vm->disks[i];
        lives = is_on(disk, lun) && (disk->bus != SCENARIO_SCSI || disk->attached);
    }
    return lives;
}

/* Returns whether any possible location of the VM's disks is on the LUN. */
static bool may_come_to(const struct scenario_vm *vm, uint32_t lun)
{
    bool comes = false;
    for (uint32_t i = 0; vm->layout != NULL && i < vm->layout->location_count && !comes; i++) {
        comes = is_on(vm->layout->locations[i].disk, lun);
    }
    return comes;
}

/* Adds to `list` the VMs for which `passes` is true at any of their sites. Returns the node of
 * the first such VM, or SIM_NONE. */
static uint32_t add_vms(const struct world *world, const uint32_t *numbers, uint32_t lun,
                        bool (*passes)(const struct scenario_vm *vm, uint32_t lun), uint32_t *list,
                        uint32_t *count)
{
    const struct scenario *scenario = world->scenario;
    uint32_t node = SIM_NONE;
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        if (!passes(vm, lun)) {
            continue;
        }
        uint32_t number = numbers[scenario_vm_original(scenario, i)], at = 0;
        while (at < *count && list[at] != number) {
            at++;
        }
        list[at] = number;
        *count += at == *count;
        if (node == SIM_NONE) {
            node = vm->node;
        }
    }
    return node;
}

/* Fills in the first owner and the VMs of a LUN on each node that sees it. `filled` counts, per
 * node, the LUNs that are done. */
static void fill_lun(struct world *world, const uint32_t *numbers, uint32_t lun, uint32_t *filled)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_lun *of = scenario->luns[lun];
    uint32_t *list = checked_calloc(scenario->vm_count + 1, sizeof *list);
    uint32_t owner = SIM_NONE, first_count = 0, count = 0;
    if (!of->shared && of->cluster == SIM_NONE) {
        owner = add_vms(world, numbers, lun, lives_on_at_first, list, &count);
        first_count = count;
        (void)add_vms(world, numbers, lun, may_come_to, list, &count);
    }
    uint32_t *vms = arena_alloc(&world->arena, (count + 1) * sizeof *vms);
    memcpy(vms, list, count * sizeof *vms);
    free(list);
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        if (storage_sees(of, node)) {
            struct lun_settings *settings =
                (struct lun_settings *)&world->nodes[node].storage.luns[filled[node]++];
            settings->first_owner = owner != SIM_NONE ? owner + 1 : 0;
            settings->vms = vms;
            settings->vm_count = count;
            settings->first_vm_count = first_count;
        }
    }
}

void world_add_lun_owners(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    struct arena *arena = &world->arena;
    const struct storage_vm_settings *vms = list_vms(world);
    uint32_t *numbers = arena_alloc(arena, (scenario->vm_count + 1) * sizeof *numbers);
    const char **names = (const char **)arena_alloc(arena, scenario->node_count * sizeof *names);
    uint32_t *filled = arena_alloc(arena, scenario->node_count * sizeof *filled);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct storage_vm_settings key = {.name = scenario->vms[i].name};
        const struct storage_vm_settings *found =
            bsearch(&key, vms, scenario->vm_count, sizeof *vms, by_name);
        numbers[i] = (uint32_t)(found - vms);
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        struct storage_settings *storage = &world->nodes[i].storage;
        names[i] = scenario->nodes[i].name;
        storage->vms = vms;
        storage->vm_count = scenario->vm_count;
        storage->node_names = names;
        storage->node_count = scenario->node_count;
    }
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        fill_lun(world, numbers, i, filled);
    }
}
