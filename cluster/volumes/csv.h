/* cluster/volumes/csv.h - Cluster Shared Volumes: all nodes use the VHD files of one LUN at once.
 *
 *       node 1, coordinator            node 2, direct           node 3, redirected
 *     ┌──────────────────────┐ open,  ┌──────────────┐         ┌──────────────┐
 *     │ ext4, mounted  ◄─────┼─grow───┤ VHD ► map    │         │ VHD ► map    │
 *     │ carries blocks ◄─────┼────────┼────────┼─────┼─────────┼────────┘     │
 *     └──────────┬───────────┘        └────────┼─────┘         └──────╳───────┘
 *                └────────────► LUN ◄──────────┘
 *
 *  C1. A coordinator mounts the volume for one epoch, under one reservation key. It enters both in
 *      the cluster database after the previous key was released or preempted. So whoever sees a
 *      later epoch knows that nothing of an earlier one can reach the LUN.
 *  C2. A map names committed blocks only, and growth only adds to it. It ends when its holder says
 *      so or is fenced, never by time. A file is deleted or truncated only if every member that is
 *      not fenced has reported its maps in this epoch, and none has one of that file.
 *  C3. A node changes between direct and redirected I/O only when all that it has sent has ended or
 *      never will. Requests without an answer are then sent again.
 *  C4. The coordinator caches no redirected data: it answers when the array has.
 *  C5. Before a file is opened, the coordinator ends the redirected I/O of all members that the
 *      opener knows to be fenced.
 *  C6. A guest sees errors of the medium, but none of a path, a coordinator or a full volume. Its
 *      request is held, and if that lasts, the VM is paused until the request has succeeded.
 *      It waits for room above all places, so it holds up no merge or move that would make some.
 *  C7. No administrator deletes, renames or resizes a file of a VM that is on, whether a node has it
 *      open or not. If it is done while the VM is off, the database remembers it, and no node puts
 *      an empty file or disk in its place.
 *  C8. A request that is given up, because its VM was turned off, may still land. The node says so
 *      (storage_is_in_doubt) until its key is replaced or preempted, or its link has ended.
 *  C9. A member that leaves in order first gives its volumes to members that stay (csv_hand_over).
 * C10. With `retry_ns`, a volume *fails* when it is offline and no member has a path to its LUN. No
 *      member then uses it until the leader finds a path at one of its attempts, or it is moved.
 *      Spec: Microsoft, KB 947712 and "RetryPeriodOnFailure".
 *
 * That only one node at a time writes to a VM's files is the business of cluster/groups.
 * csv_parts.h lists the files of this folder.
 *
 * A VM is paused once its write has failed for a second for lack of space. Its state file (.bin
 * or .vmrs) lies on the volume of its first disk.
 *
 * Redirection begins 250 ms after the `path-timeout`. If slow requests hold up a switch between
 * direct and redirected I/O for a second, the node reports the volume as `paused`.
 *
 * If several `redirect` or `maintenance` actions with a `for` overlap, the mode ends with the
 * last of them. If a later action has no `for`, the mode stays on.
 *
 * If the coordinator fails, the host that coordinates the fewest volumes locks it out of the
 * LUN, and replays the journal.
 *
 * A host that has lost its path to the array *redirects* its requests through the coordinator,
 * on TCP port 5445. The coordinator first removes that host's reservation key, so that an older
 * write on the lost path cannot overwrite a redirected write. */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_H
#define ORRERY_CLUSTER_VOLUMES_CSV_H

#include "cluster/backup/backup.h"
#include "cluster/members/members.h"

#define CSV_PORT        5445u
#define CSV_VOLUMES_MAX 256u
#define CSV_PATH_BYTES  256u

/* A VHD that a differencing disk of a VM descends from. */
struct csv_parent {
    const char *path, *vm;
};

struct csv_volume_settings {
    const char *name; /* "office/Volume1" */
    /* The volume's LUN, such as "array/vms", or its own name with another medium (csv_medium.h). */
    const char *medium;
    uint32_t first_coordinator; /* MEMBER_NONE: the cluster chooses */
    bool needs_coordinator;     /* Even direct I/O is held while there is no coordinator. */
    bool writes_through;        /* all writes have FUA */
    rt_time pause_after_ns;     /* How long a request is held before its VM is paused (C6). */
    /* If not 0, no VM is paused for a volume that is out of reach, and its request fails after so long. */
    rt_time fail_after_ns;
    /* What a change of the coordinator takes on the old and on the new one, beyond their I/O. */
    rt_time unmount_ns, mount_ns;
    /* The further time until VMs are given up. With RT_FOREVER, only VMs with a waiting request
     * are paused. */
    rt_time pause_limit_ns;
    rt_time retry_ns; /* The interval at which a failed volume is tried; with 0 it never fails. */
    /* Below this much free space, VMs whose disks can grow are paused. */
    uint64_t pause_below_bytes;
    /* Only an administrator resumes a VM that was paused for lack of space. */
    bool resumes_by_hand;
    /* A node shuts the volume's VMs down before it enters maintenance mode. */
    bool maintenance_stops;
    bool tracks_changes;   /* Members note what they write, for incremental backups. */
    bool always_redirects; /* Only the coordinator has direct I/O. */
    bool backup_redirects;
    bool backup_saves;      /* A backup saves the VMs that it cannot ask to quiesce. */
    bool gives_up_for_good; /* VMs that are given up after `pause_limit_ns` stay off. */
    member_set first_site;  /* a bit for each member at which its VMs begin; see `site_of` */
    const struct csv_parent *parents;
    uint32_t parent_count;
};

