/* checks/oracles/hosts/oracle_hot_plug.c - a VM's hardware matches the disk changes that nodes
 * have reported.
 *
 * While a change is in progress, and after a change that did not finish, the disk may be in
 * either state. */
#include "checks/oracles/oracle.h"
#include "cluster/disks/disks_records.h"
#include "cluster/replica/replica_records.h"
#include "cluster/snapshots/snapshots_records.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"

enum attachment { UNCHANGED, EITHER, ADDED, REMOVED };

/* The range of sizes that a disk may have at one site. A bound of 0 stands for the disk's
 * initial size. */
struct size_range {
    int64_t min_bytes, max_bytes;
    /* The next size seen may be smaller, because a snapshot's memory was loaded. */
    bool may_be_older;
};

struct expected_disks {
    uint8_t *attachments;     /* The expected state (enum attachment) of each disk. */
    struct size_range *sizes; /* by disk, then by site */
    /* The current and the previous site of a replicated VM. Adding and removing disks is checked
     * only at site 0. */
    int64_t site, former_site;
};

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct expected_disks *vms = arena_alloc(oracle->arena, scenario->vm_count * sizeof *vms);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        vms[vm].attachments = arena_alloc(oracle->arena, scenario->vms[vm].disk_count);
        vms[vm].sizes = arena_alloc(oracle->arena, sizeof *vms->sizes * SCENARIO_SITES_MAX *
                                                       scenario->vms[vm].disk_count);
    }
    return vms;
}

static uint8_t *attachment_of(const struct oracle_run *oracle, int64_t vm, int64_t disk)
{
    return &((struct expected_disks *)oracle->state)[vm].attachments[disk];
}

static struct size_range *size_range_of(const struct oracle_run *oracle, int64_t vm, int64_t disk,
                                        int64_t site)
{
    return &((struct expected_disks *)oracle->state)[vm].sizes[disk * SCENARIO_SITES_MAX + site];
}

/* Tracks a VM's current site through failovers and their cancellation. Ignores test failovers. */
static void take_life(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct replica_life_fields *fields = record_fields(record);
    struct expected_disks *vm = &((struct expected_disks *)oracle->state)[fields->vm];
    if (fields->how == REPLICA_HOW_CANCELLED) {
        vm->site = vm->former_site;
    } else if (fields->how != REPLICA_HOW_TEST && vm->site != fields->site) {
        vm->former_site = vm->site;
        vm->site = fields->site;
    }
}

/* Sets the expected state of the record's disk, if the record comes from site 0. */
static void expect_attachment(struct oracle_run *oracle, const struct record *record,
                              enum attachment attachment)
{
    const struct scsi_changing_fields *fields = record_fields(record);
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    if (scenario_site_of(oracle->scenario, (uint32_t)fields->vm, node) == 0) {
        *attachment_of(oracle, fields->vm, fields->disk) = (uint8_t)attachment;
    }
}

static void take_changing(void *context, const struct record *record)
{
    expect_attachment(context, record, EITHER);
}

static void take_changed(void *context, const struct record *record)
{
    const struct scsi_changed_fields *fields = record_fields(record);
    expect_attachment(context, record, fields->attached != 0 ? ADDED : REMOVED);
}

/* Allows either state for all disks when a snapshot's memory is loaded. The guest resumes with
 * the disks that it had at the snapshot, and finishes its requests to them. */
static void take_snapshot_step(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct snapshot_step_fields *fields = record_fields(record);
    if (!record_says(record, SNAPSHOT_STEP_LOAD_MEMORY)) {
        return;
    }
    for (uint32_t i = 0; i < oracle->scenario->vms[fields->vm].disk_count; i++) {
        *attachment_of(oracle, fields->vm, i) = EITHER;
        size_range_of(oracle, fields->vm, i,
                      ((struct expected_disks *)oracle->state)[fields->vm].site)
            ->may_be_older = true;
    }
}

