/* language/files/volume_files.c - makes the volumes of a scenario, with their VHDs. */
#include "language/files/volume_files.h"

#include "cluster/ext4/ext4_hints.h"
#include "cluster/replica/replica.h"
#include "cluster/volumes/csv_wire.h"
#include "language/files/prepared_disks.h"
#include "language/hosts/scenario_clusters.h"
#include "language/images/image_reader.h"
#include "language/images/stored_disk.h"
#include "language/images/volume_image.h"
#include "language/language_plug.h"
#include "language/loader.h"
#include "language/storage/disk_files.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/storage/used_data.h"
#include "language/vms/scenario_vms.h"
#include "rt/narrow.h"
#include "sim/basics.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* The most room that is allocated in advance for a VHD to grow. */
#define SPARE_BYTES_MAX (UINT64_C(64) << 20)
#define METADATA_BYTES  (UINT64_C(1) << 20) /* ample for the directory and extents of a file */
/* Up to this many extents, a node fills the holes of a file itself. */
#define EXTENTS_FEW 1024u
#define EXTENTS_MAX (CSV_LIST_MAX / CSV_EXTENT_WORDS)
/* The sizes of a miniature volume, and of each of its files. */
#define MODEL_BYTES      (UINT64_C(64) << 30)
#define MODEL_FILE_BYTES (UINT64_C(1) << 20)
#define MODEL_VM_BYTES   (UINT64_C(128) << 20) /* with many VMs, a group of inodes for each */
#define FILE_EXTRA_BYTES (UINT64_C(256) << 20) /* ample for tables, logs and spare room */
#define OTHER_FILE_BYTES_MAX (UINT64_C(1) << 40)
#define WHY_BYTES        (2 * VOLUME_IMAGE_WHY_BYTES)

struct use {
    struct use *next;
    uint32_t inode;
    bool writes;
    const struct scenario_vm_disk *disk;
};

struct maker {
    struct volume_files *out;
    struct replay_files *files;
    const struct scenario *scenario;
    struct scenario_volume keys;
    const struct scenario_volume *volume; /* Points to `keys`. */
    struct scenario_part on;              /* The volume that is being made, as a place. */
    const char *subject; /* The name of the volume or disk that is being made, for errors. */
    struct volume_image image;
    struct prepared_disks prepared; /* It is empty without `prepare`, and in a check. */
    bool only_checks;               /* The volumes are made only to find errors. */
    /* The current volume's files have their real names, but are small and empty. */
    bool in_miniature;
    uint64_t most_bytes; /* The most space that the volume's files can need. */
    uint32_t disks_left; /* The number of VHDs still to be made on this volume. */
    /* The size of the holes that nodes will fill when they open the image's disks. */
    uint64_t hole_bytes;
    struct use *uses;          /* Which disks use which files of the image. */
    struct source_place place; /* The position of the error in the scenario. */
    char why[WHY_BYTES];
};

__attribute__((format(printf, 4, 5))) static bool refuse(struct maker *maker,
                                                         const struct yaml_node *source,
                                                         const char *key, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(maker->why, sizeof maker->why, format, arguments);
    va_end(arguments);
    maker->place = loader_place(source, key);
    return false;
}

/* Finds what the preparation has left on a disk, LUN or share, which may be nothing. Returns false
 * after reporting another size, which only an edited pack can have. */
static bool get_prepared(struct maker *maker, const char *name, int64_t bytes,
                         struct sparse_file *out)
{
    char size[QUANTITY_TEXT_BYTES];
    *out = (struct sparse_file){0};
    if (maker->prepared.file.length > 0) {
        *out = language_plug()->get_prepared(&maker->prepared, name);
    }
    return out->bytes == NULL || sparse_file_size(*out) == (uint64_t)bytes ||
           refuse(maker, NULL, "", "it was prepared with a size of %s",
                  quantity_print(QUANTITY_SIZE, (int64_t)sparse_file_size(*out), size));
}

/* ---- the disks of VMs ---- */

struct lodger {
    uint32_t vm, number;
    const struct scenario_vm_disk *disk;
};

/* Returns whether the VM is replicated and its first copy is already done at the start. */
static bool is_in_step(const struct scenario_vm *vm)
{
    return vm->replica.site_count > 0 && vm->replica.first_copy.by == REPLICA_SEED_DONE;
}

