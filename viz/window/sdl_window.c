#include "viz/window/sdl_window.h"

#include "viz/window/sdl_orders.h"
#include "viz/window/sdl_screen.h"

#include <stdio.h>
#include <string.h>

#define FRAME_NS      (SIM_S / 60)
#define LOOK_AGAIN_MS 500 /* for a signal, and for what a growing recording has gained */
#define LOOK_SOON_MS  50  /* for what comes of an order */
#define TEXT_LEAST    8
#define TEXT_MOST     48

struct window {
    struct sdl_picture *picture;
    struct selection *selection;
    const struct sdl_window_options *options;
    struct sdl_screen screen;
    struct sdl_orders orders;
    int32_t width, height; /* in pixels */
    int32_t text;          /* in points */
    struct point pressed;
    struct point before; /* full screen: the size, in points */
    bool with_control;   /* the last key was pressed with Ctrl: what it writes means nothing */
    bool is_pressed, is_full_screen, changed, quits;
};

/* ---- painting -------------------------------------------------------------------------------------------------------------------- */

/* Pixels in a point, in thousandths. */
static int32_t scale_of(const struct window *window)
{
    int points = 0, ignored;
    SDL_GetWindowSize(window->screen.window, &points, &ignored);
    return points > 0 ? (int32_t)((int64_t)window->width * 1000 / points) : 1000;
}

/* The text's size as the user set it, in pixels of this window. */
static void set_text(struct window *window)
{
    window->picture->text = window->text * scale_of(window) / 1000;
}

static void paint(struct window *window)
{
    size_t pitch;
    uint32_t *pixels = sdl_screen_pixels(&window->screen, &window->width, &window->height, &pitch);
    if (pixels != NULL) {
        set_text(window);
        sdl_picture_paint(window->picture, window->selection, window->width, window->height, pixels,
                          pitch);
        sdl_screen_show(&window->screen);
    }
}

/* ---- inputs --------------------------------------------------------------------------------------------------------------------------- */

static void save_picture(struct window *window)
{
    const char *path = window->picture->path, *slash = strrchr(path, '/');
    const char *name = slash != NULL ? slash + 1 : path, *dot = strrchr(name, '.');
    char file[512], why[512], title[1024];
    snprintf(file, sizeof file, "%.*s-%lld.%06llds.png",
             (int)(dot != NULL ? dot - name : (ptrdiff_t)strlen(name)), name,
             (long long)(window->selection->at / SIM_S),
             (long long)(window->selection->at % SIM_S / SIM_US));
    set_text(window);
    if (sdl_picture_write(window->picture, window->selection, window->width, window->height, file,
                          why, sizeof why)) {
        printf("%s\n", file);
        fflush(stdout);
        snprintf(title, sizeof title, "Orrery: the picture is in %s", file);
    } else {
        fprintf(stderr, "orrery-viz: %s\n", why);
        snprintf(title, sizeof title, "Orrery: %s", why);
    }
    SDL_SetWindowTitle(window->screen.window, title);
}

static void toggle_full_screen(struct window *window)
{
    SDL_Window *shown = window->screen.window;
    window->is_full_screen = !window->is_full_screen;
    if (window->is_full_screen) {
        SDL_GetWindowSize(shown, &window->before.x, &window->before.y);
        SDL_SetWindowFullscreen(shown, SDL_WINDOW_FULLSCREEN_DESKTOP);
    } else {
        SDL_SetWindowFullscreen(shown, 0);
        /* Not every window manager gives the size back. */
        SDL_SetWindowSize(shown, window->before.x, window->before.y);
    }
}

static void take(struct window *window, const struct control_input *input)
{
    enum control_wish wish =
        control_take(window->selection, window->picture->history, &window->picture->display, input);
    switch (wish) {
    case WISH_NOTHING:
        break;
    case WISH_QUIT:
        window->quits = true;
        break;
    case WISH_PICTURE:
        save_picture(window);
        break;
    case WISH_FULL_SCREEN:
        toggle_full_screen(window);
        break;
    case WISH_LARGER_TEXT:
        window->text += window->text < TEXT_MOST;
        break;
    case WISH_SMALLER_TEXT:
        window->text -= window->text > TEXT_LEAST;
        break;
    case WISH_ORDER:
    case WISH_UNDO:
    case WISH_SAVE:
    case WISH_NEXT_CELL:
    case WISH_PREVIOUS_CELL:
        sdl_orders_send(&window->orders, window->picture->history, window->selection, wish);
        break;
    }
    window->changed = true;
}

