/* san/iscsi/iscsi_paths_parts.h - what the files of a disk behind several paths share; everybody else sees san/iscsi/iscsi_paths.h alone.
 *
 *   iscsi_paths.c          open and close; which path; a command until it has a status; M1
 *   iscsi_paths_watch.c    a task for each path: opens it, finds out what is behind it, looks after it
 *   iscsi_paths_disk.c     requests as SCSI commands
 *   iscsi_paths_reserve.c  persistent reservations
 *
 * A path is *ready* when its session is logged in and what is behind it has been looked at since that login. */
#ifndef ORRERY_SAN_ISCSI_PATHS_PARTS_H
#define ORRERY_SAN_ISCSI_PATHS_PARTS_H

#include "san/iscsi/iscsi_paths.h"
#include "san/iscsi/iscsi_pdu.h"

#define PATHS_IDENTITY_BYTES 64u

/* Whether the target has the disk's key for a path (M4). */
enum path_registration {
    PATH_UNREGISTERED,
    PATH_PROVISIONAL, /* REGISTER was sent, perhaps after a fence */
    PATH_REGISTERED
};

struct path {
    struct iscsi_disk *disk;
    struct iscsi_pooled *pooled;
    enum path_registration registration;
    struct iscsi_session *session; /* NULL until it could be opened */
    uint32_t looked_at;            /* the login after which it was; 0: never */
    uint32_t located_at;           /* the login after which `port` and `group` were asked for */
    bool suspect;                  /* a command took too long: not used before a check has passed */
    bool is_fenced;                /* another path has ended its commands at least once */
    uint16_t port, group;
    uint8_t access; /* enum scsi_access_state */
    uint32_t depth; /* commands under way */
    rt_time heard_at;
    rt_time last_round_trip_ns; /* the last sample of path_note_round_trip */
    struct rt_task *watcher;
    rt_time rests_since, rests_until; /* of the watcher */
    bool tried;                       /* to be opened, and if that failed ... */
    enum rt_error err;
    const char *why;
};

struct iscsi_disk {
    struct iscsi_disk_options options;
    rt_time served_at; /* when a command was last settled */
    bool known;        /* what follows has been asked for */
    struct rt_disk_info info;
    uint32_t block_bytes, transfer_blocks, unmap_blocks;
    uint64_t same_blocks;                   /* of one WRITE SAME */
    bool one_task_set;                      /* for all nexuses (TST in the control mode page) */
    uint8_t identity[PATHS_IDENTITY_BYTES]; /* of the logical unit: type, then designator */
    uint32_t identity_length;
    uint64_t key; /* registered through each path; 0: none */
    bool closing, settling, registering;
    uint32_t abandoned; /* calls of iscsi_disk_abandon */
    struct iscsi_pool own_pool;
    uint32_t users;
    uint32_t last; /* the path that was chosen last */
    struct rt_condition changed;
    struct rt_condition found, lost; /* some path works; none does */
    uint32_t path_count;
    struct path paths[];
};

/* ---- iscsi_paths.c ---- */
bool path_is_ready(struct rt *rt, const struct path *path);
/* Wakes those whom a change of the disk or its paths may concern. */
void paths_changed(struct rt *rt, struct iscsi_disk *disk);
/* Additional sense code and qualifier; `key` may be NULL. */
uint16_t path_sense(const struct iscsi_command *command, uint8_t *key);
/* Runs it on whatever path there is until it has a status that settles it; that is what the returned error says. `once`: not again where it may have
 * been carried out; then RESET. */
RT_CHECKED RT_BLOCKS enum rt_error paths_run(struct rt *rt, struct iscsi_disk *disk,
                                             struct iscsi_command *command, bool once,
                                             rt_time deadline);
/* The same on one path, without regard to what is loose: for commands that change no data. Unit attentions are taken. RESET also where the path leads to a port in
 * standby. */
RT_CHECKED RT_BLOCKS enum rt_error path_run(struct rt *rt, struct path *path,
                                            struct iscsi_command *command, rt_time deadline);
/* ... with data-in into `out`; `length` is what came. */
RT_CHECKED RT_BLOCKS enum rt_error path_ask(struct rt *rt, struct path *path, const uint8_t *cdb,
                                            uint32_t cdb_length, uint8_t *out, uint32_t capacity,
                                            uint32_t *length, rt_time deadline);

/* ---- iscsi_paths_watch.c ---- */
/* Finds out what is behind the path. */
RT_CHECKED RT_BLOCKS enum rt_error path_look(struct rt *rt, struct path *path, rt_time deadline);
RT_BLOCKS void path_watch(struct rt *rt, void *path);
/* The watcher of a path that works does not poll, so each change that it has to act on goes through one of these. */
void path_suspect(struct rt *rt, struct path *path);
void path_set_access(struct rt *rt, struct path *path, uint8_t access);
void path_note_command(struct rt *rt, struct path *path);
void path_note_answer(struct rt *rt, struct path *path);
/* Before it leaves its session: the other paths take the checks over. */
void path_resign(struct rt *rt, struct path *path);

/* ---- iscsi_round_trip.c ---- */
/* Measures the path's round trip by a command that has just been answered, if its kind allows that. */
void path_note_round_trip(struct rt *rt, struct path *path, const struct iscsi_command *command,
                          rt_time sent_at);

/* ---- iscsi_paths_reserve.c ---- */
/* Registers the disk's key through a path that has come, or come back, unless another node has taken the key away. */
RT_CHECKED RT_BLOCKS enum rt_error path_rejoin(struct rt *rt, struct path *path, rt_time deadline);

#endif
