/* Strips of what was missing: a VM that is away, pings, requests and disks without an answer (viz/panels/view_strip.h). */
#include "base/report_text.h"
#include "sim/assert.h"
#include "viz/history/failovers.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_strip.h"

#include <stdio.h>
#include <string.h>

/* ---- blocks ------------------------------------------------------------------------------------------------------ */

void strip_block(struct strip_blocks *blocks, sim_time from, sim_time until, enum ink ink,
                 const char *words)
{
    const struct strip *strip = blocks->strip;
    if (until < strip->axis.from || from > strip->axis.until)
        return;
    int32_t left = parts_axis_x(&strip->axis, from), right = parts_axis_x(&strip->axis, until);
    int32_t least = parts_em(strip->view, 2);
    struct box block = {left, strip->box.y, right - left > least ? right - left : least,
                        strip->box.height};
    display_fill(strip->display, block, 0, ink);
    display_hatch(strip->display, block, parts_em(strip->view, 1), INK_PANEL);
    if (blocks->count == STRIP_BLOCKS_MAX)
        return;
    blocks->boxes[blocks->count] = block;
    snprintf(blocks->words[blocks->count++], sizeof blocks->words[0], "%s", words);
}

/* Writes words before their block, where nothing has happened yet; or after it; or else inside it. */
static void say_block(const struct strip *strip, struct box block, const char *words,
                      struct parts_taken *taken)
{
    const struct view *view = strip->view;
    const struct text_style style = parts_style(view, PARTS_SMALL_BOLD, INK_TEXT);
    const int32_t width = display_text_width(words, style.size, style.face);
    const int32_t gap = parts_em(view, 4), high = parts_em(view, 12);
    const int32_t right = strip->axis.x + strip->axis.width;
    struct box place = {block.x - gap - width, strip->box.y, width, strip->box.height};
    bool has_place = place.x >= strip->axis.x && parts_take(taken, parts_inset(place, -2, 0));
    if (!has_place) {
        place.x = block.x + block.width + gap;
        has_place = place.x + width <= right && parts_take(taken, parts_inset(place, -2, 0));
    }
    if (!has_place) {
        place.x = block.x + gap;
        has_place = width + 2 * gap <= block.width;
    }
    if (has_place) {
        display_fill(
            strip->display,
            (struct box){place.x - 1, place.y + (place.height - high) / 2, width + 2, high}, 0,
            INK_PANEL);
        parts_write(strip->display, place, &style, words);
    }
}

void strip_say_blocks(const struct strip_blocks *blocks)
{
    struct parts_taken taken = {.count = blocks->count};
    bool said[STRIP_BLOCKS_MAX] = {false};
    _Static_assert(STRIP_BLOCKS_MAX < PARTS_TAKEN_MAX, "room for labels beside all blocks");
    memcpy(taken.boxes, blocks->boxes, sizeof blocks->boxes[0] * blocks->count);
    for (uint32_t i = 0; i < blocks->count; i++) {
        uint32_t longest = SIM_NONE;
        for (uint32_t j = 0; j < blocks->count; j++) {
            if (!said[j] &&
                (longest == SIM_NONE || blocks->boxes[j].width > blocks->boxes[longest].width))
                longest = j;
        }
        said[longest] = true;
        say_block(blocks->strip, blocks->boxes[longest], blocks->words[longest], &taken);
    }
}

/* ---- a VM that is away, and what it tells the network ------------------------------------------------------------ */

/* Pauses, planned stops and losses each have their colour. */
static void add_outages(struct strip_blocks *blocks, uint32_t vm)
{
    const struct history *history = blocks->strip->history;
    struct failover failover = {0};
    bool more = failover_next_of(history, vm, &failover);
    char figure[REPORT_FIGURE_BYTES];
    for (struct history_outage down = {0}; outage_next(history, vm, &down);) {
        enum ink ink = INK_WARNING;
        if (more && failover.from == down.from) {
            ink = failover.planned ? INK_OFF : INK_ALARM;
            more = failover_next_of(history, vm, &failover);
        }
        strip_block(blocks, down.from, down.until, ink,
                    report_time(down.until - down.from, figure));
    }
}

