/* testbed/debug/guest_process.h - one process of a guest with an image, as GDB needs to know it.
 *
 * Each question is a command in a branch of the run, which a child process has and takes with it. */
#ifndef ORRERY_TESTBED_GUEST_PROCESS_H
#define ORRERY_TESTBED_GUEST_PROCESS_H

#include "testbed/debug/linux_process.h"
#include "testbed/run/run.h"
#include "words/report_text.h"

#include <limits.h>

struct guest_process {
    struct run *run; /* stands still */
    uint32_t vm;
    struct linux_process identity;
    char program[PATH_MAX];
    uint64_t auxv[128];
    size_t auxv_bytes;
    char *maps; /* as /proc has them */
    bool has_debug_files;
    struct fetched_file *files; /* so far */
};

/* `name` is a process ID, or a name as pidof takes it, of which the lowest ID counts. False, and why. It is to be closed either way. */
SIM_CHECKED bool guest_process_find(struct guest_process *process, struct run *run, uint32_t vm,
                                    const char *name, struct report_text *why);
void guest_process_close(struct guest_process *process);
/* A descriptor of a file of its guest, for the caller to close; -1 if there is none. */
int guest_process_open(struct guest_process *process, const char *path);
/* What a page holds that the process has mapped but not touched. Returns how many of the bytes it knows. */
size_t guest_process_read_absent(struct guest_process *process, uint64_t address, uint8_t *out,
                                 size_t length);

#endif
