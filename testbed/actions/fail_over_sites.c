/* testbed/actions/fail_over_sites.c - `fail-over` to a replica: planned, unplanned, or as a test. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "language/loader.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "report/storage/lost_writes.h"
#include "report/summary/harms.h"
#include "report/summary/teller.h"
#include "sim/basics.h"
#include "testbed/actions/replica_order.h"

#include <string.h>

#define TEST_NS (600 * SIM_S)

static bool is_to_replica(const struct fail_over *order)
{
    return order->to == NULL || strcmp(order->to, "replica") == 0;
}

/* Returns the VM's site that the key `to` names, or REPLICA_NO_SITE if it names none. */
static uint32_t named_site(const struct scenario *scenario, const struct fail_over *order)
{
    const struct scenario_replica *replica = &scenario->vms[order->vm].replica;
    for (uint32_t site = 0; site < replica->site_count && order->to != NULL; site++) {
        if (strcmp(order->to, scenario_site_name(scenario, order->vm, site)) == 0) {
            return site;
        }
    }
    return REPLICA_NO_SITE;
}

/* ---- the language ---- */

/* If `misfits` is true, reports that `key` is valid only with the kinds of failover in `hows`. */
static void check_companion(const struct fail_over *order, const char *key, bool misfits,
                            const char *hows, struct diagnostics *diagnostics)
{
    if (misfits) {
        diagnostics_error(diagnostics, loader_place(order->source, key), "'%s' goes with `how: %s`",
                          key, hows);
    }
}

bool fail_over_sites_check(const struct scenario *scenario, struct fail_over *order,
                           struct diagnostics *diagnostics)
{
    const struct scenario_vm *vm = &scenario->vms[order->vm];
    bool has_how = yaml_tree_get(order->source, "how") != NULL;
    bool names_replica = order->to != NULL && is_to_replica(order) &&
                         scenario_find(scenario, order->to).kind != SCENARIO_NODE;
    bool picks = order->how == HOW_UNPLANNED || order->how == HOW_TEST;
    bool is_clustered = vm->cluster != SIM_NONE;
    for (uint32_t site = 0; site < vm->replica.site_count; site++) {
        is_clustered = is_clustered ||
                       scenario_site_vm(scenario, vm->replica.site_vms[site])->cluster != SIM_NONE;
    }

    check_companion(order, "point", !picks && order->point != QUANTITY_ABSENT,
                    "unplanned` or `test", diagnostics);
    check_companion(order, "consistent", !picks && order->consistent, "unplanned` or `test",
                    diagnostics);
    check_companion(order, "for", order->how != HOW_TEST && order->for_ns != QUANTITY_ABSENT,
                    "test", diagnostics);
    check_companion(order, "reverse", order->how != HOW_PLANNED && !order->reverse, "planned",
                    diagnostics);

    if (order->how == HOW_TEST && order->for_ns == QUANTITY_ABSENT) {
        order->for_ns = TEST_NS; /* The oracles read from the item how long it may take. */
    }

    if (!has_how && !names_replica && (is_clustered || vm->replica.site_count == 0)) {
        return false;
    }
    if (!replica_order_check(scenario, order->vm, order->source, diagnostics)) {
        return true;
    }

    if (!has_how) {
        diagnostics_error(diagnostics, order->source->place,
                          "a failover to a replica needs 'how': planned, unplanned or test");
    } else if (!is_to_replica(order) && named_site(scenario, order) == REPLICA_NO_SITE) {
        diagnostics_error(diagnostics, loader_place(order->source, "to"),
                          "to: expected 'replica', or a site of '%s' such as '%s'", vm->name,
                          scenario_site_name(scenario, order->vm, 1));
    }
    return true;
}

/* ---- the run ---- */

static uint32_t highest_life(const struct world_replica *replica)
{
    uint32_t life = 1;
    for (uint32_t site = 0; site < REPLICA_SITES_MAX; site++) {
        life = max_u32(life, replica->sites[site].life);
    }
    return life;
}

