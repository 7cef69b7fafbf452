/* checks/service/excuses.c - finds the lacks that are just their fault, and the faults that hit nothing.
 *
 *  E1. A lack is just its fault if the fault names the VM, its node, or its only disk or path, and the
 *      lack has begun and ended with the fault and the boots, to within a second. One that ended sooner
 *      was shortened by something, and a stall that has met a later loss of storage has two causes.
 *  E2. It is not if the VM has lost data, or has a replica. Nor is it if the VM has a cluster, unless
 *      the fault is of the VM itself, or of a part that all nodes share.
 *  E3. Failed requests are just their fault if faults that have ended injected at least as many errors
 *      into the VM's disks, and the VM never lost its storage. E2 applies here too.
 *  E4. A fault that takes most of the time of a VM's processors holds that VM while it lasts. */
#include "base/quantity.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/service/service_private.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "records/fault_words.h"
#include "sim/basics.h"

/* ---- faults ---- */

/* A fault or an order of the timeline. */
struct change {
    uint32_t index;
    const struct scenario_item *item;
    sim_time from, until; /* `from` is SIM_NEVER if it has not begun. */
};

static struct change change_of(const struct judge *judge, uint32_t index)
{
    const struct judge_item *facts = judge_item(judge, index);
    return (struct change){index, &judge_scenario(judge)->timeline[index], facts->started_at,
                           facts->ended_at};
}

static struct scenario_parts change_targets(const struct scenario_item *item)
{
    if (item->kind == SCENARIO_POWER) {
        return (struct scenario_parts){.items = (struct scenario_part *)&item->action.power.machine,
                                       .count = 1};
    }
    return fault_targets(&item->action.fault);
}

static bool change_names(const struct change *fault, struct scenario_part part)
{
    const struct scenario_parts targets = change_targets(fault->item);
    return fault_has_part(&targets, part);
}

/* Returns whether the item is a fault without a duration, such as a reboot. */
static bool change_strikes_once(const struct scenario_item *item)
{
    for (int64_t kind = 0; item->kind == SCENARIO_FAULT && kind < FAULT_KINDS; kind++) {
        if (item->action.fault.value[kind] != QUANTITY_ABSENT && fault_strikes_once(kind)) {
            return true;
        }
    }
    return false;
}

/* Returns when a fault was over. One that ends at once, such as a crash, lasts until the next `power`
 * item brings one of its machines back. */
static sim_time change_end(const struct judge *judge, const struct change *fault)
{
    if (fault->until == SIM_NEVER && change_strikes_once(fault->item)) {
        return fault->from;
    }

    sim_time healed_at = SIM_NEVER;
    for (uint32_t i = 0; i < judge_scenario(judge)->item_count && fault->until == fault->from;
         i++) {
        const struct scenario_item *item = &judge_scenario(judge)->timeline[i];
        const sim_time at = judge_action_start(judge, i);
        if (item_role_of(item) == ITEM_HEALS && at >= fault->from && at < healed_at &&
            change_names(fault, item->action.power.machine)) {
            healed_at = at;
        }
    }
    return healed_at != SIM_NEVER ? healed_at : fault->until;
}

/* Returns whether an earlier fault kept the part out of service for as long as this one lasted. */
static bool was_out_of_service(const struct judge *judge, uint32_t item, struct scenario_part part)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct judge_item *own = judge_item(judge, item);
    const struct judge_items faults = judge_items_of(judge, SCENARIO_FAULT);
    for (uint32_t i = 0; i < faults.count; i++) {
        const struct scenario_fault *fault = &scenario->timeline[faults.items[i]].action.fault;
        const struct judge_item *other = judge_item(judge, faults.items[i]);
        if (other->started_at >= own->started_at || other->ended_at < own->ended_at) {
            continue;
        }
        const bool is_down = part.kind == SCENARIO_LINK && fault->direction == SCENARIO_BOTH &&
                             fault->value[FAULT_DOWN] != QUANTITY_ABSENT &&
                             fault_has_part(&fault->links, part);
        const bool is_dead =
            part.kind == SCENARIO_DISK && !scenario->disks[part.index]->is_pooled &&
            fault->value[FAULT_DISK_DEAD] != QUANTITY_ABSENT && fault_has_part(&fault->disks, part);
        if (is_down || is_dead) {
            return true;
        }
    }
    return false;
}

