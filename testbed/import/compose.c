#include "testbed/import/compose.h"

#include "sim/assert.h"
#include "testbed/import/compose_tree.h"
#include "testbed/language/scenario_load.h"
#include "testbed/language/yaml/name_range.h"
#include "words/utf8.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define SERVICES_MAX  64U
#define MEMORY_MIB    512U
#define KERNEL_MIB    96U /* beside a container's limit */
#define NAME_LETTERS  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define PLAIN_LETTERS NAME_LETTERS "-./:=,@%+"

/* A text that grows. */
struct text {
    FILE *out;
    char *bytes;
    size_t length;
};

struct converter {
    struct arena *arena;
    const char *folder;
    struct text head, nodes, images, vms, ready; /* the parts of the scenario */
    uint32_t left_out;
    json_t *volumes;  /* the named ones, each with the first service that has it */
    json_t *archives; /* the same for images */
    /* Of the present service. */
    json_t *unused;
    const char *name;
};

static void text_open(struct text *text)
{
    text->out = open_memstream(&text->bytes, &text->length);
    SIM_ASSERT(text->out != NULL);
}

static const char *text_close(struct arena *arena, struct text *text)
{
    int closed = fclose(text->out);
    SIM_ASSERT(closed == 0);
    const char *copy = arena_copy(arena, text->bytes, text->length);
    free(text->bytes);
    return copy;
}

/* As a value of a scenario, in which a dollar is written twice. It also fits into a comment. */
static void print_value(FILE *out, const char *text)
{
    size_t length = strlen(text);
    fputc('"', out);
    for (size_t at = 0, taken = 0; at < length; at += taken) {
        uint32_t code = utf8_decode(text + at, length - at, &taken);
        if (code == UTF8_INVALID || utf8_is_control(code) || (code >= 0xfeff && code <= 0xffff)) {
            fprintf(out, "\\u%04x", code <= 0xffff ? code : UTF8_REPLACEMENT);
        } else {
            fputs(code == '$' ? "$" : code == '"' || code == '\\' ? "\\" : "", out);
            fwrite(text + at, 1, taken, out);
        }
    }
    fputc('"', out);
}

static void leave_out(struct converter *c, FILE *out, const char *what, const char *why)
{
    fprintf(out, "%s" COMPOSE_LEFT_OUT, out == c->head.out ? "" : "    ");
    print_value(out, what);
    fprintf(out, "%s%s\n", why[0] != '\0' ? "; " : "", why);
    c->left_out++;
}

/* ---- values ---- */

/* A variable of the environment becomes its default, which may have variables itself, or nothing. */
static const char *text_of(struct converter *c, const json_t *value)
{
    struct text text;
    uint32_t defaults = 0; /* that have begun, and not ended */
    text_open(&text);
    for (const char *at = json_is_string(value) ? json_string_value(value) : ""; *at != '\0';
         at++) {
        if (*at == '}' && defaults > 0) {
            defaults--;
            continue;
        }
        const char *name = at + 1 + (at[1] == '{');
        size_t length =
            at[0] == '$' && !isdigit((unsigned char)*name) ? strspn(name, NAME_LETTERS) : 0;
        const char *end = at[1] == '{' ? strchr(at, '}') : name + length - 1;
        if (length == 0 || end == NULL) {
            fputc(*at, text.out);
            at += at[0] == '$' && at[1] == '$';
            continue;
        }
        const char *otherwise = name + length + (name[length] == ':');
        if (otherwise < end && *otherwise == '-') {
            defaults++;
            at = otherwise;
        } else {
            leave_out(c, c->vms.out, arena_copy(c->arena, name, length),
                      "this variable has no default");
            at = end;
        }
    }
    return text_close(c->arena, &text);
}

static bool is_true(struct converter *c, const json_t *map, const char *key)
{
    return strcasecmp(text_of(c, json_object_get(map, key)), "true") == 0;
}

/* The value of a key of the present service, which then counts as used. */
static json_t *use(struct converter *c, const json_t *service, const char *key)
{
    json_t *value = json_object_get(service, key);
    json_object_del(c->unused, key);
    return json_is_null(value) ? NULL : value;
}

