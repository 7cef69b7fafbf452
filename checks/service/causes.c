/* checks/service/causes.c - gives each lack the fault or the order that the records name for it.
 *
 * The judge knows what has struck each part (checks/judge/judge_causes.h). Nothing here looks for a
 * fault that merely lies near a lack in time.
 *
 *  C1. A lack has the root of the record that opened it. Without one, it has no cause.
 *  C2. A stall has what held it longest among the causes that had begun with it. What else held it
 *      for a second or more is its second cause.
 *  C3. The second cause of an outage is the fault that stopped the host of a VM which was cut off, paused
 *      or frozen, that took the storage of a VM which was to start, or that held its migration.
 *  C4. A gap that begins with an outage has the cause of that outage, and the cut as its second cause.
 *  C5. A total has the cause of the interval that it stems from.
 *  C6. If one node or drive takes a mirror offline, the second cause is what had taken another copy, or
 *      another monitor of Ceph.
 *  C7. If the end of another fault thaws a VM or restores its way, that fault is the second cause. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/service/service_private.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "rt/reason.h"
#include "sim/basics.h"
#include "vm/guest/disk_holds.h"

/* Held requests end so soon after a new coordinator's mount. */
#define RESUME_NS (250 * SIM_MS)
/* Ceph takes 6 s to call a host silent, and a guest may make its next request 5 s later. */
#define OSD_NOTICE_NS (11 * SIM_S)

static struct lack_cause second_cause(enum lack_reason reason, uint32_t item)
{
    return (struct lack_cause){.reason = reason, .item = item};
}

/* Returns the VM's outage that includes an instant, or NULL. */
static const struct lack_interval *outage_at(const struct lack_record *own, sim_time at)
{
    for (const struct lack_interval *each = own->items; each < own->items + own->count; each++) {
        if (each->lack == LACK_RUNNING && each->from <= at && at <= each->until) {
            return each;
        }
    }
    return NULL;
}

/* Returns the node on which the VM ran at `at`: the one that it left next, or else its last. */
static uint32_t node_at(const struct judge *judge, const struct lack_record *own, sim_time at)
{
    for (uint32_t i = 0; i < own->count; i++) {
        if (own->items[i].lack == LACK_RUNNING && own->items[i].until > at) {
            return own->items[i].node;
        }
    }
    return judge_vm(judge, own->items[0].subject.index)->node;
}

/* ---- mirrors that lack a majority (C6) ---- */

/* Returns whether an item can have taken more than one node from a mirror. */
static bool strikes_many(const struct scenario_item *item)
{
    if (item->kind != SCENARIO_FAULT) {
        return false;
    }
    const struct scenario_fault *fault = &item->action.fault;
    const struct scenario_parts targets = fault_targets(fault);
    return targets.count != 1 || targets.items[0].kind == SCENARIO_NETWORK ||
           fault->written == SCENARIO_FAULT_SWITCH || fault->target == SCENARIO_FAULT_PAIR;
}

/* Returns the other item that kept the node of a monitor stopped as the loss began, or SIM_NONE. */
static uint32_t stopper_of_monitor(const struct judge *judge, uint32_t volume,
                                   const struct lack_interval *loss)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->volumes[volume]->cluster];
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if (!member_set_has(cluster->pool.ceph.monitor_set, i)) {
            continue;
        }
        const struct strikes stops =
            judge_strikes(judge, STRIKE_POWER, cluster->nodes.items[i], 0, loss->from);
        const struct strike *last = stops.count > 0 ? &stops.items[stops.count - 1] : NULL;
        if (last != NULL && last->item != loss->cause.item &&
            last->held_ns > loss->from - last->from) {
            return last->item;
        }
    }
    return SIM_NONE;
}

/* Returns the other item that had last taken a copy which the mirror still lacked, or SIM_NONE. */
static uint32_t taker_of_other_copy(const struct judge *judge, struct scenario_part volume,
                                    const struct lack_interval *loss)
{
    const struct judge_ailment *ailment = judge_mirror(judge, volume.index)->last_ailment;
    while (ailment != NULL && ailment->from > loss->from) {
        ailment = ailment->earlier;
    }
    if (ailment == NULL) {
        return SIM_NONE;
    }

    const struct strikes ails =
        judge_strikes(judge, STRIKE_AILS, volume, ailment->from, loss->from);
    for (uint32_t i = ails.count; i-- > 0;) {
        if (ails.items[i].item != loss->cause.item) {
            return ails.items[i].item;
        }
    }
    return SIM_NONE;
}

