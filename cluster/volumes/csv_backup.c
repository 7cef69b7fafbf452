/* cluster/volumes/csv_backup.c - the coordinator's part in a backup.
 *
 *     FREEZE: all members redirect their I/O and quiesce their VMs ► the snapshot
 *     COPY:   VMs go on, still redirected; the LUN's allocated blocks are read from first to last
 *
 * The snapshot is kept by copy-before-write: a chunk that is about to be overwritten goes to the
 * backup first, out of its turn. That is why the coordinator has to see every write.
 * Without `backup_redirects` I/O stays direct: members hold their writes for the snapshot, and
 * announce each one before it begins.
 *
 * An incremental backup copies only the chunks that members report as changed (csv_changes.h). */
#include "cluster/base/tasks.h"
#include "cluster/volumes/csv_coordinator.h"

#define FREEZE_NS (30 * CSV_SECOND_NS)

enum stage { STAGE_FREEZING, STAGE_SNAPSHOT, STAGE_COPYING, STAGE_OVER };

/* A chunk that a task is reading. */
struct reading {
    struct reading *next;
    uint64_t chunk;
};

struct csv_copy {
    struct csv_coordinator *coordinator;
    const struct csv_backup_order *order;
    uint64_t serial;
    enum stage stage;
    enum rt_error err; /* the first failure to read */
    uint32_t frozen;   /* A bit for each member that has reported its VMs frozen. */
    int64_t vms, quiesced;
    uint32_t writers; /* The number of tasks in csv_backup_before_write. */
    struct reading *readings;
    struct rt_condition progress;
    const struct csv_backup_mark *base; /* NULL in a full backup. */
    uint64_t known_from[MEMBERS_MAX];   /* Each member's csv_changes_known_from, or 0. */
    uint8_t *changed; /* With a base: a bit for each chunk, after those of `saved`. */
    uint64_t chunk_count;
    uint8_t saved[]; /* a bit for each chunk */
};

/* ---- copying -------------------------------------------------------------------------------- */

static bool is_saved(const struct csv_copy *copy, uint64_t chunk)
{
    return (copy->saved[chunk / 8] >> chunk % 8 & 1) != 0;
}

static void mark_saved(struct csv_copy *copy, uint64_t chunk)
{
    copy->saved[chunk / 8] |= (uint8_t)(1u << chunk % 8);
}

static bool is_being_read(const struct csv_copy *copy, uint64_t chunk)
{
    const struct reading *reading = copy->readings;
    while (reading != NULL && reading->chunk != chunk) {
        reading = reading->next;
    }
    return reading != NULL;
}

static struct rt_disk_request request_for(const struct csv_copy *copy, enum rt_disk_op op,
                                          uint64_t chunk, uint64_t end)
{
    uint64_t sector = chunk * CSV_CHUNK_SECTORS;
    uint64_t last = csv_min(end * CSV_CHUNK_SECTORS, copy->coordinator->medium.info.sectors);
    return (struct rt_disk_request){.op = op, .sector = sector, .sectors = last - sector};
}

/* Copies a chunk of the volume to the backup, unless it is saved already. Waits first if another
 * task is reading it. */
RT_BLOCKS static enum rt_error save_chunk(struct csv_copy *copy, uint64_t chunk)
{
    struct rt *rt = copy->coordinator->volume->rt;
    enum rt_error err = RT_OK;
    while (is_being_read(copy, chunk) && err == RT_OK) {
        /* The wait ends with the other task's read of this chunk. */
        err = rt_wait(rt, &copy->progress, RT_FOREVER);
    }
    if (err != RT_OK || is_saved(copy, chunk)) {
        return err;
    }
    struct rt_disk_request read = request_for(copy, RT_DISK_READ, chunk, chunk + 1);
    struct reading reading = {copy->readings, chunk};
    copy->readings = &reading;
    err = csv_coordinator_run(copy->coordinator, &read);
    if (err == RT_OK && !is_saved(copy, chunk)) {
        err = copy->order->store(copy->order->context, read.sector, &read.slices);
        mark_saved(copy, chunk);
    }
    rt_release_all(rt, &read.slices);
    struct reading **at = &copy->readings;
    while (*at != &reading) {
        at = &(*at)->next;
    }
    *at = reading.next;
    RT_ASSERT(rt, !is_being_read(copy, chunk)); /* a second read might see the next write */
    rt_signal_all(rt, &copy->progress);
    return err;
}

