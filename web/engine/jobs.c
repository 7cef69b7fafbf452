/* web/engine/jobs.c - search/campaign/jobs.h without processes: one job after another, each on a copy of the memory.
 *
 * Nothing can interrupt a job here. Only searches and `orrery test` set limits on time, and the engine has neither.
 *
 * Workers share no memory and cannot wait for one another, but a command is deterministic. So several workers can run the
 * same command, if the file .jobs/share gives each its number and the number of workers (web/simulator/sharing.js):
 *
 *  S1. Each call of jobs_run outside of a job is a round. The result of each of its jobs is a file in .jobs.
 *  S2. A worker does those jobs of a round that are its share and have no file. If files are still missing, it exits with
 *      AWAITS_OTHERS. The page then starts all workers again with all files.
 *  S3. A worker prints a line of JSON for each round, and for each job that it does.
 *  S4. The command must not change the number of jobs during a round, and no result may hold an address. */
#include "search/campaign/jobs.h"

#include "search/campaign/command_status.h"
#include "search/campaign/wall_clock.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "web/engine/engine.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SAID_BYTES_MAX (1 << 20)
#define AWAITS_OTHERS  75
#define PATH_BYTES     48

static bool is_in_job; /* Only the copy that does a job sets it. */
static uint32_t round_number;

/* Files are outside of the memory, so they keep what a job writes. */
struct job {
    const struct jobs_options *options;
    uint32_t index;
    FILE *output, *said;
};

static int work(void *context)
{
    const struct job *job = context;
    is_in_job = true;
    if (dup2(fileno(job->said), STDERR_FILENO) < 0) {
        return COMMAND_DEFECT;
    }
    const int status = job->options->work(job->options->context, job->index, job->output);
    return fflush(job->output) == 0 && ferror(job->output) == 0 ? status : COMMAND_DEFECT;
}

/* Returns the start of a file with a final zero, and closes the file. The caller frees the text. */
static char *take_text(FILE *file, int64_t bytes_max, size_t *length)
{
    *length = (size_t)min_i64(lseek(fileno(file), 0, SEEK_END), bytes_max);
    char *text = checked_malloc(*length + 1);
    const ssize_t taken = pread(fileno(file), text, *length, 0);
    SIM_ASSERT(taken == (ssize_t)*length);
    text[*length] = '\0';
    (void)fclose(file);
    return text;
}

/* The caller frees the texts of the result. */
static struct job_end run_job(const struct jobs_options *options, uint32_t index)
{
    struct job job = {options, index, tmpfile(), tmpfile()};
    SIM_ASSERT(job.output != NULL && job.said != NULL);
    const double began = wall_clock_seconds();
    (void)fflush(NULL);
    struct job_end end = {.status = engine_run_on_copy(work, &job, NULL, 0)};

    size_t said_length = 0;
    end.output = take_text(job.output, INT32_MAX, &end.length);
    end.said = take_text(job.said, SAID_BYTES_MAX, &said_length);
    end.wall_seconds = wall_clock_seconds() - began;
    end.cpu_seconds = end.wall_seconds;
    return end;
}

static void free_texts(const struct job_end *end)
{
    free((void *)end->output);
    free((void *)end->said);
}

/* ---- jobs that several workers share ---- */

struct share {
    uint32_t own, workers;
};

static bool read_share(struct share *share)
{
    char text[PATH_BYTES] = "";
    FILE *file = is_in_job ? NULL : fopen(".jobs/share", "r");
    if (file == NULL) {
        return false;
    }
    (void)fgets(text, sizeof text, file);
    (void)fclose(file);

    char *rest = NULL;
    share->own = (uint32_t)strtoul(text, &rest, 10);
    share->workers = (uint32_t)strtoul(rest, NULL, 10);
    return share->own < share->workers;
}

static const char *result_path(uint32_t count, uint32_t index, char path[PATH_BYTES])
{
    (void)snprintf(path, PATH_BYTES, ".jobs/%u-%u-%u", round_number, count, index);
    return path;
}

/* Writes a job's end, and after it both of its texts with their final zeros. */
static bool store_result(const char *path, const struct job_end *end)
{
    FILE *file = fopen(path, "w");
    SIM_ASSERT(file != NULL);
    (void)fwrite(end, sizeof *end, 1, file);
    (void)fwrite(end->output, 1, end->length + 1, file);
    (void)fwrite(end->said, 1, strlen(end->said) + 1, file);
    const bool is_written = ferror(file) == 0;
    return fclose(file) == 0 && is_written;
}

static bool hand_on_result(const struct jobs_options *options, uint32_t index)
{
    char path[PATH_BYTES];
    size_t length = 0;
    struct job_end end;
    FILE *file = fopen(result_path(options->count, index, path), "r");
    SIM_ASSERT(file != NULL);
    char *bytes = take_text(file, INT32_MAX, &length);
    SIM_ASSERT(length > sizeof end);
    memcpy(&end, bytes, sizeof end);
    end.output = bytes + sizeof end;
    end.said = end.output + end.length + 1;

    const bool wants_more = options->done(options->context, index, &end);
    free(bytes);
    return wants_more;
}

static void run_round(const struct jobs_options *options, struct share share)
{
    SIM_ASSERT(options->count_now == NULL && options->begun == NULL);
    bool is_whole = true;
    round_number++;
    printf("{\"round\": %u, \"count\": %u}\n", round_number, options->count);
    for (uint32_t index = 0; index < options->count; index++) {
        char path[PATH_BYTES];
        if (access(result_path(options->count, index, path), F_OK) == 0) {
            continue;
        }
        if (index % share.workers != share.own) {
            is_whole = false;
            continue;
        }
        const struct job_end end = run_job(options, index);
        const bool is_stored = store_result(path, &end);
        SIM_ASSERT(is_stored);
        free_texts(&end);
        printf("{\"job\": %u}\n", index);
    }
    if (!is_whole) {
        exit(AWAITS_OTHERS);
    }

    bool wants_more = true;
    for (uint32_t index = 0; wants_more && index < options->count; index++) {
        wants_more = hand_on_result(options, index);
    }
}

int jobs_run(const struct jobs_options *options)
{
    SIM_ASSERT(options->wall_limit == 0 && options->cpu_limit == 0 && options->deadline == 0 &&
               options->time_left == NULL && options->hear == NULL);
    struct share share;
    if (read_share(&share)) {
        run_round(options, share);
        return 0;
    }

    const uint32_t *count = options->count_now != NULL ? options->count_now : &options->count;
    bool wants_more = true;
    for (uint32_t index = 0; wants_more && index < *count; index++) {
        if (options->begun != NULL) {
            *options->begun = index + 1;
        }
        if (options->tick != NULL) {
            options->tick(options->context);
        }
        const struct job_end end = run_job(options, index);
        wants_more = options->done(options->context, index, &end);
        free_texts(&end);
    }
    return 0;
}

uint32_t jobs_processors(void)
{
    struct share share;
    return read_share(&share) ? share.workers : 1;
}
