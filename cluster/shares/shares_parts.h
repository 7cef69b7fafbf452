/* cluster/shares/shares_parts.h - what the files of a node's service share; everybody else sees shares.h.
 *
 *   shares.c        the mounts, and the opener of places and folders
 *   share_file.c    files: their requests, and their life
 *   share_open.c    opening a file so that no stale node writes to it (S1 to S3, S7)
 *   share_channels.c  several networks at once (S8)
 *   share_hold.c    requests that wait, and their VMs (S6) */
#ifndef ORRERY_CLUSTER_SHARES_SHARES_PARTS_H
#define ORRERY_CLUSTER_SHARES_SHARES_PARTS_H

#include "cluster/base/paths.h"
#include "cluster/members/members.h"
#include "cluster/shares/shares.h"
#include "cluster/shares/shares_records.h"
#include "cluster/storage/folder.h"
#include "cluster/storage/place.h"
#include "cluster/storage/storage_service.h"
#include "cluster/storage/unflushed.h"
#include "san/nfs/nfs_wire.h"
#include "san/share/share_client.h"

#define MOUNT_NAME_BYTES 200u
/* The incarnation of a file that is exempt from fencing. */
#define UNFENCED NFS_ANY_INCARNATION

struct mount {
    struct rt *rt;
    struct shares_service *service;
    const struct share_settings *settings;
    char name[MOUNT_NAME_BYTES]; /* The name by which the server knows this node. */
    struct share_client_options options;
    struct share_client *client;
    uint64_t said_connection; /* The connection that was last recorded as up, or 0. */
    struct remote_file *files;
    uint64_t barred[MEMBERS_MAX]; /* The incarnation up to which each member is barred (S3). */
    bool has_lost_vms;            /* mount_tend_vms has work to do. */
    rt_time overdue_at;           /* when a VM last outlasted the pause limit; 0: none has */
    struct rt_condition changed, has_work;
    /* The state for using several networks at once (S8). */
    struct paths paths;
    struct channel *channels; /* One for each path, or NULL if there is only one path. */
    rt_time asked_at; /* When all channels were pinged, or 0 once the pings are evaluated. */
    struct rt_condition has_news; /* Signalled for a new file or connection. */
};

struct shares_service {
    struct rt *rt;
    struct members *members;
    struct storage_service *storage;
    struct vms_service *vms;
    uint64_t incarnation; /* the node's latest; 0 until it has one */
    uint64_t first_incarnation;
    struct place_opener opener;
    struct members_watch watch;
    uint32_t count;
    struct mount mounts[];
};

/* The node's single open of a path. Without users, it stays until the handle is closed at the
 * server. */
struct remote_file {
    struct remote_file *next;
    const char *vm;
    struct share_handle handle;
    uint64_t incarnation, bytes;
    struct unflushed unflushed;
    uint32_t users;
    uint32_t growths;  /* The grow operations in progress, including those between attempts. */
    bool is_changing;  /* a task opens, grows or closes it */
    bool is_confirmed; /* The right to use this open has been confirmed (S2, S7). */
    bool was_open;     /* The file has been opened since it last had no users (S4). */
    bool is_lost;      /* the server has forgotten it, and its VM is to be restarted */
    bool is_in_doubt;  /* An abandoned request may still change the file (S3). */
    char path[FOLDER_PATH_BYTES];
};

/* The state of a request while it waits for a share. */
struct hold {
    struct share_wait wait; /* Must be the first member. */
    struct mount *mount;
    const struct storage_volume *disk; /* NULL if the request belongs to no VM. */
    struct remote_file *file;          /* may be NULL */
    uint64_t incarnation;
    rt_time since, paused_at;
    struct rt_vm *paused;
    bool lacks_room;
};

static inline bool incarnation_is_over(const struct shares_service *service, uint64_t incarnation)
{
    return incarnation != UNFENCED && incarnation != service->incarnation;
}

/* ---- shares.c ---- */
/* Returns whether the VM belongs to no cluster (S4). */
bool vm_is_lone(const struct shares_service *service, const char *vm);
/* Returns the incarnation under which the VM's files are written from now on, or 0 if the node
 * has yet to join. */
uint64_t vm_incarnation(const struct shares_service *service, const char *vm);

/* ---- share_hold.c ---- */
struct hold hold_begin(struct mount *mount, const struct storage_volume *disk,
                       struct remote_file *file, rt_time deadline);
/* Waits before the next attempt. An error means that the request must be given up. */
RT_CHECKED RT_BLOCKS enum rt_error hold_back_off(struct hold *hold);
/* Resumes the VM if this request paused it. */
RT_BLOCKS void hold_end(struct hold *hold);
/* Gives up the VMs whose handles are lost, whether or not a request waits. If the share is in reach,
 * those that are off may start on this node again. */
void mount_tend_vms(struct mount *mount);
void mount_record(const struct mount *mount, enum shares_record kind, int64_t value,
                  const char *text);

/* ---- share_channels.c ---- */
/* Sets up the channels of a share with several networks. Returns false if memory runs out. */
bool mount_start_channels(struct mount *mount);
/* Runs a request on the hold's file like share_client_kind.run, over the best network. */
RT_CHECKED RT_BLOCKS enum rt_error mount_run(struct hold *hold, struct rt_disk_request *request);

/* ---- share_open.c ---- */
void mount_name_node(const struct mount *mount, const char *node, char out[MOUNT_NAME_BYTES]);
RT_CHECKED RT_BLOCKS enum rt_error mount_connect(struct mount *mount, struct share_wait *wait);
RT_CHECKED RT_BLOCKS enum rt_error mount_revoke_permits(struct mount *mount,
                                                        const struct storage_volume *disk,
                                                        rt_time deadline);
/* Tries once to have the hold's file open on the current connection. Returns RESET if the caller
 * may try again. */
RT_CHECKED RT_BLOCKS enum rt_error file_make_ready(struct hold *hold);
/* Locks the file for opening, growing or closing. After RT_OK the caller must call
 * file_end_change. */
RT_CHECKED RT_BLOCKS enum rt_error file_begin_change(struct hold *hold);
void file_end_change(struct hold *hold);

/* ---- share_file.c ---- */
enum file_purpose { FILE_TO_SHARE, FILE_TO_USE, FILE_TO_MAKE };
RT_CHECKED RT_BLOCKS enum rt_error file_open(struct mount *mount, const struct storage_volume *disk,
                                             const char *path, enum file_purpose purpose,
                                             rt_time deadline, struct folder_file **out);
RT_CHECKED RT_BLOCKS enum rt_error file_remove(struct mount *mount,
                                               const struct storage_volume *disk, const char *path,
                                               rt_time deadline);
/* Reconnects files that no request is reconnecting, and closes files without users. */
RT_BLOCKS void files_tend(struct mount *mount);

#endif
