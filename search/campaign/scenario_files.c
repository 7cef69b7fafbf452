#include "search/campaign/scenario_files.h"

#include "base/host_folder.h"
#include "base/terminal.h"
#include "sim/assert.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

static bool complain(const char *path, const char *why)
{
    terminal_complain("%s: %s", path, why);
    return false;
}

static void add(struct scenario_files *files, const char *path, bool walked)
{
    if (files->count == files->capacity) {
        files->capacity = files->capacity == 0 ? 64 : files->capacity * 2;
        files->items = realloc(files->items, files->capacity * sizeof *files->items);
        SIM_ASSERT(files->items != NULL);
    }
    char *copy = strdup(path);
    SIM_ASSERT(copy != NULL);
    files->items[files->count++] = (struct scenario_file){copy, walked};
}

static bool is_yaml(const char *name)
{
    const char *suffix = strrchr(name, '.');
    return suffix != NULL && (strcasecmp(suffix, ".yaml") == 0 || strcasecmp(suffix, ".yml") == 0);
}

/* One that was named goes before the same that was found. */
static int by_path(const void *a, const void *b)
{
    const struct scenario_file *first = a, *second = b;
    int order = strcmp(first->path, second->path);
    return order != 0 ? order : (int)first->walked - (int)second->walked;
}

/* The search below one argument. */
struct walk {
    struct scenario_files *files;
    struct scenario_files entered; /* The real paths of the folders that were read. */
    struct scenario_files links;   /* The links to folders that were found. */
};

static bool was_entered(const struct walk *walk, const char *real)
{
    for (uint32_t i = 0; i < walk->entered.count; i++) {
        if (strcmp(walk->entered.items[i].path, real) == 0) {
            return true;
        }
    }
    return false;
}

static bool read_folder(struct walk *walk, const char *folder);

static bool read_entry(struct walk *walk, const char *path)
{
    struct stat status;
    if (lstat(path, &status) == 0 && S_ISDIR(status.st_mode)) {
        return read_folder(walk, path);
    }

    const bool exists = stat(path, &status) == 0;
    if (exists && S_ISDIR(status.st_mode)) {
        add(&walk->links, path, true);
    } else if (is_yaml(basename(path))) {
        add(walk->files, path, true);
    } else if (!exists) {
        terminal_complain("warning: %s is skipped: %s", path, strerror(errno));
    }
    return true;
}

/* The order in which a folder is read does not matter: all are sorted at the end. */
static bool read_folder(struct walk *walk, const char *folder)
{
    char path[PATH_MAX];
    if (realpath(folder, path) == NULL) {
        return complain(folder, strerror(errno));
    }
    if (was_entered(walk, path)) {
        return true;
    }
    add(&walk->entered, path, true);

    DIR *directory = opendir(folder);
    bool good = true;
    if (directory == NULL) {
        return complain(folder, strerror(errno));
    }
    for (struct dirent *entry; (entry = readdir(directory)) != NULL && good;) {
        if (entry->d_name[0] == '.') {
            continue;
        }
        int length = snprintf(path, sizeof path, "%s/%s", folder, entry->d_name);
        good = length < 0 || (size_t)length >= sizeof path
                   ? complain(folder, "a path in it is too long")
                   : read_entry(walk, path);
    }
    closedir(directory);
    return good;
}

/* Returns whether a link leads to a folder above the argument. */
static bool leads_above(const struct walk *walk, const char *link)
{
    char real[PATH_MAX];
    return realpath(link, real) != NULL && !was_entered(walk, real) &&
           (strcmp(real, "/") == 0 ||
            host_folder_within(real, walk->entered.items[0].path) != NULL);
}

/* Adds the files below a folder. Links come last and in the order of their paths, so that a folder
 * with several names always gets the same one (F3). */
static bool add_folder(struct scenario_files *files, const char *folder)
{
    struct walk walk = {.files = files};
    bool good = read_folder(&walk, folder);

    for (uint32_t i = 0; good && i < walk.links.count; i++) {
        qsort(walk.links.items + i, walk.links.count - i, sizeof *walk.links.items, by_path);
        const char *link = walk.links.items[i].path;
        if (leads_above(&walk, link)) {
            terminal_complain("warning: %s is skipped: it leads to a folder above %s", link,
                              folder);
        } else {
            good = read_folder(&walk, link);
        }
    }

    scenario_files_free(&walk.entered);
    scenario_files_free(&walk.links);
    return good;
}

bool scenario_files_add(struct scenario_files *files, const char *argument)
{
    struct stat status;
    bool is_standard_input = strcmp(argument, "-") == 0;
    if (!is_standard_input && stat(argument, &status) != 0) {
        return complain(argument, strerror(errno));
    }
    if (is_standard_input || !S_ISDIR(status.st_mode)) {
        add(files, argument, false);
        return true;
    }
    char *folder = strdup(argument);
    SIM_ASSERT(folder != NULL);
    for (size_t length = strlen(folder); length > 1 && folder[length - 1] == '/';) {
        folder[--length] = 0;
    }
    uint32_t before = files->count;
    bool good = add_folder(files, folder);
    if (good && files->count == before) {
        good = complain(argument, "there is no *.yaml or *.yml in it or below it");
    }
    free(folder);
    return good;
}

static const char *without_dot(const char *path)
{
    while (path[0] == '.' && path[1] == '/') {
        path += 2;
    }
    return path;
}

void scenario_files_sort(struct scenario_files *files)
{
    uint32_t kept = 0;
    /* "./a.yaml" and "a.yaml" are one name, and the shorter is printed. */
    for (uint32_t i = 0; i < files->count; i++) {
        char *path = files->items[i].path;
        const char *rest = without_dot(path);
        if (rest[0] != '-') {
            memmove(path, rest, strlen(rest) + 1);
        }
    }
    qsort(files->items, files->count, sizeof *files->items, by_path);
    for (uint32_t i = 0; i < files->count; i++) {
        if (kept > 0 && strcmp(files->items[kept - 1].path, files->items[i].path) == 0) {
            free(files->items[i].path);
        } else {
            files->items[kept++] = files->items[i];
        }
    }
    files->count = kept;
}

void scenario_files_free(struct scenario_files *files)
{
    for (uint32_t i = 0; i < files->count; i++) {
        free(files->items[i].path);
    }
    free(files->items);
    *files = (struct scenario_files){0};
}
