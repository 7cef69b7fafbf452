/* What a display lists, and how it prints: the text that goldens of views compare. */
#include "viz/paint/display.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static char *printed(const struct display *display)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    display_print(out, display);
    fclose(out);
    return text;
}

static void expect(const struct display *display, const char *wanted)
{
    char *text = printed(display);
    cr_assert_str_eq(text, wanted, "got:\n%s\nwanted:\n%s", text, wanted);
    free(text);
}

Test(display, prints_each_kind_on_a_line)
{
    struct display display = {0};
    display_begin(&display, 200, 100);
    display_fill(&display, (struct box){0, 0, 200, 100}, 0, INK_BACKGROUND);
    display_outline(&display, (struct box){10, 10, 50, 20}, 4, 1, INK_EDGE);
    display_hatch(&display, (struct box){10, 40, 50, 20}, 2, INK_ALARM);
    display_line(&display, (struct point[]){{0, 99}, {50, 20}, {100, 99}}, 3, 2, 4, INK_ACCENT);
    display_area(&display, (struct point[]){{0, 0}, {9, 0}, {0, 9}}, 3, INK_RAMP + 2);
    struct text_style style = {12, DISPLAY_BOLD, DISPLAY_MIDDLE, INK_TEXT};
    int32_t width = display_text(&display, 100, 50, 0, &style, "node1");
    cr_assert_eq(width, display_text_width("node1", 12, DISPLAY_BOLD));
    uint8_t cells[] = {INK_PAGE_ZERO,  INK_PAGE_ZERO, INK_PAGE_DIRTY, INK_PAGE_ZERO, INK_PAGE_ZERO,
                       INK_PAGE_DIRTY, INK_RAMP,      INK_PAGE_NONE,  INK_PAGE_NONE};
    display_cells(&display, (struct point){20, 30}, 3, 3, 5, 1, cells);
    struct display_zone zone = {
        .kind = ZONE_TIME, .box = {0, 90, 200, 10}, .from = 0, .until = 5000};
    display_zone(&display, &zone, "from 0\nto 5 us");
    expect(&display, "display 200x100\n"
                     "fill background 0,0 200x100\n"
                     "outline edge 10,10 50x20 radius 4 thickness 1\n"
                     "hatch alarm 10,40 50x20 thickness 2\n"
                     "line accent 0,99 50,20 100,99 thickness 2 dash 4\n"
                     "area ramp-3 0,0 9,0 0,9\n"
                     "text text bold middle 12 100,50 42x15 \"node1\"\n"
                     "cells 20,30 15x15 cell 5 gap 1\n"
                     "   page-zero*2 page-dirty (2 rows)\n"
                     "   ramp-1 page-none*2\n"
                     "zone time 0 0,90 200x10 from 0 until 5000 \"from 0\\nto 5 us\"\n");
    display_free(&display);
}

Test(display, what_lies_outside_of_the_clip_is_not_listed)
{
    struct display display = {0};
    display_begin(&display, 100, 100);
    display_fill(&display, (struct box){100, 0, 10, 10}, 0, INK_PANEL);
    display_clip(&display, (struct box){50, 50, 100, 10});
    display_fill(&display, (struct box){0, 0, 50, 100}, 0, INK_PANEL);
    display_fill(&display, (struct box){0, 0, 51, 100}, 0, INK_PANEL);
    display_clip(&display, (struct box){0, 0, 50, 100});
    display_fill(&display, (struct box){0, 0, 100, 100}, 0, INK_PANEL);
    display_unclip(&display);
    struct text_style style = {10, DISPLAY_PLAIN, DISPLAY_START, INK_TEXT};
    display_text(&display, 50, 40, 0, &style, "above");
    display_zone(&display, &(struct display_zone){.kind = ZONE_VM, .box = {0, 0, 100, 50}}, NULL);
    display_unclip(&display);
    expect(&display, "display 100x100\n"
                     "clip 50,50 50x10\n"
                     "fill panel 0,0 51x100\n"
                     "unclip\n");
    display_free(&display);
}

Test(display, zones_answer_topmost_first_and_only_where_they_are_seen)
{
    struct display display = {0};
    display_begin(&display, 100, 100);
    display_zone(&display, &(struct display_zone){.kind = ZONE_VM, .box = {0, 0, 50, 50}}, NULL);
    display_clip(&display, (struct box){0, 0, 20, 20});
    display_zone(&display, &(struct display_zone){.kind = ZONE_HINT, .box = {0, 0, 50, 50}}, "x");
    display_unclip(&display);
    static const struct {
        struct point at;
        uint32_t kinds;
        int answer;
    } rows[] = {
        {{19, 19}, UINT32_MAX, ZONE_HINT}, {{19, 19}, 1u << ZONE_VM, ZONE_VM},
        {{20, 19}, UINT32_MAX, ZONE_VM},   {{20, 19}, 1u << ZONE_HINT, -1},
        {{50, 49}, UINT32_MAX, -1},        {{-1, 0}, UINT32_MAX, -1},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const struct display_zone *zone = display_zone_at(&display, rows[i].at, rows[i].kinds);
        cr_assert_eq(zone == NULL ? -1 : (int)zone->kind, rows[i].answer, "row %zu", i);
    }
    display_free(&display);
}

Test(display, a_text_that_is_too_wide_is_cut)
{
    static const struct {
        const char *text;
        int32_t width;
        const char *shown; /* NULL: nothing */
    } rows[] = {
        {"migration", 0, "migration"},
        {"migration", 60, "migration"},
        {"migration", 40, "migra…"},
        {"to node2", 28, "to…"},
        {"migration", 10, "…"},
        {"migration", 9, NULL},
        {"a\tb\x01 \xFF", 0, "a b� �"},
        {"", 0, NULL},
        {"prod-hyperv-07", 50, "prod-…07"},
        {"terminal12", 45, "ter…12"},
        {"sent 4,194,304", 60, "sent 4,19…"},
        {"prod-hyperv-07", 25, "pr…"},
    };
    struct text_style style = {10, DISPLAY_PLAIN, DISPLAY_END, INK_TEXT};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct display display = {0};
        display_begin(&display, 100, 100);
        int32_t takes = display_text(&display, 90, 20, rows[i].width, &style, rows[i].text);
        cr_assert(rows[i].width == 0 || takes <= rows[i].width, "row %zu", i);
        cr_assert_eq(display.item_count, rows[i].shown != NULL, "row %zu", i);
        if (rows[i].shown != NULL) {
            cr_assert_eq(display.text_length, strlen(rows[i].shown), "row %zu: %.*s", i,
                         (int)display.text_length, display.text);
            cr_assert_eq(memcmp(display.text, rows[i].shown, display.text_length), 0,
                         "row %zu: %.*s", i, (int)display.text_length, display.text);
        }
        display_free(&display);
    }
}
