/* checks/oracles/storage/oracle_moved_disks.c - a disk that moves keeps its content.
 *
 * A node that hung during a move and has lost the VM meanwhile still believes that its copy
 * equals the original, while the new owner writes to the original. That node cannot switch to
 * the copy, so the copy is not judged. */
#include "checks/oracles/trackers/damage.h"
#include "cluster/disks/disks_records.h"
#include "cluster/groups/groups_records.h"
#include "language/hosts/scenario_machines.h"
#include "language/vms/scenario_vms.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"

#include <inttypes.h>

struct ownership {
    int64_t epoch; /* 0: the VM has had no owner */
    uint32_t node;
    bool is_mover_stale; /* The node that moves the disk no longer owns the VM. */
};

static struct ownership *ownership_of(const struct oracle_run *oracle, int64_t vm)
{
    struct ownership *ownerships = oracle->state;
    return &ownerships[vm];
}

static bool is_in_cluster_of_vm(const struct oracle_run *oracle, uint32_t node, int64_t vm)
{
    return oracle->scenario->nodes[node].cluster == oracle->scenario->vms[vm].cluster;
}

/* Remembers the node that owns a VM in the latest epoch of the VM's cluster. */
static void take_owned(void *context, const struct record *record)
{
    const struct group_owned_fields *fields = record_fields(record);
    uint32_t node = oracle_index(context, record->origin, SCENARIO_NODE);
    struct ownership *ownership = ownership_of(context, fields->vm);
    if (is_in_cluster_of_vm(context, node, fields->vm) && fields->epoch >= ownership->epoch) {
        ownership->epoch = fields->epoch;
        ownership->node = node;
    }
}

static void take_equal(void *context, const struct record *record)
{
    const struct storage_equal_fields *fields = record_fields(record);
    uint32_t node = oracle_index(context, record->origin, SCENARIO_NODE);
    struct ownership *ownership = ownership_of(context, fields->vm);
    ownership->is_mover_stale = ownership->epoch != 0 && ownership->node != node &&
                                is_in_cluster_of_vm(context, node, fields->vm);
}

/* Checks that a moved disk and its copy are readable and equal, unless a fault has damaged the VM's
 * data or the moving node no longer owns the VM. */
static void take_compared(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct storage_compared_fields *fields = record_fields(record);
    uint32_t index = oracle_index(oracle, record->origin, SCENARIO_VM);
    const char *vm = oracle_vm_name(oracle, index);
    if (damage_affects_vm(oracle, index) || ownership_of(oracle, index)->is_mover_stale) {
        return;
    }
    oracle_check(oracle, record->time, fields->readable != 0,
                 "disk %d of %s, or its copy, is not a readable VHD at the end of its move",
                 (int)fields->disk + 1, vm);
    oracle_check(oracle, record->time, fields->equal != 0,
                 "the copy of disk %d of %s differs from the original, first in page %" PRId64,
                 (int)fields->disk + 1, vm, fields->page);
}

static void *open_state(struct oracle_run *oracle)
{
    return arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof(struct ownership));
}

static const struct reading readings[] = {
    READS(groups_record_kinds[GROUPS_OWNED], take_owned),
    READS(disks_record_kinds[DISKS_EQUAL], take_equal),
    READS(io_record_kinds[IO_MOVE_COMPARED], take_compared),
    {0},
};

const struct oracle_row moved_disks_oracle = {
    .name = "moved-disks",
    .meaning = "when a disk switches to a new place, that holds exactly what the old one holds",
    .part_of = &disk_oracle,
    .readings = readings,
    .open = open_state,
};
