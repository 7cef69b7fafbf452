/* cluster/shares/share_file.c - a file on a share, for the places and folders of cluster/storage. */
#include "cluster/base/format.h"
#include "cluster/base/requests.h"
#include "cluster/shares/shares_parts.h"
#include "rt/basics.h"
#include "san/iscsi/iscsi_pdu.h"

#include <string.h>

#define TEND_NS (10 * RT_S)

/* One user of a file. */
struct user {
    struct folder_file base;
    struct mount *mount;
    const struct storage_volume *disk;
    struct remote_file *file;
};

/* ---- attempts ---- */

/* Repeats `attempt` until the server answers or the request is abandoned. With a NULL `attempt`,
 * only makes the file ready. */
RT_BLOCKS static enum rt_error persist(struct hold *hold, bool changes,
                                       enum rt_error (*attempt)(struct hold *hold, void *context),
                                       void *context)
{
    struct remote_file *file = hold->file;
    bool was_sent = false;
    for (;;) {
        enum rt_error err = file_make_ready(hold);
        if (err == RT_OK && attempt != NULL) {
            const uint64_t connection = file->handle.connection;
            was_sent = true;
            err = attempt(hold, context);
            if (err == RT_CLOSED && file->handle.connection == connection) {
                RT_REACHED("a file is closed under the node that uses it");
                file->handle.connection = 0;
            }
        }
        if (err == RT_CLOSED || err == RT_WRONG_STATE || err == RT_NO_MEMORY) {
            err = hold_back_off(hold);
            err = err != RT_OK ? err : RT_RESET;
        }
        if (err != RT_RESET) {
            file->is_in_doubt |= err != RT_OK && was_sent && changes &&
                                 !share_client_is_settled(hold->mount->client);
            return err;
        }
    }
}

static enum rt_error send_request(struct hold *hold, void *request)
{
    return mount_run(hold, request);
}

/* Carries out the longest piece from `*done` sectors into the request. */
RT_BLOCKS static enum rt_error run_piece(struct hold *hold, struct rt_disk_request *request,
                                         uint64_t *done)
{
    struct rt *rt = hold->mount->rt;
    const struct share_client *client = hold->mount->client;
    bool reads = request->op == RT_DISK_READ, writes = request->op == RT_DISK_WRITE;
    bool is_bounded =
        reads || writes || (request_changes_blocks(request) && client->kind->clears_by_writing);
    uint64_t left = request->sectors - *done, most = client->io_bytes_max / 512;
    struct rt_disk_request piece = {.op = request->op,
                                    .fua = request->fua,
                                    .sector = request->sector + *done,
                                    .sectors = is_bounded && left > most ? most : left};

    bool borrows = !writes || piece.sectors == request->sectors;
    if (borrows) {
        piece.slices = request->slices;
    } else if (iscsi_slices_reserve(rt, &piece.slices, request->slices.count)) {
        piece.slices.count = iscsi_slices_part(&request->slices, *done * 512, piece.sectors * 512,
                                               piece.slices.items);
    } else {
        return RT_NO_MEMORY;
    }

    enum rt_error err = persist(hold, request_changes_blocks(request), send_request, &piece);
    if (borrows) {
        request->slices = piece.slices;
    } else {
        rt_free(rt, piece.slices.items);
    }

    request->allocated = piece.allocated;
    request->allocated_sectors = piece.allocated_sectors;
    *done += piece.sectors;
    return err;
}

/* Sends a disk request to the file server in pieces, retrying until it is answered or abandoned;
 * the VM may be paused meanwhile. Returns INVALID if it reaches past the end of the file. */
static enum rt_error run_held(struct rt *rt, void *context, struct rt_disk_request *request,
                              rt_time deadline)
{
    const struct user *user = context;
    struct hold hold = hold_begin(user->mount, user->disk, user->file, deadline);
    const uint64_t end = user->file->bytes / 512;
    const uint32_t had = request->slices.count;
    enum rt_error err = RT_OK;
    if (request->op == RT_DISK_FLUSH) {
        err = persist(&hold, false, send_request, request);
    } else if (request->sector > end || request->sectors > end - request->sector) {
        err = RT_INVALID;
    } else {
        for (uint64_t done = 0; done < request->sectors && err == RT_OK;) {
            err = run_piece(&hold, request, &done);
        }
    }
    while (err != RT_OK && request->op == RT_DISK_READ && request->slices.count > had) {
        rt_page_unref(rt, request->slices.items[--request->slices.count].page);
    }
    hold_end(&hold);
    return err;
}

static uint64_t count_losses(void *context)
{
    return RT_PLANTED(share_forgets_unflushed) ? 0
                                               : ((struct user *)context)->mount->client->losses;
}

/* ---- the operations of a file ---- */

