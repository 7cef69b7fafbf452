/* san/iscsi/iscsi_initiator.h - an iSCSI initiator: a session with a target, of one or several connections, that recovers by itself.
 *
 *     open ─► LOGGED_IN ──(a connection breaks)──► RECOVERS ──(recovery_ns)──► FAILED
 *                 ▲                                   │                          │
 *                 └───────────────────────────────────┴──────────────────────────┘  logged in again; it is tried as long as the session is open
 *
 * While it recovers, commands wait; once it has failed they end at once.
 *
 *  N1. iscsi_run returns once for each command, with its status or with the reason why nobody knows its outcome.
 *  N2. A command whose connection broke is reassigned (level 2), or sent again where the target has certainly not carried it out, or else
 *      reported as RT_RESET: "it may or may not have happened".
 *  N3. Within a session commands take effect in the order of iscsi_run only where the caller waits in between, or asks for SCSI_ORDERED.
 *  N4. A command that ended without a status may still change the medium only if it is `loose`. The session sees to it that this ends: it has the
 *      target abort the command, or logs in anew, which ends all that the old session had (RFC 7143, 6.3.5) before any later command is sent. Who
 *      left a command while its connection works, by deadline or cancelled, waits for iscsi_session_is_loose to turn false before writing to the same blocks.
 *
 * Spec: RFC 7143, RFC 7144. */
#ifndef ORRERY_SAN_ISCSI_INITIATOR_H
#define ORRERY_SAN_ISCSI_INITIATOR_H

#include "san/iscsi/iscsi_target.h"

/* All that it points to is borrowed until the session is closed. */
struct iscsi_session_options {
    const char *initiator_name;
    const char *target_name; /* NULL: a discovery session */
    uint8_t isid[6];
    const struct rt_address *portals; /* one connection to each; at least one */
    uint32_t portal_count;
    struct iscsi_secret chap;        /* user NULL: none */
    struct iscsi_secret target;      /* what the target must prove; user NULL: nothing */
    bool header_digest, data_digest; /* where the target has them, too */
    bool requires_digests;           /* a login that ends without both is repeated */
    /* No data leaves before the target has asked for it: a round trip more for each write, and the ground that M1 of san/iscsi/iscsi_paths.h stands on. */
    bool solicited_only;
    /* What it offers. 0: 1 MiB, 256 KiB, and 1. It offers at most 16 R2Ts. */
    uint32_t max_burst_bytes, first_burst_bytes, outstanding_r2ts;
    uint8_t error_recovery_level;
    rt_time login_timeout_ns; /* 0: 15 s */
    rt_time
        command_timeout_ns; /* 0: 30 s; then it is aborted, then the unit reset, then the session made anew */
    rt_time ping_interval_ns; /* NOP-Out after about so long without traffic; 0: 5 s */
    rt_time ping_timeout_ns;  /* 0: 5 s; then the connection is given up */
    rt_time
        recovery_ns; /* how long a broken session is tried again before commands fail; 0: 120 s; negative: they fail at once */
};

struct iscsi_session;

/* Logs in. REFUSED (`why` is a constant sentence), DENIED (authentication), UNREACHABLE, TIMED_OUT, CANCELLED, INVALID. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_session_open(struct rt *rt,
                                                      const struct iscsi_session_options *options,
                                                      struct iscsi_session **out, const char **why);
/* Logs out; commands under way end with CANCELLED. */
RT_BLOCKS void iscsi_session_close(struct rt *rt, struct iscsi_session *session, rt_time deadline);

struct iscsi_found {
    char name[224];
    struct rt_address portal;
    uint16_t group;
};
/* SendTargets=All in a discovery session. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_discover(struct rt *rt, struct iscsi_session *session,
                                                  struct iscsi_found *out, uint32_t capacity,
                                                  uint32_t *count, rt_time deadline);

/* One SCSI command from the initiator's side. */
struct iscsi_command {
    uint64_t lun;
    enum scsi_attribute attribute;
    uint8_t cdb[SCSI_CDB_BYTES_MAX];
    uint32_t cdb_length;
    const struct rt_slice *out; /* borrowed until iscsi_run returns */
    uint32_t out_count;
    uint64_t in_length; /* expected */
    /* Results. */
    struct rt_slices in; /* the caller's to release */
    uint8_t status;
    uint8_t sense[SCSI_SENSE_BYTES_MAX];
    uint32_t sense_length;
    int64_t residual; /* positive: fewer bytes than expected; negative: so many more than fitted */
    bool departed;    /* there is no status, and the target may have heard of the command */
    bool loose; /* there is no status, and data of it has left: it may still take effect (N4) */
};
/* RT_OK: the target answered with a status, whatever it is. RESET, TIMED_OUT: the outcome is not known. CANCELLED: the same. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_run(struct rt *rt, struct iscsi_session *session,
                                             struct iscsi_command *command, rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error iscsi_manage(struct rt *rt, struct iscsi_session *session,
                                                enum scsi_management function, uint64_t lun,
                                                enum scsi_management_answer *answer,
                                                rt_time deadline);

enum iscsi_state { ISCSI_LOGGED_IN, ISCSI_RECOVERS, ISCSI_FAILED };
enum iscsi_state iscsi_session_state(struct rt *rt, const struct iscsi_session *session);

/* ---- for those who have other ways to the same unit (san/iscsi/iscsi_paths.h) ---- */

/* Whether a command to that unit is loose. */
bool iscsi_session_is_loose(const struct iscsi_session *session, uint64_t lun);
/* How often it has begun a session with the target: 1 after iscsi_session_open. What the target keeps for a session is new each time. */
uint32_t iscsi_session_logins(const struct iscsi_session *session);
/* Waits for any change of state, or of what is loose. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_session_wait(struct rt *rt, struct iscsi_session *session,
                                                      rt_time deadline);
/* rt_move_deadline for that wait. */
void iscsi_session_move_deadline(struct rt *rt, struct iscsi_session *session, struct rt_task *task,
                                 rt_time deadline);
/* The target has ended the commands of the session to that unit, at the request of another session: they are not loose any more, and no data of them leaves. */
void iscsi_session_settle(struct rt *rt, struct iscsi_session *session, uint64_t lun);
/* Asserts all invariants. */
void iscsi_session_check(struct rt *rt, const struct iscsi_session *session);

#endif
