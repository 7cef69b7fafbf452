/* sim/assert_hook.h - a hook for code that can recognize a failed assertion as not being a
 * defect of Orrery (sim/assert.h). */
#ifndef ORRERY_SIM_ASSERT_HOOK_H
#define ORRERY_SIM_ASSERT_HOOK_H

/* Installs a hook that is called before a failed assertion prints anything. The hook may end the
 * process itself. */
void sim_assert_hook(void (*hook)(const char *condition, const char *file, int line));
/* Returns the command that was given to sim_assert_repeat_command, or NULL. */
const char *sim_assert_repeat(void);

#endif
