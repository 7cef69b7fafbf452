/* testbed/world/witnesses/disk_witness.h - compares what is stored on the media with what guests have
 * written.
 *
 * A *stored disk* is a VM's disk or a copy of it, in whatever format, as a node would find it now. It
 * is read in no time and without events. The witnesses of snapshots and replicas use this, too.
 *
 *  K1. Every page that a block witness watches is compared.
 *  K2. Pages that nobody wrote must still have their initial content. A range of up to
 *      DISK_WITNESS_WHOLE_BYTES is checked completely; of a larger range, samples of that total
 *      size are checked. The initial data form a range of their own.
 *  K3. A wrong page may soon be overwritten, so a VM's disks are also compared while it runs
 *      (block_witness_wants_look), without K2. After a flush only durable data are read, so a
 *      flush that has not reached the medium is detected without a power loss.
 *  K4. A guest cannot flush a disk that has been removed, so all that it wrote there has to be durable by then.
 *  K5. Likewise, the new size of a disk's file has to be durable when a resize is reported. */
#ifndef ORRERY_TESTBED_WORLD_DISK_WITNESS_H
#define ORRERY_TESTBED_WORLD_DISK_WITNESS_H

#include "san/disk/block_witness.h"
#include "testbed/world/world.h"

#define DISK_WITNESS_WHOLE_BYTES (UINT64_C(16) << 20)

/* A page-wise reader of a stored disk. The caller sets the first three members and zeroes the
 * rest. */
struct disk_reader {
    struct page_pool *pool;
    struct rt *rt; /* The runtime of an offline node. */
    struct scsi_medium medium;
    struct rt_disk_request request; /* Reused, so that its slice array is allocated only once. */
    struct page page;               /* The page that was read last. */
};

/* Returns a page of the disk, borrowed until the next call. A page beyond the end is zero; an
 * unreadable page is returned as a pattern that nobody writes. */
struct page disk_reader_page(void *reader, uint64_t number);
/* Calls `visit` for the pages that may differ from the initial content `fill` (K2). `visit` may
 * read those pages. */
void disk_reader_changes(struct disk_reader *reader, struct block_fill fill,
                         void (*visit)(void *context, uint64_t page), void *context);
void disk_reader_close(struct disk_reader *reader);

/* The accumulated results of comparisons. Initialize it with {0}. */
struct disk_findings {
    /* The pages judged, the wrong ones among them, and the wrong ones that had been durable. */
    int64_t pages, wrong, lost;
    uint64_t first_page; /* The first wrong page. */
    enum block_verdict first_verdict;
};

struct disk_comparison {
    const struct block_witness *judge;
    /* An optional second witness, whose watched pages are compared too. */
    const struct block_witness *later;
    /* Unflushed writes may be missing, because a host may still hold them in memory. */
    bool may_lack_unflushed;
    bool skips_unwritten; /* Check only K1, and not K2. */
};

/* Compares the reader's disk with the witness `comparison.judge`, and adds the result to
 * `findings`. */
void disk_witness_compare(struct disk_reader *reader, struct disk_comparison comparison,
                          struct disk_findings *findings);

/* Enables the checks K3 to K5 for the rest of the run. */
void world_witness_disks(struct world *world);
/* At the end of the run, compares the VM disks that were initially on this scenario disk, and
 * records the results. SIM_NONE selects the disks on mirrors. */
void world_record_lodgers(struct world *world, uint32_t disk);
/* Checks, when a backup takes its snapshot of `place`, that everything which guests have flushed
 * is stored there. */
void world_witness_backup(struct world *world, struct scenario_part place);

#endif
