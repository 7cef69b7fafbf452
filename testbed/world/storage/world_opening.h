/* testbed/world/storage/world_opening.h - opens the disks of the initially running VMs without the
 * usual delay, so that a run does not begin with a stall.
 *
 * Nodes boot at time 0, but their VMs are meant to have been running for a long time. The work
 * that a real node would have done long before (logging in, mounting its volumes and reading the
 * tables of its VHDs) is therefore done first, in a phase called the opening. It uses the usual
 * code, but the disks charge no time for it.
 *
 *  O1. The opening lasts as long as its messages take: some milliseconds, and more on slow networks.
 *  O2. During the opening no guest request reaches a disk, so none is served for free. The disk
 *      loads of model guests begin when the opening ends.
 *  O3. The opening ends before any timeline item that affects or uses storage. A disk that is
 *      not open by then is opened at the usual cost, and its guest stalls. */
#ifndef ORRERY_TESTBED_WORLD_OPENING_H
#define ORRERY_TESTBED_WORLD_OPENING_H

#include "testbed/world/world.h"

/* Begins the opening of a simulated run, if any disk needs it. Call it before the first VM
 * starts. */
void world_opening_begin(struct world *world);
/* Starts to open the disks of an instance that is about to boot at time 0. */
void world_opening_add(struct world *world, struct vm_instance *instance);
/* Ends the opening, and lets guest requests reach the disks. Does nothing if the opening is
 * over. */
void world_opening_end(struct world *world);
/* Ends the opening before `item` starts, unless the item only sends traffic or moves memory
 * (O3). */
void world_opening_yield(struct world *world, const struct scenario_item *item);

#endif
