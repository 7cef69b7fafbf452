/* cluster/storage/lun_member.c - registers, preempts and writes under the keys of a member. */
#include "cluster/storage/lun_member.h"

#include "cluster/storage/lun_parts.h"
#include "san/iscsi/iscsi_round_trip.h"

#define ALL_OTHERS UINT64_MAX /* As a victim's last key, selects all keys but the node's own. */
/* How long to wait for a path to come back, or for another member to help. */
#define SETTLE_NS INT64_C(10000000000)

uint64_t lun_key(const struct lun *lun)
{
    return lun->key;
}

bool lun_has_path(struct rt *rt, const struct lun *lun)
{
    struct iscsi_path_info path = {0};
    uint32_t count = lun->disk != NULL ? lun->settings->target.session.portal_count : 0;
    for (uint32_t i = 0; i < count && !path.works; i++) {
        iscsi_disk_path(rt, lun->disk, i, &path);
    }
    return path.works;
}

enum rt_error lun_await_reachable(struct rt *rt, struct lun *lun, bool reachable, rt_time deadline)
{
    enum rt_error err = lun_await_login(rt, lun, deadline);
    return err != RT_OK ? err : iscsi_disk_await_reachable(rt, lun->disk, reachable, deadline);
}

void lun_miss_portals(struct rt *rt, const struct lun *lun)
{
    const struct iscsi_session_options *session = &lun->settings->target.session;
    for (uint32_t i = 0; i < session->portal_count; i++) {
        rt_misses(rt, rt_peer(session->portals[i].ip4), 0);
    }
}

void lun_give_up(struct rt *rt, struct lun *lun)
{
    lun->key = 0;
    if (lun->disk != NULL) {
        iscsi_disk_abandon(rt, lun->disk);
    }
}

void lun_retire(struct rt *rt, struct lun *lun, uint64_t key)
{
    if (key != 0 && key == lun->key) {
        lun_give_up(rt, lun);
    }
}

void lun_preempted(struct rt *rt, struct lun *lun)
{
    RT_REACHED("a member finds its key preempted");
    /* Otherwise outstanding commands may belong to a later key. */
    if (lun->key == 0 && !lun->registering) {
        iscsi_disk_preempted(rt, lun->disk);
    }
}

void lun_readmit(struct rt *rt, struct lun *lun)
{
    lun_retire(rt, lun, lun->key);
    lun->key_count = 0;
    if (lun->state != LUN_AWAY && lun->state != LUN_GIVEN && lun->state != LUN_TAKING) {
        lun_move(rt, lun, LUN_AWAY);
    }
    rt_signal_all(rt, &lun->changed);
}

/* Reads keys and reservation, and retires the node's key if it is not among them. */
RT_BLOCKS static enum rt_error look(struct rt *rt, struct lun *lun, struct iscsi_reservation *now,
                                    rt_time deadline)
{
    uint64_t key = lun->key;
    enum rt_error err = lun_await_login(rt, lun, deadline);
    err = err != RT_OK ? err : iscsi_disk_reservation(rt, lun->disk, now, deadline);
    if (err == RT_OK && key != 0 && key == lun->key && !iscsi_reservation_has(now, key)) {
        lun_retire(rt, lun, key);
        /* An owner that the array has only forgotten reserves the LUN again with its next key. */
        if (lun_has_one_owner(lun) && (now->type != 0 || lun->state != LUN_OWNED)) {
            lun_lose(rt, lun);
        }
    }
    return err;
}

void lun_check_key(struct rt *rt, struct lun *lun, rt_time deadline)
{
    struct iscsi_reservation now;
    (void)!look(rt, lun, &now, iscsi_disk_deadline(rt, lun->disk, deadline));
}

/* ---- registering ---------------------------------------------------------------------------- */

/* Waits until all requests under the old key have ended, so that none of them finds its path
 * registered again. */
RT_BLOCKS static enum rt_error end_old_requests(struct rt *rt, struct lun *lun, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (lun->running > 0 && err == RT_OK) {
        err = rt_wait(rt, &lun->changed, deadline);
    }
    return err != RT_OK ? err : iscsi_disk_settle(rt, lun->disk, deadline);
}

/* Returns whether a key of a later era than `incarnation` is registered (F4). */
static bool has_later_era(const struct iscsi_reservation *now, uint64_t incarnation)
{
    for (uint32_t i = 0; i < now->key_count; i++) {
        if (fence_key_incarnation(now->keys[i]) >> FENCE_ERA_SHIFT > incarnation >>
            FENCE_ERA_SHIFT) {
            return true;
        }
    }
    return false;
}

