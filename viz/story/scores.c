/* viz/story/scores.c - finds the parts and the causes of a failure, and scores steps by them. */
#include "viz/story/scores.h"

#include "sim/basics.h"
#include "viz/history/failovers.h"
#include "viz/history/history_clusters.h"

#include <stdlib.h>
#include <string.h>

static const int32_t weight_scores[] = {
    [STEP_SYMPTOM] = 22, [STEP_MINOR] = 5, [STEP_ORDINARY] = 25, [STEP_MAJOR] = 40};

enum {
    SCORE_CAUSE = 20,   /* The step is among the failure's causes. */
    SCORE_AT_ONCE = 25, /* The step is a cause, and happens at the first wrong moment. */
    SCORE_SUBJECT = 20, /* The step concerns a part that the failure names. */
    SCORE_INVOLVED = 8, /* The step concerns another involved part. */
    SCORE_UNINVOLVED = -30,
    SCORE_FAULT = 45,
    SCORE_ORDER = 25,
    SCORE_PROMPT = 20,  /* The step is an order that a relevant effect follows within PROMPT_NS. */
    SCORE_OF_FAULT = 8, /* The step's direct cause is a fault. */
    SCORE_RECENT = 12,  /* The bonus for steps since the last fault or order. */
    SCORE_AGE = -6,     /* The change of that bonus for each fault or order further back. */
    SCORE_OLDEST = -40, /* The level at which that bonus stops falling. */
    SCORE_START_UP = -60, /* The step belongs to the start-up, before the first fault or order. */
    SCORE_AFTERMATH = -5, /* The step comes after the first wrong moment. */
    SCORE_RIVAL = 85, /* The minimum total score of the step with which the wrong step conflicts. */
    /* The minimum total score of a step that begins a quarter or more of a VM's downtime. */
    SCORE_LONG_WAIT = 95,
    /* The minimum total score of the start of a failed order, and of its first setbacks. */
    SCORE_SETBACK = 150,
    SCORE_WENT_WELL = -40, /* The step is about a VM that such an order had no trouble with. */
};

#define SETBACKS_RAISED 3U /* Of one order, beside its end. */
#define ORDERS_RAISED   2U
#define PROMPT_NS       (100 * SIM_MS)
/* Steps after this time no longer count as part of the start-up. */
#define START_UP_NS SIM_S

enum relation { UNINVOLVED, INVOLVED, SUBJECT };

struct inquiry {
    const struct steps *steps;
    const struct history *history;
    sim_time wrong_at;
    uint32_t before;    /* The number of steps up to `wrong_at`. */
    uint8_t *relations; /* An enum relation for each origin. */
    uint32_t origin_count;
    bool *is_cause; /* For each step, whether it is a cause of the failure. */
    bool has_subject, has_vm;
};

static void relate(struct inquiry *inquiry, uint32_t origin, enum relation relation)
{
    if (origin < inquiry->origin_count && inquiry->relations[origin] < relation) {
        inquiry->relations[origin] = (uint8_t)relation;
    }
}

/* Returns the closest relation of any of these parts to the failure. If the failure names no
 * part, everything counts as a subject. */
static enum relation relation_of(const struct inquiry *inquiry, const struct step_parts *parts)
{
    uint8_t closest = inquiry->has_subject ? UNINVOLVED : SUBJECT;
    for (uint32_t i = 0; i < parts->count; i++) {
        uint8_t relation = inquiry->relations[parts->origins[i]];
        if (relation > closest) {
            closest = relation;
        }
    }
    return (enum relation)closest;
}

static bool is_of_other_vm(const struct inquiry *inquiry, const struct step *step)
{
    return inquiry->has_vm && step->vm != SIM_NONE && inquiry->relations[step->vm] != SUBJECT;
}

/* Marks as subjects the parts that the failure names, and the VMs of the actions among them. */
static void find_subjects(struct inquiry *inquiry, const struct history_mark *failure)
{
    struct step_parts named = step_parts_of_failure(inquiry->history, failure);
    for (uint32_t i = 0; i < named.count; i++) {
        uint32_t vm = step_vm_of(inquiry->history, named.origins[i]);
        relate(inquiry, named.origins[i], SUBJECT);
        relate(inquiry, vm, SUBJECT);
        inquiry->has_vm |= vm != SIM_NONE;
    }
    inquiry->has_subject = named.count > 0;
}

