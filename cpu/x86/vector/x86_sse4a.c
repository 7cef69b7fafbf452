/* cpu/x86/vector/x86_sse4a.c - AMD's SSE4a: bit fields in the lower half of an XMM register, and scalar stores.
 *
 * The upper half of a result is undefined. It becomes zero here, as on AMD's Zen. */
#include "cpu/x86/vector/x86_vector.h"

struct field {
    uint64_t mask; /* As many low bits as the field has. */
    uint32_t first_bit;
};

/* Reads a length and a position from the two lowest bytes. A length of 0 stands for 64. */
static struct field field_of(uint64_t bytes)
{
    return (struct field){.mask = UINT64_MAX >> ((0 - bytes) & 63), .first_bit = bytes >> 8 & 63};
}

bool x86_extrq(struct x86 *cpu, const struct x86_op *op)
{
    const bool has_immediate = x86_variant(op) != 0;
    if (has_immediate && x86_digit(op) != 0) {
        return x86_fault(cpu, X86_UD);
    }
    if (!x86_sse_is_available(cpu)) {
        return false;
    }

    const struct field field = field_of(has_immediate ? op->immediate : cpu->xmm[op->b].halves[0]);
    union x86_vector_value *to = &cpu->xmm[has_immediate ? op->b : op->a];
    to->halves[0] = to->halves[0] >> field.first_bit & field.mask;
    to->halves[1] = 0;
    return true;
}

bool x86_insertq(struct x86 *cpu, const struct x86_op *op)
{
    if (!x86_sse_is_available(cpu)) {
        return false;
    }

    const union x86_vector_value from = cpu->xmm[op->b];
    const struct field field = field_of(x86_variant(op) != 0 ? op->immediate : from.halves[1]);
    union x86_vector_value *to = &cpu->xmm[op->a % X86_REGISTERS];
    to->halves[0] &= ~(field.mask << field.first_bit);
    to->halves[0] |= (from.halves[0] & field.mask) << field.first_bit;
    to->halves[1] = 0;
    return true;
}

bool x86_store_scalar(struct x86 *cpu, const struct x86_op *op)
{
    return x86_sse_is_available(cpu) &&
           x86_put_rm(cpu, op, x86_variant(op), cpu->xmm[op->a % X86_REGISTERS].halves[0]);
}