static void find_other_loss(const struct judge *judge, struct lack_interval *loss)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_part volume = loss->subject.kind == SUBJECT_VOLUME
                                            ? run_service_part(loss->subject)
                                            : scenario_find(scenario, loss->part);
    const struct strikes onset = judge_strikes(judge, STRIKE_AILS, volume, loss->from, loss->from);
    if (onset.count == 0 || loss->cause.item == SIM_NONE ||
        strikes_many(&scenario->timeline[loss->cause.item])) {
        return;
    }

    const uint32_t item = onset.items[onset.count - 1].lacks_monitors
                              ? stopper_of_monitor(judge, volume.index, loss)
                              : taker_of_other_copy(judge, volume, loss);
    if (item != SIM_NONE &&
        (loss->prolonged.reason == BY_NOTHING || loss->prolonged.item == item)) {
        loss->prolonged = second_cause(BY_MISSING_COPY, item);
    }
}

/* ---- stalls (C2) ---- */

struct share {
    uint32_t item;
    sim_time from, held_ns;
};

#define SHARES_MAX 8U

struct shares {
    uint32_t count;
    struct share each[SHARES_MAX];
};

static struct shares shares_of(const struct judge *judge, const struct lack_interval *stall)
{
    struct shares shares = {0};
    const struct strikes holds = judge_strikes(
        judge, STRIKE_HOLDS, run_service_part(stall->subject), stall->from, SIM_NEVER);
    for (uint32_t i = 0; i < holds.count && holds.items[i].from < stall->until; i++) {
        const struct strike *hold = &holds.items[i];
        uint32_t k = 0;
        while (k < shares.count && shares.each[k].item != hold->item) {
            k++;
        }
        if (hold->from < stall->from || k == SHARES_MAX) {
            continue;
        }
        if (k == shares.count) {
            shares.each[shares.count++] = (struct share){hold->item, hold->from, 0};
        }
        shares.each[k].held_ns += hold->held_ns;
    }
    return shares;
}

/* Returns whether a share is a better first cause than another: it held the stall from its start, or
 * else for longer. */
static bool comes_first(struct share share, struct share other, sim_time from)
{
    const bool opens = share.from < from + LACK_NOTABLE_NS;
    return opens != (other.from < from + LACK_NOTABLE_NS) ? opens : share.held_ns > other.held_ns;
}

/* Returns the order for which the guest held its writes back as the stall began, or SIM_NONE. */
static uint32_t quiescer_of(const struct judge *judge, const struct lack_interval *stall)
{
    const struct strikes all =
        judge_strikes(judge, STRIKE_QUIESCES, run_service_part(stall->subject), 0, stall->from);
    const struct strike *last = all.count > 0 ? &all.items[all.count - 1] : NULL;
    return last != NULL && last->held_ns > stall->from - last->from ? last->item : SIM_NONE;
}

static void find_holders(const struct judge *judge, struct lack_interval *stall)
{
    const struct shares shares = shares_of(judge, stall);
    const sim_time least_ns = min_i64(stall->amount / DISK_HOLD_LEAST_PART, LACK_NOTABLE_NS);
    struct share first = {.item = SIM_NONE};
    for (const struct share *each = shares.each; each < shares.each + shares.count; each++) {
        if (each->held_ns >= least_ns &&
            judge_action_start(judge, each->item) < stall->from + LACK_NOTABLE_NS &&
            (first.item == SIM_NONE || comes_first(*each, first, stall->from))) {
            first = *each;
        }
    }
    stall->cause.item = first.item != SIM_NONE ? first.item : quiescer_of(judge, stall);

    sim_time longest_ns = LACK_NOTABLE_NS - 1;
    for (const struct share *each = shares.each; each < shares.each + shares.count; each++) {
        /* What held the stall only beside its first cause has not prolonged it. */
        const sim_time beyond_ns =
            first.item == SIM_NONE
                ? each->held_ns
                : min_i64(each->held_ns, stall->until - (first.from + first.held_ns));
        if (each->item != first.item && beyond_ns > longest_ns) {
            longest_ns = beyond_ns;
            stall->prolonged = second_cause(BY_STALL, each->item);
        }
    }
}

