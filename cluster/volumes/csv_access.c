/* cluster/volumes/csv_access.c - how one node reaches the blocks of one volume.
 *
 *                 path lost, administrator, backup
 *      DIRECT ─────────────► PAUSED ─────────────► REDIRECTED
 *             ◄─────────────        ◄─────────────
 *
 * Every change goes through PAUSED, where requests are held until none is in progress or in
 * doubt (C3). A direct request in doubt is ended by a new registration, which settles the paths,
 * or by the coordinator, which preempts the key. A redirected one is ended by a new link or
 * epoch. */
#include "cluster/base/requests.h"
#include "cluster/storage/storage_service.h"
#include "cluster/volumes/csv_parts.h"
#include "rt/basics.h"

/* Long enough for a session that was only reset to come back. */
#define PATH_GRACE_NS (RT_S / 4)

/* ---- the path ------------------------------------------------------------------------------- */

/* Sets the state of this node's path to the volume, and wakes the tasks that depend on it. A lost
 * path also gives up the LUN. */
static void set_path(struct csv_volume *volume, enum csv_path path)
{
    if (volume->path == path) {
        return;
    }
    volume->path = path;
    if (path == CSV_PATH_LOST) {
        rt_lacks(volume->rt, csv_own_thing(volume, RT_ASPECT_PATH));
    } else {
        rt_regains(volume->rt, csv_own_thing(volume, RT_ASPECT_PATH));
    }
    if (path == CSV_PATH_LOST && volume->lun != NULL) {
        lun_give_up(volume->rt, volume->lun);
    }
    csv_changed(volume);
    csv_roles_wake(volume->service);
}

void csv_medium_paths_changed(struct csv_service *service, uint32_t number, bool is_cut_off)
{
    struct csv_volume *volume = &service->volumes[number];
    set_path(volume, is_cut_off ? CSV_PATH_LOST : CSV_PATH_UP);
    csv_link_review(volume);
    csv_changed(volume);
}

/* Tracks whether this node has a path to the LUN. Nobody waits for this task. */
void csv_path_task(struct rt *rt, void *context)
{
    struct csv_volume *volume = context;
    if (volume->lun == NULL) {
        /* This task only watches the path: each wait ends when that comes or goes. */
        set_path(volume, csv_is_on_lun(volume) ? CSV_PATH_LOST : CSV_PATH_UP);
        return;
    }
    for (rt_time grace_ns = CSV_STEP_NS;; grace_ns = PATH_GRACE_NS) {
        enum rt_error err = lun_await_reachable(rt, volume->lun, true, rt_now(rt) + grace_ns);
        if (err == RT_TIMED_OUT) {
            RT_REACHED("the path to a volume times out");
            set_path(volume, CSV_PATH_LOST);
            err = lun_await_reachable(rt, volume->lun, true, RT_FOREVER);
        }
        if (err == RT_OK) {
            set_path(volume, CSV_PATH_UP);
            err = lun_await_reachable(rt, volume->lun, false, RT_FOREVER);
        }
        if (err != RT_OK) {
            return;
        }
    }
}

/* ---- records -------------------------------------------------------------------------------- */

static void record_carried(struct csv_volume *volume)
{
    struct csv_tally *tally = &volume->access.carried;
    if (tally->requests > 0) {
        csv_record(volume, CSV_RECORD_CARRIED, NULL,
                   RECORD_VALUES(volume_carried, .requests = tally->requests, .bytes = tally->bytes,
                                 .time = tally->busy_ns));
    }
    *tally = (struct csv_tally){.since = rt_now(volume->rt)};
}

/* Returns the event to log for a change of access. A backup and maintenance are routine and log
 * none, but the end of earlier trouble is still reported. */
