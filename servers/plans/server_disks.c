#include "servers/plans/server_disks.h"

#include "language/timeline/added_items.h"
#include "language/yaml/yaml_flow.h"

#include <string.h>

#define LINUX_COMMIT_INTERVAL "5s"

static bool has(const struct yaml_node *map, const char *key)
{
    return yaml_tree_get(map, key) != NULL;
}

/* Gives a volatile write cache to each disk of the node that says nothing about its cache. */
static void make_caches_volatile(struct sketch *sketch, struct yaml_node *node)
{
    if (sketch_first(node, "disks") == NULL ||
        yaml_tree_get(node, "disks")->kind != YAML_NODE_SEQUENCE) {
        return;
    }

    const char *disks = "";
    for (const struct yaml_node *disk = sketch_first(node, "disks"); disk != NULL;
         disk = disk->next) {
        disks = arena_print(&sketch->arena,
                            disk->kind == YAML_NODE_SCALAR ? "%s{size: %s}, " : "%s%s, ", disks,
                            yaml_flow_text(&sketch->arena, disk));
    }
    sketch_put(sketch, node, "disks", arena_print(&sketch->arena, "[%s]", disks));

    for (struct yaml_node *disk = sketch_first(node, "disks"); disk != NULL; disk = disk->next) {
        if (!has(disk, "model") && !has(disk, "lazy-cache") && !has(disk, "keeps")) {
            sketch_put(sketch, disk, "lazy-cache", "true");
            sketch_put(sketch, disk, "keeps", "subset");
        }
    }
}

static void set_commit_interval(struct sketch *sketch, const struct yaml_node *vm)
{
    struct yaml_node *guest = yaml_tree_get(vm, "guest");
    const struct yaml_node *file_system = yaml_tree_get(guest, "file-system");
    if (has(vm, "disks") && has(guest, "image") && !has(guest, "commit-interval") &&
        (file_system == NULL || strcmp(file_system->text, "ext4") == 0)) {
        sketch_put(sketch, guest, "commit-interval", LINUX_COMMIT_INTERVAL);
    }
}

/* Returns whether an earlier search has written the scenario, whose settings are then final. */
static bool is_written_plan(const struct sketch *sketch)
{
    return added_items_make_plan_tree(sketch->root);
}

void server_disks_prepare(struct sketch *sketch)
{
    if (is_written_plan(sketch)) {
        return;
    }
    for (struct yaml_node *node = sketch_first(sketch->root, "nodes"); node != NULL;
         node = node->next) {
        make_caches_volatile(sketch, node);
    }
    for (const struct yaml_node *vm = sketch_first(sketch->root, "vms"); vm != NULL;
         vm = vm->next) {
        set_commit_interval(sketch, vm);
    }
}
