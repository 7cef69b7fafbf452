#include "cluster/storage/lun_ownership.h"

#include "cluster/storage/lun_parts.h"
#include "cluster/storage/storage_records.h"

#define RETRY_NS INT64_C(1000000000)

enum lun_state lun_state(const struct lun *lun)
{
    return lun->state;
}

void lun_move(struct rt *rt, struct lun *lun, enum lun_state to)
{
    static const uint8_t allowed[] = {
        [LUN_AWAY] = 1u << LUN_TAKING,
        [LUN_LOST] = 1u << LUN_TAKING | 1u << LUN_AWAY,
        [LUN_TAKING] = 1u << LUN_OWNED | 1u << LUN_AWAY | 1u << LUN_LOST,
        [LUN_OWNED] = 1u << LUN_GIVING | 1u << LUN_LOST | 1u << LUN_AWAY,
        [LUN_GIVING] = 1u << LUN_AWAY | 1u << LUN_LOST,
    };
    RT_ASSERT(rt, (allowed[lun->state] >> to & 1) != 0);
    RT_ASSERT(rt, to != LUN_GIVING || !lun->settings->shared); /* L5 */
    lun->state = to;
    rt_signal_all(rt, &lun->changed);
}

static void say(struct rt *rt, const struct lun *lun, enum storage_record kind, rt_time first_ns,
                rt_time second_ns)
{
    const int64_t values[] = {first_ns, second_ns};
    rt_record(rt, &storage_record_kinds[kind], values, lun->settings->name);
}

void lun_lose(struct rt *rt, struct lun *lun)
{
    if (lun->state == LUN_OWNED || lun->state == LUN_GIVING) {
        lun_move(rt, lun, LUN_LOST);
        say(rt, lun, STORAGE_LUN_LOST, 0, 0);
    }
}

/* ---- the login ---------------------------------------------------------------------------------------------------------------- */

RT_BLOCKS static void log_in(struct rt *rt, void *context)
{
    struct lun *lun = context;
    struct iscsi_disk *disk = NULL;
    const char *why = NULL;
    struct iscsi_disk_options target = lun->settings->target;
    target.pool = &lun->host->sessions;
    for (;;) {
        enum rt_error err = iscsi_disk_open(rt, &target, &disk, &why);
        if (err == RT_OK || err == RT_CANCELLED) {
            break;
        }
        if (rt_sleep_until(rt, rt_now(rt) + RETRY_NS) != RT_OK) {
            break;
        }
    }
    lun->disk = disk;
    rt_signal_all(rt, &lun->changed);
}

struct lun *lun_new(struct rt *rt, const struct lun_settings *settings, struct lun_host *host)
{
    struct lun *lun = rt_alloc(rt, sizeof *lun);
    if (lun == NULL) {
        return NULL;
    }
    RT_ASSERT(rt, settings->key != 0);
    lun->settings = settings;
    lun->host = host;
    if (rt_spawn(rt, "lun-login", log_in, lun, &lun->login) != RT_OK) {
        rt_free(rt, lun);
        return NULL;
    }
    return lun;
}

void lun_close(struct rt *rt, struct lun *lun)
{
    RT_ASSERT(rt, lun->running == 0);
    rt_cancel(rt, lun->login);
    (void)!rt_join(rt, lun->login, RT_FOREVER);
    if (lun->disk != NULL) {
        iscsi_disk_close(rt, lun->disk, rt_now(rt) + 5 * RETRY_NS);
    }
    rt_free(rt, lun);
}

enum rt_error lun_await_login(struct rt *rt, struct lun *lun, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (lun->disk == NULL && err == RT_OK) {
        err = rt_wait(rt, &lun->changed, deadline);
    }
    return err;
}

void lun_info(struct rt *rt, const struct lun *lun, struct rt_disk_info *out)
{
    *out = (struct rt_disk_info){0};
    if (lun->disk != NULL) {
        iscsi_disk_info(rt, lun->disk, out);
    }
}

/* ---- taking it ------------------------------------------------------------------------------------------------------------------ */

