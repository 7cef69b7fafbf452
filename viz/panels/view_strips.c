/* Strips: what went on at the same time, one below the other, so that a cause and the gap that it made stand in one column. */
#include "sim/assert.h"
#include "sim/basics.h"
#include "viz/history/history_book.h"
#include "viz/history/history_mirrors.h"
#include "viz/history/history_paths.h"
#include "viz/history/history_replicas.h"
#include "viz/history/history_sites.h"
#include "viz/history/history_volumes.h"
#include "viz/history/outages.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_strip.h"

#include <string.h>

#define LOST          (1u << HISTORY_CLASSES) /* in a set of classes: frames were lost */
#define STRIPS_MAX    16u
#define LOOKS         16u /* at most so many samples of a pixel are looked at */
#define MOUNTS_MAX    3u
#define MIRRORS_MAX   4u
#define AGES_MAX      3u
#define PEEKS         1024u /* samples of a strip that decide whether it is empty */
#define PIXELS        512   /* about the width of a strip */
#define SEEN_PERMILLE 50u   /* less would be a pixel high at most */
#define DISKS_MAX     2u    /* of a node that are shown */

/* ---- for each strip ---------------------------------------------------------------------------------------------- */

uint64_t strip_scale(const struct strip *strip, const char *chart, const char *part, uint64_t most)
{
    struct view_scales *scales = strip->view->scales;
    const uint64_t key = history_hash(chart, strlen(chart)) ^ history_hash(part, strlen(part)) << 1;
    for (uint32_t i = 0; scales != NULL && i < VIEW_SCALES_MAX; i++) {
        if (i == scales->count || scales->keys[i] == key) {
            scales->count += i == scales->count;
            scales->keys[i] = key;
            scales->values[i] = max_u64(scales->values[i], most);
            return scales->values[i];
        }
    }
    return most;
}

void strip_label(const struct strip *strip, const char *name, const char *more)
{
    const struct view *view = strip->view;
    struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT);
    struct text_style dim = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    struct box box = strip->labels;
    int32_t line = parts_em(view, 12);
    parts_cut_right(&box, parts_em(view, 6));
    const char *vm =
        view->selection->vm != SIM_NONE ? strip->history->vms[view->selection->vm].name : "";
    /* What a strip shows matters more than the name of the selected VM before it. */
    if (parts_width(view, PARTS_SMALL, name) > box.width && strncmp(name, vm, strlen(vm)) == 0 &&
        name[strlen(vm)] == ' ')
        name += strlen(vm) + 1;
    if (more[0] == '\0' || box.height < 2 * line) {
        parts_write(strip->display, box, &style, name);
        return;
    }
    box = parts_inset(box, 0, (box.height - 2 * line) / 2);
    parts_write(strip->display, parts_cut_top(&box, line), &style, name);
    parts_write(strip->display, parts_cut_top(&box, line), &dim, more);
}

/* The samples that pixel `x` stands for: from the first that ends in it, or the one it lies in. */
uint32_t strip_samples(const struct strip *strip, const void *items, uint32_t count, size_t bytes,
                       int32_t x, uint32_t *first)
{
    sim_time from = parts_axis_at(&strip->axis, x), until = parts_axis_at(&strip->axis, x + 1);
    *first = facts_first(items, count, bytes, from);
    uint32_t end = facts_first(items, count, bytes, until > from ? until : from + 1);
    return end > *first ? end - *first : *first < count ? 1 : 0;
}

bool strip_shows(const struct strip *strip, int32_t x, sim_time at, sim_time interval_ns)
{
    return at - interval_ns < parts_axis_at(&strip->axis, x + 1);
}

/* Distance between the samples that are looked at. */
uint32_t strip_stride(uint32_t samples)
{
    return samples / LOOKS + 1;
}

/* ---- which strips there are -------------------------------------------------------------------------------------- */

/* Which thing a strip shows, and its least height in tenths of an em. */
struct choice {
    void (*draw)(const struct strip *strip, uint32_t number);
    uint32_t number;
    int32_t tenths;
    uint32_t classes; /* of traffic that it shows, a bit for each */
};

struct choices {
    struct choice items[STRIPS_MAX];
    uint32_t count;
    uint32_t left_out; /* The number of further strips that a limit has kept out of `items`. */
};

