#include "search/assess/layout_json.h"

#include "base/json_output.h"
#include "base/report_text.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_labels.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* Returns a part's own fields, or NULL if the part is not drawn. */
typedef json_t *part_fields(const struct scenario *scenario, uint32_t index);

static const char *name_or_null(const struct scenario *scenario, enum scenario_part_kind kind,
                                uint32_t index)
{
    return index != SIM_NONE ? scenario_part_name(scenario, (struct scenario_part){kind, index})
                             : NULL;
}

static const char *site_of(const struct scenario *scenario, enum scenario_part_kind kind,
                           uint32_t index)
{
    const uint32_t site = scenario_site_holding(scenario, (struct scenario_part){kind, index});
    return site < scenario->site_count ? scenario->sites[site].name : NULL;
}

static json_t *networks_json(const struct scenario *scenario, struct scenario_indices networks)
{
    json_t *names = json_array();
    for (uint32_t i = 0; i < networks.count; i++) {
        json_array_append_new(names, json_string(scenario->networks[networks.items[i]].name));
    }
    return names;
}

static json_t *site_fields(const struct scenario *, uint32_t)
{
    return json_object();
}

static json_t *cluster_fields(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    const bool has_witness = cluster->witness.kind != SCENARIO_NO_PART;
    return json_pack("{s:s?}", "witness",
                     has_witness ? scenario_part_name(scenario, cluster->witness) : NULL);
}

static json_t *host_fields(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_node *node = &scenario->nodes[index];
    char memory[REPORT_FIGURE_BYTES];
    int64_t used_bytes = scenario_node_reserve(node);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        used_bytes += vm->node == index && vm->running ? vm->startup_bytes : 0;
    }
    uint32_t pooled = 0;
    for (uint32_t i = 0; i < node->disk_count; i++) {
        pooled += node->disks[i].is_pooled;
    }
    return json_pack("{s:s?, s:s?, s:s, s:I, s:i, s:o}", "site",
                     site_of(scenario, SCENARIO_NODE, index), "cluster",
                     name_or_null(scenario, SCENARIO_CLUSTER, node->cluster), "memory",
                     report_size((uint64_t)node->memory_bytes, memory), "used_percent",
                     (json_int_t)report_percent((uint64_t)used_bytes, (uint64_t)node->memory_bytes),
                     "pooled_drives", (int)pooled, "networks", networks_json(scenario, node->nics));
}

static json_t *vm_fields(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_vm *vm = &scenario->vms[index];
    char memory[REPORT_FIGURE_BYTES];
    return json_pack("{s:s, s:s, s:b, s:b, s:s?}", "host", scenario->nodes[vm->node].name, "memory",
                     report_size((uint64_t)vm->startup_bytes, memory), "running", vm->running,
                     "clustered", vm->cluster != SIM_NONE, "replica_at",
                     vm->replica.site_count > 1 ? vm->replica.second.to : NULL);
}

static json_t *network_fields(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_network *network = &scenario->networks[index];
    char rate[REPORT_FIGURE_BYTES];
    return json_pack("{s:s?, s:s, s:I}", "site", site_of(scenario, SCENARIO_NETWORK, index), "rate",
                     report_rate((uint64_t)network->rate_bps, rate), "switches",
                     (json_int_t)max_i64(network->switches, 1));
}

static json_t *line_fields(const struct scenario *scenario, uint32_t index)
{
    char rate[REPORT_FIGURE_BYTES];
    return json_pack("{s:s, s:o}", "rate",
                     report_rate((uint64_t)scenario->lines[index].rate_bps, rate), "networks",
                     networks_json(scenario, scenario->lines[index].between));
}

static json_t *array_fields(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_san *san = &scenario->sans[index];
    return json_pack("{s:s?, s:b, s:I, s:o}", "site", site_of(scenario, SCENARIO_SAN, index),
                     "file_server", index >= scenario->array_count, "controllers",
                     (json_int_t)san->controllers, "networks",
                     networks_json(scenario, san->portals));
}

static json_t *volume_fields(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_part part = {SCENARIO_VOLUME, index};
    const struct scenario_volume *volume = scenario->volumes[index];
    const struct scenario_part server = scenario_place(scenario, part).server;
    return json_pack("{s:s, s:s, s:s?, s:b}", "short_name", volume->given, "cluster",
                     scenario->clusters[volume->cluster].name, "array",
                     server.kind == SCENARIO_SAN ? scenario_part_name(scenario, server) : NULL,
                     "ceph", scenario_volume_is_on_ceph(volume));
}

static json_t *witness_fields(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_part part = {SCENARIO_CLIENT, index};
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (scenario_same_part(scenario->clusters[i].witness, part)) {
            return json_pack("{s:s?, s:o}", "site", site_of(scenario, SCENARIO_CLIENT, index),
                             "networks",
                             networks_json(scenario, *scenario_part_nics(scenario, part)));
        }
    }
    return NULL;
}

json_t *layout_json(const struct scenario *scenario)
{
    static const struct {
        const char *name;
        enum scenario_part_kind kind;
        part_fields *fields;
    } lists[] = {
        {"sites", SCENARIO_SITE, site_fields},
        {"clusters", SCENARIO_CLUSTER, cluster_fields},
        {"hosts", SCENARIO_NODE, host_fields},
        {"vms", SCENARIO_VM, vm_fields},
        {"networks", SCENARIO_NETWORK, network_fields},
        {"lines", SCENARIO_LINE, line_fields},
        {"arrays", SCENARIO_SAN, array_fields},
        {"volumes", SCENARIO_VOLUME, volume_fields},
        {"witnesses", SCENARIO_CLIENT, witness_fields},
    };
    json_t *layout = json_object();
    for (size_t i = 0; i < ARRAY_LENGTH(lists); i++) {
        json_t *list = json_array();
        for (uint32_t k = 0; k < scenario_part_count(scenario, lists[i].kind); k++) {
            const struct scenario_part part = {lists[i].kind, k};
            json_t *fields = lists[i].fields(scenario, k);
            if (fields != NULL) {
                json_t *entry = json_pack("{s:s, s:o}", "name", scenario_part_name(scenario, part),
                                          "label", json_output_text(part_shown(scenario, part)));
                json_object_update_new(entry, fields);
                json_array_append_new(list, entry);
            }
        }
        json_object_set_new(layout, lists[i].name, list);
    }
    return layout;
}
