#include "testbed/run/observers/run_samples.h"

#include "cluster/migration/migration_status.h"
#include "nic/runtime/rt_streams.h"
#include "records/transfer_records.h"
#include "san/disk/disk.h"
#include "san/disk/disk_load.h"
#include "sim/assert.h"

#include <stdlib.h>

/* What the instance of a VM that ran last had done when it was looked at. */
struct vm_seen {
    sim_time work_ns;
    uint64_t stores;
};

struct node_seen {
    sim_time busy_ns;
    uint64_t memory_used_bytes;
};

struct run_samples {
    struct world *world;
    struct link_statistics
        *links; /* two for each link of the scenario: what it sends, what it receives */
    struct vm_seen *vms;
    struct node_seen *nodes;
    struct disk_statistics *disks;
    uint32_t transfer_base; /* the number of the first kind of transfer_records.h */
    sim_time last, next, interval_ns;
    uint32_t instants, records; /* since the interval was doubled */
};

static void *take(size_t count, size_t bytes)
{
    void *memory = calloc(count > 0 ? count : 1, bytes);
    SIM_ASSERT(memory != NULL);
    return memory;
}

struct run_samples *run_samples_new(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    struct run_samples *samples = take(1, sizeof *samples);
    SIM_ASSERT(sim_now(world->sim) == 0);
    samples->world = world;
    samples->links = take((size_t)scenario_wire_count(scenario) * 2, sizeof *samples->links);
    samples->vms = take(scenario->vm_count, sizeof *samples->vms);
    samples->nodes = take(scenario->node_count, sizeof *samples->nodes);
    samples->disks = take(scenario->disk_count, sizeof *samples->disks);
    samples->interval_ns = RUN_SAMPLES_FIRST_NS;
    samples->next = RUN_SAMPLES_FIRST_NS;
    for (uint32_t kind = RUN_SAMPLE_LINK; kind <= RUN_SAMPLE_DISK; kind++) {
        recorder_want(world->recorder, world->record_base + kind);
    }
    __extension__ static const struct record_kind kinds[] = {RECORD_ROWS(TRANSFER_RECORD_LIST)};
    samples->transfer_base = recorder_add_kinds(world->recorder, kinds, TRANSFER_RECORDS);
    for (uint32_t kind = 0; kind < TRANSFER_RECORDS; kind++) {
        recorder_want(world->recorder, samples->transfer_base + kind);
    }
    return samples;
}

void run_samples_free(struct run_samples *samples)
{
    free(samples->links);
    free(samples->vms);
    free(samples->nodes);
    free(samples->disks);
    free(samples);
}

sim_time run_samples_next(const struct run_samples *samples)
{
    return samples->next;
}

static void say(struct run_samples *samples, enum run_record kind, uint32_t origin,
                const int64_t *values)
{
    world_say(samples->world, kind, origin, 0, values, "");
    samples->records++;
}

static void take_link(struct run_samples *samples, struct link *link, struct link_statistics *seen,
                      sim_time interval_ns)
{
    struct link_statistics now = link_statistics(link);
    int64_t queue_peak = (int64_t)link_take_queue_peak(link);
    if (now.frames_delivered != seen->frames_delivered || now.frames_lost != seen->frames_lost ||
        queue_peak != 0) {
        int64_t moved[FRAME_TRAFFICS];
        for (uint32_t i = 0; i < FRAME_TRAFFICS; i++) {
            moved[i] = (int64_t)(now.bytes_of[i] - seen->bytes_of[i]);
        }
        const int64_t values[] = {interval_ns,
                                  moved[FRAME_OF_MIGRATION],
                                  moved[FRAME_OF_STORAGE],
                                  moved[FRAME_OF_CLUSTER],
                                  moved[FRAME_OF_CLIENTS] + moved[FRAME_OF_HTTP],
                                  queue_peak,
                                  (int64_t)(now.frames_lost - seen->frames_lost),
                                  moved[FRAME_OF_HTTP]};
        say(samples, RUN_SAMPLE_LINK, link_origin(link), values);
    }
    *seen = now;
}

/* The guest of an instance that was moved goes on from what it had done; one that was booted again begins anew. */
static void take_vm(struct run_samples *samples, uint32_t vm, sim_time interval_ns)
{
    const struct vm_spec *spec = &samples->world->vm_specs[vm];
    struct vm_host *host = vm_world_ran_last(&samples->world->vms, spec);
    struct vm_instance *instance = host != NULL ? vm_host_find(host, spec->name) : NULL;
    struct vm_seen *seen = &samples->vms[vm];
    if (instance == NULL || vm_instance_state(instance) == VM_LOADED) {
        return;
    }
    struct guest_statistics guest;
    vm_instance_statistics(instance, &guest);
    if (guest.work_ns < seen->work_ns || guest.stores < seen->stores) {
        *seen = (struct vm_seen){0};
    }
    sim_time done_ns = guest.work_ns - seen->work_ns;
    uint64_t stores = guest.stores - seen->stores;
    if (done_ns != 0 || stores != 0) {
        say(samples, RUN_SAMPLE_VM, spec->origin,
            (const int64_t[]){vm_instance_number(instance), interval_ns, done_ns, (int64_t)stores});
    }
    *seen = (struct vm_seen){guest.work_ns, guest.stores};
}