static int32_t least_tenths(void (*draw)(const struct strip *, uint32_t))
{
    if (draw == strip_draw_age || draw == strip_draw_extended_age)
        return 36;
    return draw == strip_draw_away ? 24 : 26;
}

static void add(struct choices *choices, void (*draw)(const struct strip *, uint32_t),
                uint32_t number)
{
    if (choices->count < STRIPS_MAX)
        choices->items[choices->count++] = (struct choice){draw, number, least_tenths(draw), 0};
    else
        choices->left_out++;
}

/* The samples that the axes show, and the step at which they are looked at. */
struct peek {
    uint32_t first, end, step;
};

static struct peek peek_at(const struct view *view, const void *items, uint32_t count, size_t bytes)
{
    struct peek peek = {facts_first(items, count, bytes, view->selection->from),
                        facts_first(items, count, bytes, view->selection->until + 1), 1};
    peek.step += peek.end > peek.first ? (peek.end - peek.first) / PEEKS : 0;
    return peek;
}
#define PEEK(view, items, count)    peek_at((view), (items), (count), sizeof *(items))
#define HAS_ANY(view, items, count) (PEEK(view, items, count).first < PEEK(view, items, count).end)

/* The classes of traffic that would be seen on a link's strip, a bit for each. A burst that is
 * much shorter than a pixel is not. */
static uint32_t classes_seen(const struct view *view, const struct history_link *link)
{
    struct peek peek = PEEK(view, link->use, link->use_count);
    sim_time pixel = (view->selection->until - view->selection->from) / PIXELS + 1;
    struct history_use sum = {.at = -1};
    uint32_t classes = 0;
    for (uint32_t i = peek.first; i < peek.end; i += peek.step) {
        const struct history_use *use = &link->use[i];
        if (use->at / pixel != sum.at)
            sum = (struct history_use){.at = use->at / pixel,
                                       .interval_ns =
                                           use->interval_ns > pixel ? use->interval_ns : pixel};
        for (uint32_t class = 0; class < HISTORY_CLASSES; class ++)
            sum.bytes[class] += use->bytes[class] * peek.step;
        if (facts_use_permille(link, &sum) >= SEEN_PERMILLE)
            classes |= 1u << facts_use_class(&sum);
        classes |= use->lost > 0 ? LOST : 0;
    }
    return classes;
}

static bool has_strip(const struct choices *choices, void (*draw)(const struct strip *, uint32_t),
                      uint32_t number)
{
    for (uint32_t i = 0; i < choices->count; i++) {
        if (choices->items[i].draw == draw && choices->items[i].number == number)
            return true;
    }
    return false;
}

static bool add_link(struct choices *choices, const struct view *view, uint32_t number)
{
    uint32_t classes = classes_seen(view, &view->history->links[number]), before = choices->count;
    const uint32_t told = has_strip(choices, strip_draw_path, number) ? 1u << HISTORY_STORAGE : 0;
    if ((classes & ~LOST & ~told) != 0)
        add(choices, strip_draw_link, number);
    if (choices->count > before)
        choices->items[before].classes = classes;
    return choices->count > before;
}

/* What a node sends. Returns the link of these with the longest queue, or SIM_NONE. */
static uint32_t add_links(struct choices *choices, const struct view *view, uint32_t machine)
{
    const struct history *history = view->history;
    uint32_t queue = SIM_NONE;
    uint64_t deepest = 0;
    for (uint32_t i = 0; i < history->link_count; i++) {
        const struct history_link *link = &history->links[i];
        if (link->machine != machine || !link->sends || link->network == SIM_NONE ||
            !add_link(choices, view, i))
            continue;
        struct peek peek = PEEK(view, link->use, link->use_count);
        for (uint32_t j = peek.first; j < peek.end; j += peek.step) {
            queue = link->use[j].queue_bytes > deepest ? i : queue;
            deepest = link->use[j].queue_bytes > deepest ? link->use[j].queue_bytes : deepest;
        }
    }
    return queue;
}

