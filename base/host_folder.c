#include "base/host_folder.h"

#include <dirent.h>
#include <fnmatch.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define OPEN_FOLDERS_MAX 16

const char *host_folder_join(struct arena *arena, const char *folder, const char *path)
{
    char *rest = arena_print(arena, "%s/%s", path[0] == '/' ? "" : folder, path);
    char *joined = arena_alloc(arena, strlen(rest) + 2), *end = joined;
    bool is_absolute = rest[0] == '/';
    for (size_t depth = 0; rest != NULL;) {
        const char *name = strsep(&rest, "/");
        bool goes_up = strcmp(name, "..") == 0;
        if (goes_up && depth > 0) {
            end = memrchr(joined, '/', (size_t)(end - joined));
            *end = '\0';
            depth--;
        } else if (name[0] != '\0' && strcmp(name, ".") != 0 && !(goes_up && is_absolute)) {
            end = stpcpy(stpcpy(end, "/"), name);
            depth += !goes_up;
        }
    }
    if (end > joined) {
        return joined + !is_absolute;
    }
    if (is_absolute) {
        return "/";
    }
    return ".";
}

const char *host_folder_within(const char *folder, const char *path)
{
    size_t length = strlen(folder);
    if (strncmp(path, folder, length) != 0) {
        return NULL;
    }
    if (path[length] == '\0') {
        return ".";
    }
    if (path[length] == '/') {
        return path + length + 1;
    }
    return NULL;
}

const char **host_folder_paths(struct arena *arena, const char *folder, const char *pattern)
{
    struct dirent **entries = NULL;
    int count = scandir(folder, &entries, NULL, alphasort);
    const char **paths =
                   (const char **)arena_alloc(arena, ((size_t)abs(count) + 1) * sizeof *paths),
               **end = paths;
    for (int i = 0; i < count; i++) {
        if (fnmatch(pattern, entries[i]->d_name, FNM_EXTMATCH | FNM_PERIOD) == 0) {
            *end++ = arena_print(arena, "%s/%s", folder, entries[i]->d_name);
        }
        free(entries[i]);
    }
    free((void *)entries);
    return paths;
}

uint64_t host_folder_bytes(const char **paths)
{
    uint64_t bytes = 0;
    for (struct stat file; *paths != NULL; paths++) {
        if (lstat(*paths, &file) == 0) {
            bytes += (uint64_t)file.st_blocks * S_BLKSIZE;
        }
    }
    return bytes;
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    (void)status, (void)kind, (void)walk;
    return remove(path);
}

bool host_folder_remove(const char *folder)
{
    return nftw(folder, remove_entry, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT) == 0;
}
