/* cluster/replica/site.h - what the files of the replica service share.
 *
 * A node has a `relation` for each replicated VM that may come to it. While it acts for the VM's
 * site, the relation has a `site`: the journal's state in memory, and its tasks.
 *
 *     supervisor (of the relation)   opens and closes the site; counts the intervals
 *     log writer                     writes full batches to the log
 *     sender                         makes cuts, copies, and talks to the replica
 *     role task                      merges, rolls back, imports, and starts and stops the VM
 *     a messenger for each peer      tells it of failovers
 *
 * Each connection and each order has a task of its own. No task is ever cancelled.
 *
 *  T1. State is changed in memory and then committed. If a commit fails the site is closed, and
 *      opened anew from its journal: an error takes the same path as a crash.
 *  T2. All requests of a closed site fail. Its tasks end when they notice, and the last frees it.
 *  T3. Locks are taken in the order orders, test, disks, log, commit.
 *  T4. A guest's write passes by the undo log only once the journal says that nobody can cancel. */
#ifndef ORRERY_CLUSTER_REPLICA_SITE_H
#define ORRERY_CLUSTER_REPLICA_SITE_H

#include "cluster/base/tasks.h"
#include "cluster/replica/site_state.h"
#include "cluster/replica/store/spool_index.h"
#include "cluster/replica/wire/replica_line.h"
#include "cluster/storage/parting.h"
#include "cluster/storage/place.h"
#include "cluster/vms/vms.h"
#include "rt/reason.h"

#define SITE_SECOND   INT64_C(1000000000)
#define SITE_HOUR     (3600 * SITE_SECOND)
#define SITE_RETRY_NS (5 * SITE_SECOND)
#define SITE_DISK_NS  (60 * SITE_SECOND)  /* the time-out of a disk request */
#define SITE_POWER_NS (300 * SITE_SECOND) /* for the VM to start or stop, and for a take-over */

#define SITE_FAILING_OVER REASON(BUSY, "the VM is being failed over")
#define SITE_NOT_OWNER    REASON(VM_LOST, "its node no longer owns the VM")
#define SITE_REPLACED     REASON(OVERTAKEN, "an unplanned failover replaced it")
#define SITE_PARTIAL                                                                               \
    REASON(INCOMPLETE,                                                                             \
           "the replica lacks the writes to a disk that was removed there and is out of reach")

struct site_lock {
    uint32_t taken, serving; /* tickets */
    struct rt_condition released;
};
static inline bool site_lock_is_held(const struct site_lock *lock)
{
    return lock->serving != lock->taken;
}

/* A request under way, in a list; it lies on the stack of its task. */
struct flight {
    const struct rt_disk_request *request;
    uint64_t first, end; /* pages of the VM, of a write */
    struct flight *next;
};

/* How the VMs of a node take turns at sending to one site (site_transfer.c). */
struct turns {
    uint32_t senders;
    uint32_t taken, ended; /* tickets */
    uint32_t doublings;    /* of the bytes that a turn may send */
    struct rt_condition passed;
};

struct relation {
    struct replica_service *service;
    const struct replica_vm *vm;
    struct vms_vm *record, *test_record;
    uint64_t pages;                /* of the replicated disks, each at its largest */
    uint32_t digest;               /* of those sizes */
    const struct vm_layout *grows; /* has their present sizes; NULL if no disk of the VM can grow */
    struct site *site;
    struct flight *own;    /* requests of this service, as opposed to the guest's */
    struct flight *writes; /* to the disks, newest first */
    bool wanted, leaving;  /* the supervisor is asked to open the site, or to close it cleanly */
    bool has_parted;       /* a migration has given the VM away, and it has not come back */
    enum rt_error error;   /* how that ended */
    bool unlogged;         /* the guest may write without a site: the journal says "log open" */
    bool was_acquired;     /* the node has had the VM's disks since it started */
    bool chooses_again;    /* a failover is being cancelled only to go to another point */
    bool has_started;      /* the VM was started for `started_for`, which the journal may not say */
    uint32_t started_for;  /* a request */
    uint32_t takeovers;    /* rises when the site takes the VM over, and when it says so */
    struct site_lock orders;
    uint32_t last_address[REPLICA_SITES_MAX]; /* at which each site answered */
    struct turns turns[REPLICA_SITES_MAX];    /* all use those of the first VM with that site */
    struct rt_condition wake, changed, landed;
};

