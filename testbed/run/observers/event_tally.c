#include "testbed/run/observers/event_tally.h"

#include "base/terminal.h"
#include "sim/basics.h"
#include "sim/kernel/tally.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define CAUSES_MAX  256u /* Further causes are counted under "all others". */
#define CAUSE_BYTES 64u
#define SHOWN_MAX   24u
#define OTHERS      "all others"

struct cause {
    const char *kind;
    char name[CAUSE_BYTES];
    uint64_t events;
};

struct event_tally {
    struct cause causes[CAUSES_MAX]; /* Sorted with the most frequent cause first. */
    uint32_t count;
    uint64_t events;
};

static inline bool is_same(const char *a, const char *b)
{
    return a == b || (a[0] == b[0] && (a[0] == '\0' || strcmp(a, b) == 0));
}

/* Counts an event under its kind and name, and keeps the causes sorted with the most frequent
 * first. Once the table is full, a new cause counts only in the total. */
static void count_event(void *context, struct sim_purpose purpose)
{
    struct event_tally *tally = context;
    const char *kind = purpose.kind != NULL ? purpose.kind : OTHERS;
    const char *name = purpose.name != NULL ? purpose.name : "";
    struct cause *cause = tally->causes, *end = cause + tally->count;
    while (cause < end && !(is_same(cause->name, name) && is_same(cause->kind, kind))) {
        cause++;
    }
    tally->events++;
    if (cause == end && tally->count == CAUSES_MAX) {
        return;
    }
    if (cause == end) {
        cause->kind = kind;
        snprintf(cause->name, sizeof cause->name, "%s", name);
        tally->count++;
    }
    cause->events++;
    for (; cause > tally->causes && cause[-1].events < cause->events; cause--) {
        struct cause rarer = cause[-1];
        cause[-1] = *cause;
        *cause = rarer;
    }
}

struct event_tally *event_tally_new(struct sim *sim)
{
    struct event_tally *tally = checked_calloc(1, sizeof *tally);
    sim_set_tally(sim, count_event, tally);
    return tally;
}

void event_tally_free(struct event_tally *tally)
{
    free(tally);
}

static void print_row(FILE *out, uint64_t events, uint64_t of, const char *kind, const char *name)
{
    terminal_print(out, "  %12" PRIu64 "  %5.1f %%  %s%s%s\n", events,
                   100.0 * (double)events / (double)of, kind, name[0] != '\0' ? ": " : "", name);
}

void event_tally_print(const struct event_tally *tally, uint64_t events, FILE *out)
{
    uint64_t rest = tally->events;
    fprintf(out, "events  %" PRIu64 " ran, and %" PRIu64 " more were worked out without running\n",
            tally->events, events > tally->events ? events - tally->events : 0);
    for (uint32_t i = 0; i < tally->count && i < SHOWN_MAX; i++) {
        const struct cause *cause = &tally->causes[i];
        if (strcmp(cause->kind, OTHERS) != 0) {
            print_row(out, cause->events, tally->events, cause->kind, cause->name);
            rest -= cause->events;
        }
    }
    if (rest > 0) {
        print_row(out, rest, tally->events, OTHERS, "");
    }
}
