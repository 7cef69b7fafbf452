/* checks/verdict/fault_caveats.c - decides whether a fault has met anything. */
#include "checks/verdict/fault_caveats.h"

#include "checks/judge/facts.h"
#include "checks/judge/fault_effects.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_observations.h"
#include "checks/judge/network/judge_wires.h"
#include "checks/verdict/caveat.h"
#include "language/schema.h"
#include "language/timeline/fault_meeting.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"

#include <string.h>

/* The fault of a sweep is judged over all its points, and not in a single run. */
static bool is_swept(const struct scenario *scenario, uint32_t item)
{
    return scenario->sweep.source != NULL && scenario->sweep.item == item;
}

/* Returns "the fault cut", or "fault2 (loss)" for an item without a name of its own. */
static struct report_text name_of(const struct scenario_item *item)
{
    struct report_text text = {0};
    if (item->named || item->kind != SCENARIO_FAULT) {
        report_add(&text, "the fault %s", item->given);
    } else {
        report_add(&text, "%s (%s)", item->given, fault_table[fault_first_kind(item)].key->name);
    }
    return text;
}

void fault_caveats_add_unstarted(struct verdict_list *list, const struct run_evidence *run,
                                 uint32_t item, const char *reason)
{
    if (!is_swept(run->scenario, item)) {
        const struct scenario_item *own = &run->scenario->timeline[item];
        struct report_text clause = name_of(own);
        report_add(&clause, " never started: %s", reason);
        caveat_add(list, CAVEAT_UNSTARTED_FAULT, own->given, clause.bytes);
    }
}

static bool is_empty_unit(const struct judge *judge, uint32_t vm,
                          const struct scenario_program *service)
{
    if (service->unit == NULL) {
        return false;
    }

    const size_t length = (size_t)scenario_unit_length(service);
    for (const struct judge_observation *seen = judge_observations(judge); seen != NULL;
         seen = seen->next) {
        if (seen->what == GUEST_STRUCK_EMPTY_UNIT && seen->vm == vm &&
            strlen(seen->name) == length && strncmp(seen->name, service->unit, length) == 0) {
            return true;
        }
    }
    return false;
}

static bool names_only_empty_units(const struct judge *judge, const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        const uint32_t vm = fault->machines.items[i].index;
        const struct scenario_guest *guest = &judge_scenario(judge)->vms[vm].guest;
        for (uint32_t k = 0; k < guest->program_count; k++) {
            const bool is_named =
                fault->service == NULL || scenario_program_find(guest, fault->service) == k;
            if (is_named && !is_empty_unit(judge, vm, &guest->programs[k])) {
                return false;
            }
        }
    }
    return true;
}

/* Returns whether one effect of a fault needs an object, and has found none. */
static bool lacks_object(const struct judge *judge, uint32_t item, enum fault_kind kind)
{
    const struct scenario_item *own = &judge_scenario(judge)->timeline[item];
    const struct scenario_fault *fault = &own->action.fault;
    const bool has_met_nothing = judge_item(judge, item)->met == 0;
    if (kind == FAULT_KILL || kind == FAULT_PAUSE) {
        return has_met_nothing || names_only_empty_units(judge, fault);
    }
    if (kind == FAULT_DAMAGE || kind == FAULT_TRUNCATE) {
        return has_met_nothing;
    }

    /* A stall counts segments, so it may have held a connection that was idle. */
    return has_met_nothing && fault->target == SCENARIO_FAULT_CONNECTION &&
           kind != FAULT_TCP_STALL && !scenario_targets_own_connection(own) &&
           judge_sees_wires(judge);
}

const char *fault_missing_object(const struct judge *judge, uint32_t item)
{
    const struct scenario_item *own = &judge_scenario(judge)->timeline[item];
    for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++) {
        if (own->action.fault.value[kind] != QUANTITY_ABSENT && !lacks_object(judge, item, kind)) {
            return NULL;
        }
    }
    return fault_meeting_of(fault_first_kind(own)).noun;
}

void fault_caveats_add_idle(struct verdict_list *list, const struct run_evidence *run,
                            uint32_t item)
{
    const struct scenario *scenario = run->scenario;
    const struct scenario_item *own = &scenario->timeline[item];
    const struct scenario_fault *fault = own->kind == SCENARIO_FAULT ? &own->action.fault : NULL;
    const bool is_of_machine = fault == NULL || fault->target == SCENARIO_FAULT_MACHINE;
    if (own->repetition != 1 || own->of_state || is_swept(scenario, item) ||
        (!is_of_machine && !judge_sees_wires(run->judge))) {
        return;
    }

    for (uint32_t i = item; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        if (strcmp(scenario->timeline[i].given, own->given) == 0 && fault_has_met(run->judge, i)) {
            return;
        }
    }
    if (judge_item(run->judge, item)->hits == 0 &&
        run_results_expects(run, (struct scenario_part){SCENARIO_ACTION, item}, "hits")) {
        return;
    }

    struct report_text clause = name_of(own);
    const bool is_of_switch = fault != NULL && fault->target == SCENARIO_FAULT_SWITCH;
    report_add(&clause, " affected no %s",
               is_of_switch ? "frame" : fault_meeting_of(fault_first_kind(own)).noun);
    if (fault != NULL && fault->frames != NULL) {
        report_add(&clause, " of '%s'", fault->frames);
    }
    caveat_add(list, CAVEAT_IDLE_FAULT, own->given, clause.bytes);
}
