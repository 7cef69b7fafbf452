/* search/fuzz/plans/stress_settings.c - the tables of stress settings, and the code that adds
 * them to a sketch. */
#include "search/fuzz/plans/stress_settings.h"

#include "base/min_max.h"
#include "language/scale/scale.h"
#include "language/scenario_clusters.h"
#include "language/scenario_load.h"
#include "language/scenario_machines.h"
#include "language/scenario_places.h"
#include "language/scenario_vms.h"
#include "language/schema.h"
#include "language/yaml/yaml_flow.h"
#include "rt/thresholds.h"
#include "sim/assert.h"
#include "sim/chance.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#define CHOICES_MAX 8U
#define MIB         (INT64_C(1) << 20)

#define LEDGER_RECORD_BYTES 4096
/* An added I/O load starts at a multiple of the largest request size of such loads. */
#define LOAD_ALIGNMENT_BYTES (68 * INT64_C(1024))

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
/* A lowered threshold is its minimum, doubled at most this often. */
#define THRESHOLD_DOUBLINGS_MAX 2U
/* The added VM is small, so that it costs little to simulate. */
#define BYSTANDER_MEMORY_KIB 128
/* The least memory that a VM needs after scaling. */
#define SCALED_MEMORY_KIB_MIN 2048

struct row {
    const char *path; /* The path of the maps to change; `*` matches every child. */
    /* A key that a map must have to be changed, or NULL. The row may replace this key's value.
     * With a leading `!`, the map must lack the key. */
    const char *required_key;
    /* Alternative settings; if the loader rejects one, the next is tried. */
    const char *choices[CHOICES_MAX];
};

/* Settings for equipment and I/O loads. Most sizes are not powers of two, so that requests cross
 * the boundaries of blocks and bursts. */
static const struct row equipment_rows[] = {
    {"nodes/*/disks/*", NULL, {"lazy-cache: true"}},
    {"nodes/*/disks/*", NULL, {"model: flash", "model: sas-7200"}},
    {"sans/*/disks/*", NULL, {"lazy-cache: true"}},
    {"sans/*/disks/*", NULL, {"model: flash", "model: sas-7200"}},
    {"nodes/*/disks/*", NULL, {"model: nvme", "iops: 300", "latency: 20ms", "atomic: 512B"}},
    {"sans/*/disks/*", NULL, {"model: nvme", "iops: 300", "throughput: 40Mbit/s", "atomic: 512B"}},
    {"vms/*/disks/*", "size", {"used: 3MiB", "used: 1028KiB, class: compressible", "used: 68KiB"}},
    {"vms/*/replica", "to", {"first-copy: done", "first-copy: {rate: 8Mbit/s}"}},
    {"sans/*",
     NULL,
     {"max-burst: 4KiB", "max-burst: 16KiB, outstanding-r2ts: 4", "first-burst: 8KiB"}},
    {"sans/*", NULL, {"paths: round-robin", "digests: true"}},
    {"vms/*/guest/io/*",
     "rate",
     {"size: 260KiB, rate: 20/min", "size: 68KiB, rate: 1/s", "size: 28KiB, rate: 1/s",
      "size: 12KiB, rate: 2/s", "size: 512B, rate: 4/s", "size: 9728B, align: 512B, rate: 2/s",
      "size: 1536B, align: 512B, rate: 4/s"}},
    {"vms/*/guest/io/*", "rate", {"burst: 8, depth: 32", "burst: 4", "burst: 80, depth: 80"}},
    {"vms/*/guest/io/*", "rate", {"fua: 20%", "fua: 50%", "fua: 0%"}},
    {"vms/*/guest/io/*", NULL, {"flush-every: 3"}},
    {"vms/*/guest/io/*", "rate", {"depth: 4"}},
    {"clusters/*/volumes/*", NULL, {"write-through: false", "backup-redirects: false"}},
};

/* Policy settings that lead into code which the usual values never reach. Each row is drawn for
 * a third of the worlds with stress settings. */
