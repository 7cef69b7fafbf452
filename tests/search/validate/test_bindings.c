/* tests/search/validate/test_bindings.c - unbinding one use of a NIC stops that use and no
 * other. */
#include "language/scenario_load.h"
#include "testbed/run/run.h"
#include "tests/lib/checks_held.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#define WORLD                                                                                      \
    "networks: {lan: 1Gbit/s, beat: 10Gbit/s, san: 1Gbit/s}\n"                                     \
    "sans: {array: {portals: [san], disks: [1TiB], luns: {vms: 10GiB}}}\n"                         \
    "nodes: {n1..n3: {memory: 1GiB, nics: [lan, beat, san]}, lone: {memory: 1GiB, nics: [lan]}}\n" \
    "clients: {alice: {nics: [lan]}}\n"                                                            \
    "clusters: {c: {nodes: n*, volumes: {V: {lun: array/vms, coordinator: n1}}}}\n"                \
    "vms:\n"                                                                                       \
    "  web: {cluster: c, node: n2, memory: 4MiB, nics: [lan], guest: {ledgers: [{every: 1s}]},\n"  \
    "        disks: [{size: 1GiB, place: c/V}]}\n"                                                 \
    "  solo: {node: n2, memory: 4MiB, nics: [lan]}\n"                                              \
    "end: {at: 90s}\n"                                                                             \
    "timeline: [{at: 0s, ping: {from: alice, to: web}, as: guest},\n"                              \
    "  {at: 0s, ping: {from: alice, to: n2}, as: host},\n"                                         \
    "  {at: 0s, ping: {from: solo, to: web}, as: inside}, %s]\n"                                   \
    "expect: ['%s']\n"
#define UNBIND(link, use) "{at: 5.5s, unbind: {link: " link ", use: " use "}, as: order},"
#define BIND(link, use)   "{at: 8.5s, bind: {link: " link ", use: " use "}},"
#define REMOVE(what)      "{at: 5.5s, remove-virtual-network: " what "},"
#define MOVE(vm, to)      "{at: 10.5s, live-migrate: {vm: " vm ", to: " to "}, as: move},"
#define REBOOT            "{at: 9s, power: {machine: n2, do: reboot}},"

static const struct {
    const char *timeline, *expectation;
} cases[] = {
    {UNBIND("n2/lan", "vms") BIND("n2/lan", "vms"),
     "guest.lost == 3 and host.lost == 0 and inside.lost == 0"},
    {UNBIND("n2/lan", "host") BIND("n2/lan", "host"), "guest.lost == 0 and host.lost == 3"},
    {UNBIND("n2/beat", "cluster"), "n2.removals == 0"},
    {UNBIND("n2/*", "cluster"), "n2.fenced and web.failovers == 1 and host.lost == 0"},
    {UNBIND("n2/*", "cluster") REBOOT, "n2.fenced"},
    {UNBIND("n2/*", "cluster") BIND("n*/san", "cluster") REBOOT, "n2.quorum"},
    {UNBIND("n2/*", "iscsi"), "n2.io.way == redirected and web.io.failed == 0"},
    {MOVE("web", "n3"), "move.goodput > 1Gbit/s"},
    {UNBIND("n3/beat", "migration") MOVE("web", "n3"),
     "move.goodput < 1Gbit/s and move.total-time < 1s"},
    {UNBIND("n3/*", "migration") MOVE("web", "n3"), "move.outcome == refused"},
    {REMOVE("n2/lan") BIND("n2/lan", "vms"),
     "guest.lost == 3 and inside.lost == 3 and host.lost == 0"},
    {REMOVE("n3/lan") MOVE("web", "n3"), "move.outcome != succeeded and guest.lost == 0"},
    {REMOVE("n1/lan") "{at: 9s, fault: {machine: n2, crash: true}}",
     "web.node == n3 and web.state == running"},
    {REMOVE("{link: [n*/lan, lone/lan], only-unused: true}") MOVE("web", "n3"), "web.node == n3"},
    {REMOVE("{link: [n*/lan, lone/lan], only-unused: true}") MOVE("solo", "lone"),
     "solo.node == n2"},
    {"{at: 1s, fault: {machine: n3, crash: true}}," UNBIND("n*/lan", "vms"),
     "order.outcome == refused and guest.lost == 0"},
};

Test(bindings, have_their_effect_on_the_run)
{
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[2048], why[256];
        int length = snprintf(text, sizeof text, WORLD, cases[i].timeline, cases[i].expectation);
        struct diagnostics *diagnostics = diagnostics_new();
        struct scenario *scenario =
            scenario_load_text("case", text, (size_t)length, NULL, diagnostics);
        diagnostics_print(diagnostics, stderr);
        cr_assert_not_null(scenario, "case %zu", i);
        struct run *run = run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER},
                                  why, sizeof why);
        (void)run_go(run, SIM_NEVER);
        cr_assert(run_finish(run, why, sizeof why));
        if (!checks_held(run_result_of(run))) {
            (void)report_print(stderr, run_result_of(run), false);
            cr_expect_fail("%s", cases[i].timeline);
        }
        run_free(run);
        scenario_free(scenario);
        diagnostics_free(diagnostics);
    }
}
