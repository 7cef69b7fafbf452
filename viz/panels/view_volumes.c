/* viz/panels/view_volumes.c - shared volumes: a line in the box of each node, a table, and strips over time. */
#include "viz/history/history_volumes.h"
#include "viz/panels/view_scene.h"
#include "viz/panels/view_strip.h"

#include <stdlib.h>
#include <string.h>

#define ROWS_MAX    256u
#define COLUMNS_MAX 64u
#define ROW_EM      15

static enum ink ink_of(const struct history_access *access)
{
    switch (access->way) {
    case HISTORY_DIRECT:
        return INK_GRID;
    case HISTORY_REDIRECTED:
        return INK_WARNING;
    default:
        return INK_ALARM;
    }
}

/* Draws an access as a bar, with the longest wording that fits. `volume` may be NULL. */
static void draw_access(struct display *display, const struct view *view, struct box box,
                        const char *volume, const struct history_access *access)
{
    struct text_style style = parts_style(
        view, PARTS_SMALL, access->way == HISTORY_DIRECT ? INK_TEXT : INK_TEXT_ON_ACCENT);
    struct box inner = parts_inset(box, parts_em(view, 3), 0);
    enum { WHOLE, BRIEF, WITHOUT_VOLUME, WORDINGS };
    display_fill(display, box, 0, ink_of(access));

    for (int wording = WHOLE; wording < WORDINGS; wording++) {
        struct report_text text = {0};
        if (volume != NULL && wording != WITHOUT_VOLUME) {
            report_add(&text, "%s: ", volume);
        } else if (volume != NULL && access->way > HISTORY_REDIRECTED) {
            /* Make clear that the I/O, not the node, is paused or offline. */
            report_add(&text, "I/O ");
        }
        history_add_access(&text, view->history, access, wording != WHOLE);
        if (wording == WHOLE && volume != NULL) {
            display_zone(display, &(struct display_zone){.kind = ZONE_HINT, .box = box},
                         text.bytes);
        }
        if (parts_width(view, PARTS_SMALL, text.bytes) <= inner.width &&
            box.height >= parts_em(view, 12)) {
            parts_write(display, inner, &style, text.bytes);
            return;
        }
    }

    /* None of the wordings fits. */
    if (access->way == HISTORY_DIRECT && access->coordinates) {
        parts_write(display, inner, &style,
                    parts_fitting(view, PARTS_SMALL, inner.width, PARTS_WORDINGS("coord.", "C")));
    } else if (access->way == HISTORY_DIRECT) {
        parts_write(display, inner, &style,
                    parts_fitting(view, PARTS_SMALL, inner.width, PARTS_WORDINGS("online")));
    } else {
        display_hatch(display, box, parts_em(view, 1), INK_PANEL);
    }
}

/* Draws the label of a coordinator that carries the I/O of `count` nodes, such as `first`. */
static void draw_forwarding(struct display *display, const struct view *view, struct box box,
                            uint32_t first, uint32_t count)
{
    const struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT_ON_ACCENT);
    const struct box inner = parts_inset(box, parts_em(view, 3), 0);
    struct report_text plain = {0};
    struct report_text whole = {0};
    if (count == 1) {
        report_add(&plain, "forwards I/O of %s", view->history->machines[first].name);
    } else {
        report_add(&plain, "forwards I/O of %u nodes", count);
    }
    report_add(&whole, "coordinator: %s", plain.bytes);
    display_fill(display, box, 0, INK_WARNING);
    parts_write(display, inner, &style,
                parts_fitting(view, PARTS_SMALL, inner.width,
                              PARTS_WORDINGS(whole.bytes, plain.bytes, "forwards I/O")));
}

void scene_draw_volumes(struct display *display, const struct view *view, uint32_t machine,
                        struct box *rest)
{
    const struct history_mount *mount =
        history_worst_mount(view->history, machine, SIM_NONE, view->selection->at);
    const struct history_access *access =
        mount != NULL ? history_access_at(view->history, mount, view->selection->at) : NULL;
    const bool is_direct = access == NULL || access->way == HISTORY_DIRECT;
    uint32_t first = SIM_NONE;
    const uint32_t served = scene_detours_through(view, machine, &first);
    if (is_direct && served == 0) {
        return;
    }
    /* In a low box the bar shrinks to a stripe in the margin, so that the VMs keep their row. */
    struct box row = {rest->x, rest->y + rest->height, rest->width, parts_em(view, 3)};
    if (rest->height >= parts_em(view, 32)) {
        row = parts_cut_bottom(rest, parts_em(view, 13));
        parts_cut_bottom(rest, parts_em(view, 2));
    }
    if (is_direct) {
        draw_forwarding(display, view, row, first, served);
    } else {
        draw_access(display, view, row, mount->volume, access);
    }
}

/* ---- the table: a row for each volume, a column for each node ---- */

struct table {
    /* The volumes that some node does not reach directly come first. */
    const char *volumes[ROWS_MAX];
    uint32_t nodes[COLUMNS_MAX];
    uint32_t rows, columns;
};