/* Keys that write nothing, and those with Ctrl. All others come as text, so that any layout has them. */
static void take_key(struct window *window, const SDL_KeyboardEvent *event)
{
    static const struct {
        SDL_Keycode code;
        enum control_key key;
        bool control;
    } keys[] = {
        {SDLK_LEFT, KEY_LEFT, false},
        {SDLK_RIGHT, KEY_RIGHT, false},
        {SDLK_UP, KEY_UP, false},
        {SDLK_DOWN, KEY_DOWN, false},
        {SDLK_PAGEUP, KEY_PAGE_UP, false},
        {SDLK_PAGEDOWN, KEY_PAGE_DOWN, false},
        {SDLK_HOME, KEY_HOME, false},
        {SDLK_END, KEY_END, false},
        {SDLK_TAB, KEY_TAB, false},
        {SDLK_F1, KEY_F1, false},
        {SDLK_F11, KEY_F11, false},
        {SDLK_ESCAPE, KEY_ESCAPE, false},
        {SDLK_RETURN, KEY_ENTER, false},
        {SDLK_KP_ENTER, KEY_ENTER, false},
        {SDLK_BACKSPACE, KEY_BACKSPACE, false},
        {SDLK_PLUS, KEY_PLUS, true},
        {SDLK_EQUALS, KEY_PLUS, true},
        {SDLK_KP_PLUS, KEY_PLUS, true},
        {SDLK_MINUS, KEY_MINUS, true},
        {SDLK_KP_MINUS, KEY_MINUS, true},
        {SDLK_f, KEY_F, true},
        {SDLK_q, KEY_Q, true},
        {SDLK_s, KEY_S, true},
        {SDLK_z, KEY_Z, true},
    };
    bool control = (event->keysym.mod & KMOD_CTRL) != 0;
    window->with_control = control && (event->keysym.mod & KMOD_ALT) == 0; /* both are AltGr */
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (keys[i].code == event->keysym.sym && (control || !keys[i].control)) {
            take(window, &(struct control_input){.kind = CONTROL_KEY,
                                                 .key = keys[i].key,
                                                 .shift = (event->keysym.mod & KMOD_SHIFT) != 0,
                                                 .control = control});
            return;
        }
    }
}

static struct point pixel_of(const struct window *window, int32_t x, int32_t y)
{
    int32_t scale = scale_of(window);
    return (struct point){x * scale / 1000, y * scale / 1000};
}

static void take_mouse(struct window *window, const SDL_Event *event)
{
    struct control_input input = {.kind = CONTROL_POINT};
    if (event->type == SDL_MOUSEMOTION) {
        input.kind = window->is_pressed ? CONTROL_DRAG : CONTROL_POINT;
        input.at = pixel_of(window, event->motion.x, event->motion.y);
    } else if (event->type == SDL_MOUSEWHEEL) {
        /* Where the pointer was then: SDL_GetMouseState is ahead of events that still wait. */
        input.kind = CONTROL_WHEEL;
        input.at = window->selection->mouse;
        input.wheel = event->wheel.y;
    } else if (event->button.button == SDL_BUTTON_LEFT) {
        window->is_pressed = event->type == SDL_MOUSEBUTTONDOWN;
        input.kind = window->is_pressed ? CONTROL_PRESS : CONTROL_RELEASE;
        input.at = pixel_of(window, event->button.x, event->button.y);
        window->pressed = window->is_pressed ? input.at : window->pressed;
    } else if (event->button.button == SDL_BUTTON_RIGHT && event->type == SDL_MOUSEBUTTONDOWN) {
        input.kind = CONTROL_MENU;
        input.at = pixel_of(window, event->button.x, event->button.y);
    } else {
        return;
    }
    input.pressed = window->pressed;
    take(window, &input);
}

