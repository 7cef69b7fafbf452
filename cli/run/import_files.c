#include "cli/run/import_files.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/program.h"
#include "base/terminal.h"
#include "base/text_file.h"
#include "base/utf8.h"
#include "base/whole_file.h"
#include "cli/base/command.h"
#include "cli/run/question_file.h"
#include "cli/run/scenario_file.h"
#include "language/load/cells.h"
#include "language/yaml/yaml_extends.h"
#include "sim/crc32c.h"
#include "tools/import/changes.h"
#include "tools/import/earlier_import.h"

#define STAMP "# `orrery import` renews this file unless it is edited. Checksum: %08" PRIx32 "\n"

/* A file as it was before the import. */
struct file {
    const char *path;
    bool exists, is_link;
    const char *bytes; /* NULL unless it is a regular file that could be read. */
    size_t length;
    const char *unedited; /* The text behind its checksum if that fits (F2), or else NULL. */
};

struct files {
    struct arena arena;
    struct diagnostics *diagnostics;
    const struct import_result *result;
    struct file imported, corrections;
    const struct yaml_node *before; /* The earlier import, or NULL. */
    bool is_extended;               /* The corrections extend the imported file. */
    bool is_other;                  /* The earlier import describes another system (F5). */
    bool needs_copy;                /* The earlier import is copied before it is replaced. */
    /* The earlier import even if it was edited. Its `root` is NULL if there is none. */
    struct written_import earlier;
    /* The other files that the corrections extend, which may correct the inventory too. */
    const char *between[YAML_EXTENDS_FILES_MAX];
    uint32_t between_count;
};

/* ---- single files ---- */

/* Returns the text with the line of its checksum before it. */
static const char *stamped(struct arena *arena, const char *text)
{
    return arena_print(arena, STAMP "%s", crc32c(0, text, strlen(text)), text);
}

/* Returns the text behind the file's checksum if that fits. The line ends and the encoding do not
 * count, because Git and editors change them. */
static const char *unedited_text(struct arena *arena, const struct file *file)
{
    struct text_error error;
    size_t length = file->length;
    char *text = text_decode(file->bytes, &length, TEXT_LENIENT, &error);
    const char *end = error.cause[0] == '\0' && strlen(text) == length ? strchr(text, '\n') : NULL;
    const char *rest = end != NULL && strcmp(stamped(arena, end + 1), text) == 0
                           ? arena_print(arena, "%s", end + 1)
                           : NULL;
    free(text);
    return rest;
}

static struct file look_at(struct arena *arena, const char *path)
{
    struct stat status;
    struct text_error error;
    struct file file = {.path = arena_print(arena, "%s", path),
                        .exists = lstat(path, &status) == 0};
    file.is_link = file.exists && S_ISLNK(status.st_mode);
    char *bytes = stat(path, &status) == 0 && S_ISREG(status.st_mode)
                      ? text_file_bytes(path, IMPORT_FILE_BYTES_MAX, &file.length, &error)
                      : NULL;
    if (bytes != NULL) {
        file.bytes = arena_copy(arena, bytes, file.length);
        file.unedited = unedited_text(arena, &file);
    }
    free(bytes);
    return file;
}

static bool print_bytes(const void *context, FILE *out)
{
    const struct file *file = context;
    return fwrite(file->bytes, 1, file->length, out) == file->length;
}

static bool write_text(const struct file *file, const char *text)
{
    const struct file content = {.bytes = text, .length = strlen(text)};
    const int error = whole_file_write(file->path, file->exists, print_bytes, &content);
    return error == 0 || whole_file_complain(file->path, error);
}

/* ---- the corrections ---- */

static const char *folder_of(struct arena *arena, const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL ? arena_copy(arena, path, (size_t)(slash - path) + 1) : ".";
}

