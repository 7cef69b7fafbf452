/* tools/prepare/playbook_outline.h - splits a playbook or a list of tasks, so that a guest can get each task
 * when it is due (packaging/image/late_inputs.py).
 *
 * A *group* is a row of ordinary tasks, which each run a module of ansible-core. The *outline* is the text with a
 * placeholder for each group. So it stays the same when such a task is edited, added to a group or removed from it.
 * Handlers, `rescue`, and lists in brackets stay in the outline. */
#ifndef ORRERY_TOOLS_PREPARE_PLAYBOOK_OUTLINE_H
#define ORRERY_TOOLS_PREPARE_PLAYBOOK_OUTLINE_H

#include "base/arena.h"

struct playbook_outline {
    const char *text; /* NULL if the file has no group, or cannot be split, as one with aliases. */
    const struct outlined_task *tasks;
};

/* A placeholder is a task with the name "orrery-tasks 0 GROUP NAME". `text` is borrowed. */
struct playbook_outline playbook_outline(struct arena *arena, const char *name, const char *text);
/* Returns a list with one task, which has its original line and column. Returns "" if there is no such task. */
const char *playbook_outline_task(struct arena *arena, const struct playbook_outline *outline,
                                  uint64_t group, uint64_t index);

#endif