static const struct row policy_rows[] = {
    {"vms/*", "!cluster", {"starts-with-node: true"}},
    {"vms/*", "!cluster", {"starts-with-node: true, stop-action: save"}},
    {"vms/*",
     "cluster",
     {"failover: {offline-action: save}", "failover: {offline-action: save, boot-time: 2s}",
      "failover: {anti-affinity: apart}", "failover: {heartbeat-timeout: 5s, retry-after: 10s}"}},
    {"clusters/*", "!version", {"quorum: dynamic", "quorum: dynamic-nodes"}},
    {"clusters/*",
     "!version",
     {"isolation: 5s", "isolation: 5s, when-isolated: pause", "without-quorum: turn-off",
      "quarantine: {threshold: 1, duration: 15s}"}},
    {"clusters/*", NULL, {"failover: {reboot-wait: 10s}"}},
    {"clusters/*",
     NULL,
     {"on-shutdown: save", "on-shutdown: fail-over", "failover: {starts-at-once: 1}",
      "balance: {above: 1%, gain: 1%, every: 5s, cool-down: 60s}"}},
    {"clusters/*",
     "!version",
     {"failover: {live-from: high, place-by: fewest-vms}", "failover: {start-wait: 5s}",
      "failover: {starts-needed: true, start-delay: 1s}", "spread-volumes: false"}},
    {"vms/*",
     "cluster",
     {"failover: {protected-networks: true}", "backup-service: false", "state-file: always"}},
    {"clusters/*/volumes/*", NULL, {"after-full: stay-paused"}},
    /* In a small span, writes overlap earlier writes that are not yet flushed. */
    {"vms/*/guest/io/*", "span", {"span: 32KiB"}},
    {"clusters/*/volumes/*",
     NULL,
     {"needs-coordinator: true", "pause-after: 3s", "backup-saves: true",
      "pause-after: 3s, pause-limit: 3s"}},
};

/* Rarer settings. Each row is drawn for a sixth of the worlds with stress settings. */
static const struct row rare_rows[] = {
    {"",
     NULL,
     {"policy: xen", "policy: qemu", "policy: xen-2005", "policy: {redirtied: skip, look-every: 4}",
      "policy: {threshold: 0s, rounds: 3}",
      "policy: {threshold: 0s, rounds: 2, when-not-converging: abort}"}},
    {"nodes/*",
     NULL,
     {"migration: {max-per-pair: 2, max-at-once: 2}",
      "migration: {max-at-once: 1, max-storage-moves: 1}", "migration: {compress: 2}",
      "migration: {when-busy: refuse, switch-over: 200ms}",
      "migration: {spacing: 500ms, setup: 300ms, clean-up: 500ms}"}},
    {"timeline/*/live-migrate", NULL, {"policy: {disk-wait: 1s, silence-timeout: 3s}"}},
    {"nodes/*", NULL, {"dirty-log: write-protect", "dirty-log: pml", "dirty-log: dirty-bits"}},
    {"clusters/*", NULL, {"clock-error: 200000ppm"}},
    {"clusters/*", "!version", {"failover: {preemption: false}", "failover: {network-check: 5s}"}},
    {"clusters/*",
     "!isolation",
     {"version: 2008-r2", "version: 2012-r2", "version: 2022, isolation: 5s"}},
    {"vms/*", NULL, {"dynamic-memory: {minimum: 64KiB}"}},
    {"clusters/*/pool", NULL, {"repair-depth: 1", "repair-depth: 16"}},
    {"vms/*",
     "disks",
     {"snapshots: {type: production}", "snapshots: {live-merge: false}", "when-full: pause"}},
    {"vms/*",
     "cluster",
     {"failover: {restarts: 0}", "failover: {restart-period: 5s, period: 20s}"}},
    {"vms/*/guest",
     "!machine",
     {"writers: [{pages: 64KiB, touch: 2000/s}]",
      "content: {zero: 50%, compressible: 25%, zero-at: scattered}"}},
    {"vms/*/guest/io/*",
     "rate",
     {"order: sequential", "class: compressible", "size: 1092KiB, rate: 6/min"}},
    {"vms/*/replica",
     "to",
     {"points: 2, consistent-every: 1h", "consistent-every: 1h", "compress: false"}},
    {"vms/*/replica",
     "to",
     {"first-copy: {by: media, takes: 2s}", "first-copy: {by: backup, differs: 30%}", "as: vhd"}},
    {"timeline/*/quick-migrate", NULL, {"zero-pages: skipped"}},
    {"timeline/*/backup", NULL, {"snapshot-time: 2s"}},
    {"timeline/*/patch", NULL, {"refill: false", "stop-after: 5s"}},
    {"", NULL, {"policy: proxmox", "policy: {like: proxmox, threshold: 1us, doubles-after: 1}"}},
    {"vms/*", NULL, {"migration: quick", "migration: none"}},
    {"timeline/*/backup", NULL, {"incremental: true", "incremental: true, changed: 30%"}},
    {"clusters/*/volumes/*",
     NULL,
     {"mount-time: 2s", "unmount-time: 1s", "mount-time: 300ms, unmount-time: 100ms"}},
    /* The smallest region that is repaired as a whole, if the repair is not slowed down. */
    {"clusters/*/pool", "!repair-rate", {"region: 5MiB"}},
};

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

