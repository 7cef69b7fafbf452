/* tools/import/proxmox_ha.c - the HA resources, groups and rules of a Proxmox VE cluster. */
#include <inttypes.h>
#include <string.h>

#include "tools/import/proxmox_parts.h"

#include "sim/basics.h"

#define PRIORITY_MAX 1000

/* Returns the guest with an ID such as "vm:100" or "100", or NULL. */
static struct inventory_guest *guest_of(const struct proxmox *pve, const char *sid)
{
    const char *id = strchr(sid, ':') != NULL ? strchr(sid, ':') + 1 : sid;
    INVENTORY_EACH(guest, guest, pve->guests) {
        if (strcmp(strchr(guest->sid, ':') + 1, id) == 0) {
            return guest;
        }
    }
    return NULL;
}

/* ---- resources ---- */

/* Returns the scenario's word for a requested state, or NULL. */
static const char *state_named(const char *word)
{
    static const char *const states[] = {"started", "stopped", "disabled", "ignored"};
    for (size_t i = 0; i < ARRAY_LENGTH(states); i++) {
        if (strcmp(word, states[i]) == 0) {
            return states[i];
        }
    }
    return strcmp(word, "enabled") == 0 ? states[0] : NULL;
}

/* Copies a limit for failed starts to the setting `key`, unless it is the default. */
static void read_start_limit(struct inventory *inventory, struct inventory_vm *vm,
                             const struct inventory_section *section, const char *name,
                             const char *key)
{
    const int64_t limit =
        proxmox_text_number(inventory, section, name, proxmox_text_get(section, name), 1);
    if (limit != 1) {
        inventory_set(inventory, &vm->part, key,
                      arena_print(&inventory->arena, "%" PRId64, min_i64(limit, INT32_MAX)));
    }
}

static void read_resource(struct proxmox *pve, const struct inventory_section *section)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_guest *guest = guest_of(pve, section->name);
    const char *state = proxmox_text_get(section, "state");
    if (guest == NULL) {
        inventory_warn(inventory, TOPIC_UNREAD, "the HA resource of %s:%u, which has no guest here",
                       section->file, section->line);
        return;
    }
    guest->ha_state = state_named(state != NULL ? state : "started");
    guest->group = proxmox_text_get(section, "group");
    guest->stays_away = !proxmox_text_flag(inventory, section, "failback", true);
    read_start_limit(inventory, guest->vm, section, "max_restart", "ha.max-restart");
    read_start_limit(inventory, guest->vm, section, "max_relocate", "ha.max-relocate");
    if (guest->ha_state == NULL) {
        proxmox_text_refuse(inventory, section, "state",
                            "needs started, stopped, disabled or ignored");
    }
    proxmox_mark_keys(pve, PVE_HA, section, &guest->vm->part);
}

/* Returns which disk of the guest no other node has, as a clause, or NULL. */
static const char *lacking_disk(const struct inventory_guest *guest)
{
    if (guest->vm->replica_host != NULL) {
        return guest->has_unreplicated_disk ? "it has a local disk that is not replicated" : NULL;
    }
    if (guest->has_local_disk) {
        return "it has a local disk, and no replication job";
    }
    return guest->has_local_firmware ? "it has a local EFI or TPM disk" : NULL;
}

/* Keeps a resource in the state `error` on its node. The HA manager neither starts, moves nor
 * recovers it until somebody disables it. Source: next_state_error of pve-ha-manager. */
static void keep_in_error(struct inventory *inventory, struct inventory_guest *guest)
{
    struct inventory_vm *vm = guest->vm;
    inventory_note(
        inventory, &vm->part, TOPIC_HA_ERROR,
        "that it is an HA resource in the state error, which HA neither moves nor recovers");
    guest->ha_state = NULL;
    vm->is_ignored = true;
    vm->ha_obstacle = "it is in the state error";
    inventory_set(inventory, &vm->part, "migration", "none");
    INVENTORY_EACH(setting, setting, vm->part.settings) {
        if (strcmp(setting->key, "starts-with-node") == 0) {
            setting->value = "false";
        }
    }
}

