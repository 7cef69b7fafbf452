/* san/iscsi/iscsi_paths.h - a disk behind several paths: sessions with the target's portals on different networks, seen as one disk.
 *
 *     request ──► anything loose? ──► choose a path ──► iscsi_run ──► status
 *                  │ wait, or fence        ▲                │ none: the path broke
 *                  └───────────────────────┴────────────────┘
 *
 * Policies: failover-only, round robin, least queue depth; ALUA states of the target's port groups count first. Paths are checked by TEST
 * UNIT READY while idle; a failed one is tried again and taken back.
 *
 *  M1. A write that is sent again on another path never lands after a newer one. Nor does one whose caller was told RESET, TIMED_OUT or CANCELLED land
 *      after a request that begins later.
 *
 *      Let W be a write that went out on path A and has no status. Its command, its data or both may still lie in a buffer of A's connection, and
 *      reach the target at any time, for TCP delivers what was written before a connection was given up.
 *       1. Everything here that changes the medium carries data (zeroes are written as WRITE SAME with a block), and a device server changes
 *          nothing before it has that. The sessions send no data that the target has not asked for (solicited_only), and only the task that waits for W
 *          in iscsi_run answers an R2T, on the connection that carried W. Once it has left, no more data of W leaves.
 *       2. So if no data of W has left, W never changes anything.
 *       3. If data has left, the target had sent an R2T. An R2T is the device server's own request for data (SAM-5, 5.4.3, Receive Data-Out), made for
 *          a command that is in the task set of the unit. Hence W *was in the task set* when its data left: whatever ends all commands of the task
 *          set from then on ends W, however late its data arrives, for nothing waits for that data any more. Such a command is called loose.
 *       4. No request is sent on any path while a command is loose. It ceases to be so when the target has answered one of these:
 *           - ABORT TASK for W, on A (san/iscsi/iscsi_initiator.h N4);
 *           - a login on A that takes the place of A's old session: its tasks are ended first (RFC 7143, 6.3.5);
 *           - CLEAR TASK SET on a path that works, or LOGICAL UNIT RESET where each nexus has a task set of its own. SAM-5, 7.4 and 7.6: these
 *             end the commands of all nexuses, and once they are answered none of these commands has any effect (san/scsi/scsi.h S5).
 *       5. So when W is sent again, and when anything newer is sent, the first W has been carried out or never will be.
 *
 *      CmdSN does the same within A: a login that continued the session, rather than begin a new one, would meet the old numbers outside of the
 *      window, and ignore them (RFC 7143, 4.2.2.1).
 *
 *      A node that `has_rebooted` does not know what it had sent, so each path is loose until it has logged in or is fenced.
 *
 *      A caller with one path, whose writes nobody else repeats, needs only that, and may set first_burst_bytes to send data unsolicited.
 *
 *      What it costs: a write takes one round trip more than with unsolicited data. The fence also ends commands of other nodes on the unit: they hear of
 *      it by a unit attention, and send them again. It is needed only when a path fails with writes under way, or is late after a reboot.
 *  M2. While one path works, no request fails for the sake of a path; it takes longer by at most the path's time-outs. COMPARE AND WRITE alone is not
 *      sent again where it may have been carried out, for it would find what it wrote itself: RESET.
 *  M3. Without any path, requests wait for one as long as `session.recovery_ns` says.
 *  M4. A path that comes back neither undoes a fence nor releases a reservation, whatever other nodes
 *      do meanwhile. A path that was registered repeats REGISTER with its key as the reservation key,
 *      which the target refuses if the key was preempted. A new path registers, and is kept only if
 *      the key list then shows that an older registration of the node is still there.
 *  M5. UNMAP and WRITE SAME have no FUA bit. Such a request with `fua` is followed by SYNCHRONIZE
 *      CACHE, and both are repeated if the unit may have lost its cache between them.
 *
 * Spec: SPC-4 (5.15 asymmetric access, 5.13 reservations), SBC-3, SAM-5, RFC 7143. */
#ifndef ORRERY_SAN_ISCSI_PATHS_H
#define ORRERY_SAN_ISCSI_PATHS_H

#include "san/iscsi/iscsi_pool.h"

#define ISCSI_RECOVERY_NS INT64_C(120000000000) /* the default of session.recovery_ns */

enum iscsi_policy { ISCSI_FAILOVER_ONLY, ISCSI_ROUND_ROBIN, ISCSI_LEAST_QUEUE };

