#include "san/disk/disk_private.h"

#include "san/disk/disk_holds.h"
#include "san/disk/disk_records.h"
#include "sim/assert.h"
#include "sim/kernel/tally.h"
#include "sim/planted.h"

#include <stdio.h>
#include <stdlib.h>

#define CLEARS_WAIT_NS (10 * SIM_MS)

/* ---- the end of a request ------------------------------------------------------------------------------------------------------ */

static struct disk_range range_of(const struct disk_request *request)
{
    return (struct disk_range){request->sector, request->sectors};
}

/* Who learns of it does what he does because of it. */
static void say_failed(struct disk *disk, const struct disk_request *request)
{
    disk->statistics.failed++;
    static const char *const ops[] = {
        [DISK_READ] = "read",
        [DISK_WRITE] = "write",
        [DISK_FLUSH] = "flush",
        [DISK_UNMAP] = "unmap",
        [DISK_WRITE_ZEROES] = "write zeroes",
        [DISK_BLOCK_STATUS] = "block status",
        [DISK_COMPARE_AND_WRITE] = "compare and write",
    };
    const int64_t values[] = {(int64_t)request->sector, (int64_t)request->sectors};
    char text[RECORD_TEXT_MAX + 1];
    snprintf(text, sizeof text, "%s: %s", ops[request->op],
             request->error == DISK_NO_SPACE ? "no space is left" : "the medium failed");
    (void)sim_because(disk->sim,
                      recorder_record(disk->recorder, disk->options.record_base + DISK_FAILED,
                                      disk->origin, request->cause, values, text));
}

/* Some fault of that kind strikes the request. */
static bool fails(const struct disk *disk, enum disk_fault fault, struct disk_request *request,
                  uint64_t ordinal)
{
    struct disk_range range = request->op == DISK_FLUSH
                                  ? (struct disk_range){0, disk->options.sectors}
                                  : range_of(request);
    const struct disk_active_fault *active = disk_fault_strikes(disk, fault, range, ordinal);
    if (active == NULL) {
        return false;
    }
    request->cause = active->setting.cause;
    const sim_time now = sim_now(disk->sim);
    holds_add(holds_of(disk->sim), disk_hold_key(disk),
              (struct hold){request->cause, HOLD_FULLY, now, now});
    return true;
}

static void count_request(struct disk *disk, const struct disk_request *request, bool writes)
{
    const struct weights *weights = weights_of(disk->sim);
    uint64_t count = 1, bytes = request->sectors * DISK_SECTOR_BYTES;
    if (SIM_UNLIKELY(disk->calendars != NULL) && !ticket_is_open(weights, request->ticket)) {
        count = weights_count_once(weights, &disk->calendars->uncounted[writes], count);
        bytes = weights_count_once(weights, &disk->calendars->uncounted_bytes[writes], bytes);
    }
    *(writes ? &disk->statistics.writes : &disk->statistics.reads) += count;
    *(writes ? &disk->statistics.written_bytes : &disk->statistics.read_bytes) += bytes;
}

static enum disk_error do_read(struct disk *disk, struct disk_request *request)
{
    uint64_t ordinal = disk->read_count++;
    struct disk_range range = range_of(request);
    count_request(disk, request, false);
    if (SIM_UNLIKELY(disk->fault_kinds != 0)) {
        if (fails(disk, DISK_READ_ERROR, request, ordinal)) {
            return DISK_MEDIUM_ERROR;
        }
        const struct disk_active_fault *stale =
            disk_fault_strikes(disk, DISK_STALE_READ, range, ordinal);
        if (stale != NULL) {
            disk_say_lied(disk, stale, range);
            disk_content_read_before(&disk->content, range.sector, range.sectors, &request->data);
            return DISK_OK;
        }
        const struct disk_active_fault *rot = disk_fault_strikes(disk, DISK_ROT, range, ordinal);
        if (rot != NULL) {
            uint64_t bits = range.sectors * DISK_SECTOR_BYTES * 8;
            uint64_t bit =
                range.sector * DISK_SECTOR_BYTES * 8 + chance_below(rot->chance, ~ordinal, bits);
            disk_say_lied(disk, rot, range);
            disk_content_flip(&disk->content, bit / (8 * PAGE_BYTES),
                              (uint32_t)(bit % (8 * PAGE_BYTES)));
        }
    }
    disk_content_read(&disk->content, range.sector, range.sectors, &request->data);
    return DISK_OK;
}

