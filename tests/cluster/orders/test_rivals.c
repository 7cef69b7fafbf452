/* Tests that a drain which races with another move of its VM reports the VM's final location. */
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>

#define HOSTS                                                                                      \
    "networks: {lan: {rate: 100Mbit/s, delay: 1ms}}\n"                                             \
    "nodes: {n1..n3: {memory: 16MiB, nics: [lan]}}\n"
#define ALONE HOSTS "vms: {web: {node: n1, memory: 256KiB}}\n"
#define CLUSTER                                                                                    \
    HOSTS "clusters: {c: {nodes: n*}}\n"                                                           \
          "vms: {web: {cluster: c, node: n1, memory: 256KiB}}\n"

Test(rivals, a_node_that_another_order_has_emptied_is_drained)
{
    static const struct {
        const char *world, *rival;
    } cases[] = {{ALONE, "live-migrate"}, {CLUSTER, "live-migrate"}, {CLUSTER, "fail-over"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        for (int ms = 960; ms < 1130; ms += 3) {
            struct scenario_run run;
            char rest[256];
            snprintf(rest, sizeof rest,
                     "timeline:\n- {at: 1s, %s: {vm: web, to: n3}}\n"
                     "- {at: %dms, drain: {node: n1}, as: out}\nend: {at: 10s}\n"
                     "expect: [web.node != n1, out.outcome == succeeded]\n",
                     cases[i].rival, ms);
            scenario_run_open(&run, rest, cases[i].world, rest);
            scenario_run_verdicts(&run, rest, "pp");
            scenario_run_close(&run);
        }
    }
}
