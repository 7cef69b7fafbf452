#include "san/disk/disk_private.h"

#include "sim/assert.h"
#include "sim/kernel/tally.h"

#include <stdlib.h>

#define STARVED_NS    (500 * SIM_MS)
#define RUN_PAGES_MAX 256u /* what is written next to the last run joins it up to here */
#define WINDOW_RUNS   64u  /* among so many of the oldest the arm chooses */

static struct disk_run *run_at(const struct disk *disk, uint64_t number)
{
    return &disk->runs[number & (disk->content.capacity - 1)];
}

static bool is_spinning(const struct disk *disk)
{
    return disk->options.model->rpm > 0;
}

/* ---- writing the cache back ---------------------------------------------------------------------------------------------- */

/* Forgets the oldest runs of which nothing is left to be taken. */
static void retire(struct disk *disk)
{
    while (disk->runs_begin < disk->runs_end) {
        const struct disk_run *run = run_at(disk, disk->runs_begin);
        if (!run->taken && run->first + run->count > disk->content.head) {
            return;
        }
        disk->runs_begin++;
    }
}

void disk_work_cached(struct disk *disk, uint64_t first)
{
    retire(disk);
    uint32_t count = (uint32_t)(disk->content.tail - first);
    uint64_t page = disk->content.cached[first & (disk->content.capacity - 1)].page;
    struct disk_run *last =
        disk->runs_end > disk->runs_begin ? run_at(disk, disk->runs_end - 1) : NULL;
    if (last != NULL && !last->taken && last->page + last->count == page &&
        last->count + count <= RUN_PAGES_MAX) {
        SIM_ASSERT(last->first + last->count == first);
        last->count += count;
        return;
    }
    SIM_ASSERT(disk->runs_end - disk->runs_begin < disk->content.capacity);
    *run_at(disk, disk->runs_end++) = (struct disk_run){first, page, count, false};
}

/* The oldest run that waits, or the one that the arm reaches first among the oldest: RUNS_NONE where there is none. Passes over those of
 * which nothing is left to be written. */
#define RUNS_NONE UINT64_MAX
static uint64_t reach(const struct disk *disk, uint64_t byte)
{
    return byte >= disk->medium.head ? byte - disk->medium.head : byte + disk->medium.bytes;
}

static bool write_back_is_urgent(const struct disk *disk)
{
    return disk->jobs_waiting > 0 || disk->content.live > disk->cache_pages / 2;
}

static uint64_t next_run(struct disk *disk)
{
    if (disk->options.model->lazy_cache && !write_back_is_urgent(disk)) {
        return RUNS_NONE;
    }
    bool in_order = !is_spinning(disk) || disk->options.model->loss == DISK_KEEPS_PREFIX;
    retire(disk);
    uint64_t best = RUNS_NONE, end = disk->runs_begin + WINDOW_RUNS;
    end = end < disk->runs_end ? end : disk->runs_end;
    for (uint64_t number = disk->runs_begin; number < end; number++) {
        struct disk_run *run = run_at(disk, number);
        if (run->taken) {
            continue;
        }
        if (!disk_content_has_cached(&disk->content, run->first, run->count)) {
            run->taken = true;
        } else if (best == RUNS_NONE || reach(disk, run->page * PAGE_BYTES) <
                                            reach(disk, run_at(disk, best)->page * PAGE_BYTES)) {
            best = number;
            if (in_order) {
                return best;
            }
        }
    }
    return best;
}

static struct disk_range range_of(const struct disk *disk, const struct disk_run *run)
{
    uint64_t sector = run->page * DISK_PAGE_SECTORS, sectors = run->count * DISK_PAGE_SECTORS;
    uint64_t there = disk->options.sectors - sector;
    return (struct disk_range){sector, sectors < there ? sectors : there};
}

static void start_run(struct disk *disk, struct disk_writer *writer, uint64_t number)
{
    struct disk_run *run = run_at(disk, number);
    struct disk_range range = range_of(disk, run);
    run->taken = true;
    writer->busy = true;
    writer->run = *run;
    sim_time end = disk_medium_move(&disk->medium,
                                    &(struct disk_move){.byte = range.sector * DISK_SECTOR_BYTES,
                                                        .bytes = range.sectors * DISK_SECTOR_BYTES,
                                                        .writes = true,
                                                        .begin = sim_now(disk->sim)});
    sim_event_arm(disk->sim, writer->event, end);
}

static void on_written(void *context)
{
    sim_event_is("drives");
    struct disk_writer *writer = context;
    struct disk *disk = writer->disk;
    if (disk_has_fault(disk, DISK_STALL)) {
        writer->held = true;
        return;
    }
    const struct disk_run *run = &writer->run;
    uint64_t sectors;
    int64_t shift;
    if (SIM_UNLIKELY(disk_write_slips(disk, range_of(disk, run), &sectors, &shift))) {
        disk_content_misplace(&disk->content, run->first, run->count, sectors, shift);
    } else {
        disk_content_write_back(&disk->content, run->first, run->count);
    }
    writer->busy = false;
    disk_cache_moved(disk);
    if (is_spinning(disk)) {
        disk_work_moved(disk);
    } else {
        disk_work_write_back(disk);
    }
}

/* ---- the arm ----------------------------------------------------------------------------------------------------------------- */

