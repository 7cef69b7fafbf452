/* search/fuzz/fuzz_templates.h - a subject for each test template, and for each `first` command.
 *
 * A run has one template and at most one `first` command, and only a run can tell which there are.
 * So the run without faults of a subject adds the subjects for the others, as if the scenario varied
 * them. Their cell ends in `template=NAME` or `template=NAME/COMMAND`. A scenario with `ranges`, or
 * with several workloads that have a template, gets no further subjects. `--cell` chooses a
 * subject by such a cell (language/load/template_choice.h). */
#ifndef ORRERY_SEARCH_FUZZ_TEMPLATES_H
#define ORRERY_SEARCH_FUZZ_TEMPLATES_H

#include "search/fuzz/fuzz.h"

/* Returns the cell of the subject that runs `choice`, which is "NAME" or "NAME/COMMAND", in the cell
 * `own` of the scenario. */
const char *fuzz_templates_cell(struct fuzz *fuzz, const char *own, const char *choice);
/* Adds the subjects behind `subject`, whose window has been measured. */
void fuzz_templates_add(struct fuzz *fuzz, struct fuzz_subject *subject);
/* Adds the subjects that an earlier campaign had added, so that they can be resumed. */
void fuzz_templates_add_earlier(struct fuzz *fuzz, const struct fuzz *earlier);

#endif
