/* Strips of how much: what a link carries, what waits, what a guest gets done, what a player has in its buffer (viz/panels/view_strip.h). */
#include "base/report_text.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "viz/history/history_memory.h"
#include "viz/history/outages.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_strip.h"

#include <stdio.h>
#include <string.h>

#define HEIGHT_FULL          1000
#define PATH_SCALE_LEAST_BPS 100000U

/* ---- stairs ------------------------------------------------------------------------------------------------------ */

struct stairs {
    struct point points[4 * (STRIP_WIDTH_MAX + 2)];
    uint32_t count;
};

/* Goes on to `x` at the height where it is, then up or down to `y`. */
static void step_to(struct stairs *stairs, int32_t x, int32_t y)
{
    int32_t before = stairs->count > 0 ? stairs->points[stairs->count - 1].y : y;
    if (before != y)
        stairs->points[stairs->count++] = (struct point){x, before};
    if (before != y || stairs->count == 0)
        stairs->points[stairs->count++] = (struct point){x, y};
}

/* The line along such heights. */
static void draw_outline(const struct strip *strip, const int16_t *high, enum ink ink)
{
    struct stairs stairs;
    stairs.count = 0;
    int32_t x = strip->axis.x, bottom = strip->box.y + strip->box.height;
    for (int32_t i = 0; i < strip->axis.width; i++)
        step_to(&stairs, x + i, bottom - strip->box.height * high[i] / HEIGHT_FULL);
    int32_t last = stairs.points[stairs.count - 1].y;
    stairs.points[stairs.count++] = (struct point){x + strip->axis.width, last};
    display_line(strip->display, stairs.points, stairs.count, parts_em(strip->view, 1), 0, ink);
}

/* The area between two heights (in thousandths) for each pixel, as one polygon. */
static void draw_stairs(const struct strip *strip, const int16_t *low, const int16_t *high,
                        enum ink ink)
{
    struct stairs stairs;
    stairs.count = 0;
    int32_t width = strip->axis.width, x = strip->axis.x, bottom = strip->box.y + strip->box.height;
    bool any = false;
    for (int32_t i = 0; i < width; i++) {
        any = any || high[i] > low[i];
        step_to(&stairs, x + i, bottom - strip->box.height * high[i] / HEIGHT_FULL);
    }
    if (!any)
        return;
    /* And back along the lower edge. */
    stairs.points[stairs.count] = (struct point){x + width, stairs.points[stairs.count - 1].y};
    stairs.count++;
    for (int32_t i = width; i-- > 0;)
        step_to(&stairs, x + i + 1, bottom - strip->box.height * low[i] / HEIGHT_FULL);
    stairs.points[stairs.count] = (struct point){x, stairs.points[stairs.count - 1].y};
    stairs.count++;
    display_area(strip->display, stairs.points, stairs.count, ink);
}

void strip_fill(const struct strip *strip, const int16_t *high, enum ink ink)
{
    static const int16_t none[STRIP_WIDTH_MAX];
    draw_stairs(strip, none, high, ink);
}

/* ---- storage moves ---- */

void strip_draw_copy(const struct strip *strip, uint32_t number)
{
    const struct history_vm *vm = &strip->history->vms[number];
    int16_t low[STRIP_WIDTH_MAX] = {0}, high[STRIP_WIDTH_MAX] = {0};
    char figure[REPORT_FIGURE_BYTES], scale[REPORT_FIGURE_BYTES + 8];
    const uint64_t most = strip_scale(strip, "copy", vm->name, vm->copy_bytes_max);
    snprintf(scale, sizeof scale, "of %s", report_size(most, figure));
    strip_label(strip, "left to copy", scale);
    for (int32_t i = 0; i < strip->axis.width; i++) {
        uint32_t last = facts_last(vm->copies, vm->copy_count, sizeof vm->copies[0],
                                   parts_axis_at(&strip->axis, strip->axis.x + i));
        /* Behind the last record nothing is known: the node may have crashed. */
        if (last < vm->copy_count - 1)
            high[i] = (int16_t)facts_scale(vm->copies[last].left_bytes, HEIGHT_FULL, most);
    }
    draw_stairs(strip, low, high, INK_STORAGE);
}

