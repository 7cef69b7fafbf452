/* cluster/volumes/csv_coordinator.c - takes the role of coordinator, mounts, and gives the role up.
 *
 *     named as owner ► register ► previous key released, or preempted ► commit epoch and key ► mount
 *     no longer named ► end all sessions ► unmount ► commit that the key is released
 *
 * A coordinator whose key is gone stops without writing anything; its successor replays the journal.
 *
 * Calls of ext4 have no deadline. They end with their requests to the LUN (run_metadata), which
 * wait while it is full and this node keeps the role. */
#include "cluster/volumes/csv_coordinator.h"
#include "cluster/base/requests.h"

#include "rt/basics.h"
#include "rt/wire_bytes.h"

#include <string.h>

#define HAND_OVER_NS (3 * RT_S) /* How long a healthy predecessor gets to unmount. */
/* How often the key is checked, so that an idle coordinator notices its loss. */
#define CHECK_NS   (10 * RT_S)
#define REMOUNT_NS (10 * RT_S)

enum rt_error csv_coordinator_wait(struct csv_coordinator *coordinator, rt_time deadline)
{
    struct csv_volume *volume = coordinator->volume;
    if (volume->role.backup != CSV_NO_BACKUP) {
        rt_misses_by_order(volume->rt, "backup");
    }
    return coordinator->stopping ? RT_RESET : rt_wait(volume->rt, &volume->changed, deadline);
}

enum rt_error csv_coordinator_run(struct csv_coordinator *coordinator,
                                  struct rt_disk_request *request)
{
    bool writes = request_changes_blocks(request);
    if (writes && coordinator->backup != NULL) {
        csv_backup_before_write(coordinator, request->sector, request->sectors);
    }
    RT_ASSERT(coordinator->volume->rt, coordinator->key != 0 && coordinator->epoch != 0); /* C1 */
    csv_changes_note(coordinator->volume, request);
    coordinator->writes += writes;
    enum rt_error err =
        coordinator->volume->kind->run(coordinator->volume->medium, coordinator->key, request);
    RT_ASSERT(coordinator->volume->rt, !writes || coordinator->writes > 0);
    coordinator->writes -= writes;
    coordinator->stopping |= err == RT_RESET;
    if (writes && coordinator->writes == 0 &&
        coordinator->volume->role.backup == CSV_BACKUP_FREEZE) {
        csv_changed(coordinator->volume);
    }
    return err;
}

static bool keeps_role(const struct csv_coordinator *coordinator)
{
    const struct csv_volume *volume = coordinator->volume;
    return !coordinator->stopping && volume->role.owner == volume->service->self &&
           volume->role.epoch == coordinator->epoch && csv_key(volume) == coordinator->key;
}

/* Runs a request of the file system. Metadata waits for room on a thin LUN, as data does. It is
 * written with FUA, because a flush does not reveal that the array has lost its cache in a short
 * outage. */
static enum rt_error run_metadata(struct rt *rt, void *context, struct rt_disk_request *request,
                                  rt_time deadline)
{
    struct csv_coordinator *coordinator = context;
    request->fua = request_changes_blocks(request);
    enum rt_error err = csv_coordinator_run(coordinator, request);
    (void)deadline;
    while (err == RT_NO_SPACE && keeps_role(coordinator) && csv_back_off(rt, RT_S)) {
        err = csv_coordinator_run(coordinator, request);
    }
    coordinator->failed |= err != RT_OK;
    coordinator->lacked_memory |= err == RT_NO_MEMORY;
    return err;
}

/* ---- taking the role ------------------------------------------------------------------------ */

static bool is_handing_over(const struct csv_volume *volume)
{
    uint64_t key = volume->role.key;
    uint32_t member = fence_key_member(key);
    return key != 0 && member != volume->service->self && csv_reaches_lun(volume, member) &&
           fence_key_incarnation(key) > members_fenced_up_to(volume->service->members, member);
}

/* Ends the previous coordinator's access, and commits a new epoch with this node's key (C1).
 * Returns WRONG_STATE if the role has changed meanwhile. */
RT_BLOCKS static enum rt_error claim(struct csv_coordinator *coordinator)
{
    struct csv_volume *volume = coordinator->volume;
    struct rt *rt = volume->rt;
    rt_time until = rt_now(rt) + HAND_OVER_NS + volume->settings->unmount_ns;
    for (enum rt_error waited = RT_OK; waited == RT_OK && is_handing_over(volume);) {
        waited = rt_wait(rt, &volume->changed, until);
    }
    enum rt_error err = volume->kind->get_key(volume->medium, rt_now(rt) + CSV_STEP_NS);
    struct csv_role next = volume->role;
    if (err != RT_OK || next.owner != volume->service->self) {
        return err != RT_OK ? err : RT_WRONG_STATE;
    }
    /* Under a key that this node still has, no request was left in doubt. */
    if (next.key != 0 && next.key != csv_key(volume) && volume->kind->preempt != NULL &&
        !RT_PLANTED(old_coordinator_not_fenced)) {
        err = volume->kind->preempt(volume->medium, next.key, rt_now(rt) + CSV_STEP_NS);
    }
    next.key = coordinator->key = csv_key(volume);
    coordinator->epoch = ++next.epoch;
    next.backup = CSV_NO_BACKUP;
    if (err != RT_OK || next.key == 0) {
        return err != RT_OK ? err : RT_RESET;
    }
    return csv_role_commit(volume, &next, rt_now(rt) + CSV_STEP_NS);
}