/* Through the cache; `offset` is where the data begin. */
static void write_through(struct disk *disk, const struct disk_request *request, uint64_t offset)
{
    uint64_t sectors;
    int64_t shift;
    bool slips = disk_write_slips(disk, range_of(request), &sectors, &shift);
    uint64_t sector = request->sector + (uint64_t)(shift * (int64_t)DISK_PAGE_SECTORS);
    if (slips && (sector > disk->options.sectors || sectors > disk->options.sectors - sector ||
                  !disk_content_has_space(&disk->content, sector, sectors))) {
        return; /* it went astray altogether */
    }
    disk_content_write(&disk->content, sector, sectors, &request->data, offset);
}

/* Unless the cache is lazy, it gets to its clearings soon after the last. */
static void age_clears(struct disk *disk)
{
    if (!disk->options.model->lazy_cache &&
        sim_now(disk->sim) - disk->cleared_at > CLEARS_WAIT_NS) {
        disk_content_commit_clears(&disk->content);
    }
}

static void do_clear(struct disk *disk, const struct disk_request *request)
{
    bool allocated = request->op == DISK_WRITE_ZEROES;
    if (request->fua || disk->cache_pages == 0 || disk->options.model->loss == DISK_KEEPS_ALL) {
        disk_content_clear(&disk->content, request->sector, request->sectors, allocated);
        return;
    }
    age_clears(disk);
    disk_content_cache_clear(&disk->content, request->sector, request->sectors, allocated);
    disk->cleared_at = sim_now(disk->sim);
}

static enum disk_error do_write(struct disk_job *job)
{
    struct disk *disk = job->disk;
    struct disk_request *request = job->request;
    struct disk_range range = range_of(request);
    uint64_t ordinal = disk->begun_writes++;
    count_request(disk, request, true);
    if (fails(disk, DISK_WRITE_ERROR, request, ordinal)) {
        return DISK_MEDIUM_ERROR;
    }
    if (request->op == DISK_COMPARE_AND_WRITE &&
        !disk_content_equals(&disk->content, range.sector, range.sectors, &request->data)) {
        return DISK_MISCOMPARE;
    }
    if (!disk_content_has_space(&disk->content, range.sector, range.sectors)) {
        return DISK_NO_SPACE;
    }
    uint64_t offset = request->op == DISK_COMPARE_AND_WRITE ? range.sectors * DISK_SECTOR_BYTES : 0;
    if (request->op == DISK_WRITE_ZEROES) {
        do_clear(disk, request);
    } else if (job->through) {
        write_through(disk, request, offset);
    } else {
        uint64_t first = disk->content.tail;
        disk_content_cache(&disk->content, range.sector, range.sectors, &request->data, offset);
        disk_work_cached(disk, first);
    }
    return DISK_OK;
}

static void do_block_status(const struct disk *disk, struct disk_request *request)
{
    uint64_t page = request->sector / DISK_PAGE_SECTORS;
    uint64_t last = (request->sector + request->sectors - 1) / DISK_PAGE_SECTORS;
    uint64_t end = extent_map_change(&disk->content.medium, page, last + 1) * DISK_PAGE_SECTORS;
    uint64_t there = end - request->sector;
    request->allocated = extent_map_has(&disk->content.medium, page);
    request->allocated_sectors = there < request->sectors ? there : request->sectors;
}

