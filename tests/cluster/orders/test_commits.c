/* An order that is a task of one node, against a crash of that node at moments around its commit.
 *
 * After a success the effect is there when the VM runs again, and after a failure that is not in
 * doubt it is not. The first run of each order finds out how long it takes. */
#include "testbed/run/delivery.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ORDER_AT (5 * SIM_S)

static const char alone[] =
    "nodes: {n1: {memory: 32MiB, disks: [256MiB, 256MiB]}}\n"
    "vms: {a: {node: n1, memory: 256KiB, starts-with-node: true,\n"
    "          disks: [{size: 4MiB, as: vhd}, {size: 4MiB, as: vhd, bus: scsi}]}}\n"
    "timeline:\n";

static const struct order {
    const char *before, *text;
    const char *after, *effect;
} orders[] = {
    {"", "snapshot: a", "", "a.snapshots.count == 1"},
    {"  - {at: 1s, snapshot: a}\n", "delete-snapshot: a", "", "a.snapshots.count == 0"},
    {"", "add-disk: {vm: a, size: 4MiB}", "", "a.scsi-disks == 2"},
    {"", "remove-disk: {vm: a, disk: 2}", "", "a.scsi-disks == 0"},
    {"", "resize-disk: {vm: a, disk: 2, size: 8MiB}", "", "a.disk-size == 12MiB"},
    {"", "move-storage: {vm: a, to: n1/disk2}",
     "  - {at: 12s, move-storage: {vm: a, to: n1/disk2}, as: again}\n", "again.outcome == refused"},
};

/* Returns how long the order took. */
static sim_time run_trial(const struct order *order, sim_time moment)
{
    char rest[1024];
    struct scenario_run run;
    const char *how = "";
    (void)snprintf(rest, sizeof rest,
                   "%s  - {at: 5s, %s, as: it}\n"
                   "  - {at: %" PRId64 "ns, fault: {machine: n1, crash: true, for: 1s}}\n"
                   "%send: {at: 15s}\nexpect: ['%s']\n",
                   order->before, order->text, ORDER_AT + moment, order->after, order->effect);
    scenario_run_open(&run, rest, alone, rest);
    sim_time end =
        judge_action_end(run_judge(run.run), scenario_find(run.scenario, "it").index, &how);
    cr_assert_neq(end, SIM_NEVER, "it never ends:\n%s", rest);
    if (strncmp(how, ORDER_IN_DOUBT, strlen(ORDER_IN_DOUBT)) != 0) {
        scenario_run_verdicts(&run, rest, strcmp(how, "succeeded") == 0 ? "p" : "f");
    }
    scenario_run_close(&run);
    return end - ORDER_AT;
}

/* The commit comes last, so each moment halves the time that is left. */
Test(commits, no_order_that_took_effect_has_plainly_failed)
{
    int divisor = getenv("ORRERY_TEST_LONG") != NULL ? 16 : 2;
    for (size_t i = 0; i < sizeof orders / sizeof *orders; i++) {
        sim_time took = run_trial(&orders[i], 4 * SIM_S);
        cr_assert_lt(took, 4 * SIM_S, "%s", orders[i].text);
        for (sim_time left = took; left > 20 * SIM_US; left -= left / divisor) {
            (void)run_trial(&orders[i], took - left + 1);
        }
    }
}
