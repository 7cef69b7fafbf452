/* cluster/volumes/csv_backup.c - the coordinator's part in a backup.
 *
 *     FREEZE: all members redirect their I/O and quiesce their VMs ► the snapshot
 *     COPY:   VMs go on, still redirected; the LUN's allocated blocks are read from first to last
 *
 * The snapshot is kept by copy-before-write (cluster/backup/backup_copy.h), so the coordinator has
 * to see every write.
 * Without `backup_redirects` I/O stays direct: members hold their writes for the snapshot, and
 * announce each one before it begins.
 *
 * An incremental backup copies only the chunks that members report as changed (csv_changes.h).
 *
 * With a hardware snapshot, the array would copy the blocks, and Orrery does not simulate that.
 * The list of earlier backups lies outside the simulated machines, so no fault can damage it. A
 * real kernel without Hyper-V's backup service is not quiesced, so the backup holds its disks as
 * a sudden crash would have left them. */
#include "cluster/backup/backup_copy.h"
#include "cluster/volumes/csv_coordinator.h"
#include "rt/basics.h"

#define FREEZE_NS (30 * RT_S)

struct csv_copy {
    struct backup_copy chunks;
    struct csv_coordinator *coordinator;
    uint64_t serial;
    member_set frozen; /* A bit for each member that has reported its VMs frozen. */
    int64_t vms, quiesced;
    uint64_t known_from[MEMBERS_MAX]; /* Each member's csv_changes_known_from, or 0. */
};

/* ---- copying -------------------------------------------------------------------------------- */

static enum rt_error run_on_volume(void *coordinator, struct rt_disk_request *request)
{
    return csv_coordinator_run(coordinator, request);
}

static enum rt_error wait_on_volume(void *coordinator, rt_time deadline)
{
    return csv_coordinator_wait(coordinator, deadline);
}

static bool is_volume_lost(void *coordinator)
{
    return ((const struct csv_coordinator *)coordinator)->stopping;
}

void csv_backup_before_write(struct csv_coordinator *coordinator, uint64_t sector, uint64_t sectors)
{
    backup_copy_before_write(&coordinator->backup->chunks, sector, sectors);
}

/* Writes of a member that counts as frozen are refused. The snapshot no longer waits for that
 * member, which after a reboot would not know that it has to hold its writes. */
enum rt_error csv_backup_admit_write(const struct csv_session *session,
                                     const struct csv_message *request)
{
    const struct csv_copy *copy = session->coordinator->backup;
    if (copy == NULL) {
        return RT_OK;
    }
    if (copy->chunks.stage == BACKUP_PREPARING && (copy->frozen >> session->member & 1) != 0) {
        return RT_IN_USE;
    }
    csv_backup_before_write(session->coordinator, request->sector, request->sectors);
    return RT_OK;
}

/* ---- changes since the base ----------------------------------------------------------------- */

enum rt_error csv_backup_take_changes(const struct csv_session *session,
                                      const struct csv_message *request, struct csv_message *reply)
{
    struct csv_copy *copy = session->coordinator->backup;
    if (copy == NULL || copy->serial != request->serial || copy->chunks.base == NULL ||
        copy->chunks.stage != BACKUP_PREPARING) {
        return RT_NOT_FOUND;
    }
    for (uint32_t i = 0; i + 1 < request->list_count; i += 2) {
        backup_copy_add_changes(&copy->chunks,
                                (struct chunk_run){request->list[i], request->list[i + 1]});
    }
    copy->known_from[session->member] = request->incarnation;
    reply->bytes = copy->chunks.base->serial;
    return RT_OK;
}

/* Returns whether all that a member has written since the base is known (csv_changes.h T3). */
static bool is_tracked(const struct csv_copy *copy, uint32_t member)
{
    const struct csv_volume *volume = copy->coordinator->volume;
    const uint64_t first = copy->chunks.base->fenced_up_to[member] + 1;
    struct member_info info;
    members_info(volume->service->members, member, &info);
    /* Only coordinators write to a mirror. */
    const bool has_one_writer =
        !csv_has_direct_io(volume) && copy->coordinator->epoch == copy->chunks.base->epoch;
    if (info.incarnation < first || (has_one_writer && member != volume->service->self)) {
        return true;
    }
    return copy->known_from[member] != 0 &&
           (copy->known_from[member] <= first || RT_PLANTED(lost_changes_trusted));
}

/* Describes the snapshot that is taken now, and drops the base if any changes are unknown. */
static struct backup_snapshot settle_changes(struct csv_copy *copy)
{
    const struct csv_volume *volume = copy->coordinator->volume;
    const struct csv_service *service = volume->service;
    struct backup_snapshot taken = {
        .mark = {.serial = copy->serial, .epoch = copy->coordinator->epoch},
        .untracked = MEMBER_NONE};
    if (copy->chunks.base != NULL) {
        for (struct chunk_run run = {0};
             chunk_stamps_next(&volume->written, copy->chunks.base->serial, &run);) {
            backup_copy_add_changes(&copy->chunks, run);
        }
        copy->known_from[service->self] = csv_changes_known_from(volume, copy->chunks.base->serial);
    }
    for (uint32_t member = 0; member < service->member_count; member++) {
        taken.mark.fenced_up_to[member] = members_fenced_up_to(service->members, member);
        /* A forced quorum can take the serial back, after which no stamp is reliable. */
        if (copy->chunks.base != NULL &&
            (copy->serial <= copy->chunks.base->serial || !is_tracked(copy, member))) {
            RT_REACHED("an incremental backup becomes a full one");
            taken.has_lost_changes = true;
            taken.untracked = member;
            copy->chunks.base = NULL;
        }
    }
    taken.is_incremental = copy->chunks.base != NULL;
    return taken;
}

