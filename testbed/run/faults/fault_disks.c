#include "testbed/run/faults/fault_private.h"

#include "sim/assert.h"

/* What each kind is to a disk. */
static const struct {
    enum fault_kind kind;
    enum disk_fault fault;
    bool is_share;
} kinds[] = {
    {FAULT_DISK_LATENCY, DISK_SLOW, false},
    {FAULT_DISK_STALL, DISK_STALL, false},
    {FAULT_DISK_THROTTLE, DISK_THROTTLE, false},
    {FAULT_READ_ERRORS, DISK_READ_ERROR, true},
    {FAULT_WRITE_ERRORS, DISK_WRITE_ERROR, true},
    {FAULT_FLUSH_ERRORS, DISK_FLUSH_ERROR, true},
    {FAULT_ROT, DISK_ROT, true},
    {FAULT_TORN_WRITES, DISK_TORN_WRITE, true},
    {FAULT_PHANTOM_WRITES, DISK_PHANTOM_WRITE, true},
    {FAULT_MISDIRECTED_WRITES, DISK_MISDIRECTED_WRITE, true},
    {FAULT_STALE_READS, DISK_STALE_READ, true},
    {FAULT_LYING_FLUSHES, DISK_LYING_FLUSH, true},
    {FAULT_DISK_DEAD, DISK_READ_ERROR, false},
    {FAULT_DISK_DEAD, DISK_WRITE_ERROR, false},
    {FAULT_DISK_DEAD, DISK_FLUSH_ERROR, false},
};

static void begin(struct disk *disk, const struct scenario_fault *fault, uint32_t row,
                  uint64_t cause)
{
    int64_t value = fault->value[kinds[row].kind];
    uint64_t first = (uint64_t)fault->start_bytes / DISK_SECTOR_BYTES;
    uint64_t left = disk_sectors(disk) - first;
    uint64_t span = fault->span_bytes == QUANTITY_ABSENT
                        ? left
                        : (uint64_t)fault->span_bytes / DISK_SECTOR_BYTES;
    struct disk_fault_setting setting = {
        .fault = kinds[row].fault,
        .sector = first,
        .sectors = span < left ? span : left,
        .share_ppb = kinds[row].is_share ? (uint64_t)value : 0,
        .value = kinds[row].is_share ? 0 : value,
        .cause = cause,
    };
    if (kinds[row].kind == FAULT_DISK_THROTTLE) {
        setting.value /= 8;
    }
    disk_begin_fault(disk, &setting);
}

void fault_disks_change(struct fault_driver *driver, const struct active *active, bool begins)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    for (uint32_t row = 0; row < sizeof kinds / sizeof *kinds; row++) {
        for (uint32_t i = 0; fault_has(fault, kinds[row].kind) && i < fault->disks.count; i++) {
            struct disk *disk = driver->world->disks[fault->disks.items[i].index].disk;
            if (begins) {
                begin(disk, fault, row, active->cause);
            } else {
                disk_end_fault(disk, kinds[row].fault, active->cause);
            }
        }
    }
}
