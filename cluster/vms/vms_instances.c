/* cluster/vms/vms_instances.c - the only calls that create, start, pause and end instances (V1). */
#include "cluster/base/format.h"
#include "cluster/vms/vms_parts.h"

#include "cluster/base/tasks.h"
#include "cluster/storage/layout.h"
#include "cluster/storage/place.h"
#include "cluster/vms/vms_boots.h"
#include "cluster/vms/vms_copies.h"
#include "cluster/vms/vms_needs.h"
#include "rt/basics.h"
#include "rt/reason.h"

#include <string.h>

#define TURNED_OFF REASON(SWITCHED_OFF, "it was turned off")

static bool is_current(struct vms_vm *vm, const struct rt_vm *instance)
{
    vms_look(vm);
    return instance != NULL && instance == vm->instance;
}

/* ---- stopping an instance ---- */

void vms_turn_off(struct vms_vm *vm)
{
    vms_look(vm);
    if (vm->instance != NULL) {
        rt_vm_destroy(vm->service->rt, vm->instance);
        vm->keeps_memory = false;
    }
    vm->life += vm->state == VMS_OFF; /* a start may be waiting for memory */
    vms_move(vm, VMS_OFF);
}

void vms_destroy(struct vms_vm *vm, struct rt_vm *instance)
{
    if (is_current(vm, instance)) {
        vms_turn_off(vm);
    }
}

enum rt_error vms_shut_down(struct vms_vm *vm, struct rt_vm *instance, rt_time deadline)
{
    if (!is_current(vm, instance) || vm->state != VMS_RUNNING) {
        return RT_WRONG_STATE;
    }
    vms_move(vm, VMS_STOPPING);
    enum rt_error err = rt_vm_shut_down(vm->service->rt, instance, deadline);
    if (is_current(vm, instance) && vm->state == VMS_STOPPING) {
        RT_ASSERT(vm->service->rt, err != RT_OK);
        vms_move(vm, VMS_RUNNING);
    }
    vm->keeps_memory &= err != RT_OK;
    return err;
}

/* ---- starting an instance ---- */

/* Creates an instance in the state `as`. The state is set before the hypervisor is called, so
 * that a concurrent caller gets IN_USE. */
RT_BLOCKS static enum rt_error create(struct vms_vm *vm, enum vms_state as, const void *config,
                                      uint32_t length, const char **why)
{
    struct rt *rt = vm->service->rt;
    struct rt_vm *instance = NULL;
    struct rt_vm_info info;
    if (!vms_is_off(vm)) {
        *why = REASON(IN_USE, "a VM of that name is on this host");
        return RT_IN_USE;
    }

    /* A saved VM for which no instance can be made has lost nothing. */
    enum vms_state before = as == VMS_ARRIVING ? vm->state : VMS_OFF;
    vms_move(vm, as);
    uint32_t life = vm->life;

    vm->service->promised_pages += vm->settings->pages;
    enum rt_error err = rt_vm_create(rt, config, length, &instance, why);
    RT_ASSERT(rt, vm->service->promised_pages >= vm->settings->pages);
    vm->service->promised_pages -= vm->settings->pages;

    if (err == RT_OK) {
        rt_vm_info(rt, instance, &info);
        if (vm->life == life && strcmp(info.name, vm->settings->name) == 0) {
            RT_ASSERT(rt, vm->state == as && vm->instance == NULL);
            vm->instance = instance;
            if (vm->lone == NULL || as == VMS_STARTING || !vms_has(vm, VMS_ARRIVAL)) { /* E4 */
                vms_apply_limits(vm);
            }
            return RT_OK;
        }

        rt_vm_destroy(rt, instance);
        *why = vm->life != life ? TURNED_OFF
                                : REASON(INCOMPATIBLE, "the configuration is that of another VM");
        err = vm->life != life ? RT_CANCELLED : RT_INVALID;
    } else {
        *why = format_reason(
            vm->service->objection, sizeof vm->service->objection,
            err == RT_INVALID ? CAUSE_INCOMPATIBLE : reason_cause(format_error_reason(err)), *why);
    }

    if (vm->life == life) {
        vms_move(vm, before);
    }
    return err;
}

/* Returns the veto's reason against a boot, or NULL (V6). A replica that cannot find out its
 * site's role does not keep a cluster from booting the VM. */