/* The lines; without any, the links of the nodes that act for the VM's sites. */
static void add_lines(struct choices *choices, const struct view *view, uint32_t vm)
{
    const struct history *history = view->history;
    for (uint32_t i = 0; i < 2 * history->line_count; i++) {
        if (history->lines[i / 2].links[i % 2] != SIM_NONE)
            add_link(choices, view, history->lines[i / 2].links[i % 2]);
    }
    for (uint32_t i = 0;
         view->topics != NULL && history->line_count == 0 && i < history->replica_count; i++) {
        const struct history_replica *replica = &history->replicas[i];
        for (uint32_t site = 0; replica->vm == vm && site < replica->site_count; site++) {
            uint32_t machine =
                history_replica_at(replica, view->selection->at)->sites[site].machine;
            if (machine != SIM_NONE)
                add_links(choices, view, machine);
        }
    }
}

/* The node that a VM was on last, or else the first one. */
static uint32_t host_of(const struct history *history, uint32_t vm, sim_time at)
{
    uint32_t last = SIM_NONE;
    if (vm != SIM_NONE)
        last = facts_last(history->vms[vm].stays, history->vms[vm].stay_count,
                          sizeof history->vms[vm].stays[0], at);
    return last == SIM_NONE || history->vms[vm].stays[last].machine == SIM_NONE
               ? 0
               : history->vms[vm].stays[last].machine;
}

static bool is_on_network(const struct history *history, uint32_t machine, uint32_t network)
{
    for (uint32_t i = 0; i < history->link_count; i++) {
        if (history->links[i].machine == machine && history->links[i].network == network)
            return true;
    }
    return false;
}

static bool is_array_beside(const struct history *history, uint32_t origin, uint32_t machine)
{
    for (uint32_t i = 0; i < history->link_count; i++) {
        const struct history_link *link = &history->links[i];
        if (link->machine != SIM_NONE && history->machines[link->machine].array == origin &&
            is_on_network(history, machine, link->network))
            return true;
    }
    return false;
}

/* Whether the strip of a disk would show anything: it is busy enough in the time of some pixel. */
static bool is_seen_busy(const struct view *view, const struct history_disk *disk)
{
    struct peek peek = PEEK(view, disk->use, disk->use_count);
    sim_time pixel = (view->selection->until - view->selection->from) / PIXELS + 1;
    sim_time number = -1;
    uint64_t busy = 0;
    for (uint32_t i = peek.first; i < peek.end; i += peek.step) {
        const struct history_disk_use *use = &disk->use[i];
        sim_time interval = use->interval_ns > pixel ? use->interval_ns : pixel;
        busy = use->at / pixel == number ? busy : 0;
        busy += (uint64_t)use->busy_ns * (use->interval_ns < pixel ? peek.step : 1);
        number = use->at / pixel;
        if (facts_scale(busy, 1000, (uint64_t)interval) >= SEEN_PERMILLE)
            return true;
    }
    return false;
}

/* The busiest disks of the VM's node, and of the arrays on its networks. */
static void add_busiest(struct choices *choices, const struct view *view, uint32_t machine)
{
    const struct history *history = view->history;
    for (uint32_t shown = 0, last = SIM_NONE; shown < DISKS_MAX; shown++) {
        uint32_t most = SIM_NONE;
        for (uint32_t i = 0; i < history->disk_count; i++) {
            const struct history_disk *disk = &history->disks[i];
            bool here = disk->owner == history->machines[machine].origin ||
                        is_array_beside(history, disk->owner, machine);
            bool left = last == SIM_NONE || disk->use_count < history->disks[last].use_count ||
                        (disk->use_count == history->disks[last].use_count && i > last);
            if (here && left && is_seen_busy(view, disk) &&
                (most == SIM_NONE || disk->use_count > history->disks[most].use_count))
                most = i;
        }
        if (most == SIM_NONE)
            return;
        add(choices, strip_draw_disk, most);
        last = most;
    }
}

/* Whether the axes show a time in which it is not direct, after it first was available. */
static bool is_disturbed(const struct view *view, const struct history_mount *mount)
{
    bool began = false;
    for (uint32_t i = 0; i < mount->change_count && mount->changes[i].at <= view->selection->until;
         i++) {
        enum history_way way = mount->changes[i].way;
        bool shows =
            i + 1 == mount->change_count || mount->changes[i + 1].at > view->selection->from;
        began = began || way == HISTORY_DIRECT || way == HISTORY_REDIRECTED;
        if (began && shows && way != HISTORY_DIRECT)
            return true;
    }
    return false;
}

