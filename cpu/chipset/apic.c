#include "cpu/chipset/apic.h"

#include "sim/basics.h"

enum {
    REGISTER_ID = 0x20,
    REGISTER_VERSION = 0x30,
    REGISTER_TASK_PRIORITY = 0x80,
    REGISTER_PROCESSOR_PRIORITY = 0xa0,
    REGISTER_EOI = 0xb0,
    REGISTER_LOGICAL_ID = 0xd0,
    REGISTER_LOGICAL_MODEL = 0xe0,
    REGISTER_SPURIOUS = 0xf0,
    REGISTER_IN_SERVICE = 0x100,
    REGISTER_LEVEL = 0x180,
    REGISTER_REQUESTED = 0x200,
    REGISTER_ERRORS = 0x280,
    REGISTER_COMMAND = 0x300,
    REGISTER_COMMAND_HIGH = 0x310,
    REGISTER_LOCALS = 0x320,
    REGISTER_INITIAL_COUNT = 0x380,
    REGISTER_CURRENT_COUNT = 0x390,
    REGISTER_DIVIDE = 0x3e0,
    REGISTER_SELF = 0x3f0, /* Exists only in x2APIC mode. */
    REGISTER_STEP = 0x10,
};
#define VERSION (0x14u | (APIC_LOCALS - 1u) << 16)

#define BASE_FIRST   0x100u /* the bootstrap processor */
#define BASE_X2APIC  0x400u
#define BASE_PRESENT 0x800u
#define BASE_ADDRESS UINT64_C(0xffffff000)

#define SPURIOUS_ENABLED 0x100u
#define LOCAL_MASKED     0x10000u
#define LOCAL_PERIODIC   0x20000u
#define COMMAND_ASSERT   0x4000u
#define COMMAND_WRITABLE 0xccfffu
#define MODEL_FLAT       0xfu
#define BROADCAST        0xffu
#define VECTOR_FIRST     16u
#define ERROR_SENT       0x20u /* An illegal vector was sent. */
#define ERROR_RECEIVED   0x40u

struct apic_message apic_message_of(uint64_t bits)
{
    uint32_t to = (uint32_t)(bits >> 56);
    return (struct apic_message){.vector = (uint8_t)bits,
                                 .delivery = (enum apic_delivery)(bits >> 8 & 7),
                                 .is_logical = (bits >> 11 & 1) != 0,
                                 .is_level = (bits >> 15 & 1) != 0,
                                 .shorthand = (enum apic_shorthand)(bits >> 18 & 3),
                                 .destination = to == BROADCAST ? UINT32_MAX : to};
}

/* ---- reset and modes ---- */

void apic_reset(struct apic *apic)
{
    *apic = (struct apic){.base = apic->base,
                          .initial_id = apic->initial_id,
                          .id = apic->id,
                          .logical_model = MODEL_FLAT,
                          .spurious = 0xff,
                          .due = UINT64_MAX};
    for (uint32_t i = 0; i < APIC_LOCALS; i++) {
        apic->locals[i] = LOCAL_MASKED;
    }
}

void apic_power_on(struct apic *apic, uint8_t id)
{
    apic->base = APIC_AT | BASE_PRESENT | (id == 0 ? BASE_FIRST : 0);
    apic->id = apic->initial_id = id;
    apic_reset(apic);
    if (id == 0) {
        apic->spurious |= SPURIOUS_ENABLED;
        apic->locals[APIC_LINT0] = APIC_EXTERNAL << 8;
        apic->locals[APIC_LINT1] = APIC_NMI << 8;
    }
}

static bool is_x2apic(const struct apic *apic)
{
    return (apic->base & BASE_X2APIC) != 0;
}

/* SDM Vol. 3, "x2APIC State Transitions": x2APIC mode is entered only from xAPIC mode, and left
 * only by disabling the APIC. */
bool apic_set_base(struct apic *apic, uint64_t value, bool has_x2apic)
{
    bool present = (value & BASE_PRESENT) != 0;
    bool is_astray = (value & BASE_X2APIC) != 0 ? !has_x2apic || !present || !apic_is_present(apic)
                                                : present && is_x2apic(apic);
    if (is_astray || (value & ~(BASE_ADDRESS | BASE_PRESENT | BASE_X2APIC | BASE_FIRST)) != 0) {
        return false;
    }
    apic->base = value;
    apic->id = is_x2apic(apic) ? apic->initial_id : apic->id;
    /* SDM Vol. 3, "Enabling or Disabling the Local APIC": a re-enabled APIC has its power-up
     * state. */
    if (!apic_is_present(apic)) {
        apic->id = apic->initial_id;
        apic_reset(apic);
    }
    return true;
}

