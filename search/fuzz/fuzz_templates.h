/* search/fuzz/fuzz_templates.h - extends a search to all test templates of a project, and to all their
 * `first` commands.
 *
 * A run uses one template and at most one `first` command, and only a run can tell which ones the
 * guests have. If the run without faults finds the templates `bank` and `queue`, it runs `bank`, and
 * this module adds a subject (struct fuzz_subject) with the cell `template=queue`, as if the scenario
 * had `vary`. A further `first` command gets the cell `template=NAME/COMMAND`. `--cell` takes these
 * names too (language/load/template_choice.h).
 *
 * A scenario with `ranges`, or with several workloads that have a template, gets no further subjects. */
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
