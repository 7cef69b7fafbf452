/* san/smb/smb_parts.h - what the files of the server share; everybody else sees smb_server.h.
 *
 *   smb_server.c    messages, and the table of commands
 *   smb_session.c   dialects, sessions and trees
 *   smb_create.c    opening: instances, share modes, reconnects
 *   smb_oplocks.c   what clients may cache: oplocks and leases
 *   smb_opens.c     the opens of a share: finding, storing, disconnecting and closing them
 *   smb_io.c        the content of files
 *   smb_info.c      what is asked and set of files and directories */
#ifndef ORRERY_SAN_SMB_SMB_PARTS_H
#define ORRERY_SAN_SMB_SMB_PARTS_H

#include "san/smb/smb_names.h"
#include "san/smb/smb_server.h"
#include "san/smb/smb_wire.h"

#define SMB_SESSIONS_MAX 16u /* of a connection */
#define SMB_TREES_MAX    32u /* of a session */
#define SMB_READS        (SMB_READ_DATA | SMB_EXECUTE)
#define SMB_WRITES       (SMB_WRITE_DATA | SMB_APPEND_DATA)

/* All that the store has of a persistent handle. */
struct smb_grant {
    uint64_t id, file_id;
    uint32_t access, share_mode, timeout_ms;
    uint8_t client[SMB_GUID_BYTES], create_guid[SMB_GUID_BYTES], instance[SMB_GUID_BYTES];
    uint64_t version[2];
    char path[SHARE_PATH_BYTES];
};

/* The opens of one client with the same key have equal copies of it. */
struct smb_lease {
    uint8_t version; /* 0: there is none */
    uint8_t key[SMB_GUID_BYTES];
    uint16_t epoch;
    uint32_t state;
};

struct smb_open {
    struct smb_open *next;
    struct smb_grant grant;
    struct share_file *file; /* NULL without access to data, or if a restart could not open it */
    /* NULL while it is disconnected; then it is closed at `expires_at`. */
    struct smb_connection *connection;
    uint64_t session;
    uint32_t tree;
    rt_time expires_at;
    uint32_t busy;  /* requests */
    uint8_t oplock; /* SMB_OPLOCK_LEASE while its lease has a state */
    struct smb_lease lease;
    rt_time break_ends_at; /* 0: its oplock is not being broken */
    bool is_directory, is_durable, is_persistent, writes_through;
    bool deletes_on_close, is_delete_pending;
    uint64_t position;
    struct share_listing listing; /* what QUERY_DIRECTORY has yet to return */
    bool has_listed;
    char pattern[3 * SHARE_NAME_BYTES];
};

struct smb_share {
    struct smb_server *server;
    const struct share *share;
    /* Only the task whose turn it is adds to the list or takes from it. */
    struct smb_open *opens;
    uint32_t open_count;
    bool is_taken;
    struct rt_condition changed;
};

struct smb_session {
    uint64_t id; /* 0: the slot is free */
    bool is_valid;
    bool is_bound; /* it is that of another connection, and ends with that */
    uint32_t last_tree;
    struct smb_tree {
        uint32_t id;
        struct smb_share *share; /* NULL: IPC$ */
    } trees[SMB_TREES_MAX];
};

struct smb_connection {
    struct share_connection base;
    uint16_t dialect; /* 0 until it is negotiated */
    uint8_t client[SMB_GUID_BYTES];
    uint32_t credits; /* that the client has */
    struct smb_session sessions[SMB_SESSIONS_MAX];
};

struct smb_server {
    struct share_server base;
    uint64_t last_id;
    struct smb_share shares[];
};

/* One command of a message. A handler puts the body of its answer and returns the status. */
struct smb_request {
    struct rt *rt;
    struct smb_server *server;
    struct smb_connection *connection;
    struct share_message *message, *out;
    struct smb_header header; /* a handler may give it a new session or tree */
    struct share_reader in;   /* from the header on, and behind the StructureSize */
    uint32_t in_at, out_at;   /* of the two headers in their messages */
    struct smb_share *share;
    struct smb_open *open; /* of a command with a FileId; it is busy until the handler returns */
    uint64_t last_open;    /* what a related command means by a FileId of all ones */
};

/* ---- smb_server.c ---- */
/* A handler calls it before it takes the turn, for whoever has that may be waiting for the open. */
void smb_release_open(struct smb_request *request);

