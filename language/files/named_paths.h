/* language/files/named_paths.h - finds the words of a script, a playbook or a role that may be relative
 * paths, so that the guest of a preparation gets these files too.
 *
 *     scp redis.conf db1:/etc                 has the path      redis.conf
 *     src: "{{ playbook_dir }}/{{ a }}.j2"    has the pattern   *.j2
 *
 * This module parses no language and looks at no other file, so most words that it finds are no paths.
 * The caller (prepare_inputs.h) keeps those for which a file exists. */
#ifndef ORRERY_LANGUAGE_NAMED_PATHS_H
#define ORRERY_LANGUAGE_NAMED_PATHS_H

#include "base/arena.h"

enum named_path_kind {
    NAMED_WORD,    /* A word without '.' or '/', in a line that does not ask for a path. */
    NAMED_PATH,    /* Any other word. */
    NAMED_PATTERN, /* A pattern of glob(3), with `*` in place of each variable. */
};

struct named_path {
    enum named_path_kind kind;
    const char *text, *line;
    bool is_anchored;      /* The line names a folder of the project, as by `playbook_dir`. */
    struct arena *scratch; /* An arena that, like `text` and `line`, lasts until `take` returns. */
};

struct named_path_reader {
    void (*take)(void *context, const struct named_path *named);
    void *context;
    bool is_configuration; /* The text is an ansible.cfg. */
    bool expands_patterns; /* The text is a script, or has used the lookup `fileglob`. */
};

/* Calls `take` for the words of a line, up to its comment. */
void named_paths_in_line(struct named_path_reader *reader, const char *line);
/* Calls named_paths_in_line for each line of a regular file of at most 1 MiB. */
void named_paths_in_file(struct named_path_reader *reader, const char *path);

#endif
