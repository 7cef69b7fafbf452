/* cluster/volumes/csv_parts.h - what the files of this folder share; everybody else sees csv.h.
 *
 *   every member    csv_service.c      start, and news from the cluster
 *                   csv_disk.c         a VM's disk as a VHD file that grows ahead of need
 *                   csv_folder.c       the files beside it
 *                   csv_file.c         open files and their maps
 *                   csv_access.c       direct or redirected (C3)
 *                   csv_hold.c         requests that wait, and VMs that pause (C6)
 *                   csv_watch.c        pauses all VMs of a volume that is lost or nearly full
 *                   csv_link.c         calls to the coordinator
 *                   csv_freeze.c       quiesces VMs for a backup
 *                   csv_changes.c      what this node has written, for incremental backups
 *                   csv_admin.c        what administrators order
 *                   csv_hand_over.c    takes the volumes from a member that leaves (C9)
 *   the leader      csv_roles.c        the volumes in the database; who coordinates which
 *   a coordinator   csv_coordinator.h */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_PARTS_H
#define ORRERY_CLUSTER_VOLUMES_CSV_PARTS_H

#include "cluster/base/tasks.h"
#include "cluster/storage/file_map.h"
#include "cluster/storage/folder.h"
#include "cluster/storage/lun_member.h"
#include "cluster/storage/place.h"
#include "cluster/storage/unflushed.h"
#include "cluster/vms/vms.h"
#include "cluster/volumes/csv_changes.h"
#include "cluster/volumes/csv_lanes.h"
#include "cluster/volumes/csv_medium.h"
#include "cluster/volumes/csv_records.h"
#include "rt/basics.h"

#define CSV_RETRY_NS (RT_S / 5)
/* The timeout of a commit, a registration or a connection. */
#define CSV_STEP_NS (5 * RT_S)
/* The timeout of a request to the LUN or the coordinator. */
#define CSV_IO_NS (60 * RT_S)

_Static_assert(CSV_PATH_BYTES == FOLDER_PATH_BYTES, "a directory of a volume is a folder");

enum csv_backup_phase { CSV_NO_BACKUP, CSV_BACKUP_FREEZE, CSV_BACKUP_COPY };

/* A volume as the cluster database has it. */
struct csv_role {
    uint64_t version;
    uint32_t owner; /* who is to coordinate it; MEMBER_NONE before the first choice */
    /* The csv_topology for which an administrator chose the owner. Balancing waits for the next. */
    uint64_t chosen_for;
    uint64_t epoch;
    /* The key of the epoch's coordinator, or 0 once it has released the volume (C1). */
    uint64_t key;
    uint8_t modes; /* enum csv_mode */
    enum csv_backup_phase backup;
    uint64_t backup_serial;
};

/* This node's connection to the coordinator. */
struct csv_link {
    bool up;         /* attached, and calls may be made */
    uint64_t serial; /* grows with each attempt to attach */
    uint64_t epoch, incarnation;
    uint32_t member;
    struct csv_lanes lanes;
    bool has_lost_path;
    struct csv_session *local; /* Replaces the lanes on the coordinator itself. */
    struct csv_call *calls;
    uint32_t last_tag;
};

struct csv_access {
    enum csv_state way; /* DIRECT, REDIRECTED, or PAUSED while no request may begin */
    enum csv_state last_open;
    uint64_t key;                     /* The key used for direct I/O. */
    uint64_t link_serial, link_epoch; /* The link used for redirected I/O. */
    uint32_t running;
    /* `changes` is a verifier (unflushed.h). It counts each resumption of I/O, and each change
     * of the login count that the coordinator reports. */
    uint64_t changes, coordinator_logins;
    uint32_t writing; /* The running requests that are direct writes. */
    /* A direct or a redirected request is unanswered, and may still take effect. */
    bool direct_in_doubt, redirected_in_doubt;
    /* What was last recorded. */
    enum csv_state state;
    enum csv_reason reason;
    bool reported_trouble; /* The last event was not CSV_EVENT_RESUMED. */
    uint64_t recorded_serial;
    rt_time paused_at;
    struct csv_tally {
        int64_t requests, bytes;
        rt_time busy_ns, since;
    } carried;
};

enum csv_path { CSV_PATH_UNKNOWN, CSV_PATH_UP, CSV_PATH_LOST };

