#include "cluster/storage/lun_ownership.h"

#include "cluster/storage/lun_parts.h"
#include "cluster/storage/storage_records.h"
#include "rt/basics.h"

#define RETRY_NS INT64_C(1000000000)

enum lun_state lun_state(const struct lun *lun)
{
    return lun->state;
}

void lun_move(struct rt *rt, struct lun *lun, enum lun_state to)
{
    static const uint8_t allowed[] = {
        [LUN_AWAY] = 1u << LUN_TAKING | 1u << LUN_GIVEN,
        [LUN_GIVEN] = 1u << LUN_TAKING,
        [LUN_LOST] = 1u << LUN_TAKING | 1u << LUN_AWAY,
        [LUN_TAKING] = 1u << LUN_OWNED | 1u << LUN_AWAY | 1u << LUN_GIVEN | 1u << LUN_LOST,
        [LUN_OWNED] = 1u << LUN_GIVING | 1u << LUN_LOST | 1u << LUN_AWAY,
        [LUN_GIVING] = 1u << LUN_GIVEN | 1u << LUN_AWAY | 1u << LUN_LOST,
    };
    RT_ASSERT(rt, (allowed[lun->state] >> to & 1) != 0);
    RT_ASSERT(rt, to != LUN_GIVING || lun_has_one_owner(lun)); /* L5 */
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

/* Removes the LUN each time that it has had no path for too long, until the task is cancelled. */
RT_BLOCKS static void watch_for_removal(struct rt *rt, struct lun *lun)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && iscsi_disk_await_reachable(rt, lun->disk, false, RT_FOREVER) == RT_OK) {
        err =
            iscsi_disk_await_reachable(rt, lun->disk, true, rt_now(rt) + lun->settings->removal_ns);
        if (err == RT_TIMED_OUT) {
            RT_REACHED("a LUN without a path is removed");
            lun->is_removed = true;
            iscsi_disk_abandon(rt, lun->disk);
            err = iscsi_disk_await_reachable(rt, lun->disk, true, RT_FOREVER);
            lun->is_removed = false;
        }
    }
}

bool lun_awaits_removal(const struct lun *lun)
{
    return lun->settings->removal_ns > 0 && lun->disk != NULL && !lun->is_removed;
}

RT_BLOCKS static void log_in(struct rt *rt, void *context)
{
    struct lun *lun = context;
    struct iscsi_disk *disk = NULL;
    const char *why = NULL;
    struct iscsi_disk_options target = lun->settings->target;
    target.pool = &lun->host->sessions;
    /* Members and permits write under keys, whose preemption ends their old writes. */
    target.has_rebooted = lun->host->has_rebooted && !lun->settings->clustered && !target.needs_key;
    /* lun_fence.h F6 */
    target.needs_key |= lun->settings->clustered && !lun->settings->keeps_reservations;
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
    if (disk != NULL && lun->settings->removal_ns > 0) {
        watch_for_removal(rt, lun);
    }
}

static const struct lun_protocol *protocol_of(const struct lun_settings *settings)
{
    if (settings->clustered) {
        return settings->shared ? &lun_shared_member_protocol : &lun_owned_member_protocol;
    }
    return settings->shared ? &lun_shared_protocol : &lun_owned_protocol;
}

