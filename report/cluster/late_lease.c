/* report/cluster/late_lease.c - names the delay to which the end of a lease leads back. */
#include "report/cluster/late_lease.h"

#include "base/quantity.h"
#include "language/rules/fault_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "report/report_private.h"

bool late_lease_is_lapse(const struct outage *outage)
{
    return !outage->was_evicted && !outage->service_died &&
           (outage->cause == OUTAGE_LEASE || outage->cause == OUTAGE_WATCHDOG ||
            (outage->cause == OUTAGE_STOPPED && outage->reason == REASON_QUORUM_LOST));
}

static bool is_delay(const struct scenario_item *item)
{
    const struct scenario_fault *fault = &item->action.fault;
    return item->kind == SCENARIO_FAULT && fault->machines.count == 0 && fault_latency(fault) > 0 &&
           fault->value[FAULT_LOSS] == QUANTITY_ABSENT;
}

void late_lease_add_cause(struct report_text *text, const struct scenario *scenario,
                          const struct outage *outage, uint32_t cause)
{
    if (cause != SIM_NONE && late_lease_is_lapse(outage) && is_delay(&scenario->timeline[cause])) {
        report_add(text, " when a delay held up the lease (");
        report_add_fault(text, scenario, cause);
        report_add(text, ")");
    }
}
