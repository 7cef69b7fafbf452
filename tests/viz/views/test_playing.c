/* tests/viz/views/test_playing.c - a run plays at a pace at which it can be followed. */
#include "tests/viz/views/seen.h"
#include "viz/views/control.h"

#include <criterion/criterion.h>

#define FRAME_NS (SIM_S / 60)

static const char late_migration[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}\n"
    "clients: {alice: {nics: [lan]}}\n"
    "vms: {web: {node: node1, memory: 64MiB, nics: [lan],\n"
    "            guest: {writers: [{pages: 16MiB, touch: 12000/s}]}}}\n"
    "timeline:\n"
    "  - {at: 0s, ping: {from: alice, to: web, every: 10s}}\n"
    "  - {at: 20s, live-migrate: {vm: web, to: node2}}\n"
    "end: {at: 5min}\n";

/* Plays the run up to `until`. Returns the wall-clock time that the playback would take. */
static sim_time watch(struct seen *seen, sim_time until)
{
    sim_time watched = 0;
    for (; seen->selection.playing && seen->selection.at < until; watched += FRAME_NS) {
        control_play(&seen->selection, seen->history, FRAME_NS, STOP_AT_END);
    }
    return watched;
}

Test(playing, begins_at_the_first_action_shows_each_round_and_skips_what_is_quiet)
{
    struct seen seen;
    seen_open(&seen, late_migration);
    const struct history_move *move = &seen.history->moves[0];
    seen.selection = control_begin(seen.history);
    control_replay(&seen.selection, seen.history);
    cr_expect_eq(seen.selection.at, 20 * SIM_S);
    /* As if a run in progress had only come this far. */
    control_go(&seen.selection, seen.history, 2 * SIM_S);
    control_play(&seen.selection, seen.history, 0, STOP_AT_END);
    cr_expect_geq(seen.selection.at, 20 * SIM_S);
    cr_assert_geq(move->round_count, 3);
    for (uint32_t i = 0; i < move->round_count; i++) {
        sim_time watched = watch(&seen, move->rounds[i].until);
        cr_expect(watched >= 400 * SIM_MS && watched <= 5 * SIM_S, "round %u: %lld ms", i + 1,
                  (long long)(watched / SIM_MS));
    }
    cr_expect_leq(watch(&seen, seen.history->end), 2 * SIM_S);
    cr_expect_not(seen.selection.playing);
    seen_close(&seen);
}

Test(playing, space_replays_a_run_that_was_followed_at_full_speed)
{
    struct seen seen;
    seen_open(&seen, late_migration);
    seen.selection.speed = VIEW_SPEED_MOST;
    seen.selection.at = seen.history->end;
    control_take(&seen.selection, seen.history, &seen.display,
                 &(struct control_input){.kind = CONTROL_KEY, .key = KEY_SPACE});
    cr_expect_geq(watch(&seen, seen.history->moves[0].until), 2 * SIM_S);
    seen_close(&seen);
}