/* Chunks that one or several tasks save in their order. */
struct range {
    struct csv_copy *copy;
    uint64_t next, end;
    rt_time pace_ns;      /* The minimum time that a task spends on each chunk with data. */
    uint64_t known_until; /* the last block status holds for the chunks before this one */
    bool has_data;
    uint32_t helpers;
};

/* Saves the next chunk of the range. A failure ends the backup, but fails no guest's write.
 * Returns when the task may continue under the rate limit, or 0. */
RT_BLOCKS static rt_time save_next(struct range *range)
{
    struct csv_copy *copy = range->copy;
    const uint64_t chunk = range->next++;
    struct rt *rt = copy->coordinator->volume->rt;
    bool has_data = range->has_data;
    rt_time next = 0;
    enum rt_error err = copy->coordinator->stopping ? RT_RESET : RT_OK;
    if (err == RT_OK && chunk >= range->known_until &&
        (range->pace_ns > 0 || !is_saved(copy, chunk))) {
        struct rt_disk_request status = request_for(copy, RT_DISK_BLOCK_STATUS, chunk, range->end);
        err = csv_coordinator_run(copy->coordinator, &status);
        const uint64_t until = chunk + status.allocated_sectors / CSV_CHUNK_SECTORS;
        has_data = status.allocated || until == chunk;
        if (until >= range->known_until) {
            range->known_until = until;
            range->has_data = has_data;
        }
    }
    if (err == RT_OK && has_data) {
        next = range->pace_ns > 0 ? rt_now(rt) + range->pace_ns : 0;
        err = save_chunk(copy, chunk);
    } else if (err == RT_OK && copy->base != NULL && !is_saved(copy, chunk)) {
        copy->order->clear(copy->order->context, chunk);
    }
    mark_saved(copy, chunk);
    copy->err = copy->err != RT_OK ? copy->err : err;
    return err == RT_OK ? next : 0;
}

static bool is_needed(const struct csv_copy *copy, uint64_t chunk)
{
    return copy->base == NULL || (copy->changed[chunk / 8] >> chunk % 8 & 1) != 0 ||
           (!RT_PLANTED(earlier_changes_skipped) &&
            copy->order->base_lacks(copy->order->context, chunk));
}

/* Skips the chunks that the backup does not need, and returns whether there is one to save. */
static bool has_more(struct range *range)
{
    while (range->next < range->end && !is_needed(range->copy, range->next)) {
        range->next++;
    }
    return range->next < range->end && range->copy->err == RT_OK;
}

/* Backs up the remaining chunks of a range, which other tasks may share, at the range's rate. The
 * first error is left in `copy->err`. */
RT_BLOCKS static void copy_range(struct rt *rt, struct range *range)
{
    struct csv_copy *copy = range->copy;
    while (has_more(range)) {
        rt_copy_begin(rt);
        const rt_time next = has_more(range) ? save_next(range) : 0;
        if (copy->order->send != NULL && copy->err == RT_OK && (next > 0 || range->pace_ns == 0)) {
            const enum rt_error sent = copy->order->send(copy->order->context);
            copy->err = copy->err != RT_OK ? copy->err : sent;
        }
        const rt_time rest_ns = rt_copy_pass(rt);
        const rt_time rested = rt_now(rt) + rest_ns;
        enum rt_error err = RT_OK;
        while (err == RT_OK && rest_ns > 0 &&
               rt_now(rt) < rested) { /* the volume may have to move */
            err = csv_coordinator_wait(copy->coordinator, rested);
        }
        err = err == RT_TIMED_OUT ? RT_OK : err;
        err = err == RT_OK && next > 0 ? rt_sleep_until(rt, next) : err;
        copy->err = copy->err != RT_OK ? copy->err : err;
    }
}

/* Runs an additional task that copies chunks of the range, and signals when it is done. */
RT_BLOCKS static void help(struct rt *rt, void *context)
{
    struct range *range = context;
    copy_range(rt, range);
    range->helpers--;
    rt_signal_all(rt, &range->copy->progress);
}

/* Backs up all chunks at the order's rate, with up to `depth` tasks, and waits for them. The result
 * is left in `copy->err`. */
