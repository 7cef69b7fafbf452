/* report/caveats/hidden_harm.c - one rule for each harm that no property of a VM measures. */
#include "report/caveats/hidden_harm.h"

#include "base/min_max.h"
#include "base/quantity.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/servers/judge_pcs.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_snapshots.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_labels.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"

#include <string.h>

static struct scenario_part vm_part(uint32_t vm)
{
    return (struct scenario_part){SCENARIO_VM, vm};
}

static const char *name_of(const struct uncovered *run, uint32_t vm)
{
    return run->result->scenario->vms[vm].label.shown;
}

static bool is_running(const struct uncovered *run, uint32_t vm)
{
    return judge_vm(run->result->judge, vm)->state == JUDGE_VM_RUNNING;
}

static const struct judge_failover *failover_of(const struct uncovered *run, uint32_t vm)
{
    const struct judge_replica *replica = judge_replica(run->result->judge, vm);
    return replica != NULL ? replica->failover : NULL;
}

/* ---- storage that is gone, and that no request has missed ---- */

/* Returns whether a fault keeps this disk, link or network out of service. */
static bool is_broken(const struct run_result *result, struct scenario_part part)
{
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const struct scenario_fault *fault = &result->scenario->timeline[i].action.fault;
        const struct judge_item *facts = judge_item(result->judge, i);
        if (result->scenario->timeline[i].kind != SCENARIO_FAULT ||
            facts->started_at == SIM_NEVER || facts->ended_at != SIM_NEVER) {
            continue;
        }
        if ((fault->value[FAULT_DOWN] != QUANTITY_ABSENT && fault_has_part(&fault->links, part)) ||
            (fault->value[FAULT_CRASH] != QUANTITY_ABSENT &&
             scenario_same_part(fault->at_switch, part)) ||
            ((fault->value[FAULT_DISK_DEAD] != QUANTITY_ABSENT ||
              fault->value[FAULT_DISK_STALL] != QUANTITY_ABSENT) &&
             fault_has_part(&fault->disks, part))) {
            return true;
        }
    }
    return false;
}

static bool has_path(const struct run_result *result, struct scenario_part node, uint32_t san)
{
    const struct scenario *scenario = result->scenario;
    const struct scenario_indices portals = scenario->sans[san].portals;
    for (uint32_t i = 0; i < portals.count; i++) {
        const struct scenario_part network = {SCENARIO_NETWORK, portals.items[i]};
        struct report_text name = {0};
        report_add(&name, "%s/%s", scenario_part_name(scenario, node),
                   scenario_part_name(scenario, network));
        const struct scenario_part link = scenario_find(scenario, name.bytes);
        if (!is_broken(result, network) &&
            (link.kind == SCENARIO_NO_PART || !is_broken(result, link))) {
            return true;
        }
    }
    return portals.count == 0;
}

static bool is_out_of_service(const struct uncovered *run, struct scenario_place place,
                              uint32_t node)
{
    if (is_broken(run->result, (struct scenario_part){SCENARIO_DISK, place.disk})) {
        return true;
    }
    if (place.server.kind != SCENARIO_SAN) {
        return false;
    }

    /* The I/O of a shared volume can be redirected through any node of its cluster. */
    bool is_reached =
        has_path(run->result, (struct scenario_part){SCENARIO_NODE, node}, place.server.index);
    if (place.holds_files && place.cluster != SIM_NONE) {
        const struct scenario_parts nodes = run->result->scenario->clusters[place.cluster].nodes;
        for (uint32_t i = 0; i < nodes.count && !is_reached; i++) {
            is_reached = has_path(run->result, nodes.items[i], place.server.index);
        }
    }
    return !is_reached || !uncovered_ends_as(run, place.server, "state", "running");
}

static void describe_lost_storage(struct report_text *clause, const struct uncovered *run,
                                  uint32_t vm)
{
    const struct scenario *scenario = run->result->scenario;
    const struct judge *judge = run->result->judge;
    if (!is_running(run, vm) || judge_disks_stalled(judge, vm) != 0 ||
        failover_of(run, vm) != NULL) {
        return;
    }

    for (uint32_t i = 0; i < scenario->vms[vm].disk_count && clause->length == 0; i++) {
        const struct scenario_vm_disk *disk = judge_disk_location(judge, vm, i);
        const struct scenario_place place = scenario_place_of(scenario, disk);
        if (judge_disk_is_attached(judge, vm, i) &&
            is_out_of_service(run, place, judge_vm(judge, vm)->node) &&
            !covers_expect(&run->covers, disk->on, "state") &&
            !covers_expect(&run->covers, vm_part(vm), "io.@(way|failed)")) {
            report_add(clause, "%s had lost its disk on %s at the end, and had not noticed yet",
                       name_of(run, vm), part_shown(scenario, disk->on));
        }
    }
}

