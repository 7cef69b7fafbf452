/* sim/assert.c - the end of a run that met a defect of Orrery. */
#include "sim/assert.h"

#include "sim/assert_hook.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define ASSERT_EXIT_STATUS     3
#define NO_MEMORY_EXIT_STATUS  2
#define ASSERT_DESCRIPTION_MAX 1024

static void (*assert_describe)(void *context, char *out, size_t capacity);
static void *assert_describe_context;
static const char *assert_repeat_command;
static void (*assert_hook)(const char *condition, const char *file, int line);
static bool assert_failing;

/* Only a fuzz target defines this function. */
__attribute__((weak)) int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Ends the process with a status, or a fuzz target with SIGABRT: libFuzzer saves its input on a signal, but not on _exit. */
static _Noreturn void assert_end(int status)
{
    if (LLVMFuzzerTestOneInput != NULL) {
        abort();
    }
    _exit(status);
}

void sim_assert_describer(void (*describe)(void *context, char *out, size_t capacity),
                          void *context)
{
    assert_describe = describe;
    assert_describe_context = context;
}

void sim_assert_repeat_command(const char *command)
{
    assert_repeat_command = command;
}

const char *sim_assert_repeat(void)
{
    return assert_repeat_command;
}

void sim_assert_hook(void (*hook)(const char *condition, const char *file, int line))
{
    assert_hook = hook;
}

_Noreturn void sim_out_of_memory(const char *purpose)
{
    fprintf(stderr,
            "orrery: not enough memory or address space for %s; raise the limit (ulimit -v, ulimit "
            "-d, vm.overcommit_memory, vm.max_map_count), or make the input smaller\n",
            purpose);
    assert_end(NO_MEMORY_EXIT_STATUS);
}

_Noreturn void sim_assert_failed(const char *condition, const char *file, int line)
{
    if (errno == ENOMEM) {
        sim_out_of_memory("this command");
    }
    if (assert_hook != NULL) {
        void (*hook)(const char *, const char *, int) = assert_hook;
        assert_hook = NULL; /* it may meet an assertion itself */
        hook(condition, file, line);
    }
    fprintf(stderr, "orrery: assertion failed: %s (%s:%d)\n", condition, file, line);
    /* The describer reads a structure that may be the broken one: an assertion inside of it ends here at once. */
    if (!assert_failing) {
        assert_failing = true;
        if (assert_describe != NULL) {
            char description[ASSERT_DESCRIPTION_MAX] = "";
            assert_describe(assert_describe_context, description, sizeof(description));
            fprintf(stderr, "  %s\n", description);
        }
        if (assert_repeat_command != NULL) {
            fprintf(stderr, "  repeat: %s\n", assert_repeat_command);
        }
    }
    /* Not exit: handlers that tidy up would walk the state that was just found to be wrong. */
    assert_end(ASSERT_EXIT_STATUS);
}
