/* tests/cluster/ext4/model.c - the model of a file system, and its comparison with a volume. */
#include "tests/cluster/ext4/model.h"

#include <stdio.h>
#include <string.h>

/* Only this many leading bytes of a file are written and compared. */
#define CONTENT_BYTES (128 * KIB)
#define TAGS          4096u

static struct model_file *find(struct model *model, const char *path)
{
    for (uint32_t i = 0; i < model->count; i++) {
        if (strcmp(model->files[i].path, path) == 0) {
            return &model->files[i];
        }
    }
    return NULL;
}

static bool is_below(const char *path, const char *directory)
{
    return strncmp(path, directory, strlen(directory)) == 0 && path[strlen(directory)] == '/';
}

/* Draws a random path. There are few names, so that they collide. Names in the root directory
 * are long, so that the directory takes several blocks. */
static void draw_name(const struct model *model, char path[MODEL_PATH_BYTES])
{
    const struct model_file *parent = &model->files[draw_below(model->count + 1) % MODEL_FILES];
    int name = (int)draw_below(40);
    if (parent->type == EXT4_DIRECTORY) {
        snprintf(path, MODEL_PATH_BYTES, "%.900s/%d", parent->path, name);
    } else {
        snprintf(path, MODEL_PATH_BYTES, "/%0*d", 6 * name, name);
    }
}

struct step step_draw(const struct model *model)
{
    static const enum step_kind kinds[] = {CREATE,   CREATE,   MKDIR,    ALLOCATE, ALLOCATE,
                                           ALLOCATE, ALLOCATE, ALLOCATE, ALLOCATE, ALLOCATE,
                                           TRUNCATE, RENAME,   RENAME,   DELETE,   DELETE};
    static char old_path[MODEL_PATH_BYTES], new_path[MODEL_PATH_BYTES];
    enum step_kind kind = model->count > 0 ? kinds[draw_below(COUNT(kinds))] : CREATE;
    if (draw_below(150) == 0) {
        return (struct step){.kind = draw_below(2) == 0 ? REMOUNT : RECOVER, .path = ""};
    }
    draw_name(model, new_path);
    if (kind <= MKDIR && model->count < MODEL_FILES) {
        return (struct step){.kind = kind, .path = new_path};
    }
    const struct model_file *file = &model->files[draw_below(model->count)];
    uint64_t bytes =
        kind == ALLOCATE ? file->bytes + draw_below(12 * KIB) : draw_below(file->bytes + 8 * KIB);
    memcpy(old_path, file->path, sizeof old_path);
    return (struct step){kind <= MKDIR ? DELETE : kind, old_path, bytes, new_path};
}

static enum rt_error rename_in_model(struct model *model, const struct step *step)
{
    if (is_below(step->to, step->path)) {
        return RT_INVALID;
    }
    if (find(model, step->to) != NULL) {
        return RT_IN_USE;
    }
    for (uint32_t i = 0; i < model->count; i++) {
        char *path = model->files[i].path, renamed[MODEL_PATH_BYTES] = "";
        if (strcmp(path, step->path) == 0 || is_below(path, step->path)) {
            snprintf(renamed, sizeof renamed, "%s%s", step->to, path + strlen(step->path));
            memcpy(path, renamed, sizeof renamed);
        }
    }
    return RT_OK;
}

static enum rt_error delete_in_model(struct model *model, struct model_file *file)
{
    for (uint32_t i = 0; i < model->count; i++) {
        if (is_below(model->files[i].path, file->path)) {
            return RT_IN_USE;
        }
    }
    memmove(file, &model->files[--model->count], sizeof *file);
    model->files[model->count] = (struct model_file){0};
    return RT_OK;
}

enum rt_error step_in_model(struct model *model, const struct step *step)
{
    struct model_file *file = find(model, step->path);
    if (step->kind >= GROW) {
        return RT_OK;
    }
    if (step->kind <= MKDIR) {
        if (file != NULL) {
            return RT_IN_USE;
        }
        file = &model->files[model->count++];
        *file = (struct model_file){.type = step->kind == MKDIR ? EXT4_DIRECTORY : EXT4_FILE,
                                    .tag = model->tags++ % TAGS};
        snprintf(file->path, sizeof file->path, "%s", step->path);
        return RT_OK;
    }
    CHECK(file != NULL);
    if (step->kind >= RENAME) {
        return step->kind == RENAME ? rename_in_model(model, step) : delete_in_model(model, file);
    }
    if (file->type != EXT4_FILE) {
        return RT_INVALID;
    }
    file->bytes = step->kind == TRUNCATE || step->bytes > file->bytes ? step->bytes : file->bytes;
    file->written = file->written < file->bytes ? file->written : file->bytes;
    return RT_OK;
}

