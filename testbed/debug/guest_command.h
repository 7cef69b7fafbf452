/* testbed/debug/guest_command.h - runs a command in a guest of a run that stands still.
 *
 *  C1. That makes a branch of the run: it goes on beyond its end, and is never judged. So it belongs
 *      in a process that ends with it.
 *  C2. Output is passed on as it comes, byte for byte and without a limit. */
#ifndef ORRERY_TESTBED_GUEST_COMMAND_H
#define ORRERY_TESTBED_GUEST_COMMAND_H

#include "testbed/run/run.h"
#include "words/report_text.h"

#define GUEST_COMMAND_BYTES_MAX 32768U

struct guest_command {
    uint32_t vm; /* it has an image */
    const char *text;
    FILE *output, *errors;
    bool pauses_services; /* first, so that their files and memory stay as they are */
    bool keeps_timeline;  /* else no further item starts */
    /* Called after each slice of GUEST_COMMAND_SLICE_NS; false ends the command. May be NULL. */
    bool (*goes_on)(void *context);
    void *context;
};
#define GUEST_COMMAND_SLICE_NS (2 * SIM_MS)

/* Its exit status; or -1, and why it has none. */
int guest_command_run(struct run *run, const struct guest_command *command,
                      struct report_text *why);
/* The same for the content of a file, instead of `text`. */
int guest_command_fetch(struct run *run, struct guest_command command, const char *path,
                        struct report_text *why);

/* The PC of a VM now; NULL if it runs nowhere. */
struct pc *guest_command_pc(struct run *run, uint32_t vm);

#endif
