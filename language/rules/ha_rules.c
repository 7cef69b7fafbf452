/* language/rules/ha_rules.c - derives the affinities of HA resources, and reports conflicts. */
#include "language/rules/ha_rules.h"

#include "language/loader.h"
#include "language/product.h"
#include "language/rules/storage_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/item.h"
#include "language/yaml/name_range.h"
#include "language/yaml/yaml_tree.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define PRIORITY_MAX 1000
#define DECIMAL      10
#define FIXED_VOTERS "with a QDevice beside an odd number of nodes, Orrery cannot change the voters"

/* ---- questions ---- */

static bool is_proxmox(const struct scenario *scenario, uint32_t cluster)
{
    return cluster != SIM_NONE && scenario->clusters[cluster].version == SCENARIO_VERSION_PROXMOX;
}

bool ha_rules_govern(const struct scenario *scenario, uint32_t node)
{
    return node != SIM_NONE && is_proxmox(scenario, scenario->nodes[node].cluster);
}

bool ha_rules_ignore(const struct scenario *scenario, uint32_t vm)
{
    return scenario->vms[vm].ha.rank == 0 && ha_rules_govern(scenario, scenario->vms[vm].node);
}

int32_t ha_rules_priority(const struct scenario_vm *vm, uint32_t node)
{
    return vm->ha.node_rule != NULL ? vm->ha.node_rule->priorities[node] : 0;
}

bool ha_rules_allow(const struct scenario_vm *vm, uint32_t node)
{
    return ha_rules_priority(vm, node) != SCENARIO_HA_UNLISTED || !vm->ha.node_rule->is_strict;
}

static struct scenario_vm *resource_of(const struct scenario *scenario,
                                       const struct scenario_ha_rule *rule, uint32_t at)
{
    return &scenario->vms[rule->resources.items[at].index];
}

/* Returns how many resources of the rule are the VM or its partners. */
static uint32_t count_partners(const struct scenario *scenario, const struct scenario_ha_rule *rule,
                               const struct scenario_vm *vm)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < rule->resources.count; i++) {
        count += resource_of(scenario, rule, i)->ha.together == vm->ha.together;
    }
    return count;
}

bool ha_rules_keep_apart(const struct scenario *scenario, const struct scenario_vm *a,
                         const struct scenario_vm *b)
{
    if (!a->ha.has_rival || !b->ha.has_rival || a->ha.together == b->ha.together) {
        return false;
    }
    const struct scenario_ha_manager *ha = &scenario->clusters[a->cluster].ha;
    for (const struct scenario_ha_rule *rule = ha->rules; rule < ha->rules + ha->rule_count;
         rule++) {
        if (rule->affinity == SCENARIO_HA_NEGATIVE && count_partners(scenario, rule, a) > 0 &&
            count_partners(scenario, rule, b) > 0) {
            return true;
        }
    }
    return false;
}

bool ha_rules_are_rivals(const struct scenario *scenario, const struct scenario_vm *a,
                         const struct scenario_vm *b)
{
    if (a->ha.rank > 0) {
        return ha_rules_keep_apart(scenario, a, b);
    }
    return a->cluster != SIM_NONE &&
           scenario->clusters[a->cluster].placement.strict_anti_affinity &&
           a->failover.anti_affinity != NULL && b->failover.anti_affinity != NULL &&
           strcmp(a->failover.anti_affinity, b->failover.anti_affinity) == 0;
}

int64_t ha_rules_dislike(const struct scenario *scenario, const struct scenario_vm *vm,
                         uint32_t node)
{
    bool meets_rival = false;
    bool meets_partner = false;
    for (uint32_t i = 0; (vm->ha.has_rival || vm->ha.has_partner) && i < scenario->vm_count; i++) {
        const struct scenario_vm *other = &scenario->vms[i];
        if (other->node == node) {
            meets_rival = meets_rival || ha_rules_keep_apart(scenario, vm, other);
            meets_partner = meets_partner || other->ha.together == vm->ha.together;
        }
    }
    const int64_t breaches = (meets_rival ? 2 : 0) + (meets_partner ? 0 : 1);
    return (breaches * (PRIORITY_MAX + 2)) + PRIORITY_MAX - ha_rules_priority(vm, node);
}

uint32_t ha_rules_extra_votes(const struct scenario_cluster *cluster)
{
    const uint32_t voters = cluster->nodes.count - cluster->no_vote.count;
    const bool has_qdevice =
        cluster->version == SCENARIO_VERSION_PROXMOX && cluster->witness.kind != SCENARIO_NO_PART;
    return has_qdevice && voters % 2 == 1 && voters > 1 ? voters - 2 : 0;
}

