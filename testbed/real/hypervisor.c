/* testbed/real/hypervisor.c - the adapter between node software on POSIX and the simulated
 * hypervisor. */
#include "testbed/real/hypervisor.h"

#include "testbed/real/clock.h"
#include "testbed/real/departures.h"
#include "testbed/world/world_costs.h"

#include <string.h>

#define WORD_PAGES 64u

/* Returns the simulator's runtime, for a call that arms no events. */
static struct rt *side(void)
{
    return process_self()->side;
}

/* Returns the simulator's runtime for a call that may arm events, and wakes the clock task. */
static struct rt *stirred_side(void)
{
    clock_stir(process_self());
    return side();
}

/* Returns the simulator's runtime for a call that may block, after advancing the kernel to the
 * present (clock.h, C3). */
static struct rt *present_side(void)
{
    clock_catch_up(process_self());
    return stirred_side();
}

static struct vm_instance *instance_of(const struct rt_vm *vm)
{
    return vm_host_instance(&process_self()->machine->vm_host, (uint32_t)(uintptr_t)vm);
}

/* ---- how the hypervisor waits ---- */

/* Waits on the process's POSIX runtime on behalf of the simulated hypervisor, and then advances the
 * simulation to the present. */
static enum rt_error side_wait(struct rt *rt, struct rt_condition *condition, rt_time deadline)
{
    (void)rt;
    enum rt_error err = rt_wait(process_self()->rt, condition, deadline);
    (void)present_side();
    /* Another instance may have used the reserved number during the wait. */
    if (process_self()->creations > 0) {
        hypervisor_take_numbers(process_self(), 1);
    }
    return err;
}

/* Returns the POSIX node's time, in which all deadlines are given. */
static rt_time side_now(struct rt *rt)
{
    (void)rt;
    return rt_now(process_self()->rt);
}

static void side_signal(struct rt *rt, struct rt_condition *condition, bool all)
{
    (void)rt;
    process_self()->rt->node->signal(process_self()->rt, condition, all);
}

/* Sleeps for the time that the model of the hypervisor assigns to a slow operation. A
 * cancellation does not abort the operation. */
static void take_time(struct rt *rt, sim_time ns)
{
    if (ns > 0 && !process_self()->is_in_kernel) {
        (void)!rt_sleep_until(rt, rt_now(rt) + ns);
    }
}

/* ---- bytes and pages ---- */

/* Moves a buffer from the simulator's allocator to the node's. If `err` is an error, it only
 * returns `err`. */
static enum rt_error take_bytes(struct rt *rt, enum rt_error err, void **bytes, uint32_t length)
{
    if (err != RT_OK) {
        return err;
    }
    void *own = rt_alloc(rt, length);
    if (own != NULL) {
        memcpy(own, *bytes, length);
    }
    rt_free(side(), *bytes);
    *bytes = own;
    return own != NULL ? RT_OK : RT_NO_MEMORY;
}

/* Returns a copy of a simulator's page as a page of the POSIX node. */
static struct rt_page page_for_node(struct rt *rt, struct rt_page theirs)
{
    const struct page_pool *pool = process_self()->world->pages;
    struct rt_page page = {0};
    uint8_t bytes[PAGE_BYTES];
    if (theirs.v != 0) {
        uint32_t length = page_length(pool, rt_pages_of(theirs));
        page_copy_out(pool, rt_pages_of(theirs), 0, length, bytes);
        memset(bytes + length, 0, PAGE_BYTES - length);
        enum rt_error err =
            rt_page_make(rt, &(struct rt_slice){.bytes = bytes, .length = PAGE_BYTES}, 1, &page);
        SIM_ASSERT(err == RT_OK);
    }
    return page;
}

static struct rt_page vms_page_get(struct rt *rt, struct rt_vm *vm, uint64_t index)
{
    struct rt_page theirs = rt_vm_page_get(side(), vm, index);
    struct rt_page page = page_for_node(rt, theirs);
    rt_page_unref(side(), theirs);
    return page;
}

