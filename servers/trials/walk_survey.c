#include "servers/trials/walk_survey.h"

#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_data_loss.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "servers/agents/profile_log.h"
#include "servers/plans/server_fault_kinds.h"
#include "servers/resources/judge_reported.h"
#include "servers/trials/ending.h"
#include "servers/workloads/judge_workloads.h"
#include "sim/basics.h"

#define EVENTS_MAX 16U
/* Each event has two bounds, its start and its end. A migration has four more. */
#define BOUNDS_MAX (6U * EVENTS_MAX)
/* The guests' work in the window is divided into this many equal parts. A step gets one more stop for
 * each whole part that it holds. */
#define WORK_PARTS 4

struct survey {
    struct servers_window *window;
    const struct leader_watch *watch;
    const struct agents *agents;
    struct event {
        sim_time from, until;
    } events[EVENTS_MAX];
    sim_time bounds[BOUNDS_MAX]; /* The instants that divide the events into steps. */
    uint32_t event_count, bound_count;
};

static void list_servers(struct walk_map *map, const struct scenario *scenario, bool promises_data)
{
    map->node_count = servers_count_nodes(scenario);
    for (uint32_t vm = 0; vm < scenario->vm_count && map->server_count < WALK_SERVERS_MAX; vm++) {
        if (!servers_is_server(scenario, vm)) {
            continue;
        }

        struct walk_server server = {.vm = vm,
                                     .container_count = servers_container_count(scenario, vm),
                                     .fault_kinds = server_fault_kinds_of_vm(scenario, vm)};
        snprintf(server.name, sizeof server.name, "%s", scenario->vms[vm].name);
        while (!servers_are_peers(scenario, server.first_peer, vm)) {
            server.first_peer++;
        }
        if (promises_data && servers_keeps_data(scenario, vm)) {
            server.ending_period = ending_period(scenario, vm, FAULT_CLASS_POWER_CUT);
        }
        map->servers[map->server_count++] = server;
    }
}

/* ---- events ---- */

static void add_bound(struct survey *survey, sim_time at)
{
    survey->bounds[survey->bound_count++] =
        min_i64(max_i64(at, survey->window->begin), survey->window->end);
}

/* Adds an event, and returns false if it lies outside the window or there is no room. */
static bool add_event(struct survey *survey, struct event event)
{
    if (event.from >= survey->window->end || event.until <= survey->window->begin ||
        survey->event_count == EVENTS_MAX) {
        return false;
    }
    survey->events[survey->event_count++] = event;
    add_bound(survey, event.from);
    add_bound(survey, event.until);
    return true;
}

static void add_migration(struct survey *survey, const struct judge_reported *move)
{
    if (move->count == 0 || !add_event(survey, (struct event){move->began_at, move->ended_at})) {
        return;
    }
    add_bound(survey, move->paused_at);
    add_bound(survey, move->resumed_at);

    /* A round is reported with its length, and the last one ends with the pause. */
    if (move->round_count > 0 && move->paused_at != SIM_NEVER) {
        sim_time second_round_at = move->paused_at;
        for (uint32_t i = 1; i < move->round_count; i++) {
            second_round_at = max_i64(second_round_at - move->rounds[i].took, move->began_at);
        }
        add_bound(survey, second_round_at);
        add_bound(survey, max_i64(second_round_at - move->rounds[0].took, move->began_at));
    }
}

static void list_events(struct survey *survey, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t i = 0; i < scenario->resource_count; i++) {
        add_migration(survey, judge_reported(result->judge, i));
    }

    /* An item that never ends, such as a permanent fault, is a condition of the run and no event. */
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_item *item = judge_item(result->judge, i);
        if (scenario_workload_of(&scenario->timeline[i]) == NULL && item->ended_at != SIM_NEVER) {
            (void)add_event(survey, (struct event){item->started_at, item->ended_at});
        }
    }
    qsort(survey->bounds, survey->bound_count, sizeof *survey->bounds, op_history_compare_values);
}

static bool is_in_event(const struct survey *survey, sim_time at)
{
    for (uint32_t i = 0; i < survey->event_count; i++) {
        if (survey->events[i].from <= at && at < survey->events[i].until) {
            return true;
        }
    }
    return false;
}

/* ---- stops ---- */

/* Returns how far an instant is from the first hand-over or, without one, from the window's start. */
static sim_time distance_of(const struct servers_window *window, sim_time at)
{
    const struct server_leaders *leaders = &window->leaders;
    const sim_time origin = leaders->term_count > 1 ? leaders->terms[1].since : window->begin;
    return max_i64(at - origin, origin - at);
}

/* Inserts a stop into the map, which stays sorted by distance. A full map loses its farthest stop. */
static void add_stop(struct servers_window *window, sim_time at)
{
    struct walk_map *map = &window->walk;
    uint32_t slot = 0;
    while (slot < map->stop_count &&
           distance_of(window, map->stops[slot].at) < distance_of(window, at)) {
        slot++;
    }
    if (at < window->begin || at >= window->end || slot == WALK_STOPS_MAX ||
        map->stops[slot].at == at) {
        return;
    }

    map->stop_count = min_u32(map->stop_count + 1, WALK_STOPS_MAX);
    for (uint32_t i = map->stop_count - 1; i > slot; i--) {
        map->stops[i] = map->stops[i - 1];
    }
    map->stops[slot] = (struct walk_stop){.at = at};
}

/* Spreads the stops of one step evenly over it. */
static void add_stops_of_step(struct survey *survey, sim_time from, sim_time until)
{
    const sim_time work_ns = profile_log_work(survey->agents, from, until);
    const int64_t count = 1 + (WORK_PARTS * work_ns / (survey->window->walk.window_work_ns + 1));
    for (int64_t i = 1; i <= count; i++) {
        const sim_time at = from + ((until - from) / (count + 1) * i);
        add_stop(survey->window, at / SIM_US * SIM_US);
    }
}

static void list_stops(struct survey *survey)
{
    struct servers_window *window = survey->window;
    for (uint32_t i = 0; i < HAND_OVER_SEGMENTS; i++) {
        if (point_is_segment(&window->leaders.hand_over[i])) {
            add_stop(window, window->leaders.hand_over[i].at);
        }
    }
    for (uint32_t i = 1; i < survey->bound_count; i++) {
        if (survey->bounds[i - 1] < survey->bounds[i] &&
            is_in_event(survey, survey->bounds[i - 1])) {
            add_stops_of_step(survey, survey->bounds[i - 1], survey->bounds[i]);
        }
    }

    for (uint32_t i = 0; i < window->walk.stop_count; i++) {
        struct walk_stop *stop = &window->walk.stops[i];
        stop->rest_work_ns = profile_log_work(survey->agents, stop->at, window->end);
        leader_watch_list_connections(survey->watch, stop);
    }
}

void walk_survey(struct servers_window *window, const struct run_result *result,
                 const struct leader_watch *watch, const struct agents *agents)
{
    struct survey survey = {.window = window, .watch = watch, .agents = agents};
    struct walk_map *map = &window->walk;
    list_servers(map, result->scenario,
                 judge_promised_data_between(result->judge, window->begin, window->end) !=
                     SIM_NONE);
    map->window_work_ns = profile_log_work(agents, window->begin, window->end);
    map->start_work_ns = profile_log_work(agents, 0, window->begin) / max_u32(map->server_count, 1);

    list_events(&survey, result);
    list_stops(&survey);
}
