#include "language/yaml/yaml_patch.h"

#include <string.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* A replacement of some bytes. The list is sorted by `at`. */
struct yaml_splice {
    struct yaml_splice *next;
    const char *at, *text;
    size_t length;
};

struct yaml_patch yaml_patch_begin(struct arena *arena, const char *text)
{
    struct diagnostics *ignored = diagnostics_new();
    const struct yaml_node *root = yaml_tree_read(arena, ignored, "", text, strlen(text), NULL);
    diagnostics_free(ignored);
    return (struct yaml_patch){arena, text, root, .has_failed = root == NULL};
}

/* Returns the byte of the text at a line and column. Columns count characters of UTF-8. */
static const char *locate(const struct yaml_patch *patch, struct source_place place)
{
    const size_t mark = strlen(BYTE_ORDER_MARK);
    const char *at = patch->text + (strncmp(patch->text, BYTE_ORDER_MARK, mark) == 0 ? mark : 0);
    for (uint32_t line = 1; line < place.line && *at != '\0'; at++) {
        line += *at == '\n';
    }
    for (uint32_t column = 1; column < place.column && *at != '\0';) {
        at++;
        column += (*at & 0xc0) != 0x80;
    }
    return at;
}

/* Returns the length of the scalar `text` as it is written at `at`, or 0 if it does not stand there. */
static size_t written_length(const char *at, const char *text)
{
    if (*at != '"' && *at != '\'') {
        return strncmp(at, text, strlen(text)) == 0 ? strlen(text) : 0;
    }
    for (size_t i = 1; at[i] != '\0'; i++) {
        if (*at == '"' ? at[i] == '\\' && at[i + 1] != '\0' : strncmp(at + i, "''", 2) == 0) {
            i++;
        } else if (at[i] == *at) {
            return i + 1;
        }
    }
    return 0;
}

/* Notes that `length` bytes at `at` become `text`. The patch fails if two replacements overlap. */
static void add_splice(struct yaml_patch *patch, const char *at, size_t length, const char *text)
{
    struct yaml_splice **link = &patch->splices;
    while (*link != NULL && (*link)->at + (*link)->length <= at) {
        link = &(*link)->next;
    }
    patch->has_failed |= *link != NULL && (*link)->at < at + length;

    struct yaml_splice *splice = arena_alloc(patch->arena, sizeof *splice);
    *splice = (struct yaml_splice){*link, at, text, length};
    *link = splice;
}

static void replace(struct yaml_patch *patch, struct source_place place, const char *old,
                    const char *text)
{
    const char *at = locate(patch, place);
    const size_t length = written_length(at, old);
    patch->has_failed |= length == 0;
    add_splice(patch, at, length, text);
}

void yaml_patch_set(struct yaml_patch *patch, const struct yaml_node *map, const char *key,
                    const char *value, const struct yaml_node *before)
{
    const struct yaml_node *old = yaml_tree_get(map, key);
    if (old != NULL && old->kind == YAML_NODE_SCALAR) {
        replace(patch, old->place, old->text, value);
        return;
    }
    if (old != NULL || map == NULL || map->kind != YAML_NODE_MAPPING || map->child_count == 0) {
        patch->has_failed = true;
        return;
    }

    const struct source_place place = (before != NULL ? before : map->last_child)->key_place;
    const char *newline = strstr(patch->text, "\r\n") != NULL ? "\r\n" : "\n";
    const char *separator =
        *locate(patch, map->place) == '{'
            ? ", "
            : arena_print(patch->arena, "%s%*s", newline, (int)place.column - 1, "");
    add_splice(patch, locate(patch, place), 0,
               arena_print(patch->arena, "%s: %s%s", key, value, separator));
}

void yaml_patch_rename(struct yaml_patch *patch, const struct yaml_node *entry, const char *key)
{
    replace(patch, entry->key_place, entry->key, key);
}

const char *yaml_patch_end(const struct yaml_patch *patch)
{
    const char *done = "";
    const char *rest = patch->text;
    if (patch->has_failed) {
        return NULL;
    }
    for (const struct yaml_splice *each = patch->splices; each != NULL; each = each->next) {
        done =
            arena_print(patch->arena, "%s%.*s%s", done, (int)(each->at - rest), rest, each->text);
        rest = each->at + each->length;
    }
    return arena_print(patch->arena, "%s%s", done, rest);
}