static uint64_t vms_pages_get(struct rt *rt, struct rt_vm *vm, uint64_t word, uint64_t bits,
                              struct rt_page *out)
{
    struct rt_page theirs[WORD_PAGES];
    uint64_t taken = rt_vm_pages_get(side(), vm, word, bits, theirs);
    for (int i = 0; i < __builtin_popcountll(taken); i++) {
        out[i] = page_for_node(rt, theirs[i]);
        rt_page_unref(side(), theirs[i]);
    }
    return taken;
}

static enum rt_error vms_page_put(struct rt *rt, struct rt_vm *vm, uint64_t index,
                                  struct rt_page page)
{
    struct page_pool *pool = process_self()->world->pages;
    struct page theirs = page_zero();
    uint8_t bytes[PAGE_BYTES];
    if (page.v != 0) {
        rt_page_bytes(rt, page, 0, PAGE_BYTES, bytes);
        theirs = plan_page_of(pool, bytes, PAGE_BYTES);
    }
    enum rt_error err = rt_vm_page_put(side(), vm, index, (struct rt_page){theirs.v});
    page_unref(pool, theirs);
    return err;
}

static enum rt_error vms_pages_put(struct rt *rt, struct rt_vm *vm, uint64_t word, uint64_t bits,
                                   const struct rt_page *pages)
{
    enum rt_error err = RT_OK;
    for (; bits != 0 && err == RT_OK; bits &= bits - 1) {
        err = vms_page_put(rt, vm, word * WORD_PAGES + (uint64_t)__builtin_ctzll(bits), *pages++);
    }
    return err;
}

/* ---- requests of guests to their disks ---- */

struct request {
    struct rt_vm_disk_request shown; /* Must be the first member: vms_disk_done casts it back. */
    struct rt_vm_disk_request *theirs;
};

/* Waits for the next disk request of a guest, and sets `*out` to a copy whose pages are converted
 * for the node's runtime. */
static enum rt_error vms_disk_next(struct rt *rt, rt_time deadline, struct rt_vm_disk_request **out)
{
    struct rt_vm_disk_request *theirs = NULL;
    enum rt_error err = rt_vm_disk_next(present_side(), deadline, &theirs);
    if (err != RT_OK) {
        return err;
    }
    uint32_t count = theirs->io.slices.count;
    struct request *request = rt_alloc(rt, sizeof *request);
    struct rt_slice *slices = count > 0 ? rt_alloc(rt, count * sizeof *slices) : NULL;
    SIM_ASSERT(request != NULL && (slices != NULL || count == 0));
    for (uint32_t i = 0; i < count; i++) {
        slices[i] = theirs->io.slices.items[i];
        slices[i].page = page_for_node(rt, slices[i].page);
    }
    *request = (struct request){*theirs, theirs};
    request->shown.io.slices = (struct rt_slices){slices, count, count};
    *out = &request->shown;
    return RT_OK;
}

static enum rt_error add_page(struct rt_slices *out, const uint8_t *bytes, uint32_t length)
{
    struct page page = plan_page_of(process_self()->world->pages, bytes, length);
    return rt_pages_append(rt_side_of(side()), out, (struct slice){page, 0, length});
}

/* Copies the data of a read into the simulator's pages. The guest gets whole pages, however a
 * socket has fragmented the data. */
static enum rt_error give_data(struct rt *rt, const struct rt_slices *read, struct rt_slices *out)
{
    uint8_t bytes[PAGE_BYTES];
    uint32_t filled = 0;
    enum rt_error err = RT_OK;
    for (const struct rt_slice *slice = read->items; slice < read->items + read->count; slice++) {
        for (uint32_t done = 0, part; done < slice->length && err == RT_OK; done += part) {
            part = slice->length - done < PAGE_BYTES - filled ? slice->length - done
                                                              : PAGE_BYTES - filled;
            rt_page_bytes(rt, slice->page, slice->offset + done, part, bytes + filled);
            filled = (filled + part) % PAGE_BYTES;
            err = filled == 0 ? add_page(out, bytes, PAGE_BYTES) : RT_OK;
        }
    }
    return err == RT_OK && filled > 0 ? add_page(out, bytes, filled) : err;
}

