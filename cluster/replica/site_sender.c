/* cluster/replica/site_sender.c - the task that brings cuts to the replica.
 *
 * Each attempt begins by asking the replica what it has, and goes on from there. So a lost answer,
 * a broken line and a restart of either side need no case of their own. */
#include "cluster/replica/site.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"
#include "rt/thresholds.h"

#include <string.h>

#define DAY_NS           (24 * RT_HOUR)
#define HURRIED_RETRY_NS (RT_S / 200)
#define RETRY_NS_MAX     (60 * RT_S)
#define QUIESCE_NS       (10 * RT_S)

static rt_time point_interval(const struct site *site)
{
    return (rt_time)rt_threshold(site->rt, RT_THRESHOLD_RECOVERY_POINT);
}

void site_sender_interrupt(struct site *site)
{
    site->sender.epoch++;
    site->sender.prompt = true;
    rt_signal_all(site->rt, &site->changed);
}

void site_sender_succeeds(struct site *site)
{
    site->sender.trouble[0] = 0;
    site->sender.refusal = 0;
    site_report(site);
}

static void restart_schedule(struct site *site)
{
    struct site_sending *out = &site->state.out;
    out->delivered = site_clock(site);
    out->next_point = out->delivered + point_interval(site);
    out->next_consistent = out->delivered + site->vm->consistent_hours * point_interval(site);
}

void site_sender_aim(struct site *site, uint32_t to, uint64_t base)
{
    struct site_sending *out = &site->state.out;
    RT_ASSERT(site->rt, to < REPLICA_NO_SITE || (to == REPLICA_NO_SITE && base == 0));
    site_log_drop(site, NULL);
    *out = (struct site_sending){
        .to = to,
        .phase = base != 0 ? SITE_TRACKING : SITE_UNTRACKED,
        .has_copied = base != 0,
        .log_open = out->log_open,
        .base = base,
        .next_cycle = site_clock(site) + site->vm->sites[to != REPLICA_NO_SITE ? to : 1].every_ns,
    };
    if (site->vm->is_job) {
        out->next_cycle = 0;
        site->job = (struct site_job){0};
    }
    restart_schedule(site);
    site->sender.due = site->sender.is_late = false;
    site->sender.trouble[0] = site->sender.halt[0] = 0;
    site->sender.refusal = 0;
    site_sender_interrupt(site);
    rt_signal(site->rt, &site->relation->wake);
}

/* Each attempt ends in a delivery or a failure. The sender makes no attempt once the node has
 * lost the VM, so the wait also polls for that. */
bool site_sender_sync(struct site *site)
{
    struct site_sender *sender = &site->sender;
    uint32_t wanted = sender->cuts + 1, failures = sender->failures;
    bool may_try = true;
    sender->due = sender->prompt = true;
    rt_signal_all(site->rt, &site->changed);
    rt_time deadline = rt_now(site->rt) + SITE_DISK_NS;
    while (may_try && sender->delivered < wanted && sender->failures == failures &&
           site->state.out.phase == SITE_TRACKING && site->state.role != SITE_SUPERSEDED) {
        if (!site_wait(site->rt, &site->changed, deadline)) {
            may_try = site_host_speaks(site->relation);
            deadline += SITE_DISK_NS;
        }
    }
    return sender->delivered >= wanted && !site->closed;
}

/* ---- when to send ---- */

/* Whether the settings for the first copy apply. */
static bool is_seeding(const struct site *site)
{
    return site->vm->site == 0 && site->state.life.number == 1 && !site->state.out.has_copied;
}

/* How long it is until the disks may be copied or compared. */
static rt_time until_copy(const struct site *site)
{
    const struct replica_vm *vm = site->vm;
    rt_time wall = rt_wall_clock(site->rt);
    if (site->state.out.resync_ordered) {
        return 0;
    }
    if (!site->state.out.has_copied) {
        return is_seeding(site) && wall < vm->first.at ? vm->first.at - wall : 0;
    }
    rt_time into_day = ((wall - vm->resync.opens) % DAY_NS + DAY_NS) % DAY_NS;
    return into_day < vm->resync.length_ns && !RT_PLANTED(resync_misses_window) ? 0
                                                                                : DAY_NS - into_day;
}

