#include "servers/plans/server_members.h"

#include "language/scenario_load.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "servers/workloads/judge_members.h"
#include "servers/workloads/judge_workloads.h"
#include "testbed/run/run.h"

/* Returns the last of the items that one workload of the file has become, if that is the workload
 * number `nth`, counted from 0. Returns SIM_NONE if there are fewer. */
static uint32_t last_item_of(const struct scenario *scenario, uint32_t nth)
{
    const struct yaml_node *source = NULL;
    uint32_t count = 0, last = SIM_NONE;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_workload *workload = scenario_workload_of(&scenario->timeline[i]);
        if (workload != NULL) {
            count += workload->source != source;
            source = workload->source;
            if (count == nth + 1) {
                last = i;
            }
        }
    }
    return last;
}

void server_members_measure(struct servers_window *window, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t nth = 0, item; (item = last_item_of(scenario, nth)) != SIM_NONE; nth++) {
        const struct scenario_workload *workload = scenario_workload_of(&scenario->timeline[item]);
        const uint32_t first = window->member_count;
        if (workload->template != NULL || workload->members.count > 0 ||
            judge_workload(result->judge, item) == NULL) {
            continue;
        }
        for (uint32_t vm = 0; vm < scenario->vm_count && window->member_count < SERVERS_MEMBERS_MAX;
             vm++) {
            if (judge_members_answered_last(result->judge, item, vm)) {
                window->members[window->member_count++] = (struct servers_member){nth, vm};
            }
        }
        /* The checkup demands one answer in any case. */
        if (window->member_count <= first + 1) {
            window->member_count = first;
        }
    }
}

/* Gives the members to all items that the workload number `nth` has become. */
static void name_in_scenario(struct scenario *scenario, uint32_t nth, struct scenario_parts members)
{
    const struct yaml_node *source =
        scenario_workload_of(&scenario->timeline[last_item_of(scenario, nth)])->source;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_workload *workload = scenario_workload_of(&scenario->timeline[i]);
        if (workload != NULL && workload->source == source) {
            ((struct scenario_workload *)action_arguments(&scenario->timeline[i]))->members =
                members;
        }
    }
}

/* Names the members of the workload number `nth`, whose map in the sketch is `workload`. */
static void name_members(struct sketch *sketch, struct yaml_node *workload, uint32_t nth,
                         struct scenario *scenario, const struct servers_window *window)
{
    struct scenario_part *parts =
        arena_alloc(&scenario->arena, window->member_count * sizeof *parts);
    const char *names = "";
    uint32_t count = 0;
    for (uint32_t i = 0; i < window->member_count; i++) {
        if (window->members[i].workload == nth) {
            parts[count++] = (struct scenario_part){SCENARIO_VM, window->members[i].vm};
            names = arena_print(&sketch->arena, "%s'%s', ", names,
                                scenario->vms[window->members[i].vm].name);
        }
    }
    if (count > 0) {
        sketch_put(sketch, workload, "members", arena_print(&sketch->arena, "[%s]", names));
        name_in_scenario(scenario, nth, (struct scenario_parts){parts, count});
    }
}

void server_members_name(struct sketch *sketch, struct scenario *booted,
                         const struct servers_window *window)
{
    if (window->member_count == 0) {
        return;
    }
    struct scenario *loaded = booted == NULL ? sketch_load_tree(sketch) : NULL;
    uint32_t nth = 0;
    for (struct yaml_node *item = yaml_tree_get(sketch->root, "timeline")->first_child;
         item != NULL; item = item->next) {
        struct yaml_node *workload = yaml_tree_get(item, "workload");
        if (workload != NULL) {
            name_members(sketch, workload, nth++, booted != NULL ? booted : loaded, window);
        }
    }
    scenario_free(loaded);
}
