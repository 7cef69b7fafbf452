/* search/validate/trial_load.c - keeps the disk load of guests in a trial, and adds writes that
 * reveal a stall of any disk. */
#include "search/validate/trial.h"

#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

#define LOADS_MAX      16U /* The maximum number of I/O loads of a guest. */
#define DISK_LOAD_KEYS 2 /* So many of the kept keys, at the start of their list, load the disks. */
#define WRITE_SPAN_KIB 4 /* After scaling, the added writes cover one page. */

/* Parses `text`, which must be valid YAML, into a tree. */
static struct yaml_node *parse(struct arena *arena, struct diagnostics *diagnostics,
                               const char *text)
{
    struct yaml_node *node =
        yaml_tree_read(arena, diagnostics, "(trial)", text, strlen(text), NULL);
    SIM_ASSERT(node != NULL);
    return node;
}

static bool has_ledger(const struct scenario_vm *vm, uint32_t disk)
{
    for (uint32_t i = 0; i < vm->guest.ledger_count; i++) {
        if (vm->guest.ledgers[i].disk == disk + 1) {
            return true;
        }
    }
    return false;
}

void trial_keep_load(const struct validator *v, enum trial_load load, struct arena *arena,
                     struct yaml_node *root, struct diagnostics *diagnostics)
{
    static const char *const kept_keys[] = {"io",      "ledgers", "demand",
                                            "balloon", "load",    "time-of-day"};
    const size_t first_kept = load == TRIAL_LOADED ? 0 : DISK_LOAD_KEYS;
    const long long scale = v->validation->scale;
    const long long per_hour = load == TRIAL_LOADED && scale < TRIAL_WRITE_GAP_S
                                   ? HOUR_S
                                   : HOUR_S * scale / TRIAL_WRITE_GAP_S;

    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &v->scenario->vms[i];
        struct yaml_node *node = yaml_tree_get(yaml_tree_get(root, "vms"), vm->name);
        struct yaml_node *old_guest = yaml_tree_remove(node, "guest");
        struct yaml_node *guest = parse(arena, diagnostics, "{io: []}");
        for (size_t k = first_kept; old_guest != NULL && vm->guest.machine == SCENARIO_MODEL &&
                                    k < ARRAY_LENGTH(kept_keys);
             k++) {
            struct yaml_node *value = yaml_tree_remove(old_guest, kept_keys[k]);
            if (value != NULL) {
                yaml_tree_put(guest, kept_keys[k], value->key_place, value);
            }
        }

        struct yaml_node *loads = yaml_tree_get(guest, "io");
        for (uint32_t k = 0; k < vm->disk_count && loads->child_count < LOADS_MAX; k++) {
            if (vm->disks[k].attached && (load != TRIAL_LOADED || !has_ledger(vm, k))) {
                yaml_tree_append(
                    loads,
                    parse(arena, diagnostics,
                          arena_print(arena,
                                      "{disk: %u, rate: %lld/h, writes: 100%%, span: %lldKiB}",
                                      k + 1, per_hour, WRITE_SPAN_KIB * scale)));
            }
        }
        yaml_tree_put(node, "guest", node->key_place, guest);
    }
}
