#include "cpu/x86/x86_system.h"

#include "cpu/x86/x86_long_mode.h"
#include "cpu/x86/x86_op.h"
#include "cpu/x86/x86_svm.h"
#include "sim/assert.h"

/* Registers that software looks at on these processors. SDM Vol. 4; AMD's "BIOS and Kernel Developer's Guide". */
enum {
    MSR_TSC = 0x10,
    MSR_APIC_BASE = 0x1b,
    MSR_MTRR_CAPABILITY = 0xfe,
    MSR_SYSENTER_CS = 0x174,
    MSR_SYSENTER_ESP = 0x175,
    MSR_SYSENTER_EIP = 0x176,
    MSR_MISC_ENABLE = 0x1a0,
    MSR_MTRR_VARIABLE = 0x200,
    MSR_PAT = 0x277,
    MSR_MTRR_DEFAULT = 0x2ff,
};
/* Eight variable ranges; fixed ranges; write combining. */
#define MTRR_CAPABILITY 0x508u
#define MSR_EFER        0xc0000080u
#define MSR_STAR        0xc0000081u /* LSTAR, CSTAR and FMASK follow */
#define MSR_FS_BASE     0xc0000100u /* that of GS, the one that SWAPGS takes, and TSC_AUX follow */

/* What is there and reads as a constant; what is written has no effect. */
static const struct {
    uint32_t number;
    uint32_t features; /* one of them has to be there */
    uint64_t value;
} constants[] = {
    {0x17, X86_HAS_MTRR, 0},  /* platform */
    {0x2a, X86_HAS_MTRR, 0},  /* power-on configuration */
    {0x79, X86_HAS_MTRR, 0},  /* microcode update */
    {0x8b, X86_HAS_MTRR, 0},  /* microcode revision: none was loaded */
    {0x179, X86_HAS_MCA, 0},  /* no machine-check banks */
    {0x17a, X86_HAS_MCA, 0},  /* machine-check status */
    {0x1a0, X86_HAS_FXSR, 1}, /* miscellaneous features: fast strings */
    {0x1d9, X86_HAS_MTRR, 0}, /* debug control */
};

/* AMD's own: system configuration, hardware configuration, and their like. No bit of CPUID can deny
 * its four performance counters, so with a platform they are there, and never count. */
static bool is_amd_constant(const struct x86 *cpu, uint32_t number)
{
    bool is_counter = cpu->platform != NULL && number >= 0xc0010000 && number <= 0xc0010007;
    return cpu->model->maker == X86_AMD &&
           (is_counter || (number >= 0xc0010010 && number <= 0xc0011fff));
}

static bool find_constant(const struct x86 *cpu, uint32_t number, uint64_t *value)
{
    for (uint32_t i = 0; i < sizeof constants / sizeof *constants; i++) {
        if (constants[i].number == number && (cpu->model->features & constants[i].features)) {
            *value = constants[i].value;
            return true;
        }
    }
    *value = 0;
    return is_amd_constant(cpu, number);
}

/* Memory types: kept and given back; nothing here depends on caching. */
static uint64_t *find_memory_type(struct x86 *cpu, uint32_t number)
{
    static const uint32_t fixed[X86_MTRR_FIXED] = {0x250, 0x258, 0x259, 0x268, 0x269, 0x26a,
                                                   0x26b, 0x26c, 0x26d, 0x26e, 0x26f};
    if (number == MSR_PAT) {
        return cpu->model->features & X86_HAS_PAT ? &cpu->msr_pat : NULL;
    }
    if (!(cpu->model->features & X86_HAS_MTRR)) {
        return NULL;
    }
    if (number == MSR_MTRR_DEFAULT) {
        return &cpu->msr_mtrr_default;
    }
    if (number >= MSR_MTRR_VARIABLE && number < MSR_MTRR_VARIABLE + X86_MTRR_VARIABLE) {
        return &cpu->msr_mtrr_variable[number - MSR_MTRR_VARIABLE];
    }
    for (uint32_t i = 0; i < X86_MTRR_FIXED; i++) {
        if (fixed[i] == number) {
            return &cpu->msr_mtrr_fixed[i];
        }
    }
    return NULL;
}

static uint64_t *find_sysenter(struct x86 *cpu, uint32_t number)
{
    if (!(cpu->model->features & X86_HAS_SEP)) {
        return NULL;
    }
    return number == MSR_SYSENTER_CS    ? &cpu->sysenter_cs
           : number == MSR_SYSENTER_ESP ? &cpu->sysenter_esp
           : number == MSR_SYSENTER_EIP ? &cpu->sysenter_eip
                                        : NULL;
}

/* Registers that are kept and given back where there is a platform or 64-bit mode. */
static uint64_t *find_feature_control(struct x86 *cpu, uint32_t number)
{
    if (cpu->platform == NULL && !(cpu->features & X86_HAS_64)) {
        return NULL;
    }
    return number == MSR_MISC_ENABLE ? &cpu->msr_misc_enable
           : number == MSR_EFER      ? &cpu->msr_efer
                                     : NULL;
}