/* ---- links ------------------------------------------------------------------------------------------------------- */

/* The samples of a link that a pixel shows, and how long they took; those without traffic are not in the list. */
struct window {
    uint32_t first, count;
    sim_time length;
};

/* At least as long as a few frames take: on a slow link single samples have none, one or two of them, which is no use that anybody could read. */
static struct window window_of(const struct strip *strip, const struct history_link *link,
                               int32_t x)
{
    static const uint64_t frames_bits = 8 * 1538 * 8;
    sim_time from = parts_axis_at(&strip->axis, x), until = parts_axis_at(&strip->axis, x + 1);
    uint64_t least = facts_scale(frames_bits, SIM_S, link->rate_bps);
    if (least < SIM_S && until - from < (sim_time)least) {
        from -= ((sim_time)least - (until - from)) / 2;
        until = from + (sim_time)least;
    }
    sim_time interval = link->use_count > 0 ? link->use[0].interval_ns : 0;
    if (interval > 0) {
        from = from > 0 ? from / interval * interval : 0;
        until = (until / interval + (until % interval > 0)) * interval;
    }
    struct window window = {.length = until > from ? until - from : 1};
    window.first = facts_first(link->use, link->use_count, sizeof link->use[0], from + 1);
    window.count =
        facts_first(link->use, link->use_count, sizeof link->use[0], until + 1) - window.first;
    return window;
}

/* Thousandths of the link's rate by class; true where frames were lost. */
static bool use_of_pixel(const struct strip *strip, const struct history_link *link, int32_t x,
                         int16_t shares[HISTORY_CLASSES])
{
    struct window window = window_of(strip, link, x);
    uint64_t bytes[HISTORY_CLASSES] = {0}, looks = 0;
    bool lost = false;
    for (uint32_t i = 0; i < window.count; i += strip_stride(window.count), looks++) {
        const struct history_use *use = &link->use[window.first + i];
        lost = lost || use->lost > 0;
        for (uint32_t class = 0; class < HISTORY_CLASSES; class ++)
            bytes[class] += use->bytes[class];
    }
    for (uint32_t class = 0; class < HISTORY_CLASSES; class ++) {
        uint64_t all = facts_scale(bytes[class], window.count, looks);
        uint64_t share = facts_scale(report_bps(all, window.length), HEIGHT_FULL, link->rate_bps);
        shares[class] = (int16_t)(share < HEIGHT_FULL ? share : HEIGHT_FULL);
    }
    return lost;
}

void strip_draw_link(const struct strip *strip, uint32_t number)
{
    const struct history_link *link = &strip->history->links[number];
    int16_t tops[HISTORY_CLASSES + 1][STRIP_WIDTH_MAX] = {{0}};
    char name[128], figure[REPORT_FIGURE_BYTES], scale[REPORT_FIGURE_BYTES + 24];
    if (link->machine == SIM_NONE) /* of a line */
        snprintf(name, sizeof name, "%s", link->name);
    else
        snprintf(name, sizeof name, "%s → %s", strip->history->machines[link->machine].name,
                 strip->history->networks[link->network].name);
    if (link->member > 0)
        snprintf(scale, sizeof scale, "NIC %u, of %s", link->member + 1,
                 report_rate(link->rate_bps, figure));
    else
        snprintf(scale, sizeof scale, "of %s", report_rate(link->rate_bps, figure));
    strip_label(strip, name, scale);
    int32_t side = parts_em(strip->view, 2), last = -1;
    for (int32_t i = 0; i < strip->axis.width; i++) {
        int16_t shares[HISTORY_CLASSES];
        bool lost = use_of_pixel(strip, link, strip->axis.x + i, shares);
        for (uint32_t class = 0; class < HISTORY_CLASSES; class ++) {
            int32_t top = tops[class][i] + shares[class];
            tops[class + 1][i] = (int16_t)(top < HEIGHT_FULL ? top : HEIGHT_FULL);
        }
        /* Lost frames are marks at the top. */
        if (lost && i > last) {
            last = i + side;
            display_fill(strip->display,
                         (struct box){strip->axis.x + i, strip->box.y, side, side * 2}, 0,
                         INK_ALARM);
        }
    }
    for (uint32_t class = 0; class < HISTORY_CLASSES; class ++)
        draw_stairs(strip, tops[class], tops[class + 1], parts_class_ink(strip->history, class));
}

