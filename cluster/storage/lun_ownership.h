/* cluster/storage/lun_ownership.h - a LUN that several nodes reach and one may use: who that is, and how it changes.
 *
 * Before Cluster Shared Volumes a LUN holds a file system that one node has mounted. All nodes are logged in to it all the time; what tells the
 * owner from the others is a persistent reservation of the type Write Exclusive - Registrants Only, with the owner as the only registrant. So the
 * others may read, and the array refuses whatever they would write.
 *
 *                   take: register, reserve or preempt, mount
 *          ┌────────────────────────────────────────────────────► OWNED ── requests go through
 *    AWAY, GIVEN                                                   │  │
 *          ▲ ◄─────────────────────────────────────────────────────┘  │ the array refused a request:
 *          │    give: wait for requests, flush, unmount, release      ▼ another node has taken it
 *          └───────────────────────────── take ───────────────────── LOST
 *
 * Who may take it is decided elsewhere: by the cluster (lun_fence.h), or by the record of its owner (lun_record.h).
 *
 *  L1. A request is sent only while the LUN is OWNED, so nothing is written before it was taken, and nothing after it was given.
 *  L2. Whoever takes a LUN ends all other registrations (PREEMPT AND ABORT), and what they had sent (san/scsi/scsi.h S6). A node that crashed, hung or was
 *      cut off while it was the owner never changes the medium afterwards, whatever it has in its queues.
 *  L3. A node that has lost it does not take it back for a request, for two nodes that do so would never stop.
 *  L4. A crash or failure at any point of taking or giving leaves at worst a registration that the next owner ends.
 *  L5. A *shared* LUN is the door to Cluster Shared Volumes: each node that uses it registers and stays registered; nobody mounts it anew, and it is never
 *      given. Which node writes where is not decided here; so a request whose outcome nobody knows is kept until nothing of it can land any more.
 *      A member of a cluster that has no path left asks the others to preempt its key.
 *
 * Times of mounting and unmounting are those of the file system and the cluster software around it, which this does not have: they pass. docs/concepts/models.md
 * has their sources.
 *
 * Spec: SPC-4, 5.13 (persistent reservations). Windows clusters have used this type since Windows Server 2008. */
#ifndef ORRERY_CLUSTER_LUN_OWNERSHIP_H
#define ORRERY_CLUSTER_LUN_OWNERSHIP_H

#include "cluster/storage/lun_keys.h"
#include "cluster/storage/lun_record.h"
#include "san/iscsi/iscsi_paths.h"

/* Borrowed, with all that it points to, as long as the node runs. */
#define LUN_OF_OTHERS UINT32_MAX

struct lun_settings {
    const char *name; /* "san1/lun1" */
    struct iscsi_disk_options target;
    uint64_t key;   /* the number of this node, from 1 */
    bool shared;    /* L5 */
    bool clustered; /* cluster/storage/lun_fence.h */
    uint32_t
        number; /* among the LUNs of its cluster; LUN_OF_OTHERS if the node is no member of that */
    rt_time mount_ns, unmount_ns;
    /* If not 0, the LUN is *removed* when it has had no path for so long, until one is back.
     * Spec: Microsoft, "Configuring MPIO Timers", PDORemovePeriod. */
    rt_time removal_ns;
    bool keeps_reservations; /* through a loss of power */
    /* Of a LUN with one owner outside of a cluster. */
    uint32_t first_owner; /* as `key`; 0: at first nothing lives on it */
    /* The VMs that may come to lie on it, by their numbers. The first of them do so at first. */
    const uint32_t *vms;
    uint32_t vm_count, first_vm_count;
};

/* What all LUNs of a node have in common. Start with {0}. */
struct lun_host {
    struct iscsi_pool sessions;
    struct fence_identity self; /* its incarnation is 0 until a cluster admits the node */
    struct fence_authority authority;
    uint64_t fenced;     /* an incarnation that the authority has refused */
    member_set unfenced; /* a bit for each member that some LUN has not fenced yet */
    bool has_rebooted;
};

enum lun_state { LUN_AWAY, LUN_TAKING, LUN_OWNED, LUN_GIVING, LUN_GIVEN, LUN_LOST };

