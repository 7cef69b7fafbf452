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
 *  T1. State is changed in memory and then committed. If a commit fails, the site is closed and
 *      reopened from its journal: an error takes the same path as a crash.
 *  T2. All requests of a closed site fail. Its tasks end when they notice, and the last frees it.
 *  T3. Locks are taken in the order orders, test, disks, log, commit.
 *  T4. A guest's write bypasses the undo log only once the journal says that the failover can no
 *      longer be cancelled. */
#ifndef ORRERY_CLUSTER_REPLICA_SITE_H
#define ORRERY_CLUSTER_REPLICA_SITE_H

#include "cluster/base/tasks.h"
#include "cluster/replica/site_state.h"
#include "cluster/replica/store/spool_index.h"
#include "cluster/replica/wire/replica_line.h"
#include "cluster/storage/parting.h"
#include "cluster/storage/place.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define SITE_RETRY_NS (5 * RT_S)
#define SITE_DISK_NS  (60 * RT_S) /* the time-out of a disk request */
/* The timeout for the VM to start or stop, and for a take-over. */
#define SITE_POWER_NS (300 * RT_S)

#define SITE_FAILING_OVER REASON(BUSY, "the VM is being failed over")
#define SITE_NOT_OWNER    REASON(VM_LOST, "its node no longer owns the VM")
#define SITE_REPLACED     REASON(OVERTAKEN, "an unplanned failover replaced it")
#define SITE_PARTIAL                                                                               \
    REASON(INCOMPLETE,                                                                             \
           "the replica lacks the writes to a disk that was removed there and is out of reach")

struct site_lock {
    uint32_t taken, serving; /* The next ticket to hand out, and the ticket that holds the lock. */
    struct rt_condition released;
};
static inline bool site_lock_is_held(const struct site_lock *lock)
{
    return lock->serving != lock->taken;
}

/* A list entry for a request in progress. It is stored on the stack of the request's task. */
struct flight {
    const struct rt_disk_request *request;
    uint64_t first, end; /* The range of the VM's pages that a write covers. */
    struct flight *next;
};

/* How the VMs of a node take turns at sending to one site (site_transfer.c). */
struct turns {
    uint32_t senders;
    uint32_t taken, ended; /* The numbers of turns requested and finished. */
    uint32_t doublings;    /* How often the byte limit of a turn has been doubled. */
    struct rt_condition passed;
};