static bool gets_boot_image(const struct maker *maker, const struct lodger *lodger)
{
    const struct scenario_vm *vm = scenario_site_vm(maker->scenario, lodger->vm);
    return lodger->number == 0 && vm->guest.boot.kind == SCENARIO_BOOT_DISK &&
           (lodger->vm < maker->scenario->vm_count || (is_in_step(vm) && lodger->disk->replicate));
}

static bool has_content(const struct maker *maker, const struct lodger *lodger)
{
    return lodger->disk->used_bytes > 0 || gets_boot_image(maker, lodger);
}

/* Calls `visit` for each disk on the current volume, and returns false as soon as a call does.
 * Replica disks that begin empty are skipped, because a node creates their files. */
static bool for_each_disk(struct maker *maker,
                          bool (*visit)(struct maker *maker, const struct lodger *lodger))
{
    for (uint32_t i = 0; i < scenario_site_vm_count(maker->scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(maker->scenario, i);
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            const struct lodger lodger = {i, k, &vm->disks[k]};
            bool is_made = i < maker->scenario->vm_count || has_content(maker, &lodger);
            if (scenario_same_part(vm->disks[k].on, maker->on) && is_made &&
                !visit(maker, &lodger)) {
                return false;
            }
        }
    }
    return true;
}

static void mark_unknown(struct maker *maker, const struct lodger *lodger)
{
    maker->out->unknown_disks[lodger->vm][lodger->number / 64] |= UINT64_C(1)
                                                                  << lodger->number % 64;
}

/* Describes the content of a disk of a preparation's host. Returns false after reporting an error. */
static bool get_prepared_content(struct maker *maker, const struct lodger *lodger,
                                 struct first_content *out)
{
    struct image_reader reader;
    *out =
        (struct first_content){.used = used_data_of(maker->scenario, lodger->vm, lodger->number)};
    if (!get_prepared(maker, lodger->disk->name, lodger->disk->size_bytes, &out->image)) {
        return false;
    }
    if (out->image.bytes == NULL) {
        return lodger->number > 0 || refuse(maker, NULL, "", "it is not among the prepared disks");
    }
    mark_unknown(maker, lodger);
    bool is_raw = image_reader_open(&reader, out->image);
    if (is_raw) {
        is_raw = reader.vhd == NULL;
        image_reader_close(&reader);
    }
    return is_raw || refuse(maker, NULL, "", "a prepared disk cannot begin or end like a VHD file");
}

/* Describes the initial content of a disk: what was prepared, or its used data, and with `with_image` its boot image, if
 * it gets one. Returns false after reporting that the boot files cannot be loaded. */
static bool get_content(struct maker *maker, const struct lodger *lodger, bool with_image,
                        struct first_content *out)
{
    const struct scenario *scenario = maker->scenario;
    const struct scenario_replica *replica = &scenario_site_vm(scenario, lodger->vm)->replica;
    struct boot_options boot = {0};
    if (maker->prepared.file.length > 0 && scenario_prepares_vm(scenario, lodger->vm)) {
        return get_prepared_content(maker, lodger, out);
    }
    if (with_image && gets_boot_image(maker, lodger) &&
        !language_plug()->get_boot(maker->files, scenario,
                                   scenario_vm_original(scenario, lodger->vm), &boot,
                                   maker->image.why, sizeof maker->image.why)) {
        return refuse(maker, lodger->disk->source, "size", "%s", maker->image.why);
    }
    *out = (struct first_content){.image = {boot.disk.bytes, to_size(boot.disk.length)},
                                  .used = used_data_of(scenario, lodger->vm, lodger->number)};
    if (replica->site > 0 && replica->first_copy.by == REPLICA_BY_BACKUP) {
        out->stale_pages =
            out->used.count * (uint64_t)replica->first_copy.differs_ppb / QUANTITY_WHOLE_PPB;
    }
    return true;
}

/* ---- disks that the image holds ---- */

/* Records that a disk uses a file, and refuses a file that is both written and shared. Files are
 * compared by inode, because a file may have several names. */
