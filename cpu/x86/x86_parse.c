#include "cpu/x86/x86_parse.h"

#include "cpu/x86/x86_vex.h"

enum { REX_B = 1, REX_X = 2, REX_R = 4, REX_W = 8 };

struct reader {
    const uint8_t *code;
    uint32_t available, position;
    uint32_t limit; /* of the position: no instruction has more than 15 bytes */
    bool ended;
    bool is_64; /* 64-bit mode */
    bool is_protected;
    uint64_t features;
};

struct prefixes {
    bool operand, address, lock;
    uint8_t rex;     /* or 0 */
    uint8_t repeat;  /* F2, F3 or 0 */
    uint8_t segment; /* X86_SEGMENTS: none */
    uint32_t vex;    /* its fields (x86_vex.h X2), or 0 */
};

static inline uint32_t take(struct reader *reader, uint32_t bytes)
{
    if (reader->position + bytes > reader->limit) {
        reader->position = reader->limit;
        reader->ended = true;
        return 0;
    }
    uint32_t value = 0;
    for (uint32_t i = 0; i < bytes; i++) {
        value |= (uint32_t)reader->code[reader->position + i] << i * 8;
    }
    reader->position += bytes;
    return value;
}

static uint32_t take_signed8(struct reader *reader)
{
    return (uint32_t)(int32_t)(int8_t)take(reader, 1);
}

/* False: the byte is no prefix. */
static bool take_prefix(uint8_t byte, bool is_64, struct prefixes *prefixes)
{
    switch (byte) {
    case 0x26:
    case 0x2e:
    case 0x36:
    case 0x3e:
        prefixes->segment = is_64 ? prefixes->segment : byte >> 3 & 3;
        return true;
    case 0x64:
    case 0x65:
        prefixes->segment = byte == 0x64 ? X86_FS : X86_GS;
        return true;
    case 0x66:
        prefixes->operand = true;
        return true;
    case 0x67:
        prefixes->address = true;
        return true;
    case 0xf0:
        prefixes->lock = true;
        return true;
    case 0xf2:
    case 0xf3:
        prefixes->repeat = byte;
        return true;
    default:
        return false;
    }
}

/* Returns the byte behind them. REX counts only if it is the last one. */
static uint8_t take_prefixes(struct reader *reader, struct prefixes *prefixes)
{
    for (;;) {
        uint8_t byte = (uint8_t)take(reader, 1);
        bool is_rex = reader->is_64 && byte >> 4 == 4;
        if (!is_rex && !take_prefix(byte, reader->is_64, prefixes)) {
            return byte;
        }
        prefixes->rex = is_rex ? byte : 0;
    }
}

/* A register's number of three bits, with its fourth from REX. */
static uint8_t extended(uint32_t number, const struct prefixes *prefixes, uint32_t bit)
{
    return (uint8_t)((number & 7) | ((prefixes->rex & bit) != 0 ? 8 : 0));
}

/* ---- addresses ------------------------------------------------------------------------------------------------------------------------ */

/* SDM Vol. 2, table "16-Bit Addressing Forms with the ModR/M Byte". Returns the default segment. */
static uint32_t take_address16(struct reader *reader, uint8_t modrm, struct x86_op *op)
{
    static const uint8_t bases[8] = {X86_EBX, X86_EBX, X86_EBP, X86_EBP,
                                     X86_ESI, X86_EDI, X86_EBP, X86_EBX};
    static const uint8_t indices[8] = {X86_ESI,  X86_EDI,  X86_ESI,  X86_EDI,
                                       X86_ZERO, X86_ZERO, X86_ZERO, X86_ZERO};
    uint32_t mod = modrm >> 6, rm = modrm & 7;
    op->base = bases[rm];
    op->index = indices[rm];
    if (mod == 0 && rm == 6) {
        op->base = X86_ZERO;
        op->displacement = take(reader, 2);
    } else if (mod == 1) {
        op->displacement = take_signed8(reader);
    } else if (mod == 2) {
        op->displacement = take(reader, 2);
    }
    return op->base == X86_EBP ? X86_SS : X86_DS;
}