struct relation {
    struct replica_service *service;
    const struct replica_vm *vm;
    struct vms_vm *record, *test_record;
    uint64_t pages;  /* The sum of the maximum sizes of the replicated disks. */
    uint32_t digest; /* A checksum of the maximum sizes. */
    /* The layout with the current sizes, or NULL if no disk can grow. */
    const struct vm_layout *grows;
    struct site *site;
    struct flight *own;    /* requests of this service, as opposed to the guest's */
    struct flight *writes; /* The disk writes in progress, newest first. */
    bool wanted, leaving;  /* the supervisor is asked to open the site, or to close it cleanly */
    bool has_parted;       /* a migration or the cluster has given the VM to another node */
    enum rt_error error;   /* The result of the supervisor's last open or close. */
    bool unlogged;         /* the guest may write without a site: the journal says "log open" */
    bool was_acquired;     /* the node has had the VM's disks since it started */
    bool chooses_again;    /* a failover is being cancelled only to go to another point */
    bool has_started;      /* the VM was started for `started_for`, which the journal may not say */
    uint32_t started_for;  /* The request for which the VM was started. */
    uint32_t takeovers; /* Incremented when the site takes the VM over, and when it reports that. */
    bool is_announced;  /* The node of a job has recorded that the VM's disks are its own. */
    struct site_lock orders;
    /* The index of the address at which each site last answered. */
    uint32_t last_address[REPLICA_SITES_MAX];
    /* All VMs that send to a site share the entry of the first such VM. */
    struct turns turns[REPLICA_SITES_MAX];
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
    /* The queue of sites that send a log or wait to. It is kept only with `max_transfers`. */
    struct site *senders;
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
    /* The role in the journal is primary, whatever `state` is about to commit (T4). */
    bool is_primary_durably;
    struct spool spool;
    struct site_lock commit_lock;
    struct site_lock disks_lock; /* Protects state.in and all writes to a replica's disks. */
    struct rt_condition changed; /* the sender, the role task and orders wait here */
    uint64_t stored_claims[REPLICA_SITES_MAX]; /* The claims in the last commit that has begun. */
    uint64_t told[REPLICA_SITES_MAX][REPLICA_SITES_MAX]; /* the claims in each peer's last answer */
    struct rt_condition news;                            /* Signalled when a claim changes. */
    struct site_log {
        struct site_lock lock;
        bool open; /* state.out.log_open is durable */
        struct batch *first, *last;
        uint64_t pages; /* The number of pages in the queued batches. */
        uint64_t drops; /* How often the log was dropped. */
        struct rt_condition filled, drained;
    } log;
    struct site_sender {
        struct site *next; /* The next site in the service's `senders` queue. */
        uint64_t epoch;    /* Incremented to abort the sender's current attempt. */
        bool due;          /* a cut should be made */
        bool prompt;       /* the replica should be contacted without delay */
        bool is_late;      /* a cycle was missed, and none has ended since */
        uint32_t cuts, delivered, failures;
        uint32_t refusal; /* the HTTP status of the last failure, or 0 */
        /* Why the last attempt failed. It is empty after a success. */
        char trouble[REPLICA_REASON_BYTES];
        char halt[REPLICA_REASON_BYTES]; /* Why the sender waits to be resumed (R11), or empty. */
        uint32_t said;                   /* state and health, as last recorded */
        char said_why[REPLICA_REASON_BYTES]; /* The reason that was recorded with them. */
    } sender;
    struct site_job {
        /* The cut that a move waits for, as a value of sender.cuts, or 0. */
        uint32_t awaited;
        uint32_t failures_before; /* sender.failures when that wait began */
        uint32_t failures;        /* The failed runs since the last one that succeeded. */
        bool is_mirroring;        /* J4 */
    } job;
    uint64_t position;    /* The progress of the incoming transfer, ahead of state.in.position. */
    const void *receiver; /* The connection whose chunks are accepted. It is never dereferenced. */
    enum rt_error work_error; /* The result of the last attempt at state.in.work. */
    /* An index of each point's undo log, built on demand. */
    struct spool_index undo[SITE_POINTS_MAX];
    struct site_test {
        struct site_lock lock;
        uint32_t request; /* The order that started the test, or 0 if none is running. */
        uint64_t cut;
        struct spool_file scratch;
        struct spool_index index;
        struct batch view; /* The pages of the request that holds the lock. */
    } test;
};

/* ---- replica.c ---- */
struct relation *relation_find(struct replica_service *service, const char *vm);
/* Asks the supervisor to open the site if it is closed. After RT_OK, relation->site is set. */
RT_CHECKED RT_BLOCKS enum rt_error relation_open(struct relation *relation, rt_time deadline);
/* Asks the supervisor to close the site cleanly, so that another node can continue its log. */
RT_CHECKED RT_BLOCKS enum rt_error relation_leave(struct relation *relation, rt_time deadline);

/* ---- site.c ---- */
RT_CHECKED RT_BLOCKS enum rt_error site_open(struct relation *relation);
/* Closes the site without writing anything. A second call does nothing. */
void site_close(struct site *site);
struct site *site_ref(struct site *site);
void site_unref(struct site *site);
/* Writes the state to the journal (T1). Returns false if the site is closed, as it is after a
 * failed write. */
