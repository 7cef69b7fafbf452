#include "cli/run/new_from.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/arena.h"
#include "base/program.h"
#include "base/terminal.h"
#include "base/text_file.h"
#include "base/whole_file.h"
#include "cli/base/command.h"
#include "cli/base/shipped_scenario.h"
#include "cli/run/import_files.h"
#include "cli/run/question_file.h"
#include "cli/run/scenario_file.h"
#include "servers/compose/compose.h"
#include "sim/assert.h"
#include "tools/import/import.h"
#include "tools/tools_plug.h"

#define TOTAL_BYTES_MAX    ((size_t)256 << 20)
#define PROXMOX_FILES_MAX  16384u
#define TASK_FILES_MAX     65536u
#define TASK_FOLDERS_DEEP  7u /* enough for FOLDER/NODE/var/log/pve/tasks/X */
#define INDEX_PEEK_BYTES   4096u
#define WARNINGS_SHOWN     10u
#define QUESTION_BYTES_MAX ((size_t)4 << 20)

/* ---- options ---- */

enum { OPTION_CLUSTER = 512, OPTION_ENV_FILE, OPTION_PROFILE };

static const struct argp_option options[] = {
    {"cluster", OPTION_CLUSTER, "NAME", 0, "with an inventory: import only this cluster", 0},
    {"env-file", OPTION_ENV_FILE, "FILE", 0, "with a Compose file: read this instead of .env", 0},
    {"profile", OPTION_PROFILE, "NAME", 0, "with a Compose file: also the services of this profile",
     0},
    {0}};

void new_from_add_path(struct new_from *from, struct argp_state *state, char *path)
{
    if (from->count == NEW_FROM_FILES_MAX) {
        argp_error(state, "an import takes at most %u files", NEW_FROM_FILES_MAX);
        return;
    }
    from->paths[from->count++] = shipped_example(path);
}

static void add_word(struct argp_state *state, const char **words, const char *word)
{
    if (words[NEW_FROM_FILES_MAX - 1] != NULL) {
        argp_error(state, "an option can be given at most %u times", NEW_FROM_FILES_MAX);
        return;
    }
    while (*words != NULL) {
        words++;
    }
    *words = word;
}

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct new_from *from = state->input;
    switch (key) {
    case OPTION_CLUSTER:
        from->cluster = arg;
        return 0;
    case OPTION_ENV_FILE:
    case OPTION_PROFILE:
        add_word(state, key == OPTION_PROFILE ? from->profiles : from->env_files, arg);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

const struct argp new_from_parser = {.options = options, .parser = parse_option};

/* ---- the import ---- */

struct inputs {
    struct arena arena;
    struct import_file *files; /* There is room for the limits of all three kinds. */
    uint32_t count, proxmox_count, task_count;
    size_t total_bytes;
    const char *output;
};

static bool is_regular(const char *path)
{
    struct stat status;
    return strcmp(path, "-") != 0 && lstat(path, &status) == 0 && S_ISREG(status.st_mode);
}

static bool is_same_file(const char *a, const char *b)
{
    struct stat x, y;
    return stat(a, &x) == 0 && stat(b, &y) == 0 && S_ISREG(x.st_mode) && x.st_dev == y.st_dev &&
           x.st_ino == y.st_ino;
}

/* Adds a file to the inputs without reading it, so that the limits on number and size are
 * checked before any file is read. Prints a message and returns false if the file is refused. */
static bool add_file(struct inputs *inputs, const char *path, const char *inner)
{
    struct stat status;
    bool has_size = stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
                    (size_t)status.st_size <= IMPORT_FILE_BYTES_MAX;
    if (has_size) {
        inputs->total_bytes += (size_t)status.st_size;
    }
    const bool is_task = import_task_file_named(path) != IMPORT_TASK_NONE;
    uint32_t most = NEW_FROM_FILES_MAX;
    uint32_t count = inputs->count - inputs->proxmox_count - inputs->task_count;
    if (is_task) {
        most = TASK_FILES_MAX;
        count = inputs->task_count;
    } else if (inner != NULL) {
        most = PROXMOX_FILES_MAX;
        count = inputs->proxmox_count;
    }
    if (count == most || inputs->total_bytes > TOTAL_BYTES_MAX) {
        terminal_complain("%s: an import reads at most %u files and %zu MiB", path, most,
                          TOTAL_BYTES_MAX >> 20);
        return false;
    }
    inputs->files[inputs->count++] = (struct import_file){.name = path, .inner = inner};
    inputs->proxmox_count += inner != NULL;
    inputs->task_count += is_task;
    return true;
}

static bool read_file(struct import_file *file)
{
    struct text_error error;
    file->bytes = text_file_bytes(file->name, IMPORT_FILE_BYTES_MAX, &file->length, &error);
    if (file->bytes == NULL) {
        terminal_complain("%s: %s", file->name, error.cause);
    }
    return file->bytes != NULL;
}

static int is_table(const struct dirent *entry)
{
    return fnmatch("*.csv", entry->d_name, FNM_CASEFOLD | FNM_PERIOD) == 0;
}

static int stop_unless_missing(const char *path, int error)
{
    if (error != ENOENT && error != ENOTDIR) {
        terminal_complain("%s: %s", path, strerror(error));
    }
    return error != ENOENT && error != ENOTDIR;
}

/* Adds the files of a copy of /etc/pve that match a pattern. A symbolic link among them is
 * refused, because it may lead to a secret. */
static bool add_proxmox_files(struct inputs *inputs, const char *folder, const char *pattern)
{
    char *escaped = arena_alloc(&inputs->arena, (2 * strlen(folder)) + 1), *end = escaped;
    for (const char *at = folder; *at != '\0'; at++) {
        end = mempcpy(stpcpy(end, strchr("*?[\\", *at) != NULL ? "\\" : ""), at, 1);
    }
    glob_t found = {0};
    const int result = glob(arena_print(&inputs->arena, "%s/%s", escaped, pattern), 0,
                            stop_unless_missing, &found);
    bool is_added = result == 0 || result == GLOB_NOMATCH;
    size_t depth = 1;
    for (const char *at = pattern; *at != '\0'; at++) {
        depth += *at == '/';
    }
    for (size_t i = 0; i < found.gl_pathc && is_added; i++) {
        const char *path = arena_print(&inputs->arena, "%s", found.gl_pathv[i]);
        const char *slash = path + strlen(path);
        for (size_t k = 0; k < depth; k++) {
            slash = memrchr(path, '/', (size_t)(slash - path));
        }
        if (!is_regular(path)) {
            terminal_complain("%s: it is a link or a folder, and not a file", path);
        }
        is_added = is_regular(path) && add_file(inputs, path, slash + 1);
    }
    globfree(&found);
    return is_added;
}

/* Returns whether a file with the name of an index lists tasks. Other programs use that name too. */
static bool lists_tasks(const char *path)
{
    char start[INDEX_PEEK_BYTES];
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        return true; /* read_file reports the error. */
    }
    const size_t length = fread(start, 1, sizeof start, file);
    (void)fclose(file);
    return length == 0 || memmem(start, length, "UPID:", strlen("UPID:")) != NULL;
}

