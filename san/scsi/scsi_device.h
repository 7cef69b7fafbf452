/* san/scsi/scsi_device.h - what the files of the SCSI device server share; transports and media see san/scsi/scsi.h alone.
 *
 *     scsi_device ──┬─ scsi_unit ──┬─ task set: commands, oldest first (scsi_tasks.c)
 *                   │              ├─ mode parameters (scsi_mode.c)
 *                   │              └─ reservations (scsi_reserve.c)
 *                   └─ scsi_nexus ──── for each unit: may it see it, which unit attentions wait
 *
 * One table, scsi_operations (scsi_commands.c), drives everything that depends on a command's kind: dispatch, refusal of fields that are not
 * supported, reservation conflicts, and REPORT SUPPORTED OPERATION CODES. */
#ifndef ORRERY_SAN_SCSI_DEVICE_H
#define ORRERY_SAN_SCSI_DEVICE_H

#include "san/scsi/scsi.h"

#define SCSI_SECTOR_BYTES      512u /* of rt_disk_requests */
#define SCSI_PORTS_MAX         16u
#define SCSI_TASKS_MAX         4096u /* of one task set */
#define SCSI_REGISTRATIONS_MAX 1024u
#define SCSI_LOST_MAX          64u
#define SCSI_ANSWER_BYTES      (76u << 10) /* READ FULL STATUS of all registrations is the longest */
#define SCSI_STORE_TIMEOUT_NS  INT64_C(10000000000)
/* What VPD page B0h says. */
#define SCSI_SAME_BLOCKS_MAX       65535u /* as many as WRITE SAME (10) can ask for */
#define SCSI_COMPARE_BLOCKS_MAX    255u
#define SCSI_ATOMIC_BLOCKS_MAX     256u
#define SCSI_UNMAP_DESCRIPTORS_MAX 256u

/* ---- unit attentions ------------------------------------------------------------------------------------------------------------------ */

/* In the order in which they are reported: SAM-5, "Unit attention conditions". */
enum scsi_attention {
    SCSI_ATTENTION_POWER_ON,
    SCSI_ATTENTION_RESET,
    SCSI_ATTENTION_NEXUS_LOSS,
    SCSI_ATTENTION_COMMANDS_CLEARED,
    SCSI_ATTENTION_LUNS_CHANGED,
    SCSI_ATTENTION_RESERVATIONS_PREEMPTED,
    SCSI_ATTENTION_RESERVATIONS_RELEASED,
    SCSI_ATTENTION_REGISTRATIONS_PREEMPTED,
    SCSI_ATTENTION_MODE_CHANGED,
    SCSI_ATTENTION_ACCESS_STATE_CHANGED,
    SCSI_ATTENTION_CAPACITY_CHANGED,
    SCSI_ATTENTION_SPACE_LOW,
    SCSI_ATTENTIONS
};

/* ---- tasks ---------------------------------------------------------------------------------------------------------------------------- */

struct scsi_operation;

enum scsi_task_state {
    SCSI_TASK_BEGUN,   /* its data-out is collected */
    SCSI_TASK_WAITING, /* in scsi_execute, for its turn */
    SCSI_TASK_RUNNING,
    SCSI_TASK_ENDED
};

struct scsi_task {
    /* In the task set of `unit`; `newer` also in the list of free ones. */
    struct scsi_task *older, *newer;
    struct scsi_command *command;
    struct scsi_nexus *nexus;
    struct scsi_unit *unit; /* NULL: there is none at that LUN */
    const struct scsi_operation *operation;
    enum scsi_task_state state;
    bool aborted, says_aborted; /* says_aborted: with status TASK ABORTED */
    bool exclusive;             /* nobody else works on its blocks while it runs */
    bool is_leftover;           /* of a nexus that was lost and opened again (S7) */
    bool in_range;              /* it works on its blocks */
    uint64_t lba, blocks;       /* as the CDB has them */
    uint64_t out_bytes;         /* data-out that it takes */
    struct rt_slices spare;     /* a container for data-in, kept from command to command */
};

/* Which commands a reservation of another nexus lets through: SPC-4 and SBC-3 have tables of it. */
enum scsi_access {
    SCSI_ACCESS_BASIC, /* those that every reservation lets through */
    SCSI_ACCESS_ANY,   /* ... every one but RESERVE of SPC-2 */
    SCSI_ACCESS_READS, /* ... those that are write exclusive */
    SCSI_ACCESS_WRITES /* ... none */
};

