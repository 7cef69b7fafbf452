/* cpu/x86/vector/x86_vector_crypto.c - AES-NI, PCLMULQDQ and the SHA extensions. */
#include "cpu/x86/vector/x86_vector.h"

static uint32_t right(uint32_t value, uint32_t count)
{
    return value >> count | value << (32 - count);
}

static uint32_t left(uint32_t value, uint32_t count)
{
    return right(value, 32 - count);
}

/* ---- AES: a doubleword is a column of the state, and a byte an element of GF(2^8) ---- */

/* Multiplies each byte of a column by 2 in GF(2^8). */
static uint32_t doubled(uint32_t column)
{
    return (column & 0x7f7f7f7f) << 1 ^ (column >> 7 & 0x01010101) * 0x1b;
}

/* Returns the S-box or its inverse, built on first use. The S-box is an affine map of the
 * reciprocal, and all elements but 0 are powers of 3. */
static const uint8_t *s_box(bool inverse)
{
    static uint8_t boxes[2][256];
    if (boxes[0][0] == 0) {
        uint8_t powers[256] = {1};
        for (uint32_t i = 1; i < 256; i++) {
            powers[i] = (uint8_t)(powers[i - 1] ^ doubled(powers[i - 1]));
        }
        for (uint32_t i = 0; i < 255; i++) {
            uint32_t r = powers[255 - i], sum = r ^ r << 1 ^ r << 2 ^ r << 3 ^ r << 4;
            uint8_t image = (uint8_t)(sum ^ sum >> 8 ^ 0x63);
            boxes[0][powers[i]] = image;
            boxes[1][image] = powers[i];
        }
        boxes[0][0] = 0x63;
    }
    return boxes[inverse];
}

/* MixColumns. Its inverse is the same after a product with 4x^2 + 5. */
static uint32_t mixed(uint32_t column, bool inverse)
{
    column ^= inverse ? doubled(doubled(column ^ right(column, 16))) : 0;
    return doubled(column ^ right(column, 8)) ^ right(column, 8) ^ right(column, 16) ^
           right(column, 24);
}

void x86_vector_aes_round(struct x86_vector_work *w)
{
    bool is_last = (w->variant & 1) != 0, decrypts = (w->variant & 2) != 0;
    const uint8_t *box = s_box(decrypts);
    union x86_vector_value state;
    for (uint32_t i = 0; i < 16; i++) {
        state.bytes[i] = box[w->a.bytes[i * (decrypts ? 13 : 5) % 16]]; /* with ShiftRows */
    }
    for (uint32_t i = 0; i < 4; i++) {
        uint32_t column = state.doublewords[i];
        w->a.doublewords[i] = (is_last ? column : mixed(column, decrypts)) ^ w->b.doublewords[i];
    }
}

/* AESIMC */
void x86_vector_aes_unmix(struct x86_vector_work *w)
{
    for (uint32_t i = 0; i < 4; i++) {
        w->a.doublewords[i] = mixed(w->b.doublewords[i], true);
    }
}

/* AESKEYGENASSIST */
void x86_vector_aes_key(struct x86_vector_work *w)
{
    const uint8_t *box = s_box(false);
    for (uint32_t i = 0; i < 16; i++) {
        w->a.bytes[i] = box[w->b.bytes[i | 4]];
    }
    for (uint32_t i = 1; i < 4; i += 2) {
        w->a.doublewords[i] = right(w->a.doublewords[i], 8) ^ w->immediate;
    }
}

/* ---- PCLMULQDQ ---- */

void x86_vector_carryless(struct x86_vector_work *w)
{
    uint64_t a = w->a.halves[w->immediate & 1];
    w->a = (union x86_vector_value){0};
    for (uint64_t b = w->b.halves[w->immediate >> 4 & 1]; b != 0; b &= b - 1) {
        int place = __builtin_ctzll(b);
        w->a.halves[0] ^= a << place;
        w->a.halves[1] ^= a >> 1 >> (63 - place);
    }
}

/* ---- SHA ---- */

static uint32_t choice(uint32_t x, uint32_t y, uint32_t z)
{
    return (x & y) ^ (~x & z);
}

static uint32_t majority(uint32_t x, uint32_t y, uint32_t z)
{
    return (x & y) ^ (x & z) ^ (y & z);
}

/* SHA1RNDS4. A to D are the lanes from the highest down; the first word of the message has E added. */
void x86_vector_sha1_rounds(struct x86_vector_work *w)
{
    static const uint32_t constants[] = {0x5a827999, 0x6ed9eba1, 0x8f1bbcdc, 0xca62c1d6};
    uint32_t stage = w->immediate & 3;
    for (uint32_t i = 4, e = 0; i-- > 0;) {
        const uint32_t *s = w->a.doublewords, a = s[3], b = s[2], c = s[1], d = s[0];
        uint32_t f = stage == 0 ? choice(b, c, d) : stage == 2 ? majority(b, c, d) : b ^ c ^ d;
        uint32_t sum = f + left(a, 5) + w->b.doublewords[i] + e + constants[stage];
        w->a = (union x86_vector_value){.doublewords = {c, left(b, 30), a, sum}};
        e = d;
    }
}

/* SHA256RNDS2. From the highest lane down, the source has A, B, E and F, and the destination C, D, G and H. */
void x86_vector_sha256_rounds(struct x86_vector_work *w)
{
    for (uint32_t i = 0; i < 2; i++) {
        const uint32_t *x = w->b.doublewords, a = x[3], b = x[2], e = x[1], f = x[0];
        const uint32_t *y = w->a.doublewords, c = y[3], d = y[2], g = y[1], h = y[0];
        uint32_t first = h + (right(e, 6) ^ right(e, 11) ^ right(e, 25)) + choice(e, f, g) +
                         w->c->doublewords[i];
        uint32_t second = (right(a, 2) ^ right(a, 13) ^ right(a, 22)) + majority(a, b, c);
        w->b = (union x86_vector_value){.doublewords = {e, first + d, a, first + second}};
        w->a = (union x86_vector_value){.doublewords = {g, f, c, b}};
    }
    w->a = w->b;
}

/* Lanes are replaced in the order of the message's words, because later ones depend on earlier ones. */
void x86_vector_sha_message(struct x86_vector_work *w)
{
    uint32_t *a = w->a.doublewords;
    const uint32_t *b = w->b.doublewords;
    for (uint32_t up = 0; up < 4; up++) {
        uint32_t down = 3 - up, x;
        switch (w->variant) {
        case X86_SHA1NEXTE:
            a[down] = b[down] + (down == 3 ? left(a[3], 30) : 0);
            break;
        case X86_SHA1MSG1:
            a[down] ^= (down >= 2 ? a : b)[down ^ 2];
            break;
        case X86_SHA1MSG2:
            a[down] = left(a[down] ^ (down > 0 ? b[down - 1] : a[3]), 1);
            break;
        case X86_SHA256MSG1:
            x = up < 3 ? a[up + 1] : b[0];
            a[up] += right(x, 7) ^ right(x, 18) ^ x >> 3;
            break;
        default:
            x = (up < 2 ? b : a)[up ^ 2];
            a[up] += right(x, 17) ^ right(x, 19) ^ x >> 10;
            break;
        }
    }
}
