/* viz/paint/display.h - what a picture consists of, before anybody paints it.
 *
 * A display is a list of shapes in the order of painting, and of zones that answer the mouse. Views fill it; painters show it: as SVG
 * (viz/paint/svg.h), or as pixels (viz/paint/raster.h) for the window and for PNG.
 *
 *     recording ─► history, pages ─► views ─► display ─┬─► svg     HTML report
 *                                                      └─► raster  window, PNG
 *
 *  D1. The same view gives the same list, to the byte of display_print: goldens compare that text, so fonts do not matter.
 *  D2. Coordinates are whole pixels of the picture, y grows downwards. A box covers x to x + width - 1. What is sharper on a display with
 *      more pixels is asked for in a larger size; no painter scales.
 *  D3. Colours are inks: names of what they mean. A theme gives each its value (viz/paint/theme.h).
 *  D4. A shape wholly outside the clip in force is not listed; painters cut the others.
 *  D5. Texts are copied; nothing in a display points into the history. */
#ifndef ORRERY_VIZ_DISPLAY_H
#define ORRERY_VIZ_DISPLAY_H

#include "sim/types.h"
#include "viz/paint/theme.h"

#include <stdio.h>

struct box {
    int32_t x, y, width, height;
};

struct point {
    int32_t x, y;
};

enum display_kind {
    DISPLAY_FILL,    /* a box, with round corners of `radius` */
    DISPLAY_OUTLINE, /* its edge, `thickness` wide, inside the box */
    DISPLAY_HATCH,   /* diagonal stripes within a box: what must be seen without colours */
    DISPLAY_LINE, /* through pixels, `thickness` wide, dashed where asked for; level and upright ones are sharp */
    DISPLAY_AREA, /* the polygon of the points, filled */
    DISPLAY_TEXT, /* one line; `y` is its baseline */
    DISPLAY_CELLS, /* a grid of `columns` x `rows` inks, each cell of `cell` x `cell` pixels, `gap` of them free */
    DISPLAY_CLIP, /* what follows is cut to this box, which lies in the one before */
    DISPLAY_UNCLIP,
};

/* A hatch covers where x + y, modulo a period, is less than a stripe; both are so many times its thickness. Hatches that touch go on in each other. */
#define DISPLAY_HATCH_PERIOD 4
#define DISPLAY_HATCH_STRIPE 2

enum display_align { DISPLAY_START, DISPLAY_MIDDLE, DISPLAY_END };
enum display_face { DISPLAY_PLAIN, DISPLAY_BOLD, DISPLAY_MONO };

struct display_item {
    enum display_kind kind;
    enum ink ink;
    struct box box; /* TEXT: x, y is the anchor; width and height are what it takes */
    int32_t radius, thickness, dash;
    enum display_align align;
    enum display_face face;
    int32_t size; /* of the text: em, in pixels */
    int32_t columns, rows, cell, gap;
    uint32_t first,
        count; /* of the text's bytes, the points or the cells, in the display's own store */
};

/* What a click, a drag or the wheel there is about. Views give zones; viz/views/control.h says what comes of them. */
enum display_zone_kind {
    ZONE_TIME,    /* an axis of time: x to x + width is `from` to `until` */
    ZONE_VM,      /* `value`: number of the VM in the history */
    ZONE_MOVE,    /* a migration */
    ZONE_ROUND,   /* `value`: the migration, `from` to `until` the round */
    ZONE_EVENT,   /* `value`: id of a record; `from` its instant */
    ZONE_CAUSE,   /* the same, of the record that caused it */
    ZONE_PAGES,   /* the page map: `from` is its first page, `until` one past its last */
    ZONE_LAYER,   /* `value`: a layer to show or hide */
    ZONE_FILTER,  /* the field to type a filter into */
    ZONE_KEY,     /* a button: `value` is the key that does the same */
    ZONE_HINT,    /* nothing but its text when the mouse rests there */
    ZONE_INSTANT, /* a click goes to `from` */
    ZONE_NODE,    /* `value`: number of the machine; a click or the wheel zooms */
    ZONE_ORDER,   /* `value`: a row of the menu of orders */
};