static enum disk_error perform(struct disk_job *job)
{
    struct disk *disk = job->disk;
    struct disk_request *request = job->request;
    if (request->op == DISK_FLUSH || request->sectors == 0) {
        return DISK_OK;
    }
    switch (request->op) {
    case DISK_READ:
        return do_read(disk, request);
    case DISK_WRITE:
    case DISK_WRITE_ZEROES:
    case DISK_COMPARE_AND_WRITE:
        return do_write(job);
    case DISK_FLUSH:
        break;
    case DISK_UNMAP:
        do_clear(disk, request);
        return DISK_OK;
    case DISK_BLOCK_STATUS:
        do_block_status(disk, request);
        return DISK_OK;
    }
    return DISK_INVALID;
}

/* ---- the beginning of a request --------------------------------------------------------------------------------------------------- */

static void answer(struct disk_job *job, sim_time at)
{
    sim_time now = sim_now(job->disk->sim);
    job->state = JOB_ANSWERS;
    sim_event_arm(job->disk->sim, job->event, at > now ? at : now);
}

static uint32_t pages_of(const struct disk_request *request)
{
    uint64_t last = (request->sector + request->sectors - 1) / DISK_PAGE_SECTORS;
    return (uint32_t)(last - request->sector / DISK_PAGE_SECTORS + 1);
}

/* Lets a write into the cache if there is room for it. */
static bool enter_cache(struct disk_job *job)
{
    struct disk *disk = job->disk;
    uint32_t pages = pages_of(job->request);
    if (!disk_content_has_room(&disk->content, disk->room_taken + pages)) {
        return false;
    }
    disk->room_taken += pages;
    job->room = pages;
    sim_time now = sim_now(disk->sim);
    answer(job, disk_medium_cache(&disk->medium, job->ready > now ? job->ready : now,
                                  job->request->sectors * DISK_SECTOR_BYTES));
    return true;
}

static void wait_for_cache(struct disk_job *job, enum disk_job_state state)
{
    job->state = state;
    job->disk->jobs_waiting++;
    disk_work_write_back(job->disk);
}

/* The waiting job that came first. */
static struct disk_job *first_for_room(const struct disk *disk)
{
    struct disk_job *first = NULL;
    for (uint32_t i = 0; disk->jobs_waiting > 0 && i < disk->options.model->queue_depth; i++) {
        struct disk_job *job = &disk->jobs[i];
        if (job->state == JOB_FOR_ROOM &&
            (first == NULL || job->request->number < first->request->number)) {
            first = job;
        }
    }
    return first;
}

void disk_cache_moved(struct disk *disk)
{
    if (disk->jobs_waiting == 0) {
        return;
    }
    for (uint32_t i = 0; i < disk->options.model->queue_depth; i++) {
        struct disk_job *job = &disk->jobs[i];
        if (job->state == JOB_FOR_FLUSH && disk->content.head >= job->flush_to) {
            disk->jobs_waiting--;
            answer(job, job->ready);
        }
    }
    for (struct disk_job *job = first_for_room(disk); job != NULL && enter_cache(job);
         job = first_for_room(disk)) {
        disk->jobs_waiting--;
    }
}

static void begin_write(struct disk_job *job)
{
    const struct disk *disk = job->disk;
    const struct disk_request *request = job->request;
    bool is_safe = disk->options.model->loss == DISK_KEEPS_ALL;
    job->through = disk->cache_pages == 0 || pages_of(request) > disk->cache_pages / 2;
    if (request->fua && !is_safe && !job->through) {
        struct disk_range range = range_of(request);
        const struct disk_active_fault *lies =
            disk_fault_strikes(disk, DISK_LYING_FLUSH, range, request->number);
        job->through = lies == NULL;
        if (lies != NULL) {
            disk_say_lied(job->disk, lies, range);
        }
    }
    if (job->through) {
        disk_work_move(job);
    } else if (first_for_room(disk) != NULL || !enter_cache(job)) {
        wait_for_cache(job, JOB_FOR_ROOM);
    }
}

