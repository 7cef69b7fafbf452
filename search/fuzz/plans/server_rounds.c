#include "search/fuzz/plans/server_rounds.h"

#include "search/fuzz/plans/segment_targets.h"
#include "search/fuzz/plans/server_walk.h"
#include "sim/chance.h"

#include <string.h>
#include <sys/param.h>

#define SAMPLES   16U   /* The injection points kept of each kind. */
#define KINDS_MAX 2048U /* Bounds the memory, and the search for each targeted fault. */
/* The rounds with tracing runs, which every shard and resumed campaign repeats. */
#define TRACING_ROUNDS     8U
#define TRACED_FAULTS      2U /* The number of targeted faults that are traced in such a round. */
#define RECOVERY_EVERY     4U /* One targeted fault in this many goes to a recovery (R3). */
#define PREEMPT_EVERY      3U /* One random plan in this many only preempts threads. */
#define TRACED_RANDOM_PLAN 2U /* The index of the random plan that is traced; it has faults. */

/* A round has RANDOM_PLANS_MIN random plans, and one more for every ROUND_GROWS_EVERY plans so
 * far (R1). */
#define RANDOM_PLANS_MIN  4U
#define ROUND_GROWS_EVERY 3U
#define RANDOM_PLANS_MAX  128U
/* The most plans in a round: random plans, as many targeted faults and storage outages, two runs
 * without faults, an early power cut, three shapes, and half as many partitions as all those. */
#define ROUND_MAX ((((3 * RANDOM_PLANS_MAX) + 6) * 3 / 2) + 1)

/* In a rank, a try at the same kind of point has this weight, on top of 1 for its family (R2). */
#define RANK_TRIES_WEIGHT 2U
/* The range of a rank's random factor, which lets faults of similar rank change places. */
#define JITTER_MIN  16U
#define JITTER_SPAN 16U

/* The statistics and the samples of one kind of injection point. */
struct point_kind {
    struct point_kind *next;
    struct point_kind *family; /* The first kind with the same call and object. */
    bool is_recovery;          /* The kind was seen only after a fault. */
    bool syncs_data;           /* It syncs a file that a service was seen to change. */
    uint32_t number;           /* In the order of discovery. */
    uint32_t tries[GUEST_FAULT_KINDS], family_tries[GUEST_FAULT_KINDS];
    uint64_t times_seen, times_targeted;
    struct sample {
        const struct draft *tracing_run;
        struct injection_point point;
    } samples[SAMPLES];
};

struct server_rounds {
    struct arena *arena;
    const struct plan_rules *rules;
    bool has_ranges;
    struct chance chance;
    uint64_t draws;
    struct point_kind *kinds;
    struct segment_targets *segments;
    struct server_shapes shapes;
    struct server_walk *walk;
    struct server_pairs *pairs;
    uint32_t pair_turn;     /* The number of plans so far whose places pairs could have taken. */
    uint32_t opening_count; /* The plans of R7 and R10, which do not make rounds grow. */
    bool has_walked;        /* The walk has had its turn before the next round. */
    /* The windows and this round's worlds, by `starts_settled`. A window is NULL until it is known. */
    const struct servers_window *windows[2];
    const struct draft *worlds[2];
    uint32_t kind_count, round, count;
    struct draft drafts[ROUND_MAX];
};

/* The priority of each fault kind at a call with each effect. Lower is sooner, and 0 means that
 * the fault would reveal nothing there. A kill preserves what was written. A power cut matters
 * most when the disk has writes that it may still lose, or when a reply has been sent. */
static const uint32_t priorities[EFFECTS][GUEST_FAULT_KINDS] = {
    /* kill, pause, power cut, error */
    [EFFECT_CHANGE] = {1, 8, 4, 2},     [EFFECT_SYNC] = {2, 4, 2, 1},
    [EFFECT_SEND] = {2, 1, 1, 0},       [EFFECT_DISK_WRITE] = {0, 0, 2, 2},
    [EFFECT_DISK_FLUSH] = {0, 0, 1, 4},
};

/* Returns the priority of a fault kind at a call. A call on a file in memory never fails. */
static uint32_t priority_at(const struct injection_point *point, enum guest_fault_kind fault)
{
    if (fault == GUEST_FAULT_ERROR && point->is_in_memory) {
        return 0;
    }
    return priorities[point->effect][fault];
}

/* Returns the round's next random number below `bound`, or 0 if `bound` is 0. */
static uint64_t draw(struct server_rounds *r, uint64_t bound)
{
    return chance_below(r->chance, r->draws++, MAX(bound, 1));
}

