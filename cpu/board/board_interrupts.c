/* cpu/board/board_interrupts.c - a processor of a board with ACPI: its local APIC and timers, the
 * messages that reach it, and what it asks of the hypervisor.
 *
 *     lines ─┬─► 8259s ── LINT0 of processor 0 ──┐
 *            └─► I/O APIC ──┐                    ▼
 *     other local APICs ────┴── messages ──► local APIC ──► processor
 *     SynIC, synthetic timers ───────────────────┘ */
#include "cpu/board/board_private.h"

#include "cpu/x86/x86_channel.h"
#include "cpu/x86/x86_model.h"

static struct apic *current_apic(struct board *board)
{
    return &board->processors[board->turns.current].apic;
}

/* Returns whether an interrupt from the 8259s is pending for this processor. */
static bool has_external(const struct board *board, uint32_t number)
{
    return number == 0 && apic_passes_external(&board->processors[0].apic) &&
           pic_raised(&board->pics);
}

void board_update_pin(struct board *board, uint32_t number)
{
    const struct board_processor *processor = &board->processors[number];
    x86_set_interrupt(processor->cpu, has_external(board, number) || apic_raised(&processor->apic));
    board_wake(board, number);
}

uint8_t board_acknowledge(struct board *board)
{
    uint32_t number = board->turns.current;
    uint8_t vector;
    if (has_external(board, number)) {
        vector = pic_acknowledge(&board->pics);
    } else {
        vector = apic_acknowledge(current_apic(board));
        if (board->hyperv != NULL && hyperv_ends_by_itself(board->hyperv, number, vector)) {
            apic_end(current_apic(board), vector);
        }
    }
    board_update_pin(board, number);
    return vector;
}

/* ---- timers ---- */

/* Fires a processor's expired timers, then updates its next deadline and its interrupt pin. It
 * is also called after a register write. */
static void advance(struct board *board, uint32_t number)
{
    struct board_processor *processor = &board->processors[number];
    uint64_t synthetic = board->hyperv != NULL ? hyperv_advance(board->hyperv, number) : UINT64_MAX;
    apic_advance(&processor->apic, board_cycles(board));
    processor->due = processor->apic.due < synthetic ? processor->apic.due : synthetic;
    board_update_pin(board, number);
}

static void find_next_timer(struct board *board)
{
    board->processors_due = UINT64_MAX;
    for (uint32_t i = 0; i < board->processor_count; i++) {
        uint64_t due = board->processors[i].due;
        board->processors_due = due < board->processors_due ? due : board->processors_due;
    }
}

void board_run_processor_timers(struct board *board)
{
    uint64_t now = board_cycles(board);
    (void)board_stamp(board, now); /* So that no handler reads a TSC before its deadline. */
    for (uint32_t i = 0; i < board->processor_count; i++) {
        if (board->processors[i].due <= now) {
            advance(board, i);
        }
    }
    find_next_timer(board);
}

/* Advances a processor's timers. If its deadline changed, limits the current run to the next
 * deadline. */
static void retime(struct board *board, uint32_t number)
{
    uint64_t before = board->processors[number].due;
    advance(board, number);
    if (board->processors[number].due != before) {
        find_next_timer(board);
        x86_limit(board->cpu, board->processors_due);
    }
}

/* ---- messages ---- */

static bool request(struct board *board, uint32_t number, uint8_t vector, bool is_level)
{
    bool accepted = apic_request(&board->processors[number].apic, vector, is_level);
    board_update_pin(board, number);
    return accepted;
}

void board_synthetic_interrupt(void *board, uint32_t number, uint8_t vector)
{
    (void)request(board, number, vector, false);
}

void board_reset_processor(struct board *board, uint32_t number)
{
    apic_reset(&board->processors[number].apic);
    board_init_processor(board, number);
    retime(board, number);
}

static void take_init(struct board *board, uint32_t number)
{
    if (number == 0) {
        board_pull_reset(board); /* The first processor would run the firmware again. */
    } else {
        board_reset_processor(board, number);
    }
}