static void mark_causes(struct inquiry *inquiry, uint32_t step)
{
    for (; step != SIM_NONE && !inquiry->is_cause[step]; step = inquiry->steps->items[step].cause) {
        inquiry->is_cause[step] = true;
    }
}

/* Marks the failure's causes, starting from the records of the first wrong moment. A missed
 * deadline has no such record, so the last step that concerns a subject is a starting point too. */
static void find_causes(struct inquiry *inquiry)
{
    const struct history *history = inquiry->history;
    const struct steps *steps = inquiry->steps;
    for (uint32_t i = history_event_at(history, inquiry->wrong_at);
         i != SIM_NONE && history->events[i].at == inquiry->wrong_at; i--) {
        uint32_t step = steps->of_event[i];
        if (step != SIM_NONE && !is_of_other_vm(inquiry, &steps->items[step]) &&
            inquiry->wrong_at < history->end) {
            mark_causes(inquiry, step);
        }
    }
    for (uint32_t i = inquiry->before; i-- > 0;) {
        const struct step *step = &steps->items[i];
        if (relation_of(inquiry, &step->parts) == SUBJECT && !is_of_other_vm(inquiry, step)) {
            mark_causes(inquiry, i);
            return;
        }
    }
}

static bool is_in_cluster_of_subject(const struct inquiry *inquiry, uint32_t machine)
{
    const struct history *history = inquiry->history;
    bool is = !inquiry->has_vm;
    for (uint32_t vm = 0; vm < history->vm_count && !is; vm++) {
        is = inquiry->relations[history->vms[vm].origin] == SUBJECT &&
             cluster_group_on(history, vm, machine) != NULL;
    }
    return is && history->machines[machine].member != NULL;
}

/* Marks as involved the parts that share a step with a subject or take part in a cause, and the
 * parts that all depend on: arrays, and the voters of the subjects' clusters. */
static void find_involved(struct inquiry *inquiry)
{
    for (uint32_t i = 0; i < inquiry->before; i++) {
        const struct step *step = &inquiry->steps->items[i];
        if (inquiry->is_cause[i] || relation_of(inquiry, &step->parts) == SUBJECT) {
            for (uint32_t j = 0; j < step->parts.count; j++) {
                relate(inquiry, step->parts.origins[j], INVOLVED);
            }
        }
    }
    for (uint32_t i = 0; i < inquiry->history->machine_count; i++) {
        const struct history_machine *machine = &inquiry->history->machines[i];
        relate(inquiry, is_in_cluster_of_subject(inquiry, i) ? machine->origin : machine->array,
               INVOLVED);
    }
}

/* Returns a step's score before the adjustments for its age. */
static int32_t score_of(const struct inquiry *inquiry, uint32_t index)
{
    static const int32_t relation_scores[] = {
        [UNINVOLVED] = SCORE_UNINVOLVED, [INVOLVED] = SCORE_INVOLVED, [SUBJECT] = SCORE_SUBJECT};
    const struct step *step = &inquiry->steps->items[index];
    enum relation relation = relation_of(inquiry, &step->parts);
    if (step_repeats_fault(inquiry->steps, step)) {
        return SCORE_UNINVOLVED;
    }
    if (is_of_other_vm(inquiry, step)) {
        relation = UNINVOLVED;
    } else if (relation == UNINVOLVED && step_is_input(step) && step->parts.count <= 1) {
        /* An input that names no machine may act on a whole network or cluster. */
        relation = INVOLVED;
    }
    int32_t score = weight_scores[step->rule->weight] + relation_scores[relation];
    if (step->role == STEP_FAULT) {
        score += SCORE_FAULT;
    } else if (step->role == STEP_ORDER) {
        score += SCORE_ORDER;
    } else {
        score += 0;
    }
    if (inquiry->is_cause[index]) {
        score += SCORE_CAUSE + (step->until == inquiry->wrong_at ? SCORE_AT_ONCE : 0);
    }
    if (step->role == STEP_EFFECT && step->cause != SIM_NONE &&
        inquiry->steps->items[step->cause].role == STEP_FAULT) {
        score += SCORE_OF_FAULT;
    }
    return score;
}

