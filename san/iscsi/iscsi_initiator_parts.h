/* san/iscsi/iscsi_initiator_parts.h - what the files of the iSCSI initiator share; everybody else sees san/iscsi/iscsi_initiator.h alone.
 *
 *     iscsi_session ──┬─► initiator_connection: one for each portal, with its own stream, digests and StatSN
 *      CmdSN window   └─► initiator_task: whatever waits for an answer of the target
 *
 *   iscsi_initiator.c            open and close, what holds of a session
 *   iscsi_initiator_login.c      a login on one connection: keys, CHAP
 *   iscsi_initiator_stream.c     the two tasks of a connection: one logs in, reads until it breaks, and begins again; one writes and pings
 *   iscsi_initiator_input.c      PDUs that come
 *   iscsi_initiator_command.c    a SCSI command: its data-out, its end
 *   iscsi_initiator_manage.c     questions with one answer (task management, logout); the keeper, which ends what is overdue
 *   iscsi_initiator_discover.c   SendTargets, addresses
 *   iscsi_initiator_recovery.c   lost connections: what becomes of their tasks
 *
 * Who does the work. A command is sent, and its data too, by the task that called iscsi_run: it wakes when the target asks for data. So a command that
 * nobody waits for any more sends no data any more, and whoever reads never writes. Only the connection's writer waits for room in the
 * stream, because a write that ends halfway, at a command's deadline, would take the connection with it.
 *
 *  N4. A task is ended by its answer, by the answer to a task management function that ended it, or by the end of its session: the target has
 *      accepted a login that takes the old one's place. What has not ended by one of these is *loose*: data of it has left, and it may still
 *      change the medium. `loose` counts those in the pool; `lost_units` remembers the others.
 *  N5. An output refers to pages of a task until it is written; until then the task keeps its place in the pool. So it does while its data is read. */
#ifndef ORRERY_SAN_ISCSI_INITIATOR_PARTS_H
#define ORRERY_SAN_ISCSI_INITIATOR_PARTS_H

#include "san/iscsi/iscsi_initiator.h"
#include "san/iscsi/iscsi_pdu.h"
#include "san/iscsi/iscsi_text.h"

#define INITIATOR_TASKS           256u        /* under way in a session; a power of two */
#define INITIATOR_PING_TAG        0xffffff01u /* no task's */
#define INITIATOR_UNITS           0x4000u     /* flat space addressing */
#define INITIATOR_CONNECTIONS_MAX 8u
#define INITIATOR_BURST_BYTES     (1u << 20)
#define INITIATOR_R2TS_MAX        16u
#define INITIATOR_RETRY_NS        INT64_C(1000000000) /* between two attempts to log in */

/* ---- tasks ------------------------------------------------------------------------------------------------------------------------------ */

/*   FREE ──► WAITING ──► SENT ──► ENDED ──► FREE
 *               ▲          │
 *               └──────────┘  the target has certainly not taken it: it is sent again
 *
 * initiator_move is the only one that changes it. */
enum initiator_state {
    INITIATOR_FREE,
    INITIATOR_WAITING, /* to be sent */
    INITIATOR_SENT,    /* the target may have it */
    INITIATOR_ENDED
};

struct initiator_task {
    struct initiator_task *next; /* in the list of free ones, or in the queue */
    enum initiator_state state;
    uint32_t tag;
    struct initiator_connection *connection; /* allegiance (4.2.2.1); NULL: none */
    bool awaited;                            /* its caller is there; else it only has to end */
    bool numbered; /* it has a CmdSN, and keeps it when it is sent again */
    bool departed; /* a PDU of it was handed to the stream */
    bool changes;  /* one with data */
    bool orphan;   /* its connection is lost; it waits to be reassigned (level 2) */
    bool loose;    /* nobody waits for it, and it may still take effect (N4) */
    bool lost;     /* it ended with its session, and may still take effect */
    uint8_t header[ISCSI_HEADER_BYTES + ISCSI_SENT_AHS_BYTES];
    rt_time sent_at;
    struct rt_condition changed;

    struct rt_slices out; /* pages, with references of the task's own */
    uint64_t out_length;
    uint32_t uses; /* PDUs in outputs that refer to it, and a read of its data */
    /* What the target has asked for, and is not being sent yet: a ring. */
    uint32_t r2t_first, r2t_count;
    struct initiator_r2t {
        uint32_t transfer_tag, offset, length;
    } r2ts[INITIATOR_R2TS_MAX];

    struct rt_slices in;
    uint64_t in_length, received;
    uint32_t data_sn; /* of the next Data-In or R2T */
    bool damaged;     /* Data-In from `data_sn` on is missing: it is asked for again at the end */
    bool held;        /* its status was not acknowledged, for something is asked for again */

