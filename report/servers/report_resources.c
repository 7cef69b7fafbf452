/* report/servers/report_resources.c - who held the resources of guests, and when nobody did. */
#include "checks/judge/servers/judge_resources.h"
#include "language/vms/scenario_resources.h"
#include "language/vms/scenario_vms.h"
#include "report/sections.h"

static void tell_resource(const struct teller *teller, uint32_t index)
{
    const struct judge_resource *own = judge_resource(teller->judge, index);
    const struct scenario_vm *vms = teller->scenario->vms;
    const char *name = teller->scenario->resources[index].name;
    struct sentence_traits traits = {.harm = HARM_NONE};
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES], at[REPORT_FIGURE_BYTES];

    if (own->first_vm == SIM_NONE) {
        report_add(&text, "no guest ever reported that it holds %s", name);
        report_end_gist(&text);
        report_add(&text, ", so that was not judged");
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STUCK});
        return;
    }

    report_add_subject(&text, name);
    report_add(&text, " was first held by %s at %s", vms[own->first_vm].label.shown,
               report_moment(own->first_held_at, at));
    if (own->moves == 1) {
        report_add(&text, ", and moved to %s", vms[own->vm].label.shown);
    } else if (own->moves > 1) {
        report_add(&text, ", and moved %u times, last to %s", own->moves, vms[own->vm].label.shown);
    }
    report_end_gist(&text);

    if (own->gap_ns > 0) {
        report_add(&text, "; its longest wait for a new holder took %s from %s on",
                   report_time(own->gap_ns, figure), report_moment(own->gap_at, at));
        traits = (struct sentence_traits){.harm = HARM_INTERRUPTION, .size = own->gap_ns};
    }
    if (own->holders == 0) {
        report_add(&text, "; it had no holder from %s until the end",
                   report_moment(own->changed_at, at));
        traits = (struct sentence_traits){.harm = HARM_STILL_DOWN, .size = 1};
    }

    teller_say_as(teller, &text, traits);
    teller_explain(teller, name, "*");
    teller_state_lack(teller, name, BY_NO_HOLDER);
    sentences_last(teller->sentences)->is_news = true;
    if (own->holders == 0) {
        struct report_text gist = {0};
        report_add(&gist, "%s had no holder at the end", name);
        sentences_set_gist(teller->sentences, gist.bytes, NULL);
    } else if (own->gap_ns > 0) {
        struct report_text gist = {0};
        report_add(&gist, "%s had no holder for %s", name, report_time(own->gap_ns, figure));
        sentences_set_gist(teller->sentences, gist.bytes, NULL);
    }
}

static void tell(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->resource_count; i++) {
        tell_resource(teller, i);
    }
    struct oracle_verdict survival;
    oracles_verdict(teller->result->oracles, ORACLE_SURVIVAL, &survival);
    if (survival.is_undecided) {
        struct report_text text = {0};
        report_add(&text, "the oracle 'survival' could not decide");
        report_end_gist(&text);
        report_add(&text, ": %s", survival.what);
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STUCK});
    }
}

const struct report_section report_section_resources = {.title = "Resources", .tell = tell};
