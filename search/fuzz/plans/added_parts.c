/* search/fuzz/plans/added_parts.c - adds a VM, disks and loads to a world, and sizes its volumes. */
#include "search/fuzz/plans/added_parts.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/chance.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#define MIB (INT64_C(1) << 20)

#define LEDGER_RECORD_BYTES 4096
/* An added I/O load starts at a multiple of the largest request size of such loads. */
#define LOAD_ALIGNMENT_BYTES (68 * INT64_C(1024))
#define LOAD_SPAN_KIB        272
/* An unaligned disk ends just past a block of 2 MiB, and its load begins just before that end. */
#define UNALIGNED_DISK_KIB  2068
#define UNALIGNED_START_KIB 2028

/* Bounds for the size of a disk's file. Its tables take a byte for each 64 KiB of the disk. */
#define TABLE_BYTES_SHIFT      16
#define VHDX_OVERHEAD_BYTES    (7 * MIB)
#define USUAL_VHDX_BLOCK_BYTES (32 * MIB)
#define USUAL_VHD_BLOCK_BYTES  (2 * MIB)
/* The room for a disk's replication logs, beyond the size of the disk. */
#define REPLICA_LOG_SPARE_BYTES (16 * MIB)
/* A volume's free space at the start, in addition to a quarter of its files' size. With less it
 * fills up sooner, but the files may not fit at all. */
#define VOLUME_SPARE_BYTES (8 * MIB)

/* Memory is enlarged only in worlds with at most this many VMs, of at most this size. */
#define TINY_VM_COUNT_MAX 4U
#define TINY_VM_BYTES_MAX MIB
/* The added VM is small, so that it costs little to simulate. */
#define BYSTANDER_MEMORY_KIB 128
/* The least memory that a VM needs after scaling. */
#define SCALED_MEMORY_KIB_MIN 2048

struct change {
    struct sketch *sketch;
    const char *required_key;
    const char *settings;
    bool is_applied;
};

static struct yaml_node *parse_map(struct sketch *sketch, const char *settings)
{
    return sketch_parse(sketch, arena_print(&sketch->arena, "{%s}", settings));
}

/* Returns the size that a scenario has to state for its run to simulate `kib`. Added parts are
 * measured by requests and blocks, which no scale divides. */
static const char *stated_size(struct sketch *sketch, int64_t kib, int64_t scale)
{
    return arena_print(&sketch->arena, "%" PRId64 "KiB", kib * scale);
}

/* Adds the change's settings to one map, if the map has `required_key` and has none of the
 * other keys yet. */
static void change_map(struct change *change, struct yaml_node *map)
{
    struct yaml_node *first = parse_map(change->sketch, change->settings)->first_child;
    if (map->kind != YAML_NODE_MAPPING ||
        (change->required_key != NULL && yaml_tree_get(map, change->required_key) == NULL)) {
        return;
    }
    for (const struct yaml_node *each = first; each != NULL; each = each->next) {
        bool is_required =
            change->required_key != NULL && strcmp(each->key, change->required_key) == 0;
        if (!is_required && yaml_tree_get(map, each->key) != NULL) {
            return;
        }
    }
    for (struct yaml_node *each = first, *next = NULL; each != NULL; each = next) {
        next = each->next;
        each->next = NULL;
        yaml_tree_put(map, each->key, each->key_place, each);
    }
    change->is_applied = true;
}

/* Expands the shorthands in `disks: [10GiB]` and `volumes: {One: array/vms}` into maps, so that
 * keys can be added. */
static void expand_shorthand(struct sketch *sketch, const struct yaml_node *parent,
                             struct yaml_node *child)
{
    const char *list = parent->key != NULL ? parent->key : "";
    const char *key = NULL;
    if (strcmp(list, "disks") == 0) {
        key = "size";
    } else if (strcmp(list, "volumes") == 0) {
        key = "lun";
    }
    if (key != NULL && child->kind == YAML_NODE_SCALAR) {
        const struct yaml_node saved = *child;
        *child = *parse_map(sketch, arena_print(&sketch->arena, "%s: %s", key, saved.text));
        child->key = saved.key;
        child->next = saved.next;
    }
}

