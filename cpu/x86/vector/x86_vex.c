#include "cpu/x86/x86_vex.h"

#include "cpu/x86/vector/x86_vector.h"
#include "sim/basics.h"

enum { NONE = 1, P66 = 2, PF3 = 4, PF2 = 8, PACKED = NONE | P66, SCALAR = PF3 | PF2, ANY = 15 };

/* The traits of a form, ORed with an enum x86_vex_shape. */
enum {
    SHAPE = 3,
    V = 1 << 2, /* vvvv names an operand; otherwise it must be 1111 */
    V_UNLESS_MEMORY = 1 << 3,
    L0 = 1 << 4, /* L0, L1, W0: defined only with that value of L or W */
    L1 = 1 << 5,
    W0 = 1 << 6,
    OWN = 1 << 7, /* SSE has no such instruction, and W belongs to the opcode */
};

struct form {
    uint16_t first, last; /* opcodes */
    uint8_t prefixes, traits;
    const struct x86_row *rows; /* One row per opcode, or NULL for x86_vector_table.c. */
};

#define SHARED  X86_VEX_SHARED
#define WIDENS  X86_VEX_WIDENS
#define NARROWS X86_VEX_NARROWS

/* clang-format off */
#define ROWS(...) (const struct x86_row[]){__VA_ARGS__}
#define GROUP(...) ROWS({.group = (const struct x86_row[8]){__VA_ARGS__}, .format = X86_MODRM})
#define BMI(name, cycles_) {.execute = x86_bmi, .format = X86_MODRM, .variant = X86_##name, .cycles = (cycles_)}
#define IN_MEMORY(function, flags_, variant_, cycles_) \
    {.execute = (function), .format = X86_MODRM, .flags = X86_ROW_MEMORY | (flags_), .variant = (variant_), .cycles = (cycles_)}
#define MASKED(variant) IN_MEMORY(x86_avx_masked_move, 0, variant, 4)
#define GATHER(variant) IN_MEMORY(x86_avx_gather, X86_ROW_VECTOR_INDEX, variant, 12)

const struct x86_row x86_row_count_zeros[2] = {BMI(TZCNT, 2), BMI(LZCNT, 2)};

