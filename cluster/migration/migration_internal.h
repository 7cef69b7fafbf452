/* cluster/migration/migration_internal.h - what the parts of the migration service share. Not for others. */
#ifndef ORRERY_CLUSTER_MIGRATION_INTERNAL_H
#define ORRERY_CLUSTER_MIGRATION_INTERNAL_H

#include "cluster/migration/live_migration.h"
#include "cluster/migration/migration_arbiter.h"
#include "cluster/migration/migration_journal.h"
#include "cluster/migration/migration_keep_alive.h"
#include "cluster/migration/migration_packer.h"
#include "cluster/migration/migration_records.h"
#include "cluster/migration/migration_service.h"
#include "cluster/vms/vms_memory.h"
#include "rt/reason.h"

/* Patience with an address. The first connection outlives the loss of any one frame: ARP requests and SYNs are repeated after a
 * second. Later ones are tried again and again anyway: each longer than the one before, for the peer may be far away, but not so long that a
 * dead network keeps them from the next one. */
#define MIGRATION_CONNECT_NS 2500000000
#define MIGRATION_ASK_NS     1000000000
#define MIGRATION_ASK_NS_MAX 4000000000

#define MIGRATION_FETCHED_IDS 64U

/* What the operations of both ends refuse others with. */
#define MIGRATION_DOING REASON(BUSY, "the VM is migrating")
static inline rt_time migration_ask_longer(rt_time patience_ns)
{
    return 2 * patience_ns < MIGRATION_ASK_NS_MAX ? 2 * patience_ns : MIGRATION_ASK_NS_MAX;
}

/* Counts of one round. */
struct migration_sent {
    uint64_t pages, zero_pages, bytes;
};

/* How far a quick migration has come, for those that go with it. */
enum quick_migration_stage {
    QUICK_MIGRATION_BEGUN,
    QUICK_MIGRATION_SAVED,
    QUICK_MIGRATION_READY, /* the target is prepared */
};

/* On the stack of migration_service_run. */
struct migration_waiter {
    bool has_ended, was_cancelled;
    const struct migration_fallback *fallback; /* or NULL */
};

/* An outgoing migration, from the order to its settlement. On the list of its service until it is freed. */
struct migration_source {
    struct migration_service *service;
    struct migration_source *next;
    struct migration_order order;
    struct migration_transport transport; /* the node's, when it was ordered */
    struct vms_vm *record;
    struct vms_operation operation; /* of the present attempt */
    struct group *group;            /* in a cluster, from `depart` to `end`; else NULL */
    uint64_t id;                    /* of the present attempt; 0 until the journal gave one */
    struct rt_vm *vm;               /* NULL in a node that rebooted after GIVEN */
    struct rt_stream *stream;       /* NULL where not connected */
    uint32_t address;               /* of the target, that it was connected to */
    bool target_takes_streams;
    rt_time disks_awaited_ns; /* by its target, in all attempts */
    uint32_t lost_networks;   /* attempts over SMB that lost theirs before they had streams */
    struct migration_streams *streams; /* replace `stream` from pre-copy until PREPARE; or NULL */
    rt_time give_up_at;                /* end of the time limit; for ever once the VM is paused */
    uint64_t pages;                    /* of the VM */
    uint64_t entries_sent;
    uint64_t *dirty; /* bitmap: what the present round sends */
    struct migration_batch batch;
    struct rt_slices slices;
    /* rounds (cluster/migration/migration_rounds.h) */
    struct migration_progress progress;
    struct migration_sent sent;      /* in this round */
    struct migration_packer *packer; /* NULL where pages go as they are */
    uint64_t *again;                 /* bitmap: written again in this round; NULL: not looked at */
    uint64_t skipped_pages;          /* in this round */
    uint64_t peek_at_pages;          /* when so many have been sent, `again` is old */
    uint64_t left_pages;             /* of this round */
    enum migration_decision early;   /* what ended a round half-way */
    enum migration_decision ending;  /* what ended pre-copy */
    uint64_t next_word;              /* of `dirty`: where the next round begins */
    rt_time round_began_at;
    uint64_t rate_bps;            /* 0: as fast as it goes */
    rt_time pace_at;              /* the next batch may go */
    uint32_t batch_pages;         /* that the present batch is to have */
    rt_time paced_ns, busy_ns;    /* what the batches took of the policy's rate, and of this task */
    struct migration_meter meter; /* of `stream` */
    rt_time paused_at;
    uint32_t share_percent;        /* of its time that the guest has; 0 outside of rounds */
    struct migration_disks *disks; /* cluster/migration/migration_disks.h; may be NULL */
    /* What the policy's time limit counts of moved disks: their size, and the time of their copy. */
    uint64_t disk_pages;
    rt_time disks_ns;
    struct postcopy_source {
        bool is_ordered;  /* by an administrator */
        bool is_chosen;   /* Pre-copy has ended in favour of it. */
        bool is_used;     /* The target runs the VM, or will, without some of its pages. */
        bool has_left;    /* The VM is the target's, whatever the outcome. */
        uint64_t *unsent; /* A bitmap of the pages that the background copy has yet to send. */
        uint64_t next_word;
        rt_time silence_ns; /* the policy's time-out, which the hand-over shortens */
        rt_time heard_at;   /* The last sign of life from the target. */
    } postcopy;
    /* by way of a LUN (cluster/migration/quick_migration.h) */
    struct saved_vm saved;
    enum quick_migration_stage stage;
    /* The neighbour that will probably be last. Until it catches up, or any order ends, there is no
     * need to look at the others. */
    const struct migration_source *laggard;
    bool noted;   /* the journal says SAVED, or may */
    bool joined;  /* others go with it, and have passed the commit point */
    bool counted; /* takes one of the pair's places, and its VM */
    bool waited;  /* said so */
    bool
        yields; /* its target had no place; until it is set up again, one that comes in goes first */
    bool given; /* GIVEN is durable, or may be: cancel is too late */
    bool
        sure; /* GIVEN is durable, and nothing of the VM is written here any more: GO may be said */
    bool released, left; /* its disks; its LUNs */
    bool is_taken_back;  /* the target has discarded a VM that was given, and it runs here again */
    bool cancel_asked;
    bool is_inherited;               /* from an earlier boot, by way of the journal */
    bool is_written_off;             /* its target, by an administrator */
    struct migration_waiter *waiter; /* or NULL */
    bool paused;                     /* by us */
    bool logging;
    char silence[80];           /* the reason if its connection times out */
    enum order_outcome outcome; /* of its last attempt */
    char why[192 + REASON_MARK_BYTES];
};

