/* san/smb/smb_parts.h - the internals of the SMB server. Other modules use smb_server.h.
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

#define SMB_SESSIONS_MAX 16u /* The limit for one connection. */
#define SMB_TREES_MAX    32u /* The limit for one session. */
#define SMB_READS        (SMB_READ_DATA | SMB_EXECUTE)
#define SMB_WRITES       (SMB_WRITE_DATA | SMB_APPEND_DATA)

/* The part of an open that is stored for a persistent handle. */
struct smb_grant {
    uint64_t id, file_id;
    uint32_t access, share_mode, timeout_ms;
    uint8_t client[SMB_GUID_BYTES], create_guid[SMB_GUID_BYTES], instance[SMB_GUID_BYTES];
    uint64_t version[2];
    char path[SHARE_PATH_BYTES];
};

/* A lease. All opens of one client with the same lease key hold equal copies. */
struct smb_lease {
    uint8_t version; /* 1 or 2, or 0 if there is no lease. */
    uint8_t key[SMB_GUID_BYTES];
    uint16_t epoch;
    uint32_t state;
};

struct smb_open {
    struct smb_open *next;
    struct smb_grant grant;
    struct share_file *file; /* NULL without access to data, or if a restart could not open it */
    /* NULL while the open is disconnected. A disconnected open is closed at `expires_at`. */
    struct smb_connection *connection;
    uint64_t session;
    uint32_t tree;
    rt_time expires_at;
    uint32_t busy;  /* The number of requests in progress. */
    uint8_t oplock; /* SMB_OPLOCK_LEASE while its lease has a state */
    struct smb_lease lease;
    rt_time break_ends_at; /* When the current oplock break times out, or 0 if there is none. */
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
    /* Only the task that holds the share's turn (smb_take_turn) adds or removes opens. */
    struct smb_open *opens;
    uint32_t open_count;
    bool is_taken;
    const struct smb_connection *taker; /* Whose request has the turn, or NULL. */
    struct rt_condition changed;
};

struct smb_session {
    uint64_t id; /* 0: the slot is free */
    bool is_valid;
    bool is_bound; /* The session belongs to another connection, and ends with that connection. */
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
    uint32_t credits; /* The credits that the client holds. */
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
    /* Covers the command from its header, positioned after StructureSize. */
    struct share_reader in;
    uint32_t in_at, out_at; /* The offsets of the request's and the response's header. */
    struct smb_share *share;
    /* The open that the FileId names. It is busy until the handler returns. */
    struct smb_open *open;
    uint64_t last_open; /* what a related command means by a FileId of all ones */
};

/* ---- smb_server.c ---- */
/* Ends the request's use of its open. A handler calls this before smb_take_turn, because the
 * holder of the turn may be waiting for the open. */
void smb_release_open(struct smb_request *request);

/* ---- smb_session.c ---- */
uint32_t smb_negotiate(struct smb_request *request);
/* Answers a client that begins with SMB 1 with an offer of SMB 2. */
void smb_offer_upgrade(struct smb_request *request);
uint32_t smb_set_up_session(struct smb_request *request);
uint32_t smb_log_off(struct smb_request *request);
uint32_t smb_connect_tree(struct smb_request *request);
uint32_t smb_disconnect_tree(struct smb_request *request);
/* Returns the request's session, or NULL if it does not exist. */
struct smb_session *smb_session_of(const struct smb_request *request);
/* Ends a session on all of its connections, and disconnects its opens. */
void smb_end_session(struct smb_server *server, uint64_t id);
/* Returns the request's tree, or NULL if it does not exist. */
struct smb_tree *smb_tree_of(const struct smb_request *request);

/* ---- smb_create.c ---- */
RT_BLOCKS uint32_t smb_create(struct smb_request *request);

/* ---- smb_oplocks.c ---- */
/* Parses a lease create context. Returns false if it is malformed. */
RT_CHECKED bool smb_take_lease(struct share_reader context, struct smb_lease *out);
/* Appends the open's lease as a create context. `last` is as for smb_put_context. */
void smb_put_lease(struct share_message *out, uint32_t *last, const struct smb_open *open);
bool smb_has_lease(const struct smb_open *open, const uint8_t client[SMB_GUID_BYTES],
                   const struct smb_lease *lease);
/* Returns an open that has the client's lease, or NULL. */
struct smb_open *smb_find_lease(const struct smb_share *share, const uint8_t client[SMB_GUID_BYTES],
                                const struct smb_lease *lease);
/* Grants the requested oplock or lease, if possible, to an open that has just been added. */
void smb_grant_oplock(struct smb_share *share, struct smb_open *open, uint8_t oplock,
                      const struct smb_lease *lease);
/* Returns whether the open's oplock or lease caches the handle. Only such an open can be durable
 * without being persistent. */
bool smb_caches_handle(const struct smb_open *open);
/* Takes one step in breaking the open's oplock or lease. The caller holds the turn, which may be
 * released and retaken meanwhile. */
RT_BLOCKS void smb_break_oplock(struct smb_share *share, struct smb_open *open);
uint32_t smb_acknowledge_break(struct smb_request *request);
uint32_t smb_acknowledge_lease_break(struct smb_request *request);

/* ---- smb_opens.c ---- */
/* `taker` is the connection of the caller's request, or NULL. */
RT_BLOCKS void smb_take_turn(struct smb_share *share, const struct smb_connection *taker);
void smb_end_turn(struct smb_share *share);
struct smb_open *smb_find_open(const struct smb_share *share, uint64_t id);
/* The next three functions require the share's turn. */
void smb_add_open(struct smb_share *share, struct smb_open *open);
/* Closes an open (B2, B3). If the store fails, the open remains, disconnected and expired. */
RT_CHECKED RT_BLOCKS enum rt_error smb_close_open(struct smb_share *share, struct smb_open *open);
RT_BLOCKS void smb_close_expired(struct smb_share *share);
/* Waits until a disconnected open has no request in progress. */
RT_BLOCKS void smb_await_idle(struct smb_share *share, const struct smb_open *open);
RT_CHECKED RT_BLOCKS enum rt_error smb_store_open(struct smb_share *share,
                                                  const struct smb_open *open);
RT_CHECKED RT_BLOCKS enum rt_error smb_load_opens(struct smb_server *server);
/* Detaches an open from its session, so that no new request finds it. With `keeps`, a durable
 * open waits for its client to reconnect. */
void smb_disconnect_open(struct smb_share *share, struct smb_open *open, bool keeps);
/* Disconnects the opens of one tree, or of the whole session if `tree` is 0. */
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
/* Gets the status of the request's open file, even if another file has taken its path. */
RT_CHECKED RT_BLOCKS enum rt_error smb_describe_open(const struct smb_request *request,
                                                     struct share_status *out);
/* Appends the four times, two sizes and the attributes of a CREATE or CLOSE response. */
void smb_put_summary(struct share_message *out, const struct share_status *status);
/* Converts a wall-clock time to a FILETIME. */
uint64_t smb_time(rt_time wall_clock);

#endif
