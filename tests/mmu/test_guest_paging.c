/* Random guests that store, change their tables and their registers, while pages are logged: EPT, NPT and shadow tables with each way of logging come to the
 * memory, the faults and the dirty pages of a plain walk (mmu/guest_mmu.h T4, mmu/dirty_log.h D3 and D4). */
#include "tests/lib/random.h"
#include "tests/mmu/plain_guest.h"

#include <criterion/criterion.h>
#include <string.h>

#define TABLES 8u /* the first pages of memory are tables, for all formats */
#define ROM    40u
#define HOLE   41u

static const struct kind {
    const char *name;
    enum second_level_format format;
    enum guest_paging paging;
    enum dirty_log_mechanism mechanism;
} kinds[] = {
    {"EPT, write protection", SECOND_LEVEL_EPT, GUEST_PAGING_SECOND_LEVEL, DIRTY_LOG_WRITE_PROTECT},
    {"EPT, dirty bits", SECOND_LEVEL_EPT, GUEST_PAGING_SECOND_LEVEL, DIRTY_LOG_DIRTY_BITS},
    {"EPT, PML", SECOND_LEVEL_EPT, GUEST_PAGING_SECOND_LEVEL, DIRTY_LOG_PML},
    {"NPT, write protection", SECOND_LEVEL_NPT, GUEST_PAGING_SECOND_LEVEL, DIRTY_LOG_WRITE_PROTECT},
    {"NPT, dirty bits", SECOND_LEVEL_NPT, GUEST_PAGING_SECOND_LEVEL, DIRTY_LOG_DIRTY_BITS},
    {"shadow, write protection", SECOND_LEVEL_EPT, GUEST_PAGING_SHADOW, DIRTY_LOG_WRITE_PROTECT},
    {"shadow, dirty bits", SECOND_LEVEL_EPT, GUEST_PAGING_SHADOW, DIRTY_LOG_DIRTY_BITS},
};
#define KINDS (sizeof kinds / sizeof *kinds)

struct machine {
    struct vm_memory *vm;
    struct guest_mmu *mmu;
    uint64_t references;
};

struct run {
    struct page_pool *pages;
    struct host_memory *host;
    struct machine machines[KINDS];
    struct plain_guest plain;
    uint64_t random;
    uint32_t step;
    uint64_t seed;
    uint32_t faults, stores; /* so that the test sees that it tests something */
};

/* ---- addresses and entries that meet each other often ------------------------------------------------------------------------------- */

static const uint32_t places[] = {0x00000000, 0x00200000, 0x00400000, 0x00600000,
                                  0x40000000, 0xc0200000, 0xffe00000};
static const uint32_t pages_of[] = {0, 1, 2, 511};
#define PLACES (sizeof places / sizeof *places)

static uint32_t some_page(struct run *run)
{
    return places[random_below(&run->random, PLACES)] +
           pages_of[random_below(&run->random, 4)] * 4096;
}

/* An entry that leads somewhere more often than not. */
static uint64_t some_entry(struct run *run, bool pae)
{
    uint64_t draw = random_next(&run->random);
    static const uint32_t most[] = {TABLES, TABLES, 48, PLAIN_PAGES + 2};
    uint64_t page = (draw >> 12) % most[(draw >> 8) % 4];
    uint64_t flags = 1 | (draw >> 30 & 0x166);
    flags |= (draw >> 40) % 4 != 0 ? 6 : 0;
    if ((draw >> 44) % 8 == 0) { /* a large page; sometimes with bits that it must not have */
        flags |= 0x80;
        page = (draw >> 48) % 8 == 0 ? page : pae ? page & 0x600 : page & 0x400;
    }
    flags &= (draw >> 52) % 16 == 0 ? ~UINT64_C(1) : ~UINT64_C(0);
    if (pae && (draw >> 56) % 32 == 0) {
        flags |= UINT64_C(1) << 40;
    }
    return page << 12 | flags;
}

/* ---- what happens, to all machines and to the plain guest ----------------------------------------------------------------------------- */

