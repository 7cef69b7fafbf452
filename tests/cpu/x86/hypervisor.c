#include "tests/cpu/x86/hypervisor.h"

#include <criterion/criterion.h>

PROGRAM(runs_once, ".code64; vmrun");

void hypervisor_intercept(struct hypervisor *h, uint32_t code)
{
    h->vmcb.control.intercepts[code / 8] |= (uint8_t)(1u << code % 8);
}

void hypervisor_open(struct hypervisor *h, struct program guest)
{
    hypervisor_open_on(h, "amd/zen-svm", guest);
}

void hypervisor_open_on(struct hypervisor *h, const char *model, struct program guest)
{
    struct machine *m = &h->machine;
    long_machine_open(m, model, 0);
    machine_write(m, HYPERVISOR_CODE, runs_once_start, (uint32_t)(runs_once_end - runs_once_start));
    machine_write(m, PROGRAM_AT, guest.start, (uint32_t)(guest.end - guest.start));
    cr_assert(x86_write_efer(m->cpu, m->cpu->msr_efer | X86_EFER_SVME));
    m->cpu->svm->save_area = HYPERVISOR_VMCB + MMU_PAGE_BYTES;

    for (uint32_t at = HYPERVISOR_TABLES; at < HYPERVISOR_LEAF(0); at += MMU_PAGE_BYTES) {
        long_machine_poke(m, at, (at + MMU_PAGE_BYTES) | 7);
    }
    for (uint32_t at = 0; at < MMU_LARGE_BYTES; at += MMU_PAGE_BYTES) {
        long_machine_poke(m, HYPERVISOR_LEAF(at), at | 7);
    }

    h->vmcb = (struct vmcb){.control = {.asid = 1,
                                        .port_map = HYPERVISOR_PORTS,
                                        .msr_map = HYPERVISOR_MSRS,
                                        .nested_paging = 1,
                                        .nested_cr3 = HYPERVISOR_TABLES}};
    svm_store_registers(m->cpu, &h->vmcb.state);
    h->vmcb.state.rip = PROGRAM_AT;
    h->vmcb.state.rsp = PROGRAM_STACK;
    hypervisor_intercept(h, SVM_VMRUN);
    hypervisor_intercept(h, SVM_HLT);
    hypervisor_intercept(h, SVM_SHUTDOWN);
}

void hypervisor_prepare(struct hypervisor *h)
{
    struct x86 *cpu = h->machine.cpu;
    machine_write(&h->machine, HYPERVISOR_VMCB, &h->vmcb, sizeof h->vmcb);
    cpu->eip = HYPERVISOR_CODE;
    cpu->r[X86_EAX] = HYPERVISOR_VMCB;
    cpu->halted = false;
    cpu->holds_events = true;
}

int64_t hypervisor_run(struct hypervisor *h)
{
    struct x86 *cpu = h->machine.cpu;
    hypervisor_prepare(h);
    cr_assert_eq(x86_run(cpu, x86_cycles(cpu) + 1000000), X86_HALTED);
    cr_assert_eq(cpu->nested, 0);
    cr_assert_eq(cpu->r[X86_EAX], HYPERVISOR_VMCB);
    machine_read(&h->machine, HYPERVISOR_VMCB, &h->vmcb, sizeof h->vmcb);
    return h->vmcb.control.exit_code;
}

uint64_t hypervisor_peek(struct hypervisor *h, uint32_t address)
{
    uint64_t value;
    machine_read(&h->machine, address, &value, sizeof value);
    return value;
}
