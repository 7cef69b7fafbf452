/* The page map: the memory of a VM as squares, at the source and at the target. */
#include "base/report_text.h"
#include "sim/assert.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_parts.h"

#include <stdio.h>
#include <string.h>

#define PAGE_BYTES  UINT64_C(4096)
#define CELLS_MAX   65536u
#define ZOOM_MAX    40u
#define COLUMNS     4u /* in steps of so many, so that rows begin at round addresses */
#define COLUMNS_MAX 1024u

/* A map's squares, row after row. */
struct grid {
    uint32_t zoom; /* a cell is 2^zoom pages */
    uint32_t columns, rows;
    int32_t side; /* of a cell, in pixels */
    uint64_t first, until;
};

/* ---- geometry ---------------------------------------------------------------------------------------------------- */

/* The columns that make cells largest, for so many cells in a box; of several the fewest, which fill its height. */
static struct grid best_columns(struct box box, uint64_t cells, int32_t most)
{
    struct grid best = {.columns = 1};
    for (uint32_t columns = COLUMNS; columns <= COLUMNS_MAX; columns += COLUMNS) {
        uint64_t rows = (cells + columns - 1) / columns;
        if (rows > (uint64_t)box.height || columns > (uint32_t)box.width)
            continue;
        int32_t side = box.width / (int32_t)columns, high = box.height / (int32_t)rows;
        side = side < high ? side : high;
        side = side < most ? side : most;
        if (side > best.side)
            best = (struct grid){.columns = columns, .rows = (uint32_t)rows, .side = side};
    }
    return best;
}

/* All pages in cells of `least` to `most` pixels, as few pages in each as there is room for. */
static struct grid fit_grid(struct box box, uint64_t pages, int32_t least, int32_t most)
{
    struct grid grid = {.columns = 0};
    for (uint32_t zoom = 0; zoom < ZOOM_MAX && grid.side < least; zoom++) {
        uint64_t cells = (pages + (UINT64_C(1) << zoom) - 1) >> zoom;
        if (cells > CELLS_MAX - COLUMNS_MAX)
            continue;
        grid = best_columns(box, cells, most);
        grid.zoom = zoom;
    }
    grid.until = pages;
    return grid;
}

static struct grid fit_in(const struct view *view, struct box box, uint64_t pages)
{
    int32_t least = parts_em(view, 5) > 5 ? parts_em(view, 5) : 5;
    return fit_grid(box, pages, least, parts_em(view, 26));
}

static struct grid place_grid(const struct view *view, struct box box, uint64_t pages)
{
    const struct selection *selection = view->selection;
    if (selection->page_zoom == VIEW_ZOOM_FIT)
        return fit_in(view, box, pages);
    struct grid grid = {.columns = 0};
    /* Cells of a size that is easy to point at, as many as there is room for. */
    int32_t side = parts_em(view, 10);
    grid.zoom = selection->page_zoom < ZOOM_MAX ? selection->page_zoom : ZOOM_MAX;
    grid.columns = (uint32_t)(box.width / side) / COLUMNS * COLUMNS;
    grid.columns = grid.columns > 0 ? grid.columns : 1;
    grid.side = box.width / (int32_t)grid.columns;
    grid.side = grid.side < side * 3 / 2 ? grid.side : side * 3 / 2;
    grid.rows = (uint32_t)(box.height / grid.side);
    uint64_t row_pages = (uint64_t)grid.columns << grid.zoom;
    grid.first = selection->first_page < pages ? selection->first_page / row_pages * row_pages : 0;
    grid.until = grid.first + row_pages * grid.rows;
    if (grid.until >= pages) {
        grid.until = pages;
        grid.rows = (uint32_t)((pages - grid.first + row_pages - 1) / row_pages);
    }
    return grid;
}

uint64_t view_page_at(const struct display_zone *zone, struct point at)
{
    SIM_ASSERT(zone->kind == ZONE_PAGES);
    int32_t columns = (int32_t)(zone->value >> 16), side = zone->box.width / columns;
    uint32_t zoom = (uint32_t)(zone->value & 0xFF);
    int64_t cell = (int64_t)((at.y - zone->box.y) / side) * columns + (at.x - zone->box.x) / side;
    return (uint64_t)zone->from + ((uint64_t)cell << zoom);
}

