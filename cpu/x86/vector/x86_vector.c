#include "cpu/x86/vector/x86_vector.h"

#include "cpu/x86/x86_vex.h"
#include "sim/crc32c.h"

#define X87_TOP 0x3800u

uint64_t x86_lane(const union x86_vector_value *value, uint32_t bytes, uint32_t index)
{
    return bytes == 1   ? value->bytes[index]
           : bytes == 2 ? value->words[index]
           : bytes == 4 ? value->doublewords[index]
                        : value->halves[index];
}

void x86_set_lane(union x86_vector_value *value, uint32_t bytes, uint32_t index, uint64_t bits)
{
    if (bytes == 1) {
        value->bytes[index] = (uint8_t)bits;
    } else if (bytes == 2) {
        value->words[index] = (uint16_t)bits;
    } else if (bytes == 4) {
        value->doublewords[index] = (uint32_t)bits;
    } else {
        value->halves[index] = bits;
    }
}

/* ---- the units ---- */

static bool is_available(struct x86 *cpu, bool uses_xmm, bool uses_mmx)
{
    if ((cpu->cr0 & X86_CR0_EM) != 0 || (uses_xmm && (cpu->cr4 & X86_CR4_OSFXSR) == 0)) {
        return x86_fault(cpu, X86_UD);
    }
    return (cpu->cr0 & X86_CR0_TS) != 0 ? x86_fault(cpu, X86_NM)
                                        : !uses_mmx || x86_float_is_quiet(cpu);
}

bool x86_sse_is_available(struct x86 *cpu)
{
    return is_available(cpu, true, false);
}

/* Sets the x87 tags and clears TOP, because the MMX registers alias the x87's significands. */
static void set_x87_tags(struct x86 *cpu, uint8_t valid)
{
    cpu->x87.status &= (uint16_t)~X87_TOP;
    cpu->x87.valid = valid;
}

/* An unmasked pre-computation exception suppresses the post-computation exceptions. */
bool x86_vector_conclude(struct x86 *cpu, uint32_t raised)
{
    uint32_t unmasked = ~cpu->mxcsr >> IEEE_MASKS_SHIFT,
             early = raised & (IEEE_INVALID | IEEE_DENORMAL | IEEE_BY_ZERO);
    cpu->mxcsr |= (early & unmasked) != 0 ? early : raised;
    return (raised & unmasked) == 0 ||
           x86_fault(cpu, (cpu->cr4 & X86_CR4_OSXMMEXCPT) != 0 ? X86_XM : X86_UD);
}

/* ---- operands ---- */

/* Returns the value of an XMM, MMX or general register, zero-extended to 128 bits. */
static union x86_vector_value get(const struct x86 *cpu, enum x86_vector_place place,
                                  uint32_t number)
{
    if (place == X86_XMM) {
        return cpu->xmm[number];
    }
    return (union x86_vector_value){
        .halves = {place == X86_MMX ? cpu->x87.registers[number & 7].significand : cpu->r[number],
                   0}};
}

/* Writes the result `w->a` to an XMM, MMX or general register. */
static void put(struct x86 *cpu, enum x86_vector_place place, uint32_t number,
                const struct x86_vector_work *w)
{
    if (place == X86_XMM) {
        cpu->xmm[number] = w->a;
    } else if (place == X86_MMX) {
        cpu->x87.registers[number & 7] = (struct float80){w->a.halves[0], 0xffff};
    } else {
        x86_put(cpu, number, w->quad ? 8 : 4, w->a.halves[0]);
    }
}

bool x86_vector_locate(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, bool is_aligned,
                       enum guest_access access)
{
    if (is_aligned &&
        (x86_linear(cpu, op->scale >> X86_SEGMENT_SHIFT, x86_offset(cpu, op)) & (bytes - 1)) != 0) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    return x86_address(cpu, op, bytes, access);
}

bool x86_vector_store_masked(struct x86 *cpu, const struct x86_op *op,
                             const struct x86_vector_work *w)
{
    struct x86_op at = x86_operand_at(cpu, op, cpu->r[X86_EDI]);
    bool done = x86_address(cpu, &at, w->width, GUEST_WRITE) &&
                x86_probe(cpu, cpu->linear, w->width, GUEST_WRITE, cpu->cpl == 3);
    for (uint32_t i = 0; done && i < w->width; i++) {
        done = w->b.bytes[i] < 0x80 ||
               x86_write(cpu, cpu->linear + i, 1, cpu->cpl == 3, w->a.bytes[i]);
    }
    return done;
}

