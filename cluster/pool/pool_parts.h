/* cluster/pool/pool_parts.h - what the files of this folder share; everybody else sees pool.h.
 *
 *   every member    pool_service.c    start, the entries of the database, and a mirror as a medium
 *                   pool_server.c     serves its drives (P4, P9)
 *                   pool_admin.c      added drives, maintenance, and the stop of the cluster (P14)
 *                   pool_plans.c      the plans in the database (P11)
 *                   pool_planner.c    the moves of a plan (P12)
 *   a coordinator   mirrored_state.c    which drives are current (P1, P3, P6)
 *                   mirrored_census.c   what they are like: health, retirement, maintenance (P13)
 *                   mirrored_sessions.c its sessions with the nodes
 *                   mirrored_links.c    its links to their drives
 *                   mirrored_io.c       reads and writes
 *                   mirrored_marks.c    which regions may differ (P2)
 *                   mirrored_repair.c   makes them equal, and fills blank drives (P5)
 *                   mirrored_moves.c    moves copies to other drives (P10)
 *
 * A session is for one mirror, one epoch and one node. It has lanes, or calls on the coordinator's own node, with the messages of
 * cluster/volumes/csv_wire.h. Each tag names a drive. An ATTACH has the mirror as `volume`, and its reply
 * has CSV_FLAG_ALLOCATED if the drive has the mirror's label. DRIVE_IO counts the drive's sectors. A reply
 * whose tag has the count 0 says that the drive has failed or was pulled. */
#ifndef ORRERY_CLUSTER_POOL_POOL_PARTS_H
#define ORRERY_CLUSTER_POOL_POOL_PARTS_H

#include "cluster/base/tasks.h"
#include "cluster/pool/pool.h"
#include "cluster/pool/pool_planner.h"
#include "cluster/volumes/csv_lanes.h"

#define POOL_SECOND_NS INT64_C(1000000000)
#define POOL_STEP_NS   (5 * POOL_SECOND_NS)  /* a commit, a connection */
#define POOL_DRIVE_NS  (15 * POOL_SECOND_NS) /* a request to a drive */
#define POOL_RETRY_NS  (POOL_SECOND_NS / 2)
/* Before TCP probes a session. The cluster misses a node much sooner, and a node its drive. */
#define POOL_IDLE_NS (600 * POOL_SECOND_NS)

#define POOL_TAG_COUNT_MAX (UINT32_MAX / POOL_DRIVES_MAX)

static inline uint32_t pool_tag(uint32_t drive, uint32_t count)
{
    return (count * POOL_DRIVES_MAX) + drive;
}

static inline uint32_t pool_tag_drive(uint32_t tag)
{
    return tag % POOL_DRIVES_MAX;
}

/* A mirror as the cluster database has it. */
struct mirror_entry {
    uint64_t version, epoch;
    enum pool_health health;
    bool is_clean; /* its last coordinator has left the current copies equal */
    struct drive_set current, blank;
    struct drive_set holders, retired;
    struct drive_set
        attached;         /* and not in maintenance; while it is online, only the current ones */
    uint32_t plan, moved; /* so many of its moves in that plan have been made */
    bool is_settled;      /* and no more will be */
    bool
        cannot_move; /* it is offline, or its moves keep failing; the other mirrors go on without it */
};

enum link_state {
    LINK_DOWN,
    LINK_ADMITTED, /* the drive takes this epoch's requests */
    LINK_READY,    /* it gets all writes */
};

/* The coordinator's session with one node. */
struct node_session {
    struct mirrored *mirror;
    uint32_t member;
    struct drive_link *links;
    uint32_t link_count; /* 0: the node has no drives */
    uint64_t incarnation;
    struct csv_lanes lanes;
    struct session *local; /* in their place, with the coordinator's own node */
    bool is_up, is_read;
    bool is_rerouted; /* it was closed for want of a network, and its links wait for the next */
    uint32_t senders;
    uint32_t preparers;
};

#define LINK_STRETCHED_CALLS 32U

