#include "search/fuzz/archive/archive.h"

#include "search/fuzz/plans/inputs.h"
#include "search/fuzz/trials/trial.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* After so many children, an entry takes any other plan, in case its own is a dead end (A1). */
#define CHILDREN_PER_PLAN 16U
#define SHARE_WHOLE       16U
#define SHARE_MIN         1U /* The share of children without a promising signal. */
#define WEIGHT_MAX        (UINT64_C(1) << 44)
#define SEEN_MAX          10000U

/* How much effort each kind of signal gets, with shares in units of 1/SHARE_WHOLE. Assertions get most,
 * because their author says what is worth reaching. Many new lines of output mean nothing. */
static const struct {
    uint32_t share;        /* The share of children while a signal of this kind is promising. */
    uint32_t children_max; /* It is promising for so many children. */
    bool needs_faults;     /* New random numbers alone seldom lead further. */
} kinds[SIGNAL_KINDS] = {
    [SIGNAL_ASSERTION] = {12, 48, false}, [SIGNAL_GUIDANCE] = {12, 48, false},
    [SIGNAL_EDGE] = {8, 16, false},       [SIGNAL_STATE] = {4, 4, true},
    [SIGNAL_LINE] = {4, 2, true},
};

/* ---- plans ---- */

struct archived_plan *archive_add_plan(struct archive *archive, const struct draft *root,
                                       const char *items, const struct plan *plan)
{
    const sim_time first_start = inputs_first_inherited(items);
    if (first_start == SIM_NEVER) {
        return NULL;
    }
    struct archived_plan *kept =
        checked_calloc(1, sizeof *kept + (plan->count * sizeof *kept->faults));
    kept->root = (struct draft){
        .step = root->step, .number = draft_key(root), .starts_settled = root->starts_settled};
    kept->items = checked_strdup(items);
    kept->first_start = first_start;
    kept->fault_count = plan->count;
    for (uint32_t i = 0; i < plan->count; i++) {
        const struct injection *each = &plan->injections[i];
        kept->faults[i] = *each;
        kept->faults[i].start = (struct injection_start){.at = each->start.at};
        kept->faults[i].step_delay = 0;
    }
    kept->next = archive->plans;
    archive->plans = kept;
    return kept;
}

static struct archived_plan *add_trial(struct archive *archive, const struct draft *draft,
                                       const struct trial *trial)
{
    struct sketch sketch;
    while (draft->parent != NULL) {
        draft = draft->parent;
    }
    sketch_from_text(&sketch, trial->text, trial->plan.count + trial->plan.input_items);
    struct archived_plan *kept =
        archive_add_plan(archive, draft, inputs_items_of(&sketch), &trial->plan);
    sketch_close(&sketch);
    return kept;
}

void archive_prune(struct archive *archive)
{
    for (struct archived_plan *plan = archive->plans; plan != NULL; plan = plan->next) {
        plan->mark = 0;
    }
    for (uint32_t i = 0; i < archive->entries.count; i++) {
        const struct archive_entry *entry = signal_table_at(&archive->entries, i);
        if (entry->plan != NULL) {
            entry->plan->mark = 1;
        }
    }
    for (struct archived_plan **link = &archive->plans; *link != NULL;) {
        struct archived_plan *plan = *link;
        if (plan->mark != 0) {
            link = &plan->next;
        } else {
            *link = plan->next;
            free(plan->items);
            free(plan);
        }
    }
}

void archive_close(struct archive *archive)
{
    signal_table_close(&archive->entries);
    *archive = (struct archive){.plans = archive->plans};
    archive_prune(archive);
}

/* ---- entries ---- */

static uint32_t faults_until(const struct archived_plan *plan, sim_time time)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        count += plan->faults[i].start.at <= time;
    }
    return count;
}

/* Returns the signal's entry, or NULL if there is no room or the entry has a better value. An entry
 * begins anew with a better value if there is a plan to keep for it. */
