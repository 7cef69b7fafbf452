#include "search/fuzz/plans/schedule.h"

#include "search/fuzz/plans/inputs.h"
#include "search/fuzz/plans/settings.h"
#include "search/fuzz/plans/shortened_timeline.h"
#include "servers/plans/server_rounds.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/recording/recorder.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define BUCKETS          1024U
#define INITIAL_CAPACITY 256U

/* A lane is one set of random plans and tracing runs. Rounds start with one small lane for early
 * feedback, and then grow to keep many processors busy. */
#define LANES_MAX           4U
#define ROUNDS_PER_NEW_LANE 3U
#define RANDOM_PLANS        48U /* The number of random plans in one lane. */
#define EARLY_RANDOM_PLANS  24U /* The same in the first EARLY_ROUNDS of an epoch. */
#define EARLY_ROUNDS        2U
#define FAULTLESS_PLANS     24U /* The number of plans of S6 in one lane. */

/* The size of a group of random plans. Large groups share more of their common prefix, and small
 * groups see more worlds. */
#define RANDOM_GROUP_MIN         4U
#define RANDOM_GROUP_MIN_RANGES  2U /* The minimum if the scenario has ranges. */
#define RANDOM_GROUP_MAX         12U
#define RANDOM_GROUP_GROWS_FROM  64U /* Before this plan, groups have the minimum size. */
#define RANDOM_GROUP_GROWS_EVERY 12U /* Later, their size is the plan number divided by this. */
#define OPENING_PLANS_PER_RANDOM 2U  /* See S4. */

/* The number of targeted faults in the group of one tracing run. */
#define TARGETED_GROUP_MIN 4U
#define TARGETED_GROUP_MAX 32U
/* A group gets one more tracing run for this many places that no untried candidate can fill. */
#define REPEATS_PER_TRACING_RUN 8U
#define TARGETED_DEPTH_MAX      3U    /* The most targeted faults in one plan. */
#define TARGET_UNTRIED_AFTER    2048U /* S5 applies after this many plans of an epoch. */
#define CLOSING_PLANS           192U  /* The last plans of an epoch, without tracing runs (S5). */

/* The tuning of fault_rank(). Each count of tries gives a factor of its base plus the count, so a
 * small base spreads the faults widely, and a large base follows the priorities for longer. */
#define RANK_TRIES_BASE         6U  /* For tries of this fault kind at this kind of point. */
#define RANK_TRIES_WEIGHT       18U /* Each of those counts this many times. */
#define RANK_TOTAL_BASE         2U  /* For tries of all fault kinds at this kind of point. */
#define RANK_FAMILY_BASE        8U  /* For tries of this fault kind in the point's family. */
#define RANK_STEPS_MAX          3U  /* The most calls of an order that count as separate steps. */
#define RANK_ROUTINE_FACTOR     2U  /* Defers calls that a machine makes often. */
#define RANK_NO_RECOVERY_FACTOR 4U  /* After a fault, defers calls that fault-free runs make. */
/* The range of a rank's random factor, which lets candidates of similar rank change places. */
#define JITTER_MIN  16U
#define JITTER_SPAN 24U

/* A seed is a number below this times SETTINGS_SEED_CYCLE, which leaves room for consecutive
 * seeds below PLAN_SEED_MAX. */
#define SEED_CYCLES (PLAN_SEED_MAX / 4)

/* In the keys of the two aggregates, these values stand in for the kind of order. */
#define KEY_ANY_ORDER (UINT32_MAX - 1)
#define KEY_FAMILY    UINT32_MAX

/* The statistics of one kind of injection point during one kind of order. The struct also serves
 * for two aggregates: the same kind during any order (`any_order`), and all kinds with the same
 * call and function (`family`). */
