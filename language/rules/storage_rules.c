#include "language/rules/storage_rules.h"

#include <stdlib.h>
#include <string.h>

#include "base/follow_on_errors.h"
#include "cluster/vms/saved_vm.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"
#include "language/part_names.h"
#include "language/rules/file_space.h"
#include "language/storage/disk_files.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "san/vhd/vhd.h"
#include "sim/assert.h"
#include "vm/guest/virtual_disk.h"

#define SPARE_BYTES     (INT64_C(64) << 20) /* the tables and the first block of a VHDX */
#define PAGE_SIZE_BYTES 4096

static void check_whole(const struct yaml_node *source, const char *key, int64_t bytes,
                        int64_t unit, const char *what, struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES];
    if (bytes != QUANTITY_ABSENT && bytes % unit != 0) {
        diagnostics_error(diagnostics, loader_place(source, key),
                          "%s: %s is not a whole number of %s", key,
                          quantity_print(QUANTITY_SIZE, bytes, size), what);
    }
}

/* ---- disks as hardware ----------------------------------------------------------------------------------------------- */

static void check_disk(const struct scenario_disk *disk, struct diagnostics *diagnostics)
{
    if (disk->space_bytes != QUANTITY_ABSENT && disk->space_bytes > disk->size_bytes) {
        diagnostics_error(diagnostics, loader_place(disk->source, "space"), "space is above size");
    }
    if (disk->atomic_bytes != QUANTITY_ABSENT && disk->atomic_bytes != 512 &&
        disk->atomic_bytes != PAGE_SIZE_BYTES) {
        diagnostics_error(diagnostics, loader_place(disk->source, "atomic"),
                          "atomic: expected 512B or 4KiB");
    }
}

/* ---- LUNs ------------------------------------------------------------------------------------------------------------- */

static int64_t left_on(const struct scenario_disk *disk)
{
    return disk->size_bytes - disk->taken_bytes;
}

static bool is_of(const struct scenario_disk *disk, enum scenario_part_kind kind, uint32_t index)
{
    return disk->machine.kind == kind && disk->machine.index == index;
}

/* Of the disks of a node the first that has room, of those of an array the one with the most; SIM_NONE where none has enough. */
static uint32_t find_room(const struct scenario *scenario, enum scenario_part_kind kind,
                          uint32_t index, int64_t bytes)
{
    uint32_t best = SIM_NONE;
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        const struct scenario_disk *disk = scenario->disks[i];
        if (is_of(disk, kind, index) && disk->size_bytes != QUANTITY_ABSENT &&
            left_on(disk) >= bytes &&
            (best == SIM_NONE ||
             (kind == SCENARIO_SAN && left_on(disk) > left_on(scenario->disks[best])))) {
            best = i;
        }
    }
    return best;
}

static bool reaches(const struct scenario *scenario, uint32_t node, const struct scenario_san *san)
{
    return scenario_meeting(scenario, &scenario->nodes[node].nics, &san->portals) != SIM_NONE;
}

/* Those that are named have to reach the array; without names, all that do see the LUN. */
static void decide_nodes(struct scenario *scenario, struct scenario_lun *lun,
                         struct diagnostics *diagnostics)
{
    const struct scenario_san *san = &scenario->sans[lun->san];
    bool named = yaml_tree_get(lun->source, "nodes") != NULL;
    for (uint32_t i = 0; i < lun->nodes.count; i++) {
        if (!reaches(scenario, lun->nodes.items[i].index, san)) {
            diagnostics_unconnected(diagnostics, loader_place(lun->source, "nodes"),
                                    "'%s' has no NIC on a network that '%s' has portals on",
                                    scenario->nodes[lun->nodes.items[i].index].name, san->name);
        }
    }
    if (named || lun->vms.count > 0) {
        return;
    }
    lun->nodes.items =
        arena_alloc(&scenario->arena, scenario->node_count * sizeof *lun->nodes.items);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (reaches(scenario, i, san)) {
            lun->nodes.items[lun->nodes.count++] = (struct scenario_part){SCENARIO_NODE, i};
        }
    }
}

