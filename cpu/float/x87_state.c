/* What FSTENV, FSAVE and FXSAVE write, and their counterparts read. */
#include "cpu/float/x87.h"

#include "cpu/float/float80_private.h"
#include "cpu/float/x87_private.h"
#include "cpu/little_endian.h"

#include <string.h>

#define CONTROL_FIXED 0x0040u /* reads as one */
#define CONTROL_KEPT  0x1f7fu

void x87_set_control(struct x87 *unit, uint16_t value)
{
    unit->control = (uint16_t)((value & CONTROL_KEPT) | CONTROL_FIXED);
    x87_summarise(unit);
}

/* ---- tags: two bits for each physical register ---- */

enum { TAG_VALID, TAG_ZERO, TAG_SPECIAL, TAG_EMPTY };

static uint16_t tag_word(const struct x87 *unit)
{
    uint32_t tags = 0;
    for (uint32_t i = 0; i < 8; i++) {
        enum float80_kind kind = float80_kind_of(unit->registers[i]);
        uint32_t tag = (unit->valid >> i & 1) == 0 ? TAG_EMPTY
                       : kind == FLOAT80_NORMAL    ? TAG_VALID
                       : kind == FLOAT80_ZERO_KIND ? TAG_ZERO
                                                   : TAG_SPECIAL;
        tags |= tag << (2 * i);
    }
    return (uint16_t)tags;
}

static void set_tag_word(struct x87 *unit, uint16_t tags)
{
    unit->valid = 0;
    for (uint32_t i = 0; i < 8; i++) {
        if ((tags >> (2 * i) & 3) != TAG_EMPTY)
            unit->valid |= (uint8_t)(1u << i);
    }
}

/* ---- environments: SDM Vol. 1, figures "... x87 FPU State Image in Memory" ----
 *
 *            control, status, tags    code pointer                          data pointer
 *  16 bits   3 words                  offset, selector                      offset, selector
 *  32 bits   3 doublewords            offset, selector with opcode          offset, selector
 *
 *  In real and VM86 mode pointers are linear addresses, whose upper bits lie 12 bits up in the second half, above the opcode. */

static void put_field(uint8_t *out, uint32_t index, bool wide, uint32_t value)
{
    if (wide)
        put_le32(out + 4 * index, value);
    else
        put_le16(out + 2 * index, (uint16_t)value);
}

static uint32_t get_field(const uint8_t *bytes, uint32_t index, bool wide)
{
    return wide ? get_le32(bytes + 4 * index) : get_le16(bytes + 2 * index);
}

uint32_t x87_environment_bytes(struct x87_mode mode)
{
    return mode.wide ? 28 : 14;
}

void x87_store_environment(const struct x87 *unit, struct x87_mode mode, uint8_t *out)
{
    const uint32_t unused = 0xffff0000; /* what processors write where nothing is defined */
    bool wide = mode.wide;
    put_field(out, 0, wide, unused | unit->control);
    put_field(out, 1, wide, unused | unit->status);
    put_field(out, 2, wide, unused | tag_word(unit));
    if (mode.protected_mode) {
        put_field(out, 3, wide, (uint32_t)unit->code_offset);
        put_field(out, 4, wide, unit->code_selector | (uint32_t)unit->opcode << 16);
        put_field(out, 5, wide, (uint32_t)unit->data_offset);
        put_field(out, 6, wide, unused | unit->data_selector);
        return;
    }
    uint32_t code = (uint32_t)unit->code_offset + ((uint32_t)unit->code_selector << 4);
    uint32_t data = (uint32_t)unit->data_offset + ((uint32_t)unit->data_selector << 4);
    put_field(out, 3, wide, unused | (code & 0xffff));
    put_field(out, 4, wide, (code >> 16 << 12) | unit->opcode);
    put_field(out, 5, wide, unused | (data & 0xffff));
    put_field(out, 6, wide, data >> 16 << 12);
}

void x87_load_environment(struct x87 *unit, struct x87_mode mode, const uint8_t *bytes)
{
    bool wide = mode.wide;
    unit->control = (uint16_t)((get_field(bytes, 0, wide) & CONTROL_KEPT) | CONTROL_FIXED);
    unit->status = (uint16_t)get_field(bytes, 1, wide);
    set_tag_word(unit, (uint16_t)get_field(bytes, 2, wide));
    uint32_t code = get_field(bytes, 3, wide), above_code = get_field(bytes, 4, wide);
    uint32_t data = get_field(bytes, 5, wide), above_data = get_field(bytes, 6, wide);
    if (mode.protected_mode) {
        unit->code_offset = code;
        unit->code_selector = (uint16_t)above_code;
        unit->opcode = above_code >> 16 & 0x7ff; /* 0 in the short form, which has none */
        unit->data_offset = data;
        unit->data_selector = (uint16_t)above_data;
    } else {
        unit->code_offset = (code & 0xffff) | (above_code >> 12 & 0xffff) << 16;
        unit->opcode = above_code & 0x7ff;
        unit->data_offset = (data & 0xffff) | (above_data >> 12 & 0xffff) << 16;
        unit->code_selector = unit->data_selector = 0;
    }
    x87_summarise(unit);
}

