#include "tools/import/inventory_times.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/quantity.h"
#include "sim/basics.h"

#define SAMPLES_MIN    3U
#define GUESSED_REBOOT "5min"
#define GUESSED_BACKUP "2min"
#define BANDWIDTH_KEY  "policy.bandwidth"

/* `least` and `most` are the limits of the key. */
static const struct {
    const char *key, *samples;
    int64_t least, most;
} figures[TASK_FIGURES] = {
    [TASK_SETUP_MS] = {"migration.setup", "live migrations", 0, 3600000},
    [TASK_CLEAN_UP_MS] = {"migration.clean-up", "live migrations", 0, 3600000},
    [TASK_KIB_PER_S] = {BANDWIDTH_KEY, "live migrations", 128, 100 << 20},
    [TASK_REBOOT_MS] = {"reboot", "reboots", 1000, 86400000},
    [TASK_BACKUP_MS] = {"time-per-vm", "backups of guests", 1000, 43200000},
};

/* One cluster, and the samples of all nodes. */
struct timing {
    struct inventory *inventory;
    struct inventory_cluster *cluster;
    struct inventory_list samples;
    bool has_logs;
};

static bool has_node(const struct inventory_cluster *cluster, const char *node)
{
    const size_t length = inventory_short_length(node);
    bool has_it = false;
    INVENTORY_EACH(host, host, cluster->hosts) {
        has_it |= inventory_short_length(host->part.name) == length &&
                  strncasecmp(host->part.name, node, length) == 0;
    }
    return has_it && cluster->is_proxmox;
}

static int by_value(const void *left, const void *right)
{
    const int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

static const char *text_of(struct arena *arena, enum task_figure figure, int64_t value)
{
    char text[QUANTITY_TEXT_BYTES];
    if (figure != TASK_KIB_PER_S) {
        return arena_print(arena, "%s", quantity_print(QUANTITY_TIME, value * SIM_MS, text));
    }
    /* A log has only three or four digits of a speed. */
    return value >= 100 << 10 ? arena_print(arena, "%" PRId64 "MiB/s", (value + 512) >> 10)
                              : arena_print(arena, "%" PRId64 "KiB/s", value);
}

struct median {
    const char *text; /* As a scenario spells it, or NULL if there are too few samples. */
    int64_t value;
};

/* Returns the cluster's median of a figure, and tells the user what the logs have shown. */
static struct median measure(const struct timing *timing, enum task_figure figure)
{
    struct inventory *inventory = timing->inventory;
    struct arena *arena = &inventory->arena;
    struct median median = {0};
    if (!timing->has_logs) {
        return median;
    }

    int64_t *values = arena_alloc(arena, (timing->samples.count + 1) * sizeof *values);
    uint32_t count = 0;
    INVENTORY_EACH(sample, sample, timing->samples) {
        if (sample->figure == figure && has_node(timing->cluster, sample->node)) {
            values[count++] = sample->value;
        }
    }
    if (count < SAMPLES_MIN) {
        inventory_append(inventory, &inventory->measured,
                         arena_print(arena, "not measured: %s needs %u %s, and the logs have %u",
                                     figures[figure].key, SAMPLES_MIN, figures[figure].samples,
                                     count));
        return median;
    }

    qsort(values, count, sizeof *values, by_value);
    const int64_t middle = (values[(count - 1) / 2] + values[count / 2]) / 2;
    median.value = min_i64(max_i64(middle, figures[figure].least), figures[figure].most);
    median.text = text_of(arena, figure, median.value);
    inventory_append(inventory, &inventory->measured,
                     arena_print(arena, "measured: %s is %s, the median of %u %s",
                                 figures[figure].key, median.text, count, figures[figure].samples));
    return median;
}

static void complete_fixed_cost(const struct timing *timing, enum task_figure figure)
{
    const struct median median = measure(timing, figure);
    INVENTORY_EACH(host, host, timing->cluster->hosts) {
        if (median.text != NULL) {
            inventory_set(timing->inventory, &host->part, figures[figure].key, median.text);
        }
    }
}

static void complete_speed(const struct timing *timing)
{
    struct inventory_part *part = &timing->cluster->part;
    const struct median median = measure(timing, TASK_KIB_PER_S);
    if (median.text == NULL) {
        if (timing->cluster->is_proxmox && !timing->cluster->migrates_insecurely) {
            inventory_note(timing->inventory, part, TOPIC_MIGRATION_SPEED,
                           "the SSH tunnel slows no migration; the task logs have the real speed");
        }
        return;
    }

    /* The setting of a `bwlimit` is in KiB/s. */
    INVENTORY_EACH(setting, limit, part->settings) {
        if (strcmp(limit->key, BANDWIDTH_KEY) == 0 &&
            strtoll(limit->value, NULL, 10) > median.value) {
            limit->value = median.text;
        }
    }
    inventory_set(timing->inventory, part, BANDWIDTH_KEY, median.text);
}

static void complete_reboot(const struct timing *timing)
{
    struct inventory_part *part = &timing->cluster->part;
    const struct median median = measure(timing, TASK_REBOOT_MS);
    if (median.text != NULL) {
        inventory_set(timing->inventory, part, "reboot", median.text);
        inventory_note(timing->inventory, part, TOPIC_UPDATES,
                       "the time to install updates; add it to `reboot`");
    } else {
        inventory_set(timing->inventory, part, "reboot", GUESSED_REBOOT);
        inventory_note(timing->inventory, part, TOPIC_REBOOT, "reboot");
    }
}

static void complete_backups(const struct timing *timing)
{
    struct inventory_cluster *cluster = timing->cluster;
    if (cluster->backups.count == 0) {
        return;
    }
    cluster->backup_time = measure(timing, TASK_BACKUP_MS).text;
    if (cluster->backup_time == NULL) {
        cluster->backup_time = GUESSED_BACKUP;
        inventory_note(timing->inventory, &cluster->part, TOPIC_BACKUP_TIME,
                       "time-per-vm of its backup jobs");
    }
}

/* Warns of what the logs have, and no median counts. */
static void warn_of_rest(struct inventory *inventory, const struct task_logs *logs,
                         struct inventory_list samples)
{
    bool has_stranger = false;
    INVENTORY_EACH(sample, sample, samples) {
        bool is_known = false;
        INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
            is_known |= has_node(cluster, sample->node);
        }
        has_stranger |= !is_known;
    }

    if (has_stranger) {
        inventory_warn(inventory, TOPIC_TASKS,
                       "the task logs of nodes that are in no imported cluster of Proxmox VE");
    }
    if (logs->damaged_count > 0) {
        inventory_warn(inventory, TOPIC_TASKS, "%u damaged line%s in the indexes of tasks",
                       logs->damaged_count, logs->damaged_count == 1 ? "" : "s");
    }
}

void inventory_complete_times(struct inventory *inventory, struct task_logs *logs)
{
    const struct inventory_list samples = task_logs_samples(inventory, logs);
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        const struct timing timing = {inventory, cluster, samples,
                                      .has_logs = cluster->is_proxmox && logs->file_count > 0};
        complete_reboot(&timing);
        complete_fixed_cost(&timing, TASK_SETUP_MS);
        complete_fixed_cost(&timing, TASK_CLEAN_UP_MS);
        complete_speed(&timing);
        complete_backups(&timing);
    }
    warn_of_rest(inventory, logs, samples);
}
