#include "search/fuzz/regression/statement.h"

#include "base/text_file.h"
#include "base/utf8.h"
#include "language/load/portable.h"
#include "sim/basics.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

struct statement_path {
    struct statement_path *next;
    const char *key;
    const char *absolute; /* As a sketch has it, with each dollar sign doubled. */
    const char *written;  /* As a quoted value. */
};

const char *statement_quote(struct arena *arena, const char *text)
{
    char *valid = utf8_repair(text);
    char *quoted = arena_alloc(arena, (strlen("\\x00") * strlen(valid)) + sizeof "\"\"");
    char *end = stpcpy(quoted, "\"");
    for (size_t at = 0, taken = 0, length = strlen(valid); at < length; at += taken) {
        const uint32_t c = utf8_decode(valid + at, length - at, &taken);
        if (utf8_is_control(c) || c < ' ' || c == '"' || c == '\\') {
            end += sprintf(end, c <= UINT8_MAX ? "\\x%02x" : "\\U%08x", c);
        } else {
            end = stpcpy(mempcpy(end, valid + at, taken), c == '$' ? "$" : "");
        }
    }
    *end = '"';
    free(valid);
    return quoted;
}

/* ---- paths ---- */

/* Walks two trees of one scenario, with absolute paths and with the paths as written, and notes each
 * path that was written as a relative one. */
static void collect_paths(struct arena *arena, const struct yaml_node *absolute,
                          const struct yaml_node *written, struct statement_origin *origin)
{
    if (written->kind == YAML_NODE_SCALAR && written->key != NULL && absolute->text[0] == '/' &&
        written->text[0] != '/') {
        struct statement_path *path = arena_alloc(arena, sizeof *path);
        *path = (struct statement_path){origin->paths, absolute->key, absolute->text,
                                        statement_quote(arena, written->text)};
        origin->paths = path;
    }
    absolute = absolute->first_child;
    for (written = written->first_child; written != NULL && absolute != NULL;
         written = written->next, absolute = absolute->next) {
        collect_paths(arena, absolute, written, origin);
    }
}

struct statement_origin statement_origin_of(struct arena *arena, const struct scenario *scenario)
{
    struct statement_origin origin = {0};
    char folder[PATH_MAX];
    const struct yaml_node *absolute =
        yaml_patch_begin(arena, portable_text(arena, portable_tree(arena, scenario, NULL))).root;
    if (absolute != NULL && !text_file_is_pipe(scenario->file) &&
        realpath(scenario->directory, folder) != NULL) {
        origin.file = arena_print(arena, "%s/%s", folder, basename(scenario->file));
        collect_paths(arena, absolute, portable_tree(arena, scenario, scenario->directory),
                      &origin);
    }
    return origin;
}

/* Replaces each absolute path of `paths` below `parent` by the path as the user wrote it. */
static void restore_paths(struct yaml_patch *patch, const struct yaml_node *parent,
                          const struct statement_path *paths)
{
    for (const struct yaml_node *node = parent->first_child; node != NULL; node = node->next) {
        const struct statement_path *path =
            node->kind == YAML_NODE_SCALAR && node->key != NULL ? paths : NULL;
        while (path != NULL &&
               (strcmp(path->key, node->key) != 0 || strcmp(path->absolute, node->text) != 0)) {
            path = path->next;
        }
        if (path != NULL) {
            yaml_patch_set(patch, parent, node->key, path->written, NULL);
        }
        restore_paths(patch, node, paths);
    }
}

/* Returns the path of `file` from the deepest folder that also holds `artifacts`. Returns NULL if
 * the key `scenario` cannot spell it. */
static const char *from_common_folder(const char *file, const char *artifacts)
{
    char folder[PATH_MAX];
    const char *rest = file + 1;
    const size_t length = realpath(artifacts, folder) != NULL ? strlen(folder) : 0;
    folder[length] = '/';
    for (size_t i = 0; i <= length && folder[i] == file[i]; i++) {
        if (file[i] == '/') {
            rest = file + i + 1;
        }
    }

    char *valid = utf8_repair(rest);
    const bool is_plain = strcmp(valid, rest) == 0 && strchr(rest, '$') == NULL;
    free(valid);
    return is_plain ? rest : NULL;
}

/* ---- the key ---- */

static const char *quoted_or_null(struct arena *arena, const char *text)
{
    return text != NULL ? statement_quote(arena, text) : NULL;
}

void statement_write(struct yaml_patch *patch, const struct statement *statement)
{
    struct arena *arena = patch->arena;
    const struct yaml_node *finding = yaml_tree_get(patch->root, "finding");
    const bool has_rate = statement->judged > 0 ||
                          (statement->run != NULL && yaml_tree_get(finding, "neighbours") != NULL);
    /* A new rate shows that the bug is back, and so ends a recorded fix. */
    const bool states_fix = statement->fixed_run != NULL ||
                            (has_rate && yaml_tree_get(finding, "fixed-neighbours") != NULL);
    const char *const entries[][2] = {
        {"scenario", quoted_or_null(arena, statement->scenario)},
        {"failure", quoted_or_null(arena, statement->symptom)},
        {"neighbours", has_rate ? arena_print(arena, "%u", statement->judged) : NULL},
        {"failed", has_rate ? arena_print(arena, "%u", statement->failed) : NULL},
        {"fixed-neighbours", states_fix ? arena_print(arena, "%u", statement->fixed_passes) : NULL},
        {"fixed-run", quoted_or_null(arena, statement->fixed_run)},
        {"run", quoted_or_null(arena, statement->run)},
    };

    const char *all = "";
    for (size_t i = 0; i < ARRAY_LENGTH(entries); i++) {
        if (entries[i][1] != NULL && finding != NULL) {
            yaml_patch_set(patch, finding, entries[i][0], entries[i][1], NULL);
        } else if (entries[i][1] != NULL) {
            all = arena_print(arena, "%s%s%s: %s", all, all[0] != '\0' ? ", " : "", entries[i][0],
                              entries[i][1]);
        }
    }
    if (all[0] != '\0' && patch->root != NULL) {
        yaml_patch_set(patch, patch->root, "finding", arena_print(arena, "{%s}", all),
                       patch->root->first_child);
    }
}

const char *statement_saved_text(struct arena *arena, const char *text,
                                 const struct statement_origin *origin, const char *artifacts,
                                 struct statement statement)
{
    struct yaml_patch patch = yaml_patch_begin(arena, text);
    statement.scenario = origin->paths != NULL ? from_common_folder(origin->file, artifacts) : NULL;
    if (statement.scenario != NULL && patch.root != NULL) {
        restore_paths(&patch, patch.root, origin->paths);
    }
    statement_write(&patch, &statement);

    const char *saved = yaml_patch_end(&patch);
    return saved != NULL ? saved : text;
}
