/* cluster/replica/store/spool_index.h - where in a file of the spool a page of the VM is. */
#ifndef ORRERY_CLUSTER_REPLICA_SPOOL_INDEX_H
#define ORRERY_CLUSTER_REPLICA_SPOOL_INDEX_H

#include "cluster/replica/store/spool.h"

#define SPOOL_NOWHERE UINT64_MAX

/* A hash table with linear probing. Start with {0}. */
struct spool_index {
    struct spool_index_entry *entries;
    uint64_t capacity, count;
    uint64_t read_to; /* The file position up to which segments are indexed. */
};

/* Returns the position of page `number`, or SPOOL_NOWHERE. */
uint64_t spool_index_get(const struct spool_index *index, uint64_t number);
/* Sets the position of page `number`. Fails with NO_MEMORY. */
RT_CHECKED enum rt_error spool_index_set(struct rt *rt, struct spool_index *index, uint64_t number,
                                         uint64_t position);
/* Indexes the segment at `read_to`. The last version of a page wins. Fails with NO_MEMORY. */
RT_CHECKED enum rt_error spool_index_add(struct rt *rt, struct spool_index *index,
                                         const uint64_t *numbers, uint32_t count);
/* Notes all segments of the file from `read_to` on. */
RT_CHECKED RT_BLOCKS enum rt_error spool_index_update(struct spool *spool, struct spool_file file,
                                                      struct spool_index *index);
void spool_index_clear(struct rt *rt, struct spool_index *index);

#endif
