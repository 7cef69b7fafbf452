#include "cpu/x86/x86_model.h"

#include "mmu/guest_mmu.h"
#include "sim/assert.h"

#include <string.h>

#define PENTIUM                                                                                    \
    (X86_HAS_FPU | X86_HAS_VME | X86_HAS_DE | X86_HAS_PSE | X86_HAS_TSC | X86_HAS_MSR |            \
     X86_HAS_MCE | X86_HAS_CX8)
#define PENTIUM_PRO                                                                                \
    (PENTIUM | X86_HAS_PAE | X86_HAS_MTRR | X86_HAS_PGE | X86_HAS_MCA | X86_HAS_CMOV)
#define PENTIUM2                                                                                   \
    (PENTIUM_PRO | X86_HAS_SEP | X86_HAS_PAT | X86_HAS_PSE36 | X86_HAS_FXSR | X86_HAS_MMX)
#define NEHALEM (PENTIUM2 | X86_HAS_POPCNT)
#define HASWELL (NEHALEM | X86_HAS_MOVBE | X86_HAS_RDRAND)

#define FIRST_64                                                                                   \
    (NEHALEM | X86_HAS_64 | X86_HAS_CLFLUSH | X86_HAS_SSE | X86_HAS_SSE2 | X86_HAS_SSE3 |          \
     X86_HAS_CX16)
#define K10_64        (FIRST_64 | X86_HAS_HUGE_PAGES)
#define AFTER_K10     (X86_HAS_SSSE3 | X86_HAS_SSE41 | X86_HAS_SSE42)
#define NEHALEM_64    (FIRST_64 | AFTER_K10)
#define AFTER_NEHALEM (X86_HAS_MOVBE | X86_HAS_RDRAND)
#define LEVEL_3       (X86_HAS_XSAVE | X86_HAS_AVX | X86_HAS_BMI | X86_HAS_AES | X86_HAS_PCLMUL)

/* What processor compatibility mode hides: all that came after the oldest host of the scenario language. For 64-bit mode
 * that is its maker's first one with second-level tables. */
#define NEWER (X86_HAS_POPCNT | AFTER_NEHALEM)

/* clang-format off */
#define MODELS(SUFFIX, HIDDEN)                                                                                                              \
    {"intel/pentium"     SUFFIX, X86_INTEL, 0x52c,    PENTIUM,                  {0, 0},                   NULL},                              \
    {"intel/pentium-pro" SUFFIX, X86_INTEL, 0x619,    PENTIUM_PRO,              {0x03020101, 0x06040a42}, NULL},                              \
    {"intel/pentium2"    SUFFIX, X86_INTEL, 0x652,    PENTIUM2,                 {0x03020101, 0x0c040843}, NULL},                              \
    {"intel/pentium3"    SUFFIX, X86_INTEL, 0x68a,    PENTIUM2,                 {0x03020101, 0x0c040882}, NULL},                              \
    {"intel/core2"       SUFFIX, X86_INTEL, 0x6fb,    PENTIUM2,                 {0x03020101, 0x2c30007d}, "Intel(R) Core(TM)2 CPU"},          \
    {"intel/nehalem"     SUFFIX, X86_INTEL, 0x106a5,  NEHALEM & ~(uint64_t)(HIDDEN),      {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Nehalem)"},  \
    {"intel/westmere"    SUFFIX, X86_INTEL, 0x206c2,  NEHALEM & ~(uint64_t)(HIDDEN),      {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Westmere)"}, \
    {"intel/haswell"     SUFFIX, X86_INTEL, 0x306f2,  HASWELL & ~(uint64_t)(HIDDEN),      {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Haswell)"},  \
    {"intel/broadwell"   SUFFIX, X86_INTEL, 0x406f1,  HASWELL & ~(uint64_t)(HIDDEN),      {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Broadwell)"},\
    {"amd/k8"            SUFFIX, X86_AMD,   0x20f32,  PENTIUM2,                 {0x40020140, 0x04008140}, "AMD Opteron(tm) Processor"},       \
    {"amd/k10"           SUFFIX, X86_AMD,   0x100f42, NEHALEM & ~(uint64_t)(HIDDEN),      {0x40020140, 0x02008140}, "AMD Opteron(tm) Processor (K10)"}, \
    {"amd/zen"           SUFFIX, X86_AMD,   0x800f12, HASWELL & ~(uint64_t)(HIDDEN),      {0x20080140, 0x02006140}, "AMD EPYC Processor"}
