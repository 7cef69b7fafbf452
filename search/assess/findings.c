#include "search/assess/findings.h"

#include "language/storage/scenario_places.h"
#include "search/assess/remedies.h"
#include "search/assess/words.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

enum { LEVEL_DOWN, LEVEL_DATA, LEVEL_RETURNS, LEVEL_UNSHOWN };
enum { SCOPE_ROUTINE, SCOPE_PART, SCOPE_WHOLE, SCOPES };

struct assess_finding *findings_add(struct assessment *a, struct blame blame, const char *key)
{
    struct assess_finding *finding = arena_alloc(a->arena, sizeof *finding);
    finding->blame = blame;
    finding->key = key != NULL ? key : assess_causes[blame.cause].name;
    if (key == NULL && blame.part.kind != SCENARIO_NO_PART) {
        finding->key =
            SAY(a, "%s/%s", finding->key, scenario_part_name(a->base->scenario, blame.part));
    }
    LIST_ADD(a->arena, a->findings, finding);
    return finding;
}

struct assess_finding *findings_of_cause(const struct assessment *a, struct blame blame)
{
    for (uint32_t i = 0; i < a->findings.count; i++) {
        const struct blame own = a->findings.items[i]->blame;
        if (own.cause == blame.cause && scenario_same_part(own.part, blame.part)) {
            return a->findings.items[i];
        }
    }
    return NULL;
}

void findings_group(struct assessment *a)
{
    EACH_EVENT(event, a->base) {
        EACH_HARM(harm, event) {
            if (harm->finding == NULL && harm->blame.cause != WHY_NONE &&
                event->family.kind < FIRST_PAIR) {
                struct assess_finding *known = findings_of_cause(a, harm->blame);
                harm->finding = known != NULL ? known : findings_add(a, harm->blame, NULL);
            }
        }
    }
}

/* ---- what a finding does ---- */

static uint32_t level_of(enum assess_effect effect)
{
    switch (effect) {
    case EFFECT_RETURNS:
        return LEVEL_RETURNS;
    case EFFECT_STOPS_REPLICA:
    case EFFECT_UNPROTECTED:
    case EFFECT_LOSES_WRITES:
    case EFFECT_LOSES_DATA:
    case EFFECT_LOSES_DISK:
        return LEVEL_DATA;
    default:
        return LEVEL_DOWN;
    }
}

/* The harms of a finding that have one effect in one kind of events. */
struct harm_group {
    enum event_kind kind;
    enum assess_effect effect;
    struct effect_tally sum;
};

/* Returns F1 and F2 as one number, which is lower for a graver group. */
static uint32_t class_of(const struct harm_group *group)
{
    if (group->kind >= FIRST_PAIR) {
        return LEVEL_UNSHOWN * SCOPES;
    }
    const uint32_t scope = group->kind >= EVENT_ARRAY ? SCOPE_WHOLE : SCOPE_PART;
    return (level_of(group->effect) * SCOPES) +
           (group->kind <= EVENT_PATCH ? SCOPE_ROUTINE : scope);
}

static int by_gravity(const void *left, const void *right)
{
    const struct harm_group *one = left;
    const struct harm_group *other = right;
    if (class_of(one) != class_of(other)) {
        return class_of(one) < class_of(other) ? -1 : 1;
    }
    if ((one->effect >= FIRST_LASTING_EFFECT) != (other->effect >= FIRST_LASTING_EFFECT)) {
        return one->effect > other->effect ? -1 : 1;
    }
    if (one->sum.vms.count != other->sum.vms.count) {
        return one->sum.vms.count > other->sum.vms.count ? -1 : 1;
    }
    return one->kind != other->kind ? (int)one->kind - (int)other->kind
                                    : (int)other->effect - (int)one->effect;
}

static bool are_same_vms(index_list one, index_list other)
{
    bool is_same = one.count == other.count && one.count > 0;
    for (uint32_t i = 0; i < one.count && is_same; i++) {
        is_same = index_list_has(other, one.items[i]);
    }
    return is_same;
}

