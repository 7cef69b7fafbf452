#include "viz/panels/view_lacks.h"

#include "base/report_text.h"
#include "sim/basics.h"
#include "viz/history/history_lacks.h"

/* A bar lists so many of its lacks when the mouse points at it. */
#define HINT_LACKS_MAX 6U

/* A kind of lane beside those of `enum lack`. */
#define STORAGE_LINK (LACK_DATA + 1)
/* The subject of a lane that all real hosts share. */
#define REAL_HOSTS (SIM_NONE - 1)

static const char *const lack_words[] = {
    [LACK_NONE] = "harm",        [LACK_RUNNING] = "down",
    [LACK_DISKS] = "no disk",    [LACK_REACHABILITY] = "cut off",
    [LACK_WORK] = "slowed",      [LACK_SERVICES] = "no service",
    [LACK_DATA] = "data unsafe", [STORAGE_LINK] = "path down",
};

/* ---- which lanes there are ---- */

static uint32_t kind_of(const struct history_lack *lack)
{
    return lack->is_of_storage_link ? STORAGE_LINK : (uint32_t)lack->lack;
}

static bool is_between(const struct history_lack *lack, sim_time from, sim_time until)
{
    return lack->until >= from && lack->from <= until;
}

static bool is_in_lane(const struct history_lack *lack, struct lack_lane lane)
{
    return (lane.lacks >> kind_of(lack) & 1) != 0 &&
           (lane.subject == SIM_NONE || lane.subject == lack->subject ||
            (lane.subject == REAL_HOSTS && lack->is_of_system));
}

/* Gives the lack a lane, which it shares with other subjects if `by_kind` is set. Returns false if
 * there was no room, so that the lack has joined the last lane. */
static bool place_lack(struct lack_lanes *lanes, const struct history_lack *lack, uint32_t room,
                       bool by_kind)
{
    uint32_t index = 0;
    for (; index < lanes->count; index++) {
        const struct lack_lane each = lanes->items[index];
        if (is_in_lane(lack, by_kind ? (struct lack_lane){each.lacks, SIM_NONE} : each)) {
            break;
        }
    }
    if (index == lanes->count && index < room) {
        lanes->items[lanes->count++] = (struct lack_lane){.subject = lack->subject};
    }

    struct lack_lane *lane = &lanes->items[min_u32(index, room - 1)];
    lane->lacks |= 1U << kind_of(lack);
    if (lane->subject != lack->subject) {
        lane->subject = SIM_NONE;
    }
    return index < room;
}

struct lack_lanes view_lack_lanes(const struct history *history, sim_time from, sim_time until,
                                  uint32_t room)
{
    struct lack_lanes by_subject = {0};
    struct lack_lanes by_guest = {0}; /* Real hosts share their lanes. */
    struct lack_lanes by_kind = {0};
    bool fits = true;
    bool guests_fit = true;
    room = min_u32(room, VIEW_LACK_LANES_MAX);
    for (uint32_t kind = 0; kind < ARRAY_LENGTH(lack_words) && room > 0; kind++) {
        for (uint32_t i = 0; i < history->lack_count; i++) {
            const struct history_lack *lack = &history->lacks[i];
            if (kind_of(lack) == kind && is_between(lack, from, until)) {
                fits &= place_lack(&by_subject, lack, room, false);
                struct history_lack shared = *lack;
                shared.subject = lack->is_of_system ? REAL_HOSTS : lack->subject;
                guests_fit &= place_lack(&by_guest, &shared, room, false);
                (void)place_lack(&by_kind, lack, room, true);
            }
        }
    }
    if (fits) {
        return by_subject;
    }
    return guests_fit ? by_guest : by_kind;
}

/* ---- bars ---- */

/* The lacks of a lane that overlap or touch on the screen. */
struct bar {
    int32_t left, right;
    int32_t grave_left, grave_right;  /* The part that its grave lacks span. */
    const struct history_lack *worst; /* NULL after the last bar. */
    uint32_t lack_count, subject_count;
    uint32_t
        first_subject; /* The lowest origin, so that the same VMs have one label in all lanes. */
    struct report_text hint;
};

struct drawing {
    struct display *display;
    const struct view *view;
    const struct parts_axis *axis;
    struct lack_lane lane;
    struct box box;
    bool is_subject_named; /* The name of the lane has its subject. */
    uint32_t next_lack;
    uint32_t bar_count;
    uint32_t *last_bars; /* For each origin: the last bar, from 1, in which it was counted. */
    int32_t free_from;   /* Nothing has been drawn to the right of this pixel. */
};

