/* testbed/world/storage/world_volumes.c - copies volumes to and from the disks of their arrays. */
#include "testbed/world/storage/world_volumes.h"

#include "language/hosts/scenario_clusters.h"
#include "language/images/volume_image.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "testbed/world/storage/world_mirrors.h"
#include "testbed/world/witnesses/stored_vm.h"
#include "testbed/world/world_private.h"

#include <fnmatch.h>
#include <string.h>

struct plain_file {
    struct plain_file *next;
    uint32_t volume;
    const char *path;
    /* The file may hold data, for example because a VM's file was given this name. */
    bool has_data;
    uint32_t orders; /* The number of orders that name the file, not counting refused ones. */
};

void world_fill_volumes(struct world *world, const struct volume_files *volumes)
{
    for (uint32_t i = 0; i < volumes->volume_count; i++) {
        const struct scenario_part part = scenario_file_system_at(world->scenario, i);
        const struct world_mirror *mirror = world_mirror_of(world, part);
        if (mirror != NULL) {
            world_fill_mirror(mirror, &volumes->volumes[i]);
            continue;
        }
        const struct scenario_place place = scenario_place(world->scenario, part);
        disk_fill_pages(world->disks[place.disk].disk, (uint64_t)place.start_bytes / PAGE_BYTES,
                        &volumes->volumes[i].pages, memory_disk_page_count(&volumes->volumes[i]));
    }
    for (const struct volume_area *area = volumes->areas; area != NULL; area = area->next) {
        disk_fill_pages(world->disks[area->disk].disk, (uint64_t)area->start_bytes / PAGE_BYTES,
                        &area->content.pages, memory_disk_page_count(&area->content));
    }
    for (uint32_t vm = 0; volumes->unknown_disks != NULL && vm < world->scenario->vm_count; vm++) {
        for (uint32_t disk = 0; disk < world->scenario->vms[vm].disk_count; disk++) {
            if ((volumes->unknown_disks[vm][disk / 64] >> disk % 64 & 1) != 0) {
                block_witness_begin_unknown(
                    vm_world_witness(&world->vms, &world->vm_specs[vm], disk));
            }
        }
    }
}

void world_copy_place(const struct world *world, struct scenario_part part, struct memory_disk *out)
{
    const struct scenario_place place = scenario_place(world->scenario, part);
    if (world_mirror_of(world, part) != NULL) {
        world_copy_mirror(world_mirror_of(world, part), out);
    } else {
        world_copy_area(world, place.disk, place.start_bytes, place.size_bytes, out);
    }
}

void world_copy_area(const struct world *world, uint32_t index, int64_t start_bytes, int64_t bytes,
                     struct memory_disk *out)
{
    memory_disk_init(out, world->pages, (uint64_t)bytes);
    disk_copy_pages(world->disks[index].disk, (uint64_t)start_bytes / PAGE_BYTES,
                    memory_disk_page_count(out), &out->pages);
}

/* ---- checks ---- */

static bool is_path(const char *path, const char *other)
{
    return other != NULL && strcmp(path, other) == 0;
}

static bool belongs_to_vm(const struct scenario *scenario, const char *path)
{
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        size_t length = strlen(vm->name);
        bool belongs = strncmp(path, vm->name, length) == 0 && strchr(path + length, '/') != NULL;
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            belongs |= is_path(path, vm->disks[k].path) || is_path(path, vm->disks[k].parent);
        }
        if (belongs) {
            return true;
        }
    }
    return false;
}

/* Returns the entry that tracks the file at `path` on the volume, and creates the entry if there is
 * none. */
static struct plain_file *file_named(struct world *world, uint32_t volume, const char *path)
{
    struct plain_file **link = &world->plain_files;
    while (*link != NULL && ((*link)->volume != volume || !is_path(path, (*link)->path))) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = arena_alloc(&world->arena, sizeof **link);
        **link = (struct plain_file){.volume = volume,
                                     .path = arena_print(&world->arena, "%s", path),
                                     .has_data = belongs_to_vm(world->scenario, path)};
    }
    return *link;
}

void world_note_file(struct world *world, uint32_t volume, const char *path, const char *from)
{
    struct plain_file *file = file_named(world, volume, path);
    file->orders++;
    if (from != NULL) {
        struct plain_file *source = file_named(world, volume, from);
        source->orders++;
        file->has_data |= source->has_data;
    }
    file->has_data |= world->scenario->volumes[volume]->image != NULL;
}

void world_withdraw_file(struct world *world, uint32_t volume, const char *path)
{
    struct plain_file *file = file_named(world, volume, path);
    SIM_ASSERT(file->orders > 0);
    file->orders--;
}

bool world_has_noted_file(const struct world *world, const char *path)
{
    const struct plain_file *file = world->plain_files;
    while (file != NULL && (file->orders == 0 || !is_path(file->path, path))) {
        file = file->next;
    }
    return file != NULL;
}

bool world_has_noted_file_in(const struct world *world, const struct scenario_vm_disk *folder,
                             const char *pattern)
{
    for (const struct plain_file *file = world->plain_files; file != NULL; file = file->next) {
        if (file->orders == 0 ||
            !scenario_same_part(folder->on,
                                (struct scenario_part){SCENARIO_VOLUME, file->volume})) {
            continue;
        }
        size_t length = strlen(folder->path);
        if (strncmp(file->path, folder->path, length) == 0 && file->path[length] == '/' &&
            fnmatch(pattern, file->path + length + 1, FNM_PATHNAME) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether all tracked files of the volume that should have no data are absent or hold only
 * zeroes. */
static bool check_files(const struct world *world, uint32_t volume, struct volume_image *image)
{
    for (const struct plain_file *file = world->plain_files; file != NULL; file = file->next) {
        if (file->volume == volume && !file->has_data &&
            !volume_image_check_zeroes(image, file->path)) {
            return false;
        }
    }
    return true;
}

void world_record_volumes(struct world *world)
{
    for (uint32_t i = 0; i < scenario_file_system_count(world->scenario); i++) {
        const struct scenario_part part = scenario_file_system_at(world->scenario, i);
        const struct scenario_place place = scenario_place(world->scenario, part);
        struct stored_disks disks = {.world = world, .how = STORED_SEEN};
        struct volume_image image;
        struct world_mirror *mirror = world_mirror_of(world, part);
        if (mirror != NULL) {
            mirror_witness_finish(mirror);
        }
        const struct volume_checked_fields fields = {
            .sound =
                volume_image_open_medium(&image, world->pages, stored_disks_place(&disks, part)) &&
                check_files(world, i, &image),
        };
        volume_image_close(&image);
        stored_disks_close(&disks);
        image.why[RECORD_TEXT_MAX] = '\0';
        if (!image.is_blank || !place.is_blank) {
            world_say(world, RUN_VOLUME_CHECKED, world_origin_of(world, place.name), 0,
                      record_values(&fields), image.why);
        }
    }
}