static bool claim(struct maker *maker, const struct scenario_vm_disk *disk,
                  const struct volume_link *link, bool writes)
{
    for (const struct use *use = maker->uses; use != NULL; use = use->next) {
        if (use->inode != link->inode) {
            continue;
        }
        if (use->writes && writes) {
            return refuse(maker, disk->source, "place",
                          "%s and %s are one file; disks can share only a parent", link->path,
                          use->disk->path);
        }
        return use->writes == writes ||
               refuse(maker, disk->source, "place",
                      "'%s' writes to %s, on which '%s' is built, but a parent must not change",
                      (writes ? disk : use->disk)->name, link->path,
                      (writes ? use->disk : disk)->name);
    }
    struct use *use = checked_malloc(sizeof *use);
    *use = (struct use){maker->uses, link->inode, writes, disk};
    maker->uses = use;
    return true;
}

/* Refuses a chain that is smaller than the disk, or has data beyond the disk's size. A move, a
 * replica or an export would leave such data behind. */
static bool check_size(struct maker *maker, const struct scenario_vm_disk *disk,
                       const struct volume_chain *chain)
{
    char has[QUANTITY_TEXT_BYTES], wanted[QUANTITY_TEXT_BYTES];
    const struct volume_link *top = chain->links;
    uint64_t bytes = (uint64_t)disk->size_bytes;
    quantity_print(QUANTITY_SIZE, disk->size_bytes, wanted);
    if (top->bytes < bytes) {
        return refuse(maker, disk->source, "size", "%s holds a disk of %s, but the VM is to see %s",
                      top->path, quantity_print(QUANTITY_SIZE, (int64_t)top->bytes, has), wanted);
    }
    for (const struct volume_link *link = top; link < top + chain->count; link++) {
        uint64_t end = link->bytes < top->bytes ? link->bytes : top->bytes;
        if (end > bytes &&
            stored_disk_next_data(&maker->image, link->path, link->bytes, bytes) < end) {
            return refuse(maker, disk->source, "size",
                          "%s has data beyond the %s that the VM is to see; give it `size: %s`",
                          link->path, wanted,
                          quantity_print(QUANTITY_SIZE, (int64_t)top->bytes, has));
        }
    }
    return true;
}

/* Checks that the volume has room to fill the holes of a file. A file with many extents is
 * rewritten, because filling its holes one by one would leave two extents for each. */
static bool settle_holes(struct maker *maker, const struct scenario_vm_disk *disk, const char *path,
                         bool writes)
{
    char needed[QUANTITY_TEXT_BYTES];
    struct stored_layout layout = stored_disk_layout(&maker->image, path);
    bool has_room = maker->hole_bytes + layout.hole_bytes <= volume_image_free_bytes(&maker->image);
    bool rewrites = layout.extents > (writes ? EXTENTS_FEW : EXTENTS_MAX);
    if (!writes && !rewrites) {
        return true;
    }
    if (!has_room || (rewrites && !stored_disk_rewrite(&maker->image, path))) {
        return refuse(
            maker, disk->source, "place",
            "the holes of %s need %s, which the volume does not have; give it a larger `size`",
            path, quantity_print_rounded(QUANTITY_SIZE, (int64_t)layout.hole_bytes, needed));
    }
    if (!rewrites) {
        maker->hole_bytes += layout.hole_bytes;
    }
    return !rewrites || stored_disk_layout(&maker->image, path).extents <= EXTENTS_MAX ||
           refuse(maker, disk->source, "place",
                  "%s has more than %u extents, because the free space is in small pieces", path,
                  (unsigned)EXTENTS_MAX);
}

/* Checks an existing VHD and its parents against the disk's size and `parent`, records that the
 * disk uses them, and may rewrite fragmented ones. Returns false after reporting an error. */
static bool check_chain(struct maker *maker, const struct scenario_vm_disk *disk, const char *path)
{
    struct volume_chain chain;
    bool is_own = path == disk->path;
    if (!volume_image_chain(&maker->image, path, &chain)) {
        return refuse(maker, disk->source, is_own ? "place" : "parent", "%s", maker->image.why);
    }
    if (is_own && disk->parent != NULL &&
        (chain.count == 1 || strcmp(chain.links[1].path, disk->parent) != 0)) {
        return refuse(maker, disk->source, "parent", "%s exists, and is not built on %s", path,
                      disk->parent);
    }
    bool ok = check_size(maker, disk, &chain);
    for (uint32_t i = 0; ok && i < chain.count; i++) {
        const struct use *before = maker->uses;
        bool writes = is_own && i == 0;
        ok = claim(maker, disk, &chain.links[i], writes) &&
             (maker->uses == before || settle_holes(maker, disk, chain.links[i].path, writes));
    }
    return ok;
}

