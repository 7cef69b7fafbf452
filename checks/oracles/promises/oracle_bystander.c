/* checks/oracles/promises/oracle_bystander.c - a VM that no fault or order affects (impact.h)
 * keeps working.
 *
 * Such a VM keeps its memory, and none of its requests fails. Its disks respond, and it resumes
 * after a pause, within the timeout of settling.h. An affected VM becomes a bystander again some
 * time later, so this oracle also checks that it recovers. A PC may stop by itself, so only its
 * requests are judged. */
#include "base/report_text.h"
#include "checks/oracles/trackers/damage.h"
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare_waits.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "nic/net_records.h"
#include "records/action_end.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"
#include "vm/vm_records.h"

#include <inttypes.h>

/* A longer gap between completed requests may be a stall. */
#define COMPLETION_GAP_MAX_NS (15 * SIM_S)

/* A stall or a failed request. It is judged at the end of the run, when it is known whether
 * overload explains it (settling.h C3). */
struct violation {
    const char *text;
    sim_time from, at;
    const struct violation *earlier;
};

struct bystander {
    int64_t instance;                 /* The instance that ran last, or 0. */
    uint32_t node;                    /* Its node. */
    sim_time paused_at, resumed_at;   /* When the VM was last paused and last resumed. */
    sim_time completed_at, failed_at; /* When a request last succeeded and last failed. */
    bool must_resume;         /* The VM is paused, and is required to resume with its memory. */
    bool is_paused_by_order;  /* An administrator has paused the VM. */
    bool was_paused_by_order; /* The same before the latest power order. */
    bool ends_unaffected;
    bool missed_resume;  /* The last order to resume has not reached the VM. */
    sim_time resumes_by; /* The deadline for resuming; 0 until it is set at the end of the run. */
    sim_time due_ns;     /* This VM's contribution to oracle_verdict.due_ms. */
    /* The periods that count as judged, unless they turn out to be overloaded. */
    struct settling_span *judged;
    const struct violation *violations;
};

struct state {
    sim_time counted_at;
    struct bystander vms[];
};

static struct bystander *bystander_of(const struct oracle_run *oracle, uint32_t vm)
{
    return &((struct state *)oracle->state)->vms[vm];
}

/* Returns whether the VM is undamaged, and no disruption that may do this harm has affected it
 * from IMPACT_GRACE_NS before `since` until now. */
static bool is_unaffected_since(const struct oracle_run *oracle, uint32_t vm, sim_time since,
                                enum fault_harm harm)
{
    return impact_last_harmful(oracle, vm, harm) < since - IMPACT_GRACE_NS &&
           !damage_affects_vm(oracle, vm);
}

/* Returns whether a fault, an order or damage explains harm that the VM has suffered, and if so
 * notes the skip reason. */
static bool has_skip_reason(struct oracle_run *oracle, uint32_t vm, sim_time since,
                            enum fault_harm harm)
{
    enum skip_reason reason =
        damage_affects_vm(oracle, vm) ? SKIP_DAMAGED : impact_skip_reason(oracle, vm, since);
    return oracle_skip_if(oracle, reason, !is_unaffected_since(oracle, vm, since, harm));
}

/* Stores a stall or failure for the final judgement, unless it closely follows the previous
 * stored entry. */
static void defer_violation(const struct oracle_run *oracle, struct bystander *bystander,
                            struct violation violation)
{
    violation.earlier = bystander->violations;
    if (violation.earlier == NULL || violation.at > violation.earlier->at + COMPLETION_GAP_MAX_NS) {
        struct violation *copy = arena_alloc(oracle->arena, sizeof *copy);
        *copy = violation;
        bystander->violations = copy;
    }
}

/* Returns how much of the time from `from` to `now` is more than IMPACT_GRACE_NS after the fault
 * or order at `last`. */
static sim_time time_after_grace(sim_time last, sim_time from, sim_time now)
{
    return last >= now - IMPACT_GRACE_NS ? 0 : now - max_i64(from, last + IMPACT_GRACE_NS);
}

/* Accumulates the time for which each VM was due to be judged, and was judged. It runs before
 * records that change which VMs are affected, but at most once a second. */
static void count_time(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    sim_time from = state->counted_at, now = record->time;
    for (uint32_t vm = 0; now - from >= SIM_S && vm < oracle->scenario->vm_count; vm++) {
        struct bystander *bystander = bystander_of(oracle, vm);
        sim_time targeted_at =
            bystander->instance != 0 ? impact_last_targeted(oracle, vm) : SIM_NEVER;
        sim_time affected_at = damage_affects_vm(oracle, vm)
                                   ? SIM_NEVER
                                   : impact_last_harmful(oracle, vm, HARM_TO_REQUESTS);
        bystander->due_ns += time_after_grace(targeted_at, from, now);
        sim_time since = now - time_after_grace(max_i64(targeted_at, affected_at), from, now);
        if (since < now) {
            (void)settling_add_span(oracle->arena, &bystander->judged, since, now);
        }
        state->counted_at = now;
    }
}