/* Decides whether the guest is an HA resource here. If resources.cfg lacks it, the JSON decides. */
static void settle_state(struct proxmox *pve, struct inventory_guest *guest)
{
    struct inventory *inventory = pve->inventory;
    const char *listed = proxmox_json_text(guest->listed, "hastate");
    if (strcmp(listed, "error") == 0) {
        keep_in_error(inventory, guest);
        return;
    }

    if (guest->ha_state == NULL && *listed != '\0') {
        guest->ha_state = state_named(listed);
        if (guest->ha_state == NULL) {
            inventory_note(inventory, &guest->vm->part, TOPIC_CLUSTERED,
                           "its HA state, which is changing");
            guest->ha_state = guest->vm->off ? "stopped" : "started";
        }
    }
    if (guest->ha_state != NULL && strcmp(guest->ha_state, "ignored") == 0) {
        guest->ha_state = NULL;
    }
    if (guest->ha_state != NULL) {
        guest->vm->off |= strcmp(guest->ha_state, "started") != 0;
    }
    if (guest->ha_state != NULL && lacking_disk(guest) != NULL) {
        guest->vm->ha_obstacle = lacking_disk(guest);
        inventory_note(inventory, &guest->vm->part, TOPIC_LOCAL_HA,
                       "that it is an HA resource, which cannot fail over because %s",
                       guest->vm->ha_obstacle);
        guest->ha_state = NULL;
    }
    guest->vm->is_ignored = guest->ha_state == NULL;
}

/* ---- rules ---- */

static struct inventory_rule *new_rule(struct proxmox *pve, const struct inventory_section *section)
{
    struct inventory_rule *rule = arena_alloc(&pve->inventory->arena, sizeof *rule);
    rule->name = section->name;
    return rule;
}

/* Reads a list such as "pve1:2,pve2" into the rule. */
static void read_nodes(struct proxmox *pve, const struct inventory_section *section,
                       struct inventory_rule *rule)
{
    struct inventory *inventory = pve->inventory;
    const struct inventory_list items =
        proxmox_text_list(inventory, proxmox_text_get(section, "nodes"));
    if (items.count == 0) {
        proxmox_text_refuse(inventory, section, "nodes", "is missing");
    }
    for (uint32_t i = 0; i < items.count; i++) {
        char *name = items.items[i], *colon = strchr(name, ':');
        int64_t priority =
            proxmox_text_number(inventory, section, "nodes", colon != NULL ? colon + 1 : NULL, 0);
        name[strcspn(name, ":")] = '\0';
        struct inventory_host *host = proxmox_host(pve, name);
        if (host == NULL) {
            inventory_note(inventory, &pve->cluster->part, TOPIC_PLACEMENT,
                           "a node of the rule %s that is not in the cluster", rule->name);
            continue;
        }
        inventory_limit(inventory, &pve->cluster->part, TOPIC_LIMITS, "a priority", &priority, 0,
                        PRIORITY_MAX);
        const uint32_t index = rule->hosts.count;
        inventory_append_once(inventory, &rule->hosts, host);
        if (rule->hosts.count > index) {
            rule->priorities[index] = priority;
        }
    }
}

/* Replaces the rule's nodes by all others, with equal priorities. */
static void invert_nodes(struct proxmox *pve, struct inventory_rule *rule)
{
    const struct inventory_list avoided = rule->hosts;
    rule->hosts = (struct inventory_list){0};
    memset(rule->priorities, 0, sizeof rule->priorities);
    INVENTORY_EACH(host, host, pve->hosts) {
        bool is_avoided = false;
        INVENTORY_EACH(host, other, avoided) {
            is_avoided |= other == host;
        }
        if (!is_avoided) {
            inventory_append(pve->inventory, &rule->hosts, host);
        }
    }
}

/* Adds the rule to the cluster, unless too little is left of it. */
static void add_rule(struct proxmox *pve, struct inventory_rule *rule)
{
    if (rule->affinity != NULL ? rule->vms.count >= 2
                               : rule->vms.count > 0 && rule->hosts.count > 0) {
        inventory_append(pve->inventory, &pve->cluster->rules, rule);
    } else {
        inventory_note(pve->inventory, &pve->cluster->part, TOPIC_PLACEMENT,
                       "the rule %s, which has too few HA resources or nodes here", rule->name);
    }
}

