#include "cpu/x86/translator/jit_instructions.h"

#include "cpu/x86/translator/emitter.h"
#include "cpu/x86/x86_vex.h"
#include "sim/basics.h"

struct row {
    uint16_t first, last; /* opcodes, as x86_instruction has them */
    uint8_t digits;       /* a bit for each value of ModRM.reg */
    uint8_t sizes;        /* the accepted operand sizes, ORed together */
    uint8_t reg, rm;      /* enum jit_use */
    uint32_t effects;
    jit_emit *emit;
    /* May complete the description. NULL accepts all. */
    bool (*accepts)(struct jit_instruction *i);
};

/* ---- the `accepts` functions of rows ---- */

static bool in_memory(struct jit_instruction *i)
{
    return jit_has_memory(i);
}

static bool in_register(struct jit_instruction *i)
{
    return !jit_has_memory(i);
}

static bool is_nop(struct jit_instruction *i)
{
    return i->row->execute == x86_nop || (i->row->execute == x86_xchg_a && i->op.b == X86_EAX);
}

static bool is_stmxcsr(struct jit_instruction *i)
{
    return i->row->execute == x86_stmxcsr;
}

/* The short forms for the accumulator, and MOV of a constant, become their forms with ModRM. */
static bool with_modrm(struct jit_instruction *i)
{
    uint32_t group = i->opcode < 0x40 ? 0x80 : i->opcode < 0xb0 ? 0xf6 : 0xc6;
    i->op.a = (uint8_t)x86_variant(&i->op);
    i->opcode = group + (i->bytes > 1);
    return true;
}

static bool extends(struct jit_instruction *i)
{
    i->rm_bytes = (uint8_t)x86_variant(&i->op);
    return true;
}

static bool counts_bits(struct jit_instruction *i)
{
    i->opcode |= 0xf3 << 16;
    return true;
}

static bool is_crc_or_movbe(struct jit_instruction *i)
{
    if (i->row->execute == x86_movbe) {
        bool stores = x86_variant(&i->op) != 0;
        i->opcode = stores ? 0x2f1 : 0x2f0;
        i->reg = stores ? JIT_READ : JIT_WRITE;
        i->rm = stores ? JIT_WRITE : JIT_READ;
        return jit_host_has(X86_HAS_MOVBE);
    }
    i->opcode = 0xf202f1;
    return i->row->execute == x86_crc32;
}

/* Accepts a shift count from 1 to below the operand's width. A count of 0 changes no flag, and a
 * larger count leaves CF undefined. */
static bool by_constant(struct jit_instruction *i)
{
    uint32_t count = x86_variant(&i->op) == 1 ? 1 : i->op.immediate & (i->bytes == 8 ? 63 : 31);
    i->op.immediate = count;
    return count > 0 && count < 8u * i->bytes;
}

static bool rotates(struct jit_instruction *i)
{
    return in_register(i) && by_constant(i);
}

static bool keeps_xmm(struct jit_instruction *i)
{
    return !x86_vex_has(&i->op, X86_VEX_256);
}

static bool is_swapgs(struct jit_instruction *i)
{
    return i->row == &x86_row_swapgs;
}

static bool is_canonical(struct jit_instruction *i)
{
    return guest_is_canonical(i->next_eip + x86_immediate(&i->op));
}

/* ---- the table ---- */

#define ANY      0xffu
#define DIGIT(n) (1u << (n))
#define WIDE     (4 + 8)
#define NO       JIT_UNUSED
#define R        JIT_READ
#define W        JIT_WRITE
#define RW       JIT_MODIFY
#define READS    JIT_READS_FLAGS
#define SETS     JIT_SETS_FLAGS
#define LOGIC    (JIT_SETS_FLAGS | JIT_IS_LOGIC)
#define EXITS    JIT_MAY_EXIT
#define SHIFTS   (DIGIT(HOST_SHL) | DIGIT(HOST_SHR) | DIGIT(HOST_SAR))
#define ROTATES  (DIGIT(HOST_ROL) | DIGIT(HOST_ROR))

/* clang-format off */
#define ALU(n, use, effects)                                                       \
    {8 * (n),     8 * (n) + 1, ANY,      ANY, R,   use, effects, jit_same, NULL},  \
    {8 * (n) + 2, 8 * (n) + 3, ANY,      ANY, use, R,   effects, jit_same, NULL},  \
    {8 * (n) + 4, 8 * (n) + 5, ANY,      ANY, NO,  use, effects, jit_same, with_modrm}, \
    {0x80,        0x83,        DIGIT(n), ANY, NO,  use, effects, jit_same, NULL}