/* What a zone shows, where that takes orders: by its number in the history. */
struct display_part {
    enum { PART_NONE, PART_MACHINE, PART_LINK, PART_VM } kind;
    uint32_t number;
};

struct display_zone {
    enum display_zone_kind kind;
    struct box box;
    int64_t value;
    int64_t from, until;
    struct display_part part;
    struct box
        seen; /* what the clip leaves of the box: there it answers. Set by display_zone, as is the hint: */
    uint32_t hint_first,
        hint_count; /* text that is shown when the mouse rests there; lines end with \n */
};

#define DISPLAY_CLIPS 16 /* within each other */

struct display {
    struct box whole; /* 0, 0, width, height */
    struct display_item *items;
    uint32_t item_count, item_capacity;
    struct display_zone *zones;
    uint32_t zone_count, zone_capacity;
    struct point *points;
    uint32_t point_count, point_capacity;
    uint8_t *cells; /* inks */
    uint32_t cell_count, cell_capacity;
    char *text;
    uint32_t text_length, text_capacity;
    struct box clips[DISPLAY_CLIPS];
    uint32_t clip_depth;
};

/* An empty display; keeps its memory when it is begun again, so that a window allocates nothing for each frame. */
void display_begin(struct display *display, int32_t width, int32_t height);
void display_free(struct display *display);

void display_fill(struct display *display, struct box box, int32_t radius, enum ink ink);
void display_outline(struct display *display, struct box box, int32_t radius, int32_t thickness,
                     enum ink ink);
void display_hatch(struct display *display, struct box box, int32_t thickness, enum ink ink);
/* `dash`: length of strokes and gaps; 0 for a line without. At least two points. */
void display_line(struct display *display, const struct point *points, uint32_t count,
                  int32_t thickness, int32_t dash, enum ink ink);
void display_area(struct display *display, const struct point *points, uint32_t count,
                  enum ink ink);

/* How a text looks; the rest of its item is said by the call. */
struct text_style {
    int32_t size;
    enum display_face face;
    enum display_align align;
    enum ink ink;
};
/* One line whose baseline is at `y`. Where `width` is not 0 and the text is wider it is cut with "…", behind which a name keeps its ending ("prod…07"), and is left out where not even
 * that fits. Returns the width it takes. */
int32_t display_text(struct display *display, int32_t x, int32_t y, int32_t width,
                     const struct text_style *style, const char *text);
/* The width of a text in pixels, by the metrics of DejaVu Sans (viz/paint/text_width.c): painters with that font show it just so. Pure. */
int32_t display_text_width(const char *text, int32_t size, enum display_face face);

/* Cells are rows of inks from the top left; copied. */
void display_cells(struct display *display, struct point at, int32_t columns, int32_t rows,
                   int32_t cell, int32_t gap, const uint8_t *inks);
/* Until the next display_unclip, nothing outside of `box` shows. */
void display_clip(struct display *display, struct box box);
void display_unclip(struct display *display);

/* The last zone listed is the first to answer. `hint` may be NULL. */
void display_zone(struct display *display, const struct display_zone *zone, const char *hint);
/* The topmost zone at a point, NULL for none; `kinds`: a bit for each kind that counts. Borrowed. */
const struct display_zone *display_zone_at(const struct display *display, struct point at,
                                           uint32_t kinds);

/* The topmost part at a point; its kind is PART_NONE where there is none. */
struct display_part display_part_at(const struct display *display, struct point at);

/* For painters: how far right and down of its points a DISPLAY_LINE runs, in halves of a pixel: through the middle of pixels where its thickness is
 * odd, or it would be blurred over two rows. Level and upright dashes begin at the edge of a pixel. */
struct point display_line_shift(const struct display *display, const struct display_item *item);

/* The display as text, an item or a zone on each line: what goldens compare. */
void display_print(FILE *out, const struct display *display);

#endif
