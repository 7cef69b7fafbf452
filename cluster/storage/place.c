/* cluster/storage/place.c - opens, settles and closes the places of a node's volumes. */
#include "cluster/storage/place.h"

#include "cluster/storage/folder.h"
#include "cluster/storage/layout.h"
#include "cluster/storage/storage_parts.h"
#include "cluster/storage/unflushed.h"

#include <string.h>

/* ---- a part of a disk or a LUN, with or without a VHD in it ---- */

struct area {
    struct place place;
    const struct volume *volume;
    uint64_t generation;     /* The source's generation when the area was opened. */
    struct storage_vhd *vhd; /* NULL: the guest sees the area itself */
    struct unflushed unflushed;
};

static enum rt_error run_on_source(struct rt *rt, void *context, struct rt_disk_request *request,
                                   rt_time deadline)
{
    const struct area *area = context;
    const struct source *source = area->volume->source;
    if (area->generation != source->generation || area->volume->vm->is_abandoned) {
        return RT_DENIED;
    }
    return traits_of(area->volume).is_remote
               ? storage_run_on_lun(rt, area->volume, request, deadline)
               : source->medium.run(rt, source->medium.context, request, deadline);
}

/* Returns the login count as the verifier of unflushed.h. An array that has lost its power has
 * lost its sessions. */
static uint64_t count_logins(void *context)
{
    return volume_logins(((struct area *)context)->volume);
}

/* Runs a request on the area, keeping unflushed writes if an array may lose them. A local disk
 * loses its cache only together with the node. */
static enum rt_error run_raw(struct rt *rt, void *context, struct rt_disk_request *request,
                             rt_time deadline)
{
    struct area *area = context;
    const struct lun_settings *lun = area->volume->source->settings;
    const struct unflushed_medium medium = {run_on_source, count_logins, area};
    return lun == NULL || lun->target.keeps_cache
               ? run_on_source(rt, area, request, deadline)
               : unflushed_run(rt, &area->unflushed, &medium, request, deadline);
}

static enum rt_error run_area(struct rt *rt, struct place *place, struct rt_disk_request *request,
                              rt_time deadline)
{
    struct area *area = (struct area *)place;
    return area->vhd != NULL ? storage_vhd_run(rt, area->vhd, request, deadline)
                             : run_raw(rt, area, request, deadline);
}

static enum rt_error settle_area(struct rt *rt, struct place *place, rt_time deadline)
{
    struct area *area = (struct area *)place;
    const struct unflushed_medium medium = {run_on_source, count_logins, area};
    enum rt_error err = area->vhd != NULL ? storage_vhd_settle(rt, area->vhd, deadline) : RT_OK;
    return err != RT_OK ? err : unflushed_settle(rt, &area->unflushed, &medium, deadline);
}

static void close_area(struct rt *rt, struct place *place)
{
    struct area *area = (struct area *)place;
    if (area->vhd != NULL) {
        storage_vhd_close(rt, area->vhd);
    }
    unflushed_close(rt, &area->unflushed);
    rt_free(rt, area);
}

/* Opens a volume that is a range of sectors rather than a file, and the VHD in it if the settings
 * specify one. */
RT_BLOCKS static enum rt_error open_area(struct rt *rt, const struct volume *volume,
                                         rt_time deadline, struct place **out)
{
    static const struct place_kind kind = {run_area, settle_area, close_area};
    const struct storage_volume *settings = volume->settings;
    struct area *area = rt_alloc(rt, sizeof *area);
    if (area == NULL) {
        return RT_NO_MEMORY;
    }
    *area =
        (struct area){.place = {&kind}, .volume = volume, .generation = volume->source->generation};
    if (settings->vhd != 0) {
        const struct scsi_medium medium = {.run = run_raw,
                                           .context = area,
                                           .info = {.sectors = settings->sectors},
                                           .block_bytes = 512,
                                           .thin = true};
        const struct storage_vhd_shape shape = {settings->vhd_format, settings->vhd,
                                                settings->vhd_bytes, settings->grown_bytes};
        enum rt_error err =
            storage_vhd_open(rt, &medium, traits_of(volume).is_remote, shape, deadline, &area->vhd);
        if (err != RT_OK) {
            close_area(rt, &area->place);
            return err;
        }
    }
    *out = &area->place;
    return RT_OK;
}

/* ---- opening ---- */

