/* servers/services/oracle_services.c - the services of guests do not crash or fail, and come back. */
#include "checks/oracles/oracle.h"
#include "checks/oracles/violations.h"
#include "language/rules/fault_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "records/run_records.h"
#include "servers/services/crash_signs.h"
#include "servers/services/judge_services.h"
#include "servers/workloads/judge_workloads.h"

#include <inttypes.h>
#include <string.h>

/* The state of one guest. Sets of services have a bit for each. */
struct guest {
    uint32_t disk_disrupted; /* The services that disk faults affect. */
    uint32_t exec_count;     /* The number of `exec` commands running in the guest now. */
    /* The services that have overlapped with an `exec` since their last start. */
    uint32_t overlapped_exec;
    uint32_t is_ready, was_ready; /* The services that are ready or finished, and that ever were. */
    uint32_t
        is_corrupt; /* The services that have reported corrupt memory since their last start. */
    uint32_t started_hindered; /* The services for which is_hindered held at their last start. */
    /* The services that have broken the oracle, and whose `ready` has not succeeded since. */
    uint32_t is_broken;
    /* When each service last reported a SIGSEGV that it had caught, or 0. */
    sim_time segfault_at[AGENT_SERVICES_MAX];
};

struct state {
    struct guest *guests;
    uint32_t fault_count; /* The number of faults that last, and are under way. */
    bool has_work; /* An operation has succeeded, or a test template has begun its schedule. */
    char crash_site[RECORD_TEXT_MAX + 1]; /* That of the end which is recorded next, or empty. */
};

static struct state *state_of(const struct oracle_run *oracle)
{
    return oracle->state;
}

static struct guest *guest_of(const struct oracle_run *oracle, uint32_t vm)
{
    return vm != SIM_NONE ? state_of(oracle)->guests + vm : NULL;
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

static bool is_lasting_fault(const struct oracle_run *oracle, const struct record *record)
{
    const struct scenario_item *item = oracle_item(oracle, record);
    return item != NULL && item->kind == SCENARIO_FAULT && !fault_is_instant(&item->action.fault);
}

static void take_action_start(void *context, const struct record *record)
{
    state_of(context)->fault_count += is_lasting_fault(context, record);
    count_exec(context, record, true);
}

static void take_action_end(void *context, const struct record *record)
{
    struct state *state = state_of(context);
    state->fault_count -= state->fault_count > 0 && is_lasting_fault(context, record);
    count_exec(context, record, false);
}

static void take_boots(void *context, const struct record *record)
{
    struct guest *guest = guest_of(context, oracle_index(context, record->origin, SCENARIO_VM));
    if (guest != NULL) {
        guest->is_ready = 0;
    }
}

static void take_operation(void *context, const struct record *record)
{
    const struct guest_operation_fields *fields = record_fields(record);
    state_of(context)->has_work |= fields->type == OPERATION_OK;
}

static void take_test(void *context, const struct record *record)
{
    const struct guest_test_fields *fields = record_fields(record);
    state_of(context)->has_work |= fields->event == GUEST_SCHEDULE_BEGINS;
}

static void take_disk_trouble(void *context, const struct record *record)
{
    const struct guest_disk_trouble_fields *fields = record_fields(record);
    struct guest *guest = guest_of(context, oracle_index(context, record->origin, SCENARIO_VM));
    if (guest != NULL) {
        guest->disk_disrupted = (uint32_t)fields->services;
    }
}

static void take_output(void *context, const struct record *record)
{
    const struct guest_output_fields *fields = record_fields(record);
    struct guest *guest = guest_of(context, oracle_index(context, record->origin, SCENARIO_VM));
    if (guest == NULL || fields->service < 0) {
        return;
    }
    if (crash_line_tells_of_corruption(record->text)) {
        guest->is_corrupt |= 1U << fields->service;
    } else if (crash_line_tells_of_segfault(record->text)) {
        guest->segfault_at[fields->service] = record->time;
    }
}

/* Returns the signal that has ended a service, even if the service has caught it first; or NULL. */
static const char *signal_of_end(const struct guest *guest, const struct record *record)
{
    const struct guest_service_fields *fields = record_fields(record);
    const sim_time reported_at = guest->segfault_at[fields->service];
    if (fields->status != 0 && reported_at > 0 &&
        record->time - reported_at <= CRASH_LAST_WORDS_NS) {
        return "SIGSEGV";
    }
    return guest_signal_name(fields->status);
}

/* Returns whether an `exec` may have sent the signal that ended a service, or the service may have
 * meant to end by it after a disk fault. servers/services/crash_caveats.h tells of the second case. */
static bool is_signal_explained(const struct guest *guest, uint32_t service_bit, const char *signal)
{
    if ((guest->overlapped_exec & service_bit) != 0 && crash_signal_is_request(signal)) {
        return true;
    }
    return (guest->disk_disrupted & service_bit) != 0 && (guest->is_corrupt & service_bit) == 0 &&
           !crash_signal_is_defect(signal);
}

/* Returns whether a fault is under way, or a service for which this one waits is not ready. */
static bool is_hindered(const struct oracle_run *oracle, const struct scenario_program *program)
{
    bool is = state_of(oracle)->fault_count > 0;
    for (uint32_t i = 0; i < program->dependency_count; i++) {
        const struct scenario_dependency *each = &program->dependencies[i];
        is |= (scenario_dependency_services(oracle->scenario, each) &
               ~guest_of(oracle, each->vm)->is_ready) != 0;
    }
    return is;
}

/* Returns whether the scenario has a workload, and none is under way yet. */
static bool awaits_work(const struct oracle_run *oracle)
{
    bool has_workload = false;
    for (uint32_t i = 0; i < oracle->scenario->item_count; i++) {
        has_workload |= scenario_workload_of(&oracle->scenario->timeline[i]) != NULL;
    }
    return has_workload && !state_of(oracle)->has_work;
}

/* Returns whether another service waits for this one to finish. */
static bool is_job(const struct scenario *scenario, uint32_t vm, uint32_t service_bit)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_guest *guest = &scenario->vms[i].guest;
        for (uint32_t k = 0; k < guest->program_count; k++) {
            const struct scenario_program *other = &guest->programs[k];
            for (uint32_t n = 0; n < other->dependency_count; n++) {
                const struct scenario_dependency *each = &other->dependencies[n];
                if (each->vm == vm && each->until == SCENARIO_HAS_FINISHED &&
                    (scenario_dependency_services(scenario, each) & service_bit) != 0) {
                    return true;
                }
            }
        }
    }
    return false;
}

