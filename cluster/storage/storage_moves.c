#include "cluster/storage/storage_moves.h"

#include "cluster/storage/folder.h"
#include "cluster/storage/lun_member.h"
#include "cluster/storage/lun_owner.h"
#include "cluster/storage/parting.h"
#include "cluster/storage/storage_parts.h"

#include <string.h>

#define SAVED          "/saved"
#define REACH_AGAIN_NS INT64_C(100000000)
#define STORE_NS       INT64_C(30000000000)

static bool is_of(const struct volume *volume, const char *vm)
{
    return strcmp(volume->settings->vm, vm) == 0;
}

static bool is_part_of_lun(const struct volume *volume)
{
    return traits_of(volume).is_remote && !traits_of(volume).holds_files;
}

static bool is_owned(const struct volume *volume)
{
    return volume->source->settings != NULL && !volume->source->settings->shared;
}

/* A LUN that is shared has all its users' sessions, and their pings, to tell. */
RT_BLOCKS static enum rt_error probe(struct volume *volume, rt_time deadline)
{
    struct rt *rt = volume->service->rt;
    struct rt_disk_request read = {.op = RT_DISK_READ, .sectors = RT_PAGE_BYTES / 512};
    const struct volume part = *volume; /* it may move meanwhile */
    if (!is_owned(&part)) {
        struct lun *lun = storage_lun(rt, part.source);
        return lun != NULL ? lun_await_reachable(rt, lun, true, deadline) : RT_NO_MEMORY;
    }
    volume->users++;
    enum rt_error err = volume_open_source(volume, deadline);
    err = err != RT_OK ? err : storage_run_on_lun(rt, &part, &read, deadline);
    rt_release_all(rt, &read.slices);
    storage_end_use(volume->service, volume);
    return err == RT_MEDIUM ? RT_OK : err;
}

/* Of a VM's volumes on a LUN the last stands for all. */
static bool stands_for_lun(const struct volume *volume, const struct volume *end)
{
    const struct volume *other = volume + 1;
    while (other < end && other->source != volume->source) {
        other++;
    }
    return other == end && is_part_of_lun(volume);
}

enum rt_error storage_probe(struct storage_service *service, const char *volume, rt_time deadline)
{
    struct volume *first = storage_find_volume(service, volume), *end = first;
    if (first == NULL) {
        return RT_NOT_FOUND;
    }
    const char *vm = first->settings->vm;
    while (first > service->volumes && is_of(first - 1, vm)) {
        first--;
    }
    while (end < service->volumes + service->settings.volume_count && is_of(end, vm)) {
        end++;
    }
    enum rt_error err = RT_OK;
    for (; first < end && err == RT_OK && !volume_has_left(first); first++) {
        err = stands_for_lun(first, end) ? probe(first, deadline) : RT_OK;
    }
    return err;
}

/* Marks what lies under the VM whose volumes begin at `i`, if that is this one, or one on this node that has a marked LUN already. Returns where the next
 * VM's begin. */
static uint32_t mark_vm(struct storage_service *service, uint32_t i, const char *vm, bool *more)
{
    const char *whose = service->volumes[i].settings->vm;
    uint32_t end = i;
    bool goes = strcmp(whose, vm) == 0;
    for (; end < service->settings.volume_count && is_of(&service->volumes[end], whose); end++) {
        const struct volume *volume = &service->volumes[end];
        goes = goes || (volume->source->marked && vm_is_on_here(volume->vm));
    }
    for (; goes && i < end; i++) {
        struct source *source = service->volumes[i].source;
        *more = *more || (is_owned(&service->volumes[i]) && !source->marked);
        source->marked = source->marked || is_owned(&service->volumes[i]);
    }
    return end;
}

/* Marks the LUNs that have to go where the VM goes: its own, and those of its neighbours, and of theirs. */
static void mark_luns(struct storage_service *service, const char *vm)
{
    bool more = true;
    for (uint32_t i = 0; i < service->settings.volume_count; i++) {
        service->volumes[i].source->marked = false;
        if (service->volumes[i].claimed != NULL) {
            service->volumes[i].claimed->marked = false;
        }
    }
    while (more) {
        more = false;
        for (uint32_t i = 0; i < service->settings.volume_count;) {
            i = mark_vm(service, i, vm, &more);
        }
    }
}

