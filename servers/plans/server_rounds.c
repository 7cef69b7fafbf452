#include "servers/plans/server_rounds.h"

#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/chance.h"

#include <string.h>
#include <sys/param.h>

/* The rounds with tracing runs, which every shard and resumed campaign repeats. */
#define TRACING_ROUNDS 8U
/* A round's *size* is ROUND_SIZE_MIN, and one more for every GROWS_EVERY earlier plans that were not systematic.
 * The table has the shares for the size SHARES_SIZE. */
#define ROUND_SIZE_MIN 4U
#define ROUND_SIZE_MAX 64U
#define GROWS_EVERY    3U
#define SHARES_SIZE    8U
#define ROUND_MAX      1024U

static const struct strategy faultless_strategy;

/* A strategy without a share has a few plans in each round, however large that is. */
static const struct {
    const struct strategy *strategy;
    uint32_t share;
} table[] = {
    {&walk_strategy, 24},         /* One fault alone. */
    {&shapes_strategy, 0},        /* Sequences of faults that many bugs need. */
    {&early_cut_strategy, 0},     /* A power cut before the window. */
    {&targets_strategy, 8},       /* A fault at a call or a segment. */
    {&storage_strategy, 8},       /* An outage between a guest and its LUN. */
    {&partition_strategy, 4},     /* A partition, and what follows it. */
    {&preemption_strategy, 3},    /* Threads that pause. */
    {&random_strategy, 3},        /* Any faults. */
    {&pairs_strategy, 6},         /* A fault during another event. */
    {&suite_strategy, 16},        /* Threads that pause during a judged command. */
    {&circumstances_strategy, 4}, /* Another date, or other addresses, for that command. */
    {&faultless_strategy, 0},     /* Runs that only observe. */
};
#define STRATEGIES ARRAY_LENGTH(table)

struct server_rounds {
    struct server_round round; /* It comes first, so that rounds_of finds the rest. */
    struct chance chance;
    uint64_t draws;
    bool has_plans;
    uint32_t number; /* The rounds since the opening. */
    uint64_t plans;  /* The plans that let rounds grow. */
    struct {
        void *state;
        uint64_t forks;  /* Its calls of round_add_in_part after the opening. */
        uint32_t credit; /* What was left of its shares, in parts of SHARES_SIZE. */
    } rows[STRATEGIES];
    size_t current; /* The row whose turn it is. */
    uint32_t count, postponed_count;
    struct draft drafts[ROUND_MAX], postponed[ROUND_MAX];
};

/* ---- for the strategies ---- */

static struct server_rounds *rounds_of(struct server_round *round)
{
    return (struct server_rounds *)round;
}

uint64_t round_draw(struct server_round *round, uint64_t bound)
{
    struct server_rounds *r = rounds_of(round);
    return chance_below(r->chance, r->draws++, MAX(bound, 1));
}

/* Returns whether `a` comes before `b` in a round (R2). With ranges, each parent draft boots separately, so
 * the plans of one parent stay together. */
static bool runs_before(const struct server_round *round, const struct draft *a,
                        const struct draft *b)
{
    const bool is_in_block =
        draft_has(a, STRATEGY_IS_SYSTEMATIC) || draft_has(b, STRATEGY_IS_SYSTEMATIC);
    if (round->is_opening || (is_in_block && a->strategy != b->strategy) || a->parent == NULL) {
        return false;
    }
    if (draft_starts_settled(a) != draft_starts_settled(b)) {
        return draft_starts_settled(b);
    }
    if (round->has_ranges && a->parent != b->parent) {
        return a->parent->number > b->parent->number;
    }
    return a->from < b->from;
}