bool apic_is_present(const struct apic *apic)
{
    return (apic->base & BASE_PRESENT) != 0;
}

bool apic_is_enabled(const struct apic *apic)
{
    return (apic->spurious & SPURIOUS_ENABLED) != 0;
}

bool apic_answers_at(const struct apic *apic, uint64_t address)
{
    return apic_is_present(apic) && !is_x2apic(apic) &&
           (address & ~UINT64_C(0xfff)) == (apic->base & BASE_ADDRESS);
}

/* ---- vectors ---- */

/* Returns the highest vector that is set, or 0 if none is. */
static uint8_t highest(const uint32_t bits[APIC_WORDS])
{
    for (uint32_t word = APIC_WORDS; word-- > 0;) {
        if (bits[word] != 0) {
            return (uint8_t)(word * 32 + 31 - (uint32_t)__builtin_clz(bits[word]));
        }
    }
    return 0;
}

static void put(uint32_t bits[APIC_WORDS], uint8_t vector, bool value)
{
    bits[vector / 32] = (bits[vector / 32] & ~(1u << vector % 32)) | (uint32_t)value << vector % 32;
}

/* SDM Vol. 3, "Task and Processor Priorities". */
static uint8_t processor_priority(const struct apic *apic)
{
    uint8_t served = highest(apic->in_service) & 0xf0;
    return apic->task_priority >= served ? apic->task_priority : served;
}

static void note_error(struct apic *apic, uint8_t error)
{
    uint32_t local = apic->locals[APIC_ERROR];
    apic->errors |= error;
    if ((local & LOCAL_MASKED) == 0 && (uint8_t)local >= VECTOR_FIRST) {
        put(apic->requested, (uint8_t)local, true);
    }
}

bool apic_request(struct apic *apic, uint8_t vector, bool is_level)
{
    if (!apic_is_enabled(apic)) {
        return false;
    }
    if (vector < VECTOR_FIRST) {
        note_error(apic, ERROR_RECEIVED);
        return false;
    }
    put(apic->requested, vector, true);
    put(apic->level, vector, is_level);
    return true;
}

bool apic_raised(const struct apic *apic)
{
    uint8_t vector = highest(apic->requested);
    return vector != 0 && (vector & 0xf0) > processor_priority(apic);
}

uint8_t apic_acknowledge(struct apic *apic)
{
    if (!apic_raised(apic)) {
        return (uint8_t)apic->spurious;
    }
    uint8_t vector = highest(apic->requested);
    put(apic->requested, vector, false);
    put(apic->in_service, vector, true);
    return vector;
}

void apic_end(struct apic *apic, uint8_t vector)
{
    put(apic->in_service, vector, false);
}

bool apic_passes_external(const struct apic *apic)
{
    return !apic_is_present(apic) ||
           (apic->locals[APIC_LINT0] & (LOCAL_MASKED | 7u << 8)) == APIC_EXTERNAL << 8;
}

/* Returns the x2APIC logical ID: the cluster in the upper half, and a bit for one of its 16
 * members in the lower half. */
static uint32_t derived_logical_id(const struct apic *apic)
{
    return (uint32_t)apic->id / 16 << 16 | 1u << apic->id % 16;
}

/* SDM Vol. 3, "Determining IPI Destination". */
bool apic_is_addressed(const struct apic *apic, const struct apic_message *message)
{
    uint32_t to = message->destination;
    if (to == UINT32_MAX || !message->is_logical) {
        return to == UINT32_MAX || to == apic->id;
    }
    if (is_x2apic(apic)) {
        return to >> 16 == derived_logical_id(apic) >> 16 &&
               (uint16_t)(to & derived_logical_id(apic)) != 0;
    }
    if (apic->logical_model == MODEL_FLAT) {
        return (to & apic->logical_id) != 0;
    }
    return to >> 4 == apic->logical_id >> 4 && (to & apic->logical_id & 0xf) != 0;
}

/* ---- the timer ---- */

static uint32_t divide_shift(const struct apic *apic)
{
    return (((apic->divide & 3) | (apic->divide >> 1 & 4)) + 1) & 7;
}

static uint64_t period_of(const struct apic *apic)
{
    return (uint64_t)apic->initial_count << divide_shift(apic);
}

