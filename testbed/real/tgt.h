/* testbed/real/tgt.h - serves an array with tgt, the Linux SCSI target framework, instead of our
 * own target. */
#ifndef ORRERY_TESTBED_REAL_TGT_H
#define ORRERY_TESTBED_REAL_TGT_H

#include "testbed/real/process.h"

/* Makes the nodes count LUNs from 1, because tgt's LUN 0 is not a disk. Call it before the
 * keeper is forked. */
void tgt_number_luns(struct world *world);
/* Starts tgtd from the process of a controller, and returns once tgtd serves the array's LUNs. */
void tgt_serve(const struct process *process);

#endif