/* And of 64 bits. */
static uint32_t take_address32(struct reader *reader, const struct prefixes *prefixes,
                               struct x86_instruction *out)
{
    struct x86_op *op = &out->op;
    uint32_t mod = out->modrm >> 6, rm = out->modrm & 7;
    op->base = op->b;
    if (rm == 4) {
        uint32_t sib = take(reader, 1);
        uint8_t index = extended(sib >> 3, prefixes, REX_X);
        op->base = extended(sib, prefixes, REX_B);
        bool is_none = index == X86_ESP && (out->row->flags & X86_ROW_VECTOR_INDEX) == 0;
        op->index = is_none ? X86_ZERO : index;
        op->scale = is_none ? 0 : (uint8_t)(sib >> 6);
    }
    if (mod == 0 && (op->base & 7) == X86_EBP) {
        out->is_relative = reader->is_64 && rm != 4;
        op->base = X86_ZERO;
        op->displacement = take(reader, 4);
    } else if (mod == 1) {
        op->displacement = take_signed8(reader);
    } else if (mod == 2) {
        op->displacement = take(reader, 4);
    }
    return op->base == X86_EBP || op->base == X86_ESP ? X86_SS : X86_DS;
}

/* ---- immediates ------------------------------------------------------------------------------------------------------------------------- */

static void take_immediate(struct reader *reader, uint32_t format, struct x86_instruction *out)
{
    struct x86_op *op = &out->op;
    uint32_t operand_bytes = (op->form & X86_FORM_WIDE) != 0 ? 4 : 2;
    switch ((enum x86_format)format) {
    case X86_NOTHING:
        break;
    case X86_MODRM:
        op->immediate = (uint32_t)(out->opcode & 0xff) << 8 | out->modrm;
        break;
    case X86_IMM8:
    case X86_MODRM_IMM8:
        op->immediate = take_signed8(reader);
        break;
    case X86_IMM16:
    case X86_MODRM_IMM16:
        op->immediate = take(reader, 2);
        break;
    case X86_IMM:
    case X86_MODRM_IMM:
        op->immediate = take(reader, operand_bytes);
        if (operand_bytes == 2) {
            op->immediate = (uint32_t)(int32_t)(int16_t)op->immediate;
        } else if ((op->form & X86_FORM_QUAD) != 0 && (out->row->flags & X86_ROW_OPCODE) != 0) {
            op->displacement = take(reader, 4);
        }
        break;
    case X86_OFFSET:
        op->displacement =
            take(reader, (op->form & X86_FORM_ADDRESS32) != 0 || reader->is_64 ? 4 : 2);
        op->immediate = take(reader, (op->form & X86_FORM_ADDRESS32) == 0 && reader->is_64 ? 4 : 0);
        break;
    case X86_FAR:
        op->immediate = take(reader, operand_bytes);
        op->displacement = take(reader, 2);
        break;
    case X86_ENTER:
        op->immediate = take(reader, 2);
        op->immediate |= take(reader, 1) << 16;
        break;
    }
}

/* ---- the whole ---------------------------------------------------------------------------------------------------------------------------- */

static const struct x86_row no_row;

static uint8_t peek(const struct reader *reader, uint32_t ahead)
{
    return reader->position + ahead < reader->available ? reader->code[reader->position + ahead]
                                                        : 0;
}

/* The extension that a VEX or EVEX prefix announces; 0: the byte is none. */
static uint64_t announced(const struct reader *reader, uint8_t first)
{
    if ((first != 0xc4 && first != 0xc5 && first != 0x62) ||
        (!reader->is_64 && peek(reader, 0) < 0xc0)) {
        return 0;
    }
    bool is_scalar = first == 0xc4 && (peek(reader, 0) & 31) >= 2 && peek(reader, 2) >= 0xf0;
    return first == 0x62 ? X86_HAS_AVX512 : is_scalar ? X86_HAS_BMI : X86_HAS_AVX;
}

/* If the ModRM byte is in the next page, any row that reads it will do. Each group has a /2 with a register. */
static uint8_t peek_modrm(const struct reader *reader)
{
    return reader->position < reader->available ? peek(reader, 0) : 0xd0;
}

/* The rest of a VEX prefix, and the opcode. R, X, B and vvvv are inverted.
 *
 *     C4   R X B m m m m m   W v v v v L p p          C5   R v v v v L p p */
