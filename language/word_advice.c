#include "language/word_advice.h"

#include "language/hosts/versions.h"
#include "language/other_words.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define GUESSES_MAX      3U  /* More guesses than these are no advice. */
#define LIST_WORDS_MAX   12U /* A list of up to so many words is printed whole. */
#define LIST_WORDS_SHOWN 5U  /* So many words of a longer list are printed. */
#define DEPTH_MAX        3U  /* A key is looked for up to so many maps further inside. */
#define DESCRIBED_MIN    3U  /* A shorter word is not looked for in descriptions. */

/* Counts words, and keeps the first ones. */
struct words {
    const char *first[LIST_WORDS_MAX];
    uint32_t count;
};

static void add_word(struct words *words, const char *word)
{
    for (uint32_t i = 0; i < words->count && i < LIST_WORDS_MAX; i++) {
        if (strcmp(words->first[i], word) == 0) {
            return;
        }
    }
    if (words->count < LIST_WORDS_MAX) {
        words->first[words->count] = word;
    }
    words->count++;
}

static bool are_few(const struct words *guesses)
{
    return guesses->count > 0 && guesses->count <= GUESSES_MAX;
}

/* Returns "did you mean 'a' or 'b'?". */
static const char *question(struct arena *arena, const struct words *guesses)
{
    const char *text = "did you mean";
    for (uint32_t i = 0; i < guesses->count && i < GUESSES_MAX; i++) {
        text = arena_print(arena, "%s%s '%s'", text, i > 0 ? " or" : "", guesses->first[i]);
    }
    return arena_print(arena, "%s?", text);
}

/* Returns the words with commas between them. `orrery docs TOPIC` has those that it leaves out. */
static const char *list_of(struct arena *arena, const struct words *words, const char *topic)
{
    const uint32_t shown = words->count <= LIST_WORDS_MAX ? words->count : LIST_WORDS_SHOWN;
    const char *text = "";
    for (uint32_t i = 0; i < shown; i++) {
        text = arena_print(arena, "%s%s%s", text, i > 0 ? ", " : "", words->first[i]);
    }
    if (shown == words->count) {
        return text;
    }
    return arena_print(arena, "%s and others, which 'orrery docs %s' lists", text, topic);
}

static bool is_in_word(char character)
{
    return isalnum((unsigned char)character) || character == '-';
}

/* Returns whether a description has the whole word, in any case of letters. */
static bool describes(const char *meaning, const char *word)
{
    const size_t length = strlen(word);
    for (const char *at = meaning; length >= DESCRIBED_MIN && *at != '\0'; at++) {
        if ((at == meaning || !is_in_word(at[-1])) && strncasecmp(at, word, length) == 0 &&
            !is_in_word(at[length])) {
            return true;
        }
    }
    return false;
}

/* ---- keys ---- */

/* Returns whether a word with hyphens begins or ends with the name, as `max-memory` does. */
static bool has_piece(const char *word, const char *name)
{
    const size_t length = strlen(name);
    const char *hyphen = strchr(word, '-');
    return (strncmp(word, name, length) == 0 && word[length] == '-') ||
           (hyphen != NULL && strcmp(hyphen + 1, name) == 0);
}

/* Returns the name by which `orrery docs` lists the keys of a map, and prints no whole page. */
static const char *topic_of(struct arena *arena, const struct schema_map *map)
{
    if (map == &schema_scenario) {
        return "keys";
    }
    const bool has_page = schema_key_find(&schema_scenario, map->name) != NULL;
    return has_page ? arena_print(arena, "%s.keys", map->name) : map->name;
}

const char *word_advice_keys(struct arena *arena, const struct schema_map *map, uint32_t group)
{
    struct words words = {0};
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        const bool is_twin = schema_key_find(map, key->name) != key;
        if (!key->next && !is_twin && (group == 0 || key->group == group)) {
            add_word(&words, key->name);
        }
    }
    return list_of(arena, &words, topic_of(arena, map));
}

