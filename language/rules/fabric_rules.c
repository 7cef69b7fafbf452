/* language/rules/fabric_rules.c - sets the defaults of fabrics, and refuses other
 * traffic on them. */
#include "language/rules/fabric_rules.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/loader.h"

#include "language/hosts/scenario_sites.h"
#include "language/schema.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"

#include <string.h>

#define LINK_DOWN_NS (30 * SIM_S) /* Emulex's LinkTimeOut */

static bool is_fabric(const struct scenario *scenario, uint32_t network)
{
    return network != SIM_NONE && scenario_is_fabric(&scenario->networks[network]);
}

/* Gives a fabric unlimited queues, and refuses queue sizes and teams. The queues model the
 * credits that keep a real sender from overrunning a port. */
static void decide_network(struct scenario_network *network, struct diagnostics *diagnostics)
{
    const char *key = NULL;
    if (network->queue_bytes > 0) {
        key = "queue";
    } else if (network->port_queue_bytes > 0) {
        key = "port-queue";
    } else if (scenario_team_size(&network->team) > 1) {
        key = "team";
    }
    if (key != NULL) {
        diagnostics_error(diagnostics, loader_place(network->source, key),
                          "%s: '%s' is a fabric, which %s", key, network->name,
                          network->queue_bytes > 0 || network->port_queue_bytes > 0
                              ? "drops no frames"
                              : "has no teams; give the array a portal on a second one");
    }
    network->queue_bytes = network->port_queue_bytes = 0;
}

/* Checks that an array's portals do not mix fabrics and Ethernet, and that its timeout key suits
 * them. Sets the default `link-down-timeout` on fabrics. */
static void decide_array(const struct scenario *scenario, struct scenario_san *san,
                         struct diagnostics *diagnostics)
{
    uint32_t fabrics = 0, others = 0;
    for (uint32_t i = 0; i < san->portals.count; i++) {
        uint32_t network = san->portals.items[i];
        fabrics += is_fabric(scenario, network);
        others += network != SIM_NONE && !is_fabric(scenario, network);
    }
    if (fabrics > 0 && others > 0) {
        diagnostics_error(diagnostics, loader_place(san->source, "portals"),
                          "portals: '%s' is on fabrics or on Ethernet, not on both", san->name);
    } else if (others > 0 && san->link_down_ns != QUANTITY_ABSENT) {
        diagnostics_error(diagnostics, loader_place(san->source, "link-down-timeout"),
                          "link-down-timeout: '%s' is on no fabric; iSCSI has `path-timeout`",
                          san->name);
    } else if (fabrics > 0 && san->link_down_ns == QUANTITY_ABSENT) {
        /* A resolved scenario has both keys. */
        if (yaml_tree_get(san->source, "path-timeout") != NULL) {
            diagnostics_error(diagnostics, loader_place(san->source, "path-timeout"),
                              "path-timeout: '%s' is on a fabric, which has `link-down-timeout`",
                              san->name);
        }
        san->link_down_ns = LINK_DOWN_NS;
    }
}

void fabric_rules_decide(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        if (is_fabric(scenario, i)) {
            decide_network(&scenario->networks[i], diagnostics);
        }
    }
    for (uint32_t i = 0; i < scenario->array_count; i++) {
        decide_array(scenario, &scenario->sans[i], diagnostics);
    }
}

/* ---- the users of fabrics ---- */

struct checker {
    const struct scenario *scenario;
    struct diagnostics *diagnostics;
};

static void refuse(const struct checker *checker, uint32_t network, struct source_place place,
                   const char *key)
{
    diagnostics_error(checker->diagnostics, place,
                      "%s: '%s' is a fabric, which only connects nodes to arrays", key,
                      checker->scenario->networks[network].name);
}

/* The `over` of a fault, which accompanies `between`, is exempt, because a fault may cut a
 * fabric. */
void fabric_rules_check_name(const struct scenario *scenario, const struct schema_key *key,
                             struct scenario_part part, struct source_place place,
                             struct diagnostics *diagnostics)
{
    if (part.kind == SCENARIO_NETWORK && is_fabric(scenario, part.index) &&
        strcmp(key->name, "over") == 0 && key->after == NULL) {
        refuse(&(struct checker){scenario, diagnostics}, part.index, place, key->name);
    }
}

/* Reports an error if any of the networks is a fabric. */
static void keep_off(const struct checker *checker, const struct scenario_indices *networks,
                     const struct yaml_node *source, const char *key)
{
    for (uint32_t i = 0; i < networks->count; i++) {
        if (is_fabric(checker->scenario, networks->items[i])) {
            refuse(checker, networks->items[i], loader_place(source, key), key);
            return;
        }
    }
}

static void check_cluster(const struct checker *checker, const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        struct scenario_cluster_network use = cluster->networks[i];
        if (use.role != SCENARIO_ROLE_NONE) {
            keep_off(checker, &(struct scenario_indices){&use.network, 1}, use.source, "role");
        }
    }
}

void fabric_rules_check_users(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    const struct checker checker = {scenario, diagnostics};
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        keep_off(&checker, &scenario->clients[i].nics, scenario->clients[i].source, "nics");
    }
    for (uint32_t i = 0; i < scenario->file_server_count; i++) {
        const struct scenario_san *server = &scenario->file_servers[i];
        keep_off(&checker, &server->portals, server->source, "portals");
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        keep_off(&checker, &scenario->vms[i].networks, scenario->vms[i].source, "nics");
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        keep_off(&checker, &scenario->lines[i].between, scenario->lines[i].source, "between");
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        check_cluster(&checker, &scenario->clusters[i]);
    }
}