    uint8_t reply[ISCSI_HEADER_BYTES];
    uint8_t sense[ISCSI_SMALL_BYTES];
    uint32_t sense_length;
    enum rt_error error; /* of what has ended without a reply */
};

/* ---- connections and sessions ------------------------------------------------------------------------------------------------------------ */

struct initiator_connection {
    struct iscsi_session *session;
    struct rt_address portal;
    uint16_t cid, tsih;       /* of the session that it last logged in to */
    struct rt_stream *stream; /* NULL: none */
    bool up;                  /* in full feature phase */
    bool leaves;              /* the target asked for a logout */
    bool removed;             /* the target knows that it is lost */
    bool header_digest, data_digest;
    uint32_t send_bytes;         /* the target's MaxRecvDataSegmentLength */
    uint32_t exp_stat_sn;        /* all before have come */
    uint32_t held_stat_sn, held; /* so many statuses from this one on are asked for again */
    uint32_t task_count;
    rt_time heard_at, put_off_at;
    bool pinged;
    bool carries_data,
        is_credited; /* the second: `heard_at` stands for a request that a scale left out */
    struct rt_task *reader, *writer;
    struct rt_slices arrived;
    uint8_t header[ISCSI_HEADER_ROOM];
    struct rt_condition work; /* there is something to write */
    bool writing;
    uint32_t filling; /* which of the two is filled while the other is written */
    struct iscsi_output output[2];
};

struct iscsi_session {
    struct iscsi_session_options options;
    rt_time round_trip_ns; /* as its disks have measured it (iscsi_round_trip.c), or 0 */
    struct iscsi_parameters agreed;
    enum iscsi_state state;
    bool closing, logging_in; /* one login at a time */
    uint16_t tsih;            /* 0: the next login begins a new session */
    rt_time broken_at;
    uint64_t draws;

    uint32_t cmd_sn, exp_cmd_sn, max_cmd_sn; /* 4.2.2.1 */
    uint32_t loose;
    uint32_t users;              /* calls under way */
    uint32_t waiting;            /* of these, for `changed` */
    struct rt_condition changed; /* the window, the pool, an output, a connection */
    struct rt_condition news;    /* what iscsi_session_wait waits for */
    uint32_t logins;

    struct rt_condition overdue; /* there is something for the keeper to do, ... */
    bool called;                 /* ... also if it was busy then */
    struct rt_task *keeper;
    rt_time next_step; /* of the keeper, whose look is put off once in a step */

    /* A bit for each unit that had loose commands when the session broke; until the next login. */
    uint64_t lost_units[INITIATOR_UNITS / 64];

    struct initiator_task tasks[INITIATOR_TASKS], *free;
    struct initiator_task *queue; /* commands that could not be sent at once, the oldest first */
    uint32_t tasks_used;          /* none from here on was ever taken */
    uint32_t connection_count;
    struct initiator_connection *connections[INITIATOR_CONNECTIONS_MAX];
};

/* ---- iscsi_initiator.c ---- */
void initiator_move(struct rt *rt, struct initiator_task *task, enum initiator_state state);
/* Wakes all that wait for anything of the session's. */
void initiator_changed(struct rt *rt, struct iscsi_session *session);
/* The same, and all that wait for news: its state or what is loose is another. */
void initiator_tell(struct rt *rt, struct iscsi_session *session);
/* There is something for the keeper to do. */
void initiator_call(struct rt *rt, struct iscsi_session *session);
/* Waits for a change. TIMED_OUT, CANCELLED (also when the session closes). */
RT_CHECKED RT_BLOCKS enum rt_error initiator_wait(struct rt *rt, struct iscsi_session *session,
                                                  rt_time deadline);
/* A call of the session's user has ended. */
void initiator_done(struct rt *rt, struct iscsi_session *session);
/* A task from the pool, when there is one. Errors as above. */
RT_CHECKED RT_BLOCKS enum rt_error initiator_take(struct rt *rt, struct iscsi_session *session,
                                                  rt_time deadline, struct initiator_task **out);
/* The caller goes. What the target may still have stays in the pool until it has ended. */
void initiator_leave(struct rt *rt, struct iscsi_session *session, struct initiator_task *task);
/* An output, or a read, refers to it no more. */
void initiator_unuse(struct rt *rt, void *session, void *task);
/* The task with that tag that waits for an answer, or NULL. */
struct initiator_task *initiator_find(struct iscsi_session *session, uint32_t tag);
/* Ends it: with its reply (RT_OK), or without. */
void initiator_end(struct rt *rt, struct iscsi_session *session, struct initiator_task *task,
                   enum rt_error error);

