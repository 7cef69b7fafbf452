#include "language/storage/scenario_initiators.h"

#include "language/storage/scenario_shares.h"

bool scenario_has_initiators(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        if (scenario->luns[i]->vms.count > 0) {
            return true;
        }
    }
    return false;
}

bool scenario_has_guest_storage(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->share_count; i++) {
        if (scenario->shares[i]->vms.count > 0) {
            return true;
        }
    }
    return scenario_has_initiators(scenario);
}

bool scenario_is_initiator(const struct scenario *scenario, uint32_t vm)
{
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        for (uint32_t k = 0; k < scenario->luns[i]->vms.count; k++) {
            if (scenario->luns[i]->vms.items[k].index == vm) {
                return true;
            }
        }
    }
    return false;
}