/* ---- cells ------------------------------------------------------------------------------------------------------- */

/* Eight pages at once: a map of many GiB is looked at whole for each picture. Both compilers turn these into vector instructions. */
#define LANES 8u
/* Signed, for which processors have a comparison: keys stay far below the sign. */
typedef int16_t lanes __attribute__((vector_size(LANES * 2)));

static uint16_t key_of(struct page_cell cell)
{
    return (uint16_t)(cell.state << 8 | cell.round);
}

/* The worst of some pages, and the last round that one of those was sent in. */
static struct page_cell worst_of(const struct page_cell *cells, uint64_t count)
{
    static const struct page_cell order = {.state = 1};
    uint16_t first;
    memcpy(&first, &order, sizeof first);
    bool swapped = first == 1; /* in memory the state comes first: the lower half on this machine */
    lanes most = {0};
    uint64_t i = 0;
    for (; i + LANES <= count; i += LANES) {
        lanes next;
        memcpy(&next, cells + i, sizeof next);
        next = swapped ? next << 8 | (next >> 8 & 0xFF) : next;
        lanes greater = next > most;
        most = (next & greater) | (most & ~greater);
    }
    uint16_t worst = 0;
    for (uint32_t lane = 0; lane < LANES; lane++)
        worst = (uint16_t)most[lane] > worst ? (uint16_t)most[lane] : worst;
    for (; i < count; i++)
        worst = key_of(cells[i]) > worst ? key_of(cells[i]) : worst;
    return (struct page_cell){.state = (uint8_t)(worst >> 8), .round = (uint8_t)worst};
}
_Static_assert(sizeof(struct page_cell) == 2, "a state and a round, as lanes have them");

static enum ink cell_ink(struct page_cell cell)
{
    static const enum ink inks[PAGE_STATES] = {
        [PAGE_NONE] = INK_PAGE_NONE,     [PAGE_ZERO] = INK_PAGE_ZERO,
        [PAGE_FINAL] = INK_PAGE_FINAL,   [PAGE_SENT] = INK_RAMP,
        [PAGE_UNSENT] = INK_PAGE_UNSENT, [PAGE_WIRE] = INK_PAGE_WIRE,
        [PAGE_DIRTY] = INK_PAGE_DIRTY,
    };
    SIM_ASSERT(cell.state < PAGE_STATES);
    if (cell.state != PAGE_SENT || cell.round == 0)
        return inks[cell.state];
    uint32_t step = (cell.round <= INK_RAMP_STEPS ? cell.round : INK_RAMP_STEPS) - 1u;
    return (enum ink)(INK_RAMP + step);
}

/* The target has something else there than the source. */
static bool differs(struct page_cell source)
{
    return source.state >= PAGE_UNSENT;
}

/* Dirty cells are striped at any size, so that they can be told without colour. The stripes are one
 * hatch, which the other cells then cover: a hatch for each cell would make an SVG ten times as large. */
static void draw_cells(struct display *display, struct point corner, const struct grid *grid,
                       int32_t gap, int32_t stripe, const uint8_t *inks)
{
    uint8_t layer[CELLS_MAX];
    uint32_t count = grid->columns * grid->rows;
    int32_t columns = (int32_t)grid->columns, rows = (int32_t)grid->rows;
    if (memchr(inks, INK_PAGE_DIRTY, count) != NULL) {
        for (uint32_t i = 0; i < count; i++)
            layer[i] = inks[i] == INK_PAGE_DIRTY ? INK_PAGE_DIRTY : INK_NONE;
        display_cells(display, corner, columns, rows, grid->side, gap, layer);
        display_hatch(display,
                      (struct box){corner.x, corner.y, columns * grid->side, rows * grid->side},
                      stripe, INK_PANEL);
    }
    for (uint32_t i = 0; i < count; i++)
        layer[i] = inks[i] == INK_PAGE_DIRTY ? INK_NONE : inks[i];
    display_cells(display, corner, columns, rows, grid->side, gap, layer);
}

