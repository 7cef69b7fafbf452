/* cluster/orders/orders_parts.h - what the files of this folder share. Not for others.
 *
 *   orders.c           start; the kinds of orders; a job for each order that this node knows of
 *   orders_database.c  orders of a cluster: takes, reads, changes and removes their entries
 *   orders_store.c     orders in the node's store
 *   orders_plan.c      where the VMs of a cluster go
 *   orders_moves.c     begins each move when the limits allow it
 *   orders_patch.c     drains, reboots and refills each host in turn
 *   orders_changes.c   orders that change the disks or the snapshots of a VM
 *   orders_owners.c    failovers and moves
 *   orders_members.c   evictions and joins
 *   orders_settings.c  the settings of VMs
 *   orders_pool.c      the drives of a pool
 *   orders_volumes.c   hands over the shared volumes of a host that leaves
 *   orders_modes.c     the modes of a shared volume
 *   orders_retries.c   what a drain does about the VMs that its plan has left
 *   orders_files.c     orders for the files of a shared volume */
#ifndef ORRERY_CLUSTER_ORDERS_ORDERS_PARTS_H
#define ORRERY_CLUSTER_ORDERS_ORDERS_PARTS_H

#include "cluster/groups/groups.h"
#include "cluster/orders/orders.h"
#include "cluster/orders/orders_records.h"
#include "cluster/storage/parting.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define ORDERS_RETRY_NS      (RT_S / 4)
#define ORDERS_COMMIT_NS     (2 * RT_S)
#define ORDERS_SETTLE_NS     (RT_S / 10) /* the time for the other members to apply a commit */
#define ORDERS_STANDSTILL_NS (300 * RT_S)
/* with the id, an order's key in the database and in the store */
#define ORDER_PREFIX     GROUPS_ORDER_PREFIX
#define ORDER_KEY_BYTES  32U
#define ORDER_WHY_BYTES  200U
#define ORDERS_NO_MEMORY REASON(NO_MEMORY, "the node has no memory for the order")

/* This node's part in one order. Each job has a task, which frees the job. */
struct job {
    struct orders *orders;
    struct job *next;
    struct stored_order order; /* the order as given or, once taken, as last read */
    struct order_terms terms;
    rt_time deadline; /* the deadline for taking the order, in rt_uptime */
    uint64_t version; /* the version of the order's database entry */
    bool is_taken;
    bool is_stored;      /* the node's store may hold the order */
    bool owes_answer;    /* the order was given here, and ORDERS_TAKEN is yet to be recorded */
    bool has_planned;    /* this node made the plan, and has recorded why VMs stay */
    rt_time moves_from;  /* no move begins earlier */
    rt_time known_since; /* when the job was created, in rt_uptime */
    rt_time changed_at;  /* the order's last change, from which its deadline counts (O9) */
    bool is_at_work, has_result; /* for a change: its operation runs here; its result is reported */
    uint32_t phase;              /* for a patch, the host and phase that `moves` belongs to */
    member_set told_resumed;     /* for a patch, a bit for each host whose refill this node began */
    const char *told_obstacle;
    char why[ORDER_WHY_BYTES]; /* room for a reason that is not constant */
    uint32_t tasks;            /* the number of other tasks that use the job, such as its moves */
    struct move_job {
        struct job *job;
        enum move_state state; /* the local state of a move from here; the entry follows it */
        /* The VM's index in cluster/vms and in cluster/groups, plus 1; 0 until it is looked up. */
        uint16_t vm_place, group_place;
    } *moves;
};

struct orders {
    struct rt *rt;
    const struct orders_settings *settings;
    struct orders_services with;
    struct job *jobs;
    bool lacks_job; /* an entry has no job yet, for lack of memory */
    enum { RECALL_DUE, RECALL_UNDER_WAY, RECALL_DONE } recall; /* reading of stored orders */
    struct rt_condition changed;
    struct db_watch db_watch;
    struct members_watch members_watch;
    struct storage_parting parting;
};

/* The subjects for each of which a cluster remembers the last order (O1). */
enum order_subject {
    OF_HOST,
    OF_PATCHES,
    OF_BELONGING,
    OF_VM,
    OF_VOLUME,
    OF_SETTINGS,
    OF_MODE,
    OF_DRIVES
};

struct order_kind {
    RT_BLOCKS void (*carry_out)(struct job *job); /* this node's part, once the order is taken */
    enum order_subject subject;
    /* Optional hooks for when a cluster takes the order. `refuse` returns why the order is
     * refused, or NULL. `prepare` runs once, before the first proposal.
     * `plan` fills in what is stored. `commit` commits the changes in `with`
     * together with its own. */
    const char *(*refuse)(const struct job *job);
    RT_BLOCKS void (*prepare)(const struct job *job);
    void (*plan)(struct job *job);
    RT_BLOCKS bool (*commit)(struct job *job, const struct db_change with[2]);
    bool pauses;       /* in a cluster, the order pauses its host instead of resuming it */
    rt_time settle_ns; /* in a cluster, the wait for the other members to apply the commit */
    /* The last step, on the node that ends the order; may be NULL. Returns why it failed. */
    RT_BLOCKS const char *(*conclude)(struct job *job);
};
extern const struct order_kind order_kinds[ORDER_KINDS];

