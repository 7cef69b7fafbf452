/* A processor's memory as devices, loaders and chips see it: DMA, ROM and holes. */
#include "mmu/guest_tlb.h"
#include "mmu/shadow_paging.h"

#include <string.h>

/* The next piece of a transfer that lies in one page; 0: it is not RAM. */
static uint64_t piece(const struct guest_mmu *mmu, struct gpa gpa, uint64_t bytes)
{
    uint64_t left = MMU_PAGE_BYTES - (gpa.v & PAGE_MASK);
    return !guest_is_ram(mmu, gpa.v >> MMU_PAGE_SHIFT) ? 0 : bytes < left ? bytes : left;
}

bool guest_mmu_is_ram(const struct guest_mmu *mmu, struct gpa gpa, uint64_t bytes)
{
    uint64_t part;
    for (; bytes > 0; bytes -= part, gpa.v += part) {
        part = piece(mmu, gpa, bytes);
        if (part == 0) {
            return false;
        }
    }
    return true;
}

bool guest_mmu_dma_read(struct guest_mmu *mmu, struct gpa from, void *to, uint64_t bytes)
{
    if (!guest_mmu_is_ram(mmu, from, bytes)) {
        return false;
    }
    uint8_t *out = to;
    uint64_t part;
    for (; bytes > 0; bytes -= part, from.v += part, out += part) {
        part = piece(mmu, from, bytes);
        memcpy(out, guest_frame_read(mmu, from.v >> MMU_PAGE_SHIFT) + (from.v & PAGE_MASK), part);
    }
    return true;
}

bool guest_mmu_dma_write(struct guest_mmu *mmu, struct gpa to, const void *from, uint64_t bytes)
{
    if (!guest_mmu_is_ram(mmu, to, bytes)) {
        return false;
    }
    const uint8_t *in = from;
    uint64_t part;
    for (; bytes > 0; bytes -= part, to.v += part, in += part) {
        sim_time host_ns = 0; /* the device's, not the guest's */
        part = piece(mmu, to, bytes);
        uint8_t *page = guest_frame_write(mmu, to.v >> MMU_PAGE_SHIFT, &host_ns);
        memcpy(page + (to.v & PAGE_MASK), in, part);
        guest_frame_changed(mmu, to, (uint32_t)part);
    }
    return true;
}

uint64_t guest_mmu_ram_bytes(const struct guest_mmu *mmu)
{
    return mmu->frame_count << MMU_PAGE_SHIFT;
}

struct page_pool *guest_mmu_pages(const struct guest_mmu *mmu)
{
    return vm_memory_pages(mmu->memory);
}

struct page guest_mmu_dma_take(struct guest_mmu *mmu, uint32_t frame)
{
    return page_ref(vm_memory_pages(mmu->memory), vm_memory_load(mmu->memory, frame));
}

void guest_mmu_dma_put(struct guest_mmu *mmu, uint32_t frame, struct page page)
{
    (void)vm_memory_store(mmu->memory, frame, page);
    mmu->siblings->was_put[frame] = true;
}

/* Pages stop being plain RAM. */
static void set_frames(struct guest_mmu *mmu, uint32_t first, uint32_t last, uint8_t kind)
{
    SIM_ASSERT(first <= last);
    for (uint64_t frame = first; frame <= last && frame < mmu->frame_count; frame++) {
        mmu->frames[frame] |= kind;
    }
    for (uint32_t i = 0; i < mmu->siblings->count; i++) {
        struct guest_mmu *sibling = mmu->siblings->all[i];
        guest_tlb_flush(sibling, false);
        if (sibling->shadow != NULL) {
            sim_time host_ns = 0; /* before the guest runs, or on its own request to a chip */
            shadow_paging_switch(sibling, true, &host_ns);
        }
    }
}

void guest_mmu_set_rom(struct guest_mmu *mmu, uint32_t first, uint32_t last)
{
    set_frames(mmu, first, last, FRAME_ROM);
}

void guest_mmu_set_hole(struct guest_mmu *mmu, uint32_t first, uint32_t last)
{
    set_frames(mmu, first, last, FRAME_HOLE);
}
