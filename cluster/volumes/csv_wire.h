/* cluster/volumes/csv_wire.h - the messages between a member and the coordinator of a volume.
 *
 *     | length of the head, u32 | head: version 3 bits, op 5 bits, tag u32, the fields of that op | data |
 *
 * A member opens one session for each volume and epoch, and begins with ATTACH. Each request
 * but CLOSE gets a REPLY with its tag; replies come in any order. Numbers are big-endian.
 *
 * A message of another version ends the connection. A member of version 0 would write behind the
 * back of a backup, and not notice that an array has lost its cache. */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_WIRE_H
#define ORRERY_CLUSTER_VOLUMES_CSV_WIRE_H

#include "cluster/base/codec.h"
#include "cluster/volumes/csv.h"

#define CSV_WIRE_VERSION   1u
#define CSV_LIST_MAX       (3u << 17)
#define CSV_HEAD_BYTES_MAX (8 * CSV_LIST_MAX + 1024)
#define CSV_DATA_BYTES_MAX (8u << 20)

enum csv_op {
    CSV_REPLY,  /* error, flags, inode, bytes, sectors, data; list: extents */
    CSV_ATTACH, /* volume, epoch, member, incarnation, serial; list: maps, as csv_map_id */
    CSV_OPEN,   /* handle, flags, path; list: the last fenced incarnation of each member (C5) */
    CSV_GROW,   /* handle, inode, path, bytes that are needed, wanted_bytes */
    CSV_CLOSE,  /* handle, inode */
    CSV_PUT,    /* path, bytes */
    CSV_DELETE, /* path */
    CSV_RENAME, /* path, to; see csv_is_lookup */
    CSV_EXTEND, /* bytes */
    CSV_FENCE,  /* key: one of the sender's own */
    CSV_IO, /* io, flags, sector, sectors, data. Without write-through, the reply has lun_logins in `bytes` */
    CSV_FROZEN, /* serial of the backup, vms, quiesced */
    CSV_ERASE,  /* path: DELETE by the owner of the VM whose file it is (C7) */
    CSV_SAVE,   /* sector, sectors: the sender is about to write them directly, during a backup */
    CSV_JOIN, /* as the session's ATTACH, without the list: begins a further connection (csv_lanes.h) */
    CSV_DRIVE_IO, /* as IO, to a drive of a pool; serial: of the drive's ATTACH */
    /* serial of the backup; list: the first chunk and the count of each run that the sender has
     * changed; incarnation: csv_changes_known_from in the last message, else 0. The reply has the
     * serial of the base in `bytes`. It is sent only on a volume that tracks changes. */
    CSV_CHANGES,
    /* volume: a mirror of Ceph; member. It begins a client's session with the primary, whose reply has
     * the mirror's epoch in `bytes`. */
    CSV_CEPH_ATTACH,
    /* as IO, to that mirror; incarnation, epoch: for whom it is sent; serial: the version of the
     * blocklist that the client knows (cluster/pool/ceph.h R8) */
    CSV_CEPH_IO,
    CSV_OPS
};

enum csv_flag {
    CSV_FLAG_WRITE = 1,     /* OPEN: create the file if it is missing, and fill its holes */
    CSV_FLAG_FUA = 2,       /* IO */
    CSV_FLAG_ALLOCATED = 4, /* REPLY to a block status */
    CSV_FLAG_TAKEN = 8,     /* REPLY to OPEN: an administrator has taken away what had this path */
};

/* The numbers of one extent in a list. */
enum { CSV_FILE_SECTOR, CSV_LUN_SECTOR, CSV_SECTORS, CSV_EXTENT_WORDS };

/* A request or reply. Fields that its op does not have are zero. */
struct csv_message {
    enum csv_op op;
    uint32_t tag;
    uint64_t error, flags, io;
    uint64_t volume, epoch, member, incarnation, serial, key;
    uint64_t handle, inode, bytes, wanted_bytes;
    uint64_t sector, sectors, data_bytes;
    uint64_t vms, quiesced;
    char path[CSV_PATH_BYTES], to[CSV_PATH_BYTES];
    uint64_t *list;
    uint32_t list_count;
    struct rt_slices data; /* The `data_bytes` bytes that follow the head. */
};

static inline uint64_t csv_map_id(uint64_t handle, uint64_t inode)
{
    return handle << 32 | inode;
}

/* Returns whether a message is a lookup, which is sent as a rename to the same name. It changes
 * nothing, and its answer is IN_USE if the file exists. */
bool csv_is_lookup(const struct csv_message *message);
void csv_encode(struct encoder *out, const struct csv_message *message);
/* Reads a head and checks the ranges of its fields. `list` has room for in->length / 8 numbers. */
bool csv_decode(struct decoder *in, uint64_t *list, struct csv_message *out);

#endif
