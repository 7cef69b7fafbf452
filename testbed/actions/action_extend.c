/* testbed/actions/action_extend.c - `extend-volume` and `add-space`: add storage capacity while
 * VMs run. */
#include "language/loader.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "testbed/actions/order_effects.h"
#include "testbed/actions/volume_order.h"

struct extension {
    const struct yaml_node *source;
    uint32_t volume, disk;
    int64_t size_bytes;
};

/* ---- extend-volume ---- */

static const struct schema_key volume_keys[] = {
    VOLUME_KEY(extension),
    {.name = "size",
     AT(extension, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = MIB,
     .max = 64 * TIB,
     .derived = "the size of its LUN",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Its new size. A volume never shrinks."},
};
static const struct schema_map volume_map = {
    .name = "timeline.extend-volume",
    .bytes = sizeof(struct extension),
    KEYS(volume_keys),
    .shorthand = "volume",
    .meaning =
        "Grows the file system of a shared volume that is smaller than its LUN, or is a mirror.",
};

/* Reserves space in the pool for the largest size to which a mirrored volume is extended. */
static void reserve_volume(struct scenario *scenario, struct scenario_item *item,
                           struct diagnostics *diagnostics)
{
    const struct extension *extension = action_arguments(item);
    struct scenario_volume *volume =
        extension->volume != SIM_NONE ? scenario->volumes[extension->volume] : NULL;
    if (volume == NULL || volume->copies == QUANTITY_ABSENT) {
        return;
    }
    if (volume->blank || extension->size_bytes == QUANTITY_ABSENT) {
        diagnostics_error(diagnostics, loader_place(extension->source, "volume"),
                          volume->blank ? "'%s' is a blank mirror, which cannot be extended"
                                        : "'%s' is a mirror; give its new `size`",
                          volume->name);
    } else if (extension->size_bytes > volume->mirror_bytes) {
        volume->mirror_bytes =
            extension->size_bytes +
            ((RT_PAGE_BYTES - (extension->size_bytes % RT_PAGE_BYTES)) % RT_PAGE_BYTES);
    }
}

/* Rejects an `extend-volume` if the volume already fills its LUN, or if the new size is no larger
 * or does not fit. */
static void check_volume(struct scenario *scenario, struct scenario_item *item,
                         struct diagnostics *diagnostics)
{
    const struct extension *extension = action_arguments(item);
    char size[QUANTITY_TEXT_BYTES];
    if (extension->volume == SIM_NONE) {
        return;
    }
    const struct scenario_volume *volume = scenario->volumes[extension->volume];
    const struct scenario_place place = scenario_volume_place(scenario, volume);
    if (place.size_bytes == QUANTITY_ABSENT) {
        return;
    }
    if (volume->size_bytes == QUANTITY_ABSENT && volume->image == NULL) {
        diagnostics_error(diagnostics, loader_place(extension->source, "volume"),
                          "'%s' fills its LUN from the start; give the volume a smaller `size`",
                          volume->name);
    } else if (extension->size_bytes != QUANTITY_ABSENT &&
               (extension->size_bytes > place.size_bytes ||
                extension->size_bytes <= volume->size_bytes)) {
        diagnostics_error(diagnostics, loader_place(extension->source, "size"),
                          "the new size must be more than the old one, and at most the %s of '%s'",
                          quantity_print(QUANTITY_SIZE, place.size_bytes, size), place.medium);
    }
}

/* Starts `extend-volume`. Without a `size`, the volume grows to fill its medium. */
static void start_volume(struct timeline_item *item)
{
    const struct extension *extension = timeline_arguments(item);
    const struct scenario *scenario = item->timeline->world->scenario;
    int64_t bytes =
        extension->size_bytes != QUANTITY_ABSENT
            ? extension->size_bytes
            : scenario_volume_place(scenario, scenario->volumes[extension->volume]).size_bytes;
    volume_order_start(item, extension->volume,
                       (struct file_order){.verb = FILE_EXTEND_VOLUME, .bytes = (uint64_t)bytes});
}

static void volume_subject(struct report_text *text, const struct scenario *scenario,
                           const struct scenario_item *item)
{
    const struct extension *extension = action_arguments(item);
    report_add(text, "extending %s", scenario->volumes[extension->volume]->name);
}

const struct action action_extend_volume = {
    .word = "extend-volume",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Grow a shared volume.",
    .map = &volume_map,
    .create = reserve_volume,
    .check = check_volume,
    .start = start_volume,
    .subject = volume_subject,
    CLUSTER_ORDER_ACTION,
    .effects = &effects_of_extend_volume,
};

/* ---- add-space ---- */

static const struct schema_key space_keys[] = {
    {.name = "disk",
     AT(extension, disk),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_DISK),
     .required = true,
     .meaning = "A thin disk, as in `array/disk1`."},
    {.name = "size",
     AT(extension, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = MIB,
     .max = 64 * TIB,
     .required = true,
     .meaning = "How much is added to its `space`."},
};
static const struct schema_map space_map = {
    .name = "timeline.add-space",
    .bytes = sizeof(struct extension),
    KEYS(space_keys),
    .meaning = "Adds physical capacity to a thinly provisioned disk. Its `size` stays the same.",
};

/* Rejects an `add-space` for a disk that is not thinly provisioned. */
static void check_space(struct scenario *scenario, struct scenario_item *item,
                        struct diagnostics *diagnostics)
{
    const struct extension *extension = action_arguments(item);
    if (extension->disk != SIM_NONE &&
        scenario->disks[extension->disk]->space_bytes == QUANTITY_ABSENT) {
        diagnostics_error(diagnostics, loader_place(extension->source, "disk"),
                          "'%s' is not thin: it has no `space` that is less than its size",
                          scenario->disks[extension->disk]->name);
    }
}

static void start_space(struct timeline_item *item)
{
    const struct extension *extension = timeline_arguments(item);
    disk_add_space(item->timeline->world->disks[extension->disk].disk,
                   (uint64_t)extension->size_bytes / DISK_SECTOR_BYTES);
    order_succeed(item);
}

static void space_subject(struct report_text *text, const struct scenario *scenario,
                          const struct scenario_item *item)
{
    const struct extension *extension = action_arguments(item);
    report_add(text, "adding space to %s", scenario->disks[extension->disk]->name);
}

const struct action action_add_space = {
    .word = "add-space",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Add capacity to a thin disk.",
    .map = &space_map,
    .is_only_simulated = true,
    .check = check_space,
    .start = start_space,
    .subject = space_subject,
    ORDER_ACTION,
    .effects = NO_EFFECTS("It changes the simulated disk, not what node software keeps."),
};