RT_BLOCKS static enum rt_error format(struct csv_coordinator *coordinator, char why[EXT4_WHY_BYTES])
{
    const struct csv_volume *volume = coordinator->volume;
    const char *slash = strchr(volume->settings->name, '/');
    struct ext4_format_options options = {.label =
                                              slash != NULL ? slash + 1 : volume->settings->name};
    put_be64(options.uuid, rt_draw(volume->rt, "volume", 2 * (uint64_t)volume->number));
    put_be64(options.uuid + 8, rt_draw(volume->rt, "volume", 2 * (uint64_t)volume->number + 1));
    return ext4_format(volume->rt, &coordinator->medium, &options, why, RT_FOREVER);
}

/* Mounts the volume's file system, formatting the volume first if it has none. Returns whether it
 * is mounted. */
RT_BLOCKS static bool mount(struct csv_coordinator *coordinator)
{
    struct csv_volume *volume = coordinator->volume;
    struct rt *rt = volume->rt;
    char why[EXT4_WHY_BYTES] = "";
    coordinator->failed = coordinator->lacked_memory = false;
    coordinator->medium = (struct scsi_medium){
        .run = run_metadata, .context = coordinator, .block_bytes = 512, .thin = true};
    volume->kind->info(volume->medium, &coordinator->medium.info);
    enum rt_error err = ext4_mount(rt, &coordinator->medium, &coordinator->fs, why, RT_FOREVER);
    if (err == RT_NOT_FOUND) {
        err = format(coordinator, why);
        err = err != RT_OK
                  ? err
                  : ext4_mount(rt, &coordinator->medium, &coordinator->fs, why, RT_FOREVER);
    }
    coordinator->lacked_memory |= err == RT_NO_MEMORY;
    if (err != RT_OK && keeps_role(coordinator) && !coordinator->lacked_memory) {
        csv_problem(volume, "it cannot be mounted: %s",
                    coordinator->failed ? "the LUN reports a medium error" : why);
    }
    return err == RT_OK;
}

/* ---- holding the role ----------------------------------------------------------------------- */

/* Waits until the deadline or the loss of the role. Returns whether the node still has the role. */
RT_BLOCKS static bool stay_until(const struct csv_coordinator *coordinator, rt_time deadline)
{
    struct csv_volume *volume = coordinator->volume;
    for (enum rt_error err = RT_OK; err == RT_OK && keeps_role(coordinator);) {
        err = rt_wait(volume->rt, &volume->changed, deadline);
    }
    return keeps_role(coordinator);
}

/* Makes the mounted file system available to members until this coordinator has to stop, and then
 * closes the sessions, unmounts and frees it. `fence_ns` and `mount_ns` are only recorded. */
RT_BLOCKS static void serve(struct csv_coordinator *coordinator, rt_time fence_ns, rt_time mount_ns)
{
    struct csv_volume *volume = coordinator->volume;
    struct ext4_info info;
    ext4_info(coordinator->fs, &info);
    csv_record(volume, CSV_RECORD_MOUNTED, NULL,
               RECORD_VALUES(volume_mounted, .epoch = (int64_t)coordinator->epoch,
                             .fence = fence_ns, .mount = mount_ns, .size = (int64_t)info.bytes,
                             .free = (int64_t)info.free_bytes, .key = (int64_t)coordinator->key));
    if (info.read_only) {
        csv_problem(volume, "it is mounted read-only: %s", ext4_why(coordinator->fs));
    }
    RT_ASSERT(volume->rt, volume->mounted == NULL); /* C1 */
    volume->mounted = coordinator;
    csv_watch_wake(volume->service, false);
    csv_sessions_review(coordinator);
    csv_changed(volume);
    if (coordinator->epoch == 1) {
        csv_find_foreign_files(coordinator);
    }
    while (stay_until(coordinator, rt_now(volume->rt) + CHECK_NS)) {
        if (volume->kind->check_key != NULL) {
            volume->kind->check_key(volume->medium, rt_now(volume->rt) + RT_S);
        }
    }

    volume->mounted = NULL;
    coordinator->stopping = true;
    csv_sessions_review(coordinator);
    csv_changed(volume);
    while (coordinator->users > 0) {
        /* The sessions are closed, so each user leaves when its request has ended. */
        enum rt_error err = rt_wait(volume->rt, &volume->changed, RT_FOREVER);
        RT_ASSERT(volume->rt, err == RT_OK);
    }
    RT_ASSERT(volume->rt, !coordinator->changing && coordinator->writes == 0); /* C1 */
    bool clean = !coordinator->failed && ext4_unmount(coordinator->fs, RT_FOREVER) == RT_OK;
    ext4_free(coordinator->fs);
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        struct csv_client *client = &coordinator->clients[member];
        RT_ASSERT(volume->rt, client->session == NULL && client->ending == 0); /* C1 */
        rt_free(volume->rt, client->maps);
    }
    csv_record(volume, CSV_RECORD_UNMOUNTED, NULL,
               RECORD_VALUES(volume_unmounted, .epoch = (int64_t)coordinator->epoch, .clean = clean,
                             .in_doubt = csv_key(volume) != coordinator->key));
    if (clean && volume->role.owner != volume->service->self && volume->settings->unmount_ns > 0 &&
        !RT_PLANTED(unmount_time_ignored)) {
        (void)csv_back_off(volume->rt, volume->settings->unmount_ns);
    }
}