static const struct x86_row *take_vex(struct reader *reader, uint8_t first,
                                      struct prefixes *prefixes, struct x86_instruction *out)
{
    static const uint8_t implied[4] = {0, 0x66, 0xf3, 0xf2};
    uint32_t second = take(reader, 1), third = first == 0xc4 ? take(reader, 1) : second & 0x7f;
    second = first == 0xc4 ? second : (second & 0x80) | 0x61;
    uint32_t opcode = (second & 31) << 8 | take(reader, 1);
    if (prefixes->operand || prefixes->repeat != 0 || prefixes->rex != 0) {
        return &no_row;
    }
    prefixes->rex = reader->is_64 ? (uint8_t)((~second >> 5 & 7) | (third >> 4 & REX_W)) : 0;
    prefixes->vex = X86_VEX | (~third >> 3 & 15) << X86_VEX_REGISTER_SHIFT |
                    ((third & 4) != 0 ? X86_VEX_256 : 0) | (third >= 0x80 ? X86_VEX_W : 0);
    const struct x86_row *row =
        x86_vex_find(implied[third & 3], opcode, peek_modrm(reader), &prefixes->vex);
    prefixes->vex &= reader->is_64 ? UINT32_MAX : ~(8u << X86_VEX_REGISTER_SHIFT);
    out->opcode = (uint16_t)(X86_OPCODE_VEX | opcode);
    out->op.form |= X86_FORM_WIDE;
    return row != NULL ? row : &no_row;
}

/* Behind 0F. `opcode` has its map in bits 9:8: 1 for 0F, 2 for 0F 38, 3 for 0F 3A. */
static const struct x86_row *escaped_row(const struct reader *reader, uint32_t opcode,
                                         const struct prefixes *prefixes)
{
    const struct x86_row *row = opcode < 0x200 ? x86_row(opcode) : &no_row;
    uint8_t prefix = prefixes->repeat != 0 ? prefixes->repeat : prefixes->operand ? 0x66 : 0;
    if ((reader->features & X86_EPYC_FEATURES) != 0) {
        const struct x86_row *added =
            x86_epyc_row(reader->features, prefix, opcode, peek_modrm(reader));
        if (added != NULL) {
            return added;
        }
    }
    if ((opcode & ~1u) == 0x2f0) {
        return prefix == 0xf3   ? &no_row
               : prefix == 0xf2 ? &x86_row_crc32[opcode & 1]
                                : &x86_row_movbe[opcode & 1];
    }
    if (opcode == 0x1b8 && prefix == 0xf3) {
        return &x86_row_popcnt;
    }
    if ((opcode & ~1u) == 0x1bc && prefix == 0xf3 && (reader->features & X86_HAS_BMI) != 0) {
        return &x86_row_count_zeros[opcode & 1];
    }
    if (row->execute != NULL || row->group != NULL) {
        return prefix != 0 && (opcode == 0x177 || opcode == 0x1c3) ? &no_row : row;
    }
    if (opcode == 0x1aa && (reader->features & X86_HAS_SVM) != 0) {
        return &x86_row_rsm;
    }
    row = x86_vector_find(prefix, opcode, peek_modrm(reader) >> 3 & 7);
    return row != NULL ? row : &no_row;
}

/* The row of an opcode, with what prefixes and further bytes make of it. */
static const struct x86_row *take_opcode(struct reader *reader, uint8_t first,
                                         struct prefixes *prefixes, struct x86_instruction *out)
{
    out->opcode = first;
    if (first == 0x90 && prefixes->repeat == 0xf3) {
        /* F3 90 is PAUSE and changes no register (Intel SDM Vol. 2, "PAUSE - Spin Loop Hint").
         * On Intel's processors, REX.B does not turn it into XCHG with R8. */
        prefixes->rex &= (uint8_t)~REX_B;
        if ((reader->features & (X86_HAS_APIC | X86_HAS_SVM)) != 0) {
            out->opcode = prefixes->repeat; /* no fast form takes it for a NOP */
            return &x86_row_pause;
        }
    }
    if (first != 0x0f) {
        uint64_t extension = announced(reader, first);
        out->lacks = extension & ~reader->features;
        if (extension != out->lacks && first != 0x62 && reader->is_protected) {
            return take_vex(reader, first, prefixes, out);
        }
        return first == 0x63 && reader->is_64 ? &x86_row_movsxd : x86_row(first);
    }
    uint32_t second = take(reader, 1);
    out->opcode = (uint16_t)(0x100 | second);
    uint32_t opcode = second == 0x38   ? 0x200 | take(reader, 1)
                      : second == 0x3a ? 0x300 | take(reader, 1)
                                       : out->opcode;
    return escaped_row(reader, opcode, prefixes);
}

