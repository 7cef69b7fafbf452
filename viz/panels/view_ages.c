/* viz/panels/view_ages.c - the strip of a replica's age (viz/panels/view_strip.h).
 *
 *     3 min of writes lost [//]
 *         /|    /|    /|     /#
 *       /  |  /  |  /  |   /###
 *
 * The age grows with time, and falls when a cycle arrives. A bar above the teeth spans the writes
 * that a failover has lost. The wait for that failover is grey, and is cut off at the top. */
#include "viz/panels/view_strip.h"

#include "base/report_text.h"
#include "sim/basics.h"
#include "viz/history/history_replicas.h"
#include "viz/history/view_facts.h"

#include <string.h>

#define HEIGHT_FULL 1000U
#define BAR_EM      13

/* The copy that a strip shows. */
struct copy {
    const struct history_replica *replica;
    bool is_extended;
};

static sim_time age_at(struct copy copy, sim_time at)
{
    return history_replica_age(history_replica_at(copy.replica, at), copy.is_extended, at);
}

/* Returns the greatest age in the time of a pixel, but not after `last`. */
static sim_time age_of_pixel(const struct strip *strip, struct copy copy, int32_t x, sim_time last)
{
    const struct history_replica *replica = copy.replica;
    const sim_time until = min_i64(parts_axis_at(&strip->axis, x + 1), last);
    sim_time most = age_at(copy, until);
    uint32_t first = 0;
    const uint32_t count = strip_samples(strip, replica->moments, replica->moment_count,
                                         sizeof *replica->moments, x, &first);
    for (uint32_t i = first; i < first + count; i += strip_stride(count)) {
        if (i > 0 && replica->moments[i].at <= until) {
            most = max_i64(most, history_replica_age(&replica->moments[i - 1], copy.is_extended,
                                                     replica->moments[i].at));
        }
    }
    return most;
}

/* Returns the loss whose last copy the replica has at `at`, until its failover; or NULL. */
static const struct history_loss *loss_at(struct copy copy, sim_time at)
{
    const struct history_replica *replica = copy.replica;
    const sim_time copied = at - age_at(copy, at);
    for (uint32_t i = 0; i < replica->loss_count; i++) {
        const struct history_loss *loss = &replica->losses[i];
        const sim_time last = loss->at - 1;
        if (loss->from <= at && at < loss->at && copied == last - age_at(copy, last)) {
            return loss;
        }
    }
    return NULL;
}

/* Draws a bar for each loss. Returns whether the axis shows any. */
static bool draw_losses(const struct strip *strip, struct copy copy)
{
    const struct history_replica *replica = copy.replica;
    struct strip_blocks blocks;
    blocks.strip = strip;
    blocks.count = 0;
    for (uint32_t i = 0; i < replica->loss_count; i++) {
        const struct history_loss *loss = &replica->losses[i];
        if (loss->is_extended != copy.is_extended) {
            continue;
        }
        struct report_text words = {0};
        char length[REPORT_FIGURE_BYTES];
        char amount[REPORT_FIGURE_BYTES];
        report_add(&words, "%s of writes lost", report_time(loss->until - loss->from, length));
        if (strip->axis.width >= 3 * parts_width(strip->view, PARTS_SMALL_BOLD, words.bytes)) {
            report_add(&words, " (%s)",
                       loss->bytes > 0 ? report_size(loss->bytes, amount)
                                       : report_plural(loss->records, "write", "writes", amount));
        }
        strip_block(&blocks, loss->from, loss->until, INK_ALARM, words.bytes);
    }
    strip_say_blocks(&blocks);
    return blocks.count > 0;
}

/* Writes the greatest age above its tooth, which ends at `x`. `stopped_vm` is NULL, or the name of
 * the VM if the chart has a wait for its failover. */
static void write_peak(const struct strip *strip, struct box row, int32_t x, sim_time age,
                       const char *stopped_vm)
{
    const struct text_style style = parts_style(strip->view, PARTS_SMALL, INK_TEXT);
    struct report_text words = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&words, "at most %s old", report_time(age, figure));
    if (stopped_vm != NULL) {
        report_add(&words, " while %s ran", stopped_vm);
    }
    const int32_t width = parts_width(strip->view, PARTS_SMALL, words.bytes);
    parts_cut_left(&row, max_i32(x - width - row.x, 0));
    parts_write(strip->display, row, &style, words.bytes);
}