/* The defined VEX encodings. The first matching form applies. */
static const struct form forms[] = {
    {0x110, 0x111, SCALAR, V_UNLESS_MEMORY, NULL},  /* MOVSS */
    {0x110, 0x111, PACKED, 0, NULL},                /* MOVUPS */
    {0x112, 0x116, SCALAR, 0, NULL},                /* MOVDDUP */
    {0x113, 0x113, PACKED, L0, NULL},               /* MOVLPS to memory */
    {0x114, 0x115, PACKED, V, NULL},                /* UNPCKLPS */
    {0x112, 0x116, PACKED, V | L0, NULL},           /* MOVLPS, MOVHPS */
    {0x117, 0x117, PACKED, L0, NULL},               /* MOVHPS to memory */
    {0x12a, 0x12a, SCALAR, V, NULL},                /* CVTSI2SS */
    {0x128, 0x12f, ANY,    0, NULL},                /* MOVAPS, CVTSS2SI, COMISS */
    {0x150, 0x150, PACKED, NARROWS, NULL},          /* MOVMSKPS */
    {0x151, 0x153, PACKED, 0, NULL},                /* SQRTPS, RCPPS */
    {0x15a, 0x15a, NONE,   WIDENS, NULL},           /* CVTPS2PD */
    {0x15a, 0x15a, P66,    NARROWS, NULL},          /* CVTPD2PS */
    {0x15b, 0x15b, ANY,    0, NULL},                /* CVTDQ2PS */
    {0x16e, 0x16e, P66,    L0, NULL},               /* MOVD */
    {0x16f, 0x170, ANY,    0, NULL},                /* MOVDQA, PSHUFD */
    {0x177, 0x177, NONE,   0, ROWS({.execute = x86_avx_zero, .cycles = 1})},
    {0x17e, 0x17e, ANY,    L0, NULL},               /* MOVD, MOVQ */
    {0x17f, 0x17f, ANY,    0, NULL},                /* MOVDQA */
    {0x1ae, 0x1ae, NONE,   L0, GROUP([2] = IN_MEMORY(x86_ldmxcsr, 0, 0, 4), IN_MEMORY(x86_stmxcsr, 0, 0, 2))},
    {0x1c4, 0x1c4, P66,    V | L0, NULL},           /* PINSRW */
    {0x1c5, 0x1c5, P66,    L0, NULL},               /* PEXTRW */
    {0x1d1, 0x1d3, P66,    V | SHARED, NULL},       /* PSRLW */
    {0x1d6, 0x1d6, P66,    L0, NULL},               /* MOVQ */
    {0x1d7, 0x1d7, P66,    NARROWS, NULL},          /* PMOVMSKB */
    {0x1e1, 0x1e2, P66,    V | SHARED, NULL},       /* PSRAW */
    {0x1e6, 0x1e6, PF3,    WIDENS, NULL},           /* CVTDQ2PD */
    {0x1e6, 0x1e6, ANY,    NARROWS, NULL},          /* CVTPD2DQ */
    {0x1e7, 0x1e7, P66,    0, NULL},                /* MOVNTDQ */
    {0x1f0, 0x1f0, PF2,    0, NULL},                /* LDDQU */
    {0x1f1, 0x1f3, P66,    V | SHARED, NULL},       /* PSLLW */
    {0x1f7, 0x1f7, P66,    L0, NULL},               /* MASKMOVDQU */
    {0x151, 0x20b, ANY,    V, NULL},                /* all others up to here */

    {0x20c, 0x20d, P66, OWN | V, NULL},             /* VPERMILPS */
    {0x20e, 0x20f, P66, OWN, NULL},                 /* VTESTPS */
    {0x213, 0x213, P66, OWN | WIDENS, NULL},        /* VCVTPH2PS */
    {0x216, 0x216, P66, OWN | V | L1, NULL},        /* VPERMPS */
    {0x218, 0x218, P66, OWN | SHARED, NULL},        /* VBROADCASTSS */
    {0x219, 0x21a, P66, OWN | SHARED | L1, NULL},   /* VBROADCASTSD, VBROADCASTF128 */
    {0x217, 0x21e, P66, 0, NULL},                   /* PTEST, PABSB */
    {0x220, 0x225, P66, WIDENS, NULL},              /* PMOVSXBW */
    {0x22a, 0x22a, P66, 0, NULL},                   /* MOVNTDQA */
    {0x22c, 0x22f, P66, V | W0, ROWS(MASKED(0), MASKED(X86_AVX_DOUBLES), MASKED(X86_AVX_STORES), MASKED(X86_AVX_STORES | X86_AVX_DOUBLES))},
    {0x230, 0x235, P66, WIDENS, NULL},              /* PMOVZXBW */
    {0x236, 0x236, P66, OWN | V | L1, NULL},        /* VPERMD */
    {0x228, 0x240, P66, V, NULL},                   /* PMULDQ to PMULLD */
    {0x241, 0x241, P66, L0, NULL},                  /* PHMINPOSUW */
    {0x245, 0x247, P66, OWN | V, NULL},             /* VPSRLVD */
    {0x25a, 0x25a, P66, OWN | SHARED | L1, NULL},   /* VBROADCASTI128 */
    {0x258, 0x279, P66, OWN | SHARED, NULL},        /* VPBROADCASTD */
    {0x28c, 0x28e, P66, V, ROWS(MASKED(0), {0}, MASKED(X86_AVX_STORES))},
    {0x290, 0x293, P66, V, ROWS(GATHER(0), GATHER(X86_AVX_LONG_INDICES), GATHER(0), GATHER(X86_AVX_LONG_INDICES))},
    {0x296, 0x2bf, P66, OWN | V, NULL},             /* FMA */
    {0x2db, 0x2db, P66, L0, NULL},                  /* AESIMC */
    {0x2dc, 0x2df, P66, V | L0, NULL},              /* AESENC */

    {0x2f2, 0x2f2, NONE, V | L0, ROWS(BMI(ANDN, 1))},
    {0x2f3, 0x2f3, NONE, V | L0, GROUP([1] = BMI(BLSR, 1), BMI(BLSMSK, 1), BMI(BLSI, 1))},
    {0x2f5, 0x2f7, NONE, V | L0, ROWS(BMI(BZHI, 1), {0}, BMI(BEXTR, 2))},
    {0x2f5, 0x2f7, PF3,  V | L0, ROWS(BMI(PEXT, 3), {0}, BMI(SARX, 1))},
    {0x2f5, 0x2f7, PF2,  V | L0, ROWS(BMI(PDEP, 3), BMI(MULX, 4), BMI(SHRX, 1))},
    {0x2f7, 0x2f7, P66,  V | L0, ROWS(BMI(SHLX, 1))},
    {0x3f0, 0x3f0, PF2,  L0, ROWS({.execute = x86_bmi, .format = X86_MODRM_IMM8, .variant = X86_RORX, .cycles = 1})},

    {0x300, 0x301, P66, OWN | L1, NULL},                /* VPERMQ */
    {0x302, 0x302, P66, OWN | V, NULL},                 /* VPBLENDD */
    {0x304, 0x305, P66, OWN, NULL},                     /* VPERMILPS */
    {0x306, 0x306, P66, OWN | V | L1, NULL},            /* VPERM2F128 */
    {0x308, 0x309, P66, 0, NULL},                       /* ROUNDPS */
    {0x30a, 0x30f, P66, V, NULL},                       /* ROUNDSS, BLENDPS, PALIGNR */
    {0x314, 0x317, P66, L0, NULL},                      /* PEXTRB */
    {0x318, 0x318, P66, OWN | V | SHARED | L1, NULL},   /* VINSERTF128 */
    {0x319, 0x319, P66, OWN | SHARED | L1, NULL},       /* VEXTRACTF128 */
    {0x31d, 0x31d, P66, OWN | NARROWS, NULL},           /* VCVTPS2PH */
    {0x320, 0x322, P66, V | L0, NULL},                  /* PINSRB */
    {0x338, 0x338, P66, OWN | V | SHARED | L1, NULL},   /* VINSERTI128 */
    {0x339, 0x339, P66, OWN | SHARED | L1, NULL},       /* VEXTRACTI128 */
    {0x341, 0x341, P66, V | L0, NULL},                  /* DPPD */
    {0x340, 0x342, P66, V, NULL},                       /* DPPS, MPSADBW */
    {0x344, 0x344, P66, V | L0, NULL},                  /* PCLMULQDQ */
    {0x346, 0x346, P66, OWN | V | L1, NULL},            /* VPERM2I128 */
    {0x34a, 0x34c, P66, OWN | V, NULL},                 /* VBLENDVPS */
    {0x360, 0x3df, P66, L0, NULL},                      /* PCMPESTRM, AESKEYGENASSIST */
};
/* clang-format on */

