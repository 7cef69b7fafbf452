/* cli/run/run_volumes.c - finds the volume that an option names, replays a copy of it, and saves that. */
#include "cli/run/run_volumes.h"

#include "base/diagnostics.h"
#include "base/terminal.h"
#include "base/whole_file.h"
#include "language/hosts/scenario_clusters.h"
#include "language/images/volume_image.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "testbed/world/storage/world_volumes.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

bool volume_output_parse(char *argument, struct volume_output *out)
{
    char *equals = strchr(argument, '=');
    if (equals == NULL || equals == argument || equals[1] == '\0' || strcmp(equals, "=-") == 0) {
        return false;
    }
    *equals = '\0';
    *out = (struct volume_output){argument, equals + 1};
    return true;
}

/* Finds a volume by a name such as "Volume1" or "office/Volume1". Prints a message and returns
 * SIM_NONE unless exactly one volume matches. */
static uint32_t find_volume(const struct scenario *scenario, const char *name)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    struct nearest_word nearest;
    uint32_t found = SIM_NONE;
    nearest_word_init(&nearest, name);
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        const struct scenario_volume *volume = scenario->volumes[i];
        const char *candidate = strchr(name, '/') != NULL ? volume->name : volume->given;
        nearest_word_offer(&nearest, candidate);
        if (strcmp(name, candidate) != 0) {
            continue;
        }
        if (found != SIM_NONE) {
            terminal_complain("--volume: '%s' may mean '%s' or '%s'", name,
                              scenario->volumes[found]->name, volume->name);
            return SIM_NONE;
        }
        found = i;
    }
    if (found == SIM_NONE) {
        terminal_complain("--volume: there is no shared volume %s%s",
                          diagnostics_quote(name, quoted), nearest_word_hint(&nearest, hint));
    }
    return found;
}

bool volume_output_check(const struct volume_output *output, const struct scenario *scenario)
{
    char size[QUANTITY_TEXT_BYTES];
    struct whole_file file;
    uint32_t volume = find_volume(scenario, output->name);
    if (volume == SIM_NONE || !whole_file_begin(&file, output->path, true)) {
        return false;
    }
    int64_t bytes = scenario_volume_place(scenario, scenario->volumes[volume]).size_bytes;
    int error = truncate(file.temporary, bytes) == 0 ? 0 : errno;
    if (error != 0) {
        terminal_complain("%s: cannot be a sparse file of %s: %s", output->path,
                          quantity_print(QUANTITY_SIZE, bytes, size), strerror(error));
    }
    whole_file_drop(&file);
    return error == 0;
}

/* Writes the disk's content to `path` through a temporary file. Returns false after printing an
 * error. */
static bool save(const struct memory_disk *disk, const char *path)
{
    struct whole_file file;
    if (!whole_file_begin(&file, path, true)) {
        return false;
    }
    int fd = open(file.temporary, O_WRONLY | O_CLOEXEC);
    bool saved = fd >= 0 && memory_disk_save(disk, fd) && fsync(fd) == 0;
    if (!saved) {
        terminal_complain("%s: %s", path, strerror(errno));
        whole_file_drop(&file);
    }
    if (fd >= 0) {
        close(fd);
    }
    return saved && whole_file_end(&file);
}

bool volume_output_write(const struct volume_output *output, struct run *run)
{
    const struct world *world = run_world(run);
    uint32_t volume = find_volume(world->scenario, output->name);
    struct memory_disk copy;
    struct volume_image image;
    world_copy_place(world, (struct scenario_part){SCENARIO_VOLUME, volume}, &copy);
    bool is_sound = volume_image_open(&image, &copy);
    volume_image_close(&image);
    if (!is_sound) {
        terminal_complain("%s gets the LUN as it is, because %s", output->path, image.why);
        memory_disk_close(&copy);
        world_copy_place(world, (struct scenario_part){SCENARIO_VOLUME, volume}, &copy);
    }
    bool saved = save(&copy, output->path);
    memory_disk_close(&copy);
    return saved;
}
