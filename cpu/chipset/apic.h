/* cpu/chipset/apic.h - the local APIC of one processor, in xAPIC or x2APIC mode.
 *
 *     message ──► requested (IRR) ──acknowledge──► in service (ISR) ──EOI──► gone
 *     timer ───────┘      the highest vector goes first, if its class is above the processor's priority
 *
 *  A1. The APIC calls nothing itself: a write returns its effect, and the board performs it.
 *  A2. The timer counts the processors' clock. A periodic timer interrupts at most once in
 *      APIC_PERIOD_MIN cycles, as under real hypervisors.
 *
 * Spec: Intel SDM Vol. 3, "Advanced Programmable Interrupt Controller (APIC)". */
#ifndef ORRERY_CPU_APIC_H
#define ORRERY_CPU_APIC_H

#include "sim/pages/state.h"

#define APIC_AT         0xfee00000u
#define APIC_BASE_MSR   0x1bu
#define APIC_PERIOD_MIN 10000u

enum apic_delivery {
    APIC_FIXED = 0,
    APIC_LOWEST_PRIORITY = 1,
    APIC_NMI = 4,
    APIC_INIT = 5,
    APIC_START_UP = 6,
    APIC_EXTERNAL = 7,
};
enum apic_shorthand { APIC_TO_DESTINATION, APIC_TO_SELF, APIC_TO_ALL, APIC_TO_OTHERS };

/* An interrupt on its way from a processor or from the I/O APIC. */
struct apic_message {
    uint8_t vector;
    uint32_t destination; /* UINT32_MAX means broadcast. */
    enum apic_delivery delivery;
    enum apic_shorthand shorthand;
    bool is_logical, is_level;
};
/* Decodes the command register or an I/O APIC redirection entry, which share a layout. */
struct apic_message apic_message_of(uint64_t bits);

enum apic_local {
    APIC_TIMER,
    APIC_THERMAL,
    APIC_COUNTERS,
    APIC_LINT0,
    APIC_LINT1,
    APIC_ERROR,
    APIC_LOCALS
};
#define APIC_WORDS 8u /* The number of words in a bitmap of all vectors. */

struct apic {
    uint64_t base;      /* The IA32_APIC_BASE MSR. */
    uint8_t initial_id; /* The ID that the board assigned. It is not saved. */
    uint8_t id, task_priority, logical_id, logical_model;
    uint8_t errors, errors_shown;
    uint16_t spurious;
    uint64_t command;
    uint32_t locals[APIC_LOCALS];
    uint32_t requested[APIC_WORDS], in_service[APIC_WORDS], level[APIC_WORDS];
    uint32_t initial_count, divide;
    bool counts;
    uint64_t began; /* the cycle in which the count was last the initial one */
    uint64_t due;   /* the cycle of the timer's next interrupt; UINT64_MAX: none */
};

/* Initializes the APIC as firmware leaves it: the APIC of processor 0 forwards the 8259's
 * interrupts. */
void apic_power_on(struct apic *apic, uint8_t id);
/* Resets the APIC as an INIT does. */
void apic_reset(struct apic *apic);
/* Writes the base MSR. Returns false if a reserved bit is set or the mode transition is illegal. */
SIM_CHECKED bool apic_set_base(struct apic *apic, uint64_t value, bool has_x2apic);
bool apic_is_present(const struct apic *apic);
bool apic_answers_at(const struct apic *apic, uint64_t address);

uint32_t apic_read(const struct apic *apic, uint32_t offset, uint64_t cycle);
struct apic_effect {
    enum { APIC_NOTHING, APIC_SENDS, APIC_ENDS } kind;
    struct apic_message message; /* For APIC_ENDS, only `vector` and `is_level` are set. */
};
struct apic_effect apic_write(struct apic *apic, uint32_t offset, uint32_t value, uint64_t cycle);
/* In x2APIC mode the registers are MSRs. apic_has_msr returns whether `number` is one of them. A
 * read or write returns false if it must raise #GP. */
bool apic_has_msr(const struct apic *apic, uint32_t number);
SIM_CHECKED bool apic_read_msr(const struct apic *apic, uint32_t number, uint64_t cycle,
                               uint64_t *out);
SIM_CHECKED bool apic_write_msr(struct apic *apic, uint32_t number, uint64_t value, uint64_t cycle,
                                struct apic_effect *out);
/* Advances the timer to `cycle`, and requests its interrupt if it is due. */
void apic_advance(struct apic *apic, uint64_t cycle);

/* Returns whether the message's destination matches this APIC. The sender resolves shorthands. */
bool apic_is_addressed(const struct apic *apic, const struct apic_message *message);
bool apic_is_enabled(const struct apic *apic);
/* Requests an interrupt. Returns false if the APIC is disabled or the vector is below 16. */
bool apic_request(struct apic *apic, uint8_t vector, bool is_level);
/* Returns whether the APIC has an interrupt that the processor's priority admits. */
bool apic_raised(const struct apic *apic);
/* Puts the highest deliverable vector in service and returns it, or returns the spurious vector. */
uint8_t apic_acknowledge(struct apic *apic);
/* Takes a vector out of service without an EOI. */
void apic_end(struct apic *apic, uint8_t vector);
/* Returns whether the 8259 reaches the processor: through LINT0, or because there is no APIC. */
bool apic_passes_external(const struct apic *apic);

void apic_save(const struct apic *apic, struct state_writer *writer);
void apic_load(struct apic *apic, struct state_reader *reader);

#endif
