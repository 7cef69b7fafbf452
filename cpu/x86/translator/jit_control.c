/* cpu/x86/translator/jit_control.c - translates stack, jump and kernel-entry instructions. */
#include "cpu/x86/translator/jit_builder.h"

#include "cpu/x86/x86_svm.h"

static bool has_svm(const struct jit_builder *b)
{
    return (b->cache->pages[b->page].features & X86_HAS_SVM) != 0;
}

/* ---- the stack ---- */

static void move_rsp(struct jit_builder *b, int32_t by)
{
    emit_lea(b->e, 8, jit_home(X86_ESP).base, host_at(jit_home(X86_ESP).base, by));
}

static void push_register(struct jit_builder *b, const struct jit_instruction *i, uint32_t name)
{
    struct host_operand top = jit_open_stack(b, i, X86_ESP, -8, JIT_WRITE);
    emit_store(b->e, 8, top, jit_in_register(b, name, JIT_T1));
    move_rsp(b, -8);
}

static void push_constant(struct jit_builder *b, const struct jit_instruction *i, uint64_t value)
{
    struct host_operand top = jit_open_stack(b, i, X86_ESP, -8, JIT_WRITE);
    if (host_fits_32(value)) {
        emit_modrm(b->e, HOST_MOV_IMMEDIATE, 8, 0, top);
        emit_bytes(b->e, value, 4);
    } else {
        emit_constant(b->e, JIT_T1, value);
        emit_store(b->e, 8, top, JIT_T1);
    }
    move_rsp(b, -8);
}

void jit_push(struct jit_builder *b, const struct jit_instruction *i)
{
    if (i->rm == JIT_UNUSED) {
        push_constant(b, i, x86_immediate(&i->op));
    } else if (jit_has_memory(i)) {
        emit_move(b->e, 8, JIT_T1, jit_open_rm(b, i));
        emit_store(b->e, 8, jit_slot(X86_SCRATCH), JIT_T1);
        push_register(b, i, X86_SCRATCH);
    } else {
        push_register(b, i, i->op.b);
    }
}

/* RF and VM, which PUSHF leaves out, are clear wherever translated code runs. */
void jit_push_flags(struct jit_builder *b, const struct jit_instruction *i)
{
    if (has_svm(b)) {
        jit_free_flags(b);
        emit_test_byte(b->e, JIT_FIELD(cpu.intercepts[SVM_PUSHF / 8]), 1u << SVM_PUSHF % 8);
        jit_exit_to_plain(b, i, HOST_IF_NE);
    }

    struct host_operand top = jit_open_stack(b, i, X86_ESP, -8, JIT_WRITE);
    jit_settle_adjust_flag(b);
    emit_modrm(b->e, HOST_MOVZX8, 4, JIT_T1, host_direct(HOST_RAX));
    emit_shift(b->e, HOST_SHL, 4, JIT_T1, (uint32_t)__builtin_ctz(X86_OF));
    emit_move(b->e, 1, JIT_T1, host_direct(HOST_AH));
    emit_alu_constant(b->e, HOST_AND, 4, host_direct(JIT_T1), X86_ARITHMETIC);
    emit_alu(b->e, HOST_OR, 4, JIT_T1, JIT_FIELD(cpu.eflags));
    emit_store(b->e, 8, top, JIT_T1);
    move_rsp(b, -8);
}

void jit_pop(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand top = jit_open_stack(b, i, X86_ESP, 0, JIT_READ), to = jit_home(i->op.b);
    emit_move(b->e, 8, to.is_memory ? JIT_T1 : to.base, top);
    if (to.is_memory) {
        emit_store(b->e, 8, to, JIT_T1);
    }
    if (i->op.b != X86_ESP) {
        move_rsp(b, 8);
    }
}

void jit_leave(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand frame = jit_open_stack(b, i, X86_EBP, 0, JIT_READ);
    emit_lea(b->e, 8, jit_home(X86_ESP).base, host_at(jit_home(X86_EBP).base, 8));
    emit_move(b->e, 8, jit_home(X86_EBP).base, frame);
}

/* ---- jumps; jit_block.c emits the landing after a call ---- */

static void go(struct jit_builder *b, const struct jit_instruction *i, enum host_condition when)
{
    jit_go_to(b, when, i->next_eip + x86_immediate(&i->op));
}

void jit_branch(struct jit_builder *b, const struct jit_instruction *i)
{
    jit_load_flags(b);
    go(b, i, x86_variant(&i->op));
}

