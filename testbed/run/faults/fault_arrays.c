/* Faults of storage arrays: what their targets do to commands, and what arrays do when they are told to. */
#include "testbed/run/faults/fault_private.h"

#include "cluster/shares/file_server.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_storage.h"
#include "sim/assert.h"
#include "sim/kernel/holds.h"
#include "testbed/run/faults/fault_meetings.h"
#include "testbed/world/services/node_services.h"

/* Of faults of one kind the one that began last acts. */
static void apply(struct fault_driver *driver, uint32_t lun)
{
    const struct scenario_part part = {SCENARIO_LUN, lun};
    struct world_lun *out = &driver->world->luns[lun];
    for (uint32_t i = 0; i < WORLD_TROUBLES; i++) {
        enum fault_kind kind = (enum fault_kind)(FAULT_BUSY + i);
        SIM_ASSERT(kind <= FAULT_LOST_REPLIES);
        out->troubles[i].share_ppb = 0;
        for (const struct active *a = driver->first; a != NULL; a = a->next) {
            const struct scenario_fault *fault = fault_of(driver, a->item);
            if (fault_has(fault, kind) && fault_has_part(&fault->luns, part)) {
                out->troubles[i].share_ppb = (uint64_t)fault->value[kind];
                out->troubles[i].cause = a->cause;
            }
        }
    }
}

void fault_luns_change(struct fault_driver *driver, const struct active *active)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    for (uint32_t i = 0; i < fault->luns.count; i++) {
        apply(driver, fault->luns.items[i].index);
    }
}

/* Marks the addresses of a controller that is about to drop its sessions, or to stand by. */
static void hold_controller(const struct world_machine *controller)
{
    const struct sim *sim = controller->world->sim;
    for (uint32_t i = 0; i < controller->link_count; i++) {
        holds_add(holds_of(sim), hold_key_of_address(controller->addresses[i].v),
                  (struct hold){sim_cause(sim), HOLD_FULLY, sim_now(sim), sim_now(sim)});
    }
}

void fault_arrays_strike(struct fault_driver *driver, uint32_t item)
{
    const struct scenario_fault *fault = fault_of(driver, item);
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        if (fault->machines.items[i].kind != SCENARIO_SAN) {
            continue;
        }
        const struct scenario_san *san =
            &driver->world->scenario->sans[fault->machines.items[i].index];
        for (uint32_t j = 0; j < san->controllers; j++) {
            struct world_machine *m = &driver->world->controllers[san->first_controller + j];
            struct file_server *server = world_service(m, &node_service_file_server);
            if (fault_has(fault, FAULT_FAIL_OVER) || fault_has(fault, FAULT_TARGET_RESET)) {
                hold_controller(m);
            }
            if (server != NULL && fault_has(fault, FAULT_FAIL_OVER)) {
                file_server_hand_over(server);
                if (file_server_is_serving(server)) {
                    fault_meetings_note_item(driver, item);
                }
            }
            if (server != NULL && fault_has(fault, FAULT_TARGET_RESET)) {
                file_server_reset(server);
            }
            if (m->target != NULL && fault_has(fault, FAULT_FAIL_OVER) &&
                iscsi_array_hand_over(m->rt, m->target) == RT_OK) {
                fault_meetings_note_item(driver, item);
            }
            if (m->target != NULL && fault_has(fault, FAULT_TARGET_RESET)) {
                iscsi_array_reset(m->rt, m->target);
            }
        }
    }
}
