/* san/nfs/nfs_parts.h - the internals of the NFS server. Other modules use nfs_server.h.
 *
 *   nfs_server.c       calls, and the programs other than NFS
 *   nfs_nodes.c        the connections of nodes, their bars and their claims
 *   nfs_handles.c      from a file handle to a path, and to an open file
 *   nfs_replies.c      calls that come again
 *   nfs_procedures.c   the procedures of NFS */
#ifndef ORRERY_SAN_NFS_NFS_PARTS_H
#define ORRERY_SAN_NFS_NFS_PARTS_H

#include "san/nfs/nfs_server.h"
#include "san/nfs/nfs_wire.h"

#define NFS_BUCKETS 1024u

struct nfs_server {
    struct share_server base;
    bool keeps_bars;
    struct nfs_bar *bars;
    struct nfs_claim *claims;
    struct nfs_reply *replies; /* The duplicate request cache, newest first. */
    struct rt_condition replied;
    struct nfs_request *under_way; /* The calls of nodes that are in progress. */
    struct rt_condition call_ended;
    uint32_t awaiting;
    /* The last known path of each file that a client has a handle for. */
    struct nfs_name *names[NFS_BUCKETS];
    uint32_t name_count;
    uint32_t file_count; /* The number of open files of all connections. */
};

struct nfs_connection {
    struct share_connection base;
    uint64_t node;          /* The hash of the node's name, or 0 if the client is not a node. */
    bool is_alone;          /* N1: the calls of the node's other connections have ended */
    struct nfs_file *files; /* The open files, most recently used first. */
    uint32_t file_count;
    /* The entries that the last READDIR did not return, with their directory and the cookie that
     * continues them. */
    struct share_listing listing;
    uint64_t listed_id, listed_cookie;
};

/* What a file handle stands for. */
struct nfs_object {
    const struct share *share;
    struct share_status status;
    char path[SHARE_PATH_BYTES];
};

/* A call in progress. Its procedure appends the part of the reply after the status, and returns
 * the status. */
struct nfs_request {
    struct rt *rt;
    struct nfs_server *server;
    struct nfs_connection *connection;
    struct share_message *message, *out;
    struct share_reader in;
    uint32_t procedure;
    uint64_t incarnation;
    struct nfs_request *next;
};

/* ---- nfs_nodes.c ---- */
/* Admits a call (N1, N2). Returns false if the node is barred or the connection has ended. Call
 * nfs_end_call in either case. */
RT_CHECKED RT_BLOCKS bool nfs_admit_call(struct nfs_request *request, const struct rpc_call *call);
void nfs_end_call(struct nfs_request *request);
/* Serves a BAR call (N2). */
RT_BLOCKS uint32_t nfs_bar(struct nfs_request *request);
RT_CHECKED enum rt_error nfs_load_bars(struct nfs_server *server);
void nfs_free_bars(struct nfs_server *server);
/* Serves a CLAIM call (N4). */
RT_BLOCKS uint32_t nfs_claim(struct nfs_request *request);
/* Releases the claims of a connection that has ended and has no call in progress. */
void nfs_drop_claims(struct nfs_connection *connection);

/* ---- nfs_handles.c ---- */
void nfs_put_handle(struct nfs_request *request, const struct nfs_object *object);
/* Reads a file handle from the call and resolves it. Returns an NFS status. */
RT_BLOCKS uint32_t nfs_take_object(struct nfs_request *request, struct nfs_object *out);
RT_BLOCKS uint32_t nfs_look_up(struct nfs_object *object);
/* Reads a file handle from the call and opens its file, which stays open until nfs_release_file. */
RT_BLOCKS uint32_t nfs_take_file(struct nfs_request *request, bool writes, struct share_file **out);
RT_BLOCKS uint32_t nfs_open(struct nfs_request *request, const struct nfs_object *object,
                            bool writes, struct share_file **out);
RT_BLOCKS void nfs_release_file(struct nfs_request *request, const struct share_file *file);
/* Closes a file on all connections, each as soon as its calls in progress have released it. */
RT_BLOCKS void nfs_close_everywhere(struct nfs_server *server, const struct nfs_object *object);
RT_BLOCKS void nfs_close_files(struct nfs_connection *connection);
/* The task that closes files after `file_idle_ns`. */
void nfs_close_idle(struct rt *rt, void *server);
/* Updates the remembered paths of an object that was renamed from `from`, and of all files below
 * it. */
void nfs_remember_renamed(struct nfs_server *server, const char *from, const struct nfs_object *to);
void nfs_forget_names(struct nfs_server *server);

/* ---- nfs_procedures.c ---- */
/* Runs an NFS procedure, and appends its status and results to the reply. Returns the status. */
RT_BLOCKS uint32_t nfs_carry_out(struct nfs_request *request);
/* Returns whether a procedure modifies the share. */
bool nfs_changes(uint32_t procedure);

/* ---- nfs_replies.c ---- */
/* Works like nfs_carry_out, but answers a retransmitted change from the reply cache (N5). */
RT_BLOCKS uint32_t nfs_carry_out_once(struct nfs_request *request);
void nfs_free_replies(struct nfs_server *server);

#endif