/* ---- the snapshot --------------------------------------------------------------------------- */

void csv_backup_frozen(struct csv_session *session, const struct csv_message *request)
{
    struct csv_copy *copy = session->coordinator->backup;
    if (copy != NULL && copy->serial == request->serial &&
        (copy->frozen >> session->member & 1) == 0) {
        copy->frozen |= member_set_of(session->member);
        copy->vms += (int64_t)request->vms;
        copy->quiesced += (int64_t)request->quiesced;
        csv_changed(session->coordinator->volume);
    }
}

static bool are_all_frozen(const struct csv_copy *copy)
{
    const struct csv_service *service = copy->coordinator->volume->service;
    for (uint32_t member = 0; member < service->member_count; member++) {
        struct member_info info;
        members_info(service->members, member, &info);
        if ((info.state == MEMBER_IN || info.state == MEMBER_OUT) &&
            (copy->frozen >> member & 1) == 0) {
            return false;
        }
    }
    return true;
}

/* Commits the backup's phase to the database. If the coordinator stops, its release or its
 * successor's claim resets the phase. */
RT_BLOCKS static enum rt_error set_phase(const struct csv_copy *copy, enum csv_backup_phase phase)
{
    const struct csv_coordinator *coordinator = copy->coordinator;
    struct csv_volume *volume = coordinator->volume;
    enum rt_error err = RT_WRONG_STATE;
    while (err == RT_WRONG_STATE || err == RT_TIMED_OUT) {
        struct csv_role next = volume->role;
        if (coordinator->stopping || next.epoch != coordinator->epoch) {
            RT_REACHED("a backup loses its coordinator");
            return RT_RESET;
        }
        next.backup = phase;
        next.backup_serial = copy->serial;
        err = csv_role_commit(volume, &next, rt_now(volume->rt) + CSV_STEP_NS);
    }
    return err;
}

/* Has all members quiesce their VMs, waits for running writes, flushes, and takes the backup's
 * snapshot. The waits time out after FREEZE_NS in total. */
RT_BLOCKS static enum rt_error take_snapshot(struct csv_copy *copy)
{
    struct csv_coordinator *coordinator = copy->coordinator;
    struct rt *rt = coordinator->volume->rt;
    struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
    rt_time began = rt_now(rt);
    enum rt_error err = set_phase(copy, CSV_BACKUP_FREEZE);
    while (err == RT_OK && !are_all_frozen(copy)) {
        err = csv_coordinator_wait(coordinator, began + FREEZE_NS);
    }
    backup_copy_set_stage(&copy->chunks, BACKUP_SNAPSHOT);
    while (err == RT_OK && coordinator->writes > 0) {
        err = csv_coordinator_wait(coordinator, began + FREEZE_NS);
    }
    err = err != RT_OK ? err : csv_coordinator_run(coordinator, &flush);
    err = err != RT_OK ? err : rt_sleep_until(rt, rt_now(rt) + copy->chunks.order->snapshot_ns);
    if (err == RT_OK) {
        RT_ASSERT(rt, coordinator->writes == 0 || copy->chunks.err != RT_OK);
        const struct backup_snapshot taken = settle_changes(copy);
        copy->chunks.order->snapshot(copy->chunks.order->context, &taken);
        csv_record(coordinator->volume, CSV_RECORD_SNAPSHOT, NULL,
                   RECORD_VALUES(volume_snapshot, .vms = copy->vms, .quiesced = copy->quiesced,
                                 .time = rt_now(rt) - began));
    }
    return err;
}

/* Takes the snapshot and copies it. The last commit proves that no other coordinator has written
 * while the copy was read. */
RT_BLOCKS static enum rt_error back_up(struct csv_copy *copy)
{
    enum rt_error err = take_snapshot(copy);
    if (err == RT_OK && !copy->chunks.order->by_array) {
        backup_copy_set_stage(&copy->chunks, BACKUP_COPYING);
        err = set_phase(copy, CSV_BACKUP_COPY);
        if (err == RT_OK) {
            backup_copy_all(&copy->chunks);
        }
    }
    err = err != RT_OK ? err : copy->chunks.err;
    backup_copy_set_stage(&copy->chunks, BACKUP_OVER);
    enum rt_error ended = set_phase(copy, CSV_NO_BACKUP);
    backup_copy_close(&copy->chunks);
    return err != RT_OK ? err : ended;
}

bool csv_coordinates(const struct csv_service *service, uint32_t number)
{
    return service->volumes[number].mounted != NULL;
}

enum rt_error csv_backup(struct csv_service *service, uint32_t number,
                         const struct backup_order *order)
{
    struct csv_volume *volume = &service->volumes[number];
    while (volume->mounted != NULL && volume->mounted->backup != NULL) {
        /* The wait ends with the earlier backup, or when the volume is unmounted. */
        enum rt_error err = rt_wait(service->rt, &volume->changed, RT_FOREVER);
        if (err != RT_OK) {
            return err;
        }
    }

    struct csv_coordinator *coordinator = volume->mounted;
    if (coordinator == NULL) {
        return RT_RESET;
    }

    const struct backup_source source = {.info = &coordinator->medium.info,
                                         .run = run_on_volume,
                                         .wait = wait_on_volume,
                                         .is_lost = is_volume_lost,
                                         .context = coordinator};
    struct csv_copy copy = {.coordinator = coordinator, .serial = volume->role.backup_serial + 1};
    if (!backup_copy_init(&copy.chunks, service->rt, &source, order)) {
        return RT_NO_MEMORY;
    }

    coordinator->backup = &copy;
    coordinator->users++;
    enum rt_error err = back_up(&copy);
    coordinator->users--;
    coordinator->backup = NULL;
    csv_changed(volume);
    return err;
}