/* For how much of the time that the axes show it lacks a copy. Being offline outweighs that. */
static uint64_t trouble_of(const struct history_mirror *mirror, const struct selection *selection)
{
    const struct history_health *end = mirror->changes + mirror->change_count;
    uint64_t trouble = 0;
    for (const struct history_health *each = history_health_at(mirror, selection->from);
         each < end && each->at <= selection->until; each++) {
        const sim_time from = each->at > selection->from ? each->at : selection->from,
                       until = each + 1 < end && each[1].at < selection->until ? each[1].at
                                                                               : selection->until;
        trouble += each->health != POOL_HEALTHY ? (uint64_t)(until - from) + 1 : 0;
        trouble |= (uint64_t)(each->health >= POOL_NO_COPY) << 63;
    }
    return trouble;
}

/* The mirrors with the most trouble. */
static void add_mirrors(struct choices *choices, const struct view *view)
{
    struct {
        uint64_t trouble;
        uint32_t number;
    } worst[MIRRORS_MAX + 1] = {{0}};
    for (uint32_t i = 0; i < view->history->mirror_count; i++) {
        const uint64_t trouble = trouble_of(&view->history->mirrors[i], view->selection);
        uint32_t at = MIRRORS_MAX;
        for (; at > 0 && worst[at - 1].trouble < trouble; at--) {
            worst[at] = worst[at - 1];
        }
        worst[at].trouble = trouble;
        worst[at].number = i;
        choices->left_out += worst[MIRRORS_MAX].trouble > 0;
    }
    for (uint32_t i = 0; i < MIRRORS_MAX && worst[i].trouble > 0; i++) {
        add(choices, strip_draw_mirror, worst[i].number);
    }
}

/* Shared volumes to which something happened: on the VM's node, then on the others. */
static void add_mounts(struct choices *choices, const struct view *view, uint32_t machine)
{
    const struct history *history = view->history;
    uint32_t end = choices->count + MOUNTS_MAX;
    for (int others = 0; others < 2; others++) {
        for (uint32_t i = 0; i < history->mount_count; i++) {
            const struct history_mount *mount = &history->mounts[i];
            if ((mount->machine != machine) != others || !is_disturbed(view, mount) ||
                !history_mount_is_used(history, mount))
                continue;
            if (choices->count < end)
                add(choices, strip_draw_mount, i);
            else
                choices->left_out++;
        }
    }
}

static bool carries_storage(const struct view *view, const struct history_link *link)
{
    const struct peek peek = PEEK(view, link->use, link->use_count);
    for (uint32_t i = peek.first; i < peek.end; i += peek.step) {
        if (link->use[i].bytes[HISTORY_STORAGE] > 0)
            return true;
    }
    return false;
}

/* Returns whether the link belongs to a path of a guest that logs in to an array itself. */
static bool is_of_guest_path(const struct view *view, const struct history_link *link)
{
    const struct history *history = view->history;
    for (uint32_t i = 0; i < history->path_count; i++) {
        if (history->paths[i].network == link->network &&
            host_of(history, history->paths[i].vm, view->selection->at) == link->machine)
            return true;
    }
    return false;
}

/* Returns `machine` if it has a disturbed volume, else the first node that has one, or SIM_NONE. */
static uint32_t disturbed_node(const struct view *view, uint32_t machine)
{
    const struct history *history = view->history;
    uint32_t found = SIM_NONE;
    for (uint32_t i = 0; i < history->mount_count && found != machine; i++) {
        const struct history_mount *mount = &history->mounts[i];
        const bool is_candidate = mount->machine == machine ||
                                  (found == SIM_NONE && history_mount_is_used(history, mount));
        if (is_candidate && is_disturbed(view, mount))
            found = mount->machine;
    }
    return found;
}

/* Adds the links of the paths of guests, and those on which a node with a disturbed volume has
 * done I/O. Those of `machine` come first. */
