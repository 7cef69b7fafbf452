/* search/validate/failure_trial.c - fails and repairs one part, and measures the effect on the
 * VMs. */
#include "checks/checkup/checkup.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_health.h"
#include "checks/judge/cluster/skip_reasons.h"
#include "checks/judge/expectations/unrest.h"
#include "checks/service/run_service.h"
#include "checks/spare/spare.h"
#include "checks/verdict/caveat.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "search/validate/failures.h"
#include "sim/basics.h"
#include "testbed/run/timeline/timeline_branch.h"
#include "testbed/run/timeline/timeline_item.h"

#include <stdlib.h>
#include <string.h>

/* Shorter waits are not reported. */
#define REPORTED_WAIT_NS_MIN SIM_S
/* The resolution of the measured waits. Polling more often makes a trial slower. */
#define POLL_NS (100 * SIM_MS)
/* A fault lasts at least this long, so that each disk sends requests over each path. */
#define FAULT_NS_MIN (5 * SIM_S)
/* A request that waits longer is assumed to hang until the repair. */
#define HANG_TIMEOUT_NS (600 * SIM_S)
/* A cluster begins a move at most this long after its check of networks is due, or after the move
 * before it. */
#define MOVE_DELAY_NS_MAX (10 * SIM_S)
/* VMs that have not reached a host with their networks after this long count as down. */
#define MOVES_TIMEOUT_NS (3600 * SIM_S)
/* A checkup that still runs at this time is reported as endless. */
#define TRIAL_TIMEOUT_NS (INT64_C(4) * 3600 * SIM_S)
/* Begins a timeline item that is due long after the trial, so that only start_item starts it. */
#define DEFERRED_ITEM "at: 8000h, as: validation-"
/* A wait is attributed to the failure if it exceeds the VM's usual wait by this factor. */
#define UNUSUAL_WAIT_FACTOR 2

/* Records an effect on a VM, keeping the worst effect and the longest time. Waits shorter than
 * REPORTED_WAIT_NS_MIN are ignored. */
static void record_effect(struct vm_effect *vm, enum effect effect, sim_time duration_ns)
{
    if (effect > EFFECT_WAIT || duration_ns >= REPORTED_WAIT_NS_MIN) {
        if (effect > vm->effect) {
            vm->effect = effect;
        }
        vm->longest_ns = max_i64(duration_ns, vm->longest_ns);
    }
}

/* Returns the age of the VM's oldest pending disk request, or 0 if there is none. */
static sim_time pending_wait_ns(const struct trial *trial, uint32_t vm)
{
    struct vm_instance *instance =
        vm_world_current(&trial->world->vms, &trial->world->vm_specs[vm]);
    const struct guest *guest = instance != NULL ? vm_instance_guest(instance) : NULL;
    return guest != NULL ? guest_longest_disk_wait(guest) : 0;
}

/* Advances the trial by POLL_NS and records unusually long waits in `result` (F2). If `result` is
 * NULL, measures the usual waits instead. VMs that are not waiting are polled only once per
 * REPORTED_WAIT_NS_MIN, which still finds every wait that counts. */
static void advance_and_poll(struct failures *failures, struct failure_result *result)
{
    trial_wait(&failures->trial, POLL_NS);
    const bool polls_all_vms =
        result == NULL || failures->trial.now % REPORTED_WAIT_NS_MIN < POLL_NS;
    for (uint32_t i = 0; i < failures->trial.scenario->vm_count && !failures->is_brief; i++) {
        const sim_time wait =
            polls_all_vms || failures->is_waiting[i] ? pending_wait_ns(&failures->trial, i) : 0;
        failures->is_waiting[i] = wait > 0;
        if (result == NULL && wait > failures->usual_wait_ns[i]) {
            failures->usual_wait_ns[i] = wait;
        } else if (result != NULL && wait > UNUSUAL_WAIT_FACTOR * failures->usual_wait_ns[i]) {
            record_effect(&result->vms[i], EFFECT_WAIT, (wait + POLL_NS - 1) / POLL_NS * POLL_NS);
        }
    }
}

