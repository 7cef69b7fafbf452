/* vm/guest/phases.c - finds the phase that is in force. */
#include "vm/guest/phases.h"

#include "sim/assert.h"

/* Whether the phase covers `now`. `*edge` is when it next begins or ends. */
static bool covers(const struct timed_phase *phase, sim_time now, sim_time *edge)
{
    SIM_ASSERT(phase->length_ns > 0);
    if (now < phase->start_ns) {
        *edge = phase->start_ns;
        return false;
    }
    bool repeats = phase->period_ns > 0;
    sim_time began = repeats ? now - (now - phase->start_ns) % phase->period_ns : phase->start_ns;
    if (now - began < phase->length_ns) {
        *edge = phase->length_ns == SIM_NEVER ? SIM_NEVER : began + phase->length_ns;
        return true;
    }
    *edge = repeats ? began + phase->period_ns : SIM_NEVER;
    return false;
}

int64_t phases_value(const struct phases *phases, int64_t base, sim_time now, sim_time *until)
{
    *until = SIM_NEVER;
    for (uint32_t i = phases->count; i-- > 0;) {
        sim_time edge = SIM_NEVER;
        bool active = covers(&phases->items[i], now, &edge);
        SIM_ASSERT(edge > now);
        *until = edge < *until ? edge : *until;
        if (active) {
            return phases->items[i].value;
        }
    }
    return base;
}

int64_t phases_peak(const struct phases *phases, int64_t base)
{
    for (uint32_t i = 0; i < phases->count; i++) {
        base = phases->items[i].value > base ? phases->items[i].value : base;
    }
    return base;
}