enum scsi_operation_flag {
    SCSI_NEEDS_MEDIUM = 1, /* a target port in standby refuses it */
    SCSI_CHANGES_MEDIUM = 2,
    SCSI_NEEDS_THIN = 4,       /* only units that are thinly provisioned have it */
    SCSI_IGNORES_ATTENTION = 8 /* unit attentions neither stop it nor are reported by it */
};

#define SCSI_NO_ACTION 0xffffu

struct scsi_operation {
    uint8_t code;
    uint8_t length;
    uint16_t action; /* SCSI_NO_ACTION: it has none */
    uint8_t flags;
    uint8_t access;   /* enum scsi_access */
    uint16_t seconds; /* recommended command time-out */
    /* CDB usage map (SPC-4, 6.35): the code and the action as they are, else which bits may be set. */
    uint8_t usage[16];
    /* Looks at the CDB and sets out_bytes; false: it has failed. NULL: nothing to look at. */
    bool (*prepare)(struct scsi_task *task);
    RT_BLOCKS void (*execute)(struct rt *rt, struct scsi_task *task);
};
extern const struct scsi_operation scsi_operations[];
extern const uint32_t scsi_operation_count;

/* ---- units, nexuses, the device --------------------------------------------------------------------------------------------------------- */

struct scsi_registration {
    uint64_t key;
    uint16_t target_port;
    bool all_ports;             /* ALL_TG_PT: through every target port */
    char port[SCSI_NAME_BYTES]; /* the initiator port; without ",i,0x": all of that initiator */
    uint64_t port_digest;
};

/* All persistent reservations of a unit. Never changed in place: a change makes a copy, stores it where it must, and puts it in place of
 * the old one, so that a failure leaves everything as it was. */
struct scsi_reservations {
    bool survives;        /* APTPL */
    uint8_t type;         /* enum scsi_reservation_type; 0: not reserved */
    uint32_t holder;      /* its registration; of no meaning for "all registrants" */
    uint16_t holder_port; /* the target port through which it reserved */
    uint32_t count;
    struct scsi_registration items[];
};

struct scsi_mode {
    bool descriptor_sense; /* D_SENSE */
    bool write_protect;    /* SWP */
    bool tells_aborted;    /* TAS */
    bool write_cache;      /* WCE */
};

struct scsi_unit {
    struct scsi_device *device;
    uint32_t slot;
    uint64_t lun;
    struct scsi_medium medium;
    uint64_t blocks;
    uint32_t block_bytes, block_sectors;
    char serial[37], product[17], medium_identity[64];
    bool read_only;
    char *initiators; /* names, each with its final zero, then an empty one; NULL: all */
    struct scsi_mode mode, default_mode;

    struct scsi_task *oldest, *newest;
    uint32_t task_count, ordered_count, exclusive_count, leftover_count;
    struct rt_condition changed; /* a task has ended, or was aborted */
    uint32_t waiters;            /* for that */
    uint32_t users;              /* who needs the unit to stay, besides its tasks */
    bool closing;

    const struct scsi_nexus *reserved_by; /* RESERVE of SPC-2 */
    struct scsi_reservations *reservations;
    uint32_t generation; /* PRGENERATION */
    bool reserving;      /* a PERSISTENT RESERVE OUT is under way */
    bool space_low;      /* it has said so */
    bool journals;       /* a WRITE ATOMIC has the journal */
    bool unsettled;      /* one may be left there: scsi_atomic.c */
};

/* What a nexus has with a unit. */
struct scsi_path {
    bool visible;
    uint32_t attentions; /* a bit for each enum scsi_attention */
};

struct scsi_nexus {
    struct scsi_device *device;
    struct scsi_nexus *next;
    char port[SCSI_NAME_BYTES], name[SCSI_NAME_BYTES];
    uint64_t port_digest, name_digest; /* names tend to differ only at their ends */
    uint16_t target_port;
    uint32_t command_count; /* begun and not ended: the last one frees a closed nexus */
    bool closed;
    struct scsi_path paths[SCSI_UNITS_MAX]; /* by the unit's slot */
};