/* Registers follow from ST(0) on, ten bytes each. */
void x87_store_state(const struct x87 *unit, struct x87_mode mode, uint8_t *out)
{
    x87_store_environment(unit, mode, out);
    out += x87_environment_bytes(mode);
    for (uint32_t i = 0; i < 8; i++, out += 10) {
        struct float80 a = x87_get(unit, i);
        put_le64(out, a.significand);
        put_le16(out + 8, a.exponent);
    }
}

void x87_load_state(struct x87 *unit, struct x87_mode mode, const uint8_t *bytes)
{
    x87_load_environment(unit, mode, bytes);
    bytes += x87_environment_bytes(mode);
    for (uint32_t i = 0; i < 8; i++, bytes += 10)
        unit->registers[x87_place(unit, i)] =
            (struct float80){get_le64(bytes), get_le16(bytes + 8)};
}

/* ---- FXSAVE: SDM Vol. 2, FXSAVE, table "Non-64-Bit-Mode Layout of FXSAVE and FXRSTOR" ---- */

void x87_fxsave(const struct x87 *unit, uint8_t area[512])
{
    put_le16(area, unit->control);
    put_le16(area + 2, unit->status);
    area[4] = unit->valid;
    area[5] = 0;
    put_le16(area + 6, unit->opcode);
    put_le32(area + 8, (uint32_t)unit->code_offset);
    put_le16(area + 12, unit->code_selector);
    put_le16(area + 14, 0);
    put_le32(area + 16, (uint32_t)unit->data_offset);
    put_le16(area + 20, unit->data_selector);
    put_le16(area + 22, 0);
    for (uint32_t i = 0; i < 8; i++) {
        struct float80 a = x87_get(unit, i);
        uint8_t *out = area + 32 + 16 * i;
        put_le64(out, a.significand);
        put_le16(out + 8, a.exponent);
        memset(out + 10, 0, 6);
    }
}

void x87_fxrstor(struct x87 *unit, const uint8_t area[512])
{
    unit->control = (uint16_t)((get_le16(area) & CONTROL_KEPT) | CONTROL_FIXED);
    unit->status = get_le16(area + 2);
    unit->valid = area[4];
    unit->opcode = get_le16(area + 6) & 0x7ff;
    unit->code_offset = get_le32(area + 8);
    unit->code_selector = get_le16(area + 12);
    unit->data_offset = get_le32(area + 16);
    unit->data_selector = get_le16(area + 20);
    for (uint32_t i = 0; i < 8; i++) {
        const uint8_t *bytes = area + 32 + 16 * i;
        unit->registers[x87_place(unit, i)] =
            (struct float80){get_le64(bytes), get_le16(bytes + 8)};
    }
    x87_summarise(unit);
}

/* ---- saved state ---- */

#define X87_STATE_TAG     0x78383720u /* "x87 " */
#define X87_STATE_VERSION 1u

void x87_save(const struct x87 *unit, struct state_writer *writer)
{
    size_t place = state_begin_section(writer, X87_STATE_TAG, X87_STATE_VERSION);
    for (uint32_t i = 0; i < 8; i++) {
        state_put_u64(writer, unit->registers[i].significand);
        state_put_u16(writer, unit->registers[i].exponent);
    }
    state_put_u16(writer, unit->control);
    state_put_u16(writer, unit->status);
    state_put_u8(writer, unit->valid);
    state_put_u16(writer, unit->opcode);
    state_put_u16(writer, unit->code_selector);
    state_put_u16(writer, unit->data_selector);
    state_put_u32(writer, (uint32_t)unit->code_offset);
    state_put_u32(writer, (uint32_t)unit->data_offset);
    state_end_section(writer, place);
}

bool x87_load(struct x87 *unit, struct state_reader *reader)
{
    struct state_reader section = state_get_section(reader, X87_STATE_TAG, X87_STATE_VERSION);
    struct x87 loaded = {0};
    for (uint32_t i = 0; i < 8; i++) {
        loaded.registers[i].significand = state_get_u64(&section);
        loaded.registers[i].exponent = state_get_u16(&section);
    }
    loaded.control = (uint16_t)((state_get_u16(&section) & CONTROL_KEPT) | CONTROL_FIXED);
    loaded.status = state_get_u16(&section);
    loaded.valid = state_get_u8(&section);
    loaded.opcode = state_get_u16(&section) & 0x7ff;
    loaded.code_selector = state_get_u16(&section);
    loaded.data_selector = state_get_u16(&section);
    loaded.code_offset = state_get_u32(&section);
    loaded.data_offset = state_get_u32(&section);
    if (!state_reader_done(&section))
        return false;
    x87_summarise(&loaded);
    *unit = loaded;
    return true;
}
