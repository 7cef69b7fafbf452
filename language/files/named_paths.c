#include "language/files/named_paths.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define NAME_LETTERS      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define PATH_LETTERS      NAME_LETTERS "-+@./"
#define SCANNED_BYTES_MAX (1 << 20)
/* A line of ansible.cfg whose words are paths. */
#define PATH_SETTING "*([a-z_])@(_path|_paths|_plugins|_file|library)*([ \t])[=:]*"

/* Variables of Ansible and of shells that stand for a folder of the project. */
static const char *const anchors[] = {"playbook_dir", "inventory_dir", "role_path", "$0",
                                      "${0",          "BASH_SOURCE",   "$PWD",      NULL};
/* Words after which a path on the controlling guest usually follows. */
static const char *const path_keys[] = {"src:",   "src=",          " dir:",    "{dir:",
                                        " dir=",  "include_vars:", "filetree", "first_found",
                                        "'file'", "scp -r",        NULL};

static bool has_any(const char *line, const char *const *words)
{
    while (*words != NULL && strstr(line, *words) == NULL) {
        words++;
    }
    return *words != NULL;
}

/* Returns the length of a line up to a '#' that begins the line or follows a blank. */
static size_t length_before_comment(const char *line)
{
    const char *at = strchr(line, '#');
    while (at != NULL && at > line && strchr(" \t", at[-1]) == NULL) {
        at = strchr(at + 1, '#');
    }
    return at != NULL ? (size_t)(at - line) : strlen(line);
}

/* Returns the length of the variable of Jinja or of a shell that begins at `at`, or 0. */
static size_t variable_length(const char *at)
{
    if ((at[0] == '{' || at[0] == '$') && at[1] == '{') {
        const size_t length = 2 + strcspn(at + 2, "{}");
        return at[length] == '}' ? length + strspn(at + length, "}") : 0;
    }
    return at[0] == '$' ? 1 + strspn(at + 1, NAME_LETTERS) : 0;
}

/* Returns whether the slash at `at` continues a folder that a variable stands for, as in
 * "{{ playbook_dir }}/a", "$here"/a and playbook_dir + '/a'. */
static bool continues_folder(const struct named_path *named, const char *at)
{
    const char *before = at;
    if (at == named->line || *at != '/') {
        return false;
    }
    if (strchr("})", at[-1]) != NULL || (named->is_anchored && strchr("'\"", at[-1]) != NULL)) {
        return true;
    }

    before -= at[-1] == '"';
    while (before > named->line && strchr(NAME_LETTERS, before[-1]) != NULL) {
        before--;
    }
    return before > named->line && before[-1] == '$';
}

/* Calls `take` for the word at `at` if it has wildcards or variables, with `*` for each variable. A
 * pattern such as "*.yml" would match much that is not meant, so it needs a literal beginning or
 * another sign that it is about local files. */
static void take_pattern(const struct named_path_reader *reader, struct named_path named,
                         const char *at)
{
    char pattern[256] = "";
    const bool is_local = named.is_anchored || (*at == '*' && reader->expands_patterns);
    for (size_t length = 0; length + 1 < sizeof pattern && *at != '\0'; length++) {
        const size_t variable = variable_length(at);
        if (variable == 0 && strchr(PATH_LETTERS "*?", *at) == NULL) {
            break;
        }
        pattern[length] = (char)(variable > 0 ? '*' : *at);
        at += variable > 0 ? variable : 1;
    }

    const char *wildcard = strpbrk(pattern, "*?"), *letter = strpbrk(pattern, NAME_LETTERS);
    if (wildcard != NULL && letter != NULL && strpbrk(pattern, "./") != NULL &&
        (letter < wildcard || is_local || (pattern[0] == '.' && reader->expands_patterns))) {
        named.kind = NAMED_PATTERN;
        named.text = pattern;
        reader->take(reader->context, &named);
    }
}

void named_paths_in_line(struct named_path_reader *reader, const char *line)
{
    struct arena scratch;
    arena_init(&scratch);
    line = arena_copy(&scratch, line, length_before_comment(line));
    struct named_path named = {
        .line = line, .is_anchored = has_any(line, anchors), .scratch = &scratch};
    const bool wants_path =
        has_any(line, path_keys) || (named.is_anchored && strstr(line, "path_join") != NULL) ||
        (reader->is_configuration && fnmatch(PATH_SETTING, line, FNM_EXTMATCH) == 0);
    reader->expands_patterns |= strstr(line, "fileglob") != NULL;

    for (const char *at = line; *at != '\0';) {
        /* The slash after a variable is skipped, so that the rest counts as a relative path. */
        const bool is_continued = continues_folder(&named, at);
        const bool begins_word = at == line || strchr(PATH_LETTERS "*?}", at[-1]) == NULL;
        if (is_continued) {
            at++;
        }
        const size_t length = strspn(at, PATH_LETTERS);

        if (length > 0 && *at != '/') {
            named.text = arena_copy(&scratch, at, length);
            const bool is_path = wants_path || (is_continued && named.is_anchored) ||
                                 strpbrk(named.text, "./") != NULL;
            named.kind = is_path ? NAMED_PATH : NAMED_WORD;
            reader->take(reader->context, &named);
        }
        if (*at != '/' && (is_continued || (begins_word && (length > 0 || *at == '*')))) {
            take_pattern(reader, named, at);
        }

        /* Step over the word, a variable of the shell, or a single character. */
        if (length > 0 || is_continued) {
            at += length;
        } else {
            at += *at == '$' ? 1 + strspn(at + 1, NAME_LETTERS) : 1;
        }
    }
    arena_close(&scratch);
}

void named_paths_in_file(struct named_path_reader *reader, const char *path)
{
    struct stat status;
    FILE *file =
        stat(path, &status) == 0 && S_ISREG(status.st_mode) && status.st_size <= SCANNED_BYTES_MAX
            ? fopen(path, "re")
            : NULL;
    if (file == NULL) {
        return;
    }

    char *line = NULL;
    for (size_t room = 0; getline(&line, &room, file) > 0;) {
        named_paths_in_line(reader, line);
    }
    free(line);
    fclose(file);
}
