/* cluster/storage/storage_vms.c - keeps the record of each VM, and gets it the LUNs that it may have. */
#include "cluster/storage/storage_vms.h"

#include "cluster/base/names.h"
#include "cluster/storage/layout.h"
#include "cluster/storage/lun_owner.h"
#include "cluster/storage/storage_moves.h"
#include "cluster/storage/storage_parts.h"
#include "rt/reason.h"

#include <string.h>

/* The timeout for getting a VM's LUNs, apart from the time to mount them. */
#define OBTAIN_NS INT64_C(60000000000)

static const char *name_at(const void *service, uint32_t index)
{
    return ((const struct storage_service *)service)->vms[index].settings->name;
}

struct storage_vm *storage_find_vm(const struct storage_service *service, const char *name)
{
    uint32_t count = service != NULL ? service->settings.vm_count : 0;
    uint32_t index = names_find(service, count, name_at, name);
    return index < count ? &service->vms[index] : NULL;
}

struct storage_vm *storage_vm_numbered(const struct storage_service *service, uint32_t number)
{
    return number < service->settings.vm_count ? &service->vms[number] : NULL;
}

struct volume *storage_volumes_of(const struct storage_service *service, const char *name)
{
    const struct storage_vm *vm = storage_find_vm(service, name);
    return vm != NULL ? vm->volumes : NULL;
}

uint32_t vm_number(const struct storage_vm *vm)
{
    return (uint32_t)(vm - vm->service->vms);
}

void storage_start_vms(struct storage_service *service)
{
    const struct storage_settings *settings = &service->settings;
    for (uint32_t i = 0; i < settings->vm_count; i++) {
        RT_ASSERT(service->rt,
                  i == 0 || strcmp(settings->vms[i - 1].name, settings->vms[i].name) < 0);
        service->vms[i] = (struct storage_vm){.settings = &settings->vms[i], .service = service};
    }
    for (uint32_t i = settings->volume_count; i-- > 0;) {
        struct volume *volume = &service->volumes[i];
        volume->vm = storage_find_vm(service, volume->settings->vm);
        RT_ASSERT(service->rt, volume->vm != NULL);
        volume->next = volume->vm->volumes;
        volume->vm->volumes = volume;
    }
}

/* ---- the state ---- */

#define UNKN STORAGE_VM_UNKNOWN
#define GONE STORAGE_VM_ABSENT
#define EXPE STORAGE_VM_EXPECTED
#define ARRI STORAGE_VM_ARRIVING
#define HERE STORAGE_VM_HERE
#define LEAV STORAGE_VM_LEAVING
#define COMM STORAGE_VM_COMMITTED
#define OVER STORAGE_VM_HANDED_OVER
#define BACK STORAGE_VM_RETURNING

/* The next state for each event and state (W2). A VM may be on its way back before its departure
 * has ended, and a cluster gives and takes the disks of VMs without a migration. */
/* clang-format off */
static const uint8_t next_states[STORAGE_NEWS][STORAGE_VM_STATES] = {
    /*                          UNKN  GONE  EXPE  ARRI  HERE  LEAV  COMM  OVER  BACK */
    [STORAGE_EXPECTS]        = {EXPE, EXPE, EXPE, ARRI, HERE, LEAV, COMM, EXPE, BACK},
    [STORAGE_RECEIVES]       = {HERE, HERE, ARRI, ARRI, HERE, LEAV, COMM, BACK, BACK},
    [STORAGE_ENDS_ARRIVAL]   = {UNKN, GONE, GONE, GONE, HERE, LEAV, COMM, OVER, BACK},
    [STORAGE_HAS]            = {HERE, HERE, HERE, HERE, HERE, LEAV, HERE, HERE, HERE},
    [STORAGE_SENDS]          = {UNKN, GONE, EXPE, ARRI, LEAV, LEAV, COMM, OVER, BACK},
    [STORAGE_COMMITS]        = {UNKN, GONE, EXPE, ARRI, HERE, COMM, COMM, OVER, BACK},
    [STORAGE_LETS_GO]        = {GONE, GONE, GONE, GONE, GONE, OVER, OVER, OVER, OVER},
    [STORAGE_RECALLS]        = {OVER, OVER, EXPE, ARRI, OVER, OVER, OVER, OVER, BACK},
    [STORAGE_PARTS]          = {UNKN, GONE, EXPE, ARRI, HERE, LEAV, COMM, GONE, BACK},
    [STORAGE_ENDS_DEPARTURE] = {UNKN, GONE, EXPE, ARRI, HERE, HERE, HERE, GONE, GONE},
};
/* clang-format on */

