/* cpu/x86/x86_run.c - from block to block: what happens between instructions that follow each other by themselves.
 *
 *     x86_run ──► events: limit, stop, interrupts ──► the block at eip: found, or decoded ──► its operations, and those of blocks they lead to
 *        ▲                                                                                           │ x86_leave_*
 *        └───────────────────────────────────────────────────────────────────────────────────────────┘
 *
 *  R1. An instruction boundary at which something must happen is always one at which the loop is. Blocks that do not fit into the budget are
 *      run instruction by instruction; a plain function that meets something new leaves its block.
 *  R2. A fetch asks the TLB when it leaves the page of the instruction before it, and after instructions that may change translations. That
 *      depends on the instructions alone, not on blocks and slices; so does what the walk costs. */
#include "cpu/x86/x86_blocks.h"
#include "cpu/x86/x86_decode.h"
#include "cpu/x86/x86_system.h"
#include "cpu/x86/x86_translated.h"
#include "cpu/x86/x86_watch.h"

#include "cpu/x86/x86_svm.h"
#include "sim/assert.h"

/* ---- leaving a block ---------------------------------------------------------------------------------------------------------------- */

static struct x86_op *leave(struct x86 *cpu, struct x86_op *op, uint64_t eip)
{
    cpu->budget += x86_cost_behind(op);
    cpu->eip = eip;
    cpu->fetch = x86_block_of(op)->place;
    return NULL;
}

struct x86_op *x86_leave(struct x86 *cpu, struct x86_op *op, uint64_t eip)
{
    return leave(cpu, op, eip);
}

/* An instruction that faults has taken its time, but does not count as carried out. */
static struct x86_op *leave_at_fault(struct x86 *cpu, struct x86_op *op, uint64_t eip)
{
    const struct x86_op_place *place = x86_place(x86_block_of(op), op->number);
    cpu->faulted = true;
    cpu->budget += (place->cost_from - x86_cost_behind(op)) & X86_BUDGET_INSTRUCTIONS;
    return leave(cpu, op, eip);
}

X86_OP(x86_leave_jump)
{
    cpu->link = op;
    return leave(cpu, op, x86_place(x86_block_of(op), op->number)->target);
}

/* ---- plain functions -------------------------------------------------------------------------------------------------------------------- */

static inline bool call(struct x86 *cpu, struct x86_op *op, x86_execute *execute)
{
    const struct x86_block *block = x86_block_of(op);
    cpu->current = op;
    cpu->eip_start = x86_eip_in(block, op->start);
    cpu->eip = x86_eip_in(block, op[1].start);
    return execute(cpu, op);
}

static x86_execute *plain_of(struct x86_op *op)
{
    return x86_place(x86_block_of(op), op->number)->plain;
}

#define CALL(name, execute, leaves)                                                                \
    X86_OP(name)                                                                                   \
    {                                                                                              \
        if (SIM_UNLIKELY(!call(cpu, op, execute))) {                                               \
            return leave_at_fault(cpu, op, cpu->eip_start);                                        \
        }                                                                                          \
        if (SIM_UNLIKELY(cpu->attention || (leaves))) {                                            \
            return leave(cpu, op, cpu->eip);                                                       \
        }                                                                                          \
        X86_NEXT;                                                                                  \
    }
CALL(x86_op_call, op->execute, cpu->budget < 0)
CALL(x86_op_call_jump, op->execute, true)
CALL(x86_op_miss, plain_of(op), cpu->budget < 0)
CALL(x86_op_miss_jump, plain_of(op), true)

/* A string instruction ends its block and pays as it goes, so the block fits even if the run ends just before it (R1). */
static inline struct x86_op *call_string(struct x86 *cpu, struct x86_op *op, x86_execute *execute)
{
    if (SIM_UNLIKELY(x86_ends_now(cpu))) {
        return leave(cpu, op, x86_eip_in(x86_block_of(op), op->start));
    }
    if (SIM_UNLIKELY(!call(cpu, op, execute))) {
        return leave_at_fault(cpu, op, cpu->eip_start);
    }
    if (SIM_UNLIKELY(cpu->attention || cpu->repeating || cpu->budget < (1 << X86_BUDGET_SHIFT))) {
        return leave(cpu, op, cpu->eip);
    }
    X86_NEXT;
}