/* Relates a stall to the loss of storage that it meets. A request can be under way when the storage is
 * lost, and one that fails at once is held by nothing else. */
static void meet_lost_storage(const struct lack_record *own, struct lack_interval *stall)
{
    for (const struct lack_interval *loss = own->items; loss < own->items + own->count; loss++) {
        if (!lack_is_lost_storage(loss) || lack_overlap(loss, stall) == 0) {
            continue;
        }
        if (loss->from >= stall->from + LACK_NOTABLE_NS) {
            const bool needs_other =
                loss->cause.item == stall->cause.item && loss->prolonged.reason == BY_MISSING_COPY;
            stall->prolonged =
                needs_other ? loss->prolonged : second_cause(loss->cause.reason, loss->cause.item);
            return;
        }
        stall->part = loss->part;
        if (stall->cause.item == SIM_NONE) {
            stall->cause.item = loss->cause.item;
        }
        if (loss->prolonged.reason != BY_NOTHING && loss->prolonged.item != stall->cause.item) {
            stall->prolonged = loss->prolonged;
        }
        return;
    }
}

/* Returns whether the stall lay in a vacancy of its volume, but its course shows that it waited for
 * something else: it was answered before, or a fault elsewhere held it for well longer. */
static bool only_coincides(const struct judge *judge, const struct lack_record *own,
                           const struct lack_interval *stall, struct vacancy vacancy)
{
    if (stall->until < vacancy.until) {
        return stall->has_ended && outage_at(own, stall->until) == NULL;
    }
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_item *item =
        stall->cause.item != SIM_NONE ? &scenario->timeline[stall->cause.item] : NULL;
    return stall->until >= vacancy.until + RESUME_NS && item != NULL &&
           item->kind == SCENARIO_FAULT &&
           !fault_concerns_machine(scenario, &item->action.fault,
                                   (struct scenario_part){SCENARIO_NODE, vacancy.last_coordinator});
}

/* Returns whether a stall fits the time in which OSDs of a volume were silent, and not yet marked down. */
static bool waits_for_silent_osds(const struct judge *judge, uint32_t volume,
                                  const struct lack_interval *stall)
{
    const struct scenario *scenario = judge_scenario(judge);
    const sim_time silence_ns =
        scenario->clusters[scenario->volumes[volume]->cluster].pool.ceph.silence_ns;
    const struct judge_ailment *ailment = judge_mirror(judge, volume)->last_ailment;
    while (ailment != NULL && ailment->from >= stall->until) {
        ailment = ailment->earlier;
    }
    return stall->part == NULL && ailment != NULL && ailment->from >= stall->from - OSD_NOTICE_NS &&
           ailment->until > stall->from && stall->amount >= silence_ns / 2 &&
           stall->amount <= silence_ns + OSD_NOTICE_NS;
}

static struct lack_awaited awaited_by(const struct judge *judge, const struct lack_record *own,
                                      const struct lack_interval *stall)
{
    const struct scenario *scenario = judge_scenario(judge);
    const uint32_t index = stall->subject.index;
    const struct scenario_vm *vm = stall->node != SIM_NONE
                                       ? scenario_vm_on(scenario, index, stall->node)
                                       : &scenario->vms[index];
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_part place = vm == &scenario->vms[index]
                                               ? judge_disk_location(judge, index, i)->on
                                               : vm->disks[i].on;
        if (place.kind != SCENARIO_VOLUME) {
            continue;
        }
        if (scenario_volume_is_on_ceph(scenario->volumes[place.index])) {
            if (waits_for_silent_osds(judge, place.index, stall)) {
                return (struct lack_awaited){AWAITED_SILENT_OSDS, place.index, SIM_NONE};
            }
            continue;
        }
        const struct vacancy vacancy =
            disks_find_vacancy(judge, place.index, stall->from, stall->until);
        if (vacancy.last_coordinator != SIM_NONE && !only_coincides(judge, own, stall, vacancy)) {
            return (struct lack_awaited){AWAITED_COORDINATOR, place.index,
                                         vacancy.last_coordinator};
        }
    }
    return (struct lack_awaited){.kind = AWAITED_UNKNOWN};
}

/* ---- outages (C3) ---- */

