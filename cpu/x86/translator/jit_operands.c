/* cpu/x86/translator/jit_operands.c - the guest's flags, registers and memory as operands of the host. */
#include "cpu/x86/translator/jit_builder.h"

#include "sim/assert.h"

/* ---- flags ---- */

void jit_save_flags(struct jit_builder *b)
{
    if (b->flags_in_ax) {
        return;
    }
    SIM_ASSERT(b->flags_in_host);
    if (b->after_logic) {
        emit_bytes(b->e, HOST_MOV_AL | JIT_AFTER_LOGIC << 8, 2);
    } else {
        emit_modrm(b->e, HOST_SET + HOST_IF_O, 1, 0, host_direct(HOST_RAX));
    }
    emit_bytes(b->e, HOST_LAHF, 1);
    b->flags_in_ax = true;
}

void jit_free_flags(struct jit_builder *b)
{
    jit_save_flags(b);
    b->flags_in_host = false;
}

void jit_load_flags(struct jit_builder *b)
{
    if (!b->flags_in_host) {
        SIM_ASSERT(b->flags_in_ax);
        jit_emit_load_flags(b->e);
        b->flags_in_host = true;
    }
}

void jit_settle_adjust_flag(struct jit_builder *b)
{
    jit_free_flags(b);
    emit_test_byte(b->e, host_direct(HOST_RAX), JIT_AFTER_LOGIC);
    uint8_t *settled = emit_skip(b->e, HOST_IF_E);
    emit_alu_constant(b->e, HOST_AND, 4, host_direct(HOST_RAX), (0xff & ~X86_AF) << 8);
    emit_end_skip(b->e, settled);
}

void jit_flags_in_host(struct jit_builder *b, bool after_logic)
{
    b->flags_in_host = true;
    b->flags_in_ax = false;
    b->after_logic = after_logic;
    jit_undefined(b, after_logic ? X86_AF : 0);
}

void jit_flags_in_ax(struct jit_builder *b)
{
    b->flags_in_host = false;
    b->flags_in_ax = true;
}

void jit_undefined(struct jit_builder *b, uint32_t flags)
{
    if (b->cache->scrambles && flags != 0) {
        uint64_t some = chance_identifier((struct chance){1}, jit_cache_position(b->cache));
        emit_bytes(b->e, HOST_PUSHF, 1);
        emit_alu_constant(b->e, HOST_XOR, 8, host_at(HOST_RSP, 0), (int32_t)(flags & some));
        emit_bytes(b->e, HOST_POPF, 1);
    }
}

/* ---- memory ---- */

uint32_t jit_take_t0(struct jit_builder *b)
{
    b->has_window = false;
    return JIT_T0;
}

uint32_t jit_in_register(struct jit_builder *b, uint32_t name, uint32_t spare)
{
    if (name == X86_ZERO || name == X86_NEXT_EIP) {
        return HOST_NONE;
    }
    if (!jit_home(name).is_memory) {
        return jit_home(name).base;
    }
    emit_move(b->e, 8, spare == JIT_T0 ? jit_take_t0(b) : spare, jit_home(name));
    return spare;
}

static uint64_t constant_of(const struct jit_instruction *i)
{
    return x86_displacement(&i->op) + (i->op.base == X86_NEXT_EIP ? i->next_eip : 0);
}

struct host_operand jit_offset(struct jit_builder *b, const struct jit_instruction *i)
{
    SIM_ASSERT(host_fits_32(constant_of(i)));
    uint32_t index = jit_in_register(b, i->op.index, JIT_T1);
    uint32_t base = jit_in_register(b, i->op.base, index == JIT_T1 ? JIT_T0 : JIT_T1);
    return host_indexed(base, index, i->op.scale & 3u, (int32_t)constant_of(i));
}

static void add_segment_base(struct jit_builder *b, const struct jit_instruction *i)
{
    if (jit_segment(i) >= X86_FS) {
        emit_alu(b->e, HOST_ADD, 8, JIT_T0,
                 jit_slot(jit_segment(i) == X86_FS ? X86_FS_BASE : X86_GS_BASE));
    }
}

/* (address + tag_distance) & tag_mask must equal the TLB tag. That is the page of the operand's
 * last byte (mmu/guest_mmu.h), or the page of an aligned operand together with its alignment
 * bits. */