RT_BLOCKS bool site_commit(struct site *site);
/* Waits for the commits in progress, so that their state may be sent to other sites. */
RT_BLOCKS void site_await_commit(struct site *site);
RT_BLOCKS void site_lock(struct rt *rt, struct site_lock *lock);
void site_unlock(struct rt *rt, struct site_lock *lock);
/* Waits for a condition, and returns false on timeout. Only the service's own tasks may call it,
 * since they are never cancelled. */
RT_BLOCKS bool site_wait(struct rt *rt, struct rt_condition *condition, rt_time deadline);
/* Returns the site's clock, which resumes from its committed value when the site is opened. */
rt_time site_clock(const struct site *site);
/* Returns a new identifier that no other site generates. */
uint64_t site_new_id(struct site *site);
/* Whether the VM may run here. */
bool site_is_active(const struct site *site);
/* Writes a record unless the site is closed. Fills in the fields `vm` and `site`. */
void site_say(struct site *site, enum replica_record kind, const char *text, int64_t *values);
/* Records the end of an order: as a success if `why` is NULL, otherwise with the outcome
 * `failure`. */
void relation_answer(const struct relation *relation, uint32_t request, const char *why,
                     enum replica_outcome failure);
/* Records that a failover's order is about to enter the journal, or was found there. */
void site_say_commit(const struct site *site);
/* Records that the site begins a step. */
void site_step(struct site *site, const char *step);
/* Like site_step, also while the site is closed. */
void relation_step(const struct relation *relation, const char *step);
/* Records "what: the error". */
void site_complain(struct site *site, const char *what, enum rt_error err);
/* Describes an error like format_error, with narrower texts for the errors that have a special
 * meaning here. */
const char *site_error_text(enum rt_error err);

/* ---- site_disks.c: the replicated disks as one row of pages ---- */
void flight_end(struct relation *relation, struct flight **list, const struct flight *flight);
/* Runs one of the service's own disk requests. Returns CANCELLED if the site is closed. */
RT_CHECKED RT_BLOCKS enum rt_error site_run(struct site *site, const char *volume,
                                            struct rt_disk_request *request);
/* Adds `count` pages to `out`. */
RT_CHECKED RT_BLOCKS enum rt_error site_read(struct site *site, uint64_t first, uint32_t count,
                                             struct batch *out);
RT_CHECKED RT_BLOCKS enum rt_error site_write(struct site *site, struct batch *batch);
RT_CHECKED RT_BLOCKS enum rt_error site_flush(struct site *site);
/* Returns whether the disk that holds the page is out of reach (R10). */
bool site_lacks_page(const struct site *site, uint64_t page);
/* Returns a checksum of the names of the disks that are out of reach, or 0 if there are none. */
uint32_t site_lacking_disks(const struct site *site);
/* Returns the mask for replica_message.dropped of a site that has dropped pages. */
uint64_t site_dropped_disks(const struct site *site);
/* Returns whether any disk in the mask `dropped` is attached to the VM here. */
bool site_uses_any(const struct site *site, uint64_t dropped);
/* Returns the page's disk if the page is beyond that disk's current end (R11), or else NULL. */
const struct replica_disk *site_too_small_for(const struct site *site, uint64_t page);
/* Returns the current total size of the disks in pages. */
uint64_t site_present_pages(const struct site *site);
/* Returns a checksum of the current sizes for replica_message.sizes, or 0 if no disk can grow. */
uint64_t site_sizes(const struct site *site);
/* The cursor of a scan over the disks. Initialise only `at` and `end`. */
struct site_scan {
    uint64_t at, end;
    uint64_t allocated_to;
    uint32_t width; /* batches that site_scan_many would read next; 0 at first */
};
/* Advances the scan for at most about a second, and fills `out` with the nonzero pages that it
 * passes. */
RT_CHECKED RT_BLOCKS enum rt_error site_scan(struct site *site, struct site_scan *scan,
                                             struct batch *out);

