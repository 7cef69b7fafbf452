/* cluster/shares/share_open.c - opens and reconnects files, and fences former users (S1 to S4). */
#include "cluster/base/format.h"
#include "cluster/groups/group_entry.h"
#include "cluster/shares/shares_parts.h"
#include "cluster/storage/lun_permit.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"

/* The highest version to try (S4). Beyond it, the other open has to end by itself. */
#define LONE_VERSION_MAX 256u

void mount_name_node(const struct mount *mount, const char *node, char out[MOUNT_NAME_BYTES])
{
    format_text(out, MOUNT_NAME_BYTES, "%s.%s", node, mount->settings->share);
}

enum rt_error mount_connect(struct mount *mount, struct share_wait *wait)
{
    struct share_client *client = mount->client;
    if (mount->said_connection != 0 && !share_client_is_connected(client)) {
        mount->said_connection = 0;
        mount_record(mount, SHARE_CONNECTED, false, mount->settings->medium);
    }
    enum rt_error err = share_client_connect(client, wait);
    if (err == RT_OK && mount->said_connection != client->connection) {
        mount->said_connection = client->connection;
        rt_signal(mount->rt, &mount->has_news);
        mount_record(mount, SHARE_CONNECTED, true, mount->settings->medium);
    }
    return err;
}

/* ---- the cluster ---- */

static uint32_t self_of(const struct members *members)
{
    struct members_status status;
    members_status(members, &status);
    return status.self;
}

/* Returns whether this node's copy of the database has fenced the file's incarnation. */
static bool is_fenced(const struct hold *hold)
{
    const struct members *members = hold->mount->service->members;
    return members != NULL &&
           members_fenced_up_to(members, self_of(members)) >= hold->file->incarnation &&
           !RT_PLANTED(share_open_not_confirmed);
}

static bool is_lone(const struct hold *hold)
{
    return vm_is_lone(hold->mount->service, hold->file->vm);
}

/* Sets the instance ID and version with which the file is opened (S1, S4). A VM of a cluster
 * that is still forming has no entry yet, and so gets the lowest version. */
static void name_instance(const struct hold *hold)
{
    struct members *members = is_lone(hold) ? NULL : hold->mount->service->members;
    struct remote_file *file = hold->file;
    char key[DB_KEY_BYTES];
    format_text(key, sizeof key, GROUP_PREFIX "%s", file->vm);
    const struct db_object *entry = members != NULL ? db_get(members_database(members), key) : NULL;
    file->handle.instance = file->handle.writes ? share_hash(file->vm) : 0;
    file->handle.version[0] = entry != NULL ? entry->version : 0;
    file->handle.version[1] = members != NULL ? file->incarnation : 1;
}

/* Confirms by a database commit that this node is not fenced (S2). Returns DENIED if it is, or
 * WRONG_STATE if the commit fails. */
RT_BLOCKS static enum rt_error confirm(struct hold *hold)
{
    struct members *members = hold->mount->service->members;
    if (hold->file->incarnation == UNFENCED || hold->mount->client->kind->bar != NULL ||
        RT_PLANTED(share_open_not_confirmed)) {
        return RT_OK;
    }
    if (is_fenced(hold)) {
        return RT_DENIED;
    }
    const struct db_change unchanged = members_unchanged(members, self_of(members));
    rt_time limit = rt_now(hold->mount->rt) + RT_S;
    enum rt_error err = db_commit(members_database(members), &unchanged, 1,
                                  limit < hold->wait.deadline ? limit : hold->wait.deadline);
    return err == RT_OK || err == RT_CANCELLED ? err : RT_WRONG_STATE;
}

