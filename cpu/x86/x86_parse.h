/* cpu/x86/x86_parse.h - the bytes of one instruction: prefixes, opcode, ModRM, displacement, immediate.
 *
 * Spec: Intel SDM Vol. 2, "Instruction Format". */
#ifndef ORRERY_CPU_X86_PARSE_H
#define ORRERY_CPU_X86_PARSE_H

#include "cpu/x86/x86_table.h"

#define X86_INSTRUCTION_BYTES 15u

struct x86_instruction {
    const struct x86_row *row;
    struct x86_op op; /* operands; not yet what it runs */
    uint16_t opcode;  /* as x86_row has it; or with its map and X86_OPCODE_VEX */
    uint8_t modrm;
    uint8_t bytes;
    bool is_relative; /* its displacement counts from the next instruction */
    uint64_t lacks;   /* of one that is undefined: the features that it would need, if known */
};

enum x86_parsed {
    X86_PARSED,
    X86_PARSE_SHORT,     /* `available` bytes were not enough */
    X86_PARSE_LONG,      /* more than 15 bytes: #GP(0) */
    X86_PARSE_UNDEFINED, /* #UD */
};
/* `mode`: X86_MODE_*; `features`: what the processor has. */
enum x86_parsed x86_parse(const uint8_t *code, uint32_t available, uint32_t mode, uint64_t features,
                          struct x86_instruction *out);

#endif
