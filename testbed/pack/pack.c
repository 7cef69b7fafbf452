#include "testbed/pack/pack.h"

#include "testbed/language/files/image_cache.h"
#include "testbed/language/files/replay_files.h"
#include "testbed/language/load/portable.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/run/run.h"
#include "testbed/run/run_input.h"
#include "words/file_name.h"
#include "words/finding_files.h"
#include "words/host_folder.h"
#include "words/terminal.h"
#include "words/text_file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define WHY_BYTES 1024U
#define RECORDED  "recorded"
#define FILES     "files"

struct packer {
    struct arena *arena;
    const struct pack_request *request;
    struct pack_member *first, **end;
    struct pack_label label;
    struct recording *recording; /* of the finding, or NULL */
    bool has_console;
};

static void add(struct packer *packer, struct pack_member member)
{
    *packer->end = arena_alloc(packer->arena, sizeof member);
    **packer->end = member;
    packer->end = &(*packer->end)->next;
}

static void add_folder(struct packer *packer, const char *folder, const char *pattern,
                       const char *to)
{
    for (const char **path = host_folder_paths(packer->arena, folder, pattern); *path != NULL;
         path++) {
        struct stat file;
        if (stat(*path, &file) == 0 && S_ISREG(file.st_mode)) {
            add(packer,
                (struct pack_member){.name = host_folder_join(packer->arena, to, basename(*path)),
                                     .path = *path});
        }
    }
}

static struct yaml_node *first_in(const struct yaml_node *map, const char *key)
{
    const struct yaml_node *all = yaml_tree_get(map, key);
    return all != NULL ? all->first_child : NULL;
}

static void put_text(struct arena *arena, struct yaml_node *map, const char *key, const char *text)
{
    struct yaml_node *node = arena_alloc(arena, sizeof *node);
    *node = (struct yaml_node){
        .style = YAML_STYLE_QUOTED, .text = text, .length = (uint32_t)strlen(text)};
    yaml_tree_put(map, key, (struct source_place){0}, node);
}

/* ---- images ---- */

/* Its `node` becomes that of a packed image. */
static bool add_image(struct packer *packer, const struct scenario *scenario,
                      const struct scenario_image *image, struct yaml_node *node)
{
    static const char *const sources[] = {"debian", "oci", "tag", "folder"};
    struct arena *arena = packer->arena;
    const char *folders[IMAGE_PARTS], *list = "";
    char why[WHY_BYTES];
    bool is_current = image_store_locate(arena, scenario, image, folders, why, sizeof why) &&
                      (image->digest == NULL || image_store_matches(image, folders, image->digest));
    if (!is_current && !image_cache_find(arena, image, folders)) {
        if (image->digest != NULL) {
            snprintf(why, sizeof why,
                     "%s: the cache does not have the image '%s' with the digest %s",
                     scenario->file, image->name, image->digest);
        }
        terminal_complain("%s", why);
        return false;
    }
    for (uint32_t i = 0; i < IMAGE_PARTS && folders[i] != NULL; i++) {
        add_folder(packer, folders[i], "@(vmlinux|initrd|disk|versions)",
                   arena_print(arena, "images/%s", basename(folders[i])));
        list = arena_print(arena, "%s%s\n", list, basename(folders[i]));
    }
    const char *name = arena_print(arena, "images/%s-%08" PRIx32, image->name,
                                   (uint32_t)recording_digest(list, strlen(list)));
    add(packer, (struct pack_member){.name = name, .text = list});
    for (size_t i = 0; i < sizeof sources / sizeof *sources; i++) {
        yaml_tree_remove(node, sources[i]);
    }
    for (struct yaml_node *file = first_in(node, "files"); file != NULL; file = file->next) {
        yaml_tree_remove(file, "from");
    }
    put_text(arena, node, "packed", name);
    return true;
}

/* ---- files ---- */

static bool has_changed(const struct packer *packer, const struct recording_file *file)
{
    const char *path = NULL;
    const void *bytes = NULL;
    uint64_t length = 0, digest = 0;
    bool is_known = false;
    for (uint32_t i = 0; packer->recording != NULL &&
                         recording_file(packer->recording, i, &path, &length, &digest, &bytes);
         i++) {
        if (strcmp(basename(path), basename(file->path)) == 0) {
            if (digest == recording_digest(file->bytes, file->length)) {
                return false;
            }
            is_known = true;
        }
    }
    return is_known;
}

