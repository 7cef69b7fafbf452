/* tests/cpu/x86/machine.h - a processor with memory, and as little around it as a program needs: COM1 or port E9 for text, port F4 to end. */
#ifndef ORRERY_TESTS_X86_MACHINE_H
#define ORRERY_TESTS_X86_MACHINE_H

#include "cpu/x86/x86.h"

struct machine {
    struct page_pool *pages;
    struct host_memory *host;
    struct vm_memory *vm;
    struct guest_mmu *mmu;
    struct x86 *cpu;
    struct x86_bus bus;
    const uint8_t *rom; /* also under 4 GiB; borrowed */
    uint32_t rom_bytes;
    bool ended;
    uint32_t exit_value;
    void (*on_text)(void *context, uint8_t byte); /* may be NULL */
    void *context;
};

/* Sets the shape of the TLB for the machines that are opened from now on. It is small at first. */
void machine_choose_tlb(bool is_large);
/* `model`: NULL is "intel/pentium3". The processor has been reset. */
void machine_open(struct machine *machine, uint32_t mebibytes, const char *model);
void machine_close(struct machine *machine);
/* An image that ends at 1 MiB and, once more, at 4 GiB, where processors start. */
void machine_rom(struct machine *machine, const uint8_t *rom, uint32_t bytes);
void machine_write(struct machine *machine, uint32_t gpa, const void *from, uint32_t bytes);
void machine_read(struct machine *machine, uint32_t gpa, void *to, uint32_t bytes);
/* Flat segments of 4 GiB in protected mode, paging off, interrupts off; stack at `esp`. */
void machine_enter_flat(struct machine *machine, uint32_t eip, uint32_t esp);

#endif
