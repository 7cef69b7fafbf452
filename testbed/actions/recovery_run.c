/* testbed/actions/recovery_run.c - fires the steps of a recovery plan, and records what becomes of each
 * VM. */
#include "testbed/actions/recovery_run.h"

#include "base/report_text.h"
#include "checks/checkup/situation.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_health.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_recovery.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/recovery_plan.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"
#include "vm/vm_records.h"

/* An administrator who cannot turn a VM off goes on after this time, and tries its failover. */
#define TURN_OFF_NS SIM_MINUTE
/* How often the plan looks whether HA has given a VM up (P3). */
#define HA_LOOK_NS (10 * SIM_S)

struct planned_vm {
    uint32_t vm, group;
    uint32_t steps; /* The timeline index of its first step. */
    enum recovery_outcome outcome;
    bool is_harmed, has_job;
    sim_time down_since, began;
};

struct progress {
    struct timeline_item *item;
    const struct scenario *scenario;
    const struct judge *judge;
    const struct recovery_plan *plan;
    struct planned_vm *subjects; /* In the order of the groups. */
    uint32_t count;
    uint32_t stopped_from; /* The groups from this one on have been told to stop. */
    uint32_t started;      /* So many groups have been told to start. */
    sim_time turn_began;   /* When the last of these two numbers changed. */
    sim_time turn_ended;   /* When the last started group was over, or SIM_NEVER. */
    sim_time wake_at;
    const struct planned_vm *first_failure;
    uint32_t cause; /* That of the first failure. */
};

static sim_time now_of(const struct progress *p)
{
    return sim_now(p->item->timeline->world->sim);
}

/* Returns whether `at` has come. If not, the plan looks again then. */
static bool is_due(struct progress *p, sim_time at)
{
    if (at > now_of(p)) {
        p->wake_at = min_i64(p->wake_at, at);
    }
    return at <= now_of(p);
}

static struct timeline_item *step_of(const struct progress *p, const struct planned_vm *subject,
                                     enum recovery_step step)
{
    return &p->item->timeline->items[subject->steps + step];
}

static bool is_under_way(const struct timeline_item *step)
{
    return step->fired && !step->ended;
}

static void fire(const struct progress *p, struct timeline_item *step)
{
    step->trigger = p->item->cause;
    timeline_fire(step);
}

/* Records the subject's outcome. `node` and `back_at` say where and since when it runs again. */
static void say(const struct progress *p, const struct planned_vm *subject, uint32_t node,
                sim_time back_at, const char *why)
{
    struct world *world = p->item->timeline->world;
    const struct recovery_vm_fields fields = {
        .vm = subject->vm,
        .outcome = subject->outcome,
        .step = subject->steps + RECOVERY_STEP_FAIL_OVER + 1,
        .node = node != SIM_NONE ? (int64_t)node : -1,
        .down = subject->down_since != SIM_NEVER ? now_of(p) - subject->down_since : -1,
        .up = now_of(p) - back_at,
    };
    world_say(world, RUN_RECOVERY_VM, world->action_origins[p->item->number], p->item->cause,
              record_values(&fields), why);
}

/* ---- the survey (P1) ---- */

/* Returns whether the parts that were down at `at` cut the node off from a place. A mirror is left to
 * its own state, because `spare` only says when it surely works. */
static bool was_cut_off(struct situation *s, sim_time at, uint32_t node, struct scenario_part place)
{
    struct spare_loss *losses = arena_alloc(&s->arena, s->spare.count * sizeof *losses);
    struct spare then = {.scenario = s->scenario, .losses = losses, .had_recovered = true};
    for (uint32_t i = 0; i < s->spare.count; i++) {
        if (s->spare.losses[i].at <= at) {
            losses[then.count++] = s->spare.losses[i];
        }
    }
    const uint32_t cluster = s->scenario->nodes[node].cluster;
    const member_set members =
        cluster != SIM_NONE ? member_set_below(s->scenario->clusters[cluster].nodes.count) : 0;
    return !spare_can_access(&then, node, place, members);
}