void storage_set_file_opener(struct storage_service *service, enum storage_kind kind,
                             const struct place_opener *opener)
{
    RT_ASSERT(service->rt, storage_traits(kind).holds_files && service->openers[kind] == NULL);
    service->openers[kind] = opener;
}

const char *storage_medium_name(const struct storage_service *service,
                                const struct storage_volume *volume)
{
    return storage_source_name(&service->settings, volume->source);
}

bool storage_is_closing(struct storage_service *service, const struct storage_volume *volume)
{
    return storage_find_volume(service, volume->name)->closers > 0;
}

/* Returns whether `path` on `medium` is the volume's file, or is inside it: a volume that is not
 * a VHD may be a directory. */
static bool has_file(const struct storage_service *service, const struct storage_volume *volume,
                     const char *medium, const char *path)
{
    size_t length =
        volume != NULL && storage_traits(volume->kind).holds_files ? strlen(volume->path) : 0;
    return length > 0 && strncmp(volume->path, path, length) == 0 &&
           (path[length] == 0 || path[length] == '/') &&
           strcmp(storage_medium_name(service, volume), medium) == 0;
}

void storage_file_users(struct storage_service *service, const char *medium, const char *path,
                        void (*found)(void *context, const char *vm, enum file_use use),
                        void *context)
{
    for (uint32_t i = 0; i < service->settings.volume_count; i++) {
        const struct volume *volume = &service->volumes[i];
        const char *vm = volume->settings->vm;
        bool is_scratch = volume == storage_saved_volume(service, vm);
        if (has_file(service, volume->settings, medium, path)) {
            found(context, vm, is_scratch ? FILE_SCRATCH : FILE_IN_USE);
        }
        const struct vm_layout *layout =
            is_scratch || volume->part == NULL ? NULL : volume->part->vm;
        for (uint32_t at = 0; layout != NULL && at < layout->settings->location_count; at++) {
            const struct layout_location *location = &layout->settings->locations[at];
            if (&layout->parts[location->part] == volume->part &&
                has_file(service, location->volume, medium, path)) {
                found(context, vm, FILE_IDLE);
            }
        }
    }
}

const struct storage_volume *storage_next_disk(struct storage_service *service, uint32_t *at)
{
    while (*at < service->settings.volume_count) {
        const struct volume *volume = &service->volumes[(*at)++];
        if (volume != storage_saved_volume(service, volume->settings->vm)) {
            return volume->settings;
        }
    }
    return NULL;
}

void storage_add_filter(struct storage_service *service, struct place_filter *filter)
{
    filter->next = service->filters;
    service->filters = filter;
}

/* Wraps `*place` in the overlay and then in each filter, leaving the outermost place in
 * `*place`. */
RT_BLOCKS static enum rt_error wrap(struct volume *volume, rt_time deadline, struct place **place)
{
    enum rt_error err = storage_wrap_overlay(volume, place);
    for (const struct place_filter *filter = volume->service->filters;
         filter != NULL && err == RT_OK; filter = filter->next) {
        err = filter->wrap(volume->service->rt, filter->context, volume->settings, deadline, place);
    }
    return err;
}

RT_BLOCKS static enum rt_error open_place(struct storage_service *service, struct volume *volume,
                                          rt_time deadline)
{
    struct rt *rt = service->rt;
    const struct place_opener *files = service->openers[volume->settings->kind];
    struct place *place = NULL;
    enum rt_error err = RT_NOT_FOUND;
    if (volume->part != NULL) {
        place = &volume->part->place;
        err = RT_OK;
    } else if (!traits_of(volume).holds_files) {
        err = open_area(rt, volume, deadline, &place);
    } else if (files != NULL) {
        err = files->open(rt, files->context, volume->settings, deadline, &place);
    }
    if (err != RT_OK) {
        return err;
    }
    RT_ASSERT(rt, volume->changing && volume->place == NULL); /* P2: one task opens it */
    volume->base = place;
    err = volume->is_location ? RT_OK : wrap(volume, deadline, &place);
    if (err != RT_OK) {
        place->kind->close(rt, place);
        return err;
    }
    volume->place = place;
    return RT_OK;
}

/* Makes sure that the volume's place is open. One task opens it, and the tasks that waited share
 * its error (storage_service.h P2). */
