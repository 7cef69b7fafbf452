/* search/fuzz/fuzz_shards.h - which shards of merged results are whole, unfinished or missing.
 *
 * The merge that first reads a shard judges it. A later merge that adds further shards does not judge
 * it again, because a resumed campaign never fills an old gap. Files that were all merged before are
 * judged by their latest shards. */
#ifndef ORRERY_SEARCH_FUZZ_SHARDS_H
#define ORRERY_SEARCH_FUZZ_SHARDS_H

#include "search/fuzz/fuzz.h"

/* After the last file of a merge: gives each subject the results of its shards, and names on
 * standard error those that were not judged. */
void fuzz_shards_judge(struct fuzz *fuzz);
/* After that: notes in each subject that the file at `path` could not be read. */
void fuzz_shards_add_damaged(struct fuzz *fuzz, const char *path);

#endif
