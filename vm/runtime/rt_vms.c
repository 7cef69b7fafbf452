#include "vm/runtime/rt_vms.h"

#include "mmu/missing_pages.h"
#include "sim/assert.h"
#include "sim/pages/page_run.h"
#include "vm/guest/guest_cpu.h"
#include "vm/hypervisor/balloon.h"
#include "vm/hypervisor/vm_scsi.h"
#include "vm/hypervisor/vm_sizes.h"
#include "vm/pc/pc_driver.h"
#include "vm/runtime/local_specs.h"
#include "vm/runtime/rt_memory.h"
#include "vm/runtime/rt_paging.h"
#include "vm/vm_records.h"

#include <stdlib.h>
#include <string.h>

/* A node's handle of an instance is the instance's number, in a pointer's clothes; a number that is gone fails in each call, as a stale
 * handle of a real hypervisor does. */
struct vms {
    struct vm_host *host;
    const struct vm_costs *costs;
    struct rt_side *side;
    const struct local_spec *local_specs;
    struct rt_condition asked,
        settled;               /* disks: a guest wants something; a VM has nothing taken any more */
    struct rt_condition noted; /* the supervisor has a new event */
    struct rt_condition faulted;
};

const struct vm_costs vm_costs_default = {
    .create = 40 * SIM_MS,
    .per_gib_reserve = 10 * SIM_MS,
    .gib_pages = 1u << 18,
    .pause = 200 * SIM_US,
    .resume = 500 * SIM_US,
    .state_save = 1 * SIM_MS,
    .state_load = 1 * SIM_MS,
    .disk_handover = 0,
};

#define CONFIG_VERSION   1u
#define CONFIG_WITH_SITE 2u /* the same, followed by the site */
#define CONFIG_ASSIGNED  3u /* ... and by the pages that an instance with dynamic memory has */
#define CONFIG_OWN       4u /* ... and by its processor and the limits of its memory */

static struct vms *vms_of(struct rt *rt)
{
    struct vms *vms = rt_side_of(rt)->vms;
    SIM_ASSERT(vms != NULL);
    return vms;
}

struct vm_host *rt_vms_host(struct rt *rt)
{
    return vms_of(rt)->host;
}

struct rt_condition *rt_vms_faulted(struct rt *rt)
{
    return &vms_of(rt)->faulted;
}

/* The instance behind a handle, if it is still on this host. */
static struct vm_instance *instance_of(struct rt *rt, const struct rt_vm *vm)
{
    return vm_host_instance(vms_of(rt)->host, (uint32_t)(uintptr_t)vm);
}

struct vm_instance *rt_vms_to_change(struct rt *rt, const struct rt_vm *vm)
{
    struct vm_instance *instance = instance_of(rt, vm);
    if (instance != NULL && task_running() != NULL && task_service(task_running()) != NULL) {
        const struct vm_world *world = vms_of(rt)->host->world;
        RECORD(world->net->recorder, world->record_base + VM_HANDLED,
               vm_instance_spec(instance)->origin, 0, "", (int64_t)(uintptr_t)vm);
    }
    return instance;
}

enum rt_error rt_vms_error(enum vm_error error)
{
    switch (error) {
    case VM_OK:
        return RT_OK;
    case VM_NO_MEMORY:
        return RT_NO_MEMORY;
    case VM_EXISTS:
        return RT_IN_USE;
    case VM_UNKNOWN:
        return RT_NOT_FOUND;
    case VM_WRONG_STATE:
        return RT_WRONG_STATE;
    case VM_BAD_STATE:
    case VM_NO_NETWORK:
    case VM_NO_DISK:
        break;
    }
    return RT_INVALID;
}

/* Charges work of the hypervisor and lets it pass before the world sees its effect. What the timeline orders outside of any task
 * takes no time, and does not wait. */
static void spend(struct rt *rt, sim_time cpu_ns)
{
    rt_side_charge(cpu_ns);
    rt_side_pay(rt_side_of(rt));
}

/* ---- building ----------------------------------------------------------------------------------------------------------- */

/* Configuration: version 4, pages 8, virtual processors 4, name with its length. */
static void write_config(const struct vm_spec *spec, uint32_t version, struct state_writer *writer)
{
    state_put_u32(writer, version);
    state_put_u64(writer, spec->guest.page_count);
    state_put_u32(writer, spec->vcpus);
    state_put_bytes(writer, spec->name, (uint32_t)strlen(spec->name));
    if (version != CONFIG_VERSION) {
        state_put_u32(writer, spec->site);
    }
}

void rt_vms_write_config(const struct vm_spec *spec, struct state_writer *writer)
{
    write_config(spec, spec->site != 0 ? CONFIG_WITH_SITE : CONFIG_VERSION, writer);
}

/* What an instance has that its VM's spec does not say. */
struct own_config {
    uint64_t assigned;
    uint32_t processor;
    struct rt_memory_limits limits; /* zeroes: those of the spec */
};