/* Raises the score of orders that a relevant effect follows promptly. An order that goes through
 * the cluster database is not among the recorded causes of its effects. */
static void score_prompt_orders(const struct inquiry *inquiry, int32_t *scores)
{
    sim_time next_effect = SIM_NEVER;
    for (uint32_t i = inquiry->before; i-- > 0;) {
        const struct step *step = &inquiry->steps->items[i];
        if (step->role == STEP_EFFECT && scores[i] >= SCORE_WORTH_TELLING) {
            next_effect = step->at;
        } else if (step->role == STEP_ORDER && !inquiry->is_cause[i] && step->at > 0 &&
                   next_effect - step->at <= PROMPT_NS) {
            scores[i] += SCORE_PROMPT;
        }
    }
}

/* Favors the steps since the latest faults and orders if the story leads to a particular moment
 * (`has_moment`), and lowers the scores of start-up steps. */
static void score_ages(const struct inquiry *inquiry, bool has_moment, int32_t *scores)
{
    const struct step *items = inquiry->steps->items;
    uint32_t first_input = 0;
    int32_t age = SCORE_RECENT;
    sim_time aged_at = SIM_NEVER;
    for (uint32_t i = inquiry->before; i-- > 0;) {
        bool counts = step_is_input(&items[i]) && scores[i] >= SCORE_WORTH_TELLING;
        if (has_moment) {
            scores[i] += age;
        }
        if (counts && items[i].at != aged_at && age > SCORE_OLDEST) {
            age += SCORE_AGE;
            aged_at = items[i].at;
        }
        if (counts && items[i].at > 0) {
            first_input = i;
        }
    }
    for (uint32_t i = 0; i < first_input; i++) {
        bool is_start_up = items[i].at < START_UP_NS && !step_is_input(&items[i]);
        if (is_start_up) {
            scores[i] += SCORE_START_UP;
        }
    }
}

/* Raises the score of the previous step of the same kind as the wrong step. Many failures are a
 * conflict between two instances, leaders or restarts, of which the first may be long ago. */
static void score_rivals(const struct inquiry *inquiry, sim_time since, int32_t *scores)
{
    const struct step *items = inquiry->steps->items, *wrong = NULL;
    for (uint32_t i = inquiry->before; i-- > 0 && items[i].at >= since;) {
        const struct step *step = &items[i];
        if (step->rule->weight != STEP_MAJOR || relation_of(inquiry, &step->parts) != SUBJECT) {
            continue;
        }
        if (wrong == NULL && step->at == inquiry->wrong_at && step->role == STEP_EFFECT) {
            wrong = step;
        } else if (wrong != NULL && step->rule == wrong->rule && step->vm == wrong->vm) {
            scores[i] = max_i32(scores[i], SCORE_RIVAL);
            return;
        }
    }
}

/* Raises the scores of the boot or membership steps that begin this part of the failover to at
 * least SCORE_LONG_WAIT. */
static void score_wait(const struct inquiry *inquiry, const struct failover *failover,
                       const struct failover_part *part, int32_t *scores)
{
    const char *kind = part->step == FAILOVER_BOOTS ? "group.boots" : "cluster.member";
    for (uint32_t i = 0; i < inquiry->steps->count; i++) {
        const struct step *step = &inquiry->steps->items[i];
        if (step->at == part->from && strcmp(step->kind, kind) == 0 &&
            scores[i] < SCORE_LONG_WAIT &&
            (step->vm == SIM_NONE || step->vm == inquiry->history->vms[failover->vm].origin)) {
            scores[i] = SCORE_LONG_WAIT;
        }
    }
}

/* Raises the scores of the steps that begin the long parts of the longest failover of a VM that
 * the failure concerns. */
static void score_waits(const struct inquiry *inquiry, int32_t *scores)
{
    const struct history *history = inquiry->history;
    struct failover longest = {0};
    for (struct failover one = {0}; failover_next(history, &one);) {
        if (one.vm != SIM_NONE && one.from <= inquiry->wrong_at &&
            one.until - one.from > longest.until - longest.from &&
            relation_of(inquiry, &(struct step_parts){{history->vms[one.vm].origin}, 1}) ==
                SUBJECT) {
            longest = one;
        }
    }
    for (struct failover_part part = {0}; failover_next_part(history, &longest, &part);) {
        if (part.until - part.from >= (longest.until - longest.from) / 4) {
            score_wait(inquiry, &longest, &part, scores);
        }
    }
}