struct scsi_port {
    uint16_t port, group;
    uint8_t state; /* enum scsi_access_state */
};

struct scsi_device {
    char name[SCSI_NAME_BYTES];
    struct scsi_unit *units[SCSI_UNITS_MAX];
    uint32_t unit_count;
    struct scsi_nexus *nexuses;
    struct scsi_port ports[SCSI_PORTS_MAX];
    uint32_t port_count;
    struct scsi_task *free_tasks;
    uint64_t lost
        [SCSI_LOST_MAX]; /* nexuses that were closed: who comes again hears of the loss. A ring */
    uint32_t lost_count;
    bool mirrors;                         /* scsi_device_mirror */
    const struct scsi_observer *observer; /* NULL: nobody looks on */
    /* Where answers are written before they become pages: nothing blocks between the two. */
    uint8_t answer[SCSI_ANSWER_BYTES];
};

/* 64 bits of a text, for identifiers: FNV-1a. */
uint64_t scsi_digest(uint64_t start, const char *text);
#define SCSI_DIGEST_START UINT64_C(0xcbf29ce484222325)

/* ---- scsi_unit.c ---- */
/* The unit at a LUN as a command has it; NULL where this nexus sees none. */
struct scsi_unit *scsi_unit_at(const struct scsi_nexus *nexus, const uint8_t lun[8]);
/* The nexus is lost: its commands and its RESERVE go. */
RT_BLOCKS void scsi_nexus_lose(struct rt *rt, struct scsi_nexus *nexus);
/* A command of the nexus has ended; the last one of a closed nexus frees it. */
void scsi_nexus_unref(struct rt *rt, struct scsi_nexus *nexus);
/* The port that a nexus comes through. */
const struct scsi_port *scsi_port_of(const struct scsi_nexus *nexus);
/* To one nexus; to all that see the unit but `except` (NULL: to all). */
void scsi_tell(struct scsi_nexus *nexus, const struct scsi_unit *unit,
               enum scsi_attention attention);
void scsi_tell_all(const struct scsi_unit *unit, const struct scsi_nexus *except,
                   enum scsi_attention attention);

/* ---- scsi_sense.c ---- */
struct scsi_sense {
    enum scsi_sense_key key;
    enum scsi_additional_sense code;
    bool has_information, has_field;
    uint64_t information;
    bool in_cdb;     /* the field that is wrong: in the CDB or in the parameter list */
    uint8_t bit;     /* its highest bit; 8: the whole byte or field */
    uint16_t offset; /* its first byte */
};
/* Writes sense data in either format; returns its length. */
uint32_t scsi_sense_bytes(const struct scsi_sense *sense, bool descriptor,
                          uint8_t out[SCSI_SENSE_BYTES_MAX]);
/* Each ends the command with CHECK CONDITION and returns false. */
bool scsi_fail(struct scsi_task *task, const struct scsi_sense *sense);
bool scsi_fail_with(struct scsi_task *task, enum scsi_sense_key key,
                    enum scsi_additional_sense code);
bool scsi_fail_field(struct scsi_task *task, uint16_t offset);     /* in the CDB */
bool scsi_fail_parameter(struct scsi_task *task, uint16_t offset); /* in the parameter list */
bool scsi_fail_conflict(struct scsi_task *task);                   /* RESERVATION CONFLICT */
bool scsi_fail_medium(struct scsi_task *task, enum rt_error err, bool writes, uint64_t lba);
/* The unit attention that is reported next, taken from the nexus; false: none waits. */
bool scsi_take_attention(struct scsi_nexus *nexus, const struct scsi_unit *unit,
                         struct scsi_sense *out);

/* ---- scsi_commands.c ---- */
/* The operation that a CDB asks for; NULL: the unit has none such. `known` where the code is one, but not the service action. */
const struct scsi_operation *scsi_operation_of(const struct scsi_unit *unit, const uint8_t *cdb,
                                               bool *known);
bool scsi_has_operation(const struct scsi_unit *unit, const struct scsi_operation *operation);

