/* testbed/actions/checkup_survey.h - reads for a checkup what nodes know and do not record. */
#ifndef ORRERY_TESTBED_ACTIONS_CHECKUP_SURVEY_H
#define ORRERY_TESTBED_ACTIONS_CHECKUP_SURVEY_H

#include "checks/checkup/checkup.h"
#include "testbed/world/world.h"

/* Returns a survey of the world, which it borrows. The survey changes nothing in the world. */
struct checkup_survey checkup_survey_of(struct world *world);

#endif
