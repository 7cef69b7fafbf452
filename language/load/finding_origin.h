/* language/load/finding_origin.h - lets a saved finding use the files of the project that it lies in.
 *
 *  O1. `finding.scenario` is looked for in the finding's folder and in each one above it, and last in
 *      the current folder. Each folder is tried with the whole path, and then without more and more of
 *      its leading folders. A file that is itself a finding does not count.
 *  O2. The paths of the finding's file begin in the folder of that scenario. The key is then removed,
 *      and so is a `finding` that says nothing else.
 *  O3. A finding among servers that has only its heading comment gets an empty `finding`. */
#ifndef ORRERY_LANGUAGE_FINDING_ORIGIN_H
#define ORRERY_LANGUAGE_FINDING_ORIGIN_H

#include "language/load/scenario_tree.h"

/* Applies O1 to O3 to a tree with all that it extends. `text` is that of its own file. */
void finding_origin_apply(struct scenario_tree *tree, const char *text, size_t length,
                          struct diagnostics *diagnostics);
/* Reports a rate that is impossible, and a `scenario` that came too late to be applied. */
void finding_origin_check(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
