/* tools/import/proxmox_backups.c - the backup jobs of jobs.cfg and vzdump.cron.
 *
 * Sources: vzdump(1), verify_vzdump_parameters and get_included_guests in VZDump.pm of pve-manager,
 * and parse_vzdump_cron_config in VZDump/Common.pm of pve-guest-common. */
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/calendar.h"
#include "sim/basics.h"
#include "tools/import/proxmox_parts.h"

#define BLANKS        " \t\r"
#define ID_CHARACTERS "0123456789,; "

/* The fields of a line of vzdump.cron. The command's arguments follow. */
enum { CRON_MINUTE, CRON_HOUR, CRON_DAY, CRON_MONTH, CRON_WEEKDAYS, CRON_USER, CRON_COMMAND };

/* The keys of a job that choose its guests. */
struct selection {
    struct inventory_list listed, excluded;
    const char *pool; /* NULL if the job names none. */
    bool has_all;
};

/* ---- a job ---- */

static bool lists_guest(struct inventory_list ids, const struct inventory_guest *guest)
{
    for (uint32_t i = 0; i < ids.count; i++) {
        if (strtoll(ids.items[i], NULL, 10) == guest->id) {
            return true;
        }
    }
    return false;
}

/* The key `exclude` implies `all`, even against `all 0`. */
static struct selection selection_of(struct inventory *inventory,
                                     const struct inventory_section *job)
{
    const char *exclude = proxmox_text_get(job, "exclude");
    const char *pool = proxmox_text_name(inventory, proxmox_text_get(job, "pool"));
    return (struct selection){
        .listed = proxmox_text_list(inventory, proxmox_text_get(job, "vmid")),
        .excluded = proxmox_text_list(inventory, exclude),
        .pool = pool != NULL && *pool != '\0' ? pool : NULL,
        .has_all = proxmox_text_flag(inventory, job, "all", false) || exclude != NULL,
    };
}

/* Returns whether a job takes a guest. A job with a pool ignores `all` and `exclude`. */
static bool selects(const struct selection *selection, const struct inventory_guest *guest)
{
    if (selection->pool != NULL) {
        return strcmp(proxmox_json_text(guest->listed, "pool"), selection->pool) == 0;
    }
    return selection->has_all ? !lists_guest(selection->excluded, guest)
                              : lists_guest(selection->listed, guest);
}

/* Reads a job. Notes call its file `file`. */
static void read_job(struct proxmox *pve, const struct inventory_section *section, const char *file)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_part *cluster = &pve->cluster->part;
    struct inventory_backup *job = arena_alloc(&inventory->arena, sizeof *job);
    const struct selection selection = selection_of(inventory, section);
    const char *node = proxmox_text_name(inventory, proxmox_text_get(section, "node"));
    const char *mode = proxmox_text_get(section, "mode");
    struct calendar_schedule schedule;

    job->schedule = proxmox_text_get(section, "schedule");
    job->host = node != NULL ? proxmox_host(pve, node) : NULL;
    if (job->schedule == NULL || !calendar_parse_schedule(job->schedule, &schedule)) {
        proxmox_text_refuse(inventory, section, "schedule",
                            "needs a form such as 'mon..fri 22:00'");
        return;
    }
    if (selection.listed.count > 0 && (selection.has_all || selection.pool != NULL)) {
        inventory_note(inventory, cluster, TOPIC_BACKUP_JOBS,
                       "the backup job in line %u of %s, which vzdump refuses because it has vmid "
                       "beside all, exclude or pool",
                       section->line, file);
        return;
    }

    INVENTORY_EACH(guest, guest, pve->guests) {
        if (selects(&selection, guest)) {
            inventory_append(inventory, &job->vms, guest->vm);
        }
    }
    if (job->vms.count == 0 || (node != NULL && job->host == NULL)) {
        inventory_note(inventory, cluster, TOPIC_BACKUP_JOBS,
                       "the backup job in line %u of %s, whose guests or node are unknown",
                       section->line, file);
        return;
    }

    inventory_append(inventory, &pve->cluster->backups, job);
    if (schedule.is_utc) {
        job->schedule = arena_copy(&inventory->arena, job->schedule, schedule.length);
        inventory_note(inventory, cluster, TOPIC_BACKUP_JOBS,
                       "the time zone UTC of the backup job in line %u of jobs.cfg; its times "
                       "count as local here",
                       section->line);
    }
    if ((mode != NULL && strcmp(mode, "snapshot") != 0) ||
        proxmox_text_flag(inventory, section, "stop", false)) {
        inventory_note(inventory, cluster, TOPIC_BACKUP_JOBS,
                       "that a backup job stops or suspends its guests; they run on here");
    }
}