static void check_initiators(const struct scenario *scenario, const struct scenario_lun *lun,
                             struct diagnostics *diagnostics)
{
    const struct scenario_san *san = &scenario->sans[lun->san];
    if (lun->vms.count > 0 && lun->nodes.count > 0) {
        diagnostics_error(diagnostics, loader_place(lun->source, "nodes"),
                          "a LUN is presented either to 'nodes' or to 'vms'");
    }
    for (uint32_t i = 0; i < lun->vms.count; i++) {
        const struct scenario_vm *vm = &scenario->vms[lun->vms.items[i].index];
        if (vm->guest.machine != SCENARIO_PC) {
            diagnostics_error(
                diagnostics, loader_place(lun->source, "vms"),
                "'%s' has a model guest, which has no iSCSI initiator; give it an 'image'",
                vm->name);
        } else if (scenario_meeting(scenario, &vm->nics, &san->portals) == SIM_NONE) {
            diagnostics_unconnected(diagnostics, loader_place(lun->source, "vms"),
                                    "'%s' has no NIC on a network that '%s' has portals on",
                                    vm->name, san->name);
        }
    }
}

/* A LUN or a share. */
struct portion {
    const struct yaml_node *source;
    const char *name;
    uint32_t san;
    int64_t size_bytes;
};

/* Returns the disk of its array that it lies on, or SIM_NONE after an error. */
static uint32_t cut_portion(struct scenario *scenario, struct portion portion, int64_t *start_bytes,
                            struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES];
    if (portion.size_bytes == QUANTITY_ABSENT) {
        return SIM_NONE; /* reported */
    }
    uint32_t disk = find_room(scenario, SCENARIO_SAN, portion.san, portion.size_bytes);
    if (disk == SIM_NONE) {
        diagnostics_error(diagnostics, loader_place(portion.source, "size"),
                          "'%s' needs %s, and no disk of '%s' has that much free (for thin "
                          "provisioning write {size: 10TiB, space: 1TiB})",
                          portion.name, quantity_print(QUANTITY_SIZE, portion.size_bytes, size),
                          scenario->sans[portion.san].name);
        return SIM_NONE;
    }
    *start_bytes = scenario->disks[disk]->taken_bytes;
    scenario->disks[disk]->taken_bytes += portion.size_bytes;
    return disk;
}

static void place_portions(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        struct scenario_lun *lun = scenario->luns[i];
        const struct portion portion = {lun->source, lun->name, lun->san, lun->size_bytes};
        decide_nodes(scenario, lun, diagnostics);
        check_initiators(scenario, lun, diagnostics);
        lun->disk = cut_portion(scenario, portion, &lun->start_bytes, diagnostics);
    }
    for (uint32_t i = 0; i < scenario->share_count; i++) {
        struct scenario_file_share *share = scenario->shares[i];
        const struct portion portion = {share->source, share->name, share->server,
                                        share->size_bytes};
        share->disk = cut_portion(scenario, portion, &share->start_bytes, diagnostics);
    }
}

/* ---- where disks of VMs lie ---------------------------------------------------------------------------------------------- */

bool storage_check_place(const struct scenario *scenario, const struct yaml_node *source,
                         const char *key, const char *place, struct diagnostics *diagnostics)
{
    if (scenario_is_place(scenario_find(scenario, place)) || scenario_is_local(place)) {
        return true;
    }
    char hint[DIAGNOSTICS_QUOTE_BYTES], quoted[DIAGNOSTICS_QUOTE_BYTES];
    struct nearest_word nearest;
    nearest_word_init(&nearest, place);
    nearest_word_offer(&nearest, SCENARIO_LOCAL);
    part_names_offer(scenario, scenario_place_kinds(), 0, &nearest);
    part_names_next_is_unknown(scenario, place, diagnostics);
    diagnostics_error(
        diagnostics, loader_place(source, key),
        "%s: there is no disk, LUN, volume or share %s; expected 'local' or a name like "
        "'node1/disk1' or 'array/vms'%s",
        key, diagnostics_quote(place, quoted), nearest_word_hint(&nearest, hint));
    return false;
}