/* ---- what a VM lacks at the site of its replica ---- */

static bool runs_at_replica(const struct uncovered *run, uint32_t vm)
{
    return is_running(run, vm) && failover_of(run, vm) != NULL &&
           failover_of(run, vm)->kept_by != 0;
}

/* Writes of the run to such a disk count as lost, but the data that it had before does not. */
static void describe_left_disk(struct report_text *clause, const struct uncovered *run, uint32_t vm)
{
    const struct scenario_vm *own = &run->result->scenario->vms[vm];
    if (!runs_at_replica(run, vm) || failover_of(run, vm)->lacking_bytes > 0) {
        return;
    }

    for (uint32_t i = 0; i < own->disk_count && clause->length == 0; i++) {
        if (!own->disks[i].replicate && own->disks[i].used_bytes > 0) {
            report_add(clause,
                       "%s failed over without the data of its disk %u, which is not replicated",
                       name_of(run, vm), i + 1);
        }
    }
}

/* Returns whether a client other than a witness is on a network of the VM, or has a route to one. */
static bool has_client(const struct scenario *scenario, const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct scenario_part client = {SCENARIO_CLIENT, i};
        bool is_witness = false;
        for (uint32_t k = 0; k < scenario->cluster_count; k++) {
            is_witness |= scenario_same_part(scenario->clusters[k].witness, client);
        }
        if (!is_witness && scenario_meeting(scenario, scenario_part_nics(scenario, client),
                                            &vm->nics) != SIM_NONE) {
            return true;
        }
    }
    return false;
}

/* A way that does not exist is never cut, and so makes no gap. */
static void describe_lost_clients(struct report_text *clause, const struct uncovered *run,
                                  uint32_t vm)
{
    const struct scenario *scenario = run->result->scenario;
    const uint32_t node = judge_vm(run->result->judge, vm)->node;
    if (runs_at_replica(run, vm) && uncovered_has_gaps(run, vm) &&
        has_client(scenario, &scenario->vms[vm]) &&
        !has_client(scenario, scenario_vm_on(scenario, vm, node))) {
        report_add(clause, "no client had a route to %s after its failover", name_of(run, vm));
    }
}

/* ---- orders that succeeded, and did less or more than they say ---- */

static void describe_pending_merge(struct report_text *clause, const struct uncovered *run,
                                   uint32_t vm)
{
    const struct scenario *scenario = run->result->scenario;
    const struct judge_snapshots *snapshots = judge_snapshots(run->result->judge, vm);
    if (snapshots == NULL || !snapshots->merging ||
        covers_have(&run->covers, vm_part(vm), "snapshots.@(merging|depth)")) {
        return;
    }

    for (uint32_t i = 0; i < scenario->item_count && clause->length == 0; i++) {
        const struct judge_item *facts = judge_item(run->result->judge, i);
        if (scenario->timeline[i].kind == SCENARIO_DELETE_SNAPSHOT &&
            facts->ended_at != SIM_NEVER && facts->outcome == OUTCOME_SUCCEEDED &&
            item_target_vm(&scenario->timeline[i]) == vm) {
            report_add(clause, "a deleted snapshot of %s was not merged at the end",
                       name_of(run, vm));
        }
    }
}

/* Returns whether the VM's last migration before this move was ordered for it alone, and succeeded. */
static bool follows_migration(const struct uncovered *run, const struct own_move *move)
{
    const struct scenario *scenario = run->result->scenario;
    sim_time latest = 0;
    bool follows = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *facts = judge_item(run->result->judge, i);
        if (scenario_action_moves_one(item->kind) && item->action.migrate.vm == move->vm &&
            facts->ended_at <= move->began && facts->ended_at >= latest) {
            latest = facts->ended_at;
            follows = !item->of_drain && facts->outcome == OUTCOME_SUCCEEDED;
        }
    }
    return follows;
}

static void describe_undone_move(struct report_text *clause, const struct uncovered *run,
                                 uint32_t vm)
{
    for (const struct own_move *move = judge_own_moves(run->result->judge);
         move != NULL && clause->length == 0; move = move->next) {
        if (move->vm == vm && move->request != 0 && (move->completed || move->how == NULL) &&
            (move->reason == REASON_HA_RULE || move->reason == REASON_FAILBACK) &&
            follows_migration(run, move) &&
            !covers_have(&run->covers, vm_part(vm), "@(node|owner|moves)")) {
            report_add(clause, "the cluster %s %s away again after its migration",
                       move->completed ? "moved" : "was moving", name_of(run, vm));
        }
    }
}

