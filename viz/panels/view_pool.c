/* viz/panels/view_pool.c - pools at the selected instant: the drives of each node, and the health of each mirror. */
#include "sim/basics.h"
#include "viz/history/history_mirrors.h"
#include "viz/panels/view_strip.h"

#define ROW_EM    18
#define NODE_EM   170 /* The minimum width of a node's cell. */
#define MIRROR_EM 260 /* The minimum width of a mirror's cell. */

static const struct look {
    const char *word;
    struct parts_sample sample;
} looks[POOL_DRIVE_STATES] = {
    [POOL_DRIVE_CURRENT] = {"allocated", {.ink = INK_STORAGE}},
    [POOL_DRIVE_STALE] = {"being repaired",
                          {.ink = INK_STORAGE, .hatched = true, .over = INK_PANEL}},
    [POOL_DRIVE_MISSING] = {"out of reach",
                            {.ink = INK_WARNING, .hatched = true, .over = INK_PANEL}},
    [POOL_DRIVE_FAILED] = {"dead", {.ink = INK_ALARM}},
    [POOL_DRIVE_RETIRED] = {"retired",
                            {.ink = INK_ALARM_SOFT, .outlined = true, .over = INK_ALARM}},
    [POOL_DRIVE_IN_MAINTENANCE] = {"in maintenance", {.ink = INK_WARNING}},
    [POOL_DRIVE_NOT_ADDED] = {"not added", {.ink = INK_PANEL, .outlined = true, .over = INK_EDGE}},
};

/* Returns the index after the last drive of the node that has drive `first`. A node's drives are
 * consecutive. */
static uint32_t end_of_node(const struct history *history, uint32_t first)
{
    uint32_t end = first;
    while (end < history->drive_count &&
           history->drives[end].machine == history->drives[first].machine) {
        end++;
    }
    return end;
}

static uint32_t count_nodes(const struct history *history)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < history->drive_count; i = end_of_node(history, i)) {
        count++;
    }
    return count;
}

/* A grid of equal cells, in as few rows as their minimum width allows. */
struct grid {
    int32_t columns, rows;
};

static struct grid grid_of(const struct view *view, int32_t width, uint32_t count, int32_t cell_em)
{
    const int32_t fit = width / parts_em(view, cell_em), most = fit > 0 ? fit : 1,
                  rows = ((int32_t)count + most - 1) / most;
    return (struct grid){rows > 0 ? ((int32_t)count + rows - 1) / rows : 1, rows};
}

/* Writes a name into cell `number` of the grid, and returns the rest of the cell. Returns an
 * empty box if the cell is below the area. */
static struct box named_cell(struct display *display, const struct view *view, struct box area,
                             struct grid grid, int32_t number, const char *name)
{
    const struct text_style bold = parts_style(view, PARTS_SMALL_BOLD, INK_TEXT);
    const int32_t wide = area.width / grid.columns, high = parts_em(view, ROW_EM),
                  wanted = parts_width(view, PARTS_SMALL_BOLD, name) + parts_em(view, 5);
    struct box cell = {area.x + (number % grid.columns * wide),
                       area.y + (number / grid.columns * high), wide - parts_em(view, 10), high};
    if (cell.y + high > area.y + area.height) {
        return (struct box){0};
    }
    parts_write(display, parts_cut_left(&cell, wanted < wide / 2 ? wanted : wide / 2), &bold, name);
    return parts_inset(cell, 0, 1);
}

/* Draws a drive, and returns the bit of its state for the legend. */
static uint32_t draw_drive(struct display *display, struct box box,
                           const struct history_drive_change *now)
{
    if (now->state == POOL_DRIVE_CURRENT) {
        display_fill(display, box, 0, INK_GRID);
        box = parts_cut_bottom(&box, ((box.height * (int32_t)now->permille) + 999) / 1000);
    }
    if (box.height > 0) {
        parts_sample(display, box, &looks[now->state].sample);
    }
    if (now->state == POOL_DRIVE_FAILED || now->state == POOL_DRIVE_RETIRED) {
        parts_sign(display, box, PARTS_CROSS,
                   now->state == POOL_DRIVE_FAILED ? INK_TEXT_ON_ACCENT : INK_ALARM);
    }
    return 1U << now->state;
}

