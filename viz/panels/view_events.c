/* The list of events around the present instant, a filter, and the values of the one that is open. */
#include "base/report_text.h"
#include "records/frame_text.h"
#include "sim/assert.h"
#include "viz/history/event_words.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_parts.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#define ROWS_MAX    256
#define WORDS_MAX   8u
#define LOOKS_MAX   200000u /* records that are looked at on each side for rows that match */
#define KINDS_KNOWN 1024u

/* In tenths of an em. */
enum { ONE_LINE = 15, TWO_LINES = 26, WORDS_LEAST = 160 };

/* ---- the filter -------------------------------------------------------------------------------------------------- */

struct filter {
    char words[WORDS_MAX][VIEW_FILTER_BYTES];
    uint32_t count;
    uint8_t
        routine[KINDS_KNOWN / 8]; /* kinds that only a filter brings: every ping, every request */
};

/* What there are thousands of while all is well. */
static bool is_routine(const char *name)
{
    static const char *const names[] = {
        "net.icmp_sent",     "net.icmp_reply",   "ping.sent",       "ping.reply",
        "request.sent",      "request.done",     "bulk.progress",   "video.shown",
        "link.totals",       "vm.harvested",     "vm.totals",       "io.done",
        "ledger.durable",    "pc.totals",        "pc.exits",        "pc.clocks",
        "io.stalled",        "cluster.applied",  "group.defined",   "storage.progress",
        "volume.changed",    "volume.mapped",    "volume.unmapped", "volume.carried",
        "replica.sent",      "cluster.network",  "mirror.repair",   "mirror.backlog",
        "net.egress_shared", "replica.step",     "group.moves",     "pool.drive",
        "mirror.state",      "order.commits",    "order.settled",   "io.witnessed",
        "lun.witnessed",     "disk.totals",      "node.totals",     "node.guests",
        "vm.work",           "fault.hits",       "share.writer",    "backup.compared",
        "clock.changed",     "processor.changed"};
    for (uint32_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strcmp(name, names[i]) == 0)
            return true;
    }
    return false;
}

/* ARP and TCP at work. */
static bool is_of_protocols(const char *name)
{
    return strncmp(name, "net.tcp_", 8) == 0 || strcmp(name, "net.arp_announce") == 0 ||
           strcmp(name, "net.switch_learned") == 0 || strcmp(name, "net.stream_checked") == 0 ||
           strcmp(name, "vm.announced") == 0;
}

static void filter_begin(struct filter *filter, const struct history *history, const char *text)
{
    memset(filter, 0, sizeof *filter);
    while (filter->count < WORDS_MAX) {
        text += strspn(text, " ");
        size_t length = strcspn(text, " ");
        if (length == 0)
            break;
        snprintf(filter->words[filter->count++], VIEW_FILTER_BYTES, "%.*s", (int)length, text);
        text += length;
    }
    uint32_t kinds = recording_kind_count(history->recording);
    for (uint32_t i = 0; i < kinds && i < KINDS_KNOWN; i++) {
        const char *name = recording_kind(history->recording, i)->name;
        /* Heartbeats to a node that is down would push all else out of the list. */
        if (is_routine(name) || is_of_protocols(name) ||
            (history->cluster_count + history->replica_count > 0 &&
             strcmp(name, "net.frame_lost") == 0))
            filter->routine[i / 8] |= (uint8_t)(1u << i % 8);
    }
}

/* The event says of the way back of a cable ("node1/lan<") what the one before says of the way out. */
static bool is_way_back(const struct history *history, uint32_t event)
{
    if (event == 0 || event >= history->event_count)
        return false;
    const struct history_event *out = &history->events[event - 1], *back = out + 1;
    const char *one = history_label(history, out->origin);
    const char *other = history_label(history, back->origin);
    size_t length = strcspn(one, ">");
    return out->at == back->at && one[length] == '>' && strncmp(one, other, length) == 0 &&
           strcmp(other + length, "<") == 0 && strcmp(out->words, back->words) == 0;
}

/* Each word is in the name of the kind, in that of the part, or in what the row says. */
static bool filter_passes(const struct filter *filter, const struct history *history,
                          const struct history_event *event)
{
    if (filter->count == 0)
        return !event->is_routine && !is_way_back(history, (uint32_t)(event - history->events)) &&
               (event->kind >= KINDS_KNOWN ||
                !(filter->routine[event->kind / 8] >> event->kind % 8 & 1));
    const char *kind = recording_kind(history->recording, event->kind)->name;
    const char *part = recording_origin(history->recording, event->origin);
    for (uint32_t i = 0; i < filter->count; i++) {
        const char *word = filter->words[i];
        if (strcasestr(kind, word) == NULL && strcasestr(part, word) == NULL &&
            strcasestr(history_label(history, event->origin), word) == NULL &&
            strcasestr(event->words, word) == NULL)
            return false;
    }
    return true;
}

