/* report/cluster/lost_votes.h - tells which faults and orders have together cost a cluster its quorum.
 *
 * They count only if the voters that they kept off or frozen leave no majority. One item alone needs no
 * such words, because the report tells it anyway. */
#ifndef ORRERY_REPORT_LOST_VOTES_H
#define ORRERY_REPORT_LOST_VOTES_H

#include "base/report_text.h"
#include "checks/judge/cluster/judge_cluster.h"
#include "records/service.h"
#include "report/report.h"

/* Appends a clause such as ", because hv1 lost power and hv2 hung" for a loss of quorum, or nothing. */
void lost_votes_add_causes(struct report_text *text, const struct run_result *result,
                           uint32_t cluster, const struct cluster_event *loss);
/* Appends how much of a downtime that has ended fell into such a loss of quorum, or nothing. */
void lost_votes_add_delay(struct report_text *text, const struct run_result *result,
                          const struct lack_interval *down);

#endif