/* ---- site_depth.c: up to the node's rt_copy_depth batches at a time ---- */
/* Runs several site_scan calls in parallel, each into the next batch of `out`. Sets `*count` to
 * the number of batches. */
RT_CHECKED RT_BLOCKS enum rt_error site_scan_many(struct site *site, struct site_scan *scan,
                                                  struct batch *out, uint32_t *count);
/* Writes the batches, with the same result as site_write on each in turn. After an error, any of
 * them may have been written. */
RT_CHECKED RT_BLOCKS enum rt_error site_write_many(struct site *site, struct batch *batches,
                                                   uint32_t count);

/* ---- site_filter.c ---- */
enum rt_error site_filter_wrap(struct rt *rt, void *context, const struct storage_volume *volume,
                               rt_time deadline, struct place **place);

/* ---- site_log.c ---- */
RT_BLOCKS void site_log_writer(struct site *site);
/* Prepares the log for a write to the disks. Returns false if the site is closed. */
RT_BLOCKS bool site_log_prepare(struct site *site);
void site_log_add(struct site *site, uint64_t first, const struct rt_slices *pages);
/* Seals what was logged so far as state.out.cut. If `cut.id` is 0, a new identifier is assigned.
 * The caller commits. */
RT_BLOCKS void site_log_cut(struct site *site, struct site_cut cut);
/* Makes the log and the disks agree durably, unless a write is in progress. */
RT_BLOCKS void site_log_close(struct site *site);
/* Stops logging. A `why` is recorded as the reason for a resynchronisation. */
void site_log_drop(struct site *site, const char *why);
int64_t site_log_bytes(const struct site *site);

/* ---- site_call.c ---- */
struct site_call {
    struct site *site;
    uint32_t peer;
    uint64_t epoch;             /* The sender's epoch when the call began. */
    struct replica_message own; /* What site_tell filled in when the call began. */
    struct replica_line *line;
    struct replica_message answer; /* The last answer. Its status is 0 if there is none. */
};
/* Finds the node that acts for site `peer`, and sends it the request. Returns DENIED if the peer
 * refuses. The caller must call site_call_end whatever the result. */
RT_CHECKED RT_BLOCKS enum rt_error site_call_begin(struct site_call *call, struct site *site,
                                                   uint32_t peer, struct replica_message request);
/* Sends a request on the open call, and reads the answer. */
RT_CHECKED RT_BLOCKS enum rt_error site_call_ask(struct site_call *call,
                                                 struct replica_message request);
/* Reads the next answer into call->answer. Returns DENIED if it is a refusal. */
RT_CHECKED RT_BLOCKS enum rt_error site_call_hear(struct site_call *call);
void site_call_end(struct site_call *call);
/* Formats why the call failed as a sentence in `out`, and returns it. */
const char *site_call_why(const struct site_call *call, enum rt_error err,
                          char out[REPLICA_REASON_BYTES]);

/* Which of the other sites answered, and which run the VM. */
struct site_survey {
    bool answers[REPLICA_SITES_MAX], runs_vm[REPLICA_SITES_MAX];
};
/* Queries all nodes of the sites in the bit mask `peers` in parallel. After NO_MEMORY, a missing
 * answer proves nothing. */
RT_CHECKED RT_BLOCKS enum rt_error site_survey(struct site *site, uint32_t peers,
                                               struct site_survey *out);
/* Like site_survey, but a site that has not answered by the deadline counts as silent. */
RT_CHECKED RT_BLOCKS enum rt_error site_survey_until(struct site *site, uint32_t peers,
                                                     rt_time deadline, struct site_survey *out);

/* ---- site_claims.c: R5 ---- */
/* Returns the claim with the latest generation among the other sites' claims. */
struct replica_claim site_rival(const struct site *site);
/* Returns the later of the rival's generation and the site's own. */
struct replica_life site_latest_life(const struct site *site);
/* Updates the site's own claim to match its state. */
void site_update_claim(struct site *site);
/* Puts the site's number, generation and claims into a message, and waits until they are
 * durable. */