struct csv_volume {
    struct rt *rt;
    struct csv_service *service;
    const struct csv_volume_settings *settings;
    uint32_t number;
    const struct csv_medium_kind *kind;
    void *medium;
    struct lun *lun; /* The LUN for direct I/O, or NULL if this node sees none. */
    enum csv_path path;
    struct csv_role role;
    rt_time retry_at; /* When this node, if it leads, tries the failed volume again (C10). */
    struct csv_link link;
    uint32_t served_by; /* The coordinator of the last link that was up, or MEMBER_NONE. */
    struct csv_access access;
    struct csv_file *files;
    struct chunk_stamps written;
    enum csv_reason lacks;           /* what was full when a request last found no room */
    uint64_t frozen_for;             /* the last backup for which VMs were quiesced */
    uint64_t writes_held_for;        /* ... and for which direct writes were stopped */
    bool is_vacated;                 /* for maintenance: no VM runs on it here any more */
    struct csv_coordinator *mounted; /* NULL unless this node has the volume mounted. */
    /* Signalled when any of the above changes. Requests that simply succeed signal nothing. */
    struct rt_condition changed;
    uint64_t changes;
};

struct csv_service {
    struct rt *rt;
    const struct csv_settings *settings;
    struct members *members;
    struct database *db;
    struct storage_service *storage;
    struct vms_service *vms;
    uint32_t self, member_count;
    uint64_t incarnation; /* the latest in which this node was a member; 0: none yet */
    uint64_t first_incarnation;
    uint32_t last_handle;
    bool is_isolated; /* The node has lost quorum, and `pauses_when_isolated` is set. */
    struct rt_condition look_again; /* Wakes the task of csv_watch.c. */
    bool looks_at_once;
    struct place_opener opener;
    struct db_watch db_watch, host_watch;
    struct members_watch members_watch;
    bool roles_stale;
    struct rt_condition roles_changed;
    uint32_t volume_count;
    struct csv_volume volumes[];
};

static inline bool csv_is_being_vacated(const struct csv_volume *volume)
{
    return (volume->role.modes & CSV_MODE_MAINTENANCE) != 0 && volume->settings->maintenance_stops;
}

static inline bool csv_has_failed(const struct csv_role *role)
{
    return (role->modes & CSV_MODE_FAILED) != 0;
}

static inline rt_time csv_within(struct rt *rt, rt_time duration_ns, rt_time deadline)
{
    rt_time end = rt_now(rt) + duration_ns;
    return end < deadline ? end : deadline;
}

/* ---- csv_lun.c ---- */

extern const struct csv_medium_kind csv_lun_medium;

static inline bool csv_is_on_lun(const struct csv_volume *volume)
{
    return volume->kind == &csv_lun_medium;
}

static inline bool csv_has_direct_io(const struct csv_volume *volume)
{
    return csv_is_on_lun(volume) || volume->kind->direct != NULL;
}

static inline uint64_t csv_key(const struct csv_volume *volume)
{
    return volume->kind->key(volume->medium);
}

/* ---- csv_service.c ---- */
/* Returns whether a disk on the volume belongs to a VM that the cluster does not manage. No other
 * node starts such a VM, so it outlives a fence of this node. */
bool csv_is_unmanaged(const struct csv_volume *volume, const struct storage_volume *disk);

void csv_changed(struct csv_volume *volume);
/* Calls `step` after each change of the volume, and at the time that it returned. */
RT_BLOCKS void csv_follow(struct csv_volume *volume, rt_time (*step)(struct csv_volume *));
/* Sleeps. Returns false if the task was cancelled. */
RT_BLOCKS bool csv_back_off(struct rt *rt, rt_time duration_ns);
/* Writes a record, and fills in the `number` of the volume. If `text` is NULL, the volume's name is used. */
void csv_record(const struct csv_volume *volume, enum csv_record kind, const char *text,
                int64_t *values);
__attribute__((format(printf, 2, 3))) void csv_problem(const struct csv_volume *volume,
                                                       const char *format, ...);

