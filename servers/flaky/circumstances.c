#include "servers/flaky/circumstances.h"

#include "base/calendar.h"
#include "cpu/board/rtc.h"
#include "language/scenario_load.h"
#include "language/vms/scenario_vms.h"
#include "search/fuzz/plans/edits.h"
#include "search/fuzz/plans/planner.h"
#include "search/fuzz/plans/strategy.h"
#include "servers/flaky/suite_pauses.h"
#include "sim/assert.h"

#include <string.h>
#include <sys/param.h>
#include <time.h>

#define DATE_COMMAND    "/.orrery/busybox date -u -s "
#define DATE_FORMAT     "'%Y-%m-%d %H:%M:%S'"
#define DATE_BYTES      32U
#define FOUR_YEARS_DAYS 1461U /* They have one 29 February. */

/* ---- times ---- */

static struct tm parts_of(int64_t time_s)
{
    struct tm parts = {0};
    (void)gmtime_r(&(time_t){time_s}, &parts);
    return parts;
}

const char *circumstances_set_time(struct arena *arena, int64_t time_s)
{
    char text[DATE_BYTES];
    const struct tm parts = parts_of(time_s);
    (void)strftime(text, sizeof text, DATE_FORMAT, &parts);
    return arena_print(arena, DATE_COMMAND "%s", text);
}

int64_t circumstances_time_of(const struct yaml_node *item)
{
    struct tm parts = {0};
    const char *run = yaml_tree_get(yaml_tree_get(item, "exec"), "run")->text;
    const char *end = strptime(run, DATE_COMMAND DATE_FORMAT, &parts);
    SIM_ASSERT(end != NULL);
    return timegm(&parts);
}

/* Returns what the latest clock of a guest shows at an instant of the run. */
static int64_t usual_time_at(const struct scenario *scenario, sim_time at)
{
    int64_t latest_day = calendar_parse_date(RTC_DATE_OF_64_BITS);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const char *date = scenario->vms[vm].guest.date;
        if (date != NULL) {
            latest_day = max_i64(latest_day, calendar_parse_date(date));
        }
    }
    return (latest_day * DAY_SECONDS) + (roundup(at, SIM_S) / SIM_S) + 1;
}

int64_t circumstances_usual_time(struct sketch *sketch, const struct yaml_node *item)
{
    struct scenario *scenario = sketch_load(sketch, NULL);
    SIM_ASSERT(scenario != NULL);
    const int64_t time_s = usual_time_at(scenario, edits_item_start(item));
    scenario_free(scenario);
    return time_s;
}

const char *circumstances_describe(struct arena *arena, int64_t time_s, bool has_date,
                                   bool has_time)
{
    char date[DATE_BYTES], time[DATE_BYTES];
    const struct tm parts = parts_of(time_s);
    (void)strftime(date, sizeof date, "%Y-%m-%d", &parts);
    (void)strftime(time, sizeof time, parts.tm_sec != 0 ? "%H:%M:%S" : "%H:%M", &parts);
    if (!has_date) {
        return arena_print(arena, "the time %s (UTC)", time);
    }
    const char *day =
        arena_print(arena, "the date %s (%s)", date, calendar_weekday(time_s / DAY_SECONDS));
    return has_time ? arena_print(arena, "%s and the time %s (UTC)", day, time) : day;
}

/* ---- plans ---- */

/* Draws a day after `today`, in days since 1970 (C2). */
static int64_t draw_day(struct planner *p, int64_t today)
{
    enum { ANY_DAY, END_OF_MONTH, END_OF_YEAR };
    static const int goals[] = {ANY_DAY, ANY_DAY, END_OF_MONTH, END_OF_MONTH, END_OF_YEAR};
    const int goal = goals[draw(p, ARRAY_LENGTH(goals))];
    for (int64_t day = today + 1 + draw(p, FOUR_YEARS_DAYS);; day++) {
        const struct tm next = parts_of((day + 1) * DAY_SECONDS);
        if (goal == ANY_DAY || (next.tm_mday == 1 && (goal == END_OF_MONTH || next.tm_mon == 0))) {
            return day;
        }
    }
}

