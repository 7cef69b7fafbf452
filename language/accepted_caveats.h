/* language/accepted_caveats.h - checks and matches a scenario's `accept`, the list of caveats that the
 * user knows about.
 *
 * An entry is the word of a kind of caveat, perhaps with a subject or a glob. For example,
 * `missing-module` and `missing-module/l*` both accept the caveat "missing-module/loop". */
#ifndef ORRERY_LANGUAGE_ACCEPTED_CAVEATS_H
#define ORRERY_LANGUAGE_ACCEPTED_CAVEATS_H

#include "language/scenario.h"

/* Reports each entry that does not begin with the word of a kind. */
void accepted_caveats_check(const struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns whether an entry matches the name of a caveat. */
bool accepted_caveats_have(const struct scenario *scenario, const char *name);
/* These two serve a caller that keeps the entries longer than the scenario. */
const char *accepted_caveats_entry(const struct scenario *scenario, uint32_t index);
bool accepted_caveats_match(const char *entry, const char *name);

#endif
