#include "report/migration/move_downtime.h"

#include "checks/judge/cluster/judge_groups.h"
#include "report/report_private.h"

struct report_text move_downtime_text(const struct run_result *result, uint32_t vm,
                                      sim_time downtime_ns)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&text, "%s", report_time(downtime_ns, figure));
    for (const struct outage *o = judge_outages(result->judge); o != NULL; o = o->next) {
        const bool has_lost_node = o->cause == OUTAGE_HOST_OFF || o->cause == OUTAGE_WATCHDOG;
        const bool has_resumed = o->ended != SIM_NEVER && !o->restarted;
        if (o->vm == vm && has_lost_node && !has_resumed &&
            outage_length(result->judge, o) == downtime_ns) {
            report_add(&text, ", which includes its outage after ");
            report_add_outage_cause(&text, result->scenario, o);
            break;
        }
    }
    return text;
}
