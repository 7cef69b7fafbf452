/* testbed/images/volume_image.h - a shared volume outside of a run: its file system and its VHDs.
 *
 * The work is done by the code that the nodes run. After false, `why` says what went wrong. */
#ifndef ORRERY_TESTBED_IMAGES_VOLUME_IMAGE_H
#define ORRERY_TESTBED_IMAGES_VOLUME_IMAGE_H

#include "cluster/ext4/ext4.h"
#include "cluster/storage/folder.h"
#include "san/vhd/vhd.h"
#include "testbed/images/first_content.h"
#include "testbed/images/offline_node.h"

#define VOLUME_IMAGE_WHY_BYTES 1024u

struct volume_image {
    struct offline_node node;
    struct scsi_medium medium;
    struct memory_disk *disk; /* borrowed; NULL if it was opened on a medium */
    struct ext4 *fs;
    bool is_blank; /* the reason why it could not be opened */
    char why[VOLUME_IMAGE_WHY_BYTES];
};

/* Either of these begins, and volume_image_close follows even if it has failed. Opening replays the
 * journal and checks all metadata. The UUID is a function of the name. */
SIM_CHECKED bool volume_image_format(struct volume_image *image, struct memory_disk *disk,
                                     const char *name, const char *label);
SIM_CHECKED bool volume_image_open(struct volume_image *image, struct memory_disk *disk);
/* The same on any medium that needs no time. Such an image can only be checked. */
SIM_CHECKED bool volume_image_open_medium(struct volume_image *image, struct page_pool *pool,
                                          struct scsi_medium medium);
/* Leaves the file system clean, unless it is damaged. */
void volume_image_close(struct volume_image *image);

/* Grows the file system to the end of the disk. */
SIM_CHECKED bool volume_image_grow(struct volume_image *image);
uint64_t volume_image_free_bytes(const struct volume_image *image);
bool volume_image_has(struct volume_image *image, const char *path);
/* False if there is such a file, and it holds anything else. For blocks of 4 KiB. */
SIM_CHECKED bool volume_image_check_zeroes(struct volume_image *image, const char *path);

/* Makes a file of zeroes, and the directories above it. */
SIM_CHECKED bool volume_image_add_file(struct volume_image *image, const char *path,
                                       uint64_t bytes);

struct volume_vhd {
    const char *path;
    enum vhd_format format; /* a differencing disk has its parent's */
    enum vhd_kind kind;
    uint64_t bytes;
    const char *parent;   /* of a differencing disk: its path on the volume */
    uint64_t spare_bytes; /* room for further blocks, before the last footer */
    struct first_content content;
};
/* Makes the VHD, and the directories above it. */
SIM_CHECKED bool volume_image_add_vhd(struct volume_image *image, const struct volume_vhd *vhd);

/* A disk on the volume, and then its parents. */
struct volume_chain {
    uint32_t count;
    struct volume_link {
        char path[FOLDER_PATH_BYTES];
        uint32_t inode;
        uint64_t bytes; /* of its disk */
    } links[VHD_CHAIN_MAX];
};
/* Follows a VHD that exists to its parents, as a node will. False if one is missing, damaged or
 * another disk. */
SIM_CHECKED bool volume_image_chain(struct volume_image *image, const char *path,
                                    struct volume_chain *out);

#endif
