/* search/fuzz/regression/rewrite.h - updates the file of a finding in its place.
 *
 * The file keeps all else that it has, and is replaced whole or not at all (base/whole_file.h). */
#ifndef ORRERY_SEARCH_REWRITE_H
#define ORRERY_SEARCH_REWRITE_H

#include "search/fuzz/regression/anchors.h"
#include "search/fuzz/regression/statement.h"

/* Returns the present text of the scenario's file, or NULL if it is no text file. Free it. */
char *rewrite_read(const struct scenario *scenario);

/* Writes the statement into the scenario's file. With `anchors` it also writes those and the present
 * digests, and makes paths below the current folder relative. `tested` is what rewrite_read gave before
 * the runs; a file that has changed since is left alone. Returns false after a message. */
bool rewrite_finding(const struct scenario *scenario, const char *tested,
                     const struct statement *statement, const struct anchors *anchors);

#endif
