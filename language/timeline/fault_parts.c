#include "language/timeline/fault_parts.h"

struct scenario_parts fault_targets(const struct scenario_fault *fault)
{
    switch (fault->target) {
    case SCENARIO_FAULT_LINK:
    case SCENARIO_FAULT_LINE:
        return fault->links;
    case SCENARIO_FAULT_MACHINE:
    case SCENARIO_FAULT_SITE:
        return fault->machines;
    case SCENARIO_FAULT_DISK:
        return fault->disks;
    case SCENARIO_FAULT_LUN:
        return fault->luns;
    case SCENARIO_FAULT_SWITCH:
        return (struct scenario_parts){.items = (struct scenario_part *)&fault->at_switch,
                                       .count = 1};
    case SCENARIO_FAULT_PAIR:
    case SCENARIO_FAULT_CONNECTION:
    case SCENARIO_FAULT_UNSET:
        break;
    }
    return (struct scenario_parts){0};
}

static void visit_all(struct scenario_parts parts, scenario_part_visitor *visit, void *context)
{
    for (uint32_t i = 0; i < parts.count; i++) {
        visit(context, parts.items[i]);
    }
}

void fault_each_part(const struct scenario_fault *fault, uint32_t roles,
                     scenario_part_visitor *visit, void *context)
{
    if ((roles & FAULT_ROLE_TARGET) != 0) {
        visit_all(fault_targets(fault), visit, context);
    }
    if ((roles & FAULT_ROLE_CUT) != 0) {
        visit_all(fault->cut, visit, context);
    }
    if ((roles & FAULT_ROLE_PATH_END) != 0 && fault->target == SCENARIO_FAULT_PAIR) {
        visit_all(fault->between, visit, context);
        visit_all(fault->others, visit, context);
    }
    if ((roles & FAULT_ROLE_PATH_END) != 0 && fault->target == SCENARIO_FAULT_CONNECTION) {
        visit(context, fault->connection.from);
        visit(context, fault->connection.to);
    }
    if ((roles & FAULT_ROLE_CLAIMED) != 0 && fault->value[FAULT_CLAIMS] != QUANTITY_ABSENT) {
        visit(context, fault->claims);
    }
}
