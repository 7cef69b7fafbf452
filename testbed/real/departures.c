/* testbed/real/departures.c - compares an instance with one of another process. */
#include "testbed/real/departures.h"

#include "sim/pages/content_hash.h"

struct departure {
    /* The instance's number, or 0 while the digests are being written. */
    _Atomic uint32_t instance;
    struct content_hash state;
    struct content_hash pages[];
};

/* The fields of VM_COMPARED. */
enum { INSTANCE, FROM, PAGES_DIFFER, FIRST_PAGE, STATE_DIFFERS, COMPARABLE };

void departures_share(struct plan *plan)
{
    const struct vm_world *vms = &plan->world->vms;
    plan->departures = (struct departure **)arena_alloc(
        &plan->world->arena, vms->spec_count * sizeof(struct departure *));
    for (uint32_t i = 0; i < vms->spec_count; i++) {
        plan->departures[i] =
            plan_share(plan, sizeof(struct departure) +
                                 vms->specs[i].guest.page_count * sizeof(struct content_hash));
    }
}

static struct departure *departure_of(const struct process *process,
                                      const struct vm_instance *instance)
{
    return process->plan->departures[vm_instance_spec(instance) - process->world->vms.specs];
}

static struct content_hash digest_of_state(const struct vm_instance *instance)
{
    struct state_writer writer;
    state_writer_init(&writer);
    const struct content_hash digest = vm_instance_save(instance, &writer) == VM_OK
                                           ? content_hash_of(writer.bytes, writer.length)
                                           : (struct content_hash){0};
    state_writer_close(&writer);
    return digest;
}

/* Returns the digest of one page, which is the same in every process. */
static struct content_hash digest_of_page(const struct page_pool *pool,
                                          struct vm_instance *instance, uint64_t index)
{
    return content_hash_of_page(pool, vm_memory_peek(vm_instance_memory(instance), index));
}

void departures_note(const struct process *process, struct vm_instance *instance)
{
    struct departure *departure = departure_of(process, instance);
    departure->instance = 0;
    departure->state = digest_of_state(instance);
    for (uint64_t i = 0; i < vm_instance_spec(instance)->guest.page_count; i++) {
        departure->pages[i] = digest_of_page(process->world->pages, instance, i);
    }
    departure->instance = vm_instance_number(instance);
}

void departures_compare(const struct process *process, int64_t *values)
{
    struct vm_instance *instance =
        vm_host_instance(&process->machine->vm_host, (uint32_t)values[INSTANCE]);
    const struct departure *departure = departure_of(process, instance);
    if (values[COMPARABLE] != 0 || values[FROM] == 0 || departure->instance != values[FROM]) {
        return;
    }
    for (uint64_t i = vm_instance_spec(instance)->guest.page_count; i-- > 0;) {
        if (!content_hash_equal(departure->pages[i],
                                digest_of_page(process->world->pages, instance, i))) {
            values[PAGES_DIFFER]++;
            values[FIRST_PAGE] = (int64_t)i;
        }
    }
    values[STATE_DIFFERS] = !content_hash_equal(departure->state, digest_of_state(instance));
    values[COMPARABLE] = departure->instance == values[FROM];
}