static bool may_send(const struct site *site)
{
    const struct site_state *state = &site->state;
    bool passes_on = state->role == SITE_REPLICA && state->in.merged != 0 && !state->in.is_own;
    return !RT_PLANTED(no_replication) && !state->out.paused && site->sender.halt[0] == 0 &&
           (state->role == SITE_PRIMARY || passes_on) &&
           (!site->vm->is_job || site_host_sends(site->relation));
}

/* Returns whether the sender may send now, and a copy of the disks or a cycle is due or
 * unfinished. */
static bool has_work(const struct site *site)
{
    const struct site_sending *out = &site->state.out;
    if (site->state.start.how != REPLICA_HOW_NONE) {
        return false; /* No cut may be recorded before the generation that it belongs to. */
    }
    if (out->phase == SITE_UNTRACKED) {
        return may_send(site) && until_copy(site) == 0;
    }
    return may_send(site) && (out->phase == SITE_COPYING || out->cut.id != 0 || site->sender.due);
}

/* ---- cuts ---- */

/* Returns whether `instant` has passed or is within half an interval. The tolerance is needed
 * because cuts follow the start of their interval by a varying delay. */
static bool has_come(const struct site *site, rt_time instant)
{
    return site_clock(site) + site->vm->sites[site->state.out.to].every_ns / 2 >= instant;
}

/* Makes an application-consistent cut. If the guest cannot be quiesced, the cut becomes a
 * standard recovery point. */
RT_BLOCKS static void cut_quiesced(struct site *site, struct site_cut cut)
{
    struct rt *rt = site->rt;
    struct rt_vm *vm = NULL;
    enum rt_error err = rt_vm_find(rt, site->vm->name, &vm);
    if (err == RT_OK) {
        site_step(site, "quiesce");
        err = rt_vm_quiesce(rt, vm, true, rt_now(rt) + QUIESCE_NS);
    }
    cut.consistent = err == RT_OK;
    site_log_cut(site, cut);
    if (err == RT_OK) {
        (void)!rt_vm_quiesce(rt, vm, false, rt_now(rt) + QUIESCE_NS); /* The VM may be gone. */
    } else {
        site_say(site, REPLICA_ERROR, "the guest did not flush and hold for a consistent point",
                 RECORD_VALUES(replica_error, .cause = 0));
    }
}

/* Makes a cut at a replica that sends on. It passes on the cut that its disks hold, so it can
 * cut only between two merges. */
RT_BLOCKS static void cut_between_merges(struct site *site, bool keep)
{
    const struct site_receiving *in = &site->state.in;
    site_lock(site->rt, &site->disks_lock);
    if (site->state.role == SITE_REPLICA && in->work <= SITE_RECEIVED && in->merged != 0) {
        bool consistent = in->merged == in->latest.id && in->latest.consistent;
        site_log_cut(site, (struct site_cut){in->merged, keep, consistent});
    }
    site_unlock(site->rt, &site->disks_lock);
}

RT_BLOCKS static void make_cut(struct site *site)
{
    struct site_sending *out = &site->state.out;
    struct site_cut cut = {.keep = out->phase == SITE_TRACKING && has_come(site, out->next_point)};
    RT_ASSERT(site->rt, out->phase != SITE_UNTRACKED && out->cut.id == 0);
    site_step(site, "cut");
    if (out->phase == SITE_TRACKING) {
        out->transfer = site_new_id(site);
        out->began = site_clock(site);
    }
    if (cut.keep) {
        out->next_point = site_clock(site) + point_interval(site);
    }
    if (site->state.role == SITE_REPLICA) {
        cut_between_merges(site, cut.keep);
    } else if (cut.keep && site->vm->consistent_hours > 0 && has_come(site, out->next_consistent)) {
        out->next_consistent = site_clock(site) + site->vm->consistent_hours * point_interval(site);
        cut_quiesced(site, cut);
    } else {
        site_log_cut(site, cut);
    }
    site_commit(site);
}

