/* What viz/paint/theme.h promises, computed: T1 that colours stay apart for who sees them differently and on grey paper, T2 that texts have contrast. */
#include "viz/paint/theme.h"

#include <criterion/criterion.h>
#include <math.h>

struct color {
    double v[3];
};

/* IEC 61966-2-1, from 8 bits to linear light. */
static struct color linear(enum theme theme, enum ink ink)
{
    uint32_t rgb = theme_color(theme, ink);
    struct color color;
    for (int i = 0; i < 3; i++) {
        double c = (rgb >> (16 - 8 * i) & 0xFF) / 255.0;
        color.v[i] = c <= 0.04045 ? c / 12.92 : pow((c + 0.055) / 1.055, 2.4);
    }
    return color;
}

static struct color times(const double matrix[3][3], struct color color)
{
    struct color out;
    for (int i = 0; i < 3; i++) {
        double sum = 0;
        for (int j = 0; j < 3; j++) {
            sum += matrix[i][j] * color.v[j];
        }
        out.v[i] = fmax(sum, 0);
    }
    return out;
}

/* OKLab (Björn Ottosson, 2020): equal distances look equally far apart; the first number is lightness. */
static struct color lab(struct color color)
{
    static const double cones[3][3] = {{0.4122214708, 0.5363325363, 0.0514459929},
                                       {0.2119034982, 0.6806995451, 0.1073969566},
                                       {0.0883024619, 0.2817188376, 0.6299787005}};
    static const double axes[3][3] = {{0.2104542553, 0.7936177850, -0.0040720468},
                                      {1.9779984951, -2.4285922050, 0.4505937099},
                                      {0.0259040371, 0.7827717662, -0.8086757660}};
    struct color cone = times(cones, color), out = {{0}};
    for (int i = 0; i < 3; i++) {
        for (int j = 0; j < 3; j++) {
            out.v[i] += axes[i][j] * cbrt(cone.v[j]);
        }
    }
    return out;
}

static double lightness(enum theme theme, enum ink ink)
{
    return lab(linear(theme, ink)).v[0];
}

/* Machado, Oliveira, Fernandes 2009, severity 1: what people without one kind of cones see. */
static const double eyes[][3][3] = {
    {{1, 0, 0}, {0, 1, 0}, {0, 0, 1}},
    {{0.152286, 1.052583, -0.204868},
     {0.114503, 0.786281, 0.099216},
     {-0.003882, -0.048116, 1.051998}},
    {{0.367322, 0.860646, -0.227968},
     {0.280085, 0.672501, 0.047413},
     {-0.011820, 0.042940, 0.968881}},
    {{1.255528, -0.076749, -0.178779},
     {-0.078411, 0.930809, 0.147602},
     {0.004733, 0.691367, 0.303900}},
};

/* How far apart two inks are for the eyes that tell them apart worst. */
static double distance(enum theme theme, enum ink a, enum ink b)
{
    double least = 1;
    for (size_t eye = 0; eye < sizeof eyes / sizeof eyes[0]; eye++) {
        struct color p = lab(times(eyes[eye], linear(theme, a)));
        struct color q = lab(times(eyes[eye], linear(theme, b)));
        least = fmin(least, hypot(hypot(p.v[0] - q.v[0], p.v[1] - q.v[1]), p.v[2] - q.v[2]));
    }
    return least;
}

/* WCAG 2.1, "contrast ratio". */
static double contrast(enum theme theme, enum ink a, enum ink b)
{
    static const double luminance[3] = {0.2126, 0.7152, 0.0722};
    struct color p = linear(theme, a), q = linear(theme, b);
    double x = 0.05, y = 0.05;
    for (int i = 0; i < 3; i++) {
        x += luminance[i] * p.v[i];
        y += luminance[i] * q.v[i];
    }
    return fmax(x, y) / fmin(x, y);
}

static void expect_contrasts(const enum ink *texts, size_t text_count, const enum ink *surfaces,
                             size_t surface_count)
{
    for (enum theme theme = 0; theme < THEMES; theme++) {
        for (size_t i = 0; i < text_count * surface_count; i++) {
            enum ink text = texts[i % text_count], surface = surfaces[i / text_count];
            double found = contrast(theme, text, surface);
            cr_expect(found >= 4.5, "%s: %s on %s: %.2f", theme_name(theme), ink_name(text),
                      ink_name(surface), found);
        }
    }
}

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

Test(theme, texts_can_be_read_on_every_surface)
{
    static const enum ink texts[] = {
        INK_TEXT,    INK_TEXT_DIM, INK_ACCENT, INK_GOOD,      INK_ALARM,   INK_WARNING, INK_RUNNING,
        INK_REPLICA, INK_ARRIVING, INK_OFF,    INK_MIGRATION, INK_STORAGE, INK_CLUSTER, INK_CLIENTS,
    };
    static const enum ink surfaces[] = {INK_BACKGROUND, INK_PANEL, INK_RAISED};
    expect_contrasts(texts, COUNT(texts), surfaces, COUNT(surfaces));
    static const enum ink alarming[] = {INK_TEXT, INK_TEXT_DIM, INK_ALARM};
    expect_contrasts(alarming, COUNT(alarming), (const enum ink[]){INK_ALARM_SOFT}, 1);
    /* What has a colour of its own bears the text that is made for it. */
    expect_contrasts((const enum ink[]){INK_TEXT_ON_ACCENT}, 1, texts, COUNT(texts));
}