/* Letters, where squares are large enough for them. */
static void draw_cell_mark(struct display *display, struct box box, struct page_cell cell)
{
    struct text_style style = {
        .size = box.height * 6 / 10, .face = DISPLAY_PLAIN, .align = DISPLAY_MIDDLE};
    char number[8] = "";
    if (cell.state == PAGE_WIRE) {
        style.ink = INK_PANEL;
        snprintf(number, sizeof number, "→");
    } else if (cell.state == PAGE_ZERO) {
        style.ink = INK_TEXT_DIM;
        snprintf(number, sizeof number, "0");
    } else if (cell.state == PAGE_SENT && cell.round > 0) {
        style.ink = cell.round <= 4   ? INK_ON_RAMP_LOW
                    : cell.round == 5 ? INK_ON_RAMP_MIDDLE
                                      : INK_ON_RAMP_HIGH;
        snprintf(number, sizeof number, "%u", cell.round);
    }
    parts_write(display, box, &style, number);
}

/* The pages of cell `i`; none past the last. */
static uint64_t cell_pages(const struct grid *grid, uint32_t i, uint64_t *from)
{
    *from = grid->first + ((uint64_t)i << grid->zoom);
    uint64_t until = *from + (UINT64_C(1) << grid->zoom);
    until = until < grid->until ? until : grid->until;
    return until > *from ? until - *from : 0;
}

/* Lines around the areas where the two ends differ: one between each two cells of which one does. */
static void draw_edges(struct display *display, const struct view *view, struct point corner,
                       const struct grid *grid, const uint8_t *other)
{
    int32_t side = grid->side, thin = parts_em(view, 1) + side / 14 * 2;
    uint32_t columns = grid->columns, rows = grid->rows;
    for (uint32_t across = 0; across < 2; across++) {
        uint32_t lines = across ? rows : columns, length = across ? columns : rows;
        uint32_t next = across ? columns : 1, along = across ? 1 : columns;
        for (uint32_t line = 0; line <= lines; line++) {
            uint32_t begin = 0;
            for (uint32_t i = 0; i <= length; i++) {
                bool before = i < length && line > 0 && other[(line - 1) * next + i * along];
                bool after = i < length && line < lines && other[line * next + i * along];
                if (before != after)
                    continue;
                int32_t at = (int32_t)line * side - 1 - thin / 2, from = (int32_t)begin * side - 1,
                        run = (int32_t)(i - begin) * side;
                if (i > begin)
                    display_fill(display,
                                 across ? (struct box){corner.x + from, corner.y + at, run, thin}
                                        : (struct box){corner.x + at, corner.y + from, thin, run},
                                 0, INK_TEXT);
                begin = i + 1;
            }
        }
    }
}

static void draw_grid(struct display *display, const struct view *view, struct point corner,
                      const struct grid *grid, const struct page_cell *cells,
                      const struct page_cell *source)
{
    uint8_t inks[CELLS_MAX] = {0}, other[CELLS_MAX] = {0};
    uint32_t count = grid->columns * grid->rows;
    SIM_ASSERT(count <= CELLS_MAX);
    int32_t gap = grid->side >= parts_em(view, 8) ? parts_em(view, 1) : 1;
    bool marks = grid->side >= 14 && count <= 1024;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t from, pages = cell_pages(grid, i, &from);
        inks[i] = pages == 0 ? INK_NONE : (uint8_t)cell_ink(worst_of(cells + from, pages));
        other[i] = pages > 0 && source != cells && differs(worst_of(source + from, pages));
    }
    draw_cells(display, corner, grid, gap, grid->side / 12 + 1, inks);
    if (source != cells)
        draw_edges(display, view, corner, grid, other);
    for (uint32_t i = 0; marks && i < count; i++) {
        uint64_t from, pages = cell_pages(grid, i, &from);
        struct box box = {corner.x + (int32_t)(i % grid->columns) * grid->side,
                          corner.y + (int32_t)(i / grid->columns) * grid->side, grid->side - gap,
                          grid->side - gap};
        if (pages > 0)
            draw_cell_mark(display, box, worst_of(cells + from, pages));
    }
}

/* ---- what the mouse points at ------------------------------------------------------------------------------------ */

static void add_state(struct report_text *text, struct page_cell cell)
{
    static const char *const words[PAGE_STATES] = {
        [PAGE_NONE] = "nothing there yet",
        [PAGE_ZERO] = "all zero",
        [PAGE_FINAL] = "copied during the pause",
        [PAGE_SENT] = "sent",
        [PAGE_UNSENT] = "not sent yet",
        [PAGE_WIRE] = "on the wire",
        [PAGE_DIRTY] = "dirty (written since it was sent)",
    };
    report_add(text, "%s", words[cell.state]);
    if (cell.state == PAGE_SENT && cell.round > 0)
        report_add(text, " in round %u", cell.round);
}