/* Records that the replica has acknowledged the cut, makes it the base of the next cycle, deletes
 * its log and commits. */
RT_BLOCKS static void finish_cycle(const struct site_call *call)
{
    struct site *site = call->site;
    RT_ASSERT(site->rt, site->state.out.cut.id != 0); /* R4 */
    struct site_sending *out = &site->state.out;
    enum replica_cycle_kind kind = out->phase == SITE_TRACKING ? REPLICA_CYCLE_CHANGES
                                   : out->has_copied           ? REPLICA_CYCLE_RESYNC
                                                               : REPLICA_CYCLE_FIRST;
    site_say(site, REPLICA_CYCLE, "",
             RECORD_VALUES(replica_cycle, .to = out->to,
                           .extended = site->state.role == SITE_REPLICA,
                           .cut = (int64_t)out->cut.id, .kind = kind,
                           .logged = (int64_t)(out->sealed.pages * RT_PAGE_BYTES),
                           .took = site_clock(site) - out->began));
    site_step(site, "acknowledged");
    if (kind != REPLICA_CYCLE_CHANGES) {
        restart_schedule(site);
    }
    out->phase = SITE_TRACKING;
    out->has_copied = true;
    out->base = out->cut.id;
    out->cut = (struct site_cut){0};
    out->delivered = site_clock(site);
    site->sender.is_late = false;
    site->job.failures = 0;
    out->is_partial = site_uses_any(site, call->answer.dropped);
    spool_delete(&site->spool, &out->sealed);
    site_sender_succeeds(site);
    site_commit(site);
    site->sender.delivered = site->sender.cuts;
}

/* ---- one attempt ---- */

/* Commits the start of a first copy or resynchronisation, as a new transfer on top of the replica's
 * cut `base`. It sends nothing yet. */
RT_BLOCKS static void begin_copy(struct site *site, uint64_t base)
{
    struct site_sending *out = &site->state.out;
    RT_ASSERT(site->rt, out->phase == SITE_UNTRACKED && site->log.pages == 0);
    out->phase = SITE_COPYING;
    out->left_out = site_lacking_disks(site);
    out->base = base;
    out->transfer = site_new_id(site);
    out->began = site_clock(site);
    out->resync_ordered = false;
    site_commit(site);
}

/* Whether the transfer can go on from what the replica has (replica.h R4). */
static bool is_in_sequence(const struct site *site, const struct replica_message *answer)
{
    const struct site_sending *out = &site->state.out;
    bool has_transfer = out->phase == SITE_COPYING || out->cut.id != 0;
    /* Disks that are read after the cut was made may be newer than it. */
    bool needs_copy = answer->transfer != out->transfer || answer->position < site->relation->pages;
    return answer->base == out->base && !(has_transfer && answer->transfer > out->transfer) &&
           !(out->phase == SITE_COPYING && out->cut.id != 0 && needs_copy);
}

static enum rt_error unless_interrupted(const struct site_call *call, enum rt_error err)
{
    return call->epoch == call->site->sender.epoch ? err : RT_CANCELLED;
}

/* Drops the log if a disk that was left out has come back, or another has gone during a copy
 * (replica.h R10). Returns whether it did. */
static bool drops_for_disks(struct site *site)
{
    const struct site_sending *out = &site->state.out;
    bool matters =
        out->phase == SITE_COPYING || (out->phase == SITE_TRACKING && out->left_out != 0);
    if (!matters || out->left_out == site_lacking_disks(site)) {
        return false;
    }
    site_log_drop(site, "a disk that was removed has come back, or has stayed behind");
    return true;
}