struct replica_service {
    struct rt *rt;
    const struct replica_settings *settings;
    struct storage_service *storage;
    struct vms_watch watch;
    struct place_filter filter;
    struct storage_parting parting;
    struct rt_listener *listener;
    uint32_t connections;
    struct site *senders; /* that send a log or wait to, in order; kept only with `max_transfers` */
    struct relation relations[];
};

struct site {
    struct rt *rt;
    struct relation *relation;
    const struct replica_vm *vm;
    uint32_t references, tasks_begun;
    bool closed;
    rt_time clock_offset;
    struct site_state state;
    bool is_primary_durably; /* the journal says so, whatever `state` is about to commit (T4) */
    struct spool spool;
    struct site_lock commit_lock;
    struct site_lock disks_lock; /* over state.in, and all writes to a replica's disks */
    struct rt_condition changed; /* the sender, the role task and orders wait here */
    uint64_t stored_claims[REPLICA_SITES_MAX];           /* by the last commit that has begun */
    uint64_t told[REPLICA_SITES_MAX][REPLICA_SITES_MAX]; /* the claims in each peer's last answer */
    struct rt_condition news;                            /* a claim has changed */
    struct site_log {
        struct site_lock lock;
        bool open; /* state.out.log_open is durable */
        struct batch *first, *last;
        uint64_t pages; /* in those */
        uint64_t drops; /* how often it was given up */
        struct rt_condition filled, drained;
    } log;
    struct site_sender {
        struct site *next; /* among the service's senders */
        uint64_t epoch;    /* counts what makes the sender's present attempt pointless */
        bool due;          /* a cut should be made */
        bool prompt;       /* the replica should be contacted without delay */
        bool is_late;      /* a cycle was missed, and none has ended since */
        uint32_t cuts, delivered, failures;
        uint32_t refusal;                   /* the HTTP status of the last failure, or 0 */
        char trouble[REPLICA_REASON_BYTES]; /* empty: the last attempt succeeded */
        char halt[REPLICA_REASON_BYTES];    /* not empty: why it waits to be resumed (R11) */
        uint32_t said;                      /* state and health, as last recorded */
    } sender;
    uint64_t position;        /* of the incoming transfer; ahead of state.in.position */
    const void *receiver;     /* the connection whose chunks are taken; only compared */
    enum rt_error work_error; /* of the last attempt at state.in.work */
    struct spool_index undo[SITE_POINTS_MAX]; /* by point; filled when needed */
    struct site_test {
        struct site_lock lock;
        uint32_t request; /* 0: no test is running */
        uint64_t cut;
        struct spool_file scratch;
        struct spool_index index;
        struct batch view; /* of the request that has the lock */
    } test;
};

/* ---- replica.c ---- */
struct relation *relation_find(struct replica_service *service, const char *vm);
/* Has the site opened if it is not. After RT_OK relation->site is there. */
RT_CHECKED RT_BLOCKS enum rt_error relation_open(struct relation *relation, rt_time deadline);
/* Has the site closed, so that another node can go on with its log. */
RT_CHECKED RT_BLOCKS enum rt_error relation_leave(struct relation *relation, rt_time deadline);

/* ---- site.c ---- */
RT_CHECKED RT_BLOCKS enum rt_error site_open(struct relation *relation);
/* Writes nothing. Twice is fine. */
void site_close(struct site *site);
struct site *site_ref(struct site *site);
void site_unref(struct site *site);
/* T1. False: the site is closed. */
RT_BLOCKS bool site_commit(struct site *site);
/* Returns when what was being committed is durable, so that other sites may hear of it. */
RT_BLOCKS void site_await_commit(struct site *site);
RT_BLOCKS void site_lock(struct rt *rt, struct site_lock *lock);
void site_unlock(struct rt *rt, struct site_lock *lock);
/* For the service's own tasks, which nobody cancels. False: the deadline has passed. */
RT_BLOCKS bool site_wait(struct rt *rt, struct rt_condition *condition, rt_time deadline);
rt_time site_clock(const struct site *site);
uint64_t site_new_id(struct site *site);
/* Whether the VM may run here. */
bool site_is_active(const struct site *site);
/* SITE_SAY(site, kind, text, the values behind vm and site...) */
#define SITE_SAY(site, kind, text, ...) site_say(site, kind, text, (int64_t[8]){0, 0, __VA_ARGS__})
void site_say(struct site *site, enum replica_record kind, const char *text, int64_t *values);
/* Ends an order; `why` NULL: it succeeded. */
void relation_answer(const struct relation *relation, uint32_t request, const char *why,
                     enum replica_outcome failure);
