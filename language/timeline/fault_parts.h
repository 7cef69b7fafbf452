/* language/timeline/fault_parts.h - answers which parts of the world a fault concerns. */
#ifndef ORRERY_LANGUAGE_FAULT_PARTS_H
#define ORRERY_LANGUAGE_FAULT_PARTS_H

#include "language/timeline/scenario_faults.h"

/* The ways in which a fault can concern a part. */
enum fault_role {
    /* The fault acts on this link, line, machine, disk, LUN or switch. All switches of a network
     * are given as that network, and a site as its machines. */
    FAULT_ROLE_TARGET = 1 << 0,
    /* This link or line goes down together with a switch or a site. */
    FAULT_ROLE_CUT = 1 << 1,
    /* This machine is at one end of the paths or connections on which the fault acts. */
    FAULT_ROLE_PATH_END = 1 << 2,
    /* The target claims the address of this machine. */
    FAULT_ROLE_CLAIMED = 1 << 3,
};

/* Calls `visit` for each part that has one of the `roles`, in the order of the enum. */
void fault_each_part(const struct scenario_fault *fault, uint32_t roles,
                     scenario_part_visitor *visit, void *context);
/* Returns the parts that have FAULT_ROLE_TARGET. The list is borrowed from the fault, and is
 * empty for a fault of paths or connections. */
struct scenario_parts fault_targets(const struct scenario_fault *fault);

#endif
