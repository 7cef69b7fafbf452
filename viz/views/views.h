/* viz/views/views.h - the window's picture: a pure function of a recording, a selection and a size.
 *
 *     +---------------------------------------------------------------+
 *     | caption: one sentence on what happens now               clock |
 *     | Overview   Migration   Failover   Storage             buttons |
 *     +--------------------------------------------------+------------+
 *     | the selected view, which arranges panels         | story      |
 *     +--------------------------------------------------+ events     |
 *     | timeline, on the same axis as the charts above   |            |
 *     +--------------------------------------------------+------------+
 *     | what the mouse can do                      colours of traffic |
 *     +---------------------------------------------------------------+
 *
 * A view is a file here, a name in enum view_kind, and a row of the table in views.c.
 *
 * If more than 12 VMs were down, the failover view gives one bar to VMs that went through
 * similar steps. In a window that is too low for all panels, the migration view first hides the
 * activity, then the hosts, and then the predicted downtime. The enlarged pause appears only
 * during the pause if it does not fit beside the rounds.
 *
 * The pictures simplify as follows:
 *  - The timeline's lanes `slowed` and `cut off` leave out very short disturbances. A
 *    disturbance that cost a VM less than a second is drawn only if it cost at least a
 *    millisecond, and at least a tenth of the period that its bar would cover.
 *  - The rate that is shown for a migration's connection is an average over the last four
 *    measurements of the bytes that TCP has acknowledged. Early in a run, four measurements
 *    cover 40 ms.
 *  - Kinds of network traffic that have no colour of their own, such as ARP, are drawn in the
 *    colour of client traffic. If the scenario has `request` or `video` orders, replication
 *    traffic is drawn in that colour too, because it may use the same TCP port as these orders.
 *  - A node that is switched off or hangs records no events. So the window knows only an upper
 *    limit for how long that node may still run VMs (its lease), and writes `<` before that
 *    time.
 *
 * A square of a memory map is "not sent yet" or "on the wire" if most of its pages are. During
 * post-copy, it shows the state of just one page.
 *
 * The lanes of the timeline: `down` is a VM that was off, paused, hung or booting. `no disk` is a
 * disk or a volume that did not answer. `cut off` is a running VM that clients could not reach.
 * `path down` is a real host that lost a link to its array, but not to its clients. `slowed` is
 * a VM that ran more slowly than usual. `no service` is a service that was not ready. `data
 * unsafe` is data that lacked a copy, depended on a second host, or was lost.
 *
 * In the failover view, a VM's bar includes any time in which the VM still ran on a node that
 * had lost its network. In the storage view, an access is blocked while a link or a machine on
 * its way is down and the host has not noticed; partitions and lost frames are not shown. A
 * mark at the top edge of the chart of latency is a failed request, and the charts of links and
 * paths clip a short burst. In the replica view, the dial is full at two intervals, and the
 * taller recovery points are application-consistent.
 *
 * The window knows how many disk requests failed and how much test data was lost, but not when.
 * So it draws their marks at the end of the run. */
#ifndef ORRERY_VIZ_VIEWS_H
#define ORRERY_VIZ_VIEWS_H

#include "viz/panels/view.h"

/* How much a view matters at an instant. */
enum view_weight {
    WEIGHT_EMPTY,   /* The run has nothing for this view. */
    WEIGHT_IDLE,    /* Nothing that the view shows is happening at the instant. */
    WEIGHT_DEFAULT, /* The weight of the overview. */
    WEIGHT_SUBJECT, /* The run is mainly about this view's topic. */
    WEIGHT_NOTABLE,
    WEIGHT_BUSY,
    WEIGHT_OUTAGE,
    WEIGHT_DISASTER
};

struct view_claim {
    enum view_weight weight;
    uint32_t vm; /* The VM that the view would select, or SIM_NONE. */
    /* The time range that the axes would show. Both are 0 for the whole run. */
    sim_time from, until;
};

/* The room that a view has left. A column at its side narrows the timeline too, so that all charts of
 * time share one axis. */
struct room {
    struct box rest, timeline;
    bool has_events;
};

struct view_row {
    const char *name, *title; /* The name for --view, and the title on the view's tab. */
    char letter;
    enum control_key key;
    struct view_claim (*claim)(const struct history *history, const struct selection *selection);
    void (*draw)(struct display *display, const struct view *view, struct room *room);
    int32_t margin; /* The tenths of an em that its charts keep free at the right of their axis. */
};
extern const struct view_row *const view_rows[VIEW_KINDS];
extern const struct view_row overview_row, migration_row, failover_row, storage_row, replica_row,
    patch_row;

