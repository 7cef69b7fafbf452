/* vm/runtime/rt_memory.c - implements the dynamic memory calls on balloons and admission. */
#include "vm/runtime/rt_memory.h"

#include "vm/hypervisor/balloon.h"
#include "vm/runtime/rt_vms.h"

static struct vm_instance *instance_of(struct rt *rt, const struct rt_vm *vm)
{
    return vm_host_instance(rt_vms_host(rt), (uint32_t)(uintptr_t)vm);
}

/* Returns a VM's balloon, or NULL if the VM is gone or the run has no dynamic memory. */
static struct balloon *balloon_of(struct rt *rt, const struct rt_vm *vm)
{
    struct vm_instance *instance = instance_of(rt, vm);
    return instance != NULL ? vm_instance_balloon(instance) : NULL;
}

static void host_info(struct rt *rt, struct rt_host_memory *out)
{
    const struct vm_host *host = rt_vms_host(rt);
    *out = (struct rt_host_memory){
        .pages = host_memory_bytes(host->memory) / RT_PAGE_BYTES,
        .spare = host_memory_spare(host->memory),
        .withheld = host_memory_withheld(host->memory),
        .room = admission_room_pages(host),
        .wanted = admission_wanted_pages(host),
    };
}

static enum rt_error vm_info(struct rt *rt, struct rt_vm *vm, struct rt_vm_memory *out)
{
    const struct balloon *balloon = balloon_of(rt, vm);
    if (balloon == NULL) {
        return RT_NOT_FOUND;
    }
    balloon_info(balloon, out);
    return out->driver != RT_BALLOON_STATIC ? RT_OK : RT_NOT_FOUND;
}

/* Fills `out` with the memory figures of the host's VMs that have dynamic memory. Returns their
 * number, which may exceed `capacity`. */
static uint32_t list(struct rt *rt, struct rt_vm_memory *out, uint32_t capacity)
{
    uint32_t count = 0;
    for (struct vm_instance *i = rt_vms_host(rt)->instances; i != NULL;
         i = vm_instance_neighbour(i)) {
        struct rt_vm_memory beyond;
        struct rt_vm_memory *info = count < capacity ? &out[count] : &beyond;
        count += vm_info(rt, vm_instance_handle(i), info) == RT_OK;
    }
    return count;
}

static enum rt_error set(struct rt *rt, struct rt_vm *vm, uint64_t pages)
{
    (void)rt_vms_to_change(rt, vm);
    struct balloon *balloon = balloon_of(rt, vm);
    return balloon != NULL ? balloon_set_target(balloon, pages) : RT_NOT_FOUND;
}

/* Sets the VM's dynamic memory limits. Does nothing if it has no balloon. */
static void limit(struct rt *rt, struct rt_vm *vm, const struct rt_memory_limits *limits)
{
    (void)rt_vms_to_change(rt, vm);
    struct balloon *balloon = balloon_of(rt, vm);
    if (balloon != NULL) {
        balloon_set_limits(balloon, limits);
    }
}

/* Takes or releases a hold that keeps the VM's balloon at its size. Does nothing if it has no
 * balloon. */
static void hold(struct rt *rt, struct rt_vm *vm, bool held)
{
    (void)rt_vms_to_change(rt, vm);
    struct balloon *balloon = balloon_of(rt, vm);
    if (balloon != NULL) {
        balloon_hold(balloon, held);
    }
}

static uint64_t next_present(struct rt *rt, struct rt_vm *vm, uint64_t page)
{
    const struct balloon *balloon = balloon_of(rt, vm);
    return balloon != NULL ? balloon_next_present(balloon, page) : page;
}

static uint64_t next_absent(struct rt *rt, struct rt_vm *vm, uint64_t page)
{
    const struct balloon *balloon = balloon_of(rt, vm);
    return balloon != NULL ? balloon_next_absent(balloon, page) : UINT64_MAX;
}

/* Stores how many pages the host's memory balancer can free, and wakes the tasks that wait for this
 * answer. */
static void offer(struct rt *rt, uint64_t pages)
{
    struct admission *admission = &rt_vms_host(rt)->admission;
    admission->has_balancer = true;
    admission->has_question = false;
    admission->offered_pages = pages;
    rt_signal_all(rt, &admission->answered);
}

static enum rt_error await_request(struct rt *rt, rt_time deadline)
{
    struct admission *admission = &rt_vms_host(rt)->admission;
    return admission->has_question ? RT_OK : rt_wait(rt, &admission->asked, deadline);
}

/* Reserves memory for a VM that is about to be recreated with `pages`, or booted again if that is
 * 0. Waits until any additional pages are reclaimed, and returns RT_NO_MEMORY if they cannot be. */
static enum rt_error reserve(struct rt *rt, struct rt_vm *vm, uint64_t pages)
{
    struct vm_instance *instance = instance_of(rt, vm);
    uint64_t has = instance != NULL ? admission_assigned_pages(instance) : pages;
    if (pages > has) {
        hold(rt, vm, true);
        bool fits = admission_await(rt, rt_vms_host(rt), vm_instance_spec(instance), pages - has);
        hold(rt, vm, false);
        if (!fits) {
            return RT_NO_MEMORY;
        }
    }
    if (balloon_of(rt, vm) == NULL) {
        return RT_OK; /* The VM was destroyed meanwhile. */
    }
    if (pages > 0) {
        admission_keep(instance, pages);
    } else {
        admission_note_death(instance);
    }
    return RT_OK;
}

const struct rt_memory_table rt_memory_of_simulator = {
    .host = host_info,
    .info = vm_info,
    .list = list,
    .set = set,
    .hold = hold,
    .next_present = next_present,
    .next_absent = next_absent,
    .offer = offer,
    .await_request = await_request,
    .reserve = reserve,
    .limit = limit,
};
