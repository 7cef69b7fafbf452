#include "search/fuzz/regression/plan_items.h"

#include "base/quantity.h"
#include "language/timeline/added_items.h"

const char *plan_item_name(const struct yaml_node *item)
{
    const struct yaml_node *name = yaml_tree_get(item, "as");
    return name != NULL && name->kind == YAML_NODE_SCALAR ? name->text : "";
}

static bool is_added(const struct yaml_node *item)
{
    return item_name_is_added(plan_item_name(item));
}

struct yaml_node *plan_items_next(const struct yaml_node *root, const struct yaml_node *previous)
{
    const struct yaml_node *timeline = yaml_tree_get(root, "timeline");
    if (timeline == NULL) {
        return NULL;
    }
    struct yaml_node *item = previous != NULL ? previous->next : timeline->first_child;
    while (item != NULL && !is_added(item)) {
        item = item->next;
    }
    return item;
}

static struct plan_trigger trigger_in(struct yaml_node *map, const char *condition,
                                      const char *time)
{
    return (struct plan_trigger){map, yaml_tree_get(map, condition), yaml_tree_get(map, time),
                                 sketch_quantity(yaml_tree_get(map, time), QUANTITY_TIME, 0)};
}

struct plan_trigger plan_item_trigger(struct yaml_node *item)
{
    if (yaml_tree_get(item, "call") != NULL) {
        return trigger_in(yaml_tree_get(item, "call"), "once", "from");
    }
    if (yaml_tree_get(item, "segment") != NULL) {
        return trigger_in(yaml_tree_get(item, "segment"), "once", "since");
    }
    return trigger_in(item, "when", yaml_tree_get(item, "when") != NULL ? "delay" : "at");
}

void plan_items_mark(struct sketch *sketch)
{
    const struct yaml_node *item = plan_items_next(sketch->root, NULL);
    bool are_last = !sketch_is_undo(item);
    uint32_t count = 0;
    for (; item != NULL; item = item->next) {
        are_last &= is_added(item);
        count += !sketch_is_undo(item);
    }
    sketch->injected = are_last ? count : 0;
}
