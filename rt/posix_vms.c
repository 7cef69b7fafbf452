/* rt/posix_vms.c - the calls for VMs on a real host, which has none.
 *
 * No call returns a VM, so the calls that take a VM have nothing to act on. The calls that wait
 * for events wait until their deadline. */
#include "rt/posix_parts.h"

/* NOLINTBEGIN(readability-non-const-parameter): the table decides the types. */

static enum rt_error create(struct rt *rt, const void *config, uint32_t length, struct rt_vm **out,
                            const char **why)
{
    (void)rt, (void)config, (void)length, (void)out;
    *why = "this host runs no virtual machines";
    return RT_NOT_FOUND;
}

static enum rt_error find(struct rt *rt, const char *name, struct rt_vm **out)
{
    (void)rt, (void)name, (void)out;
    return RT_NOT_FOUND;
}

static enum rt_error wait_in_vain(struct rt *rt, rt_time deadline)
{
    return rt_sleep_until(rt, deadline) == RT_OK ? RT_TIMED_OUT : RT_CANCELLED;
}

static enum rt_error event_next(struct rt *rt, uint64_t *cursor, rt_time deadline,
                                struct rt_vm_event *out)
{
    (void)cursor, (void)out;
    return wait_in_vain(rt, deadline);
}

static enum rt_error disk_next(struct rt *rt, rt_time deadline, struct rt_vm_disk_request **out)
{
    (void)out;
    return wait_in_vain(rt, deadline);
}

/* ---- calls that take a VM ---- */

static void info(struct rt *rt, struct rt_vm *vm, struct rt_vm_info *out)
{
    (void)rt, (void)vm;
    *out = (struct rt_vm_info){.name = ""};
}

static void ignore(struct rt *rt, struct rt_vm *vm)
{
    (void)rt, (void)vm;
}

static enum rt_error refuse(struct rt *rt, struct rt_vm *vm)
{
    (void)rt, (void)vm;
    return RT_NOT_FOUND;
}

static enum rt_error refuse_by(struct rt *rt, struct rt_vm *vm, rt_time deadline)
{
    (void)rt, (void)vm, (void)deadline;
    return RT_NOT_FOUND;
}

static enum rt_error no_bytes(struct rt *rt, struct rt_vm *vm, void **out, uint32_t *length)
{
    (void)rt, (void)vm, (void)out, (void)length;
    return RT_NOT_FOUND;
}

static enum rt_error state_load(struct rt *rt, struct rt_vm *vm, const void *bytes, uint32_t length)
{
    (void)rt, (void)vm, (void)bytes, (void)length;
    return RT_NOT_FOUND;
}

static enum rt_error harvest(struct rt *rt, struct rt_vm *vm, uint64_t *bitmap, uint64_t *count)
{
    (void)rt, (void)vm, (void)bitmap, (void)count;
    return RT_NOT_FOUND;
}

static enum rt_error peek(struct rt *rt, struct rt_vm *vm, uint64_t *bitmap)
{
    (void)rt, (void)vm, (void)bitmap;
    return RT_NOT_FOUND;
}

static void throttle(struct rt *rt, struct rt_vm *vm, uint32_t share)
{
    (void)rt, (void)vm, (void)share;
}

static struct rt_page page_get(struct rt *rt, struct rt_vm *vm, uint64_t number)
{
    (void)rt, (void)vm, (void)number;
    return (struct rt_page){0};
}

static enum rt_error page_put(struct rt *rt, struct rt_vm *vm, uint64_t number, struct rt_page page)
{
    (void)rt, (void)vm, (void)number, (void)page;
    return RT_NOT_FOUND;
}

static uint64_t pages_get(struct rt *rt, struct rt_vm *vm, uint64_t first, uint64_t count,
                          struct rt_page *out)
{
    (void)rt, (void)vm, (void)first, (void)count, (void)out;
    return 0;
}

static enum rt_error pages_put(struct rt *rt, struct rt_vm *vm, uint64_t first, uint64_t count,
                               const struct rt_page *pages)
{
    (void)rt, (void)vm, (void)first, (void)count, (void)pages;
    return RT_NOT_FOUND;
}

static void announce(struct rt *rt, struct rt_vm *vm, const struct rt_announcement *how)
{
    (void)rt, (void)vm, (void)how;
}

static enum rt_error disk_info(struct rt *rt, struct rt_vm *vm, uint32_t disk,
                               struct rt_vm_disk_info *out)
{
    (void)rt, (void)vm, (void)disk, (void)out;
    return RT_NOT_FOUND;
}

static void disk_done(struct rt *rt, struct rt_vm_disk_request *request, enum rt_error err)
{
    (void)rt, (void)request, (void)err;
}

static void lease(struct rt *rt, struct rt_vm *vm, rt_time until)
{
    (void)rt, (void)vm, (void)until;
}

static enum rt_error quiesce(struct rt *rt, struct rt_vm *vm, bool held, rt_time deadline)
{
    (void)rt, (void)vm, (void)held, (void)deadline;
    return RT_NOT_FOUND;
}

static enum rt_error scsi_set(struct rt *rt, struct rt_vm *vm, const struct rt_vm_scsi *scsi)
{
    (void)rt, (void)vm, (void)scsi;
    return RT_NOT_FOUND;
}

static enum rt_error disk_grow(struct rt *rt, struct rt_vm *vm, uint32_t disk, uint64_t sectors)
{
    (void)rt, (void)vm, (void)disk, (void)sectors;
    return RT_NOT_FOUND;
}

static enum rt_error disk_drain(struct rt *rt, struct rt_vm *vm, uint32_t disk, rt_time deadline)
{
    (void)rt, (void)vm, (void)disk, (void)deadline;
    return RT_NOT_FOUND;
}

/* NOLINTEND(readability-non-const-parameter) */

const struct rt_vm_table posix_vms_table = {
    .create = create,
    .find = find,
    .next = find,
    .event_next = event_next,
    .disk_next = disk_next,
    .info = info,
    .destroy = ignore,
    .log_stop = ignore,
    .pause = refuse,
    .resume = refuse,
    .log_start = refuse,
    .boot = refuse,
    .disks_release = refuse_by,
    .disks_acquire = refuse_by,
    .shut_down = refuse_by,
    .config = no_bytes,
    .state_save = no_bytes,
    .state_load = state_load,
    .harvest = harvest,
    .peek = peek,
    .throttle = throttle,
    .page_get = page_get,
    .page_put = page_put,
    .pages_get = pages_get,
    .pages_put = pages_put,
    .announce = announce,
    .disk_info = disk_info,
    .disk_done = disk_done,
    .lease = lease,
    .quiesce = quiesce,
    .scsi_set = scsi_set,
    .disk_drain = disk_drain,
    .disk_grow = disk_grow,
};