static void forget_uses(struct maker *maker)
{
    while (maker->uses != NULL) {
        struct use *next = maker->uses->next;
        free(maker->uses);
        maker->uses = next;
    }
    maker->hole_bytes = 0;
}

/* Checks the disk's file or parent if the volume's image holds it, and counts the disks whose
 * files must still be made. */
static bool look_in_image(struct maker *maker, const struct lodger *lodger)
{
    const struct scenario_vm_disk *disk = lodger->disk;
    bool exists = volume_image_has(&maker->image, disk->path);
    const char *path = exists ? disk->path : disk->parent;
    maker->disks_left += !exists;
    if (path == NULL || !volume_image_has(&maker->image, path)) {
        return true;
    }
    if (gets_boot_image(maker, lodger)) {
        return refuse(maker, disk->source, "place",
                      "%s exists, and `boot.disk` would replace its content", path);
    }
    if (exists && disk->used_bytes > 0) {
        return refuse(maker, disk->source, "used",
                      "%s exists, and `used` would replace its content", path);
    }
    if (disk->replicate && is_in_step(scenario_site_vm(maker->scenario, lodger->vm))) {
        return refuse(maker, disk->source, "place",
                      "%s comes from the volume's image, so its replica cannot begin in step",
                      path);
    }
    mark_unknown(maker, lodger);
    return check_chain(maker, disk, path);
}

/* Refuses an image that holds a file at the target path of a storage move, because the move
 * creates that file. */
static bool check_move_targets(struct maker *maker)
{
    for (uint32_t i = 0; i < maker->scenario->vm_count; i++) {
        const struct scenario_vm *vm = scenario_site_vm(maker->scenario, i);
        const struct scenario_vm_disk *to = NULL;
        for (uint32_t at = vm->disk_count; (to = scenario_next_location(vm, &at, NULL)) != NULL;) {
            if (scenario_same_part(to->on, maker->on) &&
                volume_image_has(&maker->image, to->path)) {
                return refuse(maker, maker->volume->source, "image",
                              "%s holds %s, which a move of '%s' would replace",
                              maker->volume->image, to->path, to->name);
            }
        }
    }
    return true;
}

/* ---- disks that are made ---- */

/* Creates the VHD of a disk or of its parent, with its initial content, unless the volume has that
 * file already. Returns false after reporting an error. */
static bool add_vhd(struct maker *maker, const struct lodger *lodger, struct volume_vhd vhd)
{
    const struct scenario_vm_disk *disk = lodger->disk;
    if (volume_image_has(&maker->image, vhd.path)) {
        return true;
    }
    if (!get_content(maker, lodger, vhd.parent == NULL, &vhd.content)) {
        return false;
    }
    vhd.format = disk_file_shape(disk).format;
    vhd.bytes = (uint64_t)disk->size_bytes;
    if (maker->in_miniature) {
        vhd.bytes = MODEL_FILE_BYTES;
        vhd.spare_bytes = 0;
        vhd.content = (struct first_content){0};
    }
    if (vhd.path == disk->path) {
        maker->disks_left--;
    } else {
        vhd.content.used.count = 0; /* a parent is shared */
    }
    if (maker->in_miniature && disk->parent == NULL) { /* Only a chain has to be readable. */
        return volume_image_add_file(&maker->image, vhd.path, 0);
    }
    const char *key = vhd.kind != VHD_FIXED && disk->used_bytes > 0 ? "used" : "size";
    return volume_image_add_vhd(&maker->image, &vhd) ||
           refuse(maker, disk->source, key, "%s", maker->image.why);
}

/* Makes the disk's file if it is fixed, or else its parent, if any. A parent is made as a fixed
 * VHD, so that reading it costs as much as reading a full disk. */
