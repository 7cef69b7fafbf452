/* language/rules/software_rules.c - checks that a user's service exists, and that its
 * machines share a network. */
#include "base/follow_on_errors.h"
#include "language/user_services.h"

#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"

static void check_service(const struct scenario_software *software, struct diagnostics *diagnostics)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    struct nearest_word nearest;
    if (software->service == NULL || user_service_named(software->service) != NULL) {
        return;
    }
    nearest_word_init(&nearest, software->service);
    for (uint32_t i = 0; user_service_at(i) != NULL; i++) {
        nearest_word_offer(&nearest, user_service_at(i)->name);
    }
    diagnostics_error(diagnostics, loader_place(software->source, "service"),
                      "this program has no service %s; run the scenario with the program that you "
                      "linked it into%s",
                      diagnostics_quote(software->service, quoted),
                      nearest_word_hint(&nearest, hint));
}

static bool all_reach(const struct scenario *scenario, const struct scenario_parts *machines,
                      uint32_t network)
{
    for (uint32_t i = 0; i < machines->count; i++) {
        if (scenario_nic_towards(scenario, scenario_part_nics(scenario, machines->items[i]),
                                 network) == SIM_NONE) {
            return false;
        }
    }
    return true;
}

/* Sets `software->over`, unless given, to the first network that all its machines reach. Reports an
 * error if there is none, or if they do not all reach the given one. */
static void decide_network(const struct scenario *scenario, struct scenario_software *software,
                           struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->network_count && software->over == SIM_NONE; i++) {
        software->over = all_reach(scenario, &software->machines, i) ? i : SIM_NONE;
    }
    if (software->over == SIM_NONE) {
        diagnostics_unconnected(diagnostics, loader_place(software->source, "machines"),
                                "these machines have no network in common");
    } else if (!all_reach(scenario, &software->machines, software->over)) {
        diagnostics_error(diagnostics, loader_place(software->source, "over"),
                          "not all of the machines have a NIC on '%s'",
                          scenario->networks[software->over].name);
    }
}

void software_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->software_count; i++) {
        check_service(&scenario->software[i], diagnostics);
        decide_network(scenario, &scenario->software[i], diagnostics);
    }
}
