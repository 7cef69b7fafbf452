/* report/summary/teller.c - helpers for the sentences of the report. */
#include "report/summary/teller.h"

#include "language/hosts/scenario_machines.h"
#include "language/part_labels.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"
#include "report/summary/harms.h"

#include <string.h>

void teller_say(const struct teller *teller, const struct report_text *text)
{
    sentences_add(teller->sentences, text, teller->traits);
}

void teller_say_as(const struct teller *teller, const struct report_text *text,
                   struct sentence_traits traits)
{
    sentences_add(teller->sentences, text, traits);
}

void teller_set_gist(const struct teller *teller, const char *name, const char *of_one,
                     const char *of_many, sim_time ns, const char *after)
{
    struct report_text one = {0};
    struct report_text many = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&one, "%s %s %s%s", name, of_one, report_time(ns, figure), after);
    report_add(&many, "%s %s%s", of_many, figure, after);
    sentences_set_gist(teller->sentences, one.bytes, many.bytes);
    teller_set_predicate(teller, one.bytes + strlen(name) + 1);
}

void teller_set_predicate(const struct teller *teller, const char *predicate)
{
    sentences_last(teller->sentences)->predicate =
        arena_print(&teller->sentences->arena, "%s", predicate);
}

void teller_explain(const struct teller *teller, const char *name, const char *properties)
{
    sentences_explain(teller->sentences, name, properties);
}

void teller_explain_by_gist(const struct teller *teller, const char *name, const char *properties)
{
    const struct gist gist = sentences_last(teller->sentences)->gist;
    sentences_explain(teller->sentences, name, properties)->gist = gist;
}

void teller_explain_by(const struct teller *teller, const char *name, const char *properties,
                       const struct report_text *clause)
{
    const char *text = arena_print(&teller->sentences->arena, "%s", clause->bytes);
    sentences_explain(teller->sentences, name, properties)->gist.text = text;
}

void teller_state_downtime(const struct teller *teller, uint32_t vm, const char *lead, sim_time ns)
{
    const char *name = teller->scenario->vms[vm].label.shown;
    struct report_text clause = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&clause, "%s %s %s", name, lead, report_time(ns, figure));
    harms_claim_downtime(teller, vm, ns);
    teller_explain(teller, name, PROPERTIES_OF_DOWNTIME);
    teller_explain_by(teller, name, "@(away|downtime|longest-pause)", &clause);
    if (teller->sentences->item != NULL) {
        teller_explain_by(teller, teller->sentences->item, "@(downtime|longest-pause)", &clause);
    }
}

uint64_t teller_number(const struct teller *teller, uint32_t item, const char *property)
{
    struct expression_value value =
        report_value(teller->result, (struct scenario_part){SCENARIO_ACTION, item}, property);
    return value.known && value.number > 0 ? (uint64_t)value.number : 0;
}

const char *teller_node(const struct teller *teller, uint32_t node)
{
    return node < teller->scenario->node_count ? teller->scenario->nodes[node].label.shown : "?";
}

const char *teller_part(const struct teller *teller, struct scenario_part part)
{
    return part_shown(teller->scenario, part);
}

const char *report_when(const struct run_result *result, sim_time at, char out[REPORT_FIGURE_BYTES])
{
    /* The sentences about real software always give milliseconds. */
    if (result->simulated_ns <= 60 * SIM_S || scenario_boots_images(result->scenario)) {
        return report_moment(at, out);
    }
    if (at >= 120 * SIM_S) {
        return report_moment(at - (at % SIM_S), out);
    }
    const unsigned tenths = (unsigned)(at / (SIM_S / 10));
    if (tenths % 10 == 0) {
        (void)snprintf(out, REPORT_FIGURE_BYTES, "%u s", tenths / 10);
    } else {
        (void)snprintf(out, REPORT_FIGURE_BYTES, "%u.%u s", tenths / 10, tenths % 10);
    }
    return out;
}
