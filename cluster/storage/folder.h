/* cluster/storage/folder.h - the files beside a VM's disks, as a table of functions.
 *
 * A folder is a directory of a shared volume, or a part of a disk or LUN with a file system of its
 * own. Only the node that may use the VM's disks opens it. Kinds embed `struct folder` and
 * `struct folder_file` as their first members.
 *
 *  F1. Creating, growing and removing a file are durable when they return RT_OK.
 *  F2. What a file gains reads as zeroes.
 *  F3. After a crash, a document has its old content or its new one. */
#ifndef ORRERY_CLUSTER_STORAGE_FOLDER_H
#define ORRERY_CLUSTER_STORAGE_FOLDER_H

#include "san/vhd/vhd.h"

#define FOLDER_PATH_BYTES     256u
#define FOLDER_DOCUMENT_BYTES 16360u

struct folder_file {
    const struct folder_file_kind *kind;
    uint64_t bytes;
    bool is_remote; /* as in struct vhd_file */
    bool was_taken; /* by an administrator: if it is blank, it is not new */
};

struct folder_file_kind {
    /* As a medium's, with the file as its context. */
    RT_BLOCKS enum rt_error (*run)(struct rt *rt, void *file, struct rt_disk_request *request,
                                   rt_time deadline);
    /* To at least `bytes`, and up to `wanted_bytes` if there is plenty of room. NO_SPACE. */
    RT_BLOCKS enum rt_error (*grow)(struct folder_file *file, uint64_t bytes, uint64_t wanted_bytes,
                                    rt_time deadline);
    /* Optional: returns when nothing that was asked of it can reach the medium any more. */
    RT_BLOCKS enum rt_error (*settle)(struct folder_file *file, rt_time deadline);
    /* Optional: a write has waited so long for the file to grow. */
    void (*waited)(struct folder_file *file, rt_time waited_ns);
    void (*close)(struct folder_file *file);
    /* `grow` writes to the medium itself, so its task must not be cancelled. */
    bool grows_here;
};

struct folder {
    const struct folder_kind *kind;
};

struct folder_kind {
    /* For writing, a missing file is created. NOT_FOUND, NO_SPACE. */
    RT_BLOCKS enum rt_error (*open)(struct folder *folder, const char *name, bool writes,
                                    rt_time deadline, struct folder_file **out);
    /* The file is closed. RT_OK also if there is none. */
    RT_BLOCKS enum rt_error (*remove)(struct folder *folder, const char *name, rt_time deadline);
    /* All its files are closed. Writes nothing. */
    void (*close)(struct folder *folder);
    /* Growing a file takes a transaction, so VHDs should grow ahead of need. */
    bool grows_slowly;
};

/* The directory `path` of the ext4 file system on a medium. A blank medium is formatted when the
 * first file is created. `path` is borrowed. NULL if there is no memory. */
struct folder *folder_on_medium(struct rt *rt, const struct scsi_medium *medium, bool is_remote,
                                const char *path);

/* The path of `name` as seen from a directory, without "." and "..". False: it leads above the root,
 * or is too long. */
bool folder_join(const char *directory, const char *name, char out[FOLDER_PATH_BYTES]);
/* The same as seen from the directory that holds `file`. */
bool folder_beside(const char *file, const char *name, char out[FOLDER_PATH_BYTES]);

/* The file at its present size, for the helpers of san/vhd/vhd_file.h. */
struct vhd_file folder_file_view(struct folder_file *file);
/* A file of `bytes` zeroes, in place of any that has this name. */
RT_CHECKED RT_BLOCKS enum rt_error folder_create(struct folder *folder, const char *name,
                                                 uint64_t bytes, rt_time deadline,
                                                 struct folder_file **out);

/* A small file that is replaced atomically (F3). Read it before the first write. */
struct folder_document {
    uint64_t sequence;
    uint32_t length;
    uint8_t bytes[FOLDER_DOCUMENT_BYTES];
};
/* What it returns is durable; the length is 0 if it was never written. INVALID: it is damaged. */
RT_CHECKED RT_BLOCKS enum rt_error folder_read_document(struct rt *rt, struct folder *folder,
                                                        const char *name,
                                                        struct folder_document *out,
                                                        rt_time deadline);
/* After a failure it may still take effect, so the caller repeats it before it writes another. */
RT_CHECKED RT_BLOCKS enum rt_error folder_write_document(struct rt *rt, struct folder *folder,
                                                         const char *name,
                                                         struct folder_document *document,
                                                         rt_time deadline);

#endif