/* Whether so much is left where the disk is to lie. */
static bool has_room(const struct scenario_vm *vm, const struct scenario_vm_disk *disk,
                     const char *on, int64_t left, struct diagnostics *diagnostics)
{
    if (left >= disk->takes_bytes) {
        return true;
    }
    char size[QUANTITY_TEXT_BYTES], there[QUANTITY_TEXT_BYTES];
    /* Rounded, sizes that are close would look the same. */
    const char *(*print)(enum quantity_kind, int64_t, char *) =
        left < disk->takes_bytes - disk->takes_bytes / 10 ? quantity_print_rounded : quantity_print;
    bool grows = scenario_as_grows(disk->as);
    bool could_grow =
        !grows && disk->as != SCENARIO_AS_WHOLE && left > SPARE_BYTES + disk->used_bytes;
    diagnostics_error(diagnostics,
                      loader_place(disk->source, grows && disk->used_bytes > 0 ? "used" : "size"),
                      "'%s' needs %s%s of '%s', which has %s left%s", vm->name,
                      print(QUANTITY_SIZE, disk->takes_bytes, size),
                      disk->grown_bytes > 0         ? " for a disk that is resized"
                      : disk->as >= SCENARIO_AS_VHD ? " for a VHD with its metadata"
                                                    : "",
                      on, print(QUANTITY_SIZE, left, there),
                      could_grow ? "; with 'as: vhdx' it grows as it is used" : "");
    return false;
}

/* Decides how much it takes of a place that has `whole` bytes, of which `left` are free. False after an error. */
static bool measure(const struct scenario_vm *vm, struct scenario_vm_disk *disk, const char *on,
                    int64_t whole, int64_t left, struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES];
    if (disk->as == SCENARIO_AS_WHOLE && left < whole) {
        diagnostics_error(diagnostics, loader_place(disk->source, "place"),
                          "'%s' cannot have all of '%s': other disks lie there", vm->name, on);
        return false;
    }
    if (disk->as == SCENARIO_AS_WHOLE && disk->size_bytes != QUANTITY_ABSENT &&
        disk->size_bytes != whole) {
        diagnostics_error(diagnostics, loader_place(disk->source, "size"),
                          "a pass-through disk is as large as '%s', %s", on,
                          quantity_print(QUANTITY_SIZE, whole, size));
        return false;
    }
    disk->size_bytes = disk->as == SCENARIO_AS_WHOLE ? whole : disk->size_bytes;
    disk->takes_bytes = file_space_taken(disk, left);
    return has_room(vm, disk, on, left, diagnostics);
}

bool storage_sees(const struct scenario_lun *lun, uint32_t node)
{
    for (uint32_t i = 0; i < lun->nodes.count; i++) {
        if (lun->nodes.items[i].index == node) {
            return true;
        }
    }
    return false;
}

static bool check_reach(const struct scenario *scenario, const struct scenario_vm *vm,
                        const struct scenario_vm_disk *disk, bool reached, const char *on,
                        struct diagnostics *diagnostics)
{
    /* A disk that is added later may lie on a node that the VM migrates to first. */
    if (disk->bus == SCENARIO_SCSI && !disk->attached && vm->cluster == SIM_NONE) {
        for (uint32_t i = 0; i < scenario->disk_count && !reached; i++) {
            reached = scenario->disks[i]->machine.kind == SCENARIO_NODE &&
                      strcmp(scenario->disks[i]->name, on) == 0;
        }
    }
    if (!reached) {
        diagnostics_unconnected(diagnostics, loader_place(disk->source, "place"),
                                "'%s' starts on '%s', which does not reach '%s'", vm->name,
                                scenario->nodes[vm->node].name, on);
    }
    return reached;
}

/* A range of the blocks of a disk or a LUN. */
static void take_range(const struct scenario *scenario, const struct scenario_vm *vm,
                       struct scenario_vm_disk *disk, struct scenario_part part,
                       struct diagnostics *diagnostics)
{
    const struct scenario_place place = scenario_place(scenario, part);
    if (!place.is_remote && place.server.kind != SCENARIO_NODE) {
        diagnostics_error(diagnostics, loader_place(disk->source, "place"),
                          "'%s' is inside an array; nodes see only its LUNs", place.name);
        return;
    }
    if (!place.is_remote && scenario->disks[place.disk]->is_pooled) {
        diagnostics_error(diagnostics, loader_place(disk->source, "place"),
                          "'%s' is in a pool; put the disk on a volume with `mirror`", place.name);
        return;
    }
    if (place.taken_bytes == NULL ||
        !check_reach(scenario, vm, disk, scenario_reaches(scenario, vm->node, part), place.name,
                     diagnostics) ||
        !measure(vm, disk, place.name, place.size_bytes, scenario_place_left(place), diagnostics)) {
        return;
    }
    disk->on = part;
    disk->start_bytes = place.start_bytes + *place.taken_bytes;
    *place.taken_bytes += disk->takes_bytes;
}

