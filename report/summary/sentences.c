/* report/summary/sentences.c - sorts and joins the sentences of a report. */
#include "report/summary/sentences.h"

#include "report/summary/name_list.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* The most entries in a list of names without harm. A range is one entry. */
#define NAMES_TOLD 8U

/* ---- collecting ---- */

/* Returns the properties that measure a kind of harm, or NULL. */
static const char *properties_of(enum harm harm)
{
    switch (harm) {
    case HARM_INTERRUPTION:
    case HARM_STILL_DOWN:
        return PROPERTIES_OF_DOWNTIME;
    case HARM_LOST_DATA:
        return "@(ledger.*|replica.lost*)";
    case HARM_UNPROTECTED:
    case HARM_AT_RISK:
        return "@(health|copies*|replica.!(lost*))";
    default:
        return NULL;
    }
}

void sentences_add(struct sentences *all, const struct report_text *text,
                   struct sentence_traits traits)
{
    if (all->count == all->capacity) {
        all->capacity = (2 * all->capacity) + 32;
        struct sentence *items = checked_realloc(all->items, all->capacity * sizeof *items);
        all->items = items;
    }

    struct arena *arena = &all->arena;
    const char *whole = arena_print(arena, "%s", text->bytes);
    const char *subject = arena_copy(arena, whole, text->subject_length);
    const bool has_own_figures = traits.like != NULL;
    const bool has_gist = text->gist_length > 0;
    traits.name = has_own_figures ? arena_print(arena, "%s", traits.name) : subject;
    traits.like =
        has_own_figures ? arena_print(arena, "%s", traits.like) : whole + text->subject_length;

    all->items[all->count] =
        (struct sentence){.text = whole,
                          .traits = traits,
                          .said = all->count,
                          .topic = all->topic,
                          .item = all->item,
                          .item_index = all->item_index,
                          .gist = {has_gist ? arena_copy(arena, whole, text->gist_length) : whole,
                                   has_gist && text->subject_length == 0},
                          .has_own_figures = has_own_figures,
                          .entry = SIM_NONE,
                          .began_at = SIM_NEVER,
                          .named_fault = SIM_NONE};
    all->count++;

    if (all->item != NULL) {
        sentences_explain(all, all->item, "*");
    }
    if (properties_of(traits.harm) != NULL) {
        sentences_explain(all, subject, properties_of(traits.harm));
        sentences_explain(all, traits.name, properties_of(traits.harm));
    }
}

struct sentence *sentences_last(struct sentences *all)
{
    SIM_ASSERT(all->count > 0);
    return &all->items[all->count - 1];
}

void sentences_add_subject(struct sentences *all, const char *name)
{
    struct sentence *last = sentences_last(all);
    struct sentence_subject *subject = arena_alloc(&all->arena, sizeof *subject);
    *subject = (struct sentence_subject){last->subjects, name};
    last->subjects = subject;
    if (properties_of(last->traits.harm) != NULL) {
        sentences_explain(all, name, properties_of(last->traits.harm));
    }
}

struct explanation *sentences_explain(struct sentences *all, const char *name,
                                      const char *properties)
{
    struct sentence *last = sentences_last(all);
    struct explanation *explanation = arena_alloc(&all->arena, sizeof *explanation);
    *explanation =
        (struct explanation){.next = last->explanations, .name = name, .properties = properties};
    last->explanations = explanation;
    return explanation;
}

void sentences_set_gist(struct sentences *all, const char *gist, const char *of_many)
{
    struct sentence *last = sentences_last(all);
    last->gist = (struct gist){.text = arena_print(&all->arena, "%s", gist)};
    last->gist_of_many = of_many != NULL ? arena_print(&all->arena, "%s", of_many) : NULL;
}

void sentences_close(struct sentences *all)
{
    free(all->items);
    arena_close(&all->arena);
    arena_close(&all->harms.arena);
}

/* ---- questions ---- */

bool sentence_explains(const struct sentence *sentence, const char *name, const char *property,
                       struct gist *gist)
{
    bool explains = false;
    *gist = (struct gist){0};
    for (const struct explanation *e = sentence->explanations; e != NULL; e = e->next) {
        if (strcmp(e->name, name) == 0 && fnmatch(e->properties, property, FNM_EXTMATCH) == 0) {
            explains = true;
            if (gist->text == NULL) {
                *gist = e->gist;
            }
        }
    }
    return explains;
}

