/* language/images/vhd_chain.c - follows the parent locators of differencing VHDs. */
#include "language/images/vhd_chain.h"

#include "sim/basics.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct opening {
    struct rt *rt;
    struct folder *folder;
    char why[2 * VHD_CHAIN_PATH_BYTES + VHD_WHY_BYTES];
};

/* Opens the file of a new link. `path` is relative to the directory of `beside`. Returns NULL if
 * there is no such file. */
static struct vhd_chain *open_file(struct opening *opening, const char *beside, const char *path)
{
    struct vhd_chain *link = checked_calloc(1, sizeof *link);
    const char *slash = strrchr(beside, '/');
    int length = snprintf(link->path, sizeof link->path, "%.*s%s",
                          slash != NULL ? (int)(slash + 1 - beside) : 0, beside, path);
    if (length >= (int)sizeof link->path ||
        opening->folder->kind->open(opening->folder, link->path, false, RT_FOREVER,
                                    &link->file.file) != RT_OK) {
        free(link);
        return NULL;
    }
    return link;
}

/* Opens or reopens the link's VHD, on top of its parent if the link has one. */
static bool open_vhd(struct opening *opening, struct vhd_chain *link)
{
    char why[VHD_WHY_BYTES] = "the file is empty";
    const struct vhd_file view = growing_file_view(&link->file);
    if (link->vhd != NULL) {
        vhd_abandon(opening->rt, link->vhd);
        link->vhd = NULL;
    }
    if (growing_file_mend(opening->rt, &link->file, RT_FOREVER) == RT_OK &&
        vhd_open(opening->rt, &view, link->parent != NULL ? link->parent->vhd : NULL, &link->vhd,
                 why, RT_FOREVER) == RT_OK) {
        return true;
    }
    snprintf(opening->why, sizeof opening->why, "the chain is broken at %s: %s", link->path, why);
    return false;
}

/* Finds the disk's parent. Returns true if the parent was found, or if the disk has none. */
static bool find_parent(struct opening *opening, struct vhd_chain *link)
{
    char named[VHD_CHAIN_PATH_BYTES];
    struct vhd_info info;
    bool is_relative = false;
    vhd_info(link->vhd, &info);
    for (uint32_t i = 0;
         link->parent == NULL && vhd_parent_path(opening->rt, link->vhd, i, named, sizeof named,
                                                 &is_relative, RT_FOREVER) == RT_OK;
         i++) {
        link->parent = open_file(opening, is_relative ? link->path : "", named);
    }
    snprintf(opening->why, sizeof opening->why,
             "the chain is broken at %s: its parent '%s' is missing; 'orrery vhd reconnect' "
             "records a new path",
             link->path, info.parent_name);
    return link->parent != NULL || info.kind != VHD_DIFFERENCING;
}

/* Opens all disks of the chain. Each disk is opened alone to find its parent, and then again on
 * top of the parent. */
static bool follow(struct opening *opening, struct vhd_chain *chain)
{
    struct vhd_chain *links[VHD_CHAIN_MAX];
    uint32_t count = 0;
    bool good = true;
    for (struct vhd_chain *link = chain; good && link != NULL; link = link->parent) {
        if (count == VHD_CHAIN_MAX) {
            snprintf(opening->why, sizeof opening->why, "its chain has more than %u disks", count);
            return false;
        }
        links[count++] = link;
        good = open_vhd(opening, link) && find_parent(opening, link);
    }
    for (; good && count > 1; count--) {
        good = open_vhd(opening, links[count - 2]);
    }
    return good;
}

struct vhd_chain *vhd_chain_open(struct rt *rt, struct folder *folder, const char *path, char *why,
                                 size_t why_capacity)
{
    struct opening opening = {rt, folder, "the file of the disk is missing"};
    struct vhd_chain *chain = open_file(&opening, "", path);
    if (chain == NULL || !follow(&opening, chain)) {
        snprintf(why, why_capacity, "%s", opening.why);
        vhd_chain_close(rt, chain);
        return NULL;
    }
    return chain;
}

void vhd_chain_close(struct rt *rt, struct vhd_chain *chain)
{
    while (chain != NULL) {
        struct vhd_chain *parent = chain->parent;
        if (chain->vhd != NULL) {
            vhd_abandon(rt, chain->vhd);
        }
        chain->file.file->kind->close(chain->file.file);
        free(chain);
        chain = parent;
    }
}

enum rt_error vhd_chain_flatten(struct rt *rt, const struct vhd_chain *chain,
                                struct folder_file *file)
{
    const struct scsi_medium content = vhd_medium(chain->vhd);
    const struct vhd_create_options options = {
        .format = content.info.sectors * 512 > VHD_BYTES_MAX ? VHD_FORMAT_VHDX : VHD_FORMAT_VHD,
        .kind = VHD_DYNAMIC,
        .bytes = content.info.sectors * 512};
    struct growing_file growing = {.file = file};
    struct vhd_file view = growing_file_view(&growing);
    struct vhd *from = NULL, *to = NULL;
    char why[VHD_WHY_BYTES];
    enum rt_error err = vhd_create(rt, &view, &options, why, RT_FOREVER);
    view = growing_file_view(&growing);
    if (err == RT_OK) {
        err = vhd_open(rt, &view, NULL, &to, why, RT_FOREVER);
    }
    if (err != RT_OK) {
        return err;
    }
    err = vhd_open_flat(rt, &content, options.identifier, &from);
    for (uint64_t sector = 0, bytes = 0; err == RT_OK && sector < content.info.sectors;) {
        err = vhd_copy_next(rt, from, to, &sector, &bytes, RT_FOREVER);
    }
    if (from != NULL) {
        vhd_abandon(rt, from);
    }
    vhd_close(rt, to);
    return err;
}
