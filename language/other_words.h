/* language/other_words.h - the words that reports, the manual and other products have for the keys
 * and properties of the language.
 *
 * The loader accepts a word that can mean only one key of its map, such as `hosts` for `nodes`. For
 * any other word of the table, the error names the key that is most likely meant. Another word for a
 * frequency, such as `iops`, takes a bare number as so many a second.
 *
 *  W1. A key of a map always wins over another word, so a new row changes no file that loads.
 *  W2. An accepted word is replaced when its file is read (load/short_forms.h). Everything after
 *      that, including the resolved scenario and the run hash, has only the key.
 *  W3. No accepted word for a property is itself a property of any part. Otherwise a pattern such
 *      as `*.WORD` would match more parts than it did. */
#ifndef ORRERY_LANGUAGE_OTHER_WORDS_H
#define ORRERY_LANGUAGE_OTHER_WORDS_H

#include "language/property_table.h"
#include "language/schema.h"

#define OTHER_WORDS_MAX 8U /* The most words of one kind that a row has. */

struct other_words {
    const char *maps; /* A pattern for the names of the maps in which the row holds. */
    const char *key;
    const char *accepted[OTHER_WORDS_MAX]; /* These words are read as the key. */
    const char *advised[OTHER_WORDS_MAX];  /* These words get the key as advice. */
    const char *remark;                    /* A sentence that follows the advice, or NULL. */
};

/* Returns a row of the table for keys, or NULL after the last. */
const struct other_words *other_words_row(uint32_t index);

/* Returns the key of the map that `word` is, or is accepted for. Returns NULL if there is none. */
const struct schema_key *other_words_key(const struct schema_map *map, const char *word);
/* Returns one of the words that the map accepts for a key, or NULL after the last. */
const char *other_words_accepted(const struct schema_map *map, const struct schema_key *key,
                                 uint32_t index);
/* Returns the row that has the word, in any case of letters, for a key of this map, or NULL. */
const struct other_words *other_words_find(const struct schema_map *map, const char *word);

/* Returns the proper name that a key accepts for one of its choices, such as "Windows Server 2022", or
 * NULL. That is the choice's meaning, if it has several words that all begin with a capital or a digit. */
const char *other_words_proper_name(const struct schema_key *key,
                                    const struct schema_choice *choice);

/* Returns the number that `true` means for a count that also takes a flag, such as the threads of
 * `compress`, or NULL for any other key. `false` means 0. */
const char *other_words_when_true(const struct schema_map *map, const struct schema_key *key);

/* Returns whether the key takes a list, and a single value for a list of one, as in `nics: lan`. Lists
 * of texts do not, because `command: ls -l` is not meant as one word. */
bool other_words_take_lone_value(const struct schema_key *key);

/* Returns the name of a property with its accepted words replaced: `rtt.p50` for `rtt.median`. */
const char *other_words_property(struct arena *arena, const char *name);
/* Returns whether `word` is a usual word for the property, which the language does not accept. */
bool other_words_mean_property(const char *word, const struct property_row *property);

#endif