void round_add(struct server_round *round, struct draft draft)
{
    struct server_rounds *r = rounds_of(round);
    SIM_ASSERT(r->count < ROUND_MAX);
    draft.strategy = table[r->current].strategy;
    r->plans += !draft_has(&draft, STRATEGY_IS_SYSTEMATIC);

    uint32_t slot = r->count++;
    for (; slot > 0 && runs_before(round, &draft, &r->drafts[slot - 1]); slot--) {
        r->drafts[slot] = r->drafts[slot - 1];
    }
    r->drafts[slot] = draft;
}

void round_add_in_part(struct server_round *round, struct draft draft, uint64_t index,
                       uint64_t parts)
{
    struct server_rounds *r = rounds_of(round);
    const bool is_settled =
        round->windows[true] != NULL && (round->is_opening || r->rows[r->current].forks++ % 2 == 0);
    const struct servers_window *window = round->windows[is_settled];
    const uint64_t span = servers_fork_slots(window);
    draft.parent = round->worlds[is_settled];
    draft.step = DRAFT_FAULTS;
    draft.from = servers_fork_time(window, ((index * span) + round_draw(round, span)) / parts);
    round_add(round, draft);
}

/* ---- runs without faults (R1) ---- */

/* Returns whether the rules allow a fault that discards what a server has not synced. */
static bool may_lose_unsynced_data(const struct plan_rules *rules)
{
    return plan_rules_allow(rules, FAMILY_MACHINE) || plan_rules_allow(rules, FAMILY_CALLS) ||
           plan_rules_allow(rules, FAMILY_DISK);
}

/* Adds the first runs, but not before a plan with a fault. With ranges, later rounds trace further worlds. */
static void add_faultless_runs(void *state, struct server_round *round, uint32_t share)
{
    (void)state, (void)share;
    if (round->is_opening && !rounds_of(round)->has_plans) {
        return;
    }

    struct draft run = {.step = DRAFT_WORLD,
                        .from = round->rules->servers.begin,
                        .traces_calls = round->may_trace,
                        .starts_settled =
                            round->windows[true] != NULL && rounds_of(round)->number % 2 == 0};
    if (round->may_trace && (!round->has_measured || (round->has_ranges && !round->is_opening))) {
        round_add(round, run);
    }
    if (!round->has_measured && round->rules->servers.may_settle &&
        !round->rules->servers.is_prepared && may_lose_unsynced_data(round->rules)) {
        run.step = DRAFT_AS_WRITTEN;
        run.starts_settled = run.measures_window = true;
        run.watches_takeover = true; /* The walk's map of this start needs the leaders. */
        round_add(round, run);
    }
    round->has_measured = true;
}

static void learn_settled_window(void *state, struct server_round *round, const struct draft *run,
                                 const struct lesson *lesson)
{
    (void)state;
    if (run->measures_window && lesson->has_passed && lesson->window->begin < lesson->window->end) {
        struct servers_window *copy = arena_alloc(round->arena, sizeof *copy);
        *copy = *lesson->window;
        round->windows[true] = copy;
    }
}

static const struct strategy faultless_strategy = {
    .traits = STRATEGY_OPENS, .next = add_faultless_runs, .learn = learn_settled_window};

/* ---- rounds ---- */

static bool takes_part(const struct server_rounds *r, size_t row)
{
    return !r->round.rules->only_pauses ||
           (table[row].strategy->traits & STRATEGY_FINDS_FLAKES) != 0;
}

static void give_turn(struct server_rounds *r, size_t row, uint32_t share)
{
    r->current = row;
    if (takes_part(r, row)) {
        table[row].strategy->next(r->rows[row].state, &r->round, share);
    }
}

static void begin_round(struct server_rounds *r, uint64_t first)
{
    const struct plan_rules *rules = r->round.rules;
    r->chance = (struct chance){chance_at(chance_key(rules->seed, "fuzz.fork", ""), first)};
    r->draws = r->count = 0;
    r->round.may_trace = plan_rules_allow(rules, FAMILY_CALLS) && r->number < TRACING_ROUNDS;
    for (uint32_t i = 0; i < 2; i++) {
        struct draft *world = arena_alloc(r->round.arena, sizeof *world);
        *world = (struct draft){.step = DRAFT_WORLD, .number = first, .starts_settled = i == 1};
        r->round.worlds[i] = world;
    }
}

