/* viz/window/sdl_screen.h - a window as pixels: painted by the processor, shown by whatever display SDL finds. */
#ifndef ORRERY_VIZ_SDL_SCREEN_H
#define ORRERY_VIZ_SDL_SCREEN_H

#include <SDL2/SDL.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct sdl_screen {
    SDL_Window *window;
    SDL_Surface *surface;    /* the window's, until its size changes */
    SDL_Surface *own;        /* painted on instead where the window's pixels are of another kind */
    int32_t density_percent; /* by which the program has to enlarge what it shows */
};

/* `width` and `height` in points, 0 for what suits the display. `driver`: one of SDL's, or NULL for the display there is. False: `why`. */
bool sdl_screen_open(struct sdl_screen *screen, int32_t width, int32_t height, const char *driver,
                     char *why, size_t why_capacity);
void sdl_screen_close(struct sdl_screen *screen);
/* Pixels as viz/paint/raster.h paints them, of the window's present size. NULL where it has none, as when it is minimised. */
uint32_t *sdl_screen_pixels(struct sdl_screen *screen, int32_t *width, int32_t *height,
                            size_t *pitch);
void sdl_screen_show(struct sdl_screen *screen);

#endif
