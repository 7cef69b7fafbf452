#include "viz/window/sdl_screen.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WIDTH_FIRST  1600
#define HEIGHT_FIRST 1000
#define USUAL_DPI    96
#define HEIGHT_LEAST 720 /* that a screen keeps after scaling */

/* Without a display SDL may take a driver that shows nothing to anybody. */
static bool is_seen(void)
{
    const char *driver = SDL_GetCurrentVideoDriver();
    return driver != NULL && strcmp(driver, "offscreen") != 0 && strcmp(driver, "dummy") != 0;
}

/* Returns the scale for an X11 screen in percent, in steps of 25. A screen that reports no density
 * is judged by its height. Other display systems scale by themselves. */
static int32_t density_percent(SDL_Rect screen)
{
    float dpi = 0;
    if (strcmp(SDL_GetCurrentVideoDriver(), "x11") != 0) {
        return 100;
    }
    const bool is_known = SDL_GetDisplayDPI(0, NULL, &dpi, NULL) == 0 && dpi >= 1 && dpi < 1000;
    const int32_t height = SDL_min(screen.w, screen.h);
    const int32_t quarters =
        is_known ? ((int32_t)dpi * 4 + USUAL_DPI / 4) / USUAL_DPI : height / HEIGHT_FIRST * 4;
    return 25 * SDL_max(4, SDL_min(quarters, height * 4 / HEIGHT_LEAST));
}

bool sdl_screen_open(struct sdl_screen *screen, int32_t width, int32_t height, const char *driver,
                     char *why, size_t why_capacity)
{
    *screen = (struct sdl_screen){0};
    SDL_SetHint(SDL_HINT_NO_SIGNAL_HANDLERS, "1");
    SDL_SetHint(SDL_HINT_VIDEO_ALLOW_SCREENSAVER, "1");
    if (driver != NULL) {
        SDL_SetHint(SDL_HINT_VIDEODRIVER, driver);
    }
    bool is_asked_for = driver != NULL || getenv("SDL_VIDEODRIVER") != NULL;
    if (SDL_Init(SDL_INIT_VIDEO) != 0 || (!is_asked_for && !is_seen())) {
        snprintf(why, why_capacity,
                 "there is no display to open a window on; --png OUT writes a picture instead");
        return false;
    }
    SDL_Rect usable = {0, 0, WIDTH_FIRST, HEIGHT_FIRST};
    SDL_GetDisplayUsableBounds(0, &usable);
    screen->density_percent = density_percent(usable);
    width =
        width > 0 ? width : SDL_min(usable.w * 9 / 10, WIDTH_FIRST * screen->density_percent / 100);
    height = height > 0 ? height
                        : SDL_min(usable.h * 9 / 10, HEIGHT_FIRST * screen->density_percent / 100);
    screen->window =
        SDL_CreateWindow("Orrery", SDL_WINDOWPOS_CENTERED, SDL_WINDOWPOS_CENTERED, width, height,
                         SDL_WINDOW_RESIZABLE | SDL_WINDOW_ALLOW_HIGHDPI);
    if (screen->window == NULL) {
        snprintf(why, why_capacity, "the window does not open: %s", SDL_GetError());
    }
    return screen->window != NULL;
}

void sdl_screen_close(struct sdl_screen *screen)
{
    SDL_FreeSurface(screen->own);
    if (screen->window != NULL) {
        SDL_DestroyWindow(screen->window);
    }
    SDL_Quit();
}

uint32_t *sdl_screen_pixels(struct sdl_screen *screen, int32_t *width, int32_t *height,
                            size_t *pitch)
{
    screen->surface = SDL_GetWindowSurface(screen->window);
    SDL_Surface *painted = screen->surface;
    if (painted == NULL || painted->w <= 0 || painted->h <= 0) {
        return NULL;
    }
    uint32_t format = painted->format->format;
    if (format != SDL_PIXELFORMAT_ARGB8888 && format != SDL_PIXELFORMAT_XRGB8888) {
        if (screen->own == NULL || screen->own->w != painted->w || screen->own->h != painted->h) {
            SDL_FreeSurface(screen->own);
            screen->own = SDL_CreateRGBSurfaceWithFormat(0, painted->w, painted->h, 32,
                                                         SDL_PIXELFORMAT_XRGB8888);
        }
        painted = screen->own;
    }
    if (painted == NULL) {
        return NULL;
    }
    *width = painted->w;
    *height = painted->h;
    *pitch = (size_t)painted->pitch / sizeof(uint32_t);
    return painted->pixels;
}

void sdl_screen_show(struct sdl_screen *screen)
{
    if (screen->own != NULL) {
        SDL_BlitSurface(screen->own, NULL, screen->surface, NULL);
    }
    SDL_UpdateWindowSurface(screen->window);
}