RT_BLOCKS void site_tell(struct site *site, struct replica_message *message);
/* Returns the generation of the message's sender. */
struct replica_life site_life_of(const struct site *site, const struct replica_message *message);
/* Merges the claims in another site's message into the state, and acts on any change. */
RT_BLOCKS void site_hear(struct site *site, const struct replica_message *message);
/* The task that sends changed claims to `peer` until the site closes. */
RT_BLOCKS void site_messenger(struct site *site, uint32_t peer);

/* ---- site_sender.c ---- */
RT_BLOCKS void site_sender(struct site *site);
/* Directs the sender at site `to`, which may be REPLICA_NO_SITE. If `base` is 0, the sender
 * begins with a copy of the disks. */
void site_sender_aim(struct site *site, uint32_t to, uint64_t base);
/* Ends the present attempt, and begins the next at once. */
void site_sender_interrupt(struct site *site);
/* Forgets the last failure. */
void site_sender_succeeds(struct site *site);
/* Sends all that was written before the call, and returns whether it has reached the replica. */
RT_CHECKED RT_BLOCKS bool site_sender_sync(struct site *site);

/* ---- site_transfer.c: both return CANCELLED if the sender was interrupted ---- */
RT_CHECKED RT_BLOCKS enum rt_error site_send_disks(struct site_call *call, uint64_t position);
RT_CHECKED RT_BLOCKS enum rt_error site_send_log(struct site_call *call, uint64_t position);

/* ---- site_media.c ---- */
RT_CHECKED RT_BLOCKS enum rt_error site_export(struct site *site);
bool site_awaits_media(const struct site *site);
/* Imports the first copy from the carried disk. Returns NOT_FOUND if the disk has not arrived. */
RT_CHECKED RT_BLOCKS enum rt_error site_import(struct site *site);

/* ---- site_health.c ---- */
enum replica_state site_state_of(const struct site *site);
/* Records state and health if they have changed. */
void site_report(struct site *site);
/* Begins an interval if one is due; returns when the next is, in rt_now's time. */
rt_time site_tick(struct site *site);

/* ---- site_receiver.c ---- */
void site_accept(struct rt *rt, void *context);
/* Discards the incoming transfer. The caller holds the disks lock. */
void site_discard_transfer(struct site *site);

/* ---- site_points.c: all under the disks lock ---- */
/* Returns the index of the recovery point for `cut`, or SITE_POINTS_MAX if there is none. */
uint32_t site_point_find(const struct site *site, uint64_t cut);
/* Makes sure that the last point is the state that the disks have now. */
void site_point_mark(struct site *site);
uint32_t site_points_offered(const struct site *site, bool only_consistent);
/* Drops the points from index `first` on. */
void site_points_truncate(struct site *site, uint32_t first);
/* Drops the oldest point and commits. Returns false if no point can be spared. */
RT_BLOCKS bool site_points_make_room(struct site *site);
/* Saves these pages in the undo log before the guest of an uncompleted failover overwrites them. */
RT_BLOCKS void site_preserve(struct site *site, uint64_t first, uint64_t end);
/* Reads the undo logs from point `first` on. Returns INVALID if one is damaged. */
RT_CHECKED RT_BLOCKS enum rt_error site_points_verify(struct site *site, uint32_t first);
/* Corrupts a byte of the point's undo log. Returns NOT_FOUND if the log is empty. */
RT_CHECKED RT_BLOCKS enum rt_error site_point_damage(struct site *site, uint32_t index);
/* Carries out the pending disk operation that state.in.work names. */
RT_CHECKED RT_BLOCKS enum rt_error site_work(struct site *site);

/* ---- site_test.c ---- */
/* Sets up a test copy of `cut`, under the disks lock. Returns why that failed, or NULL, in which
 * case the end of the test answers the request. */
