/* cpu/x86/x86_string.c - string instructions: iteration by iteration, and many at once where nobody can tell the difference.
 *
 *  S1. Each iteration costs one cycle and can be the last before an interrupt: the registers then say how far it came, and the instruction goes
 *      on from there. So nothing depends on where a run is cut.
 *  S2. Iterations are done together within one page of each operand, while the budget covers them all and no store needs attention.
 *      Only MOVS does so downwards too. */
#include "cpu/x86/x86_functions.h"
#include "cpu/x86/x86_svm.h"
#include "cpu/x86/x86_system.h"
#include "cpu/x86/x86_watch.h"

typedef bool x86_iteration(struct x86 *cpu, const struct x86_op *op, uint32_t bytes);
/* Does up to `count` iterations at once, and says how many; 0: they have to be done one by one. */
typedef uint32_t x86_stretch(struct x86 *cpu, const struct x86_op *op, uint32_t bytes,
                             uint32_t count);

static enum x86_segment_register source_segment(const struct x86_op *op)
{
    return (enum x86_segment_register)(op->scale >> X86_SEGMENT_SHIFT);
}

static bool goes_down(const struct x86 *cpu)
{
    return (cpu->eflags & X86_DF) != 0;
}

static void advance(struct x86 *cpu, const struct x86_op *op, enum x86_register index,
                    uint32_t bytes)
{
    uint32_t size = x86_address_bytes(cpu, op);
    uint64_t by = goes_down(cpu) ? UINT64_C(0) - bytes : bytes;
    x86_put(cpu, index, size, x86_get(cpu, index, size) + by);
}

/* ---- one iteration --------------------------------------------------------------------------------------------------------------- */

static bool locate(struct x86 *cpu, const struct x86_op *op, bool source, uint32_t bytes,
                   enum guest_access access, uint64_t *linear)
{
    uint64_t offset = x86_get(cpu, source ? X86_ESI : X86_EDI, x86_address_bytes(cpu, op));
    return x86_segment_address(cpu, source ? source_segment(op) : X86_ES, offset, bytes, access,
                               linear);
}

static bool load(struct x86 *cpu, const struct x86_op *op, bool source, uint32_t bytes,
                 uint64_t *value)
{
    uint64_t linear;
    return locate(cpu, op, source, bytes, GUEST_READ, &linear) &&
           x86_read(cpu, linear, bytes, cpu->cpl == 3, value);
}

static bool store(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint64_t value)
{
    uint64_t linear;
    return locate(cpu, op, false, bytes, GUEST_WRITE, &linear) &&
           x86_write(cpu, linear, bytes, cpu->cpl == 3, value);
}

static bool movs_once(struct x86 *cpu, const struct x86_op *op, uint32_t bytes)
{
    uint64_t value;
    if (!load(cpu, op, true, bytes, &value) || !store(cpu, op, bytes, value)) {
        return false;
    }
    advance(cpu, op, X86_ESI, bytes);
    advance(cpu, op, X86_EDI, bytes);
    return true;
}

static bool stos_once(struct x86 *cpu, const struct x86_op *op, uint32_t bytes)
{
    if (!store(cpu, op, bytes, x86_get(cpu, X86_EAX, bytes))) {
        return false;
    }
    advance(cpu, op, X86_EDI, bytes);
    return true;
}

static bool lods_once(struct x86 *cpu, const struct x86_op *op, uint32_t bytes)
{
    uint64_t value;
    if (!load(cpu, op, true, bytes, &value)) {
        return false;
    }
    x86_put(cpu, X86_EAX, bytes, value);
    advance(cpu, op, X86_ESI, bytes);
    return true;
}

static bool cmps_once(struct x86 *cpu, const struct x86_op *op, uint32_t bytes)
{
    uint64_t a, b;
    if (!load(cpu, op, false, bytes, &b) || !load(cpu, op, true, bytes, &a)) {
        return false;
    }
    (void)x86_alu(cpu, 7, a, b, bytes);
    advance(cpu, op, X86_ESI, bytes);
    advance(cpu, op, X86_EDI, bytes);
    return true;
}

static bool scas_once(struct x86 *cpu, const struct x86_op *op, uint32_t bytes)
{
    uint64_t value;
    if (!load(cpu, op, false, bytes, &value)) {
        return false;
    }
    (void)x86_alu(cpu, 7, x86_get(cpu, X86_EAX, bytes), value, bytes);
    advance(cpu, op, X86_EDI, bytes);
    return true;
}

static bool ins_once(struct x86 *cpu, const struct x86_op *op, uint32_t bytes)
{
    uint64_t linear;
    uint16_t port = (uint16_t)cpu->r[X86_EDX];
    if (!x86_port_allowed(cpu, port, bytes) ||
        !locate(cpu, op, false, bytes, GUEST_WRITE, &linear) ||
        !x86_probe(cpu, linear, bytes, GUEST_WRITE, cpu->cpl == 3)) {
        return false;
    }
    if (!x86_write(cpu, linear, bytes, cpu->cpl == 3, x86_port_read(cpu, port, bytes))) {
        return false;
    }
    advance(cpu, op, X86_EDI, bytes);
    return true;
}