/* The folder `priv` of /etc/pve holds its secrets. */
static int may_hold_tasks(const struct dirent *entry)
{
    return entry->d_name[0] != '.' && strcmp(entry->d_name, "priv") != 0;
}

/* Adds the indexes and logs of tasks in a folder, and in `depth` levels below it. It follows no link,
 * and opens no log that an import has no use for. */
static bool add_task_files(struct inputs *inputs, const char *folder, uint32_t depth)
{
    struct dirent **entries = NULL;
    const int count = scandir(folder, &entries, may_hold_tasks, versionsort);
    bool is_added = true;
    for (int i = 0; i < count; i++) {
        const char *path = arena_print(&inputs->arena, "%s/%s", folder, entries[i]->d_name);
        const enum import_task_file kind = import_task_file_named(path);
        struct stat status;
        free(entries[i]);
        if (!is_added || lstat(path, &status) != 0) {
            continue;
        }
        if (S_ISDIR(status.st_mode) && depth > 0) {
            is_added = add_task_files(inputs, path, depth - 1);
        } else if (S_ISREG(status.st_mode) &&
                   (kind == IMPORT_TASK_LOG || (kind == IMPORT_TASK_INDEX && lists_tasks(path)))) {
            is_added = add_file(inputs, path, NULL);
        }
    }
    free((void *)entries);
    return is_added;
}

/* Adds a file, the files of a copy of /etc/pve, or else all CSV files of a folder to the inputs. Any
 * folder may also hold task logs. */