/* ---- smb_session.c ---- */
uint32_t smb_negotiate(struct smb_request *request);
/* To a client that begins with SMB 1. */
void smb_offer_upgrade(struct smb_request *request);
uint32_t smb_set_up_session(struct smb_request *request);
uint32_t smb_log_off(struct smb_request *request);
uint32_t smb_connect_tree(struct smb_request *request);
uint32_t smb_disconnect_tree(struct smb_request *request);
/* Both return NULL if the request's is not, or no longer, there. */
struct smb_session *smb_session_of(const struct smb_request *request);
/* On all its connections. */
void smb_end_session(struct smb_server *server, uint64_t id);
struct smb_tree *smb_tree_of(const struct smb_request *request);

/* ---- smb_create.c ---- */
RT_BLOCKS uint32_t smb_create(struct smb_request *request);

/* ---- smb_oplocks.c ---- */
/* False: the context is malformed. */
RT_CHECKED bool smb_take_lease(struct share_reader context, struct smb_lease *out);
/* As smb_put_context, with its data. */
void smb_put_lease(struct share_message *out, uint32_t *last, const struct smb_open *open);
bool smb_has_lease(const struct smb_open *open, const uint8_t client[SMB_GUID_BYTES],
                   const struct smb_lease *lease);
/* One of the opens that have it, or NULL. */
struct smb_open *smb_find_lease(const struct smb_share *share, const uint8_t client[SMB_GUID_BYTES],
                                const struct smb_lease *lease);
/* To an open that has just been added. */
void smb_grant_oplock(struct smb_share *share, struct smb_open *open, uint8_t oplock,
                      const struct smb_lease *lease);
/* Only such an open can be durable without being persistent. */
bool smb_caches_handle(const struct smb_open *open);
/* Does one step towards the end of the open's oplock or lease. The caller has the turn, which others
 * may get meanwhile. */
RT_BLOCKS void smb_break_oplock(struct smb_share *share, struct smb_open *open);
uint32_t smb_acknowledge_break(struct smb_request *request);
uint32_t smb_acknowledge_lease_break(struct smb_request *request);

/* ---- smb_opens.c ---- */
RT_BLOCKS void smb_take_turn(struct smb_share *share);
void smb_end_turn(struct smb_share *share);
struct smb_open *smb_find_open(const struct smb_share *share, uint64_t id);
/* The next three are for the task whose turn it is. */
void smb_add_open(struct smb_share *share, struct smb_open *open);
/* B2, B3. After a failure of the store it stays, disconnected and expired. */
RT_CHECKED RT_BLOCKS enum rt_error smb_close_open(struct smb_share *share, struct smb_open *open);
RT_BLOCKS void smb_close_expired(struct smb_share *share);
RT_BLOCKS void smb_await_idle(struct smb_share *share, const struct smb_open *open);
RT_CHECKED RT_BLOCKS enum rt_error smb_store_open(struct smb_share *share,
                                                  const struct smb_open *open);
RT_CHECKED RT_BLOCKS enum rt_error smb_load_opens(struct smb_server *server);
/* No new request finds the open. With `keeps`, a durable one waits for its client. */
void smb_disconnect_open(struct smb_share *share, struct smb_open *open, bool keeps);
/* The same for the opens of a session, or of one of its trees. */
void smb_disconnect_opens(struct smb_server *server, uint64_t session, uint32_t tree);
/* The task that closes opens whose clients have not come back. */
void smb_expire_opens(struct rt *rt, void *server);
void smb_free_opens(struct smb_share *share);

/* ---- smb_io.c ---- */
RT_BLOCKS uint32_t smb_close(struct smb_request *request);
RT_BLOCKS uint32_t smb_flush(struct smb_request *request);
RT_BLOCKS uint32_t smb_read(struct smb_request *request);
RT_BLOCKS uint32_t smb_write(struct smb_request *request);
RT_BLOCKS uint32_t smb_control(struct smb_request *request);

/* ---- smb_info.c ---- */
RT_BLOCKS uint32_t smb_query_directory(struct smb_request *request);
RT_BLOCKS uint32_t smb_query_info(struct smb_request *request);
RT_BLOCKS uint32_t smb_set_info(struct smb_request *request);
/* The file of the request's open, even if another has its path by now. */
RT_CHECKED RT_BLOCKS enum rt_error smb_describe_open(const struct smb_request *request,
                                                     struct share_status *out);
/* Four times, two sizes and the attributes, as CREATE and CLOSE answer them. */
void smb_put_summary(struct share_message *out, const struct share_status *status);
uint64_t smb_time(rt_time wall_clock);

#endif