/* For a disk on a shared volume that does not say `as`: the name of its parent or file decides, or
 * else its size. */
static enum scenario_disk_as usual_file(const struct scenario_vm_disk *disk)
{
    const char *name = disk->parent != NULL ? disk->parent : disk->file;
    enum vhd_format format = VHD_FORMAT_VHD;
    (void)vhd_format_of_name(name != NULL ? name : "", &format);
    if (format == VHD_FORMAT_VHDX || disk->size_bytes > VHD_BYTES_MAX) {
        return disk->parent != NULL ? SCENARIO_AS_VHDX : SCENARIO_AS_FIXED_VHDX;
    }
    return disk->parent != NULL ? SCENARIO_AS_VHD : SCENARIO_AS_FIXED_VHD;
}

/* Returns whether the VM may use a place of a cluster. It need not be a role of that cluster. */
static bool may_use(const struct scenario *scenario, const struct scenario_vm *vm,
                    struct scenario_place place)
{
    return vm->cluster == place.cluster ||
           (vm->node != SIM_NONE && scenario->nodes[vm->node].cluster == place.cluster);
}

/* A dynamic VHD takes its space as it grows, so its place can run full. */
static void take_file(struct scenario *scenario, const struct scenario_vm *vm,
                      struct scenario_vm_disk *disk, struct scenario_part part,
                      struct diagnostics *diagnostics)
{
    const struct scenario_place place = scenario_place(scenario, part);
    if (place.cluster != SIM_NONE && !may_use(scenario, vm, place)) {
        diagnostics_error(diagnostics, loader_place(disk->source, "place"),
                          "'%s' is for the VMs on the nodes of its cluster; give '%s' such a "
                          "`node`, or `cluster: %s`",
                          place.name, vm->name, scenario->clusters[place.cluster].name);
        return;
    }
    if (disk->as == SCENARIO_AS_WHOLE || disk->size_bytes > VHDX_BYTES_MAX) {
        diagnostics_error(diagnostics, loader_place(disk->source, "place"),
                          "a disk on a %s is a VHD or VHDX file of at most 64TiB; a "
                          "pass-through disk, or a larger one, needs a LUN",
                          scenario_part_kind_name(part.kind));
        return;
    }

    if (disk->as == SCENARIO_AS_PART) {
        disk->as = usual_file(disk);
    }
    /* What an image holds already is known only when it is read. */
    disk->takes_bytes =
        scenario_as_is_fixed(disk->as) && !place.has_image ? file_space_at_first(disk) : 0;
    if (place.taken_bytes == NULL ||
        !check_reach(scenario, vm, disk, scenario_reaches(scenario, vm->node, part), place.medium,
                     diagnostics) ||
        !has_room(vm, disk, place.name, scenario_place_left(place), diagnostics)) {
        return;
    }
    disk->on = part;
    disk->start_bytes = place.start_bytes;
    disk->path = arena_print(&scenario->arena, "%s.%s", disk->name, disk_file_suffix(disk));
    *place.taken_bytes += disk->takes_bytes;
}

void storage_place_disk(struct scenario *scenario, const struct scenario_vm *vm,
                        struct scenario_vm_disk *disk, struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES];
    struct scenario_part part = scenario_find(scenario, disk->place);
    if (scenario_is_local(disk->place)) {
        part.kind = SCENARIO_DISK;
        part.index = find_room(scenario, SCENARIO_NODE, vm->node, file_space_whole(disk));
        if (part.index == SIM_NONE) {
            part.index = find_room(scenario, SCENARIO_NODE, vm->node, file_space_least(disk));
        }
        if (part.index == SIM_NONE) {
            diagnostics_error(diagnostics, loader_place(disk->source, "size"),
                              "'%s' needs a disk of %s, and no disk of '%s' has room for it",
                              vm->name,
                              quantity_print(QUANTITY_SIZE, scenario_disk_largest(disk), size),
                              scenario->nodes[vm->node].name);
            return;
        }
    }
    if (scenario_is_place(part) && scenario_place(scenario, part).size_bytes == QUANTITY_ABSENT) {
        return; /* its size was refused, and that is reported */
    }
    if (scenario_place(scenario, part).holds_files) {
        take_file(scenario, vm, disk, part, diagnostics);
    } else if (scenario_is_place(part)) {
        take_range(scenario, vm, disk, part, diagnostics);
    } else {
        (void)storage_check_place(scenario, disk->source, "place", disk->place, diagnostics);
    }
}

