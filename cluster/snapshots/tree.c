/* cluster/snapshots/tree.c - reads and writes the manifest; creates, opens and removes layers. */
#include "cluster/snapshots/tree.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"
#include "san/vhd/vhd_file.h"
#include "san/vhd/vhd_format.h"

#include <string.h>

#define VHD_EPOCH_S INT64_C(946684800) /* 2000-01-01 */

void tree_init(struct tree *tree, struct rt *rt, struct folder *folder, struct tree_disk *disks,
               uint32_t disk_count)
{
    tree->rt = rt;
    tree->folder = folder;
    tree->disks = disks;
    tree->disk_count = disk_count;
}

char *tree_disk_name(const struct tree *tree, uint32_t disk, uint32_t layer,
                     char out[TREE_NAME_BYTES])
{
    const char *type = tree->disks[disk].format == VHD_FORMAT_VHDX ? "vhdx" : "vhd";
    return layer == 0 ? format_text(out, TREE_NAME_BYTES, "disk%u.%s", disk + 1, type)
                      : format_text(out, TREE_NAME_BYTES, "disk%u-%u.a%s", disk + 1, layer, type);
}

char *tree_memory_name(uint32_t state, char out[TREE_NAME_BYTES])
{
    return format_text(out, TREE_NAME_BYTES, "memory-%u.bin", state);
}

const char *tree_explain(const struct tree *tree, enum rt_error err)
{
    switch (err) {
    case RT_INVALID:
        return tree->why[0] != 0 ? tree->why : REASON(DAMAGED, "a file is damaged");
    case RT_NOT_FOUND:
        return REASON(STORAGE_OFFLINE, "a disk that is detached is out of reach");
    case RT_UNREACHABLE:
        return REASON(STORAGE_OFFLINE, "a disk is out of reach; if it was removed, add it again");
    case RT_NO_SPACE:
        return REASON(NO_SPACE, "the storage is full");
    case RT_TIMED_OUT:
        return REASON(STORAGE_TIMEOUT, "the storage did not answer in time");
    case RT_CANCELLED:
    case RT_DENIED:
        return REASON(VM_LOST, "the node has had to give up the VM's disks");
    default:
        return format_error_reason(err);
    }
}

/* ---- the manifest ---- */

/* Reads the manifest; an empty document gives one with only the base layer. Returns INVALID, with
 * `tree->why` set, if it is damaged or its number of disks does not fit. */
RT_BLOCKS static enum rt_error read_manifest(struct tree *tree, rt_time deadline)
{
    enum rt_error err =
        folder_read_document(tree->rt, tree->folder, MANIFEST_FILE, &tree->document, deadline);
    struct decoder in = {.bytes = tree->document.bytes, .length = tree->document.length};
    const char *wrong = err == RT_INVALID ? "is damaged" : NULL;
    memset(&tree->manifest, 0, sizeof tree->manifest);
    tree->manifest.identity = tree->identity;
    tree->manifest.hardware = tree->hardware;
    tree->manifest.disk_count = tree->disk_count;
    tree->manifest.next = tree->manifest.count = 1;
    if (err == RT_OK && in.length > 0) {
        wrong = manifest_decode(&tree->manifest, &in);
    }
    if (wrong == NULL && tree->manifest.disk_count < tree->disk_count &&
        tree->disks[0].base.run == NULL) {
        /* An export may have fewer disks than the VM that imports it. */
        tree->disk_count = tree->manifest.disk_count;
    }
    if (wrong == NULL && tree->manifest.disk_count != tree->disk_count) {
        wrong = "is of a VM with another number of disks";
    }
    if (wrong != NULL) {
        format_text(tree->why, sizeof tree->why, REASON(DAMAGED, MANIFEST_FILE " %s"), wrong);
        return RT_INVALID;
    }
    return err;
}

enum rt_error tree_load(struct tree *tree, rt_time deadline)
{
    enum rt_error err = mutex_take(tree->rt, &tree->turn, deadline);
    if (err != RT_OK) {
        return err;
    }
    if (!tree->loaded || tree->unsaved) {
        err = tree->loaded ? folder_write_document(tree->rt, tree->folder, MANIFEST_FILE,
                                                   &tree->document, deadline)
                           : read_manifest(tree, deadline);
        RT_SOMETIMES(err != RT_OK && tree->unsaved, "a write of the manifest of snapshots fails");
        tree->loaded |= err == RT_OK;
        tree->unsaved &= err != RT_OK;
        if (err == RT_OK && tree->committed != NULL) {
            tree->committed(tree->context);
        }
    }
    mutex_release(tree->rt, &tree->turn);
    return err;
}

