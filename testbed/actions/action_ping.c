/* testbed/actions/action_ping.c - `ping`: ICMP echo requests. */
#include "language/schema_maps.h"
#include "report/summary/teller.h"
#include "testbed/actions/traffic.h"
#include "testbed/run/timeline/timeline_item.h"

/* ---- the language ---------------------------------------------------------------------------- */

static const struct schema_key ping_keys[] = {
    FROM_TO(scenario_ping, "pings", ANY_MACHINE, ANY_END),
    {.name = "every",
     AT(scenario_ping, every_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 10 * SIM_US,
     .max = YEAR,
     .default_text = "1s",
     .meaning = "Time from one echo request to the next."},
    {.name = "size",
     AT(scenario_ping, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 8,
     .max = 65507,
     .default_text = "56B",
     .meaning = "Payload size."},
    {.name = "timeout",
     AT(scenario_ping, timeout_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_US,
     .max = YEAR,
     .default_text = "1s",
     .meaning = "A request counts as lost after this time without a reply."},
    {.name = "count",
     AT(scenario_ping, count),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = INT64_C(1000000000),
     .derived = "until it is stopped or the run ends",
     .meaning = "How many requests."},
};

static const struct schema_map ping_map = {
    .name = "timeline.ping",
    .undrawn = UNDRAWN_TRAFFIC,
    .bytes = sizeof(struct scenario_ping),
    KEYS(ping_keys),
    .meaning = "Sends ICMP echo requests at a fixed interval.",
};

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    struct scenario_ping *ping = &item->action.ping;
    traffic_decide_over(scenario, ping->source, ping->from, ping->to, &ping->over, diagnostics);
}

/* ---- the run --------------------------------------------------------------------------------- */

static bool is_endless(const struct scenario_item *item)
{
    return item->action.ping.count == QUANTITY_ABSENT;
}

static void start_ping(struct timeline_item *item)
{
    const struct scenario_ping *ping = &timeline_scenario_item(item)->action.ping;
    item->state = ping_start(&(struct ping_options){
        .common = traffic_common_of(item, ping->source,
                                    (struct traffic_way){ping->from, ping->to, ping->over}),
        .every_ns = ping->every_ns,
        .timeout_ns = ping->timeout_ns,
        .size_bytes = (uint32_t)ping->size_bytes,
        .count = ping->count == QUANTITY_ABSENT ? 0 : (uint64_t)ping->count,
    });
}

static void stop_ping(struct timeline_item *item)
{
    ping_stop(item->state);
}

static void close_ping(struct timeline_item *item)
{
    ping_free(item->state);
}

/* ---- properties and report ------------------------------------------------------------------- */

static const struct property_row rows[] = {
    {.name = "sent",
     IN_UNIT(QUANTITY_COUNT, FINAL_WORK),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .meaning = "Echo requests sent."},
    {.name = "received",
     IN_UNIT(QUANTITY_COUNT, FINAL_WORK),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .meaning = "Echo replies received in time."},
    {.name = "lost",
     IN_UNIT(QUANTITY_COUNT, OPEN_LOSING),
     MEASURES(LACK_REACHABILITY, GAUGE_LOSS),
     UNTRUSTED(FIGURE_NO_ESTIMATE),
     .meaning = "Requests without a reply within their time-out."},
    {.name = "lost-in-a-row",
     IN_UNIT(QUANTITY_COUNT, OPEN_SILENT),
     MEASURES(LACK_REACHABILITY, GAUGE_LOSS),
     SCALED(FIGURE_EXACT, SAMPLING_PING_COUNT, ESTIMATE_PING_GAP),
     .peak = "lost-in-a-row",
     .meaning = "Most consecutive losses, as a heartbeat threshold counts them."},
    {.name = "longest-gap",
     IN_UNIT(QUANTITY_TIME, OPEN_SILENT),
     MEASURES(LACK_REACHABILITY, GAUGE_TIME),
     SCALED(FIGURE_DOWNTIME, SAMPLING_PING_GAP, ESTIMATE_PING_GAP),
     .meaning = "Longest time between two replies."},
    {.name = "rtt.min",
     IN_UNIT(QUANTITY_TIME, FINAL_WORK),
     MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
     UNTRUSTED(FIGURE_DOWNTIME),
     .meaning = "Shortest round trip."},
    {.name = "rtt.mean",
     IN_UNIT(QUANTITY_TIME, FINAL_WORK),
     MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
     UNTRUSTED(FIGURE_DOWNTIME),
     .meaning = "Mean round trip, rounded down to the nanosecond."},
    {.name = "rtt.max",
     IN_UNIT(QUANTITY_TIME, FINAL_WORK),
     MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
     UNTRUSTED(FIGURE_DOWNTIME),
     .meaning = "Longest round trip."},
    PROPERTY_MEDIAN(0, "rtt", "round trips", MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
                    UNTRUSTED(FIGURE_DOWNTIME)),
    PROPERTY_PERCENTILES(0, "rtt", "round trips", MEASURES(LACK_REACHABILITY, GAUGE_LATENCY),
                         UNTRUSTED(FIGURE_DOWNTIME)),
    {0},
};
static const struct property_set properties = {.rows = rows, .value = traffic_value};

static void tell_ping(const struct teller *teller, uint32_t item)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES], of[REPORT_FIGURE_BYTES];
    const struct scenario_ping *ping = &teller->scenario->timeline[item].action.ping;
    const struct judge_ping *p = judge_ping(teller->judge, item);
    report_add_subject(&text, teller_part(teller, ping->from));
    report_add(&text, " ");
    if (p->lost == 0) {
        report_add(&text, "lost none of %s to %s", report_plural(p->sent, "ping", "pings", figure),
                   teller_part(teller, ping->to));
    } else {
        report_add(&text, "lost %s of %s to %s", report_count(p->lost, figure),
                   report_plural(p->sent, "ping", "pings", of), teller_part(teller, ping->to));
    }
    traffic_add_gap(teller, p, &text);
    traffic_say(teller, &text, (struct traffic_way){ping->from, ping->to, ping->over},
                (struct period){p->gap_from, p->gap_from + (p->lost > 0 ? p->longest_gap : 0)});
}

const struct action action_ping = {
    .word = "ping",
    .meaning = "Ping a machine.",
    .map = &ping_map,
    .check = check,
    .properties = &properties,
    .is_endless = is_endless,
    .start = start_ping,
    .stop = stop_ping,
    .close = close_ping,
    .tell = tell_ping,
    .is_traffic = true,
};