/* Of a pass-through disk the size follows from its place. */
static bool has_size(const struct scenario_vm_disk *disk, struct diagnostics *diagnostics)
{
    bool is_given = disk->size_bytes != QUANTITY_ABSENT;
    if (disk->as == SCENARIO_AS_WHOLE && scenario_is_local(disk->place)) {
        diagnostics_error(diagnostics, loader_place(disk->source, "as"),
                          "a pass-through disk needs a place: the name of a disk or a LUN");
        return false;
    }
    if (!is_given && disk->as != SCENARIO_AS_WHOLE && yaml_tree_get(disk->source, "size") == NULL &&
        disk->source->kind == YAML_NODE_MAPPING) {
        diagnostics_error(diagnostics, disk->source->place, "'size' is missing");
    }
    const char *obstacle = is_given ? disk_file_obstacle(disk->as, disk->size_bytes) : NULL;
    if (obstacle != NULL) {
        diagnostics_error(diagnostics, loader_place(disk->source, "size"), "%s", obstacle);
        return false;
    }
    return is_given || disk->as == SCENARIO_AS_WHOLE;
}

static void place_disks(struct scenario *scenario, struct scenario_vm *vm,
                        struct diagnostics *diagnostics)
{
    if (vm->disk_count > VM_DISKS_MAX) {
        diagnostics_error(diagnostics, loader_place(vm->source, "disks"),
                          "disks: more than a VM may have (%u)", VM_DISKS_MAX);
        vm->disk_count = VM_DISKS_MAX;
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        struct scenario_vm_disk *disk = &vm->disks[i];
        disk->name = arena_print(&scenario->arena, "%s/disk%u", vm->name, i + 1);
        disk->on = (struct scenario_part){SCENARIO_NO_PART, SIM_NONE};
        if (disk->source == NULL && diagnostics_count(diagnostics) == 0) {
            diagnostics_error(diagnostics, loader_place(vm->source, "disks"),
                              "disks: nothing is given for disk %u; expected a size or a map",
                              i + 1);
        }
        if (disk->source != NULL && has_size(disk, diagnostics) && disk->place != NULL &&
            vm->node != SIM_NONE) {
            storage_place_disk(scenario, vm, disk, diagnostics); /* else it is reported */
        }
    }
}

bool storage_place_saved(struct scenario *scenario, struct scenario_vm_disk *saved,
                         const struct scenario_vm_disk *beside)
{
    const struct scenario_place place = scenario_place_of(scenario, beside);
    bool is_file = place.holds_files;
    if (!place.is_remote || (!is_file && scenario_place_left(place) < saved->size_bytes)) {
        return false;
    }
    saved->on = beside->on;
    saved->start_bytes = place.start_bytes + (is_file ? 0 : *place.taken_bytes);
    saved->path = is_file ? arena_print(&scenario->arena, "%s.bin", saved->name) : NULL;
    *place.taken_bytes += is_file ? 0 : saved->size_bytes;
    return true;
}

/* A VM is saved to a LUN where it has a disk, if there is room behind all disks. One that is saved
 * with its host can also use a disk of that, and leaves half of the room to what comes later. */
static void place_saved(struct scenario *scenario, struct scenario_vm *vm)
{
    vm->saved =
        (struct scenario_vm_disk){.name = arena_print(&scenario->arena, "%s/saved", vm->name)};
    if (vm->memory_bytes == QUANTITY_ABSENT) {
        return;
    }
    vm->saved.size_bytes = (int64_t)saved_vm_area_bytes((uint64_t)vm->memory_bytes);
    vm->saved.takes_bytes = vm->saved.size_bytes;
    for (uint32_t i = 0; i < vm->disk_count && !scenario_disk_is_placed(&vm->saved); i++) {
        (void)storage_place_saved(scenario, &vm->saved, &vm->disks[i]);
    }
    if (!scenario_disk_is_placed(&vm->saved) && vm->cluster == SIM_NONE &&
        vm->stop_action == VMS_STOP_SAVE) {
        uint32_t disk = find_room(scenario, SCENARIO_NODE, vm->node, 2 * vm->saved.size_bytes);
        if (disk != SIM_NONE) {
            vm->saved.on = (struct scenario_part){SCENARIO_DISK, disk};
            vm->saved.start_bytes = scenario->disks[disk]->taken_bytes;
            scenario->disks[disk]->taken_bytes += vm->saved.size_bytes;
        }
    }
}

