/* language/timeline/added_items.c - reads and writes the mark of a plan. */
#include "language/timeline/added_items.h"

#include "language/accepted_caveats.h"
#include "language/timeline/scenario_timeline.h"
#include "language/yaml/yaml_tree.h"

#include <string.h>

#define NAME_PREFIX "fuzz"

bool item_name_is_added(const char *name)
{
    return strncmp(name, NAME_PREFIX, strlen(NAME_PREFIX)) == 0 &&
           strspn(name + strlen(NAME_PREFIX), "-0123456789") > 0;
}

bool added_items_make_plan(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (item_name_is_added(scenario->timeline[i].given)) {
            return accepted_caveats_have(scenario, ADDED_ITEMS_MARK);
        }
    }
    return false;
}

static bool has_added_item(const struct yaml_node *root)
{
    const struct yaml_node *timeline = yaml_tree_get(root, "timeline");
    for (const struct yaml_node *item = timeline != NULL ? timeline->first_child : NULL;
         item != NULL; item = item->next) {
        const struct yaml_node *name = yaml_tree_get(item, "as");
        if (name != NULL && name->kind == YAML_NODE_SCALAR && item_name_is_added(name->text)) {
            return true;
        }
    }
    return false;
}

static bool is_mark(const struct yaml_node *node)
{
    return node->kind == YAML_NODE_SCALAR && strcmp(node->text, ADDED_ITEMS_MARK) == 0;
}

static bool has_mark(const struct yaml_node *root)
{
    const struct yaml_node *accept = yaml_tree_get(root, "accept");
    const struct yaml_node *entry = accept != NULL ? accept->first_child : NULL;
    while (entry != NULL && !is_mark(entry)) {
        entry = entry->next;
    }
    return entry != NULL;
}

bool added_items_make_plan_tree(const struct yaml_node *root)
{
    return has_mark(root) && has_added_item(root);
}

void added_items_mark(struct arena *arena, struct yaml_node *root)
{
    if (has_mark(root) || !has_added_item(root)) {
        return;
    }

    struct yaml_node *accept = yaml_tree_get(root, "accept");
    if (accept == NULL || yaml_tree_is_null(accept)) {
        accept = arena_alloc(arena, sizeof *accept);
        *accept = (struct yaml_node){.kind = YAML_NODE_SEQUENCE, .place = root->place};
        yaml_tree_put(root, "accept", root->place, accept);
    }
    if (accept->kind != YAML_NODE_SEQUENCE) {
        return; /* The loader reports that. */
    }

    struct yaml_node *mark = arena_alloc(arena, sizeof *mark);
    *mark = (struct yaml_node){.kind = YAML_NODE_SCALAR,
                               .place = root->place,
                               .text = ADDED_ITEMS_MARK,
                               .length = sizeof ADDED_ITEMS_MARK - 1};
    yaml_tree_append(accept, mark);
}

void added_items_unmark(struct yaml_node *root)
{
    if (!has_mark(root) || has_added_item(root)) {
        return;
    }

    struct yaml_node *accept = yaml_tree_get(root, "accept");
    struct yaml_node *entry = accept->first_child;
    accept->first_child = accept->last_child = NULL;
    accept->child_count = 0;
    for (struct yaml_node *next = NULL; entry != NULL; entry = next) {
        next = entry->next;
        entry->next = NULL;
        if (!is_mark(entry)) {
            yaml_tree_append(accept, entry);
        }
    }
    if (accept->child_count == 0) {
        yaml_tree_remove(root, "accept");
    }
}
