#include "cluster/storage/storage_service.h"

#include "cluster/storage/lun_owner.h"
#include "cluster/storage/storage_parts.h"
#include "rt/thresholds.h"

#include <string.h>

#define TIMEOUT_NS INT64_C(60000000000)

/* ---- disks and LUNs --------------------------------------------------------------------------------------------------------- */

struct lun *storage_lun(struct rt *rt, struct source *source)
{
    if (source->lun == NULL) {
        source->lun = lun_new(rt, source->settings, source->host);
    }
    return source->lun;
}

enum rt_error storage_open_disk(struct rt *rt, struct source *source)
{
    if (source->medium.run != NULL) {
        return RT_OK;
    }
    struct rt_disk *disk = NULL;
    enum rt_error err = rt_disk_open(rt, source->disk, &disk);
    if (err == RT_OK) {
        source->medium = scsi_medium_of_disk(rt, disk, true);
    }
    return err;
}

/* ---- volumes ---------------------------------------------------------------------------------------------------------------- */

struct volume *storage_find_volume(struct storage_service *service, const char *name)
{
    uint32_t low = 0, high = service->settings.volume_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        int order = strcmp(name, service->volumes[middle].settings->name);
        if (order == 0) {
            return &service->volumes[middle];
        }
        if (order < 0) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return NULL;
}

enum rt_error storage_run_on_lun(struct rt *rt, const struct volume *volume,
                                 struct rt_disk_request *request, rt_time deadline)
{
    const struct storage_volume *part = volume->settings;
    uint64_t sector = request->sector;
    if (request->op != RT_DISK_FLUSH &&
        (sector > part->sectors || request->sectors > part->sectors - sector)) {
        return RT_INVALID;
    }
    struct lun *lun = storage_lun(rt, volume->source);
    if (lun == NULL) {
        return RT_NO_MEMORY;
    }
    request->sector += part->first_sector;
    enum rt_error err;
    if (volume->permit != NULL) {
        err = lun_permit_run(rt, volume->permit, request, deadline);
    } else if (request->op == RT_DISK_READ && lun_state(lun) != LUN_OWNED) {
        err = lun_look(rt, lun, request, deadline);
    } else {
        err = lun_run(rt, lun, request, deadline);
    }
    request->sector = sector;
    if (request->allocated_sectors > part->sectors - sector) {
        request->allocated_sectors = part->sectors - sector;
    }
    return err;
}

uint32_t volume_logins(const struct volume *volume)
{
    if (volume->permit != NULL) {
        return lun_permit_logins(volume->permit);
    }
    return volume->source->lun != NULL ? lun_logins(volume->source->lun) : 0;
}

/* ---- workers --------------------------------------------------------------------------------------------------------------- */

#ifdef ORRERY_PLANTS
/* A write that is carried out once more when its user has long gone on. */
struct late {
    struct storage_service *service;
    struct volume *volume;
    struct rt_disk_request request;
    struct rt_slice slice;
};

static void write_late(struct rt *rt, void *context)
{
    struct late *late = context;
    if (rt_sleep_until(rt, rt_now(rt) + 200000000) == RT_OK) {
        (void)!(
            late->volume->source->settings != NULL
                ? storage_run_on_lun(rt, late->volume, &late->request, RT_FOREVER)
                : storage_run_on_volume(late->service, late->volume, &late->request, RT_FOREVER));
    }
    rt_page_unref(rt, late->slice.page);
    rt_free(rt, late);
}

static void do_late(struct storage_service *service, struct volume *volume,
                    const struct rt_disk_request *request)
{
    struct rt_task *task = NULL;
    struct late *late = rt_alloc(service->rt, sizeof *late);
    if (late == NULL || request->slices.count != 1) {
        return;
    }
    *late = (struct late){service, volume, *request, request->slices.items[0]};
    late->request.slices = (struct rt_slices){&late->slice, 1, 1};
    (void)rt_page_ref(service->rt, late->slice.page);
    if (rt_spawn(service->rt, "late", write_late, late, &task) == RT_OK) {
        rt_detach(service->rt, task);
    }
}
#else
#define do_late(service, volume, request) ((void)(service))
#endif

/* A guest's request that was taken from it. */
struct storage_job {
    struct rt_vm_disk_request *request;
    struct volume *volume;
    struct source *source; /* whose worker it needs; the volume may move meanwhile */
    uint64_t generation;   /* of its source, when it was queued */
    rt_time deadline;
    struct storage_job *next; /* at its source, or among the spare ones */
};

/* NULL also where its VM is gone. */
static struct volume *volume_of(struct storage_service *service,
                                const struct rt_vm_disk_request *request)
{
    struct rt_vm_disk_info info;
    if (rt_vm_disk_info(service->rt, request->vm, request->disk, &info) != RT_OK) {
        return NULL;
    }
    struct volume **guess = &service->recent[(uintptr_t)info.source % STORAGE_RECENT_VOLUMES];
    if (*guess == NULL || strcmp(info.source, (*guess)->settings->name) != 0) {
        *guess = storage_find_volume(service, info.source);
    }
    return *guess;
}

