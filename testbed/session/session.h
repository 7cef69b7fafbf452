/* testbed/session/session.h - a run that stands still until it is told to go on, and takes orders.
 *
 *     order ──► draft ──► loader ──┬─ run_grow ───────────────────────► the same run goes on
 *                                  └─ a new run, replayed to now ── same hash? ──► it takes over
 *
 *  S1. Between two calls everything up to and including session_now has happened.
 *  S2. An order, and the end, come 1 ns after now. So they run in the first wave of their instant,
 *      as they do in a file, and the saved scenario has the hash of the session.
 *  S3. Running in pieces, waiting for conditions and reading values leave the hash alone.
 *  S4. A call that fails changes nothing.
 *  S5. With a driver the run is real. Its time passes between calls too, it has no hash, and it
 *      takes only the orders that need no replay.
 *  S6. What an order costs that needs no replay does not grow with the orders before it. */
#ifndef ORRERY_TESTBED_SESSION_H
#define ORRERY_TESTBED_SESSION_H

#include "testbed/run/run.h"
#include "words/report_text.h"

#include <jansson.h>

/* No scenario has a later end than 1 ns after this. */
#define SESSION_LAST_NS ((SIM_S * 3600 * 8760) - 1)

struct session;

struct session_options {
    const struct scenario *scenario;   /* not kept; its end is replaced */
    const struct recording *recording; /* that it came from, or NULL; borrowed */
    const char *version;
    const struct run_driver *driver; /* S5; borrowed, or NULL */
    bool replays; /* every order: the reference for those that take effect in place */
    /* Both are optional. The first is asked every so often while time passes. */
    bool (*may_go_on)(void *context);
    void (*on_record)(void *context, const struct recorder *recorder, const struct record *record);
    void *context;
};

/* The world at time 0, powered on. NULL, and why. */
SIM_CHECKED struct session *session_new(const struct session_options *options,
                                        struct report_text *why);
void session_free(struct session *session);

sim_time session_now(const struct session *session);
/* Borrowed until the next order. */
const struct scenario *session_scenario(const struct session *session);
const struct judge *session_judge(const struct session *session);
struct world *session_world(const struct session *session);
/* The items of the timeline from this one on came from orders. */
uint32_t session_first_order(const struct session *session);
/* The fixed end that the file has, or else 0. */
sim_time session_own_end(const struct session *session);
/* How many items the loader has read for its orders: what they have cost. */
uint64_t session_items_loaded(const struct session *session);

enum session_stop {
    SESSION_REACHED, /* the instant */
    SESSION_MET,     /* the condition became true, or the records were written */
    SESSION_PAUSED,  /* may_go_on said no */
    SESSION_AT_END,  /* SESSION_LAST_NS */
};

struct session_goal {
    sim_time at_most;
    const struct expression *condition; /* or NULL */
    uint64_t records;                   /* or 0 */
};
enum session_stop session_run(struct session *session, const struct session_goal *goal);

/* S5: brings a real run to the present, and with `waits` a moment further. False, and nothing
 * happens, if it is simulated. */
bool session_idle(struct session *session, bool waits);

enum session_way { SESSION_IN_PLACE, SESSION_REPLAYED, SESSION_REWRITTEN };

struct session_order {
    uint32_t first_item;
    enum session_way way;
};
/* Gives an order (draft.h), and lets 1 ns pass. One that shapes the world from time 0 would change
 * the past: it is refused, unless nothing has happened yet or the caller `rewrites`. */
SIM_CHECKED bool session_do(struct session *session, const json_t *item, bool rewrites,
                            struct session_order *out, struct report_text *why);

/* Writes the scenario of the session as it would be if it ended now. */
SIM_CHECKED bool session_save(struct session *session, const char *path, bool replaces,
                              struct report_text *why);
/* The hash of that scenario. False by S5, or where the host cannot start a process. */
SIM_CHECKED bool session_hash(struct session *session, char out[17]);

/* Ends the run and judges it; the result is borrowed. Of all calls above, only session_now,
 * session_scenario and session_save remain. */
const struct run_result *session_finish(struct session *session);
/* After that: runs it again, to write a recording that has all orders in its scenario. */
SIM_CHECKED bool session_record(struct session *session, const char *path, struct report_text *why);

#endif
