#include "cpu/x86/translator/emitter.h"

#include "cpu/little_endian.h"
#include "sim/assert.h"
#include "sim/basics.h"

enum { REX = 0x40, REX_B = 0x41, REX_X = 0x42, REX_R = 0x44, REX_W = 0x48 };

void emit_bytes(struct emitter *e, uint64_t value, uint32_t count)
{
    SIM_ASSERT(e->at + EMIT_BYTES_MAX <= e->end);
    for (uint32_t i = 0; i < count; i++) {
        e->at[i] = (uint8_t)(value >> 8 * i);
    }
    e->at += count;
}

static uint32_t rex_for(uint32_t number, uint32_t rex)
{
    return (number & 8) != 0 ? rex : 0;
}

/* Emits the prefixes, escape bytes and opcode for an operand size of `bytes`. Bits 8 and 9 of
 * `opcode` select the opcode map, and bits 16 to 23 are a mandatory prefix. */
static void put_opcode(struct emitter *e, uint32_t opcode, uint32_t bytes, uint32_t rex)
{
    uint32_t map = opcode >> 8 & 3;
    uint8_t *at = e->at;
    SIM_ASSERT(at + EMIT_BYTES_MAX <= e->end);
    const uint32_t parts[] = {bytes == 2 ? 0x66 : 0, opcode >> 16, rex | (bytes == 8 ? REX_W : 0),
                              map > 0 ? 0x0f : 0, map > 1 ? 0x34 + 2 * map : 0};
    for (size_t i = 0; i < ARRAY_LENGTH(parts); i++) {
        *at = (uint8_t)parts[i];
        at += parts[i] != 0;
    }
    *at = (uint8_t)opcode;
    e->at = at + 1;
}

/* Emits the ModRM byte, and the SIB byte and displacement if `rm` needs them. */
static void put_operands(struct emitter *e, uint32_t reg, struct host_operand rm)
{
    uint32_t field = (reg & 7) << 3, base = rm.base == HOST_NONE ? HOST_RBP : rm.base & 7u;
    if (!rm.is_memory) {
        emit_bytes(e, 0xc0 | field | base, 1);
        return;
    }
    uint32_t mod = rm.base == HOST_NONE || (rm.displacement == 0 && base != HOST_RBP) ? 0
                   : rm.displacement == (int8_t)rm.displacement                       ? 1
                                                                                      : 2;
    if (rm.index != HOST_NONE || rm.base == HOST_NONE || base == HOST_RSP) {
        uint32_t index = rm.index == HOST_NONE ? HOST_RSP : rm.index & 7u;
        emit_bytes(e, mod << 6 | field | HOST_RSP, 1);
        emit_bytes(e, (uint32_t)rm.scale << 6 | index << 3 | base, 1);
    } else {
        emit_bytes(e, mod << 6 | field | base, 1);
    }
    emit_bytes(e, (uint32_t)rm.displacement, rm.base == HOST_NONE || mod == 2 ? 4 : mod);
}

void emit_modrm(struct emitter *e, uint32_t opcode, uint32_t bytes, uint32_t reg,
                struct host_operand rm)
{
    /* DIL needs a REX prefix: without one, its encoding means BH. */
    bool may_be_dil = (bytes == 1 && reg == HOST_RDI) || (!rm.is_memory && rm.base == HOST_RDI);
    put_opcode(e, opcode, bytes,
               rex_for(reg, REX_R) | rex_for(rm.index, REX_X) | rex_for(rm.base, REX_B) |
                   (may_be_dil ? REX : 0));
    put_operands(e, reg, rm);
}

void emit_vex(struct emitter *e, uint32_t opcode, struct host_vex vex, uint32_t reg,
              struct host_operand rm)
{
    uint32_t rex = rex_for(reg, REX_R) | rex_for(rm.index, REX_X) | rex_for(rm.base, REX_B);
    uint32_t prefix = opcode >> 16, implied = prefix == 0xf2 ? 3 : prefix == 0xf3 ? 2 : prefix != 0;
    uint32_t second = (~rex & 7) << 5 | (opcode >> 8 & 3);
    uint32_t third = (vex.has_w ? 0x80 : 0) | (~vex.reg & 15) << 3 | (vex.is_256 ? 4 : 0) | implied;
    emit_bytes(e, 0xc4 | second << 8 | third << 16 | opcode << 24, 4);
    put_operands(e, reg, rm);
}

