/* cluster/memory/balancer.c - one round every second, and more often while a VM waits for memory. */
#include "cluster/memory/balancer.h"

#include "cluster/base/tasks.h"
#include "cluster/memory/shares.h"
#include "rt/basics.h"

#define ROUND_NS        RT_S
#define URGENT_ROUND_NS (ROUND_NS / 10)
#define RESERVE_PART    256u /* the reserve is the host's memory divided by this (M3) */

struct balancer {
    struct rt *rt;
    struct rt_vm_memory *vms;
    struct share *shares;
    uint32_t count, capacity;
    balancer_reclaiming *reclaiming;
    void *context;
};

/* a - b, but at least 0. */
static uint64_t less(uint64_t a, uint64_t b)
{
    return a > b ? a - b : 0;
}

/* Refreshes the list of VMs. If there is no memory for a longer list, the VMs beyond its end
 * keep what they have. */
static void list_vms(struct balancer *balancer)
{
    struct rt *rt = balancer->rt;
    uint32_t count = rt_memory_list(rt, balancer->vms, balancer->capacity);
    if (count > balancer->capacity) {
        size_t capacity = 2 * (size_t)count;
        struct rt_vm_memory *vms = rt_alloc(rt, capacity * (sizeof *vms + sizeof(struct share)));
        if (vms != NULL) {
            rt_free(rt, balancer->vms);
            balancer->vms = vms;
            balancer->shares = (struct share *)(void *)(vms + capacity);
            balancer->capacity = (uint32_t)capacity;
            count = rt_memory_list(rt, vms, balancer->capacity);
        }
    }
    balancer->count = (uint32_t)min_u64(count, balancer->capacity);
}

/* Decides the shares, and returns the offer (M2). */
static uint64_t plan(struct balancer *balancer, const struct rt_host_memory *host)
{
    int64_t sum = host->spare;
    for (uint32_t i = 0; i < balancer->count; i++) {
        balancer->shares[i] = share_of(&balancer->vms[i]);
        sum += (int64_t)balancer->vms[i].assigned;
    }
    uint64_t pool = sum > 0 ? (uint64_t)sum : 0;
    uint64_t needs = shares_sum(balancer->shares, balancer->count, SHARE_NEED);
    uint64_t budget = less(pool, host->wanted);
    budget -= min_u64(host->pages / RESERVE_PART, less(budget, needs));
    RT_ASSERT(balancer->rt, budget <= pool); /* M1 */
    RT_SOMETIMES(budget < needs, "a host has less memory than its VMs demand");
    shares_divide(balancer->shares, balancer->count, budget);
    return less(pool, needs);
}

/* Lowers the balloon targets of VMs that have more than their share. A guest that refuses is
 * still asked for what it does not demand, in case it recovers. */
static void take(const struct balancer *balancer)
{
    for (uint32_t i = 0; i < balancer->count; i++) {
        const struct rt_vm_memory *vm = &balancer->vms[i];
        uint64_t pages = min_u64(balancer->shares[i].pages, vm->assigned);
        if (vm->driver == RT_BALLOON_REFUSES) {
            struct rt_vm_memory willing = *vm;
            willing.driver = RT_BALLOON_WORKS;
            pages = min_u64(pages, share_of(&willing).levels[SHARE_WISH]);
        }
        if (pages != vm->target && !vm->held) {
            (void)!rt_vm_memory_set(balancer->rt, vm->vm, pages);
        }
    }
}

/* Raises each VM towards its share, but not beyond `level`. False if free memory ran out. */
static bool give(const struct balancer *balancer, enum share_level level)
{
    bool enough = true;
    for (uint32_t i = 0; i < balancer->count; i++) {
        struct rt_vm_memory *vm = &balancer->vms[i];
        const struct share *share = &balancer->shares[i];
        uint64_t missing = less(min_u64(share->pages, share->levels[level]), vm->assigned);
        struct rt_host_memory host;
        if (missing == 0) {
            continue;
        }
        rt_memory_host(balancer->rt, &host);
        uint64_t more =
            host.spare > 0 ? min_u64(missing, less((uint64_t)host.spare, host.wanted)) : 0;
        if (more > 0 && rt_vm_memory_set(balancer->rt, vm->vm, vm->assigned + more) == RT_OK) {
            vm->assigned += more;
        }
        enough = enough && more == missing;
    }
    return enough;
}

/* Runs one round, and returns the time until the next. */
RT_BLOCKS static rt_time balance(struct balancer *balancer)
{
    struct rt_host_memory host;
    list_vms(balancer);
    rt_memory_host(balancer->rt, &host);
    uint64_t offer = plan(balancer, &host);
    take(balancer);
    bool served = give(balancer, SHARE_NEED) && give(balancer, SHARE_WISH);
    rt_memory_offer(balancer->rt, RT_PLANTED(buffers_not_offered) ? 0 : offer);

    if (host.wanted > 0) {
        balancer->reclaiming(balancer->context);
    }
    return served && host.wanted == 0 ? ROUND_NS : URGENT_ROUND_NS;
}

/* Balances the host's memory periodically and whenever memory is requested, until the task is
 * cancelled. */
RT_BLOCKS static void run(struct rt *rt, void *context)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK || err == RT_TIMED_OUT) {
        rt_time pause = RT_PLANTED(no_balancing) ? ROUND_NS : balance(context);
        err = rt_memory_await_request(rt, rt_now(rt) + pause);
    }
}

struct balancer *balancer_start(struct rt *rt, balancer_reclaiming *reclaiming, void *context)
{
    struct balancer *balancer = rt_alloc(rt, sizeof *balancer);
    if (balancer == NULL || !spawn_detached(rt, "memory-balancer", run, balancer)) {
        rt_free(rt, balancer);
        return NULL;
    }
    balancer->rt = rt;
    balancer->reclaiming = reclaiming;
    balancer->context = context;
    rt_memory_offer(rt, 0);
    return balancer;
}
