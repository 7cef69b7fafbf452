/* search/validate/trial_growth.c - adds VMs and memory to the tree of a trial, and removes
 * settings that cost time but do not affect whether the VMs fit. */
#include "language/load/yaml_set.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"
#include "search/validate/trial.h"

#include <string.h>

#define GROWTH_STEP_BYTES (INT64_C(2) << 20)

int64_t trial_grown_bytes(int64_t bytes, int64_t percent)
{
    int64_t added_bytes = bytes / 100 * percent;
    return bytes + (added_bytes + GROWTH_STEP_BYTES - 1) / GROWTH_STEP_BYTES * GROWTH_STEP_BYTES;
}

/* Removes the VM's disks from `keys` if all of them are files. Returns whether the VM may still
 * need a shared volume. */
static bool remove_disk_files(const struct scenario *scenario, const struct scenario_vm *vm,
                              struct yaml_node *keys)
{
    uint32_t files = 0;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (scenario_place_of(scenario, &vm->disks[i]).holds_files) {
            files++;
        }
    }
    if (files == vm->disk_count && !scenario_has_job(scenario, (uint32_t)(vm - scenario->vms))) {
        yaml_tree_remove(keys, "disks");
    }
    return files > 0 && files < vm->disk_count;
}

/* Removes disk files, boot times, isolation periods and unneeded volumes, to make the trial
 * faster. */
static void simplify(const struct validator *v, struct arena *arena, struct yaml_node *root,
                     struct diagnostics *diagnostics)
{
    const struct scenario *scenario = v->scenario;
    bool needs_volumes = false;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        struct yaml_node *keys = yaml_tree_get(yaml_tree_get(root, "vms"), vm->name);
        struct yaml_node *failover = yaml_tree_get(keys, "failover");
        needs_volumes |= remove_disk_files(scenario, vm, keys);
        if (failover != NULL) {
            yaml_tree_remove(failover, "boot-time");
            yaml_tree_remove(failover, "isolation");
        }
    }
    if (!needs_volumes) {
        setup_remove_key(root, "clusters", "volumes");
    }
    yaml_set(arena, diagnostics, root,
             arena_print(arena, "clusters.%s.isolation=0s", scenario->clusters[v->cluster].name));
}

/* Raises a VM's startup memory in the YAML tree by `percent`, and also its maximum if it has
 * dynamic memory. */
static void grow_vm(const struct scenario_vm *vm, int64_t percent, struct arena *arena,
                    struct yaml_node *root, struct diagnostics *diagnostics)
{
    yaml_set(arena, diagnostics, root,
             arena_print(arena, "vms.%s.memory=%lldB", vm->name,
                         (long long)trial_grown_bytes(vm->startup_bytes, percent)));
    if (vm->dynamic.source != NULL) {
        yaml_set(arena, diagnostics, root,
                 arena_print(arena, "vms.%s.dynamic-memory.maximum=%lldB", vm->name,
                             (long long)trial_grown_bytes(vm->memory_bytes, percent)));
    }
}

void trial_grow(const struct validator *v, const struct trial_growth *growth, struct arena *arena,
                struct yaml_node *root, struct diagnostics *diagnostics)
{
    const struct scenario *scenario = v->scenario;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->cluster != v->cluster) {
            continue;
        }
        /* The loader places these VMs again. */
        if (yaml_tree_get(vm->source, "node") == NULL && !scenario_has_job(scenario, i)) {
            yaml_tree_remove(yaml_tree_get(yaml_tree_get(root, "vms"), vm->name), "node");
        }
        if (growth->percent > 0) {
            grow_vm(vm, growth->percent, arena, root, diagnostics);
        }
    }
    if (growth->is_simplified) {
        simplify(v, arena, root, diagnostics);
    }
    const char *keys =
        arena_print(arena, "{cluster: %s, memory: %lldB}", scenario->clusters[v->cluster].name,
                    (long long)growth->vm_bytes);
    for (int64_t i = 1; i <= growth->added_vms; i++) {
        struct yaml_node *vm =
            yaml_tree_read(arena, diagnostics, "(trial)", keys, strlen(keys), NULL);
        yaml_tree_put(yaml_tree_get(root, "vms"), arena_print(arena, TEST_VM "%lld", (long long)i),
                      vm->place, vm);
    }
}
