#include "search/fuzz/regression/words.h"

#include "search/fuzz/regression/decision.h"

void words_add_rate(struct report_text *text, const struct survey *rate)
{
    const uint32_t judged = rate->failed + rate->passed;
    const uint32_t needed = decision_passes_needed(rate->failed, judged);
    report_add(text, "%u of %u neighbours fail too, so ", rate->failed, judged);
    if (needed > 0) {
        report_add(text, "`orrery test` needs %u passing ones to confirm a fix", needed);
    } else {
        report_add(text, "no test can show a fix; `orrery test --rate --neighbours N` tries more");
    }
}

static void add_rates(struct report_text *text, const struct finding_evidence *evidence)
{
    if (evidence->judged_before > 0) {
        report_add(text, "%u of %u neighbours failed before, and 0 of %u now",
                   evidence->failed_before, evidence->judged_before, evidence->passed);
    } else {
        report_add(text, "0 of %u neighbours fail, but the finding has no rate", evidence->passed);
    }
}

/* Appends what the user must run to learn whether the finding is fixed. */
static void add_cost(struct report_text *text, const struct finding_evidence *evidence,
                     const struct survey *survey)
{
    if (evidence->needed == 0) {
        report_add(text, "; to decide, run `orrery test --rate` on the faulty version first");
    } else if (survey->passed == 0) {
        report_add(text, "; its faults no longer fit, so search again with `orrery fuzz`");
    } else {
        const uint64_t runs =
            (((uint64_t)evidence->needed * survey->runs) + survey->passed - 1) / survey->passed;
        report_add(text, "; a fix takes %u that pass: use --neighbours %llu, about %.0f CPU s",
                   evidence->needed, (unsigned long long)runs,
                   1 + (survey->cpu_seconds * (double)runs / survey->runs));
    }
}

/* Appends how many neighbours counted neither as passed nor as failed, and why. */
static void add_uncounted(struct report_text *text, const struct survey *survey)
{
    const uint32_t uncounted = survey->runs - survey->failed - survey->passed;
    if (survey->other_failures > 0) {
        report_add(text, "; %u more failed in another way (%s)", survey->other_failures,
                   survey->trouble);
    } else if (uncounted > 0) {
        report_add(text, "; %u more did not count (%s)", uncounted, survey->trouble);
    }
}

void words_add_evidence(struct report_text *text, const struct finding_evidence *evidence,
                        const struct survey *survey, bool is_plan_judged)
{
    switch (evidence->state) {
    case FINDING_FAILS:
        if (evidence->failing_neighbour > 0) {
            report_add(text,
                       "not fixed: the plan itself no longer fails, but its neighbour %u does",
                       evidence->failing_neighbour);
            if (survey->failing_distant > 0 && survey->distant_kind == DISTANT_HARDER) {
                report_add(text, ", which has one more fault");
            }
        } else {
            report_add(text, "the finding's plan fails%s",
                       evidence->has_changed ? ", also after the change of the software or the file"
                                             : "");
        }
        return;
    case FINDING_FIXED:
        report_add(text, "fixed: the plan passes; ");
        add_rates(text, evidence);
        break;
    case FINDING_STILL_FIXED:
        if (survey->runs == 0) {
            report_add(text, "fixed: this is the run with which the fix was recorded");
        } else {
            report_add(text, "a fix is recorded, so only the plan and %u neighbours were tested",
                       survey->passed);
        }
        break;
    case FINDING_UNDECIDED:
        report_add(text, "not known to be fixed: the plan %s; ",
                   is_plan_judged ? "passes" : "has no verdict");
        add_rates(text, evidence);
        if (is_plan_judged) {
            add_cost(text, evidence, survey);
        }
        break;
    }
    add_uncounted(text, survey);
}