static bool has_modrm(const struct x86_row *row)
{
    return row->format == X86_MODRM || row->format == X86_MODRM_IMM8 ||
           row->format == X86_MODRM_IMM16 || row->format == X86_MODRM_IMM;
}

static const struct x86_row *row_in_group(const struct reader *reader,
                                          const struct prefixes *prefixes,
                                          struct x86_instruction *i)
{
    uint32_t digit = x86_digit(&i->op);
    if (i->opcode == 0x101 && (i->modrm & ~7u) == 0xd8 && (reader->features & X86_HAS_SVM) != 0) {
        return &x86_row_svm;
    }
    if (i->opcode == 0x101 && (i->modrm == 0xc1 || i->modrm == 0xd9)) {
        return &x86_row_vmcall;
    }
    if (i->opcode == 0x101 && i->modrm == 0xf8 && reader->is_64) {
        return &x86_row_swapgs;
    }
    if (i->opcode == 0x101 && i->modrm == 0xf9 && (reader->features & X86_HAS_64) != 0) {
        return &x86_row_rdtscp;
    }
    if (i->opcode == 0x1c7 && digit == 1 && (prefixes->rex & REX_W) != 0) {
        return &x86_row_cmpxchg16b;
    }
    bool has_sse2 = (reader->features & X86_HAS_SSE2) != 0;
    if (i->opcode == 0x1ae && digit >= 2 && has_sse2 &&
        (prefixes->operand || prefixes->repeat != 0)) {
        return &no_row;
    }
    if (i->opcode == 0x1ae && i->modrm >= 0xe8) {
        return (reader->features & (X86_HAS_APIC | X86_HAS_SSE2)) != 0 ? &x86_row_fence : &no_row;
    }
    if (i->opcode == 0x101 && (i->modrm & ~1u) == 0xd0 && !prefixes->operand &&
        prefixes->repeat == 0) {
        return &x86_row_xcr[i->modrm & 1];
    }
    return &i->row->group[digit];
}

/* ModRM with its address; picks the row of a group. Returns the default segment. */
static uint32_t take_modrm(struct reader *reader, const struct prefixes *prefixes,
                           struct x86_instruction *out)
{
    struct x86_op *op = &out->op;
    out->modrm = (uint8_t)take(reader, 1);
    op->a = extended(out->modrm >> 3, prefixes, REX_R);
    op->b = extended(out->modrm, prefixes, REX_B);
    if (out->row->group != NULL) {
        out->row = row_in_group(reader, prefixes, out);
    }
    if (out->modrm >= 0xc0 || (out->row->flags & X86_ROW_REGISTER) != 0) {
        return X86_DS;
    }
    op->form |= X86_FORM_MEMORY;
    return (op->form & X86_FORM_ADDRESS32) != 0 || reader->is_64
               ? take_address32(reader, prefixes, out)
               : take_address16(reader, out->modrm, op);
}

static uint8_t operand_size(const struct x86_row *row, const struct prefixes *prefixes,
                            uint32_t mode)
{
    bool wide = ((mode & X86_MODE_CODE32) != 0) != prefixes->operand;
    bool by_default =
        (row->flags & X86_ROW_NEAR) != 0 || ((row->flags & X86_ROW_STACK) != 0 && wide);
    bool quad = (prefixes->rex & REX_W) != 0 || ((mode & X86_MODE_64) != 0 && by_default);
    return (quad   ? X86_FORM_QUAD | X86_FORM_WIDE
            : wide ? X86_FORM_WIDE
                   : 0) |
           ((row->flags & X86_ROW_BYTE) != 0 ? X86_FORM_BYTE : 0);
}