static bool outs_once(struct x86 *cpu, const struct x86_op *op, uint32_t bytes)
{
    uint64_t value;
    uint16_t port = (uint16_t)cpu->r[X86_EDX];
    if (!x86_port_allowed(cpu, port, bytes) || !load(cpu, op, true, bytes, &value)) {
        return false;
    }
    x86_port_write(cpu, port, bytes, (uint32_t)value);
    advance(cpu, op, X86_ESI, bytes);
    return true;
}

/* ---- many at once ------------------------------------------------------------------------------------------------------------------- */

/* How many of `count` elements from the index register on lie in this page, in this segment, and need nobody's attention; the host address of the lowest. */
static uint32_t within_page(struct x86 *cpu, const struct x86_op *op, enum x86_register index,
                            uint32_t bytes, uint32_t count, bool write, uint8_t **host)
{
    enum x86_segment_register segment = index == X86_ESI ? source_segment(op) : X86_ES;
    uint64_t offset = x86_get(cpu, index, x86_address_bytes(cpu, op));
    uint64_t linear = x86_linear(cpu, segment, offset);
    uint32_t in_page = (uint32_t)(linear & ~X86_PAGE_MASK);
    uint32_t room = (MMU_PAGE_BYTES - in_page) / bytes;
    uint32_t fit = count < room ? count : room;
    if (goes_down(cpu) && fit != 0) {
        /* The index register must not wrap around below 0. */
        uint32_t below = (offset < in_page ? (uint32_t)offset : in_page) / bytes;
        fit = count <= below ? count : below + 1;
        offset -= (uint64_t)(fit - 1) * bytes;
    }
    if (fit == 0 || !x86_segment_address(cpu, segment, offset, fit * bytes,
                                         write ? GUEST_WRITE : GUEST_READ, &linear)) {
        return 0;
    }
    const struct guest_tlb_entry *entry = &cpu->tlb[guest_tlb_index(cpu->tlb_shape, linear)];
    if ((write ? entry->write : entry->read) != (linear & X86_PAGE_MASK)) {
        return 0;
    }
    *host = (uint8_t *)(entry->host + linear);
    return fit;
}

static bool can_stretch(const struct x86 *cpu, const struct x86_op *op)
{
    return x86_address_bytes(cpu, op) >= 4 && (cpu->dr[7] & X86_DR7_ENABLED) == 0 &&
           !x86_checks_alignment(cpu) && (cpu->watch == NULL || cpu->watch->touches == NULL);
}

static void fill(uint8_t *to, uint64_t value, uint32_t bytes, uint32_t count)
{
    if (bytes == 1 || ((value ^ (value & 0xff) * (UINT64_MAX / 0xff)) & x86_mask(bytes)) == 0) {
        memset(to, (int)(value & 0xff), (size_t)count * bytes);
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        memcpy(to + (size_t)i * bytes, &value, bytes);
    }
}

static uint32_t stos_many(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint32_t count)
{
    uint8_t *to;
    uint32_t fit = goes_down(cpu) || !can_stretch(cpu, op)
                       ? 0
                       : within_page(cpu, op, X86_EDI, bytes, count, true, &to);
    if (fit != 0) {
        fill(to, cpu->r[X86_EAX], bytes, fit);
        advance(cpu, op, X86_EDI, fit * bytes);
    }
    return fit;
}

static uint32_t movs_many(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint32_t count)
{
    uint8_t *to, *from;
    if (!can_stretch(cpu, op)) {
        return 0;
    }
    uint32_t readable = within_page(cpu, op, X86_ESI, bytes, count, false, &from);
    uint32_t fit = readable == 0 ? 0 : within_page(cpu, op, X86_EDI, bytes, readable, true, &to);
    if (fit == 0) {
        return 0;
    }
    if (goes_down(cpu)) {
        from += (size_t)(readable - fit) * bytes;
    }
    size_t length = (size_t)fit * bytes;
    if (to + length <= from || from + length <= to) {
        memcpy(to, from, length);
    } else {
        /* Each element is read after those before it were written: what overlaps repeats itself. */
        for (uint32_t i = 0; i < fit; i++) {
            uint64_t value = 0;
            size_t at = (size_t)(goes_down(cpu) ? fit - 1 - i : i) * bytes;
            memcpy(&value, from + at, bytes);
            memcpy(to + at, &value, bytes);
        }
    }
    advance(cpu, op, X86_ESI, fit * bytes);
    advance(cpu, op, X86_EDI, fit * bytes);
    return fit;
}

/* REPNE SCASB, which finds the end of a string. */
static uint32_t scas_many(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint32_t count)
{
    uint8_t *from, wanted = (uint8_t)cpu->r[X86_EAX];
    if (bytes != 1 || (op->form & X86_FORM_REPNE) == 0 || goes_down(cpu) || !can_stretch(cpu, op)) {
        return 0;
    }
    uint32_t fit = within_page(cpu, op, X86_EDI, 1, count, false, &from);
    if (fit == 0) {
        return 0;
    }
    const uint8_t *found = memchr(from, wanted, fit);
    uint32_t done = found != NULL ? (uint32_t)(found - from) + 1 : fit;
    (void)x86_alu(cpu, 7, wanted, from[done - 1], 1);
    advance(cpu, op, X86_EDI, done);
    return done;
}