sim_time ha_rules_recovery_wait(const struct scenario_cluster *cluster)
{
    return cluster->version == SCENARIO_VERSION_PROXMOX ? cluster->ha.lock_ns + cluster->ha.round_ns
                                                        : 0;
}

/* ---- resources ---- */

static const char *sid_of(const struct scenario_vm *vm)
{
    return vm->ha.sid != NULL ? vm->ha.sid : vm->name;
}

struct ranked {
    struct scenario_vm *vm;
};

static int by_sid(const void *left, const void *right)
{
    const struct scenario_vm *a = ((const struct ranked *)left)->vm;
    const struct scenario_vm *b = ((const struct ranked *)right)->vm;
    const int order = strcmp(sid_of(a), sid_of(b));
    return order != 0 ? order : strcmp(a->name, b->name);
}

/* Gives each HA resource of the cluster its rank, and a class of partners of its own. */
static void rank_resources(struct scenario *scenario, uint32_t cluster)
{
    struct ranked *sorted =
        arena_alloc(&scenario->arena, (scenario->vm_count + 1) * sizeof *sorted);
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        struct scenario_vm *vm = &scenario->vms[i];
        if (vm->cluster == cluster && vm->ha.state != SCENARIO_HA_IGNORED) {
            vm->running = vm->running && vm->ha.state == SCENARIO_HA_STARTED;
            vm->ha.together = i + 1;
            sorted[count++].vm = vm;
        }
    }
    qsort(sorted, count, sizeof *sorted, by_sid);
    for (uint32_t i = 0; i < count; i++) {
        sorted[i].vm->ha.rank = i + 1;
    }
}

/* ---- rules ---- */

struct relating {
    struct scenario *scenario;
    uint32_t cluster;
    struct diagnostics *diagnostics;
};

/* Gives a node the priority of an entry of the rule's `nodes`. Returns false after an error. */
static bool read_node(const struct relating *r, struct scenario_ha_rule *rule,
                      const struct yaml_node *entry, const char *name)
{
    const struct scenario *scenario = r->scenario;
    const struct scenario_part node = scenario_find(scenario, name);
    if (node.kind != SCENARIO_NODE || scenario->nodes[node.index].cluster != r->cluster) {
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        diagnostics_error(r->diagnostics, entry->key_place, "%s is not a node of '%s'",
                          diagnostics_quote(name, quoted), scenario->clusters[r->cluster].name);
        return false;
    }

    char *end = NULL;
    const long priority = strtol(entry->text, &end, DECIMAL);
    if (end == entry->text || *end != '\0' || priority < 0 || priority > PRIORITY_MAX) {
        diagnostics_error(r->diagnostics, entry->place,
                          "the priority of a node is a whole number from 0 to %d", PRIORITY_MAX);
        return false;
    }
    rule->priorities[node.index] = (int32_t)priority;
    return true;
}

/* Fills in the rule's `priorities`. */
static void read_nodes(const struct relating *r, struct scenario_ha_rule *rule)
{
    struct scenario *scenario = r->scenario;
    rule->priorities = arena_alloc(&scenario->arena, scenario->node_count * sizeof(int32_t));
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        rule->priorities[i] = SCENARIO_HA_UNLISTED;
    }
    for (const struct yaml_node *each = rule->nodes->first_child; each != NULL; each = each->next) {
        struct name_range range;
        const char *error = NULL;
        if (!name_range_parse(each->key, &range, &error)) {
            (void)read_node(r, rule, each, each->key);
            continue;
        }
        bool good = true;
        for (uint32_t i = 0; good && i < range.count; i++) {
            char name[NAME_BYTES_MAX + 1];
            name_range_get(&range, i, name);
            good = read_node(r, rule, each, name);
        }
    }
}

