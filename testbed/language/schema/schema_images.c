/* testbed/language/schema/schema_images.c - rows of the schema: images, and the services of their guests. */
#include "testbed/language/scenario_images.h"
#include "testbed/language/schema_maps.h"

static const struct schema_key package_keys[] = {
    {.name = "package",
     AT(scenario_word, text),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "Its name, or `NAME=VERSION`."},
};
static const struct schema_map package_map = {
    .name = "images.NAME.debian",
    .bytes = sizeof(struct scenario_word),
    KEYS(package_keys),
    .shorthand = "package",
    .meaning = "A package of Debian 12.",
};

static const struct schema_key file_keys[] = {
    {.name = "from",
     AT(scenario_image_file, from),
     .type = SCHEMA_PATH,
     .required = true,
     .meaning = "A file or a folder, relative to the scenario."},
    {.name = "to",
     AT(scenario_image_file, to),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "Its absolute path in the guest. It hides what the image has there."},
};
static const struct schema_map file_map = {
    .name = "images.NAME.files",
    .bytes = sizeof(struct scenario_image_file),
    KEYS(file_keys),
    .meaning = "A file or a folder of your own. It belongs to root, and everybody may read it.",
};

static const struct schema_group image_groups[] = {
    {.what = "a source",
     .required = true,
     .exclusive = true,
     .stored = true,
     .offset = offsetof(struct scenario_image, kind)}};
static const struct schema_key image_keys[] = {
    {.name = "debian",
     LIST_AT(scenario_image, packages, package_count),
     .type = SCHEMA_MAP_LIST,
     .map = &package_map,
     .group = 1,
     .group_value = SCENARIO_DEBIAN,
     .meaning = "Packages that are installed on Debian's essential ones."},
    {.name = "oci",
     AT(scenario_image, oci),
     .type = SCHEMA_PATH,
     .group = 1,
     .group_value = SCENARIO_OCI,
     .meaning = "An OCI archive or layout, or what `docker save` wrote."},
    {.name = "folder",
     AT(scenario_image, folder),
     .type = SCHEMA_PATH,
     .group = 1,
     .group_value = SCENARIO_FOLDER,
     .meaning = "A folder that becomes the root."},
    {.name = "files",
     LIST_AT(scenario_image, files, file_count),
     .type = SCHEMA_MAP_LIST,
     .map = &file_map,
     .meaning = "Further files."},
    {.name = "digest",
     AT(scenario_image, digest),
     .type = SCHEMA_TEXT,
     .derived = "any",
     .meaning = "What `orrery image` printed for it. The report says so if it has changed. "
                "`orrery fuzz` writes it into findings."},
    {.name = "resume",
     AT(scenario_image, resumes),
     .type = SCHEMA_FLAG,
     .derived = "true without `digest`",
     .meaning = "Boots resume a saved kernel instead of running in full."},
};
const struct schema_map schema_image = {
    .name = "images.NAME",
    .bytes = sizeof(struct scenario_image),
    KEYS(image_keys),
    GROUPS(image_groups),
    .name_offset = offsetof(struct scenario_image, name),
    .meaning = "A read-only root for guests, which `orrery image` builds (docs/software.md).",
};

static const struct schema_key program_keys[] = {
    {.name = "run",
     AT(scenario_program, run),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "The command, which has to stay in the foreground."},
    {.name = "setup",
     AT(scenario_program, setup),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .meaning = "A command that runs before the first start, and at each boot until it has "
                "succeeded. What it wrote is synced."},
    {.name = "ready",
     AT(scenario_program, ready),
     .type = SCHEMA_TEXT,
     .derived = "it is ready when it has run for 100 ms",
     .meaning = "A command that is tried after each start until it succeeds."},
    {.name = "user",
     AT(scenario_program, user),
     .type = SCHEMA_TEXT,
     .derived = "root",
     .meaning = "Who runs the three commands: a user of the image, or a number."},
    {.name = "may-crash",
     AT(scenario_program, may_crash),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .meaning =
         "It may die of a signal that no fault sent. Otherwise that fails the oracle `services`."},
};
const struct schema_map schema_program = {
    .name = "guest.services.NAME",
    .bytes = sizeof(struct scenario_program),
    KEYS(program_keys),
    .shorthand = "run",
    .name_offset = offsetof(struct scenario_program, name),
    .meaning = "A service of a guest with an image. It starts at each boot, and again when it "
               "ends. Its commands run in `sh`, with the VM's `{name}` and `{address}` filled in.",
};

static const struct schema_key writable_keys[] = {
    {.name = "folder",
     AT(scenario_word, text),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "Its absolute path."},
};
const struct schema_map schema_writable = {
    .name = "guest.writable",
    .bytes = sizeof(struct scenario_word),
    KEYS(writable_keys),
    .shorthand = "folder",
    .meaning = "A folder of the image that is kept on /data, and so can be written. It begins "
               "with what the image has there.",
};