/* Notes whether a file that the corrections extend is the imported one, which need not exist. */
static void on_extended(void *context, const char *path)
{
    struct files *files = context;
    const char *own = files->imported.path;
    struct stat a, b;
    const bool is_imported = strcmp(basename(path), basename(own)) == 0 &&
                             stat(folder_of(&files->arena, path), &a) == 0 &&
                             stat(folder_of(&files->arena, own), &b) == 0 && a.st_dev == b.st_dev &&
                             a.st_ino == b.st_ino;
    files->is_extended |= is_imported;
    if (!is_imported && files->between_count < YAML_EXTENDS_FILES_MAX) {
        files->between[files->between_count++] = arena_print(&files->arena, "%s", path);
    }
}

static struct yaml_node *tree_of(struct files *files, struct diagnostics *diagnostics,
                                 const char *path, const char *bytes, size_t length)
{
    struct yaml_node *root = yaml_tree_read(&files->arena, diagnostics, path, bytes, length, NULL);
    return root != NULL && root->kind == YAML_NODE_MAPPING ? root : NULL;
}

/* Reads the corrections with all that they extend, and sets `is_extended`. */
static void follow_extends(struct files *files, struct diagnostics *diagnostics)
{
    const struct file *file = &files->corrections;
    struct yaml_node *root = tree_of(files, diagnostics, file->path, file->bytes, file->length);
    const struct yaml_extends_options options = {.file = file->path,
                                                 .directory = folder_of(&files->arena, file->path),
                                                 .reads = on_extended,
                                                 .context = files};
    if (root != NULL) {
        (void)yaml_extends(&files->arena, diagnostics, root, &options);
    }
}

/* Returns the corrections, or NULL. Errors in the files that they extend are kept only if the
 * imported file was not reached, since they may be the cause. Others show when the scenario loads. */
static struct yaml_node *read_corrections(struct files *files)
{
    const struct file *file = &files->corrections;
    struct yaml_node *root =
        tree_of(files, files->diagnostics, file->path, file->bytes, file->length);
    struct diagnostics *unheard = diagnostics_new();
    follow_extends(files, unheard);
    diagnostics_free(unheard);
    if (!files->is_extended && diagnostics_count(files->diagnostics) == 0) {
        follow_extends(files, files->diagnostics);
    }
    return root;
}

static const char *first_key(const struct yaml_node *root, const char *section, const char *instead)
{
    const struct yaml_node *parts = yaml_tree_get(root, section);
    return parts != NULL && parts->first_child != NULL ? parts->first_child->key : instead;
}

static bool write_corrections(struct files *files, const struct yaml_node *imported)
{
    const char *text = arena_print(
        &files->arena,
        "# yaml-language-server: $schema=orrery.schema.json\n"
        "# Your corrections of the inventory. `orrery import` never changes this file.\n"
        "# Maps are merged key by key, a list replaces the imported one, and null removes a key.\n"
        "extends: \n\n"
        "# nodes:\n#   %s: {memory: 256GiB}\n"
        "# vms:\n#   %s: {guest: {dirty: 5MB/s}}\n",
        first_key(imported, "nodes", "host1"), first_key(imported, "vms", "web"));
    if (!write_text(&files->corrections,
                    question_file_text(&files->arena, text, files->imported.path))) {
        return false;
    }
    terminal_print(stdout, "wrote %s, which extends it and is for your corrections\n",
                   files->corrections.path);
    return true;
}

/* Returns whether the corrected scenario loads, and prints its errors if not. Its warnings name the
 * corrections that are set aside. */
static bool loads(const char *path, bool has_set_aside)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario_cells *cells = scenario_cells_load_file(path, NULL, diagnostics);
    const bool is_loaded = cells != NULL;
    if (!is_loaded || has_set_aside) {
        diagnostics_print(diagnostics, stderr);
    }
    if (is_loaded) {
        scenario_cells_free(cells);
    } else {
        terminal_complain("%s: mend these errors; the import itself is complete", path);
    }
    diagnostics_free(diagnostics);
    return is_loaded;
}