bool vm_is_resident(const struct storage_vm *vm)
{
    return vm->state >= STORAGE_VM_HERE;
}

bool vm_is_coming(const struct storage_vm *vm)
{
    return vm->state == STORAGE_VM_EXPECTED || vm->state == STORAGE_VM_ARRIVING;
}

bool vm_is_departing(const struct storage_vm *vm)
{
    return vm->state >= STORAGE_VM_LEAVING;
}

/* Returns whether this node may use the VM's disks. */
static bool is_present(const struct storage_vm *vm)
{
    return vm->state >= STORAGE_VM_ARRIVING && vm->state != STORAGE_VM_HANDED_OVER;
}

/* Returns whether the volume keeps its location in the VM's migration, so that its LUN moves
 * with the VM. */
static bool goes_along(const struct volume *volume)
{
    const uint16_t *destinations = volume->vm->destinations;
    if (destinations == NULL || volume->part == NULL) {
        return true;
    }
    const struct vm_layout *layout = volume->part->vm;
    size_t part = (size_t)(volume->part - layout->parts);
    return destinations[part] == LAYOUT_STAYS ||
           destinations[part] == layout->current->locations[part];
}

bool vm_takes_along(const struct storage_vm *vm, const struct source *source)
{
    const struct volume *volume = vm->volumes;
    while (volume != NULL && !(volume->source == source && goes_along(volume))) {
        volume = volume->next;
    }
    return volume != NULL;
}

void vm_hear(struct storage_vm *vm, enum storage_news news)
{
    const enum storage_vm_state from = vm->state, to = next_states[news][from];
    if (to == from) {
        return;
    }
    vm->state = to;
    for (const struct volume *volume = vm->volumes; volume != NULL; volume = volume->next) {
        struct lun_owner *owner = volume->source->owner;
        if (owner != NULL && from >= OVER && !vm_is_resident(vm) && goes_along(volume)) {
            lun_owner_doubt(owner, vm_number(vm));
        }
    }
    if (!vm_is_departing(vm)) {
        vm->destinations = NULL;
    }
    for (const struct volume *volume = vm->volumes; volume != NULL; volume = volume->next) {
        if (volume->source->owner != NULL) {
            lun_owner_wake(volume->source->owner);
            rt_signal_all(vm->service->rt, &vm->service->moved);
        }
    }
}

void storage_tell(struct storage_service *service, const char *vm, enum storage_news news)
{
    struct storage_vm *record = storage_find_vm(service, vm);
    if (record != NULL) {
        if (news == STORAGE_SENDS) {
            (void)vm_use(record); /* cluster/vms may not have noticed its instance yet */
        }
        vm_hear(record, news);
    }
}

/* ---- what a VM needs ---- */

void storage_set_use_teller(struct storage_service *service,
                            enum storage_use (*use_of)(void *context, const char *vm),
                            void *context)
{
    service->use_of = use_of;
    service->use_context = context;
}

enum storage_use vm_use(const struct storage_vm *vm)
{
    const struct storage_service *service = vm->service;
    return service->use_of != NULL ? service->use_of(service->use_context, vm->settings->name)
                                   : STORAGE_IDLE;
}

bool vm_is_on_here(const struct storage_vm *vm)
{
    return vm_use(vm) >= STORAGE_ON && is_present(vm);
}

