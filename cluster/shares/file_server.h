/* cluster/shares/file_server.h - the software of a file server's controller: a disk for each share,
 * with ext4 on it, behind SMB or NFS.
 *
 * A server has one controller, or two that see the same disks and have one store. Only the active one
 * listens, and clients try the addresses of both.
 *
 *  Z1. The store names the active controller and its term. Each request checks the store before
 *      it goes to a disk, so a controller that has hung through a takeover changes nothing and
 *      confirms nothing.
 *  Z2. A controller that becomes active first seizes the disks, which ends the other
 *      controller's outstanding requests. Then it reads the handles and the bars from the store,
 *      and mounts again.
 *  Z3. A controller that hangs while it writes to the store may finish after a takeover, unless
 *      a disk was seized. So each controller has its own copy of a witness's state, and the
 *      active one numbers its copy above any such late write. */
#ifndef ORRERY_CLUSTER_SHARES_FILE_SERVER_H
#define ORRERY_CLUSTER_SHARES_FILE_SERVER_H

#include "cluster/members/witness_share.h"
#include "san/share/share_files.h"

/* The server closes a connection that is idle for this long, so that the handles of a dead node
 * expire. */
#define FILE_SERVER_IDLE_NS INT64_C(60000000000)

enum share_protocol_kind { SHARE_BY_SMB, SHARE_BY_NFS, SHARE_PROTOCOLS };

struct file_server_share {
    const char *name; /* The name by which clients ask for the share. */
    const char *disk; /* The node's disk that holds the share. It is already formatted. */
    enum share_protocol_kind protocol;
    bool is_continuous;
    bool tracks_changes;         /* Writes are noted, for incremental backups. */
    struct share_clients guests; /* If there are any, the share holds their ordinary files. */
};

/* Maps a client's address to its number in records. */
struct file_server_client {
    uint32_t ip4, number;
};

/* The server borrows the settings, and all that they point to, for as long as the node runs. */
struct file_server_settings {
    const struct file_server_share *shares;
    uint32_t share_count;
    const struct file_server_client *clients;
    uint32_t client_count;
    bool has_partner;
    uint32_t number; /* 0 or 1: 0 is active at first */
    /* How long the partner must be dead or without links before a takeover. */
    rt_time takeover_ns;
};

struct backup_order;
struct file_server;

/* Starts the server, which begins to serve asynchronously. Returns NULL if memory runs out. */
struct file_server *file_server_start(struct rt *rt, const struct file_server_settings *settings);
/* Has the other controller take over, if this one is active. */
void file_server_hand_over(struct file_server *server);
/* Ends all connections, as a restart of the service does. */
void file_server_reset(struct file_server *server);
bool file_server_is_serving(const struct file_server *server);
/* Backs up a share, after waiting for its earlier backups. `boot` counts this controller's boots,
 * from 1. Returns RESET if it is not, or no longer, the active one, TIMED_OUT if a write did not
 * end in time, or an error of the disk. The calling task must not be cancelled. */
RT_CHECKED RT_BLOCKS enum rt_error file_server_backup(struct file_server *server, uint32_t share,
                                                      const struct backup_order *order,
                                                      uint64_t boot);
/* Returns a store for a witness's state, which follows the shares to the other controller. */
struct witness_store file_server_witness_store(struct file_server *server);

#endif