RT_BLOCKS static const char *ask_veto(struct vms_vm *vm)
{
    const char *why = vm->veto != NULL ? vm->veto->may_start(vm->veto_context) : NULL;
    return why != NULL && vm->veto->knows(vm->veto_context) ? why : NULL;
}

bool vms_is_booting(const struct vms_vm *vm)
{
    return vm->is_booting;
}

/* Reads a sector of the boot disk, and returns whether its storage works. A bad sector, a full
 * volume, and a missing or damaged file are left for the guest to find. */
RT_BLOCKS static bool boot_storage_works(struct rt *rt, const struct vms_vm *vm)
{
    struct storage_service *storage = vm->service->storage;
    struct rt_disk_request read = {.op = RT_DISK_READ, .sectors = 1};
    /* Each request ends when the disk answers, or is abandoned. */
    enum rt_error err = storage_run(storage, vm->settings->boot_disk, &read, RT_FOREVER);
    rt_release_all(rt, &read.slices);

    /* A dynamic VHD reads an unused sector without its storage, but a flush always goes there. The
     * flush also tells a bad sector from a dead disk. */
    if ((err == RT_OK || err == RT_MEDIUM) && vm->is_booting) {
        struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
        err = storage_run(storage, vm->settings->boot_disk, &flush, RT_FOREVER);
    }

    /* Damaged snapshots fail each request, so this flush goes to the disk beneath them. */
    if (err == RT_MEDIUM && vm->is_booting) {
        struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
        err = storage_run_if_here(storage, vm->settings->boot_disk, &flush, RT_FOREVER);
    }
    return err == RT_OK || err == RT_NOT_FOUND || err == RT_INVALID || err == RT_NO_SPACE;
}

/* Reads the boot disk until its storage works. Like a request of a guest, this task may outlast the
 * instance. */
RT_BLOCKS static void read_boot_disk(struct rt *rt, void *context)
{
    struct vms_vm *vm = context;
    while (vm->is_booting && !boot_storage_works(rt, vm)) {
        if (rt_sleep_until(rt, rt_now(rt) + RT_S) != RT_OK) {
            break;
        }
    }
    vm->reads_boot_disk = false;
    vms_notify(vm->service);
}

/* Returns whether the boot that began in `life` is still wanted. A cluster turns the VM off itself
 * when the host shuts down. */
static bool boot_goes_on(const struct vms_vm *vm, uint32_t life)
{
    return vm->life == life && (vm->authority->places || !vm->service->is_stopping);
}

/* Waits until the time `until` has come and no read of the boot disk is under way. Returns false as
 * soon as the boot is no longer wanted. */
RT_BLOCKS static bool wait_in_boot(struct vms_vm *vm, uint32_t life, rt_time until)
{
    struct rt *rt = vm->service->rt;
    while (boot_goes_on(vm, life) && (vm->reads_boot_disk || rt_now(rt) < until)) {
        if (!vms_wait(vm->service, rt_now(rt) < until ? until : RT_FOREVER)) {
            return false;
        }
    }
    return boot_goes_on(vm, life);
}

/* Waits for `delay_ns`, and then until the boot disk has answered a new read. A
 * detached disk is not read. Fails like wait_in_boot. */
RT_BLOCKS static bool await_boot_disk(struct vms_vm *vm, uint32_t life, rt_time delay_ns)
{
    struct rt *rt = vm->service->rt;
    bool goes_on = wait_in_boot(vm, life, rt_now(rt) + delay_ns);
    const struct vm_layout *layout = layout_find(vm->service->storage, vm->settings->name);
    if (layout != NULL && layout->current->slots[0] == RT_SCSI_DETACHED) {
        return goes_on;
    }

    while (goes_on && !spawn_detached(rt, "vm-boot-disk", read_boot_disk, vm)) {
        goes_on = wait_in_boot(vm, life, rt_now(rt) + RT_S);
    }
    vm->reads_boot_disk |= goes_on;
    return goes_on && wait_in_boot(vm, life, 0);
}

/* Applies the layout, and waits until the guest can boot. Returns false, with the VM off, if the boot
 * is no longer wanted. The caller makes the call rt_vm_boot itself, because scenarios name a call by
 * the function that makes it, and then calls end_boot. */
