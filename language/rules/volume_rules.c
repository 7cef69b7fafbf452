/* language/rules/volume_rules.c - checks volumes, and the `file` and `parent` of disks. */
#include "language/rules/volume_rules.h"

#include "cluster/ext4/ext4.h"
#include "language/loader.h"
#include "language/rules/file_space.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "san/vhd/vhd.h"

#include <string.h>
#include <strings.h>

/* A file system's metadata take at most one part in this many of a volume. */
#define METADATA_SHARE 32

bool volume_path_normalise(const struct scenario_volume *volume, const char *given,
                           char out[CSV_PATH_BYTES])
{
    size_t root = strlen(SCENARIO_VOLUME_ROOT), name = strlen(volume->given);
    if (strncasecmp(given, SCENARIO_VOLUME_ROOT, root) == 0 &&
        strncasecmp(given + root, volume->given, name) == 0 && given[root + name] == '\\') {
        given += root + name + 1;
    }
    if (strlen(given) >= CSV_PATH_BYTES || strchr(given, ':') != NULL) {
        return false;
    }
    for (size_t at = 0;; at++) {
        size_t length = strcspn(given + at, "/\\");
        if (strspn(given + at, ".") == length) {
            return false;
        }
        memcpy(out + at, given + at, length + 1);
        at += length;
        if (given[at] == 0) {
            return true;
        }
        out[at] = '/';
    }
}

bool volume_path_check(const struct scenario_volume *volume, const char *given,
                       char out[CSV_PATH_BYTES], struct source_place place,
                       struct diagnostics *diagnostics)
{
    bool good = volume_path_normalise(volume, given, out);
    if (!good) {
        diagnostics_error(diagnostics, place,
                          "this is not the path of a file on '%s'; write it from the volume's "
                          "root, as in 'iso/setup.iso', in at most %u bytes",
                          volume->name, CSV_PATH_BYTES - 1);
    }
    return good;
}

static void check_volume(const struct scenario *scenario, const struct scenario_volume *volume,
                         struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES];
    bool has_size = volume->size_bytes != QUANTITY_ABSENT;
    if (volume->blank &&
        ((has_size && volume->copies == QUANTITY_ABSENT) || volume->image != NULL)) {
        diagnostics_error(diagnostics, loader_place(volume->source, "blank"),
                          "a blank volume has no `%s`: its coordinator formats the whole LUN",
                          volume->image != NULL && (!has_size || volume->copies != QUANTITY_ABSENT)
                              ? "image"
                              : "size");
    }
    if (volume->lun == SIM_NONE || scenario->luns[volume->lun]->size_bytes == QUANTITY_ABSENT) {
        return;
    }
    const struct scenario_lun *lun = scenario->luns[volume->lun];
    quantity_print(QUANTITY_SIZE, lun->size_bytes, size);
    if (has_size && volume->size_bytes > lun->size_bytes) {
        diagnostics_error(diagnostics, loader_place(volume->source, "size"),
                          "a volume cannot be larger than its LUN, and '%s' has %s", lun->name,
                          size);
    } else if (volume->image == NULL && (uint64_t)lun->size_bytes < EXT4_BYTES_MIN) {
        diagnostics_error(diagnostics, loader_place(volume->source, "lun"),
                          "'%s' has %s, but a volume needs at least %uMiB", lun->name, size,
                          (unsigned)(EXT4_BYTES_MIN >> 20));
    }
}

/* Gives a volume without times for mounting and unmounting those that are written for its LUN. The
 * defaults of a LUN are for a disk with one owner, and do not count. */
static void decide_mount_times(const struct scenario *scenario, struct scenario_volume *volume)
{
    const struct scenario_lun *lun = volume->lun != SIM_NONE ? scenario->luns[volume->lun] : NULL;
    if (volume->mount_ns == QUANTITY_ABSENT) {
        const bool is_given = lun != NULL && yaml_tree_get(lun->source, "mount-time") != NULL;
        volume->mount_ns = is_given ? lun->mount_ns : 0;
    }
    if (volume->unmount_ns == QUANTITY_ABSENT) {
        const bool is_given = lun != NULL && yaml_tree_get(lun->source, "unmount-time") != NULL;
        volume->unmount_ns = is_given ? lun->unmount_ns : 0;
    }
}