RT_BLOCKS const char *site_test_start(struct site *site, uint32_t request, uint64_t cut);
/* Boots the test copy. The caller does not hold the disks lock, so that replication continues. */
RT_BLOCKS void site_test_boot(struct site *site);
/* Ends the test, if one is running. `why` is the reason for a failure, or NULL if the test ends
 * as ordered. */
void site_test_end(struct site *site, const char *why);
/* Runs a request of the test copy on the disk that begins at page `first_page`. */
RT_CHECKED RT_BLOCKS enum rt_error site_test_run(struct site *site, uint64_t first_page,
                                                 struct rt_disk_request *request);

/* ---- site_roles.c ---- */
RT_BLOCKS void site_play_role(struct site *site);
/* Under the disks lock: ends what is being done to the disks, and flushes them. */
RT_CHECKED RT_BLOCKS enum rt_error site_settle_disks(struct site *site);
/* Makes the site a replica of site `from`. `cut` is the cut on its disks, or 0 for none. This
 * function and the next two change only the state in memory, and the caller commits. */
void site_become_replica(struct site *site, uint32_t from, uint64_t cut);
/* Makes the current disks the only cut of a site that has yielded. The disks must have settled. */
void site_keep_own_disks(struct site *site, uint32_t from);
void site_become_primary(struct site *site);
/* Sends on to the third site, if this one is in the middle; otherwise to none. */
void site_extend(struct site *site);
/* Yields to a later generation, or takes the VM back (R5). Returns whether it did either. */
RT_BLOCKS bool site_heed_rival(struct site *site);
/* Fails the order that waits for a start or a hand-over, if there is one. */
void site_fail_start(struct site *site, const char *why);

/* ---- site_job.c: R12 ---- */
/* Registers the job with cluster/vms. */
void site_job_attach(struct relation *relation);
/* Returns whether the VM belongs to this node. */
bool site_job_has_vm(const struct relation *relation);
/* Makes the site the primary if its node has got the VM. Returns how long to wait before the next
 * call, or RT_FOREVER. */
RT_BLOCKS rt_time site_job_lead(struct site *site);
/* Makes a former primary the replica of the other site, under the disks lock. Does nothing while
 * this node has the VM. */
RT_CHECKED RT_BLOCKS enum rt_error site_job_follow(struct site *site);
/* Returns whether a scheduled run is due, and sets `*next` to when to ask again. */
bool site_job_tick(struct site *site, rt_time *next);
/* Counts a failed run, and returns the delay before the next. */
rt_time site_job_retry_ns(struct site *site, bool was_answered);

/* ---- site_host.c: the interface to cluster/vms ---- */
extern const struct vms_veto site_host_veto;
/* Returns whether this node should open the site on its own initiative (R9). */
bool site_host_holds(const struct relation *relation);
/* Returns whether this node may open the site when a write needs it. */
bool site_host_may_open(const struct relation *relation);
/* Returns whether this node may speak for the site. */
bool site_host_speaks(const struct relation *relation);
/* Returns whether this node may send the site's changes and report its status. */
bool site_host_sends(const struct relation *relation);
RT_CHECKED RT_BLOCKS enum rt_error site_host_remember(const struct relation *relation, bool holds);
bool site_host_runs(const struct relation *relation);
bool site_host_has_vm(const struct relation *relation);
/* Returns whether the VM was started for `request` without the journal recording it. */
bool site_host_has_started(const struct relation *relation, uint32_t request);
/* Starts the VM. Returns why that failed, or NULL. */
RT_BLOCKS const char *site_host_start(const struct relation *relation);
/* Stops the VM, and waits until its writes have ended. In a cluster that closes the site. */
RT_CHECKED RT_BLOCKS bool site_host_stop(struct relation *relation, enum vms_power how);
/* Returns the name under which the sender's attempts are held (rt/rt.h, "causes"). */
struct rt_thing site_sending_thing(const struct site *site);

#endif
