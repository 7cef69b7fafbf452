/* checks/service/services.c - when the services of guests were not ready. */
#include "checks/judge/servers/judge_services.h"
#include "checks/service/service_private.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* A guest with an image has booted after this time. */
#define BOOT_NS (5 * SIM_S)

/* Returns the first service that has been ready and is not ready now. */
struct lack_state services_state(const struct judge *judge, uint32_t vm)
{
    const struct scenario_guest *guest = &judge_scenario(judge)->vms[vm].guest;
    for (uint32_t i = 0; i < guest->program_count; i++) {
        const struct judge_service *service = &judge_inside(judge, vm)->services[i];
        if (service->was_ready && service->state != AGENT_READY) {
            return (struct lack_state){BY_UNREADY_SERVICE, guest->programs[i].name};
        }
    }
    return (struct lack_state){.reason = BY_NOTHING};
}

/* Returns whether a service is down. One that has been ready, and is only starting again, is not. */
static bool is_down(const struct judge *judge, uint32_t vm, uint32_t number)
{
    const struct judge_inside *inside = judge_inside(judge, vm);
    const struct judge_service *service = &inside->services[number];
    if (service->has_finished || judge_service_is_up(judge, vm, number)) {
        return false;
    }
    if (service->ends > 0) {
        return true;
    }

    const bool is_starting = service->state == AGENT_STATES || service->state == AGENT_SETS_UP ||
                             (service->state == AGENT_STARTED && service->probe_status == 0);
    return inside->is_booted && !(is_starting && service->was_ready);
}

static void add_vm(struct lack_record *record, const struct judge *judge, uint32_t vm)
{
    const struct scenario_guest *guest = &judge_scenario(judge)->vms[vm].guest;
    const struct judge_inside *inside = judge_inside(judge, vm);
    const struct lack_subject subject = lack_subject_vm(vm);
    if (inside->digest[0] != '\0' && !inside->is_booted &&
        judge_now(judge) - inside->boots_at >= BOOT_NS) {
        lack_record_add(record, lack_interval_of(judge, subject, BY_UNFINISHED_BOOT,
                                                 inside->boots_at, SIM_NEVER));
        return;
    }

    for (uint32_t i = 0; i < guest->program_count; i++) {
        if (is_down(judge, vm, i)) {
            const sim_time since = max_i64(inside->services[i].ready_until, inside->boots_at);
            struct lack_interval down =
                lack_interval_of(judge, subject, BY_UNREADY_SERVICE, since, SIM_NEVER);
            down.part = guest->programs[i].name;
            lack_record_add(record, down);
        }
    }
}

void services_add(struct lack_record *record, const struct judge *judge)
{
    for (uint32_t vm = 0; vm < judge_scenario(judge)->vm_count; vm++) {
        add_vm(record, judge, vm);
    }
}