/* ---- orders.c ---- */

const char *order_key(uint64_t id, char key[ORDER_KEY_BYTES]);
struct job *orders_find_job(const struct orders *orders, uint64_t id);
/* Starts a job with a copy of the order, and of its moves unless they are NULL. Returns NULL if
 * out of memory. */
struct job *orders_add_job(struct orders *orders, const struct stored_order *order);
/* Encodes an order into a buffer from rt_alloc. The result's `bytes` is NULL if out of memory. */
struct encoder orders_encode(const struct orders *orders, const struct stored_order *order);
/* Waits until the database, the membership or a job has changed, or until the deadline. */
RT_BLOCKS void orders_wait(struct orders *orders, rt_time deadline);
void orders_notify(struct orders *orders);
/* Waits like orders_wait, for at most a second. */
RT_BLOCKS void job_idle(const struct job *job);
/* An order_kind.carry_out: makes the moves, if it has any, and ends the order. */
RT_BLOCKS void job_move_and_conclude(struct job *job);
/* Returns whether the order has been unchanged for its whole time limit (O9). */
bool job_is_late(const struct job *job);
/* Returns whether the order pauses its host and moves VMs away from it. */
bool job_drains(const struct job *job);
/* Stops the node's VMs, and leaves the cluster if the order says so. Returns why it failed. */
RT_BLOCKS const char *job_shut_down(struct job *job);
/* Returns a constant sentence that says why the cluster must not lose a host now, or NULL. With
 * such a reason a drain is refused and a patch waits. The wait has no limit while `*is_mending`
 * says that a repair only needs time. */
const char *orders_keep_host(const struct orders *orders, bool *is_mending);
/* Records that the order has ended. */
void orders_record_end(const struct orders *orders, uint64_t id, enum order_outcome result,
                       const char *why);
/* Records that this node has dropped the order. */
void orders_record_drop(const struct orders *orders, uint64_t id, bool is_in_doubt,
                        const char *why);
/* Records that the order leaves a VM on its node. */
void orders_record_stay(const struct orders *orders, uint64_t id, uint32_t vm, uint32_t obstacles,
                        const char *why);

/* ---- orders_database.c ---- */

void orders_follow_database(struct orders *orders);
struct members_status orders_status(const struct orders *orders);
bool orders_have_lease(const struct orders *orders);
struct member_info orders_member(const struct orders *orders, uint32_t member);
/* Returns a host's member number, or MEMBER_NONE if the host is not in this cluster. */
uint32_t orders_member_of(const struct orders *orders, uint16_t host);
/* Returns whether `member` has been IN, in one incarnation, since the order was taken. */
bool job_member_lives(const struct job *job, uint32_t member);
/* Fills in `incarnations` and `finisher`. */
void job_note_members(struct job *job);
/* Returns whether `err`, the result of a commit, is RT_OK. After a failure other than a version
 * conflict, sleeps briefly first, since the failure may have been immediate. */
RT_BLOCKS bool orders_note_commit(const struct orders *orders, enum rt_error err);
/* An order_kind.commit that pauses or resumes the host. */
RT_BLOCKS bool job_commit_pause(struct job *job, const struct db_change with[2]);
/* The id of the last order that the cluster has taken for the subject of this one; or 0. */
uint64_t orders_last_id(const struct orders *orders, const struct stored_order *order);
/* Commits the order to the cluster database, unless another member has (O1, O2). Returns false
 * if the order was dropped, or has ended. */
RT_BLOCKS bool job_take_in_cluster(struct job *job);
/* Reads the entry. False if it is gone. */
bool job_read(struct job *job);
/* Like job_read, but waits until this node has a lease. Time without a lease does not count
 * towards the deadline (O9). */
RT_BLOCKS bool job_read_with_lease(struct job *job);
/* Proposes `job->order` as the entry. After false, only job_read shows whether the proposal took
 * effect. */
RT_BLOCKS bool job_write(struct job *job);
/* Like job_write, but also pauses or resumes the order's host. */
RT_BLOCKS bool job_write_with_pause(struct job *job, bool pauses);
RT_BLOCKS void job_remove_entry(struct job *job);
/* Records the order's result, and then removes its entry (O5). */
RT_BLOCKS void job_end_in_cluster(struct job *job, enum order_outcome result, const char *why);

