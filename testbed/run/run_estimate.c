#include "testbed/run/run_estimate.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* What is overdue, such as a migration in its later rounds, is expected to take a quarter longer
 * than it has so far. */
#define OVERDUE_FACTOR 1.25

static bool moves_vms(const struct scenario_item *item)
{
    return scenario_action_moves_one(item->kind) || scenario_action_moves_many(item->kind);
}

static double transfer_ns(const struct scenario *scenario, double bytes, uint32_t network)
{
    return bytes * (8 * (double)SIM_S) / (double)scenario->networks[network].rate_bps;
}

/* Returns the fastest of the networks, or SIM_NONE if the list is empty. */
static uint32_t fastest_network(const struct scenario *scenario,
                                const struct scenario_indices *networks)
{
    uint32_t fastest = SIM_NONE;
    for (uint32_t i = 0; i < networks->count; i++) {
        uint32_t network = networks->items[i];
        if (fastest == SIM_NONE ||
            scenario->networks[network].rate_bps > scenario->networks[fastest].rate_bps) {
            fastest = network;
        }
    }
    return fastest;
}

/* Returns the time to copy a VM's memory once, over the network that its migration has chosen,
 * or else over the fastest candidate. */
static double memory_copy_ns(const struct run *run, const struct scenario *scenario, uint32_t item)
{
    const struct scenario_migrate *migrate = &scenario->timeline[item].action.migrate;
    const struct scenario_vm *vm = &scenario->vms[migrate->vm];
    uint32_t network = judge_migration(run_judge(run), item)->network;
    if (network == SIM_NONE) {
        network = fastest_network(scenario, &migrate->over);
    }
    if (network == SIM_NONE) {
        return 0;
    }
    double nonzero_fraction = 1 - (double)vm->guest.content.zero_ppb / (double)QUANTITY_WHOLE_PPB;
    return transfer_ns(scenario, nonzero_fraction * (double)vm->startup_bytes, network);
}

/* Returns the time that the nodes of a patch spend rebooting, which is most of a patch. */
static double reboots_ns(const struct scenario *scenario, const struct scenario_item *patch)
{
    const uint32_t listed = item_indices(patch, "nodes").count;
    const uint32_t count =
        listed > 0 ? listed : scenario->clusters[item_index(patch, "cluster")].nodes.count;
    return (double)count * (double)item_quantity(patch, "reboot");
}

/* Estimates how long a timeline item takes, from the data that it sends, its reboots or its
 * `for`. */
static double estimate_item_ns(const struct run *run, const struct scenario *scenario,
                               uint32_t index)
{
    const struct scenario_item *item = &scenario->timeline[index];
    if (scenario_action_moves_one(item->kind)) {
        return memory_copy_ns(run, scenario, index);
    }
    if (item->kind == SCENARIO_BULK) {
        return transfer_ns(scenario, (double)item->action.bulk.bytes, item->action.bulk.over);
    }
    if (item->kind == SCENARIO_PATCH) {
        return reboots_ns(scenario, item);
    }
    if (!scenario_action_moves_many(item->kind)) {
        return max_double(0, (double)item_optional_quantity(item, "for"));
    }
    double sum_ns = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (scenario->vms[vm].node == item->action.drain.node) {
            sum_ns += memory_copy_ns(run, scenario, item->action.drain.first_move + vm);
        }
    }
    return sum_ns;
}

/* Returns the ratio of actual to estimated duration for the drains and migrations that have
 * ended, or 1 if there are none. */
static double correction_factor(const struct run *run, const struct scenario *scenario)
{
    double estimated_ns = 0, actual_ns = 0;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const char *outcome = NULL;
        sim_time end = judge_action_end(run_judge(run), i, &outcome);
        if (end != SIM_NEVER && moves_vms(&scenario->timeline[i])) {
            estimated_ns += estimate_item_ns(run, scenario, i);
            actual_ns += (double)(end - judge_action_start(run_judge(run), i));
        }
    }
    return estimated_ns > 0 ? actual_ns / estimated_ns : 1;
}

sim_time run_estimate_end(const struct run *run, const struct scenario *scenario)
{
    sim_time limit = run_end_at_most(run);
    if (scenario->end.kind == SCENARIO_END_AT) {
        return min_i64(scenario->end.at_ns, limit);
    }

    double now = (double)run_now(run);
    double factor = correction_factor(run, scenario);
    double last_end_ns = 0;
    double conditional_ns = 0;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        const char *outcome = NULL;
        sim_time start = judge_action_start(run_judge(run), i);
        sim_time end = judge_action_end(run_judge(run), i, &outcome);
        double duration_ns = estimate_item_ns(run, scenario, i) * (moves_vms(item) ? factor : 1);

        if (end != SIM_NEVER) {
            last_end_ns = max_double(last_end_ns, (double)end);
        } else if (start != SIM_NEVER) {
            double elapsed_ns = now - (double)start;
            bool is_overdue = duration_ns != 0 && elapsed_ns >= duration_ns;
            if (is_overdue) {
                duration_ns = elapsed_ns * OVERDUE_FACTOR;
            }
            last_end_ns = max_double(last_end_ns, (double)start + duration_ns);
        } else if (item->when == NULL) {
            last_end_ns = max_double(last_end_ns, (double)item->at_ns + duration_ns);
        } else {
            /* Conditional items mostly wait for each other, so their times add up. */
            conditional_ns += max_double(0, (double)item->delay_ns) + duration_ns;
        }
    }

    sim_time tail_ns = scenario_end_tail_ns(&scenario->end);
    double end = last_end_ns + conditional_ns + (double)tail_ns;
    if (end <= now) {
        end = now * OVERDUE_FACTOR;
    }
    return end < (double)limit ? (sim_time)end : limit;
}
