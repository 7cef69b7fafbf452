#include "language/load/portable.h"

#include "base/utf8.h"
#include "language/files/hidden_query.h"
#include "language/schema.h"
#include "language/yaml/name_range.h"
#include "language/yaml/yaml_print.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct move {
    struct arena *arena;
    const struct scenario *scenario;
    /* The canonical destination, ending with a slash. If NULL, paths become absolute. */
    const char *folder;
    bool stays;         /* The destination is the scenario's own folder. */
    const char *prefix; /* A prefix for absolute paths, or NULL. */
    bool keeps_queries; /* URLs stay as they are written. */
};

/* Shortens a range of one name, such as `node1..node1`, to `node1`. Variables can produce such
 * ranges. */
static const char *plain_key(struct arena *arena, const char *key)
{
    struct name_range range;
    const char *error = NULL;
    bool is_one = key != NULL && name_range_parse(key, &range, &error) && range.count == 1;
    return is_one ? arena_copy(arena, key, strcspn(key, ".")) : key;
}

static struct yaml_node *copy_tree(struct arena *arena, const struct yaml_node *node)
{
    struct yaml_node *copy = arena_alloc(arena, sizeof *copy);
    *copy = (struct yaml_node){.kind = node->kind,
                               .style = node->style,
                               .text = node->text,
                               .length = node->length,
                               .key = plain_key(arena, node->key),
                               .directory = node->directory};
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        yaml_tree_append(copy, copy_tree(arena, child));
    }
    return copy;
}

/* ---- paths ------------------------------------------------------------------------------------ */

/* Returns the canonical path of a folder with a trailing slash, or NULL if the folder does not
 * exist. */
static const char *canonical_folder(struct arena *arena, const char *folder)
{
    char path[PATH_MAX];
    if (realpath(folder, path) == NULL) {
        return NULL;
    }
    return arena_print(arena, "%s%s", path, path[1] == '\0' ? "" : "/");
}

/* Makes a path absolute. A link in the last component is not resolved, because the parent of a
 * disk image is searched for beside the link. */
static const char *absolute_path(struct arena *arena, const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash != NULL ? slash + 1 : path;
    const char *folder =
        canonical_folder(arena, arena_print(arena, "%.*s.", (int)(name - path), path));
    return folder != NULL ? arena_print(arena, "%s%s", folder, name) : path;
}

/* Returns `path` relative to `folder`; both must be absolute. A path that shares only the root
 * with the folder stays absolute. */
static const char *seen_from(struct arena *arena, const char *folder, const char *path)
{
    size_t shared = 0;
    for (size_t i = 0; folder[i] != '\0' && folder[i] == path[i]; i++) {
        if (folder[i] == '/') {
            shared = i + 1;
        }
    }
    if (shared <= 1) {
        return path;
    }
    const char *relative = path[shared] != '\0' ? path + shared : ".";
    for (const char *at = folder + shared; *at != '\0'; at++) {
        if (*at == '/') {
            relative = arena_print(arena, "../%s", relative);
        }
    }
    return relative;
}

/* Rewrites the file path in `node` so that it is valid from the destination folder. A path that
 * names no existing file is not adjusted to a new folder. */
static void move_path(const struct move *move, struct yaml_node *node)
{
    char path[PATH_MAX];
    const char *file = node->directory == NULL || node->text[0] == '/'
                           ? node->text
                           : arena_print(move->arena, "%s/%s", node->directory, node->text);
    if (!move->stays) {
        if (!scenario_path(move->scenario, file, path, sizeof path) || access(path, F_OK) != 0) {
            return; /* a trace or a program that comes with Orrery */
        }
        bool is_relative = move->folder != NULL && file[0] != '/';
        file = absolute_path(move->arena, path);
        if (is_relative) {
            file = seen_from(move->arena, move->folder, file);
        }
        if (move->prefix != NULL) {
            file = arena_print(move->arena, "%s%s", move->prefix, file);
        }
    }
    char *text = utf8_repair(file); /* YAML must be valid UTF-8. */
    node->text = arena_copy(move->arena, text, strlen(text));
    node->style = YAML_STYLE_QUOTED;
    free(text);
}

static void hide_query(const struct move *move, struct yaml_node *node)
{
    node->text = hidden_query_url(move->arena, node->text);
    node->length = (uint32_t)strlen(node->text);
}

/* Rewrites every path and URL in `node`, which is the value of `key`. */
static void move_paths(const struct move *move, const struct schema_key *key,
                       struct yaml_node *node)
{
    if (key == NULL || yaml_tree_is_null(node)) {
        return;
    }
    if (key->type == SCHEMA_PATH) {
        move_path(move, node);
    }
    if (key->is_url && !move->keeps_queries) {
        hide_query(move, node);
    }
    if (key->map == NULL) {
        return;
    }
    if (node->kind == YAML_NODE_SCALAR && key->map->shorthand != NULL) {
        move_paths(move, schema_key_find(key->map, key->map->shorthand), node);
    }
    const struct schema_key element = {.type = SCHEMA_MAP, .map = key->map};
    for (struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        bool keyed = key->type == SCHEMA_MAP && node->kind == YAML_NODE_MAPPING;
        move_paths(move, keyed ? schema_key_find(key->map, child->key) : &element, child);
    }
}

static struct yaml_node *moved_tree(const struct move *move)
{
    struct yaml_node *root = copy_tree(move->arena, move->scenario->source);
    move_paths(move, &(struct schema_key){.type = SCHEMA_MAP, .map = &schema_scenario}, root);
    return root;
}

static struct move move_to(struct arena *arena, const struct scenario *scenario, const char *folder)
{
    return (struct move){
        .arena = arena,
        .scenario = scenario,
        .folder = folder != NULL ? canonical_folder(arena, folder) : NULL,
        .stays = folder != NULL && strcmp(folder, scenario->directory) == 0,
    };
}

struct yaml_node *portable_tree(struct arena *arena, const struct scenario *scenario,
                                const char *folder)
{
    const struct move move = move_to(arena, scenario, folder);
    return moved_tree(&move);
}

struct yaml_node *portable_tree_with_queries(struct arena *arena, const struct scenario *scenario,
                                             const char *folder)
{
    struct move move = move_to(arena, scenario, folder);
    move.keeps_queries = true;
    return moved_tree(&move);
}

struct yaml_node *portable_tree_below(struct arena *arena, const struct scenario *scenario,
                                      const char *prefix)
{
    return moved_tree(&(struct move){.arena = arena, .scenario = scenario, .prefix = prefix});
}

/* The variables of `vary` have been replaced, so each dollar that is left is a literal one. */
const char *portable_text(struct arena *arena, const struct yaml_node *root)
{
    const char *text = yaml_print(arena, root);
    char *escaped = arena_alloc(arena, (2 * strlen(text)) + 1);
    for (char *end = escaped; *text != '\0'; text++) {
        *end++ = *text;
        if (*text == '$') {
            *end++ = '$';
        }
    }
    return escaped;
}
