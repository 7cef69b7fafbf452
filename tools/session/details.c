#include "tools/session/details.h"

#include "base/json_output.h"
#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_owners.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_snapshots.h"
#include "checks/judge/storage/judge_volumes.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_tree.h"
#include "nic/link/link.h"
#include "records/words/value_words.h"
#include "sim/machine/machine.h"
#include "testbed/world/services/service_migration.h"
#include "testbed/world/world.h"

#include <string.h>

/* Returns a new JSON object that maps the name of each of the machine's networks to its IPv4
 * address there. */
static json_t *addresses_of(const struct session *session, struct scenario_part machine)
{
    const struct scenario *scenario = session_scenario(session);
    const struct scenario_indices *nics = scenario_part_nics(scenario, machine);
    json_t *addresses = json_object();
    for (uint32_t i = 0; i < nics->count; i++) {
        uint32_t address = world_address(session_world(session), machine, nics->items[i]).v;
        json_object_set_new(addresses, scenario->networks[nics->items[i]].name,
                            json_sprintf("%u.%u.%u.%u", address >> 24, (address >> 16) & 255,
                                         (address >> 8) & 255, address & 255));
    }
    return addresses;
}

/* ---- VMs ---- */

static sim_time uptime_of(const struct session *session, uint32_t vm)
{
    sim_time booted = 0;
    for (const struct outage *outage = judge_outages(session_judge(session)); outage != NULL;
         outage = outage->next) {
        if (outage->vm == vm && outage->restarted) {
            booted = outage->ended;
        }
    }
    return session_now(session) - booted;
}

static bool is_migrating(const struct session *session, uint32_t vm)
{
    const struct scenario *scenario = session_scenario(session);
    const struct judge *judge = session_judge(session);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (scenario_action_moves_one(item->kind) && item->action.migrate.vm == vm &&
            judge_migration(judge, i)->ordered && !judge_migration(judge, i)->ended) {
            return true;
        }
    }
    for (const struct own_move *move = judge_own_moves_of(judge, vm); move != NULL;
         move = move->next_of_vm) {
        if (move->request != 0 && move->how == NULL) {
            return true;
        }
    }
    return false;
}

static json_t *migration_of(const struct scenario *scenario, uint32_t from, uint32_t to,
                            sim_time ended, sim_time downtime)
{
    return json_pack("{sssssIsI}", "from", scenario->nodes[from].name, "to",
                     scenario->nodes[to].name, "end_ns", (json_int_t)ended, "downtime_ns",
                     (json_int_t)downtime);
}

/* Returns the VM's completed live migrations, in no particular order. */
static json_t *migrations_of(const struct session *session, uint32_t vm)
{
    const struct scenario *scenario = session_scenario(session);
    const struct judge *judge = session_judge(session);
    json_t *all = json_array();
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_migration *move =
            scenario_action_moves_one(item->kind) && item->action.migrate.vm == vm
                ? judge_migration(judge, i)
                : NULL;
        if (move != NULL && move->completed && move->paused_known && move->running_known &&
            move->round_count > move->has_final) {
            json_array_append_new(all,
                                  migration_of(scenario, move->from_node, move->to_node,
                                               move->ended_at, move->resumed_at - move->paused_at));
        }
    }
    for (const struct own_move *move = judge_own_moves_of(judge, vm); move != NULL;
         move = move->next_of_vm) {
        if (move->completed && move->ended != SIM_NEVER) {
            json_array_append_new(
                all, migration_of(scenario, move->from, move->to, move->ended, move->downtime));
        }
    }
    return all;
}

/* Returns a new JSON object with the current size, format, location and attachment of a VM's
 * disk. */
static json_t *disk_of(const struct session *session, uint32_t vm, uint32_t index)
{
    const struct scenario *scenario = session_scenario(session);
    const struct judge *judge = session_judge(session);
    const struct scenario_vm *own = &scenario->vms[vm];
    const struct scenario_vm_disk *disk =
        own->layout != NULL ? judge_disk_location(judge, vm, index) : &own->disks[index];
    const struct scenario_place place = scenario_place_of(scenario, disk);
    const char *volume = place.holds_files ? place.name : NULL;
    json_t *details = json_pack(
        "{sIsIsbsbss?}", "size", (json_int_t)judge_disk_bytes(judge, vm, index, 0), "used",
        (json_int_t)own->disks[index].used_bytes, "dynamic",
        disk->as == SCENARIO_AS_VHD || disk->as == SCENARIO_AS_VHDX, "vhd",
        disk->as == SCENARIO_AS_VHD || disk->as == SCENARIO_AS_FIXED_VHD, "volume", volume);

    json_object_update_new(details,
                           json_pack("{sbss?ss?ss?sbsb}", "attached",
                                     judge_disk_is_attached(judge, vm, index), "place",
                                     place.medium, "file", disk->path, "parent", disk->parent,
                                     "scsi", own->disks[index].bus == SCENARIO_SCSI, "pass_through",
                                     disk->as == SCENARIO_AS_WHOLE));
    return details;
}

