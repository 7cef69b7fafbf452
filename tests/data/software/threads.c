/* For GDB: three threads with variables of their own. After a while the last one ends the process as the argument says. */
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

static _Thread_local int own = 7;
static int cell, *volatile target = &cell;
static char how;

static void on_signal(int number)
{
    (void)number;
    abort();
}

static void *sleeper(void *name)
{
    volatile int local = 41;
    (void)prctl(PR_SET_NAME, name);
    own = 42;
    errno = 43;
    __asm__ volatile("vpbroadcastd %0, %%ymm9" : : "m"(local) : "xmm9");
    pause();
    return NULL;
}

static void *worker(void *name)
{
    (void)prctl(PR_SET_NAME, name);
    own = 52;
    usleep(900000);
    if (how == 'x') {
        _exit(3);
    } else if (how == 'e') {
        execl("/.orrery/busybox", "sleep", "9", NULL);
    } else if (how == 'w') {
        pause();
    }
    *target = 1;
    return NULL;
}

int main(int argc, char **argv)
{
    pthread_t thread;
    how = argv[argc - 1][0];
    (void)signal(SIGSEGV, on_signal);
    (void)pthread_create(&thread, NULL, sleeper, "sleeper");
    (void)pthread_create(&thread, NULL, worker, "worker");
    usleep(800000);
    (void)raise(SIGWINCH); /* GDB does not stop for it */
    target = NULL;
    return pthread_join(thread, NULL);
}
