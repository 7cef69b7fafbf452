/* tools/import/calendar_event.h - how often a calendar event of Proxmox VE comes round.
 *
 *     [WEEKDAYS] [[YEARS-]MONTHS-DAYS] [[HOURS:]MINUTES[:SECONDS]]
 *
 * Spec: calendar-events.adoc of pve-docs. */
#ifndef ORRERY_TOOLS_IMPORT_CALENDAR_EVENT_H
#define ORRERY_TOOLS_IMPORT_CALENDAR_EVENT_H

#include <stdbool.h>
#include <stdint.h>

#define CALENDAR_WEEK_MINUTES 10080

struct calendar_gaps {
    /* The minutes between two events. Both are a week if the event has dates. */
    int32_t shortest, longest;
    bool has_dates; /* The event is limited to some days of the month, months or years. */
};

/* Measures the gaps between the events of a schedule. Returns false if the text is none. */
bool calendar_event_gaps(const char *text, struct calendar_gaps *out);

#endif