enum rt_error step_on_volume(struct volume *volume, const struct step *step)
{
    struct ext4 *fs = volume->fs;
    struct ext4_file file;
    enum rt_error err;
    switch (step->kind) {
    case CREATE:
        return ext4_create(fs, step->path, EXT4_FILE, &file, RT_FOREVER);
    case MKDIR:
        return ext4_create(fs, step->path, EXT4_DIRECTORY, &file, RT_FOREVER);
    case ALLOCATE:
        err = ext4_lookup(fs, step->path, &file, RT_FOREVER);
        return err != RT_OK ? err : ext4_allocate(fs, file.inode, step->bytes, RT_FOREVER);
    case TRUNCATE:
        err = ext4_lookup(fs, step->path, &file, RT_FOREVER);
        return err != RT_OK ? err : ext4_truncate(fs, file.inode, step->bytes, RT_FOREVER);
    case RENAME:
        return ext4_rename(fs, step->path, step->to, RT_FOREVER);
    case DELETE:
        return ext4_delete(fs, step->path, RT_FOREVER);
    case GROW:
        volume->medium.info.sectors = step->bytes / 512;
        return ext4_grow(fs, step->bytes / 512, RT_FOREVER);
    default:
        err = step->kind == REMOUNT ? ext4_unmount(fs, RT_FOREVER) : RT_OK;
        return err != RT_OK ? err : volume_try_mount(volume);
    }
}

/* ---- content ---- */

/* Returns the CONTENT_BYTES nonzero bytes that are written to a file with this tag. */
static const uint8_t *pattern(uint32_t tag)
{
    static uint8_t noise[CONTENT_BYTES + TAGS];
    if (noise[0] == 0) {
        for (size_t i = 0; i < sizeof noise; i++) {
            noise[i] = (uint8_t)(1 + draw_below(255));
        }
    }
    return noise + tag;
}

static uint64_t content_bytes(const struct model_file *file)
{
    return file->bytes < CONTENT_BYTES ? file->bytes : CONTENT_BYTES;
}

/* Returns whether the inode holds the file's pattern as far as it was written, and zeroes after
 * that. */
static bool has_content(struct volume *volume, uint32_t inode, const struct model_file *file)
{
    static uint8_t bytes[CONTENT_BYTES], zeroes[CONTENT_BYTES];
    file_read(volume, inode, bytes, content_bytes(file));
    return memcmp(bytes, pattern(file->tag), file->written) == 0 &&
           memcmp(bytes + file->written, zeroes, content_bytes(file) - file->written) == 0;
}

void step_write(struct model *model, struct volume *volume, const struct step *step)
{
    struct model_file *file = find(model, step->path);
    if (step->kind == ALLOCATE && file != NULL && file->type == EXT4_FILE) {
        uint32_t inode = file_at(volume, file->path).inode;
        CHECK(has_content(volume, inode, file));
        file->written = content_bytes(file);
        file_write(volume, inode, pattern(file->tag), file->written);
    }
}

static void count_entry(void *context, const char *name, const struct ext4_file *file)
{
    (void)file;
    *(uint32_t *)context += strcmp(name, "lost+found") != 0;
}

const char *model_difference(const struct model *model, struct volume *volume)
{
    uint32_t entries = 0;
    REQUIRE(ext4_list(volume->fs, "/", count_entry, &entries, RT_FOREVER) == RT_OK, "%s",
            ext4_why(volume->fs));
    for (uint32_t i = 0; i < model->count; i++) {
        const struct model_file *wanted = &model->files[i];
        struct ext4_file file;
        if (ext4_lookup(volume->fs, wanted->path, &file, RT_FOREVER) != RT_OK ||
            file.type != wanted->type) {
            return "a file is missing";
        }
        if (file.type == EXT4_DIRECTORY) {
            OK(ext4_list(volume->fs, wanted->path, count_entry, &entries, RT_FOREVER));
        } else if (file.bytes != wanted->bytes) {
            return "a file has another size";
        } else if (!has_content(volume, file.inode, wanted)) {
            return "a file has other content";
        }
    }
    return entries == model->count ? NULL : "there are more files";
}