/* Warns if even an orderly change of the coordinator takes the volume offline. */
static void check_mount_times(const struct scenario_volume *volume, struct diagnostics *diagnostics)
{
    char change[QUANTITY_TEXT_BYTES], pause[QUANTITY_TEXT_BYTES];
    if (diagnostics_count(diagnostics) == 0 &&
        (volume->needs_coordinator || volume->lun == SIM_NONE) &&
        scenario_volume_change_ns(volume) >= volume->pause_after_ns) {
        diagnostics_warning(
            diagnostics, loader_place(volume->source, "mount-time"),
            "`unmount-time` and `mount-time` of %s take %s, and its `pause-after` is %s, so each "
            "change of its coordinator takes it offline",
            volume->name, quantity_print(QUANTITY_TIME, scenario_volume_change_ns(volume), change),
            quantity_print(QUANTITY_TIME, volume->pause_after_ns, pause));
    }
}

/* ---- disks ---- */

/* Returns the name of the boot image that a disk begins with, or "". */
static const char *boot_image_of(const struct scenario_vm *vm, const struct scenario_vm_disk *disk)
{
    const struct scenario_boot *boot = &vm->guest.boot;
    return disk == vm->disks && boot->kind == SCENARIO_BOOT_DISK && boot->disk != NULL ? boot->disk
                                                                                       : "";
}

/* Checks a disk's `file` and `parent`, and stores them as paths within its volume. */
static void decide_paths(struct scenario *scenario, const struct scenario_vm *vm,
                         struct scenario_vm_disk *disk, struct diagnostics *diagnostics)
{
    char path[CSV_PATH_BYTES];
    if (!scenario_place_of(scenario, disk).holds_files) {
        const char *key = NULL;
        if (disk->file != NULL) {
            key = "file";
        } else if (disk->parent != NULL) {
            key = "parent";
        }
        if (key != NULL && disk->name != NULL && scenario_disk_is_placed(disk)) {
            diagnostics_error(diagnostics, loader_place(disk->source, key),
                              "`%s` is for a disk whose `place` is a shared volume", key);
        }
        return;
    }

    const struct scenario_volume keys = scenario_file_system(scenario, disk->on), *volume = &keys;
    if (disk->file != NULL && volume_path_check(volume, disk->file, path,
                                                loader_place(disk->source, "file"), diagnostics)) {
        disk->path = arena_print(&scenario->arena, "%s", path);
    }
    if (disk->parent != NULL &&
        volume_path_check(volume, disk->parent, path, loader_place(disk->source, "parent"),
                          diagnostics)) {
        disk->parent = arena_print(&scenario->arena, "%s", path);
    }

    if (disk->parent != NULL && !scenario_as_grows(disk->as)) {
        diagnostics_error(diagnostics, loader_place(disk->source, "as"),
                          "a disk with a `parent` grows as it is written; leave `as` out");
    }
    enum vhd_format format;
    if (disk->parent != NULL && disk->as == SCENARIO_AS_VHDX &&
        vhd_format_of_name(disk->parent, &format) && format == VHD_FORMAT_VHD) {
        diagnostics_error(diagnostics, loader_place(disk->source, "parent"),
                          "this disk is a VHDX, and so has its parent to be; name it .vhdx");
    }
    if (volume->blank && (disk->parent != NULL || boot_image_of(vm, disk)[0] != '\0')) {
        diagnostics_error(diagnostics, loader_place(disk->source, "place"),
                          "'%s' is blank, so it holds no %s", volume->name,
                          disk->parent != NULL ? "parent" : "boot disk");
    }
}

/* Returns whether two paths are equal, or one is inside the other. A NULL path collides with
 * nothing. */
static bool collide(const char *a, const char *b)
{
    if (a == NULL || b == NULL) {
        return false;
    }
    while (*a != '\0' && *a == *b) {
        a++, b++;
    }
    return (*a == '\0' || *a == '/') && (*b == '\0' || *b == '/');
}

/* Checks that the file and parent of `disk` do not conflict with those of `other`. Returns false
 * after reporting a conflict. */
