/* Rewords the reasons that node software records into the terms that reports use
 * (report_add_reason).
 *
 * The text of a record is part of the run hash, so it cannot be reworded where it is written. */
#include "base/report_text.h"

#include "sim/basics.h"

#include <string.h>

#define TIMED_OUT "nothing moved on the connection for too long"

/* Pairs of a recorded phrase and its replacement. At each position of a text, the first matching
 * row applies. */
static const char *const phrases[][2] = {
    {"its disks did not become still: " TIMED_OUT, "its disk requests timed out"},
    {"could not be saved: " TIMED_OUT, "could not be saved: its storage timed out"},
    {TIMED_OUT, "timed out after 5 s"}, /* any other time-out is named in the record */
    {"nothing moved on the connection for", "timed out after"},
    {"the VM is already on its way", "the VM is already migrating"},
    {"the predicted pause", "the predicted downtime"},
    {"the limit of rounds", "the round limit"},
    {"hardly a page was left", "few dirty pages were left"},
    {"too much had been sent in all", "the limit on data sent was reached"},
    {"the guest wrote faster than pages may be sent", "the dirty rate exceeded the rate limit"},
    {"too much was written again while pages were sent", "the dirty rate was too high"},
    {"the time for a VM of its size was over", "the completion time-out expired"},
    {"there was no progress for too long", "the progress time-out expired"},
    {"on its LUN, which has one owner, lies a VM that stays",
     "its LUN has a single owner and also holds a VM that stays"},
    {"the VM has been given", "the migration has passed its commit point"},
};
#define PHRASE_COUNT ARRAY_LENGTH(phrases)

void report_add_reason(struct report_text *text, const char *recorded)
{
    while (*recorded != '\0') {
        size_t i = 0;
        while (i < PHRASE_COUNT && strncmp(recorded, phrases[i][0], strlen(phrases[i][0])) != 0) {
            i++;
        }
        if (i < PHRASE_COUNT) {
            report_add(text, "%s", phrases[i][1]);
            recorded += strlen(phrases[i][0]);
        } else {
            report_add(text, "%c", *recorded++);
        }
    }
}