static struct archive_entry *entry_for(struct archive *archive, const struct signal *signal,
                                       bool has_plan)
{
    archive->entries.entry_bytes = sizeof(struct archive_entry);
    struct archive_entry *entry = signal_table_find(&archive->entries, signal->key);
    if (entry == NULL) {
        return signal_table_add(&archive->entries, signal);
    }
    if (has_plan && (signal->value > entry->signal.value ||
                     (entry->plan == NULL && signal->value < entry->signal.value))) {
        *entry = (struct archive_entry){.signal = *signal};
    }
    return signal->value >= entry->signal.value ? entry : NULL;
}

/* Lets the entry keep the plan if A1 prefers it. */
static void offer(struct archive_entry *entry, const struct signal *signal,
                  struct archived_plan *plan)
{
    if (entry->plan != NULL && entry->children_of_plan < CHILDREN_PER_PLAN) {
        const uint32_t offered = faults_until(plan, signal->at);
        const uint32_t kept = faults_until(entry->plan, entry->signal.at);
        if (offered != kept ? offered > kept : signal->at >= entry->signal.at) {
            return;
        }
    }
    entry->signal = *signal;
    entry->plan = plan;
    entry->children_of_plan = 0;
}

void archive_merge_entry(struct archive *archive, const struct archive_entry *other)
{
    struct archive_entry *entry = entry_for(archive, &other->signal, other->plan != NULL);
    if (entry == NULL) {
        return;
    }
    if (other->children > entry->children) { /* That search knows better which plan leads on. */
        entry->plan = NULL;
    }
    if (other->plan != NULL && (entry->plan == NULL || other->children == entry->children)) {
        offer(entry, &other->signal, other->plan);
    }
    entry->seen = MAX(entry->seen, other->seen);
    entry->found = MAX(entry->found, other->found);
    entry->children = MAX(entry->children, other->children);
}

/* Returns whether a fault of the plan may still wait for its call at this time. In a child, that call
 * might never come. */
static bool awaits_call(const struct plan *plan, sim_time time)
{
    for (const struct injection *each = plan->injections; each < plan->injections + plan->count;
         each++) {
        if (each->start.call != NULL && time >= each->start.at &&
            time < each->start.at + INPUTS_CALL_NS) {
            return true;
        }
    }
    return false;
}

static struct signal signal_of(const struct trial *trial, uint32_t index)
{
    struct signal signal;
    memcpy(&signal, trial->signals + (index * sizeof signal), sizeof signal);
    return signal;
}

/* Counts a child for its entry, and returns whether it has given the signal (A3). */
static bool note_child(struct archive *archive, const struct archive_branch *branch,
                       const struct trial *trial)
{
    struct archive_entry *entry = signal_table_find(&archive->entries, branch->signal.key);
    bool has_repeated = false;
    for (uint32_t i = 0; i < trial->verdict.signal_count && !has_repeated; i++) {
        const struct signal signal = signal_of(trial, i);
        has_repeated = signal.key == branch->signal.key && signal.value >= branch->signal.value;
    }
    entry->children++;
    if (entry->plan == branch->plan) {
        entry->children_of_plan++;
        if (!has_repeated) {
            entry->plan = NULL;
        }
    }
    return has_repeated;
}

bool archive_note(struct archive *archive, const struct draft *draft, const struct trial *trial,
                  bool has_passed)
{
    const struct archive_branch *branch = draft->branch;
    const bool has_repeated = branch == NULL || note_child(archive, branch, trial);
    const bool may_keep = has_passed && trial->verdict.signal_count > 0 &&
                          !trial->verdict.missed_call && !draft_has(draft, STRATEGY_STARTS_EARLY);
    struct archived_plan *plan = may_keep ? add_trial(archive, draft, trial) : NULL;
    archive->noted++;
    for (uint32_t i = 0; i < trial->verdict.signal_count; i++) {
        const struct signal signal = signal_of(trial, i);
        const bool is_inherited =
            branch != NULL && (signal.at == branch->signal.at && signal.vm != SIM_NONE
                                   ? signal.next_draw <= branch->signal.next_draw
                                   : signal.at < draft->from);
        const bool has_plan = plan != NULL && !is_inherited && signal.at > plan->first_start &&
                              !awaits_call(&trial->plan, signal.at);
        struct archive_entry *entry = entry_for(archive, &signal, has_plan);
        if (entry == NULL) {
            continue;
        }
        entry->seen++;
        entry->found += !is_inherited;
        if (has_plan) {
            offer(entry, &signal, plan);
        }
    }
    return has_repeated;
}