RT_BLOCKS static enum rt_error await_open(struct storage_service *service, struct volume *volume,
                                          rt_time deadline)
{
    while (volume->changing) {
        enum rt_error err = rt_wait(service->rt, &volume->changed, deadline);
        if (err != RT_OK) {
            return err;
        }
        if (volume->open_error != RT_OK && volume->open_error != RT_CANCELLED) {
            return volume->open_error;
        }
    }
    if (volume->place == NULL && volume->vm->is_abandoned) {
        return RT_DENIED; /* opening creates, repairs and enlarges files */
    }
    if (volume->place == NULL) {
        volume->changing = true;
        volume->open_error = open_place(service, volume, deadline);
        volume->changing = false;
        rt_signal_all(service->rt, &volume->changed);
    }
    return volume->open_error;
}

/* ---- use ---- */

void storage_end_use(struct storage_service *service, struct volume *volume)
{
    RT_ASSERT(service->rt, volume->users > 0);
    volume->users--;
    vm_forget_if_unused(volume->vm);
    if (volume->users == 0 && volume->closers > 0) {
        rt_signal_all(service->rt, &volume->changed);
    }
}

/* Opens the volume if necessary, and runs the request on `*place`, which is volume->place or
 * volume->base. */
RT_BLOCKS static enum rt_error run_at(struct storage_service *service, struct volume *volume,
                                      struct place *const *place, struct rt_disk_request *request,
                                      rt_time deadline)
{
    const struct source *source = volume->source;
    uint64_t generation = generation_for(volume->vm, source);
    if (volume->vm->is_abandoned) {
        RT_REACHED("work on a VM goes on after the VM is gone");
        return RT_DENIED; /* The request would take the LUN from the VM's next owner. */
    }

    volume->users++;
    enum rt_error err = volume->part == NULL && traits_of(volume).has_blocks
                            ? volume_open_source(volume, deadline)
                            : RT_OK;
    if (generation_for(volume->vm, source) != generation) {
        RT_REACHED("a node is fenced while a request waits for its LUN");
        err = RT_DENIED; /* A place opened now would not notice the fence. */
    }

    if (err == RT_OK) {
        err = await_open(service, volume, deadline);
    }
    if (err == RT_OK && volume->vm->is_abandoned) {
        RT_REACHED("a request has waited until its VM was gone");
        err = RT_DENIED;
    }

    if (err == RT_OK) {
        err = (*place)->kind->run(service->rt, *place, request, deadline);
        RT_ASSERT(service->rt, volume->place != NULL &&
                                   !volume->changing); /* P3: it is not closed under a request */
    }

    storage_end_use(service, volume);
    return err;
}

enum rt_error storage_run_on_volume(struct storage_service *service, struct volume *volume,
                                    struct rt_disk_request *request, rt_time deadline)
{
    return run_at(service, volume, &volume->place, request, deadline);
}

enum rt_error storage_run(struct storage_service *service, const char *volume,
                          struct rt_disk_request *request, rt_time deadline)
{
    struct volume *found = storage_find_volume(service, volume);
    if (found == NULL) {
        return RT_NOT_FOUND;
    }
    /* A flush does not reveal that an array has lost its cache in a short outage. */
    request->fua |= request->op == RT_DISK_WRITE && traits_of(found).is_remote;
    return storage_run_on_volume(service, found, request, deadline);
}

RT_BLOCKS static enum rt_error run_if_here(struct volume *volume, struct rt_disk_request *request,
                                           rt_time deadline)
{
    return volume == NULL || volume_has_left(volume)
               ? RT_DENIED
               : run_at(volume->service, volume, &volume->base, request, deadline);
}

enum rt_error storage_run_if_here(struct storage_service *service, const char *volume,
                                  struct rt_disk_request *request, rt_time deadline)
{
    return run_if_here(storage_find_volume(service, volume), request, deadline);
}

enum rt_error storage_settle(struct storage_service *service, const char *vm, rt_time deadline)
{
    enum rt_error err = storage_settle_overlay(service, vm, deadline);
    for (struct volume *volume = storage_volumes_of(service, vm); volume != NULL && err == RT_OK;
         volume = volume->next) {
        if (volume->place != NULL) {
            volume->users++;
            err = volume->place->kind->settle(service->rt, volume->place, deadline);
            RT_ASSERT(service->rt, volume->place != NULL); /* P3 */
            storage_end_use(service, volume);
        }
    }
    return err;
}

/* Only requests to files are given up: those to a LUN of its own wait until they have ended (L5). */
bool storage_is_in_doubt(const struct storage_service *service, const char *vm)
{
    for (uint32_t kind = 0; kind < STORAGE_KINDS; kind++) {
        const struct place_opener *files = service->openers[kind];
        if (files != NULL && files->is_in_doubt(files->context, vm)) {
            return true;
        }
    }
    return false;
}

