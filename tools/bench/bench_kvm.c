#include "tools/bench/bench_kvm.h"

#include "rt/record_list.h"

#include <string.h>
#include <time.h>

#define MARK_LINE "mark" /* scenarios/bench/kvm.sh prints it. */

static void note_mark(struct bench_kvm *marks)
{
    if (marks->count < BENCH_KVM_MARKS) {
        marks->cpu_s[marks->count] = (double)clock() / CLOCKS_PER_SEC;
    }
    marks->count++;
}

static void hear_line(void *context, const struct record *record)
{
    if (record_says(record, MARK_LINE)) {
        note_mark(context);
    }
}

void bench_kvm_listen(struct bench_kvm *marks, struct recorder *recorder)
{
    *marks = (struct bench_kvm){0};
    recorder_listen(recorder, recorder_kind_find(recorder, "guest.output"), hear_line, marks);
    note_mark(marks);
}

double bench_kvm_factor(const struct bench_kvm *marks, bool of_boot)
{
    const double *guest = &marks->cpu_s[of_boot ? BENCH_KVM_QEMU : BENCH_KVM_GUEST_GZIP];
    const double *host = &marks->cpu_s[of_boot ? BENCH_KVM_START : BENCH_KVM_HOST_GZIP];
    return marks->count == BENCH_KVM_MARKS ? (guest[1] - guest[0]) / (host[1] - host[0]) : 0;
}