static void add_paths(struct choices *choices, const struct view *view, uint32_t machine)
{
    const struct history *history = view->history;
    const uint32_t disturbed = disturbed_node(view, machine);
    for (int others = 0; others < 2; others++) {
        for (uint32_t i = 0; i < history->link_count; i++) {
            const struct history_link *link = &history->links[i];
            if (link->sends && link->machine != SIM_NONE && link->network != SIM_NONE &&
                (link->machine != machine) == others &&
                (is_of_guest_path(view, link) ||
                 (link->machine == disturbed && carries_storage(view, link))))
                add(choices, strip_draw_path, i);
        }
    }
}

static bool has_loss(const struct history_replica *replica, bool extended)
{
    for (uint32_t i = 0; i < replica->loss_count; i++) {
        if (replica->losses[i].is_extended == extended)
            return true;
    }
    return false;
}

/* Adds the ages of replicas, that of the selected VM first. */
static void add_ages(struct choices *choices, const struct view *view, bool only_losses)
{
    const struct history *history = view->history;
    const uint32_t end = choices->count + AGES_MAX;
    for (int others = 0; others < 2; others++) {
        for (uint32_t i = 0; i < history->replica_count; i++) {
            const struct history_replica *replica = &history->replicas[i];
            if ((replica->vm != view->selection->vm) != others)
                continue;
            for (int extended = 0; extended <= (replica->site_count == HISTORY_SITES); extended++) {
                if (only_losses && !has_loss(replica, extended))
                    continue;
                if (choices->count < end)
                    add(choices, extended ? strip_draw_extended_age : strip_draw_age, i);
                else
                    choices->left_out++;
            }
        }
    }
}

static void add_downtime(struct choices *choices, const struct view *view, uint32_t vm)
{
    for (struct history_outage down = {0}; outage_next(view->history, vm, &down);) {
        if (down.until >= view->selection->from && down.from <= view->selection->until) {
            add(choices, strip_draw_away, vm);
            return;
        }
    }
}

/* Those of the selected VM; where it has none, any. */
static void add_clients(struct choices *choices, const struct view *view, uint32_t vm)
{
    const struct history *history = view->history;
    uint32_t before = choices->count;
    for (int any = 0; any < 2 && choices->count == before; any++) {
        for (uint32_t i = 0; i < history->probe_count && choices->count < before + 3; i++) {
            const struct history_probe *probe = &history->probes[i];
            if (HAS_ANY(view, probe->tries, probe->try_count) &&
                (any || probe->vm == vm || probe->vm == SIM_NONE))
                add(choices, strip_draw_probe, i);
        }
        for (uint32_t i = 0; i < history->video_count && choices->count < before + 4; i++) {
            if (any || history->videos[i].vm == vm || history->videos[i].vm == SIM_NONE)
                add(choices, strip_draw_video, i);
        }
    }
}

static void add_memory(struct choices *choices, const struct view *view, uint32_t number,
                       uint32_t host)
{
    const struct history_vm *vm = &view->history->vms[number];
    if (vm->memory.count > 0) {
        add(choices, strip_draw_vm_memory, number);
        add(choices, strip_draw_node_memory, host);
    }
    /* Where memory is tracked, the speed shows what a shortage costs. */
    if ((vm->memory.count > 0 || view->selection->shows_details) &&
        HAS_ANY(view, vm->work, vm->work_count))
        add(choices, strip_draw_work, number);
}

static void add_disks(struct choices *choices, const struct view *view, uint32_t number,
                      uint32_t host)
{
    const struct history_vm *vm = &view->history->vms[number];
    if (vm->copy_bytes_max > 0 && HAS_ANY(view, vm->copies, vm->copy_count))
        add(choices, strip_draw_copy, number);
    if (vm->snapshot_count > 0 && vm->snapshots[0].at <= view->selection->until)
        add(choices, strip_draw_snapshots, number);
    if (HAS_ANY(view, vm->io, vm->io_count) ||
        history_stalled_since(vm, view->selection->from) != SIM_NEVER) {
        add(choices, strip_draw_io, number);
        add_busiest(choices, view, host);
    }
}