struct iscsi_disk_options {
    /* Its portals are the paths: a session of one connection to each, whose ISID ends in the path's number. */
    struct iscsi_session_options session;
    /* The disks of one pool share their sessions. NULL: the disk has sessions of its own, and needs
     * ISIDs that no other disk of the target uses. */
    struct iscsi_pool *pool;
    uint64_t lun;
    enum iscsi_policy policy;
    rt_time check_interval_ns; /* 0: 5 s */
    bool failback; /* failover-only: back to the first path in the list when it works again */
    /* A command with data-out is DENIED on a path that is not registered, even if no reservation
     * would forbid it. */
    bool needs_key;
    bool has_rebooted; /* M1: nothing else ends the writes that the node had under way before */
    bool keeps_cache;  /* through a loss of power: what the unit has answered is durable */
};

struct iscsi_disk;

/* Opens all paths that there are. Returns with the first that works; the others join by themselves. Where none does: the errors of
 * iscsi_session_open, for the first path. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_disk_open(struct rt *rt,
                                                   const struct iscsi_disk_options *options,
                                                   struct iscsi_disk **out, const char **why);
RT_BLOCKS void iscsi_disk_close(struct rt *rt, struct iscsi_disk *disk, rt_time deadline);
void iscsi_disk_info(struct rt *rt, const struct iscsi_disk *disk, struct rt_disk_info *out);
/* The logins of all its paths. If there was one between a write and a flush, the array may have
 * restarted and lost the write, although both succeeded. */
uint32_t iscsi_disk_logins(const struct iscsi_disk *disk);
/* One path, by its place in the list of portals. */
struct iscsi_path_info {
    bool works;
    uint8_t access; /* enum scsi_access_state */
    uint32_t depth; /* commands under way */
};
void iscsi_disk_path(struct rt *rt, const struct iscsi_disk *disk, uint32_t index,
                     struct iscsi_path_info *out);
/* As an rt_disk does it, but blocking; several tasks may be in it at once. MEDIUM, DENIED (a reservation of another), NO_SPACE (thin
 * provisioning), MISCOMPARE, RESET (no path, and the outcome is not known), TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_disk_run(struct rt *rt, struct iscsi_disk *disk,
                                                  struct rt_disk_request *request,
                                                  rt_time deadline);

/* Returns when no request that ended with RESET, TIMED_OUT or CANCELLED can change the disk any more (M1). TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_disk_settle(struct rt *rt, struct iscsi_disk *disk,
                                                     rt_time deadline);

/* Waits until a path works, or until none does. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_disk_await_reachable(struct rt *rt,
                                                              struct iscsi_disk *disk,
                                                              bool reachable, rt_time deadline);
/* The commands that are under way are not sent again: where they would be, or wait for a path, they
 * end with RESET. Later ones are not affected. */
void iscsi_disk_abandon(struct rt *rt, struct iscsi_disk *disk);
/* Another node has preempted and aborted this one's key. That has ended the loose commands of broken
 * paths, so the disk settles without a path of its own. */
void iscsi_disk_preempted(struct rt *rt, struct iscsi_disk *disk);

/* Persistent reservations of this node on the disk, over all its paths (SPC-4, 5.13). `key` is the node's own: REGISTER (0: takes it back)
 * registers it through each path, also through those that come later. Where a path has gone that held the reservation, RELEASE takes that over
 * first. DENIED: another node is in the way, or this one is not registered. */
enum iscsi_reserve {
    ISCSI_REGISTER,
    ISCSI_RESERVE,
    ISCSI_RELEASE,
    ISCSI_CLEAR,
    ISCSI_PREEMPT,
    ISCSI_PREEMPT_AND_ABORT
};
struct iscsi_reservation {
    uint32_t generation;
    uint64_t holder; /* 0: none */
    uint8_t type;
    uint64_t keys[256]; /* all of them, each once; NO_SPACE if there are more */
    uint32_t key_count;
};
bool iscsi_reservation_has(const struct iscsi_reservation *reservation, uint64_t key);
RT_CHECKED RT_BLOCKS enum rt_error iscsi_disk_reserve(struct rt *rt, struct iscsi_disk *disk,
                                                      enum iscsi_reserve action, uint64_t key,
                                                      uint64_t other_key, uint8_t type,
                                                      rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error iscsi_disk_reservation(struct rt *rt, struct iscsi_disk *disk,
                                                          struct iscsi_reservation *out,
                                                          rt_time deadline);

#endif
