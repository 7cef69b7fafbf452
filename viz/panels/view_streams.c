/* viz/panels/view_streams.c - draws the streams of a migration along the axis of time. */
#include "viz/panels/view_streams.h"

#include "base/report_text.h"
#include "cluster/migration/migration_records.h"
#include "sim/basics.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_strip.h"

#include <stdio.h>

/* In tenths of an em. */
#define FRAME_HEIGHT 32
#define ROW_HEIGHT   13

/* A rate is the mean of at least so many samples, because streams take turns on a link. */
#define RATE_SAMPLES 4

static int32_t rows_of(const struct history_move *move)
{
    uint32_t rows = move != NULL ? move->flow_count : 0;
    for (uint32_t i = 0; move != NULL && i < move->stream_count; i++) {
        rows = max_u32(rows, move->streams[i].number);
    }
    return (int32_t)rows;
}

int32_t view_streams_height(const struct view *view)
{
    const int32_t rows = rows_of(view_move(view));
    if (rows > 0) {
        return parts_em(view, FRAME_HEIGHT) +
               rows * parts_em(view, rows <= 4 ? ROW_HEIGHT + 5 : ROW_HEIGHT);
    }
    return 0;
}

/* Returns the words for the stream's bottleneck, which are "the network" if no other limit was
 * reached. */
static const char *limit_of(const struct history_stream *stream)
{
    static const char *const words[MIGRATION_LIMITS][2] = {
        [MIGRATION_LIMIT_ELSEWHERE] = {"the network"},
        [MIGRATION_LIMIT_THREAD] = {"the sending thread", "the receiving thread"},
        [MIGRATION_LIMIT_WORKERS] = {"the compressor", "the decompressor"},
        [MIGRATION_LIMIT_READER] = {"the reading thread"},
        [MIGRATION_LIMIT_POLICY] = {"the policy's rate"},
        [MIGRATION_LIMIT_BANDWIDTH] = {"the bandwidth limit"},
        [MIGRATION_LIMIT_CORES] = {"the network or busy cores"},
    };
    const char *const *both =
        words[stream->percent >= MIGRATION_REACHED_PERCENT ? stream->limit
                                                           : MIGRATION_LIMIT_ELSEWHERE];
    return stream->at_target && both[1] != NULL ? both[1] : both[0];
}

/* Returns the sample that covers an instant, or NULL if the stream has no connection then. */
static const struct history_delivery *delivery_at(const struct history_flow *flow, sim_time at)
{
    const uint32_t index =
        facts_first(flow->samples, flow->sample_count, sizeof *flow->samples, at);
    return index < flow->sample_count &&
                   flow->samples[index].at - flow->samples[index].interval_ns <= at
               ? &flow->samples[index]
               : NULL;
}

/* Returns the stream's mean rate over the `span` before `at`. */
static uint64_t rate_at(const struct history_flow *flow, sim_time at, sim_time span)
{
    const struct history_delivery *last = delivery_at(flow, at);
    if (last == NULL) {
        return 0;
    }
    span = max_i64(span, RATE_SAMPLES * last->interval_ns);
    const struct history_delivery *first = &flow->samples[facts_first(
        flow->samples, (uint32_t)(last - flow->samples), sizeof *last, last->at - span + 1)];
    return report_bps(last->bytes - (first > flow->samples ? first[-1].bytes : 0),
                      last->at - first->at + first->interval_ns);
}

static uint64_t rate_of_pixel(const struct strip *strip, const struct history_flow *flow,
                              int32_t pixel)
{
    const struct parts_axis *axis = &strip->axis;
    return rate_at(flow, parts_axis_at(axis, axis->x + pixel),
                   (axis->until - axis->from) / axis->width);
}

static uint64_t highest_rate(const struct strip *strip, const struct history_move *move)
{
    uint64_t most = 0;
    for (uint32_t i = 0; i < move->flow_count; i++) {
        for (int32_t pixel = 0; pixel < strip->axis.width; pixel++) {
            const uint64_t rate = rate_of_pixel(strip, &move->flows[i], pixel);
            most = max_u64(most, rate);
        }
    }
    return most;
}

