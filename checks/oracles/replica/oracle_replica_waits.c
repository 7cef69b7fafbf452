/* checks/oracles/replica/oracle_replica_waits.c - production never waits for the replica.
 *
 * The oracle judges only VMs whose own storage is undisturbed: they always stay on local disks,
 * and no fault or power action of the scenario names them, their node or its disks. */
#include "base/report_text.h"
#include "checks/oracles/replica/replica_checks.h"
#include "checks/oracles/trackers/instances.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"
#include "vm/vm_records.h"

#define STALL_LIMIT_NS (10 * SIM_S)

static bool is_vm_or_node(struct scenario_part part, uint32_t vm, uint32_t node)
{
    return (part.kind == SCENARIO_VM && part.index == vm) ||
           (part.kind == SCENARIO_NODE && part.index == node);
}

/* Returns whether the item is a fault or power action on the VM, the node or one of their disks. */
static bool disturbs(const struct scenario *scenario, const struct scenario_item *item, uint32_t vm,
                     uint32_t node)
{
    if (item->kind == SCENARIO_POWER) {
        return is_vm_or_node(item->action.power.machine, vm, node);
    }
    if (item->kind != SCENARIO_FAULT) {
        return false;
    }
    const struct scenario_fault *fault = &item->action.fault;
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        if (is_vm_or_node(fault->machines.items[i], vm, node)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < fault->disks.count; i++) {
        if (is_vm_or_node(scenario->disks[fault->disks.items[i].index]->machine, vm, node)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the VM is outside a cluster on this node, has only local disks, and is
 * disturbed by no item of the timeline. */
static bool is_undisturbed(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    const struct scenario_vm *site_vm = scenario_vm_on(scenario, vm, node);
    if (site_vm->cluster != SIM_NONE) {
        return false;
    }
    const struct scenario_vm_disk *disk = NULL;
    for (uint32_t cursor = 0; (disk = scenario_next_location(site_vm, &cursor, NULL)) != NULL;) {
        if (scenario_place_of(scenario, disk).is_remote) {
            return false;
        }
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (disturbs(scenario, &scenario->timeline[i], vm, node)) {
            return false;
        }
    }
    return true;
}

/* Notes when a VM last left a disturbed host, because a stall that began there may end on
 * another host. The oracle's state is one such time per VM. */
static void take_gone(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    sim_time *left_disturbed_host_at = oracle->state;
    if (instance != NULL && oracle->scenario->vms[instance->vm].replica.site_count > 0 &&
        !is_undisturbed(oracle->scenario, instance->vm, instance->node)) {
        left_disturbed_host_at[instance->vm] = record->time;
    }
}

/* Checks that a stall of a replicated VM lasted at most STALL_LIMIT_NS, if the VM has one instance
 * and its host was undisturbed. */
static void take_stall(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct io_stalled_fields *fields = record_fields(record);
    char stall_text[REPORT_FIGURE_BYTES];
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    if (vm == SIM_NONE || oracle->scenario->vms[vm].replica.site_count == 0 ||
        fields->failed != 0) {
        return; /* If requests failed, the VM got errors instead of waiting. */
    }
    const struct vm_instances *instances = instances_of(oracle, vm);
    const sim_time *left_disturbed_host_at = oracle->state;
    sim_time began_at = record->time - fields->ended_ago - fields->lasted;
    if (instances->count == 1 && began_at >= left_disturbed_host_at[vm] &&
        is_undisturbed(oracle->scenario, vm, instances->items[0].node)) {
        oracle_check(oracle, record->time, fields->lasted <= STALL_LIMIT_NS,
                     "%s waited %s for a disk, though nothing was wrong with its own host",
                     oracle_vm_name(oracle, vm), report_time(fields->lasted, stall_text));
    }
}

static void *open_state(struct oracle_run *oracle)
{
    return arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof(sim_time));
}

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_GONE], take_gone),
    READS(io_record_kinds[IO_STALLED], take_stall),
    {0},
};

const struct oracle_row replica_waits_oracle = {
    .name = "replica-waits",
    .meaning = "a replicated VM on healthy local disks never stalls for 10 s, whatever happens to "
               "the line or the replica",
    .readings = readings,
    .open = open_state,
};