uint32_t view_event_step(const struct history *history, const char *text, uint32_t event,
                         bool forward)
{
    struct filter filter;
    filter_begin(&filter, history, text);
    uint32_t looks = 0;
    /* Steps wrap to SIM_NONE, which is one before 0. */
    for (event += forward ? 1u : UINT32_MAX; event < history->event_count && looks < LOOKS_MAX;
         event += forward ? 1u : UINT32_MAX, looks++) {
        if (filter_passes(&filter, history, &history->events[event]))
            return event;
    }
    return SIM_NONE;
}

/* ---- rows -------------------------------------------------------------------------------------------------------- */

/* Lost pings, frames lost on a dead link: one row tells as much as a hundred. A round or a step of a migration is never like another. */
static bool alike(const struct history *history, uint32_t one, uint32_t other)
{
    const struct history_event *a = &history->events[one], *b = &history->events[other];
    return a->kind == b->kind && a->origin == b->origin && strcmp(a->words, b->words) == 0 &&
           strncmp(recording_kind(history->recording, a->kind)->name, "migration.", 10) != 0;
}

/* Rows from one event on, forwards or backwards, until there are `room`. */
static uint32_t collect(const struct history *history, const struct filter *filter, uint32_t from,
                        int32_t step, uint32_t room, struct view_event_row *rows)
{
    uint32_t count = 0;
    for (uint32_t i = from, looks = 0; i < history->event_count && looks < LOOKS_MAX;
         i += (uint32_t)step, looks++) {
        if (!filter_passes(filter, history, &history->events[i]))
            continue;
        if (count > 0 && alike(history, rows[count - 1].event, i)) {
            rows[count - 1].more++;
            continue;
        }
        if (count == room)
            break;
        rows[count++] = (struct view_event_row){i, 0};
    }
    return count;
}

uint32_t view_event_rows(const struct history *history, const char *text, uint32_t from,
                         struct view_event_row *rows, uint32_t room)
{
    struct filter filter;
    filter_begin(&filter, history, text);
    return collect(history, &filter, from, 1, room, rows);
}

/* What rows show: some up to the present event, then those that follow. */
static uint32_t choose_rows(const struct history *history, const struct filter *filter,
                            uint32_t now, uint32_t room, struct view_event_row *rows)
{
    struct view_event_row before[ROWS_MAX], after[ROWS_MAX];
    uint32_t past = now == SIM_NONE ? 0 : collect(history, filter, now, -1, room, before);
    uint32_t future = collect(history, filter, now == SIM_NONE ? 0 : now + 1, 1, room, after);
    /* Two thirds for what was, unless there is less of one of them. */
    uint32_t wanted = room == 1 ? 1 : room * 2 / 3;
    uint32_t shown = past < wanted ? past : wanted, count = 0;
    if (future < room - shown)
        shown = room - future < past ? room - future : past;
    for (uint32_t i = shown; i-- > 0;)
        rows[count++] = before[i];
    for (uint32_t i = 0; i < future && count < room; i++)
        rows[count++] = after[i];
    return count;
}

/* "round 3 · 7,757 pages"; of a kind that has no phrase its name, and the text. */
static void row_words(const struct history *history, const struct history_event *event, char *out,
                      size_t capacity)
{
    const struct record_kind *kind = recording_kind(history->recording, event->kind);
    bool named = event->words[0] == '\0' || event_phrase(kind) == NULL;
    snprintf(out, capacity, "%s%s%s", named ? kind->name : "",
             named && event->words[0] != '\0' ? ": " : "", event->words);
}

/* Where the instant and the name of a node leave the words too little room, these get a line of their own. */
static int32_t row_height(const struct view *view, int32_t width)
{
    const struct history *history = view->history;
    int32_t for_name = width - parts_moment_width(view) - parts_em(view, WORDS_LEAST);
    for (uint32_t i = 0; i < history->machine_count; i++) {
        if (!history->machines[i].is_client &&
            parts_width(view, PARTS_SMALL, history->machines[i].name) > for_name)
            return parts_em(view, TWO_LINES);
    }
    return parts_em(view, ONE_LINE);
}

