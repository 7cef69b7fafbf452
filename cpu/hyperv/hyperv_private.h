/* cpu/hyperv/hyperv_private.h - shared by the files of cpu/hyperv.
 *
 *     hyperv.c        CPUID, MSRs of the partition, hypercalls      hyperv_synic.c         messages and events
 *     hyperv_time.c   reference time, its page, timers              hyperv_test_device.c   port 3000h
 *     hyperv_overlay.c   the hypercall page */
#ifndef ORRERY_CPU_HYPERV_PRIVATE_H
#define ORRERY_CPU_HYPERV_PRIVATE_H

#include "cpu/hyperv/hyperv.h"

#define HYPERV_TIMERS           4u
#define HYPERV_TEST_CONNECTIONS 256u
/* The enable bit of SCONTROL and of the MSRs that name a page. */
#define HYPERV_ENABLED 1u

struct hyperv_message {
    uint8_t processor, source, bytes;
    uint32_t type;
    uint8_t payload[HYPERV_PAYLOAD_MAX];
};

struct hyperv_timer {
    uint64_t configuration, count; /* the MSRs */
    uint64_t due;                  /* The next expiry in reference time. Valid while enabled. */
    bool owes_message;             /* The expiry message still waits for a free slot. */
    uint64_t expired;              /* The reference time of the last expiry. */
};

struct hyperv_processor {
    uint64_t assist_page, control, event_page, message_page;
    uint64_t sources[HYPERV_SOURCES];
    struct hyperv_timer timers[HYPERV_TIMERS];
};

/* Where the test device sends back what arrives on a connection. */
struct hyperv_echo {
    bool is_open;
    uint8_t processor, source;
};
enum hyperv_echo_kind { HYPERV_ECHO_MESSAGES, HYPERV_ECHO_EVENTS, HYPERV_ECHO_KINDS };

struct hyperv {
    struct hyperv_options with;
    const struct hyperv_parent *parent; /* NULL until hyperv_connect. */
    void *parent_context;
    uint64_t guest_id, hypercall_page, time_page;
    uint8_t covered[MMU_PAGE_BYTES]; /* the RAM below the hypercall page (H5) */
    uint64_t invariant_control;
    bool time_stamp_was_set; /* The guest wrote the TSC, so it no longer gives reference time. */
    uint32_t queued;
    struct hyperv_message queue[HYPERV_QUEUE_MAX]; /* the oldest first */
    struct hyperv_echo echoes[HYPERV_ECHO_KINDS][HYPERV_TEST_CONNECTIONS];
    struct hyperv_processor processors[];
};

/* Finds the page that an MSR value names. Returns false if it is disabled or outside RAM (H1). */
SIM_CHECKED bool hyperv_page(const struct hyperv *hyperv, uint64_t msr, struct gpa *out);
/* Writes into a page that hyperv_page has found. */
void hyperv_store(const struct hyperv *hyperv, struct gpa at, const void *bytes, uint32_t count);

/* ---- hyperv_overlay.c ---- */
enum x86_msr_answer hyperv_overlay_write_msr(struct hyperv *hyperv, uint64_t value);
/* Sets the MSR even if it is locked, and moves the page. */
void hyperv_overlay_place(struct hyperv *hyperv, uint64_t msr);
/* Has the MMU refuse stores to the page that the MSR names. */
void hyperv_overlay_guard(const struct hyperv *hyperv);

/* ---- hyperv_synic.c ---- */
void hyperv_synic_reset(struct hyperv_processor *processor);
enum x86_msr_answer hyperv_synic_read(const struct hyperv_processor *processor, uint32_t number,
                                      uint64_t *out);
enum x86_msr_answer hyperv_synic_write(struct hyperv *hyperv, uint32_t processor, uint32_t number,
                                       uint64_t value);
void hyperv_synic_interrupt(const struct hyperv *hyperv, uint32_t processor, uint32_t source);
/* Puts a message into its slot. Returns false if there is no message page, or if the slot is
 * busy, in which case its pending flag is set. */
SIM_CHECKED bool hyperv_synic_offer(const struct hyperv *hyperv,
                                    const struct hyperv_message *message);
void hyperv_synic_save(const struct hyperv *hyperv, struct state_writer *writer);
void hyperv_synic_load(struct hyperv *hyperv, struct state_reader *reader);

/* ---- hyperv_time.c ---- */
enum x86_msr_answer hyperv_time_read(const struct hyperv *hyperv, uint32_t processor,
                                     uint32_t number, uint64_t *out);
enum x86_msr_answer hyperv_time_write(struct hyperv *hyperv, uint32_t processor, uint32_t number,
                                      uint64_t value);
/* Retries the undelivered expiry messages of a processor's timers. */
void hyperv_time_deliver(struct hyperv *hyperv, uint32_t processor);
void hyperv_time_save(const struct hyperv *hyperv, struct state_writer *writer);
void hyperv_time_load(struct hyperv *hyperv, struct state_reader *reader);

/* ---- hyperv_test_device.c ---- */
/* The test device's handlers, whose context is the struct hyperv. They return
 * HYPERV_INVALID_CONNECTION for a connection that is not the test device's. */
extern const struct hyperv_parent hyperv_test_parent;
void hyperv_test_save(const struct hyperv *hyperv, struct state_writer *writer);
void hyperv_test_load(struct hyperv *hyperv, struct state_reader *reader);

#endif