/* "holds random bytes of writer 1 (512 MiB)": the page where the guest writes it, or its copy at the target. */
static void add_content(struct report_text *text, const struct view *view, uint64_t page,
                        const struct page_story *story, struct page_cell cell, bool is_target)
{
    static const char *const words[] = {[PAGE_HOLDS_ZEROES] = "zeroes",
                                        [PAGE_HOLDS_COMPRESSIBLE] = "bytes that compress",
                                        [PAGE_HOLDS_RANDOM] = "random bytes",
                                        [PAGE_HOLDS_BYTES] = "bytes"};
    const struct history_vm *vm = &view->history->vms[view->selection->vm];
    uint32_t writer = is_target ? story->sent_writer : story->writer;
    bool copied = story->last_sent != SIM_NEVER && story->last_sent >= story->watched_from;
    bool over = !is_target && story->watched_until <= view->selection->at;
    char at[REPORT_FIGURE_BYTES];
    if (story->watched_from == SIM_NEVER || (is_target && !copied))
        return;
    report_add(
        text, "\n%s %s ", over ? "held" : "holds",
        words[cell.state == PAGE_ZERO ? PAGE_HOLDS_ZEROES
                                      : pages_content(vm, page * view->history->scale, writer)]);
    if (writer == 0)
        report_add(text, "from the start");
    else
        report_add(text, "of %s",
                   writer <= vm->writer_count ? vm->writers[writer - 1].name : "a writer");
    if (over)
        report_add(text, "\nwhen logging ended at %s", report_moment(story->watched_until, at));
}

static void add_story(struct report_text *text, const struct view *view, uint64_t page,
                      struct page_cell cell, bool is_target)
{
    struct page_story story =
        pages_story(view->pages, view->selection->vm, page, view->selection->at);
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "\nsent %s", report_plural(story.times_sent, "time", "times", figure));
    if (story.last_sent != SIM_NEVER)
        report_add(text, ", last at %s", report_moment(story.last_sent, figure));
    report_add(text, "\nwritten in %s",
               report_plural(story.times_dirtied, "round", "rounds", figure));
    if (story.last_dirtied != SIM_NEVER)
        report_add(text, ", last from %s on", report_moment(story.last_dirtied, figure));
    add_content(text, view, page, &story, cell, is_target);
}

/* Says what lies under the mouse: a page and its story, or how many of several are in which state. */
static void grid_hint(struct report_text *text, const struct view *view,
                      const struct display_zone *zone, const struct grid *grid,
                      const struct page_cell *cells, bool is_target)
{
    uint64_t from = view_page_at(zone, view->selection->mouse);
    uint64_t until = from + (UINT64_C(1) << grid->zoom);
    until = until < grid->until ? until : grid->until;
    if (from >= until)
        return;
    char number[REPORT_FIGURE_BYTES], last[REPORT_FIGURE_BYTES];
    if (until - from == 1) {
        report_add(text, "Page %s at 0x%llx\n", report_count(from, number),
                   (unsigned long long)(from * PAGE_BYTES));
        add_state(text, cells[from]);
        add_story(text, view, from, cells[from], is_target);
        return;
    }
    uint64_t counts[PAGE_STATES] = {0};
    for (uint64_t i = from; i < until; i++)
        counts[cells[i].state]++;
    report_add(text, "Pages %s to %s", report_count(from, number), report_count(until - 1, last));
    for (uint32_t i = PAGE_STATES; i-- > 0;) {
        if (counts[i] > 0) {
            report_add(text, "\n%s ", report_count(counts[i], number));
            add_state(text, (struct page_cell){.state = (uint8_t)i});
        }
    }
}

/* ---- the view ---------------------------------------------------------------------------------------------------- */