#define MODELS_64(SUFFIX, OF_WESTMERE, OF_INTEL, OF_AMD, V3, SHA, EPYC)                                                                           \
    {"intel/nehalem-64"   SUFFIX, X86_INTEL, 0x106a5,  NEHALEM_64,              {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Nehalem)"},      \
    {"intel/westmere-64"  SUFFIX, X86_INTEL, 0x206c2,  NEHALEM_64 | (OF_WESTMERE), {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Westmere)"},  \
    {"intel/haswell-64"   SUFFIX, X86_INTEL, 0x306f2,  NEHALEM_64 | (OF_INTEL), {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Haswell)"},      \
    {"intel/broadwell-64" SUFFIX, X86_INTEL, 0x406f1,  NEHALEM_64 | (OF_INTEL), {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Broadwell)"},    \
    {"amd/k10-64"         SUFFIX, X86_AMD,   0x100f42, K10_64,                  {0x40020140, 0x02008140}, "AMD Opteron(tm) Processor (K10)"},     \
    {"amd/zen-64"         SUFFIX, X86_AMD,   0x800f12, K10_64 | (OF_AMD),       {0x20080140, 0x02006140}, "AMD EPYC Processor"},                  \
    {"intel/haswell-v3"   SUFFIX, X86_INTEL, 0x306f2,  NEHALEM_64 | (OF_INTEL) | (V3),         {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Haswell)"},  \
    {"intel/icelake-v3"   SUFFIX, X86_INTEL, 0x606a6,  NEHALEM_64 | (OF_INTEL) | (V3) | (SHA), {0x03020101, 0x2c30007a}, "Intel(R) Xeon(R) CPU (Ice Lake)"}, \
    {"amd/zen-v3"         SUFFIX, X86_AMD,   0x800f12, K10_64 | (OF_AMD) | (V3) | (SHA),       {0x20080140, 0x02006140}, "AMD EPYC Processor"},              \
    {"amd/zen-svm"        SUFFIX, X86_AMD,   0x800f12, K10_64 | (OF_AMD) | (V3) | (SHA) | X86_HAS_SVM, {0x20080140, 0x02006140}, "AMD EPYC Processor"},      \
    {"amd/epyc"           SUFFIX, X86_AMD,   0x800f12, K10_64 | (OF_AMD) | (V3) | (SHA) | X86_HAS_SVM | (EPYC), {0x20080140, 0x02006140}, "AMD EPYC Processor"}
/* clang-format on */

static const struct x86_model models[] = {
    MODELS("", 0u),
    MODELS_64("", X86_HAS_HUGE_PAGES, X86_HAS_HUGE_PAGES | X86_HAS_X2APIC | AFTER_NEHALEM,
              AFTER_K10 | AFTER_NEHALEM, LEVEL_3, X86_HAS_SHA, X86_EPYC_FEATURES),
    MODELS("/compatible", NEWER), MODELS_64("/compatible", 0u, 0u, 0u, 0u, 0u, 0u)};
#define MODEL_COUNT (sizeof models / sizeof *models)

const struct x86_model *x86_model_find(const char *name)
{
    for (uint32_t i = 0; i < MODEL_COUNT; i++) {
        if (strcmp(models[i].name, name) == 0) {
            return &models[i];
        }
    }
    return NULL;
}

uint32_t x86_model_count(void)
{
    return MODEL_COUNT;
}

const struct x86_model *x86_model_at(uint32_t index)
{
    SIM_ASSERT(index < MODEL_COUNT);
    return &models[index];
}

const struct x86_model *x86_model_compatible(const struct x86_model *model)
{
    uint32_t index = (uint32_t)(model - models);
    SIM_ASSERT(index < MODEL_COUNT);
    return &models[index % (MODEL_COUNT / 2) + MODEL_COUNT / 2];
}

const struct x86_model *x86_model_64(const struct x86_model *model)
{
    const struct x86_model *end =
        models + (model < models + MODEL_COUNT / 2 ? MODEL_COUNT / 2 : MODEL_COUNT);
    for (const struct x86_model *other = model; other < end; other++) {
        if (other->signature == model->signature && (other->features & X86_HAS_64) != 0) {
            return other;
        }
    }
    return NULL;
}

const char *x86_feature_name(uint64_t features)
{
    static const struct {
        uint64_t feature;
        const char *name;
    } names[] = {
        {X86_HAS_64, "64-bit mode"},
        {X86_HAS_SVM, "SVM"},
        {X86_HAS_AVX, "AVX"},
        {X86_HAS_SHA, "SHA"},
        {X86_HAS_FPU, "x87"},
        {X86_HAS_VME, "VME"},
        {X86_HAS_DE, "DE"},
        {X86_HAS_PSE, "PSE"},
        {X86_HAS_TSC, "TSC"},
        {X86_HAS_MSR, "MSR"},
        {X86_HAS_PAE, "PAE"},
        {X86_HAS_MCE, "MCE"},
        {X86_HAS_CX8, "CMPXCHG8B"},
        {X86_HAS_SEP, "SYSENTER"},
        {X86_HAS_MTRR, "MTRR"},
        {X86_HAS_PGE, "PGE"},
        {X86_HAS_MCA, "MCA"},
        {X86_HAS_CMOV, "CMOV"},
        {X86_HAS_PAT, "PAT"},
        {X86_HAS_FXSR, "FXSAVE"},
        {X86_HAS_PSE36, "PSE-36"},
        {X86_HAS_POPCNT, "POPCNT"},
        {X86_HAS_MOVBE, "MOVBE"},
        {X86_HAS_MMX, "MMX"},
        {X86_HAS_SSE, "SSE"},
        {X86_HAS_SSE2, "SSE2"},
        {X86_HAS_SSE3, "SSE3"},
        {X86_HAS_SSSE3, "SSSE3"},
        {X86_HAS_SSE41, "SSE4.1"},
        {X86_HAS_SSE42, "SSE4.2"},
        {X86_HAS_CLFLUSH, "CLFLUSH"},
        {X86_HAS_CX16, "CMPXCHG16B"},
        {X86_HAS_RDRAND, "RDRAND"},
        {X86_HAS_AES, "AES-NI"},
        {X86_HAS_XSAVE, "XSAVE"},
        {X86_HAS_BMI, "BMI"},
        {X86_HAS_PCLMUL, "PCLMULQDQ"},
        {X86_HAS_AVX512, "AVX-512"},
        {X86_HAS_HUGE_PAGES, "pages of 1 GiB"},
        {X86_HAS_X2APIC, "x2APIC"},
        {X86_HAS_FSGSBASE, "FSGSBASE"},
        {X86_HAS_RDSEED, "RDSEED"},
        {X86_HAS_ADX, "ADX"},
        {X86_HAS_SMAP, "SMAP"},
        {X86_HAS_CLFLUSHOPT, "CLFLUSHOPT"},
        {X86_HAS_SSE4A, "SSE4a"},
        {X86_HAS_MISALIGNED_SSE, "misaligned SSE"},
        {X86_HAS_XSAVEOPT, "XSAVEOPT"},
        {X86_HAS_XSAVEC, "XSAVEC"},
        {X86_HAS_XGETBV1, "XGETBV1"},
        {X86_HAS_TSC_RATIO, "the TSC ratio"},
        {X86_HAS_FAST_FXSAVE, "fast FXSAVE"},
        {X86_HAS_LEGACY_CR8, "CR8 outside 64-bit mode"},
        {X86_HAS_AMD_FLAGS, "OSVW"},
    };

    for (uint32_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (features & names[i].feature) {
            return names[i].name;
        }
    }
    return NULL;
}

const char *x86_model_lacks(const struct x86_model *shown, const struct x86_model *target)
{
    uint64_t missing = shown->features & ~target->features;
    SIM_ASSERT(missing == 0 || x86_feature_name(missing) != NULL);
    return x86_feature_name(missing);
}

/* ---- CPUID ----------------------------------------------------------------------------------------------------------------- */

/* Text as CPUID returns it: four bytes a register, filled up with zeros. */
static uint32_t text_at(const char *text, size_t at)
{
    uint32_t value = 0;
    size_t length = strlen(text);
    for (uint32_t i = 0; i < 4 && at + i < length; i++) {
        value |= (uint32_t)(uint8_t)text[at + i] << 8 * i;
    }
    return value;
}

#define XSAVE_LEAF 0xdu
/* Leaf 1, ECX */
#define HAS_FMA    (1u << 12)
#define USES_XSAVE (1u << 27)
#define HAS_F16C   (1u << 29)

/* A bit of a register of CPUID, and the feature that sets it. A list ends with an empty row. */
struct flag {
    uint32_t bit;
    uint64_t feature;
};
static const struct flag leaf_7_ebx[] = {
    {0, X86_HAS_FSGSBASE},    {3, X86_HAS_BMI}, /* BMI1 */
    {5, X86_HAS_AVX},                           /* AVX2 */
    {7, X86_HAS_SVM},                           /* SMEP */
    {8, X86_HAS_BMI},                           /* BMI2 */
    {18, X86_HAS_RDSEED},     {19, X86_HAS_ADX}, {20, X86_HAS_SMAP},
    {23, X86_HAS_CLFLUSHOPT}, {29, X86_HAS_SHA}, {0},
};
static const struct flag xsave_eax[] = {
    {0, X86_HAS_XSAVEOPT}, {1, X86_HAS_XSAVEC}, {2, X86_HAS_XGETBV1}, {0}};
static const struct flag extended_ecx[] = {
    {0, X86_HAS_64}, /* LAHF */
    {2, X86_HAS_SVM},
    {4, X86_HAS_LEGACY_CR8},
    {5, X86_HAS_BMI}, /* LZCNT */
    {6, X86_HAS_SSE4A},
    {7, X86_HAS_MISALIGNED_SSE},
    {8, X86_HAS_AMD_FLAGS}, /* PREFETCHW */
    {9, X86_HAS_AMD_FLAGS}, /* OSVW */
    {0},
};
static const struct flag extended_edx[] = {
    {11, X86_HAS_64},        /* SYSCALL */
    {20, X86_HAS_64},        /* execute-disable */
    {22, X86_HAS_AMD_FLAGS}, /* the extensions of MMX */
    {25, X86_HAS_FAST_FXSAVE}, {26, X86_HAS_HUGE_PAGES},
    {27, X86_HAS_64}, /* RDTSCP */
    {29, X86_HAS_64},          {0},
};
static const struct flag svm_edx[] = {
    {0, X86_HAS_SVM}, /* nested paging */
    {3, X86_HAS_SVM}, /* the next RIP */
    {4, X86_HAS_TSC_RATIO},
    {6, X86_HAS_SVM},  /* flushes by ASID */
    {10, X86_HAS_SVM}, /* the pause filter */
    {12, X86_HAS_SVM}, /* its threshold */
    {0},
};

static uint32_t flags_of(const struct x86_model *model, const struct flag *flags)
{
    uint32_t bits = 0;
    for (const struct flag *flag = flags; flag->feature != 0; flag++) {
        if ((model->features & flag->feature) != 0) {
            bits |= 1u << flag->bit;
        }
    }
    return bits;
}

/* The subleaves describe the whole area, the variants of XSAVE, and the part of AVX. */
static struct x86_cpuid xsave_leaf(const struct x86_model *model,
                                   struct x86_cpuid_question question)
{
    const uint32_t bytes = x86_xsave_bytes(question.xcr0);
    switch (question.subleaf) {
    case 0:
        return (struct x86_cpuid){.eax = X86_XCR0_ALL, .ebx = bytes, .ecx = X86_XSAVE_BYTES};
    case 1:
        return (struct x86_cpuid){.eax = flags_of(model, xsave_eax),
                                  .ebx = (model->features & X86_HAS_XSAVEC) != 0 ? bytes : 0};
    case 2:
        return (struct x86_cpuid){.eax = X86_XSAVE_BYTES - X86_XSAVE_AVX_AT,
                                  .ebx = X86_XSAVE_AVX_AT};
    default:
        return (struct x86_cpuid){0};
    }
}

static uint32_t last_basic_leaf(const struct x86_model *model)
{
    return (model->features & X86_HAS_XSAVE) != 0               ? XSAVE_LEAF
           : (model->features & X86_HAS_X2APIC) != 0            ? X86_TOPOLOGY_LEAF
           : model->maker == X86_INTEL && model->caches[0] != 0 ? 2
                                                                : 1;
}

static struct x86_cpuid basic_leaf(const struct x86_model *model,
                                   struct x86_cpuid_question question)
{
    const char *maker = model->maker == X86_INTEL ? "GenuineIntel" : "AuthenticAMD";
    uint64_t elsewhere = X86_HAS_POPCNT | X86_HAS_MOVBE | X86_HAS_64 | X86_HAS_HUGE_PAGES |
                         X86_HAS_X2APIC | X86_HAS_BMI | X86_HAS_SHA | X86_HAS_SVM |
                         X86_EPYC_FEATURES;
    switch (question.leaf) {
    case 0:
        return (struct x86_cpuid){last_basic_leaf(model), text_at(maker, 0), text_at(maker, 8),
                                  text_at(maker, 4)};
    case 1:
        return (struct x86_cpuid){
            .eax = model->signature,
            .ebx = model->features & X86_HAS_CLFLUSH ? 8u << 8 : 0, /* lines of 64 bytes */
            .ecx = (uint32_t)((model->features & ~elsewhere) >> 32) |
                   (model->features & X86_HAS_POPCNT ? 1u << 23 : 0) |
                   (model->features & X86_HAS_MOVBE ? 1u << 22 : 0) |
                   (model->features & X86_HAS_AVX ? HAS_FMA | HAS_F16C : 0) |
                   (question.uses_xsave ? USES_XSAVE : 0),
            .edx = (uint32_t)(model->features & ~elsewhere),
        };
    case 2:
        return model->maker == X86_INTEL
                   ? (struct x86_cpuid){.eax = model->caches[0], .edx = model->caches[1]}
                   : (struct x86_cpuid){0};
    case 7:
        return (struct x86_cpuid){.ebx = question.subleaf == 0 ? flags_of(model, leaf_7_ebx) : 0};
    case XSAVE_LEAF:
        return xsave_leaf(model, question);
    default:
        return (struct x86_cpuid){0};
    }
}

#define INTEL_LEVEL_2     0x01006040u /* 256 KiB in 8 ways, with lines of 64 bytes */
#define HAS_INVARIANT_TSC (1u << 8)

#define SVM_LEAF  0x8000000au
#define SVM_ASIDS 32768u

static struct x86_cpuid extended_leaf(const struct x86_model *model, uint32_t leaf)
{
    bool amd = model->maker == X86_AMD;
    bool has_64 = (model->features & X86_HAS_64) != 0;
    bool has_svm = (model->features & X86_HAS_SVM) != 0;
    uint32_t shared = (uint32_t)model->features & ~(X86_HAS_SEP | X86_HAS_CLFLUSH | X86_HAS_SSE |
                                                    X86_HAS_SSE2 | X86_HAS_POPCNT | X86_HAS_MOVBE);
    size_t at = (leaf - 0x80000002) * 16;
    switch (leaf) {
    case 0x80000000:
        return (struct x86_cpuid){.eax = has_svm  ? SVM_LEAF
                                         : has_64 ? 0x80000008
                                         : amd    ? 0x80000006
                                                  : 0x80000004};
    case 0x80000001: /* AMD repeats what leaf 1 says */
        return (struct x86_cpuid){.eax = amd ? model->signature : 0,
                                  .ecx = flags_of(model, extended_ecx),
                                  .edx = (amd ? shared : 0) | flags_of(model, extended_edx)};
    case 0x80000005:
        return amd ? (struct x86_cpuid){.ecx = model->caches[0], .edx = model->caches[0]}
                   : (struct x86_cpuid){0};
    case 0x80000006:
        return (struct x86_cpuid){.ecx = amd ? model->caches[1] : INTEL_LEVEL_2};
    case 0x80000007:
        return (struct x86_cpuid){.edx = has_svm ? HAS_INVARIANT_TSC : 0};
    case 0x80000008: /* bits of linear and of physical addresses */
        return (struct x86_cpuid){.eax = 48u << 8 | GUEST_ADDRESS_BITS};
    case 0x80000009:
        return (struct x86_cpuid){0};
    case SVM_LEAF:
        return (struct x86_cpuid){.eax = 1, .ebx = SVM_ASIDS, .edx = flags_of(model, svm_edx)};
    default:
        return (struct x86_cpuid){text_at(model->brand, at), text_at(model->brand, at + 4),
                                  text_at(model->brand, at + 8), text_at(model->brand, at + 12)};
    }
}

struct x86_cpuid x86_model_cpuid(const struct x86_model *model, struct x86_cpuid_question question)
{
    uint32_t leaf = question.leaf, last = last_basic_leaf(model);
    if (leaf <= last) {
        return basic_leaf(model, question);
    }
    if (model->brand != NULL && leaf >= 0x80000000 &&
        leaf <= extended_leaf(model, 0x80000000).eax) {
        return extended_leaf(model, leaf);
    }
    /* Beyond the last leaf Intel's processors answer with the last basic one, AMD's with zeros. */
    question.leaf = last;
    return model->maker == X86_INTEL ? basic_leaf(model, question) : (struct x86_cpuid){0};
}