/* Returns the name of the site that has the copy, or NULL if that site changes during the run. */
static const char *site_name(struct copy copy)
{
    const char *name = NULL;
    for (uint32_t i = 0; i < copy.replica->moment_count; i++) {
        const struct history_replica_moment *moment = &copy.replica->moments[i];
        const uint32_t site = history_site_of_copy(moment, copy.is_extended);
        if (site >= HISTORY_SITES || moment->sites[site].latest == SIM_NEVER) {
            continue;
        }
        const char *host = moment->sites[site].host;
        const char *present = host != NULL ? host : copy.replica->names[site];
        if (name != NULL && strcmp(name, present) != 0) {
            return NULL;
        }
        name = present;
    }
    return name;
}

/* Writes the name of the strip, with the copy's site if that fits, and its scale. */
static void write_label(const struct strip *strip, struct copy copy, sim_time most)
{
    const int32_t room = strip->labels.width - parts_em(strip->view, 6);
    const char *vm = strip->history->vms[copy.replica->vm].name;
    const char *site = site_name(copy);
    struct report_text name = {0};
    if (site != NULL) {
        report_add(&name, "%s's copy at %s", vm, site);
    }
    if (site != NULL && parts_width(strip->view, PARTS_SMALL, name.bytes) > room) {
        name = (struct report_text){0};
        report_add(&name, "%s at %s", vm, site);
    }
    if (site == NULL || parts_width(strip->view, PARTS_SMALL, name.bytes) > room) {
        name = (struct report_text){0};
        report_add(&name, "%sreplica of %s", copy.is_extended ? "2nd " : "", vm);
    }

    struct report_text scale = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&scale, "age, 0 to %s", report_time(most, figure));
    const bool fits = parts_width(strip->view, PARTS_SMALL, scale.bytes) <= room;
    strip_label(strip, name.bytes, fits && most > 0 ? scale.bytes : "its age");
}

static void draw_age(const struct strip *strip, struct copy copy)
{
    sim_time ages[STRIP_WIDTH_MAX];
    const char *stopped_vm = NULL;
    sim_time most = 0;
    int32_t peak = 0;
    for (int32_t i = 0; i < strip->axis.width; i++) {
        /* The wait for a failover loses nothing more, and would dwarf the teeth. */
        const sim_time at = parts_axis_at(&strip->axis, strip->axis.x + i);
        const struct history_loss *loss = loss_at(copy, at);
        const sim_time last = loss != NULL ? loss->until : SIM_NEVER;
        ages[i] = at < last ? age_of_pixel(strip, copy, strip->axis.x + i, last) : 0;
        if (ages[i] > most) {
            most = ages[i];
            peak = i;
        }
    }
    const sim_time oldest = most;
    most = (sim_time)strip_scale(strip, copy.is_extended ? "second age" : "age",
                                 strip->history->vms[copy.replica->vm].name, (uint64_t)most);
    write_label(strip, copy, most);

    struct strip teeth = *strip;
    struct strip bars = *strip;
    int16_t all[STRIP_WIDTH_MAX];
    int16_t lost[STRIP_WIDTH_MAX];
    int16_t waiting[STRIP_WIDTH_MAX];
    bars.box = parts_cut_top(&teeth.box, parts_em(strip->view, BAR_EM));
    for (int32_t i = 0; i < strip->axis.width; i++) {
        all[i] = (int16_t)facts_scale((uint64_t)ages[i], HEIGHT_FULL, (uint64_t)most);
        lost[i] = 0;
        waiting[i] = 0;
        const sim_time at = parts_axis_at(&strip->axis, strip->axis.x + i);
        const struct history_loss *loss = loss_at(copy, at);
        if (loss != NULL && at >= loss->until) {
            const sim_time shown = min_i64(age_at(copy, at), most);
            waiting[i] = (int16_t)facts_scale((uint64_t)shown, HEIGHT_FULL, (uint64_t)most);
            stopped_vm = strip->history->vms[copy.replica->vm].name;
        } else if (loss != NULL && loss->is_extended == copy.is_extended) {
            lost[i] = all[i];
        }
    }
    strip_fill(&teeth, all, INK_REPLICA);
    strip_fill(&teeth, lost, INK_ALARM);
    strip_fill(&teeth, waiting, INK_OFF);
    if (!draw_losses(&bars, copy) && oldest > 0) {
        write_peak(strip, bars.box, strip->axis.x + peak, oldest, stopped_vm);
    }
}

void strip_draw_age(const struct strip *strip, uint32_t number)
{
    draw_age(strip, (struct copy){&strip->history->replicas[number], false});
}

void strip_draw_extended_age(const struct strip *strip, uint32_t number)
{
    draw_age(strip, (struct copy){&strip->history->replicas[number], true});
}