static void begin_flush(struct disk_job *job)
{
    struct disk *disk = job->disk;
    struct disk_range all = {0, disk->options.sectors};
    uint64_t ordinal = disk->statistics.flushes++;
    job->flush_to = disk->content.tail;
    const struct disk_active_fault *lies = disk_fault_strikes(disk, DISK_LYING_FLUSH, all, ordinal);
    if (fails(disk, DISK_FLUSH_ERROR, job->request, ordinal)) {
        job->request->error = DISK_MEDIUM_ERROR;
        answer(job, job->ready);
        return;
    }
    if (lies == NULL || disk->content.live == 0) { /* clearings take no time to write */
        disk_content_commit_clears(&disk->content);
    }
    if (disk->options.model->loss == DISK_KEEPS_ALL || disk->content.live == 0 ||
        SIM_PLANTED(flush_does_not_wait)) {
        answer(job, job->ready);
    } else if (lies != NULL) {
        disk_say_lied(disk, lies, all);
        answer(job, job->ready);
    } else {
        wait_for_cache(job, JOB_FOR_FLUSH);
    }
}

static bool is_valid(const struct disk *disk, const struct disk_request *request)
{
    uint64_t bytes = request->sectors * DISK_SECTOR_BYTES;
    if (request->op == DISK_FLUSH) {
        return true;
    }
    return request->sector <= disk->options.sectors &&
           request->sectors <= disk->options.sectors - request->sector &&
           (request->op != DISK_WRITE || request->data.bytes == bytes) &&
           (request->op != DISK_COMPARE_AND_WRITE || request->data.bytes == 2 * bytes);
}

static void begin(struct disk_job *job, struct disk_request *request)
{
    struct disk *disk = job->disk;
    job->request = request;
    job->crossed = job->through = disk->is_instant;
    job->room = 0;
    job->ready = disk->is_instant ? sim_now(disk->sim) + SIM_US
                                  : disk_medium_command(&disk->medium, sim_now(disk->sim),
                                                        disk_fault_value(disk, DISK_SLOW)) +
                                        request->late_ns;
    if (SIM_UNLIKELY(disk->fault_kinds != 0)) {
        disk_hold_request(disk);
    }
    disk->jobs_busy++;
    if (!is_valid(disk, request)) {
        request->error = DISK_INVALID;
    }
    if (request->error != DISK_OK ||
        ((request->sectors == 0 || disk->is_instant) && request->op != DISK_FLUSH)) {
        answer(job, job->ready);
        return;
    }
    extent_map_expect(&disk->content.medium, request->sector / DISK_PAGE_SECTORS);
    switch (request->op) {
    case DISK_READ:
        if (disk_content_is_cached(&disk->content, request->sector, request->sectors)) {
            answer(job, disk_medium_cache(&disk->medium, job->ready,
                                          request->sectors * DISK_SECTOR_BYTES));
        } else {
            disk_work_move(job);
        }
        break;
    case DISK_WRITE:
        begin_write(job);
        break;
    case DISK_COMPARE_AND_WRITE:
        job->through = request->fua;
        if (job->through) {
            disk_work_move(job);
        } else {
            begin_write(job);
        }
        break;
    case DISK_WRITE_ZEROES:
        if (disk->options.model->rpm > 0) {
            disk_work_move(job); /* they are written as any others */
        } else {
            answer(job, job->ready);
        }
        break;
    case DISK_FLUSH:
        begin_flush(job);
        break;
    case DISK_UNMAP:
    case DISK_BLOCK_STATUS:
        answer(job, job->ready);
        break;
    }
}

/* ---- events ---------------------------------------------------------------------------------------------------------------------- */

