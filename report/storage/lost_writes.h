/* report/storage/lost_writes.h - the words for what a failover to a replica has lost. */
#ifndef ORRERY_REPORT_LOST_WRITES_H
#define ORRERY_REPORT_LOST_WRITES_H

#include "base/report_text.h"
#include "checks/judge/storage/judge_replica.h"
#include "report/report.h"

/* Appends a predicate such as "lost the last 40 s of writes (2 MiB)". */
void report_add_lost_writes(struct report_text *text, const struct judge_failover *failover);
/* Appends why the replica was more than one interval behind, if the records say that. */
void report_add_lag_cause(struct report_text *text, const struct run_result *result, uint32_t vm,
                          const struct judge_failover *failover);

#endif
