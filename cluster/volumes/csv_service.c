/* cluster/volumes/csv_service.c - starts the tasks of a node's volumes, and passes on events. */
#include "cluster/base/format.h"
#include "cluster/groups/group_entry.h"
#include "cluster/storage/lun_fence.h"
#include "cluster/volumes/csv_coordinator.h"

#include <string.h>

#define PROBLEM_BYTES 250u

void csv_changed(struct csv_volume *volume)
{
    if (volume->link.up) {
        volume->served_by = volume->link.member;
    }
    volume->changes++;
    rt_signal_all(volume->rt, &volume->changed);
}

void csv_follow(struct csv_volume *volume, rt_time (*step)(struct csv_volume *))
{
    for (;;) {
        uint64_t seen = volume->changes;
        rt_time next = step(volume);
        if (seen == volume->changes &&
            rt_wait(volume->rt, &volume->changed, next) == RT_CANCELLED) {
            return;
        }
    }
}

bool csv_back_off(struct rt *rt, rt_time duration_ns)
{
    return rt_sleep_until(rt, rt_now(rt) + duration_ns) == RT_OK;
}

void csv_record(const struct csv_volume *volume, enum csv_record kind, const char *text,
                int64_t *values)
{
    struct volume_problem_fields *common = (void *)values; /* Every kind begins like this one. */
    common->number = volume->number;
    rt_record(volume->rt, &csv_record_kinds[kind], values,
              text != NULL ? text : volume->settings->name);
}

void csv_problem(const struct csv_volume *volume, const char *format, ...)
{
    char text[PROBLEM_BYTES];
    va_list arguments;
    va_start(arguments, format);
    format_text_list(text, sizeof text, format, arguments);
    va_end(arguments);
    csv_record(volume, CSV_RECORD_PROBLEM, text, RECORD_VALUES(volume_problem, 0));
}

/* ---- cluster events ------------------------------------------------------------------------- */

/* Breaks an outdated link to the coordinator, closes the sessions of fenced members if this node is
 * the coordinator, and wakes the volume's tasks. */
static void review(struct csv_volume *volume)
{
    csv_link_review(volume);
    if (volume->mounted != NULL) {
        csv_sessions_review(volume->mounted);
    }
    csv_changed(volume);
}

/* Reloads every volume's role after any change of the cluster database, and wakes the tasks
 * concerned. */
static void on_database(void *context, const char *key)
{
    struct csv_service *service = context;
    (void)key;
    for (uint32_t i = 0; i < service->volume_count; i++) {
        if (csv_role_load(&service->volumes[i])) {
            csv_watch_wake(service, false);
            review(&service->volumes[i]);
        }
        if (csv_is_being_vacated(&service->volumes[i])) {
            csv_watch_wake(service, true);
        }
    }
    csv_roles_wake(service);
}

bool csv_is_unmanaged(const struct csv_volume *volume, const struct storage_volume *disk)
{
    const struct vms_vm *vm = volume != NULL ? vms_find(volume->service->vms, disk->vm) : NULL;
    return vm != NULL && !vms_settings_of(vm)->awaits_authority;
}

static void spare_unmanaged_vms(struct csv_service *service)
{
    const struct storage_volume *disk = NULL;
    for (uint32_t at = 0; (disk = storage_next_disk(service->storage, &at)) != NULL;) {
        if (csv_is_unmanaged(csv_volume_under(service, disk), disk)) {
            fence_spare_vm(service->storage, disk->vm);
        }
    }
}

/* Takes the files of these VMs into the node's new incarnation. */
static void keep_unmanaged_files(const struct csv_service *service)
{
    for (uint32_t i = 0; i < service->volume_count; i++) {
        for (struct csv_file *file = service->volumes[i].files; file != NULL; file = file->next) {
            if (file->is_unmanaged) {
                file->incarnation = service->incarnation;
            }
        }
    }
}

/* Updates the node's isolation and incarnation, and rechecks each volume's link and sessions. A
 * lease event that changes neither is ignored. */
