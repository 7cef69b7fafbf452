/* Runs a case on the host by means of signals. Returning from a signal handler loads all
 * registers at once, and the signal of the case's first exception captures them. */
#include "tests/cpu/x86/host_64.h"

#ifdef __x86_64__
#include <cpuid.h>
#include <signal.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <ucontext.h>

#define USER_FLAGS  (X86_ARITHMETIC | X86_DF)
#define UNITS_BYTES 416u /* The rest of the FXSAVE area belongs to the kernel. */
#define IN_USE_AT   512u

static const int places[X86_REGISTERS] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP,
                                          REG_RSI, REG_RDI, REG_R8,  REG_R9,  REG_R10, REG_R11,
                                          REG_R12, REG_R13, REG_R14, REG_R15};
static uint8_t *window;
static struct case_64 *running;
static gregset_t own_registers;
static uint8_t own_units[UNITS_BYTES];

/* On SIGUSR1, switches to the case's registers. On any other signal, stores the case's outcome
 * and switches back. */
static void on_signal(int number, siginfo_t *info, void *context)
{
    mcontext_t *machine = &((ucontext_t *)context)->uc_mcontext;
    greg_t *r = machine->gregs;
    uint8_t *area = (uint8_t *)machine->fpregs;
    bool has_avx = __builtin_cpu_supports("avx");
    (void)info;

    if (number == SIGUSR1) {
        memcpy(own_registers, r, sizeof own_registers);
        memcpy(own_units, machine->fpregs, UNITS_BYTES);
        for (uint32_t i = 0; i < X86_REGISTERS; i++) {
            r[places[i]] = (greg_t)running->general[i];
        }
        r[REG_RIP] = (greg_t)running->eip;
        r[REG_EFL] = (r[REG_EFL] & ~(greg_t)USER_FLAGS) | running->flags;
        memcpy(machine->fpregs, &running->units, UNITS_BYTES);
        if (has_avx) {
            memcpy(area + X86_XSAVE_AVX_AT, running->upper, sizeof running->upper);
            area[IN_USE_AT] |= X86_XCR0_ALL;
        }
    } else {
        for (uint32_t i = 0; i < X86_REGISTERS; i++) {
            running->general[i] = (uint64_t)r[places[i]];
        }
        running->eip = (uint64_t)r[REG_RIP];
        running->flags = (uint32_t)r[REG_EFL] & USER_FLAGS;
        running->vector = (uint32_t)r[REG_TRAPNO];
        running->cr2 = (uint64_t)r[REG_CR2];
        memcpy(&running->units, machine->fpregs, UNITS_BYTES);
        if (has_avx) {
            memset(running->upper, 0, sizeof running->upper);
            memcpy(running->upper, area + X86_XSAVE_AVX_AT,
                   (area[IN_USE_AT] & X86_XCR0_AVX) != 0 ? sizeof running->upper : 0);
            area[IN_USE_AT] &= (uint8_t)~X86_XCR0_AVX;
        }

        memcpy(r, own_registers, sizeof own_registers);
        memcpy(machine->fpregs, own_units, UNITS_BYTES);
    }
}

bool host_64_open(void)
{
    static uint8_t stack[1 << 17];
    static const int numbers[] = {SIGUSR1, SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP};
    const struct sigaction action = {.sa_sigaction = on_signal,
                                     .sa_flags = SA_SIGINFO | SA_ONSTACK};
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the guest has it at this address. */
    window = mmap((void *)LONG_WINDOW, WINDOW_BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    bool is_open =
        __builtin_cpu_supports("sse4.2") && (uintptr_t)window == LONG_WINDOW &&
        mprotect(window + MMU_PAGE_BYTES, MMU_PAGE_BYTES, PROT_READ | PROT_WRITE | PROT_EXEC) ==
            0 &&
        mprotect(window + 3 * MMU_PAGE_BYTES, sizeof running->data, PROT_READ | PROT_WRITE) == 0 &&
        sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL) == 0;
    for (size_t i = 0; is_open && i < sizeof numbers / sizeof *numbers; i++) {
        is_open = sigaction(numbers[i], &action, NULL) == 0;
    }
    return is_open;
}

bool host_64_is_epyc(void)
{
    enum { MISALIGNED_SSE = 1 << 7, XSAVE_VARIANTS = 7, KERNEL_ALLOWS_FSGSBASE = 2 };
    const unsigned of_leaf_7 = bit_ADX | bit_RDSEED | bit_CLFLUSHOPT,
                   of_amd = bit_SSE4a | MISALIGNED_SSE;
    unsigned a = 0, b = 0, c = 0, d = 0;
    return __get_cpuid_count(7, 0, &a, &b, &c, &d) && (b & of_leaf_7) == of_leaf_7 &&
           __get_cpuid_count(0xd, 1, &a, &b, &c, &d) && (a & XSAVE_VARIANTS) == XSAVE_VARIANTS &&
           __get_cpuid(0x80000001, &a, &b, &c, &d) && (c & of_amd) == of_amd &&
           (getauxval(AT_HWCAP2) & KERNEL_ALLOWS_FSGSBASE) != 0;
}

void host_64_run(struct case_64 *c)
{
    running = c;
    memcpy(window + MMU_PAGE_BYTES, c->code, sizeof c->code);
    memcpy(window + 3 * MMU_PAGE_BYTES, c->data, sizeof c->data);
    raise(SIGUSR1);
    memcpy(c->data, window + 3 * MMU_PAGE_BYTES, sizeof c->data);
}
#else
bool host_64_is_epyc(void)
{
    return false;
}

bool host_64_open(void)
{
    return false;
}

void host_64_run(struct case_64 *c)
{
    (void)c;
}
#endif
