/* cluster/storage/folder.h - the files beside a VM's disks, as a table of functions.
 *
 * A folder is a directory of a shared volume, or a part of a disk or LUN with a file system of its
 * own. Only the node that may use the VM's disks opens it. Kinds embed `struct folder` and
 * `struct folder_file` as their first members.
 *
 *  F1. Creating, growing and removing a file are durable when they return RT_OK.
 *  F2. The new part of a file that has grown reads as zeroes.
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
    bool was_taken; /* An administrator has taken the file, so a blank file is not a new one. */
};

struct folder_file_kind {
    /* Runs a request like scsi_medium.run, with the file as the context. */
    RT_BLOCKS enum rt_error (*run)(struct rt *rt, void *file, struct rt_disk_request *request,
                                   rt_time deadline);
    /* Grows the file to at least `bytes`, and up to `wanted_bytes` if there is plenty of room.
     * May fail with NO_SPACE. */
    RT_BLOCKS enum rt_error (*grow)(struct folder_file *file, uint64_t bytes, uint64_t wanted_bytes,
                                    rt_time deadline);
    /* Waits until no earlier request can reach the medium any more. May be NULL. */
    RT_BLOCKS enum rt_error (*settle)(struct folder_file *file, rt_time deadline);
    /* Receives the time that a write has waited for the file to grow. May be NULL. */
    void (*waited)(struct folder_file *file, rt_time waited_ns);
    void (*close)(struct folder_file *file);
    /* `grow` writes to the medium itself, so its task must not be cancelled. */
    bool grows_here;
};

struct folder {
    const struct folder_kind *kind;
};

struct folder_kind {
    /* Opens a file. If `writes` is set, a missing file is created. May fail with NOT_FOUND or
     * NO_SPACE. */
    RT_BLOCKS enum rt_error (*open)(struct folder *folder, const char *name, bool writes,
                                    rt_time deadline, struct folder_file **out);
    /* Removes a file, which must be closed. A missing file is no error. */
    RT_BLOCKS enum rt_error (*remove)(struct folder *folder, const char *name, rt_time deadline);
    /* Frees the folder without writing anything. All its files must be closed. */
    void (*close)(struct folder *folder);
    /* Growing a file takes a transaction, so VHDs should grow ahead of need. */
    bool grows_slowly;
};

/* Returns a folder for the directory `path` of the ext4 file system on a medium, or NULL if
 * memory runs out. A blank medium is formatted when the first file is created. `path` is
 * borrowed. */
struct folder *folder_on_medium(struct rt *rt, const struct scsi_medium *medium, bool is_remote,
                                const char *path);

/* Resolves `name` against a directory, removing "." and "..". Returns false if the path leads
 * above the root or is too long. */
bool folder_join(const char *directory, const char *name, char out[FOLDER_PATH_BYTES]);
/* Like folder_join, with the directory that holds `file`. */
bool folder_beside(const char *file, const char *name, char out[FOLDER_PATH_BYTES]);

/* The file at its present size, for the helpers of san/vhd/vhd_file.h. */
struct vhd_file folder_file_view(struct folder_file *file);
/* Creates and opens a file of `bytes` zeroes, replacing any file of that name. */
RT_CHECKED RT_BLOCKS enum rt_error folder_create(struct folder *folder, const char *name,
                                                 uint64_t bytes, rt_time deadline,
                                                 struct folder_file **out);

/* A small file that is replaced atomically (F3). Read it before the first write. */
struct folder_document {
    uint64_t sequence;
    uint32_t length;
    uint8_t bytes[FOLDER_DOCUMENT_BYTES];
};
/* Reads a document, and makes sure that what it read is durable. The length is 0 if the document
 * was never written. Returns INVALID if it is damaged. */
RT_CHECKED RT_BLOCKS enum rt_error folder_read_document(struct rt *rt, struct folder *folder,
                                                        const char *name,
                                                        struct folder_document *out,
                                                        rt_time deadline);
/* Replaces a document atomically. A failed write may still take effect, so the caller must
 * repeat it before writing other content. */
RT_CHECKED RT_BLOCKS enum rt_error folder_write_document(struct rt *rt, struct folder *folder,
                                                         const char *name,
                                                         struct folder_document *document,
                                                         rt_time deadline);

#endif
