#include "tools/import/task_logs.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/basics.h"

#define ID_PREFIX       "UPID"
#define LINE_BYTES      1024U /* The rest of a longer line is ignored. */
#define DAY_S           INT64_C(86400)
#define MS_PER_S        1000
#define TICKS_PER_S     100
#define CLOCK_SLACK_S   5    /* By so much two readings of one instant may differ. */
#define UNLOGGED_S_MAX  600  /* A migration writes its first line within this time. */
#define REBOOT_S_MAX    7200 /* A node that was away for longer has been switched off. */
#define MIGRATION_S_MAX (DAY_S / 2) /* A clock that is set back looks like a longer one. */
#define HEX_DIGITS_MAX  12U
#define FIGURE_MAX      INT64_C(1000000000)

enum task_type { TYPE_OTHER, TYPE_MIGRATION, TYPE_BACKUP, TYPE_STOP_ALL, TYPE_START_ALL };

struct inventory_task {
    const char *node;
    enum task_type type;
    int64_t pid, ticks, start_s;
    int64_t end_s; /* 0 unless an index says that the task has succeeded. */
    struct inventory_list samples;
};

/* ---- lines and numbers ---- */

struct lines {
    const char *at, *end;
    char text[LINE_BYTES];
};

/* Copies the next line into `text`, and returns whether there is one. A zero byte ends a line too,
 * because a node that loses its power leaves zeroes in place of its last writes. */
static bool next_line(struct lines *lines)
{
    while (lines->at < lines->end && strchr("\r\n", *lines->at) != NULL) {
        lines->at++;
    }
    size_t length = 0;
    for (; lines->at < lines->end && strchr("\r\n", *lines->at) == NULL; lines->at++) {
        if (length + 1 < LINE_BYTES) {
            lines->text[length++] = *lines->at;
        }
    }
    lines->text[length] = '\0';
    return length > 0;
}

/* Returns what follows the first occurrence of `words` in a line, or NULL. */
static const char *after(const char *line, const char *words)
{
    const char *found = strstr(line, words);
    return found != NULL ? found + strlen(words) : NULL;
}

/* Reads a hexadecimal number and the character `separator`, and advances `*text` past both. */
static bool take_hex(const char **text, char separator, int64_t *out)
{
    const size_t digits = strspn(*text, "0123456789ABCDEFabcdef");
    if (digits == 0 || digits > HEX_DIGITS_MAX || (*text)[digits] != separator) {
        return false;
    }
    *out = strtoll(*text, NULL, 16);
    *text += digits + 1;
    return true;
}

/* Reads a decimal number of at most nine digits, and advances `*text` past it. */
static bool take_decimal(const char **text, int64_t *out)
{
    const size_t digits = strspn(*text, "0123456789");
    if (digits == 0 || digits > 9) {
        return false;
    }
    *out = strtoll(*text, NULL, 10);
    *text += digits;
    return true;
}

/* Reads a time such as "01:02:03" that is followed by `closer`. `text` may be NULL. */
static bool read_seconds(const char *text, char closer, int64_t *out_s)
{
    int64_t total_s = 0;
    for (int field = 0; field < 3; field++) {
        int64_t value = 0;
        if (text == NULL || !take_decimal(&text, &value) || *text != (field < 2 ? ':' : closer) ||
            (field > 0 && value >= 60)) {
            return false;
        }
        total_s = (60 * total_s) + value;
        text++;
    }
    *out_s = total_s;
    return true;
}

/* Reads the time of day of a line that begins with "2027-03-09 22:00:00" or "Mar 09 22:00:00". */
static bool read_stamp(const char *line, int64_t *out_s)
{
    for (int word = 0; word < 2; word++) {
        line += strcspn(line, " ");
        line += strspn(line, " ");
        if (read_seconds(line, ' ', out_s)) {
            return *out_s < DAY_S;
        }
    }
    return false;
}

/* Returns a speed such as "457.0 MiB/s" in KiB/s, or 0. Old logs write MB/s for MiB/s. */
static int64_t read_speed(const char *text)
{
    static const struct {
        const char *word;
        int64_t kib;
    } units[] = {{" KiB/s", 1}, {" MiB/s", 1 << 10}, {" MB/s", 1 << 10}, {" GiB/s", 1 << 20}};

    int64_t hundredths = 0;
    if (!take_decimal(&text, &hundredths)) {
        return 0;
    }
    hundredths *= 100;
    if (*text == '.') {
        text++;
        for (int64_t worth = 10; isdigit((unsigned char)*text); text++, worth /= 10) {
            hundredths += worth * (*text - '0');
        }
    }

    for (size_t i = 0; i < ARRAY_LENGTH(units); i++) {
        if (strncmp(text, units[i].word, strlen(units[i].word)) == 0) {
            return hundredths * units[i].kib / 100;
        }
    }
    return 0;
}

