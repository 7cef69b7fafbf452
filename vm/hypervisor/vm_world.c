/* vm/hypervisor/vm_world.c - the VMs of a run and its hosts, and which instances each of them has. */
#include "vm/hypervisor/vm_instance_private.h"

#include "sim/assert.h"
#include "sim/basics.h"
#include "vm/guest/cpu_waits.h"
#include "vm/guest/disk_holds.h"
#include "vm/guest/io_records.h"
#include "vm/hypervisor/memory_records.h"
#include "vm/hypervisor/memory_witness.h"
#include "vm/paging_records.h"
#include "vm/pc_records.h"

#include <stdlib.h>
#include <string.h>

/* ---- the world ---- */

size_t vm_world_number_of(const struct vm_world *world, const struct vm_spec *spec)
{
    return (size_t)((spec->site != 0 ? spec->original : spec) - world->specs);
}

void vm_world_init(struct vm_world *world, struct net *net, const struct vm_spec *specs,
                   uint32_t spec_count)
{
    *world =
        (struct vm_world){.net = net, .specs = specs, .spec_count = spec_count, .next_instance = 1};
    world->record_base = recorder_add_kinds(net->recorder, vm_record_kinds, VM_RECORD_KINDS);
    world->io_record_base = recorder_add_kinds(net->recorder, io_record_kinds, IO_RECORD_KINDS);
    recorder_add_kinds(net->recorder, cpu_wait_record_kinds, CPU_WAIT_RECORD_KINDS);
    recorder_add_kinds(net->recorder, disk_hold_record_kinds, DISK_HOLD_RECORD_KINDS);
    for (uint32_t i = 0; i < spec_count && world->pc_record_base == 0; i++) {
        if (specs[i].pc != NULL) {
            world->pc_record_base =
                recorder_add_kinds(net->recorder, pc_record_kinds, PC_RECORD_KINDS);
        }
    }
    if (spec_count > 0 && specs[0].memory != NULL) {
        world->memory_record_base =
            recorder_add_kinds(net->recorder, memory_record_kinds, MEMORY_RECORD_KINDS);
    }
    world->ran_last = checked_calloc(spec_count > 0 ? spec_count : 1, sizeof(struct vm_host *));
    world->instances_of =
        checked_calloc(spec_count > 0 ? spec_count : 1, sizeof(struct vm_instance *));
}

/* Returns the smallest unit that the guest may write to a disk. */
static enum block_size block_size_of(const struct vm_spec *spec, uint32_t disk)
{
    const struct guest_disk_spec *use = spec->guest.disks;
    bool writes_sectors = spec->pc != NULL;
    for (uint32_t i = 0; use != NULL && i < use->load_count; i++) {
        const struct guest_disk_load *load = &use->loads[i];
        writes_sectors |= load->disk == disk &&
                          (load->request_sectors | load->step_sectors) % DISK_PAGE_SECTORS != 0;
    }
    return writes_sectors ? BLOCK_IS_SECTOR : BLOCK_IS_PAGE;
}

void vm_world_add_disks(struct vm_world *world)
{
    SIM_ASSERT(world->instances == NULL && world->receipts == NULL);
    world->receipts =
        checked_calloc(world->spec_count * (size_t)GUEST_DISK_LOADS_MAX, sizeof *world->receipts);
    world->witnesses = checked_calloc(world->spec_count, sizeof(struct block_witness **));
    for (uint32_t i = 0; i < world->spec_count; i++) {
        world->witnesses[i] =
            checked_calloc(world->specs[i].disk_count + 1, sizeof(struct block_witness *));
        for (uint32_t disk = 0; disk < world->specs[i].disk_count; disk++) {
            world->witnesses[i][disk] =
                block_witness_new(world->net->pages, block_size_of(&world->specs[i], disk));
        }
    }
}

struct block_witness *vm_world_witness(const struct vm_world *world, const struct vm_spec *spec,
                                       uint32_t disk)
{
    return world->witnesses[spec - world->specs][disk];
}

