/* san/smb/smb_client.h - a client of SMB 3.1.1, for files that are used as disks.
 *
 * It logs on anonymously. A file that it writes is shared with nobody, and gets a persistent handle,
 * or else a durable one. It caches nothing, and does not answer the break of an oplock: whoever
 * causes one could not have the file anyway.
 *
 * share_client.h K1 holds because each session names the one before it, which the server then ends,
 * and because all opens of one path have the same CreateGuid: the server takes a later one for a
 * replay, and closes what is left of the earlier.
 *
 * Spec: [MS-SMB2] 3.2, Client Details. */
#ifndef ORRERY_SAN_SMB_SMB_CLIENT_H
#define ORRERY_SAN_SMB_SMB_CLIENT_H

#include "san/share/share_client.h"

/* NULL if there is no memory. It has at most one open of a path at a time. */
struct share_client *smb_client_new(struct rt *rt, const struct share_client_options *options);
/* Another connection for the session that `client` has at the time when this one connects. It can `run`
 * requests with copies of that client's handles. Unlike in [MS-SMB2] the binding is not signed, so only
 * Orrery's server takes it. NULL if there is no memory. */
struct share_client *smb_channel_new(const struct share_client *client);

#endif
