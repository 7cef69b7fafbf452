#include "tests/cpu/x86_host/own_machine.h"

#include "cpu/float/x87_private.h"

#include <criterion/criterion.h>
#include <string.h>

/* What the guest's kernel would have, at linear addresses that the host's process has for itself: cases that reach for them are left out. */
#define SYSTEM_AT    HOST_OWN_FIRST
#define IDT_AT       0x0000u
#define GDT_AT       0x0800u
#define TSS_AT       0x0c00u
#define LDT_AT       0x0d00u
#define HANDLERS_AT  0x1000u /* one HLT for each vector */
#define STACK_AT     0x3000u /* its end */
#define SYSTEM_PAGES 3u
#define CYCLES_MAX   100000000u

#define KERNEL_CODE 0x10u
#define KERNEL_DATA 0x18u
#define LONG_CODE   0x33u /* of 64-bit programs; here it can be read */
#define NUMBER_DATA 0x7bu /* its limit tells the processor's number */
#define TSS         0x40u
#define LDT         0x50u

#define PRESENT  1u
#define WRITABLE 2u
#define USER     4u

/* Physical pages. Those of code and data are not neighbours. */
enum { DIRECTORY = 4, SYSTEM_TABLE, CODE_TABLE, DATA_TABLE, CODE = 8, DATA = 16, PAGES = 512 };

static void put(struct own_machine *m, uint32_t gpa, const void *bytes, uint32_t count)
{
    cr_assert(guest_mmu_dma_write(m->mmu, (struct gpa){gpa}, bytes, count));
}

static void put32(struct own_machine *m, uint32_t gpa, uint32_t value)
{
    put(m, gpa, &value, sizeof value);
}

static void get(struct own_machine *m, uint32_t gpa, void *bytes, uint32_t count)
{
    cr_assert(guest_mmu_dma_read(m->mmu, (struct gpa){gpa}, bytes, count));
}

static void map(struct own_machine *m, uint32_t linear, uint32_t table, uint32_t page,
                uint32_t flags)
{
    put32(m, DIRECTORY << 12 | linear >> 22 << 2, table << 12 | PRESENT | WRITABLE | USER);
    put32(m, table << 12 | (linear >> 12 & 0x3ff) << 2, page << 12 | flags);
}

/* `attributes`: bits 23:8 of the second doubleword. */
static struct x86_segment describe(struct own_machine *m, uint32_t selector, uint32_t base,
                                   uint32_t limit, uint32_t attributes)
{
    uint32_t at = ((selector & 4) != 0 ? LDT_AT : GDT_AT) + (selector & ~7u);
    uint32_t units = limit >= 0x100000 ? limit >> 12 : limit;
    put32(m, at, base << 16 | (units & 0xffff));
    put32(m, at + 4,
          (base & 0xff000000) | (base >> 16 & 0xff) | attributes << 8 | (units & 0xf0000));
    return (struct x86_segment){base, limit, (uint16_t)selector, (uint16_t)attributes};
}

static void make_tables(struct own_machine *m)
{
    struct x86_segment *segments = m->registers.segments;
    describe(m, KERNEL_CODE, 0, ~0u, 0xc09b);
    describe(m, KERNEL_DATA, 0, ~0u, 0xc093);
    describe(m, LONG_CODE, 0, ~0u, 0xa0fb);
    describe(m, NUMBER_DATA, 0, 0, 0x40f5);
    segments[X86_CS] = describe(m, HOST_FLAT_CODE, 0, ~0u, 0xc0fb);
    segments[X86_SS] = segments[X86_DS] = segments[X86_ES] =
        describe(m, HOST_FLAT_DATA, 0, ~0u, 0xc0f3);
    segments[X86_TR] = describe(m, TSS, SYSTEM_AT + TSS_AT, 0x67, 0x008b);
    segments[X86_LDTR] = describe(m, LDT, SYSTEM_AT + LDT_AT, HOST_SEGMENTS * 8 - 1, 0x0082);
    for (uint32_t i = 1; i < HOST_SEGMENTS; i++)
        m->local[i] = describe(m, HOST_SELECTOR(i), host_segments[i].base, host_segments[i].limit,
                               host_segments[i].attributes);
    put32(m, TSS_AT + 4, SYSTEM_AT + STACK_AT);
    put32(m, TSS_AT + 8, KERNEL_DATA);
    put32(m, TSS_AT + 0x64, 0x68u << 16); /* no I/O bitmap */
    for (uint32_t vector = 0; vector < 256; vector++) {
        uint32_t handler = SYSTEM_AT + HANDLERS_AT + vector;
        bool open = vector == X86_BP || vector == X86_OF_TRAP;
        put32(m, IDT_AT + 8 * vector, KERNEL_CODE << 16 | (handler & 0xffff));
        put32(m, IDT_AT + 8 * vector + 4, (handler & 0xffff0000) | (open ? 0xee00u : 0x8e00u));
        put(m, HANDLERS_AT + vector, "\xf4", 1);
    }
}

