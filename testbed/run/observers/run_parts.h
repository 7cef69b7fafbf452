/* testbed/run/observers/run_parts.h - records the parts of the world at the start of a recording.
 *
 * Whoever looks at a recording reads there who sends over which link and how fast it is,
 * and needs no scenario. All are records of detail. */
#ifndef ORRERY_TESTBED_RUN_PARTS_H
#define ORRERY_TESTBED_RUN_PARTS_H

#include "report/report.h"
#include "testbed/world/world.h"

/* Writes RUN_PART_*: the run first, then networks, nodes, clients, VMs and both directions of each link, in the order of the scenario.
 * Before anything is powered on; the recorder writes to a recording already. `at_most`: when the run ends at the latest. */
void run_parts_record(struct world *world, const struct scenario *full, sim_time at_most);
/* Sets who asks whom in an item of traffic. Returns false for any other item. */
bool run_parts_ends_of(const struct scenario_item *item, struct scenario_part *from,
                       struct scenario_part *to);

#endif