static json_t *disks_of(const struct session *session, uint32_t vm)
{
    json_t *disks = json_array();
    for (uint32_t i = 0; i < session_scenario(session)->vms[vm].disk_count; i++) {
        json_array_append_new(disks, disk_of(session, vm, i));
    }
    return disks;
}

/* Adds the reasons why a VM that nobody switched off may not be running: it lacks storage, or it
 * is saved. */
static void add_holds(json_t *details, const struct session *session, uint32_t vm)
{
    const struct scenario *scenario = session_scenario(session);
    const struct judge *judge = session_judge(session);
    const struct judge_owned_vm *owned = judge_owned_vm(judge, vm);
    bool lacks_room = owned->full_pauses > 0 && owned->room_at == SIM_NEVER;
    bool lacks_volume = scenario->volume_count > 0 && judge_held_vm(judge, vm)->pauses > 0 &&
                        judge_held_vm(judge, vm)->since != SIM_NEVER;
    json_object_update_new(details, json_pack("{sbsb}", "lacks_storage", lacks_room || lacks_volume,
                                              "saved", owned->saves > owned->restores));
}

/* Describes a VM's replication: the node of each site, which site has the VM, and which had it
 * before the last failover. Returns JSON null if the VM has no replica. */
static json_t *replica_of(const struct session *session, uint32_t vm)
{
    const struct scenario *scenario = session_scenario(session);
    const struct judge_replica *replica = judge_replica(session_judge(session), vm);
    if (replica == NULL) {
        return json_null();
    }
    json_t *sites = json_array();
    for (uint32_t i = 0; i < scenario->vms[vm].replica.site_count; i++) {
        uint32_t node = replica->sites[i].node;
        json_array_append_new(sites, node < scenario->node_count
                                         ? json_string(scenario->nodes[node].name)
                                         : json_null());
    }
    bool was_planned = replica->failover != NULL && replica->failover->how == REPLICA_HOW_PLANNED;
    const struct judge_status status = judge_replica_status(replica, 0, session_now(session));
    return json_pack("{sosisisbso}", "sites", sites, "primary", (int)replica->primary, "former",
                     (int)replica->former, "planned", was_planned, "why",
                     json_output_text(status.why));
}

/* ---- clusters ---- */

/* Returns, for each network, the nodes whose heartbeats this node misses there while still
 * receiving them on another network. */
static json_t *missed_of(const struct session *session, uint32_t node)
{
    const struct scenario *scenario = session_scenario(session);
    uint32_t index = scenario->nodes[node].cluster;
    json_t *missed = json_object();
    if (index == SIM_NONE) {
        return missed;
    }
    const struct judge_cluster *cluster = judge_cluster(session_judge(session), index);
    const struct scenario_parts *nodes = &scenario->clusters[index].nodes;
    uint32_t member = 0;
    while (nodes->items[member].index != node) {
        member++;
    }
    for (uint32_t i = 0; i < MEMBERS_NETWORKS_MAX; i++) {
        const char *network = cluster->members[member].networks[i];
        if (network == NULL) {
            continue;
        }
        json_t *names = json_array();
        for (uint32_t other = 0; other < nodes->count; other++) {
            if ((cluster->members[member].missed[i] >> other & 1U) != 0) {
                json_array_append_new(
                    names, json_string(scenario_part_name(scenario, nodes->items[other])));
            }
        }
        json_object_set_new(missed, network, names);
    }
    return missed;
}

static const char *migrates_by(const struct world_machine *node)
{
    const struct scenario_migration_rules *rules = world_migration_rules(node);
    if (rules->transport == SCENARIO_TRANSPORT_SMB) {
        return "smb";
    }
    return rules->compress_workers > 0 ? "compression" : "tcp";
}

/* Returns the names of the cluster's networks whose metric is set explicitly. */
static json_t *given_metrics_of(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    json_t *names = json_array();
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        const struct yaml_node *source = cluster->networks[i].source;
        if (source != NULL && source->kind == YAML_NODE_MAPPING &&
            yaml_tree_get(source, "metric") != NULL) {
            json_array_append_new(
                names, json_string(scenario->networks[cluster->networks[i].network].name));
        }
    }
    return names;
}

/* Returns, for each node of the volume's cluster, how the node reaches the volume, and the
 * reason if its access is not direct. */
static json_t *access_of(const struct session *session, uint32_t index)
{
    const struct scenario *scenario = session_scenario(session);
    const struct judge_volume *volume = judge_volume(session_judge(session), index);
    const struct scenario_parts *nodes =
        &scenario->clusters[scenario->volumes[index]->cluster].nodes;
    json_t *all = json_object();
    for (uint32_t i = 0; i < nodes->count; i++) {
        const struct judge_access *access = &volume->access[i];
        const char *reason = "path";
        if (access->reason == CSV_ADMINISTRATOR) {
            reason = "administrator";
        } else if (access->reason == CSV_BACKUP) {
            reason = "backup";
        } else if (access->reason == CSV_MIRROR) {
            reason = "mirror";
        } else if (access->reason == CSV_FILE_SYSTEM) {
            reason = "file-system";
        }
        const char *way =
            access->state != CSV_UNAVAILABLE ? volume_state_words[access->state] : NULL;
        json_object_set_new(all, scenario_part_name(scenario, nodes->items[i]),
                            json_pack("{ss?ss}", "way", way, "reason", reason));
    }
    return all;
}