static const char *network_name(const struct history *history, uint32_t network)
{
    return network != SIM_NONE ? history->networks[network].name : "?";
}

/* Draws a stream's rate over time, and beside it its number, network and present rate. */
static void draw_flow(const struct strip *strip, const struct history_flow *flow, uint32_t number,
                      uint64_t most)
{
    const struct view *view = strip->view;
    const sim_time at = view->selection->at;
    const struct history_delivery *now = delivery_at(flow, at);
    const uint32_t last = facts_last(flow->samples, flow->sample_count, sizeof *flow->samples, at);
    const struct history_delivery *named;
    if (now != NULL) {
        named = now;
    } else if (last != SIM_NONE) {
        named = &flow->samples[last];
    } else {
        named = flow->samples;
    }
    const uint64_t rate = rate_at(flow, at, 0);
    const struct text_style name = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    const struct text_style figure = parts_aligned(view, PARTS_SMALL,
                                                   now == NULL ? INK_TEXT_DIM
                                                   : rate == 0 ? INK_WARNING
                                                               : INK_TEXT,
                                                   DISPLAY_END);

    int16_t high[STRIP_WIDTH_MAX];
    char words[REPORT_FIGURE_BYTES];
    for (int32_t pixel = 0; pixel < strip->axis.width; pixel++) {
        high[pixel] = (int16_t)facts_scale(rate_of_pixel(strip, flow, pixel), 1000, most);
    }
    strip_fill(strip, high, INK_MIGRATION);

    struct box label = strip->labels;
    parts_cut_right(&label, parts_em(view, 3));
    parts_cut_right(&label, parts_write(strip->display, label, &figure,
                                        now != NULL ? report_rate(rate, words) : "closed") +
                                parts_em(view, 2));
    parts_print(strip->display, label, &name, "%u %s", number,
                named != NULL ? network_name(strip->history, named->network) : "");
}

/* Gives a connection its hint, and a cross where it broke. Without samples, as in older recordings,
 * only its mean rate is known, and is written as such. */
static void draw_connection(const struct strip *strip, const struct history_stream *stream,
                            bool has_samples)
{
    const struct view *view = strip->view;
    const struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT);
    const char *network = network_name(strip->history, stream->network);
    const int32_t left = parts_axis_x(&strip->axis, stream->from), side = parts_em(view, 6);
    struct box bar = {left, strip->labels.y, parts_axis_x(&strip->axis, stream->until) - left,
                      strip->labels.height};
    struct report_text brief = {0}, whole = {0};
    char rate[REPORT_FIGURE_BYTES];
    report_add(&brief, "%s: %s on average", network,
               report_rate(report_bps(stream->bytes, stream->until - stream->from), rate));
    report_add(&whole, "%s, %s%s", brief.bytes, stream->broke ? "until it broke" : "limited by ",
               stream->broke ? "" : limit_of(stream));
    display_zone(strip->display, &(struct display_zone){.kind = ZONE_HINT, .box = bar},
                 whole.bytes);
    if (stream->broke && stream->until <= strip->axis.until) {
        parts_sign(strip->display,
                   parts_inset(parts_cut_right(&bar, side), 0, (bar.height - side) / 2),
                   PARTS_CROSS, INK_ALARM);
    }
    if (!has_samples) {
        display_fill(strip->display, parts_cut_bottom(&bar, parts_em(view, 1)), 0, INK_MIGRATION);
        parts_write(strip->display, bar, &style,
                    parts_fitting(view, PARTS_SMALL, bar.width,
                                  PARTS_WORDINGS(whole.bytes, brief.bytes, network)));
    }
}