void emit_short(struct emitter *e, uint32_t opcode, uint32_t bytes, uint32_t reg)
{
    put_opcode(e, opcode | (reg & 7), bytes, rex_for(reg, REX_B));
}

/* ---- data ---- */

void emit_move(struct emitter *e, uint32_t bytes, uint32_t to, struct host_operand from)
{
    emit_modrm(e, bytes == 1 ? 0x8a : 0x8b, bytes, to, from);
}

void emit_store(struct emitter *e, uint32_t bytes, struct host_operand to, uint32_t from)
{
    emit_modrm(e, bytes == 1 ? 0x88 : 0x89, bytes, from, to);
}

void emit_constant(struct emitter *e, uint32_t to, uint64_t value)
{
    uint32_t bytes = value <= UINT32_MAX ? 4 : 8;
    if (bytes == 8 && host_fits_32(value)) {
        emit_modrm(e, HOST_MOV_IMMEDIATE, 8, 0, host_direct(to));
        emit_bytes(e, value, 4);
    } else {
        emit_short(e, 0xb8, bytes, to);
        emit_bytes(e, value, bytes);
    }
}

void emit_lea(struct emitter *e, uint32_t bytes, uint32_t to, struct host_operand address)
{
    emit_modrm(e, 0x8d, bytes, to, address);
}

void emit_alu(struct emitter *e, enum host_alu alu, uint32_t bytes, uint32_t to,
              struct host_operand from)
{
    emit_modrm(e, 8 * alu + (bytes == 1 ? 2 : 3), bytes, to, from);
}

void emit_alu_constant(struct emitter *e, enum host_alu alu, uint32_t bytes, struct host_operand to,
                       int32_t value)
{
    bool is_short = bytes == 1 || value == (int8_t)value;
    SIM_ASSERT(bytes != 2);
    emit_modrm(e, bytes == 1 ? 0x80 : is_short ? 0x83 : 0x81, bytes, alu, to);
    emit_bytes(e, (uint32_t)value, is_short ? 1 : 4);
}

void emit_shift(struct emitter *e, enum host_shift shift, uint32_t bytes, uint32_t reg,
                uint32_t count)
{
    emit_modrm(e, (count == 1 ? 0xd0u : 0xc0u) + (bytes > 1), bytes, shift, host_direct(reg));
    emit_bytes(e, count, count != 1);
}

void emit_test_byte(struct emitter *e, struct host_operand byte, uint32_t mask)
{
    emit_modrm(e, 0xf6, 1, 0, byte);
    emit_bytes(e, mask, 1);
}

void emit_load_mxcsr(struct emitter *e, struct host_operand from)
{
    emit_modrm(e, 0x1ae, 4, 2, from);
}

void emit_store_mxcsr(struct emitter *e, struct host_operand to)
{
    emit_modrm(e, 0x1ae, 4, 3, to);
}

/* ---- jumps ---- */

uint8_t *emit_jump(struct emitter *e, enum host_condition when, const uint8_t *target)
{
    put_opcode(e, when == HOST_ALWAYS ? 0xe9 : when == HOST_BY_CALL ? 0xe8 : 0x180 + when, 4, 0);
    e->at += 4;
    emit_redirect(e->at, target);
    return e->at;
}

void emit_redirect(uint8_t *behind_jump, const uint8_t *target)
{
    SIM_ASSERT(host_fits_32((uint64_t)(target - behind_jump)));
    put_le32(behind_jump - 4, (uint32_t)(target - behind_jump));
}

const uint8_t *emit_target(const uint8_t *behind_jump)
{
    return behind_jump + (int32_t)get_le32(behind_jump - 4);
}

void emit_jump_through(struct emitter *e, enum host_condition how, struct host_operand target)
{
    emit_modrm(e, 0xff, 4, how == HOST_BY_CALL ? 2 : 4, target);
}

uint8_t *emit_skip(struct emitter *e, enum host_condition when)
{
    emit_bytes(e, when == HOST_ALWAYS ? 0xeb : 0x70 + when, 2);
    return e->at;
}

void emit_end_skip(struct emitter *e, uint8_t *skip)
{
    SIM_ASSERT(e->at - skip <= INT8_MAX);
    skip[-1] = (uint8_t)(e->at - skip);
}
