/* viz/history/history_lacks.h - the record of service of a recorded run (records/service.h), and
 * its list of harms (records/harm.h).
 *
 * For example, a lack says that db had no disk from 10 s to 31 s, because of requests without an
 * answer. A run writes its lacks when it ends. Recordings of older releases have none. */
#ifndef ORRERY_VIZ_HISTORY_HISTORY_LACKS_H
#define ORRERY_VIZ_HISTORY_HISTORY_LACKS_H

#include "records/harm.h"
#include "viz/history/history.h"

struct history_lack {
    sim_time from, until; /* If the lack has not ended, `until` is the end of the run. */
    sim_time lost_ns;     /* How much of that time the subject was without its service. */
    bool has_ended;
    uint32_t harm;     /* The index of its entry in the list of harms, or SIM_NONE. */
    bool is_grave;     /* It is a harm, and no planned stop, slowdown or risk. */
    bool is_of_system; /* The subject is a real host. */
    /* The subject has lost only links to storage networks, so its clients still reach it. */
    bool is_of_storage_link;
    enum lack lack;   /* LACK_NONE stands for a lack that only a later release knows. */
    uint32_t subject; /* An origin. */
    uint32_t action;  /* The fault or order that caused the lack, or SIM_NONE. */
    const char *reason;
};

/* Returns whether the recording has a list of harms, even an empty one. */
bool history_lists_harms(const struct history *history);

#endif
