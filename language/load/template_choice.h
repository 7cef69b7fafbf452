/* language/load/template_choice.h - turns `--cell template=NAME` into assignments that choose a test
 * template.
 *
 * A search tries each test template of a project, and names these runs as if the scenario had `vary`.
 * To repeat one, the user gives for example `--cell size=3,template=bank/first_fill`. This module
 * leaves `size=3` as the cell, and sets the workload's keys `template: bank` and `first: first_fill`.
 *
 * That needs a scenario with exactly one workload that has a template. If the scenario's `vary` has a
 * name `template`, the cell keeps its usual meaning. */
#ifndef ORRERY_LANGUAGE_TEMPLATE_CHOICE_H
#define ORRERY_LANGUAGE_TEMPLATE_CHOICE_H

#include "base/arena.h"
#include "language/scenario_load.h"

#define TEMPLATE_CHOICE_PREFIX "template="

struct template_choice {
    const char *name;                /* "NAME" or "NAME/COMMAND", or NULL if none is chosen. */
    const char *cell;                /* The other pieces of the choice, or NULL if it has none. */
    struct scenario_options options; /* The given options, and the assignments for `name`. */
};

/* Splits the choice `cell` for the scenario in the file `path`. If it chooses no template, the result
 * has `cell` and `options` as they are given. Both may be NULL. New texts are in the arena. */
struct template_choice template_choice_split(struct arena *arena, const char *path,
                                             const struct scenario_options *options,
                                             const char *cell);

#endif
