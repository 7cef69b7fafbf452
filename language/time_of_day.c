#include "language/time_of_day.h"

#include "base/calendar.h"
#include "base/clock_time.h"
#include "language/loader.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"
#include "language/yaml/yaml_tree.h"
#include "sim/basics.h"

#include <string.h>

static sim_time within_day(sim_time time)
{
    return ((time % SIM_DAY) + SIM_DAY) % SIM_DAY;
}

static bool is_given_as_time(const struct scenario *scenario)
{
    return scenario->time_of_day_ns != QUANTITY_ABSENT &&
           scenario->time_of_day_ns != TIME_OF_DAY_OF_WINDOW;
}

bool time_of_day_is_set(const struct scenario *scenario)
{
    return is_given_as_time(scenario) || scenario->window_start != NULL;
}

sim_time time_of_day_first_instant(const struct scenario *scenario, sim_time clock_ns)
{
    return within_day(clock_ns - scenario->start_time_ns);
}

void time_of_day_pin(struct arena *arena, struct yaml_node *root, const struct scenario *scenario)
{
    if (scenario->window_start == NULL) {
        return;
    }

    char text[QUANTITY_TEXT_BYTES];
    struct yaml_node *value = arena_alloc(arena, sizeof *value);
    *value = (struct yaml_node){
        .kind = YAML_NODE_SCALAR,
        .text =
            arena_print(arena, "%s", quantity_print(QUANTITY_TIME, scenario->start_time_ns, text))};
    value->length = (uint32_t)strlen(value->text);
    yaml_tree_put(root, "time-of-day", (struct source_place){0}, value);
}

static bool has_time_of_day(const struct scenario_item *item)
{
    const struct yaml_node *at = yaml_tree_get(item->source, "at");
    return at != NULL && at->kind == YAML_NODE_SCALAR && clock_time_parse(at->text) >= 0;
}

/* Returns the `at` of the first patch, drain or shutdown, or 0 if the run starts with its window. */
static sim_time first_maintenance(const struct scenario *scenario)
{
    sim_time first = SIM_NEVER;
    for (uint32_t i = 0; i < scenario->written_count; i++) {
        const struct scenario_item *item = &scenario->written[i];
        if (item->trigger == SCENARIO_AT &&
            action_has(item, ACTION_PAUSES_NODE | ACTION_SHUTS_DOWN)) {
            first = min_i64(first, has_time_of_day(item) ? 0 : max_i64(item->at_ns, 0));
        }
    }
    return first != SIM_NEVER ? first : 0;
}

sim_time time_of_day_window_begin(const struct scenario *scenario)
{
    if (scenario->window_start == NULL) {
        return 0;
    }
    return is_given_as_time(scenario)
               ? within_day(clock_time_parse(scenario->window_start) - scenario->time_of_day_ns)
               : first_maintenance(scenario);
}

int64_t time_of_day_first_day(const struct scenario *scenario)
{
    if (scenario->window_date == NULL) {
        return CALENDAR_NO_DAY;
    }
    return calendar_parse_date(scenario->window_date) -
           ((scenario->start_time_ns + time_of_day_window_begin(scenario)) / SIM_DAY);
}

void time_of_day_decide(struct scenario *scenario, struct diagnostics *diagnostics)
{
    const sim_time window_start =
        scenario->window_start != NULL ? clock_time_parse(scenario->window_start) : 0;
    if (window_start < 0) {
        diagnostics_error(diagnostics, loader_place(scenario->source, "window-start"),
                          "'window-start' needs a time of day from '00:00' to '23:59'");
    }
    if (scenario->window_date != NULL &&
        calendar_parse_date(scenario->window_date) == CALENDAR_NO_DAY) {
        diagnostics_error(diagnostics, loader_place(scenario->source, "window-date"),
                          "'window-date' needs a year, a month and a day, as in '2027-03-09'");
    }

    scenario->start_time_ns =
        within_day(is_given_as_time(scenario) ? scenario->time_of_day_ns
                                              : window_start - time_of_day_window_begin(scenario));
}
