/* language/part_labels.h - the labels of parts, which are their display names.
 *
 * Scenarios, properties and file names refer to a part only by its name. A label is only for
 * human readers.
 *
 *  L1. No part's label is displayed the same as the label or the name of another part.
 *      Only a real host and its system share a name (language/vms/real_hosts.h). */
#ifndef ORRERY_LANGUAGE_PART_LABELS_H
#define ORRERY_LANGUAGE_PART_LABELS_H

#include "language/scenario.h"

/* Returns the part's label, or NULL if it has none. */
const struct scenario_label *part_label(const struct scenario *scenario, struct scenario_part part);
/* Returns the text to display for a part: its label, or its name if it has no label. */
const char *part_shown(const struct scenario *scenario, struct scenario_part part);
/* Returns the name by which the real system's commands know the bearer of a label. */
static inline const char *label_real_name(const struct scenario_label *label)
{
    return label->known_as != NULL ? label->known_as : label->shown;
}
/* The same for any part. */
const char *part_real_name(const struct scenario *scenario, struct scenario_part part);
/* Decides how labels are shown, and checks their length and L1. */
void part_labels_apply(struct scenario *scenario, struct diagnostics *diagnostics);

#endif