struct inner_search {
    struct arena *arena;
    const char *word;
    struct words found;           /* Each is a piece of YAML, such as "guest: {dirty: ...}". */
    const struct schema_key *top; /* The key with which the first piece begins. */
    const char *remark;
};

/* The keys that lead from the map of the unknown word to another map, as a list from the last. */
struct trail {
    const struct schema_key *key;
    const struct trail *outer;
};

static void add_inner_key(struct inner_search *search, const struct trail *trail, const char *name)
{
    const char *text = arena_print(search->arena, "%s: ...", name);
    for (; trail != NULL; trail = trail->outer) {
        const char *open = "{";
        const char *close = "}";
        if (trail->key->type == SCHEMA_MAP_LIST) {
            open = "[{";
            close = "}]";
        } else if (trail->key->type == SCHEMA_PARTS) {
            open = "{NAME: {";
            close = "}}";
        }
        text = arena_print(search->arena, "%s: %s%s%s", trail->key->name, open, text, close);
        if (search->found.count == 0) {
            search->top = trail->key;
        }
    }
    add_word(&search->found, text);
}

/* Looks for the word in the maps that lie exactly `depth` levels inside this one. */
static void search_inside(struct inner_search *search, const struct schema_map *map,
                          const struct trail *trail, uint32_t depth)
{
    if (depth > 0) {
        for (uint32_t i = 0; i < schema_key_count(map); i++) {
            const struct schema_key *key = schema_key_at(map, i);
            if (key->map != NULL && !key->next) {
                search_inside(search, key->map, &(struct trail){key, trail}, depth - 1);
            }
        }
        return;
    }

    const struct schema_key *key = schema_key_find(map, search->word);
    const struct other_words *row = other_words_find(map, search->word);
    if (key != NULL && !key->next) {
        add_inner_key(search, trail, key->name);
    } else if (row != NULL) {
        add_inner_key(search, trail, row->key);
        search->remark = row->remark;
    }
}

struct outer_search {
    const struct schema_map *inner;
    const char *word;
    const struct schema_key *holder; /* The key of the outer map whose value is `inner`. */
    const struct schema_key *meant;
};

static void search_outside(void *context, const struct schema_map *map)
{
    struct outer_search *search = context;
    for (uint32_t i = 0; i < schema_key_count(map) && search->meant == NULL; i++) {
        if (schema_key_at(map, i)->map == search->inner) {
            search->holder = schema_key_at(map, i);
            search->meant = other_words_key(map, search->word);
        }
    }
}

static const char *with_remark(struct arena *arena, const char *text, const char *remark)
{
    return remark != NULL ? arena_print(arena, "%s %s", text, remark) : text;
}

/* Gives the advice of step 3. Its text is NULL if the word is a key of no map nearby. */
static struct key_advice advise_other_level(struct arena *arena, const struct schema_map *map,
                                            const char *word)
{
    struct outer_search outer = {.inner = map, .word = word};
    schema_each_map(search_outside, &outer);
    if (outer.meant != NULL && !outer.meant->next && outer.holder->type == SCHEMA_MAP) {
        return (struct key_advice){.text = arena_print(arena, "'%s' belongs beside '%s'",
                                                       outer.meant->name, outer.holder->name)};
    }

    struct inner_search inner = {.arena = arena, .word = word};
    for (uint32_t depth = 1; depth <= DEPTH_MAX && inner.found.count == 0; depth++) {
        search_inside(&inner, map, NULL, depth);
    }
    if (!are_few(&inner.found)) {
        return (struct key_advice){0};
    }
    return (struct key_advice){with_remark(arena, question(arena, &inner.found), inner.remark),
                               inner.top};
}

/* Returns the row of the setting that has this name in Windows, or NULL. */
static const struct version_row *find_windows_setting(const char *word)
{
    for (const struct version_row *row = version_rows; row->key != NULL; row++) {
        if (row->property != NULL && strcasecmp(row->property, word) == 0) {
            return row;
        }
    }
    return NULL;
}