/* ---- csv_roles.c ---- */
#define CSV_DB_PREFIX "volume/"
/* Reads volume->role from the database. Returns whether it has changed. */
bool csv_role_load(struct csv_volume *volume);
/* Replaces the role in the database, if it still has the version of `next`. Fails like
 * db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error csv_role_commit(struct csv_volume *volume,
                                                   const struct csv_role *next, rt_time deadline);
/* A number that grows when a member comes, goes or is drained, or loses or regains a path. */
uint64_t csv_topology(const struct csv_service *service);
/* Returns whether the member is in the cluster and has a path to the LUN. */
bool csv_reaches_lun(const struct csv_volume *volume, uint32_t member);
/* Returns whether the member reaches the LUN and is not in quarantine. */
bool csv_can_coordinate(const struct csv_volume *volume, uint32_t member);
/* Returns whether the member is paused, as by a drain. */
bool csv_is_paused(const struct csv_service *service, uint32_t member);
/* Returns whether the member has announced its shutdown. */
bool csv_is_stopping(const struct csv_service *service, uint32_t member);
/* Returns the least loaded member that can coordinate the volume and is not its owner, or
 * MEMBER_NONE. */
uint32_t csv_best_successor(const struct csv_volume *volume);
/* Returns whether the leader gives the volume to another member without waiting to balance. */
bool csv_needs_another_owner(const struct csv_volume *volume);
void csv_roles_wake(struct csv_service *service);
RT_BLOCKS void csv_roles_task(struct rt *rt, void *service);

/* ---- csv_hold.c ---- */
struct csv_pause {
    struct rt_vm *instance; /* The paused instance, or NULL if there is no pause. */
    enum vms_pause kind;
    enum csv_reason reason;
    rt_time at;
};
/* The state of a request while it has to wait. Only guests' requests have no deadline. */
struct csv_hold {
    struct csv_volume *volume;
    const struct csv_file *file; /* NULL for an administrator's request. */
    /* If nonzero, the request is given up when the node's incarnation differs. */
    uint64_t incarnation;
    rt_time deadline;
    bool waited, lost_reply;
    rt_time since;
    struct csv_pause pause; /* The VMS_FOR_VOLUME pause that this request has caused. */
};
/* Waits for `condition` for at most a second, and pauses the VM when that is due. RT_OK means
 * that the caller should check again. Returns DENIED if the node was fenced, CANCELLED if the
 * task is cancelled or the disk is being closed, or TIMED_OUT. */
RT_CHECKED RT_BLOCKS enum rt_error csv_hold_wait(struct csv_hold *hold,
                                                 struct rt_condition *condition,
                                                 enum csv_reason reason);
/* Resumes the VM if it was paused for this request, which has ended. */
RT_BLOCKS void csv_hold_end(struct csv_hold *hold);

/* Takes a reason for a pause back, or leaves that to an administrator, and records it. */
RT_BLOCKS void csv_end_pause(struct csv_volume *volume, const char *name, struct csv_pause pause);

/* ---- csv_watch.c ---- */
/* Returns whether the settings give csv_watch_task anything to do. */
bool csv_needs_watch(const struct csv_settings *settings);
RT_BLOCKS void csv_watch_task(struct rt *rt, void *service);
/* Wakes the watch task because a volume may have become lost, nearly full or vacated, or was
 * mounted here. Unless `is_urgent`, the task acts at its next one-second tick. */
void csv_watch_wake(struct csv_service *service, bool is_urgent);

/* ---- csv_link.c ---- */
RT_BLOCKS void csv_link_task(struct rt *rt, void *volume);
/* Breaks the link if the epoch, the incarnation or the best paths have changed. */
void csv_link_review(struct csv_volume *volume);
void csv_link_break(struct csv_volume *volume);
/* The coordinator's address on the first lane; 0 on the coordinator itself. */
uint32_t csv_link_address(const struct csv_link *link);
/* Hands a reply to the call that waits for it, or releases it. */
void csv_link_deliver(struct csv_volume *volume, struct csv_message *reply);
/* Sends a request to the coordinator once. After RT_OK the caller releases the reply. Otherwise
 * the outcome is unknown: the result is RESET if the link is down or broke, or an error of
 * csv_hold_wait. */
RT_CHECKED RT_BLOCKS enum rt_error csv_call_once(struct csv_hold *hold, struct csv_message *request,
                                                 struct csv_message *reply);
/* Repeats the request until some coordinator has answered, and returns the reply's error. The
 * caller releases the reply. */
RT_CHECKED RT_BLOCKS enum rt_error csv_call(struct csv_hold *hold, struct csv_message *request,
                                            struct csv_message *reply);

/* ---- csv_access.c ---- */
RT_BLOCKS void csv_path_task(struct rt *rt, void *volume);
RT_BLOCKS void csv_access_task(struct rt *rt, void *volume);
/* Sends a request to the LUN under `key`. RESET means that its outcome is unknown and the key is
 * retired. */