enum rt_error tree_save(struct tree *tree)
{
    struct encoder out = {.bytes = tree->document.bytes, .capacity = FOLDER_DOCUMENT_BYTES};
    RT_ASSERT(tree->rt, tree->loaded && !tree->unsaved); /* T3 */
    tree_measure(tree);
    manifest_encode(&tree->manifest, &out);
    RT_ASSERT(tree->rt, !out.failed);
    tree->document.length = out.length;
    tree->unsaved = true;
    return tree_load(tree, tree_deadline(tree));
}

void tree_measure(struct tree *tree)
{
    for (const struct open_layer *open = tree->open; open != NULL && open->number != 0;
         open = open->next) {
        struct layer *layer = manifest_layer(&tree->manifest, open->number);
        layer->disk_bytes = 0;
        for (uint32_t i = 0; i < tree->disk_count; i++) {
            const struct growing_file *growing = &open->disks[i].growing;
            layer->disk_bytes += growing->grows_ahead ? growing->used_bytes : growing->file->bytes;
        }
    }
}

/* ---- one file of a layer ---- */

/* Returns the VHD options for one disk of a layer whose parent is open. The result may point
 * into `parent_name`. */
static struct vhd_create_options describe(const struct tree *tree, const struct layer *layer,
                                          uint32_t disk, char parent_name[TREE_NAME_BYTES])
{
    struct vhd_create_options options = {
        .format = tree->disks[disk].format,
        .kind = layer->number == 0 ? VHD_DYNAMIC : VHD_DIFFERENCING,
        .bytes = tree->disks[disk].base.info.sectors * 512,
        .created = (uint32_t)(rt_wall_clock(tree->rt) / RT_S - VHD_EPOCH_S),
    };
    put_be64(options.identifier, tree->manifest.identity);
    put_be32(options.identifier + 8, disk + 1);
    put_be32(options.identifier + 12, layer->number);
    if (layer->number != 0) {
        options.parent = tree_find(tree, layer->parent)->disks[disk].vhd;
        options.parent_relative_path = layer->parent == 0 && tree->disks[disk].file != NULL
                                           ? tree->disks[disk].file
                                           : tree_disk_name(tree, disk, layer->parent, parent_name);
    }
    return options;
}

/* Reads the identifier of the VHD at `path`, if it exists. Children name the real VHD under
 * them, so that other tools can follow the chain. */
RT_BLOCKS static enum rt_error read_identifier(struct tree *tree, const char *path, uint8_t out[16],
                                               rt_time deadline)
{
    struct folder_file *file = NULL;
    uint8_t footer[VHD_FOOTER_BYTES];
    enum rt_error err = tree->folder->kind->open(tree->folder, path, false, deadline, &file);
    if (err != RT_OK) {
        return err == RT_NOT_FOUND ? RT_OK : err;
    }
    const struct vhd_file view = folder_file_view(file);
    uint64_t sectors = view.medium.info.sectors;
    for (uint32_t i = 0; i < 2 && err == RT_OK && sectors > 0; i++) {
        err = vhd_file_read(tree->rt, &view, i == 0 ? (sectors - 1) * 512 : 0, footer,
                            sizeof footer, deadline);
        if (err == RT_OK && vhd_is_good_footer(footer)) {
            memcpy(out, footer + VHD_FOOTER_IDENTIFIER, 16);
            break;
        }
    }
    file->kind->close(file);
    return err;
}

typedef enum rt_error header_writer(struct tree *tree, const struct vhd_file *file,
                                    const struct vhd_create_options *options, rt_time deadline);

RT_BLOCKS static enum rt_error create_file(struct tree *tree, const struct vhd_file *file,
                                           const struct vhd_create_options *options,
                                           rt_time deadline)
{
    char why[VHD_WHY_BYTES];
    return vhd_create(tree->rt, file, options, why, deadline);
}

RT_BLOCKS static enum rt_error rewrite_header(struct tree *tree, const struct vhd_file *file,
                                              const struct vhd_create_options *options,
                                              rt_time deadline)
{
    return vhd_rewrite_header(tree->rt, file, options, deadline);
}

/* Calls `write` with options that identify the current parent. The identifier of a VHDX changes
 * when it is written, so a parent that is the disk's own file is opened each time. */