/* Runs one cycle from the replica's position: sends the rest of any disk copy, makes a cut if there
 * is none, sends its log and has the replica commit it. Returns IN_USE if no cut could be made. */
RT_BLOCKS static enum rt_error send_cut(struct site_call *call)
{
    struct site *site = call->site;
    const struct site_sending *out = &site->state.out;
    uint64_t pages = site->relation->pages;
    uint64_t position = call->answer.transfer == out->transfer ? call->answer.position : 0;
    uint64_t first_rate = is_seeding(site) ? site->vm->first.rate_bps : 0;
    enum rt_error err = unless_interrupted(call, RT_OK);
    call->line->compress = site->vm->compress;
    call->line->rate_bps = first_rate > 0 ? first_rate : site->vm->rate_bps;
    if (site->job.is_mirroring) {
        call->line->rate_bps = 0; /* These cycles belong to the migration. */
    }

    if (err == RT_OK && out->phase == SITE_COPYING && position < pages) {
        site_step(site, REPLICA_STEP_COPY);
        err = unless_interrupted(call, site_send_disks(call, position));
    }
    if (err == RT_OK && drops_for_disks(site)) {
        return RT_CANCELLED;
    }

    if (err == RT_OK && out->cut.id == 0) {
        position = pages;
        make_cut(site);
        err = unless_interrupted(call, out->cut.id != 0 ? RT_OK : RT_IN_USE);
    }

    if (err == RT_OK) {
        site_step(site, REPLICA_STEP_SEND);
        err = unless_interrupted(call, site_send_log(call, position > pages ? position : pages));
    }
    if (err != RT_OK) {
        return err;
    }

    site_step(site, "commit");
    const struct replica_message commit = {.op = REPLICA_OP_COMMIT,
                                           .base = out->base,
                                           .transfer = out->transfer,
                                           .position = pages + out->sealed.pages,
                                           .cut = out->cut.id,
                                           .keep = out->cut.keep,
                                           .consistent = out->cut.consistent};
    err = unless_interrupted(call, site_call_ask(call, commit));
    if (err == RT_OK) {
        finish_cycle(call);
    }
    return err;
}

/* Continues replication from the replica's answer to "open". Returns IN_USE if nothing is wrong
 * but it is too early to send. */
RT_BLOCKS static enum rt_error replicate(struct site_call *call)
{
    struct site *site = call->site;
    struct site_state *state = &site->state;
    const struct replica_message *answer = &call->answer;
    uint64_t newest = answer->transfer > answer->base ? answer->transfer : answer->base;
    state->last_id = newest > state->last_id ? newest : state->last_id;
    if (state->out.cut.id != 0 && answer->base == state->out.cut.id) {
        finish_cycle(call);
        return RT_OK;
    }
    if (state->out.phase != SITE_UNTRACKED && !is_in_sequence(site, answer)) {
        site_log_drop(site, "the replica is not at the cut that the log follows");
        return RT_OK;
    }
    if (drops_for_disks(site) || !has_work(site)) {
        return RT_OK;
    }
    if (state->out.exported && is_seeding(site) && !answer->imported) {
        return RT_IN_USE;
    }
    if (state->out.phase == SITE_UNTRACKED) {
        begin_copy(site, answer->base);
    }
    return send_cut(call);
}

/* Connects to the replica and continues replication. If this site may not send, only exchanges its
 * status. */
RT_BLOCKS static enum rt_error contact(struct site *site, struct site_call *call)
{
    const struct replica_message request = {.op = may_send(site) ? REPLICA_OP_OPEN
                                                                 : REPLICA_OP_STATUS};
    enum rt_error err = site_call_begin(call, site, site->state.out.to, request);
    err = unless_interrupted(call, err);
    return err == RT_OK && request.op == REPLICA_OP_OPEN ? replicate(call) : err;
}

/* ---- a hand-over: replica.h R6 ---- */