/* ---- the import ---- */

/* Reads the earlier import. Mistakes in a file that was edited are not reported. */
static void read_earlier(struct files *files)
{
    const struct file *file = &files->imported;
    if (file->bytes == NULL) {
        return;
    }
    struct diagnostics *unheard = diagnostics_new();
    files->earlier = (struct written_import){
        &files->arena, file->unedited != NULL ? file->unedited : file->bytes,
        tree_of(files, unheard, file->path, file->bytes, file->length)};
    diagnostics_free(unheard);
    if (yaml_tree_get(files->earlier.root, "nodes") == NULL) {
        files->earlier.root = NULL;
    }
    files->before = file->unedited != NULL ? files->earlier.root : NULL;
}

/* Returns how many parts of a section of `before` the scenario `after` lacks. */
static uint32_t count_lost(const struct yaml_node *before, const struct yaml_node *after,
                           const char *section)
{
    const struct yaml_node *parts = yaml_tree_get(before, section);
    uint32_t count = 0;
    for (const struct yaml_node *each = parts != NULL ? parts->first_child : NULL;
         each != NULL && each->key != NULL; each = each->next) {
        count += yaml_tree_get(yaml_tree_get(after, section), each->key) == NULL ? 1 : 0;
    }
    return count;
}

/* Returns whether the new import lacks a cluster, or most VMs, of the earlier one (F6). */
static bool loses_much(const struct yaml_node *before, const struct yaml_node *after)
{
    const struct yaml_node *vms = yaml_tree_get(before, "vms");
    return count_lost(before, after, "clusters") > 0 ||
           (vms != NULL && 2 * count_lost(before, after, "vms") > vms->child_count);
}

/* Returns the name of an import's first cluster, or else of its first host. */
static const char *system_of(const struct yaml_node *root)
{
    const char *name = first_key(root, "clusters", first_key(root, "nodes", NULL));
    return name != NULL ? name : "?";
}

/* Returns whether the inventory is of the earlier import's system, or `force` overrides that (F5). */
static bool may_replace(struct files *files, const struct yaml_node *after, bool force)
{
    if (files->earlier.root == NULL) {
        return true;
    }
    const struct written_import later = {&files->arena, files->result->scenario, after};
    const enum import_likeness likeness = earlier_import_compare(&files->earlier, &later);
    if (likeness != IMPORT_IS_SAME && !force) {
        terminal_complain(
            "%s: describes %s, and the new inventory of %s has none of its hosts; nothing was "
            "written. To keep both, choose another name with -o. Or --force replaces it, keeps a "
            "copy, and %s",
            files->imported.path, system_of(files->earlier.root), system_of(after),
            likeness == IMPORT_IS_OTHER
                ? "does the same with your corrections"
                : "applies your corrections, since the cluster and most VMs are the same");
        return false;
    }

    files->needs_copy = likeness != IMPORT_IS_SAME || loses_much(files->earlier.root, after);
    files->is_other = likeness == IMPORT_IS_OTHER;
    files->is_extended &= !files->is_other;
    return true;
}

/* Returns whether the import may write its two main files, after it has copied the corrections if
 * they are in the way (F3). */
