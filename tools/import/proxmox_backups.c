/* tools/import/proxmox_backups.c - the backup jobs of jobs.cfg.
 *
 * Spec: vzdump(1). */
#include <stdlib.h>
#include <string.h>

#include "base/calendar.h"
#include "tools/import/proxmox_parts.h"

static bool lists_guest(struct inventory_list ids, const struct inventory_guest *guest)
{
    for (uint32_t i = 0; i < ids.count; i++) {
        if (strtoll(ids.items[i], NULL, 10) == guest->id) {
            return true;
        }
    }
    return false;
}

/* Returns the VMs of a job: all but the excluded ones, those of a pool, or those that it lists. */
static struct inventory_list guests_of(struct proxmox *pve, const struct inventory_section *job)
{
    struct inventory *inventory = pve->inventory;
    const struct inventory_list listed =
        proxmox_text_list(inventory, proxmox_text_get(job, "vmid"));
    const struct inventory_list excluded =
        proxmox_text_list(inventory, proxmox_text_get(job, "exclude"));
    const bool has_all = proxmox_text_flag(inventory, job, "all", excluded.count > 0);
    const char *pool = proxmox_text_get(job, "pool");

    struct inventory_list vms = {0};
    INVENTORY_EACH(guest, guest, pve->guests) {
        const bool is_in_pool =
            pool != NULL && strcmp(proxmox_json_text(guest->listed, "pool"), pool) == 0;
        if (has_all ? !lists_guest(excluded, guest) : is_in_pool || lists_guest(listed, guest)) {
            inventory_append(inventory, &vms, guest->vm);
        }
    }
    return vms;
}

static void read_job(struct proxmox *pve, const struct inventory_section *section)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_part *cluster = &pve->cluster->part;
    struct inventory_backup *job = arena_alloc(&inventory->arena, sizeof *job);
    const char *node = proxmox_text_name(inventory, proxmox_text_get(section, "node"));
    const char *mode = proxmox_text_get(section, "mode");
    struct calendar_schedule schedule;

    job->schedule = proxmox_text_get(section, "schedule");
    job->vms = guests_of(pve, section);
    job->host = node != NULL ? proxmox_host(pve, node) : NULL;
    if (job->schedule == NULL || !calendar_parse_schedule(job->schedule, &schedule)) {
        proxmox_text_refuse(inventory, section, "schedule",
                            "needs a form such as 'mon..fri 22:00'");
        return;
    }
    if (job->vms.count == 0 || (node != NULL && job->host == NULL)) {
        inventory_note(inventory, cluster, TOPIC_BACKUP_JOBS,
                       "the backup job in line %u of jobs.cfg, whose guests or node are unknown",
                       section->line);
        return;
    }

    inventory_append(inventory, &pve->cluster->backups, job);
    inventory_note(inventory, cluster, TOPIC_BACKUP_TIME, "time-per-vm of its backup jobs");
    if (schedule.is_utc) {
        job->schedule = arena_copy(&inventory->arena, job->schedule, schedule.length);
        inventory_note(inventory, cluster, TOPIC_BACKUP_JOBS,
                       "the time zone UTC of the backup job in line %u of jobs.cfg; its times "
                       "count as local here",
                       section->line);
    }
    if (mode != NULL && strcmp(mode, "snapshot") != 0) {
        inventory_note(inventory, cluster, TOPIC_BACKUP_JOBS,
                       "that a backup job stops or suspends its guests; they run on here");
    }
}

void proxmox_read_backups(struct proxmox *pve)
{
    struct inventory *inventory = pve->inventory;
    const struct inventory_list sections = proxmox_sections(pve, "jobs.cfg", PROXMOX_SECTIONS);
    INVENTORY_EACH(section, section, sections) {
        if (strcmp(section->type, "vzdump") == 0 &&
            proxmox_text_flag(inventory, section, "enabled", true)) {
            read_job(pve, section);
        }
    }

    INVENTORY_EACH(text, file, pve->sources->files) {
        if (strcmp(file->inner, "vzdump.cron") == 0 && strstr(file->text, "root vzdump") != NULL) {
            inventory_note(inventory, &pve->cluster->part, TOPIC_BACKUP_JOBS,
                           "the older backup jobs of vzdump.cron; write them as `backup-jobs`");
        }
    }
}