/* ---- orders_store.c (O6) ---- */

/* Starts reading the orders that earlier boots left in the store, so that each gets a job or
 * ends. Returns true once that is done. */
bool orders_recall_store(struct orders *orders);
RT_BLOCKS bool job_store(struct job *job);
/* Removes the order from the node's store. Returns false if the store may still have it. */
RT_BLOCKS bool job_remove_stored(struct job *job);
RT_BLOCKS void job_take_here(struct job *job);
RT_BLOCKS void job_end_here(struct job *job, enum order_outcome result, const char *why);

/* ---- orders_plan.c ---- */

struct placement;
/* Returns a placement model of the cluster with the order's host paused or resumed, or NULL if
 * out of memory. The caller frees it with rt_free. */
struct placement *job_picture(const struct job *job);
/* Gives each move its source, target and state. In a patch, moves that are MOVE_SKIPPED stay so.
 * Planning modifies `picture`. */
void job_plan(struct job *job, struct placement *picture);
/* Records why VMs stay. `picture` must equal the model that job_plan started from. */
void job_explain_plan(const struct job *job, struct placement *picture);
/* The numbers of running VMs on a drained host that fit nowhere else, and of those that do. */
struct drain_rest {
    uint32_t unmovable, movable;
};
/* Counts these VMs, and records why each unmovable one stays. `out` gets the reason of the first. */
struct drain_rest job_explain_rest(const struct job *job, char *out, size_t capacity);

/* ---- orders_bulk.c ---- */

/* Returns whether the move is that of a guest without HA in a patch. */
bool job_is_bulk_move(const struct job *job, const struct order_move *move);
/* Prepares such a move for the drain or the refill that begins. */
void job_reset_bulk_move(const struct job *job, struct order_move *move, bool refills);
/* On the drained host, plans the moves of its guests that have none yet. Returns whether the order
 * has changed, and has to be written. */
bool job_plan_bulk(struct job *job);
/* Runs such a move to its end. Returns NULL, or why it could not begin. */
RT_BLOCKS const char *job_migrate_in_bulk(const struct job *job, const struct order_move *move);
/* On the drained host, returns why one of these guests forbids the reboot, or NULL. */
const char *job_bulk_obstacle(struct job *job);

/* ---- orders_moves.c ---- */

/* Does a piece of this node's part, or waits a moment; in a cluster job_read_with_lease comes first.
 * True when all moves are over, and this node has to go on with the order. */
RT_BLOCKS bool job_look_at_moves(struct job *job);

/* ---- orders_volumes.c (O15) ---- */

/* Waits until the drained host coordinates no volume. Returns NULL, or `job->why` with the
 * reason for which it keeps one. */
RT_BLOCKS const char *job_drain_volumes(struct job *job);
/* Returns whether the order drains a host that is backing up a volume. */
bool job_awaits_backup(const struct job *job);
/* Returns whether moves should wait for a change of coordinator. A migration would otherwise keep
 * its VM paused until the volume is mounted, or fail. */
bool job_awaits_mount(const struct job *job);
/* Hands over as many of the host's volumes as other members can take. */
RT_BLOCKS void job_leave_volumes(const struct job *job, rt_time deadline);
RT_BLOCKS void job_prepare_eviction(const struct job *job);

/* ---- the other files: what the rows of order_kinds name ---- */

RT_BLOCKS void job_patch(struct job *job);
/* Returns whether the patch begins no further host, so that only its end is left. */
bool patch_is_over(const struct orders *orders, const struct patch_state *patch);
RT_BLOCKS void job_follow_change(struct job *job);
/* Removes the stored changes of a VM that leaves this node. This is a callback for storage_part. */
RT_BLOCKS enum rt_error orders_part_with_vm(void *context, const char *vm, rt_time deadline);
void job_plan_hand_over(struct job *job);
RT_BLOCKS void job_hand_over(struct job *job);
const char *job_refuse_eviction(const struct job *job);
RT_BLOCKS bool job_commit_belonging(struct job *job, const struct db_change with[2]);
RT_BLOCKS void job_await_belonging(struct job *job);
RT_BLOCKS void job_change_file(struct job *job);
const char *job_refuse_settings(const struct job *job);
RT_BLOCKS bool job_commit_settings(struct job *job, const struct db_change with[2]);
RT_BLOCKS void job_change_settings(struct job *job);
const char *job_refuse_pool(const struct job *job);
RT_BLOCKS bool job_commit_pool(struct job *job, const struct db_change with[2]);
void job_plan_mode(struct job *job);
RT_BLOCKS void job_set_mode(struct job *job);

/* ---- orders_retries.c ---- */

/* Migrates the VMs that are still on this drained member to any other that the order allows. */
RT_BLOCKS void job_evacuate(struct job *job);

#endif