static void draw_row(struct display *display, const struct view *view, struct box row,
                     const struct view_event_row *shown, bool is_now)
{
    const struct history *history = view->history;
    const struct history_event *event = &history->events[shown->event];
    const struct box whole = row;
    bool later = event->at > view->selection->at, chosen = event->id == view->selection->event;
    if (chosen || is_now)
        display_fill(display, row, parts_em(view, 2), INK_RAISED);
    if (chosen)
        display_outline(display, row, parts_em(view, 2), parts_em(view, 1), INK_ACCENT);
    if (is_now)
        display_fill(display, (struct box){row.x, row.y, parts_em(view, 2), row.height}, 0,
                     INK_ACCENT);
    struct text_style time = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    struct text_style words = parts_style(view, PARTS_SMALL, later ? INK_TEXT_DIM : INK_TEXT);
    struct text_style part = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    char at[REPORT_FIGURE_BYTES];
    bool has_two = row.height > parts_em(view, ONE_LINE);
    row = parts_inset(row, parts_em(view, has_two ? 5 : 3), has_two ? parts_em(view, 2) : 0);
    const struct box below = parts_cut_bottom(&row, has_two ? row.height / 2 : 0);
    time.align = has_two ? DISPLAY_START : DISPLAY_END;
    parts_write(display, parts_cut_left(&row, parts_moment_width(view)), &time,
                report_moment(event->at, at));
    parts_cut_left(&row, parts_em(view, 6));
    char line[512], more[REPORT_FIGURE_BYTES] = "";
    row_words(history, event, line, sizeof line);
    if (shown->more > 0 && strncmp(event->words, "frame ", strlen("frame ")) == 0) {
        snprintf(line, sizeof line, "%u frames %s", shown->more + 1,
                 event->words + strlen("frame "));
    } else if (shown->more > 0) {
        struct text_style count = parts_aligned(view, PARTS_SMALL_BOLD, words.ink, DISPLAY_END);
        snprintf(more, sizeof more, "× %u", shown->more + 1);
        parts_write(display, parts_cut_right(&row, parts_width(view, PARTS_SMALL_BOLD, more)),
                    &count, more);
        parts_cut_right(&row, parts_em(view, 4));
    }
    char origin[EVENT_WORDS_BYTES];
    snprintf(origin, sizeof origin, "%s", history_label(history, event->origin));
    if (view->selection->filter[0] == '\0' && is_way_back(history, shown->event + 1))
        origin[strcspn(origin, ">")] = '\0';
    int32_t named = parts_width(view, PARTS_SMALL, origin);
    int32_t most = has_two ? row.width : row.width * 3 / 4;
    struct box place = parts_cut_left(&row, named < most ? named : most);
    parts_write(display, place, &part, origin);
    parts_cut_left(&row, parts_em(view, 6));
    parts_write(display, has_two ? below : row, &words, line);
    struct report_text hint = {0}; /* has what the row has no room for */
    report_add(&hint, "%s %s", origin, line);
    display_zone(
        display,
        &(struct display_zone){
            .kind = ZONE_EVENT, .box = whole, .value = (int64_t)event->id, .from = event->at},
        hint.bytes);
}

/* ---- an open event ----------------------------------------------------------------------------------------------- */

struct values {
    struct display *display;
    const struct view *view;
    struct box rest;
};

static void put_value(void *context, const char *name, const char *value)
{
    struct values *values = context;
    const struct view *view = values->view;
    struct text_style dim = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    struct text_style plain = parts_style(view, PARTS_SMALL, INK_TEXT);
    struct box row = parts_cut_top(&values->rest, parts_em(view, 13));
    parts_write(values->display, parts_cut_left(&row, row.width * 4 / 10), &dim, name);
    parts_cut_left(&row, parts_em(view, 4));
    parts_write(values->display, row, &plain, value);
}

void view_event_values(struct history *history, uint32_t event,
                       void (*put)(void *context, const char *name, const char *value),
                       void *context)
{
    const struct record_kind *kind =
        recording_kind(history->recording, history->events[event].kind);
    struct record record;
    if (!history_record(history, event, &record))
        return;
    for (uint32_t i = 0; i < RECORD_VALUES_MAX && kind->fields[i].unit != RECORD_END; i++) {
        char text[EVENT_VALUE_BYTES];
        put(context, kind->fields[i].name, event_value(history->recording, &record, i, text));
    }
    if (kind->text != NULL && record.text[0] != '\0')
        put(context, kind->text, record.text);
}