static bool is_periodic(const struct apic *apic)
{
    return (apic->locals[APIC_TIMER] & LOCAL_PERIODIC) != 0;
}

/* Returns the cycles until the count reaches 0, or 0 if the timer has stopped. */
static uint64_t cycles_left(const struct apic *apic, uint64_t cycle)
{
    uint64_t period = period_of(apic), passed = cycle - apic->began;
    if (!apic->counts || period == 0 || (passed >= period && !is_periodic(apic))) {
        return 0;
    }
    return period - passed % period;
}

/* Restarts the timer at `cycle` in its current mode, with `left` cycles to go. */
static void count_from(struct apic *apic, uint64_t cycle, uint64_t left)
{
    apic->counts = left > 0;
    apic->began = apic->counts ? cycle + left - period_of(apic) : 0;
    if (is_periodic(apic) && period_of(apic) < APIC_PERIOD_MIN) {
        left = APIC_PERIOD_MIN;
    }
    bool interrupts = apic->counts && (apic->locals[APIC_TIMER] & LOCAL_MASKED) == 0;
    apic->due = interrupts ? cycle + left : UINT64_MAX;
}

void apic_advance(struct apic *apic, uint64_t cycle)
{
    if (apic->due <= cycle) {
        (void)apic_request(apic, (uint8_t)apic->locals[APIC_TIMER], false);
        count_from(apic, cycle, cycles_left(apic, cycle));
    }
}

static uint32_t current_count(const struct apic *apic, uint64_t cycle)
{
    uint32_t shift = divide_shift(apic);
    return (uint32_t)((cycles_left(apic, cycle) + (1u << shift) - 1) >> shift);
}

/* ---- registers ---- */

/* Returns whether `offset` is one of `count` registers from `first` on, and stores its index. */
static bool is_among(uint32_t offset, uint32_t first, uint32_t count, uint32_t *index)
{
    *index = (offset - first) / REGISTER_STEP;
    return offset >= first && offset % REGISTER_STEP == 0 && *index < count;
}

uint32_t apic_read(const struct apic *apic, uint32_t offset, uint64_t cycle)
{
    uint32_t i;
    switch (offset) {
    case REGISTER_ID:
        return (uint32_t)apic->id << 24;
    case REGISTER_VERSION:
        return VERSION;
    case REGISTER_TASK_PRIORITY:
        return apic->task_priority;
    case REGISTER_PROCESSOR_PRIORITY:
        return processor_priority(apic);
    case REGISTER_LOGICAL_ID:
        return (uint32_t)apic->logical_id << 24;
    case REGISTER_LOGICAL_MODEL:
        return (uint32_t)apic->logical_model << 28 | 0x0fffffffu;
    case REGISTER_SPURIOUS:
        return apic->spurious;
    case REGISTER_ERRORS:
        return apic->errors_shown;
    case REGISTER_COMMAND:
        return (uint32_t)apic->command;
    case REGISTER_COMMAND_HIGH:
        return (uint32_t)(apic->command >> 32);
    case REGISTER_INITIAL_COUNT:
        return apic->initial_count;
    case REGISTER_CURRENT_COUNT:
        return current_count(apic, cycle);
    case REGISTER_DIVIDE:
        return apic->divide;
    default:
        return is_among(offset, REGISTER_IN_SERVICE, APIC_WORDS, &i)  ? apic->in_service[i]
               : is_among(offset, REGISTER_LEVEL, APIC_WORDS, &i)     ? apic->level[i]
               : is_among(offset, REGISTER_REQUESTED, APIC_WORDS, &i) ? apic->requested[i]
               : is_among(offset, REGISTER_LOCALS, APIC_LOCALS, &i)   ? apic->locals[i]
                                                                      : 0;
    }
}

/* Writes an entry of the local vector table. A disabled APIC keeps the entries masked. */
static void write_local(struct apic *apic, uint32_t index, uint32_t value, uint64_t cycle)
{
    static const uint32_t writable[APIC_LOCALS] = {
        [APIC_TIMER] = 0x300ff, [APIC_THERMAL] = 0x107ff, [APIC_COUNTERS] = 0x107ff,
        [APIC_LINT0] = 0x1a7ff, [APIC_LINT1] = 0x1a7ff,   [APIC_ERROR] = 0x100ff};
    uint64_t left = cycles_left(apic, cycle);
    apic->locals[index] = (value & writable[index]) | (apic_is_enabled(apic) ? 0 : LOCAL_MASKED);
    if (index == APIC_TIMER) {
        count_from(apic, cycle, left);
    }
}