/* The outage counts as ordered, but the order names only a volume. */
static void describe_maintenance(struct report_text *clause, const struct uncovered *run,
                                 uint32_t vm)
{
    const struct outage *outage = judge_lasting_outage(run->result->judge, vm);
    if (outage == NULL || outage->cause != OUTAGE_STOPPED ||
        outage->reason != REASON_ADMINISTRATOR ||
        covers_expect(&run->covers, vm_part(vm), "@(state|group)")) {
        return;
    }

    const struct scenario *scenario = run->result->scenario;
    for (uint32_t i = 0; i < scenario->vms[vm].disk_count && clause->length == 0; i++) {
        const struct scenario_part place = judge_disk_location(run->result->judge, vm, i)->on;
        if (place.kind == SCENARIO_VOLUME &&
            uncovered_ends_as(run, place, "state", "maintenance") &&
            !covers_expect(&run->covers, place, "state")) {
            report_add(clause, "%s was off at the end, with %s in maintenance", name_of(run, vm),
                       part_shown(scenario, place));
        }
    }
}

/* ---- the other rules ---- */

static void describe_split_brain(struct report_text *clause, const struct uncovered *run,
                                 uint32_t vm)
{
    const struct judge_failover *failover = failover_of(run, vm);
    char figure[REPORT_FIGURE_BYTES];
    if (failover != NULL && failover->both_ran > 0) {
        report_add(clause, "%s ran at both sites for %s", name_of(run, vm),
                   report_time(failover->both_ran, figure));
    }
}

/* The health of a replica changes only when its next cycle fails. */
static void describe_lost_replica(struct report_text *clause, const struct uncovered *run,
                                  uint32_t vm)
{
    if (!uncovered_ends_as(run, vm_part(vm), "replica.health", "normal")) {
        return;
    }
    const struct expression_value to = report_value(run->result, vm_part(vm), "replica.to");
    const struct scenario_part node =
        to.known ? scenario_find(run->result->scenario, to.word) : ANY_PART;
    if (node.kind == SCENARIO_NODE && !uncovered_ends_as(run, node, "state", "running")) {
        report_add(clause, "the node with the replica of %s was down at the end", name_of(run, vm));
    }
}

/* A PC whose program has ended stays switched on, and so keeps its state. */
static void describe_ended_program(struct report_text *clause, const struct uncovered *run,
                                   uint32_t vm)
{
    const struct judge_pc *pc = judge_pc(run->result->judge, vm);
    if (pc->stopped_at != SIM_NEVER && pc->state_count == 0 && is_running(run, vm) &&
        judge_lasting_outage(run->result->judge, vm) != NULL &&
        covers_have(&run->covers, vm_part(vm), "state") &&
        !covers_have(&run->covers, vm_part(vm), "@(stopped|exit-value)")) {
        report_add(clause, "the program of %s had ended, which its `state` does not show",
                   name_of(run, vm));
    }
}

static void describe_reverted_disks(struct report_text *clause, const struct uncovered *run,
                                    uint32_t vm)
{
    const struct scenario *scenario = run->result->scenario;
    if (scenario->vms[vm].guest.ledger_count == 0 || !scenario->vms[vm].running) {
        return;
    }

    for (uint32_t i = 0; i < scenario->item_count && clause->length == 0; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *facts = judge_item(run->result->judge, i);
        if (action_has(item, ACTION_REVERTS_DISKS) && item_target_vm(item) == vm &&
            facts->ended_at != SIM_NEVER && facts->outcome == OUTCOME_SUCCEEDED &&
            covers_have(&run->covers, vm_part(vm), "ledger.missing")) {
            report_add(clause,
                       "`ledger.missing` of %s leaves out the records that the `%s` discarded",
                       name_of(run, vm), action_of(item)->word);
        }
    }
}

/* A pattern may well match VMs that are off, so only a limit that names the VM counts. */
static void describe_unstarted_vm(struct report_text *clause, const struct uncovered *run,
                                  uint32_t vm)
{
    if (run->result->scenario->vms[vm].running ||
        judge_vm(run->result->judge, vm)->node != SIM_NONE ||
        covers_expect(&run->covers, vm_part(vm), "@(state|group)")) {
        return;
    }

    for (uint32_t i = 0; i < run->covers.count && clause->length == 0; i++) {
        const struct cover *cover = &run->covers.items[i];
        if (scenario_same_part(cover->part, vm_part(vm)) && cover->is_named && !cover->expects &&
            cover->property->type == PROPERTY_QUANTITY) {
            report_add(clause, "%s never ran, so the limit on its `%s` tested nothing",
                       name_of(run, vm), cover->property->name);
        }
    }
}

