#include "testbed/world/storage/backup_starts.h"

#include "base/calendar.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/backup_jobs.h"
#include "language/time_of_day.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* Inserts the starts of a job into a sorted list. */
static void add_job(struct arena *arena, const struct scenario *scenario,
                    const struct scenario_backup_job *job, struct backup_start **link)
{
    const char **names = (const char **)arena_alloc(arena, (job->vms.count + 1) * sizeof *names);
    for (uint32_t i = 0; i < job->vms.count; i++) {
        names[i] = scenario->vms[job->vms.items[i]].name;
    }

    const int64_t day = scenario->window_date != NULL ? calendar_parse_date(scenario->window_date)
                                                      : CALENDAR_NO_DAY;
    const sim_time window_at = time_of_day_window_begin(scenario);
    const sim_time clock_ns = (scenario->start_time_ns + window_at) % SIM_DAY;
    const int64_t clock = clock_ns / SIM_MINUTE;
    /* A job of the window's first minute has its first lock before the first migration begins. */
    const sim_time begin = window_at - (clock_ns % SIM_MINUTE) - 1;
    for (int64_t minute = 1 - CALENDAR_DAY_MINUTES; minute < CALENDAR_DAY_MINUTES; minute++) {
        const sim_time at = begin + (minute * SIM_MINUTE);
        while (*link != NULL && (*link)->at <= at) {
            link = &(*link)->next;
        }
        if (calendar_is_due(&job->schedule, day, clock + minute)) {
            struct backup_start *start = arena_alloc(arena, sizeof *start);
            *start = (struct backup_start){*link, at, job->vm_ns, names};
            *link = start;
        }
    }
}

const struct backup_start *backup_starts_of(struct arena *arena, const struct scenario *scenario,
                                            uint32_t node)
{
    if (scenario->nodes[node].cluster == SIM_NONE || !time_of_day_is_set(scenario)) {
        return NULL;
    }

    const struct scenario_cluster *cluster = &scenario->clusters[scenario->nodes[node].cluster];
    struct backup_start *first = NULL;
    for (uint32_t i = 0; i < cluster->backup_job_count; i++) {
        if (cluster->backup_jobs[i].node == SIM_NONE || cluster->backup_jobs[i].node == node) {
            add_job(arena, scenario, &cluster->backup_jobs[i], &first);
        }
    }
    return first;
}