/* ---- points ---- */

/* Returns the point's kind, and adds it if it is new. Returns NULL if there is no room for a new
 * kind. */
static struct point_kind *find_or_add_kind(struct server_rounds *r,
                                           const struct injection_point *point)
{
    struct point_kind **link = &r->kinds, *family = NULL;
    for (; *link != NULL; link = &(*link)->next) {
        const struct injection_point *example = &(*link)->samples[0].point;
        if (example->guest_call == point->guest_call && strcmp(example->kind, point->kind) == 0) {
            family = (*link)->family;
            if (example->context == point->context) {
                return *link;
            }
        }
    }
    if (r->kind_count < KINDS_MAX) {
        *link = arena_alloc(r->arena, sizeof **link);
        (*link)->number = r->kind_count++;
        (*link)->family = family != NULL ? family : *link;
        (*link)->is_recovery = true;
    }
    return *link;
}

void server_rounds_set_settled_window(struct server_rounds *rounds,
                                      const struct servers_window *window)
{
    if (window->begin < window->end) {
        struct servers_window *copy = arena_alloc(rounds->arena, sizeof *copy);
        *copy = *window;
        rounds->windows[true] = copy;
    }
}

void server_rounds_add_takeover(struct server_rounds *rounds, const struct draft *draft,
                                struct server_takeover takeover, bool has_passed)
{
    server_shapes_learn(&rounds->shapes, draft, takeover, has_passed);
}

struct server_pairs *server_rounds_pairs(const struct server_rounds *rounds)
{
    return rounds->pairs;
}

const struct server_walk *server_rounds_walk(const struct server_rounds *rounds)
{
    return rounds->walk;
}

void server_rounds_add_point(struct server_rounds *rounds, const struct draft *tracing_run,
                             const struct injection_point *point)
{
    const struct servers_window *window = rounds->windows[draft_starts_settled(tracing_run)];
    if (window == NULL || point->at < window->begin) {
        return;
    }
    if (tracing_run->studies_event) {
        for (enum guest_fault_kind fault = 0; fault < GUEST_FAULT_KINDS; fault++) {
            server_pairs_add_call(rounds->pairs, tracing_run, point, fault,
                                  priority_at(point, fault));
        }
        return;
    }

    if (tracing_run->parent == NULL) {
        server_pairs_add_routine(rounds->pairs, point);
    }
    segment_targets_add_point(rounds->segments, tracing_run, point);
    if (point_is_segment(point)) {
        return;
    }
    struct point_kind *kind = find_or_add_kind(rounds, point);
    if (kind == NULL || (tracing_run->parent != NULL && !kind->is_recovery)) {
        return;
    }
    kind->is_recovery = tracing_run->parent != NULL;
    /* The samples are shuffled as they arrive, and later targeted in turn. */
    uint64_t slot = draw(rounds, kind->times_seen + 1);
    if (kind->times_seen < SAMPLES) {
        kind->samples[kind->times_seen] = kind->samples[slot];
    }
    if (slot < SAMPLES) {
        kind->samples[slot] = (struct sample){tracing_run, *point};
    }
    kind->times_seen++;
}

/* Marks the kinds that sync a file for which some kind makes changes. */
static void mark_data_syncs(struct server_rounds *r)
{
    for (struct point_kind *kind = r->kinds; kind != NULL; kind = kind->next) {
        const struct injection_point *sync = &kind->samples[0].point;
        for (const struct point_kind *other = r->kinds;
             other != NULL && sync->effect == EFFECT_SYNC && !kind->syncs_data;
             other = other->next) {
            const struct injection_point *change = &other->samples[0].point;
            kind->syncs_data =
                change->effect == EFFECT_CHANGE && strcmp(change->kind, sync->kind) == 0;
        }
    }
}

/* Returns the rank of a fault kind at a kind of point, with a random factor. A lower rank is
 * tried sooner, but 0 is never tried. */
static uint64_t draw_rank(struct server_rounds *r, const struct point_kind *kind,
                          enum guest_fault_kind fault_kind)
{
    uint64_t jitter = JITTER_MIN + draw(r, JITTER_SPAN);
    uint32_t priority = priority_at(&kind->samples[0].point, fault_kind);
    uint32_t tries =
        (RANK_TRIES_WEIGHT * kind->tries[fault_kind]) + kind->family->family_tries[fault_kind];

