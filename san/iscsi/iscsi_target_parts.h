/* san/iscsi/iscsi_target_parts.h - what the files of the iSCSI target share; everybody else sees san/iscsi/iscsi_target.h alone.
 *
 *     iscsi_target ──► target_session ──┬─► target_connection: one or more, each with its own stream, digests and StatSN
 *      portals, log     nexus, window   └─► target_request: a pool; whatever an initiator asks for
 *
 *   iscsi_target.c           portals, start and stop
 *   iscsi_target_login.c     from the first PDU to a session, or to a refusal
 *   iscsi_target_keys.c      what is answered to the keys of a login, CHAP among them
 *   iscsi_target_session.c   workers, the life of requests, the CmdSN window
 *   iscsi_target_input.c     PDUs from the stream to requests
 *   iscsi_target_output.c    PDUs to the stream, many at once
 *   iscsi_target_command.c   a SCSI command: its data-out, its execution, its answer
 *   iscsi_target_manage.c    task management, NOP, logout, reject
 *   iscsi_target_text.c      Text: SendTargets
 *   iscsi_target_recovery.c  SNACK, lost connections, reassigned tasks
 *
 * Who does the work. A session has workers, tasks that all do the same: look for the next thing to do, and do it (target_work). Reading a PDU
 * is one such thing, running a request another, writing what was answered a third. A worker that is about to do what may block calls another
 * one for what is left. So a command that completes at once is read, carried out and answered by one task without a switch, commands that wait for
 * their disk do not hold up the next PDU, and a client that does not read its answers holds up nobody but itself.
 *
 *  I5. One task at a time reads a connection, one writes it. Nobody who reads also writes, so that a client which waits for us to read before it reads
 *      itself is not waited for.
 *  I6. A request goes back to the pool when no output refers to it, and its status was written (level 0) or acknowledged (1 and 2).
 *  I7. A request inside the announced window finds a place in the pool. */
#ifndef ORRERY_SAN_ISCSI_TARGET_PARTS_H
#define ORRERY_SAN_ISCSI_TARGET_PARTS_H

#include "san/iscsi/iscsi_pdu.h"
#include "san/iscsi/iscsi_target.h"
#include "san/iscsi/iscsi_text.h"
#include "san/iscsi/iscsi_wire.h"

#define TARGET_BURST_BYTES     (1u << 20)
#define TARGET_CONNECTIONS_MAX 4u /* of a session */
#define TARGET_LOGINS_MAX      64u
#define TARGET_IMMEDIATE_MAX   32u /* immediate requests under way in a session */
#define TARGET_REFUSALS_MAX    8u  /* rejects that wait beside these */
#define TARGET_TAGS            256u
/* Of data that waits; more leaves at once, so that both ends work at the same time. */
#define TARGET_EAGER_SLICES     48u
#define TARGET_TEXT_BYTES       8192u
#define TARGET_LOGIN_TIMEOUT_NS INT64_C(15000000000)
#define TARGET_WRITE_TIMEOUT_NS INT64_C(60000000000)
#define TARGET_KEEPER_NS        INT64_C(5000000000)
#define TARGET_SILENCE_NS                                                                          \
    INT64_C(30000000000) /* then we ask whether anybody is there; after as long again, nobody is */
#define TARGET_DATA_NS INT64_C(1000000000) /* how often a command that collects data looks around */

/* ---- requests --------------------------------------------------------------------------------------------------------------------------- */

/*   FREE ──► HELD ──► READY ──► RUNNING ──► ANSWERED ──► FREE
 *     │                ▲          │  ▲          │
 *     └────────────────┘          ▼  │          │
 *       its turn has come       PARKED ◄────────┘  its connection is lost: waits to be reassigned (level 2)
 *
 * Any state may also end in FREE, when the session ends. target_move is the only one that changes it. */
enum target_state {
    TARGET_FREE,
    TARGET_HELD,    /* arrived before a request with a lower CmdSN */
    TARGET_READY,   /* for a worker */
    TARGET_RUNNING, /* on a worker */
    TARGET_PARKED,  /* has an answer, and no connection to send it on */
    TARGET_ANSWERED
};