/* Returns since when the VM on `node` has been without one of its disks, or SIM_NEVER. */
static sim_time disks_lost_at(struct situation *s, uint32_t vm, uint32_t node)
{
    const struct scenario_vm *there = scenario_vm_on(s->scenario, vm, node);
    sim_time since = SIM_NEVER;
    for (uint32_t i = 0; i < there->disk_count; i++) {
        const struct scenario_part place = there->disks[i].on;
        const struct scenario_place kind = scenario_place(s->scenario, place);
        if (scenario_place_is_mirror(kind)) {
            if (value_is_word(s->judge, place, "health", "offline")) {
                since = min_i64(since, s->now);
            }
        } else if (was_cut_off(s, s->now, node, place)) {
            for (uint32_t k = 0; k < s->spare.count; k++) {
                const sim_time at = s->spare.losses[k].at;
                if (at < since && was_cut_off(s, at, node, place)) {
                    since = at;
                }
            }
        }
    }
    return since;
}

/* Returns since when the VM has been down, or SIM_NEVER. */
static sim_time stopped_at(const struct judge *judge, uint32_t vm)
{
    const struct outage *outage = judge_lasting_outage(judge, vm);
    const struct judge_vm *facts = judge_vm(judge, vm);
    if (outage != NULL) {
        return outage->began;
    }
    if (facts->state == JUDGE_VM_RUNNING) {
        return SIM_NEVER;
    }
    const bool exists = facts->state == JUDGE_VM_PAUSED || facts->state == JUDGE_VM_FROZEN;
    return exists ? facts->still_since : min_i64(facts->gone_at, judge_now(judge));
}

/* Returns the start of the outage after which HA has started a job's VM from its copy, if the host that
 * it left is still down. Otherwise it returns SIM_NEVER. */
static sim_time rescued_by_ha_from(const struct situation *s, uint32_t vm)
{
    const struct outage *outage = judge_last_outage(s->judge, vm);
    const bool is_rescued =
        outage != NULL && outage->restarted && outage->from != SIM_NONE &&
        outage->to != outage->from &&
        (!spare_is_up(&s->spare, node_part(outage->from)) || !situation_is_member(s, outage->from));
    return is_rescued ? outage->began : SIM_NEVER;
}

static void survey(struct progress *p)
{
    struct situation situation;
    bool is_any_harmed = false;
    situation_open(&situation, p->scenario, p->judge, now_of(p), NULL);
    for (struct planned_vm *each = p->subjects; each < p->subjects + p->count; each++) {
        const struct judge_vm *facts = judge_vm(p->judge, each->vm);
        if (p->plan->written_count == 0 && facts->asked_off && facts->state == JUDGE_VM_OFF) {
            each->outcome = RECOVERY_NOT_NEEDED;
            continue;
        }

        each->down_since = stopped_at(p->judge, each->vm);
        if (facts->node != SIM_NONE) {
            each->down_since =
                min_i64(each->down_since, disks_lost_at(&situation, each->vm, facts->node));
        }
        if (each->has_job && each->down_since == SIM_NEVER && p->plan->how == RECOVERY_UNPLANNED) {
            each->down_since = rescued_by_ha_from(&situation, each->vm);
        }
        each->is_harmed = each->down_since != SIM_NEVER;
        is_any_harmed |= each->is_harmed;
    }
    situation_close(&situation);

    const bool takes_all = p->plan->written_count > 0 || !is_any_harmed;
    for (struct planned_vm *each = p->subjects; each < p->subjects + p->count; each++) {
        if (p->plan->how == RECOVERY_UNPLANNED && !each->is_harmed &&
            (each->has_job || !takes_all)) {
            each->outcome = RECOVERY_NOT_NEEDED;
        } else if (p->plan->how == RECOVERY_TEST) {
            each->down_since = now_of(p);
        }
        say(p, each, SIM_NONE, now_of(p), "");
    }
}

