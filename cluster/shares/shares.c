/* cluster/shares/shares.c - keeps a node's shares mounted, and opens places and folders on them. */
#include "cluster/base/format.h"
#include "cluster/base/tasks.h"
#include "cluster/shares/shares_parts.h"
#include "cluster/storage/file_disk.h"
#include "cluster/storage/lun_fence.h"
#include "cluster/storage/tenure.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"
#include "san/nfs/nfs_client.h"
#include "san/smb/smb_client.h"

#include <string.h>

#define GREETING_NS (10 * RT_S)

#define JUST_HEARD_NS RT_S
#define ASK_AGAIN_NS  (10 * RT_MS)

/* Returns the mount that holds `disk`. It always exists, because the storage service has no
 * volume on a share that the node does not reach. */
static struct mount *mount_under(struct shares_service *service, const struct storage_volume *disk)
{
    const char *medium = storage_medium_name(service->storage, disk);
    struct mount *mount = service->mounts;
    while (strcmp(mount->settings->medium, medium) != 0) {
        mount++;
        RT_ASSERT(service->rt, mount < service->mounts + service->count);
    }
    return mount;
}

bool vm_is_lone(const struct shares_service *service, const char *vm)
{
    const struct vms_vm *record = vms_find(service->vms, vm);
    return service->members == NULL || (record != NULL && !vms_is_clustered(record));
}

uint64_t vm_incarnation(const struct shares_service *service, const char *vm)
{
    return vm_is_lone(service, vm) ? UNFENCED : service->incarnation;
}

/* ---- disks ---- */

static enum rt_error open_part(void *mount, const struct storage_volume *disk, const char *path,
                               bool writes, rt_time deadline, struct file_disk_part *out)
{
    out->salt = share_hash(path);
    return file_open(mount, disk, path, writes ? FILE_TO_MAKE : FILE_TO_SHARE, deadline,
                     &out->file);
}

static void tell_problem(void *mount, const char *text)
{
    mount_record(mount, SHARE_PROBLEM, 0, text);
}

static enum rt_error open_disk(struct rt *rt, void *service, const struct storage_volume *disk,
                               rt_time deadline, struct place **out)
{
    const struct file_disk_home home = {open_part, tell_problem, mount_under(service, disk),
                                        "share"};
    return file_disk_open(rt, &home, disk, deadline, out);
}

/* Calls `retry`, backing off before each call, until it returns something other than NO_SPACE or
 * the request is abandoned. The VM may be paused meanwhile. */
static enum rt_error await_room(void *service, const struct storage_volume *disk,
                                enum rt_error (*retry)(void *request), void *request)
{
    struct hold hold = hold_begin(mount_under(service, disk), disk, NULL, RT_FOREVER);
    enum rt_error err = RT_NO_SPACE;
    hold.lacks_room = true;
    while (err == RT_NO_SPACE) {
        err = hold_back_off(&hold);
        err = err != RT_OK ? err : retry(request);
    }
    hold_end(&hold);
    return err;
}

/* Checks that the disk's share is reachable: connects to it, and also pings the server if it has
 * only one portal. */
static enum rt_error reach(void *service, const struct storage_volume *disk, rt_time deadline)
{
    struct mount *mount = mount_under(service, disk);
    struct share_wait wait = {.deadline = deadline};
    enum rt_error err = mount_connect(mount, &wait);
    return err != RT_OK || mount->settings->portal_count > 1
               ? err
               : share_client_ping(mount->client, &wait);
}

/* Pings the server of the disk's share until it answers, unless it has just been heard. An idle
 * connection outlasts its server by many seconds, and so proves nothing. */
static enum rt_error ask_server(void *service, const struct storage_volume *disk, rt_time deadline)
{
    struct mount *mount = mount_under(service, disk);
    struct rt *rt = mount->rt;
    struct share_wait wait = {.deadline = deadline};
    enum rt_error err = RT_OK;
    do {
        err = mount_connect(mount, &wait);
        if (err == RT_OK && rt_now(rt) - mount->client->heard_at > JUST_HEARD_NS) {
            err = share_client_ping(mount->client, &wait);
        }
    } while (err != RT_OK && rt_now(rt) < deadline &&
             rt_sleep_until(rt, rt_now(rt) + ASK_AGAIN_NS) == RT_OK);
    return err;
}

static bool is_cut_off(void *service, const struct storage_volume *disk)
{
    return !share_client_is_connected(mount_under(service, disk)->client);
}

/* Returns whether an abandoned request of the VM may still reach an NFS share (S3). On SMB the
 * next open ends such a request. */
static bool is_in_doubt(void *context, const char *vm)
{
    const struct shares_service *service = context;
    for (const struct mount *mount = service->mounts; mount < service->mounts + service->count;
         mount++) {
        for (const struct remote_file *file = mount->files; file != NULL; file = file->next) {
            if (file->is_in_doubt && mount->client->kind->bar != NULL &&
                !incarnation_is_over(service, file->incarnation) && strcmp(file->vm, vm) == 0) {
                return true;
            }
        }
    }
    return false;
}

static enum rt_error revoke_permits(void *service, const struct storage_volume *disk,
                                    rt_time deadline)
{
    return mount_revoke_permits(mount_under(service, disk), disk, deadline);
}

/* ---- folders ---- */

struct directory {
    struct folder base;
    struct mount *mount;
    const struct storage_volume *disk;
    struct tenure tenure;
    char path[FOLDER_PATH_BYTES];
};

/* Builds the path of a file in the folder. Returns DENIED if the node was fenced since it first
 * used the folder. */
