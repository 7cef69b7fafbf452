#include "viz/panels/view_parts.h"

#include "sim/assert.h"
#include "viz/history/history_book.h"
#include "viz/history/history_replicas.h"
#include "viz/history/host_conditions.h"

#include <stdio.h>
#include <string.h>

#define WORDS_BYTES 1024u

const struct history_move *view_move(const struct view *view)
{
    const struct selection *selection = view->selection;
    const uint32_t number = selection->move == SIM_NONE && selection->vm != SIM_NONE
                                ? history_move_of(view->history, selection->vm, selection->at)
                                : selection->move;
    const struct history *history = view->history;
    const struct history_move *found = number != SIM_NONE ? &history->moves[number] : NULL;
    /* A VM that never moves may be the hypervisor of a nested guest that does. */
    for (uint32_t i = 0; number == SIM_NONE && i < history->move_count; i++) {
        const struct history_move *move = &history->moves[i];
        if (history->vms[move->vm].is_nested && (found == NULL || move->ordered <= selection->at))
            found = move;
    }
    return found;
}

/* ---- lengths and boxes ------------------------------------------------------------------------------------------- */

int32_t parts_em(const struct view *view, int32_t tenths)
{
    SIM_ASSERT(view->text > 0);
    int32_t length = (view->text * tenths + 5) / 10;
    return length > 0 ? length : 1;
}

struct box parts_inset(struct box box, int32_t across, int32_t down)
{
    struct box inner = {box.x + across, box.y + down, box.width - 2 * across,
                        box.height - 2 * down};
    inner.width = inner.width > 0 ? inner.width : 0;
    inner.height = inner.height > 0 ? inner.height : 0;
    return inner;
}

static int32_t at_most(int32_t length, int32_t limit)
{
    return length < 0 ? 0 : length < limit ? length : limit;
}

struct box parts_cut_top(struct box *rest, int32_t height)
{
    struct box taken = *rest;
    taken.height = at_most(height, rest->height);
    rest->y += taken.height;
    rest->height -= taken.height;
    return taken;
}

struct box parts_cut_bottom(struct box *rest, int32_t height)
{
    struct box taken = *rest;
    taken.height = at_most(height, rest->height);
    rest->height -= taken.height;
    taken.y = rest->y + rest->height;
    return taken;
}

struct box parts_cut_left(struct box *rest, int32_t width)
{
    struct box taken = *rest;
    taken.width = at_most(width, rest->width);
    rest->x += taken.width;
    rest->width -= taken.width;
    return taken;
}

struct box parts_cut_right(struct box *rest, int32_t width)
{
    struct box taken = *rest;
    taken.width = at_most(width, rest->width);
    rest->width -= taken.width;
    taken.x = rest->x + rest->width;
    return taken;
}

bool parts_holds(struct box box, struct point at)
{
    return at.x >= box.x && at.x < box.x + box.width && at.y >= box.y && at.y < box.y + box.height;
}

bool parts_meet(struct box a, struct box b)
{
    return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height &&
           b.y < a.y + a.height;
}

/* ---- texts ------------------------------------------------------------------------------------------------------- */

struct text_style parts_style(const struct view *view, enum parts_text text, enum ink ink)
{
    return parts_aligned(view, text, ink, DISPLAY_START);
}

struct text_style parts_aligned(const struct view *view, enum parts_text text, enum ink ink,
                                enum display_align align)
{
    static const struct {
        int32_t tenths;
        enum display_face face;
    } looks[] = {
        [PARTS_SMALL] = {9, DISPLAY_PLAIN}, [PARTS_PLAIN] = {10, DISPLAY_PLAIN},
        [PARTS_BOLD] = {10, DISPLAY_BOLD},  [PARTS_SMALL_BOLD] = {9, DISPLAY_BOLD},
        [PARTS_MONO] = {9, DISPLAY_MONO},   [PARTS_LARGE] = {15, DISPLAY_BOLD},
    };
    return (struct text_style){.size = parts_em(view, looks[text].tenths),
                               .face = looks[text].face,
                               .align = align,
                               .ink = ink};
}

