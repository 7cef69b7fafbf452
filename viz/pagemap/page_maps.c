#include "viz/pagemap/page_maps.h"

#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

#define LOGGED 0x80u /* beside a cell's state: it is in the dirty log */

/* ---- blocks ------------------------------------------------------------------------------------------------------------------------- */

static uint32_t block_count(const struct page_pool *pool, uint32_t vm)
{
    return (uint32_t)((pool->counts[vm] + PAGE_BLOCK - 1) / PAGE_BLOCK);
}

static void drop_block(struct page_pool *pool, struct page_block *block)
{
    if (block != NULL && --block->references == 0) {
        free(block);
        pool->blocks--;
    }
}

/* A block of this map alone, for writing. */
static struct page_block *own_block(struct page_pool *pool, struct page_block **place,
                                    enum page_state start)
{
    struct page_block *old = *place;
    if (old != NULL && old->references == 1) {
        return old;
    }
    struct page_block *block = malloc(sizeof *block);
    SIM_ASSERT(block != NULL);
    pool->blocks++;
    if (old != NULL) {
        *block = *old;
    } else {
        block->harvest = 0;
        for (uint32_t i = 0; i < PAGE_BLOCK; i++) {
            block->cells[i] = (struct page_cell){.state = (uint8_t)start};
        }
    }
    block->references = 1;
    drop_block(pool, old);
    *place = block;
    return block;
}

static void clear_map(struct page_pool *pool, uint32_t vm, struct page_map *map, uint64_t instance)
{
    for (uint32_t i = 0; i < block_count(pool, vm); i++) {
        drop_block(pool, map->blocks[i]);
        map->blocks[i] = NULL;
    }
    map->instance = instance;
}

/* ---- moments ------------------------------------------------------------------------------------------------------------------------ */

static void copy_map(const struct page_pool *pool, uint32_t vm, struct page_map *map)
{
    uint32_t count = block_count(pool, vm);
    struct page_block **blocks = calloc((size_t)count + 1, sizeof(struct page_block *));
    SIM_ASSERT(blocks != NULL);
    for (uint32_t i = 0; i < count && map->blocks != NULL; i++) {
        blocks[i] = map->blocks[i];
        if (blocks[i] != NULL) {
            blocks[i]->references++;
        }
    }
    map->blocks = blocks;
}

struct page_moment page_moment_new(const struct page_pool *pool, const struct page_moment *like)
{
    struct page_moment moment = {.vms = calloc((size_t)pool->vm_count + 1, sizeof *moment.vms)};
    SIM_ASSERT(moment.vms != NULL);
    for (uint32_t i = 0; i < pool->vm_count; i++) {
        if (like != NULL) {
            moment.vms[i] = like->vms[i];
        }
        copy_map(pool, i, &moment.vms[i].source);
        copy_map(pool, i, &moment.vms[i].target);
    }
    return moment;
}

void page_moment_free(struct page_pool *pool, struct page_moment *moment)
{
    for (uint32_t i = 0; i < pool->vm_count && moment->vms != NULL; i++) {
        clear_map(pool, i, &moment->vms[i].source, 0);
        clear_map(pool, i, &moment->vms[i].target, 0);
        free(moment->vms[i].source.blocks);
        free(moment->vms[i].target.blocks);
    }
    free(moment->vms);
    moment->vms = NULL;
}

/* ---- changes ------------------------------------------------------------------------------------------------------------------------ */

/* A migration of `instance` begins to send: nothing is known at either end. */
static void begin(struct page_pool *pool, uint32_t vm, struct page_maps *maps, uint64_t instance)
{
    clear_map(pool, vm, &maps->source, instance);
    clear_map(pool, vm, &maps->target, maps->newest != instance ? maps->newest : 0);
    maps->harvest++;
    maps->paused = false;
    maps->handed = false;
    maps->logs = false;
    maps->has_missing = false;
}