enum migration_incoming_state {
    MIGRATION_INCOMING_FILLING,
    MIGRATION_INCOMING_PREPARED,
    MIGRATION_INCOMING_TAKING, /* GO is here; disks and OWNED are under way */
    MIGRATION_INCOMING_OWNED,
};

struct migration_incoming {
    struct migration_service *service;
    struct migration_incoming *next;
    struct migration_entry entry; /* the peer is the source */
    enum migration_incoming_state state;
    struct group *group;       /* in a cluster; else NULL */
    rt_time disks_known_until; /* to be in reach */
    bool forced;               /* an administrator wants it to run here */
    struct vms_vm *record;
    struct vms_operation operation; /* until the VM runs here, or never will */
    struct rt_vm *vm;
    bool by_disk;         /* a quick migration */
    uint64_t company;     /* as SAVED says (Q6); 0 before that */
    uint64_t bundle;      /* the same for its neighbours (Q4); 0: none is known */
    bool was_read, stays; /* from its LUN; it or a neighbour could not be */
    bool is_given;        /* as a neighbour was (Q5) */
    bool is_filled;       /* its saved memory and state are in `vm`, which takes them only once */
    uint32_t bad_reads;
    struct migration_timeouts timeouts; /* as the source has them */
    struct migration_keep_alive keep_alive;
    uint64_t entries_received;
    uint64_t pages, pages_present; /* of the VM; those that have arrived at least once */
    uint64_t *present;
    struct migration_filling *filling; /* while connections fill it; else NULL */
    struct postcopy_target *postcopy;  /* from POST_COPY until the VM runs; else NULL */
    bool lacked_pages;                 /* when the VM began to run */
    struct rt_announcement announcement;
    struct rt_condition changed;
};

struct migration_service {
    struct rt *rt;
    struct migration_settings settings;
    const struct migration_arbiter *arbiter; /* NULL outside of a cluster */
    struct migration_source *outgoing;
    struct migration_incoming *incoming;
    struct postcopy_target *fetching; /* The VMs that run here and lack pages. */
    /* A ring with the ids of the last post-copies that have completed here, for their sources. */
    uint64_t fetched[MIGRATION_FETCHED_IDS];
    uint32_t fetched_count;
    struct migration_cores cores;
    rt_time booked_until, booked_ns; /* of its bandwidth: when that is free again, and the sum */
    rt_time begin_at;                /* the next outgoing migration begins no earlier */
    bool found_entries;              /* in the journal, at the boot */
    bool is_taken_up;                /* each hand-over among them is an operation on its VM */
    bool is_recovered;               /* each arrival among them is in `incoming` */
    uint32_t forgetting;    /* entries OWNED that are in the store only, and being removed */
    bool numbering;         /* a task takes an id from the journal, and waits for its store, ... */
    bool numbering_awaited; /* ... and others wait for it */
    struct rt_condition changed; /* a place between a pair has become free, or the journal */
};

