/* cluster/volumes/csv_file.c - open files: their maps, and requests that are translated by them. */
#include "cluster/base/format.h"
#include "cluster/base/requests.h"
#include "cluster/storage/storage_service.h"
#include "cluster/volumes/csv_parts.h"
#include "rt/basics.h"

#include <string.h>

_Static_assert(sizeof(struct ext4_extent) == CSV_EXTENT_WORDS * sizeof(uint64_t),
               "the list of a reply is used as a map");

static struct csv_hold hold_for(const struct csv_file *file, rt_time deadline)
{
    return (struct csv_hold){.volume = file->volume, .file = file, .deadline = deadline};
}

/* ---- maps ----------------------------------------------------------------------------------- */

/* Replaces the map with the reply's, which contains it, and records what is new. */
static void take_map(struct csv_file *file, struct csv_message *reply)
{
    uint64_t *old = (uint64_t *)file->map.extents, known = 0;
    if (file->map.count > 0) {
        const struct ext4_extent *last = &file->map.extents[file->map.count - 1];
        known = last->file_sector + last->sectors;
    }
    file->inode = (uint32_t)reply->inode;
    file->base.bytes = reply->bytes;
    file->map.extents = (struct ext4_extent *)reply->list;
    file->map.count = reply->list_count / CSV_EXTENT_WORDS;
    reply->list = old;
    for (uint32_t i = 0; i < file->map.count; i++) {
        const struct ext4_extent *extent = &file->map.extents[i];
        uint64_t skip = known > extent->file_sector ? known - extent->file_sector : 0;
        if (skip < extent->sectors) {
            csv_record(file->volume, CSV_RECORD_MAPPED, file->path,
                       RECORD_VALUES(volume_mapped, .handle = file->handle, .inode = file->inode,
                                     .sector = (int64_t)(extent->medium_sector + skip),
                                     .sectors = (int64_t)(extent->sectors - skip)));
        }
    }
}

/* Like csv_call, but also retries while the coordinator lacks memory. */
RT_BLOCKS static enum rt_error call_patiently(struct csv_hold *hold, struct csv_message *request,
                                              struct csv_message *reply)
{
    struct rt *rt = hold->volume->rt;
    enum rt_error err = csv_call(hold, request, reply);
    while (err == RT_NO_MEMORY && rt_now(rt) < hold->deadline && csv_back_off(rt, CSV_RETRY_NS)) {
        csv_message_release(rt, reply);
        err = csv_call(hold, request, reply);
    }
    return err;
}

/* Sends an open or grow request to the coordinator and adopts the extent map in the reply; an
 * opened file joins the volume's list. On a full volume, waits for room if there is no deadline and
 * `reports_full` is not set. */
RT_BLOCKS static enum rt_error ask_for_map(struct csv_file *file, struct csv_message *request,
                                           rt_time deadline)
{
    struct csv_volume *volume = file->volume;
    struct csv_hold hold = hold_for(file, deadline);
    struct csv_message reply;

    memcpy(request->path, file->path, sizeof request->path);
    enum rt_error err = call_patiently(&hold, request, &reply);
    if (err == RT_NO_SPACE) {
        volume->lacks = CSV_VOLUME_FULL;
    }
    while (err == RT_NO_SPACE && deadline == RT_FOREVER && !file->reports_full) {
        csv_message_release(volume->rt, &reply);
        err = csv_hold_wait(&hold, &volume->changed, CSV_VOLUME_FULL);
        err = err != RT_OK ? err : call_patiently(&hold, request, &reply);
    }

    file->base.was_taken |= (reply.flags & CSV_FLAG_TAKEN) != 0;
    if (err == RT_NOT_FOUND && file->base.was_taken) {
        csv_problem(volume, "%s of %s was deleted or renamed", file->path, file->disk->vm);
        err = RT_INVALID;
    }

    if (err == RT_OK && request->op == CSV_OPEN) {
        file->next = volume->files;
        volume->files = file;
    }
    if (err == RT_OK && reply.bytes >= file->base.bytes) {
        take_map(file, &reply);
    }

    csv_message_release(volume->rt, &reply);
    csv_hold_end(&hold);
    return err;
}

static enum rt_error run_mapped(struct rt *rt, void *context, struct rt_disk_request *request,
                                rt_time deadline);

/* Returns the verifier for unflushed.h. A change of the access mode counts too, because the node
 * does not know what the array has done meanwhile. */
