/* vm/hypervisor/balloon_model.c - the demand and the balloon driver of a model guest.
 *
 * The guest has the pages of vm/guest/usable_pages.h. It needs its startup memory until its driver runs.
 * The driver takes new memory at once, and gives memory up at a limited rate. */
#include "vm/hypervisor/balloon_private.h"

#include "sim/basics.h"
#include "sim/planted.h"
#include "vm/guest/usable_pages.h"

#define STEP_NS (100 * SIM_MS)

/* Fills the pages that a guest gains between two sizes, or clears those that it gives up. */
static void change_pages(const struct balloon *balloon, uint64_t from, uint64_t to)
{
    struct vm_memory *memory = vm_instance_memory(balloon->instance);
    const struct usable_pages usable = usable_pages_of(&balloon->spec->guest, to);
    const uint64_t end = to > from ? to : from;
    for (uint64_t at = to > from ? from : to, count = 0; at < end; at += count) {
        const uint64_t first = usable_pages_nth(&usable, at);
        count = usable_pages_in_row(&usable, at, end);
        if (to > from) {
            guest_fill_mixed(&balloon->spec->guest, memory, first, first + count);
        } else if (!SIM_PLANTED(ballooned_pages_kept)) {
            vm_memory_clear(memory, first, count);
        }
    }
}

bool balloon_model_holds(const struct balloon *balloon, uint64_t page)
{
    const struct usable_pages usable = usable_pages_of(&balloon->spec->guest, balloon->usable);
    return page < balloon->spec->guest.page_count && !usable_pages_has(&usable, page);
}

void balloon_model_boot(struct balloon *balloon)
{
    change_pages(balloon, 0, balloon->usable);
    guest_set_usable(vm_instance_guest(balloon->instance), balloon->usable);
}

/* Sets the number of pages that the guest can use. */
static void resize(struct balloon *balloon, uint64_t usable)
{
    /* Even a step of no pages wakes the guest, so that its next store keeps its place in the order
     * of events if the next step comes at the same instant. */
    vm_memory_settle(vm_instance_memory(balloon->instance));
    change_pages(balloon, balloon->usable, usable);
    guest_set_usable(vm_instance_guest(balloon->instance), usable);
    balloon_resized(balloon, usable);
}

/* Moves the guest's memory one step towards the target. Returns the time until the next step. */
static sim_time follow_target(struct balloon *balloon)
{
    const struct memory_settings *settings = balloon->spec->memory;
    if (balloon->usable == balloon->target || settings->driver == BALLOON_NONE) {
        return SIM_NEVER;
    }
    if (balloon_is_held(balloon)) {
        return BALLOON_POLL_NS;
    }
    if (balloon->usable < balloon->target) {
        resize(balloon, balloon->target);
        return SIM_NEVER;
    }
    if (settings->driver == BALLOON_REFUSES) {
        return balloon->driver == RT_BALLOON_REFUSES ? SIM_NEVER : BALLOON_POLL_NS;
    }
    sim_time worked = min_i64(balloon_now(balloon) - balloon->owes_since, STEP_NS);
    uint64_t step = settings->inflate_pages_per_s * (uint64_t)worked / SIM_S;
    uint64_t owed = balloon->usable - balloon->target;
    resize(balloon, balloon->usable - (step < owed ? step : owed));
    return step < owed ? STEP_NS : SIM_NEVER;
}

/* Updates the guest's demand. Returns the time until it may change again. */
static sim_time update_demand(struct balloon *balloon)
{
    const struct memory_settings *settings = balloon->spec->memory;
    sim_time now = sim_now(balloon->host->world->net->sim), until = SIM_NEVER;
    int64_t bytes = settings->ordered_bytes != 0
                        ? settings->ordered_bytes
                        : phases_value(settings->phases, settings->demand_bytes, now, &until);
    balloon->demand = ((uint64_t)bytes + PAGE_BYTES - 1) / PAGE_BYTES;
    return until == SIM_NEVER ? SIM_NEVER : until - now;
}

sim_time balloon_model_turn(struct balloon *balloon)
{
    const struct memory_settings *settings = balloon->spec->memory;
    if (balloon->driver == RT_BALLOON_STARTING) {
        if (balloon_now(balloon) < settings->driver_after_ns) {
            balloon->demand = settings->startup_pages;
            return settings->driver_after_ns - balloon_now(balloon);
        }
        balloon->driver = settings->driver == BALLOON_NONE ? RT_BALLOON_MISSING : RT_BALLOON_WORKS;
    }
    sim_time change = update_demand(balloon);
    return min_i64(change, follow_target(balloon));
}