/* O3 */
static bool holds_back(const struct volume *volume, const struct storage_vm *leaver)
{
    const struct lun_owner *owner = volume->source->owner;
    return owner != NULL && vm_takes_along(leaver, volume->source) &&
           (vm_is_active(volume->vm) || (vm_is_coming(volume->vm) && lun_owner_is_here(owner)));
}

const char *storage_neighbour(struct storage_service *service, const char *vm, uint32_t *cursor)
{
    /* A VM's volumes follow one another. */
    const char *last = *cursor == 0 ? vm : service->volumes[*cursor - 1].settings->vm;
    if (*cursor == 0) {
        mark_luns(service, vm);
    }
    while (*cursor < service->settings.volume_count) {
        const struct volume *volume = &service->volumes[(*cursor)++];
        RT_ASSERT(service->rt, !volume->source->marked ||
                                   is_owned(volume)); /* O2: a shared LUN makes no neighbours */
        bool claims = volume->claimed != NULL && volume->claimed->marked;
        if ((volume->source->marked || claims) && !is_of(volume, vm) && !is_of(volume, last) &&
            (claims || vm_is_on_here(volume->vm) ||
             holds_back(volume, storage_find_vm(service, vm)))) {
            return volume->settings->vm;
        }
    }
    return NULL;
}

bool storage_share_lun(const struct storage_service *service, const char *vm, const char *other)
{
    const struct volume *end = service->volumes + service->settings.volume_count;
    for (const struct volume *own = service->volumes; own < end; own++) {
        if (!is_owned(own) || !is_of(own, vm)) {
            continue;
        }
        for (const struct volume *volume = service->volumes; volume < end; volume++) {
            if (volume->source == own->source && is_of(volume, other)) {
                return true;
            }
        }
    }
    return false;
}

static enum rt_error run_saved(struct rt *rt, void *context, struct rt_disk_request *request,
                               rt_time deadline)
{
    struct volume *volume = context;
    /* I/O to a file may be redirected, so no login here tells of a restart of the array. */
    request->fua |= request->op == RT_DISK_WRITE && !is_part_of_lun(volume);
    return is_part_of_lun(volume)
               ? storage_run_on_lun(rt, volume, request, deadline)
               : storage_run_on_volume(volume->service, volume, request, deadline);
}

struct volume *storage_saved_volume(struct storage_service *service, const char *vm)
{
    char name[128];
    size_t length = strlen(vm);
    RT_ASSERT(service->rt, length + sizeof SAVED <= sizeof name);
    memcpy(name, vm, length);
    memcpy(name + length, SAVED, sizeof SAVED);
    return storage_find_volume(service, name);
}

bool storage_saved_area(struct storage_service *service, const char *vm, struct scsi_medium *out)
{
    struct volume *volume = storage_saved_volume(service, vm);
    if (volume == NULL || !traits_of(volume).is_remote) {
        return false;
    }
    *out = (struct scsi_medium){.run = run_saved,
                                .context = volume,
                                .info = {.sectors = volume->settings->sectors},
                                .block_bytes = 512};
    return true;
}

uint32_t storage_saved_logins(const struct scsi_medium *area)
{
    const struct volume *volume = area->context;
    return is_part_of_lun(volume) ? volume_logins(volume) : 0;
}

enum rt_error storage_hold_saved_file(struct storage_service *service, const char *vm,
                                      uint64_t bytes, rt_time deadline)
{
    const struct volume *volume = storage_saved_volume(service, vm);
    const struct place_opener *files =
        volume != NULL ? service->openers[volume->settings->kind] : NULL;
    if (files == NULL) {
        return RT_OK;
    }
    struct folder *root = files->open_folder(files->context, volume->settings, "");
    if (root == NULL) {
        return RT_NO_MEMORY;
    }
    struct folder_file *file = NULL;
    enum rt_error err = root->kind->open(root, volume->settings->path, true, deadline, &file);
    if (err == RT_OK) {
        err = file->bytes < bytes ? file->kind->grow(file, bytes, bytes, deadline) : RT_OK;
        file->kind->close(file);
    }
    root->kind->close(root);
    return err;
}

