/* Walks step by step, and what shadow tables cost: on hand-made tables whose references one can count. */
#include "mmu/guest_mmu.h"
#include "vm/vm_walk.h"

#include <criterion/criterion.h>
#include <string.h>

#define PAGES     4096u /* 16 MiB */
#define DIRECTORY 0x10000u
#define TABLE     0x11000u
#define DATA      0x00777000u
#define LINEAR    0x08403000u /* entries 33 and 3 */
#define LARGE     0x0c000000u /* entry 48: 4 MiB at 8 MiB */
#define P         1u
#define W         2u
#define U         4u
#define A         0x20u
#define D         0x40u

struct fixture {
    struct page_pool *pages;
    struct host_memory *host;
    struct vm_memory *vm;
    struct guest_mmu *mmu;
};

static void poke(struct fixture *f, uint32_t gpa, uint32_t value)
{
    cr_assert(guest_mmu_dma_write(f->mmu, (struct gpa){gpa}, &value, sizeof value));
}

static uint32_t peek(struct fixture *f, uint32_t gpa)
{
    uint32_t value = 0;
    cr_assert(guest_mmu_dma_read(f->mmu, (struct gpa){gpa}, &value, sizeof value));
    return value;
}

/* Takes CR3 up again, which empties the TLB; returns what the exit cost. */
static sim_time load_cr3(struct fixture *f, uint32_t cr3)
{
    sim_time ns = 0;
    struct guest_paging_registers registers = {.cr0 = 0x80010001, .cr3 = cr3, .cr4 = 0x10};
    cr_assert(guest_mmu_set_registers(f->mmu, &registers, &ns));
    return ns;
}

static void make(struct fixture *f, enum second_level_format format, enum guest_paging paging)
{
    *f = (struct fixture){.pages = page_pool_new()};
    f->host = host_memory_new(f->pages, 32 * MMU_LARGE_BYTES);
    f->vm = vm_memory_new(&(struct vm_memory_options){
        .host = f->host, .page_count = PAGES, .format = format, .resident = true});
    f->mmu = guest_mmu_new(&(struct guest_mmu_options){.memory = f->vm, .paging = paging});
    poke(f, DIRECTORY + 33 * 4, TABLE | P | W | U);
    poke(f, DIRECTORY + 48 * 4, 0x800000 | P | W | U | 0x80);
    poke(f, TABLE + 3 * 4, DATA | P | W);
    (void)load_cr3(f, DIRECTORY);
}

static void close(struct fixture *f)
{
    guest_mmu_check(f->mmu);
    guest_mmu_free(f->mmu);
    vm_memory_check(f->vm);
    vm_memory_close(f->vm);
    cr_assert_eq(host_memory_free_bytes(f->host), host_memory_bytes(f->host));
    host_memory_free(f->host);
    page_pool_close(f->pages);
}

/* What is in use goes with the host's power, whoever has it. */
static void lose_power(struct fixture *f)
{
    host_memory_reset(f->host);
    guest_mmu_free(f->mmu);
    vm_memory_close(f->vm);
    cr_assert_eq(host_memory_free_bytes(f->host), host_memory_bytes(f->host));
    host_memory_free(f->host);
    page_pool_close(f->pages);
}

/* All second-level leaves small: as they are after each range was stored to while logging is on. */
static void split_all(struct fixture *f)
{
    for (uint64_t range = 0; range < PAGES / MMU_LARGE_PAGES; range++) {
        cr_assert(
            second_level_split(vm_memory_tables(f->vm), (struct gpa){range << MMU_LARGE_SHIFT}));
    }
}

Test(guest_walk, as_many_references_as_the_tables_have_levels)
{
    static const struct {
        uint32_t linear;
        bool split;
        uint32_t references;
    } cases[] = {{LINEAR, true, 14}, {LINEAR, false, 11}, {LARGE, true, 9}, {LARGE, false, 7}};
    for (uint32_t format = 0; format < 2; format++) {
        for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
            struct fixture f;
            struct guest_walk walk;
            struct guest_mmu_result out;
            make(&f, (enum second_level_format)format, GUEST_PAGING_SECOND_LEVEL);
            if (cases[i].split) {
                split_all(&f);
            }
            guest_mmu_walk(f.mmu, cases[i].linear, GUEST_READ, false, &walk);
            cr_assert_eq(walk.references, cases[i].references, "case %zu: %u", i, walk.references);
            cr_assert_eq(walk.count, walk.references);
            cr_assert(!walk.exits && !walk.in_tlb);
            cr_assert_eq(guest_mmu_access(f.mmu, cases[i].linear, GUEST_READ, false, &out),
                         GUEST_MMU_READY);
            cr_assert_eq(out.references, cases[i].references);
            guest_mmu_walk(f.mmu, cases[i].linear, GUEST_READ, false, &walk);
            cr_assert(walk.in_tlb);
            close(&f);
        }
    }
}

