/* checks/verdict/caveats/outlook.c - decides whether a lasting lack should end, and whether it may. */
#include "checks/verdict/caveats/outlook.h"

#include "checks/checks_plug.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/expectations/unrest.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_pcs.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/service/run_service.h"
#include "language/hosts/scenario_clusters.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

bool outlook_is_lasting(const struct lack_interval *lack)
{
    const bool is_outage = lack->lack == LACK_RUNNING || lack->lack == LACK_SERVICES;
    const bool is_offline = lack->lack == LACK_DISKS && lack->subject.kind == SUBJECT_VOLUME;
    return !lack->has_ended && (is_outage || is_offline || lack_is_lost_storage(lack));
}

/* ---- whether a VM should return (O1) ---- */

static bool is_running(const struct judge *judge, uint32_t node)
{
    return node != SIM_NONE &&
           value_is_word(judge, (struct scenario_part){SCENARIO_NODE, node}, "state", "running");
}

static bool has_running_node(const struct judge *judge, const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if (is_running(judge, cluster->nodes.items[i].index)) {
            return true;
        }
    }
    return false;
}

static bool is_kept_by_cluster(const struct scenario_vm *vm)
{
    return vm->cluster != SIM_NONE && vm->failover.priority != PRIORITY_NO_AUTO_START &&
           vm->ha.state != SCENARIO_HA_IGNORED;
}

/* Returns the fault or order that has caused the lack, or NULL. */
static const struct scenario_item *cause_of(const struct judge *judge,
                                            const struct lack_interval *lack)
{
    return lack->cause.item != SIM_NONE ? &judge_scenario(judge)->timeline[lack->cause.item] : NULL;
}

/* Returns whether a PC has ended its own work, by a halt or by switching itself off. */
static bool has_finished(const struct judge *judge, const struct lack_interval *down)
{
    const uint32_t vm = down->subject.index;
    return down->cause.reason == BY_STOPPED_GUEST && judge_pc(judge, vm)->stopped_at != SIM_NEVER &&
           judge_vm(judge, vm)->state != JUDGE_VM_FAILED;
}

/* Returns whether the VM went down with its host, and not for a trouble of its own. */
static bool has_followed_host(const struct lack_interval *down)
{
    switch (down->cause.reason) {
    case BY_HOST_OFF:
    case BY_HOST_FROZEN:
    case BY_WATCHDOG:
    case BY_FENCING:
    case BY_OTHER_ORDER:
        return true;
    case BY_CLUSTER:
        return down->outage->reason == REASON_HOST_SHUT_DOWN;
    default:
        return false;
    }
}

/* Returns whether the last order for a VM that went down for another reason has switched it off. */
static bool was_switched_off_since(const struct judge *judge, const struct lack_interval *down)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_item *last = NULL;
    const struct judge_item *last_facts = NULL;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *facts = judge_item(judge, i);
        if (item_is_order(item) && item_target_vm(item) == down->subject.index &&
            facts->started_at != SIM_NEVER &&
            (last == NULL || facts->started_at >= last_facts->started_at)) {
            last = item;
            last_facts = facts;
        }
    }
    return last != NULL && last->kind == SCENARIO_POWER &&
           last->action.power.verb == SCENARIO_POWER_OFF && last_facts->ended_at != SIM_NEVER &&
           last_facts->ended_at >= down->from && last_facts->outcome == OUTCOME_SUCCEEDED;
}