static void invalidate_all(struct run *run)
{
    sim_time ns = 0;
    for (size_t i = 0; i < KINDS; i++) {
        for (size_t place = 0; place < PLACES; place++) {
            for (size_t page = 0; page < 4; page++) {
                guest_mmu_invalidate(run->machines[i].mmu, places[place] + pages_of[page] * 4096,
                                     &ns);
            }
        }
    }
}

static void device_writes(struct run *run, uint64_t gpa, const void *from, uint32_t bytes)
{
    for (size_t i = 0; i < KINDS; i++) {
        cr_assert(guest_mmu_dma_write(run->machines[i].mmu, (struct gpa){gpa}, from, bytes));
    }
    plain_guest_store(&run->plain, gpa, from, bytes);
    if (gpa < TABLES * MMU_PAGE_BYTES) {
        invalidate_all(run);
    }
}

static void change_entry(struct run *run)
{
    bool pae = (run->plain.registers.cr4 >> 5 & 1) != 0;
    uint32_t linear = some_page(run), width = pae ? 8 : 4;
    uint32_t index = random_below(&run->random, 2) ? linear >> 12 : linear >> (pae ? 21 : 22);
    uint64_t table = random_below(&run->random, TABLES), entry = some_entry(run, pae);
    device_writes(run, table * MMU_PAGE_BYTES + index % (4096 / width) * width, &entry, width);
}

static void change_registers(struct run *run)
{
    uint64_t draw = random_next(&run->random);
    struct guest_paging_registers registers = run->plain.registers;
    registers.cr3 = (uint32_t)(draw % TABLES) << 12;
    if ((draw >> 8) % 4 == 0 || run->step < 300) {
        registers.cr0 =
            (uint32_t)(1 | (draw >> 12 & 1) << 16 | ((draw >> 13) % 8 != 0 ? 1u << 31 : 0));
        registers.cr4 = draw >> 20 & 0xb0;
    }
    bool possible = plain_guest_set_registers(&run->plain, &registers);
    for (size_t i = 0; i < KINDS; i++) {
        sim_time ns = 0;
        cr_assert_eq(guest_mmu_set_registers(run->machines[i].mmu, &registers, &ns), possible);
        cr_assert_eq(ns > 0, possible && kinds[i].paging == GUEST_PAGING_SHADOW);
    }
    invalidate_all(run);
}

/* As a processor does it: by the TLB, or by a call. */
static enum guest_mmu_answer reach(struct machine *machine, uint32_t linear,
                                   enum guest_access access, bool user,
                                   struct guest_mmu_result *out)
{
    struct guest_tlb *tlb = guest_mmu_tlb(machine->mmu);
    const struct guest_tlb_entry *entry =
        &(user ? tlb->user : tlb->supervisor)[guest_tlb_index(tlb->shape, linear)];
    uint64_t tag = access == GUEST_WRITE     ? entry->write
                   : access == GUEST_EXECUTE ? guest_place_page(entry->execute)
                                             : entry->read;
    if (tag == (linear & ~4095u)) {
        *out = (struct guest_mmu_result){
            .host = (uint8_t *)(entry->host + linear),
            .gpa = {(uint64_t)guest_place_frame(entry->execute) << MMU_PAGE_SHIFT |
                    (linear & 4095)}};
        return GUEST_MMU_READY;
    }
    enum guest_mmu_answer answer = guest_mmu_access(machine->mmu, linear, access, user, out);
    machine->references += out->references;
    return answer;
}

