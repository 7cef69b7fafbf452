#include "language/scale/scale_error_bounds.h"

#include "cluster/migration/migration_wire.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/scale/scale.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "san/disk/disk.h"
#include "sim/basics.h"

/* A change of an error bound needs new evidence (scale_trust.h), from worlds that played no part in
 * choosing that bound. */
#define COPY_PERCENT           10
#define MIRRORED_COPY_PERCENT  30
#define CACHED_COPY_PERCENT    30
#define CONTENDED_MOVE_PERCENT 100 /* A storage move on a full link or a spinning disk. */
#define COPY_PIECES            16
#define SMB_MOVE_PIECES        32
/* The assumed processor time for one migrated page, on both hosts together. */
#define PAGE_PROCESSING_NS (6 * SIM_US)

/* Returns whether the fault takes down a link, a connection, or a machine other than a VM. */
static bool breaks_connections(const struct scenario_fault *fault)
{
    const bool stops_machine = fault->value[FAULT_CRASH] > 0 || fault->value[FAULT_FREEZE] > 0 ||
                               fault->value[FAULT_REBOOT] > 0 ||
                               fault->value[FAULT_PARTITION] > 0 ||
                               fault->value[FAULT_SERVICE_CRASH] > 0;
    return fault->target == SCENARIO_FAULT_CONNECTION || fault->value[FAULT_DOWN] > 0 ||
           fault->value[FAULT_FLAP] > 0 || (stops_machine && fault->machine.kind != SCENARIO_VM);
}

static bool may_break_connections(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_FAULT && !item->of_checkup && !item->of_state &&
            breaks_connections(&item->action.fault)) {
            return true;
        }
    }
    return false;
}

/* Returns the lowest rate among the networks that migrations list first in `over`, or
 * scale_host_bps if no migration lists a network. */
static int64_t slowest_migration_bps(const struct scenario *scenario)
{
    int64_t bps = INT64_MAX;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (scenario_action_moves_one(item->kind) && item->action.migrate.over.count > 0) {
            bps = min_i64(bps, scenario->networks[item->action.migrate.over.items[0]].rate_bps);
        }
    }
    return bps < INT64_MAX ? bps : scale_host_bps(scenario);
}

/* Returns the downtime error that a triggered rate fault may cause. In a scaled run, a short
 * last round keeps the rate of the earlier rounds, even if the fault starts at the pause. */
static sim_time last_round_error_ns(const struct scenario *scenario, int64_t scale)
{
    sim_time longest_ns = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_FAULT && item->trigger != SCENARIO_AT &&
            item->action.fault.value[FAULT_RATE] > 0) {
            longest_ns =
                max_i64(longest_ns, 8 * SIM_S * PAGE_BYTES / item->action.fault.value[FAULT_RATE]);
        }
    }
    return longest_ns * scale * MIGRATION_BATCH_PAGES;
}

static sim_time shortest_switch_over_ns(const struct scenario *scenario)
{
    sim_time shortest_ns = SIM_NEVER;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (scenario->nodes[i].cluster != SIM_NONE) {
            shortest_ns = min_i64(shortest_ns, scenario->nodes[i].migration.switch_over_ns);
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].node != SIM_NONE) {
            shortest_ns = min_i64(shortest_ns,
                                  scenario->nodes[scenario->vms[i].node].migration.switch_over_ns);
        }
    }
    return max_i64(shortest_ns, 0);
}

static void add_policy(struct scale_policies *all, const struct scenario_policy *policy)
{
    all->threshold_ns = max_i64(all->threshold_ns, policy->threshold_ns);
    all->may_abort |= policy->remedy == SCENARIO_REMEDY_ABORT;
    all->may_post_copy |= scenario_policy_has_post_copy(policy);
}

struct scale_policies scale_policies(const struct scenario *scenario)
{
    struct scale_policies all = {0};
    add_policy(&all, &scenario->policy);
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        add_policy(&all, &scenario->clusters[i].policy);
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (scenario->timeline[i].kind == SCENARIO_MIGRATE) {
            add_policy(&all, &scenario->timeline[i].action.migrate.policy);
        }
    }
    return all;
}

/* Returns the relative error bound of copy times. The calendars that model storage in a scaled
 * run serve requests in order. They do not model how a cache or an elevator merges requests,
 * which copy of a mirror is less busy, or whether the reads and writes of a move overlap on a
 * full link. */