void vm_world_close(struct vm_world *world)
{
    while (world->instances != NULL) {
        vm_instance_destroy(world->instances);
    }
    free(world->ran_last);
    free(world->instances_of);
    free(world->numbered);
    for (uint32_t i = 0; world->witnesses != NULL && i < world->spec_count; i++) {
        for (uint32_t disk = 0; world->witnesses[i][disk] != NULL; disk++) {
            block_witness_free(world->witnesses[i][disk]);
        }
        free(world->witnesses[i]);
    }
    free(world->witnesses);
    memory_witness_close(world);
    free(world->receipts);
    for (uint32_t i = 0; world->page_writers != NULL && i < world->spec_count; i++) {
        free(world->page_writers[i]);
    }
    free(world->page_writers);
    world->ran_last = NULL;
}

struct vm_host *vm_world_ran_last(const struct vm_world *world, const struct vm_spec *spec)
{
    SIM_ASSERT(spec >= world->specs && spec < world->specs + world->spec_count);
    return world->ran_last[spec - world->specs];
}

const struct vm_spec *vm_world_spec(const struct vm_world *world, const char *name)
{
    for (uint32_t i = 0; i < world->spec_count; i++) {
        if (strcmp(world->specs[i].name, name) == 0) {
            return &world->specs[i];
        }
    }
    return NULL;
}

struct vm_instance *vm_world_current(const struct vm_world *world, const struct vm_spec *spec)
{
    struct vm_instance *newest = NULL;
    for (struct vm_instance *i = world->instances_of[vm_world_number_of(world, spec)]; i != NULL;
         i = i->sibling) {
        if (i->spec->origin != spec->origin) {
            continue;
        }
        if (i->state == VM_RUNNING) {
            return i;
        }
        if (newest == NULL || (newest->state == VM_EMPTY && i->state != VM_EMPTY)) {
            newest = i;
        }
    }
    return newest;
}

void vm_world_forget_origin(struct vm_world *world, const struct vm_spec *spec)
{
    for (struct vm_instance *i = world->instances_of[vm_world_number_of(world, spec)]; i != NULL;
         i = i->sibling) {
        if (i->spec == spec && i->state == VM_LOADED) {
            i->from = 0;
        }
    }
}

static void give_number(struct vm_world *world, size_t number, struct vm_instance *instance)
{
    if ((number & (number - 1)) == 0) {
        world->numbered =
            checked_realloc(world->numbered, 2 * number * sizeof(struct vm_instance *));
    }
    world->numbered[number] = instance;
}

void vm_world_skip_to(struct vm_world *world, uint32_t number)
{
    while (world->next_instance < number) {
        give_number(world, world->next_instance++, NULL);
    }
}

