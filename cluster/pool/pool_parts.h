/* cluster/pool/pool_parts.h - what the files of this folder share; everybody else sees pool.h.
 *
 *   every member    pool_service.c    start, the entries of the database, and a mirror as a medium
 *                   pool_server.c     serves its drives (P4, P9)
 *                   pool_admin.c      added drives, maintenance, and the stop of the cluster (P14)
 *                   pool_plans.c      the plans in the database (P11)
 *                   pool_planner.c    the moves of a plan (P12)
 *                   ceph_hosts.c      Ceph's heartbeats and monitors (ceph.h)
 *                   ceph_primaries.c  who is the primary of each stripe (R6)
 *                   ceph_server.c     a primary's sessions with clients (R7)
 *                   ceph_client.c     a client's sessions with primaries (R7)
 *                   ceph_medium.c     a volume on Ceph as a medium, and its blocklist (R8)
 *   a coordinator   mirrored_state.c    which drives are current (P1, P3, P6)
 *                   mirrored_census.c   what they are like: health, retirement, maintenance (P13)
 *                   mirrored_sessions.c its sessions with the nodes
 *                   mirrored_links.c    its links to their drives
 *                   mirrored_io.c       reads and writes
 *                   mirrored_marks.c    which regions may differ (P2)
 *                   mirrored_repair.c   makes them equal, and fills blank drives (P5)
 *                   mirrored_totals.c   how much a repair has yet to copy
 *                   mirrored_moves.c    moves copies to other drives (P10)
 *                   ceph_mirrors.c      when Ceph blocks, and marks an OSD out
 *
 * pool.h explains mirrors, coordinators and epochs, and has the rules P1 to P15. The rules that
 * begin with R are in ceph.h.
 *
 * A coordinator reaches the drives of one node through a *session*, which serves one mirror for one
 * epoch. A session with another node has a TCP connection, or *lane*, on each equal path. A session
 * with the coordinator's own node uses function calls. Both carry the messages of
 * cluster/volumes/csv_wire.h, with these meanings:
 *
 *   - A tag combines the number of a drive with a count that tells its requests apart (pool_tag).
 *   - In an ATTACH, `volume` names the mirror. The reply has CSV_FLAG_ALLOCATED if the drive has the
 *     mirror's label.
 *   - A DRIVE_IO addresses the sectors of the drive, and not the sectors of the mirror.
 *   - A reply whose tag has the count 0 says that the drive has failed or was pulled.
 *
 * testbed/world/witnesses/mirror_health.c defines the health of a mirror, and writes the records
 * `mirror.state` and `pool.drive`, which the properties, the report, the window and the cmdlets all
 * read. On Ceph, a volume has the health of its worst stripe, and the records of a repair add up
 * all stripes. */
#ifndef ORRERY_CLUSTER_POOL_POOL_PARTS_H
#define ORRERY_CLUSTER_POOL_POOL_PARTS_H

#include "cluster/base/tasks.h"
#include "cluster/pool/ceph.h"
#include "cluster/pool/pool.h"
#include "cluster/pool/pool_planner.h"
#include "cluster/volumes/csv_lanes.h"
#include "rt/basics.h"

#define POOL_STEP_NS  (5 * RT_S)  /* the timeout of a commit or a connection attempt */
#define POOL_DRIVE_NS (15 * RT_S) /* the timeout of a request to a drive */
#define POOL_RETRY_NS (RT_S / 2)
/* The idle time before TCP probes a session. The cluster detects a lost node much sooner, and so
 * does a node a lost drive. */
#define POOL_IDLE_NS (600 * RT_S)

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
    /* attached drives not in maintenance; while online, only current ones */
    struct drive_set attached;
    uint32_t plan, moved; /* the plan's number, and how many of its moves the mirror has made */
    bool is_settled;      /* the mirror makes no more moves of that plan */
    /* the mirror is offline or its moves keep failing, so plans omit it */
    bool cannot_move;
};

enum link_state {
    LINK_DOWN,
    LINK_ADMITTED, /* the drive takes this epoch's requests */
    LINK_READY,    /* the drive gets all writes */
};