/* Delivers a message to one processor. Returns whether the processor accepted it. */
static bool deliver(struct board *board, uint32_t number, const struct apic_message *message)
{
    switch (message->delivery) {
    case APIC_FIXED:
    case APIC_LOWEST_PRIORITY:
        return request(board, number, message->vector, message->is_level);
    case APIC_NMI:
        if (!board->processors[number].awaits_start_up) {
            x86_raise_nmi(board->processors[number].cpu);
            board_wake(board, number);
        }
        return true;
    case APIC_INIT:
        if (x86_defers_init(board->processors[number].cpu)) {
            board_wake(board, number);
        } else {
            take_init(board, number);
        }
        return true;
    case APIC_START_UP:
        if (number != 0) {
            board_start_processor(board, number, (uint32_t)message->vector << MMU_PAGE_SHIFT);
        }
        return true;
    default:
        return false;
    }
}

/* Returns whether the interrupt message addresses the local APIC of processor `number`. The current
 * processor counts as the sender. */
static bool is_for(const struct board *board, uint32_t number, const struct apic_message *message)
{
    const struct apic *apic = &board->processors[number].apic;
    if (!apic_is_present(apic)) {
        return false;
    }
    switch (message->shorthand) {
    case APIC_TO_SELF:
        return number == board->turns.current;
    case APIC_TO_OTHERS:
        return number != board->turns.current;
    case APIC_TO_ALL:
        return true;
    default:
        return apic_is_addressed(apic, message);
    }
}

bool board_send(struct board *board, const struct apic_message *message)
{
    uint32_t lowest = SIM_NONE;
    bool accepted = false;
    for (uint32_t i = 0; i < board->processor_count; i++) {
        const struct apic *apic = &board->processors[i].apic;
        if (!is_for(board, i, message)) {
            continue;
        }
        if (message->delivery != APIC_LOWEST_PRIORITY) {
            accepted |= deliver(board, i, message);
        } else if (apic_is_enabled(apic) &&
                   (lowest == SIM_NONE ||
                    apic->task_priority < board->processors[lowest].apic.task_priority)) {
            lowest = i;
        }
    }
    return lowest != SIM_NONE ? deliver(board, lowest, message) : accepted;
}

/* ---- the local APIC's page ---- */

#define APIC_PAGE_BITS 0xfffu

bool board_apic_read(struct board *board, uint64_t address, uint32_t *out)
{
    const struct apic *apic = current_apic(board);
    if (!apic_answers_at(apic, address)) {
        return false;
    }
    *out = apic_read(apic, address & APIC_PAGE_BITS & ~3u, board_cycles(board)) >> address % 4 * 8;
    return true;
}

/* Performs the effect of an APIC register write: sends an IPI, or propagates an EOI. */
static void carry_out(struct board *board, struct apic_effect effect)
{
    if (effect.kind == APIC_SENDS) {
        (void)board_send(board, &effect.message);
    }
    if (effect.kind == APIC_ENDS && effect.message.is_level) {
        board_end_level(board, effect.message.vector);
    }
    if (effect.kind == APIC_ENDS && board->hyperv != NULL) {
        hyperv_deliver(board->hyperv, board->turns.current);
    }
}

bool board_apic_write(struct board *board, uint64_t address, uint32_t bytes, uint32_t value)
{
    struct apic *apic = current_apic(board);
    if (!apic_answers_at(apic, address)) {
        return false;
    }
    if (bytes != 4) {
        return true;
    }
    carry_out(board, apic_write(apic, address & APIC_PAGE_BITS, value, board_cycles(board)));
    retime(board, board->turns.current);
    return true;
}

/* ---- the platform ---- */

/* Adds the board's part to a CPUID result: the APIC's ID and features, and the Hyper-V leaves. */
static void cpuid(void *context, uint32_t leaf, struct x86_cpuid *answer)
{
    struct board *board = context;
    if (leaf == 1) {
        answer->ebx |= board->turns.current << 24;
        answer->edx |= apic_is_present(current_apic(board)) ? X86_HAS_APIC : 0;
        answer->ecx |= board->has_x2apic ? X86_HAS_X2APIC >> 32 : 0;
    }
    if (leaf == X86_TOPOLOGY_LEAF && board->has_x2apic) {
        answer->edx = board->turns.current;
    }
    if (board->hyperv != NULL) {
        hyperv_cpuid(board->hyperv, leaf, answer);
    }
}

