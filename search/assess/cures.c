#include "search/assess/cures.h"

#include "search/assess/findings.h"
#include "search/assess/remedies.h"
#include "search/assess/trials.h"
#include "search/assess/variants.h"
#include "search/assess/weak_points.h"
#include "search/assess/words.h"
#include "sim/basics.h"

#include <string.h>

/* The remedy of a finding that needs no person is first tried on so many of its events. A proof runs
 * so many at full size. */
#define SAMPLED_FAMILIES 2U

/* ---- comparing harms ---- */

bool cures_is_shorter(sim_time ns, sim_time than_ns)
{
    return ns < than_ns - (than_ns / 10);
}

static bool is_interruption(enum assess_effect effect)
{
    return effect == EFFECT_RETURNS || effect == EFFECT_STARVES || effect == EFFECT_DISK_ERRORS ||
           effect >= EFFECT_CUT_OFF;
}

/* Returns whether a VM that had the effect `before` is no better off with `after`. */
static bool continues(enum assess_effect before, enum assess_effect after)
{
    return before == after || (before != EFFECT_BLOCKS && after >= EFFECT_CUT_OFF) ||
           (is_interruption(before) && is_interruption(after) && after > before);
}

/* Returns whether a VM that had the effect `before` is no worse off with `after`. */
static bool covers(enum assess_effect before, enum assess_effect after)
{
    return before == after || before >= EFFECT_CUT_OFF ||
           (before == EFFECT_LOSES_DATA && after == EFFECT_LOSES_WRITES) ||
           (after == EFFECT_RETURNS && (is_interruption(before) || before == EFFECT_BLOCKS));
}

const struct assess_harm *cures_find_again(const struct variant *variant, struct family family,
                                           const struct assess_harm *harm)
{
    const struct assess_harm *worst = NULL;
    EACH_EVENT(event, variant) {
        if (!family_is(event->family, family)) {
            continue;
        }
        EACH_HARM(other, event) {
            if (other->vm == harm->vm && continues(harm->effect, other->effect) &&
                (worst == NULL || other->effect != harm->effect || other->amount > worst->amount)) {
                worst = other;
            }
        }
    }
    return worst;
}

static bool has_run(const struct variant *variant, struct family family)
{
    EACH_EVENT(event, variant) {
        if (family_is(event->family, family) && event->outcome != NULL) {
            return true;
        }
    }
    return false;
}

static uint32_t lasting_count(const struct variant *variant, struct family family)
{
    uint32_t count = 0;
    EACH_EVENT(event, variant) {
        EACH_HARM(harm, event) {
            count += family_is(event->family, family) && harm->effect >= FIRST_LASTING_EFFECT;
        }
    }
    return count;
}

/* Returns whether the base has nothing as bad for that VM. Of like cables and drives the base may have
 * run another one, whose VMs are others; then any VM counts. */
static bool is_new_harm(const struct assessment *a, const struct assess_event *event,
                        const struct assess_harm *harm)
{
    bool has_same_event = false;
    bool has_own = false;
    bool has_any = false;
    EACH_EVENT(before, a->base) {
        if (!family_is(before->family, event->family)) {
            continue;
        }
        has_same_event |= strcmp(before->title, event->title) == 0;
        EACH_HARM(earlier, before) {
            has_any |= covers(earlier->effect, harm->effect);
            has_own |= covers(earlier->effect, harm->effect) && earlier->vm == harm->vm;
        }
    }
    const bool is_sampled = event->family.kind == EVENT_CABLE || event->family.kind == EVENT_DRIVE;
    return is_sampled && !has_same_event ? !has_any : !has_own;
}

static bool is_known_cause(const struct assessment *a, enum assess_cause cause)
{
    EACH_EVENT(event, a->base) {
        EACH_HARM(harm, event) {
            if (harm->blame.cause == cause && cause != WHY_UNEXPLAINED) {
                return true;
            }
        }
    }
    return false;
}

