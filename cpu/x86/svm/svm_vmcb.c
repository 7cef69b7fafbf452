/* cpu/x86/svm/svm_vmcb.c - moves registers to and from a control block, and checks it. */
#include "cpu/x86/svm/svm_private.h"

/* Bits 7:1 of EFER read as zero, and need not be written so. */
#define EFER_IGNORED 0xfeu
/* A bit for each vector that is an exception of this processor. */
#define EXCEPTIONS 0x400f7dfbu

void svm_read(struct x86 *cpu, uint64_t address, void *out, size_t bytes)
{
    if (!guest_mmu_dma_read(cpu->own_memory, (struct gpa){address}, out, bytes)) {
        memset(out, UINT8_MAX, bytes);
    }
}

void svm_write(struct x86 *cpu, uint64_t address, const void *from, size_t bytes)
{
    const bool is_ram = guest_mmu_dma_write(cpu->own_memory, (struct gpa){address}, from, bytes);
    (void)is_ram;
}

/* ---- registers ---- */

static uint64_t canonical(uint64_t address)
{
    return (uint64_t)x86_signed(address, 6);
}

struct x86_segment svm_unpack_segment(const struct vmcb_segment *segment)
{
    return (struct x86_segment){.base = canonical(segment->base),
                                .limit = segment->limit,
                                .selector = segment->selector,
                                .attributes = (uint16_t)((segment->attributes & 0xff) |
                                                         (segment->attributes & 0xf00) << 4)};
}

/* Unpacks a segment of code or data, whose S bit the processor does not look at. */
static struct x86_segment unpack_memory_segment(const struct vmcb_segment *packed)
{
    struct x86_segment segment = svm_unpack_segment(packed);
    if ((segment.attributes & X86_SEGMENT_PRESENT) != 0) {
        segment.attributes |= X86_SEGMENT_MEMORY;
    }
    return segment;
}

static struct vmcb_segment pack_segment(const struct x86_segment *segment)
{
    return (struct vmcb_segment){
        .selector = segment->selector,
        .attributes = (uint16_t)((segment->attributes & 0xff) | (segment->attributes >> 4 & 0xf00)),
        .limit = segment->limit,
        .base = segment->base};
}

static bool asks_for_long_mode(const struct vmcb_state *state)
{
    return (state->efer & X86_EFER_LME) != 0 && (state->cr0 & X86_CR0_PG) != 0;
}

static bool can_have_long_mode(const struct vmcb_state *state)
{
    return (state->cr4 & X86_CR4_PAE) != 0 && (state->cr0 & X86_CR0_PE) != 0;
}

struct guest_paging_registers svm_paging_of(const struct x86 *cpu, const struct vmcb_state *state)
{
    /* APM Vol. 2, 15.19 "Paged Real Mode": a guest may have PG without PE. */
    const uint32_t cr0 = (uint32_t)state->cr0;
    const bool is_long = asks_for_long_mode(state) && can_have_long_mode(state);
    return (struct guest_paging_registers){
        .cr0 = x86_control_forced(cpu, 0, cr0) | (cr0 & X86_CR0_PG),
        .cr3 = state->cr3,
        .cr4 = x86_control_forced(cpu, 4, (uint32_t)state->cr4),
        .efer = ((uint32_t)state->efer & x86_efer_bits(cpu)) | (is_long ? X86_EFER_LMA : 0)};
}

void svm_store_registers(const struct x86 *cpu, struct vmcb_state *state)
{
    for (uint32_t i = X86_ES; i <= X86_DS; i++) {
        state->segments[i] = pack_segment(&cpu->segments[i]);
    }
    state->gdtr = (struct vmcb_segment){.limit = cpu->gdt.limit, .base = cpu->gdt.base};
    state->idtr = (struct vmcb_segment){.limit = cpu->idt.limit, .base = cpu->idt.base};
    state->cpl = cpu->cpl;

    state->efer = cpu->msr_efer;
    state->cr0 = cpu->cr0;
    state->cr3 = cpu->cr3;
    state->cr4 = cpu->cr4;
    state->dr6 = cpu->dr[6];
    state->dr7 = cpu->dr[7];

    state->rflags = x86_flags(cpu);
    state->rip = cpu->eip;
    state->rsp = cpu->r[X86_ESP];
    state->rax = cpu->r[X86_EAX];
}

void svm_load_registers(struct x86 *cpu, const struct vmcb_state *state)
{
    const struct guest_paging_registers paging = svm_paging_of(cpu, state);
    cpu->cr0 = paging.cr0;
    cpu->cr3 = paging.cr3;
    cpu->cr4 = paging.cr4;
    cpu->msr_efer = paging.efer;

    for (uint32_t i = X86_ES; i <= X86_DS; i++) {
        cpu->segments[i] = unpack_memory_segment(&state->segments[i]);
    }
    cpu->gdt =
        (struct x86_table_register){canonical(state->gdtr.base), (uint16_t)state->gdtr.limit};
    cpu->idt =
        (struct x86_table_register){canonical(state->idtr.base), (uint16_t)state->idtr.limit};

    const bool is_protected = (cpu->cr0 & X86_CR0_PE) != 0;
    const uint32_t impossible = is_protected && !x86_in_long_mode(cpu) ? 0 : X86_VM;
    x86_set_flags(cpu, (uint32_t)state->rflags & ~impossible, X86_FLAGS_ALL);
    cpu->cpl = !is_protected ? 0 : (cpu->eflags & X86_VM) != 0 ? 3 : state->cpl & 3;

    /* These also update the mode, which decides how wide RIP is. */
    x86_set_debug(cpu, 6, state->dr6);
    x86_set_debug(cpu, 7, state->dr7);
    cpu->eip = cpu->eip_start = x86_in_64_bit_mode(cpu) ? state->rip : (uint32_t)state->rip;
    cpu->r[X86_ESP] = state->rsp;
    cpu->r[X86_EAX] = state->rax;
}