/* The job that the arm reaches first, always going up and then back to the lowest (C-LOOK). */
static struct disk_job *next_job(const struct disk *disk)
{
    struct disk_job *best = NULL;
    for (uint32_t i = 0; i < disk->options.model->queue_depth; i++) {
        struct disk_job *job = &disk->jobs[i];
        if (job->state == JOB_FOR_ARM &&
            (best == NULL || reach(disk, job->request->sector * DISK_SECTOR_BYTES) <
                                 reach(disk, best->request->sector * DISK_SECTOR_BYTES))) {
            best = job;
        }
    }
    return best;
}

/* A sequential stream is always nearest, and would keep the arm to itself. Returns the job that has
 * waited longest, if that is too long. */
static struct disk_job *starved_job(const struct disk *disk)
{
    struct disk_job *oldest = NULL;
    for (uint32_t i = 0; i < disk->options.model->queue_depth; i++) {
        struct disk_job *job = &disk->jobs[i];
        if (job->state == JOB_FOR_ARM && (oldest == NULL || job->ready < oldest->ready)) {
            oldest = job;
        }
    }
    return oldest != NULL && sim_now(disk->sim) - oldest->ready > STARVED_NS ? oldest : NULL;
}

static void start_job(struct disk_job *job)
{
    struct disk *disk = job->disk;
    const struct disk_request *request = job->request;
    job->state = JOB_MOVES;
    sim_time now = sim_now(disk->sim);
    sim_time end = disk_medium_move(
        &disk->medium, &(struct disk_move){.byte = request->sector * DISK_SECTOR_BYTES,
                                           .bytes = request->sectors * DISK_SECTOR_BYTES,
                                           .writes = request->op != DISK_READ,
                                           .begin = job->ready > now ? job->ready : now});
    sim_event_arm(disk->sim, job->event, end);
}

/* Requests go first, unless the cache is half full, or somebody waits for it. */
static void use_arm(struct disk *disk)
{
    if (disk->arm_moves) {
        return;
    }
    struct disk_job *job = next_job(disk);
    uint64_t run = job == NULL || write_back_is_urgent(disk) ? next_run(disk) : RUNS_NONE;
    uint64_t to_job =
        job != NULL ? reach(disk, job->request->sector * DISK_SECTOR_BYTES) : UINT64_MAX;
    uint64_t to_run =
        run != RUNS_NONE ? reach(disk, run_at(disk, run)->page * PAGE_BYTES) : UINT64_MAX;
    struct disk_job *starved = to_job == 0 || to_run == 0 ? starved_job(disk) : NULL;
    if (starved == NULL && to_run < to_job) {
        disk->arm_moves = true;
        start_run(disk, &disk->writers[0], run);
    } else if (job != NULL) {
        disk->arm_moves = true;
        start_job(starved != NULL ? starved : job);
    }
}

void disk_work_move(struct disk_job *job)
{
    job->state = JOB_FOR_ARM;
    if (is_spinning(job->disk)) {
        use_arm(job->disk);
    } else {
        start_job(job);
    }
}

void disk_work_moved(struct disk *disk)
{
    if (is_spinning(disk)) {
        disk->arm_moves = false;
        use_arm(disk);
    }
}

void disk_work_write_back(struct disk *disk)
{
    if (is_spinning(disk)) {
        use_arm(disk);
        return;
    }
    for (uint32_t i = 0; i < disk->writer_count; i++) {
        if (!disk->writers[i].busy) {
            uint64_t run = next_run(disk);
            if (run == RUNS_NONE) {
                return;
            }
            start_run(disk, &disk->writers[i], run);
        }
    }
}

/* ---- life --------------------------------------------------------------------------------------------------------------------- */

void disk_work_open(struct disk *disk)
{
    const struct disk_model *model = disk->options.model;
    SIM_ASSERT(model->program_channels <= DISK_WRITERS_MAX);
    if (disk->cache_pages == 0) {
        return;
    }
    disk->runs = calloc(disk->content.capacity, sizeof *disk->runs);
    SIM_ASSERT(disk->runs != NULL);
    disk->writer_count =
        model->rpm > 0 || model->loss == DISK_KEEPS_PREFIX ? 1 : model->program_channels;
    for (uint32_t i = 0; i < disk->writer_count; i++) {
        disk->writers[i].disk = disk;
        disk->writers[i].event =
            sim_event_new(disk->sim, disk->origin, on_written, &disk->writers[i]);
    }
}

void disk_work_close(struct disk *disk)
{
    for (uint32_t i = 0; i < disk->writer_count; i++) {
        sim_event_free(disk->sim, disk->writers[i].event);
    }
    free(disk->runs);
}

void disk_work_lose_power(struct disk *disk)
{
    for (uint32_t i = 0; i < disk->writer_count; i++) {
        sim_event_cancel(disk->sim, disk->writers[i].event);
        disk->writers[i].busy = false;
        disk->writers[i].held = false;
    }
    disk->runs_begin = disk->runs_end;
    disk->arm_moves = false;
}

void disk_work_resume(struct disk *disk)
{
    disk->last_stalled = disk->submitted;
    for (uint32_t i = 0; i < disk->options.model->queue_depth; i++) {
        if (disk->jobs[i].held) {
            disk->jobs[i].held = false;
            sim_event_arm(disk->sim, disk->jobs[i].event, sim_now(disk->sim));
        }
    }
    for (uint32_t i = 0; i < disk->writer_count; i++) {
        if (disk->writers[i].held) {
            disk->writers[i].held = false;
            sim_event_arm(disk->sim, disk->writers[i].event, sim_now(disk->sim));
        }
    }
}