/* Each step of the longest walk, in order, with the flags that it sets. Nothing of it happens. */
Test(guest_walk, steps_of_a_store)
{
    struct fixture f;
    struct guest_walk walk;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SECOND_LEVEL);
    split_all(&f);
    guest_mmu_walk(f.mmu, LINEAR + 0x123, GUEST_WRITE, false, &walk);
    cr_assert_eq(walk.count, 14);
    for (uint32_t i = 0; i < 14; i++) {
        const struct guest_walk_step *step = &walk.steps[i];
        bool guest = i == 4 || i == 9;
        cr_assert_eq(step->table, i == 4   ? GUEST_WALK_PD
                                  : i == 9 ? GUEST_WALK_PT
                                           : GUEST_WALK_SECOND);
        cr_assert_eq(step->level, i == 4 ? 2 : i == 9 ? 1 : 4 - i % 5);
        cr_assert_eq(step->gpa.v, i < 5    ? DIRECTORY + 33 * 4
                                  : i < 10 ? TABLE + 3 * 4
                                           : DATA + 0x123);
        cr_assert(guest || step->index == (step->spa.v & 4095) / 8);
    }
    cr_assert_eq(walk.steps[4].before, TABLE | P | W | U);
    cr_assert_eq(walk.steps[4].after, TABLE | P | W | U | A);
    cr_assert_eq(walk.steps[9].after, DATA | P | W | A | D);
    cr_assert((walk.steps[13].after & SECOND_LEVEL_EPT_DIRTY) != 0);
    cr_assert_eq(walk.gpa.v, DATA + 0x123);
    cr_assert_eq(walk.spa.v, vm_memory_frame(f.vm, DATA >> 12).v + 0x123);
    cr_assert_eq(peek(&f, TABLE + 12), DATA | P | W);
    close(&f);
}

/* A page that is logged refuses the store at the last reference; a page that is not there stops the guest's own walk. */
Test(guest_walk, stops_where_the_hardware_does)
{
    static const struct {
        enum second_level_format format;
        uint64_t reason;
    } cases[] = {{SECOND_LEVEL_EPT, 0x1aa}, {SECOND_LEVEL_NPT, UINT64_C(0x100000007)}};
    for (size_t i = 0; i < 2; i++) {
        struct fixture f;
        struct guest_walk walk;
        make(&f, cases[i].format, GUEST_PAGING_SECOND_LEVEL);
        /* The tables are marked already, so that the walk reads them only. */
        poke(&f, DIRECTORY + 33 * 4, TABLE | P | W | U | A);
        poke(&f, TABLE + 3 * 4, DATA | P | W | A | D);
        dirty_log_start(vm_memory_log(f.vm));
        guest_mmu_begin(f.mmu);
        guest_mmu_walk(f.mmu, LINEAR, GUEST_WRITE, false, &walk);
        cr_assert(walk.exits);
        cr_assert_eq(walk.references, 11);
        cr_assert_eq(walk.exit_reason, cases[i].reason, "%llx",
                     (unsigned long long)walk.exit_reason);
        cr_assert_eq(walk.answer, GUEST_MMU_READY);
        guest_mmu_walk(f.mmu, LINEAR + 0x1000, GUEST_WRITE, true, &walk);
        cr_assert_eq(walk.answer, GUEST_MMU_FAULT);
        cr_assert_eq(walk.error_code, 6);
        cr_assert_eq(walk.references, 8);
        cr_assert(!walk.exits);
        dirty_log_stop(vm_memory_log(f.vm));
        close(&f);
    }
}

