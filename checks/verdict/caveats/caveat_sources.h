/* checks/verdict/caveats/caveat_sources.h - the sources that run_caveats.c calls. */
#ifndef ORRERY_CHECKS_CAVEAT_SOURCES_H
#define ORRERY_CHECKS_CAVEAT_SOURCES_H

#include "checks/verdict/caveats/caveat_cases.h"

/* Adds the caveats for the lacks of the record of service that nothing covers. */
void lack_caveats_add(struct verdict_list *list, const struct uncovered *uncovered);
/* Appends the clause that such a caveat would have for this one lack. */
void lack_caveats_describe(struct report_text *clause, const struct scenario *scenario,
                           const struct lack_interval *lack);
/* Adds those for orders that failed, or that succeeded and did less than they say. */
void order_caveats_add(struct verdict_list *list, const struct uncovered *uncovered);
/* Adds those for expectations about VMs that hold, and say less than they seem to. */
void weak_limits_add(struct verdict_list *list, const struct uncovered *uncovered);

#endif
