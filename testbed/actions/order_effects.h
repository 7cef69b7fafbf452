/* testbed/actions/order_effects.h - the `effects` of orders (checks/checkup/effects.h).
 *
 * An action that needs its private arguments for them defines them in its own file. */
#ifndef ORRERY_TESTBED_ACTIONS_ORDER_EFFECTS_H
#define ORRERY_TESTBED_ACTIONS_ORDER_EFFECTS_H

#include "checks/checkup/effects.h"

/* The `effects` of an order that leaves nothing to compare. */
#define NO_EFFECTS(why) (&(const struct order_effects){.reason = (why)})

extern const struct order_effects effects_of_power, effects_of_restart, effects_of_force_resume,
    effects_of_force_luns, effects_of_migration, effects_of_move_vm, effects_of_fail_over,
    effects_of_replicate, effects_of_prefer, effects_of_set_memory, effects_of_apply_snapshot,
    effects_of_import, effects_of_pause, effects_of_resume, effects_of_membership,
    effects_of_shut_down, effects_of_patch, effects_of_move_volume, effects_of_volume_mode,
    effects_of_extend_volume, effects_of_binding;

struct scenario_destination;
/* States that the VM's disks are at the destination after a success. They may also be
 * after a failure if the order `is_committed`. */
void effects_move_disks(const struct effects *order, const struct scenario_destination *to,
                        bool is_committed);

#endif
