#include "cpu/boot/post_mortem.h"

#include "cpu/boot/symbols.h"
#include "cpu/little_endian.h"
#include "cpu/x86/x86_long_mode.h"

#include <inttypes.h>
#include <stdio.h>

#define EXCEPTIONS  6u   /* told of */
#define CALLERS     6u   /* the same */
#define STACK_WORDS 256u /* looked through for callers */
#define CALL_MAX    7u   /* bytes of the longest near call */

#define CR0_PROTECTED 1u
#define EFLAGS_VM86   (1u << 17)
#define SEGMENT_LONG  (1u << 13)
#define SEGMENT_BIG   (1u << 14)

struct post_mortem {
    struct board *board;
    const struct boot_file *symbols;
    post_mortem_line *say;
    void *context;
    struct x86_registers registers;
    bool is_64; /* 64-bit mode */
    uint64_t code_base;
};

static void begin(struct post_mortem *p, struct board *board, const struct boot_options *booted)
{
    *p = (struct post_mortem){.board = board};
    p->symbols = booted->symbols.length > 0 ? &booted->symbols : &booted->image;
    x86_get_registers(board_processor(board), &p->registers);
    const struct x86_segment *code = &p->registers.segments[X86_CS];
    p->is_64 = (p->registers.efer & GUEST_EFER_LMA) != 0 && (code->attributes & SEGMENT_LONG) != 0;
    p->code_base = p->is_64 ? 0 : code->base;
}

static uint64_t wrapped(const struct post_mortem *p, uint64_t address)
{
    return p->is_64 ? address : (uint32_t)address;
}

/* ", in schedule+0x1f", or nothing. */
static const char *name_of(const struct post_mortem *p, uint64_t address,
                           char out[SYMBOLS_NAME_BYTES + 8])
{
    char name[SYMBOLS_NAME_BYTES];
    bool found = symbols_find(p->symbols, wrapped(p, address), name);
    snprintf(out, SYMBOLS_NAME_BYTES + 8, "%s%s", found ? ", in " : "", found ? name : "");
    return out;
}

void post_mortem_place(struct board *board, const struct boot_options *booted,
                       char out[POST_MORTEM_LINE_BYTES])
{
    struct post_mortem p;
    char name[SYMBOLS_NAME_BYTES + 8];
    begin(&p, board, booted);
    const struct x86_segment *code = &p.registers.segments[X86_CS];
    snprintf(out, POST_MORTEM_LINE_BYTES, "%04x:%08" PRIx64 "%s", code->selector, p.registers.eip,
             name_of(&p, p.code_base + p.registers.eip, name));
}

const char *post_mortem_cause(struct board *board)
{
    if (board_was_reset(board)) {
        return "it reset the machine";
    }
    return x86_is_shut_down(board_processor(board)) ? "triple fault" : "halted with interrupts off";
}

const char *post_mortem_hint(struct board *board)
{
    return x86_just_asked_for_long_mode(board_processor(board))
               ? "; it had just asked for 64-bit mode, which this processor does not have; models "
                 "such as intel/nehalem-64 do"
               : "";
}

bool post_mortem_missed(const struct board *board, char out[POST_MORTEM_LINE_BYTES])
{
    struct x86_missed missed = board_missed(board);
    if (missed.extension != NULL) {
        snprintf(out, POST_MORTEM_LINE_BYTES,
                 "a program needs %s, which this processor does not have (#UD at %08" PRIx64 ")",
                 missed.extension, missed.eip);
    }
    return missed.extension != NULL;
}

static void tell_registers(const struct post_mortem *p)
{
    static const uint8_t order[8] = {X86_EAX, X86_EBX, X86_ECX, X86_EDX,
                                     X86_ESI, X86_EDI, X86_EBP, X86_ESP};
    static const char *const names[] = {"ax", "bx", "cx", "dx", "si", "di", "bp", "sp",
                                        "8 ", "9 ", "10", "11", "12", "13", "14", "15"};
    const struct x86_registers *r = &p->registers;
    char line[POST_MORTEM_LINE_BYTES];
    int digits = p->is_64 ? 16 : 8, length = 0;
    for (uint32_t i = 0; i < (p->is_64 ? X86_REGISTERS : 8); i++) {
        length += snprintf(line + length, sizeof line - (size_t)length, "%s%c%s %0*" PRIx64,
                           length > 0 ? "  " : "", p->is_64 ? 'r' : 'e', names[i], digits,
                           wrapped(p, r->general[i < 8 ? order[i] : i]));
        if (i % 4 == 3) {
            p->say(p->context, line);
            length = 0;
        }
    }
    snprintf(line, sizeof line, "efl %0*x  cr0 %0*x  cr2 %0*" PRIx64 "  cr3 %0*" PRIx64, digits,
             r->eflags, digits, r->cr0, digits, r->cr2, digits, r->cr3);
    p->say(p->context, line);
}

/* ---- exceptions ------------------------------------------------------------------------------------------------------------------ */

#define PAGE_FAULT 14u