/* Those that are not empty, in the order in which they give way when there is little room: the last goes first. */
static void choose(struct choices *choices, const struct view *view)
{
    static const enum strip_topic all[] = {STRIPS_GUEST, STRIPS_REPLICAS, STRIPS_VOLUMES,
                                           STRIPS_DISKS, STRIPS_MEMORY,   STRIPS_LINKS,
                                           STRIPS_LINES, STRIPS_END};
    const struct history *history = view->history;
    uint32_t vm = view->selection->vm, host = host_of(history, vm, view->selection->at);
    uint32_t move = vm == SIM_NONE ? SIM_NONE : history_move_of(history, vm, view->selection->at);
    bool moves = move != SIM_NONE && history->moves[move].source != SIM_NONE &&
                 history->moves[move].until >= view->selection->from &&
                 history->moves[move].from <= view->selection->until;
    uint32_t queue = SIM_NONE;
    if (history->machine_count == 0)
        return;
    for (const enum strip_topic *topic = view->topics != NULL ? view->topics : all;
         *topic != STRIPS_END; topic++) {
        if (*topic == STRIPS_GUEST && vm != SIM_NONE)
            add_downtime(choices, view, vm);
        if (*topic == STRIPS_GUEST || *topic == STRIPS_CLIENTS)
            add_clients(choices, view, vm);
        if (*topic == STRIPS_MEMORY && vm != SIM_NONE)
            add_memory(choices, view, vm, host);
        if (*topic == STRIPS_DISKS && vm != SIM_NONE)
            add_disks(choices, view, vm, host);
        if (*topic == STRIPS_VOLUMES) {
            add_mirrors(choices, view);
            add_mounts(choices, view, host);
        }
        if (*topic == STRIPS_PATHS)
            add_paths(choices, view, host);
        if (*topic == STRIPS_REPLICAS || *topic == STRIPS_LOSSES)
            add_ages(choices, view, *topic == STRIPS_LOSSES);
        if (*topic == STRIPS_LINKS)
            queue = add_links(choices, view, moves ? history->moves[move].source : host);
        if (*topic == STRIPS_LINES)
            add_lines(choices, view, vm);
    }
    if (queue != SIM_NONE && view->selection->shows_details)
        add(choices, strip_draw_queue, queue);
}

/* What the colours of links mean, beside the title. */
static void draw_legend(struct display *display, const struct view *view, uint32_t classes,
                        struct box row)
{
    enum ink last = INK_NONE;
    for (enum history_class class = 0; class < HISTORY_CLASSES; class ++) {
        const struct parts_sample sample = {.ink = parts_class_ink(view->history, class)};
        if ((classes >> class & 1) != 0 && sample.ink != last) {
            parts_legend(display, view, &row, &sample, parts_class_word(view->history, class));
            last = sample.ink;
        }
    }
    if ((classes & LOST) != 0)
        parts_legend(display, view, &row, &(struct parts_sample){.ink = INK_ALARM}, "lost frames");
}

/* Writes how many strips are not shown at the right end of `row`, which loses that room. */
static void write_left_out(struct display *display, const struct view *view, struct box *row,
                           uint32_t count)
{
    const struct text_style dim = parts_aligned(view, PARTS_SMALL, INK_TEXT_DIM, DISPLAY_END);
    char figure[REPORT_FIGURE_BYTES];
    struct report_text brief = {0};
    struct report_text whole = {0};
    report_add(&brief, "+%u", count);
    report_add(&whole, "%s not shown",
               report_plural(count, "more row is", "more rows are", figure));
    const char *words =
        parts_fitting(view, PARTS_SMALL, row->width / 3, PARTS_WORDINGS(whole.bytes, brief.bytes));
    const int32_t width = parts_width(view, PARTS_SMALL, words) + parts_em(view, 6);
    parts_write(display, parts_cut_right(row, width), &dim, words);
}

/* How many strips there is room for, and how much higher than its least height each may be. */
static uint32_t fit(const struct view *view, const struct choices *choices, int32_t height,
                    int32_t gap, int32_t *extra)
{
    int32_t needed = -gap, most = parts_em(view, 60);
    uint32_t count = 0;
    for (; count < choices->count; count++) {
        int32_t more = parts_em(view, choices->items[count].tenths) + gap;
        if (needed + more > height)
            break;
        needed += more;
    }
    *extra = count == 0 ? 0 : (height - needed) / (int32_t)count;
    *extra = *extra < most ? *extra : most;
    return count;
}

