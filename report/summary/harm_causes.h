/* report/summary/harm_causes.h - words why a downtime or a stall began, and how a downtime ended.
 *
 * The functions for an incident (harms.h) take all its intervals, and the worst of them. */
#ifndef ORRERY_REPORT_HARM_CAUSES_H
#define ORRERY_REPORT_HARM_CAUSES_H

#include "base/report_text.h"
#include "cluster/groups/groups_records.h"
#include "records/service.h"
#include "report/report.h"

/* A cause in words. If it concerns a node or a volume, the name of that part goes between `lead`
 * and `of_one`. The names of several parts go between `lead` and `of_many`. */
struct harm_cause {
    struct report_text lead;
    const char *part; /* NULL if the cause concerns none. */
    struct report_text of_one;
    const char *of_many; /* NULL if the words are those of `of_one`. */
};

/* Returns why a cluster has stopped or moved a VM that ran on `node`. */
struct harm_cause harm_cause_of_reason(const struct scenario *scenario, enum group_reason reason,
                                       uint32_t vm, uint32_t node);
/* Returns what has stopped a VM, even if its downtime had begun earlier. */
struct harm_cause harm_cause_of_stop(const struct scenario *scenario, const struct outage *outage);
/* The same with what its causes add: that a host was shut down in order, or that an order failed. */
struct harm_cause harm_cause_of_downtime(const struct run_result *result,
                                         const struct lack_interval *down);
/* Returns what made a downtime or a stall begin. The words for a pause or a stall begin with their
 * own link to the sentence, and may be empty. Others complete "because". */
struct harm_cause harm_cause_of(const struct run_result *result, const struct lack_interval *lack);
/* Returns the words that follow the names of several parts. */
const char *harm_cause_of_many(const struct harm_cause *cause);
/* Returns the words of a cause with the name of its part. */
struct report_text harm_cause_text(const struct harm_cause *cause);
/* Returns whether the sentence of a downtime names a later fault of the node as its second cause. */
bool harm_has_later_stop(const struct lack_interval *down);
/* Returns both causes of a downtime as a clause that can stand alone, such as "hv1 lost power". */
struct report_text harm_reason_text(const struct run_result *result,
                                    const struct lack_interval *down);
/* Appends what completes "because" for a fault or an order, such as "hv1 lost power" or "of the patch
 * of prod". */
void harm_cause_add_item(struct report_text *text, const struct run_result *result, uint32_t index);
/* Appends the cause of an incident to its sentence. */
void harm_cause_add(struct report_text *text, const struct run_result *result,
                    const struct lack_record *lacks, const struct lack_interval *worst);

/* Returns whether a cluster had to deal with the outage. A mere pause is no such outage, and neither
 * is one that a failover to another site has ended. */
bool harm_is_of_cluster(const struct scenario *scenario, const struct outage *outage);
/* Returns whether the lack is a pause in which the VM has kept its memory so far. */
bool harm_is_paused(const struct run_result *result, const struct lack_interval *lack);
/* Returns whether a downtime is a pause for lack of storage, or of room on it. */
bool harm_is_storage_pause(const struct run_result *result, const struct lack_interval *lack);

/* Returns `restarted`, `resumed`, `failed`, `off` or `down`. */
const char *harm_outcome_word(const struct outage *outage);
/* Appends words that are equal for two downtimes if one clause can tell how both have ended. */
void harm_outcome_add_kind(struct report_text *text, const struct scenario *scenario,
                           const struct lack_interval *lack);
/* Appends where the VMs of an incident ran again, or why they did not. */
void harm_outcome_add(struct report_text *text, const struct run_result *result,
                      const struct lack_record *lacks, const struct lack_interval *worst);
/* Appends the sentence about a VM that should have run, and never did. */
void harm_add_failed_start(struct report_text *text, const struct run_result *result,
                           const struct lack_interval *lack);

#endif