/* In the oldest version that can hold it. */
static void write_own_config(struct vm_instance *instance, struct state_writer *writer)
{
    const struct vm_spec *spec = vm_instance_spec(instance);
    struct own_config own = {.processor = vm_instance_processor(instance)};
    if (balloon_is_dynamic(spec)) {
        const struct rt_memory_limits *limits = balloon_limits(vm_instance_balloon(instance));
        own.assigned = admission_assigned_pages(instance);
        own.limits =
            memcmp(limits, &spec->memory->limits, sizeof *limits) != 0 ? *limits : own.limits;
    }
    bool has_more = own.processor != 0 || own.limits.maximum != 0;
    if (!has_more && !balloon_is_dynamic(spec)) {
        rt_vms_write_config(spec, writer);
        return;
    }
    write_config(spec, has_more ? CONFIG_OWN : CONFIG_ASSIGNED, writer);
    state_put_u64(writer, own.assigned);
    if (has_more) {
        state_put_u32(writer, own.processor);
        state_put_u64(writer, own.limits.minimum);
        state_put_u64(writer, own.limits.maximum);
        state_put_u32(writer, own.limits.buffer_permille);
        state_put_u32(writer, own.limits.priority);
    }
}

static enum rt_error vms_config(struct rt *rt, struct rt_vm *vm, void **bytes, uint32_t *length)
{
    struct vm_instance *instance = instance_of(rt, vm);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }
    struct state_writer writer;
    state_writer_init(&writer);
    write_own_config(instance, &writer);
    *length = (uint32_t)writer.length;
    *bytes = machine_alloc(rt_side_of(rt)->machine, writer.length);
    if (*bytes != NULL) {
        memcpy(*bytes, writer.bytes, writer.length);
    }
    state_writer_close(&writer);
    return *bytes != NULL ? RT_OK : RT_NO_MEMORY;
}

/* The highest `maximum` of dynamic memory, 16 TiB. A maximum may exceed the VM's addresses, which end
 * with the memory of the largest node. */
#define MAXIMUM_PAGES_MAX (UINT64_C(1) << 32)

/* The VM that configuration bytes speak of, or NULL where they speak of none that this run has. */
static const struct vm_spec *spec_of(const struct vm_world *world, const void *config,
                                     uint32_t length, struct own_config *own)
{
    struct state_reader reader;
    uint32_t name_length = 0;
    char name[VM_NAME_MAX];
    state_reader_init(&reader, config, length);
    uint32_t version = state_get_u32(&reader);
    uint64_t pages = state_get_u64(&reader);
    uint32_t vcpus = state_get_u32(&reader);
    const uint8_t *bytes = state_get_bytes(&reader, &name_length);
    uint32_t site = version >= CONFIG_WITH_SITE ? state_get_u32(&reader) : 0;
    *own = (struct own_config){.assigned = version >= CONFIG_ASSIGNED ? state_get_u64(&reader) : 0};
    if (version == CONFIG_OWN) {
        own->processor = state_get_u32(&reader);
        own->limits.minimum = state_get_u64(&reader);
        own->limits.maximum = state_get_u64(&reader);
        own->limits.buffer_permille = state_get_u32(&reader);
        own->limits.priority = state_get_u32(&reader);
    }
    bool is_plain = site == 0 && own->assigned == 0 && own->processor == 0;
    if (!state_reader_done(&reader) || version > CONFIG_OWN ||
        (version != CONFIG_VERSION && is_plain) || own->assigned > pages ||
        own->limits.maximum > MAXIMUM_PAGES_MAX || own->limits.minimum > own->limits.maximum ||
        own->processor >= 64 || name_length >= sizeof name) {
        return NULL;
    }
    memcpy(name, bytes, name_length);
    name[name_length] = 0;
    const struct vm_spec *spec = NULL;
    for (uint32_t i = 0; i < world->spec_count && spec == NULL; i++) {
        if (world->specs[i].site == site && strcmp(world->specs[i].name, name) == 0) {
            spec = &world->specs[i];
        }
    }
    return spec != NULL && spec->guest.page_count == pages && spec->vcpus == vcpus ? spec : NULL;
}

/* A model guest uses its CPU type, or else what the processor had on which it booted. A PC sees the
 * same model everywhere. */
static bool lacks_features(const struct vm_host *host, const struct vm_spec *spec,
                           uint32_t booted_on)
{
    if (spec->keeps_maker && (host->foreign_processors >> booted_on & 1U) != 0) {
        return true;
    }
    if (spec->fit_processors != 0) {
        return (spec->fit_processors >> host->processor & 1U) == 0;
    }
    uint64_t refused =
        host->foreign_processors | (spec->hides_features ? 0 : host->newer_processors);
    return spec->pc == NULL && (refused >> booted_on & 1U) != 0;
}

void rt_vms_add_local_spec(struct rt_side *side, struct local_spec *local)
{
    struct vms *vms = side->vms;
    local->next = vms->local_specs;
    vms->local_specs = local;
}

