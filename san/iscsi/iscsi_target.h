/* san/iscsi/iscsi_target.h - an iSCSI target: portals, sessions and connections in front of a SCSI device (san/scsi/scsi.h).
 *
 * Node software: the same object file answers inside a simulation over its TCP, and under `orrery serve san` over the kernel's.
 *
 *     accept ─► login (security, operational) ─► full feature: commands, R2T, data, task management ─► logout
 *                     └─► discovery session: SendTargets
 *
 *  I1. Any bytes on a connection lead to an answer by the standard or to that connection's end, with a record; to nothing else.
 *  I2. A session holds at most `session_bytes_max` of data and `session_commands_max` commands: the CmdSN window and R2Ts ask for no more,
 *      so that no client takes another's memory.
 *  I3. Commands are delivered to the device in CmdSN order (RFC 7143, 4.2.2.1), whatever connection carried them.
 *  I4. Error recovery level 0, 1 and 2: within a connection lost PDUs are asked for again (SNACK); a lost connection's commands are
 *      reassigned, and each is carried out once.
 *
 * docs/internals/conformance.md says clause by clause what is there. The challenges of CHAP come from rt_draw: whoever serves the real world seeds it with
 * numbers that nobody can guess.
 *
 * Spec: RFC 7143; RFC 7144 (task management, attributes, status qualifier); RFC 1994 for CHAP. */
#ifndef ORRERY_SAN_ISCSI_TARGET_H
#define ORRERY_SAN_ISCSI_TARGET_H

#include "san/scsi/scsi.h"

struct iscsi_portal {
    struct rt_address address;
    uint16_t group; /* target portal group tag, from 1: also the relative target port */
};

struct iscsi_secret {
    const char *user;
    const char *secret; /* 12 bytes or more: RFC 7143, 9.2.1 */
};

/* What may be done to a command on purpose. */
enum iscsi_trouble {
    ISCSI_NO_TROUBLE,
    ISCSI_BUSY, /* it is not carried out, and answered with this status */
    ISCSI_TASK_SET_FULL,
    ISCSI_LOST_REPLY, /* it is carried out, and not answered */
};

/* All that it points to is borrowed until the target has stopped. */
struct iscsi_target_options {
    const char *name; /* iqn., eui. or naa. */
    const char *alias;
    struct scsi_device *device;
    const struct iscsi_portal *portals;
    uint32_t portal_count;
    const struct iscsi_secret *initiators; /* who may log in by CHAP; none: no authentication */
    uint32_t initiator_count;
    struct iscsi_secret
        own; /* proves the target to initiators that ask (mutual); user NULL: it cannot */
    uint64_t session_bytes_max;    /* 0: 64 MiB */
    uint32_t session_commands_max; /* 0: 128 */
    uint32_t sessions_max;         /* 0: 1,024 */
    uint32_t max_burst_bytes;      /* the most it agrees to; 0: 1 MiB */
    uint32_t outstanding_r2ts;     /* the same, for each command; 0: 1 */
    uint8_t error_recovery_level;  /* the highest it agrees to */
    /* How long a new login waits for the commands of the initiator's old session. After that they
     * delay only their LUN (scsi.h, S7). 0: the login fails unless they end, which is needed where
     * another target can take the medium over. */
    rt_time reinstate_ns;
    /* One line for an operator: a refused login, a broken client, a medium's error. May be NULL. */
    void (*log)(void *context, const char *line);
    void *log_context;
    /* Asked for each command that would be carried out. May be NULL. */
    enum iscsi_trouble (*trouble)(void *context, uint64_t lun);
    void *trouble_context;
};

struct iscsi_target;

/* Listens on all portals. IN_USE, UNREACHABLE, NO_MEMORY, INVALID. */
RT_CHECKED enum rt_error iscsi_target_start(struct rt *rt,
                                            const struct iscsi_target_options *options,
                                            struct iscsi_target **out);
/* Accepts nothing more, asks initiators to log out (asynchronous message), finishes what is in flight until the deadline, then ends it. */
RT_BLOCKS void iscsi_target_stop(struct rt *rt, struct iscsi_target *target, rt_time deadline);
void iscsi_target_check(struct rt *rt, const struct iscsi_target *target);

#endif
