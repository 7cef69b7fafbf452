#include "testbed/agents/write_back.h"

#include "language/timeline/fallible_calls.h"
#include "san/disk/disk_tearing.h"
#include "sim/assert.h"
#include "sim/chance.h"
#include "testbed/agents/agents_private.h"
#include "testbed/agents/guest_files.h"
#include "testbed/agents/unsynced_files.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

/* A range of pages takes a process, and half a millisecond. */
#define PARTIAL_FILES_MAX 8U
#define RANGES_MAX        4U /* The dirty pages of a file are divided into so many ranges. */
#define DIRTY_PAGES_MAX   1024U
#define SCRIPT_BYTES_MAX  (AGENT_ORDER_BYTES - 4096)

/* The sync of a changed folder commits the journal with all earlier changes. A direct read first
 * writes the dirty pages of its range, without a commit or a flush. */
static const char functions[] =
    "PATH=/.orrery/bin; cd /.orrery/disk || exit\n"
    "locate() { file=.$1; [ -e \"$file\" ] || file=$1; }\n" /* The disk may be the root itself. */
    "commit() { touch .orrery && sync .orrery; }\n"
    "whole() { locate \"$1\"; sync \"$file\" && echo \"wrote $2\" >&2; }\n"
    "pages() { locate \"$1\"\n"
    "dd if=\"$file\" of=/dev/null iflag=direct,skip_bytes,count_bytes bs=1M skip=$3 count=$4 "
    "status=none && echo \"wrote $4 bytes from byte $3 of $2\" >&2; }\n";

struct chooser {
    const struct unsynced_files *unsynced;
    enum write_back part;
    struct chance chance;
    uint64_t draws;
    FILE *script;
    uint32_t count;
    const struct unsynced_file *files[UNSYNCED_FILES_MAX];
};

struct write_back_job {
    struct agent_job job;
    struct agent *agent;
    struct disk *torn_disk; /* NULL unless sectors are chosen. */
};

/* ---- the choice ---- */

static uint32_t draw(struct chooser *c, uint32_t bound)
{
    return (uint32_t)chance_below(c->chance, c->draws++, bound);
}

/* Lists the files with dirty pages that match the pattern, in a random order. */
static void list_dirty_files(struct chooser *c, struct agent *agent, const char *pattern)
{
    for (uint32_t i = 0; i < c->unsynced->count; i++) {
        const struct unsynced_file *file = &c->unsynced->files[i];
        if ((pattern == NULL || fnmatch(pattern, file->path, 0) == 0) &&
            agent_has_dirty_data(agent, c->unsynced->memory, &file->inode)) {
            const uint32_t slot = draw(c, c->count + 1);
            c->files[c->count++] = c->files[slot];
            c->files[slot] = file;
        }
    }
}

/* Prints the call of a shell function, with the file's path on the disk and as its program has it. */
static void print_call(const struct chooser *c, const char *function,
                       const struct unsynced_file *file)
{
    char path[2 * GUEST_OBJECT_BYTES];
    fprintf(c->script, "%s ", function);
    agent_print_quoted(c->script, linux_volume_path(c->unsynced->kernel, c->unsynced->memory,
                                                    file->inode, path, sizeof path));
    fputc(' ', c->script);
    agent_print_quoted(c->script, file->path);
}

/* Prints the calls that write ranges of the file's dirty pages: all for sectors, and otherwise some. */
static void print_ranges(struct chooser *c, const struct unsynced_file *file)
{
    uint64_t pages[DIRTY_PAGES_MAX];
    const uint32_t count = linux_volume_dirty_pages(c->unsynced->kernel, c->unsynced->memory,
                                                    file->inode, pages, DIRTY_PAGES_MAX);
    const uint32_t ranges = MIN(count, RANGES_MAX), all = (1U << ranges) - 1;
    const uint32_t chosen =
        c->part == WRITE_BACK_SOME_SECTORS || ranges < 2 ? all : 1 + draw(c, all - 1);

    for (uint32_t i = 0; i < ranges; i++) {
        const uint64_t first = pages[count * i / ranges],
                       last = pages[(count * (i + 1) / ranges) - 1];
        if ((chosen >> i & 1) != 0) {
            print_call(c, "pages", file);
            fprintf(c->script, " %" PRIu64 " %" PRIu64 "\n", first * MMU_PAGE_BYTES,
                    (last + 1 - first) * MMU_PAGE_BYTES);
        }
    }
}

/* Sectors get no commit, whose flush would make them all durable. */
static void print_script(struct chooser *c)
{
    const bool is_partial = c->part >= WRITE_BACK_SOME_PAGES;
    if (c->part == WRITE_BACK_SOME_FILES && c->count > 1) {
        c->count = 1 + draw(c, c->count - 1);
    } else if (is_partial) {
        c->count = MIN(c->count, PARTIAL_FILES_MAX);
    }

    fputs(functions, c->script);
    for (uint32_t i = 0; i < c->count && ftell(c->script) < SCRIPT_BYTES_MAX; i++) {
        if (is_partial) {
            print_ranges(c, c->files[i]);
        } else {
            print_call(c, "whole", c->files[i]);
            fputc('\n', c->script);
        }
    }
    fputs(c->part != WRITE_BACK_SOME_SECTORS ? "commit\n" : "", c->script);
}

/* ---- the job ---- */

static void on_end(struct agent_job *job)
{
    const struct write_back_job *own = job->context;
    if (own->torn_disk != NULL) {
        disk_end_tearing(own->torn_disk);
    }
    agent_end_fault_command(own->agent, job);
}

void write_back_start(struct agents *agents, uint32_t vm, uint32_t origin,
                      const struct scenario_fault *fault, struct disk *disk)
{
    struct agent *agent = agents->of_vm[vm];
    const struct sim *sim = recorder_sim(agents->recorder);
    const struct chance of_vm = chance_key(sim_seed(sim), "guest.write-back", agent->vm->name);
    struct chooser c = {.unsynced = guest_files_unsynced(agent->files),
                        .part = (enum write_back)fault->write_back,
                        .chance = {chance_identifier(of_vm, (uint64_t)sim_now(sim))}};
    if (c.unsynced == NULL || agent->is_booting) {
        return;
    }

    if (fault->for_ns != QUANTITY_ABSENT) {
        agent->holds_until = sim_now(sim) + fault->for_ns;
    }
    if (c.part != WRITE_BACK_JOURNAL) {
        list_dirty_files(&c, agent, fault->files);
        if (c.count == 0) {
            return;
        }
    }

    c.script = fmemopen(agents->buffer, CHANNEL_BYTES_MAX, "w");
    SIM_ASSERT(c.script != NULL);
    print_script(&c);
    fclose(c.script);

    struct write_back_job *own = arena_alloc(&agents->arena, sizeof *own);
    *own = (struct write_back_job){
        .job = {.vm = vm,
                .origin = origin,
                .user = "0", /* An image may name another user. */
                .command = arena_copy(&agents->arena, agents->buffer, strlen(agents->buffer)),
                .is_cut = true, /* It keeps no output, so nothing is to be freed. */
                .ended = on_end,
                .context = own},
        .agent = agent,
        .torn_disk = c.part == WRITE_BACK_SOME_SECTORS ? disk : NULL};
    if (own->torn_disk != NULL) {
        disk_begin_tearing(own->torn_disk);
    }
    agents_run(agents, &own->job);
}
