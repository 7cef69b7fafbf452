/* cluster/storage/lun_defence.c - challenges the owner of a LUN, and defends it (lun_ownership.h L6). */
#include "cluster/storage/lun_parts.h"
#include "cluster/storage/lun_permit.h"

#define CHALLENGE_NS     INT64_C(7000000000)
#define CHALLENGE_NS_MAX INT64_C(20000000000) /* a step of a move has 30 s */
#define LOOK_NS          INT64_C(250000000)

/* An owner with several paths may first have to find that one of them is dead. */
static rt_time challenge_ns(const struct lun *lun)
{
    const struct iscsi_session_options *paths = &lun->settings->target.session;
    rt_time ns = CHALLENGE_NS +
                 (paths->portal_count > 1 ? paths->ping_interval_ns + paths->ping_timeout_ns : 0);
    return ns < CHALLENGE_NS_MAX ? ns : CHALLENGE_NS_MAX;
}

/* A holder that took the LUN for a permit of the same VM is the target of an abandoned migration. */
static bool may_be_defended(const struct lun *lun, const struct iscsi_reservation *now, uint32_t vm)
{
    return now->type != 0 && now->holder != lun->settings->key && (now->holder & LUN_VACANT) == 0 &&
           !lun_is_held_for_permit(now, vm);
}

enum rt_error lun_challenge(struct rt *rt, struct lun *lun, uint32_t vm,
                            const struct lun_permit *permit, struct iscsi_reservation *now,
                            rt_time deadline)
{
    rt_time until = rt_now(rt) + challenge_ns(lun);
    if (!may_be_defended(lun, now, vm)) {
        return RT_OK;
    }
    /* The target of an abandoned migration may be waiting too, and must not win (K5). */
    enum rt_error err = lun_revoke_permits(rt, lun, vm, permit, deadline);
    while (err == RT_OK && may_be_defended(lun, now, vm) && rt_now(rt) < until) {
        rt_time began = rt_now(rt);
        err = rt_sleep_until(rt, began + LOOK_NS);
        err = err != RT_OK ? err : iscsi_disk_reservation(rt, lun->disk, now, deadline);
        if (err == RT_OK && !iscsi_reservation_has(now, lun->settings->key)) {
            RT_REACHED("the owner of a LUN defends it");
            return RT_DENIED;
        }
        /* An array that was silent for long has not answered the owner either. */
        if (rt_now(rt) - began > LUN_DEFENCE_NS && until < rt_now(rt) + CHALLENGE_NS) {
            until = rt_now(rt) + CHALLENGE_NS;
        }
    }
    return err;
}

/* The array lets one of several challengers have the reservation, and only that ends the others. */
enum rt_error lun_win(struct rt *rt, const struct lun *lun, const struct iscsi_reservation *now,
                      rt_time deadline)
{
    const uint64_t key = lun->settings->key;
    enum rt_error err = RT_OK;
    if (now->type != 0 && now->holder != key) {
        err = iscsi_disk_reserve(rt, lun->disk, ISCSI_PREEMPT_AND_ABORT, key, now->holder,
                                 LUN_RESERVATION_TYPE, deadline);
    }
    return err != RT_OK ? err
                        : iscsi_disk_reserve(rt, lun->disk, ISCSI_RESERVE, key, 0,
                                             LUN_RESERVATION_TYPE, deadline);
}

void lun_defend(struct rt *rt, struct lun *lun, bool is_in_use, rt_time deadline)
{
    struct iscsi_reservation now;
    if (lun->state == LUN_AWAY || lun->state == LUN_LOST || lun->disk == NULL ||
        iscsi_disk_reservation(rt, lun->disk, &now, deadline) != RT_OK) {
        return;
    }
    if (now.holder == lun->settings->key) {
        (void)!lun_end_others(rt, lun, &now, deadline);
    } else if (now.type == 0 && lun->state == LUN_OWNED && is_in_use) {
        (void)!lun_reserve_again(rt, lun, deadline);
    }
}
