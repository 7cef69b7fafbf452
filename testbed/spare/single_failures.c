#include "testbed/spare/single_failures.h"

#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_places.h"

#include <string.h>

static const struct row {
    enum scenario_part_kind kind;
    const char *noun, *verb, *target, *fault;
} rows[] = {
    {SCENARIO_NODE, "host", "dies", "machine", "crash"},
    {SCENARIO_NODE, "host", "hangs", "machine", "freeze"},
    {SCENARIO_CONTROLLER, "controller", "dies", "machine", "crash"},
    {SCENARIO_CONTROLLER, "controller", "hangs", "machine", "freeze"},
    {SCENARIO_CLIENT, "witness", "dies", "machine", "crash"},
    {SCENARIO_CLIENT, "witness", "hangs", "machine", "freeze"},
    {SCENARIO_DISK, "drive", "dies", "disk", "dead"},
    {SCENARIO_DISK, "drive", "hangs", "disk", "stuck"},
    {SCENARIO_NETWORK, "switch", "dies", "switch", "crash"},
    {SCENARIO_ONE_SWITCH, "switch", "dies", "switch", "crash"},
    {SCENARIO_LINE, "line", "is cut", "line", "down"},
    {SCENARIO_LINK, "cable", "is cut", "link", "down"},
};
#define ROWS (sizeof rows / sizeof rows[0])

static bool is_listed(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_NETWORK) {
        const struct scenario_network *network = &scenario->networks[part.index];
        return network->switches <= 1 &&
               (network->kind == SCENARIO_SWITCH || network->kind == SCENARIO_FIBRE_CHANNEL);
    }
    part = part.kind == SCENARIO_LINK ? scenario->links[part.index].machine : part;
    bool is = part.kind != SCENARIO_CLIENT;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        is |= scenario_same_part(scenario->clusters[i].witness, part);
    }
    return is;
}

struct single_failure *single_failures(const struct scenario *scenario, struct arena *arena,
                                       uint32_t *count)
{
    size_t most = 0;
    for (const struct row *row = rows; row < rows + ROWS; row++) {
        most += scenario_part_count(scenario, row->kind);
    }
    struct single_failure *all = arena_alloc(arena, most * sizeof *all);
    *count = 0;
    for (const struct row *row = rows; row < rows + ROWS; row++) {
        for (uint32_t i = 0; i < scenario_part_count(scenario, row->kind); i++) {
            const struct scenario_part part = {row->kind, i};
            if (is_listed(scenario, part)) {
                all[(*count)++] = (struct single_failure){
                    part, row->noun, row->verb,
                    arena_print(arena, "%s: '%s', %s: true", row->target,
                                scenario_part_name(scenario, part), row->fault)};
            }
        }
    }
    return all;
}

bool single_failures_are_alike(const struct single_failure *a, const struct single_failure *b)
{
    return strcmp(a->noun, b->noun) == 0 && strcmp(a->verb, b->verb) == 0;
}
