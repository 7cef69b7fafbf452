/* cpu/hyperv/hyperv.h - the interface that Hyper-V shows a guest: CPUID, MSRs, hypercalls, reference
 * time, and for each processor a synthetic interrupt controller (SynIC) and four timers.
 *
 *     guest ── post message, signal event ──► struct hyperv_parent (VMBus)
 *     guest ◄── local APIC ◄── SynIC: message page, event page ◄── hyperv_post, hyperv_signal, timers
 *
 *  H1. The hypervisor's pages are guest RAM, written by DMA, so they are dirty-logged and
 *      migrate. A message, event or time page outside RAM counts as disabled.
 *  H2. Messages for one source of one processor arrive in the order in which they were posted.
 *  H3. Reference time is the guest's clock in units of 100 ns. It stops while the VM is paused.
 *  H4. No timer expires early. A periodic one skips the periods that it has missed.
 *  H5. The hypercall page is an overlay: it may be placed anywhere, a store to it raises #GP,
 *      and the covered content reappears when it is removed. Over RAM it is swapped with the
 *      guest's page (H1).
 *
 * Spec: Hypervisor Top Level Functional Specification (TLFS), "Timers" and "Inter-Partition
 * Communication". */
#ifndef ORRERY_CPU_HYPERV_H
#define ORRERY_CPU_HYPERV_H

#include "cpu/x86/x86.h"

#define HYPERV_PAYLOAD_MAX 240u
#define HYPERV_SOURCES     16u
#define HYPERV_EVENT_FLAGS 2048u
#define HYPERV_QUEUE_MAX   256u /* messages that wait for a slot, of all processors together */
#define HYPERV_TEST_PORT   0x3000u

struct hyperv;

enum hyperv_status {
    HYPERV_SUCCESS = 0,
    HYPERV_INVALID_CODE = 2,
    HYPERV_INVALID_INPUT = 3,
    HYPERV_INVALID_ALIGNMENT = 4,
    HYPERV_INVALID_PARAMETER = 5,
    HYPERV_INVALID_PORT = 0x11,
    HYPERV_INVALID_CONNECTION = 0x12,
    HYPERV_INSUFFICIENT_BUFFERS = 0x13,
    HYPERV_INVALID_SYNIC_STATE = 0x18,
};

/* ---- the parent partition ---- */

/* The handlers of a guest's hypercalls. They are called within board_run. */
struct hyperv_parent {
    enum hyperv_status (*message)(void *context, uint32_t connection, uint32_t type,
                                  const uint8_t *payload, uint32_t bytes);
    enum hyperv_status (*event)(void *context, uint32_t connection, uint32_t flag);
};
void hyperv_connect(struct hyperv *hyperv, const struct hyperv_parent *parent, void *context);
/* Posts a message to the guest. If the slot is busy, the message waits in a queue that is part
 * of the saved state. Returns false if there is no such processor or source, or the queue is
 * full. */
bool hyperv_post(struct hyperv *hyperv, uint32_t processor, uint32_t source, uint32_t type,
                 const void *payload, uint32_t bytes);
/* Sets an event flag, and interrupts the processor if the flag was clear. Returns false if there
 * is no such processor, source or flag, or no event page. */
bool hyperv_signal(struct hyperv *hyperv, uint32_t processor, uint32_t source, uint32_t flag);
/* Returns the reference time, in units of 100 ns. It never goes back. */
uint64_t hyperv_reference_time(const struct hyperv *hyperv);

/* ---- the board ---- */

struct hyperv_options {
    uint32_t processors;
    uint64_t clock_hz;
    struct guest_mmu *memory; /* borrowed */
    uint64_t (*cycles)(void *board);
    /* Returns the cycle that RDTSC would show, during an MSR read. With several processors it
     * can be ahead of `cycles`. */
    uint64_t (*stamp)(void *board);
    /* Sends an edge-triggered interrupt to the processor's local APIC. */
    void (*interrupt)(void *board, uint32_t processor, uint8_t vector);
    void *board;
};
struct hyperv *hyperv_new(const struct hyperv_options *options);
void hyperv_free(struct hyperv *hyperv);

void hyperv_cpuid(const struct hyperv *hyperv, uint32_t leaf, struct x86_cpuid *answer);
enum x86_msr_answer hyperv_read_msr(const struct hyperv *hyperv, uint32_t processor,
                                    uint32_t number, uint64_t *out);
enum x86_msr_answer hyperv_write_msr(struct hyperv *hyperv, uint32_t processor, uint32_t number,
                                     uint64_t value);
enum hyperv_status hyperv_call(struct hyperv *hyperv, const struct x86_hypercall *call);
/* Serves a load from an address outside RAM. Returns false if the hypercall page is not there. */
bool hyperv_overlay_read(const struct hyperv *hyperv, struct gpa gpa, uint32_t bytes,
                         uint32_t *out);
/* Handles a write to HYPERV_TEST_PORT. */
void hyperv_test_command(struct hyperv *hyperv, uint32_t command);

/* Returns whether a vector belongs to an auto-EOI source of the processor. */
bool hyperv_ends_by_itself(const struct hyperv *hyperv, uint32_t processor, uint8_t vector);
/* Delivers waiting messages to the slots that have become free. Call it after an EOI. */
void hyperv_deliver(struct hyperv *hyperv, uint32_t processor);
/* Fires a processor's due timers. Returns the cycle of the next expiry, or UINT64_MAX. */
uint64_t hyperv_advance(struct hyperv *hyperv, uint32_t processor);

void hyperv_save(const struct hyperv *hyperv, struct state_writer *writer);
void hyperv_load(struct hyperv *hyperv, struct state_reader *reader);
/* Saves the RAM that the hypercall page covers, as the last section of the board's state. The
 * section is omitted if that RAM is all zeroes. */
void hyperv_overlay_save(const struct hyperv *hyperv, struct state_writer *writer);
void hyperv_overlay_load(struct hyperv *hyperv, struct state_reader *reader);

#endif