/* Returns whether the service may now exit with a status other than 0. */
static bool may_fail(const struct oracle_run *oracle, uint32_t vm, uint32_t service)
{
    const struct scenario_program *program = &oracle->scenario->vms[vm].guest.programs[service];
    const struct guest *guest = guest_of(oracle, vm);
    const uint32_t bit = 1U << service;
    const bool is_starting = (guest->is_ready & bit) == 0;
    /* Without `ready`, a service that counts as ready may well be starting still. */
    const bool is_unchecked = program->ready == NULL;
    if (program->may_fail == SCENARIO_MAY_FAIL_ALWAYS || (guest->disk_disrupted & bit) != 0) {
        return true;
    }
    if ((guest->started_hindered & bit) != 0 &&
        (is_starting || (is_unchecked && is_hindered(oracle, program)))) {
        return true;
    }
    if (program->may_fail == SCENARIO_MAY_FAIL_AT_START) {
        return is_starting || (is_unchecked && awaits_work(oracle));
    }
    return (guest->was_ready & bit) == 0 && !is_job(oracle->scenario, vm, bit);
}

static void take_crash_site(void *context, const struct record *record)
{
    const struct guest_crash_site_fields *fields = record_fields(record);
    struct state *state = state_of(context);
    snprintf(state->crash_site, sizeof state->crash_site, "%" PRId64 " %s", fields->offset,
             record->text);
}

/* Returns the services of a guest that a violation names. */
static uint32_t services_named(const struct scenario_vm *vm, const char *what)
{
    uint32_t named = 0;
    for (uint32_t i = 0; i < vm->guest.program_count; i++) {
        struct report_text words = {0};
        report_add(&words, "the service %s of %s ", vm->guest.programs[i].name, vm->name);
        named |= strstr(what, words.bytes) != NULL ? 1U << i : 0;
    }
    return named;
}

/* Returns whether a violation plainly follows from an earlier one, because it names a broken service. */
static bool names_broken_service(const struct oracle_run *oracle, const char *what)
{
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        if ((services_named(&oracle->scenario->vms[vm], what) & guest_of(oracle, vm)->is_broken) !=
            0) {
            return true;
        }
    }
    return false;
}

/* Checks something other than a crash. After an earlier violation, it keeps a sequel at most. */
static void check(struct oracle_run *oracle, const struct record *record, bool holds,
                  const char *what)
{
    if (holds || names_broken_service(oracle, what)) {
        oracle_check(oracle, record->time, holds, "%s", what);
    } else {
        oracle_violate_as_sequel(oracle, record->time, what);
    }
}

/* Reports that the record's service or unit has died. The first crash at each site is kept, so that a
 * crash which a baseline lists hides no other. */
static void report_crash(struct oracle_run *oracle, const struct record *record, uint32_t vm,
                         const char *kind, const char *signal)
{
    struct report_text claim = {0}, what = {0};
    report_add(&claim, "%s %s %s", record->text, signal, state_of(oracle)->crash_site);
    report_add(&what, "the %s %s of %s died of %s, which no fault sent", kind, record->text,
               oracle_vm_name(oracle, vm), signal);
    oracle_violate(oracle, record->time, claim.bytes, what.bytes);
}

/* Fails the oracle if a service has died of an unexplained signal or has failed, unless the scenario
 * allows that. */
