/* testbed/actions/checkup_survey.h - lets a checkup read state of node software that appears in no
 * record, such as a VM's preferred owners, or whether a node considers a path to a LUN down.
 *
 * Nodes also do not record the limits of a VM's memory or its SCSI controllers. After a reboot, a
 * node does not record again that it is paused. */
#ifndef ORRERY_TESTBED_ACTIONS_CHECKUP_SURVEY_H
#define ORRERY_TESTBED_ACTIONS_CHECKUP_SURVEY_H

#include "checks/checkup/checkup.h"
#include "testbed/world/world.h"

/* Returns a survey of the world, which it borrows. The survey changes nothing in the world. */
struct checkup_survey checkup_survey_of(struct world *world);

#endif