/* The judge knows an outage by what has stopped the VM last. If that came after the VM had been cut
 * off, paused or frozen, this function makes it the second cause. */
static void find_later_stop(const struct judge *judge, struct lack_interval *down)
{
    const struct outage *outage = down->outage;
    const struct strikes blows =
        judge_strikes(judge, STRIKE_POWER, (struct scenario_part){SCENARIO_NODE, down->node},
                      down->from, down->until);
    if (blows.count > 0 && blows.items[0].at > down->from) {
        down->prolonged = second_cause(down->cause.reason, blows.items[0].item);
        down->cause.reason = outage->stopped > down->from ? BY_CUT_OFF_HOST : BY_PROLONGED_PAUSE;
        return;
    }

    /* A frozen node that loses power boots the VM afterwards. */
    const bool has_booted_there = down->has_restarted && outage->to == down->node;
    for (uint32_t i = 1; down->cause.reason == BY_HOST_FROZEN && i < blows.count; i++) {
        if (has_booted_there && !blows.items[i].is_freeze && blows.items[i].at > down->from &&
            blows.items[i].at < down->until && blows.items[i].item != down->cause.item) {
            down->prolonged = second_cause(BY_HOST_OFF, blows.items[i].item);
            return;
        }
    }
}

/* Returns since when a node has tried to start the VM, or SIM_NEVER if that is not known. Without a
 * cluster, the phase of the start also includes the wait for the node or for an administrator. */
static sim_time start_of_restart(const struct outage *outage)
{
    const sim_time placed_at = outage->part_ended[OUTAGE_PLACEMENT];
    const sim_time from = placed_at != 0 ? placed_at : outage->part_ended[OUTAGE_START];
    if (from == 0) {
        return SIM_NEVER;
    }
    return outage->hold != NULL ? max_i64(from, outage->hold->until) : from;
}

/* Returns the time in which the VM's storage was needed for its start: all of an outage in which starts
 * have failed for lack of it, or a start and a boot that took longer than the boot time. */
static struct lack_interval time_of_start(const struct judge *judge,
                                          const struct lack_interval *down)
{
    struct lack_interval needed = *down;
    if (!down->has_ended) {
        const bool has_failed =
            down->outage->failed && down->outage->wait_cause == CAUSE_STORAGE_OFFLINE;
        needed.from = has_failed ? down->from : down->until;
        return needed;
    }
    const sim_time boot_ns = judge_scenario(judge)->vms[down->subject.index].failover.boot_ns;
    needed.from = start_of_restart(down->outage);
    if (!down->has_restarted || down->until - boot_ns - LACK_NOTABLE_NS < needed.from) {
        needed.from = down->until;
    }
    return needed;
}

/* Returns the other cause for which the VM's storage was out of service for a second of `needed`. */
static uint32_t breaker_of_storage(const struct lack_record *losses,
                                   const struct lack_interval *needed)
{
    for (uint32_t i = 0; i < losses->count; i++) {
        const struct lack_interval *loss = &losses->items[i];
        if (loss->subject.index == needed->subject.index && lack_is_lost_storage(loss) &&
            loss->cause.reason != BY_NO_STORAGE_PATH && loss->cause.item != needed->cause.item &&
            lack_overlap(loss, needed) >= LACK_NOTABLE_NS) {
            return loss->cause.item;
        }
    }
    return SIM_NONE;
}

/* Finds a loss of storage that has delayed a start, or the order for which the VM was stopped. */
static void find_delay(const struct judge *judge, const struct lack_record *own,
                       const struct lack_record *idle_losses, struct lack_interval *down)
{
    const struct scenario *scenario = judge_scenario(judge);
    const bool is_ordered = down->cause.reason == BY_SWITCHING_OFF &&
                            down->cause.item != SIM_NONE &&
                            scenario->timeline[down->cause.item].kind != SCENARIO_POWER;
    struct lack_interval needed = time_of_start(judge, down);
    if (is_ordered) {
        needed.from = down->from;
        needed.until = min_i64(down->until, judge_item(judge, down->cause.item)->ended_at);
    }

    uint32_t item = breaker_of_storage(idle_losses, &needed);
    if (item == SIM_NONE) {
        item = breaker_of_storage(own, &needed);
    }
    if (item != SIM_NONE) {
        down->prolonged = second_cause(BY_BROKEN_STORAGE, item);
        if (is_ordered) {
            down->cause.reason = BY_FAILED_ORDER;
        }
    }
}

