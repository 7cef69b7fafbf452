#include "search/assess/outcome.h"

#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/cluster/judge_proxmox.h"
#include "checks/judge/cluster/judge_refusals.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/oracles/oracles.h"
#include "checks/service/run_service.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "search/assess/blame.h"
#include "search/assess/events.h"
#include "search/assess/variants.h"
#include "sim/basics.h"
#include "testbed/run/run.h"

#include <string.h>

#define NOTABLE_WAIT_NS (60 * SIM_S)

struct reading_of_run {
    struct arena *arena;
    struct event_run run;
    struct outcome_head head;
    LIST_OF(struct assess_harm) harms;
    LIST_OF(struct rescue_step) steps;
};

static void add_harm(struct reading_of_run *r, uint32_t vm, enum assess_effect effect,
                     sim_time amount, struct blame blame)
{
    LIST_ADD(r->arena, r->harms,
             (struct assess_harm){.vm = vm, .effect = effect, .amount = amount, .blame = blame});
}

/* ---- the work of a VM ---- */

struct interruption {
    bool is_down, is_paused, lacks_disks, is_cut_off, has_restarted, has_errors, starves;
    sim_time down_ns, wait_ns;
    const struct outage *outage; /* The last one, or NULL. */
};

static void take_running(const struct judge *judge, const struct lack_interval *lack,
                         struct interruption *sum)
{
    const bool has_finished = lack->outage != NULL && lack->outage->cause == OUTAGE_GUEST &&
                              run_service_is_intended(judge, lack->outage);
    if (has_finished) {
        return;
    }
    sum->down_ns += lack->until - lack->from;
    sum->has_restarted |= lack->has_restarted;
    sum->is_paused |= !lack->has_ended && lack_is_pause(lack);
    sum->is_down |= !lack->has_ended && !lack_is_pause(lack);
    if (sum->outage == NULL || !lack->has_ended || lack->until - lack->from >= LACK_NOTABLE_NS) {
        sum->outage = lack->outage;
    }
}

/* A way from a client says nothing about the VM if that client is what has failed, or lies behind the
 * line that has. The ways without a client show whether the VM has its own networks. */
static bool is_own_gap(const struct event_run *run, const struct lack_interval *lack)
{
    const enum event_kind kind = run->event->family.kind;
    return lack->cause.reason == BY_CUT_WAY &&
           (lack->part == NULL || kind == EVENT_SWITCH || kind == EVENT_CABLE);
}

static struct interruption interruption_of(const struct event_run *run, struct lack_record own)
{
    struct interruption sum = {};
    for (const struct lack_interval *lack = own.items; lack < own.items + own.count; lack++) {
        const bool is_long = lack->until - lack->from >= NOTABLE_WAIT_NS;
        if (lack->lack == LACK_RUNNING) {
            take_running(run->judge, lack, &sum);
        } else if (lack_is_lost_storage(lack)) {
            sum.lacks_disks |= !lack->has_ended;
        } else if (lack->cause.reason == BY_STALL) {
            sum.lacks_disks |= !lack->has_ended && is_long;
            sum.wait_ns = max_i64(sum.wait_ns, lack->amount);
        } else if (lack->cause.reason == BY_FAILED_REQUESTS) {
            sum.has_errors = true;
        } else if (is_own_gap(run, lack)) {
            sum.is_cut_off |= !lack->has_ended;
            sum.wait_ns = max_i64(sum.wait_ns, lack->amount);
        } else if (lack->cause.reason == BY_PAGING) {
            sum.starves |= is_long && lack_is_starvation(lack);
        }
    }
    return sum;
}

static bool has_overfilled_host(const struct event_run *run, uint32_t vm)
{
    const uint32_t node = judge_vm(run->judge, vm)->node;
    const struct memory_peak *peak = node != SIM_NONE ? judge_overfill(run->judge, node) : NULL;
    return peak != NULL && (peak->vm == vm || node != run->scenario->vms[vm].node);
}

