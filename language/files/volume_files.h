/* language/files/volume_files.h - what the shared volumes and the other disks of VMs hold when a
 * run begins.
 *
 * Each volume is formatted, or read from its `image`, and gets the VHDs of its VMs that it lacks. That is
 * done before the world is built, so that whatever does not fit is an error of the scenario. */
#ifndef ORRERY_LANGUAGE_VOLUME_FILES_H
#define ORRERY_LANGUAGE_VOLUME_FILES_H

#include "language/files/replay_files.h"
#include "language/images/memory_disk.h"
#include "vm/guest/virtual_disk.h"

#define VOLUME_IMAGE_DATA_BYTES_MAX ((size_t)8 << 30)
/* Files whose names begin so only stand for the space that a volume's `free` leaves unexplained. */
#define VOLUME_OTHER_DATA_PREFIX "other-data-"

/* A VHD that a disk of a VM descends from. */
struct volume_parent {
    struct volume_parent *next;
    struct scenario_part on;
    uint32_t vm;
    char path[];
};

/* An area of a disk or LUN that has initial content. */
struct volume_area {
    struct volume_area *next;
    const char *name; /* That of the VM's disk or the LUN. */
    uint32_t disk;    /* An index into scenario.disks. */
    int64_t start_bytes;
    struct memory_disk content;
};

struct volume_files {
    struct volume_area *areas;
    struct page_pool *pool;
    struct memory_disk *volumes; /* Indexed as in scenario_file_system_at. */
    uint32_t volume_count;
    /* For each VM, a bit for each disk that comes from a volume's image or from a preparation. */
    uint64_t (*unknown_disks)[VM_DISKS_MAX / 64];
    struct volume_parent *parents;
};

/* Makes the initial content of all volumes and areas. Returns false and a message in `why` if a
 * volume cannot be made. Call volume_files_close afterwards in either case. */
SIM_CHECKED bool volume_files_make(struct volume_files *out, struct replay_files *files,
                                   const struct scenario *scenario, char *why, size_t why_capacity);
void volume_files_close(struct volume_files *volumes);
/* Reports any error of volume_files_make as a diagnostic at its place in the scenario. */
void volume_files_check(struct replay_files *files, const struct scenario *scenario,
                        struct diagnostics *diagnostics);

#endif