/* Returns the rate of storage traffic in one direction of a link, in the time of a pixel. */
static uint64_t storage_bps(const struct strip *strip, const struct history_link *link, int32_t x)
{
    const struct window window = window_of(strip, link, x);
    uint64_t bytes = 0;
    uint64_t looks = 0;
    for (uint32_t i = 0; i < window.count; i += strip_stride(window.count), looks++) {
        bytes += link->use[window.first + i].bytes[HISTORY_STORAGE];
    }
    return report_bps(facts_scale(bytes, window.count, looks), window.length);
}

/* Returns the link's rate, divided by ten as often as nine in ten of the busy pixels stay below it.
 * So one burst does not flatten the usual traffic. */
static uint64_t scale_for(const uint64_t *rates, int32_t count, uint64_t link_bps)
{
    uint64_t scale = link_bps;
    for (; scale > PATH_SCALE_LEAST_BPS; scale /= 10) {
        int32_t busy = 0;
        int32_t above = 0;
        for (int32_t i = 0; i < count; i++) {
            busy += rates[i] > 0;
            above += rates[i] > scale / 10;
        }
        if (busy == 0 || above * 10 > busy) {
            break;
        }
    }
    return scale;
}

static void draw_link_outages(const struct strip *strip, const struct history_link *link)
{
    struct strip_blocks blocks;
    blocks.strip = strip;
    blocks.count = 0;
    for (uint32_t i = 0, next = 0; i < link->state_count; i = next) {
        next = i + 1;
        while (next < link->state_count && link->states[next].down == link->states[i].down) {
            next++;
        }
        if (link->states[i].down) {
            const sim_time from = link->states[i].at;
            const sim_time until =
                next < link->state_count ? link->states[next].at : strip->history->end;
            struct report_text words = {0};
            char figure[REPORT_FIGURE_BYTES];
            report_add(&words, "down for %s%s", report_time(until - from, figure),
                       next < link->state_count ? "" : " and not over");
            strip_block(&blocks, from, until, INK_ALARM, words.bytes);
        }
    }
    strip_say_blocks(&blocks);
}

void strip_draw_path(const struct strip *strip, uint32_t number)
{
    const struct history *history = strip->history;
    const struct history_link *link = &history->links[number];
    uint64_t rates[STRIP_WIDTH_MAX] = {0};
    for (uint32_t k = 0; k < history->link_count; k++) {
        const struct history_link *way = &history->links[k];
        if (way->machine != link->machine || way->network != link->network ||
            way->member != link->member) {
            continue;
        }
        for (int32_t i = 0; i < strip->axis.width; i++) {
            rates[i] += storage_bps(strip, way, strip->axis.x + i);
        }
    }

    const uint64_t scale =
        strip_scale(strip, "path", link->name, scale_for(rates, strip->axis.width, link->rate_bps));
    int16_t high[STRIP_WIDTH_MAX];
    for (int32_t i = 0; i < strip->axis.width; i++) {
        high[i] = (int16_t)facts_scale(min_u64(rates[i], scale), HEIGHT_FULL, scale);
    }
    struct report_text name = {0};
    struct report_text more = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&name, "%s/%s", history->machines[link->machine].name,
               history->networks[link->network].name);
    if (link->member > 0) {
        report_add(&name, "/%u", link->member + 1);
    }
    report_add(&more, "I/O, 0 to %s", report_rate(scale, figure));
    strip_label(strip, name.bytes, more.bytes);
    strip_fill(strip, high, INK_STORAGE);
    draw_link_outages(strip, link);
}

