/* search/validate/check_inventory.c - lists nodes, networks and NICs, and finds unused
 * networks. */
#include "search/validate/trial.h"

#include "language/hosts/scenario_networks.h"
#include "language/part_labels.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/timeline_rules.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/bindings.h"

static const char *const use_words[NIC_USES] = {"host", "cluster", "migration", "iscsi", "vms"};

/* Adds a table of the parts' names and labels. Findings use the names, because their remedies
 * are changes to the scenario file. */
static void list_labels(struct validator *v)
{
    static const char *const headings[] = {"name", "label", NULL};
    struct report_table *table = NULL;
    for (uint32_t i = 0; i < v->scenario->name_count; i++) {
        const struct scenario_label *label = part_label(v->scenario, v->scenario->names[i].part);
        if (label != NULL) {
            if (table == NULL) {
                table = add_listing(v, "labels", headings);
            }
            report_cell(table, "%s", v->scenario->names[i].name);
            report_cell(table, "%s", label->shown);
            report_row(table, NULL);
        }
    }
}

void check_unused_networks(struct validator *v)
{
    const struct scenario *scenario = v->scenario;
    struct trial trial;
    list_labels(v);
    if (v->failed_step <= STEP_VMS) {
        check_skip(v, "the set-up did not get this far");
        return;
    }
    if (!trial_start(&trial, v,
                     (struct trial_plan){.last_step = STEP_VMS, .with_replicas = true})) {
        return;
    }

    for (uint32_t i = 0; i < scenario->link_count; i++) {
        if (scenario->links[i].machine.kind == SCENARIO_NODE && scenario->links[i].member == 0 &&
            world_has_virtual_network(trial.world, i) &&
            !world_needs_virtual_network(trial.world, i)) {
            add_finding(
                v, CHECK_WARNING, scenario->links[i].name,
                "had a virtual network that no VM uses or can fail over to",
                ADVICE(v, "Remove it with `remove-virtual-network`, unless a VM is to move there.",
                       .steps = "Remove the virtual switch, unless a VM is to move there.",
                       .proxmox = "Remove the bridge, unless a guest is to move there."));
        }
    }

    /* A real host may well have a switch that nothing else in its export uses. */
    for (uint32_t i = 0; i < scenario->network_count && !v->is_imported; i++) {
        if (trial.world->networks[i].next_host < 2 && !trial.world->networks[i].has_vms &&
            scenario->networks[i].router == SIM_NONE) {
            add_finding(v, CHECK_WARNING, scenario->networks[i].name, "connected no two machines",
                        ADVICE(v,
                               "Add the network to the `nics` of those that need it, or remove it.",
                               .steps = "Connect the other hosts that need this network, under the "
                                        "same name, or remove it."));
        }
    }

    trial_end(&trial);
}

bool has_given_cpu(const struct validator *v, uint32_t member)
{
    return yaml_tree_get(v->written->nodes[v->nodes.items[member].index].source, "cpu") != NULL;
}

static void list_nodes(struct validator *v)
{
    static const char *const headings[] = {"node", "processor", "cores", "memory",
                                           "VMs",  "assigned",  NULL};
    struct report_table *table = add_listing(v, "nodes", headings);
    char figure[REPORT_FIGURE_BYTES];
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        const struct scenario_node *node = &v->scenario->nodes[v->nodes.items[i].index];
        uint64_t assigned = 0;
        uint32_t vms = 0;
        for (uint32_t j = 0; j < v->scenario->vm_count; j++) {
            if (v->scenario->vms[j].node == v->nodes.items[i].index) {
                if (v->scenario->vms[j].running) {
                    assigned += (uint64_t)v->scenario->vms[j].startup_bytes;
                }
                vms++;
            }
        }
        report_cell(table, "%s", node->name);
        report_cell(table, "%s", scenario_cpu_word(node->cpu));
        report_cell(table, "%lld", (long long)node->cores);
        report_cell(table, "%s", report_size((uint64_t)node->memory_bytes, figure));
        report_cell(table, "%u", vms);
        report_cell(table, "%s", report_size(assigned, figure));
        report_row(table, has_given_cpu(v, i) ? NULL : "no cpu is given");
    }
}

static const char *address_words(struct validator *v, uint32_t ip4)
{
    return WORDS(v, "%u.%u.%u.%u", ip4 >> 24, ip4 >> 16 & 255, ip4 >> 8 & 255, ip4 & 255);
}

static void list_network(struct validator *v, struct report_table *table, uint32_t index)
{
    static const char *const roles[] = {[SCENARIO_ROLE_NONE] = "none",
                                        [SCENARIO_ROLE_CLUSTER] = "cluster",
                                        [SCENARIO_ROLE_CLUSTER_AND_CLIENT] = "cluster-and-client"};
    const struct scenario_network *network = &v->scenario->networks[index];
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", network->name);
    /* A fabric's addresses belong to the iSCSI that models it, so they are not shown. */
    if (scenario_is_fabric(network)) {
        report_cell(table, "a fabric");
        report_cell(table, "%s", report_rate((uint64_t)network->rate_bps, figure));
        report_row(table, NULL);
        return;
    }
    report_cell(table, "%s/%u", address_words(v, network->subnet.address), network->subnet.prefix);
    report_cell(table, "%s", report_rate((uint64_t)network->rate_bps, figure));
    report_cell(table, "%lld", (long long)network->mtu_bytes);
    for (uint32_t i = 0;
         v->failed_step > STEP_CLUSTER && i < v->scenario->clusters[v->cluster].network_count;
         i++) {
        const struct scenario_cluster_network *use = &v->scenario->clusters[v->cluster].networks[i];
        if (use->network == index) {
            report_cell(table, "%s", roles[use->role]);
            report_cell(table, "%lld", (long long)use->metric);
        }
    }
    report_row(table, NULL);
}

