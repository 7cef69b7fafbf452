/* search/fuzz/plans/draft.h - a draft, the recipe for a plan: a parent draft and one more step.
 *
 *     world ──┬── random faults ──┬── targeted fault
 *             ├── targeted fault  └── targeted fault ── targeted fault
 *             └── added actions ──┬── random faults
 *                                 └── targeted fault
 *
 * A targeted fault is injected at one call, and added actions are a few random orders. Plans with
 * the same parent run identically until their own step begins, so they fork from one checkpoint. */
#ifndef ORRERY_SEARCH_FUZZ_DRAFT_H
#define ORRERY_SEARCH_FUZZ_DRAFT_H

#include "language/scenario_parts.h"
#include "language/timeline/guest_call_table.h"
#include "nic/tcp/tcp_phase.h"
#include "sim/types.h"

#define POINT_KIND_BYTES 200U
/* A call that a machine makes this often counts as routine. */
#define POINT_ROUTINE_CALLS 16U

/* A TCP segment of a guest, as an injection point. */
struct segment_point {
    struct scenario_part sender, receiver;
    uint16_t port;   /* The listening port. */
    uint32_t number; /* The connection's number among the parallel ones. */
    enum tcp_phase phase;
    bool is_for_server;        /* The receiver is the end that listened. */
    bool is_last_data;         /* No more data followed in this direction. */
    bool is_of_client;         /* The end that connected is none of the servers under test. */
    bool is_of_new_connection; /* The connection was opened while the run was traced. */
};

/* An injection point: one call or segment in one run. The struct has no pointers, so it can be sent
 * through a pipe. */
struct injection_point {
    enum call_name name;
    /* The keys of a `call` trigger other than machine and name, as YAML. */
    char kind[POINT_KIND_BYTES];
    uint8_t function_bytes; /* So many bytes of `kind` name the function of node software. */
    uint16_t port;          /* The port with which the node software talks, or 0. */
    uint32_t context; /* The enum scenario_action_kind of the latest order in progress, or 0. */
    uint32_t order;   /* The timeline index of that order, or SIM_NONE. */
    uint32_t machine, peer; /* Numbered as CATALOG_MACHINE targets; `peer` may be SIM_NONE. */
    uint64_t nth;
    sim_time at;
    uint32_t calls; /* How many such calls the machine made, up to POINT_ROUTINE_CALLS. */
    /* For a point inside a guest, this field replaces `name`. `machine` is then a VM, `context`
     * is a hash of the preceding calls, and `nth` counts from the time `at`. */
    int guest_call;
    enum guest_effect effect;
    bool is_in_memory; /* The call is about a file that is on no disk. */
    /* A segment has only this, `at`, `nth`, and a `kind` that is a name for people. */
    struct segment_point segment;
};

static inline bool point_is_segment(const struct injection_point *point)
{
    return point->segment.phase != TCP_PHASE_NONE;
}

/* The kinds of fault that can be injected at an injection point. */
enum call_fault_kind {
    CALL_FAULT_FAIL,
    CALL_FAULT_HANG,
    CALL_FAULT_CRASH,
    CALL_FAULT_PEER_CRASH,
    CALL_FAULT_FREEZE,
    CALL_FAULT_OTHER, /* A network cut, a competing order, or any row of the catalog. */
    CALL_FAULT_KINDS
};

#define POWER_CUTS_AT_SYNC 3U /* The number of variants of a power cut just before a sync. */

/* The kinds of fault that can be injected at a call inside a guest. */
enum guest_fault_kind {
    GUEST_FAULT_KILL,
    GUEST_FAULT_PAUSE,
    GUEST_FAULT_POWER_CUT,
    GUEST_FAULT_ERROR,
    GUEST_FAULT_KINDS
};

/* The kinds of fault that can be injected at a segment. */
enum segment_fault_kind {
    SEGMENT_FAULT_DROP,
    SEGMENT_FAULT_RESET,
    SEGMENT_FAULT_STALL,
    SEGMENT_FAULT_RECEIVER_POWER_CUT,
    SEGMENT_FAULT_SENDER_POWER_CUT,
    SEGMENT_FAULT_KINDS
};

