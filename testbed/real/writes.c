/* testbed/real/writes.c - a ring of notes for each machine, with one writer and one reader. */
#include "testbed/real/writes.h"

#include "language/vms/scenario_vms.h"
#include "sim/basics.h"
#include "testbed/real/files.h"

#include <stdlib.h>

#define NOTES         65536u
#define NOTES_AT_ONCE 8u

struct writes {
    _Atomic uint64_t written, read; /* The numbers of notes written and read so far. */
    _Atomic bool is_incomplete;     /* Notes may be missing (J2). */
    struct files_range notes[NOTES];
};

void writes_share(struct plan *plan)
{
    const struct scenario *scenario = plan->world->scenario;
    bool is_wanted = plan->world->snapshots != NULL || plan->world->replicas != NULL;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        is_wanted = is_wanted || scenario->vms[i].layout != NULL;
    }
    if (is_wanted) {
        plan->writes = plan_share(plan, plan->machine_count * sizeof *plan->writes);
    }
}

/* ---- a machine ---- */

struct opened {
    struct opened *next;
    const struct rt_disk *disk;
    uint32_t place;
};

static struct {
    const struct rt_disk_table *posix;
    struct rt_disk_table table;
    /* The opened disks, newest first, because a disk's address may be reused. */
    struct opened *opened;
} disks;

/* Opens the file that backs this machine's disk `name`, and remembers which disk area it stands
 * for. */
static enum rt_error open_file(struct rt *rt, const char *name, struct rt_disk **out)
{
    const struct process *process = process_self();
    char path[PLAN_PATH_BYTES];
    files_disk_path(process->machine, name, path);
    enum rt_error err = disks.posix->open(rt, path, out);
    if (err == RT_OK) {
        struct opened *opened = arena_alloc(&process->world->arena, sizeof *opened);
        *opened = (struct opened){disks.opened, *out, files_place(process->machine, name)};
        disks.opened = opened;
    }
    return err;
}

/* A write in progress. The POSIX side gets a copy of the request, so that the original completes
 * only after the write is noted (J1). */
struct write {
    struct rt_disk_request copy, *original;
    struct rt_condition completed;
    uint32_t place;
};

/* Waits for a write, notes its range in the machine's ring, completes the original request, and
 * frees `context`. A full ring is marked as incomplete instead. */
static void end_write(struct rt *rt, void *context)
{
    struct write *write = context;
    struct writes *own = &process_self()->plan->writes[process_self()->number];
    while (!write->copy.done) {
        (void)!rt_wait(rt, &write->completed, RT_FOREVER);
    }
    if (own->written - own->read < NOTES) {
        own->notes[own->written % NOTES] =
            (struct files_range){write->place, write->copy.sector, write->copy.sectors};
        own->written++;
    } else {
        own->is_incomplete = true;
    }
    write->original->error = write->copy.error;
    write->original->done = true;
    if (write->original->completed != NULL) {
        rt_signal_all(rt, write->original->completed);
    }
    free(write);
}

/* Submits a request to the POSIX disk. If writes are tracked, a request that changes data has its
 * range noted before it completes. */
static void submit_request(struct rt *rt, struct rt_disk *disk, struct rt_disk_request *request)
{
    if (process_self()->plan->writes == NULL || request->op == RT_DISK_READ ||
        request->op == RT_DISK_FLUSH || request->op == RT_DISK_BLOCK_STATUS) {
        disks.posix->submit(rt, disk, request);
        return;
    }
    const struct opened *opened = disks.opened;
    while (opened->disk != disk) {
        opened = opened->next;
    }
    struct write *write = checked_malloc(sizeof *write);
    *write = (struct write){.copy = *request, .original = request, .place = opened->place};
    write->copy.completed = &write->completed;
    request->done = false;
    disks.posix->submit(rt, disk, &write->copy);
    if (write->copy.done) {
        end_write(rt, write);
    } else {
        process_spawn(process_self(), "write", end_write, write);
    }
}

void writes_attach(struct process *process)
{
    disks.posix = process->rt->disks;
    disks.table = *disks.posix;
    disks.table.open = open_file;
    disks.table.submit = submit_request;
    process->rt->disks = &disks.table;
}

/* ---- the supervisor ---- */

static bool read_noted(const struct plan *plan, int folder, uint32_t machine, uint64_t at_most)
{
    struct writes *own = &plan->writes[machine];
    uint64_t count = own->written - own->read < at_most ? own->written - own->read : at_most;
    for (uint64_t i = 0; i < count; i++, own->read++) {
        files_read_range(plan->machines[machine].machine, folder, own->notes[own->read % NOTES]);
    }
    return count > 0;
}

bool writes_follow(const struct plan *plan, int folder)
{
    bool has_read = false;
    for (uint32_t i = 0; plan->writes != NULL && i < plan->machine_count; i++) {
        has_read = read_noted(plan, folder, i, NOTES_AT_ONCE) || has_read;
    }
    return has_read;
}

void writes_catch_up(const struct plan *plan, int folder)
{
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        bool is_tgt = plan->options->tgt && plan->machines[i].part.kind == SCENARIO_CONTROLLER;
        if (atomic_exchange(&plan->writes[i].is_incomplete, false) || is_tgt) {
            files_read(plan->machines[i].machine, folder);
        }
        (void)read_noted(plan, folder, i, NOTES);
    }
}

void writes_lose(const struct plan *plan, uint32_t machine)
{
    if (plan->writes != NULL) {
        plan->writes[machine].is_incomplete = true;
    }
}