RT_BLOCKS static enum rt_error name_parent(struct tree *tree, header_writer *write,
                                           const struct vhd_file *file,
                                           const struct vhd_create_options *options,
                                           const char *base, rt_time deadline)
{
    char why[VHD_WHY_BYTES];
    struct vhd_create_options named = *options;
    struct folder_file *opened = NULL;
    struct vhd *real = NULL;
    struct vhd_info info = {0};
    enum rt_error err = RT_NOT_FOUND;

    if (options->format == VHD_FORMAT_VHDX && base != NULL &&
        options->parent_relative_path == base) {
        err = tree->folder->kind->open(tree->folder, base, false, deadline, &opened);
    }
    if (err == RT_OK) {
        const struct vhd_file view = folder_file_view(opened);
        err = vhd_open(tree->rt, &view, NULL, &real, why, deadline);
    }
    if (err == RT_OK) {
        vhd_info(real, &info);
        named.parent = info.format == VHD_FORMAT_VHDX ? real : named.parent;
    }

    if (err == RT_OK || err == RT_NOT_FOUND || err == RT_INVALID) {
        err = write(tree, file, &named, deadline);
    }

    if (real != NULL) {
        vhd_abandon(tree->rt, real);
    }
    if (opened != NULL) {
        opened->kind->close(opened);
    }
    return err;
}

/* Opens the VHD in a layer's open file, first repairing a missing trailer or stale header. Returns
 * INVALID, with `why` set, if it is damaged, lacks a parent or has an unsuitable size. */
RT_BLOCKS static enum rt_error open_vhd(struct tree *tree, const struct layer *layer,
                                        struct tree_disk *of,
                                        const struct vhd_create_options *options,
                                        struct layer_file *out, char why[VHD_WHY_BYTES],
                                        rt_time deadline)
{
    struct rt *rt = tree->rt;
    struct vhd_info info;
    struct vhd_file view = growing_file_view(&out->growing);
    view.has_spare_room = tree->folder->kind->grows_slowly;
    view.keeps_identifier = true;

    enum rt_error err = growing_file_mend(rt, &out->growing, deadline);
    if (err == RT_OK && layer->stale_header) {
        err = name_parent(tree, rewrite_header, &view, options, of->file, deadline);
    }
    err = err != RT_OK
              ? err
              : vhd_open(rt, &view, (struct vhd *)options->parent, &out->vhd, why, deadline);
    if (err != RT_OK) {
        return err;
    }

    vhd_info(out->vhd, &info);
    if (info.kind == VHD_DIFFERENCING && options->parent == NULL) {
        format_text(why, VHD_WHY_BYTES, "it needs a parent");
        return RT_INVALID;
    }
    if (of->sectors_min > 0 && info.bytes >= of->sectors_min * 512 && info.bytes < options->bytes) {
        of->base.info.sectors = info.bytes / 512;
    } else if (info.bytes != options->bytes) {
        format_text(why, VHD_WHY_BYTES,
                    "it holds a disk of %" PRIu64 " bytes, but the VM's has %" PRIu64, info.bytes,
                    options->bytes);
        return RT_INVALID;
    }

    return tree->folder->kind->grows_slowly ? growing_file_adopt(rt, &out->growing, out->vhd)
                                            : RT_OK;
}

/* Checks that a layer's file exists, and gets its name. Layer 0 is tried in both formats,
 * because an export may differ from the importing VM. If both are missing, the expected name is
 * tried again last. */
RT_BLOCKS static enum rt_error find_file(struct tree *tree, uint32_t disk, uint32_t layer,
                                         char name[TREE_NAME_BYTES], rt_time deadline)
{
    enum vhd_format *format = &tree->disks[disk].format;
    struct folder_file *probe = NULL;
    enum rt_error err = RT_NOT_FOUND;
    for (uint32_t i = 0; err == RT_NOT_FOUND && i < (layer == 0 ? 3 : 1); i++) {
        if (i > 0) {
            *format = *format == VHD_FORMAT_VHD ? VHD_FORMAT_VHDX : VHD_FORMAT_VHD;
        }
        err = tree->folder->kind->open(tree->folder, tree_disk_name(tree, disk, layer, name), false,
                                       deadline, &probe);
    }
    if (err == RT_OK) {
        probe->kind->close(probe);
    }
    return err;
}