/* Reserves the LUN. Returns RT_OK even if another member was faster, and RESET if the array has
 * forgotten this key too. */
RT_BLOCKS static enum rt_error reserve(struct rt *rt, struct lun *lun, uint64_t key,
                                       struct iscsi_reservation *now, rt_time deadline)
{
    enum rt_error err =
        iscsi_disk_reserve(rt, lun->disk, ISCSI_RESERVE, key, 0, LUN_RESERVATION_TYPE, deadline);
    if (err != RT_DENIED || !lun_has_one_owner(lun)) {
        return err == RT_DENIED ? RT_OK : err;
    }
    err = iscsi_disk_reservation(rt, lun->disk, now, deadline);
    if (err != RT_OK || now->type == 0) {
        return err != RT_OK ? err : RT_RESET;
    }
    lun_lose(rt, lun);
    return RT_OK;
}

/* Registers a new reservation key, has the cluster confirm this incarnation, and reserves the LUN
 * if needed. Returns DENIED if the incarnation is fenced or superseded, or has run out of keys. */
RT_BLOCKS static enum rt_error register_next_key(struct rt *rt, struct lun *lun,
                                                 struct fence_identity self, rt_time deadline)
{
    struct lun_host *host = lun->host;
    struct iscsi_reservation now;
    if (host->fenced == self.incarnation || lun->key_count == FENCE_COUNT_MAX) {
        return RT_DENIED;
    }

    enum rt_error err = look(rt, lun, &now, deadline);
    err = err != RT_OK ? err : end_old_requests(rt, lun, deadline);
    if (err != RT_OK) {
        return err;
    }
    if (has_later_era(&now, self.incarnation)) {
        return RT_DENIED;
    }

    RT_ASSERT(rt, lun->key == 0 && lun->running == 0);  /* F1: the old key has no request left */
    uint64_t key = fence_key(self, lun->key_count + 1); /* a failed attempt has not used it */
    RT_ASSERT(rt, fence_key_member(key) == self.member &&
                      fence_key_incarnation(key) == self.incarnation); /* F4: others read its era */
    deadline = iscsi_disk_deadline(rt, lun->disk, deadline);
    err = iscsi_disk_reserve(rt, lun->disk, ISCSI_REGISTER, key, 0, 0, deadline);
    const rt_time registered_at = rt_now(rt);

    if (err == RT_OK && !RT_PLANTED(key_not_confirmed)) { /* F2 */
        err = host->authority.confirm(host->authority.context, self.incarnation, deadline);
        host->fenced = err == RT_DENIED ? self.incarnation : host->fenced;
    }
    if (err == RT_OK && (lun_has_one_owner(lun) ? lun->state == LUN_OWNED : now.type == 0)) {
        /* On a slow cluster network the confirmation alone may outlast the deadline. */
        deadline += deadline != RT_FOREVER ? rt_now(rt) - registered_at : 0;
        err = reserve(rt, lun, key, &now, deadline);
    }

    if (host->self.incarnation != self.incarnation) {
        RT_REACHED("a member is removed while it registers a key");
        return RT_DENIED;
    }

    RT_ASSERT(rt, lun->registering && lun->key == 0); /* F2: nobody has used it unconfirmed */
    lun->key = err == RT_OK ? key : 0;
    lun->key_count += err == RT_OK;
    return err;
}

enum rt_error lun_register(struct rt *rt, struct lun *lun, rt_time deadline)
{
    RT_ASSERT(rt, lun->protocol->is_for_members);
    enum rt_error err = RT_OK;
    while ((lun->registering || lun->host->self.incarnation == 0) && err == RT_OK) {
        err = rt_wait(rt, &lun->changed, deadline);
    }
    if (err != RT_OK || lun->key != 0) {
        return err;
    }
    lun->registering = true;
    err = register_next_key(rt, lun, lun->host->self, iscsi_disk_deadline(rt, lun->disk, deadline));
    RT_ASSERT(rt, lun->registering); /* F2 */
    lun->registering = false;
    rt_signal_all(rt, &lun->changed);
    return err;
}

/* ---- preempting ----------------------------------------------------------------------------- */

/* Returns a registered key that `last` selects for preemption, or 0 if there is none. */
static uint64_t find_victim(const struct lun *lun, const struct iscsi_reservation *now,
                            uint64_t last)
{
    for (uint32_t i = 0; i < now->key_count; i++) {
        if (last == ALL_OTHERS ? now->keys[i] != lun->key : fence_key_up_to(now->keys[i], last)) {
            return now->keys[i];
        }
    }
    return 0;
}

