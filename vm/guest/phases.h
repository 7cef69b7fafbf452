/* vm/guest/phases.h - a value that changes over time: single phases, bursts, and a daily pattern.
 *
 * Times are the run's, not a guest's own. A guest's users keep their office hours even if it is
 * throttled, paused or restarted, so phases have no state to save. */
#ifndef ORRERY_VM_PHASES_H
#define ORRERY_VM_PHASES_H

#include "sim/types.h"

struct timed_phase {
    sim_time start_ns;  /* negative if it began before the run */
    sim_time length_ns; /* Above 0. SIM_NEVER if the phase does not end. */
    sim_time period_ns; /* At least the length, or 0 if the phase does not repeat. */
    int64_t value;
};

struct phases {
    const struct timed_phase *items;
    uint32_t count;
};

/* The value of the last phase in the list that covers `now`, or `base` if none does. The value
 * holds at least until `*until`, which is later than `now` and may be SIM_NEVER. */
int64_t phases_value(const struct phases *phases, int64_t base, sim_time now, sim_time *until);
/* The largest of `base` and the values of the phases. */
int64_t phases_peak(const struct phases *phases, int64_t base);

#endif