static bool are_alike(const struct sentence *a, const struct sentence *b)
{
    return a->traits.harm == b->traits.harm && strcmp(a->traits.like, b->traits.like) == 0;
}

/* ---- sorting ---- */

static int by_harm(const void *first, const void *second)
{
    const struct sentence *a = first;
    const struct sentence *b = second;
    const bool has_alarm = a->traits.harm > HARM_LOST_DATA || b->traits.harm > HARM_LOST_DATA;
    if (has_alarm && a->traits.harm != b->traits.harm) {
        return a->traits.harm > b->traits.harm ? -1 : 1;
    }
    if (has_alarm && a->traits.size != b->traits.size) {
        return a->traits.size > b->traits.size ? -1 : 1;
    }
    const int order = harm_compare(a->rank, b->rank);
    if (order != 0) {
        return order;
    }
    if (a->entry != b->entry) {
        return a->entry < b->entry ? -1 : 1;
    }
    return a->said < b->said ? -1 : 1;
}

void sentences_sort(struct sentences *all)
{
    if (all->count > 0) {
        qsort(all->items, all->count, sizeof *all->items, by_harm);
    }
}

void sentences_tell(struct sentences *all, void (*line)(void *context, const char *text),
                    void *context)
{
    sentences_sort(all);
    for (uint32_t i = 0; i < all->count; i++) {
        line(context, all->items[i].text);
    }
    sentences_close(all);
}

/* ---- joining ---- */

/* Sentences that are alike. */
struct likes {
    struct sentence *first, *greatest;
    uint32_t count;
    bool sizes_differ;
    const char **names; /* Their different names; that of `greatest` comes first. */
    uint32_t name_count;
};

static int by_likeness(const void *first, const void *second)
{
    const struct sentence *a = *(const struct sentence *const *)first;
    const struct sentence *b = *(const struct sentence *const *)second;
    const int order = a->traits.harm != b->traits.harm ? (int)a->traits.harm - (int)b->traits.harm
                                                       : strcmp(a->traits.like, b->traits.like);
    return order != 0 ? order : (a > b) - (a < b);
}

/* Links each sentence to the next one that is like it. */
static void link_likes(struct sentences *all)
{
    struct sentence **sorted =
        (struct sentence **)arena_alloc(&all->arena, (all->count + 1) * sizeof(struct sentence *));
    for (uint32_t i = 0; i < all->count; i++) {
        sorted[i] = &all->items[i];
    }
    qsort((void *)sorted, all->count, sizeof(struct sentence *), by_likeness);
    for (uint32_t i = 0; i + 1 < all->count; i++) {
        sorted[i]->next_alike = are_alike(sorted[i], sorted[i + 1]) ? sorted[i + 1] : NULL;
    }
}

/* Harm that gives a caveat is not joined with harm that is covered or accepted. */
static bool belongs_to(const struct sentence *each, const struct sentence *first)
{
    return each == first ||
           (!each->is_joined && !each->is_cause &&
            (each->is_caveat == first->is_caveat || !each->is_news || !first->is_news) &&
            (!first->is_cause || each->traits.size <= first->traits.size));
}

/* Finds the sentences from likes->first on that are like it, and drops its exact duplicates. */
static void find_likes(struct likes *likes)
{
    const struct sentence *first = likes->greatest = likes->first;
    for (struct sentence *each = likes->first; each != NULL; each = each->next_alike) {
        if (!belongs_to(each, first)) {
            continue;
        }
        if (each > first && each->subjects == NULL && strcmp(each->text, first->text) == 0 &&
            strcmp(each->traits.name, first->traits.name) == 0) {
            each->is_joined = true;
            continue;
        }
        const bool lists_subjects = each->has_own_figures && each->subjects != NULL;
        for (const struct sentence_subject *s = each->subjects; lists_subjects && s != NULL;
             s = s->next) {
            likes->names[likes->name_count++] = s->name;
        }
        if (!lists_subjects) {
            likes->names[likes->name_count++] = each->traits.name;
        }
        likes->count++;
        likes->sizes_differ |= each->traits.size != first->traits.size;
        if (each->traits.size > likes->greatest->traits.size) {
            likes->greatest = each;
        }
    }

    if (likes->greatest->subjects == NULL) {
        likes->names[likes->name_count++] = likes->names[0];
        likes->names[0] = likes->greatest->traits.name;
    }
    likes->name_count = name_list_keep_different(likes->names, likes->name_count);
}