bool vm_is_active(const struct storage_vm *vm)
{
    return (vm_use(vm) != STORAGE_IDLE || vm->settings->is_replicated) && is_present(vm);
}

bool vm_lies_on(const struct storage_vm *vm, const struct source *source)
{
    const struct volume *volume = vm->volumes;
    while (volume != NULL && volume->source != source) {
        volume = volume->next;
    }
    return volume != NULL;
}

bool vm_has_claimed(const struct storage_vm *vm, const struct source *source)
{
    const struct volume *volume = vm->volumes;
    while (volume != NULL && volume->claimed != source) {
        volume = volume->next;
    }
    return volume != NULL;
}

bool vm_needs(const struct storage_vm *vm, const struct source *source)
{
    return vm_lies_on(vm, source) || vm_has_claimed(vm, source);
}

static bool has_given(const struct source *source)
{
    enum lun_state state = source->lun != NULL ? lun_state(source->lun) : LUN_AWAY;
    return source->owner != NULL ? state != LUN_OWNED && !lun_owner_is_here(source->owner)
                                 : state == LUN_GIVING || state == LUN_GIVEN;
}

bool volume_has_left(const struct volume *volume)
{
    const struct storage_vm *vm = volume->vm;
    bool is_gone = vm->state != STORAGE_VM_UNKNOWN && !is_present(vm);
    return (is_gone || has_given(volume->source)) && vm_use(vm) != STORAGE_RUNS;
}

/* ---- abandoning a VM ---- */

static bool has_work_left(const struct storage_vm *vm)
{
    const struct volume *volume = vm->volumes;
    while (volume != NULL && volume->users == 0 && volume->place == NULL) {
        volume = volume->next;
    }
    return volume != NULL;
}

void vm_abandon(struct storage_vm *vm)
{
    vm->is_abandoned = has_work_left(vm);
}

void vm_forget_if_unused(struct storage_vm *vm)
{
    vm->is_abandoned = vm->is_abandoned && has_work_left(vm);
}

/* ---- taking a clustered or shared LUN ---- */

struct take {
    const struct storage_vm *vm;
    const struct source *source;
    uint64_t generation; /* The source's generation when the LUN was requested. */
};

static bool is_wanted(void *context)
{
    const struct take *take = context;
    return !take->vm->is_abandoned && take->source->generation == take->generation;
}

/* Returns whether a mere request may reserve the LUN for its VM (W4, L3). */
static bool is_entitled(void *context)
{
    const struct take *take = context;
    const struct source *source = take->source;
    (void)vm_use(take->vm); /* an instance that was there before the service makes it present */
    return is_wanted(context) && lun_state(source->lun) != LUN_LOST &&
           (source->settings->shared || is_present(take->vm));
}

enum rt_error volume_open_source(const struct volume *volume, rt_time deadline)
{
    struct rt *rt = volume->service->rt;
    struct source *source = volume->source;
    if (!traits_of(volume).is_remote) {
        return storage_open_disk(rt, source);
    }
    struct lun *lun = storage_lun(rt, source);
    if (lun == NULL || lun_state(lun) == LUN_OWNED) {
        return lun != NULL ? RT_OK : RT_NO_MEMORY;
    }
    if (source->owner != NULL) {
        return lun_owner_await_access(source->owner, deadline);
    }
    struct take take = {volume->vm, source, source->generation};
    return lun_take(rt, lun, &(struct lun_taker){.is_wanted = is_entitled, .context = &take},
                    deadline);
}

enum rt_error volume_take_lun(struct volume *volume, struct source *source, rt_time deadline)
{
    struct rt *rt = volume->service->rt;
    struct take take = {volume->vm, source, source->generation};
    const struct lun_taker taker = {.mounts = true, .is_wanted = is_wanted, .context = &take};
    struct lun *lun = storage_lun(rt, source);
    RT_ASSERT(rt, source->owner == NULL);
    volume->users++;
    enum rt_error err = lun != NULL ? lun_take(rt, lun, &taker, deadline) : RT_NO_MEMORY;
    if (err == RT_OK && volume->vm->is_abandoned) {
        err = RT_DENIED; /* Otherwise the caller would go on to the VM's other LUNs. */
    }
    storage_end_use(volume->service, volume);
    return err;
}