/* Preempts the keys that `last` selects. The reservation is read again after each step, because
 * other members change it too. Fencing leaves an unreserved single-owner LUN unreserved: its
 * next owner reserves it before reading. */
RT_BLOCKS static enum rt_error preempt(struct rt *rt, struct lun *lun, uint64_t last,
                                       const struct lun_taker *taker, rt_time deadline)
{
    bool reserves = !lun_has_one_owner(lun) || last == ALL_OTHERS;
    deadline = iscsi_disk_deadline(rt, lun->disk, deadline);
    for (uint32_t registrations = 0;;) {
        struct iscsi_reservation now;
        enum rt_error err = look(rt, lun, &now, deadline);
        if (err != RT_OK) {
            return err;
        }
        if (taker != NULL && !lun_is_wanted(taker)) {
            RT_REACHED("a node loses a VM while it waits to take its LUN");
            return RT_DENIED;
        }

        uint64_t victim = find_victim(lun, &now, last);
        if (victim == 0 && (now.type != 0 || !reserves)) {
            return RT_OK;
        }

        if (lun->key == 0) {
            err = registrations++ < LUN_CONTESTS_MAX ? lun_register(rt, lun, deadline) : RT_DENIED;
        } else if (victim == lun->key) {
            err = RT_DENIED;
        } else {
            enum iscsi_reserve action = victim != 0 ? ISCSI_PREEMPT_AND_ABORT : ISCSI_RESERVE;
            err = iscsi_disk_reserve(rt, lun->disk, action, lun->key, victim, LUN_RESERVATION_TYPE,
                                     deadline);
            deadline = err == RT_OK ? iscsi_disk_deadline(rt, lun->disk, deadline) : deadline;
            err = err == RT_DENIED ? RT_OK : err;
        }
        if (err != RT_OK) {
            return err;
        }
    }
}

enum rt_error lun_preempt(struct rt *rt, struct lun *lun, uint64_t last, rt_time deadline)
{
    return preempt(rt, lun, last, NULL, deadline);
}

static uint64_t unfenced_of(const struct lun *lun, uint32_t member)
{
    const struct fence_authority *authority = &lun->host->authority;
    return (lun->host->unfenced >> member & 1) != 0
               ? authority->unfenced(authority->context, lun->settings->number, member)
               : 0;
}

bool lun_is_behind(const struct lun *lun, uint32_t member)
{
    return unfenced_of(lun, member) > lun->caught_up[member];
}

/* Returns the first member whose fence the LUN has missed, or MEMBERS_MAX. */
static uint32_t first_behind(const struct lun *lun)
{
    uint32_t member = 0;
    while (member < MEMBERS_MAX && !lun_is_behind(lun, member)) {
        member++;
    }
    return member;
}

/* The search restarts each time, because the cluster may give up another member during a
 * preemption. */
enum rt_error lun_catch_up(struct rt *rt, struct lun *lun, rt_time deadline)
{
    for (uint32_t member; (member = first_behind(lun)) < MEMBERS_MAX;) {
        const struct fence_identity victim = {member, unfenced_of(lun, member)};
        enum rt_error err = lun_preempt(rt, lun, fence_key(victim, FENCE_COUNT_MAX), deadline);
        if (err != RT_OK) {
            return err;
        }
        if (victim.incarnation > lun->caught_up[member]) {
            RT_REACHED("a LUN that was out of reach is fenced");
            lun->caught_up[member] = victim.incarnation;
            lun->host->authority.caught_up(lun->host->authority.context);
        }
    }
    return RT_OK;
}

/* ---- requests ------------------------------------------------------------------------------- */

enum rt_error lun_send(struct rt *rt, struct lun *lun, uint64_t key,
                       struct rt_disk_request *request, rt_time deadline)
{
    enum rt_error err = lun->host->unfenced != 0 ? lun_catch_up(rt, lun, deadline) : RT_OK; /* F5 */
    if (err == RT_DENIED) {
        lun_retire(rt, lun, key); /* This node is fenced itself. */
    }
    if (key == 0 || key != lun->key) {
        return RT_WRONG_STATE;
    }
    if (err != RT_OK) {
        return err;
    }
    RT_ASSERT(rt, fence_key_incarnation(key) == lun->host->self.incarnation);    /* F1 */
    RT_ASSERT(rt, !lun->registering);                                            /* F2 */
    RT_ASSERT(rt, lun->host->unfenced == 0 || first_behind(lun) == MEMBERS_MAX); /* F5 */
    lun->running++;
    err = iscsi_disk_run(rt, lun->disk, request, deadline);
    RT_ASSERT(rt, lun->running > 0);
    if (--lun->running == 0) {
        rt_signal_all(rt, &lun->changed);
    }
    if (err == RT_DENIED && key == lun->key) { /* preempted, or write-protected? */
        RT_REACHED("the array refuses a member's request");
        struct iscsi_reservation now;
        enum rt_error looked = look(rt, lun, &now, deadline);
        err = looked == RT_OK ? err : looked;
    }
    return (err == RT_DENIED || err == RT_RESET) && key != lun->key ? RT_WRONG_STATE : err;
}

