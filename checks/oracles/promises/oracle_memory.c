/* checks/oracles/promises/oracle_memory.c - a VM resumes with its own memory and the matching
 * disks.
 *
 * vm/hypervisor/memory_witness.h and I3 of vm_instance.h say what the hardware compares, and
 * servers/hypervisors/kvm_handover.h what is compared for the guests of a real hypervisor. */
#include "checks/oracles/oracle.h"
#include "checks/oracles/trackers/clusters.h"
#include "checks/oracles/trackers/damage.h"
#include "checks/oracles/trackers/instances.h"
#include "language/vms/scenario_resources.h"
#include "records/guest_records.h"
#include "vm/vm_records.h"

#include <inttypes.h>

/* Checks that an instance has the memory pages that the VM had before, if the two can be
 * compared. */
static void take_compared(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct vm_compared_fields *fields = record_fields(record);
    const struct instance *instance = instance_of(oracle, record);
    if (instance != NULL && fields->comparable != 0) {
        oracle_check(oracle, record->time, fields->pages_differ == 0,
                     "%s on %s differs from what it was in %" PRId64
                     " of its pages, the first is page %" PRId64,
                     oracle_vm_name(oracle, instance->vm), oracle_node_name(oracle, instance->node),
                     fields->pages_differ, fields->first_page);
    }
}

/* Checks that a VM resumes with the memory that was saved and the matching disks, and that it has
 * not run since the save. */
static void take_resumed(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct vm_memory_resumed_fields *fields = record_fields(record);
    const struct instance *instance = instance_of(oracle, record);
    uint32_t other = oracle_index(oracle, (uint32_t)fields->host, SCENARIO_NODE);
    if (instance == NULL || damage_affects_vm(oracle, instance->vm) ||
        (fields->overtaken != 0 && clusters_are_forced_apart(oracle, instance->node, other))) {
        return;
    }
    const char *vm = oracle_vm_name(oracle, instance->vm);
    const char *node = oracle_node_name(oracle, instance->node);
    if (fields->overtaken != 0) {
        oracle_check(oracle, record->time, false,
                     "%s goes on from old memory on %s, although it has run on %s since", vm, node,
                     oracle_node_name(oracle, other));
    } else {
        oracle_check(oracle, record->time, fields->differs == 0 && fields->disks_differ == 0,
                     "%s goes on at %s, but %s", vm, node,
                     fields->disks_differ != 0
                         ? "its disks are not those that its memory belongs to"
                         : "its memory is not what was saved");
    }
}

static const char *nested_guest_name(const struct oracle_run *oracle, int64_t resource)
{
    return resource >= 0 ? oracle->scenario->resources[resource].name : "a guest";
}

/* Fails for the pages that a guest of a real hypervisor has lost in a migration. */
static void take_nested_loss(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct guest_pages_lost_fields *fields = record_fields(record);
    const struct sim *sim = recorder_sim(oracle->recorder);
    oracle_check(oracle, record->time, false, "%s lost %" PRId64 " %s on its way from %s to %s; %s",
                 nested_guest_name(oracle, fields->resource), fields->pages,
                 fields->pages == 1 ? "page" : "pages",
                 sim_origin_path(sim, (uint32_t)fields->from), sim_origin_path(sim, record->origin),
                 record->text);
}

/* Fails for the registers and clocks that such a guest has lost. */
static void take_nested_state_loss(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct guest_state_lost_fields *fields = record_fields(record);
    const struct sim *sim = recorder_sim(oracle->recorder);
    oracle_check(oracle, record->time, false,
                 "%s lost %" PRId64 " %s of its state on its way from %s to %s; %s",
                 nested_guest_name(oracle, fields->resource), fields->fields,
                 fields->fields == 1 ? "field" : "fields",
                 sim_origin_path(sim, (uint32_t)fields->from), sim_origin_path(sim, record->origin),
                 record->text);
}

/* Counts a comparison of such a guest as a judgement. A loss has a record of its own. */
static void take_nested_pages(void *context, const struct record *record)
{
    const struct guest_pages_compared_fields *fields = record_fields(record);
    (void)oracle_passes(context, fields->pages > 0);
}

static void take_nested_state(void *context, const struct record *record)
{
    const struct guest_state_compared_fields *fields = record_fields(record);
    (void)oracle_passes(context, fields->handed + fields->loaded > 0);
}

static const struct reading readings[] = {
    READS(guest_record_kinds[GUEST_PAGES_COMPARED], take_nested_pages),
    READS(guest_record_kinds[GUEST_STATE_COMPARED], take_nested_state),
    READS(guest_record_kinds[GUEST_STATE_LOST], take_nested_state_loss),
    READS(guest_record_kinds[GUEST_PAGES_LOST], take_nested_loss),
    READS(vm_record_kinds[VM_MEMORY_RESUMED], take_resumed),
    READS(vm_record_kinds[VM_COMPARED], take_compared),
    {0},
};

const struct oracle_row memory_oracle = {
    .name = "memory",
    .meaning = "a VM resumes with the memory that it had, and over its disks as they were then",
    .readings = readings,
};
