#include "language/load/preparation_world.h"

#include "language/load/resolved.h"
#include "language/vms/scenario_downloads.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_print.h"
#include "sim/basics.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#define DEPTH_MAX 5

/* Selects keys of a YAML tree, with one extended pattern of fnmatch(3) for each level. The pattern ""
 * matches the items of a list. For example, {"images", "*", "digest"} selects each image's digest. */
struct key_path {
    const char *patterns[DEPTH_MAX + 1];
};

/* These keys concern only runs. A search sets several of them in its plans. */
static const struct key_path keys_of_runs[] = {
    {{"!(sites|networks|lines|nodes|clients|sans|file-servers|clusters|images|vms|prepare)"}},
    {{"@(nodes|sans|file-servers)", "*", "disks", "", "@(lazy-cache|keeps)"}},
    {{"images", "*", "@(digest|file-order|resume)"}},
    {{"vms", "*", "@(starts-with-node|always-starts|label|known-as)"}},
    {{"vms", "*", "guest",
      "@(services|healthy|units-may-crash|console|reset|reboot-time|commit-interval)"}},
};

/* These keys say where files come from. The description omits them, because the name of the prepared
 * disks covers the content instead (D1 of servers/prepare/prepared_store.h). */
static const struct key_path keys_of_sources[] = {
    {{"images", "*", "!(files)"}},
    {{"images", "*", "files", "", "from"}},
    {{"prepare", "@(script|playbook|inventory|files|digest|file-order)"}},
    {{"prepare", "@(downloads|repositories)"}},
    {{"clusters", "*", "volumes", "*", "image"}},
    {{"vms", "*", "from"}},
    {{"vms", "*", "guest", "@(boot|trace)"}},
};

static void remove_keys(struct yaml_node *node, const char *const *patterns)
{
    for (struct yaml_node *child = node->first_child, *next = NULL; child != NULL; child = next) {
        next = child->next;
        if (fnmatch(patterns[0], child->key != NULL ? child->key : "", FNM_EXTMATCH) != 0) {
            continue;
        }
        if (patterns[1] != NULL) {
            remove_keys(child, patterns + 1);
        } else {
            yaml_tree_remove(node, child->key);
        }
    }
}

static void put_word(struct arena *arena, struct yaml_node *map, const char *key, const char *word)
{
    struct yaml_node *node = arena_alloc(arena, sizeof *node);
    *node = (struct yaml_node){.text = word, .length = (uint32_t)strlen(word)};
    yaml_tree_put(map, key, (struct source_place){0}, node);
}

struct yaml_node *preparation_world(struct arena *arena, const struct scenario *scenario)
{
    size_t length = 0;
    char *text = resolved_text(scenario, &length);
    struct diagnostics *diagnostics = diagnostics_new();
    struct yaml_node *root = yaml_tree_read(arena, diagnostics, scenario->file, text, length, NULL);
    diagnostics_free(diagnostics);
    free(text);
    if (root == NULL) {
        return NULL;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(keys_of_runs); i++) {
        remove_keys(root, keys_of_runs[i].patterns);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        struct yaml_node *vm = yaml_tree_get(yaml_tree_get(root, "vms"), scenario->vms[i].name);
        const bool is_host = scenario_prepares_vm(scenario, i);
        put_word(arena, vm, "running", is_host ? "true" : "false");
        if (is_host && scenario->vms[i].cluster == SIM_NONE) {
            put_word(arena, yaml_tree_get(vm, "guest"), "reset", "reboot");
        }
    }
    return root;
}

const char *preparation_description(struct arena *arena, const struct scenario *scenario)
{
    struct yaml_node *root = preparation_world(arena, scenario);
    if (root == NULL) {
        return NULL;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(keys_of_sources); i++) {
        remove_keys(root, keys_of_sources[i].patterns);
    }
    for (uint32_t i = 0; i < scenario->image_count; i++) {
        if (!scenario_prepares_image(scenario, &scenario->images[i])) {
            yaml_tree_remove(yaml_tree_get(root, "images"), scenario->images[i].name);
        }
    }
    return yaml_print(arena, root);
}