struct storage_protocol storage_protocol_on(struct validator *v, uint32_t network)
{
    const struct scenario *scenario = v->scenario;
    for (uint32_t i = 0; i < scenario->array_count; i++) {
        if (nics_include(&scenario->sans[i].portals, network)) {
            return (struct storage_protocol){"iscsi", "iSCSI"};
        }
    }
    for (uint32_t i = 0; i < scenario->share_count; i++) {
        const struct scenario_san *server = &scenario->sans[scenario->shares[i]->server];
        const bool is_smb = scenario->shares[i]->protocol == SCENARIO_SMB;
        if (nics_include(&server->portals, network)) {
            return (struct storage_protocol){
                is_smb ? "smb" : "nfs",
                WORDS(v, "the %s traffic to %s", is_smb ? "SMB" : "NFS", server->name)};
        }
    }
    return (struct storage_protocol){"storage", "storage"};
}

static void list_nic(const struct trial *trial, struct report_table *table, uint32_t index)
{
    const struct scenario_link *link = &trial->scenario->links[index];
    uint32_t cluster = trial->scenario->nodes[link->machine.index].cluster;
    struct report_text uses = {0};
    for (enum nic_use use = NIC_USE_HOST; use < NIC_USES; use++) {
        bool is_avoided =
            use == NIC_USE_MIGRATION && cluster != SIM_NONE &&
            cluster_migration_rank(trial->scenario, &trial->scenario->clusters[cluster],
                                   link->network) == 0;
        if (world_serves(trial->world, index, use) && !is_avoided) {
            report_add(&uses, "%s%s", uses.length > 0 ? ", " : "",
                       use == NIC_USE_ISCSI ? storage_protocol_on(trial->v, link->network).use
                                            : use_words[use]);
        }
    }
    report_cell(table, "%s", link->name);
    bool is_fabric = scenario_is_fabric(&trial->scenario->networks[link->network]);
    report_cell(
        table, "%s",
        is_fabric
            ? "-"
            : address_words(trial->v, world_address(trial->world, link->machine, link->network).v));
    report_cell(table, "%s", link_is_down(trial->world->links[index].from) ? "down" : "up");
    const char *served = uses.length > 0 ? uses.bytes : "nothing";
    report_cell(table, "%s", is_fabric ? "storage" : served);
    report_row(table, NULL);
}

/* Returns whether the member needs no NIC on the network, because it reaches the network over
 * lines, or because the network belongs to another site. */
static bool is_remote_network(const struct validator *v, uint32_t member, uint32_t network)
{
    const struct scenario *scenario = v->scenario;
    uint32_t member_site = scenario_site_holding(scenario, v->nodes.items[member]),
             network_site = scenario->networks[network].site;
    return scenario_nic_towards(scenario, scenario_part_nics(scenario, v->nodes.items[member]),
                                network) != SIM_NONE ||
           (member_site != network_site && member_site != SIM_NONE && network_site != SIM_NONE);
}

/* Returns the set of members that have a NIC on the network. */
static member_set members_on(const struct validator *v, uint32_t network)
{
    member_set set = 0;
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        if (scenario_link_find(v->scenario, v->nodes.items[i], network) != SIM_NONE) {
            set |= member_set_of(i);
        }
    }
    return set;
}

/* Returns whether each pair of nodes has a network of its own, as in a cluster without storage
 * switches. */
static bool has_full_mesh(const struct validator *v)
{
    for (uint32_t a = 0; a < v->nodes.count; a++) {
        member_set reached = 0;
        for (uint32_t network = 0; network < v->scenario->network_count; network++) {
            const member_set set = members_on(v, network);
            if (member_set_size(set) == 2 && member_set_has(set, a)) {
                reached |= set;
            }
        }
        if (reached != all_members(v)) {
            return false;
        }
    }
    return true;
}

void check_nics(struct validator *v)
{
    static const char *const network_headings[] = {"network", "subnet", "rate", "MTU",
                                                   "role",    "metric", NULL};
    static const char *const nic_headings[] = {"NIC", "address", "link", "serves", NULL};

    struct trial trial;
    if (!trial_start(&trial, v,
                     (struct trial_plan){.last_step = STEP_VMS, .with_replicas = true})) {
        return;
    }

    list_nodes(v);
    struct report_table *networks = add_listing(v, "networks", network_headings);
    struct report_table *nics = add_listing(v, "nics", nic_headings);
    for (uint32_t network = 0; network < v->scenario->network_count; network++) {
        const char *name = v->scenario->networks[network].name;
        member_set connected = 0;
        for (uint32_t i = 0; i < v->nodes.count; i++) {
            uint32_t link = scenario_link_find(v->scenario, v->nodes.items[i], network);
            if (link != SIM_NONE) {
                list_nic(&trial, nics, link);
                connected |= member_set_of(i);
            }
        }
        if (connected == 0) {
            continue;
        }

        list_network(v, networks, network);
        if (state_explains_networks(v) || (member_set_size(connected) == 2 && has_full_mesh(v))) {
            continue;
        }
        for (uint32_t i = 0; i < v->nodes.count; i++) {
            if (!member_set_has(connected, i) && !is_remote_network(v, i, network)) {
                add_finding(v, CHECK_WARNING, member_name(v, i),
                            WORDS(v, "had no NIC on %s, unlike other nodes", name),
                            ADVICE(v, WORDS(v, "Add %s to the `nics` of every node.", name),
                                   .steps = WORDS(v, "Connect every host to %s.", name)));
            }
        }
    }

    trial_end(&trial);
}