static void take_event(struct window *window, const SDL_Event *event)
{
    switch (event->type) {
    case SDL_QUIT:
        window->quits = true;
        break;
    case SDL_KEYDOWN:
        take_key(window, &event->key);
        break;
    case SDL_TEXTINPUT:
        if (!window->with_control) {
            take(window, &(struct control_input){.kind = CONTROL_TEXT, .text = event->text.text});
        }
        break;
    case SDL_MOUSEMOTION:
    case SDL_MOUSEBUTTONDOWN:
    case SDL_MOUSEBUTTONUP:
    case SDL_MOUSEWHEEL:
        take_mouse(window, event);
        break;
    case SDL_WINDOWEVENT:
        if (event->window.event == SDL_WINDOWEVENT_LEAVE) {
            take(window, &(struct control_input){.kind = CONTROL_POINT, .at = {-1, -1}});
        }
        window->changed = true;
        break;
    default:
        break;
    }
}

/* ---- the loop ------------------------------------------------------------------------------------------------------------------------- */

static sim_time now_ns(void)
{
    uint64_t count = SDL_GetPerformanceCounter(), second = SDL_GetPerformanceFrequency();
    return (sim_time)(count / second * SIM_S + count % second * SIM_S / second);
}

/* All events that are there; where time stands still, waits for the next one first. */
static void take_events(struct window *window)
{
    SDL_Event event;
    int patience_ms = sdl_orders_are_busy(&window->orders) ? LOOK_SOON_MS : LOOK_AGAIN_MS;
    if (!window->selection->playing && !window->changed &&
        SDL_WaitEventTimeout(&event, patience_ms) != 0) {
        take_event(window, &event);
    }
    while (SDL_PollEvent(&event) != 0) {
        take_event(window, &event);
    }
}

static void set_title(struct window *window)
{
    char title[512];
    snprintf(title, sizeof title, "%s - Orrery", window->picture->history->scenario_name);
    SDL_SetWindowTitle(window->screen.window, title);
}

static void loop(struct window *window)
{
    sim_time last = now_ns();
    while (!window->quits && *window->options->stopped == 0) {
        bool played = window->selection->playing;
        take_events(window);
        if (sdl_orders_follow(&window->orders, window->picture, window->selection)) {
            window->changed = true;
            set_title(window);
        }
        window->changed |= sdl_picture_follow(window->picture, window->selection);
        sim_time now = now_ns();
        if (window->selection->playing) {
            sim_time before = window->selection->at;
            control_play(window->selection, window->picture->history, played ? now - last : 0,
                         window->options->stop);
            /* At the end of a run that goes on, nothing does until more of it is known. */
            window->changed |= window->selection->at != before || !window->selection->playing;
        }
        last = now;
        if (!window->changed && window->selection->playing) {
            SDL_Delay(FRAME_NS / SIM_MS);
        }
        if (window->changed) {
            window->changed = false;
            paint(window);
            sim_time left = FRAME_NS - (now_ns() - now);
            if (left > SIM_MS) {
                SDL_Delay((uint32_t)(left / SIM_MS));
            }
        }
    }
}

bool sdl_window_run(struct sdl_picture *picture, struct selection *selection,
                    const struct sdl_window_options *options, char *why, size_t why_capacity)
{
    struct window window = {.picture = picture,
                            .selection = selection,
                            .options = options,
                            .text = picture->text,
                            .changed = true};
    sdl_orders_open(&window.orders, selection);
    picture->takes_orders = window.orders.socket >= 0;
    bool is_open =
        sdl_screen_open(&window.screen, options->width, options->height, NULL, why, why_capacity);
    if (is_open) {
        set_title(&window);
        if (!options->keeps_text) {
            window.text = window.text * window.screen.density_percent / 100;
        }
        SDL_StartTextInput();
        loop(&window);
    }
    sdl_screen_close(&window.screen);
    sdl_orders_close(&window.orders);
    return is_open;
}