static void write_spurious(struct apic *apic, uint32_t value, uint64_t cycle)
{
    apic->spurious = value & 0x3ff;
    for (uint32_t i = 0; i < APIC_LOCALS && !apic_is_enabled(apic); i++) {
        write_local(apic, i, apic->locals[i], cycle);
    }
}

static void write_divide(struct apic *apic, uint32_t value, uint64_t cycle)
{
    uint64_t count = current_count(apic, cycle);
    apic->divide = value & 0xb;
    count_from(apic, cycle, count << divide_shift(apic));
}

/* Writes the low half of the interrupt command register. Returns the interprocessor interrupt, if
 * any, for the caller to deliver. */
static struct apic_effect write_command(struct apic *apic, uint32_t value)
{
    apic->command = (apic->command & ~(uint64_t)UINT32_MAX) | (value & COMMAND_WRITABLE);
    struct apic_message message = apic_message_of(apic->command);
    if (message.delivery <= APIC_LOWEST_PRIORITY && message.vector < VECTOR_FIRST) {
        note_error(apic, ERROR_SENT);
    }
    /* An INIT level de-assert does nothing. Every other message is sent edge-triggered. */
    bool deasserts =
        message.delivery == APIC_INIT && message.is_level && (value & COMMAND_ASSERT) == 0;
    message.is_level = false;
    return (struct apic_effect){deasserts ? APIC_NOTHING : APIC_SENDS, message};
}

static struct apic_effect write_eoi(struct apic *apic)
{
    uint8_t vector = highest(apic->in_service);
    bool is_level = (apic->level[vector / 32] >> vector % 32 & 1) != 0;
    apic_end(apic, vector);
    return (struct apic_effect){APIC_ENDS, {.vector = vector, .is_level = is_level}};
}

struct apic_effect apic_write(struct apic *apic, uint32_t offset, uint32_t value, uint64_t cycle)
{
    uint32_t index;
    apic_advance(apic, cycle);

    switch (offset) {
    case REGISTER_EOI:
        return write_eoi(apic);
    case REGISTER_COMMAND:
        return write_command(apic, value);
    case REGISTER_COMMAND_HIGH:
        apic->command = (uint64_t)(value >> 24) << 56 | (uint32_t)apic->command;
        break;
    case REGISTER_ID:
        apic->id = (uint8_t)(value >> 24);
        break;
    case REGISTER_TASK_PRIORITY:
        apic->task_priority = (uint8_t)value;
        break;
    case REGISTER_LOGICAL_ID:
        apic->logical_id = (uint8_t)(value >> 24);
        break;
    case REGISTER_LOGICAL_MODEL:
        apic->logical_model = (uint8_t)(value >> 28);
        break;
    case REGISTER_SPURIOUS:
        write_spurious(apic, value, cycle);
        break;
    case REGISTER_ERRORS:
        apic->errors_shown = apic->errors;
        apic->errors = 0;
        break;
    case REGISTER_INITIAL_COUNT:
        apic->initial_count = value;
        count_from(apic, cycle, period_of(apic));
        break;
    case REGISTER_DIVIDE:
        write_divide(apic, value, cycle);
        break;
    default:
        if (is_among(offset, REGISTER_LOCALS, APIC_LOCALS, &index)) {
            write_local(apic, index, value, cycle);
        }
        break;
    }
    return (struct apic_effect){.kind = APIC_NOTHING};
}

/* ---- x2APIC mode: SDM Vol. 3, table "Local APIC Register Address Map Supported by x2APIC" ---- */

#define MSR_FIRST 0x800u
#define MSR_COUNT 0x100u

bool apic_has_msr(const struct apic *apic, uint32_t number)
{
    return is_x2apic(apic) && number - MSR_FIRST < MSR_COUNT;
}

/* Stores a register's non-reserved bits in `bits`. Returns false if the register does not exist
 * or is read-only. */
static bool takes_bits(uint32_t offset, uint64_t *bits)
{
    static const struct {
        uint32_t offset;
        uint64_t bits;
    } takes[] = {
        {REGISTER_EOI, 0},
        {REGISTER_COMMAND, ~UINT64_C(0xffffffff) | COMMAND_WRITABLE},
        {REGISTER_INITIAL_COUNT, UINT32_MAX},
        {REGISTER_TASK_PRIORITY, 0xff},
        {REGISTER_SPURIOUS, 0x3ff},
        {REGISTER_ERRORS, 0},
        {REGISTER_DIVIDE, 0xb},
        {REGISTER_SELF, 0xff},
    };
    uint32_t index;
    for (uint32_t i = 0; i < ARRAY_LENGTH(takes); i++) {
        if (takes[i].offset == offset) {
            *bits = takes[i].bits;
            return true;
        }
    }
    *bits = 0x3f7ff;
    return is_among(offset, REGISTER_LOCALS, APIC_LOCALS, &index);
}

