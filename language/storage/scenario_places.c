/* language/storage/scenario_places.c - a row for each kind of place. */
#include "language/storage/scenario_places.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"

#include <string.h>

static const struct scenario_place nowhere = {
    .cluster = SIM_NONE, .server = {SCENARIO_NO_PART, SIM_NONE}, .lun = SIM_NONE, .disk = SIM_NONE};

/* ---- a disk of a node ---- */

static void describe_disk(const struct scenario *scenario, uint32_t index,
                          struct scenario_place *out)
{
    struct scenario_disk *disk = scenario->disks[index];
    out->name = out->medium = disk->name;
    out->kind = STORAGE_ON_DISK;
    out->server = disk->machine;
    out->disk = index;
    out->size_bytes = disk->size_bytes;
    out->taken_bytes = disk->size_bytes != QUANTITY_ABSENT ? &disk->taken_bytes : NULL;
}

static bool reaches_disk(const struct scenario *scenario, uint32_t index, uint32_t node)
{
    return scenario_same_part(scenario->disks[index]->machine,
                              (struct scenario_part){SCENARIO_NODE, node});
}

/* ---- a LUN ---- */

static void describe_lun(const struct scenario *scenario, uint32_t index,
                         struct scenario_place *out)
{
    struct scenario_lun *lun = scenario->luns[index];
    out->name = out->medium = lun->name;
    out->kind = STORAGE_ON_LUN;
    out->is_remote = true;
    out->has_one_owner = !lun->shared;
    out->server = (struct scenario_part){SCENARIO_SAN, lun->san};
    out->lun = index;
    out->mount_ns = lun->mount_ns;
    out->unmount_ns = lun->unmount_ns;
    out->disk = lun->disk;
    out->start_bytes = lun->start_bytes;
    out->size_bytes = lun->size_bytes;
    out->taken_bytes = lun->disk != SIM_NONE ? &lun->taken_bytes : NULL;
}

static bool reaches_lun(const struct scenario *scenario, uint32_t index, uint32_t node)
{
    return scenario_lists_node(&scenario->luns[index]->nodes, node);
}

/* ---- a shared volume ---- */

static void describe_volume(const struct scenario *scenario, uint32_t index,
                            struct scenario_place *out)
{
    struct scenario_volume *volume = scenario->volumes[index];
    out->size_bytes = QUANTITY_ABSENT;
    if (volume->lun != SIM_NONE) {
        describe_lun(scenario, volume->lun, out);
    } else if (volume->copies != QUANTITY_ABSENT) {
        out->medium = volume->name;
        out->server = (struct scenario_part){SCENARIO_CLUSTER, volume->cluster};
        out->size_bytes = volume->mirror_bytes > 0 ? volume->mirror_bytes : QUANTITY_ABSENT;
        out->taken_bytes =
            scenario->clusters[volume->cluster].pool.layout != NULL ? &volume->taken_bytes : NULL;
    }
    out->name = volume->name;
    out->kind = STORAGE_ON_VOLUME;
    out->holds_files = out->is_remote = true;
    out->has_one_owner = false;
    out->is_blank = volume->blank;
    out->has_image = volume->image != NULL;
    out->cluster = volume->cluster;
}

static bool reaches_volume(const struct scenario *scenario, uint32_t index, uint32_t node)
{
    const struct scenario_volume *volume = scenario->volumes[index];
    if (volume->copies != QUANTITY_ABSENT) {
        return scenario_lists_node(&scenario->clusters[volume->cluster].nodes, node);
    }
    return volume->lun != SIM_NONE && reaches_lun(scenario, volume->lun, node);
}

bool scenario_has_mirrors(const struct scenario *scenario)
{
    uint32_t i = 0;
    while (i < scenario->volume_count && scenario->volumes[i]->copies == QUANTITY_ABSENT) {
        i++;
    }
    return i < scenario->volume_count;
}

/* ---- a share of a file server ---- */

