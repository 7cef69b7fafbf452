#include "search/fuzz/trials/machine_memory.h"

#include "sim/basics.h"

#include <limits.h>
#include <stdio.h>

#define KIB 1024

/* The names that a version of control groups uses for memory. */
struct group_version {
    const char *marker; /* It precedes the group's path in /proc/self/cgroup. */
    const char *mount, *limit_file;
    const char *used_key; /* The line of memory.stat that counts anonymous memory. */
};

static const struct group_version group_versions[] = {
    {"0::", "/sys/fs/cgroup", "memory.max", "anon "},
    {":memory:", "/sys/fs/cgroup/memory", "memory.limit_in_bytes", "total_rss "},
};

static FILE *open_in(const char *folder, const char *name)
{
    char path[PATH_MAX];
    if (snprintf(path, sizeof path, "%s/%s", folder, name) >= (int)sizeof path) {
        return NULL;
    }
    return fopen(path, "r");
}

/* Returns the number that follows `key` at the start of a line of the file, or 0 if there is none. */
static int64_t read_number(const char *folder, const char *name, const char *key)
{
    FILE *file = open_in(folder, name);
    if (file == NULL) {
        return 0;
    }

    int64_t number = 0;
    char line[256];
    while (fgets(line, sizeof line, file) != NULL) {
        if (strncmp(line, key, strlen(key)) == 0) {
            number = strtoll(line + strlen(key), NULL, 10);
        }
    }
    fclose(file);
    return number;
}

/* Returns the least room that a group and the groups above it have. The call shortens `group`. */
static int64_t room_in_groups(const char *root, const struct group_version *version, char *group)
{
    int64_t room = INT64_MAX;
    for (char *end = group + strcspn(group, "\n"); end != NULL; end = strrchr(group, '/')) {
        char folder[PATH_MAX];
        *end = '\0';
        if (snprintf(folder, sizeof folder, "%s%s%s", root, version->mount, group) >=
            (int)sizeof folder) {
            continue;
        }

        const int64_t limit = read_number(folder, version->limit_file, "");
        if (limit > 0) {
            room = min_i64(room, limit - read_number(folder, "memory.stat", version->used_key));
        }
    }
    return max_i64(room, 0);
}

int64_t machine_memory_available(const char *root)
{
    int64_t available = KIB * read_number(root, "proc/meminfo", "MemAvailable:");
    FILE *groups = open_in(root, "proc/self/cgroup");
    if (groups == NULL) {
        return available;
    }

    char line[PATH_MAX];
    while (fgets(line, sizeof line, groups) != NULL) {
        for (size_t i = 0; i < ARRAY_LENGTH(group_versions); i++) {
            const struct group_version *version = &group_versions[i];
            char *marker = strstr(line, version->marker);
            if (marker != NULL) {
                char *group = marker + strlen(version->marker);
                available = min_i64(available, room_in_groups(root, version, group));
            }
        }
    }
    fclose(groups);
    return available;
}

int64_t machine_memory_resident(void)
{
    return KIB * read_number("/proc/self", "status", "RssAnon:");
}

int64_t machine_memory_private(void)
{
    const int64_t pages = KIB * read_number("/proc/self", "smaps_rollup", "Private_Dirty:");
    const int64_t tables = KIB * read_number("/proc/self", "status", "VmPTE:");
    /* Some kernels lack smaps_rollup. */
    return tables + (pages > 0 ? pages : machine_memory_resident());
}