struct point_kind {
    struct point_kind *next;
    const struct injection_point *example;
    struct point_kind *any_order, *family;
    /* Only in an `any_order` aggregate: the tracing run that first saw the kind, and the number
     * of the first plan that targets it, or 0. */
    const struct draft *found_by;
    uint64_t first_plan;
    struct point_kind *next_found;
    uint32_t tries[CALL_FAULT_KINDS], times_traced[CALL_FAULT_KINDS], total_tries;
    bool is_seen_without_fault;
    /* Scratch data for the tracing run being processed: its plan number, how many of its points
     * are of this kind, and a randomly chosen point for each fault kind. */
    uint64_t last_seen_in;
    uint32_t point_count, points[CALL_FAULT_KINDS];
};

/* A targeted fault that the group of a tracing run may get. */
struct candidate {
    struct point_kind *kind;
    enum call_fault_kind fault_kind;
    uint64_t rank;   /* Candidates with a lower rank are chosen first. */
    uint32_t jitter; /* A random factor of the rank. */
    uint32_t index;  /* The position in the original list, which breaks ties. */
    sim_time at;
};

struct drafts {
    const struct draft **items;
    uint32_t count, capacity;
};

struct schedule {
    const struct plan_rules *rules;
    const struct worlds *worlds;
    struct arena arena; /* Holds the drafts and kinds of the current epoch. */
    uint64_t next;      /* The first plan number that no round has used. */
    uint32_t rounds;    /* The number of rounds so far in this epoch. */
    /* The worlds used in this epoch by tracing runs, by random plans and by those of S6. */
    uint32_t traced_worlds, random_worlds, faultless_worlds;
    struct drafts round, pending; /* The drafts of the current round and of the next. */
    struct point_kind *kinds[BUCKETS];
    /* The `any_order` aggregates, ordered by `found_by` and then by time. */
    struct point_kind *found, **found_tail;
    struct server_rounds *servers; /* Replaces `kinds` in a world with servers; otherwise NULL. */
};

/* Returns random number `ordinal` of the sequence that belongs to `site` and `number`. */
static uint64_t draw_for(const struct schedule *s, const char *site, uint64_t number,
                         uint64_t ordinal)
{
    return chance_at((struct chance){chance_at(chance_key(s->rules->seed, site, ""), number)},
                     ordinal);
}

/* Returns the number that the next added draft will get. */
static uint64_t next_plan_number(const struct schedule *s)
{
    return s->next + s->pending.count;
}

/* Returns a copy of the draft that lives until the end of the epoch. */
static struct draft *new_draft(struct schedule *s, struct draft draft)
{
    struct draft *copy = arena_alloc(&s->arena, sizeof *copy);
    *copy = draft;
    return copy;
}

/* Appends a copy of the draft to the next round, with the next plan number, and returns the
 * copy. */
static struct draft *add_draft(struct schedule *s, struct draft draft)
{
    struct drafts *pending = &s->pending;
    if (pending->count == pending->capacity) {
        pending->capacity = 2 * pending->capacity + INITIAL_CAPACITY;
        const struct draft **items = (const struct draft **)checked_realloc(
            (void *)pending->items, pending->capacity * sizeof(const struct draft *));
        pending->items = items;
    }
    draft.number = next_plan_number(s);
    struct draft *copy = new_draft(s, draft);
    pending->items[pending->count++] = copy;
    return copy;
}

/* ---- targeted faults ---- */

static bool is_same_kind(const struct injection_point *a, const struct injection_point *b)
{
    return a->name == b->name && a->context == b->context && strcmp(a->kind, b->kind) == 0;
}

/* Returns the hash table's entry for the point's kind, and adds it if it is new. */
static struct point_kind *find_or_add_kind(struct schedule *s, const struct injection_point *point)
{
    struct point_kind **link =
        &s->kinds[(recorder_name_hash(point->kind) + point->context) % BUCKETS];
    while (*link != NULL && !is_same_kind((*link)->example, point)) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = arena_alloc(&s->arena, sizeof **link);
        (*link)->example = memcpy(arena_alloc(&s->arena, sizeof *point), point, sizeof *point);
    }
    return *link;
}

