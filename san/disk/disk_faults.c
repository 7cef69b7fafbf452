#include "rt/rt.h"
#include "san/disk/disk_health.h"
#include "san/disk/disk_holds.h"
#include "san/disk/disk_private.h"

#include "san/disk/disk_records.h"
#include "sim/assert.h"

#include <stdlib.h>

#define PPB UINT64_C(1000000000)

/* What it does, as records and draws call it. */
static const char *const words[DISK_FAULTS] = {
    [DISK_SLOW] = "slow",
    [DISK_STALL] = "stall",
    [DISK_THROTTLE] = "throttle",
    [DISK_READ_ERROR] = "read-error",
    [DISK_WRITE_ERROR] = "write-error",
    [DISK_FLUSH_ERROR] = "flush-error",
    [DISK_ROT] = "rot",
    [DISK_TORN_WRITE] = "torn-write",
    [DISK_PHANTOM_WRITE] = "phantom-write",
    [DISK_MISDIRECTED_WRITE] = "misdirected-write",
    [DISK_STALE_READ] = "stale-read",
    [DISK_LYING_FLUSH] = "lying-flush",
};

/* ---- which are active ------------------------------------------------------------------------------------------------- */

static void settle(struct disk *disk)
{
    disk->fault_kinds = 0;
    for (uint32_t i = 0; i < disk->fault_count; i++) {
        disk->fault_kinds |= 1u << disk->faults[i].setting.fault;
    }
    disk->medium.throttle_rate = (uint64_t)disk_fault_value(disk, DISK_THROTTLE);
    disk_content_remember(&disk->content, disk_has_fault(disk, DISK_STALE_READ));
}

uint64_t disk_hold_key(const struct disk *disk)
{
    return hold_key_of_thing(NULL, sim_origin_path(disk->sim, disk->origin), RT_ASPECT_ITSELF);
}

void disk_hold_request(const struct disk *disk)
{
    const sim_time now = sim_now(disk->sim);
    for (uint32_t i = 0; i < disk->fault_count; i++) {
        const struct disk_fault_setting *setting = &disk->faults[i].setting;
        if (setting->fault == DISK_SLOW && setting->value >= HOLD_LEAST_NS) {
            holds_add(holds_of(disk->sim), disk_hold_key(disk),
                      (struct hold){setting->cause, HOLD_PARTLY, now, now + setting->value});
        }
    }
}

/* Marks a disk that a fault stops, or throttles to less than half of its speed. */
static void hold_disk(const struct disk *disk, const struct disk_fault_setting *setting)
{
    if (setting->fault == DISK_STALL) {
        holds_begin(holds_of(disk->sim), disk_hold_key(disk), setting->cause, HOLD_FULLY);
    } else if (setting->fault == DISK_THROTTLE &&
               (uint64_t)setting->value < disk->options.model->write_rate / 2) {
        holds_begin(holds_of(disk->sim), disk_hold_key(disk), setting->cause, HOLD_PARTLY);
    }
}

void disk_begin_fault(struct disk *disk, const struct disk_fault_setting *setting)
{
    SIM_ASSERT(setting->fault < DISK_FAULTS);
    SIM_ASSERT(setting->value >= 0);
    SIM_ASSERT(setting->fault != DISK_THROTTLE || setting->value > 0);
    hold_disk(disk, setting);
    if (disk->fault_count == disk->fault_capacity) {
        disk->fault_capacity = disk->fault_capacity == 0 ? 4 : 2 * disk->fault_capacity;
        disk->faults = realloc(disk->faults, disk->fault_capacity * sizeof *disk->faults);
        SIM_ASSERT(disk->faults != NULL);
    }
    disk->faults[disk->fault_count++] = (struct disk_active_fault){
        .setting = *setting,
        .chance = chance_key(sim_seed(disk->sim), words[setting->fault],
                             sim_origin_path(disk->sim, disk->origin)),
    };
    settle(disk);
}

void disk_end_fault(struct disk *disk, enum disk_fault fault, uint64_t cause)
{
    bool stalled = disk_has_fault(disk, DISK_STALL);
    uint32_t left = 0;
    for (uint32_t i = 0; i < disk->fault_count; i++) {
        const struct disk_fault_setting *setting = &disk->faults[i].setting;
        if (setting->fault != fault || setting->cause != cause) {
            disk->faults[left++] = disk->faults[i];
        }
    }
    disk->fault_count = left;
    if (fault == DISK_STALL || fault == DISK_THROTTLE) {
        holds_end(holds_of(disk->sim), disk_hold_key(disk), cause);
    }
    settle(disk);
    if (stalled && !disk_has_fault(disk, DISK_STALL)) {
        disk_work_resume(disk);
    }
}