/* Opens one disk of a layer as a VHD; layer 0 uses the base medium if there is one. Returns
 * INVALID, with `tree->why` set, if the layer's file is missing, damaged or does not fit. */
RT_BLOCKS static enum rt_error open_file(struct tree *tree, const struct layer *layer,
                                         uint32_t disk, struct layer_file *out, rt_time deadline)
{
    char name[TREE_NAME_BYTES], parent[TREE_NAME_BYTES], why[VHD_WHY_BYTES] = "it is damaged";
    struct vhd_create_options options = describe(tree, layer, disk, parent);
    struct tree_disk *of = &tree->disks[disk];
    if (layer->number == 0 && of->base.run != NULL) {
        enum rt_error err = of->file != NULL && of->format == VHD_FORMAT_VHD
                                ? read_identifier(tree, of->file, options.identifier, deadline)
                                : RT_OK;
        return err != RT_OK ? err
                            : vhd_open_flat(tree->rt, &of->base, options.identifier, &out->vhd);
    }

    /* Check first, because opening a missing file for writing would create it empty. */
    enum rt_error err = find_file(tree, disk, layer->number, name, deadline);
    if (err == RT_OK) {
        err = tree->folder->kind->open(tree->folder, name, true, deadline, &out->growing.file);
    }
    err = err != RT_OK ? err : open_vhd(tree, layer, of, &options, out, why, deadline);

    bool is_foreign = of->sectors_min > 0 && tree->manifest.identity != tree->identity;
    if (err == RT_INVALID && is_foreign && layer->number == 0 && out->vhd != NULL) {
        format_text(tree->why, sizeof tree->why,
                    REASON(INCOMPATIBLE, "%s does not fit disk %u: %s"), name, disk + 1, why);
        return RT_INVALID;
    }
    if (err == RT_NOT_FOUND || err == RT_INVALID) {
        format_text(tree->why, sizeof tree->why,
                    REASON(DAMAGED, "the chain of disk %u is broken at %s: %s"), disk + 1, name,
                    err == RT_INVALID ? why : "the file is missing or empty");
        return RT_INVALID;
    }
    return err;
}

/* ---- layers ---- */

struct open_layer *tree_find(const struct tree *tree, uint32_t number)
{
    struct open_layer *open = tree->open;
    while (open != NULL && open->number != number) {
        open = open->next;
    }
    return open;
}

/* Closes a layer's files without flushing, and frees `open`. If cancelled while a growth task still
 * runs, leaves the remaining files open and `open` allocated. */
RT_BLOCKS static void close_layer(struct tree *tree, struct open_layer *open)
{
    bool stopped = true;
    for (uint32_t i = 0; i < tree->disk_count; i++) {
        struct layer_file *file = &open->disks[i];
        stopped = growing_file_stop(tree->rt, &file->growing) && stopped;
        if (file->vhd != NULL) {
            vhd_abandon(tree->rt, file->vhd);
        }
        if (stopped && file->growing.file != NULL) {
            file->growing.file->kind->close(file->growing.file);
        }
    }
    rt_free(tree->rt, stopped ? open : NULL);
}

/* Opens the closed layer that is nearest to the root in the chain of layer `number`. */
RT_BLOCKS static enum rt_error open_lowest(struct tree *tree, uint32_t number, rt_time deadline)
{
    struct layer layer = *manifest_layer(&tree->manifest, number);
    while (layer.number != 0 && tree_find(tree, layer.parent) == NULL) {
        layer = *manifest_parent(&tree->manifest, &layer);
    }
    struct open_layer *open =
        rt_alloc(tree->rt, sizeof *open + tree->disk_count * sizeof *open->disks);
    if (open == NULL) {
        return RT_NO_MEMORY;
    }
    for (uint32_t i = 0; i < tree->disk_count; i++) {
        enum rt_error err = open_file(tree, &layer, i, &open->disks[i], deadline);
        if (err != RT_OK) {
            close_layer(tree, open);
            return err;
        }
    }
    RT_ASSERT(tree->rt, tree_find(tree, layer.number) == NULL);
    open->number = layer.number;
    open->next = tree->open;
    tree->open = open;
    return RT_OK;
}

enum rt_error tree_open(struct tree *tree, uint32_t number, rt_time deadline,
                        struct open_layer **out)
{
    enum rt_error err = mutex_take(tree->rt, &tree->turn, deadline);
    if (err != RT_OK) {
        return err;
    }
    while (err == RT_OK && tree_find(tree, number) == NULL) {
        err = open_lowest(tree, number, deadline);
    }
    mutex_release(tree->rt, &tree->turn);
    *out = tree_find(tree, number);
    return err;
}