static void judge_end(struct oracle_run *oracle, const struct record *record, uint32_t vm)
{
    const struct guest_service_fields *fields = record_fields(record);
    const uint32_t service = (uint32_t)fields->service;
    const char *signal = signal_of_end(guest_of(oracle, vm), record);
    if (signal != NULL && !oracle->scenario->vms[vm].guest.programs[service].may_crash &&
        !is_signal_explained(guest_of(oracle, vm), 1U << service, signal)) {
        report_crash(oracle, record, vm, "service", signal);
        guest_of(oracle, vm)->is_broken |= 1U << service;
    } else if (guest_signal_name(fields->status) == NULL && fields->status != 0 &&
               !may_fail(oracle, vm, service)) {
        struct report_text what = {0};
        report_add(&what,
                   "the service %s of %s exited with status %" PRId64
                   ", which its `may-fail` does not allow",
                   record->text, oracle_vm_name(oracle, vm), fields->status);
        check(oracle, record, false, what.bytes);
        guest_of(oracle, vm)->is_broken |= 1U << service;
    }
}

static void take_service(void *context, const struct record *record)
{
    const struct guest_service_fields *fields = record_fields(record);
    struct oracle_run *oracle = context;
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM), bit = 1U << fields->service;
    struct guest *guest = guest_of(oracle, vm);
    if (guest == NULL) {
        return;
    }
    if (fields->state == AGENT_STARTED) {
        const bool is =
            is_hindered(oracle, &oracle->scenario->vms[vm].guest.programs[fields->service]);
        guest->started_hindered = (guest->started_hindered & ~bit) | (is ? bit : 0);
        guest->is_corrupt &= ~bit;
        guest->segfault_at[fields->service] = 0;
        guest->overlapped_exec &= guest->exec_count == 0 ? ~bit : UINT32_MAX;
    } else if (fields->state == AGENT_ENDED) {
        judge_end(oracle, record, vm);
        state_of(oracle)->crash_site[0] = '\0';
    }
    const bool is_ready = fields->state == AGENT_READY || fields->state == AGENT_DONE;
    guest->is_ready = (guest->is_ready & ~bit) | (is_ready ? bit : 0);
    guest->was_ready |= guest->is_ready;
    if (is_ready && oracle->scenario->vms[vm].guest.programs[fields->service].ready != NULL) {
        guest->is_broken &= ~bit;
    }
}

static void take_checkup(void *context, const struct record *record)
{
    const struct guest_checkup_fields *fields = record_fields(record);
    if (fields->outcome != GUEST_CHECKUP_NOT_JUDGED) {
        check(context, record, fields->outcome != GUEST_CHECKUP_FAILED, record->text);
    }
}

static void take_health(void *context, const struct record *record)
{
    const struct guest_health_fields *fields = record_fields(record);
    const struct guest *guest =
        guest_of(context, oracle_index(context, record->origin, SCENARIO_VM));
    /* A guest cannot be healthy while a broken service is down, and that is reported already. */
    const bool is_explained = guest != NULL && (guest->is_broken & ~guest->is_ready) != 0;
    if (fields->event == GUEST_HEALTH_FAILED && is_explained) {
        oracle_check(context, record->time, false, "%s", record->text);
    } else if (fields->event == GUEST_HEALTH_HELD || fields->event == GUEST_HEALTH_FAILED) {
        check(context, record, fields->event == GUEST_HEALTH_HELD, record->text);
    }
}

static void take_unit_fails(void *context, const struct record *record)
{
    const struct guest_unit_fails_fields *fields = record_fields(record);
    struct oracle_run *oracle = context;
    const uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    if (vm != SIM_NONE && fields->is_crash && !oracle->scenario->vms[vm].guest.units_may_crash) {
        report_crash(oracle, record, vm, "unit", guest_signal_name(fields->status));
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_action_end),
    READS(guest_record_kinds[GUEST_BOOTS], take_boots),
    READS(guest_record_kinds[GUEST_OPERATION], take_operation),
    READS(guest_record_kinds[GUEST_TEST], take_test),
    READS(guest_record_kinds[GUEST_DISK_TROUBLE], take_disk_trouble),
    READS(guest_record_kinds[GUEST_OUTPUT], take_output),
    READS(guest_record_kinds[GUEST_CRASH_SITE], take_crash_site),
    READS(guest_record_kinds[GUEST_SERVICE], take_service),
    READS(guest_record_kinds[GUEST_CHECKUP], take_checkup),
    READS(guest_record_kinds[GUEST_HEALTH], take_health),
    READS(guest_record_kinds[GUEST_UNIT_FAILS], take_unit_fails),
    {0},
};

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->guests = arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof *state->guests);
    return state;
}

const struct oracle_row services_oracle = {
    .name = "services",
    .meaning = "no service of a guest dies of a signal by itself or exits against its `may-fail`, "
               "and servers work again when the faults have healed",
    .readings = readings,
    .open = open_state,
};
