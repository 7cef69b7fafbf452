/* cluster/storage/lun_member.h - one member's registration on one clustered LUN.
 *
 * The rules are those of lun_fence.h. Plain LUNs use these calls through lun_take and lun_run; a
 * shared volume uses them itself, because it has another way to its blocks when its key is gone.
 *
 * Registrations and preemptions outlast their deadline if their round trips need that
 * (san/iscsi/iscsi_round_trip.h). */
#ifndef ORRERY_CLUSTER_STORAGE_LUN_MEMBER_H
#define ORRERY_CLUSTER_STORAGE_LUN_MEMBER_H

#include "cluster/storage/lun_ownership.h"

/* The key under which this node may write now; 0 if it has none. */
uint64_t lun_key(const struct lun *lun);
/* Registers a key unless the node has one. All requests under an earlier key have ended first.
 * Returns DENIED if the node is fenced, RESET if it has no path, TIMED_OUT or CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error lun_register(struct rt *rt, struct lun *lun, rt_time deadline);
/* Retires the node's key if the array no longer has it. */
RT_BLOCKS void lun_check_key(struct rt *rt, struct lun *lun, rt_time deadline);
/* Stops using `key` if it is the current key. Requests in progress are not sent again. */
void lun_retire(struct rt *rt, struct lun *lun, uint64_t key);
/* Drops the key and the ownership of the old incarnation when the host gets a new one. */
void lun_readmit(struct rt *rt, struct lun *lun);

/* Runs a request like iscsi_disk_run, but returns WRONG_STATE if `key` is not current or was
 * preempted. After WRONG_STATE, RESET or TIMED_OUT the request may still take effect, until the
 * disk settles or the key is preempted. */
RT_CHECKED RT_BLOCKS enum rt_error lun_send(struct rt *rt, struct lun *lun, uint64_t key,
                                            struct rt_disk_request *request, rt_time deadline);
/* Preempts and aborts `last` and all earlier keys of its member. Errors as lun_register. */
RT_CHECKED RT_BLOCKS enum rt_error lun_preempt(struct rt *rt, struct lun *lun, uint64_t last,
                                               rt_time deadline);

/* Returns whether keys of a member that the cluster has given up may still be on the LUN (F5). */
bool lun_is_behind(const struct lun *lun, uint32_t member);
/* Preempts the keys of all members for which lun_is_behind holds. Fails like lun_register. */
RT_CHECKED RT_BLOCKS enum rt_error lun_catch_up(struct rt *rt, struct lun *lun, rt_time deadline);

/* Returns whether a path works now. */
bool lun_has_path(struct rt *rt, const struct lun *lun);
/* Waits until a path works or, if `reachable` is false, until none does. Fails with TIMED_OUT or
 * CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error lun_await_reachable(struct rt *rt, struct lun *lun,
                                                       bool reachable, rt_time deadline);
/* Calls rt_misses for each portal of the LUN (rt/rt.h, "causes"). */
void lun_miss_portals(struct rt *rt, const struct lun *lun);
/* Retires the key, and ends all commands that wait for a path. */
void lun_give_up(struct rt *rt, struct lun *lun);
/* Notes that another node has preempted the last retired key, which ended all requests sent
 * under it. */
void lun_preempted(struct rt *rt, struct lun *lun);

#endif