int32_t view_strips_height(const struct view *view)
{
    struct choices choices = {.count = 0};
    choose(&choices, view);
    int32_t height = parts_em(view, 10 + 17 + 14); /* edges, title, labels of the axis */
    for (uint32_t i = 0; i < choices.count; i++)
        height += parts_em(view, choices.items[i].tenths + 4 + 8);
    return choices.count > 0 ? height : 0;
}

/* Ends the axis with the run, which may be the shorter of two, and says so in the rest of `area`. */
static void end_with_run(struct strip *strip, struct box area)
{
    struct parts_axis *axis = &strip->axis;
    const sim_time end = strip->history->end;
    const int32_t wide = parts_axis_x(axis, end) - axis->x;
    struct text_style dim = parts_aligned(strip->view, PARTS_SMALL, INK_TEXT_DIM, DISPLAY_MIDDLE);
    if (end >= axis->until || wide < 1)
        return;
    *axis = (struct parts_axis){axis->x, wide, axis->from, end};
    parts_cut_left(&area, wide);
    display_fill(strip->display, area, 0, INK_BACKGROUND);
    parts_write(strip->display, area, &dim,
                parts_fitting(strip->view, PARTS_SMALL, area.width,
                              PARTS_WORDINGS("This run has ended.", "ended")));
}

void view_strips(struct display *display, const struct view *view, struct box box)
{
    static const char title[] = "Activity";
    struct strip strip = {.display = display, .view = view, .history = view->history};
    struct box inner = parts_panel(display, view, box, title), labels;
    struct choices choices = {.count = 0};
    choose(&choices, view);
    strip.axis = parts_axis_place(view, &inner, &labels);
    if (strip.axis.width > STRIP_WIDTH_MAX)
        strip.axis.width = STRIP_WIDTH_MAX;
    struct box below = parts_cut_bottom(&inner, view->above_timeline ? 0 : parts_em(view, 14));
    parts_axis_labels(display, view, &strip.axis, below);
    parts_axis_grid(display, view, &strip.axis, inner.y, inner.y + inner.height);
    parts_axis_zone(display, &strip.axis, labels.y, below.y);
    end_with_run(&strip, inner);
    inner.width = strip.axis.width;
    int32_t gap = parts_em(view, 4), extra;
    /* In a low panel, strips give up the second line of their labels, unless it names a NIC. */
    bool is_low = fit(view, &choices, inner.height, gap, &extra) < 3;
    if (is_low && view->above_timeline && view->history->lack_count > 0 && choices.count > 1 &&
        choices.items[0].draw == strip_draw_away) {
        /* The timeline below has the downtime too. */
        choices.count--;
        memmove(choices.items, choices.items + 1, choices.count * sizeof *choices.items);
    }
    for (struct choice *each = choices.items; is_low && each < choices.items + choices.count;
         each++) {
        if (each->draw == strip_draw_away || each->draw == strip_draw_probe ||
            (each->draw == strip_draw_link && view->history->links[each->number].member == 0))
            each->tenths = 14;
    }
    uint32_t count = fit(view, &choices, inner.height, gap, &extra);
    uint32_t classes = 0;
    for (uint32_t i = 0; i < count; i++)
        classes |= choices.items[i].classes;
    struct box head = parts_beside_title(view, box, title);
    const uint32_t left_out = choices.left_out + choices.count - count;
    if (left_out > 0)
        write_left_out(display, view, &head, left_out);
    draw_legend(display, view, classes, head);
    display_clip(display, box);
    for (uint32_t i = 0; i < count; i++) {
        strip.box = parts_cut_top(&inner, parts_em(view, choices.items[i].tenths) + extra);
        strip.labels = (struct box){labels.x, strip.box.y, labels.width, strip.box.height};
        parts_cut_top(&inner, gap);
        int32_t bottom = strip.box.y + strip.box.height;
        display_line(
            display,
            (struct point[]){{strip.box.x, bottom}, {strip.box.x + strip.box.width, bottom}}, 2, 1,
            0, INK_EDGE);
        choices.items[i].draw(&strip, choices.items[i].number);
    }
    parts_axis_now(display, view, &strip.axis, labels.y, below.y);
    display_unclip(display);
}
