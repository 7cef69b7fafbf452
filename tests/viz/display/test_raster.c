/* viz/paint/raster.h: pixels of small pictures, drawn here as digits: how much of each pixel is black, 0 to 9. */
#include "tests/viz/display/sampler.h"
#include "viz/paint/raster.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#define SIDE 12

/* Letters of this font are as wide and high as half an em, and as dark as their phase. */
static bool test_glyph(void *context, uint32_t character, enum display_face face, int32_t size,
                       uint32_t phase, struct raster_glyph *glyph)
{
    static uint8_t coverage[64 * 64];
    (void)context;
    (void)face;
    memset(coverage, 255 - 56 * (int)phase, sizeof coverage);
    *glyph = (struct raster_glyph){coverage, size / 2, size / 2, 0, size / 2};
    return character != ' ' && size <= 128;
}
static const struct raster_font test_font = {NULL, test_glyph};

static void expect(const struct display *display, const char *name, const char *const *rows)
{
    uint32_t pixels[SIDE * SIDE];
    struct raster *raster = raster_new(&test_font);
    raster_paint(raster, display, THEME_PRINT, pixels, SIDE);
    raster_free(raster);
    bool is_same = true;
    char found[SIDE * (SIDE + 1) + 1] = "", *out = found;
    for (int32_t y = 0; y < display->whole.height; y++) {
        for (int32_t x = 0; x < display->whole.width; x++) {
            uint32_t darkness = 255 - (pixels[y * SIDE + x] & 0xFF);
            *out = (char)('0' + (darkness * 9 + 127) / 255);
            is_same = *out++ == rows[y][x] && is_same;
        }
        *out++ = '\n';
    }
    *out = '\0';
    cr_expect(is_same, "%s:\n%s", name, found);
}

static void begin(struct display *display, int32_t width, int32_t height)
{
    display_begin(display, width, height);
    display_fill(display, display->whole, 0, INK_BACKGROUND);
}

Test(raster, boxes)
{
    struct display display = {0};
    begin(&display, 12, 6);
    display_fill(&display, (struct box){1, 1, 5, 4}, 2, INK_TEXT);
    display_outline(&display, (struct box){7, 1, 5, 5}, 2, 1, INK_TEXT);
    expect(&display, "round corners",
           (const char *const[]){
               "000000000000",
               "038983038983",
               "089998082028",
               "089998090009",
               "038983082028",
               "000000038983",
           });
    begin(&display, 12, 5);
    display_hatch(&display, (struct box){1, 0, 11, 5}, 1, INK_TEXT);
    expect(&display, "stripes go on from box to box",
           (const char *const[]){
               "050595059505",
               "005950595059",
               "059505950595",
               "095059505950",
               "050595059505",
           });
    display_free(&display);
}

Test(raster, lines)
{
    struct display display = {0};
    begin(&display, 12, 12);
    display_line(&display, (struct point[]){{1, 1}, {10, 1}}, 2, 1, 0, INK_TEXT);
    display_line(&display, (struct point[]){{1, 4}, {11, 4}}, 2, 2, 0, INK_TEXT);
    display_line(&display, (struct point[]){{1, 6}, {11, 6}}, 2, 1, 2, INK_TEXT);
    display_line(&display, (struct point[]){{1, 8}, {1, 10}, {6, 10}, {6, 8}, {10, 8}}, 5, 1, 0,
                 INK_TEXT);
    expect(&display, "level and upright",
           (const char *const[]){
               "000000000000",
               "099999999990",
               "000000000000",
               "999999999999",
               "999999999999",
               "000000000000",
               "099009900990",
               "000000000000",
               "090000999990",
               "090000900000",
               "099999900000",
               "000000000000",
           });
    begin(&display, 12, 6);
    display_line(&display, (struct point[]){{0, 0}, {5, 5}, {10, 0}}, 3, 1, 0, INK_TEXT);
    expect(&display, "slanted",
           (const char *const[]){
               "820000000280",
               "282000002820",
               "028200028200",
               "002820282000",
               "000284820000",
               "000039300000",
           });
    display_free(&display);
}

