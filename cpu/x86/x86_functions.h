/* cpu/x86/x86_functions.h - what each instruction does, as plain functions: the whole instruction set, whatever the mode.
 *
 * cpu/x86/x86_table.c says which opcode is which. An operation of x86_alu.c, x86_move.c or x86_branch.c may stand in for one of these where addresses are flat;
 * both leave the same state behind. In the names, `rm` is ModRM.rm (register or memory), `reg` ModRM.reg, `a` the accumulator.
 *
 *  N1. First comes all that can fault, then what changes the guest (x86.h P3). */
#ifndef ORRERY_CPU_X86_FUNCTIONS_H
#define ORRERY_CPU_X86_FUNCTIONS_H

#include "cpu/x86/x86_op.h"

/* x86_arithmetic.c; variant: which of ADD OR ADC SBB AND SUB XOR CMP */
x86_execute x86_alu_rm_reg, x86_alu_reg_rm, x86_alu_a_imm, x86_alu_rm_imm;
x86_execute x86_test_rm_reg, x86_test_a_imm, x86_test_rm_imm;
x86_execute x86_inc_reg, x86_dec_reg, x86_inc_rm, x86_dec_rm, x86_not_rm, x86_neg_rm;
x86_execute x86_mul_rm, x86_imul_rm, x86_div_rm, x86_idiv_rm, x86_imul_reg_rm, x86_imul_reg_rm_imm;
x86_execute x86_xadd, x86_cmpxchg, x86_cmpxchg8b;
x86_execute x86_adcx, x86_adox;
/* Result and flags of one of the eight operations on zero-extended operands. */
uint64_t x86_alu(struct x86 *cpu, uint32_t operation, uint64_t a, uint64_t b, uint32_t bytes);

/* x86_plain.c */
x86_execute x86_mov_rm_reg, x86_mov_reg_rm, x86_mov_rm_imm, x86_mov_reg_imm, x86_mov_a_offset,
    x86_mov_offset_a;
x86_execute x86_mov_segment_rm, x86_mov_rm_segment, x86_load_far;
x86_execute x86_lea, x86_xchg_rm_reg, x86_xchg_a, x86_nop, x86_movzx,
    x86_movsx; /* variant: bytes */
x86_execute x86_cbw, x86_cwd, x86_xlat, x86_cmov, x86_set, x86_bswap, x86_lahf, x86_sahf, x86_salc;
x86_execute x86_clc, x86_stc, x86_cmc, x86_cld, x86_std, x86_bound, x86_undefined;
x86_execute x86_movsxd, x86_flush_line, x86_rdrand;

/* x86_stack.c */
x86_execute x86_push_reg, x86_push_imm, x86_push_rm, x86_push_segment, x86_pop_reg, x86_pop_rm,
    x86_pop_segment;
x86_execute x86_pusha, x86_popa, x86_pushf_op, x86_popf_op, x86_enter, x86_leave_op;

/* After POPF and IRET: what waits for IF, and what single steps and alignment checks ask for, comes before the next instruction. */
static inline void x86_flags_loaded(struct x86 *cpu)
{
    cpu->attention |= cpu->interrupt || cpu->nmi || cpu->shutdown || cpu->nested != 0 ||
                      (cpu->eflags & (X86_TF | X86_RF | X86_AC)) != 0;
}

/* x86_jump.c; variant of Jcc, SETcc, CMOVcc: the condition */
x86_execute x86_jump_if, x86_jump_near, x86_call_near, x86_jump_rm, x86_call_rm, x86_return_near;
x86_execute x86_loop, x86_jump_if_cx_zero; /* variant of LOOP: 0 NE, 1 E, 2 whatever ZF is */
x86_execute x86_jump_far_imm, x86_call_far_imm, x86_jump_far_rm, x86_call_far_rm, x86_return_far_op;
x86_execute x86_int3, x86_int_imm, x86_into, x86_int1, x86_iret_op;

/* x86_shift.c; variant: where the count is, 0: immediate, 1: it is 1, 2: CL; ModRM.reg says which shift */
/* Rotations change CF and OF alone; each is 0 or 1. */
void x86_set_rotated(struct x86 *cpu, uint32_t carry, uint32_t overflow);
x86_execute x86_shift_rm, x86_shld, x86_shrd;

/* x86_bits.c; variant: 0 BT, 1 BTS, 2 BTR, 3 BTC */
x86_execute x86_bit_rm_reg, x86_bit_rm_imm, x86_bsf, x86_bsr, x86_popcnt, x86_movbe;

/* x86_decimal.c */
x86_execute x86_daa, x86_das, x86_aaa, x86_aas, x86_aam, x86_aad;

/* x86_string.c */
x86_execute x86_movs, x86_cmps, x86_stos, x86_lods, x86_scas, x86_ins, x86_outs;

/* x86_system_ops.c */
/* REX.W means nothing to ports. */
static inline uint32_t x86_port_bytes(const struct x86_op *op)
{
    return x86_operand_bytes(op) < 4 ? x86_operand_bytes(op) : 4;
}
uint32_t x86_port_read(struct x86 *cpu, uint16_t port, uint32_t bytes);
void x86_port_write(struct x86 *cpu, uint16_t port, uint32_t bytes, uint32_t value);
x86_execute x86_in_imm, x86_out_imm, x86_in_dx, x86_out_dx;
x86_execute x86_cli_op, x86_sti_op, x86_hlt, x86_clts_op, x86_invd, x86_mov_r_cr, x86_mov_cr_r,
    x86_mov_r_dr, x86_mov_dr_r;
x86_execute x86_sldt, x86_str, x86_lldt_op, x86_ltr_op, x86_verr, x86_verw, x86_lar, x86_lsl;
x86_execute x86_sgdt, x86_sidt, x86_lgdt, x86_lidt, x86_smsw, x86_lmsw_op, x86_invlpg_op;
x86_execute x86_pause, x86_vmcall;
x86_execute x86_set_ac; /* variant: 0 CLAC, 1 STAC */
x86_execute x86_wrmsr_op, x86_rdmsr_op, x86_rdtsc_op, x86_rdpmc_op, x86_cpuid_op, x86_sysenter_op,
    x86_sysexit_op, x86_arpl;

/* vector/x86_vector.c; the first one is all other instructions of MMX and SSE */
x86_execute x86_vector, x86_emms, x86_ldmxcsr, x86_stmxcsr, x86_crc32;

/* vector/x86_sse4a.c */
x86_execute x86_extrq, x86_insertq; /* variant: 1 if the immediate describes the field */
x86_execute x86_store_scalar;       /* variant: bytes */

/* vector/x86_save_area.c; variant: 0 FXSAVE, FXRSTOR and XGETBV; 1 XSAVE, XRSTOR and XSETBV */
x86_execute x86_save_area, x86_save_compacted, x86_restore_area, x86_move_xcr;

/* long/x86_syscall.c */
x86_execute x86_syscall, x86_sysret, x86_swapgs, x86_rdtscp;
x86_execute x86_read_base, x86_write_base; /* variant: X86_FS or X86_GS */

/* x86_float_ops.c */
x86_execute x86_float, x86_fwait;
/* False: an exception of an earlier x87 operation is raised now. */
SIM_CHECKED bool x86_float_is_quiet(struct x86 *cpu);

#endif