/* Returns the host's own spec of the same VM if it has one, or else `spec`, which may be NULL. */
static const struct vm_spec *local_spec_of(const struct vms *vms, const struct vm_spec *spec)
{
    for (const struct local_spec *local = vms->local_specs; local != NULL; local = local->next) {
        if (spec != NULL && local->spec->origin == spec->origin) {
            return local->spec;
        }
    }
    return spec;
}

static enum rt_error vms_create(struct rt *rt, const void *config, uint32_t length,
                                struct rt_vm **out, const char **why)
{
    struct vms *vms = vms_of(rt);
    struct own_config own;
    const struct vm_spec *spec =
        local_spec_of(vms, spec_of(vms->host->world, config, length, &own));
    uint64_t pages = own.assigned;
    if (spec == NULL || (pages > 0 && !balloon_is_dynamic(spec))) {
        *why = "the configuration names no VM that could be built here";
        return RT_INVALID;
    }
    if (lacks_features(vms->host, spec, own.processor)) {
        *why = "the host's processor lacks features of the one that the VM was booted on";
        return RT_INVALID;
    }
    pages = pages > 0 ? pages : admission_boot_pages(vms->host, spec);
    spend(rt, vms->costs->create +
                  (sim_time)(pages / vms->costs->gib_pages) * vms->costs->per_gib_reserve);
    struct vm_instance *instance = NULL;
    enum vm_error error = VM_NO_MEMORY;
    if (admission_await(rt, vms->host, spec, pages)) {
        error = vm_instance_create_with(vms->host, spec, pages, &instance);
    } else {
        vm_host_refuse(vms->host, spec, error);
    }
    if (error != VM_OK) {
        *why = vm_error_text(error);
        return rt_vms_error(error);
    }
    vm_instance_set_processor(instance, own.processor);
    if (own.limits.maximum != 0 && balloon_is_dynamic(spec)) {
        balloon_set_limits(vm_instance_balloon(instance), &own.limits);
    }
    *out = vm_instance_handle(instance);
    return RT_OK;
}

static void vms_destroy(struct rt *rt, struct rt_vm *vm)
{
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    if (instance != NULL) {
        vm_instance_destroy(instance);
        struct vms *vms = vms_of(rt);
        rt_side_wake_all(vms->side, &vms->settled); /* nobody waits on for its guest */
        rt_side_wake_all(vms->side, &vms->noted);
    }
}

static enum rt_error vms_find(struct rt *rt, const char *name, struct rt_vm **out)
{
    const struct vm_instance *instance = vm_host_find(vms_of(rt)->host, name);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }
    *out = vm_instance_handle(instance);
    return RT_OK;
}

static void vms_info(struct rt *rt, struct rt_vm *vm, struct rt_vm_info *out)
{
    struct vm_instance *instance = instance_of(rt, vm);
    *out = (struct rt_vm_info){.name = "", .state = RT_VM_FAILED};
    if (instance == NULL) {
        return;
    }
    const struct vm_spec *spec = vm_instance_spec(instance);
    static const enum rt_vm_state states[] = {
        [VM_EMPTY] = RT_VM_EMPTY,
        [VM_LOADED] = RT_VM_EMPTY,
        [VM_RUNNING] = RT_VM_RUNNING,
        [VM_PAUSED_STATE] = RT_VM_PAUSED,
    };
    *out = (struct rt_vm_info){
        .name = spec->name,
        .pages = spec->guest.page_count,
        .vcpus = spec->vcpus,
        .state = states[vm_instance_state(instance)],
        .stopped_by_lease = vm_instance_lease(instance)->stopped,
        .hangs = vm_instance_state(instance) == VM_RUNNING &&
                 machine_is_frozen(vm_instance_machine(instance)),
        .busy_ns = vm_instance_served(instance),
    };
}

/* ---- running and state ------------------------------------------------------------------------------------------------------ */

static enum rt_error vms_pause(struct rt *rt, struct rt_vm *vm)
{
    spend(rt, vms_of(rt)->costs->pause);
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    return instance != NULL ? rt_vms_error(vm_instance_pause(instance)) : RT_NOT_FOUND;
}

static enum rt_error vms_resume(struct rt *rt, struct rt_vm *vm)
{
    spend(rt, vms_of(rt)->costs->resume);
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    return instance != NULL ? rt_vms_error(vm_instance_resume(instance)) : RT_NOT_FOUND;
}

static enum rt_error vms_state_save(struct rt *rt, struct rt_vm *vm, void **bytes, uint32_t *length)
{
    spend(rt, vms_of(rt)->costs->state_save);
    const struct vm_instance *instance = instance_of(rt, vm);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }
    struct state_writer writer;
    state_writer_init(&writer);
    enum rt_error err = rt_vms_error(vm_instance_save(instance, &writer));
    if (err == RT_OK) {
        *length = (uint32_t)writer.length;
        *bytes = machine_alloc(rt_side_of(rt)->machine, writer.length);
        if (*bytes == NULL) {
            err = RT_NO_MEMORY;
        } else {
            memcpy(*bytes, writer.bytes, writer.length);
        }
    }
    state_writer_close(&writer);
    return err;
}