RT_CHECKED RT_BLOCKS enum rt_error csv_send_direct(struct csv_volume *volume, uint64_t key,
                                                   struct rt_disk_request *request);
/* Runs a request on the LUN, directly or redirected, and holds it while neither works. A read
 * must start without slices. */
RT_CHECKED RT_BLOCKS enum rt_error csv_access_run(struct csv_hold *hold,
                                                  struct rt_disk_request *request);

/* ---- csv_file.c ---- */
struct csv_file {
    struct folder_file base;
    struct csv_file *next;
    struct csv_volume *volume;
    const struct storage_volume *disk; /* The disk for which the file is open. */
    uint64_t incarnation;
    uint32_t handle, inode;
    bool is_unmanaged; /* see csv_is_unmanaged */
    bool closed;       /* The file is closed, but its map has not been returned yet. */
    bool in_doubt;     /* a request was given up without an answer */
    /* Requests fail with NO_SPACE, and csv_await_room waits for room above them. */
    bool reports_full;
    struct file_map map;
    struct unflushed unflushed;
    char path[CSV_PATH_BYTES];
};
/* Opens a file and gets its map. If `writes` is set, a missing file is created unless C7 forbids
 * it. Fails with NOT_FOUND, INVALID, or an error of csv_hold_wait. */
RT_CHECKED RT_BLOCKS enum rt_error csv_file_open(struct csv_volume *volume,
                                                 const struct storage_volume *disk,
                                                 const char *path, bool writes, rt_time deadline,
                                                 struct csv_file **out);
/* Grows a file to at least `bytes`, and to `wanted_bytes` if the volume has plenty of room. */
RT_CHECKED RT_BLOCKS enum rt_error csv_file_grow(struct folder_file *base, uint64_t bytes,
                                                 uint64_t wanted_bytes, rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error csv_file_run(struct rt *rt, void *context,
                                                struct rt_disk_request *request, rt_time deadline);
/* Returns whether an abandoned request to any of the VM's files, open or closed, may still take
 * effect (C8). */
bool csv_is_in_doubt(void *service, const char *vm);
/* Returns whether the database has a mark of csv_guard.c for a file of the VM. */
bool csv_may_lack_file(void *service, const char *vm);
/* Returns the maps of closed files to the coordinator, as long as nothing is in doubt (C2). */
RT_BLOCKS void csv_files_return(struct csv_volume *volume);

/* ---- csv_folder.c ---- */
struct folder *csv_folder_open(void *service, const struct storage_volume *disk, const char *path);

/* ---- csv_disk.c ---- */
/* Returns the shared volume that holds the disk, or NULL if there is none. */
struct csv_volume *csv_volume_under(struct csv_service *service, const struct storage_volume *disk);
/* Waits until this node can send requests to the volume that holds the disk. It sends none. */
RT_CHECKED RT_BLOCKS enum rt_error csv_reach(void *service, const struct storage_volume *disk,
                                             rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error csv_disk_open(struct rt *rt, void *service,
                                                 const struct storage_volume *disk,
                                                 rt_time deadline, struct place **out);

RT_CHECKED RT_BLOCKS enum rt_error csv_await_room(void *service, const struct storage_volume *disk,
                                                  enum rt_error (*retry)(void *context),
                                                  void *context);

/* ---- csv_freeze.c ---- */
RT_BLOCKS void csv_freeze_task(struct rt *rt, void *volume);

/* ---- csv_missing.c ---- */

/* Returns an aspect of the volume on this node. */
struct rt_thing csv_own_thing(const struct csv_volume *volume, enum rt_aspect aspect);
/* Returns what the volume's coordinator does for the members. */
struct rt_thing csv_service_thing(const struct csv_volume *volume);
/* Returns what a failed volume lacks on all nodes, also on those that have not seen it fail. */
struct rt_thing csv_failure_thing(const struct csv_volume *volume);
/* Returns a member's claim and mount of the volume. */
struct rt_thing csv_mount_thing(const struct csv_volume *volume, uint32_t member);
/* Names the member of the link as missed, and what keeps it from coordinating. */
void csv_miss_coordinator(const struct csv_volume *volume);
/* Names all that this node lacks of the volume at present. */
void csv_miss_volume(const struct csv_volume *volume);

#endif
