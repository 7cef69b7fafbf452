#include "cpu/x86/x86_descriptor.h"
#include "cpu/x86/x86_system.h"

#include "cpu/x86/x86_svm.h"
#include "sim/assert.h"

/* Where a task-state segment has what. SDM Vol. 3, "Task-State Segment (TSS)", "16-Bit Task-State Segment (TSS)". */
struct layout {
    uint32_t bytes; /* of a register */
    uint32_t eip;   /* followed by EFLAGS, the general registers and the segment registers */
    uint32_t segments, ldt; /* places; a selector takes `bytes` */
    uint32_t segment_count; /* ES, CS, SS, DS; FS, GS */
    uint32_t last;          /* the limit that it needs at least */
};
static const struct layout layouts[] = {{2, 14, 34, 42, 4, 43}, {4, 32, 72, 96, 6, 103}};
#define TSS_CR3  28u  /* of 32 bits */
#define TSS_TRAP 100u /* of 32 bits */

static const struct layout *layout_of(uint32_t attributes)
{
    return &layouts[attributes & X86_TYPE_32 ? 1 : 0];
}

/* A task as its TSS has it. */
struct task {
    struct x86_descriptor descriptor;
    struct x86_segment segment;
    const struct layout *layout;
    uint32_t cr3, eip, flags, general[8];
    uint16_t segments[6], ldt; /* in the order of enum x86_segment_register */
    bool trap;
};

static bool is_call(enum x86_task_switch how)
{
    return how != X86_TASK_JUMP && how != X86_TASK_RETURN;
}

/* ---- what can go wrong in the old task ------------------------------------------------------------------------------------ */

/* SDM Vol. 3, "Task Switching", steps 1 to 4; table "Exception Conditions Checked During a Task Switch". */
static bool find_task(struct x86 *cpu, uint16_t selector, enum x86_task_switch how,
                      struct task *task)
{
    enum x86_vector vector = how == X86_TASK_RETURN ? X86_TS : X86_GP;
    uint32_t external = how == X86_TASK_EVENT;
    struct x86_descriptor *descriptor = &task->descriptor;
    if (x86_selector_local(selector)) {
        return x86_fault_selector(cpu, vector, selector, external);
    }
    if (!x86_descriptor_read(cpu, selector, vector, external, descriptor)) {
        return false;
    }
    uint32_t type = x86_descriptor_type(descriptor);
    uint32_t wanted = how == X86_TASK_RETURN ? X86_TYPE_TSS16_BUSY : X86_TYPE_TSS16;
    if ((type & ~X86_TYPE_32) != wanted) {
        return x86_fault_selector(cpu, vector, selector, external);
    }
    if (!x86_descriptor_has(descriptor, X86_SEGMENT_PRESENT)) {
        return x86_fault_selector(cpu, X86_NP, selector, external);
    }
    x86_descriptor_expand(descriptor, selector, &task->segment);
    task->layout = layout_of(type);
    return task->segment.limit >= task->layout->last ||
           x86_fault_selector(cpu, X86_TS, selector, external);
}

static bool read_selector(struct x86 *cpu, const struct task *task, uint32_t offset,
                          uint16_t *selector)
{
    uint32_t value;
    if (!x86_read32(cpu, task->segment.base + offset, 2, false, &value)) {
        return false;
    }
    *selector = (uint16_t)value;
    return true;
}

static bool read_task(struct x86 *cpu, struct task *task)
{
    const struct layout *layout = task->layout;
    uint32_t base = (uint32_t)task->segment.base, bytes = layout->bytes, trap = 0;
    bool ok = x86_read32(cpu, base + layout->eip, bytes, false, &task->eip) &&
              x86_read32(cpu, base + layout->eip + bytes, bytes, false, &task->flags) &&
              read_selector(cpu, task, layout->ldt, &task->ldt);
    for (uint32_t i = 0; ok && i < 8; i++) {
        ok = x86_read32(cpu, base + layout->eip + (2 + i) * bytes, bytes, false, &task->general[i]);
    }
    for (uint32_t i = 0; ok && i < layout->segment_count; i++) {
        ok = read_selector(cpu, task, layout->segments + i * bytes, &task->segments[i]);
    }
    if (ok && bytes == 4) {
        ok = x86_read32(cpu, base + TSS_CR3, 4, false, &task->cr3) &&
             x86_read32(cpu, base + TSS_TRAP, 2, false, &trap);
    }
    task->trap = (trap & 1) != 0;
    return ok;
}