X86_OP(x86_op_call_string)
{
    return call_string(cpu, op, op->execute);
}

X86_OP(x86_op_miss_string)
{
    return call_string(cpu, op, plain_of(op));
}

X86_OP(x86_op_call_system)
{
    bool done = call(cpu, op, op->execute);
    (void)(done ? leave(cpu, op, cpu->eip) : leave_at_fault(cpu, op, cpu->eip_start));
    cpu->fetch = X86_FETCH_NONE;
    return NULL;
}

/* ---- the block at eip ------------------------------------------------------------------------------------------------------------------- */

/* Takes the page that `linear` lies in as that of the next instruction (R2). */
static bool fetch_page(struct x86 *cpu, uint64_t linear, struct x86_code *code)
{
    code->linear = linear;
    if (!guest_place_holds(cpu->fetch, linear) && !x86_fetch(cpu, linear, &cpu->fetch)) {
        return false;
    }
    code->page = cpu->fetch;
    return true;
}

/* The instruction that crosses into the next page is what it was if that page is. */
static bool is_current(struct x86 *cpu, const struct x86_block *block, bool *fault)
{
    if (block->second_frame == SIM_NONE) {
        return true;
    }
    uint64_t page;
    uint64_t linear = x86_linear(cpu, X86_CS, block->eip + MMU_PAGE_BYTES - block->offset);
    *fault = !x86_fetch(cpu, linear, &page);
    /* The walk may have set a flag in the very bytes of the block. */
    return !*fault && guest_place_frame(page) == block->second_frame &&
           block->cost < X86_COST_NEVER;
}

/* False: a fetch or the decoder has found a fault. */
static bool find_block(struct x86 *cpu, uint32_t mode, struct x86_block **out)
{
    struct x86_code code = {.eip = cpu->eip, .mode = mode};
    if ((mode & (X86_MODE_FLAT | X86_MODE_64)) == 0 && cpu->eip > cpu->segments[X86_CS].limit) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!fetch_page(cpu, x86_linear(cpu, X86_CS, cpu->eip), &code)) {
        return false;
    }
    /* After a flush of the TLB, the jump that led here mostly knows the block. */
    *out = cpu->link != NULL ? cpu->link->next : X86_RECALL(cpu->eip);
    if ((*out)->eip == cpu->eip && (*out)->mode == mode && (*out)->place == code.page &&
        (*out)->cost < X86_COST_NEVER) {
        return true;
    }
    bool fault = false;
    *out = x86_blocks_find(cpu->blocks, &code);
    if (*out != NULL && is_current(cpu, *out, &fault)) {
        return true;
    }
    return !fault && x86_decode_block(cpu, &code, out);
}

/* SDM Vol. 3, "Limit Checking": no byte of an instruction lies beyond CS's limit. */
static bool within_code_segment(const struct x86 *cpu, const struct x86_block *block)
{
    return x86_in_64_bit_mode(cpu) || cpu->eip + block->bytes - 1u <= cpu->segments[X86_CS].limit;
}

static bool is_linkable(const struct x86_block *block)
{
    uint32_t mode = block->mode;
    return (mode & X86_MODE_FLAT) != 0 && (mode & X86_MODE_SINGLE) == 0 &&
           block->second_frame == SIM_NONE && block->cost < X86_COST_NEVER;
}