static void add_interruption(struct reading_of_run *r, uint32_t vm, struct lack_record own)
{
    const struct event_run *run = &r->run;
    const struct interruption sum = interruption_of(run, own);
    const sim_time away_ns = max_i64(sum.down_ns, sum.wait_ns);
    if (judge_is_booting(run->judge, vm) && !sum.lacks_disks) {
        (void)snprintf(r->head.doubt, sizeof r->head.doubt, "%s was still booting at the end",
                       run->scenario->vms[vm].label.shown);
    } else if (sum.is_down) {
        add_harm(r, vm, EFFECT_STAYS_DOWN, 0, blame_lasting(run, vm));
    } else if (sum.is_paused || sum.lacks_disks) {
        add_harm(r, vm, EFFECT_STOPS, 0, blame_lasting(run, vm));
    } else if (sum.is_cut_off) {
        add_harm(r, vm, EFFECT_CUT_OFF, 0, blame_lasting(run, vm));
    } else if (sum.has_errors && !sum.has_restarted) {
        add_harm(r, vm, EFFECT_DISK_ERRORS, 0, blame_passing(run, vm, sum.outage));
    } else if (sum.starves || has_overfilled_host(run, vm)) {
        add_harm(r, vm, EFFECT_STARVES, 0, blame_memory(run, vm));
    } else if (sum.has_restarted || away_ns >= NOTABLE_WAIT_NS) {
        add_harm(r, vm, EFFECT_RETURNS, away_ns, blame_passing(run, vm, sum.outage));
    }
}

/* ---- its data ---- */

/* A scaled run has only a sample of the writes, so there the whole time since the last cut counts. */
static sim_time lost_time(const struct event_run *run, const struct judge_failover *failover)
{
    if (!judge_failover_lost_writes(failover)) {
        return 0;
    }
    return max_i64(failover->lost_since_cut,
                   failover->may_hide_loss ? run->event->at - failover->cut : 0);
}

static void add_losses(struct reading_of_run *r, uint32_t vm, struct lack_record own)
{
    const struct event_run *run = &r->run;
    const struct judge_replica *replica = judge_replica(run->judge, vm);
    const struct judge_failover *failover = replica != NULL ? replica->failover : NULL;
    bool has_left_disk = failover != NULL && failover->lacking_count > 0;
    bool has_bad_data = false;
    for (const struct lack_interval *lack = own.items; lack < own.items + own.count; lack++) {
        const enum lack_reason reason = lack->cause.reason;
        has_left_disk |= reason == BY_DISK_LEFT_BEHIND;
        has_bad_data |= reason == BY_DAMAGED_RECORDS || reason == BY_SECOND_INSTANCE ||
                        reason == BY_SECOND_SITE ||
                        (reason == BY_MISSING_RECORDS && failover == NULL);
    }

    if (has_left_disk) {
        add_harm(r, vm, EFFECT_LOSES_DISK, 0, blame_unexplained(run));
    }
    /* A cycle that is under way adds its own length to the interval. */
    const sim_time usual_ns = 2 * run->scenario->vms[vm].replica.second.every_ns;
    const sim_time lost_ns = lost_time(run, failover);
    if (has_bad_data || lost_ns > usual_ns) {
        add_harm(r, vm, EFFECT_LOSES_DATA, lost_ns, blame_unexplained(run));
    } else if (lost_ns > 0) {
        add_harm(r, vm, EFFECT_LOSES_WRITES, lost_ns,
                 (struct blame){.cause = WHY_REPLICA_INTERVAL});
    }
}