static uint32_t network_of(const struct judge *judge, const struct lack_interval *lack)
{
    return lack->network != NULL ? scenario_find(judge_scenario(judge), lack->network).index
                                 : SIM_NONE;
}

/* Returns the fault that has cut the way of a lack between two instants, or SIM_NONE. */
static uint32_t cutter_of(const struct judge *judge, const struct lack_interval *lack,
                          sim_time from, sim_time until)
{
    const struct strikes cuts =
        judge_strikes(judge, STRIKE_CUTS, run_service_part(lack->subject), from, until);
    const uint32_t network = network_of(judge, lack);
    for (uint32_t i = 0; i < cuts.count; i++) {
        /* An outage begins with the cut that took the last way. */
        const struct strike *cut = &cuts.items[network == SIM_NONE ? cuts.count - 1 - i : i];
        if (network == SIM_NONE || cut->network == network) {
            return cut->item;
        }
    }
    return SIM_NONE;
}

static bool is_for_lost_storage(const struct outage *outage)
{
    return outage->cause == OUTAGE_STOPPED && outage->reason == REASON_STORAGE_LOST;
}

static void find_causes_of_outage(const struct judge *judge, const struct lack_record *own,
                                  const struct lack_record *idle_losses, struct lack_interval *down)
{
    const uint32_t stopper = down->cause.item;
    const uint32_t cutter = down->outage->stopped > down->from
                                ? cutter_of(judge, down, down->from, down->from)
                                : SIM_NONE;
    /* Two faults of one instant may both have cut the way, and then the one that has stopped the VM
     * counts. One that took its storage has cut nothing. */
    const bool is_at_once = stopper != SIM_NONE && !is_for_lost_storage(down->outage) &&
                            judge_action_start(judge, stopper) == down->from;
    if (cutter != SIM_NONE && cutter != stopper && !is_at_once) {
        down->cause.item = cutter;
        if (stopper != SIM_NONE) {
            down->prolonged = second_cause(down->cause.reason, stopper);
        }
    }
    if (down->cause.reason == BY_HOST_OFF || down->cause.reason == BY_HOST_FROZEN) {
        find_later_stop(judge, down);
    }
    if (down->prolonged.reason != BY_NOTHING) {
        return;
    }

    if (down->cause.reason == BY_PAUSE || down->cause.reason == BY_MISSING_PAGE) {
        const uint32_t holder = judge_first_strike(judge, STRIKE_TRAFFIC,
                                                   (struct scenario_part){SCENARIO_ACTION, stopper},
                                                   down->from, down->until);
        if (holder != SIM_NONE && down->amount >= LACK_NOTABLE_NS) {
            down->prolonged = second_cause(down->cause.reason, holder);
        }
    } else if (!is_for_lost_storage(down->outage)) {
        find_delay(judge, own, idle_losses, down);
    }
}

/* Gives a pause or a stop for lack of storage the second cause of that loss. */
static void follow_lost_storage(const struct lack_record *own, struct lack_interval *down)
{
    for (const struct lack_interval *loss = own->items; loss < own->items + own->count; loss++) {
        if (lack_is_lost_storage(loss) && loss->cause.item == down->cause.item &&
            loss->from < down->from && loss->until >= down->from &&
            down->prolonged.reason == BY_NOTHING) {
            down->prolonged = loss->prolonged;
        }
    }
}

/* ---- other lacks (C1, C4, C5) ---- */

static void find_causes_of_gap(const struct judge *judge, const struct lack_record *own,
                               struct lack_interval *gap)
{
    gap->cause.item = cutter_of(judge, gap, gap->from, gap->from);
    const struct lack_interval *down = outage_at(own, gap->from);
    if (gap->cause.item != SIM_NONE || down == NULL) {
        return;
    }
    gap->cause.item = down->cause.item;
    const uint32_t cutter = cutter_of(judge, gap, gap->from, gap->until);
    if (cutter != SIM_NONE && cutter != gap->cause.item) {
        gap->prolonged = second_cause(BY_CUT_WAY, cutter);
    }
}