static enum csv_event event_of(const struct csv_access *before, enum csv_state state,
                               enum csv_reason reason)
{
    enum csv_event resumed = before->reported_trouble ? CSV_EVENT_RESUMED : CSV_NO_EVENT;
    if (state == before->state && (reason == before->reason || state != CSV_REDIRECTED)) {
        return CSV_NO_EVENT;
    }
    switch (state) {
    case CSV_DIRECT:
        return resumed;
    case CSV_REDIRECTED:
        if (reason == CSV_BACKUP) {
            return CSV_NO_EVENT;
        }
        if (reason == CSV_MIRROR || reason == CSV_FILE_SYSTEM) {
            return resumed;
        }
        return reason == CSV_NO_PATH ? CSV_EVENT_REDIRECTED : CSV_EVENT_REDIRECTED_BY_ORDER;
    case CSV_PAUSED:
        return CSV_EVENT_PAUSED;
    case CSV_OFFLINE:
        return CSV_EVENT_OFFLINE;
    default:
        return CSV_NO_EVENT;
    }
}

/* Records the volume's access state and wakes the task that watches VMs, if the state, its reason
 * or the link for redirected I/O has changed. */
static void publish(struct csv_volume *volume, enum csv_state state, enum csv_reason reason)
{
    struct csv_access *access = &volume->access;
    bool redirected = state == CSV_REDIRECTED;
    if (state == access->state && reason == access->reason &&
        (!redirected || access->recorded_serial == access->link_serial)) {
        return;
    }
    enum csv_event event = event_of(access, state, reason);
    if (event != CSV_NO_EVENT) {
        access->reported_trouble = event != CSV_EVENT_RESUMED;
    }
    if (state == CSV_PAUSED || state == CSV_OFFLINE) {
        csv_miss_volume(volume);
    } else if (reason == CSV_NO_PATH) {
        rt_misses(volume->rt, csv_own_thing(volume, RT_ASPECT_PATH), 0);
    }
    record_carried(volume);
    csv_record(volume, CSV_RECORD_ACCESS, NULL,
               RECORD_VALUES(volume_access, .state = state, .reason = reason, .event = event,
                             .through = redirected ? (int64_t)volume->link.member : -1,
                             .address = redirected ? csv_link_address(&volume->link) : 0));
    access->state = state;
    access->reason = reason;
    access->recorded_serial = access->link_serial;
    csv_watch_wake(volume->service, false);
}

/* ---- choosing direct or redirected I/O ------------------------------------------------------ */

/* Switches the volume's I/O to direct, redirected or paused. Every change must be to or from
 * paused, and no request may be running when I/O resumes. */
static void set_way(struct csv_volume *volume, enum csv_state way)
{
    if (volume->access.way != way) {
        const struct csv_access *access = &volume->access;
        RT_ASSERT(volume->rt, way == CSV_PAUSED || access->way == CSV_PAUSED); /* C3 */
        RT_ASSERT(volume->rt, way == CSV_PAUSED || access->running == 0);      /* C3 */
        volume->access.way = way;
        if (way != CSV_PAUSED) {
            rt_regains(volume->rt, csv_own_thing(volume, RT_ASPECT_ACCESS));
        }
        volume->access.last_open = way != CSV_PAUSED ? way : access->last_open;
        volume->access.changes += way != CSV_PAUSED;
        volume->access.paused_at = rt_now(volume->rt);
        csv_changed(volume);
    }
}

struct wanted_access {
    enum csv_state state;
    enum csv_reason reason;
};

/* Returns the access mode that this node should use, and why. If a backup redirects, so do the
 * coordinator's own VMs, because the backup must see each write. */
