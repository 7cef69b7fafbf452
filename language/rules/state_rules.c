#include "language/rules/state_rules.h"

#include "cluster/replica/replica.h"
#include "language/hosts/scenario_clusters.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/state.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"

#include <stdio.h>
#include <string.h>

#define LINK_NAME_BYTES 512U

static void decide_replica(struct scenario_replica *replica, struct diagnostics *diagnostics)
{
    if (replica->state == SCENARIO_REPLICA_AUTO) {
        replica->state = replica->age_ns > 0 ? SCENARIO_REPLICA_BEHIND : SCENARIO_REPLICATING;
    }
    if (replica->state == SCENARIO_REPLICA_NO_COPY) {
        replica->first_copy.by = REPLICA_BY_NETWORK;
        replica->first_copy.at_ns = YEAR;
    } else if (replica->state != SCENARIO_REPLICATING &&
               replica->first_copy.by != REPLICA_SEED_DONE) {
        diagnostics_error(
            diagnostics,
            loader_place(replica->second.source, replica->age_ns > 0 ? "age" : "state"),
            "a replica has a state and an age only after its first copy; add `first-copy: done`");
    }
}

void state_rules_decide(struct scenario *scenario, struct diagnostics *diagnostics)
{
    if (scenario->exported != NULL && state_export_s(scenario->exported) < 0) {
        diagnostics_error(diagnostics, loader_place(scenario->source, "exported"),
                          "exported: expected a date and a time, such as '2027-02-02 10:00'");
    }
    for (struct scenario_vm *vm = scenario->vms; vm < scenario->vms + scenario->vm_count; vm++) {
        if (vm->state == SCENARIO_FAILED) {
            vm->running = false;
        }
        if (scenario_vm_is_locked(vm)) {
            vm->migration = SCENARIO_MIGRATES_NEVER;
        }
        if (vm->replica.second.source != NULL) {
            decide_replica(&vm->replica, diagnostics);
        }
    }
}

static void check_node(const struct scenario *scenario, const struct scenario_node *node,
                       struct diagnostics *diagnostics)
{
    if (node->state == SCENARIO_NODE_PAUSED && node->cluster == SIM_NONE) {
        diagnostics_warning(diagnostics, loader_place(node->source, "state"),
                            "'%s' is in no cluster, so `paused` changes nothing", node->name);
    }
    /* The loader looks up the other links, because they become faults. */
    for (uint32_t i = 0; i < node->down_link_count; i++) {
        const struct scenario_down_link *down = &node->down_links[i];
        char name[LINK_NAME_BYTES];
        (void)snprintf(name, sizeof name, "%s/%s", node->name,
                       down->link != NULL ? down->link : "");
        if ((down->is_partial || strchr(name, '*') != NULL) &&
            scenario_find(scenario, name).kind != SCENARIO_LINK) {
            diagnostics_error(diagnostics, loader_place(down->source, "link"),
                              "'%s' has no such link", node->name);
        }
    }
    for (uint32_t i = 0; i < node->store_count; i++) {
        if (node->stores[i].size_bytes >= 0 &&
            node->stores[i].free_bytes > node->stores[i].size_bytes) {
            diagnostics_error(diagnostics, loader_place(node->stores[i].source, "free"),
                              "free: this is more than its `size`");
        }
    }
}

static void check_space(const struct scenario *scenario, struct scenario_part part,
                        struct diagnostics *diagnostics)
{
    const struct scenario_volume keys = scenario_file_system(scenario, part);
    if (keys.free.source == NULL) {
        return;
    }
    const int64_t size_bytes = keys.size_bytes != QUANTITY_ABSENT
                                   ? keys.size_bytes
                                   : scenario_place(scenario, part).size_bytes;
    if (keys.blank) {
        diagnostics_error(diagnostics, loader_place(keys.source, "free"),
                          "free: a `blank` volume begins without files");
    } else if (size_bytes > 0 && keys.free.bytes > size_bytes && scenario->divisor == 1) {
        diagnostics_error(diagnostics, loader_place(keys.source, "free"),
                          "free: this is more than the size of '%s'", keys.name);
    }
}

void state_rules_check(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        check_node(scenario, &scenario->nodes[i], diagnostics);
    }
    for (uint32_t i = 0; i < scenario_file_system_count(scenario); i++) {
        check_space(scenario, scenario_file_system_at(scenario, i), diagnostics);
    }

    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        if (cluster->witness_state == SCENARIO_FAILED && cluster->witness_name != NULL &&
            strcmp(cluster->witness_name, "none") == 0) {
            diagnostics_error(diagnostics, loader_place(cluster->source, "witness-state"),
                              "'%s' has no `witness` that could have failed", cluster->name);
        }
    }

    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->running && vm->node != SIM_NONE &&
            scenario_state_is_down(scenario->nodes[vm->node].state)) {
            diagnostics_error(diagnostics, loader_place(vm->source, "node"),
                              "'%s' cannot run on '%s', which is down; give it another `node`, or "
                              "`running: false`",
                              vm->name, scenario->nodes[vm->node].name);
        }
    }
}
