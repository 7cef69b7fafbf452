/* checks/service/running.c - when VMs did not run, and when resources had no holder. */
#include "checks/checks_plug.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_pcs.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/values.h"
#include "checks/service/service_private.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_tree.h"

/* Returns whether any fault of the timeline started at or before `at`. */
static bool follows_fault(const struct judge *judge, sim_time at)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (scenario->timeline[i].kind == SCENARIO_FAULT && judge_action_start(judge, i) <= at) {
            return true;
        }
    }
    return false;
}

/* Returns whether a fault has begun the outage. */
static bool is_crash_by_fault(const struct judge *judge, const struct outage *outage)
{
    const uint32_t root = judge_outage_root(judge, outage);
    return root != SIM_NONE && judge_scenario(judge)->timeline[root].kind == SCENARIO_FAULT;
}

bool run_service_is_intended(const struct judge *judge, const struct outage *outage)
{
    if (outage->cause != OUTAGE_GUEST) {
        return outage->cause == OUTAGE_SNAPSHOT || outage->cause == OUTAGE_IMPORT ||
               (outage->cause == OUTAGE_STOPPED && outage->reason == REASON_ADMINISTRATOR);
    }
    if (outage->failed || judge_pc(judge, outage->vm)->state_count > 0) {
        return false;
    }
    if (outage->ended == SIM_NEVER) {
        return judge_vm(judge, outage->vm)->state == JUDGE_VM_OFF &&
               !is_crash_by_fault(judge, outage);
    }
    return judge_scenario(judge)->vms[outage->vm].cluster == SIM_NONE ||
           !follows_fault(judge, outage->began);
}

/* Returns the name of a volume in maintenance for which the VM is still off, or NULL. Such an outage
 * was ordered, but the order names only the volume. */
static const char *volume_in_maintenance(const struct judge *judge, const struct outage *outage)
{
    const struct scenario *scenario = judge_scenario(judge);
    if (outage->ended != SIM_NEVER || outage->cause != OUTAGE_STOPPED ||
        outage->reason != REASON_ADMINISTRATOR) {
        return NULL;
    }

    for (uint32_t i = 0; i < scenario->vms[outage->vm].disk_count; i++) {
        const struct scenario_part place = judge_disk_location(judge, outage->vm, i)->on;
        if (place.kind == SCENARIO_VOLUME && value_is_word(judge, place, "state", "maintenance")) {
            return scenario_part_name(scenario, place);
        }
    }
    return NULL;
}

/* Returns whether an order has left the VM off, and no order of that time was about the VM itself. */
static bool is_left_off_by_other_order(const struct judge *judge, const struct outage *outage)
{
    const struct scenario *scenario = judge_scenario(judge);
    bool has_other_order = false;
    if (outage->ended != SIM_NEVER || outage->cause != OUTAGE_STOPPED ||
        outage->reason != REASON_ADMINISTRATOR) {
        return false;
    }

    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *facts = judge_item(judge, i);
        /* An item `power` can end before its VM has stopped. */
        const bool is_in_force = facts->started_at <= outage->began &&
                                 (facts->ended_at >= outage->began || item->kind == SCENARIO_POWER);
        if (item_is_order(item) && is_in_force) {
            if (item_target_vm(item) == outage->vm) {
                return false;
            }
            has_other_order = true;
        }
    }
    return has_other_order;
}

/* Returns whether a planned failover has stopped the VM, and has failed or still keeps it down. The
 * order meant only the outage of a failover that succeeds. */
static bool is_of_failed_failover(const struct judge *judge, const struct outage *outage)
{
    if (!run_service_is_intended(judge, outage)) {
        return false;
    }

    const struct judge_items orders = judge_items_of(judge, SCENARIO_FAIL_OVER);
    for (uint32_t i = 0; i < orders.count; i++) {
        const struct scenario_item *item = &judge_scenario(judge)->timeline[orders.items[i]];
        const struct judge_item *facts = judge_item(judge, orders.items[i]);
        const bool has_failed = facts->ended_at == SIM_NEVER ? outage->ended == SIM_NEVER
                                                             : facts->outcome == OUTCOME_FAILED;
        if (has_failed && item_target_vm(item) == outage->vm &&
            item_chooses(item, "how", "planned") && facts->started_at <= outage->began &&
            facts->ended_at >= outage->began) {
            return true;
        }
    }
    return false;
}

