/* cluster/storage/lun_reservation.c - the protocols of LUNs outside of clusters: one that all nodes
 * share, and one whose reservation is the record of its owner (lun_record.h).
 *
 *     look ──► judge ──► register ──► look ──► preempt the holder that was judged ──► look
 *
 * The array refuses that preemption if the holder has changed its key, or has preempted this node.
 * So however long a node hangs between two steps, it replaces no record that it has not judged. */
#include "cluster/storage/lun_parts.h"
#include "cluster/storage/lun_permit.h"
#include "san/iscsi/iscsi_round_trip.h"

#define CHALLENGE_NS INT64_C(7000000000)
/* Stays below the 30 s that a step of a move may take. */
#define CHALLENGE_NS_MAX INT64_C(20000000000)
#define LOOK_NS          INT64_C(250000000)
#define LOOK_ROUND_TRIPS 2 /* One command reads the keys, and one the reservation. */
#define ROUNDS_MAX       (3 * LUN_CONTESTS_MAX) /* One contest takes up to three rounds. */

/* Unlike other commands, a registration does not wait for a path by itself. */
enum rt_error lun_register_own_key(struct rt *rt, const struct lun *lun, rt_time deadline)
{
    for (;;) {
        enum rt_error err =
            iscsi_disk_reserve(rt, lun->disk, ISCSI_REGISTER, lun->key, 0, 0, deadline);
        if (err != RT_RESET) {
            return err;
        }
        err = iscsi_disk_await_reachable(rt, lun->disk, true, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
}

RT_BLOCKS static enum rt_error reserve(struct rt *rt, const struct lun *lun, rt_time deadline)
{
    return iscsi_disk_reserve(rt, lun->disk, ISCSI_RESERVE, lun->key, 0, LUN_RESERVATION_TYPE,
                              deadline);
}

/* DENIED is no error here: all registered nodes may write, whoever holds the reservation. */
enum rt_error lun_reserve_again(struct rt *rt, const struct lun *lun, rt_time deadline)
{
    enum rt_error err = lun_register_own_key(rt, lun, deadline);
    err = err != RT_OK ? err : reserve(rt, lun, deadline);
    return err == RT_DENIED ? RT_OK : err;
}

/* ---- a LUN that all share ---- */

RT_BLOCKS static enum rt_error take_shared(struct rt *rt, struct lun *lun,
                                           const struct lun_taker *taker, rt_time deadline)
{
    (void)taker;
    return lun_reserve_again(rt, lun, deadline);
}

/* Runs a request on a shared LUN (L5). Nobody preempts a node there, so a missing key was
 * forgotten by the array and is registered again. */
RT_BLOCKS static enum rt_error run_shared(struct rt *rt, struct lun *lun,
                                          struct rt_disk_request *request, rt_time deadline)
{
    enum rt_error err = iscsi_disk_run(rt, lun->disk, request, deadline);
    if (err == RT_DENIED) {
        RT_REACHED("a node registers again on a shared LUN");
        err = lun_register_own_key(rt, lun, deadline);
        err = err != RT_OK ? err : iscsi_disk_run(rt, lun->disk, request, deadline);
    }
    if (err == RT_RESET || err == RT_TIMED_OUT) {
        RT_REACHED("a request to a shared LUN is in doubt");
        /* Wait until the array is back, because until then the request may still take effect. */
        (void)!iscsi_disk_settle(rt, lun->disk, RT_FOREVER);
    }
    return err;
}

const struct lun_protocol lun_shared_protocol = {.take = take_shared, .run = run_shared};

/* ---- a LUN with one owner ---- */

struct contest {
    struct lun *lun;
    const struct lun_taker *taker;
    rt_time deadline;
    struct iscsi_reservation now;
    bool has_registered;
    bool has_outwaited; /* The holder with the key `silent` has not answered in time. */
    uint64_t silent;
};

RT_BLOCKS static enum rt_error look(struct rt *rt, struct contest *c)
{
    c->deadline = iscsi_disk_deadline(rt, c->lun->disk, c->deadline);
    return iscsi_disk_reservation(rt, c->lun->disk, &c->now, c->deadline);
}

static bool is_foreign(const struct lun *lun, uint64_t key)
{
    return key != lun->key && !lun_has_permit(lun, key);
}

/* Returns what the reservation last read shows: the holder's record, and any VM for which another
 * node asks for the LUN. */
static struct lun_finding finding_of(const struct contest *c)
{
    struct lun_finding finding = {.record = lun_record_of(c->now.holder), .asked_for = LUN_NO_VM};
    for (uint32_t i = 0; i < c->now.key_count; i++) {
        struct lun_record other = lun_record_of(c->now.keys[i]);
        if (other.standing == LUN_ASKED_FOR && other.node != c->lun->settings->key) {
            finding.asked_for = other.vm;
        }
    }
    return finding;
}

/* Returns DENIED if the LUN is no longer wanted, or the taker's permit was revoked (lun_permit.h
 * K5). */
static enum rt_error check_wanted(const struct contest *c)
{
    const struct lun_permit *permit = c->taker->permit;
    if (permit != NULL && !iscsi_reservation_has(&c->now, lun_permit_key(permit))) {
        RT_REACHED("a permit is revoked while its node takes the LUN");
        return RT_DENIED;
    }
    return lun_is_wanted(c->taker) ? RT_OK : RT_DENIED;
}

/* Returns how long to wait for the owner to react. An owner with several paths may first have to
 * detect a dead one. That does not apply after a restart of the array, when the owner has logged
 * in again like this node. */
static rt_time patience_ns(const struct contest *c)
{
    const struct iscsi_session_options *paths = &c->lun->settings->target.session;
    bool may_lag = paths->portal_count > 1 && c->now.holder != 0;
    rt_time ns = CHALLENGE_NS + (may_lag ? paths->ping_interval_ns + paths->ping_timeout_ns : 0);
    return ns < CHALLENGE_NS_MAX ? ns : CHALLENGE_NS_MAX;
}

/* Returns the time after which a look that begins now shows that the array has stalled. */
static rt_time look_overdue_at(struct rt *rt, const struct contest *c)
{
    return rt_now(rt) + LUN_WATCH_NS + (LOOK_ROUND_TRIPS * iscsi_disk_round_trip_ns(c->lun->disk));
}

/* Returns `until`, or a later end of the wait if the array has answered after `overdue_at`. An
 * array that was silent for long has not answered the owner either. */
static rt_time allow_for_stall(struct rt *rt, const struct contest *c, rt_time overdue_at,
                               rt_time until)
{
    rt_time anew = iscsi_disk_deadline(rt, c->lun->disk, rt_now(rt) + CHALLENGE_NS);
    return rt_now(rt) > overdue_at && anew > until ? anew : until;
}

/* Polls until the record changes or its node has been silent too long. Returns DENIED if that
 * node objects. */
RT_BLOCKS static enum rt_error await_answer(struct rt *rt, struct contest *c, uint32_t vm)
{
    const uint64_t holder = c->now.holder;
    /* The owner's defence takes round trips too, which are assumed to be as long as this node's. */
    rt_time until = iscsi_disk_deadline(rt, c->lun->disk, rt_now(rt) + patience_ns(c));
    rt_time overdue_at = look_overdue_at(rt, c);
    /* The target of an abandoned migration may be waiting too, and must not win (K5). */
    enum rt_error err =
        holder != 0 ? lun_revoke_permits(rt, c->lun, vm, c->taker->permit, c->deadline) : RT_OK;
    until = allow_for_stall(rt, c, overdue_at, until);
    while (err == RT_OK && rt_now(rt) < until) {
        overdue_at = look_overdue_at(rt, c);
        err = rt_sleep_until(rt, rt_now(rt) + LOOK_NS);
        err = err != RT_OK ? err : look(rt, c);
        if (err != RT_OK || c->now.holder != holder) {
            return err;
        }
        if (holder != 0 && !iscsi_reservation_has(&c->now, c->lun->key)) {
            RT_REACHED("the owner of a LUN defends it");
            return RT_DENIED;
        }
        until = allow_for_stall(rt, c, overdue_at, until);
        err = check_wanted(c);
    }
    c->has_outwaited = true;
    c->silent = holder;
    return err;
}

/* Preempts and aborts `key`. Returns DENIED if that key or this node's key is gone. */
RT_BLOCKS static enum rt_error preempt(struct rt *rt, const struct contest *c, uint64_t key)
{
    return iscsi_disk_reserve(rt, c->lun->disk, ISCSI_PREEMPT_AND_ABORT, c->lun->key, key,
                              LUN_RESERVATION_TYPE, c->deadline);
}

/* Takes the reservation, and then preempts all other keys. The array grants it to one contender,
 * so only that node removes the others (L2). After a refusal, reading the reservation again
 * shows why. */
RT_BLOCKS static enum rt_error seize(struct rt *rt, struct contest *c)
{
    const struct iscsi_reservation *now = &c->now;
    enum rt_error err = now->holder == 0             ? reserve(rt, c->lun, c->deadline)
                        : now->holder != c->lun->key ? preempt(rt, c, now->holder)
                                                     : RT_OK;
    for (uint32_t i = 0; i < now->key_count && err == RT_OK; i++) {
        if (now->keys[i] != now->holder && is_foreign(c->lun, now->keys[i])) {
            err = preempt(rt, c, now->keys[i]);
        }
    }
    return err == RT_OK || err == RT_DENIED ? look(rt, c) : err;
}

/* Returns whether this node holds the reservation and no foreign key is left. A node that is
 * giving the LUN up tolerates the keys of its successors. */
static bool has_won(const struct contest *c)
{
    for (uint32_t i = 0; c->lun->state != LUN_GIVING && i < c->now.key_count; i++) {
        if (is_foreign(c->lun, c->now.keys[i])) {
            return false;
        }
    }
    return c->now.holder == c->lun->key;
}

/* Competes for the reservation. Each round judges the record last read, and takes one step.
 * Returns REFUSED if the owner was asked and has not answered. */
RT_BLOCKS static enum rt_error contend(struct rt *rt, struct contest *c)
{
    struct lun *lun = c->lun;
    enum rt_error err = look(rt, c);

    /* A node that does not hold the LUN may have paths that a preemption has left without a key. */
    bool needs_key = lun->state == LUN_TAKING;
    for (uint32_t round = 0; round < ROUNDS_MAX && err == RT_OK; round++) {
        const struct lun_finding finding = finding_of(c);
        struct lun_record next = {0};
        enum lun_decision verdict = c->taker->judge(c->taker->context, &finding, &next);
        bool is_silent = c->has_outwaited && c->silent == c->now.holder;
        if (is_silent && verdict == LUN_ASK) {
            RT_REACHED("the owner of a LUN does not answer a node that asks");
            return RT_REFUSED;
        }
        verdict = is_silent && verdict != LUN_REFUSE ? LUN_TAKE : verdict;
        if (verdict == LUN_REFUSE || check_wanted(c) != RT_OK) {
            return RT_DENIED;
        }

        if (verdict != LUN_TAKE) {
            next.standing = verdict == LUN_CHALLENGE ? LUN_CLAIMED : LUN_ASKED_FOR;
        }

        uint64_t key = lun_record_key(next);
        if (needs_key || key != lun->key || !iscsi_reservation_has(&c->now, key)) {
            needs_key = false;
            lun->key = key;
            c->has_registered = true;
            err = lun_register_own_key(rt, lun, c->deadline);
            err = err != RT_OK ? err : look(rt, c);
        } else if (verdict != LUN_TAKE) {
            err = await_answer(rt, c, next.vm);
        } else if (has_won(c)) {
            return RT_OK;
        } else {
            err = seize(rt, c);
        }
    }
    return err != RT_OK ? err : RT_DENIED;
}

/* Competes for the reservation of a LUN that has one owner. If denied or refused, removes the key
 * that it registered, unless this node is the holder. */
RT_BLOCKS static enum rt_error take_owned(struct rt *rt, struct lun *lun,
                                          const struct lun_taker *taker, rt_time deadline)
{
    struct contest c = {.lun = lun, .taker = taker, .deadline = deadline};
    enum rt_error err = contend(rt, &c);
    /* The holder stays registered: without it the LUN would have no record. */
    if ((err == RT_DENIED || err == RT_REFUSED) && c.has_registered &&
        lun_record_of(c.now.holder).node != lun->settings->key) {
        (void)!iscsi_disk_reserve(rt, lun->disk, ISCSI_REGISTER, 0, 0, 0,
                                  iscsi_disk_deadline(rt, lun->disk, c.deadline));
    }
    return err;
}

RT_BLOCKS static enum rt_error run_owned(struct rt *rt, struct lun *lun,
                                         struct rt_disk_request *request, rt_time deadline)
{
    return iscsi_disk_run(rt, lun->disk, request, deadline);
}

/* Decides whether a releasing node writes its parting record. It does unless a successor has
 * taken the LUN already, and also if the array has forgotten the record. */
static enum lun_decision judge_parting(void *context, const struct lun_finding *found,
                                       struct lun_record *next)
{
    const struct lun_record *parting = context;
    *next = *parting;
    return found->record.node == parting->node || found->record.standing == LUN_UNRESERVED
               ? LUN_TAKE
               : LUN_REFUSE;
}

RT_BLOCKS static enum rt_error release_owned(struct rt *rt, struct lun *lun,
                                             const struct lun_record *parting, rt_time deadline)
{
    struct lun_record record = *parting;
    const struct lun_taker taker = {.judge = judge_parting, .context = &record};
    return take_owned(rt, lun, &taker, deadline);
}

const struct lun_protocol lun_owned_protocol = {
    .take = take_owned, .run = run_owned, .release = release_owned};