/* Data cross what the disk shares with others. True where that takes until later. */
static bool cross_backplane(struct disk_job *job)
{
    struct disk *disk = job->disk;
    struct disk_lane *lane = disk->options.backplane;
    const struct disk_request *request = job->request;
    if (lane == NULL || job->crossed || (request->op != DISK_READ && request->op != DISK_WRITE)) {
        return false;
    }
    sim_time now = sim_now(disk->sim);
    job->crossed = true;
    lane->free_at = (lane->free_at > now ? lane->free_at : now) +
                    disk_transfer_ns(request->sectors * DISK_SECTOR_BYTES, lane->rate);
    answer(job, lane->free_at);
    return true;
}

/* True where a weighted request has yet to wait for those that are booked before it. */
static bool awaits_booking(struct disk_job *job)
{
    if (SIM_LIKELY(job->request->booked_until == 0)) {
        return false;
    }
    if (job->request->number > job->disk->last_stalled) {
        ticket_cover_past(weights_of(job->disk->sim), job->request->ticket);
    }
    if (job->request->booked_until <= sim_now(job->disk->sim)) {
        return false;
    }
    answer(job, job->request->booked_until);
    return true;
}

/* It may have nothing to do from now on: what it had to do until now counts. */
static void rest(struct disk *disk)
{
    if (disk->jobs_busy == 0) {
        disk->statistics.busy_ns += sim_now(disk->sim) - disk->busy_since;
        disk->busy_since = sim_now(disk->sim);
    }
}

static void finish(struct disk_job *job)
{
    struct disk *disk = job->disk;
    struct disk_request *request = job->request;
    (void)sim_because(disk->sim, request->cause);
    disk->room_taken -= job->room;
    if (request->error == DISK_OK && !request->withdrawn) {
        request->error = perform(job);
    }
    if (request->error == DISK_MEDIUM_ERROR || request->error == DISK_NO_SPACE) {
        say_failed(disk, request);
    }
    job->state = JOB_FREE;
    job->request = NULL;
    disk->jobs_busy--;
    rest(disk);
    if (disk->first != NULL) {
        struct disk_request *next = disk->first;
        disk->first = next->next;
        disk->statistics.waiting--;
        begin(job, next);
    }
    request->done(request->context, request);
}

static void on_job(void *context)
{
    sim_event_is("drives");
    struct disk_job *job = context;
    struct disk *disk = job->disk;
    if (disk_has_fault(disk, DISK_STALL)) {
        job->held = true;
        return;
    }
    bool moved = job->state == JOB_MOVES;
    if (!awaits_booking(job) && !cross_backplane(job)) {
        finish(job);
    }
    disk_cache_moved(disk); /* what is replaced on the medium leaves the cache */
    if (moved) {
        disk_work_moved(disk);
    }
    if (disk->content.live > 0) {
        disk_work_write_back(disk);
    }
}

void disk_set_instant(struct disk *disk, bool is_instant)
{
    disk->is_instant = is_instant;
}

static void say_if_busy(struct disk *disk)
{
    const sim_time window = 5 * SIM_S, lasted = sim_now(disk->sim) - disk->looked_at;
    if (lasted < window) {
        return;
    }
    sim_time busy = disk_statistics(disk).busy_ns;
    uint32_t kind = disk->options.record_base + DISK_WAS_BUSY;
    if (busy - disk->busy_ns_then >= window / 2 && recorder_wants(disk->recorder, kind)) {
        sim_time idle = disk->jobs_busy == 0 ? sim_now(disk->sim) - disk->busy_since : 0;
        const int64_t values[] = {lasted - idle, idle};
        recorder_record(disk->recorder, kind, disk->origin, 0, values, NULL);
    }
    disk->looked_at += lasted;
    disk->busy_ns_then = busy;
}