/* Starts the DEFERRED_ITEM timeline item with this name now. */
static void start_item(struct trial *trial, const char *name)
{
    const uint32_t item =
        scenario_find(trial->scenario, WORDS(trial->v, "validation-%s", name)).index;
    sim_event_arm(trial->world->sim, run_timeline(trial->run)->items[item].event, trial->now + 1);
    trial_wait(trial, 2);
}

/* Returns an array that says for each VM whether it works. */
static bool *list_working(const struct trial *trial)
{
    bool *works =
        arena_alloc(&trial->v->validation->arena, trial->scenario->vm_count * sizeof(bool));
    checkup_list_working(trial->world->scenario, trial->judge, trial->now, works);
    return works;
}

/* Starts the checkup with this name, and steps the trial until the checkup ends. */
static void run_checkup(struct failures *failures, const char *name, struct failure_result *result)
{
    const struct judge_health *health = judge_health(failures->trial.judge);
    const uint32_t before = health->checkups;
    start_item(&failures->trial, name);
    while (health->checkups == before && failures->trial.now < TRIAL_TIMEOUT_NS &&
           !is_interrupted(failures->v)) {
        advance_and_poll(failures, result);
    }
}

/* Returns what the checkups have found wrong, or "". */
static const char *checkup_violation(const struct trial *trial)
{
    return trial->now < TRIAL_TIMEOUT_NS ? judge_health(trial->judge)->wrong
                                         : "the checkup does not end";
}

/* Returns the YAML list of the trial's DEFERRED_ITEM items: one fault per case, and the checkups.
 * The caller frees it. */
static char *write_items(const struct failures *failures)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);
    (void)fputc('[', out);
    for (uint32_t i = 0; i < failures->count; i++) {
        (void)fprintf(out, "{" DEFERRED_ITEM "fault%u, fault: {%s}},\n", i,
                      failures->cases[i].failure->fault);
    }
    (void)fputs("{" DEFERRED_ITEM "before, checkup: {new-order: false}},"
                "{" DEFERRED_ITEM "without, checkup: {new-order: false, unharmed: true}},"
                "{" DEFERRED_ITEM "again, checkup: {new-order: false, unharmed: true}},"
                "{" DEFERRED_ITEM "plain, checkup: {new-order: false}},"
                "{" DEFERRED_ITEM "after, checkup: {new-order: false, unharmed: true}}]",
                out);
    (void)fclose(out);
    return text;
}

bool failure_trial_start(struct failures *failures)
{
    struct validator *v = failures->v;
    struct trial *trial = &failures->trial;
    char *items = write_items(failures);
    const bool has_started = trial_start(
        trial, v,
        (struct trial_plan){.last_step = STEP_VMS,
                            .items = items,
                            .load = failures->is_brief ? TRIAL_RARE_WRITES : TRIAL_LOADED});
    free(items);
    if (!has_started) {
        return false;
    }

    failures->usual_wait_ns =
        arena_alloc(&v->validation->arena, v->scenario->vm_count * sizeof(sim_time));
    failures->is_waiting = arena_alloc(&v->validation->arena, v->scenario->vm_count * sizeof(bool));

    trial_wait(trial, SPARE_STARTUP_NS - trial->now);
    run_checkup(failures, "before", NULL);
    for (const sim_time until = trial->now + SIM_S; trial->now < until;) {
        advance_and_poll(failures, NULL);
    }

    failures->was_working = list_working(trial);
    if (checkup_violation(trial)[0] != '\0') {
        check_skip(v, WORDS(v, "even without a failure %s", checkup_violation(trial)));
        caveat_add(&v->validation->caveats, CAVEAT_SKIPPED_CHECK, v->check->name,
                   "no single failure was tried");
        trial_end(trial);
        return false;
    }
    return true;
}

