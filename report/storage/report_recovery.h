/* report/storage/report_recovery.h - the sentence with which the report sums up a recovery plan. */
#ifndef ORRERY_REPORT_STORAGE_REPORT_RECOVERY_H
#define ORRERY_REPORT_STORAGE_REPORT_RECOVERY_H

#include "report/summary/teller.h"

/* Tells how long the VMs of a `recover` were away and the worst loss of data, or who did not start. */
void report_tell_recovery(const struct teller *teller, uint32_t item);

#endif
