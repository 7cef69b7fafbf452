/* search/campaign/failure.h - gives each failure of a run a *signature*, by which a search or a
 * baseline recognizes the same failure in another run.
 *
 * For example, an oracle's messages "db1 lost 3 writes" and "db2 lost 7 writes" have the same
 * signature, because it leaves out names and numbers.
 *
 *  F1. A run has a failure for each failed oracle that is not told by its part, for each distinct
 *      failed assertion of its guests, for each failed expectation, and for each other required
 *      result that has failed.
 *  F2. A failure's signature does not depend on what else has failed in the run.
 *  F3. The oracles come first, the earliest first, and then the expectations as they are written.
 *      A failure is therefore more likely to be a consequence of one before it than its cause.
 *  F4. A failure *repeats* an earlier crash in its run if its cause is that of the crash, or the error
 *      before the crash. The crash's account tells of it, and a search makes no finding of it.
 *  F5. A *sequel* is a violation that may follow from earlier ones of its oracle. It counts only if a
 *      baseline has all earlier failures, and never if it repeats a crash. */
#ifndef ORRERY_SEARCH_FAILURE_H
#define ORRERY_SEARCH_FAILURE_H

#include "report/report.h"
#include "search/campaign/discarded_files.h"

#define FAILURE_TEXT_BYTES    512U
#define FAILURE_ACCOUNT_BYTES 2048U
/* These begin the further parts of a signature. They are separators of ASCII, which no part has. */
#define FAILURE_CAUSE_MARK        '\037'
#define FAILURE_CIRCUMSTANCE_MARK '\036'

struct failure {
    /* A text that is equal for runs that fail in the same way. It is the expectation, the
     * assertion, or the oracle and its message without names and numbers. It is empty if the run
     * did not fail. The cause and the circumstance of a failure of servers follow after their marks,
     * if they are known (servers/causes/server_cause.h). */
    char signature[FAILURE_TEXT_BYTES];
    /* If the signature quotes a guest's assertion because that has names or numbers, this is the
     * signature without the quotation, which a baseline may have instead. It is empty otherwise. */
    char general_signature[FAILURE_TEXT_BYTES];
    /* For a crash, the error that came before it without being its cause, or empty (F4). */
    char error_before_crash[FAILURE_TEXT_BYTES];
    bool is_loss_shown; /* A run has shown that the failure needs the loss of its files. */
    /* Shrinking has shown that the failure does not need the cause in its signature. `tested_cause`
     * is then what is left, and may be empty. */
    bool is_cause_cleared;
    char tested_cause[FAILURE_TEXT_BYTES];
    char message[FAILURE_TEXT_BYTES];
    /* What is known of why servers failed, with one sentence on each line; or empty. */
    char account[FAILURE_ACCOUNT_BYTES];
    struct discarded_files discarded;
    sim_time at; /* When the run failed; SIM_NEVER if at its end or unknown. */
    /* In a recorded run, the time from which a failed expectation was false; 0 if unknown. */
    sim_time onset;
    /* The run's result that has failed. */
    enum verdict_kind kind;
    char name[VERDICT_NAME_BYTES];
    int status; /* The exit status of a run with only this failure. */
    /* More time for recovery might avoid it: it was decided at the end, no data was lost, and it is not
     * final (checks/judge/expectations/final_failures.h). */
    bool needs_recovery;
    bool is_data_loss;  /* An expectation has failed because data was lost or wrong. */
    bool is_own_effect; /* See checks/cause/own_effect.h. */
    bool is_crash;      /* A service has died of a signal, and no lost file is the cause. */
    bool repeats_crash; /* F4 */
    bool is_sequel;     /* F5 */
};

struct failures {
    struct failure *items; /* The caller frees them. */
    uint32_t count;
};

/* Returns the failures of a finished run, each with another signature. */
struct failures failures_of(const struct run_result *result);
/* Returns the first of them. Its signature is empty if there is none. */
struct failure failure_of(const struct run_result *result);
/* Returns whether a failure counts (F5). `follows_new` says that the baseline lacks an earlier
 * failure of the run. */
bool failure_counts(const struct failure *failure, bool follows_new);
/* Returns whether the failure has this signature, or has it as its general one. */
bool failure_matches(const struct failure *failure, const char *signature);
/* Appends the words of `text` to `out`, each after a space, as far as they fit. It leaves out the
 * names of parts, the numbers, and the unit or noun that follows a number. */
void failure_generalize(const struct scenario *scenario, const char *text,
                        char out[FAILURE_TEXT_BYTES]);

/* The parts of a signature, which files store separately. */
struct failure_parts {
    char symptom[FAILURE_TEXT_BYTES];
    char cause[FAILURE_TEXT_BYTES];        /* Empty if none is known. */
    char circumstance[FAILURE_TEXT_BYTES]; /* The same. */
};
struct failure_parts failure_split(const char *signature);
/* Returns the parts as users are told them: with the tested cause in place of one that is cleared. */
struct failure_parts failure_told(const struct failure *failure);
/* Returns whether the told cause is a file that no run has shown to be the cause. */
bool failure_has_only_candidate(const struct failure *failure);
/* Returns whether servers have lost data or answered wrongly, and no cause is known. */
bool failure_is_silent(const struct failure *failure);
/* Appends a line to the failure's account, unless it does not fit. */
void failure_add_to_account(struct failure *failure, const char *sentence);
/* Notes the cause that shrinking has left. */
void failure_set_tested_cause(struct failure *failure, const char *cause);
/* Sets the signature from its parts. `cause` may be empty, and is cut to the room that is left. */
void failure_sign(struct failure *failure, const char *symptom, const char *cause);
/* Appends a circumstance, which may be empty, to the signature if there is room. */
void failure_add_circumstance(struct failure *failure, const char *circumstance);
/* Returns whether two signatures are equal but for their causes. */
bool failure_has_same_symptom(const char *a, const char *b);

#endif
