/* report/servers/server_cause.h - what is known of why the servers of a failed run failed. The report,
 * `explain` and the findings of a search all take it from here.
 *
 *  C1. The suspect is the service whose death failed the run; else one that is down, or not ready,
 *      at the end; else one that ended with an error by itself; else the last to write an error.
 *  C2. The key is equal for runs with the same cause. It is the suspect's fatal line, or the file
 *      that matters most, without what varies. If the servers gave wrong answers, the file comes
 *      first. The key is empty if neither is likely to be the cause.
 *  C3. No fault, power cut or outage counts that began after the violation was complete. */
#ifndef ORRERY_REPORT_SERVER_CAUSE_H
#define ORRERY_REPORT_SERVER_CAUSE_H

#include "report/servers/lost_files.h"
#include "report/servers/service_error.h"

#define SERVER_CAUSE_KEY_BYTES 200U
#define SERVER_CAUSE_OF_FILE   "unsynced " /* The key of a file begins so. */

enum suspicion {
    SUSPICION_NONE,
    SUSPICION_WROTE_ERROR,
    SUSPICION_ENDED_ONCE,
    SUSPICION_NOT_READY,
    SUSPICION_DOWN,
    SUSPICION_DIED
};

struct server_cause {
    bool has_wrong_answers; /* The run failed because operations contradict each other. */
    struct suspect {
        enum suspicion suspicion;
        uint32_t vm, service;
        const struct judge_happening *end; /* Its end, if that is what it is suspected for. */
        struct service_error error;
    } suspect;
    sim_time until; /* When the run failed, or else when it ended. */
    struct lost_files files;
    char key[SERVER_CAUSE_KEY_BYTES];
    bool blames_file; /* The key is that of the first file. */
    /* The key of the file that would lead but for L4 and L5 of lost_files.h, or empty. Baselines
     * that were written without these rules have this key. */
    char tied_key[SERVER_CAUSE_KEY_BYTES];
};

/* Fills in the cause. A run that has not failed has files at most. */
void server_cause_of(const struct run_result *result, struct server_cause *out);
/* Does the same for one failure of the run, as if it were the only one: that of `oracle` at the time
 * `at`, or with ORACLES, that of an expectation which was decided then. */
void server_cause_of_failure(const struct run_result *result, enum oracle oracle, sim_time at,
                             struct server_cause *out);
/* Does the same by the rules that older baselines were written with: without C3 and S3 of
 * service_error.h, with caches as content, and without a file that may have been discarded as the only
 * clue. */
void server_cause_as_formerly(const struct run_result *result, enum oracle oracle, sim_time at,
                              struct server_cause *out);
/* Returns whether the cause quotes an error of this service. */
bool server_cause_quotes(const struct server_cause *cause, uint32_t vm, uint32_t service);

enum server_cause_topic {
    CAUSE_OF_FAULT,
    CAUSE_OF_HEALTH,
    CAUSE_OF_ERROR,
    CAUSE_OF_FILE,
    CAUSE_OF_OTHER_FILES,
    CAUSE_OF_LAST_LINES,
    CAUSE_OF_OPERATIONS
};
/* Calls `say` with each sentence of a failed run's account: the faults, unless a file matters;
 * what `healthy` wrote; the suspect's error; the first files that matter; the last lines of a
 * suspect that ended; and how operations failed. */
void server_cause_tell(const struct run_result *result, const struct server_cause *cause,
                       void (*say)(void *context, enum server_cause_topic topic,
                                   const char *sentence),
                       void *context);

#endif