/* Returns the clause of a failure message that says why no skip reason applies. */
static const char *no_skip_reason_text(const struct oracle_run *oracle, uint32_t vm, sim_time since)
{
    return impact_last_affected(oracle, vm) < since - IMPACT_GRACE_NS
               ? "nothing had touched it"
               : "it had only troubles that it has to bear";
}

/* Returns the record's instance if it is the instance of a model guest that ran last, and the
 * run is not over. Otherwise returns NULL. */
static const struct instance *current_instance(const struct oracle_run *oracle,
                                               const struct record *record)
{
    const struct instance *instance = instance_of(oracle, record);
    if (instance == NULL || settling_of(oracle)->is_over) {
        return NULL;
    }
    bool ran_last = bystander_of(oracle, instance->vm)->instance == instance->number;
    bool is_pc = oracle->scenario->vms[instance->vm].guest.machine == SCENARIO_PC;
    return ran_last && !is_pc ? instance : NULL;
}

/* Checks that a VM that was required to resume has kept its memory, unless it is a container that has moved. */
static void take_runs(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    if (instance == NULL) {
        return;
    }
    struct bystander *bystander = bystander_of(oracle, instance->vm);
    bool has_memory = instance->ran || instance->is_loaded;
    const bool restarts_to_move =
        oracle->scenario->vms[instance->vm].migration == SCENARIO_MIGRATES_BY_RESTART &&
        instance->node != bystander->node;
    if (bystander->must_resume && !restarts_to_move &&
        (has_memory
             ? is_unaffected_since(oracle, instance->vm, bystander->paused_at, HARM_TO_MEMORY)
             : !has_skip_reason(oracle, instance->vm, bystander->paused_at, HARM_TO_MEMORY))) {
        oracle_check(oracle, record->time, has_memory,
                     "%s lost its memory and booted on %s, although %s",
                     oracle_vm_name(oracle, instance->vm), oracle_node_name(oracle, instance->node),
                     no_skip_reason_text(oracle, instance->vm, bystander->paused_at));
    }
    if (!has_memory && bystander->missed_resume) {
        bystander->is_paused_by_order = false; /* The pause has ended with the memory. */
    }
    bystander->instance = instance->number;
    bystander->node = instance->node;
    bystander->resumed_at = record->time;
    if (!instance->ran) {
        bystander->paused_at = record->time;
    }
    bystander->must_resume = false;
}

static void take_paused(void *context, const struct record *record)
{
    const struct instance *instance = current_instance(context, record);
    if (instance != NULL) {
        struct bystander *bystander = bystander_of(context, instance->vm);
        bystander->paused_at = record->time;
        bystander->must_resume = !bystander->is_paused_by_order;
    }
}

/* Checks that a running VM is not stopped without a skip reason. */
static void take_gone(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct instance *instance = current_instance(oracle, record);
    if (instance != NULL && instance->running &&
        !has_skip_reason(oracle, instance->vm, record->time, HARM_TO_MEMORY)) {
        oracle_check(oracle, record->time, false, "%s was stopped on %s, although %s",
                     oracle_vm_name(oracle, instance->vm), oracle_node_name(oracle, instance->node),
                     no_skip_reason_text(oracle, instance->vm, record->time));
    }
}

/* Lets an administrator's pause go on if the order to resume has not succeeded. That happens during
 * a hand-over, in which the VM may even seem to be off. */
static void take_action_end(void *context, const struct record *record)
{
    const struct scenario_item *item = oracle_item(context, record);
    if (item != NULL && item->kind == SCENARIO_POWER &&
        item->action.power.verb == SCENARIO_RESUME && !action_end_is_success(record) &&
        item_named_vm(item) != SIM_NONE) {
        struct bystander *bystander = bystander_of(context, item_named_vm(item));
        bystander->missed_resume = true;
        bystander->is_paused_by_order |= bystander->was_paused_by_order;
        bystander->must_resume &= !bystander->is_paused_by_order;
    }
}

