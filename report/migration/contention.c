/* report/migration/contention.c - reads the samples of a pre-copy, and names the other traffic. */
#include "report/migration/contention.h"

#include "checks/judge/cluster/judge_precopy.h"
#include "checks/judge/judge_index.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/policy_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/working_set.h"
#include "nic/frame.h"
#include "nic/link/link.h"
#include "sim/basics.h"

#define NAMES_MAX 4u

/* One end of a migration, during a span of time. */
struct view {
    const struct run_result *result;
    const struct judge_migration *migration;
    uint32_t vm;
    bool is_target;
    sim_time from, until;
};

static uint64_t other_bytes(const struct judge_load *load)
{
    return load->storage_bytes + load->other_bytes;
}

/* Returns a migration's VM and its time span from the start of pre-copy. It selects the end, source
 * or target, that had more other traffic. */
static struct view view_of(const struct run_result *result, uint32_t item,
                           const struct judge_load ends[2])
{
    const struct judge_migration *migration = judge_migration(result->judge, item);
    return (struct view){
        .result = result,
        .migration = migration,
        .vm = result->scenario->timeline[item].action.migrate.vm,
        .is_target = other_bytes(&ends[1]) > other_bytes(&ends[0]),
        .from = migration->step_at[JUDGE_PRE_COPY],
        .until = migration->ended ? migration->ended_at : result->simulated_ns,
    };
}

static uint64_t percent_of_link(const struct view *view, const struct judge_load *load,
                                uint64_t bytes)
{
    return load->time_ns == 0 ? 0
                              : report_percent(report_bps(bytes, (sim_time)load->time_ns),
                                               (uint64_t)view->migration->way->rate_bps);
}

/* ---- which traffic --------------------------------------------------------------------------- */

/* The direction in which most bytes of a traffic action go. */
struct flow {
    struct scenario_part sender, receiver;
    uint32_t network;
};

/* Returns the sender, receiver and network of an item's traffic; for requests, in the direction
 * that carries more bytes. The network is SIM_NONE unless the item is a bulk transfer, video or
 * request. */
static struct flow flow_of(const struct scenario_item *item)
{
    const struct scenario_request *request = &item->action.request;
    switch (item->kind) {
    case SCENARIO_BULK:
        return (struct flow){item->action.bulk.from, item->action.bulk.to, item->action.bulk.over};
    case SCENARIO_VIDEO:
        return (struct flow){item->action.video.from, item->action.video.to,
                             item->action.video.over};
    case SCENARIO_REQUEST:
        return request->size_bytes > request->response_bytes
                   ? (struct flow){request->from, request->to, request->over}
                   : (struct flow){request->to, request->from, request->over};
    default:
        return (struct flow){.network = SIM_NONE};
    }
}

static bool is_migrating_vm(const struct view *view, struct scenario_part part)
{
    return part.kind == SCENARIO_VM && part.index == view->vm;
}

/* Returns the node whose NIC a part used when the span began, or SIM_NONE. For VMs other than
 * the migrating VM, only the last move is taken into account. */
static uint32_t node_of(const struct view *view, struct scenario_part part)
{
    if (part.kind != SCENARIO_VM) {
        return part.kind == SCENARIO_NODE ? part.index : SIM_NONE;
    }
    const struct judge_vm *vm = judge_vm(view->result->judge, part.index);
    bool moved_later = vm->arrived_at != SIM_NEVER && vm->arrived_at > view->from;
    if (is_migrating_vm(view, part)) {
        return view->migration->from_node;
    }
    if (moved_later) {
        return vm->left_node;
    }
    return vm->node;
}

/* Returns whether the traffic of `item` used the migration's link, in the same direction, during
 * the span. */
static bool competes(const struct view *view, uint32_t item)
{
    struct flow flow = flow_of(&view->result->scenario->timeline[item]);
    const char *how = NULL;
    if (flow.network != view->migration->network ||
        judge_action_start(view->result->judge, item) >= view->until ||
        judge_action_end(view->result->judge, item, &how) <= view->from) {
        return false;
    }
    uint32_t sender = node_of(view, flow.sender), receiver = node_of(view, flow.receiver);
    return sender != receiver && (view->is_target ? receiver == view->migration->to_node
                                                  : sender == view->migration->from_node);
}

/* Returns the first item from `from` on that has a flow, or SIM_NONE. */
static uint32_t next_flow(const struct run_result *result, uint32_t from)
{
    static const enum scenario_action_kind kinds[] = {SCENARIO_BULK, SCENARIO_VIDEO,
                                                      SCENARIO_REQUEST};
    uint32_t first = SIM_NONE;
    for (size_t k = 0; k < ARRAY_LENGTH(kinds); k++) {
        uint32_t item = judge_next_of(result->judge, kinds[k], from);
        first = min_u32(first, item);
    }
    return first;
}

/* Returns whether there is competing traffic and the migrating VM sends all of it. Such traffic
 * stops when the VM is paused. */
static bool is_only_own(const struct view *view)
{
    bool any = false;
    for (uint32_t i = next_flow(view->result, 0); i != SIM_NONE;
         i = next_flow(view->result, i + 1)) {
        if (!competes(view, i)) {
            continue;
        }
        if (!is_migrating_vm(view, flow_of(&view->result->scenario->timeline[i]).sender)) {
            return false;
        }
        any = true;
    }
    return any;
}

