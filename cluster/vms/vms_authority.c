/* cluster/vms/vms_authority.c - asks the authority and the veto of a VM (V5, V6), and is the
 * authority where there is no cluster. */
#include "cluster/vms/vms_parts.h"
#include "rt/basics.h"
#include "rt/reason.h"

/* The most host memory that a VM needs beyond its own pages, for tables and rounding. */
#define OVERHEAD_PAGES 1024u

void vms_set_authority(struct vms_vm *vm, const struct vms_authority *authority, void *context)
{
    RT_ASSERT(vm->service->rt, vm->authority == &vms_no_authority);
    vm->authority = authority;
    vm->authority_context = context;
}

bool vms_is_clustered(const struct vms_vm *vm)
{
    return vm->authority->places;
}

bool vms_owns(const struct vms_vm *vm)
{
    return vm->authority->owns(vm->authority_context);
}

bool vms_has_room(const struct vms_vm *vm)
{
    struct rt_host_memory host;
    rt_memory_host(vm->service->rt, &host);
    return vm->authority->places || host.room >= vm->settings->pages;
}

bool vms_should_run(struct vms_vm *vm)
{
    return vms_instance(vm) != NULL || (vm->authority->keeps_running != NULL &&
                                        vm->authority->keeps_running(vm->authority_context));
}

const char *vms_set_power(struct vms_vm *vm, enum vms_power power, rt_time deadline)
{
    return vm->authority->set_power(vm->authority_context, power, deadline);
}

const char *vms_await_power(struct vms_vm *vm, enum vms_power power, rt_time deadline)
{
    return vm->authority->await_power(vm->authority_context, power, deadline);
}

enum rt_error vms_await_commit(struct vms_vm *vm, rt_time deadline)
{
    return vm->authority->await_commit != NULL
               ? vm->authority->await_commit(vm->authority_context, deadline)
               : RT_OK;
}

void vms_set_veto(struct vms_vm *vm, const struct vms_veto *veto, void *context)
{
    RT_ASSERT(vm->service->rt, vm->veto == NULL);
    vm->veto = veto;
    vm->veto_context = context;
}

const char *vms_prepare_revert(struct vms_vm *vm, const char *cause)
{
    RT_ASSERT(vm->service->rt, vms_has(vm, VMS_REVERT) || vms_has(vm, VMS_RESIZE)); /* V6 */
    const char *why = vm->veto != NULL ? vm->veto->prepare_revert(vm->veto_context, cause) : NULL;
    if (why == NULL) {
        vms_void_memory(vm);
    }
    return why;
}

/* ---- the node itself ---- */

/* Returns whether host memory may soon be freed. A booting guest holds its startup memory, and
 * may return some when its balloon driver is up. */
static bool memory_may_come(const struct vms_service *service)
{
    struct rt *rt = service->rt;
    struct rt_vm_info info = {.name = ""};
    struct rt_vm_memory memory;
    struct rt_vm *instance = NULL;
    while (rt_vm_next(rt, info.name, &instance) == RT_OK) {
        rt_vm_info(rt, instance, &info);
        if (rt_vm_memory(rt, instance, &memory) == RT_OK && memory.driver == RT_BALLOON_STARTING &&
            !memory.held) {
            return true;
        }
    }
    return service->starting > 0;
}

static bool has_to_wait_for_memory(const struct vms_vm *vm)
{
    const struct vms_service *service = vm->service;
    struct rt_host_memory host;
    rt_memory_host(service->rt, &host);
    return !vm->keeps_memory && vms_lacks_free_memory(vm) &&
           host.room < service->promised_pages + vm->settings->pages + OVERHEAD_PAGES &&
           memory_may_come(service);
}

bool vms_lacks_free_memory(const struct vms_vm *vm)
{
    const struct vms_service *service = vm->service;
    struct rt_host_memory host;
    rt_memory_host(service->rt, &host);
    uint64_t needed = host.wanted + service->promised_pages + vm->settings->pages + OVERHEAD_PAGES;
    return rt_memory_list(service->rt, NULL, 0) > 0 && host.spare < (int64_t)needed;
}

