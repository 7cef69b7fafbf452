/* san/smb/smb_server.h - a file server for the dialects 2.0.2 to 3.1.1 of SMB.
 *
 * It has share modes, oplocks, leases, and durable and persistent handles. Everybody is a guest:
 * nothing is authenticated, signed or encrypted. There are no byte-range locks or notifications.
 *
 *  B1. A new open closes another client's open with the same AppInstanceId, unless the existing
 *      open has an equal or higher version.
 *  B2. An open is closed, or given to a new session, only when its requests have ended. So none
 *      of them can take effect after the next open or reconnect.
 *  B3. A persistent handle is in the store before it is granted, and out of it before anybody else
 *      gets its file.
 *  B4. On a continuously available share every write is durable before it is answered.
 *
 * Spec: [MS-SMB2] 3.3, Server Details. */
#ifndef ORRERY_SAN_SMB_SMB_SERVER_H
#define ORRERY_SAN_SMB_SMB_SERVER_H

#include "san/share/share_server.h"

struct smb_server;

/* Starts an SMB server. Returns the errors of rt_listen and of the store, which is read if a
 * share is continuous. */
RT_CHECKED RT_BLOCKS enum rt_error smb_server_start(struct rt *rt,
                                                    const struct share_server_options *options,
                                                    struct smb_server **out);
/* Waits for the requests in progress, and frees the server. Persistent handles stay in the
 * store. */
RT_BLOCKS void smb_server_stop(struct smb_server *server);

#endif