void tree_close(struct tree *tree, uint32_t number)
{
    struct open_layer *closing = NULL, **last = &closing;
    for (struct open_layer **link = &tree->open; *link != NULL;) {
        struct open_layer *open = *link;
        if (manifest_descends(&tree->manifest, open->number, number)) {
            *link = open->next;
            *last = open;
            last = &open->next;
        } else {
            link = &open->next;
        }
    }
    *last = NULL;
    while (closing != NULL) {
        struct open_layer *open = closing;
        closing = open->next;
        close_layer(tree, open);
    }
}

enum rt_error tree_create(struct tree *tree, const struct layer *layer)
{
    struct open_layer *parent = NULL;
    RT_ASSERT(tree->rt, tree->loaded && !tree->unsaved);                                    /* T3 */
    RT_ASSERT(tree->rt, tree->manifest.incomplete || layer->number == tree->manifest.next); /* T1 */
    enum rt_error err =
        layer->number != 0 ? tree_open(tree, layer->parent, tree_deadline(tree), &parent) : RT_OK;
    for (uint32_t i = 0; i < tree->disk_count && err == RT_OK; i++) {
        char name[TREE_NAME_BYTES], parent_name[TREE_NAME_BYTES];
        const struct vhd_create_options options = describe(tree, layer, i, parent_name);
        struct growing_file growing = {0};
        err = folder_create(tree->folder, tree_disk_name(tree, i, layer->number, name), 0,
                            tree_deadline(tree), &growing.file);
        if (err == RT_OK) {
            const struct vhd_file view = growing_file_view(&growing);
            err = name_parent(tree, create_file, &view, &options, tree->disks[i].file,
                              tree_deadline(tree));
            growing.file->kind->close(growing.file);
        }
    }
    return err;
}

enum rt_error tree_remove_disks(struct tree *tree, uint32_t number)
{
    char name[TREE_NAME_BYTES];
    enum rt_error err = RT_OK;
    RT_ASSERT(tree->rt, number != 0 && tree_find(tree, number) == NULL);
    RT_ASSERT(tree->rt, tree->loaded && !tree->unsaved); /* T3 */
    RT_ASSERT(tree->rt, tree->manifest.incomplete || number == tree->manifest.next ||
                            manifest_is_garbage(&tree->manifest,
                                                manifest_layer(&tree->manifest, number))); /* T1 */
    for (uint32_t i = 0; i < tree->disk_count && err == RT_OK; i++) {
        err = tree->folder->kind->remove(tree->folder, tree_disk_name(tree, i, number, name),
                                         tree_deadline(tree));
    }
    return err;
}

enum rt_error tree_remove_memory(struct tree *tree, uint32_t state)
{
    char name[TREE_NAME_BYTES];
    RT_ASSERT(tree->rt, tree->loaded && !tree->unsaved); /* T3 */
    return tree->folder->kind->remove(tree->folder, tree_memory_name(state, name),
                                      tree_deadline(tree));
}

enum rt_error tree_flush(struct tree *tree, struct open_layer *layer)
{
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < tree->disk_count && err == RT_OK; i++) {
        struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
        err = vhd_run(tree->rt, layer->disks[i].vhd, &flush, tree_deadline(tree));
        err = err == RT_NOT_FOUND ? RT_OK : err; /* A detached disk was flushed on removal. */
    }
    return err;
}

enum rt_error tree_settle(struct tree *tree, rt_time deadline)
{
    enum rt_error err = tree->unsaved ? tree_load(tree, deadline) : RT_OK;
    for (struct open_layer *open = tree->open; open != NULL; open = open->next) {
        for (uint32_t i = 0; i < tree->disk_count && err == RT_OK; i++) {
            struct layer_file *file = &open->disks[i];
            err = vhd_write_back(tree->rt, file->vhd, deadline);
            if (err == RT_OK && file->growing.file != NULL) {
                err = growing_file_settle(tree->rt, &file->growing, deadline);
            }
        }
    }
    return err;
}

void tree_unsettle(struct tree *tree)
{
    for (struct open_layer *open = tree->open; open != NULL; open = open->next) {
        for (uint32_t i = 0; i < tree->disk_count; i++) {
            open->disks[i].growing.settled = false;
        }
    }
}
