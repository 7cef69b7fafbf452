/* cpu/devices/dma.c - cuts a guest's buffers into slices of pages. */
#include "cpu/devices/dma.h"

#include "mmu/missing_pages.h"

void dma_to_rope(struct guest_mmu *memory, struct gpa from, uint32_t bytes, struct rope *data)
{
    while (bytes > 0) {
        uint32_t offset = (uint32_t)(from.v % PAGE_BYTES);
        uint32_t part = PAGE_BYTES - offset < bytes ? PAGE_BYTES - offset : bytes;
        struct page page = guest_mmu_dma_take(memory, (uint32_t)(from.v / PAGE_BYTES));
        rope_push(data, guest_mmu_pages(memory), (struct slice){page, offset, part});
        from.v += part;
        bytes -= part;
    }
}

void dma_from_rope(struct guest_mmu *memory, struct gpa to, uint32_t bytes, struct rope *data)
{
    struct page_pool *pages = guest_mmu_pages(memory);
    uint8_t copy[PAGE_BYTES];
    while (bytes > 0 && data->bytes > 0) {
        missing_pages_await(memory, to);
        struct slice slice = rope_take(data, pages, bytes);
        if (to.v % PAGE_BYTES == 0 && slice.length == PAGE_BYTES) {
            guest_mmu_dma_put(memory, (uint32_t)(to.v / PAGE_BYTES), slice.page);
        } else {
            page_copy_out(pages, slice.page, slice.offset, slice.length, copy);
            page_unref(pages, slice.page);
            (void)!guest_mmu_dma_write(memory, to, copy, slice.length);
        }
        to.v += slice.length;
        bytes -= slice.length;
    }
}
