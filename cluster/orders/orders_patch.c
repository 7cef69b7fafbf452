/* cluster/orders/orders_patch.c - drains, reboots and refills each host of a cluster in turn (O8).
 *
 *       ┌──────────────────────────── the next host ───────────────────────────┐
 *       ▼                                                                      │
 *     BEFORE_DRAIN ──► DRAINING ──► BEFORE_REBOOT ──► REBOOTING ──► REFILLING ─┘
 *                         └──────────────┴────────────────┴── it fails ──▲
 *
 * A drain that fails is first repeated up to `retries_max` times, while the host stays paused.
 * Each arrow is one transaction on the order's entry, and so is made once. Every member looks at the
 * entry: the host does what only it can do, and the leader does the rest.
 *
 * With `unmovable: shut-down`, the patch waits for the VM to boot before it goes on, for at most
 * the `reboot-timeout`. If the node crashes before the VM has stopped, or does not come back
 * in time, the usual rules for a lost or absent node apply. If the node was paused before its
 * turn, the VM runs on and the node fails, because a paused node would not start the VM again. A
 * VM outside the cluster or with `ha: ignored` starts again even without `starts-with-node`,
 * except under `procedure: windows`. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"
#include "cluster/groups/groups_orders.h"
#include "cluster/members/spare.h"
#include "cluster/pool/ceph.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"
#include "rt/reason.h"

#include <string.h>

#define REBOOTED_KEY                                                                               \
    "rebooted" /* the store's key for the id of the last order that rebooted the node */
#define NO_MEMBER REASON(WRONG_STATE, "it does not belong to the cluster")

static uint32_t member_of(const struct job *job)
{
    return orders_member_of(job->orders, job->order.host);
}

/* Records a step of the patch for the host at index `at` in the order. */
static void record_step(const struct job *job, uint32_t at, enum patch_step step, const char *why)
{
    const struct stored_order *order = &job->order;
    struct member_info info;
    members_info(job->orders->with.members, orders_member_of(job->orders, order->patch.hosts[at]),
                 &info);
    const struct patch_step_fields fields = {
        .order = (int64_t)order->id,
        .request = order->first_request,
        .host = order->patch.hosts[at],
        .step = step,
    };
    rt_record(job->orders->rt, &orders_record_kinds[ORDERS_PATCH_STEP], record_values(&fields),
              why != NULL ? why : info.name);
}

/* ---- transitions: each returns whether its commit is known to have succeeded ---- */

/* Sets the phase and its time limit, and notes the members' incarnations and the finisher. It does
 * not write the order. */
static void set_phase(struct job *job, enum patch_phase phase)
{
    struct patch_state *patch = &job->order.patch;
    patch->phase = phase;
    job->order.limit_ns = phase == PATCH_REBOOTING ? patch->reboot_ns
                          : phase == PATCH_DRAINING || phase == PATCH_REFILLING
                              ? ORDERS_STANDSTILL_NS
                              : patch->wait_ns;
    job_note_members(job);
}

/* Plans the moves of that phase, and pauses or resumes the host with them. */
RT_BLOCKS static bool begin_moves(struct job *job, enum patch_phase phase)
{
    struct stored_order *order = &job->order;
    bool drains = phase == PATCH_DRAINING;
    set_phase(job, phase);
    struct placement *picture = job_picture(job);
    if (picture == NULL) {
        job_idle(job);
        return false;
    }
    order->excluded = drains ? 0 : ~member_set_of(member_of(job));
    for (uint32_t i = 0; i < order->move_count; i++) {
        struct order_move *move = &order->moves[i];
        const bool refills = !drains && order->patch.refills && !order->patch.was_paused;
        if (job_is_bulk_move(job, move)) {
            job_reset_bulk_move(job, move, refills);
        } else {
            move->state =
                drains || (refills && move->state != MOVE_SKIPPED) ? MOVE_WAITING : MOVE_SKIPPED;
        }
    }
    job_plan(job, picture);
    rt_free(job->orders->rt, picture);
    /* A pause that was there before is the administrator's, who may have ended it meanwhile. */
    bool is_made =
        !drains && order->patch.was_paused ? job_write(job) : job_write_with_pause(job, drains);
    job->told_resumed |= is_made && !drains ? member_set_of(order->patch.at) : 0;
    return is_made;
}

RT_BLOCKS static bool next_host(struct job *job)
{
    struct patch_state *patch = &job->order.patch;
    patch->at++;
    patch->retries = 0;
    job->order.host = patch->hosts[patch->at < patch->count ? patch->at : 0];
    set_phase(job, PATCH_BEFORE_DRAIN);
    return job_write(job);
}

