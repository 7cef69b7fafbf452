/* san/iscsi/iscsi_array.h - the software of a storage array's controller: disks of the node as logical units, behind an iSCSI target.
 *
 *                          the other is silent, or hands over
 *     power ──► STANDBY ────────────────────────────────────► ACTIVE ◄── power, where there is no other, or this one was active last
 *                  ▲                                            │
 *                  └────────────────────────────────────────────┘
 *                          hands over, or finds that the other has taken over
 *
 * An array has one controller, or two that see the same disks and share a store (that of the enclosure: their nodes' rt_store is the same). Both listen,
 * and both show all units; the target ports of the active one are active/optimized, those of the other in standby, and refuse what needs the medium. Who
 * is active stands in the store, and so does a sign of life of each that has a link.
 *
 *  Y1. Nobody can log in before all units are there: an initiator never sees a part of them.
 *  Y2. The store says which controller is active, and that one alone reaches the disks: each request looks there in the moment in which it goes to the
 *      disk, and so does each change or report of reservations. So one that hung, and goes on when the other has taken over, changes nothing any
 *      more, and tells nothing that is out of date. Nor does it store reservations or atomic writes. Only a controller itself
 *      writes that it is active, so none gets the disks back without loading what has changed.
 *  Y3. What a controller had given to the disks ends with its power. What one that hangs had given them may still wait in a disk that is stuck or slow, so
 *      a controller that becomes active first seizes the disks, which ends that, and the other's writes to the store that are under way.
 *  Y4. Reservations, and atomic writes that were cut short, are in the store (san/scsi/scsi.h S4, scsi_device_mirror), so they pass to the other controller.
 *      Those without APTPL end when both lose power.
 *
 * From Y2 and Y3: when a unit is to be had through the other controller, no command that came through the first takes effect any more. That is what
 * san/iscsi/iscsi_paths.h M1 asks of another path. */
#ifndef ORRERY_SAN_ISCSI_ARRAY_H
#define ORRERY_SAN_ISCSI_ARRAY_H

#include "san/iscsi/iscsi_target.h"

struct iscsi_array_unit {
    const char *disk; /* of the node */
    uint64_t lun;
    const char *const *initiators; /* names that may see it */
    uint32_t initiator_count;
};

/* Borrowed, with all that it points to, as long as the node runs. */
struct iscsi_array_settings {
    const char *name;                   /* of the target */
    const struct iscsi_portal *portals; /* of this controller, then of the other */
    uint32_t portal_count;              /* of this one */
    uint32_t other_count;               /* 0: there is no other */
    uint32_t number;                    /* 0 or 1: 0 is active at first */
    const struct iscsi_array_unit *units;
    uint32_t unit_count;
    /* As in struct iscsi_target_options. */
    uint32_t max_burst_bytes, outstanding_r2ts;
    enum iscsi_trouble (*trouble)(void *context, uint64_t lun);
    void *trouble_context;
    const struct scsi_observer *observer; /* of its device; NULL: none */
    rt_time takeover_ns; /* silence of the other after which this one takes over; 0: 3 s */
};

struct iscsi_array;

/* Begins to serve, soon. NULL: there is no memory. */
struct iscsi_array *iscsi_array_start(struct rt *rt, const struct iscsi_array_settings *settings);
/* Asks the controller to hand over to the other one: it finishes what is under way first. WRONG_STATE: it is not active, or there is no other. */
RT_CHECKED enum rt_error iscsi_array_hand_over(struct rt *rt, struct iscsi_array *array);
/* Resets the target, soon: commands under way end without an answer (scsi_device_reset). */
void iscsi_array_reset(struct rt *rt, struct iscsi_array *array);
/* Asserts the invariants of its target and its logical units. */
void iscsi_array_check(struct rt *rt, const struct iscsi_array *array);

#endif
