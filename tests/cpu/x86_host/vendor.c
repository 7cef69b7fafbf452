/* The cases in which an AMD EPYC differs from Intel's processors, which ours follows.
 *
 * Each rule looks at one instruction that the case has reached. Where only flags, the exception or
 * memory may differ, the rest of the outcome is still compared. */
#include "tests/cpu/x86_host/vendor.h"

#include "cpu/float/x87_private.h"
#include "cpu/little_endian.h"
#include "cpu/x86/x86_parse.h"
#include "tests/cpu/x86_host/compare.h"
#include "tests/lib/x87/vendor.h"

#define TWO_BYTE 0x100u /* The bit that x86_parse sets in opcodes that begin with 0f. */

struct suspect {
    struct own_machine *machine;
    const struct host_case *c;
    const struct host_outcome *host, *own;
    uint32_t undefined;
    struct x86_instruction instruction;
    uint32_t offset;            /* The instruction's offset in the case's code. */
    struct host_outcome before; /* Our processor's state before the instruction. */
    bool shifted;               /* A shift by 1 came earlier. Other shifts end a case. */
};

/* Runs the first `bytes` bytes of the case's code on our processor, and returns the outcome. */
static struct host_outcome run_first(const struct suspect *s, uint32_t bytes)
{
    struct host_case part = *s->c;
    part.code_length = (uint8_t)bytes;
    own_machine_run(s->machine, &part);
    return part.outcome;
}

static bool has_form(const struct suspect *s, uint32_t form)
{
    return (s->instruction.op.form & form) != 0;
}

static bool host_stopped_here(const struct suspect *s)
{
    return s->host->registers.eip == s->c->registers.eip + s->offset;
}

/* Returns whether the host's outcome equals `with`, apart from the undefined and `ignored`
 * flags. */
static bool host_agrees(const struct suspect *s, const struct host_outcome *with, uint32_t ignored)
{
    return host_case_difference(s->c, with, s->undefined | ignored) == NULL;
}

/* ---- the rules ---- */

/* A 32-bit PUSH of a segment register writes two bytes on Intel and four on AMD. */
static bool pushes_segment(const struct suspect *s)
{
    uint32_t opcode = s->instruction.opcode;
    return has_form(s, X86_FORM_WIDE) &&
           ((opcode & ~0x18u) == 0x06 || (opcode & ~0x08u) == (TWO_BYTE | 0xa0));
}

/* A 32-bit POP of a segment register reads two bytes on Intel and four on AMD, which may fault. */
static bool pops_segment(const struct suspect *s)
{
    uint32_t opcode = s->instruction.opcode;
    bool pops = (opcode & ~0x18u) == 0x07 || (opcode & ~0x08u) == (TWO_BYTE | 0xa1);
    bool stack_faults = is_of_memory(s->host->vector) && s->host->vector != X86_GP;
    bool aligned = s->before.registers.general[X86_ESP] % 4 == 0;
    return pops && has_form(s, X86_FORM_WIDE) && !aligned && host_stopped_here(s) && stack_faults;
}

/* AF is undefined after a shift: AMD sets it and Intel clears it. DAA, DAS, AAA, AAS, PUSHF and
 * LAHF carry it into their results. */
static bool reads_undefined_af(const struct suspect *s)
{
    uint32_t opcode = s->instruction.opcode;
    return s->shifted && ((opcode & ~0x18u) == 0x27 || opcode == 0x9c || opcode == 0x9f);
}

/* The result and the flags of a 16-bit SHLD or SHRD by more than 16 bits are undefined. */
static bool shifts_too_far(const struct suspect *s)
{
    uint32_t opcode = s->instruction.opcode;
    uint32_t count =
        (opcode & 1) != 0 ? s->before.registers.general[X86_ECX] : s->instruction.op.immediate;
    return (opcode & ~0x09u) == (TWO_BYTE | 0xa4) && !has_form(s, X86_FORM_WIDE) &&
           (count & 31) > 16 && s->host->vector == s->own->vector;
}

/* When an exception interrupts a repeated CMPS or SCAS, AMD has the flags of the last comparison
 * and Intel has the earlier ones. At a single step between two repetitions only Intel sets RF. */
static bool interrupts_repetition(const struct suspect *s)
{
    bool compares = (s->instruction.opcode & ~0x09u) == 0xa6;
    uint32_t ignored = (compares ? X86_ARITHMETIC : 0) | (s->host->vector == X86_DB ? X86_RF : 0);
    return has_form(s, X86_FORM_REP | X86_FORM_REPNE) && host_stopped_here(s) &&
           host_agrees(s, s->own, ignored);
}