static int32_t tag_distance(const struct jit_instruction *i)
{
    return i->is_aligned ? 0 : i->rm_bytes - 1;
}
static int32_t tag_mask(const struct jit_instruction *i)
{
    return -(int32_t)MMU_PAGE_BYTES + (i->is_aligned ? i->rm_bytes - 1 : 0);
}

/* Exits unless T0 equals the tag of a TLB entry. Returns the entry's host offset as an operand. */
static struct host_operand ask_entry(struct jit_builder *b, const struct jit_instruction *i,
                                     struct host_operand entry)
{
    struct host_operand tag = entry;
    tag.displacement += (int32_t)(i->rm == JIT_READ ? offsetof(struct guest_tlb_entry, read)
                                                    : offsetof(struct guest_tlb_entry, write));
    entry.displacement += (int32_t)offsetof(struct guest_tlb_entry, host);
    emit_alu(b->e, HOST_CMP, 8, JIT_T0, tag);
    jit_exit_to_plain(b, i, HOST_IF_NE);
    return entry;
}

/* Emits the TLB lookup for a constant address, and returns the host operand. */
static struct host_operand at_constant(struct jit_builder *b, const struct jit_instruction *i)
{
    uint64_t linear = constant_of(i);
    uint64_t tag = (linear + (uint64_t)tag_distance(i)) & (uint64_t)tag_mask(i);
    emit_constant(b->e, JIT_T0, tag);
    emit_alu(b->e, HOST_ADD, 8, JIT_T0,
             ask_entry(b, i, host_at(JIT_TLB, (int32_t)jit_tlb_offset(b, linear))));
    return host_at(JIT_T0, (int32_t)(linear - tag));
}

/* Emits code that sets T0 to the tag that the operand at `offset` needs, and T1 to the offset of its
 * TLB entry. */
static void emit_tag_and_offset(struct jit_builder *b, const struct jit_instruction *i,
                                struct host_operand offset)
{
    const int32_t distance = tag_distance(i);
    if (jit_has_large_tlb(b) && jit_segment(i) < X86_FS) {
        /* The index is on the longer path to the host's address, so it comes first. */
        uint32_t linear = offset.base;
        if (linear == HOST_NONE || offset.index != HOST_NONE || offset.displacement != 0) {
            linear = JIT_T1;
            emit_lea(b->e, 8, linear, offset);
        }
        emit_lea(b->e, 8, JIT_T0, host_at(linear, distance));
        jit_emit_tlb_offset(b->e, true, linear);
    } else {
        emit_lea(b->e, 8, JIT_T0, offset);
        add_segment_base(b, i);
        jit_emit_tlb_offset(b->e, jit_has_large_tlb(b), JIT_T0);
        if (distance != 0) {
            emit_alu_constant(b->e, HOST_ADD, 8, host_direct(JIT_T0), distance);
        }
    }
    emit_alu_constant(b->e, HOST_AND, 8, host_direct(JIT_T0), tag_mask(i));
}

/* Emits the TLB lookup for a computed address, and returns the host operand. */
static struct host_operand at_variable(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand offset = jit_offset(b, i);
    emit_tag_and_offset(b, i, offset);
    emit_move(b->e, 8, JIT_T0, ask_entry(b, i, JIT_TLB_FIELD(read)));
    /* Adds the terms of the address again, now to the host offset in T0. */
    add_segment_base(b, i);
    if (offset.index == HOST_NONE && offset.base != JIT_T1) {
        return host_indexed(JIT_T0, offset.base, 0, offset.displacement);
    }
    if (offset.base != HOST_NONE) {
        emit_alu(b->e, HOST_ADD, 8, JIT_T0, jit_home(i->op.base));
    }
    offset.base = JIT_T0;
    if (jit_in_register(b, i->op.index, JIT_T1) != JIT_T1) {
        return offset;
    }
    emit_lea(b->e, 8, JIT_T0, offset);
    return host_at(JIT_T0, 0);
}

/* Emits the address translation for the instruction's memory operand, and returns the host operand
 * that accesses it. May overwrite T0 and the host's flags. */
