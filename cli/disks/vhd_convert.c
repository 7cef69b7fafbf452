/* cli/disks/vhd_convert.c - `orrery vhd convert` and `compare`: disks of any format, read piece by piece. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/report_text.h"
#include "base/terminal.h"
#include "base/whole_file.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/base/host_node.h"
#include "cli/disks/vhd_command.h"
#include "san/scsi/scsi_device.h" /* for its slices */
#include "san/vhd/vhd_file.h"
#include "sim/assert.h"

#define SECTOR_BYTES 512u
#define STEP_SECTORS (VHD_BLOCK_BYTES / SECTOR_BYTES) /* in one request: a block is written whole */

enum format { FORMAT_BY_NAME, FORMAT_RAW, FORMAT_FIXED, FORMAT_DYNAMIC };

struct pair_arguments {
    const char *paths[2];
    enum format to;
    uint64_t bytes; /* of the output; 0: as the input */
    bool is_raw, replaces, renews_id;
    struct vhd_shape shape;
};

enum { OPTION_TO = 't', OPTION_SIZE = 's', OPTION_RAW = 256, OPTION_FORCE, OPTION_NEW_ID };

#define RAW_OPTION                                                                                 \
    {                                                                                              \
        "raw", OPTION_RAW, NULL, 0, "treat the input as raw, whatever its content", 0              \
    }

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    static const char *const formats[] = {"raw", "fixed", "dynamic"};
    struct pair_arguments *a = state->input;
    switch (key) {
    case OPTION_TO:
        for (uint32_t i = 0; i < 3; i++) {
            a->to = strcmp(arg, formats[i]) == 0 ? (enum format)(FORMAT_RAW + i) : a->to;
        }
        if (a->to == FORMAT_BY_NAME) {
            argp_error(state, "--to %s: raw, fixed or dynamic", arg);
        }
        return 0;
    case OPTION_SIZE:
        a->bytes = command_line_size(state, "size", arg);
        return 0;
    case OPTION_RAW:
        a->is_raw = true;
        return 0;
    case OPTION_FORCE:
        a->replaces = true;
        return 0;
    case OPTION_NEW_ID:
        a->renews_id = true;
        return 0;
    case ARGP_KEY_ARG:
        if (a->paths[1] != NULL) {
            argp_error(state, "two disks; '%s' is a third", arg);
        }
        a->paths[a->paths[0] != NULL] = arg;
        return 0;
    case ARGP_KEY_END:
        if (a->paths[1] == NULL) {
            argp_error(state, "two disks are needed");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* ---- reading ------------------------------------------------------------------------------------------------------------------------------------- */

/* What comes next of a disk: so many sectors that nobody has, or as many that were read. */
struct piece {
    uint64_t sectors;
    bool is_empty;
    struct rt_slices slices;
};

static enum rt_error run(struct rt *rt, const struct scsi_medium *medium,
                         struct rt_disk_request *request)
{
    return medium->run(rt, medium->context, request, RT_FOREVER);
}

static enum rt_error find_empty(struct rt *rt, const struct scsi_medium *medium, uint64_t sector,
                                struct piece *piece)
{
    struct rt_disk_request request = {
        .op = RT_DISK_BLOCK_STATUS, .sector = sector, .sectors = medium->info.sectors - sector};
    enum rt_error err = run(rt, medium, &request);
    piece->is_empty = err == RT_OK && !request.allocated;
    piece->sectors = request.allocated_sectors;
    return err;
}

static enum rt_error read_piece(struct rt *rt, const struct scsi_medium *medium, uint64_t sector,
                                uint64_t sectors, struct rt_slices *slices)
{
    struct rt_disk_request request = {
        .op = RT_DISK_READ, .sector = sector, .sectors = sectors, .slices = *slices};
    enum rt_error err = run(rt, medium, &request);
    *slices = request.slices;
    return err;
}

/* ---- convert ------------------------------------------------------------------------------------------------------------------------------------------ */

/* Writes the slices that are not zero: what is not written stays a hole, or a block that is not there. */
static enum rt_error write_data(struct rt *rt, const struct scsi_medium *medium, uint64_t sector,
                                const struct rt_slices *slices)
{
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; err == RT_OK && i < slices->count;) {
        struct rt_disk_request request = {.op = RT_DISK_WRITE, .sector = sector};
        uint32_t first = i;
        uint64_t bytes = 0;
        bool is_zero = rt_page_is_zero(rt, slices->items[i].page);
        while (i < slices->count && rt_page_is_zero(rt, slices->items[i].page) == is_zero) {
            bytes += slices->items[i++].length;
        }
        request.sectors = bytes / SECTOR_BYTES;
        request.slices = (struct rt_slices){slices->items + first, i - first, i - first};
        err = is_zero ? RT_OK : run(rt, medium, &request);
        sector += request.sectors;
    }
    return err;
}

static enum rt_error copy_all(struct rt *rt, const struct posix_stop *stop,
                              const struct scsi_medium *from, const struct scsi_medium *to,
                              struct vhd_progress *progress)
{
    struct piece piece = {0};
    uint64_t sectors = progress->total / SECTOR_BYTES;
    enum rt_error err = RT_OK;
    for (uint64_t at = 0; err == RT_OK && at < sectors && stop->number == 0;) {
        uint64_t step = STEP_SECTORS - at % STEP_SECTORS;
        step = step < sectors - at ? step : sectors - at;
        vhd_progress_show(progress, at * SECTOR_BYTES);
        err = find_empty(rt, from, at, &piece);
        if (err == RT_OK && !piece.is_empty) {
            piece.sectors = piece.sectors < step ? piece.sectors : step;
            err = read_piece(rt, from, at, piece.sectors, &piece.slices);
            if (err == RT_OK) {
                err = write_data(rt, to, at, &piece.slices);
            }
            rt_release(rt, &piece.slices);
        }
        at += piece.sectors;
    }
    rt_release_all(rt, &piece.slices);
    if (err == RT_OK) {
        struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
        err = run(rt, to, &flush);
    }
    vhd_progress_end(progress);
    return err;
}

static enum format format_of(const struct pair_arguments *a)
{
    enum vhd_format named;
    bool is_vhd = a->shape.has_format || vhd_format_of_name(a->paths[1], &named);
    return a->to != FORMAT_BY_NAME ? a->to : is_vhd ? FORMAT_DYNAMIC : FORMAT_RAW;
}

static error_t parse_conversion(int key, char *arg, struct argp_state *state)
{
    struct pair_arguments *a = state->input;
    if (key == ARGP_KEY_INIT) {
        state->child_inputs[0] = &a->shape;
    }
    bool has_shape = a->shape.has_format || a->shape.block_bytes != 0 || a->shape.sector_bytes != 0;
    if (key == ARGP_KEY_SUCCESS && has_shape && format_of(a) == FORMAT_RAW) {
        argp_error(state, "%s would be a raw disk, which has no format, blocks or sector size",
                   a->paths[1]);
    }
    return parse_option(key, arg, state);
}

/* Partition tables count in sectors, so a copy keeps their size where it can. */
static struct vhd_create_options describe_output(const struct pair_arguments *a,
                                                 const struct disk_image *from, uint64_t bytes)
{
    struct vhd_create_options vhd = {.kind = format_of(a) == FORMAT_FIXED ? VHD_FIXED : VHD_DYNAMIC,
                                     .bytes = bytes,
                                     .original = from->files[0].vhd,
                                     .renews_disk_identifier = a->renews_id};
    uint32_t original = from->medium.block_bytes;
    vhd_command_shape(a->paths[1], &a->shape, &vhd);
    if (vhd.sector_bytes == 0) {
        vhd.sector_bytes = vhd.format == VHD_FORMAT_VHDX ? original : SECTOR_BYTES;
    }
    if (format_of(a) != FORMAT_RAW && from->files[0].vhd != NULL && vhd.sector_bytes != original) {
        terminal_complain(
            "%s: warning: its sectors have %u bytes, and those of %s have %u; a guest "
            "will not find its partitions",
            a->paths[1], vhd.sector_bytes, a->paths[0], original);
    }
    return vhd;
}

static bool make_raw(struct rt *rt, const struct whole_file *file, uint64_t bytes)
{
    struct rt_disk *disk;
    struct vhd_file opened;
    if (!disk_file_open(rt, file->temporary, DISK_WRITES, &disk, &opened)) {
        return false;
    }
    enum rt_error err = posix_disk_resize(rt, disk, bytes);
    rt_disk_close(rt, disk);
    if (err != RT_OK) {
        terminal_complain("%s: %s", file->path, host_node_error(err));
    }
    return err == RT_OK;
}

/* Makes the empty output in the draft and opens it. */
static bool open_output(struct rt *rt, const struct whole_file *file, enum format format,
                        struct vhd_create_options vhd, struct disk_image *out)
{
    const struct disk_image_options options = {
        .kind = format == FORMAT_RAW ? DISK_IMAGE_RAW : DISK_IMAGE_VHD, .access = DISK_WRITES};
    vhd_command_identify(&vhd);
    bool is_made = format == FORMAT_RAW ? make_raw(rt, file, vhd.bytes)
                                        : disk_file_create(rt, file->temporary, file->path, &vhd);
    return is_made && disk_image_open(rt, file->temporary, &options, out);
}

/* False, and a message, where the disk holds data beyond `bytes`. */
static bool fits_into(struct rt *rt, const struct disk_image *image, uint64_t bytes)
{
    const struct vhd_file file = {.medium = image->medium, .bytes = image->bytes};
    uint64_t found = 0;
    if (bytes >= image->bytes) {
        return true;
    }
    enum rt_error err =
        vhd_file_find_data(rt, &file, bytes, image->bytes - bytes, &found, RT_FOREVER);
    if (err != RT_OK) {
        terminal_complain("%s: %s", image->files[0].path, host_node_error(err));
    } else if (bytes + found < image->bytes) {
        terminal_complain("%s: there is data at offset %llu, which would be lost",
                          image->files[0].path, (unsigned long long)(bytes + found));
    }
    return err == RT_OK && bytes + found == image->bytes;
}

static int convert(struct rt *rt, const struct posix_stop *stop, void *context)
{
    static struct disk_image from, to;
    const struct pair_arguments *a = context;
    struct vhd_progress progress = {.name = a->paths[1]};
    struct whole_file file;
    const struct image_format *named = image_format_named(a->paths[1]);
    if (named != NULL && a->to == FORMAT_BY_NAME) {
        terminal_complain(
            "%s: Orrery cannot write %s, only VHD, VHDX and raw disks; '--to raw' writes a "
            "raw disk under this name",
            a->paths[1], named->name);
        return COMMAND_WRONG_INPUT;
    }
    if (!disk_image_open(
            rt, a->paths[0],
            &(struct disk_image_options){.kind = a->is_raw ? DISK_IMAGE_RAW : DISK_IMAGE_ANY,
                                         .raw_option = "--raw"},
            &from)) {
        return COMMAND_WRONG_INPUT;
    }
    uint64_t bytes = a->bytes != 0 ? a->bytes : from.bytes;
    bool good = !disk_image_contains(&from, a->paths[1]);
    if (!good) {
        terminal_complain("%s: is read, and cannot be written too", a->paths[1]);
    }
    good = good && fits_into(rt, &from, bytes) && whole_file_begin(&file, a->paths[1], a->replaces);
    if (good) {
        progress.total = bytes < from.bytes ? bytes : from.bytes;
        good = open_output(rt, &file, format_of(a), describe_output(a, &from, bytes), &to);
        if (good) {
            enum rt_error err = copy_all(rt, stop, &from.medium, &to.medium, &progress);
            if (err != RT_OK) {
                terminal_complain("%s: %s", a->paths[1], host_node_error(err));
            }
            disk_image_close(rt, &to);
            good = err == RT_OK && stop->number == 0 && whole_file_end(&file);
        }
        whole_file_drop(&file);
    }
    disk_image_close(rt, &from);
    return good ? COMMAND_HELD : COMMAND_WRONG_INPUT;
}

int vhd_command_convert(int argc, char **argv)
{
    static const struct argp_option options[] = {
        {"to", OPTION_TO, "FORMAT", 0,
         "raw, fixed or dynamic; without it dynamic for a name that ends in .vhd or .vhdx, else "
         "raw",
         0},
        {"size", OPTION_SIZE, "SIZE", 0,
         "the size of the copy, such as whole MiB for a cloud; smaller only if just zeroes are cut "
         "off",
         0},
        RAW_OPTION,
        {"new-id", OPTION_NEW_ID, NULL, 0,
         "give the copy of a VHDX a disk ID of its own, so that one VM can have both", 0},
        {"force", OPTION_FORCE, NULL, 0, "overwrite an existing file", 0},
        {0}};
    static const struct argp_child children[] = {{.argp = &vhd_shape_parser}, {0}};
    static const struct argp parser = {
        .options = options,
        .children = children,
        .parser = parse_conversion,
        .args_doc = "FROM TO",
        .doc =
            "Copy a disk to another format: raw, VHD and VHDX, including its parents. The output "
            "is created atomically, and is sparse unless it is fixed.\vExamples:\n"
            "  orrery vhd convert disk.img disk.vhd\n"
            "  orrery vhd convert disk.vhd disk.vhdx\n"
            "  orrery vhd convert today.vhd whole.vhd --to fixed\n\n"
            "Exit status: 0 written, 2 failed, 130 or 143 stopped by a signal with nothing left "
            "behind.",
    };
    struct pair_arguments a = {0};
    return command_parse(&parser, argc, argv, &a) == 0 ? host_node_run(convert, &a)
                                                       : COMMAND_WRONG_INPUT;
}

/* ---- compare ---------------------------------------------------------------------------------------------------------------------------------------------- */

/* The byte within a sector where two disks differ first. */
static enum rt_error find_byte(struct rt *rt, const struct scsi_medium *const media[2],
                               uint64_t sector, uint32_t *byte)
{
    uint8_t bytes[2][SECTOR_BYTES];
    for (uint32_t i = 0; i < 2; i++) {
        struct rt_slices slices = {0};
        enum rt_error err = read_piece(rt, media[i], sector, 1, &slices);
        if (err == RT_OK) {
            scsi_slices_bytes(rt, &slices, 0, SECTOR_BYTES, bytes[i]);
        }
        rt_release_all(rt, &slices);
        if (err != RT_OK) {
            return err;
        }
    }
    *byte = 0;
    while (*byte < SECTOR_BYTES - 1 && bytes[0][*byte] == bytes[1][*byte]) {
        ++*byte;
    }
    return RT_OK;
}

/* Where two disks differ first, up to `sectors`; there, in bytes, where they do not. */
static enum rt_error find_difference(struct rt *rt, const struct posix_stop *stop,
                                     const struct scsi_medium *const media[2], uint64_t sectors,
                                     uint64_t *found, struct vhd_progress *progress)
{
    struct piece pieces[2] = {0};
    enum rt_error err = RT_OK;
    uint64_t at = 0;
    while (err == RT_OK && at < sectors && stop->number == 0) {
        uint64_t count = sectors - at, length, same;
        vhd_progress_show(progress, at * SECTOR_BYTES);
        for (uint32_t i = 0; i < 2 && err == RT_OK; i++) {
            err = find_empty(rt, media[i], at, &pieces[i]);
            count = count < pieces[i].sectors ? count : pieces[i].sectors;
        }
        if (err != RT_OK || (pieces[0].is_empty && pieces[1].is_empty)) {
            at += count;
            continue;
        }
        count = count < STEP_SECTORS ? count : STEP_SECTORS;
        length = same = count * SECTOR_BYTES;
        for (uint32_t i = 0; i < 2 && err == RT_OK; i++) {
            err = read_piece(rt, media[i], at, count, &pieces[i].slices);
        }
        if (err == RT_OK) {
            same = scsi_slices_compare(rt, &pieces[0].slices, 0, &pieces[1].slices, 0, length);
        }
        rt_release(rt, &pieces[0].slices);
        rt_release(rt, &pieces[1].slices);
        at += same / SECTOR_BYTES;
        if (same < length) {
            break;
        }
    }
    rt_release_all(rt, &pieces[0].slices);
    rt_release_all(rt, &pieces[1].slices);
    *found = at * SECTOR_BYTES;
    if (err == RT_OK && at < sectors && stop->number == 0) {
        uint32_t byte;
        err = find_byte(rt, media, at, &byte);
        *found += byte;
    }
    return err;
}

static int say_result(const struct pair_arguments *a, const struct disk_image *images,
                      uint64_t found)
{
    uint64_t shorter = images[0].bytes < images[1].bytes ? images[0].bytes : images[1].bytes;
    if (found < shorter) {
        terminal_print(stdout, "%s and %s differ: first at byte %llu, in sector %llu\n",
                       a->paths[0], a->paths[1], (unsigned long long)found,
                       (unsigned long long)(found / SECTOR_BYTES));
        return COMMAND_FAILED;
    }
    if (images[0].bytes != images[1].bytes) {
        uint32_t longer = images[1].bytes > images[0].bytes;
        terminal_print(stdout, "%s is %llu bytes longer than %s, and the same up to there\n",
                       a->paths[longer], (unsigned long long)(images[longer].bytes - shorter),
                       a->paths[!longer]);
        return COMMAND_FAILED;
    }
    terminal_print(stdout, "%s and %s hold the same\n", a->paths[0], a->paths[1]);
    return COMMAND_HELD;
}

static int compare(struct rt *rt, const struct posix_stop *stop, void *context)
{
    static struct disk_image images[2];
    const struct pair_arguments *a = context;
    struct disk_image_options options = {.kind = a->is_raw ? DISK_IMAGE_RAW : DISK_IMAGE_ANY,
                                         .raw_option = "--raw"};
    struct vhd_progress progress = {.name = "comparing"};
    int status = COMMAND_WRONG_INPUT;
    if (disk_image_open(rt, a->paths[0], &options, &images[0]) &&
        disk_image_open(rt, a->paths[1], &options, &images[1])) {
        const struct scsi_medium *media[2] = {&images[0].medium, &images[1].medium};
        uint64_t found,
            bytes = images[0].bytes < images[1].bytes ? images[0].bytes : images[1].bytes;
        progress.total = bytes;
        enum rt_error err =
            find_difference(rt, stop, media, bytes / SECTOR_BYTES, &found, &progress);
        vhd_progress_end(&progress);
        if (err != RT_OK) {
            terminal_complain("a disk could not be read: %s", host_node_error(err));
        } else if (stop->number == 0) {
            status = say_result(a, images, found);
        }
    }
    disk_image_close(rt, &images[0]);
    disk_image_close(rt, &images[1]);
    return status;
}

int vhd_command_compare(int argc, char **argv)
{
    static const struct argp_option options[] = {RAW_OPTION, {0}};
    static const struct argp parser = {
        .options = options,
        .parser = parse_option,
        .args_doc = "ONE OTHER",
        .doc = "Compare the contents of two disks of any format, and show the first "
               "difference.\vExit status: 0 equal, 1 different, 2 one could not be read.",
    };
    struct pair_arguments a = {0};
    return command_parse(&parser, argc, argv, &a) == 0 ? host_node_run(compare, &a)
                                                       : COMMAND_WRONG_INPUT;
}