void strip_draw_queue(const struct strip *strip, uint32_t number)
{
    const struct history_link *link = &strip->history->links[number];
    uint64_t depths[STRIP_WIDTH_MAX], most = 1;
    int16_t low[STRIP_WIDTH_MAX] = {0}, high[STRIP_WIDTH_MAX];
    for (int32_t i = 0; i < strip->axis.width; i++) {
        struct window window = window_of(strip, link, strip->axis.x + i);
        depths[i] = 0;
        for (uint32_t j = 0; j < window.count; j += strip_stride(window.count)) {
            uint64_t depth = link->use[window.first + j].queue_bytes;
            depths[i] = depth > depths[i] ? depth : depths[i];
        }
        most = depths[i] > most ? depths[i] : most;
    }
    most = strip_scale(strip, "queue", link->name, most);
    for (int32_t i = 0; i < strip->axis.width; i++)
        high[i] = (int16_t)facts_scale(depths[i], HEIGHT_FULL, most);
    char figure[REPORT_FIGURE_BYTES], scale[REPORT_FIGURE_BYTES + 8];
    snprintf(scale, sizeof scale, "up to %s", report_size(most, figure));
    strip_label(strip, "send queue", most > 1 ? scale : "nothing");
    draw_stairs(strip, low, high, INK_OFF);
}

/* ---- disks ------------------------------------------------------------------------------------------------------- */

/* How much of its capacity was in use. */
void strip_draw_disk(const struct strip *strip, uint32_t number)
{
    const struct history_disk *disk = &strip->history->disks[number];
    int16_t low[STRIP_WIDTH_MAX] = {0}, high[STRIP_WIDTH_MAX] = {0};
    for (int32_t i = 0; i < strip->axis.width; i++) {
        uint32_t first, count = strip_samples(strip, disk->use, disk->use_count,
                                              sizeof disk->use[0], strip->axis.x + i, &first);
        uint64_t busy = 0, all = 0;
        for (uint32_t j = 0; j < count; j += strip_stride(count)) {
            const struct history_disk_use *use = &disk->use[first + j];
            if (!strip_shows(strip, strip->axis.x + i, use->at, use->interval_ns))
                continue;
            busy += (uint64_t)use->busy_ns;
            all += (uint64_t)use->interval_ns;
        }
        /* Idle time has no samples. */
        sim_time pixel = (strip->axis.until - strip->axis.from) / strip->axis.width;
        uint64_t share = facts_scale(busy, HEIGHT_FULL, all);
        if (all * strip_stride(count) < (uint64_t)pixel)
            share = facts_scale(busy * strip_stride(count), HEIGHT_FULL, (uint64_t)pixel);
        high[i] = (int16_t)(share < HEIGHT_FULL ? share : HEIGHT_FULL);
    }
    strip_label(strip, disk->name, "busy, of 100%");
    draw_stairs(strip, low, high, INK_STORAGE);
}

/* ---- guests and players ------------------------------------------------------------------------------------------ */

static sim_time time_running(const struct strip *strip, uint32_t vm, sim_time from, sim_time until)
{
    return until - from - outage_stopped_within(strip->history, vm, from, until);
}

/* A sample may be longer than a pause, so its work is spread over the time in which the VM ran. */
void strip_draw_work(const struct strip *strip, uint32_t number)
{
    const struct history_vm *vm = &strip->history->vms[number];
    int16_t low[STRIP_WIDTH_MAX] = {0}, high[STRIP_WIDTH_MAX] = {0};
    for (int32_t i = 0; i < strip->axis.width; i++) {
        uint32_t first, count = strip_samples(strip, vm->work, vm->work_count, sizeof vm->work[0],
                                              strip->axis.x + i, &first);
        uint64_t done = 0, all = 0;
        for (uint32_t j = 0; j < count; j += strip_stride(count)) {
            const struct history_work *work = &vm->work[first + j];
            if (strip_shows(strip, strip->axis.x + i, work->at, work->interval_ns)) {
                done += (uint64_t)work->done_ns;
                all +=
                    (uint64_t)time_running(strip, number, work->at - work->interval_ns, work->at);
            }
        }
        sim_time from = parts_axis_at(&strip->axis, strip->axis.x + i);
        sim_time until = parts_axis_at(&strip->axis, strip->axis.x + i + 1) + 1;
        uint64_t full = facts_scale((uint64_t)time_running(strip, number, from, until), HEIGHT_FULL,
                                    (uint64_t)(until - from));
        if (all > 0 && done > 0)
            high[i] = (int16_t)(done < all ? facts_scale(done, full, all) : full);
    }
    char name[128];
    snprintf(name, sizeof name, "%s speed", vm->name);
    strip_label(strip, name, "of 100%");
    draw_stairs(strip, low, high, INK_GRID);
    draw_outline(strip, high, INK_RUNNING);
}