/* A failover's order is about to enter the journal, or was found there. */
void site_say_commit(const struct site *site);
void site_step(struct site *site, const char *step);
/* Records "what: the error". */
void site_complain(struct site *site, const char *what, enum rt_error err);
/* As format_error, but for the errors that mean something narrower here. */
const char *site_error_text(enum rt_error err);

/* ---- site_disks.c: the replicated disks as one row of pages ---- */
void flight_end(struct relation *relation, struct flight **list, const struct flight *flight);
RT_CHECKED RT_BLOCKS enum rt_error site_run(struct site *site, const char *volume,
                                            struct rt_disk_request *request);
/* Adds `count` pages to `out`. */
RT_CHECKED RT_BLOCKS enum rt_error site_read(struct site *site, uint64_t first, uint32_t count,
                                             struct batch *out);
RT_CHECKED RT_BLOCKS enum rt_error site_write(struct site *site, struct batch *batch);
RT_CHECKED RT_BLOCKS enum rt_error site_flush(struct site *site);
/* R10. Whether the disk with this page is out of reach, and a checksum of all that are; 0: none. */
bool site_lacks_page(const struct site *site, uint64_t page);
uint32_t site_lacking_disks(const struct site *site);
/* replica_message.dropped of a site that has dropped pages; and whether the VM here has any such disk. */
uint64_t site_dropped_disks(const struct site *site);
bool site_uses_any(const struct site *site, uint64_t dropped);
/* R11. The disk whose end a page of the row lies beyond, or NULL. */
const struct replica_disk *site_too_small_for(const struct site *site, uint64_t page);
/* How many pages the disks have now, and replica_message.sizes. */
uint64_t site_present_pages(const struct site *site);
uint64_t site_sizes(const struct site *site);
/* Start with {at, end}. */
struct site_scan {
    uint64_t at, end;
    uint64_t allocated_to;
    uint32_t width; /* batches that site_scan_many would read next; 0 at first */
};
/* Moves on for at most about a second. `out` gets the pages on the way that are not zeroes. */
RT_CHECKED RT_BLOCKS enum rt_error site_scan(struct site *site, struct site_scan *scan,
                                             struct batch *out);

/* ---- site_depth.c: up to the node's rt_copy_depth batches at a time ---- */
/* As `*count` calls of site_scan, each with the next batch of `out`. */
RT_CHECKED RT_BLOCKS enum rt_error site_scan_many(struct site *site, struct site_scan *scan,
                                                  struct batch *out, uint32_t *count);
/* As site_write for each in turn. After an error, any of them may have been written. */
RT_CHECKED RT_BLOCKS enum rt_error site_write_many(struct site *site, struct batch *batches,
                                                   uint32_t count);

/* ---- site_filter.c ---- */
enum rt_error site_filter_wrap(struct rt *rt, void *context, const struct storage_volume *volume,
                               rt_time deadline, struct place **place);

/* ---- site_log.c ---- */
RT_BLOCKS void site_log_writer(struct site *site);
/* Before a write to the disks. False: the site is closed. */
RT_BLOCKS bool site_log_prepare(struct site *site);
void site_log_add(struct site *site, uint64_t first, const struct rt_slices *pages);
/* Makes state.out.cut of what was logged so far; `cut.id` 0 is a new one. The caller commits. */
RT_BLOCKS void site_log_cut(struct site *site, struct site_cut cut);
/* Makes the log and the disks agree durably, unless a write is under way. */
RT_BLOCKS void site_log_close(struct site *site);
/* Stops logging. A `why` is recorded as the reason for a resynchronisation. */
void site_log_drop(struct site *site, const char *why);
int64_t site_log_bytes(const struct site *site);