/* Lists the side effects, and returns whether they reject the remedy (C2). */
static bool find_side_effects(const struct assessment *a, struct remedy *remedy)
{
    bool rejects = false;
    remedy->side_effects = (text_list){};
    for (enum event_kind kind = 0; kind < FIRST_PAIR; kind++) {
        struct tally tally = {};
        EACH_EVENT(event, remedy->variant) {
            EACH_HARM(harm, event) {
                /* In a full cluster, any change of timing changes which VMs find no room. */
                const bool is_other_victim = harm->blame.cause == WHY_MEMORY &&
                                             event->family.kind == kind &&
                                             lasting_count(remedy->variant, event->family) <=
                                                 lasting_count(a->base, event->family);
                if (event->family.kind != kind || harm->blame.cause == WHY_NONE ||
                    is_other_victim || !is_new_harm(a, event, harm)) {
                    continue;
                }
                struct effect_tally *sum = &tally.of[harm->effect];
                tally_add(a, sum, harm);
                sum->events += sum->worst != event;
                sum->worst = event;
                rejects |=
                    (harm->effect >= FIRST_LASTING_EFFECT || harm->effect == EFFECT_RETURNS) &&
                    !is_known_cause(a, harm->blame.cause);
            }
        }
        for (enum assess_effect effect = EFFECTS; effect-- > 0;) {
            const struct effect_tally *sum = &tally.of[effect];
            if (sum->events > 0) {
                LIST_ADD(a->arena, remedy->side_effects,
                         SAY(a, "%s%s", words_clause(a, effect, sum), words_when(a, effect, sum)));
            }
        }
    }
    return rejects;
}

/* Returns what has become of the finding's harms in `before`, by C1. */
static enum remedy_result compare(const struct assess_finding *finding,
                                  const struct variant *before, const struct variant *after)
{
    uint32_t count = 0;
    uint32_t gone = 0;
    uint32_t shorter = 0;
    EACH_EVENT(event, before) {
        if (!has_run(after, event->family)) {
            continue;
        }
        EACH_HARM(harm, event) {
            if (harm->finding == finding) {
                const struct assess_harm *again = cures_find_again(after, event->family, harm);
                count++;
                gone += again == NULL;
                shorter += again != NULL && again->effect == harm->effect &&
                           cures_is_shorter(again->amount, harm->amount);
            }
        }
    }
    if (count == 0) {
        return REMEDY_NOT_SHOWN;
    }
    if (gone == count) {
        return REMEDY_CURES;
    }
    return gone + shorter > 0 ? REMEDY_REDUCES : REMEDY_NO_EFFECT;
}

/* ---- judging a remedy ---- */

/* Returns the first patch night that has run in the variant and concerns the finding, or NULL. */
static const struct assess_event *night_of(const struct variant *variant,
                                           const struct assess_finding *finding)
{
    EACH_EVENT(event, variant) {
        const enum event_kind kind = event->family.kind;
        const bool is_own =
            family_list_has(finding->families, event->family) ||
            (finding->blame.cause == WHY_MIGRATION_NETWORK &&
             family_is(event->family, (struct family){EVENT_PATCH, finding->blame.part}));
        if ((kind == EVENT_PATCH || kind == EVENT_BUSY_PATCH) && is_own && event->outcome != NULL) {
            return event;
        }
    }
    return NULL;
}

static const char *after_words(const struct assessment *a, const struct assess_finding *finding,
                               const struct variant *variant)
{
    const struct assess_event *night = night_of(variant, finding);
    if (night != NULL && (!finding->has_harm || finding->effect == EFFECT_BLOCKS)) {
        const struct outcome_head *head = &night->outcome->head;
        const bool is_held_by_others = finding->has_harm && head->patched < head->hosts &&
                                       compare(finding, a->base, variant) == REMEDY_CURES;
        return SAY(a, "%s%s", words_patch(a, head),
                   is_held_by_others ? ", because other findings still block it" : "");
    }
    if (!finding->has_harm) {
        return NULL;
    }

    struct tally tally =
        tally_of(a, variant,
                 (struct harm_filter){.kinds = EVENTS_OF(finding->worst->family.kind),
                                      .families = &finding->families,
                                      .vms = &finding->vms});
    /* Of a lesser finding only its own effect is told, because other findings have the rest. */
    for (enum assess_effect effect = 0; effect < EFFECTS; effect++) {
        const bool is_heir = effect <= finding->effect && covers(finding->effect, effect) &&
                             effect != EFFECT_STOPS_REPLICA && effect != EFFECT_UNPROTECTED;
        if (!is_heir &&
            (finding->effect < FIRST_LASTING_EFFECT || !continues(finding->effect, effect))) {
            tally.of[effect].events = 0;
        }
    }
    const struct effect_tally *back = &tally.of[EFFECT_RETURNS];
    bool is_only_back = back->events > 0 && finding->effect > EFFECT_RETURNS;
    for (enum assess_effect effect = FIRST_LASTING_EFFECT; effect < EFFECTS; effect++) {
        is_only_back &= tally.of[effect].events == 0;
    }
    if (is_only_back) {
        const char *lost = tally.of[EFFECT_LOSES_WRITES].events > 0
                               ? SAY(a, ", without %s of writes",
                                     words_time(a, tally.of[EFFECT_LOSES_WRITES].most))
                               : "";
        return SAY(a, "back after %s%s", words_time(a, back->most), lost);
    }
    return words_tally(a, &tally, 1);
}

