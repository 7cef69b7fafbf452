/* report/caveats/empty_work.h - finds work that was quick only because disks held no data. */
#ifndef ORRERY_REPORT_EMPTY_WORK_H
#define ORRERY_REPORT_EMPTY_WORK_H

#include "report/report.h"

/* Returns whether the disks of a VM or on a volume, or those that an order is about, all began empty. */
bool empty_work_has_no_data(const struct run_result *result, struct scenario_part part);
/* Returns whether most requests of a VM were reads that found no data, and did not reach its storage. */
bool empty_work_reads_nothing(const struct run_result *result, struct scenario_part vm);

#endif