/* With a blank before it. */
static void print_word(FILE *out, const char *word)
{
    bool is_plain = word[0] != '\0' && word[strspn(word, PLAIN_LETTERS)] == '\0';
    fputs(is_plain ? " " : " '", out);
    for (; *word != '\0'; word++) {
        fputs(*word == '\'' ? "'\\'" : "", out);
        fputc(*word, out);
    }
    fputs(is_plain ? "" : "'", out);
}

/* Compose splits a text into words as a shell does, and expands nothing. */
static void print_split(struct converter *c, FILE *out, const char *text)
{
    char *word = arena_alloc(c->arena, strlen(text) + 1);
    while (*(text += strspn(text, " \t\n")) != '\0') {
        char *end = word, quote = '\0';
        for (; *text != '\0' && (quote != '\0' || strchr(" \t\n", *text) == NULL); text++) {
            if (*text == quote || (quote == '\0' && (*text == '"' || *text == '\''))) {
                quote = (char)(quote == '\0' ? *text : '\0');
                continue;
            }
            text += *text == '\\' && quote != '\'' && text[1] != '\0';
            *end++ = *text;
        }
        *end = '\0';
        print_word(out, word);
    }
}

static void print_words(struct converter *c, FILE *out, const json_t *words, size_t first)
{
    if (json_is_string(words)) {
        print_split(c, out, text_of(c, words));
    }
    for (size_t i = first; i < json_array_size(words); i++) {
        print_word(out, text_of(c, json_array_get(words, i)));
    }
}

/* ---- a service ---- */

static void print_variable(struct converter *c, FILE *out, const char *assignment)
{
    size_t length = strspn(assignment, NAME_LETTERS);
    if (length == 0 || assignment[length] != '=' || isdigit((unsigned char)assignment[0])) {
        leave_out(c, c->vms.out, assignment, "sh cannot set this variable, or it has no value");
        return;
    }
    fputs("export", out);
    print_word(out, assignment);
    fputs("; ", out);
}

/* What both the command and its health check begin with. */
static const char *preamble_of(struct converter *c, const json_t *service)
{
    json_t *environment = use(c, service, "environment"), *value = NULL;
    const json_t *directory = use(c, service, "working_dir");
    const char *key = NULL;
    struct text text;
    text_open(&text);
    for (size_t i = 0; i < json_array_size(environment); i++) {
        print_variable(c, text.out, text_of(c, json_array_get(environment, i)));
    }
    json_object_foreach(environment, key, value)
    {
        print_variable(
            c, text.out,
            json_is_string(value) ? arena_print(c->arena, "%s=%s", key, text_of(c, value)) : key);
    }
    if (directory != NULL) {
        fputs("cd", text.out);
        print_word(text.out, text_of(c, directory));
        fputs(" && ", text.out);
    }
    return text_close(c->arena, &text);
}

static const char *run_of(struct converter *c, const json_t *service, const char *preamble)
{
    const json_t *entrypoint = use(c, service, "entrypoint");
    struct text text;
    text_open(&text);
    fprintf(text.out, "%sexec%s", preamble, entrypoint == NULL ? " entrypoint" : "");
    long length = ftell(text.out);
    print_words(c, text.out, entrypoint, 0);
    print_words(c, text.out, use(c, service, "command"), 0);
    if (entrypoint != NULL && ftell(text.out) == length) {
        leave_out(c, c->vms.out, "entrypoint", "it is empty, and there is no command");
        fputs(" entrypoint", text.out);
    }
    return text_close(c->arena, &text);
}

/* NULL if it has no health check. */
static const char *ready_of(struct converter *c, const json_t *service, const char *preamble)
{
    const json_t *check = use(c, service, "healthcheck"), *test = json_object_get(check, "test");
    const char *how = text_of(c, json_array_get(test, 0));
    struct text text;
    if (is_true(c, check, "disable")) {
        return NULL;
    }
    if (json_is_string(test) || strcmp(how, "CMD-SHELL") == 0) {
        return arena_print(c->arena, "%s%s", preamble,
                           text_of(c, json_is_string(test) ? test : json_array_get(test, 1)));
    }
    if (strcmp(how, "CMD") != 0) {
        return NULL;
    }
    text_open(&text);
    fprintf(text.out, "%sexec", preamble);
    print_words(c, text.out, test, 1);
    return text_close(c->arena, &text);
}

