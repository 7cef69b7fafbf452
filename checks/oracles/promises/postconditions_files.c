#include "checks/oracles/promises/postconditions_files.h"

#include "checks/oracles/trackers/damage.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/volume_rules.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "records/action_end.h"
#include "sim/basics.h"

#include <string.h>

struct tracked_file {
    struct tracked_file *next;
    uint32_t volume;
    const char *path;
    enum { FILE_UNKNOWN, FILE_PRESENT, FILE_ABSENT } state;
    uint32_t orders;  /* The orders in progress. A failed order stays counted (F3). */
    bool has_overlap; /* Orders have overlapped since `orders` was last 0. */
};

static void keep_volume(void *volume, struct scenario_part part)
{
    if (part.kind == SCENARIO_VOLUME) {
        *(uint32_t *)volume = part.index;
    }
}

/* Returns the entry for the path in the order's `key`, creating it if necessary. Returns NULL if
 * the order has no such key or names no volume. */
static struct tracked_file *find_or_add_file(struct postconditions_files *files,
                                             const struct oracle_run *oracle,
                                             const struct scenario_item *order, const char *key)
{
    const char *given = item_optional_text(order, key);
    char path[CSV_PATH_BYTES];
    uint32_t volume = SIM_NONE;
    item_each_part(order, keep_volume, &volume);
    if (given[0] == '\0' || volume == SIM_NONE ||
        !volume_path_normalise(oracle->scenario->volumes[volume], given, path)) {
        return NULL;
    }
    struct tracked_file *file = files->tracked;
    while (file != NULL && (file->volume != volume || strcmp(file->path, path) != 0)) {
        file = file->next;
    }
    if (file == NULL) {
        file = arena_alloc(oracle->arena, sizeof *file);
        *file = (struct tracked_file){files->tracked, volume,
                                      .path = arena_copy(oracle->arena, path, strlen(path))};
        files->tracked = file;
    }
    return file;
}

static bool is_folder_of(const char *folder, const char *path)
{
    size_t length = strlen(folder);
    return strncmp(folder, path, length) == 0 && path[length] == '/';
}

static bool shares_volume(const struct tracked_file *file, const struct scenario_vm_disk *place)
{
    return scenario_same_part(place->on, (struct scenario_part){SCENARIO_VOLUME, file->volume});
}

/* Returns whether the file lies in the folder of this place of a VM, or is that folder. */
static bool lies_beside(const struct tracked_file *file, const struct scenario_vm_disk *place)
{
    if (!shares_volume(file, place)) {
        return false;
    }
    const char *slash = strrchr(place->path, '/');
    const size_t length = slash != NULL ? (size_t)(slash - place->path) + 1 : 0;
    return is_folder_of(file->path, place->path) ||
           (strncmp(place->path, file->path, length) == 0 &&
            strchr(file->path + length, '/') == NULL);
}

/* Returns whether the file is this file or folder of a VM, holds it, or lies in it. */
static bool lies_at(const struct tracked_file *file, const struct scenario_vm_disk *place)
{
    return shares_volume(file, place) &&
           (strcmp(place->path, file->path) == 0 || is_folder_of(place->path, file->path) ||
            is_folder_of(file->path, place->path));
}

/* Returns whether node software may create or remove the file for the VM. It does so for disks
 * that are added or moved, and for snapshots, replicas and saved memory. */
static bool is_managed_for(const struct scenario_vm *vm, const struct tracked_file *file)
{
    const struct scenario_vm_disk *disk;
    bool do_disks_change =
        vm->layout != NULL || vm->folder.name != NULL || vm->replica.site_count > 0;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        if (do_disks_change && lies_beside(file, disk)) {
            return true;
        }
    }
    return lies_at(file, &vm->folder) || lies_at(file, &vm->journal) || lies_at(file, &vm->saved);
}

/* Returns whether the file may change without an order that names it. A volume from an image may
 * have links, so that a file has several paths. */
static bool is_ambiguous(const struct postconditions_files *files, const struct scenario *scenario,
                         const struct tracked_file *file)
{
    bool may_change = scenario->volumes[file->volume]->image != NULL;
    for (uint32_t i = 0; i < scenario->vm_count + scenario->standby_count; i++) {
        may_change |= is_managed_for(scenario_site_vm(scenario, i), file);
    }
    for (const struct tracked_file *other = files->tracked; other != NULL; other = other->next) {
        may_change |= other->volume == file->volume && (is_folder_of(file->path, other->path) ||
                                                        is_folder_of(other->path, file->path));
    }
    return may_change;
}

void postconditions_files_start(struct postconditions_files *files, const struct oracle_run *oracle,
                                const struct scenario_item *order)
{
    static const char *const keys[] = {"path", "to"};
    for (size_t i = 0; i < ARRAY_LENGTH(keys) && action_has(order, ACTION_CHANGES_FILES); i++) {
        struct tracked_file *file = find_or_add_file(files, oracle, order, keys[i]);
        if (file != NULL) {
            file->orders++;
            file->has_overlap = file->orders > 1;
        }
    }
}

/* Updates a path's state at the end of an order. `exists` says whether the file exists if the
 * order succeeded. */
static void apply_result(struct tracked_file *file, const struct record *end, bool exists)
{
    bool is_refused = action_end_is_refusal(end);
    bool succeeded = action_end_is_success(end);
    if (file->orders > 0 && (succeeded || is_refused)) {
        file->orders--;
    }
    if (file->has_overlap || !(succeeded || is_refused)) {
        file->state = FILE_UNKNOWN;
    } else if (succeeded) {
        file->state = exists ? FILE_PRESENT : FILE_ABSENT;
    }
}

void postconditions_files_end(struct postconditions_files *files, struct oracle_run *oracle,
                              const struct scenario_item *order, const struct record *end)
{
    struct tracked_file *file = action_has(order, ACTION_CHANGES_FILES)
                                    ? find_or_add_file(files, oracle, order, "path")
                                    : NULL;
    if (file == NULL) {
        return;
    }
    struct tracked_file *to = find_or_add_file(files, oracle, order, "to");
    bool is_put = order->kind == SCENARIO_PUT_FILE;
    bool is_known = !file->has_overlap && file->state != FILE_UNKNOWN &&
                    files->forced_quorums == 0 && !is_ambiguous(files, oracle->scenario, file);
    if (!is_put && is_known &&
        !damage_on_place(oracle, (struct scenario_part){SCENARIO_VOLUME, file->volume})) {
        /* For a rename, "not found" may refer to the destination's folder. */
        bool was_not_found = action_end_result(end).cause == CAUSE_NOT_FOUND &&
                             (to == NULL || (strchr(to->path, '/') == NULL && !to->has_overlap));
        bool exists = file->state == FILE_PRESENT;
        oracle_check(oracle, end->time, exists ? !was_not_found : !action_end_is_success(end),
                     "the %s '%s' %s %s, which an earlier order has %s", action_of(order)->word,
                     order->name, exists ? "did not find" : "found", file->path,
                     exists ? "left there" : "removed");
    }
    apply_result(file, end, is_put);
    if (to != NULL) {
        apply_result(to, end, true);
    }
}
