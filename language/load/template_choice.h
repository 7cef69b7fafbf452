/* language/load/template_choice.h - the test template that a `--cell` chooses.
 *
 * A search names the runs of a project's templates `template=NAME` and `template=NAME/COMMAND`, as if
 * the scenario varied them. Such a piece of a choice sets the keys `template` and `first` of the
 * scenario's only workload with a template. A name `template` of `vary` takes precedence. */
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