/* ---- the IDs of tasks ---- */

static enum task_type type_named(const char *text, char separator)
{
    static const char *const names[] = {[TYPE_MIGRATION] = "qmigrate",
                                        [TYPE_BACKUP] = "vzdump",
                                        [TYPE_STOP_ALL] = "stopall",
                                        [TYPE_START_ALL] = "startall"};
    for (enum task_type type = TYPE_MIGRATION; type < ARRAY_LENGTH(names); type++) {
        const size_t length = strlen(names[type]);
        if (strncmp(text, names[type], length) == 0 && text[length] == separator) {
            return type;
        }
    }
    return TYPE_OTHER;
}

/* Reads the ID with which a text begins, all but its node. Returns the length of the node's name,
 * which follows ID_PREFIX and a separator, or 0 if the text is no ID. A copy on a system whose files
 * cannot have a colon in their names has an underscore instead. */
static size_t read_id(const char *text, struct inventory_task *out)
{
    if (strncmp(text, ID_PREFIX ":", sizeof ID_PREFIX) != 0 &&
        strncmp(text, ID_PREFIX "_", sizeof ID_PREFIX) != 0) {
        return 0;
    }
    const char separator = text[strlen(ID_PREFIX)];
    const char *node = text + sizeof ID_PREFIX;
    size_t length = 0;
    while (isalnum((unsigned char)node[length]) || node[length] == '-' || node[length] == '.') {
        length++;
    }
    if (node[length] != separator) {
        return 0;
    }

    const char *rest = node + length + 1;
    if (!take_hex(&rest, separator, &out->pid) || !take_hex(&rest, separator, &out->ticks) ||
        !take_hex(&rest, separator, &out->start_s)) {
        return 0;
    }
    out->type = type_named(rest, separator);
    return length;
}

static const char *base_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

enum import_task_file import_task_file_named(const char *path)
{
    const char *name = base_name(path);
    struct inventory_task task = {0};
    if (read_id(name, &task) > 0) {
        const bool is_read = task.type == TYPE_MIGRATION || task.type == TYPE_BACKUP;
        return is_read ? IMPORT_TASK_LOG : IMPORT_TASK_UNREAD;
    }
    const bool is_index = strcmp(name, "index") == 0 || strcmp(name, "index.1") == 0;
    return is_index ? IMPORT_TASK_INDEX : IMPORT_TASK_NONE;
}

/* Adds a task, given its `id` and what read_id has made of that. */
static struct inventory_task *add_task(struct inventory *inventory, struct task_logs *logs,
                                       const char *id, size_t node_length,
                                       struct inventory_task parsed)
{
    struct inventory_task *task = arena_alloc(&inventory->arena, sizeof *task);
    *task = parsed;
    task->node = arena_copy(&inventory->arena, id + sizeof ID_PREFIX, node_length);
    inventory_append(inventory, &logs->tasks, task);
    return task;
}

static void add_sample(struct inventory *inventory, struct inventory_list *samples,
                       struct inventory_sample sample)
{
    struct inventory_sample *kept = arena_alloc(&inventory->arena, sizeof *kept);
    *kept = sample;
    kept->value = min_i64(kept->value, FIGURE_MAX);
    inventory_append(inventory, samples, kept);
}

/* ---- the files ---- */

/* Adds the tasks `stopall` and `startall` of an index. */
static void read_index(struct inventory *inventory, struct task_logs *logs, struct lines *lines)
{
    while (next_line(lines)) {
        struct inventory_task task = {0};
        const size_t node_length = read_id(lines->text, &task);
        const char *rest = after(lines->text, ": ");
        int64_t end_s = 0;
        if (node_length == 0 || rest == NULL || !take_hex(&rest, ' ', &end_s)) {
            logs->damaged_count++;
            continue;
        }

        /* A task that was cut off gets the time at which the node has noticed that. */
        const bool has_succeeded =
            strcmp(rest, "OK") == 0 || strncmp(rest, "WARNINGS", strlen("WARNINGS")) == 0;
        task.end_s = has_succeeded && end_s >= task.start_s ? end_s : 0;
        if (task.type == TYPE_STOP_ALL || task.type == TYPE_START_ALL) {
            (void)add_task(inventory, logs, lines->text, node_length, task);
        }
    }
}

