#include "language/state_changes.h"

#include "base/report_text.h"
#include "base/share.h"
#include "sim/basics.h"

#include <string.h>

#define TOLERATED_SHARE 10 /* C1 */
#define FORECAST_S_MAX  (INT64_C(365) * 86400)

static const struct blemish *find(struct blemishes list, const char *key)
{
    for (uint32_t i = 0; i < list.count; i++) {
        if (strcmp(list.items[i].key, key) == 0) {
            return &list.items[i];
        }
    }
    return NULL;
}

/* Returns a clause about when the space is used up at the rate between the exports, or "". */
static const char *forecast(struct arena *arena, int64_t was_bytes, int64_t bytes,
                            int64_t elapsed_s)
{
    const int64_t used_bytes = was_bytes - bytes;
    if (elapsed_s <= 0 || bytes == 0 || bytes / used_bytes > FORECAST_S_MAX / elapsed_s) {
        return "";
    }
    const int64_t left_s = min_i64(share_of(bytes, elapsed_s, used_bytes), FORECAST_S_MAX);
    return arena_print(arena, ", and is full in %s", state_age_words(arena, left_s * SIM_S));
}

/* Returns how a blemish has grown worse, or NULL if it has not. */
static const char *worsening(struct arena *arena, const struct blemish *was,
                             const struct blemish *now, int64_t elapsed_s)
{
    char figure[REPORT_FIGURE_BYTES];
    const int64_t tolerated = was->figure / TOLERATED_SHARE;
    if (now->kind == BLEMISH_SPACE && was->figure - now->figure > tolerated) {
        return arena_print(arena, "%s (%s before)%s", now->brief,
                           report_size((uint64_t)was->figure, figure),
                           forecast(arena, was->figure, now->figure, elapsed_s));
    }
    if (now->kind == BLEMISH_REPLICA && was->figure > 0 && now->figure - was->figure > tolerated) {
        return arena_print(arena, "%s (%s before)", now->brief,
                           state_age_words(arena, was->figure));
    }
    return NULL;
}

static void add(struct state_changes *changes, enum state_change_kind kind, const char *text)
{
    uint32_t at = changes->count++;
    for (; at > 0 && changes->items[at - 1].kind > kind; at--) {
        changes->items[at] = changes->items[at - 1];
    }
    changes->items[at] = (struct state_change){kind, text};
}

struct state_changes state_changes_of(struct arena *arena, struct earlier_state earlier,
                                      const struct scenario *scenario, struct blemishes present)
{
    const size_t most = (size_t)earlier.blemishes.count + present.count + 1;
    struct state_changes changes = {.items = arena_alloc(arena, most * sizeof *changes.items)};
    const int64_t then_s = state_export_s(earlier.exported);
    const int64_t now_s = state_export_s(scenario->exported);

    for (uint32_t i = 0; i < present.count; i++) {
        const struct blemish *now = &present.items[i];
        const struct blemish *was = find(earlier.blemishes, now->key);
        const char *worse =
            was != NULL ? worsening(arena, was, now, then_s >= 0 ? now_s - then_s : 0) : NULL;
        if (was == NULL) {
            add(&changes, STATE_NEW, now->brief);
        } else if (worse != NULL) {
            add(&changes, STATE_WORSE, worse);
        } else {
            changes.unchanged_count++;
        }
    }

    for (uint32_t i = 0; i < earlier.blemishes.count; i++) {
        const struct blemish *was = &earlier.blemishes.items[i];
        if (find(present, was->key) != NULL ||
            scenario_find(scenario, was->part_name).kind == SCENARIO_NO_PART) {
            continue;
        }
        if (then_s >= 0 && now_s < 0) {
            add(&changes, STATE_UNREAD,
                arena_print(arena, "the export may not show whether %s", was->brief));
        } else {
            add(&changes, STATE_MENDED, was->mended);
        }
    }
    return changes;
}

const char *state_change_line(struct arena *arena, struct state_change change)
{
    static const char *const words[STATE_CHANGE_KINDS] = {"new", "worse", "mended", "unread"};
    return arena_print(arena, "%-9s %s", words[change.kind], change.text);
}
