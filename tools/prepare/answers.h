/* tools/prepare/answers.h - answers the questions of a preparation's guests (testbed/agents/agent_questions.h).
 *
 *     size URL, size-for-apt URL   the size in digits; empty if apt can do without the file
 *     read OFFSET URL              a piece of the file
 *     ports HOST, endpoints        see served_files.h
 *     offers PACKAGE               empty, if `prepare.packages` has it
 *     index PACKAGE                its list for the apt of the asking guest
 *     skips NAME                   empty, if `prepare.skip` has it
 *     input PATH                   the content of an input
 *     outline PATH                 see playbook_outline.h
 *     task INDEX GROUP PATH        likewise; empty after the last task of the group
 *     pause                        empty; a step is about to be fetched (checkpoints.h)
 *
 *  Q1. An answer says no more than was asked, so that a mend elsewhere leaves it as it is.
 *  Q2. Guests get only fetched parts of the cache, and files within the inputs. Nothing is fetched for them. */
#ifndef ORRERY_TOOLS_PREPARE_ANSWERS_H
#define ORRERY_TOOLS_PREPARE_ANSWERS_H

#include "tools/prepare/checkpoints.h"

struct answers;

/* Begins to answer in the run of `checkpoints`. Prints a message and returns NULL on failure. */
struct answers *answers_open(struct arena *arena, const struct scenario *scenario,
                             struct checkpoints *checkpoints);
/* Prints the lines that the scenario lacks and, after a success, the names in `skip` that no task had.
 * `lacks_package` says that a step has failed for want of a package. */
void answers_conclude(const struct answers *answers, bool has_succeeded, bool lacks_package);
void answers_close(struct answers *answers);

#endif
