/* Random descriptors, gates and selectors, against another implementation: Unicorn, which has QEMU's processor. Both start from the same memory and registers
 * and execute one instruction; vector, registers and all of memory have to agree. Unicorn does not tell error codes, and it does not check limits of
 * stacks and code, so segments are flat here; the tables of the other files are about those.
 *
 * Where it is known to be wrong, it is not asked; `is_known_difference` says why. Without the library the test says so and passes. */
#include "tests/cpu/x86_system/machine.h"

#include "cpu/x86/x86_descriptor.h"
#include "tests/lib/random.h"

#include <criterion/criterion.h>
#include <criterion/logging.h>

#if __has_include(<unicorn/unicorn.h>)
#include <stdlib.h>
#include <string.h>
#include <unicorn/unicorn.h>

#define RAM_BYTES 0x40000u
#define CASES     2000u

/* ---- the other implementation ------------------------------------------------------------------------------------------------- */

struct reference {
    uc_engine *engine;
    uc_context *fresh;
    uint8_t *ram;
    uint32_t vector;
};

static void on_exception(uc_engine *engine, uint32_t vector, void *context)
{
    ((struct reference *)context)->vector = vector;
    uc_emu_stop(engine);
}

static void write_register(struct reference *r, int number, uint32_t value)
{
    cr_assert_eq(uc_reg_write(r->engine, number, &value), UC_ERR_OK);
}

static uint32_t read_register(struct reference *r, int number)
{
    uint32_t value = 0;
    cr_assert_eq(uc_reg_read(r->engine, number, &value), UC_ERR_OK);
    return value;
}

static void reference_open(struct reference *r)
{
    uc_hook hook;
    r->ram = aligned_alloc(MMU_PAGE_BYTES, RAM_BYTES);
    cr_assert_neq(r->ram, NULL);
    cr_assert_eq(uc_open(UC_ARCH_X86, UC_MODE_32, &r->engine), UC_ERR_OK);
    cr_assert_eq(uc_mem_map_ptr(r->engine, 0, RAM_BYTES, UC_PROT_ALL, r->ram), UC_ERR_OK);
    /* The interface has one type for all callbacks. */
    union {
        void (*function)(uc_engine *, uint32_t, void *);
        void *pointer;
    } callback = {.function = on_exception};
    cr_assert_eq(uc_hook_add(r->engine, &hook, UC_HOOK_INTR, callback.pointer, r, 1, 0), UC_ERR_OK);
    cr_assert_eq(uc_context_alloc(r->engine, &r->fresh), UC_ERR_OK);
    cr_assert_eq(uc_context_save(r->engine, r->fresh), UC_ERR_OK);
}

static void reference_close(struct reference *r)
{
    uc_context_free(r->fresh);
    uc_close(r->engine);
    free(r->ram);
}

/* Executes one instruction. */
static void reference_step(struct reference *r)
{
    r->vector = NO_FAULT;
    uc_err err = uc_emu_start(r->engine, read_register(r, UC_X86_REG_EIP), UINT32_MAX, 0, 1);
    cr_assert(err == UC_ERR_OK || r->vector != NO_FAULT, "%s", uc_strerror(err));
}

/* ---- one case ---------------------------------------------------------------------------------------------------------------------- */

static const int general[] = {UC_X86_REG_EAX, UC_X86_REG_ECX, UC_X86_REG_EDX, UC_X86_REG_EBX,
                              UC_X86_REG_ESP, UC_X86_REG_EBP, UC_X86_REG_ESI, UC_X86_REG_EDI};

enum instruction {
    MOV_SEGMENT,
    LLDT_AX,
    LTR_AX,
    LAR,
    LSL,
    VERR,
    VERW,
    JUMP_FAR,
    CALL_FAR,
    RETURN_FAR,
    RETURN_FAR_N,
    IRET,
    INSTRUCTIONS
};
static const char *const names[INSTRUCTIONS] = {"mov sreg", "lldt", "ltr",    "lar",
                                                "lsl",      "verr", "verw",   "jmpf",
                                                "callf",    "retf", "retf 8", "iret"};

struct example {
    enum instruction instruction;
    enum x86_segment_register segment;
    uint32_t ring, selector, offset;
    uint8_t code[8];
    uint32_t bytes;
};

/* Rings 0 and 3 more often than the others, so that things fit now and then. */
static uint32_t any_ring(uint64_t *random)
{
    static const uint8_t rings[] = {0, 0, 0, 1, 2, 3, 3, 3};
    return rings[random_below(random, sizeof rings)];
}

