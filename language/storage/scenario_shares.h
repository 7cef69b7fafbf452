/* language/storage/scenario_shares.h - the shares of file servers.
 *
 * A file server is an array (scenario_storage.h) that has shares in place of LUNs. The rules S1 to
 * S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_SHARES_H
#define ORRERY_LANGUAGE_SCENARIO_SHARES_H

#include "language/scenario.h"
#include "language/storage/scenario_storage.h"

/* A share: a file system on a range of one of the server's disks. The loader chooses the disk. */
struct scenario_file_share {
    const struct yaml_node *source;
    const char *given; /* The name as written, such as "vms". */
    struct scenario_label label;
    int64_t size_bytes;
    enum { SCENARIO_SMB, SCENARIO_NFS } protocol;
    bool is_continuous;
    enum { SCENARIO_MOUNT_HARD, SCENARIO_MOUNT_SOFT } mount;
    int64_t timeout_ns;
    struct scenario_space free;
    struct scenario_parts vms; /* The guests that mount it in place of the nodes. */
    /* The loader derives the fields below. */
    const char *name;    /* The full name, such as "filer/vms". */
    uint32_t server;     /* An index into scenario.sans. */
    uint32_t disk;       /* An index into scenario.disks. */
    int64_t start_bytes; /* The share's offset on the disk. */
    int64_t taken_bytes; /* The space that disks of VMs take. */
    bool tracks_changes; /* The timeline has an incremental backup of it. */
};

static inline bool scenario_is_file_server(const struct scenario *scenario, uint32_t san)
{
    return san >= scenario->array_count;
}

#endif