enum rt_error storage_drop_saved_file(struct storage_service *service, const char *vm,
                                      rt_time deadline)
{
    struct volume *volume = storage_saved_volume(service, vm);
    if (volume == NULL || service->openers[volume->settings->kind] == NULL) {
        return RT_OK;
    }
    const struct storage_volume *file = volume->settings;
    storage_close_volume(service, volume);
    return storage_remove_file(service, file, deadline);
}

void storage_plan_departure(struct storage_service *service, const char *vm,
                            const uint16_t *locations)
{
    struct storage_vm *record = storage_find_vm(service, vm);
    if (record != NULL && record->state == STORAGE_VM_LEAVING) {
        record->destinations = locations;
    }
}

bool storage_has_left(struct storage_service *service, const char *volume)
{
    const struct volume *found = storage_find_volume(service, volume);
    return found == NULL || volume_has_left(found);
}

void storage_expect(struct storage_service *service, const char *vm)
{
    storage_tell(service, vm, STORAGE_EXPECTS);
    for (struct volume *volume = storage_volumes_of(service, vm); volume != NULL;
         volume = volume->next) {
        if (is_part_of_lun(volume)) {
            (void)storage_lun(service->rt, volume->source);
        }
    }
}

RT_BLOCKS static enum rt_error reach(const struct volume *volume, rt_time deadline)
{
    struct rt *rt = volume->service->rt;
    const struct place_opener *files = volume->service->openers[volume->settings->kind];
    if (files != NULL) {
        return files->reach(files->context, volume->settings, deadline);
    }
    if (!is_part_of_lun(volume)) {
        return RT_OK;
    }
    struct lun_record record;
    struct lun *lun = storage_lun(rt, volume->source);
    if (lun != NULL && volume->source->settings->target.session.portal_count > 1) {
        return lun_await_reachable(rt, lun, true, deadline);
    }
    return lun != NULL ? lun_read_record(rt, lun, &record, deadline) : RT_NO_MEMORY;
}

enum rt_error storage_reach(struct storage_service *service, const char *vm, rt_time deadline)
{
    struct rt *rt = service->rt;
    enum rt_error err = RT_OK;
    for (struct volume *volume = storage_volumes_of(service, vm); volume != NULL && err == RT_OK;
         volume = volume->next) {
        if (volume->next != NULL && volume->next->source == volume->source) {
            continue;
        }
        do { /* the first address may be that of a controller in standby */
            err = reach(volume, deadline);
        } while (err != RT_OK && rt_now(rt) + REACH_AGAIN_NS < deadline &&
                 rt_sleep_until(rt, rt_now(rt) + REACH_AGAIN_NS) == RT_OK);
    }
    return err;
}

static bool is_cut_off(const struct volume *volume)
{
    const struct place_opener *files = volume->service->openers[volume->settings->kind];
    if (files != NULL && files->is_cut_off != NULL) {
        return files->is_cut_off(files->context, volume->settings);
    }
    return is_part_of_lun(volume) && volume->source->lun != NULL &&
           !lun_has_path(volume->service->rt, volume->source->lun);
}

bool storage_is_cut_off(struct storage_service *service, const char *vm)
{
    const struct volume *volume = storage_volumes_of(service, vm);
    while (volume != NULL && !is_cut_off(volume)) {
        volume = volume->next;
    }
    return volume != NULL;
}

enum rt_error storage_hold(struct storage_service *service, const char *vm, rt_time deadline)
{
    enum rt_error err = RT_OK;
    for (struct volume *volume = storage_volumes_of(service, vm); volume != NULL && err == RT_OK;
         volume = volume->next) {
        if (is_part_of_lun(volume)) {
            struct lun_owner *owner = volume->source->owner;
            volume->users++;
            err = owner != NULL ? lun_owner_hold(owner, deadline)
                                : volume_open_source(volume, deadline);
            storage_end_use(service, volume);
        }
    }
    return err;
}