int64_t scenario_state_file_bytes(const struct scenario *scenario, const struct scenario_vm *vm)
{
    bool holds = vm->state_file == SCENARIO_STATE_ALWAYS ||
                 (vm->state_file == SCENARIO_STATE_IF_SAVED && vm->stop_action == VMS_STOP_SAVE);
    return holds && scenario_place_of(scenario, &vm->saved).holds_files ? vm->startup_bytes : 0;
}

/* Whoever owns a LUN has all its VMs. */
static void check_owners(const struct scenario *scenario, uint32_t index,
                         struct diagnostics *diagnostics)
{
    const struct scenario_vm *first = NULL;
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario) && !scenario->luns[index]->shared;
         i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        uint32_t j = 0;
        while (j < vm->disk_count && scenario_place_of(scenario, &vm->disks[j]).lun != index) {
            j++;
        }
        if (j == vm->disk_count || vm->node == SIM_NONE) {
            continue;
        }
        first = first != NULL ? first : vm;
        if (vm->node != first->node) {
            diagnostics_error(diagnostics, loader_place(vm->disks[j].source, "place"),
                              "'%s' belongs to one node at a time, and '%s' is on '%s' while '%s' "
                              "is on '%s'; give the LUN `shared: true`, or each VM its own",
                              scenario->luns[index]->name, first->name,
                              scenario->nodes[first->node].name, vm->name,
                              scenario->nodes[vm->node].name);
            return;
        }
    }
}

uint32_t *storage_companies(const struct scenario *scenario)
{
    uint32_t *companies = calloc(scenario_site_vm_count(scenario) + 1, sizeof *companies);
    uint32_t *lowest = calloc(scenario->lun_count + 1, sizeof *lowest);
    bool more = scenario->lun_count > 0;
    SIM_ASSERT(companies != NULL && lowest != NULL);
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        companies[i] = i;
    }
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        lowest[i] = SIM_NONE;
    }
    while (more) { /* the lowest number spreads until nothing changes any more */
        more = false;
        for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
            for (uint32_t j = 0; j < scenario_site_vm(scenario, i)->disk_count; j++) {
                const struct scenario_place place =
                    scenario_place_of(scenario, &scenario_site_vm(scenario, i)->disks[j]);
                uint32_t lun = place.lun;
                if (!place.has_one_owner || lowest[lun] == companies[i]) {
                    continue;
                }
                uint32_t least = lowest[lun] < companies[i] ? lowest[lun] : companies[i];
                lowest[lun] = companies[i] = least;
                more = true;
            }
        }
    }
    free(lowest);
    return companies;
}

const struct scenario_vm_disk *storage_out_of_reach(const struct scenario *scenario, uint32_t vm,
                                                    uint32_t node)
{
    const struct scenario_vm *of = scenario_vm_on(scenario, vm, node);
    for (uint32_t i = 0; i < of->disk_count; i++) {
        const struct scenario_vm_disk *disk = &of->disks[i];
        if (scenario_disk_is_placed(disk) && !scenario_reaches(scenario, node, disk->on) &&
            !scenario_disk_changes(of, i)) {
            return disk;
        }
    }
    return NULL;
}

/* ---- what guests do with them ------------------------------------------------------------------------------------------------ */

/* Bytes from `start` on fit onto the VM's disk of that number. */
static void check_range(const struct scenario_vm *vm, const struct yaml_node *source, int64_t disk,
                        int64_t start, int64_t bytes, struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES], there[QUANTITY_TEXT_BYTES];
    if (disk == QUANTITY_ABSENT) {
        return;
    }
    if (disk > vm->disk_count) {
        diagnostics_error(diagnostics, loader_place(source, "disk"), "'%s' has no disk %d",
                          vm->name, (int)disk);
        return;
    }
    int64_t has = scenario_disk_largest(&vm->disks[disk - 1]);
    if (has != QUANTITY_ABSENT && (start > has || bytes > has - start)) {
        diagnostics_error(diagnostics, loader_place(source, "start"),
                          "it uses disk %d of '%s' up to %s, and that has %s", (int)disk, vm->name,
                          quantity_print(QUANTITY_SIZE, start + bytes, size),
                          quantity_print(QUANTITY_SIZE, has, there));
    }
}

