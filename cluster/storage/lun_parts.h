/* cluster/storage/lun_parts.h - the inside of a LUN, for the files of this folder. */
#ifndef ORRERY_CLUSTER_STORAGE_LUN_PARTS_H
#define ORRERY_CLUSTER_STORAGE_LUN_PARTS_H

#include "cluster/storage/lun_member.h"

#define LUN_RESERVATION_TYPE SCSI_WRITE_EXCLUSIVE_REGISTRANTS_ONLY
#define LUN_CONTESTS_MAX     4u

/* How a node gets, uses and leaves a LUN. The functions are called after the login. */
struct lun_protocol {
    RT_BLOCKS enum rt_error (*take)(struct rt *rt, struct lun *lun, const struct lun_taker *taker,
                                    rt_time deadline);
    RT_BLOCKS enum rt_error (*run)(struct rt *rt, struct lun *lun, struct rt_disk_request *request,
                                   rt_time deadline);
    /* Gives the LUN up. It is NULL for a shared LUN, which is never given up (L5). */
    RT_BLOCKS enum rt_error (*release)(struct rt *rt, struct lun *lun,
                                       const struct lun_record *parting, rt_time deadline);
    bool is_for_members; /* The protocol is for members of a cluster. */
};
extern const struct lun_protocol lun_owned_protocol, lun_shared_protocol; /* lun_reservation.c */
extern const struct lun_protocol lun_owned_member_protocol,
    lun_shared_member_protocol; /* lun_member.c */

struct lun {
    const struct lun_settings *settings;
    const struct lun_protocol *protocol;
    struct lun_host *host;
    enum lun_state state;
    struct iscsi_disk *disk; /* NULL before the login */
    struct rt_task *login;
    uint32_t running; /* The number of requests in progress. */
    bool is_removed;  /* It has had no path for its `removal_ns`. */
    struct rt_condition changed;
    struct lun_permit *permits; /* This node's permits on the LUN. */
    /* The node's registration key. A member's key is 0 unless registered and confirmed. */
    uint64_t key;

    /* The remaining fields are for clustered LUNs. */
    uint32_t key_count; /* keys that this incarnation has used */
    bool registering;
    /* For each member, the last incarnation whose missed fence this node has applied
     * (lun_fence.h F5). */
    uint64_t caught_up[MEMBERS_MAX];
    bool catching_up; /* A task is applying missed fences. */
};

static inline bool lun_has_one_owner(const struct lun *lun)
{
    return lun->protocol->release != NULL;
}

static inline bool lun_is_wanted(const struct lun_taker *taker)
{
    return taker->is_wanted == NULL || taker->is_wanted(taker->context);
}

/* ---- lun_ownership.c ---- */
void lun_move(struct rt *rt, struct lun *lun, enum lun_state to);
RT_CHECKED RT_BLOCKS enum rt_error lun_await_login(struct rt *rt, struct lun *lun,
                                                   rt_time deadline);

/* ---- lun_reservation.c ---- */
RT_CHECKED RT_BLOCKS enum rt_error lun_register_own_key(struct rt *rt, const struct lun *lun,
                                                        rt_time deadline);
/* Registers, and reserves the LUN unless another node has. */
RT_CHECKED RT_BLOCKS enum rt_error lun_reserve_again(struct rt *rt, const struct lun *lun,
                                                     rt_time deadline);

/* ---- lun_permit.c ---- */
uint64_t lun_permit_key(const struct lun_permit *permit);
bool lun_has_permit(const struct lun *lun, uint64_t key);

#endif