void disk_submit(struct disk *disk, struct disk_request *request)
{
    say_if_busy(disk);
    SIM_ASSERT(disk_is_on(disk));
    SIM_ASSERT(request->done != NULL);
    request->error = DISK_OK;
    request->next = NULL;
    request->number = ++disk->submitted;
    request->cause = sim_cause(disk->sim);
    disk->busy_since = disk->jobs_busy == 0 ? sim_now(disk->sim) : disk->busy_since;
    uint64_t under_way = disk->jobs_busy + disk->statistics.waiting + 1;
    disk->statistics.deepest =
        under_way > disk->statistics.deepest ? under_way : disk->statistics.deepest;
    request->booked_until = SIM_UNLIKELY(disk->calendars != NULL) && is_valid(disk, request)
                                ? disk_book(disk, request)
                                : 0;
    if (disk->jobs_busy < disk->options.model->queue_depth) {
        struct disk_job *job = disk->jobs;
        while (job->state != JOB_FREE) {
            job++;
        }
        begin(job, request);
        return;
    }
    if (disk->first == NULL) {
        disk->first = request;
    } else {
        disk->last->next = request;
    }
    disk->last = request;
    disk->statistics.waiting++;
}

void disk_visit_requests(const struct disk *disk,
                         void (*visit)(void *context, struct disk_request *request), void *context)
{
    for (uint32_t i = 0; i < disk->options.model->queue_depth; i++) {
        if (disk->jobs[i].request != NULL) {
            visit(context, disk->jobs[i].request);
        }
    }
    for (struct disk_request *request = disk->first; request != NULL; request = request->next) {
        visit(context, request);
    }
}

/* ---- power -------------------------------------------------------------------------------------------------------------------------- */

/* Of a write that was on its way to the medium its beginning may be there. */
static void tear(struct disk *disk, const struct disk_request *request)
{
    struct disk_range range = range_of(request);
    uint64_t sectors = disk_draw_torn(disk, disk->power_chance, disk->lost_pages++, range);
    if (sectors > 0 && disk_content_has_space(&disk->content, range.sector, sectors)) {
        disk_content_write(&disk->content, range.sector, sectors, &request->data, 0);
    }
}

/* Empties the queue; returns what was in it, those that wait for a place behind the others. */
static struct disk_request *forget_requests(struct disk *disk)
{
    struct disk_request *forgotten = disk->first;
    for (uint32_t i = disk->options.model->queue_depth; i-- > 0;) {
        struct disk_job *job = &disk->jobs[i];
        if (job->request != NULL) {
            job->request->next = forgotten;
            forgotten = job->request;
        }
        sim_event_cancel(disk->sim, job->event);
        job->state = JOB_FREE;
        job->request = NULL;
        job->held = false;
    }
    if (disk->jobs_busy > 0) {
        disk->jobs_busy = 0;
        rest(disk);
    }
    disk->jobs_waiting = 0;
    disk->room_taken = 0;
    disk->first = NULL;
    disk->statistics.waiting = 0;
    return forgotten;
}

static void drop_requests(struct disk *disk)
{
    for (struct disk_request *request = forget_requests(disk), *next; request != NULL;
         request = next) {
        next = request->next;
        if (request->gone != NULL) {
            request->gone(request->context, request);
        }
    }
}

void disk_redraw_loss(struct disk *disk, uint32_t number)
{
    disk->lost_pages = (uint64_t)number << 32;
}

static void lose_power(struct disk *disk)
{
    enum disk_loss loss = disk->options.model->loss;
    age_clears(disk);
    struct disk_loss_report report = disk_content_lose_power(
        &disk->content, loss, disk->options.atomic_bytes, disk->power_chance, disk->lost_pages);
    disk->lost_pages += report.unflushed + 1;
    bool may_tear =
        loss == DISK_KEEPS_SUBSET || (loss == DISK_KEEPS_PREFIX && report.kept == report.unflushed);
    for (uint32_t i = 0; i < disk->options.model->queue_depth; i++) {
        const struct disk_job *job = &disk->jobs[i];
        if (may_tear && job->state == JOB_MOVES && job->request->op == DISK_WRITE &&
            !job->request->withdrawn) {
            tear(disk, job->request);
        }
    }
    disk_work_lose_power(disk);
    const int64_t values[] = {(int64_t)report.unflushed, (int64_t)report.kept,
                              (int64_t)report.torn};
    recorder_record(disk->recorder, disk->options.record_base + DISK_LOST_POWER, disk->origin, 0,
                    values, "");
    if (disk->options.lost_power != NULL) {
        disk->options.lost_power(disk->options.context);
    }
    drop_requests(disk);
}