static uint32_t any_selector(uint64_t *random, uint32_t rpl)
{
    uint32_t index = (uint32_t)random_below(random, 20);
    if (index >= 18) {
        return index == 18 ? rpl : OUTSIDE | rpl;
    }
    return (index < 6 ? CODE0 + 8 * index : SCRATCH + 8 * (index - 6)) | rpl;
}

/* There is no TSS of 16 bits among them: QEMU saves the old task in the layout of the new one. */
static uint32_t any_attributes(uint64_t *random)
{
    uint32_t type = (uint32_t)random_below(random, 32);
    type |= (type & ~X86_TYPE_BUSY) == X86_TYPE_TSS16 ? X86_TYPE_32 : 0;
    return type | any_ring(random) << 5 | (random_below(random, 8) != 0 ? X86_SEGMENT_PRESENT : 0);
}

/* Descriptors of the tests' own part of the GDT: flat segments, gates, and whatever the type makes of them. */
static void scatter(struct machine *m, uint64_t *random)
{
    for (uint32_t selector = SCRATCH; selector < SCRATCH + 12 * 8; selector += 8) {
        uint32_t attributes = any_attributes(random);
        uint32_t type = attributes & 31;
        if (type >= X86_SEGMENT_MEMORY) {
            machine_segment(m, selector, 0, 0xfffff, attributes | A_FLAT);
        } else if ((type & 5) == 4) {
            machine_gate(m, selector, attributes, any_selector(random, any_ring(random)),
                         CODE_AT + (uint32_t)random_below(random, 0x1000),
                         (uint32_t)random_below(random, 4));
        } else {
            machine_segment(m, selector, OTHER_TSS_AT, 0x67, attributes);
        }
    }
    uint32_t rpl = any_ring(random);
    for (uint32_t i = 0; i < 8; i++) { /* what a return finds */
        machine_put32(m, STACK0_AT - 0x100 + 4 * i, any_selector(random, rpl));
        machine_put32(m, STACK3_AT - 0x100 + 4 * i, any_selector(random, rpl));
    }
}

static struct example any_example(uint64_t *random)
{
    struct example e = {
        .instruction = (enum instruction)random_below(random, INSTRUCTIONS),
        .segment = (enum x86_segment_register)random_below(random, 6),
        .ring = random_below(random, 2) != 0 ? 3 : 0,
        .selector = any_selector(random, any_ring(random)),
        .offset = CODE_AT + (uint32_t)random_below(random, 0x1000),
    };
    if (e.segment == X86_CS) {
        e.segment = X86_SS;
    }
    static const uint8_t short_ones[INSTRUCTIONS][4] = {{0x8e, 0xc0},
                                                        {0x0f, 0x00, 0xd0},
                                                        {0x0f, 0x00, 0xd8},
                                                        {0x0f, 0x02, 0xd8},
                                                        {0x0f, 0x03, 0xd8},
                                                        {0x0f, 0x00, 0xe0},
                                                        {0x0f, 0x00, 0xe8},
                                                        {0xea},
                                                        {0x9a},
                                                        {0xcb},
                                                        {0xca, 8, 0},
                                                        {0xcf}};
    static const uint8_t lengths[INSTRUCTIONS] = {2, 3, 3, 3, 3, 3, 3, 7, 7, 1, 3, 1};
    memcpy(e.code, short_ones[e.instruction], 4);
    e.bytes = lengths[e.instruction];
    if (e.instruction == MOV_SEGMENT) {
        e.code[1] |= (uint8_t)(e.segment << 3);
    } else if (e.instruction == JUMP_FAR || e.instruction == CALL_FAR) {
        memcpy(e.code + 1, &e.offset, 4);
        memcpy(e.code + 5, &e.selector, 2);
    }
    return e;
}

/* The reference takes over memory, and forgets what it has translated of the code. */
static void copy_memory(struct machine *m, struct reference *r)
{
    cr_assert(guest_mmu_dma_read(m->mmu, (struct gpa){0}, r->ram, RAM_BYTES));
    cr_assert_eq(uc_ctl_remove_cache(r->engine, (uint64_t)CODE_AT, (uint64_t)CODE_AT + 0x1000),
                 UC_ERR_OK);
}