/* ---- snapshots ---- */

/* Returns the name of the nearest snapshot among this layer and its ancestors, or JSON null. */
static json_t *snapshot_below(struct manifest *tree, const struct layer *layer)
{
    while (layer != NULL && layer->name[0] == '\0') {
        layer = manifest_parent(tree, layer);
    }
    return layer != NULL ? json_output_text(layer->name) : json_null();
}

static void add_snapshots(json_t *details, const struct judge_snapshots *known)
{
    json_t *snapshots = json_array();
    json_object_set_new(details, "snapshots", snapshots);
    if (known == NULL) {
        return;
    }
    struct manifest tree = known->tree;
    json_object_set_new(details, "snapshot",
                        snapshot_below(&tree, manifest_layer(&tree, tree.active)));
    for (uint32_t i = 0; i < tree.count; i++) {
        const struct layer *layer = &tree.layers[i];
        if (layer->name[0] != '\0') {
            json_array_append_new(
                snapshots, json_pack("{sososb}", "name", json_output_text(layer->name), "parent",
                                     snapshot_below(&tree, manifest_parent(&tree, layer)), "memory",
                                     layer->memory_bytes > 0));
        }
    }
}

/* ---- items of the timeline ---- */

/* Returns why an item did not succeed, or NULL. A drain that leaves VMs behind, and a request
 * that comes too late, do not count as failures. */
static const char *failure_of(const struct session *session, uint32_t item)
{
    const struct judge *judge = session_judge(session);
    const struct result result = judge_result(judge, item);
    enum scenario_action_kind kind = session_scenario(session)->timeline[item].kind;
    struct judge_drain drain = {0};
    if (scenario_action_moves_many(kind) && result.outcome == OUTCOME_FAILED) {
        judge_drain(judge, item, &drain);
    }
    if (result.outcome == OUTCOME_SUCCEEDED || drain.failed > 0 || kind == SCENARIO_CANCEL ||
        kind == SCENARIO_FORCE_RESUME) {
        return NULL;
    }
    bool is_whole = judge_migration(judge, item)->ordered || result.outcome == OUTCOME_IN_DOUBT ||
                    result_detail(result)[0] == '\0';
    return is_whole ? result.sentence : result_detail(result);
}

/* Returns the position of the node's entry under `nodes`. The nodes of a range share one entry. */
static uint32_t position_in_file(const struct scenario *scenario, uint32_t node)
{
    uint32_t position = 0;
    for (const struct yaml_node *entry = yaml_tree_get(scenario->source, "nodes")->first_child;
         entry != NULL && entry != scenario->nodes[node].source; entry = entry->next) {
        position++;
    }
    return position;
}

/* Returns the details of a node or a client. */
static json_t *machine_details(const struct session *session, struct scenario_part part)
{
    const struct scenario *scenario = session_scenario(session);
    struct world_machine *machine = world_machine(session_world(session), part);
    json_t *details = json_pack("{sosI}", "addresses", addresses_of(session, part), "uptime_ns",
                                (json_int_t)machine_uptime(machine->machine));
    if (part.kind == SCENARIO_NODE) {
        json_object_update_new(
            details, json_pack("{so*ss*sIsI}", "missed", missed_of(session, part.index),
                               "migrates_by", migrates_by(machine), "reserve",
                               (json_int_t)scenario_node_reserve(&scenario->nodes[part.index]),
                               "position", (json_int_t)position_in_file(scenario, part.index)));
    }
    return details;
}

json_t *details_of(const struct session *session, struct scenario_part part)
{
    struct world *world = session_world(session);
    json_t *details = NULL;
    switch (part.kind) {
    case SCENARIO_NODE:
    case SCENARIO_CLIENT:
        return machine_details(session, part);
    case SCENARIO_CLUSTER:
        return json_pack("{so}", "given_metrics",
                         given_metrics_of(session_scenario(session), part.index));
    case SCENARIO_VOLUME:
        return json_pack("{so}", "access", access_of(session, part.index));
    case SCENARIO_VM:
        details =
            json_pack("{sosIsbso}", "addresses", addresses_of(session, part), "uptime_ns",
                      (json_int_t)uptime_of(session, part.index), "migrating",
                      is_migrating(session, part.index), "disks", disks_of(session, part.index));
        json_object_set_new(details, "replica", replica_of(session, part.index));
        json_object_set_new(details, "migrations", migrations_of(session, part.index));
        add_holds(details, session, part.index);
        add_snapshots(details, judge_snapshots(session_judge(session), part.index));
        return details;
    case SCENARIO_LINK:
        return json_pack("{sb}", "up",
                         !link_is_down(world->links[part.index].from) &&
                             !link_is_down(world->links[part.index].to));
    case SCENARIO_ACTION: {
        const char *failure = failure_of(session, part.index);
        return json_pack("{so}", "failure",
                         failure != NULL ? json_output_text(failure) : json_null());
    }
    default:
        return json_object();
    }
}