static enum rt_error find_path(struct directory *directory, const char *name,
                               char out[FOLDER_PATH_BYTES])
{
    const struct shares_service *service = directory->mount->service;
    bool holds = tenure_holds(&directory->tenure, service->first_incarnation,
                              vm_incarnation(service, directory->disk->vm));
    return !folder_join(directory->path, name, out) ? RT_NOT_FOUND : holds ? RT_OK : RT_DENIED;
}

/* Opens a file of the folder. Even a file that is only read is opened for writing, because its
 * last writer has to be fenced too. */
static enum rt_error open_in_folder(struct folder *folder, const char *name, bool writes,
                                    rt_time deadline, struct folder_file **out)
{
    struct directory *directory = (struct directory *)folder;
    char path[FOLDER_PATH_BYTES];
    enum rt_error err = find_path(directory, name, path);
    return err != RT_OK ? err
                        : file_open(directory->mount, directory->disk, path,
                                    writes ? FILE_TO_MAKE : FILE_TO_USE, deadline, out);
}

static enum rt_error remove_from_folder(struct folder *folder, const char *name, rt_time deadline)
{
    struct directory *directory = (struct directory *)folder;
    char path[FOLDER_PATH_BYTES];
    enum rt_error err = find_path(directory, name, path);
    err = err != RT_OK ? err : file_remove(directory->mount, directory->disk, path, deadline);
    return err == RT_NOT_FOUND ? RT_OK : err;
}

static void close_folder(struct folder *folder)
{
    rt_free(((struct directory *)folder)->mount->rt, folder);
}

static struct folder *open_folder(void *service, const struct storage_volume *disk,
                                  const char *path)
{
    static const struct folder_kind kind = {open_in_folder, remove_from_folder, close_folder,
                                            .grows_slowly = true};
    struct mount *mount = mount_under(service, disk);
    struct directory *directory = rt_alloc(mount->rt, sizeof *directory);
    if (directory == NULL) {
        return NULL;
    }
    *directory = (struct directory){.base = {&kind}, .mount = mount, .disk = disk};
    format_text(directory->path, sizeof directory->path, "%s", path);
    return &directory->base;
}

/* ---- mounts ---- */

/* The task that keeps a share connected, so that an arriving VM need not wait and the handles of
 * an idle VM do not expire. */
static void keep_mounted(struct rt *rt, void *context)
{
    struct mount *mount = context;
    do {
        struct share_wait wait = {.deadline = rt_now(rt) + GREETING_NS};
        if (mount_connect(mount, &wait) == RT_OK &&
            (!share_client_is_settled(mount->client) ||
             rt_now(rt) - mount->client->heard_at >= FILE_SERVER_IDLE_NS / 4)) {
            (void)!share_client_ping(mount->client, &wait);
        }
        files_tend(mount);
        mount_tend_vms(mount);
    } while (rt_wait(rt, &mount->has_work, rt_now(rt) + RT_S) != RT_CANCELLED);
}

static bool start_mount(struct shares_service *service, const struct share_settings *settings)
{
    struct mount *mount = &service->mounts[service->count++];
    *mount = (struct mount){.rt = service->rt,
                            .service = service,
                            .settings = settings,
                            .options = {.portals = settings->portals,
                                        .portal_count = settings->portal_count,
                                        .kept_portals = settings->protocol == SHARE_BY_NFS
                                                            ? settings->controllers
                                                            : 0, /* S9 */
                                        .server = settings->server,
                                        .share = settings->share,
                                        .name = mount->name}};
    mount_name_node(mount, rt_id(service->rt), mount->name);
    mount->client = settings->protocol == SHARE_BY_SMB
                        ? smb_client_new(service->rt, &mount->options)
                        : nfs_client_new(service->rt, &mount->options);
    return mount->client != NULL && mount_start_channels(mount) &&
           spawn_detached(service->rt, "share", keep_mounted, mount);
}

/* Updates the node's current and first incarnation after a membership event. */
static void on_members(void *context, enum members_event event)
{
    struct shares_service *service = context;
    struct members_status status;
    (void)event;
    members_status(service->members, &status);
    if (status.incarnation > service->incarnation) {
        service->first_incarnation =
            service->incarnation != 0 ? service->first_incarnation : status.incarnation;
        service->incarnation = status.incarnation;
    }
}

/* Exempts the VMs outside the cluster from this node's fence (S4). */
static void spare_lone_vms(const struct shares_service *service)
{
    const struct storage_volume *disk = NULL;
    for (uint32_t at = 0; (disk = storage_next_disk(service->storage, &at)) != NULL;) {
        if (vm_is_lone(service, disk->vm)) {
            fence_spare_vm(service->storage, disk->vm);
        }
    }
}

struct shares_service *shares_start(struct rt *rt, const struct shares_settings *settings,
                                    struct members *members, struct storage_service *storage,
                                    struct vms_service *vms)
{
    struct shares_service *service =
        rt_alloc(rt, sizeof *service + settings->count * sizeof *service->mounts);
    if (service == NULL) {
        return NULL;
    }

    *service = (struct shares_service){
        .rt = rt,
        .members = members,
        .storage = storage,
        .vms = vms,
        .opener = {open_disk, open_folder, await_room, is_in_doubt, service, revoke_permits, reach,
                   is_cut_off, NULL, ask_server},
        .watch = {.happened = on_members, .context = service},
    };

    for (uint32_t i = 0; i < settings->count; i++) {
        if (!start_mount(service, &settings->shares[i])) {
            return NULL;
        }
    }

    if (members != NULL) {
        spare_lone_vms(service);
        members_watch(members, &service->watch);
        on_members(service, MEMBERS_CHANGED);
    }
    storage_set_file_opener(storage, STORAGE_ON_SHARE, &service->opener);
    return service;
}