/* Returns whether a completed unplanned failover has replaced the hand-over. */
static bool is_replaced(const struct site *site)
{
    struct replica_claim rival = site_rival(site);
    return rival.life.unplanned > site->state.life.unplanned && !rival.is_pending;
}

/* Fails the order of a hand-over that has passed its deadline. The take-over request may have
 * arrived, so the VM must not start here again. */
RT_BLOCKS static void fail_if_overdue(struct site *site)
{
    const struct site_state *state = &site->state;
    char why[REPLICA_REASON_BYTES];
    if (state->start.answer_by != 0 && site_clock(site) >= state->start.answer_by) {
        site_fail_start(
            site,
            format_text(why, sizeof why,
                        REASON(UNREACHABLE, "%s has not taken over; the VM stays off here, and "
                                            "starts there if it still does"),
                        site->vm->sites[state->out.to].name));
        site_commit(site);
    }
}

/* Asks the replica to take over. The sender repeats this until the replica is the primary, even
 * across a restart. */
RT_BLOCKS static enum rt_error hand_over(struct site *site, struct site_call *call)
{
    struct site_state *state = &site->state;
    const struct replica_message request = {.op = REPLICA_OP_TAKE_OVER,
                                            .cut = state->start.cut,
                                            .request = state->start.request,
                                            .reverse = state->reverse};
    enum rt_error err = site_call_begin(call, site, state->out.to, request);
    err = unless_interrupted(call, err);
    if (err == RT_CANCELLED) {
        return err;
    }
    if (err != RT_OK && !is_replaced(site)) {
        fail_if_overdue(site);
        return unless_interrupted(call, err);
    }
    if (err != RT_OK) {
        site_fail_start(site, SITE_REPLACED);
    }
    site_step(site, "handed over");
    site_extend(site);
    site_commit(site);
    return RT_OK;
}

/* Makes one attempt at the sender's next task: the hand-over of a planned failover, the export of
 * the first copy, or contacting the replica. */
RT_BLOCKS static enum rt_error attempt(struct site *site, struct site_call *call)
{
    *call = (struct site_call){.site = site, .peer = site->state.out.to};
    if (site->state.handing_over) {
        return hand_over(site, call);
    }
    if (is_seeding(site) && site->vm->first.seed == REPLICA_BY_MEDIA && !site->state.out.exported &&
        has_work(site)) {
        site_log_drop(site, NULL);
        begin_copy(site, 0);
        return site_export(site);
    }
    return contact(site, call);
}

/* ---- turns ---- */

/* Adds the site to the node's queue of senders unless it is there. Returns whether it is among
 * the first `max_transfers`. */
static bool has_turn(struct site *site)
{
    struct replica_service *service = site->relation->service;
    struct site **link = &service->senders;
    uint32_t ahead = 0;
    for (; *link != NULL && *link != site; link = &(*link)->sender.next) {
        ahead++;
    }
    *link = site;
    return ahead < service->settings->max_transfers;
}

/* Removes the site from the node's queue of senders, if it is in it, and wakes those that may now
 * transfer. */
static void give_turn_up(struct site *site)
{
    struct replica_service *service = site->relation->service;
    struct site **link = &service->senders;
    while (*link != NULL && *link != site) {
        link = &(*link)->sender.next;
    }
    if (*link == NULL) {
        return;
    }
    *link = site->sender.next;
    site->sender.next = NULL;
    struct site *first = service->senders;
    for (uint32_t i = 0; first != NULL && i < service->settings->max_transfers; i++) {
        rt_signal_all(site->rt, &first->changed);
        first = first->sender.next;
    }
}

/* Returns whether the next attempt counts against `max_transfers`. Copies and comparisons do
 * not, because they take hours and would keep all logs waiting. */
static bool needs_turn(const struct site *site)
{
    return site->relation->service->settings->max_transfers > 0 && !site->state.handing_over &&
           !site->job.is_mirroring && site->state.out.phase == SITE_TRACKING && has_work(site);
}

/* ---- the task ---- */