/* A shared volume pauses a VM instead of failing its requests. */
static rt_time deadline_for(const struct storage_service *service, const struct volume *volume)
{
    return traits_of(volume).holds_files ? RT_FOREVER
                                         : rt_now(service->rt) + service->settings.timeout_ns;
}

/* Its VM has stood still, so the time-out begins anew. */
RT_BLOCKS static enum rt_error retry(void *context)
{
    const struct storage_job *job = context;
    struct storage_service *service = job->volume->service;
    if (job->volume->closers > 0) {
        return RT_CANCELLED;
    }
    if (volume_of(service, job->request) != job->volume) {
        return RT_NOT_FOUND;
    }
    if (job->request->io.op == RT_DISK_READ) {
        rt_release_all(service->rt, &job->request->io.slices);
    }
    return storage_run_for_guest(job->volume, job->request, deadline_for(service, job->volume));
}

void storage_set_room_waiter(struct storage_service *service, storage_room_waiter *waiter,
                             void *context)
{
    service->room_waiter = waiter;
    service->room_context = context;
}

static void relieve(struct rt *rt, void *context);

/* P1: the wait may last for ever, so another worker takes over the queue. */
RT_BLOCKS static enum rt_error await_room(struct storage_service *service, struct storage_job job,
                                          const struct storage_volume *settings)
{
    struct source *source = job.source;
    struct rt_task *task = NULL;
    source->waiters++;
    if (source->first_job != NULL &&
        rt_spawn(service->rt, "storage", relieve, source, &task) == RT_OK) {
        RT_REACHED("a request that waits for room gives way to those that queue");
        rt_detach(service->rt, task);
        source->workers++;
    }
    const struct place_opener *files = service->openers[settings->kind];
    enum rt_error err = files != NULL
                            ? files->await_room(files->context, settings, retry, &job)
                            : service->room_waiter(service->room_context, settings, retry, &job);
    source->waiters--;
    return err;
}

RT_BLOCKS static enum rt_error carry_out(struct storage_service *service,
                                         const struct storage_job *job)
{
    struct rt_disk_request *io = &job->request->io;
    if ((RT_PLANTED(write_not_done) && io->op == RT_DISK_WRITE && io->sector % 64 == 0) ||
        (RT_PLANTED(flush_not_done) && io->op == RT_DISK_FLUSH)) {
        return RT_OK;
    }
    io->fua &= !RT_PLANTED(fua_not_done);
    if ((RT_PLANTED(write_done_late) || RT_PLANTED(nobody_is_fenced)) && io->op == RT_DISK_WRITE) {
        do_late(service, job->volume, io);
    }
    const struct storage_volume *settings = job->volume->settings;
    job->source->served = settings->vm;
    rt_serves(service->rt, rt_disks_of(settings->vm));
    enum rt_error err = storage_run_for_guest(job->volume, job->request, job->deadline);
    if (err == RT_NO_SPACE &&
        (service->openers[settings->kind] != NULL || service->room_waiter != NULL)) {
        err = await_room(service, *job, settings);
    }
    rt_serves(service->rt, rt_nothing());
    return err;
}

/* P1 */
static void enqueue(struct storage_service *service, const struct storage_job *job)
{
    struct source *source = job->source;
    struct storage_job *queued =
        service->spare_jobs != NULL ? service->spare_jobs : rt_alloc(service->rt, sizeof *queued);
    if (queued == NULL) {
        rt_vm_disk_done(service->rt, job->request, RT_NO_MEMORY);
        return;
    }
    service->spare_jobs = queued->next;
    *queued = *job;
    queued->generation = generation_for(job->volume->vm, source);
    *(source->first_job == NULL ? &source->first_job : &source->last_job->next) = queued;
    source->last_job = queued;
    job->volume->users++;
    rt_queues(service->rt, rt_disks_of(job->volume->settings->vm), rt_disks_of(source->served));
}

/* Those that wait for room do not count. */
static uint32_t count_workers(const struct source *source)
{
    return source->workers - source->waiters;
}

/* Ends a worker's turn. One that has waited for room may be one too many by now. */
RT_BLOCKS static void work_off_queue(struct storage_service *service, struct source *source)
{
    struct rt *rt = service->rt;
    while (source->first_job != NULL && count_workers(source) <= service->settings.workers_max) {
        struct storage_job *job = source->first_job;
        source->first_job = job->next;
        rt_regains(rt, rt_disks_of(job->volume->settings->vm));
        enum rt_error err = volume_of(service, job->request) != job->volume ? RT_NOT_FOUND
                            : job->generation != generation_for(job->volume->vm, source) ? RT_DENIED
                            : rt_now(rt) >= job->deadline ? RT_TIMED_OUT
                                                          : carry_out(service, job);
        rt_vm_disk_done(rt, job->request, err);
        storage_end_use(service, job->volume);
        job->next = service->spare_jobs;
        service->spare_jobs = job;
    }
    RT_ASSERT(rt, source->workers > source->waiters); /* P1 */
    source->workers--;
}