static void vms_disk_done(struct rt *rt, struct rt_vm_disk_request *shown, enum rt_error err)
{
    struct rt_vm_disk_request *theirs = ((struct request *)(void *)shown)->theirs;
    if (err == RT_OK && shown->io.op == RT_DISK_READ && shown->io.slices.count > 0) {
        err = give_data(rt, &shown->io.slices, &theirs->io.slices);
    }
    theirs->io.allocated = shown->io.allocated;
    theirs->io.allocated_sectors = shown->io.allocated_sectors;
    rt_vm_disk_done(stirred_side(), theirs, err);
    rt_release_all(rt, &shown->io.slices);
    rt_free(rt, shown);
}

/* ---- instances ---- */

void hypervisor_take_numbers(const struct process *process, uint32_t count)
{
    vm_world_skip_to(&process->world->vms,
                     atomic_fetch_add(&process->plan->board->instances, count) + 1);
}

static enum rt_error vms_create(struct rt *rt, const void *config, uint32_t length,
                                struct rt_vm **out, const char **why)
{
    take_time(rt, process_self()->world->costs->vms.create);
    struct rt *present = present_side();
    hypervisor_take_numbers(process_self(), 1);
    process_self()->creations++;
    enum rt_error err = present->vms->create(present, config, length, out, why);
    process_self()->creations--;
    return err;
}

static enum rt_error vms_boot(struct rt *rt, struct rt_vm *vm)
{
    take_time(rt, instance_of(vm) != NULL ? vm_instance_spec(instance_of(vm))->boot_ns : 0);
    return side()->vms->boot(present_side(), vm);
}

static void vms_lease(struct rt *rt, struct rt_vm *vm, rt_time until)
{
    (void)rt;
    rt_vm_lease(stirred_side(), vm, until);
    if (instance_of(vm) != NULL) {
        clock_tell_lease(process_self(), instance_of(vm));
    }
}

static enum rt_error vms_config(struct rt *rt, struct rt_vm *vm, void **bytes, uint32_t *length)
{
    enum rt_error err = rt_vm_config(side(), vm, bytes, length);
    return take_bytes(rt, err, bytes, err == RT_OK ? *length : 0);
}

static enum rt_error vms_state_save(struct rt *rt, struct rt_vm *vm, void **bytes, uint32_t *length)
{
    enum rt_error err = rt_vm_state_save(present_side(), vm, bytes, length);
    if (err == RT_OK) {
        departures_note(process_self(), instance_of(vm));
    }
    return take_bytes(rt, err, bytes, err == RT_OK ? *length : 0);
}

/* ---- calls that are forwarded unchanged ---- */

#define LIST(...) __VA_ARGS__
/* NOLINTBEGIN(bugprone-macro-parentheses): these are lists and names. */
#define PASS(type, table, name, to, parameters, arguments)                                         \
    static type table##_##name(struct rt *rt, LIST parameters)                                     \
    {                                                                                              \
        (void)rt;                                                                                  \
        return side()->table->name(to(), LIST arguments);                                          \
    }
#define TELL(table, name, to, parameters, arguments)                                               \
    static void table##_##name(struct rt *rt, LIST parameters)                                     \
    {                                                                                              \
        (void)rt;                                                                                  \
        side()->table->name(to(), LIST arguments);                                                 \
    }
/* NOLINTEND(bugprone-macro-parentheses) */
#define ASK(name, to, parameters, arguments)                                                       \
    PASS(enum rt_error, vms, name, to, parameters, arguments)

