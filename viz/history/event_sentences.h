/* viz/history/event_sentences.h - the sentence of each event in the window's list.
 *
 * It is the story's sentence (step_words.h), unless the history knows more than the record does. */
#ifndef ORRERY_VIZ_HISTORY_EVENT_SENTENCES_H
#define ORRERY_VIZ_HISTORY_EVENT_SENTENCES_H

#include "viz/history/history_book.h"

/* The start of a run ends with its first fault or later action, or after so long without an event. */
#define EVENT_START_GAP_NS SIM_S

/* Returns the rule by which some events of this kind are left out of the story, or NULL. */
const struct event_listing *event_listing_find(const char *kind);
/* Returns whether events of this kind are listed only on request. They get no sentence. */
bool event_kind_is_routine(const char *name);
/* Gives the newest event its sentence, after the history has taken its record. An event that only
 * repeats another is marked as routine. */
void event_describe(struct history_book *book, const struct record *record);

#endif
