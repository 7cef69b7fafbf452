#include "tests/cpu/x86/machine.h"

#include "cpu/x86/x86_model.h"
#include "sim/assert.h"

#include <string.h>

static uint32_t port_read(void *context, uint16_t port, uint32_t bytes)
{
    (void)context;
    (void)bytes;
    return port == 0x3fd ? 0x60 : UINT32_MAX;
}

static void port_write(void *context, uint16_t port, uint32_t bytes, uint32_t value)
{
    struct machine *machine = context;
    (void)bytes;
    if ((port == 0x3f8 || port == 0xe9) && machine->on_text != NULL) {
        machine->on_text(machine->context, (uint8_t)value);
    } else if (port == 0xf4) {
        machine->ended = true;
        machine->exit_value = value;
        x86_stop(machine->cpu);
    }
}

static uint32_t memory_read(void *context, struct gpa gpa, uint32_t bytes)
{
    const struct machine *machine = context;
    uint64_t rom = UINT64_C(0x100000000) - machine->rom_bytes;
    uint32_t value = UINT32_MAX;
    if (machine->rom != NULL && gpa.v >= rom && gpa.v + bytes <= rom + machine->rom_bytes) {
        value = 0;
        memcpy(&value, machine->rom + (gpa.v - rom), bytes);
    }
    return value;
}

static void memory_write(void *context, struct gpa gpa, uint32_t bytes, uint32_t value)
{
    (void)context;
    (void)gpa;
    (void)bytes;
    (void)value;
}

static uint8_t acknowledge(void *context)
{
    x86_set_interrupt(((struct machine *)context)->cpu, false);
    return 0x20;
}

static void on_code(void *context, struct gpa gpa, uint32_t bytes)
{
    struct machine *machine = context;
    if (machine->cpu != NULL) {
        x86_code_changed(machine->cpu, gpa, bytes);
    }
}

static bool has_large_tlb;

void machine_choose_tlb(bool is_large)
{
    has_large_tlb = is_large;
}

void machine_open(struct machine *machine, uint32_t mebibytes, const char *model)
{
    uint64_t pages = (uint64_t)mebibytes << 20 >> MMU_PAGE_SHIFT;
    *machine = (struct machine){.pages = page_pool_new()};
    machine->host = host_memory_new(machine->pages, (mebibytes + UINT64_C(32)) << 20);
    machine->vm = vm_memory_new(
        &(struct vm_memory_options){.host = machine->host, .page_count = pages, .resident = true});
    machine->mmu = guest_mmu_new(&(struct guest_mmu_options){.memory = machine->vm,
                                                             .has_large_tlb = has_large_tlb,
                                                             .code_changed = on_code,
                                                             .context = machine});
    machine->bus =
        (struct x86_bus){port_read, port_write, memory_read, memory_write, acknowledge, NULL};
    const struct x86_model *found = x86_model_find(model != NULL ? model : "intel/pentium3");
    SIM_ASSERT(found != NULL);
    machine->cpu = x86_new(&(struct x86_options){
        .model = found,
        .clock_hz = 100000000,
        .memory = machine->mmu,
        .bus = &machine->bus,
        .bus_context = machine,
    });
}

void machine_close(struct machine *machine)
{
    x86_check(machine->cpu);
    x86_free(machine->cpu);
    machine->cpu = NULL;
    guest_mmu_free(machine->mmu);
    vm_memory_close(machine->vm);
    host_memory_free(machine->host);
    page_pool_close(machine->pages);
}

void machine_write(struct machine *machine, uint32_t gpa, const void *from, uint32_t bytes)
{
    bool done = guest_mmu_dma_write(machine->mmu, (struct gpa){gpa}, from, bytes);
    SIM_ASSERT(done);
}

void machine_read(struct machine *machine, uint32_t gpa, void *to, uint32_t bytes)
{
    bool done = guest_mmu_dma_read(machine->mmu, (struct gpa){gpa}, to, bytes);
    SIM_ASSERT(done);
}

void machine_rom(struct machine *machine, const uint8_t *rom, uint32_t bytes)
{
    machine->rom = rom;
    machine->rom_bytes = bytes;
    machine_write(machine, 0x100000 - bytes, rom, bytes);
}

void machine_enter_flat(struct machine *machine, uint32_t eip, uint32_t esp)
{
    struct x86_registers registers;
    x86_get_registers(machine->cpu, &registers);
    for (uint32_t i = X86_ES; i <= X86_GS; i++) {
        registers.segments[i] =
            (struct x86_segment){.limit = UINT32_MAX, .selector = 0x10, .attributes = 0xc093};
    }
    registers.segments[X86_CS].selector = 0x08;
    registers.segments[X86_CS].attributes = 0xc09b;
    registers.cr0 = 0x00000011;
    registers.eip = eip;
    registers.general[X86_ESP] = esp;
    x86_set_registers(machine->cpu, &registers);
}