/* Of "512m" or "2g"; 0 if it is no such size, or too large. */
static uint32_t mebibytes_of(const char *text)
{
    char *unit = NULL;
    unsigned long long count = strtoull(text, &unit, 10);
    const char *units = "bkmg",
               *found = strchr(units, *unit != '\0' ? tolower((unsigned char)*unit) : 'b');
    uint64_t mebibytes =
        found != NULL && count <= UINT32_MAX ? count << 10 * (found - units) >> 20 : 0;
    return mebibytes <= 60000 ? (uint32_t)mebibytes : 0;
}

/* The largest -Xms or -Xmx of a JVM in a command and its environment, or 0. */
static uint32_t heap_of(const char *command)
{
    uint32_t most = 0;
    for (const char *at = command; at != NULL && (at = strstr(at, "-Xm")) != NULL; at++) {
        uint32_t heap = at[3] == 's' || at[3] == 'x' ? mebibytes_of(at + 4) : 0;
        most = heap > most ? heap : most;
    }
    return most;
}

static uint32_t memory_of(struct converter *c, const json_t *service, const char *command)
{
    const json_t *limit = use(c, service, "mem_limit");
    const json_t *resources = json_object_get(json_object_get(service, "deploy"), "resources");
    limit = limit != NULL ? limit : json_object_get(json_object_get(resources, "limits"), "memory");
    const char *text = text_of(c, limit);
    uint32_t mebibytes = mebibytes_of(text);
    if (mebibytes == 0) {
        if (limit != NULL) {
            leave_out(c, c->vms.out, text, "this limit of memory");
        }
        return MEMORY_MIB + heap_of(command);
    }
    return mebibytes + KERNEL_MIB;
}

static void add_writable(struct converter *c, const char *volume, const char *target, FILE *out)
{
    const char *first = json_string_value(json_object_get(c->volumes, volume));
    if (first != NULL) {
        leave_out(c, c->vms.out, volume,
                  arena_print(c->arena, "this volume is not shared with %s", first));
    } else if (volume[0] != '\0') {
        json_object_set_new(c->volumes, volume, json_string(c->name));
    }
    if (strcmp(target, "/data") != 0) {
        fputs(ftell(out) > 0 ? ", " : "", out);
        print_value(out, target);
    }
}

/* A volume becomes a folder that can be written, and a path of the host a part of the image. */
static void add_volume(struct converter *c, const json_t *volume, FILE *files, FILE *writable)
{
    const char *source = text_of(c, json_object_get(volume, "source"));
    const char *target =
        text_of(c, json_is_object(volume) ? json_object_get(volume, "target") : volume);
    bool is_read_only = is_true(c, volume, "read_only");
    bool is_bind = strcmp(text_of(c, json_object_get(volume, "type")), "bind") == 0;
    if (!json_is_object(volume) && strchr(target, ':') != NULL) {
        const char *second = strchr(target, ':') + 1, *mode = strchrnul(second, ':');
        source = arena_copy(c->arena, target, strcspn(target, ":"));
        target = arena_copy(c->arena, second, (size_t)(mode - second));
        is_read_only = strstr(mode, "ro") != NULL;
    }
    while (strlen(target) > 1 && target[strlen(target) - 1] == '/') {
        target = arena_copy(c->arena, target, strlen(target) - 1);
    }
    if (target[0] != '/' || target[1] == '\0' || source[0] == '/' || source[0] == '~' ||
        fnmatch("/@(proc|sys|dev)", target, FNM_EXTMATCH | FNM_LEADING_DIR) == 0) {
        leave_out(c, c->vms.out, target, "a guest has none of the host's own files");
    } else if (source[0] == '.' || is_bind) {
        fputs("      - {from: ", files);
        print_value(files, arena_print(c->arena, "%s%s", c->folder, source));
        fputs(", to: ", files);
        print_value(files, target);
        fputs("}\n", files);
        if (!is_read_only) {
            leave_out(c, c->vms.out, target,
                      "it cannot be written; if it holds data, move it to `writable`");
        }
    } else {
        add_writable(c, source, target, writable);
    }
}