static struct wanted_access wanted_access_of(const struct csv_volume *volume)
{
    const struct csv_role *role = &volume->role;
    bool coordinates = role->key != 0 && fence_key_member(role->key) == volume->service->self;
    if ((role->modes & CSV_MODE_MAINTENANCE) != 0 &&
        (volume->is_vacated || !volume->settings->maintenance_stops)) {
        return (struct wanted_access){CSV_MAINTENANCE, CSV_ADMINISTRATOR};
    }
    if (csv_has_failed(role)) {
        return (struct wanted_access){CSV_PAUSED,
                                      volume->path == CSV_PATH_UP ? CSV_FAILED : CSV_NO_PATH};
    }
    if (volume->path != CSV_PATH_UP && csv_is_on_lun(volume)) {
        return (struct wanted_access){CSV_REDIRECTED, CSV_NO_PATH};
    }
    if (volume->service->is_isolated) {
        return (struct wanted_access){CSV_PAUSED, CSV_NO_QUORUM};
    }
    if (volume->kind->direct != NULL) {
        return (struct wanted_access){CSV_DIRECT, CSV_NO_REASON};
    }
    if (!csv_is_on_lun(volume)) {
        return (struct wanted_access){CSV_REDIRECTED, CSV_MIRROR};
    }
    if (role->backup != CSV_NO_BACKUP && volume->settings->backup_redirects) {
        return (struct wanted_access){CSV_REDIRECTED, CSV_BACKUP};
    }
    if ((role->modes & CSV_MODE_REDIRECTED) != 0 && !coordinates) {
        return (struct wanted_access){CSV_REDIRECTED, CSV_ADMINISTRATOR};
    }
    if (volume->settings->always_redirects && !coordinates) {
        return (struct wanted_access){CSV_REDIRECTED, CSV_FILE_SYSTEM};
    }
    if (volume->settings->needs_coordinator && !volume->link.up) {
        return (struct wanted_access){CSV_PAUSED, CSV_NO_COORDINATOR};
    }
    return (struct wanted_access){CSV_DIRECT, CSV_NO_REASON};
}

/* Returns the key for direct I/O, or 0 if there is none now. */
static uint64_t direct_key(const struct csv_volume *volume)
{
    return volume->kind->direct != NULL ? volume->kind->direct->key(volume->medium)
                                        : csv_key(volume);
}

static bool way_works(const struct csv_volume *volume, enum csv_state way)
{
    const struct csv_access *access = &volume->access;
    if (way == CSV_DIRECT) {
        return access->key == direct_key(volume);
    }
    return way == CSV_REDIRECTED && volume->link.up && access->link_serial == volume->link.serial;
}

/* Asks the coordinator to preempt the key under which requests are in doubt. */
RT_BLOCKS static void have_key_preempted(struct csv_volume *volume)
{
    struct csv_hold hold = {.volume = volume, .deadline = rt_now(volume->rt) + 2 * CSV_STEP_NS};
    struct csv_message request = {.op = CSV_FENCE, .key = volume->access.key}, reply;
    if (csv_call_once(&hold, &request, &reply) == RT_OK && reply.error == RT_OK) {
        volume->access.direct_in_doubt = false;
        lun_preempted(volume->rt, volume->lun);
        csv_changed(volume);
    }
    csv_message_release(volume->rt, &reply);
}

/* Resumes I/O in the mode `way` if that is possible and nothing is in doubt. No request may be
 * in progress. */
static void try_to_open(struct csv_volume *volume, enum csv_state way)
{
    struct csv_access *access = &volume->access;
    const struct csv_link *link = &volume->link;
    uint64_t key = direct_key(volume);
    RT_ASSERT(volume->rt, access->way == CSV_PAUSED && access->running == 0); /* C3 */
    if (key > access->key || RT_PLANTED(redirected_without_fence)) {
        access->direct_in_doubt = false;
    }
    if ((link->up && link->serial != access->link_serial) || volume->role.key == 0 ||
        volume->role.epoch != access->link_epoch || RT_PLANTED(direct_while_redirected)) {
        access->redirected_in_doubt = false;
    }
    if (access->direct_in_doubt || access->redirected_in_doubt) {
        RT_REACHED("requests in doubt keep a volume closed");
        return;
    }
    if (way == CSV_DIRECT && key != 0) {
        access->key = key;
        set_way(volume, way);
    } else if (way == CSV_REDIRECTED && link->up && (link->local == NULL || key != 0)) {
        access->link_serial = link->serial;
        access->link_epoch = link->epoch;
        set_way(volume, way);
    }
}

