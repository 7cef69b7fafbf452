#include "cpu/hyperv/hyperv_private.h"

#include "cpu/little_endian.h"
#include "cpu/x86/x86_model.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

struct hyperv *hyperv_new(const struct hyperv_options *options)
{
    struct hyperv *hyperv =
        checked_calloc(1, sizeof *hyperv + options->processors * sizeof *hyperv->processors);
    hyperv->with = *options;
    for (uint32_t i = 0; i < options->processors; i++) {
        hyperv_synic_reset(&hyperv->processors[i]);
    }
    return hyperv;
}

void hyperv_free(struct hyperv *hyperv)
{
    free(hyperv);
}

void hyperv_connect(struct hyperv *hyperv, const struct hyperv_parent *parent, void *context)
{
    hyperv->parent = parent;
    hyperv->parent_context = context;
}

bool hyperv_page(const struct hyperv *hyperv, uint64_t msr, struct gpa *out)
{
    out->v = msr & ~(uint64_t)(MMU_PAGE_BYTES - 1);
    return (msr & HYPERV_ENABLED) != 0 &&
           guest_mmu_is_ram(hyperv->with.memory, *out, MMU_PAGE_BYTES);
}

void hyperv_store(const struct hyperv *hyperv, struct gpa at, const void *bytes, uint32_t count)
{
    bool stored = guest_mmu_dma_write(hyperv->with.memory, at, bytes, count);
    SIM_ASSERT(stored);
}

/* ---- CPUID ---- */

#define LEAF_FIRST         0x40000000u
#define LEAF_RANGE         0x10000000u
#define HYPERVISOR_PRESENT (1u << 31) /* leaf 1, ECX */

/* Leaf 40000003h. */
enum {
    MAY_READ_REFERENCE_TIME = 1 << 1,
    MAY_USE_SYNIC = 1 << 2,
    MAY_USE_TIMERS = 1 << 3,
    MAY_HYPERCALL = 1 << 5,
    MAY_READ_INDEX = 1 << 6,
    MAY_USE_TIME_PAGE = 1 << 9,
    MAY_READ_FREQUENCIES = 1 << 11,
    MAY_TRUST_TIME_STAMP = 1 << 15,
};
enum { MAY_POST_MESSAGES = 1 << 4, MAY_SIGNAL_EVENTS = 1 << 5 };
enum { HAS_FREQUENCIES = 1 << 8, HAS_POLLING = 1 << 17, HAS_DIRECT_TIMERS = 1 << 19 };

void hyperv_cpuid(const struct hyperv *hyperv, uint32_t leaf, struct x86_cpuid *answer)
{
    const struct x86_cpuid leaves[] = {
        {LEAF_FIRST + 5, 0x7263694d, 0x666f736f, 0x76482074}, /* "Microsoft Hv" */
        {.eax = 0x31237648},                                  /* "Hv#1" */
        {.eax = 9600, .ebx = 6 << 16 | 3},                    /* build and version */
        {.eax = MAY_READ_REFERENCE_TIME | MAY_USE_SYNIC | MAY_USE_TIMERS | MAY_HYPERCALL |
                MAY_READ_INDEX | MAY_USE_TIME_PAGE | MAY_READ_FREQUENCIES | MAY_TRUST_TIME_STAMP,
         .ebx = MAY_POST_MESSAGES | MAY_SIGNAL_EVENTS,
         .edx = HAS_FREQUENCIES | HAS_POLLING | HAS_DIRECT_TIMERS},
        {.ebx = UINT32_MAX}, /* no recommendations; never report a long spinlock wait */
        {.eax = hyperv->with.processors, .ebx = hyperv->with.processors},
    };
    uint32_t index = leaf - LEAF_FIRST;
    if (leaf == 1) {
        answer->ecx |= HYPERVISOR_PRESENT;
    } else if (index < LEAF_RANGE) {
        *answer = index < ARRAY_LENGTH(leaves) ? leaves[index] : (struct x86_cpuid){0};
    }
}

/* ---- MSRs ---- */

enum {
    MSR_GUEST_ID = 0x40000000,
    MSR_HYPERCALL_PAGE = 0x40000001,
    MSR_INDEX = 0x40000002,
    MSR_ASSIST_PAGE = 0x40000073,
};

enum x86_msr_answer hyperv_read_msr(const struct hyperv *hyperv, uint32_t processor,
                                    uint32_t number, uint64_t *out)
{
    SIM_ASSERT(processor < hyperv->with.processors);
    switch (number) {
    case MSR_GUEST_ID:
        *out = hyperv->guest_id;
        return X86_MSR_DONE;
    case MSR_HYPERCALL_PAGE:
        *out = hyperv->hypercall_page;
        return X86_MSR_DONE;
    case MSR_INDEX:
        *out = processor;
        return X86_MSR_DONE;
    case MSR_ASSIST_PAGE:
        *out = hyperv->processors[processor].assist_page;
        return X86_MSR_DONE;
    default:
        break;
    }
    enum x86_msr_answer answer = hyperv_time_read(hyperv, processor, number, out);
    return answer != X86_MSR_UNKNOWN
               ? answer
               : hyperv_synic_read(&hyperv->processors[processor], number, out);
}

