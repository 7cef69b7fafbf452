/* testbed/world/disk_witness.h - holds what lies on the media against what guests have written.
 *
 * A *stored disk* is a VM's disk or a copy of it, in whatever format, as a node would find it now. It
 * is read in no time and without events. The witnesses of snapshots and replicas use this, too.
 *
 *  K1. Every page that a block witness watches is compared.
 *  K2. Pages that nobody wrote must be as they began. That is checked in all of a range of up to
 *      DISK_WITNESS_WHOLE_BYTES, and in as much of a larger one. The initial data are a range of
 *      their own.
 *  K3. A wrong page is soon written over, so a VM's disks are also compared while it runs
 *      (block_witness_wants_look), without K2. After a flush only what is durable is read: a flush that
 *      has not reached the medium shows without any loss of power.
 *  K4. A guest cannot flush a disk that has been removed, so all that it wrote there has to be durable by then.
 *  K5. Likewise the file of a disk has its new size when a resize is reported. */
#ifndef ORRERY_TESTBED_WORLD_DISK_WITNESS_H
#define ORRERY_TESTBED_WORLD_DISK_WITNESS_H

#include "san/disk/block_witness.h"
#include "testbed/world/world.h"

#define DISK_WITNESS_WHOLE_BYTES (UINT64_C(16) << 20)

/* Start with the first three members. */
struct disk_reader {
    struct page_pool *pool;
    struct rt *rt; /* of an offline node */
    struct scsi_medium medium;
    struct rt_disk_request request; /* keeps the room for its slices */
    struct page page;               /* that was read last */
};

/* Borrowed until the next call. Beyond the end it is zero; an unreadable one is what nobody writes. */
struct page disk_reader_page(void *reader, uint64_t number);
/* K2: calls `visit` for the pages that may differ from `fill`. It may read them. */
void disk_reader_changes(struct disk_reader *reader, struct block_fill fill,
                         void (*visit)(void *context, uint64_t page), void *context);
void disk_reader_close(struct disk_reader *reader);

/* Start with {0}; comparisons add up. */
struct disk_findings {
    int64_t pages, wrong, lost; /* judged; of those wrong; of those durable */
    uint64_t first_page;        /* that is wrong */
    enum block_verdict first_verdict;
};

struct disk_comparison {
    const struct block_witness *judge;
    const struct block_witness *later; /* optional: the pages that it watches are compared too */
    bool may_lack_unflushed;           /* a host may still have such writes in its memory */
    bool skips_unwritten;              /* K1 alone */
};

void disk_witness_compare(struct disk_reader *reader, struct disk_comparison comparison,
                          struct disk_findings *findings);

/* K3 to K5, from now on. */
void world_witness_disks(struct world *world);
/* At the end: compares and records the disks of VMs that began on this disk of the scenario; with SIM_NONE, on a mirror. */
void world_record_lodgers(struct world *world, uint32_t disk);
/* A backup takes its snapshot of `place`: what guests have flushed is there. */
void world_witness_backup(struct world *world, struct scenario_part place);

#endif