/* Appends the names of the parts for which the greatest sentence stands too, or their number. */
static void add_other_names(struct report_text *text, const struct likes *likes)
{
    const uint32_t count = likes->name_count - 1;
    if (likes->first->traits.harm > HARM_NONE && count > NAME_LIST_FEW) {
        report_add(text, "%u others", count);
    } else {
        name_list_add(text, likes->names + 1, count, NAMES_TOLD);
    }
}

static void add_others(struct report_text *text, const struct likes *likes)
{
    const enum harm harm = likes->first->traits.harm;
    if (likes->name_count == 1 && !likes->sizes_differ) {
        report_add(text, "; there were %u such events", likes->count);
    } else if (likes->name_count == 1 || likes->first->subjects != NULL) {
        report_add(text, "; this is the %s of %u such events",
                   harm > HARM_NONE ? "worst" : "longest", likes->count);
        if (likes->name_count > 1) {
            report_add(text, ", which affected ");
            (void)name_list_add_few(text, likes->names, likes->name_count, "VMs");
        }
    } else if (harm == HARM_LOST_DATA) {
        report_add(text, "; ");
        add_other_names(text, likes);
        report_add(text, " lost data too, but no more");
    } else {
        report_add(text, "; the same goes for ");
        add_other_names(text, likes);
        report_add(text, "%s", likes->sizes_differ ? ", with smaller figures" : "");
    }
}

static void set_whom(struct sentences *all, struct sentence *sentence, const char **names,
                     uint32_t count)
{
    struct report_text list = {0};
    count = name_list_keep_different(names, count);
    name_list_add(&list, names, count, count);
    sentence->whom = arena_print(&all->arena, "%s", list.bytes);
    sentence->subject_count = count;
}

/* Returns a sentence that is joined with no other. `names` has room for its subjects. */
static struct sentence keep_alone(struct sentences *all, struct sentence sentence,
                                  const char **names)
{
    uint32_t count = 0;
    for (const struct sentence_subject *s = sentence.subjects; s != NULL; s = s->next) {
        names[count++] = s->name;
    }
    if (count == 0) {
        names[count++] = sentence.traits.name;
    }
    set_whom(all, &sentence, names, count);
    sentence.joined_count = 1;
    return sentence;
}

/* Returns the sentence that stands for likes->first and those like it, and marks them as
 * joined. */
static struct sentence join(struct sentences *all, struct likes *likes)
{
    find_likes(likes);
    const enum harm harm = likes->first->traits.harm;
    const bool is_pair = likes->count == 2 && likes->name_count == 2 &&
                         (!likes->greatest->has_own_figures || harm == HARM_UNPROTECTED ||
                          harm == HARM_AT_RISK || harm == HARM_WAIT);
    if (likes->count < SENTENCES_JOINED_LEAST && !is_pair) {
        return keep_alone(all, *likes->first, likes->names);
    }

    struct sentence joined = *likes->greatest;
    for (struct sentence *each = likes->first; each != NULL; each = each->next_alike) {
        if (belongs_to(each, likes->first)) {
            each->is_joined = each != likes->first;
            joined.is_news |= each->is_news;
            joined.is_caveat |= each->is_caveat;
            joined.entry = min_u32(joined.entry, each->entry);
        }
    }

    struct report_text text = {0};
    report_add(&text, "%s", joined.text);
    add_others(&text, likes);
    joined.text = arena_print(&all->arena, "%s", text.bytes);
    if (joined.gist_of_many != NULL && likes->name_count > 1) {
        joined.gist = (struct gist){
            .text = arena_print(&all->arena, "%u VMs %s", likes->name_count, joined.gist_of_many)};
    }

    joined.predicate = likes->name_count > 1 ? joined.gist_of_many : NULL;
    joined.joined_count = likes->count;
    set_whom(all, &joined, likes->names, likes->name_count);
    return joined;
}

void sentences_join(struct sentences *all)
{
    size_t name_count = all->count;
    for (uint32_t i = 0; i < all->count; i++) {
        for (const struct sentence_subject *s = all->items[i].subjects; s != NULL; s = s->next) {
            name_count++;
        }
    }
    const char **names = (const char **)checked_calloc(name_count + 1, sizeof *names);
    uint32_t kept = 0;
    link_likes(all);
    for (uint32_t i = 0; i < all->count; i++) {
        if (!all->items[i].is_joined) {
            const struct sentence joined =
                join(all, &(struct likes){.first = &all->items[i], .names = names});
            all->items[kept++] = joined;
        }
    }
    all->count = kept;
    free((void *)names);
}
