/* testbed/run/lun_conflicts.h - whether an administrator would put a disk on a LUN with one owner.
 *
 * Outside of a cluster only the administrator knows which node has which VM. No data depend on the
 * answer: a node that is ordered to take a LUN fences its owner (lun_ownership.h L2). */
#ifndef ORRERY_TESTBED_LUN_CONFLICTS_H
#define ORRERY_TESTBED_LUN_CONFLICTS_H

#include "testbed/run/timeline_item.h"

/* Why the item must not have the node use that location of the VM, or NULL. */
const char *lun_conflict(const struct timeline_item *item, uint32_t vm, uint32_t location,
                         uint32_t node);
/* The same for all locations of a plan of world_plan_move. */
const char *lun_conflict_of_plan(const struct timeline_item *item, uint32_t vm,
                                 const uint16_t *plan, uint32_t node);
/* Why the VM must not take its LUNs along to the node, or NULL. */
const char *lun_conflict_of_migration(const struct timeline_item *item, uint32_t vm, uint32_t node);

#endif