/* Returns the gravest group in words, and the next one that has another effect. */
static const char *harm_words(const struct assessment *a, const struct harm_group *groups,
                              uint32_t count)
{
    const struct harm_group *first = &groups[0];
    const char *text = SAY(a, "%s%s", words_clause(a, first->effect, &first->sum),
                           words_when(a, first->effect, &first->sum));
    for (const struct harm_group *next = groups + 1; next < groups + count; next++) {
        if (next->effect == first->effect ||
            (next->kind == EVENT_CABLE && first->kind == EVENT_SWITCH)) {
            continue;
        }
        const char *when = words_when(a, next->effect, &next->sum);
        return are_same_vms(first->sum.vms, next->sum.vms)
                   ? SAY(a, "%s, and %s%s", text, words_verb(a, next->effect, &next->sum), when)
                   : SAY(a, "%s; %s%s", text, words_clause(a, next->effect, &next->sum), when);
    }
    return text;
}

static void take_groups(struct assessment *a, struct assess_finding *finding,
                        const struct harm_group *groups, uint32_t count)
{
    finding->has_harm = true;
    finding->rank_class = class_of(&groups[0]);
    finding->effect = groups[0].effect;
    finding->amount = groups[0].sum.most;
    finding->worst = groups[0].sum.worst;
    finding->before = harm_words(a, groups, count);

    family_list families = {};
    for (const struct harm_group *group = groups; group < groups + count; group++) {
        finding->needs_person |= group->effect >= FIRST_LASTING_EFFECT;
        family_list_add_once(a->arena, &families, group->sum.worst->family);
        for (uint32_t i = 0; i < group->sum.vms.count; i++) {
            index_list_add_once(a->arena, &finding->vms, group->sum.vms.items[i]);
        }
    }
    EACH_EVENT(event, a->base) {
        EACH_HARM(harm, event) {
            if (harm->finding == finding) {
                family_list_add_once(a->arena, &families, event->family);
            }
        }
    }
    finding->families = families;
}

void findings_describe(struct assessment *a, struct assess_finding *finding)
{
    LIST_OF(struct harm_group) groups = {};
    for (enum event_kind kind = 0; kind < EVENT_KINDS; kind++) {
        const struct tally tally = tally_of(
            a, a->base, (struct harm_filter){.kinds = EVENTS_OF(kind), .finding = finding});
        for (enum assess_effect effect = 0; effect < EFFECTS; effect++) {
            if (tally.of[effect].events > 0) {
                LIST_ADD(a->arena, groups, (struct harm_group){kind, effect, tally.of[effect]});
            }
        }
    }

    finding->rank_class = (LEVEL_UNSHOWN * SCOPES) + SCOPE_PART;
    if (groups.count > 0) {
        qsort(groups.items, groups.count, sizeof *groups.items, by_gravity);
        take_groups(a, finding, groups.items, groups.count);
    }
    if (finding->risks_data) {
        finding->rank_class = min_u32(finding->rank_class, (LEVEL_DATA * SCOPES) + SCOPE_PART);
    }
    if (finding->is_due) {
        finding->rank_class = (LEVEL_DOWN * SCOPES) + SCOPE_ROUTINE;
    }
    const char *subject = finding->brief != NULL ? finding->brief : finding->statement;
    finding->title = subject != NULL ? subject : finding->before;
    finding->why =
        finding->brief != NULL ? SAY(a, "%s.", finding->statement) : remedies_why(a, finding);
}

/* ---- the order ---- */

static int by_rank(const void *left, const void *right)
{
    const struct assess_finding *one = *(struct assess_finding *const *)left;
    const struct assess_finding *other = *(struct assess_finding *const *)right;
    if (one->needs_person != other->needs_person) {
        return one->needs_person ? -1 : 1;
    }
    if (one->rank_class != other->rank_class) {
        return one->rank_class < other->rank_class ? -1 : 1;
    }
    if (one->vms.count != other->vms.count) {
        return one->vms.count > other->vms.count ? -1 : 1;
    }
    return strcmp(one->key, other->key);
}

void findings_rank(struct assessment *a)
{
    if (a->findings.count > 0) {
        qsort((void *)a->findings.items, a->findings.count, sizeof(void *), by_rank);
    }
    for (uint32_t i = 0; i < a->findings.count; i++) {
        a->findings.items[i]->number = i + 1;
    }
}

struct assess_finding *findings_find(const struct assessment *a, const char *name)
{
    for (uint32_t i = 0; i < a->findings.count; i++) {
        struct assess_finding *finding = a->findings.items[i];
        if (strcmp(finding->key, name) == 0 || strcmp(SAY(a, "%u", finding->number), name) == 0) {
            return finding;
        }
    }
    return NULL;
}
