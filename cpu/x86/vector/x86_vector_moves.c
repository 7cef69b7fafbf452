/* cpu/x86/vector/x86_vector_moves.c - the operations that move and rearrange lanes. */
#include "cpu/x86/vector/x86_vector.h"

static void copy_lane(struct x86_vector_work *w, uint32_t to, const union x86_vector_value *source,
                      uint32_t from)
{
    x86_set_lane(&w->a, w->lane, to, x86_lane(source, w->lane, from));
}

/* Copies the source, and zeroes the rest of the destination. */
void x86_vector_move(struct x86_vector_work *w)
{
    w->a.halves[0] = w->bytes == 4 ? w->b.doublewords[0] : w->b.halves[0];
    w->a.halves[1] = w->bytes == 16 ? w->b.halves[1] : 0;
}

/* MOVSS and MOVSD. Between registers, the other lanes are preserved. */
void x86_vector_move_scalar(struct x86_vector_work *w)
{
    if (w->memory) {
        w->a = w->b;
    }
    copy_lane(w, 0, &w->b, 0);
}

/* MOVLPS, and between registers MOVHLPS. */
void x86_vector_move_low(struct x86_vector_work *w)
{
    w->a.halves[0] = w->b.halves[!w->memory];
}

void x86_vector_move_high(struct x86_vector_work *w)
{
    w->a.halves[1] = w->b.halves[0];
}

void x86_vector_take_high(struct x86_vector_work *w)
{
    w->a.halves[0] = w->b.halves[1];
}

/* Interleaves the lanes of the operands' lower halves, or with variant 1 of their upper halves. */
void x86_vector_unpack(struct x86_vector_work *w)
{
    const union x86_vector_value a = w->a;
    uint32_t count = w->width / w->lane / 2;
    for (uint32_t i = 0; i < count; i++) {
        copy_lane(w, 2 * i, &a, w->variant * count + i);
        copy_lane(w, 2 * i + 1, &w->b, w->variant * count + i);
    }
}

/* Shuffles four lanes of the source by the immediate. The variant is the index of the first. */
void x86_vector_shuffle(struct x86_vector_work *w)
{
    w->a = w->b;
    for (uint32_t i = 0; i < 4; i++) {
        copy_lane(w, w->variant + i, &w->b, w->variant + (w->immediate >> 2 * i & 3));
    }
}

/* Duplicates lanes. The variant is the immediate of the equivalent PSHUFD. */
void x86_vector_repeat(struct x86_vector_work *w)
{
    w->immediate = w->variant;
    w->variant = 0;
    x86_vector_shuffle(w);
}

/* SHUFPS and SHUFPD. The variant is 1 if all lanes come from the source. */
void x86_vector_shuffle_two(struct x86_vector_work *w)
{
    const union x86_vector_value a = w->variant != 0 ? w->b : w->a;
    uint32_t count = 16 / w->lane, bits = count / 2,
             order = w->immediate >> count * bits * w->half % 8;
    for (uint32_t i = 0; i < count; i++) {
        copy_lane(w, i, i < count / 2 ? &a : &w->b, order >> bits * i & (count - 1));
    }
}

void x86_vector_shuffle_bytes(struct x86_vector_work *w)
{
    const union x86_vector_value a = w->a;
    for (uint32_t i = 0; i < w->width; i++) {
        w->a.bytes[i] = w->b.bytes[i] >= 0x80 ? 0 : a.bytes[w->b.bytes[i] & (w->width - 1)];
    }
}

void x86_vector_align(struct x86_vector_work *w)
{
    uint8_t both[48] = {0};
    memcpy(both, &w->b, 16);
    memcpy(both + w->width, &w->a, 16); /* the upper half of an MMX value is 0 */
    memcpy(&w->a, both + (w->immediate < 32 ? w->immediate : 32), 16);
}

/* Shifts right by whole bytes, or left with variant 1. */
void x86_vector_shift_bytes(struct x86_vector_work *w)
{
    uint8_t padded[48] = {0};
    uint32_t count = w->immediate < 16 ? w->immediate : 16;
    memcpy(padded + 16, &w->a, 16);
    memcpy(&w->a, padded + (w->variant != 0 ? 16 - count : 16 + count), 16);
}