bool run_service_fault_missed(const struct judge *judge, uint32_t item, uint32_t target)
{
    const struct scenario_fault *fault = &judge_scenario(judge)->timeline[item].action.fault;
    if (fault->target != SCENARIO_FAULT_MACHINE) {
        return was_out_of_service(judge, item, fault_targets(fault).items[target]);
    }

    /* Other lasting faults act on a machine once it is back. */
    const bool needs_power = fault_is(fault, FAULT_OF_POWER) || !fault_is(fault, FAULT_LASTS) ||
                             fault->value[FAULT_PAUSE] != QUANTITY_ABSENT;
    return needs_power && service_target_was_off(judge, item, target);
}

/* Returns whether the item is a fault that has begun, and has not missed all its targets. */
static bool has_hit(const struct judge *judge, const struct change *change)
{
    const struct scenario_item *item = change->item;
    const uint32_t index = change->index;
    if (change->from == SIM_NEVER || !item_acts_as_fault(item)) {
        return false;
    }
    const uint32_t count = item->kind == SCENARIO_FAULT ? change_targets(item).count : 0;
    uint32_t missed = 0;
    while (missed < count && run_service_fault_missed(judge, index, missed)) {
        missed++;
    }
    return count == 0 || missed < count;
}

/* ---- whose part a fault names (E1, E2) ---- */

/* How a fault concerns the part that a VM depends on. */
enum reach {
    NAMES_NOTHING,
    NAMES_OWN_PART,   /* On another node, the VM would not have depended on it. */
    NAMES_SHARED_PART /* It would have depended on it on any node. */
};

static enum reach reach_of_machine(const struct change *fault, const struct lack_interval *lack)
{
    if (change_names(fault, run_service_part(lack->subject))) {
        return NAMES_SHARED_PART;
    }
    const bool is_named = change_names(fault, (struct scenario_part){SCENARIO_NODE, lack->node});
    return is_named ? NAMES_OWN_PART : NAMES_NOTHING;
}

/* The state of the storage already shows that no other path was left. */
static enum reach reach_of_storage(const struct scenario *scenario, const struct change *fault)
{
    const struct scenario_parts targets = change_targets(fault->item);
    enum reach reach = targets.count > 0 ? NAMES_SHARED_PART : NAMES_NOTHING;
    for (uint32_t i = 0; i < targets.count; i++) {
        struct scenario_part owner = targets.items[i];
        if (owner.kind == SCENARIO_LINK) {
            owner = scenario->links[owner.index].machine;
        } else if (owner.kind == SCENARIO_DISK) {
            owner = scenario->disks[owner.index]->machine;
        }
        if (owner.kind != SCENARIO_SAN && owner.kind != SCENARIO_CONTROLLER &&
            owner.kind != SCENARIO_NETWORK) {
            reach = NAMES_OWN_PART;
        }
    }
    return reach;
}

/* Returns whether the fault names each link that the node has to the network. */
static bool names_all_links(const struct scenario *scenario, const struct change *fault,
                            struct scenario_part node, uint32_t network)
{
    const uint32_t first = scenario_link_find(scenario, node, network);
    for (uint32_t i = first;
         i < scenario->link_count && (i == first || scenario->links[i].member > 0); i++) {
        if (!change_names(fault, (struct scenario_part){SCENARIO_LINK, i})) {
            return false;
        }
    }
    return first != SIM_NONE;
}

static enum reach reach_of_way(const struct scenario *scenario, const struct change *fault,
                               const struct lack_interval *gap)
{
    const struct scenario_part node = {SCENARIO_NODE, gap->node};
    const struct scenario_part network = scenario_find(scenario, gap->network);
    const bool has_other_network =
        gap->is_partial && scenario->vms[gap->subject.index].networks.count > 1;
    if (fault->item->kind != SCENARIO_FAULT || gap->node == SIM_NONE || has_other_network) {
        return NAMES_NOTHING;
    }
    if (change_names(fault, network)) {
        return NAMES_SHARED_PART;
    }

    const struct scenario_fault *own = &fault->item->action.fault;
    const bool is_parted =
        own->target == SCENARIO_FAULT_PAIR &&
        (fault_has_part(&own->between, node) || fault_has_part(&own->others, node));
    const bool has_lost_only_line =
        scenario->line_count == 1 && change_names(fault, (struct scenario_part){SCENARIO_LINE, 0});
    return is_parted || has_lost_only_line || names_all_links(scenario, fault, node, network.index)
               ? NAMES_OWN_PART
               : NAMES_NOTHING;
}

