/* The closed forms of nic/link/link_private.h against a division, and against single segments. */
#include "net_fixture.h"
#include "nic/link/link_private.h"

#include <criterion/criterion.h>

static const char *const paths[] = {"link"};

/* Returns a number of random magnitude, with at most `bits` bits. */
static uint64_t draw(uint64_t *draws, uint32_t bits)
{
    const struct chance chance = chance_key(1, "test", "burst");
    const uint64_t shift = 64 - bits + chance_below(chance, (*draws)++, bits);
    return chance_below(chance, (*draws)++, UINT64_MAX) >> shift;
}

Test(link_burst, the_inverse_of_the_rate_gives_the_quotient)
{
    struct fixture *fixture = fixture_new(paths, 1, 1);
    struct link *link =
        link_new(&fixture->net, 0, &(struct link_options){.rate_bps = 1}, (struct frame_sink){0});
    for (uint64_t draws = 0; draws < 400000;) {
        const uint64_t rate = link->rate_bps, work = draw(&draws, 64),
                       multiple = work - work % rate;
        const uint64_t works[] = {0, work, multiple, multiple - 1, UINT64_MAX};
        for (size_t i = 0; i < sizeof works / sizeof *works; i++) {
            cr_assert_eq(link_work_ns(link, works[i]), works[i] / rate);
        }
        link_apply_rate(link, 1 + draw(&draws, 40));
    }
    link_free(link);
    fixture_free(fixture);
}

Test(link_burst, spaced_segments_leave_the_link_as_single_ones_do)
{
    for (uint64_t draws = 0; draws < 400000;) {
        struct link_burst singly = {0};
        singly.busy_until = (sim_time)draw(&draws, 50);
        singly.fraction = draw(&draws, 64);
        singly.segment_ns = 1 + (sim_time)draw(&draws, 24);
        singly.segment_fraction = draw(&draws, 64);
        singly.delay_ns = (sim_time)draw(&draws, 24);
        struct link_burst at_once = singly;
        const uint32_t count = 1 + (uint32_t)draw(&draws, 6);
        sim_time sent[64] = {0}, arrivals[64] = {0};
        for (uint32_t i = 0; i < count; i++) {
            sent[i] = singly.busy_until + 1 + (sim_time)draw(&draws, 20);
            arrivals[i] = link_burst_send(&singly, sent[i]);
        }
        const sim_time way_ns = link_burst_send_spaced(&at_once, count, sent[count - 1]);
        for (uint32_t i = 0; i < count; i++) {
            cr_assert_eq(sent[i] + way_ns, arrivals[i]);
        }
        cr_assert_eq(at_once.busy_until, singly.busy_until);
        cr_assert_eq(at_once.idle_ns, singly.idle_ns);
        cr_assert_eq(at_once.fraction, singly.fraction);
    }
}
