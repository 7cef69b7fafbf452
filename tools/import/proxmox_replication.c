/* tools/import/proxmox_replication.c - the jobs of replication.cfg, as the replicas of guests.
 *
 * A VM has one replica here, so of several jobs the one that runs most often is kept.
 *
 * A job that is disabled, or whose schedule has dates, gets `every: 168h`, although its real
 * copy may be much older. A job with `remove_job` gives no replica. Of several jobs of one
 * guest, the most frequent is kept. If the guest is on the job's target already, the copy is on
 * its `source`.
 *
 * Sources: ReplicationConfig.pm and ReplicationState.pm of pve-guest-common. */
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/calendar.h"
#include "tools/import/proxmox_parts.h"

#define USUAL_SCHEDULE "*/15"
#define RATE_MB_MAX    100000.0

enum { DECIMAL = 10, MINUTE_S = 60, KB_PER_MB = 1000 };

struct inventory_replication {
    int64_t guest_id, rate_kb; /* The rate is 0 if there is no limit. */
    const struct inventory_section *section;
    struct calendar_gaps gaps;
    bool is_disabled, has_guest;
};

/* ---- the file ---- */

/* Returns the job's limit in kB/s, or 0 if it has none. */
static int64_t read_rate(struct inventory *inventory, const struct inventory_section *section)
{
    const char *text = proxmox_text_get(section, "rate");
    if (text == NULL) {
        return 0;
    }

    char *end = NULL;
    const double rate = strtod(text, &end);
    if (*end != '\0' || !(rate >= 1)) {
        proxmox_text_refuse(inventory, section, "rate", "needs a number of MB/s, from 1");
        return 0;
    }
    return rate < RATE_MB_MAX ? (int64_t)(rate * KB_PER_MB) : 0;
}

static struct inventory_replication *read_job(struct proxmox *pve,
                                              const struct inventory_section *section)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_replication *job = arena_alloc(&inventory->arena, sizeof *job);
    const char *schedule = proxmox_text_get(section, "schedule");
    const char *number = section->name + strspn(section->name, "0123456789");

    if (strcmp(section->type, "local") != 0 || number == section->name ||
        fnmatch("-[0-9]*", number, 0) != 0) {
        inventory_fail(inventory, "%s:%u: a job begins with a line such as 'local: 100-0'",
                       section->file, section->line);
    }
    if (proxmox_text_get(section, "target") == NULL) {
        proxmox_text_refuse(inventory, section, "target", "needs a node");
    }
    struct calendar_schedule parsed;
    if (calendar_parse_schedule(schedule != NULL ? schedule : USUAL_SCHEDULE, &parsed)) {
        job->gaps = calendar_measure_gaps(&parsed);
    } else {
        proxmox_text_refuse(inventory, section, "schedule", "needs a calendar event such as */15");
    }

    job->section = section;
    job->guest_id = strtoll(section->name, NULL, DECIMAL);
    job->rate_kb = read_rate(inventory, section);
    job->is_disabled = proxmox_text_flag(inventory, section, "disable", false);
    return job;
}

/* ---- the jobs of one guest ---- */

static struct inventory_host *node_at(struct proxmox *pve, const struct inventory_section *section,
                                      const char *key)
{
    const char *name = proxmox_text_name(pve->inventory, proxmox_text_get(section, key));
    return name != NULL && *name != '\0' ? proxmox_host(pve, name) : NULL;
}

/* Returns the node that keeps the job's copy, or NULL. A job whose guest has failed over to its
 * target is reversed. */
static struct inventory_host *target_of(struct proxmox *pve, const struct inventory_vm *vm,
                                        const struct inventory_replication *job)
{
    struct inventory_host *target = node_at(pve, job->section, "target");
    if (target == vm->host) {
        target = node_at(pve, job->section, "source");
    }
    return target != vm->host ? target : NULL;
}

/* Returns why the job gives the guest no replica, or NULL. */
static const char *obstacle_of(struct proxmox *pve, const struct inventory_guest *guest,
                               const struct inventory_replication *job)
{
    if (proxmox_text_get(job->section, "remove_job") != NULL) {
        return "that is being removed";
    }
    if (target_of(pve, guest->vm, job) == NULL) {
        return "whose target is no other node of the cluster";
    }
    return guest->has_local_disk ? NULL : "that finds no local disk here";
}

/* Returns whether job `a` is preferred to `b`, which may be NULL. An enabled job wins, and then the job
 * whose longest gap is shorter. */
