/* search/fuzz/fuzz_shards.h - checks that merged results have all shards of their search, so that a
 * lost CI job cannot pass unnoticed. For example, a merge of the shards 1/3 and 3/3 reports that 2/3 is
 * missing.
 *
 * A gap is reported by the merge that first reads the shards around it. A later merge that adds new
 * shards does not report the gap again, because a resumed search never fills it. If all files were
 * merged before, their latest shards are checked. */
#ifndef ORRERY_SEARCH_FUZZ_SHARDS_H
#define ORRERY_SEARCH_FUZZ_SHARDS_H

#include "search/fuzz/fuzz.h"

/* After the last file of a merge: gives each subject the results of its shards, and names on
 * standard error those that were not judged. */
void fuzz_shards_judge(struct fuzz *fuzz);
/* Notes in each subject that the file at `path` could not be read. Call this after fuzz_shards_judge. */
void fuzz_shards_add_damaged(struct fuzz *fuzz, const char *path);

#endif
