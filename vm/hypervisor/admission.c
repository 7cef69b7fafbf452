/* vm/hypervisor/admission.c - waiting for reclaimed memory, and smart paging. */
#include "vm/hypervisor/admission.h"

#include "sim/runtime/rt_side.h"
#include "vm/hypervisor/balloon.h"

#define RESTART_NS (5 * SIM_S)
#define RECLAIM_NS (15 * SIM_S)

static sim_time now_of(const struct vm_host *host)
{
    return sim_now(host->world->net->sim);
}

static uint64_t free_pages(const struct vm_host *host)
{
    return host_memory_free_bytes(host->memory) / PAGE_BYTES;
}

/* Returns the most that a VM's page tables, and the rounding of static memory to large pages,
 * can take. */
static uint64_t overhead_pages(const struct vm_host *host, const struct vm_spec *spec)
{
    uint64_t tables = spec->guest.page_count / MMU_LARGE_PAGES / (MMU_LARGE_PAGES - 1) + 3;
    return (tables / MMU_LARGE_PAGES + 2) * host_memory_grain(host->memory);
}

/* Returns whether the host is keeping memory for a restart of the VM (A2). */
static bool restarts(const struct vm_host *host, const struct vm_spec *spec)
{
    return spec->memory != NULL && spec->memory->restart.host == host &&
           now_of(host) < spec->memory->restart.until &&
           now_of(host) < host->admission.restarts_until;
}

/* The two conditions need no reset, because waiting tasks remove themselves. */
void admission_reset(struct admission *admission)
{
    admission->has_balancer = admission->has_question = false;
    admission->offered_pages = admission->awaited_pages = 0;
    admission->restarts_until = 0;
}

uint64_t admission_assigned_pages(struct vm_instance *instance)
{
    struct rt_vm_memory info = {.assigned = vm_instance_spec(instance)->guest.page_count};
    if (vm_instance_balloon(instance) != NULL) {
        balloon_info(vm_instance_balloon(instance), &info);
    }
    return info.assigned;
}

void admission_keep(struct vm_instance *instance, uint64_t pages)
{
    struct memory_settings *settings = vm_instance_spec(instance)->memory;
    struct vm_host *host = vm_instance_host(instance);
    settings->restart.host = host;
    settings->restart.pages = pages;
    settings->restart.minimum_pages = balloon_limits(vm_instance_balloon(instance))->minimum;
    settings->restart.until = host->admission.restarts_until = now_of(host) + RESTART_NS;
}

void admission_note_death(struct vm_instance *instance)
{
    const struct memory_settings *settings = vm_instance_spec(instance)->memory;
    if (settings != NULL) {
        uint64_t had = admission_assigned_pages(instance);
        admission_keep(instance, had < settings->startup_pages ? had : settings->startup_pages);
    }
}

uint64_t admission_boot_pages(const struct vm_host *host, const struct vm_spec *spec)
{
    const struct memory_settings *settings = spec->memory;
    if (settings == NULL) {
        return spec->guest.page_count;
    }
    bool fits = free_pages(host) >= settings->startup_pages + overhead_pages(host, spec);
    bool pages = !fits && restarts(host, spec) &&
                 settings->restart.pages >= settings->restart.minimum_pages &&
                 settings->restart.pages < settings->startup_pages;
    return pages ? settings->restart.pages : settings->startup_pages;
}

uint64_t admission_room_pages(const struct vm_host *host)
{
    uint64_t offered = host->admission.offered_pages;
    return offered > free_pages(host) ? offered : free_pages(host);
}

uint64_t admission_wanted_pages(const struct vm_host *host)
{
    const struct vm_world *world = host->world;
    uint64_t pages = host->admission.awaited_pages;
    for (uint32_t i = 0; now_of(host) < host->admission.restarts_until && i < world->spec_count;
         i++) {
        pages += restarts(host, &world->specs[i]) ? world->specs[i].memory->restart.pages : 0;
    }
    return pages;
}

bool admission_has_booting_guest(const struct vm_host *host)
{
    for (struct vm_instance *i = host->instances; i != NULL; i = vm_instance_neighbour(i)) {
        struct rt_vm_memory info = {0};
        if (vm_instance_balloon(i) != NULL) {
            balloon_info(vm_instance_balloon(i), &info);
        }
        if (info.driver == RT_BALLOON_STARTING && !info.held) {
            return true;
        }
    }
    return false;
}

bool admission_must_ask(const struct vm_host *host, const struct vm_spec *spec, uint64_t pages)
{
    if (!host->admission.has_balancer || (restarts(host, spec) && free_pages(host) >= pages)) {
        return false;
    }
    return free_pages(host) < pages + overhead_pages(host, spec) + host->admission.awaited_pages;
}

static void ask(struct rt *rt, struct admission *admission)
{
    admission->has_question = true;
    rt_signal_all(rt, &admission->asked);
}

bool admission_await(struct rt *rt, struct vm_host *host, const struct vm_spec *spec,
                     uint64_t pages)
{
    struct admission *admission = &host->admission;
    if (!admission_must_ask(host, spec, pages)) {
        return true;
    }
    if (!rt_side_can_wait(rt)) { /* an order that is carried out at once cannot wait */
        return free_pages(host) >= pages + admission->awaited_pages;
    }
    uint64_t need = pages + overhead_pages(host, spec);
    rt_time deadline = rt_now(rt) + RECLAIM_NS;
    ask(rt, admission);
    if (rt_wait(rt, &admission->answered, deadline) != RT_OK ||
        admission->awaited_pages + need > admission->offered_pages) {
        return free_pages(host) >= pages + admission->awaited_pages;
    }
    admission->awaited_pages += need;
    ask(rt, admission);
    while (free_pages(host) < need && admission->awaited_pages <= admission->offered_pages &&
           rt_wait(rt, &admission->answered, deadline) == RT_OK) {
    }
    admission->awaited_pages -= need;
    if (free_pages(host) < need) {
        return false;
    }
    admission->offered_pages -= need < admission->offered_pages ? need : admission->offered_pages;
    return true;
}
