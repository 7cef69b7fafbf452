/* search/fuzz/plans/server_pairs.h - chooses plans that cover pairs of an event and a fault.
 *
 * An *event* is a kind of fault (server_fault_kinds.h) or an offered command. A *pair* adds a fault, the
 * members that both strike, and their timing. The loss of the leader stands for a change of the leader,
 * and the time just after a kill or a power cut for a recovery.
 *
 *     ── event ─ fault ─ fault ──── the servers work again ──── event ─ fault ──── ...
 *        └──── an episode ────┘
 *
 *  Q1. Each plan takes the pairs that have been chosen least, and among those the heaviest, with a random
 *      factor. The fault of an episode's first pair may be the event of a second.
 *  Q2. The first plans *study* a kill and each command: they measure how long the event takes, and trace
 *      it. Each kind of call by which it changes or syncs a file gives pairs with a fault at that call.
 *      Such pairs have plans of their own, which take turns with the others.
 *  Q3. A command, or a fault that harms data, appears in a plan only if the plan's first pair has it. A
 *      bug that it shows alone therefore hides few other pairs.
 *  Q4. The choice depends only on the seed, and on runs that every shard repeats.
 *
 * server_pair_faults.c turns pairs into faults. */
#ifndef ORRERY_SEARCH_SERVER_PAIRS_H
#define ORRERY_SEARCH_SERVER_PAIRS_H

#include "search/fuzz/plans/plan.h"
#include "search/fuzz/plans/server_fault_kinds.h"

/* A single server is its own leader. */
enum pair_member { PAIR_LEADER, PAIR_FOLLOWER, PAIR_ALL, PAIR_MEMBERS };

enum pair_timing {
    PAIR_AFTER,  /* The fault begins just after the event. */
    PAIR_ACROSS, /* It begins during the event, and ends after it. */
    PAIR_WITHIN, /* It also ends during the event, so the members return in the other order. */
    PAIR_AT_CALL,
};

/* What a run shows of its first injected item, counted from the item's start for a command, and from
 * its end for a fault. The struct has no pointers, so it can be sent through a pipe. */
struct event_study {
    uint32_t vm, details; /* Those of its injection. */
    sim_time counted_from;
    sim_time over_ns;    /* The command has ended, or a service is ready again. */
    sim_time working_ns; /* A change has succeeded since then, if one ever did. */
};

struct server_pair {
    struct server_pair *next;
    const char *name;
    const struct server_fault_kind *event; /* NULL for a command. */
    uint32_t command;                      /* Its number for servers_command. */
    const struct server_fault_kind *fault; /* NULL at a call. */
    enum pair_member event_member, fault_member;
    enum pair_timing timing;
    /* Only with PAIR_AT_CALL. The point's time is counted as in struct event_study. */
    const struct injection_point *point;
    enum guest_fault_kind call_fault;
    uint32_t weight, times_chosen;
};

/* The pairs of one plan, and the times that it needs. */
struct pair_plan {
    uint32_t count;
    struct pair_step {
        const struct server_pair *pair;
        bool is_chained; /* Its event is the fault of the previous step. */
    } steps[PLAN_PAIRS_MAX];
    sim_time outage_ns; /* So long a fault outlasts the lease. */
    uint32_t successor; /* The VM that was seen to replace the leader, or SIM_NONE. */
    struct event_study recovery, commands[SERVERS_COMMANDS_MAX];
};

struct server_pairs;

/* Lists the pairs that the world and the rules allow, in `arena`. `rules` is borrowed. */
struct server_pairs *server_pairs_new(struct arena *arena, const struct plan_rules *rules);
/* Notes the result of a draft with `studies_event`. Call it before adding the points of that run. */
void server_pairs_add_study(struct server_pairs *pairs, const struct draft *draft,
                            struct event_study study);
/* Adds the pair of that draft's event and a fault at one of its points. A lower `priority` is tried
 * sooner, and 0 never. */
void server_pairs_add_call(struct server_pairs *pairs, const struct draft *draft,
                           const struct injection_point *point, enum guest_fault_kind fault,
                           uint32_t priority);
/* Notes a point of a run without faults. Pairs at its kind of call then come last. */
void server_pairs_add_routine(struct server_pairs *pairs, const struct injection_point *point);
/* Returns the first of all pairs, or NULL. */
const struct server_pair *server_pairs_first(const struct server_pairs *pairs);
/* Returns whether some pair has not been chosen yet. */
bool server_pairs_has_untried(const struct server_pairs *pairs);
/* Chooses the pairs of the next plan, in the arena. Returns NULL if the world has none. */
const struct pair_plan *server_pairs_choose(struct server_pairs *pairs, sim_time outage_ns,
                                            uint32_t successor);

#endif
