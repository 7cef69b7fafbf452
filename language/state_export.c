/* language/state_export.c - tells when a cluster was exported, and what was wrong with it then. */
#include "language/state.h"

#include "base/calendar.h"
#include "base/report_text.h"
#include "sim/basics.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#define DAY_S INT64_C(86400)

int64_t state_export_s(const char *exported)
{
    char date[] = "YYYY-MM-DD";
    if (exported == NULL || fnmatch("* [0-2][0-9]:[0-5][0-9]", exported, 0) != 0 ||
        strlen(exported) != strlen("YYYY-MM-DD HH:MM")) {
        return -1;
    }
    memcpy(date, exported, sizeof date - 1);
    const int64_t day = calendar_parse_date(date);
    const int64_t hours = strtol(exported + sizeof date, NULL, 10);
    const int64_t minutes = strtol(exported + sizeof date + strlen("HH:"), NULL, 10);
    return day != CALENDAR_NO_DAY && hours < 24 ? (day * DAY_S) + (((hours * 60) + minutes) * 60)
                                                : -1;
}

const char *state_export_words(struct arena *arena, const struct scenario *scenario)
{
    if (scenario->exported == NULL) {
        return NULL;
    }
    const int64_t window = scenario->window_date != NULL
                               ? calendar_parse_date(scenario->window_date)
                               : CALENDAR_NO_DAY;
    const int64_t days = window - (state_export_s(scenario->exported) / DAY_S);
    if (window == CALENDAR_NO_DAY || days <= 0) {
        return arena_print(arena, "the export is of %s", scenario->exported);
    }
    return arena_print(arena, "the export is of %s, %lld day%s before the window",
                       scenario->exported, (long long)days, days == 1 ? "" : "s");
}

const char *state_at_start(struct arena *arena, const struct scenario *scenario, uint32_t most)
{
    const struct blemishes all = state_blemishes(arena, scenario);
    const char *export = state_export_words(arena, scenario);
    const char *list = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < all.count; i++) {
        if ((!all.items[i].is_setting || state_is_imported(scenario)) && count++ < most) {
            list = list != NULL ? arena_print(arena, "%s; %s", list, all.items[i].brief)
                                : all.items[i].brief;
        }
    }

    if (count > most) {
        list = arena_print(arena, "%s; and `orrery validate` names %u more", list, count - most);
    }
    if (export == NULL) {
        return list != NULL ? arena_print(arena, "At the start, %s.", list) : NULL;
    }
    return arena_print(arena, "At the start, %s (%s).",
                       list != NULL ? list : "no part is known to be faulty", export);
}