/* Draws the whole window. */
void view_draw(struct display *display, const struct view *view, int32_t width, int32_t height);
/* The three stages of view_draw, for windows with additional content. view_begin draws the
 * background and returns the window's box, view_panels draws the panels, and view_overlays draws
 * help and tooltips. */
struct box view_begin(struct display *display, int32_t width, int32_t height);
void view_panels(struct display *display, const struct view *view, struct box box);
void view_overlays(struct display *display, const struct view *view);
/* Draws the verdict as a badge at the left of `row`, which loses that room. Returns the run's
 * `sentence` without the word that the badge has. */
const char *view_verdict(struct display *display, const struct view *view, struct box *row,
                         const char *sentence);
/* Writes a sentence in as many lines as `box` has. If it is too long, it loses whole clauses and then
 * whole words, and has them in its hint. A clause that begins at `caveat_at` stays as far as it fits. */
void view_write_clauses(struct display *display, struct box box, const struct text_style *style,
                        const char *sentence, size_t caveat_at);
/* Draws the bar on what the last order has changed, if there is one, at the bottom of `rest`, so
 * that the hosts stay where the user has just clicked. `action` says what the key B does. */
#define VIEW_CHANGE_HEIGHT 20 /* tenths of an em */
void view_change(struct display *display, const struct view *view, struct box *rest,
                 const char *action);
/* Writes the caption's sentence to `out`. */
void view_sentence(const struct view *view, char *out, size_t capacity);
/* Draws the charts of a migration that have the axis of time: its streams, and then the strips. */
void view_migration_activity(struct display *display, const struct view *view, struct box rest);
void view_help(struct display *display, const struct view *view, struct box box);
/* Draws the buttons for steps, playing and speed, and takes their room from the right of `row`. */
/* They are brief if they would otherwise leave less than `kept` of it. */
void view_buttons(struct display *display, const struct view *view, struct box *row, int32_t kept);
/* Writes "real time", "1/8 of real time" or "4 × real time". */
void view_speed_words(uint32_t speed, char out[64]);
/* Says in one line what the mouse can do. */
void view_mouse_hint(struct display *display, const struct view *view, struct box row);

/* ---- for views (arrange.c). Each takes its room from `rest`, unless its layer is hidden. ---- */

bool arrange_shows(const struct view *view, enum view_layer layer);
/* Returns whether the window is so low that a view may leave out the hosts. It never may while
 * they take orders. */
bool arrange_is_low(const struct display *display, const struct view *view);
/* Cuts a box of this height, and a gap below it, from the top of `rest`. Returns the box. */
struct box arrange_cut_top(const struct view *view, struct box *rest, int32_t height);
/* Cuts a column of this width, which reaches down beside the timeline, and returns it. */
struct box arrange_cut_side(const struct view *view, struct room *room, int32_t width,
                            bool at_right);
/* Draws the world at the top, shrinking it if necessary to leave `wanted` pixels below. */
void arrange_world(struct display *display, const struct view *view, struct box *rest,
                   int32_t wanted);
/* Draws the story and the list of events at the right, if that leaves a width of `wanted` pixels and
 * they have no place yet. Whatever is wanted, they are drawn while they have a filter, and so is a
 * story in a wide window. */
void arrange_events(struct display *display, const struct view *view, struct room *room,
                    int32_t wanted);
/* Draws the world and the events, and tries to leave this width and height. The events stand beside a
 * small world, and below a large one. */
void arrange_world_and_events(struct display *display, const struct view *view, struct room *room,
                              int32_t width, int32_t height);
/* Returns the width in which the world is easy to read. */
int32_t arrange_world_width(const struct view *view);
/* Draws the drives and mirrors of pools at the top, if there are any. */
void arrange_pool(struct display *display, const struct view *view, struct box *rest);
/* Returns the height that the strips of these topics need, or 0 if there are none. */
int32_t arrange_strips_height(const struct view *view, const enum strip_topic *topics);
/* Draws the strips of these topics in all of `rest`. */
void arrange_strips(struct display *display, const struct view *view, struct box rest,
                    const enum strip_topic *topics);
/* Returns a claim for a span of time, padded by a tenth on each side. The claim has the span's
 * weight if `at` is between the span's start and the padded end, and is idle otherwise. */
struct view_claim arrange_claim(const struct history *history, sim_time at, struct view_claim span);

#endif