/* Returns the point's kind, linked to its aggregates. If no tracing run has seen the kind
 * before, records that `tracing_run` has found it. */
static struct point_kind *register_kind(struct schedule *s, const struct draft *tracing_run,
                                        const struct injection_point *point)
{
    struct point_kind *kind = find_or_add_kind(s, point);
    if (kind->family == NULL) {
        struct injection_point example = *point;
        example.context = KEY_ANY_ORDER;
        kind->any_order = find_or_add_kind(s, &example);
        example.kind[example.function_bytes] = '\0';
        example.context = KEY_FAMILY;
        kind->family = find_or_add_kind(s, &example);
    }
    if (kind->any_order->found_by == NULL) {
        kind->any_order->found_by = tracing_run;
        *s->found_tail = kind->any_order;
        s->found_tail = &kind->any_order->next_found;
    }
    return kind;
}

/* Returns whether the draft's last step injects no fault. */
static bool has_no_fault(const struct draft *draft)
{
    return draft->step != DRAFT_FAULTS && draft->step != DRAFT_TARGETED_FAULT;
}

/* Returns whether a call of this name can suffer this kind of fault. */
static bool is_possible(enum call_name name, enum call_fault_kind fault_kind)
{
    if (fault_kind == CALL_FAULT_FAIL) {
        return call_table[name].error != RT_OK || name == CALL_WAIT;
    }
    return fault_kind != CALL_FAULT_HANG || call_table[name].hangs;
}

/* Returns the priority of a fault kind at this call (lower is sooner), or 0 if the fault is
 * impossible there. Durable writes and sends come first, because they divide a protocol into its
 * steps. A task's requests to an array appear as waits. */
static uint32_t fault_priority(enum call_name name, enum call_fault_kind fault_kind)
{
    enum { WRITES, SENDS, RECEIVES, WAITS, HYPERVISOR, OTHERS };
    static const uint32_t table[][CALL_FAULT_KINDS] = {
        /*             fails, hangs, crash, peer, freeze, other */
        [WRITES] = {2, 2, 1, 6, 8, 5},      [SENDS] = {3, 6, 4, 4, 8, 5},
        [RECEIVES] = {5, 6, 12, 8, 12, 10}, [WAITS] = {4, 0, 4, 6, 8, 6},
        [HYPERVISOR] = {3, 6, 4, 6, 6, 6},  [OTHERS] = {5, 0, 24, 32, 32, 32},
    };

    if (!is_possible(name, fault_kind)) {
        return 0;
    }
    switch (name) {
    case CALL_STORE_PUT:
    case CALL_STORE_REMOVE:
    case CALL_DISK_SUBMIT:
        return table[WRITES][fault_kind];
    case CALL_CONNECT:
    case CALL_WRITE:
    case CALL_SEND:
        return table[SENDS][fault_kind];
    case CALL_ACCEPT:
    case CALL_READ_EXACT:
    case CALL_READ_SOME:
    case CALL_READ_BYTES:
    case CALL_RECEIVE:
        return table[RECEIVES][fault_kind];
    case CALL_WAIT:
        return table[WAITS][fault_kind];
    default:
        return table[call_table[name].hangs ? HYPERVISOR : OTHERS][fault_kind];
    }
}

/* Returns the rank of a fault kind at a point; a lower rank is tried sooner (S2). The rank prefers
 * rare calls and faults that were seldom tried. After a fault, it also prefers kinds of point that
 * no fault-free run reaches. */