/* What another kind of host would read, on the same guest; nothing is left of the attempt. */
Test(guest_walk, on_other_hosts)
{
    static const struct {
        enum vm_walk_paging paging;
        uint32_t small,
            large; /* references with the second level's leaves small, and for a page of 4 MiB */
    } cases[] = {{VM_WALK_EPT, 14, 9}, {VM_WALK_NPT, 14, 9}, {VM_WALK_SHADOW, 2, 2}};
    struct fixture f;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SECOND_LEVEL);
    split_all(&f);
    uint32_t literals = page_pool_live(f.pages);
    for (size_t i = 0; i < 3; i++) {
        struct vm_walk walk;
        struct vm_walk_request request = {
            .memory = f.vm, .mmu = f.mmu, .paging = cases[i].paging, .linear = LINEAR};
        vm_walk_take(&request, &walk);
        cr_assert_eq(walk.walk.references, cases[i].small, "case %zu: %u", i, walk.walk.references);
        cr_assert_eq(walk.walk.gpa.v, DATA);
        cr_assert_eq(walk.guest, VM_WALK_TWO_LEVEL);
        cr_assert_eq(walk.cycles, cases[i].small * 10);
        request.linear = LARGE;
        vm_walk_take(&request, &walk);
        cr_assert_eq(walk.walk.references, cases[i].large, "case %zu: %u", i, walk.walk.references);
        request.linear = 0;
        request.user = true;
        vm_walk_take(&request, &walk);
        cr_assert_eq(walk.walk.answer, GUEST_MMU_FAULT);
        cr_assert_eq(walk.walk.error_code, 4);
    }
    cr_assert_eq(peek(&f, TABLE + 12), DATA | P | W);
    cr_assert_leq(page_pool_live(f.pages), literals + 4, "copies of pages that were looked at");
    close(&f);
}

/* ---- shadow tables -------------------------------------------------------------------------------------------------------------------- */

static struct guest_mmu_result access_ready(struct fixture *f, uint32_t linear,
                                            enum guest_access access)
{
    struct guest_mmu_result out;
    cr_assert_lt(guest_mmu_access(f->mmu, linear, access, false, &out), GUEST_MMU_DEVICE);
    return out;
}

Test(shadow_paging, costs_its_exits_and_two_references)
{
    const struct guest_mmu_costs *costs = &guest_mmu_costs_default;
    struct fixture f;
    struct guest_walk walk;
    struct guest_mmu_statistics statistics;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SHADOW);
    /* Nothing is shadowed: the walk shows the entry that is missing, and what the hypervisor then reads. */
    guest_mmu_walk(f.mmu, LINEAR, GUEST_READ, false, &walk);
    cr_assert(walk.exits);
    cr_assert_eq(walk.count - walk.references, 2);
    cr_assert_eq(access_ready(&f, LINEAR, GUEST_READ).host_ns, costs->shadow_fault_ns);
    /* The tables of a CR3 that was there before are found again. */
    cr_assert_eq(load_cr3(&f, DIRECTORY), costs->switch_ns);
    struct guest_mmu_result out = access_ready(&f, LINEAR, GUEST_READ);
    cr_assert_eq(out.host_ns, 0);
    cr_assert_eq(out.references, 2);
    guest_mmu_walk(f.mmu, LINEAR, GUEST_READ, false, &walk);
    cr_assert_eq(walk.count, 2);
    cr_assert_eq(walk.references, 2);
    cr_assert_eq(walk.spa.v, vm_memory_frame(f.vm, DATA >> 12).v);
    /* The first store makes the guest's entry dirty, and faults for it; the next does not. */
    cr_assert_eq(access_ready(&f, LINEAR, GUEST_WRITE).host_ns, costs->shadow_fault_ns);
    cr_assert_eq(peek(&f, TABLE + 12), DATA | P | W | A | D);
    (void)load_cr3(&f, DIRECTORY);
    cr_assert_eq(access_ready(&f, LINEAR, GUEST_WRITE).host_ns, 0);
    guest_mmu_statistics(f.mmu, &statistics);
    cr_assert_eq(statistics.traced_writes, 0);
    close(&f);
}

