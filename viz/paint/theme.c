#include "viz/paint/theme.h"

#include "sim/assert.h"

#include <string.h>

/* Red, green and blue, for dark, light and print. tests/viz/display/test_theme.c computes what T1 to T3 say of them; the ramp has steps of equal
 * lightness (in OKLab) along viridis by Nathaniel Smith and Stéfan van der Walt, who gave it to everybody (CC0). */
static const struct {
    const char *name;
    uint32_t rgb[THEMES];
} inks[INKS] = {
    [INK_NONE] = {"none", {0, 0, 0}},
    [INK_BACKGROUND] = {"background", {0x0F1218, 0xF3F4F7, 0xFFFFFF}},
    [INK_PANEL] = {"panel", {0x171B24, 0xFFFFFF, 0xFFFFFF}},
    [INK_RAISED] = {"raised", {0x222836, 0xECEFF4, 0xF4F4F4}},
    [INK_EDGE] = {"edge", {0x3A4357, 0xC3C9D4, 0x8A8A8A}},
    [INK_GRID] = {"grid", {0x262D3B, 0xE3E6EC, 0xDCDCDC}},
    [INK_TEXT] = {"text", {0xE9ECF3, 0x1B2130, 0x000000}},
    [INK_TEXT_DIM] = {"text-dim", {0xA3ADC0, 0x566073, 0x4A4A4A}},
    [INK_TEXT_ON_ACCENT] = {"text-on-accent", {0x0B0E14, 0xFFFFFF, 0xFFFFFF}},
    [INK_ACCENT] = {"accent", {0xA8E0FF, 0x0A3F80, 0x0A3F80}},
    [INK_GOOD] = {"good", {0x5ACE8B, 0x00654F, 0x00654F}},
    [INK_ALARM] = {"alarm", {0xFF5A36, 0xA91D06, 0xA91D06}},
    [INK_ALARM_SOFT] = {"alarm-soft", {0x43201E, 0xFBE3DC, 0xF6E2DC}},
    [INK_WARNING] = {"warning", {0xF3B43F, 0x946000, 0x946000}},
    [INK_RUNNING] = {"running", {0x5A9FE6, 0x2C6BB1, 0x2C6BB1}},
    [INK_ARRIVING] = {"arriving", {0xD8C6FF, 0x3F2590, 0x3F2590}},
    [INK_OFF] = {"off", {0x8B94A6, 0x656776, 0x656776}},
    [INK_MIGRATION] = {"migration", {0x9D8CFF, 0x6B45D9, 0x6B45D9}},
    [INK_STORAGE] = {"storage", {0xC3D84A, 0x4F5A00, 0x4F5A00}},
    [INK_CLUSTER] = {"cluster", {0xE6E3DA, 0x30343C, 0x30343C}},
    [INK_CLIENTS] = {"clients", {0x47D7D3, 0x007483, 0x007483}},
    [INK_REPLICA] = {"replica", {0xF37ABE, 0xB90F6D, 0xB90F6D}},
    [INK_PAGE_NONE] = {"page-none", {0x1D222D, 0xF6F7F9, 0xFFFFFF}},
    [INK_PAGE_UNSENT] = {"page-unsent", {0x6C7484, 0x9DA1A9, 0xCFCFCF}},
    [INK_PAGE_ZERO] = {"page-zero", {0x2A303D, 0xE4E7EC, 0xEBEBEB}},
    [INK_PAGE_WIRE] = {"page-wire", {0xF4F7FF, 0x111827, 0x000000}},
    [INK_PAGE_DIRTY] = {"page-dirty", {0xFF4F2B, 0xD83A12, 0x8F1D00}},
    [INK_PAGE_FINAL] = {"page-final", {0xF08CF5, 0xB43CC0, 0x400A55}},
    [INK_ON_RAMP_LOW] = {"on-ramp-low", {0xFFFFFF, 0xFFFFFF, 0xFFFFFF}},
    [INK_ON_RAMP_MIDDLE] = {"on-ramp-middle", {0x000000, 0xFFFFFF, 0x000000}},
    [INK_ON_RAMP_HIGH] = {"on-ramp-high", {0x000000, 0x000000, 0x000000}},
    [INK_RAMP] = {"ramp-1", {0x38588B, 0x3A538A, 0x30698D}},
    [INK_RAMP + 1] = {"ramp-2", {0x33658D, 0x355E8D, 0x2D728E}},
    [INK_RAMP + 2] = {"ramp-3", {0x2D718E, 0x31698D, 0x297A8E}},
    [INK_RAMP + 3] = {"ramp-4", {0x287D8E, 0x2C738E, 0x26828E}},
    [INK_RAMP + 4] = {"ramp-5", {0x24898D, 0x287E8E, 0x238A8D}},
    [INK_RAMP + 5] = {"ramp-6", {0x21958B, 0x24888D, 0x21928C}},
    [INK_RAMP + 6] = {"ramp-7", {0x22A187, 0x21928C, 0x219A89}},
    [INK_RAMP + 7] = {"ramp-8", {0x28AC80, 0x219B89, 0x22A286}},
    [INK_RAMP + 8] = {"ramp-9", {0x38B777, 0x22A585, 0x25AA82}},
    [INK_RAMP + 9] = {"ramp-10", {0x4BC16C, 0x2CAF7E, 0x30B27C}},
    [INK_RAMP + 10] = {"ramp-11", {0x65CA5D, 0x39B876, 0x3BB975}},
    [INK_RAMP + 11] = {"ramp-12", {0x7ED24F, 0x49C06D, 0x48C06E}},
    [INK_RAMP + 12] = {"ramp-13", {0x9BD83C, 0x5FC861, 0x5AC663}},
    [INK_RAMP + 13] = {"ramp-14", {0xB6DE2B, 0x73CF55, 0x6BCC5A}},
    [INK_RAMP + 14] = {"ramp-15", {0xD2E226, 0x8BD546, 0x7BD150}},
    [INK_RAMP + 15] = {"ramp-16", {0xEDE525, 0xA3DA37, 0x90D643}},
    [INK_SHADE] = {"shade-0", {0x24446F, 0xB4D2F5, 0x9CC0EA}},
    [INK_SHADE + 1] = {"shade-1", {0x3F456A, 0xB7C5E2, 0x9BB2D6}},
    [INK_SHADE + 2] = {"shade-2", {0x574665, 0xBAB9CF, 0x9AA5C3}},
    [INK_SHADE + 3] = {"shade-3", {0x6B4760, 0xBDACBC, 0x9997B0}},
    [INK_SHADE + 4] = {"shade-4", {0x7F485B, 0xC09FA9, 0x988A9C}},
    [INK_SHADE + 5] = {"shade-5", {0x914955, 0xC39396, 0x977C88}},
    [INK_SHADE + 6] = {"shade-6", {0xA34A50, 0xC68684, 0x966E75}},
    [INK_SHADE + 7] = {"shade-7", {0xB34A4A, 0xC97971, 0x946161}},
    [INK_SHADE + 8] = {"shade-8", {0xC34B45, 0xCC6D5E, 0x93534E}},
    [INK_SHADE + 9] = {"shade-9", {0xD34C3F, 0xCF604B, 0x92463A}},
    [INK_SHADE + 10] = {"shade-10", {0xE24D38, 0xD25338, 0x913827}},
    [INK_SHADE + 11] = {"shade-11", {0xF14E32, 0xD54725, 0x902B14}},
};

static const char *const theme_names[THEMES] = {"dark", "light", "print"};

uint32_t theme_color(enum theme theme, enum ink ink)
{
    SIM_ASSERT(theme < THEMES && ink < INKS);
    return inks[ink].rgb[theme];
}

const char *theme_name(enum theme theme)
{
    SIM_ASSERT(theme < THEMES);
    return theme_names[theme];
}

enum theme theme_find(const char *name)
{
    enum theme theme = 0;
    while (theme < THEMES && strcmp(theme_names[theme], name) != 0) {
        theme++;
    }
    return theme;
}

const char *ink_name(enum ink ink)
{
    SIM_ASSERT(ink < INKS);
    return inks[ink].name;
}
