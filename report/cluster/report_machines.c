#include "report/cluster/report_machines.h"

#include "language/hosts/scenario_sites.h"
#include "report/report_private.h"

#include <string.h>

static bool is_off(const struct teller *teller, struct scenario_part machine)
{
    struct expression_value state = report_value(teller->result, machine, "state");
    return state.known && strcmp(state.word, "powered-down") == 0;
}

/* Returns whether all machines of a site are off. One sentence then stands for them. */
static bool is_site_off(const struct teller *teller, uint32_t site)
{
    for (uint32_t i = 0; site != SIM_NONE && i < teller->scenario->sites[site].machines.count;
         i++) {
        if (!is_off(teller, teller->scenario->sites[site].machines.items[i])) {
            return false;
        }
    }
    return site != SIM_NONE;
}

static void tell_sites(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->site_count; i++) {
        if (is_site_off(teller, i)) {
            struct report_text text = {0};
            report_add(&text, "the site %s is without power at the end",
                       teller->scenario->sites[i].label.shown);
            report_end_gist(&text);
            teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_NO_NEWS});
        }
    }
}

static void tell_machines_of(const struct teller *teller, enum scenario_part_kind kind,
                             uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        struct scenario_part part = {kind, i};
        struct expression_value state = report_value(teller->result, part, "state");
        if (state.known && strcmp(state.word, "running") != 0 &&
            !is_site_off(teller, scenario_site_holding(teller->scenario, part))) {
            struct report_text text = {0};
            report_add_subject(&text, teller_part(teller, part));
            report_add(&text, " is %s at the end",
                       strcmp(state.word, "frozen") == 0 ? "frozen" : "without power");
            teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_NO_NEWS});
        }
    }
}

void report_tell_machines(const struct teller *teller)
{
    tell_sites(teller);
    tell_machines_of(teller, SCENARIO_NODE, teller->scenario->node_count);
    tell_machines_of(teller, SCENARIO_CLIENT, teller->scenario->client_count);
    tell_machines_of(teller, SCENARIO_SAN, teller->scenario->san_count);
    tell_machines_of(teller, SCENARIO_CONTROLLER, teller->scenario->controller_count);
}