int32_t parts_width(const struct view *view, enum parts_text text, const char *words)
{
    struct text_style style = parts_style(view, text, INK_TEXT);
    return display_text_width(words, style.size, style.face);
}

int32_t parts_moment_width(const struct view *view)
{
    sim_time end = view->history->end;
    return parts_width(view, PARTS_SMALL,
                       end < 120 * SIM_S    ? "000.000 s"
                       : end < 3600 * SIM_S ? "00 min 00.000 s"
                                            : "000 h 00 min 00.000 s");
}

size_t parts_family_length(const char *name)
{
    size_t length = strlen(name);
    while (length > 0 && strchr("0123456789-_ ", name[length - 1]) != NULL) {
        length--;
    }
    return length > 0 ? length : strlen(name);
}

const char *parts_fitting(const struct view *view, enum parts_text text, int32_t width,
                          const char *const *wordings)
{
    while (*wordings != NULL && parts_width(view, text, *wordings) > width)
        wordings++;
    return *wordings != NULL ? *wordings : "";
}

int32_t parts_write(struct display *display, struct box box, const struct text_style *style,
                    const char *words)
{
    if (words[0] == '\0' || box.height < style->size)
        return 0;
    int32_t width = display_text_width(words, style->size, style->face);
    if (width > box.width && box.width < 2 * style->size)
        return 0;
    int32_t x = style->align == DISPLAY_START    ? box.x
                : style->align == DISPLAY_MIDDLE ? box.x + box.width / 2
                                                 : box.x + box.width;
    /* Capitals are about 0.73 em high. */
    int32_t baseline = box.y + (box.height + style->size * 73 / 100) / 2;
    return display_text(display, x, baseline, box.width, style, words);
}