/* The lines of a migration's log that matter, in their order. */
enum milestone { FIRST_LINE, COPY_BEGINS, COPY_ENDS, LAST_LINE, MILESTONES };

struct migration_log {
    bool has[MILESTONES];
    int64_t at_s[MILESTONES]; /* The time since the first line. */
    int64_t first_stamp_s;
    bool has_duration;
    int64_t duration_s; /* The task's own figure. */
    int64_t kib_per_s;  /* 0 if the log has none. */
    bool is_excluded;
};

/* Returns whether a line shows that the migration does not count (L4). Old logs say "copying disk
 * images" even if there are none. */
static bool excludes_migration(const char *line)
{
    static const char *const signs[] = {"starting storage migration",
                                        "drive mirror is starting",
                                        "copying local disk images",
                                        "replicating disk images",
                                        "found local",
                                        "mirror-",
                                        "websocket tunnel",
                                        "TASK ERROR"};
    bool excludes = false;
    for (size_t i = 0; i < ARRAY_LENGTH(signs); i++) {
        const char *found = strstr(line, signs[i]);
        excludes |= found != NULL && (found == line || found[-1] == ' ');
    }
    return excludes;
}

static void note_milestone(struct migration_log *log, enum milestone milestone, int64_t stamp_s)
{
    log->has[milestone] = true;
    log->at_s[milestone] = (stamp_s - log->first_stamp_s + DAY_S) % DAY_S;
}

static void read_migration_line(struct migration_log *log, const char *line)
{
    int64_t stamp_s = 0;
    log->is_excluded |= excludes_migration(line);
    if (!read_stamp(line, &stamp_s)) {
        return;
    }
    if (!log->has[FIRST_LINE]) {
        log->first_stamp_s = stamp_s;
        note_milestone(log, FIRST_LINE, stamp_s);
    }

    /* Old logs have only the first of the two lines with which the copy begins, and a copy of less
     * than a second has no speed. */
    const char *speed = after(line, "migration speed: ");
    if (strstr(line, "starting online/live migration") != NULL ||
        strstr(line, "start migrate command") != NULL) {
        note_milestone(log, COPY_BEGINS, stamp_s);
    } else if (speed != NULL) {
        note_milestone(log, COPY_ENDS, stamp_s);
        log->kib_per_s = read_speed(speed);
    } else if (strstr(line, "migration status: completed") != NULL && !log->has[COPY_ENDS]) {
        note_milestone(log, COPY_ENDS, stamp_s);
    } else if (strstr(line, "migration finished successful") != NULL) {
        note_milestone(log, LAST_LINE, stamp_s);
        log->has_duration = read_seconds(after(line, "(duration "), ')', &log->duration_s);
    }
}

/* Adds the figures of a migration. The stamps are in local time, so a log is skipped if they disagree
 * with the task's own duration, as after the change to summer time. */
static void read_migration(struct inventory *inventory, struct inventory_task *task,
                           struct lines *lines)
{
    struct migration_log log = {0};
    while (next_line(lines)) {
        read_migration_line(&log, lines->text);
    }
    for (enum milestone each = COPY_BEGINS; each < MILESTONES; each++) {
        log.is_excluded |= !log.has[each] || log.at_s[each] < log.at_s[each - 1];
    }
    const int64_t unlogged_s = log.has_duration ? log.duration_s - log.at_s[LAST_LINE] : 0;
    if (log.is_excluded || log.at_s[LAST_LINE] > MIGRATION_S_MAX || unlogged_s < -CLOCK_SLACK_S ||
        unlogged_s > UNLOGGED_S_MAX) {
        return;
    }

    const int64_t setup_s = log.at_s[COPY_BEGINS] + max_i64(unlogged_s, 0);
    const int64_t clean_up_s = log.at_s[LAST_LINE] - log.at_s[COPY_ENDS];
    add_sample(inventory, &task->samples,
               (struct inventory_sample){task->node, TASK_SETUP_MS, setup_s * MS_PER_S});
    add_sample(inventory, &task->samples,
               (struct inventory_sample){task->node, TASK_CLEAN_UP_MS, clean_up_s * MS_PER_S});
    if (log.kib_per_s > 0) {
        add_sample(inventory, &task->samples,
                   (struct inventory_sample){task->node, TASK_KIB_PER_S, log.kib_per_s});
    }
}