struct target_request {
    struct target_request *next; /* free or ready: the session's; answered: the connection's */
    enum target_state state;
    bool immediate;
    bool begun;                           /* scsi_begin was called, scsi_end not yet */
    bool goes_on;                         /* what scsi_begin said */
    bool tagged;                          /* it counts in the session's tags */
    uint32_t index;                       /* in the pool */
    uint32_t writing;                     /* PDUs in outputs that refer to it */
    struct target_connection *connection; /* allegiance (4.2.2.1); NULL: lost */
    rt_time lost_at;
    uint8_t header[ISCSI_HEADER_BYTES]; /* as it came */

    struct scsi_command command; /* of a SCSI command; `out` is the data of any request */
    uint64_t reserved_bytes;     /* of the session's */

    /* Data-out: what was asked for arrives in order, one sequence after the other. */
    struct rt_condition arrived;
    uint64_t needed;           /* bytes that the command takes, and of these ... */
    uint64_t wanted, received; /* ... what the initiator has; more is thrown away */
    uint64_t sequence_end;     /* of the sequence that is open */
    uint64_t asked_end;        /* of the last one that an R2T has asked for */
    uint32_t later_sequences;  /* that were asked for behind the open one */
    bool sequence_open;
    bool damaged; /* something of the sequence is missing: the rest is asked for again at its end */
    uint32_t sequence_data_sn, transfer_tag, r2t_sn;
    rt_time data_at;
    uint16_t failure; /* additional sense code and qualifier, where the data went wrong; or 0 */
    uint8_t refusal;  /* enum iscsi_reject_reason: it only waits to be rejected; 0: it is not */

    /* The answer, kept for being sent again. */
    bool counted;  /* it opened the window again */
    bool numbered; /* it has a StatSN on its connection */
    bool dropped;  /* nobody will acknowledge it */
    uint8_t reply[ISCSI_HEADER_BYTES];
    uint32_t reply_length; /* of `command.out`, for an answer that is not to a SCSI command */
    uint8_t small[ISCSI_SMALL_BYTES]; /* sense data */
    uint32_t small_length;
    uint64_t in_bytes;      /* of command.in that are sent */
    uint32_t first_data_sn; /* those before came through a connection that was lost */
};

/* What a logout, or a reset, leaves to be done once its answer is written. */
enum target_leaving {
    TARGET_STAYS,
    TARGET_LEAVES,       /* the connection is closed, its commands end */
    TARGET_LEAVES_TASKS, /* ... its commands wait to be reassigned */
    TARGET_LEAVES_SESSION
};

/* ---- connections ------------------------------------------------------------------------------------------------------------------------- */

struct target_connection {
    struct target_connection *next;
    struct iscsi_target *target;
    struct target_session *session; /* NULL while it logs in */
    struct rt_stream *stream;       /* not to be used once `closed` */
    struct rt_address peer;
    uint16_t group, cid;
    bool closed;
    bool replaced; /* another one has its CID */
    enum target_leaving leaves;
    uint32_t uses; /* tasks that are in one of its calls */
    bool header_digest, data_digest;
    uint32_t send_bytes; /* the initiator's MaxRecvDataSegmentLength */
    uint32_t stat_sn;    /* the next */
    uint32_t acknowledged;
    /* What waits to be acknowledged, by StatSN (level 1 and 2). */
    struct target_request *answered, *answered_last;
    bool reading, writing;
    rt_time heard_at;
    bool asked; /* a NOP-In waits for its answer */
    struct rt_slices arrived;
    uint8_t header[ISCSI_HEADER_BYTES + ISCSI_AHS_BYTES_MAX + ISCSI_DIGEST_BYTES];
    /* Text that takes several PDUs. */
    uint32_t question_length, answer_length, answer_sent;
    char question[TARGET_TEXT_BYTES], answer[TARGET_TEXT_BYTES];
    struct rt_condition written;
    uint32_t filling; /* which of the two is filled while the other is written */
    struct iscsi_output output[2];
};

/* ---- sessions ---------------------------------------------------------------------------------------------------------------------------- */

struct target_session {
    struct target_session *next;
    struct iscsi_target *target;
    struct scsi_nexus *nexus; /* NULL: a discovery session */
    char initiator[ISCSI_NAME_BYTES];
    uint8_t isid[6];
    uint16_t tsih, group;
    bool discovery;
    bool ending;
    struct iscsi_parameters agreed;
    struct target_connection *connections;
    rt_time lost_at;           /* when its last connection was */
    struct rt_condition ended; /* only the keeper waits for it */
    rt_time next_step;         /* of the keeper, whose look is put off once in a step */