/* Checks the rule by itself, and reads its nodes. */
static void read_rule(const struct relating *r, struct scenario_ha_rule *rule)
{
    const struct scenario_cluster *cluster = &r->scenario->clusters[r->cluster];
    const struct source_place place = loader_place(rule->source, "resources");
    const bool has_affinity = rule->affinity != SCENARIO_HA_NO_AFFINITY;
    if ((rule->nodes != NULL) == has_affinity || (has_affinity && rule->is_strict)) {
        diagnostics_error(r->diagnostics, rule->source->place,
                          "a rule has either `nodes` and perhaps `strict`, or an `affinity`");
    } else if (rule->nodes != NULL) {
        read_nodes(r, rule);
    } else if (rule->resources.count < 2) {
        diagnostics_error(r->diagnostics, place, "an `affinity` needs at least two resources");
    } else if (rule->affinity == SCENARIO_HA_NEGATIVE &&
               rule->resources.count > cluster->nodes.count) {
        diagnostics_error(r->diagnostics, place, "%u nodes cannot keep %u resources apart",
                          cluster->nodes.count, rule->resources.count);
    }
    for (uint32_t i = 0; i < rule->resources.count; i++) {
        const struct scenario_vm *vm = resource_of(r->scenario, rule, i);
        if (vm->cluster != r->cluster || vm->ha.rank == 0) {
            diagnostics_error(r->diagnostics, place, "'%s' is not an HA resource of '%s'", vm->name,
                              cluster->name);
        }
    }
}

/* Merges the classes of partners of the rule's resources. */
static void join_partners(const struct relating *r, const struct scenario_ha_rule *rule)
{
    const uint32_t joined = resource_of(r->scenario, rule, 0)->ha.together;
    for (uint32_t i = 0; i < rule->resources.count; i++) {
        const uint32_t old = resource_of(r->scenario, rule, i)->ha.together;
        for (uint32_t k = 0; k < r->scenario->vm_count; k++) {
            struct scenario_ha_resource *ha = &r->scenario->vms[k].ha;
            if (ha->together == old) {
                ha->together = joined;
                ha->has_partner = true;
            }
        }
    }
}

/* Applies a rule with nodes or with negative affinity to its resources and their partners. */
static void spread_rule(const struct relating *r, const struct scenario_ha_rule *rule)
{
    const struct source_place place = loader_place(rule->source, "resources");
    for (uint32_t i = 0; i < r->scenario->vm_count; i++) {
        struct scenario_vm *vm = &r->scenario->vms[i];
        const uint32_t count = count_partners(r->scenario, rule, vm);
        if (count == 0) {
            continue;
        }
        if (rule->nodes == NULL && count > 1) {
            diagnostics_error(r->diagnostics, place,
                              "this rule parts '%s' from a VM with which a positive rule keeps it",
                              vm->name);
            return;
        }
        if (rule->nodes != NULL && vm->ha.node_rule != NULL) {
            diagnostics_error(r->diagnostics, place,
                              "'%s', or a VM in positive affinity with it, is in another rule with "
                              "`nodes`; Proxmox VE would disable both",
                              vm->name);
            return;
        }
        vm->ha.has_rival = vm->ha.has_rival || rule->nodes == NULL;
        if (rule->nodes != NULL) {
            vm->ha.node_rule = rule;
        }
    }
}

/* Reports a resource affinity rule that the node affinity of its resources makes infeasible. */
static void check_feasible(const struct relating *r, const struct scenario_ha_rule *rule)
{
    const struct scenario_parts *nodes = &r->scenario->clusters[r->cluster].nodes;
    const struct source_place place = loader_place(rule->source, "resources");
    member_set listed = 0;
    uint32_t bound = 0;

    for (uint32_t i = 0; i < rule->resources.count; i++) {
        const struct scenario_vm *vm = resource_of(r->scenario, rule, i);
        int32_t seen = SCENARIO_HA_UNLISTED;
        bound += vm->ha.node_rule != NULL;
        for (uint32_t k = 0; vm->ha.node_rule != NULL && k < nodes->count && k < MEMBERS_MAX; k++) {
            const int32_t priority = ha_rules_priority(vm, nodes->items[k].index);
            if (priority == SCENARIO_HA_UNLISTED) {
                continue;
            }
            if (seen != SCENARIO_HA_UNLISTED && seen != priority) {
                diagnostics_error(r->diagnostics, place,
                                  "'%s' has nodes of different priorities and an `affinity`; "
                                  "Proxmox VE would disable both rules",
                                  vm->name);
                return;
            }
            seen = priority;
            listed |= member_set_of(k);
        }
    }

    if (rule->affinity == SCENARIO_HA_NEGATIVE && member_set_size(listed) < bound) {
        diagnostics_error(r->diagnostics, place,
                          "the rules with `nodes` leave too few nodes to keep these resources "
                          "apart; Proxmox VE would disable the rules");
    }
}