/* Returns the number of the host's instances whose names are not greater than `name`. */
static uint32_t count_up_to(const struct vm_host *host, const char *name)
{
    uint32_t low = 0;
    uint32_t high = host->instance_count;
    while (low < high) {
        const uint32_t middle = low + ((high - low) / 2);
        if (strcmp(host->by_name[middle]->spec->name, name) <= 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static void add_name(struct vm_host *host, struct vm_instance *instance)
{
    const uint32_t at = count_up_to(host, instance->spec->name);
    host->by_name =
        checked_realloc(host->by_name, (host->instance_count + 1U) * sizeof(struct vm_instance *));
    memmove(host->by_name + at + 1, host->by_name + at,
            (host->instance_count - at) * sizeof(struct vm_instance *));
    host->by_name[at] = instance;
    host->instance_count++;
}

static void remove_name(struct vm_host *host, const struct vm_instance *instance)
{
    const uint32_t next = count_up_to(host, instance->spec->name);
    SIM_ASSERT(next > 0 && host->by_name[next - 1] == instance);
    memmove(host->by_name + next - 1, host->by_name + next,
            (host->instance_count - next) * sizeof(struct vm_instance *));
    host->instance_count--;
    if (host->instance_count == 0) {
        free(host->by_name);
        host->by_name = NULL;
    }
}

void vm_world_enlist(struct vm_instance *instance)
{
    struct vm_world *world = instance->host->world;
    give_number(world, instance->number, instance);

    instance->next = world->instances;
    instance->world_link = &world->instances;
    if (instance->next != NULL) {
        instance->next->world_link = &instance->next;
    }
    world->instances = instance;

    instance->neighbour = instance->host->instances;
    instance->host_link = &instance->host->instances;
    if (instance->neighbour != NULL) {
        instance->neighbour->host_link = &instance->neighbour;
    }
    instance->host->instances = instance;
    add_name(instance->host, instance);

    struct vm_instance **first = &world->instances_of[vm_world_number_of(world, instance->spec)];
    instance->sibling = *first;
    *first = instance;
}

void vm_world_delist(struct vm_instance *instance)
{
    struct vm_world *world = instance->host->world;
    SIM_ASSERT(world->numbered[instance->number] == instance);
    world->numbered[instance->number] = NULL;

    *instance->world_link = instance->next;
    if (instance->next != NULL) {
        instance->next->world_link = instance->world_link;
    }

    *instance->host_link = instance->neighbour;
    if (instance->neighbour != NULL) {
        instance->neighbour->host_link = instance->host_link;
    }
    remove_name(instance->host, instance);

    struct vm_instance **link = &world->instances_of[vm_world_number_of(world, instance->spec)];
    while (*link != instance) {
        link = &(*link)->sibling;
    }
    *link = instance->sibling;
}

/* ---- page states ---- */

void vm_world_record_pages(struct vm_world *world, const struct vm_spec *spec)
{
    SIM_ASSERT(world->instances == NULL && world->page_writers == NULL);
    world->page_writers = checked_calloc(world->spec_count, sizeof(uint16_t *));
    for (uint32_t i = 0; i < world->spec_count; i++) {
        if (spec == NULL || spec == &world->specs[i]) {
            world->page_writers[i] = page_writers_new(world->specs[i].guest.page_count);
        }
    }
    paging_records_want(world->net->recorder);
    for (uint32_t kind = VM_PAGE_DIRTIED; kind <= VM_PAGE_WRITER; kind++) {
        recorder_want(world->net->recorder, world->record_base + kind);
    }
}

/* ---- hosts ---- */

struct vm_instance *vm_host_find(struct vm_host *host, const char *name)
{
    const uint32_t count = count_up_to(host, name);
    return count > 0 && strcmp(host->by_name[count - 1]->spec->name, name) == 0
               ? host->by_name[count - 1]
               : NULL;
}

struct vm_instance *vm_host_next(const struct vm_host *host, const char *after)
{
    const uint32_t count = count_up_to(host, after);
    return count < host->instance_count ? host->by_name[count] : NULL;
}

struct vm_instance *vm_world_instance(const struct vm_world *world, uint32_t number)
{
    return number > 0 && number < world->next_instance ? world->numbered[number] : NULL;
}

struct vm_instance *vm_host_instance(struct vm_host *host, uint32_t number)
{
    struct vm_instance *instance = vm_world_instance(host->world, number);
    return instance != NULL && instance->host == host ? instance : NULL;
}

static void empty_host(struct vm_host *host)
{
    while (host->instances != NULL) {
        vm_instance_destroy(host->instances);
    }
    vm_supervisor_reset(host);
}

/* Destroys the instances of a host that has lost power. Their machines have already crashed,
 * before the host's. */
static void on_host(void *context, enum machine_news news)
{
    struct vm_host *host = context;
    if (news != MACHINE_CRASHED) {
        return;
    }
    empty_host(host);
    host_memory_reset(host->memory);
    admission_reset(&host->admission);
}

void vm_host_init(struct vm_host *host)
{
    machine_watch(host->machine, on_host, host);
}

sim_time vm_host_served(const struct vm_host *host)
{
    sim_time served = 0;
    for (const struct vm_instance *i = host->instances; i != NULL; i = i->neighbour) {
        if (i->guest != NULL) {
            served += guest_being_served(i->guest);
            continue;
        }
        struct guest_statistics statistics;
        vm_instance_statistics(i, &statistics);
        served += statistics.being_served_ns;
    }
    return served + guest_cores_served(&host->cores);
}

void vm_host_catch_up(const struct vm_host *host)
{
    for (const struct vm_instance *i = host->instances; i != NULL; i = i->neighbour) {
        if (i->guest != NULL) {
            guest_catch_up(i->guest);
        }
    }
}

void vm_host_close(struct vm_host *host)
{
    empty_host(host);
    machine_unwatch(host->machine, on_host, host);
}
