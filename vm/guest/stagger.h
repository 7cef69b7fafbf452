/* vm/guest/stagger.h - keeps the periodic work of guests out of step.
 *
 * Real guests have booted at different moments, so identical guests do not all act in the same
 * instant. Each kind of periodic work of a guest therefore runs ahead by a part of its period,
 * which is drawn from the seed and the guest's name. This lead is the same on every host and
 * after every boot, and is not saved. */
#ifndef ORRERY_VM_GUEST_STAGGER_H
#define ORRERY_VM_GUEST_STAGGER_H

#include "sim/machine/machine.h"

/* Returns the lead of a guest's periodic work, from 0 to below `period_ns`, or 0 without a
 * period. `work` is a site of sim/chance.h. */
sim_time stagger_lead(const struct machine *guest, const char *work, uint32_t index,
                      sim_time period_ns);

#endif