/* Has the server bar every fenced member that is not barred yet (S3). */
RT_BLOCKS static enum rt_error bar_the_fenced(struct hold *hold)
{
    struct mount *mount = hold->mount;
    const struct members *members = mount->service->members;
    struct members_status status = {0};
    if (members != NULL && mount->client->kind->bar != NULL && !RT_PLANTED(share_bars_nobody)) {
        members_status(members, &status);
    }
    for (uint32_t member = 0; member < status.count; member++) {
        const uint64_t up_to = members_fenced_up_to(members, member);
        struct member_info info;
        char name[MOUNT_NAME_BYTES];
        if (up_to <= mount->barred[member]) {
            continue;
        }
        members_info(members, member, &info);
        mount_name_node(mount, info.name, name);
        enum rt_error err = mount->client->kind->bar(mount->client, name, up_to, &hold->wait);
        if (err != RT_OK) {
            /* These errors come from the server's store. */
            return err == RT_MEDIUM || err == RT_NO_SPACE ? RT_WRONG_STATE : err;
        }
        mount->barred[member] = up_to > mount->barred[member] ? up_to : mount->barred[member];
        rt_record(mount->rt, &shares_record_kinds[SHARE_BARRED],
                  RECORD_VALUES(share_barred, .member = member, .incarnation = (int64_t)up_to),
                  mount->settings->medium);
    }
    return RT_OK;
}

/* ---- permits (S7) ---- */

static const struct lun_permit_giver *giver_of(const struct hold *hold)
{
    return hold->file->handle.writes && !RT_PLANTED(share_permit_not_asked)
               ? storage_giver(hold->mount->service->storage, hold->file->vm)
               : NULL;
}

/* If writing the file needs a permit, claims the path where the protocol has claims, and has the
 * permit confirmed. Returns DENIED if the confirmation fails. */
RT_BLOCKS static enum rt_error get_permit(struct hold *hold)
{
    struct share_client *client = hold->mount->client;
    const struct lun_permit_giver *giver = giver_of(hold);
    if (giver == NULL) {
        return RT_OK;
    }
    enum rt_error err = client->kind->claim != NULL
                            ? client->kind->claim(client, hold->file->path, true, &hold->wait)
                            : RT_OK;
    return err != RT_OK || giver->confirm(giver->context, hold->wait.deadline) == RT_OK ? err
                                                                                        : RT_DENIED;
}

enum rt_error mount_revoke_permits(struct mount *mount, const struct storage_volume *disk,
                                   rt_time deadline)
{
    struct share_client *client = mount->client;
    struct hold hold = hold_begin(mount, disk, NULL, deadline);
    enum rt_error err =
        client->kind->claim != NULL && !RT_PLANTED(share_permit_not_revoked) ? RT_RESET : RT_OK;
    while (err == RT_RESET) {
        err = mount_connect(mount, &hold.wait);
        err = err != RT_OK ? err : client->kind->claim(client, disk->path, false, &hold.wait);
    }
    hold_end(&hold);
    return err;
}

/* ---- files ---- */

enum rt_error file_begin_change(struct hold *hold)
{
    enum rt_error err = RT_OK;
    while (hold->file->is_changing && err == RT_OK) {
        err = share_wait_on(hold->mount->rt, &hold->mount->changed, &hold->wait);
        err = err != RT_OK ? err : hold->wait.is_wanted(&hold->wait);
    }
    hold->file->is_changing |= err == RT_OK;
    return err;
}

void file_end_change(struct hold *hold)
{
    hold->file->is_changing = false;
    rt_signal_all(hold->mount->rt, &hold->mount->changed);
}

/* Reconnects the file's handle. If the server has forgotten it, marks it as closed and still
 * returns RT_OK; the VM may then be marked for a restart. */
RT_BLOCKS static enum rt_error resume(struct hold *hold)
{
    struct mount *mount = hold->mount;
    struct remote_file *file = hold->file;
    file->is_confirmed &= mount->client->kind->claim == NULL || giver_of(hold) == NULL; /* S7 */
    enum rt_error err = mount->client->kind->resume(mount->client, &file->handle, &hold->wait);
    if (err != RT_CLOSED) {
        return err;
    }
    RT_REACHED("a file server has forgotten a handle");
    file->handle.connection = 0;
    if (file->handle.writes && file->is_confirmed && file->users > 0) {
        mount_record(mount, SHARE_HANDLE_LOST, 0, file->vm);
        struct vms_vm *vm = vms_find(mount->service->vms, file->vm);
        file->is_lost = mount->settings->pause_limit_ns == 0 && !is_lone(hold) && vm != NULL &&
                        vms_instance(vm) != NULL;
        mount->has_lost_vms |= file->is_lost;
        if (file->is_lost) {
            /* An idle VM has no request that could lead from its stop to the fault. */
            rt_misses(mount->rt, share_client_former_session(mount->client), 0);
            rt_lacks(mount->rt, rt_disks_of(file->vm));
            rt_regains(mount->rt, rt_disks_of(file->vm));
        }
    }
    return RT_OK;
}