static bool add_fixed(struct maker *maker, const struct lodger *lodger)
{
    const struct scenario_vm_disk *disk = lodger->disk;
    const char *path = scenario_as_is_fixed(disk->as) ? disk->path : disk->parent;
    return path == NULL || volume_image_has(&maker->image, disk->path) ||
           add_vhd(maker, lodger, (struct volume_vhd){.path = path, .kind = VHD_FIXED});
}

/* Makes the disk's dynamic or differencing file. Its spare room is at most half of its share of
 * the free space. */
static bool add_growing(struct maker *maker, const struct lodger *lodger)
{
    const struct scenario_vm_disk *disk = lodger->disk;
    uint64_t spare = volume_image_free_bytes(&maker->image) / (2 * (uint64_t)maker->disks_left + 1);
    if (maker->scenario->divisor > 1 && spare < (uint64_t)disk->used_bytes) {
        spare = 0; /* the data of the next disks may need the little room of a divided volume */
    }
    spare = min_u64(spare, SPARE_BYTES_MAX);
    spare = min_u64(spare, (uint64_t)disk->size_bytes);
    return add_vhd(
        maker, lodger,
        (struct volume_vhd){.path = disk->path,
                            .kind = disk->parent != NULL ? VHD_DIFFERENCING : VHD_DYNAMIC,
                            .parent = disk->parent,
                            .spare_bytes = spare});
}

/* Makes the state files of the VMs that run at the start. A file that would fill the volume is
 * left out; volume_rules.c has warned of that. */
static bool add_state_files(struct maker *maker)
{
    uint64_t kept_bytes = (uint64_t)maker->volume->pause_below_bytes + METADATA_BYTES;
    for (uint32_t i = 0; i < maker->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &maker->scenario->vms[i];
        uint64_t bytes = (uint64_t)scenario_state_file_bytes(maker->scenario, vm);
        if (maker->in_miniature && bytes > 0) {
            bytes = MODEL_FILE_BYTES;
        }
        bool is_due = bytes > 0 && vm->running && !vm->awaits_import &&
                      scenario_same_part(vm->saved.on, maker->on) &&
                      !volume_image_has(&maker->image, vm->saved.path) &&
                      volume_image_free_bytes(&maker->image) >= bytes + kept_bytes;
        if (is_due && !volume_image_add_file(&maker->image, vm->saved.path, bytes)) {
            return refuse(maker, maker->volume->source, "lun", "%s", maker->image.why);
        }
    }
    return true;
}

/* Makes files that take up what the VMs leave beyond the volume's `free`. */
static bool add_other_data(struct maker *maker)
{
    const struct scenario_space *space = &maker->volume->free;
    for (uint32_t number = 1; space->source != NULL && !maker->in_miniature; number++) {
        const uint64_t free_bytes = volume_image_free_bytes(&maker->image);
        const uint64_t kept_bytes = (uint64_t)space->bytes + METADATA_BYTES;
        if (free_bytes < kept_bytes + METADATA_BYTES) {
            break;
        }
        char path[sizeof VOLUME_OTHER_DATA_PREFIX "4294967295"];
        (void)snprintf(path, sizeof path, VOLUME_OTHER_DATA_PREFIX "%u", number);
        const uint64_t bytes = min_u64(free_bytes - kept_bytes, OTHER_FILE_BYTES_MAX);
        if (!volume_image_has(&maker->image, path) &&
            !volume_image_add_file(&maker->image, path, bytes)) {
            return refuse(maker, maker->volume->source, "free", "%s", maker->image.why);
        }
    }
    return true;
}

static void add_parent(struct maker *maker, const struct lodger *lodger, const char *path)
{
    struct volume_parent *parent = checked_malloc(sizeof *parent + strlen(path) + 1);
    *parent = (struct volume_parent){maker->out->parents, maker->on, lodger->vm};
    memcpy(parent->path, path, strlen(path) + 1);
    maker->out->parents = parent;
}

/* Adds the ancestors of a disk to the list of parents. The chain is read only from a volume with
 * an image, because the scenario describes all other chains. */
static bool list_parents(struct maker *maker, const struct lodger *lodger)
{
    struct volume_chain chain;
    if (maker->volume->image == NULL) {
        if (lodger->disk->parent != NULL) {
            add_parent(maker, lodger, lodger->disk->parent);
        }
        return true;
    }
    if (!volume_image_chain(&maker->image, lodger->disk->path, &chain)) {
        return refuse(maker, lodger->disk->source, "place", "%s", maker->image.why);
    }
    for (uint32_t i = 1; i < chain.count; i++) {
        add_parent(maker, lodger, chain.links[i].path);
    }
    return true;
}