    uint32_t workers, called;    /* called: woken or made, and not yet at work */
    struct target_idler *idlers; /* workers that wait to be called, the latest first */

    /* CmdSN: 4.2.2.1. `limit` numbers may be under way. */
    uint32_t exp_cmd_sn, max_cmd_sn, limit;
    uint32_t active;    /* in their turn, not answered */
    uint32_t unsettled; /* in their turn, not back in the pool */
    uint32_t immediate; /* the same of immediate ones */
    /* Commands under way by their task tags, modulo: mostly 0 where a new one comes. */
    uint16_t tags[TARGET_TAGS];
    struct target_request *requests, *free, *ready, *ready_last;
    struct target_request **held; /* by CmdSN modulo held_count, a power of two */
    uint32_t held_count, request_count, ready_count;
    uint32_t requests_used; /* none from here on was ever taken */

    uint32_t transfer_count;

    uint64_t bytes; /* reserved by commands: at most the target's session_bytes_max (I2) */
    struct rt_condition room;
};

struct iscsi_target {
    struct iscsi_target_options options;
    struct target_session *sessions;
    uint32_t session_count, login_count, task_count;
    uint16_t last_tsih;
    uint64_t challenge_count;
    bool stopping;
    bool abandoned;                     /* it did not start: the last of its tasks frees it */
    struct target_connection *arrivals; /* that log in */
    struct rt_condition changed;        /* a session or a task has gone, or a session has come */
    struct rt_listener *listeners[];
};

/* ---- iscsi_target.c ---- */
/* One line for the operator: "iSCSI: NAME at 10.0.0.1: what". */
void target_say(const struct iscsi_target *target, const char *who, struct rt_address from,
                const char *what);
/* A task of the target's; counted until it ends. */
RT_CHECKED enum rt_error target_spawn(struct rt *rt, struct iscsi_target *target, const char *name,
                                      void (*body)(struct rt *rt, void *context), void *context);
void target_task_ends(struct rt *rt, struct iscsi_target *target);
/* The connection does not log in any more. */
void target_arrived(struct rt *rt, struct target_connection *connection);

/* ---- iscsi_target_login.c ---- */
/* Leads a login to its end. NULL: refused or broken, and the stream is still open. The session counts the calling task as a worker. */
RT_BLOCKS struct target_session *target_login(struct rt *rt, struct target_connection *connection);

/* ---- iscsi_target_session.c ---- */
/* A session of which the caller is the first worker, in the target's table. NULL without memory. */
struct target_session *target_session_new(struct rt *rt, struct iscsi_target *target,
                                          const struct iscsi_parameters *agreed, bool discovery,
                                          uint32_t cmd_sn);
/* Works until the session ends; the last one to leave frees it. */
RT_BLOCKS void target_work(struct rt *rt, struct target_session *session);
/* For tasks that are no workers: the session stays as long as it is held. */
void target_hold(struct target_session *session);
void target_leave(struct rt *rt, struct target_session *session);
/* Closes its connections and its nexus; all its commands end. */
RT_BLOCKS void target_end(struct rt *rt, struct target_session *session);
/* Sees to it that somebody does what there is to do, while the caller is busy. */
void target_call(struct rt *rt, struct target_session *session);

void target_move(struct rt *rt, struct target_request *request, enum target_state state);
/* From the pool; NULL: too many immediate ones. */
struct target_request *target_request_new(struct rt *rt, struct target_connection *connection,
                                          const uint8_t *header);
/* A PDU that is answered with Reject. */
RT_BLOCKS void target_refuse(struct rt *rt, struct target_connection *connection,
                             const uint8_t *header, enum iscsi_reject_reason reason);
void target_request_free(struct rt *rt, struct target_session *session,
                         struct target_request *request);
/* Back to the pool, if nobody needs it any more (I6). */
void target_settle(struct rt *rt, struct target_session *session, struct target_request *request);
/* Whether a numbered request would be taken now. */
bool target_expects(const struct target_session *session, uint32_t cmd_sn);
/* Takes its place in the order of CmdSN, and hands on whose turn has come. */
void target_order(struct rt *rt, struct target_session *session, struct target_request *request);
uint32_t target_max_cmd_sn(struct target_session *session);
/* Waits until so many more bytes fit into what the session may hold. False: it ends. */
RT_BLOCKS bool target_reserve(struct rt *rt, struct target_session *session,
                              struct target_request *request, uint64_t bytes);

