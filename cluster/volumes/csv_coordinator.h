/* cluster/volumes/csv_coordinator.h - the node that has a volume mounted, for one epoch.
 *
 *   csv_coordinator.c   takes the role, mounts, and gives it up (C1)
 *   csv_server.c        the sessions of members, and their requests
 *   csv_metadata.c      files, and who has maps of them (C2)
 *   csv_guard.c         keeps administrators from the files of VMs (C7)
 *   csv_backup.c        snapshot and copy */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_COORDINATOR_H
#define ORRERY_CLUSTER_VOLUMES_CSV_COORDINATOR_H

#include "cluster/ext4/ext4.h"
#include "cluster/volumes/csv_parts.h"

/* What the coordinator knows of one member. */
struct csv_client {
    struct csv_session *session;  /* NULL: none is open */
    uint64_t incarnation, serial; /* The values in the member's latest ATTACH. */
    uint64_t fenced_up_to;        /* The member's last fenced incarnation (C5). */
    uint32_t ending;              /* The requests in progress whose sessions are closed. */
    bool reported;                /* `maps` are complete for that incarnation */
    uint64_t *maps;               /* The member's file maps, each as a csv_map_id. */
    uint32_t map_count;
};

struct csv_session {
    struct csv_coordinator *coordinator;
    uint32_t member;
    bool closed;
    uint32_t running;
    /* The session's connections, which the coordinator's own session does not use. The task that
     * opened the session reads the first. */
    struct csv_channel lanes[PATHS_MAX];
    uint32_t joined;           /* further lanes that are being read */
    struct rt_condition ended; /* Signalled when a request or a joined lane ends. */
};

struct csv_coordinator {
    struct csv_volume *volume;
    uint64_t epoch, key;
    struct scsi_medium medium;
    struct ext4 *fs;
    bool stopping;      /* nothing new begins */
    bool failed;        /* the file system must be mounted again */
    bool lacked_memory; /* The failure was a lack of memory, not an error of the LUN. */
    uint32_t users;     /* sessions and backups */
    uint32_t writes;
    bool changing; /* A metadata request is running, and others wait on `turn`. */
    struct rt_condition turn;
    struct csv_copy *backup;
    struct csv_client clients[MEMBERS_MAX];
};

/* ---- csv_coordinator.c ---- */
RT_BLOCKS void csv_coordinator_task(struct rt *rt, void *volume);
/* Runs a request on the LUN. RESET means that its outcome is unknown and the epoch ends. */
RT_CHECKED RT_BLOCKS enum rt_error csv_coordinator_run(struct csv_coordinator *coordinator,
                                                       struct rt_disk_request *request);
/* Waits for a change of the volume. Returns RESET if the coordinator is stopping, TIMED_OUT or
 * CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error csv_coordinator_wait(struct csv_coordinator *coordinator,
                                                        rt_time deadline);

/* ---- csv_server.c ---- */
RT_BLOCKS void csv_listen_task(struct rt *rt, void *service);
/* Opens a session once all requests of the member's earlier sessions have ended, and takes over
 * the list of `attach`. Returns NULL if this node is not the coordinator of that epoch, or the
 * request is out of date. */
RT_BLOCKS struct csv_session *csv_session_open(struct csv_volume *volume,
                                               struct csv_message *attach);
/* Takes over a request, and serves it on a task of its own. The coordinator's own session has no `lane`. */
void csv_session_submit(struct csv_session *session, struct csv_channel *lane,
                        struct csv_message *request);
/* Serves a request on the caller's task. Returns false if there is no reply, in which case the
 * session is closed. */
RT_BLOCKS bool csv_session_serve(struct csv_session *session, const struct csv_message *request,
                                 struct csv_message *reply);
/* Closes a session, waits for its requests, and frees it. Only the task that opened it calls
 * this. */
RT_BLOCKS void csv_session_end(struct csv_session *session);
/* Closes the sessions of fenced members; all, if the coordinator is stopping. */
void csv_sessions_review(struct csv_coordinator *coordinator);

/* ---- csv_metadata.c ---- */
/* Serves a metadata request. RESET means that the member has to ask the next coordinator. */
RT_CHECKED RT_BLOCKS enum rt_error csv_metadata_serve(struct csv_session *session,
                                                      const struct csv_message *request,
                                                      struct csv_message *reply);
RT_BLOCKS void csv_find_foreign_files(struct csv_coordinator *coordinator);

/* ---- csv_guard.c ---- */
/* Checks an administrator's change to a path. `takes` says that the change removes all or part
 * of an existing file. Returns IN_USE if the file belongs to a VM that is on, and RESET if the
 * database does not answer. */
RT_CHECKED RT_BLOCKS enum rt_error csv_guard_admit(struct csv_volume *volume, const char *path,
                                                   bool takes);
/* Whether an administrator has taken away a VM's file of that path. */
bool csv_guard_was_taken(const struct csv_volume *volume, const char *path);
/* Removes the "taken" mark of a path that the VM's owner no longer uses. Returns RESET if the
 * commit fails. */
RT_CHECKED RT_BLOCKS enum rt_error csv_guard_forget(struct csv_volume *volume, const char *path);

/* ---- csv_backup.c ---- */
/* Returns when the backup has what these sectors hold, so that they may be overwritten. */
RT_BLOCKS void csv_backup_before_write(struct csv_coordinator *coordinator, uint64_t sector,
                                       uint64_t sectors);
/* Like csv_backup_before_write, for a write that a member is about to send directly. Returns
 * IN_USE if the member has to ask again after the snapshot. */
RT_CHECKED RT_BLOCKS enum rt_error csv_backup_admit_write(const struct csv_session *session,
                                                          const struct csv_message *request);
/* Serves CSV_CHANGES. Returns NOT_FOUND if no incremental backup is waiting for them. */
RT_CHECKED enum rt_error csv_backup_take_changes(const struct csv_session *session,
                                                 const struct csv_message *request,
                                                 struct csv_message *reply);
void csv_backup_frozen(struct csv_session *session, const struct csv_message *request);

#endif