static enum rt_error run_file(struct rt *rt, void *context, struct rt_disk_request *request,
                              rt_time deadline)
{
    struct user *user = context;
    const struct unflushed_medium medium = {run_held, count_losses, user};
    user->base.bytes = user->file->bytes;
    return user->file->handle.writes_through /* S5 */
               ? run_held(rt, user, request, deadline)
               : unflushed_run(rt, &user->file->unflushed, &medium, request, deadline);
}

/* Asks the server to grow the file. Resizes are serialised, or a smaller size could arrive last. */
static enum rt_error send_size(struct hold *hold, void *context)
{
    struct share_client *client = hold->mount->client;
    struct remote_file *file = hold->file;
    const uint64_t bytes = *(const uint64_t *)context;
    enum rt_error err = file_begin_change(hold);
    if (err != RT_OK) {
        return err;
    }
    if (bytes > file->bytes) {
        err = file->is_confirmed && file->handle.connection != 0
                  ? client->kind->resize(client, &file->handle, bytes, &hold->wait)
                  : RT_RESET;
        file->bytes = err == RT_OK ? bytes : file->bytes;
    }
    file_end_change(hold);
    return err;
}

/* Grows the file to `wanted_bytes` if that is larger and the share has room, and otherwise to
 * `bytes`. */
static enum rt_error grow_file(struct folder_file *base, uint64_t bytes, uint64_t wanted_bytes,
                               rt_time deadline)
{
    const struct user *user = (struct user *)base;
    struct hold hold = hold_begin(user->mount, user->disk, user->file, deadline);
    wanted_bytes = wanted_bytes / RT_PAGE_BYTES * RT_PAGE_BYTES;
    user->file->growths++;
    enum rt_error err =
        wanted_bytes > bytes ? persist(&hold, true, send_size, &wanted_bytes) : RT_NO_SPACE;
    if (err == RT_NO_SPACE) {
        err = persist(&hold, true, send_size, &bytes);
    }
    user->file->growths--;
    rt_signal_all(user->mount->rt, &user->mount->changed);
    base->bytes = user->file->bytes;
    hold_end(&hold);
    return err;
}

static enum rt_error send_ping(struct hold *hold, void *context)
{
    (void)context;
    return share_client_ping(hold->mount->client, &hold->wait);
}

/* Settles the unflushed writes, and waits until no resize or abandoned request can change the file
 * any more. */
static enum rt_error settle_file(struct folder_file *base, rt_time deadline)
{
    struct user *user = (struct user *)base;
    const struct unflushed_medium medium = {run_held, count_losses, user};
    enum rt_error err =
        unflushed_settle(user->mount->rt, &user->file->unflushed, &medium, deadline);
    struct hold hold = hold_begin(user->mount, user->disk, user->file, deadline);
    while (err == RT_OK && user->file->growths > 0) { /* a late size would cut the file short */
        err = share_wait_on(user->mount->rt, &user->mount->changed, &hold.wait);
    }
    if (err == RT_OK && user->file->is_in_doubt) {
        err = persist(&hold, false, send_ping, NULL); /* share_client.h K1, K2 */
    }
    hold_end(&hold);
    return err;
}

/* Releases one user of the file. After the last, wakes the mount's task, which closes the handle at
 * the server. */
static void close_file(struct folder_file *base)
{
    struct user *user = (struct user *)base;
    struct rt *rt = user->mount->rt;
    RT_ASSERT(rt, user->file->users > 0);
    if (--user->file->users == 0) {
        unflushed_close(rt, &user->file->unflushed);
        rt_signal(rt, &user->mount->has_work);
    }
    rt_free(rt, user);
}

/* ---- opening and closing ---- */

static struct remote_file **find_file(struct mount *mount, const char *path)
{
    struct remote_file **link = &mount->files;
    while (*link != NULL && strcmp((*link)->path, path) != 0) {
        link = &(*link)->next;
    }
    return link;
}

/* Finds or creates the entry for `path`, and adds a user. A file without users is opened again,
 * since other nodes may have had it meanwhile. A parent disk, which several VMs may read, is
 * exempt from fencing. */
RT_BLOCKS static enum rt_error take_file(struct hold *hold, const char *path,
                                         enum file_purpose purpose)
{
    struct mount *mount = hold->mount;
    const struct shares_service *service = mount->service;
    const bool writes = purpose != FILE_TO_SHARE;

    struct remote_file *file = *find_file(mount, path);
    while (vm_incarnation(service, hold->disk->vm) == 0 ||
           (file != NULL && file->users == 0 && file->is_changing) ||
           (file != NULL && file->users > 0 && writes &&
            (incarnation_is_over(service, file->incarnation) || !file->handle.writes))) {
        enum rt_error err = hold_back_off(hold);
        if (err != RT_OK) {
            return err;
        }
        file = *find_file(mount, path);
    }

