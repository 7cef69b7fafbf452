/* cpu/x86/vector/x86_avx.c - the operands of instructions on vectors that have a VEX prefix. */
#include "cpu/x86/vector/x86_vector.h"
#include "cpu/x86/x86_vex.h"

union ymm {
    union x86_vector_value halves[2];
    uint8_t bytes[32];
};

bool x86_avx_is_available(struct x86 *cpu)
{
    return !x86_avx_is_enabled(cpu) ? x86_fault(cpu, X86_UD)
                                    : (cpu->cr0 & X86_CR0_TS) == 0 || x86_fault(cpu, X86_NM);
}

static union ymm get(const struct x86 *cpu, uint32_t number)
{
    return (union ymm){{cpu->xmm[number], cpu->ymm_upper[number]}};
}

static void put(struct x86 *cpu, uint32_t number, const union ymm *value)
{
    cpu->xmm[number] = value->halves[0];
    cpu->ymm_upper[number] = value->halves[1];
}

/* ---- the rows of x86_vector_table.c ---- */

static enum x86_vex_shape shape_of(const struct x86_op *op)
{
    return op->immediate >> X86_VEX_SHAPE_SHIFT & 3;
}

uint32_t x86_avx_bytes(const struct x86_op *op)
{
    const struct x86_vector_row *row = x86_vector_row(op);
    if (!x86_vex_has(op, X86_VEX_256) || shape_of(op) == X86_VEX_SHARED) {
        return x86_vector_is_doubled(row, op) ? 8 : row->bytes;
    }
    return shape_of(op) == X86_VEX_HALVES ? 32 : 2u * row->bytes;
}

bool x86_avx_is_aligned(const struct x86_op *op)
{
    const struct x86_vector_row *row = x86_vector_row(op);
    return row->compute == x86_vector_move && x86_vector_is_aligned(row);
}

/* Computes and checks the address of the memory operand. Returns false after a fault. */
static bool locate(struct x86 *cpu, const struct x86_op *op, enum guest_access access)
{
    return x86_vector_locate(cpu, op, x86_avx_bytes(op), x86_avx_is_aligned(op), access) &&
           (access == GUEST_READ ||
            x86_probe(cpu, cpu->linear, x86_avx_bytes(op), access, cpu->cpl == 3));
}

/* Computes the upper half of a 256-bit result, after `w` has computed the lower half (X1). */
static void compute_upper(const struct x86_op *op, struct x86_vector_work *w, union ymm *result)
{
    const struct x86_vector_row *row = x86_vector_row(op);
    uint32_t at = shape_of(op) == X86_VEX_SHARED   ? 0
                  : shape_of(op) == X86_VEX_WIDENS ? row->bytes
                                                   : 16;
    w->half = 1;
    w->variant = row->variant;
    w->a = w->whole_a[1];
    memcpy(&w->b, (const uint8_t *)w->whole_b + at, sizeof w->b);
    w->c++;
    row->compute(w);
    if (shape_of(op) != X86_VEX_NARROWS) {
        result->halves[1] = w->a;
    } else if (row->reg == X86_GENERAL) { /* a bit for each lane */
        result->halves[0].halves[0] |= w->a.halves[0] << 16 / row->lane;
    } else {
        result->halves[0].halves[1] = w->a.halves[0];
    }
}

/* Writes the result to the instruction's destination in memory or a register, if it has one.
 * Returns false if the write to memory fails. */
static bool put_result(struct x86 *cpu, const struct x86_op *op, const struct x86_vector_work *w,
                       const union ymm *result)
{
    const struct x86_vector_row *row = x86_vector_row(op);
    bool stores = (row->flags & X86_VECTOR_STORES) != 0;
    uint32_t number = x86_vector_has_digit(row) ? x86_vex_register(op) : stores ? op->b : op->a;
    if (stores && w->memory) {
        return x86_write_bytes(cpu, cpu->linear, result, x86_avx_bytes(op));
    }
    if ((stores ? row->rm : row->reg) == X86_GENERAL) {
        x86_put(cpu, number, w->quad ? 8 : 4, result->halves[0].halves[0]);
    } else if ((row->flags & X86_VECTOR_ONLY_LOOKS) == 0) {
        put(cpu, number, result);
    }
    return true;
}

bool x86_avx(struct x86 *cpu, const struct x86_op *op)
{
    const struct x86_vector_row *row = x86_vector_row(op);
    struct x86_vector_work w;
    x86_vector_begin(&w, cpu, op, row);
    bool stores = (row->flags & X86_VECTOR_STORES) != 0;
    if (!x86_avx_is_available(cpu) ||
        (w.memory && !locate(cpu, op, stores ? GUEST_WRITE : GUEST_READ))) {
        return false;
    }

    uint32_t first = x86_vector_has_digit(row)               ? op->b
                     : x86_vex_has(op, X86_VEX_HAS_REGISTER) ? x86_vex_register(op)
                                                             : op->a;
    uint32_t chooser = w.immediate >> 4 & (x86_in_64_bit_mode(cpu) ? 15 : 7);
    union ymm a = get(cpu, first), b = {0}, result = {0};
    union ymm c = get(cpu, row->compute == x86_vector_blend ? chooser : op->a);
    if (stores) {
        b = get(cpu, op->a);
    } else if (!w.memory && row->rm == X86_GENERAL) {
        b.halves[0].halves[0] = cpu->r[op->b];
    } else if (!w.memory) {
        b = get(cpu, op->b);
    } else if (!x86_read_bytes(cpu, cpu->linear, &b, x86_avx_bytes(op))) {
        return false;
    }

    w.has_vex = true;
    w.a = *(w.whole_a = a.halves);
    w.b = *(w.whole_b = b.halves);
    w.c = c.halves;
    if ((row->flags & X86_VECTOR_MASKED) != 0) {
        return x86_vector_store_masked(cpu, op, &w);
    }

    row->compute(&w);
    result.halves[0] = w.a;
    if (x86_vex_has(op, X86_VEX_256)) {
        compute_upper(op, &w, &result);
    }
    return x86_vector_conclude(cpu, w.ieee.raised) && put_result(cpu, op, &w, &result);
}