/* ---- vzdump.cron ---- */

static bool matches(const char *word, const char *pattern)
{
    return fnmatch(pattern, word, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

static bool is_vzdump(const char *command)
{
    const char *slash = strrchr(command, '/');
    return strcmp(slash != NULL ? slash + 1 : command, "vzdump") == 0;
}

/* Returns the words of the line at `text` without their quotes, up to a comment. */
static struct inventory_list words_of(struct inventory *inventory, const char *text)
{
    struct inventory_list words = {0};
    char *out = arena_copy(&inventory->arena, text, strcspn(text, "\n"));
    for (const char *in = out + strspn(out, BLANKS); *in != '\0' && *in != '#';) {
        char *word = out;
        char quote = '\0';
        for (; *in != '\0' && (quote != '\0' || strchr(BLANKS, *in) == NULL); in++) {
            if (*in == quote) {
                quote = '\0';
            } else if (quote == '\0' && (*in == '\'' || *in == '"')) {
                quote = *in;
            } else {
                *out++ = *in;
            }
        }

        in += strspn(in, BLANKS); /* The word's end may overwrite the first of these blanks. */
        *out++ = '\0';
        inventory_append(inventory, &words, word);
    }
    return words;
}

/* Returns the schedule of a line in the form of jobs.cfg, or NULL. Like Proxmox VE, it knows only one
 * time of day on a list of weekdays. */
static const char *schedule_of(struct inventory *inventory, struct inventory_list words)
{
    static const char *const names[] = {"sun", "mon", "tue", "wed", "thu", "fri", "sat", "sun"};
    const char *minute = words.items[CRON_MINUTE], *hour = words.items[CRON_HOUR];
    const char *weekdays = words.items[CRON_WEEKDAYS];
    if (!matches(minute, "?([0-5])[0-9]") || !matches(hour, "@(?([01])[0-9]|2[0-3])") ||
        strcmp(words.items[CRON_DAY], "*") != 0 || strcmp(words.items[CRON_MONTH], "*") != 0) {
        return NULL;
    }

    const char *schedule = arena_print(&inventory->arena, "%02ld:%02ld", strtol(hour, NULL, 10),
                                       strtol(minute, NULL, 10));
    if (strcmp(weekdays, "*") == 0) {
        return schedule;
    }

    const struct inventory_list days = proxmox_text_list(inventory, weekdays);
    if (days.count == 0 || days.count > ARRAY_LENGTH(names)) {
        return NULL;
    }
    for (uint32_t i = days.count; i-- > 0;) {
        const char *day = days.items[i];
        if (!matches(day, "@([0-7]|mon|tue|wed|thu|fri|sat|sun)")) {
            return NULL;
        }
        schedule =
            arena_print(&inventory->arena, "%s%c%s", day[1] == '\0' ? names[day[0] - '0'] : day,
                        i + 1 == days.count ? ' ' : ',', schedule);
    }
    return schedule;
}

static void add_key(struct inventory *inventory, struct inventory_section *job, const char *key,
                    const char *value)
{
    struct inventory_property *property = arena_alloc(&inventory->arena, sizeof *property);
    *property = (struct inventory_property){key, value, job->line};
    inventory_append(inventory, &job->properties, property);
}

/* Returns whether the word after an option of vzdump is the option's value. */
static bool is_value_of(const char *option, const char *word)
{
    if (matches(option, "@(all|protected|quiet|remove|stdexcludes|stop)")) {
        return matches(word, "@(0|1|no|yes|off|on|false|true)");
    }
    return word[0] != '-';
}

static bool is_id_list(const char *word)
{
    return word[strspn(word, ID_CHARACTERS)] == '\0';
}

/* Returns whether an option leaves no doubt about the guests of a job. */
static bool is_plain_option(const struct inventory_section *job, const char *option,
                            const char *value)
{
    if (!matches(option, "@(vmid|exclude)")) {
        return true;
    }
    return is_id_list(value) && proxmox_text_get(job, option) == NULL;
}

/* Gives a job the keys that jobs.cfg would have for the arguments of vzdump. Returns false if the line
 * has more than such arguments and redirections, such as a second command, or lists its guests twice. */
static bool add_arguments(struct inventory *inventory, struct inventory_section *job,
                          struct inventory_list words)
{
    struct inventory_list ids = {0};
    size_t ids_bytes = 1;
    for (uint32_t i = CRON_COMMAND + 1; i < words.count; i++) {
        char *word = words.items[i];
        if (matches(word, "?([12&])>*")) {
            i += matches(word, "*>"); /* The file is the next word. */
            continue;
        }
        if (word[0] != '-') {
            if (!is_id_list(word)) {
                return false;
            }
            inventory_append(inventory, &ids, word);
            ids_bytes += strlen(word) + 1;
            continue;
        }

        char *option = word + strspn(word, "-"), *equals = strchr(option, '=');
        const char *value = "";
        if (equals != NULL) {
            *equals = '\0';
            value = equals + 1;
        } else if (i + 1 < words.count && is_value_of(option, words.items[i + 1])) {
            value = words.items[++i];
        }
        if (!is_plain_option(job, option, value)) {
            return false;
        }
        add_key(inventory, job, option, value);
    }

    if (ids.count > 0) {
        char *list = arena_alloc(&inventory->arena, ids_bytes), *end = list;
        for (uint32_t i = 0; i < ids.count; i++) {
            end = stpcpy(stpcpy(end, ids.items[i]), ",");
        }
        if (!is_plain_option(job, "vmid", list)) {
            return false;
        }
        add_key(inventory, job, "vmid", list);
    }
    return true;
}

/* Reads the jobs of vzdump.cron. The command of a disabled job is a comment. */
static void read_cron(struct proxmox *pve, const struct inventory_text *file)
{
    struct inventory *inventory = pve->inventory;
    const char *text = file->text;
    for (uint32_t line = 1; *text != '\0'; line++) {
        const struct inventory_list words = words_of(inventory, text);
        text += strcspn(text, "\n");
        text += *text == '\n';
        if (pve->cluster->backups.count >= INVENTORY_PARTS_MAX) {
            inventory_fail(inventory, "%s:%u: there are too many jobs", file->file, line);
            return;
        }

        bool runs_vzdump = false;
        for (uint32_t i = 0; i < words.count && !runs_vzdump; i++) {
            runs_vzdump = is_vzdump(words.items[i]);
        }
        const bool is_plain = words.count > CRON_COMMAND && is_vzdump(words.items[CRON_COMMAND]);
        const char *schedule = is_plain ? schedule_of(inventory, words) : NULL;
        struct inventory_section job = {.file = file->file, .line = line};
        if (schedule != NULL && add_arguments(inventory, &job, words)) {
            add_key(inventory, &job, "schedule", schedule);
            read_job(pve, &job, "vzdump.cron");
        } else if (runs_vzdump) {
            inventory_note(inventory, &pve->cluster->part, TOPIC_BACKUP_JOBS,
                           "the backup job in line %u of vzdump.cron, which Proxmox VE has not "
                           "written; add it to `backup-jobs`",
                           line);
        }
    }
}

void proxmox_read_backups(struct proxmox *pve)
{
    struct inventory *inventory = pve->inventory;
    const struct inventory_list sections = proxmox_sections(pve, "jobs.cfg", PROXMOX_SECTIONS);
    INVENTORY_EACH(section, section, sections) {
        if (strcmp(section->type, "vzdump") == 0 &&
            proxmox_text_flag(inventory, section, "enabled", true)) {
            read_job(pve, section, "jobs.cfg");
        }
    }

    INVENTORY_EACH(text, file, pve->sources->files) {
        if (strcmp(file->inner, "vzdump.cron") == 0) {
            read_cron(pve, file);
        }
    }
}