/* Adds the time of each guest that a backup has finished, even if another guest has failed. */
static void read_backup(struct inventory *inventory, struct inventory_task *task,
                        struct lines *lines)
{
    while (next_line(lines)) {
        const char *guest = after(lines->text, "Finished Backup of VM ");
        int64_t took_s = 0;
        if (guest != NULL && read_seconds(after(guest, " ("), ')', &took_s)) {
            add_sample(inventory, &task->samples,
                       (struct inventory_sample){task->node, TASK_BACKUP_MS, took_s * MS_PER_S});
        }
    }
}

bool task_logs_read(struct inventory *inventory, struct task_logs *logs,
                    const struct import_file *file)
{
    struct lines lines = {.at = file->bytes, .end = file->bytes + file->length};
    const char *name = base_name(file->name);
    struct inventory_task parsed = {0};
    const size_t node_length = read_id(name, &parsed);
    const bool lists_tasks = file->length > sizeof ID_PREFIX &&
                             memcmp(file->bytes, ID_PREFIX ":", sizeof ID_PREFIX) == 0;
    if (import_task_file_named(name) == IMPORT_TASK_NONE && !lists_tasks) {
        return false;
    }

    logs->file_count++;
    if (node_length == 0) {
        read_index(inventory, logs, &lines);
    } else if (parsed.type == TYPE_MIGRATION) {
        read_migration(inventory, add_task(inventory, logs, name, node_length, parsed), &lines);
    } else if (parsed.type == TYPE_BACKUP) {
        read_backup(inventory, add_task(inventory, logs, name, node_length, parsed), &lines);
    }
    return true;
}

/* ---- the samples ---- */

static int compare_numbers(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

/* Orders tasks by node and start. It returns 0 only for two copies of one task. */
static int compare_ids(const struct inventory_task *a, const struct inventory_task *b)
{
    const int orders[] = {strcmp(a->node, b->node), compare_numbers(a->start_s, b->start_s),
                          compare_numbers(a->type, b->type), compare_numbers(a->pid, b->pid),
                          compare_numbers(a->ticks, b->ticks)};
    size_t i = 0;
    while (i + 1 < ARRAY_LENGTH(orders) && orders[i] == 0) {
        i++;
    }
    return orders[i];
}

/* Of two copies of a task, the more complete one comes first. */
static int by_id(const void *left, const void *right)
{
    const struct inventory_task *a = *(void *const *)left, *b = *(void *const *)right;
    const int order = compare_ids(a, b);
    return order != 0 ? order
                      : compare_numbers(b->end_s + b->samples.count, a->end_s + a->samples.count);
}

static int64_t boot_time_s(const struct inventory_task *task)
{
    return task->start_s - (task->ticks / TICKS_PER_S);
}

/* Returns whether the node has rebooted between these two of its tasks (L5). */
static bool is_reboot(const struct inventory_task *stop, const struct inventory_task *start)
{
    const bool has_run_on = llabs(boot_time_s(start) - boot_time_s(stop)) <= CLOCK_SLACK_S;
    return stop->type == TYPE_STOP_ALL && start->type == TYPE_START_ALL &&
           strcmp(stop->node, start->node) == 0 && stop->end_s > 0 && !has_run_on &&
           start->start_s > stop->end_s && start->start_s - stop->end_s <= REBOOT_S_MAX;
}

struct inventory_list task_logs_samples(struct inventory *inventory, struct task_logs *logs)
{
    struct inventory_list samples = {0};
    const struct inventory_task *previous = NULL;
    const struct inventory_task *last_of_index = NULL;
    if (logs->tasks.count > 0) {
        qsort((void *)logs->tasks.items, logs->tasks.count, sizeof logs->tasks.items[0], by_id);
    }

    INVENTORY_EACH(task, task, logs->tasks) {
        if (previous != NULL && compare_ids(previous, task) == 0) {
            continue; /* L3 */
        }
        previous = task;
        INVENTORY_EACH(sample, sample, task->samples) {
            inventory_append(inventory, &samples, sample);
        }

        if (last_of_index != NULL && is_reboot(last_of_index, task)) {
            const int64_t away_s = task->start_s - last_of_index->end_s;
            add_sample(inventory, &samples,
                       (struct inventory_sample){task->node, TASK_REBOOT_MS, away_s * MS_PER_S});
        }
        if (task->type == TYPE_STOP_ALL || task->type == TYPE_START_ALL) {
            last_of_index = task;
        }
    }
    return samples;
}
