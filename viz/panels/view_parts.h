/* viz/panels/view_parts.h - what all views draw with: boxes cut into pieces, texts in them, axes of time, labels that leave room for each other.
 *
 *     struct box rest = parts_panel(display, view, box, "Rounds");
 *     struct box axis_box = parts_cut_bottom(&rest, parts_em(view, 16));      <- 1.6 em from below; the rest is what is left
 *
 *  V1. Every length follows from view->text, so a picture for a display with more pixels is the same picture.
 *  V2. A text that does not fit its box is cut with "…", and left out where the box is lower than the text or too narrow for three letters. */
#ifndef ORRERY_VIZ_VIEW_PARTS_H
#define ORRERY_VIZ_VIEW_PARTS_H

#include "viz/panels/view.h"

#include <stdarg.h>

/* ---- lengths and boxes ------------------------------------------------------------------------------------------- */

/* That many tenths of an em in pixels, at least 1. */
int32_t parts_em(const struct view *view, int32_t tenths);
struct box parts_inset(struct box box, int32_t across, int32_t down);
/* Takes a strip off a box and returns it; at most what there is. */
struct box parts_cut_top(struct box *rest, int32_t height);
struct box parts_cut_bottom(struct box *rest, int32_t height);
struct box parts_cut_left(struct box *rest, int32_t width);
struct box parts_cut_right(struct box *rest, int32_t width);
bool parts_holds(struct box box, struct point at);
bool parts_meet(struct box a, struct box b);

/* ---- texts ------------------------------------------------------------------------------------------------------- */

enum parts_text { PARTS_SMALL, PARTS_PLAIN, PARTS_BOLD, PARTS_SMALL_BOLD, PARTS_MONO, PARTS_LARGE };
struct text_style parts_style(const struct view *view, enum parts_text text, enum ink ink);
/* The same, at the end or in the middle of its box. */
struct text_style parts_aligned(const struct view *view, enum parts_text text, enum ink ink,
                                enum display_align align);
int32_t parts_width(const struct view *view, enum parts_text text, const char *words);
/* Of a column of small text that holds any instant of the run. */
int32_t parts_moment_width(const struct view *view);
/* Of a name without its number: 3 for "web12". */
size_t parts_family_length(const char *name);
/* The first of several wordings that fits whole; "" if none does. */
const char *parts_fitting(const struct view *view, enum parts_text text, int32_t width,
                          const char *const *wordings);
#define PARTS_WORDINGS(...) ((const char *const[]){__VA_ARGS__, NULL})
/* One line, in the middle between the box's top and bottom, cut to its width. Returns the width that it takes, 0 where it was left out. */
int32_t parts_write(struct display *display, struct box box, const struct text_style *style,
                    const char *words);
/* The same with a format. */
__attribute__((format(printf, 4, 5))) int32_t parts_print(struct display *display, struct box box,
                                                          const struct text_style *style,
                                                          const char *format, ...);
/* Wrapped at spaces, from the top; what does not fit ends with "…". Returns the height used; without a display it only measures. */
int32_t parts_wrap(struct display *display, struct box box, const struct text_style *style,
                   const char *words);

/* Room that labels have taken, so that none lies on another one. */
#define PARTS_TAKEN_MAX 256u
struct parts_taken {
    struct box boxes[PARTS_TAKEN_MAX];
    uint32_t count;
};
/* True where nothing was; from now on something is. */
bool parts_take(struct parts_taken *taken, struct box box);

/* ---- surfaces and signs ------------------------------------------------------------------------------------------ */

/* A view's surface and its title; returns what is inside. */
struct box parts_panel(struct display *display, const struct view *view, struct box box,
                       const char *title);
/* What is free in the line of a panel's title. */
struct box parts_beside_title(const struct view *view, struct box panel, const char *title);
/* A sentence in the middle of a view that has nothing to show. */
void parts_nothing(struct display *display, const struct view *view, struct box box,
                   const char *words);
/* A bar that is filled to so many thousandths. */
void parts_meter(struct display *display, struct box box, uint32_t permille, enum ink ink);

/* The colour of a class of traffic, and its word in legends. */
enum ink parts_class_ink(const struct history *history, enum history_class class);
const char *parts_class_word(const struct history *history, enum history_class class);

/* The colour of a round, counted from 1, and that of letters on it. */
enum ink parts_round_ink(uint32_t round);
enum ink parts_round_text_ink(uint32_t round);

/* Signs that can be told apart without colours. */
enum parts_sign { PARTS_CHECK, PARTS_CROSS, PARTS_QUESTION, PARTS_FLAG, PARTS_PLAY, PARTS_STOP };
void parts_sign(struct display *display, struct box box, enum parts_sign sign, enum ink ink);

/* How a sample of a legend looks. */
struct parts_sample {
    enum ink ink;
    bool hatched;  /* with stripes of `over` on it */
    bool outlined; /* an edge of `over` */
    enum ink over;
};
void parts_sample(struct display *display, struct box box, const struct parts_sample *sample);
/* A sample and its word, from the left of `row`, which loses what it takes; false, and nothing drawn, where it does not fit. */
bool parts_legend(struct display *display, const struct view *view, struct box *row,
                  const struct parts_sample *sample, const char *word);

/* What is said of the place where the mouse rests: lines that end with \n, beside `at`, within `whole`. */
void parts_tip(struct display *display, const struct view *view, struct box whole, struct point at,
               const char *lines);

/* ---- an axis of time --------------------------------------------------------------------------------------------- */

struct parts_axis {
    int32_t x, width;
    sim_time from, until;
};
/* The selection's span of time across `rest`, which loses a strip for labels at its left: as wide in all views, so that what happens at the
 * same time stands below each other. */
struct parts_axis parts_axis_place(const struct view *view, struct box *rest, struct box *labels);
/* Pixel of an instant; outside of the axis, one beyond its ends. */
int32_t parts_axis_x(const struct parts_axis *axis, sim_time at);
/* First instant of a pixel. */
sim_time parts_axis_at(const struct parts_axis *axis, int32_t x);
/* Lines at round instants, as many as have room for their labels. */
void parts_axis_grid(struct display *display, const struct view *view,
                     const struct parts_axis *axis, int32_t top, int32_t bottom);
/* The labels of these lines, in a row of their own. */
void parts_axis_labels(struct display *display, const struct view *view,
                       const struct parts_axis *axis, struct box row);
/* Where a click goes to an instant: listed before what stands there, which then answers first. */
void parts_axis_zone(struct display *display, const struct parts_axis *axis, int32_t top,
                     int32_t bottom);
/* Lines at the present instant and at the mark. They leave out the texts that they would cross. */
void parts_axis_now(struct display *display, const struct view *view, const struct parts_axis *axis,
                    int32_t top, int32_t bottom);

#endif
