/* cpu/x86/x86_model.h - named processors: what CPUID says of each, and what it can do.
 *
 *  A guest that was shown a feature relies on it: it moves only to processors that have it, or was shown less from the start. An instruction of a feature
 *  that the processor lacks is #UD.
 *
 *  The table has the processors of the scenario language (language/hosts/cpu_table.h) as a 32-bit guest sees them, and the generations before them. Each is there
 *  twice: whole, and as processor compatibility mode shows it, "intel/haswell/compatible". Such a model has neither SSE nor 64-bit mode;
 *  "intel/haswell-64" is the same processor with both, up to x86-64-v2, and "intel/haswell-v3" has x86-64-v3. "amd/zen-svm" adds SVM to that,
 *  and "amd/epyc" all else that QEMU's model EPYC demands.
 *  What is shown is what cpu/ executes. The local APIC is the board's.
 *
 * Spec: Intel SDM Vol. 2, CPUID; AMD's "CPUID Specification"; Intel AP-485 for signatures and cache descriptors. */
#ifndef ORRERY_CPU_X86_MODEL_H
#define ORRERY_CPU_X86_MODEL_H

#include "sim/types.h"

/* Features in the places of CPUID leaf 1, EDX. */
#define X86_HAS_FPU     (1u << 0)
#define X86_HAS_VME     (1u << 1)
#define X86_HAS_DE      (1u << 2)
#define X86_HAS_PSE     (1u << 3)
#define X86_HAS_TSC     (1u << 4)
#define X86_HAS_MSR     (1u << 5)
#define X86_HAS_PAE     (1u << 6)
#define X86_HAS_MCE     (1u << 7)
#define X86_HAS_CX8     (1u << 8)
#define X86_HAS_APIC    (1u << 9) /* of no model: it comes with the board */
#define X86_HAS_SEP     (1u << 11)
#define X86_HAS_MTRR    (1u << 12)
#define X86_HAS_PGE     (1u << 13)
#define X86_HAS_MCA     (1u << 14)
#define X86_HAS_CMOV    (1u << 15)
#define X86_HAS_PAT     (1u << 16)
#define X86_HAS_PSE36   (1u << 17)
#define X86_HAS_CLFLUSH (1u << 19)
#define X86_HAS_MMX     (1u << 23)
#define X86_HAS_FXSR    (1u << 24)
#define X86_HAS_SSE     (1u << 25)
#define X86_HAS_SSE2    (1u << 26)
/* Two of leaf 1, ECX, take places that EDX reserves. */
#define X86_HAS_POPCNT (1u << 10)
#define X86_HAS_MOVBE  (1u << 20)
/* The others of ECX, 32 places higher. */
#define X86_HAS_SSE3   (UINT64_C(1) << 32)
#define X86_HAS_SSSE3  (UINT64_C(1) << 41)
#define X86_HAS_CX16   (UINT64_C(1) << 45)
#define X86_HAS_SSE41  (UINT64_C(1) << 51)
#define X86_HAS_SSE42  (UINT64_C(1) << 52)
#define X86_HAS_X2APIC (UINT64_C(1) << 53) /* CPUID shows it only where the board has an APIC */
#define X86_HAS_RDRAND (UINT64_C(1) << 62)
/* Long mode, with SYSCALL, execute-disable, LAHF, RDTSCP and PREFETCHW; and pages of 1 GiB. CPUID has them in another leaf. */
#define X86_HAS_64         (UINT64_C(1) << 63)
#define X86_HAS_HUGE_PAGES (UINT64_C(1) << 34)
/* Those of the models "-v3". The first four are in their places of ECX, too. */
#define X86_HAS_PCLMUL (UINT64_C(1) << 33)
#define X86_HAS_AES    (UINT64_C(1) << 57)
#define X86_HAS_XSAVE  (UINT64_C(1) << 58)
#define X86_HAS_AVX    (UINT64_C(1) << 60) /* with AVX2, FMA and F16C */
#define X86_HAS_BMI    (UINT64_C(1) << 48) /* BMI1, BMI2 and LZCNT */
#define X86_HAS_SHA    (UINT64_C(1) << 35)
/* AMD's virtualization, with nested paging and a time-stamp counter of constant rate. */
#define X86_HAS_SVM (UINT64_C(1) << 36)
/* Those of "amd/epyc". CPUID has them in other leaves. */
#define X86_HAS_FSGSBASE       (UINT64_C(1) << 37)
#define X86_HAS_RDSEED         (UINT64_C(1) << 38)
#define X86_HAS_ADX            (UINT64_C(1) << 39)
#define X86_HAS_SMAP           (UINT64_C(1) << 40)
#define X86_HAS_CLFLUSHOPT     (UINT64_C(1) << 42)
#define X86_HAS_SSE4A          (UINT64_C(1) << 43)
#define X86_HAS_MISALIGNED_SSE (UINT64_C(1) << 44)
#define X86_HAS_XSAVEOPT       (UINT64_C(1) << 46)
#define X86_HAS_XSAVEC         (UINT64_C(1) << 47)
#define X86_HAS_XGETBV1        (UINT64_C(1) << 49)
#define X86_HAS_TSC_RATIO      (UINT64_C(1) << 50)
#define X86_HAS_FAST_FXSAVE    (UINT64_C(1) << 54)
#define X86_HAS_LEGACY_CR8     (UINT64_C(1) << 55)
/* CPUID announces what AMD's other 64-bit models have silently: the extensions of MMX, PREFETCHW, and an empty list of errata (OSVW). */
#define X86_HAS_AMD_FLAGS (UINT64_C(1) << 56)
#define X86_EPYC_FEATURES                                                                          \
    (X86_HAS_FSGSBASE | X86_HAS_RDSEED | X86_HAS_ADX | X86_HAS_SMAP | X86_HAS_CLFLUSHOPT |         \
     X86_HAS_SSE4A | X86_HAS_MISALIGNED_SSE | X86_HAS_XSAVEOPT | X86_HAS_XSAVEC |                  \
     X86_HAS_XGETBV1 | X86_HAS_TSC_RATIO | X86_HAS_FAST_FXSAVE | X86_HAS_LEGACY_CR8 |              \
     X86_HAS_AMD_FLAGS)