/* Marks the current host as failed. If its drain had begun, the patch goes on to refill the
 * host. */
RT_BLOCKS static void fail_host(struct job *job, const char *why)
{
    struct patch_state *patch = &job->order.patch;
    uint32_t at = patch->at;
    patch->cause = patch->failed == 0 ? (uint8_t)reason_cause(why) : patch->cause;
    patch->failed |= member_set_of(at);
    if (patch->phase == PATCH_BEFORE_DRAIN ? next_host(job) : begin_moves(job, PATCH_REFILLING)) {
        record_step(job, at, PATCH_FAILED, why);
    }
}

/* Begins the last step of a failed drain anew, which moves what is left. Fails the host if it has no
 * retry left, or if it is overdue and another member has to act for it. */
RT_BLOCKS static void retry_drain(struct job *job, const char *why)
{
    struct patch_state *patch = &job->order.patch;
    if (patch->retries == patch->retries_max || job->order.host != job->orders->settings->self) {
        fail_host(job, why);
        return;
    }
    patch->retries++;
    if (job_write(job)) {
        record_step(job, patch->at, PATCH_DRAINS, NULL);
    }
}

/* ---- the phases ---- */

/* Returns why the cluster cannot let the host go now, or NULL. */
static const char *obstacle(const struct job *job, bool *is_mending)
{
    const struct orders *orders = job->orders;
    struct member_info info;
    members_info(orders->with.members, member_of(job), &info);
    if (info.state != MEMBER_IN || !info.in_view) {
        return REASON(NODE_DOWN, "it is down or cut off");
    }
    if (!job->order.patch.risks_quorum &&
        !members_can_spare(orders->with.members, member_of(job))) {
        return REASON(NO_REDUNDANCY, "the cluster would lose its quorum without it");
    }
    return job->order.patch.is_heedless ? NULL : orders_keep_host(orders, is_mending);
}

/* Returns whether the cluster can let the host go. If not, waits a moment, or fails the host
 * after the deadline. */
RT_BLOCKS static bool may_go_on(struct job *job)
{
    bool is_mending = false;
    const char *why = obstacle(job, &is_mending);
    job->changed_at = is_mending ? rt_now(job->orders->rt) : job->changed_at;
    if (why != NULL && job_is_late(job)) {
        fail_host(job, why);
    } else if (why != NULL) {
        if (why != job->told_obstacle) {
            record_step(job, job->order.patch.at, PATCH_WAITS, why);
        }
        job->told_obstacle = why;
        job_idle(job);
    }
    return why == NULL;
}

/* Begins the drain of the present host once the cluster can do without it, or skips a host that is
 * not a member. Nodes other than the leader only wait. */
RT_BLOCKS static void before_drain(struct job *job)
{
    struct patch_state *patch = &job->order.patch;
    uint32_t at = patch->at;
    if (!orders_status(job->orders).leads) {
        job_idle(job);
    } else if (!members_has(job->orders->with.members, member_of(job))) {
        if (next_host(job)) {
            record_step(job, at, PATCH_SKIPPED, NO_MEMBER);
        }
    } else if (may_go_on(job)) {
        patch->was_paused = groups_is_paused(job->orders->with.groups, member_of(job));
        if (begin_moves(job, PATCH_DRAINING)) {
            record_step(job, at, PATCH_DRAINS, NULL);
        }
    }
}

/* Returns whether the present host may take VMs down with it (O16). A host that stays paused could
 * not start them again. */
static bool may_stop_vms(const struct patch_state *patch)
{
    return patch->stops_unmovable && !patch->was_paused;
}

/* Returns whether the patch starts the VMs outside the cluster that it has stopped (O17). */
static bool restarts_lone_vms(const struct stored_order *order)
{
    return order->patch.stops_unmovable && !order->follows_windows;
}

/* Evacuates the VMs that the planned moves have left, and returns whether the host may reboot. If
 * not, `why` says that a VM fits nowhere, or has the cause of a failed migration. The leader gets
 * here only if the host is overdue. */
RT_BLOCKS static bool evacuate_rest(struct job *job, char why[PLACEMENT_WHY_BYTES])
{
    struct groups *groups = job->orders->with.groups;
    const bool is_here = job->order.host == job->orders->settings->self;
    if (is_here && groups_evacuate(groups, 0, NULL)) {
        return true;
    }
    const bool may_stop = may_stop_vms(&job->order.patch);
    const uint32_t cause = is_here ? groups_cause_of_stay(groups) : CAUSE_STALLED;
    const struct drain_rest rest = job_explain_rest(job, why, PLACEMENT_WHY_BYTES);
    if (may_stop && is_here && cause != CAUSE_BUSY && rest.unmovable > 0 && rest.movable == 0) {
        RT_REACHED("a patch leaves an unmovable VM on its host");
        return true;
    }
    if (may_stop || rest.unmovable == 0) {
        format_reason(why, PLACEMENT_WHY_BYTES, cause, "not all its VMs could move away");
    }
    return false;
}