/* A limit on the VM's outage was tried on the settled world, except in a sweep with an `end`. */
static void describe_isolation(struct report_text *clause, const struct uncovered *run, uint32_t vm)
{
    const struct scenario *scenario = run->result->scenario;
    const struct scenario_part node = {SCENARIO_NODE, judge_vm(run->result->judge, vm)->node};
    if (!is_running(run, vm) || scenario->vms[vm].cluster == SIM_NONE ||
        !uncovered_ends_as(run, node, "membership", "isolated") ||
        covers_expect(&run->covers, node, "membership")) {
        return;
    }

    const bool was_tried =
        scenario->sweep.source == NULL || scenario_end_is_default(&scenario->end);
    if (!was_tried || !(covers_have(&run->covers, vm_part(vm), "@(away*|longest-pause)") ||
                        any_expectation_reads(scenario, ANY_PART, "longest-gap"))) {
        report_add(clause,
                   "the run ended while %s was isolated, before the cluster had acted on %s",
                   part_shown(scenario, node), name_of(run, vm));
    }
}

/* Returns the start of a phase that raises a value, and that the run has not reached; else 0. A daily
 * pattern says nothing about the hours that a file means to test. */
static sim_time find_unreached(const struct uncovered *run, const struct scenario_phases *phases,
                               int64_t base)
{
    for (uint32_t i = 0; i < phases->count; i++) {
        const struct scenario_phase *phase = &phases->items[i];
        if (phase->at_ns != QUANTITY_ABSENT && phase->at_ns >= run->result->simulated_ns &&
            phase->value > base) {
            return phase->at_ns;
        }
    }
    return 0;
}

static void describe_unreached_phase(struct report_text *clause, const struct uncovered *run,
                                     uint32_t vm)
{
    const struct scenario_guest *guest = &run->result->scenario->vms[vm].guest;
    sim_time start = max_i64(find_unreached(run, &guest->demand.phases, guest->demand.size_bytes),
                             find_unreached(run, &guest->dirty.phases, guest->dirty.rate_bps));
    for (uint32_t i = 0; i < guest->writer_count && start == 0; i++) {
        start = find_unreached(run, &guest->writers[i].phases, guest->writers[i].touch_per_hour);
    }
    for (uint32_t i = 0; i < guest->io_count && start == 0; i++) {
        start = find_unreached(run, &guest->io[i].phases, guest->io[i].requests_per_hour);
    }

    char figure[REPORT_FIGURE_BYTES];
    if (start > 0 && run->covers.count > 0 && run->result->ending != RUN_ENDS_AT_UNTIL) {
        report_add(clause, "the run ended before the busier phase of %s at %s", name_of(run, vm),
                   report_moment(start, figure));
    }
}

/* The health of a replica is only about the disks that it has. */
static void describe_added_disk(struct report_text *clause, const struct uncovered *run,
                                uint32_t vm)
{
    const struct scenario_vm *own = &run->result->scenario->vms[vm];
    for (uint32_t i = 0; i < own->disk_count && clause->length == 0; i++) {
        if (own->disks[i].is_created && !own->disks[i].replicate &&
            judge_disk_is_attached(run->result->judge, vm, i) &&
            covers_have(&run->covers, vm_part(vm), "replica.*")) {
            report_add(clause, "the disk that was added to %s is not replicated", name_of(run, vm));
        }
    }
}

/* Returns whether an order of this kind has succeeded for a VM, or for the place of its disk. */
static bool has_order_for(const struct run_result *result, enum scenario_action_kind kind,
                          struct scenario_part part)
{
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const struct scenario_item *item = &result->scenario->timeline[i];
        const struct judge_item *facts = judge_item(result->judge, i);
        if (item->kind == kind && facts->ended_at != SIM_NEVER &&
            facts->outcome == OUTCOME_SUCCEEDED &&
            scenario_same_part(part, kind == SCENARIO_BACKUP ? item_part(item, "volume")
                                                             : vm_part(item_target_vm(item)))) {
            return true;
        }
    }
    return false;
}