/* ---- scsi_data.c ---- */
/* `length` zeroed bytes to write an answer into. */
uint8_t *scsi_answer_begin(const struct scsi_task *task, uint32_t length);
/* Makes them the command's data-in, `allocation` bytes at most. */
void scsi_answer_end(struct rt *rt, struct scsi_task *task, uint32_t length, uint64_t allocation);
/* Appends a slice, whose reference goes along. NO_MEMORY: it is still the caller's. */
RT_CHECKED enum rt_error scsi_slices_add(struct rt *rt, struct rt_slices *slices,
                                         struct rt_slice slice);
uint64_t scsi_slices_length(const struct rt_slices *slices);
/* Copies bytes out of slices; they have so many. */
void scsi_slices_bytes(struct rt *rt, const struct rt_slices *slices, uint64_t offset,
                       uint32_t length, void *out);
/* Where two ranges of `length` bytes differ first; `length` where they do not. */
uint64_t scsi_slices_compare(struct rt *rt, const struct rt_slices *a, uint64_t offset_a,
                             const struct rt_slices *b, uint64_t offset_b, uint64_t length);

/* ---- scsi_tasks.c ---- */
/* Carries out a request on the unit's medium, unless the task was aborted: CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error scsi_run(struct rt *rt, struct scsi_task *task,
                                            struct rt_disk_request *request);
/* Waits until nobody works on blocks that the task shares with him, where one of both wants them for himself. False: aborted. */
RT_CHECKED RT_BLOCKS bool scsi_enter_range(struct rt *rt, struct scsi_task *task, bool exclusive);
/* Waits for something to change in the unit's task set. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error scsi_wait(struct rt *rt, struct scsi_unit *unit,
                                             rt_time deadline);
void scsi_wake(struct rt *rt, struct scsi_unit *unit);
/* Which tasks to abort, and who does it. */
struct scsi_victims {
    const struct scsi_nexus *nexus; /* whose; NULL: everybody's */
    const uint64_t *tag;            /* the one; NULL: all */
    const struct scsi_nexus *by;
    const struct scsi_task *self;     /* not this one */
    struct scsi_reservations *before; /* of nexuses that were registered there, and are no more */
    bool is_reset;                    /* those who lose commands hear of the reset instead */
};
/* Aborts them without waiting. Returns how many there were. */
uint32_t scsi_abort_begin(struct rt *rt, struct scsi_unit *unit,
                          const struct scsi_victims *victims);
/* Aborts them, and waits until none is in scsi_execute any more. Returns how many there were. */
RT_BLOCKS uint32_t scsi_abort(struct rt *rt, struct scsi_unit *unit,
                              const struct scsi_victims *victims);

/* ---- scsi_block.c ---- */
/* Whether the unit has the blocks. */
bool scsi_check_range(struct scsi_task *task);
struct rt_disk_request scsi_request(const struct scsi_task *task, enum rt_disk_op op, uint64_t lba,
                                    uint64_t blocks);

/* ---- scsi_atomic.c ---- */
/* In which multiples blocks are written atomically. */
uint32_t scsi_atomic_alignment(const struct scsi_unit *unit);
/* Before a command that changes the medium: false where a journal is left that cannot be removed. */
RT_CHECKED RT_BLOCKS bool scsi_settle(struct rt *rt, struct scsi_task *task);
/* Ends what a loss of power interrupted, before anybody sees the unit. Errors of the medium and of the store; INVALID. */
RT_CHECKED RT_BLOCKS enum rt_error scsi_atomic_recover(struct rt *rt, const struct scsi_unit *unit);

/* ---- scsi_reserve.c and its neighbours ---- */
/* Whether reservations forbid the task to its nexus. */
bool scsi_conflicts(const struct scsi_task *task);
/* Waits for writes that the reservations of now forbid (S6). */
RT_BLOCKS void scsi_fence(struct rt *rt, struct scsi_unit *unit, const struct scsi_task *self);
struct scsi_registration *scsi_registration_of(struct scsi_reservations *reservations,
                                               const struct scsi_nexus *nexus);
bool scsi_registration_is(const struct scsi_registration *registration,
                          const struct scsi_nexus *nexus);
bool scsi_is_for_all(uint8_t type); /* "all registrants" */
bool scsi_holds(struct scsi_reservations *reservations, const struct scsi_nexus *nexus);
/* The key of something that a unit keeps in the node's store: under `identity`, or under its LUN
 * where that is "". */