static void judge_remedy(const struct assessment *a, const struct assess_finding *finding,
                         struct remedy *remedy)
{
    const struct variant *variant = remedy->variant;
    EACH_EVENT(event, variant) {
        if (trials_doubt(a, event) != NULL) {
            remedy->result = REMEDY_NOT_RUN;
            remedy->after = trials_doubt(a, event);
            return;
        }
    }

    remedy->result = compare(finding, a->base, variant);
    remedy->after = after_words(a, finding, variant);
    const struct assess_event *night = night_of(variant, finding);
    if (remedy->result == REMEDY_NOT_SHOWN && night != NULL && !finding->has_harm) {
        const sim_time before_ns = night_of(a->base, finding)->outcome->head.took;
        const bool is_shorter = night->outcome->head.took < before_ns - (before_ns / 50);
        remedy->result = is_shorter ? REMEDY_CURES : REMEDY_NO_EFFECT;
        remedy->after = SAY(a, "%s, not %s", remedy->after, words_time(a, before_ns));
    }
    if (finding->checked != NULL && weak_point_remains(finding, variant)) {
        remedy->result = remedy->result >= REMEDY_REDUCES ? REMEDY_REDUCES : REMEDY_NO_EFFECT;
    } else if (finding->checked != NULL && remedy->result == REMEDY_NOT_SHOWN) {
        remedy->result = REMEDY_CURES;
        remedy->after = "its check passes";
    }
    if (find_side_effects(a, remedy)) {
        remedy->result = REMEDY_HARMS;
    }
}

/* ---- running remedies ---- */

/* Returns whether a weak point could be the reason for this harm. The ordinary restart after a host's
 * death has its own finding. */
static bool is_claimable(const struct assess_event *event, const struct assess_harm *harm)
{
    return harm->effect >= FIRST_LASTING_EFFECT ||
           (harm->blame.cause != WHY_NONE && harm->effect == EFFECT_RETURNS &&
            harm->blame.cause != WHY_FAILOVER_WAIT && event->family.kind != EVENT_PATCH);
}

static family_list families_to_try(const struct assessment *a, const struct assess_finding *finding)
{
    family_list families = {};
    for (uint32_t i = 0; i < finding->families.count; i++) {
        if (finding->needs_person || i < SAMPLED_FAMILIES) {
            family_list_add_once(a->arena, &families, finding->families.items[i]);
        }
    }

    const struct scenario_part part = finding->blame.part;
    const uint32_t own_kinds = assess_causes[finding->blame.cause].guards |
                               (finding->checked != NULL ? finding->shown_by : 0);
    EACH_EVENT(event, a->base) {
        const uint32_t kind = EVENTS_OF(event->family.kind);
        const bool has_own_part =
            family_is(event->family, (struct family){event->family.kind, part});
        bool is_tried = has_own_part && (own_kinds & kind) != 0;
        EACH_HARM(harm, event) {
            /* Any blemish may be what explains a harm without a recorded cause. */
            const bool is_suspect =
                (harm->blame.cause == WHY_UNEXPLAINED && finding->blame.cause == WHY_STATE) ||
                ((finding->shown_by & kind) != 0 &&
                 (part.kind != SCENARIO_VM || harm->vm == part.index));
            is_tried |= is_suspect && harm->finding == NULL && event->family.kind < FIRST_PAIR &&
                        is_claimable(event, harm);
        }
        if (is_tried) {
            family_list_add_once(a->arena, &families, event->family);
        }
    }
    return families;
}