RT_BLOCKS static bool begin_boot(struct vms_vm *vm)
{
    const struct vms_vm_settings *own = vm->settings;
    const uint32_t life = vm->life;
    layout_apply(vm->service->storage, own->name);
    vm->is_booting = own->boot_disk != NULL || own->moves_by_restart;

    const bool has_disk =
        own->boot_disk == NULL || (await_boot_disk(vm, life, 0) &&
                                   (own->boot_ns == 0 || await_boot_disk(vm, life, own->boot_ns)));
    if (!has_disk && vm->life == life) {
        RT_REACHED("a host shuts down while a boot waits for its disk");
        vms_record(vm, VMS_RECORD_STOPS, VMS_STOP_TURN_OFF);
        vms_turn_off(vm);
    }
    return has_disk;
}

/* Ends the boot that began in `life`. The flag may belong to a later one by now. */
static void end_boot(struct vms_vm *vm, uint32_t life)
{
    vm->is_booting &= vm->life != life;
}

enum rt_error vms_boot(struct vms_vm *vm, const char **why)
{
    RT_ASSERT(vm->service->rt, vm->authority != &vms_no_authority); /* V5 */
    const struct vms_vm_settings *own = vm->settings;
    struct rt *rt = vm->service->rt;
    uint32_t life = vm->life;

    *why = storage_obtain_luns(vm->service->storage, own->name);
    if (*why == NULL && vm->life == life && !vm->authority->places) {
        *why = vms_await_needs(vm); /* A cluster has tested them already. */
    }
    if (*why != NULL || vm->life != life) {
        *why = vm->life != life ? TURNED_OFF : *why;
        return vm->life != life ? RT_CANCELLED : RT_REFUSED;
    }

    enum rt_error err = create(vm, VMS_STARTING, own->config, own->config_length, why);
    if (err != RT_OK) {
        return err;
    }

    struct rt_vm *instance = vm->instance;
    const char *veto = ask_veto(vm);
    if (!is_current(vm, instance)) {
        *why = TURNED_OFF;
        return RT_CANCELLED;
    }
    if (veto != NULL) {
        RT_REACHED("a boot finds that its site has become a replica");
        vms_destroy(vm, instance);
        *why = veto;
        return vm->copier != NULL ? RT_MEDIUM : RT_REFUSED; /* A job's copy may become usable. */
    }
    if (!vm->authority->admit(vm->authority_context, instance)) {
        vms_destroy(vm, instance);
        *why = REASON(VM_LOST, "its node no longer owns it");
        return RT_DENIED;
    }

    RT_ASSERT(rt, vm->state == VMS_STARTING && vm->instance == instance); /* V7 */
    const uint32_t boot_life = vm->life;
    const bool has_booted = begin_boot(vm) && rt_vm_boot(rt, instance) == RT_OK;
    end_boot(vm, boot_life);
    if (!has_booted) {
        vms_destroy(vm, instance);
        *why = TURNED_OFF;
        return RT_CANCELLED;
    }

    vms_look(vm);
    RT_ASSERT(rt, vm->instance != instance || vm->state != VMS_STARTING); /* V7 */
    rt_vm_announce(rt, instance, &own->announcement);
    return RT_OK;
}

enum rt_error vms_receive(struct vms_vm *vm, const void *config, uint32_t length,
                          struct rt_vm **out, const char **why)
{
    enum rt_error err = create(vm, VMS_ARRIVING, config, length, why);
    if (err == RT_OK) {
        *out = vm->instance;
    }
    return err;
}

void vms_arrive_paused(struct vms_vm *vm, const struct rt_vm *instance)
{
    vm->arrives_paused |= is_current(vm, instance);
}

enum rt_error vms_run(struct vms_vm *vm, struct rt_vm *instance)
{
    RT_ASSERT(vm->service->rt, vm->operations != NULL); /* V3 */
    if (!is_current(vm, instance)) {
        return RT_NOT_FOUND;
    }
    enum rt_error err = RT_WRONG_STATE;
    if (vm->state == VMS_ARRIVING && vm->copier != NULL) {
        vm->copier->runs(vm->veto_context);
    }
    if (vm->state == VMS_ARRIVING && vm->settings->moves_by_restart && vms_has(vm, VMS_ARRIVAL)) {
        const uint32_t boot_life = vm->life;
        err = begin_boot(vm) ? rt_vm_boot(vm->service->rt, instance) : RT_NOT_FOUND;
        end_boot(vm, boot_life);
    } else if (vm->state == VMS_ARRIVING) { /* vms_look counts a pause as an administrator's. */
        err = vm->arrives_paused ? rt_vm_pause(vm->service->rt, instance)
                                 : rt_vm_resume(vm->service->rt, instance);
    }
    vms_look(vm);
    return err;
}