void strip_draw_away(const struct strip *strip, uint32_t number)
{
    const struct history_vm *vm = &strip->history->vms[number];
    bool with_arp = strcasestr(strip->view->selection->filter, "arp") != NULL;
    char words[128];
    struct strip_blocks blocks;
    blocks.strip = strip;
    blocks.count = 0;
    snprintf(words, sizeof words, "%s downtime", vm->name);
    strip_label(strip, words, with_arp ? "▲ gratuitous ARP" : "");
    add_outages(&blocks, number);
    strip_say_blocks(&blocks);
    if (!with_arp)
        return;
    /* Gratuitous ARPs: small triangles that point at the instant. */
    int32_t side = parts_em(strip->view, 4), last = -side;
    for (uint32_t i = facts_first(vm->announced, vm->announced_count, sizeof vm->announced[0],
                                  strip->axis.from);
         i < vm->announced_count && vm->announced[i] <= strip->axis.until; i++) {
        int32_t x = parts_axis_x(&strip->axis, vm->announced[i]);
        int32_t y = strip->box.y + strip->box.height;
        if (x - last < 2)
            continue;
        last = x;
        display_area(strip->display,
                     (struct point[]){{x, y - side * 2}, {x + side, y}, {x - side, y}}, 3,
                     INK_CLIENTS);
        display_zone(strip->display,
                     &(struct display_zone){.kind = ZONE_HINT,
                                            .box = {x - side, y - 2 * side, 2 * side, 2 * side}},
                     "A gratuitous ARP: the VM tells the network where it is now");
    }
}

/* ---- pings and requests ------------------------------------------------------------------------------------------ */

/* What answers took, instant by instant. */
struct answers {
    const void *items; /* that begin with their instant */
    uint32_t count;
    size_t bytes;
    sim_time (*took)(const void *item); /* SIM_NEVER: there was none */
};

/* The longest that a pixel shows, of those looked at; 0 for none. */
static sim_time longest_of(const struct strip *strip, const struct answers *answers, int32_t x)
{
    uint32_t first,
        count = strip_samples(strip, answers->items, answers->count, answers->bytes, x, &first);
    sim_time most = 0;
    for (uint32_t i = 0; i < count; i += strip_stride(count)) {
        const char *item = (const char *)answers->items + (first + i) * answers->bytes;
        sim_time at, took = answers->took(item);
        memcpy(&at, item, sizeof at);
        bool shown = i > 0 || at < parts_axis_at(&strip->axis, x + 1);
        most = shown && took != SIM_NEVER && took > most ? took : most;
    }
    return most;
}

/* A tick for each, as high as it took, beside the strip's name and scale. Stalls and gaps are
 * not on that scale. */
static void draw_answers(const struct strip *strip, const struct answers *answers, const char *name,
                         enum ink ink)
{
    int32_t bottom = strip->box.y + strip->box.height, thin = parts_em(strip->view, 1);
    int32_t last = -2 * thin;
    sim_time took[STRIP_WIDTH_MAX], most = 1;
    char scale[REPORT_FIGURE_BYTES + sizeof "scale 0 to "], figure[REPORT_FIGURE_BYTES];
    for (int32_t i = 0; i < strip->axis.width; i++) {
        took[i] = longest_of(strip, answers, strip->axis.x + i);
        most = took[i] > most ? took[i] : most;
    }
    const bool has_answers = most > 1;
    most = (sim_time)strip_scale(strip, "answers", name, (uint64_t)most);
    (void)snprintf(scale, sizeof scale, "scale 0 to %s", report_time(most, figure));
    if (parts_width(strip->view, PARTS_SMALL, scale) >
        strip->labels.width - parts_em(strip->view, 6)) {
        (void)snprintf(scale, sizeof scale, "0 to %s", figure);
    }
    const char *none = strip->history->scale > 1 ? "no sample" : "no answer";
    strip_label(strip, name, has_answers ? scale : none);
    for (int32_t i = 0; i < strip->axis.width; i++) {
        if (took[i] == 0 || i - last < 2 * thin)
            continue;
        int32_t high =
            (int32_t)facts_scale((uint64_t)strip->box.height, (uint64_t)took[i], (uint64_t)most);
        high = high < 1 ? 1 : high < strip->box.height ? high : strip->box.height;
        display_fill(strip->display, (struct box){strip->axis.x + i, bottom - high, thin, high}, 0,
                     ink);
        last = i;
    }
}

static sim_time try_took(const void *item)
{
    return ((const struct history_try *)item)->took_ns;
}

