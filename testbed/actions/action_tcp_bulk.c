/* testbed/actions/action_tcp_bulk.c - `tcp-bulk`: a TCP connection that sends as fast as it can. */
#include "checks/judge/judge_item.h"
#include "checks/judge/values.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_vms.h"
#include "report/summary/teller.h"
#include "san/disk/disk.h"
#include "sim/assert.h"
#include "testbed/actions/traffic.h"
#include "testbed/run/timeline/timeline_item.h"

/* ---- the language ---------------------------------------------------------------------------- */

static const struct schema_choice bulk_content_choices[] = {
    {"pattern", SCENARIO_BULK_PATTERN, "synthetic pages, which are fast to simulate"},
    {"zero", SCENARIO_BULK_ZERO, "zeroes"},
    {"literal", SCENARIO_BULK_LITERAL, "real bytes, generated and compared one by one"},
    {0}};

static const struct schema_choice bulk_congestion_choices[] = {
    {"as-machine", SCENARIO_BULK_AS_MACHINE, "from the sender's `tcp`"},
    {"cubic", SCENARIO_BULK_CUBIC, "RFC 9438"},
    {"reno", SCENARIO_BULK_RENO, "RFC 5681 and 6582"},
    {0}};

static const struct schema_key disk_keys[] = {
    {.name = "model",
     AT(scenario_bulk_disk, model),
     .type = SCHEMA_CHOICE,
     .choices = schema_disk_models,
     .default_text = "flash-protected",
     .meaning = "The disk whose sequential rate it has."},
    {.name = "rate",
     AT(scenario_bulk_disk, rate_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .min = 1000,
     .max = INT64_C(1000000000000),
     .derived = "from the model",
     .meaning = "Its rate, if you have measured it."},
};

static const struct schema_map disk_map = {
    .name = "timeline.tcp-bulk.disk",
    .bytes = sizeof(struct scenario_bulk_disk),
    KEYS(disk_keys),
    .shorthand = "model",
    .source_marks = true,
    .meaning = "A disk at one end of a copy, which has it to itself. Short form: the model alone.",
};

static const struct schema_key compress_keys[] = {
    {.name = "to",
     AT(scenario_bulk_compress, to_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .min = 1000000,
     .max = 1000000000,
     .required = true,
     .meaning = "The compressed size, as a share of the original."},
    {.name = "rate",
     AT(scenario_bulk_compress, rate_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .min = 1000,
     .max = INT64_C(1000000000000),
     .derived = "no limit",
     .meaning = "How fast the compressor takes original bytes."},
};

static const struct schema_map compress_map = {
    .name = "timeline.tcp-bulk.compress",
    .bytes = sizeof(struct scenario_bulk_compress),
    KEYS(compress_keys),
    .shorthand = "to",
    .source_marks = true,
    .meaning =
        "Compression of a copy. Its properties count original bytes. Short form: `compress: 60%`.",
};

static const struct schema_key bulk_keys[] = {
    FROM_TO(scenario_bulk, "sends", ANY_MACHINE, ANY_END),
    {.name = "bytes",
     AT(scenario_bulk, bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 1,
     .max = 1024 * TIB,
     .required = true,
     .meaning = "How much is sent."},
    {.name = "content",
     AT(scenario_bulk, content),
     .type = SCHEMA_CHOICE,
     .choices = bulk_content_choices,
     .default_text = "pattern",
     .meaning = "What is sent."},
    {.name = "from-disk",
     AT(scenario_bulk, from_disk),
     .type = SCHEMA_MAP,
     .map = &disk_map,
     .meaning = "The disk that the sender reads from."},
    {.name = "compress",
     AT(scenario_bulk, compress),
     .type = SCHEMA_MAP,
     .map = &compress_map,
     .meaning = "Compresses the data before it is sent."},
    {.name = "to-disk",
     AT(scenario_bulk, to_disk),
     .type = SCHEMA_MAP,
     .map = &disk_map,
     .meaning = "The disk that the receiver writes to."},
    {.name = "port",
     AT(scenario_bulk, port),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 65535,
     .derived = "`5001`, or the next free port",
     .meaning = "TCP port of the receiver, opened for it."},
    {.name = "congestion",
     AT(scenario_bulk, congestion_as_written),
     .type = SCHEMA_CHOICE,
     .choices = bulk_congestion_choices,
     .default_text = "as-machine",
     .meaning = "Congestion control of the sender."},
    {.name = "close",
     AT(scenario_bulk, close),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .meaning = "Whether the connection is closed when all has been acknowledged."},
};

static const struct schema_map bulk_map = {
    .name = "timeline.tcp-bulk",
    .undrawn = UNDRAWN_TRAFFIC,
    .bytes = sizeof(struct scenario_bulk),
    KEYS(bulk_keys),
    .meaning = "One TCP connection that sends as fast as it can.",
};

/* Derives the transfer's congestion control, which by default is that of the sender. */
static void decide_bulk(const struct scenario *scenario, struct scenario_bulk *bulk)
{
    static const struct scenario_tcp none = {.congestion = SCENARIO_CUBIC};
    const struct scenario_tcp *tcp = &none;
    if (bulk->from.kind == SCENARIO_NODE) {
        tcp = &scenario->nodes[bulk->from.index].tcp;
    } else if (bulk->from.kind == SCENARIO_CLIENT) {
        tcp = &scenario->clients[bulk->from.index].tcp;
    } else if (bulk->from.kind == SCENARIO_VM) {
        tcp = &scenario->vms[bulk->from.index].guest.tcp;
    }
    if (bulk->congestion_as_written == SCENARIO_BULK_AS_MACHINE) {
        bulk->congestion = tcp->congestion;
    } else if (bulk->congestion_as_written == SCENARIO_BULK_RENO) {
        bulk->congestion = SCENARIO_RENO;
    } else {
        bulk->congestion = SCENARIO_CUBIC;
    }
}

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    struct scenario_bulk *bulk = &item->action.bulk;
    traffic_decide_over(scenario, bulk->source, bulk->from, bulk->to, &bulk->over, diagnostics);
    decide_bulk(scenario, bulk);
}

/* ---- the run --------------------------------------------------------------------------------- */

/* Returns the disk's read or write rate in bits per second. As for the other stages of a copy, 0
 * means no limit. */
static uint64_t disk_bps(const struct scenario_bulk_disk *disk, bool writes, int64_t divisor)
{
    if (disk->source == NULL) {
        return 0;
    }
    const struct disk_model *model = &disk_models[disk->model];
    if (disk->rate_bps > 0) {
        return (uint64_t)disk->rate_bps;
    }
    return 8 * (writes ? model->write_rate : model->read_rate) / (uint64_t)divisor;
}

static uint64_t compressor_bps(const struct scenario_bulk *bulk)
{
    return bulk->compress.rate_bps > 0 ? (uint64_t)bulk->compress.rate_bps : 0;
}

/* Returns the lower of two rates, where 0 means no limit. */
static uint64_t slower(uint64_t a_bps, uint64_t b_bps)
{
    return a_bps == 0 || (b_bps != 0 && b_bps < a_bps) ? b_bps : a_bps;
}

static uint64_t compressed_bytes(const struct scenario_bulk *bulk)
{
    const uint64_t whole = 1000000000, bytes = (uint64_t)bulk->bytes;
    uint64_t share = bulk->compress.source != NULL ? (uint64_t)bulk->compress.to_ppb : whole;
    return bytes / whole * share + (bytes % whole * share + whole - 1) / whole;
}

static void start_bulk(struct timeline_item *item)
{
    const struct scenario_bulk *bulk = &timeline_scenario_item(item)->action.bulk;
    static const enum bulk_content contents[] = {
        [SCENARIO_BULK_PATTERN] = BULK_PATTERN,
        [SCENARIO_BULK_ZERO] = BULK_ZERO,
        [SCENARIO_BULK_LITERAL] = BULK_LITERAL,
    };
    int64_t divisor = item->timeline->world->scenario->divisor;
    item->state = bulk_start(&(struct bulk_options){
        .common = traffic_common_of(item, bulk->source,
                                    (struct traffic_way){bulk->from, bulk->to, bulk->over}),
        .receiver = traffic_end_of(item, bulk->to),
        .port = (uint16_t)bulk->port,
        .bytes = compressed_bytes(bulk),
        .original_bytes = (uint64_t)bulk->bytes,
        .read_bps = slower(disk_bps(&bulk->from_disk, false, divisor), compressor_bps(bulk)),
        .write_bps = disk_bps(&bulk->to_disk, true, divisor),
        .content = contents[bulk->content],
        .congestion = bulk->congestion == SCENARIO_RENO ? TCP_RENO : TCP_CUBIC,
        .close = bulk->close,
    });
}

static void stop_bulk(struct timeline_item *item)
{
    bulk_stop(item->state);
}

static void finish_bulk(struct timeline_item *item)
{
    bulk_record_progress(item->state);
}

static void close_bulk(struct timeline_item *item)
{
    bulk_free(item->state);
}

/* ---- properties and report ------------------------------------------------------------------- */

static struct expression_value bulk_value(const struct judge *judge, struct scenario_part part,
                                          const struct property_row *property)
{
    const struct judge_item *item = judge_item(judge, part.index);
    if (item->started_at == SIM_NEVER) {
        return value_unknown();
    }
    if (property_is(property, "outcome")) {
        if (item->ended_at == SIM_NEVER) {
            return value_unknown();
        }
        return value_word(item->bulk_done && item->bulk_damaged == 0 ? "succeeded" : "failed");
    }
    if (property_is(property, "bytes-received")) {
        return value_count(item->bulk_bytes);
    }
    if (property_is(property, "duration")) {
        return item->bulk_done ? value_number(item->bulk_took) : value_unknown();
    }
    if (property_is(property, "goodput")) {
        return item->bulk_done ? value_rate(item->bulk_bytes, item->bulk_took) : value_unknown();
    }
    if (property_is(property, "retransmissions")) {
        return value_count(item->retransmissions);
    }
    SIM_ASSERT(property_is(property, "timeouts"));
    return value_count(item->timeouts);
}

static const char *const bulk_outcomes[] = {"succeeded", "failed", NULL};

static const struct property_row rows[] = {
    {.name = "outcome",
     IN_WORDS(bulk_outcomes),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     HEALTHY_WORD("succeeded"),
     .meaning = "Its result, once it has ended."},
    {.name = "bytes-received",
     IN_UNIT(QUANTITY_SIZE, FINAL_WORK),
     NO_LACK,
     UNTRUSTED(FIGURE_MEMORY_BYTES),
     .meaning = "Bytes that the receiver has read."},
    {.name = "duration",
     IN_UNIT(QUANTITY_TIME, FINAL_STATE),
     NO_LACK,
     UNTRUSTED(FIGURE_MIGRATION),
     .meaning = "From its start until the last byte was read."},
    {.name = "goodput",
     IN_UNIT(QUANTITY_RATE, FINAL_STATE),
     NO_LACK,
     UNTRUSTED(FIGURE_RATE),
     .meaning = "Bytes received over duration."},
    {.name = "retransmissions",
     IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS),
     NO_LACK,
     UNTRUSTED(FIGURE_NO_ESTIMATE),
     .meaning = "Retransmitted segments; known once the connection is closed."},
    {.name = "timeouts",
     IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .meaning = "Retransmission time-outs of its connection."},
    {0},
};
static const struct property_set properties = {.rows = rows, .value = bulk_value};

/* Appends the compressed size, and names the bottleneck if the goodput reached 95% of the rate
 * of a disk or of the compressor. */
static void add_stages(struct report_text *text, const struct scenario_bulk *bulk,
                       uint64_t goodput_bps)
{
    char figure[REPORT_FIGURE_BYTES];
    uint64_t read_bps = disk_bps(&bulk->from_disk, false, 1),
             write_bps = disk_bps(&bulk->to_disk, true, 1);
    uint64_t slowest = slower(slower(read_bps, write_bps), compressor_bps(bulk));
    if (bulk->compress.source != NULL) {
        report_add(text, ", compressed to %s", report_size(compressed_bytes(bulk), figure));
    }
    if (report_percent(goodput_bps, slowest) >= 95) {
        const char *bottleneck = "compressor";
        if (slowest == read_bps) {
            bottleneck = "sender's disk";
        } else if (slowest == write_bps) {
            bottleneck = "receiver's disk";
        }
        report_add(text, "; the %s was the bottleneck", bottleneck);
    }
}

static void tell_bulk(const struct teller *teller, uint32_t item)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES], of[REPORT_FIGURE_BYTES];
    const struct scenario_bulk *bulk = &teller->scenario->timeline[item].action.bulk;
    uint64_t received = teller_number(teller, item, "bytes-received");
    uint64_t took = teller_number(teller, item, "duration");
    uint64_t again = teller_number(teller, item, "retransmissions");
    uint64_t timeouts = teller_number(teller, item, "timeouts");

    report_add_subject(&text, teller_part(teller, bulk->from));
    report_add(&text, " sent ");
    if (took > 0) {
        report_add(&text, "%s to %s in %s: ", report_size(received, figure),
                   teller_part(teller, bulk->to), report_time((sim_time)took, of));
        report_add(&text, "%s", report_rate(teller_number(teller, item, "goodput"), figure));
        report_end_gist(&text);
        add_stages(&text, bulk, teller_number(teller, item, "goodput"));
    } else {
        const char *how = "";
        sim_time ended = judge_action_end(teller->judge, item, &how);
        report_add(&text, "%s of %s to %s", report_size(received, figure),
                   report_size((uint64_t)bulk->bytes, of), teller_part(teller, bulk->to));
        report_end_gist(&text);
        report_add(&text, ", then %s", ended == SIM_NEVER ? "the run ended" : how);
    }

    if (again > 0) {
        report_add(&text, "; %s retransmitted",
                   report_plural(again, "segment", "segments", figure));
    }
    if (timeouts > 0) {
        report_add(&text, ", %s", report_plural(timeouts, "time-out", "time-outs", figure));
    }

    teller_say(teller, &text);
    teller_explain_by_gist(teller, teller->sentences->item, "@(duration|goodput|bytes-received)");
}

const struct action action_tcp_bulk = {
    .word = "tcp-bulk",
    .meaning = "Send bytes as fast as TCP can.",
    .map = &bulk_map,
    .is_only_simulated = true,
    .check = check,
    .properties = &properties,
    .start = start_bulk,
    .stop = stop_bulk,
    .finish = finish_bulk,
    .close = close_bulk,
    .tell = tell_bulk,
    .is_traffic = true,
};