void x86_vector_signs(struct x86_vector_work *w)
{
    w->a.halves[0] = 0;
    for (uint32_t i = 0; i * w->lane < w->width; i++) {
        w->a.halves[0] |= (uint64_t)(w->b.bytes[(i + 1) * w->lane - 1] >> 7) << i;
    }
}

/* Widens lanes. The variant is the size of the source's lanes, plus X86_EXTEND_SIGNED to
 * sign-extend. */
void x86_vector_extend(struct x86_vector_work *w)
{
    uint32_t from = w->variant & ~X86_EXTEND_SIGNED;
    for (uint32_t i = 0; i * w->lane < 16; i++) {
        uint64_t value = x86_lane(&w->b, from, i);
        x86_set_lane(&w->a, w->lane, i,
                     from != w->variant ? (uint64_t)x86_signed(value, from) : value);
    }
}

/* Copies the source lanes that the immediate selects, or with variant 1 the signs of the third
 * source. */
void x86_vector_blend(struct x86_vector_work *w)
{
    for (uint32_t i = 0; i * w->lane < 16; i++) {
        if (w->variant != 0
                ? w->c->bytes[(i + 1) * w->lane - 1] >= 0x80
                : (w->immediate >> (i + (w->half != 0 ? 16 / w->lane % 8 : 0)) & 1) != 0) {
            copy_lane(w, i, &w->b, i);
        }
    }
}

static uint32_t chosen_lane(const struct x86_vector_work *w)
{
    return w->immediate & (w->width / w->lane - 1);
}

void x86_vector_extract(struct x86_vector_work *w)
{
    w->a.halves[0] = x86_lane(&w->b, w->lane, chosen_lane(w));
}

void x86_vector_insert(struct x86_vector_work *w)
{
    copy_lane(w, chosen_lane(w), &w->b, 0);
}

/* INSERTPS */
void x86_vector_insert_single(struct x86_vector_work *w)
{
    copy_lane(w, w->immediate >> 4 & 3, &w->b, w->memory ? 0 : w->immediate >> 6);
    for (uint32_t i = 0; i < 4; i++) {
        w->a.doublewords[i] &= (w->immediate >> i & 1) - 1;
    }
}

/* ---- only with VEX ---- */

void x86_vector_broadcast(struct x86_vector_work *w)
{
    for (uint32_t i = 0; i < 16; i++) {
        w->a.bytes[i] = w->b.bytes[i & (w->lane - 1)];
    }
}

/* VPERMILPS and VPERMILPD. Each lane of the source has the number of a doubleword. */
void x86_vector_permute(struct x86_vector_work *w)
{
    for (uint32_t at = 0; at < 16; at += w->lane) {
        copy_lane(w, at / w->lane, &w->whole_a[w->half], w->b.bytes[at] % 4u * 4 / w->lane);
    }
}

/* VPERMD by the first source, and VPERMQ by the immediate. */
void x86_vector_permute_across(struct x86_vector_work *w)
{
    uint32_t count = 16 / w->lane;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t from = w->lane == 4 ? w->a.doublewords[i] : w->immediate >> (4 * w->half + 2 * i);
        copy_lane(w, i, &w->whole_b[from / count % 2], from % count);
    }
}

void x86_vector_permute_halves(struct x86_vector_work *w)
{
    uint32_t from = w->immediate >> 4 * w->half;
    w->a = (from & 8) != 0 ? (union x86_vector_value){0}
                           : ((from & 2) != 0 ? w->whole_b : w->whole_a)[from & 1];
}

void x86_vector_insert_half(struct x86_vector_work *w)
{
    w->a = w->half == (w->immediate & 1) ? w->b : w->a;
}

void x86_vector_extract_half(struct x86_vector_work *w)
{
    w->a = w->half == 0 ? w->whole_b[w->immediate & 1] : (union x86_vector_value){0};
}
