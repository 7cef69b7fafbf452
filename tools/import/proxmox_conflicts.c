/* tools/import/proxmox_conflicts.c - finds the HA rules that Proxmox VE disables.
 *
 * It checks all rules first, and then ignores each that takes part in a conflict. A scenario with
 * such rules would be refused (language/rules/ha_rules.c).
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

static void drop_both(struct conflicts *all, struct inventory_rule *a, struct inventory_rule *b)
{
    inventory_append_once(all->inventory, &all->dropped, a);
    inventory_append_once(all->inventory, &all->dropped, b);
}

/* Returns the VMs with all that positive rules tie to them, directly or not. */
static struct inventory_list with_partners(const struct conflicts *all, struct inventory_list vms)
{
    struct inventory_list set = {0};
    add_all(all->inventory, &set, vms);
    INVENTORY_EACH(vm, vm, set) {
        INVENTORY_EACH(rule, rule, all->rules) {
            if (is_positive(rule) && has(rule->vms, vm)) {
                add_all(all->inventory, &set, rule->vms);
            }
        }
    }
    return set;
}

/* Partners may have only one rule with nodes, and no negative rule among them. */
static void check_positive(struct conflicts *all, struct inventory_rule *rule)
{
    const struct inventory_list partners = with_partners(all, rule->vms);
    struct inventory_rule *with_nodes = NULL;
    INVENTORY_EACH(rule, other, all->rules) {
        const uint32_t common = is_positive(other) ? 0 : count_common(other->vms, partners);
        if (other->affinity != NULL && common > 1) {
            drop_both(all, rule, other);
        } else if (other->affinity == NULL && common > 0) {
            if (with_nodes != NULL) {
                drop_both(all, rule, other);
                drop_both(all, rule, with_nodes);
            }
            with_nodes = other;
        }
    }
}

/* Rivals need a node each, in the cluster and among those that their rules name. */
static void check_negative(struct conflicts *all, struct inventory_rule *rule, uint32_t host_count)
{
    struct inventory_list involved = {0};
    struct inventory_list hosts = {0};
    uint32_t bound = 0;
    INVENTORY_EACH(rule, other, all->rules) {
        const uint32_t common =
            other->affinity == NULL ? count_common(rule->vms, with_partners(all, other->vms)) : 0;
        if (common > 0) {
            bound += common;
            add_all(all->inventory, &hosts, other->hosts);
            inventory_append(all->inventory, &involved, other);
        }
    }

    if (bound > hosts.count) {
        add_all(all->inventory, &all->dropped, involved);
    }
    if (bound > hosts.count || rule->vms.count > host_count) {
        inventory_append_once(all->inventory, &all->dropped, rule);
    }
}

/* A resource may have one rule with nodes, and beside an affinity that may have one priority. */
static void check_nodes(struct conflicts *all, struct inventory_rule *rule)
{
    INVENTORY_EACH(rule, other, all->rules) {
        if (other != rule && (other->affinity == NULL || has_priorities(rule)) &&
            count_common(rule->vms, other->vms) > 0) {
            drop_both(all, rule, other);
        }
    }
}

void proxmox_drop_conflicts(struct proxmox *pve)
{
    struct conflicts all = {.inventory = pve->inventory, .rules = pve->cluster->rules};
    INVENTORY_EACH(rule, rule, all.rules) {
        if (rule->affinity == NULL) {
            check_nodes(&all, rule);
        } else if (is_positive(rule)) {
            check_positive(&all, rule);
        } else {
            check_negative(&all, rule, pve->hosts.count);
        }
    }

    pve->cluster->rules = (struct inventory_list){0};
    INVENTORY_EACH(rule, rule, all.rules) {
        if (has(all.dropped, rule)) {
            inventory_warn(pve->inventory, TOPIC_IDLE,
                           "the HA rule %s, which Proxmox VE disables for a conflict", rule->name);
        } else {
            inventory_append(pve->inventory, &pve->cluster->rules, rule);
        }
    }
}