void strip_draw_probe(const struct strip *strip, uint32_t number)
{
    const struct history *history = strip->history;
    const struct history_probe *probe = &history->probes[number];
    char name[128], figure[REPORT_FIGURE_BYTES];
    snprintf(name, sizeof name, "%s%s%s%s",
             probe->from == SIM_NONE ? "" : history->machines[probe->from].name,
             probe->from == SIM_NONE ? "" : " ", probe->is_ping ? "pings " : "asks ",
             probe->vm == SIM_NONE ? "" : history->vms[probe->vm].name);
    if (probe->from == SIM_NONE && probe->vm == SIM_NONE && probe->action != SIM_NONE) {
        const char *workload = history->actions[probe->action].name;
        snprintf(name, sizeof name, "client of %s", workload);
        if (parts_width(strip->view, PARTS_SMALL, name) >
            strip->labels.width - parts_em(strip->view, 6)) {
            snprintf(name, sizeof name, "%s", workload);
        }
    }
    if (probe->vm != SIM_NONE && parts_width(strip->view, PARTS_SMALL, name) >
                                     strip->labels.width - parts_em(strip->view, 6)) {
        snprintf(name, sizeof name, "%s %s", history->vms[probe->vm].name,
                 probe->is_ping ? "pings" : "requests");
    }
    draw_answers(
        strip, &(struct answers){probe->tries, probe->try_count, sizeof probe->tries[0], try_took},
        name, INK_CLIENTS);
    struct facts_gap gap;
    struct strip_blocks blocks;
    blocks.strip = strip;
    blocks.count = 0;
    uint32_t next =
        facts_first(probe->tries, probe->try_count, sizeof probe->tries[0], strip->axis.from);
    while (facts_gap(probe, next, &gap) && gap.from <= strip->axis.until) {
        char words[128], lost[REPORT_FIGURE_BYTES];
        sim_time end = gap.until == SIM_NEVER ? history->end : gap.until;
        snprintf(words, sizeof words, "%s · %s %s", report_time(end - gap.from, figure),
                 report_count(gap.last - gap.first + 1, lost),
                 probe->is_ping ? "lost" : "unanswered");
        strip_block(&blocks, gap.from, end, INK_ALARM, words);
        /* Further gaps of the same pixel would show nothing new. */
        int32_t x = parts_axis_x(&strip->axis, end < strip->axis.until ? end : strip->axis.until);
        sim_time after = parts_axis_at(&strip->axis, x + 1);
        next = facts_first(probe->tries, probe->try_count, sizeof probe->tries[0], after);
        next = next > gap.last ? next : gap.last + 1;
    }
    strip_say_blocks(&blocks);
}

/* ---- disks that answer a VM ---------------------------------------------------------------------------------------- */

static sim_time io_took(const void *item)
{
    const struct history_io *io = item;
    return io->longest_ns > 0 ? io->longest_ns : SIM_NEVER;
}

void strip_draw_io(const struct strip *strip, uint32_t number)
{
    const struct history_vm *vm = &strip->history->vms[number];
    char name[128], figure[REPORT_FIGURE_BYTES];
    snprintf(name, sizeof name, "%s disk latency", vm->name);
    draw_answers(strip, &(struct answers){vm->io, vm->io_count, sizeof vm->io[0], io_took}, name,
                 INK_STORAGE);
    /* Failed requests are marks at the top. */
    int32_t side = parts_em(strip->view, 2), last = strip->axis.x - side;
    for (uint32_t i = facts_first(vm->io, vm->io_count, sizeof vm->io[0], strip->axis.from);
         vm->io_failed > 0 && i < vm->io_count && vm->io[i].at <= strip->axis.until; i++) {
        int32_t x = parts_axis_x(&strip->axis, vm->io[i].at);
        if (vm->io[i].failed == 0 || x - last < side)
            continue;
        last = x;
        display_fill(strip->display, (struct box){x, strip->box.y, side, side * 2}, 0, INK_ALARM);
    }
    struct strip_blocks blocks;
    blocks.strip = strip;
    blocks.count = 0;
    for (uint32_t i = 0; i < vm->stall_count; i++)
        strip_block(&blocks, vm->stalls[i].from, vm->stalls[i].until, INK_WARNING,
                    report_time(vm->stalls[i].until - vm->stalls[i].from, figure));
    strip_say_blocks(&blocks);
}
