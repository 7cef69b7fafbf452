/* servers/hypervisors/kvm_state.h - compares the processors, interrupt controllers and clocks of a guest of
 * KVM between the source and the destination of a migration. kvm_handover.c tells it what happens.
 *
 *     source        last #VMEXIT ──► KVM_GET_*
 *                        │               │ handed over
 *                        │ loaded        ▼
 *     destination        │           KVM_SET_* ──► KVM_RUN ──► first VMRUN
 *                        └──────────────────────────────────────────┘
 *
 *  S1. At a vCPU's first KVM_RUN, each field that the source has read since the guest last ran has to
 *      equal what the destination has last set. That finds the mistakes of the hypervisor's program.
 *  S2. At a vCPU's first VMRUN, the simulated processor has to have the registers with which the
 *      source's left that vCPU. That also finds the mistakes of KVM, on both sides.
 *  S3. Two tables in kvm_state.c list all that may differ, with reasons: bits of fields, and what KVM
 *      changes when it completes the instruction of the last exit.
 *  S4. The TSC and kvmclock, as the guest would read them, never go back. They advance by little more
 *      than the time that has passed.
 *  S5. A guest that departs again before it has run has its vCPUs judged by S1. It takes along its last
 *      exits, and the fields of the VM, because QEMU gives the PIT and kvmclock to KVM only when it runs.
 *  S6. Nothing is compared once the hypervisor has given the arrived guest other general registers, as
 *      in a reset. S2 leaves out a vCPU that begins with a start-up IPI or an SMI.
 *
 * Not compared are CPUID, the rate of the TSC, the state of a guest's own guests, a field that the
 * source never reads and the processor does not load, and what KVM's interrupt controllers, timers and
 * other MSRs really hold. report_guest_migrations.c repeats this list. A step of the TSC of up to a second
 * passes if the destination's VM is about as old as the guest: before Linux 6.7, KVM takes such
 * a value for an attempt to synchronize the vCPUs, and keeps its own counter. */
#ifndef ORRERY_TESTBED_KVM_STATE_H
#define ORRERY_TESTBED_KVM_STATE_H

#include "servers/hypervisors/kvm_fields.h"
#include "sim/recording/record.h"

/* The state of one VM, as far as it has been seen. */
struct kvm_state;

/* Reads the guest's physical memory, and returns false if it cannot. */
struct kvm_memory {
    bool (*read)(const void *context, uint64_t address, void *out, size_t bytes);
    const void *context;
};

/* The result of one step of the comparison. The caller zeroes it. */
struct kvm_verdict {
    bool has_compared;
    uint32_t lost;                  /* The fields that differ. */
    char text[RECORD_TEXT_MAX + 1]; /* It describes the first, and names some more. */
    /* These count all steps since the arrival, as in GUEST_STATE_COMPARED. */
    uint32_t handed, loaded, clocks;
};

struct kvm_state *kvm_state_new(sim_time now);
void kvm_state_free(struct kvm_state *state);
void kvm_state_add_vcpu(struct kvm_state *state, uint32_t id, uint32_t descriptor);
/* Returns the id of a vCPU, or SIM_NONE. */
uint32_t kvm_state_vcpu_id(const struct kvm_state *state, uint32_t descriptor);
bool kvm_state_has_run(const struct kvm_state *state);

/* An ioctl of kvm_fields.h. `argument` has KVM_ARGUMENT_BYTES. */
struct kvm_call {
    const struct kvm_request *request;
    uint32_t descriptor;
    const uint8_t *argument;
    sim_time now;
};
/* Notes what KVM has returned. */
void kvm_state_see_get(struct kvm_state *state, const struct kvm_call *call,
                       const struct kvm_memory *memory);
void kvm_state_see_set(struct kvm_state *state, const struct kvm_call *call);
void kvm_state_see_run(struct kvm_state *state, uint32_t descriptor, struct kvm_verdict *verdict);

/* Takes the last exits of a guest that has stopped, from the states of its process. */
void kvm_state_depart(struct kvm_state *state, const struct x86_nested_state *states,
                      uint32_t count, sim_time now, struct kvm_verdict *verdict);
/* Begins the comparison with a guest that has departed, and copies what it needs of that guest. */
void kvm_state_arrive(struct kvm_state *state, const struct kvm_state *source, sim_time now);
/* Returns whether a vCPU of an arrived guest has yet to be entered. */
bool kvm_state_awaits_entry(const struct kvm_state *state);
/* Judges an entry, unless its control block has been entered before. */
void kvm_state_see_entry(struct kvm_state *state, const struct x86_nested_state *entry,
                         sim_time now, const struct kvm_memory *memory,
                         struct kvm_verdict *verdict);

#endif