/* Its link to one drive. */
struct drive_link {
    struct mirrored *mirror;
    struct node_session *session;
    uint32_t drive;
    enum link_state state;
    bool has_label, has_marks; /* the latter: all that a current drive would have */
    bool has_failed;           /* the drive has, and not the way to it */
    bool is_missed;            /* a request has had to wait for it since it was last ready */
    /* P3: that the drive still works. */
    enum { PROOF_NONE, PROOF_ASKED, PROOF_ASKED_TOO_EARLY, PROOF_GIVEN } proof;
    uint64_t serial;     /* of the last ATTACH */
    uint32_t attach_tag; /* while that has no reply; else 0 */
    bool is_rerouted;    /* P9: it keeps its state, and its calls wait for the next ATTACH */
    bool rests;          /* P13 */
    rt_time retires_at;  /* 0 while it is not dead */
    rt_time due;         /* of that reply, or of the next ATTACH */
    struct drive_call *calls;
    uint32_t call_count, last_count;
    rt_time stretched_ends[LINK_STRETCHED_CALLS]; /* of its last calls, in a scaled run */
    uint32_t users;                               /* tasks that prepare it */

    uint64_t owed_regions;
    uint64_t fill_slab;  /* of a blank drive: those before it are copied, or being copied */
    struct claim *fills; /* the slabs that are being copied to it */
    enum pool_drive_state recorded;
};

/* One request to one drive. It lies on the stack of its caller, and starts with {0}. */
struct drive_call {
    struct drive_call *next;
    struct drive_link *link;
    struct rt_disk_request *request;
    uint32_t tag, lane;
    uint64_t serial; /* of the attachment in which it was sent; 0: none yet */
    bool is_over, was_repeated;
    enum rt_error error;
    rt_time deadline;
    struct rt_condition ended;
};

/* What the coordinator knows of a region. */
enum {
    REGION_MARKED = 1,
    REGION_STORED = 2, /* the mark is on all copies that get writes */
    REGION_RECENT = 4, /* it was written since the last sweep */
    REGION_OWED = 8,   /* shifted by the number of a copy: that one may differ from a good one */
};

/* The regions of one sector of marks. */
struct mark_chunk {
    bool is_storing;
    uint8_t bits[POOL_SECTOR_BYTES]; /* as on the drives */
    uint8_t regions[POOL_MARKS_PER_SECTOR];
};

/* Sectors that one task changes or reads. Claims that overlap take turns, unless both read. */
struct claim {
    struct claim *next;
    uint64_t first, end;
    bool reads;
};

struct repair {
    uint32_t workers;
    uint64_t region;    /* the next that a worker looks at */
    rt_time not_before; /* of the next pass */
    rt_time next_copy;  /* by the rate */
    rt_time recorded_at;
    uint64_t done_bytes;
    bool is_recorded;       /* as running */
    bool has_failed;        /* to read something, in this pass */
    uint32_t failed_passes; /* in a row */
    bool is_in_hole;        /* the last step of a fill found no data */
};

/* The moves that a coordinator has begun and not yet made: those from pool_volume.moved to `end`. */
struct batch {
    enum { BATCH_NONE, BATCH_FILLS, BATCH_IS_FULL, BATCH_IS_PROPOSED } step;
    uint32_t end;
    struct drive_set targets;
    bool is_spoiled;         /* a new copy may lack something */
    uint32_t fillers, users; /* the latter: all tasks that write to the new copies */
    rt_time closes_at;
};

/* A mirror on its coordinator, for one epoch. */
struct mirrored {
    struct rt *rt;
    struct pool_service *service;
    const struct pool_layout *layout;
    const struct pool_mirror *shape;
    uint32_t number;
    uint64_t epoch;
    rt_time began, gathers_until;
    bool is_entered, is_online, is_over;
    bool has_open_drop; /* one was proposed, and no commit has succeeded since */
    bool was_clean;
    struct drive_set current, blank; /* P1: `current` has all that the database may say */
    struct drive_set enough;         /* known to have a copy of each slab */
    enum pool_health recorded;

    struct mark_chunk **chunks; /* NULL where nothing is marked */
    uint64_t chunk_count;
    struct claim *claims;         /* the oldest first */
    struct rt_condition released; /* a claim or a chunk */
    struct repair repair;
    struct drive_set retired;
    struct batch batch;
    bool has_mover;
    uint32_t ended_plan;      /* it begins no more moves of this one */
    uint32_t spoiled_batches; /* in a row */
    rt_time moves_again_at;   /* after too many of them */

    struct rt_task *keeper;
    uint32_t tasks;
    struct rt_condition stopped;
    struct rt_condition changed; /* a link, the sets, or the number of tasks */
    uint64_t changes;
    struct node_session sessions[MEMBERS_MAX];
    struct drive_link links[];
};

