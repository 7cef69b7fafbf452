/* cpu/hyperv/hyperv_synic.c - the synthetic interrupt controller: messages and event flags.
 *
 * Each source has 256 bytes of the message page, and as many of the event page. A message is
 *
 *     0  type; 0: the slot is free     4  bytes     5  flags     8  sender     16  payload */
#include "cpu/hyperv/hyperv_private.h"

#include "cpu/little_endian.h"
#include "sim/assert.h"

#include <string.h>

enum {
    MSR_CONTROL = 0x40000080,
    MSR_VERSION = 0x40000081,
    MSR_EVENT_PAGE = 0x40000082,
    MSR_MESSAGE_PAGE = 0x40000083,
    MSR_END_OF_MESSAGE = 0x40000084,
    MSR_SOURCES = 0x40000090,
};
#define SOURCE_MASKED   (1u << 16)
#define SOURCE_AUTO_EOI (1u << 17)
#define SOURCE_POLLED   (1u << 18)
#define VECTOR_FIRST    16u

enum { SLOT_SIZE = 4, SLOT_FLAGS = 5, SLOT_PAYLOAD = 16, SLOT_BYTES = 256 };
#define FLAG_PENDING 1u

void hyperv_synic_reset(struct hyperv_processor *processor)
{
    for (uint32_t i = 0; i < HYPERV_SOURCES; i++) {
        processor->sources[i] = SOURCE_MASKED;
    }
}

void hyperv_synic_interrupt(const struct hyperv *hyperv, uint32_t processor, uint32_t source)
{
    uint64_t msr = hyperv->processors[processor].sources[source];
    if ((msr & (SOURCE_MASKED | SOURCE_POLLED)) == 0) {
        hyperv->with.interrupt(hyperv->with.board, processor, (uint8_t)msr);
    }
}

bool hyperv_ends_by_itself(const struct hyperv *hyperv, uint32_t processor, uint8_t vector)
{
    for (uint32_t i = 0; i < HYPERV_SOURCES; i++) {
        uint64_t msr = hyperv->processors[processor].sources[i];
        if ((msr & (SOURCE_MASKED | SOURCE_AUTO_EOI | UINT8_MAX)) == (SOURCE_AUTO_EOI | vector)) {
            return true;
        }
    }
    return false;
}

/* Finds a source's slot in a message or event page. Returns false if the page is not in use. */
static bool find_slot(const struct hyperv *hyperv, const struct hyperv_processor *processor,
                      uint64_t page, uint32_t source, struct gpa *out)
{
    if ((processor->control & HYPERV_ENABLED) == 0 || !hyperv_page(hyperv, page, out)) {
        return false;
    }
    out->v += (uint64_t)source * SLOT_BYTES;
    return true;
}

static void fetch(const struct hyperv *hyperv, struct gpa at, void *out, uint32_t count)
{
    bool fetched = guest_mmu_dma_read(hyperv->with.memory, at, out, count);
    SIM_ASSERT(fetched);
}

/* ---- messages ---- */

bool hyperv_synic_offer(const struct hyperv *hyperv, const struct hyperv_message *message)
{
    const struct hyperv_processor *processor = &hyperv->processors[message->processor];
    uint8_t slot[SLOT_BYTES];
    struct gpa at;
    if (!find_slot(hyperv, processor, processor->message_page, message->source, &at)) {
        return false;
    }
    fetch(hyperv, at, slot, SLOT_PAYLOAD);
    if (get_le32(slot) != 0) {
        slot[SLOT_FLAGS] |= FLAG_PENDING;
        hyperv_store(hyperv, (struct gpa){at.v + SLOT_FLAGS}, slot + SLOT_FLAGS, 1);
        return false;
    }
    memset(slot, 0, SLOT_PAYLOAD);
    put_le32(slot, message->type);
    slot[SLOT_SIZE] = message->bytes;
    memcpy(slot + SLOT_PAYLOAD, message->payload, message->bytes);
    hyperv_store(hyperv, at, slot, SLOT_PAYLOAD + message->bytes);
    hyperv_synic_interrupt(hyperv, message->processor, message->source);
    return true;
}

void hyperv_deliver(struct hyperv *hyperv, uint32_t processor)
{
    uint32_t kept = 0, busy = 0;
    hyperv_time_deliver(hyperv, processor);
    for (uint32_t i = 0; i < hyperv->queued; i++) {
        const struct hyperv_message *message = &hyperv->queue[i];
        if (message->processor == processor && (busy >> message->source & 1) == 0) {
            if (hyperv_synic_offer(hyperv, message)) {
                continue;
            }
            busy |= 1u << message->source;
        }
        if (kept != i) {
            hyperv->queue[kept] = *message;
        }
        kept++;
    }
    hyperv->queued = kept;
}

bool hyperv_post(struct hyperv *hyperv, uint32_t processor, uint32_t source, uint32_t type,
                 const void *payload, uint32_t bytes)
{
    SIM_ASSERT(type != 0);
    SIM_ASSERT(bytes <= HYPERV_PAYLOAD_MAX);
    if (processor >= hyperv->with.processors || source >= HYPERV_SOURCES ||
        hyperv->queued == HYPERV_QUEUE_MAX) {
        return false;
    }
    struct hyperv_message *message = &hyperv->queue[hyperv->queued++];
    *message = (struct hyperv_message){.processor = (uint8_t)processor,
                                       .source = (uint8_t)source,
                                       .bytes = (uint8_t)bytes,
                                       .type = type};
    if (bytes > 0) {
        memcpy(message->payload, payload, bytes);
    }
    hyperv_deliver(hyperv, processor);
    return true;
}

/* ---- events ---- */