static enum rt_error vms_state_load(struct rt *rt, struct rt_vm *vm, const void *bytes,
                                    uint32_t length)
{
    spend(rt, vms_of(rt)->costs->state_load);
    struct vm_instance *instance = instance_of(rt, vm);
    return instance != NULL ? rt_vms_error(vm_instance_load(instance, bytes, length))
                            : RT_NOT_FOUND;
}

/* ---- pages ------------------------------------------------------------------------------------------------------------------------ */

static enum rt_error vms_log_start(struct rt *rt, struct rt_vm *vm)
{
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }
    if (dirty_log_is_on(vm_memory_log(vm_instance_memory(instance))) ||
        vm_memory_has_pager(vm_instance_memory(instance))) {
        return RT_WRONG_STATE;
    }
    rt_side_charge(vm_instance_log(instance, true));
    return RT_OK;
}

static void vms_log_stop(struct rt *rt, struct rt_vm *vm)
{
    struct vm_instance *instance = instance_of(rt, vm);
    if (instance != NULL) {
        rt_side_charge(vm_instance_log(instance, false));
    }
}

static enum rt_error vms_harvest(struct rt *rt, struct rt_vm *vm, uint64_t *bitmap, uint64_t *pages)
{
    sim_time host_ns = 0;
    rt_side_pay(rt_side_of(rt));
    struct vm_instance *instance = instance_of(rt, vm);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }
    if (!dirty_log_is_on(vm_memory_log(vm_instance_memory(instance)))) {
        return RT_WRONG_STATE;
    }
    *pages = vm_instance_harvest(instance, bitmap, &host_ns);
    rt_side_charge(host_ns);
    return RT_OK;
}

static enum rt_error vms_peek(struct rt *rt, struct rt_vm *vm, uint64_t *bitmap)
{
    sim_time host_ns = 0;
    rt_side_pay(rt_side_of(rt));
    struct vm_instance *instance = instance_of(rt, vm);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }
    struct dirty_log *log = vm_memory_log(vm_instance_memory(instance));
    if (!dirty_log_is_on(log)) {
        return RT_WRONG_STATE;
    }
    dirty_log_peek(log, bitmap, &host_ns);
    rt_side_charge(host_ns);
    return RT_OK;
}

static void vms_throttle(struct rt *rt, struct rt_vm *vm, uint32_t percent)
{
    SIM_ASSERT(percent >= 1 && percent <= 100);
    rt_side_pay(rt_side_of(rt));
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    if (instance != NULL) {
        vm_instance_set_throttle(instance, percent * (GUEST_CPU_WHOLE / 100));
    }
}

static struct rt_page vms_page_get(struct rt *rt, struct rt_vm *vm, uint64_t index)
{
    struct rt_side *side = rt_side_of(rt);
    struct vm_instance *instance = instance_of(rt, vm);
    rt_side_charge(rt_side_page_costs(side)->page);
    if (instance == NULL) {
        return (struct rt_page){0};
    }
    struct page page = vm_memory_peek(vm_instance_memory(instance), index);
    if (SIM_UNLIKELY(vms_of(rt)->host->world->page_writers != NULL)) {
        page_states_sent(vm_instance_pages(instance), index, page_is_zero(side->pages, page));
    }
    vm_instance_note_copy(instance);
    return rt_pages_give(side, page_ref(side->pages, page));
}

static enum rt_error vms_page_put(struct rt *rt, struct rt_vm *vm, uint64_t index,
                                  struct rt_page page)
{
    struct rt_side *side = rt_side_of(rt);
    struct vm_instance *instance = instance_of(rt, vm);
    rt_side_charge(rt_side_page_costs(side)->page);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }
    if (vm_instance_state(instance) != VM_EMPTY && vm_instance_state(instance) != VM_LOADED) {
        return RT_WRONG_STATE;
    }
    if (index >= vm_memory_page_count(vm_instance_memory(instance))) {
        return RT_INVALID;
    }
    if (SIM_UNLIKELY(vms_of(rt)->host->world->page_writers != NULL)) {
        page_states_arrived(vm_instance_pages(instance), index,
                            page_is_zero(side->pages, rt_pages_of(page)));
    }
    vm_memory_put(vm_instance_memory(instance), index, page_ref(side->pages, rt_pages_of(page)));
    vm_instance_note_copy(instance);
    return RT_OK;
}

enum { WORD_PAGES = 64 };

/* Whether the pages of a bitmap's word need no attention one by one. */
static bool word_is_plain(struct rt *rt, struct vm_instance *instance, uint64_t word)
{
    return instance != NULL && vms_of(rt)->host->world->page_writers == NULL &&
           vm_memory_word_is_plain(vm_instance_memory(instance), word);
}

