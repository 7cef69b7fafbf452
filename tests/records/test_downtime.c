/* When an outage begins, and which pause is a migration's downtime (records/downtime.h). */
#include "records/downtime.h"

#include "records/reachability.h"

#include <criterion/criterion.h>

/* Each letter is an event at the time of its position: the (s)tep that stops the VM, a (p)ause, a
 * pause on a host that (h)angs, the VM is (g)iven, the VM (r)uns, and the migration (e)nds. */
static const struct {
    const char *events;
    sim_time from, until;
} moves[] = {
    {"spgre", 1, 3},
    {"sprpre", 1, 2},
    {"prspgre", 3, 5},
    {"psgre", 1, 3},
    {"sper", 1, 3},
    {"spe", 1, SIM_NEVER},
    {"sepr", SIM_NEVER, SIM_NEVER},
    {"shre", SIM_NEVER, SIM_NEVER},
};

Test(downtime, of_a_migration_is_its_first_pause)
{
    for (size_t row = 0; row < sizeof moves / sizeof *moves; row++) {
        struct downtime_move move = {0};
        sim_time from = SIM_NEVER, until = SIM_NEVER;
        for (sim_time now = 0; moves[row].events[now] != '\0'; now++) {
            const char event = moves[row].events[now];
            if (event == 's') {
                downtime_move_stops(&move, now);
            } else if (event == 'e') {
                downtime_move_ends(&move);
            } else if (event == 'r') {
                until = downtime_move_runs(&move) ? now : until;
            } else if (event == 'g' ? downtime_move_given(&move)
                                    : downtime_move_paused(&move, now, event == 'h')) {
                from = move.since;
            }
        }
        cr_expect(from == moves[row].from && until == moves[row].until, "%s", moves[row].events);
    }
}

Test(downtime, goes_on_if_the_vm_stops_in_the_instant_of_its_start)
{
    for (sim_time stops_at = 20; stops_at <= 21; stops_at++) {
        struct downtime vm = {0};
        (void)downtime_runs(&vm, 0, (struct downtime_instance){1, 0}, false);
        cr_assert_eq(downtime_stops(&vm, 10, 1), DOWNTIME_DOWN);
        cr_assert_eq(downtime_runs(&vm, 20, (struct downtime_instance){2, 0}, false), DOWNTIME_UP);
        cr_expect_eq(downtime_stops(&vm, stops_at, 2),
                     stops_at == 20 ? DOWNTIME_DOWN_AGAIN : DOWNTIME_DOWN);
        cr_expect_eq(vm.down_since, stops_at == 20 ? 10 : 21);
    }
}

/* The VM has run since 5, and is paused at 30. */
Test(downtime, begins_with_the_cut_in_which_the_vm_stops)
{
    static const struct {
        sim_time cut_from, cut_until, down_since;
    } cuts[] = {{10, 50, 10}, {10, 30, 10}, {10, 29, 30}, {1, 50, 5}, {35, 50, 30}};
    for (size_t row = 0; row < sizeof cuts / sizeof *cuts; row++) {
        struct downtime vm = {0};
        struct reachability reachability = {0};
        reachability_take_whole(&reachability, true, cuts[row].cut_from);
        reachability_take_whole(&reachability, false, cuts[row].cut_until);
        (void)downtime_runs(&vm, 5, (struct downtime_instance){1, 0}, false);
        (void)downtime_paused(&vm, 30, 1);
        cr_expect_eq(downtime_lease_lost(&vm, &reachability), cuts[row].down_since != 30);
        cr_expect_eq(vm.down_since, cuts[row].down_since, "row %zu", row);
        reachability_close(&reachability);
    }
}