bool hyperv_signal(struct hyperv *hyperv, uint32_t processor, uint32_t source, uint32_t flag)
{
    struct gpa at;
    uint8_t flags, bit = (uint8_t)(1u << flag % 8);
    if (processor >= hyperv->with.processors || source >= HYPERV_SOURCES ||
        flag >= HYPERV_EVENT_FLAGS) {
        return false;
    }
    const struct hyperv_processor *target = &hyperv->processors[processor];
    if (!find_slot(hyperv, target, target->event_page, source, &at)) {
        return false;
    }
    at.v += flag / 8;
    fetch(hyperv, at, &flags, 1);
    if ((flags & bit) == 0) {
        flags |= bit;
        hyperv_store(hyperv, at, &flags, 1);
        hyperv_synic_interrupt(hyperv, processor, source);
    }
    return true;
}

/* ---- MSRs ---- */

enum x86_msr_answer hyperv_synic_read(const struct hyperv_processor *processor, uint32_t number,
                                      uint64_t *out)
{
    if (number - MSR_SOURCES < HYPERV_SOURCES) {
        *out = processor->sources[number - MSR_SOURCES];
        return X86_MSR_DONE;
    }
    switch (number) {
    case MSR_CONTROL:
        *out = processor->control;
        return X86_MSR_DONE;
    case MSR_VERSION:
        *out = 1;
        return X86_MSR_DONE;
    case MSR_EVENT_PAGE:
        *out = processor->event_page;
        return X86_MSR_DONE;
    case MSR_MESSAGE_PAGE:
        *out = processor->message_page;
        return X86_MSR_DONE;
    case MSR_END_OF_MESSAGE:
        *out = 0;
        return X86_MSR_DONE;
    default:
        return X86_MSR_UNKNOWN;
    }
}

/* Writes a page MSR, and zeroes the page if it is newly enabled or has moved. */
static void set_page(const struct hyperv *hyperv, uint64_t *msr, uint64_t value)
{
    static const uint8_t zeros[MMU_PAGE_BYTES];
    struct gpa before, page;
    bool was_used = hyperv_page(hyperv, *msr, &before);
    *msr = value;
    if (hyperv_page(hyperv, value, &page) && (!was_used || page.v != before.v)) {
        hyperv_store(hyperv, page, zeros, sizeof zeros);
    }
}

enum x86_msr_answer hyperv_synic_write(struct hyperv *hyperv, uint32_t processor, uint32_t number,
                                       uint64_t value)
{
    struct hyperv_processor *own = &hyperv->processors[processor];
    if (number - MSR_SOURCES < HYPERV_SOURCES) {
        if ((value & (SOURCE_MASKED | SOURCE_POLLED)) == 0 && (uint8_t)value < VECTOR_FIRST) {
            return X86_MSR_REFUSED;
        }
        own->sources[number - MSR_SOURCES] = value;
        return X86_MSR_DONE;
    }
    switch (number) {
    case MSR_CONTROL:
        own->control = value;
        break;
    case MSR_EVENT_PAGE:
        set_page(hyperv, &own->event_page, value);
        break;
    case MSR_MESSAGE_PAGE:
        set_page(hyperv, &own->message_page, value);
        break;
    case MSR_END_OF_MESSAGE:
        break;
    default:
        return X86_MSR_UNKNOWN;
    }
    hyperv_deliver(hyperv, processor);
    return X86_MSR_DONE;
}

/* ---- state ---- */

void hyperv_synic_save(const struct hyperv *hyperv, struct state_writer *writer)
{
    for (uint32_t i = 0; i < hyperv->with.processors; i++) {
        const struct hyperv_processor *processor = &hyperv->processors[i];
        state_put_u64(writer, processor->control);
        state_put_u64(writer, processor->event_page);
        state_put_u64(writer, processor->message_page);
        for (uint32_t source = 0; source < HYPERV_SOURCES; source++) {
            state_put_u64(writer, processor->sources[source]);
        }
    }
    state_put_u32(writer, hyperv->queued);
    for (uint32_t i = 0; i < hyperv->queued; i++) {
        const struct hyperv_message *message = &hyperv->queue[i];
        state_put_u8(writer, message->processor);
        state_put_u8(writer, message->source);
        state_put_u32(writer, message->type);
        state_put_bytes(writer, message->payload, message->bytes);
    }
}

static bool load_message(const struct hyperv *hyperv, struct state_reader *reader,
                         struct hyperv_message *out)
{
    uint32_t bytes = 0;
    out->processor = state_get_u8(reader);
    out->source = state_get_u8(reader);
    out->type = state_get_u32(reader);
    const uint8_t *payload = state_get_bytes(reader, &bytes);
    if (out->processor >= hyperv->with.processors || out->source >= HYPERV_SOURCES ||
        out->type == 0 || bytes > HYPERV_PAYLOAD_MAX) {
        return false;
    }
    out->bytes = (uint8_t)bytes;
    if (bytes > 0) {
        memcpy(out->payload, payload, bytes);
    }
    return true;
}

void hyperv_synic_load(struct hyperv *hyperv, struct state_reader *reader)
{
    for (uint32_t i = 0; i < hyperv->with.processors; i++) {
        struct hyperv_processor *processor = &hyperv->processors[i];
        processor->control = state_get_u64(reader);
        processor->event_page = state_get_u64(reader);
        processor->message_page = state_get_u64(reader);
        for (uint32_t source = 0; source < HYPERV_SOURCES; source++) {
            processor->sources[source] = state_get_u64(reader);
        }
    }
    uint32_t count = state_get_u32(reader);
    for (hyperv->queued = 0; hyperv->queued < count; hyperv->queued++) {
        if (count > HYPERV_QUEUE_MAX ||
            !load_message(hyperv, reader, &hyperv->queue[hyperv->queued])) {
            reader->failed = true;
            return;
        }
    }
}
