/* viz/history/event_words.h - what a record says, in words that follow the name of its part: "round 3 · 7,757 pages".
 *
 * records/words has a phrase for each kind that people look for; of any other its name and text are shown. Values come from the recording by their
 * names, so that a phrase whose value an older recording lacks is not used. */
#ifndef ORRERY_VIZ_EVENT_WORDS_H
#define ORRERY_VIZ_EVENT_WORDS_H

#include "sim/recording/recording.h"

#define EVENT_WORDS_BYTES 512u
#define EVENT_VALUE_BYTES 96u

/* Returns the name of an origin's part. The origin of one direction of a link or line ends with a
 * sign for that direction, which is no part of the name. */
const char *event_part_name(const struct recording *recording, uint32_t origin,
                            char out[EVENT_WORDS_BYTES]);
/* A field as its unit wants it: "7,757 pages", "137 ms", "10.1.0.4", "redirected". */
const char *event_value(const struct recording *recording, const struct record *record,
                        uint32_t field, char out[EVENT_VALUE_BYTES]);
/* The phrase of a kind, with its values in braces, or NULL. */
const char *event_phrase(const struct record_kind *kind);
/* The phrase with the record's values; without one (NULL), name and text of its kind. Returns `out`. */
const char *event_words(const struct recording *recording, const struct record *record,
                        const char *phrase, char out[EVENT_WORDS_BYTES]);
/* Fills in a phrase that may also have {part}, the record's origin, and {guest}. False if the
 * record lacks one of its values. */
bool event_sentence(const struct recording *recording, const struct record *record,
                    const char *phrase, const char *guest, char out[EVENT_WORDS_BYTES]);
/* "link down" for the "down" of a net.frame_lost record. */
const char *event_drop_reason(const char *word);

#endif
