/* language/load/finding_origin.h - lets a saved finding use the files of its project, wherever the
 * project is checked out.
 *
 * A finding names the scenario that was searched, its *origin*, and has the same relative paths. For
 * example, tests/findings/lost.yaml has `finding: {scenario: db.yaml}` and `from: client.py`. This
 * module finds db.yaml two folders further up, and the loader then takes client.py from that folder.
 *
 *  O1. The origin is looked for in the finding's folder, in each folder above it, and last in the
 *      current folder. For an origin a/b/db.yaml, each folder is tried with a/b/db.yaml, b/db.yaml and
 *      db.yaml. A file that names an origin itself does not count.
 *  O2. The relative paths in the finding's file begin in the origin's folder. The key
 *      `finding.scenario` is then removed from the tree, and so is a `finding` without other keys.
 *  O3. A file with `images` that has the heading comment of a finding, but no key `finding`, gets an
 *      empty one.
 *  O4. A file with that key, that heading or the heading of passing.yaml gets the mark of a plan, which
 *      the findings of earlier releases lack (language/timeline/added_items.h). */
#ifndef ORRERY_LANGUAGE_FINDING_ORIGIN_H
#define ORRERY_LANGUAGE_FINDING_ORIGIN_H

#include "language/load/scenario_tree.h"

/* Applies O1 to O4 to a tree with all that it extends. `text` is that of its own file. */
void finding_origin_apply(struct scenario_tree *tree, const char *text, size_t length,
                          struct diagnostics *diagnostics);
/* Reports an error if `finding.failed` exceeds `finding.neighbours`, or if `--set` gave
 * `finding.scenario`. */
void finding_origin_check(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
