/* cluster/members/witness_share.h - the file server's side of a file-share witness.
 *
 * It keeps term, vote and the position of the last entry for each cluster, but no entries. It votes
 * for no node that knows less. So a node with an old database cannot form the cluster with it. */
#ifndef ORRERY_CLUSTER_MEMBERS_WITNESS_SHARE_H
#define ORRERY_CLUSTER_MEMBERS_WITNESS_SHARE_H

#include "cluster/members/members_settings.h"

/* The clusters that the witness serves, borrowed for as long as the machine runs. */
struct witness_share_settings {
    const struct members_settings *clusters;
    uint32_t count;
};

/* Storage for the witness's state on a server with two controllers, in place of the machine's
 * store. */
struct witness_store {
    /* Returns 0 while this controller does not serve. When the number changes, the state has to
     * be read again. */
    uint64_t (*tenure)(void *context);
    /* Reads a value of exactly `*length` bytes. */
    enum rt_error (*get)(void *context, const char *key, void *bytes, uint32_t *length);
    RT_BLOCKS enum rt_error (*put)(void *context, const char *key, const void *bytes,
                                   uint32_t length, bool is_first_of_tenure);
    void *context;
};

/* Starts the witness without blocking. `store` may be NULL. Returns NULL if the machine has no
 * memory for it, or the port is in use. */
struct witness_share *witness_share_start(struct rt *rt,
                                          const struct witness_share_settings *settings,
                                          const struct witness_store *store);

#endif