static uint64_t fault_rank(const struct point_kind *kind, enum call_fault_kind fault_kind,
                           const struct injection_point *point, bool after_fault)
{
    bool is_routine = point->calls >= POINT_ROUTINE_CALLS;
    /* Each call of this kind within an order is a separate step of the order, and deserves its
     * own attempts. */
    uint64_t steps = 1;
    if (point->context != 0 && !is_routine && point->calls > 1) {
        steps = MIN(point->calls, RANK_STEPS_MAX);
    }
    uint64_t rank = fault_priority(point->name, fault_kind);
    rank *= RANK_TRIES_BASE + (RANK_TRIES_WEIGHT * (uint64_t)kind->tries[fault_kind] / steps);
    rank *= RANK_TOTAL_BASE + (kind->total_tries / steps);
    rank *= RANK_FAMILY_BASE + (uint64_t)kind->family->tries[fault_kind];
    if (is_routine) {
        rank *= RANK_ROUTINE_FACTOR;
    }
    if (after_fault && kind->is_seen_without_fault) {
        rank *= RANK_NO_RECOVERY_FACTOR;
    }
    return rank;
}

static int compare_ranks(const void *left, const void *right)
{
    const struct candidate *a = left;
    const struct candidate *b = right;
    if (a->rank != b->rank) {
        return a->rank < b->rank ? -1 : 1;
    }
    return (a->index > b->index) - (a->index < b->index);
}

static int compare_times(const void *left, const void *right)
{
    const struct candidate *a = left;
    const struct candidate *b = right;
    if (a->at != b->at) {
        return a->at < b->at ? -1 : 1;
    }
    return compare_ranks(left, right);
}

/* Lists one candidate for each possible pair of point kind and fault kind, at a random point of
 * that kind. Returns the number of candidates. */
static uint32_t list_candidates(struct schedule *s, const struct draft *tracing_run,
                                const struct injection_point *points, uint32_t count,
                                struct candidate *out)
{
    uint32_t listed = 0;
    uint64_t draws = 0;

    for (uint32_t i = 0; i < count; i++) {
        struct point_kind *kind = register_kind(s, tracing_run, &points[i]);
        kind->is_seen_without_fault |= has_no_fault(tracing_run);
        if (kind->last_seen_in != tracing_run->number) {
            kind->last_seen_in = tracing_run->number;
            kind->point_count = 0;
        }

        kind->point_count++;
        for (enum call_fault_kind fault_kind = 0; fault_kind < CALL_FAULT_KINDS; fault_kind++) {
            if (draw_for(s, "fuzz.point", tracing_run->number, draws++) % kind->point_count == 0) {
                kind->points[fault_kind] = i;
            }
            if (kind->point_count == 1 && fault_priority(points[i].name, fault_kind) > 0) {
                out[listed] =
                    (struct candidate){.kind = kind, .fault_kind = fault_kind, .index = listed};
                listed++;
            }
        }
    }

    for (struct candidate *each = out; each < out + listed; each++) {
        const struct injection_point *point = &points[each->kind->points[each->fault_kind]];
        each->at = point->at;
        each->jitter =
            JITTER_MIN +
            (uint32_t)(draw_for(s, "fuzz.point", tracing_run->number, draws++) % JITTER_SPAN);
    }
    return listed;
}

/* Returns the number of targeted faults in the draft and its ancestors. */
static uint32_t count_targeted_faults(const struct draft *draft)
{
    uint32_t count = 0;
    for (; draft != NULL; draft = draft->parent) {
        count += draft->step == DRAFT_TARGETED_FAULT;
    }
    return count;
}

/* Returns whether `a` is a better choice for a tracing run than `b`: it has been traced less
 * often, or equally often and has a lower rank. */
static bool is_better_to_trace(const struct candidate *a, const struct candidate *b)
{
    uint32_t traced_a = a->kind->times_traced[a->fault_kind];
    uint32_t traced_b = b->kind->times_traced[b->fault_kind];
    return traced_a != traced_b ? traced_a < traced_b : a->rank < b->rank;
}

/* Makes `wanted` plans of the group tracing runs, choosing the faults whose recovery has been
 * traced least. */
