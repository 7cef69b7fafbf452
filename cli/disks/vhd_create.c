/* cli/disks/vhd_create.c - `orrery vhd create`. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/terminal.h"
#include "base/whole_file.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/base/host_node.h"
#include "cli/disks/vhd_command.h"
#include "sim/assert.h"

struct create_arguments {
    const char *path, *parent;
    uint64_t bytes;
    bool is_fixed, replaces;
    struct vhd_shape shape;
};

enum { OPTION_SIZE = 's', OPTION_PARENT = 'p', OPTION_FIXED = 256, OPTION_FORCE };

/* ---- the shape of a new file, for `convert` too ---- */

enum { OPTION_FORMAT = 512, OPTION_BLOCK_SIZE, OPTION_SECTOR_SIZE };

static error_t parse_shape(int key, char *arg, struct argp_state *state)
{
    struct vhd_shape *shape = state->input;
    uint64_t bytes = 0;
    switch (key) {
    case OPTION_FORMAT:
        shape->has_format = true;
        shape->format = strcasecmp(arg, "vhdx") == 0 ? VHD_FORMAT_VHDX : VHD_FORMAT_VHD;
        if (strcasecmp(arg, vhd_format_name(shape->format)) != 0) {
            argp_error(state, "--format %s: vhd or vhdx", arg);
        }
        return 0;
    case OPTION_BLOCK_SIZE:
        bytes = command_line_size(state, "block-size", arg);
        shape->block_bytes = bytes < UINT32_MAX ? (uint32_t)bytes : UINT32_MAX;
        return 0;
    case OPTION_SECTOR_SIZE:
        bytes = strcmp(arg, "512") == 0    ? 512
                : strcmp(arg, "4096") == 0 ? 4096
                                           : command_line_size(state, "sector-size", arg);
        if (bytes != 512 && bytes != 4096) {
            argp_error(state, "--sector-size %s: 512 or 4096", arg);
        }
        shape->sector_bytes = (uint32_t)bytes;
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp_option shape_options[] = {
    {"format", OPTION_FORMAT, "FORMAT", 0, "vhd or vhdx; without it as the name of the file ends",
     0},
    {"block-size", OPTION_BLOCK_SIZE, "SIZE", 0,
     "what the file grows by; without it 2MiB, or 32MiB for a VHDX without a parent", 0},
    {"sector-size", OPTION_SECTOR_SIZE, "BYTES", 0,
     "the logical sectors of a VHDX: 512 or 4096; without it as the original or parent has them, "
     "or 512",
     0},
    {0}};
const struct argp vhd_shape_parser = {.options = shape_options, .parser = parse_shape};

void vhd_command_shape(const char *path, const struct vhd_shape *shape,
                       struct vhd_create_options *vhd)
{
    struct vhd_info parent;
    vhd->block_bytes = shape->block_bytes;
    vhd->sector_bytes = shape->sector_bytes;
    if (shape->has_format) {
        vhd->format = shape->format;
    } else if (vhd_format_of_name(path, &vhd->format)) {
        return;
    } else if (vhd->parent != NULL) {
        vhd_info(vhd->parent, &parent);
        vhd->format = parent.format;
    } else if (vhd->bytes > VHD_BYTES_MAX || vhd->sector_bytes > 512) {
        vhd->format = VHD_FORMAT_VHDX;
    }
}

/* ---- create ---- */

static const struct argp_option options[] = {
    {"size", OPTION_SIZE, "SIZE", 0,
     "the virtual size, up to 2040GiB for a VHD and 64TiB for a VHDX", 0},
    {"fixed", OPTION_FIXED, NULL, 0, "a fixed (preallocated) disk", 0},
    {"parent", OPTION_PARENT, "BASE.vhd", 0,
     "a differencing disk with this parent, which must not change afterwards", 0},
    {"force", OPTION_FORCE, NULL, 0, "overwrite an existing file", 0},
    {0}};

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct create_arguments *a = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &a->shape;
        return 0;
    case OPTION_SIZE:
        a->bytes = command_line_size(state, "size", arg);
        return 0;
    case OPTION_PARENT:
        a->parent = arg;
        return 0;
    case OPTION_FIXED:
        a->is_fixed = true;
        return 0;
    case OPTION_FORCE:
        a->replaces = true;
        return 0;
    case ARGP_KEY_ARG:
        if (a->path != NULL) {
            argp_error(state, "one disk at a time; '%s' is a second", arg);
        }
        a->path = arg;
        return 0;
    case ARGP_KEY_END:
        if (a->path == NULL) {
            argp_error(state, "which file?");
        }
        if (a->path != NULL && image_format_named(a->path) != NULL) {
            argp_error(state, "%s: Orrery cannot write %s; name the disk .vhd or .vhdx", a->path,
                       image_format_named(a->path)->name);
        }
        if (a->bytes == 0 && a->parent == NULL) {
            argp_error(state, "how large? --size 40GiB");
        }
        if (a->is_fixed && a->parent != NULL) {
            argp_error(state, "a disk with a parent is not fixed");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp_child children[] = {{.argp = &vhd_shape_parser}, {0}};
static const struct argp parser = {
    .options = options,
    .children = children,
    .parser = parse_option,
    .args_doc = "FILE.vhd",
    .doc = "Make an empty disk: dynamic, unless told otherwise.\vExamples:\n"
           "  orrery vhd create disk.vhd --size 40GiB\n"
           "  orrery vhd create data.vhdx --size 8TiB --sector-size 4096\n"
           "  orrery vhd create today.vhd --parent disk.vhd\n\n"
           "Exit status: 0 created, 2 failed.",
};

/* The way from the folder of one file to another file, both whole paths: "../base.vhd". */
static void relative_path(const char *from, const char *to, char *out, size_t capacity)
{
    size_t common = 0, length = 0;
    for (size_t i = 0; from[i] != 0 && from[i] == to[i]; i++) {
        common = from[i] == '/' ? i + 1 : common;
    }
    out[0] = 0;
    for (const char *rest = from + common; (rest = strchr(rest, '/')) != NULL; rest++) {
        length += (size_t)snprintf(out + length, capacity - length, "../");
        SIM_ASSERT(length < capacity);
    }
    snprintf(out + length, capacity - length, "%s", to + common);
}

bool vhd_command_name_parent(const char *path, const struct disk_file *parent,
                             struct vhd_parent_names *names, struct vhd_create_options *vhd)
{
    char own[PATH_MAX];
    if (realpath(parent->path, names->whole) == NULL || realpath(path, own) == NULL) {
        terminal_complain("%s: %s", parent->path, strerror(errno));
        return false;
    }
    time_t modified = vhd_command_modified(parent->path).tv_sec;
    relative_path(own, names->whole, names->relative, sizeof names->relative);
    vhd->parent = parent->vhd;
    vhd->parent_path = names->whole;
    vhd->parent_relative_path = names->relative;
    vhd->parent_modified = modified > VHD_EPOCH_S ? (uint32_t)(modified - VHD_EPOCH_S) : 1;
    return true;
}

static int create(struct rt *rt, const struct posix_stop *stop, void *context)
{
    const struct create_arguments *a = context;
    struct vhd_create_options vhd = {.kind = a->is_fixed ? VHD_FIXED : VHD_DYNAMIC,
                                     .bytes = a->bytes};
    struct vhd_parent_names names;
    struct disk_image *parent = NULL;
    struct whole_file file = {0};
    bool good = true;
    vhd_command_identify(&vhd);
    if (a->parent != NULL) {
        parent = calloc(1, sizeof *parent);
        SIM_ASSERT(parent != NULL);
        good = disk_image_open(rt, a->parent, &(struct disk_image_options){.kind = DISK_IMAGE_VHD},
                               parent);
        if (good && disk_image_contains(parent, a->path)) {
            terminal_complain("%s: a disk cannot replace one of its own parents", a->path);
            good = false;
        }
        vhd.kind = VHD_DIFFERENCING;
        vhd.bytes = vhd.bytes == 0 ? parent->bytes : vhd.bytes;
        if (good && vhd.bytes < parent->bytes) {
            terminal_complain("%s: cannot be smaller than its parent", a->path);
            good = false;
        }
    }
    good = good && whole_file_begin(&file, a->path, a->replaces);
    good = good &&
           (parent == NULL || vhd_command_name_parent(file.temporary, parent->files, &names, &vhd));
    vhd_command_shape(a->path, &a->shape, &vhd);
    good = good && disk_file_create(rt, file.temporary, a->path, &vhd) && stop->number == 0 &&
           whole_file_end(&file);
    whole_file_drop(&file);
    if (parent != NULL) {
        disk_image_close(rt, parent);
        free(parent);
    }
    return good ? COMMAND_HELD : COMMAND_WRONG_INPUT;
}

int vhd_command_create(int argc, char **argv)
{
    struct create_arguments a = {0};
    return command_parse(&parser, argc, argv, &a) == 0 ? host_node_run(create, &a)
                                                       : COMMAND_WRONG_INPUT;
}