#define SCSI_KEY_BYTES 64u
void scsi_store_key(const struct scsi_unit *unit, const char *identity, const char *what,
                    char key[SCSI_KEY_BYTES]);
/* Whether the unit, and so what the store has of it, is another controller's. Asked before each write. */
bool scsi_is_elsewhere(struct rt *rt, const struct scsi_unit *unit);
/* Earlier versions stored all reservations under the LUN: moves them to the disk that has it now. */
RT_CHECKED RT_BLOCKS enum rt_error scsi_reservations_upgrade(struct rt *rt,
                                                             const struct scsi_unit *unit);
/* What the store has of a unit (NULL: nothing), and putting it there. Errors of rt_store_put. */
RT_CHECKED enum rt_error scsi_reservations_load(struct rt *rt, const struct scsi_unit *unit,
                                                struct scsi_reservations **out);
/* Fails the task if another controller has taken the unit over. That has read the reservations, so
 * it would miss a change here, and what this one knows of them is out of date. */
bool scsi_fails_as_standby(struct rt *rt, struct scsi_task *task);
RT_CHECKED RT_BLOCKS enum rt_error scsi_reservations_store(
    struct rt *rt, const struct scsi_unit *unit, const struct scsi_reservations *reservations);
/* A TransportID (SPC-4, 7.6.4) of an initiator port; encode returns its length, decode how many bytes it had or 0. */
#define SCSI_TRANSPORT_ID_MAX 264u
uint32_t scsi_transport_id_encode(const char *port, uint8_t *out);
uint32_t scsi_transport_id_decode(const uint8_t *bytes, uint32_t length,
                                  char port[SCSI_NAME_BYTES]);

/* ---- what commands do: prepare and execute of scsi_operations ---- */
#define SCSI_PREPARES(name) bool scsi_prepare_##name(struct scsi_task *task)
#define SCSI_EXECUTES(name) RT_BLOCKS void scsi_do_##name(struct rt *rt, struct scsi_task *task)

SCSI_PREPARES(range); /* scsi_block.c */
SCSI_PREPARES(write);
SCSI_PREPARES(verify);
SCSI_PREPARES(compare_and_write);
SCSI_EXECUTES(read);
SCSI_EXECUTES(write);
SCSI_EXECUTES(verify);
SCSI_EXECUTES(write_and_verify);
SCSI_EXECUTES(compare_and_write);
SCSI_EXECUTES(orwrite);
SCSI_EXECUTES(pre_fetch);
SCSI_EXECUTES(synchronize_cache);
SCSI_PREPARES(write_atomic); /* scsi_atomic.c */
SCSI_EXECUTES(write_atomic);
SCSI_PREPARES(write_same); /* scsi_thin.c */
SCSI_PREPARES(unmap);
SCSI_PREPARES(get_lba_status);
SCSI_EXECUTES(write_same);
SCSI_EXECUTES(unmap);
SCSI_EXECUTES(get_lba_status);
SCSI_PREPARES(inquiry); /* scsi_inquiry.c */
SCSI_PREPARES(report_luns);
SCSI_PREPARES(read_capacity);
SCSI_PREPARES(start_stop);
SCSI_EXECUTES(nothing);
SCSI_EXECUTES(inquiry);
SCSI_EXECUTES(report_luns);
SCSI_EXECUTES(request_sense);
SCSI_EXECUTES(read_capacity_10);
SCSI_EXECUTES(read_capacity_16);
SCSI_EXECUTES(report_target_port_groups);
SCSI_EXECUTES(read_defect_data);
SCSI_EXECUTES(start_stop);
SCSI_PREPARES(report_operations); /* scsi_commands.c */
SCSI_EXECUTES(report_operations);
SCSI_EXECUTES(report_task_management);
SCSI_PREPARES(mode_sense); /* scsi_mode.c */
SCSI_PREPARES(mode_select);
SCSI_EXECUTES(mode_sense);
SCSI_EXECUTES(mode_select);
SCSI_EXECUTES(reserve); /* scsi_reserve.c */
SCSI_EXECUTES(release);
SCSI_EXECUTES(read_reservations);  /* scsi_reserve_in.c */
SCSI_PREPARES(persistent_reserve); /* scsi_reserve_out.c */
SCSI_EXECUTES(persistent_reserve);

#endif
