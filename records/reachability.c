#include "records/reachability.h"

#include "sim/basics.h"

#include <stdlib.h>

/* The column `cuts` of records/fault_kinds.h. A kind cuts ways if it can stop all frames on a link,
 * in a NIC, in a switch or between routers, or send the frames for a VM to another place. */
#define CUTS_WAYS true
/* It keeps them if frames still arrive or are lost only for an instant, if it touches only TCP, or
 * if it leaves the network alone. If it stops a VM, that is downtime. */
#define KEEPS_WAYS                                  false
#define CUTS_OF_ROW(kind, targets, ways, cuts, ...) [kind] = (cuts),

bool reachability_depends_on(enum fault_kind kind)
{
    static const bool cuts[FAULT_KINDS] = {FAULT_KINDS_LIST(CUTS_OF_ROW)};
    return kind < FAULT_KINDS && cuts[kind];
}

/* ---- cuts ---- */

/* Makes room for one more element. The memory of a list is its count, rounded up to a power of two. */
static void *grow(void *list, uint32_t count, size_t size)
{
    if ((count & (count - 1)) == 0) {
        list = checked_realloc(list, (count > 0 ? 2 * (size_t)count : 1) * size);
    }
    return list;
}

/* Begins or ends a period at `at`. One that ends and begins in the same instant goes on. */
static void set_state(struct reachability_periods *all, bool lasts, sim_time at)
{
    struct reachability_period *last = all->count > 0 ? &all->items[all->count - 1] : NULL;
    if (last != NULL && last->until == SIM_NEVER) {
        last->until = lasts ? SIM_NEVER : max_i64(at, last->from);
    } else if (lasts && last != NULL && at <= last->until) {
        last->until = SIM_NEVER;
    } else if (lasts) {
        all->items = grow(all->items, all->count, sizeof *all->items);
        all->items[all->count++] = (struct reachability_period){at, SIM_NEVER};
    }
}

static struct reachability_way *find_or_add_way(struct reachability *vm, uint32_t client,
                                                uint32_t network)
{
    for (uint32_t i = 0; i < vm->way_count; i++) {
        if (vm->ways[i].client == client && vm->ways[i].network == network) {
            return &vm->ways[i];
        }
    }
    vm->ways = grow(vm->ways, vm->way_count, sizeof *vm->ways);
    vm->ways[vm->way_count] = (struct reachability_way){.client = client, .network = network};
    return &vm->ways[vm->way_count++];
}

void reachability_take(struct reachability *vm, struct reachability_change change)
{
    set_state(&find_or_add_way(vm, change.client, change.network)->cuts, change.is_cut, change.at);
    reachability_take_whole(vm, !change.has_open_way, change.at);
}

void reachability_take_whole(struct reachability *vm, bool is_cut_off, sim_time at)
{
    set_state(&vm->cut_off, is_cut_off, at);
}

/* Returns the index of the first period that ends at `at` or later, or the count. */
static uint32_t first_from(const struct reachability_periods *all, sim_time at)
{
    uint32_t low = 0;
    uint32_t high = all->count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (all->items[middle].until < at) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

sim_time reachability_lost_at(const struct reachability *vm, sim_time at)
{
    const uint32_t i = first_from(&vm->cut_off, at);
    const bool covers = i < vm->cut_off.count && vm->cut_off.items[i].from < at;
    return covers ? vm->cut_off.items[i].from : SIM_NEVER;
}

void reachability_close(struct reachability *vm)
{
    for (uint32_t i = 0; i < vm->way_count; i++) {
        free(vm->ways[i].cuts.items);
    }
    free(vm->ways);
    free(vm->cut_off.items);
    *vm = (struct reachability){0};
}

/* ---- gaps ---- */

/* Returns when the period at `index` begins, or SIM_NEVER if there is none. */
static sim_time start_of(const struct reachability_periods *all, uint32_t index)
{
    return index < all->count ? all->items[index].from : SIM_NEVER;
}

/* Notes in the gap that the VM ran from `from` to `until`, which may be an empty period. */
static void note_running(const struct reachability *vm, sim_time from, sim_time until,
                         struct reachability_gap *gap)
{
    gap->is_total = gap->is_total && (from >= until || reachability_lost_at(vm, until) <= from);
}

/* Extends the gap, which is empty, over all cuts and outages that follow each other without a
 * break. */
static void extend(const struct reachability *vm, const struct reachability_periods *cuts,
                   const struct reachability_periods *outages, sim_time end,
                   struct reachability_gap *gap)
{
    sim_time runs_from = gap->from;
    for (;;) {
        if (start_of(outages, gap->next_outage) <= gap->until) {
            const struct reachability_period outage = outages->items[gap->next_outage++];
            note_running(vm, runs_from, outage.from, gap);
            runs_from = min_i64(outage.until, end);
            gap->down_ns += runs_from - outage.from;
            gap->longest_down_ns = max_i64(gap->longest_down_ns, runs_from - outage.from);
            gap->until = max_i64(gap->until, runs_from);
        } else if (start_of(cuts, gap->next_cut) <= gap->until) {
            gap->until = max_i64(gap->until, min_i64(cuts->items[gap->next_cut++].until, end));
        } else {
            note_running(vm, runs_from, gap->until, gap);
            return;
        }
    }
}

bool reachability_next_gap(const struct reachability *vm, const struct reachability_way *way,
                           struct reachability_periods outages, sim_time end,
                           struct reachability_gap *gap)
{
    while (gap->next_cut < way->cuts.count) {
        gap->from =
            min_i64(start_of(&way->cuts, gap->next_cut), start_of(&outages, gap->next_outage));
        gap->until = gap->from;
        gap->down_ns = gap->longest_down_ns = 0;
        gap->is_total = true;
        const uint32_t first_cut = gap->next_cut;
        extend(vm, &way->cuts, &outages, end, gap);
        if (gap->next_cut > first_cut && gap->until - gap->from > gap->longest_down_ns) {
            return true;
        }
    }
    return false;
}
