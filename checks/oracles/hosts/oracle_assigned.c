/* checks/oracles/hosts/oracle_assigned.c - assigned memory stays within the limits of each VM, and its
 * sum within the host. The sums are the oracle's own, not the hypervisor's. */
#include "base/report_text.h"
#include "checks/judge/cluster/memory_ledger.h"
#include "checks/oracles/oracle.h"
#include "language/hosts/scenario_machines.h"
#include "sim/pages/page.h"

struct state {
    struct memory_ledger ledger;
    int64_t *pages; /* The pages that each node has assigned. */
};

static const char *format_pages(int64_t pages, char out[REPORT_FIGURE_BYTES])
{
    return report_size((uint64_t)pages * PAGE_BYTES, out);
}

/* Checks that a VM has not shrunk below its minimum or grown beyond its maximum. Only the
 * direction of the change is checked, because an instance may start outside limits that were
 * changed while the VM was saved or off. */
static void check_limits(struct oracle_run *oracle, const struct record *record, int64_t before)
{
    const struct memory_vm_fields *fields = record_fields(record);
    int64_t assigned = fields->assigned;
    char size_text[REPORT_FIGURE_BYTES], minimum_text[REPORT_FIGURE_BYTES],
        maximum_text[REPORT_FIGURE_BYTES];
    if (oracle_passes(oracle, assigned < before ? assigned >= fields->minimum
                                                : assigned <= fields->maximum)) {
        return;
    }
    oracle_check(oracle, record->time, false, "%s was assigned %s, and its limits are %s and %s",
                 sim_origin_path(recorder_sim(oracle->recorder), record->origin),
                 format_pages(assigned, size_text), format_pages(fields->minimum, minimum_text),
                 format_pages(fields->maximum, maximum_text));
}

/* Updates the memory that a node has assigned. Checks the VM's limits when an instance is resized,
 * and the node's capacity when the sum grows. */
static void take_vm(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct memory_vm_fields *fields = record_fields(record);
    int64_t assigned = fields->assigned;
    int64_t before = memory_ledger_take(&state->ledger, record).assigned;
    uint32_t node = oracle_index(oracle, (uint32_t)fields->host, SCENARIO_NODE);
    int64_t host_pages = scenario_node_capacity(&oracle->scenario->nodes[node]) / PAGE_BYTES;
    char sum_text[REPORT_FIGURE_BYTES], size_text[REPORT_FIGURE_BYTES];
    state->pages[node] += assigned - before;
    if (assigned != before && assigned != 0 && before != 0) {
        check_limits(oracle, record, before);
    }
    if (assigned > before && !oracle_passes(oracle, state->pages[node] <= host_pages)) {
        oracle_check(oracle, record->time, false, "%s assigned %s to its VMs, and has %s",
                     oracle_node_name(oracle, node), format_pages(state->pages[node], sum_text),
                     format_pages(host_pages, size_text));
    }
}

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->ledger.arena = oracle->arena;
    state->pages = arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof *state->pages);
    return state;
}

static const struct reading readings[] = {
    READS(memory_record_kinds[MEMORY_VM], take_vm),
    {0},
};

const struct oracle_row assigned_oracle = {
    .name = "assigned",
    .meaning = "no VM shrinks below its minimum memory or grows beyond its maximum, and no host "
               "assigns more than it has, or withholds memory that nobody demands",
    .readings = readings,
    .open = open_state,
};