static bool make_room(struct files *files, bool force)
{
    const struct file *imported = &files->imported, *corrections = &files->corrections;
    const bool is_edited = imported->exists && imported->unedited == NULL;
    const bool is_foreign = corrections->exists && !files->is_extended;
    const struct file *unread = NULL;
    if (is_edited && imported->bytes == NULL) {
        unread = imported;
    } else if (is_foreign && corrections->bytes == NULL) {
        unread = corrections;
    }

    if (unread != NULL) {
        terminal_complain("%s: is in the way, and cannot be read as a file", unread->path);
        return false;
    }
    if ((is_edited && imported->is_link) || (is_foreign && corrections->is_link)) {
        diagnostics_print(files->diagnostics, stderr);
        terminal_complain(
            "%s: is in the way, and is a link, whose target even --force does not replace",
            is_edited && imported->is_link ? imported->path : corrections->path);
        return false;
    }

    if (is_foreign && !force) {
        diagnostics_print(files->diagnostics, stderr);
        terminal_complain("%s: already exists, and does not extend %s; choose another name with "
                          "-o, or --force replaces it and keeps a copy",
                          corrections->path, basename(imported->path));
        return false;
    }
    if (is_edited && !force) {
        terminal_complain("%s: was edited, or no import wrote it; move your changes to %s, and "
                          "then --force replaces it and keeps a copy",
                          imported->path, corrections->path);
        return false;
    }

    files->needs_copy |= is_edited;
    return !is_foreign || scenario_file_keep_copy(corrections->path);
}

/* Returns whether the corrections keep their meaning with the new sites, or `force` overrides that (F4). */
static bool keeps_meaning(struct files *files, const struct yaml_node *corrections,
                          const struct yaml_node *after, bool force)
{
    struct changes_review review = {.arena = &files->arena, .diagnostics = files->diagnostics};
    changes_check_sites(&review, corrections, files->before, after);
    if (diagnostics_count(files->diagnostics) == 0) {
        return true;
    }
    if (force) {
        files->needs_copy = true;
        return true;
    }
    diagnostics_print(files->diagnostics, stderr);
    terminal_complain("%s: nothing was written; remove these corrections, choose another name with "
                      "-o, or --force imports anyway and keeps a copy of %s",
                      files->corrections.path, files->imported.path);
    return false;
}

/* Writes or renews one question. Without `text`, it can no longer be asked, and is removed. */
static bool write_question(struct files *files, const char *suffix, const char *text)
{
    char path[PATH_MAX];
    if (!question_file_path(files->corrections.path, suffix, path)) {
        return whole_file_complain(path, ENAMETOOLONG);
    }

    const struct file file = look_at(&files->arena, path);
    if (file.exists && file.unedited == NULL) {
        terminal_print(stdout, "kept %s, which is not as an import wrote it\n", path);
        return true;
    }
    if (text == NULL) {
        if (file.exists && unlink(path) == 0) {
            terminal_print(stdout, "removed %s, which no longer fits the inventory\n", path);
        }
        return true;
    }

    /* With the mark, `orrery new --from --force` would replace the file even after an edit. */
    const char *mark = strstr(text, IMPORT_QUESTION_MARK);
    text = arena_print(&files->arena, "%.*s%s", (int)(mark - text), text,
                       mark + strlen(IMPORT_QUESTION_MARK));
    text = question_file_text(&files->arena, text, files->corrections.path);
    if (file.exists && strcmp(file.unedited, text) == 0) {
        return true;
    }

    if (!write_text(&file, stamped(&files->arena, text))) {
        return false;
    }
    terminal_print(stdout, "wrote %s, a question about it\n", path);
    return true;
}

static bool is_asked(const struct import_result *result, const char *suffix)
{
    for (uint32_t i = 0; i < result->question_count; i++) {
        if (strcmp(result->questions[i].suffix, suffix) == 0) {
            return true;
        }
    }
    return false;
}

/* Removes the questions about those clusters or sites of the earlier import that have none now. */
static bool remove_questions(struct files *files, const char *section, const char *kind)
{
    const struct yaml_node *parts = yaml_tree_get(files->before, section);
    for (const struct yaml_node *part = parts != NULL ? parts->first_child : NULL; part != NULL;
         part = part->next) {
        const char *suffix = arena_print(&files->arena, "%s-%s", kind, part->key);
        if (!is_asked(files->result, suffix) && !write_question(files, suffix, NULL)) {
            return false;
        }
    }
    return true;
}

