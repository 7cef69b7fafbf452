#include "search/fuzz/fuzz_remarks.h"

#include "base/report_text.h"
#include "search/fuzz/plans/world_kind.h"

#include <string.h>

enum {
    SETTLED,
    CUT_EARLY,
    LEADER_PARTED,
    SUCCESSOR_STRUCK,
    STAGE_CHECKED,
    ENDING_TRIED,
    ENDED_EARLY,
    COUNTERS
};

static const char *const counters[COUNTERS] = {
    [SETTLED] = "the start was settled: the servers had synced before the faults",
    [CUT_EARLY] = "the power was cut early, in a pause of the timeline",
    [LEADER_PARTED] = "a partition was aimed at the server that leads",
    [SUCCESSOR_STRUCK] = "a second fault was aimed at the server that had taken over",
    [STAGE_CHECKED] = "the servers were also checked before a later fault or restart",
    [ENDING_TRIED] = "a second run stopped all servers, and the harmed one returned first",
    [ENDED_EARLY] = "the run ended early, once the servers worked; later effects were not judged"};

bool fuzz_remarks_is_counter(const char *text)
{
    bool is = false;
    for (uint32_t i = 0; i < COUNTERS; i++) {
        is |= strcmp(text, counters[i]) == 0;
    }
    return is;
}

void fuzz_remarks_add(struct fuzz_subject *subject, const char *text, uint64_t plans)
{
    if (plans > 0) {
        coverage_feature(&subject->coverage, FEATURE_REMARK, text)->plans += plans;
    }
}

void fuzz_remarks_note_plan(struct fuzz_subject *subject, const struct draft *draft,
                            const struct trial *trial)
{
    const bool applies[COUNTERS] = {[SETTLED] = trial->plan.starts_settled,
                                    [CUT_EARLY] = draft_has(draft, STRATEGY_STARTS_EARLY),
                                    [LEADER_PARTED] = trial->plan.parts_leader,
                                    [SUCCESSOR_STRUCK] = trial->plan.strikes_successor,
                                    [STAGE_CHECKED] = trial->verdict.stages.checked > 0,
                                    [ENDED_EARLY] = trial->verdict.ended_early &&
                                                    plan_kind(&subject->rules)->tests_guests};
    for (uint32_t i = 0; i < COUNTERS; i++) {
        fuzz_remarks_add(subject, counters[i], applies[i]);
    }
    fuzz_remarks_add(subject,
                     "a check between two faults failed, but not again without the later faults",
                     trial->verdict.stages.state == STAGES_NOT_REPEATED);
    fuzz_remarks_add(subject, "a command reported no test, so only its exit status was judged",
                     trial->verdict.has_unnamed_tests);

    if (subject->rules.servers.late_item[0] != '\0') {
        struct report_text text = {0};
        report_add(&text,
                   "%s comes after the end of the workloads, so no fault was aimed at it, and no "
                   "workload checked the data after it",
                   subject->rules.servers.late_item);
        fuzz_remarks_add(subject, text.bytes, 1);
    }
    if (subject->rules.servers.shielded_vm[0] != '\0') {
        struct report_text text = {0};
        report_add(
            &text,
            "no fault of its power, disk or clock was aimed at %s, because one of its services "
            "is `spared`; move that service to another VM",
            subject->rules.servers.shielded_vm);
        fuzz_remarks_add(subject, text.bytes, 1);
    }
}

void fuzz_remarks_note_sequel(struct fuzz_subject *subject, const struct trial *trial)
{
    const bool is_judged = trial_failed(&trial->verdict) || trial->verdict.doubt[0] == '\0';
    fuzz_remarks_add(subject,
                     is_judged ? counters[ENDING_TRIED]
                               : "a second run stopped all servers, but was not judged in full",
                     trial->verdict.ending.is_of_servers);
}