/* Only a run knows all that it reads, such as the parents of a VHD. What comes with Orrery has a relative path. */
static bool add_files_of_run(struct packer *packer, const struct scenario *scenario)
{
    char why[WHY_BYTES];
    struct recording_file file;
    struct run *run = run_new(&(struct run_options){.scenario = scenario,
                                                    .until = SIM_NEVER,
                                                    .until_text = "",
                                                    .version = "",
                                                    .repeat = ""},
                              why, sizeof why);
    if (run == NULL) {
        terminal_complain("%s", why);
        return false;
    }
    bool good = true;
    for (uint32_t i = 0; good && replay_files_get(run_files(run), i, &file); i++) {
        if (file.bytes == NULL || file.path[0] != '/') {
            continue;
        }
        add(packer, (struct pack_member){
                        .name = arena_print(packer->arena, FILES "%s",
                                            host_folder_join(packer->arena, "/", file.path)),
                        .path = arena_print(packer->arena, "%s", file.path)});
        good = !has_changed(packer, &file);
        if (!good) {
            terminal_complain("%s is not the file that the recorded run read", file.path);
        }
    }
    (void)!run_finish(run, why, sizeof why); /* it has no outputs */
    run_free(run);
    return good;
}

static bool add_files(struct packer *packer, const struct scenario *scenario)
{
    const char *text = portable_text(packer->arena, portable_tree(packer->arena, scenario, NULL));
    struct diagnostics *diagnostics = diagnostics_new();
    diagnostics_mute_warnings(diagnostics);
    struct scenario *absolute = scenario_load_text(
        scenario->file, text, strlen(text),
        &(struct scenario_options){.directory = scenario->directory}, diagnostics);
    diagnostics_print(diagnostics, stderr);
    diagnostics_free(diagnostics);
    for (uint32_t i = 0; absolute != NULL && i < absolute->image_count; i++) {
        struct scenario_image *image = &absolute->images[i];
        const char **folders =
            (const char **)arena_alloc(packer->arena, IMAGE_PARTS * sizeof *folders);
        image->folders = image_cache_find(packer->arena, image, folders) ? folders : NULL;
    }
    bool good = absolute != NULL && add_files_of_run(packer, absolute);
    scenario_free(absolute);
    return good;
}

/* ---- scenarios ---- */

/* The comments at its top say what a finding shows. */
static const char *heading_of(struct arena *arena, const char *path)
{
    struct text_error error;
    size_t length = 0, end = 0;
    char *text = text_file_read(path, YAML_TREE_BYTES_MAX, TEXT_STRICT, &length, &error);
    while (text != NULL && text[end] == '#' && strchr(text + end, '\n') != NULL) {
        end += strcspn(text + end, "\n") + 1;
    }
    const char *heading = arena_copy(arena, text != NULL ? text : "", end);
    free(text);
    return heading;
}

static bool add_scenario(struct packer *packer, const char *path)
{
    struct arena *arena = packer->arena;
    struct run_input input;
    char stem[FILE_NAME_BYTES];
    if (!run_input_open_cell(&input, path, packer->request->cell, &packer->request->load, stderr)) {
        return false;
    }
    const struct scenario *scenario = input.scenario;
    struct yaml_node *root = portable_tree_below(arena, scenario, FILES),
                     *images = yaml_tree_get(root, "images");
    bool good = true;
    for (uint32_t i = 0; i < scenario->image_count && good; i++) {
        const struct scenario_image *image = &scenario->images[i];
        struct yaml_node *node = yaml_tree_get(images, image->name);
        good = add_image(packer, scenario, image,
                         node != NULL ? node : yaml_tree_get(images, image->source->key));
    }
    for (struct yaml_node *vm = first_in(root, "vms"); vm != NULL; vm = vm->next) {
        struct yaml_node *guest = yaml_tree_get(vm, "guest");
        packer->has_console |=
            yaml_tree_get(guest, "console") != NULL && yaml_tree_remove(guest, "console") != NULL;
    }
    const char *name = arena_print(
        arena, "%s.yaml", file_name_from(basename(path), strcspn(basename(path), "."), "", stem));
    add(packer, (struct pack_member){.name = name,
                                     .text = arena_print(arena, "%s%s", heading_of(arena, path),
                                                         portable_text(arena, root))});
    packer->label.scenario = packer->label.scenario != NULL ? packer->label.scenario : name;
    good = good && add_files(packer, scenario);
    run_input_close(&input);
    return good;
}

