/* cpu/x86/vector/x86_vector_strings.c - PCMPESTRM, PCMPESTRI, PCMPISTRM and PCMPISTRI. */
#include "cpu/x86/vector/x86_vector.h"

/* Bits of the variant, and of the immediate. */
enum { GIVES_INDEX = 1, ENDS_AT_NULL = 2 };
enum { OF_WORDS = 1, IS_SIGNED = 2, NEGATES = 0x10, ONLY_VALID = 0x20, LAST_OR_WIDE = 0x40 };
enum aggregation { EQUAL_ANY, RANGES, EQUAL_EACH, EQUAL_ORDERED };

struct string {
    uint32_t length;
    int32_t characters[16];
};

/* Unpacks the characters of a vector operand. They end at the first null or, in the explicit-length
 * forms, at the absolute value of register `length`. */
static void read_string(const struct x86_vector_work *w, const union x86_vector_value *value,
                        enum x86_register length, struct string *out)
{
    uint32_t bytes = (w->immediate & OF_WORDS) != 0 ? 2 : 1, count = 16 / bytes;
    int64_t given = x86_signed(w->cpu->r[length], w->quad ? 8 : 4);
    bool ends_at_null = (w->variant & ENDS_AT_NULL) != 0;
    uint64_t most = ends_at_null ? count : given < 0 ? 0 - (uint64_t)given : (uint64_t)given;
    for (out->length = 0; out->length < count && out->length < most; out->length++) {
        uint64_t bits = x86_lane(value, bytes, out->length);
        if (ends_at_null && bits == 0) {
            break;
        }
        out->characters[out->length] =
            (w->immediate & IS_SIGNED) != 0 ? (int32_t)x86_signed(bits, bytes) : (int32_t)bits;
    }
}

/* Returns whether the text matches the pattern at position `at`. */
static bool matches(enum aggregation how, const struct string *pattern, const struct string *text,
                    uint32_t at, uint32_t count)
{
    const int32_t *p = pattern->characters, *t = text->characters;
    if (how == EQUAL_EACH) {
        return at < pattern->length && at < text->length
                   ? p[at] == t[at]
                   : at >= pattern->length && at >= text->length;
    }
    if (how == EQUAL_ORDERED) {
        for (uint32_t i = 0; i < pattern->length && at + i < count; i++) {
            if (at + i >= text->length || p[i] != t[at + i]) {
                return false;
            }
        }
        return true;
    }
    uint32_t span = how == RANGES;
    for (uint32_t i = 0; at < text->length && i + span < pattern->length; i += span + 1) {
        if (p[i] <= t[at] && t[at] <= p[i + span]) {
            return true;
        }
    }
    return false;
}

void x86_vector_strings(struct x86_vector_work *w)
{
    struct x86 *cpu = w->cpu;
    struct string pattern = {0}, text = {0};
    uint32_t count = (w->immediate & OF_WORDS) != 0 ? 8 : 16, found = 0;
    bool last_or_wide = (w->immediate & LAST_OR_WIDE) != 0;

    read_string(w, &w->a, X86_EAX, &pattern);
    read_string(w, &w->b, X86_EDX, &text);
    for (uint32_t at = 0; at < count; at++) {
        found |= (uint32_t)matches(w->immediate >> 2 & 3, &pattern, &text, at, count) << at;
    }
    if ((w->immediate & NEGATES) != 0) {
        found ^= (1u << ((w->immediate & ONLY_VALID) != 0 ? text.length : count)) - 1;
    }

    if ((w->variant & GIVES_INDEX) != 0) {
        cpu->r[X86_ECX] = found == 0 ? count
                                     : (uint32_t)(last_or_wide ? 31 - __builtin_clz(found)
                                                               : __builtin_ctz(found));
    } else {
        cpu->xmm[0] = (union x86_vector_value){.halves = {found, 0}};
        if (w->has_vex) {
            cpu->ymm_upper[0] = (union x86_vector_value){0};
        }
        for (uint32_t i = 0; last_or_wide && i < count; i++) {
            x86_set_lane(&cpu->xmm[0], 16 / count, i, (found >> i & 1) != 0 ? UINT64_MAX : 0);
        }
    }

    x86_set_arithmetic_flags(cpu, (found != 0 ? X86_CF : 0) | (text.length < count ? X86_ZF : 0) |
                                      (pattern.length < count ? X86_SF : 0) |
                                      ((found & 1) != 0 ? X86_OF : 0));
}
