/* Tests that a snapshot has each changed page, whatever its digest, and leaves out the others. */
#include "mmu/guest_snapshot.h"

#include "tests/lib/twin_pages.h"

#define PAGES 512U
#define FRAME 3U

struct guest {
    struct host_memory *host;
    struct vm_memory *memory;
    struct guest_mmu *mmu;
    struct guest_snapshot_base *base;
};

static struct guest guest_open(struct page_pool *pool)
{
    struct guest guest = {.host = host_memory_new(pool, 4 * MMU_LARGE_BYTES)};
    guest.memory = vm_memory_new(
        &(struct vm_memory_options){.host = guest.host, .page_count = PAGES, .resident = true});
    guest.mmu = guest_mmu_new(&(struct guest_mmu_options){.memory = guest.memory});
    guest.base = guest_snapshot_base_new(guest.mmu);
    return guest;
}

static void guest_close(const struct guest *guest)
{
    guest_snapshot_base_free(guest->base);
    guest_mmu_free(guest->mmu);
    vm_memory_close(guest->memory);
    host_memory_free(guest->host);
}

/* Fills the frame with a handle, as a disk does, or else through a pointer, as a processor does. */
static void store(const struct guest *guest, const uint8_t *bytes, bool as_handle)
{
    struct guest_mmu_result place;
    if (as_handle) {
        guest_mmu_dma_put(guest->mmu, FRAME,
                          page_literal(guest_mmu_pages(guest->mmu), bytes, PAGE_BYTES));
    } else {
        cr_assert_eq(
            guest_mmu_access(guest->mmu, (uint64_t)FRAME * PAGE_BYTES, GUEST_WRITE, false, &place),
            GUEST_MMU_READY);
        memcpy(place.host, bytes, PAGE_BYTES);
    }
}

/* Loads a snapshot of one guest into the other, and returns the number of its pages. */
static size_t copy_snapshot(const struct guest *from, const struct guest *to)
{
    const uint8_t *pages[PAGES] = {0};
    struct state_writer out = {0};
    struct state_reader in;
    const size_t count = guest_snapshot_save_ram(from->mmu, from->base, &out, pages);
    state_reader_init(&in, out.bytes, out.length);
    guest_snapshot_load_ram(to->mmu, to->base, &in, pages[0]);
    state_writer_close(&out);
    return count;
}

Test(guest_snapshot, has_a_page_that_became_its_twin)
{
    struct page_pool *pool = page_pool_new();
    for (uint32_t row = 0; row < 4 * TWIN_KINDS; row++) {
        const struct twins twins = twins_of((enum twin_kind)(row / 4));
        const struct guest saver = guest_open(pool), loader = guest_open(pool);
        for (uint32_t i = 0; i < 2; i++) {
            uint8_t loaded[PAGE_BYTES];
            store(&saver, twins.bytes[i], (row >> i & 1) != 0);
            cr_expect_eq(copy_snapshot(&saver, &loader), 1, "row %u", row);
            cr_expect_eq(copy_snapshot(&saver, &loader), 0, "row %u", row);
            cr_expect_eq(copy_snapshot(&loader, &saver), 0, "row %u", row);
            vm_memory_peek_bytes(loader.memory, (struct gpa){(uint64_t)FRAME * PAGE_BYTES},
                                 PAGE_BYTES, loaded);
            cr_expect_arr_eq(loaded, twins.bytes[i], PAGE_BYTES, "row %u", row);
        }
        guest_close(&saver);
        guest_close(&loader);
    }
    cr_expect_eq(page_pool_live(pool), 0);
    page_pool_close(pool);
}
