/* vm/hypervisor/balloon_private.h - shared by vm/hypervisor/balloon*.c. */
#ifndef ORRERY_VM_BALLOON_PRIVATE_H
#define ORRERY_VM_BALLOON_PRIVATE_H

#include "cpu/board/virtio_balloon.h"
#include "vm/hypervisor/balloon.h"
#include "vm/hypervisor/memory_records.h"

#define BALLOON_POLL_NS SIM_S

struct balloon {
    struct rt_memory_limits limits;
    struct vm_instance *instance;
    const struct vm_spec *spec;
    struct vm_host *host;
    uint32_t number; /* The instance's number. */
    struct machine_timer timer;
    struct board_balloon_host device;
    uint32_t holds;
    int64_t share_ppb; /* The share of its speed that paging leaves the guest. */
    struct memory_vm_fields recorded;

    /* Saved state. */
    uint64_t assigned, usable, target, demand;
    enum rt_balloon driver;
    sim_time owes_since; /* The guest's time when it was asked for pages, or last returned some. */
};

sim_time balloon_now(const struct balloon *balloon);
/* Returns whether the instance's memory must not change now (B2). */
bool balloon_is_held(const struct balloon *balloon);
/* Raises `assigned` to at least `pages`. Returns false if the host does not have them. */
SIM_CHECKED bool balloon_cover(struct balloon *balloon, uint64_t pages);
/* Records that the guest now has `usable` pages. The host gets back what exceeds both that and
 * the target. */
void balloon_resized(struct balloon *balloon, uint64_t usable);

/* A driver does what is due, and returns the time until its next turn, or SIM_NEVER. */
sim_time balloon_model_turn(struct balloon *balloon);
sim_time balloon_pc_turn(struct balloon *balloon);
void balloon_model_boot(struct balloon *balloon);
bool balloon_model_holds(const struct balloon *balloon, uint64_t page);
bool balloon_pc_holds(const struct balloon *balloon, uint64_t page);

#endif