static uint64_t *find_long(struct x86 *cpu, uint32_t number)
{
    if (!(cpu->features & X86_HAS_64)) {
        return NULL;
    }
    return number - MSR_STAR <= X86_FMASK ? &cpu->msr_long[number - MSR_STAR]
           : number - MSR_FS_BASE < 2     ? &cpu->segments[X86_FS + number - MSR_FS_BASE].base
           : number == MSR_FS_BASE + 2    ? &cpu->msr_long[X86_KERNEL_GS_BASE]
           : number == MSR_FS_BASE + 3    ? &cpu->msr_long[X86_TSC_AUX]
                                          : NULL;
}

/* All but STAR, FMASK and TSC_AUX hold addresses. */
static bool write_long(struct x86 *cpu, uint64_t *to, uint64_t value)
{
    bool fits = to == &cpu->msr_long[X86_FMASK] || to == &cpu->msr_long[X86_TSC_AUX]
                    ? value <= UINT32_MAX
                    : to == &cpu->msr_long[X86_STAR] || guest_is_canonical(value);
    if (fits) {
        *to = value;
        x86_update_mode(cpu);
    }
    return fits;
}

uint64_t x86_time_stamp(const struct x86 *cpu)
{
    return x86_cycles(cpu) + cpu->tsc_offset;
}

static uint64_t read_time_stamp(const struct x86 *cpu)
{
    uint64_t cycle = x86_cycles(cpu);
    uint64_t stamp =
        cpu->tsc_offset +
        (cpu->platform != NULL ? cpu->platform->stamp(cpu->bus_context, cycle) : cycle);
    return cpu->nested != 0 ? svm_guest_time_stamp(cpu, stamp) : stamp;
}

/* Whether the platform has answered; that is an exit. */
static bool is_intercepted(struct x86 *cpu, enum x86_msr_answer answer)
{
    if (answer != X86_MSR_UNKNOWN) {
        cpu->statistics.msr_exits++;
        x86_charge(cpu, cpu->costs.port_exit_cycles);
    }
    return answer != X86_MSR_UNKNOWN;
}

static bool read_register(struct x86 *cpu, uint32_t number, uint64_t *value)
{
    enum x86_msr_answer answer = cpu->platform != NULL
                                     ? cpu->platform->read_msr(cpu->bus_context, number, value)
                                     : X86_MSR_UNKNOWN;
    if (is_intercepted(cpu, answer)) {
        return answer == X86_MSR_DONE;
    }
    if (cpu->svm != NULL && svm_read_msr(cpu, number, value) == X86_MSR_DONE) {
        return true;
    }
    const uint64_t *control = find_feature_control(cpu, number);
    const uint64_t *sysenter = find_sysenter(cpu, number);
    const uint64_t *memory_type = find_memory_type(cpu, number);
    if (find_long(cpu, number) != NULL) {
        *value = *find_long(cpu, number);
    } else if (sysenter != NULL) {
        *value = *sysenter;
    } else if (memory_type != NULL) {
        *value = *memory_type;
    } else if (control != NULL) {
        *value = *control;
    } else if (number == MSR_TSC) {
        *value = read_time_stamp(cpu);
    } else if (number == MSR_APIC_BASE && (cpu->model->features & X86_HAS_MTRR)) {
        *value = cpu->msr_apic_base;
    } else if (number == MSR_MTRR_CAPABILITY && (cpu->model->features & X86_HAS_MTRR)) {
        *value = MTRR_CAPABILITY;
    } else {
        return find_constant(cpu, number, value);
    }
    return true;
}

/* Types 0, 1, 4, 5, 6, and 7 in the page-attribute table. */
bool x86_is_pat(uint64_t value)
{
    for (uint32_t i = 0; i < 8; i++) {
        uint64_t type = value >> 8 * i & 0xff;
        if (type > 7 || type == 2 || type == 3) {
            return false;
        }
    }
    return true;
}

static bool write_register(struct x86 *cpu, uint32_t number, uint64_t value)
{
    enum x86_msr_answer answer = cpu->platform != NULL
                                     ? cpu->platform->write_msr(cpu->bus_context, number, value)
                                     : X86_MSR_UNKNOWN;
    if (is_intercepted(cpu, answer)) {
        return answer == X86_MSR_DONE;
    }
    answer = cpu->svm != NULL ? svm_write_msr(cpu, number, value) : X86_MSR_UNKNOWN;
    if (answer != X86_MSR_UNKNOWN) {
        return answer == X86_MSR_DONE;
    }
    uint64_t *control = find_feature_control(cpu, number);
    uint64_t *sysenter = find_sysenter(cpu, number);
    uint64_t *memory_type = find_memory_type(cpu, number);
    uint64_t ignored;
    if (find_long(cpu, number) != NULL) {
        return write_long(cpu, find_long(cpu, number), value);
    }
    if (sysenter != NULL && number != MSR_SYSENTER_CS && (cpu->features & X86_HAS_64)) {
        return write_long(cpu, sysenter, value);
    }
    if (sysenter != NULL) {
        *sysenter = (uint32_t)value;
    } else if (memory_type != NULL) {
        if (number == MSR_PAT && !x86_is_pat(value)) {
            return false;
        }
        *memory_type = value;
    } else if (control != NULL) {
        if (number == MSR_EFER) {
            return x86_write_efer(cpu, value);
        }
        *control = value;
    } else if (number == MSR_TSC) {
        cpu->tsc_offset = value - x86_cycles(cpu);
    } else if (number == MSR_APIC_BASE && (cpu->model->features & X86_HAS_MTRR)) {
        cpu->msr_apic_base = value;
    } else {
        return find_constant(cpu, number, &ignored);
    }
    return true;
}