    /* Few points are syncs of data, and these faults have most to destroy there. */
    const bool is_urgent = kind->syncs_data &&
                           (fault_kind == GUEST_FAULT_ERROR || fault_kind == GUEST_FAULT_POWER_CUT);
    if (is_urgent && fault_kind == GUEST_FAULT_POWER_CUT) {
        tries /= POWER_CUTS_AT_SYNC;
    }
    return jitter * priority * (1 + tries) * (is_urgent ? 1 : 2);
}

/* Writes the draft of the best next targeted fault to `out` (R2). `is_recovery` selects the
 * kinds seen only after a fault, or else the other kinds. Returns false if there is no such
 * kind. */
static bool choose_targeted_fault(struct server_rounds *r, bool is_recovery, struct draft *out)
{
    struct point_kind *best = NULL;
    uint64_t best_rank = UINT64_MAX;
    *out = (struct draft){.step = DRAFT_TARGETED_FAULT};

    for (struct point_kind *kind = r->kinds; kind != NULL; kind = kind->next) {
        if (kind->is_recovery != is_recovery) {
            continue;
        }
        for (enum guest_fault_kind fault_kind = 0; fault_kind < GUEST_FAULT_KINDS; fault_kind++) {
            uint64_t rank = draw_rank(r, kind, fault_kind);
            if (rank > 0 && rank < best_rank) {
                best = kind;
                best_rank = rank;
                out->guest_fault_kind = fault_kind;
            }
        }
    }
    if (best == NULL) {
        return false;
    }

    const struct sample *sample =
        &best->samples[best->times_targeted++ % MIN(best->times_seen, SAMPLES)];
    out->variant = best->number + best->tries[out->guest_fault_kind]++;
    best->family->family_tries[out->guest_fault_kind]++;
    out->parent = sample->tracing_run;
    out->point = sample->point;
    /* The plan forks from the run without faults, so it must fork before its parent's fault. */
    out->from = sample->tracing_run->parent != NULL ? sample->tracing_run->from : sample->point.at;
    return true;
}

/* ---- rounds ---- */

/* Returns whether `a` comes before `b` in a round, which is in order of start and of fork time (R1).
 * With ranges, each parent draft boots separately, so the plans of one parent stay together. */
static bool runs_before(const struct server_rounds *r, const struct draft *a, const struct draft *b)
{
    if (draft_starts_settled(a) != draft_starts_settled(b)) {
        return draft_starts_settled(a);
    }
    if (r->has_ranges && a->parent != b->parent) {
        return a->parent->number > b->parent->number;
    }
    return a->from < b->from;
}

/* Inserts the draft into the round, which stays sorted. */
static void add_draft(struct server_rounds *r, struct draft draft)
{
    uint32_t slot = r->count++;
    for (; slot > 0 && runs_before(r, &draft, &r->drafts[slot - 1]); slot--) {
        r->drafts[slot] = r->drafts[slot - 1];
    }
    r->drafts[slot] = draft;
}

/* Returns whether a random plan has a settled start: it has one in each even turn, once that start is
 * known (R5). */
static bool is_settled_turn(const struct server_rounds *r, uint64_t turn)
{
    return r->windows[true] != NULL && turn % 2 == 0;
}

/* Adds `count` random plans whose forks are spread over the window, where possible just after
 * acknowledged changes. Some plans only vary the scheduling of threads. */
static void add_random_plans(struct server_rounds *r, uint64_t count, bool may_trace)
{
    for (uint64_t i = 0; i < count; i++) {
        const bool is_settled = is_settled_turn(r, i);
        const uint64_t span = servers_fork_slots(r->windows[is_settled]);
        const uint64_t slot = ((i * span) + draw(r, span)) / count;
        add_draft(r, (struct draft){.parent = r->worlds[is_settled],
                                    .step = DRAFT_FAULTS,
                                    .from = servers_fork_time(r->windows[is_settled], slot),
                                    .only_preempts = i % PREEMPT_EVERY == 1,
                                    .traces_calls = may_trace && i == TRACED_RANDOM_PLAN});
    }
}

/* Adds `count` plans like `model`, which fork in the first of `parts` equal parts of the window. */
static void add_outages(struct server_rounds *r, uint64_t count, struct draft model, uint64_t parts)
{
    for (uint64_t i = 0; i < count; i++) {
        const bool is_settled = is_settled_turn(r, i);
        const struct servers_window *window = r->windows[is_settled];
        model.parent = r->worlds[is_settled];
        model.step = DRAFT_FAULTS;
        model.outage_ns = server_shapes_outage(&r->shapes);
        model.from = servers_fork_time(window, draw(r, servers_fork_slots(window) / parts));
        add_draft(r, model);
    }
}

