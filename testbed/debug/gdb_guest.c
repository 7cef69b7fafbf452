#include "testbed/debug/gdb_guest.h"

#include "cpu/x86/x86_model.h"
#include "testbed/debug/guest_process.h"
#include "testbed/world/world.h"

#include <inttypes.h>
#include <string.h>

struct guest {
    struct replay *replay;
    struct guest_process process; /* its space is 0 if the target is the machine */
};

static uint32_t processor_of(const struct guest *guest, uint32_t thread)
{
    return guest->process.space != 0 ? replay_state(guest->replay)->stop.thread : thread;
}

static void describe(void *context, uint32_t thread, struct report_text *out)
{
    const struct guest *guest = context;
    if (guest->process.space != 0) {
        report_add(out, "process %" PRIu64 " on ", guest->process.id);
    }
    report_add(out, "processor %u", processor_of(guest, thread));
}

static void registers(void *context, uint32_t thread, struct gdb_registers *out)
{
    struct guest *guest = context;
    replay_registers(guest->replay, processor_of(guest, thread), out);
}

static size_t read_memory(void *context, uint32_t thread, uint64_t address, uint8_t *out,
                          size_t length)
{
    struct guest *guest = context;
    size_t got = replay_read(guest->replay, processor_of(guest, thread), address, out, length);
    return got > 0 || guest->process.space == 0
               ? got
               : guest_process_read_absent(&guest->process, address, out, length);
}

static struct gdb_stop go(void *context, const struct gdb_motion *motion,
                          const struct gdb_points *points)
{
    struct guest *guest = context;
    struct gdb_stop stop = replay_go(guest->replay, motion, points);
    stop.thread = guest->process.space != 0 ? 0 : stop.thread;
    return stop;
}

static void monitor(void *context, const char *command, FILE *out)
{
    struct guest *guest = context;
    const struct copy_state *state = replay_state(guest->replay);
    char figure[REPORT_FIGURE_BYTES];
    uint64_t bytes = 0;
    if (strcmp(command, "time") == 0) {
        (void)fprintf(out, "%" PRId64 ".%09" PRId64 " s, after %s steps\n", state->time / SIM_S,
                      state->time % SIM_S, report_count(state->steps, figure));
    } else if (strcmp(command, "hash") == 0) {
        (void)fprintf(out, "hash %s\n", replay_hash(guest->replay, figure) ? figure : "unknown");
    } else if (strcmp(command, "checkpoints") == 0) {
        uint32_t count = replay_parked(guest->replay, &bytes);
        (void)fprintf(out, "%u checkpoints in %s\n", count, report_size(bytes, figure));
    } else {
        (void)fputs("monitor time         the simulated time, and how many instructions have run\n"
                    "monitor hash         the hash that the run has when it goes on from here\n"
                    "monitor checkpoints  their number and their memory\n",
                    out);
    }
}

static int open_file(void *context, const char *path)
{
    return guest_process_open(&((struct guest *)context)->process, path);
}

static void serve(struct guest *guest, const struct replay_options *options)
{
    const struct pc_spec *spec = run_world(options->run)->vms.specs[options->vm].pc;
    bool is_process = guest->process.space != 0;
    const struct gdb_target target = {
        .is_64 = (spec->model->features & X86_HAS_64) != 0,
        .thread_count = is_process || spec->processors == 0 ? 1 : spec->processors,
        .first_stop.thread = is_process ? 0 : replay_state(guest->replay)->stop.thread,
        .describe = describe,
        .registers = registers,
        .read = read_memory,
        .go = go,
        .monitor = monitor,
        .program = is_process ? guest->process.program : NULL,
        .auxv = guest->process.auxv,
        .auxv_bytes = guest->process.auxv_bytes,
        .open = is_process ? open_file : NULL,
        .context = guest,
    };
    gdb_server_serve(options->server, &target);
}

bool gdb_guest_serve(const struct replay_options *options, struct instant instant,
                     const char *process, struct report_text *why)
{
    struct guest guest = {.replay = replay_new(options, instant)};
    if (guest.replay == NULL) {
        instant_add_missed(why, options->run);
        return false;
    }
    bool is_found = process == NULL ||
                    guest_process_find(&guest.process, options->run, options->vm, process, why);
    bool runs = is_found && replay_focus(guest.replay, guest.process.space);
    if (runs) {
        serve(&guest, options);
    } else if (is_found) {
        report_add(why, "it executes no instruction in this run");
    }
    guest_process_close(&guest.process);
    replay_free(guest.replay);
    return runs;
}