static void read_rule(struct proxmox *pve, const struct inventory_section *section)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_rule *rule = new_rule(pve, section);
    const char *affinity = proxmox_text_get(section, "affinity");
    const bool is_negative = affinity != NULL && strcmp(affinity, "negative") == 0;
    const bool has_nodes = strcmp(section->type, "node-affinity") == 0;
    if (proxmox_text_flag(inventory, section, "disable", false)) {
        return;
    }

    if (has_nodes) {
        rule->is_strict = proxmox_text_flag(inventory, section, "strict", false);
        read_nodes(pve, section, rule);
        if (is_negative) {
            invert_nodes(pve, rule);
        }
    } else if (strcmp(section->type, "resource-affinity") != 0) {
        inventory_note(inventory, &pve->cluster->part, TOPIC_PLACEMENT,
                       "the rule %s, whose kind Orrery does not know", rule->name);
        return;
    } else if (!is_negative && (affinity == NULL || strcmp(affinity, "positive") != 0)) {
        proxmox_text_refuse(inventory, section, "affinity", "needs positive or negative");
    } else {
        rule->affinity = is_negative ? "negative" : "positive";
    }

    const struct inventory_list sids =
        proxmox_text_list(inventory, proxmox_text_get(section, "resources"));
    for (uint32_t i = 0; i < sids.count; i++) {
        struct inventory_guest *guest = guest_of(pve, sids.items[i]);
        if (guest != NULL && guest->ha_state != NULL) {
            guest->has_node_rule |= has_nodes;
            inventory_append_once(inventory, &rule->vms, guest->vm);
        } else {
            inventory_note(inventory, &pve->cluster->part, TOPIC_PLACEMENT,
                           "the members of the rule %s that are no HA resources here", rule->name);
        }
    }
    add_rule(pve, rule);
}

/* Reads a group of older versions as a rule of node affinity, for those members that have none. */
static void read_group(struct proxmox *pve, const struct inventory_section *section)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_rule *rule = new_rule(pve, section);
    INVENTORY_EACH(guest, guest, pve->guests) {
        if (guest->ha_state != NULL && !guest->has_node_rule && guest->group != NULL &&
            strcmp(guest->group, section->name) == 0) {
            guest->has_node_rule = true;
            guest->stays_away |= proxmox_text_flag(inventory, section, "nofailback", false);
            inventory_append(inventory, &rule->vms, guest->vm);
        }
    }
    if (rule->vms.count > 0) {
        rule->is_strict = proxmox_text_flag(inventory, section, "restricted", false);
        read_nodes(pve, section, rule);
        add_rule(pve, rule);
    }
}

static void set_resource(struct inventory *inventory, const struct inventory_guest *guest)
{
    struct inventory_part *part = &guest->vm->part;
    inventory_set(inventory, part, "ha.state", guest->ha_state);
    if (guest->vm->needs_its_host) {
        inventory_note(inventory, part, TOPIC_LOCAL_FILES,
                       "any other node with the same device, folder or CD; add it to `devices-on`");
    }
    if (guest->stays_away) {
        inventory_set(inventory, part, "ha.failback", "false");
    }
    if (guest->group != NULL && !guest->has_node_rule) {
        inventory_note(inventory, part, TOPIC_PLACEMENT, "its HA group, which groups.cfg lacks");
    }
}

/* Lists the nodes that have all shared storages of the guest, if some node lacks one. */
static void list_storage_hosts(struct proxmox *pve, const struct inventory_guest *guest)
{
    if (guest->barred_hosts.count == 0) {
        return;
    }
    INVENTORY_EACH(host, host, pve->hosts) {
        bool is_barred = false;
        INVENTORY_EACH(host, barred, guest->barred_hosts) {
            is_barred |= barred == host;
        }
        if (!is_barred) {
            inventory_append(pve->inventory, &guest->vm->storage_hosts, host);
        }
    }
}

void proxmox_read_ha(struct proxmox *pve)
{
    struct inventory_list sections = proxmox_sections(pve, "ha/resources.cfg", PROXMOX_SECTIONS);
    bool has_resources = false;
    INVENTORY_EACH(section, section, sections) {
        read_resource(pve, section);
    }
    INVENTORY_EACH(guest, guest, pve->guests) {
        settle_state(pve, guest);
    }

    sections = proxmox_sections(pve, "ha/rules.cfg", PROXMOX_SECTIONS);
    INVENTORY_EACH(section, section, sections) {
        read_rule(pve, section);
        proxmox_mark_keys(pve, PVE_HA, section, &pve->cluster->part);
    }

    sections = proxmox_sections(pve, "ha/groups.cfg", PROXMOX_SECTIONS);
    INVENTORY_EACH(section, section, sections) {
        read_group(pve, section);
        proxmox_mark_keys(pve, PVE_HA, section, &pve->cluster->part);
    }
    proxmox_drop_conflicts(pve);

    INVENTORY_EACH(guest, guest, pve->guests) {
        if (guest->ha_state != NULL) {
            set_resource(pve->inventory, guest);
            list_storage_hosts(pve, guest);
            has_resources = true;
        }
    }
    if (!has_resources) {
        inventory_note(pve->inventory, &pve->cluster->part, TOPIC_NO_HA,
                       "no guest is an HA resource, so none fails over");
    }
}