static void choose_tracing_runs(struct draft **group, const struct candidate *candidates,
                                uint32_t count, uint32_t wanted)
{
    for (wanted = MIN(wanted, count); wanted > 0; wanted--) {
        uint32_t best = count;
        for (uint32_t i = 0; i < count; i++) {
            if (!group[i]->traces_calls &&
                (best == count || is_better_to_trace(&candidates[i], &candidates[best]))) {
                best = i;
            }
        }
        SIM_ASSERT(best < count);
        group[best]->traces_calls = true;
        candidates[best].kind->times_traced[candidates[best].fault_kind]++;
    }
}

/* Returns how many targeted faults in the group of `tracing_run` should be traced in turn. The
 * fewer untried candidates a fault-free run has left, the more the search turns to recoveries. */
static uint32_t tracing_runs_wanted(const struct schedule *s, const struct draft *tracing_run,
                                    uint32_t untried)
{
    uint32_t group_depth = count_targeted_faults(tracing_run) + 1;
    if (group_depth >= s->rules->faults_max) {
        return 0; /* No further fault could use the trace. */
    }
    if (has_no_fault(tracing_run)) {
        uint32_t repeats = TARGETED_GROUP_MAX - MIN(untried, TARGETED_GROUP_MAX);
        return 1 + (repeats / REPEATS_PER_TRACING_RUN);
    }
    if (group_depth >= TARGETED_DEPTH_MAX || untried == 0) {
        return 0;
    }
    return draw_for(s, "fuzz.deeper", tracing_run->number, 0) % 2 == 0 ? 1 : 0;
}

/* Moves the `wanted` best candidates to the front. Each chosen candidate counts as tried before
 * the next is ranked. */
static void choose_candidates(struct candidate *candidates, uint32_t count, uint32_t wanted,
                              const struct injection_point *points, bool after_fault)
{
    for (struct candidate *slot = candidates; slot < candidates + wanted; slot++) {
        struct candidate *best = slot;
        for (struct candidate *each = slot; each < candidates + count; each++) {
            const struct injection_point *point = &points[each->kind->points[each->fault_kind]];
            each->rank =
                fault_rank(each->kind, each->fault_kind, point, after_fault) * each->jitter;
            if (compare_ranks(each, best) < 0) {
                best = each;
            }
        }
        const struct candidate chosen = *best;
        *best = *slot;
        *slot = chosen;
        chosen.kind->tries[chosen.fault_kind]++;
        chosen.kind->total_tries++;
        chosen.kind->family->tries[chosen.fault_kind]++;
    }
}

/* Adds and returns a draft that extends the tracing run by a fault at one of its injection
 * points. */
static struct draft *add_targeted_fault(struct schedule *s, const struct draft *tracing_run,
                                        struct point_kind *any_order,
                                        const struct injection_point *point,
                                        enum call_fault_kind fault_kind)
{
    struct draft *draft =
        add_draft(s, (struct draft){.parent = tracing_run,
                                    .step = DRAFT_TARGETED_FAULT,
                                    .from = point->at,
                                    .targeted = {.point = *point, .fault_kind = fault_kind}});
    if (any_order->first_plan == 0) {
        any_order->first_plan = draft->number;
    }
    return draft;
}

/* Adds a targeted fault for every kind of point that is still untried (S5). A kind also counts
 * as untried if its plan's number is free again, because that plan was dropped from its round. */
static void target_untried_kinds(struct schedule *s)
{
    const uint64_t first_free = next_plan_number(s);
    for (struct point_kind *any_order = s->found; any_order != NULL;
         any_order = any_order->next_found) {
        if (any_order->first_plan == 0 || any_order->first_plan >= first_free) {
            bool can_fail = call_table[any_order->example->name].error != RT_OK;
            struct draft *draft =
                add_targeted_fault(s, any_order->found_by, any_order, any_order->example,
                                   can_fail ? CALL_FAULT_FAIL : CALL_FAULT_CRASH);
            draft->targeted.omits_follow_up = true;
        }
    }
}

