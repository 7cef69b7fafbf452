/* search/validate/check_sites.c - which networks a cluster prefers, and whether it depends on one
 * switch, one line or one site. */
#include "language/storage/scenario_places.h"
#include "search/validate/checks.h"

#include "language/hosts/scenario_networks.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/timeline_rules.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"

#include <string.h>

/* A preferred network is a poor choice if another network is faster by this factor. */
#define MUCH_FASTER_FACTOR 4
/* A network with this one-way delay counts as distant. The delay matters because each change of
 * the cluster database, and each redirected request, waits for a round trip. */
#define DISTANT_DELAY_NS (2 * SIM_MS)

static const struct scenario_cluster *cluster_of(const struct validator *v)
{
    return &v->scenario->clusters[v->cluster];
}

static const char *network_name(const struct validator *v,
                                const struct scenario_cluster_network *use)
{
    return v->scenario->networks[use->network].name;
}

/* Returns the names of the members that are not in `survivors`. */
static const char *lost_member_names(struct validator *v, member_set survivors)
{
    return survivors == 0 ? "all nodes" : member_names(v, all_members(v) & ~survivors);
}

/* ---- the choice of networks ---- */

/* Returns the cluster's route over the network, including the delay of the links at both ends. */
static struct scenario_route route_over(const struct validator *v,
                                        const struct scenario_cluster_network *use)
{
    struct scenario_route route = cluster_network_reach(v->scenario, cluster_of(v), use);
    route.delay_ns += 2 * v->scenario->networks[use->network].delay_ns;
    return route;
}

/* Returns a network's name and rate as text, with the round-trip time if its delay is at least
 * DISTANT_DELAY_NS. */
static const char *speed_words(struct validator *v, const struct scenario_cluster_network *use)
{
    char figure[REPORT_FIGURE_BYTES];
    struct scenario_route route = route_over(v, use);
    const char *rate = quantity_print(QUANTITY_RATE, route.rate_bps, figure);
    return route.delay_ns < DISTANT_DELAY_NS
               ? WORDS(v, "%s (%s)", network_name(v, use), rate)
               : WORDS(v, "%s (%s, round trip %s)", network_name(v, use), rate,
                       time_words(v, 2 * route.delay_ns));
}

/* Returns a network in use by the cluster that has a much higher rate or a much lower delay than
 * `use`, or NULL if there is none. */
static const struct scenario_cluster_network *find_much_better_network(
    const struct validator *v, const struct scenario_cluster_network *use)
{
    struct scenario_route current_route = route_over(v, use);
    for (uint32_t i = 0; i < cluster_of(v)->network_count; i++) {
        const struct scenario_cluster_network *other = &cluster_of(v)->networks[i];
        struct scenario_route other_route = route_over(v, other);
        bool is_nearer = current_route.delay_ns >= DISTANT_DELAY_NS &&
                         other_route.rate_bps >= current_route.rate_bps &&
                         current_route.delay_ns >= MUCH_FASTER_FACTOR * other_route.delay_ns;
        if (other->role != SCENARIO_ROLE_NONE &&
            (current_route.lines == 0 || other_route.lines != 0) &&
            (other_route.rate_bps >= MUCH_FASTER_FACTOR * current_route.rate_bps || is_nearer)) {
            return other;
        }
    }
    return NULL;
}

static const char *migration_remedy(struct validator *v, const char *network)
{
    const char *steps =
        WORDS(v, "Allow live migrations on a network that runs over %s, and put it first", network);
    return ADVICE(
        v, WORDS(v, "Put %s first in `migration-networks`.", network),
        .steps = WORDS(v, "%s.", steps),
        .hyper_v =
            WORDS(v, "%s: in Failover Cluster Manager, Networks, Live Migration Settings.", steps),
        .proxmox = WORDS(v, "%s: in Datacenter, Options, Migration Settings.", steps));
}