struct sender {
    struct run_samples *samples;
    uint32_t origin;
    sim_time interval_ns;
};

/* Records the progress of a migration's round and streams, at full size in a scaled run. */
static void take_transfer(void *context, const struct migration_status *status)
{
    const struct sender *sender = context;
    struct run_samples *samples = sender->samples;
    struct recorder *recorder = samples->world->recorder;
    const int64_t scale = samples->world->scenario->divisor;
    RECORD(recorder, samples->transfer_base + TRANSFER_ROUND, sender->origin, 0, "",
           (int64_t)status->request, status->round, (int64_t)status->sent_pages * scale,
           status->threshold_ns, (int64_t)status->carried_pages * scale);
    samples->records++;
    for (uint32_t i = 0; i < MIGRATION_STREAMS_MAX; i++) {
        const struct tcp_connection *connection =
            status->streams[i] != NULL ? rt_streams_connection(status->streams[i]) : NULL;
        if (connection == NULL) {
            continue;
        }
        struct tcp_statistics statistics;
        uint16_t port;
        uint32_t address;
        tcp_statistics(connection, &statistics);
        rt_streams_describe(status->streams[i], &port, &address);
        RECORD(recorder, samples->transfer_base + TRANSFER_STREAM, sender->origin, 0, "",
               (int64_t)status->request, i + 1, sender->interval_ns, (int64_t)tcp_flow(connection),
               address, (int64_t)statistics.acknowledged_bytes * scale);
        samples->records++;
    }
}

static void take_node(struct run_samples *samples, uint32_t node, sim_time interval_ns)
{
    const struct world_machine *m = &samples->world->nodes[node];
    const struct node_seen now = {
        .busy_ns = task_host_busy_ns(m->tasks),
        .memory_used_bytes = host_memory_bytes(m->memory) - host_memory_free_bytes(m->memory),
    };
    struct node_seen *seen = &samples->nodes[node];
    if (now.busy_ns != seen->busy_ns || now.memory_used_bytes != seen->memory_used_bytes) {
        say(samples, RUN_SAMPLE_NODE, m->origin,
            (const int64_t[]){interval_ns, now.busy_ns - seen->busy_ns,
                              (int64_t)now.memory_used_bytes});
    }
    if (m->migration != NULL) {
        migration_status_each(m->migration, take_transfer,
                              &(struct sender){samples, m->origin, interval_ns});
    }
    *seen = now;
}

static void take_disk(struct run_samples *samples, const struct disk *disk,
                      struct disk_statistics *seen, sim_time interval_ns)
{
    struct disk_statistics now = disk_statistics(disk);
    if (now.busy_ns != seen->busy_ns || now.reads != seen->reads || now.writes != seen->writes) {
        const struct disk_statistics work = {.reads = now.reads - seen->reads,
                                             .writes = now.writes - seen->writes,
                                             .read_bytes = now.read_bytes - seen->read_bytes,
                                             .written_bytes =
                                                 now.written_bytes - seen->written_bytes,
                                             .busy_ns = now.busy_ns - seen->busy_ns};
        /* The model is of full size, and each request of a scaled run stands for many. */
        const sim_time load_ns =
            disk_load_ns(disk_model_of(disk), &work) * samples->world->scenario->divisor;
        const int64_t values[] = {interval_ns,
                                  (int64_t)work.reads,
                                  (int64_t)work.writes,
                                  (int64_t)work.read_bytes,
                                  (int64_t)work.written_bytes,
                                  work.busy_ns,
                                  load_ns < work.busy_ns ? load_ns : work.busy_ns};
        say(samples, RUN_SAMPLE_DISK, disk_origin(disk), values);
    }
    *seen = now;
}

void run_samples_take(struct run_samples *samples)
{
    struct world *world = samples->world;
    sim_time now = sim_now(world->sim);
    sim_time interval_ns = now - samples->last;
    SIM_ASSERT(now <= samples->next);
    if (interval_ns == 0) {
        return;
    }
    for (uint32_t i = 0; i < scenario_wire_count(world->scenario); i++) {
        take_link(samples, world->links[i].from, &samples->links[2 * i], interval_ns);
        if (world->links[i].owns_to) {
            take_link(samples, world->links[i].to, &samples->links[2 * i + 1], interval_ns);
        }
    }
    for (uint32_t i = 0; i < world->scenario->vm_count; i++) {
        take_vm(samples, i, interval_ns);
    }
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        take_node(samples, i, interval_ns);
    }
    for (uint32_t i = 0; i < world->scenario->disk_count; i++) {
        take_disk(samples, world->disks[i].disk, &samples->disks[i], interval_ns);
    }
    samples->last = now;
    if (++samples->instants == RUN_SAMPLES_INSTANTS || samples->records >= RUN_SAMPLES_RECORDS) {
        samples->interval_ns *= 2;
        samples->instants = 0;
        samples->records = 0;
    }
    samples->next = now + samples->interval_ns;
}