static void on_members(void *context, enum members_event event)
{
    struct csv_service *service = context;
    struct members_status status;
    members_status(service->members, &status);
    bool was_isolated = service->is_isolated;
    service->is_isolated =
        service->settings->pauses_when_isolated && service->incarnation != 0 && !status.quorum;
    if (service->is_isolated != was_isolated) {
        csv_watch_wake(service, true);
    }
    if (status.incarnation > service->incarnation) {
        service->first_incarnation =
            service->incarnation != 0 ? service->first_incarnation : status.incarnation;
        service->incarnation = status.incarnation;
        keep_unmanaged_files(service);
    } else if (event == MEMBERS_LEASE && service->is_isolated == was_isolated) {
        return;
    }
    for (uint32_t i = 0; i < service->volume_count; i++) {
        review(&service->volumes[i]);
    }
    csv_roles_wake(service);
}

/* ---- start ---------------------------------------------------------------------------------- */

static bool start_volume(struct csv_service *service, const struct csv_volume_settings *settings)
{
    struct rt *rt = service->rt;
    struct csv_volume *volume = &service->volumes[service->volume_count];
    volume->rt = rt;
    volume->service = service;
    volume->settings = settings;
    volume->number = service->volume_count++;
    volume->lun = storage_lun_named(service->storage, settings->medium);
    volume->kind = &csv_lun_medium;
    volume->medium = volume;
    volume->role.owner = MEMBER_NONE;
    volume->served_by = MEMBER_NONE;
    volume->access.way = CSV_PAUSED;
    (void)csv_role_load(volume);
    return spawn_detached(rt, "volume path", csv_path_task, volume) &&
           spawn_detached(rt, "volume access", csv_access_task, volume) &&
           spawn_detached(rt, "volume link", csv_link_task, volume) &&
           spawn_detached(rt, "volume coordinator", csv_coordinator_task, volume);
}

void csv_set_medium(struct csv_service *service, uint32_t number,
                    const struct csv_medium_kind *kind, void *medium)
{
    struct csv_volume *volume = &service->volumes[number];
    RT_ASSERT(service->rt, number < service->volume_count && volume->lun == NULL);
    volume->kind = kind;
    volume->medium = medium;
}

void csv_medium_changed(struct csv_service *service, uint32_t number)
{
    csv_changed(&service->volumes[number]);
}

struct csv_service *csv_start(struct rt *rt, const struct csv_settings *settings,
                              struct members *members, struct storage_service *storage,
                              struct vms_service *vms)
{
    RT_ASSERT(rt, settings->volume_count <= CSV_VOLUMES_MAX);
    struct csv_service *service =
        rt_alloc(rt, sizeof *service + settings->volume_count * sizeof *service->volumes);
    if (service == NULL) {
        return NULL;
    }

    struct members_status status;
    members_status(members, &status);
    *service = (struct csv_service){
        .rt = rt,
        .settings = settings,
        .members = members,
        .db = members_database(members),
        .storage = storage,
        .vms = vms,
        .self = status.self,
        .member_count = status.count,
        .incarnation = status.incarnation,
        .first_incarnation = status.incarnation,
        .opener = {.open = csv_disk_open,
                   .open_folder = csv_folder_open,
                   .await_room = csv_await_room,
                   .is_in_doubt = csv_is_in_doubt,
                   .may_lack_file = csv_may_lack_file,
                   .reach = csv_reach,
                   .context = service},
        .db_watch = {.prefix = CSV_DB_PREFIX, .changed = on_database, .context = service},
        .host_watch = {.prefix = HOST_PREFIX, .changed = on_database, .context = service},
        .members_watch = {.happened = on_members, .context = service},
    };

    for (uint32_t i = 0; i < settings->volume_count; i++) {
        if (!start_volume(service, &settings->volumes[i])) {
            return NULL;
        }
    }

    spare_unmanaged_vms(service);
    db_watch(service->db, &service->db_watch);
    db_watch(service->db, &service->host_watch);
    members_watch(members, &service->members_watch);
    storage_set_file_opener(storage, STORAGE_ON_VOLUME, &service->opener);

    bool started =
        spawn_detached(rt, "volume listener", csv_listen_task, service) &&
        spawn_detached(rt, "volume roles", csv_roles_task, service) &&
        (!csv_needs_watch(settings) || spawn_detached(rt, "volume watch", csv_watch_task, service));
    return started ? service : NULL;
}