static struct host_operand in_memory(struct jit_builder *b, const struct jit_instruction *i)
{
    if (i->is_in_window && jit_is_on_stack(i)) {
        if (!b->has_window) {
            emit_move(b->e, 8, JIT_T0, jit_slot(X86_WINDOW_HOST));
        }
        b->has_window = true;
        return host_indexed(JIT_T0, jit_home(X86_ESP).base, 0, (int32_t)i->op.displacement);
    }
    jit_free_flags(b);
    (void)jit_take_t0(b);
    return i->op.base == X86_NEXT_EIP && jit_segment(i) < X86_FS ? at_constant(b, i)
                                                                 : at_variable(b, i);
}

struct host_operand jit_open_stack(struct jit_builder *b, const struct jit_instruction *i,
                                   uint32_t name, int32_t displacement, enum jit_use use)
{
    struct jit_instruction access = *i;
    access.op = (struct x86_op){.form = X86_FORM_MEMORY,
                                .base = (uint8_t)name,
                                .index = X86_ZERO,
                                .displacement = (uint32_t)displacement};
    access.rm = (uint8_t)use;
    access.rm_bytes = 8;
    return in_memory(b, &access);
}

/* ---- registers ---- */

/* A general register as an instruction uses it. */
struct usage {
    uint32_t name, bytes;
    enum jit_use use;
    bool is_high; /* AH, CH, DH or BH: the second byte of `name` */
};

static struct usage usage_of(const struct jit_instruction *i, uint32_t number, uint32_t bytes,
                             enum jit_use use)
{
    bool is_high = bytes == 1 && number / 4 == 1 && (i->op.form & X86_FORM_REX) == 0;
    return (struct usage){is_high ? number - 4 : number, bytes, use, is_high};
}

static struct host_operand high_byte(uint32_t name)
{
    return jit_field_at(name * sizeof(uint64_t) + 1);
}

/* Returns the host register to use for a guest register. For a high byte or a register kept in
 * memory that is `spare`, and a load is emitted unless the value is wholly overwritten. */
static uint32_t open_register(struct jit_builder *b, struct usage u, uint32_t spare)
{
    struct host_operand home = jit_home(u.name);
    if (u.is_high) {
        emit_store(b->e, 8, jit_slot(u.name), home.base);
        emit_modrm(b->e, HOST_MOVZX8, 4, spare, high_byte(u.name));
    } else if (!home.is_memory) {
        return home.base;
    } else if (u.use != JIT_WRITE || u.bytes < 4) {
        emit_move(b->e, 8, spare, home);
    }
    return spare == JIT_T0 ? jit_take_t0(b) : spare;
}

/* Emits the write-back of a guest register that open_register put in `spare`, if the instruction
 * writes it. */
static void close_register(struct jit_builder *b, struct usage u, uint32_t spare)
{
    struct host_operand home = jit_home(u.name);
    if (u.use >= JIT_WRITE && u.is_high) {
        emit_store(b->e, 1, high_byte(u.name), spare);
        emit_move(b->e, 8, home.base, jit_slot(u.name));
    } else if (u.use >= JIT_WRITE && home.is_memory) {
        emit_store(b->e, 8, home, spare);
    }
}

struct host_operand jit_open_rm(struct jit_builder *b, const struct jit_instruction *i)
{
    if (jit_has_memory(i)) {
        return in_memory(b, i);
    }
    struct usage u = usage_of(i, i->op.b, i->rm_bytes, i->rm);
    return u.use == JIT_READ && !u.is_high ? jit_home(u.name)
                                           : host_direct(open_register(b, u, JIT_T0));
}

uint32_t jit_open_reg(struct jit_builder *b, const struct jit_instruction *i)
{
    return i->reg == JIT_UNUSED
               ? x86_digit(&i->op)
               : open_register(b, usage_of(i, i->op.a % X86_REGISTERS, i->bytes, i->reg), JIT_T1);
}

void jit_close(struct jit_builder *b, const struct jit_instruction *i)
{
    close_register(b, usage_of(i, i->op.a % X86_REGISTERS, i->bytes, i->reg), JIT_T1);
    if (!jit_has_memory(i)) {
        close_register(b, usage_of(i, i->op.b, i->rm_bytes, i->rm), JIT_T0);
    }
}