/* Only what x86_parse finds defined in 64-bit mode comes here. Frequent rows come first. */
static const struct row rows[] = {
    /* opcodes     digits    sizes  reg rm  effects */
    {0x088, 0x089, ANY,      ANY,   R,  W,  0,                   jit_move, NULL},
    {0x08a, 0x08b, ANY,      ANY,   W,  R,  0,                   jit_move, NULL},
    {0x08d, 0x08d, ANY,      WIDE,  W,  NO, 0,                   jit_lea, NULL},
    {0x070, 0x07f, ANY,      8,     NO, NO, READS,               jit_branch, is_canonical},
    {0x180, 0x18f, ANY,      8,     NO, NO, READS,               jit_branch, is_canonical},
    {0x050, 0x057, ANY,      8,     NO, R,  JIT_PUSHES,          jit_push, NULL},
    {0x058, 0x05f, ANY,      8,     NO, W,  JIT_POPS,            jit_pop, NULL},
    {0x0e8, 0x0e8, ANY,      8,     NO, NO, JIT_PUSHES,          jit_call, is_canonical},
    {0x0c3, 0x0c3, ANY,      8,     NO, NO, JIT_POPS | EXITS,    jit_return, NULL},
    {0x0e9, 0x0e9, ANY,      8,     NO, NO, 0,                   jit_jump, is_canonical},
    {0x0eb, 0x0eb, ANY,      8,     NO, NO, 0,                   jit_jump, is_canonical},
    {0x0b8, 0x0bf, ANY,      WIDE,  NO, W,  0,                   jit_move_constant, NULL},
    {0x0b0, 0x0bf, ANY,      1 + 2, NO, W,  0,                   jit_same, with_modrm},  /* MOV */
    {0x0c6, 0x0c7, DIGIT(0), ANY,   NO, W,  0,                   jit_same, NULL},        /* MOV */
    {0x084, 0x085, ANY,      ANY,   R,  R,  LOGIC,               jit_same, NULL},        /* TEST */
    ALU(HOST_CMP, R, SETS), ALU(HOST_ADD, RW, SETS), ALU(HOST_SUB, RW, SETS),
    ALU(HOST_XOR, RW, LOGIC), ALU(HOST_AND, RW, LOGIC), ALU(HOST_OR, RW, LOGIC),
    ALU(HOST_ADC, RW, READS | SETS), ALU(HOST_SBB, RW, READS | SETS),
    {0x090, 0x090, ANY,      ANY,   NO, NO, 0,                   jit_nothing, is_nop},
    {0x10d, 0x11f, ANY,      ANY,   NO, NO, 0,                   jit_nothing, is_nop},   /* hints */
    {0x1ae, 0x1ae, DIGIT(3), 4,     NO, W,  EXITS,               jit_store_mxcsr, is_stmxcsr},
    {0x1ae, 0x1ae, ANY,      ANY,   NO, NO, 0,                   jit_nothing, is_nop},   /* fences */
    {0x1b6, 0x1b7, ANY,      WIDE,  W,  R,  0,                   jit_same, extends},     /* MOVZX */
    {0x1be, 0x1bf, ANY,      WIDE,  W,  R,  0,                   jit_same, extends},     /* MOVSX */
    {0x063, 0x063, ANY,      8,     W,  R,  0,                   jit_same, extends},     /* MOVSXD */
    {0x0a8, 0x0a9, ANY,      ANY,   NO, R,  LOGIC,               jit_same, with_modrm},  /* TEST */
    {0x0f6, 0x0f7, DIGIT(0), ANY,   NO, R,  LOGIC,               jit_same, NULL},        /* TEST */
    {0x0f6, 0x0f7, DIGIT(2), ANY,   NO, RW, 0,                   jit_same, NULL},        /* NOT */
    {0x0f6, 0x0f7, DIGIT(3), ANY,   NO, RW, SETS,                jit_same, NULL},        /* NEG */
    {0x0fe, 0x0ff, DIGIT(0), ANY,   NO, RW, JIT_KEEPS_CARRY,     jit_same, NULL},        /* INC */
    {0x0fe, 0x0ff, DIGIT(1), ANY,   NO, RW, JIT_KEEPS_CARRY,     jit_same, NULL},        /* DEC */
    {0x140, 0x14f, ANY,      ANY,   RW, R,  READS,               jit_same, NULL},        /* CMOVcc */
    {0x190, 0x19f, DIGIT(0), 1,     NO, W,  READS,               jit_same, NULL},        /* SETcc */
    {0x1c0, 0x1c1, ANY,      ANY,   RW, RW, SETS,                jit_same, in_memory},   /* XADD */
    {0x1b8, 0x1b8, ANY,      WIDE,  W,  R,  SETS,                jit_same, counts_bits}, /* POPCNT */
    {0x138, 0x138, ANY,      WIDE,  RW, R,  0,                   jit_same, is_crc_or_movbe},
    {0x0c0, 0x0c1, SHIFTS,   ANY,   NO, RW, SETS,                jit_shift, by_constant},
    {0x0d0, 0x0d1, SHIFTS,   ANY,   NO, RW, SETS,                jit_shift, by_constant},
    {0x0d3, 0x0d3, SHIFTS,   WIDE,  NO, RW, 0,                   jit_shift, in_register},
    {0x0c0, 0x0c1, ROTATES,  ANY,   NO, RW, 0,                   jit_rotate, rotates},
    {0x0d0, 0x0d1, ROTATES,  ANY,   NO, RW, 0,                   jit_rotate, rotates},
    {0x0d3, 0x0d3, ROTATES,  WIDE,  NO, RW, 0,                   jit_rotate, in_register},
    {0x1a3, 0x1a3, ANY,      WIDE,  R,  R,  EXITS,               jit_bit, NULL},         /* BT */
    {0x1ab, 0x1ab, ANY,      WIDE,  R,  RW, EXITS,               jit_bit, NULL},         /* BTS */
    {0x1b3, 0x1b3, ANY,      WIDE,  R,  RW, EXITS,               jit_bit, NULL},         /* BTR */
    {0x1bb, 0x1bb, ANY,      WIDE,  R,  RW, EXITS,               jit_bit, NULL},         /* BTC */
    {0x1ba, 0x1ba, DIGIT(4), WIDE,  NO, R,  0,                   jit_bit, NULL},
    {0x1ba, 0x1ba, 7 * DIGIT(5), WIDE, NO, RW, 0,                jit_bit, NULL},
    {0x1bc, 0x1bd, ANY,      WIDE,  RW, R,  SETS,                jit_scan, NULL},
    {0x1af, 0x1af, ANY,      WIDE,  RW, R,  SETS,                jit_multiply, NULL},
    {0x069, 0x069, ANY,      WIDE,  W,  R,  SETS,                jit_multiply, NULL},
    {0x06b, 0x06b, ANY,      WIDE,  W,  R,  SETS,                jit_multiply, NULL},
    {0x0f7, 0x0f7, 3 * DIGIT(4), WIDE, NO, R, SETS,              jit_multiply_wide, NULL},
    {0x0f7, 0x0f7, 3 * DIGIT(6), WIDE, NO, R, EXITS,             jit_divide, NULL},
    {0x098, 0x098, ANY,      8,     NO, NO, 0,                   jit_widen, NULL},
    {0x099, 0x099, ANY,      WIDE,  NO, NO, 0,                   jit_spread_sign, NULL},
    {0x1c8, 0x1cf, ANY,      WIDE,  NO, RW, 0,                   jit_swap_bytes, NULL},
    {0x087, 0x087, ANY,      WIDE,  RW, RW, 0,                   jit_exchange, NULL},
    {0x086, 0x087, ANY,      ANY,   RW, RW, 0,                   jit_exchange, in_memory},
    {0x091, 0x097, ANY,      WIDE,  RW, RW, 0,                   jit_exchange, NULL},    /* with RAX */
    {0x1b0, 0x1b1, ANY,      ANY,   R,  RW, SETS,                jit_compare_exchange, in_memory},
    {0x068, 0x068, ANY,      8,     NO, NO, JIT_PUSHES,          jit_push, NULL},
    {0x06a, 0x06a, ANY,      8,     NO, NO, JIT_PUSHES,          jit_push, NULL},
    {0x0ff, 0x0ff, DIGIT(6), 8,     NO, R,  JIT_PUSHES,          jit_push, NULL},
    {0x09c, 0x09c, ANY,      8,     NO, NO, JIT_PUSHES | READS,  jit_push_flags, NULL},
    {0x0c9, 0x0c9, ANY,      8,     NO, NO, JIT_SETS_RSP | EXITS, jit_leave, NULL},
    {0x0ff, 0x0ff, DIGIT(2), 8,     NO, R,  JIT_PUSHES | EXITS,  jit_jump_indirect, NULL},
    {0x0ff, 0x0ff, DIGIT(4), 8,     NO, R,  EXITS,               jit_jump_indirect, NULL},
    {0x0fa, 0x0fb, ANY,      ANY,   NO, NO, EXITS,               jit_set_interrupts, NULL},
    {0x0fc, 0x0fc, ANY,      ANY,   NO, NO, READS,               jit_clear_direction, NULL},
    {0x101, 0x101, DIGIT(7), ANY,   NO, NO, EXITS,               jit_swap_gs, is_swapgs},
    {0x08c, 0x08c, DIGIT(6) - 1, WIDE, NO, W, 0,                 jit_read_selector, in_register},
    {X86_OPCODE_VEX | 0x177, X86_OPCODE_VEX | 0x177, ANY, ANY, NO, NO, EXITS, jit_zero_upper, keeps_xmm},
    {X86_OPCODE_VEX | 0x1ae, X86_OPCODE_VEX | 0x1ae, DIGIT(3), 4, NO, W, EXITS, jit_store_mxcsr, is_stmxcsr},
};
/* clang-format on */