static bool should_vm_return(const struct judge *judge, const struct lack_interval *down)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_vm *vm = &scenario->vms[down->subject.index];
    const struct scenario_item *cause = cause_of(judge, down);
    const bool is_ordered = cause != NULL && item_role_of(cause) != ITEM_BREAKS;
    const bool names_vm = cause != NULL &&
                          (cause->kind == SCENARIO_FAULT || cause->kind == SCENARIO_POWER) &&
                          item_target_vm(cause) == down->subject.index;

    /* Nobody restarts a VM that the scenario holds still on purpose. */
    const bool stands_still = judge_vm(judge, down->subject.index)->state == JUDGE_VM_FROZEN ||
                              judge_vm(judge, down->subject.index)->state == JUDGE_VM_PAUSED;
    if (has_finished(judge, down) || (names_vm && stands_still) ||
        was_switched_off_since(judge, down)) {
        return false;
    }
    if (is_kept_by_cluster(vm)) {
        return !is_ordered || !has_followed_host(down) ||
               has_running_node(judge, &scenario->clusters[vm->cluster]);
    }
    if (judge_replica(judge, down->subject.index) != NULL && !is_ordered) {
        return true;
    }
    if (has_followed_host(down)) {
        return vm->starts_with_node && is_running(judge, down->node);
    }
    return !names_vm;
}

bool outlook_should_return(const struct judge *judge, const struct lack_interval *lack)
{
    if (lack->cause.reason == BY_PAUSED_SERVICE) {
        return false; /* A fault holds it still on purpose. */
    }
    if (lack->subject.kind == SUBJECT_VOLUME) {
        /* If no node is left to use it, the VMs that are down tell the harm. */
        const struct scenario *scenario = judge_scenario(judge);
        const uint32_t cluster = scenario->volumes[lack->subject.index]->cluster;
        return cluster == SIM_NONE || has_running_node(judge, &scenario->clusters[cluster]);
    }
    return lack->subject.kind != SUBJECT_VM || lack->lack != LACK_RUNNING ||
           should_vm_return(judge, lack);
}

/* ---- whether a lack may end (O2, O3) ---- */

struct forecast {
    bool *is_known;
    bool *stays;
};

uint32_t outlook_flag_count(const struct scenario *scenario)
{
    return scenario->vm_count + scenario->volume_count;
}

static void *open_forecast(struct judge *judge, const struct scenario *scenario,
                           struct arena *arena)
{
    (void)judge;
    struct forecast *forecast = arena_alloc(arena, sizeof *forecast);
    forecast->is_known = arena_alloc(arena, sizeof(bool));
    forecast->stays = arena_alloc(arena, (outlook_flag_count(scenario) + 1) * sizeof(bool));
    return forecast;
}

extern const struct facts facts_outlook;
const struct facts facts_outlook = {.open = open_forecast,
                                    .readings = (const struct reading[]){{0}},
                                    .properties = {.rows = (const struct property_row[]){{0}}}};

/* Returns the index of the subject's flag in a forecast, or SIM_NONE. */
static uint32_t flag_of(const struct scenario *scenario, struct lack_subject subject)
{
    if (subject.kind == SUBJECT_VOLUME) {
        return scenario->vm_count + subject.index;
    }
    return subject.kind == SUBJECT_VM ? subject.index : SIM_NONE;
}

/* Returns whether the item is an order, or a fault with a `for`, and is under way. */
static bool will_end(const struct judge *judge, uint32_t index)
{
    const struct scenario_item *item = &judge_scenario(judge)->timeline[index];
    const struct judge_item *facts = judge_item(judge, index);
    return facts->started_at != SIM_NEVER && facts->ended_at == SIM_NEVER &&
           (item->kind == SCENARIO_FAULT ? item->action.fault.for_ns != QUANTITY_ABSENT
                                         : item_is_order(item));
}

/* Returns whether a VM is down because its host has lost power for good, and no node is left that could
 * start it. */
static bool is_stranded(const struct judge *judge, const struct lack_interval *lack)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_item *cause = cause_of(judge, lack);
    if (lack->cause.reason != BY_HOST_OFF || cause == NULL || cause->kind != SCENARIO_FAULT ||
        cause->action.fault.for_ns != QUANTITY_ABSENT || is_running(judge, lack->node)) {
        return false;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (will_end(judge, i)) {
            return false;
        }
    }

    const uint32_t cluster = scenario->vms[lack->subject.index].cluster;
    const struct judge_replica *replica = judge_replica(judge, lack->subject.index);
    return (replica == NULL || replica->failover == NULL) &&
           (cluster == SIM_NONE || !has_running_node(judge, &scenario->clusters[cluster]));
}

