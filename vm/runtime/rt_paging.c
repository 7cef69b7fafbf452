#include "vm/runtime/rt_paging.h"

#include "mmu/missing_pages.h"
#include "vm/hypervisor/demand_paging.h"
#include "vm/runtime/rt_vms.h"

#define WORD_BITS 64U

static struct vm_instance *instance_of(struct rt *rt, const struct rt_vm *vm)
{
    return vm_host_instance(rt_vms_host(rt), (uint32_t)(uintptr_t)vm);
}

static bool lacks_pages(struct vm_instance *instance)
{
    return instance != NULL && vm_memory_has_pager(vm_instance_memory(instance));
}

static const char *obstacle(struct rt *rt, struct rt_vm *vm)
{
    const struct vm_instance *instance = instance_of(rt, vm);
    return instance != NULL && vm_instance_spec(instance)->guest.dirty_unit_pages > 1
               ? "faults on huge pages (`dirty-page-size`) are not modelled"
               : NULL;
}

static void state_pages(struct rt *rt, struct rt_vm *vm, uint64_t *bitmap)
{
    if (instance_of(rt, vm) != NULL) {
        demand_paging_mark_state(instance_of(rt, vm), bitmap);
    }
}

static enum rt_error drop(struct rt *rt, struct rt_vm *vm, uint64_t word, uint64_t bits)
{
    struct vm_instance *instance = instance_of(rt, vm);
    rt_side_charge(rt_side_page_costs(rt_side_of(rt))->page);
    return rt_vms_error(instance != NULL ? demand_paging_drop(instance, word, bits) : VM_UNKNOWN);
}

static enum rt_error supply(struct rt *rt, struct rt_vm *vm, uint64_t word, uint64_t bits,
                            const struct rt_page *pages)
{
    struct vm_instance *instance = instance_of(rt, vm);
    const int count = instance != NULL ? __builtin_popcountll(bits) : 1;
    rt_side_charge(count * rt_side_page_costs(rt_side_of(rt))->page);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }

    struct page own[WORD_BITS];
    for (int i = 0; i < count; i++) {
        own[i] = rt_pages_of(pages[i]);
    }
    return demand_paging_supply(instance, word, bits, own) ? RT_OK : RT_IN_USE;
}

static void on_fault(void *rt)
{
    rt_side_wake_all(rt_side_of(rt), rt_vms_faulted(rt));
}

static enum rt_error fault_next(struct rt *rt, struct rt_vm *vm, rt_time deadline, uint64_t *index)
{
    enum rt_error err = RT_OK;
    rt_side_pay(rt_side_of(rt));
    while (err == RT_OK && lacks_pages(instance_of(rt, vm))) {
        *index = demand_paging_awaited(instance_of(rt, vm));
        if (*index != DEMAND_PAGING_NO_PAGE) {
            return RT_OK;
        }
        demand_paging_listen(instance_of(rt, vm), on_fault, rt);
        err = rt_wait(rt, rt_vms_faulted(rt), deadline);
    }
    return err != RT_OK ? err : RT_NOT_FOUND;
}

static void abandon(struct rt *rt, struct rt_vm *vm)
{
    struct vm_instance *instance = instance_of(rt, vm);
    if (lacks_pages(instance)) {
        vm_supervisor_note(instance, RT_VM_DIED);
        vm_instance_destroy(instance);
    }
}

const struct rt_paging_table rt_paging_of_simulator = {
    .obstacle = obstacle,
    .state_pages = state_pages,
    .drop = drop,
    .supply = supply,
    .fault_next = fault_next,
    .abandon = abandon,
};