/* Returns the number of candidates that were never tried. After a fault, only kinds of point
 * that no fault-free run reaches are counted. */
static uint32_t count_untried(const struct candidate *candidates, uint32_t count, bool after_fault)
{
    uint32_t untried = 0;
    for (const struct candidate *each = candidates; each < candidates + count; each++) {
        bool is_relevant = !after_fault || !each->kind->is_seen_without_fault;
        untried += is_relevant && each->kind->tries[each->fault_kind] == 0;
    }
    return untried;
}

/* Adds the group of targeted faults for one tracing run to the next round, in order of time. */
static void add_targeted_group(struct schedule *s, const struct draft *tracing_run,
                               const struct injection_point *points, struct candidate *candidates,
                               uint32_t count)
{
    struct draft *group[TARGETED_GROUP_MAX];
    bool after_fault = !has_no_fault(tracing_run);
    uint32_t untried = count_untried(candidates, count, after_fault);
    uint32_t wanted = TARGETED_GROUP_MAX;
    if (after_fault) {
        wanted = MAX(MIN(untried, TARGETED_GROUP_MAX / 2), TARGETED_GROUP_MIN);
    }
    wanted = MIN(count, wanted);
    choose_candidates(candidates, count, wanted, points, after_fault);
    count = wanted;
    qsort(candidates, count, sizeof *candidates, compare_times);
    for (uint32_t i = 0; i < count; i++) {
        struct point_kind *kind = candidates[i].kind;
        enum call_fault_kind fault_kind = candidates[i].fault_kind;
        group[i] = add_targeted_fault(s, tracing_run, kind->any_order,
                                      &points[kind->points[fault_kind]], fault_kind);
    }
    choose_tracing_runs(group, candidates, count, tracing_runs_wanted(s, tracing_run, untried));
}

static void add_points(struct schedule *schedule, const struct draft *tracing_run,
                       const char *points, size_t count)
{
    struct injection_point *aligned = checked_malloc(count * sizeof *aligned);
    struct candidate *candidates = checked_malloc(count * CALL_FAULT_KINDS * sizeof *candidates);
    memcpy(aligned, points, count * sizeof *aligned);
    uint32_t listed = list_candidates(schedule, tracing_run, aligned, (uint32_t)count, candidates);
    add_targeted_group(schedule, tracing_run, aligned, candidates, listed);
    free(candidates);
    free(aligned);
}

void schedule_learn(struct schedule *schedule, const struct draft *run, const struct lesson *lesson)
{
    if (schedule->servers != NULL) {
        server_rounds_learn(schedule->servers, run, lesson);
    } else if (lesson->has_passed && lesson->point_count > 0) {
        add_points(schedule, run, lesson->points, lesson->point_count);
    }
}

void schedule_count(const struct schedule *schedule, const struct draft *draft,
                    const struct lesson *lesson, struct coverage *coverage)
{
    if (schedule->servers != NULL) {
        server_rounds_count(schedule->servers, draft, lesson, coverage);
    }
}

/* ---- rounds ---- */

/* Returns the draft of the next world in the sequence `site`, including any added actions, and
 * increments `*count`. The worlds of a sequence have consecutive seeds (E1). The draft is not
 * yet part of a round. */
static struct draft next_world(struct schedule *s, const char *site, uint32_t *count,
                               struct shortened_timeline *timeline)
{
    uint64_t first = draw_for(s, site, (s->next - 1) / SCHEDULE_EPOCH, 0) % SEED_CYCLES;
    uint32_t seed = (uint32_t)(first * SETTINGS_SEED_CYCLE) + ++*count;
    uint64_t number = next_plan_number(s);
    *timeline = shortened_timeline_of(s->rules, seed);
    const struct draft world = {
        .step = DRAFT_WORLD, .number = number, .seed = seed, .from = timeline->begin};
    if (!timeline->has_added_actions) {
        return world;
    }
    return (struct draft){.parent = new_draft(s, world),
                          .step = DRAFT_ADDED_ACTIONS,
                          .number = number,
                          .from = timeline->begin};
}

