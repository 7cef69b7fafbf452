/* vm/hypervisor/balloon.h - dynamic memory in the hypervisor: how much RAM an instance has.
 *
 *     balancer ─► rt_memory.c ─► balloon.c ─┬─► balloon_model.c   a model guest's driver and demand
 *                                           └─► balloon_pc.c      a device of a PC
 *
 * A VM's addresses reach up to its maximum. Its guest has `usable` pages, and the others are in the
 * balloon: they are zero and cost the host nothing. The host has `assigned` pages set aside for it.
 *
 *  B1. The host is charged for a page before the guest gets it, and is credited after the guest
 *      has given it up. Only a restart with smart paging has less assigned than usable.
 *  B2. Nothing changes while the instance is held, does not run, or has its dirty log on.
 *  B3. In a run where any VM has dynamic memory or a demand, every instance has a struct balloon,
 *      so that memory_records.h accounts for whole hosts. In other runs none has.
 *  B4. A PC's demand is its usable memory minus what its driver reports as available, rounded up to
 *      2 MiB. If a PC writes to a page in its balloon, the data is kept, but the page is not
 *      counted as usable. */
#ifndef ORRERY_VM_BALLOON_H
#define ORRERY_VM_BALLOON_H

#include "vm/guest/phases.h"
#include "vm/hypervisor/vm_instance.h"

enum balloon_driver { BALLOON_WORKS, BALLOON_REFUSES, BALLOON_NONE };

/* Shared by all instances of a VM. Call balloon_reconfigure after a change. */
struct memory_settings {
    bool dynamic;
    uint64_t startup_pages;
    struct rt_memory_limits limits; /* The initial limits of each instance. */

    /* These fields apply to a model guest. */
    int64_t demand_bytes; /* 0: not known */
    const struct phases *phases;
    int64_t ordered_bytes; /* If not 0, it overrides `demand_bytes` and `phases`. */
    int64_t paging_cost;   /* how many times longer work takes on memory that it lacks */
    enum balloon_driver driver;
    sim_time driver_after_ns;
    uint64_t inflate_pages_per_s;

    /* Where the VM last died, and with how much memory. A start there before `until` is a
     * restart. */
    struct {
        const struct vm_host *host;
        sim_time until;
        uint64_t pages, minimum_pages;
    } restart;
};

struct balloon;

static inline bool balloon_is_dynamic(const struct vm_spec *spec)
{
    return spec->memory != NULL && spec->memory->dynamic;
}

/* ---- for the instance; all but balloon_device do nothing with NULL ---- */

/* Creates the balloon of an instance whose memory has `assigned` pages, before its guest exists. */
struct balloon *balloon_new(struct vm_instance *instance, uint64_t assigned);
/* Frees a balloon. Call it after releasing the instance's memory, and before freeing its
 * machine. */
void balloon_free(struct balloon *balloon);
/* Returns the callbacks for a PC's balloon device, or NULL if the memory is static. */
const struct board_balloon_host *balloon_device(struct balloon *balloon);
/* Gives the guest its startup memory, and for a model guest also fills that memory. */
void balloon_boot(struct balloon *balloon);
/* Schedules a turn of the driver now. Call it when the instance starts running or its settings
 * change. */
void balloon_reconfigure(struct balloon *balloon);
const struct rt_memory_limits *balloon_limits(const struct balloon *balloon);
void balloon_set_limits(struct balloon *balloon, const struct rt_memory_limits *limits);
/* Records the instance's memory figures if they have changed. */
void balloon_record(struct balloon *balloon);
void balloon_save(const struct balloon *balloon, struct state_writer *writer);
/* Loads saved state. Returns false if it is invalid, or if the host lacks the memory that it has
 * assigned. */
SIM_CHECKED bool balloon_load(struct balloon *balloon, struct state_reader *reader);

/* ---- for rt_memory.c: these implement the rt_vm_memory_* calls ---- */

void balloon_info(const struct balloon *balloon, struct rt_vm_memory *out);
SIM_CHECKED enum rt_error balloon_set_target(struct balloon *balloon, uint64_t pages);
void balloon_hold(struct balloon *balloon, bool held);
uint64_t balloon_next_present(const struct balloon *balloon, uint64_t page);
uint64_t balloon_next_absent(const struct balloon *balloon, uint64_t page);

#endif
