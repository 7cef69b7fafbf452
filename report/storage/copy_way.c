/* report/storage/copy_way.c - finds the slowest part on the way of a copy. */
#include "report/storage/copy_way.h"

#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_storage.h"
#include "san/disk/disk.h"
#include "sim/basics.h"

/* A part was the bottleneck if the copy's rate lay between these percentages of the part's rate.
 * Headers and round trips take some of that rate, and a scaled run is inexact. */
#define FULL_PERCENT   70U
#define BEYOND_PERCENT 110U

static uint64_t percent_of(const struct copy_way *way, uint64_t bps)
{
    return report_percent(report_bps(way->bytes, way->took_ns), bps);
}

void copy_way_add(struct copy_way *way, const struct scenario *scenario, int64_t bps,
                  const char *lead, const char *name)
{
    const uint64_t full_bps = bps > 0 ? (uint64_t)bps * (uint64_t)scenario->divisor : 0;
    if (full_bps > 0 && percent_of(way, full_bps) <= BEYOND_PERCENT &&
        (way->bps == 0 || full_bps < way->bps)) {
        way->bps = full_bps;
        way->lead = lead;
        way->name = name;
    }
}

void copy_way_add_network(struct copy_way *way, const struct scenario *scenario,
                          const struct scenario_indices *from, const struct scenario_indices *to)
{
    const uint32_t far = scenario_meeting(scenario, from, to);
    const uint32_t near = far != SIM_NONE ? scenario_nic_towards(scenario, from, far) : SIM_NONE;
    if (near == SIM_NONE) {
        return;
    }
    const uint64_t lines = scenario_route(scenario, near, far).lines;
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        if ((lines >> i & 1) != 0) {
            copy_way_add(way, scenario, scenario->lines[i].rate_bps, "the line ",
                         scenario->lines[i].label.shown);
        }
    }
    const uint32_t ends[] = {near, far};
    for (size_t i = 0; i < ARRAY_LENGTH(ends); i++) {
        copy_way_add(way, scenario, scenario->networks[ends[i]].rate_bps, "the network ",
                     scenario->networks[ends[i]].label.shown);
    }
}

int64_t copy_way_disk_bps(const struct scenario *scenario, uint32_t disk, bool writes)
{
    const struct scenario_disk *own = scenario->disks[disk];
    const struct disk_model *model = &disk_models[own->model];
    const int64_t of_model = 8 * (int64_t)(writes ? model->write_rate : model->read_rate);
    return (own->throughput_bps > 0 ? own->throughput_bps : of_model) / scenario->divisor;
}

void copy_way_add_disk(struct copy_way *way, const struct scenario *scenario, uint32_t disk,
                       bool writes)
{
    if (disk != SIM_NONE) {
        copy_way_add(way, scenario, copy_way_disk_bps(scenario, disk, writes), "the disk ",
                     scenario->disks[disk]->label.shown);
    }
}

bool copy_way_is_full(const struct copy_way *way)
{
    return percent_of(way, way->bps) >= FULL_PERCENT;
}

bool copy_way_describe(struct report_text *text, const struct copy_way *way)
{
    char size[REPORT_FIGURE_BYTES], rate[REPORT_FIGURE_BYTES], limit[REPORT_FIGURE_BYTES];
    if (way->bps == 0) {
        return false;
    }
    report_size(way->bytes, size);
    report_rate(report_bps(way->bytes, way->took_ns), rate);
    report_rate(way->bps, limit);
    if (copy_way_is_full(way)) {
        report_add(text, "was limited by %s%s", way->lead, way->name);
        report_end_gist(text);
        report_add(text, ": it copied %s at %s, of at most %s", size, rate, limit);
    } else if (way->bytes > 0) {
        report_add(text, "copied %s at %s", size, rate);
        report_end_gist(text);
        report_add(text, "; the tightest limit on its way is %s%s, with %s", way->lead, way->name,
                   limit);
    } else {
        report_add(text, "has %s%s as the tightest limit on its way", way->lead, way->name);
        report_end_gist(text);
        report_add(text, ", with %s", limit);
    }
    return true;
}