/* Commits that the key is released. That spares the successor a preemption, which would
 * interrupt this node's direct I/O. */
RT_BLOCKS static void release(const struct csv_coordinator *coordinator)
{
    struct csv_volume *volume = coordinator->volume;
    RT_ASSERT(volume->rt, volume->mounted == NULL && coordinator->users == 0 &&
                              coordinator->writes == 0); /* C1 */
    enum rt_error err = RT_WRONG_STATE;
    while (err == RT_WRONG_STATE && volume->role.epoch == coordinator->epoch &&
           csv_key(volume) == coordinator->key) {
        struct csv_role next = volume->role;
        next.key = 0;
        next.backup = CSV_NO_BACKUP;
        err = csv_role_commit(volume, &next, rt_now(volume->rt) + CSV_STEP_NS);
    }
}

/* Starts the medium for this coordinator's epoch, and waits until it is ready or the role is
 * lost. */
RT_BLOCKS static void await_medium(const struct csv_coordinator *coordinator)
{
    struct csv_volume *volume = coordinator->volume;
    enum rt_error err = RT_OK;
    volume->kind->begin(volume->medium, coordinator->epoch);
    while (err == RT_OK && keeps_role(coordinator) && !volume->kind->is_ready(volume->medium)) {
        /* Wait for as long as this node has the role, since no other could do better. */
        err = rt_wait(volume->rt, &volume->changed, RT_FOREVER);
    }
}

/* If this node is to be the coordinator, claims, mounts and serves the volume until it loses the
 * role. Returns when to try again, or RT_FOREVER to wait for a change. */
RT_BLOCKS static rt_time coordinate(struct csv_volume *volume)
{
    struct rt *rt = volume->rt;
    const struct csv_service *service = volume->service;
    if (volume->role.owner != service->self || volume->path != CSV_PATH_UP ||
        service->incarnation <= members_fenced_up_to(service->members, service->self)) {
        return RT_FOREVER;
    }

    struct csv_coordinator coordinator = {.volume = volume};
    rt_time began = rt_now(rt);
    rt_serves(rt, csv_mount_thing(volume, service->self));
    const enum rt_error err = claim(&coordinator);
    rt_serves(rt, rt_nothing());
    if (err != RT_OK) {
        return rt_now(rt) + CSV_RETRY_NS;
    }
    if (volume->kind->begin != NULL) {
        await_medium(&coordinator);
    }

    rt_time claimed = rt_now(rt);
    /* The first mount stands for one that was made before the run. */
    if (coordinator.epoch > 1 && volume->settings->mount_ns > 0 &&
        !RT_PLANTED(mount_time_ignored)) {
        (void)stay_until(&coordinator, claimed + volume->settings->mount_ns);
    }

    while (keeps_role(&coordinator)) {
        rt_serves(rt, csv_mount_thing(volume, service->self));
        const bool is_mounted = mount(&coordinator);
        rt_serves(rt, rt_nothing());
        if (is_mounted) {
            serve(&coordinator, claimed - began, rt_now(rt) - claimed);
        }
        (void)stay_until(&coordinator,
                         rt_now(rt) + (coordinator.lacked_memory ? CSV_RETRY_NS : REMOUNT_NS));
    }

    if (volume->kind->end != NULL) {
        volume->kind->end(volume->medium);
    }
    release(&coordinator);
    if (coordinator.failed) {
        (void)csv_back_off(rt, RT_S);
    }
    return rt_now(rt);
}

void csv_coordinator_task(struct rt *rt, void *volume)
{
    (void)rt;
    csv_follow(volume, coordinate);
}
