#include "vm/guest/cpu_waits.h"

#include "vm/guest/guest_cpu.h"

__extension__ const struct record_kind cpu_wait_record_kinds[CPU_WAIT_RECORD_KINDS] = {
    RECORD_ROWS(CPU_WAIT_RECORD_LIST)};

void cpu_waits_report(struct cpu_waits *waits, const struct guest_cpu *cpu)
{
    /* A wait can outlast the limit that caused it, so the limit of the last wait counts too. */
    const int64_t allowed_ppb =
        cpu->share[GUEST_CPU_HYPERVISOR] * cpu->share[GUEST_CPU_PAGING] / GUEST_CPU_WHOLE;
    const bool is_limited = allowed_ppb <= GUEST_CPU_WHOLE / 2;
    const bool is_explained = is_limited || waits->was_limited || waits->was_stopped;
    waits->was_limited = is_limited;
    waits->was_stopped = false;

    const sim_time waited_ns = machine_now(cpu->machine) - cpu->since;
    if (waited_ns > GUEST_CPU_PERIOD_NS && !is_explained && waits->recorder != NULL &&
        recorder_wants(waits->recorder, waits->kind)) {
        RECORD(waits->recorder, waits->kind, waits->origin, 0, "", GUEST_CPU_PERIOD_NS, waited_ns);
    }
}

void cpu_run_follow(struct cpu_run *run, const struct guest_cpu *cpu, enum machine_news news,
                    struct recorder *recorder)
{
    const sim_time now = sim_now(machine_sim(cpu->machine));
    if (news == MACHINE_POWERED_ON || news == MACHINE_STARTED) {
        *run = (struct cpu_run){
            .is_open = true, .from = now, .stolen_before_ns = guest_cpu_stolen(cpu)};
        return;
    }
    if (!run->is_open) {
        return;
    }

    run->is_open = false;
    /* A crash has reset the machine's clock, so a wait that it interrupts cannot be measured. */
    const sim_time sum_ns = news == MACHINE_CRASHED ? cpu->stolen_ns : guest_cpu_stolen(cpu);
    const sim_time stolen_ns = sum_ns - run->stolen_before_ns;
    if (stolen_ns > 0 && recorder != NULL) {
        const uint32_t kind = recorder_kind_find(recorder, cpu_wait_record_kinds[CPU_STOLEN].name);
        if (kind != SIM_NONE && recorder_wants(recorder, kind)) {
            RECORD(recorder, kind, machine_origin(cpu->machine), 0, "", now - run->from, stolen_ns);
        }
    }
}