bool vms_replace(struct vms_vm *vm, struct rt_vm *instance)
{
    struct rt *rt = vm->service->rt;
    RT_ASSERT(rt, vms_has(vm, VMS_REVERT));
    if (!vm->authority->replace(vm->authority_context, instance) ||
        vms_run(vm, instance) != RT_OK) {
        return false;
    }
    /* The state may be older than the layout. */
    layout_apply(vm->service->storage, vm->settings->name);
    rt_vm_announce(rt, instance, &vm->settings->announcement);
    if (vm->lone != NULL) { /* until the store works */
        (void)!vms_await_commit(vm, RT_FOREVER);
    }
    return true;
}

/* ---- pauses ---- */

/* Pauses or resumes the instance to match its pause reasons (V4). The hypervisor's calls block,
 * so callers take turns, and each uses the reasons that hold in its turn. */
RT_BLOCKS static enum rt_error obey_reasons(struct vms_vm *vm, struct rt_vm *instance)
{
    struct rt *rt = vm->service->rt;
    enum rt_error err = RT_OK;
    vm->switchers++;
    while (vm->is_switching) {
        if (!vms_wait(vm->service, RT_FOREVER)) { /* until the hypervisor's call returns */
            vm->switchers--;
            return RT_CANCELLED;
        }
    }
    vm->is_switching = true;
    if (!is_current(vm, instance)) {
        err = RT_NOT_FOUND;
    } else if ((vm->pauses & ~(uint32_t)VMS_FOR_LEASE) == 0) {
        err = vm->state == VMS_PAUSED ? rt_vm_resume(rt, instance) : RT_OK;
    } else if (vm->state != VMS_PAUSED || (vm->pauses & VMS_FOR_LEASE) != 0) {
        err = rt_vm_pause(rt, instance);
    }
    RT_ASSERT(rt, vm->is_switching && vm->switchers > 0);
    vm->is_switching = false;
    if (--vm->switchers > 0) {
        vms_notify(vm->service);
    }
    vms_look(vm);
    return err;
}

enum rt_error vms_pause(struct vms_vm *vm, struct rt_vm *instance, enum vms_pause reason)
{
    RT_ASSERT(vm->service->rt, reason != VMS_FOR_LEASE);
    RT_ASSERT(vm->service->rt, reason != VMS_FOR_MIGRATION || vms_has(vm, VMS_MIGRATION)); /* V3 */
    if (!is_current(vm, instance)) {
        return RT_NOT_FOUND;
    }
    if (vms_instance(vm) == NULL || (vm->pauses & reason) != 0) {
        return RT_WRONG_STATE;
    }
    RT_SOMETIMES(vm->pauses != 0, "a VM is paused for two reasons");
    vm->pauses |= reason;
    enum rt_error err = obey_reasons(vm, instance);
    RT_ASSERT(vm->service->rt,
              err != RT_OK || vm->state == VMS_PAUSED || (vm->pauses & reason) == 0); /* V4 */
    if (err != RT_OK && instance == vm->instance) {
        vm->pauses &= ~(uint32_t)reason;
    }
    return err;
}

bool vms_resume(struct vms_vm *vm, struct rt_vm *instance, enum vms_pause reason)
{
    if (!is_current(vm, instance) || (vm->pauses & reason) == 0) {
        return false;
    }
    vm->pauses &= ~(uint32_t)reason;
    bool runs = obey_reasons(vm, instance) == RT_OK && vm->state == VMS_RUNNING;
    if (runs && vm->arrives_paused) {
        vm->arrives_paused = false;
        rt_vm_announce(vm->service->rt, instance, &vm->settings->announcement);
    }
    return runs;
}

void vms_leave_paused(struct vms_vm *vm, struct rt_vm *instance, enum vms_pause reason)
{
    RT_ASSERT(vm->service->rt, reason == VMS_FOR_VOLUME || reason == VMS_FOR_STORAGE);
    if (is_current(vm, instance) && (vm->pauses & reason) != 0) {
        vm->pauses = (vm->pauses & ~(uint32_t)reason) | VMS_FOR_ADMINISTRATOR;
    }
}