/* A store to a table leaves the guest each time, and is seen at once; after a few that nothing was looked up between, the table is the guest's again. */
Test(shadow_paging, follows_tables_that_the_guest_writes)
{
    struct fixture f;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SHADOW);
    const uint32_t window = 34u << 22; /* the table, mapped by another one */
    poke(&f, DIRECTORY + 34 * 4, 0x12000 | P | W);
    poke(&f, 0x12000, TABLE | P | W);
    /* While nothing is shadowed a store to it is like any other. */
    (void)access_ready(&f, LARGE, GUEST_READ);
    cr_assert_eq(access_ready(&f, LARGE, GUEST_WRITE).table, false);
    (void)access_ready(&f, LINEAR, GUEST_READ);
    for (uint32_t i = 1; i <= 3; i++) {
        struct guest_mmu_result out = access_ready(&f, window + 12, GUEST_WRITE);
        cr_assert(out.table);
        cr_assert_gt(out.host_ns, 0);
        uint32_t entry = (DATA + i * 0x1000) | P | W;
        memcpy(out.host, &entry, sizeof entry);
        guest_mmu_table_written(f.mmu, out.gpa, sizeof entry);
        sim_time ns = 0;
        guest_mmu_invalidate(f.mmu, LINEAR, &ns);
        cr_assert_eq(ns, guest_mmu_costs_default.switch_ns);
        cr_assert_eq(access_ready(&f, LINEAR, GUEST_READ).gpa.v, DATA + i * 0x1000);
    }
    uint32_t traced = 0;
    for (uint32_t i = 0; i < 10; i++) {
        struct guest_mmu_result out = access_ready(&f, window + 800, GUEST_WRITE);
        if (out.table) {
            guest_mmu_table_written(f.mmu, out.gpa, 4);
            traced++;
        }
    }
    cr_assert_eq(traced, 4);
    close(&f);
}

/* The TLB may let the processor store to a page that becomes a table: from then on it must not. */
Test(shadow_paging, a_page_that_becomes_a_table_is_traced)
{
    struct fixture f;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SHADOW);
    poke(&f, DIRECTORY + 50 * 4, DATA | P | W); /* what is data at LINEAR is a table there */
    poke(&f, DATA + 5 * 4, 0x00555000 | P | W);
    (void)access_ready(&f, LINEAR, GUEST_WRITE);
    const struct guest_tlb_entry *entry =
        &guest_mmu_tlb(f.mmu)->supervisor[guest_tlb_index(guest_tlb_shape(false), LINEAR)];
    cr_assert_eq(entry->write, LINEAR);
    cr_assert_eq(access_ready(&f, (50u << 22) + 0x5000, GUEST_READ).gpa.v, 0x00555000);
    cr_assert_eq(entry->write, GUEST_TLB_NONE);
    cr_assert_eq(entry->read, LINEAR);
    cr_assert(access_ready(&f, LINEAR, GUEST_WRITE).table);
    close(&f);
}

/* Its tables went with the host's memory. */
Test(shadow_paging, power_is_lost)
{
    struct fixture f;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SHADOW);
    (void)access_ready(&f, LINEAR, GUEST_WRITE);
    lose_power(&f);
}

/* No room for tables: each miss is a fault, and nothing else changes. */
Test(shadow_paging, works_without_memory_for_tables)
{
    struct fixture f;
    struct spa taken[8 * MMU_LARGE_PAGES];
    uint32_t count = 0;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SHADOW);
    for (struct spa region; host_memory_free_bytes(f.host) > 0;) {
        cr_assert(host_memory_take_region(f.host, &region));
    }
    while (host_memory_take_frame(f.host, &taken[count])) {
        count++;
    }
    for (uint32_t i = 0; i < 5; i++) {
        struct guest_mmu_result out = access_ready(&f, LINEAR, GUEST_READ);
        cr_assert_eq(out.gpa.v, DATA);
        cr_assert_eq(out.host_ns, guest_mmu_costs_default.shadow_fault_ns);
    }
    /* One frame is not enough for directory and table. */
    host_memory_give_frame(f.host, taken[--count]);
    (void)access_ready(&f, LINEAR, GUEST_READ);
    host_memory_give_frame(f.host, taken[--count]);
    (void)access_ready(&f, LINEAR, GUEST_READ);
    cr_assert_eq(access_ready(&f, LINEAR, GUEST_READ).host_ns, 0);
    guest_mmu_check(f.mmu);
    lose_power(&f);
}

/* ---- what a processor drops ------------------------------------------------------------------------------------------------------------- */

