/* cli/disks/vhd_edit.c - `orrery vhd resize`, `compact`, `merge` and `reconnect`: changes in place. */
#include <stdio.h>
#include <string.h>

#include "base/report_text.h"
#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/base/host_node.h"
#include "cli/disks/vhd_command.h"

#define EXIT_STATUS "Exit status: 0 it is done, 2 it is not."

enum { OPTION_SIZE = 's', OPTION_PARENT = 'p', OPTION_FORCE = 256 };

struct edit {
    bool (*change)(struct rt *rt, const struct edit *edit, struct disk_image *image);
    struct disk_image_options opening;
    bool needs_size, needs_parent, keeps_content;
    /* The values from the command line. */
    const char *path, *parent;
    uint64_t bytes;
    bool subtracts, adds, forces;
};

static void take_size(struct argp_state *state, struct edit *edit, const char *text)
{
    edit->adds = text[0] == '+';
    edit->subtracts = text[0] == '-';
    edit->bytes = command_line_size(state, "size", text + (edit->adds || edit->subtracts));
}

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct edit *edit = state->input;
    bool lacks_size = edit->needs_size && edit->bytes == 0;
    bool lacks_parent = edit->needs_parent && edit->parent == NULL;

    switch (key) {
    case OPTION_SIZE:
        take_size(state, edit, arg);
        return 0;
    case OPTION_PARENT:
        edit->parent = arg;
        return 0;
    case OPTION_FORCE:
        edit->forces = true;
        return 0;
    case ARGP_KEY_ARG:
        if (edit->path == NULL) {
            edit->path = arg;
        } else if (lacks_size) {
            take_size(state, edit, arg);
        } else if (lacks_parent) {
            edit->parent = arg;
        } else {
            argp_error(state, "one disk at a time; '%s' is a second", arg);
        }
        return 0;
    case ARGP_KEY_END:
        if (edit->path == NULL) {
            argp_error(state, "which disk?");
        } else if (lacks_size) {
            argp_error(state, "how large? --size 60GiB, or --size +20GiB");
        } else if (lacks_parent) {
            argp_error(state, "where is its parent? --parent base.vhd");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* Prints an error about `path`, and returns false. */
static bool refuse(const char *path, const char *why)
{
    terminal_complain("%s: %s", path, why);
    return false;
}

/* Returns whether `err` is RT_OK. Otherwise prints `why`, or the error's own text if `why` is
 * empty. */
static bool succeeded(const char *path, enum rt_error err, const char *why)
{
    return err == RT_OK || refuse(path, why[0] != 0 ? why : host_node_error(err));
}

static void note_damage(void *context, const struct vhd_damage *damage)
{
    bool *is_damaged = context;
    *is_damaged |= !damage->repairable;
}

/* Checks the disk, and returns false after a message if it has damage that cannot be repaired.
 * Opening a disk does not detect overlapping blocks, and a change would spread that damage. */
static bool is_sound(struct rt *rt, const struct disk_file *disk)
{
    struct vhd_file file = {.medium = scsi_medium_of_disk(rt, disk->file, true)};
    bool is_damaged = false;
    file.bytes = file.medium.info.sectors * file.medium.block_bytes;
    return succeeded(disk->path, vhd_check(rt, &file, false, note_damage, &is_damaged, RT_FOREVER),
                     "") &&
           (!is_damaged ||
            refuse(disk->path, "is damaged, and was not changed; see 'orrery vhd check'"));
}

/* Returns true unless a saved VM depends on the disk, in which case an error is printed (VHD
 * specification, "Hard Disk Footer Format", field "Saved State"). */
static bool has_no_saved_state(const struct disk_file *disk)
{
    struct vhd_info info;
    vhd_info(disk->vhd, &info);
    return !info.has_saved_state ||
           refuse(disk->path, "a saved VM depends on it, so it was not changed; resume that VM and "
                              "shut it down, or change a copy that 'orrery vhd convert' makes");
}

static bool resize(struct rt *rt, const struct edit *edit, struct disk_image *image)
{
    char why[VHD_WHY_BYTES], before[REPORT_FIGURE_BYTES], after[REPORT_FIGURE_BYTES];
    if (edit->subtracts && edit->bytes >= image->bytes) {
        snprintf(why, sizeof why, "it has only %s", report_size(image->bytes, before));
        return succeeded(edit->path, RT_INVALID, why);
    }
    uint64_t bytes;
    if (edit->subtracts) {
        bytes = image->bytes - edit->bytes;
    } else {
        bytes = edit->bytes + (edit->adds ? image->bytes : 0);
    }
    if (!succeeded(edit->path, vhd_resize(rt, image->files[0].vhd, bytes, why, RT_FOREVER), why)) {
        return false;
    }
    terminal_print(stdout, "%s: resized from %s to %s\n", edit->path,
                   report_size(image->bytes, before), report_size(bytes, after));
    return true;
}

static bool compact(struct rt *rt, const struct edit *edit, struct disk_image *image)
{
    char size[REPORT_FIGURE_BYTES];
    struct vhd_info info;
    uint64_t freed = 0;
    vhd_info(image->files[0].vhd, &info);
    if (info.kind == VHD_FIXED) {
        return refuse(
            edit->path,
            "a fixed disk cannot be compacted; 'orrery vhd convert' makes a dynamic copy");
    }
    if (!succeeded(edit->path, vhd_compact(rt, image->files[0].vhd, &freed, RT_FOREVER), "")) {
        return false;
    }
    terminal_print(stdout, "%s: %s freed\n", edit->path,
                   freed > 0 ? report_size(freed, size) : "nothing");
    return true;
}

static bool is_differencing(const struct disk_file *disk)
{
    struct vhd_info info;
    vhd_info(disk->vhd, &info);
    return info.kind == VHD_DIFFERENCING ||
           refuse(disk->path, "is not a differencing disk, so it has no parent");
}

/* Writes the parent's path and identity into the child. Prints a message and returns false on
 * failure. */
static bool record_parent(struct rt *rt, const struct disk_file *child,
                          const struct disk_file *parent)
{
    static struct vhd_parent_names names;
    struct vhd_create_options options = {0};
    char why[VHD_WHY_BYTES];
    return vhd_command_name_parent(child->path, parent, &names, &options) &&
           succeeded(child->path, vhd_reconnect(rt, child->vhd, &options, why, RT_FOREVER), why);
}

/* Merges a differencing disk into its parent. The child then records the parent's new time
 * stamp, so that the child and its own children stay valid. */
static bool merge(struct rt *rt, const struct edit *edit, struct disk_image *image)
{
    const struct disk_file *child = &image->files[0], *parent = &image->files[1];
    if (child->parent_changed && !edit->forces) {
        return refuse(
            child->path,
            "was not merged; --force merges it all the same, as after an interrupted merge");
    }
    if (!is_differencing(child) || !is_sound(rt, parent) || !has_no_saved_state(parent) ||
        !succeeded(parent->path, vhd_merge(rt, child->vhd, RT_FOREVER), "") ||
        !record_parent(rt, child, parent)) {
        return false;
    }
    terminal_print(stdout,
                   "%s: merged into %s; it can be deleted unless another disk is built on it\n",
                   child->path, parent->path);
    return true;
}

/* Returns whether the child may be reconnected to `parent`, which must be the recorded parent
 * unless --force is given. Prints the reason for a refusal. */
static bool may_adopt(const struct edit *edit, const struct disk_image *child,
                      const struct disk_image *parent)
{
    struct vhd_info of_child, of_parent;
    vhd_info(child->files[0].vhd, &of_child);
    vhd_info(parent->files[0].vhd, &of_parent);
    if (edit->forces || of_child.format != of_parent.format ||
        vhd_names_parent(child->files[0].vhd, parent->files[0].vhd)) {
        return true; /* A different format is refused later, when the parent is recorded. */
    }
    char why[VHD_WHY_BYTES];
    snprintf(why, sizeof why, "%s; if it holds the same data, as after a merge, --force accepts it",
             disk_image_has_changed(&of_child, &of_parent)
                 ? "is not in the state that the child has recorded"
                 : "is another disk than the recorded parent");
    return refuse(edit->parent, why);
}

/* Makes `edit->parent` the parent of a differencing disk and prints the change. Returns whether it
 * succeeded. */
static bool reconnect(struct rt *rt, const struct edit *edit, struct disk_image *image)
{
    static struct disk_image parent;
    bool is_done = is_differencing(image->files) &&
                   disk_image_open(rt, edit->parent,
                                   &(struct disk_image_options){.kind = DISK_IMAGE_VHD}, &parent) &&
                   may_adopt(edit, image, &parent) && record_parent(rt, image->files, parent.files);
    disk_image_close(rt, &parent);
    if (is_done) {
        terminal_print(stdout, "%s: its parent is now %s\n", edit->path, edit->parent);
    }
    return is_done;
}

/* Checks that the new parent's chain does not contain the edited disk. This must happen before
 * that disk is locked, because the check may open it. */
static bool makes_no_loop(struct rt *rt, const struct edit *edit, struct disk_image *parent)
{
    const struct disk_image_options options = {.kind = DISK_IMAGE_VHD, .is_survey = true};
    bool good = disk_image_open(rt, edit->parent, &options, parent) &&
                (!disk_image_contains(parent, edit->path) ||
                 refuse(edit->path, "cannot be built on itself"));
    disk_image_close(rt, parent);
    return good;
}

/* Opens and checks the disk, applies the edit, and returns the exit status. */
static int open_and_change(struct rt *rt, const struct posix_stop *stop, void *context)
{
    static struct disk_image image;
    struct edit *edit = context;
    edit->opening.kind = DISK_IMAGE_VHD;
    edit->opening.access = DISK_WRITES;
    if ((edit->needs_parent && !makes_no_loop(rt, edit, &image)) ||
        !disk_image_open(rt, edit->path, &edit->opening, &image)) {
        return COMMAND_WRONG_INPUT;
    }
    struct timespec modified = vhd_command_modified(edit->path);
    bool is_done = is_sound(rt, image.files) &&
                   (edit->needs_parent || has_no_saved_state(image.files)) && stop->number == 0 &&
                   edit->change(rt, edit, &image);
    if (edit->keeps_content) {
        vhd_command_set_modified(edit->path, modified);
    }
    disk_image_close(rt, &image);
    return is_done ? COMMAND_HELD : COMMAND_WRONG_INPUT;
}

static int run(const struct argp *parser, int argc, char **argv, struct edit *edit)
{
    return command_parse(parser, argc, argv, edit) == 0 ? host_node_run(open_and_change, edit)
                                                        : COMMAND_WRONG_INPUT;
}

int vhd_command_resize(int argc, char **argv)
{
    static const struct argp_option options[] = {{"size", OPTION_SIZE, "SIZE", 0,
                                                  "the new size, up to 2040GiB for a VHD and 64TiB "
                                                  "for a VHDX; +SIZE and -SIZE change the old one",
                                                  0},
                                                 {0}};
    static const struct argp parser = {
        .options = options,
        .parser = parse_option,
        .args_doc = "FILE.vhd",
        .doc = "Change the size of a disk, but not its partitions. A disk shrinks only if just "
               "zeroes are cut off; a differencing disk only grows.\v"
               "Example:\n  orrery vhd resize disk.vhd --size +20GiB\n\n" EXIT_STATUS,
    };
    return run(&parser, argc, argv, &(struct edit){.change = resize, .needs_size = true});
}

int vhd_command_compact(int argc, char **argv)
{
    static const struct argp parser = {
        .parser = parse_option,
        .args_doc = "FILE.vhd",
        .doc = "Free the blocks of a dynamic or differencing disk that hold only zeroes, and "
               "shorten its file. The content stays the same.\v"
               "Example:\n  orrery vhd compact disk.vhd\n\n" EXIT_STATUS,
    };
    return run(&parser, argc, argv, &(struct edit){.change = compact, .keeps_content = true});
}

int vhd_command_merge(int argc, char **argv)
{
    static const struct argp_option options[] = {
        {"force", OPTION_FORCE, NULL, 0, "merge although the parent was modified", 0}, {0}};
    static const struct argp parser = {
        .options = options,
        .parser = parse_option,
        .args_doc = "CHILD.vhd",
        .doc = "Write the changes in a differencing disk into its parent. The child is kept. All "
               "other children of that parent become invalid.\v"
               "Example:\n  orrery vhd merge today.vhd\n\n" EXIT_STATUS,
    };
    return run(
        &parser, argc, argv,
        &(struct edit){.change = merge, .opening.writes_parent = true, .keeps_content = true});
}

int vhd_command_reconnect(int argc, char **argv)
{
    static const struct argp_option options[] = {
        {"parent", OPTION_PARENT, "BASE.vhd", 0, "where the parent is now", 0},
        {"force", OPTION_FORCE, NULL, 0, "accept a parent with another identifier", 0},
        {0}};
    static const struct argp parser = {
        .options = options,
        .parser = parse_option,
        .args_doc = "CHILD.vhd",
        .doc = "Record the path and time stamp of a parent that was moved, renamed or copied. No "
               "data is copied or compared.\v"
               "Example:\n  orrery vhd reconnect today.vhd --parent "
               "../images/base.vhd\n\n" EXIT_STATUS,
    };
    return run(&parser, argc, argv,
               &(struct edit){.change = reconnect,
                              .opening.is_alone = true,
                              .needs_parent = true,
                              .keeps_content = true});
}
