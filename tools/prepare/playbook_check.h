/* tools/prepare/playbook_check.h - finds the mistakes of a playbook that need neither an image nor a boot.
 *
 * It follows plays, roles and imports by their literal names, and evaluates nothing. What Ansible would certainly
 * refuse is an error. What depends on a dynamic include is a warning, and so is a play without hosts. */
#ifndef ORRERY_TOOLS_PREPARE_PLAYBOOK_CHECK_H
#define ORRERY_TOOLS_PREPARE_PLAYBOOK_CHECK_H

#include "language/files/prepare_inputs.h"

/* Prints what it finds, and returns false if there is an error. */
SIM_CHECKED bool playbook_check(struct arena *arena, const struct scenario *scenario,
                                const struct prepare_inputs *inputs);

#endif