const struct draft *server_rounds_next(struct server_rounds *rounds, uint64_t first,
                                       uint32_t *count)
{
    struct server_rounds *r = rounds;
    if (r->postponed_count > 0 && r->round.has_walked_all_kinds) {
        *count = r->postponed_count;
        r->postponed_count = 0;
        return r->postponed;
    }

    const uint64_t first_key = first + r->postponed_count;
    begin_round(r, first_key);
    for (size_t i = 0; i < STRATEGIES && r->round.is_opening && r->count == 0; i++) {
        if ((table[i].strategy->traits & STRATEGY_OPENS) != 0) {
            give_turn(r, i, 0);
        }
    }

    r->round.is_opening = r->count > 0;
    if (!r->round.is_opening) {
        const uint32_t size =
            (uint32_t)MIN(ROUND_SIZE_MIN + (r->plans / GROWS_EVERY), ROUND_SIZE_MAX);
        for (size_t i = 0; i < STRATEGIES; i++) {
            const uint32_t credit = r->rows[i].credit + (table[i].share * size);
            r->rows[i].credit = credit % SHARES_SIZE;
            give_turn(r, i, credit / SHARES_SIZE);
        }
        r->number++;
    }
    r->has_plans = true;

    *count = 0;
    for (uint32_t i = 0; i < r->count; i++) {
        SIM_ASSERT(r->postponed_count < ROUND_MAX);
        r->drafts[i].key = first_key + i;
        if (r->drafts[i].is_postponed) {
            r->postponed[r->postponed_count++] = r->drafts[i];
        } else {
            r->drafts[(*count)++] = r->drafts[i];
        }
    }
    return r->drafts;
}

void server_rounds_learn(struct server_rounds *rounds, const struct draft *run,
                         const struct lesson *lesson)
{
    for (size_t i = 0; i < STRATEGIES; i++) {
        if (table[i].strategy->learn != NULL) {
            table[i].strategy->learn(rounds->rows[i].state, &rounds->round, run, lesson);
        }
    }

    const struct servers_window *window = rounds->round.windows[draft_starts_settled(run)];
    if (window == NULL || !(lesson->has_passed || run->studies_event)) {
        return;
    }
    for (size_t k = 0; k < lesson->point_count; k++) {
        struct injection_point point;
        memcpy(&point, lesson->points + (k * sizeof point), sizeof point);
        for (size_t i = 0; i < STRATEGIES && point.at >= window->begin; i++) {
            if (table[i].strategy->learn_point != NULL) {
                table[i].strategy->learn_point(rounds->rows[i].state, &rounds->round, run, &point);
            }
        }
    }
}

void server_rounds_count(const struct server_rounds *rounds, const struct draft *draft,
                         const struct lesson *lesson, struct coverage *coverage)
{
    for (size_t i = 0; i < STRATEGIES; i++) {
        if (table[i].strategy->count != NULL && takes_part(rounds, i)) {
            table[i].strategy->count(rounds->rows[i].state, draft, lesson, coverage);
        }
    }
}

struct server_rounds *server_rounds_new(struct arena *arena, const struct plan_rules *rules,
                                        const struct worlds *worlds)
{
    struct server_rounds *rounds = arena_alloc(arena, sizeof *rounds);
    rounds->round = (struct server_round){.arena = arena,
                                          .rules = rules,
                                          .has_ranges = worlds->range_count > 0,
                                          .is_opening = true,
                                          .windows = {&rules->servers},
                                          .succession.successor = SIM_NONE};
    for (size_t i = 0; i < STRATEGIES; i++) {
        if (table[i].strategy->open != NULL) {
            rounds->rows[i].state = table[i].strategy->open(&rounds->round);
        }
    }
    return rounds;
}
