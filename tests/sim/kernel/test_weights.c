/* tests/sim/kernel/test_weights.c - tickets and calendars, by the rules of sim/kernel/weights.h. */
#include <criterion/criterion.h>

#include "sim/chance.h"
#include "sim/kernel/weights.h"

#define SCALE INT64_C(4)
#define TICKS 4096

static struct sim *sim;
static struct weights *weights;
static uint32_t tick;

static void do_nothing(void *context)
{
    (void)context;
}

static void set_up(void)
{
    sim = sim_new(&(struct sim_options){0});
    const uint32_t origin = sim_origin_add(sim, "test");
    sim_origins_seal(sim);
    tick = sim_event_new(sim, origin, do_nothing, NULL);
    weights_open(sim, SCALE);
    weights = weights_of(sim);
}

static void tear_down(void)
{
    weights_close(sim);
    sim_close(sim);
}

TestSuite(weights, .init = set_up, .fini = tear_down);

static void go_to(sim_time at)
{
    sim_event_arm(sim, tick, at);
    (void)sim_run(sim, at);
    cr_assert_eq(sim_now(sim), at);
}

/* Books `service_ns` from `at` for a request that begins now. Returns the end of the service. */
static sim_time book(struct calendar *calendar, sim_time at, sim_time service_ns)
{
    const struct booking booking = {ticket_open(weights), at, service_ns};
    const sim_time end = calendar_book(weights, calendar, booking);
    (void)ticket_close(weights, booking.ticket);
    return end;
}

Test(weights, a_booking_takes_the_first_free_ticks) /* Tests rule W2. */
{
    const struct chance chance = chance_key(1, "test", "calendar");
    uint64_t draws = 0;
    for (uint32_t round = 0; round < 200; round++) {
        struct calendar calendar = {0};
        bool is_taken[TICKS] = {false};
        for (uint32_t i = 0; i < CALENDAR_SPANS; i++) {
            const sim_time at = (sim_time)chance_below(chance, draws++, 20 + (5 * round));
            const sim_time service_ns = 1 + (sim_time)chance_below(chance, draws++, 20);
            sim_time end = at;
            for (sim_time left = service_ns; left > 0; end++) {
                left -= !is_taken[end];
                is_taken[end] = true;
            }
            cr_assert_eq(book(&calendar, at, service_ns), end, "round %u, booking %u", round, i);
        }
    }
}

Test(weights, a_full_calendar_loses_no_booked_time)
{
    struct calendar calendar = {0};
    for (sim_time i = 1; i <= 500; i++) {
        (void)book(&calendar, i * 37 % 500 * 10, 3);
        sim_time booked_ns = 0;
        for (uint32_t k = 0; k < calendar.count; k++) {
            cr_assert(k == 0 || calendar.spans[k - 1].until <= calendar.spans[k].from);
            booked_ns += calendar.spans[k].until - calendar.spans[k].from;
        }
        cr_assert_leq(calendar.count, CALENDAR_SPANS);
        cr_assert_eq(booked_ns, i * 3 * SCALE);
    }
}

Test(weights, only_weighted_requests_wait_and_only_an_nth) /* Tests rules W1 and W2. */
{
    struct calendar calendar = {0};
    (void)book(&calendar, 0, 100);
    go_to(200);
    const struct booking single = {.at = 200, .service_ns = 10};
    const struct booking weighted = {ticket_open(weights), 200, 10};
    cr_assert_eq(calendar_book(weights, &calendar, single), 210);
    cr_assert_eq(calendar_wait(weights, &calendar, weighted), 50);
    cr_assert_eq(calendar_book(weights, &calendar, weighted), 260);
    cr_assert_eq(ticket_close(weights, weighted.ticket).queued_ns, 50);
    go_to(1000);
    cr_assert_eq(book(&calendar, 1000, 10), 1010);
    cr_assert_eq(calendar.count, 1);
}

Test(weights, service_is_stretched_and_an_outage_is_not) /* Tests rule W3. */
{
    static const struct {
        sim_time covered_ms, outside_ms, stretched_ms;
    } rows[] = {{50, 0, 50}, {50, 10, 60}, {50, 500, 50}, {50, 1500, 0}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct ticket ticket = ticket_open(weights);
        const sim_time served_at = sim_now(sim) + (rows[i].covered_ms * SIM_MS);
        ticket_cover(weights, ticket, served_at);
        go_to(served_at + (rows[i].outside_ms * SIM_MS));
        cr_assert_eq(ticket_close(weights, ticket).rest_ns,
                     (SCALE - 1) * rows[i].stretched_ms * SIM_MS, "row %zu", i);
    }
}

Test(weights, a_resource_is_saturated_after_seconds_without_a_break)
{
    struct calendar calendar = {0};
    (void)book(&calendar, 0, SIM_S);
    for (sim_time at = SIM_S; at <= 5 * SIM_S; at += 2 * SIM_S) {
        go_to(at);
        const struct booking booking = {ticket_open(weights), at, SIM_MS};
        (void)calendar_book(weights, &calendar, booking);
        cr_assert_eq(ticket_close(weights, booking.ticket).saturated, at == 3 * SIM_S);
    }
}

Test(weights, nothing_is_stretched_beyond_the_end_of_a_slowing_fault) /* Tests rule W5. */
{
    struct calendar calendar = {0};
    weights_expect_relief(weights, 250);
    const struct booking slow = {ticket_open(weights), 0, 100};
    const struct ticket other = ticket_open(weights);
    ticket_note_slowed(weights, slow.ticket);
    go_to(calendar_book(weights, &calendar, slow));
    cr_expect_eq(ticket_close(weights, other).rest_ns, (SCALE - 1) * 100);
    cr_expect_eq(ticket_close(weights, slow.ticket).rest_ns, 150);
    go_to(250);
    const struct booking next = {ticket_open(weights), 250, 10};
    go_to(calendar_book(weights, &calendar, next));
    cr_expect_eq(sim_now(sim), 260);
    cr_expect_eq(ticket_close(weights, next.ticket).rest_ns, (SCALE - 1) * 10);
}
