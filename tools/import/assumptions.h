/* tools/import/assumptions.h - the notes of an inventory as the key `assumptions` of its scenario,
 * and as lines for the terminal. One walk makes both, so that they cannot differ. */
#ifndef ORRERY_TOOLS_ASSUMPTIONS_H
#define ORRERY_TOOLS_ASSUMPTIONS_H

#include "tools/import/import.h"

struct scenario;

/* Returns the YAML of the key, and fills the notes and warnings of `result`. All lie in the
 * inventory's arena. `scenario` is the loaded text of inventory_print, and has the guessed values. */
const char *assumptions_write(struct inventory *inventory, const struct scenario *scenario,
                              struct import_result *result);

#endif
