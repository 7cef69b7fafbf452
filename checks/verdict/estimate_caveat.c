#include "checks/verdict/estimate_caveat.h"

#include "base/report_text.h"
#include "checks/judge/facts.h"
#include "checks/verdict/caveat.h"
#include "language/timeline/scenario_expect.h"

void estimate_caveat_add(struct verdict_list *list, const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    const char *first = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(judge, i, &expectation);
        if (expectation.is_close && expectation.held == TRUTH_TRUE) {
            if (first == NULL) {
                first = scenario->expect[i].text;
            }
            count++;
        }
    }
    if (count == 0) {
        return;
    }

    struct report_text clause = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&clause, "no trusted figure of the estimate settles `%s`", first);
    if (count > 1) {
        report_add(&clause, " and %s",
                   report_plural(count - 1, "other expectation", "other expectations", figure));
    }
    caveat_add(list, CAVEAT_DOUBTFUL_ESTIMATE, "", clause.bytes);
}
