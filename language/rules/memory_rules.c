/* language/rules/memory_rules.c - checks dynamic memory, and sizes address spaces. */
#include "language/loader.h"
#include "language/rules/workload_rules.h"
#include "language/schema_maps.h"
#include "language/timeline/action.h"

#include "sim/basics.h"
#include "sim/pages/page.h"

/* The limit on the sum of all VMs' maximums, because each node reserves address space for all of
 * them. */
#define ALL_MAXIMA_BYTES_MAX (64 * TIB)
/* A VM's page tables and rounding take less than this part of its memory, plus this minimum. */
#define TABLE_SHARE    256
#define TABLES_MIB_MIN 8

int64_t scenario_node_reserve(const struct scenario_node *node)
{
    int64_t all = max_i64(node->memory_bytes, 0) / PAGE_BYTES;
    int64_t pages = node->reserve.size_bytes / PAGE_BYTES +
                    all * (node->reserve.share_ppb / 1000) / (QUANTITY_WHOLE_PPB / 1000);
    return (pages < all ? max_i64(pages, 0) : all) * PAGE_BYTES;
}

int64_t scenario_node_capacity(const struct scenario_node *node)
{
    return max_i64(node->memory_bytes, 0) + node->overcommit_bytes;
}

int64_t scenario_node_room(const struct scenario_node *node)
{
    return scenario_node_capacity(node) - scenario_node_reserve(node);
}

int64_t scenario_used_memory(const struct scenario_vm *vm)
{
    return vm->used_bytes != QUANTITY_ABSENT ? min_i64(vm->used_bytes, vm->startup_bytes)
                                             : vm->startup_bytes;
}

int64_t scenario_least_memory(const struct scenario_vm *vm)
{
    return vm->dynamic.source != NULL ? vm->dynamic.minimum_bytes : vm->startup_bytes;
}

static int64_t highest_end(int64_t end, const struct scenario_load *loads, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        end = max_i64(end,
                      loads[i].start_bytes + max_i64(loads[i].pages_bytes, loads[i].spread_bytes));
    }
    return end;
}

int64_t scenario_base_demand(const struct scenario_vm *vm)
{
    const struct scenario_guest *guest = &vm->guest;
    if (guest->demand.source != NULL || vm->dynamic.source == NULL) {
        return guest->demand.source != NULL ? guest->demand.size_bytes : 0;
    }
    bool is_opaque = guest->machine == SCENARIO_PC || guest->trace.source != NULL ||
                     guest->like != SCENARIO_LIKE_NONE;
    int64_t bytes = is_opaque ? vm->startup_bytes : vm->dynamic.minimum_bytes;
    bytes = highest_end(bytes, guest->all_writers, guest->all_writer_count);
    return highest_end(bytes, guest->reads, guest->read_count);
}

bool scenario_tracks_memory(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].dynamic.source != NULL ||
            scenario->vms[i].guest.demand.source != NULL) {
            return true;
        }
    }
    return false;
}

void memory_rules_check_limits(const struct scenario_vm *vm,
                               const struct scenario_dynamic_memory *limits,
                               struct diagnostics *diagnostics)
{
    char startup[QUANTITY_TEXT_BYTES];
    if (vm->startup_bytes == QUANTITY_ABSENT) {
        return;
    }
    quantity_print(QUANTITY_SIZE, vm->startup_bytes, startup);
    if (limits->minimum_bytes != QUANTITY_ABSENT && limits->minimum_bytes > vm->startup_bytes) {
        diagnostics_error(diagnostics, loader_place(limits->source, "minimum"),
                          "the minimum is above the %s of 'memory' that '%s' starts with", startup,
                          vm->name);
    }
    if (limits->maximum_bytes == QUANTITY_ABSENT) {
        return;
    }
    if (limits->maximum_bytes < vm->startup_bytes) {
        diagnostics_error(diagnostics, loader_place(limits->source, "maximum"),
                          "the maximum is below the %s of 'memory' that '%s' starts with", startup,
                          vm->name);
    } else if (limits->maximum_bytes > vm->startup_bytes && vm->guest.machine == SCENARIO_PC) {
        diagnostics_error(diagnostics, loader_place(limits->source, "maximum"),
                          "%s cannot give '%s' more than the %s that it boots with; "
                          "raise its 'memory' instead",
                          vm->guest.balloon_device == SCENARIO_ON_VMBUS ? "a balloon"
                                                                        : "virtio-balloon",
                          vm->name, startup);
    }
}

/* Returns the size of a VM's address space: the highest maximum that the VM ever has, limited to
 * the memory of the largest node. */
static int64_t address_space_of(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_vm *vm = &scenario->vms[index];
    int64_t maximum = vm->dynamic.maximum_bytes, largest_node = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_dynamic_memory *change = action_arguments(&scenario->timeline[i]);
        if (action_of(&scenario->timeline[i])->map == &schema_set_memory && change->vm == index) {
            maximum = max_i64(maximum, change->maximum_bytes);
        }
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        largest_node = max_i64(largest_node, scenario->nodes[i].memory_bytes);
    }
    maximum = min_i64(maximum, largest_node);
    return max_i64(vm->startup_bytes, maximum - maximum % PAGE_BYTES);
}

/* Gives each node that overcommits the room for all VMs, with their page tables. */
static void allow_overcommit(struct scenario *scenario)
{
    int64_t all_mib = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const int64_t mib = max_i64(scenario->vms[i].memory_bytes, 0) / MIB;
        all_mib += mib + (mib / TABLE_SHARE) + TABLES_MIB_MIN;
    }

    for (uint32_t i = 0; i < scenario->node_count; i++) {
        struct scenario_node *node = &scenario->nodes[i];
        const int64_t most = max_i64(ALL_MAXIMA_BYTES_MAX - max_i64(node->memory_bytes, 0), 0);
        node->overcommit_bytes = node->overcommits ? min_i64(all_mib * MIB, most) : 0;
    }
}

void memory_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        struct scenario_vm *vm = &scenario->vms[i];
        struct scenario_dynamic_memory *dynamic = &vm->dynamic;
        vm->memory_bytes = vm->startup_bytes;
        phase_rules_apply(scenario, &vm->guest, &vm->guest.demand.phases, diagnostics);
        if (dynamic->source == NULL || vm->startup_bytes == QUANTITY_ABSENT) {
            continue;
        }
        memory_rules_check_limits(vm, dynamic, diagnostics);
        if (dynamic->minimum_bytes == QUANTITY_ABSENT) {
            dynamic->minimum_bytes = vm->startup_bytes;
        }
        if (dynamic->maximum_bytes == QUANTITY_ABSENT) {
            dynamic->maximum_bytes = vm->startup_bytes;
        }
        vm->memory_bytes = address_space_of(scenario, i);
        if (sum <= ALL_MAXIMA_BYTES_MAX && sum + vm->memory_bytes > ALL_MAXIMA_BYTES_MAX) {
            diagnostics_error(diagnostics, loader_place(dynamic->source, "maximum"),
                              "with '%s', the maximums of all VMs add up to more than 64TiB",
                              vm->name);
        }
        sum += vm->memory_bytes;
    }
    allow_overcommit(scenario);
}
