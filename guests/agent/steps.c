#include "guests/agent/steps.h"

#include "guests/agent/system.h"

#define BUSYBOX "/.orrery/busybox"
#define SCRIPT  "/.orrery/init"

void step_become(const char *step, const char *argument, char *const *variables)
{
    SYSTEM(SYS_EXECVE, BUSYBOX, ((const char *[]){BUSYBOX, "sh", SCRIPT, step, argument, NULL}),
           variables);
}

bool step_run(const char *step, const char *argument)
{
    int status = -1;
    long pid = SYSTEM(SYS_FORK);
    if (pid == 0) {
        step_become(step, argument, (char *[]){NULL});
        exit_with(1);
    }
    return pid > 0 && SYSTEM(SYS_WAIT4, pid, &status) == pid && status == 0;
}

void step_run_command(const char *command)
{
    long pid = SYSTEM(SYS_FORK);
    if (pid == 0) {
        SYSTEM(SYS_EXECVE, BUSYBOX, ((const char *[]){BUSYBOX, "sh", "-c", command, NULL}),
               (char *[]){NULL});
        exit_with(1);
    }
    if (pid > 0) {
        SYSTEM(SYS_WAIT4, pid, NULL);
    }
}