/* The shapes of the first plans among servers (server_shapes.h). A single server is its own leader. */
enum server_shape {
    SHAPE_LEADER_CUT_OFF,
    SHAPE_ALL_LOSE_POWER,
    SHAPE_LEADER_KILLED,
    SHAPE_STALE_FOLLOWER, /* The leader fails just before a follower returns from a partition. */
    SHAPE_SUCCESSOR_FAILS,
    SHAPE_SLOW_DISK, /* All lose power while the leader's disk is slow. */
    SHAPE_COMMAND,   /* The leader runs an offered command. */
};

/* The TCP connections from one VM to a port of another. */
struct server_connection {
    uint32_t from_vm, to_vm;
    uint16_t port;
};

struct targeted_step {
    struct injection_point point;
    enum call_fault_kind fault_kind;
    enum segment_fault_kind segment_fault_kind; /* Used instead at a segment. */
    enum guest_fault_kind guest_fault_kind;     /* Used instead in a world with servers. */
    uint32_t variant;     /* It grows by one with each try at a kind of point. */
    bool omits_follow_up; /* A follow-up might change the run before the call. */
};

struct shape_step {
    enum server_shape kind;
    uint32_t rival;     /* Which other candidate for the leader is struck, from 1; or 0. */
    uint32_t successor; /* The VM that has taken over in the run of the parent. */
    uint32_t command;   /* The index for servers_command. */
    sim_time outage_ns; /* It outlasts the leader's lease; 0 if that is unknown. */
};

/* A single fault of the walk (server_walk.c). */
struct single_step {
    const struct server_fault_kind *kind; /* NULL for a reset of `connection`. */
    const char *variant;                  /* One of the kind's, or NULL. */
    uint32_t vm, container;
    struct server_connection connection;
    sim_time outage_ns;
    bool needs_settled_start;
};

enum draft_step {
    DRAFT_AS_WRITTEN, /* The first world, with the scenario's own seed. */
    DRAFT_WORLD, /* A drawn world, with the stress settings and shortened timeline of its seed. */
    DRAFT_ADDED_ACTIONS,
    DRAFT_FAULTS,
    DRAFT_TARGETED_FAULT,
};

struct draft {
    const struct draft *parent; /* NULL for DRAFT_AS_WRITTEN and DRAFT_WORLD. */
    uint64_t number;            /* The plan's place in the search. */
    uint64_t key; /* It determines the random draws (server_rounds.h, R3); 0 for `number`. */
    enum draft_step step;
    const struct strategy *strategy; /* Set only by the rounds among servers (strategy.h). */
    sim_time from;                   /* The step changes nothing before this time. */
    /* When the plan's first input item or inherited item starts (inputs.h); 0 for `from`. */
    sim_time inputs_from;
    /* The name under which the results count the plan, or NULL. Named plans share their forks' times. */
    const char *name;
    bool is_always_run; /* It is not left out as a repeat (server_repeats.h). */
    bool is_postponed;  /* It waits until each kind of fault has had a plan (R3). */

    /* What the run observes for later plans: the injection points after the step, the fault window, what
     * the other servers do without the leader, and how long the step takes (server_pairs.h, Q2). */
    bool traces_calls, measures_window, watches_takeover, studies_event;

    /* Only without a parent: the seed, or 0 to draw one, and the start (servers.h, V9). */
    uint32_t seed;
    bool starts_settled;

    /* Either of these replaces the step: a YAML map with `timeline` and `end`, or a child of the archive. */
    const char *text;
    const struct archive_branch *branch;

    /* DRAFT_TARGETED_FAULT has the first member. With DRAFT_FAULTS, the strategy knows which it has set. */
    union {
        struct targeted_step targeted;
        struct shape_step shape;
        struct single_step single;
        const struct pair_plan *pairs;
        sim_time outage_ns; /* That of a partition, as in struct shape_step. */
        bool is_dense; /* Without a strategy: as many random faults as allowed, from two swarms. */
    };
};

static inline uint64_t draft_key(const struct draft *draft)
{
    return draft->key != 0 ? draft->key : draft->number;
}

/* Returns when the plan leaves the run that it forks from. */
static inline sim_time draft_forks_at(const struct draft *draft)
{
    return draft->inputs_from > 0 ? draft->inputs_from : draft->from;
}

static inline bool draft_starts_settled(const struct draft *draft)
{
    while (draft->parent != NULL) {
        draft = draft->parent;
    }
    return draft->starts_settled;
}

/* Returns whether later plans depend on the run of this one, so that every shard needs it. */
static inline bool draft_informs_schedule(const struct draft *draft)
{
    return draft->traces_calls || draft->measures_window || draft->watches_takeover ||
           draft->studies_event;
}

#endif
