/* viz/pictures/report_pictures.h - the pictures of the HTML report: the window's views at the instants that tell most, as SVG within a page.
 *
 *     report_pictures_open(recording) ─► report_picture_... for each, where the page has room for it ─► report_pictures_close
 *
 * Most are there twice, in a `<div class="wide">` and a `<div class="narrow">`, for a page that shows the one that fits its reader's screen; what
 * has one width is in a `<div class="sideways">`. The page has svg_print_style once. A picture that would show nothing is not printed, and its call answers false. */
#ifndef ORRERY_VIZ_REPORT_PICTURES_H
#define ORRERY_VIZ_REPORT_PICTURES_H

#include "viz/panels/view.h"

struct report_pictures;

/* Reads the recording, which is borrowed until the close. */
struct report_pictures *report_pictures_open(struct recording *recording);
/* The same for a recording that has been read. Its history is borrowed until the close. */
struct report_pictures *report_pictures_of(struct history *history);
void report_pictures_close(struct report_pictures *pictures);
struct history *report_pictures_history(const struct report_pictures *pictures);
/* The migration that an item of the timeline asked for, by the item's name; SIM_NONE. */
uint32_t report_pictures_move(const struct report_pictures *pictures, const char *action);

/* Labels the axes of further pictures with times of day, as view.clock does; 0 ends that. */
void report_pictures_set_clock(struct report_pictures *pictures, sim_time clock);

/* Hosts against time, in a run that patches them. */
bool report_picture_patch(FILE *out, struct report_pictures *pictures);
/* The time in which it hurt most, close: the longest in which a VM was paused or lost, or a client lost what it sent. With
 * the steps of the failovers in it. */
bool report_picture_hurt(FILE *out, struct report_pictures *pictures);
/* The rounds of a migration. */
bool report_picture_rounds(FILE *out, struct report_pictures *pictures, uint32_t move);
/* The memory of its VM after each round, as small maps; of many rounds the first and the last. */
bool report_picture_memory(FILE *out, struct report_pictures *pictures, uint32_t move);
/* Prints the steps of a migration's pause, and its post-copy, if it has them. */
void report_picture_hand_over(FILE *out, struct report_pictures *pictures, uint32_t move);
/* What there is, at the instant that hurt, and the sentence for that instant. */
bool report_picture_world(FILE *out, struct report_pictures *pictures);
/* The whole run: faults, steps and checks; links and clients. */
bool report_picture_run(FILE *out, struct report_pictures *pictures);

#endif