bool run_service_lacks_boot_time(const struct scenario_vm *vm)
{
    return vm->guest.machine == SCENARIO_MODEL && vm->failover.boot_ns == 0 &&
           yaml_tree_get(vm->failover.source, "boot-time") == NULL;
}

static enum lack_reason reason_of(const struct judge *judge, const struct outage *outage)
{
    static const enum lack_reason reasons[] = {
        [OUTAGE_PAUSE] = BY_PAUSE,
        [OUTAGE_HOST_OFF] = BY_HOST_OFF,
        [OUTAGE_HOST_FROZEN] = BY_HOST_FROZEN,
        [OUTAGE_LEASE] = BY_LOST_LEASE,
        [OUTAGE_GUEST] = BY_STOPPED_GUEST,
        [OUTAGE_GUEST_HUNG] = BY_HUNG_GUEST,
        [OUTAGE_SNAPSHOT] = BY_SWITCHING_OFF,
        [OUTAGE_STOPPED] = BY_CLUSTER,
        [OUTAGE_WATCHDOG] = BY_WATCHDOG,
        [OUTAGE_IMPORT] = BY_SWITCHING_OFF,
        [OUTAGE_POST_COPY] = BY_MISSING_PAGE,
    };
    if (judge_scenario(judge)->has_servers && checks_plug()->is_left_fenced(judge, outage)) {
        return BY_FENCING;
    }
    if (volume_in_maintenance(judge, outage) != NULL) {
        return BY_MAINTENANCE;
    }
    if (is_left_off_by_other_order(judge, outage)) {
        return BY_OTHER_ORDER;
    }
    if (is_of_failed_failover(judge, outage)) {
        return BY_FAILED_FAILOVER;
    }
    if (!run_service_is_intended(judge, outage)) {
        return reasons[outage->cause];
    }
    return judge_outage_mishap(judge, outage) != SIM_NONE ? BY_FAILED_ORDER : BY_SWITCHING_OFF;
}

/* Returns what has kept the order behind an outage from going as planned. */
static struct lack_cause cause_of_mishap(const struct judge *judge, const struct outage *outage)
{
    const uint32_t item = judge_outage_mishap(judge, outage);
    const struct strikes blows =
        judge_strikes(judge, STRIKE_POWER, (struct scenario_part){SCENARIO_NODE, outage->from},
                      outage->stopped, outage->ended);
    if (blows.count == 0 || blows.items[0].item != item) {
        return (struct lack_cause){.reason = BY_FAILED_ORDER, .item = item};
    }
    return (struct lack_cause){.reason = blows.items[0].is_freeze ? BY_HOST_FROZEN : BY_HOST_OFF,
                               .item = item};
}

static void add_downtimes(struct lack_record *record, const struct judge *judge)
{
    for (const struct outage *o = judge_outages(judge); o != NULL; o = o->next) {
        struct lack_interval down = lack_interval_of(judge, lack_subject_vm(o->vm),
                                                     reason_of(judge, o), o->began, o->ended);
        down.node = o->from;
        down.cause.item = judge_outage_root(judge, o);
        if (down.cause.reason == BY_FAILED_ORDER) {
            down.prolonged = cause_of_mishap(judge, o);
        }
        down.part = volume_in_maintenance(judge, o);
        down.has_restarted = o->restarted;
        down.outage = o;
        lack_record_add(record, down);
    }
}

struct lack_record run_service_downtimes(const struct judge *judge)
{
    struct lack_record record = {0};
    add_downtimes(&record, judge);
    return record;
}

void running_add(struct lack_record *record, const struct judge *judge)
{
    add_downtimes(record, judge);

    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (scenario->vms[vm].running && judge_vm(judge, vm)->node == SIM_NONE) {
            lack_record_add(record, lack_interval_of(judge, lack_subject_vm(vm), BY_FAILED_START, 0,
                                                     SIM_NEVER));
        }
    }
}

struct lack_state running_state_of_resource(const struct judge *judge, uint32_t resource)
{
    const struct resource_state own = checks_plug()->resource(judge, resource);
    const bool is_vacant = own.was_held && !own.is_held;
    return (struct lack_state){.reason = is_vacant ? BY_NO_HOLDER : BY_NOTHING};
}