/* ---- obtaining a VM's LUNs outside a cluster ---- */

/* Returns the first of the VM's LUNs that this node does not have, or NULL. */
static struct lun_owner *find_lacking(const struct storage_vm *vm)
{
    for (const struct volume *volume = vm->volumes; volume != NULL; volume = volume->next) {
        struct lun_owner *owner = volume->source->owner;
        if (owner != NULL && !(vm_is_resident(vm) && lun_owner_admits(owner))) {
            return owner;
        }
    }
    return NULL;
}

bool storage_has_luns(struct storage_service *service, const char *vm)
{
    const struct storage_vm *record = storage_find_vm(service, vm);
    return record == NULL || find_lacking(record) == NULL;
}

/* Gets all LUNs of the VM. Returns why that failed, or NULL. The search restarts after each LUN,
 * because another may have been handed away meanwhile. */
RT_BLOCKS static const char *obtain(struct storage_service *service, const char *vm,
                                    enum lun_purpose purpose)
{
    if (storage_has_luns(service, vm)) {
        return NULL;
    }

    struct storage_vm *record = storage_find_vm(service, vm);
    const bool was_absent = record->state == STORAGE_VM_ABSENT;
    rt_time deadline = rt_now(service->rt) + OBTAIN_NS;
    if (was_absent || record->state == STORAGE_VM_UNKNOWN) {
        vm_hear(record, STORAGE_HAS);
    }

    enum rt_error err = RT_OK;
    for (struct lun_owner *owner; err == RT_OK && (owner = find_lacking(record)) != NULL;) {
        deadline += owner->source->settings->mount_ns;
        err =
            vm_is_resident(record) ? lun_owner_obtain(owner, record, purpose, deadline) : RT_IN_USE;
    }
    if (err != RT_OK && was_absent && record->state == STORAGE_VM_HERE) {
        vm_hear(record, STORAGE_LETS_GO);
    }

    RT_SOMETIMES(err == RT_DENIED, "a VM is refused a LUN that another node uses");
    if (err == RT_TIMED_OUT && purpose == LUN_TO_FORCE) {
        return REASON(STORAGE_OFFLINE, "the array of its LUN does not answer");
    }
    return err == RT_OK ? NULL
           : err == RT_DENIED
               ? REASON(IN_USE, "its LUN has one owner at a time, and another node keeps it")
           : err == RT_REFUSED ? REASON(UNREACHABLE, "its LUN stays with a node that does not "
                                                     "answer, where a VM may still be using it")
           : err == RT_IN_USE
               ? REASON(BUSY, "its LUN is being handed over to another node")
               : REASON(IN_USE, "its LUN had another owner, and could not be taken back");
}

const char *storage_obtain_luns(struct storage_service *service, const char *vm)
{
    return obtain(service, vm, LUN_TO_START);
}

const char *storage_force_luns(struct storage_service *service, const char *vm)
{
    return obtain(service, vm, LUN_TO_FORCE);
}

enum rt_error storage_disown(struct storage_service *service, const char *vm)
{
    struct storage_vm *record = storage_find_vm(service, vm);
    if (record == NULL) {
        return RT_NOT_FOUND;
    }
    RT_ASSERT(service->rt, !vm_is_departing(record));
    for (const struct volume *volume = record->volumes; volume != NULL; volume = volume->next) {
        if (volume->source->owner != NULL) { /* N1 no longer holds for the other VMs on the LUN. */
            lun_owner_doubt(volume->source->owner, LUN_NO_VM);
        }
    }
    vm_hear(record, STORAGE_LETS_GO);
    return storage_part(service, vm);
}