/* Asks for the runs of a candidate. Returns false if the scenario cannot have it. */
static bool ask_for(struct assessment *a, const struct assess_finding *finding,
                    struct remedy *remedy)
{
    if (remedy->variant == NULL && remedy->sets.count > 0) {
        remedy->variant = variant_new(a, a->base, remedy->sets, a->base->terms);
        if (remedy->variant->scenario == NULL) {
            remedy->after = SAY(a, "The model refuses it: %s.", remedy->variant->refusal);
        } else if (finding->checked != NULL) {
            LIST_ADD(a->arena, remedy->variant->asked_checks, finding->checked->check);
        }
    }
    if (remedy->variant == NULL || remedy->variant->scenario == NULL) {
        return false;
    }
    trials_ask(remedy->variant, families_to_try(a, finding));
    return true;
}

static uint32_t claimable_count(const struct variant *variant, struct family family)
{
    uint32_t count = 0;
    EACH_EVENT(event, variant) {
        EACH_HARM(harm, event) {
            count += family_is(event->family, family) && is_claimable(event, harm);
        }
    }
    return count;
}

/* A remedy can also just change which VM is hit, so a family has to end up with fewer harms. */
static void claim(struct assessment *a, struct assess_finding *finding,
                  const struct variant *variant)
{
    EACH_EVENT(event, variant) {
        if (trials_doubt(a, event) != NULL) {
            return;
        }
    }
    EACH_EVENT(event, a->base) {
        if (event->family.kind >= FIRST_PAIR || !has_run(variant, event->family) ||
            claimable_count(variant, event->family) >= claimable_count(a->base, event->family)) {
            continue;
        }
        EACH_HARM(harm, event) {
            if (harm->finding == NULL && is_claimable(event, harm) &&
                cures_find_again(variant, event->family, harm) == NULL) {
                harm->finding = finding;
            }
        }
    }
}

void cures_claim_harms(struct assessment *a)
{
    LIST_OF(struct assess_finding *) claimants = {};
    for (uint32_t i = 0; i < a->findings.count; i++) {
        struct assess_finding *finding = a->findings.items[i];
        if (finding->blame.cause == WHY_STATE && finding->remedies.count > 0 &&
            ask_for(a, finding, &finding->remedies.items[0])) {
            LIST_ADD(a->arena, claimants, finding);
        }
    }
    (void)trials_run(a, "mending today's state");
    for (uint32_t i = 0; i < claimants.count; i++) {
        claim(a, claimants.items[i], claimants.items[i]->remedies.items[0].variant);
    }
}

/* Advice that could not be run is better than a remedy that was seen to fail. */
static int worth_of(const struct remedy *remedy)
{
    const bool is_advice = remedy->sets.count == 0;
    return is_advice ? (2 * REMEDY_NO_EFFECT) + 1 : 2 * (int)remedy->result;
}

static bool is_settled(const struct assess_finding *finding)
{
    const enum remedy_result enough =
        assess_causes[finding->blame.cause].takes_part ? REMEDY_REDUCES : REMEDY_CURES;
    return finding->remedy != NULL && finding->remedy->result >= enough;
}

void cures_try(struct assessment *a, const struct assess_finding *only)
{
    uint32_t rounds = 0;
    for (uint32_t i = 0; i < a->findings.count; i++) {
        rounds = max_u32(rounds, a->findings.items[i]->remedies.count);
    }

    for (uint32_t round = 0; round < rounds && a->signal == 0; round++) {
        LIST_OF(struct assess_finding *) open = {};
        for (uint32_t i = 0; i < a->findings.count; i++) {
            struct assess_finding *finding = a->findings.items[i];
            if (round < finding->remedies.count && !is_settled(finding) &&
                (only == NULL || finding == only)) {
                (void)ask_for(a, finding, &finding->remedies.items[round]);
                LIST_ADD(a->arena, open, finding);
            }
        }
        (void)trials_run(a, "trying remedies");
        for (uint32_t i = 0; i < open.count; i++) {
            struct assess_finding *finding = open.items[i];
            struct remedy *remedy = &finding->remedies.items[round];
            if (remedy->variant != NULL && remedy->variant->scenario != NULL) {
                judge_remedy(a, finding, remedy);
            }
            if (round == 0 || worth_of(remedy) > worth_of(finding->remedy)) {
                finding->remedy = remedy;
            }
        }
    }
}