/* ---- site_call.c ---- */
struct site_call {
    struct site *site;
    uint32_t peer;
    uint64_t epoch;             /* of the sender, when the call began */
    struct replica_message own; /* what site_tell said then */
    struct replica_line *line;
    struct replica_message answer; /* the last one; status 0: none */
};
/* Finds the node that acts for site `peer`, and asks it. DENIED: the answer is a refusal.
 * site_call_end follows in any case. */
RT_CHECKED RT_BLOCKS enum rt_error site_call_begin(struct site_call *call, struct site *site,
                                                   uint32_t peer, struct replica_message request);
RT_CHECKED RT_BLOCKS enum rt_error site_call_ask(struct site_call *call,
                                                 struct replica_message request);
RT_CHECKED RT_BLOCKS enum rt_error site_call_hear(struct site_call *call);
void site_call_end(struct site_call *call);
/* Why it failed, as a sentence. */
const char *site_call_why(const struct site_call *call, enum rt_error err,
                          char out[REPLICA_REASON_BYTES]);

/* What the other sites say of themselves. */
struct site_survey {
    bool answers[REPLICA_SITES_MAX], runs_vm[REPLICA_SITES_MAX];
};
/* Asks all nodes of these sites, a bit for each, at once. NO_MEMORY: silence proves nothing. */
RT_CHECKED RT_BLOCKS enum rt_error site_survey(struct site *site, uint32_t peers,
                                               struct site_survey *out);
/* The same, but who has not answered by the deadline counts as silent. */
RT_CHECKED RT_BLOCKS enum rt_error site_survey_until(struct site *site, uint32_t peers,
                                                     rt_time deadline, struct site_survey *out);

/* ---- site_claims.c: R5 ---- */
/* The claim of the latest life among those of the other sites. */
struct replica_claim site_rival(const struct site *site);
/* The later of that life and its own. */
struct replica_life site_latest_life(const struct site *site);
/* Makes its own claim agree with its state. */
void site_update_claim(struct site *site);
/* Puts its site, life and claims into a message, and returns when they are durable. */
RT_BLOCKS void site_tell(struct site *site, struct replica_message *message);
/* The life that the speaker is in. */
struct replica_life site_life_of(const struct site *site, const struct replica_message *message);
/* Takes the news from a message of another site. */
RT_BLOCKS void site_hear(struct site *site, const struct replica_message *message);
RT_BLOCKS void site_messenger(struct site *site, uint32_t peer);

/* ---- site_sender.c ---- */
RT_BLOCKS void site_sender(struct site *site);
/* From now on it sends to that site, or to none. `base` 0: it begins with a copy. */
void site_sender_aim(struct site *site, uint32_t to, uint64_t base);
/* Ends the present attempt, and begins the next at once. */
void site_sender_interrupt(struct site *site);
/* Forgets the last failure. */
void site_sender_succeeds(struct site *site);
/* Whether all that was written before the call has reached the replica. */
RT_CHECKED RT_BLOCKS bool site_sender_sync(struct site *site);

/* ---- site_transfer.c: both return CANCELLED if the sender was interrupted ---- */
RT_CHECKED RT_BLOCKS enum rt_error site_send_disks(struct site_call *call, uint64_t position);
RT_CHECKED RT_BLOCKS enum rt_error site_send_log(struct site_call *call, uint64_t position);

/* ---- site_media.c ---- */
RT_CHECKED RT_BLOCKS enum rt_error site_export(struct site *site);
bool site_awaits_media(const struct site *site);
/* NOT_FOUND: the disk has not arrived. */
RT_CHECKED RT_BLOCKS enum rt_error site_import(struct site *site);

/* ---- site_health.c ---- */
enum replica_state site_state_of(const struct site *site);
/* Records state and health if they have changed. */
void site_report(struct site *site);
/* Begins an interval if one is due; returns when the next is, in rt_now's time. */
rt_time site_tick(struct site *site);

