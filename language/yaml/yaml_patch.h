/* language/yaml/yaml_patch.h - edits keys and single values in the text of a YAML file, and keeps the
 * user's comments and layout.
 *
 *     struct yaml_patch patch = yaml_patch_begin(arena, "seed: 1  # mine\n");
 *     yaml_patch_set(&patch, patch.root, "seed", "7", NULL);
 *     const char *text = yaml_patch_end(&patch);
 *
 * This gives "seed: 7  # mine\n". */
#ifndef ORRERY_LANGUAGE_YAML_PATCH_H
#define ORRERY_LANGUAGE_YAML_PATCH_H

#include "language/yaml/yaml_tree.h"

struct yaml_patch {
    struct arena *arena;
    const char *text;
    const struct yaml_node *root; /* The tree of the unchanged text, or NULL if it has none. */
    struct yaml_splice *splices;
    bool has_failed;
};

/* Parses a text in UTF-8, which is borrowed. */
struct yaml_patch yaml_patch_begin(struct arena *arena, const char *text);
/* Sets a key of a map of `root` to `value`, which is YAML on one line. A new key is put before the
 * entry `before`, or before the last one if that is NULL. */
void yaml_patch_set(struct yaml_patch *patch, const struct yaml_node *map, const char *key,
                    const char *value, const struct yaml_node *before);
void yaml_patch_rename(struct yaml_patch *patch, const struct yaml_node *entry, const char *key);
/* Returns the new text, or NULL if something to be changed is not written in its usual form. */
const char *yaml_patch_end(const struct yaml_patch *patch);

#endif