/* Live migrations between this node and `peer`, both directions, that take a place. */
uint32_t migration_pair_active(const struct migration_service *service, const char *peer);
/* NULL, or why this node as a target has no place for a live migration from `peer`. One of its own
 * that `yields` is not in the way. */
const char *migration_lack_of_place(const struct migration_service *service, const char *peer);
/* It takes part in as many live migrations as it may, with whichever nodes. */
bool migration_node_is_full(const struct migration_service *service);
/* The body of an outgoing migration's task; frees it at the end. */
RT_BLOCKS void migration_source_run(struct rt *rt, void *source);
/* Before the VM may leave: an OWNED entry that this node could not yet forget loses its name, or it
 * would claim the VM again after a reboot. An error and its reason. */
RT_CHECKED RT_BLOCKS enum rt_error migration_source_disown_arrivals(struct migration_source *m);
/* It is too late to cancel. A saved VM is restored whatever becomes of its instances, so outside of
 * a cluster it is also too late to switch it off. */
void migration_source_bind(struct migration_source *m);
/* PREPARE, READY, and the commit point. An error and its reason where nothing was given. */
RT_CHECKED RT_BLOCKS enum rt_error migration_source_give(struct migration_source *source);
/* All that the VM had asked of its disks is done, and no more is taken (rt.h R6). An error and its reason where that takes too long. */
RT_CHECKED RT_BLOCKS enum rt_error migration_source_release_disks(struct migration_source *source);
/* Given: its LUNs go, too, and then GO may be said. */
RT_BLOCKS void migration_source_leave_luns(struct migration_source *source);
/* The VM goes on here as it was before its migration. */
RT_BLOCKS void migration_source_run_on(struct migration_source *source);
/* After GIVEN: asks the target until DONE or DISCARDED (H2). Frees or takes back the VM. False if the task was cancelled. */
RT_BLOCKS bool migration_source_settle(struct rt *rt, struct migration_source *source);
void migration_source_free(struct rt *rt, struct migration_source *source);
/* Records its end, which each migration owes once it is recorded as ordered, and frees it. */
void migration_source_end(struct rt *rt, struct migration_source *source);

/* ---- what its parts share (cluster/migration/live_migration.c) ---- */

/* How it ended, for the record. The reason has two parts, which are cut where they do not fit. */
void migration_source_result(struct migration_source *m, enum order_outcome outcome,
                             const char *what, const char *detail);
/* The same for a failure. */
void migration_source_why(struct migration_source *m, const char *what, const char *detail);
/* ... for want of memory, which it returns. */
enum rt_error migration_source_lacks_memory(struct migration_source *m);
/* ... because the target said DISCARDED with this argument. */
void migration_source_discarded(struct migration_source *m, uint64_t objection);
/* What a failed call came to. A wait on the stream is late when nothing has moved on it for the stall limit, or the time limit has passed. */
const char *migration_source_reason(const struct migration_source *m, enum rt_error err);
/* Pauses the VM for this migration. An error and its reason. */
RT_CHECKED RT_BLOCKS enum rt_error migration_source_pause(struct migration_source *m);
/* Returns whether the VM is a container, which moves without its memory. */
static inline bool migration_restarts(const struct migration_source *m)
{
    return vms_settings_of(m->record)->moves_by_restart;
}
/* Returns whether an administrator has paused the VM, and the migration takes that pause along. */
static inline bool migration_keeps_pause(const struct migration_source *m)
{
    return m->order.policy.moves_paused && !m->order.quick && !migration_restarts(m) &&
           (vms_pauses(m->record) & VMS_FOR_ADMINISTRATOR) != 0;
}
/* Says that a step begins. */
void migration_source_step(struct migration_source *m, enum live_migration_step step);
/* The time-out for each address, before the hand-over. */
static inline rt_time migration_connect_ns(const struct migration_source *m)
{
    rt_time half = m->order.policy.silence_timeout_ns / 2;
    return half > MIGRATION_CONNECT_NS ? half : MIGRATION_CONNECT_NS;
}
/* After a failed attempt, turns to the next target of its fallback. False if it is to end instead. */
RT_BLOCKS bool migration_source_fall_back(struct migration_source *m);
/* Tries the target's addresses. What then waits on the stream ends where nothing moves any more. */
RT_CHECKED RT_BLOCKS enum rt_error migration_source_connect(struct migration_source *m,
                                                            rt_time patience_ns);
