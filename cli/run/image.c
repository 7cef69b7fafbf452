/* cli/run/image.c - `orrery image`: builds the images of scenarios, and lists what they hold. */
#include "cli/base/command.h"
#include "cli/base/scenario_arguments.h"
#include "sim/assert.h"
#include "testbed/language/files/image_scripts.h"
#include "testbed/language/files/image_store.h"
#include "testbed/language/load/cells.h"
#include "testbed/language/scenario_load.h"
#include "words/program.h"
#include "words/report_text.h"
#include "words/terminal.h"

#include <errno.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define WHY_BYTES 1024U

enum { OPTION_UPDATE = 256, OPTION_VERSIONS };

struct builder {
    struct scenario_arguments scenario;
    char **files;
    int file_count;
    bool updates, lists_all;
    struct arena arena;
    const char *done; /* names of parts and images that this command has dealt with, each in <> */
};

static const struct argp_option options[] = {
    {"update", OPTION_UPDATE, NULL, 0, "fetch the kernel and the packages again", 0},
    {"versions", OPTION_VERSIONS, NULL, 0, "list every package, and not only those that FILE names",
     0},
    {0}};

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct builder *builder = state->input;
    (void)arg;
    if (key == ARGP_KEY_INIT) {
        state->child_inputs[0] = &builder->scenario;
    } else if (key == ARGP_KEY_NO_ARGS) {
        argp_error(state, "give a scenario");
    } else if (key == ARGP_KEY_ARGS) {
        builder->files = state->argv + state->next;
        builder->file_count = state->argc - state->next;
    } else if (key == OPTION_UPDATE || key == OPTION_VERSIONS) {
        *(key == OPTION_UPDATE ? &builder->updates : &builder->lists_all) = true;
    } else {
        return ARGP_ERR_UNKNOWN;
    }
    return 0;
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .args_doc = "FILE...",
    .children = (const struct argp_child[]){{&scenario_arguments_parser, 0, NULL, 0}, {0}},
    .doc = "Build the images that scenarios name, and list their packages' versions.\vWhat has "
           "been built is kept in $ORRERY_IMAGES, or else in ~/.cache/orrery/images. Debian's "
           "kernel and packages come from the mirror that apt uses. It needs root or user "
           "namespaces, and mmdebstrap, umoci, jq, lz4, cpio and e2fsprogs.\n\n"
           "Example:\n"
           "  orrery image etcd.yaml && orrery run etcd.yaml\n\n"
           "Exit status: 0 all are built, 2 wrong input, or an image could not be built.",
};

/* True the first time for each name. */
static bool is_new(struct builder *builder, const char *name)
{
    const char *entry = arena_print(&builder->arena, "<%s>", name);
    bool is = strstr(builder->done, entry) == NULL;
    builder->done = is ? arena_print(&builder->arena, "%s%s", builder->done, entry) : builder->done;
    return is;
}

/* The script says what went wrong. */
static bool run_script(struct arena *arena, const char *const *arguments)
{
    size_t count = 0;
    while (arguments[count] != NULL) {
        count++;
    }
    const char *first[] = {"bash", "-c", arena_print(arena, "%s%s", debian_sh, build_sh),
                           program_name()};
    char **words = (char **)arena_alloc(arena, sizeof first + ((count + 1) * sizeof *words));
    memcpy((void *)words, (const void *)first, sizeof first);
    memcpy((char *)words + sizeof first, (const void *)arguments, count * sizeof *words);
    pid_t child = 0;
    int status = 0, error = posix_spawnp(&child, "bash", NULL, NULL, words, environ);
    if (error != 0) {
        terminal_complain("cannot run bash: %s", strerror(error));
        return false;
    }
    return waitpid(child, &status, 0) == child && status == 0;
}

static bool is_named(const struct scenario_image *image, const char *package)
{
    bool is = strncmp(package, "linux-image", strlen("linux-image")) == 0;
    for (uint32_t i = 0; i < image->package_count && !is; i++) {
        const char *name = image->packages[i].text;
        is = strlen(package) == strcspn(name, "=") && strncmp(name, package, strlen(package)) == 0;
    }
    return is;
}