static uint64_t vms_pages_get(struct rt *rt, struct rt_vm *vm, uint64_t word, uint64_t bits,
                              struct rt_page *out)
{
    struct rt_side *side = rt_side_of(rt);
    struct vm_instance *instance = instance_of(rt, vm);
    static const struct page zeroes[WORD_PAGES] = {{0}};
    struct page *next = (struct page *)(void *)out;
    bool plain = word_is_plain(rt, instance, word);
    if (plain) {
        uint32_t count = vm_memory_peek_word(vm_instance_memory(instance), word, bits, next);
        rt_side_charge(count * rt_side_page_costs(side)->page);
        if (page_all_patterns(next, count)) {
            return bits;
        }
        if (memcmp(next, zeroes, count * sizeof *next) == 0) {
            return 0;
        }
    }
    for (uint64_t left = bits; left != 0; left &= left - 1) {
        uint64_t bit = (uint64_t)__builtin_ctzll(left);
        struct rt_page page = plain ? rt_pages_give(side, page_ref(side->pages, *next++))
                                    : vms_page_get(rt, vm, word * WORD_PAGES + bit);
        if (page_is_zero(side->pages, rt_pages_of(page))) {
            rt_pages_take_back(side, page);
            bits ^= UINT64_C(1) << bit;
        } else {
            *out++ = page;
        }
    }
    return bits;
}

static enum rt_error vms_pages_put(struct rt *rt, struct rt_vm *vm, uint64_t word, uint64_t bits,
                                   const struct rt_page *pages)
{
    struct vm_instance *instance = instance_of(rt, vm);
    if (word_is_plain(rt, instance, word) && vm_instance_state(instance) == VM_EMPTY) {
        rt_side_charge(__builtin_popcountll(bits) * rt_side_page_costs(rt_side_of(rt))->page);
        vm_memory_put_word(vm_instance_memory(instance), word, bits, rt_pages_of_many(pages));
        return RT_OK;
    }
    enum rt_error err = RT_OK;
    for (; bits != 0 && err == RT_OK; bits &= bits - 1) {
        err = vms_page_put(rt, vm, word * WORD_PAGES + (uint64_t)__builtin_ctzll(bits), *pages++);
    }
    return err;
}

/* ---- disks and addresses -------------------------------------------------------------------------------------------------------------- */

static enum rt_error hand_over(struct rt *rt, rt_time deadline)
{
    struct vms *vms = vms_of(rt);
    if (vms->costs->disk_handover > 0 &&
        task_sleep_until(machine_now(rt_side_of(rt)->machine) + vms->costs->disk_handover) ==
            TASK_CANCELLED) {
        return RT_CANCELLED;
    }
    return machine_now(rt_side_of(rt)->machine) > deadline ? RT_TIMED_OUT : RT_OK;
}

static struct virtual_disks *disks_of(struct rt *rt, const struct rt_vm *vm)
{
    struct vm_instance *instance = instance_of(rt, vm);
    return instance == NULL ? NULL : vm_instance_disks(instance);
}

static enum rt_error vms_disks_release(struct rt *rt, struct rt_vm *vm, rt_time deadline)
{
    struct virtual_disks *disks = rt_vms_to_change(rt, vm) != NULL ? disks_of(rt, vm) : NULL;
    if (disks != NULL) {
        virtual_disks_hold(disks, true);
    }
    while (disks != NULL && virtual_disks_taken(disks) > 0) {
        enum rt_error err = rt_wait(rt, &vms_of(rt)->settled, deadline);
        if (err != RT_OK) {
            return err;
        }
        disks = disks_of(rt, vm);
    }
    return hand_over(rt, deadline);
}

static enum rt_error vms_disks_acquire(struct rt *rt, struct rt_vm *vm, rt_time deadline)
{
    enum rt_error err = hand_over(rt, deadline);
    struct virtual_disks *disks = disks_of(rt, vm);
    if (err == RT_OK && disks != NULL) {
        virtual_disks_hold(disks, false);
    }
    return err;
}

static void vms_announce(struct rt *rt, struct rt_vm *vm,
                         const struct rt_announcement *announcement)
{
    rt_side_pay(rt_side_of(rt));
    struct vm_instance *instance = instance_of(rt, vm);
    if (instance != NULL) {
        vm_instance_announce(instance, &(struct ip_announcement){
                                           announcement->count, announcement->spacing_ns,
                                           announcement->step_ns, announcement->spacing_ns_max});
    }
}

/* ---- requests of guests to their disks ---------------------------------------------------------------------------------------------- */

static enum rt_error vms_disk_info(struct rt *rt, struct rt_vm *vm, uint32_t disk,
                                   struct rt_vm_disk_info *out)
{
    struct virtual_disks *disks = disks_of(rt, vm);
    if (disk >= virtual_disks_count(disks)) {
        return RT_NOT_FOUND;
    }
    *out = (struct rt_vm_disk_info){.source = virtual_disks_spec(disks, disk)->source,
                                    .sectors = virtual_disks_sectors(disks, disk)};
    return RT_OK;
}