void fail_over_sites_start(struct timeline_item *item)
{
    static const enum replica_verb verbs[] = {
        [HOW_PLANNED] = REPLICA_PLANNED,   [HOW_UNPLANNED] = REPLICA_UNPLANNED,
        [HOW_TEST] = REPLICA_TEST,         [HOW_CANCEL] = REPLICA_CANCEL,
        [HOW_COMPLETE] = REPLICA_COMPLETE,
    };

    const struct world *world = item->timeline->world;
    const struct fail_over *given = timeline_arguments(item);
    const struct world_replica *replica = &world->replicas[given->vm];
    struct replica_order order = {
        .verb = verbs[given->how],
        .point = given->point != QUANTITY_ABSENT ? (uint32_t)given->point : given->consistent,
        .consistent = given->consistent,
        .reverse = given->reverse,
        .test_ns = given->how == HOW_TEST ? given->for_ns : TEST_NS,
    };

    uint32_t partner = replica_order_partner(replica);
    uint32_t site = is_to_replica(given) ? partner : named_site(world->scenario, given);
    if (given->how == HOW_PLANNED && site != partner) {
        order_end(item, OUTCOME_REFUSED,
                  REASON(INCOMPATIBLE, "the primary does not replicate to %s"), given->to);
        return;
    }

    /* Until a failover is completed, "the replica" is still the site that it went to. */
    bool rolls_back = partner != REPLICA_NO_SITE && replica->sites[partner].pending &&
                      !replica->sites[partner].has_failover;
    if (given->how == HOW_PLANNED ||
        (is_to_replica(given) &&
         ((given->how >= HOW_CANCEL && !rolls_back) || replica->sites[replica->primary].pending))) {
        site = replica->primary;
    }

    order.back_from_life = site != replica->primary ? highest_life(replica) : 0;
    replica_order_give(item, given->vm, site, order);
}

/* ---- properties and report ---- */

struct expression_value fail_over_sites_value(const struct judge *judge, uint32_t item, int id)
{
    const struct judge_failover *failover = judge_failover(judge, item);
    if (failover->how == REPLICA_HOW_NONE || failover->lost == SIM_NEVER) {
        return value_unknown();
    }
    switch (id) {
    case FAIL_OVER_DOWNTIME:
        return value_between(0, failover->downtime);
    case FAIL_OVER_LOST:
        return value_number(failover->lost);
    case FAIL_OVER_LOST_BYTES:
        return value_count(failover->lost_bytes);
    default:
        return value_count(failover->lost_records);
    }
}

void fail_over_sites_subject(struct report_text *text, const struct scenario *scenario,
                             const struct fail_over *order)
{
    static const char *const phrases[] = {
        [HOW_PLANNED] = "the planned",   [HOW_UNPLANNED] = "the unplanned", [HOW_TEST] = "the test",
        [HOW_CANCEL] = "cancelling the", [HOW_COMPLETE] = "completing the",
    };
    report_add(text, "%s failover of %s", phrases[order->how], scenario->vms[order->vm].name);
}

/* Appends which disks are not replicated, and how much written data they leave at the old site. */
static void add_left_behind(struct report_text *text, const struct scenario *scenario, uint32_t vm,
                            const struct judge_left_behind *left)
{
    char figure[REPORT_FIGURE_BYTES];
    if (left->disks == 0) {
        return;
    }
    report_add(text, "; disk %u", left->first_disk);
    if (left->disks > 1) {
        report_add(text, " and %u more", left->disks - 1);
    }
    report_add(text, " %s not replicated, which leaves %s of writes at %s",
               left->disks > 1 ? "are" : "is", report_size(left->bytes, figure),
               scenario_site_name(scenario, vm, left->site));
}

/* Returns the name to print for a VM's location: the site for a cluster, and otherwise the node.
 * A site of standalone hosts is named after the VM's first host there, which the VM may have
 * left. */
static const char *place_name(const struct scenario *scenario, uint32_t vm, uint32_t site,
                              uint32_t node)
{
    const struct scenario_vm *there =
        scenario_site_vm(scenario, scenario->vms[vm].replica.site_vms[site]);
    return there->cluster != SIM_NONE ? scenario_site_name(scenario, vm, site)
                                      : scenario->nodes[node].name;
}

/* Returns the length of the outage that a failover has ended. The VM may have been cut off before its
 * first site stopped it, and the failover's own downtime does not include that. */
