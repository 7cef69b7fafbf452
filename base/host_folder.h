/* base/host_folder.h - paths and folders of the host. */
#ifndef ORRERY_BASE_HOST_FOLDER_H
#define ORRERY_BASE_HOST_FOLDER_H

#include "base/arena.h"

/* Resolves `path` against `folder`, and removes "." and "NAME/..". It works on the text alone,
 * without the file system. */
const char *host_folder_join(struct arena *arena, const char *folder, const char *path);
/* Returns `path` relative to `folder`, or NULL if it is outside the folder. Both must be
 * normalized as by host_folder_join. */
const char *host_folder_within(const char *folder, const char *path);
/* Returns the sorted paths of the folder's entries that match an extended pattern of fnmatch(3).
 * The list ends with NULL. */
const char **host_folder_paths(struct arena *arena, const char *folder, const char *pattern);
/* Returns the disk space that the entries of such a list take, without following links. */
uint64_t host_folder_bytes(const char **paths);
/* Removes a folder and all its content, without following links or entering other file systems.
 * Returns false and sets errno on failure. */
bool host_folder_remove(const char *folder);

#endif
