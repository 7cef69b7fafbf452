/* cluster/replica/store/spool.h - the format of a journal volume: files of pages, and one state record.
 *
 *     | slot 0 | slot 1 | extent 0 | extent 1 | ... | extent 511 |
 *
 *     slot:     magic, generation, the owner of each extent, the user's state, CRC32C
 *     file:     segment, segment, ...
 *     segment:  | header: file, position, the number and CRC32C of each page | pages ... |
 *
 * The spool keeps no directory: its user names the files in its state.
 *
 *  S1. A commit flushes, then writes the older slot. After a crash the newer valid slot counts, and
 *      each file is whole up to the length that it had at that commit.
 *  S2. The extents of a deleted file are used again only after a later commit, and after the last
 *      request to them has ended.
 *  S3. Whatever is read as a segment is checked. Damage is RT_INVALID. */
#ifndef ORRERY_CLUSTER_REPLICA_SPOOL_H
#define ORRERY_CLUSTER_REPLICA_SPOOL_H

#include "cluster/replica/store/batch.h"

#define SPOOL_EXTENTS     512u
#define SPOOL_SLOT_PAGES  2u
#define SPOOL_STATE_BYTES 2048u

/* {0} is an empty file. */
struct spool_file {
    uint32_t serial;
    uint64_t pages;
};

struct spool_segment {
    uint64_t position; /* The position of the segment's header in its file. */
    uint32_t count;
    uint64_t numbers[BATCH_PAGES];
    uint32_t crcs[BATCH_PAGES];
};

/* An open journal volume. The caller sets `rt`, `run`, `context` and `pages`. The other fields
 * are private. */
struct spool {
    struct rt *rt;
    enum rt_error (*run)(void *context, struct rt_disk_request *request);
    void *context;
    uint64_t pages;

    uint64_t generation;
    uint32_t last_serial;
    struct spool_extent {
        uint32_t serial;  /* The serial of the file that owns the extent, or 0. */
        uint16_t ordinal; /* The extent's index within that file. */
        uint16_t users;
        /* If nonzero, the extent is unused but reserved until this generation is durable. */
        uint64_t free_from;
    } extents[SPOOL_EXTENTS];
};

/* Reads the last committed state. Returns NOT_FOUND if the spool is empty because nothing was
 * ever committed, and INVALID if it is damaged. */
RT_CHECKED RT_BLOCKS enum rt_error spool_open(struct spool *spool,
                                              uint8_t state[SPOOL_STATE_BYTES]);
/* Deletes all files except `files`. Call it after spool_open. */
void spool_keep_only(struct spool *spool, const struct spool_file *files, uint32_t count);
/* Makes `state` and the files durable (S1). Only one commit may run at a time. After a failure
 * the spool must be opened again. */
RT_CHECKED RT_BLOCKS enum rt_error spool_commit(struct spool *spool,
                                                const uint8_t state[SPOOL_STATE_BYTES]);
/* Gives up the file's extents, and leaves `file` empty. */
void spool_delete(struct spool *spool, struct spool_file *file);

/* Appends a segment. Only one append to a file may run at a time. Fails with NO_SPACE, or with
 * NOT_FOUND if the file was deleted meanwhile. */
RT_CHECKED RT_BLOCKS enum rt_error spool_append(struct spool *spool, struct spool_file *file,
                                                const struct batch *batch);
/* Reads the header of the segment at `position`. The next segment begins 1 + out->count pages
 * further on. */
RT_CHECKED RT_BLOCKS enum rt_error spool_read_header(struct spool *spool, struct spool_file file,
                                                     uint64_t position, struct spool_segment *out);
/* Reads and checks a segment's pages, replacing the content of `out`. */
RT_CHECKED RT_BLOCKS enum rt_error spool_read_data(struct spool *spool, struct spool_file file,
                                                   const struct spool_segment *segment,
                                                   struct batch *out);
/* Reads the segment at `*position` into `out`, and advances `*position` to the next segment. */
RT_CHECKED RT_BLOCKS enum rt_error spool_read_next(struct spool *spool, struct spool_file file,
                                                   uint64_t *position, struct batch *out);

/* Reads one page without checking it. The caller owns `out`. */
RT_CHECKED RT_BLOCKS enum rt_error spool_read_page(struct spool *spool, struct spool_file file,
                                                   uint64_t position, struct rt_page *out);
/* Writes one page. A write at the end extends the file. */
RT_CHECKED RT_BLOCKS enum rt_error spool_write_page(struct spool *spool, struct spool_file *file,
                                                    uint64_t position, struct rt_page page);

#endif