static void describe_share(const struct scenario *scenario, uint32_t index,
                           struct scenario_place *out)
{
    struct scenario_file_share *share = scenario->shares[index];
    out->name = out->medium = share->name;
    out->kind = STORAGE_ON_SHARE;
    out->holds_files = out->is_remote = true;
    out->server = (struct scenario_part){SCENARIO_SAN, share->server};
    out->disk = share->disk;
    out->start_bytes = share->start_bytes;
    out->size_bytes = share->size_bytes;
    out->taken_bytes = share->disk != SIM_NONE ? &share->taken_bytes : NULL;
}

static bool reaches_share(const struct scenario *scenario, uint32_t index, uint32_t node)
{
    return scenario->shares[index]->vms.count == 0 &&
           scenario_meeting(scenario, &scenario->nodes[node].nics,
                            &scenario->sans[scenario->shares[index]->server].portals) != SIM_NONE;
}

/* ---- file systems ---- */

uint32_t scenario_file_system_count(const struct scenario *scenario)
{
    return scenario->volume_count + scenario->share_count;
}

struct scenario_part scenario_file_system_at(const struct scenario *scenario, uint32_t number)
{
    return number < scenario->volume_count
               ? (struct scenario_part){SCENARIO_VOLUME, number}
               : (struct scenario_part){SCENARIO_SHARE, number - scenario->volume_count};
}

uint32_t scenario_file_system_number(const struct scenario *scenario, struct scenario_part part)
{
    return part.index + (part.kind == SCENARIO_SHARE ? scenario->volume_count : 0);
}

struct scenario_volume scenario_file_system(const struct scenario *scenario,
                                            struct scenario_part part)
{
    if (part.kind == SCENARIO_VOLUME) {
        return *scenario->volumes[part.index];
    }
    const struct scenario_file_share *share = scenario->shares[part.index];
    return (struct scenario_volume){.source = share->source,
                                    .has_direct_io = true,
                                    .given = share->given,
                                    .label = share->label,
                                    .free = share->free,
                                    .name = share->name,
                                    .tracks_changes = share->tracks_changes,
                                    .size_bytes = QUANTITY_ABSENT};
}

/* ---- all kinds of places ---- */

static const struct {
    /* Sets the fields of `out` that differ from `nowhere`. */
    void (*describe)(const struct scenario *scenario, uint32_t index, struct scenario_place *out);
    bool (*reaches)(const struct scenario *scenario, uint32_t index, uint32_t node);
} rows[SCENARIO_PART_KINDS] = {
    [SCENARIO_DISK] = {describe_disk, reaches_disk},
    [SCENARIO_LUN] = {describe_lun, reaches_lun},
    [SCENARIO_VOLUME] = {describe_volume, reaches_volume},
    [SCENARIO_SHARE] = {describe_share, reaches_share},
};

uint32_t scenario_place_kinds(void)
{
    uint32_t kinds = 0;
    for (uint32_t kind = 0; kind < SCENARIO_PART_KINDS; kind++) {
        kinds |= (uint32_t)(rows[kind].describe != NULL) << kind;
    }
    return kinds;
}

bool scenario_is_place(struct scenario_part part)
{
    return rows[part.kind].describe != NULL;
}

bool scenario_is_local(const char *place)
{
    return strcmp(place, SCENARIO_LOCAL) == 0;
}

struct scenario_place scenario_place(const struct scenario *scenario, struct scenario_part part)
{
    struct scenario_place place = nowhere;
    if (scenario_is_place(part)) {
        rows[part.kind].describe(scenario, part.index, &place);
    }
    return place;
}

struct scenario_place scenario_place_of(const struct scenario *scenario,
                                        const struct scenario_vm_disk *disk)
{
    return scenario_place(scenario, disk->on);
}

struct scenario_place scenario_volume_place(const struct scenario *scenario,
                                            const struct scenario_volume *volume)
{
    const struct scenario_cluster *cluster = &scenario->clusters[volume->cluster];
    uint32_t index = cluster->first_volume + (uint32_t)(volume - cluster->volumes);
    return scenario_place(scenario, (struct scenario_part){SCENARIO_VOLUME, index});
}

bool scenario_reaches(const struct scenario *scenario, uint32_t node, struct scenario_part place)
{
    return scenario_is_place(place) && rows[place.kind].reaches(scenario, place.index, node);
}