static void print_image(struct converter *c, const json_t *service, const char *files)
{
    const json_t *given = use(c, service, "image");
    const char *image = given != NULL ? text_of(c, given) : "the image that Compose builds";
    const char *first = json_string_value(json_object_get(c->archives, image));
    fprintf(c->images.out, "  \"%s\":\n    oci: \"%s.tar\"", c->name,
            first != NULL ? first : c->name);
    if (first == NULL) {
        fprintf(c->images.out, "   # docker save -o %s.tar ", c->name);
        print_value(c->images.out, image);
    }
    if (first == NULL && given != NULL) {
        json_object_set_new(c->archives, image, json_string(c->name));
    }
    fprintf(c->images.out, "\n%s%s", files[0] != '\0' ? "    files:\n" : "", files);
}

static void print_setting(FILE *out, const char *key, const char *value)
{
    if (value != NULL && value[0] != '\0') {
        fprintf(out, "          %s: ", key);
        print_value(out, value);
        fputc('\n', out);
    }
}

static void mark_placeholders(struct converter *c, const char *command)
{
    static const char *const placeholders[] = {"{name}", "{address}"};
    for (size_t i = 0; i < 2 && command != NULL; i++) {
        const char *at = strstr(command, placeholders[i]);
        if (at != NULL && (at == command || at[-1] != '$')) {
            leave_out(c, c->vms.out, placeholders[i], "in a command it stands for that of the VM");
        }
    }
}

static void print_unused(struct converter *c)
{
    static const char *const reasons[][2] = {
        {"ports", "guests reach all of each other's ports, and nothing else does"},
        {"depends_on", "all start at once, and one that ends starts again"},
        {"restart", "a service always starts again"},
        {"networks", "all are on one"},
        {"build", "build the image first"},
        {"deploy", "all but its limit of memory"},
    };
    const char *key = NULL;
    const json_t *value = NULL;
    json_object_foreach(c->unused, key, value)
    {
        const char *why = "";
        for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++) {
            why = strcmp(reasons[i][0], key) == 0 ? reasons[i][1] : why;
        }
        leave_out(c, c->vms.out, key, why);
    }
}

static const char *name_for(struct arena *arena, const char *given)
{
    bool is_good = isalpha((unsigned char)given[0]) && !name_is_reserved(given);
    char *name = arena_print(arena, "%s%.50s", is_good ? "" : "vm-", given);
    for (char *at = name; *(at += strspn(at, NAME_LETTERS "-")) != '\0';) {
        *at = '-';
    }
    return name;
}

static void add_service(struct converter *c, const char *given, json_t *service)
{
    FILE *out = c->vms.out;
    struct text files, writable;
    c->name = name_for(c->arena, given);
    c->unused = json_is_object(service) ? json_copy(service) : json_object();
    fprintf(out, "  \"%s\":\n", c->name);
    if (strcmp(c->name, given) != 0) {
        leave_out(c, out, given, "a VM cannot have this name");
    }
    text_open(&files);
    text_open(&writable);
    const json_t *volumes = use(c, service, "volumes");
    for (size_t i = 0; i < json_array_size(volumes); i++) {
        add_volume(c, json_array_get(volumes, i), files.out, writable.out);
    }
    print_image(c, service, text_close(c->arena, &files));
    const char *folders = text_close(c->arena, &writable), *preamble = preamble_of(c, service);
    const char *run = run_of(c, service, preamble), *ready = ready_of(c, service, preamble);
    const char *user = text_of(c, use(c, service, "user"));
    uint32_t memory = memory_of(c, service, run);
    if (strchr(user, ':') != NULL) {
        leave_out(c, out, strchr(user, ':') + 1, "a service has the group of its user");
    }
    mark_placeholders(c, run);
    mark_placeholders(c, ready);
    print_unused(c);
    json_decref(c->unused);
    fprintf(c->nodes.out, "  %s-host: {memory: %uMiB, nics: [compose-net], disks: [20GiB]}\n",
            c->name, memory + 4096);
    fprintf(out,
            "    node: %s-host\n    memory: %uMiB\n    nics: [compose-net]\n    disks: [4GiB]\n",
            c->name, memory);
    fprintf(
        out,
        "    guest:\n      image: \"%s\"\n      writable: [%s]\n      services:\n        \"%s\":\n",
        c->name, folders, c->name);
    print_setting(out, "run", run);
    print_setting(out, "ready", ready);
    print_setting(out, "user", arena_copy(c->arena, user, strcspn(user, ":")));
    fprintf(c->ready.out, "%s%s.ready", ftell(c->ready.out) > 0 ? " and " : "", c->name);
}