/* Returns what has last stopped a node between two instants, or SIM_NONE. */
static uint32_t stopper_of(const struct judge *judge, struct scenario_part node, sim_time from,
                           sim_time until)
{
    return node.kind == SCENARIO_NODE && node.index != SIM_NONE
               ? judge_last_strike(judge, STRIKE_POWER, node, from, until)
               : SIM_NONE;
}

/* Returns whether a VM's replica can get nothing during a lack, for want of the node or the disks. */
static bool stops_sender(const struct lack_interval *lack)
{
    if (lack->outage == NULL) {
        return lack_is_lost_storage(lack);
    }
    const enum outage_cause cause = lack->outage->cause;
    return cause == OUTAGE_HOST_OFF || cause == OUTAGE_HOST_FROZEN || cause == OUTAGE_LEASE ||
           cause == OUTAGE_WATCHDOG ||
           (cause == OUTAGE_STOPPED && lack->outage->reason != REASON_ADMINISTRATOR);
}

/* Returns until when an item has kept the VM from running or from its disks. */
static sim_time harmed_until(const struct lack_record *own, uint32_t item)
{
    sim_time until = 0;
    for (const struct lack_interval *each = own->items; each < own->items + own->count; each++) {
        if (each->cause.item == item && (stops_sender(each) || each->cause.reason == BY_STALL)) {
            until = max_i64(until, each->until);
        }
    }
    return until;
}

/* Returns what has stopped a VM's sender at an instant, or SIM_NONE. Of two, it is the one that has
 * held it longer. */
static uint32_t stopper_of_sender(const struct lack_record *own, sim_time at)
{
    uint32_t item = SIM_NONE;
    for (const struct lack_interval *each = own->items; each < own->items + own->count; each++) {
        if (stops_sender(each) && each->from <= at && at <= each->until &&
            each->cause.item != SIM_NONE &&
            (item == SIM_NONE || harmed_until(own, each->cause.item) > harmed_until(own, item))) {
            item = each->cause.item;
        }
    }
    return item;
}

static void find_causes_of_replica(const struct judge *judge, const struct lack_record *own,
                                   struct lack_interval *lack)
{
    const struct scenario_part vm = run_service_part(lack->subject);
    const struct judge_replica *replica = judge_replica(judge, vm.index);
    const uint32_t sites = judge_scenario(judge)->vms[vm.index].replica.site_count;
    uint32_t item = judge_first_strike(judge, STRIKE_AILS, vm, lack->from, lack->from);
    for (uint32_t i = 0; i < sites && item == SIM_NONE; i++) {
        item = stopper_of(judge, (struct scenario_part){SCENARIO_NODE, replica->sites[i].node},
                          lack->from, lack->from);
    }
    if (item == SIM_NONE) {
        item = stopper_of(judge, (struct scenario_part){SCENARIO_NODE, lack->node}, lack->from,
                          lack->from);
    }
    if (item == SIM_NONE) {
        item = judge_order_for(judge, vm.index, lack->from);
    }

    /* A cycle is overdue before its sender says why, and a stopped sender says nothing. */
    const uint32_t later = judge_first_strike(judge, STRIKE_AILS, vm, lack->from, SIM_NEVER);
    if (item == SIM_NONE && later != SIM_NONE && judge_action_start(judge, later) <= lack->from) {
        item = later;
    }
    if (item == SIM_NONE) {
        item = stopper_of_sender(own, lack->from);
    }
    lack->cause.item = item;
    if (later != SIM_NONE && later != item) {
        lack->prolonged = second_cause(lack->cause.reason, later);
    }
}

/* Returns the cause of the largest of the VM's intervals with this reason, or SIM_NONE. */
static uint32_t cause_of_largest(const struct lack_record *own, enum lack_reason reason)
{
    const struct lack_interval *largest = NULL;
    for (const struct lack_interval *each = own->items; each < own->items + own->count; each++) {
        if (each->cause.reason == reason && (largest == NULL || each->amount > largest->amount)) {
            largest = each;
        }
    }
    return largest != NULL ? largest->cause.item : SIM_NONE;
}

