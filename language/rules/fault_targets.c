/* language/rules/fault_targets.c - turns faults of sites, lines and switches into those of their parts. */
#include "language/rules/fault_targets.h"

#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"
#include "language/schema.h"
#include "sim/basics.h"

static bool has(const struct scenario_fault *fault, enum fault_kind kind)
{
    return fault->value[kind] != QUANTITY_ABSENT;
}

static bool stays_off(const struct scenario_fault *fault)
{
    return has(fault, FAULT_CRASH) ||
           (has(fault, FAULT_REBOOT) && fault->for_ns != QUANTITY_ABSENT);
}

static struct scenario_parts room_for(struct scenario *scenario, uint32_t count)
{
    return (struct scenario_parts){
        arena_alloc(&scenario->arena, count * sizeof(struct scenario_part)), 0};
}

static void append(struct scenario_parts *parts, enum scenario_part_kind kind, uint32_t index)
{
    parts->items[parts->count++] = (struct scenario_part){kind, index};
}

/* Reports an error with the reason `why` if the fault has the key. */
static void refuse(const struct scenario_fault *fault, const char *key, const char *why,
                   struct diagnostics *diagnostics)
{
    const struct yaml_node *value = yaml_tree_get(fault->source, key);
    if (value != NULL) {
        diagnostics_error(diagnostics, value->key_place, "'%s' %s", key, why);
    }
}

/* Turns a fault of lines into a fault of links, and reports the fault kinds that only a NIC can
 * have. */
static void decide_line(struct scenario_fault *fault, struct diagnostics *diagnostics)
{
    static const enum fault_kind nic_faults[] = {FAULT_HANG, FAULT_STALL, FAULT_RING, FAULT_RESET};
    fault->target = SCENARIO_FAULT_LINK;
    fault->links = fault->lines;
    for (size_t i = 0; i < ARRAY_LENGTH(nic_faults); i++) {
        refuse(fault, fault_table[nic_faults[i]].key->name,
               "is a fault of a NIC, and a line has none", diagnostics);
    }
}

/* Sets the network of a switch fault. If the fault keeps a single switch powered off, lists that
 * switch's links in `fault->cut`. */
static void decide_switch(struct scenario *scenario, struct scenario_fault *fault)
{
    if (fault->at_switch.kind != SCENARIO_ONE_SWITCH) {
        fault->network =
            fault->at_switch.kind == SCENARIO_NETWORK ? fault->at_switch.index : SIM_NONE;
        return;
    }
    fault->network = scenario->switches[fault->at_switch.index].network;
    fault->cut = room_for(scenario, scenario->link_count);
    for (uint32_t i = 0; i < scenario->link_count && stays_off(fault); i++) {
        if (scenario->links[i].at_switch == fault->at_switch.index) {
            append(&fault->cut, SCENARIO_LINK, i);
        }
    }
}

/* Puts the machines at the fault's site into `between`, and all other machines into `others`. */
static void divide_machines(struct scenario *scenario, struct scenario_fault *fault)
{
    static const enum scenario_part_kind kinds[] = {SCENARIO_NODE, SCENARIO_CLIENT,
                                                    SCENARIO_CONTROLLER};
    uint32_t count = scenario->node_count + scenario->client_count + scenario->controller_count;
    fault->between = room_for(scenario, count);
    fault->others = room_for(scenario, count);
    for (size_t k = 0; k < ARRAY_LENGTH(kinds); k++) {
        for (uint32_t i = 0; i < scenario_part_count(scenario, kinds[k]); i++) {
            uint32_t site = scenario_site_holding(scenario, (struct scenario_part){kinds[k], i});
            append(site == fault->site ? &fault->between : &fault->others, kinds[k], i);
        }
    }
}

/* Lists the lines that go down with a site. If the site loses power, so do its routers, and all
 * its lines fail. If the site is cut off, the lines within it keep working. */
static void cut_lines(struct scenario *scenario, struct scenario_fault *fault)
{
    bool is_cut_off = has(fault, FAULT_PARTITION) && !fault->one_way;
    fault->cut = room_for(scenario, scenario->line_count);
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        const struct scenario_indices *ends = &scenario->lines[i].between;
        uint32_t ends_at_site = 0;
        for (uint32_t end = 0; end < ends->count; end++) {
            ends_at_site += ends->items[end] != SIM_NONE &&
                            scenario->networks[ends->items[end]].site == fault->site;
        }
        if ((ends_at_site > 0 && stays_off(fault)) || (ends_at_site == 1 && is_cut_off)) {
            append(&fault->cut, SCENARIO_LINE, i);
        }
    }
}

/* Turns a site's partition, loss or delay into a fault between its machines and all others, and any
 * other fault into one of its machines. Also lists the lines that fail with the site. */
static void decide_site(struct scenario *scenario, struct scenario_fault *fault,
                        struct diagnostics *diagnostics)
{
    bool affects_traffic =
        has(fault, FAULT_PARTITION) || has(fault, FAULT_LOSS) || has(fault, FAULT_DELAY);
    fault->target = affects_traffic ? SCENARIO_FAULT_PAIR : SCENARIO_FAULT_MACHINE;
    refuse(fault, "and", "makes sense only beside 'between'", diagnostics);
    refuse(fault, "over", "makes sense only beside 'between'", diagnostics);
    if (fault->site == SIM_NONE) {
        return; /* The error has been reported. */
    }
    if (affects_traffic) {
        divide_machines(scenario, fault);
    } else {
        fault->machines = scenario->sites[fault->site].machines;
    }
    cut_lines(scenario, fault);
}

void fault_targets_decide(struct scenario *scenario, struct scenario_fault *fault,
                          struct diagnostics *diagnostics)
{
    fault->target = fault->written;
    fault->network = SIM_NONE;
    if (fault->written == SCENARIO_FAULT_LINE) {
        decide_line(fault, diagnostics);
    } else if (fault->written == SCENARIO_FAULT_SWITCH) {
        decide_switch(scenario, fault);
    } else if (fault->written == SCENARIO_FAULT_SITE) {
        decide_site(scenario, fault, diagnostics);
    }
}
