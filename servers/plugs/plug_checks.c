/* servers/plugs/plug_checks.c - fills in checks/checks_plug.h. */
#include "checks/checks_plug.h"

#include "checks/judge/expectations/open_values.h"
#include "servers/fencing/judge_fencing.h"
#include "servers/resources/judge_copies.h"
#include "servers/resources/judge_reported.h"
#include "servers/resources/judge_resources.h"
#include "servers/services/judge_services.h"
#include "servers/services/service_results.h"
#include "servers/services/services.h"
#include "servers/workloads/judge_workloads.h"
#include "servers/workloads/workload_limits.h"
#include "servers/workloads/workload_results.h"
#include "sim/basics.h"

static struct resource_state resource_state_of(const struct judge *judge, uint32_t index)
{
    const struct judge_resource *resource = judge_resource(judge, index);
    const struct judge_reported *migration = judge_reported(judge, index);
    return (struct resource_state){.was_held = resource->first_vm != SIM_NONE,
                                   .is_held = resource->holders > 0,
                                   .has_overdue_copy = judge_copy(judge, index) != NULL &&
                                                       judge_copy_is_overdue(judge, index),
                                   .has_migrated = migration->count > 0,
                                   .began_at = migration->began_at,
                                   .paused_at = migration->paused_at,
                                   .ended_at = migration->ended_at,
                                   .outcome = migration->outcome};
}

static int64_t exit_status(const struct judge *judge, uint32_t item)
{
    const struct judge_command *command = judge_command(judge, item);
    return command != NULL && command->has_exited ? command->exit.status : 0;
}

/* A single quick failure, such as that of a conflicting transaction, is no outage. */
static bool is_workload_silent(const struct judge *judge, uint32_t item)
{
    const struct judge_workload *workload = judge_workload(judge, item);
    if (workload == NULL) {
        return false;
    }

    uint32_t attempts = 0;
    sim_time from = SIM_NEVER;
    sim_time until = 0;
    for (uint32_t i = workload->history.count; i-- > 0;) {
        const struct operation *each = &workload->history.operations[i];
        if (!each->changes || each->is_checkup) {
            continue;
        }
        if (each->is.type == OPERATION_OK) {
            break;
        }
        attempts++;
        from = max_i64(each->is.at, workload->served_at);
        until =
            max_i64(until, each->completed != HISTORY_NEVER ? each->completed_at
                                                            : workload->gap_at + workload->gap_ns);
    }
    return attempts > 0 && until - from >= OPEN_OUTAGE_NS;
}

static bool has_acknowledged(const struct judge *judge, uint32_t item, sim_time from,
                             sim_time until)
{
    const struct judge_workload *workload = judge_workload(judge, item);
    return workload != NULL &&
           op_history_tally(&workload->history, from, until, NULL).changes_ok > 0;
}

static void add_caveats(struct verdict_list *list, const struct uncovered *uncovered)
{
    unchecked_software_add(list, uncovered->run);
    workload_add_unread_damage(list, uncovered);
}

static bool is_rebooting(const struct judge *judge, uint32_t vm)
{
    return judge_fencing(judge, vm)->is_rebooting;
}

const struct checks_plug *checks_plug(void)
{
    static const struct checks_plug plug = {
        .resource = resource_state_of,
        .exit_status = exit_status,
        .is_workload_silent = is_workload_silent,
        .has_acknowledged = has_acknowledged,
        .services_state = services_state,
        .add_lacks = services_add,
        .find_causes = services_find_causes,
        .has_returned_quickly = services_have_returned_quickly,
        .is_left_fenced = judge_is_left_fenced,
        .is_rebooting = is_rebooting,
        .add_results = service_results_gather,
        .add_health = service_results_add_health,
        .add_suite = service_results_add_suite,
        .add_workload = workload_results_add,
        .explain_missing = workload_explain_missing,
        .add_caveats = add_caveats,
        .describe_miss = workload_describe_miss,
        .has_ended_in_outage = workload_has_ended_in_outage,
        .limits_are_missed_by = workload_limits_are_missed_by,
    };
    return &plug;
}