/* A mirror on any member. */
struct pool_volume {
    struct pool_service *service;
    uint32_t number;
    struct mirror_entry entry;
    uint64_t key;
    uint32_t key_count;
    struct mirrored *mirror; /* NULL unless this node coordinates it */
    struct pool_moves moves; /* of the service's plan */
    uint32_t moved;          /* so many of them are in its layout */
};

struct pool_service {
    struct rt *rt;
    const struct pool_settings *settings;
    /* As of `plan`. Only coordinators keep both up to date, and the tables are shared until they change. */
    struct pool_layout *layout;
    struct pool_plan plan;
    struct pool_plan idle_plan;      /* the last that was found to have no moves */
    struct drive_set added, resting; /* by an administrator */
    struct rt_condition changed;     /* the database */
    struct members *members;
    struct csv_service *csv;
    uint32_t self;
    struct served_drive *drives; /* as in the layout; only this node's are used */
    struct db_watch db_watch;
    struct members_watch members_watch;
    struct pool_volume volumes[];
};

static inline uint64_t pool_min(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static inline bool pool_has_drive(const struct pool_service *service, uint32_t drive)
{
    return service->layout->drives[drive].joins != POOL_BY_ORDER ||
           drive_set_has(&service->added, drive);
}

static inline void pool_show(const struct pool_service *service, struct pool_sight sight)
{
    if (service->settings->see != NULL) {
        service->settings->see(service->settings->context, &sight);
    }
}

static inline void mirrored_show(const struct mirrored *mirror, struct pool_sight sight)
{
    sight.mirror = mirror->number;
    sight.epoch = mirror->epoch;
    sight.current = &mirror->current;
    sight.blank = &mirror->blank;
    pool_show(mirror->service, sight);
}

static inline const struct pool_copy *mirrored_copies(const struct mirrored *mirror,
                                                      uint64_t sector)
{
    return pool_copies_at(mirror->layout, mirror->shape, sector);
}

static inline bool mirrored_is_current(const struct mirrored *mirror, uint32_t drive)
{
    return drive_set_has(&mirror->current, drive);
}

static inline struct pool_volume *mirrored_volume(const struct mirrored *mirror)
{
    return &mirror->service->volumes[mirror->number];
}

/* ---- pool_service.c ---- */

#define POOL_DB_PREFIX "pool/"

/* Replaces the entry, if it still has the version of `next`. Errors of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error pool_commit(struct pool_volume *volume,
                                               const struct mirror_entry *next);
/* P7. False: there may be a later epoch, and this one is over. */
RT_CHECKED RT_BLOCKS bool mirrored_confirm(struct mirrored *mirror);
/* The member is in, and this node hears it. */
bool pool_hears(const struct pool_service *service, uint32_t member);
/* The epoch is over, and the key with it. Requests end with RESET. */
void mirrored_fail(struct mirrored *mirror);

/* ---- pool_admin.c ---- */

/* Reads `added` and `resting`. */
void pool_load_orders(struct pool_service *service);
/* The member has stopped with the whole cluster, and has not joined since. */
bool pool_has_stopped(const struct pool_service *service, uint32_t member);

/* ---- pool_plans.c ---- */

/* Brings the layout to the start of the database's last plan. False: no memory. */
RT_CHECKED bool pool_follow_plans(struct pool_service *service);
/* Puts the first `count` moves of the plan into the layout. */
void pool_apply_moves(struct pool_volume *volume, uint32_t count);
/* Whether a plan that was made now would have other drives. */
bool pool_plan_is_outdated(const struct pool_service *service);
/* Makes the next plan if it is due, and has moves. Errors of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error pool_tend_plans(struct pool_service *service);

/* ---- pool_server.c ---- */

/* False: no memory. */
bool pool_start_server(struct pool_service *service);
/* A session with this node's own drives. It calls session_take_reply, and session_break if it ends by
 * itself. NULL: no memory. */
struct session *pool_open_local(struct pool_service *service, struct node_session *owner);
/* Borrows the message only for the call. False: the session has to end. */
RT_CHECKED bool pool_send_local(struct session *session, const struct csv_message *message);
void pool_close_local(struct session *session);

/* ---- mirrored_census.c ---- */

struct census {
    struct drive_set usable; /* current, and ready */
    struct drive_set kept;   /* those, and the current ones that nobody has missed */
    struct drive_set blank, answering;
    uint32_t present, expected; /* P6 */
    bool awaits;                /* a current drive that may yet come */
    bool is_preparing;          /* one that has come */
    bool awaits_start;          /* one whose node has stopped with the cluster */
    enum pool_health health;
};

struct census census_take(const struct mirrored *mirror);
void census_record(struct mirrored *mirror, const struct census *census);
/* Decides which drives rest and which are retired. Returns when to call it again at the latest. */
rt_time census_tend_drives(struct mirrored *mirror);

/* ---- mirrored_state.c ---- */

/* NULL: no memory. */
struct mirrored *mirrored_begin(struct pool_volume *volume, uint64_t epoch);
/* Leaves the marks as few as they can be, if it still may, and frees it. No request is under way. */
RT_BLOCKS void mirrored_end(struct mirrored *mirror);
/* Ends all sessions, and wakes all who wait. */
void mirrored_stop(struct mirrored *mirror);
void mirrored_changed(struct mirrored *mirror);
/* False: the epoch is over. */
RT_BLOCKS bool mirrored_wait(struct mirrored *mirror, struct rt_condition *condition,
                             rt_time deadline);
RT_BLOCKS bool mirrored_sleep(struct mirrored *mirror, rt_time until);
/* A task that mirrored_end waits for; its last act is mirrored_task_ends. `out` may be NULL. */
RT_CHECKED bool mirrored_spawn(struct mirrored *mirror, const char *name,
                               void (*body)(struct rt *, void *), void *context,
                               struct rt_task **out);
void mirrored_task_ends(struct mirrored *mirror);

/* ---- mirrored_sessions.c ---- */

RT_BLOCKS void session_task(struct rt *rt, void *session);
/* Takes over the message. */
void session_take_reply(void *session, struct csv_message *reply);
/* `lane` gets the one that it has taken, for paths_give_back; without it, it takes the first. */
RT_BLOCKS void session_send(struct node_session *session, const struct csv_message *message,
                            uint32_t *lane, rt_time deadline);
/* With all its links. */
void session_break(struct node_session *session);
/* Breaks it if the node has gone, and reroutes it if a network has. */
void session_review(struct node_session *session);
/* An ATTACH had no answer. TCP may be waiting for a minute to repeat a segment, so the session gets
 * a new connection, unless a drive still uses this one. */
void session_doubt(struct node_session *session);

/* ---- mirrored_links.c ---- */

/* Takes the next step towards READY, if it may. Returns when to call it again at the latest. */
RT_BLOCKS rt_time link_tend(struct drive_link *link);
void link_break(struct drive_link *link);
/* P9. Its session has ended, and the next is about to begin. */
void link_reroute(struct drive_link *link);
/* P3. A request cannot go on while this drive is current and not ready. `changed` tells when that ends. */
void link_miss(struct drive_link *link);
/* Takes its data. */
void link_take_reply(struct drive_link *link, struct csv_message *reply);
/* Sends a request; link_await follows. A read starts without slices. */
RT_BLOCKS void link_post(struct drive_link *link, struct drive_call *call,
                         struct rt_disk_request *request);
/* MEDIUM, of a read or a status. After any other error the link is broken. */
RT_CHECKED RT_BLOCKS enum rt_error link_await(struct drive_call *call);
/* The calls under way. In a scaled run a call counts until those that it stands for have ended. */
uint32_t link_load(const struct drive_link *link);
RT_CHECKED RT_BLOCKS enum rt_error link_run(struct drive_link *link,
                                            struct rt_disk_request *request);
/* Breaks it unless the drive can read its label. */
RT_BLOCKS void link_probe(struct drive_link *link);
/* The same on a task of its own, unless it has a `proof` or is getting one. False: no memory. */
RT_CHECKED bool link_ask_proof(struct drive_link *link);
/* A proof counts for one attempt to drop the drives that were missed before it was asked for. */
void links_void_proofs(struct mirrored *mirror);
/* Tells the observer whether the drive is reached. */
void link_show(struct drive_link *link);

/* ---- mirrored_io.c ---- */

/* Errors of a disk, and RESET: the epoch is over. */
RT_CHECKED RT_BLOCKS enum rt_error mirrored_run(struct mirrored *mirror,
                                                struct rt_disk_request *request);
/* Waits for the earlier claims that are in its way. mirrored_release follows, whatever the result. */
RT_CHECKED RT_BLOCKS bool mirrored_claim(struct mirrored *mirror, struct claim *claim);
void mirrored_release(struct mirrored *mirror, const struct claim *claim);
bool mirrored_is_changing(const struct mirrored *mirror, uint64_t first, uint64_t end);

/* A sector of a drive. */
struct target {
    uint32_t drive;
    uint64_t sector;
};

/* Makes a change at up to POOL_COPIES_MAX targets, and returns when each has it, or is neither current
 * nor ready (P1). `reached` gets a bit for each that has it. False: the epoch is over. */
RT_CHECKED RT_BLOCKS bool mirrored_put(struct mirrored *mirror,
                                       const struct rt_disk_request *request,
                                       const struct target *targets, uint32_t count,
                                       uint32_t *reached);
/* link_miss for these copies of a sector, a bit for each, and a wait for any change. False: the epoch is over. */
RT_BLOCKS bool mirrored_miss(struct mirrored *mirror, uint64_t sector, uint32_t copies);
/* A read or a status within one slab, from a current copy that is not among `shunned`, a bit for each.
 * `source` gets its number. MEDIUM, RESET. */
RT_CHECKED RT_BLOCKS enum rt_error mirrored_get(struct mirrored *mirror,
                                                struct rt_disk_request *request, uint32_t shunned,
                                                uint32_t *source);

/* ---- mirrored_marks.c ---- */

/* A bit for each copy that owes the region. */
uint32_t marks_owed(const struct mirrored *mirror, uint64_t region);
/* The region is marked. */
void marks_set_owed(struct mirrored *mirror, uint64_t region, uint32_t copies);
/* P2, for sectors within one slab, which the caller has claimed. False: the epoch is over. */
RT_CHECKED RT_BLOCKS bool marks_set(struct mirrored *mirror, uint64_t first, uint64_t end);
/* Clears those that no copy owes and nobody writes; unless `all`, only if the last sweep found them so. */
RT_BLOCKS void marks_sweep(struct mirrored *mirror, bool all);
/* Adds those of a current drive, before the mirror is online. */
RT_CHECKED RT_BLOCKS bool marks_load(struct drive_link *link);
/* Takes all marks off a drive that is neither current nor ready, ... */
RT_CHECKED RT_BLOCKS bool marks_erase(struct drive_link *link);
/* ... and gives it the mirror's, once it is ready. */
RT_BLOCKS void marks_give(struct drive_link *link);
/* P10. Gives the marks of a slab, which is claimed, to its new drive. False: the epoch is over. */
RT_CHECKED RT_BLOCKS bool marks_give_slab(struct mirrored *mirror, struct pool_move move);
/* The copy is about to be replaced, so it owes nothing. */
void marks_forgive(struct mirrored *mirror, struct pool_move move);

/* ---- mirrored_repair.c ---- */

/* Makes the current copies of the regions equal, where they may differ. MEDIUM, RESET. */
RT_CHECKED RT_BLOCKS enum rt_error repair_before_read(struct mirrored *mirror, uint64_t first,
                                                      uint64_t end);
/* Copies a slab from its current copies, at the rate of repairs. False: it has to be tried again. */
RT_CHECKED RT_BLOCKS bool repair_fill_slab(struct mirrored *mirror, uint64_t slab,
                                           struct pool_copy to);
/* How far a blank drive that has its label is filled. */
RT_CHECKED RT_BLOCKS bool repair_store_progress(struct drive_link *link);
RT_BLOCKS void repair_load_progress(struct drive_link *link);
/* Whether a drive that is ready has all that the current ones have. */
bool repair_is_done(const struct drive_link *link);
/* Starts workers if there is work, and records the progress. Returns when to call it again. */
rt_time repair_tend(struct mirrored *mirror);

/* ---- mirrored_moves.c ---- */

/* How many of the plan it still means to make. */
uint32_t moves_left(const struct mirrored *mirror);
/* Starts or ends the work on the plan. False: no memory. */
RT_CHECKED bool moves_tend(struct mirrored *mirror);
/* A change within one slab, which is claimed, also goes to a new copy. */
RT_BLOCKS void moves_write(struct mirrored *mirror, const struct rt_disk_request *piece);
/* For the keeper: commits a batch that is full or proposed. Errors of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error moves_commit(struct mirrored *mirror);

#endif
