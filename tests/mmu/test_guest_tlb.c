/* Tests what a large TLB keeps and drops. A kept entry shows in an access that needs no walk. */
#include "mmu/guest_guard.h"
#include "mmu/guest_snapshot.h"

#include <criterion/criterion.h>

/* Each entry of the PML4 leads to the same tables. So the *aliases* of an address, which lie 512 GiB
 * apart, compete for one slot. */
#define PML4 0x1000U
#define PDPT 0x2000U
#define PD   0x3000U
#define PT   0x4000U
#define DATA 0x5000U

/* These addresses all lead to DATA. */
#define SMALL  0U
#define GLOBAL 0x1000U
#define LARGE  (0x200000U + DATA)
#define HUGE   (0x40000000U + DATA)

#define WAYS (GUEST_TLB_VICTIMS + 1)

static struct page_pool *pages;
static struct host_memory *host;
static struct vm_memory *memory;
static struct guest_mmu *mmu;

static uint64_t alias(uint64_t linear, uint64_t number)
{
    return linear + (number << 39);
}

static void poke(uint32_t table, uint32_t index, uint64_t entry)
{
    cr_assert(guest_mmu_dma_write(mmu, (struct gpa){table + (8 * index)}, &entry, sizeof entry));
}

static void load_cr3(void)
{
    const struct guest_paging_registers registers = {
        .cr0 = 0x80010001, .cr3 = PML4, .cr4 = 0xa0, .efer = GUEST_EFER_LMA};
    sim_time ns = 0;
    cr_assert(guest_mmu_set_registers(mmu, &registers, &ns));
}

static void invalidate(uint64_t linear)
{
    sim_time ns = 0;
    guest_mmu_invalidate(mmu, linear, &ns);
}

/* Makes an access, and returns whether it has needed a walk. */
static bool walks(uint64_t linear, enum guest_access access)
{
    struct guest_walk walk;
    struct guest_mmu_result out;
    guest_mmu_walk(mmu, linear, access, false, &walk);
    cr_assert_eq(guest_mmu_access(mmu, linear, access, false, &out), GUEST_MMU_READY);
    cr_assert_eq(out.gpa.v, DATA);
    cr_assert_eq(walk.in_tlb, out.references == 0);
    guest_mmu_check(mmu);
    return out.references > 0;
}

/* Stores to the first `count` aliases, and returns the number of walks. */
static uint32_t store_to_aliases(uint64_t linear, uint32_t count)
{
    uint32_t sum = 0;
    for (uint32_t i = 0; i < count; i++) {
        sum += walks(alias(linear, i), GUEST_WRITE);
    }
    return sum;
}

static void set_up(void)
{
    pages = page_pool_new();
    host = host_memory_new(pages, 4 * MMU_LARGE_BYTES);
    memory = vm_memory_new(
        &(struct vm_memory_options){.host = host, .page_count = 512, .resident = true});
    mmu = guest_mmu_new(&(struct guest_mmu_options){.memory = memory, .has_large_tlb = true});

    for (uint32_t i = 0; i <= WAYS; i++) {
        poke(PML4, i, PDPT | 3);
    }
    poke(PDPT, 0, PD | 3);
    poke(PDPT, 1, 0x83);
    poke(PD, 0, PT | 3);
    poke(PD, 1, 0x83);
    poke(PT, 0, DATA | 3);
    poke(PT, 1, DATA | 0x103);
    load_cr3();
}

static void tear_down(void)
{
    guest_mmu_free(mmu);
    vm_memory_close(memory);
    host_memory_free(host);
    page_pool_close(pages);
}

TestSuite(guest_tlb, .init = set_up, .fini = tear_down);

Test(guest_tlb, pages_of_one_slot_stay_until_the_victims_are_full)
{
    cr_assert_eq(store_to_aliases(SMALL, WAYS), WAYS);
    cr_assert_eq(store_to_aliases(SMALL, WAYS), 0);
    cr_assert(walks(alias(SMALL, WAYS), GUEST_READ));
    cr_assert(!walks(alias(SMALL, 1), GUEST_EXECUTE));
    cr_assert(walks(SMALL, GUEST_READ));
}

Test(guest_tlb, invlpg_drops_all_of_its_page_and_nothing_else)
{
    static const struct {
        uint64_t linear, bytes;
    } cases[] = {{SMALL, 1U << 12}, {GLOBAL, 1U << 12}, {LARGE, 1U << 21}, {HUGE, 1U << 30}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        (void)store_to_aliases(cases[i].linear, 2);
        for (uint32_t which = 0; which < 2; which++) { /* A victim, and then the slot. */
            invalidate(alias(cases[i].linear ^ cases[i].bytes, which));
            cr_assert_eq(store_to_aliases(cases[i].linear, 2), 0, "case %zu", i);
            invalidate(alias(cases[i].linear ^ cases[i].bytes / 2, which));
            cr_assert_eq(walks(cases[i].linear, GUEST_WRITE), which == 0, "case %zu", i);
            cr_assert_eq(walks(alias(cases[i].linear, 1), GUEST_WRITE), which == 1, "case %zu", i);
        }
    }
}

Test(guest_tlb, a_load_of_cr3_keeps_only_global_entries_even_stale_ones)
{
    cr_assert_eq(store_to_aliases(SMALL, 3) + store_to_aliases(GLOBAL, 3), 6);
    poke(PT, 1, 0);
    load_cr3();
    cr_assert_eq(store_to_aliases(SMALL, 3), 3);
    cr_assert_eq(store_to_aliases(GLOBAL, 3), 0);
}

Test(guest_tlb, a_victim_allows_no_more_than_its_slot_would)
{
    struct guest_mmu_result out;
    cr_assert(walks(SMALL, GUEST_READ) && walks(alias(SMALL, 1), GUEST_READ));
    cr_assert_eq(guest_mmu_access(mmu, SMALL, GUEST_READ, true, &out), GUEST_MMU_FAULT);
    cr_assert_eq(store_to_aliases(SMALL, 2), 2);

    guest_mmu_watch_code(mmu, DATA >> MMU_PAGE_SHIFT);
    cr_assert_eq(guest_mmu_access(mmu, SMALL, GUEST_WRITE, false, &out), GUEST_MMU_ONCE);
    cr_assert(out.code && out.references == 0);
    guest_mmu_check(mmu);

    guest_guard_set(mmu, DATA >> MMU_PAGE_SHIFT);
    cr_assert_eq(guest_mmu_access(mmu, alias(SMALL, 1), GUEST_WRITE, false, &out),
                 GUEST_MMU_DEVICE);
}

Test(guest_tlb, a_snapshot_has_just_the_used_entries_and_the_order_of_the_victims)
{
    struct state_writer out = {0};
    struct state_reader in;
    (void)store_to_aliases(SMALL, WAYS);
    guest_snapshot_save_tlb(mmu, &out);
    cr_assert_lt(out.length, 512);

    (void)store_to_aliases(GLOBAL, WAYS);
    state_reader_init(&in, out.bytes, out.length);
    guest_snapshot_load_tlb(mmu, &in);
    state_writer_close(&out);

    cr_assert(walks(alias(GLOBAL, WAYS - 1), GUEST_READ) && walks(GLOBAL, GUEST_READ));
    for (uint32_t i = WAYS; i-- > 0;) {
        cr_assert_eq(walks(alias(SMALL, i), GUEST_WRITE), i == 0);
    }
}