void svm_store_others(const struct x86 *cpu, struct vmcb_state *state)
{
    state->segments[X86_FS] = pack_segment(&cpu->segments[X86_FS]);
    state->segments[X86_GS] = pack_segment(&cpu->segments[X86_GS]);
    state->ldtr = pack_segment(&cpu->segments[X86_LDTR]);
    state->tr = pack_segment(&cpu->segments[X86_TR]);

    memcpy(state->long_msrs, cpu->msr_long, sizeof state->long_msrs);
    state->sysenter_cs = cpu->sysenter_cs;
    state->sysenter_esp = cpu->sysenter_esp;
    state->sysenter_eip = cpu->sysenter_eip;
}

void svm_load_others(struct x86 *cpu, const struct vmcb_state *state)
{
    cpu->segments[X86_FS] = unpack_memory_segment(&state->segments[X86_FS]);
    cpu->segments[X86_GS] = unpack_memory_segment(&state->segments[X86_GS]);
    cpu->segments[X86_LDTR] = svm_unpack_segment(&state->ldtr);
    cpu->segments[X86_TR] = svm_unpack_segment(&state->tr);
    x86_update_mode(cpu);

    memcpy(cpu->msr_long, state->long_msrs, sizeof state->long_msrs);
    cpu->msr_long[X86_KERNEL_GS_BASE] = canonical(cpu->msr_long[X86_KERNEL_GS_BASE]);
    cpu->sysenter_cs = (uint32_t)state->sysenter_cs;
    cpu->sysenter_esp = state->sysenter_esp;
    cpu->sysenter_eip = state->sysenter_eip;
}

/* ---- APM Vol. 2, 15.5.1, "Canonicalization and Consistency Checks" ---- */

/* The port map occupies three pages, but the processor reads only one byte of the third. */
#define PORT_MAP_USED_BYTES (VMCB_PORT_MAP_BYTES - MMU_PAGE_BYTES + 1)

/* Returns whether a permission map ends below the highest physical address. */
static bool is_legal_map(uint64_t address, uint32_t bytes)
{
    return (address & X86_PAGE_MASK) < (UINT64_C(1) << GUEST_ADDRESS_BITS) - bytes;
}

bool svm_is_legal_control(const struct x86 *cpu, const struct vmcb_control *control)
{
    if (svm_has_nested_paging(control) &&
        ((cpu->cr0 & X86_CR0_PG) == 0 || control->nested_cr3 >> GUEST_ADDRESS_BITS != 0)) {
        return false;
    }
    return control->asid != 0 && (control->intercepts[SVM_VMRUN / 8] >> SVM_VMRUN % 8 & 1) != 0 &&
           is_legal_map(control->port_map, PORT_MAP_USED_BYTES) &&
           is_legal_map(control->msr_map, VMCB_MSR_MAP_BYTES);
}

static bool code_has(const struct vmcb_state *state, uint32_t attributes)
{
    return (svm_unpack_segment(&state->segments[X86_CS]).attributes & attributes) == attributes;
}

/* APM Vol. 2, 15.5, "Canonicalization and Consistency Checks". The check of CR3 names no mode. */
static bool is_legal_state(const struct x86 *cpu, const struct vmcb_state *state)
{
    const uint64_t efer_bits = x86_efer_bits(cpu) | X86_EFER_LMA | EFER_IGNORED;
    if (asks_for_long_mode(state) &&
        (!can_have_long_mode(state) || code_has(state, X86_SEGMENT_LONG | X86_SEGMENT_BIG))) {
        return false;
    }
    return (state->efer & X86_EFER_SVME) != 0 && (state->efer & ~efer_bits) == 0 &&
           (state->cr0 & (X86_CR0_CD | X86_CR0_NW)) != X86_CR0_NW &&
           (state->cr0 | state->dr6 | state->dr7) <= UINT32_MAX &&
           state->cr3 >> GUEST_ADDRESS_BITS == 0 &&
           state->cr4 == x86_control_forced(cpu, 4, (uint32_t)state->cr4);
}

/* APM Vol. 2, 15.20 "Event Injection". In 64-bit mode there is neither BOUND nor INTO. */
static bool is_legal_event(uint64_t event, const struct vmcb_state *state)
{
    const bool is_64 = asks_for_long_mode(state) && code_has(state, X86_SEGMENT_LONG);
    const uint32_t possible = EXCEPTIONS & ~(is_64 ? 1u << X86_BR | 1u << X86_OF_TRAP : 0);
    const uint32_t type = event & SVM_EVENT_TYPE, vector = (uint8_t)event;
    if ((event & SVM_EVENT_VALID) == 0) {
        return true;
    }
    return type == SVM_EVENT_EXCEPTION
               ? vector < 32 && (possible >> vector & 1) != 0
               : type == SVM_EVENT_INTERRUPT || type == SVM_EVENT_NMI || type == SVM_EVENT_SOFTWARE;
}

bool svm_is_legal(const struct x86 *cpu, const struct vmcb *vmcb)
{
    return svm_is_legal_control(cpu, &vmcb->control) && is_legal_state(cpu, &vmcb->state) &&
           is_legal_event(vmcb->control.injected_event, &vmcb->state) &&
           (!svm_has_nested_paging(&vmcb->control) || x86_is_pat(vmcb->state.pat));
}