/* ---- proofs ---- */

struct proof {
    struct assess_finding *finding;
    family_list families;  /* Those that run at full size. */
    struct variant *after; /* NULL if none does. */
};

static struct variant *full_size_of(struct assessment *a, const struct variant *variant)
{
    struct assess_terms terms = variant->terms;
    terms.scale = 1;
    return variant_new(a, variant, (text_list){}, terms);
}

static family_list faults_of(const struct assessment *a, const struct assess_finding *finding)
{
    family_list families = {};
    for (uint32_t i = 0; i < finding->families.count && families.count < SAMPLED_FAMILIES; i++) {
        const struct family family = finding->families.items[i];
        if (family.kind != EVENT_PATCH && family.kind != EVENT_BUSY_PATCH) {
            LIST_ADD(a->arena, families, family);
        }
    }
    return families;
}

/* Gives the harms at full size the findings that they have in the base. */
static void copy_findings(const struct assessment *a, const struct variant *full)
{
    EACH_EVENT(event, full) {
        EACH_HARM(harm, event) {
            const struct assess_harm *scaled = cures_find_again(a->base, event->family, harm);
            harm->finding =
                scaled != NULL && scaled->effect == harm->effect ? scaled->finding : NULL;
        }
    }
}

static void judge_full_size(const struct assessment *a, const struct proof *proof,
                            const struct variant *before)
{
    struct remedy *remedy = proof->finding->remedy;
    const struct variant *const variants[] = {before, proof->after};
    for (size_t i = 0; i < ARRAY_LENGTH(variants); i++) {
        EACH_EVENT(event, variants[i]) {
            if (family_list_has(proof->families, event->family) && trials_doubt(a, event) != NULL) {
                remedy->full_size_doubt = trials_doubt(a, event);
                return;
            }
        }
    }

    const enum remedy_result result = compare(proof->finding, before, proof->after);
    remedy->has_full_size = result >= remedy->result;
    if (result == REMEDY_NOT_SHOWN) {
        remedy->full_size_doubt = "At full size, the harm does not show even without the remedy.";
    } else if (!remedy->has_full_size) {
        remedy->result = result;
        remedy->after = after_words(a, proof->finding, proof->after);
        remedy->full_size_doubt = "At full size, the remedy does less than the estimate said.";
    }
}

void cures_prove(struct assessment *a, struct assess_finding *only)
{
    const bool is_scaled = a->base->terms.scale > 1;
    struct variant *before = is_scaled ? full_size_of(a, a->base) : a->base;
    LIST_OF(struct proof) proofs = {};
    for (uint32_t i = 0; i < a->findings.count; i++) {
        struct proof proof = {.finding = a->findings.items[i]};
        const struct remedy *remedy = proof.finding->remedy;
        if ((only != NULL && proof.finding != only) || remedy == NULL ||
            remedy->result < REMEDY_NOT_SHOWN) {
            continue;
        }
        trials_ask_kinds(remedy->variant, EVENTS_OF(FIRST_PAIR) - 1);
        trials_ask(remedy->variant, proof.finding->families);
        proof.families = faults_of(a, proof.finding);
        if (is_scaled && proof.finding->has_harm && proof.families.count > 0) {
            proof.after = full_size_of(a, remedy->variant);
            trials_ask(before, proof.families);
            trials_ask(proof.after, proof.families);
        }
        LIST_ADD(a->arena, proofs, proof);
    }
    if (!trials_run(a, "proving remedies")) {
        return;
    }

    if (is_scaled) {
        copy_findings(a, before);
    }
    for (uint32_t i = 0; i < proofs.count; i++) {
        struct remedy *remedy = proofs.items[i].finding->remedy;
        judge_remedy(a, proofs.items[i].finding, remedy);
        remedy->has_all_events = remedy->result != REMEDY_NOT_RUN;
        remedy->has_full_size = !is_scaled;
        if (proofs.items[i].after != NULL && remedy->result >= REMEDY_REDUCES) {
            judge_full_size(a, &proofs.items[i], before);
        }
    }
}