static bool check_pair(const struct scenario_vm *vm, const struct scenario_vm_disk *disk,
                       const struct scenario_vm *other_vm, const struct scenario_vm_disk *other,
                       struct diagnostics *diagnostics)
{
    if (!scenario_same_part(other->on, disk->on)) {
        return true;
    }
    if (other != disk && collide(disk->path, other->path)) {
        diagnostics_error(diagnostics, loader_place(disk->source, "file"),
                          "'%s' already uses %s; disks can share only a `parent`", other->name,
                          other->path);
    } else if (collide(disk->parent, other->path)) {
        diagnostics_error(diagnostics, loader_place(disk->source, "parent"),
                          "'%s' writes to %s, but a parent must not change", other->name,
                          other->path);
    } else if (collide(disk->parent, other->parent) &&
               (disk->size_bytes != other->size_bytes ||
                strcmp(boot_image_of(vm, disk), boot_image_of(other_vm, other)) != 0)) {
        diagnostics_error(diagnostics, loader_place(disk->source, "parent"),
                          "'%s' has the same parent, but another `%s`", other->name,
                          disk->size_bytes != other->size_bytes ? "size" : "boot.disk");
    } else {
        return true;
    }
    return false;
}

/* Checks that the disk's file and parent do not conflict with the disks or saved state of any VM.
 * Returns false after reporting the first conflict. */
static bool check_apart(const struct scenario *scenario, const struct scenario_vm *vm,
                        const struct scenario_vm_disk *disk, struct diagnostics *diagnostics)
{
    bool ok = true;
    for (uint32_t i = 0; ok && i < scenario->vm_count; i++) {
        const struct scenario_vm *other = &scenario->vms[i];
        ok = check_pair(vm, disk, other, &other->saved, diagnostics);
        for (uint32_t k = 0; ok && k < other->disk_count; k++) {
            ok = check_pair(vm, disk, other, &other->disks[k], diagnostics);
        }
    }
    return ok;
}

/* Warns if the state files of VMs do not fit on a file system. The free space is an estimate,
 * because the volume is made only for a run. */
static void check_state_files(const struct scenario *scenario, uint32_t index,
                              struct diagnostics *diagnostics)
{
    if (diagnostics_count(diagnostics) > 0) {
        return; /* After an error, sizes may be absent. */
    }

    const struct scenario_part on = scenario_file_system_at(scenario, index);
    const struct scenario_volume keys = scenario_file_system(scenario, on), *volume = &keys;
    int64_t size = volume->size_bytes != QUANTITY_ABSENT ? volume->size_bytes
                                                         : scenario_place(scenario, on).size_bytes;
    int64_t left = size - size / METADATA_SHARE - volume->pause_below_bytes, files = 0;
    char needed[QUANTITY_TEXT_BYTES], room[QUANTITY_TEXT_BYTES];

    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->running && scenario_same_part(vm->saved.on, on)) {
            files += scenario_state_file_bytes(scenario, vm);
        }
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            if (scenario_same_part(vm->disks[k].on, on)) {
                left -= file_space_least(&vm->disks[k]);
            }
        }
    }

    if (files > 0 && files > left) {
        diagnostics_warning(
            diagnostics, loader_place(volume->source, "lun"),
            "the state files of the VMs on %s take %s, and about %s are free for them; a VM that "
            "finds no room runs, but could not be switched on again. With `state-file: none` a VM "
            "needs no such file",
            volume->name, quantity_print_rounded(QUANTITY_SIZE, files, needed),
            quantity_print_rounded(QUANTITY_SIZE, left > 0 ? left : 0, room));
    }
}

void volume_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        check_volume(scenario, scenario->volumes[i], diagnostics);
        decide_mount_times(scenario, scenario->volumes[i]);
        check_mount_times(scenario->volumes[i], diagnostics);
    }
    for (uint32_t i = 0; i < scenario_file_system_count(scenario); i++) {
        check_state_files(scenario, i, diagnostics);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        for (uint32_t k = 0; k < scenario->vms[i].disk_count; k++) {
            decide_paths(scenario, &scenario->vms[i], &scenario->vms[i].disks[k], diagnostics);
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        for (uint32_t k = 0; k < scenario->vms[i].disk_count; k++) {
            const struct scenario_vm_disk *disk = &scenario->vms[i].disks[k];
            bool names_a_file = scenario_place_of(scenario, disk).holds_files &&
                                (disk->file != NULL || disk->parent != NULL);
            if (names_a_file && !check_apart(scenario, &scenario->vms[i], disk, diagnostics)) {
                return;
            }
        }
    }
}
