/* checks/verdict/caveats/caveat_sources.h - the sources that run_caveats.c calls. */
#ifndef ORRERY_CHECKS_CAVEAT_SOURCES_H
#define ORRERY_CHECKS_CAVEAT_SOURCES_H

#include "checks/verdict/caveats/caveat_cases.h"
#include "checks/verdict/caveats/lack_caveats.h"

/* Adds those for orders that failed, or that succeeded and did less than they say. */
void order_caveats_add(struct verdict_list *list, const struct uncovered *uncovered);
/* Adds those for expectations about VMs that hold, and say less than they seem to. */
void weak_limits_add(struct verdict_list *list, const struct uncovered *uncovered);
/* Adds those for services and nested guests that count as working although nothing has asked them. */
void unchecked_software_add(struct verdict_list *list, const struct run_evidence *run);

#endif