/* clang-format off */
ASK(find, side, (const char *name, struct rt_vm **out), (name, out))
ASK(next, side, (const char *after, struct rt_vm **out), (after, out))
ASK(disk_info, side, (struct rt_vm *vm, uint32_t disk, struct rt_vm_disk_info *out), (vm, disk, out))
ASK(log_start, stirred_side, (struct rt_vm *vm), (vm))
ASK(scsi_set, stirred_side, (struct rt_vm *vm, const struct rt_vm_scsi *scsi), (vm, scsi))
ASK(disk_grow, stirred_side, (struct rt_vm *vm, uint32_t disk, uint64_t sectors), (vm, disk, sectors))
ASK(pause, present_side, (struct rt_vm *vm), (vm))
ASK(resume, present_side, (struct rt_vm *vm), (vm))
ASK(state_load, present_side, (struct rt_vm *vm, const void *bytes, uint32_t length), (vm, bytes, length))
ASK(harvest, present_side, (struct rt_vm *vm, uint64_t *bitmap, uint64_t *pages), (vm, bitmap, pages))
ASK(peek, present_side, (struct rt_vm *vm, uint64_t *bitmap), (vm, bitmap))
ASK(disks_release, present_side, (struct rt_vm *vm, rt_time deadline), (vm, deadline))
ASK(disks_acquire, present_side, (struct rt_vm *vm, rt_time deadline), (vm, deadline))
ASK(disk_drain, present_side, (struct rt_vm *vm, uint32_t disk, rt_time deadline), (vm, disk, deadline))
ASK(shut_down, present_side, (struct rt_vm *vm, rt_time deadline), (vm, deadline))
ASK(quiesce, present_side, (struct rt_vm *vm, bool held, rt_time deadline), (vm, held, deadline))
ASK(event_next, present_side, (uint64_t *cursor, rt_time deadline, struct rt_vm_event *out), (cursor, deadline, out))
TELL(vms, info, side, (struct rt_vm *vm, struct rt_vm_info *out), (vm, out))
TELL(vms, destroy, stirred_side, (struct rt_vm *vm), (vm))
TELL(vms, log_stop, stirred_side, (struct rt_vm *vm), (vm))
TELL(vms, throttle, stirred_side, (struct rt_vm *vm, uint32_t percent), (vm, percent))
TELL(vms, announce, present_side, (struct rt_vm *vm, const struct rt_announcement *how), (vm, how))
TELL(memory, host, side, (struct rt_host_memory *out), (out))
TELL(memory, hold, stirred_side, (struct rt_vm *vm, bool held), (vm, held))
TELL(memory, limit, stirred_side, (struct rt_vm *vm, const struct rt_memory_limits *to), (vm, to))
TELL(memory, offer, stirred_side, (uint64_t pages), (pages))
PASS(enum rt_error, memory, info, side, (struct rt_vm *vm, struct rt_vm_memory *out), (vm, out))
PASS(uint32_t, memory, list, side, (struct rt_vm_memory *out, uint32_t capacity), (out, capacity))
PASS(uint64_t, memory, next_present, side, (struct rt_vm *vm, uint64_t page), (vm, page))
PASS(uint64_t, memory, next_absent, side, (struct rt_vm *vm, uint64_t page), (vm, page))
PASS(enum rt_error, memory, set, stirred_side, (struct rt_vm *vm, uint64_t pages), (vm, pages))
PASS(enum rt_error, memory, reserve, present_side, (struct rt_vm *vm, uint64_t pages), (vm, pages))
PASS(enum rt_error, memory, await_request, present_side, (rt_time deadline), (deadline))

/* The initializers are positional, so that the compiler warns when a call is added to
 * rt_types.h. */
static const struct rt_vm_table vms_table = {
    vms_create, vms_destroy, vms_find, vms_info, vms_config, vms_pause, vms_resume, vms_state_save,
    vms_state_load, vms_log_start, vms_log_stop, vms_harvest, vms_peek, vms_throttle, vms_page_get,
    vms_page_put, vms_pages_get, vms_pages_put, vms_disks_release, vms_disks_acquire, vms_announce,
    vms_disk_info, vms_disk_next, vms_disk_done, vms_lease, vms_boot, vms_shut_down, vms_quiesce,
    vms_event_next, vms_next, vms_scsi_set, vms_disk_drain, vms_disk_grow,
};
static const struct rt_memory_table memory_table = {
    memory_host, memory_info, memory_list, memory_set, memory_hold, memory_next_present,
    memory_offer, memory_await_request, memory_reserve, memory_limit, memory_next_absent,
};
/* clang-format on */

void hypervisor_attach(struct process *process)
{
    struct rt_node_table *waiting = arena_alloc(&process->world->arena, sizeof *waiting);
    *waiting = *process->side->node;
    waiting->now = side_now;
    waiting->wait = side_wait;
    waiting->signal = side_signal;
    process->side->node = waiting;
    process->rt->vms = &vms_table;
    process->rt->memory = &memory_table;
}
