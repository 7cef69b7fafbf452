/* cpu/chipset/apic.h - the local APIC of one processor, in xAPIC or x2APIC mode.
 *
 *     message ──► requested (IRR) ──acknowledge──► in service (ISR) ──EOI──► gone
 *     timer ───────┘      the highest vector goes first, if its class is above the processor's priority
 *
 *  A1. It has no wires: a write says what it has set off, and the board carries that out.
 *  A2. The timer counts the processors' clock. A period shorter than APIC_PERIOD_MIN cycles
 *      interrupts only that often, as hypervisors have it.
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
    uint32_t destination; /* UINT32_MAX: all */
    enum apic_delivery delivery;
    enum apic_shorthand shorthand;
    bool is_logical, is_level;
};
/* The command register and a redirection entry have these fields in the same places. */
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
#define APIC_WORDS 8u /* of a bit for each vector */

struct apic {
    uint64_t base;      /* the MSR */
    uint8_t initial_id; /* the board's, and not saved */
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

/* As firmware leaves it: the first processor's passes the 8259's interrupts on. */
void apic_power_on(struct apic *apic, uint8_t id);
/* INIT. */
void apic_reset(struct apic *apic);
/* False: a reserved bit is set, or its present mode does not lead to that one. */
SIM_CHECKED bool apic_set_base(struct apic *apic, uint64_t value, bool has_x2apic);
bool apic_is_present(const struct apic *apic);
bool apic_answers_at(const struct apic *apic, uint64_t address);

uint32_t apic_read(const struct apic *apic, uint32_t offset, uint64_t cycle);
struct apic_effect {
    enum { APIC_NOTHING, APIC_SENDS, APIC_ENDS } kind;
    struct apic_message message; /* of APIC_ENDS: the vector, and whether it was a level */
};
struct apic_effect apic_write(struct apic *apic, uint32_t offset, uint32_t value, uint64_t cycle);
/* The same registers in x2APIC mode, where they are MSRs. False: #GP. */
bool apic_has_msr(const struct apic *apic, uint32_t number);
SIM_CHECKED bool apic_read_msr(const struct apic *apic, uint32_t number, uint64_t cycle,
                               uint64_t *out);
SIM_CHECKED bool apic_write_msr(struct apic *apic, uint32_t number, uint64_t value, uint64_t cycle,
                                struct apic_effect *out);
/* The timer has its time up to this cycle. */
void apic_advance(struct apic *apic, uint64_t cycle);

/* By destination; shorthands are the sender's matter. */
bool apic_is_addressed(const struct apic *apic, const struct apic_message *message);
bool apic_is_enabled(const struct apic *apic);
/* False: it is disabled, or the vector is that of an exception. */
bool apic_request(struct apic *apic, uint8_t vector, bool is_level);
/* The wire to the processor. */
bool apic_raised(const struct apic *apic);
/* The vector that the processor takes now. */
uint8_t apic_acknowledge(struct apic *apic);
/* Takes a vector out of service without an EOI. */
void apic_end(struct apic *apic, uint8_t vector);
/* The 8259 reaches the processor: through LINT0, or because there is no APIC. */
bool apic_passes_external(const struct apic *apic);

void apic_save(const struct apic *apic, struct state_writer *writer);
void apic_load(struct apic *apic, struct state_reader *reader);

#endif