/* Returns how many it has left out. */
static uint32_t list_versions(struct builder *builder, const struct scenario_image *image,
                              const struct image_part *part)
{
    char line[256];
    uint32_t others = 0;
    FILE *file = fopen(arena_print(&builder->arena, "%s/versions", part->link), "re");
    while (file != NULL && fgets(line, sizeof line, file) != NULL) {
        char *version = line;
        const char *package = strsep(&version, "\t");
        if (version != NULL && (builder->lists_all || is_named(image, package))) {
            terminal_print(stdout, "  %s %s\n", package, strsep(&version, "\n"));
        } else {
            others++;
        }
    }
    if (file != NULL) {
        fclose(file);
    }
    return others;
}

static void list_image(struct builder *builder, const struct scenario_image *image,
                       const struct image_part *parts, const struct boot_options *boot)
{
    char size[REPORT_FIGURE_BYTES];
    terminal_print(stdout, "%s: digest %s, %s\n", image->name, boot->digest,
                   report_size(boot->read_only[0].length + boot->read_only[1].length, size));
    if (image->digest != NULL && strcmp(image->digest, boot->digest) != 0) {
        terminal_print(stdout, "  It has changed: the scenario says %s.\n", image->digest);
    }
    uint32_t others = list_versions(builder, image, &parts[IMAGE_KERNEL]);
    others += list_versions(builder, image, &parts[IMAGE_ROOT]);
    if (others > 0) {
        printf("  and %u more, which --versions lists\n", others);
    }
}

static bool build_image(struct builder *builder, const struct scenario *scenario,
                        const struct scenario_image *image)
{
    static const char *const part_words[] = {"the kernel", "the root", "the files"};
    struct image_part parts[IMAGE_PARTS];
    struct boot_options boot;
    char why[WHY_BYTES];
    bool good = image_store_parts(&builder->arena, scenario, image, parts, why, sizeof why);
    for (uint32_t i = IMAGE_PARTS; good && i-- > 0;) { /* what needs no download fails first */
        if (parts[i].name == NULL || !is_new(builder, parts[i].name) ||
            (access(parts[i].link, F_OK) == 0 && !(builder->updates && parts[i].is_fetched))) {
            continue;
        }
        fflush(stdout);
        terminal_print(stderr, "building %s of %s ...\n", part_words[i], image->name);
        if (!run_script(&builder->arena, parts[i].arguments)) {
            return false;
        }
    }
    if (!good || !image_store_boot(scenario, image, &boot, why, sizeof why)) {
        terminal_complain("%s", why);
        return false;
    }
    if (is_new(builder, arena_print(&builder->arena, "%s %s", image->name, boot.digest))) {
        list_image(builder, image, parts, &boot);
    }
    return true;
}

static bool build_file(struct builder *builder, const char *file)
{
    const struct scenario_options load = {.set = builder->scenario.set,
                                          .set_count = builder->scenario.set_count};
    struct diagnostics *diagnostics = diagnostics_new();
    diagnostics_mute_warnings(diagnostics);
    struct scenario_cells *cells = scenario_cells_load_file(file, &load, diagnostics);
    bool good = cells != NULL, has_images = false;
    for (uint32_t cell = 0; good && cell < scenario_cells_count(cells); cell++) {
        struct scenario *scenario = scenario_cell_load(cells, cell, diagnostics);
        good = scenario != NULL;
        for (uint32_t i = 0; good && i < scenario->image_count; i++) {
            good = build_image(builder, scenario, &scenario->images[i]);
            has_images = true;
        }
        scenario_free(scenario);
    }
    if (good && !has_images) {
        terminal_print(stdout, "%s has no images\n", file);
    }
    diagnostics_print(diagnostics, stderr);
    diagnostics_free(diagnostics);
    scenario_cells_free(cells);
    return good;
}

int cmd_image(int argc, char **argv)
{
    struct builder builder = {.done = ""};
    arena_init(&builder.arena);
    bool good = argp_parse(&parser, argc, argv, 0, NULL, &builder) == 0;
    for (int i = 0; good && i < builder.file_count; i++) {
        good = build_file(&builder, builder.files[i]);
    }
    if (fflush(stdout) != 0) {
        terminal_complain("standard output: %s", strerror(errno));
        good = false;
    }
    scenario_arguments_close(&builder.scenario);
    arena_close(&builder.arena);
    return good ? COMMAND_HELD : COMMAND_WRONG_INPUT;
}
