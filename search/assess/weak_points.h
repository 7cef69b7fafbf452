/* search/assess/weak_points.h - the findings that are known before an event shows their harm.
 *
 * They come from the scenario's states, and from those checks of `validate` that read what no single
 * event exposes. A weak point may propose a pair of events that shows its harm. */
#ifndef ORRERY_SEARCH_ASSESS_WEAK_POINTS_H
#define ORRERY_SEARCH_ASSESS_WEAK_POINTS_H

#include "search/assess/assessment.h"

/* Asks for the checks that apply to the base. */
void weak_points_ask(struct assessment *a);
/* After those checks have run, adds a finding for each weak point, and asks for its pairs. */
void weak_points_add(struct assessment *a);
/* After the pairs have run, gives their harms to the weak points that proposed them, and removes the
 * suspicions that they have not borne out. */
void weak_points_settle(struct assessment *a);
/* Returns whether the checks that ran on the variant still find the weak point. */
bool weak_point_remains(const struct assess_finding *finding, const struct variant *variant);

#endif