static void on_machine(void *context, enum machine_news news)
{
    struct disk *disk = context;
    if (news == MACHINE_CRASHED) {
        lose_power(disk);
    } else if (news == MACHINE_POWERED_ON) {
        disk_medium_reset(&disk->medium, sim_now(disk->sim));
    }
}

/* ---- life ----------------------------------------------------------------------------------------------------------------------------- */

struct disk *disk_new(struct recorder *recorder, struct page_pool *pages, struct machine *machine,
                      uint32_t origin, const struct disk_options *options)
{
    struct disk *disk = calloc(1, sizeof *disk);
    SIM_ASSERT(disk != NULL);
    SIM_ASSERT(options->sectors > 0);
    disk->model = *options->model;
    const struct disk_model *model = &disk->model;
    disk->recorder = recorder;
    disk->sim = machine_sim(machine);
    disk->machine = machine;
    disk->origin = origin;
    disk->options = *options;
    disk->options.model = model;
    disk->options.atomic_bytes = options->atomic_bytes == 0 ? PAGE_BYTES : options->atomic_bytes;
    SIM_ASSERT(disk->options.atomic_bytes == PAGE_BYTES ||
               disk->options.atomic_bytes == DISK_SECTOR_BYTES);
    disk->pages = (options->sectors + DISK_PAGE_SECTORS - 1) / DISK_PAGE_SECTORS;
    disk->cache_pages = (uint32_t)(model->cache_bytes / PAGE_BYTES);
    uint64_t space = options->space_sectors / DISK_PAGE_SECTORS;
    disk_content_init(&disk->content, pages, options->sectors, space == 0 ? disk->pages : space,
                      disk->cache_pages);
    disk_medium_init(&disk->medium, model, options->sectors * DISK_SECTOR_BYTES);
    disk->power_chance =
        chance_key(sim_seed(disk->sim), "disk.power-loss", sim_origin_path(disk->sim, origin));
    disk->jobs = calloc(model->queue_depth, sizeof *disk->jobs);
    SIM_ASSERT(disk->jobs != NULL);
    for (uint32_t i = 0; i < model->queue_depth; i++) {
        disk->jobs[i].disk = disk;
        disk->jobs[i].event = sim_event_new(disk->sim, origin, on_job, &disk->jobs[i]);
    }
    if (weights_of(disk->sim) != NULL) {
        disk->calendars = calloc(1, sizeof *disk->calendars);
        SIM_ASSERT(disk->calendars != NULL);
    }
    disk_work_open(disk);
    machine_watch(machine, on_machine, disk);
    return disk;
}

void disk_free(struct disk *disk)
{
    drop_requests(disk);
    machine_unwatch(disk->machine, on_machine, disk);
    disk_work_close(disk);
    for (uint32_t i = 0; i < disk->options.model->queue_depth; i++) {
        sim_event_free(disk->sim, disk->jobs[i].event);
    }
    disk_content_close(&disk->content);
    free(disk->calendars);
    free(disk->jobs);
    free(disk->faults);
    free(disk);
}

uint64_t disk_sectors(const struct disk *disk)
{
    return disk->options.sectors;
}

uint32_t disk_origin(const struct disk *disk)
{
    return disk->origin;
}

bool disk_is_on(const struct disk *disk)
{
    return machine_is_on(disk->machine);
}