/* Adds the round's early power cut, if it has one (R6). */
static void add_early_power_cut(struct server_rounds *r)
{
    const struct servers_window *window = &r->rules->servers;
    if (window->early_end == 0 || r->has_ranges || !plan_rules_allow(r->rules, FAMILY_MACHINE)) {
        return;
    }
    const uint64_t slot = draw(r, (uint64_t)((window->early_end - window->early_begin) / SIM_MS));
    add_draft(r, (struct draft){.parent = r->worlds[false],
                                .step = DRAFT_FAULTS,
                                .from = window->early_begin + ((sim_time)slot * SIM_MS),
                                .cuts_early = true});
}

/* Adds the shapes of a round with random plans (R7, R8). */
static void add_later_shapes(struct server_rounds *r)
{
    struct draft draft;
    if (r->round == 1 && r->windows[true] != NULL && plan_rules_allow(r->rules, FAMILY_MACHINE)) {
        add_outages(r, 1, (struct draft){.shape = SHAPE_ALL_LOSE_POWER}, 2);
    }
    if (r->rules->servers.may_settle && r->rules->faults_max > 1 &&
        plan_rules_allow(r->rules, FAMILY_MACHINE) && plan_rules_allow(r->rules, FAMILY_DISK)) {
        add_outages(r, 1, (struct draft){.shape = SHAPE_SLOW_DISK}, 2);
    }
    if (r->round > 0 && server_shapes_follow(&r->shapes, &draft)) {
        add_draft(r, draft);
    }
}

/* Adds up to `count` targeted faults, of which at most `traced_max` are also tracing runs (R3). */
static void add_targeted_faults(struct server_rounds *r, uint64_t count, uint32_t traced_max)
{
    uint32_t traced = 0;
    struct draft draft;
    mark_data_syncs(r);
    segment_targets_begin_round(r->segments, count, traced_max > 0);
    for (; segment_targets_next(r->segments, &draft); count--) {
        add_draft(r, draft);
    }
    for (uint64_t i = 0; i < count; i++) {
        bool prefers_recovery = (i + 1) % RECOVERY_EVERY == 0;
        if (!choose_targeted_fault(r, prefers_recovery, &draft) &&
            !choose_targeted_fault(r, !prefers_recovery, &draft)) {
            return;
        }
        bool is_first_fault = draft.parent->parent == NULL;
        if (traced < traced_max && is_first_fault && draft.guest_fault_kind != GUEST_FAULT_PAUSE) {
            draft.traces_calls = true;
            traced++;
        }
        add_draft(r, draft);
    }
}

/* Returns whether the draft is an ordinary random plan or partition, whose place pairs may take. */
static bool is_plain(const struct draft *draft)
{
    return draft->step == DRAFT_FAULTS && draft->shape == SHAPE_NONE && !draft->traces_calls &&
           !draft->only_preempts && !draft->cuts_early && !draft->fails_storage;
}

/* Gives pairs to some of the round's plain drafts (R9), or removes these while pairs wait (R10). */
static void add_pairs(struct server_rounds *r)
{
    const uint32_t successor = r->shapes.parent != NULL ? r->shapes.successor : SIM_NONE;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < r->count; i++) {
        struct draft draft = r->drafts[i];
        const uint32_t turns_of_pairs = server_pairs_has_untried(r->pairs) ? 2 : 1;
        if (is_plain(&draft) && r->pair_turn++ % 3 < turns_of_pairs) {
            if (server_walk_has_untried(r->walk)) {
                continue;
            }
            draft.pairs =
                server_pairs_choose(r->pairs, server_shapes_outage(&r->shapes), successor);
            draft.rival = r->shapes.rival;
        }
        r->drafts[kept++] = draft;
    }
    r->count = kept;
}

/* Returns whether the rules allow a fault that discards what a server has not synced. */
static bool may_lose_unsynced_data(const struct plan_rules *rules)
{
    return plan_rules_allow(rules, FAMILY_MACHINE) || plan_rules_allow(rules, FAMILY_CALLS) ||
           plan_rules_allow(rules, FAMILY_DISK);
}

static struct draft run_without_faults(const struct server_rounds *r, bool is_traced)
{
    return (struct draft){
        .step = DRAFT_WORLD, .from = r->rules->servers.begin, .traces_calls = is_traced};
}

/* Writes the next plans that come before a round with `size` random plans (R7, R10). Returns their
 * number, which is 0 once the round itself is due. */
