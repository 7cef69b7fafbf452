/* cluster/storage/lun_parts.h - the inside of a LUN, for the files of this folder. */
#ifndef ORRERY_CLUSTER_STORAGE_LUN_PARTS_H
#define ORRERY_CLUSTER_STORAGE_LUN_PARTS_H

#include "cluster/storage/lun_member.h"

#define LUN_RESERVATION_TYPE SCSI_WRITE_EXCLUSIVE_REGISTRANTS_ONLY
#define LUN_CONTESTS_MAX     4u
#define LUN_VACANT           (UINT64_C(1) << 23) /* added to the key of a node outside of clusters (L6) */

struct lun {
    const struct lun_settings *settings;
    struct lun_host *host;
    enum lun_state state;
    struct iscsi_disk *disk; /* NULL before the login */
    struct rt_task *login;
    uint32_t running; /* requests under way */
    struct rt_condition changed;
    struct lun_permit *permits; /* of this node */
    bool was_given;             /* by lun_give, and it has been AWAY since */

    /* Of a clustered LUN. */
    uint64_t key;       /* registered and confirmed; 0: none */
    uint32_t key_count; /* keys that this incarnation has used */
    bool registering;
    uint32_t cancellations;      /* by lun_cancel_takes */
    uint32_t cancellations_then; /* when the present take was asked for */
    /* By member: the last incarnation whose fence this node has made up for (lun_fence.h F5). */
    uint64_t caught_up[FENCE_MEMBERS_MAX];
    bool catching_up; /* a task tries that */
};

/* ---- lun_ownership.c ---- */
void lun_move(struct rt *rt, struct lun *lun, enum lun_state to);
/* Those who wait to take a clustered LUN may have lost their VM, so none of them preempts its owner. */
void lun_cancel_takes(struct lun *lun);
/* Another node has taken the LUN. */
void lun_lose(struct rt *rt, struct lun *lun);
RT_CHECKED RT_BLOCKS enum rt_error lun_await_login(struct rt *rt, struct lun *lun,
                                                   rt_time deadline);
/* Registers the key of its settings. */
RT_CHECKED RT_BLOCKS enum rt_error lun_register_own_key(struct rt *rt, const struct lun *lun,
                                                        rt_time deadline);
/* Where the array has forgotten the reservation, and would refuse nobody. */
RT_CHECKED RT_BLOCKS enum rt_error lun_reserve_again(struct rt *rt, const struct lun *lun,
                                                     rt_time deadline);
/* L2: preempts all keys in `now` that are not this node's. */
RT_CHECKED RT_BLOCKS enum rt_error lun_end_others(struct rt *rt, const struct lun *lun,
                                                  const struct iscsi_reservation *now,
                                                  rt_time deadline);

/* ---- lun_defence.c ---- */
/* The node has registered, and then read `now`, which this keeps up to date. DENIED: it must not
 * take the LUN. */
RT_CHECKED RT_BLOCKS enum rt_error lun_challenge(struct rt *rt, struct lun *lun, uint32_t vm,
                                                 const struct lun_permit *permit,
                                                 struct iscsi_reservation *now, rt_time deadline);
/* After that: becomes the holder. DENIED: another node was faster. */
RT_CHECKED RT_BLOCKS enum rt_error lun_win(struct rt *rt, const struct lun *lun,
                                           const struct iscsi_reservation *now, rt_time deadline);

/* ---- lun_permit.c ---- */
uint64_t lun_permit_key(const struct lun_permit *permit);
bool lun_is_held_for_permit(const struct iscsi_reservation *now, uint32_t vm);
bool lun_has_permit(const struct lun *lun, uint64_t key);

/* ---- lun_member.c ---- */
/* Registers and reserves; unless the LUN is shared, it also preempts all other keys (L2). */
RT_CHECKED RT_BLOCKS enum rt_error lun_take_as_member(struct rt *rt, struct lun *lun,
                                                      rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error lun_run_as_member(struct rt *rt, struct lun *lun,
                                                     struct rt_disk_request *request,
                                                     rt_time deadline);

#endif
