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
 *
 * That only one node at a time writes to a VM's files is the business of cluster/groups.
 * csv_parts.h lists the files of this folder. */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_H
#define ORRERY_CLUSTER_VOLUMES_CSV_H

#include "cluster/members/members.h"

#define CSV_PORT        5445u
#define CSV_VOLUMES_MAX 256u
#define CSV_PATH_BYTES  256u

/* A VHD that a differencing disk of a VM descends from. */
struct csv_parent {
    const char *path, *vm;
};

struct csv_volume_settings {
    const char *name;   /* "office/Volume1" */
    const char *medium; /* its LUN, "array/vms"; with another medium (csv_medium.h), its own name */
    uint32_t first_coordinator; /* MEMBER_NONE: the cluster chooses */
    bool needs_coordinator;     /* direct I/O, too, is held while there is none */
    bool writes_through;        /* all writes have FUA */
    rt_time pause_after_ns;     /* C6 */
    rt_time pause_limit_ns; /* then VMs are given up; RT_FOREVER: only those that wait are paused */
    uint64_t pause_below_bytes; /* of free space: VMs whose disks can grow are paused */
    bool resumes_by_hand;       /* a VM that was paused for want of room */
    bool maintenance_stops; /* a node shuts the VMs of the volume down before it enters that mode */
    bool backup_redirects;
    bool backup_saves;      /* the VMs that it cannot ask to quiesce */
    bool gives_up_for_good; /* after `pause_limit_ns` */
    uint32_t first_site;    /* a bit for each member at which its VMs begin; see `site_of` */
    const struct csv_parent *parents;
    uint32_t parent_count;
};

/* The same on all members. Borrowed, with all that it points to, for as long as the node runs. */
struct csv_settings {
    const struct csv_volume_settings *volumes;
    uint32_t volume_count;
    bool pauses_when_isolated; /* a member without quorum has lost all volumes */
    bool keeps_coordinators;   /* their roles are not evened out */
    /* Sets of members; all 0 if sites do not matter. A volume is kept at the preferred site, else at
     * the site of its coordinator, while a member there can take it. */
    uint32_t site_of[MEMBERS_MAX], preferred_site;
};

struct csv_service;
struct vms_service;

/* Does not block. NULL if the node has no memory for it. */
struct csv_service *csv_start(struct rt *rt, const struct csv_settings *settings,
                              struct members *members, struct storage_service *storage,
                              struct vms_service *vms);

/* Of the volume under the VM's first disk that is on one; or MEMBER_NONE. */
uint32_t csv_coordinator_of(struct csv_service *service, const char *vm);

/* ---- administration, from any member; `number` is the volume's index in the settings ----
 * After TIMED_OUT and CANCELLED the change may still happen. A request for a file ends with DENIED if this node
 * was fenced meanwhile. */

/* Returns when `member` is the coordinator. MEMBER_NONE: the best of the others. UNREACHABLE: it is
 * down, in quarantine, or has no path to the LUN. IN_USE: a backup is running. WRONG_STATE: the volume was given
 * to yet another member. */
RT_CHECKED RT_BLOCKS enum rt_error csv_move(struct csv_service *service, uint32_t number,
                                            uint32_t member, rt_time deadline);

enum csv_mode {
    CSV_MODE_REDIRECTED = 1,
    CSV_MODE_MAINTENANCE = 2,
    CSV_MODE_NEARLY_FULL = 4, /* the coordinator's, by `pause_below_bytes` */
};
/* WRONG_STATE: another change of the volume came first. That may have been a later order, so the
 * caller decides whether to try again. */
RT_CHECKED RT_BLOCKS enum rt_error csv_set_mode(struct csv_service *service, uint32_t number,
                                                enum csv_mode mode, bool on, rt_time deadline);

/* Makes a file of that size, with the directories above it, or resizes it. NO_SPACE. IN_USE: a
 * node has it open, or it belongs to a VM that is on. `is_repeated`: an attempt got no reply. */
RT_CHECKED RT_BLOCKS enum rt_error csv_put_file(struct csv_service *service, uint32_t number,
                                                const char *path, uint64_t bytes, bool *is_repeated,
                                                rt_time deadline);
/* NOT_FOUND. DENIED: it is no regular file. */
RT_CHECKED RT_BLOCKS enum rt_error csv_find_file(struct csv_service *service, uint32_t number,
                                                 const char *path, rt_time deadline);
/* IN_USE as above. NOT_FOUND: also if the reply was lost, and the request has been repeated. */
RT_CHECKED RT_BLOCKS enum rt_error csv_delete_file(struct csv_service *service, uint32_t number,
                                                   const char *path, rt_time deadline);
/* As csv_delete_file; IN_USE also if `to` exists. */
RT_CHECKED RT_BLOCKS enum rt_error csv_rename_file(struct csv_service *service, uint32_t number,
                                                   const char *path, const char *to,
                                                   rt_time deadline);
/* Grows the file system to `bytes`. NO_SPACE: the LUN is smaller. */
RT_CHECKED RT_BLOCKS enum rt_error csv_extend(struct csv_service *service, uint32_t number,
                                              uint64_t bytes, rt_time deadline);

/* ---- backup, on the coordinator ---- */

bool csv_coordinates(const struct csv_service *service, uint32_t number);

/* Its functions must not block. */
struct csv_backup_order {
    /* The array takes the snapshot, and another machine reads it: the coordinator copies nothing. */
    bool by_array;
    rt_time snapshot_ns;       /* how long taking the snapshot lasts */
    uint64_t bytes_per_second; /* of the copy; 0: no limit */
    uint32_t depth;            /* its reads at a time; 0 counts as 1 */
    /* The instant whose content the backup has. No write is under way. */
    void (*snapshot)(void *context);
    /* A part of that content. Each comes once, in any order; what never comes is zero. An error
     * ends the backup. */
    enum rt_error (*store)(void *context, uint64_t sector, const struct rt_slices *data);
    void *context;
};
/* Waits for earlier backups of the volume. RESET: this node is not, or no longer, the coordinator.
 * TIMED_OUT: a member did not quiesce its VMs in time. Errors of the medium. The calling task must
 * not be cancelled. */
RT_CHECKED RT_BLOCKS enum rt_error csv_backup(struct csv_service *service, uint32_t number,
                                              const struct csv_backup_order *order);

#endif