static bool has_several_kinds(struct lack_lane lane)
{
    return (lane.lacks & (lane.lacks - 1)) != 0;
}

/* The list of harms decides. Within an entry, and among lacks that are no harm, the time does. */
static bool is_worse(const struct history_lack *lack, const struct history_lack *other)
{
    return lack->harm != other->harm ? lack->harm < other->harm : lack->lost_ns > other->lost_ns;
}

/* Appends the time that a lack has cost, unless it is a loss in an instant. */
static void add_length(struct report_text *text, const struct history_lack *lack,
                       const char *before)
{
    char figure[REPORT_FIGURE_BYTES];
    if (lack->from < lack->until) {
        report_add(text, "%s%s%s%s%s", text->length > 0 ? ", " : "", before,
                   report_time(lack->lost_ns, figure), lack->lack == LACK_WORK ? " lost" : "",
                   lack->has_ended ? "" : " and not over");
    }
}

static void add_hint(struct report_text *text, const struct history *history,
                     const struct history_lack *lack)
{
    char moment[REPORT_FIGURE_BYTES];
    report_add(text, "%s%s: %s at %s", text->length > 0 ? "\n" : "",
               history_label(history, lack->subject), lack_words[kind_of(lack)],
               report_moment(lack->from, moment));
    add_length(text, lack, "");
    report_add(text, ": %s", lack->reason);
    if (lack->action != SIM_NONE) {
        report_add(text, ", after %s", history->actions[lack->action].name);
    }
}

/* Collects the lane's next bar. The history has its lacks in the order of their starts. */
static struct bar next_bar(struct drawing *drawing)
{
    const struct history *history = drawing->view->history;
    const struct parts_axis *axis = drawing->axis;
    struct bar bar = {
        .left = axis->x + axis->width, .grave_left = INT32_MAX, .first_subject = SIM_NONE};
    drawing->bar_count++;
    for (; drawing->next_lack < history->lack_count; drawing->next_lack++) {
        const struct history_lack *lack = &history->lacks[drawing->next_lack];
        if (!is_in_lane(lack, drawing->lane) || !is_between(lack, axis->from, axis->until)) {
            continue;
        }
        const int32_t least = parts_em(drawing->view, 2);
        const int32_t left = min_i32(parts_axis_x(axis, max_i64(lack->from, axis->from)),
                                     axis->x + axis->width - least);
        if (bar.worst != NULL && left > bar.right) {
            break;
        }

        const int32_t right = parts_axis_x(axis, min_i64(lack->until, axis->until));
        bar.left = min_i32(bar.left, left);
        bar.right = max_i32(bar.right, max_i32(right, left + least));
        if (lack->is_grave) {
            bar.grave_left = min_i32(bar.grave_left, left);
            bar.grave_right = max_i32(bar.grave_right, max_i32(right, left + least));
        }
        if (bar.worst == NULL || is_worse(lack, bar.worst)) {
            bar.worst = lack;
        }
        bar.first_subject = min_u32(bar.first_subject, lack->subject);
        bar.subject_count += drawing->last_bars[lack->subject] != drawing->bar_count;
        drawing->last_bars[lack->subject] = drawing->bar_count;
        if (bar.lack_count++ < HINT_LACKS_MAX) {
            add_hint(&bar.hint, history, lack);
        }
    }
    if (bar.lack_count > HINT_LACKS_MAX) {
        report_add(&bar.hint, "\nand %u more", bar.lack_count - HINT_LACKS_MAX);
    }
    return bar;
}

/* Writes the words into the bar, after it or before it. Returns false if they fit nowhere. */
static bool write_label(struct drawing *drawing, const struct bar *bar, int32_t next_left,
                        const char *words)
{
    const int32_t gap = parts_em(drawing->view, 4);
    const int32_t width = parts_width(drawing->view, PARTS_SMALL, words) + (2 * gap);
    struct text_style style = parts_style(drawing->view, PARTS_SMALL, INK_TEXT);
    struct box place = {bar->left, drawing->box.y, width, drawing->box.height};
    if (width <= bar->right - bar->left) {
        style.ink = INK_TEXT_ON_ACCENT;
    } else if (width <= next_left - bar->right) {
        place.x = bar->right;
    } else if (width <= bar->left - drawing->free_from) {
        place.x = bar->left - width;
    } else {
        return false;
    }
    parts_write(drawing->display, parts_inset(place, gap, 0), &style, words);
    drawing->free_from = place.x + width;
    return true;
}

