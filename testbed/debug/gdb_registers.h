/* testbed/debug/gdb_registers.h - the registers of x86, as GDB is told of them and gets them. */
#ifndef ORRERY_TESTBED_GDB_REGISTERS_H
#define ORRERY_TESTBED_GDB_REGISTERS_H

#include "cpu/x86/x86.h"
#include "cpu/x86/x86_model.h"

#include <stdio.h>

struct gdb_registers {
    struct x86_registers core;
    uint8_t floats[X86_XSAVE_BYTES]; /* as XSAVE has them */
    /* Of a task: a bit for each general register that is known besides RIP. 0: all registers are. */
    uint32_t known;
};

enum gdb_register_set {
    GDB_DESCRIBED_REGISTERS, /* All registers of target.xml. */
    GDB_BASIC_REGISTERS,     /* The general, x87 and SSE registers, which GDB knows without XML. */
};

/* The document target.xml. */
void gdb_registers_describe(FILE *out, uint64_t features, bool is_linux);
/* The answer to `g`. */
void gdb_registers_print(FILE *out, uint64_t features, enum gdb_register_set set,
                         const struct gdb_registers *registers);
/* Two digits for each byte. */
void gdb_print_hex(FILE *out, const void *bytes, size_t length);

#endif