/* Assigned memory as an area and demand as a line; what is lacking between them is an alarm. The
 * figures of the present instant stand above. `all` is the memory of a node, or 0. */
static void draw_memory(const struct strip *whole, const char *owner,
                        const struct history_memory *memory, uint64_t all)
{
    const struct view *view = whole->view;
    struct strip strip = *whole;
    struct box figures = parts_cut_top(&strip.box, parts_em(view, 12));
    int16_t none[STRIP_WIDTH_MAX] = {0}, assigned[STRIP_WIDTH_MAX], demand[STRIP_WIDTH_MAX],
            higher[STRIP_WIDTH_MAX];
    uint64_t most = all > 0 ? all : 1;
    for (int32_t i = 0; i < strip.axis.width; i++) {
        struct history_memory_change then =
            history_memory_at(memory, parts_axis_at(&strip.axis, strip.axis.x + i));
        most = then.assigned > most ? then.assigned : most;
        most = then.demand > most ? then.demand : most;
    }
    most = strip_scale(whole, "memory", owner, most);
    for (int32_t i = 0; i < strip.axis.width; i++) {
        struct history_memory_change then =
            history_memory_at(memory, parts_axis_at(&strip.axis, strip.axis.x + i));
        assigned[i] = (int16_t)facts_scale(then.assigned, HEIGHT_FULL, most);
        demand[i] = (int16_t)facts_scale(then.demand, HEIGHT_FULL, most);
        higher[i] = (int16_t)(demand[i] > assigned[i] ? demand[i] : assigned[i]);
    }
    char name[128], figure[REPORT_FIGURE_BYTES], scale[REPORT_FIGURE_BYTES + 8];
    snprintf(name, sizeof name, "%s memory", owner);
    snprintf(scale, sizeof scale, "up to %s", report_size(most, figure));
    strip_label(whole, name, scale);
    draw_stairs(&strip, none, assigned, INK_GRID);
    draw_stairs(&strip, assigned, higher, INK_ALARM);
    draw_outline(&strip, demand, INK_TEXT);
    struct report_text text = {0};
    struct text_style dim = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    history_add_memory(&text, memory, view->selection->at);
    if (all > 0)
        report_add(&text, ", %s free",
                   report_size(history_memory_at(memory, view->selection->at).free, figure));
    report_add(&text, "; the line is the demand");
    parts_write(strip.display, figures, &dim, text.bytes);
}

void strip_draw_vm_memory(const struct strip *strip, uint32_t number)
{
    const struct history_vm *vm = &strip->history->vms[number];
    draw_memory(strip, vm->name, &vm->memory, 0);
}

void strip_draw_node_memory(const struct strip *strip, uint32_t number)
{
    const struct history_machine *node = &strip->history->machines[number];
    draw_memory(strip, node->name, &node->memory, node->memory_bytes);
}