/* From now on the jump that led here leads here by itself. */
static void link_jump(struct x86_op *from, struct x86_block *to)
{
    struct x86_block *source = x86_block_of(from);
    /* An interrupt may have come between the jump and its target. */
    if (x86_place(source, from->number)->target != to->eip || source->mode != to->mode) {
        return;
    }
    /* Only a jump into another page checks the mapping when it is taken. */
    bool across = guest_place_page(source->place) != guest_place_page(to->place);
    if (is_linkable(source) && (across || source->place == to->place)) {
        from->next = to;
    }
}

/* The same without a look-up, where an indirect jump could go, too. NULL: it is not so easy. */
static struct x86_block *recall_block(const struct x86 *cpu, uint32_t mode)
{
    struct x86_block *block = cpu->blocks->jumps[x86_jump_index(cpu->eip)];
    uint64_t page = cpu->fetch;
    if (!guest_place_holds(page, cpu->eip)) {
        page = cpu->tlb[guest_tlb_index(cpu->tlb_shape, cpu->eip)].execute;
    }
    bool same = block->eip == cpu->eip && block->mode == mode && block->place == page;
    return same && block->cost <= cpu->budget ? block : NULL;
}

/* A second look at the same instruction: what its fetch costs has been charged. */
static bool find_again(struct x86 *cpu, uint32_t mode, struct x86_block **out)
{
    int64_t paid = cpu->budget;
    bool found = find_block(cpu, mode, out);
    cpu->budget = paid;
    return found;
}

