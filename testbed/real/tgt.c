/* testbed/real/tgt.c - starts tgtd, and configures it with tgtadm. All settings are its defaults. */
#include "testbed/real/tgt.h"

#include "testbed/real/files.h"
#include "testbed/real/tools.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define TRIES    1000
#define TRIAL_NS (10 * SIM_MS)

void tgt_number_luns(struct world *world)
{
    for (uint32_t node = 0; node < world->scenario->node_count; node++) {
        const struct storage_settings *storage = &world->nodes[node].storage;
        for (uint32_t i = 0; i < storage->lun_count; i++) {
            ((struct lun_settings *)&storage->luns[i])->target.lun++;
        }
    }
}

#define TGTADM(log, ...)                                                                           \
    tool_run(TOOL_TGTADM,                                                                          \
             (const char *const[]){"--lld", "iscsi", "--tid", "1", __VA_ARGS__, NULL}, -1, log)

void tgt_serve(const struct process *process)
{
    const struct world_machine *machine = process->machine;
    struct arena *arena = &process->world->arena;
    char path[PLAN_PATH_BYTES];
    files_store_path(machine, path);
    const char *log_path = arena_print(arena, "%s.tgtd.log", path);
    int log = open(log_path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
    /* The control socket is in the run's folder, so tgtadm never reaches another tgtd on this
     * host. */
    bool good = log >= 0 && setenv("TGT_IPC_SOCKET", arena_print(arena, "%s.tgtd", path), 1) == 0 &&
                tool_start(TOOL_TGTD, (const char *const[]){"--foreground", NULL}, -1, log) > 0;
    uint32_t tries = 0;
    while (good && !TGTADM(log, "--op", "new", "--mode", "target", "-T", machine->array.name)) {
        (void)nanosleep(&(struct timespec){.tv_nsec = TRIAL_NS}, NULL);
        good = ++tries < TRIES;
    }
    for (uint32_t i = 0; i < machine->array.unit_count && good; i++) {
        const struct iscsi_array_unit *unit = &machine->array.units[i];
        files_disk_path(machine, unit->disk, path);
        good = TGTADM(log, "--op", "new", "--mode", "logicalunit", "--lun",
                      arena_print(arena, "%u", (unsigned)unit->lun + 1), "-b", path);
    }
    if (!good || !TGTADM(log, "--op", "bind", "--mode", "target", "-I", "ALL")) {
        (void)fprintf(stderr, "orrery: tgtd did not start; with --keep, see %s\n", log_path);
        _exit(EXIT_FAILURE);
    }
}
