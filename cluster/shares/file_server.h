/* cluster/shares/file_server.h - the software of a file server's controller: a disk for each share,
 * with ext4 on it, behind SMB or NFS.
 *
 * A server has one controller, or two that see the same disks and have one store. Only the active one
 * listens, and clients try the addresses of both.
 *
 *  Z1. The store names the active controller and its term. Each request looks there when it goes to
 *      a disk, so one that has hung through a takeover changes nothing and confirms nothing.
 *  Z2. A controller that becomes active first seizes the disks, which ends what the other has left
 *      in them. Then it reads the handles and the bars from the store, and mounts anew.
 *  Z3. A controller that hangs while it writes to the store may finish after a takeover, unless a
 *      disk was seized. So each has its own copy of a witness's state, and the one that serves numbers
 *      its copy above any such. */
#ifndef ORRERY_CLUSTER_SHARES_FILE_SERVER_H
#define ORRERY_CLUSTER_SHARES_FILE_SERVER_H

#include "cluster/members/witness_share.h"

/* It ends a connection that has been silent for so long, so that the handles of a dead node expire. */
#define FILE_SERVER_IDLE_NS INT64_C(60000000000)

enum share_protocol_kind { SHARE_BY_SMB, SHARE_BY_NFS, SHARE_PROTOCOLS };

struct file_server_share {
    const char *name; /* as clients ask for it */
    const char *disk; /* of the node; it is formatted */
    enum share_protocol_kind protocol;
    bool is_continuous;
};

/* For the records. */
struct file_server_client {
    uint32_t ip4, number;
};

/* Borrowed, with all that it points to, as long as the node runs. */
struct file_server_settings {
    const struct file_server_share *shares;
    uint32_t share_count;
    const struct file_server_client *clients;
    uint32_t client_count;
    bool has_partner;
    uint32_t number; /* 0 or 1: 0 is active at first */
    rt_time
        takeover_ns; /* for so long the other has been dead, or without links, when this one takes over */
};

struct file_server;

/* Begins to serve, soon. NULL: there is no memory. */
struct file_server *file_server_start(struct rt *rt, const struct file_server_settings *settings);
/* Has the other controller take over, if this one is active. */
void file_server_hand_over(struct file_server *server);
/* Ends all connections, as a restart of the service does. */
void file_server_reset(struct file_server *server);
/* Where a witness keeps its state, so that it follows the shares to the other controller. */
struct witness_store file_server_witness_store(struct file_server *server);

#endif