/* ---- volumes ---- */

/* Loads the volume's `image` file into `disk` and opens its file system, which it grows if the
 * volume has a `size`. Returns false after reporting an error. */
static bool open_image(struct maker *maker, struct memory_disk *disk)
{
    const struct scenario_volume *volume = maker->volume;
    char why[VOLUME_IMAGE_WHY_BYTES], has[QUANTITY_TEXT_BYTES], room[QUANTITY_TEXT_BYTES];
    struct sparse_file file;
    bool has_size = volume->size_bytes != QUANTITY_ABSENT;
    uint64_t bytes = disk->bytes;
    if (!replay_files_image(maker->files, maker->scenario, volume->image,
                            VOLUME_IMAGE_DATA_BYTES_MAX, &file, why, sizeof why)) {
        return refuse(maker, volume->source, "image", "%s", why);
    }
    if (sparse_file_size(file) > bytes) {
        return refuse(maker, volume->source, "image", "%s has %s, but %s only %s", volume->image,
                      quantity_print(QUANTITY_SIZE, (int64_t)sparse_file_size(file), has),
                      has_size ? "`size` is" : "the LUN has",
                      quantity_print(QUANTITY_SIZE, (int64_t)bytes, room));
    }
    memory_disk_fill(disk, file);
    disk->bytes = sparse_file_size(file); /* so that an image that was cut off is refused */
    bool ok = volume_image_open(&maker->image, disk);
    disk->bytes = bytes;
    return (ok && (!has_size || volume_image_grow(&maker->image))) ||
           refuse(maker, volume->source, "image", "%s: %s", volume->image, maker->image.why);
}

/* Adds the most space that a disk can need to `most_bytes`. Returns false if the disk has a boot
 * image, or the sum is too large for ext4. */
static bool add_most_bytes(struct maker *maker, const struct lodger *lodger)
{
    const struct scenario_vm_disk *disk = lodger->disk;
    uint64_t files = disk->parent != NULL ? 2 : 1;
    maker->most_bytes += files * ((uint64_t)disk->size_bytes / 16 * 17 + FILE_EXTRA_BYTES);
    return !gets_boot_image(maker, lodger) && maker->most_bytes <= EXT4_BYTES_MAX;
}

/* Returns whether a large volume would hold its disks even if all were full. Such a volume takes
 * seconds to make, and a miniature suffices to check it: only file names can be wrong, and a
 * state file that does not fit is no error. */
static bool plainly_fits(struct maker *maker, uint64_t bytes)
{
    uint32_t below = scenario_place(maker->scenario, maker->on).disk;
    maker->most_bytes = 0;
    return maker->volume->image == NULL && bytes > MODEL_BYTES && bytes <= EXT4_BYTES_MAX &&
           (below == SIM_NONE || maker->scenario->disks[below]->space_bytes == QUANTITY_ABSENT) &&
           for_each_disk(maker, add_most_bytes) && maker->most_bytes <= bytes / 16 * 15;
}

/* Initializes `disk` with a size of `bytes` and, unless the volume is blank, puts the file system
 * and the VMs' files on it. Returns false after reporting an error. */
static bool make_volume_of(struct maker *maker, struct memory_disk *disk, uint64_t bytes)
{
    const struct scenario_volume *volume = maker->volume;
    maker->disks_left = 0;
    memory_disk_init(disk, maker->out->pool, bytes);
    struct sparse_file prepared;
    if (!get_prepared(maker, volume->name, (int64_t)bytes, &prepared)) {
        return false;
    }
    if (prepared.bytes != NULL) {
        memory_disk_fill(disk, prepared);
    }
    if (volume->blank || prepared.bytes != NULL) {
        return true;
    }
    bool ok = volume->image != NULL
                  ? open_image(maker, disk)
                  : volume_image_format(&maker->image, disk, volume->name, volume->given) ||
                        refuse(maker, volume->source, "lun", "%s", maker->image.why);
    if (ok && volume->image == NULL) {
        ext4_keep_hints(maker->image.fs, maker->scenario->vm_count);
    }
    ok = ok && check_move_targets(maker) && for_each_disk(maker, look_in_image) &&
         for_each_disk(maker, add_fixed) && for_each_disk(maker, add_growing) &&
         add_state_files(maker) && add_other_data(maker) && for_each_disk(maker, list_parents);
    volume_image_close(&maker->image);
    forget_uses(maker);
    return ok;
}