static void relieve(struct rt *rt, void *context)
{
    struct source *source = context;
    (void)rt;
    if (source->first_job != NULL) {
        work_off_queue(source->first_job->volume->service, source);
    } else {
        source->workers--;
    }
}

/* Carries out a job, and then those that queue at its source. */
RT_BLOCKS static void work_at_source(struct storage_service *service,
                                     const struct storage_job *first)
{
    struct rt *rt = service->rt;
    struct source *source = first->source;
    RT_ASSERT(rt, count_workers(source) < service->settings.workers_max); /* P1 */
    RT_ASSERT(rt, source->first_job == NULL); /* P1: it overtakes no request that queues */
    source->workers++;
    rt_vm_disk_done(rt, first->request, carry_out(service, first));
    work_off_queue(service, source);
}

static void work(struct rt *rt, void *context);

/* There is always one that waits for a request. */
static void add_worker(struct storage_service *service)
{
    struct rt_task *task = NULL;
    if (service->idle == 0 && !RT_PLANTED(no_requests) &&
        rt_spawn(service->rt, "storage", work, service, &task) == RT_OK) {
        rt_detach(service->rt, task);
        service->idle++;
    }
}

static void work(struct rt *rt, void *context)
{
    struct storage_service *service = context;
    struct storage_job job = {0};
    /* It takes requests for as long as the node runs. */
    while (rt_vm_disk_next(rt, RT_FOREVER, &job.request) == RT_OK) {
        RT_ASSERT(rt, service->idle > 0);
        service->idle--;
        job.volume = volume_of(service, job.request);
        job.source = job.volume != NULL ? job.volume->source : NULL;
        if (job.volume == NULL) {
            rt_vm_disk_done(rt, job.request, RT_NOT_FOUND);
        } else if (job.source->first_job != NULL ||
                   count_workers(job.source) >= service->settings.workers_max) {
            job.deadline = deadline_for(service, job.volume);
            enqueue(service, &job);
        } else {
            add_worker(service);
            job.deadline = deadline_for(service, job.volume);
            work_at_source(service, &job);
        }
        service->idle++;
    }
    service->idle--;
}

/* A source for each LUN and holder, and for each volume that is a disk. */
static bool add_volumes(struct storage_service *service)
{
    const struct storage_settings *settings = &service->settings;
    struct rt *rt = service->rt;
    const uint32_t remote = settings->lun_count + settings->holder_count;
    uint32_t sources = remote;
    service->sources =
        rt_alloc(rt, (remote + settings->volume_count + 1) * sizeof *service->sources);
    service->host.has_rebooted = settings->has_rebooted;
    service->volumes = rt_alloc(rt, (settings->volume_count + 1) * sizeof *service->volumes +
                                        settings->vm_count * sizeof *service->vms);
    if (service->sources == NULL || service->volumes == NULL) {
        return false;
    }
    for (uint32_t i = 0; i < settings->lun_count; i++) {
        service->sources[i].settings = &settings->luns[i];
        service->sources[i].host = &service->host;
        service->sources[i].is_clustered = settings->luns[i].clustered;
    }
    for (uint32_t i = 0; i < settings->holder_count; i++) {
        service->sources[settings->lun_count + i].is_clustered = settings->holders[i].clustered;
    }
    for (uint32_t i = 0; i < settings->volume_count; i++) {
        const struct storage_volume *volume = &settings->volumes[i];
        RT_ASSERT(rt, i == 0 || strcmp(volume[-1].name, volume->name) < 0);
        bool is_remote = storage_traits(volume->kind).is_remote;
        RT_ASSERT(rt, !is_remote || volume->source < remote);
        struct source *source = &service->sources[is_remote ? volume->source : sources++];
        source->disk = volume->disk;
        service->volumes[i] =
            (struct volume){.settings = volume, .source = source, .service = service};
    }
    service->vms = (struct storage_vm *)(service->volumes + settings->volume_count + 1);
    storage_start_vms(service);
    return true;
}

struct storage_service *storage_service_start(struct rt *rt,
                                              const struct storage_settings *settings)
{
    struct storage_service *service = rt_alloc(rt, sizeof *service);
    if (service == NULL) {
        return NULL;
    }
    service->rt = rt;
    service->settings = *settings;
    service->settings.workers_max = settings->workers_max > 0
                                        ? settings->workers_max
                                        : (uint32_t)rt_threshold(rt, RT_THRESHOLD_DISK_WORKERS);
    service->settings.timeout_ns = settings->timeout_ns > 0 ? settings->timeout_ns : TIMEOUT_NS;
    if (!add_volumes(service) || !storage_start_layouts(service) ||
        !storage_start_owners(service)) {
        return NULL;
    }
    add_worker(service);
    return service;
}

void storage_service_check(struct rt *rt, const struct storage_service *service)
{
    iscsi_pool_check(rt, &service->host.sessions);
}