Test(guest_walk, global_pages_outlive_cr3_and_large_ones_go_at_once)
{
    struct fixture f;
    sim_time ns = 0;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SECOND_LEVEL);
    poke(&f, TABLE + 5 * 4, DATA | P | W | 0x100);
    struct guest_paging_registers registers = {.cr0 = 0x80010001, .cr3 = DIRECTORY, .cr4 = 0x90};
    const struct guest_tlb_entry *tlb = guest_mmu_tlb(f.mmu)->supervisor;
    cr_assert(guest_mmu_set_registers(f.mmu, &registers, &ns));
    (void)access_ready(&f, LINEAR, GUEST_WRITE);
    (void)access_ready(&f, LINEAR + 0x2000, GUEST_WRITE);
    cr_assert(guest_mmu_set_registers(f.mmu, &registers, &ns));
    cr_assert_eq(tlb[guest_tlb_index(guest_tlb_shape(false), LINEAR)].read, GUEST_TLB_NONE);
    cr_assert_eq(tlb[guest_tlb_index(guest_tlb_shape(false), LINEAR + 0x2000)].write,
                 LINEAR + 0x2000);
    guest_mmu_watch_code(f.mmu, DATA >> 12);
    cr_assert_eq(tlb[guest_tlb_index(guest_tlb_shape(false), LINEAR + 0x2000)].write,
                 GUEST_TLB_NONE);
    registers.cr4 = 0x10;
    cr_assert(guest_mmu_set_registers(f.mmu, &registers, &ns));
    cr_assert_eq(tlb[guest_tlb_index(guest_tlb_shape(false), LINEAR + 0x2000)].read,
                 GUEST_TLB_NONE);
    (void)access_ready(&f, LARGE + 0x5000, GUEST_READ);
    (void)access_ready(&f, LINEAR, GUEST_READ);
    guest_mmu_invalidate(f.mmu, LARGE + 0x300000, &ns);
    cr_assert_eq(tlb[guest_tlb_index(guest_tlb_shape(false), LARGE + 0x5000)].read, GUEST_TLB_NONE);
    cr_assert_eq(tlb[guest_tlb_index(guest_tlb_shape(false), LINEAR)].read, LINEAR);
    cr_assert_eq(ns, 0);
    close(&f);
}

static void count_shown(void *context, uint64_t linear, enum guest_access access, bool user,
                        const struct guest_walk *walk)
{
    uint32_t *shown = context;
    cr_assert(linear == LINEAR && access == GUEST_READ && !user);
    cr_assert_eq(walk->references, 11);
    ++*shown;
}

Test(guest_walk, one_miss_in_so_many_is_shown)
{
    struct fixture f;
    uint32_t shown = 0;
    sim_time ns = 0;
    make(&f, SECOND_LEVEL_EPT, GUEST_PAGING_SECOND_LEVEL);
    guest_mmu_observe(f.mmu, count_shown, &shown);
    for (uint32_t i = 0; i < 3 * GUEST_MMU_SHOWN; i++) {
        guest_mmu_invalidate(f.mmu, LINEAR, &ns);
        (void)access_ready(&f, LINEAR, GUEST_READ);
    }
    cr_assert_eq(shown, 3);
    guest_mmu_observe(f.mmu, NULL, NULL);
    close(&f);
}

/* ---- four levels ---- */

#define HIGH UINT64_C(0xffff800040403000) /* entries 256, 1, 2 and 3 */
#define PML4 0x20000u

/* Each table has one entry. `extra` is added to that of one level, from the top. */
static void make_four(struct fixture *f, enum second_level_format format, uint32_t level,
                      uint64_t extra)
{
    static const uint32_t indices[4] = {256, 1, 2, 3};
    sim_time ns = 0;
    make(f, format, GUEST_PAGING_SECOND_LEVEL);
    for (uint32_t i = 0; i < 4; i++) {
        uint64_t entry =
            ((i < 3 ? PML4 + (i + 1) * 4096 : DATA) | P | W | U) ^ (i == level ? extra : 0);
        cr_assert(
            guest_mmu_dma_write(f->mmu, (struct gpa){PML4 + i * 4096 + indices[i] * 8}, &entry, 8));
    }
    const struct guest_paging_registers registers = {
        .cr0 = 0x80010001, .cr3 = PML4, .cr4 = 0x20, .efer = GUEST_EFER_LMA | GUEST_EFER_NXE};
    cr_assert(guest_mmu_set_registers(f->mmu, &registers, &ns));
}

