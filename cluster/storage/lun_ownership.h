/* cluster/storage/lun_ownership.h - a LUN that several nodes reach and one may use: who that is, and how it changes.
 *
 * Before Cluster Shared Volumes a LUN holds a file system that one node has mounted. All nodes are logged in to it all the time; what tells the
 * owner from the others is a persistent reservation of the type Write Exclusive - Registrants Only, with the owner as the only registrant. So the
 * others may read, and the array refuses whatever they would write.
 *
 *                   take: register, reserve or preempt, mount
 *          ┌────────────────────────────────────────────────────► OWNED ── requests go through
 *        AWAY                                                      │  │
 *          ▲ ◄─────────────────────────────────────────────────────┘  │ the array refused a request:
 *          │    give: wait for requests, flush, unmount, release      ▼ another node has taken it
 *          └───────────────────────────── take ───────────────────── LOST
 *
 *  L1. A request is sent only while the LUN is OWNED, so nothing is written before it was taken, and nothing after it was given.
 *  L2. Whoever takes a LUN ends all other registrations (PREEMPT AND ABORT), and what they had sent (san/scsi/scsi.h S6). A node that crashed, hung or was
 *      cut off while it was the owner never changes the medium afterwards, whatever it has in its queues.
 *  L3. A node that has lost it does not take it back by itself, for two nodes that do so would never stop. Only an order does: somebody runs a VM here.
 *  L4. A crash or failure at any point of taking or giving leaves at worst a registration that the next owner ends.
 *  L5. A *shared* LUN is the door to Cluster Shared Volumes: each node that uses it registers and stays registered; nobody mounts it anew, and it is never
 *      given. Which node writes where is not decided here; so a request whose outcome nobody knows is kept until nothing of it can land any more.
 *  L6. A node that wants the LUN only for a new disk does not take it from a VM on another node. It registers and waits. An owner that needs the LUN
 *      preempts such keys every 3 s; one that is done with it has marked its key as vacant, and nobody waits. An owner that hangs or is cut off for the whole
 *      time loses it, as by L2. This holds for LUNs with permits.
 *
 * Times of mounting and unmounting are those of the file system and the cluster software around it, which this does not have: they pass. docs/models.md
 * has their sources.
 *
 * Spec: SPC-4, 5.13 (persistent reservations). Windows clusters have used this type since Windows Server 2008. */
#ifndef ORRERY_CLUSTER_LUN_OWNERSHIP_H
#define ORRERY_CLUSTER_LUN_OWNERSHIP_H

#include "cluster/storage/lun_keys.h"
#include "san/iscsi/iscsi_paths.h"

/* Borrowed, with all that it points to, as long as the node runs. */
struct lun_settings {
    const char *name; /* "san1/lun1" */
    struct iscsi_disk_options target;
    uint64_t key;     /* of this node, not 0, another for each node */
    bool shared;      /* L5 */
    bool clustered;   /* cluster/storage/lun_fence.h */
    bool has_permits; /* cluster/storage/lun_permit.h: then its owner never releases it */
    bool keeps_cache; /* through a loss of power */
    uint32_t number;  /* among the LUNs of its cluster */
    rt_time mount_ns, unmount_ns;
};

/* What all LUNs of a node have in common. Start with {0}. */
struct lun_host {
    struct iscsi_pool sessions;
    struct fence_identity self; /* its incarnation is 0 until a cluster admits the node */
    struct fence_authority authority;
    uint64_t fenced;   /* an incarnation that the authority has refused */
    uint32_t unfenced; /* a bit for each member that some LUN has not fenced yet */
};

enum lun_state { LUN_AWAY, LUN_TAKING, LUN_OWNED, LUN_GIVING, LUN_LOST };

#define LUN_DEFENCE_NS INT64_C(3000000000)

struct lun;
struct lun_permit;

/* Logs in on a task of its own, and tries again until that succeeds. NULL where the node has no memory for it. */
struct lun *lun_new(struct rt *rt, const struct lun_settings *settings, struct lun_host *host);
enum lun_state lun_state(const struct lun *lun);
/* Makes this node the owner; RT_OK at once where it is. `mounts`: its volume is mounted for that; a VM that already runs here says false, for it was
 * booted from there. On failure it is as it was (L4). TIMED_OUT, CANCELLED, DENIED (others take it, too), and errors of iscsi_disk_reserve. */
RT_CHECKED RT_BLOCKS enum rt_error lun_take(struct rt *rt, struct lun *lun, bool mounts,
                                            rt_time deadline);
/* As lun_take with mounting, for a new disk of that VM (L6). DENIED also if `permit` is revoked; it may be NULL. */
RT_CHECKED RT_BLOCKS enum rt_error lun_ask_for(struct rt *rt, struct lun *lun, uint32_t vm,
                                               const struct lun_permit *permit, rt_time deadline);
/* L6, if this node has it. To be called every LUN_DEFENCE_NS. `is_in_use`: by a VM, and not only by a move that may have been given up;
 * then it is also reserved again where the array has forgotten that. */
RT_BLOCKS void lun_defend(struct rt *rt, struct lun *lun, bool is_in_use, rt_time deadline);
/* As lun_take without mounting, for a request and not an order: DENIED if it is lost (L3). */
RT_CHECKED RT_BLOCKS enum rt_error lun_hold(struct rt *rt, struct lun *lun, rt_time deadline);
/* Gives it up. Once it has begun, no new request is let through. RT_OK where this node is not the owner, or no longer: nothing will be written. On
 * failure it is given all the same, but what it had written may not be flushed, and its registration stays (L4). */
RT_CHECKED RT_BLOCKS enum rt_error lun_give(struct rt *rt, struct lun *lun, rt_time deadline);
/* As lun_give, where no VM takes the LUN along (L6). */
RT_CHECKED RT_BLOCKS enum rt_error lun_vacate(struct rt *rt, struct lun *lun, rt_time deadline);
/* As iscsi_disk_run. DENIED where this node is not the owner. */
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