enum x86_msr_answer hyperv_write_msr(struct hyperv *hyperv, uint32_t processor, uint32_t number,
                                     uint64_t value)
{
    SIM_ASSERT(processor < hyperv->with.processors);
    switch (number) {
    case MSR_GUEST_ID:
        hyperv->guest_id = value;
        if (value == 0) { /* Clearing the ID disables the hypercall page. */
            hyperv_overlay_place(hyperv, hyperv->hypercall_page);
        }
        return X86_MSR_DONE;
    case MSR_HYPERCALL_PAGE:
        return hyperv_overlay_write_msr(hyperv, value);
    case MSR_ASSIST_PAGE: /* Linux sets it although it is not offered. The page is unused. */
        hyperv->processors[processor].assist_page = value;
        return X86_MSR_DONE;
    default:
        break;
    }
    enum x86_msr_answer answer = hyperv_time_write(hyperv, processor, number, value);
    return answer != X86_MSR_UNKNOWN ? answer
                                     : hyperv_synic_write(hyperv, processor, number, value);
}

/* ---- hypercalls ---- */

enum { CALL_LONG_SPIN_WAIT = 0x08, CALL_POST_MESSAGE = 0x5c, CALL_SIGNAL_EVENT = 0x5d };
#define CONTROL_CODE     UINT64_C(0xffff)
#define CONTROL_FAST     UINT64_C(0x10000) /* the input is in registers */
#define CONNECTION_BITS  0xffffffu
#define POST_HEADER      16u
#define TYPE_HYPERVISORS 0x80000000u

/* Reads a hypercall's parameters, which must be 8-byte aligned and within one page. */
static enum hyperv_status read_input(const struct hyperv *hyperv, uint64_t at, uint8_t *out,
                                     uint32_t bytes)
{
    bool fits = at % 8 == 0 && at % MMU_PAGE_BYTES + bytes <= MMU_PAGE_BYTES;
    return fits && guest_mmu_dma_read(hyperv->with.memory, (struct gpa){at}, out, bytes)
               ? HYPERV_SUCCESS
               : HYPERV_INVALID_ALIGNMENT;
}

/* Handles the HvPostMessage hypercall. The message goes to the test device or, if that does not
 * know the connection, to the parent partition. */
static enum hyperv_status post_message(struct hyperv *hyperv, const struct x86_hypercall *call)
{
    uint8_t input[POST_HEADER + HYPERV_PAYLOAD_MAX];
    enum hyperv_status status = (call->control & CONTROL_FAST) != 0
                                    ? HYPERV_INVALID_INPUT
                                    : read_input(hyperv, call->input, input, sizeof input);
    if (status != HYPERV_SUCCESS) {
        return status;
    }
    uint32_t connection = get_le32(input) & CONNECTION_BITS;
    uint32_t type = get_le32(input + 8), bytes = get_le32(input + 12);
    const uint8_t *payload = input + POST_HEADER;
    if (type == 0 || (type & TYPE_HYPERVISORS) != 0 || bytes > HYPERV_PAYLOAD_MAX) {
        return HYPERV_INVALID_PARAMETER;
    }
    status = hyperv_test_parent.message(hyperv, connection, type, payload, bytes);
    return status == HYPERV_INVALID_CONNECTION && hyperv->parent != NULL
               ? hyperv->parent->message(hyperv->parent_context, connection, type, payload, bytes)
               : status;
}

/* Handles the HvSignalEvent hypercall. The event goes to the test device or, if that does not know
 * the connection, to the parent partition. */
static enum hyperv_status signal_event(struct hyperv *hyperv, const struct x86_hypercall *call)
{
    uint8_t input[8];
    put_le64(input, call->input);
    enum hyperv_status status = (call->control & CONTROL_FAST) != 0
                                    ? HYPERV_SUCCESS
                                    : read_input(hyperv, call->input, input, sizeof input);
    if (status != HYPERV_SUCCESS) {
        return status;
    }
    uint32_t connection = get_le32(input) & CONNECTION_BITS, flag = get_le16(input + 4);
    status = hyperv_test_parent.event(hyperv, connection, flag);
    return status == HYPERV_INVALID_CONNECTION && hyperv->parent != NULL
               ? hyperv->parent->event(hyperv->parent_context, connection, flag)
               : status;
}

enum hyperv_status hyperv_call(struct hyperv *hyperv, const struct x86_hypercall *call)
{
    /* None of these calls repeats, or has a header of variable size. */
    bool is_simple = (call->control & ~(CONTROL_CODE | CONTROL_FAST)) == 0;
    switch (call->control & CONTROL_CODE) {
    case CALL_LONG_SPIN_WAIT:
        return is_simple ? HYPERV_SUCCESS : HYPERV_INVALID_INPUT;
    case CALL_POST_MESSAGE:
        return is_simple ? post_message(hyperv, call) : HYPERV_INVALID_INPUT;
    case CALL_SIGNAL_EVENT:
        return is_simple ? signal_event(hyperv, call) : HYPERV_INVALID_INPUT;
    default:
        return HYPERV_INVALID_CODE;
    }
}

/* ---- state ---- */

void hyperv_save(const struct hyperv *hyperv, struct state_writer *writer)
{
    state_put_u64(writer, hyperv->guest_id);
    state_put_u64(writer, hyperv->hypercall_page);
    for (uint32_t i = 0; i < hyperv->with.processors; i++) {
        state_put_u64(writer, hyperv->processors[i].assist_page);
    }
    hyperv_synic_save(hyperv, writer);
    hyperv_time_save(hyperv, writer);
    hyperv_test_save(hyperv, writer);
}

void hyperv_load(struct hyperv *hyperv, struct state_reader *reader)
{
    hyperv->guest_id = state_get_u64(reader);
    hyperv->hypercall_page = state_get_u64(reader);
    hyperv_overlay_guard(hyperv);
    for (uint32_t i = 0; i < hyperv->with.processors; i++) {
        hyperv->processors[i].assist_page = state_get_u64(reader);
    }
    hyperv_synic_load(hyperv, reader);
    hyperv_time_load(hyperv, reader);
    hyperv_test_load(hyperv, reader);
}