/* ---- children ---- */

static bool is_promising(const struct archive *archive, const struct archive_entry *entry)
{
    /* Signals that come together share their children, which all count in `seen`. */
    return 2 * entry->found <= archive->noted &&
           entry->seen < entry->found + kinds[entry->signal.kind].children_max;
}

/* Returns the entry's weight in the draw among its kind (A4). Each fault before the signal lowers the
 * weight, because a child has to simulate that fault again. */
static uint64_t weight_of(const struct archive_entry *entry)
{
    if (entry->plan == NULL) {
        return 0;
    }
    const uint64_t seen = MIN(entry->seen, SEEN_MAX) + 1;
    return 1 +
           (WEIGHT_MAX / (seen * seen * seen) / (1 + faults_until(entry->plan, entry->signal.at)));
}

struct archive_branch archive_choose(const struct archive *archive, uint64_t seed, uint64_t number)
{
    const struct chance chance = {chance_at(chance_key(seed, "fuzz.archive", ""), number)};
    const struct archive_entry *drawn[SIGNAL_KINDS] = {0}, *chosen = NULL;
    uint64_t sums[SIGNAL_KINDS] = {0}, sum = 0, draws = 0;
    uint32_t shares[SIGNAL_KINDS] = {0}, share = 0;

    /* One entry of each kind is drawn by its weight, and then one kind by the square of its
     * share. */
    for (uint32_t i = 0; i < archive->entries.count; i++) {
        const struct archive_entry *entry = signal_table_at(&archive->entries, i);
        const enum signal_kind kind = entry->signal.kind;
        const uint64_t weight = weight_of(entry);
        if (weight > 0) {
            const uint32_t own = is_promising(archive, entry) ? kinds[kind].share : SHARE_MIN;
            sums[kind] += weight;
            if (chance_hit(chance, draws++, weight, sums[kind])) {
                drawn[kind] = entry;
            }
            shares[kind] = MAX(shares[kind], own);
        }
    }

    for (uint32_t kind = 0; kind < SIGNAL_KINDS; kind++) {
        const uint64_t weight = (uint64_t)shares[kind] * shares[kind];
        sum += weight;
        if (weight > 0 && chance_hit(chance, draws++, weight, sum)) {
            chosen = drawn[kind];
        }
        share = MAX(share, shares[kind]);
    }
    if (chosen == NULL || !chance_hit(chance, draws++, share, SHARE_WHOLE)) {
        return (struct archive_branch){0};
    }

    const bool needs_faults = kinds[chosen->signal.kind].needs_faults;
    return (struct archive_branch){.plan = chosen->plan,
                                   .signal = chosen->signal,
                                   .is_urgent =
                                       !needs_faults && shares[chosen->signal.kind] > SHARE_MIN,
                                   .adds_faults = needs_faults || chance_hit(chance, draws, 1, 2)};
}

struct draft archive_child(const struct archive_branch *branch, uint64_t number)
{
    const sim_time from = branch->signal.at + (branch->signal.vm != SIM_NONE ? -1 : 1);
    return (struct draft){.parent = &branch->plan->root,
                          .step = DRAFT_FAULTS,
                          .number = number,
                          .from = from,
                          .inputs_from = MIN(branch->plan->first_start, from),
                          .branch = branch};
}