Test(raster, areas_are_cut_by_their_clip)
{
    static const struct point points[] = {{-4, 8}, {4, 0}, {12, 8}, {30, 8}, {4, 40}};
    struct display display = {0};
    begin(&display, 12, 8);
    display_area(&display, points, 5, INK_TEXT);
    expect(&display, "an area that goes on outside",
           (const char *const[]){
               "000550000000",
               "005995000000",
               "059999500000",
               "599999950000",
               "999999995000",
               "999999999500",
               "999999999950",
               "999999999995",
           });
    begin(&display, 12, 8);
    display_clip(&display, (struct box){2, 2, 4, 4});
    display_area(&display, points, 5, INK_TEXT);
    display_unclip(&display);
    expect(&display, "the same within a clip",
           (const char *const[]){
               "000000000000",
               "000000000000",
               "009999000000",
               "009999000000",
               "009999000000",
               "009999000000",
               "000000000000",
               "000000000000",
           });
    /* Two boxes that hang together: in the rows of the second there is something only to the right of the clip. */
    static const struct point stairs[] = {{3, 2},  {5, 2},  {5, 3},  {30, 3},
                                          {30, 5}, {20, 5}, {20, 3}, {3, 3}};
    begin(&display, 12, 8);
    display_clip(&display, (struct box){2, 2, 4, 4});
    display_area(&display, stairs, 8, INK_TEXT);
    display_unclip(&display);
    expect(&display, "one row of a clip",
           (const char *const[]){
               "000000000000",
               "000000000000",
               "000990000000",
               "000000000000",
               "000000000000",
               "000000000000",
               "000000000000",
               "000000000000",
           });
    display_free(&display);
}

Test(raster, cells_leave_gaps_and_what_is_not_there)
{
    const uint8_t inks[] = {INK_TEXT, INK_NONE, INK_TEXT, INK_TEXT, INK_TEXT, INK_NONE};
    struct display display = {0};
    begin(&display, 12, 6);
    display_cells(&display, (struct point){1, 0}, 3, 2, 3, 1, inks);
    expect(&display, "cells",
           (const char *const[]){
               "099000099000",
               "099000099000",
               "000000000000",
               "099099000000",
               "099099000000",
               "000000000000",
           });
    display_free(&display);
}

Test(raster, letters_stand_between_pixels)
{
    struct display display = {0};
    begin(&display, 12, 3);
    /* An "l" of 4 pixels is 278 * 4 / 1000 = 1.1 pixels wide: the pen stands at 0, 1.1, 2.2, 3.3 ... */
    struct text_style style = {4, DISPLAY_PLAIN, DISPLAY_START, INK_TEXT};
    display_text(&display, 0, 3, 0, &style, "l     l l");
    expect(&display, "phases",
           (const char *const[]){
               "000000000000",
               "990000077330",
               "990000077330",
           });
    display_free(&display);
}

Test(raster, the_same_pixels_everywhere)
{
    struct display display = {0};
    sampler_inks(&display);
    size_t count = (size_t)display.whole.width * (size_t)display.whole.height;
    uint32_t *pixels = malloc(count * sizeof *pixels);
    struct raster *raster = raster_new(&test_font);
    uint64_t digest = 0;
    for (enum theme theme = 0; theme < THEMES; theme++) {
        raster_paint(raster, &display, theme, pixels, (size_t)display.whole.width);
        for (size_t i = 0; i < count; i++) {
            digest = (digest ^ pixels[i]) * UINT64_C(0x100000001B3);
        }
    }
    raster_free(raster);
    free(pixels);
    display_free(&display);
    /* Changes when a theme or a shape does; never with the compiler, its options or the machine. */
    cr_assert_eq(digest, UINT64_C(0x7381CEF74C594F44), "0x%016llX", (unsigned long long)digest);
}
