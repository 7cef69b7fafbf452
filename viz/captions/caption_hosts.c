/* viz/captions/caption_hosts.c - the clauses of a caption about sites, drives, mirrors and drains. */
#include "viz/captions/caption_private.h"
#include "viz/history/history_sites.h"
#include "viz/history/host_conditions.h"

#include <string.h>

/* Appends the clause "subject verb rest", unless the caption says that already. */
static void add_once(struct report_text *text, const char *subject, const char *verb,
                     const char *rest)
{
    char clause[CAPTION_BYTES];
    snprintf(clause, sizeof clause, "%s %s %s", subject, verb, rest);
    if (strstr(text->bytes, clause) == NULL) {
        report_add(text, "%s%s", text->length > 0 ? "; " : "", clause);
    }
}

static void add_storage(struct report_text *text, const struct history *history, sim_time at)
{
    for (uint32_t i = 0; i < history->fault_count; i++) {
        const struct history_fault *fault = &history->faults[i];
        if (host_fault_kills_drive(fault, at) && strstr(text->bytes, fault->words) == NULL) {
            report_add(text, "; ");
            caption_add_fault(text, history, i);
        }
    }
    uint32_t count;
    const struct history_mirror *mirror = host_worst_mirror(history, SIM_NONE, at, &count);
    if (mirror != NULL) {
        report_add(text, "; the mirror %s is ", mirror->volume);
        history_add_health(text, history_health_at(mirror, at), false);
    }
    if (count > 1) {
        char figure[REPORT_FIGURE_BYTES];
        report_add(text, "; %s not healthy",
                   report_plural(count - 1, "more mirror is", "more mirrors are", figure));
    }
}

void caption_add_hosts(struct report_text *text, const struct history *history, sim_time at)
{
    for (uint32_t i = 0; i < history->site_count; i++) {
        if (host_site_lacks_power(history, i, at)) {
            char site[CAPTION_BYTES / 2];
            snprintf(site, sizeof site, "the site %s", history->sites[i].name);
            add_once(text, site, "has", "no power");
        }
    }
    add_storage(text, history, at);
    for (uint32_t i = 0; i < history->machine_count; i++) {
        const enum host_drain drain = host_drain_at(history, i, at);
        if (drain != HOST_IN_SERVICE) {
            add_once(text, history->machines[i].name, "is", host_drain_words[drain]);
        }
        const char *volume = drain == HOST_DRAINING ? host_awaited_backup(history, i, at) : NULL;
        if (volume != NULL) {
            report_add(text, ", and waits for the backup of %s", volume);
        }
    }
}