static int64_t copy_percent(const struct scenario *scenario)
{
    const bool moves_disks = scale_work(scenario).moves_disks;
    const int64_t link_bps = scale_host_bps(scenario);
    int64_t percent = scenario_has_mirrors(scenario) ? MIRRORED_COPY_PERCENT : COPY_PERCENT;
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        const struct scenario_disk *disk = scenario->disks[i];
        const struct disk_model *model = &disk_models[disk->model];
        const int64_t bps =
            disk->throughput_bps > 0 ? disk->throughput_bps : 8 * (int64_t)model->write_rate;
        if (!scenario_disk_has_sheet(disk) && model->loss != DISK_KEEPS_ALL) {
            percent = max_i64(percent, CACHED_COPY_PERCENT);
        }
        if (moves_disks && (bps > link_bps || model->rpm > 0)) {
            percent = max_i64(percent, CONTENDED_MOVE_PERCENT);
        }
    }
    return percent;
}

static bool has_smb_share(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->share_count; i++) {
        if (scenario->shares[i]->protocol == SCENARIO_SMB) {
            return true;
        }
    }
    return false;
}

/* Returns the absolute error bound of copy times, in pieces. A storage move on SMB needs about
 * 30 requests to find a fragment, and a single sampled write can create a fragment. */
static int64_t copy_pieces(const struct scenario *scenario, bool moves_disks)
{
    return moves_disks && has_smb_share(scenario) ? SMB_MOVE_PIECES : COPY_PIECES;
}

struct scale_error_bounds scale_error_bounds(const struct scenario *scenario, int64_t scale)
{
    /* The time to send one page and to process it on both hosts. */
    const sim_time page_ns =
        scale * ((8 * SIM_S * PAGE_BYTES / slowest_migration_bps(scenario)) + PAGE_PROCESSING_NS);
    const sim_time piece_ns = scale * scale_piece_ns(scenario);
    const struct scale_work work = scale_work(scenario);
    const bool has_mirrors = scenario_has_mirrors(scenario);
    const sim_time downtime_ns = (4 * page_ns) + last_round_error_ns(scenario, scale);
    const sim_time copy_ns = copy_pieces(scenario, work.moves_disks) * piece_ns;
    const sim_time outage_ns =
        may_break_connections(scenario) ? SCALE_RETRY_BOUND_NS : SCALE_STALL_BOUND_NS;

    return (struct scale_error_bounds){
        .by_figure = {[FIGURE_MIGRATION] = {.percent = 5, .absolute = 16 * page_ns},
                      [FIGURE_DOWNTIME] = {.percent = 10, .absolute = downtime_ns},
                      [FIGURE_COPY] = {.percent = copy_percent(scenario), .absolute = copy_ns},
                      [FIGURE_CYCLE] = {.percent = 60, .absolute = 16 * piece_ns},
                      [FIGURE_FAILOVER] = {.percent = 60, .absolute = 16 * piece_ns},
                      [FIGURE_RESTART] = {.absolute = SCALE_STALL_BOUND_NS},
                      [FIGURE_STALL] = {.absolute = SCALE_STALL_BOUND_NS},
                      [FIGURE_OUTAGE] = {.absolute = outage_ns},
                      [FIGURE_MEDIAN] = {.percent = 10},
                      [FIGURE_PAGES] = {.percent = 5, .absolute = 4 * scale},
                      [FIGURE_MEMORY_BYTES] = {.percent = 5, .absolute = 4 * scale * PAGE_BYTES},
                      [FIGURE_DISK_BYTES] = {.percent = has_mirrors ? 15 : 5,
                                             .absolute = 2 * scale * MIB},
                      [FIGURE_REQUESTS] = {.percent = 5, .absolute = 4 * scale},
                      [FIGURE_SPACE] = {.percent = 5, .absolute = 128 * scale * MIB},
                      [FIGURE_ROUNDS] = {.percent = 20, .absolute = 1},
                      [FIGURE_RATE] = {.percent = 10}},
        .copies = work.copies,
        .switch_over_ns = shortest_switch_over_ns(scenario),
        .threshold_ns = scale_policies(scenario).threshold_ns,
    };
}