Test(theme, letters_on_the_ramp_can_be_read)
{
    static const enum ink steps[INK_RAMP_STEPS] = {
        INK_RAMP,      INK_RAMP + 1,  INK_RAMP + 2,  INK_RAMP + 3, INK_RAMP + 4,  INK_RAMP + 5,
        INK_RAMP + 6,  INK_RAMP + 7,  INK_RAMP + 8,  INK_RAMP + 9, INK_RAMP + 10, INK_RAMP + 11,
        INK_RAMP + 12, INK_RAMP + 13, INK_RAMP + 14, INK_RAMP + 15};
    expect_contrasts((const enum ink[]){INK_ON_RAMP_LOW}, 1, steps, 4);
    expect_contrasts((const enum ink[]){INK_ON_RAMP_MIDDLE}, 1, steps + 4, 1);
    expect_contrasts((const enum ink[]){INK_ON_RAMP_HIGH}, 1, steps + 5, INK_RAMP_STEPS - 5);
}

Test(theme, the_ramp_rises_evenly)
{
    for (enum theme theme = 0; theme < THEMES; theme++) {
        double step =
            (lightness(theme, INK_RAMP + INK_RAMP_STEPS - 1) - lightness(theme, INK_RAMP)) /
            (INK_RAMP_STEPS - 1);
        cr_expect(step > 0.015, "%s: %f", theme_name(theme), step);
        for (uint32_t i = 1; i < INK_RAMP_STEPS; i++) {
            double found = lightness(theme, INK_RAMP + i) - lightness(theme, INK_RAMP + i - 1);
            cr_expect(fabs(found - step) < 0.005, "%s: step %u: %f", theme_name(theme), i, found);
        }
    }
}

Test(theme, shades_are_ordered_by_lightness)
{
    for (enum theme theme = 0; theme < THEMES; theme++) {
        for (uint32_t i = 1; i < INK_SHADE_STEPS; i++) {
            double step = lightness(theme, INK_SHADE + i) - lightness(theme, INK_SHADE + i - 1);
            cr_expect((theme == THEME_DARK ? step : -step) > 0.01, "%s: %u", theme_name(theme), i);
        }
    }
}

Test(theme, states_stay_apart_for_all_eyes)
{
    static const struct {
        enum ink inks[6];
        double least;
    } groups[] = {
        {{INK_PAGE_UNSENT, INK_PAGE_WIRE, INK_PAGE_DIRTY, INK_PAGE_FINAL, INK_PANEL}, 0.10},
        {{INK_PAGE_NONE, INK_PAGE_ZERO, INK_PAGE_UNSENT, INK_PAGE_DIRTY}, 0.045},
        {{INK_RUNNING, INK_WARNING, INK_ARRIVING, INK_OFF}, 0.07},
        {{INK_MIGRATION, INK_STORAGE, INK_CLUSTER, INK_CLIENTS, INK_REPLICA}, 0.055},
        {{INK_GOOD, INK_ALARM}, 0.10},
    };
    for (enum theme theme = 0; theme < THEMES; theme++) {
        for (size_t group = 0; group < COUNT(groups); group++) {
            const enum ink *inks = groups[group].inks;
            for (size_t i = 0; i < 36; i++) {
                enum ink a = inks[i / 6], b = inks[i % 6];
                if (a < b && a != INK_NONE) {
                    cr_expect(distance(theme, a, b) >= groups[group].least, "%s: %s and %s: %.3f",
                              theme_name(theme), ink_name(a), ink_name(b), distance(theme, a, b));
                }
            }
        }
        for (uint32_t i = 0; i < INK_RAMP_STEPS; i++) {
            cr_expect(distance(theme, INK_PAGE_DIRTY, INK_RAMP + i) >= 0.06, "%s: dirty, %u: %.3f",
                      theme_name(theme), i, distance(theme, INK_PAGE_DIRTY, INK_RAMP + i));
        }
    }
}

Test(theme, no_two_meanings_look_alike)
{
    for (enum theme theme = 0; theme < THEMES; theme++) {
        for (enum ink a = INK_ACCENT; a <= INK_REPLICA; a++) {
            for (enum ink b = INK_ACCENT; b < a; b++) {
                struct color p = lab(linear(theme, a)), q = lab(linear(theme, b));
                double apart = hypot(hypot(p.v[0] - q.v[0], p.v[1] - q.v[1]), p.v[2] - q.v[2]);
                cr_expect(apart >= 0.08, "%s: %s and %s: %.3f", theme_name(theme), ink_name(a),
                          ink_name(b), apart);
            }
        }
    }
}

Test(theme, grey_paper_tells_pages_apart)
{
    static const enum ink by_lightness[] = {
        INK_PAGE_WIRE,   INK_PAGE_FINAL, INK_PAGE_DIRTY, INK_RAMP, INK_RAMP + INK_RAMP_STEPS - 1,
        INK_PAGE_UNSENT, INK_PAGE_ZERO,  INK_PAGE_NONE,
    };
    for (size_t i = 1; i < COUNT(by_lightness); i++) {
        double step =
            lightness(THEME_PRINT, by_lightness[i]) - lightness(THEME_PRINT, by_lightness[i - 1]);
        cr_expect(step >= 0.05, "%s: %.3f", ink_name(by_lightness[i]), step);
    }
}

Test(theme, names_lead_back)
{
    for (enum theme theme = 0; theme < THEMES; theme++) {
        cr_assert_eq(theme_find(theme_name(theme)), theme);
        cr_assert_eq(theme_color(theme, INK_NONE), 0);
    }
    cr_assert_eq(theme_find("sepia"), THEMES);
    for (enum ink ink = 0; ink < INKS; ink++) {
        cr_assert_not_null(ink_name(ink));
        for (enum ink other = 0; other < ink; other++) {
            cr_assert_str_neq(ink_name(ink), ink_name(other));
        }
    }
}
