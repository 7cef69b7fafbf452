#include "language/scale/scale_disks.h"

#include "language/hosts/scenario_clusters.h"
#include "language/scale/scale.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "san/disk/disk.h"
#include "sim/basics.h"

/* A hand-over may have to wait for this many pieces. A *piece* is a write of one MiB. */
#define HAND_OVER_PIECES 8
/* A flush of a spinning drive of a pool waits for so many cached writes, which a repair may leave. */
#define CACHED_REQUESTS 256
/* On NFS, a growing disk clears its spare room by writing it. The exact run has far more such room than
 * a scaled run, so a hand-over may wait for this many pieces. */
#define CLEARED_PIECES 256
/* A growing disk stores its table with some fixed requests, and one for each changed page of it. A
 * divided disk has fewer pages. The figures are those of a VHDX with blocks of 32 MiB. */
#define TABLE_REQUESTS        16
#define TABLE_PAGE_SPAN_BYTES (16 * GIB)
#define TABLE_PAGES_MAX       126

static sim_time disk_write_ns(const struct scenario_disk *disk, int64_t bytes)
{
    const struct disk_model *model = &disk_models[disk->model];
    const int64_t bytes_per_s =
        disk->throughput_bps > 0 ? disk->throughput_bps / 8 : (int64_t)model->write_rate;
    const sim_time transfer_ns = bytes * SIM_S / bytes_per_s;
    const sim_time access_ns = max_i64(disk->latency_ns, model->seek_average_ns);
    const sim_time request_ns = disk->iops > 0 ? SIM_S / disk->iops : 0;
    return transfer_ns + access_ns + request_ns;
}

sim_time scale_piece_ns(const struct scenario *scenario)
{
    sim_time longest_ns = 0;
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        longest_ns = max_i64(longest_ns, disk_write_ns(scenario->disks[i], MIB));
    }
    return longest_ns + (8 * MIB * SIM_S / scale_host_bps(scenario));
}

/* Returns the disk that holds the place, the slowest drive of its pool, or SIM_NONE. */
static uint32_t slowest_disk(const struct scenario *scenario, struct scenario_place place)
{
    if (!scenario_place_is_mirror(place)) {
        return place.disk;
    }
    const struct scenario_parts drives = scenario->clusters[place.server.index].pool.disks;
    uint32_t slowest = SIM_NONE;
    for (uint32_t i = 0; i < drives.count; i++) {
        const uint32_t drive = drives.items[i].index;
        if (slowest == SIM_NONE || disk_write_ns(scenario->disks[drive], MIB) >
                                       disk_write_ns(scenario->disks[slowest], MIB)) {
            slowest = drive;
        }
    }
    return slowest;
}

static sim_time place_write_ns(const struct scenario *scenario, struct scenario_place place,
                               int64_t bytes)
{
    const uint32_t disk = slowest_disk(scenario, place);
    return disk != SIM_NONE ? disk_write_ns(scenario->disks[disk], bytes) : 0;
}

/* Returns the work that the writes of a guest may leave in a growing disk. */
static sim_time growth_work_ns(const struct scenario *scenario, const struct scenario_vm_disk *disk)
{
    const struct scenario_place place = scenario_place_of(scenario, disk);
    if (disk->on.kind == SCENARIO_SHARE &&
        scenario->shares[disk->on.index]->protocol != SCENARIO_SMB) {
        const sim_time wire_ns = 8 * MIB * SIM_S / scale_host_bps(scenario);
        return CLEARED_PIECES * (place_write_ns(scenario, place, MIB) + wire_ns);
    }
    const int64_t pages = min_i64(disk->size_bytes / TABLE_PAGE_SPAN_BYTES, TABLE_PAGES_MAX);
    return (TABLE_REQUESTS + pages) * place_write_ns(scenario, place, PAGE_BYTES);
}

/* Returns the time of the requests that any hand-over may meet in a place. */
static sim_time queued_work_ns(const struct scenario *scenario, struct scenario_place place)
{
    const uint32_t slowest = slowest_disk(scenario, place);
    const struct scenario_disk *disk = slowest != SIM_NONE ? scenario->disks[slowest] : NULL;
    if (disk != NULL && scenario_place_is_mirror(place) && !scenario_disk_has_sheet(disk) &&
        disk_models[disk->model].rpm > 0) {
        return CACHED_REQUESTS * disk_write_ns(disk, PAGE_BYTES);
    }
    return HAND_OVER_PIECES * place_write_ns(scenario, place, MIB);
}

sim_time scale_disk_work_ns(const struct scenario *scenario, uint32_t vm)
{
    sim_time queued_ns = 0;
    sim_time growth_ns = 0;
    for (uint32_t i = 0; i < scenario->vms[vm].disk_count; i++) {
        const struct scenario_vm_disk *disk = &scenario->vms[vm].disks[i];
        queued_ns = max_i64(queued_ns, queued_work_ns(scenario, scenario_place_of(scenario, disk)));
        if (scenario_as_grows(disk->as) && scale_samples_writes(scenario, vm)) {
            growth_ns += growth_work_ns(scenario, disk);
        }
    }
    return queued_ns + growth_ns;
}

struct scale_request scale_request(const struct scenario *scenario, uint32_t vm)
{
    struct scale_request slowest = {.disk = SIM_NONE};
    for (uint32_t i = 0; i < scenario->vms[vm].disk_count; i++) {
        const uint32_t disk =
            slowest_disk(scenario, scenario_place_of(scenario, &scenario->vms[vm].disks[i]));
        const sim_time whole_ns =
            disk != SIM_NONE ? disk_write_ns(scenario->disks[disk], PAGE_BYTES) : 0;
        if (whole_ns > slowest.whole_ns) {
            slowest = (struct scale_request){
                .disk = disk,
                .whole_ns = whole_ns,
                .service_ns = whole_ns - max_i64(scenario->disks[disk]->latency_ns, 0)};
        }
    }
    return slowest;
}

sim_time scale_disk_busy_ns(const struct scenario *scenario, uint32_t disk,
                            struct scale_disk_work work)
{
    const struct scenario_disk *own = scenario->disks[disk];
    const sim_time empty_ns = disk_write_ns(own, 0);
    return max_i64(work.requests * (empty_ns - max_i64(own->latency_ns, 0)),
                   work.bytes / MIB * (disk_write_ns(own, MIB) - empty_ns));
}