/* ---- repetition ------------------------------------------------------------------------------------------------------------------------ */

static void charge(struct x86 *cpu, uint32_t iterations)
{
    x86_charge(cpu, iterations);
    cpu->statistics.instructions += iterations;
}

/* What faults has taken its time, but does not count. */
static bool fault_iteration(struct x86 *cpu)
{
    cpu->statistics.instructions--;
    return false;
}

static uint32_t affordable(const struct x86 *cpu, uint64_t count)
{
    int64_t cycles = cpu->budget >> X86_BUDGET_SHIFT;
    return cycles <= 0 ? 0 : (uint32_t)((uint64_t)cycles < count ? (uint64_t)cycles : count);
}

/* REPE and REPNE end where ZF says so; `compares`: it does. Until its end an instruction leaves flags as they were before
 * it: SDM Vol. 2, REP, says so for faults, and processors do the same when they take an interrupt or a single step. */
static bool repeat(struct x86 *cpu, const struct x86_op *op, x86_iteration *once,
                   x86_stretch *stretch, bool compares)
{
    uint32_t bytes =
        once == ins_once || once == outs_once ? x86_port_bytes(op) : x86_operand_bytes(op);
    uint32_t size = x86_address_bytes(cpu, op);
    if ((op->form & (X86_FORM_REP | X86_FORM_REPNE)) == 0) {
        charge(cpu, 1);
        return once(cpu, op, bytes) || fault_iteration(cpu);
    }
    bool while_zero = (op->form & X86_FORM_REP) != 0;
    uint64_t count = x86_get(cpu, X86_ECX, size);
    if (count == 0) {
        charge(cpu, 1);
        return true;
    }
    uint64_t result = cpu->lazy_result, a = cpu->lazy_a;
    uint32_t kind = cpu->lazy_kind;
    for (;;) {
        bool stepwise = (cpu->eflags & X86_TF) != 0 || cpu->is_stepped;
        uint32_t most = stretch != NULL && !stepwise ? affordable(cpu, count) : 0;
        uint32_t done = most > 1 ? stretch(cpu, op, bytes, most) : 0;
        if (done != 0) {
            charge(cpu, done);
        } else {
            charge(cpu, 1);
            if (!once(cpu, op, bytes)) {
                x86_lazy_set(cpu, (enum x86_lazy)kind, result, a);
                return fault_iteration(cpu);
            }
            done = 1;
        }
        count -= done;
        x86_put(cpu, X86_ECX, size, count);
        if (count == 0 || (compares && x86_zero(cpu) != while_zero)) {
            return true;
        }
        if (stepwise || cpu->attention || affordable(cpu, 1) == 0) {
            x86_lazy_set(cpu, (enum x86_lazy)kind, result, a);
            cpu->eip = cpu->eip_start;
            cpu->repeating = true;
            return true;
        }
    }
}

bool x86_movs(struct x86 *cpu, const struct x86_op *op)
{
    return repeat(cpu, op, movs_once, movs_many, false);
}

bool x86_stos(struct x86 *cpu, const struct x86_op *op)
{
    return repeat(cpu, op, stos_once, stos_many, false);
}

bool x86_lods(struct x86 *cpu, const struct x86_op *op)
{
    return repeat(cpu, op, lods_once, NULL, false);
}

bool x86_cmps(struct x86 *cpu, const struct x86_op *op)
{
    return repeat(cpu, op, cmps_once, NULL, true);
}

bool x86_scas(struct x86 *cpu, const struct x86_op *op)
{
    return repeat(cpu, op, scas_once, scas_many, true);
}

/* Without an iteration INS and OUTS need their port all the same. An intercept, too, comes before the first iteration. */
static bool port_allowed(struct x86 *cpu, const struct x86_op *op, uint32_t direction)
{
    uint16_t port = (uint16_t)cpu->r[X86_EDX];
    bool repeats = (op->form & (X86_FORM_REP | X86_FORM_REPNE)) != 0;
    bool iterates = !repeats || x86_get(cpu, X86_ECX, x86_address_bytes(cpu, op)) != 0;
    if ((iterates && cpu->nested == 0) ||
        (x86_port_allowed(cpu, port, x86_port_bytes(op)) &&
         svm_allows_port(cpu, op, port, SVM_PORT_STRING | direction))) {
        return true;
    }
    charge(cpu, 1);
    return fault_iteration(cpu);
}

bool x86_ins(struct x86 *cpu, const struct x86_op *op)
{
    return port_allowed(cpu, op, SVM_PORT_IN) && repeat(cpu, op, ins_once, NULL, false);
}

bool x86_outs(struct x86 *cpu, const struct x86_op *op)
{
    return port_allowed(cpu, op, SVM_PORT_OUT) && repeat(cpu, op, outs_once, NULL, false);
}