/* Whether the pause only waits for slow requests on a way that still works. */
static bool is_draining(const struct csv_volume *volume, struct wanted_access wanted)
{
    const struct csv_access *access = &volume->access;
    bool is_routine = wanted.state == CSV_DIRECT || wanted.reason == CSV_BACKUP ||
                      wanted.reason == CSV_ADMINISTRATOR;
    return is_routine && access->running > 0 && !access->direct_in_doubt &&
           !access->redirected_in_doubt && way_works(volume, access->last_open);
}

/* Records a paused volume's state, unless the pause is merely a brief change of mode. Returns
 * when to check again. */
static rt_time publish_pause(struct csv_volume *volume, struct wanted_access wanted)
{
    const struct csv_access *access = &volume->access;
    rt_time now = rt_now(volume->rt), paused_ns = now - access->paused_at;
    enum csv_reason reason = volume->link.up ? CSV_NO_REGISTRATION : CSV_NO_COORDINATOR;
    reason = wanted.reason == CSV_NO_PATH || wanted.state == CSV_PAUSED ? wanted.reason : reason;
    if (wanted.reason == CSV_MIRROR || (wanted.state == CSV_DIRECT && !csv_is_on_lun(volume))) {
        reason = volume->kind->trouble(volume->medium);
        reason = reason != CSV_NO_REASON ? reason : CSV_NO_COORDINATOR;
    }
    bool lacks_coordinator =
        wanted.state == CSV_PAUSED || (!volume->link.up && wanted.reason == CSV_NO_PATH);
    if (wanted.state == CSV_MAINTENANCE) {
        publish(volume, wanted.state, wanted.reason);
        volume->access.paused_at = now;
    } else if (is_draining(volume, wanted)) {
        if (paused_ns >= RT_S) {
            publish(volume, CSV_PAUSED, CSV_SLOW_REQUESTS);
            volume->access.paused_at = now;
        }
    } else if (paused_ns >= volume->settings->pause_after_ns) {
        publish(volume, CSV_OFFLINE, reason);
    } else if (access->state != CSV_UNAVAILABLE && (lacks_coordinator || paused_ns >= RT_S)) {
        publish(volume, CSV_PAUSED, reason);
    }
    return now + RT_S;
}

/* Does the routine work while I/O is not paused: records state and traffic, starts a backup's
 * freeze, and gives back the maps of closed files. Returns when to call it again, or RT_FOREVER. */
RT_BLOCKS static rt_time tend_open_way(struct csv_volume *volume, struct wanted_access wanted)
{
    publish(volume, wanted.state, wanted.reason);
    if (volume->role.backup == CSV_BACKUP_FREEZE &&
        volume->frozen_for != volume->role.backup_serial &&
        spawn_detached(volume->rt, "volume freeze", csv_freeze_task, volume)) {
        volume->frozen_for = volume->role.backup_serial;
    }
    csv_files_return(volume);
    if (wanted.state != CSV_REDIRECTED) {
        return RT_FOREVER;
    }
    if (rt_now(volume->rt) - volume->access.carried.since >= RT_S) {
        record_carried(volume);
    }
    return volume->access.carried.since + RT_S;
}

/* Takes one step towards the wanted access mode. Returns when to run again. */
RT_BLOCKS static rt_time steer(struct csv_volume *volume)
{
    struct rt *rt = volume->rt;
    struct csv_access *access = &volume->access;
    if (volume->service->incarnation == 0 || volume->path == CSV_PATH_UNKNOWN) {
        return RT_FOREVER;
    }

    if (access->paused_at == 0) {
        access->paused_at = rt_now(rt);
    }

    /* Redirected I/O goes on while the node registers. */
    if (wanted_access_of(volume).state == CSV_DIRECT && csv_is_on_lun(volume) &&
        lun_register(rt, volume->lun, rt_now(rt) + CSV_STEP_NS) != RT_OK &&
        way_works(volume, access->way)) {
        return rt_now(rt) + RT_S;
    }

    struct wanted_access wanted = wanted_access_of(volume);
    if (access->way == wanted.state && way_works(volume, access->way)) {
        return tend_open_way(volume, wanted);
    }

    set_way(volume, CSV_PAUSED);
    if (access->running == 0) {
        try_to_open(volume, wanted.state);
    }
    if (access->way != CSV_PAUSED) {
        return rt_now(rt);
    }

    rt_time next = publish_pause(volume, wanted);
    if (access->running == 0 && access->direct_in_doubt && csv_is_on_lun(volume)) {
        RT_REACHED("direct requests in doubt have their key preempted");
        have_key_preempted(volume);
    }
    if (wanted.state == CSV_MAINTENANCE) {
        csv_files_return(volume);
    }
    return next;
}