static bool choose_block(struct x86 *cpu, uint32_t mode, struct x86_block **out)
{
    if (!find_block(cpu, mode, out)) {
        return false;
    }
    bool flat = (mode & X86_MODE_FLAT) != 0, fits = flat || within_code_segment(cpu, *out);
    if (fits && cpu->budget < (*out)->cost) {
        x86_arm(cpu);
        fits = cpu->budget >= (*out)->cost;
    }
    if (!fits && (mode & X86_MODE_SINGLE) == 0 && !find_again(cpu, mode | X86_MODE_SINGLE, out)) {
        return false;
    }
    if (!flat && !within_code_segment(cpu, *out)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    /* Only now: a decoder that needed room may have dropped it. */
    struct x86_op *link = cpu->link;
    cpu->link = NULL;
    if (is_linkable(*out) && link != NULL) {
        link_jump(link, *out);
    } else if (is_linkable(*out)) {
        cpu->blocks->jumps[x86_jump_index(cpu->eip)] = *out;
    }
    return true;
}

/* ---- the loop ------------------------------------------------------------------------------------------------------------------------------ */

static void run_block(struct x86 *cpu, struct x86_block *block)
{
    cpu->run_mode = block->mode;
    cpu->entered[0] = cpu->entered[1] = block;
    cpu->repeating = false;
    cpu->budget -= block->cost;
    for (struct x86_op *op = block->ops; op != NULL;) {
        op = op->run(cpu, op);
    }
    cpu->current = NULL;
}

static void deliver_fault(struct x86 *cpu)
{
    cpu->faulted = false;
    cpu->fetch = X86_FETCH_NONE;
    x86_deliver(cpu, X86_EXCEPTION, cpu->fault.vector);
    cpu->attention = true;
}

/* With single steps, breakpoints or alignment checks: each instruction by itself, each access by its segment. */
static void run_carefully(struct x86 *cpu, uint32_t mode)
{
    struct x86_block *block;
    cpu->eip_start = cpu->eip;
    cpu->attention = true;
    /* A SYSRET that has set TF in a block like any other is still owed its trap, and so is a VMRUN. */
    bool is_owed = cpu->stepping && (x86_in_long_mode(cpu) || cpu->holds_events);
    cpu->began_in_shadow = cpu->shadow;
    cpu->began_resumed = (cpu->eflags & X86_RF) != 0;
    bool goes_on = (!is_owed || x86_break_after(cpu)) && x86_break_before(cpu);
    cpu->shadow = cpu->stack_loaded = false;
    if (!goes_on || !choose_block(cpu, mode | X86_MODE_SINGLE, &block)) {
        deliver_fault(cpu);
        return;
    }
    run_block(cpu, block);
    if (cpu->faulted) {
        deliver_fault(cpu);
    } else if (!x86_break_after(cpu)) {
        cpu->began_in_shadow = cpu->began_resumed = false;
        cpu->eflags |= cpu->repeating ? X86_RF : 0;
        cpu->eip = cpu->eip_start;
        deliver_fault(cpu);
    }
    cpu->attention = true;
}

static SIM_INLINE void run_on(struct x86 *cpu, uint32_t mode)
{
    if (x86_is_debugged(cpu)) {
        run_carefully(cpu, mode & ~X86_MODE_FLAT);
        return;
    }
    if (x86_checks_alignment(cpu)) {
        mode &= ~X86_MODE_FLAT;
    }
    if (cpu->shadow) {
        cpu->shadow = cpu->stack_loaded = false;
        cpu->attention = cpu->began_in_shadow = true;
        mode |= X86_MODE_SINGLE;
    }
    struct x86_block *block = cpu->link == NULL ? recall_block(cpu, mode) : NULL;
    if (block == NULL && !choose_block(cpu, mode, &block)) {
        deliver_fault(cpu);
        return;
    }
    run_block(cpu, block);
    if (cpu->faulted) {
        deliver_fault(cpu);
    }
}

static __attribute__((noinline)) void run_translated(struct x86 *cpu)
{
    enum jit_outcome outcome = jit_run(cpu);
    if (outcome != JIT_RAN) {
        run_on(cpu, cpu->mode | (outcome == JIT_INTERPRET_ONE ? X86_MODE_SINGLE : 0));
    } else if (cpu->faulted) {
        deliver_fault(cpu);
    }
}

/* ---- under a watch ------------------------------------------------------------------------------------------------------------------------- */

static bool is_guarded(void *context, uint64_t page)
{
    struct x86_watch *watch = context;
    return watch->guards(watch, page, false);
}

/* Blocks may lead past a new breakpoint, and stores may reach a page that is now guarded. */
static void follow_edition(struct x86 *cpu, struct x86_watch *watch)
{
    cpu->watch_edition = watch->edition;
    x86_drop_blocks(cpu);
    guest_mmu_intercept_stores(cpu->own_memory, is_guarded, watch);
}

static uint64_t steps_of(const struct x86 *cpu)
{
    struct x86_statistics statistics;
    x86_statistics(cpu, &statistics);
    return statistics.instructions;
}

/* No block but one of a single instruction begins at a breakpoint, and nothing is linked to that. */
static __attribute__((noinline)) void run_watched(struct x86 *cpu, struct x86_watch *watch,
                                                  bool is_single)
{
    const struct x86_where where = {.linear = x86_linear(cpu, X86_CS, cpu->eip),
                                    .allows_interrupts = (cpu->eflags & X86_IF) != 0,
                                    .is_user = cpu->cpl == 3,
                                    .goes_on = cpu->repeating && cpu->eip == cpu->eip_start};
    watch->bus_context = cpu->bus_context;
    cpu->is_stepped = watch->before(watch, &where) || x86_is_debugged(cpu) ||
                      watch->breaks_at(watch, where.linear);
    if (cpu->watch_edition != watch->edition) {
        follow_edition(cpu, watch);
    }
    uint64_t done = steps_of(cpu), exceptions = cpu->trail_count;
    uint32_t mode = watch->touches != NULL ? cpu->mode & ~X86_MODE_FLAT : cpu->mode;
    run_on(cpu, mode | (cpu->is_stepped || is_single ? X86_MODE_SINGLE : 0));
    watch->has_faulted = cpu->trail_count != exceptions;
    done = steps_of(cpu) - done + watch->has_faulted;
    if (done > 0) {
        watch->previous = watch->steps + (cpu->is_stepped ? 0 : done - 1);
        watch->steps += done;
    }
    watch->after(watch);
}

void x86_set_watch(struct x86 *cpu, struct x86_watch *watch)
{
    cpu->watch = watch;
    follow_edition(cpu, watch);
}

/* With a tap, a watch or both. */
static __attribute__((noinline)) void run_observed(struct x86 *cpu)
{
    enum x86_tap_pace pace = cpu->tap != NULL ? x86_tap_look(cpu) : X86_TAP_RUNS;
    if (pace == X86_TAP_INTERRUPTED) {
        return;
    }
    if (cpu->watch != NULL) {
        run_watched(cpu, cpu->watch, pace == X86_TAP_STEPS);
    } else if (pace == X86_TAP_RUNS && x86_may_translate(cpu)) {
        run_translated(cpu);
    } else {
        run_on(cpu, cpu->mode | (pace == X86_TAP_STEPS ? X86_MODE_SINGLE : 0));
    }
}

/* ---- between instructions ------------------------------------------------------------------------------------------------------------------ */

static void take_event(struct x86 *cpu, enum x86_due due)
{
    /* SDM Vol. 3, "Instruction-Breakpoint Exception Condition": a string instruction that goes on later does not meet its breakpoint again. */
    cpu->eflags |= cpu->repeating && due != X86_DUE_NMI ? X86_RF : 0;
    cpu->fetch = X86_FETCH_NONE;
    if (cpu->svm != NULL && svm_takes(cpu, due)) {
        return;
    }

    if (due == X86_DUE_NMI) {
        cpu->nmi = cpu->second_nmi;
        cpu->second_nmi = false;
        x86_deliver(cpu, X86_EXTERNAL, X86_NMI);
    } else {
        x86_deliver(cpu, X86_EXTERNAL, cpu->bus->acknowledge(cpu->bus_context));
    }
}

/* What comes before the next instruction, in the order of SDM Vol. 3, "Priority Among Simultaneous Exceptions and Interrupts". False: the run ends. */
static bool attend(struct x86 *cpu, enum x86_stop *why)
{
    cpu->attention = cpu->began_in_shadow = cpu->began_resumed = false;
    if (cpu->limit < cpu->armed) {
        x86_arm(cpu);
    }
    if (cpu->shutdown) {
        *why = X86_SHUTDOWN;
        return false;
    }
    if (cpu->asked || x86_cycles(cpu) >= cpu->limit) {
        *why = cpu->asked ? X86_ASKED : X86_LIMIT;
        return false;
    }
    enum x86_due due = cpu->shadow ? X86_DUE_NOTHING : x86_due(cpu);
    if (due != X86_DUE_NOTHING) {
        take_event(cpu, due);
        cpu->attention = true;
    } else if (cpu->halted) {
        *why = X86_HALTED;
        return false;
    }
    return true;
}

static SIM_INLINE enum x86_stop run_until(struct x86 *cpu, uint64_t until)
{
    enum x86_stop why;
    guest_mmu_begin(cpu->memory);
    cpu->limit = until;
    cpu->asked = false;
    cpu->attention = true;
    x86_arm(cpu);
    for (;;) {
        /* The limit may have come nearer, and events may follow each other. */
        while (cpu->attention) {
            if (!attend(cpu, &why)) {
                return why;
            }
        }
        if (cpu->budget < (1 << X86_BUDGET_SHIFT)) {
            x86_arm(cpu);
            if (x86_cycles(cpu) >= cpu->limit) {
                return X86_LIMIT;
            }
        }
        if (SIM_UNLIKELY(cpu->watch != NULL || cpu->tap != NULL) && cpu->nested == 0) {
            run_observed(cpu);
        } else if (x86_may_translate(cpu)) {
            run_translated(cpu);
        } else {
            run_on(cpu, cpu->mode);
        }
    }
}

enum x86_stop x86_run(struct x86 *cpu, uint64_t until)
{
    const enum x86_stop why = run_until(cpu, until);
    if (cpu->tap != NULL) {
        x86_tap_end_run(cpu);
    }
    return why;
}
