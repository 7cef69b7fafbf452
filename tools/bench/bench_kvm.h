/* tools/bench/bench_kvm.h - compares the CPU time of work under KVM with that of the same work in the host.
 *
 * scenarios/bench/kvm.yaml does both in one run, and prints the line "mark" between its phases. */
#ifndef ORRERY_TOOLS_BENCH_KVM_H
#define ORRERY_TOOLS_BENCH_KVM_H

#include "sim/recording/recorder.h"

/* The moments of the run, in their order. The end of the host's gzip is the start of QEMU. */
enum bench_kvm_mark {
    BENCH_KVM_START,
    BENCH_KVM_HOST_UP,
    BENCH_KVM_HOST_GZIP,
    BENCH_KVM_QEMU,
    BENCH_KVM_GUEST_UP,
    BENCH_KVM_GUEST_GZIP,
    BENCH_KVM_END,
    BENCH_KVM_MARKS
};

struct bench_kvm {
    uint32_t count;
    double cpu_s[BENCH_KVM_MARKS];
};

/* Notes the marks of a run that is about to begin. */
void bench_kvm_listen(struct bench_kvm *marks, struct recorder *recorder);
/* Returns the guest's CPU time for the boot or for gzip, divided by the host's; or 0 if a mark is missing. */
double bench_kvm_factor(const struct bench_kvm *marks, bool of_boot);

#endif
