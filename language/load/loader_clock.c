/* language/load/loader_clock.c - reads times of day, and finds the instants that they stand for
 * (language/time_of_day.h). */
#include "base/clock_time.h"
#include "language/load/loader_private.h"
#include "language/time_of_day.h"
#include "sim/basics.h"

#include <string.h>

/* A time of day that precedes the start by no more than this was probably meant for the same day. */
#define JUST_BEFORE_NS (3 * SIM_HOUR)

struct loader_instant {
    struct loader_instant *next;
    const struct schema_key *key;
    const struct yaml_node *node;
    sim_time clock_ns;
    int64_t *member;
    bool is_repeated; /* A range has read the node before, so no message is due. */
};

bool loader_fill_clock(struct loader *loader, const struct schema_key *key,
                       const struct yaml_node *node, int64_t *out)
{
    if (key->clock == SCHEMA_NO_CLOCK || strchr(node->text, ':') == NULL) {
        return false;
    }

    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    const sim_time clock_ns = clock_time_parse(node->text);
    if (clock_ns < 0) {
        LOADER_ERROR(loader, node->place,
                     "%s: %s is no time of day from '00:00' to '23:59'; write a duration with its "
                     "units, as in 1h30min or 1min30s",
                     key->name, diagnostics_quote(node->text, quoted));
        return true;
    }

    *out = clock_ns;
    if (key->clock == SCHEMA_INSTANT) {
        struct loader_instant *instant = arena_alloc(&loader->scenario->arena, sizeof *instant);
        *instant = (struct loader_instant){.next = loader->instants,
                                           .key = key,
                                           .node = node,
                                           .clock_ns = clock_ns,
                                           .member = out,
                                           .is_repeated = loader->turn.index > 0};
        loader->instants = instant;
    }
    return true;
}

static void refuse_without_clock(const struct loader *loader, const struct loader_instant *instant)
{
    *instant->member = QUANTITY_ABSENT;
    if (!instant->is_repeated) {
        diagnostics_error(loader->diagnostics, instant->node->place,
                          "%s: '%s' is ambiguous: a time of day needs `window-start` or "
                          "`time-of-day`, and a duration its units, as in 1h30min or 1min30s",
                          instant->key->name, instant->node->text);
    }
}

/* Sets the instant's member, and replaces its text by the duration. */
static void set_instant(const struct loader *loader, const struct loader_instant *instant)
{
    struct scenario *scenario = loader->scenario;
    const sim_time first = time_of_day_first_instant(scenario, instant->clock_ns);
    char start[REPORT_FIGURE_BYTES];
    char text[QUANTITY_TEXT_BYTES];
    if (first >= SIM_DAY - JUST_BEFORE_NS && !instant->is_repeated) {
        diagnostics_warning(
            loader->diagnostics, instant->node->place,
            "%s: the run starts at %s, so '%s' comes almost a day later; an "
            "earlier `time-of-day` starts it sooner",
            instant->key->name, clock_time_text(scenario->start_time_ns, false, start),
            clock_time_text(instant->clock_ns, false, (char[REPORT_FIGURE_BYTES]){}));
    }

    /* A run cannot end as it starts, so such an end is that of the next day. */
    *instant->member = first >= instant->key->min ? first : first + SIM_DAY;
    struct yaml_node *node = (struct yaml_node *)instant->node; /* The tree is the cell's own. */
    node->text =
        arena_print(&scenario->arena, "%s", quantity_print(QUANTITY_TIME, *instant->member, text));
    node->length = (uint32_t)strlen(node->text);
}

void loader_set_clock(struct loader *loader)
{
    struct scenario *scenario = loader->scenario;
    time_of_day_decide(scenario, loader->diagnostics);
    if (loader->instants == NULL) {
        return;
    }

    const bool has_clock = time_of_day_is_set(scenario);
    for (const struct loader_instant *each = loader->instants; each != NULL; each = each->next) {
        if (has_clock) {
            set_instant(loader, each);
        } else {
            refuse_without_clock(loader, each);
        }
    }
    if (has_clock) {
        scenario->time_of_day_ns = scenario->start_time_ns;
        time_of_day_pin(&scenario->arena, (struct yaml_node *)scenario->source, scenario);
    }
}
