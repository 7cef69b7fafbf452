/* report/cluster/report_machines.h - says which sites and machines do not run at the end. */
#ifndef ORRERY_REPORT_REPORT_MACHINES_H
#define ORRERY_REPORT_REPORT_MACHINES_H

#include "report/summary/teller.h"

void report_tell_machines(const struct teller *teller);

#endif
