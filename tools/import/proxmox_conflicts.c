/* tools/import/proxmox_conflicts.c - leaves out the HA rules that Proxmox VE itself disables because
 * they conflict, such as one that keeps two VMs together and one that keeps them apart.
 *
 * A rule either names nodes, or has a positive or negative affinity between VMs. VMs that positive
 * rules tie together are *partners*. Like Proxmox VE, this file checks all rules first, and then drops
 * each rule that takes part in a conflict. A scenario with such rules would be refused
 * (language/rules/ha_rules.c).
 *
 * Spec: ha-manager(1), "Rule Conflicts and Errors". */
#include <string.h>

#include "tools/import/proxmox_parts.h"

struct conflicts {
    struct inventory *inventory;
    struct inventory_list rules, dropped;
};

static bool has(struct inventory_list list, const void *item)
{
    for (uint32_t i = 0; i < list.count; i++) {
        if (list.items[i] == item) {
            return true;
        }
    }
    return false;
}

static uint32_t count_common(struct inventory_list a, struct inventory_list b)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < a.count; i++) {
        count += has(b, a.items[i]);
    }
    return count;
}

static void add_all(struct inventory *inventory, struct inventory_list *set,
                    struct inventory_list items)
{
    for (uint32_t i = 0; i < items.count; i++) {
        inventory_append_once(inventory, set, items.items[i]);
    }
}

static bool is_positive(const struct inventory_rule *rule)
{
    return rule->affinity != NULL && strcmp(rule->affinity, "positive") == 0;
}

static bool has_priorities(const struct inventory_rule *rule)
{
    for (uint32_t i = 1; i < rule->hosts.count; i++) {
        if (rule->priorities[i] != rule->priorities[0]) {
            return true;
        }
    }
    return false;
}

static void drop_both(struct conflicts *conflicts, struct inventory_rule *a,
                      struct inventory_rule *b)
{
    inventory_append_once(conflicts->inventory, &conflicts->dropped, a);
    inventory_append_once(conflicts->inventory, &conflicts->dropped, b);
}

/* Returns the VMs with all that positive rules tie to them, directly or not. */
static struct inventory_list with_partners(const struct conflicts *conflicts,
                                           struct inventory_list vms)
{
    struct inventory_list set = {0};
    add_all(conflicts->inventory, &set, vms);
    INVENTORY_EACH(vm, vm, set) {
        INVENTORY_EACH(rule, rule, conflicts->rules) {
            if (is_positive(rule) && has(rule->vms, vm)) {
                add_all(conflicts->inventory, &set, rule->vms);
            }
        }
    }
    return set;
}

/* Drops a positive rule, with the rules that it conflicts with, if its partners have more than one rule
 * with nodes, or if a negative rule separates two of them. */
static void check_positive(struct conflicts *conflicts, struct inventory_rule *rule)
{
    const struct inventory_list partners = with_partners(conflicts, rule->vms);
    struct inventory_rule *with_nodes = NULL;
    INVENTORY_EACH(rule, other, conflicts->rules) {
        const uint32_t common = is_positive(other) ? 0 : count_common(other->vms, partners);
        if (other->affinity != NULL && common > 1) {
            drop_both(conflicts, rule, other);
        } else if (other->affinity == NULL && common > 0) {
            if (with_nodes != NULL) {
                drop_both(conflicts, rule, other);
                drop_both(conflicts, rule, with_nodes);
            }
            with_nodes = other;
        }
    }
}

/* Drops a negative rule if its VMs cannot each have a node: in the cluster, or among the nodes that
 * other rules restrict them to. In the second case those rules are dropped too. */
static void check_negative(struct conflicts *conflicts, struct inventory_rule *rule,
                           uint32_t host_count)
{
    struct inventory_list involved = {0};
    struct inventory_list hosts = {0};
    uint32_t restricted_vms = 0;
    INVENTORY_EACH(rule, other, conflicts->rules) {
        const uint32_t common = other->affinity == NULL
                                    ? count_common(rule->vms, with_partners(conflicts, other->vms))
                                    : 0;
        if (common > 0) {
            restricted_vms += common;
            add_all(conflicts->inventory, &hosts, other->hosts);
            inventory_append(conflicts->inventory, &involved, other);
        }
    }

    if (restricted_vms > hosts.count) {
        add_all(conflicts->inventory, &conflicts->dropped, involved);
    }
    if (restricted_vms > hosts.count || rule->vms.count > host_count) {
        inventory_append_once(conflicts->inventory, &conflicts->dropped, rule);
    }
}

/* Drops a rule with nodes, and each other rule with nodes for one of its VMs. If its nodes have
 * different priorities, it conflicts in the same way with each rule of affinity for one of its VMs. */
static void check_nodes(struct conflicts *conflicts, struct inventory_rule *rule)
{
    INVENTORY_EACH(rule, other, conflicts->rules) {
        if (other != rule && (other->affinity == NULL || has_priorities(rule)) &&
            count_common(rule->vms, other->vms) > 0) {
            drop_both(conflicts, rule, other);
        }
    }
}

void proxmox_drop_conflicts(struct proxmox *pve)
{
    struct conflicts conflicts = {.inventory = pve->inventory, .rules = pve->cluster->rules};
    INVENTORY_EACH(rule, rule, conflicts.rules) {
        if (rule->affinity == NULL) {
            check_nodes(&conflicts, rule);
        } else if (is_positive(rule)) {
            check_positive(&conflicts, rule);
        } else {
            check_negative(&conflicts, rule, pve->hosts.count);
        }
    }

    pve->cluster->rules = (struct inventory_list){0};
    INVENTORY_EACH(rule, rule, conflicts.rules) {
        if (has(conflicts.dropped, rule)) {
            inventory_warn(pve->inventory, TOPIC_IDLE,
                           "the HA rule %s, which Proxmox VE disables for a conflict", rule->name);
        } else {
            inventory_append(pve->inventory, &pve->cluster->rules, rule);
        }
    }
}