RT_BLOCKS static void copy_all(struct csv_copy *copy)
{
    struct rt *rt = copy->coordinator->volume->rt;
    const uint64_t rate = copy->order->bytes_per_second;
    struct range range = {.copy = copy, .end = copy->chunk_count};
    while (range.helpers + 1 < copy->order->depth && spawn_detached(rt, "backup", help, &range)) {
        range.helpers++;
    }
    if (rate > 0) {
        range.pace_ns =
            (rt_time)((range.helpers + 1) * CSV_CHUNK_SECTORS * 512 * CSV_SECOND_NS / rate);
    }
    copy_range(rt, &range);
    while (range.helpers > 0) {
        /* Each helper ends with the range, or at the first failure. */
        enum rt_error waited = rt_wait(rt, &copy->progress, RT_FOREVER);
        RT_ASSERT(rt, waited == RT_OK);
    }
}

void csv_backup_before_write(struct csv_coordinator *coordinator, uint64_t sector, uint64_t sectors)
{
    struct csv_copy *copy = coordinator->backup;
    struct rt *rt = coordinator->volume->rt;
    copy->writers++;
    while (copy->stage == STAGE_SNAPSHOT && copy->err == RT_OK) {
        /* The wait ends when the snapshot is taken or the backup fails. */
        if (rt_wait(rt, &copy->progress, RT_FOREVER) != RT_OK) {
            copy->err = RT_CANCELLED;
        }
    }
    if (copy->stage == STAGE_COPYING && !RT_PLANTED(snapshot_overwritten)) {
        RT_REACHED("a write arrives while a backup copies");
        uint64_t end = (sector + sectors + CSV_CHUNK_SECTORS - 1) / CSV_CHUNK_SECTORS;
        struct range range = {.copy = copy,
                              .next = sector / CSV_CHUNK_SECTORS,
                              .end = csv_min(end, copy->chunk_count)};
        while (has_more(&range)) {
            (void)save_next(&range);
        }
    }
    RT_ASSERT(rt, copy->stage != STAGE_SNAPSHOT || copy->err != RT_OK);
    if (--copy->writers == 0 && copy->stage == STAGE_OVER) {
        rt_signal_all(rt, &copy->progress);
    }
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
    if (copy->stage == STAGE_FREEZING && (copy->frozen >> session->member & 1) != 0) {
        return RT_IN_USE;
    }
    csv_backup_before_write(session->coordinator, request->sector, request->sectors);
    return RT_OK;
}

/* ---- changes since the base ----------------------------------------------------------------- */

static void mark_changed(struct csv_copy *copy, struct csv_chunks run)
{
    for (uint64_t at = run.first; at < copy->chunk_count && at - run.first < run.count; at++) {
        copy->changed[at / 8] |= (uint8_t)(1u << at % 8);
    }
}

enum rt_error csv_backup_take_changes(const struct csv_session *session,
                                      const struct csv_message *request, struct csv_message *reply)
{
    struct csv_copy *copy = session->coordinator->backup;
    if (copy == NULL || copy->serial != request->serial || copy->base == NULL ||
        copy->stage != STAGE_FREEZING) {
        return RT_NOT_FOUND;
    }
    for (uint32_t i = 0; i + 1 < request->list_count; i += 2) {
        mark_changed(copy, (struct csv_chunks){request->list[i], request->list[i + 1]});
    }
    copy->known_from[session->member] = request->incarnation;
    reply->bytes = copy->base->serial;
    return RT_OK;
}

/* Returns whether all that a member has written since the base is known (csv_changes.h T3). */
static bool is_tracked(const struct csv_copy *copy, uint32_t member)
{
    const struct csv_volume *volume = copy->coordinator->volume;
    const uint64_t first = copy->base->fenced_up_to[member] + 1;
    struct member_info info;
    members_info(volume->service->members, member, &info);
    /* Only coordinators write to a mirror. */
    const bool has_one_writer =
        !csv_has_direct_io(volume) && copy->coordinator->epoch == copy->base->epoch;
    if (info.incarnation < first || (has_one_writer && member != volume->service->self)) {
        return true;
    }
    return copy->known_from[member] != 0 &&
           (copy->known_from[member] <= first || RT_PLANTED(lost_changes_trusted));
}

