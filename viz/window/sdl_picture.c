#include "viz/window/sdl_picture.h"

#include "sim/assert.h"
#include "viz/history/history_book.h"
#include "viz/views/control.h"
#include "viz/window/png_write.h"

#include <SDL2/SDL.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOOK_AGAIN_MS 500u

static void find_story(struct sdl_picture *picture)
{
    story_free(picture->story);
    picture->story =
        history_first_failure(picture->history) != NULL ? story_new(picture->history) : NULL;
}

bool sdl_picture_open(struct sdl_picture *picture, const char *path, char *why, size_t why_capacity)
{
    *picture = (struct sdl_picture){.path = path, .text = SDL_PICTURE_TEXT};
    picture->font = sdl_font_open(why, why_capacity);
    if (picture->font == NULL) {
        return false;
    }
    picture->recording = recording_open(path, why, why_capacity);
    if (picture->recording == NULL) {
        sdl_font_close(picture->font);
        return false;
    }
    picture->raster = raster_new(sdl_font_raster(picture->font));
    sdl_picture_show(picture, history_open(picture->recording));
    return true;
}

static void close_history(struct sdl_picture *picture)
{
    story_free(picture->story);
    picture->story = NULL;
    pages_close(picture->pages);
    history_close(picture->history);
    recording_close(picture->recording);
}

void sdl_picture_show(struct sdl_picture *picture, struct history *history)
{
    if (picture->history != NULL) {
        close_history(picture);
    }
    picture->recording = history->recording;
    picture->history = history;
    picture->pages = pages_open(history);
    caption_notice(history, picture->notice);
    find_story(picture);
}

void sdl_picture_choose_failure(struct sdl_picture *picture, const char *message)
{
    struct history_mark *marks = picture->history->marks;
    const struct history_mark *found = story_find_failure(picture->history, message);
    if (found != NULL) {
        /* A caption names the first failure of the list. */
        const struct history_mark chosen = *found;
        memmove(marks + 1, marks, (size_t)(found - marks) * sizeof *marks);
        marks[0] = chosen;
        story_free(picture->story);
        picture->story = story_of_failure(picture->history, marks);
    }
}

bool sdl_picture_add_neighbour(struct sdl_picture *picture, const char *path, char *why,
                               size_t why_capacity)
{
    struct recording *recording = recording_open(path, why, why_capacity);
    if (recording == NULL) {
        return false;
    }
    picture->story = picture->story != NULL ? picture->story : story_new(picture->history);
    picture->neighbour = story_new(history_open(recording));
    picture->comparison = comparison_new(picture->story, picture->neighbour);
    struct history *second = picture->neighbour->steps.history;
    picture->both =
        (struct side_by_side){.comparison = picture->comparison, .other_pages = pages_open(second)};
    input_titles_find(picture->recording, recording, picture->both.titles);
    if (picture->story->failure == NULL && second->end > picture->history->end) {
        struct story *story = picture->story;
        struct pages *pages = picture->pages;
        picture->recording = recording;
        picture->history = second;
        picture->story = picture->neighbour;
        picture->neighbour = story;
        picture->pages = picture->both.other_pages;
        picture->both.other_pages = pages;
    }
    return true;
}

void sdl_picture_close(struct sdl_picture *picture)
{
    if (picture->neighbour != NULL) {
        struct history *history = picture->neighbour->steps.history;
        struct recording *recording = history->recording;
        free(picture->comparison);
        pages_close(picture->both.other_pages);
        story_free(picture->neighbour);
        history_close(history);
        recording_close(recording);
    }
    close_history(picture);
    display_free(&picture->display);
    raster_free(picture->raster);
    sdl_font_close(picture->font);
}

bool sdl_picture_follow(struct sdl_picture *picture, struct selection *selection)
{
    uint32_t now = SDL_GetTicks();
    if (recording_complete(picture->recording) || picture->neighbour != NULL ||
        now - picture->looked_ms < LOOK_AGAIN_MS) {
        return false;
    }
    picture->looked_ms = now;
    bool showed_all = selection->from == 0 && selection->until == picture->history->end;
    if (!history_grow(picture->history) && !picture->history->complete) {
        return false;
    }
    pages_grow(picture->pages);
    find_story(picture);
    caption_notice(picture->history, picture->notice);
    selection->until = showed_all ? picture->history->end : selection->until;
    control_follow(selection, picture->history);
    return true;
}

static struct view view_of(const struct sdl_picture *picture, const struct selection *selection)
{
    return (struct view){
        .history = picture->history,
        .pages = picture->pages,
        .selection = selection,
        .text = picture->text,
        .takes_orders = picture->takes_orders,
        .notice = picture->notice[0] != '\0' ? picture->notice : NULL,
    };
}

static void draw(struct sdl_picture *picture, const struct selection *selection, int32_t width,
                 int32_t height)
{
    const struct view view = view_of(picture, selection);
    if (picture->comparison != NULL) {
        story_view_draw_both(&picture->display, &view, &picture->both, width, height);
    } else if (picture->story != NULL) {
        story_view_draw(&picture->display, &view, picture->story, width, height);
    } else {
        view_draw(&picture->display, &view, width, height);
    }
}

void sdl_picture_paint(struct sdl_picture *picture, const struct selection *selection,
                       int32_t width, int32_t height, uint32_t *pixels, size_t pitch)
{
    draw(picture, selection, width, height);
    raster_paint(picture->raster, &picture->display, picture->theme, pixels, pitch);
}

void sdl_picture_source(const struct sdl_picture *picture, char *out, size_t capacity)
{
    char *text;
    size_t length;
    FILE *list = open_memstream(&text, &length);
    SIM_ASSERT(list != NULL);
    display_print(list, &picture->display);
    SIM_ASSERT(fclose(list) == 0);
    const char *zones = strstr(text, "\nzone "); /* they come last, and are not seen */
    length = zones != NULL ? (size_t)(zones - text) : length;
    snprintf(out, capacity, "orrery-viz, display %016" PRIx64 " %s", history_hash(text, length),
             theme_name(picture->theme));
    free(text);
}

bool sdl_picture_write_display(struct sdl_picture *picture, const char *sentence, const char *path,
                               char *why, size_t why_capacity)
{
    uint32_t width = (uint32_t)picture->display.whole.width;
    uint32_t height = (uint32_t)picture->display.whole.height;
    uint32_t *pixels = malloc((size_t)width * height * sizeof *pixels);
    SIM_ASSERT(pixels != NULL);
    raster_paint(picture->raster, &picture->display, picture->theme, pixels, width);
    char source[96];
    sdl_picture_source(picture, source, sizeof source);
    const struct png_words words = {picture->history->scenario_name, sentence, source};
    bool is_written = png_write(path, pixels, width, height, width, &words, why, why_capacity);
    free(pixels);
    return is_written;
}

bool sdl_picture_write(struct sdl_picture *picture, const struct selection *selection,
                       int32_t width, int32_t height, const char *path, char *why,
                       size_t why_capacity)
{
    const struct view view = view_of(picture, selection);
    char sentence[512];
    draw(picture, selection, width, height);
    view_sentence(&view, sentence, sizeof sentence);
    return sdl_picture_write_display(picture, sentence, path, why, why_capacity);
}