/* Adds the stalls, disk errors and outages that the judge has recorded to `vms`. */
static void record_judged_effects(const struct trial *trial, struct vm_effect *vms)
{
    const struct judge_health *health = judge_health(trial->judge);
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        record_effect(&vms[i], health->vms[i].saw_error ? EFFECT_ERRORS : EFFECT_WAIT,
                      health->vms[i].longest_stall);
    }

    struct lack_record record = run_service_record(trial->judge);
    for (uint32_t i = 0; i < record.count; i++) {
        const struct lack_interval *lack = &record.items[i];
        if (lack->subject.kind == SUBJECT_VM && lack->lack == LACK_RUNNING &&
            (!lack->has_ended || lack->until > health->fault_at)) {
            record_effect(&vms[lack->subject.index],
                          lack->has_restarted ? EFFECT_RESTART : EFFECT_WAIT, lack->amount);
        }
    }
    lack_record_close(&record);
}

/* Waits, for at most HANG_TIMEOUT_NS, until the pending requests of the working VMs have ended
 * (F3). A checkup does not ensure that, because it needs only one answer from each disk. */
static void await_requests(struct failures *failures, const bool *works,
                           struct failure_result *result)
{
    const struct trial *trial = &failures->trial;
    const sim_time since = trial->now;
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        while (works[i] && pending_wait_ns(trial, i) > trial->now - since &&
               trial->now - since < HANG_TIMEOUT_NS) {
            advance_and_poll(failures, result);
        }
    }
}

/* Returns whether the VM runs without a protected network that another node of its cluster has. */
static bool awaits_move(const struct trial *trial, const struct spare *spare, uint32_t index)
{
    const struct scenario_vm *vm = &trial->scenario->vms[index];
    const uint32_t node = world_node_of_vm(trial->world, index);
    if (vm->cluster == SIM_NONE || !vm->failover.protected_networks || node == SIM_NONE ||
        spare_has_networks(spare, vm, node)) {
        return false;
    }

    const struct scenario_parts *nodes = &trial->scenario->clusters[vm->cluster].nodes;
    for (uint32_t i = 0; i < nodes->count; i++) {
        if (spare_has_networks(spare, vm, nodes->items[i].index)) {
            return true;
        }
    }
    return false;
}

/* Returns whether a cluster is moving a VM because of a lost network, or may still begin to. */
static bool expects_moves(const struct trial *trial, const struct spare *spare)
{
    sim_time moved_at = 0;
    bool is_moving = false;
    for (const struct own_move *move = judge_own_moves(trial->judge); move != NULL;
         move = move->next) {
        if (move->reason == REASON_NETWORK_LOST && move->ended == SIM_NEVER &&
            spare_has_networks(spare, &trial->scenario->vms[move->vm], move->to)) {
            return true;
        }
        is_moving |= move->ended == SIM_NEVER;
        if (move->completed) {
            moved_at = max_i64(moved_at, move->ended);
        }
    }

    const sim_time quiet_ns = is_moving ? 0 : trial->now - max_i64(moved_at, spare->losses[0].at);
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        const uint32_t cluster = trial->scenario->vms[i].cluster;
        if (awaits_move(trial, spare, i) &&
            quiet_ns <
                trial->scenario->clusters[cluster].placement.network_check_ns + MOVE_DELAY_NS_MAX) {
            return true;
        }
    }
    return false;
}

/* Waits for the moves of F4, and records for how long those VMs lacked a network. */
static void await_moves(struct failures *failures, struct spare_loss loss,
                        struct failure_result *result)
{
    const struct trial *trial = &failures->trial;
    const struct spare spare = {.scenario = trial->scenario, .losses = &loss, .count = 1};
    while (expects_moves(trial, &spare) && trial->now - loss.at < MOVES_TIMEOUT_NS &&
           !is_interrupted(failures->v)) {
        advance_and_poll(failures, result);
    }

    for (const struct own_move *move = judge_own_moves(trial->judge); move != NULL;
         move = move->next) {
        if (move->reason == REASON_NETWORK_LOST && move->completed && move->ended > loss.at) {
            record_effect(&result->vms[move->vm], EFFECT_GAP, move->ended - loss.at);
        }
    }
}

/* Waits until no timer of a cluster is about to stop a VM, such as the watchdog of a node without
 * quorum (F5). A run without `end` waits for the same timers. */