/* ---- lanes that a mask chooses; the others cause no fault ---- */

static uint32_t lane_of(const struct x86_op *op)
{
    return x86_vex_has(op, X86_VEX_W) || (x86_variant(op) & X86_AVX_DOUBLES) != 0 ? 8 : 4;
}

static uint32_t width_of(const struct x86_op *op)
{
    return x86_vex_has(op, X86_VEX_256) ? 32 : 16;
}

static bool is_chosen(const union ymm *mask, uint32_t at, uint32_t lane)
{
    return mask->bytes[at + lane - 1] >= 0x80;
}

static bool locate_lane(struct x86 *cpu, const struct x86_op *op, uint64_t offset,
                        enum guest_access access)
{
    const struct x86_op moved = x86_operand_at(cpu, op, offset);
    return x86_address(cpu, &moved, lane_of(op), access);
}

/* A store first checks all chosen lanes, so it writes nothing if any of them faults. */
bool x86_avx_masked_move(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t lane = lane_of(op), number = op->a % X86_REGISTERS;
    bool stores = (x86_variant(op) & X86_AVX_STORES) != 0, done = x86_avx_is_available(cpu);
    union ymm mask = get(cpu, x86_vex_register(op)),
              value = stores ? get(cpu, number) : (union ymm){0};
    uint64_t offset = x86_offset(cpu, op);
    for (uint32_t at = 0; done && stores && at < width_of(op); at += lane) {
        done = !is_chosen(&mask, at, lane) ||
               (locate_lane(cpu, op, offset + at, GUEST_WRITE) &&
                x86_probe(cpu, cpu->linear, lane, GUEST_WRITE, cpu->cpl == 3));
    }
    for (uint32_t at = 0; done && at < width_of(op); at += lane) {
        done = !is_chosen(&mask, at, lane) ||
               (locate_lane(cpu, op, offset + at, stores ? GUEST_WRITE : GUEST_READ) &&
                (stores ? x86_write_bytes(cpu, cpu->linear, value.bytes + at, lane)
                        : x86_read_bytes(cpu, cpu->linear, value.bytes + at, lane)));
    }
    if (done && !stores) {
        put(cpu, number, &value);
    }
    return done;
}

/* After a fault, the earlier lanes are loaded and cleared in the mask, so a restart continues at
 * the faulting lane. */
bool x86_avx_gather(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t lane = lane_of(op), number = op->a % X86_REGISTERS, chooser = x86_vex_register(op);
    uint32_t index_bytes = (x86_variant(op) & X86_AVX_LONG_INDICES) != 0 ? 8 : 4;
    uint32_t bytes = index_bytes > lane ? width_of(op) / 2 : width_of(op);
    if (number == chooser || number == op->index || chooser == op->index) {
        return x86_fault(cpu, X86_UD);
    }
    if (!x86_avx_is_available(cpu)) {
        return false;
    }
    union ymm value = get(cpu, number), mask = get(cpu, chooser), indices = get(cpu, op->index);
    for (uint32_t at = 0, from = 0; at < bytes; at += lane, from += index_bytes) {
        uint64_t index = x86_lane(&indices.halves[from / 16], index_bytes, from % 16 / index_bytes);
        uint64_t offset = cpu->r[op->base] + x86_displacement(op) +
                          ((uint64_t)x86_signed(index, index_bytes) << (op->scale & 3));
        if (is_chosen(&mask, at, lane) &&
            (!locate_lane(cpu, op, offset, GUEST_READ) ||
             !x86_read_bytes(cpu, cpu->linear, value.bytes + at, lane))) {
            return false;
        }
        memset(mask.bytes + at, 0, lane);
        put(cpu, number, &value);
        put(cpu, chooser, &mask);
    }
    memset(value.bytes + bytes, 0, sizeof value - bytes);
    put(cpu, number, &value);
    put(cpu, chooser, &(union ymm){0});
    return true;
}

bool x86_avx_zero(struct x86 *cpu, const struct x86_op *op)
{
    if (!x86_avx_is_available(cpu)) {
        return false;
    }
    memset(cpu->ymm_upper, 0, x86_xmm_bytes(cpu));
    if (x86_vex_has(op, X86_VEX_256)) {
        memset(cpu->xmm, 0, x86_xmm_bytes(cpu));
    }
    return true;
}