/* ---- stopping (P2) ---- */

static bool has_to_stop(const struct progress *p, const struct planned_vm *subject)
{
    const struct judge_vm *facts = judge_vm(p->judge, subject->vm);
    const bool exists = facts->state == JUDGE_VM_RUNNING || facts->state == JUDGE_VM_PAUSED ||
                        facts->state == JUDGE_VM_FROZEN;
    return exists && subject->outcome == RECOVERY_NOT_BEGUN && !subject->has_job &&
           (p->plan->how == RECOVERY_PLANNED || subject->is_harmed);
}

/* Stops the next groups whose turn it is. Returns whether all stopping is over. */
static bool stop_groups(struct progress *p)
{
    const bool is_planned = p->plan->how == RECOVERY_PLANNED;
    for (;;) {
        bool waits = false;
        for (const struct planned_vm *each = p->subjects; each < p->subjects + p->count; each++) {
            waits |= each->group >= p->stopped_from &&
                     (!is_planned || each->group == p->stopped_from) &&
                     is_under_way(step_of(p, each, RECOVERY_STEP_STOP));
        }
        if (waits && !is_due(p, p->turn_began + (is_planned ? p->plan->timeout_ns : TURN_OFF_NS))) {
            return false;
        }
        if (p->stopped_from == 0) {
            return true;
        }

        const uint32_t end = p->stopped_from;
        p->stopped_from = is_planned ? end - 1 : 0;
        p->turn_began = now_of(p);
        for (struct planned_vm *each = p->subjects; each < p->subjects + p->count; each++) {
            if (each->group >= p->stopped_from && each->group < end && has_to_stop(p, each)) {
                each->down_since = min_i64(each->down_since, now_of(p));
                fire(p, step_of(p, each, RECOVERY_STEP_STOP));
            }
        }
    }
}

/* ---- starting ---- */

static void succeed(const struct progress *p, struct planned_vm *subject, uint32_t node,
                    sim_time at)
{
    subject->outcome = RECOVERY_BACK;
    subject->down_since = min_i64(subject->down_since, subject->began);
    say(p, subject, node, at, "");
}

static void fail(struct progress *p, struct planned_vm *subject, enum recovery_outcome outcome,
                 uint32_t cause, const char *why)
{
    subject->outcome = outcome;
    if (p->first_failure == NULL) {
        p->first_failure = subject;
        p->cause = cause;
    }
    say(p, subject, SIM_NONE, now_of(p), why);
}

static bool awaits_ha(const struct progress *p, const struct planned_vm *subject)
{
    return subject->has_job && p->plan->how == RECOVERY_UNPLANNED;
}

/* Looks whether HA has started the VM from its copy, or never will (P3). */
static void look_at_ha(struct progress *p, struct planned_vm *subject)
{
    const struct judge_vm *facts = judge_vm(p->judge, subject->vm);
    const struct judge_vm_health *health = &judge_health(p->judge)->vms[subject->vm];
    if (facts->state == JUDGE_VM_RUNNING && health->runs_since > subject->down_since) {
        succeed(p, subject, facts->node, health->runs_since);
    } else if (p->scenario->vms[subject->vm].cluster == SIM_NONE) {
        fail(p, subject, RECOVERY_FAILED, CAUSE_WRONG_STATE,
             "it is no HA resource, so nothing starts it from its copy");
    } else if (health->has_failed || health->is_left_off) {
        fail(p, subject, RECOVERY_FAILED, CAUSE_NO_TARGET,
             health->hindrance[0] != '\0' ? health->hindrance : "HA has given it up");
    } else {
        (void)is_due(p, now_of(p) + HA_LOOK_NS);
    }
}