/* Returns whether the map satisfies a row's `required_key`. */
static bool meets_requirement(const struct yaml_node *map, const char *required_key)
{
    if (required_key == NULL) {
        return true;
    }
    if (required_key[0] == '!') {
        return yaml_tree_get(map, required_key + 1) == NULL;
    }
    return yaml_tree_get(map, required_key) != NULL;
}

/* Adds the change's settings to one map, if the map satisfies `required_key` and has none of the
 * other keys yet. */
static void change_map(struct change *change, struct yaml_node *map)
{
    struct yaml_node *first = parse_map(change->sketch, change->settings)->first_child;
    if (map->kind != YAML_NODE_MAPPING || !meets_requirement(map, change->required_key)) {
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

/* Returns whether the sketch loads. If it does not, restores the tree `saved`. */
static bool keep_if_valid(struct sketch *sketch, struct yaml_node *saved)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    if (scenario == NULL) {
        sketch->root = saved;
        return false;
    }
    scenario_free(scenario);
    return true;
}

/* Applies the change at `path`, and undoes it if the sketch no longer loads. Returns whether a
 * change was kept. */
static bool try_change(struct change change, const char *path)
{
    struct sketch *sketch = change.sketch;
    struct yaml_node *saved = sketch_save(sketch);
    change_below(&change, sketch->root, path);
    return change.is_applied && keep_if_valid(sketch, saved);
}

bool stress_settings_try(struct sketch *sketch, const char *path, const char *required_key,
                         const char *settings)
{
    return try_change((struct change){sketch, required_key, settings, false}, path);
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
    scenario_free(scenario);
    end = roundup(end, LOAD_ALIGNMENT_BYTES);
    const char *io = arena_print(&sketch->arena, "io: [{%s, start: %" PRId64 "B%s}]",
                                 loads[choice % (sizeof loads / sizeof loads[0])], end,
                                 covers_disk ? "" : ", span: 272KiB");
    (void)stress_settings_try(sketch, "vms/*/guest", "ledgers", io);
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

/* Returns the space that the files of all volumes need at the start, with a few blocks to spare. */
static int64_t needed_volume_bytes(const struct scenario *scenario)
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

/* Restores the tree `saved` unless the sketch loads and the files fit on every volume.
 * The loader does not know the sizes of the files, but a run rejects a volume that is too small. */
static void keep_if_files_fit(struct sketch *sketch, struct yaml_node *saved)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    bool fits = scenario != NULL;
    for (uint32_t i = 0; fits && i < scenario->volume_count; i++) {
        const struct scenario_volume *volume = scenario->volumes[i];
        int64_t bytes = volume->size_bytes != QUANTITY_ABSENT
                            ? volume->size_bytes
                            : scenario_volume_place(scenario, volume).size_bytes;
        fits = volume->image == NULL && needed_volume_bytes(scenario) * scale_of(scenario) <= bytes;
    }
    scenario_free(scenario);
    if (!fits) {
        sketch->root = saved;
    }
}

/* Gives the VM disks the file format that `choice` selects, if the files then still fit. */
static void change_format(struct sketch *sketch, uint64_t choice)
{
    static const char *const formats[] = {"as: vhdx", "as: vhd", "as: fixed-vhd", "as: vhdx"};
    struct yaml_node *saved = sketch_save(sketch);
    struct change change = {sketch, "size", formats[choice % (sizeof formats / sizeof formats[0])],
                            false};
    change_below(&change, sketch->root, "vms/*/disks/*");
    if (change.is_applied) {
        keep_if_files_fit(sketch, saved);
    }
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
    struct yaml_node *saved = sketch_save(sketch);
    const struct yaml_node *vms = yaml_tree_get(sketch->root, "vms");
    for (struct yaml_node *vm = vms != NULL ? vms->first_child : NULL; vm != NULL; vm = vm->next) {
        const struct yaml_node *disks = yaml_tree_get(vm, "disks");
        struct yaml_node *guest = yaml_tree_get(vm, "guest");
        if (disks == NULL || disks->first_child == NULL || guest == NULL ||
            guest->kind != YAML_NODE_MAPPING) {
            continue;
        }
        const struct yaml_node *place = yaml_tree_get(disks->first_child, "place");
        uint32_t disk = append_to_list(
            sketch, vm, "disks",
            arena_print(arena, "{size: 2068KiB, bus: scsi%s%s}", place != NULL ? ", place: " : "",
                        place != NULL ? yaml_flow_text(arena, place) : ""));
        (void)append_to_list(
            sketch, guest, "io",
            arena_print(
                arena,
                "{disk: %u, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%%, rate: 1/s}",
                disk));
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
        (void)stress_settings_try(sketch, "vms/*", "memory", "memory: 1164KiB");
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

/* Makes the disks dynamic, and sizes the volumes to only a few blocks more than the disks need
 * at the start. */
static void overcommit(struct sketch *sketch)
{
    (void)stress_settings_try(sketch, "vms/*/disks/*", "place", "as: vhd");
    struct scenario *scenario = sketch_load_tree(sketch);
    SIM_ASSERT(scenario != NULL);
    bool has_image = has_volume_image(scenario);
    /* A scenario file states unscaled sizes. */
    int64_t mebibytes = needed_volume_bytes(scenario) / MIB * scale_of(scenario);
    scenario_free(scenario);
    const char *size = arena_print(&sketch->arena, "size: %" PRId64 "MiB", mebibytes);
    if (!has_image) {
        (void)stress_settings_try(sketch, "clusters/*/volumes/*", NULL, size);
    }
}

/* Sets most thresholds to one, two or four times their minimum, unless the scenario has its own
 * `thresholds`. */
static void lower_thresholds(struct sketch *sketch, uint32_t seed)
{
    const struct schema_map *map = schema_key_find(&schema_scenario, "thresholds")->map;
    const char *settings = "";
    for (uint32_t i = 0; i < RT_THRESHOLDS; i++) {
        const struct schema_key *key = schema_key_at(map, i);
        /* The highest value that can be drawn keeps the default. */
        uint64_t doublings = chance_below(chance_key(seed, "fuzz.threshold", key->name), 0,
                                          THRESHOLD_DOUBLINGS_MAX + 2);
        char value[QUANTITY_TEXT_BYTES];
        if (doublings <= THRESHOLD_DOUBLINGS_MAX) {
            quantity_print(key->unit, min_i64(key->min << doublings, key->max), value);
            settings = arena_print(&sketch->arena, "%s%s: %s, ", settings, key->name, value);
        }
    }
    if (yaml_tree_get(sketch->root, "thresholds") == NULL) {
        sketch_set(sketch, "thresholds", arena_print(&sketch->arena, "{%s}", settings));
    }
}

/* Adds a small VM to the cluster or node of an existing VM. If the loader allows it, the new VM
 * gets a disk in the same place as that VM's first disk. */
static void add_bystander(struct sketch *sketch, uint32_t seed)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    SIM_ASSERT(scenario != NULL);
    if (scenario->vm_count > 0 &&
        scenario_find(scenario, STRESS_SETTINGS_BYSTANDER).kind == SCENARIO_NO_PART) {
        struct arena *arena = &sketch->arena;
        const struct scenario_vm *vm = &scenario->vms[seed / 2 % scenario->vm_count];
        const struct yaml_node *place = vm->disk_count > 0 && vm->disks[0].source != NULL
                                            ? yaml_tree_get(vm->disks[0].source, "place")
                                            : NULL;
        int64_t memory_kib = scale_of(scenario) > 1 ? SCALED_MEMORY_KIB_MIN * scale_of(scenario)
                                                    : BYSTANDER_MEMORY_KIB;
        const char *common_keys =
            arena_print(arena, STRESS_SETTINGS_BYSTANDER ": {%s: \"%s\", memory: %" PRId64 "KiB",
                        vm->cluster != SIM_NONE ? "cluster" : "node",
                        vm->cluster != SIM_NONE ? scenario->clusters[vm->cluster].name
                                                : scenario->nodes[vm->node].name,
                        memory_kib);
        const char *with_disk =
            arena_print(arena,
                        "%s, disks: [{size: %" PRId64
                        "MiB%s%s}], guest: {io: [{writes: 50%%, rate: 1/s, flush-every: 4}]}}",
                        common_keys, scale_of(scenario), place != NULL ? ", place: " : "",
                        place != NULL ? yaml_flow_text(arena, place) : "");
        if (!stress_settings_try(sketch, "vms", NULL, with_disk)) {
            (void)stress_settings_try(sketch, "vms", NULL, arena_print(arena, "%s}", common_keys));
        }
    }
    scenario_free(scenario);
}

/* Applies each row of the table with a probability of `thirds`/3. With `validates_each` every
 * change is validated; otherwise the sketch may be invalid afterwards. */
static void draw_rows(struct sketch *sketch, const struct row *table, size_t row_count,
                      struct chance chance, uint32_t thirds, bool validates_each)
{
    for (size_t i = 0; i < row_count; i++) {
        const struct row *row = &table[i];
        uint32_t count = 0;
        while (count < CHOICES_MAX && row->choices[count] != NULL) {
            count++;
        }
        bool done = !chance_hit(chance, 2 * i, thirds, 3);
        for (uint64_t choice = chance_below(chance, (2 * i) + 1, count); choice < count && !done;
             choice++) {
            struct change change = {sketch, row->required_key, row->choices[choice], false};
            if (validates_each) {
                done = try_change(change, row->path);
            } else {
                change_below(&change, sketch->root, row->path);
                done = change.is_applied;
            }
        }
    }
}

/* Applies random rows of the table, and keeps the sketch valid. Loading takes longer than
 * simulating most plans' faults, so the rows are first tried all at once, and one by one only if
 * that fails. */
static void draw_table(struct sketch *sketch, const struct row *table, size_t row_count,
                       struct chance chance, uint32_t thirds)
{
    struct yaml_node *saved = sketch_save(sketch);
    draw_rows(sketch, table, row_count, chance, thirds, false);
    if (!keep_if_valid(sketch, saved)) {
        draw_rows(sketch, table, row_count, chance, thirds, true);
    }
}

/* Draws the stress settings for disks, arrays, memory and I/O loads. */
static void change_equipment(struct sketch *sketch, uint32_t seed)
{
    enum { DRAW_LOAD, DRAW_CHANGES_FORMAT, DRAW_FORMAT, DRAW_UNALIGNED_DISKS, DRAW_MEMORY };
    const struct chance chance = chance_key(seed, "fuzz.equipment", "");
    bool overcommits = chance_hit(chance_key(seed, "fuzz.overcommit", ""), 0, 1, 3);
    add_io_load(sketch, chance_at(chance, DRAW_LOAD), overcommits);
    if (chance_hit(chance, DRAW_UNALIGNED_DISKS, 1, 3)) {
        add_unaligned_disks(sketch);
    }
    if (chance_hit(chance, DRAW_MEMORY, 1, 4)) {
        enlarge_memory(sketch);
    }
    draw_table(sketch, equipment_rows, sizeof equipment_rows / sizeof equipment_rows[0],
               chance_key(seed, "fuzz.rows", ""), 2);
    if (overcommits) {
        overcommit(sketch);
    } else if (chance_hit(chance, DRAW_CHANGES_FORMAT, 2, 3)) {
        change_format(sketch, chance_at(chance, DRAW_FORMAT));
    }
}

bool stress_settings_enabled(uint32_t seed)
{
    return seed % STRESS_SETTINGS_SEED_CYCLE != 0;
}

void stress_settings_draw(struct sketch *sketch, uint32_t seed)
{
    enum { DRAW_BYSTANDER, DRAW_THRESHOLDS, DRAW_EQUIPMENT, DRAW_RARE_ROWS };
    const struct chance chance = chance_key(seed, "fuzz.settings", "");
    if (!stress_settings_enabled(seed)) {
        return;
    }
    yaml_tree_remove(sketch->root, "expect");
    draw_table(sketch, policy_rows, sizeof policy_rows / sizeof policy_rows[0],
               chance_key(seed, "fuzz.policies", ""), 1);
    if (chance_hit(chance, DRAW_RARE_ROWS, 1, 2)) {
        draw_table(sketch, rare_rows, sizeof rare_rows / sizeof rare_rows[0],
                   chance_key(seed, "fuzz.rarities", ""), 1);
    }
    if (chance_hit(chance, DRAW_BYSTANDER, 1, 2)) {
        add_bystander(sketch, seed);
    }
    if (chance_hit(chance, DRAW_THRESHOLDS, 3, 4)) {
        lower_thresholds(sketch, seed);
    }
    if (chance_hit(chance, DRAW_EQUIPMENT, 3, 4)) {
        change_equipment(sketch, seed);
    }
}
