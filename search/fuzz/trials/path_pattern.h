/* search/fuzz/trials/path_pattern.h - the pattern that a path shares with the paths of its kind. */
#ifndef ORRERY_SEARCH_PATH_PATTERN_H
#define ORRERY_SEARCH_PATH_PATTERN_H

#define PATH_PATTERN_BYTES 100U

/* Writes a glob pattern that matches `path`. A `*` replaces each word that may be a number, a piece
 * of a hash or a random name, each character that would need escaping, and the start of a long
 * path. */
void path_pattern(const char *path, char out[PATH_PATTERN_BYTES]);

#endif