struct lun *lun_new(struct rt *rt, const struct lun_settings *settings, struct lun_host *host)
{
    struct lun *lun = rt_alloc(rt, sizeof *lun);
    if (lun == NULL) {
        return NULL;
    }
    RT_ASSERT(rt, settings->key != 0);
    lun->settings = settings;
    lun->protocol = protocol_of(settings);
    lun->key = lun->protocol->is_for_members ? 0 : settings->key;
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
    /* It was cancelled, which ends each of its waits. */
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

/* Waits for whoever takes or gives it at the moment. */
RT_BLOCKS static enum rt_error await_rest(struct rt *rt, struct lun *lun, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while ((lun->state == LUN_TAKING || lun->state == LUN_GIVING) && err == RT_OK) {
        err = rt_wait(rt, &lun->changed, deadline);
    }
    return err;
}

enum rt_error lun_take(struct rt *rt, struct lun *lun, const struct lun_taker *taker,
                       rt_time deadline)
{
    enum rt_error err = await_rest(rt, lun, deadline);
    if (err != RT_OK || lun->state == LUN_OWNED) {
        return err;
    }
    if (!lun_is_wanted(taker)) {
        return RT_DENIED;
    }
    enum lun_state before = lun->state;
    rt_time began = rt_now(rt);
    lun_move(rt, lun, LUN_TAKING);
    err = lun_await_login(rt, lun, deadline);
    err = err != RT_OK ? err : lun->protocol->take(rt, lun, taker, deadline);
    rt_time reserved = rt_now(rt);
    uint64_t key = lun->key;
    if (err == RT_OK && taker->mounts && lun_has_one_owner(lun)) {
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

enum rt_error lun_revise(struct rt *rt, struct lun *lun, const struct lun_taker *taker,
                         rt_time deadline)
{
    RT_ASSERT(rt, lun->protocol == &lun_owned_protocol && lun->state == LUN_OWNED);
    return lun->protocol->take(rt, lun, taker, deadline);
}

enum rt_error lun_read_record(struct rt *rt, struct lun *lun, struct lun_record *out,
                              rt_time deadline)
{
    struct iscsi_reservation now;
    enum rt_error err = lun_await_login(rt, lun, deadline);
    err = err != RT_OK ? err : iscsi_disk_reservation(rt, lun->disk, &now, deadline);
    *out = lun_record_of(err == RT_OK ? now.holder : 0);
    return err;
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

enum rt_error lun_give(struct rt *rt, struct lun *lun, const struct lun_record *parting,
                       rt_time deadline)
{
    RT_ASSERT(rt, lun_has_one_owner(lun)); /* L5 */
    enum rt_error err = await_rest(rt, lun, deadline);
    if (err == RT_OK && lun->state == LUN_AWAY) {
        lun_move(rt, lun, LUN_GIVEN);
    }
    if (err != RT_OK || lun->state != LUN_OWNED) {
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
        lun_move(rt, lun, LUN_GIVEN); /* L4: its next owner will not tell this node */
        return err;
    }
    rt_time unmounted = rt_now(rt);
    err = lun->protocol->release(rt, lun, parting, deadline);
    if (lun->state == LUN_GIVING) {
        lun_move(rt, lun, LUN_GIVEN);
    }
    say(rt, lun, STORAGE_LUN_GIVEN, unmounted - began, rt_now(rt) - unmounted);
    return err == RT_DENIED ? RT_OK : err;
}

/* ---- requests ---------------------------------------------------------------------------------------------------------------------- */

/* Runs a request by the LUN's protocol. A removed LUN fails it after a moment, so that a caller which
 * tries again does not spin. */
RT_BLOCKS static enum rt_error run_unless_removed(struct rt *rt, struct lun *lun,
                                                  struct rt_disk_request *request, rt_time deadline)
{
    if (lun->is_removed) {
        deadline = min_i64(deadline, rt_now(rt) + RT_S);
    }
    const enum rt_error err = lun->protocol->run(rt, lun, request, deadline);
    return err == RT_RESET && lun->is_removed ? RT_TIMED_OUT : err;
}

enum rt_error lun_run(struct rt *rt, struct lun *lun, struct rt_disk_request *request,
                      rt_time deadline)
{
    if (lun->state != LUN_OWNED && !RT_PLANTED(nobody_is_fenced)) {
        return RT_DENIED;
    }
    if (lun->protocol->is_for_members) { /* lun_send counts them, for a shared volume too */
        return run_unless_removed(rt, lun, request, deadline);
    }
    lun->running++;
    enum rt_error err = run_unless_removed(rt, lun, request, deadline);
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
    return lun->settings->target.keeps_cache;
}