bool jit_parse(const uint8_t *code, uint32_t available, uint64_t features,
               struct x86_instruction *out)
{
    if (x86_parse(code, available, X86_MODE_64 | X86_MODE_CODE32, features, out) != X86_PARSED) {
        return false;
    }
    out->op.base = out->is_relative ? X86_NEXT_EIP : out->op.base;
    return true;
}

static uint8_t immediate_bytes(const struct x86_row *row, uint32_t bytes)
{
    bool is_sized = row->format == X86_IMM || row->format == X86_MODRM_IMM;
    return is_sized ? (bytes == 2 ? 2 : 4)
                    : row->format == X86_IMM8 || row->format == X86_MODRM_IMM8;
}

/* Sets an instruction's operand uses, effects and emitter from the first matching entry of `rows`,
 * if any. The emitter is NULL if that entry does not accept it. */
static void describe_general(struct jit_instruction *i)
{
    for (const struct row *row = rows; row < rows + ARRAY_LENGTH(rows); row++) {
        if (i->opcode - row->first <= (uint32_t)(row->last - row->first) &&
            (row->digits & DIGIT(x86_digit(&i->op))) != 0 && (row->sizes & i->bytes) != 0) {
            i->reg = row->reg;
            i->rm = row->rm;
            i->effects = row->effects;
            i->emit = row->accepts == NULL || row->accepts(i) ? row->emit : NULL;
            return;
        }
    }
}