Test(guest_walk, each_of_four_levels_can_refuse)
{
    static const struct {
        uint64_t flipped;
        enum guest_access access;
        uint32_t error_code;
    } cases[] = {{P, GUEST_READ, 4},
                 {W, GUEST_WRITE, 7},
                 {U, GUEST_READ, 5},
                 {UINT64_C(1) << 63, GUEST_EXECUTE, 0x15},
                 {UINT64_C(1) << 51, GUEST_READ, 0xd}};
    for (uint32_t i = 0; i < 4 * sizeof cases / sizeof *cases; i++) {
        struct fixture f;
        struct guest_walk walk;
        struct guest_mmu_result out;
        make_four(&f, SECOND_LEVEL_EPT, i % 4, cases[i / 4].flipped);
        guest_mmu_walk(f.mmu, HIGH, cases[i / 4].access, true, &walk);
        cr_assert_eq(guest_mmu_access(f.mmu, HIGH, cases[i / 4].access, true, &out),
                     GUEST_MMU_FAULT, "case %u", i);
        cr_assert(out.error_code == cases[i / 4].error_code && walk.error_code == out.error_code,
                  "case %u", i);
        cr_assert_eq(walk.references, out.references);
        cr_assert_eq(peek(&f, PML4 + 256 * 8) & A, 0);
        close(&f);
    }
}

Test(guest_walk, four_levels_cost_19_references_and_15_with_a_large_page)
{
    for (uint32_t i = 0; i < 4; i++) {
        struct fixture f;
        struct guest_walk walk;
        struct guest_mmu_result out;
        bool large = i / 2 != 0;
        make_four(&f, i % 2 == 0 ? SECOND_LEVEL_EPT : SECOND_LEVEL_NPT, 2,
                  large ? (PML4 + 3 * 4096) ^ 0x600080 : 0);
        guest_mmu_walk(f.mmu, HIGH + 5, GUEST_WRITE, true, &walk);
        cr_assert_eq(guest_mmu_access(f.mmu, HIGH + 5, GUEST_WRITE, true, &out), GUEST_MMU_READY);
        cr_assert(out.gpa.v == (large ? 0x603005 : DATA + 5) && walk.gpa.v == out.gpa.v);
        cr_assert(out.references == (large ? 15 : 19) && walk.references == out.references);
        cr_assert_eq(peek(&f, PML4 + 256 * 8) & (A | D), A);
        cr_assert_eq(peek(&f, large ? PML4 + 2 * 4096 + 16 : PML4 + 3 * 4096 + 24) & (A | D),
                     A | D);
        guest_mmu_check(f.mmu);
        close(&f);
    }
}

Test(guest_walk, a_page_of_1_gib_costs_11_references_and_goes_with_any_of_its_addresses)
{
    struct fixture f;
    struct guest_walk walk;
    struct guest_mmu_result out;
    sim_time ns = 0;
    make_four(&f, SECOND_LEVEL_EPT, 1, (PML4 + 2 * 4096) ^ 0x80);
    guest_mmu_walk(f.mmu, HIGH + 5, GUEST_WRITE, true, &walk);
    cr_assert_eq(guest_mmu_access(f.mmu, HIGH + 5, GUEST_WRITE, true, &out), GUEST_MMU_READY);
    cr_assert(out.gpa.v == 0x403005 && walk.gpa.v == out.gpa.v && walk.page_bytes == 1u << 30);
    cr_assert(out.references == 11 && walk.references == out.references);
    cr_assert_eq(peek(&f, PML4 + 4096 + 8) & (A | D), A | D);
    for (uint64_t away = 1u << 30; away >= 1u << 29; away /= 2) {
        guest_mmu_invalidate(f.mmu, HIGH + away, &ns);
        guest_mmu_walk(f.mmu, HIGH, GUEST_READ, true, &walk);
        cr_assert_eq(walk.in_tlb, away == 1u << 30);
    }
    close(&f);

    /* Its address has 30 clear bits, and the PML4 has no pages. */
    for (uint32_t level = 0; level < 2; level++) {
        make_four(&f, SECOND_LEVEL_EPT, level, 0x80);
        cr_assert_eq(guest_mmu_access(f.mmu, HIGH, GUEST_READ, true, &out), GUEST_MMU_FAULT);
        cr_assert_eq(out.error_code, 0xd);
        close(&f);
    }
}