/* Applies the change to every map that `path` matches below `node`. */
static void change_below(struct change *change, struct yaml_node *node, const char *path)
{
    size_t length = strcspn(path, "/");
    if (length == 0) {
        change_map(change, node);
        return;
    }
    const char *rest = path[length] == '/' ? path + length + 1 : path + length;
    for (struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        expand_shorthand(change->sketch, node, child);
        if (path[0] == '*' || (child->key != NULL && strlen(child->key) == length &&
                               strncmp(child->key, path, length) == 0)) {
            change_below(change, child, rest);
        }
    }
}

bool added_parts_try(struct sketch *sketch, const char *path, const char *required_key,
                     const char *settings)
{
    struct yaml_node *saved = sketch_save(sketch);
    struct change change = {sketch, required_key, settings, false};
    change_below(&change, sketch->root, path);
    if (!change.is_applied) {
        return false;
    }
    struct scenario *scenario = sketch_load_tree(sketch);
    if (scenario == NULL) {
        sketch->root = saved;
        return false;
    }
    scenario_free(scenario);
    return true;
}

/* Gives each guest that has a ledger, which writes only single pages, a load of large or oddly
 * sized requests. The load covers a small span after the ledgers or, with `covers_disk`, the rest
 * of the disk. */
static void add_io_load(struct sketch *sketch, uint64_t choice, bool covers_disk)
{
    static const char *const loads[] = {
        "size: 68KiB, writes: 70%, rate: 20/min",
        "size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s",
        "size: 512B, writes: 80%, rate: 1/s, flush-every: 5",
        "size: 5632B, align: 512B, writes: 70%, rate: 2/s, burst: 4, depth: 8, fua: 20%"};
    struct scenario *scenario = sketch_load_tree(sketch);
    int64_t end = 0;
    SIM_ASSERT(scenario != NULL);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_guest *guest = &scenario->vms[i].guest;
        for (uint32_t k = 0; k < guest->ledger_count; k++) {
            end = max_i64(end, guest->ledgers[k].start_bytes +
                                   (guest->ledgers[k].records * LEDGER_RECORD_BYTES));
        }
    }
    const int64_t scale = scale_of(scenario);
    scenario_free(scenario);

    end = roundup(end, LOAD_ALIGNMENT_BYTES * scale);
    const char *span =
        arena_print(&sketch->arena, ", span: %s", stated_size(sketch, LOAD_SPAN_KIB, scale));
    const char *io = arena_print(&sketch->arena, "io: [{%s, start: %" PRId64 "B%s}]",
                                 loads[choice % ARRAY_LENGTH(loads)], end, covers_disk ? "" : span);
    (void)added_parts_try(sketch, "vms/*/guest", "ledgers", io);
}

/* Returns an upper bound on the initial size of the disk's file on its volume. */
static int64_t initial_file_bytes(const struct scenario_vm *vm, const struct scenario_vm_disk *disk)
{
    bool is_vhdx = disk->as != SCENARIO_AS_VHD && disk->as != SCENARIO_AS_FIXED_VHD;
    int64_t metadata_bytes =
        (disk->size_bytes >> TABLE_BYTES_SHIFT) + (is_vhdx ? VHDX_OVERHEAD_BYTES : 0);
    int64_t block_bytes = is_vhdx ? USUAL_VHDX_BLOCK_BYTES : USUAL_VHD_BLOCK_BYTES;
    bool is_fully_allocated = !scenario_as_grows(disk->as) || disk->parent != NULL ||
                              vm->guest.boot.kind == SCENARIO_BOOT_DISK;
    int64_t data_bytes = is_fully_allocated ? disk->size_bytes : disk->used_bytes;
    return metadata_bytes + (data_bytes > 0 ? data_bytes + (2 * block_bytes) : 0);
}