/* ---- the file ---- */

bool compose_recognizes(const struct import_file *file)
{
    return fnmatch("*.yaml", file->name, FNM_CASEFOLD) == 0 ||
           fnmatch("*.yml", file->name, FNM_CASEFOLD) == 0 ||
           strncmp(file->bytes, "services:", strlen("services:")) == 0 ||
           strstr(file->bytes, "\nservices:") != NULL;
}

static const char *convert(struct converter *c, json_t *root)
{
    struct text *const parts[] = {&c->head, &c->nodes, &c->images, &c->vms, &c->ready};
    const char *key = NULL, *texts[sizeof parts / sizeof(void *)];
    json_t *value = NULL;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        text_open(parts[i]);
    }
    json_object_foreach(root, key, value)
    {
        if (strcmp(key, "services") != 0 && strcmp(key, "volumes") != 0 &&
            strcmp(key, "version") != 0 && strncmp(key, "x-", 2) != 0) {
            leave_out(c, c->head.out, key, "");
        }
    }
    json_object_foreach(json_object_get(root, "services"), key, value)
    {
        add_service(c, key, value);
    }
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        texts[i] = text_close(c->arena, parts[i]);
    }
    return arena_print(
        c->arena,
        "# Made of a Compose file. Save the images as the comments say, and build them with\n"
        "# `orrery image`. A root cannot be written: name the folders that have to be in "
        "`writable`.\n"
        "# Then add a `workload` (docs/software.md).\n"
        "%snetworks: {compose-net: 1Gbit/s}\nnodes:\n%simages:\n%svms:\n%s"
        "end: {when: %s, at-most: 2min}\nexpect:\n  - %s\n",
        texts[0], texts[1], texts[2], texts[3], texts[4], texts[4]);
}

/* C2. NULL if it loads. */
static const char *refusal_of(struct arena *arena, const char *name, const char *text)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario =
        scenario_load_text("the scenario", text, strlen(text), NULL, diagnostics);
    struct text said;
    text_open(&said);
    diagnostics_print(diagnostics, said.out);
    const char *errors = text_close(arena, &said);
    const char *refusal = scenario != NULL ? NULL
                                           : arena_print(arena, "%s makes no valid scenario: %.*s",
                                                         name, (int)strcspn(errors, "\n"), errors);
    scenario_free(scenario);
    diagnostics_free(diagnostics);
    return refusal;
}

struct compose_result compose_import(struct arena *arena, const struct import_file *file,
                                     const char *folder)
{
    struct compose_result result = {0};
    struct converter c = {
        .arena = arena, .folder = folder, .volumes = json_object(), .archives = json_object()};
    json_t *root = compose_tree_read(arena, file, &result.error);
    result.vm_count = (uint32_t)json_object_size(json_object_get(root, "services"));
    if (root != NULL && (result.vm_count == 0 || result.vm_count > SERVICES_MAX)) {
        result.error = arena_print(arena, "%s: expected a Compose file with 1 to %u `services`",
                                   file->name, SERVICES_MAX);
    } else if (root != NULL) {
        const char *text = convert(&c, root);
        result.error = refusal_of(arena, file->name, text);
        result.scenario = result.error == NULL ? text : NULL;
        result.left_out = c.left_out;
    }
    json_decref(root);
    json_decref(c.volumes);
    json_decref(c.archives);
    return result;
}