/* Other commands wait for a path by themselves. */
enum rt_error lun_register_own_key(struct rt *rt, const struct lun *lun, rt_time deadline)
{
    RT_ASSERT(rt, !lun->settings->clustered); /* F1: a member has other keys */
    for (;;) {
        enum rt_error err =
            iscsi_disk_reserve(rt, lun->disk, ISCSI_REGISTER, lun->settings->key, 0, 0, deadline);
        if (err != RT_RESET) {
            return err;
        }
        err = iscsi_disk_await_reachable(rt, lun->disk, true, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
}

enum rt_error lun_reserve_again(struct rt *rt, const struct lun *lun, rt_time deadline)
{
    enum rt_error err = lun_register_own_key(rt, lun, deadline);
    if (err == RT_OK) {
        err = iscsi_disk_reserve(rt, lun->disk, ISCSI_RESERVE, lun->settings->key, 0,
                                 LUN_RESERVATION_TYPE, deadline);
    }
    return err == RT_DENIED && lun->settings->shared ? RT_OK : err;
}

RT_BLOCKS static enum rt_error reserve_as(struct rt *rt, const struct lun *lun,
                                          enum iscsi_reserve action, rt_time deadline)
{
    RT_ASSERT(rt, !lun->settings->clustered); /* F1, F3: a member has other keys, and keeps them */
    RT_ASSERT(rt, !lun->settings->shared || action == ISCSI_RESERVE);                 /* L5 */
    RT_ASSERT(rt, lun->state == (action == ISCSI_RELEASE ? LUN_GIVING : LUN_TAKING)); /* L3, L4 */
    return iscsi_disk_reserve(rt, lun->disk, action, lun->settings->key, 0, LUN_RESERVATION_TYPE,
                              deadline);
}

static bool is_foreign(const struct lun *lun, uint64_t key)
{
    return key != lun->settings->key && !lun_has_permit(lun, key);
}

/* DENIED: that key is gone already, which is as good. */
enum rt_error lun_end_others(struct rt *rt, const struct lun *lun,
                             const struct iscsi_reservation *now, rt_time deadline)
{
    RT_ASSERT(rt, !lun->settings->clustered && !lun->settings->shared); /* F1, L5 */
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < now->key_count && err == RT_OK; i++) {
        if (is_foreign(lun, now->keys[i])) {
            err = iscsi_disk_reserve(rt, lun->disk, ISCSI_PREEMPT_AND_ABORT, lun->settings->key,
                                     now->keys[i], LUN_RESERVATION_TYPE, deadline);
            err = err == RT_DENIED ? RT_OK : err;
        }
    }
    return err;
}

static bool is_mine(const struct lun *lun, const struct iscsi_reservation *now)
{
    for (uint32_t i = 0; i < now->key_count; i++) {
        if (is_foreign(lun, now->keys[i])) {
            return false;
        }
    }
    return now->holder == lun->settings->key && now->type == LUN_RESERVATION_TYPE;
}

struct taking {
    bool mounts;
    bool takes_back;                 /* what it has lost (L3) */
    bool challenges;                 /* L6 */
    uint32_t vm;                     /* for which it does */
    const struct lun_permit *permit; /* lun_permit.h K5; may be NULL */
};

/* Registers, and reads who else has. DENIED: it must not go on. */
RT_BLOCKS static enum rt_error enter(struct rt *rt, struct lun *lun, struct taking how,
                                     struct iscsi_reservation *now, rt_time deadline)
{
    enum rt_error err = lun_register_own_key(rt, lun, deadline);
    if (err == RT_OK) {
        err = iscsi_disk_reservation(rt, lun->disk, now, deadline);
    }
    if (err == RT_OK && how.challenges) {
        err = lun_challenge(rt, lun, how.vm, how.permit, now, deadline);
    }
    if (err == RT_OK && how.permit != NULL &&
        !iscsi_reservation_has(now, lun_permit_key(how.permit))) {
        RT_REACHED("a permit is revoked while its node takes the LUN");
        return RT_DENIED;
    }
    return err;
}

/* Read back until nobody else is there: another node may be taking it at the same time, and the one that comes last has it. */
RT_BLOCKS static enum rt_error reserve(struct rt *rt, struct lun *lun, struct taking how,
                                       rt_time deadline)
{
    struct iscsi_reservation now;
    for (uint32_t i = 0; i < LUN_CONTESTS_MAX; i++) {
        enum rt_error err = enter(rt, lun, how, &now, deadline);
        if (err != RT_OK) {
            return err;
        }
        if (how.challenges) {
            err = lun_win(rt, lun, &now, deadline);
        }
        if (err == RT_OK && !lun->settings->shared) {
            err = lun_end_others(rt, lun, &now, deadline);
        }
        if (err == RT_OK) {
            err = reserve_as(rt, lun, ISCSI_RESERVE, deadline);
        }
        if (lun->settings->shared) { /* whoever holds it, all that are registered may write */
            return err == RT_DENIED ? RT_OK : err;
        }
        if (err == RT_OK) {
            err = iscsi_disk_reservation(rt, lun->disk, &now, deadline);
        }
        if (err != RT_DENIED && (err != RT_OK || is_mine(lun, &now))) {
            return err;
        }
    }
    return RT_DENIED;
}

/* Waits for whoever takes or gives it at the moment. */
RT_BLOCKS static enum rt_error await_rest(struct rt *rt, struct lun *lun, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while ((lun->state == LUN_TAKING || lun->state == LUN_GIVING) && err == RT_OK) {
        err = rt_wait(rt, &lun->changed, deadline);
    }
    return err;
}

void lun_cancel_takes(struct lun *lun)
{
    lun->cancellations++;
}

RT_BLOCKS static enum rt_error take(struct rt *rt, struct lun *lun, struct taking how,
                                    rt_time deadline)
{
    uint32_t cancellations = lun->cancellations;
    enum rt_error err = await_rest(rt, lun, deadline);
    if (err != RT_OK || lun->state == LUN_OWNED) {
        return err;
    }
    if (lun->state == LUN_LOST && !how.takes_back) {
        return RT_DENIED; /* L3 */
    }
    lun->cancellations_then = cancellations;
    lun->was_given = false;
    enum lun_state before = lun->state;
    rt_time began = rt_now(rt);
    lun_move(rt, lun, LUN_TAKING);
    err = lun_await_login(rt, lun, deadline);
    if (err == RT_OK) {
        err = lun->settings->clustered ? lun_take_as_member(rt, lun, deadline)
                                       : reserve(rt, lun, how, deadline);
    }
    rt_time reserved = rt_now(rt);
    uint64_t key = lun->key;
    if (err == RT_OK && how.mounts && !lun->settings->shared) {
        err = rt_sleep_until(rt, reserved + lun->settings->mount_ns);
    }
    if (err == RT_OK && lun->key != key) { /* the node was fenced while it mounted */
        err = RT_DENIED;
    }
    RT_ASSERT(rt, lun->state == LUN_TAKING); /* L1: nobody else has let requests through */
    lun_move(rt, lun, err == RT_OK ? LUN_OWNED : before);
    if (err == RT_OK) {
        say(rt, lun, STORAGE_LUN_TAKEN, reserved - began, rt_now(rt) - reserved);
    }
    return err;
}

enum rt_error lun_take(struct rt *rt, struct lun *lun, bool mounts, rt_time deadline)
{
    return take(rt, lun, (struct taking){.mounts = mounts, .takes_back = true}, deadline);
}

enum rt_error lun_ask_for(struct rt *rt, struct lun *lun, uint32_t vm,
                          const struct lun_permit *permit, rt_time deadline)
{
    RT_ASSERT(rt, lun->settings->has_permits && !lun->settings->shared);
    const struct taking how = {
        .mounts = true, .takes_back = true, .challenges = true, .vm = vm, .permit = permit};
    return take(rt, lun, how, deadline);
}

enum rt_error lun_hold(struct rt *rt, struct lun *lun, rt_time deadline)
{
    return take(rt, lun, (struct taking){0}, deadline);
}

/* ---- giving it up --------------------------------------------------------------------------------------------------------------- */

/* What was written has to be on the medium before the volume counts as unmounted. */
RT_BLOCKS static enum rt_error settle(struct rt *rt, struct lun *lun, rt_time deadline)
{
    struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
    enum rt_error err = RT_OK;
    while (lun->running > 0 && err == RT_OK) {
        err = rt_wait(rt, &lun->changed, deadline);
    }
    return err == RT_OK ? iscsi_disk_run(rt, lun->disk, &flush, deadline) : err;
}

/* Where this fails, the next owner ends the registration (L4). In a cluster it always does (F3), and
 * with permits (K4). */
RT_BLOCKS static void release(struct rt *rt, const struct lun *lun, bool vacates, rt_time deadline)
{
    const struct lun_settings *settings = lun->settings;
    if (settings->has_permits && vacates) {
        (void)!iscsi_disk_reserve(rt, lun->disk, ISCSI_REGISTER, settings->key | LUN_VACANT, 0, 0,
                                  deadline);
    } else if (!settings->clustered && !settings->has_permits &&
               reserve_as(rt, lun, ISCSI_RELEASE, deadline) == RT_OK) {
        (void)!iscsi_disk_reserve(rt, lun->disk, ISCSI_REGISTER, 0, 0, 0, deadline);
    }
}

RT_BLOCKS static enum rt_error give(struct rt *rt, struct lun *lun, bool vacates, rt_time deadline)
{
    enum rt_error err = await_rest(rt, lun, deadline);
    if (err != RT_OK || lun->state != LUN_OWNED || lun->settings->shared) {
        return err;
    }
    rt_time began = rt_now(rt);
    lun_move(rt, lun, LUN_GIVING);
    err = settle(rt, lun, deadline);
    if (lun->state != LUN_GIVING || err == RT_DENIED) { /* somebody did not wait for it */
        RT_REACHED("a LUN is taken while its owner gives it up");
        if (lun->state == LUN_GIVING) {
            lun_move(rt, lun, LUN_LOST);
        }
        return RT_OK;
    }
    if (err == RT_OK) {
        err = rt_sleep_until(rt, rt_now(rt) + lun->settings->unmount_ns);
    }
    if (lun->state != LUN_GIVING) {
        return RT_OK;
    }
    if (err != RT_OK) {
        lun_move(rt, lun, LUN_AWAY); /* L4: its next owner will not tell this node */
        return err;
    }
    rt_time unmounted = rt_now(rt);
    release(rt, lun, vacates, deadline);
    lun->was_given = !vacates;
    lun_move(rt, lun, LUN_AWAY);
    say(rt, lun, STORAGE_LUN_GIVEN, unmounted - began, rt_now(rt) - unmounted);
    return RT_OK;
}

enum rt_error lun_give(struct rt *rt, struct lun *lun, rt_time deadline)
{
    return give(rt, lun, false, deadline);
}

enum rt_error lun_vacate(struct rt *rt, struct lun *lun, rt_time deadline)
{
    struct iscsi_reservation now;
    if (!lun->was_given || !lun->settings->has_permits) {
        return give(rt, lun, true, deadline);
    }
    /* It was given for a VM that then took its disks elsewhere. No take begins meanwhile. */
    lun->was_given = false;
    lun_move(rt, lun, LUN_TAKING);
    enum rt_error err = iscsi_disk_reservation(rt, lun->disk, &now, deadline);
    if (err == RT_OK && now.holder == lun->settings->key) {
        release(rt, lun, true, deadline);
    }
    lun_move(rt, lun, LUN_AWAY);
    return err;
}

/* ---- requests ---------------------------------------------------------------------------------------------------------------------- */

/* L5. Nobody preempts a node there, so if its key is gone, the array has forgotten it. */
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
        (void)!iscsi_disk_settle(rt, lun->disk, RT_FOREVER);
    }
    return err;
}

