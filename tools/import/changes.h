/* tools/import/changes.h - compares a repeated import with the previous one, and warns of corrections
 * that may be outdated.
 *
 * The *corrections* are the user's file that extends the imported scenario. For example, the user has
 * set a VM's memory there, and the real VM has since grown: the correction now hides that change.
 * `before` and `after` are the YAML trees of the two imported scenarios.
 *
 * A correction "is set aside" if its part has left the inventory (language/load/lost_parts.h). It "hides
 * a change" if the inventory has a new value, and "is no longer needed" if the inventory now has the
 * corrected value. */
#ifndef ORRERY_TOOLS_CHANGES_H
#define ORRERY_TOOLS_CHANGES_H

#include "language/load/lost_parts.h"
#include "language/yaml/yaml_tree.h"

/* An imported scenario, as a text and as a tree. */
struct changes_side {
    const char *text;
    const struct yaml_node *root;
};

/* Prints on standard output what has changed, and returns the number of lines. The order is: blemishes
 * that are new, worse or mended (language/state_changes.h); what is newly left out, or no longer;
 * changes of hosts, networks and storage; VMs that are removed or added; changed VMs; one line for all
 * moves; and one for the readings that drift. */
uint32_t changes_print(struct arena *arena, struct changes_side earlier, struct changes_side later);

struct changes_review {
    struct arena *arena;
    struct diagnostics *diagnostics; /* This gets a warning for each correction that is affected. */
    struct lost_part *lost;
};

/* Fills in `lost` with all that the earlier import had or listed as lost, and the new one lacks.
 * `text` is the earlier import's text. */
void changes_find_lost(struct changes_review *review, const char *text,
                       const struct yaml_node *before, const struct yaml_node *after);
/* Warns of each correction in one file that is set aside, that the inventory now agrees with, or that
 * hides a value that has changed. `corrections` is changed as the loader would change it. */
void changes_review(struct changes_review *review, struct yaml_node *corrections,
                    const struct yaml_node *before, const struct yaml_node *after);
/* Returns the entry of `assumptions` that makes the loader set aside what the reviews have, or "". */
const char *changes_set_aside(const struct changes_review *review);
/* Reports an error for each correction that a change of the sites would break, or would apply to a
 * part of another cluster. */
void changes_check_sites(struct changes_review *review, const struct yaml_node *corrections,
                         const struct yaml_node *before, const struct yaml_node *after);
/* Returns the cluster of an imported scenario that has the node, or NULL. */
const struct yaml_node *changes_cluster_of(const struct yaml_node *root, const char *node);

#endif
