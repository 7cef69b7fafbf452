/* testbed/actions/action_request.c - `request`: requests and responses on a TCP connection. */
#include "language/schema_maps.h"
#include "report/summary/teller.h"
#include "testbed/actions/traffic.h"
#include "testbed/run/timeline/timeline_item.h"

/* ---- the language ---------------------------------------------------------------------------- */

static const struct schema_group request_groups[] = {
    {.what = "a pace",
     .required = true,
     .exclusive = true,
     .stored = true,
     .offset = offsetof(struct scenario_request, pace)}};

static const struct schema_key request_keys[] = {
    FROM_TO(scenario_request, "asks", PART(SCENARIO_VM), "The VM that answers."),
    {.name = "every",
     AT(scenario_request, every_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_US,
     .max = YEAR,
     .group = 1,
     .group_value = SCENARIO_EVERY,
     .meaning =
         "Time from the start of a request to the start of the next; a late one follows at once."},
    {.name = "think",
     AT(scenario_request, think_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .group = 1,
     .group_value = SCENARIO_THINK,
     .meaning = "Time from the end of a response to the start of the next request."},
    {.name = "port",
     AT(scenario_request, port),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 65535,
     .default_text = "80",
     .meaning = "TCP port of the server."},
    {.name = "size",
     AT(scenario_request, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 16,
     .max = GIB,
     .default_text = "128B",
     .meaning = "Bytes of a request."},
    {.name = "response-size",
     AT(scenario_request, response_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 16,
     .max = GIB,
     .default_text = "1KiB",
     .meaning = "Bytes of a response."},
    {.name = "timeout",
     AT(scenario_request, timeout_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .default_text = "30s",
     .meaning =
         "Without a response in this time, the client closes the connection and reconnects."},
};

static const struct schema_map request_map = {
    .name = "timeline.request",
    .undrawn = UNDRAWN_TRAFFIC,
    .bytes = sizeof(struct scenario_request),
    KEYS(request_keys),
    GROUPS(request_groups),
    .meaning =
        "Requests and responses on one TCP connection, one at a time, with their latency measured.",
};

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    struct scenario_request *request = &item->action.request;
    traffic_decide_over(scenario, request->source, request->from, request->to, &request->over,
                        diagnostics);
}

/* ---- the run --------------------------------------------------------------------------------- */

static bool is_endless(const struct scenario_item *item)
{
    (void)item;
    return true;
}

static void start_request(struct timeline_item *item)
{
    const struct scenario_request *request = &timeline_scenario_item(item)->action.request;
    item->state = request_start(&(struct request_options){
        .common = traffic_common_of(
            item, request->source, (struct traffic_way){request->from, request->to, request->over}),
        .port = (uint16_t)request->port,
        .request_bytes = (uint32_t)request->size_bytes,
        .response_bytes = (uint32_t)request->response_bytes,
        .every_ns = request->pace == SCENARIO_EVERY ? request->every_ns : 0,
        .think_ns = request->pace == SCENARIO_THINK ? request->think_ns : 0,
        .timeout_ns = request->timeout_ns,
    });
}

static void stop_request(struct timeline_item *item)
{
    request_stop(item->state);
}

static void close_request(struct timeline_item *item)
{
    request_free(item->state);
}

/* ---- properties and report ------------------------------------------------------------------- */

static const struct property_row rows[] = {
    {.name = "sent",
     IN_UNIT(QUANTITY_COUNT, FINAL_WORK),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .meaning = "Requests sent."},
    {.name = "answered",
     IN_UNIT(QUANTITY_COUNT, FINAL_WORK),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .meaning = "Complete responses received."},
    {.name = "failed",
     IN_UNIT(QUANTITY_COUNT, OPEN_LOSING),
     MEASURES(LACK_REACHABILITY, GAUGE_LOSS),
     UNTRUSTED(FIGURE_EXACT),
     HEALTHY_NUMBER(0),
     .meaning = "Requests that timed out or lost their connection."},
    {.name = "reconnects",
     IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS),
     MEASURES(LACK_REACHABILITY, GAUGE_EVENTS),
     UNTRUSTED(FIGURE_EXACT),
     .meaning = "Connections made after the first."},
    {.name = "longest-gap",
     IN_UNIT(QUANTITY_TIME, OPEN_SILENT),
     MEASURES(LACK_REACHABILITY, GAUGE_TIME),
     UNTRUSTED(FIGURE_DOWNTIME),
     .meaning = "Longest time between two responses."},
    {.name = "latency.min",
     IN_UNIT(QUANTITY_TIME, FINAL_WORK),
     MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
     UNTRUSTED(FIGURE_DOWNTIME),
     .meaning = "Shortest time from request to whole response."},
    {.name = "latency.mean",
     IN_UNIT(QUANTITY_TIME, FINAL_WORK),
     MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
     UNTRUSTED(FIGURE_DOWNTIME),
     .meaning = "Mean time from request to whole response, rounded down."},
    {.name = "latency.max",
     IN_UNIT(QUANTITY_TIME, OPEN_SILENT),
     MEASURES(LACK_REACHABILITY, GAUGE_TIME),
     UNTRUSTED(FIGURE_DOWNTIME),
     .meaning = "Longest time from request to whole response. In all latencies a request that "
                "failed or never ended counts with the time that it waited."},
    PROPERTY_MEDIAN(0, "latency", "requests", MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
                    UNTRUSTED(FIGURE_DOWNTIME)),
    PROPERTY_PERCENTILES(0, "latency", "requests", MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
                         UNTRUSTED(FIGURE_DOWNTIME)),
    {0},
};
static const struct property_set properties = {.rows = rows, .value = traffic_value};

static void tell_request(const struct teller *teller, uint32_t item)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES], of[REPORT_FIGURE_BYTES];
    const struct scenario_request *request = &teller->scenario->timeline[item].action.request;
    const struct judge_ping *p = judge_ping(teller->judge, item);
    const struct judge_latency *latency = judge_latency(teller->judge, item);
    uint64_t reconnects = teller_number(teller, item, "reconnects");
    report_add_subject(&text, teller_part(teller, request->from));
    report_add(&text, " had %s of %s answered by %s", report_count(p->received, figure),
               report_plural(p->sent, "request", "requests", of), teller_part(teller, request->to));
    if (p->lost > 0) {
        report_add(&text, ", %s failed", report_count(p->lost, figure));
    }
    report_end_gist(&text);
    if (reconnects > 0) {
        report_add(&text, ", reconnected %s", report_plural(reconnects, "time", "times", figure));
    }
    traffic_add_gap(teller, p, &text);
    if (latency->count > 0) {
        report_add(&text, "; latency %s on average",
                   report_time(latency->sum / (sim_time)latency->count, figure));
        report_add(&text, ", %s at most", report_time(latency->max, figure));
    }
    const bool has_waited =
        p->lost > 0 || p->pending || (latency->count > 0 && latency->max >= SIM_S);
    traffic_say(teller, &text, (struct traffic_way){request->from, request->to, request->over},
                (struct period){p->gap_from, p->gap_from + (has_waited ? p->longest_gap : 0)});
}

const struct action action_request = {
    .word = "request",
    .meaning = "Send requests to a server.",
    .map = &request_map,
    .is_only_simulated = true,
    .check = check,
    .properties = &properties,
    .is_endless = is_endless,
    .start = start_request,
    .stop = stop_request,
    .close = close_request,
    .tell = tell_request,
    .is_traffic = true,
};