/* Tracks whether an order has paused a VM. Such a VM is not required to resume. */
static void take_action(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item != NULL && item->kind == SCENARIO_POWER && item_named_vm(item) != SIM_NONE) {
        struct bystander *bystander = bystander_of(oracle, item_named_vm(item));
        enum scenario_power_verb verb = item->action.power.verb;
        bystander->missed_resume &= verb != SCENARIO_PAUSE;
        bystander->was_paused_by_order = bystander->is_paused_by_order;
        bystander->is_paused_by_order =
            verb == SCENARIO_PAUSE || (bystander->is_paused_by_order && verb != SCENARIO_RESUME);
        if (bystander->is_paused_by_order) {
            bystander->must_resume = false;
        }
    }
}

/* Checks a stall of a VM's disk requests. The record's durations are measured by a clock that
 * stops while the VM is paused. */
static void take_stall(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct io_stalled_fields *fields = record_fields(record);
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    char figure[REPORT_FIGURE_BYTES];
    if (vm == SIM_NONE ||
        (fields->failed == 0 && fields->lasted <= impact_stall_limit(oracle, vm))) {
        return;
    }

    struct bystander *bystander = bystander_of(oracle, vm);
    sim_time affected_at = impact_last_affected(oracle, vm);
    sim_time pause_ns = bystander->resumed_at - bystander->paused_at;
    bool is_paused = pause_ns < 0;
    sim_time ended = (is_paused ? bystander->paused_at : record->time) - fields->ended_ago;
    if (pause_ns > 0 && ended < bystander->resumed_at) {
        ended -= pause_ns;
    }
    sim_time began = ended - fields->lasted;
    if (pause_ns > 0 && began <= bystander->resumed_at && ended >= bystander->resumed_at) {
        began = max_i64(began - pause_ns, 0); /* The estimate must not precede the run. */
    }

    if (fields->failed > 0) {
        bystander->failed_at = began;
    }
    if (fields->failed > 0 && !has_skip_reason(oracle, vm, began, HARM_TO_REQUESTS)) {
        const char *text = arena_print(
            oracle->arena, "%" PRId64 " requests of %s to disk %" PRId64 " failed, although %s",
            fields->failed, oracle_vm_name(oracle, vm), fields->disk + 1,
            no_skip_reason_text(oracle, vm, began));
        defer_violation(oracle, bystander, (struct violation){text, began, began, NULL});
    } else if (!damage_affects_vm(oracle, vm) && affected_at < ended) {
        /* The clock keeps running during a pause if the host has a request in progress. */
        sim_time latest_end = is_paused ? record->time - fields->ended_ago : ended;
        sim_time since = max_i64(latest_end - fields->lasted, affected_at);
        sim_time limit = impact_stall_limit(oracle, vm);
        if (!oracle_passes(oracle, ended - since <= limit)) {
            const char *text = arena_print(
                oracle->arena,
                "no request of %s to disk %" PRId64 " succeeded for %s in which nothing touched it",
                oracle_vm_name(oracle, vm), fields->disk + 1, report_time(limit, figure));
            defer_violation(oracle, bystander,
                            (struct violation){text, since, since + limit, NULL});
        }
    }
}

/* Returns the deadline by which a paused VM must run again. Returns SIM_NEVER if the VM need not
 * resume, is still affected by a fault or order, or may have been lost to one. */
static sim_time resume_deadline(const struct oracle_run *oracle, uint32_t vm)
{
    const struct bystander *bystander = bystander_of(oracle, vm);
    sim_time since = max_i64(impact_last_affected(oracle, vm), impact_last_order(oracle, vm));
    bool may_be_lost = instances_find(oracle, vm, bystander->instance) == NULL &&
                       !is_unaffected_since(oracle, vm, bystander->paused_at, HARM_TO_MEMORY);
    if (!bystander->must_resume || since == SIM_NEVER || may_be_lost ||
        damage_affects_vm(oracle, vm)) {
        return SIM_NEVER;
    }
    return max_i64(since, bystander->paused_at) + impact_stall_limit(oracle, vm) +
           spare_time_to_copy(oracle->scenario, vm, INT64_MAX);
}

static void take_completion(void *context, const struct record *record)
{
    uint32_t vm = oracle_index(context, record->origin, SCENARIO_VM);
    if (vm != SIM_NONE) {
        bystander_of(context, vm)->completed_at = record->time;
    }
}

/* Returns whether the run must continue for this oracle. A stall is recorded only when it ends,
 * so the oracle waits until a guest's requests complete again or are overdue. If requests still
 * fail after a disturbance, it waits until the disturbance no longer explains the failures. */
