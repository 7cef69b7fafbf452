/* cpu/x86/long/x86_tap.c - reports a guest's events to a tap, and carries out the tap's orders. */
#include "cpu/x86/x86_tap.h"

#include "cpu/x86/x86_blocks.h"
#include "cpu/x86/x86_system.h"

void x86_set_tap(struct x86 *cpu, const struct x86_tap *tap)
{
    cpu->tap = tap;
    cpu->tapped_cpl = cpu->cpl;
}

void x86_tap_count_one(struct x86 *cpu)
{
    cpu->tap_orders.countdown = 1;
    cpu->attention = true;
}

static struct x86_thread user_thread(struct x86 *cpu, uint64_t eip)
{
    return (struct x86_thread){.memory = cpu->memory,
                               .general = cpu->r,
                               .eip = eip,
                               .kernel_gs_base = cpu->msr_long[X86_KERNEL_GS_BASE],
                               .orders = &cpu->tap_orders,
                               .tables = cpu->cr3 >> MMU_PAGE_SHIFT};
}

static bool is_in_user_program(const struct x86 *cpu)
{
    return cpu->cpl == 3 && x86_in_64_bit_mode(cpu) && cpu->nested == 0;
}

void x86_tap_faults(struct x86 *cpu, uint8_t vector)
{
    enum { CODE_WRITES = 2, CODE_FETCHES = 16 };
    if (!is_in_user_program(cpu)) {
        return;
    }

    struct x86_thread thread = user_thread(cpu, cpu->eip);
    if (vector == X86_BP) {
        thread.eip--; /* INT3 is over when its exception comes. */
    } else if (vector == X86_PAGE) {
        thread.fault = (struct x86_tap_fault){X86_TAP_READS, cpu->fault.cr2};
        if ((cpu->fault.code & CODE_WRITES) != 0) {
            thread.fault.access = X86_TAP_WRITES;
        } else if ((cpu->fault.code & CODE_FETCHES) != 0) {
            thread.fault.access = X86_TAP_FETCHES;
        }
    }
    cpu->tap->sees(cpu->tap->context, X86_TAP_FAULTS, &thread);
}

void x86_tap_end_run(struct x86 *cpu)
{
    if (cpu->tapped_cpl != 3 && is_in_user_program(cpu)) {
        const struct x86_thread thread = user_thread(cpu, cpu->eip);
        cpu->tap->sees(cpu->tap->context, X86_TAP_RETURNED, &thread);
    }
}

bool x86_tap_interrupts(struct x86 *cpu, enum x86_tap_event event, uint64_t eip)
{
    if (!is_in_user_program(cpu) || cpu->shadow) {
        return false;
    }
    const struct x86_thread thread = user_thread(cpu, eip);
    cpu->tap->sees(cpu->tap->context, event, &thread);
    if (cpu->tap_orders.detour.vector == 0) {
        cpu->attention |= cpu->tap_orders.detour.trap != X86_TRAP_NONE;
        return false;
    }
    cpu->eip = eip;
    cpu->fetch = X86_FETCH_NONE;
    x86_deliver(cpu, X86_EXTERNAL, cpu->tap_orders.detour.vector);
    cpu->attention = true;
    return true;
}

/* Arguments follow the System V ABI. */
static void call_substitute(struct x86 *cpu, const struct x86_detour *detour)
{
    cpu->eip = detour->substitute;
    cpu->r[X86_EDI] = detour->arguments[0];
    cpu->r[X86_ESI] = detour->arguments[1];
    cpu->r[X86_EDX] = detour->arguments[2];
    cpu->link = NULL;
}

/* Reports that the kernel has reached a trap, and carries out the tap's choice. */
static void handle_trap(struct x86 *cpu, const struct x86_detour *detour)
{
    const struct x86_thread thread = {.memory = cpu->memory,
                                      .general = cpu->r,
                                      .eip = cpu->eip,
                                      .orders = &cpu->tap_orders,
                                      .tables = cpu->cr3 >> MMU_PAGE_SHIFT};
    cpu->tap->sees(cpu->tap->context, X86_TAP_TRAPPED, &thread);

    if (detour->trap == X86_TRAP_CALLS) {
        call_substitute(cpu, detour);
    } else if (detour->trap == X86_TRAP_RETURNS) {
        cpu->eip = detour->substitute;
        cpu->r[X86_EAX] = detour->arguments[0];
        cpu->r[X86_ESP] += sizeof(uint64_t);
        cpu->link = NULL;
    }
}

/* Redirects the processor once it reaches the detour's function. A trap ends there, unless the tap
 * moves it to another function. */
static enum x86_tap_pace follow_detour(struct x86 *cpu, struct x86_detour *detour)
{
    if (cpu->eip == detour->function && cpu->r[X86_ESP] - detour->stack < detour->stack_bytes) {
        if (detour->trap == X86_TRAP_SET) {
            handle_trap(cpu, detour);
        } else {
            call_substitute(cpu, detour);
        }
        detour->vector = 0;
        const bool has_moved = detour->trap == X86_TRAP_SET && detour->function != cpu->eip;
        detour->trap = has_moved ? X86_TRAP_SET : X86_TRAP_NONE;
    }
    return X86_TAP_STEPS;
}

/* Counts one instruction, and returns whether that has ended the countdown. */
static bool count_down(struct x86_tap_orders *orders)
{
    if (orders->countdown == 0) {
        return false;
    }
    orders->countdown--;
    return orders->countdown == 0;
}

enum x86_tap_pace x86_tap_look(struct x86 *cpu)
{
    struct x86_tap_orders *orders = &cpu->tap_orders;
    const bool was_in_kernel = cpu->tapped_cpl != 3;
    /* A string instruction counts once, however often it is interrupted. */
    const bool has_moved = cpu->eip != cpu->tapped_eip;
    cpu->tapped_cpl = cpu->cpl;
    cpu->tapped_eip = cpu->eip;

    if (cpu->cpl != 3) {
        if (orders->detour.vector == 0 && orders->detour.trap == X86_TRAP_NONE) {
            return X86_TAP_RUNS;
        }
        return follow_detour(cpu, &orders->detour);
    }

    orders->detour.vector = 0;
    orders->detour.trap = X86_TRAP_NONE;
    bool interrupts = false;
    if (was_in_kernel) {
        interrupts = x86_tap_interrupts(cpu, X86_TAP_RETURN, cpu->eip);
    } else if (has_moved && count_down(orders)) {
        interrupts = x86_tap_interrupts(cpu, X86_TAP_COUNTED, cpu->eip);
    }
    if (interrupts) {
        return X86_TAP_INTERRUPTED;
    }
    return orders->countdown > 0 ? X86_TAP_STEPS : X86_TAP_RUNS;
}