void jit_jump(struct jit_builder *b, const struct jit_instruction *i)
{
    go(b, i, HOST_ALWAYS);
}

void jit_call(struct jit_builder *b, const struct jit_instruction *i)
{
    push_constant(b, i, i->next_eip);
    go(b, i, HOST_BY_CALL);
}

/* Loads a jump target into T0, and exits unless it is canonical (bits 63:47 are 0 or -1). */
static void load_target(struct jit_builder *b, const struct jit_instruction *i,
                        struct host_operand from)
{
    jit_free_flags(b);
    emit_move(b->e, 8, jit_take_t0(b), from);
    emit_move(b->e, 8, JIT_T1, host_direct(JIT_T0));
    emit_shift(b->e, HOST_SAR, 8, JIT_T1, 48);
    emit_alu_constant(b->e, HOST_ADC, 4, host_direct(JIT_T1), 0);
    jit_exit_to_plain(b, i, HOST_IF_NE);
}

void jit_jump_indirect(struct jit_builder *b, const struct jit_instruction *i)
{
    bool calls = (i->effects & JIT_PUSHES) != 0;
    load_target(b, i, jit_open_rm(b, i));
    if (calls) {
        emit_store(b->e, 8, jit_slot(X86_SCRATCH), JIT_T0);
        push_constant(b, i, i->next_eip);
        emit_move(b->e, 8, jit_take_t0(b), jit_slot(X86_SCRATCH));
    }
    jit_charge(b);
    jit_emit_look_up(b->e, calls ? HOST_BY_CALL : HOST_ALWAYS);
}

void jit_return(struct jit_builder *b, const struct jit_instruction *i)
{
    load_target(b, i, jit_open_stack(b, i, X86_ESP, 0, JIT_READ));
    move_rsp(b, 8);
    jit_charge(b);
    emit_bytes(b->e, HOST_RET, 1);
}

/* ---- the system ---- */

void jit_clear_direction(struct jit_builder *b, const struct jit_instruction *i)
{
    (void)i;
    jit_free_flags(b);
    emit_alu_constant(b->e, HOST_AND, 4, JIT_FIELD(cpu.eflags), ~(int32_t)X86_DF);
}

void jit_read_selector(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand selector = JIT_FIELD(cpu.segments[0].selector);
    selector.displacement += (int32_t)(x86_digit(&i->op) * sizeof(struct x86_segment));
    emit_modrm(b->e, HOST_MOVZX16, 4, jit_open_rm(b, i).base, selector);
    jit_close(b, i);
}

void jit_swap_gs(struct jit_builder *b, const struct jit_instruction *i)
{
    const struct host_operand other = JIT_FIELD(cpu.msr_long[X86_KERNEL_GS_BASE]);
    jit_free_flags(b);
    emit_test_byte(b->e, JIT_FIELD(cpu.cpl), 3);
    jit_exit_to_plain(b, i, HOST_IF_NE);
    emit_move(b->e, 8, jit_take_t0(b), other);
    emit_move(b->e, 8, JIT_T1, JIT_FIELD(cpu.segments[X86_GS].base));
    emit_store(b->e, 8, other, JIT_T1);
    emit_store(b->e, 8, JIT_FIELD(cpu.segments[X86_GS].base), JIT_T0);
    emit_store(b->e, 8, jit_slot(X86_GS_BASE), JIT_T0);
}

/* CLI and STI in ring 0. With no interrupt pending, the shadow of STI is invisible, because the
 * run does not end in it (W3). A nested guest's exit would show it. */
void jit_set_interrupts(struct jit_builder *b, const struct jit_instruction *i)
{
    bool enables = i->row->execute == x86_sti_op;
    jit_free_flags(b);
    emit_modrm(b->e, HOST_MOVZX8, 4, JIT_T1, JIT_FIELD(cpu.cpl));
    if (enables) {
        emit_alu(b->e, HOST_OR, 1, JIT_T1, JIT_FIELD(cpu.interrupt));
    }
    if (enables && has_svm(b)) {
        emit_alu(b->e, HOST_OR, 1, JIT_T1, JIT_FIELD(cpu.nested));
    }
    emit_alu(b->e, HOST_OR, 1, JIT_T1, JIT_FIELD(cpu.nmi));
    jit_exit_to_plain(b, i, HOST_IF_NE);
    emit_alu_constant(b->e, enables ? HOST_OR : HOST_AND, 4, JIT_FIELD(cpu.eflags),
                      enables ? (int32_t)X86_IF : ~(int32_t)X86_IF);
}
