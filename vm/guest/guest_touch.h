/* vm/guest/guest_touch.h - one writer or reader of a guest: which page it touches next, and when.
 *
 * Times are the guest's *work time*: nanoseconds since it began, without what exits cost it and without standing still.
 *
 *  H1. Touch n (counted from 1) is due at n * 3600e9 / touches_per_hour, rounded down: exact, however many there were.
 *  H2. What it touches depends on n, its key and its range alone. So `done` is all that is saved.
 *  H3. With phases, H1 holds between two changes of the rate. The part of a touch that is still to
 *      be waited for carries over a change, so rate and due time are saved, too. */
#ifndef ORRERY_VM_GUEST_TOUCH_H
#define ORRERY_VM_GUEST_TOUCH_H

#include "sim/assert.h"
#include "sim/chance.h"
#include "vm/guest/guest.h"
#include "vm/guest/zipf.h"

#define GUEST_TOUCH_AHEAD 16u

struct guest_touch {
    const struct guest_load *load;
    struct chance chance;
    struct zipf zipf;   /* where the order is zipf */
    uint64_t done;      /* touches so far */
    uint64_t rate;      /* touches an hour, at present */
    uint64_t stride;    /* from one of its pages to the next */
    uint64_t position;  /* sequential: page of the range */
    sim_time due;       /* of the next touch */
    sim_time step;      /* whole nanoseconds between two, and ... */
    uint64_t step_part; /* ... parts of one, in touches_per_hour-ths */
    uint64_t part;      /* that `due` leaves out; at rate 0, all that is to wait for */
    /* Uniform: pages of the range that are drawn already, for the last `ahead` places. */
    uint64_t drawn[GUEST_TOUCH_AHEAD];
    uint32_t ahead;
};

/* `page_count` is the guest's; the load's range must lie inside. Borrows the load. */
void guest_touch_init(struct guest_touch *touch, const struct guest_load *load,
                      struct chance chance, uint64_t page_count);
void guest_touch_close(struct guest_touch *touch);
/* As if `done` touches had been made. False, and nothing changed, if the next would be due too late to be counted. */
SIM_CHECKED bool guest_touch_seek(struct guest_touch *touch, uint64_t done);
/* From work time `now` on, which is not later than the next touch (H3). */
void guest_touch_set_rate(struct guest_touch *touch, uint64_t per_hour, sim_time now);
void guest_touch_save(const struct guest_touch *touch, struct state_writer *writer);
SIM_CHECKED bool guest_touch_load(struct guest_touch *touch, struct state_reader *reader);
/* Which page of its range the touch behind `done` others chooses. */
static inline uint64_t guest_touch_choice(const struct guest_touch *touch, uint64_t done)
{
    switch (touch->load->order) {
    case GUEST_UNIFORM:
        return chance_below_uncounted(touch->chance, done, touch->load->page_count);
    case GUEST_ZIPF:
        return zipf_rank(&touch->zipf, chance_identifier(touch->chance, done));
    default:
        return done % touch->load->page_count;
    }
}
/* Each touch that is made or skipped counts as a draw, whenever its page is chosen. */
static inline void guest_touch_count_draws(const struct guest_touch *touch, uint64_t touches)
{
    const struct guest_load *load = touch->load;
    if (load->order == GUEST_ZIPF || (load->order == GUEST_UNIFORM && load->page_count > 1)) {
        chance_count(touches);
    }
}
/* Where that lies in the guest's memory. */
static inline uint64_t guest_touch_index(const struct guest_touch *touch, uint64_t choice)
{
    return touch->load->first_page + choice * touch->stride;
}
/* Goes on to the next touch. */
static inline void guest_touch_skip(struct guest_touch *touch)
{
    touch->ahead -= touch->ahead > 0;
    touch->position = touch->position + 1 == touch->load->page_count ? 0 : touch->position + 1;
    touch->done++;
    touch->due += touch->step;
    touch->part += touch->step_part;
    if (touch->part >= touch->rate) {
        touch->part -= touch->rate;
        touch->due++;
    }
}
/* Returns the page of the next touch, without making it. */
static inline uint64_t guest_touch_peek(const struct guest_touch *touch)
{
    uint64_t choice = touch->ahead > 0 ? touch->drawn[GUEST_TOUCH_AHEAD - touch->ahead]
                      : touch->load->order == GUEST_SEQUENTIAL
                          ? touch->position
                          : guest_touch_choice(touch, touch->done);
    SIM_ASSERT(choice < touch->load->page_count);
    return guest_touch_index(touch, choice);
}
/* The page of the touch that is due; goes on to the next. */
static inline uint64_t guest_touch_next(struct guest_touch *touch)
{
    const uint64_t page = guest_touch_peek(touch);
    guest_touch_skip(touch);
    return page;
}
/* Of a load without phases, whose next touch is due before `until`: skips each tick whose first touch
 * is. Returns how many ticks that were, and when the last of them began. */
uint64_t guest_touch_skip_ticks(struct guest_touch *touch, sim_time until, sim_time *last);
/* Draws the next pages of a uniform load, and prefetches what touching them needs. The host's cache
 * misses for all of them then overlap. `memory` may be NULL. */
void guest_touch_draw_ahead(struct guest_touch *touch, const struct vm_memory *memory);

#endif