/* What stops a migration between two of its actions. RT_CANCELLED and the reason in words, or RT_OK. */
RT_CHECKED enum rt_error migration_source_wanted(struct migration_source *m);
/* Lets time pass that the product takes for itself. It can be cancelled, and the time limit counts. */
RT_CHECKED RT_BLOCKS enum rt_error migration_source_take_time(struct migration_source *m,
                                                              rt_time until);
/* Waits for an answer of one type. REFUSED comes with words, and is IN_USE where a later attempt may do better; anything else is
 * INVALID. */
RT_CHECKED RT_BLOCKS enum rt_error migration_source_await(struct migration_source *m,
                                                          enum migration_message_type type,
                                                          uint64_t *argument);

/* Serves one connection whose first message was CONFIGURE, to its end. */
RT_BLOCKS void migration_target_serve(struct rt *rt, struct migration_service *service,
                                      struct rt_stream *stream,
                                      const struct migration_message *configure);
/* The same for JOIN or CANCEL. */
RT_BLOCKS void migration_target_join(struct migration_service *service, struct rt_stream *stream,
                                     const struct migration_message *first);
/* GO for an entry of ours: takes the VM over if it is PREPARED, and answers DONE or DISCARDED on the stream (NULL: on an administrator's
 * word, nobody to answer). Hears FORGET there too, if it comes. */
RT_BLOCKS void migration_target_go(struct rt *rt, struct migration_service *service,
                                   struct rt_stream *stream, uint64_t id);
struct migration_incoming *migration_incoming_find(struct migration_service *service, uint64_t id);
/* Asks the source about an entry that is PREPARED (H3) or OWNED until it is settled. */
RT_BLOCKS void migration_target_ask(struct rt *rt, struct migration_service *service, uint64_t id);

/* The same as the body of a task, for an entry just recovered. */
RT_BLOCKS void migration_target_ask_run(struct rt *rt, void *incoming);

/* Tries the peer's addresses in turn, each for `patience_ns`, and none after `give_up_at`. */
RT_CHECKED RT_BLOCKS enum rt_error migration_connect(struct rt *rt,
                                                     const struct migration_peer *peer,
                                                     rt_time patience_ns, rt_time give_up_at,
                                                     struct rt_stream **out);
/* Sends a message without content. */
RT_CHECKED RT_BLOCKS enum rt_error migration_say(struct rt *rt, struct rt_stream *stream,
                                                 enum migration_message_type type, uint64_t id,
                                                 uint64_t argument, rt_time deadline);
/* Removes a hand-over from the journal, after the VM's entry has its result (vm_entry.h E4). It tries until
 * that is done; false if the task was cancelled. `record` may be NULL. */
RT_CHECKED RT_BLOCKS bool migration_forget(struct migration_service *service, struct vms_vm *record,
                                           uint64_t id);
void migration_record_handover(struct rt *rt, uint64_t request, uint64_t id, const char *state);
/* What compression did at one end: "source", "target". */
void migration_record_packed(struct rt *rt, uint64_t request, uint64_t pages, uint64_t before,
                             uint64_t after, rt_time busy_ns, const char *end);

/* The LUNs under the VM's disks, what lies there of it, and its disks. */
RT_CHECKED RT_BLOCKS enum rt_error migration_target_take_disks(struct rt *rt,
                                                               struct migration_incoming *incoming);

/* ---- in a cluster (cluster/migration/cluster_handover.c) ---- */

/* NULL if the VM is not a cluster's. */
struct group *cluster_handover_group(const struct migration_service *service, const char *vm);
/* Opens the ticket, if the VM is a cluster's. DENIED and the reason. */
RT_CHECKED RT_BLOCKS enum rt_error cluster_handover_depart(struct migration_source *m);
/* False if the paused VM is gone, or no longer this migration's. */
bool cluster_handover_pin(struct migration_source *m);
/* After READY: proposes the target as the owner, and concludes. */
RT_BLOCKS void cluster_handover_give(struct migration_source *m);
/* Of a pinned VM: waits until it runs at either end, or its memory is void. */
RT_BLOCKS void cluster_handover_conclude(struct migration_source *m);
/* At the target, from READY on. Returns whether the VM runs here. */
RT_BLOCKS bool cluster_handover_receive(struct migration_incoming *incoming,
                                        struct rt_stream *stream);

#endif
