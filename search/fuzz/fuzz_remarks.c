#include "search/fuzz/fuzz_remarks.h"

#include "base/report_text.h"
#include "search/fuzz/plans/world_kind.h"

void fuzz_remarks_add(struct fuzz_subject *subject, const char *text, uint64_t plans)
{
    if (plans > 0) {
        coverage_feature(&subject->coverage, FEATURE_REMARK, text)->plans += plans;
    }
}

void fuzz_remarks_note_plan(struct fuzz_subject *subject, const struct draft *draft,
                            const struct trial *trial)
{
    fuzz_remarks_add(subject, "the start was settled: the servers had synced before the faults",
                     trial->plan.starts_settled);
    fuzz_remarks_add(subject, "the power was cut early, in a pause of the timeline",
                     draft->cuts_early);
    fuzz_remarks_add(subject, "a partition was aimed at the server that leads",
                     trial->plan.parts_leader);
    fuzz_remarks_add(subject, "a second fault was aimed at the server that had taken over",
                     trial->plan.strikes_successor);
    fuzz_remarks_add(subject, "the servers were also checked before a later fault or restart",
                     trial->verdict.stages.checked > 0);
    fuzz_remarks_add(subject,
                     "such a check failed, but did not fail again without the later faults",
                     trial->verdict.stages.state == STAGES_NOT_REPEATED);
    fuzz_remarks_add(subject,
                     "the run ended early, once the servers worked; later effects were not judged",
                     trial->verdict.ended_early && plan_kind(&subject->rules)->tests_guests);

    if (subject->rules.servers.late_item[0] != '\0') {
        struct report_text text = {0};
        report_add(&text,
                   "%s comes after the end of the workloads, so no fault was aimed at it, and no "
                   "workload checked the data after it",
                   subject->rules.servers.late_item);
        fuzz_remarks_add(subject, text.bytes, 1);
    }
}
