/* cluster/shares/shares.h - the disks and folders of a node's VMs as files on shares.
 *
 *     place ─► VHD ─► kept writes ─► hold ─► open, reconnect ─► SMB or NFS ─► file server
 *
 *  S1. SMB: a file is opened for its VM as the instance, with the version of the VM's entry in the
 *      cluster database, and then the node's incarnation. A node reads that version only while the
 *      same database has not fenced it, so the VM's next owner has a higher one, and its open closes
 *      the older.
 *  S2. SMB: versions are compared only while a file is open. So after each open, and before any
 *      request, the database confirms that the node is not fenced.
 *  S3. NFS: before a file is opened, all members that the node knows to be fenced are barred. A
 *      request that is given up may still land, and the node says so (storage_is_in_doubt).
 *  S4. Without a cluster, only the hand-over decides which node owns a VM. On SMB the owner
 *      raises its version until its open closes any that another node has left behind. A node
 *      from which a disk was taken does not take it back. The same holds for an unclustered VM
 *      on a cluster member, whose fence leaves that VM's files alone.
 *  S5. Unless the server writes through, writes are kept until a flush, and sent again after each
 *      new connection.
 *  S6. A guest sees no error of a connection, except on a soft mount. Its request is held. On SMB
 *      its VM is paused if that lasts, and may be given up.
 *  S7. The target of a migration has a permit for a file once it holds the file and the source
 *      has then confirmed that it still wants the migration. The target holds a file by its open
 *      on SMB, and by a claim of its connection on NFS. Each later move ends that hold first.
 *  S8. SMB: reads and writes take all of the fastest networks that work. They belong to one session, and
 *      a request is sent again only in the next.
 *  S9. NFS: a mount uses the first network of `portals`, and stays there until its node reboots.
 *      It tries the others only as long as it has never connected over the first.
 *
 * docs/internals/safety.md has the cluster's part of the argument, and file_server.h the server's
 * rules.
 *
 * A VM without the key `cluster` is never restarted, even if its host is a member of a cluster.
 *
 * That a lost handle gives a VM up if `pause_limit_ns` is 0, the default up to Windows Server
 * 2012 R2, is an assumption about Windows.
 *
 * These claims keep the writes of a failed node from a VM's files:
 *  - SMB: no old write reaches the file after the VM's next owner has opened it with a higher
 *    `AppInstanceVersion` (S1), because the server answers only when the requests on the older
 *    handle have ended. (Tested by `fences`, with the planted bug `smb_old_open_stays`.)
 *  - SMB: a fenced node can open a file that nobody has open, but does not use it (S2). (Tested
 *    by `durable`, with the planted bug `share_open_not_confirmed`.)
 *  - NFS: no old write reaches the file after the VM's next owner has opened it. The next owner
 *    first tells the server to refuse (*bar*) all fenced nodes. The server answers only when the
 *    requests of these nodes have ended, and it has stored the ban. (Tested by `fences`, with
 *    the planted bugs `share_bars_nobody` and `nfs_bar_ignored`.)
 *  - The target of an abandoned migration changes no file (S7). (Tested by `durable` and
 *    `fences`, with the planted bugs `share_permit_not_asked` and `share_permit_not_revoked`.)
 *  - If a write is sent twice, the first attempt cannot arrive late. A node's new connection
 *    ends its old connection, and waits for the requests of the old connection. (Tested by the
 *    test suite `shares`, with the planted bug `nfs_old_line_stays`.)
 *  - No write reaches the disk through a controller that has been replaced. Before a controller
 *    of the file server sends a request to a disk, it checks in the controllers' common store
 *    that it is still the active controller. The new controller also ends the old controller's
 *    requests in the disks. (Tested by `blocks`, with the planted bug
 *    `file_server_ignores_takeover`.)
 *
 * An NFS server refuses only the nodes that the cluster has fenced, so it would still accept a
 * delayed write from a healthy node. A healthy node therefore waits until all its writes for a
 * VM have ended, before it lets another node have that VM. */
#ifndef ORRERY_CLUSTER_SHARES_SHARES_H
#define ORRERY_CLUSTER_SHARES_SHARES_H

#include "cluster/shares/file_server.h"

struct members;
struct storage_service;
struct vms_service;

struct share_settings {
    const char *medium;         /* The share's name among the holders of the storage service. */
    const char *server, *share; /* "filer", "vms" */
    enum share_protocol_kind protocol;
    const struct rt_address *portals; /* by network, then by controller */
    uint32_t portal_count, controllers;
    /* Each network's rank (S8, cluster/base/paths.h), or NULL to use one network at a time. */
    const uint32_t *ranks;
    bool is_soft;       /* a request fails after `timeout_ns`, and its VM is not paused */
    rt_time timeout_ns; /* On SMB, the wait after which a request's VM is paused. */
    /* The further wait until the VM is given up. If 0, a lost handle also gives it up. */
    rt_time pause_limit_ns;
};

/* The service borrows the settings, and all that they point to, for as long as the node runs. */
struct shares_settings {
    const struct share_settings *shares;
    uint32_t count;
    bool is_clustered;
};

struct shares_service;

/* Starts the service without blocking. `members` is NULL outside a cluster. Returns NULL if
 * memory runs out. */
struct shares_service *shares_start(struct rt *rt, const struct shares_settings *settings,
                                    struct members *members, struct storage_service *storage,
                                    struct vms_service *vms);
/* Returns whether the share has open files and a session, but no channel on one of its networks. */
bool shares_lack_channel(const struct shares_service *service, const char *share, uint32_t network);

#endif
