/* web/wasm/player.c - the system of viz/viewer/viewer_loop.h in a browser, where viz/window has SDL.
 *
 * web/page/player.js calls the exported functions, and supplies the imported ones. Each player has
 * an instance of this module to itself, so the state is static, and is never freed. Texts are in
 * UTF-8, and end with a zero. A function that can fail returns the reason, or else NULL. */
#include "base/utf8.h"
#include "sim/basics.h"
#include "viz/paint/glyph_store.h"
#include "viz/viewer/viewer_loop.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EXPORTED(name) __attribute__((export_name(#name)))
#define IMPORTED(name) __attribute__((import_module("page"), import_name(#name)))

/* Draws a character as viz/paint/glyph_store.h needs it. `shape` gets the glyph's width, height,
 * left and top. Returns its rows, which the caller frees. */
IMPORTED(drawGlyph)
uint8_t *page_draw_glyph(uint32_t character, enum display_face face, int32_t size, int32_t stretch,
                         int32_t shape[4]);
IMPORTED(savePicture) void page_save_picture(const char *name);
IMPORTED(toggleFullScreen) void page_toggle_full_screen(void);
/* Takes a line of records/order_lines.h. The page answers with another player, or with `say`. */
IMPORTED(sendOrder) void page_send_order(const char *line);

static struct viewer viewer;
static struct selection selection;
static struct viewer_loop loop;
static char answer[1024]; /* The text that was returned last. */

/* ---- what the viewer asks of the page ---- */

static bool draw_wide(void *context, uint32_t character, enum display_face face, int32_t size,
                      struct wide_glyph *glyph)
{
    static uint8_t *coverage;
    int32_t shape[4];
    (void)context;
    free(coverage);
    coverage = page_draw_glyph(character, face, size, RASTER_PHASES, shape);
    *glyph = (struct wide_glyph){.coverage = coverage,
                                 .pitch = (size_t)shape[0],
                                 .width = shape[0],
                                 .height = shape[1],
                                 .left = shape[2],
                                 .top = shape[3]};
    return true;
}

static void save_picture(void *context)
{
    char name[512];
    (void)context;
    viewer_picture_name(recording_scenario_path(viewer.recording), selection.at, name, sizeof name);
    page_save_picture(name);
}

static void toggle_full_screen(void *context)
{
    (void)context;
    page_toggle_full_screen();
}

static void quit(void *context)
{
    (void)context;
    viewer_loop_say(&loop, "To quit, close this tab of your browser.");
}

static void send_order(void *context, enum control_wish wish)
{
    char line[ORDER_LINES_BYTES];
    (void)context;
    viewer_order_line(viewer.history, &selection, wish, line);
    page_send_order(line);
}

/* ---- opening ---- */

EXPORTED(bytesMax) size_t player_bytes_max(void)
{
    return VIEWER_PAGE_BYTES_MAX;
}

EXPORTED(allocate) void *player_allocate(size_t bytes)
{
    return checked_malloc(bytes);
}

EXPORTED(free) void player_free(void *block)
{
    free(block);
}

/* Opens a recording, whose bytes stay borrowed. A second recording is shown beside the first.
 * `failure` is the message of the failure to tell, or "" for the first failure. */
EXPORTED(open) const char *player_open(const void *bytes, size_t length, const char *failure)
{
    struct recording *recording = recording_open_bytes(bytes, length, answer, sizeof answer);
    if (recording == NULL) {
        return answer;
    }
    if (viewer.history != NULL) {
        viewer_add_neighbour(&viewer, recording);
    } else {
        viewer_open(&viewer, recording, glyph_store_font(glyph_store_new(draw_wide, NULL)));
        viewer_choose_failure(&viewer, failure);
    }
    return NULL;
}

/* Opens the recording of the run from before the last order, which the key B then shows. */
EXPORTED(openEarlier) const char *player_open_earlier(const void *bytes, size_t length)
{
    struct recording *recording = recording_open_bytes(bytes, length, answer, sizeof answer);
    if (recording == NULL) {
        return answer;
    }
    viewer_set_earlier(&viewer, recording);
    return NULL;
}

/* Begins to show the recordings. The arguments are options of orrery-viz, and each may be NULL. */
EXPORTED(begin)
const char *player_begin(const char *at, const char *view, const char *vm, const char *zoom,
                         const char *theme)
{
    selection = viewer_first_selection(&viewer);
    viewer.text = VIEWER_TEXT;
    viewer.theme = THEME_DARK;
    viewer_loop_open(&loop, &viewer, &selection,
                     &(struct viewer_system){.save_picture = save_picture,
                                             .toggle_full_screen = toggle_full_screen,
                                             .quit = quit,
                                             .send_order = send_order});
    if (theme != NULL) {
        if (theme_find(theme) == THEMES) {
            return "the theme has to be dark, light or print";
        }
        viewer.theme = theme_find(theme);
    }
    const struct control_names names = {.view = view, .vm = vm, .node = zoom};
    return viewer_choose(&viewer, &selection, &names, at, answer, sizeof answer) ? NULL : answer;
}