/* The coordinator's session with one node. */
struct node_session {
    struct mirrored *mirror;
    uint32_t member;
    struct drive_link *links;
    uint32_t link_count; /* 0: the node has no drives */
    uint64_t incarnation;
    struct csv_lanes lanes;
    struct session *local; /* replaces the lanes if the node is the coordinator's own */
    bool is_up, is_read;
    bool is_rerouted; /* closed after losing a network; the links wait for a new connection */
    uint32_t senders;
    uint32_t preparers;
};

#define LINK_STRETCHED_CALLS 32U

/* The coordinator's link to one drive. */
struct drive_link {
    struct mirrored *mirror;
    struct node_session *session;
    uint32_t drive;
    enum link_state state;
    bool has_label, has_marks; /* has_marks: it has all marks that a current drive would have */
    bool has_failed;           /* the drive itself has failed, not the path to it */
    bool has_refused;          /* its last answer to an ATTACH was an error */
    bool is_missed;            /* a request has had to wait for it since it was last ready */
    /* The state of the test read that proves that the drive still works (P3). */
    enum { PROOF_NONE, PROOF_ASKED, PROOF_ASKED_TOO_EARLY, PROOF_GIVEN } proof;
    uint64_t serial;     /* the serial number of the last ATTACH */
    uint32_t attach_tag; /* the tag of an unanswered ATTACH, or 0 */
    bool is_rerouted;    /* P9: it keeps its state, and its calls wait for the next ATTACH */
    bool rests;          /* the drive is in maintenance and gets no requests (P13) */
    rt_time retires_at;  /* when the dead drive is retired; 0 while it is not dead */
    rt_time due;         /* the deadline for the ATTACH's reply, or the time of the next ATTACH */
    struct drive_call *calls;
    uint32_t call_count, last_count;
    rt_time stretched_ends[LINK_STRETCHED_CALLS]; /* when its last calls end, in a scaled run */
    uint32_t users;                               /* the number of tasks that prepare the drive */

    uint64_t owed_regions;
    uint64_t fill_slab;  /* on a blank drive, the first slab whose copying has not begun */
    struct claim *fills; /* the slabs that are being copied to it */
    enum pool_drive_state recorded;
};

/* One request to one drive. It is stored on its caller's stack, and starts with {0}. */
struct drive_call {
    struct drive_call *next;
    struct drive_link *link;
    struct rt_disk_request *request;
    uint32_t tag, lane;
    uint64_t serial; /* the attachment in which the request was sent; 0: not sent yet */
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
    REGION_OWED = 8,   /* shifted by a copy's number: that copy may differ from a good copy */
    REGION_COUNTS =
        REGION_OWED << POOL_COPIES_MAX, /* its repair copies data, and not only a hole */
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

/* Bytes that have to be copied: `left` to drives that are ready, and `waiting` to the others. */
struct repair_bytes {
    uint64_t left, waiting;
};

struct repair {
    uint32_t workers;
    uint64_t region;    /* the next region that a worker checks */
    rt_time not_before; /* the earliest start of the next pass */
    rt_time next_copy;  /* when the rate limit allows the next copy */
    rt_time recorded_at;
    uint64_t done_bytes;
    bool is_recorded;       /* the last record showed the repair as running */
    bool has_failed;        /* a read has failed in this pass */
    uint32_t failed_passes; /* the number of consecutive passes with a failed read */
    bool is_in_hole;        /* the last step of a fill found no data */
    struct claim *filling;  /* what remains of each slab that is being filled or moved */
    /* The data of the slabs whose copying has not begun. It was counted at `counted_at`, when
     * mirrored.changes was `counted_for`. */
    struct repair_bytes unbegun;
    rt_time counted_at;
    uint64_t counted_for;
    bool has_recorded_backlog;
    uint64_t recorded_backlog;
};

/* The moves that a coordinator has begun and not yet made: those from pool_volume.moved to `end`. */
struct batch {
    enum { BATCH_NONE, BATCH_FILLS, BATCH_IS_FULL, BATCH_IS_PROPOSED } step;
    uint32_t end;
    struct drive_set targets;
    bool is_spoiled;         /* a new copy may lack something */
    uint32_t fillers, users; /* tasks that fill the new copies; all tasks that write to them */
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
    /* A new epoch waits for missing drives until `gathers_until`. */
    rt_time began, gathers_until;
    /* The epoch is entered once the database has committed it to the mirror's entry. */
    bool is_entered, is_online, is_over;
    bool is_serving;    /* it is online, and has had its `min_size` (ceph.h R3) */
    bool has_open_drop; /* a drop was proposed, and no commit has succeeded since */
    bool was_clean;     /* the previous coordinator left the current copies equal */
    /* `current` includes every drive that the database may name (P1) */
    struct drive_set current, blank;
    struct drive_set enough; /* drives that together are known to have a copy of each slab */
    enum pool_health recorded;

