/* words/host_folder.h - paths and folders of the host. */
#ifndef ORRERY_WORDS_HOST_FOLDER_H
#define ORRERY_WORDS_HOST_FOLDER_H

#include "words/arena.h"

/* `path` as seen from `folder`, without "." and "NAME/..". It asks no file system. */
const char *host_folder_join(struct arena *arena, const char *folder, const char *path);
/* Of two such paths: the second from the first on, or NULL if it lies outside. */
const char *host_folder_within(const char *folder, const char *path);
/* The sorted paths of the entries that match an extended pattern of fnmatch(3), up to a NULL. */
const char **host_folder_paths(struct arena *arena, const char *folder, const char *pattern);
/* With all that is in it. It follows no link, and enters no other file system. False and errno. */
bool host_folder_remove(const char *folder);

#endif