void check_network_choice(struct validator *v)
{
    const struct scenario_cluster *cluster = cluster_of(v);
    const struct scenario_cluster_network *traffic = NULL, *migration = NULL, *better;
    uint32_t best_rank = UINT32_MAX;

    for (uint32_t i = 0; i < cluster->network_count; i++) {
        const struct scenario_cluster_network *use = &cluster->networks[i];
        uint32_t rank = cluster_migration_rank(v->scenario, cluster, use->network);
        if (use->role != SCENARIO_ROLE_NONE && (traffic == NULL || use->metric < traffic->metric)) {
            traffic = use;
        }
        if (rank > 0 && rank < best_rank) {
            best_rank = rank;
            migration = use;
        }
    }
    if (traffic == NULL || migration == NULL) {
        check_skip(v, "the cluster uses no network");
        return;
    }

    if ((better = find_much_better_network(v, traffic)) != NULL) {
        add_finding(
            v, CHECK_WARNING, NULL,
            WORDS(v, "The cluster database and redirected I/O take %s, although there is %s",
                  speed_words(v, traffic), speed_words(v, better)),
            ADVICE(v, WORDS(v, "Give %s the lowest `metric`.", network_name(v, better)),
                   .steps = WORDS(v, "Let the cluster prefer %s.", network_name(v, better)),
                   .hyper_v = WORDS(v,
                                    "Give the cluster network that runs over %s the lowest Metric; "
                                    "Get-ClusterNetwork shows them.",
                                    network_name(v, better)),
                   .proxmox = WORDS(
                       v, "Give the link on %s the highest knet_link_priority in corosync.conf.",
                       network_name(v, better))));
    }

    if ((better = find_much_better_network(v, migration)) != NULL) {
        struct finding *finding =
            add_finding(v, CHECK_WARNING, NULL,
                        WORDS(v, "Migrations take %s, although there is %s",
                              speed_words(v, migration), speed_words(v, better)),
                        migration_remedy(v, network_name(v, better)));
        finding->kind = FINDING_MIGRATION_NETWORK;
        finding->instead = WORDS(v, "%s", network_name(v, better));
    }
}

/* ---- switches ---- */

/* Returns whether a VM of the cluster under test has a NIC on the network. */
static bool has_vms(const struct validator *v, uint32_t network)
{
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        if (v->scenario->vms[i].cluster == v->cluster &&
            nics_include(&v->scenario->vms[i].nics, network)) {
            return true;
        }
    }
    return false;
}

/* Crashes the switch in a trial, and warns if any node loses quorum. */
static void test_switch_loss(struct validator *v, const char *name, const char *prefix,
                             const char *remedy)
{
    member_set survivors =
        quorate_members_after(v, WORDS(v, "fault: {switch: '%s', crash: true}", name));
    if (survivors != all_members(v)) {
        add_finding(
            v, CHECK_WARNING, NULL,
            WORDS(v, "The switch %s%s is a single point of failure: without it, %s lost quorum",
                  prefix, name, lost_member_names(v, survivors)),
            remedy);
    }
}

static const char *switch_remedy(struct validator *v, const struct scenario_network *network,
                                 bool has_teams)
{
    if (v->is_imported && !has_teams) {
        return WORDS(v,
                     "Give each host a second NIC for %s, in a team, on a second switch. No export "
                     "has the switches, so their number is a guess.",
                     network->name);
    }
    if (network->switches == 1) {
        return ADVICE(
            v,
            WORDS(v, "Give %s `switches: 2`%s.", network->name, has_teams ? "" : " and `team: 2`"),
            .steps = WORDS(v, "Put the NICs of each team on %s on two switches.", network->name));
    }
    return has_teams ? "Give the witness a NIC on a second network."
                     : WORDS(v, "Give %s `team: 2`.", network->name);
}

/* Warns if VMs or quorum depend on a single switch of the network. A network with one switch and
 * no teams needs no trial here, because check_redundancy has tried its loss. */