void csv_access_task(struct rt *rt, void *volume)
{
    (void)rt;
    csv_follow(volume, steer);
}

/* ---- requests ------------------------------------------------------------------------------- */

enum rt_error csv_send_direct(struct csv_volume *volume, uint64_t key,
                              struct rt_disk_request *request)
{
    struct rt *rt = volume->rt;
    enum rt_error err = lun_send(rt, volume->lun, key, request, rt_now(rt) + CSV_IO_NS);
    if (err == RT_INVALID && request->op == RT_DISK_UNMAP) { /* the LUN is not thin */
        request->op = RT_DISK_WRITE_ZEROES;
        err = lun_send(rt, volume->lun, key, request, rt_now(rt) + CSV_IO_NS);
        request->op = RT_DISK_UNMAP;
    }
    if (err != RT_WRONG_STATE && err != RT_RESET && err != RT_TIMED_OUT && err != RT_CANCELLED) {
        return err;
    }
    lun_retire(rt, volume->lun, key);
    csv_changed(volume);
    return RT_RESET;
}

/* Sends a request of a file without the coordinator. */
RT_BLOCKS static enum rt_error send_direct(const struct csv_file *file,
                                           struct rt_disk_request *request)
{
    struct csv_volume *volume = file->volume;
    if (csv_is_on_lun(volume)) {
        return csv_send_direct(volume, volume->access.key, request);
    }
    return volume->kind->direct->run(volume->medium, volume->access.key,
                                     file->is_unmanaged ? 0 : file->incarnation, request);
}

/* Sends a request through the coordinator. RESET means that its outcome is unknown and the link
 * is broken. */
RT_BLOCKS static enum rt_error send_redirected(struct csv_hold *hold, struct rt_disk_request *io)
{
    struct csv_volume *volume = hold->volume;
    struct rt *rt = volume->rt;
    struct csv_message reply;
    struct csv_message request = {.op = CSV_IO,
                                  .io = io->op,
                                  .flags = io->fua ? CSV_FLAG_FUA : 0,
                                  .sector = io->sector,
                                  .sectors = io->sectors};
    if (io->op == RT_DISK_WRITE) {
        request.data = io->slices;
        request.data_bytes = io->sectors * 512;
    }

    rt_time began = rt_now(rt);
    if (!way_works(volume, volume->access.way) || csv_call_once(hold, &request, &reply) != RT_OK) {
        return RT_RESET;
    }

    enum rt_error err = (enum rt_error)reply.error;
    if (err == RT_OK && io->op == RT_DISK_READ) {
        struct rt_slices empty = io->slices;
        io->slices = reply.data;
        reply.data = empty;
        err = reply.data_bytes == io->sectors * 512 ? RT_OK : RT_MEDIUM;
    }

    volume->access.changes += reply.bytes != volume->access.coordinator_logins;
    volume->access.coordinator_logins = reply.bytes;
    io->allocated = (reply.flags & CSV_FLAG_ALLOCATED) != 0;
    io->allocated_sectors = min_u64(reply.sectors, io->sectors);

    volume->access.carried.requests++;
    volume->access.carried.bytes += (int64_t)(request.data_bytes + reply.data_bytes);
    volume->access.carried.busy_ns += rt_now(rt) - began;
    csv_message_release(rt, &reply);
    return err;
}

/* During a backup that does not redirect, has the coordinator save what a direct write is about
 * to overwrite. Returns false if the write has to wait and ask again. */