static bool needs_aligned_source(const struct x86 *cpu, const struct x86_vector_row *row)
{
    return x86_vector_is_aligned(row) &&
           ((cpu->mxcsr & X86_MXCSR_MISALIGNED) == 0 || row->compute == x86_vector_move);
}

/* Executes an instruction whose destination is ModRM.reg. */
static bool to_reg(struct x86 *cpu, const struct x86_op *op, const struct x86_vector_row *row,
                   struct x86_vector_work *w)
{
    w->a = get(cpu, row->reg, op->a);
    if (!w->memory) {
        w->b = get(cpu, row->rm, op->b);
    } else if (!x86_vector_locate(cpu, op, w->bytes, needs_aligned_source(cpu, row), GUEST_READ) ||
               !x86_read_bytes(cpu, cpu->linear, &w->b, w->bytes)) {
        return false;
    }
    if ((row->flags & X86_VECTOR_MASKED) != 0) {
        return x86_vector_store_masked(cpu, op, w);
    }
    row->compute(w);
    if (w->ieee.raised != 0 && !x86_vector_conclude(cpu, w->ieee.raised)) {
        return false;
    }
    if ((row->flags & X86_VECTOR_ONLY_LOOKS) == 0) {
        put(cpu, row->reg, op->a, w);
    }
    return true;
}

/* Executes an instruction whose destination is ModRM.rm. */
static bool to_rm(struct x86 *cpu, const struct x86_op *op, const struct x86_vector_row *row,
                  struct x86_vector_work *w)
{
    w->a = get(cpu, row->rm, op->b % X86_REGISTERS);
    w->b = get(cpu, row->reg, op->a);
    row->compute(w);
    if (w->memory) {
        return x86_vector_locate(cpu, op, w->bytes, x86_vector_is_aligned(row), GUEST_WRITE) &&
               x86_write_bytes(cpu, cpu->linear, &w->a, w->bytes);
    }
    put(cpu, row->rm, op->b, w);
    return true;
}

/* ---- instructions ---- */

bool x86_vector(struct x86 *cpu, const struct x86_op *op)
{
    if (x86_vex_has(op, X86_VEX)) {
        return x86_avx(cpu, op);
    }
    const struct x86_vector_row *row = x86_vector_row(op);
    struct x86_vector_work w;
    x86_vector_begin(&w, cpu, op, row);
    bool uses_mmx = row->reg == X86_MMX || (row->rm == X86_MMX && !w.memory);
    if (!is_available(cpu, w.width == 16, uses_mmx)) {
        return false;
    }
    bool done =
        (row->flags & X86_VECTOR_STORES) != 0 ? to_rm(cpu, op, row, &w) : to_reg(cpu, op, row, &w);
    if (uses_mmx && (done || w.ieee.raised != 0)) {
        set_x87_tags(cpu, 0xff);
    }
    return done;
}

bool x86_emms(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    if (!is_available(cpu, false, true)) {
        return false;
    }
    set_x87_tags(cpu, 0);
    return true;
}

static bool reaches_mxcsr(struct x86 *cpu, const struct x86_op *op)
{
    return x86_vex_has(op, X86_VEX) ? x86_avx_is_available(cpu) : x86_sse_is_available(cpu);
}

bool x86_ldmxcsr(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    if (!reaches_mxcsr(cpu, op) || !x86_get_rm(cpu, op, 4, &value)) {
        return false;
    }
    if ((value & ~x86_mxcsr_bits(cpu)) != 0) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    cpu->mxcsr = (uint32_t)value;
    return true;
}

bool x86_stmxcsr(struct x86 *cpu, const struct x86_op *op)
{
    return reaches_mxcsr(cpu, op) && x86_put_rm(cpu, op, 4, cpu->mxcsr);
}

/* The instruction does not invert its sum before and after, as crc32c does. */
bool x86_crc32(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    if (!x86_get_rm(cpu, op, x86_operand_bytes(op), &value)) {
        return false;
    }
    cpu->r[op->a] = ~crc32c(~X86_R32(op->a), &value, x86_operand_bytes(op));
    return true;
}