/* Makes the current volume, or a miniature if that suffices for a check. If the miniature fails,
 * the real volume is made, so that errors describe the real volume. */
static bool make_volume(struct maker *maker, struct memory_disk *disk)
{
    uint64_t bytes = (uint64_t)(maker->volume->size_bytes != QUANTITY_ABSENT
                                    ? maker->volume->size_bytes
                                    : scenario_place(maker->scenario, maker->on).size_bytes);
    if (maker->only_checks && plainly_fits(maker, bytes)) {
        maker->in_miniature = true;
        const uint64_t wanted = max_u64(MODEL_BYTES, maker->scenario->vm_count * MODEL_VM_BYTES);
        bool ok = make_volume_of(maker, disk, min_u64(wanted, bytes));
        maker->in_miniature = false;
        if (ok) {
            return true;
        }
        memory_disk_close(disk);
    }
    return make_volume_of(maker, disk, bytes);
}

/* ---- other places ---- */

/* Adds an area of zeroes, and returns its content. */
static struct memory_disk *add_area(struct maker *maker, struct volume_area where, int64_t bytes)
{
    struct volume_area *area = checked_malloc(sizeof *area);
    *area = where;
    area->next = maker->out->areas;
    maker->out->areas = area;
    memory_disk_init(&area->content, maker->out->pool, (uint64_t)bytes);
    return &area->content;
}

/* Gives the LUNs of guests what the preparation has left. Returns false after reporting an error. */
static bool make_luns(struct maker *maker)
{
    for (uint32_t i = 0; i < maker->scenario->lun_count; i++) {
        const struct scenario_lun *lun = maker->scenario->luns[i];
        const struct volume_area area = {
            .name = lun->name, .disk = lun->disk, .start_bytes = lun->start_bytes};
        struct sparse_file prepared;
        maker->subject = lun->name;
        if (!get_prepared(maker, lun->name, lun->size_bytes, &prepared)) {
            return false;
        }
        if (prepared.bytes != NULL && lun->vms.count > 0) {
            memory_disk_fill(add_area(maker, area, lun->size_bytes), prepared);
        }
    }
    return true;
}

/* Makes the initial content of a disk whose place holds no files. Only a standby gets its boot
 * image here; the world writes the boot image of a VM itself. */
static bool make_area(struct maker *maker, const struct lodger *lodger)
{
    const struct scenario_vm_disk *disk = lodger->disk;
    struct first_content content = {0};
    maker->subject = disk->name;
    if (!get_content(maker, lodger, lodger->vm >= maker->scenario->vm_count, &content)) {
        return false;
    }
    if (first_content_is_empty(&content)) {
        return true;
    }
    const struct volume_area area = {.name = disk->name,
                                     .disk = scenario_place_of(maker->scenario, disk).disk,
                                     .start_bytes = disk->start_bytes};
    return first_content_fill_area(add_area(maker, area, disk->takes_bytes), disk_file_shape(disk),
                                   &content) == RT_OK ||
           refuse(maker, disk->source, "used", "its place has no room for what it begins with");
}

/* Makes the initial content of all VM disks whose places have no file system. Returns false after
 * reporting an error. */
static bool make_areas(struct maker *maker)
{
    for (uint32_t i = 0; i < scenario_site_vm_count(maker->scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(maker->scenario, i);
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            if (!scenario_place_of(maker->scenario, &vm->disks[k]).holds_files &&
                !make_area(maker, &(struct lodger){i, k, &vm->disks[k]})) {
                return false;
            }
        }
    }
    return true;
}

/* ---- all places ---- */