static enum x86_msr_answer read_msr(void *context, uint32_t number, uint64_t *out)
{
    struct board *board = context;
    if (number == APIC_BASE_MSR) {
        *out = current_apic(board)->base;
        return X86_MSR_DONE;
    }
    if (apic_has_msr(current_apic(board), number)) {
        return apic_read_msr(current_apic(board), number, board_cycles(board), out)
                   ? X86_MSR_DONE
                   : X86_MSR_REFUSED;
    }
    if (board->hyperv == NULL) {
        return X86_MSR_UNKNOWN;
    }
    (void)board_stamp(board, board_cycles(board)); /* the TSC page agrees with reference time */
    return hyperv_read_msr(board->hyperv, board->turns.current, number, out);
}

static enum x86_msr_answer write_msr(void *context, uint32_t number, uint64_t value)
{
    struct board *board = context;
    enum x86_msr_answer answer = X86_MSR_UNKNOWN;
    if (number == APIC_BASE_MSR) {
        answer = apic_set_base(current_apic(board), value, board->has_x2apic) ? X86_MSR_DONE
                                                                              : X86_MSR_REFUSED;
    } else if (apic_has_msr(current_apic(board), number)) {
        struct apic_effect effect = {.kind = APIC_NOTHING};
        answer = apic_write_msr(current_apic(board), number, value, board_cycles(board), &effect)
                     ? X86_MSR_DONE
                     : X86_MSR_REFUSED;
        carry_out(board, effect);
    } else if (board->hyperv != NULL) {
        answer = hyperv_write_msr(board->hyperv, board->turns.current, number, value);
    }
    if (answer == X86_MSR_DONE) {
        retime(board, board->turns.current);
    }
    return answer;
}

/* Passes a channel call to the board's `channel` port if it has one, and any other hypercall to the
 * Hyper-V interface. Returns HYPERV_INVALID_CODE if neither takes it. */
static uint64_t hypercall(void *context, const struct x86_hypercall *call)
{
    const struct board *board = context;
    if (x86_is_channel_call(call) && board->ports->channel != NULL) {
        return board->ports->channel(board->context, (uint32_t)call->control, call->input,
                                     call->output);
    }
    return board->hyperv != NULL ? hyperv_call(board->hyperv, call) : HYPERV_INVALID_CODE;
}

static uint64_t stamp(void *context, uint64_t cycle)
{
    return board_stamp(context, cycle);
}

static bool is_awaited(void *context)
{
    return board_is_awaited(context);
}

static uint8_t priority(void *context)
{
    return current_apic(context)->task_priority >> 4;
}

static void set_priority(void *context, uint8_t value)
{
    struct board *board = context;
    current_apic(board)->task_priority = (uint8_t)(value << 4);
    retime(board, board->turns.current);
}

static void take_deferred_init(void *context)
{
    struct board *board = context;
    take_init(board, board->turns.current);
}

const struct x86_platform board_platform = {
    .cpuid = cpuid,
    .read_msr = read_msr,
    .write_msr = write_msr,
    .hypercall = hypercall,
    .stamp = stamp,
    .is_awaited = is_awaited,
    .priority = priority,
    .set_priority = set_priority,
    .init = take_deferred_init,
};

/* ---- state ---- */

void board_apics_save(const struct board *board, struct state_writer *writer)
{
    for (uint32_t i = 0; i < board->processor_count; i++) {
        apic_save(&board->processors[i].apic, writer);
        state_put_u64(writer, board->processors[i].due);
    }
}

void board_apics_load(struct board *board, struct state_reader *reader)
{
    for (uint32_t i = 0; i < board->processor_count; i++) {
        apic_load(&board->processors[i].apic, reader);
        board->processors[i].due = state_get_u64(reader);
    }
    find_next_timer(board);
}