/* Notes the result of an attempt, and returns the delay before the next. `rested` is the
 * previous delay. */
static rt_time judge_attempt(const struct site_call *call, enum rt_error err, rt_time rested)
{
    struct site *site = call->site;
    struct site_sender *sender = &site->sender;
    uint32_t status = err == RT_DENIED ? call->answer.status : 0;
    char why[REPLICA_REASON_BYTES];

    if (err == RT_CANCELLED) {
        return RT_S;
    }
    /* A site that is starting, or moving between nodes, gets a few seconds. */
    if (status == REPLICA_HTTP_OTHER_NODE && rested < SITE_RETRY_NS) {
        RT_REACHED("the receiving site is starting or moving");
        return rested + RT_S;
    }
    /* A planned failover or a move waits, and the replica still merges what came before. */
    if (status == REPLICA_HTTP_BUSY &&
        (vms_has(site->relation->record, VMS_FAILOVER) || site->job.awaited != 0)) {
        site_sender_succeeds(site);
        return rested < RT_S ? rested + (rested / 4) + HURRIED_RETRY_NS : RT_S;
    }
    if (err == RT_OK || err == RT_IN_USE || status == REPLICA_HTTP_BUSY) {
        site_sender_succeeds(site);
        return err == RT_OK ? 0 : err == RT_IN_USE ? RETRY_NS_MAX : RT_S;
    }

    if (strcmp(site_call_why(call, err, why), sender->trouble) != 0) {
        site_say(site, REPLICA_ERROR, why,
                 RECORD_VALUES(replica_error, .cause = reason_cause(why)));
    }
    format_text(sender->trouble, sizeof sender->trouble, "%s", why);
    if (status == REPLICA_HTTP_NOT_RESIZED) {              /* R11 */
        RT_ASSERT(site->rt, call->epoch == sender->epoch); /* or the call would be CANCELLED */
        format_text(sender->halt, sizeof sender->halt, "%s", why);
    }

    sender->refusal = status;
    sender->failures++;
    if (site->vm->is_job && has_work(site)) {
        return site_job_retry_ns(site, status != 0);
    }
    return rested < SITE_RETRY_NS      ? SITE_RETRY_NS
           : 2 * rested < RETRY_NS_MAX ? 2 * rested
                                       : RETRY_NS_MAX;
}

void site_sender(struct site *site)
{
    struct rt *rt = site->rt;
    rt_time rest = 0, rest_until = 0;
    while (!site->closed) {
        bool wants = site->state.handing_over || has_work(site) || rest > 0;
        bool is_aimed = site->state.out.to != REPLICA_NO_SITE;
        bool speaks = is_aimed && site_host_sends(site->relation);
        bool is_due = speaks && (site->sender.prompt || (wants && rt_now(rt) >= rest_until));

        if (!is_due || !needs_turn(site)) {
            give_turn_up(site);
        }

        if (!is_aimed || (is_due && needs_turn(site) && !has_turn(site))) {
            site_wait(rt, &site->changed, RT_FOREVER); /* until site_sender_aim, or give_turn_up */
        } else if (!speaks) {
            site_wait(rt, &site->changed, rt_now(rt) + RT_S);
        } else if (is_due) {
            struct site_call call;
            site->sender.prompt = false;
            rt_serves(rt, site_sending_thing(site));
            enum rt_error err = attempt(site, &call);
            rt_serves(rt, rt_nothing());
            site_call_end(&call);
            give_turn_up(site);
            rest = judge_attempt(&call, err, rest);
            rest_until = rt_now(rt) + rest;
            site_report(site);
            rt_signal_all(rt, &site->changed);
        } else {
            rt_time until = until_copy(site); /* at the latest, site_tick ends the wait */
            site_wait(rt, &site->changed,
                      wants       ? rest_until
                      : until > 0 ? rt_now(rt) + until
                                  : RT_FOREVER);
        }
    }
    give_turn_up(site);
}