    struct mark_chunk **chunks; /* NULL where nothing is marked */
    uint64_t chunk_count;
    struct claim *claims;         /* the oldest first */
    struct rt_condition released; /* signalled when a claim or a chunk is released */
    struct repair repair;
    struct drive_set retired;
    struct batch batch;
    bool has_mover;
    uint32_t ended_plan;      /* the plan of which the mirror begins no more moves */
    uint32_t spoiled_batches; /* the number of consecutive spoiled batches */
    rt_time moves_again_at;   /* when moves resume after too many spoiled batches */

    struct rt_task *keeper; /* the task that changes the mirror's entry in the database */
    uint32_t tasks;
    struct rt_condition stopped;
    struct rt_condition changed; /* signalled when a link, a set or the task count changes */
    uint64_t changes;
    struct node_session sessions[MEMBERS_MAX];
    struct drive_link links[];
};

/* The primary of a stripe, as the monitors' database has it. */
struct ceph_role {
    uint64_t version, epoch;
    uint32_t owner;  /* the member that is to be the primary */
    uint32_t holder; /* the member that has begun `epoch`; MEMBER_NONE once it has ended that */
};

/* A client's session with the primary of one stripe. */
struct ceph_link {
    uint32_t member;
    uint64_t epoch; /* 0 unless requests may be sent */
    struct csv_lanes lanes;
    struct ceph_call *calls;
    uint32_t last_tag;
};

/* Those who may no longer use a volume on Ceph (ceph.h R8). */
struct ceph_blocklist {
    uint64_t version;
    uint64_t epoch;                     /* The coordinators of earlier epochs are blocked. */
    uint64_t incarnations[MEMBERS_MAX]; /* each member's last blocked incarnation */
};

/* What a member has of a stripe of Ceph. */
struct ceph_stripe {
    struct ceph_role role;
    struct ceph_link link;
    /* These are used on the primary. */
    bool is_closing; /* The mirror takes no further requests. */
    uint32_t running;
    struct ceph_session *sessions[MEMBERS_MAX];
    uint32_t jobs[MEMBERS_MAX]; /* each member's requests in progress, over all its sessions */
    /* These are about the whole volume, and are used only in its first stripe. */
    struct ceph_blocklist blocklist;
    uint64_t attachments;  /* how many sessions this client has begun */
    uint64_t volume_epoch; /* the epoch in which this node last became the coordinator */
};

/* A mirror on any member. */
struct pool_volume {
    struct pool_service *service;
    uint32_t number;
    struct mirror_entry entry;
    uint64_t key;
    uint32_t key_count;
    struct mirrored *mirror;  /* NULL unless this node coordinates it */
    struct pool_moves moves;  /* this mirror's moves in the service's plan */
    uint32_t moved;           /* how many of `moves` are applied to the layout */
    struct ceph_stripe *ceph; /* NULL in other pools */
};

/* What a node knows from Ceph's heartbeats. */
struct ceph_view {
    struct rt_socket *socket;
    struct ceph_host {
        enum { CEPH_UP, CEPH_SILENT, CEPH_DOWN } state;
        bool was_heard;     /* since this node booted */
        uint64_t booted_at; /* on its own wall clock; it only tells its boots apart */
        rt_time heard_at, down_at;
        rt_time
            answers_until; /* until when this node confirms that it gets the host's heartbeats */
    } hosts[MEMBERS_MAX];
    bool has_monitors, is_cut_off; /* neither is set just after a boot */
    rt_time monitors_since;        /* when `has_monitors` last changed */
    rt_time leaves_until;
    bool has_noout;
    member_set marked_down; /* the hosts that are down according to the monitors' database */
    uint64_t down_version;  /* the version of that object */
    struct db_watch db_watch;
    struct members_watch members_watch;
    struct rt_condition changed; /* signalled by ceph_changed */
};

struct pool_service {
    struct rt *rt;
    const struct pool_settings *settings;
    /* The layout as of `plan`. Only coordinators keep the two up to date. The tables are shared
     * with the settings until they change. */
    struct pool_layout *layout;
    struct pool_plan plan;
    struct pool_plan idle_plan;      /* the last plan that was found to have no moves */
    struct drive_set added, resting; /* drives that an administrator added or put in maintenance */
    struct rt_condition changed;     /* signalled when the pool's database objects change */
    struct members *members;
    struct members *monitors; /* NULL unless the pool is Ceph */
    struct csv_service *csv;
    uint32_t self;
    struct served_drive *drives; /* as in the layout; only this node's are used */
    struct db_watch db_watch;
    struct members_watch members_watch;
    struct ceph_view ceph;
    struct pool_volume volumes[];
};

/* Returns the database with the entries of mirrors and the plans. What administrators order is
 * always in the cluster's. */
static inline struct database *pool_database(const struct pool_service *service)
{
    return members_database(service->monitors != NULL ? service->monitors : service->members);
}

static inline const struct pool_mirror *pool_shape_of(const struct pool_volume *volume)
{
    return &volume->service->layout->mirrors[volume->number];
}

static inline bool pool_has_drive(const struct pool_service *service, uint32_t drive)
{
    return service->layout->drives[drive].joins != POOL_BY_ORDER ||
           drive_set_has(&service->added, drive);
}

/* Reports an event to the pool's observer, if there is one. */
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

/* Replaces the mirror's entry, if the entry still has the version of `next`. Returns the errors
 * of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error pool_commit(struct pool_volume *volume,
                                               const struct mirror_entry *next);
/* Confirms through the database that this epoch is the latest (P7). After false there may be a
 * later epoch, and this epoch is over. */
RT_CHECKED RT_BLOCKS bool mirrored_confirm(struct mirrored *mirror);
/* Returns whether the member is IN and in this node's view; in Ceph, whether it is UP. */
bool pool_hears(const struct pool_service *service, uint32_t member);
/* Updates `paths` with those that the pool's requests to the member may take. */
void pool_paths(const struct pool_service *service, uint32_t member, struct paths *paths);
/* Has the volumes and mirrors act on a change of the ceph_view. */
void pool_review_paths(struct pool_service *service);
/* Ends the epoch. A coordinator also gives up its key. Requests end with RESET. */
void mirrored_fail(struct mirrored *mirror);
/* These two are `key` and `get_key` of a csv_medium_kind. Their context is the first stripe. */
uint64_t pool_key(void *volume);
enum rt_error pool_get_key(void *context, rt_time deadline);
/* Gives up the key under which this node coordinates the volume. */
void pool_lose_key(struct pool_volume *volume);

/* ---- pool_admin.c ---- */

/* Reads `added` and `resting`. */
void pool_load_orders(struct pool_service *service);
/* Returns whether the member has stopped with the whole cluster, and has not joined since. */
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

/* Starts serving this node's drives. Returns false if out of memory. */
bool pool_start_server(struct pool_service *service);
/* Opens a session with this node's own drives, or returns NULL if out of memory. The session
 * calls session_take_reply, and session_break if it ends by itself. */
struct session *pool_open_local(struct pool_service *service, struct node_session *owner);
/* Sends a message, which is borrowed only for the call, on a local session. Returns false if the
 * session has to end. */
RT_CHECKED bool pool_send_local(struct session *session, const struct csv_message *message);
void pool_close_local(struct session *session);

/* ---- mirrored_census.c ---- */

struct census {
    struct drive_set usable; /* the drives that are current and ready */
    struct drive_set kept;   /* the usable drives, and current drives that no request has missed */
    struct drive_set blank, answering;
    uint32_t present, expected; /* the drives reached and expected, for the quorum (P6) */
    bool awaits;                /* a current drive may yet be attached */
    bool is_preparing;          /* a current drive is attached but not yet ready */
    bool awaits_start;          /* a missing drive's node has stopped with the cluster */
    enum pool_health health;
};

struct census census_take(const struct mirrored *mirror);
void census_record(struct mirrored *mirror, const struct census *census);
/* Decides which drives rest and which are retired. Returns when to call it again at the latest. */
rt_time census_tend_drives(struct mirrored *mirror);

/* ---- mirrored_state.c ---- */

/* Starts coordinating a mirror in `epoch`. Returns NULL if out of memory. */
struct mirrored *mirrored_begin(struct pool_volume *volume, uint64_t epoch);
/* Clears as many marks as it can, if the epoch is not over, and frees the mirror. No request may
 * be in progress. */
RT_BLOCKS void mirrored_end(struct mirrored *mirror);
/* Ends all sessions, and wakes all who wait. */
void mirrored_stop(struct mirrored *mirror);
void mirrored_changed(struct mirrored *mirror);
/* Waits for `condition` or the deadline. Returns false if the epoch is over. */
RT_BLOCKS bool mirrored_wait(struct mirrored *mirror, struct rt_condition *condition,
                             rt_time deadline);
RT_BLOCKS bool mirrored_sleep(struct mirrored *mirror, rt_time until);
/* Spawns a task that mirrored_end waits for. The task must end by calling mirrored_task_ends.
 * `out` may be NULL. Returns false if the spawn fails. */
RT_CHECKED bool mirrored_spawn(struct mirrored *mirror, const char *name,
                               void (*body)(struct rt *, void *), void *context,
                               struct rt_task **out);
void mirrored_task_ends(struct mirrored *mirror);

/* ---- mirrored_sessions.c ---- */

RT_BLOCKS void session_task(struct rt *rt, void *session);
/* Passes a reply to its drive's link, and releases the message. */
void session_take_reply(void *session, struct csv_message *reply);
/* Sends a message. `*lane` gets the lane that was taken, for paths_give_back. If `lane` is NULL,
 * the first lane is used. */
RT_BLOCKS void session_send(struct node_session *session, const struct csv_message *message,
                            uint32_t *lane, rt_time deadline);
/* Closes the session and breaks all its links. */
void session_break(struct node_session *session);
/* Breaks the session if its node has gone, and reroutes the session if a network has. */
void session_review(struct node_session *session);
/* Handles an ATTACH that had no answer. TCP may be waiting for a minute to repeat a segment, so
 * the session gets a new connection, unless a drive still uses the present one. */
void session_doubt(struct node_session *session);

/* ---- mirrored_links.c ---- */

/* Takes the next step towards READY, if it may. Returns when to call it again at the latest. */
RT_BLOCKS rt_time link_tend(struct drive_link *link);
/* Takes the link to LINK_DOWN, and ends its calls with RESET. */
void link_break(struct drive_link *link);
/* Prepares the link to attach again after its session was closed for a reroute (P9). */
void link_reroute(struct drive_link *link);
/* Notes that a request is blocked because this drive is current but not ready (P3). `changed` is
 * signalled when that ends. */
void link_miss(struct drive_link *link);
/* Handles a reply from the link's drive, taking over the reply's data. */
void link_take_reply(struct drive_link *link, struct csv_message *reply);
/* Sends a request; link_await follows. A read starts without slices. */
RT_BLOCKS void link_post(struct drive_link *link, struct drive_call *call,
                         struct rt_disk_request *request);
/* Waits for the reply to a posted request. A read or a status request may return MEDIUM. After
 * any other error the link is broken. */
RT_CHECKED RT_BLOCKS enum rt_error link_await(struct drive_call *call);
/* Returns the number of calls in progress. In a scaled run a call counts until the calls that it
 * stands for have ended. */
uint32_t link_load(const struct drive_link *link);
RT_CHECKED RT_BLOCKS enum rt_error link_run(struct drive_link *link,
                                            struct rt_disk_request *request);
/* Breaks the link unless the drive can read its label. */
RT_BLOCKS void link_probe(struct drive_link *link);
/* Runs link_probe on a task of its own, unless the link has a `proof` or is getting one. Returns
 * false if out of memory. */
RT_CHECKED bool link_ask_proof(struct drive_link *link);
/* Discards the proofs of all links. A proof counts only for one attempt to drop the drives that
 * were missed before it was asked for. */
void links_void_proofs(struct mirrored *mirror);
/* Tells the observer whether the drive is reached. */
void link_show(struct drive_link *link);

/* ---- mirrored_io.c ---- */

/* Runs a disk request on the mirror. Returns the errors of a disk, or RESET if the epoch is
 * over. */
RT_CHECKED RT_BLOCKS enum rt_error mirrored_run(struct mirrored *mirror,
                                                struct rt_disk_request *request);
/* Runs a request as pieces that each stay within one slab, and stops at the first error. */
RT_CHECKED RT_BLOCKS enum rt_error pool_run_by_slabs(
    const struct pool_service *service, struct rt_disk_request *request,
    enum rt_error (*run)(void *context, struct rt_disk_request *piece), void *context);
/* Adds a claim and waits for the earlier claims that conflict with it. Returns false if the
 * epoch is over. mirrored_release follows, whatever the result. */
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
/* Calls link_miss for a sector's copies in the bit mask `copies`, and waits for any change.
 * Returns false if the epoch is over. */
RT_BLOCKS bool mirrored_miss(struct mirrored *mirror, uint64_t sector, uint32_t copies);
/* Runs a read or a status request, within one slab, on a current copy that is not in the bit
 * mask `shunned`. `source` gets the copy's number. Errors: MEDIUM, RESET. */
RT_CHECKED RT_BLOCKS enum rt_error mirrored_get(struct mirrored *mirror,
                                                struct rt_disk_request *request, uint32_t shunned,
                                                uint32_t *source);

/* ---- mirrored_marks.c ---- */

/* Returns a bit for each copy on which the region needs repair. */
uint32_t marks_owed(const struct mirrored *mirror, uint64_t region);
/* Sets the copies on which the region needs repair. The region must be marked. */
void marks_set_owed(struct mirrored *mirror, uint64_t region, uint32_t copies);
/* Durably marks the regions of claimed sectors within one slab, before they are written (P2).
 * Returns false if the epoch is over. */
RT_CHECKED RT_BLOCKS bool marks_set(struct mirrored *mirror, uint64_t first, uint64_t end);
/* Extends the repair of a write, which `copies` have missed, to its whole groups (P15). */
RT_BLOCKS void marks_widen(struct mirrored *mirror, const struct rt_disk_request *write,
                           uint32_t copies);
/* Clears the marks of regions that need no repair and are not being written. Unless `all`,
 * regions that were written since the last sweep keep their marks. */
RT_BLOCKS void marks_sweep(struct mirrored *mirror, bool all);
/* Adds the marks on a current drive to the mirror's, before the mirror is online. */
RT_CHECKED RT_BLOCKS bool marks_load(struct drive_link *link);
/* Takes all marks off a drive that is neither current nor ready. */
RT_CHECKED RT_BLOCKS bool marks_erase(struct drive_link *link);
/* Writes the mirror's marks to a drive that has become ready after marks_erase. */
RT_BLOCKS void marks_give(struct drive_link *link);
/* P10. Gives the marks of a slab, which is claimed, to its new drive. False: the epoch is over. */
RT_CHECKED RT_BLOCKS bool marks_give_slab(struct mirrored *mirror, struct pool_move move);
/* Cancels the pending repairs of a copy that a move is about to replace. */
void marks_forgive(struct mirrored *mirror, struct pool_move move);

/* ---- mirrored_repair.c ---- */

/* Returns the set of a sector's copies whose drives are current or, if `current` is false,
 * ready. */
uint32_t repair_copies_that_are(const struct mirrored *mirror, uint64_t sector, bool current);
/* Returns whether the drive is blank, and has slabs whose copying has not begun. */
bool repair_is_filling(const struct drive_link *link);
/* Makes the current copies of the regions equal, where they may differ. MEDIUM, RESET. */
RT_CHECKED RT_BLOCKS enum rt_error repair_before_read(struct mirrored *mirror, uint64_t first,
                                                      uint64_t end);
/* Copies a slab from its current copies, at the rate of repairs. False: it has to be tried again. */
RT_CHECKED RT_BLOCKS bool repair_fill_slab(struct mirrored *mirror, uint64_t slab,
                                           struct pool_copy to);
/* These two store and load how far a labelled blank drive has been filled. */
RT_CHECKED RT_BLOCKS bool repair_store_progress(struct drive_link *link);
RT_BLOCKS void repair_load_progress(struct drive_link *link);
/* Whether a drive that is ready has all that the current ones have. */
bool repair_is_done(const struct drive_link *link);
/* Starts workers if there is work, and records the progress. Returns when to call it again. */
rt_time repair_tend(struct mirrored *mirror);

/* ---- mirrored_totals.c ---- */

/* Returns whether the repair of the region would copy data. */
bool totals_count_region(const struct mirrored *mirror, uint64_t region);
/* Between these two calls, `rest` is the part of a slab that a fill or move has yet to copy. */
void totals_begin_slab(struct mirrored *mirror, struct claim *rest);
void totals_end_slab(struct mirrored *mirror, const struct claim *rest);
/* Records the progress and the backlog if that is due. Returns when to call it again. */
rt_time totals_tend(struct mirrored *mirror, bool is_running);
/* Records what a running repair has copied since its last record, before the epoch ends. */
void totals_flush(struct mirrored *mirror);

/* ---- mirrored_moves.c ---- */

/* Returns how many moves of the plan the mirror still intends to make. */
uint32_t moves_left(const struct mirrored *mirror);
/* Starts or ends the work on the plan. False: no memory. */
RT_CHECKED bool moves_tend(struct mirrored *mirror);
/* Repeats a change of claimed sectors within one slab on the slab's new copy, if one is being
 * filled. */
RT_BLOCKS void moves_write(struct mirrored *mirror, const struct rt_disk_request *piece);
/* For the keeper: commits a batch that is full or proposed. Errors of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error moves_commit(struct mirrored *mirror);

/* ---- ceph_hosts.c ---- */

/* Starts the heartbeats. Returns false if out of memory. */
bool ceph_start(struct pool_service *service);
/* Returns whether the pool is Ceph, and the member is neither heard nor marked down. */
bool ceph_is_silent(const struct pool_service *service, uint32_t member);
/* Updates `paths` as members_paths does, with Ceph's network (ceph.h R1). */
void ceph_paths(const struct pool_service *service, uint32_t member, struct paths *paths);

/* Reads `marked_down`. A node that has booted takes it over for the hosts that it has not heard. */
void ceph_load_down(struct pool_service *service);
/* Returns what `marked_down` should be, as far as this node knows. */
member_set ceph_down_hosts(const struct pool_service *service);
/* For the leader: commits ceph_down_hosts. Returns the errors of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error ceph_commit_down(struct pool_service *service);
/* Returns whether the member is down or is shutting down. */
bool ceph_is_gone(const struct pool_service *service, uint32_t member);

/* ---- ceph_primaries.c ---- */

/* Starts the tasks of all stripes, and sets the media of the volumes. Returns false if out of memory. */
bool ceph_start_stripes(struct pool_service *service);
/* Reads the roles, the blocklists and the hosts that are down from the database, and calls ceph_changed. */
void ceph_load(struct pool_service *service);
/* Ends outdated sessions, and wakes all tasks of Ceph. Call it when a role, an entry, the state of a
 * host or that of a mirror has changed. */
void ceph_changed(struct pool_service *service);
/* Waits for ceph_changed. Returns false at the deadline, or if the task is cancelled. */
RT_BLOCKS bool ceph_wait(struct pool_service *service, rt_time deadline);
/* Returns whether this node is the primary of any stripe. */
bool ceph_is_primary(const struct pool_service *service);

/* ---- ceph_server.c ---- */

/* Returns the epoch in which this node takes requests for the stripe, or 0. */
uint64_t ceph_open_epoch(const struct pool_volume *stripe);
/* Serves a client that has sent `greeting`, until its session ends. */
RT_BLOCKS void ceph_serve_client(struct pool_service *service, struct csv_channel *channel,
                                 const struct csv_message *greeting);
/* Runs a request of this node's own client, whose session has `epoch`. Fails like ceph_send. */
RT_CHECKED RT_BLOCKS enum rt_error ceph_serve_here(struct pool_volume *stripe, uint64_t epoch,
                                                   const struct csv_message *request,
                                                   struct rt_disk_request *io);
/* Closes the sessions whose epoch is over, or whose clients are not heard. */
void ceph_review_sessions(struct pool_volume *stripe);

/* ---- ceph_client.c; `volume` is the first stripe ---- */

/* For whom a client sends a request (ceph.h R8). A field that is 0 is never blocked. */
struct ceph_user {
    uint64_t incarnation; /* this node's in its cluster */
    uint64_t epoch;       /* that of the volume's coordinator */
};

RT_BLOCKS void ceph_link_task(struct rt *rt, void *context);
/* Ends the session if its primary has changed, or is not heard. */
void ceph_review_link(struct pool_volume *stripe);
/* This is the `key` of a csv_direct_kind. */
uint64_t ceph_client_key(void *volume);
/* Runs a request on the volume under `key`. Returns the errors of a disk, DENIED if the user is
 * blocked, or RESET if the outcome is unknown and the key is gone. */
RT_CHECKED RT_BLOCKS enum rt_error ceph_send(struct pool_volume *volume, uint64_t key,
                                             struct ceph_user user,
                                             struct rt_disk_request *request);

/* ---- ceph_medium.c ---- */

/* Makes the stripes that begin with `volume` the medium of their shared volume. */
void ceph_set_medium(struct pool_volume *volume);
void ceph_load_blocklist(struct pool_volume *volume);

/* ---- ceph_mirrors.c; the first three return true in other pools ---- */

/* Waits while a host with copies is silent (ceph.h R2). Returns false if the epoch ends first. */
RT_CHECKED RT_BLOCKS bool ceph_await_hosts(struct mirrored *mirror);
/* These return whether a number of copies, or those of each slab, satisfy ceph.h R3. */
bool ceph_is_enough(const struct mirrored *mirror, uint32_t copies);
bool ceph_has_min_size(const struct mirrored *mirror);
/* Returns the OSDs that the other stripes have marked out; none in other pools. */
struct drive_set ceph_out_elsewhere(const struct mirrored *mirror);
/* Returns whether the OSD may be marked out now (ceph.h R5). */
bool ceph_may_mark_out(const struct mirrored *mirror, uint32_t drive);

/* ---- pool_missing.c ---- */

/* These call rt_misses: for the hosts of Ceph that are not heard, for what keeps one link from being
 * ready, and for all such links of a mirror. */
void ceph_miss_hosts(const struct pool_service *service);
void link_name_missed(const struct drive_link *link);
void mirrored_name_missed(const struct mirrored *mirror);
struct rt_thing link_drive_thing(const struct drive_link *link);
/* Returns this node's sessions with the primaries of the stripe's volume. */
struct rt_thing ceph_session_thing(const struct pool_volume *stripe);

#endif