static void access_on(struct run *run, size_t i, uint32_t linear, enum guest_access access,
                      bool user, uint32_t value, bool allowed, uint64_t gpa, uint32_t error)
{
    struct machine *machine = &run->machines[i];
    struct guest_mmu_result out;
    enum guest_mmu_answer answer = reach(machine, linear, access, user, &out);
    const char *name = kinds[i].name;
    cr_assert_eq(answer == GUEST_MMU_FAULT, !allowed, "%s, seed %llu, step %u: %08x", name,
                 (unsigned long long)run->seed, run->step, linear);
    if (!allowed) {
        cr_assert_eq(out.error_code, error, "%s, step %u: %x, not %x", name, run->step,
                     out.error_code, error);
        return;
    }
    cr_assert_eq(out.gpa.v, gpa, "%s, seed %llu, step %u: %08x is %llx, not %llx", name,
                 (unsigned long long)run->seed, run->step, linear, (unsigned long long)out.gpa.v,
                 (unsigned long long)gpa);
    cr_assert_eq(answer == GUEST_MMU_DEVICE, !plain_guest_is_ram(&run->plain, gpa));
    if (answer == GUEST_MMU_DEVICE) {
        return;
    }
    if (access == GUEST_WRITE) {
        memcpy(out.host, &value, sizeof value);
        if (out.table) {
            guest_mmu_table_written(machine->mmu, out.gpa, sizeof value);
        }
    } else {
        cr_assert_eq(memcmp(out.host, run->plain.bytes + gpa, sizeof value), 0,
                     "%s, seed %llu, step %u", name, (unsigned long long)run->seed, run->step);
    }
}

static void touch(struct run *run)
{
    uint64_t draw = random_next(&run->random), gpa;
    /* Where entries of tables are that matter, if the page is one. */
    uint32_t linear = some_page(run) + some_page(run) / 4096 % 1024 * 4, error = 0;
    enum guest_access access = (enum guest_access)(draw >> 20) % 3;
    bool user = (draw >> 24 & 1) != 0;
    uint32_t value = (uint32_t)some_entry(run, false);
    if (run->plain.registers.cr0 >> 31 == 0) {
        linear %= (PLAIN_PAGES + 2) * MMU_PAGE_BYTES;
    }
    bool allowed = plain_guest_translate(&run->plain, linear, access, user, &gpa, &error);
    bool changes = false;
    if (allowed && access == GUEST_WRITE && gpa < PLAIN_PAGES * MMU_PAGE_BYTES) {
        if ((draw >> 28 & 3) != 0 && gpa < TABLES * MMU_PAGE_BYTES) {
            memcpy(&value, run->plain.bytes + gpa, sizeof value); /* most leave a table as it is */
        }
        changes = memcmp(run->plain.bytes + gpa, &value, sizeof value) != 0;
        plain_guest_store(&run->plain, gpa, &value, sizeof value);
    }
    for (size_t i = 0; i < KINDS; i++) {
        access_on(run, i, linear, access, user, value, allowed, gpa, error);
    }
    run->faults += !allowed;
    run->stores += allowed && access == GUEST_WRITE;
    if (changes && gpa < TABLES * MMU_PAGE_BYTES) {
        invalidate_all(run);
    }
}

static void harvest(struct run *run)
{
    for (size_t i = 0; i < KINDS; i++) {
        struct vm_memory *vm = run->machines[i].vm;
        uint64_t bitmap[PLAIN_PAGES / 64] = {0}, first = 0;
        sim_time ns = 0;
        if (dirty_log_is_on(vm_memory_log(vm))) {
            dirty_log_harvest(vm_memory_log(vm), bitmap, &ns);
            cr_assert_eq(vm_memory_witness(vm, bitmap, &first), 0, "%s", kinds[i].name);
            for (uint32_t word = 0; word < PLAIN_PAGES / 64; word++) {
                cr_assert_eq(bitmap[word], run->plain.dirty[word],
                             "%s, seed %llu, step %u, pages from %u: %llx, not %llx", kinds[i].name,
                             (unsigned long long)run->seed, run->step, word * 64,
                             (unsigned long long)bitmap[word],
                             (unsigned long long)run->plain.dirty[word]);
            }
        } else {
            vm_memory_watch(vm, true);
            dirty_log_start(vm_memory_log(vm));
        }
        guest_mmu_begin(run->machines[i].mmu);
    }
    memset(run->plain.dirty, 0, sizeof run->plain.dirty);
}

static void stop_logging(struct run *run)
{
    for (size_t i = 0; i < KINDS; i++) {
        if (dirty_log_is_on(vm_memory_log(run->machines[i].vm))) {
            dirty_log_stop(vm_memory_log(run->machines[i].vm));
            vm_memory_watch(run->machines[i].vm, false);
            guest_mmu_begin(run->machines[i].mmu);
        }
    }
}