/* Describes the snapshot that is taken now, and drops the base if any changes are unknown. */
static struct csv_snapshot settle_changes(struct csv_copy *copy)
{
    const struct csv_volume *volume = copy->coordinator->volume;
    const struct csv_service *service = volume->service;
    struct csv_snapshot taken = {
        .mark = {.serial = copy->serial, .epoch = copy->coordinator->epoch},
        .untracked = MEMBER_NONE};
    if (copy->base != NULL) {
        for (struct csv_chunks run = {0}; csv_changes_next(volume, copy->base->serial, &run);) {
            mark_changed(copy, run);
        }
        copy->known_from[service->self] = csv_changes_known_from(volume, copy->base->serial);
    }
    for (uint32_t member = 0; member < service->member_count; member++) {
        taken.mark.fenced_up_to[member] = members_fenced_up_to(service->members, member);
        /* A forced quorum can take the serial back, after which no stamp is reliable. */
        if (copy->base != NULL &&
            (copy->serial <= copy->base->serial || !is_tracked(copy, member))) {
            RT_REACHED("an incremental backup becomes a full one");
            taken.untracked = member;
            copy->base = NULL;
        }
    }
    taken.is_incremental = copy->base != NULL;
    return taken;
}

/* ---- the snapshot --------------------------------------------------------------------------- */

void csv_backup_frozen(struct csv_session *session, const struct csv_message *request)
{
    struct csv_copy *copy = session->coordinator->backup;
    if (copy != NULL && copy->serial == request->serial &&
        (copy->frozen >> session->member & 1) == 0) {
        copy->frozen |= 1u << session->member;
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

static void set_stage(struct csv_copy *copy, enum stage stage)
{
    copy->stage = stage;
    rt_signal_all(copy->coordinator->volume->rt, &copy->progress);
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
    set_stage(copy, STAGE_SNAPSHOT);
    while (err == RT_OK && coordinator->writes > 0) {
        err = csv_coordinator_wait(coordinator, began + FREEZE_NS);
    }
    err = err != RT_OK ? err : csv_coordinator_run(coordinator, &flush);
    err = err != RT_OK ? err : rt_sleep_until(rt, rt_now(rt) + copy->order->snapshot_ns);
    if (err == RT_OK) {
        RT_ASSERT(rt, coordinator->writes == 0 || copy->err != RT_OK);
        const struct csv_snapshot taken = settle_changes(copy);
        copy->order->snapshot(copy->order->context, &taken);
        csv_record(coordinator->volume, CSV_RECORD_SNAPSHOT, NULL,
                   (struct csv_values){{copy->vms, copy->quiesced, rt_now(rt) - began}});
    }
    return err;
}

/* Takes the snapshot and copies it. The last commit proves that no other coordinator has written
 * while the copy was read. */
RT_BLOCKS static enum rt_error back_up(struct csv_copy *copy)
{
    struct rt *rt = copy->coordinator->volume->rt;
    enum rt_error err = take_snapshot(copy);
    if (err == RT_OK && !copy->order->by_array) {
        set_stage(copy, STAGE_COPYING);
        err = set_phase(copy, CSV_BACKUP_COPY);
        if (err == RT_OK) {
            copy_all(copy);
        }
    }
    err = err != RT_OK ? err : copy->err;
    set_stage(copy, STAGE_OVER);
    enum rt_error ended = set_phase(copy, CSV_NO_BACKUP);
    while (copy->writers > 0) {
        /* Each writer leaves once its chunk is saved, or it sees that the backup is over. */
        enum rt_error waited = rt_wait(rt, &copy->progress, RT_FOREVER);
        RT_ASSERT(rt, waited == RT_OK);
    }
    return err != RT_OK ? err : ended;
}

bool csv_coordinates(const struct csv_service *service, uint32_t number)
{
    return service->volumes[number].mounted != NULL;
}

enum rt_error csv_backup(struct csv_service *service, uint32_t number,
                         const struct csv_backup_order *order)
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
    uint64_t chunks =
        (coordinator->medium.info.sectors + CSV_CHUNK_SECTORS - 1) / CSV_CHUNK_SECTORS;
    const struct csv_backup_mark *base = order->find_base(order->context);
    const size_t map_bytes = (chunks / 8) + 1;
    struct csv_copy *copy =
        rt_alloc(service->rt, sizeof *copy + ((base != NULL ? 2 : 1) * map_bytes));
    if (copy == NULL) {
        return RT_NO_MEMORY;
    }
    *copy = (struct csv_copy){.coordinator = coordinator,
                              .order = order,
                              .serial = volume->role.backup_serial + 1,
                              .base = base,
                              .changed = copy->saved + map_bytes,
                              .chunk_count = chunks};
    coordinator->backup = copy;
    coordinator->users++;
    enum rt_error err = back_up(copy);
    coordinator->users--;
    coordinator->backup = NULL;
    rt_free(service->rt, copy);
    csv_changed(volume);
    return err;
}