static uint8_t breakpoints[0x1000]; /* INT3, wherever no code is */

static void make_pages(struct own_machine *m)
{
    for (uint32_t i = 0; i < SYSTEM_PAGES; i++)
        map(m, SYSTEM_AT + (i << 12), SYSTEM_TABLE, i, PRESENT | WRITABLE);
    for (uint32_t i = 0; i < 2; i++) {
        map(m, HOST_CODE_ADDRESS + (i << 12), CODE_TABLE, CODE + 2 * i, PRESENT | USER);
        put(m, (CODE + 2 * i) << 12, breakpoints, sizeof breakpoints);
    }
    for (uint32_t i = 0; i < 3; i++) {
        map(m, HOST_DATA_ADDRESS + (i << 12), DATA_TABLE, DATA + 2 * i,
            PRESENT | USER | (i < 2 ? WRITABLE : 0));
        put(m, (DATA + 2 * i) << 12, m->pattern + i * 1024, 4096);
    }
}

static void on_code(void *context, struct gpa gpa, uint32_t bytes)
{
    x86_code_changed(((struct own_machine *)context)->cpu, gpa, bytes);
}

static uint32_t no_port(void *context, uint16_t port, uint32_t bytes)
{
    (void)context;
    (void)port;
    (void)bytes;
    return ~0u;
}

void own_machine_open(struct own_machine *m, const uint32_t *pattern)
{
    static const struct x86_bus bus = {.port_read = no_port};
    *m = (struct own_machine){.pages = page_pool_new(), .pattern = pattern};
    memset(breakpoints, 0xcc, sizeof breakpoints);
    m->host = host_memory_new(m->pages, 16 * MMU_LARGE_BYTES);
    m->memory = vm_memory_new(
        &(struct vm_memory_options){.host = m->host, .page_count = PAGES, .resident = true});
    m->mmu = guest_mmu_new(
        &(struct guest_mmu_options){.memory = m->memory, .code_changed = on_code, .context = m});
    m->cpu = x86_new(&(struct x86_options){.model = x86_model_find("intel/pentium3"),
                                           .clock_hz = 100000000,
                                           .memory = m->mmu,
                                           .bus = &bus});
    x86_get_registers(m->cpu, &m->registers);
    make_tables(m);
    make_pages(m);
    m->flat_code = m->registers.segments[X86_CS];
    m->flat_data = m->registers.segments[X86_DS];
    m->registers.gdt = (struct x86_table_register){SYSTEM_AT + GDT_AT, 127};
    m->registers.idt = (struct x86_table_register){SYSTEM_AT + IDT_AT, 0x7ff};
    m->registers.cr0 =
        X86_CR0_PE | X86_CR0_MP | X86_CR0_ET | X86_CR0_NE | X86_CR0_WP | X86_CR0_AM | X86_CR0_PG;
    m->registers.cr3 = DIRECTORY << 12;
    m->registers.cr4 = X86_CR4_OSFXSR;
}

static struct x86_segment segment_of(const struct own_machine *m, uint16_t selector)
{
    if (selector < 4)
        return (struct x86_segment){.selector = selector};
    return (selector & 4) != 0          ? m->local[selector >> 3]
           : selector == HOST_FLAT_CODE ? m->flat_code
                                        : m->flat_data;
}