/* Offers the menu of faults and the dragging of VMs, unless two runs are shown. */
EXPORTED(takeOrders) void player_take_orders(void)
{
    viewer.takes_orders = viewer.neighbour == NULL;
}

/* Plays from an instant on, or from the first action if that comes later. */
EXPORTED(play) void player_play(double from_ns)
{
    control_replay(&selection, viewer.history);
    const sim_time from = min_i64((sim_time)from_ns, viewer.history->end);
    control_go(&selection, viewer.history, max_i64(from, selection.at));
    loop.changed = true;
}

EXPORTED(instant) double player_instant_ns(void)
{
    return (double)selection.at;
}

/* ---- inputs ---- */

/* Takes a key by the name that KeyboardEvent.key has for it. Returns false if the key means
 * nothing here, so that the browser may have it. That includes Tab, which has to move the focus. */
EXPORTED(key) bool player_key(const char *name, bool shift, bool control)
{
    static const struct {
        const char *name;
        enum control_key key;
    } keys[] = {
        {"ArrowLeft", KEY_LEFT},
        {"ArrowRight", KEY_RIGHT},
        {"ArrowUp", KEY_UP},
        {"ArrowDown", KEY_DOWN},
        {"PageUp", KEY_PAGE_UP},
        {"PageDown", KEY_PAGE_DOWN},
        {"Home", KEY_HOME},
        {"End", KEY_END},
        {"F1", KEY_F1},
        {"F11", KEY_F11},
        {"Escape", KEY_ESCAPE},
        {"Enter", KEY_ENTER},
        {"Backspace", KEY_BACKSPACE},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(keys); i++) {
        if (strcmp(name, keys[i].name) == 0) {
            viewer_loop_key(&loop, keys[i].key, shift);
            return true;
        }
    }

    /* The name of a key that writes is its character. */
    size_t length = 0;
    const uint32_t character = name[0] != '\0' ? utf8_read(name, strlen(name), &length) : 0;
    if (length == 0 || name[length] != '\0') {
        return false;
    }
    if (control) {
        return viewer_loop_shortcut(&loop, character);
    }
    viewer_loop_text(&loop, name);
    return true;
}

EXPORTED(mouse) void player_mouse(enum viewer_mouse what, int32_t x, int32_t y)
{
    viewer_loop_mouse(&loop, what, (struct point){x, y});
}

EXPORTED(wheel) void player_wheel(int32_t notches)
{
    viewer_loop_wheel(&loop, notches);
}

EXPORTED(say) void player_say(const char *words)
{
    viewer_loop_say(&loop, words);
}

/* ---- pictures ---- */

/* Plays up to this time of the browser's clock, and returns whether the picture is out of date. */
EXPORTED(step) bool player_step(double now_ms)
{
    viewer_loop_step(&loop, (sim_time)(now_ms * (double)SIM_MS), STOP_AT_END);
    return loop.changed;
}

EXPORTED(isPlaying) bool player_is_playing(void)
{
    return selection.playing;
}

/* Returns the pixels in the order of a canvas, with red first. They last until the next call. */
EXPORTED(paint) const uint32_t *player_paint(int32_t width, int32_t height, int32_t scale_permille)
{
    static uint32_t *pixels;
    const size_t count = (size_t)width * (size_t)height;
    pixels = checked_realloc(pixels, count * sizeof *pixels);
    viewer_loop_paint(&loop, width, height, scale_permille, pixels, (size_t)width);
    for (size_t i = 0; i < count; i++) {
        pixels[i] = (pixels[i] & 0xFF00FF00) | (pixels[i] >> 16 & 0xFF) | (pixels[i] & 0xFF) << 16;
    }
    return pixels;
}

EXPORTED(name) const char *player_name(void)
{
    return viewer.history->scenario_name;
}

EXPORTED(sentence) const char *player_sentence(void)
{
    viewer_sentence(&viewer, &selection, answer, sizeof answer);
    return answer;
}

EXPORTED(digest) const char *player_digest(void)
{
    viewer_digest(&viewer, answer, sizeof answer);
    return answer;
}

/* Returns what was painted last, as viz/paint/display.h prints it. The caller frees the text. */
EXPORTED(displayList) char *player_display_list(void)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);
    display_print(out, &viewer.display);
    SIM_ASSERT(fclose(out) == 0);
    return text;
}