static uint32_t row_of(const struct table *table, const char *volume)
{
    uint32_t row = 0;
    while (row < table->rows && strcmp(table->volumes[row], volume) != 0) {
        row++;
    }
    return row;
}

static uint32_t column_of(const struct table *table, uint32_t node)
{
    uint32_t column = 0;
    while (column < table->columns && table->nodes[column] != node) {
        column++;
    }
    return column;
}

static bool has_mount(const struct history *history, uint32_t machine)
{
    bool found = false;
    for (uint32_t i = 0; i < history->mount_count; i++) {
        found |= history->mounts[i].machine == machine;
    }
    return found;
}

static int by_name(const void *one, const void *other)
{
    return strverscmp(*(const char *const *)one, *(const char *const *)other);
}

/* Returns the table's volumes (rows) and nodes (columns). Volumes to which some node's access is
 * not direct at the selected time come first, and each group is sorted by name. */
static struct table make_table(const struct view *view)
{
    const struct history *history = view->history;
    struct table table = {.rows = 0};
    for (int direct = 0; direct < 2; direct++) {
        uint32_t first = table.rows;
        for (uint32_t i = 0; i < history->mount_count && table.rows < ROWS_MAX; i++) {
            const struct history_mount *mount = &history->mounts[i];
            const struct history_access *access =
                history_access_at(history, mount, view->selection->at);
            if ((direct == 1 || (access != NULL && access->way != HISTORY_DIRECT)) &&
                row_of(&table, mount->volume) == table.rows) {
                table.volumes[table.rows++] = mount->volume;
            }
        }
        qsort((void *)(table.volumes + first), table.rows - first, sizeof *table.volumes, by_name);
    }
    for (uint32_t i = 0; i < history->machine_count && table.columns < COLUMNS_MAX; i++) {
        if (history->machines[i].member != NULL || has_mount(history, i)) {
            table.nodes[table.columns++] = i;
        }
    }
    return table;
}

static int32_t healths_width(const struct view *view, int32_t whole)
{
    int32_t wanted = view->history->mirror_count > 0 ? parts_em(view, 160) : 0;
    return wanted < whole / 4 ? wanted : whole / 4;
}

static int32_t names_width(const struct view *view, const struct table *table, int32_t whole)
{
    int32_t widest = parts_em(view, 80);
    for (uint32_t i = 0; i < table->rows; i++) {
        int32_t width = parts_width(view, PARTS_SMALL_BOLD, table->volumes[i]) + parts_em(view, 8);
        if (width > widest && width <= whole / 4) {
            widest = width;
        }
    }
    return widest;
}

static const char *title_of(const struct history *history)
{
    uint32_t shares = 0;
    for (uint32_t i = 0; i < history->mount_count; i++) {
        shares += history->mounts[i].is_share;
    }
    if (shares == 0) {
        return "Shared volumes";
    }
    if (shares < history->mount_count) {
        return "Shared volumes and shares";
    }
    return "Shares";
}

/* Draws how one node reaches one volume at the selected time, with an outline if the node is the
 * coordinator. */
static void draw_cell(struct display *display, const struct view *view, struct box cell,
                      const struct history_mount *mount)
{
    const sim_time at = view->selection->at;
    const struct history_access *access = history_access_at(view->history, mount, at);
    if (access == NULL) {
        const struct text_style dim = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
        bool is_off = history_power_at(&view->history->machines[mount->machine], at) == HISTORY_OFF;
        parts_write(display, parts_inset(cell, parts_em(view, 3), 0), &dim, is_off ? "off" : "");
        return;
    }
    draw_access(display, view, cell, NULL, access);
    if (access->coordinates && access->obstacle == HISTORY_NO_OBSTACLE) {
        display_outline(display, cell, 0, parts_em(view, 1), INK_STORAGE);
    }
}

int32_t view_volumes_width(const struct view *view)
{
    const struct table table = make_table(view);
    int32_t cells = 0;
    for (uint32_t i = 0; i < table.columns; i++) {
        int32_t name =
            parts_width(view, PARTS_SMALL_BOLD, view->history->machines[table.nodes[i]].name);
        cells += parts_em(view, 8) + (name > parts_em(view, 45) ? name : parts_em(view, 45));
    }
    return parts_em(view, 16) + names_width(view, &table, INT32_MAX) + cells +
           healths_width(view, INT32_MAX);
}

int32_t view_volumes_height(const struct view *view)
{
    int32_t rows = (int32_t)make_table(view).rows;
    return rows > 0 ? parts_em(view, 29) + (rows + 1) * parts_em(view, ROW_EM) : 0;
}