/* Returns whether the address can be translated: it has 64 bits, and its constant part fits a
 * displacement. A RIP-relative address may be any constant if no segment base is added. */
static bool has_usual_address(const struct jit_instruction *i)
{
    bool is_relative = i->op.base == X86_NEXT_EIP;
    uint64_t constant = x86_displacement(&i->op) + (is_relative ? i->next_eip : 0);
    return (i->op.form & X86_FORM_ADDRESS32) == 0 &&
           ((is_relative && jit_segment(i) < X86_FS) || host_fits_32(constant));
}

void jit_describe(const struct x86_instruction *parsed, uint64_t eip, struct jit_instruction *out)
{
    uint8_t bytes = (uint8_t)x86_operand_bytes(&parsed->op);
    *out = (struct jit_instruction){.op = parsed->op,
                                    .row = parsed->row,
                                    .eip = eip,
                                    .next_eip = eip + parsed->bytes,
                                    .cost = x86_row_cost(parsed->row),
                                    .opcode = parsed->opcode,
                                    .bytes = bytes,
                                    .rm_bytes = bytes,
                                    .immediate_bytes = immediate_bytes(parsed->row, bytes)};
    (parsed->row->execute == x86_vector ? jit_describe_vector
     : parsed->row->execute == x86_bmi  ? jit_describe_bmi
                                        : describe_general)(out);
    if (out->emit == NULL || ((out->op.form & X86_FORM_MEMORY) != 0 && !has_usual_address(out))) {
        out->emit = NULL;
        out->reg = out->rm = JIT_UNUSED;
        out->effects = JIT_MAY_EXIT | JIT_SETS_RSP;
    }
    if ((out->reg >= JIT_WRITE && out->op.a % X86_REGISTERS == X86_ESP) ||
        (out->rm >= JIT_WRITE && !jit_has_memory(out) && out->op.b == X86_ESP)) {
        out->effects |= JIT_SETS_RSP;
    }
}