/* ---- the protocols of plain LUNs ------------------------------------------------------------ */

/* After RESET, waits for a path and returns whether to retry. A registration fails with its
 * path, whereas other commands wait for the next. No other node can carry I/O to a plain LUN
 * meanwhile. */
RT_BLOCKS static bool regains_path(struct rt *rt, struct lun *lun, enum rt_error err,
                                   rt_time deadline)
{
    return err == RT_RESET && lun_await_reachable(rt, lun, true, deadline) == RT_OK;
}

RT_BLOCKS static enum rt_error take_shared(struct rt *rt, struct lun *lun,
                                           const struct lun_taker *taker, rt_time deadline)
{
    (void)taker;
    enum rt_error err;
    do {
        err = lun_register(rt, lun, deadline);
    } while (regains_path(rt, lun, err, deadline));
    return err;
}

static bool may_use(const struct lun *lun)
{
    return !lun_has_one_owner(lun) || lun->state == LUN_OWNED;
}

/* Runs a request, registering again if the key is gone. A member loses its key without being
 * fenced if the array forgets registrations (F6). */
RT_BLOCKS static enum rt_error run_with_key(struct rt *rt, struct lun *lun,
                                            struct rt_disk_request *request, rt_time deadline)
{
    uint64_t incarnation = lun->host->self.incarnation;
    enum rt_error err = lun_send(rt, lun, lun->key, request, deadline);
    while (err == RT_WRONG_STATE) {
        if (may_use(lun)) {
            err = take_shared(rt, lun, NULL, deadline);
        }
        if (lun->host->self.incarnation != incarnation) {
            RT_REACHED("a request outlives its node's membership");
            return RT_DENIED;
        }
        if (!may_use(lun)) {
            return RT_DENIED;
        }
        err = err != RT_OK ? err : lun_send(rt, lun, lun->key, request, deadline);
    }
    return err;
}

/* Waits until no abandoned request can take effect (L5). Without a path, another member is asked
 * to preempt this node's key. */
RT_BLOCKS static void end_doubt(struct rt *rt, struct lun *lun)
{
    const struct lun_host *host = lun->host;
    while (iscsi_disk_settle(rt, lun->disk, rt_now(rt) + SETTLE_NS) == RT_TIMED_OUT) {
        if (host->self.incarnation == 0 ||
            lun_await_reachable(rt, lun, true, rt_now(rt)) == RT_OK) {
            continue;
        }
        uint64_t last = fence_key(host->self, lun->key_count); /* keys only grow */
        lun_retire(rt, lun, lun->key);
        enum rt_error err = host->authority.revoke(host->authority.context, lun->settings->number,
                                                   last, rt_now(rt) + SETTLE_NS);
        if (err == RT_OK && last == fence_key(host->self, lun->key_count)) {
            lun_preempted(rt, lun);
        }
    }
}

RT_BLOCKS static enum rt_error run_shared(struct rt *rt, struct lun *lun,
                                          struct rt_disk_request *request, rt_time deadline)
{
    enum rt_error err = run_with_key(rt, lun, request, deadline);
    if (err == RT_RESET || err == RT_TIMED_OUT) {
        RT_REACHED("a member's request to a shared LUN is in doubt");
        end_doubt(rt, lun);
    }
    return err;
}

RT_BLOCKS static enum rt_error take_owned(struct rt *rt, struct lun *lun,
                                          const struct lun_taker *taker, rt_time deadline)
{
    enum rt_error err;
    do {
        err = preempt(rt, lun, ALL_OTHERS, taker, deadline); /* L2 */
    } while (regains_path(rt, lun, err, deadline));
    return err;
}

/* Releases a member's LUN by doing nothing, because the holder never unregisters (F3). */
static enum rt_error stay_registered(struct rt *rt, struct lun *lun,
                                     const struct lun_record *parting, rt_time deadline)
{
    (void)rt, (void)lun, (void)parting, (void)deadline;
    return RT_OK;
}

const struct lun_protocol lun_shared_member_protocol = {
    .take = take_shared, .run = run_shared, .is_for_members = true};
const struct lun_protocol lun_owned_member_protocol = {
    .take = take_owned, .run = run_with_key, .release = stay_registered, .is_for_members = true};