static bool is_better(const struct inventory_replication *a, const struct inventory_replication *b)
{
    if (b == NULL || a->is_disabled != b->is_disabled) {
        return b == NULL || b->is_disabled;
    }
    return a->gaps.longest < b->gaps.longest;
}

/* Returns the guest's best job, or NULL, and notes the others as left out. */
static const struct inventory_replication *choose_job(struct proxmox *pve,
                                                      const struct inventory_guest *guest,
                                                      struct inventory_list jobs)
{
    const struct inventory_replication *best = NULL;
    struct inventory_vm *vm = guest->vm;
    INVENTORY_EACH(replication, job, jobs) {
        if (job->guest_id != guest->id) {
            continue;
        }
        job->has_guest = true;
        const char *obstacle = obstacle_of(pve, guest, job);
        if (obstacle != NULL) {
            inventory_note(pve->inventory, &vm->part, TOPIC_REPLICAS, "a replication job %s",
                           obstacle);
            continue;
        }

        const struct inventory_replication *other = is_better(job, best) ? best : job;
        if (other != job) {
            best = job;
        }
        if (other != NULL) {
            inventory_note(pve->inventory, &vm->part, TOPIC_PLACEMENT,
                           "its further replica on %s, to which it can also move and fail over",
                           target_of(pve, vm, other)->part.name);
        }
    }
    return best;
}

static void set_interval(struct inventory *inventory, struct inventory_vm *vm,
                         const struct inventory_replication *job)
{
    vm->replica_s =
        (int64_t)MINUTE_S * (job->is_disabled ? CALENDAR_WEEK_MINUTES : job->gaps.longest);
    if (job->is_disabled || job->gaps.has_dates) {
        inventory_note(inventory, &vm->part, TOPIC_REPLICA_INTERVAL,
                       "its replication job %s; the copy is fresh at the start here, and gets "
                       "changes once a week",
                       job->is_disabled ? "is disabled" : "runs only on some dates");
    } else if (job->gaps.shortest != job->gaps.longest) {
        inventory_note(inventory, &vm->part, TOPIC_REPLICA_INTERVAL,
                       "its schedule has gaps of %d to %d min; all are the longest here",
                       job->gaps.shortest, job->gaps.longest);
    }
}

static void set_replica(struct proxmox *pve, struct inventory_vm *vm,
                        const struct inventory_replication *job)
{
    struct inventory *inventory = pve->inventory;
    vm->replica_host = target_of(pve, vm, job);
    vm->replica_server = vm->replica_host->part.name;
    set_interval(inventory, vm, job);
    if (job->rate_kb > 0) {
        inventory_set(inventory, &vm->part, "replica.rate",
                      arena_print(&inventory->arena, "%" PRId64 "kB/s", job->rate_kb));
    }
    proxmox_mark_keys(pve, PVE_REPLICATION, job->section, &vm->part);

    INVENTORY_EACH(disk, disk, vm->disks) {
        if (!disk->is_local) {
            inventory_note(inventory, &vm->part, TOPIC_DISK_PLACE,
                           "its disks on shared storage are local and replicated too");
            disk->is_local = true;
            disk->path = NULL;
        }
        vm->host->stored_bytes += 2 * disk->size_bytes; /* for the journal */
    }
}

void proxmox_read_replication(struct proxmox *pve)
{
    const struct inventory_list sections =
        proxmox_sections(pve, "replication.cfg", PROXMOX_SECTIONS);
    struct inventory_list jobs = {0};
    INVENTORY_EACH(section, section, sections) {
        inventory_append(pve->inventory, &jobs, read_job(pve, section));
    }
    if (inventory_failed(pve->inventory)) {
        return;
    }

    INVENTORY_EACH(guest, guest, pve->guests) {
        const struct inventory_replication *job = choose_job(pve, guest, jobs);
        if (job != NULL) {
            set_replica(pve, guest->vm, job);
            guest->job_id = job->section->name;
        } else if (guest->has_local_firmware) {
            inventory_note(pve->inventory, &guest->vm->part, TOPIC_STORAGE_SETTINGS,
                           "its local EFI or TPM disk; no migration copies it here");
        }
    }
    INVENTORY_EACH(replication, job, jobs) {
        if (!job->has_guest) {
            inventory_note(pve->inventory, &pve->inventory->whole, TOPIC_IDLE,
                           "the replication job of %" PRId64 ", which is no guest here",
                           job->guest_id);
        }
    }
}
