#include "language/load/scale_choice.h"

#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/load/scenario_divided.h"
#include "language/scale/scale.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/scenario_timeline.h"

/* A run is not scaled if its estimated processor time is below this limit. */
#define EXACT_MS  2000
#define FAULTY_MS 10000 /* The limit with faults, where an estimate decides less. */
/* The chosen scale reduces the divisible work to this time. In a scaled run, that work then
 * costs twice as much. */
#define DIVIDED_MS 500
/* The target if orders copy data; the error bounds of copies grow fastest. */
#define COPYING_MS 1500
#define CHOSEN_MIN 8
#define CHOSEN_MAX 1024
/* The lowest rate of a divided link. At this rate a full frame takes less than TCP's shortest
 * timeout. */
#define LINK_BPS_MIN 250000
/* At most 1/FIXED_SHARE of a place that can fill may be contents of fixed size. */
#define FIXED_SHARE 8

/* Returns whether every network and line keeps at least LINK_BPS_MIN at this scale. */
static bool links_allow_scale(const struct scenario *scenario, int64_t scale)
{
    bool is_allowed = true;
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        is_allowed &= scenario->networks[i].rate_bps / scale >= LINK_BPS_MIN;
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        is_allowed &= scenario->lines[i].rate_bps / scale >= LINK_BPS_MIN;
    }
    return is_allowed;
}

/* Returns whether, at this scale, contents of fixed size take at most 1/FIXED_SHARE of each
 * place that can fill. */
static bool places_allow_scale(const struct scenario *scenario, int64_t scale)
{
    bool is_allowed = true;
    for (uint32_t kinds = scenario_place_kinds(); kinds != 0; kinds &= kinds - 1) {
        struct scenario_part part = {(enum scenario_part_kind)__builtin_ctz(kinds), 0};
        for (; part.index < scenario_part_count(scenario, part.kind); part.index++) {
            const struct scale_room room = scale_room(scenario, part);
            is_allowed &=
                !room.can_fill ||
                room.fixed_bytes * scale <= scenario_place(scenario, part).size_bytes / FIXED_SHARE;
        }
    }
    return is_allowed;
}

static bool can_be_divided(const struct scenario *scenario, int64_t scale)
{
    struct scenario trial = *scenario;
    char why[256];
    trial.scale = scale;
    return scenario_fits_its_scale(&trial, why, sizeof why);
}

int64_t scale_at_most(const struct scenario *scenario, int64_t most)
{
    for (int64_t scale = CHOSEN_MAX; scale >= CHOSEN_MIN; scale /= 2) {
        if (scale <= most && links_allow_scale(scenario, scale) &&
            places_allow_scale(scenario, scale) && can_be_divided(scenario, scale)) {
            return scale;
        }
    }
    return 1;
}

/* Returns the estimated processor time up to which the scenario runs at full size. */
static int64_t exact_ms_max(const struct scenario *scenario)
{
    for (uint32_t i = scenario->state_item_count; i < scenario->item_count; i++) {
        if (scenario->timeline[i].kind == SCENARIO_FAULT) {
            return FAULTY_MS;
        }
    }
    return EXACT_MS;
}

int64_t scale_choose(const struct scenario *scenario)
{
    if (scenario->estimate_scale != QUANTITY_ABSENT) {
        return scenario->estimate_scale;
    }
    const struct scale_work work = scale_work(scenario);
    int64_t scale = CHOSEN_MIN;
    while (scale < CHOSEN_MAX &&
           work.divided_ms / scale > (work.copies ? COPYING_MS : DIVIDED_MS)) {
        scale *= 2;
    }
    return work.divided_ms > exact_ms_max(scenario) ? scale_at_most(scenario, scale) : 1;
}

int64_t scale_largest(const struct scenario *scenario)
{
    return scale_at_most(scenario, CHOSEN_MAX);
}