/* Draws the time of day at which the command starts (C2). */
static sim_time draw_time_of_day(struct planner *p, const struct suite_window *suite)
{
    static const sim_time units[] = {SIM_MINUTE, SIM_HOUR, SIM_DAY, SIM_DAY};
    const sim_time any = (1 + draw(p, SIM_DAY / SIM_MS)) * SIM_MS;
    if (one_in(p, 3)) {
        return any - SIM_MS;
    }

    /* The unit mostly ends while the command runs, and otherwise within an hour. */
    const sim_time unit = units[draw(p, ARRAY_LENGTH(units))];
    const sim_time lead_max = min_i64(one_in(p, 3) ? SIM_HOUR : suite->end - suite->begin, unit);
    return roundup(any, unit) - ((1 + draw(p, (uint32_t)max_i64(lead_max / SIM_MS, 1))) * SIM_MS);
}

/* Returns the VMs that boot an image, as a list in YAML. */
static const char *list_guests(const struct planner *p)
{
    const char *names = "";
    for (uint32_t vm = 0; vm < p->scenario->vm_count; vm++) {
        if (p->scenario->vms[vm].guest.image != NULL) {
            names = arena_print(&p->sketch->arena, "%s'%s', ", names, p->scenario->vms[vm].name);
        }
    }
    return arena_print(&p->sketch->arena, "[%s]", names);
}

/* Adds an item that counts as an input, and not as a fault. Returns false if the loader refuses it. */
static bool add_item(struct planner *p, const char *name, sim_time at, const char *action)
{
    const struct yaml_node *item =
        sketch_inject(p->sketch, arena_print(&p->sketch->arena, "{at: %s, %s, as: %s}",
                                             sketch_time(p->sketch, at), action, name));
    if (!planner_try_load(p)) {
        sketch_remove(p->sketch, item);
        return false;
    }
    p->plan.input_items++;
    return true;
}

static bool add_command(struct planner *p, const char *name, const char *command)
{
    return add_item(
        p, name, p->from,
        arena_print(&p->sketch->arena, "exec: {vm: %s, run: \"%s\"}", list_guests(p), command));
}

static bool add_circumstances(struct planner *p, const struct draft *draft)
{
    struct arena *arena = &p->sketch->arena;
    const struct suite_window *suite = &p->rules->servers.suite;
    const int64_t day = draw_day(p, usual_time_at(p->scenario, draft->from) / DAY_SECONDS);
    const sim_time time_of_day = draw_time_of_day(p, suite);
    const char *set_time =
        circumstances_set_time(arena, (day * DAY_SECONDS) + (time_of_day / SIM_S));
    if (!add_command(p, CIRCUMSTANCES_CLOCK, set_time)) {
        return true;
    }

    if (one_in(p, 2)) {
        (void)add_command(p, CIRCUMSTANCES_ADDRESSES, CIRCUMSTANCES_SET_ADDRESSES("2"));
    }
    /* The clock has run since it was set. */
    const sim_time fraction = (time_of_day % SIM_S) - CIRCUMSTANCES_LEAD_NS;
    if (fraction > 0) {
        (void)add_item(p, CIRCUMSTANCES_FRACTION, roundup(suite->begin, SIM_US),
                       arena_print(arena, "fault: {machine: %s, clock-step: %s}", list_guests(p),
                                   sketch_time(p->sketch, fraction)));
    }
    return true;
}

static void add_plans(void *state, struct server_round *round, uint32_t share)
{
    (void)state;
    const struct suite_window *suite = &round->rules->servers.suite;
    const bool has_room = suite->begin + SUITE_LEAD_NS - suite->set_up_at >= CIRCUMSTANCES_LEAD_NS;
    for (uint32_t i = 0; i < share && round->rules->only_pauses && has_room; i++) {
        round_add(round, (struct draft){.parent = round->worlds[false],
                                        .step = DRAFT_FAULTS,
                                        .from = roundup(suite->set_up_at, SIM_US),
                                        .is_always_run = true});
    }
}

const struct strategy circumstances_strategy = {.traits =
                                                    STRATEGY_IS_SYSTEMATIC | STRATEGY_FINDS_FLAKES,
                                                .next = add_plans,
                                                .add_faults = add_circumstances};