static void dirty(struct page_pool *pool, struct page_maps *maps, uint64_t page)
{
    struct page_block *block =
        own_block(pool, &maps->source.blocks[page / PAGE_BLOCK], PAGE_UNSENT);
    if (block->harvest != maps->harvest) {
        block->harvest = maps->harvest;
        for (uint32_t i = 0; i < PAGE_BLOCK; i++) {
            block->cells[i].state &= (uint8_t)~LOGGED;
        }
    }
    struct page_cell *cell = &block->cells[page % PAGE_BLOCK];
    bool sent = (cell->state & ~LOGGED) != PAGE_UNSENT;
    cell->state = (uint8_t)((sent ? PAGE_DIRTY : PAGE_UNSENT) | LOGGED);
}

/* Returns the state of a page that reaches the target, where it had the state `before`. */
static enum page_state arrived_state(const struct page_maps *maps, enum page_state before,
                                     bool zero)
{
    if (before == PAGE_AWAITED) {
        return PAGE_REQUESTED;
    }
    if (maps->has_missing || maps->handed) {
        return PAGE_PUSHED;
    }
    if (maps->paused) {
        return PAGE_FINAL;
    }
    return zero ? PAGE_ZERO : PAGE_SENT;
}

static void take_sent(struct page_pool *pool, struct page_maps *maps, uint64_t page,
                      const struct page_change *change)
{
    struct page_block *block =
        own_block(pool, &maps->source.blocks[page / PAGE_BLOCK], PAGE_UNSENT);
    const struct page_block *there = maps->target.blocks[page / PAGE_BLOCK];
    struct page_cell *cell = &block->cells[page % PAGE_BLOCK];
    bool logged = block->harvest == maps->harvest && (cell->state & LOGGED) != 0;
    bool no_way =
        change->zero && (there == NULL || there->cells[page % PAGE_BLOCK].state == PAGE_NONE);
    enum page_state state = arrived_state(maps, PAGE_NONE, true);
    cell->round = (uint8_t)(change->round < 0 ? 0 : change->round < 255 ? change->round : 255);
    if (no_way) {
        own_block(pool, &maps->target.blocks[page / PAGE_BLOCK], PAGE_NONE)
            ->cells[page % PAGE_BLOCK] =
            (struct page_cell){.state = (uint8_t)state, .round = cell->round};
    }
    cell->state = (uint8_t)(logged ? PAGE_DIRTY | LOGGED : no_way ? state : PAGE_WIRE);
}

static void take_arrived(struct page_pool *pool, struct page_maps *maps, uint64_t page, bool zero)
{
    struct page_block *block = own_block(pool, &maps->target.blocks[page / PAGE_BLOCK], PAGE_NONE);
    const struct page_block *sent = maps->source.blocks[page / PAGE_BLOCK];
    struct page_cell *cell = &block->cells[page % PAGE_BLOCK];
    const enum page_state state = arrived_state(maps, cell->state, zero);
    cell->state = (uint8_t)state;
    cell->round = sent != NULL ? sent->cells[page % PAGE_BLOCK].round : 0;
    if (sent != NULL && sent->cells[page % PAGE_BLOCK].state == PAGE_WIRE) {
        own_block(pool, &maps->source.blocks[page / PAGE_BLOCK], PAGE_UNSENT)
            ->cells[page % PAGE_BLOCK]
            .state = (uint8_t)state;
    }
}

static void take_at_target(struct page_pool *pool, struct page_maps *maps,
                           const struct page_change *change)
{
    const uint64_t page = (uint64_t)change->page;
    if (maps->target.instance != (uint64_t)change->instance) {
        clear_map(pool, change->vm, &maps->target, (uint64_t)change->instance);
    }
    if (change->event == PAGE_ARRIVED) {
        take_arrived(pool, maps, page, change->zero);
        return;
    }

    struct page_block *block = own_block(pool, &maps->target.blocks[page / PAGE_BLOCK], PAGE_NONE);
    block->cells[page % PAGE_BLOCK].state =
        change->event == PAGE_IS_MISSING ? PAGE_MISSING : PAGE_AWAITED;
    maps->has_missing = true;
}

