/* language/rules/volume_rules.h - the sizes of shared volumes, and the files on them. */
#ifndef ORRERY_LANGUAGE_VOLUME_RULES_H
#define ORRERY_LANGUAGE_VOLUME_RULES_H

#include "cluster/volumes/csv.h"
#include "language/hosts/scenario_clusters.h"

/* Converts a path to one from the volume's root, with slashes. Returns false if the path is too
 * long, or is not inside the volume. */
bool volume_path_normalise(const struct scenario_volume *volume, const char *given,
                           char out[CSV_PATH_BYTES]);
/* Works like volume_path_normalise, and reports a bad path at `place`. */
bool volume_path_check(const struct scenario_volume *volume, const char *given,
                       char out[CSV_PATH_BYTES], struct source_place place,
                       struct diagnostics *diagnostics);
/* Checks the volumes, and decides the paths of VM disks and their parents. It runs after the
 * disks have been placed. */
void volume_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);

#endif