enum rt_error lun_run(struct rt *rt, struct lun *lun, struct rt_disk_request *request,
                      rt_time deadline)
{
    if (lun->state != LUN_OWNED && !RT_PLANTED(nobody_is_fenced)) {
        return RT_DENIED;
    }
    if (lun->settings->clustered) {
        return lun_run_as_member(rt, lun, request, deadline);
    }
    lun->running++;
    enum rt_error err = lun->settings->shared ? run_shared(rt, lun, request, deadline)
                                              : iscsi_disk_run(rt, lun->disk, request, deadline);
    RT_ASSERT(rt, lun->running > 0);
    lun->running--;
    if (err == RT_DENIED) {
        RT_REACHED("the array refuses the owner of a LUN");
        lun_lose(rt, lun);
    }
    if (lun->running == 0) {
        rt_signal_all(rt, &lun->changed);
    }
    return err;
}

enum rt_error lun_look(struct rt *rt, struct lun *lun, struct rt_disk_request *request,
                       rt_time deadline)
{
    RT_ASSERT(rt, request->op == RT_DISK_READ);
    return lun_run_unreserved(rt, lun, request, deadline);
}

enum rt_error lun_run_unreserved(struct rt *rt, struct lun *lun, struct rt_disk_request *request,
                                 rt_time deadline)
{
    enum rt_error err = lun_await_login(rt, lun, deadline);
    return err == RT_OK ? iscsi_disk_run(rt, lun->disk, request, deadline) : err;
}

uint32_t lun_logins(const struct lun *lun)
{
    return lun->disk != NULL ? iscsi_disk_logins(lun->disk) : 0;
}

bool lun_keeps_cache(const struct lun *lun)
{
    return lun->settings->keeps_cache;
}
