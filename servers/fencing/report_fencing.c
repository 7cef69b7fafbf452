/* servers/fencing/report_fencing.c - the sentences about resets of guests and about fence agents. */
#include "servers/fencing/report_fencing.h"

#include "checks/judge/facts.h"
#include "language/part_labels.h"
#include "report/sections.h"
#include "report/summary/harms.h"
#include "servers/services/report_services.h"

static const char *vm_name(const struct judge *judge, uint32_t vm)
{
    return part_shown(judge_scenario(judge), (struct scenario_part){SCENARIO_VM, vm});
}

/* Appends the time of the first event and, if there were more, their number. */
static void add_times(struct report_text *text, const struct fencing_events *events)
{
    char at[REPORT_FIGURE_BYTES];
    report_add(text, " at %s", report_moment(events->first_at, at));
    if (events->count > 1) {
        report_add(text, " (the first of %u times)", events->count);
    }
}

/* Appends when the VM booted after the first event, and returns the traits of the sentence. */
static struct sentence_traits add_boot(struct report_text *text,
                                       const struct fencing_events *events)
{
    char at[REPORT_FIGURE_BYTES];
    if (events->boots_at == 0) {
        report_add(text, " and had not booted again when the run ended");
        return (struct sentence_traits){.harm = HARM_STILL_DOWN, .size = 1};
    }
    report_add(text, " and began to boot at %s", report_moment(events->boots_at, at));
    return (struct sentence_traits){.harm = HARM_INTERRUPTION,
                                    .size = events->boots_at - events->first_at};
}

bool report_add_fencing(struct report_text *text, const struct judge *judge, uint32_t vm,
                        enum fencing_event_kind kind)
{
    const struct fencing_events *all = judge_fencing(judge, vm)->events, *events = &all[kind];
    if (events->count == 0 || kind == FENCING_WATCHDOG ||
        (kind == FENCING_MUTUAL && events->sender < vm)) {
        return false;
    }

    const char *name = vm_name(judge, vm),
               *sender = kind != FENCING_RESET ? vm_name(judge, events->sender) : "";
    const bool is_switched = kind == FENCING_RESET || kind == FENCING_FENCED;
    if (is_switched || kind == FENCING_MUTUAL) {
        report_add_subject(text, name);
    }

    if (kind == FENCING_RESET) {
        const struct fencing_events *watchdog = &all[FENCING_WATCHDOG];
        const bool by_watchdog = watchdog->count > 0 && watchdog->first_at == events->first_at;
        report_add(text, " %s", by_watchdog ? "was reset by its watchdog" : "reset itself");
    } else if (kind == FENCING_FENCED) {
        report_add(text, " was fenced by %s", sender);
    } else if (kind == FENCING_MUTUAL) {
        report_add(text, " and %s fenced each other", sender);
    } else if (kind == FENCING_FAILED) {
        report_add(text, "the fence agent of %s failed to switch %s", sender, name);
    } else if (kind == FENCING_PRETENDED) {
        report_add(text, "the fence agent of %s reported success without switching %s", sender,
                   name);
    } else {
        report_add(text, "the fence agent of %s was given a name that none of its targets has",
                   name);
    }

    if (!is_switched) {
        report_end_gist(text);
    }
    add_times(text, events);
    if (is_switched) {
        report_end_gist(text);
    }
    return true;
}

static void tell(const struct teller *teller)
{
    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        const struct judge_fencing *facts = judge_fencing(teller->judge, vm);
        for (enum fencing_event_kind kind = 0; kind < FENCING_EVENT_KINDS; kind++) {
            struct report_text text = {0};
            struct sentence_traits traits = {.harm = HARM_STUCK};
            if (!report_add_fencing(&text, teller->judge, vm, kind)) {
                continue;
            }
            if (kind == FENCING_RESET || kind == FENCING_FENCED) {
                traits = add_boot(&text, &facts->events[kind]);
            }
            if (kind == FENCING_RESET) {
                report_add_last_lines(&text, &facts->last_words);
            }
            teller_say_as(teller, &text, traits);
            if (traits.harm == HARM_STILL_DOWN) {
                harms_claim_downtime(teller, vm, SIM_NEVER);
            } else if (traits.harm == HARM_INTERRUPTION) {
                harms_claim_downtime(teller, vm, traits.size);
            }
        }
    }
}

const struct report_section report_section_fencing = {.title = "Fencing", .tell = tell};