/* Checks that a thin disk has space for all the content that has been made on it. */
static bool check_space(struct maker *maker, uint32_t index)
{
    const struct scenario *scenario = maker->scenario;
    const struct scenario_disk *disk = index != SIM_NONE ? scenario->disks[index] : NULL;
    char needed[QUANTITY_TEXT_BYTES], space[QUANTITY_TEXT_BYTES];
    int64_t bytes = 0;
    if (disk == NULL || disk->space_bytes == QUANTITY_ABSENT) {
        return true;
    }
    for (uint32_t i = 0; i < maker->out->volume_count; i++) {
        if (scenario_place(scenario, scenario_file_system_at(scenario, i)).disk == index) {
            bytes += (int64_t)memory_disk_used_bytes(&maker->out->volumes[i]);
        }
    }
    for (const struct volume_area *area = maker->out->areas; area != NULL; area = area->next) {
        if (area->disk == index) {
            bytes += (int64_t)memory_disk_used_bytes(&area->content);
        }
    }
    return bytes <= disk->space_bytes ||
           refuse(maker, disk->source, "space",
                  "the %s on '%s' hold %s from the start, but its `space` is %s",
                  maker->out->areas != NULL ? "disks" : "volumes", disk->name,
                  quantity_print(QUANTITY_SIZE, bytes, needed),
                  quantity_print(QUANTITY_SIZE, disk->space_bytes, space));
}

/* Fills `maker->out` with the initial content of all file systems, and of the VM disks outside
 * them. Returns false after reporting the first error. */
static bool make_all(struct maker *maker)
{
    const struct scenario *scenario = maker->scenario;
    struct volume_files *out = maker->out;
    *out = (struct volume_files){0};
    if (scenario->disk_count == 0) {
        return true;
    }
    out->pool = page_pool_new();
    out->volumes = checked_calloc(scenario_file_system_count(scenario) + 1, sizeof *out->volumes);
    out->unknown_disks =
        checked_calloc(scenario_site_vm_count(scenario) + 1, sizeof *out->unknown_disks);
    bool ok = true;
    while (ok && out->volume_count < scenario_file_system_count(scenario)) {
        maker->on = scenario_file_system_at(scenario, out->volume_count);
        maker->keys = scenario_file_system(scenario, maker->on);
        maker->volume = &maker->keys;
        maker->subject = maker->volume->name;
        ok = make_volume(maker, &out->volumes[out->volume_count++]) &&
             check_space(maker, scenario_place(scenario, maker->on).disk);
    }
    ok = ok && make_areas(maker) && make_luns(maker);
    for (const struct volume_area *area = out->areas; ok && area != NULL; area = area->next) {
        maker->subject = area->name;
        ok = check_space(maker, area->disk);
    }
    return ok;
}

bool volume_files_make(struct volume_files *out, struct replay_files *files,
                       const struct scenario *scenario, char *why, size_t why_capacity)
{
    struct maker maker = {.out = out, .files = files, .scenario = scenario};
    if (scenario->prepare.source != NULL &&
        !language_plug()->open_prepared(scenario, &maker.prepared, why, why_capacity)) {
        *out = (struct volume_files){0};
        return false;
    }
    bool ok = make_all(&maker);
    if (!ok) {
        snprintf(why, why_capacity, "%s: %s", maker.subject, maker.why);
    }
    return ok;
}

void volume_files_close(struct volume_files *volumes)
{
    for (uint32_t i = 0; i < volumes->volume_count; i++) {
        memory_disk_close(&volumes->volumes[i]);
    }
    while (volumes->areas != NULL) {
        struct volume_area *next = volumes->areas->next;
        memory_disk_close(&volumes->areas->content);
        free(volumes->areas);
        volumes->areas = next;
    }
    if (volumes->pool != NULL) {
        page_pool_close(volumes->pool);
    }
    while (volumes->parents != NULL) {
        struct volume_parent *next = volumes->parents->next;
        free(volumes->parents);
        volumes->parents = next;
    }
    free(volumes->volumes);
    free(volumes->unknown_disks);
}

void volume_files_check(struct replay_files *files, const struct scenario *scenario,
                        struct diagnostics *diagnostics)
{
    struct volume_files volumes;
    struct maker maker = {
        .out = &volumes, .files = files, .scenario = scenario, .only_checks = true};
    if (!make_all(&maker)) {
        diagnostics_error(diagnostics, maker.place, "%s: %s", maker.subject, maker.why);
    }
    volume_files_close(&volumes);
}