/* Can all be written that has to be? Step 5. `old`: the present task's descriptor, for a task that will not be busy. */
static bool can_switch(struct x86 *cpu, const struct task *task, const struct x86_descriptor *old,
                       enum x86_task_switch how)
{
    const struct x86_segment *present = &cpu->segments[X86_TR];
    const struct layout *layout = layout_of(present->attributes);
    if (!(present->attributes & X86_SEGMENT_PRESENT) || present->limit < layout->last) {
        return x86_fault_selector(cpu, X86_TS, present->selector, how == X86_TASK_EVENT);
    }
    return x86_probe(cpu, present->base + layout->eip, layout->ldt - layout->eip, GUEST_WRITE,
                     false) &&
           (is_call(how) || x86_descriptor_can_mark(cpu, old)) &&
           (how == X86_TASK_RETURN || x86_descriptor_can_mark(cpu, &task->descriptor)) &&
           (!is_call(how) || x86_probe(cpu, task->segment.base, 2, GUEST_WRITE, false));
}

/* ---- the switch ----------------------------------------------------------------------------------------------------------- */

static void save_present(struct x86 *cpu, uint32_t flags)
{
    const struct layout *layout = layout_of(cpu->segments[X86_TR].attributes);
    uint32_t base = (uint32_t)cpu->segments[X86_TR].base, bytes = layout->bytes;
    uint32_t mask = bytes == 2 ? 0xffff : UINT32_MAX;
    x86_write_probed(cpu, base + layout->eip, bytes, false, cpu->eip & mask);
    x86_write_probed(cpu, base + layout->eip + bytes, bytes, false, flags & mask);
    for (uint32_t i = 0; i < 8; i++) {
        x86_write_probed(cpu, base + layout->eip + (2 + i) * bytes, bytes, false, cpu->r[i] & mask);
    }
    for (uint32_t i = 0; i < layout->segment_count; i++) {
        x86_write_probed(cpu, base + layout->segments + i * bytes, 2, false,
                         cpu->segments[i].selector);
    }
}

/* Steps 6 to 11: busy bits, links, the task register. */
static void change_task(struct x86 *cpu, struct task *task, struct x86_descriptor *old,
                        enum x86_task_switch how)
{
    uint32_t flags = x86_flags(cpu);
    save_present(cpu, how == X86_TASK_RETURN ? flags & ~X86_NT : flags);
    if (!is_call(how)) {
        x86_descriptor_set_busy(cpu, old, false);
    }
    if (how != X86_TASK_RETURN) {
        x86_descriptor_set_busy(cpu, &task->descriptor, true);
    }
    if (is_call(how)) {
        x86_write_probed(cpu, task->segment.base, 2, false, cpu->segments[X86_TR].selector);
        task->flags |= X86_NT;
    }
    task->segment.attributes |= X86_TYPE_BUSY;
    cpu->segments[X86_TR] = task->segment;
    cpu->cr0 |= X86_CR0_TS;
    cpu->dr[7] &= ~0x155u; /* LE, L0 to L3 */
}

/* Step 12, registers. Segment registers have their selectors, and cannot be used yet. */
static void load_registers(struct x86 *cpu, const struct task *task)
{
    x86_set_flags(cpu, task->flags, X86_FLAGS_ALL);
    for (uint32_t i = 0; i < 8; i++) {
        /* The SDM leaves the upper halves open for a 16-bit TSS; hardware sets them. */
        cpu->r[i] = task->general[i] | (task->layout->bytes == 2 ? 0xffff0000u : 0);
    }
    for (uint32_t i = X86_ES; i <= X86_GS; i++) {
        x86_segment_set_null(cpu, (enum x86_segment_register)i, task->segments[i]);
    }
    x86_segment_set_null(cpu, X86_LDTR, task->ldt);
    cpu->cpl = task->flags & X86_VM ? 3 : task->segments[X86_CS] & 3;
    cpu->eip = cpu->eip_start = task->eip;
    x86_update_mode(cpu);
}

/* ---- what can go wrong in the new task ------------------------------------------------------------------------------------ */