/* What caused the event: another one in the list, which a click goes to, or a frame, whose headers follow. */
static void draw_cause(struct values *values, const struct history_event *event)
{
    const struct view *view = values->view;
    struct history *history = view->history;
    if (event->cause == 0)
        return;
    uint32_t cause = history_event_find(history, event->cause);
    struct box row = parts_cut_top(&values->rest, parts_em(view, 15));
    struct text_style style = parts_style(view, PARTS_SMALL_BOLD, INK_ACCENT);
    if (cause != SIM_NONE && history->events[cause].id == event->cause) {
        const struct history_event *from = &history->events[cause];
        char at[REPORT_FIGURE_BYTES], words[512], hint[128];
        row_words(history, from, words, sizeof words);
        parts_print(values->display, row, &style, "← because %s %s",
                    recording_origin(history->recording, from->origin), words);
        snprintf(hint, sizeof hint, "Go there, to %s", report_moment(from->at, at));
        display_zone(
            values->display,
            &(struct display_zone){
                .kind = ZONE_CAUSE, .box = row, .value = (int64_t)event->cause, .from = from->at},
            hint);
        return;
    }
    struct recording_frame frame;
    if (!history_frame(history, event->cause, event->at, &frame)) {
        parts_write(values->display, row, &style, "caused by a frame");
        return;
    }
    parts_print(values->display, row, &style, "caused by a frame on %s",
                recording_origin(history->recording, frame.link));
    frame_text(frame.bytes, frame.length, put_value, values);
}

static void draw_open(struct display *display, const struct view *view, struct box box,
                      uint32_t number)
{
    struct history *history = view->history;
    const struct history_event *event = &history->events[number];
    const struct record_kind *kind = recording_kind(history->recording, event->kind);
    display_fill(display, box, parts_em(view, 3), INK_RAISED);
    struct values values = {display, view, parts_inset(box, parts_em(view, 6), parts_em(view, 4))};
    struct text_style bold = parts_style(view, PARTS_SMALL_BOLD, INK_TEXT);
    struct text_style dim = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    display_clip(display, box);
    parts_write(display, parts_cut_top(&values.rest, parts_em(view, 14)), &bold, kind->name);
    struct box meaning = values.rest;
    meaning.height = meaning.height < parts_em(view, 26) ? meaning.height : parts_em(view, 26);
    parts_cut_top(&values.rest, parts_wrap(display, meaning, &dim, kind->meaning));
    view_event_values(history, number, put_value, &values);
    draw_cause(&values, event);
    display_unclip(display);
}

/* ---- the view ---------------------------------------------------------------------------------------------------- */

static void draw_filter(struct display *display, const struct view *view, struct box row)
{
    const struct selection *selection = view->selection;
    int32_t thin = parts_em(view, 1);
    display_fill(display, row, parts_em(view, 3), INK_BACKGROUND);
    display_outline(display, row, parts_em(view, 3), thin,
                    selection->filter_typed ? INK_ACCENT : INK_EDGE);
    display_zone(display, &(struct display_zone){.kind = ZONE_FILTER, .box = row}, NULL);
    struct box inner = parts_inset(row, parts_em(view, 5), 0);
    bool empty = selection->filter[0] == '\0';
    struct text_style style = parts_style(view, PARTS_SMALL, empty ? INK_TEXT_DIM : INK_TEXT);
    int32_t used = parts_write(display, inner, &style,
                               !empty                    ? selection->filter
                               : selection->filter_typed ? ""
                                                         : "Filter: arp, tcp, node2 ... (Ctrl+F)");
    if (selection->filter_typed)
        display_fill(display,
                     (struct box){inner.x + used + thin, row.y + parts_em(view, 3), thin,
                                  row.height - parts_em(view, 6)},
                     0, INK_ACCENT);
}

void view_events(struct display *display, const struct view *view, struct box box)
{
    const struct history *history = view->history;
    const struct selection *selection = view->selection;
    struct box inner = parts_panel(display, view, box, "Events");
    draw_filter(display, view, parts_cut_top(&inner, parts_em(view, 18)));
    parts_cut_top(&inner, parts_em(view, 4));
    uint32_t open = selection->event_open && selection->event != 0
                        ? history_event_find(history, selection->event)
                        : SIM_NONE;
    if (open != SIM_NONE) {
        int32_t high = parts_em(view, 190);
        struct box below =
            parts_cut_bottom(&inner, high < inner.height / 2 ? high : inner.height / 2);
        parts_cut_bottom(&inner, parts_em(view, 4));
        draw_open(display, view, below, open);
    }
    struct filter filter;
    filter_begin(&filter, history, selection->filter);
    uint32_t now = history_event_at(history, selection->at);
    struct view_event_row rows[ROWS_MAX];
    int32_t line = row_height(view, inner.width), room = inner.height / line;
    room = room < ROWS_MAX ? room : ROWS_MAX;
    uint32_t count = choose_rows(history, &filter, now, (uint32_t)room, rows);
    if (count == 0 && room > 0) {
        parts_nothing(display, view, inner,
                      filter.count > 0 ? "No event has all these words." : "No events.");
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        bool is_now = history->events[rows[i].event].at <= selection->at &&
                      (i + 1 == count || history->events[rows[i + 1].event].at > selection->at);
        draw_row(display, view, parts_cut_top(&inner, line), &rows[i], is_now);
    }
}