static void check_switches_of(struct validator *v, uint32_t index)
{
    const struct scenario_network *network = &v->scenario->networks[index];
    bool has_teams = scenario_team_size(&network->team) > 1;
    const char *remedy = switch_remedy(v, network, has_teams);
    if (has_vms(v, index) && (network->switches == 1 || !has_teams)) {
        add_finding(v, CHECK_WARNING, NULL,
                    WORDS(v, "The VMs on %s reach their clients through one switch", network->name),
                    remedy);
    }
    if (network->switches == 1 && has_teams) {
        test_switch_loss(v, network->name, "of ", remedy);
    }
    for (uint32_t i = 0; i < v->scenario->switch_count; i++) {
        if (v->scenario->switches[i].network == index) {
            test_switch_loss(v, v->scenario->switches[i].name, "", remedy);
        }
    }
}

void check_switches(struct validator *v)
{
    for (uint32_t i = 0; i < cluster_of(v)->network_count; i++) {
        uint32_t network = cluster_of(v)->networks[i].network;
        if (v->scenario->networks[network].kind != SCENARIO_CABLE) {
            check_switches_of(v, network);
        }
    }
}

/* ---- sites and lines ---- */

/* Returns the bit set of the cluster members at the site. */
static member_set members_at(const struct validator *v, uint32_t site)
{
    member_set set = 0;
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        if (scenario_site_holding(v->scenario, v->nodes.items[i]) == site) {
            set |= member_set_of(i);
        }
    }
    return set;
}

static uint32_t site_of_witness(const struct validator *v)
{
    return scenario_site_holding(v->scenario,
                                 scenario_witness_server(v->scenario, cluster_of(v)->witness));
}

/* Returns whether VMs have disks on the LUN or share `medium`, and each of these VMs has a
 * replica outside of `site`. */
static bool is_replicated_off_site(const struct validator *v, const char *medium, uint32_t site)
{
    const struct scenario *replicated_scenario = v->replicated;
    bool is_used = false;
    for (uint32_t i = 0; replicated_scenario != NULL && i < replicated_scenario->vm_count; i++) {
        const struct scenario_vm *vm = &replicated_scenario->vms[i];
        bool uses_medium = false, has_off_site_replica = false;
        for (uint32_t j = 0; j < vm->disk_count; j++) {
            const char *disk_medium = scenario_place_of(replicated_scenario, &vm->disks[j]).medium;
            uses_medium = uses_medium || (disk_medium != NULL && strcmp(disk_medium, medium) == 0);
        }
        for (uint32_t j = 1; j < vm->replica.site_count; j++) {
            const struct scenario_part node = {
                SCENARIO_NODE,
                scenario_site_vm(replicated_scenario, vm->replica.site_vms[j])->node};
            has_off_site_replica =
                has_off_site_replica || scenario_site_holding(replicated_scenario, node) != site;
        }
        if (uses_medium && !has_off_site_replica) {
            return false;
        }
        is_used = is_used || uses_medium;
    }
    return is_used;
}

/* Warns if the storage place is at `site` and its VMs are not all replicated to another site. */
static void check_place_at(struct validator *v, struct scenario_part part, uint32_t site)
{
    const struct scenario_place place = scenario_place(v->scenario, part);
    if (scenario_site_holding(v->scenario, place.server) == site &&
        !is_replicated_off_site(v, place.medium, site)) {
        add_finding(
            v, CHECK_WARNING, place.name,
            WORDS(v, "would be lost with the site %s, and no other site could run the VMs there",
                  v->scenario->sites[site].name),
            ADVICE(v, "Give those of them that have none a `replica` at another site.",
                   .steps = "Replicate those of them that have no replica to another site.",
                   .hyper_v = "Replicate those of them that have no replica to another site, with "
                              "Enable-VMReplication."));
    }
}

/* Returns whether a VM of the cluster has a disk on the place `name`. */
static bool holds_disks(const struct validator *v, const char *name)
{
    for (uint32_t i = 0; i < v->written->vm_count; i++) {
        const struct scenario_vm *vm = &v->written->vms[i];
        for (uint32_t j = 0; vm->cluster == v->cluster && j < vm->disk_count; j++) {
            if (vm->disks[j].place != NULL && strcmp(vm->disks[j].place, name) == 0) {
                return true;
            }
        }
    }
    return false;
}