int32_t parts_print(struct display *display, struct box box, const struct text_style *style,
                    const char *format, ...)
{
    char words[WORDS_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(words, sizeof words, format, arguments);
    va_end(arguments);
    return parts_write(display, box, style, words);
}

/* How many bytes of `words` fill one line: up to a space, unless its first word is too long; all of them where they fit. */
static size_t line_length(const struct text_style *style, int32_t width, const char *words)
{
    char line[WORDS_BYTES];
    size_t fits = 0;
    if (display_text_width(words, style->size, style->face) <= width)
        return strlen(words);
    for (size_t end = 1;; end++) {
        if (words[end] != ' ' && words[end] != '\0')
            continue;
        if (end >= sizeof line)
            return fits > 0 ? fits : end;
        memcpy(line, words, end);
        line[end] = '\0';
        if (fits > 0 && display_text_width(line, style->size, style->face) > width)
            return fits;
        fits = end;
        if (words[end] == '\0')
            return fits;
    }
}

int32_t parts_wrap(struct display *display, struct box box, const struct text_style *style,
                   const char *words)
{
    int32_t line_height = style->size * 14 / 10, used = 0;
    char line[WORDS_BYTES];
    while (*words != '\0' && used + line_height <= box.height) {
        size_t length = line_length(style, box.width, words);
        /* The last line that there is room for takes all that is left, and is cut. */
        if (used + 2 * line_height > box.height)
            length = strlen(words);
        snprintf(line, sizeof line, "%.*s", (int)length, words);
        if (display != NULL)
            parts_write(display, (struct box){box.x, box.y + used, box.width, line_height}, style,
                        line);
        used += line_height;
        words += length;
        while (*words == ' ')
            words++;
    }
    return used;
}

bool parts_take(struct parts_taken *taken, struct box box)
{
    if (taken->count == PARTS_TAKEN_MAX)
        return false;
    for (uint32_t i = 0; i < taken->count; i++) {
        if (parts_meet(taken->boxes[i], box))
            return false;
    }
    taken->boxes[taken->count++] = box;
    return true;
}

/* ---- surfaces and signs ------------------------------------------------------------------------------------------ */

struct box parts_panel(struct display *display, const struct view *view, struct box box,
                       const char *title)
{
    display_fill(display, box, parts_em(view, 4), INK_PANEL);
    struct box inner = parts_inset(box, parts_em(view, 8), parts_em(view, 5));
    if (title != NULL && title[0] != '\0') {
        struct text_style style = parts_style(view, PARTS_SMALL_BOLD, INK_TEXT_DIM);
        parts_write(display, parts_cut_top(&inner, parts_em(view, 14)), &style, title);
        parts_cut_top(&inner, parts_em(view, 3));
    }
    return inner;
}

struct box parts_beside_title(const struct view *view, struct box panel, const char *title)
{
    struct box inner = parts_inset(panel, parts_em(view, 8), parts_em(view, 5));
    struct box line = parts_cut_top(&inner, parts_em(view, 14));
    parts_cut_left(&line, parts_width(view, PARTS_SMALL_BOLD, title) + parts_em(view, 20));
    return line;
}

void parts_nothing(struct display *display, const struct view *view, struct box box,
                   const char *words)
{
    struct text_style style = parts_aligned(view, PARTS_PLAIN, INK_TEXT_DIM, DISPLAY_MIDDLE);
    int32_t height = parts_em(view, 14);
    int32_t lines = display_text_width(words, style.size, style.face) / (box.width + 1) + 1;
    int32_t above = (box.height - lines * height) / 2;
    struct box middle = box;
    if (above > 0)
        parts_cut_top(&middle, above);
    parts_wrap(display, middle, &style, words);
}

void parts_meter(struct display *display, struct box box, uint32_t permille, enum ink ink)
{
    uint32_t full = permille < 1000 ? permille : 1000;
    int32_t radius = box.height / 2;
    display_fill(display, box, radius, INK_GRID);
    int32_t width = (int32_t)((int64_t)box.width * full / 1000);
    if (full > 0)
        display_fill(
            display,
            (struct box){box.x, box.y, width > box.height ? width : box.height, box.height}, radius,
            ink);
}

/* Replication shares its port with the requests of clients, and older recordings do not count it. */
static bool tells_replication(const struct history *history)
{
    uint32_t kind = recording_kind_find(history->recording, "sample.link");
    bool tells =
        history->replica_count > 0 && history->video_count == 0 && kind != SIM_NONE &&
        history_field(recording_kind(history->recording, kind), "http") < RECORD_VALUES_MAX;
    for (uint32_t i = 0; tells && i < history->probe_count; i++)
        tells = history->probes[i].is_ping;
    for (uint32_t i = 0; tells && i < history->replica_count; i++)
        tells = !history->vms[history->replicas[i].vm].is_nested; /* Its port is not known. */
    return tells;
}

enum ink parts_class_ink(const struct history *history, enum history_class class)
{
    static const enum ink inks[HISTORY_CLASSES] = {INK_MIGRATION, INK_STORAGE, INK_CLUSTER,
                                                   INK_CLIENTS, INK_CLIENTS};
    return class == HISTORY_HTTP && tells_replication(history) ? INK_REPLICA : inks[class];
}

const char *parts_class_word(const struct history *history, enum history_class class)
{
    static const char *const words[HISTORY_CLASSES] = {"migration", "storage", "cluster",
                                                       "clients, other", "replication"};
    const bool is_replication = class == HISTORY_HTTP && tells_replication(history);
    const bool is_mixed = history->replica_count > 0 && !tells_replication(history);
    if (class < HISTORY_CLIENTS || is_replication)
        return words[class];
    for (uint32_t i = 0; i < history->action_count && !is_mixed; i++) {
        if (host_action_is_backup(&history->actions[i]))
            return history->probe_count + history->video_count > 0 ? "backup, clients"
                                                                   : "backup, other";
    }
    return is_mixed ? "clients, replication, other" : words[HISTORY_CLIENTS];
}

enum ink parts_round_ink(uint32_t round)
{
    return (enum ink)(INK_RAMP + (round < INK_RAMP_STEPS ? round : INK_RAMP_STEPS) - (round > 0));
}

enum ink parts_round_text_ink(uint32_t round)
{
    return round <= 4 ? INK_ON_RAMP_LOW : round == 5 ? INK_ON_RAMP_MIDDLE : INK_ON_RAMP_HIGH;
}

void parts_sign(struct display *display, struct box box, enum parts_sign sign, enum ink ink)
{
    int32_t x = box.x, y = box.y, w = box.width, h = box.height, thick = w / 6 + 1;
    switch (sign) {
    case PARTS_CHECK:
        display_line(
            display,
            (struct point[]){{x, y + h / 2}, {x + w * 2 / 5, y + h * 9 / 10}, {x + w, y + h / 10}},
            3, thick, 0, ink);
        break;
    case PARTS_CROSS:
        display_line(display, (struct point[]){{x, y}, {x + w, y + h}}, 2, thick, 0, ink);
        display_line(display, (struct point[]){{x + w, y}, {x, y + h}}, 2, thick, 0, ink);
        break;
    case PARTS_QUESTION:
        display_outline(display, box, w / 2, thick, ink);
        break;
    case PARTS_FLAG:
        display_area(display, (struct point[]){{x, y}, {x + w, y + h / 3}, {x, y + h * 2 / 3}}, 3,
                     ink);
        display_line(display, (struct point[]){{x, y}, {x, y + h}}, 2, thick / 2 + 1, 0, ink);
        break;
    case PARTS_PLAY:
        display_area(display, (struct point[]){{x, y}, {x + w, y + h / 2}, {x, y + h}}, 3, ink);
        break;
    case PARTS_STOP:
        display_fill(display, (struct box){x, y, w / 3, h}, 0, ink);
        display_fill(display, (struct box){x + w - w / 3, y, w / 3, h}, 0, ink);
        break;
    }
}

void parts_sample(struct display *display, struct box box, const struct parts_sample *sample)
{
    if (sample->ink != INK_NONE)
        display_fill(display, box, 0, sample->ink);
    if (sample->hatched)
        display_hatch(display, box, box.height / 8 + 1, sample->over);
    if (sample->outlined)
        display_outline(display, box, 0, box.height / 8 + 1, sample->over);
}

bool parts_legend(struct display *display, const struct view *view, struct box *row,
                  const struct parts_sample *sample, const char *word)
{
    int32_t side = parts_em(view, 8), gap = parts_em(view, 4);
    struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    int32_t width = display_text_width(word, style.size, style.face);
    if (side + gap + width > row->width)
        return false;
    struct box place = parts_cut_left(row, side);
    parts_sample(display, (struct box){place.x, place.y + (place.height - side) / 2, side, side},
                 sample);
    parts_cut_left(row, gap);
    parts_write(display, parts_cut_left(row, width), &style, word);
    parts_cut_left(row, parts_em(view, 12));
    return true;
}

void parts_tip(struct display *display, const struct view *view, struct box whole, struct point at,
               const char *lines)
{
    struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT);
    int32_t width = 0, line_height = parts_em(view, 14), height = 0;
    char line[WORDS_BYTES];
    for (const char *next = lines; *next != '\0'; height += line_height) {
        size_t length = strcspn(next, "\n");
        snprintf(line, sizeof line, "%.*s", (int)length, next);
        int32_t wide = display_text_width(line, style.size, style.face);
        width = wide > width ? wide : width;
        next += length + (next[length] == '\n');
    }
    int32_t pad = parts_em(view, 6), away = parts_em(view, 12);
    width = width < whole.width - 2 * pad ? width : whole.width - 2 * pad;
    struct box tip = {at.x + away, at.y + away, width + 2 * pad, height + 2 * pad};
    if (tip.x + tip.width > whole.x + whole.width)
        tip.x = at.x - away - tip.width;
    if (tip.y + tip.height > whole.y + whole.height)
        tip.y = at.y - away - tip.height;
    tip.x = tip.x > whole.x ? tip.x : whole.x;
    tip.y = tip.y > whole.y ? tip.y : whole.y;
    display_fill(display, tip, parts_em(view, 3), INK_RAISED);
    display_outline(display, tip, parts_em(view, 3), parts_em(view, 1), INK_EDGE);
    struct box inner = parts_inset(tip, pad, pad);
    for (const char *next = lines; *next != '\0';) {
        size_t length = strcspn(next, "\n");
        snprintf(line, sizeof line, "%.*s", (int)length, next);
        parts_write(display, parts_cut_top(&inner, line_height), &style, line);
        next += length + (next[length] == '\n');
    }
}
