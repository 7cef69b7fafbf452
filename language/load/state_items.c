#include "language/load/state_items.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/loader.h"

#include <string.h>

static struct yaml_node *new_node(struct arena *arena, enum yaml_kind kind,
                                  struct source_place place)
{
    struct yaml_node *node = arena_alloc(arena, sizeof *node);
    *node = (struct yaml_node){.kind = kind, .place = place};
    return node;
}

static void put_text(struct arena *arena, struct yaml_node *map, const char *key, const char *text)
{
    struct yaml_node *value = new_node(arena, YAML_NODE_SCALAR, map->place);
    value->text = text;
    value->length = (uint32_t)strlen(text);
    yaml_tree_put(map, key, map->place, value);
}

/* Appends the fault that takes a link or a machine down. Errors about it point to `place`. */
static void add_fault(struct arena *arena, struct yaml_node *items, struct source_place place,
                      bool is_link, const char *name)
{
    struct yaml_node *item = new_node(arena, YAML_NODE_MAPPING, place);
    struct yaml_node *fault = new_node(arena, YAML_NODE_MAPPING, place);
    put_text(arena, fault, is_link ? "link" : "machine", name);
    put_text(arena, fault, is_link ? "down" : "crash", "true");
    put_text(arena, item, "at", "0s");
    put_text(arena, item, "as", arena_print(arena, "start-state%u", items->child_count + 1));
    yaml_tree_put(item, "fault", place, fault);
    yaml_tree_append(items, item);
}

static void add_faults(struct scenario *scenario, struct yaml_node *items)
{
    struct arena *arena = &scenario->arena;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        if (scenario_state_is_down(node->state)) {
            add_fault(arena, items, loader_place(node->source, "state"), false, node->name);
        }
        for (uint32_t k = 0; k < node->down_link_count; k++) {
            const struct scenario_down_link *down = &node->down_links[k];
            if (down->link != NULL && !down->is_partial) {
                add_fault(arena, items, loader_place(down->source, "link"), true,
                          arena_print(arena, "%s/%s", node->name, down->link));
            }
        }
    }

    /* Corosync goes on expecting the votes of its QDevice, whereas Windows does without a witness. */
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        if (cluster->witness_state == SCENARIO_FAILED &&
            cluster->version == SCENARIO_VERSION_PROXMOX && cluster->witness_name != NULL &&
            strcmp(cluster->witness_name, "none") != 0) {
            add_fault(arena, items, loader_place(cluster->source, "witness"), false,
                      cluster->witness_name);
        }
    }
}

const struct yaml_node *state_items_prepend(struct scenario *scenario,
                                            const struct yaml_node *timeline)
{
    const bool is_given = timeline != NULL && !yaml_tree_is_null(timeline);
    if (is_given && timeline->kind != YAML_NODE_SEQUENCE) {
        return timeline; /* The loader reports this. */
    }
    struct yaml_node *items =
        new_node(&scenario->arena, YAML_NODE_SEQUENCE, loader_place(scenario->source, "timeline"));
    add_faults(scenario, items);
    scenario->state_item_count = items->child_count;
    if (items->child_count == 0) {
        return timeline;
    }

    for (const struct yaml_node *each = is_given ? timeline->first_child : NULL; each != NULL;
         each = each->next) {
        struct yaml_node *copy = arena_alloc(&scenario->arena, sizeof *copy);
        *copy = *each;
        copy->next = NULL;
        yaml_tree_append(items, copy);
    }
    return items;
}
