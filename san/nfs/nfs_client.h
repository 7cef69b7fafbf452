/* san/nfs/nfs_client.h - a client of NFS 3, for files that are used as disks.
 *
 * The client caches nothing, and keeps no writes to repeat before a COMMIT: its user does that,
 * by watching the client's `losses`. NFS 3 cannot clear a range or report holes, so zeroes are
 * written, and all of a file counts as data.
 *
 * share_client.h K1, `bar` and `claim` hold with Orrery's server (nfs_server.h N1, N2, N4). */
#ifndef ORRERY_SAN_NFS_NFS_CLIENT_H
#define ORRERY_SAN_NFS_NFS_CLIENT_H

#include "san/share/share_client.h"

/* Creates an NFS client. Returns NULL if out of memory. */
struct share_client *nfs_client_new(struct rt *rt, const struct share_client_options *options);

#endif