/* Advances the moves of the drain. When they are over, plans those of guests without HA. After these it evacuates any remaining VMs and volumes,
 * and enters PATCH_BEFORE_REBOOT, or fails the host. */
RT_BLOCKS static void draining(struct job *job)
{
    const bool is_here = job->order.host == job->orders->settings->self;
    char why[PLACEMENT_WHY_BYTES];
    if (!job_look_at_moves(job)) {
        return;
    }
    if (!job_member_lives(job, member_of(job)) || job->order.finisher != member_of(job)) {
        fail_host(job, REASON(NODE_DOWN, "it left the cluster while it was being drained"));
    } else if (is_here && job_plan_bulk(job)) {
        (void)job_write(job);
    } else if (!evacuate_rest(job, why)) {
        retry_drain(job, why);
    } else if (job_bulk_obstacle(job) != NULL || job_drain_volumes(job) != NULL) {
        retry_drain(job, job->why);
    } else {
        if (restarts_lone_vms(&job->order)) {
            vms_note_running(job->orders->with.vms);
        }
        set_phase(job, PATCH_BEFORE_REBOOT);
        (void)job_write(job);
    }
}

/* On the leader, checks again that the host can go, and begins its reboot. Another member may
 * have been lost during the drain. */
RT_BLOCKS static void before_reboot(struct job *job)
{
    if (!orders_status(job->orders).leads) {
        job_idle(job);
    } else if (may_go_on(job)) {
        set_phase(job, PATCH_REBOOTING);
        if (job_write(job)) {
            record_step(job, job->order.patch.at, PATCH_REBOOTS, NULL);
        }
    }
}

static bool has_rebooted(const struct job *job, const uint8_t id[sizeof(uint64_t)])
{
    uint8_t stored[sizeof(uint64_t)];
    uint32_t length = 0;
    return rt_store_get(job->orders->rt, REBOOTED_KEY, stored, sizeof stored, &length) == RT_OK &&
           length == sizeof stored &&
           (memcmp(stored, id, sizeof stored) == 0 || RT_PLANTED(old_reboot_counts));
}

/* On the host, shuts down and reboots, and afterwards begins the refill. A host that has merely
 * crashed meanwhile begins again. The leader fails a host that is late. */
RT_BLOCKS static void rebooting(struct job *job)
{
    struct orders *orders = job->orders;
    struct patch_state *patch = &job->order.patch;
    uint8_t id[sizeof(uint64_t)];
    encode_u64(&(struct encoder){.bytes = id, .capacity = sizeof id}, job->order.id);
    if (job->order.host != orders->settings->self) {
        if (orders_status(orders).leads && job_is_late(job)) {
            fail_host(job, REASON(NODE_DOWN, "it did not rejoin the cluster in time"));
        } else {
            job_idle(job);
        }
    } else if (has_rebooted(job, id)) {
        if (restarts_lone_vms(&job->order)) {
            vms_start_noted(orders->with.vms);
        }
        patch->patched |= member_set_of(patch->at);
        if (begin_moves(job, PATCH_REFILLING)) {
            record_step(job, patch->at, PATCH_REFILLS, NULL);
        }
    } else {
        (void)job_shut_down(job);
        (void)!rt_store_put(orders->rt, REBOOTED_KEY, id, sizeof id, rt_now(orders->rt) + RT_S);
        rt_record(orders->rt, &orders_record_kinds[ORDERS_REBOOTS],
                  RECORD_VALUES(order_reboots, .order = (int64_t)job->order.id), "");
        (void)!rt_sleep_until(orders->rt, RT_FOREVER); /* until the power goes */
    }
}

/* Returns whether this node has just been patched, and should wait for VMs that it had shut down.
 * They get as much time as the node had. */
static bool awaits_starts(const struct job *job)
{
    const struct orders *orders = job->orders;
    const struct patch_state *patch = &job->order.patch;
    return patch->stops_unmovable && job->order.host == orders->settings->self &&
           (patch->patched >> patch->at & 1U) != 0 &&
           rt_now(orders->rt) - job->changed_at < patch->reboot_ns &&
           (groups_has_pending_start(orders->with.groups) ||
            vms_has_pending_start(orders->with.vms));
}

/* Moves VMs back to the host, and goes on to the next host. The host's pause state is recorded
 * here too, since the member that resumed the host may have been lost, or not have learnt of its
 * success. */