static void note_scratch(void *is_scratch, const char *vm, enum file_use use)
{
    (void)vm;
    *(bool *)is_scratch |= use == FILE_SCRATCH;
}

/* Returns whether this node may close another node's open of the file (S4). A scratch file may
 * be taken back, because both ends of a quick migration use the file in which the VM is saved. */
static bool may_take_over(const struct hold *hold)
{
    const struct mount *mount = hold->mount;
    bool is_scratch = false;
    storage_file_users(mount->service->storage, mount->settings->medium, hold->file->path,
                       note_scratch, &is_scratch);
    return is_lone(hold) && (!hold->file->was_open || is_scratch);
}

/* Raises the handle's version until the open succeeds (S4). A migration's target gets its permit
 * first, or an abandoned migration would disturb the VM. */
RT_BLOCKS static enum rt_error take_over(struct hold *hold)
{
    struct share_client *client = hold->mount->client;
    struct share_handle *handle = &hold->file->handle;
    enum rt_error err = RT_REFUSED;
    while (err == RT_REFUSED && handle->version[1] < LONE_VERSION_MAX) {
        RT_REACHED("a lone host takes a file over from another");
        handle->version[1]++;
        err = get_permit(hold);
        err = err != RT_OK ? err : hold->wait.is_wanted(&hold->wait);
        err = err != RT_OK ? err : client->kind->open(client, handle, &hold->wait);
    }
    return err;
}

/* Has the server bar fenced members, and opens a new handle, taking the file over from another user
 * if allowed. Returns DENIED if this node is fenced, and WRONG_STATE if the open should be retried
 * later. */
RT_BLOCKS static enum rt_error open_anew(struct hold *hold)
{
    struct share_client *client = hold->mount->client;
    struct remote_file *file = hold->file;
    enum rt_error err = bar_the_fenced(hold);
    if (err != RT_OK || is_fenced(hold)) {
        return err != RT_OK ? err : RT_DENIED;
    }
    name_instance(hold);
    file->is_confirmed = false;
    err = client->kind->open(client, &file->handle, &hold->wait);
    if (err == RT_REFUSED && may_take_over(hold)) {
        err = take_over(hold);
    }
    if (err == RT_OK) {
        file->was_open = true;
        file->handle.creates = false;
        file->bytes = file->handle.bytes;
    }
    return err == RT_CLOSED || err == RT_REFUSED ? RT_WRONG_STATE : err;
}

/* Resumes or opens the file, and confirms the right to use it. Returns WRONG_STATE if the file
 * is not available yet. */
RT_BLOCKS static enum rt_error prepare(struct hold *hold)
{
    struct remote_file *file = hold->file;
    const struct share_client *client = hold->mount->client;
    enum rt_error err = RT_OK;
    if (file->handle.connection != 0 && file->handle.connection != client->connection) {
        err = resume(hold);
    }
    if (err == RT_OK && file->handle.connection == 0) {
        err = file->is_lost || hold->disk == NULL ? RT_WRONG_STATE : open_anew(hold);
    }
    if (err == RT_OK && !file->is_confirmed && hold->disk != NULL) {
        err = confirm(hold);
        err = err != RT_OK ? err : get_permit(hold);
        file->is_confirmed = err == RT_OK;
    }
    return err;
}

enum rt_error file_make_ready(struct hold *hold)
{
    const struct remote_file *file = hold->file;
    const struct share_client *client = hold->mount->client;
    if (incarnation_is_over(hold->mount->service, file->incarnation)) {
        return RT_DENIED;
    }
    if (file->is_confirmed && file->handle.connection == client->connection &&
        share_client_is_connected(client)) {
        return RT_OK;
    }
    enum rt_error err = mount_connect(hold->mount, &hold->wait);
    err = err != RT_OK ? err : file_begin_change(hold);
    if (err == RT_OK) {
        err = prepare(hold);
        file_end_change(hold);
    }
    if (err == RT_WRONG_STATE && hold->disk != NULL) {
        err = hold_back_off(hold);
        return err != RT_OK ? err : RT_RESET;
    }
    return err;
}