static enum rt_error vms_scsi_set(struct rt *rt, struct rt_vm *vm, const struct rt_vm_scsi *scsi)
{
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    return instance != NULL ? rt_vms_error(vm_scsi_set(instance, scsi)) : RT_NOT_FOUND;
}

static enum rt_error vms_disk_grow(struct rt *rt, struct rt_vm *vm, uint32_t disk, uint64_t sectors)
{
    return disk < virtual_disks_count(disks_of(rt, vm))
               ? rt_vms_error(vm_sizes_grow(instance_of(rt, vm), disk, sectors))
               : RT_NOT_FOUND;
}

static enum rt_error vms_disk_drain(struct rt *rt, struct rt_vm *vm, uint32_t disk,
                                    rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && disk < virtual_disks_count(disks_of(rt, vm)) &&
           virtual_disks_pending(disks_of(rt, vm), disk) > 0) {
        err = rt_wait(rt, &vms_of(rt)->settled, deadline);
    }
    return disks_of(rt, vm) != NULL ? err : RT_OK;
}

static void on_disks(void *context)
{
    struct vms *vms = context;
    if (vms->host->disks.first != NULL) {
        rt_side_signal_last(vms->side, &vms->asked);
    }
    rt_signal_all(&vms->side->rt, &vms->settled);
}

static const enum rt_disk_op rt_ops[] = {
    [DISK_READ] = RT_DISK_READ,
    [DISK_WRITE] = RT_DISK_WRITE,
    [DISK_FLUSH] = RT_DISK_FLUSH,
    [DISK_UNMAP] = RT_DISK_UNMAP,
    [DISK_WRITE_ZEROES] = RT_DISK_WRITE_ZEROES,
    [DISK_BLOCK_STATUS] = RT_DISK_BLOCK_STATUS,
    [DISK_COMPARE_AND_WRITE] = RT_DISK_COMPARE_AND_WRITE,
};

/* As node software sees it; its slices lie in a container that is used again. */
static enum rt_error show(struct rt_side *side, struct virtual_request *request)
{
    const struct disk_request *asked = request->asked;
    struct rt_vm_disk_request *shown = &request->shown;
    if (request->incarnation != machine_incarnation(side->machine)) {
        request->incarnation = machine_incarnation(side->machine);
        shown->io.slices = (struct rt_slices){0}; /* the ledger it lay in is gone */
    }
    struct rt_slices slices = shown->io.slices;
    enum rt_error err = RT_OK;
    SIM_ASSERT(slices.count == 0);
    shown->vm = (struct rt_vm *)(uintptr_t)request->instance;
    for (uint32_t i = 0; i < asked->data.count && err == RT_OK && asked->op != DISK_READ; i++) {
        const struct rope *data = &asked->data;
        struct slice slice = data->slices[(data->head + i) & (data->capacity - 1)];
        (void)page_ref(side->pages, slice.page);
        err = rt_pages_append(side, &slices, slice);
    }
    shown->io = (struct rt_disk_request){
        .op = rt_ops[asked->op],
        .fua = asked->fua,
        .sector = asked->sector,
        .sectors = asked->sectors,
        .slices = slices,
    };
    return err;
}

static enum disk_error disk_error_of(enum rt_error err)
{
    switch (err) {
    case RT_OK:
        return DISK_OK;
    case RT_NO_SPACE:
        return DISK_NO_SPACE;
    case RT_MISCOMPARE:
        return DISK_MISCOMPARE;
    case RT_INVALID:
        return DISK_INVALID;
    default:
        return DISK_MEDIUM_ERROR;
    }
}

static void vms_disk_done(struct rt *rt, struct rt_vm_disk_request *shown, enum rt_error err)
{
    struct rt_side *side = rt_side_of(rt);
    struct virtual_request *request = (struct virtual_request *)(void *)shown;
    struct disk_request *asked = request->asked;
    const struct rt_slices *slices = &shown->io.slices;
    rt_side_charge(side->costs->call);
    if (asked != NULL && asked->op == DISK_READ && err == RT_OK) {
        for (uint32_t i = 0; i < slices->count; i++) {
            const struct rt_slice *slice = &slices->items[i];
            struct page page = page_ref(side->pages, rt_pages_of(slice->page));
            rope_push(&asked->data, side->pages,
                      (struct slice){page, slice->offset, slice->length});
        }
        err = asked->data.bytes == asked->sectors * DISK_SECTOR_BYTES ? RT_OK : RT_MEDIUM;
    }
    if (asked != NULL) {
        asked->allocated = shown->io.allocated;
        asked->allocated_sectors = shown->io.allocated_sectors;
    }
    rt_release(rt, &shown->io.slices);
    virtual_disk_queue_done(&vms_of(rt)->host->disks, request, disk_error_of(err));
}