int64_t added_parts_volume_bytes(const struct scenario *scenario)
{
    int64_t bytes = 0;
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            if (scenario_place_of(scenario, &vm->disks[k]).holds_files) {
                bytes += initial_file_bytes(vm, &vm->disks[k]);
            }
            /* Replication stops if it has no room for its logs, and does not recover when the
             * faults end. */
            if (scenario->standby_count > 0) {
                bytes += vm->disks[k].size_bytes + REPLICA_LOG_SPARE_BYTES;
            }
        }
    }
    return VOLUME_SPARE_BYTES + bytes + (bytes / 4);
}

bool added_parts_files_fit(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        const struct scenario_volume *volume = scenario->volumes[i];
        int64_t bytes = volume->size_bytes != QUANTITY_ABSENT
                            ? volume->size_bytes
                            : scenario_volume_place(scenario, volume).size_bytes;
        if (volume->image != NULL ||
            added_parts_volume_bytes(scenario) * scale_of(scenario) > bytes) {
            return false;
        }
    }
    return true;
}

/* Restores the tree `saved` unless the sketch loads and the files fit on every volume. */
static void keep_if_files_fit(struct sketch *sketch, struct yaml_node *saved)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    if (scenario == NULL || !added_parts_files_fit(scenario)) {
        sketch->root = saved;
    }
    scenario_free(scenario);
}

/* Appends an item to the list under `key`, which is created if necessary. Returns the item's
 * position, counted from 1. */
static uint32_t append_to_list(struct sketch *sketch, struct yaml_node *map, const char *key,
                               const char *item)
{
    if (yaml_tree_get(map, key) == NULL) {
        yaml_tree_put(map, key, map->key_place, sketch_parse(sketch, "[]"));
    }
    struct yaml_node *list = yaml_tree_get(map, key);
    if (list->kind == YAML_NODE_SEQUENCE) {
        yaml_tree_append(list, sketch_parse(sketch, item));
    }
    return list->child_count;
}

/* Gives each guest that has a disk another disk in the same place. The new disk ends just past a
 * block boundary, and the guest writes around that boundary. */
static void add_unaligned_disks(struct sketch *sketch)
{
    struct arena *arena = &sketch->arena;
    struct scenario *scenario = sketch_load_tree(sketch);
    SIM_ASSERT(scenario != NULL);
    const char *size = stated_size(sketch, UNALIGNED_DISK_KIB, scale_of(scenario));
    const char *start = stated_size(sketch, UNALIGNED_START_KIB, scale_of(scenario));
    scenario_free(scenario);

    struct yaml_node *saved = sketch_save(sketch);
    for (struct yaml_node *vm = sketch_first(sketch->root, "vms"); vm != NULL; vm = vm->next) {
        const struct yaml_node *disks = yaml_tree_get(vm, "disks");
        struct yaml_node *guest = yaml_tree_get(vm, "guest");
        if (disks == NULL || disks->first_child == NULL || guest == NULL ||
            guest->kind != YAML_NODE_MAPPING) {
            continue;
        }
        const struct yaml_node *place = yaml_tree_get(disks->first_child, "place");
        uint32_t disk = append_to_list(
            sketch, vm, "disks",
            arena_print(arena, "{size: %s, bus: scsi%s%s}", size, place != NULL ? ", place: " : "",
                        place != NULL ? yaml_flow_text(arena, place) : ""));
        (void)append_to_list(
            sketch, guest, "io",
            arena_print(arena,
                        "{disk: %u, start: %s, size: 12KiB, align: 4KiB, writes: 70%%, rate: 1/s}",
                        disk, start));
    }
    keep_if_files_fit(sketch, saved);
}

static bool has_few_tiny_vms(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].memory_bytes > TINY_VM_BYTES_MAX) {
            return false;
        }
    }
    return scenario->vm_count <= TINY_VM_COUNT_MAX;
}

/* Enlarges the VMs' memory if the VMs are few and all tiny. Memory is sent and saved in batches,
 * and a tiny VM does not fill even one batch. */