static void take_page(struct page_pool *pool, struct page_maps *maps,
                      const struct page_change *change)
{
    uint64_t instance = (uint64_t)change->instance, page = (uint64_t)change->page;
    if (page >= pool->counts[change->vm]) {
        return;
    }
    if (change->event != PAGE_WAS_DIRTIED && change->event != PAGE_WAS_SENT) {
        take_at_target(pool, maps, change);
        return;
    }
    if (maps->source.instance != instance) {
        begin(pool, change->vm, maps, instance);
    }
    if (change->event == PAGE_WAS_DIRTIED) {
        dirty(pool, maps, page);
    } else {
        take_sent(pool, maps, page, change);
    }
}

void page_moment_take(struct page_pool *pool, struct page_moment *moment,
                      const struct page_change *change)
{
    struct page_maps *maps = &moment->vms[change->vm];
    uint64_t instance = (uint64_t)change->instance;
    bool is_source = instance == maps->source.instance,
         is_target = instance == maps->target.instance;
    switch (change->event) {
    case PAGE_WAS_DIRTIED:
    case PAGE_WAS_SENT:
    case PAGE_ARRIVED:
    case PAGE_IS_MISSING:
    case PAGE_IS_AWAITED:
        take_page(pool, maps, change);
        break;
    case PAGE_HARVEST:
        maps->harvest += is_source;
        break;
    case PAGE_LOG:
        if (change->on) {
            begin(pool, change->vm, maps, instance);
            maps->logs = true;
        }
        break;
    case PAGE_CREATED:
        maps->newest = instance;
        if (maps->handed) { /* the maps are those of an earlier migration or snapshot */
            begin(pool, change->vm, maps, 0);
        }
        break;
    case PAGE_PAUSED:
        maps->paused |= is_source;
        break;
    case PAGE_RUNS:
        if (is_source && !maps->logs) { /* its pages were only saved, as for a snapshot */
            begin(pool, change->vm, maps, 0);
        }
        maps->paused &= !is_source;
        maps->handed |= is_target;
        break;
    case PAGE_GONE:
        if (is_target && !maps->handed) { /* what arrived there was in vain */
            clear_map(pool, change->vm, &maps->target, 0);
        }
        break;
    case PAGE_HAS_WRITER:
    case PAGE_NO_EVENT:
        break;
    }
}

/* Cells without their flags, four at a time. */
static void copy_cells(struct page_cell *out, const struct page_cell *cells, uint64_t count)
{
    static const struct page_cell plain = {.state = (uint8_t)~LOGGED, .round = 0xff};
    const struct page_cell four[4] = {plain, plain, plain, plain};
    uint64_t mask, word, i = 0;
    _Static_assert(sizeof four == sizeof mask, "four cells are a word");
    memcpy(&mask, four, sizeof mask);
    for (; i + 4 <= count; i += 4) {
        memcpy(&word, cells + i, sizeof word);
        word &= mask;
        memcpy(out + i, &word, sizeof word);
    }
    for (; i < count; i++) {
        out[i] = cells[i];
        out[i].state &= plain.state;
    }
}

void page_map_read(const struct page_map *map, uint64_t count, enum page_state start,
                   struct page_cell *out)
{
    for (uint64_t i = 0; i < count; i += PAGE_BLOCK) {
        const struct page_block *block = map->blocks[i / PAGE_BLOCK];
        uint64_t cells = count - i < PAGE_BLOCK ? count - i : PAGE_BLOCK;
        if (block != NULL) {
            copy_cells(out + i, block->cells, cells);
            continue;
        }
        for (uint64_t j = i; j < i + cells; j++) {
            out[j] = (struct page_cell){.state = (uint8_t)start};
        }
    }
}