static bool add_path(struct inputs *inputs, const char *path)
{
    const uint32_t before = inputs->proxmox_count;
    const uint32_t tasks_before = inputs->task_count;
    if (strcmp(path, "-") != 0 && !add_task_files(inputs, path, TASK_FOLDERS_DEEP)) {
        return false;
    }
    for (const char *const *each = import_proxmox_files; *each != NULL && *path != '\0'; each++) {
        if (!add_proxmox_files(inputs, path, *each)) {
            return false;
        }
    }
    if (inputs->proxmox_count > before) {
        if (before > 0) {
            terminal_complain("%s: an import reads one copy of /etc/pve", path);
        }
        return before == 0;
    }

    struct dirent **entries;
    int count = strcmp(path, "-") != 0 ? scandir(path, &entries, is_table, versionsort) : -1;
    if (count < 0) {
        return add_file(inputs, path, NULL);
    }

    bool read = count > 0 || inputs->task_count > tasks_before;
    if (!read) {
        terminal_complain("%s: the folder has no file *.csv, and is no copy of /etc/pve or of "
                          "/var/log/pve/tasks; name a workbook itself",
                          path);
    }
    for (int i = 0; i < count; i++) {
        read =
            read &&
            add_file(inputs, arena_print(&inputs->arena, "%s/%s", path, entries[i]->d_name), NULL);
        free(entries[i]);
    }
    free(entries);
    return read;
}

/* Derives the scenario's file name from an input path: "exports/prod.json" gives "prod.yaml",
 * and "compose.yaml" gives "compose-orrery.yaml". */
static const char *output_for(struct arena *arena, const char *path)
{
    size_t end = strlen(path);
    while (end > 0 && path[end - 1] == '/') {
        end--;
    }
    const char *slash = memrchr(path, '/', end), *name = slash != NULL ? slash + 1 : path;
    const char *dot = memrchr(name, '.', (size_t)(path + end - name));
    int length = (int)((dot != NULL ? dot : path + end) - name);
    if (length == 0 || name[0] == '.' || name[0] == '-') {
        return "imported.yaml";
    }
    return arena_print(arena, "%.*s%s.yaml", length, name,
                       fnmatch("*.y*ml", name, FNM_CASEFOLD) == 0 ? "-orrery" : "");
}

static void print_warnings(const struct import_result *result)
{
    for (uint32_t i = 0; i < result->warning_count && i < WARNINGS_SHOWN; i++) {
        terminal_complain("warning: %s", result->warnings[i]);
    }
    if (result->warning_count > WARNINGS_SHOWN) {
        terminal_complain("warning: the others are among the scenario's assumptions");
    }
}

/* Returns whether the file is a question that an earlier import wrote. */
static bool is_earlier_question(const char *path)
{
    struct text_error error;
    size_t length;
    char *text =
        is_regular(path) ? text_file_bytes(path, QUESTION_BYTES_MAX, &length, &error) : NULL;
    bool is_marked = text != NULL && strstr(text, IMPORT_QUESTION_MARK) != NULL;
    free(text);
    return is_marked;
}

/* Writes a question beside the scenario. The user has not named this file, so even `force`
 * replaces only a file that an import wrote. */
static bool write_question(const struct import_question *question, const char *output, bool force)
{
    char path[PATH_MAX];
    struct stat status;
    if (!question_file_path(output, question->suffix, path)) {
        return whole_file_complain(path, ENAMETOOLONG);
    }
    bool exists = lstat(path, &status) == 0;
    if (exists && !(force && is_earlier_question(path))) {
        terminal_print(stdout, "kept %s, which was there already\n", path);
        return true;
    }
    return question_file_write(path, question->text, output, exists);
}

/* Writes the imported scenario and, if `output` is a regular file, the question files beside it,
 * and prints the warnings. Returns false if a write fails. */
static bool write_files(const struct import_result *result, const char *output, bool force)
{
    if (!scenario_file_write(output, result->scenario, force)) {
        return false;
    }
    print_warnings(result);
    if (strcmp(output, "-") == 0) {
        return true;
    }
    terminal_print(stdout, "wrote %s with %u host%s and %u VM%s\n", output, result->host_count,
                   result->host_count == 1 ? "" : "s", result->vm_count,
                   result->vm_count == 1 ? "" : "s");
    for (uint32_t i = 0; i < result->question_count && is_regular(output); i++) {
        if (result->questions[i].text != NULL &&
            !write_question(&result->questions[i], output, force)) {
            return false;
        }
    }
    terminal_print(stdout, "next: correct what it marks as a guess, and run '%s assess' on it\n",
                   program_name());
    return true;
}

/* Prints a text of several lines on standard error. */
static void print_lines(const char *text)
{
    while (*text != '\0') {
        const size_t length = strcspn(text, "\n");
        terminal_print(stderr, "%.*s\n", (int)length, text);
        text += length + (text[length] == '\n');
    }
}

