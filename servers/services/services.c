/* servers/services/services.c - finds the intervals in which a guest's service was not ready, and their
 * causes, for the record of service (service_private.h).
 *
 * Such an interval may only repeat what the scenario has asked for: a service that is killed for 10 s
 * is down for 10 s, plus its start. The interval is marked `is_just_the_fault` if a fault or a command
 * acted on the VM, or the VM was down, and the service then came back about as quickly as at its first
 * start. */
#include "servers/services/services.h"
#include "checks/judge/fault_effects.h"
#include "checks/judge/judge_item.h"
#include "checks/service/service_private.h"
#include "language/rules/fault_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "servers/services/judge_servers.h"
#include "servers/services/judge_services.h"
#include "sim/basics.h"

/* A guest with an image has booted after this time. */
#define BOOT_NS (5 * SIM_S)
/* The agent's longest waits between two runs of `ready`, and before it starts a service again that
 * keeps exiting (guests/agent/services.c). */
#define PROBE_NS_MAX   SIM_S
#define RESTART_NS_MAX (8 * SIM_S)

/* Returns the first service that has been ready and is not ready now. */
struct lack_state services_state(const struct judge *judge, uint32_t vm)
{
    const struct scenario_guest *guest = &judge_scenario(judge)->vms[vm].guest;
    for (uint32_t i = 0; i < guest->program_count; i++) {
        const struct judge_service *service = &judge_inside(judge, vm)->services[i];
        if (service->was_ready && service->state != AGENT_READY) {
            return (struct lack_state){.reason = BY_UNREADY_SERVICE,
                                       .part = guest->programs[i].name};
        }
    }
    return (struct lack_state){.reason = BY_NOTHING};
}

/* Returns whether a service is down. One that is starting again after a fault counts, because nothing
 * shows yet that it will work. The first boot of a guest is no lack. */
static bool is_down(const struct judge *judge, uint32_t vm, uint32_t number)
{
    const struct judge_inside *inside = judge_inside(judge, vm);
    const struct judge_service *service = &inside->services[number];
    if (service->has_finished || judge_service_is_up(judge, vm, number)) {
        return false;
    }
    if (service->ends > 0) {
        return true;
    }
    return inside->is_booted ||
           (service->was_ready && judge_vm(judge, vm)->state == JUDGE_VM_RUNNING);
}

static void add_vm(struct lack_record *record, const struct judge *judge, uint32_t vm)
{
    const struct scenario_guest *guest = &judge_scenario(judge)->vms[vm].guest;
    const struct judge_inside *inside = judge_inside(judge, vm);
    const struct lack_subject subject = lack_subject_vm(vm);
    if (inside->digest[0] != '\0' && !inside->is_booted &&
        judge_now(judge) - inside->boots_at >= BOOT_NS) {
        lack_record_add(record, lack_interval_of(judge, subject, BY_UNFINISHED_BOOT,
                                                 inside->boots_at, SIM_NEVER));
        return;
    }

    for (uint32_t i = 0; i < guest->program_count; i++) {
        if (is_down(judge, vm, i)) {
            const sim_time since = max_i64(inside->services[i].ready_until, inside->boots_at);
            struct lack_interval down =
                lack_interval_of(judge, subject, BY_UNREADY_SERVICE, since, SIM_NEVER);
            down.part = guest->programs[i].name;
            lack_record_add(record, down);
        }
    }
}

/* Adds the time for which a fault has paused services. They still count as ready meanwhile.
 * Whether a pause has met a process is known only when the pause or the run has ended. */
static void add_pause(struct lack_record *record, const struct judge *judge, uint32_t item)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_fault *fault = &scenario->timeline[item].action.fault;
    const struct judge_item *facts = judge_item(judge, item);
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        const uint32_t vm = fault->machines.items[i].index;
        if (scenario->vms[vm].guest.program_count == 0) {
            continue;
        }
        struct lack_interval pause = lack_interval_of(judge, lack_subject_vm(vm), BY_PAUSED_SERVICE,
                                                      facts->started_at, facts->ended_at);
        pause.part =
            fault->service != NULL ? fault->service : scenario->vms[vm].guest.programs->name;
        pause.cause.item = item;
        pause.cause.is_just_the_fault = pause.has_ended;
        lack_record_add(record, pause);
    }
}

