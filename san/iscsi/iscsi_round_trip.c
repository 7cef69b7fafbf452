/* san/iscsi/iscsi_round_trip.c - measures round trips by commands that do not touch the medium. */
#include "san/iscsi/iscsi_round_trip.h"

#include "san/iscsi/iscsi_initiator_parts.h"
#include "san/iscsi/iscsi_paths_parts.h"

/* Reading the reservation takes two round trips, and so does a change. A preemption reads up to four
 * times, and unit attentions repeat commands. A registration makes up to two changes on each path. */
#define PROCEDURE_ROUND_TRIPS 16
#define ROUND_TRIPS_PER_PATH  4

void path_note_round_trip(struct rt *rt, struct path *path, const struct iscsi_command *command,
                          rt_time sent_at)
{
    const uint8_t opcode = command->cdb[0];
    const rt_time took_ns = rt_now(rt) - sent_at;
    struct iscsi_session *session = path->session;
    if (path->disk->closing) {
        return;
    }
    /* It takes two samples to raise the estimate, so that one stall is not taken for distance. Any
     * command can lower it. */
    if (opcode == SCSI_TEST_UNIT_READY || opcode == SCSI_INQUIRY ||
        opcode == SCSI_PERSISTENT_RESERVE_IN) {
        session->round_trip_ns = path->last_round_trip_ns;
        path->last_round_trip_ns = took_ns;
    }
    session->round_trip_ns = took_ns < session->round_trip_ns ? took_ns : session->round_trip_ns;
}

rt_time iscsi_disk_round_trip_ns(const struct iscsi_disk *disk)
{
    rt_time longest_ns = 0;
    for (uint32_t i = 0; i < disk->path_count; i++) {
        const struct iscsi_session *session = disk->paths[i].session;
        if (session != NULL && session->round_trip_ns > longest_ns) {
            longest_ns = session->round_trip_ns;
        }
    }
    return longest_ns;
}

rt_time iscsi_disk_deadline(struct rt *rt, const struct iscsi_disk *disk, rt_time deadline)
{
    if (disk == NULL || deadline <= rt_now(rt)) {
        return deadline;
    }
    rt_time count = PROCEDURE_ROUND_TRIPS + ROUND_TRIPS_PER_PATH * (rt_time)disk->path_count;
    rt_time needed = rt_now(rt) + count * iscsi_disk_round_trip_ns(disk);
    return needed > deadline ? needed : deadline;
}
