/* cpu/devices/balloon_pages.c - the bitmap of a balloon. */
#include "cpu/devices/balloon_pages.h"

#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

static uint32_t map_bytes(const struct balloon_pages *pages)
{
    return (pages->ram_pages + 7) / 8;
}

void balloon_pages_init(struct balloon_pages *pages, struct guest_mmu *memory,
                        const struct board_balloon_host *host)
{
    *pages = (struct balloon_pages){
        .memory = memory,
        .host = *host,
        .ram_pages = (uint32_t)(guest_mmu_ram_bytes(memory) >> MMU_PAGE_SHIFT),
    };
    pages->map = checked_calloc(1, map_bytes(pages));
}

void balloon_pages_close(struct balloon_pages *pages)
{
    free(pages->map);
}

bool balloon_pages_hold(const struct balloon_pages *pages, uint64_t page)
{
    return page < pages->ram_pages && (pages->map[page / 8] >> page % 8 & 1) != 0;
}

void balloon_pages_move(struct balloon_pages *pages, uint32_t page, bool inwards)
{
    const struct gpa gpa = {(uint64_t)page << MMU_PAGE_SHIFT};
    if (balloon_pages_hold(pages, page) == inwards ||
        (inwards && !guest_mmu_is_ram(pages->memory, gpa, MMU_PAGE_BYTES))) {
        return;
    }
    pages->map[page / 8] ^= (uint8_t)(1u << page % 8);
    pages->count = inwards ? pages->count + 1 : pages->count - 1;
    if (inwards) {
        guest_mmu_dma_put(pages->memory, page, page_zero());
    }
}

void balloon_pages_reset(struct balloon_pages *pages)
{
    pages->was_reset = pages->count > 0;
    (void)balloon_pages_settle(pages);
}

bool balloon_pages_settle(struct balloon_pages *pages)
{
    if (pages->was_reset && pages->host.allows(pages->host.context, pages->count)) {
        memset(pages->map, 0, map_bytes(pages));
        pages->count = 0;
        pages->was_reset = false;
        pages->host.resized(pages->host.context, 0);
    }
    return !pages->was_reset;
}

void balloon_pages_save(const struct balloon_pages *pages, struct state_writer *writer)
{
    for (uint32_t i = 0; i < map_bytes(pages); i++) {
        state_put_u8(writer, pages->map[i]);
    }
}

void balloon_pages_load(struct balloon_pages *pages, struct state_reader *reader)
{
    for (uint32_t i = 0; i < map_bytes(pages); i++) {
        pages->map[i] = state_get_u8(reader);
    }
    pages->count = 0;
    for (uint32_t page = 0; page < pages->ram_pages; page++) {
        pages->count += balloon_pages_hold(pages, page);
    }
}