static void relate_cluster(const struct relating *r)
{
    const struct scenario_ha_manager *ha = &r->scenario->clusters[r->cluster].ha;
    const uint64_t reports = diagnostics_reports(r->diagnostics);
    rank_resources(r->scenario, r->cluster);
    for (uint32_t i = 0; i < ha->rule_count && ha->rules[i].source != NULL; i++) {
        read_rule(r, &ha->rules[i]);
    }
    if (diagnostics_reports(r->diagnostics) != reports || diagnostics_count(r->diagnostics) > 0) {
        return;
    }
    for (uint32_t i = 0; i < ha->rule_count; i++) {
        if (ha->rules[i].affinity == SCENARIO_HA_POSITIVE) {
            join_partners(r, &ha->rules[i]);
        }
    }
    for (uint32_t i = 0; i < ha->rule_count; i++) {
        if (ha->rules[i].affinity != SCENARIO_HA_POSITIVE) {
            spread_rule(r, &ha->rules[i]);
        }
    }
    for (uint32_t i = 0; i < ha->rule_count; i++) {
        if (ha->rules[i].nodes == NULL) {
            check_feasible(r, &ha->rules[i]);
        }
    }
}

void ha_rules_relate(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (is_proxmox(scenario, i)) {
            relate_cluster(&(struct relating){scenario, i, diagnostics});
        }
    }
}

void ha_rules_release_ignored(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        struct scenario_vm *vm = &scenario->vms[i];
        if (vm->ha.state == SCENARIO_HA_IGNORED && is_proxmox(scenario, vm->cluster)) {
            vm->cluster = SIM_NONE;
        }
    }
}

/* ---- what a Proxmox VE cluster does not have ---- */

struct refusal {
    bool applies;
    const struct yaml_node *map;
    const char *key, *advice;
};

static void refuse(const struct refusal *rows, size_t count, struct diagnostics *diagnostics)
{
    for (const struct refusal *row = rows; row < rows + count; row++) {
        if (row->applies) {
            diagnostics_error(diagnostics, loader_place(row->map, row->key),
                              "%s: not possible in a Proxmox VE cluster; %s", row->key,
                              row->advice);
        }
    }
}

static void check_cluster(const struct scenario *scenario, const struct scenario_cluster *cluster,
                          struct diagnostics *diagnostics)
{
    static const char use_rules[] = "use `ha.rules`";
    static const char runs_on[] = "a guest runs on without its storage";
    const struct scenario_placement *placement = &cluster->placement;
    const bool has_witness = cluster->witness.kind != SCENARIO_NO_PART;
    const uint32_t voters = cluster->nodes.count - cluster->no_vote.count;
    const struct refusal rows[] = {
        {cluster->on_shutdown != SCENARIO_SHUTDOWN_CONDITIONAL, cluster->source, "on-shutdown",
         "use `ha.shutdown-policy`"},
        {cluster->quorum != SCENARIO_QUORUM_STATIC, cluster->source, "quorum",
         "its votes are static"},
        {cluster->balance.mode != BALANCE_OFF, cluster->source, "balance",
         "Orrery has only its basic scheduler"},
        {cluster->share_pause_limit_ns != QUANTITY_ABSENT, cluster->source, "share-pause-limit",
         runs_on},
        {cluster->quarantine.threshold > 0, cluster->source, "quarantine", "leave it out"},
        {cluster->preferred_site != SIM_NONE, cluster->source, "preferred-site", use_rules},
        {has_witness && cluster->witness.kind != SCENARIO_CLIENT, cluster->source, "witness",
         "name a client, which is then the QDevice"},
        {has_witness && voters == 1, cluster->source, "witness",
         "beside a single node a QDevice has no vote"},
        {ha_rules_extra_votes(cluster) > 0 && cluster->joins_later.count > 0, cluster->source,
         "joins-later", FIXED_VOTERS},
        {placement->strict_anti_affinity, placement->source, "strict-anti-affinity", use_rules},
        {placement->place_by != PLACE_BY_FREE_MEMORY, placement->source, "place-by",
         "it counts active HA resources"},
        {placement->follow_volume_ns > 0, placement->source, "follow-volume", use_rules},
        {placement->start_wait_ns > 0, placement->source, "start-wait", "use `ha.lock-timeout`"},
        {placement->live_from != PRIORITY_NO_AUTO_START, placement->source, "live-from",
         "its VMs have no priority"},
    };