/* The settings, which are the same on all members. The service borrows them, and all that they
 * point to, for as long as the node runs. */
struct csv_settings {
    const struct csv_volume_settings *volumes;
    uint32_t volume_count;
    bool pauses_when_isolated; /* a member without quorum has lost all volumes */
    bool keeps_coordinators;   /* Coordinator roles are not rebalanced. */
    /* Sets of members; all 0 if sites do not matter. A volume is kept at the preferred site, else at
     * the site of its coordinator, while a member there can take it. */
    member_set site_of[MEMBERS_MAX];
    member_set preferred_site;
};

struct csv_service;
struct vms_service;

/* Starts the service without blocking. Returns NULL if memory runs out. */
struct csv_service *csv_start(struct rt *rt, const struct csv_settings *settings,
                              struct members *members, struct storage_service *storage,
                              struct vms_service *vms);

/* Returns the coordinator for the VM's first disk on a shared volume, or MEMBER_NONE. */
uint32_t csv_coordinator_of(struct csv_service *service, const char *vm);

/* ---- administration, from any member; `number` is the volume's index in the settings ----
 * After TIMED_OUT and CANCELLED the change may still happen. A request for a file ends with DENIED if this node
 * was fenced meanwhile. */

/* Makes `member` the coordinator, and waits until it is. MEMBER_NONE selects the best other
 * member. Returns UNREACHABLE if the member is down, in quarantine or has no path to the LUN,
 * IN_USE during a backup, and WRONG_STATE if the volume was given to yet another member. */
RT_CHECKED RT_BLOCKS enum rt_error csv_move(struct csv_service *service, uint32_t number,
                                            uint32_t member, rt_time deadline);

enum csv_mode {
    CSV_MODE_REDIRECTED = 1,
    CSV_MODE_MAINTENANCE = 2,
    CSV_MODE_NEARLY_FULL = 4, /* set by the coordinator according to `pause_below_bytes` */
    CSV_MODE_FAILED = 8,      /* set by the leader (C10) */
};
/* Switches a mode of the volume on or off. Returns WRONG_STATE if another change of the volume
 * came first. That may have been a later order, so the caller decides whether to try again. */
RT_CHECKED RT_BLOCKS enum rt_error csv_set_mode(struct csv_service *service, uint32_t number,
                                                enum csv_mode mode, bool on, rt_time deadline);

/* Creates a file of that size with its parent directories, or resizes it. Fails with NO_SPACE,
 * or with IN_USE if a node has the file open or it belongs to a VM that is on. Sets
 * `*is_repeated` if an attempt got no reply. */
RT_CHECKED RT_BLOCKS enum rt_error csv_put_file(struct csv_service *service, uint32_t number,
                                                const char *path, uint64_t bytes, bool *is_repeated,
                                                rt_time deadline);
/* Checks that a file exists. Returns NOT_FOUND if not, and DENIED if it is not a regular file. */
RT_CHECKED RT_BLOCKS enum rt_error csv_find_file(struct csv_service *service, uint32_t number,
                                                 const char *path, rt_time deadline);
/* Deletes a file. Returns IN_USE like csv_put_file. NOT_FOUND can also mean that a reply was
 * lost and the request was repeated. */
RT_CHECKED RT_BLOCKS enum rt_error csv_delete_file(struct csv_service *service, uint32_t number,
                                                   const char *path, rt_time deadline);
/* Renames a file. Fails like csv_delete_file, and also with IN_USE if `to` exists. */
RT_CHECKED RT_BLOCKS enum rt_error csv_rename_file(struct csv_service *service, uint32_t number,
                                                   const char *path, const char *to,
                                                   rt_time deadline);
/* Grows the file system to `bytes`. Returns NO_SPACE if the LUN is smaller. */
RT_CHECKED RT_BLOCKS enum rt_error csv_extend(struct csv_service *service, uint32_t number,
                                              uint64_t bytes, rt_time deadline);

/* ---- backup, on the coordinator ---- */

bool csv_coordinates(const struct csv_service *service, uint32_t number);

/* Backs up a volume, after waiting for its earlier backups. Returns RESET if this node is not,
 * or no longer, the coordinator, TIMED_OUT if a member did not quiesce its VMs in time, or an
 * error of the medium. The calling task must not be cancelled. */
RT_CHECKED RT_BLOCKS enum rt_error csv_backup(struct csv_service *service, uint32_t number,
                                              const struct backup_order *order);

#endif