static bool add_finding(struct packer *packer, const char *folder, const char *recording)
{
    static const char *const scenarios[] = {"minimal.yaml", "plan.yaml", "passing.yaml"};
    for (size_t i = 0; i < sizeof scenarios / sizeof *scenarios; i++) {
        const char *path = arena_print(packer->arena, "%s/%s", folder, scenarios[i]);
        if (access(path, F_OK) == 0 && !add_scenario(packer, path)) {
            return false;
        }
    }
    if (packer->label.scenario == NULL && recording[0] == '\0') {
        terminal_complain("%s is no finding: it has no minimal.yaml, plan.yaml or run.orr", folder);
        return false;
    }
    add_folder(packer, folder, "!(" PACK_LIST "|!(*.@(txt|log|html|json|md)))", ".");
    return packer->label.scenario != NULL || add_scenario(packer, recording);
}

/* Recordings name the files of this machine, so they lie aside, where no command takes them for the finding's run. */
static void add_recording(struct packer *packer, const char *name, const char *path)
{
    if (!packer->has_console && run_input_is_recording(path)) { /* P1 */
        add(packer, (struct pack_member){.name = name, .path = path});
    }
}

static bool accepts(struct arena *arena, const char *folder, const void *context);

bool pack_write(struct arena *arena, const struct pack_request *request)
{
    struct packer packer = {arena, request, .end = &packer.first,
                            .label = {.orrery = request->orrery, .hash = ""}};
    struct finding_files found;
    char why[WHY_BYTES];
    bool is_folder = finding_files_find(request->input, false, &found);
    const char *recording = is_folder ? found.failing : request->input;
    if (run_input_is_recording(recording) && request->load.set_count == 0) {
        packer.recording = recording_open(recording, why, sizeof why);
    }
    if (packer.recording != NULL && recording_complete(packer.recording) &&
        recording_until(packer.recording)[0] == '\0') {
        packer.label.hash = arena_print(arena, "%016" PRIx64, recording_hash(packer.recording));
    }
    bool good = is_folder ? add_finding(&packer, request->input, recording)
                          : add_scenario(&packer, request->input);
    add_recording(&packer, RECORDED "/run.orr", recording);
    add_recording(&packer, RECORDED "/passing.orr", is_folder ? found.passing : "");
    if (packer.recording != NULL) {
        recording_close(packer.recording);
    }
    return good && pack_archive_write(arena, request->output, request->replaces, &packer.label,
                                      packer.first, (struct pack_check){accepts, NULL});
}

/* ---- unpacking ---- */

/* P1 */
static bool writes_nothing(struct arena *arena, const char *folder)
{
    bool good = true;
    for (const char **path = host_folder_paths(arena, folder, "*.@(yaml|orr)");
         *path != NULL && good; path++) {
        struct run_input input;
        if (!run_input_open(&input, *path, &(struct scenario_options){.ignore_files = true},
                            stderr)) {
            terminal_complain("the pack is refused, because this Orrery cannot read its %s",
                              basename(*path));
            return false;
        }
        for (uint32_t i = 0; i < input.scenario->vm_count && good; i++) {
            good = yaml_tree_get(input.scenario->vms[i].guest.source, "console") == NULL;
        }
        if (!good) {
            terminal_complain(
                "the pack is refused, because a `console` of its %s would write a file",
                basename(*path));
        }
        run_input_close(&input);
    }
    return good;
}

static bool accepts(struct arena *arena, const char *folder, const void *context)
{
    (void)context;
    return writes_nothing(arena, folder) &&
           writes_nothing(arena, arena_print(arena, "%s/" RECORDED, folder));
}

bool pack_unpack(struct arena *arena, const char *path, const char *folder,
                 struct pack_label *label)
{
    return pack_archive_unpack(arena, path, folder, (struct pack_check){accepts, NULL}, label);
}
