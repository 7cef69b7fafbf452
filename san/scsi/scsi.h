/* san/scsi/scsi.h - a SCSI target device: logical units, who may use them, and the commands they carry out.
 *
 * Transport-independent: iSCSI (san/iscsi/iscsi_target.h) brings commands and data, this module answers as SPC-4 and SBC-3 say. It runs on the
 * tasks of whoever calls it; several commands may be under way on a unit, and block while its medium works.
 *
 *     transport ─► scsi_begin    nexus, LUN and CDB are checked; says how many bytes of data-out the command takes
 *               ─► (the transport collects just those)
 *               ─► scsi_execute  status, sense and data-in
 *               ─► scsi_end      gives back what the command held
 *
 *  S1. Every command ends with one status, exactly once; one that task management ended has none.
 *  S2. Unit attentions are per I_T nexus, reported in the order of SPC-4 (reset before change), each once.
 *  S3. Reservation conflicts are decided when a command begins and again when it executes: a write that waited for its data while it was
 *      fenced out does not reach the medium.
 *  S4. Persistent reservations with APTPL survive a restart: they are durable (rt_store) before the command that made them ends.
 *  S5. After an abort has been answered, the command that it names changes nothing any more.
 *  S6. The same holds of writes that a reservation forbids, once the command that made the reservation has ended.
 *  S7. If a lost nexus is opened again while one of its commands is still at a medium, later
 *      commands for that medium wait for it. Other units are not delayed.
 *
 * A task that is in scsi_execute is not cancelled, for a medium does not give a request back: its commands are aborted instead. A command that
 * has to wait for older ones of the task set waits there, so those need tasks of their own.
 *
 * Spec: SPC-4 (INCITS 513), SBC-3 (INCITS 514), SAM-5 (INCITS 515). */
#ifndef ORRERY_SAN_SCSI_H
#define ORRERY_SAN_SCSI_H

#include "rt/rt.h"
#include "san/scsi/scsi_wire.h"

#define SCSI_CDB_BYTES_MAX   32u
#define SCSI_SENSE_BYTES_MAX 64u
#define SCSI_UNITS_MAX       256u
#define SCSI_NAME_BYTES      256u
#define SCSI_TRANSFER_MAX    (8u << 20) /* bytes of one command: VPD page B0 says so */

/* ---- what units store their blocks in --------------------------------------------------------------------------------------------- */

/* A disk of the node, a VHD on one, ...: whatever does rt_disk_requests. `run` blocks until the request has ended and returns its error.
 * Several tasks may be in it at once. What was unmapped on a thin one reads as zeroes, to the sector. UNREACHABLE: it is to be had through other target
 * ports now. */
struct scsi_medium {
    enum rt_error (*run)(struct rt *rt, void *context, struct rt_disk_request *request,
                         rt_time deadline);
    void *context;
    struct rt_disk_info info;
    uint32_t block_bytes; /* logical: 512 or 4096 */
    bool thin;            /* unmapped blocks take no space and read as zeroes */
    /* May be NULL. Whether `run` would say UNREACHABLE now; then reservations do not change either. */
    bool (*is_elsewhere)(struct rt *rt, void *context);
};
/* A medium that is a disk as it is; the disk stays the caller's. */
struct scsi_medium scsi_medium_of_disk(struct rt *rt, struct rt_disk *disk, bool thin);

/* ---- the device -------------------------------------------------------------------------------------------------------------------- */

struct scsi_device;
struct scsi_nexus;

struct scsi_unit_options {
    uint64_t lun; /* 0 to 16383 */
    struct scsi_medium medium;
    char serial
        [37]; /* unit serial number, also in its designators; "" is derived from the device's name and the LUN */
    char product[17];
    bool read_only;
    /* The default of TAS: commands that another initiator aborts end with a status, not silently. */
    bool tells_aborted;
    const char *const *initiators; /* names that may see it; NULL: all */
    uint32_t initiator_count;
    /* For media that can come back under another LUN: identifies the file or device. The journal
     * of atomic writes is then stored under this text, and reservations under the serial number.
     * With "" both are stored under the LUN. */
    char medium_identity[64];
};