/* ---- site_receiver.c ---- */
void site_accept(struct rt *rt, void *context);
/* Forgets the incoming transfer. Under the disks lock. */
void site_discard_transfer(struct site *site);

/* ---- site_points.c: all under the disks lock ---- */
/* The index of the point of that cut, or SITE_POINTS_MAX. */
uint32_t site_point_find(const struct site *site, uint64_t cut);
/* Makes sure that the last point is the state that the disks have now. */
void site_point_mark(struct site *site);
uint32_t site_points_offered(const struct site *site, bool only_consistent);
/* Drops the points from index `first` on. */
void site_points_truncate(struct site *site, uint32_t first);
/* Drops the oldest point and commits. False: there is none that can be spared. */
RT_BLOCKS bool site_points_make_room(struct site *site);
/* Before the guest of an uncompleted failover writes these pages. */
RT_BLOCKS void site_preserve(struct site *site, uint64_t first, uint64_t end);
/* Reads the undo logs from that point on. INVALID: one is damaged. */
RT_CHECKED RT_BLOCKS enum rt_error site_points_verify(struct site *site, uint32_t first);
/* Changes a byte of that point's undo log. NOT_FOUND: it is empty. */
RT_CHECKED RT_BLOCKS enum rt_error site_point_damage(struct site *site, uint32_t index);
/* Does state.in.work. */
RT_CHECKED RT_BLOCKS enum rt_error site_work(struct site *site);

/* ---- site_test.c ---- */
/* Under the disks lock. Returns why it failed, or NULL: then its end answers the request. */
RT_BLOCKS const char *site_test_start(struct site *site, uint32_t request, uint64_t cut);
/* Without the lock, so that replication goes on meanwhile. */
RT_BLOCKS void site_test_boot(struct site *site);
/* `why` NULL: as ordered. Without a test it does nothing. */
void site_test_end(struct site *site, const char *why);
/* A request of the test copy to the disk that begins at page `first_page`. */
RT_CHECKED RT_BLOCKS enum rt_error site_test_run(struct site *site, uint64_t first_page,
                                                 struct rt_disk_request *request);

/* ---- site_roles.c ---- */
RT_BLOCKS void site_play_role(struct site *site);
/* Under the disks lock: ends what is being done to the disks, and flushes them. */
RT_CHECKED RT_BLOCKS enum rt_error site_settle_disks(struct site *site);
/* These three change the state in memory; the caller commits. `cut` 0: the disks hold no cut. */
void site_become_replica(struct site *site, uint32_t from, uint64_t cut);
/* For a site that has yielded, and whose disks have settled: they become its only cut. */
void site_keep_own_disks(struct site *site, uint32_t from);
void site_become_primary(struct site *site);
/* Sends on to the third site, if this one is in the middle; otherwise to none. */
void site_extend(struct site *site);
/* R5. Yields to a later life, or takes the VM back. Returns whether it did either. */
RT_BLOCKS bool site_heed_rival(struct site *site);
/* Fails the order that waits for a start or a hand-over, if there is one. */
void site_fail_start(struct site *site, const char *why);

/* ---- site_host.c: what a site asks of cluster/vms, and tells it ---- */
extern const struct vms_veto site_host_veto;
/* R9. Whether this node should act for the site unasked; may do so if a write needs it; and may
 * speak for it. */
bool site_host_holds(const struct relation *relation);
bool site_host_may_open(const struct relation *relation);
bool site_host_speaks(const struct relation *relation);
RT_CHECKED RT_BLOCKS enum rt_error site_host_remember(const struct relation *relation, bool holds);
bool site_host_runs(const struct relation *relation);
bool site_host_has_vm(const struct relation *relation);
/* Whether a start has been done that the journal could not be told of. */
bool site_host_has_started(const struct relation *relation, uint32_t request);
/* Returns why it failed, or NULL. */
RT_BLOCKS const char *site_host_start(const struct relation *relation);
/* Returns when the VM is off and its writes have ended. In a cluster that closes the site. */
RT_CHECKED RT_BLOCKS bool site_host_stop(struct relation *relation, enum vms_power how);

#endif