static void draw_row(const struct strip *strip, const struct history_move *move, uint32_t number,
                     uint64_t most)
{
    const struct text_style dim = parts_style(strip->view, PARTS_SMALL, INK_TEXT_DIM);
    const bool has_samples = number <= move->flow_count;
    display_fill(strip->display,
                 (struct box){strip->box.x, strip->box.y + strip->box.height, strip->box.width, 1},
                 0, INK_GRID);
    if (has_samples) {
        draw_flow(strip, &move->flows[number - 1], number, most);
    } else {
        parts_print(strip->display, strip->labels, &dim, "stream %u", number);
    }
    for (uint32_t i = 0; i < move->stream_count; i++) {
        const struct history_stream *stream = &move->streams[i];
        if (stream->number == number && stream->until >= strip->axis.from &&
            stream->from <= strip->axis.until) {
            draw_connection(strip, stream, has_samples);
        }
    }
}

/* Appends the present rate on each network that the streams use: "smb1 24.1 Gbit/s · smb2 0 bit/s". */
static void add_network_rates(struct report_text *text, const struct view *view,
                              const struct history_move *move)
{
    for (uint32_t network = 0; network < view->history->network_count; network++) {
        char figure[REPORT_FIGURE_BYTES];
        uint64_t rate = 0;
        bool is_used = false;
        for (uint32_t i = 0; i < move->flow_count; i++) {
            const struct history_delivery *now = delivery_at(&move->flows[i], view->selection->at);
            if (now != NULL && now->network == network) {
                is_used = true;
                rate += rate_at(&move->flows[i], view->selection->at, 0);
            }
        }
        if (is_used) {
            report_add(text, "%s %s %s",
                       text->length > 0 ? " ·" : "now:", network_name(view->history, network),
                       report_rate(rate, figure));
        }
    }
}

/* Draws the panel with its title, and returns its inside. The bottleneck is named if the present rates leave room for it. */
static struct box draw_panel(struct display *display, const struct view *view,
                             const struct history_move *move, struct box box)
{
    const struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT);
    const struct history_stream *most = NULL;
    struct report_text whole = {0}, rates = {0};
    char brief[REPORT_FIGURE_BYTES];
    for (uint32_t i = 0; i < move->stream_count; i++) {
        if (most == NULL || move->streams[i].bytes > most->bytes) {
            most = &move->streams[i];
        }
    }
    report_add(&whole, "%s", report_plural((uint64_t)rows_of(move), "stream", "streams", brief));
    if (most != NULL) {
        report_add(&whole, ", limited by %s", limit_of(most));
    }
    add_network_rates(&rates, view, move);
    const char *title = parts_beside_title(view, box, whole.bytes).width >=
                                parts_width(view, PARTS_SMALL, rates.bytes)
                            ? whole.bytes
                            : brief;
    const struct box inner = parts_panel(display, view, box, title);
    parts_write(display, parts_beside_title(view, box, title), &style, rates.bytes);
    return inner;
}

void view_streams(struct display *display, const struct view *view, struct box box)
{
    const struct history_move *move = view_move(view);
    const int32_t rows = rows_of(move);
    if (rows == 0) {
        return;
    }
    struct box labels;
    struct box inner = draw_panel(display, view, move, box);
    struct strip strip = {.display = display,
                          .view = view,
                          .history = view->history,
                          .axis = parts_axis_place(view, &inner, &labels)};
    strip.axis.width = min_i32(strip.axis.width, STRIP_WIDTH_MAX);
    const int32_t height = inner.height / rows;
    const uint64_t most = strip_scale(&strip, "streams", "", highest_rate(&strip, move));
    parts_axis_zone(display, &strip.axis, inner.y, inner.y + inner.height);
    for (int32_t row = 0; row < rows && height > 1; row++) {
        strip.labels = parts_cut_top(&labels, height);
        strip.box = (struct box){inner.x, strip.labels.y, inner.width, height - 1 - height / 8};
        draw_row(&strip, move, (uint32_t)row + 1, most);
    }
    parts_axis_now(display, view, &strip.axis, inner.y, inner.y + inner.height);
}