/* Imports Compose files and writes the scenario. */
static bool write_composed(struct inputs *inputs, const struct new_from *from, bool force)
{
    const char *output = inputs->output;
    struct compose_result result = tools_plug()->import_compose(
        &inputs->arena,
        &(struct compose_request){from->paths, from->env_files, from->profiles, environ, output});
    if (result.error != NULL) {
        terminal_complain("%s", result.error);
        return false;
    }
    if (!scenario_file_write(output, result.scenario, force)) {
        return false;
    }
    print_lines(result.warnings);
    if (strcmp(output, "-") != 0) {
        terminal_print(stdout, "wrote %s with %u VM%s; it marks %u thing%s as left out\n", output,
                       result.vm_count, result.vm_count == 1 ? "" : "s", result.left_out,
                       result.left_out == 1 ? "" : "s");
        terminal_print(stdout, "next: save the images as it says, and run '%s image' on it\n",
                       program_name());
    }
    return true;
}

/* Returns whether a file looks like a Compose file: its name has a YAML extension, or one of its
 * lines begins with `services:`. */
static bool is_compose_file(const char *name, const char *bytes)
{
    return fnmatch("*.y?(a)ml", name, FNM_EXTMATCH | FNM_CASEFOLD) == 0 ||
           strncmp(bytes, "services:", strlen("services:")) == 0 ||
           strstr(bytes, "\nservices:") != NULL;
}

/* Converts the input files to a scenario and writes it. Returns the exit status. */
static int write_scenario(struct inputs *inputs, const struct new_from *from, bool force)
{
    for (uint32_t i = 0; i < inputs->count; i++) {
        if (is_same_file(inputs->files[i].name, inputs->output)) {
            terminal_complain("%s: the scenario would replace its own inventory",
                              inputs->files[i].name);
            return COMMAND_WRONG_INPUT;
        }
    }
    if (from->cluster == NULL && inputs->proxmox_count == 0 &&
        is_compose_file(inputs->files->name, inputs->files->bytes)) {
        return write_composed(inputs, from, force) ? COMMAND_HELD : COMMAND_WRONG_INPUT;
    }
    if (from->env_files[0] != NULL || from->profiles[0] != NULL) {
        terminal_complain("--env-file and --profile are for Compose files");
        return COMMAND_WRONG_INPUT;
    }
    const char *earlier =
        from->write_inventory != NULL ? import_files_earlier(&inputs->arena, inputs->output) : NULL;
    struct import_result result =
        import_scenario(inputs->files, inputs->count, from->cluster, earlier);
    int status = COMMAND_WRONG_INPUT;
    if (result.error != NULL) {
        terminal_complain("%s", result.error);
    } else if (from->write_inventory != NULL) {
        status = from->write_inventory(&result, inputs->output, force);
    } else if (write_files(&result, inputs->output, force)) {
        status = COMMAND_HELD;
    }
    import_close(&result);
    return status;
}

/* Reads the files of the paths. Returns false after a message. Close the inputs in any case. */
static bool open_inputs(struct inputs *inputs, const struct new_from *from)
{
    bool done = true;
    arena_init(&inputs->arena);
    inputs->files =
        arena_alloc(&inputs->arena, (NEW_FROM_FILES_MAX + PROXMOX_FILES_MAX + TASK_FILES_MAX) *
                                        sizeof *inputs->files);
    for (uint32_t i = 0; i < from->count && done; i++) {
        done = add_path(inputs, from->paths[i]);
    }
    for (uint32_t i = 0; i < inputs->count && done; i++) {
        done = read_file(&inputs->files[i]);
    }
    return done;
}

static void close_inputs(struct inputs *inputs)
{
    for (uint32_t i = 0; i < inputs->count; i++) {
        free((void *)inputs->files[i].bytes);
    }
    arena_close(&inputs->arena);
}

int new_from_write(const struct new_from *from, const char *output, bool force)
{
    struct inputs inputs = {0};
    int status = COMMAND_WRONG_INPUT;
    if (open_inputs(&inputs, from)) {
        inputs.output = output != NULL ? output : output_for(&inputs.arena, from->paths[0]);
        status = write_scenario(&inputs, from, force);
    }
    close_inputs(&inputs);
    return status;
}

char *new_from_import(const struct new_from *from)
{
    struct inputs inputs = {0};
    char *text = NULL;
    if (open_inputs(&inputs, from)) {
        struct import_result result =
            import_scenario(inputs.files, inputs.count, from->cluster, NULL);
        if (result.error != NULL) {
            terminal_complain("%s", result.error);
        } else {
            text = strdup(result.scenario);
            SIM_ASSERT(text != NULL);
        }
        import_close(&result);
    }
    close_inputs(&inputs);
    return text;
}
