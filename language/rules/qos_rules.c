/* language/rules/qos_rules.c - the rules for `qos` and `team`. */
#include "language/rules/qos_rules.h"

#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_qos.h"
#include "language/loader.h"
#include "language/rules/timeline_rules.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* Checks that a bandwidth share's minimum does not exceed its maximum, and that it sets no VLAN or
 * priority on a PPP network. */
static void check_share(const struct scenario_network *network, const struct scenario_share *share,
                        struct diagnostics *diagnostics)
{
    if (share->maximum_bps > 0 && share->minimum_bps > share->maximum_bps) {
        diagnostics_error(diagnostics, loader_place(share->source, "minimum"),
                          "minimum: is above the maximum");
    }
    if (network->framing == SCENARIO_PPP && (share->vlan > 0 || share->priority > 0)) {
        diagnostics_error(diagnostics,
                          loader_place(share->source, share->vlan > 0 ? "vlan" : "priority"),
                          "a VLAN or a priority needs an Ethernet tag, and '%s' has `framing: ppp`",
                          network->name);
    }
}

/* Adds a share's minimum to the bandwidth that is reserved on one NIC. Reports the first minimum
 * with which the sum exceeds `rate_bps`. */
static void reserve(const struct scenario_network *network, const struct scenario_share *share,
                    int64_t *reserved_bps, int64_t rate_bps, struct diagnostics *diagnostics)
{
    char sum[QUANTITY_TEXT_BYTES], rate[QUANTITY_TEXT_BYTES];
    if (share->minimum_bps <= 0 || rate_bps <= 0 || *reserved_bps > rate_bps) {
        return;
    }
    *reserved_bps += share->minimum_bps;
    if (*reserved_bps > rate_bps) {
        diagnostics_error(
            diagnostics, loader_place(share->source, "minimum"),
            "minimum: the minimums on '%s' add up to %s here, and only %s is available",
            network->name, quantity_print(QUANTITY_RATE, *reserved_bps, sum),
            quantity_print(QUANTITY_RATE, rate_bps, rate));
    }
}

/* Fills in the default weights of the traffic classes, and checks their shares. Returns the
 * bandwidth that the host's own classes reserve. docs/internals/models.md has the sources of
 * the weights. */
static int64_t check_classes(struct scenario_network *network, struct diagnostics *diagnostics)
{
    struct scenario_qos *qos = &network->qos;
    const struct {
        struct scenario_share *share;
        int64_t hyper_v, vsphere;
    } rows[] = {
        {&qos->management, 10, 50}, {&qos->migration, 40, 50}, {&qos->storage, 40, 50},
        {&qos->cluster, 10, 50},    {&qos->replica, 10, 50},   {&qos->vms, 0, 100},
        {&qos->other, 1, 0},
    };
    int64_t reserved_bps = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        struct scenario_share *share = rows[i].share;
        int64_t weight = 0;
        if (qos->like == SCENARIO_QOS_HYPER_V) {
            weight = rows[i].hyper_v;
        } else if (qos->like == SCENARIO_QOS_VSPHERE) {
            weight = rows[i].vsphere;
        }
        if (share->weight <= 0 && weight > 0) {
            share->weight = weight;
        }
        check_share(network, share, diagnostics);
        reserve(network, share, &reserved_bps, network->rate_bps, diagnostics);
    }
    return reserved_bps - (qos->vms.minimum_bps > 0 ? qos->vms.minimum_bps : 0);
}

/* Checks the `qos` of the VMs on the network `index`, and that on each node their minimums plus
 * `host_bps` fit into the available bandwidth. */
static void check_vms(struct scenario *scenario, uint32_t index, int64_t host_bps,
                      struct diagnostics *diagnostics)
{
    const struct scenario_network *network = &scenario->networks[index];
    uint32_t nics =
        network->team.balance == SCENARIO_TEAM_FAILOVER ? 1 : scenario_team_size(&network->team);
    int64_t rate_bps = network->rate_bps > 0 ? network->rate_bps * nics : 0;
    int64_t *reserved_bps = arena_alloc(&scenario->arena, scenario->node_count * sizeof(int64_t));
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        reserved_bps[i] = host_bps;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->qos.source != NULL && vm->node < scenario->node_count &&
            nics_include(&vm->networks, index)) {
            check_share(network, &vm->qos, diagnostics);
            reserve(network, &vm->qos, &reserved_bps[vm->node], rate_bps, diagnostics);
        }
    }
}

void qos_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        struct scenario_network *network = &scenario->networks[i];
        if (network->kind == SCENARIO_CABLE && scenario_team_size(&network->team) > 1) {
            diagnostics_error(diagnostics, loader_place(network->source, "team"),
                              "team: a team needs a switch, and '%s' is a cable", network->name);
        }
        check_vms(scenario, i, check_classes(network, diagnostics), diagnostics);
    }
}
