#include "cluster/migration/migration_packer.h"

enum slot_state { SLOT_EMPTY, SLOT_PUT, SLOT_PACKING, SLOT_PACKED };

struct slot {
    enum slot_state state;
    bool found_no_core;
    enum rt_error error;
    struct migration_batch batch;
};

struct migration_packer {
    struct rt *rt;
    struct migration_packer_options options;
    uint32_t workers, running; /* tasks; those that have not ended */
    uint32_t slot_count;
    uint32_t oldest, count; /* slots in use, from the oldest on */
    bool stopping;
    struct rt_condition work, done; /* something was put; something was packed, or a worker ended */
    struct migration_packer_totals totals;
    struct slot slots[];
};

static struct slot *slot_at(struct migration_packer *packer, uint32_t nth)
{
    return &packer->slots[(packer->oldest + nth) % packer->slot_count];
}

void migration_packer_check(const struct migration_packer *packer)
{
    uint32_t used = 0;
    for (uint32_t i = 0; i < packer->slot_count; i++) {
        used += packer->slots[i].state != SLOT_EMPTY;
        RT_ASSERT(packer->rt, packer->slots[i].batch.page_count <= MIGRATION_BATCH_PAGES);
    }
    RT_ASSERT(packer->rt, used == packer->count);
    RT_ASSERT(packer->rt, packer->oldest < packer->slot_count);
    RT_ASSERT(packer->rt, packer->running <= packer->workers);
    RT_ASSERT(packer->rt, packer->totals.after_bytes <= packer->totals.before_bytes);
}

/* The oldest batch that nobody works on, or NULL. */
static struct slot *next_put(struct migration_packer *packer)
{
    for (uint32_t i = 0; i < packer->count; i++) {
        if (slot_at(packer, i)->state == SLOT_PUT) {
            return slot_at(packer, i);
        }
    }
    return NULL;
}

static void count_batch(struct migration_packer *packer, const struct migration_batch *batch)
{
    for (uint32_t i = 0; i < batch->page_count; i++) {
        packer->totals.after_bytes +=
            batch->packed[i].length > 0 ? batch->packed[i].length : RT_PAGE_BYTES;
    }
    packer->totals.pages += batch->page_count;
    packer->totals.before_bytes += (uint64_t)batch->page_count * RT_PAGE_BYTES;
}

/* Compresses or expands, at the speed of the product's compressor where that is known. */
static void convert(struct migration_packer *packer, struct slot *slot)
{
    struct rt *rt = packer->rt;
    const struct migration_transport *transport = packer->options.transport;
    rt_time busy = rt_busy(rt), cost_ns = 0;
    if (packer->options.expands) {
        for (uint32_t i = 0; i < slot->batch.unexpanded.pages; i++) {
            cost_ns += slot->batch.unexpanded.lengths[i] < RT_PAGE_BYTES ? transport->expand_ns : 0;
        }
        slot->error = migration_expand(rt, &slot->batch);
    } else {
        cost_ns = slot->batch.page_count * transport->compress_ns;
        migration_pack(rt, &slot->batch);
    }
    if (transport->has_costs) {
        rt_charge(rt, cost_ns - (rt_busy(rt) - busy));
    }
    packer->totals.busy_ns += rt_busy(rt) - busy;
}

RT_BLOCKS static enum rt_error work_on(struct migration_packer *packer, struct slot *slot)
{
    struct rt *rt = packer->rt;
    bool needs_core = packer->options.transport->has_costs;
    slot->error = RT_OK;
    slot->found_no_core = needs_core && !migration_cores_take(rt, packer->options.cores);
    if (slot->found_no_core) { /* P4 */
        return RT_OK;
    }
    convert(packer, slot);
    enum rt_error err = rt_sleep_until(rt, rt_now(rt)); /* the time that it took passes (P2) */
    if (needs_core) {
        migration_cores_give_back(rt, packer->options.cores);
    }
    if (slot->batch.is_packed) {
        count_batch(packer, &slot->batch);
    }
    return err;
}