static void look_at_step(struct progress *p, struct planned_vm *subject)
{
    const struct timeline_item *step = step_of(p, subject, RECOVERY_STEP_FAIL_OVER);
    const struct judge_failover *failover = judge_failover(p->judge, step->number);
    const struct result result = judge_result(p->judge, step->number);
    if (failover->how == REPLICA_HOW_TEST && failover->has_test_booted) {
        succeed(p, subject, failover->to_node, now_of(p));
    } else if (step->ended && result.outcome != OUTCOME_SUCCEEDED) {
        fail(p, subject, RECOVERY_FAILED, result.cause, result_detail(result));
    } else if (step->ended && p->plan->how == RECOVERY_TEST) {
        fail(p, subject, RECOVERY_FAILED, CAUSE_TIME_LIMIT, "its test ended before it had booted");
    } else if (step->ended && judge_vm(p->judge, subject->vm)->state == JUDGE_VM_RUNNING) {
        succeed(p, subject, judge_vm(p->judge, subject->vm)->node, now_of(p));
    }
}

static void look_at_vm(struct progress *p, struct planned_vm *subject)
{
    if (awaits_ha(p, subject)) {
        look_at_ha(p, subject);
    } else {
        look_at_step(p, subject);
    }

    if (subject->outcome == RECOVERY_STARTING && is_due(p, subject->began + p->plan->timeout_ns)) {
        const char *hindrance = judge_health(p->judge)->vms[subject->vm].hindrance;
        struct report_text why = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add(&why, "it did not run within %s%s%s", report_time(p->plan->timeout_ns, figure),
                   hindrance[0] != '\0' ? ": " : "", hindrance);
        fail(p, subject, RECOVERY_TIMED_OUT, CAUSE_TIME_LIMIT, why.bytes);
    }
}

static void start_group(struct progress *p)
{
    p->turn_began = now_of(p);
    p->turn_ended = SIM_NEVER;
    for (struct planned_vm *each = p->subjects; each < p->subjects + p->count; each++) {
        if (each->group == p->started && each->outcome == RECOVERY_NOT_BEGUN) {
            each->outcome = RECOVERY_STARTING;
            each->began = now_of(p);
            say(p, each, SIM_NONE, now_of(p), "");
            if (!awaits_ha(p, each)) {
                fire(p, step_of(p, each, RECOVERY_STEP_FAIL_OVER));
            }
        }
    }
    p->started++;
}

/* Starts the next groups whose turn it is. Returns whether the plan has nothing left to wait for. */
static bool start_groups(struct progress *p)
{
    for (;;) {
        bool is_any_starting = false;
        for (struct planned_vm *each = p->subjects; each < p->subjects + p->count; each++) {
            if (each->outcome == RECOVERY_STARTING) {
                look_at_vm(p, each);
            }
            is_any_starting |= each->outcome == RECOVERY_STARTING;
        }
        if (p->first_failure != NULL && p->plan->on_failure == RECOVERY_STOPS) {
            return !is_any_starting;
        }

        if (p->turn_ended == SIM_NEVER && p->plan->wait == RECOVERY_WAITS_FIXED) {
            p->turn_ended = p->turn_began;
        } else if (p->turn_ended == SIM_NEVER && !is_any_starting) {
            p->turn_ended = now_of(p);
        }
        if (p->started > 0 &&
            (p->turn_ended == SIM_NEVER ||
             !is_due(p, p->turn_ended + p->plan->groups[p->started - 1].then_ns))) {
            return false;
        }
        if (p->started == p->plan->group_count) {
            return !is_any_starting;
        }
        start_group(p);
    }
}

/* ---- the whole ---- */

/* Returns whether a test copy that has booted is yet to be thrown away. */
static bool has_test_copies(const struct progress *p)
{
    for (const struct planned_vm *each = p->subjects; each < p->subjects + p->count; each++) {
        if (each->outcome == RECOVERY_BACK &&
            is_under_way(step_of(p, each, RECOVERY_STEP_FAIL_OVER))) {
            return true;
        }
    }
    return false;
}