/* No model has this. */
#define X86_HAS_AVX512 (UINT64_C(1) << 61)

/* The parts of the state that XSAVE knows, and its area. */
#define X86_XCR0_X87     1u
#define X86_XCR0_SSE     2u
#define X86_XCR0_AVX     4u
#define X86_XCR0_ALL     7u
#define X86_XSAVE_AVX_AT 576u
#define X86_XSAVE_BYTES  832u
/* Each part needs those before it. */
static inline bool x86_is_xcr0(uint64_t value)
{
    return value == X86_XCR0_X87 || value == (X86_XCR0_X87 | X86_XCR0_SSE) || value == X86_XCR0_ALL;
}
static inline uint32_t x86_xsave_bytes(uint32_t parts)
{
    return (parts & X86_XCR0_AVX) != 0 ? X86_XSAVE_BYTES : X86_XSAVE_AVX_AT;
}

enum x86_maker { X86_INTEL, X86_AMD };

struct x86_model {
    const char *name; /* "intel/pentium3" */
    enum x86_maker maker;
    uint32_t signature; /* family, model and stepping, as leaf 1 and EDX after a reset have them */
    uint64_t features;
    uint32_t caches[2]; /* Intel: EAX and EDX of leaf 2; AMD: ECX of leaves 80000005 and 80000006 */
    const char *brand;  /* leaves 80000002 to 80000004; NULL: there are none */
};
/* NULL: no such processor. */
const struct x86_model *x86_model_find(const char *name);
uint32_t x86_model_count(void);
const struct x86_model *x86_model_at(uint32_t index);
/* The same processor in processor compatibility mode: without what not every generation of its maker has. */
const struct x86_model *x86_model_compatible(const struct x86_model *model);
/* The same processor with 64-bit mode; NULL: there is none. */
const struct x86_model *x86_model_64(const struct x86_model *model);
/* The name of the first of some features. */
const char *x86_feature_name(uint64_t features);
/* Why a guest that was shown one processor cannot go on on another: the first feature that it would miss; NULL if it can. */
const char *x86_model_lacks(const struct x86_model *shown, const struct x86_model *target);

#define X86_TOPOLOGY_LEAF 0xbu /* it names no levels; the board adds the ID of the x2APIC */
struct x86_cpuid {
    uint32_t eax, ebx, ecx, edx;
};
struct x86_cpuid_question {
    uint32_t leaf, subleaf;
    uint32_t xcr0;
    bool uses_xsave; /* CR4.OSXSAVE */
};
struct x86_cpuid x86_model_cpuid(const struct x86_model *model, struct x86_cpuid_question question);

#endif