struct key_advice word_advice_for_key(struct arena *arena, const struct schema_map *map,
                                      const char *word)
{
    struct words guesses = {0};
    const struct other_words *row = other_words_find(map, word);
    if (row != NULL) {
        add_word(&guesses, row->key);
        return (struct key_advice){with_remark(arena, question(arena, &guesses), row->remark),
                                   schema_key_find(map, row->key)};
    }

    struct nearest_word nearest;
    struct words described = {0};
    nearest_word_init(&nearest, word);
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->next) {
            continue;
        }
        nearest_word_offer(&nearest, key->name);
        if (describes(key->meaning, word) || has_piece(word, key->name)) {
            add_word(&described, key->name);
        }
    }
    if (nearest.best != NULL) {
        add_word(&guesses, nearest.best);
        return (struct key_advice){question(arena, &guesses), schema_key_find(map, nearest.best)};
    }

    struct key_advice advice = advise_other_level(arena, map, word);
    if (advice.text != NULL) {
        return advice;
    }
    const struct version_row *setting = find_windows_setting(word);
    if (setting != NULL) {
        advice.text = arena_print(arena, "that setting of Windows is '%s' in '%s'", setting->key,
                                  setting->part);
        return advice;
    }
    if (are_few(&described) && schema_key_count(map) > LIST_WORDS_MAX) {
        advice.text = arena_print(arena, "%s 'orrery docs %s' lists all keys",
                                  question(arena, &described), topic_of(arena, map));
    } else {
        advice.text = arena_print(arena, "expected one of %s", word_advice_keys(arena, map, 0));
    }
    return advice;
}

/* ---- properties ---- */

/* Returns whether the word is the name without its middle, as `io.p50` is `io.latency.p50`. */
static bool lacks_middle_of(const char *word, const char *name)
{
    const char *dot = strchr(word, '.');
    const char *last_dot = strrchr(name, '.');
    return dot != NULL && last_dot != NULL && strcmp(dot, last_dot) == 0 &&
           strncmp(word, name, (size_t)(dot - word) + 1) == 0;
}

/* Returns whether the word is the start or the end of a name with dots or hyphens, as `rtt` is of
 * `rtt.max`, and `saved` of `bytes-saved`. */
static bool is_piece_of(const char *word, const char *name)
{
    const size_t length = strlen(word);
    const size_t name_length = strlen(name);
    if (length >= name_length) {
        return false;
    }
    const char *end = name + name_length - length;
    return (strncmp(name, word, length) == 0 && strchr(".-", name[length]) != NULL) ||
           (strcmp(end, word) == 0 && strchr(".-", end[-1]) != NULL);
}

const char *word_advice_for_property(struct arena *arena, uint64_t class_bit, const char *word)
{
    struct words usual = {0};
    struct words pieces = {0};
    struct words described = {0};
    struct words all = {0};
    struct nearest_word nearest;
    nearest_word_init(&nearest, word);
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        if (!property_belongs(row, class_bit)) {
            continue;
        }
        add_word(&all, row->name);
        nearest_word_offer(&nearest, row->name);
        if (other_words_mean_property(word, row)) {
            add_word(&usual, row->name);
        }
        if (is_piece_of(word, row->name) || lacks_middle_of(word, row->name)) {
            add_word(&pieces, row->name);
        }
        if (describes(row->meaning, word)) {
            add_word(&described, row->name);
        }
    }

    if (are_few(&usual)) {
        return question(arena, &usual);
    }
    if (nearest.best != NULL) {
        return question(arena, &(struct words){.first = {nearest.best}, .count = 1});
    }
    if (pieces.count > 0) {
        return arena_print(arena, "it has %s", list_of(arena, &pieces, "properties"));
    }
    if (are_few(&described) && all.count > LIST_WORDS_MAX) {
        return arena_print(arena, "%s 'orrery docs properties' lists all",
                           question(arena, &described));
    }
    return arena_print(arena, "it has %s", list_of(arena, &all, "properties"));
}