static uint64_t count_changes(void *context)
{
    const struct csv_volume *volume = ((struct csv_file *)context)->volume;
    return volume->access.changes + (volume->lun != NULL ? lun_logins(volume->lun) : 0);
}

static bool is_in_doubt(const struct csv_file *file)
{
    const struct csv_access *access = &file->volume->access;
    return file->in_doubt && (access->direct_in_doubt || access->redirected_in_doubt);
}

bool csv_is_in_doubt(void *service, const char *vm)
{
    const struct csv_service *all = service;
    for (uint32_t i = 0; i < all->volume_count; i++) {
        for (const struct csv_file *file = all->volumes[i].files; file != NULL; file = file->next) {
            if (is_in_doubt(file) && file->incarnation == all->incarnation &&
                strcmp(file->disk->vm, vm) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Settles the unflushed writes, and waits until no abandoned request can change the file any more.
 * After a failure the file is in doubt. */
static enum rt_error settle_file(struct folder_file *base, rt_time deadline)
{
    struct csv_file *file = (struct csv_file *)base;
    const struct unflushed_medium medium = {run_mapped, count_changes, file};
    enum rt_error err = unflushed_settle(file->volume->rt, &file->unflushed, &medium, deadline);
    while (is_in_doubt(file) && err == RT_OK) {
        err = rt_wait(file->volume->rt, &file->volume->changed, deadline);
    }
    file->in_doubt = err != RT_OK;
    return err;
}

static void close_file(struct folder_file *base)
{
    struct csv_file *file = (struct csv_file *)base;
    RT_ASSERT(file->volume->rt, !file->closed);
    file->closed = true;
    unflushed_close(file->volume->rt, &file->unflushed);
    csv_changed(file->volume);
}

static void record_wait(struct folder_file *base, rt_time waited_ns)
{
    const struct csv_file *file = (struct csv_file *)base;
    csv_record(file->volume, CSV_RECORD_GROWTH_WAIT, file->path,
               RECORD_VALUES(volume_growth_wait, .time = waited_ns));
}

static const struct folder_file_kind kind = {.run = csv_file_run,
                                             .grow = csv_file_grow,
                                             .settle = settle_file,
                                             .waited = record_wait,
                                             .close = close_file};

/* Prepares the direct I/O of a file that was just opened, if its medium needs that. */
RT_BLOCKS static enum rt_error open_on_medium(const struct csv_file *file, rt_time deadline)
{
    struct csv_volume *volume = file->volume;
    const struct csv_direct_kind *direct = volume->kind->direct;
    struct csv_hold hold = hold_for(file, deadline);
    enum rt_error err = RT_OK;
    while (err == RT_OK && direct != NULL &&
           direct->open(volume->medium, csv_within(volume->rt, RT_S, deadline)) != RT_OK) {
        err = csv_hold_wait(&hold, &volume->changed, CSV_NO_OSDS);
    }
    csv_hold_end(&hold);
    return err;
}

enum rt_error csv_file_open(struct csv_volume *volume, const struct storage_volume *disk,
                            const char *path, bool writes, rt_time deadline, struct csv_file **out)
{
    struct csv_service *service = volume->service;
    enum rt_error err = strlen(path) < CSV_PATH_BYTES ? RT_OK : RT_INVALID;
    while (service->incarnation == 0 && err == RT_OK) {
        err = rt_wait(volume->rt, &volume->changed, deadline);
        /* No fence protects the VM's next owner from a node that had no incarnation. */
        err = err == RT_OK && storage_is_closing(service->storage, disk) ? RT_CANCELLED : err;
    }

    struct csv_file *file = err == RT_OK ? rt_alloc(volume->rt, sizeof *file) : NULL;
    if (file == NULL) {
        return err != RT_OK ? err : RT_NO_MEMORY;
    }
    *file = (struct csv_file){.base = {.kind = &kind, .is_remote = true},
                              .volume = volume,
                              .disk = disk,
                              .incarnation = service->incarnation,
                              .handle = ++service->last_handle,
                              .is_unmanaged = csv_is_unmanaged(volume, disk)};

    uint64_t fenced[MEMBERS_MAX];
    for (uint32_t member = 0; member < service->member_count; member++) {
        /* Omit a fence that this LUN has missed. The coordinator must learn of the fence and of
         * the unfenced LUN together (F5). */
        bool is_left = volume->lun != NULL && lun_is_behind(volume->lun, member);
        fenced[member] = is_left ? 0 : members_fenced_up_to(service->members, member);
    }

    struct csv_message request = {.op = CSV_OPEN,
                                  .handle = file->handle,
                                  .flags = writes ? CSV_FLAG_WRITE : 0,
                                  .list = fenced,
                                  .list_count = service->member_count};
    format_text(file->path, sizeof file->path, "%s", path);

    err = ask_for_map(file, &request, deadline);
    if (err != RT_OK) {
        rt_free(volume->rt, file);
        return err;
    }
    err = open_on_medium(file, deadline);
    if (err != RT_OK) {
        close_file(&file->base);
        return err;
    }
    *out = file;
    return RT_OK;
}

enum rt_error csv_file_grow(struct folder_file *base, uint64_t bytes, uint64_t wanted_bytes,
                            rt_time deadline)
{
    struct csv_file *file = (struct csv_file *)base;
    RT_ASSERT(file->volume->rt, !file->closed); /* C2 */
    struct csv_message request = {.op = CSV_GROW,
                                  .handle = file->handle,
                                  .inode = file->inode,
                                  .bytes = bytes,
                                  .wanted_bytes = wanted_bytes};
    return ask_for_map(file, &request, deadline);
}

/* Removes the first closed file from the volume's list and returns it, or NULL if there is none. */
static struct csv_file *take_closed(struct csv_volume *volume)
{
    struct csv_file **at = &volume->files;
    while (*at != NULL && !(*at)->closed) {
        at = &(*at)->next;
    }
    struct csv_file *file = *at;
    if (file != NULL) {
        *at = file->next;
    }
    return file;
}

void csv_files_return(struct csv_volume *volume)
{
    const struct csv_access *access = &volume->access;
    while (volume->link.up && !access->direct_in_doubt && !access->redirected_in_doubt) {
        struct csv_file *file = take_closed(volume);
        if (file == NULL) {
            return;
        }
        /* No deadline is needed, because nobody waits for this call. */
        struct csv_hold hold = {.volume = volume, .deadline = RT_FOREVER};
        struct csv_message request = {
            .op = CSV_CLOSE, .handle = file->handle, .inode = file->inode};
        struct csv_message reply;
        csv_record(volume, CSV_RECORD_UNMAPPED, file->path,
                   RECORD_VALUES(volume_unmapped, .handle = file->handle));
        rt_free(volume->rt, file->map.extents);
        rt_free(volume->rt, file);
        /* If this is lost, so is the link, and the next one reports the maps that are left. */
        (void)!csv_call_once(&hold, &request, &reply);
        csv_message_release(volume->rt, &reply);
    }
}

/* ---- requests ------------------------------------------------------------------------------- */

static enum rt_error run_on_lun(struct rt *rt, void *context, struct rt_disk_request *request,
                                rt_time deadline)
{
    struct csv_hold *hold = context;
    (void)rt, (void)deadline;
    request->fua |= request_changes_blocks(request) && hold->volume->settings->writes_through;
    return csv_access_run(hold, request);
}

/* Translates a request through the file's extent map, and runs it on the volume. A failure after
 * waiting marks the file as in doubt. */
static enum rt_error run_mapped(struct rt *rt, void *context, struct rt_disk_request *request,
                                rt_time deadline)
{
    struct csv_file *file = context;
    struct csv_hold hold = hold_for(file, deadline);
    const struct scsi_medium lun = {.run = run_on_lun, .context = &hold};
    const struct mapped_file mapped = {&file->map, file->base.bytes, &lun,
                                       CSV_DATA_BYTES_MAX / 512};
    RT_ASSERT(rt, !file->closed); /* C2: its map may have been returned */
    enum rt_error err = file_map_run(rt, &mapped, request, deadline);
    RT_ASSERT(rt, err != RT_RESET); /* C6: no error of a path or a coordinator */
    file->in_doubt |= err != RT_OK && hold.waited;
    csv_hold_end(&hold);
    return err;
}

enum rt_error csv_file_run(struct rt *rt, void *context, struct rt_disk_request *request,
                           rt_time deadline)
{
    struct csv_file *file = context;
    const struct csv_volume *volume = file->volume;
    const struct unflushed_medium medium = {run_mapped, count_changes, file};
    return volume->settings->writes_through || (volume->lun != NULL && lun_keeps_cache(volume->lun))
               ? run_mapped(rt, file, request, deadline)
               : unflushed_run(rt, &file->unflushed, &medium, request, deadline);
}