void view_volumes(struct display *display, const struct view *view, struct box box)
{
    const struct history *history = view->history;
    const struct table table = make_table(view);
    struct text_style bold = parts_style(view, PARTS_SMALL_BOLD, INK_TEXT);
    struct box cells = parts_panel(display, view, box, title_of(history));
    struct box names = parts_cut_left(&cells, names_width(view, &table, cells.width));
    struct box healths = parts_cut_left(&cells, healths_width(view, cells.width));
    int32_t high = parts_em(view, ROW_EM),
            wide = cells.width / (int32_t)(table.columns > 0 ? table.columns : 1);
    struct box head = parts_cut_top(&cells, high);
    uint32_t fit = (uint32_t)(cells.height / high), rows = table.rows < fit ? table.rows : fit;

    for (uint32_t i = 0; i < table.columns; i++) {
        parts_write(display, parts_inset(parts_cut_left(&head, wide), parts_em(view, 3), 0), &bold,
                    history->machines[table.nodes[i]].name);
    }

    parts_cut_top(&names, high);
    if (history->mirror_count > 0) {
        parts_write(display, parts_inset(parts_cut_top(&healths, high), parts_em(view, 3), 0),
                    &bold, "copies");
    }
    for (uint32_t i = 0; i < rows; i++) {
        view_mirror_cell(display, view, parts_inset(parts_cut_top(&healths, high), 1, 1),
                         table.volumes[i]);
        parts_write(display, parts_cut_top(&names, high), &bold, table.volumes[i]);
    }

    for (uint32_t i = 0; i < history->mount_count; i++) {
        const struct history_mount *mount = &history->mounts[i];
        uint32_t row = row_of(&table, mount->volume), column = column_of(&table, mount->machine);
        if (row < rows && column < table.columns) {
            struct box cell = {cells.x + (int32_t)column * wide, cells.y + (int32_t)row * high,
                               wide, high};
            draw_cell(display, view, parts_inset(cell, 1, 1), mount);
        }
    }

    if (rows < table.rows) {
        struct text_style dim = parts_aligned(view, PARTS_SMALL, INK_TEXT_DIM, DISPLAY_END);
        parts_print(display, parts_beside_title(view, box, title_of(history)), &dim,
                    "%u more; key 1 makes room", table.rows - rows);
    }
}

/* ---- strips ---- */

/* Returns the worst access within the time of pixel `x`, so that a short pause stays visible.
 * Returns NULL where there is no access. */
static const struct history_access *access_of_pixel(const struct strip *strip,
                                                    const struct history_mount *mount, int32_t x)
{
    sim_time from = parts_axis_at(&strip->axis, x), until = parts_axis_at(&strip->axis, x + 1);
    const struct history_access *worst =
        from <= strip->history->end ? history_access_at(strip->history, mount, from) : NULL;
    uint32_t first, count = strip_samples(strip, mount->changes, mount->change_count,
                                          sizeof *mount->changes, x, &first);
    for (uint32_t i = 0; worst != NULL && i < count; i += strip_stride(count)) {
        const struct history_access *access = &mount->changes[first + i];
        if (access->at < until && access->way > worst->way) {
            worst = access;
        }
    }
    return worst;
}

/* Draws one access on a strip. Unless it is direct, it says how long it lasted, if there is room. */
static void draw_period(const struct strip *strip, struct box bar,
                        const struct history_mount *mount, const struct history_access *access)
{
    const struct view *view = strip->view;
    const struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT_ON_ACCENT);
    const struct box inner = parts_inset(bar, parts_em(view, 3), 0);
    const bool is_last = access + 1 == mount->changes + mount->change_count;
    const sim_time until = is_last ? strip->history->end : access[1].at;
    const bool is_whole =
        !history_went_off(&strip->history->machines[mount->machine], access->at, until - 1);
    for (int brief = 0; brief < 3 && is_whole && access->way != HISTORY_DIRECT; brief++) {
        struct report_text text = {0};
        char length[REPORT_FIGURE_BYTES];
        if (brief == 1 && access->way == HISTORY_REDIRECTED && access->through != SIM_NONE) {
            report_add(&text, "redirected ");
        }
        history_add_access(&text, strip->history, access, brief > 0);
        report_add(&text, " for %s%s", report_time(until - access->at, length),
                   is_last ? " and not over" : "");
        if (parts_width(view, PARTS_SMALL, text.bytes) <= inner.width) {
            display_fill(strip->display, bar, 0, ink_of(access));
            parts_write(strip->display, inner, &style, text.bytes);
            return;
        }
    }
    draw_access(strip->display, view, bar, NULL, access);
}

void strip_draw_mount(const struct strip *strip, uint32_t number)
{
    const struct history_mount *mount = &strip->history->mounts[number];
    struct report_text name = {0};
    report_add(&name, "%s on %s", mount->volume, strip->history->machines[mount->machine].name);
    bool fits = parts_width(strip->view, PARTS_SMALL, name.bytes) <=
                strip->labels.width - parts_em(strip->view, 6);
    strip_label(strip, fits ? name.bytes : mount->volume,
                fits ? "" : name.bytes + strlen(mount->volume) + 1);
    struct box bar =
        parts_inset(strip->box, 0, (strip->box.height - parts_em(strip->view, 16)) / 2);
    for (int32_t x = strip->axis.x, end = x + strip->axis.width; x < end;) {
        const struct history_access *access = access_of_pixel(strip, mount, x);
        bar.x = x;
        while (x < end && access_of_pixel(strip, mount, x) == access) {
            x++;
        }
        bar.width = x - bar.x - (x - bar.x > 2); /* Leave a gap before the next bar. */
        if (access != NULL) {
            draw_period(strip, bar, mount, access);
        }
    }
}