static uint32_t list_plans_before_round(struct server_rounds *r, uint64_t size, bool may_trace)
{
    const struct draft *world = r->worlds[false];
    uint32_t count = 0;
    while (server_walk_next_opening(r->walk, world, &r->drafts[count])) {
        count++;
    }
    if (count == 0) {
        count = server_shapes_next(&r->shapes, world, r->drafts);
    }
    if (count > 0 || r->has_walked) {
        return count;
    }

    r->has_walked = true;
    const uint64_t turn_size = MIN(size * server_walk_plans_per_random(r->walk), ROUND_MAX - 1);
    while (count < turn_size && server_walk_next(r->walk, world, &r->drafts[count])) {
        count++;
    }
    if (may_trace && r->round == 0) {
        r->drafts[count++] = run_without_faults(r, true);
    }
    return count;
}

/* Writes the round's runs without faults to `out`, and returns their number (R3, R5). */
static uint32_t list_runs_without_faults(const struct server_rounds *r, bool may_trace,
                                         struct draft out[2])
{
    const struct draft run = run_without_faults(r, may_trace);
    uint32_t count = 0;
    if (may_trace && r->round > 0 && r->has_ranges) {
        out[count] = run;
        out[count++].starts_settled = is_settled_turn(r, r->round);
    }
    if (r->round == 0 && r->rules->servers.may_settle && may_lose_unsynced_data(r->rules)) {
        out[count] = run;
        out[count].step = DRAFT_AS_WRITTEN;
        out[count].starts_settled = out[count].measures_window = true;
        count++;
    }
    return count;
}

static void begin_round(struct server_rounds *r, uint64_t first)
{
    r->chance = (struct chance){chance_at(chance_key(r->rules->seed, "fuzz.fork", ""), first)};
    r->draws = r->count = 0;
    for (uint32_t i = 0; i < 2; i++) {
        struct draft *world = arena_alloc(r->arena, sizeof *world);
        *world = (struct draft){.step = DRAFT_WORLD, .number = first, .starts_settled = i == 1};
        r->worlds[i] = world;
    }
}

const struct draft *server_rounds_next(struct server_rounds *rounds, uint64_t first,
                                       uint32_t *count)
{
    struct server_rounds *r = rounds;
    uint64_t size =
        MIN(RANDOM_PLANS_MIN + ((first - r->opening_count) / ROUND_GROWS_EVERY), RANDOM_PLANS_MAX);
    bool may_trace = plan_rules_allow(r->rules, FAMILY_CALLS) && r->round < TRACING_ROUNDS;
    bool traces_recoveries = may_trace && r->round > 0 && r->rules->faults_max > 1;
    struct draft last[2];
    const uint32_t last_count = list_runs_without_faults(r, may_trace, last);

    begin_round(r, first);
    *count = list_plans_before_round(r, size, may_trace);
    r->opening_count += *count;
    if (*count > 0) {
        return r->drafts;
    }

    add_random_plans(r, size, traces_recoveries);
    add_targeted_faults(r, size, traces_recoveries ? TRACED_FAULTS : 0);
    add_early_power_cut(r);
    add_later_shapes(r);
    if (r->rules->servers.has_initiators && plan_rules_allow(r->rules, FAMILY_ARRAY)) {
        add_outages(r, size, (struct draft){.fails_storage = true}, 1);
    }
    if (r->rules->servers.is_replicated && plan_rules_allow(r->rules, FAMILY_NETWORK)) {
        /* They fork in the first half of the window, so that the workload goes on meanwhile. */
        add_outages(r, ((r->count + last_count) / 2) + 1, (struct draft){.parts_servers = true}, 2);
    }
    add_pairs(r);

    for (uint32_t i = 0; i < last_count; i++) {
        r->drafts[r->count++] = last[i];
    }
    r->round++;
    r->has_walked = false;
    *count = r->count;
    return r->drafts;
}

struct server_rounds *server_rounds_new(struct arena *arena, const struct plan_rules *rules,
                                        const struct worlds *worlds)
{
    struct server_rounds *rounds = arena_alloc(arena, sizeof *rounds);
    rounds->arena = arena;
    rounds->rules = rules;
    rounds->windows[false] = &rules->servers;
    rounds->segments = segment_targets_new(arena, rules->seed);
    rounds->pairs = server_pairs_new(arena, rules);
    rounds->has_ranges = worlds->range_count > 0;
    rounds->shapes = (struct server_shapes){.rules = rules, .has_ranges = rounds->has_ranges};
    rounds->walk = server_walk_new(arena, &rounds->shapes);
    return rounds;
}
