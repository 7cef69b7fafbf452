#include "sim/kernel/weights.h"

#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* A longer gap between two resources is an outage (W3). Software takes less, and TCP's shortest
 * timeout takes more. */
#define GAP_NS_MAX     (20 * SIM_MS)
#define OUTAGES_NS_MAX SIM_S
/* A resource is saturated once it has been busy for both this long and this many service times. */
#define SATURATED_NS       (2 * SIM_S)
#define SATURATED_SERVICES 12
#define CALM_AFTER_NS      (30 * SIM_S)
#define HAND_OVER_NS       (5 * SIM_S)
#define RELIEFS_MAX        16U

struct account {
    sim_time origin; /* Where both time axes meet: the request's start plus its outages. */
    sim_time covered_until, outages_ns, queued_ns;
    sim_time locked_until, relief_at; /* in stretched time */
    bool open, saturated;
};

struct weights {
    struct sim *sim;
    sim_time scale, disturbed_at, struck_at, hand_over_until;
    sim_time reliefs[RELIEFS_MAX]; /* A ring of the announced ends of slowdowns (W5). */
    uint32_t relief_count, open_count;
    uint16_t last;
    struct account accounts[UINT16_MAX + 1];
};

void weights_open(struct sim *sim, uint32_t scale)
{
    struct weights *weights = checked_calloc(1, sizeof *weights);
    SIM_ASSERT(scale > 1);
    weights->sim = sim;
    weights->scale = scale;
    sim_clock(sim)->weights = weights;
}

void weights_close(struct sim *sim)
{
    free(weights_of(sim));
    sim_clock(sim)->weights = NULL;
}

uint32_t weights_scale(const struct weights *weights)
{
    return (uint32_t)weights->scale;
}

void weights_disturb(struct weights *weights)
{
    weights->disturbed_at = sim_now(weights->sim);
}

bool weights_are_calm(const struct weights *weights)
{
    return sim_now(weights->sim) - weights->disturbed_at > CALM_AFTER_NS;
}

void weights_strike(struct weights *weights)
{
    weights->struck_at = sim_now(weights->sim);
}

sim_time weights_since_struck(const struct weights *weights)
{
    return sim_now(weights->sim) - weights->struck_at;
}

void weights_begin_hand_over(struct weights *weights)
{
    weights->hand_over_until = sim_now(weights->sim) + HAND_OVER_NS;
}

bool weights_in_hand_over(const struct weights *weights)
{
    return sim_now(weights->sim) < weights->hand_over_until;
}

void weights_expect_relief(struct weights *weights, sim_time at)
{
    weights->reliefs[weights->relief_count++ % RELIEFS_MAX] = at;
}

uint64_t weights_count_once(const struct weights *weights, uint64_t *rest, uint64_t amount)
{
    const uint64_t sum = *rest + amount;
    *rest = sum % (uint64_t)weights->scale;
    return sum / (uint64_t)weights->scale;
}

/* ---- tickets ---- */

static sim_time next_relief(const struct weights *weights, sim_time now)
{
    sim_time next = SIM_NEVER;
    for (uint32_t i = 0; i < weights->relief_count && i < RELIEFS_MAX; i++) {
        next = weights->reliefs[i] > now ? min_i64(next, weights->reliefs[i]) : next;
    }
    return next;
}

struct ticket ticket_open(struct weights *weights)
{
    if (weights->open_count == UINT16_MAX) {
        return (struct ticket){0};
    }
    do {
        weights->last++;
    } while (weights->last == 0 || weights->accounts[weights->last].open);
    const sim_time now = sim_now(weights->sim);
    weights->open_count++;
    weights->accounts[weights->last] =
        (struct account){.origin = now, .covered_until = now, .relief_at = SIM_NEVER, .open = true};
    return (struct ticket){weights->last};
}

struct ticket ticket_open_untimed(struct weights *weights)
{
    const struct ticket ticket = ticket_open(weights);
    weights->accounts[ticket.v].outages_ns = OUTAGES_NS_MAX + 1; /* as after W3 */
    return ticket;
}

bool ticket_is_open(const struct weights *weights, struct ticket ticket)
{
    return weights->accounts[ticket.v].open;
}

/* Returns a ticket's account after updating its outages (W3), or NULL if the request is single. */
static struct account *account_of(struct weights *weights, struct ticket ticket)
{
    struct account *account = &weights->accounts[ticket.v];
    if (!account->open) {
        return NULL;
    }
    const sim_time gap_ns = sim_now(weights->sim) - account->covered_until;
    if (gap_ns > GAP_NS_MAX) {
        account->origin += gap_ns;
        account->outages_ns += gap_ns;
    }
    account->covered_until += max_i64(gap_ns, 0);
    return account->outages_ns <= OUTAGES_NS_MAX ? account : NULL;
}

/* Converts a real instant to the account's stretched time. */
static sim_time stretched(const struct weights *weights, const struct account *account, sim_time at)
{
    return min_i64(account->origin + (max_i64(at - account->origin, 0) * weights->scale),
                   max_i64(account->relief_at, at));
}

void ticket_cover(struct weights *weights, struct ticket ticket, sim_time until)
{
    struct account *account = account_of(weights, ticket);
    if (account != NULL) {
        account->covered_until = max_i64(account->covered_until, until);
    }
}

void ticket_note_saturated(struct weights *weights, struct ticket ticket)
{
    weights->accounts[ticket.v].saturated = true;
}