void strip_draw_video(const struct strip *strip, uint32_t number)
{
    const struct history_video *video = &strip->history->videos[number];
    sim_time left[STRIP_WIDTH_MAX], most = 1;
    int16_t low[STRIP_WIDTH_MAX] = {0}, high[STRIP_WIDTH_MAX];
    for (int32_t i = 0; i < strip->axis.width; i++) {
        uint32_t last = facts_last(video->buffer, video->buffer_count, sizeof video->buffer[0],
                                   parts_axis_at(&strip->axis, strip->axis.x + i));
        left[i] = last == SIM_NONE ? 0 : video->buffer[last].left_ns;
        most = left[i] > most ? left[i] : most;
    }
    most = (sim_time)strip_scale(strip, "video", "", (uint64_t)most);
    for (int32_t i = 0; i < strip->axis.width; i++)
        high[i] = (int16_t)facts_scale((uint64_t)left[i], HEIGHT_FULL, (uint64_t)most);
    char name[128], figure[REPORT_FIGURE_BYTES], scale[REPORT_FIGURE_BYTES + 8];
    snprintf(name, sizeof name, "video of %s",
             video->from == SIM_NONE ? "a VM" : strip->history->machines[video->from].name);
    snprintf(scale, sizeof scale, "%s ahead", report_time(most, figure));
    strip_label(strip, name, scale);
    draw_stairs(strip, low, high, INK_CLIENTS);
    struct strip_blocks blocks;
    blocks.strip = strip;
    blocks.count = 0;
    for (uint32_t i = 0; i < video->buffer_count; i++) {
        if (!video->buffer[i].stalled || (i > 0 && video->buffer[i - 1].stalled))
            continue;
        uint32_t end = i;
        while (end < video->buffer_count && video->buffer[end].stalled)
            end++;
        sim_time until = end < video->buffer_count ? video->buffer[end].at : strip->history->end;
        strip_block(&blocks, video->buffer[i].at, until, INK_ALARM,
                    report_time(until - video->buffer[i].at, figure));
    }
    strip_say_blocks(&blocks);
}

static struct history_snapshots snapshots_at(const struct history_vm *vm, sim_time at)
{
    uint32_t last = facts_last(vm->snapshots, vm->snapshot_count, sizeof *vm->snapshots, at);
    return last != SIM_NONE ? vm->snapshots[last] : (struct history_snapshots){0};
}

/* The space that snapshots take, in another colour during merges. */
void strip_draw_snapshots(const struct strip *strip, uint32_t number)
{
    const struct history_vm *vm = &strip->history->vms[number];
    struct strip area = *strip;
    struct box figures = parts_cut_top(&area.box, parts_em(strip->view, 12));
    int16_t none[STRIP_WIDTH_MAX] = {0}, all[STRIP_WIDTH_MAX], merging[STRIP_WIDTH_MAX];
    uint64_t most = 0;
    for (int32_t i = 0; i < area.axis.width; i++) {
        uint64_t bytes = snapshots_at(vm, parts_axis_at(&area.axis, area.axis.x + i)).bytes;
        most = bytes > most ? bytes : most;
    }
    most = strip_scale(strip, "snapshots", vm->name, most);
    for (int32_t i = 0; i < area.axis.width; i++) {
        struct history_snapshots then =
            snapshots_at(vm, parts_axis_at(&area.axis, area.axis.x + i));
        all[i] = (int16_t)facts_scale(then.bytes, HEIGHT_FULL, most + 1);
        merging[i] = (int16_t)(then.merging ? all[i] : 0);
    }
    char name[128], a[REPORT_FIGURE_BYTES], b[REPORT_FIGURE_BYTES], c[REPORT_FIGURE_BYTES];
    snprintf(name, sizeof name, "%s snapshots", vm->name);
    strip_label(strip, name, report_size(most, a));
    draw_stairs(&area, none, all, INK_STORAGE);
    draw_stairs(&area, none, merging, INK_WARNING);
    struct history_snapshots now = snapshots_at(vm, strip->view->selection->at);
    struct text_style dim = parts_style(strip->view, PARTS_SMALL, INK_TEXT_DIM);
    parts_print(strip->display, figures, &dim, "%s, %s on each disk, %s%s",
                report_plural(now.count, "snapshot", "snapshots", a),
                report_plural(now.depth, "differencing VHD", "differencing VHDs", b),
                report_size(now.bytes, c), now.merging ? ", merging" : "");
}