static uint32_t count_monitors(const struct history *history)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < history->machine_count; i++) {
        count += history->machines[i].has_ceph_monitor;
    }
    return count;
}

/* Draws a cell for each monitor of Ceph, which says whether its host runs. */
static void draw_monitors(struct display *display, const struct view *view, struct box row,
                          uint32_t count)
{
    const struct history *history = view->history;
    struct box rest = named_cell(display, view, row, (struct grid){1, 1}, 0, "monitors");
    const int32_t width = min_i32(rest.width / (int32_t)count, parts_em(view, NODE_EM));
    for (uint32_t i = 0; i < history->machine_count && width > 0; i++) {
        const struct history_machine *machine = &history->machines[i];
        if (!machine->has_ceph_monitor) {
            continue;
        }
        const bool runs = history_power_at(machine, view->selection->at) == HISTORY_ON;
        const struct text_style style =
            parts_aligned(view, PARTS_SMALL, runs ? INK_TEXT : INK_TEXT_ON_ACCENT, DISPLAY_MIDDLE);
        const struct box cell = parts_inset(parts_cut_left(&rest, width), 1, 0);
        display_fill(display, cell, 0, runs ? INK_GRID : INK_ALARM);
        parts_print(display, cell, &style, "%s %s", machine->name, runs ? "runs" : "is down");
    }
}

int32_t view_pool_height(const struct view *view, int32_t width)
{
    const struct history *history = view->history;
    const int32_t inner = width - parts_em(view, 20);
    const int32_t rows = grid_of(view, inner, count_nodes(history), NODE_EM).rows +
                         grid_of(view, inner, history->mirror_count, MIRROR_EM).rows +
                         (count_monitors(history) > 0);
    return history->drive_count > 0 ? parts_em(view, 33) + (rows * parts_em(view, ROW_EM)) : 0;
}

void view_pool(struct display *display, const struct view *view, struct box box)
{
    const struct history *history = view->history;
    const uint32_t monitors = count_monitors(history);
    const char *title =
        monitors > 0 ? "Ceph: monitors, OSDs and pools" : "Pool: drives and mirrors";
    struct box rest = parts_panel(display, view, box, title);
    struct box legend = parts_beside_title(view, box, title);
    if (monitors > 0) {
        draw_monitors(display, view, parts_cut_top(&rest, parts_em(view, ROW_EM)), monitors);
    }

    const struct grid nodes = grid_of(view, rest.width, count_nodes(history), NODE_EM),
                      mirrors = grid_of(view, rest.width, history->mirror_count, MIRROR_EM);

    uint32_t states = 0;
    int32_t number = 0;
    for (uint32_t first = 0, end = 0; first < history->drive_count; first = end) {
        end = end_of_node(history, first);
        struct box cell = named_cell(display, view, rest, nodes, number++,
                                     history->machines[history->drives[first].machine].name);
        const int32_t share = cell.width / (int32_t)(end - first),
                      wide = share < cell.height ? share : cell.height;
        for (uint32_t i = first; i < end && wide > 0; i++) {
            states |= draw_drive(display, parts_inset(parts_cut_left(&cell, wide), wide > 3, 1),
                                 history_drive_at(&history->drives[i], view->selection->at));
        }
    }

    parts_cut_top(&rest, (nodes.rows * parts_em(view, ROW_EM)) + parts_em(view, 3));
    for (uint32_t i = 0; i < history->mirror_count; i++) {
        const struct box cell =
            named_cell(display, view, rest, mirrors, (int32_t)i, history->mirrors[i].volume);
        if (cell.width > 0) {
            view_mirror_health(display, view, cell, i);
        }
    }

    for (uint32_t state = 0; state < POOL_DRIVE_STATES; state++) {
        if ((states >> state & 1) != 0) {
            (void)parts_legend(display, view, &legend, &looks[state].sample, looks[state].word);
        }
    }
}
