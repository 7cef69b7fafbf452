/* Random instructions on the processor that runs the test, and on ours: registers, flags, memory and exceptions must be the same.
 *
 *     ORRERY_HOST_CASES=N   how many cases, instead of as many as a few seconds allow
 *     ORRERY_HOST_SEED=N    others than the usual ones
 *     ORRERY_HOST_FLAGS=1   compares undefined flags as well: ours are those of Intel's processors
 *
 * A difference that was mended stays as a row of tests/cpu/x86_host/known.c. */
#include "tests/cpu/x86_host/compare.h"
#include "tests/cpu/x86_host/generate.h"
#include "tests/cpu/x86_host/host_process.h"
#include "tests/cpu/x86_host/own_machine.h"
#include "tests/cpu/x86_host/vendor.h"
#include "tests/lib/dice.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define INSTRUCTIONS_MAX  5u
#define DIFFERENCES_SHOWN 5u

static uint64_t setting(const char *name, uint64_t otherwise)
{
    const char *value = getenv(name);
    return value == NULL ? otherwise : strtoull(value, NULL, 10);
}

static uint32_t pattern[(HOST_DATA_BYTES + HOST_CONST_BYTES) / 4];

/* The host has there what our machine has not, or has something else. */
static bool is_comparable(const struct host_case *c)
{
    const struct host_outcome *o = &c->outcome;
    return !(o->vector == X86_PAGE && o->cr2 >= HOST_OWN_FIRST && o->cr2 <= HOST_OWN_LAST) &&
           !(o->registers.general[X86_ESP] >= HOST_OWN_FIRST - 64 &&
             o->registers.general[X86_ESP] <= HOST_OWN_LAST);
}

static bool runs_through(const struct host_case *c)
{
    return c->outcome.vector == X86_BP && (c->outcome.registers.eflags & X86_TF) == 0 &&
           c->outcome.registers.eip == c->registers.eip + c->code_length + 1 &&
           c->registers.segments[X86_CS] == HOST_FLAT_CODE &&
           c->registers.eip + c->code_length + 5 < HOST_CODE_ADDRESS + HOST_CODE_BYTES;
}

/* Once more, alone, and to an INT3: an instruction may have read the jump behind its case. */
static const char *compare_again(struct host_process *host, uint32_t number,
                                 const struct host_outcome *own, uint32_t undefined)
{
    struct host_batch *batch = host->batch;
    struct host_case first = batch->cases[0];
    uint32_t count = batch->count;
    batch->cases[0] = batch->cases[number];
    batch->cases[0].runs_through = false;
    batch->count = 1;
    cr_assert(host_process_run(host), "the 32-bit process has ended");
    const char *what = host_case_difference(&batch->cases[0], own, undefined);
    batch->cases[number].outcome = batch->cases[0].outcome;
    if (number != 0)
        batch->cases[0] = first;
    batch->count = count;
    return what;
}

/* A batch on ours, then on the host's. Returns how many differ. */
static uint32_t run_batch(struct own_machine *own, struct host_process *host, uint64_t *random,
                          const struct generate_options *options)
{
    static struct host_outcome outcomes[HOST_BATCH];
    static uint32_t undefined[HOST_BATCH];
    struct host_batch *batch = host->batch;
    uint32_t differences = 0;
    batch->count = 0;
    while (batch->count < HOST_BATCH) {
        struct host_case *c = &batch->cases[batch->count];
        generate_case(random, options, c, &undefined[batch->count]);
        if (setting("ORRERY_HOST_FLAGS", 0) != 0)
            undefined[batch->count] = 0;
        bool ended = own_machine_run(own, c);
        if (!ended)
            host_case_print(c, NULL);
        cr_assert(ended, "our processor does not come to the end of this");
        c->runs_through = runs_through(c);
        outcomes[batch->count] = c->outcome;
        batch->count += is_comparable(c);
    }
    cr_assert(host_process_run(host), "the 32-bit process has ended");
    for (uint32_t i = 0; i < batch->count; i++) {
        const char *what = host_case_difference(&batch->cases[i], &outcomes[i], undefined[i]);
        if (what != NULL)
            what = compare_again(host, i, &outcomes[i], undefined[i]);
        if (what == NULL ||
            case_differs_by_vendor(own, &batch->cases[i], &outcomes[i], undefined[i]))
            continue;
        if (differences++ < DIFFERENCES_SHOWN) {
            host_case_print(&batch->cases[i], &outcomes[i]);
            cr_expect_fail("%s", what);
        }
    }
    return differences;
}

static void skip(const char *why)
{
    cr_skip_test("%s", why);
}

static void compare(const struct generate_options *options, uint64_t cases)
{
    uint64_t random = setting("ORRERY_HOST_SEED", 1);
    struct host_process host;
    struct own_machine own;
    const char *why;
    generate_pattern(&random, pattern, sizeof pattern / sizeof *pattern);
    if (!host_process_open(&host, pattern, &why))
        skip(why);
    if (options->segmented && !host.batch->has_segments)
        skip("this kernel gives programs no segments of their own");
    own_machine_open(&own, pattern);
    uint32_t differences = 0;
    for (uint64_t done = 0; done < cases && differences < DIFFERENCES_SHOWN; done += HOST_BATCH)
        differences += run_batch(&own, &host, &random, options);
    own_machine_close(&own);
    host_process_close(&host);
}

Test(x86_host, random_instructions)
{
    compare(&(struct generate_options){.count_max = INSTRUCTIONS_MAX},
            setting("ORRERY_HOST_CASES", dice_seeds(100000, 400000)));
}

/* Each of these ends with a signal, so there are fewer. */
Test(x86_host, random_instructions_in_segments)
{
    compare(&(struct generate_options){.count_max = INSTRUCTIONS_MAX, .segmented = true},
            setting("ORRERY_HOST_CASES", dice_seeds(100000, 400000)) / 4);
}