/* Lines of the legend that there is room for; returns what is left above. */
static void draw_legend(struct display *display, const struct view *view, struct box box,
                        bool with_target)
{
    static const struct {
        struct parts_sample sample;
        const char *word;
    } entries[] = {
        {{.ink = INK_PAGE_DIRTY, .hatched = true, .over = INK_PANEL}, "dirty"},
        {{.ink = INK_PAGE_UNSENT}, "not sent yet"},
        {{.ink = INK_PAGE_WIRE}, "on the wire"},
        {{.ink = INK_PAGE_ZERO}, "all zero"},
        {{.ink = INK_PAGE_FINAL}, "copied in the pause"},
        {{.ink = INK_NONE, .outlined = true, .over = INK_TEXT}, "differs"},
    };
    int32_t line = parts_em(view, 13);
    struct box row = parts_cut_top(&box, line);
    /* The ramp: sent in round 1, 2, ... */
    struct text_style dim = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    uint8_t ramp[INK_RAMP_STEPS];
    for (uint32_t i = 0; i < INK_RAMP_STEPS; i++)
        ramp[i] = (uint8_t)(INK_RAMP + i);
    int32_t side = parts_em(view, 5);
    int32_t before = parts_write(display, row, &dim, "sent in round 1");
    parts_cut_left(&row, before + parts_em(view, 3));
    if (row.width > side * INK_RAMP_STEPS + parts_em(view, 30)) {
        display_cells(display, (struct point){row.x, row.y + (line - side) / 2}, INK_RAMP_STEPS, 1,
                      side, 0, ramp);
        parts_cut_left(&row, side * INK_RAMP_STEPS + parts_em(view, 3));
        parts_write(display, row, &dim, "16 or later");
    }
    row = parts_cut_top(&box, line);
    const size_t count = sizeof entries / sizeof entries[0] - (with_target ? 0 : 1);
    for (size_t i = 0; i < count; i++) {
        if (parts_legend(display, view, &row, &entries[i].sample, entries[i].word))
            continue;
        row = parts_cut_top(&box, line);
        if (row.height < line ||
            !parts_legend(display, view, &row, &entries[i].sample, entries[i].word))
            break;
    }
}

static void draw_map(struct display *display, const struct view *view, struct box box,
                     const char *title, const struct pages_view *pages, bool is_target)
{
    struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT);
    parts_write(display, parts_cut_top(&box, parts_em(view, 15)), &style, title);
    if (box.width < parts_em(view, 20) || box.height < parts_em(view, 20))
        return;
    const struct page_cell *cells = is_target ? pages->target : pages->source;
    struct grid grid = place_grid(view, box, pages->count);
    if (grid.side == 0)
        return;
    draw_grid(display, view, (struct point){box.x, box.y}, &grid, cells, pages->source);
    struct grid all = fit_in(view, box, pages->count);
    struct display_zone zone = {
        .kind = ZONE_PAGES,
        .box = {box.x, box.y, (int32_t)grid.columns * grid.side, (int32_t)grid.rows * grid.side},
        .value = (int64_t)grid.columns << 16 | all.zoom << 8 | grid.zoom,
        .from = (int64_t)grid.first,
        .until = (int64_t)grid.until};
    struct report_text hint = {.length = 0};
    if (parts_holds(zone.box, view->selection->mouse))
        grid_hint(&hint, view, &zone, &grid, cells, is_target);
    display_zone(display, &zone, hint.length == 0 ? NULL : hint.bytes);
}

/* What a box is worth for a map: larger squares where all pages fit, else more of them. */
static int64_t worth_of(const struct view *view, struct box box, uint64_t pages)
{
    if (box.width < 1 || box.height < 1)
        return -1;
    struct grid grid = place_grid(view, box, pages);
    return view->selection->page_zoom == VIEW_ZOOM_FIT ? grid.side
                                                       : (int64_t)grid.columns * grid.rows;
}

/* Beside each other or one below the other. */
static struct box cut_half(const struct view *view, struct box *rest, uint64_t pages)
{
    int32_t title = parts_em(view, 15), gap = parts_em(view, 10);
    struct box beside = {0, 0, (rest->width - gap) / 2, rest->height - title};
    struct box below = {0, 0, rest->width, (rest->height - gap) / 2 - title};
    bool down = worth_of(view, below, pages) > worth_of(view, beside, pages);
    struct box half =
        down ? parts_cut_top(rest, below.height + title) : parts_cut_left(rest, beside.width);
    if (down)
        parts_cut_top(rest, gap);
    else
        parts_cut_left(rest, gap);
    /* To the pixel, so that both maps have the same squares. */
    rest->width = half.width;
    rest->height = half.height;
    return half;
}

