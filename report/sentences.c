/* report/sentences.c - sorts and joins the sentences of a report. */
#include "report/sentences.h"

#include "report/name_list.h"
#include "sim/assert.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* The most entries in a list of names, without harm and with it. A range is one entry. */
#define NAMES_TOLD  8U
#define HARMED_TOLD 48U

/* ---- collecting ---- */

void sentences_add(struct sentences *all, const char *text, struct sentence_traits traits)
{
    if (all->count == all->capacity) {
        all->capacity = (2 * all->capacity) + 32;
        struct sentence *items = realloc(all->items, all->capacity * sizeof *items);
        SIM_ASSERT(items != NULL);
        all->items = items;
    }
    const bool has_own_figures = traits.like != NULL;
    /* The number in "3 VMs were" is no name. */
    int first_word = text[strspn(text, "0123456789,")] == ' ' ? 0 : (int)strcspn(text, " ");
    traits.name = traits.like != NULL ? arena_print(&all->arena, "%s", traits.name)
                                      : arena_print(&all->arena, "%.*s", first_word, text);
    traits.like =
        arena_print(&all->arena, "%s", traits.like != NULL ? traits.like : text + first_word);
    all->items[all->count] = (struct sentence){.text = arena_print(&all->arena, "%s", text),
                                               .traits = traits,
                                               .said = all->count,
                                               .topic = all->topic,
                                               .item = all->item,
                                               .has_own_figures = has_own_figures};
    all->count++;
}

void sentences_add_subject(struct sentences *all, const char *name)
{
    SIM_ASSERT(all->count > 0);
    struct sentence *last = &all->items[all->count - 1];
    struct sentence_subject *subject = arena_alloc(&all->arena, sizeof *subject);
    *subject = (struct sentence_subject){last->subjects, name};
    last->subjects = subject;
}

void sentences_set_gist(struct sentences *all, const char *gist, const char *of_many)
{
    SIM_ASSERT(all->count > 0);
    struct sentence *last = &all->items[all->count - 1];
    last->gist = arena_print(&all->arena, "%s", gist);
    last->gist_of_many = of_many != NULL ? arena_print(&all->arena, "%s", of_many) : NULL;
}

void sentences_close(struct sentences *all)
{
    free(all->items);
    arena_close(&all->arena);
}

/* ---- questions ---- */

static bool is_of_name(char c)
{
    return isalnum((unsigned char)c) || c == '-' || c == '_' || c == '/';
}

bool text_has_name(const char *text, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = text; length > 0 && (at = strstr(at, name)) != NULL; at++) {
        if ((at == text || !is_of_name(at[-1])) && !is_of_name(at[length])) {
            return true;
        }
    }
    return false;
}

bool sentence_is_about(const struct sentence *sentence, const char *name)
{
    for (const struct sentence_subject *s = sentence->subjects; s != NULL; s = s->next) {
        if (strcmp(s->name, name) == 0) {
            return true;
        }
    }
    return (sentence->item != NULL && strcmp(sentence->item, name) == 0) ||
           text_has_name(sentence->text, name);
}

static bool are_alike(const struct sentence *a, const struct sentence *b)
{
    return a->traits.harm == b->traits.harm && strcmp(a->traits.like, b->traits.like) == 0;
}

/* Returns whether `own` is the sentence whose text is kept when it is joined with similar ones. */
static bool stands_for_its_like(const struct sentences *all, const struct sentence *own)
{
    for (const struct sentence *each = all->items; each < all->items + all->count; each++) {
        if (are_alike(each, own) && (each->traits.size > own->traits.size ||
                                     (each->traits.size == own->traits.size && each < own))) {
            return false;
        }
    }
    return true;
}

bool sentences_cover_downtime(const struct sentences *all, const char *vm, sim_time ns)
{
    /* Volumes and fence agents time a pause by records of their own. */
    const sim_time nearly_ns = ns - (ns / 50);
    char figure[REPORT_FIGURE_BYTES];
    report_time(ns, figure);
    for (const struct sentence *each = all->items; each < all->items + all->count; each++) {
        const bool is_as_long =
            each->traits.harm == HARM_INTERRUPTION && each->traits.size >= nearly_ns;
        const bool has_figure = each->traits.harm != HARM_WAIT && each->topic != TOPIC_FAULT &&
                                strstr(each->text, figure) != NULL;
        if ((is_as_long || has_figure) && sentence_is_about(each, vm) &&
            (is_as_long || !all->will_be_joined || !each->has_own_figures ||
             stands_for_its_like(all, each))) {
            return true;
        }
    }
    return false;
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
    const char **names; /* Their different names, in the order of the sentences. */
    uint32_t name_count;
};

static void add_name(struct likes *likes, const char *name)
{
    for (uint32_t i = 0; i < likes->name_count; i++) {
        if (strcmp(likes->names[i], name) == 0) {
            return;
        }
    }
    likes->names[likes->name_count++] = name;
}

static bool belongs_to(const struct sentence *each, const struct sentence *first)
{
    return each == first || (!each->is_joined && !each->is_cause && are_alike(each, first) &&
                             (!first->is_cause || each->traits.size <= first->traits.size));
}

/* Finds the sentences from likes->first on that are like it, and drops its exact duplicates. */
static void find_likes(struct sentences *all, struct likes *likes)
{
    const struct sentence *first = likes->greatest = likes->first;
    for (struct sentence *each = likes->first; each < all->items + all->count; each++) {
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
            add_name(likes, s->name);
        }
        if (!lists_subjects) {
            add_name(likes, each->traits.name);
        }
        likes->count++;
        likes->sizes_differ |= each->traits.size != first->traits.size;
        likes->greatest = each->traits.size > likes->greatest->traits.size ? each : likes->greatest;
    }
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
        report_add(text, "; it %s ",
                   harm == HARM_LOST_DATA ? "lost the most among"
                   : harm > HARM_NONE     ? "is the worst of"
                                          : "is the longest of");
        if (likes->name_count == 1 || likes->first->subjects != NULL) {
            report_add(text, "%u such events%s", likes->count,
                       likes->name_count > 1 ? ", of " : "");
        }
        if (likes->name_count > 1) {
            name_list_add(text, likes->names, likes->name_count, most);
        }
    }
}

/* Returns the sentence that stands for likes->first and those like it, and marks them as
 * joined. */
static struct sentence join(struct sentences *all, struct likes *likes)
{
    find_likes(all, likes);
    const enum harm harm = likes->first->traits.harm;
    const bool is_pair = likes->count == 2 && likes->name_count == 2 &&
                         (!likes->greatest->has_own_figures || harm == HARM_UNPROTECTED ||
                          harm == HARM_AT_RISK || harm == HARM_WAIT);
    if (likes->count < 3 && !is_pair) {
        return *likes->first;
    }
    for (struct sentence *each = likes->first + 1; each < all->items + all->count; each++) {
        each->is_joined |= belongs_to(each, likes->first);
    }
    struct sentence joined = *likes->greatest;
    struct report_text text = {0};
    report_add(&text, "%s", joined.text);
    add_others(&text, likes);
    joined.text = arena_print(&all->arena, "%s", text.bytes);
    if (joined.gist_of_many != NULL && likes->name_count > 1) {
        joined.gist = arena_print(&all->arena, "%u VMs %s", likes->name_count, joined.gist_of_many);
    }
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
    const char **names = (const char **)calloc(name_count + 1, sizeof *names);
    uint32_t kept = 0;
    SIM_ASSERT(names != NULL);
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