/* Adds a tracing run for each sort of world: a shortened timeline, a timeline with added
 * actions, and the whole scenario. */
static void add_tracing_runs(struct schedule *s)
{
    for (uint32_t i = 0; i < SETTINGS_SEED_CYCLE; i++) {
        struct shortened_timeline timeline;
        struct draft tracing_run = next_world(s, "fuzz.scouted", &s->traced_worlds, &timeline);
        if (s->next == 1 && i == 0) {
            add_draft(s, (struct draft){.step = DRAFT_AS_WRITTEN, .traces_calls = true});
        }
        tracing_run.traces_calls = true;
        /* The whole scenario is expensive, so it is traced only every second time. */
        if (settings_enabled(s->traced_worlds) ||
            s->traced_worlds % (2 * SETTINGS_SEED_CYCLE) == 0) {
            add_draft(s, tracing_run);
        }
    }
}

/* Adds `count` plans without stress settings (S4). Each plan has its own seed, and its faults
 * may start at any time. */
static void add_opening_plans(struct schedule *s, uint64_t count)
{
    for (uint64_t i = 0; i < count; i++) {
        uint64_t number = next_plan_number(s);
        uint32_t cycle = 1 + (uint32_t)(draw_for(s, "fuzz.opening", number, 0) % SEED_CYCLES);
        const struct draft world = {
            .step = DRAFT_WORLD, .number = number, .seed = cycle * SETTINGS_SEED_CYCLE};
        add_draft(s, (struct draft){
                         .parent = new_draft(s, world), .step = DRAFT_FAULTS, .is_dense = true});
    }
}

/* Adds `count` random plans, in groups that share a world. In the second half of a group, the
 * faults start later and later in the shortened timeline. Early groups are small, so that a
 * short campaign sees many worlds. With `may_trace`, the last group begins with a tracing run,
 * except in the opening round of S4. */
static void add_random_plans(struct schedule *s, uint32_t count, bool may_trace)
{
    uint64_t size_min = s->worlds->range_count > 0 ? RANDOM_GROUP_MIN_RANGES : RANDOM_GROUP_MIN;
    bool is_opening = s->next == 1 && s->rules->has_expectations;
    while (count > 0) {
        if (is_opening) {
            add_opening_plans(s, OPENING_PLANS_PER_RANDOM * size_min);
        }
        uint64_t number = next_plan_number(s);
        bool is_early = is_opening || number < RANDOM_GROUP_GROWS_FROM;
        uint64_t wanted =
            is_early ? size_min : MIN(number / RANDOM_GROUP_GROWS_EVERY, RANDOM_GROUP_MAX);
        uint32_t size = (uint32_t)MIN(wanted, count);
        struct shortened_timeline timeline;
        const struct draft *world =
            new_draft(s, next_world(s, "fuzz.drawn", &s->random_worlds, &timeline));
        sim_time step = (timeline.end - timeline.begin) / size;
        count -= size;
        bool traces_first = may_trace && !is_opening && count == 0;
        for (uint32_t i = 0; i < size; i++) {
            sim_time from = timeline.begin + (i > size / 2 ? step * (i - (size / 2)) : 0);
            add_draft(s, (struct draft){.parent = world,
                                        .step = DRAFT_FAULTS,
                                        .from = from,
                                        .traces_calls = traces_first && i == 0});
        }
    }
}

/* Adds plans without faults, each in a new world with stress settings (S6). */
static void add_faultless_plans(struct schedule *s)
{
    for (uint32_t added = 0; added < FAULTLESS_PLANS;) {
        struct shortened_timeline timeline;
        const struct draft world = next_world(s, "fuzz.faultless", &s->faultless_worlds, &timeline);
        if (settings_enabled(s->faultless_worlds)) {
            add_draft(s, world);
            added++;
        }
    }
}

