/* vm/guest/cpu_waits.h - tells the judge when a guest is short of CPU time.
 *
 * For example, a guest that gets a tenth of the time that it needs waits for 90 ms after each period
 * of 10 ms (guest_cpu.h). Each wait that is longer than a period gives a record, which does not enter
 * the run's hash. Waits that a throttle, paging or a stop of the VM explains give none.
 *
 * A guest's sum of stolen time is lost with the guest. So model guests and PCs also report what has
 * been added to the sum whenever they stop or crash, without the waits of post-copy. */
#ifndef ORRERY_VM_CPU_WAITS_H
#define ORRERY_VM_CPU_WAITS_H

#include "rt/record_list.h"
#include "sim/machine/machine.h"
#include "sim/recording/recorder.h"

struct guest;
struct guest_cpu;

/* clang-format off */
#define CPU_WAIT_RECORD_LIST(KIND, FIELD)                                                          \
    KIND(CPU_WAITED, cpu_waited, "cpu.waited", FIELD(worked, NS) FIELD(waited, NS),                \
         "A model guest has waited longer for CPU time than it had worked before.", .detail = true) \
    KIND(CPU_STOLEN, cpu_stolen, "cpu.stolen", FIELD(ran, NS) FIELD(stolen, NS),                   \
         "A guest has stopped, and was denied time since it last started or resumed.", .detail = true)
/* clang-format on */

enum cpu_wait_record { RECORD_CONSTANTS(CPU_WAIT_RECORD_LIST) CPU_WAIT_RECORD_KINDS };
RECORD_STRUCTS(CPU_WAIT_RECORD_LIST)
extern const struct record_kind cpu_wait_record_kinds[CPU_WAIT_RECORD_KINDS];

struct cpu_waits {
    struct recorder *recorder; /* NULL if the waits are not reported. */
    uint32_t kind, origin;
    bool was_stopped; /* The VM has stood still since the last wait ended. */
    bool was_limited; /* A throttle or paging took most of the time when the last wait ended. */
};

/* The time since a guest last started or resumed. */
struct cpu_run {
    bool is_open;
    sim_time from, stolen_before_ns;
};

/* Follows the news of the guest's machine. Call it before guest_cpu_reset. `recorder` may be NULL. */
void cpu_run_follow(struct cpu_run *run, const struct guest_cpu *cpu, enum machine_news news,
                    struct recorder *recorder);
/* Makes the guest report its waits as those of the VM `origin`. The recorder has to have the kind. */
void guest_report_cpu_waits(struct guest *guest, struct recorder *recorder, uint32_t origin);
/* Reports the wait that ends now. Call it before guest_cpu_open. */
void cpu_waits_report(struct cpu_waits *waits, const struct guest_cpu *cpu);

#endif
