/* tools/import/proxmox_state.c - what is wrong with a Proxmox VE cluster today, and the load of its
 * guests.
 *
 * Besides /cluster/resources, it reads what pvesh prints for /nodes/NODE/replication and for
 * /cluster/config/qdevice. None of them has the present time, so the latest attempt of any replication
 * job stands for it.
 *
 * Source: the method `status` in API2/Replication.pm of pve-manager. */
#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "sim/basics.h"
#include "tools/import/proxmox_parts.h"

/* A guest's first minutes are mostly its boot, and say little about its work. */
#define MEASURED_S_MIN 3600
#define TIME_S_MAX     INT64_C(4102444800) /* The year 2100. */

static json_t *data_of(json_t *document)
{
    json_t *data = json_object_get(document, "data");
    return data != NULL ? data : document;
}

static bool is_job(const json_t *entry)
{
    return json_object_get(entry, "guest") != NULL && json_object_get(entry, "target") != NULL &&
           fnmatch("+([0-9])-+([0-9])", proxmox_json_text(entry, "id"), FNM_EXTMATCH) == 0;
}

bool proxmox_state_keep(json_t *document, struct proxmox_sources *sources)
{
    json_t *data = data_of(document);
    if (json_is_array(data) && (json_array_size(data) == 0 || is_job(json_array_get(data, 0)))) {
        if (sources->jobs == NULL) {
            sources->jobs = json_array();
        }
        json_array_extend(sources->jobs, data);
        return true;
    }
    if (json_object_get(data, "QNetd host") != NULL) {
        sources->has_dead_qdevice |= strcmp(proxmox_json_text(data, "State"), "Connected") != 0;
        sources->has_qdevice_state = true;
        return true;
    }
    return false;
}

/* ---- guests ---- */

/* Returns the word of a lock. Any other text is not copied (proxmox.h, P1). */
static const char *lock_word(const char *lock)
{
    static const char *const known[] = {
        "backup",   "clone",           "create",     "migrate",   "rollback",
        "snapshot", "snapshot-delete", "suspending", "suspended", "destroyed",
        "disk",     "fstrim",          "mounted"};
    for (size_t i = 0; i < ARRAY_LENGTH(known); i++) {
        if (strcmp(lock, known[i]) == 0) {
            return known[i];
        }
    }
    return "other";
}

static void read_guest(struct proxmox *pve, const struct inventory_guest *guest)
{
    struct inventory_vm *vm = guest->vm;
    const char *lock = guest->lock != NULL ? guest->lock : proxmox_json_text(guest->listed, "lock");
    if (lock[0] != '\0') {
        inventory_set(pve->inventory, &vm->part, "lock", lock_word(lock));
    }
    if (vm->off && strcmp(proxmox_json_text(guest->listed, "hastate"), "error") == 0) {
        inventory_set(pve->inventory, &vm->part, "state", "failed");
    }

    const int64_t uptime_s = proxmox_json_number(pve, guest->listed, "uptime");
    const int64_t written_bytes = proxmox_json_number(pve, guest->listed, "diskwrite");
    if (uptime_s >= MEASURED_S_MIN && written_bytes > 0) {
        vm->io =
            (struct inventory_io){.is_measured = true, .written_bps = written_bytes * 8 / uptime_s};
    }
}

/* ---- replication jobs ---- */

static int64_t time_of(struct proxmox *pve, const json_t *job, const char *key)
{
    return min_i64(proxmox_json_number(pve, job, key), TIME_S_MAX);
}

static void read_job(struct proxmox *pve, const struct inventory_guest *guest, const json_t *job,
                     int64_t now_s)
{
    struct inventory_replication_state *read = &guest->vm->replication;
    const int64_t synced_s = time_of(pve, job, "last_sync");
    read->age_s = synced_s > 0 ? now_s - synced_s : 0;
    if (synced_s == 0) {
        read->state = "no-copy";
    } else if (proxmox_json_number(pve, job, "disable") != 0) {
        read->state = "paused";
    } else if (proxmox_json_number(pve, job, "fail_count") > 0) {
        read->state = "error";
    }
    inventory_set(pve->inventory, &guest->vm->part, "replica.job",
                  arena_print(&pve->inventory->arena, "%s", guest->job_id));
}

static void read_jobs(struct proxmox *pve)
{
    struct inventory *inventory = pve->inventory;
    const json_t *jobs = pve->sources->jobs;
    int64_t now_s = 0;
    for (size_t i = 0; i < json_array_size(jobs); i++) {
        now_s = max_i64(now_s, time_of(pve, json_array_get(jobs, i), "last_try"));
        now_s = max_i64(now_s, time_of(pve, json_array_get(jobs, i), "last_sync"));
    }
    if (now_s > 0) {
        char text[sizeof "YYYY-MM-DD HH:MM"];
        struct tm parts;
        const time_t now = (time_t)now_s;
        (void)strftime(text, sizeof text, "%Y-%m-%d %H:%M", gmtime_r(&now, &parts));
        inventory_date(inventory, text);
    }

    INVENTORY_EACH(guest, guest, pve->guests) {
        const json_t *job = NULL;
        for (size_t i = 0; guest->job_id != NULL && i < json_array_size(jobs); i++) {
            if (is_job(json_array_get(jobs, i)) &&
                strcmp(proxmox_json_text(json_array_get(jobs, i), "id"), guest->job_id) == 0) {
                job = json_array_get(jobs, i);
            }
        }
        if (job != NULL) {
            read_job(pve, guest, job, now_s);
        } else if (guest->job_id != NULL) {
            inventory_note_key(inventory, &guest->vm->part, TOPIC_REPLICA_INTERVAL, "replica.state",
                               "its replication job works; /nodes/NODE/replication of pvesh tells");
        }
    }
}

void proxmox_read_state(struct proxmox *pve)
{
    INVENTORY_EACH(guest, guest, pve->guests) {
        read_guest(pve, guest);
    }
    read_jobs(pve);

    if (pve->cluster->witness == INVENTORY_WITNESS_SHARE && pve->sources->has_dead_qdevice) {
        inventory_set(pve->inventory, &pve->cluster->part, "witness-state", "failed");
    } else if (pve->cluster->witness == INVENTORY_WITNESS_SHARE &&
               !pve->sources->has_qdevice_state) {
        inventory_note_key(pve->inventory, &pve->cluster->part, TOPIC_WITNESS_SERVER,
                           "witness-state",
                           "its QDevice works; /cluster/config/qdevice of pvesh tells");
    }
}
