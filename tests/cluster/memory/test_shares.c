/* tests/cluster/memory/test_shares.c - the balancer's division of memory, by its rules S1 to S4. */
#include "cluster/memory/shares.h"
#include "sim/chance.h"

#include <criterion/criterion.h>

#define VMS_MAX 12u
#define CASES   3000u

Test(shares, levels)
{
    static const struct {
        const char *name;
        struct rt_vm_memory vm;
        uint64_t levels[SHARE_LEVELS];
    } cases[] = {
        {"a buffer of 20%", {.driver = RT_BALLOON_WORKS, .demand = 1000}, {500, 1000, 1200}},
        {"below the minimum", {.driver = RT_BALLOON_WORKS, .demand = 100}, {500, 500, 500}},
        {"near the maximum", {.driver = RT_BALLOON_WORKS, .demand = 1900}, {500, 1900, 2000}},
        {"above the maximum", {.driver = RT_BALLOON_WORKS, .demand = 9000}, {500, 2000, 2000}},
        {"held", {.driver = RT_BALLOON_WORKS, .demand = 1000, .held = true}, {800, 800, 800}},
        {"refuses", {.driver = RT_BALLOON_REFUSES, .demand = 100}, {800, 800, 800}},
        {"refuses and grows", {.driver = RT_BALLOON_REFUSES, .demand = 1000}, {800, 1000, 1200}},
        {"no driver", {.driver = RT_BALLOON_MISSING}, {800, 800, 800}},
        {"smart paging", {.driver = RT_BALLOON_STARTING, .paged = 300}, {800, 800, 1100}},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct rt_vm_memory vm = cases[i].vm;
        vm.minimum = 500;
        vm.assigned = 800;
        vm.maximum = 2000;
        vm.buffer_permille = 200;
        const struct share share = share_of(&vm);
        cr_expect_arr_eq(share.levels, cases[i].levels, sizeof share.levels, "%s", cases[i].name);
    }
}

struct host {
    struct share shares[VMS_MAX];
    uint32_t count;
    uint64_t budget;
};

/* Returns a host with random VMs and a random budget, which is already divided among the VMs. */
static struct host random_host(uint32_t seed)
{
    const struct chance chance = chance_key(seed, "shares", "host");
    struct host host = {.count = 1 + seed % VMS_MAX};
    uint64_t draw = 0, step = UINT64_C(1) << (1 + chance_below(chance, draw++, 30));
    for (uint32_t i = 0; i < host.count; i++) {
        uint64_t pages = 1;
        for (uint32_t level = 0; level < SHARE_LEVELS; level++) {
            pages += chance_below(chance, draw++, step);
            host.shares[i].levels[level] = pages;
        }
        host.shares[i].priority = (uint32_t)chance_below(chance, draw++, 5) * 25;
    }
    host.budget = chance_below(chance, draw, 2 * step * host.count);
    shares_divide(host.shares, host.count, host.budget);
    return host;
}

Test(shares, the_budget_is_spent_and_buffers_go_first)
{
    for (uint32_t seed = 0; seed < CASES; seed++) {
        const struct host host = random_host(seed);
        uint64_t least = shares_sum(host.shares, host.count, SHARE_FLOOR);
        uint64_t most = shares_sum(host.shares, host.count, SHARE_WISH), sum = 0;
        bool within = true, lacks = false, has_buffer = false;
        for (const struct share *vm = host.shares; vm < host.shares + host.count; vm++) {
            within &= vm->pages >= vm->levels[SHARE_FLOOR] && vm->pages <= vm->levels[SHARE_WISH];
            lacks |= vm->pages < vm->levels[SHARE_NEED];
            has_buffer |= vm->pages > vm->levels[SHARE_NEED];
            sum += vm->pages;
        }
        uint64_t spent = host.budget < most ? host.budget : most;
        cr_assert(within, "S1, seed %u", seed);
        cr_assert(sum == (spent > least ? spent : least), "S2, seed %u", seed);
        cr_assert(!(lacks && has_buffer), "S3, seed %u", seed);
    }
}

/* Returns the fraction of `level` that the VM would lack with `more_pages` more, weighted by its
 * priority. */
static double weighted_loss(const struct share *vm, enum share_level level, double more_pages)
{
    return (1 - ((double)vm->pages + more_pages) / (double)vm->levels[level]) * (vm->priority + 1);
}

/* Up to rounding, no VM has a higher weighted loss than a VM that could still give up pages. */
Test(shares, losses_follow_priorities)
{
    for (uint32_t seed = 0; seed < CASES; seed++) {
        const struct host host = random_host(seed);
        enum share_level level =
            host.budget < shares_sum(host.shares, host.count, SHARE_NEED) ? SHARE_NEED : SHARE_WISH;
        bool fair = true;
        for (const struct share *a = host.shares; a < host.shares + host.count; a++) {
            for (const struct share *b = host.shares; b < host.shares + host.count; b++) {
                fair &= b->pages == b->levels[level - 1] ||
                        weighted_loss(a, level, 0) <= weighted_loss(b, level, -1) + 1e-6;
            }
        }
        cr_assert(fair, "S4, seed %u", seed);
    }
}

Test(shares, a_larger_budget_takes_from_nobody)
{
    for (uint32_t seed = 0; seed < CASES; seed++) {
        const struct host host = random_host(seed);
        struct host richer = host;
        bool kept = true;
        shares_divide(richer.shares, richer.count, host.budget + 1 + seed % 100);
        for (uint32_t i = 0; i < host.count; i++) {
            kept &= richer.shares[i].pages >= host.shares[i].pages;
        }
        cr_assert(kept, "seed %u", seed);
    }
}