RT_BLOCKS static void refilling(struct job *job)
{
    struct groups *groups = job->orders->with.groups;
    const struct patch_state patch = job->order.patch;
    if (!job_look_at_moves(job)) {
        return;
    }
    if (awaits_starts(job)) {
        job_idle(job);
        return;
    }
    if ((job->told_resumed >> patch.at & 1U) == 0) {
        groups_record_pause(groups, member_of(job), groups_is_paused(groups, member_of(job)));
    }
    if (next_host(job) && (patch.patched >> patch.at & 1U) != 0) {
        record_step(job, patch.at, PATCH_DONE, NULL);
    }
}

/* ---- the patch as a whole ---- */

/* Returns why the patch begins no further host, or NULL. */
static const char *reason_to_stop(const struct orders *orders, const struct patch_state *patch)
{
    uint32_t failed = 0;
    for (uint32_t at = 0; at < patch->count; at++) {
        failed += (patch->failed >> at & 1U) != 0;
    }
    if (failed > patch->failed_max) {
        return REASON(LIMIT, "too many nodes had failed");
    }
    return rt_wall_clock(orders->rt) >= patch->stop_at ? REASON(TIME_LIMIT, "its time was up")
                                                       : NULL;
}

bool patch_is_over(const struct orders *orders, const struct patch_state *patch)
{
    return patch->phase == PATCH_BEFORE_DRAIN &&
           (patch->at == patch->count || reason_to_stop(orders, patch) != NULL);
}

/* Records every host's result and ends the order. The member that made a step may have been lost
 * before it could record the step. */
RT_BLOCKS static void end_patch(struct job *job)
{
    const struct patch_state *patch = &job->order.patch;
    const char *failure = patch->at < patch->count ? reason_to_stop(job->orders, patch) : NULL;
    for (uint32_t at = 0; at < patch->count; at++) {
        if (at >= patch->at) {
            record_step(job, at, PATCH_SKIPPED, failure);
        } else if (((patch->patched | patch->failed) >> at & 1U) != 0) {
            bool is_done = (patch->patched >> at & 1U) != 0;
            record_step(job, at, is_done ? PATCH_DONE : PATCH_FAILED, is_done ? NULL : "it failed");
        } else {
            record_step(job, at, PATCH_SKIPPED, NO_MEMBER);
        }
    }
    if (patch->failed != 0) { /* An order in the older format has no cause. */
        failure = format_reason(job->why, sizeof job->why,
                                patch->cause != CAUSE_NONE ? patch->cause : CAUSE_UNSPECIFIED,
                                "not all nodes were patched");
    }
    job_end_in_cluster(job, failure != NULL ? OUTCOME_FAILED : OUTCOME_SUCCEEDED,
                       failure != NULL ? failure : "");
}

/* Resets this node's state of the moves when the patch enters another phase. Returns false while
 * moves of the old phase are still running. */
static bool follow_phase(struct job *job)
{
    const struct patch_state *patch = &job->order.patch;
    uint32_t phase = 1 + ((uint32_t)patch->at * PATCH_PHASES) + patch->phase;
    if (job->phase != phase && job->tasks == 0) {
        job->phase = phase;
        job->told_obstacle = NULL;
        job->moves_from = rt_now(job->orders->rt) + ORDERS_SETTLE_NS;
        for (uint32_t i = 0; i < job->order.move_count; i++) {
            job->moves[i].state = MOVE_WAITING;
        }
    }
    return job->phase == phase;
}

void job_patch(struct job *job)
{
    static void (*const phases[PATCH_PHASES])(struct job *job) = {
        [PATCH_BEFORE_DRAIN] = before_drain,   [PATCH_DRAINING] = draining,
        [PATCH_BEFORE_REBOOT] = before_reboot, [PATCH_REBOOTING] = rebooting,
        [PATCH_REFILLING] = refilling,
    };
    const struct patch_state *patch = &job->order.patch;
    ceph_note_patch(job->orders->with.pool, true);
    while (job_read_with_lease(job)) {
        bool is_over = patch_is_over(job->orders, patch);
        const bool keeps_vms = may_stop_vms(patch) && patch->phase == PATCH_REBOOTING;
        groups_keep_vms_on(job->orders->with.groups, keeps_vms ? member_set_of(member_of(job)) : 0);
        if (is_over && orders_status(job->orders).leads) {
            end_patch(job);
        } else if (is_over || !follow_phase(job)) {
            job_idle(job);
        } else {
            phases[patch->phase](job);
        }
    }
    groups_keep_vms_on(job->orders->with.groups, 0);
    ceph_note_patch(job->orders->with.pool, false);
}