/* Ring 0, with the task register loaded; from there IRET leads to ring 3 where that is asked for. */
#define LTR_AT  CODE_AT
#define IRET_AT (CODE_AT + 3) /* right behind it */
#define CASE_AT (CODE_AT + 16)
static void prepare(struct machine *m, struct reference *r, const struct example *e,
                    uint64_t *random)
{
    static const int segments[] = {UC_X86_REG_ES, UC_X86_REG_SS, UC_X86_REG_DS, UC_X86_REG_FS,
                                   UC_X86_REG_GS};
    static const uint8_t code[] = {0x0f, 0x00, 0xd8, 0xcf};
    static const uint32_t frame[] = {CASE_AT, CODE3 | 3, 2, STACK3_AT - 0x100, DATA3 | 3};
    const uint32_t frame_at = STACK0_AT - 0x200;
    machine_protect(m, 0);
    machine_segment(m, CODE0, 0, 0xfffff, A_CODE | A_FLAT | X86_SEGMENT_ACCESSED);
    machine_segment(m, DATA0, 0, 0xfffff, A_DATA | A_FLAT | X86_SEGMENT_ACCESSED);
    machine_segment(m, CODE3, 0, 0xfffff, A_CODE | A_FLAT | A_DPL(3) | X86_SEGMENT_ACCESSED);
    machine_segment(m, DATA3, 0, 0xfffff, A_DATA | A_FLAT | A_DPL(3) | X86_SEGMENT_ACCESSED);
    machine_segment(m, TSS, TSS_AT, 0x67, 0x89);
    machine_task(m);
    scatter(m, random);
    machine_put(m, frame_at, frame, sizeof frame);
    machine_put(m, LTR_AT, code, sizeof code);
    machine_put(m, CASE_AT, e->code, sizeof e->code);
    copy_memory(m, r);
    cr_assert_eq(uc_context_restore(r->engine, r->fresh), UC_ERR_OK);
    uc_x86_mmr gdt = {.base = GDT_AT, .limit = GDT_LIMIT};
    cr_assert_eq(uc_reg_write(r->engine, UC_X86_REG_GDTR, &gdt), UC_ERR_OK);
    write_register(r, UC_X86_REG_CS, CODE0);
    for (uint32_t i = 0; i < 5; i++) {
        write_register(r, segments[i], DATA0);
    }
    write_register(r, UC_X86_REG_EFLAGS, 2);
    write_register(r, UC_X86_REG_EAX, TSS);
    write_register(r, UC_X86_REG_EIP, LTR_AT);
    write_register(r, UC_X86_REG_ESP, frame_at);
    m->cpu->r[X86_ESP] = frame_at;
    reference_step(r);
    cr_assert(r->vector == NO_FAULT && x86_ltr(m->cpu, TSS));
    if (e->ring == 3) {
        reference_step(r);
        cr_assert(r->vector == NO_FAULT && x86_iret(m->cpu, 4));
    }
    m->cpu->r[X86_ESP] = e->ring == 3 ? STACK3_AT - 0x100 : STACK0_AT - 0x100;
    m->cpu->r[X86_EAX] = e->selector;
    m->cpu->r[X86_EBX] = 0x12345678;
    for (uint32_t i = 0; i < 8; i++) {
        write_register(r, general[i], (uint32_t)m->cpu->r[i]);
    }
    write_register(r, UC_X86_REG_EIP, CASE_AT);
    m->cpu->eip_start = CASE_AT;
    m->cpu->eip = CASE_AT + e->bytes;
}

static bool query(struct machine *m, enum x86_query query, uint32_t selector)
{
    bool found;
    uint32_t out = (uint32_t)m->cpu->r[X86_EBX];
    if (!x86_query_selector(m->cpu, query, (uint16_t)selector, &found, &out)) {
        return false;
    }
    x86_set_flags(m->cpu, found ? X86_ZF : 0, X86_ZF);
    m->cpu->r[X86_EBX] = out;
    return true;
}

static bool execute(struct machine *m, const struct example *e)
{
    uint16_t selector = (uint16_t)e->selector;
    switch (e->instruction) {
    case MOV_SEGMENT:
        return x86_load_segment(m->cpu, e->segment, selector);
    case LLDT_AX:
        return x86_lldt(m->cpu, selector);
    case LTR_AX:
        return x86_ltr(m->cpu, selector);
    case LAR:
        return query(m, X86_LAR, selector);
    case LSL:
        return query(m, X86_LSL, selector);
    case VERR:
        return query(m, X86_VERR, selector);
    case VERW:
        return query(m, X86_VERW, selector);
    case JUMP_FAR:
        return x86_jump_far(m->cpu, selector, e->offset, 4);
    case CALL_FAR:
        return x86_call_far(m->cpu, selector, e->offset, 4);
    case RETURN_FAR:
        return x86_return_far(m->cpu, 4, 0);
    case RETURN_FAR_N:
        return x86_return_far(m->cpu, 4, 8);
    default:
        return x86_iret(m->cpu, 4);
    }
}

