#include "search/fuzz/plans/hard_guests.h"

#include "language/hosts/scenario_machines.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "language/vms/scenario_vms.h"
#include "search/fuzz/plans/drawn_keys.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/chance.h"
#include "sim/pages/page.h"

#include <inttypes.h>
#include <limits.h>
#include <string.h>
#include <sys/param.h>

#define KIB INT64_C(1024)
#define MIB (KIB * KIB)

/* A busy or ballooned guest has at least this much memory, which is several batches. */
#define GUEST_BYTES_MIN (768 * KIB)
/* How often per second a migration can copy GUEST_BYTES_MIN, and how often a busy guest rewrites them.
 * A round of pre-copy then takes longer than the threshold of any policy. */
#define COPIES_PER_S   2
#define REWRITES_PER_S 8
/* Hosts are shrunk to this size before a guest fills one, because large guests are slow to simulate. */
#define FULL_HOST_BYTES (16 * MIB)
/* A host gives memory to VMs in regions of this size, and needs one more for their page tables. */
#define REGION_BYTES (2 * MIB)

enum { DRAW_IS_CHOSEN, DRAW_VARIANT, DRAW_FIRST_ENTRY, DRAW_OTHER_ENTRIES };

/* An entry of `vms`, which may stand for several VMs, with the first of them as it is loaded. */
struct choice {
    struct sketch *sketch;
    const struct scenario *world;
    const char *entry;
    const struct scenario_vm *vm;
    struct chance chance;
};

/* ---- editing ---- */

/* Writes the keys of `changes` into `node`, which fills `map`. Maps are merged, even with their short
 * forms, and all other values are replaced. */
static void merge(struct sketch *sketch, const struct schema_map *map, struct yaml_node *node,
                  const struct yaml_node *changes)
{
    drawn_keys_expand_short_form(sketch, map, node);
    for (struct yaml_node *each = changes->first_child, *next = NULL; each != NULL; each = next) {
        const struct schema_key *key = schema_key_find(map, each->key);
        struct yaml_node *old = yaml_tree_get(node, each->key);
        SIM_ASSERT(key != NULL);
        next = each->next;
        each->next = NULL;

        if (old == NULL || yaml_tree_is_null(old) || each->kind != YAML_NODE_MAPPING) {
            yaml_tree_put(node, each->key, (struct source_place){0}, each);
        } else if (key->type == SCHEMA_MAP) {
            merge(sketch, key->map, old, each);
        } else {
            for (const struct yaml_node *part = each->first_child; part != NULL;
                 part = part->next) {
                merge(sketch, key->map, yaml_tree_get(old, part->key), part);
            }
        }
    }
}

/* Returns how many nodes cannot start all their VMs. The loader does not count page tables. */
static uint32_t count_overfull(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        int64_t bytes = REGION_BYTES;
        for (uint32_t i = 0; i < scenario->vm_count; i++) {
            const struct scenario_vm *vm = &scenario->vms[i];
            if (vm->node == node) {
                bytes += roundup(vm->startup_bytes, REGION_BYTES);
            }
        }
        count += bytes > scenario_node_capacity(&scenario->nodes[node]);
    }
    return count;
}

/* Merges top-level keys into the sketch. Returns false, and changes nothing, if the loader objects
 * or a further node would be overfull. */
static bool try_change(const struct choice *choice, const char *keys)
{
    struct sketch *sketch = choice->sketch;
    struct yaml_node *saved = sketch_save(sketch);
    merge(sketch, &schema_scenario, sketch->root,
          sketch_parse(sketch, arena_print(&sketch->arena, "{%s}", keys)));

    struct scenario *scenario = sketch_load_tree(sketch);
    const bool is_valid =
        scenario != NULL && count_overfull(scenario) <= count_overfull(choice->world);
    if (!is_valid) {
        sketch->root = saved;
    }
    scenario_free(scenario);
    return is_valid;
}

/* Returns the index of the first part that an entry such as `web1..web5` stands for, or SIM_NONE. */
static uint32_t first_part(const struct choice *choice, const struct yaml_node *entry)
{
    const char *dots = strstr(entry->key, "..");
    const char *name =
        dots != NULL ? arena_copy(&choice->sketch->arena, entry->key, (size_t)(dots - entry->key))
                     : entry->key;
    const struct scenario_part part = scenario_find(choice->world, name);
    return part.kind != SCENARIO_NO_PART && entry->kind == YAML_NODE_MAPPING ? part.index
                                                                             : SIM_NONE;
}

/* ---- the kinds of guests ---- */

/* Lets the guest write faster than a migration may send. The policy gets a low bandwidth, so that few
 * writes suffice and the run stays cheap. */
static void make_busy(const struct choice *choice)
{
    static const char *const remedies[] = {"abort",  "abort",    "abort",
                                           "switch", "throttle", "post-copy"};
    const uint64_t remedy = chance_below(choice->chance, DRAW_VARIANT, ARRAY_LENGTH(remedies));
    const int64_t bytes = max_i64(choice->vm->startup_bytes, GUEST_BYTES_MIN);
    (void)try_change(
        choice,
        arena_print(&choice->sketch->arena,
                    "policy: {bandwidth: %" PRId64 "bit/s, rounds: 2, when-not-converging: %s}, "
                    "vms: {'%s': {memory: %" PRId64 "KiB, guest: {writers: [{pages: %" PRId64
                    "KiB, touch: %" PRId64 "/s, order: sequential}]}}}",
                    GUEST_BYTES_MIN * CHAR_BIT * COPIES_PER_S, remedies[remedy], choice->entry,
                    bytes / KIB, GUEST_BYTES_MIN / KIB,
                    GUEST_BYTES_MIN / (int64_t)PAGE_BYTES * REWRITES_PER_S));
}

