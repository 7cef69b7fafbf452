/* cpu/x86/translator/emitter.h - writes instructions of an x86-64 host. It knows nothing of guests.
 *
 *  E1. Each function appends whole instructions, of at most EMIT_BYTES_MAX bytes each, and asserts that they have room.
 *  E2. emit_move, emit_store, emit_constant, emit_lea and all jumps leave the host's flags alone.
 *
 * Spec: Intel SDM Vol. 2, "Instruction Format" and appendix A. */
#ifndef ORRERY_CPU_X86_EMITTER_H
#define ORRERY_CPU_X86_EMITTER_H

#include "sim/types.h"

#define EMIT_BYTES_MAX 16u

struct emitter {
    uint8_t *at, *end;
};

/* clang-format off */
enum host_register {
    HOST_RAX, HOST_RCX, HOST_RDX, HOST_RBX, HOST_RSP, HOST_RBP, HOST_RSI, HOST_RDI,
    HOST_R8, HOST_R9, HOST_R10, HOST_R11, HOST_R12, HOST_R13, HOST_R14, HOST_R15, HOST_NONE,
    HOST_AH = HOST_RSP, /* Valid as a byte operand together with AL, CL or DL. */
};
/* These three enums use the x86 encodings. */
enum host_alu { HOST_ADD, HOST_OR, HOST_ADC, HOST_SBB, HOST_AND, HOST_SUB, HOST_XOR, HOST_CMP };
enum host_shift { HOST_ROL, HOST_ROR, HOST_SHL = 4, HOST_SHR, HOST_SAR = 7 };
enum host_condition {
    HOST_IF_O, HOST_IF_NO, HOST_IF_B, HOST_IF_AE, HOST_IF_E, HOST_IF_NE, HOST_IF_BE, HOST_IF_A,
    HOST_IF_S, HOST_IF_NS, HOST_IF_P, HOST_IF_NP, HOST_IF_L, HOST_IF_GE, HOST_IF_LE, HOST_IF_G,
    HOST_ALWAYS, HOST_BY_CALL,
};
/* Opcodes have their map in bits 9:8 (0F, 0F 38, 0F 3A), and a mandatory prefix in bits 23:16. */
enum host_opcode {
    HOST_PUSH = 0x50, HOST_POP = 0x58, HOST_PUSH_IMMEDIATE = 0x68, HOST_TEST8 = 0x84, HOST_TEST = 0x85,
    HOST_PUSHF = 0x9c, HOST_POPF = 0x9d, HOST_SAHF = 0x9e, HOST_LAHF = 0x9f, HOST_MOV_AL = 0xb0,
    HOST_RET = 0xc3, HOST_MOV_IMMEDIATE = 0xc7, HOST_MOVSXD = 0x63, HOST_SET = 0x190, HOST_MOVZX8 = 0x1b6,
    HOST_MOVZX16 = 0x1b7, HOST_CMOV = 0x140, HOST_BSWAP = 0x1c8, HOST_LOAD_XMM = 0x110, HOST_STORE_XMM = 0x111,
    HOST_XOR_XMM = 0x157, HOST_INSERT_HALF = 0x660318, HOST_EXTRACT_HALF = 0x660319,
};
/* clang-format on */

/* What ModRM.rm names: the register `base`, or memory. */
struct host_operand {
    bool is_memory;
    uint8_t base, index, scale; /* the scale is a shift */
    int32_t displacement;
};
static inline struct host_operand host_direct(uint32_t number)
{
    return (struct host_operand){.base = (uint8_t)number, .index = HOST_NONE};
}
static inline struct host_operand host_indexed(uint32_t base, uint32_t index, uint32_t scale,
                                               int32_t displacement)
{
    return (struct host_operand){true, (uint8_t)base, (uint8_t)index, (uint8_t)scale, displacement};
}
static inline struct host_operand host_at(uint32_t base, int32_t displacement)
{
    return host_indexed(base, HOST_NONE, 0, displacement);
}
static inline bool host_fits_32(uint64_t value)
{
    return value == (uint64_t)(int32_t)value;
}

/* Emits the low `count` bytes of `value`: a one-byte instruction, or an immediate. */
void emit_bytes(struct emitter *e, uint64_t value, uint32_t count);
/* Emits an instruction with a ModRM byte. `bytes` is the operand size. `reg` is a register, or
 * the digit that extends the opcode. */
void emit_modrm(struct emitter *e, uint32_t opcode, uint32_t bytes, uint32_t reg,
                struct host_operand rm);
/* The fields of a VEX prefix. */
struct host_vex {
    uint32_t reg; /* The vvvv register, or 0 if it is unused. */
    bool is_256, has_w;
};
/* Emits an instruction like emit_modrm, but with a VEX prefix. */
void emit_vex(struct emitter *e, uint32_t opcode, struct host_vex vex, uint32_t reg,
              struct host_operand rm);
/* Emits an instruction that encodes its register in the opcode. */
void emit_short(struct emitter *e, uint32_t opcode, uint32_t bytes, uint32_t reg);

void emit_move(struct emitter *e, uint32_t bytes, uint32_t to, struct host_operand from);
void emit_store(struct emitter *e, uint32_t bytes, struct host_operand to, uint32_t from);
void emit_constant(struct emitter *e, uint32_t to, uint64_t value);
void emit_lea(struct emitter *e, uint32_t bytes, uint32_t to, struct host_operand address);
void emit_alu(struct emitter *e, enum host_alu alu, uint32_t bytes, uint32_t to,
              struct host_operand from);
void emit_alu_constant(struct emitter *e, enum host_alu alu, uint32_t bytes, struct host_operand to,
                       int32_t value);
void emit_shift(struct emitter *e, enum host_shift shift, uint32_t bytes, uint32_t reg,
                uint32_t count);
void emit_test_byte(struct emitter *e, struct host_operand byte, uint32_t mask);
void emit_load_mxcsr(struct emitter *e, struct host_operand from);
void emit_store_mxcsr(struct emitter *e, struct host_operand to);

/* Emits a jump. Returns the address after it, which emit_redirect takes to change the target. */
uint8_t *emit_jump(struct emitter *e, enum host_condition when, const uint8_t *target);
void emit_redirect(uint8_t *behind_jump, const uint8_t *target);
/* Returns where such a jump leads. */
const uint8_t *emit_target(const uint8_t *behind_jump);
/* Emits an indirect jump or call. `how` is HOST_ALWAYS or HOST_BY_CALL. */
void emit_jump_through(struct emitter *e, enum host_condition how, struct host_operand target);
/* Emits a forward jump of at most 127 bytes. emit_end_skip sets its target. */
uint8_t *emit_skip(struct emitter *e, enum host_condition when);
void emit_end_skip(struct emitter *e, uint8_t *skip);

#endif