static void find_cause(const struct judge *judge, const struct lack_record *own,
                       struct lack_interval *lack)
{
    const struct scenario_part part = run_service_part(lack->subject);
    const struct lack_interval *down = NULL;
    switch (lack->cause.reason) {
    case BY_STALL:
        find_holders(judge, lack);
        meet_lost_storage(own, lack);
        lack->awaited = awaited_by(judge, own, lack);
        break;
    case BY_CUT_WAY:
        find_causes_of_gap(judge, own, lack);
        break;
    case BY_MISSING_COPY:
        lack->cause.item = judge_first_strike(judge, STRIKE_AILS, part, lack->from, lack->from);
        break;
    case BY_REPLICA_HOST_DOWN:
        lack->cause.item = stopper_of(
            judge,
            scenario_find(judge_scenario(judge), value_named(judge, part, "replica.to").word), 0,
            SIM_NEVER);
        break;
    case BY_LOST_WRITES:
    case BY_SECOND_SITE:
    case BY_DISK_LEFT_BEHIND:
    case BY_NO_ROUTE:
    case BY_STALE_SWITCH:
        /* The VM has changed its node, by an order or after an outage. */
        down = outage_at(own, lack->from);
        lack->cause.item = judge_order_for(judge, part.index, lack->from);
        if (lack->cause.item == SIM_NONE && down != NULL) {
            lack->cause.item = down->cause.item;
        }
        break;
    case BY_FAILED_REQUESTS:
        lack->cause.item = cause_of_largest(own, BY_STALL);
        break;
    case BY_MISSING_RECORDS:
        lack->cause.item = cause_of_largest(own, BY_LOST_WRITES);
        break;
    default:
        break;
    }
}

/* Applies C7 to the VM or the node of an outage or a gap. */
static void find_releaser(const struct judge *judge, struct lack_interval *lack,
                          struct scenario_part part)
{
    if (lack->cause.item != SIM_NONE &&
        judge_item(judge, lack->cause.item)->ended_at == lack->until) {
        return;
    }

    const struct strikes releases =
        judge_strikes(judge, STRIKE_RELEASES, part, lack->until, lack->until);
    const uint32_t network = network_of(judge, lack);
    for (uint32_t i = 0; i < releases.count && lack->prolonged.reason == BY_NOTHING; i++) {
        const uint32_t item = releases.items[i].item;
        const struct judge_item *facts = judge_item(judge, item);
        if (releases.items[i].network == network &&
            judge_scenario(judge)->timeline[item].kind == SCENARIO_FAULT &&
            facts->started_at < lack->until && facts->ended_at == lack->until) {
            lack->prolonged = second_cause(lack->cause.reason, item);
        }
    }
}

static bool has_any_storage_loss(const struct lack_record *own)
{
    for (uint32_t i = 0; i < own->count; i++) {
        if (lack_is_lost_storage(&own->items[i])) {
            return true;
        }
    }
    return false;
}

void causes_find(struct lack_record *record, const struct judge *judge,
                 const struct lack_record *idle_losses)
{
    for (uint32_t first = 0; first < record->count;) {
        const struct lack_record own = lack_record_of(record, record->items[first].subject);
        struct lack_interval *const end = own.items + own.count;
        const bool has_loss = has_any_storage_loss(&own);
        for (struct lack_interval *each = own.items; each < end; each++) {
            if (each->subject.kind == SUBJECT_VM && each->node == SIM_NONE) {
                each->node = node_at(judge, &own, each->from);
            }
            if (each->cause.reason == BY_OFFLINE_VOLUME) {
                find_other_loss(judge, each);
            }
            if (each->outage != NULL) {
                find_causes_of_outage(judge, &own, idle_losses, each);
            }
            if (each->outage != NULL && has_loss) {
                follow_lost_storage(&own, each);
            }
        }
        for (struct lack_interval *each = own.items; each < end; each++) {
            find_cause(judge, &own, each);
            if (each->outage != NULL || each->cause.reason == BY_CUT_WAY) {
                find_releaser(judge, each, run_service_part(each->subject));
                find_releaser(judge, each, (struct scenario_part){SCENARIO_NODE, each->node});
            }
        }
        /* A replica may need the causes of stalls that began after its own lack. */
        for (struct lack_interval *each = own.items; each < end; each++) {
            if (each->cause.reason == BY_CRITICAL_REPLICA ||
                each->cause.reason == BY_WARNED_REPLICA) {
                find_causes_of_replica(judge, &own, each);
            }
        }
        excuses_find(judge, &own);
        first += own.count;
    }
}