/* Gives the guest a scattered balloon, and if it has static memory, a demand that comes and goes. */
static void leave_holes(const struct choice *choice)
{
    struct arena *arena = &choice->sketch->arena;
    const int64_t kib = max_i64(choice->vm->startup_bytes, GUEST_BYTES_MIN) / KIB;
    const char *keys =
        choice->vm->dynamic.source != NULL
            ? "guest: {balloon: {scattered: true}}"
            : arena_print(
                  arena,
                  "memory: %" PRId64 "KiB, dynamic-memory: {minimum: 128KiB, maximum: %" PRId64
                  "KiB}, guest: {balloon: {scattered: true, after: 1s}, demand: {size: %" PRId64
                  "KiB, phases: [{at: 3s, every: 7s, for: 3s, size: %" PRId64 "KiB}]}}",
                  kib, 2 * kib, kib / 2, kib);
    (void)try_change(choice, arena_print(arena, "vms: {'%s': {%s}}", choice->entry, keys));
}

/* Shrinks each host to FULL_HOST_BYTES, or to the first doubling of that in which its VMs fit. */
static void shrink_hosts(const struct choice *choice)
{
    /* A change that fails replaces the tree, so this walks a copy. */
    const struct yaml_node *nodes = yaml_tree_get(sketch_save(choice->sketch), "nodes");
    for (const struct yaml_node *each = nodes->first_child; each != NULL; each = each->next) {
        const uint32_t node = first_part(choice, each);
        int64_t bytes = FULL_HOST_BYTES;
        while (node != SIM_NONE && bytes < choice->world->nodes[node].memory_bytes &&
               !try_change(choice, arena_print(&choice->sketch->arena,
                                               "nodes: {'%s': {memory: %" PRId64 "MiB}}", each->key,
                                               bytes / MIB))) {
            bytes *= 2;
        }
    }
}

/* Gives the VM the most memory with which all VMs still start. Most of it is zero, and cheap to copy. */
static void fill_host(const struct choice *choice)
{
    shrink_hosts(choice);

    int64_t fitting_mib = choice->vm->startup_bytes / MIB;
    for (int64_t step = FULL_HOST_BYTES / MIB / 2; step > 0; step /= 2) {
        const char *keys =
            arena_print(&choice->sketch->arena,
                        "vms: {'%s': {memory: %" PRId64 "MiB, guest: {content: {zero: 90%%}}}}",
                        choice->entry, fitting_mib + step);
        if (try_change(choice, keys)) {
            fitting_mib += step;
        }
    }
}

/* ---- the draw ---- */

struct kind {
    const char *name;
    void (*change)(const struct choice *);
    uint32_t odds; /* One world in this many gets it. */
    bool is_for_several;
};

/* Changes one entry of `vms`, and if the kind is for several, about half of the others. PCs stay. */
static void change_entries(struct choice choice, const struct kind *kind)
{
    const struct yaml_node *vms = yaml_tree_get(sketch_save(choice.sketch), "vms");
    const uint64_t first = chance_below(choice.chance, DRAW_FIRST_ENTRY, vms->child_count);
    uint64_t n = 0;
    for (const struct yaml_node *each = vms->first_child; each != NULL; each = each->next, n++) {
        const uint32_t vm = first_part(&choice, each);
        const bool is_chosen =
            n == first ||
            (kind->is_for_several && chance_hit(choice.chance, DRAW_OTHER_ENTRIES + n, 1, 2));
        if (is_chosen && vm != SIM_NONE && choice.world->vms[vm].guest.machine != SCENARIO_PC) {
            choice.entry = each->key;
            choice.vm = &choice.world->vms[vm];
            kind->change(&choice);
        }
    }
}

void hard_guests_draw(struct sketch *sketch, uint32_t seed)
{
    static const struct kind kinds[] = {{"busy", make_busy, 2, true},
                                        {"large", fill_host, 3, false},
                                        {"holes", leave_holes, 3, true}};
    if (yaml_tree_get(sketch->root, "hard-guests") == NULL) {
        return; /* This spares the loads. */
    }

    for (size_t i = 0; i < ARRAY_LENGTH(kinds); i++) {
        struct choice choice = {sketch,
                                .chance = chance_key(seed, "fuzz.hard-guests", kinds[i].name)};
        if (!chance_hit(choice.chance, DRAW_IS_CHOSEN, 1, kinds[i].odds)) {
            continue;
        }

        struct scenario *world = sketch_load_tree(sketch);
        SIM_ASSERT(world != NULL);
        choice.world = world;
        if (world->draws_hard_guests && scale_of(world) == 1 && world->vm_count > 0) {
            change_entries(choice, &kinds[i]);
        }
        scenario_free(world);
    }
}
