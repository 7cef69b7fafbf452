/* cpu/x86/translator/jit_float_probe.c - compares an instruction of the host with its plain
 * function, on all combinations of some special values (jit_float.h F4). */
#include "cpu/x86/translator/jit_float.h"

#include "cpu/x86/vector/x86_vector.h"
#include "cpu/x86/x86_vex.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

#define SPECIALS 12u
#define MODES    4u

/* The registers of the operands, in host and guest. As general ones, the first two are RCX and RDX. */
enum { REG = 1, RM, VEX, REGISTERS };

/* What the host's instruction reads and writes. */
struct state {
    union x86_vector_value xmm[REGISTERS];
    uint64_t general;
    uint32_t mxcsr, host_mxcsr;
    uint8_t flags; /* as LAHF gives them */
};
typedef void host_function(struct state *state);

#define STATE(member) host_at(HOST_RDI, offsetof(struct state, member))

static struct host_operand xmm_of(uint32_t number)
{
    return host_at(HOST_RDI, (int32_t)(number * sizeof(union x86_vector_value)));
}

/* Emits a function that runs the instruction on the registers of a state, with 128 bits. */
static host_function *emit_function(struct emitter *e, const struct jit_instruction *i)
{
    host_function *function;
    emit_bytes(e, 0, 8); /* sanitizers read the bytes before a function */
    memcpy((void *)&function, (const void *)&e->at, sizeof function);

    for (uint32_t number = REG; number < REGISTERS; number++) {
        emit_modrm(e, HOST_LOAD_XMM, 4, number, xmm_of(number));
    }
    emit_move(e, 8, REG, STATE(general));
    emit_move(e, 8, RM, xmm_of(RM));
    emit_store_mxcsr(e, STATE(host_mxcsr));
    emit_load_mxcsr(e, STATE(mxcsr));

    if (x86_vex_has(&i->op, X86_VEX)) {
        const struct host_vex vex = {.reg = x86_vex_has(&i->op, X86_VEX_HAS_REGISTER) ? VEX : 0,
                                     .has_w = i->bytes == 8 || (i->opcode & X86_OPCODE_W) != 0};
        emit_vex(e, i->opcode, vex, REG, host_direct(RM));
    } else {
        emit_modrm(e, i->opcode, i->bytes, REG, host_direct(RM));
    }
    emit_bytes(e, i->op.immediate, i->immediate_bytes);

    emit_store_mxcsr(e, STATE(mxcsr));
    emit_load_mxcsr(e, STATE(host_mxcsr));
    emit_modrm(e, HOST_STORE_XMM, 4, REG, xmm_of(REG));
    emit_modrm(e, HOST_STORE_XMM, 4, RM, xmm_of(RM));
    emit_store(e, 8, STATE(general), REG);
    emit_bytes(e, HOST_LAHF, 1);
    emit_store(e, 1, STATE(flags), HOST_AH);
    emit_bytes(e, HOST_RET, 1);
    return function;
}

/* Returns the same form of the instruction for the guest. */
static struct x86_op on_registers(struct x86_op op)
{
    op.form &= (uint8_t)~X86_FORM_MEMORY;
    op.a = REG;
    op.b = RM;
    op.immediate &= ~(X86_VEX_256 | 15u << X86_VEX_REGISTER_SHIFT);
    op.immediate |= VEX << X86_VEX_REGISTER_SHIFT;
    return op;
}

/* Returns a positive special value of 2, 4 or 8 bytes. A NaN gets `payload`, which is not 0. */
static uint64_t special(uint32_t bytes, uint32_t index, uint32_t payload)
{
    uint64_t least_normal = UINT64_C(1) << (bytes == 8 ? 52 : bytes == 4 ? 23 : 10);
    uint64_t two = UINT64_C(1) << (8 * bytes - 2), one = two - least_normal, infinity = two | one;
    const uint64_t values[SPECIALS] = {
        0,
        1,
        least_normal - 1,
        one + 1, /* The product of this and the last is tiny only before it is rounded. */
        least_normal,
        one - least_normal,                   /* 0.5 */
        two + least_normal / 4,               /* 2.5 */
        (one + 31 * least_normal) & infinity, /* 2^31 */
        infinity - 1,
        infinity,
        infinity + payload,
        infinity + least_normal / 2 + payload,
    };
    return values[index];
}

/* Returns the state of a case. Its number selects the mode, and a value for each of `sources`.
 * Neighbouring lanes get them in different orders. */
static struct state state_of(uint32_t number, uint32_t sources, uint32_t lane)
{
    uint64_t drawn = chance_identifier((struct chance){1}, number), values[3];
    struct state state = {.mxcsr = X86_MXCSR_RESET |
                                   (uint32_t)(drawn >> 62) << IEEE_ROUNDING_SHIFT |
                                   ((number & 1) != 0 ? IEEE_DENORMALS_ARE_ZERO : 0u) |
                                   ((number & 2) != 0 ? IEEE_FLUSH_TO_ZERO : 0u)};

    number /= MODES;
    for (uint32_t k = 0; k < sources; k++, number /= SPECIALS) {
        values[k] = special(lane, number % SPECIALS, k + 1) | (drawn >> k & 1) << (8 * lane - 1);
    }
    for (uint32_t operand = REG; operand < REGISTERS; operand++) {
        for (uint32_t k = 0; k * lane < sizeof *state.xmm; k++) {
            x86_set_lane(&state.xmm[operand], lane, k, values[(operand + k) % sources]);
        }
    }
    return state;
}

/* Runs a case on the guest and on the host, and returns whether their results are equal. */
static bool agree(struct x86 *cpu, const struct x86_op *op, host_function *host, struct state state)
{
    memcpy(cpu->xmm, state.xmm, sizeof state.xmm);
    cpu->r[REG] = state.general;
    cpu->r[RM] = state.xmm[RM].halves[0];
    cpu->mxcsr = state.mxcsr;
    bool has_run = x86_vector(cpu, op);
    SIM_ASSERT(has_run);

    host(&state);
    uint32_t flags = x86_vector_row(op)->compute == x86_vector_order ? X86_ARITHMETIC & ~X86_OF : 0;
    return memcmp(cpu->xmm[REG].bytes, state.xmm[REG].bytes, sizeof *state.xmm) == 0 &&
           memcmp(cpu->xmm[RM].bytes, state.xmm[RM].bytes, sizeof *state.xmm) == 0 &&
           cpu->r[REG] == state.general && cpu->mxcsr == state.mxcsr &&
           ((x86_arithmetic_flags(cpu) ^ state.flags) & flags) == 0;
}

bool jit_float_probe(struct emitter scratch, const struct jit_instruction *i)
{
    const struct x86_vector_row *row = x86_vector_row(&i->op);
    const struct x86_op op = on_registers(i->op);
    host_function *host = emit_function(&scratch, i);
    uint32_t lane = row->compute == x86_vector_to_16 ? 4 : row->lane;
    uint32_t sources = row->compute == x86_vector_fused ? 3 : 2;
    uint32_t cases = MODES * SPECIALS * SPECIALS * (sources == 3 ? SPECIALS : 1);

    struct x86 *cpu = checked_calloc(1, sizeof *cpu);
    cpu->cr4 = X86_CR4_OSFXSR | X86_CR4_OSXSAVE;
    cpu->xcr0 = X86_XCR0_ALL;
    x86_set_arithmetic_flags(cpu, 0);

    uint32_t passed = 0;
    while (passed < cases && agree(cpu, &op, host, state_of(passed, sources, lane))) {
        passed++;
    }
    free(cpu);
    return passed == cases;
}