bool apic_read_msr(const struct apic *apic, uint32_t number, uint64_t cycle, uint64_t *out)
{
    uint32_t offset = (number - MSR_FIRST) * REGISTER_STEP;
    uint64_t bits;
    *out = offset == REGISTER_ID           ? apic->id
           : offset == REGISTER_LOGICAL_ID ? derived_logical_id(apic)
           : offset == REGISTER_COMMAND    ? apic->command
                                           : apic_read(apic, offset, cycle);
    if (takes_bits(offset, &bits)) {
        return offset != REGISTER_EOI && offset != REGISTER_SELF;
    }
    return offset == REGISTER_ID || offset == REGISTER_VERSION ||
           offset == REGISTER_PROCESSOR_PRIORITY || offset == REGISTER_LOGICAL_ID ||
           offset == REGISTER_CURRENT_COUNT ||
           (offset >= REGISTER_IN_SERVICE && offset < REGISTER_ERRORS);
}

bool apic_write_msr(struct apic *apic, uint32_t number, uint64_t value, uint64_t cycle,
                    struct apic_effect *out)
{
    uint32_t offset = (number - MSR_FIRST) * REGISTER_STEP;
    uint64_t bits;
    if (!takes_bits(offset, &bits) || (value & ~bits) != 0) {
        return false;
    }
    *out = apic_write(apic, offset, (uint32_t)value, cycle);
    if (offset == REGISTER_COMMAND) {
        apic->command = value;
        out->message.destination = (uint32_t)(value >> 32);
    } else if (offset == REGISTER_SELF) {
        *out =
            (struct apic_effect){APIC_SENDS, {.vector = (uint8_t)value, .shorthand = APIC_TO_SELF}};
    }
    return true;
}

/* ---- state ---- */

void apic_save(const struct apic *apic, struct state_writer *writer)
{
    state_put_u64(writer, apic->base);
    state_put_u8(writer, apic->id);
    state_put_u8(writer, apic->task_priority);
    state_put_u8(writer, apic->logical_id);
    state_put_u8(writer, apic->logical_model);
    state_put_u8(writer, apic->errors);
    state_put_u8(writer, apic->errors_shown);
    state_put_u16(writer, apic->spurious);
    state_put_u64(writer, apic->command);
    for (uint32_t i = 0; i < APIC_LOCALS; i++) {
        state_put_u32(writer, apic->locals[i]);
    }
    for (uint32_t i = 0; i < APIC_WORDS; i++) {
        state_put_u32(writer, apic->requested[i]);
        state_put_u32(writer, apic->in_service[i]);
        state_put_u32(writer, apic->level[i]);
    }
    state_put_u32(writer, apic->initial_count);
    state_put_u32(writer, apic->divide);
    state_put_u8(writer, apic->counts);
    state_put_u64(writer, apic->began);
    state_put_u64(writer, apic->due);
}

void apic_load(struct apic *apic, struct state_reader *reader)
{
    apic->base = state_get_u64(reader);
    apic->id = state_get_u8(reader);
    apic->task_priority = state_get_u8(reader);
    apic->logical_id = state_get_u8(reader);
    apic->logical_model = state_get_u8(reader);
    apic->errors = state_get_u8(reader);
    apic->errors_shown = state_get_u8(reader);
    apic->spurious = state_get_u16(reader);
    apic->command = state_get_u64(reader);
    for (uint32_t i = 0; i < APIC_LOCALS; i++) {
        apic->locals[i] = state_get_u32(reader);
    }
    for (uint32_t i = 0; i < APIC_WORDS; i++) {
        apic->requested[i] = state_get_u32(reader);
        apic->in_service[i] = state_get_u32(reader);
        apic->level[i] = state_get_u32(reader);
    }
    apic->initial_count = state_get_u32(reader);
    apic->divide = state_get_u32(reader);
    apic->counts = state_get_u8(reader) != 0;
    apic->began = state_get_u64(reader);
    apic->due = state_get_u64(reader);
}