static void return_pair(struct x86 *cpu, uint64_t value)
{
    cpu->r[X86_EAX] = (uint32_t)value;
    cpu->r[X86_EDX] = (uint32_t)(value >> 32);
}

static bool has_registers(struct x86 *cpu)
{
    if (!(cpu->model->features & X86_HAS_MSR)) {
        return x86_fault(cpu, X86_UD);
    }
    return cpu->cpl == 0 || x86_fault_code(cpu, X86_GP, 0);
}

#define EXTENDED_LEAVES   0x80000000u
#define EXTENDED_FEATURES 0x80000001u
#define JUST_INSTRUCTIONS 200000u /* enough to print why it gives up */

static uint64_t instructions_so_far(const struct x86 *cpu)
{
    struct x86_statistics statistics;
    x86_statistics(cpu, &statistics);
    return statistics.instructions;
}

bool x86_just_asked_for_long_mode(const struct x86 *cpu)
{
    return cpu->long_mode_asked != 0 && !(cpu->features & X86_HAS_64) &&
           instructions_so_far(cpu) < cpu->long_mode_asked + JUST_INSTRUCTIONS;
}

static void note_efer(struct x86 *cpu)
{
    if (X86_R32(X86_ECX) == MSR_EFER) {
        cpu->long_mode_asked = instructions_so_far(cpu) + 1;
    }
}

bool x86_rdmsr(struct x86 *cpu)
{
    uint64_t value;
    note_efer(cpu);
    if (!has_registers(cpu) || !svm_allows_msr(cpu, false)) {
        return false;
    }
    if (!read_register(cpu, X86_R32(X86_ECX), &value)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    return_pair(cpu, value);
    return true;
}

bool x86_wrmsr(struct x86 *cpu)
{
    uint64_t value = X86_R32(X86_EAX) | (uint64_t)cpu->r[X86_EDX] << 32;
    note_efer(cpu);
    return has_registers(cpu) && svm_allows_msr(cpu, true) &&
           (write_register(cpu, X86_R32(X86_ECX), value) || x86_fault_code(cpu, X86_GP, 0));
}

static bool return_time_stamp(struct x86 *cpu, enum svm_code intercept)
{
    if (!(cpu->model->features & X86_HAS_TSC)) {
        return x86_fault(cpu, X86_UD);
    }
    if (cpu->cpl != 0 && (cpu->cr4 & X86_CR4_TSD)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!svm_allows(cpu, (uint32_t)intercept)) {
        return false;
    }
    return_pair(cpu, read_time_stamp(cpu));
    return true;
}

bool x86_rdtsc(struct x86 *cpu)
{
    return return_time_stamp(cpu, SVM_RDTSC);
}

bool x86_rdtsc_with_number(struct x86 *cpu)
{
    if (!return_time_stamp(cpu, SVM_RDTSCP)) {
        return false;
    }
    cpu->r[X86_ECX] = (uint32_t)cpu->msr_long[X86_TSC_AUX];
    return true;
}

/* Performance counters are not modelled: every number is beyond the last one. */
bool x86_rdpmc(struct x86 *cpu)
{
    bool is_forbidden = cpu->cpl != 0 && !(cpu->cr4 & X86_CR4_PCE);
    return (is_forbidden || svm_allows(cpu, SVM_RDPMC)) && x86_fault_code(cpu, X86_GP, 0);
}

void x86_cpuid(struct x86 *cpu)
{
    struct x86_cpuid leaf = x86_model_cpuid(
        cpu->model, (struct x86_cpuid_question){.leaf = X86_R32(X86_EAX),
                                                .subleaf = X86_R32(X86_ECX),
                                                .xcr0 = cpu->xcr0,
                                                .uses_xsave = (cpu->cr4 & X86_CR4_OSXSAVE) != 0});
    if (cpu->platform != NULL) {
        cpu->platform->cpuid(cpu->bus_context, X86_R32(X86_EAX), &leaf);
    }
    if (X86_R32(X86_EAX) >= EXTENDED_LEAVES) {
        /* Who goes on to further leaves, such as the brand, takes stock of the processor. */
        cpu->long_mode_asked =
            X86_R32(X86_EAX) <= EXTENDED_FEATURES ? instructions_so_far(cpu) + 1 : 0;
    }
    cpu->r[X86_EAX] = leaf.eax;
    cpu->r[X86_EBX] = leaf.ebx;
    cpu->r[X86_ECX] = leaf.ecx;
    cpu->r[X86_EDX] = leaf.edx;
}