static void check_storage_at(struct validator *v, uint32_t site)
{
    for (uint32_t i = 0; i < v->scenario->lun_count; i++) {
        if (v->scenario->luns[i]->cluster == v->cluster) {
            check_place_at(v, (struct scenario_part){SCENARIO_LUN, i}, site);
        }
    }
    for (uint32_t i = 0; i < v->scenario->share_count; i++) {
        if (holds_disks(v, v->scenario->shares[i]->name)) {
            check_place_at(v, (struct scenario_part){SCENARIO_SHARE, i}, site);
        }
    }
}

/* Returns the remedy for a site that is a single point of failure. It advises a witness at a
 * third site only if the cluster does not have one. */
static const char *site_remedy(const struct validator *v)
{
    const struct scenario_cluster *cluster = &v->scenario->clusters[v->cluster];
    uint32_t witness = site_of_witness(v);
    bool has_independent_witness = cluster->witness.kind != SCENARIO_NO_PART &&
                                   cluster->witness.kind != SCENARIO_LUN &&
                                   (witness == SIM_NONE || members_at(v, witness) == 0);
    return has_independent_witness
               ? "Check that no site has more than half of the votes of nodes, and that each "
                 "reaches the witness by a line of its own."
               : ADVICE(
                     v,
                     "Give two sites the same number of votes, and put a file-share `witness` at "
                     "a third that both reach by lines of their own.",
                     .steps = "Give two sites the same number of votes, and put a witness at a "
                              "third that both reach by lines of their own.",
                     .proxmox = "Give two sites the same number of votes, and put a QDevice at a "
                                "third that both reach by lines of their own.");
}

/* Warns about storage that would be lost with the site, and about nodes elsewhere that lose
 * quorum when the site crashes. */
static void test_site_loss(struct validator *v, uint32_t site)
{
    const char *name = v->scenario->sites[site].name;
    bool has_witness = site_of_witness(v) == site;
    check_storage_at(v, site);
    if (members_at(v, site) == 0 && !has_witness) {
        return;
    }
    member_set off_site = all_members(v) & ~members_at(v, site);
    member_set lost =
        off_site & ~quorate_members_after(v, WORDS(v, "fault: {site: '%s', crash: true}", name));
    if (lost != 0) {
        add_finding(
            v, CHECK_WARNING, NULL,
            WORDS(v, "The site %s%s is a single point of failure: without it, %s lost quorum", name,
                  has_witness ? ", which also holds the witness," : "", member_names(v, lost)),
            site_remedy(v));
    }
}

/* Takes the line down in a trial, and warns if any node loses quorum. */
static void test_line_loss(struct validator *v, const struct scenario_line *line)
{
    member_set survivors =
        quorate_members_after(v, WORDS(v, "fault: {line: '%s', down: true}", line->name));
    if (survivors != all_members(v)) {
        add_finding(v, CHECK_WARNING, NULL,
                    WORDS(v, "The line %s is a single point of failure: without it, %s lost quorum",
                          line->name, lost_member_names(v, survivors)),
                    "Add a second line between its networks, or a way round it.");
    }
}

void check_sites(struct validator *v)
{
    const struct scenario_cluster *cluster = cluster_of(v);
    uint64_t lines = 0;
    bool tried = false;
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        if (cluster->networks[i].role != SCENARIO_ROLE_NONE) {
            lines |= cluster_network_reach(v->scenario, cluster, &cluster->networks[i]).lines;
        }
    }
    for (uint32_t site = 0; site < v->scenario->site_count; site++) {
        if (members_at(v, site) != all_members(v)) {
            test_site_loss(v, site);
            tried = tried || members_at(v, site) != 0 || site_of_witness(v) == site;
        }
    }
    for (uint32_t i = 0; i < v->scenario->line_count; i++) {
        if ((lines >> i & 1) != 0) {
            test_line_loss(v, &v->scenario->lines[i]);
        }
    }
    if (!tried && lines == 0) {
        v->check->summary = "the cluster is at one site";
    }
}