/* On AMD's processors, LOCK turns a move from or to CR0 into one of CR8. */
static void take_lock_as_cr8(const struct reader *reader, struct prefixes *prefixes,
                             struct x86_instruction *i)
{
    if (prefixes->lock && (reader->features & X86_HAS_LEGACY_CR8) != 0 &&
        (i->opcode == 0x120 || i->opcode == 0x122) && i->op.a == 0) {
        prefixes->lock = false;
        i->op.a = 8;
    }
}

/* SDM Vol. 2, LOCK: only with a destination in memory, and only for some. */
static bool is_defined(const struct x86_instruction *i, const struct prefixes *prefixes,
                       const struct reader *reader)
{
    bool memory = (i->op.form & X86_FORM_MEMORY) != 0;
    if (i->row->execute == NULL || (i->row->feature & ~reader->features) != 0 ||
        (reader->is_64 && (i->row->flags & X86_ROW_LEGACY) != 0)) {
        return false;
    }
    if (prefixes->lock && (!memory || (i->row->flags & X86_ROW_LOCK) == 0)) {
        return false;
    }
    if ((i->row->flags & X86_ROW_VECTOR_INDEX) != 0) {
        return memory && (i->modrm & 7) == 4 &&
               (reader->is_64 || (i->op.form & X86_FORM_ADDRESS32) != 0);
    }
    return (i->row->flags & (memory ? X86_ROW_NO_MEMORY : X86_ROW_MEMORY)) == 0;
}

enum x86_parsed x86_parse(const uint8_t *code, uint32_t available, uint32_t mode, uint64_t features,
                          struct x86_instruction *out)
{
    struct reader reader = {.code = code,
                            .available = available,
                            .limit = available < X86_INSTRUCTION_BYTES ? available
                                                                       : X86_INSTRUCTION_BYTES,
                            .is_64 = (mode & X86_MODE_64) != 0,
                            .is_protected = (mode & (X86_MODE_PROTECTED | X86_MODE_64)) != 0,
                            .features = features};
    struct prefixes prefixes = {.segment = X86_SEGMENTS};
    *out = (struct x86_instruction){.op = {.base = X86_ZERO, .index = X86_ZERO}};
    uint8_t first = take_prefixes(&reader, &prefixes);
    struct x86_op *op = &out->op;
    bool address32 = (mode & (X86_MODE_CODE32 | X86_MODE_64)) == X86_MODE_CODE32;
    op->form = (uint8_t)((address32 != prefixes.address ? X86_FORM_ADDRESS32 : 0) |
                         (prefixes.rex != 0 ? X86_FORM_REX : 0) |
                         (prefixes.repeat == 0xf3   ? X86_FORM_REP
                          : prefixes.repeat == 0xf2 ? X86_FORM_REPNE
                                                    : 0));
    out->row = take_opcode(&reader, first, &prefixes, out);
    uint32_t segment = has_modrm(out->row) ? take_modrm(&reader, &prefixes, out) : X86_DS;
    op->form |= operand_size(out->row, &prefixes, mode);
    take_immediate(&reader, out->row->format, out);
    if (reader.ended) {
        return reader.limit == X86_INSTRUCTION_BYTES ? X86_PARSE_LONG : X86_PARSE_SHORT;
    }
    take_lock_as_cr8(&reader, &prefixes, out);
    if (!is_defined(out, &prefixes, &reader)) {
        out->lacks |= out->row->feature & ~features;
        return X86_PARSE_UNDEFINED;
    }
    segment = prefixes.segment != X86_SEGMENTS ? prefixes.segment : segment;
    op->scale = (uint8_t)(op->scale | segment << X86_SEGMENT_SHIFT);
    op->a = (uint8_t)(op->a | out->row->variant << X86_VARIANT_SHIFT);
    if ((out->row->flags & X86_ROW_OPCODE) != 0) {
        op->b = extended(out->opcode, &prefixes, REX_B);
    }
    if (out->row->execute == x86_vector) {
        x86_vector_note(out->row, op);
    }
    if (prefixes.vex != 0) {
        op->immediate = op->immediate % (1u << X86_VEX_REGISTER_SHIFT) | prefixes.vex;
    }
    out->bytes = (uint8_t)reader.position;
    return X86_PARSED;
}
