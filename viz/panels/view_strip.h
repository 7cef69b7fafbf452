/* viz/panels/view_strip.h - one strip of what went on at the same time (viz/panels/view_strips.c puts them below each other).
 *
 * A pixel may stand for thousands of samples. Each strip finds those of a pixel by binary search and looks at a few of them; what was lost is
 * counted exactly, by the running counts of the history. */
#ifndef ORRERY_VIZ_VIEW_STRIP_H
#define ORRERY_VIZ_VIEW_STRIP_H

#include "viz/panels/view_parts.h"

#define STRIP_WIDTH_MAX 4096

struct strip {
    struct display *display;
    const struct view *view;
    const struct history *history;
    struct parts_axis axis; /* at most STRIP_WIDTH_MAX wide */
    struct box labels, box;
};

/* What it shows, and a figure that says how high it is; "" for none. */
void strip_label(const struct strip *strip, const char *name, const char *more);
/* Returns the top of the scale of a chart whose own greatest value is `most`. Beside another run, that
 * is the greatest that either has had in the same chart of the same part. */
uint64_t strip_scale(const struct strip *strip, const char *chart, const char *part, uint64_t most);
/* Items of a history (which begin with their instant) that pixel `x` stands for: those that end in it, or the one that it lies in. Returns how
 * many, from `first` on. */
uint32_t strip_samples(const struct strip *strip, const void *items, uint32_t count, size_t bytes,
                       int32_t x, uint32_t *first);
/* Whether pixel `x` shows some of a sample that ends at `at`: of the one behind it strip_samples says so, too. */
bool strip_shows(const struct strip *strip, int32_t x, sim_time at, sim_time interval_ns);
/* Distance between those of so many samples that are looked at. */
uint32_t strip_stride(uint32_t samples);

/* Fills the strip up to a height for each pixel, in thousandths. */
void strip_fill(const struct strip *strip, const int16_t *high, enum ink ink);

/* The kinds of strips; `number` is that of the VM, the probe, the link, the disk or the video. */
void strip_draw_away(const struct strip *strip, uint32_t number);
void strip_draw_probe(const struct strip *strip, uint32_t number);
void strip_draw_link(const struct strip *strip, uint32_t number);
void strip_draw_queue(const struct strip *strip, uint32_t number);
void strip_draw_work(const struct strip *strip, uint32_t number);
void strip_draw_vm_memory(const struct strip *strip, uint32_t number);
void strip_draw_node_memory(const struct strip *strip, uint32_t number);
void strip_draw_io(const struct strip *strip, uint32_t number);
void strip_draw_snapshots(const struct strip *strip, uint32_t number);
void strip_draw_copy(const struct strip *strip, uint32_t number);
void strip_draw_disk(const struct strip *strip, uint32_t number);
void strip_draw_mount(const struct strip *strip, uint32_t number);
void strip_draw_mirror(const struct strip *strip, uint32_t number);
void strip_draw_video(const struct strip *strip, uint32_t number);
/* What a node's link carries for storage in both directions, and when it is down. */
void strip_draw_path(const struct strip *strip, uint32_t number);
/* The age of a replica, and the writes that its failovers have lost. */
void strip_draw_age(const struct strip *strip, uint32_t number);
/* The same for the copy at a third site. */
void strip_draw_extended_age(const struct strip *strip, uint32_t number);

/* The health of a mirror at the selected instant, ... */
void view_mirror_health(struct display *display, const struct view *view, struct box box,
                        uint32_t number);
/* ... and that of a volume, if it is one. */
void view_mirror_cell(struct display *display, const struct view *view, struct box box,
                      const char *volume);

/* Blocks on a strip: time in which something was missing. Their lengths are written beside them, those of the longest first, where there is
 * room. */
#define STRIP_BLOCKS_MAX 128u
struct strip_blocks {
    const struct strip *strip;
    struct box boxes[STRIP_BLOCKS_MAX];
    char words[STRIP_BLOCKS_MAX][64];
    uint32_t count;
};
void strip_block(struct strip_blocks *blocks, sim_time from, sim_time until, enum ink ink,
                 const char *words);
void strip_say_blocks(const struct strip_blocks *blocks);

#endif