static void enlarge_memory(struct sketch *sketch)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    SIM_ASSERT(scenario != NULL);
    bool are_tiny = has_few_tiny_vms(scenario);
    scenario_free(scenario);
    if (are_tiny) {
        (void)added_parts_try(sketch, "vms/*", "memory", "memory: 1164KiB");
    }
}

static bool has_volume_image(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (scenario->volumes[i]->image != NULL) {
            return true;
        }
    }
    return false;
}

void added_parts_shrink_volumes(struct sketch *sketch)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    SIM_ASSERT(scenario != NULL);
    bool has_image = has_volume_image(scenario);
    /* A scenario file states unscaled sizes. */
    int64_t mebibytes = added_parts_volume_bytes(scenario) / MIB * scale_of(scenario);
    scenario_free(scenario);
    const char *size = arena_print(&sketch->arena, "size: %" PRId64 "MiB", mebibytes);
    if (!has_image) {
        (void)added_parts_try(sketch, "clusters/*/volumes/*", NULL, size);
    }
}

/* Adds a small VM to the cluster or node of an existing VM. If the loader allows it, the new VM
 * gets a disk in the same place as that VM's first disk. */
static void add_bystander(struct sketch *sketch, uint32_t seed)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    SIM_ASSERT(scenario != NULL);
    if (scenario->vm_count > 0 &&
        scenario_find(scenario, ADDED_BYSTANDER).kind == SCENARIO_NO_PART) {
        struct arena *arena = &sketch->arena;
        const struct scenario_vm *vm = &scenario->vms[seed / 2 % scenario->vm_count];
        const struct yaml_node *place = vm->disk_count > 0 && vm->disks[0].source != NULL
                                            ? yaml_tree_get(vm->disks[0].source, "place")
                                            : NULL;
        const int64_t scale = scale_of(scenario);
        const char *memory =
            stated_size(sketch, scale > 1 ? SCALED_MEMORY_KIB_MIN : BYSTANDER_MEMORY_KIB, scale);

        const char *common_keys =
            arena_print(arena, ADDED_BYSTANDER ": {%s: \"%s\", memory: %s",
                        vm->cluster != SIM_NONE ? "cluster" : "node",
                        vm->cluster != SIM_NONE ? scenario->clusters[vm->cluster].name
                                                : scenario->nodes[vm->node].name,
                        memory);
        const char *with_disk =
            arena_print(arena,
                        "%s, disks: [{size: %" PRId64
                        "MiB%s%s}], guest: {io: [{writes: 50%%, rate: 1/s, flush-every: 4}]}}",
                        common_keys, scale, place != NULL ? ", place: " : "",
                        place != NULL ? yaml_flow_text(arena, place) : "");

        if (!added_parts_try(sketch, "vms", NULL, with_disk)) {
            (void)added_parts_try(sketch, "vms", NULL, arena_print(arena, "%s}", common_keys));
        }
    }

    scenario_free(scenario);
}

void added_parts_draw(struct sketch *sketch, uint32_t seed, bool overcommits)
{
    enum { DRAW_BYSTANDER, DRAW_HAS_LOAD, DRAW_LOAD, DRAW_UNALIGNED_DISKS, DRAW_MEMORY };
    const struct chance chance = chance_key(seed, "fuzz.equipment", "");
    if (chance_hit(chance, DRAW_BYSTANDER, 1, 2)) {
        add_bystander(sketch, seed);
    }
    if (overcommits || chance_hit(chance, DRAW_HAS_LOAD, 2, 3)) {
        add_io_load(sketch, chance_at(chance, DRAW_LOAD), overcommits);
    }
    if (chance_hit(chance, DRAW_UNALIGNED_DISKS, 1, 4)) {
        add_unaligned_disks(sketch);
    }
    if (chance_hit(chance, DRAW_MEMORY, 1, 5)) {
        enlarge_memory(sketch);
    }
    if (overcommits) {
        (void)added_parts_try(sketch, "vms/*/disks/*", "place", "as: vhd");
    }
}