struct disk_statistics disk_statistics(const struct disk *disk)
{
    struct disk_statistics statistics = disk->statistics;
    statistics.busy_ns += disk_busy_for(disk);
    if (disk->calendars != NULL) {
        const sim_time ahead_ns = disk->calendars->busy_until - sim_now(disk->sim);
        const sim_time booked_ns = disk->calendars->busy_ns - (ahead_ns > 0 ? ahead_ns : 0);
        statistics.busy_ns = booked_ns > statistics.busy_ns ? booked_ns : statistics.busy_ns;
    }
    statistics.unflushed_pages = disk->content.live;
    statistics.used_pages = disk->content.medium.used;
    return statistics;
}

sim_time disk_busy_for(const struct disk *disk)
{
    return disk->jobs_busy > 0 ? sim_now(disk->sim) - disk->busy_since : 0;
}

void disk_fill(struct disk *disk, uint64_t sector, const struct rope *data)
{
    uint64_t sectors = data->bytes / DISK_SECTOR_BYTES;
    SIM_ASSERT(data->bytes % DISK_SECTOR_BYTES == 0);
    SIM_ASSERT(disk_content_has_space(&disk->content, sector, sectors));
    disk_content_write(&disk->content, sector, sectors, data, 0);
}

uint64_t disk_next_used_page(const struct disk *disk, uint64_t page)
{
    const struct extent_map *medium = &disk->content.medium;
    return page >= disk->pages || extent_map_has(medium, page)
               ? page
               : extent_map_change(medium, page, disk->pages);
}

uint64_t disk_count_used_pages(const struct disk *disk, uint64_t first, uint64_t count)
{
    return extent_map_count(&disk->content.medium, first, count);
}

void disk_add_space(struct disk *disk, uint64_t sectors)
{
    disk->content.space_pages += sectors / DISK_PAGE_SECTORS;
}

void disk_fill_pages(struct disk *disk, uint64_t first, const struct extent_map *pages,
                     uint64_t count)
{
    SIM_ASSERT(disk->content.live == 0);
    SIM_ASSERT(first + count <= disk->pages);
    extent_map_overlay(&disk->content.medium, first, pages, 0, count);
    SIM_ASSERT(disk->content.medium.used <= disk->content.space_pages);
}

void disk_copy_pages(const struct disk *disk, uint64_t first, uint64_t count,
                     struct extent_map *out)
{
    const struct disk_content *content = &disk->content;
    extent_map_copy(out, 0, &content->medium, first, count);
    for (uint64_t at = content->head; at < content->tail; at++) {
        const struct cached_page *cached = &content->cached[at & (content->capacity - 1)];
        if (cached->live && cached->page - first < count) {
            extent_map_put(out, cached->page - first, page_ref(out->pool, cached->data));
        }
    }
}

struct page disk_page_seen(const struct disk *disk, uint64_t page)
{
    return disk_content_page(&disk->content, page);
}

struct page disk_page_durable(const struct disk *disk, uint64_t page)
{
    return disk->options.model->loss == DISK_KEEPS_ALL
               ? disk_page_seen(disk, page)
               : extent_map_get(&disk->content.medium, page);
}

void disk_check(const struct disk *disk)
{
    uint32_t busy = 0, waiting = 0, room = 0;
    disk_content_check(&disk->content);
    for (uint32_t i = 0; i < disk->options.model->queue_depth; i++) {
        const struct disk_job *job = &disk->jobs[i];
        SIM_ASSERT((job->state == JOB_FREE) == (job->request == NULL));
        busy += job->state != JOB_FREE;
        waiting += job->state == JOB_FOR_ROOM || job->state == JOB_FOR_FLUSH;
        room += job->state == JOB_ANSWERS ? job->room : 0;
    }
    SIM_ASSERT(busy == disk->jobs_busy);
    SIM_ASSERT(waiting == disk->jobs_waiting);
    SIM_ASSERT(room == disk->room_taken);
    SIM_ASSERT(disk->first == NULL || busy == disk->options.model->queue_depth);
}