static void tell_exceptions(const struct post_mortem *p)
{
    static const char *const names[32] = {
        "#DE", "#DB", NULL,  "#BP", "#OF", "#BR", "#UD", "#NM", "#DF", NULL,
        "#TS", "#NP", "#SS", "#GP", "#PF", NULL,  "#MF", "#AC", NULL,  "#XM",
    };
    struct x86_trail trail[EXCEPTIONS];
    uint32_t count = x86_trail(board_processor(p->board), trail, EXCEPTIONS);

    for (uint32_t i = 0; i < count; i++) {
        char line[POST_MORTEM_LINE_BYTES], name[SYMBOLS_NAME_BYTES + 8], asked[24] = "";
        const char *exception = names[trail[i].vector & 31];
        if (trail[i].vector == PAGE_FAULT) {
            snprintf(asked, sizeof asked, " of %08" PRIx64, trail[i].cr2);
        }
        snprintf(line, sizeof line, "%s(%x)%s at %04x:%08" PRIx64 "%s",
                 exception != NULL ? exception : "exception", trail[i].code, asked,
                 trail[i].selector, trail[i].eip, name_of(p, p->code_base + trail[i].eip, name));
        p->say(p->context, line);
    }
}

/* ---- callers --------------------------------------------------------------------------------------------------------------------- */

/* Bytes at a linear address, as far as they are RAM. */
static bool read_linear(const struct post_mortem *p, uint64_t linear, uint8_t *out, uint32_t bytes)
{
    struct guest_mmu *memory = board_memory(p->board);
    for (uint32_t i = 0; i < bytes; i++) {
        struct guest_walk walk;
        if (!guest_is_canonical(wrapped(p, linear + i))) {
            return false;
        }
        guest_mmu_walk(memory, wrapped(p, linear + i), GUEST_READ, false, &walk);
        if ((walk.answer != GUEST_MMU_READY && walk.answer != GUEST_MMU_ONCE) ||
            !guest_mmu_dma_read(memory, walk.gpa, out + i, 1)) {
            return false;
        }
    }
    return true;
}

/* How long CALL r/m32 is, by its ModRM byte and the one behind it; 0: it is another instruction. SDM Vol. 2, "32-Bit Addressing Forms". */
static uint32_t indirect_call_bytes(uint8_t modrm, uint8_t sib)
{
    uint32_t mod = modrm >> 6, rm = modrm & 7u, bytes = 2;
    if ((modrm >> 3 & 7) != 2) {
        return 0;
    }
    if (mod == 3) {
        return bytes;
    }
    bytes += rm == 4;
    bool has_address = rm == 5 || (rm == 4 && (sib & 7) == 5);
    return bytes + (mod == 1 ? 1u : mod == 2 || has_address ? 4u : 0u);
}

static bool follows_call(const struct post_mortem *p, uint64_t linear)
{
    uint8_t before[CALL_MAX + 1] = {0};
    if (!read_linear(p, linear - CALL_MAX, before, CALL_MAX)) {
        return false;
    }
    bool calls = before[CALL_MAX - 5] == 0xe8;
    for (uint32_t bytes = 2; bytes <= CALL_MAX && !calls; bytes++) {
        const uint8_t *call = before + CALL_MAX - bytes;
        calls = call[0] == 0xff && indirect_call_bytes(call[1], call[2]) == bytes;
    }
    return calls;
}

static void tell_callers(const struct post_mortem *p)
{
    const struct x86_segment *code = &p->registers.segments[X86_CS];
    const struct x86_segment *stack = &p->registers.segments[X86_SS];
    uint32_t told = 0, bytes = p->is_64 ? 8 : 4;
    uint64_t top = (p->is_64 ? 0 : stack->base) + p->registers.general[X86_ESP];
    if ((p->registers.cr0 & CR0_PROTECTED) == 0 || (p->registers.eflags & EFLAGS_VM86) != 0 ||
        (!p->is_64 && (code->attributes & stack->attributes & SEGMENT_BIG) == 0)) {
        return; /* 16-bit code leaves no words that could be told from others */
    }
    for (uint32_t i = 0; i < STACK_WORDS && told < CALLERS; i++) {
        uint8_t word[8] = {0};
        if (!read_linear(p, top + bytes * i, word, bytes)) {
            return;
        }
        uint64_t linear = p->code_base + get_le64(word);
        if (follows_call(p, linear)) {
            char line[POST_MORTEM_LINE_BYTES], name[SYMBOLS_NAME_BYTES + 8];
            snprintf(line, sizeof line, "called from %08" PRIx64 "%s", get_le64(word),
                     name_of(p, linear, name));
            p->say(p->context, line);
            told++;
        }
    }
}

void post_mortem_tell(struct board *board, const struct boot_options *booted, post_mortem_line *say,
                      void *context)
{
    struct post_mortem p;
    begin(&p, board, booted);
    p.say = say;
    p.context = context;
    tell_registers(&p);
    tell_exceptions(&p);
    tell_callers(&p);
}