/* A near CALL beyond the limit of CS raises #GP. Only Intel writes the return address first. */
static bool calls_beyond_limit(const struct suspect *s)
{
    const struct x86_instruction *i = &s->instruction;
    bool calls = i->opcode == 0xe8 || (i->opcode == 0xff && (i->modrm >> 3 & 7) == 2);
    struct host_outcome unwritten = *s->own;
    unwritten.change_count = 0;
    unwritten.change_digest = 0;
    return calls && s->host->vector == X86_GP && host_agrees(s, &unwritten, 0);
}

/* An operand that crosses the end of a flat 4 GiB segment violates the limit on AMD. On Intel it
 * wraps around, and here fails the alignment check or finds no page. */
static bool wraps_around(const struct suspect *s)
{
    const uint32_t longest_operand = 8;
    struct host_outcome violation = *s->own;
    violation.vector = s->host->vector == X86_SS_FAULT ? X86_SS_FAULT : X86_GP;
    violation.error_code = 0;
    if (!host_stopped_here(s) || !host_agrees(s, &violation, 0))
        return false;
    /* Without the alignment check, a page fault gives the operand's address. */
    struct host_case again = *s->c;
    again.registers = s->own->registers;
    again.registers.eflags &= ~X86_AC;
    own_machine_run(s->machine, &again);
    return again.outcome.vector == X86_PAGE && again.outcome.cr2 > 0u - longest_operand;
}

/* If both operands of CMPS are bad, Intel reports the operand at EDI, and some AMD processors
 * report the operand at ESI. Running a LODS in place of the CMPS reproduces AMD's fault. */
static bool compares_source_first(const struct suspect *s)
{
    const uint8_t cmps = 0xa6, lods = 0xac;
    if ((s->instruction.opcode & ~1u) != cmps || !host_stopped_here(s) ||
        s->own->registers.eip != s->host->registers.eip)
        return false;
    struct host_case load = *s->c;
    load.code[s->offset + s->instruction.bytes - 1] ^= cmps ^ lods;
    own_machine_run(s->machine, &load);
    struct host_outcome fault = *s->own;
    fault.vector = load.outcome.vector;
    fault.error_code = load.outcome.error_code;
    fault.cr2 = load.outcome.cr2;
    struct suspect as_load = *s;
    load.outcome = *s->host;
    as_load.c = &load;
    as_load.own = &fault;
    return host_agrees(s, &fault, 0) || wraps_around(&as_load);
}

/* An x87 store that raises an unmasked exception writes nothing. AMD still faults on a bad
 * destination, and Intel does not. */
static bool checks_suppressed_store(const struct suspect *s)
{
    const struct x86_instruction *i = &s->instruction;
    bool stores =
        (i->opcode & ~0x06u) == 0xd9 && has_form(s, X86_FORM_MEMORY) && (i->modrm & 0x10) != 0;
    if (!stores || !host_stopped_here(s) || !is_of_memory(s->host->vector))
        return false;
    struct host_outcome after = run_first(s, s->offset + i->bytes);
    uint32_t raised = get_le16(after.unit + 4) & ~(uint32_t)get_le16(s->before.unit + 4);
    return !is_of_memory(after.vector) && (raised & X87_SUMMARY) != 0;
}

static bool has_special_x87_operands(const struct suspect *s)
{
    const struct x86_instruction *i = &s->instruction;
    return s->c->has_unit && unit_differs_by_vendor((uint8_t)i->opcode, i->modrm, s->before.unit);
}

bool case_differs_by_vendor(struct own_machine *machine, const struct host_case *c,
                            const struct host_outcome *own, uint32_t undefined)
{
    if (host_is_intel())
        return false;
    struct suspect s = {
        .machine = machine, .c = c, .host = &c->outcome, .own = own, .undefined = undefined};
    bool code16 = c->registers.segments[X86_CS] == HOST_SELECTOR(HOST_CODE16);
    for (; s.offset < c->code_length; s.offset += s.instruction.bytes) {
        s.before = run_first(&s, s.offset);
        bool reached = s.before.vector == X86_BP;
        if (!reached || x86_parse(c->code + s.offset, c->code_length - s.offset,
                                  code16 ? 0 : X86_MODE_CODE32, ~0u, &s.instruction) != X86_PARSED)
            return false;
        if (pushes_segment(&s) || pops_segment(&s) || reads_undefined_af(&s) ||
            shifts_too_far(&s) || interrupts_repetition(&s) || calls_beyond_limit(&s) ||
            wraps_around(&s) || compares_source_first(&s) || checks_suppressed_store(&s) ||
            has_special_x87_operands(&s))
            return true;
        s.shifted |= (s.instruction.opcode & ~1u) == 0xd0 && (s.instruction.modrm >> 3 & 7) >= 4;
    }
    return false;
}