static enum rt_error vms_disk_next(struct rt *rt, rt_time deadline, struct rt_vm_disk_request **out)
{
    struct vms *vms = vms_of(rt);
    struct rt_side *side = rt_side_of(rt);
    for (;;) {
        struct virtual_request *request = virtual_disk_queue_take(&vms->host->disks);
        if (request == NULL) {
            enum rt_error err = rt_wait(rt, &vms->asked, deadline);
            if (err != RT_OK) {
                return err;
            }
            continue;
        }
        rt_side_charge(side->costs->call);
        if (vms->host->disks.first != NULL) {
            rt_side_signal_last(side, &vms->asked); /* there is more than one task can see */
        }
        enum rt_error err = show(side, request);
        if (err == RT_OK) {
            if (side->weights != NULL) {
                *task_work(task_running()) = (struct task_work){.own = request->asked->ticket};
                side->serves_guests = true;
            }
            *out = &request->shown;
            return RT_OK;
        }
        vms_disk_done(rt, &request->shown, err);
    }
}

/* ---- power, leases and events ---- */

static void vms_lease(struct rt *rt, struct rt_vm *vm, rt_time until)
{
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    if (instance != NULL) {
        vm_supervisor_lease(instance, until);
    }
}

static enum rt_error vms_boot(struct rt *rt, struct rt_vm *vm)
{
    sim_time boot_ns =
        instance_of(rt, vm) != NULL ? vm_instance_spec(instance_of(rt, vm))->boot_ns : 0;
    if (boot_ns > 0 && task_running() != NULL) {
        (void)!rt_sleep_until(rt, rt_now(rt) + boot_ns);
    }
    spend(rt, vms_of(rt)->costs->resume);
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    return instance != NULL ? rt_vms_error(vm_instance_boot(instance)) : RT_NOT_FOUND;
}

static enum rt_error await_quiet(struct rt *rt, struct rt_vm *vm, rt_time deadline)
{
    for (struct virtual_disks *disks = disks_of(rt, vm); disks != NULL; disks = disks_of(rt, vm)) {
        enum quiesce_state state = virtual_disks_quiesced(disks);
        if (state == QUIESCE_DONE || state == QUIESCE_FAILED) {
            return state == QUIESCE_DONE ? RT_OK : RT_MEDIUM;
        }
        enum rt_error err = rt_wait(rt, &vms_of(rt)->settled, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
    return RT_WRONG_STATE;
}

static struct pc *pc_of(struct rt *rt, const struct rt_vm *vm)
{
    return instance_of(rt, vm) != NULL ? vm_instance_pc(instance_of(rt, vm)) : NULL;
}

static enum rt_error await_frozen(struct rt *rt, struct rt_vm *vm, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && pc_of(rt, vm) != NULL &&
           pc_driver()->frozen(pc_of(rt, vm)) == VMBUS_NOT_YET_FROZEN) {
        err = rt_wait(rt, &vms_of(rt)->noted, deadline);
    }
    if (err != RT_OK || pc_of(rt, vm) == NULL) {
        return err != RT_OK ? err : RT_WRONG_STATE;
    }
    return pc_driver()->frozen(pc_of(rt, vm)) == VMBUS_FROZEN ? RT_OK : RT_MEDIUM;
}

static enum rt_error quiesce_disks(struct rt *rt, struct rt_vm *vm, bool held, rt_time deadline)
{
    if (disks_of(rt, vm) == NULL) {
        return RT_OK;
    }
    virtual_disks_quiesce(disks_of(rt, vm), held || RT_PLANTED(guest_stays_quiesced));
    enum rt_error err = held ? await_quiet(rt, vm, deadline) : RT_OK;
    if (err != RT_OK && disks_of(rt, vm) != NULL) {
        virtual_disks_quiesce(disks_of(rt, vm), false);
    }
    return err;
}

/* A PC first freezes its file systems. Its disks are then held and flushed as a model's are, for
 * it may also write to them without a file system. */
static enum rt_error vms_quiesce(struct rt *rt, struct rt_vm *vm, bool held, rt_time deadline)
{
    rt_side_pay(rt_side_of(rt));
    struct vm_instance *instance = rt_vms_to_change(rt, vm);
    enum rt_error err = RT_OK;
    if (instance == NULL || (held && vm_instance_state(instance) != VM_RUNNING)) {
        return RT_WRONG_STATE;
    }
    if (held && pc_of(rt, vm) != NULL) {
        if (!pc_driver()->has_service(pc_of(rt, vm), VMBUS_BACKUP)) {
            return RT_NOT_FOUND;
        }
        pc_driver()->freeze(pc_of(rt, vm), true);
        err = await_frozen(rt, vm, deadline);
    }
    err = err != RT_OK ? err : quiesce_disks(rt, vm, held, deadline);
    if ((!held || err != RT_OK) && pc_of(rt, vm) != NULL) {
        pc_driver()->freeze(pc_of(rt, vm), false);
    }
    return err;
}

/* A PC stops by itself or not at all. */
static enum rt_error await_stop(struct rt *rt, struct rt_vm *vm, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && instance_of(rt, vm) != NULL &&
           !pc_driver()->has_stopped(vm_instance_pc(instance_of(rt, vm)))) {
        err = rt_wait(rt, &vms_of(rt)->noted, deadline);
    }
    return err;
}

