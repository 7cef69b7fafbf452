/* report/storage/lost_writes.c - the words for what a failover to a replica has lost. */
#include "report/storage/lost_writes.h"

#include "checks/judge/judge_causes.h"
#include "language/timeline/item.h"
#include "report/summary/harm_causes.h"

void report_add_lost_writes(struct report_text *text, const struct judge_failover *failover)
{
    char figure[REPORT_FIGURE_BYTES];
    bool lacks = failover->lacking_count > 0 && failover->kept_by == failover->to;
    if (failover->lost_bytes == 0 && failover->may_hide_loss) {
        report_add(text, "lost the last %s of writes (too few to count at this scale)",
                   report_time(failover->lost, figure));
        return;
    }
    if (failover->lost_bytes == 0) {
        report_add(text, "lost nothing");
        return;
    }

    if (!lacks) {
        report_add(text, "lost the last %s of writes", report_time(failover->lost, figure));
    } else {
        report_add(text, "lost the writes to disk %u", failover->lacking_disk);
        if (failover->lacking_count > 1) {
            report_add(text, " and %u more", failover->lacking_count - 1);
        }
        report_add(text, ", which the new site lacks");
    }
    if (lacks && failover->lost_bytes > failover->lacking_bytes) {
        report_add(text, ", and the last %s of the other writes",
                   report_time(failover->lost_since_cut, figure));
    }

    report_add(text, " (%s%s", lacks ? "in all " : "", report_size(failover->lost_bytes, figure));
    if (failover->lost_records > 0) {
        report_add(
            text, ", %s",
            report_plural(failover->lost_records, "ledger record", "ledger records", figure));
    }
    report_add(text, ")");
}

void report_add_lag_cause(struct report_text *text, const struct run_result *result, uint32_t vm,
                          const struct judge_failover *failover)
{
    const uint32_t root = judge_failover_lost_writes(failover)
                              ? judge_lag_root(result->judge, vm, failover)
                              : SIM_NONE;
    if (root == SIM_NONE) {
        return;
    }
    report_add(text, "; the replica had fallen behind because ");
    if (result->scenario->timeline[root].kind == SCENARIO_REPLICATE) {
        report_add(text, "replication was paused");
    } else {
        harm_cause_add_item(text, result, root);
    }
}
