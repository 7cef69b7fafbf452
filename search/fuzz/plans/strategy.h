/* search/fuzz/plans/strategy.h - a strategy: one way to choose the plans among servers.
 *
 * The strategies take turns in each round (server_rounds.h). To add one, define a struct strategy, and give
 * it a row in the table of server_rounds.c. drawn_strategies.c has short examples.
 *
 * A strategy may depend only on the seed, and on what it has learnt from drafts that observe something
 * (draft_informs_schedule). Every shard runs those, so all shards know the same plans (schedule.h, S1). */
#ifndef ORRERY_SEARCH_STRATEGY_H
#define ORRERY_SEARCH_STRATEGY_H

#include "search/fuzz/plans/coverage.h"

/* What a study has measured (server_pairs.h, Q2). The struct has no pointers, so it can be sent through a pipe. */
struct event_study {
    uint32_t vm, seed; /* The target and the seed of the event's injection. */
    /* The start of the command, or the end of the kill. The next two times count from here. */
    sim_time counted_from;
    sim_time over_ns;    /* Until the command had ended, or a service was ready again. */
    sim_time working_ns; /* Until the next change succeeded; `over_ns` if none did. */
};

/* What the run of a plan has shown. The pointers are borrowed. */
struct lesson {
    const struct plan *plan;
    bool has_passed;        /* It has no failure that the run without faults lacks. */
    bool has_missed;        /* Its first fault is known to have affected nothing. */
    uint64_t started_items; /* A bit for each of the first injected items that has started. */
    const struct servers_window *window;
    struct server_takeover takeover;
    struct event_study study;
    const char *points; /* Injection points, which need not be aligned. */
    size_t point_count;
};

/* What all strategies know. */
struct server_round {
    struct arena *arena;
    const struct plan_rules *rules;
    bool has_ranges;
    bool is_opening;            /* The strategies do not take turns yet (server_rounds.h, R1). */
    bool has_measured;          /* The run that may show the settled start is over. */
    bool may_trace;             /* This round may have tracing runs. */
    bool has_walked_all_tracks; /* Each role has had each kind of fault alone. */
    bool has_walked_all_kinds;  /* Some role has had each kind. */
    /* The windows and this round's worlds, by `starts_settled`. A window is NULL until it is known. */
    const struct servers_window *windows[2];
    const struct draft *worlds[2];
    struct server_succession succession; /* The shapes learn it (server_shapes.h). */
};

enum strategy_trait {
    STRATEGY_OPENS = 1 << 0,         /* It is asked for plans in the opening too. */
    STRATEGY_IS_SYSTEMATIC = 1 << 1, /* `--breed` replaces none of its plans. */
    STRATEGY_STARTS_EARLY = 1 << 2,  /* Its plans run from time 0, to strike before the window. */
    STRATEGY_FINDS_FLAKES = 1 << 3,  /* It takes part in `orrery flaky`. */
};

/* Each function but `next` may be NULL. */
struct strategy {
    uint32_t traits;
    /* Returns the strategy's own state, in the round's arena. */
    void *(*open)(const struct server_round *round);
    /* Adds its plans of the round. `share` is the number that it is due, and 0 if the table gives it none. */
    void (*next)(void *state, struct server_round *round, uint32_t share);
    /* These receive the runs that observe something, whichever strategy has added them. */
    void (*learn)(void *state, struct server_round *round, const struct draft *run,
                  const struct lesson *lesson);
    void (*learn_point)(void *state, struct server_round *round, const struct draft *run,
                        const struct injection_point *point);
    /* Counts what a plan of any strategy has tried, and enters what is left to try with no plans. */
    void (*count)(const void *state, const struct draft *draft, const struct lesson *lesson,
                  struct coverage *coverage);
    /* Performs its DRAFT_FAULTS. After false, the plan gets random faults instead. */
    bool (*add_faults)(struct planner *p, const struct draft *draft);
};

extern const struct strategy walk_strategy, shapes_strategy, targets_strategy, pairs_strategy,
    random_strategy, preemption_strategy, partition_strategy, storage_strategy, early_cut_strategy,
    suite_strategy, circumstances_strategy;

static inline bool draft_has(const struct draft *draft, uint32_t traits)
{
    return draft->strategy != NULL && (draft->strategy->traits & traits) != 0;
}

/* Returns the round's next random number below `bound`, or 0 if `bound` is 0. */
uint64_t round_draw(struct server_round *round, uint64_t bound);
/* Adds a draft of the strategy whose turn it is. */
void round_add(struct server_round *round, struct draft draft);
/* Adds the draft as DRAFT_FAULTS. It forks at a random time in part `index` of `parts` equal parts of the
 * window, if possible just after an acknowledged change. Every second such plan has a settled start. */
void round_add_in_part(struct server_round *round, struct draft draft, uint64_t index,
                       uint64_t parts);

#endif