bool storage_may_lack_file(const struct storage_service *service, const char *vm)
{
    for (uint32_t kind = 0; kind < STORAGE_KINDS; kind++) {
        const struct place_opener *files = service->openers[kind];
        if (files != NULL && files->may_lack_file != NULL &&
            files->may_lack_file(files->context, vm)) {
            return true;
        }
    }
    return false;
}

/* ---- folders ---- */

static enum rt_error run_under_folder(struct rt *rt, void *context, struct rt_disk_request *request,
                                      rt_time deadline)
{
    (void)rt;
    return run_if_here(context, request, deadline);
}

struct folder *storage_open_folder(struct storage_service *service, const char *volume)
{
    struct volume *found = storage_find_volume(service, volume);
    if (found == NULL || found->settings->kind == STORAGE_UNBACKED) {
        return NULL;
    }
    const struct storage_volume *settings = found->settings;
    const struct place_opener *files = service->openers[settings->kind];
    if (traits_of(found).holds_files && settings->vhd == 0) {
        return files != NULL ? files->open_folder(files->context, settings, settings->path) : NULL;
    }
    const struct scsi_medium medium = {.run = run_under_folder,
                                       .context = found,
                                       .info = {.sectors = settings->vhd_bytes / 512},
                                       .block_bytes = 512,
                                       .thin = true};
    bool may_be_remote = traits_of(found).is_remote || layout_find(service, settings->vm) != NULL;
    return folder_on_medium(service->rt, &medium, may_be_remote, settings->vm);
}

enum rt_error storage_remove_file(struct storage_service *service,
                                  const struct storage_volume *volume, rt_time deadline)
{
    const struct place_opener *files = service->openers[volume->kind];
    struct folder *root = files != NULL ? files->open_folder(files->context, volume, "") : NULL;
    if (root == NULL) {
        return RT_NOT_FOUND;
    }
    enum rt_error err = root->kind->remove(root, volume->path, deadline);
    root->kind->close(root);
    return err;
}

enum rt_error storage_discard_base(struct storage_service *service, const char *volume,
                                   rt_time deadline)
{
    const struct volume *found = storage_find_volume(service, volume);
    return found != NULL && traits_of(found).holds_files
               ? storage_remove_file(service, found->settings, deadline)
               : RT_INVALID;
}

/* ---- closing ---- */

void storage_close_volume(struct storage_service *service, struct volume *volume)
{
    struct rt *rt = service->rt;
    enum rt_error err = RT_OK;
    volume->closers++;
    while ((volume->users > 0 || volume->changing) && err == RT_OK) {
        /* The wait ends with the requests in progress, and any opening or closing. */
        err = rt_wait(rt, &volume->changed, RT_FOREVER);
    }
    volume->closers--;
    struct place *place = volume->place;
    if (place == NULL && volume->part != NULL) {
        place = &volume->part->place; /* an order may have opened its locations */
    }
    if (err != RT_OK || place == NULL) {
        return;
    }
    RT_ASSERT(rt, volume->users == 0 && !volume->changing); /* P3 */
    volume->place = NULL;
    volume->changing = true;
    place->kind->close(rt, place);
    RT_ASSERT(rt, volume->place == NULL); /* nobody opens it while it closes */
    volume->changing = false;
    vm_forget_if_unused(volume->vm);
    rt_signal_all(rt, &volume->changed);
}

/* All volumes of the VM are marked as closing first. A request that waits on one must not go
 * ahead while another is being closed, because the VM may belong to another node by now. */
void storage_close(struct storage_service *service, const char *vm)
{
    struct volume *first = storage_volumes_of(service, vm);
    for (struct volume *volume = first; volume != NULL; volume = volume->next) {
        volume->closers++;
    }
    storage_close_overlay(service, vm);
    for (struct volume *volume = first; volume != NULL; volume = volume->next) {
        storage_close_volume(service, volume);
    }
    for (struct volume *volume = first; volume != NULL; volume = volume->next) {
        volume->closers--;
    }
}

void storage_abandon(struct storage_service *service, const char *vm)
{
    struct storage_vm *record = storage_find_vm(service, vm);
    if (record != NULL) {
        vm_abandon(record);
    }
    storage_close(service, vm);
}