void contention_add_names(const struct run_result *result, uint32_t item,
                          const struct contention *contention, struct report_text *text)
{
    struct view view = view_of(result, item, judge_precopy(result->judge, item)->total);
    bool has_other_traffic = contention->other_percent > contention->storage_percent + 1;
    uint32_t count = 0;
    for (uint32_t i = next_flow(result, 0); has_other_traffic && i != SIM_NONE;
         i = next_flow(result, i + 1)) {
        if (competes(&view, i) && count++ < NAMES_MAX) {
            report_add(text, "%s%s", count > 1 ? ", " : "", result->scenario->timeline[i].name);
        }
    }
    if (count > NAMES_MAX) {
        report_add(text, " and %u more", count - NAMES_MAX);
    } else if (count == 0 && has_other_traffic) {
        report_add(text, "replicas or guests");
    }
    if (contention->storage_percent > 0) {
        report_add(text, "%sstorage I/O", has_other_traffic ? ", and " : "");
    }
}

/* ---- how much -------------------------------------------------------------------------------- */

/* Returns the share of a node's cores that guests used during pre-copy. If pre-copy was too
 * short for a sample, returns the share over the whole run. */
static uint64_t guests_percent(const struct run_result *result, uint32_t node,
                               const struct judge_load *load)
{
    uint64_t cores = (uint64_t)result->scenario->nodes[node].cores;
    return load->time_ns > 0
               ? report_percent(load->guests_ns / cores, load->time_ns)
               : report_percent((uint64_t)judge_node_guests(result->judge, node) / cores,
                                (uint64_t)result->simulated_ns);
}

struct contention contention_of(const struct run_result *result, uint32_t item)
{
    const struct judge_load *ends = judge_precopy(result->judge, item)->total;
    struct view view = view_of(result, item, ends);
    const struct judge_load *load = &ends[view.is_target];
    const uint32_t nodes[2] = {view.migration->from_node, view.migration->to_node};
    struct contention out = {
        .link_node = nodes[view.is_target],
        .migration_percent = percent_of_link(&view, load, load->migration_bytes),
        .other_percent = percent_of_link(&view, load, other_bytes(load)),
        .storage_percent = percent_of_link(&view, load, load->storage_bytes),
        .migration_bps = report_bps(ends[0].migration_bytes, (sim_time)ends[0].time_ns),
        .has_qos = view.migration->network != SIM_NONE &&
                   result->scenario->networks[view.migration->network].qos.source != NULL,
    };
    out.only_own_clients = out.other_percent > 0 &&
                           out.storage_percent < CONTENTION_TRAFFIC_PERCENT && is_only_own(&view);
    for (uint32_t end = 0; end < 2; end++) {
        uint64_t percent =
            nodes[end] != SIM_NONE ? guests_percent(result, nodes[end], &ends[end]) : 0;
        if (percent > out.guests_percent) {
            out.guests_percent = percent;
            out.guests_node = nodes[end];
        }
    }
    return out;
}

/* ---- the downtime beside other traffic ------------------------------------------------------- */

/* Returns how many migrations were copying over the link at the end of the span, including this
 * one. */
static uint64_t migrations_on_link(const struct view *view)
{
    uint64_t count = 1;
    const struct judge_items moves =
        judge_moves_around(view->result->judge, view->until, view->until);
    for (uint32_t n = 0; n < moves.count; n++) {
        uint32_t i = moves.items[n];
        const struct judge_migration *migration = judge_migration(view->result->judge, i);
        count += migration != view->migration && migration->ordered &&
                 migration->network == view->migration->network &&
                 (view->is_target ? migration->to_node == view->migration->to_node
                                  : migration->from_node == view->migration->from_node) &&
                 migration->step_at[JUDGE_PRE_COPY] < view->until &&
                 (!migration->ended || migration->ended_at > view->until);
    }
    return count;
}

/* Returns the payload rate that a paused VM's pages would get: its share of what other traffic
 * leaves, within the caps. */
static uint64_t paused_bps(const struct view *view, const struct judge_load *load,
                           const struct migration_policy *policy, uint64_t capacity_bps)
{
    const struct scenario_network *network = view->migration->way;
    uint64_t rate = (uint64_t)network->rate_bps;
    uint64_t staying = report_bps(is_only_own(view) ? load->storage_bytes : other_bytes(load),
                                  (sim_time)load->time_ns);
    if (network->framing == SCENARIO_ETHERNET) { /* samples lack preamble, checksum and gap */
        staying += staying * ETH_OVERHEAD_BYTES / ((uint64_t)network->mtu_bytes + ETH_HEADER_BYTES);
    }
    uint64_t wire = staying < rate ? rate - staying : 0;
    if (network->qos.migration.maximum_bps > 0 &&
        wire > (uint64_t)network->qos.migration.maximum_bps) {
        wire = (uint64_t)network->qos.migration.maximum_bps;
    }
    uint64_t bps = working_set_scale(wire, capacity_bps, rate) / migrations_on_link(view);
    uint64_t limit = migration_policy_final_bps(policy);
    return limit > 0 && limit < bps ? limit : bps;
}

sim_time contention_downtime(const struct run_result *result, uint32_t item, uint32_t round)
{
    const struct judge_load *ends = judge_precopy(result->judge, item)->after_round[round];
    struct view view = view_of(result, item, ends);
    const struct judge_load *load = &ends[view.is_target];
    const struct judge_round *ended = &view.migration->rounds[round];
    if (ended->pause_if_stopped == 0 ||
        percent_of_link(&view, load, other_bytes(load)) < CONTENTION_TRAFFIC_PERCENT) {
        return ended->pause_if_stopped;
    }
    view.until = ended->began + ended->took;
    view.from = view.until - (sim_time)load->time_ns;
    struct migration_policy policy =
        policy_rules_policy(&result->scenario->timeline[item].action.migrate.policy);
    uint64_t bps = paused_bps(&view, load, &policy, report_move_capacity_bps(result, item));
    uint64_t pages = report_pages_left(result, item, round);
    return bps > 0 ? migration_policy_pace_ns(bps, pages * RT_PAGE_BYTES) : ended->pause_if_stopped;
}