static void withdraw(void *context, struct disk_request *request)
{
    (void)context;
    request->withdrawn = true;
}

void disk_replace(struct disk *disk)
{
    disk_visit_requests(disk, withdraw, NULL);
    disk_content_commit_clears(&disk->content);
    disk_content_clear(&disk->content, 0, disk->options.sectors, false);
    while (disk->fault_count > 0) {
        disk_end_fault(disk, disk->faults[0].setting.fault, disk->faults[0].setting.cause);
    }
}

bool disk_is_readable(const struct disk *disk)
{
    return disk_is_on(disk) && !disk_has_fault(disk, DISK_READ_ERROR) &&
           !disk_has_fault(disk, DISK_STALL);
}

int64_t disk_fault_value(const struct disk *disk, enum disk_fault fault)
{
    int64_t value = 0;
    for (uint32_t i = 0; i < disk->fault_count; i++) {
        const struct disk_fault_setting *setting = &disk->faults[i].setting;
        if (setting->fault != fault) {
            continue;
        }
        if (fault != DISK_THROTTLE) {
            value += setting->value;
        } else if (value == 0 || setting->value < value) {
            value = setting->value;
        }
    }
    return value;
}

/* ---- whom they strike ------------------------------------------------------------------------------------------------- */

static bool touches(const struct disk_fault_setting *setting, struct disk_range range)
{
    return setting->sectors == 0 || (range.sector < setting->sector + setting->sectors &&
                                     setting->sector < range.sector + range.sectors);
}

const struct disk_active_fault *disk_fault_strikes(const struct disk *disk, enum disk_fault fault,
                                                   struct disk_range range, uint64_t ordinal)
{
    if (SIM_LIKELY(!disk_has_fault(disk, fault))) {
        return NULL;
    }
    for (uint32_t i = 0; i < disk->fault_count; i++) {
        const struct disk_active_fault *active = &disk->faults[i];
        uint64_t share = active->setting.share_ppb;
        if (active->setting.fault == fault && touches(&active->setting, range) &&
            chance_hit(active->chance, ordinal, share == 0 ? PPB : share, PPB)) {
            return active;
        }
    }
    return NULL;
}

void disk_say_lied(struct disk *disk, const struct disk_active_fault *active,
                   struct disk_range range)
{
    const int64_t values[] = {(int64_t)range.sector, (int64_t)range.sectors};
    recorder_record(disk->recorder, disk->options.record_base + DISK_LIED, disk->origin,
                    active->setting.cause, values, words[active->setting.fault]);
}

/* Another page of the fault's range, or of the disk. */
static int64_t draw_shift(const struct disk *disk, const struct disk_active_fault *active,
                          struct disk_range range, uint64_t ordinal)
{
    const struct disk_fault_setting *setting = &active->setting;
    uint64_t first = setting->sectors == 0 ? 0 : setting->sector / DISK_PAGE_SECTORS;
    uint64_t count = setting->sectors == 0
                         ? disk->pages
                         : (setting->sector + setting->sectors - 1) / DISK_PAGE_SECTORS - first + 1;
    uint64_t to = first + chance_below(active->chance, ~ordinal, count);
    return (int64_t)to - (int64_t)(range.sector / DISK_PAGE_SECTORS);
}

uint64_t disk_draw_torn(const struct disk *disk, struct chance chance, uint64_t ordinal,
                        struct disk_range range)
{
    uint64_t unit = disk->options.atomic_bytes / DISK_SECTOR_BYTES;
    uint64_t first = range.sector / unit;
    uint64_t units = (range.sector + range.sectors - 1) / unit - first + 1;
    uint64_t end = (first + chance_below(chance, ordinal, units)) * unit;
    return end > range.sector ? end - range.sector : 0;
}

bool disk_write_slips(struct disk *disk, struct disk_range range, uint64_t *sectors, int64_t *shift)
{
    uint64_t ordinal = disk->write_count++;
    const struct disk_active_fault *active;
    *sectors = range.sectors;
    *shift = 0;
    if (SIM_LIKELY(disk->fault_kinds == 0)) {
        return false;
    }
    if ((active = disk_fault_strikes(disk, DISK_PHANTOM_WRITE, range, ordinal)) != NULL) {
        *sectors = 0;
    } else if ((active = disk_fault_strikes(disk, DISK_TORN_WRITE, range, ordinal)) != NULL) {
        *sectors = disk_draw_torn(disk, active->chance, ~ordinal, range);
    } else if ((active = disk_fault_strikes(disk, DISK_MISDIRECTED_WRITE, range, ordinal)) !=
               NULL) {
        *shift = draw_shift(disk, active, range, ordinal);
    }
    if (*sectors == range.sectors && *shift == 0) {
        return false;
    }
    disk_say_lied(disk, active, range);
    return true;
}
