/* A processor's view of memory: paging off and on, faults, devices, ROM, code. */
#include "mmu/guest_mmu.h"

#include <criterion/criterion.h>
#include <string.h>

#define PAGES 1024u /* 4 MiB */

struct fixture {
    struct page_pool *pages;
    struct host_memory *host;
    struct vm_memory *vm;
    struct guest_mmu *mmu;
    uint32_t code_changes;
};

static void on_code(void *context, struct gpa gpa, uint32_t bytes)
{
    (void)gpa;
    (void)bytes;
    ((struct fixture *)context)->code_changes++;
}

static void make(struct fixture *f)
{
    *f = (struct fixture){.pages = page_pool_new()};
    f->host = host_memory_new(f->pages, 16 * MMU_LARGE_BYTES);
    f->vm = vm_memory_new(
        &(struct vm_memory_options){.host = f->host, .page_count = PAGES, .resident = true});
    f->mmu = guest_mmu_new(
        &(struct guest_mmu_options){.memory = f->vm, .code_changed = on_code, .context = f});
}

static void close(struct fixture *f)
{
    guest_mmu_free(f->mmu);
    vm_memory_check(f->vm);
    vm_memory_close(f->vm);
    host_memory_free(f->host);
    page_pool_close(f->pages);
}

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

Test(guest_mmu, without_paging_addresses_are_physical)
{
    struct fixture f;
    struct guest_mmu_result out;
    make(&f);
    cr_assert_eq(guest_mmu_access(f.mmu, 0x1234, GUEST_WRITE, false, &out), GUEST_MMU_READY);
    *out.host = 0x5a;
    cr_assert_eq(peek(&f, 0x1234) & 0xff, 0x5a);
    const struct guest_tlb_entry *entry =
        &guest_mmu_tlb(f.mmu)->supervisor[guest_tlb_index(guest_tlb_shape(false), 0x1234)];
    cr_assert_eq(entry->write, 0x1000);
    cr_assert_eq(entry->read, 0x1000);
    cr_assert_eq(*(uint8_t *)(entry->host + 0x1234), 0x5a);
    cr_assert_eq(guest_mmu_access(f.mmu, PAGES << 12, GUEST_READ, false, &out), GUEST_MMU_DEVICE);
    cr_assert_eq(out.gpa.v, PAGES << 12);
    guest_mmu_set_hole(f.mmu, 0xa0, 0xbf);
    guest_mmu_set_rom(f.mmu, 0xf0, 0xff);
    cr_assert_eq(guest_mmu_access(f.mmu, 0xa0010, GUEST_WRITE, false, &out), GUEST_MMU_DEVICE);
    cr_assert_eq(guest_mmu_access(f.mmu, 0xf0010, GUEST_WRITE, false, &out), GUEST_MMU_ONCE);
    *out.host = 1;
    cr_assert_eq(peek(&f, 0xf0010), 0);
    close(&f);
}

#define PDE_AT 0x10000u
#define PTE_AT 0x11000u

/* Linear 0x00400000 + n pages is what entry n of one table says. */
static void page_on(struct fixture *f, uint32_t pde, uint32_t cr0)
{
    sim_time ns = 0;
    poke(f, PDE_AT + 4, pde);
    cr_assert(guest_mmu_set_registers(
        f->mmu, &(struct guest_paging_registers){.cr0 = 0x80000001u | cr0, .cr3 = PDE_AT}, &ns));
}

Test(guest_mmu, two_levels_decide_together)
{
    enum { P = 1, W = 2, U = 4 };
    static const struct {
        uint32_t pde, pte, cr0;
        enum guest_access access;
        bool user;
        int32_t error; /* -1: none */
    } cases[] = {
        {0, 0, 0, GUEST_READ, false, 0},
        {P, 0, 0, GUEST_WRITE, true, 6},
        {P, P, 0, GUEST_READ, false, -1},
        {P, P, 0, GUEST_WRITE, false, -1},
        {P, P, 1u << 16, GUEST_WRITE, false, 3},
        {P | W, P, 1u << 16, GUEST_WRITE, false, 3},
        {P | W, P | W, 1u << 16, GUEST_WRITE, false, -1},
        {P | W, P | W, 0, GUEST_READ, true, 5},
        {P | W | U, P | W, 0, GUEST_READ, true, 5},
        {P | W | U, P | W | U, 0, GUEST_WRITE, true, -1},
        {P | U, P | W | U, 0, GUEST_WRITE, true, 7},
        {P | U, P | W | U, 0, GUEST_EXECUTE, true, -1},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct fixture f;
        struct guest_mmu_result out;
        make(&f);
        poke(&f, PTE_AT + 4 * 3, cases[i].pte != 0 ? 0x77000u | cases[i].pte : 0);
        page_on(&f, cases[i].pde != 0 ? PTE_AT | cases[i].pde : 0, cases[i].cr0);
        enum guest_mmu_answer answer =
            guest_mmu_access(f.mmu, 0x403010, cases[i].access, cases[i].user, &out);
        cr_assert_eq(answer, cases[i].error < 0 ? GUEST_MMU_READY : GUEST_MMU_FAULT, "case %zu", i);
        if (answer == GUEST_MMU_FAULT) {
            cr_assert_eq(out.error_code, (uint32_t)cases[i].error, "case %zu", i);
        } else {
            uint32_t flags = cases[i].access == GUEST_WRITE ? 0x60 : 0x20;
            cr_assert_eq(out.gpa.v, 0x77010);
            cr_assert_eq(peek(&f, PTE_AT + 12), 0x77000u | cases[i].pte | flags);
            cr_assert_eq(peek(&f, PDE_AT + 4), PTE_AT | cases[i].pde | 0x20);
        }
        close(&f);
    }
}

Test(guest_mmu, stores_to_code_are_told)
{
    struct fixture f;
    struct guest_mmu_result out;
    make(&f);
    cr_assert_eq(guest_mmu_access(f.mmu, 0x5000, GUEST_WRITE, false, &out), GUEST_MMU_READY);
    guest_mmu_watch_code(f.mmu, 5);
    cr_assert_eq(guest_mmu_tlb(f.mmu)->supervisor[5].write, GUEST_TLB_NONE);
    cr_assert_eq(guest_mmu_access(f.mmu, 0x5000, GUEST_WRITE, false, &out), GUEST_MMU_ONCE);
    cr_assert(out.code);
    cr_assert_eq(f.code_changes, 0);
    poke(&f, 0x5004, 1);
    guest_mmu_dma_put(f.mmu, 5, page_zero());
    cr_assert_eq(f.code_changes, 2);
    guest_mmu_forget_code(f.mmu, 5);
    cr_assert_eq(guest_mmu_access(f.mmu, 0x5000, GUEST_WRITE, false, &out), GUEST_MMU_READY);
    close(&f);
}