/* `name` identifies the device (its iSCSI name); reservations that survive power loss are kept in the node's store under it. */
RT_CHECKED enum rt_error scsi_device_new(struct rt *rt, const char *name, struct scsi_device **out);
/* The node's store is another one's, too, which takes the units over when this one fails: reservations without APTPL are kept there as well, under keys that begin
 * with SCSI_MIRROR. Whoever runs both nodes removes these where both have lost power. Before the first unit is added. */
#define SCSI_MIRROR "mirror/"
/* How the keys of reservations that survive a loss of power end. */
#define SCSI_RESERVATIONS "/reservations"
void scsi_device_mirror(struct scsi_device *device);
/* All nexuses are closed, and all commands and management functions have ended before. */
void scsi_device_free(struct rt *rt, struct scsi_device *device);
/* Adds a unit; nexuses there are hear of it (REPORTED LUNS DATA HAS CHANGED). IN_USE, NO_MEMORY, INVALID (also where the store's
 * reservations cannot be read), and errors of the medium, on which an atomic write may have to be ended. */
RT_CHECKED RT_BLOCKS enum rt_error scsi_unit_add(struct rt *rt, struct scsi_device *device,
                                                 const struct scsi_unit_options *options);
/* Takes it away when its commands have ended; no new ones begin meanwhile. NOT_FOUND, TIMED_OUT and CANCELLED (it stays). */
RT_CHECKED RT_BLOCKS enum rt_error scsi_unit_remove(struct rt *rt, struct scsi_device *device,
                                                    uint64_t lun, rt_time deadline);
/* The medium has grown or shrunk: CAPACITY DATA HAS CHANGED. */
void scsi_unit_resized(struct rt *rt, struct scsi_device *device, uint64_t lun,
                       const struct rt_disk_info *info);

/* A path between an initiator port and a target port. The initiator port's name as TransportIDs have it ("iqn...,i,0x..."), the target port
 * by its relative identifier. The same names meet the same registrations again. */
RT_CHECKED enum rt_error scsi_nexus_open(struct rt *rt, struct scsi_device *device,
                                         const char *initiator_port, const char *initiator_name,
                                         uint16_t target_port, struct scsi_nexus **out);
/* I_T nexus loss: its commands are aborted first. Those that still wait for scsi_execute or scsi_end may have it later. */
RT_BLOCKS void scsi_nexus_close(struct rt *rt, struct scsi_nexus *nexus);
/* The same, without waiting for commands that are at a medium (S7). */
void scsi_nexus_drop(struct rt *rt, struct scsi_nexus *nexus);

/* Says in which target port group a target port is, and what it can be used for now; whoever comes through that group hears of a change. Of
 * ports that nobody described the group has their own number, and is active/optimized. NO_MEMORY where there are too many ports. */
RT_CHECKED enum rt_error scsi_port_set(struct rt *rt, struct scsi_device *device,
                                       uint16_t target_port, uint16_t group,
                                       enum scsi_access_state state);

/* ---- commands ------------------------------------------------------------------------------------------------------------------------ */

enum scsi_attribute { SCSI_SIMPLE, SCSI_ORDERED, SCSI_HEAD_OF_QUEUE, SCSI_ACA };

/* A command; the transport's storage from begin to end. */
struct scsi_command {
    struct scsi_nexus *nexus;
    uint8_t lun[8]; /* as SAM-5 writes it, "Logical unit numbers" */
    uint64_t tag;
    enum scsi_attribute attribute;
    uint8_t cdb[SCSI_CDB_BYTES_MAX];
    uint32_t cdb_length;
    uint64_t
        in_length_max; /* what the initiator expects at most; more is made and cut by the transport */
    uint64_t out_length_max; /* what it says it sends; less than the command takes is all it gets */
    struct rt_slices out;    /* data-out, all of it, when it executes; the transport's */
    /* Results. */
    struct rt_slices in; /* data-in; released by scsi_end */
    uint64_t in_length;  /* bytes that the command has, also beyond in_length_max */
    uint8_t status;      /* enum scsi_status */
    uint8_t sense[SCSI_SENSE_BYTES_MAX];
    uint32_t sense_length;
    bool aborted;      /* task management ended it: it has no status. May turn true at any time */
    uint64_t sight;    /* the observer's own */
    void *device_part; /* the device's own */
};