/* ---- iscsi_target_input.c ---- */
/* Reads one PDU, and does what can be done without waiting. */
RT_BLOCKS void target_read(struct rt *rt, struct target_connection *connection);

/* ---- iscsi_target_output.c ---- */
struct target_pdu {
    uint8_t header[ISCSI_HEADER_BYTES]; /* its StatSN, ExpCmdSN and MaxCmdSN are filled in */
    bool numbered;                      /* it takes the next StatSN */
    bool again;                         /* it keeps the StatSN that it has */
    struct target_request *request;     /* whose pages it sends */
    struct iscsi_segment data;
};
/* Puts a PDU into the output, after waiting for room. False: the connection is closed. */
RT_BLOCKS bool target_put(struct rt *rt, struct target_connection *connection,
                          struct target_pdu *pdu);
/* An initiator that was told to wait, with nothing under way whose answer could tell it otherwise, is told when it may go on. */
void target_open_window(struct rt *rt, struct target_connection *connection);
/* Whether its output should be written now, rather than after what is already there to be read. */
bool target_has_output(struct rt *rt, const struct target_connection *connection);
RT_BLOCKS void target_flush(struct rt *rt, struct target_connection *connection);
/* Sends the request's answer (`reply` and what belongs to it), and puts the request where answered ones go. */
RT_BLOCKS void target_answer(struct rt *rt, struct target_session *session,
                             struct target_request *request);
/* The reply alone. False: the connection is closed. */
RT_BLOCKS bool target_send_reply(struct rt *rt, struct target_connection *connection,
                                 struct target_request *request);
/* No answer: it was aborted, or there is nobody to hear it. */
void target_drop(struct rt *rt, struct target_session *session, struct target_request *request);
/* Forgets what was not written. */
void target_forget_output(struct rt *rt, struct target_connection *connection);

/* ---- iscsi_target_command.c ---- */
/* When its turn has come. */
void target_command_begin(struct rt *rt, struct target_session *session,
                          struct target_request *request);
/* The last PDU of the open sequence has come. The next one that was asked for opens. */
void target_end_sequence(const struct target_session *session, struct target_request *request);
RT_BLOCKS void target_command_run(struct rt *rt, struct target_session *session,
                                  struct target_request *request);
/* Sends its Data-In from number `data_sn` on, and its status. False: the connection is closed. */
RT_BLOCKS bool target_command_send(struct rt *rt, struct target_connection *connection,
                                   struct target_request *request, uint32_t data_sn);

/* ---- iscsi_target_manage.c ---- */
/* Any request but SCSI commands, and those that are rejected. */
RT_BLOCKS void target_manage_run(struct rt *rt, struct target_session *session,
                                 struct target_request *request);
/* The request with that tag that is not answered yet, or NULL. */
struct target_request *target_find(struct target_session *session, uint32_t task_tag);

/* ---- iscsi_target_text.c ---- */
RT_BLOCKS void target_text_run(struct rt *rt, struct target_session *session,
                               struct target_request *request);

/* ---- iscsi_target_recovery.c ---- */
/* The initiator has all statuses before this one. */
void target_acknowledge(struct rt *rt, struct target_connection *connection, uint32_t exp_stat_sn);
RT_BLOCKS void target_snack(struct rt *rt, struct target_session *session,
                            struct target_request *request);
/* The connection broke; so does the session, unless its level is 2. `why`: for the operator, or NULL. */
RT_BLOCKS void target_lost(struct rt *rt, struct target_connection *connection, const char *why);
/* Closes it on purpose. Its commands are aborted, or wait to be reassigned; with its last connection the session ends. */
RT_BLOCKS void target_close(struct rt *rt, struct target_connection *connection, bool aborts);
/* A logout's answer is written: does what it promised. */
RT_BLOCKS void target_depart(struct rt *rt, struct target_connection *connection);
RT_BLOCKS enum iscsi_task_answer target_reassign(struct rt *rt, struct target_session *session,
                                                 const struct target_request *request);
/* Answers a reassigned task that was only waiting for a connection. */
RT_BLOCKS void target_resume(struct rt *rt, struct target_session *session, uint32_t task_tag);
/* A task for each session, which it counts as a worker: asks silent initiators whether they are there, and gives up what nobody came back for. */
RT_BLOCKS void target_keep(struct rt *rt, void *session);
/* A PDU has come: the keeper sleeps on, unless it has a reason to look soon. */
void target_heard(struct rt *rt, struct target_connection *connection);

#endif
