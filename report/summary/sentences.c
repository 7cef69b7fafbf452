/* report/summary/sentences.c - sorts and joins the sentences of a report. */
#include "report/summary/sentences.h"

#include "report/summary/name_list.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* The most entries in a list of names, without harm and with it. A range is one entry. */
#define NAMES_TOLD  8U
#define HARMED_TOLD 48U
/* From so many on, similar sentences are always joined. */
#define JOINED_LEAST 3U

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
                          .explained_at = SIM_NEVER,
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
    *explanation = (struct explanation){
        .next = last->explanations,
        .name = name,
        .properties = properties,
        .downtime_ns = last->traits.harm == HARM_INTERRUPTION ? last->traits.size : 0};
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

/* Returns the longest downtime of `vm` that the sentence states, or 0. */
static sim_time stated_downtime(const struct sentence *sentence, const char *vm)
{
    sim_time longest_ns = 0;
    for (const struct explanation *e = sentence->explanations; e != NULL; e = e->next) {
        if (e->downtime_ns > longest_ns && strcmp(e->name, vm) == 0) {
            longest_ns = e->downtime_ns;
        }
    }
    return longest_ns;
}

static bool are_alike(const struct sentence *a, const struct sentence *b)
{
    return a->traits.harm == b->traits.harm && strcmp(a->traits.like, b->traits.like) == 0;
}

/* Returns whether joining keeps the downtime that the sentence states, or a longer one. */
static bool keeps_its_downtime(const struct sentences *all, const struct sentence *own)
{
    if (own->traits.harm == HARM_INTERRUPTION || !all->will_be_joined || !own->has_own_figures) {
        return true;
    }

    uint32_t count = 0;
    bool is_greatest = true;
    for (uint32_t index = 0; index < all->count; index++) {
        const struct sentence *each = &all->items[index];
        if (are_alike(each, own)) {
            count++;
            is_greatest &= each->traits.size < own->traits.size ||
                           (each->traits.size == own->traits.size && each >= own);
        }
    }
    return is_greatest || count < JOINED_LEAST;
}

struct sentence *sentences_find_downtime(const struct sentences *all, const char *vm, sim_time ns)
{
    /* Volumes and fence agents time a pause by records of their own. */
    const sim_time margin_ns = ns / 50;
    struct sentence *best = NULL;
    sim_time best_ns = SIM_NEVER;
    for (uint32_t index = 0; index < all->count; index++) {
        struct sentence *each = &all->items[index];
        const sim_time stated_ns = stated_downtime(each, vm);
        if (stated_ns > 0 && stated_ns >= ns - margin_ns && stated_ns < best_ns - margin_ns &&
            keeps_its_downtime(all, each)) {
            best = each;
            best_ns = stated_ns;
        }
    }
    return best;
}

struct sentence *sentences_find_lack(const struct sentences *all, const char *name,
                                     const struct lack_interval *lack)
{
    const enum vm_total_kind total = vm_total_kind_of(lack);
    for (uint32_t index = 0; index < all->count; index++) {
        struct sentence *each = &all->items[index];
        const bool has_total = total != TOTAL_NONE && each->total == total;
        for (const struct explanation *e = each->explanations; e != NULL; e = e->next) {
            if ((has_total || e->reason == lack->cause.reason) && strcmp(e->name, name) == 0) {
                return each;
            }
        }
    }
    return NULL;
}

/* ---- sorting ---- */

/* Returns the rank of a sentence's harm. A wait weighs as much as a downtime of its length. */
static enum harm rank_of(const struct sentence *sentence)
{
    if (sentence->traits.harm == HARM_WAIT) {
        return HARM_INTERRUPTION;
    }
    return sentence->traits.harm > HARM_AT_RISK ? sentence->traits.harm : HARM_NONE;
}

static int by_harm(const void *first, const void *second)
{
    const struct sentence *a = first;
    const struct sentence *b = second;
    if (rank_of(a) != rank_of(b)) {
        return rank_of(a) > rank_of(b) ? -1 : 1;
    }
    if (rank_of(a) != HARM_NONE && a->traits.size != b->traits.size) {
        return a->traits.size > b->traits.size ? -1 : 1;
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
    const char **names; /* Their different names; that of `first` comes first. */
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
    likes->name_count = name_list_keep_different(likes->names, likes->name_count);
}

static void add_others(struct report_text *text, const struct likes *likes)
{
    const enum harm harm = likes->first->traits.harm;
    const uint32_t most = harm > HARM_NONE ? HARMED_TOLD : NAMES_TOLD;
    if (likes->name_count == 1 && !likes->sizes_differ) {
        report_add(text, "; there were %u such events", likes->count);
    } else if (!likes->sizes_differ && likes->first->subjects == NULL) {
        /* Equal losses may come with other downtimes and other numbers of bytes. */
        report_add(text, "; %s ", harm == HARM_LOST_DATA ? "data were also lost by" : "likewise");
        name_list_add(text, likes->names + 1, likes->name_count - 1, most);
    } else {
        const char *rank = "is the longest of";
        if (harm == HARM_LOST_DATA) {
            rank = "lost the most among";
        } else if (harm > HARM_NONE) {
            rank = "is the worst of";
        }
        report_add(text, "; it %s ", rank);
        if (likes->name_count == 1 || likes->first->subjects != NULL) {
            report_add(text, "%u such events%s", likes->count,
                       likes->name_count > 1 ? ", of " : "");
        }
        if (likes->name_count > 1) {
            name_list_add(text, likes->names, likes->name_count, most);
        }
    }
}

static void set_whom(struct sentences *all, struct sentence *sentence, const char **names,
                     uint32_t count)
{
    struct report_text list = {0};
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
    if (likes->count < JOINED_LEAST && !is_pair) {
        return keep_alone(all, *likes->first, likes->names);
    }

    struct sentence joined = *likes->greatest;
    for (struct sentence *each = likes->first; each != NULL; each = each->next_alike) {
        if (belongs_to(each, likes->first)) {
            each->is_joined = each != likes->first;
            joined.is_news |= each->is_news;
            joined.is_caveat |= each->is_caveat;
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