    refuse(rows, ARRAY_LENGTH(rows), diagnostics);
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_volume *volume = &cluster->volumes[i];
        refuse(&(struct refusal){volume->pause_limit_ns != QUANTITY_ABSENT, volume->source,
                                 "pause-limit", runs_on},
               1, diagnostics);
    }
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const struct scenario_node *node = &scenario->nodes[cluster->nodes.items[i].index];
        refuse(&(struct refusal){node->version != cluster->version, node->source, "version",
                                 "leave out the node's own"},
               1, diagnostics);
    }
}

static void check_resource(const struct scenario_vm *vm, struct diagnostics *diagnostics)
{
    static const char use_rules[] = "use the cluster's `ha.rules`";
    const struct scenario_failover *own = &vm->failover;
    const struct refusal rows[] = {
        {own->priority != PRIORITY_MEDIUM, own->source, "priority", "`ha.sid` gives the order"},
        {own->preferred.count > 0, own->source, "preferred-owners", use_rules},
        {own->possible.count > 0, own->source, "possible-owners", use_rules},
        {own->affinity != NULL, own->source, "affinity", use_rules},
        {own->anti_affinity != NULL, own->source, "anti-affinity", use_rules},
        {own->start_after.count > 0, own->source, "start-after",
         "HA resources have no start order"},
        {own->isolation_ns != QUANTITY_ABSENT, own->source, "isolation",
         "a node resets as a whole"},
        {own->protected_networks, own->source, "protected-networks", "leave it out"},
    };
    refuse(rows, ARRAY_LENGTH(rows), diagnostics);
}

/* Reports HA resources that share a LUN with one owner, and so could only move together. */
static void check_luns(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    uint32_t *companies = storage_companies(scenario);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const bool shares = companies[i] < i; /* A company has the number of its first VM. */
        refuse(&(struct refusal){scenario->vms[i].ha.rank > 0 && shares, scenario->vms[i].source,
                                 "disks", "a LUN for several VMs needs `shared: true`"},
               1, diagnostics);
    }
    free(companies);
}

/* Reports an order that would change the voters beside a QDevice with several votes. */
static void check_order(const struct scenario *scenario, const struct scenario_item *item,
                        struct diagnostics *diagnostics)
{
    if (item->kind != SCENARIO_EVICT && item->kind != SCENARIO_FORCE_QUORUM) {
        return;
    }
    const uint32_t node = item_index(item, "node");
    const bool is_fixed =
        ha_rules_govern(scenario, node) &&
        ha_rules_extra_votes(&scenario->clusters[scenario->nodes[node].cluster]) > 0;
    refuse(
        &(struct refusal){is_fixed, item->source, scenario_action_word(item->kind), FIXED_VOTERS},
        1, diagnostics);
}

void ha_rules_check(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    bool has_proxmox = false;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        if (is_proxmox(scenario, i)) {
            has_proxmox = true;
            check_cluster(scenario, cluster, diagnostics);
        } else if (cluster->ha.source != NULL) {
            diagnostics_error(diagnostics, loader_place(cluster->source, "ha"),
                              "`ha` needs `version: proxmox`");
        }
    }

    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        if (node->version == SCENARIO_VERSION_PROXMOX && node->cluster != SIM_NONE &&
            !is_proxmox(scenario, node->cluster)) {
            diagnostics_error(diagnostics, loader_place(node->source, "version"),
                              "give `version: proxmox` to the cluster of '%s'", node->name);
        }
    }

    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        const bool is_governed = ha_rules_govern(scenario, vm->node);
        const bool is_on_proxmox =
            is_governed ||
            (vm->node != SIM_NONE && product_of_node(scenario, vm->node) == PRODUCT_PROXMOX);
        if (vm->replica.site > 0) {
            refuse(&(struct refusal){is_governed && !scenario_has_job(scenario, i), vm->source,
                                     "to", "its nodes keep only replicas of its own VMs"},
                   1, diagnostics);
        } else if (vm->ha.rank > 0) {
            check_resource(vm, diagnostics);
        } else if (vm->ha.source != NULL &&
                   (!is_on_proxmox || vm->ha.state != SCENARIO_HA_IGNORED)) {
            diagnostics_error(diagnostics, loader_place(vm->source, "ha"),
                              "`ha` needs a `cluster` with `version: proxmox`");
        }
    }

    if (has_proxmox && diagnostics_count(diagnostics) == 0) {
        check_luns(scenario, diagnostics);
        for (uint32_t i = 0; i < scenario->item_count; i++) {
            check_order(scenario, &scenario->timeline[i], diagnostics);
        }
    }
}