static enum reach reach_of(const struct scenario *scenario, const struct change *fault,
                           const struct lack_interval *lack)
{
    if (lack->subject.kind != SUBJECT_VM) {
        return NAMES_NOTHING;
    }
    if (lack->lack == LACK_RUNNING) {
        return reach_of_machine(fault, lack);
    }
    if (lack->cause.reason == BY_BROKEN_STORAGE || lack->cause.reason == BY_NO_STORAGE_PATH) {
        return reach_of_storage(scenario, fault);
    }
    const bool is_of_way = lack->cause.reason == BY_CUT_WAY || lack->cause.reason == BY_LOSSY_LINK;
    return is_of_way ? reach_of_way(scenario, fault, lack) : NAMES_NOTHING;
}

static bool has_lost_data(const struct lack_record *own)
{
    for (uint32_t i = 0; i < own->count; i++) {
        const enum lack_reason reason = own->items[i].cause.reason;
        if (reason == BY_MISSING_RECORDS || reason == BY_DAMAGED_RECORDS) {
            return true;
        }
    }
    return false;
}

/* Returns whether nothing in the world could have spared the VM a fault of this reach (E2). */
static bool is_unavoidable(const struct judge *judge, const struct lack_record *own,
                           enum reach reach)
{
    const uint32_t index = own->items[0].subject.index;
    const uint32_t cluster = judge_scenario(judge)->vms[index].cluster;
    const bool has_other_node =
        cluster != SIM_NONE && judge_scenario(judge)->clusters[cluster].nodes.count > 1;
    return judge_replica(judge, index) == NULL && !has_lost_data(own) &&
           !(has_other_node && reach == NAMES_OWN_PART);
}

static bool is_just_the_fault(const struct judge *judge, const struct lack_record *own,
                              const struct change *fault, const struct lack_interval *lack)
{
    const enum reach reach = reach_of(judge_scenario(judge), fault, lack);
    if (reach == NAMES_NOTHING || !lack->has_ended || !is_unavoidable(judge, own, reach)) {
        return false;
    }

    const struct scenario_vm *vm = &judge_scenario(judge)->vms[lack->subject.index];
    sim_time boots_ns = lack->has_restarted ? vm->failover.boot_ns : 0;
    if (lack->cause.reason == BY_HOST_OFF) {
        boots_ns += judge_scenario(judge)->nodes[lack->node].boot_ns;
    }
    const sim_time end = change_end(judge, fault);
    return lack->until + LACK_NOTABLE_NS > end && lack->until - boots_ns - LACK_NOTABLE_NS < end;
}

/* ---- stalls and failed requests ---- */

static bool names_disk_of(const struct judge *judge, const struct change *fault, uint32_t vm)
{
    for (uint32_t i = 0; i < judge_scenario(judge)->vms[vm].disk_count; i++) {
        const uint32_t disk =
            scenario_place_of(judge_scenario(judge), judge_disk_location(judge, vm, i)).disk;
        if (disk != SIM_NONE && change_names(fault, (struct scenario_part){SCENARIO_DISK, disk})) {
            return true;
        }
    }
    return false;
}

/* Returns whether a stall lies within a fault that made the VM's disk slow or unreliable. */
static bool is_just_disk_fault(const struct judge *judge, const struct lack_record *own,
                               const struct change *fault, const struct lack_interval *stall)
{
    if (fault->item->kind != SCENARIO_FAULT || fault->until == SIM_NEVER ||
        !names_disk_of(judge, fault, stall->subject.index)) {
        return false;
    }
    const sim_time latency_ns = max_i64(fault->item->action.fault.value[FAULT_DISK_LATENCY], 0);
    return stall->has_ended && stall->from > fault->from - LACK_NOTABLE_NS &&
           stall->until < fault->until + latency_ns + LACK_NOTABLE_NS &&
           is_unavoidable(judge, own, reach_of_storage(judge_scenario(judge), fault));
}