static void await_timers(struct failures *failures, struct failure_result *result)
{
    const struct trial *trial = &failures->trial;
    const sim_time settled_ns = unrest_settled_time(trial->scenario);
    for (sim_time end = unrest_timers_end(trial->judge);
         end > 0 && trial->now < min_i64(end + settled_ns, TRIAL_TIMEOUT_NS) &&
         !is_interrupted(failures->v);
         end = unrest_timers_end(trial->judge)) {
        advance_and_poll(failures, result);
    }
}

/* Runs the trial while the part is down, and records the effects. Returns an array that says for
 * each VM whether it works without the part. */
static const bool *run_without_part(struct failures *failures, struct scenario_part part,
                                    struct failure_result *result)
{
    const struct trial *trial = &failures->trial;
    /* No failover can recover the data of a drive outside of a pool, so a brief check does not
     * wait for one. */
    const bool is_lost = failures->is_brief && part.kind == SCENARIO_DISK &&
                         !trial->scenario->disks[part.index]->is_pooled;
    const struct spare_loss loss = {part, trial->now};
    run_checkup(failures, is_lost ? "plain" : "without", result);
    const sim_time until = is_lost ? trial->now + (TRIAL_WRITE_GAP_S * SIM_S)
                                   : judge_health(trial->judge)->fault_at + FAULT_NS_MIN;
    bool *works = list_working(trial);
    while (trial->now < until) {
        advance_and_poll(failures, result);
    }
    await_timers(failures, result);
    await_moves(failures, loss, result);
    await_requests(failures, works, result);
    if (memcmp(works, list_working(trial), trial->scenario->vm_count * sizeof *works) != 0) {
        run_checkup(failures, "again", result);
        works = list_working(trial);
    }
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        if (pending_wait_ns(trial, i) >= HANG_TIMEOUT_NS) {
            works[i] = false;
        }
    }
    record_judged_effects(trial, result->vms);
    return works;
}

/* Counts the VMs as down that a checkup has started or resumed since `from` (F6). The checkups of a
 * trial give no other orders of this kind. */
static void record_starts_by_hand(const struct trial *trial, sim_time from, struct vm_effect *vms)
{
    const struct scenario *scenario = trial->world->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const sim_time at = judge_action_start(trial->judge, i);
        if (item->kind == SCENARIO_POWER && item->action.power.machine.kind == SCENARIO_VM &&
            at >= from && at != SIM_NEVER) {
            vms[item->action.power.machine.index] = (struct vm_effect){EFFECT_DOWN, 0};
        }
    }
}

size_t failure_result_bytes(const struct failures *failures)
{
    return sizeof(struct failure_result) +
           (failures->v->scenario->vm_count * sizeof(struct vm_effect));
}

const struct failure_result *failure_trial_try(struct failures *failures,
                                               const struct failure_case *failure_case)
{
    struct trial *trial = &failures->trial;
    struct failure_result *result =
        arena_alloc(&failures->v->validation->arena, failure_result_bytes(failures));
    const char *fault = WORDS(failures->v, "fault%u", (uint32_t)(failure_case - failures->cases));
    const sim_time failed_at = trial->now;

    start_item(trial, fault);
    const bool *works = run_without_part(failures, failure_case->failure->part, result);
    const bool all_work =
        memcmp(works, failures->was_working, trial->scenario->vm_count * sizeof *works) == 0;

    if (!failures->is_brief && (failures->tries_each || all_work)) {
        start_item(trial, fault); /* Firing the event of an active fault ends the fault. */
        /* VMs that were down cannot be required to be unharmed. */
        run_checkup(failures, all_work ? "after" : "plain", result);
        await_requests(failures, works, result);
        record_judged_effects(trial, result->vms);
    }
    if (!failures->is_brief) {
        (void)snprintf(result->violation, sizeof result->violation, "%s", checkup_violation(trial));
        result->has_short_timeout =
            (judge_health(trial->judge)->skip_reasons >> SKIP_SHORT_TIMEOUT & 1U) != 0;
    }

    record_starts_by_hand(trial, failed_at, result->vms);
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        if (!failures->was_working[i] || !works[i]) {
            result->vms[i] =
                (struct vm_effect){failures->was_working[i] ? EFFECT_DOWN : EFFECT_NONE, 0};
        }
    }
    return result;
}
