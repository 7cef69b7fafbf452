/* testbed/agents/agent_profile.c - finds the busiest program of a guest, by sampling the running
 * threads. It only reads the guest's memory, and so changes no bit of the run. */
#include "testbed/agents/agents_private.h"

#include "testbed/agents/linux_thread.h"

#include <string.h>

/* The work between two samples. It is no multiple of the guest's timer tick. */
#define SAMPLE_NS    (1013 * SIM_US)
#define PROGRAMS_MAX 64U

struct profile_entry {
    enum guest_worker worker;
    uint32_t service;
    char name[LINUX_NAME_BYTES];
    sim_time busy_ns;
};

/* Returns the only service whose `ready` is being tried, or SIM_NONE if there is none, or if a
 * process outside the services may as well belong to another probe or to a command. */
static uint32_t only_probed_service(const struct agent *agent)
{
    uint32_t found = SIM_NONE, count = 0;
    for (uint32_t i = 0; i < agent->vm->guest.program_count; i++) {
        if (agent->services[i].is_probed) {
            found = i;
            count++;
        }
    }
    return count == 1 && agent->jobs == NULL ? found : SIM_NONE;
}

static struct profile_entry classify(const struct agent *agent, const struct running_thread *thread)
{
    struct profile_entry entry = {.worker = GUEST_WORKER_SERVICE,
                                  .service = linux_thread_service(thread)};
    bool is_program = linux_thread_program(thread, entry.name);
    if (entry.service >= agent->vm->guest.program_count) {
        entry.service = is_program ? only_probed_service(agent) : SIM_NONE;
        entry.worker = entry.service != SIM_NONE ? GUEST_WORKER_PROBE : GUEST_WORKER_OTHER;
    }
    return entry;
}

/* Counts a sample. A new program takes the place of the least busy one. */
static void add_sample(struct profile_entry *profile, struct profile_entry sample)
{
    struct profile_entry *least = profile;
    for (struct profile_entry *each = profile; each < profile + PROGRAMS_MAX; each++) {
        if (each->worker == sample.worker && each->service == sample.service &&
            strcmp(each->name, sample.name) == 0) {
            each->busy_ns += SAMPLE_NS;
            return;
        }
        least = each->busy_ns < least->busy_ns ? each : least;
    }
    *least = sample;
    least->busy_ns = SAMPLE_NS;
}

void agent_worked(struct agent *agent, struct guest_mmu *memory, uint32_t processors, sim_time ns)
{
    agent->unsampled_ns += agent->is_booting ? 0 : ns;
    if (agent->unsampled_ns < SAMPLE_NS) {
        return;
    }
    agent->unsampled_ns -= SAMPLE_NS;
    if (agent->profile == NULL) {
        agent->profile = arena_alloc(&agent->all->arena, PROGRAMS_MAX * sizeof *agent->profile);
    }
    const struct linux_kernel *kernel = agent_kernel(agent, memory);
    for (uint32_t i = 0; kernel != NULL && i < processors; i++) {
        uint64_t base = kernel->symbols[LINUX_PER_CPU_OFFSETS] + (sizeof(uint64_t) * i);
        const struct x86_thread on = {.memory = memory,
                                      .kernel_gs_base = linux_kernel_word(memory, base)};
        const struct running_thread thread = linux_thread_on(kernel, &on);
        if (thread.id != 0) { /* Thread 0 is the idle loop. */
            add_sample(agent->profile, classify(agent, &thread));
        }
    }
}

void agents_say_busiest(struct agents *agents)
{
    char name[RECORD_TEXT_MAX + 1];
    recorder_want(agents->recorder, agents->record_base + GUEST_BUSIEST);
    for (const struct agent *agent = agents->first; agent != NULL; agent = agent->next) {
        struct profile_entry busiest = {0};
        for (uint32_t i = 0; agent->profile != NULL && i < PROGRAMS_MAX; i++) {
            busiest = agent->profile[i].busy_ns > busiest.busy_ns ? agent->profile[i] : busiest;
        }
        if (busiest.busy_ns > 0) {
            agents_say(agents, GUEST_BUSIEST, agent->origin,
                       (const int64_t[]){busiest.worker, (int32_t)busiest.service, busiest.busy_ns},
                       agent_clean(busiest.name, strlen(busiest.name), name));
        }
    }
}