/* Takes the command into its unit's task set. Where it cannot be carried out, `status` and sense say why, `*out_bytes` is 0, and only
 * scsi_end follows. Otherwise `*out_bytes` of data-out are to be collected before scsi_execute. Returns whether it goes on. */
bool scsi_begin(struct rt *rt, struct scsi_command *command, uint64_t *out_bytes);
/* Carries it out, when its turn in the task set has come. */
RT_BLOCKS void scsi_execute(struct rt *rt, struct scsi_command *command);
void scsi_end(struct rt *rt, struct scsi_command *command);

enum scsi_management {
    SCSI_ABORT_TASK,
    SCSI_ABORT_TASK_SET,
    SCSI_CLEAR_ACA,
    SCSI_CLEAR_TASK_SET,
    SCSI_LOGICAL_UNIT_RESET,
    SCSI_TARGET_RESET,
    SCSI_NEXUS_RESET,    /* all units, this nexus alone; I_T NEXUS LOSS */
    SCSI_QUERY_TASK,     /* is it in the task set? */
    SCSI_QUERY_TASK_SET, /* is any of this nexus? */
    SCSI_QUERY_EVENT,    /* does a unit attention wait? */
};
enum scsi_management_answer {
    SCSI_DONE, /* of a query: no */
    SCSI_NO_TASK,
    SCSI_NO_UNIT,
    SCSI_NOT_SUPPORTED,
    SCSI_REJECTED,
    SCSI_SUCCEEDED /* of a query: yes */
};
/* Returns when no command that it ends is in scsi_execute any more (S5); those that still collect their data are marked `aborted`. `tag` for
 * SCSI_ABORT_TASK. */
RT_BLOCKS enum scsi_management_answer scsi_manage(struct rt *rt, struct scsi_nexus *nexus,
                                                  enum scsi_management function,
                                                  const uint8_t lun[8], uint64_t tag);

/* A hard reset (SAM-5, 6.3.2), by whoever runs the device: all commands of all units end, and every nexus hears of it. Returns as scsi_manage does. */
RT_BLOCKS void scsi_device_reset(struct rt *rt, struct scsi_device *device);

/* ---- who looks on ------------------------------------------------------------------------------------------------------------------- */

/* What becomes of a command, said in the moment in which it happens: by the device, and by the transport with scsi_show. */
enum scsi_sight {
    SCSI_TAKEN,     /* the device has it */
    SCSI_WRITTEN,   /* the medium has done something that changed it */
    SCSI_EXECUTED,  /* it has its status and its data-in */
    SCSI_ANSWERED,  /* its status was handed to the network */
    SCSI_UNHEARD,   /* ... and the connection is gone: it may be sent again */
    SCSI_FORGOTTEN, /* nothing is left of it */
};
/* For tests and simulations. It changes nothing, and nobody waits for it. */
struct scsi_observer {
    void (*see)(void *context, enum scsi_sight sight, struct scsi_command *command);
    /* A PERSISTENT RESERVE OUT took effect; `list`: its parameters. Not `is_sure`: it failed, but a controller that takes
     * over may find it in the store. */
    void (*reserves)(void *context, const struct scsi_command *command, const uint8_t *list,
                     bool is_sure);
    /* Task management is done. `began` is what `clock` returned before it. A reset of the device has
     * neither nexus nor LUN. */
    void (*managed)(void *context, const struct scsi_nexus *nexus, enum scsi_management function,
                    const uint8_t *lun, uint64_t tag, int64_t began);
    int64_t (*clock)(void *context);
    /* Its controller has seized the disks, and has read the reservations from the store. */
    void (*has_taken_over)(void *context, const struct scsi_device *device);
    void *context;
};
/* Borrowed as long as the device is there; before the first nexus. */
void scsi_device_observe(struct scsi_device *device, const struct scsi_observer *observer);
void scsi_show(const struct scsi_device *device, enum scsi_sight sight,
               struct scsi_command *command);
bool scsi_is_registered(const struct scsi_device *device, uint64_t lun, uint64_t key);
/* The initiator port's name and the target port, as scsi_nexus_open had them. */
const char *scsi_nexus_ports(const struct scsi_nexus *nexus, uint16_t *target_port);

/* Asserts all invariants. */
void scsi_check(struct rt *rt, const struct scsi_device *device);

#endif