/* Returns whether a reset or a fence agent has switched a VM off that no cluster will start. */
static bool is_fenced_for_good(const struct judge *judge, const struct lack_interval *lack)
{
    const uint32_t vm = lack->subject.index;
    return lack->cause.reason == BY_FENCING && !checks_plug()->is_rebooting(judge, vm) &&
           !is_kept_by_cluster(&judge_scenario(judge)->vms[vm]);
}

/* Returns whether a volume is offline, and Ceph has yet to begin its recovery. */
static bool awaits_recovery(const struct judge *judge, const struct lack_interval *lack)
{
    if (lack->cause.reason != BY_OFFLINE_VOLUME) {
        return false;
    }
    const struct scenario_part volume = lack->subject.kind == SUBJECT_VOLUME
                                            ? run_service_part(lack->subject)
                                            : scenario_find(judge_scenario(judge), lack->part);
    return judge_now(judge) < unrest_marked_out_by(judge, volume.index);
}

static bool may_end_unforeseen(const struct judge *judge, const struct lack_interval *lack)
{
    if (is_fenced_for_good(judge, lack)) {
        return false;
    }
    if (awaits_recovery(judge, lack)) {
        return true;
    }

    sim_time since = lack->from;
    const uint32_t causes[] = {lack->cause.item, lack->prolonged.item};
    for (size_t i = 0; i < ARRAY_LENGTH(causes); i++) {
        if (causes[i] == SIM_NONE) {
            continue;
        }
        if (will_end(judge, causes[i])) {
            return true;
        }
        const sim_time ended_at = judge_item(judge, causes[i])->ended_at;
        since = max_i64(since, ended_at != SIM_NEVER ? ended_at : 0);
    }

    if (lack->cause.reason == BY_FAILED_START || lack->cause.reason == BY_DISK_LEFT_BEHIND ||
        is_stranded(judge, lack)) {
        return false;
    }
    /* Without a recorded cause, any item that is under way may be the one. */
    for (uint32_t i = 0; lack->cause.item == SIM_NONE && i < judge_scenario(judge)->item_count;
         i++) {
        if (will_end(judge, i)) {
            return true;
        }
    }
    const sim_time settled_ns = unrest_settled_time(judge_scenario(judge));
    const sim_time back_at = lack->lack == LACK_RUNNING ? unrest_returns_end(judge) : 0;
    return judge_now(judge) < max_i64(since, back_at) + settled_ns;
}

bool outlook_may_end(const struct judge *judge, const struct lack_interval *lack)
{
    const struct forecast *forecast = judge_facts(judge, &facts_outlook);
    const uint32_t flag = flag_of(judge_scenario(judge), lack->subject);
    return *forecast->is_known && flag != SIM_NONE ? !forecast->stays[flag]
                                                   : may_end_unforeseen(judge, lack);
}

void outlook_forecast(const struct judge *judge, bool *stays)
{
    struct lack_record record = run_service_record(judge);
    for (uint32_t i = 0; i < record.count; i++) {
        const struct lack_interval *each = &record.items[i];
        const uint32_t flag = flag_of(judge_scenario(judge), each->subject);
        if (flag != SIM_NONE && outlook_is_lasting(each) && !may_end_unforeseen(judge, each)) {
            stays[flag] = true;
        }
    }
    lack_record_close(&record);
}

void outlook_note(struct judge *judge, const bool *stays)
{
    const struct forecast *forecast = judge_facts(judge, &facts_outlook);
    *forecast->is_known = true;
    memcpy(forecast->stays, stays, outlook_flag_count(judge_scenario(judge)) * sizeof(bool));
}
