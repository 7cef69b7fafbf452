#include "testbed/language/scenario_images.h"

#include "testbed/language/action.h"
#include "testbed/language/scenario_vms.h"

#include <string.h>

const struct scenario_workload *scenario_workload_of(const struct scenario_item *item)
{
    return strcmp(action_of(item)->word, "workload") == 0 ? action_arguments(item) : NULL;
}

const struct scenario_exec *scenario_exec_of(const struct scenario_item *item)
{
    return strcmp(action_of(item)->word, "exec") == 0 ? action_arguments(item) : NULL;
}

bool scenario_has_channels(const struct scenario *scenario)
{
    bool has = false;
    for (uint32_t i = 0; i < scenario->vm_count && !has; i++) {
        has = scenario->vms[i].guest.board != SCENARIO_LEGACY_BOARD;
    }
    return has;
}

bool scenario_boots_images(const struct scenario *scenario)
{
    bool has = false;
    for (uint32_t i = 0; i < scenario->vm_count && !has; i++) {
        has = scenario->vms[i].guest.image != NULL;
    }
    return has;
}

uint32_t scenario_program_find(const struct scenario_guest *guest, const char *name)
{
    for (uint32_t i = 0; i < guest->program_count; i++) {
        if (strcmp(guest->programs[i].name, name) == 0) {
            return i;
        }
    }
    return SIM_NONE;
}