static void add_protection(struct reading_of_run *r, uint32_t vm)
{
    const struct judge *judge = r->run.judge;
    const struct judge_replica *replica = judge_replica(judge, vm);
    if (replica == NULL || replica->failover != NULL ||
        judge_vm(judge, vm)->state != JUDGE_VM_RUNNING) {
        return;
    }

    const struct judge_status status = judge_replica_status(replica, 0, judge_now(judge));
    if (status.known && status.state == REPLICA_STATE_RESYNC_REQUIRED) {
        add_harm(r, vm, EFFECT_UNPROTECTED, 0, (struct blame){.cause = WHY_RESYNC_WINDOW});
    } else if (status.known && status.health != REPLICA_NORMAL &&
               status.state != REPLICA_STATE_RESYNCING &&
               r->run.event->family.kind != EVENT_CUT_OFF) {
        add_harm(r, vm, EFFECT_STOPS_REPLICA, 0, (struct blame){.cause = WHY_NONE});
    }
}

static void add_recovery_step(struct reading_of_run *r, uint32_t vm)
{
    const struct event_run *run = &r->run;
    const struct judge_replica *replica = judge_replica(run->judge, vm);
    const struct outage *outage = judge_last_outage(run->judge, vm);
    if (replica != NULL && replica->failover != NULL && outage != NULL) {
        const sim_time lost_at = run->event->at;
        LIST_ADD(r->arena, r->steps,
                 (struct rescue_step){.vm = vm,
                                      .node = replica->failover->to_node,
                                      .began = replica->failover->began - lost_at,
                                      .back = outage->ended != SIM_NEVER ? outage->ended - lost_at
                                                                         : SIM_NEVER,
                                      .lost = lost_time(run, replica->failover)});
    }
}

/* ---- orders ---- */

static void add_patch(struct reading_of_run *r, uint32_t item)
{
    const struct event_run *run = &r->run;
    r->head.took = judge_item(run->judge, item)->ended_at - judge_action_start(run->judge, item);
    bool is_explained = false;
    for (const struct patched_node *n = judge_patched_nodes(run->judge); n != NULL; n = n->next) {
        r->head.hosts++;
        r->head.patched += n->step == PATCH_DONE;
        if (n->step != PATCH_FAILED) {
            continue;
        }
        for (const struct patch_stay *stay = n->stays; stay != NULL; stay = stay->next) {
            const uint32_t obstacles = judge_refusal(run->judge, stay->vm, REFUSED_MOVE).obstacles;
            add_harm(r, stay->vm, EFFECT_BLOCKS, 0, blame_stay(run, stay->vm, obstacles));
            is_explained = true;
        }
        if (n->stays == NULL) {
            add_harm(r, SIM_NONE, EFFECT_BLOCKS, 0, blame_patch(run, item, n->node));
            is_explained = true;
        }
    }
    if (!is_explained && r->head.patched < r->head.hosts) {
        add_harm(r, SIM_NONE, EFFECT_BLOCKS, 0, blame_unexplained(run));
    }
}

static void add_orders(struct reading_of_run *r)
{
    const struct event_run *run = &r->run;
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const enum scenario_action_kind kind = run->scenario->timeline[i].kind;
        if (kind != SCENARIO_PATCH && kind != SCENARIO_DRAIN) {
            continue;
        }
        if (judge_item(run->judge, i)->ended_at == SIM_NEVER) {
            (void)snprintf(r->head.doubt, sizeof r->head.doubt, "the order did not end");
        } else if (kind == SCENARIO_PATCH) {
            add_patch(r, i);
        }
        for (uint32_t vm = 0; kind == SCENARIO_DRAIN && vm < run->scenario->vm_count; vm++) {
            if (judge_drain_leaves(run->judge, i, vm)) {
                const uint32_t obstacles = judge_refusal(run->judge, vm, REFUSED_MOVE).obstacles;
                add_harm(r, vm, EFFECT_BLOCKS, 0, blame_stay(run, vm, obstacles));
            }
        }
    }
}

/* ---- the run ---- */

static void add_oracles(struct reading_of_run *r, struct run *run)
{
    oracles_finish(run_oracles(run), run_now(run));
    for (enum oracle oracle = 0; oracle < ORACLES; oracle++) {
        struct oracle_verdict verdict;
        oracles_verdict(run_oracles(run), oracle, &verdict);
        if (verdict.held == TRUTH_FALSE) {
            (void)snprintf(r->head.doubt, sizeof r->head.doubt, "the oracle `%s` failed: %.300s",
                           verdict.name, verdict.what);
        }
    }
}

