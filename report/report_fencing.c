/* report/report_fencing.c - the sentences about resets of guests and about fence agents. */
#include "checks/judge/judge_fencing.h"
#include "report/report_services.h"
#include "report/sections.h"

static const char *vm_name(const struct teller *teller, uint32_t vm)
{
    return teller_part(teller, (struct scenario_part){SCENARIO_VM, vm});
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

static void tell_resets(const struct teller *teller, uint32_t vm)
{
    const struct judge_fencing *facts = judge_fencing(teller->judge, vm);
    const struct fencing_events *resets = &facts->events[FENCING_RESET];
    const struct fencing_events *watchdog = &facts->events[FENCING_WATCHDOG];
    struct report_text text = {0};
    if (resets->count == 0) {
        return;
    }
    bool by_watchdog = watchdog->count > 0 && watchdog->first_at == resets->first_at;
    report_add_subject(&text, vm_name(teller, vm));
    report_add(&text, " %s", by_watchdog ? "was reset by its watchdog" : "reset itself");
    add_times(&text, resets);
    report_end_gist(&text);

    const struct sentence_traits traits = add_boot(&text, resets);
    report_add_last_lines(&text, &facts->last_words);
    teller_say_as(teller, &text, traits);
}

static void tell_fenced(const struct teller *teller, uint32_t vm)
{
    const struct fencing_events *fenced = &judge_fencing(teller->judge, vm)->events[FENCING_FENCED];
    struct report_text text = {0};
    if (fenced->count > 0) {
        report_add_subject(&text, vm_name(teller, vm));
        report_add(&text, " was fenced by %s", vm_name(teller, fenced->sender));
        add_times(&text, fenced);
        report_end_gist(&text);

        const struct sentence_traits traits = add_boot(&text, fenced);
        teller_say_as(teller, &text, traits);
    }
}

/* Tells of one way in which fencing went wrong. Mutual fencing is told once for each pair. */
static void tell_problem(const struct teller *teller, uint32_t vm, enum fencing_event_kind kind)
{
    const struct fencing_events *events = &judge_fencing(teller->judge, vm)->events[kind];
    struct report_text text = {0};
    if (events->count == 0 || (kind == FENCING_MUTUAL && events->sender < vm)) {
        return;
    }
    const char *name = vm_name(teller, vm), *sender = vm_name(teller, events->sender);
    if (kind == FENCING_MUTUAL) {
        report_add_subject(&text, name);
        report_add(&text, " and %s fenced each other", sender);
    } else if (kind == FENCING_FAILED) {
        report_add(&text, "the fence agent of %s failed to switch %s", sender, name);
    } else if (kind == FENCING_PRETENDED) {
        report_add(&text, "the fence agent of %s reported success without switching %s", sender,
                   name);
    } else {
        report_add(&text, "the fence agent of %s was given a name that none of its targets has",
                   name);
    }
    report_end_gist(&text);
    add_times(&text, events);
    teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STUCK});
}

static void tell(const struct teller *teller)
{
    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        tell_resets(teller, vm);
        tell_fenced(teller, vm);
        for (enum fencing_event_kind kind = FENCING_MUTUAL; kind < FENCING_EVENT_KINDS; kind++) {
            tell_problem(teller, vm, kind);
        }
    }
}

const struct report_section report_section_fencing = {.title = "Fencing", .tell = tell};
