#include "tests/cpu/x86/long_machine.h"

#define TABLE(number) (LONG_TABLES + (number)*MMU_PAGE_BYTES)

void long_machine_poke(struct machine *machine, uint32_t gpa, uint64_t value)
{
    machine_write(machine, gpa, &value, sizeof value);
}

void long_machine_map(struct machine *machine, uint32_t page_of_window, uint64_t entry)
{
    long_machine_poke(machine, TABLE(5) + 8 * page_of_window, entry);
}

void long_machine_open(struct machine *machine, const char *model, uint16_t ring)
{
    struct x86_registers r;
    machine_open(machine, 2, model);
    long_machine_poke(machine, TABLE(0), TABLE(1) | 7);
    long_machine_poke(machine, TABLE(1), TABLE(2) | 7);
    long_machine_poke(machine, TABLE(2), 0x87);
    long_machine_poke(machine, TABLE(0) + 8 * (uint32_t)(LONG_WINDOW >> 39), TABLE(3) | 7);
    long_machine_poke(machine, TABLE(3), TABLE(4) | 7);
    long_machine_poke(machine, TABLE(4), TABLE(5) | 7);
    x86_get_registers(machine->cpu, &r);
    r.segments[X86_CS] =
        (struct x86_segment){0, UINT32_MAX, 8 | ring, (uint16_t)(0xa09b | ring << 5)};
    r.segments[X86_SS] =
        (struct x86_segment){0, UINT32_MAX, 16 | ring, (uint16_t)(0xc093 | ring << 5)};
    r.idt.limit = 0;
    r.cr0 = X86_CR0_PE | X86_CR0_NE | X86_CR0_WP | X86_CR0_PG;
    r.cr3 = LONG_TABLES;
    r.cr4 = X86_CR4_PAE | X86_CR4_OSFXSR | X86_CR4_OSXMMEXCPT | X86_CR4_OSXSAVE;
    machine->cpu->xcr0 = (machine->cpu->features & X86_HAS_AVX) != 0 ? X86_XCR0_ALL : X86_XCR0_X87;
    r.efer = X86_EFER_LME | X86_EFER_NXE | X86_EFER_SCE;
    x86_set_registers(machine->cpu, &r);
}
