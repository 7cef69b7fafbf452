/* tests/cpu/x86/hypervisor.h - a machine with SVM whose hypervisor runs one guest and then halts.
 *
 * The guest begins in 64-bit mode, with the hypervisor's own page tables and no IDT. Nested tables map the 2 MiB to themselves, page by page. */
#ifndef ORRERY_TESTS_X86_HYPERVISOR_H
#define ORRERY_TESTS_X86_HYPERVISOR_H

#include "cpu/x86/svm/svm_private.h"
#include "tests/cpu/x86/long_machine.h"
#include "tests/cpu/x86/program.h"

#define HYPERVISOR_CODE   0x0a000u
#define HYPERVISOR_VMCB   0x0b000u
#define HYPERVISOR_PORTS  0x30000u
#define HYPERVISOR_MSRS   0x34000u
#define HYPERVISOR_TABLES 0x40000u
/* The address of the nested entry that maps an address of the guest. */
#define HYPERVISOR_LEAF(address) (HYPERVISOR_TABLES + 0x3000u + ((address) / MMU_PAGE_BYTES * 8))

struct hypervisor {
    struct machine machine;
    struct vmcb vmcb; /* It intercepts VMRUN, HLT and a shutdown. */
};

void hypervisor_open(struct hypervisor *h, struct program guest);
/* The same on another processor than "amd/zen-svm". */
void hypervisor_open_on(struct hypervisor *h, const char *model, struct program guest);
void hypervisor_intercept(struct hypervisor *h, uint32_t code);
/* Writes the control block, and puts the processor before the hypervisor's first instruction. */
void hypervisor_prepare(struct hypervisor *h);
/* Prepares, runs until the hypervisor halts, and reads the control block. Returns its exit code. */
int64_t hypervisor_run(struct hypervisor *h);
uint64_t hypervisor_peek(struct hypervisor *h, uint32_t address);

#endif