/* Warns of each cluster that the earlier question of a kind has named, and the new one leaves to a
 * question of its own. `order` is the key of the order that names the cluster or one of its nodes. */
static void warn_of_narrower(struct files *files, const char *kind, const char *order)
{
    char path[PATH_MAX];
    if (!question_file_path(files->corrections.path, kind, path)) {
        return;
    }
    const char *text = look_at(&files->arena, path).unedited;
    for (; text != NULL && (text = strstr(text, order)) != NULL; text++) {
        const char *word = text + strlen(order);
        const char *name = arena_copy(&files->arena, word, strcspn(word, ",}\n"));
        const struct yaml_node *cluster = changes_cluster_of(files->before, name);
        if (cluster != NULL) {
            name = cluster->key;
        }
        if (is_asked(files->result, arena_print(&files->arena, "%s-%s", kind, name))) {
            terminal_complain("warning: %s no longer covers %s, which has a question of its own",
                              path, name);
        }
    }
}

static bool write_questions(struct files *files)
{
    warn_of_narrower(files, IMPORT_DRAIN_SUFFIX, ", drain: ");
    warn_of_narrower(files, IMPORT_NIGHT_SUFFIX, ", patch: {cluster: ");
    for (uint32_t i = 0; i < files->result->question_count; i++) {
        const struct import_question *question = &files->result->questions[i];
        if (!write_question(files, question->suffix, question->text)) {
            return false;
        }
    }
    return remove_questions(files, "clusters", IMPORT_DRAIN_SUFFIX) &&
           remove_questions(files, "clusters", IMPORT_NIGHT_SUFFIX) &&
           remove_questions(files, "sites", IMPORT_SITE_SUFFIX);
}

/* Reviews the corrections and the files between them and the import. Returns the text that tells the
 * loader what to set aside, or "". */
static const char *review_corrections(struct files *files, struct yaml_node *corrections,
                                      const struct yaml_node *after)
{
    struct changes_review review = {.arena = &files->arena, .diagnostics = files->diagnostics};
    if (files->earlier.root == NULL) {
        return "";
    }
    changes_find_lost(&review, files->earlier.text, files->earlier.root, after);
    changes_review(&review, corrections, files->before, after);

    /* The loader reports the mistakes of those files. */
    struct diagnostics *unheard = diagnostics_new();
    review.diagnostics = unheard;
    for (uint32_t i = 0; i < files->between_count; i++) {
        const struct file file = look_at(&files->arena, files->between[i]);
        struct yaml_node *root =
            file.bytes != NULL ? tree_of(files, unheard, file.path, file.bytes, file.length) : NULL;
        if (root != NULL) {
            changes_review(&review, root, NULL, after);
        }
    }
    diagnostics_free(unheard);
    return changes_set_aside(&review);
}

/* Writes the imported file, and says what has changed. */
static bool write_imported(struct files *files, const char *set_aside,
                           const struct yaml_node *after)
{
    const struct import_result *result = files->result;
    const struct file *file = &files->imported;
    const struct yaml_node *before = files->is_other ? NULL : files->before;
    const char *text =
        arena_print(&files->arena, "# Corrections go into the file that extends this one.\n%s%s",
                    result->scenario, set_aside);
    if (!write_text(file, stamped(&files->arena, text))) {
        return false;
    }
    terminal_print(stdout, "wrote %s with %u host%s and %u VM%s\n", file->path, result->host_count,
                   result->host_count == 1 ? "" : "s", result->vm_count,
                   result->vm_count == 1 ? "" : "s");
    if (before != NULL &&
        changes_print(&files->arena, (struct changes_side){file->unedited, before},
                      (struct changes_side){result->scenario, after}) == 0) {
        terminal_print(stdout, "nothing has changed since the last import\n");
    }
    return true;
}

static void print_notes(const struct import_result *result)
{
    for (uint32_t i = 0; i < result->note_count; i++) {
        terminal_complain("warning: %s", result->notes[i]);
    }
}

