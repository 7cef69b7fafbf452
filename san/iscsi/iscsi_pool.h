/* san/iscsi/iscsi_pool.h - the iSCSI sessions of a node: one for each target, portal and ISID, which
 * all disks behind that portal share. */
#ifndef ORRERY_SAN_ISCSI_POOL_H
#define ORRERY_SAN_ISCSI_POOL_H

#include "san/iscsi/iscsi_initiator.h"

struct path;

struct iscsi_pooled {
    struct iscsi_pooled *next;
    struct iscsi_session_options options;
    struct iscsi_session *session; /* NULL until the first login */
    uint32_t users;
    rt_time checked_at; /* when a command was last answered, or a path check began */
    /* The path that got that answer makes the next check. If NULL, any path does. */
    struct path *checker;
    bool opening;
    struct rt_condition opened;
    enum rt_error err; /* The result of the last login attempt. */
    const char *why;
};

/* Initialize with {0}. A pool holds no memory once all of its users have left. */
struct iscsi_pool {
    struct iscsi_pooled *first;
};

/* Adds a user to the shared session for `options`, which name one portal. The first user's
 * options apply, and what they point to is borrowed until the last user leaves. Returns NULL if
 * out of memory. */
struct iscsi_pooled *iscsi_pool_join(struct rt *rt, struct iscsi_pool *pool,
                                     const struct iscsi_session_options *options);
/* Logs in, or waits for the user that is doing so. Returns the errors of iscsi_session_open. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_pool_log_in(struct rt *rt, struct iscsi_pooled *pooled,
                                                     const char **why);
/* Removes a user from a session. The last user logs out and frees it. */
RT_BLOCKS void iscsi_pool_leave(struct rt *rt, struct iscsi_pool *pool, struct iscsi_pooled *pooled,
                                rt_time deadline);
/* Asserts the invariants of all its sessions. */
void iscsi_pool_check(struct rt *rt, const struct iscsi_pool *pool);

#endif
