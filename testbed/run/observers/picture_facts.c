#include "testbed/run/observers/picture_facts.h"

#include "base/report_text.h"
#include "checks/service/run_service.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/real_hosts.h"
#include "records/picture_records.h"
#include "records/record_pieces.h"
#include "sim/basics.h"

__extension__ static const struct record_kind kinds[] = {RECORD_ROWS(PICTURE_RECORD_LIST)};

static uint32_t origin_of(const struct world *world, struct scenario_part part)
{
    return sim_origin_find(world->sim, scenario_part_name(world->scenario, part));
}

static void declare(struct world *world, uint32_t kind, struct scenario_part part)
{
    (void)recorder_record(world->recorder, kind, origin_of(world, part), 0, NULL, NULL);
}

static void declare_real_hosts(struct world *world, uint32_t kind)
{
    const struct scenario *scenario = world->scenario;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        const uint32_t vm = real_host_system(scenario, node);
        if (vm != SIM_NONE) {
            (void)recorder_record(world->recorder, kind, world->vm_specs[vm].origin, 0,
                                  RECORD_VALUES(part_real_host, .node = world->nodes[node].origin),
                                  real_host_hypervisor(scenario, vm));
        }
    }
}

static void declare_volumes(struct world *world, uint32_t kind)
{
    const struct scenario *scenario = world->scenario;
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        const uint32_t lun = scenario->volumes[i]->lun;
        if (lun != SIM_NONE) {
            const uint32_t array = world->sans[scenario->luns[lun]->san].origin;
            (void)recorder_record(world->recorder, kind,
                                  origin_of(world, (struct scenario_part){SCENARIO_VOLUME, i}), 0,
                                  RECORD_VALUES(part_volume, .array = array), NULL);
        }
    }
}

void picture_facts_begin(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    const uint32_t base = recorder_add_kinds(world->recorder, kinds, PICTURE_RECORDS);
    for (uint32_t kind = 0; kind < PICTURE_RECORDS; kind++) {
        recorder_want(world->recorder, base + kind);
    }

    declare_real_hosts(world, base + PICTURE_REAL_HOST);
    declare_volumes(world, base + PICTURE_VOLUME);
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (scenario_volume_is_on_ceph(scenario->volumes[i])) {
            declare(world, base + PICTURE_CEPH_POOL, (struct scenario_part){SCENARIO_VOLUME, i});
        }
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        for (member_set set = cluster->pool.ceph.monitor_set; set != 0; set &= set - 1) {
            declare(world, base + PICTURE_CEPH_MONITOR,
                    cluster->nodes.items[member_set_first(set)]);
        }
    }
}

static void record_harm(struct world *world, const struct harm_entry *entry)
{
    const uint32_t item = entry->worst != NULL ? entry->worst->cause.item : entry->order;
    const uint32_t subject =
        entry->subject_count > 0 ? sim_origin_find(world->sim, entry->subjects[0]) : SIM_NONE;
    const struct judged_harm_fields fields = {.kind = entry->size.kind,
                                              .unit = entry->size.unit,
                                              .amount = entry->size.amount,
                                              .open = entry->size.is_open,
                                              .times = entry->times,
                                              .subjects = entry->subject_count,
                                              .item = item != SIM_NONE ? world->action_origins[item]
                                                                       : SIM_NONE,
                                              .caveat = entry->caveat != NULL};
    struct report_text summary = {0};
    report_add(&summary, "%.*s", (int)record_piece_length(entry->summary), entry->summary);
    (void)recorder_record(world->recorder,
                          recorder_kind_find(world->recorder, kinds[PICTURE_HARM].name),
                          subject != SIM_NONE ? subject : world->control_origin, 0,
                          (const int64_t *)&fields, summary.bytes);
}

static void record_lack(struct world *world, uint32_t kind, const struct lack_interval *interval,
                        uint32_t harm)
{
    struct report_text reason = {0};
    report_add(&reason, "%s", lack_reasons[interval->cause.reason].name);
    if (interval->part != NULL) {
        report_add(&reason, " (%s)", interval->part);
    }

    /* The amount of a lack of data, or of a loss in an instant, may be a count. */
    const sim_time length_ns = interval->until - interval->from;
    const uint32_t item = interval->cause.item;
    const struct judged_lack_fields fields = {
        .lack = interval->lack,
        .from = interval->from,
        .until = interval->until,
        .ended = interval->has_ended,
        .lost = interval->lack == LACK_DATA ? length_ns : min_i64(interval->amount, length_ns),
        .item = item != SIM_NONE ? world->action_origins[item] : SIM_NONE,
        .harm = harm};
    (void)recorder_record(world->recorder, kind,
                          origin_of(world, run_service_part(interval->subject)), 0,
                          (const int64_t *)&fields, reason.bytes);
}

/* The start of an interval, and its index in the record, which breaks ties. */
struct start {
    sim_time at;
    uint32_t index;
    uint32_t harm; /* The number of its entry, from 1, or 0. */
};

static int compare_starts(const void *first, const void *second)
{
    const struct start *a = first;
    const struct start *b = second;
    if (a->at != b->at) {
        return a->at < b->at ? -1 : 1;
    }
    return (a->index > b->index) - (a->index < b->index);
}

void picture_facts_record_harms(struct world *world, const struct judge *judge,
                                const struct harm_list *harms)
{
    struct lack_record record = run_service_record(judge);
    struct start *starts = checked_calloc((size_t)record.count + 1, sizeof *starts);
    for (uint32_t i = 0; i < record.count; i++) {
        starts[i] = (struct start){record.items[i].from, i, 0};
    }
    for (uint32_t i = 0; i < harms->count; i++) {
        record_harm(world, &harms->items[i]);
        for (uint32_t k = 0; k < harms->items[i].interval_count; k++) {
            starts[harms->items[i].intervals[k]].harm = i + 1;
        }
    }
    qsort(starts, record.count, sizeof *starts, compare_starts);

    const uint32_t kind = recorder_kind_find(world->recorder, kinds[PICTURE_LACK].name);
    for (uint32_t i = 0; i < record.count; i++) {
        record_lack(world, kind, &record.items[starts[i].index], starts[i].harm);
    }
    free(starts);
    lack_record_close(&record);
}

void picture_facts_record_caveat(struct world *world, size_t caveat_at, bool is_told)
{
    const uint32_t kind = recorder_kind_find(world->recorder, kinds[PICTURE_HEADLINE_CAVEAT].name);
    (void)recorder_record(
        world->recorder, kind, world->control_origin, 0,
        RECORD_VALUES(judged_headline, .caveat_at = (int64_t)caveat_at, .told = is_told), NULL);
}