/* ---- comparison ---------------------------------------------------------------------------------------------------------------------- */

/* What the SDM decides in our favour: LTR with a null selector is #GP(0); a return to an absent stack is #SS, not #NP; and conforming code that is reached through a gate runs in the caller's ring, which
 * QEMU takes from its descriptor. */
static bool is_known_difference(struct machine *m, const struct example *e, bool done)
{
    bool null_task = e->instruction == LTR_AX && (e->selector & ~3u) == 0;
    uint32_t code = m->cpu->segments[X86_CS].attributes;
    bool gate = e->instruction == CALL_FAR || e->instruction == JUMP_FAR;
    bool absent_stack = !done && m->cpu->fault.vector == X86_SS_FAULT;
    return null_task || absent_stack || (done && gate && (code & X86_SEGMENT_CONFORMING));
}

/* QEMU's processor does not mark segments that returns load. */
static bool is_accessed_bit(uint32_t at, uint32_t change)
{
    return at >= GDT_AT && at <= GDT_AT + GDT_LIMIT && (at & 7) == 5 &&
           change == X86_SEGMENT_ACCESSED;
}

static bool differs(struct machine *m, struct reference *r, const struct example *e, bool done,
                    char out[200])
{
    static const struct {
        int number;
        const char *name;
        uint32_t index;
    } segments[] = {{UC_X86_REG_ES, "ES", X86_ES}, {UC_X86_REG_CS, "CS", X86_CS},
                    {UC_X86_REG_SS, "SS", X86_SS}, {UC_X86_REG_DS, "DS", X86_DS},
                    {UC_X86_REG_FS, "FS", X86_FS}, {UC_X86_REG_GS, "GS", X86_GS}};
    static uint8_t ram[RAM_BYTES];
    uint32_t vector = done ? NO_FAULT : m->cpu->fault.vector;
    int length = snprintf(out, 200, "%s in ring %u, selector %#x: ", names[e->instruction], e->ring,
                          e->selector);
    char *rest = out + length;
    size_t room = 200 - (size_t)length;
    if (vector != r->vector) {
        snprintf(rest, room, "vector %u here, %u there", vector, r->vector);
        return true;
    }
    for (uint32_t i = 0; done && i < 6; i++) {
        uint32_t there = read_register(r, segments[i].number);
        uint32_t here = m->cpu->segments[segments[i].index].selector;
        if (here != there) {
            snprintf(rest, room, "%s %#x here, %#x there", segments[i].name, here, there);
            return true;
        }
    }
    for (uint32_t i = 0; done && i < 10; i++) {
        uint32_t here = i < 8    ? (uint32_t)m->cpu->r[i]
                        : i == 8 ? (uint32_t)m->cpu->eip
                                 : x86_flags(m->cpu);
        uint32_t there = read_register(r, i < 8    ? general[i]
                                          : i == 8 ? UC_X86_REG_EIP
                                                   : UC_X86_REG_EFLAGS);
        if (here != there) {
            snprintf(rest, room, "register %u %#x here, %#x there", i, here, there);
            return true;
        }
    }
    cr_assert(guest_mmu_dma_read(m->mmu, (struct gpa){0}, ram, RAM_BYTES));
    for (uint32_t i = 0; i < RAM_BYTES; i++) {
        if (ram[i] != r->ram[i] && !is_accessed_bit(i, ram[i] ^ r->ram[i])) {
            snprintf(rest, room, "memory at %#x: %#x here, %#x there, vector %u", i, ram[i],
                     r->ram[i], vector);
            return true;
        }
    }
    return false;
}

Test(x86_unicorn, random_descriptors_come_to_the_same)
{
    struct machine m;
    struct reference r;
    char difference[200];
    uint32_t count = 0;
    machine_open(&m, "intel/pentium3");
    reference_open(&r);
    for (uint64_t number = 0; number < CASES; number++) {
        uint64_t random = number;
        struct example e = any_example(&random);
        prepare(&m, &r, &e, &random);
        bool done = execute(&m, &e);
        reference_step(&r);
        if (!is_known_difference(&m, &e, done) && differs(&m, &r, &e, done, difference) &&
            count++ < 40) {
            cr_log_warn("case %u: %s", (uint32_t)number, difference);
        }
    }
    cr_assert_eq(count, 0, "%u differences", count);
    reference_close(&r);
    machine_close(&m);
}
#else
Test(x86_unicorn, random_descriptors_come_to_the_same)
{
    cr_skip_test("libunicorn-dev is not installed");
}
#endif
