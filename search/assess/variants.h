/* search/assess/variants.h - loads the scenario of an assessment, and variants of it. */
#ifndef ORRERY_SEARCH_ASSESS_VARIANTS_H
#define ORRERY_SEARCH_ASSESS_VARIANTS_H

#include "search/assess/assessment.h"

/* Sets the assessment's `text` and `directory`. Returns false after printing what is wrong with the
 * input. */
bool variants_open(struct assessment *a, FILE *errors);
/* Returns the variant that has the overrides of `base`, which may be NULL, and then `sets`. None of its
 * events is asked for yet. */
struct variant *variant_new(struct assessment *a, const struct variant *base, text_list sets,
                            struct assess_terms terms);
/* Returns all overrides with which `orrery run` repeats an event of the variant. */
text_list variant_event_sets(const struct assessment *a, const struct variant *variant,
                             const struct assess_event *event);
/* Returns the scenario with these overrides, which the caller frees. If the loader refuses it,
 * returns NULL and its first message. */
struct scenario *variant_load(const struct assessment *a, text_list sets, const char **refusal);
/* Returns the text of that scenario. */
const char *variant_text(const struct assessment *a, text_list sets);

#endif