/* Fails the oracle with `message` if the expected state of the record's disk is `forbidden`. */
static void check_attachment(struct oracle_run *oracle, const struct record *record,
                             enum attachment forbidden, const char *message)
{
    const struct scsi_disk_fields *fields = record_fields(record);
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    if (vm == SIM_NONE || ((const struct expected_disks *)oracle->state)[vm].site != 0) {
        return;
    }
    enum attachment attachment = *attachment_of(oracle, vm, fields->disk);
    if (attachment == UNCHANGED) {
        attachment = oracle->scenario->vms[vm].disks[fields->disk].attached ? ADDED : REMOVED;
    }
    oracle_check(oracle, record->time, attachment != forbidden, "disk %d of %s %s",
                 (int)fields->disk + 1, oracle_vm_name(oracle, vm), message);
}

static void take_disk(void *context, const struct record *record)
{
    const struct scsi_disk_fields *fields = record_fields(record);
    if (fields->attached != 0) {
        check_attachment(context, record, REMOVED, "is attached though it was removed");
    } else {
        check_attachment(context, record, ADDED, "is missing though it was added");
    }
}

static void take_drained(void *context, const struct record *record)
{
    check_attachment(context, record, REMOVED, "served a request after it was removed");
}

/* ---- sizes ---- */

static struct size_range *size_range_of_resize(struct oracle_run *oracle,
                                               const struct record *record)
{
    const struct storage_resizing_fields *fields = record_fields(record);
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    return size_range_of(oracle, fields->vm, fields->disk,
                         scenario_site_of(oracle->scenario, (uint32_t)fields->vm, node));
}

static void take_resizing(void *context, const struct record *record)
{
    const struct storage_resizing_fields *fields = record_fields(record);
    struct size_range *size = size_range_of_resize(context, record);
    size->max_bytes = max_i64(size->max_bytes, fields->bytes);
}

static void take_resized(void *context, const struct record *record)
{
    const struct storage_resized_fields *fields = record_fields(record);
    size_range_of_resize(context, record)->min_bytes = fields->bytes;
}

/* Checks that a disk is no larger than configured or ordered and, unless it may be in an older
 * state, no smaller than before. */
static void take_size(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct storage_size_fields *fields = record_fields(record);
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    if (vm == SIM_NONE) {
        return;
    }
    int64_t disk = fields->disk, bytes = fields->bytes;
    struct size_range *size = size_range_of(oracle, vm, disk, fields->site);
    bool is_ordered =
        bytes <= size->max_bytes || bytes == oracle->scenario->vms[vm].disks[disk].size_bytes;
    oracle_check(oracle, record->time,
                 is_ordered && (bytes >= size->min_bytes || size->may_be_older),
                 "disk %d of %s is %s", (int)disk + 1, oracle_vm_name(oracle, vm),
                 is_ordered ? "smaller than it was" : "larger than anybody has made it");
    size->min_bytes = max_i64(size->min_bytes, bytes);
    size->may_be_older = false;
}

static const struct reading readings[] = {
    READS(disks_record_kinds[DISKS_RESIZING], take_resizing),
    READS(disks_record_kinds[DISKS_RESIZED], take_resized),
    READS(io_record_kinds[IO_DISK_SIZE], take_size),
    READS(replica_record_kinds[REPLICA_LIFE], take_life),
    READS(snapshot_record_kinds[SNAPSHOT_STEP], take_snapshot_step),
    READS(disks_record_kinds[DISKS_CHANGING], take_changing),
    READS(disks_record_kinds[DISKS_CHANGED], take_changed),
    READS(io_record_kinds[IO_SCSI_DISK], take_disk),
    READS(io_record_kinds[IO_DRAINED], take_drained),
    {0},
};

const struct oracle_row hot_plug_oracle = {
    .name = "hot-plug",
    .meaning =
        "a removed disk gets no I/O, and disks stay added, removed or enlarged across reboots, "
        "migrations and failovers",
    .readings = readings,
    .open = open_state,
};
