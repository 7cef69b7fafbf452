#include "checks/verdict/caveats/caveat_cases.h"

#include "language/vms/scenario_vms.h"

#include <string.h>

void caveat_add_joined(struct verdict_list *list, enum caveat_kind kind, const char *subject,
                       const char *clause)
{
    for (uint32_t i = 0; i < list->count; i++) {
        struct verdict_result *each = &list->items[i];
        if (each->kind == VERDICT_CAVEAT && caveat_kind_of(each->name) == kind &&
            strcmp(caveat_subject(each), subject) == 0) {
            struct report_text both = {0};
            report_add(&both, "%s, and %s", each->reason, clause);
            if (both.length < sizeof each->reason) {
                memcpy(each->reason, both.bytes, both.length + 1);
            }
        }
    }
    caveat_add(list, kind, subject, clause);
}

void caveat_cases_take(struct caveat_cases *cases, const char *subject, const char *clause)
{
    if (caveat_rows[cases->kind].class != CAVEAT_REMARK ||
        caveat_is_accepted(cases->scenario, cases->kind, subject)) {
        caveat_add(cases->list, cases->kind, subject, clause);
    } else if (cases->count++ == 0) {
        cases->subject = subject;
        report_add(&cases->clause, "%s", clause);
    } else if (strcmp(cases->subject, subject) != 0) {
        cases->subject = "";
    }
}

void caveat_cases_add(struct caveat_cases *cases)
{
    char figure[REPORT_FIGURE_BYTES];
    if (cases->count > 1) {
        report_add(&cases->clause, ", with %s",
                   report_plural(cases->count - 1, "similar case", "similar cases", figure));
    }
    if (cases->count > 0) {
        caveat_add_joined(cases->list, cases->kind, cases->subject, cases->clause.bytes);
    }
}

void caveat_cases_ask(struct verdict_list *list, const struct uncovered *uncovered,
                      const struct vm_question *questions)
{
    const struct scenario *scenario = uncovered->run->scenario;
    for (const struct vm_question *each = questions; each->describe != NULL; each++) {
        struct caveat_cases cases = {.list = list, .scenario = scenario, .kind = each->kind};
        for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
            struct report_text clause = {0};
            each->describe(&clause, uncovered, vm);
            if (clause.length > 0) {
                caveat_cases_take(&cases, scenario->vms[vm].name, clause.bytes);
            }
        }
        caveat_cases_add(&cases);
    }
}