/* Into one or two pages. */
static void put_code(struct own_machine *m, uint32_t address, const uint8_t *code, uint32_t length)
{
    for (uint32_t i = 0; i < length;) {
        uint32_t offset = address - HOST_CODE_ADDRESS + i, page = offset >> 12;
        uint32_t count = (page + 1) * 0x1000 - offset;
        count = count < length - i ? count : length - i;
        put(m, (CODE + 2 * page) << 12 | (offset & 0xfff), code + i, count);
        i += count;
    }
}

static void take_memory(struct own_machine *m, struct host_case *c)
{
    static uint32_t data[HOST_DATA_BYTES / 4];
    for (uint32_t i = 0; i < 2; i++)
        get(m, (DATA + 2 * i) << 12, data + i * 1024, 4096);
    if (memcmp(data, m->pattern, sizeof data) == 0)
        return;
    host_hide(c, (uint8_t *)data, (const uint8_t *)m->pattern);
    host_take_changes(&c->outcome, data, m->pattern);
    for (uint32_t i = 0; i < 2; i++)
        put(m, (DATA + 2 * i) << 12, data + i * 1024, 4096);
}

/* The handler's stack: error code for some vectors, EIP, CS, EFLAGS, ESP, SS. */
static void take_registers(struct own_machine *m, struct host_outcome *outcome)
{
    struct x86_registers now;
    x86_get_registers(m->cpu, &now);
    uint32_t frame[6], at = (uint32_t)now.general[X86_ESP] - SYSTEM_AT;
    uint32_t words = (STACK_AT - at) / 4;
    cr_assert(words == 5 || words == 6, "a frame of %u words", words);
    get(m, at, frame + (6 - words), words * 4);
    outcome->vector = (uint32_t)now.eip - (SYSTEM_AT + HANDLERS_AT) - 1;
    outcome->error_code = words == 6 ? frame[0] : 0;
    outcome->cr2 = (uint32_t)now.cr2;
    for (uint32_t i = 0; i < 8; i++) {
        outcome->registers.general[i] = (uint32_t)now.general[i];
    }
    outcome->registers.general[X86_ESP] = frame[4];
    outcome->registers.eip = frame[1];
    outcome->registers.eflags = frame[3];
    for (uint32_t i = X86_ES; i <= X86_GS; i++)
        outcome->registers.segments[i] = now.segments[i].selector;
    outcome->registers.segments[X86_CS] = (uint16_t)frame[2];
    outcome->registers.segments[X86_SS] = (uint16_t)frame[5];
}

bool own_machine_run(struct own_machine *m, struct host_case *c)
{
    const struct x87_mode mode = {.wide = true, .protected_mode = true};
    for (uint32_t i = 0; i < 8; i++) {
        m->registers.general[i] = c->registers.general[i];
    }
    m->registers.eip = c->registers.eip;
    m->registers.eflags = c->registers.eflags;
    for (uint32_t i = X86_ES; i <= X86_GS; i++)
        m->registers.segments[i] = segment_of(m, c->registers.segments[i]);
    put_code(m, c->code_address, c->code, c->code_length);
    x86_set_registers(m->cpu, &m->registers);
    m->cpu->halted = false; /* where the last case ended */
    if (c->has_unit)
        x87_load_state(&m->cpu->x87, mode, c->unit);
    memset(&c->outcome, 0, sizeof c->outcome);
    enum x86_stop stop = x86_run(m->cpu, x86_cycles(m->cpu) + CYCLES_MAX);
    bool handled = stop == X86_HALTED && m->cpu->cpl == 0;
    if (handled)
        take_registers(m, &c->outcome);
    if (c->has_unit)
        x87_store_state(&m->cpu->x87, mode, c->outcome.unit);
    take_memory(m, c);
    put_code(m, c->code_address, breakpoints, c->code_length);
    return handled;
}

void own_machine_close(struct own_machine *m)
{
    x86_free(m->cpu);
    guest_mmu_free(m->mmu);
    vm_memory_close(m->memory);
    host_memory_free(m->host);
    page_pool_close(m->pages);
}