static void read_run(struct reading_of_run *r, struct run *run)
{
    const struct scenario *scenario = r->run.scenario;
    struct lack_record record = run_service_record(r->run.judge);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct lack_record own =
            lack_record_of(&record, (struct lack_subject){SUBJECT_VM, vm});
        if (!scenario->vms[vm].running) {
            continue;
        }
        add_interruption(r, vm, own);
        add_losses(r, vm, own);
        add_protection(r, vm);
        if (r->run.event->family.kind == EVENT_SITE) {
            add_recovery_step(r, vm);
        }
    }
    lack_record_close(&record);

    add_orders(r);
    blame_revise(&r->run, r->harms.items, r->harms.count);
    add_oracles(r, run);
}

struct checkpoint event_start_world(const struct assessment *a, const struct variant *variant,
                                    const struct assess_event *event)
{
    const char *refusal = NULL; /* The event's own run says it again. */
    text_list sets = variant_event_sets(a, variant, event);
    LIST_ADD(a->arena, sets, "timeline=[]");
    struct checkpoint start =
        checkpoint_open(variant_load(a, sets, &refusal), (struct run_options){.until = SIM_NEVER});
    if (start.run != NULL) {
        run_await_items(start.run);
        checkpoint_advance(&start, FIRST_FAULT_NS);
    }
    return start;
}

void event_outcome_write(const struct assessment *a, const struct variant *variant,
                         const struct assess_event *event, const struct checkpoint *start,
                         FILE *out)
{
    struct reading_of_run r = {.arena = a->arena, .run.event = event};
    const char *refusal = NULL;
    struct scenario *scenario = variant_load(a, variant_event_sets(a, variant, event), &refusal);
    struct run *run = scenario != NULL ? checkpoint_branch(start, scenario) : NULL;
    r.run.scenario = run != NULL ? start->scenario : scenario;
    if (scenario == NULL) {
        (void)snprintf(r.head.doubt, sizeof r.head.doubt, "%s", refusal);
    } else if (run == NULL) {
        run = run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER}, r.head.doubt,
                      sizeof r.head.doubt);
    }

    if (run != NULL) {
        (void)run_go(run, SIM_NEVER);
        r.run.judge = run_judge(run);
        if (!run_reached_end(run)) {
            (void)snprintf(r.head.doubt, sizeof r.head.doubt, "the cluster did not calm down");
        }
        run_judge_end(run);
        read_run(&r, run);
    }

    r.head.harm_count = r.harms.count;
    r.head.step_count = r.steps.count;
    (void)fwrite(&r.head, sizeof r.head, 1, out);
    for (uint32_t i = 0; i < r.harms.count; i++) {
        (void)fwrite(&r.harms.items[i], sizeof *r.harms.items, 1, out);
    }
    for (uint32_t i = 0; i < r.steps.count; i++) {
        (void)fwrite(&r.steps.items[i], sizeof *r.steps.items, 1, out);
    }
}

struct assess_outcome *event_outcome_read(struct arena *arena, const char *bytes, size_t length)
{
    struct assess_outcome *outcome = arena_alloc(arena, sizeof *outcome);
    if (length < sizeof outcome->head) {
        return NULL;
    }
    memcpy(&outcome->head, bytes, sizeof outcome->head);
    const size_t harm_bytes = outcome->head.harm_count * sizeof *outcome->harms;
    const size_t step_bytes = outcome->head.step_count * sizeof *outcome->steps;
    if (length != sizeof outcome->head + harm_bytes + step_bytes) {
        return NULL;
    }

    bytes += sizeof outcome->head;
    outcome->harms = memcpy(arena_alloc(arena, harm_bytes), bytes, harm_bytes);
    outcome->steps = memcpy(arena_alloc(arena, step_bytes), bytes + harm_bytes, step_bytes);
    return outcome;
}
