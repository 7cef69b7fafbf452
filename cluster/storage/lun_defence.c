/* cluster/storage/lun_defence.c - challenges the owner of a LUN, and defends it (lun_ownership.h L6). */
#include "cluster/storage/lun_parts.h"

#define CHALLENGE_NS INT64_C(7000000000)
#define LOOK_NS      INT64_C(250000000)

static bool may_be_defended(const struct lun *lun, const struct iscsi_reservation *now)
{
    return now->type != 0 && now->holder != lun->settings->key && (now->holder & LUN_VACANT) == 0;
}

enum rt_error lun_challenge(struct rt *rt, const struct lun *lun, struct iscsi_reservation *now,
                            rt_time deadline)
{
    rt_time until = rt_now(rt) + CHALLENGE_NS;
    enum rt_error err = RT_OK;
    while (err == RT_OK && may_be_defended(lun, now) && rt_now(rt) < until) {
        err = rt_sleep_until(rt, rt_now(rt) + LOOK_NS);
        err = err != RT_OK ? err : iscsi_disk_reservation(rt, lun->disk, now, deadline);
        if (err == RT_OK && !iscsi_reservation_has(now, lun->settings->key)) {
            RT_REACHED("the owner of a LUN defends it");
            return RT_DENIED;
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

void lun_defend(struct rt *rt, struct lun *lun, rt_time deadline)
{
    struct iscsi_reservation now;
    if (lun->state != LUN_AWAY && lun->state != LUN_LOST && lun->disk != NULL &&
        iscsi_disk_reservation(rt, lun->disk, &now, deadline) == RT_OK &&
        now.holder == lun->settings->key) {
        (void)!lun_end_others(rt, lun, &now, deadline);
    }
}
