/* servers/plans/server_targets.c - the strategy that aims a fault at a call of a server, or with
 * segment_targets.h at a segment. A plan has the start of the tracing run that found its point.
 *
 *  G1. Plans are expensive, so injection points are kept from round to round. Each targeted fault uses the
 *      least-tried pair of fault kind and point kind; faults tried at the same call and object count too.
 *  G2. A few plans with faults are traced too, and one targeted fault in four goes to a kind of point that
 *      only these plans have seen, which belongs to a recovery.
 *  G3. Errors and power cuts have most to destroy at a sync. The more often the synced file changes, the
 *      more likely it holds the workload's data, and the sooner they are tried there. The first try takes
 *      the latest sample, by which the most has been acknowledged. */
#include "search/fuzz/plans/segment_targets.h"
#include "search/fuzz/plans/strategy.h"
#include "servers/plans/server_fault_kinds.h"

#include <string.h>
#include <sys/param.h>

#define SAMPLES        16U   /* The injection points kept of each kind. */
#define KINDS_MAX      2048U /* Bounds the memory, and the search for each targeted fault. */
#define TRACED_FAULTS  2U    /* The most faults at calls that are traced in a round. */
#define RECOVERY_EVERY 4U

/* In a rank, a try at the same kind of point has this weight, on top of 1 for its family (G1). */
#define RANK_TRIES_WEIGHT 2U
/* The range of a rank's random factor, which lets faults of similar rank change places. */
#define JITTER_MIN  16U
#define JITTER_SPAN 16U

/* The statistics and the samples of one kind of injection point. */
struct point_kind {
    struct point_kind *next;
    struct point_kind *family; /* The first kind with the same call and object. */
    bool is_recovery;          /* The kind was seen only after a fault. */
    uint64_t synced_changes;   /* How often the file that it syncs was seen to change (G3). */
    uint32_t number;           /* In the order of discovery. */
    uint32_t tries[GUEST_FAULT_KINDS], family_tries[GUEST_FAULT_KINDS];
    uint64_t times_seen, times_targeted;
    struct sample {
        const struct draft *tracing_run;
        struct injection_point point;
    } samples[SAMPLES];
};

struct server_targets {
    struct point_kind *kinds;
    uint32_t kind_count;
    uint64_t chosen;              /* The faults at calls so far. */
    uint64_t synced_changes_most; /* It is at least 1. */
    struct segment_targets *segments;
};

/* ---- points ---- */

/* Returns the point's kind, and adds it if it is new. Returns NULL if there is no room for a new
 * kind. */
static struct point_kind *find_or_add_kind(struct server_targets *targets, struct arena *arena,
                                           const struct injection_point *point)
{
    struct point_kind **link = &targets->kinds, *family = NULL;
    for (; *link != NULL; link = &(*link)->next) {
        const struct injection_point *example = &(*link)->samples[0].point;
        if (example->guest_call == point->guest_call && strcmp(example->kind, point->kind) == 0) {
            family = (*link)->family;
            if (example->context == point->context) {
                return *link;
            }
        }
    }
    if (targets->kind_count < KINDS_MAX) {
        *link = arena_alloc(arena, sizeof **link);
        (*link)->number = targets->kind_count++;
        (*link)->family = family != NULL ? family : *link;
        (*link)->is_recovery = true;
    }
    return *link;
}

static void learn_point(void *state, struct server_round *round, const struct draft *tracing_run,
                        const struct injection_point *point)
{
    struct server_targets *targets = state;
    if (tracing_run->studies_event) {
        return;
    }
    segment_targets_add_point(targets->segments, tracing_run, point);
    if (point_is_segment(point)) {
        return;
    }
    struct point_kind *kind = find_or_add_kind(targets, round->arena, point);
    if (kind == NULL || (tracing_run->parent != NULL && !kind->is_recovery)) {
        return;
    }
    kind->is_recovery = tracing_run->parent != NULL;
    /* The samples are shuffled as they arrive, and later targeted in turn. */
    uint64_t slot = round_draw(round, kind->times_seen + 1);
    if (kind->times_seen < SAMPLES) {
        kind->samples[kind->times_seen] = kind->samples[slot];
    }
    if (slot < SAMPLES) {
        kind->samples[slot] = (struct sample){tracing_run, *point};
    }
    kind->times_seen++;
}

/* ---- faults ---- */

static void count_synced_changes(struct server_targets *targets)
{
    targets->synced_changes_most = 1;
    for (struct point_kind *kind = targets->kinds; kind != NULL; kind = kind->next) {
        const struct injection_point *sync = &kind->samples[0].point;
        kind->synced_changes = 0;
        for (const struct point_kind *other = targets->kinds;
             other != NULL && sync->effect == EFFECT_SYNC; other = other->next) {
            const struct injection_point *change = &other->samples[0].point;
            if (change->effect == EFFECT_CHANGE && strcmp(change->kind, sync->kind) == 0) {
                kind->synced_changes += other->times_seen;
            }
        }
        targets->synced_changes_most = MAX(targets->synced_changes_most, kind->synced_changes);
    }
}

