/* cpu/x86/translator/jit_bmi.c - BMI1, BMI2 and LZCNT, on a host that has them. */
#include "cpu/x86/translator/jit_builder.h"

#include "cpu/x86/x86_vex.h"

static void emit_bmi(struct jit_builder *b, const struct jit_instruction *i)
{
    enum x86_bmi_operation operation = x86_variant(&i->op);
    uint32_t number = x86_vex_register(&i->op), flags = x86_bmi_flags(operation);
    struct host_operand rm = jit_open_rm(b, i);
    struct host_vex vex = {.has_w = i->bytes == 8};

    if (operation == X86_MULX) { /* it multiplies by the host's RDX, which is T0 */
        emit_move(b->e, i->bytes, JIT_T1, rm);
        rm = host_direct(JIT_T1);
        vex.reg = jit_take_t0(b);
        emit_move(b->e, 8, JIT_T0, jit_home(X86_EDX));
    } else if (x86_vex_has(&i->op, X86_VEX_HAS_REGISTER)) {
        vex.reg = operation <= X86_BLSI ? JIT_T1 : jit_in_register(b, number, JIT_T1);
    }

    if (x86_vex_has(&i->op, X86_VEX)) {
        emit_vex(b->e, i->opcode, vex, jit_open_reg(b, i), rm);
        emit_bytes(b->e, i->op.immediate, i->immediate_bytes);
    } else {
        emit_modrm(b->e, i->opcode, i->bytes, jit_open_reg(b, i), rm);
    }

    if (operation <= X86_BLSI || (operation == X86_MULX && number != i->op.a % X86_REGISTERS)) {
        emit_store(b->e, 8, jit_home(number), vex.reg);
    }
    jit_close(b, i);

    if (flags != 0) {
        jit_undefined(b, X86_ARITHMETIC & ~flags);
        if (i->flags_matter) {
            emit_bytes(b->e, HOST_LAHF, 1);
            emit_alu_constant(b->e, HOST_AND, 4, host_direct(HOST_RAX), (int32_t)flags << 8);
        }
        jit_flags_in_ax(b);
    }
}

void jit_describe_bmi(struct jit_instruction *i)
{
    static const uint8_t prefixes[] = {[X86_TZCNT] = 0xf3, [X86_LZCNT] = 0xf3, [X86_PDEP] = 0xf2,
                                       [X86_PEXT] = 0xf3,  [X86_MULX] = 0xf2,  [X86_RORX] = 0xf2,
                                       [X86_SARX] = 0xf3,  [X86_SHLX] = 0x66,  [X86_SHRX] = 0xf2};
    enum x86_bmi_operation operation = x86_variant(&i->op);
    i->opcode = (uint32_t)prefixes[operation] << 16 | (i->opcode & ~X86_OPCODE_VEX);
    i->emit = jit_host_has(X86_HAS_BMI) && x86_vex_register(&i->op) != X86_ESP ? emit_bmi : NULL;
    i->reg = operation <= X86_BLSI ? JIT_UNUSED : JIT_WRITE;
    i->rm = JIT_READ;
    i->effects = x86_bmi_flags(operation) != 0 ? JIT_SETS_FLAGS : 0;
}
