/* testbed/report/sentences.c - sorts and joins the sentences of a report. */
#include "testbed/report/sentences.h"

#include "sim/assert.h"
#include "testbed/report/name_list.h"

#include <stdlib.h>
#include <string.h>

#define ALIKE_MIN  3U
#define NAMES_TOLD 8U

struct sentence {
    const char *text;
    struct sentence_traits traits;
    uint32_t said; /* its place among all, as they were said */
    bool is_joined;
};

void sentences_add(struct sentences *all, const char *text, struct sentence_traits traits)
{
    if (all->count == all->capacity) {
        all->capacity = (2 * all->capacity) + 32;
        struct sentence *items = realloc(all->items, all->capacity * sizeof *items);
        SIM_ASSERT(items != NULL);
        all->items = items;
    }
    int first_word = (int)strcspn(text, " ");
    traits.name = traits.like != NULL ? arena_print(&all->arena, "%s", traits.name)
                                      : arena_print(&all->arena, "%.*s", first_word, text);
    traits.like =
        arena_print(&all->arena, "%s", traits.like != NULL ? traits.like : text + first_word);
    all->items[all->count] =
        (struct sentence){arena_print(&all->arena, "%s", text), traits, all->count, false};
    all->count++;
}

static enum harm rank_of(const struct sentence *sentence)
{
    return sentence->traits.harm > HARM_NONE ? sentence->traits.harm : HARM_NONE;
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

static bool are_alike(const struct sentence *a, const struct sentence *b)
{
    return a->traits.harm == b->traits.harm && strcmp(a->traits.like, b->traits.like) == 0;
}

/* Words the sentence at `first`, together with all later ones that are like it. */
static void join(struct sentences *all, uint32_t first, const char **names,
                 struct report_text *text)
{
    const struct sentence *greatest = &all->items[first];
    uint32_t count = 0;
    bool sizes_differ = false;
    for (const struct sentence *each = greatest; each < all->items + all->count; each++) {
        if (each > all->items + first && strcmp(each->text, all->items[first].text) == 0 &&
            strcmp(each->traits.name, all->items[first].traits.name) == 0) {
            all->items[each - all->items].is_joined = true; /* it says nothing new */
        } else if (are_alike(each, greatest)) {
            names[count++] = each->traits.name;
            sizes_differ |= each->traits.size != greatest->traits.size;
            greatest = each->traits.size > greatest->traits.size ? each : greatest;
        }
    }
    if (count < ALIKE_MIN) {
        report_add(text, "%s", all->items[first].text);
        return;
    }
    for (struct sentence *each = all->items + first; each < all->items + all->count; each++) {
        each->is_joined |= are_alike(each, greatest);
    }
    if (sizes_differ) {
        report_add(text, "%s; it %s of ", greatest->text,
                   rank_of(greatest) == HARM_LOST_DATA ? "lost the most"
                   : rank_of(greatest) != HARM_NONE    ? "is the worst"
                                                       : "is the longest");
        name_list_add(text, names, count, NAMES_TOLD);
    } else {
        report_add(text, "%s; likewise ", greatest->text);
        name_list_add(text, names + 1, count - 1, NAMES_TOLD);
    }
}

void sentences_tell(struct sentences *all, bool brief,
                    void (*line)(void *context, const char *text), void *context)
{
    const char **names = (const char **)calloc((size_t)all->count + 1, sizeof *names);
    bool is_all_routine = true;
    SIM_ASSERT(names != NULL && all->count > 0);
    qsort(all->items, all->count, sizeof *all->items, by_harm);
    for (uint32_t i = 0; i < all->count; i++) {
        is_all_routine &= all->items[i].traits.harm == HARM_ROUTINE;
    }
    for (uint32_t i = 0; i < all->count; i++) {
        const struct sentence *sentence = &all->items[i];
        if (!brief) {
            line(context, sentence->text);
        } else if (!sentence->is_joined &&
                   (sentence->traits.harm != HARM_ROUTINE || is_all_routine)) {
            struct report_text text = {0};
            join(all, i, names, &text);
            line(context, text.bytes);
        }
    }
    free((void *)names);
    free(all->items);
    arena_close(&all->arena);
}
