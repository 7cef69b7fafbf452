/* testbed/run/faults/fault_meetings.h - counts what faults meet, as language/timeline/fault_meeting.h describes.
 *
 * The counts are written as `fault.met`, a record of detail, so they change no run hash. */
#ifndef ORRERY_TESTBED_FAULT_MEETINGS_H
#define ORRERY_TESTBED_FAULT_MEETINGS_H

#include "records/fault_kinds.h"
#include "testbed/run/faults/fault_driver.h"

struct active;

/* Call the first before the fault is applied, and the second before it is undone or the run ends. */
void fault_meetings_begin(struct active *active);
void fault_meetings_end(struct active *active);

/* Counts a meeting for the fault of this item, if it acts now. */
void fault_meetings_note_item(const struct fault_driver *driver, uint32_t item);
/* Counts a meeting for each fault of this kind that acts on the machine now. */
void fault_meetings_note(const struct fault_driver *driver, enum fault_kind kind,
                         struct scenario_part machine);
/* Records how much an item has met. */
void fault_meetings_say(struct world *world, uint32_t item, uint64_t count);

#endif