static void check_io(const struct scenario_vm *vm, const struct scenario_io *io,
                     struct diagnostics *diagnostics)
{
    if (io->size_bytes == QUANTITY_ABSENT || io->start_bytes == QUANTITY_ABSENT) {
        return;
    }
    bool has_align = io->align_bytes != QUANTITY_ABSENT;
    check_whole(io->source, "size", io->size_bytes, 512, "sectors of 512B", diagnostics);
    check_whole(io->source, "align", io->align_bytes, 512, "sectors of 512B", diagnostics);
    check_whole(io->source, "start", io->start_bytes, has_align ? io->align_bytes : io->size_bytes,
                has_align ? "steps of 'align'" : "requests", diagnostics);
    int64_t span = io->span_bytes == QUANTITY_ABSENT ? io->size_bytes : io->span_bytes;
    if (span < io->size_bytes) {
        diagnostics_error(diagnostics, loader_place(io->source, "span"),
                          "span: less than a request");
    }
    check_range(vm, io->source, io->disk, io->start_bytes, span, diagnostics);
}

static void check_ledger(const struct scenario_vm *vm, const struct scenario_ledger *ledger,
                         struct diagnostics *diagnostics)
{
    if (ledger->records == QUANTITY_ABSENT || ledger->start_bytes == QUANTITY_ABSENT) {
        return;
    }
    check_whole(ledger->source, "start", ledger->start_bytes, PAGE_SIZE_BYTES, "pages of 4KiB",
                diagnostics);
    check_range(vm, ledger->source, ledger->disk, ledger->start_bytes,
                ledger->records * PAGE_SIZE_BYTES, diagnostics);
}

/* `filled` counts the initial data on each disk of a machine. */
static void check_used(const struct scenario *scenario, const struct scenario_vm *vm,
                       uint32_t number, int64_t *filled, struct diagnostics *diagnostics)
{
    const struct scenario_vm_disk *disk = &vm->disks[number];
    struct source_place place = loader_place(disk->source, "used");
    if (disk->used_bytes <= 0 || !scenario_disk_is_placed(disk)) {
        return;
    }
    const struct scenario_place on = scenario_place_of(scenario, disk);
    const struct scenario_disk *under = on.disk != SIM_NONE ? scenario->disks[on.disk] : NULL;
    if (under != NULL) {
        filled[on.disk] += disk->used_bytes;
    }
    if (disk->used_bytes > disk->size_bytes) {
        diagnostics_error(diagnostics, place, "used is above size");
        return;
    }
    if (on.is_blank) {
        diagnostics_error(diagnostics, place, "'%s' is blank, so it holds no 'used' data", on.name);
    } else if (under != NULL && under->space_bytes != QUANTITY_ABSENT &&
               filled[on.disk] > under->space_bytes) {
        diagnostics_error(diagnostics, place, "the 'used' data on '%s' exceed its space",
                          under->name);
    }
    for (uint32_t i = 0; i < vm->guest.ledger_count; i++) {
        const struct scenario_ledger *ledger = &vm->guest.ledgers[i];
        if (ledger->disk == number + 1 && ledger->records > 0 &&
            ledger->start_bytes < disk->size_bytes &&
            ledger->start_bytes + ledger->records * PAGE_SIZE_BYTES >
                disk->size_bytes - disk->used_bytes) {
            diagnostics_error(
                diagnostics, place,
                "the 'used' data lie at the end of the disk, and reach into a ledger");
        }
    }
}

void storage_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    int64_t *filled = arena_alloc(&scenario->arena, scenario->disk_count * sizeof *filled);
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        check_disk(scenario->disks[i], diagnostics);
    }
    place_portions(scenario, diagnostics);
    file_space_share_out(scenario);
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        struct scenario_vm *vm = scenario_site_vm(scenario, i);
        place_disks(scenario, vm, diagnostics);
        for (uint32_t j = 0; j < vm->disk_count; j++) {
            check_used(scenario, vm, j, filled, diagnostics);
        }
        for (uint32_t j = 0; j < vm->guest.io_count; j++) {
            check_io(vm, &vm->guest.io[j], diagnostics);
        }
        for (uint32_t j = 0; j < vm->guest.ledger_count; j++) {
            check_ledger(vm, &vm->guest.ledgers[j], diagnostics);
        }
    }
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        place_saved(scenario, scenario_site_vm(scenario, i));
    }
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        check_owners(scenario, i, diagnostics);
    }
}