/* Boots the VM on this node, waiting until that is allowed. Returns NULL if it has booted or was
 * already on or starting, and otherwise the reason for the failure. */
RT_BLOCKS static const char *start_here(struct vms_vm *vm)
{
    struct rt *rt = vm->service->rt;
    const char *why = NULL;
    if (vms_instance(vm) != NULL || vm->state == VMS_STARTING) {
        return NULL;
    }
    if (vm->storage_lost) {
        return REASON(STORAGE_OFFLINE, "its volume is offline"); /* V8 */
    }
    uint32_t life = vm->life;
    while (!vm->service->is_recalled || vm->is_marked || has_to_wait_for_memory(vm)) { /* V9 */
        RT_SOMETIMES(!vm->is_marked, "a start waits for guests that boot");
        if (rt_sleep_until(rt, rt_now(rt) + RT_S) != RT_OK || vm->life != life) {
            return REASON(SWITCHED_OFF, "it was turned off");
        }
    }
    enum rt_error err = vms_boot(vm, &why);
    vms_notify(vm->service);
    if (err != RT_OK) {
        return why;
    }
    vms_tell(vm, VMS_SWITCHED_ON);
    return NULL;
}

RT_BLOCKS static const char *set_power_here(void *context, enum vms_power power, rt_time deadline)
{
    struct vms_vm *vm = context;
    if (power == VMS_START) {
        return start_here(vm);
    }
    if (power == VMS_SHUT_DOWN && vms_instance(vm) != NULL) {
        enum rt_error err = vms_shut_down(vm, vm->instance, deadline);
        vms_follow_power(vm);
        return err == RT_OK ? NULL : REASON(GUEST, "the guest did not shut down");
    }
    vms_turn_off(vm);
    vms_follow_power(vm);
    return NULL;
}

/* Waits for a boot that was already in progress. In all other cases set_power_here has finished
 * the work. */
RT_BLOCKS static const char *await_power_here(void *context, enum vms_power power, rt_time deadline)
{
    struct vms_vm *vm = context;
    struct rt *rt = vm->service->rt;
    if (power != VMS_START || vms_state(vm) != VMS_STARTING) {
        return NULL;
    }
    while (vms_state(vm) == VMS_STARTING && rt_now(rt) < deadline &&
           vms_wait(vm->service, deadline)) {
    }
    return vms_instance(vm) != NULL ? NULL : REASON(STALLED, "the VM did not boot");
}

/* Stores the entry of a VM that starts with its host, retrying until the deadline (E3). */
RT_BLOCKS static enum rt_error await_commit_here(void *context, rt_time deadline)
{
    struct vms_vm *vm = context;
    while (vm->settings->starts_with_host && vms_store_entry(vm) != RT_OK) {
        struct rt *rt = vm->service->rt;
        if (rt_sleep_until(rt, rt_now(rt) + (RT_S / 10)) != RT_OK || rt_now(rt) >= deadline) {
            return RT_TIMED_OUT;
        }
    }
    return RT_OK;
}

static bool yes(void *context)
{
    (void)context;
    return true;
}

static bool yes_to(void *context, struct rt_vm *instance)
{
    (void)context, (void)instance;
    return true;
}

static void do_nothing(void *context)
{
    (void)context;
}

const struct vms_authority vms_node_authority = {
    .owns = yes,
    .set_power = set_power_here,
    .await_power = await_power_here,
    .await_commit = await_commit_here,
    .admit = yes_to,
    .lend = yes,
    .take_back = do_nothing,
    .replace = yes_to,
};

/* ---- a cluster whose service has not started: nothing is lent or booted ---- */

static bool no(void *context)
{
    (void)context;
    return false;
}

static const char *is_absent(void *context, enum vms_power power, rt_time deadline)
{
    (void)context, (void)power, (void)deadline;
    return REASON(NODE_DOWN, "its node does not run the cluster service");
}

static void refuse_order(void *context, struct vms_order *order)
{
    order->ends(order, RT_REFUSED, is_absent(context, VMS_START, RT_FOREVER));
}

const struct vms_authority vms_no_authority = {
    .places = true,
    .owns = no,
    .set_power = is_absent,
    .take_order = refuse_order,
    .await_power = is_absent,
};
