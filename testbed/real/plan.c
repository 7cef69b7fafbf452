/* testbed/real/plan.c - the machines of a real run, its clock, and its shared memory. */
#include "testbed/real/plan.h"

#include "sim/pages/content_hash.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define NEWS_PIPE_BYTES (1 << 20) /* the most that Linux gives a user by default */

struct mapping {
    struct mapping *next;
    void *memory;
    size_t bytes;
    /* The address of the world's pointer that was redirected here, and its original value. */
    void *place, *private;
};

void *plan_share(struct plan *plan, size_t bytes)
{
    struct mapping *mapping = arena_alloc(&plan->world->arena, sizeof *mapping);
    mapping->bytes = bytes > 0 ? bytes : 1;
    mapping->memory = mmap(NULL, mapping->bytes, PROT_READ | PROT_WRITE,
                           MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    SIM_ASSERT(mapping->memory != MAP_FAILED);
    mapping->next = plan->mappings;
    plan->mappings = mapping;
    return mapping->memory;
}

/* Copies an object to shared memory and redirects the pointer at `place` to it
 * (world_sharing.share). Pointers to the same object stay equal, because a replica points to the
 * same settings as its VM. */
static void move_to_shared(void *context, void *place, size_t bytes)
{
    struct plan *plan = context;
    const struct mapping *earlier = plan->mappings;
    void *private;
    memcpy((void *)&private, place, sizeof private);
    if (private == NULL || bytes == 0) {
        return;
    }
    while (earlier != NULL && earlier->private != private) {
        earlier = earlier->next;
    }
    void *own = memcpy(plan_share(plan, bytes), private, bytes);
    void *shared = earlier != NULL ? *(void *const *)earlier->place : own;
    memcpy(place, (void *)&shared, sizeof shared);
    plan->mappings->place = place;
    plan->mappings->private = private;
}

/* Adds all machines of this kind to the plan, each with its two pipes. Returns false if a pipe
 * cannot be created. */
static bool add_machines(struct plan *plan, enum scenario_part_kind kind)
{
    for (uint32_t i = 0; i < scenario_part_count(plan->world->scenario, kind); i++) {
        SIM_ASSERT(plan->machine_count < PLAN_MACHINES_MAX);
        struct plan_machine *added = &plan->machines[plan->machine_count];
        added->part = (struct scenario_part){kind, i};
        added->machine = world_machine(plan->world, added->part);
        SIM_ASSERT(world_machine_number(plan->world, added->part) == plan->machine_count);
        added->orders[0] = added->orders[1] = added->knocks[0] = added->knocks[1] = -1;
        plan->machine_count++;
        if (pipe2(added->orders, O_CLOEXEC | O_NONBLOCK) != 0 ||
            pipe2(added->knocks, O_CLOEXEC | O_NONBLOCK) != 0) {
            return false;
        }
    }
    return true;
}

bool plan_open(struct plan *plan, struct world *world, const struct real_options *options)
{
    *plan = (struct plan){.world = world, .options = options, .news = {-1, -1}};
    plan->board = plan_share(plan, sizeof *plan->board);
    world_share(world, &(struct world_sharing){move_to_shared, plan});
    if (pipe2(plan->news, O_CLOEXEC) != 0) {
        return false;
    }
    (void)fcntl(plan->news[0], F_SETFL, O_NONBLOCK);
    /* If this fails, writers only block sooner. */
    (void)fcntl(plan->news[0], F_SETPIPE_SZ, NEWS_PIPE_BYTES);
    return add_machines(plan, SCENARIO_NODE) && add_machines(plan, SCENARIO_CLIENT) &&
           add_machines(plan, SCENARIO_CONTROLLER);
}

void plan_close(struct plan *plan)
{
    for (uint32_t end = 0; end < 2; end++) {
        (void)close(plan->news[end]);
        for (uint32_t i = 0; i < plan->machine_count; i++) {
            (void)close(plan->machines[i].orders[end]);
            (void)close(plan->machines[i].knocks[end]);
        }
    }
    for (const struct mapping *m = plan->mappings; m != NULL; m = m->next) {
        if (m->place != NULL) {
            memcpy(m->place, (const void *)&m->private, sizeof m->private);
        }
        (void)munmap(m->memory, m->bytes);
    }
}

static sim_time host_now(void)
{
    struct timespec time;
    (void)clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SIM_S + time.tv_nsec;
}

void plan_begin(struct plan *plan)
{
    plan->board->epoch = host_now();
}

sim_time plan_now(const struct plan *plan)
{
    return host_now() - plan->board->epoch;
}

struct page plan_page_of(struct page_pool *pool, const uint8_t *bytes, uint32_t length)
{
    if (length == PAGE_BYTES) {
        const struct content_hash hash = content_hash_of_page_bytes(pool, bytes);
        if (hash.high == 0) {
            return (struct page){hash.low};
        }
    }
    return page_literal(pool, bytes, length);
}
