/* language/vms/scenario_memory.h - dynamic memory in a scenario.
 *
 * schema_memory.c has the keys, and memory_rules.c checks them. */
#ifndef ORRERY_LANGUAGE_SCENARIO_MEMORY_H
#define ORRERY_LANGUAGE_SCENARIO_MEMORY_H

#include "language/vms/scenario_phases.h"

struct diagnostics;
struct scenario;
struct scenario_vm;
struct schema_map;

/* A VM's `dynamic-memory`, and the action `set-memory`, where each value may be absent. */
struct scenario_dynamic_memory {
    const struct yaml_node *source; /* NULL: the VM's memory is static */
    uint32_t vm;                    /* The VM that `set-memory` changes. */
    int64_t minimum_bytes, maximum_bytes, buffer_ppb, priority;
};

struct scenario_demand {
    const struct yaml_node *source; /* NULL: not given */
    int64_t size_bytes;
    struct scenario_phases phases;
    int64_t paging_cost;
};

struct scenario_balloon {
    const struct yaml_node *source;
    int driver; /* enum balloon_driver */
    int64_t after_ns, rate_bps;
    bool is_scattered;
};

extern const struct schema_map schema_dynamic_memory, schema_set_memory, schema_demand,
    schema_balloon;

/* Decides memory_bytes of each VM, so it runs before all other rules. */
void memory_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);
/* Checks the memory limits that a VM, or an action on the VM, specifies. */
void memory_rules_check_limits(const struct scenario_vm *vm,
                               const struct scenario_dynamic_memory *limits,
                               struct diagnostics *diagnostics);
/* Returns the least memory with which the VM runs. */
int64_t scenario_least_memory(const struct scenario_vm *vm);
/* Returns the memory that the VM takes from a node that overcommits. */
int64_t scenario_used_memory(const struct scenario_vm *vm);
/* Returns the guest's memory demand outside of phases, or 0 if it is unknown. Without a
 * `demand`, a guest with dynamic memory needs what its workload touches, and at least its
 * minimum. */
int64_t scenario_base_demand(const struct scenario_vm *vm);
/* Returns whether any VM has dynamic memory or a `demand`. */
bool scenario_tracks_memory(const struct scenario *scenario);

#endif