/* Adds the round's random plans, its plans without faults and, with `may_trace`, the tracing runs
 * of new worlds. */
static void add_lanes(struct schedule *s, bool may_trace)
{
    uint32_t lanes = MIN(1 + (s->rounds / ROUNDS_PER_NEW_LANE), LANES_MAX);
    uint32_t random_plans = s->rounds < EARLY_ROUNDS ? EARLY_RANDOM_PLANS : RANDOM_PLANS;
    for (uint32_t lane = 0; lane < lanes; lane++) {
        add_random_plans(s, random_plans, may_trace && s->rules->faults_max > 1);
        if (may_trace) {
            add_tracing_runs(s);
        }
        if (s->rounds >= EARLY_ROUNDS && plan_rules_allow(s->rules, FAMILY_SETTINGS)) {
            add_faultless_plans(s);
        }
    }
}

uint64_t schedule_add_cluster_round(struct schedule *s, uint64_t left)
{
    bool may_trace = plan_rules_allow(s->rules, FAMILY_CALLS);
    if (may_trace && SCHEDULE_EPOCH - left >= TARGET_UNTRIED_AFTER) {
        may_trace = left > CLOSING_PLANS;
        if (may_trace) {
            left -= CLOSING_PLANS;
        } else {
            s->pending.count = 0; /* The untried kinds come first in the closing plans. */
        }
        target_untried_kinds(s);
    }
    add_lanes(s, may_trace);
    return left;
}

uint64_t schedule_add_server_round(struct schedule *s, uint64_t left)
{
    if (s->servers == NULL) {
        s->servers = server_rounds_new(&s->arena, s->rules, s->worlds);
    }
    uint32_t count = 0;
    const struct draft *drafts = server_rounds_next(s->servers, s->next, &count);
    for (uint32_t i = 0; i < count; i++) {
        struct draft *draft = add_draft(s, drafts[i]);
        draft->inputs_from = inputs_choose_start(draft, &s->rules->servers, s->worlds);
    }
    return left;
}

/* Discards all drafts and statistics (S3). */
static void begin_epoch(struct schedule *s)
{
    arena_close(&s->arena);
    arena_init(&s->arena);
    memset((void *)s->kinds, 0, sizeof s->kinds);
    s->servers = NULL;
    s->found = NULL;
    s->found_tail = &s->found;
    s->pending.count = 0;
    s->rounds = s->traced_worlds = s->random_worlds = s->faultless_worlds = 0;
}

const struct draft *const *schedule_round(struct schedule *schedule, uint32_t *count)
{
    struct schedule *s = schedule;
    uint64_t left = SCHEDULE_EPOCH - ((s->next - 1) % SCHEDULE_EPOCH);
    if (left == SCHEDULE_EPOCH) {
        begin_epoch(s);
    }
    left = plan_kind(s->rules)->add_round(s, left);
    const struct drafts previous = s->round;
    s->round = s->pending;
    s->pending = (struct drafts){previous.items, 0, previous.capacity};
    s->rounds++;
    *count = (uint32_t)MIN(s->round.count, left);
    s->next += *count;
    return s->round.items;
}

struct schedule *schedule_new(const struct plan_rules *rules, const struct worlds *worlds,
                              uint64_t first)
{
    struct schedule *s = checked_calloc(1, sizeof *s);
    s->rules = rules;
    s->worlds = worlds;
    s->next = first - ((first - 1) % SCHEDULE_EPOCH);
    arena_init(&s->arena);
    return s;
}

void schedule_free(struct schedule *schedule)
{
    arena_close(&schedule->arena);
    free((void *)schedule->round.items);
    free((void *)schedule->pending.items);
    free(schedule);
}