void services_add(struct lack_record *record, const struct judge *judge)
{
    for (uint32_t vm = 0; vm < judge_scenario(judge)->vm_count; vm++) {
        add_vm(record, judge, vm);
    }

    for (uint32_t i = 0; i < judge_scenario(judge)->item_count; i++) {
        const struct scenario_item *item = &judge_scenario(judge)->timeline[i];
        if (item->kind == SCENARIO_FAULT &&
            item->action.fault.value[FAULT_PAUSE] != QUANTITY_ABSENT &&
            judge_item(judge, i)->met > 0) {
            add_pause(record, judge, i);
        }
    }
}

/* ---- causes ----
 * Nothing shows what a real server waits for. So the item is only what acted during the lack, and no
 * sentence may say "because" of it. */

/* What has kept a service from being ready. */
struct hindrance {
    bool is_found;
    uint32_t item;  /* The first fault or command, or SIM_NONE. */
    sim_time until; /* When the service could begin its last start. */
};

static void extend_hindrance(struct hindrance *hindrance, uint32_t item, sim_time until)
{
    if (!hindrance->is_found) {
        *hindrance = (struct hindrance){.is_found = true, .item = item};
    }
    hindrance->until = max_i64(hindrance->until, until);
}

/* Takes the faults and commands that acted on the VM during the lack, or just before it. */
static void take_items(struct hindrance *hindrance, const struct judge *judge,
                       const struct lack_interval *lack)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_part vm = run_service_part(lack->subject);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *facts = judge_item(judge, i);
        const sim_time end = min_i64(fault_acted_until(judge, i), lack->until);
        if (facts->started_at >= lack->until || end < lack->from - LACK_NOTABLE_NS) {
            continue;
        }

        if (scenario_exec_of(item) != NULL && fault_has_part(&scenario_exec_of(item)->vms, vm)) {
            extend_hindrance(hindrance, i, end);
        } else if (item->kind == SCENARIO_FAULT &&
                   fault_has_part(&item->action.fault.machines, vm)) {
            /* A service may keep exiting while its files fail, and the agent doubles its wait each time. */
            const bool may_exit = fault_is(&item->action.fault, FAULT_OF_IMAGE | FAULT_OF_CALL);
            extend_hindrance(hindrance, i,
                             end +
                                 (may_exit ? min_i64(end - facts->started_at, RESTART_NS_MAX) : 0));
        }
    }
}

bool services_have_returned_quickly(const struct judge *judge, const struct lack_interval *lack,
                                    sim_time from)
{
    const sim_time start_ns =
        judge_inside(judge, lack->subject.index)->first_ready_at + PROBE_NS_MAX;
    return lack->has_ended && lack->until - from < start_ns + LACK_NOTABLE_NS;
}

static void find_cause(const struct lack_record *own, const struct judge *judge,
                       struct lack_interval *lack)
{
    struct hindrance hindrance = {0};
    for (uint32_t i = 0; i < own->count; i++) {
        const struct lack_interval *down = &own->items[i];
        if (down->lack == LACK_RUNNING && down->from < lack->until && down->until >= lack->from) {
            extend_hindrance(&hindrance, down->cause.item, down->until);
        }
    }
    take_items(&hindrance, judge, lack);
    if (!hindrance.is_found) {
        return;
    }

    lack->cause.item = hindrance.item;
    lack->cause.is_just_the_fault = services_have_returned_quickly(judge, lack, hindrance.until);
}

void services_find_causes(struct lack_record *record, const struct judge *judge)
{
    for (uint32_t i = 0; i < record->count; i++) {
        if (record->items[i].cause.reason == BY_UNREADY_SERVICE) {
            const struct lack_record own = lack_record_of(record, record->items[i].subject);
            find_cause(&own, judge, &record->items[i]);
        }
    }
}