/* Fails each VM whose test copy booted, but did not last. */
static void look_at_test_ends(struct progress *p)
{
    for (struct planned_vm *each = p->subjects; each < p->subjects + p->count; each++) {
        const struct result result = judge_result(p->judge, each->steps + RECOVERY_STEP_FAIL_OVER);
        if (each->outcome == RECOVERY_BACK && result.outcome != OUTCOME_SUCCEEDED) {
            fail(p, each, RECOVERY_FAILED, result.cause, result_detail(result));
        }
    }
}

static void end_plan(const struct progress *p)
{
    const struct recovery *facts = judge_recovery(p->judge, p->item->number);
    const uint32_t needed = facts->vm_count - facts->counts[RECOVERY_NOT_NEEDED];
    struct report_text text = {0};
    if (needed == 0) {
        timeline_end_as(p->item, OUTCOME_REFUSED, REASON(WRONG_STATE, "no VM needs a recovery"));
        return;
    }
    if (p->first_failure == NULL) {
        timeline_say_done(p->item, "done");
        return;
    }

    const uint32_t others = needed - facts->counts[RECOVERY_BACK] - 1;
    report_add(&text, "%s", p->scenario->vms[p->first_failure->vm].name);
    if (others > 0) {
        report_add(&text, " and %u more", others);
    }
    report_add(&text, " did not start");
    timeline_end_as(p->item, OUTCOME_FAILED, "%s",
                    timeline_reason(p->item->timeline->world, p->cause, text.bytes));
}

void recovery_run_go_on(struct timeline_item *item)
{
    struct progress *p = item->state;
    if (item->ended) {
        return;
    }

    p->wake_at = SIM_NEVER;
    if ((p->started > 0 || stop_groups(p)) && start_groups(p) && !has_test_copies(p)) {
        look_at_test_ends(p);
        end_plan(p);
    }
    if (item->ended || p->wake_at == SIM_NEVER) {
        sim_event_cancel(item->timeline->world->sim, item->event);
    } else {
        sim_event_arm(item->timeline->world->sim, item->event, p->wake_at);
    }
}

void recovery_run_start(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    const struct scenario *scenario = world->scenario;
    const struct recovery_plan *plan = recovery_plan_of(scenario, item->number);
    struct progress *p = arena_alloc(&world->arena, sizeof *p);
    *p = (struct progress){
        .item = item,
        .scenario = scenario,
        .judge = item->timeline->judge,
        .plan = plan,
        .subjects = arena_alloc(&world->arena, scenario->vm_count * sizeof *p->subjects),
        .stopped_from = plan->how == RECOVERY_TEST ? 0 : plan->group_count,
    };
    item->state = p;

    uint32_t *steps = arena_alloc(&world->arena, scenario->vm_count * sizeof *steps);
    uint32_t next = recovery_first_step(scenario, item->number);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        steps[vm] = next;
        next += recovery_has_replica(scenario, vm) ? RECOVERY_STEPS : 0;
    }
    for (uint32_t group = 0; group < plan->group_count; group++) {
        for (uint32_t i = 0; i < plan->groups[group].vms.count; i++) {
            const uint32_t vm = plan->groups[group].vms.items[i].index;
            p->subjects[p->count++] = (struct planned_vm){.vm = vm,
                                                          .group = group,
                                                          .steps = steps[vm],
                                                          .has_job = scenario_has_job(scenario, vm),
                                                          .down_since = SIM_NEVER,
                                                          .began = SIM_NEVER};
        }
    }

    survey(p);
    recovery_run_go_on(item);
}

/* A test copy, or a VM that HA starts, begins to run without the end of any step. */
static void take_runs(void *context, const struct record *record)
{
    const struct timeline_item *item = context;
    (void)record;
    timeline_look_soon(item->timeline);
}

const struct reading recovery_run_readings[] = {READS(vm_record_kinds[VM_RUNS], take_runs), {0}};
