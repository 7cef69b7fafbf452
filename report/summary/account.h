/* report/summary/account.h - the sentences at the top of a report, in the order in which they are read.
 *
 *  A1. What decided the verdict comes first: an oracle, a script or the failed expectations, each
 *      with its cause. The results of orders and each kind of harm follow. A finding can choose
 *      another failure (leading_failure.h). An UNKNOWN begins with its remedy (remedy.h).
 *  A2. A brief account joins similar sentences, and leaves out only those without news. It has
 *      every harm, however long it becomes.
 *  A3. If the scenario expects nothing, harm that lasts to the end of the run comes first.
 *  A4. A headline gives the total of the run if its sentence tells only a part of it. */
#ifndef ORRERY_REPORT_ACCOUNT_H
#define ORRERY_REPORT_ACCOUNT_H

#include "report/caveats/suggestions.h"
#include "report/report.h"
#include "report/summary/sentences.h"

/* In the order of the terminal's report. */
enum account_heading {
    HEADING_ALARM, /* An oracle or a script failed, or the run was interrupted. */
    HEADING_EXPECTATION,
    HEADING_CAUSE,
    HEADING_PROBLEMS,
    HEADING_ORDERS,
    HEADING_LOST_DATA,
    HEADING_LOST_PROTECTION,
    HEADING_DOWNTIME,
    HEADING_WAITS,
    HEADING_CLIENTS,
    HEADING_FAULTS,
    HEADING_OTHER,
    HEADINGS
};

/* So many faults, or fewer, are told before the harm, since they are likely its cause. */
#define ACCOUNT_FEW_FAULTS 3U

struct account_line {
    const char *text;
    enum account_heading heading;
    const struct sentence *sentence; /* NULL for an expectation, and for the words of a script. */
    bool is_consequence; /* It says what was not judged, and an earlier line has the remedy. */
};

struct account {
    const struct run_result *result;
    struct sentences sentences; /* The worst first. */
    struct account_line *lines;
    uint32_t count;
    uint32_t omitted;                 /* The number of sentences that only a full account has. */
    struct suggestions suggestions;   /* There are none unless everything has passed. */
    struct verdict_list told_caveats; /* The caveats that its sentences tell too. */
    /* It has modelled VMs and no caveat, and the record of service has no notable lack. */
    bool is_undisturbed;
};

void account_open(struct account *account, const struct run_result *result, bool is_brief);
void account_close(struct account *account);

/* Returns the heading under which a sentence stands, unless it is a cause. */
enum account_heading account_heading_of(const struct sentence *sentence);
uint32_t account_count(const struct account *account, enum account_heading heading);
/* Returns whether the sentences that are marked as caveats say all that this caveat does. */
bool account_tells_caveat(const struct account *account, const struct verdict_result *caveat);

/* Marks the sentence that explains why the expectation `index` was not met, if there is one. The
 * sentences must be sorted. Defined in account_causes.c. */
void account_mark_cause(struct account *account, uint32_t index,
                        const struct judge_expectation *expectation);
/* Returns the run in one short sentence. Defined in account_headline.c. */
struct report_text account_headline(const struct account *account);

#endif