static sim_time downtime_of(const struct teller *teller, uint32_t vm,
                            const struct judge_failover *failover)
{
    const struct lack_record own = harms_of_vm(teller->harms, vm);
    for (uint32_t i = 0; failover->downtime > 0 && i < own.count; i++) {
        const struct lack_interval *down = &own.items[i];
        if (down->outage != NULL && down->outage->stopped > down->from && down->has_ended &&
            down->from <= failover->started && failover->started <= down->until) {
            return down->amount;
        }
    }
    return failover->downtime;
}

void fail_over_sites_tell(const struct teller *teller, uint32_t item)
{
    const struct fail_over *order = action_arguments(&teller->scenario->timeline[item]);
    const struct judge_failover *failover = judge_failover(teller->judge, item);
    const struct judge_item *facts = judge_item(teller->judge, item);
    const char *vm = teller->scenario->vms[order->vm].label.shown;
    const char *to = scenario_site_name(teller->scenario, order->vm, failover->to);
    const sim_time downtime = downtime_of(teller, order->vm, failover);
    struct report_text text = {0};
    struct sentence_traits traits = {0};
    char figure[REPORT_FIGURE_BYTES];

    if (failover->how == REPLICA_HOW_TEST && facts->ended_at != SIM_NEVER &&
        facts->outcome == OUTCOME_SUCCEEDED) {
        report_add(&text, "a test copy of %s ran at %s for %s", vm, to,
                   report_time(facts->ended_at - facts->started_at, figure));
        if (failover->found + failover->missing > 0) {
            report_add(&text, " and found its ledger %s",
                       failover->missing == 0 ? "intact" : "damaged");
        }
        report_end_gist(&text);
        report_add(&text, "; a real failover at its start would have ");
        report_add_lost_writes(&text, failover);
        add_left_behind(&text, teller->scenario, order->vm, &failover->left);
    } else if (failover->how != REPLICA_HOW_NONE && failover->started != SIM_NEVER) {
        report_add(&text, "%s failed over %s -> %s (%s) at %s", vm,
                   place_name(teller->scenario, order->vm, failover->from, failover->from_node),
                   place_name(teller->scenario, order->vm, failover->to, failover->to_node),
                   failover->how == REPLICA_HOW_PLANNED ? "planned" : "unplanned",
                   report_when(teller->result, failover->started, figure));
        if (downtime > 0) {
            report_add(&text, ", was down for %s", report_time(downtime, figure));
        }
        report_add(&text, " and ");
        if (failover->kept_by != failover->to) {
            report_add(&text, "then yielded to %s, so it ",
                       scenario_site_name(teller->scenario, order->vm, failover->kept_by));
        }
        report_add_lost_writes(&text, failover);
        add_left_behind(&text, teller->scenario, order->vm, &failover->left);
        if (failover->both_ran > 0) {
            report_add(
                &text, "; it ran at both sites for %s%s%s", report_time(failover->both_ran, figure),
                failover->both_ran_until == SIM_NEVER ? " and still did at the end" : "",
                judge_failover_lost_writes(failover) ? ", and the loss includes that time" : "");
        }
        report_add_lag_cause(&text, teller->result, order->vm, failover);

        bool lost = judge_failover_lost_writes(failover);
        traits = (struct sentence_traits){lost ? HARM_LOST_DATA : HARM_INTERRUPTION,
                                          lost ? failover->lost : downtime, "failed over", vm};
    } else {
        order_tell(teller, item);
        return;
    }

    teller_say_as(teller, &text, traits);
    if (traits.harm != HARM_NONE) {
        teller_state_downtime(teller, order->vm, "was down for", downtime);
        harms_claim(teller, (struct lack_subject){SUBJECT_VM, order->vm}, BY_SECOND_SITE);
    }
    if (traits.harm == HARM_LOST_DATA) {
        harms_claim(teller, (struct lack_subject){SUBJECT_VM, order->vm}, BY_LOST_WRITES);
        teller_set_gist(teller, vm, "lost", "lost up to", failover->lost, " of writes");
    } else if (traits.harm == HARM_INTERRUPTION) {
        teller_set_gist(teller, vm, "failed over with a downtime of",
                        "failed over with a downtime of up to", downtime, "");
    }
}
