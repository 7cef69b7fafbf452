/* viz/paint/theme.h - inks, and what they look like.
 *
 * An ink is a meaning. Three themes show it: dark (a window in a dim room), light, and print (white paper; a black-and-white printer still
 * tells all states apart).
 *
 *  T1. Colours are safe for people who see colours differently: order is shown by a ramp whose lightness rises evenly (after viridis), and
 *      one hue, INK_ALARM, is kept for what is wrong or dirty. What matters has a hatch, a letter or a shape besides.
 *  T2. Text has a contrast of 4.5 to 1 or more (WCAG 2.1, 1.4.3): INK_TEXT, INK_TEXT_DIM and every colour of a meaning on INK_BACKGROUND,
 *      INK_PANEL and INK_RAISED; INK_TEXT, INK_TEXT_DIM and INK_ALARM on INK_ALARM_SOFT; INK_TEXT_ON_ACCENT on every colour of a meaning, from
 *      INK_ACCENT to INK_REPLICA; letters on the ramp on their steps. A test computes it, and how far apart states are for people without one kind of cones.
 *  T3. No two meanings look alike. Only the pages of the memory map have a scale and a legend of their own. */
#ifndef ORRERY_VIZ_THEME_H
#define ORRERY_VIZ_THEME_H

#include <stdint.h>

#define INK_RAMP_STEPS  16
#define INK_SHADE_STEPS 12

enum ink {
    INK_NONE, /* not painted */
    INK_BACKGROUND,
    INK_PANEL,  /* a view's surface */
    INK_RAISED, /* what lies on it: a host, a button */
    INK_EDGE,
    INK_GRID, /* lines that help to read */
    INK_TEXT,
    INK_TEXT_DIM, /* labels, units */
    INK_TEXT_ON_ACCENT,
    INK_ACCENT,     /* what is selected, the present instant */
    INK_GOOD,       /* a check that held */
    INK_ALARM,      /* broken, lost, down against anybody's will */
    INK_ALARM_SOFT, /* the same as a surface */
    INK_WARNING,    /* held up: paused, waiting, degraded */
    INK_RUNNING,    /* a VM that runs; striped, one that boots */
    INK_ARRIVING,   /* the copy of a VM that a migration makes */
    INK_OFF,        /* idle, or off in order */
    /* Traffic by class, and what belongs to it. */
    INK_MIGRATION,
    INK_STORAGE,
    INK_CLUSTER,
    INK_CLIENTS,
    INK_REPLICA,
    /* Pages. */
    INK_PAGE_NONE, /* no page there */
    INK_PAGE_UNSENT,
    INK_PAGE_ZERO,
    INK_PAGE_WIRE,
    INK_PAGE_DIRTY,
    INK_PAGE_FINAL,
    /* Letters on the ramp: on its steps 1 to 4, on 5, and on further ones. */
    INK_ON_RAMP_LOW,
    INK_ON_RAMP_MIDDLE,
    INK_ON_RAMP_HIGH,
    INK_RAMP, /* sent in round 1, 2, ... : INK_RAMP + step */
    /* Cells of several pages, by their share of dirty ones: INK_SHADE + step. Step 0 has none, and
     * the lightness changes evenly from there towards INK_PAGE_DIRTY. */
    INK_SHADE = INK_RAMP + INK_RAMP_STEPS,
    INKS = INK_SHADE + INK_SHADE_STEPS
};

enum theme { THEME_DARK, THEME_LIGHT, THEME_PRINT, THEMES };

/* Red, green, blue, 8 bits each, red highest: 0xRRGGBB. Inks are opaque. */
uint32_t theme_color(enum theme theme, enum ink ink);
/* "dark", "light", "print"; and back, THEMES for none. */
const char *theme_name(enum theme theme);
enum theme theme_find(const char *name);
/* The ink's name in goldens and in the style sheet of an SVG: "panel", "ramp-3". */
const char *ink_name(enum ink ink);

#endif
