/* san/smb/smb_client.h - a client of SMB 3.1.1, for files that are used as disks.
 *
 * The client logs on anonymously. A file that it writes is opened exclusively, with a persistent
 * handle or else a durable one. The client caches nothing, and does not answer oplock breaks:
 * the open that causes a break could not share the file anyway.
 *
 * share_client.h K1 holds because each session names the previous session, which the server then
 * ends, and because all opens of one path have the same CreateGuid: the server treats a later
 * open as a replay, and closes the earlier one.
 *
 * Spec: [MS-SMB2] 3.2, Client Details. */
#ifndef ORRERY_SAN_SMB_SMB_CLIENT_H
#define ORRERY_SAN_SMB_SMB_CLIENT_H

#include "san/share/share_client.h"

/* Creates an SMB client, which may have only one open of a path at a time. Returns NULL if out
 * of memory. */
struct share_client *smb_client_new(struct rt *rt, const struct share_client_options *options);
/* Creates an additional connection, which binds to the current session of `client` when it
 * connects. It can `run` requests with copies of that client's handles. Unlike in [MS-SMB2] the
 * binding is not signed, so only Orrery's server accepts it. Returns NULL if out of memory. */
struct share_client *smb_channel_new(const struct share_client *client);

#endif
