/* language/files/vm_folder_yaml.c - the configuration of an exported VM. */
#include "base/text_file.h"
#include "language/files/vm_folder.h"
#include "language/yaml/yaml_extends.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static bool is_a(const struct yaml_node *node, enum yaml_kind kind)
{
    return node != NULL && node->kind == kind;
}

/* ---- a folder is untrusted, so it may name no file outside of itself ---- */

/* Reports an error if the file name in `node` contains '/' or '$', or names something other than a
 * regular file in the folder `path`. A missing file is not an error here. */
static void check_file(struct arena *arena, struct diagnostics *diagnostics, const char *path,
                       const struct yaml_node *node)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    struct stat status;
    if (is_a(node, YAML_NODE_SCALAR) &&
        (strpbrk(node->text, "/$") != NULL ||
         (lstat(arena_print(arena, "%s/%s", path, node->text), &status) == 0 &&
          !S_ISREG(status.st_mode)))) {
        diagnostics_error(diagnostics, node->place, "%s is not a plain file inside the folder",
                          diagnostics_quote(node->text, quoted));
    }
}

/* Reports an error if `map`, a part of an exported VM's configuration, has the key. */
static void forbid(struct diagnostics *diagnostics, const struct yaml_node *map, const char *key)
{
    if (yaml_tree_get(map, key) != NULL) {
        diagnostics_error(diagnostics, yaml_tree_get(map, key)->key_place,
                          "an exported VM cannot set '%s'; the scenario can", key);
    }
}

static const struct yaml_node *first_of(const struct yaml_node *map, const char *key)
{
    return yaml_tree_get(map, key) != NULL ? yaml_tree_get(map, key)->first_child : NULL;
}

/* Reports every key of vm.yaml that could name a file outside the folder. Returns true if there
 * is none. */
static bool stays_inside(struct arena *arena, struct diagnostics *diagnostics, const char *path,
                         const struct yaml_node *root)
{
    const struct yaml_node *vm = yaml_tree_get(root, "vm"), *guest = yaml_tree_get(vm, "guest");
    const struct yaml_node *trace = yaml_tree_get(guest, "trace");
    uint64_t reports = diagnostics_reports(diagnostics);
    forbid(diagnostics, vm, "from");
    forbid(diagnostics, guest, "console");
    for (const struct yaml_node *disk = first_of(vm, "disks"); disk != NULL; disk = disk->next) {
        forbid(diagnostics, disk, "file");
        forbid(diagnostics, disk, "parent");
    }
    for (const struct yaml_node *file = first_of(root, "current"); file != NULL;
         file = file->next) {
        check_file(arena, diagnostics, path, file);
    }
    for (const struct yaml_node *file = first_of(guest, "boot"); file != NULL; file = file->next) {
        if (file->key != NULL && strcmp(file->key, "cmdline") != 0) {
            check_file(arena, diagnostics, path, file);
        }
    }
    check_file(arena, diagnostics, path, yaml_tree_get(guest, "boot"));
    check_file(arena, diagnostics, path,
               is_a(trace, YAML_NODE_MAPPING) ? yaml_tree_get(trace, "file") : trace);
    return diagnostics_reports(diagnostics) == reports;
}

/* ---- reading ---- */

struct yaml_node *vm_folder_configuration(struct arena *arena, struct diagnostics *diagnostics,
                                          const char *path, const struct source_place *named_at)
{
    const char *file = arena_print(arena, "%s/" VM_FOLDER_FILE, path);
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    struct text_error error;
    size_t length;
    char *text = text_file_bytes(file, YAML_TREE_BYTES_MAX, &length, &error);
    if (text == NULL) {
        struct source_place place =
            named_at != NULL ? *named_at
                             : (struct source_place){.source = diagnostics_add_source(
                                                         diagnostics, SOURCE_FILE, path, "", 0)};
        diagnostics_error(diagnostics, place,
                          "this is not the folder of an exported VM: its " VM_FOLDER_FILE
                          " cannot be read: %s",
                          error.cause);
        return NULL;
    }

    struct yaml_node *root = yaml_tree_read(arena, diagnostics, file, text, length, named_at);
    free(text);
    if (root == NULL) {
        return NULL;
    }

    const struct yaml_node *format = yaml_tree_get(root, "format");
    if (is_a(format, YAML_NODE_SCALAR) && strcmp(format->text, VM_FOLDER_FORMAT) != 0) {
        diagnostics_error(
            diagnostics, format->place,
            "the folder has format %s, and this version of Orrery reads format " VM_FOLDER_FORMAT
            "; use the version that exported it",
            diagnostics_quote(format->text, quoted));
        return NULL;
    }
    if (!is_a(format, YAML_NODE_SCALAR) || !is_a(yaml_tree_get(root, "vm"), YAML_NODE_MAPPING)) {
        diagnostics_error(diagnostics, root->place, "an exported VM has a 'format' and a map 'vm'");
        return NULL;
    }
    return stays_inside(arena, diagnostics, path, root) ? root : NULL;
}

/* Merges the exported disks into the scenario's disks by position, so that a scenario need only
 * say where each disk is stored. */
static void inherit_disks(struct yaml_node *own, struct yaml_node *exported)
{
    struct yaml_node *disk = own->first_child;
    for (struct yaml_node *base = exported->first_child, *next; base != NULL; base = next) {
        next = base->next;
        base->next = NULL;
        if (disk == NULL) {
            yaml_tree_append(own, base);
            continue;
        }
        yaml_extends_inherit(disk, base);
        disk = disk->next;
    }
}

/* Merges the configuration of the exported VM that `from` names into `vm`, whose own keys take
 * precedence. Does nothing for a VM without `from`. */
static void inherit(struct arena *arena, struct diagnostics *diagnostics, struct yaml_node *vm,
                    const char *directory)
{
    const struct yaml_node *from = yaml_tree_get(vm, "from");
    const struct yaml_node *named =
        is_a(from, YAML_NODE_MAPPING) ? yaml_tree_get(from, "folder") : from;
    if (!is_a(named, YAML_NODE_SCALAR) || yaml_tree_is_null(named)) {
        return; /* The loader reports this error. */
    }
    const char *path = yaml_extends_join(arena, named->directory, named->text);
    struct yaml_node *root = vm_folder_configuration(
        arena, diagnostics, yaml_extends_join(arena, directory, path), &named->place);
    if (root == NULL) {
        return;
    }
    struct yaml_node *exported = yaml_tree_get(root, "vm");
    yaml_extends_mark(exported, path);
    if (is_a(yaml_tree_get(vm, "disks"), YAML_NODE_SEQUENCE) &&
        is_a(yaml_tree_get(exported, "disks"), YAML_NODE_SEQUENCE)) {
        inherit_disks(yaml_tree_get(vm, "disks"), yaml_tree_remove(exported, "disks"));
    }
    yaml_extends_inherit(vm, exported);
}

void vm_folder_inherit(struct arena *arena, struct diagnostics *diagnostics, struct yaml_node *root,
                       const char *directory)
{
    struct yaml_node *vms = yaml_tree_get(root, "vms");
    for (struct yaml_node *vm = vms != NULL ? vms->first_child : NULL;
         vm != NULL && !diagnostics_gave_up(diagnostics); vm = vm->next) {
        inherit(arena, diagnostics, vm, directory);
    }
}
