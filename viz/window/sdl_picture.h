/* viz/window/sdl_picture.h - a recording, opened to be looked at: any instant of it as pixels.
 *
 *     sdl_picture_open ─► sdl_picture_paint(selection) again and again; sdl_picture_follow while the recording grows ─► sdl_picture_close */
#ifndef ORRERY_VIZ_SDL_PICTURE_H
#define ORRERY_VIZ_SDL_PICTURE_H

#include "viz/captions/caption.h"
#include "viz/pagemap/pages.h"
#include "viz/paint/raster.h"
#include "viz/story/story_view.h"
#include "viz/window/sdl_font.h"

struct sdl_picture {
    const char *path; /* borrowed */
    struct recording *recording;
    struct history *history;
    struct pages *pages;
    struct story *story;     /* NULL unless the run failed, or has a neighbour */
    struct story *neighbour; /* NULL, or the run beside it */
    struct comparison *comparison;
    struct side_by_side both; /* with a neighbour */
    bool takes_orders;
    struct sdl_font *font;
    struct raster *raster;
    struct display display; /* what was painted last: what a click is about */
    enum theme theme;
    int32_t text;               /* em of plain text, in pixels */
    char notice[CAPTION_BYTES]; /* what is wrong with the recording, "" for nothing */
    uint32_t looked_ms;         /* when it was last asked whether the recording grows */
};

#define SDL_PICTURE_TEXT 12 /* pixels, where nobody asks for another size */

/* False: `why` says what is wrong with the file, or which package is missing. */
bool sdl_picture_open(struct sdl_picture *picture, const char *path, char *why,
                      size_t why_capacity);
/* Shows this history instead, and owns it and its recording. */
void sdl_picture_show(struct sdl_picture *picture, struct history *history);
/* Makes the story and the caption tell the failure of a finding, if the run has it. */
void sdl_picture_choose_failure(struct sdl_picture *picture, const char *message);
/* Shows a second recording beside the first from now on. Neither is followed if it grows. Unless the first has
 * failed, the longer one becomes `history`, so that time reaches the end of both. */
bool sdl_picture_add_neighbour(struct sdl_picture *picture, const char *path, char *why,
                               size_t why_capacity);
void sdl_picture_close(struct sdl_picture *picture);
/* Reads what a recording without an end has gained since; looks twice a second, however often it is called. True where there was something. An axis
 * that showed all goes on doing so. */
bool sdl_picture_follow(struct sdl_picture *picture, struct selection *selection);
/* Paints the window's picture, `pitch` pixels from a row to the next. */
void sdl_picture_paint(struct sdl_picture *picture, const struct selection *selection,
                       int32_t width, int32_t height, uint32_t *pixels, size_t pitch);
/* Writes a digest of what was drawn last, which does not depend on fonts or libraries. */
void sdl_picture_source(const struct sdl_picture *picture, char *out, size_t capacity);
/* Paints what is in `display` already, and writes it as a PNG file, which says of itself what is to be seen (`sentence`). */
bool sdl_picture_write_display(struct sdl_picture *picture, const char *sentence, const char *path,
                               char *why, size_t why_capacity);
/* The same for the picture of a selection. */
bool sdl_picture_write(struct sdl_picture *picture, const struct selection *selection,
                       int32_t width, int32_t height, const char *path, char *why,
                       size_t why_capacity);

#endif