static bool is_stall_just_the_fault(const struct judge *judge, const struct lack_record *own,
                                    const struct lack_interval *stall)
{
    for (const struct lack_interval *loss = own->items; loss < own->items + own->count; loss++) {
        if (lack_is_lost_storage(loss) && lack_overlap(loss, stall) > 0) {
            const sim_time beyond_ns = stall->until - stall->from - lack_overlap(loss, stall);
            return loss->cause.is_just_the_fault && stall->has_ended && beyond_ns < LACK_NOTABLE_NS;
        }
    }
    const struct change fault = change_of(judge, stall->cause.item);
    return stall->prolonged.reason == BY_NOTHING && is_just_disk_fault(judge, own, &fault, stall);
}

/* Returns whether the failed requests of a VM are only the errors that faults have injected (E3). */
static bool are_injected_errors(const struct judge *judge, const struct lack_record *own,
                                const struct lack_interval *failures)
{
    for (uint32_t i = 0; i < own->count; i++) {
        if (lack_is_lost_storage(&own->items[i])) {
            return false;
        }
    }

    uint64_t injected = 0;
    for (uint32_t i = 0; i < judge_scenario(judge)->item_count; i++) {
        const struct change change = change_of(judge, i);
        const struct change *each = &change;
        if (each->item->kind != SCENARIO_FAULT || !has_hit(judge, each) ||
            !names_disk_of(judge, each, failures->subject.index)) {
            continue;
        }
        if (each->until == SIM_NEVER ||
            !is_unavoidable(judge, own, reach_of_storage(judge_scenario(judge), each))) {
            return false;
        }
        const int64_t *value = each->item->action.fault.value;
        if (value[FAULT_READ_ERRORS] != QUANTITY_ABSENT ||
            value[FAULT_WRITE_ERRORS] != QUANTITY_ABSENT ||
            value[FAULT_FLUSH_ERRORS] != QUANTITY_ABSENT) {
            injected += judge_item(judge, each->index)->hits;
        }
    }
    return (uint64_t)failures->amount <= injected;
}

/* ---- faults of processors (E4) ---- */

/* Blames a shortage of CPU time on a fault that took most of the VM's time throughout. */
static void find_processor_fault(const struct judge *judge, const struct lack_record *own,
                                 struct lack_interval *shortage)
{
    for (uint32_t i = 0; i < judge_scenario(judge)->item_count; i++) {
        const struct change change = change_of(judge, i);
        const struct change *each = &change;
        if (each->item->kind != SCENARIO_FAULT || !has_hit(judge, each)) {
            continue;
        }
        const int64_t *values = each->item->action.fault.value;
        const bool takes_most =
            max_i64(values[FAULT_STEAL], values[FAULT_SLOW]) >= QUANTITY_WHOLE_PPB / 2;
        const enum reach reach = reach_of_machine(each, shortage);
        if (takes_most && reach != NAMES_NOTHING && shortage->from + LACK_NOTABLE_NS > each->from &&
            shortage->until - LACK_NOTABLE_NS < each->until) {
            shortage->cause.item = each->index;
            shortage->cause.is_just_the_fault =
                each->until != SIM_NEVER && is_unavoidable(judge, own, reach);
        }
    }
}

/* ---- all lacks of a subject ---- */

/* Applies E1 to a lack that is no stall. */
static void judge_beginning(const struct judge *judge, const struct lack_record *own,
                            struct lack_interval *lack)
{
    const struct change cause = change_of(judge, lack->cause.item);
    if (item_acts_as_fault(cause.item) && cause.from == lack->from) {
        lack->cause.is_just_the_fault = is_just_the_fault(judge, own, &cause, lack);
    }
}

void excuses_find(const struct judge *judge, const struct lack_record *own)
{
    struct lack_interval *const end = own->items + own->count;
    for (struct lack_interval *each = own->items; each < end; each++) {
        if (each->cause.reason == BY_BUSY_HOST) {
            find_processor_fault(judge, own, each);
        } else if (each->cause.reason == BY_FAILED_REQUESTS) {
            each->cause.is_just_the_fault = are_injected_errors(judge, own, each);
        } else if (each->cause.item != SIM_NONE && each->cause.reason != BY_STALL &&
                   each->lack != LACK_SERVICES) {
            judge_beginning(judge, own, each);
        }
    }
    for (struct lack_interval *each = own->items; each < end; each++) {
        if (each->cause.reason == BY_STALL && each->cause.item != SIM_NONE) {
            each->cause.is_just_the_fault = is_stall_just_the_fault(judge, own, each);
        }
    }
}