/* ---- iscsi_initiator_login.c ---- */
/* Connects and logs in. Where that fails, the connection has no stream, and `why` a constant sentence. */
RT_CHECKED RT_BLOCKS enum rt_error initiator_login(struct rt *rt,
                                                   struct initiator_connection *connection,
                                                   const char **why);

/* ---- iscsi_initiator_stream.c ---- */
/* Starts the two tasks of a connection. */
RT_CHECKED enum rt_error initiator_start(struct rt *rt, struct initiator_connection *connection);
/* Adds a PDU to the output; its ExpStatSN, and for an immediate one its CmdSN, is filled in. There must be room. The caller blocks
 * next in initiator_make_room or initiator_flush. */
void initiator_add(struct rt *rt, struct initiator_connection *connection, uint8_t *header,
                   const struct iscsi_segment *data, struct initiator_task *owner);
/* Writes the output if that needs no wait for the target, and else leaves it to the writer. */
RT_BLOCKS void initiator_flush(struct rt *rt, struct initiator_connection *connection);
/* initiator_add for a PDU that the writer writes. */
void initiator_put(struct rt *rt, struct initiator_connection *connection, uint8_t *header,
                   const struct iscsi_segment *data, struct initiator_task *owner);
bool initiator_has_room(const struct initiator_connection *connection,
                        const struct iscsi_segment *data);
/* Waits for room. RESET: the connection broke; TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error initiator_make_room(struct rt *rt,
                                                       struct initiator_connection *connection,
                                                       const struct iscsi_segment *data,
                                                       rt_time deadline);
/* Closes the stream; the reader does the rest. */
void initiator_break(struct rt *rt, struct initiator_connection *connection);
void initiator_break_all(struct rt *rt, struct iscsi_session *session);
/* A PDU has come: the watchdogs sleep on. */
void initiator_heard(struct rt *rt, struct initiator_connection *connection);

/* ---- iscsi_initiator_input.c ---- */
/* Takes one PDU. False: the connection is of no more use. */
RT_BLOCKS bool initiator_read(struct rt *rt, struct initiator_connection *connection);

/* ---- iscsi_initiator_command.c ---- */
/* A LUN as headers have it. */
uint64_t initiator_lun(uint64_t lun);
/* A connection that is up, the one with the fewest tasks; NULL: none. */
struct initiator_connection *initiator_choose(const struct iscsi_session *session);

/* ---- iscsi_initiator_discover.c ---- */
/* "10.0.0.1:3260,1". False: it is none that can be reached here (a name, IPv6). */
bool initiator_parse_address(const char *text, struct rt_address *out, uint16_t *group);

/* ---- iscsi_initiator_manage.c ---- */
/* One immediate request and its answer: `task` has the reply and its data, and is the caller's to leave. NULL: there is none; `err` says why. */
RT_BLOCKS struct initiator_task *initiator_ask(struct rt *rt, struct iscsi_session *session,
                                               struct initiator_connection *connection,
                                               const uint8_t header[ISCSI_HEADER_BYTES],
                                               const char *text, uint32_t text_length,
                                               rt_time deadline, enum rt_error *err);
/* The task that ends commands which nobody waits for, or whose time is over. */
RT_BLOCKS void initiator_keep(struct rt *rt, void *session);
/* Does nothing if the keeper has a reason to look soon. */
void initiator_put_off_keeper(struct rt *rt, struct iscsi_session *session);

/* Ends the session at the target, if it hears of it in time. */
RT_BLOCKS void initiator_log_out(struct rt *rt, struct iscsi_session *session, rt_time deadline);

/* ---- iscsi_initiator_recovery.c ---- */
/* The connection has logged in; `anew`: and began a new session, so the target has ended the old one. */
void initiator_began(struct rt *rt, struct initiator_connection *connection, bool anew);
/* The target has certainly not taken the command: its caller sends it again. */
void initiator_send_again(struct rt *rt, struct initiator_task *task);
/* The connection has no stream any more, and nobody writes. */
void initiator_lost(struct rt *rt, struct initiator_connection *connection);
/* The session is over: the next login begins a new one, and what was sent ends without a status. */
void initiator_forget(struct rt *rt, struct iscsi_session *session);
/* It has been broken for so long that nothing waits for it any more. */
void initiator_fail(struct rt *rt, struct iscsi_session *session);
/* The target ended all commands of the unit (NULL: of all) with a CmdSN before this one. */
void initiator_end_all(struct rt *rt, struct iscsi_session *session, const uint64_t *lun,
                       uint32_t before, enum rt_error error);
/* Lets the target go on with what lost its connection (7.2.2). */
RT_BLOCKS void initiator_reassign(struct rt *rt, struct iscsi_session *session);

/* Names the task's LUN and connection as what the next wait is for. */
void initiator_name_awaited(struct rt *rt, const struct iscsi_session *session,
                            const struct initiator_task *task);

#endif