static void map_title(const struct history *history, const char *where, uint32_t machine,
                      char out[128])
{
    if (machine == SIM_NONE)
        snprintf(out, 128, "at the %s", where);
    else
        snprintf(out, 128, "at the %s, %s", where, history->machines[machine].name);
}

static void draw_maps(struct display *display, const struct view *view, struct box box,
                      const struct pages_view *pages)
{
    const struct history *history = view->history;
    const struct selection *selection = view->selection;
    uint32_t number = history_move_of(history, selection->vm, selection->at);
    const struct history_move *move = number == SIM_NONE ? NULL : &history->moves[number];
    char title[128];
    struct box first = box;
    if (pages->target != NULL) {
        first = cut_half(view, &box, pages->count);
        map_title(history, "target", move == NULL ? SIM_NONE : move->target, title);
        draw_map(display, view, box, title, pages, true);
    }
    map_title(history, "source", move == NULL ? SIM_NONE : move->source, title);
    draw_map(display, view, first, title, pages, false);
}

void view_pages(struct display *display, const struct view *view, struct box box)
{
    const struct history *history = view->history;
    uint32_t vm = view->selection->vm;
    char words[256], size[REPORT_FIGURE_BYTES];
    if (vm == SIM_NONE) {
        struct box inner = parts_panel(display, view, box, "Memory");
        parts_nothing(display, view, inner,
                      history->running ? "No VM yet." : "There is no VM in this run.");
        return;
    }
    const char *name = history->vms[vm].name;
    snprintf(words, sizeof words, "Memory of %s · %s%s", name,
             history->scale > 1 ? "scaled to " : "",
             report_size(pages_of(history, vm) * PAGE_BYTES, size));
    struct box inner = parts_panel(display, view, box, words);
    if (history->vms[vm].is_nested) {
        parts_nothing(display, view, inner, "Its hypervisor reports no map of pages.");
        return;
    }
    struct pages_view pages = {.count = 0};
    if (view->pages != NULL) {
        pages_prefer(view->pages, vm);
        pages = pages_at(view->pages, vm, view->selection->at);
    }
    if (pages_of(history, vm) > PAGES_KNOWN_MAX) {
        snprintf(words, sizeof words, "The map shows VMs of up to %s.",
                 report_size(PAGES_KNOWN_MAX * PAGE_BYTES, size));
        parts_nothing(display, view, inner, words);
        return;
    }
    if (pages.count == 0 && history_move_of(history, vm, view->selection->at) == SIM_NONE) {
        parts_nothing(display, view, inner, "Pages are followed in migrations, and it has none.");
        return;
    }
    if (pages.count == 0 && history->running) {
        parts_nothing(display, view, inner, "No page was sent yet.");
        return;
    }
    if (pages.count == 0) {
        snprintf(words, sizeof words,
                 "To see each page, run again with --record OUT --record-pages %s", name);
        parts_nothing(display, view, inner, words);
        return;
    }
    draw_legend(display, view, parts_cut_bottom(&inner, parts_em(view, 42)), true);
    parts_cut_bottom(&inner, parts_em(view, 4));
    draw_maps(display, view, inner, &pages);
}

void view_pages_legend(struct display *display, const struct view *view, struct box box)
{
    draw_legend(display, view, box, false);
}

uint64_t view_pages_small(struct display *display, const struct view *view, struct box box)
{
    uint32_t vm = view->selection->vm;
    if (view->pages == NULL || vm == SIM_NONE || !pages_known(view->pages, vm))
        return 0;
    struct pages_view pages = pages_at(view->pages, vm, view->selection->at);
    struct grid grid = fit_grid(box, pages.count, parts_em(view, 3), parts_em(view, 26));
    uint8_t inks[CELLS_MAX];
    for (uint32_t i = 0; i < grid.columns * grid.rows; i++) {
        uint64_t from, count = cell_pages(&grid, i, &from);
        inks[i] = count == 0 ? INK_NONE : (uint8_t)cell_ink(worst_of(pages.source + from, count));
    }
    if (grid.side > 0)
        draw_cells(display, (struct point){box.x, box.y}, &grid, 0, 2, inks);
    return UINT64_C(1) << grid.zoom;
}