/* A 16-bit TSS has no CR3, and without paging the field is not looked at. */
static bool load_tables(struct x86 *cpu, const struct task *task, uint32_t external)
{
    if (task->layout->bytes == 4 && (cpu->cr0 & X86_CR0_PG)) {
        struct guest_paging_registers paging = {cpu->cr0, task->cr3, cpu->cr4,
                                                (uint32_t)cpu->msr_efer};
        sim_time host_ns = 0;
        if (!guest_mmu_set_registers(cpu->memory, &paging, &host_ns)) {
            return x86_fault_code(cpu, X86_GP, external);
        }
        cpu->cr3 = task->cr3;
        x86_charge_ns(cpu, host_ns);
    }
    if (x86_selector_null(task->ldt)) {
        return true;
    }
    struct x86_descriptor ldt;
    if (x86_selector_local(task->ldt)) {
        return x86_fault_selector(cpu, X86_TS, task->ldt, external);
    }
    if (!x86_descriptor_read(cpu, task->ldt, X86_TS, external, &ldt)) {
        return false;
    }
    if (x86_descriptor_type(&ldt) != X86_TYPE_LDT ||
        !x86_descriptor_has(&ldt, X86_SEGMENT_PRESENT)) {
        return x86_fault_selector(cpu, X86_TS, task->ldt, external);
    }
    x86_descriptor_expand(&ldt, task->ldt, &cpu->segments[X86_LDTR]);
    return true;
}

/* Data registers may be null; CS and SS may not. */
static bool load_segment(struct x86 *cpu, enum x86_segment_register segment, uint32_t external)
{
    uint16_t selector = cpu->segments[segment].selector;
    if (cpu->eflags & X86_VM) {
        x86_segment_set_vm86(cpu, segment, selector);
    } else if (segment == X86_CS || segment == X86_SS || !x86_selector_null(selector)) {
        return x86_segment_load(cpu, segment, selector, X86_TS, external);
    }
    return true;
}

static bool load_segments(struct x86 *cpu, uint32_t external)
{
    static const enum x86_segment_register order[] = {X86_CS, X86_SS, X86_ES,
                                                      X86_DS, X86_FS, X86_GS};
    for (uint32_t i = 0; i < 6; i++) {
        if (!load_segment(cpu, order[i], external)) {
            return false;
        }
    }
    x86_update_mode(cpu);
    return cpu->eip <= cpu->segments[X86_CS].limit || x86_fault_code(cpu, X86_GP, external);
}

/* An exception's error code goes to the handler's stack, in the size of its TSS. */
static bool push_code(struct x86 *cpu, const struct task *task, uint32_t code, uint32_t external)
{
    struct x86_stack stack = x86_stack_present(cpu, external);
    struct x86_frame frame;
    x86_frame_begin(&frame, task->layout->bytes);
    x86_frame_add(&frame, code);
    if (!x86_frame_fits(cpu, &stack, &frame)) {
        return false;
    }
    x86_frame_push(cpu, &stack, &frame);
    cpu->r[X86_ESP] = stack.esp;
    return true;
}

/* Begins an exit if task switches are intercepted (APM Vol. 2, 15.14.1 "Task Switch Intercept"). */
static bool hypervisor_allows(struct x86 *cpu, uint16_t selector, enum x86_task_switch how,
                              bool has_code, uint32_t code)
{
    uint64_t info = code | (uint64_t)(how == X86_TASK_RETURN) << 36 |
                    (uint64_t)(how == X86_TASK_JUMP) << 38 | (uint64_t)has_code << 44 |
                    (uint64_t)((cpu->eflags & X86_RF) != 0) << 48;
    return !svm_intercepts(cpu, SVM_TASK_SWITCH) ||
           svm_begin_exit(
               cpu, (struct svm_reason){.code = SVM_TASK_SWITCH, .info1 = selector, .info2 = info});
}

bool x86_switch_task(struct x86 *cpu, uint16_t selector, enum x86_task_switch how, bool has_code,
                     uint32_t code)
{
    SIM_ASSERT(cpu->cr0 & X86_CR0_PE);
    uint32_t external = how == X86_TASK_EVENT;
    struct task task = {0};
    struct x86_descriptor old = {0};
    if (!find_task(cpu, selector, how, &task) ||
        !hypervisor_allows(cpu, selector, how, has_code, code) || !read_task(cpu, &task) ||
        !(is_call(how) ||
          x86_descriptor_read(cpu, cpu->segments[X86_TR].selector, X86_TS, external, &old)) ||
        !can_switch(cpu, &task, &old, how)) {
        return false;
    }
    change_task(cpu, &task, &old, how);
    load_registers(cpu, &task);
    if (!load_tables(cpu, &task, external) || !load_segments(cpu, external) ||
        (has_code && !push_code(cpu, &task, code, external))) {
        return false;
    }
    if (task.trap) {
        bool delivered = x86_fault(cpu, X86_DB);
        cpu->fault.dr6 = X86_DR6_BT;
        return delivered;
    }
    return true;
}
