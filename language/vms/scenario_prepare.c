#include "language/vms/scenario_prepare.h"

#include "language/scenario.h"
#include "language/yaml/name_range.h"

#include <fnmatch.h>
#include <string.h>

bool scenario_prepares_vm(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_prepare *prepare = &scenario->prepare;
    bool does = prepare->source != NULL && prepare->from == vm;
    for (uint32_t i = 0; i < prepare->hosts.count; i++) {
        does |= prepare->hosts.items[i].index == vm;
    }
    return does;
}

/* Returns whether a name, a range or a pattern stands for `name`. */
static bool stands_for(const char *text, const char *name)
{
    struct name_range range;
    const char *error = NULL;
    if (!name_range_parse(text, &range, &error)) {
        return fnmatch(text, name, 0) == 0;
    }

    char each[NAME_BYTES_MAX + 1] = "";
    for (uint32_t i = 0; i < range.count && strcmp(each, name) != 0; i++) {
        name_range_get(&range, i, each);
    }
    return strcmp(each, name) == 0;
}

bool scenario_group_has(const struct yaml_node *group, const char *name)
{
    bool has = group->kind == YAML_NODE_SCALAR && stands_for(group->text, name);
    for (const struct yaml_node *each = group->first_child; each != NULL; each = each->next) {
        has |= scenario_group_has(each, name);
    }
    return has;
}
