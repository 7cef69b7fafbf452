#include "language/scenario_prepare.h"

#include "language/scenario.h"

#include <fnmatch.h>

bool scenario_prepares_vm(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_prepare *prepare = &scenario->prepare;
    bool does = prepare->source != NULL && prepare->from == vm;
    for (uint32_t i = 0; i < prepare->hosts.count; i++) {
        does |= prepare->hosts.items[i].index == vm;
    }
    return does;
}

bool scenario_group_has(const struct yaml_node *group, const char *name)
{
    bool has = group->kind == YAML_NODE_SCALAR && fnmatch(group->text, name, 0) == 0;
    for (const struct yaml_node *each = group->first_child; each != NULL; each = each->next) {
        has |= scenario_group_has(each, name);
    }
    return has;
}
