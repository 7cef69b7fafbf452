/* checks/oracles/hosts/oracle_services.c - the services of guests do not crash, and come back. */
#include "checks/judge/judge_services.h"
#include "checks/oracles/oracle.h"
#include "language/scenario_images.h"
#include "language/scenario_timeline.h"
#include "language/scenario_vms.h"
#include "records/run_records.h"

#include <string.h>

/* The state of one guest. Sets of services have a bit for each. */
struct guest {
    uint32_t disk_disrupted; /* The services that disk faults affect. */
    uint32_t exec_count;     /* The number of `exec` commands running in the guest now. */
    /* The services that have overlapped with an `exec` since their last start. */
    uint32_t overlapped_exec;
};

static struct guest *guest_of(const struct oracle_run *oracle, uint32_t vm)
{
    return vm != SIM_NONE ? (struct guest *)oracle->state + vm : NULL;
}

/* Counts the record's `exec`, if it is one, as running in its guests or as ended. */
static void count_exec(const struct oracle_run *oracle, const struct record *record, bool starts)
{
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    const struct scenario_exec *exec =
        item != SIM_NONE ? scenario_exec_of(&oracle->scenario->timeline[item]) : NULL;
    if (exec == NULL || scenario_exec_only_syncs(exec)) {
        return;
    }
    for (uint32_t i = 0; i < exec->vms.count; i++) {
        struct guest *guest = guest_of(oracle, exec->vms.items[i].index);
        if (starts) {
            guest->exec_count++;
            guest->overlapped_exec = UINT32_MAX;
        } else if (guest->exec_count > 0) {
            guest->exec_count--;
        }
    }
}

static void take_action_start(void *context, const struct record *record)
{
    count_exec(context, record, true);
}

static void take_action_end(void *context, const struct record *record)
{
    count_exec(context, record, false);
}

static void take_disk_trouble(void *context, const struct record *record)
{
    const struct guest_disk_trouble_fields *fields = record_fields(record);
    struct guest *guest = guest_of(context, oracle_index(context, record->origin, SCENARIO_VM));
    if (guest != NULL) {
        guest->disk_disrupted = (uint32_t)fields->services;
    }
}

/* Returns whether a disk fault or an `exec` may have caused the signal that ended a service. */
static bool is_signal_explained(const struct guest *guest, uint32_t service_bit, const char *signal)
{
    static const char sent_by_commands[] = "SIGHUP SIGINT SIGQUIT SIGKILL SIGTERM";
    if ((guest->disk_disrupted & service_bit) != 0) {
        return true;
    }
    return (guest->overlapped_exec & service_bit) != 0 && strstr(sent_by_commands, signal) != NULL;
}

/* Fails the oracle if a service dies of an unexplained signal, unless the scenario allows it to
 * crash. */
static void take_service(void *context, const struct record *record)
{
    const struct guest_service_fields *fields = record_fields(record);
    struct oracle_run *oracle = context;
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM), bit = 1U << fields->service;
    struct guest *guest = guest_of(oracle, vm);
    const char *signal = fields->state == AGENT_ENDED ? guest_signal_name(fields->status) : NULL;
    if (guest == NULL || oracle->scenario->vms[vm].guest.programs[fields->service].may_crash) {
        return;
    }
    if (fields->state == AGENT_STARTED && guest->exec_count == 0) {
        guest->overlapped_exec &= ~bit;
    }
    if (signal != NULL && !is_signal_explained(guest, bit, signal)) {
        oracle_check(oracle, record->time, false,
                     "the service %s of %s died of %s, which no fault sent", record->text,
                     oracle_vm_name(oracle, vm), signal);
    }
}

static void take_checkup(void *context, const struct record *record)
{
    const struct guest_checkup_fields *fields = record_fields(record);
    if (fields->outcome != GUEST_CHECKUP_NOT_JUDGED) {
        oracle_check(context, record->time, fields->outcome != GUEST_CHECKUP_FAILED, "%s",
                     record->text);
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_action_end),
    READS(guest_record_kinds[GUEST_DISK_TROUBLE], take_disk_trouble),
    READS(guest_record_kinds[GUEST_SERVICE], take_service),
    READS(guest_record_kinds[GUEST_CHECKUP], take_checkup),
    {0},
};

static void *open_state(struct oracle_run *oracle)
{
    return arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof(struct guest));
}

const struct oracle_row services_oracle = {
    .name = "services",
    .meaning = "no service of a guest dies of a signal by itself, and servers work again when the "
               "faults have healed",
    .readings = readings,
    .open = open_state,
};
