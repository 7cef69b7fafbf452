/* checks/oracles/storage/oracle_fences.c - fenced nodes cannot write. LUN reservations are
 * judged from the LUN witnesses (san/disk/lun_witness.h), and file servers from the order in
 * which writes landed. */
#include "checks/oracles/oracle.h"
#include "checks/oracles/trackers/instances.h"
#include "cluster/shares/shares_records.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "records/run_records.h"

#include <string.h>

/* Fails the oracle when a LUN's witness reports a violation of fencing. */
static void take_wrong(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct lun_wrong_fields *fields = record_fields(record);
    uint32_t lun = oracle_index(oracle, record->origin, SCENARIO_LUN);
    if (lun != SIM_NONE && fields->fenced != 0) {
        oracle_check(oracle, record->time, false, "%s: %s", oracle->scenario->luns[lun]->name,
                     record->text);
    }
}

static void take_totals(void *context, const struct record *record)
{
    const struct lun_witnessed_fields *fields = record_fields(record);
    if (fields->writes > 0) {
        oracle_check(context, record->time, true, "%s", "");
    }
}

/* Returns whether `path` is one of the VM's disks or lies in its folder. */
static bool is_file_of_vm(const struct scenario *scenario, const struct scenario_vm *vm,
                          const char *path)
{
    const struct scenario_vm_disk *disk;
    for (uint32_t cursor = 0; (disk = scenario_next_location(vm, &cursor, NULL)) != NULL;) {
        if (scenario_place_of(scenario, disk).holds_files && strcmp(disk->path, path) == 0) {
            return true;
        }
    }
    size_t length = strlen(vm->name);
    return strncmp(path, vm->name, length) == 0 && path[length] == '/';
}

static bool runs_on(const struct vm_instances *instances, int64_t node)
{
    for (uint32_t i = 0; i < instances->count; i++) {
        if (instances->items[i].node == node && instances->items[i].running) {
            return true;
        }
    }
    return false;
}

/* Checks that no other node writes to a VM's file after the node that runs the VM. If both nodes
 * run the VM, `one-instance` reports that instead. */
static void take_writer(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct scenario *scenario = oracle->scenario;
    const struct share_writer_fields *fields = record_fields(record);
    for (uint32_t vm = 0; fields->node >= 0 && fields->before >= 0 && vm < scenario->vm_count;
         vm++) {
        const struct vm_instances *instances = instances_of(oracle, vm);
        if (is_file_of_vm(scenario, &scenario->vms[vm], record->text)) {
            oracle_check(oracle, record->time,
                         runs_on(instances, fields->node) || !runs_on(instances, fields->before),
                         "a write of %s to %s landed after one of %s, where %s runs",
                         scenario->nodes[fields->node].name, record->text,
                         scenario->nodes[fields->before].name, scenario->vms[vm].name);
        }
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_LUN_WRONG], take_wrong),
    READS(run_record_kinds[RUN_LUN_WITNESSED], take_totals),
    READS(shares_record_kinds[SHARE_WRITER], take_writer),
    {0},
};

const struct oracle_row fences_oracle = {
    .name = "fences",
    .meaning =
        "no node writes to a LUN or share from which it is fenced, no aborted write lands, and "
        "no two nodes of a cluster write a sector at once",
    .readings = readings,
};