/* A backup is of one volume, and a test failover has only the replicated disks. */
static void describe_partial_copy(struct report_text *clause, const struct uncovered *run,
                                  uint32_t vm)
{
    const struct scenario_vm *own = &run->result->scenario->vms[vm];
    uint32_t backed_up = 0;
    for (uint32_t i = 0; i < own->disk_count && own->disk_count > 1; i++) {
        backed_up += has_order_for(run->result, SCENARIO_BACKUP, own->disks[i].on);
        if (!own->disks[i].replicate && own->disks[i].used_bytes > 0 &&
            failover_of(run, vm) == NULL &&
            has_order_for(run->result, SCENARIO_FAIL_OVER, vm_part(vm))) {
            report_add(clause, "the replica of %s lacks the data of its disk %u", name_of(run, vm),
                       i + 1);
            return;
        }
    }

    if (backed_up > 0 && backed_up < own->disk_count) {
        report_add(clause, "the backup has only %u of the %u disks of %s", backed_up,
                   own->disk_count, name_of(run, vm));
    }
}

/* A pattern leaves out the parts that lack its property. */
static void describe_missing_replica(struct report_text *clause, const struct uncovered *run,
                                     uint32_t vm)
{
    const struct scenario *scenario = run->result->scenario;
    for (uint32_t i = 0;
         i < scenario->expect_count && judge_replica(run->result->judge, vm) == NULL; i++) {
        const struct expression *holds = scenario->expect[i].holds;
        for (uint32_t k = 0; holds != NULL && k < holds->reference_count; k++) {
            if (strcmp(holds->references[k].part_text, "vms/*") == 0 &&
                strstr(holds->references[k].property_text, "replica.age") != NULL) {
                report_add(clause, "`vms/*.%s` leaves out %s, which has no replica",
                           holds->references[k].property_text, name_of(run, vm));
                return;
            }
        }
    }
}

/* Returns whether two VMs that began on different nodes have met on one. */
static bool have_met(const struct run_result *result, uint32_t first, uint32_t second)
{
    uint32_t nodes[] = {result->scenario->vms[first].node, result->scenario->vms[second].node};
    if (nodes[0] == nodes[1]) {
        return false;
    }
    for (const struct outage *o = judge_outages(result->judge); o != NULL && nodes[0] != nodes[1];
         o = o->next) {
        if ((o->vm == first || o->vm == second) && o->to != SIM_NONE) {
            nodes[o->vm == second] = o->to;
        }
    }
    return nodes[0] == nodes[1];
}

/* `db.node != web.node` is read only at the end. */
static void describe_shared_node(struct report_text *clause, const struct uncovered *run,
                                 uint32_t vm)
{
    const struct scenario *scenario = run->result->scenario;
    for (uint32_t i = 0; i < scenario->expect_count && clause->length == 0; i++) {
        const struct expression *holds = scenario->expect[i].holds;
        if (scenario->expect[i].kind != SCENARIO_EXPECT_THAT || holds->reference_count != 2 ||
            holds->root->op != EXPRESSION_UNEQUAL) {
            continue;
        }

        const struct scenario_part other = holds->references[1].part;
        if (other.kind == SCENARIO_VM && expression_reads(holds, vm_part(vm), "node") &&
            expression_reads(holds, other, "node") && have_met(run->result, vm, other.index)) {
            report_add(clause,
                       "%s and %s shared a node for a time, which only `always` would notice",
                       name_of(run, vm), name_of(run, other.index));
        }
    }
}

const struct hidden_harm hidden_harms[] = {
    {CAVEAT_SPLIT_BRAIN, describe_split_brain},
    {CAVEAT_STILL_DOWN, describe_ended_program},
    {CAVEAT_LOST_STORAGE, describe_lost_storage},
    {CAVEAT_UNPROTECTED, describe_lost_replica},
    {CAVEAT_REVERTED_DISKS, describe_reverted_disks},
    {CAVEAT_UNSTARTED_VM, describe_unstarted_vm},
    {CAVEAT_LOST_STORAGE, describe_left_disk},
    {CAVEAT_UNREACHABLE, describe_lost_clients},
    {CAVEAT_PENDING_MERGE, describe_pending_merge},
    {CAVEAT_UNDONE_MOVE, describe_undone_move},
    {CAVEAT_STILL_DOWN, describe_maintenance},
    {CAVEAT_EARLY_END, describe_isolation},
    {CAVEAT_EARLY_END, describe_unreached_phase},
    {CAVEAT_UNPROTECTED, describe_added_disk},
    {CAVEAT_UNPROTECTED, describe_partial_copy},
    {CAVEAT_UNPROTECTED, describe_missing_replica},
    {CAVEAT_UNTESTED_LIMIT, describe_shared_node},
    {0},
};