void ticket_note_slowed(struct weights *weights, struct ticket ticket)
{
    weights->accounts[ticket.v].relief_at = next_relief(weights, sim_now(weights->sim));
}

void ticket_cover_past(struct weights *weights, struct ticket ticket)
{
    struct account *account = &weights->accounts[ticket.v];
    account->covered_until = max_i64(account->covered_until, sim_now(weights->sim));
}

void ticket_held_lock(struct weights *weights, struct booking held, sim_time *free_at)
{
    struct account *account = account_of(weights, held.ticket);
    if (account != NULL && held.at >= account->origin && held.service_ns > 0) {
        *free_at = min_i64(max_i64(*free_at, held.at) + (held.service_ns * weights->scale),
                           max_i64(account->relief_at, *free_at));
        account->locked_until = max_i64(account->locked_until, *free_at);
    }
}

struct ticket_bill ticket_bill(struct weights *weights, struct ticket ticket)
{
    const struct account *account = account_of(weights, ticket);
    const sim_time now = sim_now(weights->sim);
    if (account == NULL) {
        return (struct ticket_bill){0};
    }
    const sim_time end = stretched(weights, account, now);
    const sim_time locked_ns = max_i64(account->locked_until - end, 0);
    return (struct ticket_bill){.rest_ns = end + locked_ns - now,
                                .queued_ns = account->queued_ns,
                                .locked_ns = locked_ns,
                                .saturated = account->saturated || locked_ns > 0};
}

struct ticket_bill ticket_close(struct weights *weights, struct ticket ticket)
{
    const struct ticket_bill bill = ticket_bill(weights, ticket);
    weights->open_count -= weights->accounts[ticket.v].open;
    weights->accounts[ticket.v].open = false;
    return bill;
}

/* ---- calendars ---- */

/* Leaves room for `count` spans in place of those from `first` to before `end`. */
static void splice(struct calendar *calendar, uint32_t first, uint32_t end, uint32_t count)
{
    if (first + count != end) {
        memmove(&calendar->spans[first + count], &calendar->spans[end],
                (calendar->count - end) * sizeof *calendar->spans);
        calendar->count += first + count - end;
    }
}

static uint32_t first_reaching(const struct calendar *calendar, sim_time at)
{
    uint32_t i = 0;
    while (i < calendar->count && calendar->spans[i].until < at) {
        i++;
    }
    return i;
}

static sim_time free_from(const struct calendar *calendar, sim_time at)
{
    const uint32_t i = first_reaching(calendar, at);
    return i < calendar->count && calendar->spans[i].from <= at ? calendar->spans[i].until : at;
}

/* Joins the two spans that are closest. The time that is booked stays the same. */
static void close_a_gap(struct calendar *calendar)
{
    struct calendar_span *spans = calendar->spans;
    uint32_t best = 1;
    for (uint32_t i = 2; i < calendar->count; i++) {
        if (spans[i].from - spans[i - 1].until < spans[best].from - spans[best - 1].until) {
            best = i;
        }
    }
    spans[best - 1].until += spans[best].until - spans[best].from;
    splice(calendar, best, best + 1, 0);
}

/* Books the first free time from `wanted.from` on, in pieces if necessary. Returns the
 * continuous busy span that ends with the booking. */
static struct calendar_span take(struct calendar *calendar, struct calendar_span wanted)
{
    const uint32_t first = first_reaching(calendar, wanted.from);
    struct calendar_span busy = wanted;
    uint32_t end = first;
    for (; end < calendar->count && calendar->spans[end].from < busy.until; end++) {
        const struct calendar_span *span = &calendar->spans[end];
        busy.until += span->until - max_i64(span->from, wanted.from);
        busy.from = span->from < busy.from ? span->from : busy.from;
    }
    splice(calendar, first, end, 1);
    calendar->spans[first] = busy;
    if (calendar->count > CALENDAR_SPANS) {
        close_a_gap(calendar);
    }
    return busy;
}

sim_time calendar_book(struct weights *weights, struct calendar *calendar, struct booking booking)
{
    struct account *account = account_of(weights, booking.ticket);
    if (account == NULL || booking.service_ns == 0) {
        return booking.at + booking.service_ns;
    }
    splice(calendar, 0, first_reaching(calendar, sim_now(weights->sim)), 0);
    const sim_time from = stretched(weights, account, booking.at);
    const sim_time begins = account->relief_at != SIM_NEVER ? free_from(calendar, from) : from;
    const sim_time length =
        min_i64(booking.service_ns * weights->scale, max_i64(account->relief_at - begins, 1));
    const struct calendar_span busy = take(calendar, (struct calendar_span){from, from + length});
    const sim_time waited_ns = (busy.until - from - length) / weights->scale;
    SIM_ASSERT(waited_ns >= 0); /* W2 */
    account->queued_ns = max_i64(account->queued_ns, waited_ns);
    account->saturated |= from - busy.from > max_i64(SATURATED_NS, SATURATED_SERVICES * length);
    return booking.at + waited_ns + booking.service_ns;
}

sim_time calendar_wait(struct weights *weights, const struct calendar *calendar,
                       struct booking booking)
{
    const struct account *account = account_of(weights, booking.ticket);
    if (account == NULL) {
        return 0;
    }
    const sim_time from = stretched(weights, account, booking.at);
    return (free_from(calendar, from) - from) / weights->scale;
}