static const struct form *form_of(uint8_t prefix, uint32_t opcode)
{
    uint32_t bit = prefix == 0 ? NONE : prefix == 0x66 ? P66 : prefix == 0xf3 ? PF3 : PF2;
    for (const struct form *form = forms; form < forms + ARRAY_LENGTH(forms); form++) {
        if (opcode >= form->first && opcode <= form->last && (form->prefixes & bit) != 0) {
            return form;
        }
    }
    return NULL;
}

const struct x86_row *x86_vex_find(uint8_t prefix, uint32_t opcode, uint8_t modrm, uint32_t *fields)
{
    const struct form *form = form_of(prefix, opcode);
    bool has_w = (*fields & X86_VEX_W) != 0;
    if (form == NULL ||
        (form->traits & (((*fields & X86_VEX_256) != 0 ? L0 : L1) | (has_w ? W0 : 0))) != 0) {
        return NULL;
    }
    if ((form->traits & (modrm >= 0xc0 ? V | V_UNLESS_MEMORY : V)) != 0) {
        *fields |= X86_VEX_HAS_REGISTER;
    } else if ((*fields >> X86_VEX_REGISTER_SHIFT & 15) != 0) {
        return NULL;
    }
    *fields |= (uint32_t)(form->traits & SHAPE) << X86_VEX_SHAPE_SHIFT;
    if (form->rows != NULL) {
        return &form->rows[opcode - form->first];
    }
    opcode |= (form->traits & OWN) != 0 ? X86_OPCODE_VEX | (has_w ? X86_OPCODE_W : 0) : 0;
    const struct x86_vector_row *row =
        (const struct x86_vector_row *)x86_vector_find(prefix, opcode, modrm >> 3 & 7);
    if (row == NULL || row->reg == X86_MMX || row->rm == X86_MMX) {
        return NULL;
    }
    bool is_scalar = (form->traits & SHAPE) == X86_VEX_HALVES && row->bytes == row->lane;
    *fields &= is_scalar ? ~X86_VEX_256 : UINT32_MAX;
    return &row->row;
}