RT_BLOCKS static void work(struct rt *rt, void *context)
{
    struct migration_packer *packer = context;
    while (!packer->stopping) {
        struct slot *slot = next_put(packer);
        if (slot == NULL) {
            /* Until a batch is put, or migration_packer_stop. */
            if (rt_wait(rt, &packer->work, RT_FOREVER) != RT_OK) {
                break;
            }
            continue;
        }
        slot->state = SLOT_PACKING;
        enum rt_error err = work_on(packer, slot);
        RT_ASSERT(rt, slot->state == SLOT_PACKING); /* P2 */
        slot->state = SLOT_PACKED;
        rt_signal_all(rt, &packer->done);
        if (err != RT_OK) {
            break;
        }
    }
    packer->running--;
    rt_signal_all(rt, &packer->done);
}

struct migration_packer *migration_packer_start(struct rt *rt,
                                                const struct migration_packer_options *options)
{
    uint32_t workers = options->workers;
    uint32_t slots = workers * 2;
    RT_ASSERT(rt, workers > 0 && workers <= MIGRATION_WORKERS_MAX);
    struct migration_packer *packer =
        rt_alloc(rt, sizeof *packer + slots * sizeof packer->slots[0]);
    if (packer == NULL) {
        return NULL;
    }
    packer->rt = rt;
    packer->options = *options;
    packer->slot_count = slots;
    for (uint32_t i = 0; i < workers; i++) {
        struct rt_task *task = NULL;
        if (rt_spawn(rt, "migration-packer", work, packer, &task) == RT_OK) {
            packer->workers++;
            packer->running++;
            rt_detach(rt, task);
        }
    }
    if (packer->workers == 0) {
        rt_free(rt, packer);
        return NULL;
    }
    return packer;
}

uint32_t migration_packer_count(const struct migration_packer *packer)
{
    return packer->count;
}

bool migration_packer_full(const struct migration_packer *packer)
{
    return packer->count == packer->slot_count;
}

void migration_packer_put(struct migration_packer *packer, struct migration_batch *batch)
{
    RT_ASSERT(packer->rt, !migration_packer_full(packer));
    RT_ASSERT(packer->rt, batch->count > 0);
    RT_ASSERT(packer->rt, !packer->stopping); /* P3 */
    struct slot *slot = slot_at(packer, packer->count);
    RT_ASSERT(packer->rt, slot->state == SLOT_EMPTY);
    migration_move_batch(&slot->batch, batch);
    slot->state = SLOT_PUT;
    packer->count++;
    rt_signal(packer->rt, &packer->work);
}

enum rt_error migration_packer_take(struct migration_packer *packer, struct migration_batch *out)
{
    RT_ASSERT(packer->rt, packer->count > 0);
    struct slot *slot = slot_at(packer, 0);
    RT_ASSERT(packer->rt, slot->state != SLOT_EMPTY); /* P1 */
    while (slot->state != SLOT_PACKED) {
        /* Until a worker has packed it. */
        enum rt_error err = rt_wait(packer->rt, &packer->done, RT_FOREVER);
        if (err != RT_OK) {
            return err;
        }
    }
    RT_ASSERT(packer->rt, slot == slot_at(packer, 0)); /* P1 */
    if (slot->found_no_core && packer->options.expands) {
        convert(packer, slot); /* P4 */
    }
    migration_move_batch(out, &slot->batch);
    slot->state = SLOT_EMPTY;
    packer->oldest = (packer->oldest + 1) % packer->slot_count;
    packer->count--;
    migration_packer_check(packer);
    return slot->error;
}

void migration_packer_totals(const struct migration_packer *packer,
                             struct migration_packer_totals *out)
{
    *out = packer->totals;
}

void migration_packer_stop(struct migration_packer *packer)
{
    struct rt *rt = packer->rt;
    packer->stopping = true;
    rt_signal_all(rt, &packer->work);
    /* Each worker ends after the batch that it has. */
    while (packer->running > 0 && rt_wait(rt, &packer->done, RT_FOREVER) == RT_OK) {
    }
    RT_ASSERT(rt, packer->running == 0); /* P3: nobody cancels a migration's task */
    for (uint32_t i = 0; i < packer->slot_count; i++) {
        migration_release_batch(rt, &packer->slots[i].batch);
    }
    rt_free(rt, packer);
}