/* Returns the bar's label without its reason. It has whatever the name of the lane leaves open. */
static struct report_text brief_label(const struct drawing *drawing, const struct bar *bar)
{
    struct report_text text = {0};
    if (!drawing->is_subject_named) {
        const uint32_t subject =
            has_several_kinds(drawing->lane) ? bar->worst->subject : bar->first_subject;
        report_add(&text, "%s", history_label(drawing->view->history, subject));
    }
    if (has_several_kinds(drawing->lane)) {
        report_add(&text, "%s%s", text.length > 0 ? " " : "", lack_words[kind_of(bar->worst)]);
        add_length(&text, bar->worst, "");
        if (bar->lack_count > 1) {
            report_add(&text, " (+%u)", bar->lack_count - 1);
        }
        return text;
    }

    if (bar->subject_count > 1) {
        report_add(&text, " and %u more", bar->subject_count - 1);
    }
    add_length(&text, bar->worst, bar->lack_count > 1 ? "up to " : "");
    return text;
}

static void draw_bar(struct drawing *drawing, const struct bar *bar, int32_t next_left)
{
    const struct box box = {bar->left, drawing->box.y, bar->right - bar->left, drawing->box.height};
    display_fill(drawing->display, box, 0, INK_WARNING);
    if (bar->grave_left < bar->grave_right) {
        display_fill(
            drawing->display,
            (struct box){bar->grave_left, box.y, bar->grave_right - bar->grave_left, box.height}, 0,
            INK_ALARM);
    }
    display_zone(drawing->display, &(struct display_zone){.kind = ZONE_HINT, .box = box},
                 bar->hint.bytes);

    const struct report_text brief = brief_label(drawing, bar);
    struct report_text whole = brief;
    report_add(&whole, "%s%s", brief.length > 0 ? ": " : "", bar->worst->reason);
    char figure[REPORT_FIGURE_BYTES];
    if (!write_label(drawing, bar, next_left, whole.bytes) &&
        !write_label(drawing, bar, next_left, brief.bytes) && bar->lack_count == 1 &&
        bar->worst->is_grave && bar->worst->lost_ns > 0) {
        (void)write_label(drawing, bar, next_left, report_time(bar->worst->lost_ns, figure));
    }
    drawing->free_from = max_i32(drawing->free_from, bar->right);
}

/* Writes the name of the lane. If its subject does not fit there, the bars name the subject. */
static void draw_name(struct drawing *drawing, struct box box)
{
    const struct view *view = drawing->view;
    const struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT);
    const struct lack_lane *lane = &drawing->lane;
    const char *word =
        lack_words[has_several_kinds(*lane) ? LACK_NONE : __builtin_ctz(lane->lacks)];
    struct report_text name = {0};
    if (lane->subject == REAL_HOSTS) {
        parts_print(drawing->display, box, &style, "hosts: %s", word);
        return;
    }
    if (lane->subject != SIM_NONE) {
        report_add(&name, "%s: %s", history_label(view->history, lane->subject), word);
    }
    drawing->is_subject_named =
        name.length > 0 && parts_width(view, PARTS_SMALL, name.bytes) <= box.width;
    parts_write(drawing->display, box, &style, drawing->is_subject_named ? name.bytes : word);
}

void view_lack_lane(struct display *display, const struct view *view, const struct parts_axis *axis,
                    struct lack_lane lane, struct box row)
{
    struct drawing drawing = {.display = display,
                              .view = view,
                              .axis = axis,
                              .lane = lane,
                              .box = row,
                              .free_from = axis->x,
                              .last_bars =
                                  checked_calloc(view->history->label_count, sizeof(uint32_t))};
    draw_name(&drawing, parts_cut_left(&row, max_i32(axis->x - row.x - parts_em(view, 3), 0)));

    struct bar bar = next_bar(&drawing);
    while (bar.worst != NULL) {
        const struct bar next = next_bar(&drawing);
        draw_bar(&drawing, &bar, next.left);
        bar = next;
    }
    free(drawing.last_bars);
}