static enum rt_error vms_shut_down(struct rt *rt, struct rt_vm *vm, rt_time deadline)
{
    enum rt_error err = RT_OK;
    rt_side_pay(rt_side_of(rt));
    if (pc_of(rt, vm) != NULL && vm_instance_state(instance_of(rt, vm)) == VM_RUNNING) {
        pc_driver()->ask_to_shut_down(pc_of(rt, vm));
        err = await_stop(rt, vm, deadline);
    } else {
        err = vms_quiesce(rt, vm, true, deadline);
    }
    if (err == RT_OK) {
        vms_destroy(rt, vm);
    }
    return err;
}

static void on_noted(void *context)
{
    struct vms *vms = context;
    rt_signal_all(&vms->side->rt, &vms->noted);
    rt_side_wake_all(vms->side, &vms->settled); /* the guest that they wait for may have died */
}

static enum rt_error vms_event_next(struct rt *rt, uint64_t *cursor, rt_time deadline,
                                    struct rt_vm_event *out)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && !vm_supervisor_event(vms_of(rt)->host, cursor, out)) {
        err = rt_wait(rt, &vms_of(rt)->noted, deadline);
    }
    return err;
}

static enum rt_error vms_next(struct rt *rt, const char *after, struct rt_vm **out)
{
    const struct vm_instance *instance = vm_host_next(vms_of(rt)->host, after);
    if (instance == NULL) {
        return RT_NOT_FOUND;
    }
    *out = vm_instance_handle(instance);
    return RT_OK;
}

static void memory_load(struct rt *rt, struct rt_load *out)
{
    const struct host_memory *memory = vms_of(rt)->host->memory;
    out->pages = host_memory_bytes(memory) / RT_PAGE_BYTES;
    out->pages_free = host_memory_free_bytes(memory) / RT_PAGE_BYTES;
}

static const struct rt_vm_table vm_table = {
    .create = vms_create,
    .destroy = vms_destroy,
    .find = vms_find,
    .info = vms_info,
    .config = vms_config,
    .pause = vms_pause,
    .resume = vms_resume,
    .state_save = vms_state_save,
    .state_load = vms_state_load,
    .log_start = vms_log_start,
    .log_stop = vms_log_stop,
    .harvest = vms_harvest,
    .peek = vms_peek,
    .throttle = vms_throttle,
    .page_get = vms_page_get,
    .page_put = vms_page_put,
    .pages_get = vms_pages_get,
    .pages_put = vms_pages_put,
    .disks_release = vms_disks_release,
    .disks_acquire = vms_disks_acquire,
    .announce = vms_announce,
    .disk_info = vms_disk_info,
    .scsi_set = vms_scsi_set,
    .disk_drain = vms_disk_drain,
    .disk_grow = vms_disk_grow,
    .disk_next = vms_disk_next,
    .disk_done = vms_disk_done,
    .lease = vms_lease,
    .boot = vms_boot,
    .shut_down = vms_shut_down,
    .quiesce = vms_quiesce,
    .event_next = vms_event_next,
    .next = vms_next,
};

/* The instances go with their host; what node software had of them goes here. */
static void on_machine(void *context, enum machine_news news)
{
    struct vms *vms = context;
    if (news == MACHINE_CRASHED) {
        virtual_disk_queue_reset(&vms->host->disks);
    }
}

void rt_vms_attach(struct rt_side *side, struct vm_host *host, const struct vm_costs *costs)
{
    struct vms *vms = calloc(1, sizeof *vms);
    SIM_ASSERT(vms != NULL);
    vms->host = host;
    vms->costs = costs != NULL ? costs : &vm_costs_default;
    vms->side = side;
    side->vms = vms;
    side->rt.vms = &vm_table;
    side->rt.memory = &rt_memory_of_simulator;
    side->rt.paging = &rt_paging_of_simulator;
    host->disks.changed = on_disks;
    host->disks.context = vms;
    host->supervisor.noted = on_noted;
    host->supervisor.context = vms;
    side->memory_load = memory_load;
    machine_watch(side->machine, on_machine, vms);
}

void rt_vms_detach(struct rt_side *side)
{
    struct vms *vms = side->vms;
    machine_unwatch(side->machine, on_machine, vms);
    virtual_disk_queue_close(&vms->host->disks);
    vms->host->supervisor.noted = NULL;
    side->memory_load = NULL;
    free(vms);
    side->vms = NULL;
}