static int write_all(struct files *files, bool force)
{
    const struct file *own = &files->corrections;
    const char *scenario = files->result->scenario;
    struct yaml_node *corrections = own->bytes != NULL ? read_corrections(files) : NULL;
    /* A mistake in the corrections does not make them a file that `force` may replace. */
    if (files->imported.exists && diagnostics_count(files->diagnostics) > 0) {
        diagnostics_print(files->diagnostics, stderr);
        return COMMAND_WRONG_INPUT;
    }

    const struct yaml_node *after =
        tree_of(files, files->diagnostics, files->imported.path, scenario, strlen(scenario));
    read_earlier(files);
    if (!may_replace(files, after, force) || !make_room(files, force)) {
        return COMMAND_WRONG_INPUT;
    }
    if (files->is_extended && files->before != NULL &&
        !keeps_meaning(files, corrections, after, force)) {
        return COMMAND_WRONG_INPUT;
    }
    if (files->needs_copy && !scenario_file_keep_copy(files->imported.path)) {
        return COMMAND_WRONG_INPUT;
    }

    const char *set_aside = "";
    if (files->is_extended) {
        set_aside = review_corrections(files, corrections, after);
    } else {
        print_notes(files->result);
    }
    if (!write_imported(files, set_aside, after) ||
        (!files->is_extended && !write_corrections(files, after)) || !write_questions(files)) {
        return COMMAND_WRONG_INPUT;
    }

    fflush(stdout);
    if (files->is_extended) {
        struct import_result corrected = *files->result;
        import_omit_corrected(&corrected, own->path);
        print_notes(&corrected);
        diagnostics_print(files->diagnostics, stderr);
    }
    if (!loads(own->path, set_aside[0] != '\0')) {
        return COMMAND_FAILED;
    }
    terminal_print(stdout, "next: correct the guesses in %s, and run '%s assess' on it\n",
                   own->path, program_name());
    return COMMAND_HELD;
}

/* Returns whether `extends` can name a file: its name is UTF-8 without control characters. */
static bool can_be_extended(const char *path)
{
    const char *name = basename(path);
    for (size_t at = 0, length = strlen(name), taken; at < length; at += taken) {
        const uint32_t code = utf8_decode(name + at, length - at, &taken);
        if (code == UTF8_INVALID || utf8_is_control(code)) {
            return false;
        }
    }
    return true;
}

const char *import_files_earlier(struct arena *arena, const char *output)
{
    char path[PATH_MAX];
    if (scenario_file_is_stream(output) || !question_file_path(output, "-imported", path)) {
        return NULL;
    }
    const struct file file = look_at(arena, path);
    return file.unedited != NULL ? file.unedited : file.bytes;
}

int import_files_write(const struct import_result *result, const char *output, bool force)
{
    char path[PATH_MAX];
    if (scenario_file_is_stream(output)) {
        print_notes(result);
        const struct file stream = {.path = strcmp(output, "/dev/stdout") == 0 ? "-" : output,
                                    .exists = true};
        return write_text(&stream, result->scenario) ? COMMAND_HELD : COMMAND_WRONG_INPUT;
    }
    if (!can_be_extended(output)) {
        terminal_complain("%s: the name has a control character or is not UTF-8; choose another "
                          "with -o",
                          output);
        return COMMAND_WRONG_INPUT;
    }
    if (!question_file_path(output, "-imported", path)) {
        (void)whole_file_complain(output, ENAMETOOLONG);
        return COMMAND_WRONG_INPUT;
    }
    struct files files = {.diagnostics = diagnostics_new(), .result = result};
    arena_init(&files.arena);
    files.imported = look_at(&files.arena, path);
    files.corrections = look_at(&files.arena, output);
    const int status = write_all(&files, force);
    diagnostics_free(files.diagnostics);
    arena_close(&files.arena);
    return status;
}