#define LUN_WATCH_NS INT64_C(3000000000) /* how often an owner looks at the array, if it has to */

struct lun;
struct lun_permit;

/* What a look at the array has found. */
struct lun_finding {
    struct lun_record record;
    uint32_t asked_for; /* the VM for which another node asks (lun_record.h R2), or LUN_NO_VM */
};

/* For whom a LUN is taken. The functions do not block. */
struct lun_taker {
    bool mounts; /* not for a VM that already runs here, which was booted from there */
    /* Asked again after each wait: false ends the take before it preempts anybody. May be NULL. */
    bool (*is_wanted)(void *context);
    /* With one owner outside of a cluster: asked after each look. Sets `next` unless it refuses. */
    enum lun_decision (*judge)(void *context, const struct lun_finding *found,
                               struct lun_record *next);
    const struct lun_permit *permit; /* lun_permit.h K5; may be NULL */
    void *context;
};

/* Logs in on a task of its own, and tries again until that succeeds. NULL where the node has no memory for it. */
struct lun *lun_new(struct rt *rt, const struct lun_settings *settings, struct lun_host *host);
enum lun_state lun_state(const struct lun *lun);
/* Makes this node the owner; RT_OK at once where it is. On failure it is as it was (L4). TIMED_OUT, CANCELLED, DENIED (it is not wanted any more, or not
 * to be had), REFUSED (its owner was asked, and has not answered), and errors of iscsi_disk_reserve. */
RT_CHECKED RT_BLOCKS enum rt_error lun_take(struct rt *rt, struct lun *lun,
                                            const struct lun_taker *taker, rt_time deadline);
/* As lun_take on a LUN that is OWNED outside of a cluster: checks and changes its record while requests go on. */
RT_CHECKED RT_BLOCKS enum rt_error lun_revise(struct rt *rt, struct lun *lun,
                                              const struct lun_taker *taker, rt_time deadline);
/* Waits for the login, and changes nothing. */
RT_CHECKED RT_BLOCKS enum rt_error lun_read_record(struct rt *rt, struct lun *lun,
                                                   struct lun_record *out, rt_time deadline);
/* Gives it up, and leaves `parting` as its record; that is NULL in a cluster. Once it has begun, no new request is let through. RT_OK where this node is not
 * the owner, or no longer: nothing will be written. On failure it is given all the same, but what it had written may not be flushed, and its
 * registration stays (L4). */
RT_CHECKED RT_BLOCKS enum rt_error lun_give(struct rt *rt, struct lun *lun,
                                            const struct lun_record *parting, rt_time deadline);
/* Another node has taken the LUN. */
void lun_lose(struct rt *rt, struct lun *lun);
/* Returns whether the LUN is logged in, and its `removal_ns` still lets requests wait for a path. */
bool lun_awaits_removal(const struct lun *lun);
/* As iscsi_disk_run. DENIED where this node is not the owner, and TIMED_OUT while the LUN is removed. */
RT_CHECKED RT_BLOCKS enum rt_error lun_run(struct rt *rt, struct lun *lun,
                                           struct rt_disk_request *request, rt_time deadline);
/* Reads without being the owner: what another node has written there. Waits for the login. */
RT_CHECKED RT_BLOCKS enum rt_error lun_look(struct rt *rt, struct lun *lun,
                                            struct rt_disk_request *request, rt_time deadline);
/* Any request to a LUN that nobody reserves, such as a disk witness. Waits for the login. */
RT_CHECKED RT_BLOCKS enum rt_error lun_run_unreserved(struct rt *rt, struct lun *lun,
                                                      struct rt_disk_request *request,
                                                      rt_time deadline);
/* Its size; zeroes before the login. */
void lun_info(struct rt *rt, const struct lun *lun, struct rt_disk_info *out);
/* Logs out and frees it; nothing of it is under way. A service keeps its LUNs as long as its node runs. */
RT_BLOCKS void lun_close(struct rt *rt, struct lun *lun);
/* Whether its array keeps what it has answered through a loss of power. */
bool lun_keeps_cache(const struct lun *lun);
/* As iscsi_disk_logins. */
uint32_t lun_logins(const struct lun *lun);

#endif