/* Instructions are decoded here and there, which is nobody's concern but the simulation's: in one machine of two. */
static void decode(struct run *run)
{
    uint32_t frame = (uint32_t)random_below(&run->random, 48);
    for (size_t i = 0; i < KINDS; i += 2) {
        if (random_below(&run->random, 2) != 0) {
            guest_mmu_watch_code(run->machines[i].mmu, frame);
        } else {
            guest_mmu_forget_code(run->machines[i].mmu, frame);
        }
    }
}

/* ---- runs --------------------------------------------------------------------------------------------------------------------------- */

static void run_open(struct run *run, uint64_t seed)
{
    *run = (struct run){.pages = page_pool_new(), .random = seed, .seed = seed};
    run->host = host_memory_new(run->pages, 64 * MMU_LARGE_BYTES);
    plain_guest_open(&run->plain);
    run->plain.pse36 = (seed & 1) != 0;
    run->plain.pat = (seed & 2) != 0;
    for (size_t i = 0; i < KINDS; i++) {
        run->machines[i].vm =
            vm_memory_new(&(struct vm_memory_options){.host = run->host,
                                                      .page_count = PLAIN_PAGES,
                                                      .format = kinds[i].format,
                                                      .mechanism = kinds[i].mechanism,
                                                      .resident = true});
        run->machines[i].mmu = guest_mmu_new(&(struct guest_mmu_options){
            .memory = run->machines[i].vm,
            .paging = kinds[i].paging,
            .pse36 = run->plain.pse36,
            .pat = run->plain.pat,
            .has_large_tlb = (seed & 4) != 0,
        });
        guest_mmu_set_rom(run->machines[i].mmu, ROM, ROM);
        guest_mmu_set_hole(run->machines[i].mmu, HOLE, HOLE);
    }
    run->plain.rom = ROM;
    run->plain.hole = HOLE;
}

static void run_close(struct run *run)
{
    for (size_t i = 0; i < KINDS; i++) {
        struct machine *machine = &run->machines[i];
        guest_mmu_check(machine->mmu);
        vm_memory_check(machine->vm);
        for (uint32_t page = 0; page < PLAIN_PAGES; page++) {
            uint8_t seen[PAGE_BYTES];
            page_copy_out(run->pages, vm_memory_peek(machine->vm, page), 0, PAGE_BYTES, seen);
            cr_assert_eq(memcmp(seen, run->plain.bytes + page * PAGE_BYTES, PAGE_BYTES), 0,
                         "%s, seed %llu, page %u", kinds[i].name, (unsigned long long)run->seed,
                         page);
        }
        guest_mmu_free(machine->mmu);
        vm_memory_close(machine->vm);
    }
    cr_assert_eq(host_memory_free_bytes(run->host), host_memory_bytes(run->host));
    cr_assert_eq(page_pool_live(run->pages), 0);
    host_memory_free(run->host);
    page_pool_close(run->pages);
    plain_guest_close(&run->plain);
}

Test(guest_paging, all_ways_come_to_what_a_plain_walk_says)
{
    uint32_t faults = 0, stores = 0;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct run run;
        run_open(&run, seed);
        for (run.step = 0; run.step < 3000; run.step++) {
            uint64_t what = random_below(&run.random, 100);
            if (what < 6 || run.step < 200) {
                change_entry(&run);
            } else if (what == 6) {
                change_registers(&run);
            } else if (what == 7) {
                harvest(&run);
            } else if (what < 10) {
                decode(&run);
            } else if (what == 10 && random_below(&run.random, 4) == 0) {
                stop_logging(&run);
            } else if (what < 16) {
                invalidate_all(&run);
            } else {
                touch(&run);
            }
        }
        faults += run.faults;
        stores += run.stores;
        /* What was decoded costs a guest nothing: EPT's first two machines differ in that, and in their logs. */
        cr_assert_eq(run.machines[0].references, run.machines[1].references);
        run_close(&run);
    }
    cr_assert_gt(faults, 5000);
    cr_assert_gt(stores, 5000);
}
