/* testbed/actions/action_volume_files.c - `put-file`, `delete-file`, `rename-file` on a shared volume. */
#include "checks/checkup/effects.h"
#include "checks/judge/judge_item.h"
#include "language/loader.h"
#include "language/rules/volume_rules.h"
#include "testbed/actions/volume_order.h"
#include "testbed/world/storage/world_volumes.h"

struct file {
    const struct yaml_node *source;
    uint32_t volume;
    const char *path, *to;
    int64_t size_bytes;
};

#define PATH_KEY                                                                                   \
    {                                                                                              \
        .name = "path", AT(file, path), .type = SCHEMA_TEXT, .required = true,                     \
        .meaning = "The file: `db/disk1.vhd`, or `C:\\ClusterStorage\\Volume1\\db\\disk1.vhd`."    \
    }

static const struct schema_key put_keys[] = {
    VOLUME_KEY(file),
    PATH_KEY,
    {.name = "size",
     AT(file, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .max = INT64_C(1) << 43,
     .required = true,
     .safe = "0B|4KiB|1MiB|20MiB",
     .meaning = "Its size."},
};
static const struct schema_key delete_keys[] = {VOLUME_KEY(file), PATH_KEY};
static const struct schema_key rename_keys[] = {
    VOLUME_KEY(file),
    PATH_KEY,
    {.name = "to",
     AT(file, to),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "Its new path on the same volume."},
};

static const struct schema_map put_map = {
    .name = "timeline.put-file",
    .bytes = sizeof(struct file),
    KEYS(put_keys),
    .meaning = "Creates a file of zeroes on a shared volume, or resizes one that is not in use.",
};
static const struct schema_map delete_map = {
    .name = "timeline.delete-file",
    .bytes = sizeof(struct file),
    KEYS(delete_keys),
    .meaning = "Deletes a file from a shared volume. It is refused while a node has the file open, "
               "or its VM is on.",
};
static const struct schema_map rename_map = {
    .name = "timeline.rename-file",
    .bytes = sizeof(struct file),
    KEYS(rename_keys),
    .meaning = "Renames a file on a shared volume. It is refused while a node has the file open, "
               "or its VM is on.",
};

static void check_path(const struct scenario *scenario, const struct file *file, const char *key,
                       const char *given, struct diagnostics *diagnostics)
{
    char path[CSV_PATH_BYTES];
    if (file->volume != SIM_NONE && given != NULL) {
        (void)volume_path_check(scenario->volumes[file->volume], given, path,
                                loader_place(file->source, key), diagnostics);
    }
}

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct file *file = action_arguments(item);
    check_path(scenario, file, "path", file->path, diagnostics);
    if (item->kind == SCENARIO_RENAME_FILE) {
        check_path(scenario, file, "to", file->to, diagnostics);
    }
}

static struct file_order order_of(const struct timeline_item *item)
{
    const enum scenario_action_kind kind = timeline_scenario_item(item)->kind;
    const struct file *file = timeline_arguments(item);
    const struct scenario_volume *volume = item->timeline->world->scenario->volumes[file->volume];
    struct file_order order = {.verb = FILE_DELETE};
    (void)volume_path_normalise(volume, file->path, order.path);
    if (kind == SCENARIO_RENAME_FILE) {
        order.verb = FILE_RENAME;
        (void)volume_path_normalise(volume, file->to, order.to);
    } else if (kind == SCENARIO_PUT_FILE) {
        order.verb = FILE_PUT;
        order.bytes = (uint64_t)file->size_bytes;
    }
    return order;
}

/* Withdraws the noted file change if the order was refused. A refusal changes nothing, so the
 * oracles keep checking the files that the order names. */
static void withdraw_if_refused(const struct timeline_item *item)
{
    if (judge_result(item->timeline->judge, item->number).outcome != OUTCOME_REFUSED) {
        return;
    }
    const struct file *file = timeline_arguments(item);
    const struct file_order order = order_of(item);
    world_withdraw_file(item->timeline->world, file->volume, order.path);
    if (order.verb == FILE_RENAME) {
        world_withdraw_file(item->timeline->world, file->volume, order.to);
    }
}

/* Notes the file change for the oracles and gives the order. The note is withdrawn if the order is
 * refused. */
static void start(struct timeline_item *item)
{
    const struct file *file = timeline_arguments(item);
    const struct file_order order = order_of(item);
    bool renames = order.verb == FILE_RENAME;
    world_note_file(item->timeline->world, file->volume, renames ? order.to : order.path,
                    renames ? order.path : NULL);
    volume_order_start(item, file->volume, order);
    withdraw_if_refused(item);
}

/* Ends the item once its order has ended, and withdraws the noted file change if the order was
 * refused. */
static void follow(struct timeline_item *item)
{
    if (!item->ended) {
        given_order_follow_item(item);
        withdraw_if_refused(item);
    }
}

/* Appends the phrase by which the report names the order: its verb, path and volume. */
static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct file *file = action_arguments(item);
    const char *verb = item->kind == SCENARIO_RENAME_FILE ? "renaming" : "deleting";
    report_add(text, "%s %s on %s", item->kind == SCENARIO_PUT_FILE ? "putting" : verb, file->path,
               scenario->volumes[file->volume]->name);
}

static const struct order_effects effects = {
    .reason = "No setting changes, and the oracle `orders` follows the files of a volume."};

#define FILE_ACTION                                                                                \
    .check = check, .start = start, .subject = subject, .common_properties = &order_properties,    \
    .wake = follow, .go_on = follow, .tell = order_tell, .effects = &effects

const struct action action_put_file = {.word = "put-file",
                                       .traits = ACTION_TAKES_SPACE | ACTION_CHANGES_FILES,
                                       .meaning = "Create or resize a file on a shared volume.",
                                       .map = &put_map,
                                       FILE_ACTION};
const struct action action_delete_file = {.word = "delete-file",
                                          .traits = ACTION_HARM_LASTS | ACTION_CHANGES_FILES,
                                          .meaning = "Delete a file from a shared volume.",
                                          .map = &delete_map,
                                          FILE_ACTION};
const struct action action_rename_file = {.word = "rename-file",
                                          .traits = ACTION_HARM_LASTS | ACTION_CHANGES_FILES,
                                          .meaning = "Rename a file on a shared volume.",
                                          .map = &rename_map,
                                          FILE_ACTION};
