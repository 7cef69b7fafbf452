/* language/accepted_caveats.h - the entries of a scenario's `accept`. */
#ifndef ORRERY_LANGUAGE_ACCEPTED_CAVEATS_H
#define ORRERY_LANGUAGE_ACCEPTED_CAVEATS_H

#include "language/scenario.h"

/* Reports each entry that does not begin with the word of a kind. */
void accepted_caveats_check(const struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns whether an entry matches the name of a caveat. */
bool accepted_caveats_have(const struct scenario *scenario, const char *name);

#endif