static bool threatens_data(const struct point_kind *kind, enum guest_fault_kind fault_kind)
{
    return kind->synced_changes > 0 &&
           (fault_kind == GUEST_FAULT_ERROR || fault_kind == GUEST_FAULT_POWER_CUT);
}

/* Returns the sample for the next try of this fault kind. */
static const struct sample *take_sample(struct point_kind *kind, enum guest_fault_kind fault_kind)
{
    const uint64_t count = MIN(kind->times_seen, SAMPLES);
    if (!threatens_data(kind, fault_kind) || kind->tries[fault_kind] > 0) {
        return &kind->samples[kind->times_targeted++ % count];
    }

    const struct sample *latest = kind->samples;
    for (const struct sample *each = kind->samples; each < kind->samples + count; each++) {
        if (each->point.at > latest->point.at) {
            latest = each;
        }
    }
    return latest;
}

/* Returns the rank of a fault kind at a kind of point, with a random factor. A lower rank is
 * tried sooner, but 0 is never tried. */
static uint64_t draw_rank(const struct server_targets *targets, struct server_round *round,
                          const struct point_kind *kind, enum guest_fault_kind fault_kind)
{
    uint64_t jitter = JITTER_MIN + round_draw(round, JITTER_SPAN);
    uint32_t priority = guest_fault_priority(&kind->samples[0].point, fault_kind);
    uint32_t tries =
        (RANK_TRIES_WEIGHT * kind->tries[fault_kind]) + kind->family->family_tries[fault_kind];

    const uint64_t most = targets->synced_changes_most;
    const bool is_urgent = threatens_data(kind, fault_kind);
    if (is_urgent && fault_kind == GUEST_FAULT_POWER_CUT) {
        tries /= POWER_CUTS_AT_SYNC;
    }

    /* By G3, the rank at a sync of data is between a quarter and a half of that of another point. */
    const uint64_t weight = is_urgent ? (2 * most) - kind->synced_changes : 4 * most;
    return jitter * priority * (1 + tries) * weight;
}

/* Writes the draft of the best next targeted fault to `out` (G1). `is_recovery` selects the
 * kinds seen only after a fault, or else the other kinds. Returns false if there is no such
 * kind. */
static bool choose_targeted_fault(struct server_targets *targets, struct server_round *round,
                                  bool is_recovery, struct draft *out)
{
    struct point_kind *best = NULL;
    uint64_t best_rank = UINT64_MAX;
    *out = (struct draft){.step = DRAFT_TARGETED_FAULT};

    for (struct point_kind *kind = targets->kinds; kind != NULL; kind = kind->next) {
        if (kind->is_recovery != is_recovery) {
            continue;
        }
        for (enum guest_fault_kind fault_kind = 0; fault_kind < GUEST_FAULT_KINDS; fault_kind++) {
            uint64_t rank = draw_rank(targets, round, kind, fault_kind);
            if (rank > 0 && rank < best_rank) {
                best = kind;
                best_rank = rank;
                out->targeted.guest_fault_kind = fault_kind;
            }
        }
    }
    if (best == NULL) {
        return false;
    }

    const struct sample *sample = take_sample(best, out->targeted.guest_fault_kind);
    out->targeted.variant = best->number + best->tries[out->targeted.guest_fault_kind]++;
    best->family->family_tries[out->targeted.guest_fault_kind]++;
    out->parent = sample->tracing_run;
    out->targeted.point = sample->point;
    /* The plan forks from the run without faults, so it must fork before its parent's fault. */
    out->from = sample->tracing_run->parent != NULL ? sample->tracing_run->from : sample->point.at;
    return true;
}

/* Adds up to `share` targeted faults, of which a few are also tracing runs (G2). */
static void add_targeted_faults(void *state, struct server_round *round, uint32_t share)
{
    struct server_targets *targets = state;
    uint32_t traces_left = round->may_trace && round->rules->faults_max > 1 ? TRACED_FAULTS : 0;
    struct draft draft;
    count_synced_changes(targets);
    segment_targets_begin_round(targets->segments, share, traces_left > 0);
    for (; segment_targets_next(targets->segments, &draft); share--) {
        round_add(round, draft);
    }

    for (uint32_t i = 0; i < share; i++) {
        const bool prefers_recovery = ++targets->chosen % RECOVERY_EVERY == 0;
        if (!choose_targeted_fault(targets, round, prefers_recovery, &draft) &&
            !choose_targeted_fault(targets, round, !prefers_recovery, &draft)) {
            return;
        }
        draft.traces_calls = traces_left > 0 && draft.parent->parent == NULL &&
                             draft.targeted.guest_fault_kind != GUEST_FAULT_PAUSE;
        traces_left -= draft.traces_calls;
        round_add(round, draft);
    }
}

static void *open_targets(const struct server_round *round)
{
    struct server_targets *targets = arena_alloc(round->arena, sizeof *targets);
    targets->segments = segment_targets_new(round->arena, round->rules->seed);
    return targets;
}

const struct strategy targets_strategy = {
    .open = open_targets, .next = add_targeted_faults, .learn_point = learn_point};