    if (file == NULL && (file = rt_alloc(mount->rt, sizeof *file)) != NULL) {
        *find_file(mount, path) = file;
        rt_signal(mount->rt, &mount->has_news);
    }
    if (file == NULL) {
        return RT_NO_MEMORY;
    }

    if (file->users++ == 0) {
        *file = (struct remote_file){
            .next = file->next,
            .vm = hold->disk->vm,
            .handle = {.path = file->path, .writes = writes, .creates = purpose == FILE_TO_MAKE},
            .incarnation = writes ? vm_incarnation(service, hold->disk->vm) : UNFENCED,
            .users = 1,
            .is_in_doubt = file->is_in_doubt};
        format_text(file->path, sizeof file->path, "%s", path);
    }
    hold->incarnation = file->handle.incarnation = file->incarnation;
    hold->file = file;
    return RT_OK;
}

enum rt_error file_open(struct mount *mount, const struct storage_volume *disk, const char *path,
                        enum file_purpose purpose, rt_time deadline, struct folder_file **out)
{
    static const struct folder_file_kind kind = {
        .run = run_file, .grow = grow_file, .settle = settle_file, .close = close_file};
    if (strlen(path) >= FOLDER_PATH_BYTES) {
        return RT_INVALID;
    }
    struct hold hold = hold_begin(mount, disk, NULL, deadline);
    struct user *user = rt_alloc(mount->rt, sizeof *user);
    enum rt_error err = user != NULL ? take_file(&hold, path, purpose) : RT_NO_MEMORY;
    if (err != RT_OK) {
        rt_free(mount->rt, user);
        hold_end(&hold);
        return err;
    }
    *user = (struct user){{.kind = &kind, .is_remote = true}, mount, disk, hold.file};
    err = persist(&hold, false, NULL, NULL);
    user->base.bytes = hold.file->bytes;
    hold_end(&hold);
    if (err != RT_OK) {
        close_file(&user->base);
        return err;
    }
    *out = &user->base;
    return RT_OK;
}

static enum rt_error send_removal(struct hold *hold, void *context)
{
    struct share_client *client = hold->mount->client;
    struct share_handle *handle = &hold->file->handle;
    (void)context;
    enum rt_error err = client->kind->close(client, handle, true, &hold->wait);
    /* Reopening the file shows whether it is gone, and keeps an interrupted removal from taking
     * effect later. */
    handle->connection = 0;
    return err;
}

enum rt_error file_remove(struct mount *mount, const struct storage_volume *disk, const char *path,
                          rt_time deadline)
{
    struct folder_file *base = NULL;
    enum rt_error err = file_open(mount, disk, path, FILE_TO_USE, deadline, &base);
    if (err == RT_OK) {
        struct hold hold = hold_begin(mount, disk, ((struct user *)base)->file, deadline);
        err = hold.file->users == 1 ? persist(&hold, true, send_removal, NULL) : RT_IN_USE;
        hold_end(&hold);
        close_file(base);
    }
    return err == RT_NOT_FOUND ? RT_OK : err;
}

/* Closes the file's handle at the server. A handle that cannot be closed expires, or is closed
 * by the next open. */
RT_BLOCKS static void close_at_server(struct hold *hold)
{
    struct share_client *client = hold->mount->client;
    struct share_handle *handle = &hold->file->handle;
    enum rt_error err = handle->connection == 0 ? RT_CLOSED : RT_OK;
    hold->file->is_changing = true;
    if (err == RT_OK && handle->connection != client->connection) {
        err = client->kind->resume(client, handle, &hold->wait);
    }
    err = err != RT_OK ? err : client->kind->close(client, handle, false, &hold->wait);
    handle->connection = err == RT_RESET ? handle->connection : 0;
    file_end_change(hold);
}

static bool needs_tending(const struct mount *mount, const struct remote_file *file)
{
    uint64_t connection = file->handle.connection;
    return !file->is_changing && connection != 0 &&
           (file->users == 0 || (connection != mount->client->connection &&
                                 !incarnation_is_over(mount->service, file->incarnation)));
}

/* Only this task frees files, so the list can be walked while it blocks. */
void files_tend(struct mount *mount)
{
    for (struct remote_file **link = &mount->files; *link != NULL;) {
        struct remote_file *file = *link;
        if (needs_tending(mount, file) && share_client_is_connected(mount->client)) {
            struct hold hold = hold_begin(mount, NULL, file, rt_now(mount->rt) + TEND_NS);
            if (file->users == 0) {
                hold.incarnation = 0;
                close_at_server(&hold);
            } else {
                (void)!file_make_ready(&hold); /* the next round tries again */
            }
        }
        file->is_in_doubt &= !share_client_is_settled(mount->client);
        if (file->users == 0 && !file->is_changing && !file->is_in_doubt &&
            file->handle.connection == 0) {
            *link = file->next;
            rt_free(mount->rt, file);
        } else {
            link = &file->next;
        }
    }
}