bool storage_is_unused(const struct storage_service *service, const struct source *source)
{
    const struct volume *volume = service->volumes, *end = volume + service->settings.volume_count;
    while (volume < end && volume->claimed != source &&
           !(volume->source == source && vm_is_on_here(volume->vm))) {
        volume++;
    }
    return volume == end;
}

/* Outside of a cluster nothing else has begun on the LUN since the commit point (O3). */
static bool awaits_neighbour(const struct storage_service *service, const struct source *source)
{
    if (source->owner == NULL) {
        return !storage_is_unused(service, source);
    }
    for (uint32_t i = 0; i < source->settings->vm_count; i++) {
        const struct storage_vm *vm = &service->vms[source->settings->vms[i]];
        if (vm->state == STORAGE_VM_COMMITTED && vm_takes_along(vm, source)) {
            return true;
        }
    }
    return false;
}

/* The last to go gives it; the others wait until it is given. */
RT_BLOCKS static enum rt_error give(const struct volume *volume, rt_time deadline)
{
    struct storage_service *service = volume->service;
    struct source *source = volume->source;
    enum rt_error err = RT_OK;
    if (source->owner != NULL && !vm_takes_along(volume->vm, source)) {
        return RT_OK;
    }
    while (awaits_neighbour(service, source) && err == RT_OK) {
        err = rt_wait(service->rt, &service->moved, deadline);
    }
    if (err != RT_OK || source->lun == NULL) {
        return err;
    }
    return source->owner != NULL ? lun_owner_send(source->owner, volume->vm, deadline)
                                 : lun_give(service->rt, source->lun, NULL, deadline);
}

enum rt_error storage_leave(struct storage_service *service, const char *vm, rt_time deadline)
{
    enum rt_error err = RT_OK;
    storage_close(service, vm);
    storage_tell(service, vm, STORAGE_LETS_GO);
    rt_signal_all(service->rt, &service->moved);
    for (const struct volume *volume = storage_volumes_of(service, vm); volume != NULL;
         volume = volume->next) {
        enum rt_error given = is_owned(volume) ? give(volume, deadline) : RT_OK;
        err = err == RT_OK ? given : err;
    }
    return err;
}

void storage_add_parting(struct storage_service *service, struct storage_parting *parting)
{
    parting->next = service->partings;
    service->partings = parting;
}

enum rt_error storage_part(struct storage_service *service, const char *vm)
{
    enum rt_error err = RT_OK;
    storage_tell(service, vm, STORAGE_PARTS);
    for (const struct storage_parting *parting = service->partings; parting != NULL && err == RT_OK;
         parting = parting->next) {
        err = parting->part(parting->context, vm, rt_now(service->rt) + STORE_NS);
    }
    for (uint32_t i = 0; i < service->settings.lun_count && err == RT_OK; i++) {
        struct lun_owner *owner = service->sources[i].owner;
        err = owner != NULL ? lun_owner_store(owner, rt_now(service->rt) + STORE_NS) : RT_OK;
    }
    return err;
}

RT_BLOCKS static enum rt_error receive(struct volume *volume, rt_time deadline)
{
    struct source *source = volume->source;
    if (source->owner != NULL) {
        return lun_owner_receive(source->owner, volume->vm, deadline);
    }
    enum rt_error err = volume_take_lun(volume, source, deadline);
    if (err == RT_OK && source->settings->clustered && source->settings->shared) {
        /* It may have it from before. */
        err = lun_await_reachable(volume->service->rt, source->lun, true, deadline);
    }
    return err;
}

enum rt_error storage_arrive(struct storage_service *service, const char *vm, rt_time deadline)
{
    enum rt_error err = RT_OK;
    storage_close(service, vm); /* others have written there since */
    storage_tell(service, vm, STORAGE_RECEIVES);
    rt_signal_all(service->rt, &service->moved);
    for (struct volume *volume = storage_volumes_of(service, vm); volume != NULL && err == RT_OK;
         volume = volume->next) {
        err = is_part_of_lun(volume) ? receive(volume, deadline) : RT_OK;
    }
    return err;
}