static bool waits(const struct oracle_run *oracle, sim_time now)
{
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        const struct scenario_guest *guest = &oracle->scenario->vms[vm].guest;
        const struct bystander *bystander = bystander_of(oracle, vm);
        sim_time since = max_i64(impact_last_affected(oracle, vm), bystander->resumed_at);
        bool may_stall = guest->io_count + guest->ledger_count > 0 && since != SIM_NEVER &&
                         (bystander->completed_at <= since ||
                          bystander->completed_at < now - COMPLETION_GAP_MAX_NS) &&
                         instances_any_running(oracle, vm);
        sim_time silent_since = max_i64(since, bystander->completed_at);
        bool keeps_failing =
            bystander->failed_at > since && now - since <= IMPACT_GRACE_NS + COMPLETION_GAP_MAX_NS;
        if (settling_is_pending(resume_deadline(oracle, vm), now) || keeps_failing ||
            (may_stall &&
             now - silent_since <= impact_stall_limit(oracle, vm) + COMPLETION_GAP_MAX_NS)) {
            return true;
        }
    }
    return false;
}

/* Notes each VM's state at the end of the run, before the world is taken down. */
static void take_totals(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    count_time(oracle, record);
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count && !settling_of(oracle)->is_over; vm++) {
        const struct instance *last =
            instances_find(oracle, vm, bystander_of(oracle, vm)->instance);
        enum skip_reason reason = impact_skip_reason(oracle, vm, record->time);
        (void)oracle_skip_if(oracle, reason,
                             bystander_of(oracle, vm)->must_resume && reason != SKIP_AFFECTED);
        bystander_of(oracle, vm)->resumes_by = resume_deadline(oracle, vm);
        bystander_of(oracle, vm)->ends_unaffected =
            last != NULL && last->running && !damage_affects_vm(oracle, vm) &&
            impact_last_affected(oracle, vm) < record->time - IMPACT_GRACE_NS;
    }
}

/* Adds up the judged time, and reports the earliest violation that overload does not explain. */
static void finish(struct oracle_run *oracle, sim_time now)
{
    struct violation first = {.at = SIM_NEVER};
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count && !oracle->is_blind; vm++) {
        const struct bystander *bystander = bystander_of(oracle, vm);
        sim_time overloaded_ns = settling_time_under_load(oracle, vm, LOAD_DELAYS_REQUESTS, 0, now);
        (void)oracle_passes(oracle, bystander->ends_unaffected && overloaded_ns < now);
        oracle->verdict.due_ms += (uint64_t)(bystander->due_ns / SIM_MS);
        for (const struct settling_span *each = bystander->judged; each != NULL;
             each = each->earlier) {
            overloaded_ns =
                settling_time_under_load(oracle, vm, LOAD_DELAYS_REQUESTS, each->from, each->until);
            oracle->verdict.judged_ms +=
                (uint64_t)((each->until - each->from - overloaded_ns) / SIM_MS);
        }

        for (const struct violation *each = bystander->violations; each != NULL;
             each = each->earlier) {
            overloaded_ns = settling_time_under_load(oracle, vm, LOAD_DELAYS_REQUESTS, each->from,
                                                     each->at + 1);
            if (!oracle_skip_if(oracle, SKIP_OVERLOAD, overloaded_ns > 0) && each->at < first.at) {
                first = *each;
            }
        }

        if (bystander->resumes_by > 0 && bystander->resumes_by < now &&
            bystander->resumes_by < first.at &&
            !settling_load_explains_delay(oracle, vm, bystander->paused_at, bystander->resumes_by,
                                          now)) {
            first.at = bystander->resumes_by;
            first.text = arena_print(oracle->arena, "%s stays paused, although nothing touches it",
                                     oracle_vm_name(oracle, vm));
        }
    }

    if (first.text != NULL) {
        oracle_check(oracle, first.at, false, "%s", first.text);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    return arena_alloc(oracle->arena, sizeof(struct state) +
                                          (oracle->scenario->vm_count * sizeof(struct bystander)));
}

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(vm_record_kinds[VM_PAUSED], take_paused),
    READS(vm_record_kinds[VM_GONE], take_gone),
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_action_end),
    READS(io_record_kinds[IO_DONE], take_completion),
    READS(io_record_kinds[LEDGER_DURABLE], take_completion),
    READS(io_record_kinds[IO_STALLED], take_stall),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_totals),
    READS(run_record_kinds[RUN_ACTION_STARTS], count_time),
    READS(run_record_kinds[RUN_ACTION_ENDS], count_time),
    READS(run_record_kinds[RUN_MACHINE], count_time),
    READS(run_record_kinds[RUN_FAULT_STARTS], count_time),
    READS(net_record_kinds[NET_FRAME_LOST], count_time),
    {0},
};

const struct oracle_row bystander_oracle = {
    .name = "bystander",
    .meaning =
        "a VM that no fault and no order touches keeps running, and none of its requests fails",
    .readings = readings,
    .open = open_state,
    .finish = finish,
    .waits = waits,
};