/* Returns whether a step is a setback of this order, or of one of its migrations. */
static bool is_setback_of(const struct history *history, const struct step *step, uint32_t order)
{
    return step->is_setback &&
           (step->action == order || history->actions[step->action].drain == order);
}

static bool has_part(const struct step_parts *parts, uint32_t origin)
{
    bool has = false;
    for (uint32_t i = 0; i < parts->count; i++) {
        has |= parts->origins[i] == origin;
    }
    return has;
}

/* Raises the scores of an order's start, first setbacks and last setback, if it had any and they
 * bear on the failure. Returns whether it did. */
static bool score_order(const struct inquiry *inquiry, uint32_t start, uint32_t end,
                        int32_t *scores)
{
    const struct step *items = inquiry->steps->items;
    uint32_t raised[SETBACKS_RAISED + 2] = {start}, count = 1;
    bool bears = relation_of(inquiry, &items[start].parts) == SUBJECT;
    const sim_time until = inquiry->history->actions[items[start].action].until;
    for (uint32_t i = start; i < end && items[i].at <= until; i++) {
        if (is_setback_of(inquiry->history, &items[i], items[start].action)) {
            count -= count == SETBACKS_RAISED + 2;
            raised[count++] = i;
            bears |= relation_of(inquiry, &items[i].parts) == SUBJECT;
        }
    }
    if (count == 1 || !bears) {
        return false;
    }
    for (uint32_t i = start; i <= raised[count - 1]; i++) {
        bool is_named = items[i].vm == SIM_NONE || inquiry->relations[items[i].vm] == SUBJECT;
        for (uint32_t j = 0; j < count && !is_named; j++) {
            is_named = has_part(&items[raised[j]].parts, items[i].vm);
        }
        if (!is_named && !step_is_input(&items[i])) {
            scores[i] += SCORE_WENT_WELL;
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        scores[raised[i]] = max_i32(scores[raised[i]], SCORE_SETBACK);
    }
    return true;
}

/* Makes room in the story for the steps at which the last orders gave up. */
static void score_setbacks(const struct inquiry *inquiry, int32_t *scores)
{
    const struct step *items = inquiry->steps->items;
    uint32_t end = inquiry->steps->count, orders = 0;
    while (end > 0 && !items[end - 1].is_setback) {
        end--;
    }
    for (uint32_t i = inquiry->before; i-- > 0 && orders < ORDERS_RAISED;) {
        orders += items[i].role == STEP_ORDER && score_order(inquiry, i, end, scores);
    }
}

int32_t *scores_new(const struct steps *steps, const struct history_mark *failure,
                    sim_time wrong_at)
{
    const struct history *history = steps->history;
    struct inquiry inquiry = {.steps = steps,
                              .history = history,
                              .wrong_at = wrong_at,
                              .origin_count = recording_origin_count(history->recording)};
    int32_t *scores = checked_calloc(steps->count + 1, sizeof *scores);
    inquiry.relations = checked_calloc(inquiry.origin_count + 1, sizeof *inquiry.relations);
    inquiry.is_cause = checked_calloc(steps->count + 1, sizeof *inquiry.is_cause);

    while (inquiry.before < steps->count && steps->items[inquiry.before].at <= wrong_at) {
        inquiry.before++;
    }
    if (failure != NULL) {
        find_subjects(&inquiry, failure);
        find_causes(&inquiry);
        find_involved(&inquiry);
    }

    for (uint32_t i = 0; i < steps->count; i++) {
        scores[i] = score_of(&inquiry, i) + (i < inquiry.before ? 0 : SCORE_AFTERMATH);
    }
    score_prompt_orders(&inquiry, scores);
    score_ages(&inquiry, failure != NULL || !history->complete, scores);
    if (failure != NULL) {
        score_rivals(&inquiry, failure->is_oracle ? 0 : START_UP_NS, scores);
    }
    if (failure == NULL || !failure->is_oracle) {
        score_waits(&inquiry, scores);
        score_setbacks(&inquiry, scores);
    }

    free(inquiry.relations);
    free(inquiry.is_cause);
    return scores;
}
