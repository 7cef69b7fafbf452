/* rt/thresholds.h - the sizes and intervals at which node software changes its behavior.
 *
 * Their usual values are reached only by a cluster that is old or busy. A scenario may lower them,
 * and `orrery fuzz` does, so that a short run compacts its logs and fills its queues.
 *
 *  H1. Node software is correct with every value from the least to the usual one.
 *  H2. All machines of a run have the same values, for the whole run. No stored format or message
 *      depends on them. */
#ifndef ORRERY_RT_THRESHOLDS_H
#define ORRERY_RT_THRESHOLDS_H

#include "rt/rt.h"

/* NAME, key in a scenario, unit, least value, usual value, meaning. */
/* clang-format off */
#define RT_THRESHOLD_TABLE(ROW) \
    ROW(LOG_ENTRIES, "log-entries", COUNT, 2, 256, \
        "The log of a cluster's database is compacted after so many entries.") \
    ROW(BATCH_TRANSACTIONS, "batch-transactions", COUNT, 1, 64, \
        "One entry of that log has at most so many transactions.") \
    ROW(VOLUME_REQUESTS, "volume-requests", COUNT, 4, 512, \
        "The coordinator of a volume works on so many requests of one node at a time.") \
    ROW(CACHED_BLOCKS, "cached-blocks", COUNT, 1, 1024, \
        "A file system drops its clean blocks when it has cached so many more.") \
    ROW(ARRAY_COMMANDS, "array-commands", COUNT, 2, 128, \
        "An array takes so many commands of one session at a time.") \
    ROW(UNFLUSHED_WRITES, "unflushed-writes", COUNT, 2, 1024, \
        "A node flushes a LUN by itself when it keeps so many writes to repeat after a loss.") \
    ROW(PENDING_BLOCKS, "pending-blocks", COUNT, 1, 32, \
        "A dynamic VHD makes its table durable after so many new blocks.") \
    ROW(MERGE_PIECES, "merge-pieces", COUNT, 1, 16, \
        "A step of a merge takes no further block after so many pieces.") \
    ROW(MOVE_COPIES, "move-copies", COUNT, 1, 4, \
        "A storage move copies so many extents at a time.") \
    ROW(EXPORT_PIECE, "export-piece", BYTES, 64 << 10, 1 << 20, \
        "An export or import copies files in pieces of this size.") \
    ROW(REPLICA_BUFFER, "replica-buffer", BYTES, 16 << 10, 64 << 20, \
        "Writes to a replicated disk wait while so much has yet to reach its log.") \
    ROW(REPLICA_REQUEST, "replica-request", BYTES, 16 << 10, 256 << 20, \
        "A replica makes its position in a transfer durable after so much.") \
    ROW(RECOVERY_POINT, "recovery-point", NS, INT64_C(10000000000), INT64_C(3600000000000), \
        "A replica keeps a recovery point this often. Its `consistent` hours shrink alike.") \
    ROW(JOURNAL_BLOCKS, "journal-blocks", COUNT, 12, 1024, \
        "A file system empties its journal by a checkpoint when that has so many blocks.") \
    ROW(STEP_BLOCKS, "step-blocks", COUNT, 2, 256, \
        "A long operation of a file system commits when it has changed so many blocks.") \
    ROW(MAP_EXTENTS, "map-extents", COUNT, 1, 64, \
        "The coordinator of a volume looks up so many extents of a file at a time.") \
    ROW(LOG_MESSAGE, "log-message", BYTES, 256, 8192, \
        "The leader of a cluster sends its log and its snapshot in pieces of this size.") \
    ROW(DISK_WORKERS, "disk-workers", COUNT, 4, 64, \
        "A node works on so many requests of guests to one disk or LUN at a time.") \
    ROW(MOVE_REST, "move-rest", COUNT, 1, 16, \
        "A storage move copies in rounds until no more than so many blocks have changed.") \
    ROW(BITMAP_PAGES, "bitmap-pages", COUNT, 1, 256, \
        "A differencing VHDX keeps so many pages of its bitmaps in memory.")
/* clang-format on */

#define RT_THRESHOLD_NAME(name, ...) RT_THRESHOLD_##name,
enum rt_threshold { RT_THRESHOLD_TABLE(RT_THRESHOLD_NAME) RT_THRESHOLDS };
#undef RT_THRESHOLD_NAME

/* Returns the run's value of a threshold, or the usual value if none is set. */
static inline uint64_t rt_threshold(const struct rt *rt, enum rt_threshold threshold)
{
#define RT_THRESHOLD_USUAL(name, key, unit, least, usual, meaning) usual,
    static const int64_t usual[] = {RT_THRESHOLD_TABLE(RT_THRESHOLD_USUAL)};
#undef RT_THRESHOLD_USUAL
    bool is_set = rt->thresholds != NULL && rt->thresholds[threshold] > 0;
    return (uint64_t)(is_set ? rt->thresholds : usual)[threshold];
}

#endif