RT_BLOCKS static bool clear_with_backup(struct csv_hold *hold, const struct rt_disk_request *io)
{
    struct csv_volume *volume = hold->volume;
    const struct csv_role before = volume->role;
    struct csv_message reply;
    struct csv_message request = {.op = CSV_SAVE, .sector = io->sector, .sectors = io->sectors};
    if (before.backup == CSV_NO_BACKUP || volume->access.way != CSV_DIRECT ||
        !request_changes_blocks(io) || volume->settings->backup_redirects) {
        return true;
    }
    if (before.backup == CSV_BACKUP_FREEZE && volume->writes_held_for == before.backup_serial) {
        return false;
    }
    uint64_t held_for = volume->writes_held_for;
    if (csv_call_once(hold, &request, &reply) != RT_OK) {
        return false;
    }
    bool is_saved = reply.error == RT_OK;
    csv_message_release(volume->rt, &reply);
    return is_saved && volume->writes_held_for == held_for;
}

/* Sends a request once, by direct or redirected I/O as the current mode says. RESET means that its
 * outcome is unknown, and pauses this node's I/O to the volume. */
RT_BLOCKS static enum rt_error send_on_way(struct csv_hold *hold, struct rt_disk_request *request)
{
    struct csv_volume *volume = hold->volume;
    struct csv_access *access = &volume->access;
    bool direct = access->way == CSV_DIRECT;
    RT_ASSERT(volume->rt, direct || access->way == CSV_REDIRECTED);
    RT_ASSERT(volume->rt, !access->direct_in_doubt && !access->redirected_in_doubt); /* C3 */

    uint32_t writing = direct && request_changes_blocks(request);
    if (direct && !RT_PLANTED(direct_write_not_tracked)) {
        csv_changes_note(volume, request);
    }

    access->running++;
    access->writing += writing;
    enum rt_error err = direct ? send_direct(hold->file, request) : send_redirected(hold, request);
    RT_ASSERT(volume->rt, access->way != (direct ? CSV_REDIRECTED : CSV_DIRECT)); /* C3 */
    RT_ASSERT(volume->rt, access->running > 0);
    access->running--;
    access->writing -= writing;

    if (err == RT_RESET) {
        RT_SOMETIMES(!direct, "a redirected request is in doubt");
        access->direct_in_doubt |= direct;
        access->redirected_in_doubt |= !direct;
        rt_misses(volume->rt, rt_disks_of(hold->file->disk != NULL ? hold->file->disk->vm : NULL),
                  RT_S);
        rt_lacks(volume->rt, csv_own_thing(volume, RT_ASPECT_ACCESS));
        set_way(volume, CSV_PAUSED);
    }

    bool freeze_waits = writing > access->writing && volume->role.backup == CSV_BACKUP_FREEZE &&
                        !volume->settings->backup_redirects;
    if ((access->way == CSV_PAUSED && access->running == 0) || freeze_waits) {
        csv_changed(volume);
    }
    return err;
}

enum rt_error csv_access_run(struct csv_hold *hold, struct rt_disk_request *request)
{
    struct csv_volume *volume = hold->volume;
    for (;;) {
        if (hold->file->incarnation != volume->service->incarnation) {
            RT_REACHED("a request to a file outlives its node's membership");
            return RT_DENIED;
        }
        bool is_clear = clear_with_backup(hold, request) &&
                        hold->file->incarnation == volume->service->incarnation;
        enum rt_error err =
            !is_clear || volume->access.way == CSV_PAUSED ? RT_RESET : send_on_way(hold, request);
        /* A node that the medium has fenced waits until it learns of that from its cluster. */
        if (err == RT_RESET || (err == RT_DENIED && volume->kind->direct != NULL)) {
            err = csv_hold_wait(hold, &volume->changed, volume->access.reason);
        } else if (err == RT_NO_SPACE && hold->file->reports_full) {
            volume->lacks = CSV_LUN_FULL;
            return err;
        } else if (err == RT_NO_SPACE && hold->deadline == RT_FOREVER) {
            RT_REACHED("a request waits because the LUN is full");
            err = csv_hold_wait(hold, &volume->changed, CSV_LUN_FULL);
        } else {
            return err;
        }
        if (err != RT_OK) {
            return err;
        }
    }
}
